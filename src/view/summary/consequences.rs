//! The deciding failure in the summary: who is down for how long, what is lost, and where the load goes.

use crate::failure::{how_often, load};
use crate::format::style::TextStyle;
use crate::format::table::{Ink, Table};
use crate::format::terms;
use crate::objective::reason_lines::listed;
use crate::objective::verdicts::sentence;
use hadr_core::numerals::with_unit;
use hadr_core::phrase::one_line;
use hadr_results::effect::cohorts::{self, Cohort};
use hadr_results::effect::{FailureSummary, summarize_failures, users_text};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::figure::amount::{count, lasting, time};
use hadr_results::{Metric, Report};

/// How much a summary says about the load.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Pools {
    Shown,
    OnlyMoves,
}

pub(crate) fn print(
    report: &Report,
    summary: &FailureSummary,
    all: &[FailureSummary],
    pools: Pools,
    style: TextStyle,
) -> String {
    let when = &*summary.failure.name;
    let redistribution = load::find(report, when);
    let telling = redistribution.filter(|redistribution| load::is_telling(redistribution));
    let table = telling.and_then(|redistribution| load::summary(report, redistribution, style.width));
    let table = if pools == Pools::Shown { table } else { table.map(Table::only_notes) };
    let mut sentences = sentences(report, summary);
    if redistribution.is_some_and(|found| found.moves.is_empty() && load::guest_moves(found).is_empty()) {
        sentences.push("No load moves to other servers.".into());
    }
    let mut text = style.paragraph(Ink::Heading, &heading(report, summary, all), 2);
    text += &style.message(&format!("  {}", one_line(&sentences.join(" "))));
    text.extend(table.map(|table| style.table(&table)));
    text
}

/// `DECIDING FAILURE: site lisbon fails (once in 43 years)`.
pub(crate) fn heading(report: &Report, summary: &FailureSummary, all: &[FailureSummary]) -> String {
    let occasion = terms::occasion(report, &summary.failure.name);
    let (_preposition, event) = occasion.split_once(' ').unwrap_or(("", &occasion));
    let frequency = how_often::with_equals(summary, all).map(|text| format!(" ({text})"));
    format!("DECIDING FAILURE: {event}{}", frequency.unwrap_or_default())
}

/// What a failure does. The first says how it affects users.
pub(crate) fn sentences(report: &Report, summary: &FailureSummary) -> Vec<String> {
    let mut sentences = vec![interruption(summary)];
    sentences.extend(failback(summary));
    sentences.extend(worst_time(report, summary));
    sentences.extend(data_loss(report, summary));
    sentences.extend(backlog(report, summary));
    sentences
}

/// `25,000 users are typically down for 7.9 min, with full service after 37 min.`
fn interruption(summary: &FailureSummary) -> String {
    if summary.affected.is_empty() {
        if summary.is_overloaded() {
            return sentence(&summary.overload_text());
        }
        let until = if summary.failback.is_some() { " until the failback" } else { "" };
        return format!("No users are affected{until}{}.", summary.condition());
    }
    let is_one = summary.affected.len() == 1 && summary.affected.values().all(|users| count(*users) == "1");
    let affected = summary.affected.iter().map(|(unit, &users)| with_unit(users, unit));
    let affected = format!("{} {}", affected.collect::<Vec<_>>().join(" and "), if is_one { "is" } else { "are" });
    let typically = |cohorts: &[Cohort], state: &str, seconds: f64| {
        // The results of early releases do not count the users of each group.
        clause(cohorts, &format!("typically {state}"))
            .unwrap_or_else(|| format!("{affected} typically {state} {}", lasting(seconds)))
    };
    let down_for = summary.interruption.down_for;
    if down_for <= 0.0 {
        let degraded = typically(&summary.degraded, "degraded", summary.degraded_for);
        return match summary.missing_features.first() {
            _ if summary.degraded_for <= 0.0 => format!("{affected} down in some trials, but typically not."),
            None => format!("{degraded}."),
            Some(feature) => format!("{degraded} (no {}).", feature.name),
        };
    }
    let stages = summary.stage_texts();
    let down = match (&stages[..], summary.occurrence.recurring_outage) {
        ([_, _, ..], _) | ([_], Some(_)) => {
            format!("Users recover in stages, typically with {}", listed(&stages).unwrap_or_default())
        }
        (_, Some(outage)) if down_for.is_infinite() => format!("{affected} down {}", outage.text()),
        // Two equal numbers would read as the same users.
        _ if summary.down.windows(2).any(|pair| pair[0].who() == pair[1].who()) => {
            format!("User groups recover at different times: {}", typically(&summary.down, "down", down_for))
        }
        _ => typically(&summary.down, "down", down_for),
    };
    match (clause(&summary.degraded, "degraded"), summary.degraded_until()) {
        (Some(degraded), _) if !summary.are_all_degraded() => format!("{down}. {degraded}."),
        (_, Some(seconds)) => format!("{down}, with full service after {}.", time(seconds)),
        _ if summary.degraded_for > 0.0 => format!("{down}, and degraded {}.", lasting(summary.degraded_for)),
        _ => format!("{down}."),
    }
}

/// `The failback interrupts them again for 2.7 min, with full service after 80 min.`
fn failback(summary: &FailureSummary) -> Option<String> {
    let failback = summary.failback.as_ref()?;
    let interruption = &failback.interruption;
    if interruption.down_for <= 0.0 {
        return Some(format!("The failback degrades service {}.", lasting(interruption.impaired_for)));
    }
    let users = users_text(&failback.down);
    let whom = if users == summary.affected_text() { "them again" } else { &users };
    let rest = match interruption.restored_after() {
        _ if !interruption.outlasts_outage() => String::new(),
        f64::INFINITY => ", and full service does not return".into(),
        seconds => format!(", with full service after {}", time(seconds)),
    };
    Some(format!("The failback interrupts {whom} {}{rest}.", lasting(interruption.down_for)))
}

/// `11,000 users are degraded for 44 min and 400 users for 12 h`.
fn clause(cohorts: &[Cohort], state: &str) -> Option<String> {
    cohorts::text(cohorts, &format!("{} {state}", cohorts.first()?.verb()))
}

/// None unless an RTO judges the same failure at another time, at which users are down for longer.
fn worst_time(report: &Report, summary: &FailureSummary) -> Option<String> {
    let usual = FailureName(&summary.failure.name).usual();
    let rtos = || report.objectives.iter().filter(|objective| objective.metric == Metric::TimeToRecover);
    // Summarizing all failures takes long in a large estate.
    if rtos().flat_map(|rto| &rto.when).all(|when| *when == summary.failure.name) {
        return None;
    }
    let mut cases = summarize_failures(report);
    cases.retain(|case| {
        let name = &case.failure.name;
        FailureName(name).usual() == usual && rtos().any(|rto| rto.when.as_ref() == Some(name))
    });
    let worst = cases.iter().max_by(|a, b| a.interruption.down_for.total_cmp(&b.interruption.down_for))?;
    let [longest, own] = [worst, summary].map(|case| case.interruption.down_for);
    if longest <= own || time(longest) == time(own) {
        return None;
    }
    let name = terms::failure_with_time(report, &worst.failure.name);
    Some(format!("At the worst time ({name}), the outage goes on {}.", lasting(longest)))
}

fn data_loss(report: &Report, summary: &FailureSummary) -> Option<String> {
    if !summary.loses_data() {
        return None;
    }
    let amount = time(summary.data_loss);
    Some(match (summary.services_losing_most(report), summary.data_loss.is_infinite()) {
        (None, true) => "A service loses all its data.".into(),
        (None, false) => format!("The data loss is {amount} of writes."),
        (Some(services), true) => format!("All data of {services} is lost."),
        (Some(services), false) => format!("The data loss is {amount} of writes to {services}."),
    })
}

fn backlog(report: &Report, summary: &FailureSummary) -> Option<String> {
    let mut clauses = vec![summary.delays_work().then(|| format!("Queued {}", summary.delay_text()))?];
    let backlogs = report.backlogs().iter().filter(|backlog| backlog.when == summary.failure.name);
    if let Some(worst) = backlogs.filter(|one| one.rejected > 0.0).max_by(|a, b| a.rejected.total_cmp(&b.rejected)) {
        let amount = if worst.rejected.is_finite() { count(worst.rejected) } else { "further".into() };
        clauses.push(format!("the backlog of {} rejects {amount} {}", worst.of, worst.unit));
    }
    Some(clauses.join(", and ") + ".")
}
