//! Restores that fail or wait, in random trials and in the annual estimate, and what is assumed of a guest's storage.
//! `tests/fixtures/answers` has the figures with mean times.

use crate::support::{self, MustReplace, RunOptions, read, run, run_failures, run_mean_times, sample_size, widened};
use hadr::results::{Held, Metric, Scorecard};

const HOUR: f64 = 3_600.0;
const YEAR: f64 = 8_760.0 * HOUR;

const BACKED_UP: &str = "hadr: 1
places: {main: {failures: {}}, vault: {failures: {}}}
links: {wan: {between: [main, vault], failures: {}}}
services:
  db:
    in: main
    failures: {}
    backups: {nightly: {every: 1 day, at: '00:00', in: vault}}
    restore: {noticed_after: 1 h, duration: 10 h}
users: {staff: {count: 10, enter: db}}
people: {on-call: {notice: 0 s, decide: 0 s}}
";

fn verdict(text: &str, settings: &[&str]) -> Held {
    let design = support::read(text, settings).designs.remove(0);
    run_failures(design, &RunOptions::default()).objectives[0].verdict
}

/// One failed restore loses 34 h, and two lose 58 h.
#[test]
fn an_rpo_is_judged_on_the_probability_of_failed_restores() {
    let text = format!("{BACKED_UP}incidents: {{attack: {{at: '09:00', corrupt: db}}}}");
    for (success, limit, confidence, expected) in [
        ("99%", "1 day", "98%", Held::Met),
        ("99%", "1 day", "99.5%", Held::Missed),
        ("80%", "2 days", "92%", Held::Met),
        ("80%", "2 days", "98%", Held::Missed),
    ] {
        let backup = format!("services.db.backups.nightly.success={success}");
        let objective = format!("objectives.data.rpo={{at_most: {limit}, after: data, confidence: {confidence}}}");
        assert_eq!(verdict(&text, &[&backup, &objective]), expected, "{backup}, {objective}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn failed_restores_match_their_closed_forms_in_the_annual_estimate_sampled() {
    // Per year. A second failure during the recovery adds under 0.1%.
    let rate = 0.2;
    let disk = "services.db.failures={disk: {mtbf: 5 years, mttr: 2 h, destroys: true}}";
    // The number of attempts is geometric.
    let repeated = rate * (2.0 + 10.0 / 0.8) * HOUR / YEAR;
    // With two backups kept, two failures end the service, on average in the middle of the ten years. With one, so
    // would a second destruction before the next backup.
    let fatal = rate * ((2.0 + 10.0 * 1.03) * HOUR / YEAR + 0.03 * 0.03 * 5.0);
    let trials = sample_size(400, 2_000);
    // The width of an interval is inversely proportional to the root of the number of trials.
    let max_width = 0.3 * (2_000.0 / f64::from(trials)).sqrt();
    for (backup, exact) in [("{success: 80%}", repeated), ("{success: 97%, keep: 2 days}", fatal)] {
        let setting = format!("services.db.backups.nightly={backup}");
        let mut design = support::read(BACKED_UP, &[disk, &setting]).designs.remove(0);
        design.scenario.study.year.trials = Some(trials);
        let report = run(&design, &RunOptions { trials: Some(0), ..RunOptions::default() });
        let (low, high) = Scorecard::of(&report).unavailability.and_then(|row| row.interval).expect("an estimate");
        assert!(
            widened((low, high), trials, 2).contains(&exact) && high - low < max_width * exact,
            "{backup}: {low} to {high}, not {exact}"
        );
    }
}

/// The restore lasts from 10:00 to 20:00, and the directory fails at 11:00. Its repair exceeds 2 h in 13.5% of the trials.
#[test]
fn an_rto_covers_the_wait_for_a_startup_dependency() {
    let directory = "services:\n  ldap: {in: main, mtbf: 1 year, mttr: {exponential: 1 h}}";
    let incidents = "incidents: {attack: [{at: '09:00', corrupt: db}, {at: '11:00', crash: ldap}]}";
    let text = BACKED_UP.must_replace("services:", directory) + incidents;
    for (confidence, expected) in [("75%", Held::Met), ("95%", Held::Missed)] {
        let keys = "at_most: 12 h, after: data, accepts: undetected_corruption";
        let objective = format!("objectives.back.rto={{{keys}, confidence: {confidence}}}");
        let settings = ["services.db.needs={ldap: {only: start}}", &objective];
        assert_eq!(verdict(&text, &settings), expected, "{confidence}");
    }
}

#[test]
fn the_storage_of_a_guest_is_a_key_assumption_unless_it_is_stated() {
    let text = "
        hadr: 1
        places: {dc: {zones: 2}}
        services:
          metal: {instances: 4, reschedule: {like: vmware-ha, noticed_after: 18 s}}
          array: {instances: 2, failover: {replication: synchronous}}
          db: {runs_on: metal, stateful: true}
        users: {staff: {count: 10, enter: db}}";
    for (setting, expected) in [
        ("title=local", Some("local storage")),
        ("services.metal.needs=array", Some("shared storage on array")),
        ("services.db.placement.within=anywhere", None),
        ("services.db.placement.reschedule=never", None),
        ("services.db.stateful=false", None),
        ("places.dc=null", None),
    ] {
        let design = support::read(text, &[setting]).designs.remove(0);
        let assumption =
            design.assumed.iter().find(|assumed| assumed.path == "services.db.placement.within" && assumed.decides);
        assert_eq!(assumption.and_then(|assumed| assumed.source.split(',').next()), expected, "{setting}");
    }
}

/// The link carries twice the write rate, so 9 h after a cut of 10 h, the standby lacks 1 h of writes.
#[test]
fn a_member_keeps_what_it_has_received_of_a_catch_up() {
    let text = "
        hadr: 1
        places: [a, b]
        links: {wan: {between: [a, b], bandwidth: 100 Mbit/s}}
        services:
          east: {in: a, stateful: true}
          west: {in: b, stateful: true}
          db:
            members: [east, west]
            failover: {decided_by: on-call, replication: {asynchronous: {lag: 0 s}}, write_rate: 50 Mbit/s}
        users: {staff: {count: 10, enter: db}}
        incidents: {late: [{at: 1 h, cut: wan, for: 10 h}, {at: 20 h, destroy: a}]}
        objectives: {recent: {rpo: {at_most: 2 h, after: incident, of: db}}}";
    let lost = support::run_mean_times(support::baseline(text)).objectives[0].value;
    assert!((lost - HOUR).abs() < 60.0, "{lost}");
}

fn recovery_time(settings: &[&str]) -> f64 {
    let text = format!("{BACKED_UP}objectives: {{back: {{rto: 1 h}}}}");
    support::run_mean_times(support::read(&text, settings).designs.remove(0)).objectives[0].value
}

#[test]
fn a_trial_lasts_until_the_data_is_restored() {
    let keep = "services.db.backups.nightly.keep=7 years";
    let incident = "incidents={attack: {corrupt: db}}";
    for (settings, hours) in [
        ([incident, "services.db.restore.noticed_after=20 days", "title=late"], 10.0),
        ([incident, "services.db.restore.duration=20 days", "title=slow"], 480.0),
        ([incident, "services.db.restore.noticed_after=2 days", "study.incidents.horizon=14 h"], 10.0),
        (
            ["services.db.corruptions={r: {mtbf: 20 years}}", "services.db.restore.noticed_after=2 years", "title=x"],
            10.0,
        ),
    ] {
        let found = recovery_time(&[&settings[..], &[keep]].concat());
        assert!((found - hours * HOUR).abs() < 60.0, "{settings:?}: {found}");
    }
}

/// The service does not wait for its site, since the only failure of that is a fire.
#[test]
fn a_site_that_only_burns_has_no_plain_outage() {
    let fire = "places.main.failures={fire: {mtbf: 50 years, mttr: 30 days, destroys: true}}";
    let found = recovery_time(&[fire, "services.db.restore.to=vault"]);
    assert!((found - 10.0 * HOUR).abs() < 600.0, "{found}");
}

#[test]
fn corruption_needs_no_stated_restore() {
    for services in [
        "{db: {in: a, corruptions: {r: {mtbf: 20 years}}, restore: null}}",
        "{db: {members: [x, y], failover: {replication: async}}, x: {in: a, backups: {n: {every: 1 day}}}, \
         y: {in: b, instances: 3, pieces_needed: 1}}\n\
         incidents: {attack: [{crash: y/1, for: 5 h}, {at: 10 min, corrupt: x}]}",
    ] {
        let text = format!("hadr: 1\nplaces: [a, b]\nusers: {{staff: {{count: 1, enter: db}}}}\nservices: {services}");
        let report = support::run_mean_times(support::baseline(&text));
        assert!(report.rows.iter().any(|row| row.metric == Metric::DataLost && row.value > 0.0), "{services}");
    }
}

fn figure(text: &str, settings: &[&str]) -> f64 {
    run_mean_times(read(text, settings).designs.remove(0)).objectives[0].value
}

/// The directory is back after 15 min to decide and 30 min to promote, and each restore takes 4 h.
#[test]
fn a_restore_that_has_waited_for_a_dependency_needs_a_person_again() {
    let text = "
hadr: 1
places: [main, dr]
services:
  directory: {in: [main, dr], failover: {decided_by: on-call, promotion: 30 min}}
  wiki: {in: main, needs: directory, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 4 h, decided_by: admin}}
  files: {like: wiki}
  crm: {like: wiki}
users: {staff: {count: 50, enter: wiki, needs: [files, crm]}}
people: {admin: {count: 1, notice: 15 min, decide: 0 s}}
objectives: {back: {rto: 8 h, after: disaster}}
";
    for (people, hours) in [(1, 12.75), (2, 8.75), (3, 4.75)] {
        assert_eq!(figure(text, &[&format!("people.admin.count={people}")]), hours * 3600.0);
    }
}

const VAULT: &str = "
hadr: 1
places: [dc, vault]
services:
  db: {in: dc, needs: san, backups: {nightly: {every: 1 day, at: '22:00', duration: 1 h, in: vault}}, restore: {to: vault}}
  san: {in_each: [dc, vault]}
users: {staff: {count: 10, enter: db}}
incidents: {fire: {at: Wed 21:00, destroy: dc}}
objectives: {rpo: {at_most: 26 h, after: incident}}
";

/// Without Tuesday's backup, the writes from Mon 22:00 to Tue 18:00 and from Wed 06:00 to 21:00 are lost.
#[test]
fn no_backup_is_made_of_a_service_that_is_down() {
    assert_eq!(figure(VAULT, &[]), 23.0 * 3600.0);
    for failure in ["crash: db/1", "crash: san@dc", "outage: dc"] {
        let events =
            format!("incidents.fire=[{{at: Tue 18:00, {failure}, for: 12 h}}, {{at: Wed 21:00, destroy: dc}}]");
        assert_eq!(figure(VAULT, &[&events]), 35.0 * 3600.0, "{failure}");
    }
}

/// Monday's backup is the last good one. It would expire on Thursday at 22:00, before the operator comes.
#[test]
fn no_backup_expires_after_a_corruption_is_detected() {
    let settings = [
        "services.db.backups.nightly.keep=3 days",
        "services.db.restore={noticed_after: 2 days, decided_by: slow}",
        "people={slow: {notice: 1 day}}",
        "incidents.fire={at: Tue 12:00, corrupt: db}",
    ];
    assert_eq!(figure(VAULT, &settings), (14.0 + 48.0) * 3600.0);
}

/// From the crash: 10 min until the fire, 15 min to notice and to decide, and 4 h to restore.
#[test]
fn a_new_server_does_not_wait_for_the_repair_of_the_destroyed_one() {
    let settings = [
        "incidents.fire=[{at: Tue 10:00, crash: db/1, for: 10 days}, {at: Tue 10:10, destroy: dc}]",
        "objectives={back: {rto: 8 h, after: incident}}",
    ];
    assert_eq!(figure(VAULT, &settings), 4.0 * 3600.0 + 25.0 * 60.0);
}
