//! Gives each verdict its reason, by repeating the trial that decides it.

mod deciding;
mod keys;
mod recovery;

pub(super) use keys::locate_keys;
pub(super) use recovery::bottlenecks;

use crate::record::{Key, Outcome};
use crate::results::{Held, ReportBuilder};
use crate::study::trial::failure_study::FailureStudy;
use deciding::DecidingTrial;

/// Adds the reasons of the objectives that are judged for each failure. `outcomes` are those of `study.cases`.
pub(super) fn add(study: &FailureStudy, outcomes: &[Outcome], asked_trial: Option<u32>, report: &mut ReportBuilder) {
    for (number, goal) in (0..).zip(study.context.goals) {
        let verdict = &report.objectives[number as usize];
        if verdict.verdict == Held::Untested || study.context.is_stopped() {
            continue;
        }
        let trial = DecidingTrial::new(study, outcomes, (goal, Key::objective(number)), verdict, asked_trial);
        let reason = if goal.limits_recovery() { recovery::reason(study, goal, trial.as_ref()) } else { None };
        if let Some(reason) = reason {
            report.set_reason(number as usize, reason);
        }
    }
}
