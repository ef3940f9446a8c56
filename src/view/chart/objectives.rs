//! Each objective as a bar against its limit, with the reason for the worst miss.

use super::letters::{INK, SOFT};
use super::limits::Limit;
use super::names;
use super::palette::{self, AMBER, GRAY, OCHER};
use super::reason;
use super::request::Chart;
use super::rows::{Bar, Row, Rows, Unit};
use super::slide::{BODY, Label, NOTE, Slide};
use super::subject::open_misses;
use crate::annual::{data_risk, year};
use crate::failure::{how_often, scope};
use crate::format::markup::Backticks;
use crate::format::terms;
use crate::objective::objectives;
use crate::objective::reason_lines;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::{Judgment, Summary, share_of_own_limit};
use hadr_core::phrase::{one_line, plural};
use hadr_core::seconds::YEAR;
use hadr_core::value::Share;
use hadr_results::estate::{is_list, objective_label};
use hadr_results::figure::amount::{availability, time, times_beside};
use hadr_results::figure::frequency;
use hadr_results::{ALWAYS, Held, Metric, Report, Verdict};
use plotters::style::RGBColor;

/// A bar beyond so many times its limit is broken.
const LONGEST: f64 = 3.0;
/// The most alerts on what the passes do not cover.
const CAVEATS: usize = 2;
pub(super) const ABOUT: &str = "Each result against its target; shorter is better";

/// A result against its limit.
pub(super) struct Gauge {
    /// As a multiple of the limit; none if nothing was measured.
    pub used: Option<f64>,
    pub result: String,
    /// `misses target`, and what follows it.
    pub verb: String,
    pub limit: String,
    pub color: RGBColor,
}

impl Chart<'_> {
    /// Each objective as a bar against its limit, the least margin first. For a list, its [`summary`](Self::summary).
    pub fn objectives(&self) -> Result<Vec<u8>, String> {
        if is_list(self.report) { self.summary() } else { self.objective_bars(None) }
    }

    /// With the `finding` of the failures below the bars.
    pub(super) fn objective_bars(&self, finding: Option<String>) -> Result<Vec<u8>, String> {
        let report = self.report;
        let summary = Summary::with(report, RemarkSelection::Slide);
        if summary.objectives.is_empty() {
            return Err("the scenario has no `objectives`: draw `availability` or `losses` instead".into());
        }
        let mut shown: Vec<&Judgment> = summary.objectives.iter().collect();
        shown.retain(|judgment| self.of.is_none() || self.is_of(&judgment.objective.name));
        if shown.is_empty() {
            return Err(self.unknown(report.objectives.iter().map(|objective| &*objective.name)));
        }
        let verdicts = Vec::from_iter(shown.iter().map(|judgment| judgment.objective));
        let mut slide = self.slide(title(report, &verdicts), ABOUT);
        slide.noun = "objective";
        if let Some(finding) = finding {
            slide.alert(finding, INK);
        }
        slide.alert_design(report, &Vec::from_iter(verdicts.iter().map(|objective| &*objective.name)));
        if let Some(row) = year::worst_unjudged(report).map(|line| line.row)
            && let Some(feature) = row.feature.as_deref().filter(|_| verdicts.iter().any(|one| one.is_annual()))
        {
            let downtime = time(report.elapsed(row).value * YEAR);
            slide.notes.push(format!("no target covers {}: down {downtime} a year", terms::feature(feature)));
        }
        // What a pass after a failure does not cover matters more than how it was judged.
        let mut uncovered = Vec::new();
        for Judgment { objective, caveats, .. } in shown.iter().filter(|one| one.objective.verdict == Held::Met) {
            let most = if objective.is_annual() { 1 } else { CAVEATS };
            for caveat in caveats.iter().take(most).map(|caveat| names::with_places(report, &for_slide(report, caveat)))
            {
                let named = format!("{} (“{}”)", caveat.trim_end_matches('.'), objective_label(report, objective));
                let fits = NOTE.width(&named) < 0.9 * BODY.width() && uncovered.len() < CAVEATS;
                if objective.is_annual() || !fits {
                    slide.notes.push(named);
                } else if !uncovered.contains(&caveat) {
                    slide.alert(if shown.len() > 1 { named } else { caveat.clone() }, OCHER);
                    uncovered.push(caveat);
                }
            }
        }
        let mut notes = verdicts.iter().flat_map(|objective| &objective.notes);
        if verdicts[0].verdict == Held::Met && notes.any(|note| note.only_site().is_some()) {
            slide.extend_title("the loss of the only site is not covered");
        }
        let notes = summary.notes.iter().filter(|note| note.overload.is_none()).map(|note| note.text.clone());
        slide.notes.extend(notes.chain(data_risk::sentences(report)).map(|note| for_slide(report, &note)));
        explain(report, &verdicts, &mut slide);

        let mut rows = Vec::new();
        for &Judgment { objective, ref caveats, .. } in shown {
            let mut row = Row::new(
                one_line(&objective_label(report, objective)),
                Gauge::new(report, objective, &mut slide).bar(),
            );
            row.verdict = Some(objective.verdict);
            if objective.verdict != Held::Met || self.of.is_some() {
                row.details.extend(worst_case(report, objective).map(Label::plain));
                let reason = reason::of(report, objective).into_iter();
                let remark = if objective.verdict == Held::Missed {
                    reason.chain(caveats.clone()).next()
                } else {
                    caveats.iter().cloned().chain(reason).next()
                };
                row.remark =
                    remark.map_or_default(|text| for_slide(report, &terms::sentence(text.trim_end_matches('.'))));
            }
            rows.push(row);
        }
        gauges(rows).render(&slide, self.format)
    }
}

/// Rows of gauges, with the line of their targets.
pub(super) fn gauges(rows: Vec<Row>) -> Rows<'static> {
    Rows {
        lines: vec![Limit { value: 1.0, label: "target".into() }],
        longest: LONGEST,
        ..Rows::new(rows, Unit::Targets)
    }
}

/// The worst verdict comes first among the `objectives`.
fn title(report: &Report, objectives: &[&Verdict]) -> String {
    let worst = objectives[0];
    let same = objectives.iter().filter(|other| other.verdict == worst.verdict).count();
    let state = match worst.verdict {
        Held::Met if objectives.iter().any(|one| report.is_conditional(one)) => "met, on unconfirmed values",
        Held::Met => "met",
        Held::Missed => "missed",
        Held::Undecided => "inconclusive",
        Held::Untested => "untested",
    };
    let [result, limit] = amounts(report, worst);
    let name = objective_label(report, worst);
    match (same, objectives.len()) {
        (1, _) if let Some(misses) = open_misses(report, worst) => {
            format!("The objective “{name}” is {state}: {misses}")
        }
        (1, _) if result.is_empty() => format!("The objective “{name}” is {state}"),
        (1, _) => format!("The objective “{name}” is {state}: {result}, against a target of {limit}"),
        (2, 2) => format!("Both objectives are {state}"),
        (same, all) if same == all => format!("All {all} objectives are {state}"),
        (same, all) => format!("{same} of {} are {state}", plural(all, "objective")),
    }
}

/// How the objectives are judged, and how often the misses occur.
fn explain(report: &Report, objectives: &[&Verdict], slide: &mut Slide) {
    let mut percentiles = Vec::from_iter(objectives.iter().filter_map(|one| reason_lines::judged_percentile(one)));
    percentiles.sort();
    percentiles.dedup();
    if !percentiles.is_empty() {
        slide.notes.push(format!("results after a failure are the {}", percentiles.join(" or ")));
    }
    let has_rate = |when: &String| when == ALWAYS || report.occurrence(when).per_year.is_some();
    if objectives[0].verdict == Held::Missed && objectives[0].when.as_ref().is_some_and(has_rate) {
        let text = how_often::of_objectives(report, &objectives[..1]);
        slide.notes.extend(text.map(|text| format!("how often: {}", names::plain(report, &text))));
    }
    if objectives.iter().any(|objective| objective.is_annual()) {
        slide.explain_rates(report);
        slide.notes.extend(terms::omitted_causes(report));
    }
}

/// With quotes in place of hadr's backticks, since a slide has no style for code.
fn for_slide(report: &Report, text: &str) -> String {
    names::plain(report, &Backticks::of(report).to_quotes(text))
}

/// `if zone a fails`, or the user group of an annual figure.
fn worst_case(report: &Report, objective: &Verdict) -> Option<String> {
    let name = objectives::worst_case(report, objective)?;
    let when = objective.when.as_deref().filter(|_| !objective.is_annual());
    Some(when.map_or_else(|| format!("for {}", names::plain(report, &name)), |when| names::occasion(report, when)))
}

impl Gauge {
    pub fn new(report: &Report, objective: &Verdict, slide: &mut Slide) -> Self {
        // The annual mean does not decide, and the periods have no limit against which a bar could stand.
        if let Some(result) = open_misses(report, objective) {
            let color = palette::of_verdict(Some(objective.verdict));
            return Self { used: None, result, verb: "no limit is stated".into(), limit: String::new(), color };
        }
        let [result, limit] = amounts(report, objective);
        // A zero would look like a perfect result, although the failures that decide are not counted.
        let is_open = objective.verdict == Held::Undecided && objective.value == 0.0 && !objective.is_annual();
        Self {
            used: objectives::has_figure(objective).then_some(share_of_own_limit(objective)),
            result: if is_open { "unknown".into() } else { result },
            verb: format!("{} target", slide.verb(objective.verdict, report.is_conditional(objective))),
            limit,
            color: palette::of_verdict(Some(objective.verdict)),
        }
    }

    pub fn bar(self) -> Bar {
        let fill = if self.color == OCHER { AMBER } else { self.color };
        let bar = Bar::new(self.used.unwrap_or(0.0), fill, self.result);
        Bar { verdict: format!("{} {}", self.verb, self.limit).trim_end().into(), color: Some(self.color), ..bar }
    }

    /// As the state before a change. It repeats its target only if that is not the `later` one.
    pub fn earlier_bar(&self, later: Option<&Self>) -> Bar {
        let result = if self.result.is_empty() { "not judged" } else { &self.result };
        let is_same = later.is_some_and(|later| later.limit == self.limit);
        let verdict = if is_same { String::new() } else { format!("{} {}", self.verb, self.limit) };
        Bar { verdict, color: Some(SOFT), ..Bar::new(self.used.unwrap_or(0.0), GRAY, format!("before: {result}")) }
    }
}

/// The result and the limit, in the quantity that the bar compares: an availability is its downtime.
fn amounts(report: &Report, objective: &Verdict) -> [String; 2] {
    let Verdict { metric, value, limit, .. } = *objective;
    let id = objective.figure.as_ref();
    let plain = || objectives::value(objective);
    let [mut result, limit] = match id {
        _ if report.stated_limit(objective).is_none() => [String::new(), objectives::target(report, objective)],
        _ if objective.is_frequency() => [frequency::how_often(value, 2), report.target_of(objective)],
        Some(id) if metric == Metric::Breach => {
            let below = id.measure.window().map_or_default(|(_, target)| format!(" below {target}"));
            [format!("{} of {}{below}", plain(), id.measure.periods()), Share(limit).to_string()]
        }
        Some(id) if metric == Metric::Unavailability && !id.is_weighted => {
            let [downtime, allowed] = [value, limit].map(|share| id.measure.seconds(share));
            [format!("down {} a year", times_beside(downtime, allowed)), time(allowed)]
        }
        _ if metric == Metric::Unavailability => [plain(), availability(limit)],
        _ if metric == Metric::Utilization => [format!("{} load", plain()), Share(limit).to_string()],
        _ if metric == Metric::Breach => [plain(), Share(limit).to_string()],
        _ if value.is_infinite() => [plain(), time(limit)],
        _ => [plain() + scope::clock(objective).trim_start_matches(','), times_beside(limit, value)],
    };
    if !objectives::has_figure(objective) {
        result.clear();
    } else if objective.is_annual() && value == 0.0 {
        result = "none seen".into();
    }
    [result, limit]
}
