//! Words what an objective asks for, and tells which failures it covers.
//!
//! The key `after` of an objective limits it to one kind of failure, such as `site`, or to a list of failures. The key
//! `then` names a second failure in the same way. A [`Verdict`] is an objective together with its result.

use hadr_core::phrase::{some_of, truncate};
use hadr_results::failure::label;
use hadr_results::failure::replay::RecordedFailure;
use hadr_results::figure::amount::time;
use hadr_results::{Condition, Held, Kind, Loss, Metric, Report, Row, Verdict};

/// The most items of `after` or `then` in a sentence.
const NAMED: usize = 6;
const SINCE_DECISION: &str = ", from the decision";

/// Words what an objective asks for: `at most 10 min for calls after a site failure`.
pub(crate) fn asks(verdict: &Verdict) -> String {
    let mut text = verdict.asks.clone();
    let Some(measure) = verdict.figure.as_ref().map(|figure| &figure.measure) else { return text };
    text.extend(measure.feature.iter().chain(&measure.only).map(|subject| format!(" for {}", truncate(subject, 80))));
    if !verdict.is_annual() {
        text += &format!(" after {}", selection(after(verdict), &measure.after));
    }
    for condition in &measure.conditions {
        match condition {
            Condition::SecondFailure(kind) => text += &format!(", then {}", selection(*kind, &measure.then)),
            Condition::DuringMaintenance => text += ", during maintenance",
            Condition::SinceDecision => text += SINCE_DECISION,
            _ => {}
        }
    }
    text
}

/// Returns `, from the decision` for a recovery time that does not count from the failure, and otherwise nothing.
pub(crate) fn clock(verdict: &Verdict) -> &'static str {
    let mut conditions = verdict.figure.iter().flat_map(|figure| &figure.measure.conditions);
    if conditions.any(|condition| *condition == Condition::SinceDecision) { SINCE_DECISION } else { "" }
}

/// Returns the names of the objectives that are judged for each failure, but not for this one.
pub(crate) fn not_covering(failure: &Loss, recorded: &RecordedFailure, report: &Report) -> Vec<String> {
    let Some(judged_by) = &recorded.judged_by else { return Vec::new() };
    let mut names = Vec::new();
    for (number, verdict) in (0..).zip(&report.objectives) {
        if !verdict.is_annual() && !judged_by.contains(&number) && !judges_as_other_case(verdict, failure) {
            names.push(verdict.name.clone());
        }
    }
    names
}

/// Whether an RPO covers a destruction without judging this trial of it. The RPO instead judges a separate trial, in
/// which the destruction happens at the worst time between two backups.
fn judges_as_other_case(verdict: &Verdict, failure: &Loss) -> bool {
    let is_of_kind = match after(verdict) {
        Some(kind) => failure.classes.contains(&kind),
        None => !failure.is_hypothetical(),
    };
    let destroys = failure.is_standard() && failure.classes.contains(&Kind::Disaster);
    destroys && verdict.metric == Metric::DataLost && (lists_failures(verdict) || is_of_kind)
}

/// Whether the `after` of an objective is a list of failures.
fn lists_failures(verdict: &Verdict) -> bool {
    verdict.figure.as_ref().is_some_and(|figure| !figure.measure.after.is_empty())
}

/// Whether a verdict lists this failure, or its objective has no `after` that could leave it out.
pub(crate) fn is_known_to_cover(verdict: &Verdict, when: &str) -> bool {
    let has_after = lists_failures(verdict) || after(verdict).is_some();
    let covers_any = !verdict.is_annual() && verdict.verdict != Held::Untested && !has_after;
    covers_any || verdict.failures.iter().any(|failure| failure.when == when)
}

/// Whether an objective is known to cover a single failure or an incident, or its `after` has its kind or its name.
pub(crate) fn selects(verdict: &Verdict, failure: &Loss) -> bool {
    let Some(figure) = &verdict.figure else { return false };
    let items = &figure.measure.after;
    let is_in_after = if items.is_empty() {
        after(verdict).is_some_and(|kind| failure.kind == kind || failure.classes.contains(&kind))
    } else {
        items.iter().any(|item| names_failure(item, failure))
    };
    failure.is_standard() && (is_in_after || is_known_to_cover(verdict, &failure.name))
}

/// Whether an item of `after` names a failure: by its label, by its subject, by a kind, or by a kind and its subject.
fn names_failure(item: &str, failure: &Loss) -> bool {
    let mut kinds = failure.classes.iter().chain([&failure.kind]);
    item == failure.label()
        || item == failure.of
        || kinds.any(|kind| item == kind.to_string() || item == format!("{kind} {}", failure.of))
}

/// Words the only kind of failure that an objective covers, if it has one: `a site failure`.
pub(crate) fn only_after(verdict: &Verdict) -> Option<String> {
    after(verdict).map(|kind| occasion(Some(kind)))
}

/// Words the largest loss of data outside the scope of an RPO that is met, if it exceeds the target with mean times.
/// A loss that one of the `others` judges is left out.
pub(crate) fn uncovered_loss(report: &Report, verdict: &Verdict, others: &[Verdict]) -> Option<String> {
    if verdict.verdict != Held::Met || verdict.metric != Metric::DataLost {
        return None;
    }
    let kind = after(verdict)?;
    let figure = verdict.figure.as_ref()?;
    // A loss of zero has no worst service, so the service that the objective names takes its place.
    let service = figure.of.as_ref().or(figure.measure.only.as_ref());
    let is_uncovered = |name: &str| {
        let failure = report.losses.iter().find(|failure| failure.name == name);
        failure.is_some_and(|failure| failure.is_standard() && failure.kind != kind && !failure.classes.contains(&kind))
    };
    let is_loss_of_service = |row: &Row| row.metric == Metric::DataLost && service.is_none_or(|name| row.of == *name);
    let is_judged = |row: &Row| {
        let failure = report.losses.iter().find(|failure| failure.name == row.when);
        others.iter().filter(|other| other.metric == Metric::DataLost && !other.is_frequency()).any(|other| {
            let only = other.figure.as_ref().and_then(|id| id.measure.only.as_ref());
            only.is_none_or(|name| *name == row.of) && failure.is_some_and(|failure| selects(other, failure))
        })
    };
    let above_limit = report.rows.iter().filter(|row| {
        is_loss_of_service(row) && row.value > verdict.limit && is_uncovered(&row.when) && !is_judged(row)
    });
    let worst = above_limit.max_by(|a, b| a.value.total_cmp(&b.value))?;
    let occasion = label::occasion(report, report.usual_name(&worst.when));
    let amount =
        if worst.value.is_finite() { format!("{} of writes are", time(worst.value)) } else { "all data is".into() };
    Some(format!("{occasion}, {amount} lost"))
}

/// Whether a PASS covers only the failures that start in its `hours`. The hours of a utilization select load instead.
pub(crate) fn passes_only_in_hours(verdict: &Verdict) -> bool {
    let has_hours = verdict.figure.as_ref().is_some_and(|figure| figure.measure.counted_share() < 1.0);
    has_hours && verdict.verdict == Held::Met && !verdict.is_annual() && verdict.metric != Metric::Utilization
}

/// Returns the kind of failure that an objective's `after` names.
pub(crate) fn after(verdict: &Verdict) -> Option<Kind> {
    let mut conditions = verdict.figure.as_ref()?.measure.conditions.iter();
    conditions.find_map(|condition| if let Condition::After(kind) = condition { Some(*kind) } else { None })
}

/// Words an `after` or a `then`: its list of items, or else its kind.
fn selection(kind: Option<Kind>, items: &[String]) -> String {
    if items.is_empty() { occasion(kind) } else { some_of(items, NAMED) }
}

/// Words a kind of failure with its article, such as `a site failure`. `None` stands for any failure.
fn occasion(kind: Option<Kind>) -> String {
    match kind {
        None => "any failure".into(),
        Some(Kind::Instance) => "an instance failure".into(),
        Some(Kind::Leader) => "a primary failure".into(),
        Some(Kind::Data) => "a corruption".into(),
        Some(Kind::Release) => "a bad release".into(),
        Some(Kind::Incident) => "a scripted incident".into(),
        Some(kind @ (Kind::Disaster | Kind::Failback)) => format!("a {kind}"),
        Some(kind) => format!("a {kind} failure"),
    }
}
