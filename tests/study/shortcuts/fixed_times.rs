//! A list whose times are fixed gets no random trials, and no verdict or value changes.

use super::sample::{check, is_within};
use super::studies::run;
use crate::import::arithmetic::imported_list;
use crate::support::{baseline, read, sample_size};
use hadr::results::Held;
use hadr_sim::system::shortcuts::{Shortcut, Shortcuts};

const LIST: &str = "
hadr: 1
places: [north, south]
people: {team: {notice: 90 min, decide: 0 s}}
services:
  mail: {in: [north, south], failover: {decided_by: team, promotion: 30 min, replication: {asynchronous: {lag: 5 min}}}}
objectives:
  back: {rto: {at_most: 4 h, after: disaster north, of: mail}}
  kept: {rpo: {at_most: 10 min, after: disaster north, of: mail}}
";

/// Each of these means keeps its limit. An exponential time exceeds twice its mean in 13.5% of the trials.
#[test]
fn a_list_with_any_random_time_gets_random_trials() {
    for (setting, missed) in [
        ("people.team.notice=90 min", None),
        ("people.team.notice={exponential: 105 min}", Some("back")),
        ("services.mail.failover.promotion={duration: 30 min, success: 90%, else: 5 h}", Some("back")),
        ("services.mail.failover.replication.asynchronous.lag={exponential: 5 min}", Some("kept")),
    ] {
        let shortcuts = Shortcuts::without(&[]);
        let report = run(&read(LIST, &[setting]).designs.remove(0), 1, 1, &shortcuts);
        let found = report.objectives.iter().find(|verdict| verdict.verdict == Held::Missed);
        assert_eq!(found.map(|verdict| verdict.name.as_str()), missed, "{setting}");
        assert_eq!(shortcuts.has_taken(Shortcut::FixedTimes), missed.is_none(), "{setting}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn random_trials_give_the_same_verdicts_and_values_sampled() {
    check(sample_size(4, 60), &[Shortcut::FixedTimes], imported_list, |seed, text| {
        let design = baseline(text);
        let all = Shortcuts::without(&[]);
        let [short, full] =
            [&all, &Shortcuts::without(&[Shortcut::FixedTimes])].map(|shortcuts| run(&design, seed, 1, shortcuts));
        for (short, full) in short.objectives.iter().zip(&full.objectives) {
            assert!(short.verdict == full.verdict && is_within(1e-6, short.value, full.value), "{short:?}, {full:?}");
            assert_eq!(short.services, full.services, "{}", full.name);
        }
        all
    });
}

/// It takes 28 s with mean, short and long durations, but up to 33 s with the phase of the lease.
const LEASE: &str = "
hadr: 1
places: [lost, near, far]
services:
  db: {instances: {lost: 1, near: 3, far: 1}, failover: {like: patroni, voters: managed, replication: synchronous}}
objectives: {back: {rto: {at_most: 29 s, after: disaster lost, of: db}}}
";
/// The member in `far` wins one election in four, but none with mean, short or long durations.
const ELECTION: &str = "
hadr: 1
places: [near, far]
services:
  db: {instances: {near: 4, far: 1}, failover: {like: mongodb, promotion: {duration: 1 s, cross_site: 20 min}}}
objectives: {back: {rto: {at_most: 5 min, after: [disaster far, primary], of: db}}}
";

#[test]
fn a_list_whose_failover_depends_on_a_phase_or_an_election_gets_random_trials() {
    for text in [LEASE, ELECTION] {
        let design = baseline(text);
        assert!(design.scenario.is_list());
        assert_eq!(run(&design, 1, 1, Shortcuts::ALL).objectives[0].verdict, Held::Missed, "{text}");
    }
}
