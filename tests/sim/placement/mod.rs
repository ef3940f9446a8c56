//! Placement of partitions and instances. Also checks that skipping partitions or reusing trials changes no result.

mod balance;
mod copies;
mod partitions;
mod passive;
mod recovery;

use crate::support::{self, NEVER, RunOptions, run, run_by, run_failures};
use hadr::scenario::Design;
use hadr_sim::engine::{RandomSource, mix};
use hadr_sim::system::{NodeIdentity, System};
use hadr_sim::{Observer, Trial, TrialSetup};
use hadr_study::{Memo, Reuse};
use std::collections::BTreeSet;

/// The designs of a scenario with these keys and one user group, which enters at `db`.
fn designs(keys: &str) -> Vec<Design> {
    support::designs(&format!("{{hadr: 1, users: {{all: {{count: 840, enter: db}}}}, {keys}}}"))
}

/// The brokers that have a copy of each distinct partition, in order of preference. Broker `n` is in zone `n % zones`.
fn layout(brokers: u32, zones: u32, count: u32) -> Vec<Vec<u32>> {
    let db = format!("instances: {brokers}, failover: {{like: kafka, partitions: {{count: {count}}}}}");
    let system =
        System::new(&designs(&format!("places: {{eu: {{zones: {zones}}}}}, services: {{db: {{{db}}}}}"))[0].scenario);
    let broker = |who| if let NodeIdentity::Instance(instance) = who { instance } else { panic!("{who:?} has a copy") };
    let groups = system.groups.iter();
    groups
        .map(|group| {
            (0..group.members)
                .filter(|node| group.data.holders >> node & 1 == 1)
                .map(|node| broker(group.nodes[usize::from(node)].identity))
                .collect()
        })
        .collect()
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
    let options = RunOptions { trials: Some(0), only: Some("leader db/1".into()), ..RunOptions::default() };
    let lines = &run_failures(design, &options).timelines[0].moments;
    assert!(
        lines.iter().any(|(_, line)| line.starts_with("db/2 is primary") && line.contains("100 partitions")),
        "{lines:?}"
    );
}

/// With `restart_first`, every partition is updated after every change. It has no effect on crashes.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn skipping_partitions_changes_nothing() {
    for seed in 0..60 {
        let product = ["kafka", "lync-front-end-pool", "exchange-dag", "etcd"][seed as usize % 4];
        let crash = |number: u64| {
            let [server, at, duration] = [0, 1, 2].map(|draw| mix(seed * 100 + number * 3 + draw));
            format!("{{crash: db/{}, at: {} min, for: {}.5 min}}", server % 7 + 1, at % 90 + 1, duration % 40)
        };
        let crashes = (0..6).map(crash).collect::<Vec<_>>().join(", ");
        let [skipping, exhaustive] = [0, 1].map(|restart| {
            let failover = format!("like: {product}, partitions: {{count: 14, copies: 3}}, restart_first: {restart} s");
            let text =
                format!("services: {{db: {{instances: 7, failover: {{{failover}}}}}}}, incidents: {{it: [{crashes}]}}");
            let options = RunOptions { trial: Some(1), only: Some("it".into()), threads: 1, ..RunOptions::default() };
            run_failures(designs(&text).remove(0), &options).rows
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
    for seed in [1, 2] {
        let options = RunOptions { trials: Some(20), seed: Some(seed), ..RunOptions::default() };
        let memo = Memo::new(&designs[0].scenario, options.seed);
        let judge = options.judge().reusing(Reuse::Incidents(&memo));
        for design in &designs {
            let [shared, alone] =
                [run_by(judge, design), run(design, &options)].map(|report| hadr::view::json(&report));
            assert!(shared == alone, "{}", design.name);
        }
    }
}

const CLUSTER: &str = "
    places: {eu: {zones: 3}},
    assume: {server: {mtbf: 10 h, mttr: 1 h}, zone: {mtbf: 10 h, mttr: 2 h}, site: {mtbf: 50 h, mttr: 1 h}},
    maintenance: {patch: {of: [server, node], every: 12 h, duration: 10 min, drain: 1 min, only_if: always}},
    services: {
        server: {instances: 3, replaced_after: {exponential: 20 min}, reschedule: vmware-ha},
        metal: {instances: 2, replaced_after: 30 min, reschedule: kubernetes, placement: {anti_affinity: zone}},
        node: {runs_on: server, instances: 5, capacity_each: 3 instances, reschedule: kubernetes},
        db: {runs_on: [node, metal], instances: 3, needs: [cache, queue], placement: {anti_affinity: host, evict_after: 0 s}},
        cache: {runs_on: [metal, node], instances: 2, restart: 1 min, failures: {crash: {}}, placement: {anti_affinity: zone}},
        queue: {runs_on: node, failover: etcd, instances: 1, placement: {within: zone, apart_from: db, evict_after: 1 min}}}";

/// Checks the rules of `CLUSTER`, and collects each instance with the hosts and zones that it has had.
#[derive(Default)]
struct Rules(BTreeSet<(u32, Option<u32>, u32)>);

impl Observer for Rules {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        let system = trial.system;
        let health = &trial.health;
        let zone = |instance| system.placements[health.placement_of(instance, system) as usize].place;
        let zones = |name| system.named(name).into_iter().map(zone).collect::<BTreeSet<_>>();
        let hosts =
            |name| system.named(name).into_iter().map(|instance| health.host_of(instance)).collect::<BTreeSet<_>>();
        assert_eq!((hosts("db").len(), zones("cache").len(), zones("metal").len()), (3, 2, 2));
        assert!(hosts("db").is_disjoint(&hosts("queue")));
        assert!(
            system
                .named("queue")
                .into_iter()
                .all(|instance| health.placement_of(instance, system) == system.initial_placement(instance))
        );
        assert!(system.named("node").into_iter().all(|node| health.guests_of(node).len() <= 3));
        let mut up = vec![0; system.placements.len()];
        for instance in 0..system.instances.len() as u32 {
            assert!(
                health
                    .host_of(instance)
                    .is_none_or(|host| zone(host) == zone(instance) && health.up(host) >= health.up(instance))
            );
            assert!(health.is_place_up(zone(instance)) || !health.up(instance));
            up[health.placement_of(instance, system) as usize] += u32::from(health.up(instance));
            self.0.insert((instance, health.host_of(instance), zone(instance)));
        }
        assert!((0..).zip(up).all(|(placement, count)| health.up_at(placement) == count));
        trial.traffic.assert_invariants(&trial.clock, system, &trial.stages());
    }
}

#[test]
fn rules_hold_through_random_failures() {
    let system = System::new(&designs(CLUSTER)[0].scenario);
    let mut trial = Trial::new(&system);
    let mut rules = Rules::default();
    let stop = &NEVER;
    for number in 1..=5 {
        let options = TrialSetup {
            random_source: RandomSource::trial(1, number),
            start: 0.0,
            has_random_failures: true,
            script: &[],
            has_timeline: false,
            stop,
        };
        assert_eq!(trial.run_from_start(&options, 200.0 * 3600.0, &mut rules), Ok(()));
    }
    assert!(rules.0.len() > 4 * system.instances.len(), "too few moves: {}", rules.0.len());
}

#[test]
fn a_stretched_cluster_is_stated_where_guests_can_change_sites() {
    let text = "
        hadr: 1
        places: [north, south]
        services:
          metal: {instances: {north: 2, south: 2}, reschedule: {like: vmware-ha, noticed_after: 18 s}}
          shop: {instances: {north: 1, south: 1}, runs_on: metal}
        users: {buyers: {count: 100, enter: shop}}";
    let path = "services.shop.placement.within";
    for (setting, is_assumed) in [
        ("title=stretched", true),
        ("services.shop.placement.within=null", true),
        ("services.shop.placement.anti_affinity=host", true),
        ("services.shop.placement.within=site", false),
        ("services.shop.placement.anti_affinity=site", false),
        ("services.shop.placement.reschedule=never", false),
        ("services.metal.reschedule=null", false),
    ] {
        let design = support::read(text, &[setting]).designs.remove(0);
        let report = run_failures(design, &RunOptions { trials: Some(0), ..RunOptions::default() });
        let assumed = report.assumed.iter().any(|assumption| assumption.path == path && assumption.decides);
        assert_eq!(assumed, is_assumed, "{setting}");
    }
}
