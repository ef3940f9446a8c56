//! A stated value counts, or withholds the pass that it could reverse.

use crate::support::{MustReplace, RunOptions, assert_says, read, run, run_failures};
use hadr::Report;
use hadr::results::Held;

const BETA: &str = "
hadr: 1
places: {east: {failures: {}}, west: {failures: {}}}
services:
  web: {in_each: [east, west], failures: {crash: {mtbf: 1000 h, mttr: 10 h, beta: 20%}}}
users: {staff: {count: 100, enter: web@east, fallback: web@west}}
objectives: {uptime: {availability: 99.95%}}
";

const ASSUMED_BETA: &str = "
hadr: 1
assume: {server: {beta: 20%}}
services:
  web: {instances: 3, mtbf: 1000 h, mttr: 10 h}
users: {staff: {count: 100, enter: web}}
objectives: {uptime: {availability: 99.95%}}
";

const FAILS_TO_START: &str = "
hadr: 1
services:
  db: {instances: 2, mttr: 8 h, start: 1 min, fails_to_start: 30%, failover: {quorum: 1}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 5 min}}
";

const SPARES: &str = "
hadr: 1
services:
  app: {mttr: {uniform: [1 h, 1 h]}}
spares: {board: {count: 0, turnaround: 3 days}}
users: {staff: {count: 100, enter: app}}
objectives: {back: {rto: 2 h}}
";

const SIGN_IN: &str = "
hadr: 1
services:
  web: {instances: 3, capacity_each: 1000 users}
  login: {instances: 2, capacity_each: 10 users}
users: {staff: {count: 1000, enter: web, needs: {login: {only: sign_in}}}}
objectives: {room: {utilization: 80%}}
";

const PER_USERS: &str = "
hadr: 1
places: [prod, dr]
services:
  app: {in_each: [prod, dr], instances: 2}
users: {staff: {count: 20000, enter: app@prod, fallback: app@dr, via: dns}}
runbooks:
  move:
    when: {lost: app@prod}
    by: on-call
    steps: [{redirect: staff, duration: {base: 1 min, per_1000_users: 3 min}}]
objectives: {back: {rto: 30 min, after: site}}
";

const REPLICATION: &str = "
hadr: 1
places: [east, west]
services:
  web: {in_each: [east, west], instances: 2, needs: db}
  db: {in_each: [east, west], backups: {nightly: {every: 1 day}}}
users: {staff: {count: 100, enter: web@east, fallback: web@west}}
objectives: {back: {rto: 10 min, after: site}, data: {rpo: 0 s, after: site, accepts: untested_backups}}
";

const SCHEDULER_START: &str = "
hadr: 1
services:
  esx: {instances: 2, reschedule: {like: vmware-ha, noticed_after: 30 s, start: 120 s}}
  db: {runs_on: esx, start: 60 s}
  web: {runs_on: esx, instances: 2, needs: db}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 3 min}}
";

const FLUSH: &str = "
hadr: 1
places: {main: {mtbf: 1 year, mttr: 1 h}}
services:
  db: {instances: 3, failures: {}, failover: {replication: synchronous, flush_every: 1 h}}
users: {app: {count: 100, enter: db}}
objectives: {losses: {write_loss: {at_most: once in 10 years, beyond: 1 min}}}
";

fn after_failures(text: &str, settings: &[&str]) -> Report {
    run_failures(read(text, settings).designs.remove(0), &RunOptions::default())
}

fn with_year(text: &str, settings: &[&str]) -> Report {
    run(&read(text, settings).designs[0], &RunOptions::default())
}

fn warnings(text: &str, settings: &[&str]) -> String {
    read(text, settings).warnings.render(false)
}

/// The keys of the ignored values that any objective asks about, once for each objective.
fn ignored_keys(report: &Report) -> Vec<&str> {
    let conditions = report.objectives.iter().flat_map(|verdict| verdict.conditions.as_deref().unwrap_or_default());
    let ignored = conditions.filter(|condition| condition.kind == "ignored");
    ignored.map(|condition| condition.key.as_str()).collect()
}

/// Every objective is inconclusive because of this key.
#[track_caller]
fn assert_withheld(report: &Report, key: &str) {
    for verdict in &report.objectives {
        assert_eq!(verdict.verdict, Held::Undecided, "{}", verdict.name);
    }
    assert_eq!(ignored_keys(report), vec![key; report.objectives.len()]);
}

#[test]
fn a_beta_of_separate_services_withholds_only_an_availability() {
    assert_withheld(&with_year(BETA, &[]), "services.web.failures.crash.beta");
    let rto = BETA.replace("availability: 99.95%", "rto: 1 h");
    assert!(ignored_keys(&after_failures(&rto, &[])).is_empty());
}

#[test]
fn an_assumed_beta_applies_to_a_service_with_its_own_times() {
    assert_eq!(warnings(ASSUMED_BETA, &[]), "");
    assert_eq!(with_year(ASSUMED_BETA, &[]).objectives[0].verdict, Held::Missed);
}

#[test]
fn an_assumed_beta_beside_named_failures_withholds_an_availability() {
    let named = ASSUMED_BETA.replace("mtbf: 1000 h, mttr: 10 h", "failures: {crash: {mtbf: 1000 h, mttr: 10 h}}");
    assert_withheld(&with_year(&named, &[]), "assume.server.beta");
}

#[test]
fn a_start_that_cannot_fail_withholds_an_rto() {
    assert_withheld(&after_failures(FAILS_TO_START, &[]), "services.db.fails_to_start");
}

#[test]
fn an_unused_part_withholds_an_rto_that_would_wait_for_it() {
    assert_withheld(&after_failures(SPARES, &[]), "spares.board");
    for setting in ["spares.board.count=1", "services.app.instances=2"] {
        assert_eq!(after_failures(SPARES, &[setting]).objectives[0].verdict, Held::Met, "{setting}");
    }
}

#[test]
fn the_capacity_of_a_sign_in_dependency_withholds_a_utilization() {
    assert_withheld(&after_failures(SIGN_IN, &[]), "services.login.capacity_each");
}

#[test]
fn a_redirect_takes_its_time_for_each_user() {
    assert_eq!(warnings(PER_USERS, &[]), "");
    let report = after_failures(PER_USERS, &[]);
    // 17 min, and 20 times 3 min.
    assert_eq!((report.objectives[0].verdict, report.objectives[0].value.round()), (Held::Missed, 77.0 * 60.0));
}

#[test]
fn a_time_per_user_in_a_step_that_moves_none_withholds_an_rto() {
    let text = PER_USERS.replace("{redirect: staff,", "{title: Check,").replace("}}]", "}}, {redirect: staff}]");
    assert_withheld(&after_failures(&text, &[]), "runbooks.move.steps.1.duration.per_1000_users");
}

#[test]
fn assumed_replication_withholds_an_rto_and_an_rpo() {
    assert_withheld(&after_failures(REPLICATION, &[]), "users.staff.fallback");
    let stateless = REPLICATION.replace("backups: {nightly: {every: 1 day}}", "stateful: false");
    assert!(ignored_keys(&after_failures(&stateless, &[])).is_empty());
}

#[test]
fn a_start_that_replaces_that_of_the_scheduler_gets_a_warning() {
    assert_says(&warnings(SCHEDULER_START, &[]), &["the `start` of `db` replaces that of its scheduler"]);
    assert_withheld(&after_failures(SCHEDULER_START, &[]), "services.esx.reschedule.start");
    let accepted = "objectives.back.rto={at_most: 3 min, accepts: overlapping_starts}";
    assert_eq!(warnings(SCHEDULER_START, &[accepted]), "");
}

/// The site fails once a year, and each outage loses an hour of writes. 100,000 years have a standard error of 0.3%.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_annual_estimate_counts_unflushed_writes() {
    let assert_annual = |settings: &[&str]| {
        let report = with_year(FLUSH, &[settings, &["study.year={trials: 10000, horizon: 10 years}"]].concat());
        let verdict = &report.objectives[0];
        assert!(verdict.verdict == Held::Missed && (verdict.value - 1.0).abs() < 0.012, "{verdict:?}");
        let risk = report.data_risks.iter().find(|risk| risk.per_year > 0.0).expect("a risk");
        assert_eq!(risk.causes[0].because, "the site");
    };
    assert_annual(&[]);
    let total = "objectives.all={total_loss: once in 10 years}";
    assert_annual(&["services.db.failover.flush_every=never", "objectives.losses=null", total]);
    // A pass also needs to know that the site is never destroyed.
    let intact = FLUSH
        .must_replace("{mtbf: 1 year, mttr: 1 h}", "{failures: {outage: {mtbf: 1 year, mttr: 1 h, destroys: false}}}");
    assert_eq!(with_year(&intact, &["services.db.failover.flush_every=1 s"]).objectives[0].verdict, Held::Met);
}
