//! The layout of partitions, and that skipping partitions or reusing trials changes no result.

use hadr::results::Report;
use hadr::scenario::{self, Design};
use hadr::sim::engine::mix;

use hadr::sim::system::{System, Who};
use hadr::study::{self, Asked};
use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

fn designs(text: &str) -> Vec<Design> {
    let text = format!("{{hadr: 1, users: {{all: {{count: 840, enter: db}}}}, {text}}}");
    scenario::read("test.yaml", text.as_bytes()).unwrap_or_else(|problems| panic!("{}", problems.render(false))).designs
}

/// The brokers that have a copy of each distinct partition, in order of preference. Broker `n` is in zone `n % zones`.
fn layout(brokers: u32, zones: u32, count: u32) -> Vec<Vec<u32>> {
    let db = format!("instances: {brokers}, failover: {{like: kafka, partitions: {{count: {count}}}}}");
    let system =
        System::new(&designs(&format!("places: {{eu: {{zones: {zones}}}}}, services: {{db: {{{db}}}}}"))[0].scenario);
    let broker = |who| if let Who::Instance(instance) = who { instance } else { panic!("{who:?} has a copy") };
    let groups = system.groups.iter();
    groups
        .map(|group| {
            (0..group.members)
                .filter(|node| group.holders >> node & 1 == 1)
                .map(|node| broker(group.nodes[usize::from(node)].who))
                .collect()
        })
        .collect()
}

fn run_failures(mut design: Design, asked: &Asked) -> Report {
    design.scenario.study.year.trials = Some(0);
    study::run(&design, asked, &AtomicBool::new(false))
}

#[test]
fn copies_spread_over_zones_and_balance_within_them() {
    for (brokers, zones) in (4..=12).flat_map(|brokers| (1..=4).map(move |zones| (brokers, zones))) {
        let layout = layout(brokers, zones, 2 * brokers);
        for copies in &layout {
            let used: BTreeSet<u32> = copies.iter().map(|broker| broker % zones).collect();
            assert_eq!(used.len() as u32, zones.min(3), "{layout:?}");
        }
        let copies = |broker| layout.iter().filter(|copies| copies.contains(&broker)).count();
        for broker in 0..brokers {
            assert_eq!(layout.iter().filter(|copies| copies[0] == broker).count(), 2, "{layout:?}");
            // Each of the two replica positions is balanced to within one.
            assert!(copies(broker).abs_diff(copies(broker % zones)) <= 2, "{layout:?}");
            assert!(brokers % zones != 0 || copies(broker) == 6, "{layout:?}");
        }
    }
}

#[test]
fn equal_partitions_are_simulated_once() {
    assert_eq!([(1, 200), (1, 2000), (3, 2000)].map(|(zones, count)| layout(6, zones, count).len()), [120, 120, 48]);
}

#[test]
fn a_timeline_counts_all_equal_partitions() {
    let design = designs("services: {db: {instances: 3, failover: {like: kafka, partitions: 600}}}").remove(0);
    let asked = Asked { trials: Some(0), only: Some("leader db/1".into()), ..Asked::default() };
    let lines = &run_failures(design, &asked).timelines[0].moments;
    assert!(
        lines.iter().any(|(_, line)| line.starts_with("db/2 is primary") && line.contains("100 partitions")),
        "{lines:?}"
    );
}

/// With `restart_first`, every partition is updated after every change. It has no effect on crashes.
#[test]
fn skipping_partitions_changes_nothing() {
    for seed in 0..60 {
        let product = ["kafka", "lync-front-end-pool", "exchange-dag", "etcd"][seed as usize % 4];
        let crash = |number: u64| {
            let [server, at, lasts] = [0, 1, 2].map(|draw| mix(seed * 100 + number * 3 + draw));
            format!("{{crash: db/{}, at: {} min, for: {}.5 min}}", server % 7 + 1, at % 90 + 1, lasts % 40)
        };
        let crashes = (0..6).map(crash).collect::<Vec<_>>().join(", ");
        let [skipping, exhaustive] = [0, 1].map(|restart| {
            let failover = format!("like: {product}, partitions: {{count: 14, copies: 3}}, restart_first: {restart} s");
            let text =
                format!("services: {{db: {{instances: 7, failover: {{{failover}}}}}}}, incidents: {{it: [{crashes}]}}");
            let asked = Asked { trial: Some(1), only: Some("it".into()), threads: 1, ..Asked::default() };
            run_failures(designs(&text).remove(0), &asked).rows
        });
        assert_eq!(skipping.len(), exhaustive.len(), "{product}: {crashes}");
        for (a, b) in skipping.iter().zip(&exhaustive) {
            assert!(a.value == b.value || (a.value - b.value).abs() < 1e-3, "{product}: {crashes}: {a:?}, not {b:?}");
        }
    }
}

#[test]
fn reusing_trials_of_another_design_changes_nothing() {
    let designs = designs(
        "services: {db: {instances: 2}}, study: {year: {trials: 1}},
         incidents: {one: {crash: db/1}, both: {crash: db, for: 1 h}},
         what_if: {longer: {incidents: {both: {crash: db, for: 2 h}}}, larger: {services: {db: {instances: 3}}}}",
    );
    let stop = AtomicBool::new(false);
    let mut runner = study::Runner::new(&stop);
    for seed in [1, 2] {
        let asked = Asked { trials: Some(20), seed: Some(seed), ..Asked::default() };
        for design in &designs {
            let [shared, alone] = [runner.run(design, &asked), study::run(design, &asked, &stop)]
                .map(|report| serde_json::to_string(&report).unwrap());
            assert!(shared == alone, "{}", design.name);
        }
    }
}
