//! The times that a file states hold: the `for` of an event, and `never`.

use crate::support::{Says, read, run_mean_times};

const CACHE: &str = "
hadr: 1
services: {cache: {instances: 2, failover: elasticache, mttr: 4 h}}
users: {staff: {count: 10, enter: cache}}
incidents: {lost: {crash: cache}}
objectives: {back: {rto: 1 h, after: incident}}
";

fn minutes_down(settings: &[&str]) -> f64 {
    (run_mean_times(read(CACHE, settings).designs.remove(0)).objectives[0].value / 60.0).floor()
}

#[test]
fn only_a_stated_replacement_cuts_a_stated_outage_short() {
    assert_eq!(minutes_down(&[]), 10.0);
    assert_eq!(minutes_down(&["incidents.lost.1.for=20 min"]), 20.0);
    assert_eq!(minutes_down(&["incidents.lost.1.for=20 min", "services.cache.replaced_after=5 min"]), 5.0);
}

#[test]
fn never_turns_off_the_replacement_of_a_profile() {
    assert_eq!(minutes_down(&["services.cache.replaced_after=never"]), 240.0);
    assert_eq!(minutes_down(&["services.cache.restart=never"]), 10.0);
    let lync = ["services.cache={instances: 4, failover: {like: lync-front-end-pool}}"];
    let copies_move = |settings: &[&str]| {
        let scenario = read(CACHE, settings).designs.remove(0).scenario;
        scenario.services["cache"].failover.as_ref().expect("failover").partitions.replaced_after.is_some()
    };
    assert!(copies_move(&lync));
    assert!(!copies_move(&[lync[0], "services.cache.failover.partitions.replaced_after=never"]));
}

#[test]
fn a_timeline_says_if_it_counts_from_another_time_than_the_file() {
    let timeline = |first: &str| {
        let events = format!("incidents.lost=[{{{first}crash: cache/1}}, {{at: 1 h, crash: cache/2}}]");
        let report = run_mean_times(read(CACHE, &[&events]).designs.remove(0));
        hadr::view::timeline(&report, Some("lost"), true, false).unwrap()
    };
    let [implied, stated] = ["", "at: 0 s, "].map(timeline);
    assert!(implied.contains("0:59:00") && implied.contains("the first event, which is at 1 min"), "{implied}");
    assert!(stated.contains("1:00:00") && !stated.says("the first event"), "{stated}");
}
