//! A first screen must not look better, or worse, than the result is.

use super::examples::mean_times;
use super::svg::Svg;
use crate::support::{MustReplace, assert_says};
use hadr::results::Held;
use hadr::view;
use hadr::view::chart::{Chart, Format};

/// Without `prod`, three of seven votes remain, so nobody is served until its repair after 14 h.
const PASSIVE: &str = "
hadr: 1
places: [prod, dr, arb]
services:
  mail:
    instances: {prod: 4, dr: 2}
    capacity_each: 2500 users
    failover: {witness: fsw, replication: asynchronous, partitions: {count: 12, copies: 3, passive_in: dr}}
  fsw: {in: arb}
users: {staff: {count: 5400, enter: mail}}
objectives: {headroom: {utilization: 90%, of: mail, after: site}}
";

/// The one host in `colo` has room for `vle`, but not for `research` too.
const CAMPUS: &str = "
hadr: 1
places: [campus, colo]
people: {it: {notice: 15 min, decide: 15 min}}
services:
  san: {in: [campus, colo], failover: {decided_by: it, promotion: 30 min, replication: asynchronous}}
  esx: {in_each: {campus: {instances: 2}, colo: {instances: 1}}, capacity_each: 256 GB, reschedule: vmware-ha}
  vle: {tier: 1, runs_on: esx, in: [campus, colo], instances: 1, size_each: 96 GB, stored_on: san, placement: {hosts: [esx@campus/1]}}
  research: {tier: 3, runs_on: esx, in: [campus, colo], instances: 1, size_each: 192 GB, stored_on: san, placement: {hosts: [esx@campus/2]}}
users: {students: {count: 9000, enter: vle}, researchers: {count: 400, enter: research}}
objectives: {back: {rto: 24 h, after: disaster campus, of: research}}
";

/// The largest miss is that of the users in the incident, in which no RTO covers the services.
#[test]
fn the_recovery_chart_shows_a_service_that_misses_its_rto() {
    let report = mean_times(
        "
hadr: 1
places: [prod, dr]
people: {team: {count: 1, notice: 0 s, decide: 0 s}}
services:
  erp: {in: prod, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 2 h, decided_by: team}}
  wiki: {like: erp}
users: {staff: {count: 10, enter: erp}, writers: {count: 500, enter: wiki}}
incidents: {both: [{crash: erp, for: 30 min}, {crash: wiki, for: 30 min}]}
objectives:
  quick: {rto: 1 min, after: both, of: staff}
  restored: {rto: 90 min, after: disaster prod, of: [erp, wiki]}
",
    );
    assert_eq!(view::which(&report, None), Ok("both"));
    let words = Svg::new(Chart::new(&report, Format::Svg).recovery(None)).words();
    assert_says(&words, &["If Prod is destroyed, 2 of 2 services are late"]);
    assert_eq!(view::which(&report, Some("incident both")), Ok("both"));
}

#[test]
fn a_utilization_is_inconclusive_if_the_users_who_are_down_would_miss_it() {
    let report = mean_times(PASSIVE);
    assert_eq!(report.objectives[0].verdict, Held::Undecided);
    let question = "Must mail have room for all users? It has less load while users are down";
    assert_says(&view::answer(&report, false), &[question, "yes 108% (site prod) FAIL", "--timeline \"site prod\""]);

    let uncovered = mean_times(&PASSIVE.must_replace("after: site", "after: site arb"));
    assert_eq!(uncovered.objectives[0].known_conditions(), []);
}

#[test]
fn a_partial_recovery_counts_each_user_once() {
    let report = mean_times(CAMPUS);
    let text = hadr_view::TextStyle::new(false).with_width(200).answer(&report);
    assert_says(&text, &["9,400 63 min", "of them 400 indefinitely", "96 GB of guests move", "to esx@colo"]);
    let load = report.redistribution.iter().find(|load| load.when == "disaster campus").unwrap();
    assert_eq!(load.moves.iter().find(|moved| moved.from == "san/1").unwrap().users, ["students"]);
    let words = Svg::new(Chart::new(&report, Format::Svg).timeline(None)).words();
    assert_says(&words, &["9,400 users down for 63 min, 400 of them indefinitely"]);
}
