//! The tables of defaults and assumptions that were used for values that the scenario omits.

use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::objective::questions::with_keys;
use hadr_results::estate::{is_estate, questions};
use hadr_results::{Assumption, Report};

pub(crate) const NONE: &str = "The scenario uses no defaults.";

impl TextStyle {
    /// Renders the output of `--assumed`.
    pub fn assumed(self, report: &Report) -> String {
        let mut text = self.title(report);
        if report.assumed.is_empty() {
            text += &format!("\n{NONE}\n");
        }
        for table in tables(report) {
            text += &format!("\n{}", self.table(&table));
        }
        text
    }
}

/// Returns the tables of the questions of an estate, of the key assumptions and of the other defaults. None is empty.
pub fn tables(report: &Report) -> Vec<Table> {
    let mut tables = Vec::new();
    if is_estate(report) {
        tables.extend(with_keys(&questions(report)));
    }
    let (decisive, others): (Vec<_>, Vec<_>) = report.assumed.iter().partition(|assumption| assumption.decides);
    for (heading, assumptions) in [("KEY ASSUMPTIONS", decisive), ("DEFAULTS USED", others)] {
        if !assumptions.is_empty() {
            tables.push(list(heading, &assumptions));
        }
    }
    tables
}

fn list(heading: &str, assumptions: &[&Assumption]) -> Table {
    let mut table = Table::new(&[heading, "source"]);
    for Assumption { path, value, source, assumed, .. } in assumptions {
        let source = if !assumed {
            Cell::from(source)
        } else if source.is_empty() {
            Cell::new("no source", Ink::Doubtful)
        } else {
            Cell::new(format!("estimated: {source}"), Ink::Doubtful)
        };
        table.row(vec![format!("  {path}: {value}").into(), source]);
    }
    table
}
