//! Clients without a health check wait for one failed server after another.

use crate::support::{Tolerance, assert_near, assert_says, figure, read, run_mean_times, total_downtime};
use hadr::results::{Metric, Report};
use hadr::view;

const SERVERS: &str = "
hadr: 1
assume: {client: {timeout: 20 s}}
services:
  a: {health_check: none}
  b: {health_check: none}
  c: {health_check: none}
  d: {health_check: none}
";

/// The same four servers in a fixed order, as entry points and as members.
const ORDERED: [&str; 2] = [
    "users: {staff: {count: 1200, enter: a, fallback: [b, c, d], via: client}}",
    "  all: {members: [a, b, c, d]}\nusers: {staff: {count: 1200, enter: all}}",
];

/// The same four servers in random order.
const WEIGHTED: [&str; 2] = [
    "users: {staff: {count: 1200, split: {a: 1, b: 1, c: 1, d: 1}, via: client}}",
    "  all: {split: {a: 1, b: 1, c: 1, d: 1}}\nusers: {staff: {count: 1200, enter: all}}",
];

const POOL: &str = "
hadr: 1
assume: {client: {timeout: 20 s}}
services: {mail: {instances: 4, health_check: none}}
users: {staff: {count: 1200, enter: mail}}";

const BACKOFF: &str = "assume.client.retry={uniform: [2 s, 10 s]}";

fn run(design: &str, incident: &str, settings: &[&str]) -> Report {
    run_mean_times(read(&format!("{design}\nincidents: {{it: {incident}}}"), settings).designs.remove(0))
}

/// Asserts the recovery time, and the downtime of all users together, in seconds.
#[track_caller]
fn assert_waits(design: &str, incident: &str, settings: &[&str], [longest, total]: [f64; 2]) {
    let report = run(design, incident, settings);
    let recovery_time = figure(&report, "it", "staff", Metric::TimeToRecover);
    assert_near!(recovery_time, longest, Tolerance::Relative(1e-4), "{design}\n{incident}");
    assert_near!(total_downtime(&report, "it", "staff"), total, Tolerance::Relative(1e-4), "{design}\n{incident}");
}

#[test]
fn clients_try_a_list_in_order() {
    for users in ORDERED {
        let design = format!("{SERVERS}{users}");
        let all_wait = |incident, seconds: f64| assert_waits(&design, incident, &[], [seconds, 1200.0 * seconds]);
        all_wait("{crash: [a, b, c], for: 1 h}", 60.0);
        // Nobody gets as far as the third server.
        all_wait("{crash: [a, c], for: 1 h}", 20.0);
        // Nobody has used the second server since it failed.
        all_wait("[{crash: b, for: 2 h}, {at: 1 h, crash: a, for: 10 min}]", 40.0);
        all_wait("[{crash: [a, c], for: 1 h}, {kill: b, for: 1 h}]", 40.0);
        // The third server is back before its turn.
        all_wait("[{crash: [a, b], for: 1 h}, {crash: c, for: 30 s}]", 40.0);
    }
}

#[test]
fn each_attempt_has_its_own_backoff() {
    let design = format!("{SERVERS}{}", ORDERED[0]);
    assert_waits(&design, "{crash: [a, b], for: 1 h}", &[BACKOFF], [2.0 * 30.0, 1200.0 * 2.0 * 26.0]);
    // Of the 600 affected users, a third need a second attempt.
    assert_waits(POOL, "{crash: [mail/1, mail/2], for: 1 h}", &[BACKOFF], [2.0 * 30.0, (600.0 + 200.0) * 26.0]);
}

/// The working server is equally likely to be a client's first, second, third or fourth.
#[test]
fn in_random_order_a_quarter_wait_for_all_three_failed_servers() {
    let waits = [60.0, 300.0 * (20.0 + 40.0 + 60.0)];
    assert_waits(POOL, "{crash: [mail/1, mail/2, mail/3], for: 1 h}", &[], waits);
    for users in WEIGHTED {
        assert_waits(&format!("{SERVERS}{users}"), "{crash: [a, b, c], for: 1 h}", &[], waits);
    }
}

#[test]
fn a_balancer_checks_all_servers_at_once() {
    let balancer = "users.staff.via={load_balancer: {health_check: {noticed_after: 20 s}}}";
    let design = format!("{SERVERS}users: {{staff: {{count: 1200, enter: a, fallback: [b, c, d]}}}}");
    assert_waits(&design, "{crash: [a, b, c], for: 1 h}", &[balancer], [20.0, 1200.0 * 20.0]);
}

#[test]
fn the_critical_path_counts_the_timeouts() {
    let path = |design: &str, incident| {
        view::json(&run(design, incident, &["objectives={back: {rto: {at_most: 1 s, after: incident it}}}"]))
    };
    let entries = path(&format!("{SERVERS}{}", ORDERED[0]), "{crash: [a, b], for: 1 h}");
    assert_says(&entries, &["clients give up their entry, 2 times"]);
    assert_says(&path(POOL, "{crash: [mail/1, mail/2, mail/3], for: 1 h}"), &["clients of mail time out, 3 times"]);
}
