//! Words the notes below the table "If this fails": the failures that have no row, how to read the figures, and what
//! the first outage is made of.

use super::row::EffectRow;
use super::{Effects, omits_only_site};
use crate::format::basis;
use hadr_core::phrase::{joined, plural, some_of};
use hadr_core::value::Moment;
use hadr_results::failure::label::usual_start;
use hadr_results::figure::amount::time;
use hadr_results::{Metric, Row};
use hadr_scenario::without_place;

/// The most failures that a note names. Further ones are only counted.
const NAMED: usize = 5;

impl<'a> Effects<'a> {
    /// Returns the sentences on the failures that have no row. `rest` says where to find the harmful ones.
    pub fn notes(&self, rest: &str) -> Vec<String> {
        self.notes_naming(&self.harmless, rest)
    }

    /// Returns the [`Self::notes`] for a summary, which names a harmless failure only if it is a scripted incident, or
    /// if the table has no row.
    pub fn essential_notes(&self, rest: &str) -> Vec<String> {
        let has_rows = self.shown().next().is_some();
        self.notes_naming(if has_rows { &self.harmless_incidents } else { &self.harmless }, rest)
    }

    fn notes_naming(&self, harmless: &[String], rest: &str) -> Vec<String> {
        let mut notes = Vec::from_iter(self.omitted().map(|omitted| format!("{omitted}: {rest}.")));
        let mut lists = vec![("Harmful if long", &self.tolerated[..])];
        lists.extend(self.contributing.iter().map(|(label, names)| (label.as_str(), &names[..])));
        lists.push(("No impact, but detection is not counted", &self.undetected));
        lists.push(("No impact", harmless));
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

    /// Counts the hidden rows, and those among them that need attention: `… 3 more, including 1 with a FAIL`.
    fn omitted(&self) -> Option<String> {
        let count = |is_counted: fn(&EffectRow<'a>) -> bool| self.hidden.iter().filter(|row| is_counted(row)).count();
        let mut kinds = Vec::new();
        for (rows, what) in [
            (count(EffectRow::is_missed), "a FAIL"),
            (count(EffectRow::is_overloaded), "an overload"),
            (count(|row| row.impact.data_loss() > 0.0), "data loss"),
        ] {
            if rows > 0 {
                kinds.push(format!("{rows} with {what}"));
            }
        }
        let points = count(EffectRow::is_single_point);
        if points > 0 {
            kinds.push(format!("{} of failure", plural(points, "single point")));
        }
        let including = if kinds.is_empty() { String::new() } else { format!(", including {}", joined(&kinds, "and")) };
        (!self.hidden.is_empty()).then(|| format!("… {} more{including}", self.hidden.len()))
    }

    /// Returns the sentences on how to read the figures.
    pub fn legend(&self) -> Vec<String> {
        let mut sentences = Vec::from_iter(self.shown().next().map(|_| self.method() + "."));
        if self.shown().any(|row| row.impact.load.is_some_and(|load| load.per_server.is_some())) {
            sentences.push("Loads are per server.".into());
        }
        sentences.extend(self.load_of_hosts());
        sentences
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

    /// Says what the load of hosts is. Beside a column of users, their utilization would read as their traffic.
    fn load_of_hosts(&self) -> Option<String> {
        let mut pools = self.report.redistribution.iter().flat_map(|load| &load.pools);
        let is_shown = |pool: &str| self.shown().any(|row| row.impact.load.is_some_and(|load| load.pool == pool));
        let hosts = pools.find(|pool| pool.has_sized_guests && is_shown(&pool.pool))?;
        let name = self.report.titled(without_place(&hosts.pool));
        Some(format!("The load of {name} is the size of its guests, in {}.", hosts.unit))
    }

    /// Returns the recovery time, with its basis, of the longest outage in the first row. Returns `None` if an RTO
    /// shows the terms of a recovery instead.
    pub fn first_outage(&self) -> Option<&'a Row> {
        let report = self.report;
        if report.objectives.iter().any(|rto| rto.metric == Metric::TimeToRecover && rto.basis.is_some()) {
            return None;
        }
        let first = self.rows.first()?;
        let is_in_first = |when: &str| first.failures.iter().any(|account| account.includes(when));
        let recoveries = report.rows.iter().filter(|row| row.metric == Metric::TimeToRecover && row.basis.is_some());
        // Reversing makes the first of equal outages win.
        recoveries.filter(|row| is_in_first(&row.when)).rev().max_by(|a, b| a.value.total_cmp(&b.value))
    }

    /// Words the [`Self::first_outage`] as a sum, if it has several terms.
    pub fn terms_of_first_row(&self) -> Option<String> {
        let basis = self.first_outage()?.basis.as_deref().filter(|basis| basis.terms.len() > 1)?;
        let sum = basis::terms(self.report, basis, None)?;
        Some(format!("In the first row, recovery takes {}: {sum}.", time(basis.total())))
    }
}
