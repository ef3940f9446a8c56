//! The tables of defaults and assumptions that were used for values that the scenario omits.

use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use hadr_results::{Assumption, Report};

pub(crate) const NONE: &str = "The scenario uses no defaults.";

impl TextStyle {
    pub fn assumed(self, report: &Report) -> String {
        let mut text = self.title(report);
        if report.assumed.is_empty() {
            text += &format!("\n{NONE}\n");
        }
        for table in tables(report).into_iter().flatten() {
            text += &format!("\n{}", self.table(&table));
        }
        text
    }
}

/// The key assumptions and the other defaults. An empty table is none.
pub fn tables(report: &Report) -> [Option<Table>; 2] {
    let (decisive, others): (Vec<_>, Vec<_>) = report.assumed.iter().partition(|assumption| assumption.decides);
    [("KEY ASSUMPTIONS", decisive), ("DEFAULTS USED", others)]
        .map(|(heading, assumptions)| (!assumptions.is_empty()).then(|| list(heading, &assumptions)))
}

fn list(heading: &str, assumptions: &[&Assumption]) -> Table {
    let mut table = Table::new(&[heading, "source"]);
    for Assumption { path, value, source, assumed, .. } in assumptions {
        let source = match (assumed, source.is_empty()) {
            (true, true) => Cell::new("assumed", Ink::Doubtful),
            (true, false) => Cell::new(format!("assumed: {source}"), Ink::Doubtful),
            (false, _) => source.into(),
        };
        table.row(vec![format!("  {path}: {value}").into(), source]);
    }
    table
}
