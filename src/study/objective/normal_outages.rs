//! Judges an RTO by the outages that occur without any failure, as when each peak of demand is refused.
//!
//! The *baseline* is the trial of normal operation, with mean times. An RTO without `after` limits its outages like
//! those of a failure. Any other RTO is missed only if its subject is never served, since no failure can then end.

use super::CompiledObjective;
use crate::critical_path::Interruption;
use hadr_record::baseline::{Baseline, OutageSubject};
use hadr_results::figure::amount::time;
use hadr_results::objective::decision::Measured;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::{Held, Verdict};
use hadr_scenario::model::Objective;
use hadr_sim::system::System;

/// Service for less than this many seconds a week is rounding error.
const NEGLIGIBLE_SECONDS: f64 = 1.0;

impl CompiledObjective<'_> {
    /// Marks an RTO as missed if normal operation misses it. If the RTO may still pass, returns a note on the longest
    /// outage of normal operation, unless the RTO covers that and so has judged it.
    pub(crate) fn judge_baseline(&self, verdict: &mut Verdict, baseline: &Baseline, system: &System) -> Option<Remark> {
        if let Some(outage) = self.miss_in_baseline(baseline, system) {
            // No failure is to blame for a miss that it makes no worse. Single precision hides rounding error.
            let is_failure_worse = verdict.verdict == Held::Missed && verdict.value as f32 > outage.duration() as f32;
            if !is_failure_worse {
                verdict.measure(Measured::AboveLimit);
                self.blame_normal_operation(verdict, Some(outage.subject(system)), outage.duration());
            }
            return None;
        }
        let longest = self.longest_in_baseline(baseline, system)?;
        let duration = longest.duration();
        let may_pass = matches!(verdict.verdict, Held::Met | Held::Undecided);
        let is_judged = self.covers_normal_operation() && self.covers_start(longest.start);
        if !may_pass || is_judged || duration == 0.0 {
            return None;
        }
        let of = longest.subject(system);
        let text = format!("an interruption of {} ({of}) occurs without any failure", time(duration));
        Some(
            Remark::new("outage_without_failure", Effect::NotCovered, text)
                .with("subject", of)
                .with("duration", duration),
        )
    }

    /// Returns the longest outage of normal operation that an RTO covers, on its clock, if that exceeds the limit.
    pub(crate) fn miss_in_baseline(&self, baseline: &Baseline, system: &System) -> Option<Interruption> {
        let mut covered = Vec::new();
        for outage in self.outages_in_baseline(baseline, system) {
            if outage.end.is_infinite() || self.covers_normal_operation() {
                // The clock of an outage that begins outside the objective's `hours` starts when they begin.
                let wait = self.hours().map_or(0.0, |hours| hours.wait(outage.start));
                covered.push(Interruption { start: outage.start + wait, ..outage });
            }
        }
        Interruption::longest(covered).filter(|longest| longest.duration() > self.limit())
    }

    /// Returns the longest interruption of an RTO's subject in normal operation, whether or not the RTO covers it.
    pub(crate) fn longest_in_baseline(&self, baseline: &Baseline, system: &System) -> Option<Interruption> {
        Interruption::longest(self.outages_in_baseline(baseline, system))
    }

    fn outages_in_baseline(&self, baseline: &Baseline, system: &System) -> Vec<Interruption> {
        let mut all = Vec::new();
        let Objective::Rto(rto) = self.objective else { return all };
        self.visit_subjects(rto, system, |affected, tolerated| {
            for (start, end) in Baseline::in_usual_week(baseline.record.outages(affected, tolerated), system) {
                all.push(Interruption::new(affected, start, end));
            }
            if self.is_down_in_all_hours(affected, baseline, system) {
                all.push(Interruption::new(affected, 0.0, f64::INFINITY));
            }
        });
        all
    }

    /// Whether the objective has `hours`, in which nobody is served even without a failure.
    fn is_down_in_all_hours(&self, affected: OutageSubject, baseline: &Baseline, system: &System) -> bool {
        let Some(hours) = self.objective.hours() else { return false };
        let week = Baseline::USUAL_WEEK;
        let outages = baseline.record.total_outages(affected, system);
        let down: f64 = outages.within(week.start, week.end).map(|(from, to)| hours.between(from, to)).sum();
        down > hours.between(week.start, week.end) - NEGLIGIBLE_SECONDS
    }
}
