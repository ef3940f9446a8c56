//! Shows the result of a sweep, which simulates one design for each value of the parameters that it varies.

use super::comparison::{self, beside, busiest};
use super::recommendation::of_comparison;
use super::scorecards;
use crate::format::block::{Block, Detail};
#[cfg(feature = "charts")]
use crate::format::terms;
use hadr_results::{Comparison, Report};

const FIRST_COLUMN: &str = "VALUE";

/// Names the design of a sweep that a report describes, which is its first: `web instances = 2`.
#[cfg(feature = "charts")]
pub(crate) fn swept_values(report: &Report) -> Option<String> {
    swept_values_as(report, &|path, value| format!("{} = {value}", report.titled(&terms::parameter(path))))
}

/// Works like [`swept_values`], with the caller's words for each path and its value.
#[cfg(feature = "charts")]
pub(crate) fn swept_values_as(report: &Report, words: &dyn Fn(&str, &str) -> String) -> Option<String> {
    let comparison = report.comparison.as_ref()?;
    let swept = comparison.varies();
    let design = comparison.designs.first()?;
    let settings = design.settings.iter().filter(|(path, _)| swept.contains(&path.as_str()));
    let values: Vec<String> = settings.map(|(path, value)| words(path, value)).collect();
    (!values.is_empty()).then(|| values.join(", "))
}

/// Returns the blocks of a sweep. A screen has only a line for each value and the conclusion; a document compares the
/// values as it does designs.
pub(crate) fn blocks(report: &Report, comparison: &Comparison, detail: Detail) -> Vec<Block> {
    let mut blocks = vec![Block::Heading(format!("SWEEP: {}", comparison.varies().join(", ")))];
    if detail.is_screen() {
        let table = scorecards::compared(report, comparison, FIRST_COLUMN, usize::MAX, detail.width());
        blocks.push(Block::Table(table.unwrap_or_else(|| beside(report, comparison))));
        let mut statements = Vec::from_iter(busiest(report, comparison, usize::MAX));
        statements.extend(of_comparison(comparison));
        blocks.extend(Block::list(statements));
    } else {
        blocks.extend(comparison::blocks(report, comparison, FIRST_COLUMN, detail));
    }
    blocks
}
