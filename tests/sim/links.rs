//! Replication, catch-up, rebuilds and restores divide the bandwidth of their direction.

use crate::support::{
    MustReplace, Tolerance, assert_near, assert_says, figure, hadr_in, read, run_mean_times, temp_dir,
};
use hadr::Report;
use hadr::results::{Held, Metric};

const TOLERANCE: Tolerance = Tolerance::Absolute(0.01);

const HOUR: f64 = 3600.0;
/// To notice and to decide.
const OPERATOR: f64 = 900.0;
const DEFAULT_LAG: f64 = 1.0;

/// 4.5 TB take 10 h at 1 Gbit/s. The site is rebuilt after 1 h.
const RESTORES: &str = "
hadr: 1
places: [dc, cloud]
links: {wan: {between: [dc, cloud], bandwidth: 1 Gbit/s}}
services:
  files: {in: dc, data: {size: 4.5 TB, throughput: 2 TB/h}, backups: {nightly: {every: 1 day, in: cloud}}}
  mail: {like: files}
  erp: {like: files}
users: {staff: {count: 10, enter: erp, needs: [files, mail]}}
incidents: {fire: {destroy: dc, for: 1 h}}
objectives:
  all: {rto: 12 h, after: incident, of: staff}
  mail: {rto: 12 h, after: incident, of: mail}
";

/// 20 MB/s are 160 Mbit/s.
const REPLICATED: &str = "
hadr: 1
places: [a, b]
links: {wan: {between: [a, b], bandwidth: 100 Mbit/s}}
services:
  db: {in: [a, b], failover: {decided_by: on-call, replication: asynchronous, write_rate: 20 MB/s}}
users: {staff: {count: 100, enter: db}}
incidents: {fire: {at: 24 h, destroy: a}}
objectives: {kept: {rpo: 1 year}}
";

fn run(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

fn judged(report: &Report, objective: &str) -> f64 {
    report.objectives.iter().find(|verdict| verdict.name == objective).unwrap().value
}

/// What `db` loses in the fire.
fn loss(settings: &[&str]) -> f64 {
    figure(&run(REPLICATED, settings), "fire", "db", Metric::DataLost)
}

#[test]
fn restores_together_take_the_time_of_all_their_bytes() {
    let begin = HOUR + OPERATOR;
    assert_near!(judged(&run(RESTORES, &[]), "all"), begin + 30.0 * HOUR, TOLERANCE);

    // A third of the link carries 1.5 TB in 10 h. The others then have half of it each.
    let unequal = run(RESTORES, &["services.mail.data.size=1.5 TB"]);
    assert_near!(judged(&unequal, "mail"), begin + 10.0 * HOUR, TOLERANCE);
    assert_near!(judged(&unequal, "all"), begin + 10.5e12 / 125e6, TOLERANCE);

    // The fixed parts use no bandwidth.
    assert_near!(
        judged(&run(RESTORES, &["services.files.restore.duration=2 h"]), "all"),
        begin + 32.0 * HOUR,
        TOLERANCE
    );
}

#[test]
fn a_restore_gets_what_the_writes_in_its_direction_leave() {
    let with_writes = |sites: &str| {
        let failover = "{decided_by: on-call, replication: asynchronous, write_rate: 25 MB/s}";
        let text =
            RESTORES.must_replace("services:", &format!("services:\n  db: {{in: {sites}, failover: {failover}}}"));
        judged(&run(&text, &["incidents.fire={corrupt: mail}", "services.files.restore.noticed_after=0 s"]), "mail")
    };
    assert_near!(with_writes("[dc, cloud]"), OPERATOR + 4.5e12 / 125e6, TOLERANCE);
    assert_near!(with_writes("[cloud, dc]"), OPERATOR + 4.5e12 / 100e6, TOLERANCE);
}

#[test]
fn writes_beyond_the_bandwidth_become_lag() {
    assert_near!(loss(&[]), 24.0 * HOUR * (1.0 - 100.0 / 160.0) + DEFAULT_LAG, TOLERANCE);
    assert_near!(loss(&["services.db.failover.replication=synchronous"]), 9.0 * HOUR, TOLERANCE);
    assert_near!(loss(&["links.wan.bandwidth=160 Mbit/s"]), DEFAULT_LAG, TOLERANCE);
}

#[test]
fn no_rpo_is_met_while_the_lag_grows() {
    let report = run(REPLICATED, &["links.wan.bandwidth=159 Mbit/s"]);
    let verdict = &report.objectives[0];
    assert_eq!((verdict.verdict, verdict.value), (Held::Missed, f64::INFINITY));
    assert_eq!(verdict.note.as_deref(), Some("160 Mbit/s of writes from a to b exceed the 159 Mbit/s of wan"));
    assert!(report.findings.iter().any(|finding| finding.key == "links.wan.bandwidth"));
    assert_eq!(run(REPLICATED, &["links.wan.bandwidth=161 Mbit/s"]).objectives[0].verdict, Held::Met);
}

#[test]
fn a_backup_is_newer_than_a_replica_that_falls_behind() {
    let worst = |settings: &[&str]| {
        let loss = run(REPLICATED, settings).disasters.remove(0).services.remove(0);
        (loss.worst, loss.survivor.unwrap())
    };
    assert_eq!(worst(&[]), (f64::INFINITY, "replica db/2".into()));
    assert_eq!(
        worst(&["services.db.backups={daily: {every: 1 day, in: b}}"]),
        (24.0 * HOUR, "backup daily in b".into())
    );
}

#[test]
fn a_service_shares_the_growing_lag_of_its_storage() {
    let text = REPLICATED.must_replace("services:", "services:\n  erp: {in: b, stored_on: db}");
    assert_eq!(run(&text, &["objectives.kept.rpo={at_most: 1 year, of: erp}"]).objectives[0].verdict, Held::Missed);
}

#[test]
fn services_share_only_their_own_direction() {
    let verdict = |sites: &str| {
        let services = format!("services:\n  mail: {{like: db, in: {sites}}}");
        let report = run(&REPLICATED.must_replace("services:", &services), &["services.db.failover.write_rate=7 MB/s"]);
        report.objectives[0].verdict
    };
    assert_eq!([verdict("[a, b]"), verdict("[b, a]")], [Held::Missed, Held::Met]);
}

/// The second line carries half of the writes for 4 h. The first then sends 5 s of writes each second, and so gains 4.
#[test]
fn a_lag_that_a_slow_second_line_leaves_drains_afterwards() {
    let links = "links={wan: {between: [a, b], bandwidth: 100 MB/s}, second: {between: [a, b], bandwidth: 10 MB/s, latency: 1 ms}}";
    for (minutes, hours) in [(0, 2.0), (15, 1.0), (31, 0.0)] {
        let events = format!("incidents.fire=[{{at: 1 h, cut: wan, for: 4 h}}, {{at: 5 h {minutes} min, destroy: a}}]");
        assert_near!(loss(&[links, &events]), hours * HOUR + DEFAULT_LAG, TOLERANCE);
    }
}

/// The copy has missed 4 h, and gains 4 s each second.
#[test]
fn a_copy_catches_up_no_faster_than_its_link() {
    let settings = [
        "services.db.in=a",
        "services.db.copies={dr: {in: b, lag: 5 s}}",
        "links.wan.bandwidth=100 MB/s",
        "incidents.fire=[{at: 1 h, cut: wan, for: 4 h}, {at: 5 h 15 min, destroy: a}]",
    ];
    assert_near!(loss(&settings), 3.0 * HOUR + 5.0, TOLERANCE);
}

/// 80 Mbit/s reach 100 after ln 1.25 / ln 1.2 years, and 138 after three.
#[test]
fn capacity_says_when_growth_fills_a_link() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), REPLICATED).unwrap();
    let command = "capacity s.yaml --growth 20% -P services.db.failover.write_rate=10MB/s";
    let text = hadr_in(directory.path(), command).exits(4).stdout;
    assert_says(
        &text,
        &["wan runs out of headroom in 15 months", "+25%", "wan needs more than 138 Mbit/s from a to b in year 3"],
    );

    let json = hadr_in(directory.path(), &format!("{command} --format json")).stdout;
    let link = &serde_json::from_str::<serde_json::Value>(&json).unwrap()["capacity"]["links"][0];
    assert_near!(link["headroom"]["month"].as_f64().unwrap(), 12.0 * 1.25_f64.ln() / 1.2_f64.ln(), TOLERANCE);
    assert_near!(link["needed"].as_f64().unwrap(), 10e6 * 1.2_f64.powi(3), TOLERANCE);
}

/// Ten hours after Monday 00:00, the replica lacks 3.75 h.
#[test]
fn max_lag_keeps_a_synchronous_replica_behind_a_full_link_from_taking_over() {
    let recovery = |max_lag: &str| {
        let failover = format!(
            "services.db.failover={{witness: managed, forced_by: on-call, replication: synchronous, write_rate: 20 MB/s, max_lag: {max_lag}}}"
        );
        let text = REPLICATED.must_replace("decided_by: on-call, ", "");
        judged(
            &run(&text, &[&failover, "incidents.fire.at=10 h", "objectives={back: {rto: 5 min, after: incident}}"]),
            "back",
        )
    };
    assert!(recovery("4 h") < 60.0);
    assert!(recovery("3.5 h") > OPERATOR);
}

/// A restore of 1.8 TB takes 2 h at its throughput, and 4 h at 1 Gbit/s. It begins 75 min after a corruption.
const ON_ARRAY: &str = "
hadr: 1
places: [prod, dr]
links: {wan: {between: [prod, dr], bandwidth: 1 Gbit/s}}
services:
  san: {in: [prod, dr], failover: {decided_by: on-call, promotion: 30 min, replication: {asynchronous: {lag: 15 min}}}}
  esx: {in_each: [prod, dr], instances: 2, reschedule: {like: vmware-ha, noticed_after: 18 s}, needs: san}
  erp:
    runs_on: esx
    in: [prod, dr]
    instances: 1
    stored_on: san
    data: {size: 1.8 TB, throughput: 250 MB/s}
    backups: {nightly: {every: 1 day, at: '01:00', duration: 2 h, in: prod}}
    restore: {noticed_after: 1 h}
users: {staff: {count: 800, enter: erp}}
objectives:
  back: {rto: 4 h, of: erp, after: incident}
  kept: {rpo: 24 h, of: erp, after: incident}
";

fn on_array(events: &str, objective: &str) -> f64 {
    judged(&run(ON_ARRAY, &[&format!("incidents={{attack: [{{at: Tue 12:00, corrupt: erp}}, {events}]}}")]), objective)
}

/// The restore is replicated from 13:15 to 17:15, and with a lag of 15 min. The backups burn with `prod`.
#[test]
fn a_restore_onto_an_array_reaches_its_replica_only_over_the_link() {
    assert_eq!(on_array("{at: Tue 12:40, cut: wan, for: 48 h}, {at: Tue 20:00, destroy: prod}", "kept"), f64::INFINITY);
    assert_eq!(on_array("{at: Tue 17:29, destroy: prod}", "kept"), f64::INFINITY);
    assert_near!(on_array("{at: Tue 17:31, destroy: prod}", "kept"), 12.25 * HOUR, TOLERANCE);
}

#[test]
fn a_replica_of_the_array_that_a_corruption_has_missed_undoes_it() {
    assert_near!(
        on_array("{at: Tue 11:00, cut: wan, for: 48 h}, {at: Tue 12:30, destroy: prod}", "kept"),
        1.75 * HOUR,
        TOLERANCE
    );
}

#[test]
fn a_restore_goes_to_the_site_of_the_array() {
    assert_near!(on_array("{at: Tue 06:00, crash: san/1, for: 24 h}", "back"), OPERATOR + 4.0 * HOUR, TOLERANCE);
}

/// The writes of the array leave 400 Mbit/s, at which 1.8 TB take 10 h.
#[test]
fn a_restore_onto_a_synchronous_array_waits_for_its_replica() {
    let settings = [
        "services.san.failover.replication=synchronous",
        "services.san.failover.write_rate=600 Mbit/s",
        "incidents={attack: {at: Tue 12:00, corrupt: erp}}",
    ];
    assert_near!(judged(&run(ON_ARRAY, &settings), "back"), OPERATOR + 10.0 * HOUR, TOLERANCE);
}

/// The replica was cut off before the corruption, and is the only server left.
#[test]
fn a_server_copies_nothing_from_itself() {
    let settings = [
        "services.db.failover.write_rate=1 MB/s",
        "services.db.data={size: 18 TB, throughput: 250 MB/s}",
        "services.db.restore={noticed_after: 1 h}",
        "incidents.fire=[{at: 11 h, cut: wan, for: 48 h}, {at: 12 h, corrupt: db}, {at: 12 h 55 min, destroy: a}]",
        "objectives={back: {rto: 1 h, after: incident}}",
    ];
    assert!(judged(&run(REPLICATED, &settings), "back") < 2.0 * OPERATOR);
}
