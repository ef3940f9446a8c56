//! Scenarios whose worst time lies where schedules, random delays and failed attempts meet. The values follow from
//! arithmetic.

use super::cases::with_random_trials;
use super::week::{DAY, HOUR, MINUTE};
use crate::support::{MustReplace, model, study_mean_times};
use hadr::Study;
use hadr::results::{Held, Metric, Verdict};
use std::ops::RangeInclusive;

/// A search can only approach the time at which a value jumps.
fn near(seconds: f64) -> RangeInclusive<f64> {
    seconds - 2.0..=seconds + 2.0
}

fn with_mean_times(scenario: &str) -> Verdict {
    study_mean_times(&model(scenario)).objectives.swap_remove(0)
}

#[track_caller]
fn assert_missed(verdict: &Verdict, expected: RangeInclusive<f64>) {
    assert!(expected.contains(&verdict.value), "{} ({:?}) is not in {expected:?}", verdict.value, verdict.when);
    assert_eq!(verdict.verdict, Held::Missed);
}

/// On Wednesday night, one server has all 150 users, however many shoppers there are on Saturday.
#[test]
fn unrelated_users_do_not_choose_the_night_of_a_round() {
    let scenario = "
        hadr: 1
        places: {dc: {failures: {}}}
        services:
          web: {instances: 4, failures: {}}
          batch: {instances: 2, capacity_each: 100 users, overload: serve, failures: {}}
        users:
          shoppers: {count: 5000, enter: web, demand: {base: 20%, periods: [Sat 20:00-24:00]}}
          payroll: {count: 150, enter: batch, demand: {base: 20%, periods: [Wed 20:00-24:00]}}
        maintenance:
          patching: {of: batch, every: 1 month, at: '22:00', duration: 20 min, drain: 1 min}
        objectives: {headroom: {utilization: 80%}}";
    for count in ["count: 50", "count: 50000"] {
        let report = study_mean_times(&model(&scenario.must_replace("count: 5000", count)));
        let load = report.failure("maintenance patching").ok().and_then(|round| round.peak_load("batch"));
        assert_eq!(load.map(f64::round), Some(150.0), "{count}");
    }
}

/// The link aborts one backup, and the fire comes just before the next is complete: two days and 10 min.
#[test]
fn stress_lists_the_loss_after_an_aborted_backup() {
    let scenario = "
        hadr: 1
        places: {main: {failures: {fire: {mtbf: 100 years, mttr: 3 days, destroys: true}}}, far: {failures: {}}}
        links: {wan: {between: [main, far], mttr: {uniform: [10 min, 10 min]}}}
        services:
          db:
            in: main
            failures: {}
            backups: {nightly: {every: 1 day, at: '22:00', duration: 10 min, in: far}}
            restore: {to: far, duration: 3 h}
        users: {staff: {count: 100, enter: db}}";
    let report = Study::new(&model(scenario)).trials(0).threads(1).stress().expect("a report");
    let pairs = report.stress.expect("the result of stress").pairs;
    let losses = pairs.iter().flat_map(|pair| &pair.effects).filter(|effect| effect.metric == Metric::DataLost);
    let worst = losses.map(|effect| effect.value).fold(0.0, f64::max);
    assert!(near(2.0 * DAY + 10.0 * MINUTE).contains(&worst), "{worst}");
}

/// The standby fails in the last second of a failover of 70 min, at closing time on Thursday. The vendor then takes 86 h,
/// the repair 2 h, and the promotion 1 h.
#[test]
fn a_whole_failover_can_precede_the_longest_wait() {
    let scenario = "
        hadr: 1
        places: {north: {failures: {fire: {destroys: true}}}, south: {failures: {}}}
        people: {vendor: {hours: Mon-Fri 08:00-18:00, response: next business day}}
        services:
          db:
            in: [north, south]
            mttr: 2 h
            repair: vendor
            failover: {voters: managed, detect: {noticed_after: 600.5 s}, promotion: 1 h, replication: asynchronous}
        users: {staff: {count: 900, enter: db}}
        objectives: {back: {rto: 1 h, failures: 2}}";
    let worst = with_mean_times(scenario).value;
    assert!(near(70.0 * MINUTE + 89.0 * HOUR).contains(&worst), "{worst}");
}

/// Twice: 2 h for the repair, 15 min for the operator, and the copy of 1 TB with a day of logs at 30 MB/s.
#[test]
fn an_rpo_does_not_choose_the_phase_of_backups_for_an_rto() {
    let scenario = "
        hadr: 1
        services:
          db:
            failures: {crash: {mttr: 2 h, destroys: true}}
            backups: {disk: {every: 1 day, logs_every: 3 h}}
            data: {size: 1 TB, throughput: 1 TB/h, write_rate: 30 MB/s}
        users: {staff: {count: 900, enter: db}}
        objectives: {back: {rto: 1 h, failures: 2}, kept: {rpo: 1 h, failures: 2}}";
    let worst = with_mean_times(scenario).value;
    assert!(near(2.0 * (2.25 + 3.592) * HOUR).contains(&worst), "{worst}");
}

/// The second server fails just before the users of the first are back: twice 26 s.
#[test]
fn a_typed_pair_has_its_longest_interruption() {
    let scenario = "
        hadr: 1
        places: {dc: {failures: {}}}
        services:
          web: {instances: 3, capacity_each: 1000 users, mttr: {uniform: [4 h, 4 h]}}
        users:
          staff: {count: 900, enter: web}";
    let model = model(scenario);
    let study = Study::new(&model).trials(0).without_annual_estimate().threads(1);
    let report = study.replay("web, then web").run().expect("a report");
    let time = report.failure("web, then web").expect("the pair").recovery_time("staff").expect("an interruption");
    assert!(near(2.0 * 26.0).contains(&time), "{time}");
}

/// A crash at Tue 07:19:12 takes 101.2 min, because its sign-ins last into the peak.
#[test]
fn sign_ins_can_last_into_a_short_peak() {
    let scenario = "
        hadr: 1
        places: {dc: {failures: {}}}
        services:
          app:
            instances: 3
            capacity_each: 1000 users
            overload: refuse
            sign_in_rate_each: 0.1 users/s
            health_check: {noticed_after: 30 s}
            mttr: {uniform: [8 h, 8 h]}
        users: {staff: {count: 3000, enter: app, demand: {base: 50%, periods: [Tue 08:00-08:20]}}}
        objectives: {back: {rto: 101 min, until: 99% of users}}";
    assert_missed(&with_mean_times(scenario), 101.15 * MINUTE..=102.0 * MINUTE);
}

/// On Sunday evening the last good backup has 7 days left, and (10 - 7) / 9 of the attacks are noticed later.
#[test]
fn a_late_detection_can_outlast_the_last_good_backup() {
    let scenario = "
        hadr: 1
        services:
          files:
            backups: {weekly: {every: 7 days, at: Sun 22:00, keep: 14 days}}
            corruptions: {ransomware: {mtbf: 10 years, noticed_after: {uniform: [1 day, 10 days]}}}
        users: {staff: {count: 100, enter: files}}
        objectives:
          any time: {rto: 8 h, after: data}";
    assert_missed(&with_random_trials(scenario), f64::INFINITY..=f64::INFINITY);
}

/// One restore in ten falls back to the tape, which is up to a week old.
#[test]
fn a_failed_restore_falls_back_to_the_oldest_tape() {
    let scenario = "
        hadr: 1
        places: [dc, vault]
        services:
          db:
            in: dc
            backups:
              disk: {every: 1 day, at: '22:00', keep: 1 day, success: 90%, in: vault}
              tape: {every: 7 days, at: Sun 03:00, in: vault}
            restore: {to: vault}
        users: {staff: {count: 100, enter: db}}
        objectives:
          two days: {rpo: 48 h, after: disaster}";
    assert_missed(&with_random_trials(scenario), near(7.0 * DAY));
}

/// Three detections in ten are too late for the copy. The backup is up to 24 h old, and the 95th percentile of the
/// detection adds 10.5 h, give or take its sampling error.
#[test]
fn a_late_detection_falls_back_to_the_oldest_backup() {
    let scenario = "
        hadr: 1
        places: [dc]
        services:
          db:
            failures: {}
            failover: {decided_by: on-call}
            copies: {late: {in: dc, delay: 8 h, restore: 30 min}}
            backups: {nightly: {every: 1 day, at: '22:00'}}
            restore: {noticed_after: {uniform: [1 h, 11 h]}}
            corruptions: {dropped table: {mtbf: 10 years}}
        users: {staff: {count: 100, enter: db}}
        objectives:
          a day: {rpo: 24 h, after: data}";
    assert_missed(&with_random_trials(scenario), 33.5 * HOUR..=35.0 * HOUR);
}

/// Backups begin on days 0, 3, 6 and 9 at 22:00. The second Saturday is day 12, so 17:00 is 67 h after the last.
#[test]
fn a_period_that_does_not_divide_a_week_is_judged_in_every_week() {
    let scenario = "
        hadr: 1
        places: [dc, vault]
        services: {db: {in: dc, backups: {full: {every: 3 days, at: '22:00', in: vault}}, restore: {to: vault}}}
        users: {staff: {count: 100, enter: db}}
        objectives:
          market day: {rpo: 48 h, after: disaster, hours: Sat 09:00-17:00}";
    assert_missed(&with_mean_times(scenario), near(67.0 * HOUR));
    assert_missed(&with_random_trials(scenario), near(67.0 * HOUR));
}

/// Just before a backup is complete, the last one began 24 h + 1 h ago.
#[test]
fn a_backup_without_a_time_is_judged_at_its_worst_phase() {
    let scenario = "
        hadr: 1
        places: [dc, vault]
        services: {db: {in: dc, backups: {nightly: {every: 1 day, duration: 1 h, in: vault}}, restore: {to: vault}}}
        users: {staff: {count: 100, enter: db}}
        objectives: {a day: {rpo: 24 h, after: disaster}}";
    assert_missed(&with_mean_times(scenario), near(25.0 * HOUR));
    assert_missed(&with_random_trials(scenario), near(25.0 * HOUR));
}

/// Just before a batch arrives, the last one left 15 min + 30 s ago.
#[test]
fn batches_are_judged_at_their_worst_phase() {
    let scenario = "
        hadr: 1
        places: [dc, dr]
        services:
          share: {in: dr}
          db:
            in: [dc, dr]
            failover: {witness: managed, replication: {batches: {every: 15 min, duration: 30 s, store: share}}}
        users: {staff: {count: 100, enter: db}}
        objectives: {quarter: {rpo: 15 min, after: primary}}";
    assert_missed(&with_mean_times(scenario), near(15.5 * MINUTE));
    assert_missed(&with_random_trials(scenario), near(15.5 * MINUTE));
}

/// On duty, the failover takes 75 min, which already misses the limit. From Friday evening it would take over 62 h, so
/// users wait for the repair: 5.9 h on average for a server, and 22 h at the 95th percentile.
#[test]
fn a_missed_objective_still_reports_the_value_off_duty() {
    let scenario = "
        hadr: 1
        places: [a, b]
        services: {web: {in: [a, b], failover: {decided_by: move}}}
        people: {ops: {hours: Mon-Fri 08:00-18:00}}
        runbooks: {move: {when: {lost: web}, by: ops, steps: [{fail_over: web, duration: 1 h}]}}
        users: {staff: {count: 100, enter: web}}
        objectives: {back: {rto: 1 h}}";
    let until_monday = 62.0 * HOUR + 80.0 * MINUTE;
    assert_missed(&with_mean_times(scenario), 5.9 * HOUR..=until_monday);
    assert_missed(&with_random_trials(scenario), 12.0 * HOUR..=until_monday);
    // The default number of trials refutes the objective on duty already.
    let report = Study::new(&model(scenario)).without_annual_estimate().threads(1).run().expect("a report");
    assert_missed(&report.objectives[0], 12.0 * HOUR..=until_monday);
}

/// With mean times, the first unanswered heartbeat comes after half an interval, and the timeout counts from then.
#[test]
fn the_second_of_a_start_does_not_choose_the_phase_of_heartbeats() {
    let model = model(
        "
        hadr: 1
        services:
          db:
            instances: 2
            failover: {voters: managed, promotion: 4 s, detect: {heartbeat: {interval: 14 s, timeout: 60 s, reset: false}}}
        users: {staff: {count: 100, enter: db}}",
    );
    for time in ["Mon 10:00", "Tue 03:00:05", "Sun 16:59:46"] {
        let name = format!("leader db/1 at {time}");
        let report = Study::new(&model).replay(name.as_str()).without_annual_estimate().run().expect("a report");
        let recovery = report.failure(&name).expect("the failure").recovery_time("staff").expect("an outage");
        assert!((recovery - (7.0 + 60.0 + 4.0)).abs() < 1e-3, "{name}: {recovery}");
    }
}

/// A link failure aborts a backup, so the fire loses two intervals and the 2 h of the next backup.
#[test]
fn an_rpo_on_pairs_covers_only_a_stated_destruction() {
    let scenario = "
        hadr: 1
        places: {main: {}, dr: {}}
        services:
          erp: {in: main, backups: {tape: {every: 3 days, at: '22:00', duration: 2 h, in: dr}}, restore: {to: dr}}
        users: {staff: {count: 80, enter: erp}}
        objectives: {two: {rpo: 75 h, failures: 2}}";
    let verdict = with_mean_times(scenario);
    assert_eq!(verdict.verdict, Held::Met);

    let fire = "main: {failures: {fire: {mtbf: 200 years, mttr: 1 day, destroys: true}}}";
    assert_missed(&with_mean_times(&scenario.must_replace("main: {}", fire)), near(146.0 * HOUR));
}

/// A restore copies the base in 1 h, and an hour of logs in 6 min. At noon there are 6 h of them, not the mean of 12 h.
#[test]
fn an_rto_counts_only_the_logs_that_its_hours_can_have() {
    for (hours, logs) in [(", hours: Mon-Fri 09:00-12:00", 6.0), ("", 24.0)] {
        let verdict = with_random_trials(&format!(
            "hadr: 1
places: [dc, vault]
people: {{admin: {{notice: 0 s, decide: 0 s}}}}
services:
  db:
    in: dc
    data: {{size: 360 GB, throughput: 100 MB/s, write_rate: 10 MB/s}}
    backups: {{full: {{every: 1 day, at: '06:00', logs_every: 15 min, in: vault}}}}
    restore: {{to: vault, decided_by: admin}}
users: {{staff: {{count: 10, enter: db}}}}
objectives: {{goal: {{rto: {{at_most: 2 h, after: disaster{hours}}}}}}}"
        ));
        assert!((verdict.value - (1.0 + logs / 10.0) * HOUR).abs() < 1.0, "{hours}: {verdict:?}");
    }
}

/// The next batch can carry the corruption at once, so the copy has it after 1 h. The backup loses 24 h + 4 h.
#[test]
fn the_interval_of_batches_does_not_protect_a_copy_from_a_corruption() {
    let scenario = "
        hadr: 1
        services:
          db:
            failover: {replication: {batches: {every: 1 day, duration: 30 s}}}
            copies: {late: {delay: 1 h}}
            backups: {nightly: {every: 1 day, duration: 0 s}}
            corruptions: {attack: {mtbf: 10 years, noticed_after: 4 h}}
        objectives:
          goal: {rpo: 5 h, after: data}";
    assert_missed(&with_mean_times(scenario), near(28.0 * HOUR));
}
