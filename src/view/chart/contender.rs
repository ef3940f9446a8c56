//! The compared designs as charts show them, whether or not the result has scorecards.

use super::names;
use super::palette::{self, OCHER, SLATE};
use super::scale::Scale;
use super::slide::Label;
use crate::designs::{boundary, recommendation, scorecards};
use crate::failure::alike::group_alike;
use crate::format::terms;
use crate::objective::objectives::rough_mark;
use crate::objective::reason_lines;
use hadr_core::phrase::{joined, one_line, plural, truncate};
use hadr_core::value::Share;
use hadr_results::comparison::series::{Point, Series};
use hadr_results::estate::{guests, objective_label};
use hadr_results::failure::overload::{OVERLOAD_THRESHOLD, utilization_text};
use hadr_results::figure::amount::{beside, percent, yearly};
use hadr_results::figure::failure_id::AFTER_BACKUP;
use hadr_results::objective::decision::{Measured, decide};
use hadr_results::{Comparison, Cost, Figure, Held, LostData, Metric, Report, Scorecard, Statistic, Summary, Verdict};
use hadr_scenario::without_place;
use plotters::style::RGBColor;

pub(super) const ONE_DESIGN: &str =
    "the result has only one design: run a scenario with `what_if`, `hadr compare` or `hadr sweep`";

/// What a slide calls the scenario as written.
pub(super) const BASELINE: &str = "current design";
/// The most columns of the objectives that a label below a name has. Beside a bar, it has twice as many.
const NAME: usize = 32;

#[derive(Clone)]
pub(super) struct Contender<'a> {
    pub title: String,
    /// Whether it is the scenario as written, beside its variants.
    pub is_baseline: bool,
    pub settings: &'a [(String, String)],
    pub card: Scorecard,
    pub verdict: Option<Held>,
    /// Whether it is the cheapest that passes.
    pub is_best: bool,
    /// Whether it is the best candidate of its variant in a search.
    pub leads_variant: bool,
}

impl<'a> Contender<'a> {
    pub fn new(title: &str, settings: &'a [(String, String)], card: Scorecard, is_best: bool) -> Self {
        let is_baseline = terms::is_baseline(title);
        Self {
            title: if is_baseline { BASELINE.into() } else { one_line(&in_words(title, settings)) },
            is_baseline,
            settings,
            verdict: card.verdict(),
            card,
            is_best,
            leads_variant: false,
        }
    }

    pub fn all(report: &Report, comparison: &'a Comparison) -> Vec<Self> {
        let best = comparison.cheapest_passing();
        let (swept, topology) = (comparison.varies(), report.topology.as_ref());
        let contender = |(design, card): (&'a Summary, Scorecard)| {
            let contender = Self::new(
                &terms::named_by_settings(design, &swept, &|path, value| names::setting(topology, path, value)),
                &design.settings,
                card,
                best.is_some_and(|best| std::ptr::eq(best, design)),
            );
            Self { verdict: contender.verdict.or((design.missed > 0).then_some(Held::Missed)), ..contender }
        };
        comparison.designs.iter().zip(comparison.scorecards()).map(contender).collect()
    }

    /// Whether it is the best, or ties with that.
    pub fn is_cheapest(&self) -> bool {
        self.is_best || self.card.standing.tied
    }

    /// The verdict in a word, which is empty without objectives, and its color.
    pub fn status(&self) -> (&'static str, RGBColor) {
        let status = scorecards::status(&self.card).or(self.verdict.map(terms::verdict));
        status.map_or(("", SLATE), |(word, ink)| (word, palette::of_ink(ink)))
    }

    /// As `status`, for a legend, in which two colors cannot have one name.
    pub fn legend_entry(&self) -> (&'static str, RGBColor) {
        let (word, color) = self.status();
        (if scorecards::passes_with_overload(&self.card) { "pass with overload" } else { word }, color)
    }

    /// What rules it out, apart from the objective that a chart has `drawn`: `misses “headroom” (150%)`, or an overload.
    pub fn obstacle(&self, report: &Report, drawn: Option<&Verdict>) -> Option<Label> {
        let mut unmet =
            Vec::from_iter(self.card.unmet().filter(|one| drawn.is_none_or(|drawn| drawn.name != one.name)));
        unmet.sort_by_key(|objective| objective.verdict.rank());
        let Some(first) = unmet.first() else {
            return self.card.unjudged_overload().and_then(|_| self.overload(report));
        };
        let verb = match first.verdict {
            Held::Missed => "misses",
            Held::Undecided => "may miss",
            Held::Untested | Held::Met => "not tested for",
        };
        let same = unmet.iter().filter(|other| other.verdict == first.verdict);
        let names = Vec::from_iter(same.map(|objective| format!("“{}”", self.card.standing.label(objective))));
        let quoted = joined(&names, "and");
        let text = if truncate(&quoted, if drawn.is_some() { NAME } else { 2 * NAME }) != quoted {
            format!("{verb} {}", plural(names.len(), if drawn.is_some() { "other objective" } else { "objective" }))
        } else if names.len() == 1
            && let Some(figure) = self.unmet_figure(&first.name)
        {
            let is_load = first.metric == Metric::Utilization;
            let limit = if is_load { format!(" load, limit {}", Share(first.limit)) } else { String::new() };
            format!("{verb} {quoted} ({figure}{limit})")
        } else {
            format!("{verb} {quoted}")
        };
        Some(Label { text, color: palette::of_verdict(Some(first.verdict)) })
    }

    /// `overloads the web servers (150%)`. Work that only waits in a backlog is no overload.
    pub fn overload(&self, report: &Report) -> Option<Label> {
        let highest = self.card.standing.highest_overload.as_ref().map(|highest| (&highest.pool, highest.utilization));
        let (pool, utilization) = highest.or(self.card.unjudged_overload().map(|peak| (&peak.of, peak.value)))?;
        let text = format!("overloads {} ({})", names::pool(report, pool).bare, utilization_text(utilization));
        (utilization > OVERLOAD_THRESHOLD).then_some(Label { text, color: OCHER })
    }

    /// What stands below its name, beside the bar of the objective `drawn`.
    pub fn details(&self, report: &Report, drawn: Option<&Verdict>) -> Vec<Label> {
        let has_outages = scorecards::cost(&self.card).and_then(Cost::expected).is_some();
        let included = if has_outages { " with outage costs" } else { "" };
        let cost = self.cost().map(|cost| Label::plain(format!("{cost} a year{included}")));
        let shows_load = drawn.is_some_and(|objective| objective.metric == Metric::Utilization);
        let problem = self.obstacle(report, drawn).or_else(|| self.overload(report).filter(|_| !shows_load));
        cost.into_iter().chain(problem).collect()
    }

    /// A sentence on the first of these objectives that is an unmet RTO whose worst case follows a backup. It is empty
    /// if there is none.
    pub fn worst_backup_age<'v>(&self, report: &Report, among: impl IntoIterator<Item = &'v Verdict>) -> String {
        for objective in among.into_iter().filter(|one| one.metric == Metric::TimeToRecover) {
            let phase = objective.worst_case().map_or("", |case| &case.id.variation().phase);
            if let Some(figure) = self.unmet_figure(&objective.name).filter(|_| phase.starts_with(AFTER_BACKUP)) {
                let phase = names::plain(report, &report.titled(phase));
                return format!(
                    "Its {figure} is the worst case: a failure{phase}. The restore depends on which copy is newest."
                );
            }
        }
        String::new()
    }

    /// The result of an objective that it does not meet.
    pub fn unmet_figure(&self, name: &str) -> Option<String> {
        let objective = self.card.unmet().find(|objective| objective.name == name)?;
        let amount = terms::amount_beside(&objective.judged(&self.card.downtime)?, objective.limit);
        Some(format!("{}{amount}", rough_mark(objective)))
    }

    pub fn cost(&self) -> Option<String> {
        self.card.inventory.as_ref()?.cost.as_ref().map(Cost::total_text)
    }

    /// The cost, or without prices the number of servers.
    pub fn size(&self) -> Option<String> {
        self.cost().or_else(|| Some(plural(self.card.inventory.as_ref()?.servers as usize, "server")))
    }
}

/// A search and a sensitivity analysis title a design with its settings, whose keys a slide must not show.
fn in_words(title: &str, settings: &[(String, String)]) -> String {
    let part_in_words = |part: &str| match part.split_once('=') {
        Some((key, value)) if settings.iter().any(|(_, set)| set.starts_with(value)) => {
            let mut paths = settings.iter().map(|(path, _)| path.as_str());
            names::setting(None, paths.find(|path| is_short_for(key, path)).unwrap_or(key), value)
        }
        _ => part.to_owned(),
    };
    title.split(", ").map(part_in_words).collect::<Vec<_>>().join(", ")
}

/// A search writes `app@west` for `services.app.in_each.west.instances`.
fn is_short_for(key: &str, path: &str) -> bool {
    let Some((_section, rest)) = path.split_once('.') else { return false };
    rest.trim_end_matches(".instances") == key.replace('@', ".in_each.")
}

/// A note if the designs differ in the servers of a service that each place has for itself, or that runs on hosts.
pub(super) fn per_place(report: &Report, designs: &[Contender]) -> Option<String> {
    let topology = report.topology.as_ref()?;
    let mut paths = designs.iter().flat_map(|design| design.settings).map(|(path, _)| path);
    paths.find_map(|path| {
        let name = path.strip_prefix("services.")?.strip_suffix(".instances")?;
        let places = topology.services.iter().filter(|service| without_place(&service.name) == name).count();
        if places > 1 {
            return Some(format!("the number of {name} servers is that in each of {places} places"));
        }
        guests(topology)
            .contains(name)
            .then(|| format!("{name} runs on hosts, so a total of servers does not count it"))
    })
}

/// In an estate, an objective is named after its applications.
pub(super) fn with_label(report: &Report, series: &Series) -> Series {
    let mut series = series.clone();
    for objective in series.points.iter_mut().flatten().filter_map(|point| point.objective.as_mut()) {
        objective.name = objective_label(report, objective);
    }
    series
}

/// The figure of a design, with a `~` if it is rough.
pub(super) fn marked(series: &Series, point: &Point) -> String {
    format!("{}{}", scorecards::mark(series, point), terms::point(point))
}

/// The key to the `~` of [`marked`], if some figure has one.
pub(super) fn key_to_marks<'s>(all: impl IntoIterator<Item = &'s Series>) -> Option<String> {
    scorecards::mark_meaning(all).map(|_| "~ marks a rough estimate".into())
}

pub(super) fn cards<'d>(designs: &'d [Contender]) -> Vec<&'d Scorecard> {
    designs.iter().map(|design| &design.card).collect()
}

/// The first `most` designs, always including the best.
pub(super) fn shortlist(mut all: Vec<Contender>, most: usize) -> Vec<Contender> {
    if let Some(best) = all.iter().position(|design| design.is_best).filter(|best| *best >= most) {
        all.swap(most - 1, best);
    }
    all.truncate(most);
    all
}

/// One series for each measure: of several objectives on the same figure, the one with the lowest limit.
pub(super) fn strictest(all: Vec<Series>) -> Vec<Series> {
    let limit = |series: &Series| series.objective().map_or(f64::INFINITY, |objective| objective.limit);
    let groups = group_alike(all, |a, b| a.measure == b.measure);
    groups.into_iter().filter_map(|same| same.into_iter().min_by(|a, b| limit(a).total_cmp(&limit(b)))).collect()
}

/// A figure as the label of a point: an unavailability as an availability, with the digits that tell it from its target.
pub(super) fn label(series: &Series, point: &Point) -> String {
    let Figure { value, interval, ref id, .. } = point.figure;
    match point.limit() {
        _ if !id.measure.is_annual() => marked(series, point),
        Some(limit) if value > 0.0 => beside(Metric::Unavailability, "1", value, limit),
        _ => yearly(value, interval).availability,
    }
}

/// An axis for the values and limits of a series: linear for a utilization, and otherwise logarithmic. It rises with an
/// availability.
fn axis(series: &Series) -> Scale {
    let title = &caption(series);
    let values: Vec<f64> =
        series.present_points().flat_map(|point| point.figure.extent().into_iter().chain(point.limit())).collect();
    match series.measure.metric {
        Metric::Utilization | Metric::Breach => {
            let most = values.iter().copied().filter(|value| value.is_finite()).fold(0.01, f64::max);
            Scale::linear(title, 0.0..1.2 * most, percent)
        }
        Metric::Unavailability if series.measure.counted_share() < 1.0 || series.is_weighted() => {
            Scale::availabilities(&format!("Availability: {}", terms::series(series)), &values).reversed()
        }
        Metric::Unavailability => Scale::nines(&format!("Availability{}", subject(series)), &values).reversed(),
        _ if series.measure.is_frequency() => Scale::frequencies(title, &values),
        _ if series.present_points().any(|point| point.figure.is_unbounded_lag()) => {
            Scale::durations(title, &values, "unbounded")
        }
        Metric::DataLost | Metric::DisasterDataLoss => Scale::durations(title, &values, "all"),
        _ => Scale::durations(title, &values, "never"),
    }
}

/// For one of several plots, each above the next: its heading, and its vertical axis, which has no room for a title.
pub(super) fn panel_axis(series: &Series) -> (String, Scale) {
    let mut scale = axis(series);
    (std::mem::take(&mut scale.title), scale)
}

/// What a series measures, as the title of an axis.
pub(super) fn quantity(series: &Series) -> &'static str {
    let is_typical = series.present_points().all(|point| point.figure.id.measure.statistic == Statistic::MeanTimes);
    match series.measure.quantity() {
        (_, Some(LostData::AllData)) => "Total losses per year",
        (_, Some(LostData::Writes)) => "Write losses per year",
        (Metric::Utilization, _) => "Peak utilization",
        (Metric::Breach, _) if series.measure.counts_years() => "Share of years",
        (Metric::Breach, _) => "Share of periods",
        (Metric::Unavailability, _) if series.is_weighted() => "Failed demand",
        (Metric::Unavailability, _) => "Downtime per year",
        (Metric::DataLost, _) if is_typical && series.has_worst_start() => "Worst-start data loss",
        (Metric::TimeToRecover, _) if is_typical && series.has_worst_start() => "Worst-start recovery",
        (Metric::DataLost, _) if is_typical => "Typical data loss",
        (Metric::TimeToRecover, _) if is_typical => "Typical recovery",
        (Metric::DoneAfter, _) => "Longest delay",
        (Metric::CommitDelay, _) => "Commit delay",
        (Metric::DataLost, _) => "Data loss",
        (Metric::DisasterDataLoss, _) => "Disaster data loss",
        _ => "Recovery time",
    }
}

/// The quantity, with its feature or objective if it has one: `Downtime per year: presence`.
pub(super) fn caption(series: &Series) -> String {
    format!("{}{}{}", quantity(series), subject(series), percentile(series))
}

fn subject(series: &Series) -> String {
    let measure = &series.measure;
    let is_named = measure.counts_misses()
        || measure.row_feature().or(measure.only.as_deref()).is_some()
        || series.objective().is_some() && !(measure.is_annual() && measure.conditions.is_empty());
    if is_named { one_line(&format!(": {}", terms::series(series))) } else { String::new() }
}

/// `, 95th percentile` for times that random trials judge, and otherwise nothing.
fn percentile(series: &Series) -> String {
    match series.present_points().find_map(|point| reason_lines::percentile_of(point.figure.id.measure.statistic)) {
        Some(percentile) if series.measure.metric != Metric::Utilization => format!(", {percentile}"),
        _ => String::new(),
    }
}

/// The recommendation as a title, or else the range of the first series that is `shown`.
pub(super) fn headline(designs: &[Contender], shown: &[Series]) -> String {
    let cards = cards(designs);
    if let Some(best) = designs.iter().find(|design| design.is_best) {
        let settings = Vec::from_iter(designs.iter().map(|design| design.settings));
        if let Some(text) = boundary::conclusion_of_tie(&settings, &cards) {
            return text;
        }
        let mut others = designs.iter().filter(|design| !design.is_best);
        if others.all(|other| other.verdict == Some(Held::Missed)) && best.card.standing.leaves_out.is_empty() {
            let only = if best.is_baseline { format!("the {BASELINE}") } else { format!("“{}”", best.title) };
            return format!("Only {only} meets all objectives");
        }
        let tied =
            designs.iter().filter(|design| design.is_cheapest() && !design.is_best).map(|tied| tied.title.clone());
        return recommendation::choice(&best.card, &cards, &best.title, &tied.collect::<Vec<_>>());
    }
    if designs.iter().all(|design| design.verdict.is_some()) {
        return recommendation::none_passes(&cards).into();
    }
    match shown.first() {
        Some(series) => range_of(series),
        None => plural(designs.len(), "design"),
    }
}

/// The verdict on a figure, or else what the one limit that the other designs state would make of its estimate.
/// If that limit is the baseline's, the design has been judged by it.
pub(super) fn against_target(series: &Series, point: &Point) -> Option<Held> {
    let [_, low, high] = point.figure.extent();
    point.verdict().or_else(|| {
        let measured = Measured::of_interval((low, high), shared_objective(series)?.limit);
        Some(point.by_baseline.unwrap_or(decide(measured, &[])))
    })
}

/// The objective of a series, unless designs state different limits.
pub(super) fn shared_objective(series: &Series) -> Option<&Verdict> {
    let first = series.objective()?;
    series.present_points().all(|point| point.limit().is_none_or(|limit| limit == first.limit)).then_some(first)
}

/// `1 of 4 designs`: how many meet the objective of a series.
pub(super) fn passing(series: &Series) -> String {
    let verdicts = Vec::from_iter(series.present_points().filter_map(|point| against_target(series, point)));
    let met = verdicts.iter().filter(|verdict| **verdict == Held::Met).count();
    format!("{met} of {}", plural(verdicts.len(), "design"))
}

/// The least and the greatest figure of a series.
pub(super) fn extremes(series: &Series) -> [String; 2] {
    let mut points: Vec<&Point> = series.present_points().collect();
    points.sort_by(|a, b| a.figure.value.total_cmp(&b.figure.value));
    [points.first(), points.last()].map(|end| end.map_or_default(|point| marked(series, point)))
}

/// `Recovery time ranges from 26 s to 14 h`.
fn range_of(series: &Series) -> String {
    let [least, most] = extremes(series);
    let range =
        if least == most { format!("is {least} in every design") } else { format!("ranges from {least} to {most}") };
    let subject = if series.is_weighted() { "Availability" } else { quantity(series) };
    match series.measure.row_feature() {
        Some(feature) => format!("{subject} ({}) {range}", terms::feature(feature)),
        None => format!("{subject} {range}"),
    }
}

/// The colors of the verdicts that occur.
pub(super) fn legend<'w>(statuses: impl Iterator<Item = (&'w str, RGBColor)>) -> Vec<(RGBColor, String)> {
    let mut statuses: Vec<_> = statuses.filter(|(_, color)| *color != SLATE).collect();
    statuses.sort_by_key(|(word, color)| (color.0, *word));
    statuses.dedup();
    let entry = |same: &[(&str, RGBColor)]| {
        (same[0].1, same.iter().map(|(word, _)| word.to_lowercase()).collect::<Vec<_>>().join(" or "))
    };
    statuses.chunk_by(|a, b| a.1 == b.1).map(entry).collect()
}
