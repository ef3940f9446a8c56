//! Builds the grid that compares a few designs by their cost, each objective, each other figure that differs, and their
//! verdict. The terminal, Markdown and the HTML report all show it.
//!
//! The first design is the baseline. Each design has a column or, where those do not fit, a row.

use super::scorecards;
use super::titled::TitledDesign;
use crate::format::block::REST;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::{commit_delay, objectives};
use hadr_results::comparison::series::{Point, Series};
use hadr_results::figure::amount::time;
use hadr_results::{Held, Judged, Metric, Report, Scorecard, Verdict};

/// The most objectives in a grid.
const OBJECTIVES: usize = 12;
/// The most figures that no objective judges.
const OTHER_FIGURES: usize = 3;
/// The mark of a figure whose trials ended early.
const UNFINISHED: &str = "?";

/// The figures of some designs.
pub(super) struct Grid<'a> {
    titles: Vec<&'a str>,
    criteria: Vec<Criterion>,
    /// The number of objectives for which there is no room.
    hidden: usize,
    /// The meanings of the marks in the cells.
    legend: Vec<String>,
}

/// One thing by which the designs are compared.
struct Criterion {
    label: String,
    /// The cell of each design.
    cells: Vec<Cell>,
    /// The limit, if this is an objective.
    limit: String,
    /// Whether it is a figure that decides no verdict, and so may give way on a narrow screen.
    is_minor: bool,
}

impl<'a> Grid<'a> {
    /// Compares these designs. `matters` is the least difference of a time that counts, in seconds.
    pub fn new(report: &Report, designs: &[TitledDesign<'a>], matters: f64) -> Self {
        let cards = Vec::from_iter(designs.iter().map(|design| design.scorecard));
        let (mut judged, mut others): (Vec<Series>, Vec<Series>) =
            Series::all(&cards).into_iter().partition(|series| series.objective().is_some());
        others.retain(|series| adds_to_objectives(series, &judged, matters));

        let mut criteria = Vec::from_iter(Criterion::of_texts("cost/year", scorecards::costs(&cards)));
        let failing = cards.iter().map(|card| failing_applications(card));
        criteria.extend(Criterion::of_texts("failing applications", failing.collect()));
        let delays = commit_delay::cells(cards.iter().copied());
        let has_delay_objective = judged.iter().any(|series| series.measure.metric == Metric::CommitDelay);
        if !has_delay_objective && delays.iter().any(|delay| *delay != delays[0]) {
            criteria.extend(Criterion::of_texts("commit delay", delays));
        }

        judged.retain(|series| tells_designs_apart(series, &cards));
        if judged.len() > OBJECTIVES {
            judged.sort_by_key(|series| std::cmp::Reverse(series.relevance()));
        }
        let hidden = judged.split_off(judged.len().min(OBJECTIVES)).len();
        criteria.extend(judged.iter().map(|series| Criterion::of_objective(report, series, &cards)));
        for series in most_changed(others) {
            let figures = series.points.iter().map(|point| point.as_ref().map_or_default(terms::point));
            let criterion = Criterion::of_texts(&report.titled(&unjudged_label(&series)), figures.collect());
            criteria.extend(criterion.map(|criterion| Criterion { is_minor: !judged.is_empty(), ..criterion }));
        }
        if cards.iter().any(|card| card.verdict().is_some()) {
            let cells = cards.iter().map(|card| verdict(card)).collect();
            criteria.push(Criterion { label: "verdict".into(), cells, limit: String::new(), is_minor: false });
        }

        let mut legend = Vec::from_iter(scorecards::mark_meaning(&judged).map(String::from));
        if cards.iter().any(|card| card.objectives.iter().any(|objective| is_unfinished(objective, card))) {
            legend.push(format!("{UNFINISHED} not tested to the end, since the design fails"));
        }
        Self { titles: designs.iter().map(|design| terms::design(design.title)).collect(), criteria, hidden, legend }
    }

    /// Whether the designs have no price, no objective and no figure that differs.
    pub fn is_empty(&self) -> bool {
        self.criteria.is_empty()
    }

    /// Lays the grid out for this width. A table that is still too wide continues in a second band.
    pub fn table(mut self, width: usize) -> Table {
        let mut table = self.with_design_columns();
        if !table.fits(width) {
            table = self.with_design_rows();
        }
        if !table.fits(width) {
            self.criteria.retain(|criterion| !criterion.is_minor);
            table = self.with_design_rows();
        }
        table.more(self.hidden, REST);
        if !self.legend.is_empty() {
            table.note(&self.legend.join("; "));
        }
        table
    }

    fn with_design_columns(&self) -> Table {
        let mut table = Table::text(&[&["DESIGNS"][..], &self.titles, &["limit"]].concat());
        for Criterion { label, cells, limit, .. } in &self.criteria {
            table.row([&[Cell::from(format!("  {label}"))][..], cells, &[Cell::from(limit)]].concat());
        }
        table
    }

    fn with_design_rows(&self) -> Table {
        let mut head = vec!["DESIGNS"];
        head.extend(self.criteria.iter().map(|criterion| criterion.label.as_str()));
        let mut table = Table::text(&head);
        for (position, title) in self.titles.iter().enumerate() {
            let mut cells = vec![Cell::from(format!("  {title}"))];
            cells.extend(self.criteria.iter().map(|criterion| criterion.cells[position].clone()));
            table.row(cells);
        }
        if self.criteria.iter().any(|criterion| !criterion.limit.is_empty()) {
            let mut cells = vec![Cell::new("  limit", Ink::Heading)];
            cells.extend(self.criteria.iter().map(|criterion| Cell::from(&criterion.limit)));
            table.row(cells);
        }
        table
    }
}

impl Criterion {
    /// Makes a criterion from a text for each design. Returns `None` if all are empty.
    fn of_texts(label: &str, texts: Vec<String>) -> Option<Self> {
        if texts.iter().all(String::is_empty) {
            return None;
        }
        let cells = texts.into_iter().map(Cell::from).collect();
        Some(Self { label: label.into(), cells, limit: String::new(), is_minor: false })
    }

    /// Makes the criterion of an objective, with the limit of the first design that has it.
    fn of_objective(report: &Report, series: &Series, cards: &[&Scorecard]) -> Self {
        let first = series.objective().expect("an objective judges the series");
        let mut cells = Vec::new();
        for (point, card) in series.points.iter().zip(cards) {
            let is_untested = card.unmet().any(|own| own.name == first.name && own.verdict == Held::Untested);
            cells.push(match point {
                Some(point) => objective_cell(report, series, point, card),
                None if is_untested => Cell::new(terms::verdict_word(Held::Untested), Ink::Doubtful),
                None => Cell::default(),
            });
        }
        let [_, has_miss_or_doubt, _] = series.relevance();
        Self {
            label: report.titled(cards[0].standing.label(first)),
            cells,
            limit: limit(report, series, first),
            is_minor: !has_miss_or_doubt,
        }
    }
}

/// Whether a figure that no objective judges tells more than the `judged` ones. It does if a design changes it, and no
/// objective limits that quantity, or if a design makes it worse while the objectives on that quantity do not show it.
fn adds_to_objectives(series: &Series, judged: &[Series], matters: f64) -> bool {
    let metric =
        if series.measure.metric == Metric::DisasterDataLoss { Metric::DataLost } else { series.measure.metric };
    let alike = Vec::from_iter(judged.iter().filter(|other| other.measure.metric == metric));
    (1..series.points.len()).any(|design| match series.change(design, matters) {
        Judged::Same => false,
        Judged::Better => alike.is_empty(),
        Judged::Worse => alike.iter().all(|other| other.change(design, matters) != Judged::Worse),
    })
}

/// Counts the applications of an estate that miss a target.
fn failing_applications(card: &Scorecard) -> String {
    card.standing.failing_applications.as_ref().map_or_default(|names| names.len().to_string())
}

/// Whether an objective is worth showing. It is not if all designs meet it with the same figure, or if it is the target
/// of some applications, and the count of failing applications has its result.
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

/// Returns the figure of one design for an objective, with a mark unless it is met, and with its limit if that differs.
fn objective_cell(report: &Report, series: &Series, point: &Point, card: &Scorecard) -> Cell {
    let mut text = format!("{}{}", scorecards::mark(series, point), terms::point(point));
    let Some(objective) = &point.objective else { return text.into() };
    let mut ink = Ink::Plain;
    if objective.verdict != Held::Met {
        text += &format!(" {}", mark(objective, card));
        ink = terms::verdict_ink(objective.verdict);
    }
    if series.objective().is_some_and(|first| first.limit != objective.limit) {
        text += &format!(" (limit {})", limit(report, series, objective));
    }
    Cell::new(text, ink)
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
        Metric::TimeToRecover => "longest recovery".into(),
        Metric::DisasterDataLoss => "disaster data loss".into(),
        _ => terms::series(series),
    }
}

fn verdict(card: &Scorecard) -> Cell {
    let (word, ink) = scorecards::status(card).unwrap_or_default();
    let has_conditions = card.verdict() == Some(Held::Met) && !card.standing.conditional.is_empty();
    Cell::new(if has_conditions { format!("{word} with conditions") } else { word.into() }, ink)
}
