//! Which rows are about the same subject.

use super::{HOUR, TOLERANCE, fit, refusal, try_fit};
use crate::support::{assert_near, assert_says};
use hadr::results::calibration::{Calibration, Fit};

#[test]
fn states_are_paired_across_the_spellings_of_a_name() {
    for (first, usual) in [("WEB", "web"), ("Web  Shop", "web shop"), ("CAFE\u{301}", "café")] {
        let log = format!(
            "time,monitor,status
2024-01-15 10:00,{first},down
2024-01-15 11:30,{usual},up
2024-03-02 08:00,{usual},down
2024-03-02 10:00,{usual},up"
        );
        assert_near!(fit(log, "map *=web").fits[0].total_downtime, 3.5 * HOUR, TOLERANCE);
    }
}

#[test]
fn ids_that_differ_in_case_stay_apart() {
    let log = "time,service,check id,status
2024-01-15 10:00,web,aB,down
2024-01-15 11:00,web,Ab,up
2024-01-15 12:00,web,aB,up
2024-06-15 12:00,web,Ab,up";
    assert_near!(fit(log, "").fits[0].total_downtime, 2.0 * HOUR, TOLERANCE);
}

#[test]
fn a_later_row_supersedes_one_with_its_subject_in_another_case() {
    let log = "id,service,start,minutes
INC-1,WEB,2024-01-15 10:00,300
INC-1,web,2024-01-15 10:00,60
INC-2,web,2024-06-15 10:00,60";
    assert_near!(fit(log, "").fits[0].total_downtime, 2.0 * HOUR, TOLERANCE);
}

const SERVICES: &str = "hadr: 1
services: {web: {sla: 100%}, api: {sla: 100%}, node: {instances: 3}}
users: {buyers: {count: 9, enter: web, needs: [api, node]}}";

/// Fits four outages of 4 h, which each have this cell of subjects.
fn quarterly(subjects: &str, flags: &str) -> Calibration {
    let rows = [("01", "a"), ("04", "a"), ("07", "a"), ("10", "b")]
        .map(|(month, kind)| format!("2025-{month}-03 10:00,2025-{month}-03 14:00,\"{subjects}\",{kind}\n"));
    let log = format!("start,end,components,cause\n{}", rows.concat());
    try_fit(SERVICES, log, flags).unwrap().report.calibration.unwrap()
}

/// Each target with its outages and their hours.
fn counts(found: &Calibration) -> String {
    let count = |fit: &Fit| format!("{}: {} in {} h", fit.target(), fit.outages, fit.total_downtime / HOUR);
    Vec::from_iter(found.fits.iter().map(count)).join(", ")
}

#[test]
fn a_row_counts_once_for_each_service_that_it_names() {
    for (subjects, flags) in [
        ("web, api", ""),
        ("web; api; WEB", ""),
        ("['web', 'mail', 'api']", ""),
        ("Shop, Search, api", "map S*=web"),
        ("Shop, EU; Search, Feed", "map Shop, EU=web; map *=api"),
    ] {
        let found = quarterly(subjects, flags);
        assert_eq!(counts(&found), "web: 4 in 16 h, api: 4 in 16 h", "{subjects}");
        assert_eq!([found.logs[0].rows, found.rows.fitted, found.longest.len()], [4; 3], "{subjects}");
        assert_eq!(Vec::from_iter(found.breakdowns[0].values.iter().map(|value| value.rows)), [3, 1], "{subjects}");
    }
}

#[test]
fn a_row_counts_for_each_host_that_it_names() {
    for (subjects, flags) in [("n1, n2, n3", "map n*=node/*"), ("node/1, node/2, node/3", "")] {
        let found = quarterly(subjects, flags);
        assert_eq!((&*counts(&found), found.rows.fitted), ("node/*: 12 in 48 h", 4), "{subjects}");
        assert_says(&found.warnings.join(" "), &["100% of the failures of `node/*` start within 5 min of another"]);
    }
}

#[test]
fn a_state_and_an_update_apply_to_each_service_of_their_row() {
    let states = "time,service,status\n2024-01-15 10:00,web; db,down\n2024-01-15 12:00,web; db,up";
    let updates = "id,service,start,minutes\nA-1,web; db,2024-01-15 10:00,300\nA-1,web; db,2024-01-15 10:00,120";
    for log in [states, updates] {
        assert_eq!(counts(&fit(log, "")), "web: 1 in 2 h, db: 1 in 2 h", "{log}");
    }
}

#[test]
fn the_failure_of_an_instance_is_no_outage_of_its_pool() {
    let log = "start,minutes,host\n2025-01-10 08:00,120,web/1\n2025-03-04 08:00,120,web/2";
    for (flags, fleet) in [("", 2), ("fleet web=8", 8)] {
        let found = fit(log, flags);
        assert_eq!((&*counts(&found), found.fits[0].fleet), ("web/*: 2 in 4 h", Some(fleet)));
    }
    assert_says(&refusal(log.replace("web/", "web-0"), ""), &["--map", "web-*=web/*"]);
}
