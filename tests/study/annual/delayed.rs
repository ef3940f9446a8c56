//! Harm that begins long after its failure. The solved models have the cases that are estimated.

use super::solved::{model, run, totals};
use super::{assert_estimates, caveats};
use crate::support::MustReplace;
use hadr::results::{CaveatKind, Held, Metric, Report};

/// `web` is down for 1e-9 of the time by itself, and tolerates the loss of `store` for three days.
fn tolerant(store: &str, rest: &str) -> String {
    model("long-repair").must_replace("{failures: {crash: {mtbf: 1000 h, mttr: 5 h}}}", store) + rest
}

#[track_caller]
fn assert_unresolved(report: &Report, exact: f64) {
    let (_, high) = totals(report, Metric::Unavailability)[0].interval.unwrap();
    assert!(high > exact, "{high} is below {exact}");
    assert!(caveats(report).contains(&CaveatKind::UntriedCombinations), "{:?}", caveats(report));
    assert_eq!(report.objectives[0].verdict, Held::Undecided);
}

const OBJECTIVE: &str = "objectives: {up: {availability: 99.9999998%}}\n";

/// The mean excess over 72 h is (80 h - 72 h)³ / (3 × 80 h × 80 h) and (73 h - 72 h)² / (2 × 73 h).
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_end_of_a_bounded_repair_time_is_sampled() {
    for (mttr, excess) in [("triangular: [0 h, 0 h, 80 h]", 512.0 / 19_200.0), ("uniform: [0 h, 73 h]", 1.0 / 146.0)] {
        let text = tolerant(&format!("{{failures: {{crash: {{mtbf: 1000000 h, mttr: {{{mttr}}}}}}}}}"), "");
        assert_estimates(totals(&run(&text, 1, &[]), Metric::Unavailability)[0], 1e-9 + excess / 1e6);
    }
}

#[test]
fn plain_sampling_does_not_pass_what_it_has_not_seen() {
    let text = model("long-repair") + OBJECTIVE;
    assert_unresolved(&run(&text, 1, &["study.year.sampling=plain", "study.year.trials=20"]), 3.77e-9);
}

/// The spare part is always on order, and its delivery is exponential like the repair in `long-repair`.
#[test]
fn a_long_wait_that_is_not_forced_is_bounded() {
    let store = "{repair: {spares: disks}, failures: {crash: {mtbf: 1000 h, mttr: 1 s}}}";
    let spares = "spares: {disks: {count: 0, turnaround: {exponential: 5 h}}}\n";
    assert_unresolved(&run(&tolerant(store, &format!("{spares}{OBJECTIVE}")), 1, &["study.year.trials=20"]), 3.7e-9);
}

/// Both repairs after a common cause outlast 72 h with the rate 1 / 1,000 h × exp(-72 / 5), and then take 5 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn long_repairs_after_a_common_cause_are_bounded() {
    let store = "{instances: 2, failures: {crash: {mtbf: 1000 h, mttr: 10 h, beta: 99%}}}";
    assert_unresolved(&run(&tolerant(store, OBJECTIVE), 1, &["study.year.trials=20"]), 3.7e-9);
}
