//! Builds the table that compares designs, with one row for each: its size, its cost, its figures and its verdict.
//!
//! Each column of figures is a [`Series`], which holds the same figure, as a [`Point`], for every design. If the table
//! is too wide, the columns that say least about the choice are dropped. The parameter `matters` is the least
//! difference of a time that is worth marking, in seconds.

use super::titled::TitledDesign;
use crate::failure::effects::judged::is_rough;
use crate::failure::overload::brief;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::commit_delay;
use hadr_core::debug_check;
use hadr_core::phrase::{plural, some_of};
use hadr_results::comparison::series::{Point, Series};
use hadr_results::failure::overload::utilization_text;
use hadr_results::figure::amount::{beside, count, yearly};
use hadr_results::{Comparison, Cost, Held, Inventory, Judged, Metric, Report, Scorecard};

/// The columns of figures, from left to right.
const METRICS: [Metric; 6] = [
    Metric::Breach,
    Metric::Unavailability,
    Metric::TimeToRecover,
    Metric::DataLost,
    Metric::DisasterDataLoss,
    Metric::Utilization,
];
/// The most columns of figures in a table without a limit on its width.
const COLUMNS: usize = 14;
/// The legend of a figure that another seed would visibly move.
const SMALL_SAMPLE: &str = "~ percentile of a small sample";

/// The amount of detail in a table.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TableLayout {
    /// Figures and verdicts only.
    Narrow,
    /// Also the busiest pool.
    Wide,
}

/// What a table of designs leaves out, and the room that it has.
pub(crate) struct TableLimits {
    /// The number of designs that have no row. A last row counts them.
    pub hidden: usize,
    pub width: usize,
}

/// A column of the table, which has one figure of each design.
pub(crate) struct FigureColumn {
    pub series: Series,
    pub heading: String,
    /// Whether the figures are shown as availabilities, and not as downtime. That is so for a single annual column, and
    /// for all annual columns if any figure is weighted by demand.
    is_availability: bool,
}

impl FigureColumn {
    /// Returns a column for each figure of these designs, up to [`COLUMNS`].
    pub fn all(designs: &[&Scorecard]) -> Vec<Self> {
        let mut figures = Series::all(designs);
        // The commit delay of the whole design has its own column, beside the cost.
        figures.retain(|series| series.measure.metric != Metric::CommitDelay || series.measure.only.is_some());
        // Objectives with several limits on the same downtime share the column of the strictest.
        let others = figures.clone();
        figures.retain(|series| !others.iter().any(|other| is_stricter(other, series)));
        figures.sort_by_cached_key(|series| {
            let (metric, losses) = series.measure.quantity();
            (METRICS.iter().position(|known| *known == metric), losses)
        });
        let mut columns: Vec<Self> = figures.iter().map(|series| Self::new(series, &figures)).collect();
        while columns.len() > COLUMNS {
            Self::drop_one(&mut columns);
        }
        columns
    }

    /// Returns the column of one of the `figures`, with the shortest heading that tells it from the others.
    fn new(series: &Series, figures: &[Series]) -> Self {
        let measure = &series.measure;
        let is_only_of_quantity =
            figures.iter().filter(|other| other.measure.quantity() == measure.quantity()).count() == 1;
        let is_unrestricted = measure.conditions.is_empty() && measure.only.is_none();
        // A general column is headed by its quantity, such as "data loss", and not by the name of an objective.
        let is_general = series.objective().is_none() || (is_only_of_quantity && is_unrestricted);
        let needs_no_qualifier = is_only_of_quantity && measure.row_feature().is_none();
        let is_availability = measure.is_annual() && (needs_no_qualifier || figures.iter().any(Series::is_weighted));
        // A column without an objective has the worst failure with mean times. Its heading must say so if another
        // column has the same quantity as an objective judges it.
        let is_typical = series.objective().is_none() && !is_only_of_quantity;
        let basis = if series.has_worst_start() { "worst-start" } else { "typical" };
        let heading = match measure.metric {
            _ if is_availability && needs_no_qualifier => "availability".into(),
            _ if measure.is_frequency() => match measure.counted_losses() {
                Some(lost) if is_only_of_quantity && measure.conditions == lost.measure().conditions => {
                    lost.name().into()
                }
                _ => terms::series(series),
            },
            Metric::TimeToRecover if is_typical => format!("{basis} recovery"),
            Metric::DataLost if is_typical => format!("{basis} data loss"),
            Metric::TimeToRecover if is_general && measure.row_feature().is_none() => "recovery".into(),
            Metric::DataLost if is_general => "data loss".into(),
            Metric::DisasterDataLoss => "disaster".into(),
            Metric::Utilization if is_general => "peak util.".into(),
            _ => terms::series(series),
        };
        Self { series: series.clone(), heading, is_availability }
    }

    /// Removes the column that says least about how the designs differ. Returns `false` if only one is left.
    pub fn drop_one(columns: &mut Vec<Self>) -> bool {
        if columns.len() <= 1 {
            return false;
        }
        // Of equal columns, the rightmost is dropped.
        let Some(least) = (0..columns.len()).rev().min_by_key(|index| columns[*index].priority(columns)) else {
            return false;
        };
        columns.remove(least);
        true
    }

    /// Returns the rank of this column among `columns`, as a list of criteria from the weightiest down. A column that
    /// meets an earlier criterion is kept longer.
    fn priority(&self, columns: &[Self]) -> [bool; 8] {
        let measure = &self.series.measure;
        let [verdict_differs, some_design_fails, value_differs] = self.series.relevance();
        let is_annual = measure.is_estimated();
        let has_objective = self.series.objective().is_some();
        let same_quantity = columns.iter().filter(|other| other.series.measure.quantity() == measure.quantity());
        let is_only_of_its_quantity = same_quantity.count() == 1;
        let is_needed = has_objective || is_only_of_its_quantity;
        // Annual figures are preferred, except for a risk of data loss without an objective. Such a risk must not
        // displace the figure that explains a verdict.
        let is_preferred = is_annual && (has_objective || !measure.is_frequency());
        let is_main_figure = is_preferred && is_needed && (verdict_differs || value_differs);
        [
            is_main_figure,
            verdict_differs,
            some_design_fails && has_objective,
            is_preferred && value_differs,
            some_design_fails,
            value_differs,
            is_needed,
            is_annual,
        ]
    }

    fn figure(&self, point: &Point, layout: TableLayout) -> String {
        let mark = mark(&self.series, point);
        let figure = &point.figure;
        let text = match (&figure.id.of, point.limit()) {
            (_, Some(limit)) if self.is_availability && figure.value > limit => {
                beside(Metric::Unavailability, "1", figure.value, limit)
            }
            _ if self.is_availability => yearly(figure.value, figure.interval).availability,
            (Some(pool), _) if figure.id.measure.metric == Metric::Utilization && layout == TableLayout::Wide => {
                return format!("{pool} {mark}{}", terms::point(point));
            }
            _ => terms::point(point),
        };
        format!("{mark}{text}")
    }

    /// Returns the cell of a design: the mark of its change, and its figure. Only a figure that does not pass has a
    /// color.
    fn cell(&self, design: usize, matters: Option<f64>, layout: TableLayout) -> Cell {
        let Some(point) = &self.series.points[design] else { return Cell::default() };
        let text = self.figure(point, layout);
        let ink = match point.verdict() {
            None | Some(Held::Met) => Ink::Plain,
            Some(_) => {
                let (_, ink) = terms::status(point);
                ink
            }
        };
        match self.change(design, matters) {
            Judged::Same => Cell::new(text, ink),
            change => {
                let (symbol, _) = terms::mark(change);
                Cell::new(format!("{symbol} {text}"), ink)
            }
        }
    }

    /// Compares the figure of a design with that of the first design. Only annual downtime is compared, since only
    /// there does a reader need help to tell a real difference from sampling error.
    fn change(&self, design: usize, matters: Option<f64>) -> Judged {
        match matters {
            Some(matters) if self.is_downtime() => self.series.change(design, matters),
            _ => Judged::Same,
        }
    }

    /// Explains the marks and the short headings that these columns use.
    pub fn meanings(columns: &[Self], matters: Option<f64>) -> Vec<String> {
        let mut meanings = Vec::new();
        for (judged, meaning) in
            [(Judged::Worse, "▲ worse than the first design"), (Judged::Better, "▼ better than the first design")]
        {
            if columns
                .iter()
                .any(|column| (0..column.series.points.len()).any(|at| column.change(at, matters) == judged))
            {
                meanings.push(meaning);
            }
        }
        meanings.extend(mark_meaning(columns.iter().map(|column| &column.series)));
        if columns.iter().any(|column| column.series.measure.metric == Metric::DisasterDataLoss) {
            meanings.push("disaster: data loss if a site is destroyed");
        }
        meanings.into_iter().map(String::from).collect()
    }

    /// Whether the column shows the downtime of a feature, a user group or an objective. Such columns are adjacent.
    fn is_downtime(&self) -> bool {
        self.series.measure.is_annual() && !self.is_availability
    }
}

/// Whether two objectives limit the same annual figure, and the first has the lower limit. The name breaks a tie.
fn is_stricter(series: &Series, other: &Series) -> bool {
    let limits = series.objective().zip(other.objective());
    series.measure.is_annual()
        && series.measure == other.measure
        && limits.is_some_and(|(a, b)| (a.limit, &a.name) < (b.limit, &b.name))
}

/// Returns what precedes the figure of a design: `~` if more trials would visibly move it.
pub(crate) fn mark(series: &Series, point: &Point) -> &'static str {
    if series.is_from_mean_times(point) || has_small_sample(point) { "~" } else { "" }
}

fn has_small_sample(point: &Point) -> bool {
    point.objective.as_ref().is_some_and(is_rough)
}

/// Returns the legend of [`mark`], or `None` if no figure has one.
pub(crate) fn mark_meaning<'a>(all: impl IntoIterator<Item = &'a Series>) -> Option<&'static str> {
    let mut has_typical = false;
    let mut has_sampled = false;
    for series in all {
        has_typical |= series.present_points().any(|point| series.is_from_mean_times(point));
        has_sampled |= series.present_points().any(has_small_sample);
    }
    match (has_typical, has_sampled) {
        (true, true) => Some("~ typical value only, or percentile of a small sample"),
        (true, false) => Some("~ typical value only"),
        (false, true) => Some(SMALL_SAMPLE),
        (false, false) => None,
    }
}

/// Returns the table of the first `max_rows` designs, at most `width` wide if possible. Returns `None` for results
/// saved by 0.2, which have no scorecards.
pub(crate) fn compared(
    report: &Report,
    comparison: &Comparison,
    heading: &str,
    max_rows: usize,
    width: usize,
) -> Option<Table> {
    if comparison.designs.iter().any(|design| design.scorecard.is_none()) {
        return None;
    }
    let scorecards = comparison.scorecards();
    let designs = comparison
        .designs
        .iter()
        .zip(&scorecards)
        .take(max_rows)
        .map(|(design, scorecard)| TitledDesign { title: &design.title, scorecard });
    let hidden = comparison.designs.len().saturating_sub(max_rows);
    Some(table(report, heading, &designs.collect::<Vec<_>>(), Some(comparison.matters), TableLimits { hidden, width }))
}

/// Returns the table of these designs, and drops columns until it fits. With `matters`, the first design is the
/// baseline, and changes from it are marked.
pub(crate) fn table(
    report: &Report,
    heading: &str,
    designs: &[TitledDesign],
    matters: Option<f64>,
    TableLimits { hidden, width }: TableLimits,
) -> Table {
    let scorecards: Vec<&Scorecard> = designs.iter().map(|design| design.scorecard).collect();
    let mut columns = FigureColumn::all(&scorecards);
    for column in &mut columns {
        column.heading = report.titled(&column.heading);
    }
    let mut table = layout(heading, designs, &columns, matters, TableLayout::Wide);
    while !table.fits(width) {
        table = layout(heading, designs, &columns, matters, TableLayout::Narrow);
        if table.fits(width) || !FigureColumn::drop_one(&mut columns) {
            break;
        }
    }
    table.more(hidden, "see --full");
    let name = |column: &FigureColumn| column.series.objective().map(|objective| objective.name.clone());
    let is_shown = |column: &FigureColumn| columns.iter().any(|shown| name(shown) == name(column));
    for column in FigureColumn::all(&scorecards).iter().filter(|column| !is_shown(column)) {
        if let Some(text) = misses(report, column, designs) {
            table.row(vec![format!("  {text}").into()]);
        }
    }
    if let Some(text) = overloads(designs) {
        table.row(vec![Cell::new(format!("  {text}"), Ink::Doubtful)]);
    }
    let legend = FigureColumn::meanings(&columns, matters);
    if !legend.is_empty() {
        table.row(vec![Cell::new(format!("  {}", legend.join("; ")), Ink::Faint)]);
    }
    table
}

/// Words the overloads of the designs that miss no objective: `“web=2” overloads web (150%, over capacity for 14 h).`
fn overloads(designs: &[TitledDesign]) -> Option<String> {
    const NAMED: usize = 3;
    let mut texts = Vec::new();
    for TitledDesign { title, scorecard } in
        designs.iter().filter(|design| design.scorecard.verdict() != Some(Held::Missed))
    {
        texts.extend(overload(scorecard).map(|overload| format!("“{}” {overload}", terms::design(title))));
    }
    (!texts.is_empty()).then(|| some_of(texts, NAMED) + ".")
}

/// Words the misses in a column that does not fit: `“back” is missed by “web=2” (14 h), “web=3” (2 h).`
fn misses(report: &Report, column: &FigureColumn, designs: &[TitledDesign]) -> Option<String> {
    let mut misses = Vec::new();
    for (TitledDesign { title, .. }, point) in designs.iter().zip(&column.series.points) {
        if let Some(point) = point.as_ref().filter(|point| point.verdict() == Some(Held::Missed)) {
            misses.push(format!("“{}” ({})", terms::design(title), column.figure(point, TableLayout::Narrow)));
        }
    }
    if misses.is_empty() {
        return None;
    }
    let objective = column.series.objective()?;
    Some(format!("“{}” is missed by {}.", report.titled(&objective.name), misses.join(", ")))
}

/// Builds the table with exactly these columns of figures.
fn layout(
    heading: &str,
    designs: &[TitledDesign],
    columns: &[FigureColumn],
    matters: Option<f64>,
    layout: TableLayout,
) -> Table {
    debug_check!(columns.iter().all(|column| column.series.points.len() == designs.len()));
    let totals = costs(&Vec::from_iter(designs.iter().map(|design| design.scorecard)));
    let delays = commit_delay::cells(designs.iter().map(|design| design.scorecard));
    let mut head = vec![heading, "servers", "cost/year", "commit delay"];
    let offset = head.len();
    head.extend(columns.iter().map(|column| &*column.heading));
    head.push("verdict");
    let mut table = Table::new(&head);
    if let Some((first, last)) =
        columns.iter().position(FigureColumn::is_downtime).zip(columns.iter().rposition(FigureColumn::is_downtime))
    {
        table.group_columns(offset + first..=offset + last, "downtime/year");
    }
    for (number, TitledDesign { title, scorecard }) in designs.iter().enumerate() {
        let servers = scorecard.inventory.as_ref().map(|inventory| count(inventory.servers.into()));
        let mut cells = vec![Cell::from(format!("  {}", terms::design(title)))];
        cells.push(servers.unwrap_or_default().into());
        cells.push(totals[number].clone().into());
        cells.push(delays[number].clone().into());
        cells.extend(columns.iter().map(|column| column.cell(number, matters, layout)));
        cells.push(verdict(scorecard));
        table.row(cells);
    }
    table
}

/// Words the annual cost of each design. It is empty for a design without prices.
pub(super) fn costs(designs: &[&Scorecard]) -> Vec<String> {
    let has_expected_cost = designs.iter().any(|design| cost(design).is_some_and(|cost| cost.expected().is_some()));
    let mut texts = Vec::new();
    for design in designs {
        // Without an annual estimate, the cost lacks that of downtime and data loss.
        let is_bound = has_expected_cost && design.unavailability.is_none() && design.data_risks.is_empty();
        let bound = if is_bound { "≥ " } else { "" };
        texts.push(cost(design).map_or_default(|cost| format!("{bound}{}", cost.total_text())));
    }
    texts
}

pub(crate) fn cost(scorecard: &Scorecard) -> Option<&Cost> {
    scorecard.inventory.as_ref()?.cost.as_ref()
}

/// Returns the verdict on a design in a word, and its color, or `None` without objectives.
pub(crate) fn status(scorecard: &Scorecard) -> Option<(&'static str, Ink)> {
    let (word, ink) = match scorecard.verdict()? {
        Held::Undecided if scorecard.standing.failing_applications.as_ref().is_some_and(Vec::is_empty) => {
            terms::application_verdict(Held::Undecided)
        }
        held => terms::verdict(held),
    };
    Some((word, if passes_with_overload(scorecard) { Ink::Doubtful } else { ink }))
}

/// Whether a design meets its objectives but overloads a pool. It is then not recommended, and has the color of an
/// overload instead of that of a pass.
pub(crate) fn passes_with_overload(scorecard: &Scorecard) -> bool {
    scorecard.verdict() == Some(Held::Met) && scorecard.unjudged_overload().is_some()
}

fn verdict(scorecard: &Scorecard) -> Cell {
    let (word, ink) = status(scorecard).unwrap_or_default();
    Cell::new(status_text(word, &obstacles(scorecard).join(", "), scorecard), ink)
}

/// Words a verdict with its `obstacles`: `FAIL: back`. If there are no obstacles, it names any overload that keeps the
/// design from being chosen: `PASS, but web at 150%`.
pub(crate) fn status_text(word: &str, obstacles: &str, scorecard: &Scorecard) -> String {
    if !obstacles.is_empty() {
        return format!("{word}: {obstacles}");
    }
    let Some(peak) = scorecard.unjudged_overload() else {
        return if scorecard.standing.conditional.is_empty() { word.into() } else { format!("{word} with conditions") };
    };
    let link = if word.is_empty() { "" } else { ", but " };
    format!("{word}{link}{} at {}", peak.of, utilization_text(peak.value))
}

/// Returns the names of the objectives that give a design its verdict, unless that is a pass.
pub(crate) fn obstacles(scorecard: &Scorecard) -> Vec<String> {
    let worst = scorecard.unmet().filter(|objective| Some(objective.verdict) == scorecard.verdict());
    worst.map(|objective| scorecard.standing.label(objective).into()).collect()
}

/// Words the highest overload: `overloads web (150%, over capacity for 14 h)`. Results saved before 0.8 have no
/// duration.
pub(crate) fn overload(scorecard: &Scorecard) -> Option<String> {
    match &scorecard.standing.highest_overload {
        Some(highest) => Some(format!("overloads {}", brief(highest))),
        None => scorecard
            .unjudged_overload()
            .map(|peak| format!("overloads {} ({})", peak.of, utilization_text(peak.value))),
    }
}

/// Names a design with its size: `web=5 (7 servers, $9,600 per year)`.
pub(crate) fn describe(title: &str, scorecard: &Scorecard) -> String {
    let mut sizes = Vec::new();
    if let Some(inventory @ Inventory { servers, cost, .. }) = &scorecard.inventory {
        if *servers > 0 {
            sizes.push(plural(*servers as usize, "server"));
        }
        sizes.extend(cost.as_ref().map(cost_phrase));
        sizes.extend(commit_delay::phrase(inventory));
    }
    if sizes.is_empty() {
        terms::design(title).into()
    } else {
        format!("{} ({})", terms::design(title), sizes.join(", "))
    }
}

/// Words an annual cost, with the expected losses that it includes.
fn cost_phrase(cost: &Cost) -> String {
    let parts = Vec::from_iter(cost.expected_texts().into_iter().map(|(name, amount)| format!("{amount} of {name}")));
    let including = if parts.is_empty() { String::new() } else { format!(" including {}", parts.join(" and ")) };
    format!("{} per year{including}", cost.total_text())
}

pub(crate) fn is_priced(scorecard: &Scorecard) -> bool {
    cost(scorecard).is_some()
}
