//! A recovery time counts only what its failure causes, and an RTO without `after` also limits the outages that no
//! failure causes. The oracle is the same design with enough capacity, or arithmetic.

use crate::support::{MustReplace, assert_says, model, study_mean_times};
use hadr::results::{ALWAYS, Held, Metric, Verdict};
use hadr::{Report, Study, view};

const HOUR: f64 = 3600.0;

/// Each Monday, 1,500 users are refused until the autoscaler has caught up.
const RUSH: &str = "
    hadr: 1
    places: {campus: {failures: {}}}
    services:
      web: {instances: 2, capacity_each: 250 users, failures: {}, needs: db,
            overload: refuse, start: 20 s, autoscale: {max: 12, delay: 5 min}}
      db: {instances: 3, failover: patroni}
    users:
      students: {count: 2000, enter: web, demand: {base: 10%, periods: [Mon 09:00-12:00]}}
    objectives:
      back: {rto: {at_most: 1 min, after: [instance, incident]}}";

const AFTER: &str = "at_most: 1 min, after: [instance, incident]";

/// The primary takes 800 of 1,000 users, so 200 are refused for 8 h on every weekday. A failover takes 90 s.
const REFUSED_DAILY: &str = "
    hadr: 1
    services: {db: {instances: 2, capacity_each: 800 users, failover: rds-multi-az}}
    users: {clerks: {count: 1000, enter: db, demand: {base: 20%, periods: [Mon-Fri 09:00-17:00]}}}
    objectives: {back: {rto: 5 min}}";

/// The whole peak is refused.
fn without_autoscaler() -> String {
    RUSH.must_replace(", autoscale: {max: 12, delay: 5 min}", "")
}

fn report(scenario: &str) -> Report {
    study_mean_times(&model(scenario))
}

fn verdict(scenario: &str) -> Verdict {
    report(scenario).objectives.swap_remove(0)
}

#[track_caller]
fn assert_only_the_failover_counts(scenario: &str) {
    let failover = verdict(&RUSH.must_replace("250 users", "2500 users")).value;
    let report = report(scenario);
    let verdict = &report.objectives[0];
    assert!((verdict.value - failover).abs() < 1e-3 && verdict.verdict == Held::Met, "{failover}: {verdict:?}");
    assert!(verdict.note.as_ref().is_some_and(|note| note.contains("without any failure")), "{verdict:?}");
    assert_eq!(report.findings.iter().filter(|finding| finding.text.starts_with("without any failure")).count(), 1);
    for row in report.rows.iter().filter(|row| row.metric == Metric::TimeToRecover) {
        assert!(row.value < failover + 1e-3, "{row:?}");
    }
}

#[test]
fn a_daily_refusal_misses_an_rto_without_after() {
    let report = report(REFUSED_DAILY);
    let Verdict { verdict, value, when, .. } = &report.objectives[0];
    assert_eq!((*verdict, *value, when.as_deref()), (Held::Missed, 8.0 * HOUR, Some(ALWAYS)));
    assert_says(&view::answer(&report, false), &["8 h", "until demand falls"]);
}

#[test]
fn an_outage_without_a_failure_misses_only_an_rto_that_covers_it() {
    for (objective, held, seconds) in [
        ("5 min, after: instance", Held::Met, 90.0),
        ("9 h", Held::Met, 90.0),
        ("5 min, until: 75% of users", Held::Met, 90.0),
        ("5 min, hours: Sat-Sun 09:00-17:00", Held::Met, 90.0),
        ("5 min, hours: Mon-Fri 15:00-20:00", Held::Missed, 2.0 * HOUR),
    ] {
        let found = verdict(&REFUSED_DAILY.must_replace("rto: 5 min", &format!("rto: {objective}")));
        assert_eq!((found.verdict, found.value.round()), (held, seconds), "{objective}");
    }
}

/// The autoscaler takes 5 min, and its servers start in 20 s.
#[test]
fn the_lag_of_an_autoscaler_misses_an_rto_without_after() {
    let found = verdict(&RUSH.must_replace(AFTER, "at_most: 1 min"));
    assert!(found.verdict == Held::Missed && (320.0..360.0).contains(&found.value), "{found:?}");
    assert_eq!(found.reason.expect("a reason").value, found.value);
}

#[test]
fn a_failover_is_not_charged_for_a_lag_or_a_refused_peak() {
    assert_only_the_failover_counts(RUSH);
    assert_only_the_failover_counts(&without_autoscaler());
    assert_only_the_failover_counts(&without_autoscaler().must_replace("Mon 09:00-12:00", "Sun 22:00-02:00"));
    assert_only_the_failover_counts(
        &without_autoscaler().must_replace("1 min,", "1 min, level: full, until: 90% of users,"),
    );
}

#[test]
fn nor_is_a_feature_or_an_unrelated_incident() {
    let feature = format!("{RUSH}\n    features: {{grades: {{needs: db}}}}");
    assert_only_the_failover_counts(&feature.must_replace("1 min,", "1 min, of: grades,"));
    assert_only_the_failover_counts(&format!(
        "{RUSH}\n    incidents: {{early: [{{at: Mon 08:00, crash: db/1, for: 2 h}}]}}"
    ));
}

#[test]
fn a_random_trial_is_compared_with_the_same_random_lag() {
    let model = model(&RUSH.must_replace("delay: 5 min", "delay: {exponential: 5 min}"));
    let report = Study::new(&model).trials(1).without_annual_estimate().threads(1).run().expect("a report");
    assert_eq!(report.objectives[0].verdict, Held::Met, "{:?}", report.objectives);
}

/// One server takes the base load, but 250 more users are refused throughout the peak.
#[test]
fn a_failure_that_deepens_the_outage_is_charged() {
    let value = verdict(&without_autoscaler().must_replace("failures: {}, needs", "mttr: 5 h, needs")).value;
    assert!((3.0 * HOUR..3.0 * HOUR + 60.0).contains(&value), "{value}");
}

/// Twice the peak is 1,000 users more than 12 servers can take.
#[test]
fn a_scripted_step_of_demand_is_charged() {
    let scenario = format!("{RUSH}\n    incidents: {{exam: [{{at: Mon 08:30, demand: 200%, for: 90 min}}]}}");
    assert_eq!(verdict(&scenario).value, HOUR);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_outage_is_not_divided_by_a_time_in_which_nobody_is_served_anyway() {
    let crashes = without_autoscaler()
        .must_replace("refuse, start: 20 s", "crash, restart: 25 min")
        .must_replace("Mon 09", "Mon-Sun 09");
    let scenario = crashes.must_replace("instances: 3, failover: patroni", "mttr: 30 h");
    assert!(verdict(&scenario).value >= 30.0 * HOUR);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_design_that_never_recovers_without_a_failure_misses_its_rto() {
    let too_small = without_autoscaler().must_replace("250 users", "50 users");
    let crashes = without_autoscaler().must_replace("refuse, start: 20 s", "crash, restart: 25 min");
    for scenario in [
        too_small.must_replace(", demand: {base: 10%, periods: [Mon 09:00-12:00]}", ""),
        crashes.must_replace("250 users", "50 users"),
        crashes.must_replace("at_most: 1 min", "at_most: 1 min, hours: Mon 10:00-11:00"),
        too_small,
    ] {
        let Verdict { verdict, value, when, .. } = verdict(&scenario);
        assert_eq!((verdict, value, when.as_deref()), (Held::Missed, f64::INFINITY, Some(ALWAYS)), "{scenario}");
    }
}

/// In the peak, nobody is served anyway. At any other time, the second failure lasts until the first repair.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_peak_that_crashes_a_pool_hides_no_pair() {
    let crashes = without_autoscaler().must_replace("refuse, start: 20 s", "crash, restart: 25 min");
    let pair = crashes.must_replace("instances: 3, failover: patroni", "instances: 2, mttr: 20 min");
    let report = report(&pair.must_replace(AFTER, "at_most: 5 min, after: instance, failures: 2"));
    assert!((1200.0..1300.0).contains(&report.objectives[0].value), "{:?}", report.objectives);
    assert!(report.findings.iter().any(|finding| finding.text.starts_with("normal operation: web is in a crash loop")));
}

/// The workers take 100 of 200 jobs/s in the peak, so the backlog is full after 10 min.
#[test]
fn a_backlog_that_is_full_in_each_peak_is_not_charged() {
    let scenario = "
        hadr: 1
        services:
          worker: {capacity_each: 100 jobs/s, failures: {}}
          web: {instances: 2}
        users:
          jobs: {rate: 200 jobs/s, enter: worker, backlog: {limit: 60000 jobs}, demand: {base: 10%, periods: [Mon 09:00-12:00]}}
          staff: {count: 100, enter: web}
        objectives: {back: {rto: 1 min, after: instance}}";
    let verdict = verdict(scenario);
    assert!(
        verdict.verdict == Held::Met && verdict.note.as_ref().unwrap().contains("without any failure"),
        "{verdict:?}"
    );
}

#[test]
fn utilization_counts_the_whole_peak() {
    assert_eq!(
        verdict(&RUSH.must_replace(&format!("rto: {{{AFTER}}}"), "utilization: {at_most: 80%, after: primary}")).value,
        4.0
    );
}

/// The 12 failovers of a year take 5 min. The rushes take 52 × 5.4 min at ten times the demand.
#[test]
fn the_annual_estimate_blames_no_component() {
    let scenario = RUSH.must_replace("patroni", "patroni, mtbf: 1 month, mttr: 1 min");
    let model = model(&format!("{scenario}\n    study: {{year: {{trials: 2}}}}"));
    let report = Study::new(&model).trials(0).threads(1).run().expect("a report");
    let downtime = |cause: Option<&str>| {
        let mut rows = report.rows.iter().filter(|row| row.metric == Metric::Unavailability);
        rows.find(|row| row.because.as_deref() == cause).expect("a row").value
    };
    assert!(downtime(Some("no failed component")) > 0.98 * downtime(None));
}
