//! The table "If this fails", and its complete form with a row for each start of each failure.

use super::row::{EffectRow, common_unit};
use super::text::{RowText, Wait, headings};
use super::{Effects, judged};
use crate::failure::alike::and_like_it;
use crate::format::block::REST;
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_results::Report;
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::figure::amount::{reads_longer, time};

/// The name of a line for some of the users of the row above it.
const OF_THEM: &str = "    of them";
/// The name of a line for further users, who are counted in another unit.
const AND: &str = "    and";

impl TextStyle {
    /// The table of failures, which is complete before the annual estimate is.
    pub fn failures(self, report: &Report) -> String {
        let summaries = summarize_failures(report);
        Effects::new(report, &summaries).table(REST).map_or_default(|table| self.table(&table))
    }
}

impl Effects<'_> {
    /// Returns the table with all its notes, or `None` if no failure was simulated. `rest` says where to find the rows
    /// that are left out.
    pub fn table(&self, rest: &str) -> Option<Table> {
        let mut table = self.table_of_rows()?;
        table.note(&[self.notes(rest), self.legend()].concat().join(" "));
        if let Some(sentence) = self.terms_of_first_row() {
            table.row(vec![format!("  {sentence}").into()]);
        }
        Some(table)
    }

    /// Returns the table without any notes, or `None` if no failure was simulated.
    pub fn table_of_rows(&self) -> Option<Table> {
        if self.report.losses.is_empty() {
            return None;
        }
        let mut table = empty("IF THIS FAILS", self.unit);
        for row in self.shown() {
            let name = Cell::new(marked(&row.name, row.stands_out()), ink(row));
            add(&mut table, row.when(), name, row, row.text(self.unit));
        }
        Some(table)
    }
}

/// Returns a table with a row for each of `summaries`, with any failback, the longest outage of any trial, and what
/// prevents a recovery.
pub(crate) fn each_failure<'a>(report: &'a Report, summaries: &[FailureSummary<'a>]) -> Table {
    let mut judgments = judged::by_failure(report);
    let unit = common_unit(summaries);
    let mut table = empty("EACH FAILURE", unit);
    for summary in summaries {
        let name = and_like_it(&summary.label, summary.components());
        let mut row =
            EffectRow::of_start(report, name, summary, judgments.remove(&*summary.failure.name).unwrap_or_default());
        // A rate is that at any time of the week, and at any age of the backups.
        if summary.failure.id.is_variation() {
            row.per_year = None;
        }
        let mut text = row.text_of_start(unit, summary);
        if reads_longer(summary.worst_recovery_time, summary.recovery_time) {
            text.sentences.push(match summary.worst_recovery_time {
                f64::INFINITY => "In the worst trial, users do not recover.".into(),
                seconds => format!("In the worst trial, users are down for {}.", time(seconds)),
            });
        }
        if summary.recovery_time.is_infinite() {
            text.sentences.extend(summary.reason.iter().map(|reason| format!("The cause is: {reason}.")));
        }
        let name = marked(&row.name, row.stands_out() || summary.is_severe);
        let name = Cell::new(name, if summary.is_severe { Ink::Bad } else { ink(&row) });
        add(&mut table, &summary.failure.name, name, &row, text);
    }
    table
}

fn empty(heading: &str, unit: &str) -> Table {
    Table::new(&[&[heading][..], &headings(unit)[..]].concat()).unwrapped()
}

fn marked(name: &str, stands_out: bool) -> String {
    format!("{} {name}", if stands_out { "!" } else { " " })
}

fn ink(row: &EffectRow) -> Ink {
    match row.unmet() {
        Some(judged) => terms::verdict_ink(judged.verdict),
        None if row.stands_out() => Ink::Doubtful,
        None => Ink::Plain,
    }
}

/// Adds a row, and a line for each other wait. The sentences follow the last of these.
fn add(table: &mut Table, when: &str, name: Cell, row: &EffectRow, text: RowText) {
    let RowText { how_often, users, down_for, data_loss, load, longer_waits, other_units, mut sentences, miss } = text;
    let load = Cell::new(load, if row.is_overloaded() { Ink::Bad } else { Ink::Plain });
    let mut cells = vec![name, how_often.into(), users.into(), down_for.into(), data_loss.into(), load];
    let longer_waits = longer_waits.into_iter().map(|wait| (OF_THEM, wait));
    for (name, Wait { users, down_for, cause }) in longer_waits.chain(other_units.into_iter().map(|wait| (AND, wait))) {
        table.failure_row(when, cells, "");
        cells = [name, "", &users, &down_for, "", cause].map(Cell::from).into();
    }
    sentences.extend(miss);
    table.failure_row(when, cells, &sentences.join(" "));
}
