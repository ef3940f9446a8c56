//! What the title and the subtitle of the timeline chart say.

use crate::failure::overload;
use hadr_core::numerals::with_unit;
use hadr_core::phrase::{cut, one_line};
use hadr_results::effect::FailureSummary;
use hadr_results::failure::label::with_site_title;
use hadr_results::failure::overload::PoolOverload;
use hadr_results::failure::stages;
use hadr_results::figure::amount::{count, data, lasting, time};
use hadr_results::{Curve, Redistribution, Report};
use std::collections::BTreeMap;

/// Service counts as restored only once nobody is degraded or lacks a feature.
pub(super) fn titles(
    report: &Report,
    load: &Redistribution,
    summary: &FailureSummary,
    curves: &[&Curve],
) -> [String; 2] {
    let interruption = &summary.interruption;
    let down = interruption.down_for;
    let feature = summary.lasting_features().first();
    let feature = feature.map(|feature| format!("no {} {}", cut(feature.name, 24), lasting(feature.seconds)));
    let mut delay = summary.delays_work().then(|| summary.delay_text());
    let without_outage = delay.take_if(|_| down == 0.0).unwrap_or_else(|| "no outage".into());
    let is_immediate = interruption.is_immediate();
    let outage = if down == 0.0 {
        without_outage
    } else if is_immediate {
        format!("down for {}", time(down))
    } else if are_backlogs_full(report, &load.when, curves) {
        format!("a full backlog rejects work for {}", time(down))
    } else {
        format!("users are later down for {}", time(down))
    };
    let is_degraded = interruption.outlasts_outage();
    let impaired = interruption.impaired_for;
    let full_service = interruption.restored_after();
    let recovery = match &feature {
        Some(feature) => format!("{outage}, {feature}"),
        None if down.is_infinite() => without_recovery(curves),
        None if !is_degraded && down > 0.0 && is_immediate => match interruption.relapse {
            Some(seconds) => format!("{outage}, and interrupted again {}", lasting(seconds)),
            None => format!("service is restored in {}", time(down)),
        },
        None if !is_degraded => outage,
        None if down == 0.0 || impaired.is_infinite() => format!("{outage}, degraded {}", lasting(impaired)),
        None => format!("{outage}, full service after {}", time(full_service)),
    };
    let title =
        format!("{}: {recovery}", cut(&with_site_title(report, summary.failure, &summary.failure.sentence()), 48));

    let affected = Some(summary.affected_text()).filter(|users| !users.is_empty());
    let data_loss = (summary.data_loss > 0.0).then(|| format!("data loss: {}", data(summary.data_loss)));
    let omitted = report.has_outages_without_failure().then(|| "not shown: outages without any failure".to_owned());
    let degraded = if summary.degraded.len() > 1 {
        summary.degraded_text()
    } else if is_degraded && feature.is_some() {
        Some(format!("degraded mode until {}", time(full_service)))
    } else if is_degraded && interruption.relapse.is_some() {
        // The title ends with the first return to full service.
        Some(format!("degraded {} in all", lasting(summary.degraded_for)))
    } else {
        None
    };
    let facts = [
        basis(report),
        affected.map(|users| format!("{users} affected")),
        degraded,
        summary.failback.as_ref().map(|failback| format!("failback: {}", failback.text())),
        overloaded(report, &load.when),
        delay,
        data_loss,
        omitted,
    ];
    [title, facts.into_iter().flatten().collect::<Vec<_>>().join(" · ")].map(|text| one_line(&text))
}

/// None for a random trial.
pub(super) fn basis(report: &Report) -> Option<String> {
    let is_typical = report.replay().is_some_and(|replay| replay.recording.trial.is_none());
    is_typical.then(|| "Typical times".to_owned())
}

/// `web: over capacity for 14 h`, for the highest overload in a failure.
fn overloaded(report: &Report, when: &str) -> Option<String> {
    let highest = PoolOverload::all(report).into_iter().find(|overload| overload.when == when)?;
    Some(format!("{}: {}", cut(&highest.pool, 24), overload::duration(&highest)?))
}

/// `no recovery for 400 of 9,600 users`: those who are down at the end of the curves, and at their peak.
fn without_recovery(curves: &[&Curve]) -> String {
    let mut by_unit: BTreeMap<&str, Vec<&Curve>> = BTreeMap::new();
    for &curve in curves {
        by_unit.entry(&curve.unit).or_default().push(curve);
    }
    let mut parts = Vec::new();
    for (unit, of_unit) in by_unit {
        let points = stages::total(&of_unit);
        let at_end = points.last().map_or(0.0, |point| point[1]);
        let at_peak = points.iter().map(|point| point[1]).fold(0.0, f64::max);
        if at_end > 0.0 {
            let part = if count(at_end) == count(at_peak) { String::new() } else { format!("{} of ", count(at_end)) };
            parts.push(part + &with_unit(at_peak, unit));
        }
    }
    // An outage that keeps recurring can have nobody down at the end.
    if parts.is_empty() { "no lasting recovery".into() } else { format!("no recovery for {}", parts.join(" and ")) }
}

/// Whether each affected user group has a backlog that rejects work.
fn are_backlogs_full(report: &Report, when: &str, curves: &[&Curve]) -> bool {
    let full = report.backlogs().iter().filter(|backlog| backlog.when == when && backlog.rejected > 0.0);
    curves.iter().all(|curve| full.clone().any(|backlog| backlog.of == curve.of))
}
