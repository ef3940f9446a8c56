//! Failovers and overloaded pools against their measurements, which `docs/validation.md` describes.
//!
//! Each scenario in `tests/fixtures/lab` has its runs in the CSV file of the same name. `blind-predictions.csv` was
//! written before the blind runs, and is never renewed. Nor is `profiles-predictions.csv`; each case in the `profiles`
//! files is an incident of the scenario that its first word names. In `clusters`, each case has a scenario of its
//! own, and `predicted.csv` has the blind predictions of hadr 0.9.

use crate::support::{Tolerance, assert_near, figure, read, read_text, run_mean_times};
use hadr::results::{Metric, Report};
use serde_json::Value;
use std::collections::BTreeMap;

const LAB: &str = "tests/fixtures/lab";
const ACCURACY: Tolerance = Tolerance::Relative(0.2);

/// One line of a CSV file, by column.
type Record = BTreeMap<String, String>;

struct Impact {
    seconds: f64,
    failed_requests: f64,
}

/// The runs of one configuration, with their prediction.
struct Case {
    name: String,
    runs: Vec<Record>,
    predicted: Impact,
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn both_kinds_of_health_check_match_the_site_failovers() {
    const REQUESTS_PER_SECOND: f64 = 4.0;
    for (lab, count) in [("sites", 16), ("sites-blind", 12)] {
        let cases = site_cases(lab);
        assert_eq!(cases.len(), count);
        for Case { name, runs, predicted } in cases {
            // `last_failure_s` stops at the repair. Users who have waited for it fail a little longer.
            let after_repair = mean(&runs, "failed_after_repair");
            let end = mean(&runs, "last_failure_s") + after_repair / REQUESTS_PER_SECOND;
            assert_near!(predicted.seconds, end - mean(&runs, "first_failure_s"), ACCURACY, "{lab}: {name}");
            assert_near!(predicted.failed_requests, mean(&runs, "failed") + after_repair, ACCURACY, "{lab}: {name}");
        }
    }
}

#[test]
fn an_isolated_primary_loses_the_measured_writes() {
    for lab in ["sites", "sites-blind"] {
        let lost = figure(&simulate(lab, "", &[]), "isolate-east", "db", Metric::DataLost);
        assert_near!(lost, mean(&grouped(lab, &["event"])["isolate-east"], "lost_s"), ACCURACY, "{lab}");
    }
}

#[test]
fn short_queues_refuse_and_long_ones_collapse() {
    const REPAIR_SECONDS: f64 = 120.0;
    /// The resolution of a measured recovery.
    const BIN_SECONDS: f64 = 5.0;
    for (lab, count, observed_seconds) in [("pool", 15, 240.0), ("pool-blind", 11, 300.0)] {
        let cases = pool_cases(lab);
        assert_eq!(cases.len(), count);
        for Case { name, runs, predicted } in cases {
            let recovery = median(&runs, "recovery_s");
            let all_retry_to_the_end =
                runs.iter().all(|run| number(run, "retries") > 0.0 && number(run, "recovery_s") >= observed_seconds);
            assert_eq!(predicted.seconds.is_infinite(), all_retry_to_the_end, "{lab}: {name}");
            if number(&runs[0], "load") < 1.0 {
                assert!(predicted.seconds.max(recovery) <= 2.0 * BIN_SECONDS, "{lab}: {name} outlasts the detection");
            } else if runs[0]["queue"] == "shed" {
                assert_near!(predicted.seconds, recovery, ACCURACY, "{lab}: {name}");
                assert_near!(predicted.failed_requests, median(&runs, "failed"), ACCURACY, "{lab}: {name}");
            } else if !all_retry_to_the_end {
                // A real queue also has to drain, so the prediction is only a lower bound.
                let seconds = predicted.seconds;
                assert!((REPAIR_SECONDS..=recovery).contains(&seconds), "{lab}: {name}: {seconds} s for {recovery} s");
            }
        }
    }
}

/// If a rule changes these figures, the manual can no longer call them a blind test of it.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_blind_predictions_follow_from_the_present_rules() {
    const ROUNDING: Tolerance = Tolerance::Absolute(0.01);
    let recorded = grouped("blind-predictions", &["case"]);
    for Case { name, predicted, .. } in site_cases("sites-blind").into_iter().chain(pool_cases("pool-blind")) {
        let record = &recorded[&name][0];
        if number(record, "recovery_s").is_infinite() {
            assert!(predicted.seconds.is_infinite(), "{name}");
        } else {
            assert_near!(predicted.seconds, number(record, "recovery_s"), ROUNDING, "{name}");
            assert_near!(predicted.failed_requests, number(record, "failed"), ROUNDING, "{name}");
        }
    }
}

/// The misses are those that the manual lists, and that the profiles have as limits.
#[test]
fn galera_and_pg_auto_failover_match_their_measurements() {
    let reports = BTreeMap::from(["galera", "garbd", "relay", "pgaf"].map(|lab| (lab, simulate(lab, "", &[]))));
    let mut cases = grouped("profiles-blind", &["case", "client"]);
    cases.extend(grouped("profiles-further", &["case", "client"]));
    assert_eq!(cases.len(), 22);
    let mut misses = Vec::new();
    for runs in cases.values() {
        let case = runs[0]["case"].as_str();
        let report = &reports[case.split('-').next().unwrap()];
        // With one user, these are the seconds of all interruptions.
        let predicted = impact(report, case, &runs[0]["client"]).failed_requests;
        let measured = median(runs, "interruption_s");
        println!("{case}: {predicted} s for {measured} s");
        if is_miss(predicted, measured) {
            misses.push(case);
        }
        assert_eq!(figure(report, case, "db", Metric::DataLost), 0.0, "{case}");
    }
    assert_eq!(misses, ["pgaf-kill", "relay-one-link"]);
}

#[test]
fn half_of_the_blind_predictions_for_the_profiles_missed() {
    let measured = grouped("profiles-blind", &["case", "client"]);
    let mut misses = 0;
    for (name, predicted) in grouped("profiles-predictions", &["case", "client"]) {
        let mut columns = ["interruption_s", "after_return_s"].into_iter().filter(|&key| !predicted[0][key].is_empty());
        misses += usize::from(columns.any(|key| is_miss(number(&predicted[0], key), median(&measured[&name], key))));
    }
    assert_eq!((misses, measured.len()), (5, 10));
}

/// The misses of the present profiles in the blind test of `clusters`, with whether the product took longer.
const CLUSTER_MISSES: [(&str, bool); 10] = [
    ("consul-kill-restarts", false),
    ("consul-partition", true),
    ("consul-stop", true),
    ("gr-secondary-host", true),
    ("nginx-all", true),
    ("nginx-host-impatient", true),
    ("nginx-tuned", true),
    ("pcmk2-kill", false),
    ("pcmk2-kill-restarts", true),
    ("pcmk2-stop", false),
];

#[test]
fn the_clusters_match_their_measurements_except_for_the_published_misses() {
    let cases = grouped("clusters/measured", &["case"]);
    assert_eq!(cases.len(), 22);
    let manual = read_text("tests/fixtures/lab/README.md");
    let mut misses = Vec::new();
    for (case, runs) in &cases {
        let report = simulate(&format!("clusters/{case}"), "", &[]);
        // The requests of nginx were counted for the failed servers.
        let share = if case.starts_with("nginx") && case != "nginx-all" { 1.0 / 3.0 } else { 1.0 };
        let predicted = outage(&report, number(&runs[0], "observed_s")) / share;
        let measured = median(runs, "outage_s");
        println!("{case}: {predicted} s for {measured} s");
        let mut cell = format!("{predicted:.0}");
        if is_miss(predicted, measured) {
            misses.push((case.as_str(), measured > predicted));
            cell = format!("**{cell}**");
        }
        let row = manual.lines().find(|row| row.contains(&format!("`{case}`"))).expect("a row for each case");
        assert!(row.ends_with(&format!("| {cell} |")), "{row}: {cell}");
    }
    assert_eq!(misses, CLUSTER_MISSES);
}

/// nginx has no profile.
#[test]
fn a_pass_that_a_measured_cluster_contradicts_names_a_limit_of_its_profile() {
    let cases = grouped("clusters/measured", &["case"]);
    for (case, _) in CLUSTER_MISSES.iter().filter(|(case, is_optimistic)| *is_optimistic && !case.starts_with("nginx"))
    {
        let limit = median(&cases[*case], "outage_s") - 1.0;
        let objective = format!("objectives.back={{rto: {limit} s, after: test}}");
        let report = simulate(&format!("clusters/{case}"), "", &[&objective]);
        let kinds = Vec::from_iter(report.objectives[0].open_questions().map(|question| &*question.kind));
        assert!(kinds.contains(&"model_limit"), "{case}: {kinds:?}");
    }
}

#[test]
fn seven_of_the_blind_predictions_for_the_clusters_held() {
    let measured = grouped("clusters/measured", &["case"]);
    let mut held = 0;
    for (case, predicted) in grouped("clusters/predicted", &["case"]) {
        let outage = median(&measured[&case], "outage_s");
        let [typical, low, high] = ["outage_s", "p5_s", "p95_s"].map(|column| number(&predicted[0], column));
        // That test took its 20% of the prediction.
        held += usize::from(!is_miss(outage, typical) || (low..=high).contains(&outage));
    }
    assert_eq!(held, 7);
}

/// The mean seconds for which a user is down in the incident `test`, until `end`.
fn outage(report: &Report, end: f64) -> f64 {
    let result: Value = serde_json::from_str(&hadr_results::to_json(report)).expect("valid JSON");
    let courses = result["courses"].as_array().into_iter().flatten().filter(|course| course["when"] == "test");
    let mut seconds = 0.0;
    for users in courses.flat_map(|course| course["users"].as_array().into_iter().flatten()) {
        let points: Vec<Vec<f64>> = serde_json::from_value(users["points"].clone()).expect("times and users");
        for pair in points.windows(2) {
            let down = f64::midpoint(pair[0][1], pair[1][1]) / users["all"].as_f64().expect("a number");
            seconds += down * (pair[1][0].min(end) - pair[0][0]).max(0.0);
        }
    }
    seconds
}

fn is_miss(predicted: f64, measured: f64) -> bool {
    (predicted - measured).abs() > f64::max(0.2 * measured, 2.0)
}

fn site_cases(lab: &str) -> Vec<Case> {
    let mut cases = Vec::new();
    for (name, runs) in grouped(lab, &["event", "etcd_leader", "check", "users"]) {
        let run = &runs[0];
        let variant = if run["check"] == "deep" { "deep" } else { "" };
        let etcd_sites = if run["etcd_leader"] == "east" { "[east, west, third]" } else { "[third, east, west]" };
        let report = simulate(lab, variant, &[&format!("services.etcd.in={etcd_sites}")]);
        let predicted = impact(&report, &run["event"], &format!("{} users", run["users"]));
        cases.push(Case { name, runs, predicted });
    }
    cases
}

fn pool_cases(lab: &str) -> Vec<Case> {
    /// Two servers survive in both pools. In requests per second.
    const SURVIVING_CAPACITY: f64 = 10.0;
    let mut cases = Vec::new();
    for (name, runs) in grouped(lab, &["load", "queue", "retries"]) {
        let run = &runs[0];
        let variant = if run["queue"] == "shed" { "short queue" } else { "long queue" };
        let rate = format!("users.clients.rate={} requests/s", number(run, "load") * SURVIVING_CAPACITY);
        let retries = format!("services.app.retries={}", run["retries"]);
        let predicted = impact(&simulate(lab, variant, &[&rate, &retries]), "loss", "clients");
        cases.push(Case { name, runs, predicted });
    }
    cases
}

/// The lines of a CSV file, by their values in `columns`, which are joined with spaces.
fn grouped(file: &str, columns: &[&str]) -> BTreeMap<String, Vec<Record>> {
    let text = read_text(format!("{LAB}/{file}.csv"));
    let mut groups: BTreeMap<String, Vec<Record>> = BTreeMap::new();
    for record in csv::Reader::from_reader(text.as_bytes()).deserialize::<Record>() {
        let record = record.expect("a value for each column");
        let values: Vec<&str> = columns.iter().map(|&column| record[column].as_str()).collect();
        groups.entry(values.join(" ")).or_default().push(record);
    }
    groups
}

fn simulate(lab: &str, variant: &str, settings: &[&str]) -> Report {
    let designs = read(&read_text(format!("{LAB}/{lab}.yaml")), settings).designs;
    run_mean_times(designs.into_iter().find(|design| design.name == variant).expect("the variant exists"))
}

fn impact(report: &Report, when: &str, users: &str) -> Impact {
    let waits = report.rows.iter().filter(|row| row.when == when && row.of == users && row.metric == Metric::Waiting);
    Impact {
        seconds: figure(report, when, users, Metric::TimeToRecover),
        failed_requests: waits.map(|row| row.value).sum(),
    }
}

fn number(record: &Record, column: &str) -> f64 {
    record[column].parse().expect("a number")
}

fn mean(runs: &[Record], column: &str) -> f64 {
    runs.iter().map(|run| number(run, column)).sum::<f64>() / runs.len() as f64
}

fn median(runs: &[Record], column: &str) -> f64 {
    let mut values: Vec<f64> = runs.iter().map(|run| number(run, column)).collect();
    values.sort_by(f64::total_cmp);
    f64::midpoint(values[(values.len() - 1) / 2], values[values.len() / 2])
}
