//! Cold standbys, and the conditions and notes on what a file omits or states without effect. Each design gives its
//! figure by arithmetic, or names the key that leads to it.

use crate::support::Tolerance::{Absolute, Relative};
use crate::support::{
    MustReplace, RunOptions, assert_near, assert_no_event, assert_omits, assert_says, read, read_text, run_failures,
    run_with,
};
use hadr::results::Held;
use hadr::{Report, view};
use hadr_results::failure::timeline::TimelineEntry;
use serde_json::Value;

const MINUTE: f64 = 60.0;
/// With mean times, Route 53 admits a recovered entry after 2.5 checks of 30 s, and users follow within the TTL of 60 s.
const DNS_ADMISSION: f64 = 75.0 + 60.0;

fn fixture(name: &str) -> String {
    read_text(format!("tests/fixtures/first-models/{name}.yaml"))
}

fn warnings(text: &str, settings: &[&str]) -> String {
    read(text, settings).warnings.render(false)
}

fn summary(report: &Report) -> String {
    view::answer(report, false)
}

fn value(text: &str, settings: &[&str]) -> f64 {
    run_with(text, settings).objectives[0].value
}

/// Those of the first objective, as a saved result has them.
fn conditions(report: &Report) -> Vec<Value> {
    let all = report.objectives[0].conditions.as_deref().unwrap();
    all.iter().map(|condition| serde_json::to_value(condition).unwrap()).collect()
}

fn kinds(text: &str, settings: &[&str]) -> Vec<String> {
    conditions(&run_with(text, settings)).iter().map(|condition| condition["kind"].as_str().unwrap().into()).collect()
}

#[test]
fn users_share_only_the_servers_that_they_reach() {
    for check in ["haproxy", "none"] {
        let setting = format!("services.till.health_check={check}");
        assert_near!(value(&fixture("no-route"), &[&setting]), 900.0 / 600.0, Relative(1e-6));
    }
}

#[test]
fn a_part_of_a_spread_service_gets_the_form_that_works() {
    let text = fixture("place-suffix");
    let in_each = "in_each: {dc1: {instances: 3}, dc2: {instances: 2}}";
    assert_says(&warnings(&text, &[]), &["`web@dc1` is read as all of `web`", in_each]);
    assert_eq!(kinds(&text, &[]), ["ignored"]);

    let mended = text.must_replace("in: [dc1, dc2], instances: {dc1: 3, dc2: 2}", in_each);
    assert_eq!(warnings(&mended, &[]), "");
    // Route 53 fails after 2.5 checks of 30 s and a timeout of 4 s.
    assert_near!(value(&mended, &[]), 79.0 + 15.0 * MINUTE, Absolute(1.0));
}

#[test]
fn wider_names_and_useless_fallbacks_are_conditions_wherever_they_stand() {
    let text = "
hadr: 1
places: [a, b]
services: {web: {in: [a, b], needs: app}, app: {in: [a, b]}, other: {in: [a, b]}}
users: {staff: {count: 10, enter: web}}
objectives: {back: {rto: 1 h}}
";
    assert_eq!(kinds(text, &[]), [""; 0]);
    for setting in
        ["services.web.needs=app@a", "services.web.needs=app/1", "users.staff.enter=web/2", "users.staff.fallback=web"]
    {
        assert_eq!(kinds(text, &[setting]), ["ignored"], "{setting}");
    }
    assert_eq!(kinds(text, &["services.other.needs=app@a"]), [""; 0], "no user needs it");
}

#[test]
fn an_ignored_time_is_a_condition_only_if_it_could_miss_the_limit() {
    let text = "
hadr: 1
places: [a, b]
services: {web: {in: [a, b]}}
users: {staff: {count: 10, enter: web, via: {dns: {ttl: 15 min}}}}
objectives: {back: {rto: 5 min}}
";
    assert_says(&warnings(text, &[]), &["`via` has no effect", "in_each"]);
    assert_eq!(kinds(text, &[]), ["ignored"]);
    assert_eq!(kinds(text, &["objectives.back.rto=1 h"]), [""; 0]);
    // No recovery needs a person.
    assert_eq!(kinds(text, &["objectives.back.rto=1 h", "people.dba={notice: 30 min, decide: 40 min}"]), [""; 0]);
}

#[test]
fn a_step_that_starts_a_running_pool_leads_to_a_cold_standby() {
    let text = fixture("runbook-start");
    assert_says(&warnings(&text, &[]), &["the step has no effect", "add `standby: cold` to `app-dr`"]);
    assert_eq!(conditions(&run_with(&text, &[]))[0]["delay"], 50.0 * MINUTE);

    let cold = "services.app-dr.standby=cold";
    assert_eq!(warnings(&text, &[cold]), "");
    assert_near!(value(&text, &[cold]), 50.0 * MINUTE + DNS_ADMISSION, Absolute(1.0));
    let with_start = value(&text, &[cold, "services.app-dr.start=7 min"]);
    assert_near!(with_start, 57.0 * MINUTE + DNS_ADMISSION, Absolute(1.0));
}

#[test]
fn a_step_that_repoints_nothing_is_a_condition() {
    let text = fixture("runbook-start").must_replace("start: app-dr,", "repoint: {from: app, to: app-dr},");
    assert_says(&warnings(&text, &[]), &["nothing needs `app`", "`redirect: staff`"]);
    assert_eq!(kinds(&text, &[]), ["ignored"]);
}

#[test]
fn an_idle_fallback_with_a_start_asks_whether_it_runs() {
    let text = fixture("cold-fallback");
    // The pool's own check fails after 2.5 probes of 10 s and a timeout of 1 s.
    let with_start = 26.0 + 40.0 * MINUTE + DNS_ADMISSION;
    let condition = &conditions(&run_with(&text, &[]))[0];
    assert_eq!([&condition["kind"], &condition["key"]], ["running_standby", "services.app-dr.standby"]);
    assert_near!(condition["otherwise"]["value"].as_f64().unwrap(), with_start, Absolute(1.0));
    assert_near!(value(&text, &["services.app-dr.standby=cold"]), with_start, Absolute(1.0));
    assert_eq!(kinds(&text, &["services.app-dr.standby=hot"]), [""; 0]);

    let lenient = run_with(&text, &["objectives.back.rto.at_most=4 h"]);
    assert!(conditions(&lenient).is_empty());
    assert_says(&summary(&lenient), &["Assumed: the standby app-dr is running", "`services.app-dr.standby`"]);
}

const TIERS: &str = "
hadr: 1
places: [prod, dr]
assume: {health_check: {noticed_after: 0 s}}
services:
  web: {in_each: [prod, dr], standby: cold, start: 5 min, needs: app}
  app: {in_each: [prod, dr], standby: cold, start: 10 min, needs: db}
  db: {in: [prod, dr], failover: {decided_by: on-call, promotion: 20 min, replication: async}}
users:
  staff: {count: 10, enter: web@prod, fallback: web@dr, via: {load_balancer: {health_check: {noticed_after: 0 s}}}}
objectives: {back: {rto: 1 min, after: site prod}}
";

#[test]
fn cold_tiers_start_after_their_dependencies() {
    assert_eq!(warnings(TIERS, &[]), "");
    let database = (15.0 + 20.0) * MINUTE;
    assert_near!(value(TIERS, &[]), database + 15.0 * MINUTE, Absolute(1.0));
    assert_near!(value(TIERS, &["services.web.standby=hot"]), database + 10.0 * MINUTE, Absolute(1.0));
    // An order waits for no dependency, so both tiers are up before the database.
    let runbook = "runbooks.boot={when: {lost: web}, steps: [{start: [web@dr, app@dr]}]}";
    assert_near!(value(TIERS, &[runbook]), database, Absolute(1.0));
}

const MEMBERS: &str = "
hadr: 1
places: [prod, dr]
assume: {health_check: {noticed_after: 0 s}}
services:
  shop: {members: [web, web-dr], failover: {decided_by: on-call, promotion: 1 min}}
  web: {in: prod}
  web-dr: {in: dr, start: 10 min}
users: {staff: {count: 10, enter: shop}}
objectives: {back: {rto: 20 min, after: site prod}}
";

#[test]
fn a_member_is_switched_off_by_the_same_key() {
    let cold = "services.web-dr.standby=cold";
    assert_near!(value(MEMBERS, &[]), 16.0 * MINUTE, Absolute(1.0));
    assert_near!(value(MEMBERS, &[cold]), 26.0 * MINUTE, Absolute(1.0));
    assert_near!(value(MEMBERS, &[cold, "services.shop.failover=null"]), 10.0 * MINUTE, Absolute(1.0));
    assert_near!(value(MEMBERS, &["services.web-dr.standby=hot", "services.shop.failover=null"]), 0.0, Absolute(1.0));
    let runbook =
        "runbooks.dr={when: {lost: [shop, web]}, steps: [{start: web-dr, duration: 30 min}, {fail_over: shop}]}";
    let by_runbook = value(MEMBERS, &[cold, runbook, "services.shop.failover.decided_by=dr"]);
    assert_near!(by_runbook, (15.0 + 30.0 + 10.0 + 1.0) * MINUTE, Absolute(1.0));
}

#[test]
fn a_member_that_replicates_or_votes_is_known_to_be_running() {
    let text = format!("{MEMBERS}people: {{on-call: {{notice: 5 min, decide: 10 min}}}}");
    assert_eq!(kinds(&text, &[]), ["running_standby"]);
    for setting in ["failover.replication=async", "failover={witness: managed}", "failover.standby=hot"] {
        assert_eq!(kinds(&text, &[&format!("services.shop.{setting}")]), [""; 0], "{setting}");
    }
}

#[test]
fn a_standby_that_switches_nothing_off_gets_a_warning() {
    let text = fixture("cold-fallback");
    assert_says(&warnings(&text, &["services.app.standby=cold"]), &["`app` is in use while nothing has failed"]);
    let group = "services.app-dr.failover={standby: cold, quorum: 1}";
    assert_says(&warnings(&text, &[group]), &["replace `failover` with `standby: cold`"]);
}

#[test]
fn a_shared_disk_cluster_counts_its_start() {
    let text = fixture("shared-disk-start");
    // Half a heartbeat of 1 s, its timeout of 20 s, and a promotion of 5 s.
    let failover = 25.5;
    assert_near!(value(&text, &[]), failover + 3.0 * MINUTE, Absolute(1.0));
    assert_near!(value(&text, &["services.sql.standby=hot"]), failover, Absolute(1.0));
    assert_near!(value(&text.must_replace("shared_storage: true, ", ""), &[]), failover, Absolute(1.0));
    let aurora = "services.sql={instances: 2, start: 3 min, stored_on: null, failover: {like: aurora, witness: null}}";
    assert_near!(value(&text, &[aurora]), 30.0, Absolute(1.0));
}

#[test]
fn a_stated_ttl_applies_when_the_primary_changes_sites() {
    let text = fixture("listener-ttl");
    assert_eq!(warnings(&text, &[]), "");
    assert_near!(value(&text, &[]), 25.5 + 20.0 * MINUTE, Absolute(1.0));
    let half = value(&text, &["objectives.back.rto.until=50% of users"]);
    assert_near!(half, 25.5 + 10.0 * MINUTE, Absolute(20.0));
    let others = ["users.new={count: 5, enter: sql}", "objectives.back.rto.of=new"];
    assert_near!(value(&text, &others), 25.5, Absolute(1.0));
    let within_site = ["services.sql.instances={main: 2, dr: 1}", "objectives.back.rto.after=instance"];
    assert_near!(value(&text, &within_site), 25.5, Absolute(1.0));
}

#[test]
fn a_count_of_zero_bars_no_site_for_a_guest() {
    let text = fixture("zero-in-recovery-site");
    assert_near!(value(&text, &[]), (15.0 + 30.0 + 3.0) * MINUTE, Absolute(10.0));
    let other =
        "hadr: 1\nplaces: [a, b]\nservices: {web: {instances: {a: 2, b: 0}}}\nusers: {u: {count: 1, enter: web}}";
    assert_eq!(read(other, &[]).designs[0].scenario.services["web"].places.len(), 2, "both are in a");
}

#[test]
fn guests_that_may_have_to_start_in_order_are_an_open_question() {
    let settings = ["services.erp={start: 5 min, needs: db}", "services.db={like: erp, start: 10 min, needs: {}}"];
    let text = fixture("zero-in-recovery-site");
    let report = run_with(&text, &settings);
    assert_near!(report.objectives[0].value, 55.0 * MINUTE, Absolute(10.0));

    // In order, they take 10 + 5 min instead of 10.
    let with_limit = |limit: &'static str| [&settings[..], &[limit]].concat();
    assert_eq!(kinds(&text, &with_limit("objectives.back.rto.at_most=61 min")), [""; 0]);
    let report = run_with(&text, &with_limit("objectives.back.rto.at_most=57 min"));
    let [condition] = &conditions(&report)[..] else { panic!("{}", summary(&report)) };
    assert_eq!(condition["kind"], "overlapping_starts");
    assert_near!(condition["otherwise"]["value"].as_f64().unwrap(), 60.0 * MINUTE, Absolute(10.0));
    let accepted =
        [&with_limit("objectives.back.rto.at_most=57 min")[..], &["objectives.back.rto.accepts=overlapping_starts"]]
            .concat();
    assert_eq!(kinds(&text, &accepted), [""; 0]);
}

#[test]
fn a_utilization_is_not_met_by_an_outage_in_silence() {
    let text = fixture("headroom-while-down");
    let report = run_with(&text, &[]);
    let condition = &conditions(&report)[0];
    assert_eq!(condition["kind"], "unserved_load");
    assert_near!(condition["otherwise"]["value"].as_f64().unwrap(), 13_000.0 / 10_000.0, Relative(1e-6));
    assert_says(&summary(&report), &["yes 130%", "store needs 4 votes, but has 3"]);
    assert_near!(value(&text, &["services.store.failover.quorum=1"]), 1.3, Relative(1e-6));
    assert_eq!(kinds(&text, &["services.web.instances=14"]), [""; 0]);
}

#[test]
fn a_pool_below_its_minimum_is_judged_on_the_instances_that_run() {
    let text = "
hadr: 1
places: {dc: {zones: 2}}
services: {web: {instances: 4, min_available: 3, capacity_each: 100 users, health_check: {noticed_after: 0 s}}}
users: {staff: {count: 280, enter: web}}
objectives: {load: {utilization: 100%, after: zone}}
";
    let condition = &conditions(&run_with(text, &[]))[0];
    assert_near!(condition["otherwise"]["value"].as_f64().unwrap(), 280.0 / 200.0, Relative(1e-6));
}

#[test]
fn an_incident_without_a_time_is_missed_if_any_time_would_miss() {
    let before_backup = "
services:
  db: {backups: {nightly: {at: '22:00', every: 1 day}}, restore: {duration: 3 h, noticed_after: 72 h}}
users: {staff: {count: 50, enter: db}}
incidents: {trouble: [{corrupt: db}]}
objectives: {goal: {rpo: 80 h, after: trouble}}";
    let at_peak = "
services: {web: {instances: 2, capacity_each: 100 users, overload: serve}}
users: {staff: {count: 150, enter: web, demand: {base: 10%, periods: [Mon-Fri 08:00-18:00]}}}
incidents: {trouble: [{crash: web/1, for: 1 h}]}
objectives: {goal: {utilization: 100%, after: trouble}}";
    let on_friday = "
services: {db: {instances: 2, failover: {decided_by: dba, promotion: 1 h}}}
people: {dba: {hours: Mon-Fri 08:00-18:00, notice: 0 s, decide: 0 s}}
users: {staff: {count: 50, enter: db}}
incidents: {trouble: [{crash: db/1, for: 7 days}]}
objectives: {goal: {rto: 12 h, after: trouble}}";
    for (design, worst) in [(before_backup, 96.0 * 3_600.0), (at_peak, 1.5), (on_friday, 63.0 * 3_600.0)] {
        let text = format!("hadr: 1{design}");
        let verdict = |settings: &[&str]| run_with(&text, settings).objectives.remove(0);
        let missed = verdict(&[]);
        assert_eq!(missed.verdict, Held::Missed, "{design}");
        assert_near!(missed.value, worst, Relative(1e-3));
        assert_eq!(verdict(&["incidents.trouble.1.at=Mon 00:00"]).verdict, Held::Met, "{design}");
    }
    let generous = format!("hadr: 1{}", before_backup.replace("80 h", "97 h"));
    assert_eq!(run_with(&generous, &[]).objectives[0].verdict, Held::Met);
}

#[test]
fn a_recovery_that_waits_for_a_repair_names_the_key_that_uses_a_survivor() {
    let text = "
hadr: 1
places: [main, dr]
services: {db: {in: main}, idle: {in: dr}}
users: {staff: {count: 10, enter: db}}
objectives: {back: {rto: 8 h, after: disaster main}}
";
    let backup = "services.db.backups={nightly: {every: 1 day, in: dr}}";
    let cases: [(&[&str], &str); 6] = [
        (&[], "add dr to `services.db.in`"),
        (&[backup], "`services.db.restore.to`"),
        (&[backup, "objectives.back.rto.after=site main"], "an outage restores no backup"),
        (&["services.db={in: [main, dr], failover: {replication: sync}}"], "`services.db.failover.forced_by`"),
        (&["services.db={in: null, in_each: [main, dr]}", "users.staff.enter=db@main"], "`fallback: db@dr`"),
        (
            &["services.db={instances: 2, failover: etcd}", "objectives.back.rto.after=site main"],
            "`services.db.copies`",
        ),
    ];
    for (settings, remedy) in cases {
        assert_says(&summary(&run_with(text, settings)), &["To use what survives", remedy]);
    }
}

/// The restore waits for a new server in the site that it is in, whatever `restore.to` says.
#[test]
fn a_lost_server_gets_no_advice_to_restore_in_another_site() {
    let text = "
hadr: 1
places: [main, dr]
services: {db: {in: main, mttr: 9 h, backups: {nightly: {every: 1 day, in: dr}}, restore: {duration: 1 h}}}
users: {staff: {count: 10, enter: db}}
incidents: {disks: {destroy: db}}
objectives: {back: {rto: 4 h, after: disks}}
";
    for settings in [&[][..], &["services.db.restore.to=dr"]] {
        let summary = summary(&run_with(text, settings));
        assert_says(&summary, &["FAIL", "db/1 is repaired"]);
        assert_omits(&summary, &["name a site"]);
    }
}

#[test]
fn an_idle_person_is_pointed_to_a_forced_failover() {
    let text = fixture("help-forced-by");
    assert_says(&warnings(&text, &[]), &["name the person in `failover.forced_by`"]);
    let report = run_with(&text, &["services.db.failover.forced_by=admin"]);
    assert!(report.objectives.iter().all(|objective| objective.verdict == Held::Met));
}

#[test]
fn a_failure_is_selected_by_the_name_that_reports_give_it() {
    let text = "
hadr: 1
services:
  web:
    needs: db
    failures: {crash: {mtbf: 1 year, mttr: 1 h}, disk: {mtbf: 2 years, mttr: 9 h}, slow: {mtbf: 1 year, mttr: 3 h, fails: 20%}}
  db:
    backups: {daily: {every: 1 day}}
    restore: {duration: 2 h}
    corruptions: {ransomware: {mtbf: 20 years}, typo: {mtbf: 2 years}}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 24 h}}
";
    let all = run_with(text, &[]);
    // `after` selects a failure with all its starts, so it takes no name of one start.
    let failures: Vec<_> = all.losses.iter().filter(|failure| !failure.id.is_variation()).collect();
    assert!(failures.len() >= 6);
    for failure in failures {
        let report = run_with(text, &[&format!("objectives.back.rto.after={}", failure.label())]);
        let judged: Vec<&str> = report.objectives[0].failures.iter().map(|judged| &*judged.when).collect();
        // Without a mode, the name of an instance means all its modes.
        let is_whole_instance = failure.name == "instance web/1";
        assert!(judged.contains(&&*failure.name) && (judged.len() == 1 || is_whole_instance), "{judged:?}");
    }
    assert_near!(value(&fixture("corruption-name"), &[]), 135.0 * MINUTE, Absolute(10.0));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn repair_times_at_the_limit_are_too_close_to_tell() {
    let design = read(&fixture("repair-percentile"), &[]).designs.remove(0);
    let report = run_failures(design, &RunOptions::default());
    assert_eq!(report.objectives[0].verdict, Held::Undecided);
    assert_eq!(report.objectives[0].notes[0].kind, "too_close");
}

#[test]
fn a_note_on_scope_names_only_what_no_objective_judges() {
    let text = fixture("cold-fallback");
    assert_says(&view::verdict(&run_with(&text, &[]), false), &["Not covered: site dr, after which it would be met"]);
    assert_omits(
        &view::verdict(&run_with(&text, &["objectives.other={rto: 1 h, after: site dr}"]), false),
        &["covered", "only after"],
    );
}

#[test]
fn a_primary_that_carries_the_load_of_its_whole_group_is_pointed_out() {
    let text = "
hadr: 1
services: {mail: {instances: 3, capacity_each: 500 users, failover: exchange-dag}}
users: {staff: {count: 1000, enter: mail}}
objectives: {back: {rto: 5 min}}
";
    assert_says(&summary(&run_with(text, &[])), &["primary of mail serves, at 200%", "`failover.partitions`"]);
    assert_omits(&summary(&run_with(text, &["services.mail.failover.partitions=12"])), &["primary of mail serves"]);
}

const COLD_FALLBACK: &str = "
hadr: 1
places: [prod, dr]
services:
  app: {in: prod}
  app-dr: {in: dr, standby: cold, start: 40 min}
users: {staff: {count: 500, enter: app, fallback: app-dr}}
objectives: {back: {rto: 15 min, after: site prod}}
";

/// The longest recovery in an incident.
fn after_incident(text: &str, events: &str, settings: &[&str]) -> f64 {
    let text = format!("{text}incidents: {{it: [{events}]}}\n").must_replace("after: site prod", "after: incident it");
    value(&text, settings)
}

#[test]
fn a_cold_standby_is_off_again_after_an_outage_of_any_length() {
    let runbook = "runbooks.plan={when: {lost: app}, steps: [{start: app-dr, duration: 30 min}]}";
    for settings in [&[][..], &[runbook]] {
        let alone = after_incident(COLD_FALLBACK, "{at: 30 days, crash: app, for: 4 h}", settings);
        assert!(alone > 40.0 * MINUTE);
        for first in ["10 s", "5 min", "20 min"] {
            let events = format!("{{at: 0 s, crash: app, for: {first}}}, {{at: 30 days, crash: app, for: 4 h}}");
            // Only the phase of the checks differs.
            assert_near!(after_incident(COLD_FALLBACK, &events, settings), alone, Absolute(40.0), "{first}");
        }
    }
}

#[test]
fn a_cold_standby_stays_on_while_it_has_users() {
    let events = "{at: 0 s, crash: app, for: 2 h}, {at: 125 min, crash: app, for: 4 h}";
    let text = format!("{COLD_FALLBACK}incidents: {{it: [{events}]}}\n");
    let report = run_with(&text, &["users.staff.via={dns: {decided_by: on-call}}"]);
    assert_no_event(&report, "it", |entry| entry.at > 2.0 * 60.0 * MINUTE && entry.text.contains("users down"));
}

#[test]
fn a_runbook_waits_for_each_standby_that_it_starts() {
    let tiers = ["services.db={in: dr, standby: cold, start: 10 min}", "services.app-dr.needs=db"];
    let with_steps = |steps: &str| {
        let runbook = format!("runbooks.plan={{when: {{lost: app}}, steps: {steps}}}");
        value(COLD_FALLBACK, &[tiers[0], tiers[1], &runbook])
    };
    let together = with_steps("[{start: [db, app-dr]}]");
    assert_near!(together, (15.0 + 40.0) * MINUTE + DNS_ADMISSION, Absolute(1.0));
    assert_near!(with_steps("[{start: db}, {start: app-dr}]"), together + 10.0 * MINUTE, Absolute(1.0));
}

#[test]
fn a_cold_cluster_starts_once() {
    let cluster = value(COLD_FALLBACK, &["services.app-dr.instances=3", "services.app-dr.failover=etcd"]);
    assert_near!(cluster, value(COLD_FALLBACK, &[]), Absolute(MINUTE));
}

#[test]
fn a_standby_that_cannot_be_cold_is_a_condition() {
    let first_choice = ["services.app.standby=cold", "services.app.start=1 h", "objectives.back.rto=1 h"];
    assert_eq!(kinds(COLD_FALLBACK, &first_choice), ["ignored"]);
    let spread = COLD_FALLBACK.must_replace("enter: app, fallback: app-dr", "enter: app-dr");
    assert_eq!(kinds(&spread, &["services.app-dr.in=[prod, dr]"]), ["ignored"]);
}

#[test]
fn one_cold_member_leaves_the_others_running() {
    let text = "
hadr: 1
places: [prod, dr]
services:
  shop: {members: [a, b, c], failover: {decided_by: on-call, promotion: 1 min}}
  a: {in: prod}
  b: {in: prod, start: 10 min}
  c: {in: dr, standby: cold, start: 1 h}
users: {staff: {count: 500, enter: shop}}
objectives: {back: {rto: 20 min, after: a}}
";
    assert_near!(value(text, &[]), (15.0 + 1.0) * MINUTE, Absolute(1.0));
    assert_near!(value(text, &["objectives.back.after=site prod"]), (15.0 + 1.0 + 60.0) * MINUTE, Absolute(1.0));
}

#[test]
fn a_cold_member_starts_even_if_no_user_reaches_it() {
    let text = "
hadr: 1
places: [prod, dr]
services:
  web: {in: [prod, dr]}
  batch: {members: [first, second]}
  first: {in: prod}
  second: {in: dr, standby: cold, start: 40 min}
users: {staff: {count: 500, enter: web}}
objectives: {back: {rto: 15 min, of: batch, after: site prod}}
";
    assert_near!(value(text, &[]), 40.0 * MINUTE, Absolute(30.0));
}

#[test]
fn users_leave_their_first_choice_only_when_its_check_fails() {
    let text = "
hadr: 1
places: [prod, dr]
services:
  web: {in: prod, needs: app}
  app: {members: [first, second]}
  first: {in: prod}
  second: {in: prod, standby: cold, start: 40 min}
  web-dr: {in: dr}
users:
  staff: {count: 500, enter: web, fallback: web-dr, via: {dns: {ttl: 10 s, health_check: {noticed_after: 10 min}}}}
objectives: {back: {rto: 5 min, after: first}}
";
    assert_near!(value(text, &[]), 10.0 * MINUTE + 10.0, Absolute(1.0));
}

#[test]
fn a_fallback_that_serves_one_copy_of_the_users_is_not_useless() {
    let text = "
hadr: 1
places: [hq, east]
services: {web: {in_each: [hq, east]}}
users: {staff: {in_each: [hq, east], count: 50, enter: web, fallback: web@hq}}
";
    assert_eq!(warnings(text, &[]), "");
}

#[test]
fn the_first_failure_mode_can_be_named() {
    let text = "
hadr: 1
services: {web: {failures: {crash: {mtbf: 1 year, mttr: {uniform: [1 h, 1 h]}}, disk: {mtbf: 2 years, mttr: {uniform: [9 h, 9 h]}}}}}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 24 h, after: instance web/1 (crash)}}
";
    assert_near!(value(text, &[]), 60.0 * MINUTE, Absolute(MINUTE));
}

#[test]
fn a_guest_uses_a_site_with_a_count_of_zero_only_if_it_must() {
    let text = "
hadr: 1
places: [prod, dr]
services:
  host: {in: [prod, dr], instances: 4, reschedule: {like: vmware-ha, noticed_after: 18 s}}
  erp: {runs_on: host, instances: {prod: 2, dr: 0}, placement: {within: anywhere}}
users: {staff: {count: 100, enter: erp}}
";
    // The hosts in `dr` are the even ones.
    let moves_to_dr = |entry: &TimelineEntry| ["on host/2", "on host/4"].iter().any(|host| entry.text.contains(host));
    assert_no_event(&run_with(text, &[]), "instance host/1", moves_to_dr);
    assert_eq!(warnings(text, &["services.host.in=prod"]), "", "a site without hosts is left out");
}

#[test]
fn a_dns_change_is_decided_while_a_cold_standby_starts() {
    let text = "
hadr: 1
places: [main, dr]
services:
  app: {in_each: [main, dr], needs: db}
  db: {in: [main, dr], failover: {decided_by: on-call, promotion: 10 min, replication: asynchronous}}
users: {staff: {count: 800, enter: app@main, fallback: app@dr, via: {dns: {ttl: 10 min, decided_by: on-call}}}}
people: {on-call: {notice: 15 min, decide: 30 min}}
objectives: {back: {rto: 70 min, after: site main}}
";
    let in_order = (15.0 + 30.0 + 10.0 + 10.0) * MINUTE;
    let cold = ["services.app.standby=cold", "services.app.start=20 min"];
    assert_near!(value(text, &cold), in_order + 20.0 * MINUTE, Absolute(10.0));

    let plan = "runbooks.plan={when: {lost: db}, steps: [{fail_over: db}, {start: app@dr}]}";
    let by_runbook = [cold[0], cold[1], plan, "services.db.failover.decided_by=plan"];
    assert_near!(value(text, &by_runbook), in_order + 20.0 * MINUTE, Absolute(10.0));
}
