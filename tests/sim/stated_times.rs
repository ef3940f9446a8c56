//! The times that a file states hold: the `for` of an event, and `never`.

use crate::support::{read, run_mean_times};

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
