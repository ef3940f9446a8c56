//! The sample with mean repair times is spared where it can show nothing new, and no verdict changes.

use super::sample::check;
use super::studies::{run, without_year};
use crate::support::{Random, sample_size};
use hadr::results::{Held, Verdict};
use hadr_sim::system::shortcuts::{Shortcut, Shortcuts};

fn database(mttr: &str, failover: &str, rto: &str) -> String {
    format!(
        "hadr: 1
services: {{db: {{instances: 2, mttr: {mttr}, failover: {{witness: managed, {failover}}}}}}}
users: {{staff: {{count: 100, enter: db}}}}
objectives: {{back: {{rto: {rto}, after: primary}}}}
"
    )
}

fn verdict(text: &str, seed: u64, shortcuts: &Shortcuts) -> Verdict {
    run(&without_year(text), seed, 1, shortcuts).objectives.remove(0)
}

#[test]
fn a_failover_that_ends_long_before_the_repair_needs_one_sample() {
    let shortcuts = Shortcuts::without(&[]);
    let found = verdict(&database("8 h", "promotion: {uniform: [1 min, 2 min]}", "5 min"), 1, &shortcuts);
    assert_eq!(found.verdict, Held::Met);
    assert!(shortcuts.has_taken(Shortcut::LateRepairs));
}

/// 8% of the starts fail, and users then wait for a repair. With random repair times, under 8% × exp(-100 / 120) = 3.5% of
/// the trials exceed the limit.
#[test]
fn a_short_repair_hides_no_failed_start() {
    let text = database("2 h, start: 1 s, fails_to_start: 8%", "standby: cold", "100 min");
    let report = run(&without_year(&text), 1, 1, Shortcuts::ALL);
    let found = &report.objectives[0];
    assert_eq!((found.verdict, found.when.as_deref()), (Held::Missed, Some("leader db/1 with mean repair time")));
    let text = hadr::view::full(&report, false);
    assert!(!text.contains("Repair times vary"), "{text}");
}

/// exp(-60 / 24) = 8.2% of the detections exceed the limit, but 1 - exp(-60 / 70) = 58% of the repairs come before it.
#[test]
fn a_short_repair_hides_no_slow_detection() {
    let text = database("70 min", "detect: {noticed_after: {exponential: 24 min}}", "1 h");
    assert_eq!(verdict(&text, 1, Shortcuts::ALL).verdict, Held::Missed);
}

/// A failover with a tail, and often a failback, whose repair can be too short for either to show.
fn with_tails(seed: u64) -> String {
    let mut random = Random::new(seed);
    let mttr = random.pick(&["40 min", "2 h", "8 h", "2 days", "{lognormal: {median: 1 h, mean: 6 h}}"]);
    let detection = random.pick(&["20 s", "20 s", "{exponential: 4 min}", "{lognormal: {median: 1 min, p95: 25 min}}"]);
    let duration = random.pick(&["10 s", "{exponential: 2 min}", "{exponential: 7 min}"]);
    let attempt = random.pick(&[
        "",
        "",
        ", success: 98%, else: 2 days",
        ", success: 93%, else: 2 days",
        ", success: 96%, else: 25 min",
    ]);
    let failback = random.pick(&["never", "immediate"]);
    let failover = format!(
        "detect: {{noticed_after: {detection}}}, promotion: {{duration: {duration}{attempt}}}, failback: {failback}"
    );
    database(mttr, &failover, random.pick(&["20 min", "35 min", "90 min"]))
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn both_samples_give_the_same_verdict_sampled() {
    check(sample_size(20, 400), &[Shortcut::LateRepairs], with_tails, |seed, text| {
        let all = Shortcuts::without(&[]);
        let short = verdict(text, seed, &all);
        let full = verdict(text, seed, &Shortcuts::without(&[Shortcut::LateRepairs]));
        assert_eq!(short.verdict, full.verdict, "after {:?}", full.when);
        all
    });
}
