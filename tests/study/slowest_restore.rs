//! An RTO is judged at the ages of backups with which a restore ends last, and no restore starts over in vain.

use crate::support::{
    MustReplace, RunOptions, Tolerance, assert_near, assert_says, read, run_failures, run_mean_times,
};
use hadr::results::{Held, Report};
use hadr::view;

const TOLERANCE_HOURS: Tolerance = Tolerance::Absolute(0.002);

/// `db` takes 1 h from its disk and 20 h from its cloud. `erp` takes half of that, and goes first on the link.
const TWO_SERVICES: &str = "
hadr: 1
places: [main, near, far]
links: {wan: {between: [main, far], bandwidth: 200 Mbit/s}}
people: {on-call: {count: 20, notice: 0 s, decide: 0 s}}
services:
  db:
    in: main
    tier: 2
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: near}, cloud: {every: 1 day, duration: 0 s, in: far}}
    restore: {duration: 0 s, noticed_after: 0 s}
  erp:
    in: main
    tier: 1
    data: {size: 900 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: near}, cloud: {every: 4 h, duration: 0 s, in: far}}
    restore: {duration: 0 s, noticed_after: 0 s}
users: {staff: {count: 10, enter: db}}
incidents: {it: {at: Tue 04:00, corrupt: [db, erp]}}
objectives: {back: {rto: 15 h, of: db, after: it}}
";

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

fn hours(text: &str, settings: &[&str]) -> f64 {
    report(text, settings).objectives[0].value / 3600.0
}

/// Behind `erp`, the cloud would take 30 h, and save only 24 h of writes.
#[test]
fn a_service_takes_its_slow_source_if_the_others_leave_the_link_free() {
    let report = report(TWO_SERVICES, &[]);
    let verdict = &report.objectives[0];
    assert_eq!(verdict.verdict, Held::Missed);
    assert_near!(verdict.value / 3600.0, 20.0, TOLERANCE_HOURS);
    assert_eq!(verdict.when.as_deref(), Some("it with the backups that are slowest for db"));
}

/// The storage takes its cloud until that is 24 - 9.5 h old. If it is over 1 h old, `db` then restores its own disk.
#[test]
fn a_storage_can_be_worst_at_a_middle_age() {
    let settings = ["services.db.stored_on=erp", "services.erp.backups.cloud.every=1 day", "incidents.it.corrupt=erp"];
    let with_disk_only = TWO_SERVICES.must_replace(", cloud: {every: 1 day, duration: 0 s, in: far}}", "}");
    assert_near!(hours(&with_disk_only, &settings), 10.0 + 1.0, TOLERANCE_HOURS);
}

/// The disk fails after 30 min. If the cloud is then newer by less than 19 h, the restore has begun with the disk.
#[test]
fn a_restore_is_longest_if_it_begins_with_a_source_that_fails() {
    let settings = ["incidents.it=[{at: Tue 04:00, corrupt: db}, {at: Tue 04:30, outage: near, for: 2 days}]"];
    assert_near!(hours(TWO_SERVICES, &settings), 0.5 + 20.0, TOLERANCE_HOURS);
}

/// The site is rebuilt in 1 h. The disk then fails in the last moment of its 1 h.
#[test]
fn a_pair_of_failures_is_worst_at_a_middle_age_too() {
    let settings = [
        "places.main.failures={fire: {mtbf: 100 years, mttr: {uniform: [1 h, 1 h]}, destroys: true}}",
        "places.near.failures={outage: {mtbf: 10 years, mttr: {uniform: [5 h, 5 h]}}}",
        "services.db.backups.cloud.every=2 days",
        "services.erp=null",
        "incidents=null",
        "objectives.back={after: site main, then: site near, rto: 15 h}",
    ];
    assert_near!(hours(TWO_SERVICES, &settings), 1.0 + 1.0 + 20.0, Tolerance::Absolute(0.05));
}

#[test]
fn an_earlier_damage_to_another_service_does_not_hide_the_slow_source() {
    let settings = [
        "services.db.tier=1",
        "services.db.data.size=900 GB",
        "services.db.backups={disk: {every: 12 h}, cloud: {every: 4 h}}",
        "incidents.it=[{at: Mon 09:00, corrupt: erp}, {at: Tue 04:00, corrupt: db}]",
    ];
    assert_near!(hours(TWO_SERVICES, &settings), 10.0, TOLERANCE_HOURS);
}

#[test]
fn an_rto_says_if_restores_share_a_link_however_few_they_are() {
    let has_note = |further: usize| {
        let mut text = TWO_SERVICES.must_replace("rto: 15 h", "rto: 30 days");
        for number in 0..further {
            text = text.must_replace("users:", &format!("  app{number}: {{like: erp}}\nusers:"));
            text = text.must_replace("corrupt: [", &format!("corrupt: [app{number}, "));
        }
        view::json(&report(&text, &[])).contains("backup_ages")
    };
    assert!(has_note(1));
    assert!(has_note(11));
}

/// `db` misses a backup while `erp` takes 30 min from its disk, and then takes writes until its own damage, 2 h later.
#[test]
fn an_rpo_says_if_the_restore_of_a_dependency_could_raise_the_loss() {
    let has_note = |rpo: &str| {
        let settings = [
            "services.db.tier=1",
            "services.db.needs=erp",
            "incidents.it=[{at: Tue 02:00, corrupt: erp}, {at: Tue 04:00, corrupt: db}]",
            &format!("objectives.back={{rto: null, rpo: {rpo}}}"),
        ];
        let report = report(TWO_SERVICES, &settings);
        assert_near!(report.objectives[0].value / 3600.0, 24.0 + 2.0 - 0.5, TOLERANCE_HOURS);
        view::json(&report).contains("backup_ages")
    };
    // At worst, it makes no backup in those 2 h.
    assert!(has_note("25.9 h"));
    assert!(!has_note("26.1 h"));
}

/// With mean ages `erp` takes its disk. Random trials take the cloud in (14.5 / 24)² / 2 = 18% of the cases.
#[test]
fn a_condition_names_the_case_whose_timeline_shows_its_figure() {
    let settings = [
        "services.erp.backups.cloud.every=1 day",
        "services.erp.restore.noticed_after=1 h",
        "objectives.back={rto: 10.5 h, of: erp}",
    ];
    let report = run_failures(read(TWO_SERVICES, &settings).designs.remove(0), &RunOptions::default());
    assert_says(
        &view::json(&report),
        &["from the corruption itself, recovery takes 11 h (it just after backup cloud)"],
    );
}

/// `db` takes 3 h from its cloud, which is 5 h newer than its disk. After 2 h, `erp` needs the link for 10 h.
const INTERRUPTED: [&str; 4] = [
    "services.db.data.size=270 GB",
    "services.db.backups={disk: {at: '22:00'}, cloud: {at: '03:00'}}",
    "services.erp.backups={disk: {at: '07:00'}, cloud: {every: 1 day, at: '03:00'}}",
    "incidents.it=[{at: Tue 04:00, corrupt: db}, {at: Tue 06:00, corrupt: erp}]",
];

/// The disk would not bring `db` back before `erp`, so it is worth only 1 h - 9 min.
#[test]
fn a_restore_keeps_its_progress_while_a_dependency_takes_the_link() {
    let through_app = TWO_SERVICES.must_replace("users:", "  app: {in: main, needs: {erp: {tolerate: 5 min}}}\nusers:");
    for (text, needs) in [(TWO_SERVICES, "erp"), (TWO_SERVICES, "{erp: {tolerate: 5 min}}"), (&through_app, "app")] {
        let needs = format!("services.db.needs={needs}");
        let settings = [INTERRUPTED.as_slice(), &[&needs]].concat();
        assert_near!(hours(text, &settings), 2.0 + 10.0 + 1.0, TOLERANCE_HOURS);
    }
}

#[test]
fn a_restore_turns_to_its_disk_if_an_unrelated_service_takes_the_link() {
    assert_near!(hours(TWO_SERVICES, &INTERRUPTED), 2.0 + 0.15, TOLERANCE_HOURS);
}

/// `erp` takes the link for 10 h once `dir` is back. If that is after 30 min, `db` goes to its disk at once. If it is after
/// 4 h, `db` has had the 3 h that its cloud takes.
#[test]
fn a_restore_foresees_one_that_waits_for_another() {
    for (dir_takes, expected) in [("30 min", 0.15), ("4 h", 3.0)] {
        let dir = format!(
            "services.dir={{in: main, backups: {{disk: {{every: 1 h, in: near}}}}, restore: {{duration: {dir_takes}, noticed_after: 0 s}}}}"
        );
        let with_dir = [&dir, "services.erp.needs=dir", "incidents.it.corrupt=[db, erp, dir]"];
        assert_near!(hours(TWO_SERVICES, &[&INTERRUPTED[..3], &with_dir].concat()), expected, TOLERANCE_HOURS);
    }
}

/// `erp` takes 9 min from its disk, and up to 14 min more for the logs. If that is just over 10 min, `db` misses the
/// backup at 02:10, and takes writes until 04:00.
#[test]
fn the_worst_loss_counts_a_restore_that_is_only_just_not_tolerated() {
    let settings = [
        "services.db.needs={erp: {tolerate: 10 min}}",
        "services.db.backups.cloud.every=2 days",
        "services.erp.data={size: 270 GB, write_rate: 5 MB/s}",
        "services.erp.backups={disk: {logs_every: 1 h}, cloud: {every: 1 day}}",
        "incidents.it=[{at: Tue 02:00, corrupt: erp}, {at: Tue 04:00, corrupt: db}]",
        "objectives.back={rto: null, rpo: 1 day}",
    ];
    assert_near!(hours(TWO_SERVICES, &settings), 24.0 + 2.0 - 10.0 / 60.0, TOLERANCE_HOURS);
}
