//! The table "If this fails" and the JSON's `effects`, against the events of each failure's timeline.

use super::report;
use super::table::{Row, table};
use crate::support::{
    RunOptions, Says, assert_omits, assert_says, baseline, check_files, files, read_text, run_failures, run_with,
};
use hadr::Report;
use hadr_results::figure::amount::{count, time};
use hadr_results::figure::frequency::how_often_briefly;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";

/// What the events of a timeline say that users go through, in seconds.
#[derive(Debug, Default)]
struct Observed {
    users: f64,
    down_for: f64,
    /// When the last users are served again, and when the last ones have full service.
    served_at: f64,
    full_service_at: f64,
    failback_at: Option<f64>,
    down_in_failback: f64,
}

fn items<'a>(value: &'a Value, key: &str) -> &'a [Value] {
    value[key].as_array().map_or(&[], Vec::as_slice)
}

fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value[key].as_str().expect(key)
}

fn number(value: &Value, key: &str) -> f64 {
    value[key].as_f64().unwrap_or_else(|| panic!("no `{key}` in {value}"))
}

fn entry<'a>(result: &'a Value, key: &str, when: &str) -> &'a Value {
    items(result, key).iter().find(|entry| entry["when"] == when).unwrap_or_else(|| panic!("no {key} of {when}"))
}

fn observe(result: &Value, failure: &Value) -> Observed {
    let events = items(entry(result, "timelines", text(failure, "name")), "events");
    let first_back = events.iter().find(|event| event["kind"] == "back" || event["kind"] == "replaced");
    let repaired_at = first_back.map_or(f64::INFINITY, |event| number(event, "at"));
    let mut observed = Observed::default();
    let mut down_since = BTreeMap::new();
    let mut users = BTreeMap::new();
    for event in events.iter().filter(|event| event["subject_kind"] == "users") {
        let (at, group) = (number(event, "at"), text(event, "subject"));
        if event["kind"] == "users_down" {
            down_since.entry(group).or_insert(at);
            if at >= repaired_at {
                observed.failback_at.get_or_insert(at);
            } else {
                let most = users.entry(group).or_insert(0.0);
                *most = number(event, "users").max(*most);
            }
        } else if event["kind"] == "service_restored" {
            let duration = at - down_since.remove(group).expect("they were down");
            if observed.failback_at.is_some() {
                observed.down_in_failback = duration.max(observed.down_in_failback);
            } else {
                observed.down_for = duration.max(observed.down_for);
                observed.served_at = at;
            }
        } else if event["kind"] == "full_service_restored" && observed.failback_at.is_none() {
            observed.full_service_at = at;
        }
    }
    assert!(down_since.is_empty(), "{down_since:?} never recover");
    observed.users = users.values().sum();
    observed
}

/// Whether a reader takes the name of a row, such as `zone a, b`, to include the failure.
fn is_named(title: &str, failure: &Value) -> bool {
    let (name, kind, of) = (text(failure, "name"), text(failure, "kind"), text(failure, "of"));
    // The templates have the second member of a group beside its primary, and call a copy elsewhere after its site.
    if let Some((service, site)) = title.trim_start_matches("! ").split_once(" replica in ") {
        let member = name.rsplit('/').next().unwrap();
        return kind == "instance" && of == service && (member == site || member == "2");
    }
    let service = of.split('@').next().unwrap();
    let names: Vec<String> = match kind {
        "instance" | "leader" => {
            let role = if kind == "leader" { "primary" } else { "replica" };
            let instance = name.split(' ').nth(1).unwrap();
            vec![of.into(), service.into(), format!("{of} {role}"), format!("{service} {role}"), instance.into()]
        }
        "site" | "zone" | "link" => {
            vec![format!("any {kind}"), format!("the {kind}"), format!("{kind} {of}"), of.into()]
        }
        "incident" => vec![format!("“{of}”")],
        "disaster" => vec![name.into(), format!("any {kind}")],
        _ => vec![of.into(), service.into()],
    };
    let listed = title.trim_start_matches("! ").split(" (").next().unwrap();
    listed.split(", ").any(|part| names.iter().any(|name| name == part.split(" and ").next().unwrap()))
}

fn assert_matches_timelines(report: &Report) {
    let result = serde_json::to_value(report).unwrap();
    let failures = items(&result, "losses");
    let is_near = |a: f64, b: f64| (a - b).abs() < 0.06;
    for failure in failures {
        let (effect, observed) = (entry(&result, "effects", text(failure, "name")), observe(&result, failure));
        assert!(is_near(number(effect, "down_for"), observed.down_for), "{effect} {observed:?}");
        let failback = effect["failback"]["down_for"].as_f64().unwrap_or(0.0);
        assert!(is_near(failback, observed.down_in_failback), "{effect} {observed:?}");
        // A timeline has no event for a feature that is missing while nobody is down.
        if observed.down_for > 0.0 {
            let restored = observed.served_at.max(observed.full_service_at);
            assert!(is_near(number(effect, "full_service_after"), restored), "{effect} {observed:?}");
        }
    }

    let (rows, notes) = table(report);
    // The outage of the only site is not among the `losses`, and has its own test.
    for row in rows.iter().filter(|row| row.name != "the only site") {
        let Row { name: title, how_often: rate, users, load, sentences, .. } = row;
        let own: Vec<&Value> = failures.iter().filter(|failure| is_named(title, failure)).collect();
        assert!(!own.is_empty(), "`{title}` names no failure");
        // A variation at another time shares the rate of its failure, whose name it extends.
        let is_variation = |failure: &Value| {
            own.iter().any(|other| text(failure, "name").starts_with(&format!("{} ", text(other, "name"))))
        };
        let own: Vec<&Value> = own.iter().copied().filter(|failure| !is_variation(failure)).collect();
        let rates = own.iter().filter_map(|failure| {
            let each = result["occurrences"][text(failure, "name")]["per_year"].as_f64()?;
            Some(each * number(failure, "any_of").max(1.0))
        });
        assert_eq!(*rate, rates.reduce(|a, b| a + b).map_or_default(how_often_briefly), "{title}");

        let observed: Vec<Observed> = own.iter().map(|failure| observe(&result, failure)).collect();
        let most = |figure: fn(&Observed) -> f64| observed.iter().map(figure).fold(0.0, f64::max);
        let (down_for, full_service_at) = (most(|one| one.down_for), most(|one| one.full_service_at));
        if down_for > 0.0 {
            assert_eq!(users.trim_start_matches("≤ "), count(most(|one| one.users)), "{title}");
            let is_in_cell = row.down_for.trim_start_matches("≤ ") == time(down_for);
            let is_below = format!("{} {sentences}", row.of_them).contains(&time(down_for));
            assert!(is_in_cell || is_below, "{row:?}, not {down_for} s");
        } else {
            assert!(row.down_for.is_empty() || sentences.contains(" only "), "{row:?}");
        }
        if time(full_service_at.max(down_for)) != time(down_for) {
            assert_says(&sentences.replace("up to ", ""), &[&format!("Full service takes {}", time(full_service_at))]);
        }
        let is_within_a_fifth =
            |one: &Observed| down_for <= 1.2 * one.down_for && most(|one| one.users) <= 1.2 * one.users;
        assert!(observed.iter().all(is_within_a_fifth), "{title} merges {observed:?}");
        if let Some((_, peak)) = sentences.split_once("busiest host reaches ").or(load.split_once("% → ")) {
            let pools = own.iter().flat_map(|one| items(entry(&result, "redistribution", text(one, "name")), "pools"));
            let mut peaks = pools.filter_map(|pool| pool["peak"]["utilization"].as_f64());
            let shown: f64 = peak.split_once('%').unwrap().0.parse().unwrap();
            assert!(peaks.any(|peak| (100.0 * peak - shown).abs() <= 0.51), "{title}: {load}");
        }
    }

    // A destruction with the effect of an outage shares the row of its site.
    for failure in failures.iter().filter(|failure| failure["kind"] != "disaster") {
        let quoted = format!("“{}”", text(failure, "of"));
        let has_row = rows.iter().any(|row| is_named(&row.name, failure) || row.sentences.contains(&quoted));
        assert!(has_row || observe(&result, failure).down_for == 0.0 || notes.says("more:"), "{failure} has no row");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_cell_follows_from_the_timelines_of_its_row() {
    let mut paths = files("src/hadr/cli/templates", "yaml");
    paths.push(FLAGSHIP.into());
    check_files(&paths, &|path| {
        assert_matches_timelines(&run_failures(baseline(&read_text(path)), &RunOptions::default()))
    });
}

#[test]
fn the_failback_of_the_flagship_is_told_apart() {
    let report = run_with(&read_text(FLAGSHIP), &[]);
    let result = serde_json::to_value(&report).unwrap();
    let site = entry(&result, "effects", "site lisbon");
    assert_eq!((number(site, "down_for"), number(site, "full_service_after")), (471.25, 2230.0));
    let failback =
        json!({"at": 58_500.0, "down": {"users": 25_000.0}, "down_for": 161.25, "full_service_after": 4800.0});
    assert_eq!(site["failback"], failback);

    // The only file server takes 5.9 h to repair, and 7 front ends share the users of 8.
    let (rows, _) = table(&report);
    assert_eq!(rows[0].cells(), ["! files", "2.4 a year", "25,000", "5.9 h", "", ""]);
    assert_eq!(rows[0].sentences, "Users lose only conferences. No other server can take over.");
    assert_eq!(
        rows[1].cells(),
        ["any site", "1 in 22 years", "25,000", "7.9 min", "≤ 2.5 min", "47% → 94%  front-end"]
    );
    // Porto has a shorter runbook than Lisbon.
    let site = "Full service takes up to 37 min, or 97 min out of hours (70% of the week). The failback costs 2.7 min \
                more. “Lisbon is lost” is the out-of-hours case.";
    assert_eq!(rows[1].sentences, site);
    assert_eq!(rows[2].cells(), ["front-end", "19 a year", "3,125", "82 s", "", "47% → 54%"]);
}

#[test]
fn a_row_that_misses_an_objective_has_the_judged_figure() {
    // The mean repair takes 4 h, and one in twenty takes over 4 h × ln 20 = 12 h.
    let scenario = "{hadr: 1, services: {web: {mtbf: 1 y, mttr: 4 h}}, users: {staff: {count: 10, enter: web}},
                     objectives: {quick: {rto: 6 h}}}";
    let report = run_failures(baseline(scenario), &RunOptions::default());
    let (rows, _) = table(&report);
    assert_eq!([&rows[0].name, &rows[0].down_for], ["! web", "4 h"]);
    let judged = report.objectives[0].value;
    assert!((9.0..15.0).contains(&(judged / 3600.0)), "{judged}");
    assert_says(&rows[0].sentences, &[&format!("It misses “quick” (~{}).", time(judged))]);
}

#[test]
fn rows_that_are_left_out_are_counted_with_their_single_points() {
    let names: Vec<String> = (1..=9).map(|number| format!("s{number}")).collect();
    let services: String = (1..=9).map(|number| format!("  s{number}: {{mttr: {} h}}\n", 1 << number)).collect();
    let scenario = format!(
        "hadr: 1\nservices:\n  web: {{instances: 2, capacity_each: 100 users, needs: {names:?}}}\n{services}\
         users: {{staff: {{count: 10, enter: web}}}}\nobjectives: {{headroom: {{utilization: 80%}}}}"
    );
    let (rows, notes) = table(&run_with(&scenario, &[]));
    let titles: Vec<&str> = rows.iter().map(|row| row.name.as_str()).collect();
    assert_eq!(titles, ["! s9", "! s8", "! s7", "! s6", "! s5", "! s4", "! s3", "the only site"]);
    assert_says(&notes, &["… 3 more, including 2 single points of failure"]);
}

#[test]
fn failures_share_a_row_only_if_their_figures_are_within_a_fifth() {
    let rows_of_recs = |few: u32| {
        let sites = format!(
            "{{hadr: 1, places: [east, west], services: {{recs: {{in_each: [east, west], mttr: 1 h}},
            web: {{in_each: [east, west], instances: 2, needs: {{recs: {{then: limited}}}}}}}},
            users: {{many: {{count: 6000, enter: web@west}}, few: {{count: {few}, enter: web@east}}}}}}"
        );
        let (mut rows, _) = table(&run_with(&sites, &[]));
        rows.retain(|row| row.name.contains("recs"));
        rows.into_iter().map(|row| [row.name, row.how_often, row.users]).collect::<Vec<_>>()
    };
    assert_eq!(rows_of_recs(5_100), [["recs", "2.4 a year", "≤ 6,000"]]);
    assert_eq!(rows_of_recs(4_900), [["recs@east", "1.2 a year", "4,900"], ["recs@west", "1.2 a year", "6,000"]]);
}

fn rows_of(fixture: &str) -> (Vec<Row>, String) {
    table(&run_with(&read_text(format!("tests/fixtures/rows/{fixture}.yaml")), &[]))
}

#[test]
fn all_cells_of_a_row_belong_to_one_failure() {
    // Only the host of the database stops all users. Three of four hosts then hold the guests of 2.25.
    let (rows, _) = rows_of("vm-restart");
    assert_eq!(rows[0].cells(), ["esxi/1", "1.2 a year", "500", "90 s", "", "56% → 75%"]);
    // The other nodes with a pod of the API each cost a third of the requests.
    let (rows, _) = rows_of("zonal-volume");
    assert_eq!(rows[2].cells()[..4], ["node/4", "1.2 a year", "100", "7.3 min"]);
    assert_eq!(rows[3].cells()[..4], ["node/1 and 2 others like it", "3.6 a year", "33", "50 s"]);
    let (rows, _) = rows_of("two-datacenters");
    assert_eq!(rows[0].cells()[..4], ["site a", "1 in 43 years", "900", "30 s"]);
    assert_eq!(rows[0].of_them, "of them 450 1.9 min");
}

#[test]
fn a_lack_of_capacity_is_no_single_point_of_failure() {
    // The survivor of two servers has room for 400 of 660 requests/s.
    let (rows, _) = rows_of("mixed-pool");
    assert_eq!([&rows[0].name, &rows[0].load], ["! old", "83% → 165%"]);
    assert_says(&rows[0].of_them, &["5.9 h no capacity left"]);
}

#[test]
fn the_only_site_has_a_row_that_no_objective_judges() {
    let report = run_with(&read_text("tests/fixtures/rows/vm-restart.yaml"), &[]);
    let (rows, _) = table(&report);
    let last = rows.last().unwrap();
    assert_eq!(last.cells()[..4], ["the only site", "1 in 43 years", "500", "14 h"]);
    assert_eq!(last.sentences, "No objective covers this.");
    assert!(report.losses.iter().all(|failure| failure.kind != hadr::results::Kind::Site));
    assert!(report.objectives.iter().all(|objective| objective.verdict == hadr::results::Held::Met));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_main_cause_of_downtime_is_not_said_to_have_no_impact() {
    // Without a failback, users reach the primary over the link for the rest of the year.
    let design = baseline(&read_text("tests/fixtures/rows/link-no-impact.yaml"));
    let (_, notes) = table(&crate::support::run(&design, &RunOptions::default()));
    assert_says(&notes, &["Harmful to staff once db has moved to dr: the link."]);
    assert_omits(notes.split_once("No impact").expect("other failures have none").1, &["link"]);
}

#[test]
fn a_site_with_the_figures_of_its_destruction_has_each_of_its_misses() {
    // The copy lags by 30 s, and its promotion waits 40 min for a person.
    let scenario = "{hadr: 1, places: [main, dr], users: {clerks: {count: 600, enter: sql}},
        services: {sql: {in: main, instances: 2, failover: patroni, copies: {far: {in: dr, lag: 30 s, promoted_by: dba}}}},
        people: {dba: {notice: 10 min, decide: 30 min}}, objectives: {dr: {rto: 30 min, rpo: 10 s, after: disaster}}}";
    let (rows, _) = table(&run_with(scenario, &[]));
    assert_eq!(rows[0].name, "! site main");
    assert_says(&rows[0].sentences, &["It misses “dr (rpo)” (30 s if destroyed), “dr (rto)” (40 min if destroyed)"]);
    assert!(rows.iter().all(|row| !row.name.contains("disaster")), "{rows:?}");
}

#[cfg(feature = "charts")]
#[test]
fn the_slide_of_a_failure_has_each_miss_with_its_judged_figure() {
    use hadr::view::chart::{Chart, Format};
    let slide = |scenario: &str, when: &str| {
        let report = run_failures(baseline(scenario), &RunOptions::default());
        let svg = Chart::new(&report, Format::Svg).failure(Some(when)).unwrap();
        (String::from_utf8(svg).unwrap(), report.objectives[0].value)
    };
    // 3 servers have room for 3,000 of 3,600 users.
    let pool = "{hadr: 1, services: {web: {instances: 4, capacity_each: 1000 users}},
        users: {staff: {count: 3600, enter: web}}, objectives: {room: {utilization: 100%}, back: {rto: 1 min}}}";
    assert_says(&slide(pool, "instance web/1").0, &["Misses the objectives “back” (", "“room” (120%, target 100%)"]);

    let single = "{hadr: 1, services: {web: {mtbf: 1 y, mttr: 4 h}}, users: {staff: {count: 10, enter: web}},
        objectives: {back: {rto: 1 h}}}";
    let (svg, judged) = slide(single, "instance web/1");
    assert_says(&svg, &["down for 4 h", &format!("{} at the 95th percentile, target", time(judged))]);
}

#[test]
fn full_service_counts_from_the_failure_if_a_feature_is_lost_later() {
    // The cache bridges 2 h of a repair that takes 5 h.
    let scenario = "{hadr: 1, services: {web: {instances: 2}, search: {instances: 2, needs: {index: {tolerate: 2 h}}},
                     index: {mttr: 5 h}}, features: {browse: {}, search: {needs: search}}, users: {staff: {count: 10, enter: web}}}";
    let report = run_with(scenario, &[]);
    let result = serde_json::to_value(&report).unwrap();
    let effect = entry(&result, "effects", "instance index/1");
    let missing_for = number(&effect["missing_features"][0], "duration");
    assert!((missing_for - 3.0 * 3600.0).abs() < 60.0, "{effect}");
    assert!((number(effect, "full_service_after") - missing_for - 2.0 * 3600.0).abs() < 0.06, "{effect}");
    assert_says(&hadr_view::failures(&report, false), &["10 3 h Users lose only search. That begins after 2 h."]);
}

#[test]
fn a_result_of_an_earlier_release_has_the_table() {
    let report = report("lync");
    assert_eq!(table(&report).0[0].cells()[..4], ["site lisbon", "", "2,600", "5.3 min"]);
    assert_omits(&serde_json::to_string(&report).unwrap(), &["\"effects\""]);
}
