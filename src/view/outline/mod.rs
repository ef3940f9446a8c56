//! The one choice of sections for a report. Full text, Markdown and HTML are three writers of this outline.
//!
//! A summary comes first, then the result of the study, then the simulated design and reference material. The sections
//! depend only on the report, so a saved result has those of the command that wrote it.
//!
//! May use `format`, `failure`, `annual`, `objective`, `designs`, `studies`, `summary`, `topology` and `replay`.

mod appendix;
pub(super) mod conclusion;
pub(crate) mod costs;
mod design;
pub(crate) mod markdown;
mod risks;
mod screens;
pub(super) mod summary;

use crate::annual::data_risk;
use crate::designs::{comparison, optimization, sweep};
use crate::format::block::{Block, Detail};
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::reason;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::Summary;
use crate::studies::{calibration, capacity, sensitivity, stress};
use crate::summary::title;
use hadr_results::failure::label::{BASELINE, BEFORE};
use hadr_results::studies::sensitivity::Sensitivity;
use hadr_results::{Comparison, Report};

const TIMELINES: &str =
    "For the events and the load of each server in a failure, use `hadr run FILE --timeline FAILURE`";
const FIGURES: &str = "`--format csv` gives every figure, with its percentiles.";
const VARIANTS: &str = "For the failures and the downtime of a variant, use `hadr run FILE --variant NAME`.";

/// The content of a report, independent of its format.
pub(super) struct Outline {
    pub title: String,
    /// The sentence on the values that are not in the file.
    pub overrides: Option<String>,
    /// The conclusions and the verdicts. The HTML report lays these out as its first screen.
    pub opening: Vec<Block>,
    /// The top risks and the key assumptions. With the opening, they fill one printed page.
    pub summary: Vec<Block>,
    /// The sections, none of which is empty.
    pub sections: Vec<Section>,
    pub footer: String,
}

pub(super) struct Section {
    /// The target of links in HTML.
    pub id: &'static str,
    pub heading: &'static str,
    pub topic: Topic,
    pub blocks: Vec<Block>,
}

/// What a section is about, in descending order of interest.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// The result of a study other than a single run.
    Study,
    /// The figures of the simulated design.
    Design,
    Reference,
}

/// Whether an outline has the details that another command can print from the scenario.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    Complete,
    /// It names the options that give the timelines, the figures of each failure, and the details of a variant.
    Overview,
}

impl Outline {
    pub fn new(report: &Report, detail: Detail, extent: Extent) -> Self {
        let summary = Summary::with_questions(report, RemarkSelection::All);
        let mut outline = Self {
            title: title::heading(report),
            overrides: terms::overrides(report),
            opening: summary::opening(report, &summary, detail),
            summary: summary::blocks(report, &summary.failures),
            sections: Vec::new(),
            footer: format!("hadr {}, random seed {}", hadr_core::phrase::one_line(&report.hadr), report.seed),
        };
        let sensitivity = report.comparison.as_ref().and_then(sensitivity_of);
        outline.add_study(report, sensitivity.as_ref(), detail, extent);
        outline.add("reasons", "Reasons", Topic::Design, reason::blocks(report, detail));
        outline.add("availability", "Availability", Topic::Design, design::availability(report, detail));
        outline.add("data-loss", "Data loss", Topic::Design, data_risk::blocks(report, detail));
        let mut failures = design::failures(report, &summary.failures, detail);
        let mut panels = Vec::new();
        if extent == Extent::Complete {
            panels = design::panels(report, &summary.failures, detail);
            failures.extend(design::choice(report, &panels, summary.failures.len(), detail));
        } else if !summary.failures.is_empty() {
            let options = if is_run(report) { "" } else { ", with the options of this design" };
            failures.push(Block::Paragraph(Ink::Plain, format!("{TIMELINES}{options}. {FIGURES}")));
        }
        outline.add("failures", "Failures", Topic::Design, failures);
        outline.add("costs", "Costs", Topic::Reference, costs::blocks(report, detail));
        outline.add("topology", "Topology", Topic::Reference, design::topology(report, detail));
        outline.add("findings", "Findings", Topic::Reference, design::findings(report, detail));
        outline.add("assumptions", "Sources and assumptions", Topic::Reference, design::assumptions(report, detail));
        let varied = if sensitivity.is_some() { report.comparison.as_ref() } else { None };
        let mut appendix = appendix::of_study(report, varied, detail);
        if extent == Extent::Complete {
            if let Some(long_tables) = outline.take_long_tables() {
                appendix.insert(0, long_tables);
            }
            let failures_with_panel = panels.iter().map(|group| &*group[0].failure.name).collect();
            appendix.extend(appendix::of_failures(report, &failures_with_panel, detail));
        }
        appendix.extend(appendix::of_sampling(report));
        outline.add("appendix", "Appendix", Topic::Reference, appendix);
        outline
    }

    /// Moves the long tables on designs and availability into one block for the appendix. Returns `None` if there are
    /// no such tables.
    fn take_long_tables(&mut self) -> Option<Block> {
        let mut long_tables = Vec::new();
        for section in &mut self.sections {
            if matches!(section.id, "designs" | "availability") {
                appendix::take_long_tables(&mut section.blocks, &mut long_tables);
            }
        }
        appendix::folded("Long tables", long_tables)
    }

    fn add_study(&mut self, report: &Report, sensitivity: Option<&Sensitivity>, detail: Detail, extent: Extent) {
        if let Some(fit) = &report.calibration {
            self.add("fit", "Incident history", Topic::Study, calibration::blocks(fit, detail));
        }
        if let Some(result) = &report.capacity {
            self.add("capacity", "Capacity", Topic::Study, capacity::blocks(report, result, detail));
        }
        if let Some(search) = &report.optimization {
            self.add("optimization", "Cheapest design", Topic::Study, optimization::blocks(report, search, detail));
        }
        if let Some(search) = &report.stress {
            self.add("stress", "Double failures", Topic::Study, stress::blocks(report, search, detail));
        }
        if let Some(study) = sensitivity {
            self.add("sensitivity", "Sensitivity", Topic::Study, sensitivity::blocks(report, study, detail));
        } else if let Some(comparison) = &report.comparison {
            let is_sweep = !comparison.varies().is_empty();
            let blocks = if is_sweep {
                sweep::blocks(report, comparison, detail)
            } else if extent == Extent::Overview && has_variants(report, comparison) {
                let mut blocks = comparison::overview(report, comparison, "DESIGNS", detail);
                blocks.push(Block::Paragraph(Ink::Plain, VARIANTS.into()));
                blocks
            } else {
                comparison::blocks(report, comparison, "DESIGNS", detail)
            };
            self.add("designs", "Designs", Topic::Study, blocks);
        }
    }

    fn add(&mut self, id: &'static str, heading: &'static str, topic: Topic, blocks: Vec<Block>) {
        if !blocks.is_empty() {
            self.sections.push(Section { id, heading, topic, blocks });
        }
    }
}

/// Whether a report is about one design, even if it compares that with its variants or with an earlier version.
pub(super) fn is_run(report: &Report) -> bool {
    let is_of_run = |comparison: &Comparison| {
        let has_baseline = comparison.designs.first().is_none_or(|first| [BASELINE, BEFORE].contains(&&*first.title));
        has_baseline && comparison.varies().is_empty() && sensitivity_of(comparison).is_none()
    };
    !has_own_study(report) && report.comparison.as_ref().is_none_or(is_of_run)
}

fn has_variants(report: &Report, comparison: &Comparison) -> bool {
    is_run(report) && comparison.designs.first().is_some_and(|first| first.title == BASELINE)
}

/// Whether a report has a study other than a comparison.
pub(super) fn has_own_study(report: &Report) -> bool {
    report.calibration.is_some()
        || report.stress.is_some()
        || report.capacity.is_some()
        || report.optimization.is_some()
}

/// Returns the sensitivity study that a comparison is, if it is one. A sweep of one input can also have its half or its
/// double, but it titles its first design with a value.
pub(super) fn sensitivity_of(comparison: &Comparison) -> Option<Sensitivity<'_>> {
    let study = Sensitivity::new(comparison)?;
    let has_baseline = terms::is_baseline(&comparison.designs.first()?.title);
    (has_baseline || study.inputs.len() > 1).then_some(study)
}
