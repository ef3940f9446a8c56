//! The table "If this fails", and its complete form with a row for each failure.

use super::worst::{Worst, common_unit, failback};
use super::{EffectRow, Effects, judged};
use crate::failure::alike::and_like_it;
use crate::format::block::REST;
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::phrase::{plural, some_of};
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::figure::amount::{count, frequency, time};
use hadr_results::objective::note::{Note, only_site_outage};
use hadr_results::{Held, Report};

/// Further failures without impact are only counted.
const NAMED: usize = 5;

impl TextStyle {
    /// The table of failures, which is complete before the annual estimate is.
    pub fn failures(self, report: &Report) -> String {
        let summaries = summarize_failures(report);
        Effects::new(report, &summaries).table(REST).map(|table| self.table(&table)).unwrap_or_default()
    }
}

impl Effects<'_> {
    /// `rest` says where to find the rows that are left out. None if no failure was simulated.
    pub fn table(&self, rest: &str) -> Option<Table> {
        if self.rows.is_empty() && self.harmless.is_empty() && self.tolerated.is_empty() {
            return None;
        }
        let mut table = empty("IF THIS FAILS", self.unit);
        for row in &self.rows {
            let name = marked(&row.title(), row.worst.stands_out());
            table.row(cells(&name, row.per_year, self.unit, &row.worst, row.worst.notices()));
        }
        let mut notes = self.notes(rest);
        if self.rows.iter().any(|row| row.is_worst_of_several) {
            notes.push("* Worst case.".into());
        }
        if !notes.is_empty() {
            table.note(&notes.join(" "));
        }
        Some(table)
    }

    /// Sentences on what has no row.
    pub fn notes(&self, rest: &str) -> Vec<String> {
        let mut notes = Vec::from_iter(self.omitted().map(|omitted| format!("{omitted}: {rest}.")));
        for (label, names) in [("Harmful if long", &self.tolerated), ("No impact", &self.harmless)] {
            if !names.is_empty() {
                notes.push(format!("{label}: {}.", some_of(names, NAMED).trim_end_matches('.')));
            }
        }
        if let Some(Note::OnlySiteNotCovered { site, duration }) = self.uncovered_site {
            notes.push(format!("Not covered: {}.", only_site_outage(site, *duration)));
        } else if self.omits_only_site {
            notes.push("The only site is a single point of failure.".into());
        }
        notes
    }

    /// `3 more, of which 1 misses an objective`.
    fn omitted(&self) -> Option<String> {
        let rows = |is_so: fn(&Worst) -> bool| self.hidden.iter().filter(|row| is_so(&row.worst)).count();
        let mut kinds = Vec::new();
        match rows(|worst| worst.verdict() == Some(Held::Missed)) {
            0 => {}
            misses => kinds.push(format!("{misses} with a FAIL")),
        }
        match rows(|worst| worst.is_single_point()) {
            0 => {}
            points => kinds.push(format!("{} of failure", plural(points, "single point"))),
        }
        let including = if kinds.is_empty() { String::new() } else { format!(", including {}", kinds.join(" and ")) };
        (!self.hidden.is_empty()).then(|| format!("… {} more{including}", self.hidden.len()))
    }
}

impl EffectRow<'_> {
    /// `site (2)*`.
    fn title(&self) -> String {
        let components = self.count.map(|components| format!(" ({})", count(components.into()))).unwrap_or_default();
        format!("{}{components}{}", self.name, if self.is_worst_of_several { "*" } else { "" })
    }
}

/// A row for each of `summaries`, with any failback, the longest outage of any trial, and what prevents a recovery.
pub(crate) fn each_failure<'a>(report: &'a Report, summaries: &'a [FailureSummary<'a>]) -> Table {
    let mut judgments = judged::by_failure(report);
    let unit = common_unit(summaries);
    let mut table = empty("EACH FAILURE", unit);
    for summary in summaries {
        let worst = Worst::new(vec![summary], judgments.remove(&*summary.failure.name).unwrap_or_default());
        let mut notices = worst.notices();
        notices.extend(worst.failback().filter(|_| !worst.has_worse_failback()).map(failback));
        if time(summary.worst_recovery_time.max(summary.recovery_time)) != time(summary.recovery_time) {
            notices.push(match summary.worst_recovery_time {
                f64::INFINITY => "no recovery in the worst trial".into(),
                seconds => format!("down {} in the worst trial", time(seconds)),
            });
        }
        let is_endless = summary.recovery_time.is_infinite();
        notices.extend(summary.reason.clone().filter(|_| is_endless));
        // A rate is that at any time of the week, and at any age of the backups.
        let per_year = summary.per_year().filter(|_| !FailureName(&summary.failure.name).is_variation());
        let name = marked(&and_like_it(&summary.label, summary.components()), worst.stands_out() || summary.is_severe);
        let mut row = cells(&name, per_year, unit, &worst, notices);
        if summary.is_severe {
            row[0] = Cell::new(name, Ink::Bad);
        }
        table.row(row);
    }
    table
}

fn empty(heading: &str, unit: &str) -> Table {
    Table::text(&[heading, "a year", unit, "what they notice", "load goes to"]).with_figures(1..3).in_one_piece()
}

fn marked(name: &str, stands_out: bool) -> String {
    format!("{} {name}", if stands_out { "!" } else { " " })
}

fn cells(name: &str, per_year: Option<f64>, unit: &str, worst: &Worst, mut notices: Vec<String>) -> Vec<Cell> {
    notices.extend(worst.miss());
    let ink = worst.unmet().map_or(Ink::Plain, |judged| terms::verdict(judged.verdict).1);
    let load_ink = match () {
        () if worst.is_single_point() => Ink::Doubtful,
        () if worst.busiest().is_overloaded() => Ink::Bad,
        () => Ink::Plain,
    };
    vec![
        Cell::new(name, ink),
        per_year.map(frequency).unwrap_or_default().into(),
        worst.users(unit).into(),
        Cell::new(notices.join("; "), ink),
        Cell::new(worst.load(), load_ink),
    ]
}
