//! The account of a failure in words.

use super::cohorts::{self, Cohort};
use super::interruption::is_longer;
use super::summary::{Failback, FailureSummary};
use crate::failure::overload::{FULL, height};
use crate::figure::amount::{count, lasting, time, time_in};
use crate::{Metric, Report};
use hadr_core::numerals::with_unit;
use hadr_core::ordering::CollectTree;
use hadr_core::phrase::some_of;
use std::collections::{BTreeMap, BTreeSet};

impl FailureSummary<'_> {
    /// The services that have `data_loss`. None if the report has figures on the data of only one.
    pub fn services_losing_most(&self, report: &Report) -> Option<String> {
        const NAMED: usize = 3;
        let losses = || report.rows.iter().filter(|row| row.metric == Metric::DataLost && row.value > 0.0);
        let mut with_data: BTreeSet<&str> = losses().map(|row| row.of.as_str()).collect_tree();
        // A service that loses nothing has no rows.
        for rpo in report.objectives.iter().filter(|objective| objective.metric == Metric::DataLost) {
            with_data.extend(report.service_figures(rpo).iter().map(|figure| figure.service.as_str()));
        }
        let most = losses().filter(|row| row.when == self.failure.name && row.value * FULL >= self.data_loss);
        let names: BTreeSet<&str> = most.map(|row| row.of.as_str()).collect_tree();
        (with_data.len() > 1 && !names.is_empty()).then(|| some_of(names, NAMED))
    }

    /// `work waits up to 5 min`.
    pub fn delay_text(&self) -> String {
        if self.delay.is_finite() {
            format!("work waits up to {}", time(self.delay))
        } else {
            "work waits indefinitely".into()
        }
    }

    /// `2,600 users affected, recovery time 5 min`, and any failback.
    pub fn describe(&self) -> String {
        match &self.failback {
            Some(failback) => format!("{}; failback: {}", self.describe_before_failback(), failback.text()),
            None => self.describe_before_failback(),
        }
    }

    pub fn describe_before_failback(&self) -> String {
        if self.affected.is_empty() {
            return if self.delays_work() {
                self.delay_text()
            } else if self.is_overloaded() {
                self.overload_text()
            } else {
                format!("no users affected{}", self.condition())
            };
        }
        let endless = self.occurrence.recurring_outage.map(|outage| outage.text());
        let degraded = self.degraded_text();
        let stages = self.stage_texts();
        if stages.is_empty() && self.has_cohorts() {
            let parts = [cohorts::text(&self.down, "down"), degraded];
            return parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        }
        if stages.is_empty() {
            let recovery = match self.interruption.down_for {
                f64::INFINITY => Some(endless.map_or("no recovery".into(), |text| format!("down {text}"))),
                ..=0.0 => None,
                seconds => Some(format!("recovery time {}", time(seconds))),
            };
            let parts = [Some(format!("{} affected", self.affected_text())), recovery, degraded];
            return parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        }
        stages.into_iter().chain(degraded).collect::<Vec<_>>().join(", ")
    }

    /// For a failure in which the model takes nobody down, because it lets overloaded servers serve.
    pub fn overload_text(&self) -> String {
        format!("requests may be slow or fail, since {} is overloaded ({})", self.pool, height(self.utilization))
    }

    /// The affected users in a table, if nobody is down or degraded.
    pub fn nobody_cell(&self) -> &'static str {
        if self.is_overloaded() { "unknown" } else { "0" }
    }

    /// Whether some duration is not that of all affected users. An outage that recurs has no single duration.
    pub fn has_cohorts(&self) -> bool {
        self.occurrence.recurring_outage.is_none()
            && !(self.is_everyone(&self.down) && self.is_everyone(&self.degraded))
    }

    /// Whether one duration, if any, holds for all affected users.
    fn is_everyone(&self, cohorts: &[Cohort]) -> bool {
        match cohorts {
            [] => true,
            [only] => only.who() == self.affected_text(),
            _ => false,
        }
    }

    /// Whether the users who are degraded are the same as the users named as down or affected.
    pub fn are_all_degraded(&self) -> bool {
        self.degraded.is_empty()
            || self.stages.is_empty() && self.is_everyone(&self.down) && self.is_everyone(&self.degraded)
    }

    /// The time until full service, if an outage turns into degraded service which then ends for good.
    pub fn degraded_until(&self) -> Option<f64> {
        let until = self.full_service_after();
        let follows_outage = self.interruption.down_for > 0.0 && is_longer(until, self.outage_end());
        (follows_outage && until.is_finite() && self.interruption.relapse.is_none()).then_some(until)
    }

    fn outage_end(&self) -> f64 {
        let outage = &self.interruption;
        if outage.is_immediate() { outage.down_for } else { outage.down_at + outage.down_for }
    }

    /// `full service after 37 min` or `degraded for 12 h`, with the users of each duration unless it is that of all.
    pub fn degraded_text(&self) -> Option<String> {
        if !self.are_all_degraded() {
            return cohorts::text(&self.degraded, "degraded");
        }
        match self.degraded_until() {
            Some(seconds) => Some(format!("full service after {}", time(seconds))),
            None => (self.degraded_for > 0.0).then(|| format!("degraded {}", lasting(self.degraded_for))),
        }
    }

    /// The longest time degraded, for a table: `12 h`, or `12 h (400 users)` unless it is that of all affected users.
    pub fn degraded_cell(&self) -> String {
        match self.degraded.last() {
            Some(longest) if !self.is_everyone(&self.degraded) => {
                format!("{} ({})", time(self.degraded_for), longest.who())
            }
            _ => time(self.degraded_for),
        }
    }

    /// For each stage of a partial recovery: `1,200 users down for 1 min`, and then `400 of them down for 14 h`.
    pub fn stage_texts(&self) -> Vec<String> {
        let endless = self.occurrence.recurring_outage.map(|outage| outage.text());
        let mut parts = Vec::new();
        for (unit, stages) in &self.stages {
            for (index, &(users, seconds)) in stages.iter().enumerate() {
                let duration = match &endless {
                    Some(text) if seconds.is_infinite() => text.clone(),
                    _ if seconds.is_infinite() => lasting(seconds),
                    _ => format!("for {}", distinct_time(seconds, stages)),
                };
                let bound = if self.shrinking.contains(&(*unit, users)) { " or more" } else { "" };
                let who = if index == 0 { with_unit(users, unit) } else { format!("{} of them", count(users)) };
                parts.push(format!("{who} down {duration}{bound}"));
            }
        }
        parts
    }

    /// What follows "no impact" if a longer failure has some: ` if it ends within 3 h`.
    pub fn condition(&self) -> String {
        self.occurrence.harmless_for.map(|seconds| format!(" if it ends within {}", time(seconds))).unwrap_or_default()
    }

    /// The affected users, and how many stay down, for a table cell. It leaves out the unit `users`: `1,200 → 400`.
    pub fn affected_cell(&self) -> String {
        let has_one_unit = self.affected.len() == 1;
        let suffix = |unit: &str| if has_one_unit && unit == "users" { String::new() } else { format!(" {unit}") };
        let only = if has_one_unit { self.affected.first_key_value() } else { None };
        match (only, self.lasting()) {
            (Some((unit, &all)), None) => count(all) + &suffix(unit),
            (Some((_, &all)), Some((unit, lasting))) => format!("{} → {}{}", count(all), count(lasting), suffix(unit)),
            (None, Some((unit, lasting))) => format!("{} → {}{}", self.affected_text(), count(lasting), suffix(unit)),
            (None, None) => self.affected_text(),
        }
    }

    /// The unit and the number of the users in the last stage of a partial recovery.
    pub fn lasting(&self) -> Option<(&str, f64)> {
        if self.stages.is_empty() {
            let longest = self.down.last()?;
            let is_part = self.affected.get(longest.unit).is_some_and(|all| count(*all) != count(longest.users));
            return is_part.then_some((longest.unit, longest.users));
        }
        let last = self.stages.iter().filter_map(|(unit, stages)| Some((unit, *stages.last()?)));
        last.max_by(|a, b| a.1.1.total_cmp(&b.1.1)).map(|(unit, (users, _))| (*unit, users))
    }

    /// The affected users as text: `2,600 users`.
    pub fn affected_text(&self) -> String {
        users_text(&self.affected)
    }
}

impl Failback<'_> {
    /// `down for 2.7 min, full service after 80 min`.
    pub fn text(&self) -> String {
        let interruption = &self.interruption;
        if interruption.down_for <= 0.0 {
            return format!("degraded {}", lasting(interruption.impaired_for));
        }
        let down = format!("down {}", lasting(interruption.down_for));
        match interruption.restored_after() {
            _ if !interruption.outlasts_outage() => down,
            f64::INFINITY => format!("{down}, then degraded indefinitely"),
            seconds => format!("{down}, full service after {}", time(seconds)),
        }
    }
}

/// `2,600 users + 40 requests/s`.
pub fn users_text(users: &BTreeMap<&str, f64>) -> String {
    let each = users.iter().map(|(unit, &number)| with_unit(number, unit));
    each.collect::<Vec<_>>().join(" + ")
}

/// With as many digits as tell it from the other `stages`, which are (users, seconds).
fn distinct_time(seconds: f64, stages: &[(f64, f64)]) -> String {
    let others = || stages.iter().map(|stage| stage.1).filter(|other| *other != seconds);
    let is_distinct = |digits: &i32| others().all(|other| time_in(other, *digits) != time_in(seconds, *digits));
    time_in(seconds, (2..6).find(is_distinct).unwrap_or(2))
}
