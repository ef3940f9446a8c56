//! The table of failures says what a failed attempt costs, which its figures with mean times do not show.

use crate::support::{MustReplace, assert_omits, assert_says, run_with};
use hadr::results::{AttemptedAction, FailedAttempt};
use hadr::view;

/// The failover takes 17 s + 30 s, and 17 s + 4 h in one case of five.
const UNRELIABLE: &str = "
hadr: 1
services:
  db:
    instances: 2
    mttr: {uniform: [1 day, 1 day]}
    failover: {witness: managed, detect: {noticed_after: 17 s}, promotion: {duration: 30 s, success: 80%, else: 4 h}}
users: {clerks: {count: 40, enter: db}}
";

#[test]
fn a_row_says_how_often_its_promotion_fails_and_what_that_costs() {
    let report = run_with(UNRELIABLE, &[]);
    let attempts = Vec::from_iter(report.occurrences.values().filter_map(|occurrence| occurrence.failed_attempt));
    let [FailedAttempt { action, probability, recovery_time }] = attempts[..] else { panic!("{attempts:?}") };
    assert_eq!(
        (action, (100.0 * probability).round(), recovery_time.round()),
        (AttemptedAction::Promotion, 20.0, 14_417.0)
    );
    assert_says(
        &view::answer(&report, false),
        &["47 s", "A promotion fails 20% of the time, and users are then down for 4 h.", "the likelier outcome"],
    );
}

#[test]
fn a_failed_attempt_that_costs_nothing_is_not_mentioned() {
    let report = run_with(&UNRELIABLE.must_replace("else: 4 h", "else: 30 s"), &[]);
    assert_omits(&view::answer(&report, false), &["A promotion fails", "the likelier outcome"]);
}
