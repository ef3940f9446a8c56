//! Builds the grid that compares a few designs: a column for each, and a row for the cost, for each objective, for each
//! other figure that differs, and for the verdict. The terminal, Markdown and the HTML report all show it.
//!
//! The first design is the baseline. Each row of figures is a [`Series`].

use super::scorecards;
use super::titled::TitledDesign;
use crate::format::block::REST;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::{commit_delay, objectives};
use hadr_results::comparison::series::{Point, Series};
use hadr_results::figure::amount::time;
use hadr_results::{Held, Judged, Metric, Report, Scorecard, Verdict};

/// The most rows of objectives.
const OBJECTIVES: usize = 12;
/// The most rows of figures that no objective judges.
const OTHER_FIGURES: usize = 3;
/// The mark of a figure whose trials ended early.
const UNFINISHED: &str = "?";

/// Returns the grid of these designs. `matters` is the least difference of a time that counts, in seconds.
pub(crate) fn table(report: &Report, designs: &[TitledDesign], matters: f64) -> Table {
    let cards = Vec::from_iter(designs.iter().map(|design| design.scorecard));
    let mut head = vec!["DESIGNS"];
    head.extend(designs.iter().map(|design| terms::design(design.title)));
    head.push("limit");
    let mut table = Table::text(&head);

    add_texts(&mut table, "cost/year", scorecards::costs(&cards));
    add_texts(&mut table, "failing applications", cards.iter().map(|card| failing_applications(card)).collect());
    let (mut judged, mut others): (Vec<Series>, Vec<Series>) =
        Series::all(&cards).into_iter().partition(|series| series.objective().is_some());
    if judged.iter().all(|series| series.measure.metric != Metric::CommitDelay) {
        add_texts(&mut table, "commit delay", commit_delay::cells(cards.iter().copied()));
    }

    judged.retain(|series| tells_designs_apart(series, &cards));
    // The sort is stable, so the objectives that tell least are the ones that are left out.
    if judged.len() > OBJECTIVES {
        judged.sort_by_key(|series| std::cmp::Reverse(series.relevance()));
    }
    let hidden = judged.split_off(judged.len().min(OBJECTIVES)).len();
    for series in &judged {
        table.row(objective_row(report, series, &cards));
    }
    others.retain(|series| (1..cards.len()).any(|design| series.change(design, matters) != Judged::Same));
    for series in most_changed(others) {
        let figures = series.points.iter().map(|point| point.as_ref().map_or_default(terms::point));
        add_texts(&mut table, &report.titled(&unjudged_label(&series)), figures.collect());
    }
    if cards.iter().any(|card| card.verdict().is_some()) {
        let mut cells = vec![Cell::from("  verdict")];
        cells.extend(cards.iter().map(|card| verdict(card)));
        table.row(cells);
    }
    table.more(hidden, REST);

    let mut legend = Vec::from_iter(scorecards::mark_meaning(&judged).map(String::from));
    if cards.iter().any(|card| card.objectives.iter().any(|objective| is_unfinished(objective, card))) {
        legend.push(format!("{UNFINISHED} not tested to the end, since the design fails"));
    }
    if !legend.is_empty() {
        table.note(&legend.join("; "));
    }
    table
}

/// Adds a row with a text for each design, unless all are empty.
fn add_texts(table: &mut Table, label: &str, texts: Vec<String>) {
    if texts.iter().any(|text| !text.is_empty()) {
        table.row([format!("  {label}")].into_iter().chain(texts).map(Cell::from).collect());
    }
}

/// Counts the applications of an estate that miss a target.
fn failing_applications(card: &Scorecard) -> String {
    card.standing.failing_applications.as_ref().map_or_default(|names| names.len().to_string())
}

/// Whether an objective is worth a row. It is not if all designs meet it with the same figure, or if it is the target
/// of some applications, and the row of failing applications has its result.
fn tells_designs_apart(series: &Series, cards: &[&Scorecard]) -> bool {
    let is_counted = |objective: &Verdict| {
        cards[0].standing.labels.contains_key(&objective.name) && matches!(objective.verdict, Held::Met | Held::Missed)
    };
    if series.present_points().filter_map(|point| point.objective.as_ref()).all(is_counted) {
        return false;
    }
    let Some(first) = series.present_points().next() else { return false };
    let repeats_first = |point: &Point| {
        point.verdict() == Some(Held::Met)
            && point.limit() == first.limit()
            && terms::point(point) == terms::point(first)
    };
    !series.points.iter().all(|point| point.as_ref().is_some_and(repeats_first))
}

/// Returns the row of an objective: its name, its figure in each design, and the limit in the first that has it.
fn objective_row(report: &Report, series: &Series, cards: &[&Scorecard]) -> Vec<Cell> {
    let first = series.objective().expect("an objective judges the series");
    let mut cells = vec![Cell::from(format!("  {}", report.titled(cards[0].standing.label(first))))];
    for (point, card) in series.points.iter().zip(cards) {
        let Some(point) = point else {
            let is_untested = card.unmet().any(|own| own.name == first.name && own.verdict == Held::Untested);
            let (word, ink) = terms::verdict(Held::Untested);
            cells.push(if is_untested { Cell::new(word, ink) } else { Cell::default() });
            continue;
        };
        let mut text = format!("{}{}", scorecards::mark(series, point), terms::point(point));
        let mut ink = Ink::Plain;
        if let Some(objective) = &point.objective {
            if objective.verdict != Held::Met {
                text += &format!(" {}", mark(objective, card));
                ink = terms::verdict_ink(objective.verdict);
            }
            if objective.limit != first.limit {
                text += &format!(" (limit {})", limit(report, series, objective));
            }
        }
        cells.push(Cell::new(text, ink));
    }
    cells.push(limit(report, series, first).into());
    cells
}

/// Returns what follows the figure of an objective that is not met.
fn mark(objective: &Verdict, card: &Scorecard) -> &'static str {
    if card.has_open_question(objective) {
        "OPEN"
    } else if is_unfinished(objective, card) {
        UNFINISHED
    } else {
        terms::verdict_word(objective.verdict)
    }
}

/// Whether an objective has no verdict because the trials of a failing design ended early.
fn is_unfinished(objective: &Verdict, card: &Scorecard) -> bool {
    objective.verdict == Held::Undecided && card.verdict() == Some(Held::Missed) && !card.has_open_question(objective)
}

/// Formats a limit in the unit of the figures beside it.
fn limit(report: &Report, series: &Series, objective: &Verdict) -> String {
    match series.measure.metric {
        Metric::Unavailability if !series.is_weighted() => {
            format!("{} a year", time(series.measure.seconds(objective.limit)))
        }
        _ => objectives::target(report, objective),
    }
}

/// Returns the figures that change most, with the annual ones first. Of each quantity, it keeps only one.
fn most_changed(mut all: Vec<Series>) -> Vec<Series> {
    let change = |series: &Series| (1..series.points.len()).map(|design| series.ratio(design)).fold(1.0, f64::max);
    all.sort_by(|a, b| b.measure.is_estimated().cmp(&a.measure.is_estimated()).then(change(b).total_cmp(&change(a))));
    let mut kept: Vec<Series> = Vec::new();
    for series in all {
        if kept.len() < OTHER_FIGURES && kept.iter().all(|other| other.measure.metric != series.measure.metric) {
            kept.push(series);
        }
    }
    kept
}

/// Names a figure that no objective judges.
fn unjudged_label(series: &Series) -> String {
    let measure = &series.measure;
    let downtime = if series.is_weighted() { "availability" } else { "downtime/year" };
    match measure.metric {
        Metric::Unavailability if measure.row_feature().is_none() => downtime.into(),
        Metric::Unavailability => format!("{downtime} ({})", terms::series(series)),
        Metric::TimeToRecover => "longest outage".into(),
        Metric::DisasterDataLoss => "disaster data loss".into(),
        _ => terms::series(series),
    }
}

fn verdict(card: &Scorecard) -> Cell {
    let (word, ink) = scorecards::status(card).unwrap_or_default();
    let has_conditions = card.verdict() == Some(Held::Met) && !card.standing.conditional.is_empty();
    Cell::new(if has_conditions { format!("{word} with conditions") } else { word.into() }, ink)
}
