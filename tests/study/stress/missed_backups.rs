//! An RPO on pairs counts the backups that a service misses while its dependency is restored, from any source.

use crate::support::Tolerance::Absolute;
use crate::support::{Random, assert_near, assert_omits, assert_says, read, run_mean_times, sample_size};
use hadr::results::Report;
use serde_json::json;

/// `ldap` is down for 3 h 10 min with its local backup, and for 4 h 40 min with the cloud. `mes` is back 7 h sooner
/// with its local backup.
const PLANT: &str = "
hadr: 1
places: [plant, vault]
links: {wan: {between: [plant, vault], bandwidth: 500 Mbit/s}}
people: {ops: {notice: 10 min, decide: 20 min}}
services:
  ldap:
    in: plant
    failures: {disk: {mtbf: 5 years, mttr: {uniform: [2 h, 2 h]}, destroys: true}}
    data: {size: 450 GB, throughput: 250 MB/s}
    backups: {local: {every: 12 h, duration: 30 min, in: plant}, cloud: {every: 1 day, duration: 2 h, in: vault}}
    restore: {decided_by: ops, duration: 10 min}
  mes:
    in: plant
    needs: ldap
    failures: {disk: {mtbf: 5 years, mttr: {uniform: [2 h, 2 h]}, destroys: true}}
    data: {size: 1800 GB, throughput: 500 MB/s}
    backups: {local: {every: 1 day, duration: 1 h, in: plant}, cloud: {every: 4 h, duration: 30 min, in: vault}}
    restore: {decided_by: ops, duration: 20 min}
users: {line: {count: 100, enter: mes}}
objectives: {kept: {rpo: 14 h, of: mes, after: instance ldap, then: instance mes}}
";

const BACKUPS: [&str; 4] = ["ldap.backups.local", "ldap.backups.cloud", "mes.backups.local", "mes.backups.cloud"];

fn report(settings: &[String]) -> Report {
    let settings = Vec::from_iter(settings.iter().map(String::as_str));
    run_mean_times(read(PLANT, &settings).designs.remove(0))
}

fn hours(settings: &[String]) -> f64 {
    report(settings).objectives[0].value / 3600.0
}

fn stated(times: [&str; 4]) -> Vec<String> {
    BACKUPS.iter().zip(times).map(|(backup, at)| format!("services.{backup}.at='{at}'")).collect()
}

/// Two cloud backups are missed, so 12 h 30 min lie between the last one and the end of the next.
const CLOUD_LOSS_HOURS: f64 = 12.5 - (4.0 + 40.0 / 60.0);

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_slow_source_of_the_first_restore_allows_a_later_second_failure() {
    assert_near!(hours(&["services.mes.restore.from=cloud".into()]), CLOUD_LOSS_HOURS, Absolute(0.002));
    assert_near!(hours(&[]), CLOUD_LOSS_HOURS + 7.0, Absolute(0.002));
}

/// `ldap` fails at 12:01, and `mes` at 20:01. That takes its local backup of 00:40.
#[test]
fn the_delay_follows_the_start_if_the_backups_have_stated_times() {
    let settings = stated(["01:00", "09:59", "00:40", "03:31"]);
    assert_near!(hours(&settings), 19.0 + 21.0 / 60.0 - (4.0 + 40.0 / 60.0), Absolute(0.002));
}

#[test]
fn a_verdict_neither_disowns_its_own_failures_nor_repeats_a_stated_source() {
    let report = report(&["services.mes.restore.from=cloud".into(), "objectives.kept.rpo=8 h".into()]);
    let note = report.objectives[0].note.as_deref().expect("a note");
    assert_says(note, &["ldap may take an older or slower backup"]);
    assert_omits(note, &["not covered", "does not cover"]);
}

#[test]
fn a_reason_names_a_server_once_if_it_is_destroyed_twice() {
    let twice = "[{at: Tue 04:00, destroy: mes/1, for: 2 h}, {at: Thu 04:00, destroy: mes/1, for: 2 h}]";
    let objective = "objectives.kept.rpo={at_most: 1 h, then: null, after: incident}";
    let report = report(&[format!("incidents.twice={twice}"), objective.into()]);
    assert_says(&hadr::view::json(&report), &["the repeated loss of mes/1 destroys the only instance of mes"]);
}

/// Settings for an objective on so many incidents with the same two failures, at random times.
fn random_incidents(count: usize, random: &mut Random) -> Vec<String> {
    let time = |minutes: usize| {
        format!("{} {:02}:{:02}", ["Tue", "Wed", "Thu"][minutes / 1440], minutes / 60 % 24, minutes % 60)
    };
    let mut incidents = json!({});
    for number in 0..count {
        let start = random.below(24 * 60);
        let second = start + random.below(30 * 60);
        incidents[format!("i{number}")] = json!([
            {"at": time(start), "destroy": "ldap/1", "for": "2 h"},
            {"at": time(second), "destroy": "mes/1", "for": "2 h"},
        ]);
    }
    vec![format!("incidents={incidents}"), "objectives.kept.rpo={then: null, after: incident}".into()]
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_incident_with_the_same_failures_loses_more_sampled() {
    let mut faults = Vec::new();
    for seed in 0..sample_size(2, 30) {
        let random = &mut Random::new(seed);
        let mut design = Vec::new();
        for backup in BACKUPS {
            design.push(format!("services.{backup}.every={}", random.pick(&["4 h", "6 h", "12 h", "1 day"])));
        }
        for service in ["ldap", "mes"] {
            design.push(format!("services.{service}.data.size={}", random.pick(&["450 GB", "900 GB", "1800 GB"])));
        }
        let times = BACKUPS.map(|_| format!("{:02}:{:02}", random.below(24), random.below(60)));
        let timed = [design.clone(), stated(times.each_ref().map(String::as_str))].concat();
        let drawn = hours(&[timed.clone(), random_incidents(200, random)].concat());
        let (with_times, without_times) = (hours(&timed), hours(&design));
        if drawn > with_times + 0.002 || with_times > without_times + 0.002 {
            faults.push(format!("seed {seed}: {drawn:.2}, {with_times:.2} and {without_times:.2} h with {timed:?}"));
        }
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}
