//! Who promotes a standby, what the promotion waits for, and which times a copy takes over from the members.

use crate::support::Tolerance::Absolute;
use crate::support::{assert_near, assert_no_note, assert_says, figure, read, run_mean_times, try_read};
use hadr::results::{Held, Metric, Report};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;
/// The defaults for `on-call` to notice and decide, and for a promotion.
const ON_CALL: f64 = 15.0 * MINUTE;
const PROMOTION: f64 = 5.0;

const COPY: &str = "
hadr: 1
places: [prod, dr]
services:
  db: {in: prod, copies: dr, failover: {decided_by: dba, promotion: 30 min, replication: {asynchronous: {lag: 5 min}}}}
people: {dba: {notice: 30 min, decide: 1 h}}
users: {staff: {count: 900, enter: db}}
incidents: {it: {outage: prod, for: 2 days}}
objectives: {back: {rto: 1 h, after: incident}}
";

const CLUSTER: &str = "
hadr: 1
places: [prod, dr]
services:
  san: {in_each: [prod, dr]}
  esx: {in_each: [prod, dr], instances: 3, needs: san, reschedule: {like: vmware-ha, noticed_after: 18 s}}
  db: {runs_on: esx, in: prod, instances: 2, failover: {like: always-on, witness: managed}, copies: {dr: {lag: 30 s}}}
people: {dba: {notice: 15 min, decide: 45 min}}
users: {staff: {count: 900, enter: db}}
incidents: {it: {outage: prod, for: 2 days}}
objectives: {back: {rto: 1 h, after: incident}}
";
const RUNBOOK: &str = "runbooks.move={when: {lost: db}, by: dba, steps: [{fail_over: db, duration: 2 h}]}";

const ON_STORAGE: &str = "
hadr: 1
places: [prod, dr]
services:
  san: {in: [prod, dr], failover: {decided_by: on-call, promotion: 2 h, replication: asynchronous}}
  db: {in: [prod, dr], stored_on: san, failover: {decided_by: move, promotion: 1 h}}
runbooks: {move: {when: {lost: db}, steps: [{fail_over: db}]}}
users: {staff: {count: 800, enter: db}}
incidents: {it: {outage: prod, for: 2 days}}
";

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

#[track_caller]
fn assert_recovery(text: &str, settings: &[&str], seconds: f64, lost: f64) {
    let report = report(text, settings);
    assert_near!(figure(&report, "it", "staff", Metric::TimeToRecover), seconds, Absolute(0.01));
    assert_near!(figure(&report, "it", "db", Metric::DataLost), lost, Absolute(0.01));
}

#[test]
fn a_copy_takes_the_person_and_the_times_of_the_members() {
    assert_recovery(COPY, &[], 2.0 * HOUR, 300.0);
    assert_recovery(COPY, &["services.db.instances=2", "services.db.failover.like=always-on"], 2.0 * HOUR, 300.0);
    assert_recovery(CLUSTER, &["services.db.failover.forced_by=dba"], HOUR + PROMOTION, 30.0);
    let assumed = report(COPY, &[]).assumed;
    assert!(assumed.iter().all(|one| !["assume.promotion", "services.db.copies.dr.lag"].contains(&&*one.path)));
}

#[test]
fn the_keys_of_a_copy_come_first() {
    let keys = "services.db.copies.dr={lag: 10 s, promoted_by: on-call}";
    assert_recovery(COPY, &[keys, "services.db.failover.promotion.cross_site=1 min"], ON_CALL + MINUTE, 10.0);
}

#[test]
fn a_copy_inherits_nothing_that_is_better_than_its_default() {
    for replication in ["synchronous", "{asynchronous: {lag: 10 ms}}"] {
        let replication = format!("services.db.failover.replication={replication}");
        let settings = ["services.db.instances=2", "services.db.failover.promotion=1 s", &replication];
        assert_recovery(COPY, &settings, 1.5 * HOUR + PROMOTION, 1.0);
    }
}

#[test]
fn a_runbook_replaces_on_call() {
    assert_recovery(CLUSTER, &[RUNBOOK], 3.0 * HOUR + PROMOTION, 30.0);
    assert_recovery(CLUSTER, &[RUNBOOK, "services.db.copies.dr.promoted_by=move"], 3.0 * HOUR + PROMOTION, 30.0);
    assert_recovery(
        CLUSTER,
        &[RUNBOOK, "runbooks.move.steps.1.success=0%", "incidents.it=[{crash: san@prod, for: 9 h}]"],
        9.0 * HOUR,
        0.0,
    );
}

#[test]
fn a_failure_of_the_standby_does_not_bring_on_call_back() {
    let steps = "runbooks.move.steps=[{remove_witness: db, duration: 2 h, success: 0%}, {fail_over: db}]";
    // The runbook aborts after 3 h: while the standby is down, and before it fails.
    for hours in [2, 5] {
        let incident = format!("incidents.it=[{{crash: san@prod, for: 9 h}}, {{at: {hours} h, outage: dr, for: 2 h}}]");
        assert_recovery(CLUSTER, &[RUNBOOK, steps, &incident], 9.0 * HOUR, 0.0);
    }
}

#[test]
fn on_call_acts_if_the_file_names_it_or_the_runbook_does_not_start() {
    assert_recovery(CLUSTER, &[RUNBOOK, "runbooks.move.when.lost=san@dr"], ON_CALL + PROMOTION, 30.0);
    assert_recovery(CLUSTER, &[RUNBOOK, "services.db.copies.dr.promoted_by=on-call"], ON_CALL + PROMOTION, 30.0);
}

#[test]
fn the_runbook_in_promoted_by_must_fail_the_service_over() {
    let settings =
        ["runbooks.move={when: {lost: db}, steps: [{start: db/2}]}", "services.db.copies.dr.promoted_by=move"];
    let problems = try_read(CLUSTER, &settings).err().expect("an error");
    assert_says(&problems.render(false), &["no step of `move` fails over `db`"]);
}

#[test]
fn a_verdict_names_an_undeclared_on_call() {
    let noted = report(CLUSTER, &[]);
    // The dba takes 45 min longer than `on-call`, which would miss the hour.
    assert_eq!(noted.objectives[0].verdict, Held::Undecided);
    let operator_key = |report: &Report| {
        let mut conditions = report.objectives[0].conditions.as_deref().unwrap().iter();
        conditions.find(|one| one.kind == "built_in_operator").map(|one| one.key.clone())
    };
    assert_eq!(operator_key(&noted).unwrap(), "services.db.copies.dr.promoted_by");
    for setting in
        [RUNBOOK, "people.on-call={notice: 5 min}", "people.dba=null", "objectives.back.rto.after=instance esx"]
    {
        assert_eq!(operator_key(&report(CLUSTER, &[setting])), None);
    }
}

#[test]
fn a_copy_replaces_members_whose_hosts_lack_their_storage() {
    let settings = ["incidents.it=[{crash: san@prod, for: 1 day}]"];
    assert_recovery(CLUSTER, &settings, ON_CALL + PROMOTION, 30.0);
}

#[test]
fn members_resume_at_once_if_their_storage_returns_before_the_order() {
    for product in ["always-on", "group-replication", "galera", "mongodb"] {
        let failover = format!("services.db.failover={product}");
        let settings = ["incidents.it=[{crash: san@prod, for: 2 min}]", "services.db.instances=3", &failover];
        assert_recovery(CLUSTER, &settings, 2.0 * MINUTE, 0.0);
    }
}

#[test]
fn a_delayed_copy_replays_its_log_first() {
    let delayed = "services.db.copies.dr.delay=7 days";
    assert_recovery(CLUSTER, &[delayed, "services.db.copies.dr.restore=6 h"], ON_CALL + 6.0 * HOUR + PROMOTION, 30.0);
    // A replica catches up on an hour in 6 min.
    assert_recovery(CLUSTER, &[delayed], ON_CALL + 16.8 * HOUR + PROMOTION, 30.0);

    let settings = [delayed, "services.db.copies.current={in: dr, lag: 1 min}"];
    assert_recovery(CLUSTER, &settings, ON_CALL + PROMOTION, 60.0);
    let disasters = report(CLUSTER, &settings).disasters;
    let of_prod = disasters.iter().find(|disaster| disaster.site == "prod").expect("the site");
    assert_eq!(of_prod.services[0].mean, 60.0);
}

#[test]
fn every_order_waits_for_the_storage() {
    assert_recovery(ON_STORAGE, &[], ON_CALL + 3.0 * HOUR, 1.0);
    let later_step = "runbooks.move.steps=[{start: db/2, duration: 5 min}, {fail_over: db, duration: 10 min}]";
    assert_recovery(ON_STORAGE, &[later_step], ON_CALL + 3.0 * HOUR + 10.0 * MINUTE, 1.0);
    let scripted = "incidents.it=[{at: 1 min, outage: prod, for: 2 days}, {at: 2 min, fail_over: db}]";
    assert_recovery(ON_STORAGE, &[scripted, "runbooks.move.when.for=1 day"], ON_CALL + 3.0 * HOUR, 1.0);
}

#[test]
fn a_waiting_order_lapses_if_the_primary_works_again() {
    let settings = [
        "incidents.it=[{crash: san/1, for: 2 days}]",
        "runbooks.move.steps=[{start: db/2, duration: 5 min}, {fail_over: db}]",
    ];
    assert_recovery(ON_STORAGE, &settings, ON_CALL + 2.0 * HOUR, 1.0);
}

#[test]
fn a_promotion_stays_pending_until_a_later_step_supplies_its_storage() {
    let steps = "runbooks.move.steps=[{fail_over: db, duration: 5 min}, {fail_over: san, duration: 10 min}]";
    let settings = [steps, "services.san.failover.decided_by=move"];
    assert_recovery(ON_STORAGE, &settings, ON_CALL + 15.0 * MINUTE + 3.0 * HOUR, 1.0);
}

#[test]
fn a_copy_replaces_a_cluster_that_no_user_reaches() {
    let text = "
hadr: 1
places: [prod, dr, office]
links:
  to-prod: {between: [office, prod], transit: false}
  to-dr: {between: [office, dr], transit: false}
  between: {between: [prod, dr], transit: false}
services: {db: {in: prod, instances: 3, failover: {failback: immediate}, copies: dr}}
users: {staff: {count: 800, in: office, enter: db}}
incidents: {it: {cut: [to-prod, between], for: 12 h}}
objectives: {kept: {rpo: 1 min, after: instance}}
";
    assert_recovery(text, &[], ON_CALL + PROMOTION, 1.0);
    // The switchover loses nothing, and the failback waits for the link.
    assert_recovery(text, &["incidents.it=[{cut: to-prod, for: 12 h}]"], ON_CALL + PROMOTION, 0.0);
    assert_no_note(&report(text, &[]), &["no_data_protection"]);
}

const TIERS: &str = "
hadr: 1
places: [prod, dr, office]
links:
  to-prod: {between: [office, prod], transit: false}
  to-dr: {between: [office, dr], transit: false}
  between: {between: [prod, dr], transit: false}
services:
  db: {in: prod, copies: dr, failover: {decided_by: move}}
  app: {in: [prod, dr], needs: db, failover: {decided_by: move}}
runbooks:
  move:
    when: {lost: [db, app]}
    steps: [{fail_over: db, duration: 6 min, unless: {up: db}}, {fail_over: app, duration: 4 min, unless: {up: app}}]
users: {staff: {count: 800, in: office, enter: app}}
incidents: {it: {cut: to-prod, for: 12 h}}
";

#[test]
fn a_service_that_no_user_reaches_is_not_up() {
    assert_recovery(TIERS, &[], ON_CALL + 4.0 * MINUTE + PROMOTION, 0.0);
    let whole_site = "incidents.it=[{cut: [to-prod, between], for: 12 h}]";
    assert_recovery(TIERS, &[whole_site], ON_CALL + 10.0 * MINUTE + 2.0 * PROMOTION, 1.0);
}

#[test]
fn the_first_step_that_runs_takes_the_act_time() {
    assert_recovery(TIERS, &["people.on-call={act: 30 min}"], ON_CALL + 34.0 * MINUTE + PROMOTION, 0.0);
}

/// The database fails 17 min after the application, whose step is running. A second run fails the database over.
#[test]
fn a_runbook_does_not_wait_for_its_own_next_run() {
    let both = "incidents.it=[{at: 1 min, crash: app/1, for: 10 h}, {at: 18 min, crash: db/1, for: 10 h}]";
    assert_recovery(TIERS, &[both], 17.0 * MINUTE + ON_CALL + 6.0 * MINUTE + 2.0 * PROMOTION, 1.0);
}

#[test]
fn a_failback_runbook_waits_until_users_reach_all_its_services() {
    let settings = [
        "runbooks.move.steps=[{fail_over: db}, {fail_over: app}]",
        "runbooks.home={when: {back: db, for: 1 h}, steps: [{fail_back: db}, {fail_back: app}]}",
    ];
    let report = report(TIERS, &settings);
    let timeline = report.timelines.iter().find(|timeline| timeline.when == "it").expect("the timeline");
    let starts: Vec<f64> =
        timeline.moments.iter().filter(|(_, text)| text == "on-call begins `home`").map(|(at, _)| *at).collect();
    assert_eq!(starts, [13.0 * HOUR + ON_CALL]);
}

#[test]
fn a_step_waits_for_a_standby_that_is_down() {
    let both = "incidents.it=[{at: 1 min, outage: prod, for: 2 days}, {at: 2 min, outage: dr, for: 1 h}]";
    assert_recovery(TIERS, &[both], 61.0 * MINUTE + 10.0 * MINUTE + 2.0 * PROMOTION, 1.0);
}

#[test]
fn on_call_acts_on_a_failure_after_the_runbook_has_skipped_its_step() {
    let both = "incidents.it=[{at: 1 min, crash: app/1, for: 10 h}, {at: 18 min, crash: db/1, for: 10 h}]";
    let settings = [both, "runbooks.move.when.lost=app", "services.db.failover={decided_by: null, quorum: majority}"];
    assert_recovery(TIERS, &settings, 17.0 * MINUTE + ON_CALL + 2.0 * PROMOTION, 1.0);
}

const TWO_RUNBOOKS: &str = "
hadr: 1
places: [prod, dr]
services:
  db: {in: [prod, dr], failover: {decided_by: first}}
  wiki: {like: db, needs: ldap}
  ldap: {in: [prod, dr], failover: {decided_by: second}}
  shop: {like: ldap, needs: db}
runbooks:
  first: {when: {lost: db}, steps: [{fail_over: wiki}, {fail_over: db}]}
  second: {when: {lost: ldap}, steps: [{fail_over: shop}, {fail_over: ldap}]}
users: {staff: {count: 800, enter: db}}
incidents: {it: {outage: prod, for: 2 days}}
objectives: {back: {rto: 1 h, after: incident}}
";

#[test]
fn two_runbooks_do_not_wait_for_each_other() {
    assert_recovery(TWO_RUNBOOKS, &[], ON_CALL + PROMOTION, 0.0);
}

#[test]
fn a_reason_names_the_step_that_holds_up_a_runbook() {
    let settings = ["runbooks.second=null", "services.shop=null", "services.ldap={in: prod, failover: null}"];
    assert_recovery(TWO_RUNBOOKS, &settings, 48.0 * HOUR, 0.0);
    let summary = hadr::view::answer(&report(TWO_RUNBOOKS, &settings), false);
    assert_says(&summary, &["step 1 of `first` waits for a standby of wiki"]);
}

#[test]
fn a_schedule_names_the_dependency_on_which_an_operator_works() {
    let settings =
        ["incidents.it=[{outage: prod, for: 1 day}]", "objectives.back={rto: 1 h, of: [db, app], after: incident}"];
    let json: serde_json::Value = serde_json::from_str(&hadr::view::json(&report(TIERS, &settings))).expect("JSON");
    let last = &json["schedules"][0]["services"][1];
    assert_eq!((last["service"].as_str(), last["waited_for"].as_str()), (Some("app"), Some("db")));
}

/// Two people decide for 10 min. One then promotes `db` for 2 h, while the other restores `files` in 1 h.
#[test]
fn a_team_does_not_restore_what_it_fails_over() {
    let text = "
hadr: 1
places: [prod, dr]
people: {team: {count: 2, notice: 0 s, decide: 10 min}}
services:
  db:
    in: prod
    tier: 1
    copies: dr
    failover: {decided_by: team, promotion: 2 h}
    backups: {dump: {every: 1 day, in: dr}}
    restore: {decided_by: team, duration: 9 h, to: dr}
  files: {in: prod, tier: 2, backups: {dump: {every: 1 day, in: dr}}, restore: {decided_by: team, duration: 1 h, to: dr}}
users: {staff: {count: 900, enter: db}, clerks: {count: 9, enter: files}}
incidents: {it: {destroy: prod}}
";
    assert_recovery(text, &[], 130.0 * MINUTE, 1.0);
    let of_files = figure(&report(text, &[]), "it", "clerks", Metric::TimeToRecover);
    assert_near!(of_files, 70.0 * MINUTE, Absolute(0.01));

    // It does restore what others fail over, and the reason of `files` names that canceled work.
    let others = [
        "services.db.failover.decided_by=on-call",
        "people.team.count=1",
        "objectives.o={rto: 2 h, of: files, after: it}",
    ];
    assert_says(&hadr::view::verdict(&report(text, &others), false), &["The work ahead of it is db."]);
}
