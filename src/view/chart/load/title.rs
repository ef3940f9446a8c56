//! What the title and the subtitle of the timeline chart say.

use crate::failure::failure_summary::FailureSummary;
use crate::failure::overload;
use hadr_core::numerals::with_unit;
use hadr_core::phrase::{cut, one_line};
use hadr_results::failure::label::with_site_title;
use hadr_results::failure::overload::PoolOverload;
use hadr_results::failure::stages;
use hadr_results::figure::amount::{count, data, lasting, time};
use hadr_results::{Curve, Metric, Redistribution, Report};
use std::collections::BTreeMap;

/// In seconds: a shorter difference is rounding.
const NEGLIGIBLE: f64 = 0.05;

/// Service counts as restored only once nobody is degraded or lacks a feature.
pub(super) fn titles(
    report: &Report,
    load: &Redistribution,
    summary: &FailureSummary,
    curves: &[&Curve],
) -> [String; 2] {
    let impairments = stretches(&stages::total(curves), |point| point[1] + point[2]);
    let down = summary.recovery_time;
    let longest_outage = longest_outage(curves);
    let [impaired_from, impaired_to] = until_full_service(longest_outage, &impairments);
    let impaired = impaired_to - impaired_from;
    let full_service = if begins_later(impaired_from, impaired) { impaired_to } else { impaired };
    // A feature that only degraded service lacks is not worth a mention.
    let longest = impairments.iter().map(|[from, to]| to - from).fold(down, f64::max);
    let outages = report.rows.iter().filter(|row| row.when == load.when && row.metric == Metric::TimeToRecover);
    let features = outages.filter_map(|row| Some((row.feature.as_ref()?, row.value)));
    let feature = features.filter(|(_, seconds)| *seconds > longest + NEGLIGIBLE);
    let feature = feature.max_by(|a, b| a.1.total_cmp(&b.1));
    let feature = feature.map(|(name, seconds)| format!("no {} {}", cut(name, 24), lasting(seconds)));
    let mut delay = summary.delays_work().then(|| summary.delay_text());
    let without_outage = delay.take_if(|_| down == 0.0).unwrap_or_else(|| "no outage".into());
    let is_immediate = longest_outage.is_none_or(|[from, _]| !begins_later(from, down));
    let outage = if down == 0.0 {
        without_outage
    } else if is_immediate {
        format!("down for {}", time(down))
    } else if are_backlogs_full(report, &load.when, curves) {
        format!("a full backlog rejects work for {}", time(down))
    } else {
        format!("users are later down for {}", time(down))
    };
    let is_degraded = impaired > down + NEGLIGIBLE && time(impaired) != time(down);
    let recovery = match &feature {
        Some(feature) => format!("{outage}, {feature}"),
        None if down.is_infinite() => without_recovery(curves),
        None if !is_degraded && down > 0.0 && is_immediate => match relapse(load, &impairments, impaired_to) {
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
    // The title ends with the first return to full service, but tables add up all degraded time.
    let has_failback = load.repaired_at.zip(impairments.last()).is_some_and(|(repair, [from, _])| *from >= repair);
    let degraded = if summary.degraded.len() > 1 {
        summary.degraded_text()
    } else if is_degraded && feature.is_some() {
        Some(format!("degraded mode until {}", time(full_service)))
    } else if is_degraded && summary.time_degraded > impaired + NEGLIGIBLE {
        let failback = if has_failback { ", with the failback" } else { "" };
        Some(format!("degraded {} in all{failback}", lasting(summary.time_degraded)))
    } else {
        None
    };
    let facts = [
        basis(report),
        affected.map(|users| format!("{users} affected")),
        degraded,
        overloaded(report, &load.when),
        delay,
        data_loss,
        omitted,
    ];
    [title, facts.into_iter().flatten().collect::<Vec<_>>().join(" · ")].map(|text| one_line(&text))
}

/// The length of the next impairment after `restored_at`. One after the repair belongs to the failback.
fn relapse(load: &Redistribution, impairments: &[[f64; 2]], restored_at: f64) -> Option<f64> {
    let until_repair = restored_at..load.repaired_at.unwrap_or(f64::INFINITY);
    let later = impairments.iter().filter(|[from, _]| until_repair.contains(from));
    later.map(|[from, to]| to - from).find(|seconds| *seconds > NEGLIGIBLE)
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

/// The start and the end of the longest time in which users of one of these groups are down.
pub(super) fn longest_outage(curves: &[&Curve]) -> Option<[f64; 2]> {
    longest_of(curves.iter().flat_map(|curve| stretches(&curve.points, |point| point[1])))
}

/// Whether the duration of an interruption would mislead as the time from the failure to its end.
fn begins_later(start: f64, duration: f64) -> bool {
    start > duration / 10.0
}

/// From the first impairment or from the longest outage, whichever gives more, until nobody is down or degraded.
fn until_full_service(longest_outage: Option<[f64; 2]>, impairments: &[[f64; 2]]) -> [f64; 2] {
    let starts = impairments.first().into_iter().chain(&longest_outage).map(|[start, _]| *start);
    let with_end = |start: f64| impairments.iter().find(|[_, to]| start < *to).map(|[_, to]| [start, *to]);
    longest_of(starts.filter_map(with_end)).unwrap_or_default()
}

/// The first of the longest.
fn longest_of(stretches: impl Iterator<Item = [f64; 2]>) -> Option<[f64; 2]> {
    let length = |[from, to]: [f64; 2]| to - from;
    stretches.reduce(|longest, next| if length(next) > length(longest) + NEGLIGIBLE { next } else { longest })
}

/// The start and end of each time in which `users` is positive. A curve is constant after its last point.
fn stretches(points: &[[f64; 3]], users: fn(&[f64; 3]) -> f64) -> Vec<[f64; 2]> {
    let end = points.last().map(|&[_, down, degraded]| [f64::INFINITY, down, degraded]);
    let segments = points.iter().zip(points.iter().skip(1).chain(&end));
    let mut all: Vec<[f64; 2]> = Vec::new();
    for (a, b) in segments.filter(|(a, b)| a[0] < b[0] && users(a) + users(b) > 0.0) {
        match all.last_mut() {
            Some([_, to]) if *to == a[0] => *to = b[0],
            _ => all.push([a[0], b[0]]),
        }
    }
    all
}
