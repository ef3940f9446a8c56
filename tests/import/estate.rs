//! A planner's questions about a list of 25 applications and their directory, against arithmetic. The scenario is
//! that of 0.11, with its storage, hosts and users, and must keep its figures.
//!
//! The declaration takes 1 h, the storage 30 min and the directory 30 min. The team then works through the tiers.

use super::support::{recovery, text};
use crate::support::{model, study_mean_times};
use hadr::{Model, Report};
use std::sync::LazyLock;

const HOUR: f64 = 3600.0;
const DISASTER: &str = "disaster prod";
const WORST_TIME: &str = "disaster prod just before a backup";

fn answer(question: &str) -> Report {
    static ESTATE: LazyLock<Model> =
        LazyLock::new(|| model(&(text("estate/apps-0.11.yaml") + &text("estate/questions.yaml"))));
    study_mean_times(&ESTATE.variant(question).unwrap())
}

/// The hours until each application of a tier is back, in ascending order.
fn hours(report: &Report, failure: &str, tier: &str) -> Vec<f64> {
    let list = text("estate/apps.csv");
    let rows = list.lines().map(|row| row.split(',').collect::<Vec<_>>()).filter(|cells| cells[1] == tier);
    let mut hours: Vec<f64> =
        rows.map(|cells| recovery(report, failure, &format!("{} users", cells[0])) / HOUR).collect();
    hours.sort_by(f64::total_cmp);
    hours
}

#[test]
fn two_people_recover_one_tier_after_another() {
    let report = answer("recovery times");
    assert_eq!(hours(&report, DISASTER, "1"), [2.75, 2.75, 3.5, 3.5, 4.25]);
    assert_eq!(hours(&report, DISASTER, "2"), [4.5, 5.25, 5.5, 6.25, 6.5, 7.25, 7.5, 8.25]);
    assert_eq!(hours(&report, DISASTER, "3")[11], 8.25 + 6.0 * 4.0);
}

#[test]
fn mirrored_tiers_lose_the_lag_and_the_others_a_day() {
    let report = answer("data loss");
    let minutes = |service| (report.failure(WORST_TIME).unwrap().data_loss(service).unwrap() / 60.0).round();
    assert_eq!(["crm", "print", "visitors"].map(minutes), [15.0, 15.0, 24.0 * 60.0]);
}

#[test]
fn three_people_meet_the_targets() {
    let report = answer("three people");
    assert_eq!(hours(&report, DISASTER, "1"), [2.75, 2.75, 2.75, 3.5, 3.5]);
    assert_eq!(hours(&report, DISASTER, "2")[7], 6.5);
}

/// Tiers 1 and 2 leave 2,048 - 1,728 = 320 GB, or five times 64. But they take 18 times 96 GB, so at least two hosts of
/// 512 GB have five such shares and 32 GB that nothing fits. The others have room for four applications.
#[test]
fn most_of_the_last_tier_does_not_fit() {
    let report = answer("host memory");
    let left_out = |tier| hours(&report, DISASTER, tier).iter().filter(|hours| hours.is_infinite()).count();
    assert_eq!(["1", "2"].map(left_out), [0, 0]);
    assert_eq!(left_out("3"), 8);
}

/// The restore of 4 h is urgent too, so it begins between 2:00 and 3:30, when the other four of tier 1 are done.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_urgent_application_waits_for_the_restore_of_what_it_needs() {
    let report = answer("licence server");
    let [licences, wms] = ["licences users", "wms users"].map(|users| recovery(&report, DISASTER, users) / HOUR);
    assert!((6.0..=7.5).contains(&licences), "{licences}");
    assert_eq!(wms, licences + 0.75);
}

#[test]
fn ransomware_takes_thirteen_rounds_of_restores() {
    let report = answer("ransomware");
    assert_eq!(hours(&report, "attack", "3")[11], 2.0 + 13.0 * 4.0);
}
