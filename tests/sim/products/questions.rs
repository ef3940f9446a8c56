//! Where a vendor documents a longer time than its profile models, a pass that needs the shorter one is open.

use crate::support::{MustReplace, run_with};
use hadr::results::Held;

/// Asserts that the only objective has one open question, about this key, and that its two answers pass and miss.
#[track_caller]
fn assert_asks(text: &str, key: &str, values: [&str; 2]) {
    let verdict = run_with(text, &[]).objectives.remove(0);
    assert_eq!(verdict.verdict, Held::Undecided);
    let [question] = &verdict.conditions.expect("conditions")[..] else { panic!("one question") };
    assert_eq!(question.key, key);
    assert_eq!(Vec::from_iter(question.answers.iter().map(|answer| &answer.value)), values);
    let answered = values.map(|value| run_with(text, &[&format!("{key}={value}")]).objectives[0].verdict);
    assert_eq!(answered, [Held::Met, Held::Missed]);
}

/// The Java client gives up on a silent broker after 30 s, and librdkafka after 60 s.
#[test]
fn kafka_asks_for_the_timeout_of_its_producers() {
    let text = "
hadr: 1
services: {bus: {instances: 3, failover: kafka}}
users: {producers: {count: 100, enter: bus}}
objectives: {back: {rto: 45 s}}";
    assert_asks(text, "services.bus.failover.promotion.duration", ["21 s", "51 s"]);
    assert_eq!(run_with(&text.must_replace("45 s", "61 s"), &[]).objectives[0].verdict, Held::Met);
}

/// Microsoft's target for a failback is 30 min.
#[test]
fn a_paired_pool_asks_for_the_time_of_its_failback() {
    let text = "
hadr: 1
places: [a, b]
services:
  pool: {members: [first, second], failover: {like: lync-pool-pairing, decided_by: move}}
  first: {in: a}
  second: {in: b}
runbooks: {move: {when: {lost: first}, steps: [{fail_over: pool, duration: 5 min}]}}
users: {staff: {count: 100, enter: pool}}
objectives: {back: {rto: 10 min, after: failback, level: full}}";
    assert_asks(text, "services.pool.failover.switchover", ["5 s", "30 min"]);
    assert_eq!(run_with(&text.must_replace("10 min", "30 min"), &[]).objectives[0].verdict, Held::Met);
}

/// The grace period is at least 1 h, and a real failover by Microsoft took about 8 h.
#[test]
fn a_failover_by_microsoft_offers_its_real_time() {
    let text = "
hadr: 1
places: {a: {mttr: 2 days}, b: {}}
services: {db: {in: [a, b], failover: {like: azure-sql-failover-group, automatic: anywhere}}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 2 h, after: site}}";
    assert_asks(text, "services.db.failover.detect", ["{noticed_after: 1 h}", "{noticed_after: 8 h}"]);
}
