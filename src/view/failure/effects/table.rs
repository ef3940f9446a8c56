//! The table "If this fails", and its complete form with a row for each start of each failure.

use super::row::{EffectRow, common_unit};
use super::text::{RowText, headings};
use super::{Effects, judged, omits_only_site};
use crate::failure::alike::and_like_it;
use crate::format::basis;
use crate::format::block::REST;
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::phrase::{plural, some_of};
use hadr_core::value::Moment;
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::failure::label::usual_start;
use hadr_results::figure::amount::{reads_longer, time};
use hadr_results::{Metric, Report, Verdict};
use hadr_scenario::without_place;

/// The most failures without impact that a note names. Further ones are only counted.
const NAMED: usize = 5;
const PER_SERVER: &str = "Loads are per server.";

impl TextStyle {
    /// The table of failures, which is complete before the annual estimate is.
    pub fn failures(self, report: &Report) -> String {
        let summaries = summarize_failures(report);
        Effects::new(report, &summaries).table(REST).map_or_default(|table| self.table(&table))
    }
}

impl Effects<'_> {
    /// Returns the table, or `None` if no failure was simulated. `rest` says where to find the rows that are left out.
    pub fn table(&self, rest: &str) -> Option<Table> {
        if self.report.losses.is_empty() {
            return None;
        }
        let mut table = empty("IF THIS FAILS", self.unit);
        for row in self.shown() {
            let name = Cell::new(marked(&row.name, row.stands_out()), ink(row));
            add(&mut table, &row.failures[0].usual().failure.name, name, row, row.text(self.unit));
        }
        let mut notes = self.notes(rest);
        notes.extend(self.shown().next().map(|_| self.method() + "."));
        if self.shown().any(|row| row.impact.load.is_some_and(|load| load.per_server.is_some())) {
            notes.push(PER_SERVER.into());
        }
        notes.extend(self.load_of_hosts());
        table.note(&notes.join(" "));
        if let Some(sentence) = self.longest_failover() {
            table.row(vec![format!("  {sentence}").into()]);
        }
        Some(table)
    }

    /// Says what the load of hosts is. Beside a column of users, their utilization would read as their traffic.
    fn load_of_hosts(&self) -> Option<String> {
        let mut pools = self.report.redistribution.iter().flat_map(|load| &load.pools);
        let is_shown = |pool: &str| self.shown().any(|row| row.impact.load.is_some_and(|load| load.pool == pool));
        let hosts = pools.find(|pool| pool.has_sized_guests && is_shown(&pool.pool))?;
        let name = self.report.titled(without_place(&hosts.pool));
        Some(format!("The load of {name} is the size of its guests, in {}.", hosts.unit))
    }

    /// Says which trial and which start the figures have. It is a sentence without its period.
    pub fn method(&self) -> String {
        let report = self.report;
        if let Some(trial) = report.replay.as_ref().and_then(|replay| replay.recording.trial) {
            return format!("Times are those of random trial {trial}");
        }
        let has_attempts = report.occurrences.values().any(|occurrence| occurrence.failed_attempt.is_some());
        let means =
            if has_attempts { "Times are means with the likelier outcome of each attempt" } else { "Times are means" };
        let mut starts = report.losses.iter().filter_map(|failure| usual_start(report, &failure.name));
        let Some(first) = starts.next() else { return means.into() };
        let start =
            if starts.all(|start| start == first) { Moment(first).time_of_week() } else { "peak demand".into() };
        let is_scripted =
            |row: &EffectRow| row.incident().is_some_and(|incident| !incident.usual().failure.is_sequence());
        let exception = if self.shown().any(is_scripted) { " or as scripted" } else { "" };
        format!("{means}, for a start at {start}{exception}")
    }

    /// Words the terms of the longest outage that a failover ends, unless an objective has them for the same row.
    fn longest_failover(&self) -> Option<String> {
        let report = self.report;
        let basis::LongestFailover { recovery, basis } = basis::longest_failover(report)?;
        let row = self.rows.iter().chain(&self.hidden).find(|row| row.includes(&recovery.when));
        let has_terms = |objective: &Verdict| {
            objective.metric == Metric::TimeToRecover
                && objective.basis.is_some()
                && !reads_longer(basis.total(), objective.value)
                && row.zip(objective.when.as_ref()).is_some_and(|(row, when)| row.includes(when))
        };
        if report.objectives.iter().any(has_terms) {
            return None;
        }
        let occasion = terms::occasion(report, &recovery.when);
        let sum = basis::terms(report, basis, None)?;
        let verb = if basis.terms.len() > 1 { format!("takes {}:", time(basis.total())) } else { "consists of".into() };
        Some(format!("The longest failover, {occasion}, {verb} {sum}."))
    }

    /// Returns the sentences on the failures that have no row.
    pub fn notes(&self, rest: &str) -> Vec<String> {
        let mut notes = Vec::from_iter(self.omitted().map(|omitted| format!("{omitted}: {rest}.")));
        let mut lists = vec![("Harmful if long", &self.tolerated)];
        lists.extend(self.contributing.iter().map(|(label, names)| (label.as_str(), names)));
        lists.push(("No impact, but detection is not counted", &self.undetected));
        lists.push(("No impact", &self.harmless));
        for (label, names) in lists {
            if !names.is_empty() {
                notes.push(format!("{label}: {}.", some_of(names, NAMED).trim_end_matches('.')));
            }
        }
        // Results saved before 0.11 can lack the row of the only site.
        if self.only_site.is_empty() {
            if let Some(outage) = self.uncovered_site() {
                notes.push(format!("No objective covers {}.", outage.text()));
            } else if omits_only_site(self.report) {
                notes.push("The only site is a single point of failure.".into());
            }
        }
        notes
    }

    /// Counts the hidden rows: `… 3 more, including 1 with a FAIL`.
    fn omitted(&self) -> Option<String> {
        let misses = self.hidden.iter().filter(|row| row.is_missed()).count();
        let points = self.hidden.iter().filter(|row| row.is_single_point()).count();
        let mut kinds = Vec::new();
        if misses > 0 {
            kinds.push(format!("{misses} with a FAIL"));
        }
        if points > 0 {
            kinds.push(format!("{} of failure", plural(points, "single point")));
        }
        let including = if kinds.is_empty() { String::new() } else { format!(", including {}", kinds.join(" and ")) };
        (!self.hidden.is_empty()).then(|| format!("… {} more{including}", self.hidden.len()))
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

fn add(table: &mut Table, when: &str, name: Cell, row: &EffectRow, text: RowText) {
    let RowText { how_often, users, down_for, data_loss, load, mut sentences, miss } = text;
    let load = Cell::new(load, if row.is_overloaded() { Ink::Bad } else { Ink::Plain });
    sentences.extend(miss);
    let cells = vec![name, how_often.into(), users.into(), down_for.into(), data_loss.into(), load];
    table.failure_row(when, cells, &sentences.join(" "));
}
