//! The summary of a run. It answers five questions: does the design pass, why not, what does each failure do, what happens
//! in the deciding one, and how much downtime is there in a year. The rest is left to `--full`, except what could change a verdict.

use super::consequences::{self, Pools};
use crate::annual::{data_risk, sampling, year};
use crate::designs::{comparison, variants};
use crate::format::block::REST;
use crate::format::spelling::Spelling;
use crate::format::style::TextStyle;
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::remarks::Selection;
use crate::objective::summary::{Judgment, Summary};
use crate::objective::{objectives, verdicts};
use hadr_core::phrase::length;
use hadr_core::shell::shell_option;
use hadr_results::{Held, Report};

/// A summary that fills so many lines does without the blank one above its footer.
const SCREEN_LINES: usize = 40;
/// A longer summary leaves the load of each pool to the timeline, unless one is overloaded; and then the basis of a clear
/// pass to the full report.
const MOST_LINES: usize = 46;

impl TextStyle {
    pub fn answer(self, report: &Report) -> String {
        let mut summary = Summary::with(report, Selection::Essential);
        let mut text = self.sections(report, &summary, Pools::Shown, &[]);
        if text.lines().count() <= MOST_LINES || summary.estate.is_some() {
            return text;
        }
        let is_overloaded = summary.deciding_failure().is_some_and(|deciding| deciding.is_overloaded());
        let pools = if is_overloaded { Pools::Shown } else { Pools::OnlyMoves };
        text = self.sections(report, &summary, pools, &[]);
        if text.lines().count() > MOST_LINES && omit_harmless_bases(report, &mut summary) {
            text = self.sections(report, &summary, pools, &["for what the other results rest on, see --full".into()]);
        }
        text
    }

    fn sections(self, report: &Report, summary: &Summary, pools: Pools, footnotes: &[String]) -> String {
        let deciding = summary.deciding_failure();
        let mut sections = vec![self.title(report) + &self.objectives(report, summary, footnotes)];
        sections.extend(summary.effects(report, REST).map(|table| self.table(&table)));
        // A table of applications says already what the failure does to them.
        if summary.estate.is_none() || summary.listed(report).iter().any(|one| !one.objective.is_annual()) {
            let print = |failure| consequences::print(report, failure, &summary.failures, pools, self);
            sections.extend(deciding.map(print));
        }
        sections.push(self.annual_figures(report, summary));
        if let Some(comparison) = &report.comparison {
            let table =
                variants::table(comparison, self.width).unwrap_or_else(|| comparison::summary(comparison, self.width));
            sections.push(self.table(&table));
        }
        sections.retain(|section| !section.is_empty());
        let hints = self.hints(report, deciding.map(|deciding| &*deciding.failure.name));
        let body = sections.join("\n");
        let footer = self.scope(report) + &hints;
        let gap = if body.lines().count() + footer.lines().count() < SCREEN_LINES { "\n" } else { "" };
        Spelling::of(report).apply(&(body + gap + &footer))
    }

    fn annual_figures(self, report: &Report, summary: &Summary) -> String {
        let mut text = year::summary(report).map(|table| self.table(&table)).unwrap_or_default();
        text.extend(summary.downtime_basis.iter().map(|basis| self.message(&format!("  {basis}"))));
        text.extend(data_risk::sentence(report).map(|sentence| self.paragraph(Ink::Plain, &(sentence + "."), 2)));
        text.extend(summary.brief_downtime_doubts("see --full").iter().map(|doubt| self.warning(doubt)));
        let caveats = sampling::statements(report);
        // More trials are worth a line only if they may decide a verdict.
        if report.objectives.iter().any(|objective| objective.is_annual() && objective.verdict == Held::Undecided) {
            text += &sampling::warnings(report, self);
        } else if !caveats.is_empty() {
            text += &self.warning(&caveats.join(" "));
        }
        text
    }

    /// What kind of figures these are, and what they leave out.
    fn scope(self, report: &Report) -> String {
        let mut texts = Vec::from_iter(objectives::statistic(report));
        if !report.downtime().is_empty() {
            texts.extend(terms::omitted_causes(report));
        }
        let sentences: Vec<String> = texts.iter().map(|text| verdicts::sentence(text)).collect();
        if sentences.is_empty() { String::new() } else { self.paragraph(Ink::Faint, &sentences.join(" "), 0) }
    }

    /// Where to find more.
    fn hints(self, report: &Report, deciding: Option<&str>) -> String {
        let mut designs = report.comparison.iter().flat_map(|comparison| &comparison.designs);
        let has_miss = report.objectives.iter().any(|objective| objective.verdict == Held::Missed);
        let explain = if has_miss {
            ", hadr explain FILE"
        } else if designs.any(|design| design.missed > 0) {
            ", hadr explain FILE --variant NAME"
        } else {
            ""
        };
        let hints = |timeline: &str| format!("More: --full, {timeline}, --assumed{explain}");
        // `--timeline` alone shows the same failure, so a long name can be left out.
        let named = deciding.map(|when| hints(&shell_option("--timeline", &terms::failure(report, when))));
        let line = named.filter(|line| length(line) <= self.width).unwrap_or_else(|| hints("--timeline"));
        Ink::Faint.paint(&line, self.color) + "\n"
    }
}

/// Removes the basis of each pass that has room for twice its assumed part. Returns whether there was any.
///
/// That of the first annual figure stays, since an assumed failure rate can be wrong by much more.
fn omit_harmless_bases(report: &Report, summary: &mut Summary) -> bool {
    let mut has_omitted = false;
    let first_annual = summary.objectives.iter().position(|one| one.objective.is_annual() && one.basis.is_some());
    for (position, Judgment { objective, basis, .. }) in summary.objectives.iter_mut().enumerate() {
        let has_room = report.basis(objective).is_some_and(|basis| objective.value + basis.assumed <= objective.limit);
        if objective.verdict == Held::Met && has_room && Some(position) != first_annual {
            *basis = None;
            has_omitted = true;
        }
    }
    has_omitted
}
