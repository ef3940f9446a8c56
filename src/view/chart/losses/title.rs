//! The finding of the table "If this fails": a miss, or else the longest outage and the worst other effect.

use super::judgment;
use crate::failure::effects::worst::Worst;
use crate::failure::effects::{EffectRow, Effects};
use crate::format::terms::capitalized;
use hadr_core::phrase::{cut, cut_middle};
use hadr_results::Report;
use hadr_results::failure::overload::height;
use hadr_results::figure::amount::{lasting, time};

/// The most columns of a name.
const NAME: usize = 40;

pub(super) fn of(report: &Report, effects: &Effects) -> String {
    if let Some((row, judged)) = effects.rows.iter().find_map(|row| Some((row, row.worst.unmet()?))) {
        return judgment::sentence(report, judged, Some(&name(row)));
    }
    let longest = highest(effects, |worst| worst.longest_down().interruption.down_for);
    let outage = match longest {
        Some((row, f64::INFINITY)) => format!("users are down indefinitely ({})", name(row)),
        Some((row, seconds)) if row.worst.is_single_point() => {
            format!("a single point of failure ({}) takes users down for {}", name(row), time(seconds))
        }
        Some((row, seconds)) => format!("the longest outage is {} ({})", time(seconds), name(row)),
        None if effects.rows.iter().all(|row| row.worst.is_harmless()) => "no simulated failure affects users".into(),
        None => "no failure takes users down".into(),
    };
    let outage = if effects.omits_only_site { format!("unless the only site fails, {outage}") } else { outage };
    match other_effect(effects, longest) {
        Some(effect) => format!("{}, {} {effect}", capitalized(&outage), if longest.is_some() { "and" } else { "but" }),
        None => capitalized(&outage),
    }
}

/// The worst that the `longest` outage, with its seconds, does not tell.
fn other_effect(effects: &Effects, longest: Option<(&EffectRow, f64)>) -> Option<String> {
    let outage = longest.map_or(0.0, |(_, seconds)| seconds);
    let outlasts = |(_, seconds): &(&EffectRow, f64)| *seconds > outage && time(*seconds) != time(outage);
    if let Some((row, f64::INFINITY)) = highest(effects, |worst| worst.data_loss()) {
        return Some(format!("all data can be lost ({})", name(row)));
    }
    let overload = |worst: &Worst| if worst.busiest().is_overloaded() { worst.busiest().utilization } else { 0.0 };
    if let Some((row, utilization)) = highest(effects, overload) {
        let pool = cut_middle(row.worst.busiest().pool, NAME);
        return Some(format!("{pool} is overloaded at {} ({})", height(utilization), name(row)));
    }
    let failback = |worst: &Worst| worst.failback().map_or(0.0, |failback| failback.interruption.down_for);
    if let Some((row, seconds)) = highest(effects, failback).filter(outlasts) {
        return Some(format!("a failback ({}) takes users down {}", name(row), lasting(seconds)));
    }
    let (row, seconds) = highest(effects, impaired_for).filter(outlasts)?;
    let cause = if row.worst.is_single_point() { "a single point of failure" } else { "a failure" };
    Some(match row.worst.last_restored().lasting_features() {
        [feature, ..] => format!("{cause} ({}) stops {} {}", name(row), cut(feature.name, NAME), lasting(seconds)),
        [] if seconds.is_finite() && longest.is_some_and(|(longest, _)| longest.name == row.name) => {
            format!("full service is back after {}", time(seconds))
        }
        [] if seconds.is_finite() => format!("full service takes up to {} ({})", time(seconds), name(row)),
        [] => format!("full service may never return ({})", name(row)),
    })
}

/// The seconds until full service, without the time before an outage that begins later.
pub(super) fn impaired_for(worst: &Worst) -> f64 {
    let case = worst.last_restored();
    let is_late = !case.interruption.is_immediate() && case.degraded_until().is_none();
    if is_late { case.interruption.impaired_for } else { case.full_service_after() }
}

/// The first row with the highest figure, even if it is left out. None if all figures are zero.
fn highest<'e, 'a>(effects: &'e Effects<'a>, figure: impl Fn(&Worst) -> f64) -> Option<(&'e EffectRow<'a>, f64)> {
    let all = effects.rows.iter().chain(&effects.hidden).map(|row| (row, figure(&row.worst)));
    all.filter(|(_, value)| *value > 0.0).rev().max_by(|a, b| a.1.total_cmp(&b.1))
}

fn name(row: &EffectRow) -> String {
    cut_middle(&row.name, NAME)
}
