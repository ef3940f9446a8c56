//! Figures and labels that are easily misread, because they stand beside others.

use super::examples::mean_times;
use super::svg::Svg;
use crate::support::{Says, assert_omits, assert_says};
use hadr::view;
use hadr::view::chart::{Chart, Format};

/// The release interrupts the most services, and `portal` misses its RTO by a sixth. The disaster misses that of `db`
/// by a third, and the ransomware, which interrupts only `db`, misses the RPO by far more.
const HOSPITAL: &str = "
hadr: 1
places: [prod, dr]
people: {infra: {notice: 30 min, decide: 1 h}}
services:
  ad: {in: [prod, dr], instances: 2}
  lab: {in: [prod, dr], instances: 2, needs: {ad: {tolerate: 20 min}}}
  portal: {in: [prod, dr], instances: 2, needs: ad}
  db:
    in: [prod, dr]
    failover: {decided_by: infra, promotion: 30 min, replication: asynchronous}
    backups: {nightly: {every: 1 day, in: prod}}
    corruptions: {ransomware: {mtbf: 20 years, noticed_after: 2 h}}
users: {clinicians: {count: 2000, enter: db}, techs: {count: 100, enter: lab}, patients: {count: 500, enter: portal}}
bad_releases: {gpo: {of: ad, fails: 100%, noticed_after: 25 min, rollback: 10 min}}
objectives:
  db dr: {rto: 90 min, of: db, after: disaster}
  ransom: {rpo: 1 h, of: db, after: data}
  ad rel: {rto: 40 min, of: ad, after: release}
  lab rel: {rto: 20 min, of: lab, after: release}
  portal rel: {rto: 30 min, of: portal, after: release}
";

#[test]
fn a_chart_that_cannot_draw_the_deciding_failure_shows_the_next_miss() {
    let report = mean_times(HOSPITAL);
    assert_says(view::which(&report, None).unwrap(), &["ransomware"]);
    let words = Svg::new(Chart::new(&report, Format::Svg).recovery(None)).words();
    assert_says(&words, &["If Prod is destroyed, 1 of", "db "]);
}

/// `lab` is back after 35 min, of which it tolerates 20.
#[test]
fn the_recovery_chart_has_the_time_that_an_rto_counts_and_names_a_rollback() {
    let svg = Svg::new(Chart::new(&mean_times(HOSPITAL), Format::Svg).recovery(Some("release gpo")));
    assert_says(&svg.words(), &["35 min", " from 20 min", "repair"]);
    assert!(!svg.words().says("dependency"), "{}", svg.words());
}

/// The users stay on `pg/1` after the first step, and move only when it fails.
#[test]
fn the_step_of_an_incident_is_not_the_time_of_a_move() {
    let report = mean_times(
        "
hadr: 1
services: {pg: {instances: 2, failover: cloudnative-pg}}
users: {staff: {count: 100, enter: pg}}
incidents: {stale: [{at: 1 h, crash: pg/2, for: 2 h}, {at: 2 h, crash: pg/1, for: 6 h}]}
objectives: {kept: {rpo: 1 min, after: incident}}
",
    );
    let text = view::answer(&report, false);
    assert_says(&text, &["“stale” 100 61 min 60 min"]);
    assert_says(&text, &["During “stale”, 100 users move from pg/1 to pg/2"]);
    assert_omits(&text, &["after the event"]);
    assert_says(&view::timeline(&report, None, false, false).unwrap(), &["after the event at 1 h"]);
}

/// The overload decides at the usual time. Outside working hours, the call-in adds 45 min to the 20 min of the dba
/// and the 135 s of DNS.
#[test]
fn the_summary_tells_the_usual_time_of_a_failure_from_the_worst() {
    let report = mean_times(
        "
hadr: 1
places: [london, leeds]
people: {dba: {notice: 5 min, decide: 15 min, hours: Mon-Fri 08:00-18:00, call_in: 45 min}}
services:
  portal: {in_each: {london: {instances: 4}, leeds: {instances: 2}}, capacity_each: 4000 users, overload: serve, needs: ledger}
  ledger: {in: london, instances: 2, failover: patroni, copies: {dr: {in: leeds, promoted_by: dba}}}
users: {branches: {count: 12000, enter: portal@london, fallback: portal@leeds}}
objectives: {back: {rto: 1 h, after: site}, headroom: {utilization: 100%}}
",
    );
    let both = "It lasts that long out of hours (70% of the week), and otherwise 22 min.";
    assert_says(&hadr_view::TextStyle::new(false).with_width(200).answer(&report), &["12,000 67 min", both]);
    assert_says(&view::page(&report), &[both]);
}

#[test]
fn stages_of_nearly_the_same_length_are_one() {
    let report = mean_times(
        "
hadr: 1
services: {crm: {}, wiki: {}, bi: {}}
users: {sales: {count: 100, enter: crm}, writers: {count: 100, enter: wiki}, analysts: {count: 10, enter: bi}}
incidents:
  all: [{at: 0 s, crash: crm, for: 10.6 h}, {at: 0 s, crash: wiki, for: 11.4 h}, {at: 0 s, crash: bi, for: 30 h}]
objectives: {back: {rto: 1 h, after: incident}}
",
    );
    assert_says(&view::answer(&report, false), &["210 11 h of them 10 30 h"]);
}

#[test]
fn a_managed_service_is_down_by_its_sla_and_waiting_work_is_no_downtime() {
    let text = "hadr: 1
services: {worker: {instances: 3, capacity_each: 120 jobs/s, needs: queue}, queue: {sla: 99.9%}}
users: {jobs: {rate: 150 jobs/s, enter: worker, backlog: unlimited}}
objectives: {prompt: {delay: 10 min}}
study: {year: {trials: 2}}";
    let model = crate::support::model(text);
    let report = hadr::Study::new(&model).trials(0).run().unwrap();
    crate::support::assert_says(
        &hadr::view::answer(&report, false),
        &["queue is down, as its SLA allows", "work that waits in a backlog is not downtime"],
    );
}

#[test]
fn one_trial_has_no_percentiles() {
    let model = crate::support::model("hadr: 1\nservices: {web: {}}\nusers: {staff: {count: 1, enter: web}}");
    for (trials, has_percentiles) in [(1, false), (20, true)] {
        let report = hadr::Study::new(&model).trials(trials).without_annual_estimate().run().unwrap();
        let text = view::full(&report, false);
        let heading = text.lines().find(|line| line.contains(&format!("worst of {trials}"))).expect("a table");
        assert_eq!(heading.contains("p95"), has_percentiles, "{text}");
    }
}
