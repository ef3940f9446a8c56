//! Compares a scenario with its variants for a summary: their grid, what qualifies it, and their open questions.
//!
//! The baseline is the scenario as it is written. The [`Scorecard`] of a design has its verdicts and main figures.

use super::grid::Grid;
use super::recommendation::caveats;
use super::scorecards;
use super::titled::TitledDesign;
use crate::format::block::REST;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::open_questions::{AskedQuestion, QuestionedObjective};
use hadr_core::phrase::some_of;
use hadr_results::report::standing::LeftOut;
use hadr_results::{Comparison, Report, Scorecard};

/// The number of variants that are always shown. A further variant is shown only if it does not pass, overloads a
/// pool, or leaves out a failure.
const ALWAYS_SHOWN: usize = 5;
/// The most designs in the grid of a document.
const GRID_DESIGNS: usize = 8;
/// The most applications in one list of a note.
const NAMED: usize = 2;

/// Returns the table of variants for a screen of this width, or `None` unless the first design is the scenario as it is
/// written.
pub(crate) fn table(report: &Report, comparison: &Comparison, width: usize) -> Option<Table> {
    if !terms::is_baseline(&comparison.designs.first()?.title) {
        return None;
    }
    let cards = comparison.scorecards();
    let mut designs = Vec::new();
    for (position, design) in titled(comparison, &cards).into_iter().enumerate() {
        let scorecard = design.scorecard;
        let needs_attention =
            scorecard.unmet().next().is_some() || scorecards::overload(scorecard).or(omitted(scorecard)).is_some();
        if position <= ALWAYS_SHOWN || needs_attention {
            designs.push(design);
        }
    }
    Some(annotated_grid(report, comparison, &designs, width))
}

/// Returns the grid of a document, or `None` unless the report compares a few named designs.
pub(crate) fn whole_grid(report: &Report) -> Option<Table> {
    let comparison = report.comparison.as_ref().filter(|comparison| comparison.varies().is_empty())?;
    if !(2..=GRID_DESIGNS).contains(&comparison.designs.len()) {
        return None;
    }
    let cards = comparison.scorecards();
    Some(annotated_grid(report, comparison, &titled(comparison, &cards), usize::MAX))
}

/// Pairs the designs of a comparison with their `cards`.
fn titled<'a>(comparison: &'a Comparison, cards: &'a [Scorecard]) -> Vec<TitledDesign<'a>> {
    let designs = comparison.designs.iter().zip(cards);
    designs.map(|(design, scorecard)| TitledDesign { title: &design.title, scorecard }).collect()
}

/// Returns the grid of some of the designs, followed by what its figures do not show: the overloads of the variants,
/// the failures that they omit, the applications whose verdicts they change, and the caveats of the comparison.
fn annotated_grid(report: &Report, comparison: &Comparison, designs: &[TitledDesign], width: usize) -> Table {
    let grid = Grid::new(report, designs, comparison.matters);
    let mut table = if grid.is_empty() { main_changes(report, comparison, &designs[1..]) } else { grid.table(width) };
    table.more(comparison.designs.len() - designs.len(), REST);
    for TitledDesign { title, scorecard } in &designs[1..] {
        let sentence = |clause: String| format!("  “{}” {}.", terms::design(title), report.titled(&clause));
        if let Some(overload) = scorecards::overload(scorecard) {
            table.row(vec![Cell::new(sentence(overload), Ink::Doubtful)]);
        }
        for clause in omitted(scorecard).into_iter().chain(application_changes(designs[0].scorecard, scorecard)) {
            table.row(vec![sentence(clause).into()]);
        }
    }
    for caveat in caveats(comparison) {
        table.note(&caveat);
    }
    table
}

/// Says what each variant changes most, if no figure of a whole design differs. That of one user group still can.
fn main_changes(report: &Report, comparison: &Comparison, variants: &[TitledDesign]) -> Table {
    let mut table = Table::text(&["DESIGNS", "against the baseline"]);
    for design in comparison.designs.iter().filter(|design| variants.iter().any(|shown| shown.title == design.title)) {
        let change = comparison.changes.iter().find(|change| change.design == design.title);
        let text = change.map_or_else(|| design.says.clone(), |change| change.statement(comparison.is_weighted()));
        table.row(vec![format!("  {}", design.title).into(), report.titled(&text).into()]);
    }
    table
}

/// Names a failure that a design omits, which a PASS would otherwise hide: `leaves out the failure site north`.
fn omitted(scorecard: &Scorecard) -> Option<String> {
    let is_failure = |left_out: &&LeftOut| matches!(left_out, LeftOut::Failure { .. });
    let failures: Vec<String> =
        scorecard.standing.leaves_out.iter().filter(is_failure).map(ToString::to_string).collect();
    (!failures.is_empty()).then(|| format!("leaves out {}", some_of(&failures, 1)))
}

/// Names the applications whose verdicts change: `now fails for crm, and no longer fails for erp`. Returns `None`
/// unless both designs are estates.
fn application_changes(baseline: &Scorecard, variant: &Scorecard) -> Option<String> {
    let before = baseline.standing.failing_applications.as_ref()?;
    let after = variant.standing.failing_applications.as_ref()?;
    let mut changes = Vec::new();
    for (lead, these, others) in [("now", after, before), ("no longer", before, after)] {
        let names: Vec<&String> = these.iter().filter(|name| !others.contains(name)).collect();
        if !names.is_empty() {
            changes.push(format!("{lead} fails for {}", some_of(names, NAMED)));
        }
    }
    (!changes.is_empty()).then(|| changes.join(", and "))
}

/// Returns the open questions of the variants. It leaves out those that the baseline has too, since a variant inherits
/// its answers.
pub(crate) fn open_questions<'a>(report: &'a Report, of_baseline: &[AskedQuestion]) -> Vec<AskedQuestion<'a>> {
    let Some(comparison) = &report.comparison else { return Vec::new() };
    let mut asked = Vec::new();
    for TitledDesign { title, scorecard } in TitledDesign::all_of(comparison).skip(1) {
        let mut all = Vec::new();
        for objective in &scorecard.objectives {
            let questions = scorecard.open_questions.get(&objective.name).into_iter().flatten();
            all.extend(questions.map(|question| QuestionedObjective { objective, question }));
        }
        asked.extend(AskedQuestion::group(&all, Some(title)));
    }
    asked.retain(|question| of_baseline.iter().all(|known| known.text != question.text));
    asked
}
