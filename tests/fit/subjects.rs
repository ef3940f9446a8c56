//! Which rows are about the same subject.

use super::{HOUR, TOLERANCE, fit};
use crate::support::assert_near;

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
