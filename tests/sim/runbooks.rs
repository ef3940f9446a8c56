//! How often a runbook runs when several services trigger it, and what is reported of its steps.

use crate::support::{assert_no_event, assert_says, read, run_mean_times};
use hadr::view;
use hadr_core::event::EventKind;

const PAIRS: &str = "
hadr: 1
places: [a, b, c]
services:
  pool: {in_each: [a, b, c]}
  cache: {in_each: [a, b, c]}
  store: {in: [a, c], failover: {decided_by: rescue}}
users: {staff: {count: 10, enter: pool@any, needs: [store, cache@any]}}
runbooks:
  rescue:
    when: {lost: [store, pool, cache]}
    steps: [{fail_over: store, unless: {up: store}, duration: 4 min}, {start: cache@c, duration: 10 min}]
incidents:
  one: {outage: a, for: 8 h}
  two: {outage: [a, b], for: 8 h}
";

fn lines(settings: &[&str], when: &str, word: &str) -> Vec<(f64, String)> {
    let report = run_mean_times(read(PAIRS, settings).designs.remove(0));
    let timeline = report.timelines.into_iter().find(|timeline| timeline.when == when).unwrap();
    timeline.moments.into_iter().filter(|(_, text)| text.contains(word)).collect()
}

#[test]
fn a_runbook_runs_once_for_each_place() {
    for order in ["[store, pool, cache]", "[pool, cache, store]"] {
        let setting = format!("runbooks.rescue.when.lost={order}");
        assert_eq!(lines(&[&setting], "one", "begins `rescue`").len(), 1, "{order}");
    }
    let both = lines(&["runbooks.rescue.when.lost=[pool, cache, store]"], "two", "begins `rescue`");
    assert_eq!(both, ["a", "b"].map(|place| (900.0, format!("on-call begins `rescue` for {place}"))));
}

#[test]
fn equal_events_are_not_partitions() {
    let orders = lines(&["runbooks.rescue.when.lost=[pool, store]"], "two", "fails over store");
    assert_eq!(orders, [(1140.0, "on-call fails over store, 2 times".into())]);
}

/// Users are served in site b meanwhile, so only the finding shows that the database never returns.
#[test]
fn an_aborted_failback_is_a_finding() {
    let text = "
        hadr: 1
        places: [a, b]
        services:
          db: {in: [a, b], failover: {decided_by: on-call, replication: asynchronous}}
        users: {staff: {count: 10, enter: db}}
        runbooks:
          home: {when: {back: db}, steps: [{fail_back: db}]}";
    let report = |settings: &[&str]| run_mean_times(read(text, settings).designs.remove(0));
    let completed = report(&[]);
    for failure in &completed.losses {
        assert_no_event(&completed, &failure.name, |entry| {
            matches!(entry.event.kind, EventKind::RunbookAborted { .. } | EventKind::FailbackAborted { .. })
        });
    }
    let aborted = view::full(&report(&["runbooks.home.steps=[{fail_back: db, success: 0%}]"]), false);
    assert_says(&aborted, &["`home` is aborted: step 1 fails"]);
}
