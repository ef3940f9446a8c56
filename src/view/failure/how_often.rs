//! How often the failures occur that miss an objective, or overload a pool. The worst is often not the most frequent.

use super::effects::Effects;
use hadr_core::phrase::plural;
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::label;
use hadr_results::failure::label::worst_case;
use hadr_results::figure::amount::count;
use hadr_results::figure::frequency::how_often;
use hadr_results::{ALWAYS, Condition, Held, Loss, Metric, Report, Verdict};
use std::collections::BTreeMap;

/// How often a failure occurs, as its row says: `6 times a year (any of 5)`. None for a sequence.
#[cfg_attr(not(feature = "charts"), allow(dead_code))]
pub(crate) fn of_row(effects: &Effects, summary: &FailureSummary) -> Option<String> {
    let name = &summary.failure.name;
    let (components, per_year) = match effects.row_of(name) {
        Some(row) => (row.components, row.per_year?),
        None => (summary.components(), summary.per_year()?),
    };
    let any_of = if components > 1 { format!(" (any of {})", count(components.into())) } else { String::new() };
    let any_time = if FailureName(name).is_variation() { ", at any time" } else { "" };
    Some(format!("{}{any_of}{any_time}", how_often(per_year, 2)))
}

/// The rates of the first two objectives that differ in them.
pub(crate) fn of_objectives(report: &Report, objectives: &[&Verdict]) -> Option<String> {
    let mut texts = Vec::new();
    let mut is_timed = false;
    for objective in objectives {
        let Some(text) = of_objective(report, objective) else { continue };
        if !texts.contains(&text) {
            if texts.len() == 2 {
                continue;
            }
            texts.push(text);
        }
        let has_rate = objective.when.iter().any(|when| report.occurrence(when).per_year.is_some());
        is_timed |= has_rate && worst_case(report, objective).is_some_and(|name| FailureName(&name).is_variation());
    }
    let separator = if texts.len() > 1 { "; " } else { ", " };
    if is_timed {
        texts.push("counting all start times".into());
    }
    (!texts.is_empty()).then(|| texts.join(separator))
}

/// For the worst case of an objective, and all other single failures that miss it.
fn of_objective(report: &Report, objective: &Verdict) -> Option<String> {
    if let Some(subject) = over_limit_without_failure(report, objective) {
        return Some(format!("{} is over the limit in normal operation", report.titled(subject)));
    }
    let missed = objective.failures.iter().filter(|failure| failure.verdict == Held::Missed);
    let mut names: Vec<&str> = missed.map(|failure| &*failure.when).collect();
    // The verdict on a utilization lists only its worst case.
    if let Some(figure) = &objective.figure
        && objective.metric == Metric::Utilization
        && objective.verdict == Held::Missed
    {
        let is_covered = |failure: &Loss| {
            figure
                .measure
                .conditions
                .iter()
                .all(|condition| matches!(condition, Condition::After(kind) if failure.classes.contains(kind)))
        };
        for (utilization, row) in report.utilizations() {
            if utilization > objective.limit
                && figure.of.as_ref() == Some(&row.of)
                && report.losses.iter().any(|failure| failure.name == row.when && is_covered(failure))
            {
                names.push(&row.when);
            }
        }
    }
    of_failures(report, objective.when.as_ref()?, &names)
}

/// The pool or the user group of a missed objective, if the rate of failures would understate how often it misses.
fn over_limit_without_failure<'a>(report: &Report, objective: &'a Verdict) -> Option<&'a str> {
    let figure = objective.figure.as_ref()?;
    let subject = figure.of.as_deref()?;
    let exceeds = |when: &str, of: &str, value: f64| when == ALWAYS && of == subject && value > objective.limit + 1e-9;
    // With further conditions, such as `hours`, the peak of normal operation may not count.
    let is_over = match (objective.metric, &figure.measure.conditions[..]) {
        (Metric::Utilization, [] | [Condition::SecondFailure(_) | Condition::DuringMaintenance]) => {
            report.utilizations().any(|(value, row)| exceeds(&row.when, &row.of, value))
        }
        (_, [Condition::BacklogDelay]) => {
            report.backlogs.iter().any(|one| exceeds(&one.when, &one.of, one.longest_delay))
        }
        _ => false,
    };
    (is_over && objective.verdict == Held::Missed).then_some(subject)
}

/// `4.6 times a year in total, for site a and 2 other failures`. None for a pair, and for a result of an earlier release.
pub(crate) fn of_failures(report: &Report, worst: &str, others: &[&str]) -> Option<String> {
    report.occurrences.first_key_value()?;
    let failure =
        report.losses.iter().find(|failure| failure.name == worst).filter(|failure| !failure.is_sequence())?;
    let label = label::failure(report, &failure.name);
    let name = FailureName(&label).usual();

    // By failure, whatever its time: the components that it stands for, and the rate of each.
    let mut classes: BTreeMap<&str, (u32, f64)> = BTreeMap::new();
    for summary in summarize_failures(report) {
        let when = &*summary.failure.name;
        if let Some(per_year) = summary.occurrence.per_year
            && (when == worst || others.contains(&when))
            && !summary.failure.is_sequence()
        {
            let (most, _) = classes.entry(FailureName(when).usual()).or_insert((0, per_year));
            *most = summary.components().max(*most);
        }
    }
    let count: usize = classes.values().map(|(components, _)| *components as usize).sum();
    let total = || how_often(classes.values().map(|(components, rate)| f64::from(*components) * rate).sum(), 2);
    Some(match (classes.contains_key(FailureName(worst).usual()), count) {
        (_, 0) => format!("{name} has no stated rate"),
        (false, _) => format!("{name} has no stated rate, but {} occurs {}", other_failure(count), total()),
        (true, 1) if failure.names_component() => format!("{name} fails {}", total()),
        (true, 1) => format!("“{name}” occurs {}", total()),
        (true, _) => format!("{} in total, for {name} and {}", total(), plural(count - 1, "other failure")),
    })
}

fn other_failure(count: usize) -> String {
    if count == 1 { "one other failure".into() } else { format!("one of {count} other failures") }
}
