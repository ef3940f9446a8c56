//! Designs in which the first thing that meets the eye is not what decides.

use super::{simulate, summary};
use crate::support::{MustReplace, Says, assert_says, model, read_text, study_mean_times};
use hadr::results::Held;
use hadr::results::reason::{Arithmetic, CriticalPath, WaitKind};
use hadr::{Report, Study, view};

fn path(report: &Report) -> &CriticalPath {
    let Arithmetic::Recovery(path) = &report.reason("goal").expect("a reason").arithmetic else { panic!("no path") };
    path
}

/// The minutes and the text of each wait that is not a notice or a decision.
fn work(report: &Report) -> Vec<(f64, &str)> {
    let waits = path(report).waits.iter().filter(|wait| !matches!(wait.kind, WaitKind::Notice | WaitKind::Decision));
    waits.map(|wait| ((wait.duration / 60.0).round(), &*wait.text)).collect()
}

const PAYMENTS: &str = "hadr: 1
places: [london, leeds]
users: {transfers: {rate: 40 messages/s, enter: clearing, backlog: unlimited}}
services:
  clearing: {in: [london, leeds], capacity_each: 60 messages/s, needs: ledger}
  ledger: {in: london, instances: 2, failover: patroni, copies: {dr: {in: leeds, lag: 30 s, promoted_by: dba}}}
people: {dba: {notice: 5 min, decide: 15 min, hours: Mon-Fri 08:00-18:00, call_in: 45 min}}
objectives: {goal: {delay: 30 min}}";

#[test]
fn a_delay_names_lost_instances_only_if_the_others_fall_behind() {
    let reason = |text: &str| summary(&simulate(&model(text), "site london at Fri 20:00"));
    let stalled = reason(PAYMENTS);
    assert_says(&stalled, &["ledger needs a manual failover", "45 min: dba is called in"]);
    assert!(!stalled.says("1 of 2 instances"), "{stalled}");
    assert_says(&reason(&PAYMENTS.must_replace("60 messages", "25 messages")), &["clearing has 1 of 2 instances"]);
}

#[test]
fn a_failover_that_has_no_candidate_is_not_the_cause() {
    let text = read_text("scenarios/dr-strategies.yaml");
    let report = study_mean_times(&model(&text).variant("baseline").unwrap());
    let full = view::full(&report, false);
    let mut outages = report.findings.iter().filter(|finding| finding.kind == "down_until_repair");
    assert!(outages.any(|finding| finding.data["cause"] == "orders has no instance while east is down"));
    assert!(!full.contains("manual"), "{full}");
}

#[test]
fn a_repair_names_all_that_it_brings_back() {
    let text = "hadr: 1
places: [east, west]
services: {web: {in: east, needs: db}, db: {instances: {east: 2, west: 1}, failover: etcd}, wiki: {in: east}}
users: {staff: {count: 10, enter: web}}
objectives: {goal: {rto: 1 h}}";
    let report = simulate(&model(text), "site east");
    assert_eq!(path(&report).obstacles[0].text, "web has no instance while east is down; recovery also needs db");
}

#[test]
fn an_rpo_that_covers_no_destruction_does_not_credit_the_disks() {
    let text = "hadr: 1
places: [hq, vault]
services:
  db: {in: hq, instances: 2, failover: patroni, backups: {nightly: {every: 1 day, in: vault}},
       copies: {late: {in: hq, delay: 8 h}}, restore: {noticed_after: 4 h}}
users: {staff: {count: 10, enter: db}}
incidents: {ransomware: {corrupt: db}}
objectives: {goal: {rpo: {at_most: 16 h, after: incident}}}";
    let report = study_mean_times(&model(text));
    assert_eq!(
        report.objectives[0].note.as_deref(),
        Some("not covered: if hq is destroyed, db loses up to 24 h of writes")
    );
}

const CHAIN: &str = "hadr: 1
places: [main, dr]
people: {team: {count: 1}}
services:
  directory: {in: main, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 3 h, decided_by: team}}
  db: {like: directory, needs: directory, restore: {duration: 2 h}}
  erp: {like: directory, needs: db, restore: {duration: 1 h}}
users: {staff: {count: 100, enter: erp}}
objectives: {goal: {rto: 4 h, of: erp, after: disaster}}";

#[test]
fn a_wait_for_a_dependency_is_not_a_wait_for_people() {
    let expected = [
        (180.0, "directory is restored from backup nightly; db needs it"),
        (120.0, "db is restored from backup nightly; erp needs it"),
        (60.0, "erp is restored from backup nightly"),
    ];
    for people in ["count: 1}", "count: 3}"] {
        let report = simulate(&model(&CHAIN.must_replace("count: 1}", people)), "disaster main");
        assert_eq!(work(&report), expected);
        assert!(path(&report).waits.iter().all(|wait| wait.ties.is_empty()));
    }

    // Now `erp` is ready after 3 h, and then waits for the person who restores `db`.
    let report = simulate(&model(&CHAIN.must_replace("needs: db", "needs: directory")), "disaster main");
    assert_eq!(work(&report)[1], (120.0, "erp waits for team: 1 of 1 busy"));
}

/// The link carries 450 GB/h.
const RESTORES: &str = "hadr: 1
places: [prod, dr, vault]
links: {city: {between: [prod, dr]}, wan: {between: [vault, dr], bandwidth: 1 Gbit/s}}
people: {team: {notice: 0 s, decide: 0 s}}
services:
  sql:
    in: prod
    data: {size: 900 GB, throughput: 10 Gbit/s}
    backups: {nightly: {every: 1 day, in: vault}}
    restore: {to: dr, duration: 1 h, decided_by: team}
  dns: {like: sql, data: {size: 45 GB}}
  mail: {like: sql, data: {size: 1800 GB}, needs: dns}
users: {staff: {count: 100, enter: sql}}
objectives: {goal: {rto: {at_most: 3 h, after: disaster, of: sql}}}";

/// `sql` copies 45 GB beside `dns` in 12 min, 450 GB alone in the next hour, and 405 GB beside `mail` in 108 min. At
/// its first rate, the copy alone would have ended at 4 h.
#[test]
fn a_shared_copy_names_the_other_transfers_and_ends_before_its_restore() {
    let report = simulate(&model(RESTORES), "disaster prod");
    let copy =
        "to copy 900 GB of sql over wan at an average of 667 Mbit/s out of 1 Gbit/s, beside the data of dns, mail";
    assert_eq!(work(&report), [(180.0, copy), (60.0, "sql is restored from backup nightly")]);
    assert!(path(&report).waits.iter().all(|wait| wait.ties.is_empty()));
    assert_says(&summary(&report), &[copy]);
}

/// The team decides after 2 h. 900 GB take 2 h over the link, and 12 min within `dr`.
#[test]
fn a_restore_into_a_rebuilt_site_says_why_it_crosses_a_link() {
    let text = "hadr: 1
places: [prod, dr]
links: {wan: {between: [prod, dr], bandwidth: 1 Gbit/s}}
people: {team: {notice: 0 s, decide: 2 h}}
services:
  sql:
    in: prod
    data: {size: 900 GB, throughput: 10 Gbit/s}
    backups: {nightly: {every: 1 day, in: dr}}
    restore: {to: dr, decided_by: team}
users: {staff: {count: 100, enter: sql}}
incidents: {fire: [{at: 1 min, destroy: prod, for: 1 h}]}
objectives: {goal: {rto: {at_most: 1 h, after: fire, of: sql}}}";
    let copy = "to copy 900 GB of sql over wan at 1 Gbit/s \
        (into prod rather than dr, since prod is up when the restore starts)";
    assert_eq!(work(&simulate(&model(text), "fire")), [(120.0, copy)]);
    let still_down = simulate(&model(&text.must_replace("for: 1 h", "for: 3 h")), "fire");
    assert_eq!(work(&still_down), [(12.0, "to copy 900 GB of sql at 1,250 MB/s")]);
}

/// The disks take 360 GB/h. Beside `dns`, `sql` gets half of the link, which is 225 GB/h.
fn slow_disks(size_of_dns: &str) -> String {
    let text = RESTORES.must_replace("10 Gbit/s", "100 MB/s").must_replace("45 GB", size_of_dns);
    text.must_replace("  mail: {like: sql, data: {size: 1800 GB}, needs: dns}\n", "")
}

/// 225 GB beside `dns` take 1 h, and the other 675 GB 1.875 h. 675 GB beside it take 3 h, and the other 225 GB 0.625 h.
#[test]
fn a_copy_that_a_link_slows_for_a_time_states_both_rates() {
    let cases = [("225 GB", 1, 2.875, "services.sql.data.throughput"), ("675 GB", 3, 3.625, "links.wan.bandwidth")];
    for (size, shared_hours, hours, key) in cases {
        let design = model(&slow_disks(size));
        let report = simulate(&design, "disaster prod");
        let copy = path(&report).waits.iter().find(|wait| wait.text.starts_with("to copy")).expect("a copy");
        let rates = format!("100 MB/s, but for {shared_hours} h at 62.5 MB/s over wan");
        assert_eq!(copy.text, format!("to copy 900 GB of sql at {rates}, beside the data of dns"));
        assert!((copy.duration - hours * 3600.0).abs() < 1.0, "{}", copy.duration);
        assert_eq!(copy.key.as_ref().expect("a key").path, key);

        let without = simulate(&design.set(key, "100 Gbit/s").unwrap(), "disaster prod");
        assert!(without.objectives[0].value < report.objectives[0].value - 60.0, "{key}");
    }
}

/// 180 GB are copied in the 30 min before `dns` fails.
#[test]
fn a_resumed_copy_states_what_was_left() {
    let text = "hadr: 1
places: [prod, dr]
people: {team: {notice: 0 s, decide: 0 s}}
services:
  sql:
    in: prod
    needs: dns
    data: {size: 900 GB, throughput: 100 MB/s}
    backups: {nightly: {every: 1 day, in: dr}}
    restore: {to: dr, duration: 1 h, decided_by: team}
  dns: {in: dr}
users: {staff: {count: 100, enter: sql}}
incidents: {fire: [{at: 1 min, destroy: prod}, {at: 31 min, crash: dns, for: 10 min}]}
objectives: {goal: {rto: {at_most: 1 h, after: fire, of: sql}}}";
    let report = simulate(&model(text), "fire");
    let work = work(&report);
    assert!(work.contains(&(120.0, "to copy 720 of the 900 GB of sql at 100 MB/s")), "{work:?}");
}

const BRANCH: &str = "hadr: 1
places: [east, west, branch]
links: {core: {between: [east, west]}, wan: {between: [east, branch]}}
services:
  front: {members: [pool@east, pool@west], failover: {decided_by: admin}}
  pool: {in_each: [east, west], needs: sql}
  sql: {in_each: [east, west]}
people: {admin: {notice: 5 min, decide: 5 min}}
users: {staff: {count: 10, in: branch, enter: front}}
objectives: {goal: {rto: {at_most: 1 h, after: site east}}}";

#[test]
fn users_behind_one_link_need_only_what_a_second_link_would_not_restore() {
    let with_fallback = BRANCH.must_replace("enter: front", "enter: pool@east, fallback: pool@west");
    let with_directory = BRANCH.must_replace("services:", "services:\n  ldap: {in: east}");
    let with_directory = with_directory.must_replace("enter: front", "enter: front, needs: ldap");
    for (text, also_needed) in [(BRANCH, None), (&*with_fallback, None), (&*with_directory, Some("ldap"))] {
        let report = simulate(&model(text), "site east");
        let obstacle = &path(&report).obstacles[0].text;
        assert_says(obstacle, &["is unreachable while east is down", "whose only link, wan, leads to east"]);
        assert_eq!(obstacle.split_once("; recovery also needs ").map(|(_, others)| others), also_needed);

        let linked = model(&text.must_replace("links: {", "links: {spare: {between: [west, branch]}, "));
        let is_cured = simulate(&linked, "site east").objectives[0].verdict == Held::Met;
        assert_eq!(is_cured, also_needed.is_none(), "{text}");
    }
}

/// Four servers survive a zone, and carry 2,000 of 2,400 requests/s.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn capacity_tries_less_demand_before_it_says_that_none_helps() {
    let text = "hadr: 1
places: {region: {zones: 3}}
services: {app: {instances: 6, capacity_each: 500 requests/s, overload: refuse}}
users: {customers: {rate: 2400 requests/s, enter: app}}
objectives: {goal: {rto: {at_most: 10 min, after: zone}}}";
    let plan = |text: &str| Study::new(&model(text)).without_annual_estimate().capacity(0.0, 1).unwrap();
    let report = plan(text);
    let headroom = &report.capacity.as_ref().unwrap().objectives["goal"];
    // The four servers that are left must serve all.
    let margin = 2000.0 / 2400.0 - 1.0;
    assert!((headroom.margin.unwrap() - margin).abs() < 2e-4, "{headroom:?}");
    assert_eq!((&headroom.shortfall, report.objectives[0].verdict), (&None, Held::Met));

    // No demand shortens the health check.
    assert_says(
        &hadr_view::capacity_summary(&plan(&text.must_replace("10 min", "5 s"))),
        &["missed even at a low demand"],
    );
}

#[test]
fn a_dependency_with_a_looser_rpo_is_a_finding() {
    let text = "hadr: 1
places: [prod, dr]
services:
  db: {in: prod, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr}}
  cache: {in: [prod, dr], stateful: false, needs: db}
  portal: {in: [prod, dr], needs: cache, failover: {decided_by: on-call, replication: {asynchronous: {lag: 5 min}}}}
users: {staff: {count: 10, enter: portal}}
objectives:
  loose: {after: disaster, of: [db, cache], rpo: 1 day}
  strict: {after: disaster, of: portal, rpo: 15 min}";
    let findings = |text: &str| -> Vec<String> {
        let all = study_mean_times(&model(text)).findings.into_iter();
        all.map(|finding| finding.text).filter(|text| text.contains("RPO")).collect()
    };
    assert_eq!(findings(text), ["portal has an RPO of 15 min, but needs db, whose RPO is 24 h"]);
    assert_eq!(findings(&text.must_replace("[db, cache]", "cache")), [""; 0]);
}
