//! Data loss follows the logs of a backup, and a restore copies its base and the logs since.

use crate::support::{RunOptions, Tolerance, assert_near, assert_says, figure, read, run, run_mean_times, try_read};
use hadr::results::{Held, Metric, Report};
use hadr::view;
use hadr_core::seconds::HOUR;

/// The base takes 1 h to copy, and so does each day of logs.
const NIGHTLY: &str = "
hadr: 1
places: {main: {failures: {}}, vault: {failures: {}}}
links: {wan: {between: [main, vault], failures: {}}}
services:
  db:
    in: main
    failures: {}
    data: {size: 864 GB, throughput: 240 MB/s, write_rate: 10 MB/s}
    backups: {full: {every: 1 day, logs_every: 15 min, in: vault}}
    restore: {to: vault}
people: {on-call: {notice: 0 s, decide: 0 s}}
users: {staff: {count: 10, enter: db}}
objectives: {back: {rto: 1 min, after: [disaster, data]}, kept: {rpo: 1 min, after: [disaster, data]}}
";
const AT_TWO: &str = "services.db.backups.full.at=02:00";

/// PostgreSQL 15 as measured. It archives a segment of 4 MiB every 10 s.
const MEASURED: &str = "
hadr: 1
places: [main, vault]
services:
  db:
    in: main
    data: {size: 64 MiB, throughput: 2 MiB/s, write_rate: 0.4 MiB/s}
    backups: {base: {every: 120 s, logs_every: 10 s, in: vault}}
    restore: {to: vault}
people: {on-call: {notice: 0 s, decide: 0 s}}
users: {writer: {rate: 5 writes/s, enter: db}}
incidents: {loss: {destroy: main, at: 1 h}}
";

/// The search tries whole seconds.
const SECOND: Tolerance = Tolerance::Absolute(1.01);
const ROUNDING: Tolerance = Tolerance::Absolute(0.01);

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

/// Asserts the worst recovery time and data loss of `NIGHTLY`, in hours.
#[track_caller]
fn assert_worst(settings: &[&str], recovery: f64, loss: f64) -> Report {
    let report = report(NIGHTLY, settings);
    assert_near!(report.objectives[0].value, recovery * HOUR, SECOND, "recovery with {settings:?}");
    assert_near!(report.objectives[1].value, loss * HOUR, SECOND, "loss with {settings:?}");
    report
}

/// The real restores also fetched up to two segments that the base itself needs (4 s), and their base took up to 1.6 s
/// longer. Starting the server took up to 2 s.
#[test]
fn a_measured_restore_grows_with_the_age_of_its_base() {
    let typical = report(MEASURED, &[]);
    assert_near!(figure(&typical, "loss", "db", Metric::DataLost), 5.0, ROUNDING);
    assert_near!(figure(&typical, "loss", "writer", Metric::TimeToRecover), (64.0 + 0.4 * 60.0) / 2.0, ROUNDING);
    let ages = [7.0, 23.0, 36.0, 52.0, 69.0, 84.0, 98.0, 111.0];
    for (age, measured) in ages.into_iter().zip([38.7, 41.7, 43.7, 47.5, 49.7, 53.5, 55.2, 58.8]) {
        let report = report(MEASURED, &[&format!("services.db.backups.base.at={} s", 120.0 - age)]);
        let recovery = figure(&report, "loss", "writer", Metric::TimeToRecover);
        assert_near!(recovery, (64.0 + 0.4 * age) / 2.0, ROUNDING);
        assert_near!(recovery, measured, Tolerance::Absolute(4.0 + 1.6 + 2.0));
    }
}

#[test]
fn logs_are_useless_without_a_base() {
    for setting in ["in=main", "keep=30 s", "success=0%"] {
        let report =
            report(MEASURED, &["services.db.backups.base.keep=1 h", &format!("services.db.backups.base.{setting}")]);
        assert_eq!(figure(&report, "loss", "db", Metric::DataLost), f64::INFINITY, "{setting}");
    }
}

#[test]
fn the_worst_case_has_the_oldest_base_and_the_oldest_logs() {
    for start in [&[][..], &[AT_TWO]] {
        let report = assert_worst(start, 2.0, 0.25);
        let table = &report.disasters[0].services[0];
        assert_eq!([table.mean, table.worst], [450.0, 900.0]);
        let reasons = ["age of the logs of backup full", "backups.full.logs_every", "864 GB of db and 864 GB of logs"];
        assert_says(&view::json(&report), &reasons);
        assert_worst(&[start, &["services.db.backups.full.duration=6 h"]].concat(), 2.25, 0.25);
    }
}

#[test]
fn the_volume_follows_the_writes() {
    let unknown = "services.db.data.write_rate=null";
    assert_worst(&[unknown], 1.0, 0.25);
    assert_worst(&["study.demand=2x"], 4.0, 0.25);
    assert_worst(
        &[unknown, "services.db.failover={decided_by: on-call, promotion: 0 s, write_rate: 20 MB/s}"],
        3.0,
        0.25,
    );
    let office = "users.staff.demand={base: 0%, periods: [Mon-Fri 08:00-20:00]}";
    assert_worst(&[office], 1.5, 0.25);
    assert_worst(&[office, "services.db.backups.full.every=8 days"], 1.0 + 6.0 * 0.5, 0.25);
}

/// A cut of 1 h leaves 36 GB unsent, and 10 MB/s are free afterwards. Half of the hour is missing 30 min later.
#[test]
fn replication_reads_the_rate_of_the_data_too() {
    let replicated = [
        "services.db.in=[main, vault]",
        "services.db.backups=null",
        "services.db.restore=null",
        "services.db.failover={decided_by: on-call, replication: {asynchronous: {lag: 0 s}}}",
        "links.wan.bandwidth=20 MB/s",
        "incidents.fire=[{at: 1 h, cut: wan, for: 1 h}, {at: 150 min, destroy: main}]",
    ];
    assert_near!(figure(&report(NIGHTLY, &replicated), "fire", "db", Metric::DataLost), 0.5 * HOUR, SECOND);
}

#[test]
fn logs_are_replayed_until_just_before_a_corruption() {
    for (noticed, loss) in [("2 h", 2.0), ("5 min", 0.25)] {
        let mistake = format!("services.db.corruptions.mistake={{mtbf: 10 years, noticed_after: {noticed}}}");
        assert_worst(&[&mistake, "objectives.back.after=data", "objectives.kept.after=data"], 2.0, loss);
    }
}

/// The median attempt is the second. The bases are 12 h and 36 h old.
#[test]
fn an_unreadable_base_costs_time_but_no_data() {
    let report = report(NIGHTLY, &["services.db.backups.full.success=40%"]);
    assert_near!(figure(&report, "disaster main", "staff", Metric::TimeToRecover), (1.5 + 2.5) * HOUR, ROUNDING);
    assert_near!(figure(&report, "disaster main", "db", Metric::DataLost), 450.0, ROUNDING);
}

#[test]
fn logs_wait_for_a_link_and_then_catch_up() {
    for (cut, loss) in [("7 h", 6.0 * HOUR + 450.0), ("5 h", 450.0)] {
        let fire = format!("incidents.fire=[{{at: 8 h, cut: wan, for: {cut}}}, {{at: 14 h, destroy: main}}]");
        assert_near!(figure(&report(NIGHTLY, &[AT_TWO, &fire]), "fire", "db", Metric::DataLost), loss, ROUNDING);
    }
}

/// A reboot of 6 min can abort one base, or one log backup.
#[test]
fn maintenance_costs_an_interval_of_each() {
    let reboot = "maintenance.reboot={of: db, every: 1 week, duration: 6 min}";
    let window = "maintenance.reboot.at=Sun 01:57";
    for settings in [&[reboot][..], &[reboot, window], &[reboot, AT_TWO], &[reboot, window, AT_TWO]] {
        let report = assert_worst(settings, 1.0 + 47.9 / 24.0, 0.4);
        assert_near!(report.disasters[0].services[0].worst, 0.4 * HOUR, SECOND, "{settings:?}");
    }
    assert_worst(&[reboot, "maintenance.reboot.at=Sun 12:00", AT_TWO], 2.0, 0.4);
}

/// The logs take 30 min to copy on average, so a snapshot is preferred unless it is older than they by more than that.
#[test]
fn the_choice_of_a_source_counts_its_logs() {
    for (every, recovery, loss) in [("24 min", 1.0, 0.4), ("36 min", 2.0, 0.6), ("4 h", 2.0, 0.75)] {
        let snapshots = format!("services.db.backups.snapshot={{every: {every}, in: vault}}");
        let report = assert_worst(&[&snapshots], recovery, loss);
        assert_near!(report.disasters[0].services[0].worst, loss * HOUR, SECOND, "{every}");
    }
    // These logs take 15 min less to copy, so they are taken until they are 30 min old.
    assert_worst(&["services.db.backups.other={every: 12 h, logs_every: 2 h, in: vault}"], 2.0, 0.5);
}

#[test]
fn a_service_on_a_storage_has_its_own_logs() {
    let stored = [
        "services.san={in: main, failures: {}, backups: {tape: {every: 1 week, in: vault}}, restore: 1 h}",
        "services.db.stored_on=san",
        "services.db.restore.to=null",
        "incidents.fire={destroy: main, for: 1 h}",
    ];
    let report = report(NIGHTLY, &stored);
    assert_near!(figure(&report, "fire", "db", Metric::DataLost), 450.0, ROUNDING);
    assert_near!(figure(&report, "fire", "staff", Metric::TimeToRecover), (1.0 + 1.0 + 1.5) * HOUR, ROUNDING);
}

/// A disk fails 12 times a year, and then two thirds of all log ages exceed 5 min. The 2,400 expected losses have a
/// standard error of 2%.
#[test]
fn the_annual_risk_follows_the_logs() {
    let disks = [
        "services.db.failures={disk: {mtbf: 1 month, mttr: 1 h, destroys: true}}",
        "objectives.rare={write_loss: {at_most: once in 1 year, beyond: 5 min}}",
        "study.year={trials: 30, horizon: 10 years, sampling: plain}",
    ];
    let report = run(&read(NIGHTLY, &disks).designs[0], &RunOptions::default());
    assert_near!(report.objectives[2].value, 8.0, Tolerance::Relative(0.08));
}

#[test]
fn logs_must_be_more_frequent_than_their_base() {
    for (interval, message) in [("1 day", "must be shorter than `every`"), ("0 s", "`logs_every` cannot be 0")] {
        let setting = format!("services.db.backups.full.logs_every={interval}");
        assert_says(&try_read(NIGHTLY, &[&setting]).err().expect("an error").render(false), &[message]);
    }
}

/// The logs are written at 80 Mbit/s.
#[test]
fn logs_that_do_not_fit_their_link_pass_no_rpo() {
    let with = |bandwidth| report(NIGHTLY, &["objectives.kept.rpo.at_most=1 h", bandwidth]);
    assert_eq!(with("links.wan.bandwidth=90 Mbit/s").objectives[1].verdict, Held::Met);
    let thin = with("links.wan.bandwidth=70 Mbit/s");
    assert_eq!(thin.objectives[1].verdict, Held::Undecided);
    assert_says(&view::answer(&thin, false), &["log backups of db fall ever further behind"]);
}

/// Saturday's backup is aborted, so Sunday's ends 49 h after the start of Friday's. The service is down for 30 min of them.
#[test]
fn the_table_of_disasters_counts_the_duration_after_an_aborted_backup() {
    let mut settings = vec![
        "services.db.backups.full={at: '22:00', duration: 1 h, logs_every: null}",
        "maintenance.patch={of: db, every: 1 week, at: Sat 22:15, duration: 30 min}",
    ];
    assert_near!(report(NIGHTLY, &settings).disasters[0].services[0].worst, 48.5 * HOUR, SECOND);
    settings.push("services.db.backups.full.keep=2 days");
    assert_eq!(report(NIGHTLY, &settings).disasters[0].services[0].worst, f64::INFINITY);
}
