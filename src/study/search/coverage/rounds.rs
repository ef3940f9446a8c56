//! The rounds of maintenance that get a row, each at its worst start.

use crate::failures::calendar::Calendar;
use crate::failures::case::Case;
use crate::failures::peaks::Peaks;
use crate::search::line::{Line, Measured, Point, highest};
use crate::search::refine::Effort;
use crate::trial::failure_study::{Detail, FailureStudy};
use crate::trial::maintenance;
use hadr_record::TrialRecord;
use hadr_results::failure::overload::FULL;
use hadr_sim::Trial;
use std::cell::LazyCell;

/// The periodic rounds that exceed a limit, overload a pool, affect users or leave work waiting, with mean times.
pub(super) fn cases(study: &FailureStudy) -> Vec<Case> {
    let system = study.context.system;
    // Each of these takes a trial.
    let peaks = LazyCell::new(|| Peaks::new(system));
    let normal = LazyCell::new(|| study.normal_operation());
    let calendar = LazyCell::new(|| Calendar::new(system, study.context.goals, true));

    let mut cases = Vec::new();
    for (number, _) in (0..).zip(&system.maintenance).filter(|(_, spec)| spec.every.is_finite()) {
        let Some(round) = maintenance::round(number, &peaks, system) else { continue };
        let measure = |_: &Case, record: &TrialRecord, _: &Trial| harms(record, &normal, study).map(Some).to_vec();
        let run = |case: &Case, trial: &mut Trial| Measured::of(case, Detail::Search, study, trial, measure);
        let line = Line::new(study, &calendar, &run, Effort::REPEATED);
        let points = line.whole_case_starts(&round, &mut Trial::new(system));
        if let Some(at) = worst_start(&points) {
            cases.push(maintenance::round_at(number, at, system));
        }
    }
    cases
}

/// The start at which the gravest harm that occurs at all is highest; none if the round is harmless.
fn worst_start(points: &[Point]) -> Option<f64> {
    for harm in 0..HARMS {
        if let Some((point, value)) = highest(points, |point| point.values[harm])
            && value > 0.0
        {
            return Some(point.at);
        }
    }
    None
}

const HARMS: usize = 4;

/// From the gravest to the mildest: a utilization above an objective's limit, an overload, an outage, and delayed work.
fn harms(round: &TrialRecord, normal: &TrialRecord, study: &FailureStudy) -> [f64; HARMS] {
    let system = study.context.system;
    let mut over_limit = 0.0_f64;
    for goal in study.context.goals.iter().filter(|goal| goal.limits_load()) {
        over_limit = over_limit.max(excess(goal.measure(round, system), goal.measure(normal, system), goal.limit()));
    }
    let mut overload = 0.0_f64;
    for (pool, spec) in system.services.iter().enumerate() {
        overload = overload.max(excess(round.peaks[pool], normal.peaks[pool], spec.capacity));
    }
    let delay = round.backlogs.iter().map(|(_, backlog)| backlog.longest.seconds).fold(0.0, f64::max);
    [over_limit, overload, round.severity(), delay]
}

/// The load in a round relative to a limit. It is 0 if the limit holds, or if normal operation exceeds it too.
fn excess(in_round: f64, normal: f64, limit: f64) -> f64 {
    if in_round > limit * FULL && normal <= limit * FULL { in_round / limit } else { 0.0 }
}
