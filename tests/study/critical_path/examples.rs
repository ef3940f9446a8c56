//! Paths whose waits, keys and lines follow from their scenarios by arithmetic.

use super::{path_of, simulate};
use crate::support::{MustReplace, assert_says, model};
use hadr::results::reason::Wait;
use hadr::{Report, Study};

/// `MINUTES KEY:LINE` for each wait. An assumed value has `?` for its line, and another default `-`.
fn terms(waits: &[Wait]) -> Vec<String> {
    let term = |wait: &Wait| {
        let key = wait.key.as_ref().expect("a key");
        let line = if key.assumed { "?".into() } else { key.line.map_or("-".into(), |line| line.to_string()) };
        format!("{} {}:{line}", (wait.duration / 0.6).round() / 100.0, key.path)
    };
    waits.iter().map(term).collect()
}

fn timeline(report: &Report) -> String {
    report.timelines[0].moments.iter().map(|(at, text)| format!("{} {text}\n", (at / 60.0).round())).collect()
}

const ESTATE: &str = "hadr: 1
places: [main, dr]
services:
  directory: {in: [main, dr], failover: {decided_by: on-call, promotion: 30 min}}
  wiki: {in: main, needs: directory, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 4 h, decided_by: admin}}
  files: {like: wiki}
  crm: {like: wiki, restore: {duration: 3 h}}
users: {sales: {count: 50, enter: crm}}
people:
  admin: {count: 1, notice: 15 min, decide: 0 s}
objectives: {back: {rto: {at_most: 8 h, after: disaster, of: crm}}}
";

#[test]
fn a_wait_for_a_busy_team_lists_the_tasks_that_come_first() {
    let report = simulate(&model(ESTATE), "disaster main");
    let path = path_of(&report);
    let expected = [
        "5 people.on-call.notice:?",
        "10 people.on-call.decide:?",
        "30 services.directory.failover.promotion.duration:4",
        "480 people.admin.count:10",
        "180 services.crm.restore.duration:7",
    ];
    assert_eq!(terms(&path.waits), expected);
    // `files` inherits its time.
    assert_eq!(terms(&path.waits[3].parts), ["240 services.wiki.restore.duration:5"; 2]);
    assert_says(&hadr::view::full(&report, false), &["busy team"]);
}

#[test]
fn an_assumed_time_is_decisive_only_if_it_is_on_the_path_and_can_reverse_the_verdict() {
    let decisive = |limit: &str| -> Vec<String> {
        let report = simulate(&model(&ESTATE.must_replace("8 h", limit)), "disaster main");
        report.assumed.into_iter().filter(|one| one.decides).map(|one| one.path).collect()
    };
    // The recovery takes 705 min, of which on-call notices for 5 and decides for 10.
    assert_eq!(decisive("712 min"), ["people.on-call.decide"]);
    assert_eq!(decisive("701 min"), ["people.on-call.decide"]);
    assert_eq!(decisive("699 min"), [""; 0]);
}

const RUNBOOK: &str = "hadr: 1
services: {db: {instances: 2, mttr: {uniform: [100 h, 100 h]}, failover: {decided_by: move, promotion: 1 min}}}
users: {staff: {count: 10, enter: db}}
people: {dba: {hours: Mon-Fri 08:00-18:00, call_in: 45 min, notice: 2 min, decide: 3 min, act: 4 min}}
runbooks: {move: {when: {lost: db}, by: dba, steps: [{fail_over: db, duration: 30 min}]}}
objectives: {back: {rto: {at_most: 1 h, since: failure}}}
";

#[test]
fn one_timer_of_an_operator_is_split_into_its_keys() {
    let work =
        ["4 people.dba.act:4", "30 runbooks.move.steps.1.duration:5", "1 services.db.failover.promotion.duration:2"];
    let decision = ["2 people.dba.notice:4", "3 people.dba.decide:4"];
    for (time, absence) in [("Fri 20:00", "45 people.dba.call_in:4"), ("Tue 07:40", "20 people.dba.hours:4")] {
        let report = simulate(&model(RUNBOOK), &format!("primary db/1 at {time}"));
        assert_eq!(terms(&path_of(&report).waits), [&[absence][..], &decision, &work].concat());
    }

    let report =
        simulate(&model(&RUNBOOK.must_replace("since: failure", "since: decision")), "primary db/1 at Tue 12:00");
    assert_eq!(terms(&path_of(&report).before), decision);
    assert_eq!(terms(&path_of(&report).waits), work);
}

/// 84% of the trials need at most two attempts, and 93.6% at most three. The worst of 1,000 needs far more.
#[test]
fn the_path_is_that_of_the_judged_quantile_and_its_timeline_has_the_failed_attempts() {
    let text = RUNBOOK
        .must_replace("30 min}", "30 min, success: 60%, retries: 20}")
        .must_replace("since: failure", "confidence: 89%");
    let model = model(&text);
    let study = || Study::new(&model).only("primary db/1 at Tue 12:00").without_annual_estimate();
    let report = study().trials(1000).run().unwrap();
    let step = &path_of(&report).waits[3];
    assert_eq!((step.duration, &*step.text), (3.0 * 1800.0, "dba fails over db, 3 times"));

    let replayed = study().trial(report.reason("back").unwrap().trial).run().unwrap();
    assert_eq!(path_of(&replayed), path_of(&report));
    assert_says(
        &timeline(&replayed),
        &["39 step 1 of `move` fails in attempt 1", "69 step 1 of `move` fails in attempt 2"],
    );
}

#[test]
fn a_tolerance_comes_before_the_clock_and_has_an_event() {
    let text = "hadr: 1
services:
  mains: {mttr: 4 h}
  ups: {needs: {mains: {tolerate: 10 min}}}
users: {staff: {count: 10, enter: ups}}
objectives: {back: {rto: {at_most: 1 h, of: ups}}}
";
    let report = simulate(&model(text), "instance mains/1");
    let path = path_of(&report);
    assert_eq!(terms(&path.before), ["10 services.ups.needs.mains.tolerate:4"]);
    assert_eq!(terms(&path.waits), ["230 services.mains.mttr:3"]);
    assert_says(&timeline(&report), &["10 ups stops after 10 min without mains"]);
    assert_eq!((&*report.findings[0].key, report.findings[0].line), ("services.mains.instances", Some(3)));
}

/// Two restores of 450 GB share 1 Gbit/s for 2 h. With 100 Gbit/s, each takes 30 min at its own 250 MB/s.
#[test]
fn a_restore_names_the_link_only_if_that_limits_it() {
    let text = "hadr: 1
places: [main, dr, vault]
links: {wan: {between: [vault, dr], bandwidth: 1 Gbit/s}, other: {between: [main, vault]}}
services:
  a: {in: main, data: {size: 450 GB, throughput: 250 MB/s}, backups: {b: {every: 1 day, in: vault}}, restore: {to: dr, duration: 20 min}}
  b: {like: a}
users: {staff: {count: 10, enter: a}}
objectives: {back: {rto: {at_most: 1 h, after: disaster, of: a}}}
";
    for (bandwidth, copying) in
        [("1 Gbit", "120 links.wan.bandwidth:3"), ("100 Gbit", "30 services.a.data.throughput:5")]
    {
        let report = simulate(&model(&text.replace("1 Gbit", bandwidth)), "disaster main");
        assert_eq!(terms(&path_of(&report).waits[2..]), [copying, "20 services.a.restore.duration:5"]);
    }
}

/// The clock stops between two instants, when 1% of 12,000 users are left: (6,000 - 120) / 10 per second.
#[test]
fn a_sign_in_queue_is_one_wait() {
    let text = "hadr: 1
services: {web: {instances: 2, sign_in_rate_each: 10 users/s, health_check: {noticed_after: 1 min}}}
users: {staff: {count: 12000, enter: web}}
objectives: {back: {rto: 1 min, until: 99% of users}}
";
    let report = simulate(&model(text), "instance web/1");
    assert_eq!(
        terms(&path_of(&report).waits),
        ["1 services.web.health_check:2", "9.8 services.web.sign_in_rate_each:2"]
    );
}

#[test]
fn an_outage_that_follows_demand_says_so() {
    let text = "hadr: 1
services: {web: {instances: 2, capacity_each: 600 users, overload: refuse, mttr: 20 h}}
users: {staff: {count: 1000, enter: web, demand: {base: 50%, periods: [{hours: 10:00-14:00}]}}}
objectives: {back: {rto: 1 min}}
";
    let report = simulate(&model(text), "instance web/1 at Tue 08:00");
    let path = path_of(&report);
    assert_eq!(terms(&path.waits), ["240 users.staff.demand:3"]);
    assert_eq!(path.obstacles[0].text, "web refuses users: 1,000 users for a capacity of 600");
    assert_says(
        &timeline(&report),
        &["120 demand of staff rises to 100% of its peak", "360 demand of staff falls to 50%"],
    );
}

#[test]
fn a_repair_waits_for_its_crew_and_for_an_earlier_repair() {
    let text = "hadr: 1
services:
  a: {mttr: 2 h, repair: vendor}
  b: {mttr: 3 h, repair: vendor}
users: {staff: {count: 10, enter: b}}
people: {vendor: {count: 1, response: 4 h}}
incidents: {both: {crash: [a, b]}}
objectives: {back: {rto: {at_most: 1 h, of: b}}}
";
    let report = simulate(&model(text), "both");
    let path = path_of(&report);
    assert_eq!(
        terms(&path.waits),
        ["240 people.vendor.response:6", "120 people.vendor.count:6", "180 services.b.mttr:4"]
    );
    assert_eq!(terms(&path.waits[1].parts), ["120 services.a.mttr:3"]);
}

#[test]
fn of_outages_that_end_together_the_path_has_the_one_that_matters() {
    for (unrelated, related) in [("outage: c", "outage: a"), ("crash: other", "crash: web"), ("cut: ac", "cut: ab")] {
        let text = format!(
            "hadr: 1
places: [a, b, c]
links: {{ab: {{between: [a, b]}}, ac: {{between: [a, c]}}}}
services: {{web: {{in: a}}, other: {{in: c}}}}
users: {{staff: {{count: 10, in: b, enter: web}}}}
incidents: {{both: [{{{unrelated}, for: 2 h}}, {{{related}, for: 2 h}}]}}
objectives: {{back: {{rto: 1 h}}}}"
        );
        assert_eq!(terms(&path_of(&simulate(&model(&text), "both")).waits), ["120 incidents.both.2.for:6"]);
    }
}

/// The decision takes 15 min, and each promotion an hour.
#[test]
fn the_clock_since_a_decision_runs_while_the_work_waits() {
    let text = "hadr: 1
places: [main, dr]
services: {a: {in: [main, dr], failover: {decided_by: ops, promotion: 1 h}}, b: {like: a}}
users: {staff: {count: 10, enter: b}}
people: {ops: {count: 2}}
objectives: {back: {rto: {at_most: 90 min, since: decision}}}
";
    for (key, value, hours) in
        [("people.ops.count", "2", 1.0), ("people.ops.count", "1", 2.0), ("services.b.needs", "a", 2.0)]
    {
        let report = simulate(&model(text).set(key, value).unwrap(), "site main");
        assert_eq!((path_of(&report).clock_start, report.objectives[0].value), (900.0, hours * 3600.0), "{key}");
    }
}

/// The decision for `a` takes 15 min, and its promotion 2 h. That for `b` falls within the promotion.
#[test]
fn a_decision_for_an_unrelated_service_does_not_restart_the_clock() {
    let text = "hadr: 1
places: [main, dr]
services:
  a: {in: [main, dr], failover: {decided_by: ops, promotion: 2 h}}
  b: {in: [main, dr], failover: {decided_by: slow}}
users: {staff: {count: 10, enter: a}, others: {count: 10, enter: b}}
people: {ops: {}, slow: {decide: 100 min}}
objectives: {back: {rto: {at_most: 100 min, of: staff, after: site, since: decision}}}
";
    for subject in ["of: staff", "of: a"] {
        let report = simulate(&model(&text.must_replace("of: staff", subject)), "site main");
        assert_eq!((path_of(&report).clock_start, report.objectives[0].value), (900.0, 7200.0), "{subject}");
    }
}

#[test]
fn the_promotion_of_a_copy_comes_after_the_restore_that_it_needs() {
    let text = "hadr: 1
places: [main, dr]
people: {team: {notice: 5 min, decide: 10 min}}
services:
  directory: {in: main, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 3 h, decided_by: team}}
  db: {in: main, needs: directory, copies: {dr: {in: dr, promoted_by: team}}, failover: {decided_by: team, promotion: {cross_site: 2 h}}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 4 h, of: db, after: disaster}}";
    let report = simulate(&model(text), "disaster main");
    let waits = &path_of(&report).waits;
    let minutes: Vec<f64> = waits.iter().map(|wait| (wait.duration / 60.0).round()).collect();
    assert_eq!(minutes, [5.0, 10.0, 180.0, 120.0]);
    assert_says(&waits[2].text, &["db needs it"]);
}
