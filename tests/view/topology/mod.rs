//! `hadr show`: the stored topology, its text, and its diagrams.

#[cfg(feature = "charts")]
mod geometry;
mod single_points;

use crate::support::{argument, hadr, hadr_in, model, read_text, study_mean_times, temp_dir};
use hadr::results::topology::{Role, Topology, Usage};
use hadr::{Report, view};

const TWO_SITES: &str = include_str!("../../fixtures/topology/two-sites.yaml");

fn simulate(scenario: &str) -> Report {
    study_mean_times(&model(scenario).without_variants())
}

fn topology(report: &Report) -> &Topology {
    report.topology.as_ref().expect("a run has a topology")
}

#[track_caller]
fn assert_shows(report: &Report, when: Option<&str>, lines: &[&str]) {
    let text = view::topology(report, when, false).expect("the state is stored");
    for line in lines {
        assert!(
            text.lines().any(|shown| shown.split_whitespace().eq(line.split_whitespace())),
            "no `{line}` in\n{text}"
        );
    }
}

#[test]
fn normal_operation_has_placement_load_and_cross_site_traffic() {
    let lines = [
        "dc1 to dc2   dc1, dc2   implied",
        "app@dc1/1-4   4   dc1   300 users (75%)",
        "app@dc2/1-2   2   dc2   idle",
        "sql/1   1   dc1   primary   1,200 users",
        "share/1   1   dc1   witness   idle",
        "staff   entry   app@dc1 or app@dc2",
        // One of three directory servers is remote.
        "app@dc1 → directory   dc1 → dc2   400 users   33%",
        "archive   is a `needs` or `fallback` missing?",
        "none found among what can fail",
    ];
    assert_shows(&simulate(TWO_SITES), None, &lines);
}

/// The runbook moves `configuration`, which has no users, and Lisbon's `registrar`. Porto's stays.
#[test]
#[cfg(feature = "charts")]
#[ignore = "slow: run with --include-ignored"]
fn a_group_of_services_in_a_lost_site_says_where_it_runs_now() {
    let report = simulate(&read_text("scenarios/lync-paired-datacenters.yaml"));
    let words = |when| {
        let svg = view::chart::topology(&report, when, view::chart::Format::Svg);
        super::svg::Svg(String::from_utf8(svg.unwrap()).unwrap()).words()
    };
    let after = words(Some("site lisbon"));
    let moved = ["configuration group of services now in porto", "registrar group of services now in porto"];
    crate::support::assert_says(&after, &moved);
    assert_eq!(after.matches("now in").count(), 2);
    crate::support::assert_omits(&words(None), &["now in"]);
}

#[test]
fn a_failure_shows_what_is_down_and_where_the_load_went() {
    let report = simulate(TWO_SITES);
    let saved = hadr::read_report("result.json", view::json(&report).as_bytes()).expect("it reads back");
    assert_eq!(saved.topology, report.topology);
    let lines = [
        "site dc1   down",
        "app@dc1/1-4 4 dc1 down",
        "app@dc2/1-2 2 dc2 600 users (150%)",
        "sql/dc2 1 dc2 primary 1,200 users",
    ];
    assert_shows(&saved, Some("site dc1"), &lines);
    assert_shows(
        &saved,
        Some("link"),
        &["link dc1 to dc2   down", "directory/1,3   2   dc1   600 users", "sql/dc2   1   dc2   disconnected   idle"],
    );
}

#[test]
fn single_points_include_features_and_links() {
    let report = simulate(
        "hadr: 1\nplaces: [main, branch]\nusers: {staff: {count: 10, in: branch, enter: web}}\n\
         features: {search: {needs: index}}\n\
         services: {web: {in: main, instances: 2, needs: db}, db: {in: main}, index: {in: main}}",
    );
    let mut points: Vec<_> = topology(&report).single_points.iter().map(|point| &*point.of).collect();
    points.sort_unstable();
    assert_eq!(points, ["branch to main", "db", "index", "main"]);
    assert_shows(&report, None, &["service db   outage   staff", "service index   unavailable: search   staff"]);
    assert_shows(&report, Some("db/1"), &["service web   unavailable", "staff   10 users   branch   100% down"]);
}

#[test]
fn a_site_is_a_single_point_if_its_standby_has_no_database() {
    let report = simulate(include_str!("../../../scenarios/dr-strategies.yaml"));
    assert_shows(&report, None, &["site east   outage   customers", "orders   west   backup: nightly"]);
}

#[test]
fn a_local_dependency_is_drawn_only_within_its_site() {
    let report = simulate(
        "hadr: 1\nplaces: [a, b]\nusers: {staff: {count: 10, in: a, enter: web}}\n\
         services: {web: {in: [a, b], needs: db}, db: {in_each: [a, b], instances: 2}}",
    );
    assert_shows(
        &report,
        None,
        &["web   required   db@a   a", "required   db@b   b", "none found among what can fail"],
    );
    assert!(view::mermaid(&report, None).is_ok_and(|text| !text.contains("-.->")));
}

#[test]
fn weighted_entries_show_their_shares() {
    let report = simulate(include_str!("../../../scenarios/active-active.yaml"));
    let text = view::topology(&report, None, false).expect("it has a topology");
    assert!(["web@east (70%)", "web@west (20%)", "web@south (10%)"].iter().all(|share| text.contains(share)), "{text}");
}

#[test]
fn hosts_witnesses_and_control_planes_count_as_reached() {
    let report = simulate(
        "hadr: 1\nusers: {staff: {count: 10, enter: db}}\nservices:\n  \
         db: {runs_on: node, instances: 2, failover: {witness: share}}\n  \
         node: {instances: 2, reschedule: {like: kubernetes, needs: control}}\n  \
         share: {}\n  control: {}\n  batch: {needs: queue}\n  queue: {}",
    );
    let unreached = topology(&report).services.iter().filter(|service| service.usage == Usage::Unreached);
    assert_eq!(unreached.map(|service| &*service.name).collect::<Vec<_>>(), ["batch", "queue"]);
    assert!(view::answer(&report, false).contains("no user reaches batch, queue"));
    let hosts = topology(&report).normal.services["db"].instances.iter().flat_map(|group| &group.host);
    assert_eq!(hosts.collect::<Vec<_>>(), ["node/1", "node/2"]);
}

#[test]
fn each_partition_has_one_primary_and_its_copies() {
    let report = simulate(
        "hadr: 1\nusers: {staff: {count: 600, enter: db}}\n\
         services: {db: {instances: 6, failover: {partitions: {count: 12, copies: 3}}}}",
    );
    let copies = topology(&report).normal.services["db"].instances.iter().map(|group| match &group.role {
        Some(Role::Partitions { primary, replica }) => (primary.count, replica.count),
        other => panic!("{other:?}"),
    });
    assert_eq!(copies.fold((0, 0), |sum, counts| (sum.0 + counts.0, sum.1 + counts.1)), (12, 24));
}

#[test]
fn the_topology_of_a_pool_does_not_grow_with_its_servers() {
    let report = simulate(
        "hadr: 1\nplaces: {east: {zones: 2}}\nusers: {staff: {count: 50000, enter: web}}\nservices: {web: {instances: 5000}}",
    );
    assert_shows(&report, None, &["web/1,3,5,…,4999   2,500   east-a   10 users"]);
    assert!(serde_json::to_string(&report.topology).expect("it is JSON").len() < 4_000);
}

#[test]
fn a_large_system_stores_its_worst_failures() {
    let services: String = (0..70).map(|n| format!("  s{n}: {{}}\n")).collect();
    let report = simulate(&format!("hadr: 1\nusers: {{staff: {{count: 10, enter: s9}}}}\nservices:\n{services}"));
    assert_eq!((report.losses.len(), topology(&report).failures.len()), (70, 4_000 / 70));
    assert_shows(&report, Some("s9/1"), &["service s9   unavailable"]);
    let omitted = report.losses.iter().find(|loss| topology(&report).during(&loss.name).is_none());
    let error = view::mermaid(&report, omitted.map(|loss| &*loss.name));
    assert!(matches!(error, Err(view::TopologyError::NotStored(_))), "{error:?}");
}

#[test]
fn mermaid_has_each_edge_and_escapes_names() {
    let text = view::mermaid(&simulate(TWO_SITES), None).expect("it has a topology");
    let counts = ["subgraph", " --> ", "|cross-site|", "|replication|"].map(|part| text.matches(part).count());
    assert_eq!(counts, [2, 3, 1, 1], "{text}");
    let text =
        view::mermaid(&simulate(include_str!("../../fixtures/topology/markup.yaml")), None).expect("it has a topology");
    assert!(text.contains("#60;em#62;#34;#93;#38;amp#59;") && !text.replace("<br>", "").contains('<'), "{text}");
}

/// The group has its card in the east, but only its member in the west serves.
#[test]
fn no_solid_arrow_enters_a_failed_site() {
    let report = simulate(
        "{hadr: 1, places: [east, west], users: {staff: {count: 10, enter: shop}},
          services: {shop: {members: [main, spare], failover: {voters: managed}}, main: {in: east}, spare: {in: west}}}",
    );
    let solid_arrows = |when| {
        let text = view::mermaid(&report, when).expect("it has a topology");
        let name = |id: &str| {
            let card = text.lines().find(|line| line.trim().split(['(', '[']).next() == Some(id)).expect(id);
            ["staff", "shop", "main", "spare"].into_iter().find(|name| card.contains(name)).expect(card)
        };
        let arrows = text.lines().filter(|line| line.contains(" --> ") || line.contains("==>"));
        let ends = arrows.map(|line| Vec::from_iter(line.split_whitespace()));
        Vec::from_iter(ends.map(|words| format!("{} → {}", name(words[0]), name(words[words.len() - 1]))))
    };
    assert_eq!(solid_arrows(None), ["staff → shop", "shop → main"]);
    assert_eq!(solid_arrows(Some("site east")), ["staff → spare"]);
}

/// 20 callers with 25 dependencies each have 500 edges, and users add one.
#[test]
fn mermaid_warns_above_its_default_limit_of_edges() {
    let names: Vec<String> = (0..25).map(|number| format!("d{number}")).collect();
    let callers = (0..20).map(|number| format!("  s{number}: {{needs: [{}]}}\n", names.join(", ")));
    let services: String = callers.chain(names.iter().map(|name| format!("  {name}: {{}}\n"))).collect();
    let warning = |users: &str| {
        let diagram = view::mermaid(&simulate(&format!("hadr: 1\nservices:\n{services}{users}")), None);
        view::mermaid_warning(&diagram.expect("it has a topology"))
    };
    assert_eq!(warning(""), None);
    let text = warning("users: {staff: {count: 1, enter: s0}}").expect("a warning");
    assert!(text.contains("501 edges, and `maxEdges` is 500"), "{text}");
}

#[test]
fn the_command_takes_settings_variants_and_several_outputs() {
    let directory = temp_dir();
    let file = argument("tests/fixtures/topology/two-sites.yaml");
    let options = "--variant 'full-size DR' -P users.staff.count=800 --when 'site dc1' -o a.txt -o b.mmd";
    hadr_in(directory.path(), &format!("show {file} {options}")).exits(0);
    for (name, load) in [("a.txt", "200 users (50%)"), ("b.mmd", "4 × 50%")] {
        assert!(read_text(directory.path().join(name)).contains(load), "{load}");
    }
    for (arguments, message) in [
        (format!("show {file} --when 'site dc3'"), "site dc1"),
        (format!("show {file} -o a.dot"), ".mmd"),
        ("show tests/stored/v0.2/run.json".into(), "no topology"),
    ] {
        let error = hadr(&arguments).exits(2).stderr;
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn the_alternative_of_a_dependency_is_drawn_unless_a_counterpart_uses_it() {
    let idle_arrows = |proxy: &str| {
        let report = simulate(&format!(
            "hadr: 1\nplaces: [a, b, c]\nusers: {{staff: {{count: 10, enter: proxy{}}}}}\n\
             services: {{proxy: {{{proxy}, needs: web@any}}, web: {{in_each: [a, b, c]}}}}",
            if proxy.contains("in_each") { "@a" } else { "" }
        ));
        view::mermaid(&report, None).expect("it has a topology").matches("-.->").count()
    };
    // One proxy can fail over to two other sites. Of three proxies, two idle ones lead to their own site.
    assert_eq!([idle_arrows("sla: 99.9%"), idle_arrows("in_each: [a, b, c]")], [2, 2]);
}
