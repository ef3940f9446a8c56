//! Lists the stricter readings of an RTO, and measures them in one trial.
//!
//! A reader may take an RTO to promise more than it does, for example that all features work again. Each such *reading*
//! is measured beside the objective, so that a pass can be questioned if the reading would miss the limit.

use super::{CompiledObjective, ObjectiveSubject, RecoveryTime};
use crate::critical_path::Interruption;
use hadr_record::TrialRecord;
use hadr_record::baseline::OutageSubject;
use hadr_record::dependencies::Dependencies;
use hadr_scenario::model::{Accepted, Objective, Rto, ServedAt, Since};
use hadr_sim::system::System;

/// What a reader may take an objective to include, although it does not.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum StricterReading {
    /// A feature must work too. The number is an index into
    /// [`TrafficTables::features`](hadr_sim::system::TrafficTables::features).
    Feature(u32),
    /// Degraded service counts as an interruption.
    FullService,
    /// The clock starts at a corruption, and not at its detection.
    SinceCorruption,
}

impl CompiledObjective<'_> {
    /// Lists the stricter readings of an RTO. It leaves out those that the objective accepts, since measuring them
    /// takes time.
    pub(super) fn find_readings(&self, system: &System) -> Vec<StricterReading> {
        let accepts = |kind| self.objective.accepts().contains(&kind);
        let mut readings = Vec::new();
        let Objective::Rto(rto) = self.objective else { return readings };
        if matches!(self.of, ObjectiveSubject::All | ObjectiveSubject::Users(_)) && !accepts(Accepted::Features) {
            readings.extend((0..system.traffic.features.len() as u32).map(StricterReading::Feature));
        }
        if !matches!(self.of, ObjectiveSubject::Feature(_)) && rto.level == ServedAt::Limited {
            readings.push(StricterReading::FullService);
        }
        if rto.since == Since::Failure && !accepts(Accepted::UndetectedCorruption) {
            readings.push(StricterReading::SinceCorruption);
        }
        readings
    }

    /// Returns the position in [`Self::readings`], and the value in seconds, of each reading that exceeds the limit in
    /// a trial.
    pub(crate) fn exceeded_readings(&self, record: &TrialRecord, system: &System) -> Vec<(u32, f64)> {
        let mut all = Vec::new();
        for (position, &reading) in (0..).zip(&self.readings) {
            let value = self.measure_reading(reading, record, system);
            if value > self.limit() {
                all.push((position, value));
            }
        }
        all
    }

    /// Returns the value of the RTO in a trial under a stricter reading, in seconds.
    pub(crate) fn measure_reading(&self, reading: StricterReading, record: &TrialRecord, system: &System) -> f64 {
        let Objective::Rto(rto) = self.objective else { unreachable!("only an RTO has readings") };
        let interruptions = self.interruptions_by(reading, rto, record, system);
        let timed = self.with_failbacks_added(interruptions, rto, record, system);
        timed.iter().map(RecoveryTime::duration).fold(0.0, f64::max)
    }

    fn interruptions_by(
        &self,
        reading: StricterReading,
        rto: &Rto,
        record: &TrialRecord,
        system: &System,
    ) -> Vec<Interruption> {
        let mut all = Vec::new();
        let mut add = |affected, tolerated| {
            for (start, end) in record.outages(affected, tolerated) {
                all.push(Interruption::new(affected, start, end));
            }
        };
        match reading {
            StricterReading::Feature(feature) => {
                for group in record.observed_groups() {
                    // Users who are down lack every feature, but the objective itself says how many may be down. So a
                    // feature counts only if some users who are served lack it.
                    if let Some(position) =
                        system.user_groups[group].features.iter().position(|&other| other == feature)
                        && self.covers_group(group as u32)
                        && record.user_groups[group].features[position].served > 0.0
                    {
                        add(OutageSubject::Feature { group, position }, 0.0);
                    }
                }
            }
            StricterReading::FullService => {
                let in_full = Rto { level: ServedAt::Full, ..rto.clone() };
                self.visit_subjects_among(record.observed_groups(), &in_full, system, add);
            }
            StricterReading::SinceCorruption => return self.since_corruption(rto, record, system),
        }
        all
    }

    /// Returns, for each subject that needs corrupt data, its first interruption after the detection. Each is extended
    /// back to the corruption.
    fn since_corruption(&self, rto: &Rto, record: &TrialRecord, system: &System) -> Vec<Interruption> {
        let mut all = Vec::new();
        for (service, undetected) in &record.storage.corruptions {
            let Some(undetected) = undetected else { continue };
            self.visit_subjects(rto, system, |affected, tolerated| {
                let first = record.outages(affected, tolerated).into_iter().find(|(_, end)| *end > undetected.end);
                if let Some((start, end)) = first
                    && Dependencies::of(affected, system).contains(*service)
                {
                    all.push(Interruption::new(affected, start.min(undetected.start), end));
                }
            });
        }
        all
    }
}
