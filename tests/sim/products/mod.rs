//! Product profiles and failover rules, checked against the vendors' documentation in trials with mean times.

mod profiles;
mod rules;
mod stale;
mod vendor_defaults;

use crate::support::{NEVER, baseline};
use hadr::results::TrialRecord;
use hadr::sim::engine::Chance;
use hadr::sim::system::System;
use hadr::sim::{Trial, TrialOptions};
use hadr::study::cases;
use std::collections::BTreeMap;

/// One trial of each incident, by name.
fn incidents(text: &str, chance: Chance) -> BTreeMap<String, TrialRecord> {
    let scenario = baseline(text).scenario;
    let system = System::new(&scenario);
    let mut trial = Trial::new(&system);
    let trials = cases::incidents(&scenario, &system).into_iter().map(|case| {
        let options =
            TrialOptions { chance, start: 0.0, failures: false, script: &case.script, story: true, stop: &NEVER };
        let mut record = TrialRecord::new(&system, &[]);
        assert!(trial.run(&options, 86_400.0, &mut record).is_ok(), "`{}` does not stabilize:\n{text}", case.loss.name);
        (case.loss.name, record.finish(&mut trial))
    });
    trials.collect()
}

/// The longest interruption of the first user group, in seconds.
fn longest(record: &TrialRecord) -> f64 {
    record.kinds[0].interruptions(0.0, false).iter().map(|(from, to)| to - from).fold(0.0, f64::max)
}
