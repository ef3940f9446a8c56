//! Finds what a failure costs if an attempt of its recovery fails, such as a promotion.
//!
//! With mean times, each attempt has its likelier outcome, so the figures of that trial do not show the other.

use crate::failures::case::Case;
use crate::trial::failure_study::{FailureStudy, TrialDetail};
use hadr_record::TrialRecord;
use hadr_results::failure::occurrence::{AttemptedAction, FailedAttempt};
use hadr_results::figure::amount::reads_longer;
use hadr_sim::engine::RandomSource;
use hadr_sim::{Action, Attempt, AttemptSet, Deviation, Observer, Trial};

/// The most attempts of one case that are made to fail, each in a trial of its own.
const MAX_TRIED: usize = 4;

/// Returns the attempt whose failure adds most to the mean outage, or `None` if no failure of one prolongs it. `usual`
/// is the record of the case with mean times.
pub(super) fn costliest(
    study: &FailureStudy,
    trial: &mut Trial,
    case: &Case,
    usual: &TrialRecord,
) -> Option<FailedAttempt> {
    if usual.attempt_risk == 0.0 {
        return None;
    }
    let mut log = AttemptLog::default();
    study.simulate(trial, case, RandomSource::Expected, TrialDetail::Observed(&mut log));
    let usual_seconds = longest_outage(usual);
    let mean_delay = |attempt: &FailedAttempt| attempt.probability * (attempt.recovery_time - usual_seconds);

    let mut costliest: Option<FailedAttempt> = None;
    for position in log.likeliest_to_fail() {
        let Attempt { action, failure_probability: probability, .. } = log.attempts[position];
        let deviation = Deviation { failed: Some(log.failures_up_to(position)), ..case.deviation };
        let recovery_time = longest_outage(&study.mean_times(trial, &case.clone().with_deviation(deviation)));
        let attempt = FailedAttempt { action: kind_of(action), probability, recovery_time };
        let is_costliest = costliest.is_none_or(|known| mean_delay(&attempt) > mean_delay(&known));
        if is_costliest && reads_longer(recovery_time, usual_seconds) {
            costliest = Some(attempt);
        }
    }
    costliest
}

/// An observer that lists the attempts of a trial, in order.
#[derive(Default)]
struct AttemptLog {
    attempts: Vec<Attempt>,
}

impl AttemptLog {
    /// Returns the position of the first successful attempt of each action, for the actions that fail most often.
    fn likeliest_to_fail(&self) -> Vec<usize> {
        let mut positions: Vec<usize> = Vec::new();
        for (position, attempt) in self.attempts.iter().enumerate() {
            if !attempt.has_failed && positions.iter().all(|&known| self.attempts[known].action != attempt.action) {
                positions.push(position);
            }
        }
        let probability = |position: usize| self.attempts[position].failure_probability;
        positions.sort_by(|&a, &b| probability(b).total_cmp(&probability(a)));
        positions.truncate(MAX_TRIED);
        positions
    }

    /// Returns the attempt at a position, together with the earlier attempts that have failed.
    fn failures_up_to(&self, last: usize) -> AttemptSet {
        let mut failed = AttemptSet::default();
        for (position, attempt) in self.attempts[..last].iter().enumerate() {
            if attempt.has_failed {
                failed.insert(position);
            }
        }
        failed.insert(last);
        failed
    }
}

impl Observer for AttemptLog {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        self.attempts.extend(trial.clock.attempts.since(self.attempts.len()));
    }
}

fn longest_outage(record: &TrialRecord) -> f64 {
    record.user_outages().flatten().map(|(from, to)| to - from).fold(0.0, f64::max)
}

fn kind_of(action: Action) -> AttemptedAction {
    match action {
        Action::Promotion(_) => AttemptedAction::Promotion,
        Action::ColdStart(_) => AttemptedAction::ColdStart,
        Action::Step(..) => AttemptedAction::Step,
        Action::Restore(_) => AttemptedAction::Restore,
    }
}
