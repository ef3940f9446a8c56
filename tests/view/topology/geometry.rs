//! Reads diagrams back from their SVG, and checks that nothing overlaps.

use super::{simulate, topology};
use crate::support::SHIPPED_BASELINES;
use crate::support::svg::{attribute, coordinates, number, text_width};
use hadr::Report;
use hadr::view::chart::{self, Format};
use serde_json::json;

#[derive(Clone, Copy, Debug)]
struct Bounds {
    x: [f64; 2],
    y: [f64; 2],
}

impl Bounds {
    fn of_shape(element: &str) -> Self {
        let numbers = coordinates(element);
        let range = |axis| {
            numbers.iter().skip(axis).step_by(2).fold([f64::MAX, f64::MIN], |[a, b], &at| [a.min(at), b.max(at)])
        };
        Self { x: range(0), y: range(1) }
    }

    fn of_text(element: &str, text: &str) -> Self {
        let [x, y, size] = ["x", "y", "font-size"].map(|name| number(element, name));
        let width = text_width(element, text);
        let left = if attribute(element, "text-anchor") == "middle" { x - width / 2.0 } else { x };
        Self { x: [left, left + width], y: [y - size / 2.0, y + size / 2.0] }
    }

    fn overlaps(self, other: Self) -> bool {
        let overlap = |a: [f64; 2], b: [f64; 2]| a[0] < b[1] && b[0] < a[1];
        overlap(self.x, other.x) && overlap(self.y, other.y)
    }

    fn contains(self, other: Self) -> bool {
        [(self.x, other.x), (self.y, other.y)].iter().all(|(a, b)| a[0] <= b[0] && b[1] <= a[1])
    }

    /// Whether two lines share a stretch, rather than cross.
    fn runs_along(self, other: Self) -> bool {
        let shared = |a: [f64; 2], b: [f64; 2]| a[1].min(b[1]) - a[0].max(b[0]);
        let (x, y) = (shared(self.x, other.x), shared(self.y, other.y));
        x.min(y) >= 0.0 && x.max(y) > 1.0
    }
}

fn pairs<T>(items: &[T]) -> impl Iterator<Item = (&T, &T)> {
    items.iter().enumerate().flat_map(move |(index, a)| items[..index].iter().map(move |b| (a, b)))
}

/// Returns the number of cards.
fn check(report: &Report, when: Option<&str>) -> usize {
    let svg = String::from_utf8(chart::topology(report, when, Format::Svg).expect("a diagram")).expect("UTF-8");
    let elements = |tag: &'static str| svg.split('<').filter(move |element| element.starts_with(tag));
    let texts = elements("text").filter_map(|element| element.split_once('>'));
    let texts: Vec<_> = texts.map(|(element, text)| (Bounds::of_text(element, text.trim()), text)).collect();
    let cards: Vec<_> =
        elements("polygon").filter(|polygon| attribute(polygon, "fill") == "#FFFFFF").map(Bounds::of_shape).collect();
    let lines: Vec<_> = elements("polyline").map(Bounds::of_shape).collect();
    let page = Bounds { x: [0.0, number(&svg, "width")], y: [0.0, number(&svg, "height")] };
    let name = (&report.title, when);
    assert!(!cards.is_empty() && texts.len() > cards.len() && !lines.is_empty(), "{name:?}");
    for (a, b) in pairs(&texts) {
        assert!(!a.0.overlaps(b.0), "{name:?}: {a:?} overlaps {b:?}");
    }
    for (a, b) in pairs(&cards) {
        assert!(!a.overlaps(*b), "{name:?}: card {a:?} overlaps {b:?}");
    }
    for (a, b) in pairs(&lines) {
        assert!(!a.runs_along(*b), "{name:?}: line {a:?} hides {b:?}");
    }
    for &(bounds, text) in &texts {
        assert!(
            cards.iter().all(|card| card.contains(bounds) || !card.overlaps(bounds)),
            "{name:?}: {text} sticks out"
        );
    }
    for bounds in cards.iter().chain(texts.iter().map(|(bounds, _)| bounds)) {
        assert!(page.contains(*bounds), "{name:?}: {bounds:?} is cut off");
        assert!(!lines.iter().any(|line| line.overlaps(*bounds)), "{name:?}: a line crosses {bounds:?}");
    }
    assert!(lines.iter().all(|line| page.contains(*line)), "{name:?}: a line is cut off");
    cards.len()
}

/// Each service runs in two sites and needs up to three later ones. The first needs half of all.
fn generated(services: usize, sites: usize, zones: usize, prefix: &str) -> Report {
    let [service, site] =
        [("svc", services), ("site", sites)].map(|(kind, all)| move |n: usize| format!("{prefix}{kind}-{}", n % all));
    let mut scenario = json!({"hadr": 1, "title": format!("{services} services, {sites} sites, {zones} zones")});
    for n in 0..sites {
        scenario["places"][site(n)] = if zones > 0 { json!({"zones": zones}) } else { json!({}) };
        scenario["users"][format!("{prefix}users-{n}")] = json!({"count": 1_000_000, "enter": service(n)});
    }
    for n in 0..services {
        let is_needed = |to: &usize| [2 * n + 1, 2 * n + 2, 3 * n + 7].contains(to) || n == 0 && to.is_multiple_of(2);
        let needs: Vec<_> = (1..services).filter(is_needed).map(service).collect();
        let places = (n..n + sites.min(2)).map(site).collect::<Vec<_>>();
        let instances = [40, 3, 2][n % 3];
        let definition = &mut scenario["services"][service(n)];
        *definition = json!({"in": places, "instances": instances, "capacity_each": "900000 users", "needs": needs});
        if instances == 3 {
            definition["failover"] = json!("etcd");
        }
    }
    simulate(&scenario.to_string())
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn nothing_overlaps_at_30_services() {
    let long = "WWW-customer-identity-and-access-management-";
    for (sites, zones, prefix) in [(1, 0, ""), (1, 3, ""), (2, 12, long), (4, 2, long)] {
        let report = generated(30, sites, zones, prefix);
        let worst = worst_failure(&report);
        assert_eq!([None, Some(worst)].map(|when| check(&report, when)), [30 * sites.min(2) + sites; 2]);
    }
}

fn worst_failure(report: &Report) -> &str {
    hadr::view::which(report, None).expect("something fails")
}

#[test]
fn a_system_too_large_for_one_picture_says_what_is_left_out() {
    let report = generated(4, 13, 0, "");
    check(&report, None);
    let svg = chart::topology(&report, None, Format::Svg).expect("a diagram");
    assert!(String::from_utf8_lossy(&svg).contains("4 of 13 sites"));
}

/// Also compares each state with the load table, which is recorded in another trial.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_shipped_scenario_has_a_clean_diagram() {
    for (path, report) in SHIPPED_BASELINES.iter() {
        check(report, None);
        check(report, Some(worst_failure(report)));
        for load in &report.redistribution {
            let state = topology(report).during(&load.when).expect("a small system stores every failure");
            for pool in &load.pools {
                let drawn: f64 =
                    state.services[&pool.pool].instances.iter().map(|group| group.load * f64::from(group.count)).sum();
                assert!(
                    (drawn - pool.stages.during.load).abs() < 1e-3,
                    "{path:?}, {}: {drawn} on {}",
                    load.when,
                    pool.pool
                );
            }
        }
    }
}

fn svg(report: &Report, when: Option<&str>) -> String {
    String::from_utf8(chart::topology(report, when, Format::Svg).expect("a diagram")).expect("UTF-8")
}

#[test]
fn no_failure_moves_a_card() {
    let report = simulate(super::TWO_SITES);
    // The inside of a card depends on its border, which is drawn just before it.
    let borders = |when| {
        let svg = svg(&report, when);
        let shapes: Vec<&str> = svg.split('<').filter(|element| element.starts_with("polygon")).collect();
        let cards = shapes.windows(2).filter(|pair| attribute(pair[1], "fill") == "#FFFFFF");
        cards.map(|pair| coordinates(pair[0])).collect::<Vec<_>>()
    };
    let normal = borders(None);
    assert!(normal.len() > 5 && topology(&report).failures.len() > 5);
    for failure in &topology(&report).failures {
        assert_eq!(borders(Some(&failure.when)), normal, "{}", failure.when);
    }
}

#[test]
fn replication_between_the_members_of_a_group_is_drawn_while_both_run() {
    let design = |replication: &str| {
        simulate(&format!(
            "{{hadr: 1, places: [east, west], users: {{staff: {{count: 10, enter: pair}}}},
              services: {{one: {{in: east}}, two: {{in: west}},
                pair: {{members: [one, two], failover: {{witness: managed{replication}}}}}}}}}"
        ))
    };
    let replicated = design(", replication: {asynchronous: {lag: 5 s}}");
    assert!(svg(&replicated, None).contains("replication"));
    assert!(!svg(&replicated, Some("site west")).contains("replication"));
    assert!(!svg(&design(""), None).contains("replication"));
}
