//! The variants of a scenario in its summary: the verdict on each, what it gains and what it loses.

use super::recommendation::{caveats, change_text, changed_series, missing_failback_in};
use super::scorecards;
use crate::format::block::REST;
use crate::format::table::{Cell, Table};
use crate::format::terms;
use crate::objective::commit_delay;
use crate::objective::objectives::rough_mark;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::some_of;
use hadr_results::comparison::series::Series;
use hadr_results::report::standing::LeftOut;
use hadr_results::{Comparison, Held, Judged, Metric, Report, Scorecard, Summary, Verdict};

/// Further variants are listed only if they do not pass, overload a pool, or leave out a failure.
const ROWS: usize = 5;
/// The most objectives in one list of a remark.
const NAMED: usize = 2;

/// None unless the first design is the scenario as it is written.
pub(crate) fn table(report: &Report, comparison: &Comparison) -> Option<Table> {
    let baseline = comparison.designs.first().filter(|first| terms::is_baseline(&first.title))?;
    let cards = comparison.scorecards();
    let mut table = Table::text(&["", "VARIANTS", "cost/year", "commit delay", ""]).with_figures(2..4);
    let mut delays = commit_delay::cells(cards.iter());
    // Without prices, a delay that all designs share would only take the room of their differences.
    if !scorecards::is_priced(&cards[0]) && delays.iter().all(|delay| *delay == delays[0]) {
        delays.fill(String::new());
    }
    let cells = |position: usize, remark: String| {
        let (word, ink) = scorecards::status(&cards[position]).unwrap_or_default();
        let cost = scorecards::cost(&cards[position]).map(|cost| cost.total_text());
        let title = terms::design(&comparison.designs[position].title);
        vec![
            Cell::new(format!("  {word}"), ink),
            title.into(),
            cost.unwrap_or_default().into(),
            delays[position].clone().into(),
            remark.into(),
        ]
    };
    // A cost or a delay means little without that of the baseline.
    if scorecards::is_priced(&cards[0]) || !delays[0].is_empty() {
        table.row(cells(0, String::new()));
    }
    let mut hidden = 0;
    for (position, variant) in comparison.designs.iter().enumerate().skip(1) {
        let card = &cards[position];
        let warnings: Vec<String> = scorecards::overload(card).into_iter().chain(omitted(card)).collect();
        if position > ROWS && warnings.is_empty() && card.unmet().next().is_none() {
            hidden += 1;
            continue;
        }
        let mut remarks = differences(&cards[0], card, comparison.matters);
        remarks.extend(warnings);
        if remarks.is_empty() {
            remarks.push(main_change(comparison, variant));
        }
        if card.verdict() == Some(Held::Met) && !card.standing.conditional.is_empty() {
            remarks.insert(0, "with conditions".into());
        }
        table.row(cells(position, report.titled(&remarks.join("; "))));
    }
    table.more(hidden, REST);
    // The summary has that of the baseline already, below its objectives.
    let is_said = baseline.scorecard.as_ref().is_some_and(|scorecard| scorecard.standing.missing_failback.is_some());
    let failback = if is_said { None } else { missing_failback_in(report, comparison) };
    for caveat in failback.into_iter().chain(caveats(comparison)) {
        table.note(&caveat);
    }
    Some(table)
}

/// `downtime/year 22 min → 69 s (customers)`. The changes of a comparison are in the order of their importance.
fn main_change(comparison: &Comparison, variant: &Summary) -> String {
    let change = comparison.changes.iter().find(|change| change.design == variant.title);
    change.map_or_else(|| variant.says.clone(), |change| change.statement(comparison.is_weighted()))
}

/// What a variant gains and loses: the verdicts that change or else the figure that changes most, in each direction, and
/// what it still does not meet.
fn differences(baseline: &Scorecard, variant: &Scorecard, matters: f64) -> Vec<String> {
    let is_about =
        |series: &Series, objective: &Verdict| series.objective().is_some_and(|own| own.name == objective.name);
    let applications = application_changes(baseline, variant);
    let is_counted =
        |objective: &Verdict| applications.is_some() && variant.standing.labels.contains_key(&objective.name);
    let mut objectives: Vec<&Verdict> = variant.objectives.iter().collect();
    objectives.retain(|objective| !is_counted(objective) || !matches!(objective.verdict, Held::Met | Held::Missed));
    objectives.shared_sort_by(|a, b| a.by_margin(b));
    let [mut mended, mut broken, mut still_missed, mut open] = [const { Vec::new() }; 4];
    for objective in objectives {
        let before = baseline.objectives.iter().find(|other| other.name == objective.name).map(|other| other.verdict);
        match (before, objective.verdict) {
            (None | Some(Held::Met), Held::Met) => {}
            (_, Held::Met) => mended.push(objective),
            (Some(Held::Missed), Held::Missed) => still_missed.push(objective),
            (_, Held::Missed) => broken.push(objective),
            (_, held) if Some(held) == variant.verdict() || variant.has_open_question(objective) => {
                open.push(objective)
            }
            _ => {}
        }
    }
    let list = |lead: &str, objectives: &[&Verdict], most: usize| {
        let texts = objectives.iter().map(|objective| with_figure(objective, variant));
        Some(some_of(texts, most)).filter(|names| !names.is_empty()).map(|names| format!("{lead} {names}"))
    };
    // The trials of a variant that fails can end before its other objectives have a verdict, or their worst case.
    let mut unfinished = Vec::new();
    if variant.verdict() == Some(Held::Missed) {
        unfinished.extend(
            variant
                .objectives
                .iter()
                .filter(|objective| objective.verdict == Held::Undecided && !variant.has_open_question(objective)),
        );
    }
    let largest = |lead: &str, direction: Judged| {
        let mut changed = changed_series(baseline, variant, matters, direction);
        changed.retain(|series| !still_missed.iter().any(|objective| is_about(series, objective)));
        changed.retain(|series| !series.objective().is_some_and(is_counted));
        changed.retain(|series| !unfinished.iter().any(|objective| is_about(series, objective)));
        // A design that does not fail over loses no writes and has less load only because it serves nobody.
        if direction == Judged::Better && broken.iter().any(|objective| objective.metric == Metric::TimeToRecover) {
            changed.retain(|series| !matches!(series.measure.metric, Metric::DataLost | Metric::Utilization));
        }
        Some(format!("{lead}: {}", change(changed.first()?, variant)?))
    };
    let gain = if mended.is_empty() { largest("better", Judged::Better) } else { list("meets", &mended, NAMED) };
    let may_miss_more = !unfinished.is_empty();
    let misses = if may_miss_more { "misses at least" } else { "misses" };
    let loss = if broken.is_empty() { largest("worse", Judged::Worse) } else { list(misses, &broken, NAMED) };
    // What decides the verdict comes first.
    let changes = if broken.is_empty() { [gain, loss] } else { [loss, gain] };
    let still_misses = if may_miss_more && broken.is_empty() { "still misses at least" } else { "still misses" };
    let unmet = [list(still_misses, &still_missed, 1), list("is not shown to meet", &open, 1)];
    [applications].into_iter().chain(changes).chain(unmet).flatten().collect()
}

/// `failing applications 3 → 2 (no longer ERP)`. None unless both designs are estates.
fn application_changes(baseline: &Scorecard, variant: &Scorecard) -> Option<String> {
    let before = baseline.standing.failing_applications.as_ref()?;
    let after = variant.standing.failing_applications.as_ref()?;
    let mut changes = Vec::new();
    for (lead, these, others) in [("now", after, before), ("no longer", before, after)] {
        let names: Vec<&String> = these.iter().filter(|name| !others.contains(name)).collect();
        if !names.is_empty() {
            changes.push(format!("{lead} {}", some_of(names, NAMED)));
        }
    }
    if changes.is_empty() {
        return Some(format!("failing applications: still {}", after.len()));
    }
    Some(format!("failing applications {} → {} ({})", before.len(), after.len(), changes.join("; ")))
}

/// `downtime 2 h → 45 h a year (staff)`, for a series of the baseline and the `variant`.
fn change(series: &Series, variant: &Scorecard) -> Option<String> {
    let [Some(before), Some(after)] = &series.points[..] else { return None };
    let metric = series.measure.metric;
    // The only objective on a quantity needs no name.
    let is_only = variant.objectives.iter().filter(|objective| objective.metric == metric).count() == 1;
    let mut text = match series.objective() {
        Some(objective) if is_only && !objective.is_annual() && metric != Metric::DoneAfter => {
            format!("{} {}", terms::metric(metric), terms::change(&before.figure, &after.figure))
        }
        _ => change_text(series),
    };
    if let Some(subject) = &after.figure.id.of
        && before.figure.id.of == after.figure.id.of
        && series.measure.only.is_none()
    {
        text += &format!(" ({subject})");
    }
    Some(text)
}

/// `leaves out the failure site north`, which a PASS would otherwise hide.
fn omitted(scorecard: &Scorecard) -> Option<String> {
    let is_failure = |left_out: &&LeftOut| matches!(left_out, LeftOut::Failure { .. });
    let failures: Vec<String> =
        scorecard.standing.leaves_out.iter().filter(is_failure).map(ToString::to_string).collect();
    (!failures.is_empty()).then(|| format!("leaves out {}", some_of(&failures, 1)))
}

fn with_figure(objective: &Verdict, scorecard: &Scorecard) -> String {
    let figure = objective.judged(&scorecard.downtime).map(|figure| {
        let measure = &figure.id.measure;
        let period = match measure.metric {
            Metric::Unavailability if !figure.id.is_weighted => " a year".into(),
            Metric::Breach => format!(" of {}", measure.periods()),
            _ => String::new(),
        };
        format!(" ({}{}{period})", rough_mark(objective), terms::amount_beside(&figure, objective.limit))
    });
    format!("“{}”{}", scorecard.standing.label(objective), figure.unwrap_or_default())
}
