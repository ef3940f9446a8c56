//! A service is down as far as it fails its requests.

use crate::support::{MustReplace, assert_no_note, assert_says, model, study_mean_times};
use hadr::results::reason::Arithmetic;
use hadr::results::{Held, Verdict};
use hadr::{Report, Study};

const HOUR: f64 = 3600.0;

const RELEASE: &str = "hadr: 1
services: {web: {instances: 4}, other: {}}
bad_releases: {bad: {of: web, fails: 100%, noticed_after: 2 h, rollback: 1 h}}
users: {staff: {count: 400, enter: web}}
objectives: {back: {rto: 1 h, of: web, after: release}}";

const SHARDS: &str = "hadr: 1
places: [main, dr]
services:
  db: {instances: {main: 2, dr: 2}, failover: {decided_by: on-call, promotion: 3 h, replication: asynchronous, partitions: 4}}
  erp: {in: [main, dr], needs: db}
  other: {in: dr}
users: {staff: {count: 400, enter: erp}}
objectives: {back: {rto: 1 h, of: [erp], after: disaster}}";

const BRANCH: &str = "hadr: 1
places: [main, branch]
links: {wan: {between: [main, branch], mttr: 5 h}}
services: {erp: {in: main}, till: {in: branch, needs: erp}}
users: {office: {count: 900, in: main, enter: erp}, shop: {count: 100, in: branch, enter: erp}}
objectives: {back: {rto: 1 h, of: erp, after: link}}";

fn verdict(text: &str) -> Verdict {
    study_mean_times(&model(text)).objectives.remove(0)
}

const ABOUT_USERS: &[&str] = &["users_down_longer", "own_place"];

/// Rounded down to 0.01 h, which is more than a default health check takes.
fn hours(text: &str) -> f64 {
    (verdict(text).value / HOUR * 100.0).floor() / 100.0
}

fn reason(report: &Report) -> (Vec<String>, Vec<String>) {
    let Arithmetic::Recovery(path) = &report.reason("back").unwrap().arithmetic else { panic!("no path") };
    let keys = path.waits.iter().map(|wait| wait.key.as_ref().unwrap().path.clone());
    (keys.collect(), path.obstacles.iter().map(|obstacle| obstacle.text.clone()).collect())
}

#[test]
fn a_release_counts_if_it_fails_any_requests() {
    for entry in ["enter: web", "enter: other"] {
        for share in ["100%", "1.1%", "0.9%"] {
            assert_eq!(hours(&RELEASE.must_replace("enter: web", entry).must_replace("100%", share)), 3.0, "{entry}");
        }
    }
}

#[test]
fn until_sets_another_share_of_the_requests() {
    for (share, until, right) in [
        ("0.9%", "all users", 3.0),
        ("0.9%", "99% of users", 0.0),
        ("1.1%", "99% of users", 3.0),
        ("40%", "50% of users", 0.0),
        ("99%", "service", 0.0),
    ] {
        let text = RELEASE
            .must_replace("100%", share)
            .must_replace("of: web, after", &format!("until: {until}, of: web, after"));
        assert_eq!(hours(&text), right, "{until}");
    }
}

/// One of four instances fails 40% of its requests. Users report that, and without them it is never found.
#[test]
fn a_retry_masks_a_gray_failure_with_and_without_load() {
    let text = "hadr: 1
services: {web: {instances: 4, retries: 0, failures: {slow: {mtbf: 1 year, mttr: 3 h, fails: 40%}}}, other: {}}
users: {staff: {count: 400, enter: web}}
objectives: {back: {rto: 1 h, of: web}}";
    for (text, right) in [(text, 3.0), (&text.must_replace("enter: web", "enter: other"), f64::INFINITY)] {
        assert_eq!(hours(text), right);
        assert_eq!(hours(&text.must_replace("retries: 0", "retries: 1")), 0.0);
    }
}

/// The decision takes 15 min. Users who call `db` themselves too are counted there only once.
#[test]
fn every_partition_of_a_dependency_counts() {
    for entry in ["enter: erp", "enter: other", "enter: erp, needs: db"] {
        assert_eq!(hours(&SHARDS.must_replace("enter: erp", entry)), 3.25, "{entry}");
    }
    let (keys, _) = reason(&study_mean_times(&model(SHARDS)));
    assert_eq!(keys, ["people.on-call.notice", "people.on-call.decide", "services.db.failover.promotion.duration"]);
}

/// `erp` is down for 15 min + 2 h, and then lacks `search` for another 6 h.
#[test]
fn time_down_and_then_degraded_adds_up() {
    let text = "hadr: 1
places: [main, dr]
services:
  search: {in: main, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 8 h}}
  erp: {like: search, needs: {search: {then: limited}}, restore: {duration: 2 h}}
users: {staff: {count: 10, enter: erp}}
objectives: {back: {rto: 7 h, of: erp, after: disaster, level: full}}";
    assert_eq!(hours(text), 8.25);
    assert_eq!(hours(&text.must_replace("level: full", "level: limited")), 2.25);
}

#[test]
fn refused_requests_count_and_capacity_makes_room_for_them() {
    let text = "hadr: 1
services: {web: {instances: 3, capacity_each: 100 users, overload: refuse, mttr: {uniform: [4 h, 4 h]}}}
users: {staff: {count: 290, enter: web}}
objectives: {back: {rto: 1 h, of: web}}";
    assert_eq!(hours(text), 4.0);
    assert_eq!(verdict(&text.must_replace("instances: 3", "instances: 4")).verdict, Held::Met);

    // The peak ends after 3 h, and the search has to find it.
    let by_day = text.must_replace("enter: web", "enter: web, demand: {base: 10%, periods: [Thu 09:00-12:00]}");
    assert_eq!(hours(&by_day), 3.0);

    let in_pairs = text.must_replace("instances: 3", "instances: 4").must_replace("of: web", "of: web, failures: 2");
    let report = Study::new(&model(&in_pairs)).trials(0).without_annual_estimate().stress().unwrap();
    assert_eq!(report.objectives[0].verdict, Held::Missed);
}

/// Two of three servers have room for 200 of 290 users.
#[test]
fn the_refusals_of_a_dependency_count_whoever_loads_it() {
    let text = "hadr: 1
services:
  db: {instances: 3, capacity_each: 100 users, overload: refuse, mttr: {uniform: [4 h, 4 h]}}
  erp: {needs: db, failures: {}}
users: {staff: {count: 290, enter: erp}}
objectives: {back: {rto: 1 h, of: erp}}";
    for entry in ["enter: erp", "enter: db", "enter: db, needs: erp", "enter: erp, needs: db"] {
        let text = text.must_replace("enter: erp", entry);
        // Without load, `erp` does not meet the failed server, and is refused only once that has been detected.
        assert_eq!(hours(&text), if entry == "enter: db" { 3.99 } else { 4.0 }, "{entry}");
        assert_eq!(hours(&text.must_replace("290", "190")), 0.0, "{entry}");
    }
}

#[test]
fn requests_that_cannot_reach_a_service_count() {
    for text in [BRANCH, &BRANCH.must_replace("branch, enter: erp", "branch, enter: till")] {
        assert_eq!(hours(text), 5.0);
        let (keys, obstacles) = reason(&study_mean_times(&model(text)));
        assert_eq!(keys[0], "links.wan.mttr");
        assert_says(&obstacles[0], &["erp", "wan"]);
    }
}

#[test]
fn users_whose_own_site_is_down_send_no_requests() {
    let text = BRANCH.must_replace("[main, branch]\nlinks", "{main: {failures: {}}, branch: {mttr: 9 h}}\nlinks");
    let report = study_mean_times(&model(&text.must_replace("after: link", "after: site")));
    let verdict = &report.objectives[0];
    assert_eq!((verdict.verdict, verdict.value), (Held::Met, 0.0));
    let note = verdict.note.as_ref().unwrap();
    assert!(note.starts_with("not covered: ") && note.contains("after which it would be missed"), "{note}");
    assert_no_note(&report, ABOUT_USERS);
}

/// The release fails requests for 3 h. No user sends any to `erp` or `web` if they enter `other`.
#[test]
fn a_service_tolerates_failed_requests_with_and_without_load() {
    let text = "hadr: 1
services: {db: {instances: 2}, erp: {needs: {db: {tolerate: 1 h}}}, web: {needs: {erp: {tolerate: 30 min}}}, other: {}}
bad_releases: {bad: {of: db, fails: 40%, noticed_after: 2 h, rollback: 1 h}}
users: {staff: {count: 10, enter: web}}
objectives: {back: {rto: 1 h, of: erp, after: release}}";
    for entry in ["enter: web", "enter: erp", "enter: db", "enter: other"] {
        let text = text.must_replace("enter: web", entry);
        assert_eq!(hours(&text), 2.0, "{entry}");
        assert_eq!(hours(&text.must_replace("of: erp", "of: web")), 1.5, "{entry}");
        assert_eq!(hours(&text.must_replace("tolerate: 1 h", "tolerate: 4 h")), 0.0, "{entry}");
        let degrading = text.must_replace("tolerate: 1 h", "tolerate: 1 h, then: limited");
        assert_eq!(hours(&degrading), 0.0, "{entry}");
        assert_eq!(hours(&degrading.must_replace("of: erp", "of: erp, level: full")), 2.0, "{entry}");

        let report = study_mean_times(&model(&text));
        let Arithmetic::Recovery(path) = &report.reason("back").unwrap().arithmetic else { panic!("no path") };
        assert_eq!(path.before[0].key.as_ref().unwrap().path, "services.erp.needs.db.tolerate", "{entry}");
    }
}

/// Some partitions have no primary for 3.25 h. The refusals last for 4 h, less their detection.
#[test]
fn a_service_without_load_tolerates_lost_partitions_and_refusals() {
    let shards = SHARDS.must_replace("needs: db", "needs: {db: {tolerate: 1 h}}");
    for entry in ["enter: erp", "enter: other"] {
        assert_eq!(hours(&shards.must_replace("enter: erp", entry)), 2.25, "{entry}");
    }
    let refusals = "hadr: 1
services:
  db: {instances: 3, capacity_each: 100 users, overload: refuse, mttr: {uniform: [4 h, 4 h]}}
  erp: {needs: {db: {tolerate: 1 h}}, failures: {}}
users: {staff: {count: 290, enter: db}}
objectives: {back: {rto: 1 h, of: erp}}";
    assert_eq!(hours(refusals), 2.99);
    // What fails in normal operation is no longer tolerated.
    assert_eq!(hours(&refusals.must_replace("290", "400")), f64::INFINITY);
}

/// `web` takes 9 h to repair, which has nothing to do with `db`. After a site outage, it takes 2 h longer to start.
#[test]
fn the_note_on_users_is_about_a_failure_of_a_service_that_they_need() {
    let text = "hadr: 1
places: {main: {mttr: 1 h}}
services: {db: {mttr: 1 h}, web: {needs: db, mttr: 9 h, start: 2 h}}
users: {staff: {count: 10, enter: web}}
objectives: {back: {rto: 90 min, of: db, after: instance}}";
    let met = |text: &str| {
        let report = study_mean_times(&model(text));
        assert_eq!(report.objectives[0].verdict, Held::Met);
        report
    };
    let note = |text: &str| met(text).objectives.remove(0).note.expect("a note");
    assert_no_note(&met(text), ABOUT_USERS);
    let site = text.must_replace("after: instance", "after: site");
    assert_says(&note(&site), &["users are down for longer", "3 h for staff"]);
    let optional = site.must_replace("needs: db", "needs: {db: {then: limited}}");
    assert_no_note(&met(&optional), ABOUT_USERS);
    assert_says(&note(&optional.must_replace("of: db", "of: db, level: full")), &["3 h for staff"]);
}

#[test]
fn a_pass_says_that_users_are_down_for_longer() {
    let few =
        verdict(&BRANCH.must_replace("count: 100", "count: 5").must_replace("of: erp", "of: erp, until: 99% of users"));
    assert_eq!((few.verdict, few.value), (Held::Met, 0.0));
    assert_says(
        &few.note.unwrap(),
        &["5 h for shop, with mean times (link wan); not covered: site main", "it would be missed"],
    );
    assert_eq!(verdict(&RELEASE.must_replace("rto: 1 h", "rto: 4 h")).note, None);
}

/// The server is back after 1 h, and `login` after 6 h.
#[test]
fn users_who_cannot_sign_in_are_no_fault_of_the_service() {
    let text = "hadr: 1
services: {web: {}, login: {}}
users: {staff: {count: 10, enter: web, needs: {login: {only: sign_in}}}}
incidents: {both: [{crash: login, for: 6 h}, {crash: web, for: 1 h}]}
objectives: {back: {rto: 2 h, of: web, after: incident}}";
    assert_eq!(hours(text), 1.0);
    assert_says(&verdict(text).note.unwrap(), &["6 h for staff"]);
}
