//! The variants of a scenario in its summary: the verdict on each, what it gains and what it loses.

use super::recommendation::{caveats, change_text, changed_series, missing_failback_in};
use super::scorecards;
use crate::format::block::REST;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::objectives::rough_mark;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{length, some_of};
use hadr_results::comparison::series::Series;
use hadr_results::report::standing::LeftOut;
use hadr_results::{Comparison, Held, Judged, Metric, Scorecard, Summary, Verdict};

/// Further variants are listed only if they do not pass, overload a pool, or leave out a failure.
const ROWS: usize = 5;
/// The most objectives in one list of a remark.
const NAMED: usize = 2;
/// In columns: what a downtime takes with its gap, what a cost does, and what the remarks need.
const DOWNTIME_WIDTH: usize = 10;
const COST_WIDTH: usize = 12;
const REMARK_WIDTH: usize = 36;

/// None unless the first design is the scenario as it is written.
pub(crate) fn table(comparison: &Comparison, width: usize) -> Option<Table> {
    let baseline = comparison.designs.first().filter(|first| terms::is_baseline(&first.title))?;
    let cards = comparison.scorecards();
    let columns = downtime_columns(comparison, &cards, width);
    let mut table = empty(&columns);
    let cells = |position: usize, remark: String| {
        let (word, ink) = scorecards::status(&cards[position]).unwrap_or_default();
        let cost = scorecards::cost(&cards[position]).map(|cost| cost.total_text());
        let title = terms::design(&comparison.designs[position].title);
        let mut cells = vec![Cell::new(format!("  {word}"), ink), title.into(), cost.unwrap_or_default().into()];
        cells.extend(columns.iter().map(|series| downtime_cell(series, position)));
        cells.push(remark.into());
        cells
    };
    // A cost means little without that of the baseline.
    if scorecards::is_priced(&cards[0]) {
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
        let mut remarks = differences(&cards[0], card, &columns, comparison.matters);
        if remarks.is_empty() {
            remarks.extend(cause_of_miss(card));
        }
        remarks.extend(warnings);
        if remarks.is_empty()
            && columns.iter().all(|series| series.change(position, comparison.matters) == Judged::Same)
        {
            remarks.push(main_change(comparison, variant));
        }
        if card.verdict() == Some(Held::Met) && !card.standing.conditional.is_empty() {
            remarks.insert(0, "with conditions".into());
        }
        table.row(cells(position, remarks.join("; ")));
    }
    table.more(hidden, REST);
    // The summary has that of the baseline already, below its objectives.
    let is_said = baseline.scorecard.as_ref().is_some_and(|scorecard| scorecard.standing.missing_failback.is_some());
    let failback = if is_said { None } else { missing_failback_in(comparison) };
    for caveat in failback.into_iter().chain(caveats(comparison)) {
        table.note(&caveat);
    }
    Some(table)
}

/// The judged downtimes that some variant changes, if there are several and all fit. Remarks would take more lines.
fn downtime_columns(comparison: &Comparison, cards: &[Scorecard], width: usize) -> Vec<Series> {
    let mut all = Series::downtime(&Vec::from_iter(cards), None);
    all.retain(|series| {
        let changes = (1..cards.len()).any(|position| series.change(position, comparison.matters) != Judged::Same);
        changes && series.objective().is_some() && !series.is_weighted()
    });
    let words = cards.iter().filter_map(scorecards::status).map(|(word, _)| word.len()).max().unwrap_or(0);
    let titles = comparison.designs.iter().map(|design| length(&design.title)).max().unwrap_or(0);
    let costs = if cards.iter().any(scorecards::is_priced) { COST_WIDTH } else { 0 };
    // The indent, and the gaps after the verdict and the title.
    let taken = 6 + words + titles + costs + DOWNTIME_WIDTH * all.len();
    if all.len() > 1 && taken + REMARK_WIDTH <= width { all } else { Vec::new() }
}

fn empty(columns: &[Series]) -> Table {
    let usual: Vec<String> = columns.iter().map(terms::series).collect();
    // Several objectives can judge the same subject, and only their names differ then.
    let mut names = usual.clone();
    for (name, series) in names.iter_mut().zip(columns) {
        if let Some(objective) = series.objective().filter(|_| usual.iter().filter(|other| *other == name).count() > 1)
        {
            name.clone_from(&objective.name);
        }
    }
    let mut head = vec!["", "VARIANTS", "cost/year"];
    head.extend(names.iter().map(String::as_str));
    head.push(if columns.is_empty() { "" } else { "(downtime a year; * is a miss)" });
    Table::text(&head).with_figures(2..head.len() - 1)
}

fn downtime_cell(series: &Series, position: usize) -> Cell {
    match &series.points[position] {
        Some(point) if point.verdict() == Some(Held::Missed) => {
            Cell::new(format!("*{}", terms::point(point)), Ink::Bad)
        }
        Some(point) => terms::point(point).into(),
        None => Cell::default(),
    }
}

/// `mostly due to front-end@porto`, for a variant whose only misses are the figures in the columns.
fn cause_of_miss(variant: &Scorecard) -> Option<String> {
    let worst =
        variant.objectives.iter().min_by(|a, b| a.by_margin(b)).filter(|worst| worst.verdict == Held::Missed)?;
    let cause = variant.main_causes.get(&worst.name);
    Some(cause.map_or(format!("misses “{}”", worst.name), |cause| format!("mostly due to {cause}")))
}

/// `downtime/year 22 min → 69 s (customers)`. The changes of a comparison are in the order of their importance.
fn main_change(comparison: &Comparison, variant: &Summary) -> String {
    let change = comparison.changes.iter().find(|change| change.design == variant.title);
    change.map_or_else(|| variant.says.clone(), |change| change.statement(comparison.is_weighted()))
}

/// What a variant gains and loses, beyond what the `columns` show: the verdicts that change or else the figure that
/// changes most, in each direction, and what it still does not meet.
fn differences(baseline: &Scorecard, variant: &Scorecard, columns: &[Series], matters: f64) -> Vec<String> {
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
            (_, held) if Some(held) == variant.verdict() => open.push(objective),
            _ => {}
        }
    }
    let list = |lead: &str, objectives: &[&Verdict], most: usize| {
        let has_star = |objective: &Verdict| {
            objective.verdict == Held::Missed && columns.iter().any(|series| is_about(series, objective))
        };
        let texts =
            objectives.iter().filter(|objective| !has_star(objective)).map(|objective| with_figure(objective, variant));
        Some(some_of(texts, most)).filter(|names| !names.is_empty()).map(|names| format!("{lead} {names}"))
    };
    let largest = |lead: &str, direction: Judged| {
        let mut changed = changed_series(baseline, variant, matters, direction);
        changed.retain(|series| columns.iter().all(|column| column.measure != series.measure));
        changed.retain(|series| !still_missed.iter().any(|objective| is_about(series, objective)));
        changed.retain(|series| !series.objective().is_some_and(is_counted));
        // A design that does not fail over loses no writes and has less load only because it serves nobody.
        if direction == Judged::Better && broken.iter().any(|objective| objective.metric == Metric::TimeToRecover) {
            changed.retain(|series| !matches!(series.measure.metric, Metric::DataLost | Metric::Utilization));
        }
        Some(format!("{lead}: {}", change(changed.first()?, variant)?))
    };
    let gain = if mended.is_empty() { largest("better", Judged::Better) } else { list("meets", &mended, NAMED) };
    let loss = if broken.is_empty() { largest("worse", Judged::Worse) } else { list("misses", &broken, NAMED) };
    // What decides the verdict comes first.
    let changes = if broken.is_empty() { [gain, loss] } else { [loss, gain] };
    let unmet = [list("still misses", &still_missed, 1), list("is not shown to meet", &open, 1)];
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
