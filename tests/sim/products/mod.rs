//! Product profiles and failover rules, checked against the vendors' documentation in trials with mean times.

mod profiles;
mod questions;
mod rules;
mod stale;
mod synchronous_standby;
mod vendor_defaults;

use crate::support::{NEVER, baseline};
use hadr_record::TrialRecord;
use hadr_sim::engine::RandomSource;
use hadr_sim::system::System;
use hadr_sim::{Injection, Trial, TrialSetup};
use hadr_study::failures::incident;
use std::collections::BTreeMap;

/// One trial of each incident, by name.
fn incidents(text: &str, random_source: RandomSource) -> BTreeMap<String, TrialRecord> {
    let scenario = baseline(text).scenario;
    let system = System::new(&scenario);
    let mut trial = Trial::new(&system);
    let trials = incident::cases(&scenario, &system).into_iter().map(|case| {
        // A stated duration rules out the replacement that a profile implies, whose time these tests check.
        let mut script = case.script;
        script.retain(|(_, injection)| !matches!(injection, Injection::HoldDown(_)));
        let options = TrialSetup {
            random_source,
            start: 0.0,
            has_random_failures: false,
            script: &script,
            has_timeline: true,
            stop: &NEVER,
        };
        let mut record = TrialRecord::new(&system, &[]);
        assert!(
            trial.run_from_start(&options, 86_400.0, &mut record).is_ok(),
            "`{}` does not stabilize:\n{text}",
            case.disruption.name
        );
        (case.disruption.name, record.finish(&mut trial))
    });
    trials.collect()
}

/// The longest interruption of the first user group, in seconds.
fn longest(record: &TrialRecord) -> f64 {
    record.user_groups[0].interruptions(0.0, false).iter().map(|(from, to)| to - from).fold(0.0, f64::max)
}
