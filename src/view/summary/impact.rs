//! The table of failure impact: single failures, rounds of maintenance, then scripted incidents.

use crate::failure::alike::{Alike, and_like_it, fold, fold_if};
use crate::failure::failure_summary::{FailureSummary, summarize_failures};
use crate::format::block::REST;
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::studies::stress::once_in;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::some_of;
use hadr_results::failure::failure_name::FailureName;
use hadr_results::figure::amount::{data, percent, time};
use hadr_results::{Kind, Report};

const HEADING: &str = "FAILURE IMPACT";
const INCIDENTS: &str = "SCRIPTED INCIDENTS";
/// The most rows for single failures and for incidents: while a study runs, and in its summary.
const PREVIEW_ROWS: [usize; 2] = [10, 6];
const SUMMARY_ROWS: [usize; 2] = [5, 6];
/// What a narrow summary leaves out first: the peak utilization, the time degraded, and how often a failure occurs.
const OPTIONAL_COLUMNS: [usize; 3] = [7, 5, 1];
/// Further failures without impact are only counted.
const NAMED: usize = 3;

#[derive(Clone, Copy, PartialEq)]
enum Layout {
    Complete,
    /// Without the worst trial, the busiest pool and the longest wait.
    Brief,
}

impl TextStyle {
    /// The table of single failures and incidents, which is complete before the annual estimate is.
    pub fn failures(self, report: &Report) -> String {
        let mut summaries = summarize_failures(report);
        // Without random trials, the worst one is not known.
        if report.rows.iter().all(|row| row.drawn.is_none()) {
            for summary in &mut summaries {
                summary.worst_recovery_time = 0.0;
            }
        }
        let groups = Groups::for_screen(&summaries, PREVIEW_ROWS);
        let complete = Some(groups.table(HEADING, Layout::Complete, REST)).filter(|table| table.fits(self.width));
        self.table(&complete.unwrap_or_else(|| groups.table(HEADING, Layout::Brief, REST)))
    }
}

/// For the summary of a scenario without objectives.
pub(crate) fn worst_failures(summaries: &[FailureSummary], width: usize) -> Option<Table> {
    let table = || Groups::for_screen(summaries, SUMMARY_ROWS).table("WORST FAILURES", Layout::Brief, REST);
    (!summaries.is_empty()).then(|| table().narrowed(width, &OPTIONAL_COLUMNS))
}

/// Whether it is another time of a failure, at which users recover no later and no pool has more load.
fn repeats_recovery(summary: &FailureSummary, all: &[FailureSummary]) -> bool {
    let usual = FailureName(&summary.failure.name).usual();
    let variation = FailureName(&summary.failure.name).variation();
    let is_as_bad = |other: &FailureSummary| {
        time(other.recovery_time) == time(summary.recovery_time) && other.utilization >= summary.utilization
    };
    !variation.is_empty() && all.iter().any(|other| other.failure.name == usual && is_as_bad(other))
}

/// For a document. `rest` says where to find the rows that are left out.
pub(crate) fn table(summaries: &[FailureSummary], rows: [usize; 2], rest: &str) -> Table {
    Groups::new(summaries, rows).table(HEADING, Layout::Complete, rest)
}

/// A row says that its other failures are like the first, so their impact is less by at most this factor.
const MAX_RATIO_IN_ROW: f64 = 10.0;

struct Groups<'a> {
    failures: Vec<Alike<'a>>,
    maintenance: Vec<Alike<'a>>,
    harmless: Vec<String>,
    /// The failures that are harmless only for a time, each with that time.
    tolerated: Vec<String>,
    incidents: Vec<Alike<'a>>,
    sequences: Vec<Alike<'a>>,
    rows: [usize; 2],
}

impl<'a> Groups<'a> {
    fn new(summaries: &[FailureSummary<'a>], rows: [usize; 2]) -> Self {
        let (incidents, single): (Vec<_>, Vec<_>) =
            summaries.iter().cloned().partition(|summary| summary.failure.kind == Kind::Incident);
        let (rounds, incidents): (Vec<_>, Vec<_>) =
            incidents.into_iter().partition(|summary| summary.failure.is_maintenance());
        let (sequences, incidents): (Vec<_>, Vec<_>) =
            incidents.into_iter().partition(|summary| summary.failure.is_sequence());
        let (harmful, others): (Vec<_>, Vec<_>) = single.into_iter().partition(FailureSummary::has_impact);
        let mut harmless = Vec::new();
        let mut tolerated = Vec::new();
        for summary in others {
            let name = and_like_it(&summary.label, summary.count);
            match summary.occurrence.harmless_for {
                Some(seconds) => tolerated.push(format!("{name} (over {})", time(seconds))),
                None => harmless.push(name),
            }
        }
        let failures = fold_if(&harmful, rows[0], &|first, other| first.covers(other, MAX_RATIO_IN_ROW));
        let maintenance = fold(&rounds, rows[1]);
        Self {
            failures,
            maintenance,
            harmless,
            tolerated,
            incidents: fold(&incidents, rows[1]),
            sequences: fold(&sequences, rows[1]),
            rows,
        }
    }

    fn for_screen(summaries: &[FailureSummary<'a>], rows: [usize; 2]) -> Self {
        let mut groups = Self::new(summaries, rows);
        if groups.failures.len() > rows[0] {
            // Other failures get the few rows before another time of the same one.
            groups.failures.shared_sort_by_key(|line| repeats_recovery(&line.0[0], summaries));
        }
        groups
    }

    fn table(&self, heading: &str, layout: Layout, rest: &str) -> Table {
        let mut table = empty(heading, layout);
        list(&mut table, &self.failures, self.rows[0], layout, rest);
        list(&mut table, &self.maintenance, self.rows[1], layout, rest);
        for (label, names) in [("harmful if long", &self.tolerated), ("no impact", &self.harmless)] {
            if !names.is_empty() {
                table.row(vec![format!("  {label}: {}", some_of(names, NAMED)).into()]);
            }
        }
        for (heading, lines) in [(INCIDENTS, &self.incidents), ("DOUBLE FAILURES", &self.sequences)] {
            if !lines.is_empty() {
                table.row(vec![Cell::new(heading, Ink::Heading)]);
                list(&mut table, lines, self.rows[1], layout, rest);
            }
        }
        let mut all = [&self.failures, &self.maintenance, &self.incidents, &self.sequences].into_iter().flatten();
        if all.clone().any(|line| line.0[0].lasting().is_some()) {
            table.note("A → B: of A who are affected, only B are down for the whole time");
        }
        let varies =
            |one: &FailureSummary| time(one.worst_recovery_time.max(one.recovery_time)) != time(one.recovery_time);
        if layout == Layout::Complete && all.any(|line| varies(&line.0[0])) {
            table.note("typical times, and the worst trial");
        }
        table
    }
}

fn empty(heading: &str, layout: Layout) -> Table {
    let [recovery, peak] = match layout {
        Layout::Complete => ["recovery", "peak utilization"],
        Layout::Brief => ["down for", "peak util."],
    };
    Table::new(&[heading, "once in", "affected", recovery, "worst", "degraded", "data loss", peak, "longest wait"])
}

fn list(table: &mut Table, lines: &[Alike], max_rows: usize, layout: Layout, rest: &str) {
    for line in lines.iter().take(max_rows) {
        table.row(cells(line, layout));
    }
    table.more(lines.iter().skip(max_rows).map(|line| line.0.len()).sum(), rest);
}

fn cells(line: &Alike, layout: Layout) -> Vec<Cell> {
    let summary = &line.0[0];
    let is_complete = layout == Layout::Complete;
    let ink = if summary.is_severe { Ink::Bad } else { Ink::Plain };
    let mark = if summary.is_severe && is_complete { "!" } else { " " };
    let if_any = |value: f64, text: String| if value > 0.0 { text } else { String::new() };
    let endless = if summary.occurrence.recurring_outage.is_some() { "each peak" } else { "never" };
    let or_never = |seconds: f64| if seconds.is_infinite() { endless.into() } else { time(seconds) };
    let worst_trial = if is_complete { summary.worst_recovery_time } else { 0.0 };
    let pool = if is_complete { format!("{} ", summary.pool) } else { String::new() };
    let affected = if summary.affected.is_empty() && (!is_complete || summary.is_overloaded()) {
        summary.nobody_cell().into()
    } else {
        summary.affected_cell()
    };
    let wait = match summary.reason.as_deref() {
        _ if !is_complete => "",
        _ if !summary.has_impact() => "no impact",
        Some(reason) => reason,
        None if summary.delays_work() => "backlog",
        None => "",
    };
    vec![
        Cell::new(format!("{mark} {}", and_like_it(&summary.label, line.components())), ink),
        line.per_year().map(once_in).unwrap_or_default().into(),
        affected.into(),
        Cell::new(if_any(summary.recovery_time, or_never(summary.recovery_time)), ink),
        if_any(worst_trial, or_never(worst_trial)).into(),
        if_any(summary.time_degraded, summary.degraded_cell()).into(),
        if_any(summary.data_loss, data(summary.data_loss)).into(),
        Cell::new(
            if_any(summary.utilization, pool + &percent(summary.utilization)),
            if summary.is_overloaded() { Ink::Bad } else { Ink::Plain },
        ),
        Cell::new(wait, ink),
    ]
}
