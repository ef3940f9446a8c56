//! The terminal output of each study: its own section of the outline, or with `--full` the whole outline.

use super::{Extent, Outline, is_run, sensitivity_of};
use crate::annual::sampling::warnings;
use crate::format::block::{Block, Detail};
use crate::format::style::TextStyle;
use crate::format::table::Ink;
use crate::format::terminal::TerminalWriter;
use hadr_results::Report;
use hadr_results::studies::sensitivity::Sensitivity;

impl TextStyle {
    /// Renders the complete report, for a reader who has only the result.
    pub fn full(self, report: &Report) -> String {
        self.outline(report, Extent::Complete)
    }

    /// Renders [`Self::full`] without the details, for a reader who has the scenario and so can ask for one timeline or
    /// one variant.
    pub fn overview(self, report: &Report) -> String {
        self.outline(report, Extent::Overview)
    }

    fn outline(self, report: &Report, extent: Extent) -> String {
        let outline = Outline::new(report, Detail::FULL, extent);
        let mut terminal = TerminalWriter::after(self.title_line(report), self);
        terminal.blocks(&outline.opening);
        terminal.blocks(&outline.summary);
        for section in &outline.sections {
            terminal.section(section.heading);
            terminal.blocks(&section.blocks);
        }
        format!("{}\n{}\n", terminal.finish(), outline.footer)
    }

    /// Renders the screen of the study that a saved result comes from.
    pub fn saved(self, report: &Report) -> String {
        match &report.comparison {
            _ if report.calibration.is_some() => self.calibration(report),
            _ if report.capacity.is_some() => self.capacity(report),
            _ if report.optimization.is_some() => self.optimization(report),
            _ if report.stress.is_some() => self.stress(report),
            Some(comparison) if sensitivity_of(comparison).is_some() => self.sensitivity(report),
            Some(comparison) if !comparison.varies().is_empty() => self.sweep(report),
            Some(_) if !is_run(report) => self.designs(report),
            _ => self.answer(report),
        }
    }

    pub fn designs(self, report: &Report) -> String {
        let Some(comparison) = &report.comparison else { return self.screen(report, &[]) };
        self.screen(report, &crate::designs::comparison::blocks(report, comparison, "DESIGNS", self.detail()))
    }

    pub fn sweep(self, report: &Report) -> String {
        let Some(comparison) = &report.comparison else { return self.title(report) };
        self.screen(report, &crate::designs::sweep::blocks(report, comparison, self.detail()))
    }

    pub fn sensitivity(self, report: &Report) -> String {
        let Some(study) = report.comparison.as_ref().and_then(Sensitivity::new) else { return self.title(report) };
        self.screen(report, &crate::studies::sensitivity::blocks(report, &study, self.detail()))
    }

    /// Renders the beginning of [`Self::sensitivity`], which no annual estimate changes.
    #[doc(hidden)]
    pub fn sensitivity_before_years(self, report: &Report) -> String {
        let Some(study) = report.comparison.as_ref().and_then(Sensitivity::new) else { return self.title(report) };
        let blocks = crate::studies::sensitivity::before_years(report, &study, self.detail());
        self.write(self.title(report), &blocks)
    }

    /// Renders what follows [`Self::sensitivity_before_years`] if the study is interrupted after that.
    #[doc(hidden)]
    pub fn sensitivity_of_interrupted_years(self, report: &Report) -> String {
        let warning = self.paragraph(Ink::Doubtful, "Interrupted: the annual estimates are incomplete.", 2);
        let start = format!("\n{warning}");
        let Some(study) = report.comparison.as_ref().and_then(Sensitivity::new) else { return start };
        self.write(start, &crate::studies::sensitivity::years_so_far(report, &study, self.detail()))
    }

    pub fn optimization(self, report: &Report) -> String {
        let Some(search) = &report.optimization else { return self.title(report) };
        self.screen(report, &crate::designs::optimization::blocks(report, search, self.detail()))
    }

    pub fn stress(self, report: &Report) -> String {
        let verdict = self.title(report) + "\n" + &self.stress_verdict(report);
        let Some(search) = &report.stress else { return verdict };
        self.write(verdict, &crate::studies::stress::evidence(report, search, self.detail()))
    }

    /// Renders the conclusion of a search for double failures, and then the objectives.
    pub fn stress_verdict(self, report: &Report) -> String {
        let mut text = String::new();
        for statement in crate::studies::stress::conclusion(report) {
            text += &self.paragraph(statement.ink, &statement.text, 2);
        }
        if !report.objectives.is_empty() {
            text += &format!("\n{}", self.verdict(report));
        }
        text
    }

    pub fn capacity(self, report: &Report) -> String {
        let Some(result) = &report.capacity else { return self.title(report) };
        let mut text = self.write(self.title(report), &crate::studies::capacity::blocks(report, result, self.detail()));
        if !result.settings.is_empty() {
            text += &format!("\n{}", self.verdict(report));
        }
        text + &warnings(report, self)
    }

    pub fn calibration(self, report: &Report) -> String {
        let Some(fit) = &report.calibration else { return self.title(report) };
        self.write(self.title(report), &crate::studies::calibration::blocks(fit, self.detail()))
    }

    /// Renders the title, the blocks, and the caveats of the annual estimate.
    fn screen(self, report: &Report, blocks: &[Block]) -> String {
        self.write(self.title(report), blocks) + &warnings(report, self)
    }

    fn detail(self) -> Detail {
        Detail::Screen { width: self.width }
    }

    fn write(self, start: String, blocks: &[Block]) -> String {
        let mut terminal = TerminalWriter::after(start, self);
        terminal.blocks(blocks);
        terminal.finish()
    }
}
