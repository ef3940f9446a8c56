//! A restore takes the copy whose expected duration plus data loss is least, and every figure follows that choice.

use crate::support::{
    MustReplace, RunOptions, Tolerance, assert_near, assert_says, read, run_failures, run_mean_times, try_read,
};
use hadr::results::{Held, Metric, Report, Verdict};
use hadr::view;

const TOLERANCE_HOURS: Tolerance = Tolerance::Absolute(0.002);

const HOUR: f64 = 3600.0;

/// A restore takes 1 h from disk, and 40 h over the link. The operator needs 15 min.
const DISK_AND_CLOUD: &str = "
hadr: 1
places: {main: {failures: {}}, vault: {failures: {}}}
links: {wan: {between: [main, vault], bandwidth: 100 Mbit/s, failures: {}}}
services:
  db:
    in: main
    failures: {}
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 h, in: main}, cloud: {every: 1 day, in: vault}}
    corruptions: {mistake: {mtbf: 10 years, noticed_after: {uniform: [1 h, 1 h]}}}
users: {staff: {count: 10, enter: db}}
objectives: {back: {rto: 4 h, after: data}, kept: {rpo: 4 h, after: data}}
";

/// The cloud now takes 10 h and is at most 1 h old, so the disk is taken until it is 10 + 1 - 1 = 10 h old.
const FRESH_CLOUD: [&str; 3] =
    ["links.wan.bandwidth=400 Mbit/s", "services.db.backups.disk.every=1 day", "services.db.backups.cloud.every=1 h"];

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

fn hours(report: &Report, objective: &str) -> f64 {
    report.objectives.iter().find(|verdict| verdict.name == objective).expect("the objective").value / HOUR
}

fn with_fresh_cloud<'a>(settings: &[&'a str]) -> Vec<&'a str> {
    [&FRESH_CLOUD[..], settings].concat()
}

#[test]
fn an_hour_of_writes_is_not_worth_39_hours_of_downtime() {
    let report = run_failures(read(DISK_AND_CLOUD, &[]).designs.remove(0), &RunOptions::default());
    assert_near!(hours(&report, "back"), 1.25, TOLERANCE_HOURS);
    assert_near!(hours(&report, "kept"), 1.0 + 1.0, TOLERANCE_HOURS);
    let note = report.objectives[0].note.as_deref().expect("a note");
    assert_says(note, &["only if db takes its data from backup disk", "backup cloud", "39 h longer"]);
    let plan = view::plan(&report, None, &[]).expect("a plan");
    assert_says(&plan, &["on-call restores db from backup disk, unless backup cloud is newer by over 39 h"]);
}

/// 1,800 GB take 1 h from disk, and 40 h or 20 h over the link.
#[test]
fn the_results_have_the_delay_of_the_newer_backup() {
    for (bandwidth, exact) in [("100 Mbit/s", 40.0 - 1.0), ("200 Mbit/s", 20.0 - 1.0)] {
        let report = report(DISK_AND_CLOUD, &[&format!("links.wan.bandwidth={bandwidth}")]);
        let saved: serde_json::Value = serde_json::from_str(&view::json(&report)).unwrap();
        let notes = saved["objectives"][0]["notes"].as_array().expect("notes");
        let note = notes.iter().find(|note| note["kind"] == "older_backup").expect("the note");
        assert_eq!([&note["subject"], &note["source"], &note["newer"]], ["db", "backup disk", "backup cloud"]);
        assert_near!(note["delay"].as_f64().unwrap() / HOUR, exact, TOLERANCE_HOURS);
    }
}

#[test]
fn a_pass_that_holds_with_any_backup_has_no_note() {
    assert_eq!(report(DISK_AND_CLOUD, &["objectives.back.rto=2 days"]).objectives[0].note, None);
}

#[test]
fn the_named_source_is_taken_while_it_has_a_copy() {
    let named = report(DISK_AND_CLOUD, &["services.db.restore.from=cloud"]);
    assert_near!(hours(&named, "back"), 40.25, TOLERANCE_HOURS);
    assert_near!(hours(&named, "kept"), 24.0 + 1.0, TOLERANCE_HOURS);
    let expired = report(DISK_AND_CLOUD, &["services.db.restore.from=disk", "services.db.backups.disk.keep=1 h"]);
    assert_near!(hours(&expired, "back"), 40.25, TOLERANCE_HOURS);

    let problems = try_read(DISK_AND_CLOUD, &["services.db.restore.from=clod"]).err().expect("an error");
    assert_says(&problems.render(false), &["no backup or copy `clod`", "did you mean `cloud`?"]);
}

#[test]
fn the_order_of_the_backups_changes_nothing() {
    let [disk, cloud] = ["disk: {every: 1 h, in: main}", "cloud: {every: 1 day, in: vault}"];
    let swapped = DISK_AND_CLOUD.must_replace(&format!("{disk}, {cloud}"), &format!("{cloud}, {disk}"));
    let equal_ages = ["services.db.backups.cloud.every=1 h"];
    let all_equal = ["services.db.backups.cloud={every: 1 h, in: main}", "objectives.fire={rpo: 1 h, after: disaster}"];
    for settings in [&[][..], &equal_ages, &all_equal, &FRESH_CLOUD] {
        let [one, other] = [DISK_AND_CLOUD, &swapped].map(|text| report(text, settings));
        assert_eq!(one.rows, other.rows, "{settings:?}");
        // A reason lists the backups in the order of the file.
        let verdicts = |report: &Report| Vec::from_iter(report.objectives.iter().map(Verdict::brief));
        assert_eq!(verdicts(&one), verdicts(&other), "{settings:?}");
        assert_eq!(one.disasters, other.disasters, "{settings:?}");
    }
}

/// With both times stated, the cloud is new again when the disk is 9.5 h old, and is preferred from then on.
#[test]
fn most_is_lost_just_before_the_choice_changes() {
    let [disk, cloud] = ["services.db.backups.disk.at=02:00", "services.db.backups.cloud.at=00:30"];
    for (times, age) in [(vec![], 10.0), (vec![disk], 10.0), (vec![cloud], 10.0), (vec![disk, cloud], 9.5)] {
        let report = report(DISK_AND_CLOUD, &with_fresh_cloud(&times));
        assert_near!(hours(&report, "back"), 10.25, TOLERANCE_HOURS);
        assert_near!(hours(&report, "kept"), age + 1.0, TOLERANCE_HOURS);
    }
}

/// Each stated time gives the loss that the rule demands, so the worst of them is that of the open schedule.
#[test]
fn each_age_of_the_disk_backup_gives_the_loss_of_the_cheaper_source() {
    let text = format!("{DISK_AND_CLOUD}incidents: {{attack: {{at: 'Tue 23:59', corrupt: db}}}}");
    for (at, age) in [("23:00", 1.0), ("15:00", 9.0), ("14:00", 10.0), ("13:00", 1.0), ("01:00", 1.0)] {
        let disk = format!("services.db.backups.disk.at={at}");
        // The cloud is 59 min and 1 s old, so the disk of 14:00 is preferred by a second.
        let more = [disk.as_str(), "services.db.backups.cloud.at=23:59:59", "services.db.restore.noticed_after=0 s"];
        let report = report(&text, &with_fresh_cloud(&more));
        let lost = report.rows.iter().find(|row| row.when == "attack" && row.metric == Metric::DataLost);
        assert!((lost.expect("a loss").value / HOUR - age).abs() < 0.02, "{at}: {lost:?}");
    }
}

#[test]
fn an_rpo_that_only_the_choice_misses_names_the_key() {
    let design = read(DISK_AND_CLOUD, &FRESH_CLOUD).designs.remove(0);
    let missed = run_failures(design, &RunOptions::default());
    assert_eq!(missed.objectives[1].verdict, Held::Missed);
    assert_says(
        &view::json(&missed),
        &["to save 9 h. With `restore.from: cloud` it loses up to 2 h", "which meets the RPO"],
    );

    let when = missed.objectives[1].when.clone();
    assert_eq!(when.as_deref(), Some("mistake of db just before a slower backup is preferred"));
    assert_near!(
        hours(&report(DISK_AND_CLOUD, &with_fresh_cloud(&["services.db.restore.from=cloud"])), "kept"),
        2.0,
        TOLERANCE_HOURS
    );
}

/// The time of a restore is drawn, but the operator goes by its mean of 4 h, and always takes the copy.
#[test]
fn no_operator_foresees_how_long_a_restore_takes() {
    let text = "
hadr: 1
services:
  db:
    failures: {}
    failover: {}
    copies: {late: {delay: 8 h, lag: 0 s, restore: {exponential: 4 h}}}
    backups: {hourly: {every: 1 h}}
    restore: {noticed_after: {uniform: [1 h, 1 h]}, duration: {exponential: 4 h}}
users: {staff: {count: 10, enter: db}}
incidents: {attack: {corrupt: db}}";
    let report = run_failures(read(text, &[]).designs.remove(0), &RunOptions::default());
    let lost = report.rows.iter().find(|row| row.when == "attack" && row.metric == Metric::DataLost).expect("a loss");
    assert!(lost.drawn.expect("random trials").worst < 1.01 * HOUR, "{lost:?}");
}

/// The daily backup is beside the new servers, and the hourly one 10 h away from them.
const THREE_SITES: &str = "
hadr: 1
places: {main: {failures: {}}, dr: {failures: {}}, vault: {failures: {}}}
links:
  near: {between: [main, dr], failures: {}}
  far: {between: [dr, vault], bandwidth: 400 Mbit/s, failures: {}}
services:
  db:
    in: main
    failures: {}
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, in: dr}, cloud: {every: 1 h, in: vault}}
    restore: {to: dr}
users: {staff: {count: 10, enter: db}}
objectives: {kept: {rpo: 4 h, after: disaster}}
";

#[test]
fn the_table_of_disasters_and_a_restore_that_never_begins_follow_the_choice() {
    for (setting, mean, worst) in [
        ("title=by the rule", 0.5, 10.0),
        ("services.db.restore.to=null", 0.5, 10.0),
        ("links.far.bandwidth=100 Mbit/s", 12.0, 24.0),
        ("services.db.restore.from=cloud", 0.5, 1.0),
        ("services.db.restore.from=disk", 12.0, 24.0),
    ] {
        let report = report(THREE_SITES, &[setting]);
        let loss = &report.disasters.iter().find(|disaster| disaster.site == "main").expect("main").services[0];
        assert_near!(loss.mean / HOUR, mean, TOLERANCE_HOURS);
        assert_near!(loss.worst / HOUR, worst, TOLERANCE_HOURS);
        assert_near!(hours(&report, "kept"), worst, TOLERANCE_HOURS);
    }
}

/// The cloud is newer by 2 h, which is not worth its 9 h more, so nobody waits for it. At 23 h, it is.
#[test]
fn an_unreachable_source_is_awaited_only_if_it_is_better() {
    let events = "incidents.fire=[{at: 'Tue 12:00', destroy: main}, {at: 'Tue 12:00', cut: far, for: 5 h}]";
    for (at, exact) in [("09:30", 1.25), ("12:30", 5.0 + 0.25 + 10.0)] {
        let disk = format!("services.db.backups.disk.at={at}");
        let objective = "objectives.back={rto: 4 h, after: incident}";
        let report = report(THREE_SITES, &[events, &disk, "services.db.backups.cloud.at=00:30", objective]);
        assert_near!(hours(&report, "back"), exact, TOLERANCE_HOURS);
    }
}

/// The disk is back 2 h after the corruption, when the restore from the cloud has 39.25 h to go.
#[test]
fn a_slow_restore_starts_over_when_a_faster_source_returns() {
    let text = DISK_AND_CLOUD.must_replace("vault: {failures: {}}}", "vault: {failures: {}}, shed: {failures: {}}}");
    let settings = [
        "services.db.backups.disk.in=shed",
        "services.db.corruptions=null",
        "services.db.restore.noticed_after=1 h",
        "incidents.attack=[{at: 10 h, corrupt: db}, {at: 10.5 h, outage: shed, for: 1.5 h}]",
    ];
    assert_near!(hours(&report(&text, &settings), "back"), 1.0 + 1.0, TOLERANCE_HOURS);
}

/// The array is back after 1.25 h. The backup of the guest takes 4 h more, after a new decision.
const ON_AN_ARRAY: &str = "
hadr: 1
places: {main: {failures: {}}}
services:
  san:
    failures: {}
    backups: {snapshot: {every: 1 h}}
    restore: {duration: 1 h}
    corruptions: {bug: {mtbf: 10 years, noticed_after: 1 h}}
  erp: {failures: {}, stored_on: san, backups: {nightly: {every: 1 day}}, restore: {duration: 4 h}}
users: {staff: {count: 10, enter: erp}}
objectives: {back: {rto: 2 h, after: data}, kept: {rpo: 26 h, of: erp, after: data}}
";

#[test]
fn a_service_keeps_the_data_of_its_storage_unless_its_backup_is_worth_the_time() {
    let hourly = report(ON_AN_ARRAY, &[]);
    assert_near!(hours(&hourly, "back"), 1.25, TOLERANCE_HOURS);
    assert_near!(hours(&hourly, "kept"), 1.0 + 1.0, TOLERANCE_HOURS);
    let plan = view::plan(&hourly, None, &[]).expect("a plan");
    assert_says(&plan, &["erp goes on from its recovered volume, unless backup nightly is newer by over 4 h"]);

    let weekly = "services.san.backups.snapshot.every=7 days";
    let missed = run_failures(read(ON_AN_ARRAY, &[weekly]).designs.remove(0), &RunOptions::default());
    assert_says(&view::json(&missed), &["erp takes its data from its recovered volume to save 4 h"]);
    assert_near!(hours(&report(ON_AN_ARRAY, &[weekly]), "kept"), 24.0 + 4.0 + 1.0, TOLERANCE_HOURS);
    assert_near!(
        hours(&report(ON_AN_ARRAY, &[weekly, "services.erp.restore.from=nightly"]), "kept"),
        24.0 + 1.0,
        TOLERANCE_HOURS
    );
}

/// Patching can abort the daily backup, which is then 48 h - 30 min old, and still better than 40 h more.
#[test]
fn maintenance_aborts_the_backup_that_would_be_taken() {
    let settings = [
        "links.wan.bandwidth=50 Mbit/s",
        "services.db.backups={disk: {every: 1 day, duration: 1 h}, cloud: {every: 6 h}}",
        "maintenance.patch={of: db, every: 7 days, duration: {uniform: [30 min, 30 min]}}",
    ];
    let alone = report(DISK_AND_CLOUD, &[&settings[..], &["services.db.backups.cloud=null"]].concat());
    assert!(hours(&alone, "kept") > 48.0);
    assert_near!(hours(&report(DISK_AND_CLOUD, &settings), "kept"), hours(&alone, "kept"), TOLERANCE_HOURS);
}

/// A mistake loses over 4 h if the disk is 3 h to 9 h + the age of the cloud old, which is 6.5 h of the 24 on average.
#[test]
fn the_annual_risk_follows_the_choice() {
    let settings =
        with_fresh_cloud(&["services.db.corruptions.mistake.mtbf=1 year", "objectives.rare.write_loss=1 per year"]);
    let mut design = read(DISK_AND_CLOUD, &settings).designs.remove(0);
    design.scenario.study.year.trials = Some(200);
    let report = crate::support::run(&design, &RunOptions { trials: Some(0), ..RunOptions::default() });
    let per_year = report.objectives.iter().find(|verdict| verdict.name == "rare").expect("the objective").value;
    // Ten years in each trial give about 540 such losses, with a standard error of 4.3%.
    assert!((per_year / (6.5 / 24.0) - 1.0).abs() < 3.3 * 0.043, "{per_year}");
}

/// The restore from the only backup takes 20 h, and begins at 04:25. The west returns at 06:00 without quorum.
#[test]
fn a_restore_from_the_only_backup_starts_over_when_a_replica_returns() {
    let text = "
hadr: 1
places: [east, north, west, vault]
assume: {promotion: 5 min}
services:
  db:
    in: [east, north, west]
    failover: {promotion: 1 min, replication: {asynchronous: {lag: 0 s}}}
    backups: {daily: {every: 1 day, at: '03:00', duration: 0 s, in: vault}}
    restore: {duration: 20 h}
users: {staff: {count: 100, in: east, enter: db}}
incidents: {it: [{at: Mon 02:00, outage: west, for: 4 h}, {at: Mon 04:00, destroy: [east, north], for: 10 min}]}
objectives: {back: {rto: 5 h, after: it}, kept: {rpo: 5 h, after: it}}
";
    let report = report(text, &[]);
    assert_near!(hours(&report, "back"), 2.0 + (5.0 + 1.0) / 60.0, TOLERANCE_HOURS);
    assert_near!(hours(&report, "kept"), 2.0, TOLERANCE_HOURS);
}

/// The restore from the copy begins at 04:25. From 06:00 the backup needs 1 h, and loses 3 h.
#[test]
fn a_restore_from_a_copy_starts_over_if_a_backup_that_returns_saves_more_than_it_loses() {
    let text = "
hadr: 1
places: [east, west, vault]
services:
  db:
    in: east
    failover: {promotion: 0 s}
    copies: {late: {in: west, lag: 0 s, delay: 1 h, promoted_by: nobody, restore: 20 h}}
    backups: {daily: {every: 1 day, at: '01:00', duration: 0 s, in: vault}}
    restore: {duration: 1 h}
users: {staff: {count: 100, in: east, enter: db}}
incidents: {it: [{at: Mon 03:00, outage: vault, for: 3 h}, {at: Mon 04:00, destroy: db/1, for: 10 min}]}
objectives: {back: {rto: 5 h, after: it}, kept: {rpo: 5 h, after: it}}
";
    for (copy_hours, recovery, loss) in [(20, 3.0, 3.0), (5, 5.0 + 25.0 / 60.0, 0.0)] {
        let report = report(text, &[&format!("services.db.copies.late.restore={copy_hours} h")]);
        assert_near!(hours(&report, "back"), recovery, TOLERANCE_HOURS);
        assert_near!(hours(&report, "kept"), loss, TOLERANCE_HOURS);
    }

    // At 16:25, 8 h are left of the restore from the copy.
    let later = text.must_replace("for: 3 h", "for: 805 min");
    let report = report(&later, &["objectives.kept.rpo=1 h"]);
    let reason = hadr_view::TextStyle::new(false).with_width(400).explained(&report, &report.objectives[1]);
    assert_says(&reason, &["to save 7 h"]);
}

/// `a` starts over from `b` even when its own backup is new, and so is ready when the west is destroyed.
#[test]
fn a_pass_that_needs_the_older_data_of_another_member_says_so() {
    let text = "
hadr: 1
places: [east, west, vault]
services:
  db: {members: [a, b], failover: {quorum: 1, promotion: 1 min, replication: {asynchronous: {lag: 0 s}}}}
  a: {in: east, backups: {daily: {every: 1 day, duration: 0 s, in: vault}}, restore: {duration: 40 h}}
  b: {in: west, backups: {often: {every: 4 h, duration: 0 s, in: vault}}, restore: {duration: 30 min}}
users: {staff: {count: 100, in: east, enter: db}}
incidents: {it: [{at: Mon 04:00, destroy: [a, b], for: 10 min}, {at: Mon 09:00, destroy: west}]}
objectives: {back: {rto: 5 h, after: it}}
";
    let report = report(text, &[]);
    let note = report.objectives[0].note.as_deref().expect("a note");
    assert_says(note, &["if a takes its data from b", "backup daily"]);
}

/// 450 GB take 20 h from `c` and 1 h from `b`, which returns at 06:00. So `a` is ready when both are destroyed.
#[test]
fn a_restore_from_a_distant_member_starts_over_when_a_near_one_returns() {
    let text = "
hadr: 1
places: [east, north, west]
links:
  metro: {between: [east, north], bandwidth: 1 Gbit/s}
  wan: {between: [east, west], bandwidth: 50 Mbit/s}
  other: {between: [north, west], bandwidth: 50 Mbit/s}
services:
  db:
    members: [a, b, c]
    failover: {quorum: 1, promotion: 1 min, resync_per_hour: 0 s, replication: {asynchronous: {lag: 0 s}}}
  a: {in: east, data: {size: 450 GB, throughput: 1 GB/s}, restore: {duration: 0 s}}
  b: {like: a, in: north}
  c: {like: a, in: west}
users: {staff: {count: 100, in: east, enter: db}}
incidents:
  it:
    - {at: Mon 03:00, outage: north, for: 3 h}
    - {at: Mon 04:00, destroy: a, for: 10 min}
    - {at: Mon 09:00, destroy: [north, west]}
objectives: {kept: {rpo: 1 min, of: db, after: it}}
";
    assert_near!(hours(&report(text, &[]), "kept"), 0.0, TOLERANCE_HOURS);
}

/// The loss that a reason promises with `restore.from` is the RPO's figure once that key is stated.
#[test]
fn a_reason_promises_the_loss_that_the_named_source_gives() {
    let text = "
hadr: 1
places: {main: {failures: {}}, vault: {failures: {}}}
links: {wan: {between: [main, vault], bandwidth: 100 Mbit/s, failures: {}}}
services:
  db:
    in: main
    failures: {}
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups:
      disk: {every: 1 day, at: '20:00', duration: 1 h, in: main}
      cloud: {every: 6 h, duration: 1 h, in: vault}
    restore: {noticed_after: 2 h}
    corruptions: {mistake: {mtbf: 10 years}}
users: {staff: {count: 10, enter: db}}
incidents:
  attack: {at: 'Tue 01:00', corrupt: db}
  gap: [{at: 'Mon 03:00', outage: vault, for: 8 h}, {at: 'Mon 19:00', corrupt: db}]
objectives: {kept: {rpo: 1 min, of: db, after: attack}}
";
    let (at_22, any_time) = ("services.db.backups.cloud.at=22:00", "objectives.kept.after=data");
    // The second term is the time until the corruption is noticed.
    for (mut settings, loss) in [
        // Both times are stated, so the cloud is 3 h old.
        (vec![at_22], 3.0 + 2.0),
        // A backup that is running when the data is corrupted is complete before anyone notices.
        (vec![any_time], 6.0 + 2.0),
        (vec![any_time, at_22], 6.0 + 2.0),
        // One that has run for 30 min is not.
        (vec![any_time, at_22, "services.db.restore.noticed_after=30 min"], 6.5 + 0.5),
        // One run falls into the outage, and the next is due just after the corruption.
        (vec!["objectives.kept.after=gap", "services.db.backups.cloud.every=10 h"], 2.0 * 10.0 + 2.0),
    ] {
        let unnamed = view::json(&report(text, &settings));
        settings.push("services.db.restore.from=cloud");
        assert_near!(hours(&report(text, &settings), "kept"), loss, TOLERANCE_HOURS);
        assert_says(&unnamed, &[&format!("`restore.from: cloud` it loses up to {loss} h")]);
    }
}

/// The cloud is 1 h old and takes 20 h, of which 12 h are left when the disk returns. That takes 1 h, so it is preferred
/// until it is 1 + 12 - 1 = 12 h old.
#[test]
fn most_is_lost_with_a_backup_that_is_only_just_worth_starting_over() {
    let text = "
hadr: 1
places: [main, near, far]
links:
  lan: {between: [main, near]}
  wan: {between: [main, far], bandwidth: 200 Mbit/s}
people: {on-call: {notice: 0 s, decide: 0 s}}
services:
  db:
    in: main
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: near}, cloud: {every: 1 day, at: '03:00', duration: 0 s, in: far}}
    restore: {noticed_after: 0 s}
users: {staff: {count: 10, enter: db}}
incidents: {it: [{at: Tue 03:30, outage: near, for: 8.5 h}, {at: Tue 04:00, corrupt: db}]}
objectives: {kept: {rpo: 11 h, of: db, after: it}}
";
    let stated = |at: &str| hours(&report(text, &[&format!("services.db.backups.disk.at={at}")]), "kept");
    assert_near!(stated("16:01"), 12.0 - 1.0 / 60.0, TOLERANCE_HOURS);
    assert_near!(stated("15:59"), 1.0, TOLERANCE_HOURS);
    assert_near!(hours(&report(text, &[]), "kept"), 12.0, TOLERANCE_HOURS);
}

/// The cloud is 1 h old and takes 20 h, and the disk 1 h. So at first, the disk is preferred until it is 20 h old.
#[test]
fn the_worst_age_of_a_backup_follows_all_events_of_an_incident() {
    let text = "
hadr: 1
places: [main, near, far]
links:
  lan: {between: [main, near]}
  wan: {between: [main, far], bandwidth: 200 Mbit/s}
people: {on-call: {count: 2, notice: 0 s, decide: 0 s}}
services:
  db:
    in: main
    tier: 2
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: near}, cloud: {every: 1 day, at: '03:00', duration: 0 s, in: far}}
    restore: {noticed_after: 0 s}
  erp:
    in: main
    tier: 1
    data: {size: 270 GB, throughput: 500 MB/s}
    backups: {cloud: {every: 1 day, at: '03:00', duration: 0 s, in: far}}
    restore: {noticed_after: 0 s}
users: {staff: {count: 10, enter: db}}
incidents: {it: [{at: Tue 04:00, corrupt: db}, OTHER_EVENTS]}
objectives: {kept: {rpo: 11 h, of: db, after: it}}
";
    let urgent = "{at: Tue 05:00, corrupt: erp}";
    for (events, loss) in [
        // A restore from the disk is aborted. When it returns, 12 h are left of the next one from the cloud.
        ("{at: Tue 04:30, outage: near, for: 8 h}".to_owned(), 12.0),
        // After 1 h, the restore from the cloud falls 3 h behind that of `erp`.
        (urgent.to_owned(), 20.0 - 1.0 + 3.0),
        // A restore from the disk that begins only then is aborted.
        (format!("{urgent}, {{at: Tue 05:30, outage: near, for: 8 h}}"), 20.0),
        // The cloud is out of reach until 30 min are left from the disk. It then takes 19.5 h longer.
        ("{at: Tue 03:30, outage: far, for: 1 h}".to_owned(), 1.0 + 19.5),
        // The second damage is of no concern to `db`.
        ("{at: Wed 10:00, corrupt: erp}".to_owned(), 20.0),
    ] {
        let kept = hours(&report(&text.must_replace("OTHER_EVENTS", &events), &[]), "kept");
        assert!((kept - loss).abs() < 0.002, "{events}: {kept} h");
    }

    // The disk is now preferred until it is 30 h old. It is at most 24 h old, or at least 36 h if a run is missed.
    let missed_run = text.must_replace("OTHER_EVENTS", "{at: Mon 08:00, outage: near, for: 8 h}");
    assert_near!(hours(&report(&missed_run, &["services.db.backups.cloud.at=17:00"]), "kept"), 24.0, TOLERANCE_HOURS);

    // No backup is between 12 h and 20 h old. Mean times meet the worst age, which random trials rarely draw.
    let sampled = run_failures(read(&missed_run, &[]).designs.remove(0), &RunOptions::default());
    assert_near!(hours(&sampled, "kept"), 12.0, TOLERANCE_HOURS);

    // If its logs are missed, a base backup of any age can be the newest that the disk has.
    let missed_logs = text.must_replace("OTHER_EVENTS", "{at: Mon 15:00, outage: near, for: 2 h}");
    let with_logs = report(&missed_logs, &["services.db.backups.disk.logs_every=12 h"]);
    assert_near!(hours(&with_logs, "kept"), 20.0, TOLERANCE_HOURS);

    // While the cloud is out of reach, the disk is taken at any age, unless it has expired.
    let no_cloud = text.must_replace("OTHER_EVENTS", "{at: Tue 03:30, outage: far, for: 30 h}");
    let late = ["services.db.restore.noticed_after=1 h", "services.db.backups.disk.keep=1 day"];
    assert_near!(hours(&report(&no_cloud, &late), "kept"), 24.0, TOLERANCE_HOURS);
}

/// `db` takes 8 h from the cloud, or 12 h beside `files`, and 1 h from the disk. The operator needs 15 min.
const WAREHOUSE: &str = "
hadr: 1
places: [main, far]
links: {wan: {between: [main, far], bandwidth: 100 Mbit/s}}
people: {on-call: {count: 2, notice: 5 min, decide: 10 min}}
services:
  db:
    in: main
    capacity_each: 30 jobs/s
    data: {size: 360 GB, throughput: 100 MB/s}
    backups: {disk: {every: 1 day, at: '02:00', duration: 0 s, in: main}, cloud: {every: 4 h, duration: 0 s, in: far}}
    restore: {duration: 0 s, noticed_after: 0 s}
  files:
    in: main
    data: {size: 180 GB, throughput: 100 MB/s}
    backups: {cloud: {every: 4 h, duration: 0 s, in: far}}
    restore: {duration: 0 s, noticed_after: 0 s}
users: {feed: {rate: 10 jobs/s, enter: db, backlog: {limit: 225000 jobs}}}
incidents:
  one: {at: Tue 10:00, corrupt: db}
  both: {at: Tue 10:00, corrupt: [db, files]}
  offline: [{at: Tue 08:00, destroy: db, for: 10 min}, {at: Tue 08:00, cut: wan, for: 5 h}]
objectives: {back: {rto: 10 h, of: db, after: one}}
";

fn first_reason(report: &Report) -> String {
    hadr_view::TextStyle::new(false).with_width(400).explained(report, &report.objectives[0])
}

/// A quarter of the random trials take the cloud, so the verdict has its 8 h already.
#[test]
fn a_pass_that_includes_the_slow_source_has_no_note_about_it() {
    let sampled = run_failures(read(WAREHOUSE, &[]).designs.remove(0), &RunOptions::default());
    assert_near!(hours(&sampled, "back"), 8.25, TOLERANCE_HOURS);
    assert!(!view::json(&sampled).contains("older_backup"), "{:?}", sampled.objectives[0].note);
}

/// The disk is 6 h old, so the cloud would not be worth its 7 h more even within reach.
#[test]
fn a_source_that_is_too_slow_is_not_blamed_for_being_out_of_reach() {
    let reason = first_reason(&report(WAREHOUSE, &["objectives.back={rto: null, rpo: 5 h, after: offline}"]));
    assert_says(&reason, &["to save 7 h", "`restore.from: cloud` it loses up to 4 h"]);
    assert!(!reason.contains("out of reach"), "{reason}");
}

/// The backlog is full 6 h into the copy. `db` then gets 22.5 GB/h for 2 h, and twice that once `files` is done.
#[test]
fn a_reason_has_the_amount_that_is_copied_during_the_outage() {
    let settings = ["services.db.restore.from=cloud", "objectives.back={rto: 1 h, of: feed, after: both}"];
    assert_says(&first_reason(&report(WAREHOUSE, &settings)), &["225 of the 360 GB of db", "83.3 Mbit/s"]);
    // With disks that take 36 GB/h, the link is no limit after 8 h, when 180 GB are left. The backlog is full after 9 h.
    let slow_disks = ["services.db.data.throughput=10 MB/s", "users.feed.backlog.limit=333000 jobs"];
    let reason = first_reason(&report(WAREHOUSE, &[&settings[..], &slow_disks].concat()));
    assert_says(&reason, &["144 of the 360 GB of db at 10 MB/s"]);
}

/// The disk of `san` is preferred to its cloud until it is 20 h old. `db` then takes its own backup only if that is newer
/// by over 2 h, so it loses the same.
#[test]
fn a_service_and_its_storage_are_at_their_tipping_points_together() {
    let text = "
hadr: 1
places: [main, far]
links: {wan: {between: [main, far], bandwidth: 200 Mbit/s}}
services:
  san:
    in: main
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: main}, cloud: {every: 1 day, at: '03:00', duration: 0 s, in: far}}
    restore: {noticed_after: 0 s}
  db: {in: main, stored_on: san, backups: {dump: {every: 1 day, duration: 0 s, in: main}}, restore: {duration: 2 h}}
users: {staff: {count: 10, enter: db}}
incidents: {it: {at: Tue 04:00, corrupt: san}}
objectives: {san: {rpo: 1 h, of: san, after: it}, db: {rpo: 1 h, of: db, after: it}}
";
    let report = report(text, &[]);
    assert_near!(hours(&report, "san"), 20.0, TOLERANCE_HOURS);
    assert_near!(hours(&report, "db"), 20.0, TOLERANCE_HOURS);
}

/// `san` loses most with an old cloud: its disk is then preferred until it is 24 + 20 - 1 h old. `db` loses most with a
/// newer cloud: it keeps its volume until that is 1 + 8 h old.
#[test]
fn services_on_one_storage_each_get_their_own_worst_ages() {
    let text = "
hadr: 1
places: [main, far]
links: {wan: {between: [main, far], bandwidth: 200 Mbit/s}}
services:
  san:
    in: main
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {disk: {every: 2 days, duration: 0 s, in: main}, cloud: {every: 1 day, duration: 0 s, in: far}}
    restore: {noticed_after: 0 s}
  db: {in: main, stored_on: san, backups: {dump: {every: 1 h, duration: 0 s, in: main}}, restore: {duration: 8 h}}
users: {staff: {count: 10, enter: db}}
incidents: {it: {at: Tue 04:00, corrupt: san}}
objectives: {san: {rpo: 1 h, of: san, after: it}, db: {rpo: 1 h, of: db, after: it}}
";
    let report = report(text, &[]);
    assert_near!(hours(&report, "san"), 43.0, TOLERANCE_HOURS);
    assert_near!(hours(&report, "db"), 9.0, TOLERANCE_HOURS);
}

/// From the cloud, `db` takes 3 h, or 13 h behind `erp`. From the disk it takes 9 min.
const SHARED_LINK: &str = "
hadr: 1
places: [main, far]
links: {wan: {between: [main, far], bandwidth: 200 Mbit/s}}
people: {on-call: {count: 2, notice: 0 s, decide: 0 s}}
services:
  db:
    in: main
    tier: 2
    data: {size: 270 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: main}, cloud: {every: 4 h, duration: 0 s, in: far}}
    restore: {duration: 0 s, noticed_after: 0 s}
  erp:
    in: main
    tier: 1
    data: {size: 900 GB, throughput: 500 MB/s}
    backups: {disk: {every: 1 day, duration: 0 s, in: main}, cloud: {every: 1 day, duration: 0 s, in: far}}
    restore: {duration: 0 s, noticed_after: 0 s}
users: {staff: {count: 10, enter: db}}
incidents: {it: {at: Tue 04:00, corrupt: [db, erp]}}
objectives: {kept: {rpo: 12 h, of: db, after: it}}
";

/// `erp` takes its cloud only if that is new, and so never with the oldest backups.
#[test]
fn a_new_backup_of_another_service_can_be_the_worst() {
    assert_near!(hours(&report(SHARED_LINK, &[]), "kept"), 4.0 + 13.0 - 0.15, TOLERANCE_HOURS);
    let stated = report(SHARED_LINK, &["services.db.backups.disk.at=14:00"]);
    assert_near!(hours(&stated, "kept"), 14.0, TOLERANCE_HOURS);
}

/// The cloud of `erp` is preferred to its disk, which is 19 h old, until it is 9.5 h old. `db` keeps its volume until
/// that is 9 min older than its own disk.
#[test]
fn a_volume_can_come_from_a_source_that_the_storage_leaves_at_its_oldest() {
    let settings = [
        "services.db.stored_on=erp",
        "services.db.backups.disk.every=4 h",
        "services.erp.backups.disk.at=09:00",
        "incidents.it.corrupt=erp",
    ];
    assert_near!(hours(&report(SHARED_LINK, &settings), "kept"), 4.0 + 0.15, TOLERANCE_HOURS);
}

#[test]
fn an_rpo_that_depends_on_other_restores_says_so() {
    let note = |settings: &[&str]| {
        let report = report(SHARED_LINK, &[&["objectives.kept.rpo=20 h"], settings].concat());
        let is_open = view::json(&report).contains("backup_ages");
        assert_eq!(report.objectives[0].verdict, if is_open { Held::Undecided } else { Held::Met });
        is_open.then(|| report.objectives[0].note.clone().unwrap())
    };
    assert_says(&note(&[]).expect("a note"), &["db may take an older or slower backup", "`restore.from`"]);
    assert_eq!(note(&["services.db.restore.from=cloud"]), None);
    assert_eq!(note(&["incidents.it.corrupt=db"]), None);
    // Even the oldest disk meets this one.
    assert_eq!(note(&["objectives.kept.rpo=25 h"]), None);
    // The other restore has no source behind the link.
    assert_eq!(note(&["services.erp.backups.cloud.in=main"]), None);
    // A stated time has no tipping point, but can be at risk all the same.
    assert!(note(&["services.db.backups.disk.at=05:00"]).is_some());
    // The most urgent restore waits for no other.
    assert_eq!(note(&["services.erp.tier=3"]), None);
}

/// With both off-site backups new, `db` waits 10 h for `erp`, and then takes 3 h.
#[test]
fn the_worst_recovery_does_not_depend_on_the_names_of_the_backups() {
    for name in ["cloud", "tape"] {
        let text = SHARED_LINK.must_replace("cloud: {every: 4 h", &format!("{name}: {{every: 1 day"));
        let report = report(&text, &["objectives.back={rto: 12 h, of: db, after: it}"]);
        assert_near!(hours(&report, "back"), 10.0 + 3.0, TOLERANCE_HOURS);
    }
}

/// `db` gives up its volume before `erp` is known to need the link. It returns to it, if that is at most 13 h older than
/// its cloud.
#[test]
fn a_volume_that_was_given_up_is_weighed_again() {
    let san = "services.san={in: main, backups: {disk: {every: 2 days, duration: 0 s}}, restore: {noticed_after: 0 s}}";
    let settings = [
        san,
        "services.db.stored_on=san",
        "services.erp.stored_on=san",
        "services.erp.backups.cloud.every=4 h",
        "incidents.it.corrupt=san",
    ];
    assert_near!(hours(&report(SHARED_LINK, &settings), "kept"), 4.0 + 13.0, TOLERANCE_HOURS);
}

/// From its newer cloud, `db` takes 3 h, and misses the RTO only if it also waits for `erp`.
#[test]
fn a_note_names_all_services_whose_newer_backups_would_delay_the_recovery() {
    let settings = [
        "services.db.backups={disk: {every: 1 day, at: '02:00'}, cloud: {every: 1 day, at: '03:00'}}",
        "services.erp.backups={disk: {at: '02:00'}, cloud: {at: '03:00'}}",
        "objectives.kept={rpo: null, rto: 5 h, of: db, after: it}",
    ];
    let note = report(SHARED_LINK, &settings).objectives[0].note.clone().expect("a note");
    assert_says(&note, &["only if some of db", "erp", "all the newest"]);
}

/// Random trials draw the ages of these backups, and so can take all three clouds: 0.5 + 5 + 3 + 10 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_pass_that_includes_all_slow_sources_has_no_note_about_them() {
    let mut text = "
hadr: 1
places: [prod, dr, far]
links: {metro: {between: [prod, dr], bandwidth: 1 Gbit/s}, wan: {between: [dr, far], bandwidth: 200 Mbit/s}}
people: {ops: {count: 3, notice: 0 s, decide: 30 min}}
users: {staff: {count: 50, enter: files}}
objectives: {back: {rto: 19 h, of: files, after: disaster}}
services:
"
    .to_owned();
    for (name, tier, size, disk_at, every, cloud_at) in [
        ("orders", 1, 450, "20:00", 1, "00:00"),
        ("wms", 2, 270, "00:18", 2, "00:00"),
        ("files", 3, 900, "22:00", 4, "03:00"),
    ] {
        text += &format!(
            "
  {name}:
    in: prod
    tier: {tier}
    data: {{size: {size} GB, throughput: 250 MB/s}}
    backups:
      disk: {{every: 1 day, at: '{disk_at}', duration: 1 h, in: dr}}
      cloud: {{every: {every} h, at: '{cloud_at}', in: far}}
    restore: {{to: dr, decided_by: ops, duration: 0 s}}"
        );
    }
    let sampled = run_failures(read(&text, &[]).designs.remove(0), &RunOptions::default());
    assert_near!(hours(&sampled, "back"), 18.5, TOLERANCE_HOURS);
    assert!(!view::json(&sampled).contains("older_backup"), "{:?}", sampled.objectives[0].note);
}

/// `SHARED_LINK` with more services like `erp`, whose clouds are in this place.
fn with_further_services(count: usize, cloud_in: &str) -> String {
    let names = Vec::from_iter((0..count).map(|number| format!("app{number}")));
    let mut services = String::new();
    for name in &names {
        services += &format!(
            "  {name}:
    in: main
    tier: 1
    data: {{size: 90 GB, throughput: 500 MB/s}}
    backups: {{disk: {{every: 1 day, duration: 0 s, in: main}}, cloud: {{every: 1 day, duration: 0 s, in: {cloud_in}}}}}
    restore: {{duration: 0 s, noticed_after: 0 s}}
"
        );
    }
    SHARED_LINK
        .must_replace("users:", &format!("{services}users:"))
        .must_replace("[db, erp]", &format!("[db, erp, {}]", names.join(", ")))
        .must_replace("count: 2", "count: 20")
}

#[test]
fn services_that_share_nothing_do_not_hide_the_worst_age() {
    assert_near!(hours(&report(&with_further_services(14, "main"), &[]), "kept"), 4.0 + 13.0 - 0.15, TOLERANCE_HOURS);
}

/// Each further cloud takes the link for 1 h before that of `db`.
#[test]
fn the_worst_age_counts_the_restores_of_all_that_share_a_link() {
    let report = report(&with_further_services(6, "far"), &[]);
    assert_near!(hours(&report, "kept"), 4.0 + 13.0 + 6.0 - 0.15, TOLERANCE_HOURS);
}

/// People take 10 min to 4 h to decide, and so at most 3.8 h at 95%. The restore then takes 9 min from the disk, and 3 h
/// from the newer cloud.
#[test]
fn a_note_on_the_source_follows_the_random_trials_with_the_newest_backup() {
    let has_note = |rto: &str| {
        let settings = [
            "people.on-call.decide={uniform: [10 min, 4 h]}",
            "services.db.backups={disk: {every: 1 day, at: '02:00'}, cloud: {every: 1 day, at: '03:00'}}",
            "incidents.it.corrupt=db",
            &format!("objectives.kept={{rpo: null, rto: {rto}, of: db, after: it}}"),
        ];
        let sampled = run_failures(read(SHARED_LINK, &settings).designs.remove(0), &RunOptions::default());
        assert_eq!(sampled.objectives[0].verdict, Held::Met);
        view::json(&sampled).contains("older_backup")
    };
    assert!(has_note("6 h"));
    assert!(!has_note("7 h"));
}

/// `db` begins with its cloud, which is up to 24 h old and takes 20 h. After 5 h, `erp` needs the link for 9 h. The disk
/// of `db` takes 1 h, and is then worth 15 + 9 - 1 h of writes.
#[test]
fn the_backups_of_each_service_are_oldest_at_its_own_damage() {
    let settings = [
        "services.db.data.size=1800 GB",
        "services.db.backups={disk: {every: 2 days}, cloud: {every: 1 day}}",
        "services.erp.data.size=810 GB",
        "services.erp.backups={disk: {every: 2 days}, cloud: {every: 4 h}}",
        "incidents.it=[{at: Tue 04:00, corrupt: db}, {at: Tue 09:00, corrupt: erp}]",
    ];
    assert_near!(hours(&report(SHARED_LINK, &settings), "kept"), 24.0 + 15.0 + 9.0 - 1.0, TOLERANCE_HOURS);
}
