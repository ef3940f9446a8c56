//! Scenarios whose worst time or delay is not that of their mean durations. The verdicts follow from arithmetic.

use super::cases::with_random_trials;
use super::week::HOUR;
use crate::support::{MustReplace, model};
use hadr::Study;
use hadr::results::Capacity;
use hadr::results::Held::{self, Met, Missed};

/// The verdict of the scenario with each of `limits` in place of `LIMIT`.
pub fn verdicts<const N: usize>(scenario: &str, limits: [&str; N]) -> [Held; N] {
    limits.map(|limit| with_random_trials(&scenario.must_replace("LIMIT", limit)).verdict)
}

pub fn capacity(scenario: &str, limit: &str) -> Capacity {
    let model = model(&scenario.must_replace("LIMIT", limit));
    Study::new(&model).threads(1).capacity(0.01, 1).expect("a report").capacity.expect("a plan")
}

/// A repair that ends at 09:00 is followed by 2 h of sign-ins, so the 95th percentile is 8.6 h + 2 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_long_repair_can_end_in_a_peak() {
    let scenario = "
        hadr: 1
        services: {app: {sign_in_rate_each: 1 users/s, mttr: {uniform: [1 h, 9 h]}}}
        users: {staff: {count: 7200, enter: app, demand: {base: 5%, periods: [Wed 09:00-13:00]}}}
        objectives: {back: {rto: LIMIT}}";
    assert_eq!(verdicts(scenario, ["9.5 h", "10.2 h", "11.1 h"]), [Missed, Missed, Met]);
    let value = with_random_trials(&scenario.must_replace("LIMIT", "12 h")).value;
    assert!((value / HOUR - 10.6).abs() < 0.3, "{value}");
    let today = capacity(scenario, "12 h").objectives["back"].value;
    assert!((today / HOUR - 10.6).abs() < 0.3, "{today}");
}

/// The same with a decision of 1 to 9 h in place of the repair.
#[test]
fn a_slow_operator_can_fail_over_in_a_peak() {
    let scenario = "
        hadr: 1
        services:
          app: {instances: 2, sign_in_rate_each: 1 users/s, mttr: {uniform: [2 days, 2 days]}, failover: {decided_by: admin}}
        people: {admin: {notice: 0 s, decide: {uniform: [1 h, 9 h]}}}
        users: {staff: {count: 7200, enter: app, demand: {base: 5%, periods: [Wed 09:00-11:00]}}}
        objectives: {back: {rto: {at_most: LIMIT, after: primary}}}";
    assert_eq!(verdicts(scenario, ["9.5 h", "11.2 h"]), [Missed, Met]);
}

/// Three turns of 20 to 120 min take over 4 h in 28% of the rounds, and over 5.5 h in 0.45%.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_long_round_can_run_into_a_peak() {
    let scenario = "
        hadr: 1
        services: {web: {instances: 3, capacity_each: 1000 users, mttr: {uniform: [1 min, 1 min]}}}
        users: {staff: {count: 1000, enter: web, demand: {base: 20%, periods: [09:00-17:00]}}}
        maintenance: {patching: {of: web, every: 1 month, at: Tue 05:00, duration: {uniform: [20 min, 120 min]}}}
        objectives: {room: {utilization: {at_most: LIMIT, during: maintenance}}}";
    assert_eq!(verdicts(scenario, ["80%"]), [Missed]);
    // A failure at 09:00 gives 50% after the round too, but is then not covered.
    assert_eq!(verdicts(&scenario.must_replace("05:00", "03:30"), ["40%"]), [Met]);

    let plan = capacity(scenario, "80%");
    let margin = plan.pools[0].headroom.as_ref().and_then(|headroom| headroom.margin).expect("a margin");
    assert!((margin + 0.2).abs() < 0.01, "{margin}");
    assert!(plan.settings.contains(&("services.web.instances".into(), "4".into())), "{:?}", plan.settings);
}

/// The link is still down after 7 h in a quarter of the trials, and never after 9 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_second_failure_can_extend_a_long_outage() {
    let scenario = "
        hadr: 1
        places: {north: {failures: {}}, south: {failures: {}}}
        links: {wan: {between: [north, south], mtbf: 1 year, mttr: {uniform: [1 h, 9 h]}}}
        services: {web: {in: north, needs: db, failures: {}}, db: {in: south, mttr: {uniform: [4 h, 4 h]}}}
        users: {staff: {count: 100, enter: web}}
        objectives: {back: {rto: {at_most: LIMIT, after: link, then: instance}}}";
    assert_eq!(verdicts(scenario, ["11 h", "12.2 h", "13.1 h"]), [Missed, Missed, Met]);
}

/// The copy falls behind by over 8 h in 20% of the link's failures, and by over 25 h in 0.7%.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_copy_falls_behind_for_as_long_as_its_link_is_down() {
    let scenario = "
        hadr: 1
        places: {north: {failures: {}}, south: {failures: {}}}
        links: {wan: {between: [north, south], mtbf: 1 year, mttr: 5 h}}
        services:
          db:
            in: north
            failover: {}
            copies: {far: {in: south, lag: 5 s}}
            failures: {disk: {mtbf: 5 years, mttr: 1 h, destroys: true}}
        users: {staff: {count: 100, enter: db}}
        objectives: {kept: {rpo: {at_most: LIMIT, after: link, failures: 2}}}";
    assert_eq!(verdicts(scenario, ["8 h", "25 h"]), [Missed, Met]);
}

/// 10.5% of the rounds last until 09:00. That an early failure with a long repair does so too must not hide it.
#[test]
fn a_slower_repair_does_not_rescue_a_long_round() {
    let scenario = "
        hadr: 1
        services: {east: {failures: {}}, west: {instances: 2, capacity_each: 1000 users, mttr: REPAIR}}
        users:
          staff: {count: 1000, enter: east, fallback: west, via: load_balancer, demand: {base: 20%, periods: [09:00-17:00]}}
        maintenance: {patching: {of: east, every: 1 month, at: Tue 04:30, duration: {exponential: 2 h}}}
        objectives: {room: {utilization: {at_most: LIMIT, during: maintenance}}}";
    for repair in ["80 min", "100 min", "130 min"] {
        assert_eq!(verdicts(&scenario.must_replace("REPAIR", repair), ["80%"]), [Missed], "{repair}");
    }
}

/// From Fri 12:00, 42.5% of the restores wait for Monday, and 7% of all trials take over 70 h. From 10:00, 4.5% do.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_likeliest_violation_need_not_be_the_longest() {
    let scenario = "
        hadr: 1
        services:
          db:
            failures: {}
            backups: {nightly: {every: 1 day}}
            restore:
              noticed_after: {uniform: [0 s, 10 h]}
              duration: {lognormal: {median: 2 h, p95: 24 h}}
              decided_by: dba
            corruptions: {bad: {mtbf: 10 years}}
        people: {dba: {hours: Mon-Fri 08:00-18:00}}
        users: {staff: {count: 900, enter: db}}
        objectives: {back: {rto: LIMIT, after: data, hours: Mon-Fri 08:00-12:00}}";
    assert_eq!(verdicts(scenario, ["70 h", "85 h"]), [Missed, Met]);
}

/// Each wait has the 95th percentile 8.6 h. If it ends as the peak begins, 2 h of sign-ins follow.
#[test]
fn sign_ins_can_begin_in_a_peak_after_any_wait() {
    let scenario = "
        hadr: 1
        services: {app: {sign_in_rate_each: 1 users/s, WAIT}}
        users: {staff: {count: 7200, enter: app, demand: {base: 5%, periods: [Fri 06:00-10:00]}}}
        objectives: {back: {rto: LIMIT}}";
    let cluster = "instances: 2, mttr: {uniform: [30 h, 30 h]}";
    for wait in [
        "mttr: {uniform: [1 h, 1 h]}, start: 7.6 h",
        "mttr: {uniform: [1 h, 1 h]}, start: {uniform: [0 s, 8 h]}",
        &format!("{cluster}, failover: {{voters: managed, promotion: 8.6 h}}"),
        &format!("{cluster}, failover: {{voters: managed, detect: {{noticed_after: {{uniform: [1 h, 9 h]}}}}}}"),
    ] {
        assert_eq!(verdicts(&scenario.must_replace("WAIT", wait), ["9.8 h", "11.1 h"]), [Missed, Met], "{wait}");
    }
}

/// The same for a health check. One that runs every 9 h has the 95th percentile 8.55 h.
#[test]
fn a_slow_health_check_can_move_users_in_a_peak() {
    let scenario = "
        hadr: 1
        services: {app: {mttr: {uniform: [30 h, 30 h]}}, spare: {sign_in_rate_each: 1 users/s}}
        users:
          staff:
            count: 7200
            enter: app
            fallback: spare
            via: {load_balancer: {health_check: CHECK}}
            demand: {base: 5%, periods: [Fri 06:00-10:00]}
        objectives: {back: {rto: LIMIT}}";
    for check in ["{noticed_after: {uniform: [1 h, 9 h]}}", "{interval: 9 h, unhealthy_threshold: 1}"] {
        assert_eq!(verdicts(&scenario.must_replace("CHECK", check), ["9.8 h", "11.1 h"]), [Missed, Met], "{check}");
    }
}
