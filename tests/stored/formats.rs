//! Saved results, JSON keys, CSV columns and the scenario schema.

use crate::{LATEST, RELEASES, Release, V0_2, V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12};
use crate::{scratch, serving_overload, stdout};
use hadr::results::reason::WaitKind;
use hadr::results::stress::{Phase, Shortfall};
use hadr::results::topology::{DependencyKind, Role, Status, Usage};
use hadr::results::{CaveatKind, Condition, Evaluation, Held, Judged, Kind, Metric, OmittedCause, Statistic};
use hadr::results::{Evidence, LostData};
use hadr_sim::WaitReason;
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;

/// As `results`, for the JSON that is not a report.
const OTHER_JSON: [(Release, &str, &str, i32); 31] = [
    (V0_2, "check.json", "check invalid.yaml", 3),
    (V0_6, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_6, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_6, "explain-saved.json", "explain estate.json", 0),
    (V0_7, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_7, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_7, "explain-saved.json", "explain estate.json", 0),
    (V0_8, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_8, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_8, "explain-saved.json", "explain estate.json", 0),
    (V0_8, "explain-conditions.json", "explain conditions.json back", 0),
    (V0_9, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_9, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_9, "explain-saved.json", "explain estate.json", 0),
    (V0_9, "explain-conditions.json", "explain conditions.json back", 0),
    (V0_9, "explain-list.json", "explain list.yaml", 0),
    (V0_10, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_10, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_10, "explain-saved.json", "explain estate.json", 0),
    (V0_10, "explain-conditions.json", "explain conditions.json back", 0),
    (V0_10, "explain-list.json", "explain list.yaml", 0),
    (V0_11, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_11, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_11, "explain-saved.json", "explain estate.json", 0),
    (V0_11, "explain-conditions.json", "explain conditions.json back", 0),
    (V0_11, "explain-list.json", "explain list.yaml", 0),
    (V0_12, "explain-fixes.json", "explain agreement.yaml", 0),
    (V0_12, "explain-when.json", "explain single.yaml --when web/1", 0),
    (V0_12, "explain-saved.json", "explain estate.json", 0),
    (V0_12, "explain-conditions.json", "explain conditions.json back", 0),
    (V0_12, "explain-list.json", "explain list.yaml", 0),
];

/// Each saved result: its release, its name, the command that wrote it, and its exit code.
fn results() -> Vec<(Release, &'static str, &'static str, i32)> {
    let of = |release: Release| release.results.iter().map(move |&(name, line, code)| (release, name, line, code));
    RELEASES.into_iter().flat_map(of).collect()
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn saved_results_render_as_reports() {
    for (release, name, ..) in results() {
        let page = release.written(&format!("report {name} -o"), "saved.html");
        assert!(page.contains("<html") && page.contains("staff"), "{name}");
    }
}

#[cfg(feature = "charts")]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn saved_results_render_as_charts() {
    for (release, name, ..) in results() {
        let specific: &[&str] = match (release.folder, name) {
            ("v0.2", "run.json") | (_, "orders.json" | "branches.json") => &[],
            ("v0.10" | "v0.11" | "v0.12", "run.json") => &["load", "failure"],
            (_, "run.json") => &["load"],
            ("v0.10" | "v0.11" | "v0.12", "list.json" | "doubts.json") => &["objectives", "recovery", "summary"],
            (_, "estate.json" | "list.json") => &["objectives", "recovery"],
            (_, "cold.json" | "tested.json" | "office.json") => &["objectives"],
            (_, "agreement.json" | "passive.json" | "conditions.json" | "storm.json") => &["objectives", "designs"],
            (_, "sweep.json") => &["designs", "sweep"],
            (_, "sensitivity.json") => &["designs", "tornado"],
            (_, "optimize.json") => &["cost"],
            (_, "stress.json") => &["stress", "matrix"],
            (_, "capacity.json" | "standby.json") => &["capacity"],
            (_, "fit.json") => &["backtest"],
            _ => &["designs"],
        };
        let annual: &[&str] = match name {
            "stress.json" | "capacity.json" | "standby.json" => &[],
            // Since 0.12, a list without failure rates has no annual estimate.
            "list.json" | "doubts.json" if release.folder == V0_12.folder => &[],
            _ => &["availability", "exceedance", "causes"],
        };
        for chart in ["timeline", "losses"].iter().chain(annual).chain(specific) {
            let picture = release.written(&format!("chart {name} {chart} -o"), "saved.svg");
            assert!(picture.contains("</svg>"), "{name}: {chart}");
        }
    }
}

#[test]
fn a_saved_drill_is_compared_with_the_plan() {
    let measured = hadr::view::measured(&V0_2.fixture("drill.csv")).expect("a valid drill");
    assert_eq!(measured.iter().filter_map(|step| step.1).collect::<Vec<_>>(), [360.0, 1260.0, 2580.0]);
    let plan = |args: &[&str]| stdout(V0_2.hadr("plan pair.yaml --when").arg("leader db").args(args), 0);
    assert_ne!(plan(&["--measured", "drill.csv"]), plan(&[]));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_time_in_a_drill_in_csv_is_shown_with_its_step() {
    // Each sheet has the time in which its release let vSphere HA detect a failure.
    for (release, line, name, steps) in [
        (V0_7, "plan estate.yaml -P services.hosts.reschedule.noticed_after=15s", "drill.csv", 8),
        (V0_7, "plan passive.yaml --when ransomware", "drill-restore.csv", 3),
        (V0_11, "plan estate.yaml -P services.hosts.reschedule.noticed_after=18s", "drill.csv", 8),
        (V0_12, "plan estate.yaml", "drill.csv", 8),
    ] {
        let plan = stdout(release.hadr(line).args(["--measured", name]), 0);
        let sheet = csv::Reader::from_path(release.path(name)).expect("the fixture exists");
        let rows: Vec<_> = sheet.into_records().map(|record| record.expect("a record")).collect();
        assert_eq!(rows.len(), steps);
        for row in rows {
            // The expected times are sums of fixed durations.
            let cells = format!("| {} | {} |", &row[1], &row[2]);
            assert!(plan.contains(&cells), "{name}: `{cells}` is not in\n{plan}");
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn released_json_keys_are_still_written_with_their_types() {
    let stated = keys_of_stated_conditions();
    for (release, name, line, code) in results().into_iter().chain(OTHER_JSON) {
        let mut released = parse(&release.fixture(name));
        remove_deleted_remarks(&mut released);
        let line = if release.folder == V0_12.folder { line.into() } else { serving_overload(line) };
        let mut line = format!("{line} --format json");
        if name == "estate.json" && [V0_6, V0_7].iter().any(|one| one.folder == release.folder) {
            // Its guests restarted in the other site, without their data. That event takes a second host in their own.
            line += " -P services.hosts.instances=2";
        }
        if released["occurrences"].get("maintenance patching").is_some() {
            // With the default drain, that round harms nobody, and is not listed.
            line += " -P maintenance.patching.drain=0s";
        }
        if ["cold.json", "tested.json"].contains(&name) {
            // Their link and their lost writes matter only while the primary stays away.
            line += " -P services.db.failover.failback=never";
        }
        if name == "conditions.json" {
            // A variant has `baseline_objectives` only if it changes one, and this one merely adds an untested one.
            line += " -P what_if.open.objectives.back.rto.at_most=1h";
        }
        let mut current = parse(&release.shared_output(&line, code));
        let path = format!("{}/{name}", release.folder);
        let mut keys = json_keys(&current, &path);
        if name == "run.json" && [V0_5, V0_6, V0_7, V0_8].iter().any(|one| one.folder == release.folder) {
            // Its witness lost its vote beside the last member. The events of a changed quorum take a third member.
            let larger = parse(&release.shared_output(&format!("{line} -P services.db.instances=3"), 0));
            keys.extend(json_keys(&larger, &path));
            current["timelines"].as_array_mut().unwrap().extend_from_slice(larger["timelines"].as_array().unwrap());
        }
        if name == "list.json" {
            // The caption of its variant counts servers, which a list now shows only if it states a failure rate.
            let with_rate = format!("{line} -P assume.server.mtbf=3years");
            keys.extend(json_keys(&parse(&release.shared_output(&with_rate, code)), &path));
        }
        if name == "doubts.json" {
            // The queue of its team is now the reason for a miss only if it lasts too long without the guessed times,
            // which takes more than 2 h.
            let queued = format!("{line} -P services.stock.restore.duration=130min");
            keys.extend(json_keys(&parse(&release.shared_output(&queued, 4)), &path));
        }
        let mut expected = json_keys(&released, &path);
        // The defaults of the release gave these to most results, which now have them only if the file asks for it.
        expected.retain(|key| !condition_key(key).is_some_and(|key| stated.contains(key)));
        // Only `served_overload` has this, which is no longer produced.
        expected.retain(|key| !key.ends_with(".conditions[].utilization"));
        assert_subset(&expected, &keys);
        let mut changed = changed_types(&released, &current);
        // The items of this list have several types, and it has lost the `until` of the earlier default.
        changed.retain(|path| !path.ends_with(".figure.conditions[]"));
        assert_eq!(changed, [""; 0], "{path}");
    }
}

/// The kinds of note and finding that the changelog of 0.13 lists as no longer written, and that these results have.
const DELETED_REMARKS: [&str; 13] = [
    "utilization",
    "no_outage",
    "refused_demand",
    "queued_load",
    "exposed",
    "repair_times_vary",
    "users_stay_down",
    "start_together",
    "idle_wait",
    "missing_failback",
    "undrained_maintenance",
    "implied_links",
    "decisive_assumption",
];

/// Makes a released result what it would be without the remarks that are no longer written.
fn remove_deleted_remarks(value: &mut Value) {
    if let Value::Array(items) = value {
        items.iter_mut().for_each(remove_deleted_remarks);
    }
    let Value::Object(members) = value else { return };
    // A scorecard had the data of that finding.
    members.remove("missing_failback");
    members.remove("equal_users");
    if let Some(Value::Object(captions)) = members.get_mut("captions") {
        // It was the only note of the replays that have it.
        captions.retain(|key, notes| key != "notes" || !notes.to_string().contains("never fails back"));
    }
    members.values_mut().for_each(remove_deleted_remarks);
    if let Some(Value::Array(findings)) = members.get_mut("findings") {
        // Before 0.5, a finding has no kind, and only its key shows that it is `undrained_maintenance`.
        let is_about_drain = |finding: &Value| finding["path"].as_str().is_some_and(|path| path.ends_with(".drain"));
        findings.retain(|finding| !is_deleted(finding) && !is_about_drain(finding));
    }
    let Some(Value::String(note)) = members.get("note") else { return };
    // Before 0.5, and in a scorecard, a note that repeats the figure has only its words.
    let repeats_figure =
        members.get("asks").and_then(Value::as_str).is_some_and(|asks| note.contains(&format!(" ({asks})")));
    let mut has_lost_all = repeats_figure || note.contains("only because repair times vary");
    if let Some(Value::Array(notes)) = members.get_mut("notes") {
        notes.retain(|note| !is_deleted(note));
        has_lost_all = notes.is_empty();
    }
    if has_lost_all {
        members.remove("notes");
        members.insert("note".into(), Value::Null);
    }
}

fn is_deleted(remark: &Value) -> bool {
    remark["kind"].as_str().is_some_and(|kind| DELETED_REMARKS.contains(&kind))
}

/// The end of a path, if it is within the conditions of a figure or a verdict.
fn condition_key(path: &str) -> Option<&str> {
    let starts = [".figure.conditions", ".objectives[].conditions[]", ".conditional"];
    Some(&path[starts.into_iter().find_map(|start| path.find(start))?..])
}

/// Each `condition_key` of some scenarios that have a guess, an open question or an `until`.
fn keys_of_stated_conditions() -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    let until = ["-P", "objectives.back.rto.until=99% of users"];
    for (name, settings, code) in [("conditions.yaml", &until[..], 0), ("conditions/deep_check.yaml", &[], 5)] {
        let output = stdout(V0_11.hadr(&format!("run {name} --format json")).args(settings), code);
        let all = json_keys(&parse(&output), "");
        keys.extend(all.iter().filter_map(|key| condition_key(key)).map(String::from));
    }
    keys
}

#[test]
fn a_value_that_became_null_is_a_changed_type() {
    let result = |a: Value, b: Value| json!({"objectives": [{"name": "a", "note": a}, {"name": "b", "note": b}]});
    let released = result(json!("text"), json!(null));
    assert_eq!(changed_types(&released, &result(json!(null), json!("text"))), [".objectives[a].note"]);
    assert_eq!(changed_types(&released, &result(json!({}), json!(null))), [".objectives[a].note"]);
    assert_eq!(changed_types(&released, &result(json!("reworded"), json!("text"))), [""; 0]);
}

#[test]
fn released_enumerated_values_are_kept() {
    fn round_trip<T: Serialize + DeserializeOwned>(names: &str) {
        for name in names.split(' ') {
            assert_eq!(json!(serde_json::from_value::<T>(json!(name)).expect(name)), name);
        }
    }
    round_trip::<Metric>("count out degraded time_to_recover time_limited time_lacking waiting peak_load capacity");
    round_trip::<Metric>("data_missing data_lost two_leaders done_after unavailability exceedance breach");
    round_trip::<Metric>("outages_per_year mean_outage_duration median_downtime p95_downtime utilization servers_up");
    round_trip::<Metric>("load load_per_server time_over_capacity moved moved_within servers cost disaster_data_loss");
    round_trip::<Kind>("instance leader service zone site link data release failback incident disaster");
    round_trip::<CaveatKind>("precision_missed few_outages untried_combinations no_outages depends_on_horizon");
    round_trip::<CaveatKind>("no_data_loss crash_loop_cut");
    round_trip::<Evidence>("estimated rough not_observed not_modeled");
    round_trip::<LostData>("all_data writes");
    round_trip::<OmittedCause>("bad_changes software_faults maintenance unlisted_dependencies");
    round_trip::<Phase>("simultaneous detection failover failed_over catch_up failback maintenance");
    round_trip::<DependencyKind>("sign_in");
    round_trip::<Evaluation>("skipped failures full");
    round_trip::<Usage>("users runbooks unreached");
    round_trip::<DependencyKind>("entry members required optional startup host rescheduling vote replication_store");
    round_trip::<Status>("up degraded corrupted down");
    round_trip::<Role>("primary standby sync_replica async_replica disconnected witness host");
    round_trip::<Held>("met missed undecided untested");
    round_trip::<Judged>("better worse same");
    round_trip::<WaitKind>("warm_up");
    for (reason, name) in [
        (WaitReason::Undetected, "undetected"),
        (WaitReason::Deciding, "deciding"),
        (WaitReason::Switching, "switching"),
        (WaitReason::FindingLeader, "finding the leader"),
        (WaitReason::SigningIn, "signing in"),
        (WaitReason::NoRoom, "no room"),
        (WaitReason::Restoring, "restoring data"),
        (WaitReason::Repair, "until repaired"),
        (WaitReason::PlannedWork, "planned work"),
        (WaitReason::OwnPlace, "own place lost"),
    ] {
        assert_eq!(reason.word(), name);
    }
}

#[test]
fn released_tagged_values_are_kept() {
    fn round_trip<T: Serialize + DeserializeOwned>(values: Value) {
        assert_eq!(json!(serde_json::from_value::<Vec<T>>(values.clone()).expect("released values")), values);
    }
    round_trip::<Statistic>(json!(["mean", "mean_times", {"quantile": 0.95}]));
    round_trip::<Condition>(json!(["since_decision", "excluding_maintenance", "during_maintenance"]));
    round_trip::<Condition>(json!([{"after": "site"}, {"second_failure": null}, {"second_failure": "instance"}]));
    round_trip::<Condition>(json!([{"until": 0.9}, {"service_hours": 0.5}]));
    round_trip::<Condition>(json!(["backlog_delay", "total_loss", {"write_loss": null}, {"write_loss": 3600.0}]));
    round_trip::<Condition>(json!([{"window": {"length": 86400.0, "at_least": 0.999}}, "any_in_year"]));
    round_trip::<Condition>(json!(["after_listed"]));
    round_trip::<Shortfall>(json!(["down", {"users": "staff"}, {"overload": {"pool": "web", "utilization": 1.25}}]));
}

#[test]
fn released_scenario_keys_and_values_are_kept() {
    let keys = |text: String| {
        let schema = parse(&text);
        schema_keys(&schema, &schema, "")
    };
    let current = keys(stdout(&mut V0_2.hadr("schema"), 0));
    let released = keys(LATEST.fixture("schema.json"));
    assert!(released.contains(".study.year.start = \"settled\"") && released.contains(".services.*.instances"));
    assert_subset(&released, &current);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn released_csv_columns_come_first() {
    let assert_prefix = |released: String, current: String| {
        // Since 0.12, the last column of a file has its checksum.
        let header = |csv: String| format!("{},", csv.lines().next().expect("a header").trim_end_matches(",checksum"));
        let [released, current] = [released, current].map(header);
        assert!(current.starts_with(&released), "`{current}` does not start with `{released}`");
    };
    // The commands of 0.10 include every study of the earlier releases. `fit` writes no CSV.
    for (_, line, code) in V0_10.results.iter().filter(|(name, ..)| *name != "fit.json") {
        let current = V0_10.shared_output(&format!("{} --format csv", serving_overload(line)), *code);
        for release in RELEASES {
            assert_prefix(release.fixture("columns.csv"), current.clone());
        }
    }
    assert_prefix(V0_2.fixture("drill.csv"), V0_2.written("plan pair.yaml --when leader -o", "drill.csv"));

    // `estate.yaml` is the same in each release.
    let folder = scratch();
    let mut plan = V0_8.hadr("plan estate.yaml");
    for (flag, name) in [("-o", "drill.csv"), ("--schedule", "schedule.csv"), ("--targets", "targets.csv")] {
        plan.arg(flag).arg(folder.path().join(name));
    }
    stdout(&mut plan, 0);
    let written = |name| fs::read_to_string(folder.path().join(name)).expect("the file is written");
    for release in [V0_7, V0_11, V0_12] {
        assert_prefix(release.fixture("drill.csv"), written("drill.csv"));
    }
    for name in ["schedule.csv", "targets.csv"] {
        for release in [V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12] {
            assert_prefix(release.fixture(name), written(name));
        }
    }
}

/// These studies write labels and metrics that the JSON does not have. Since 0.6, `capacity.csv` is reduced to the
/// records of the plan.
#[test]
fn released_csv_records_are_still_written() {
    let labels = |text: String| -> BTreeSet<String> {
        let records = csv::Reader::from_reader(text.as_bytes()).into_records().map(|record| record.expect("a record"));
        // From `when` to `metric`.
        records.map(|record| record.iter().skip(1).take(5).collect::<Vec<_>>().join(",")).collect()
    };
    for (release, name, line) in [
        (V0_4, "stress.csv", "stress pool.yaml"),
        (V0_4, "capacity.csv", "capacity pool.yaml --growth 20% --years 2"),
        (V0_6, "capacity.csv", "capacity mirror.yaml --growth 20% --years 2"),
        (V0_7, "capacity.csv", "capacity mirror.yaml --growth 20% --years 2"),
        (V0_8, "capacity.csv", "capacity mirror.yaml --growth 20% --years 2"),
        (V0_9, "capacity.csv", "capacity mirror.yaml --growth 20% --years 2"),
        (V0_10, "capacity.csv", "capacity mirror.yaml --growth 20% --years 2"),
    ] {
        let current = release.shared_output(&format!("{} --format csv", serving_overload(line)), 0);
        assert_subset(&labels(release.fixture(name)), &labels(current));
    }
}

/// The causes and thresholds in `because` depend on the random trials, so only `when`, `metric` and `unit` are pinned.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn csv_metrics_since_0_5_are_still_written() {
    let metrics = |text: String| -> BTreeSet<String> {
        let records = csv::Reader::from_reader(text.as_bytes()).into_records().map(|record| record.expect("a record"));
        records.map(|record| [&record[1], &record[5], &record[7]].join(",")).collect()
    };
    for (release, name, code) in [
        (V0_5, "orders", 4),
        (V0_5, "branches", 0),
        (V0_6, "agreement", 4),
        (V0_7, "agreement", 4),
        (V0_7, "passive", 4),
        (V0_8, "agreement", 4),
        (V0_8, "passive", 4),
        (V0_9, "agreement", 4),
        (V0_9, "passive", 4),
        (V0_10, "agreement", 4),
        (V0_10, "passive", 4),
        (V0_11, "agreement", 4),
        (V0_12, "agreement", 4),
    ] {
        let current = release.shared_output(&format!("run {name}.yaml --format csv"), code);
        assert_subset(&metrics(release.fixture(&format!("{name}.csv"))), &metrics(current));
    }
}

pub fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("valid JSON")
}

pub fn assert_subset(released: &BTreeSet<String>, current: &BTreeSet<String>) {
    let removed: Vec<_> = released.difference(current).collect();
    assert!(removed.is_empty(), "removed since the release: {removed:#?}");
}

/// All key paths, with array indices merged.
fn json_keys(value: &Value, path: &str) -> BTreeSet<String> {
    let mut keys = BTreeSet::from([path.to_owned()]);
    for (key, value) in value.as_object().into_iter().flatten() {
        // `changes` lists only significant differences, which depend on the estimator. It has the type of `rows`.
        // `warnings` has only sentences, and whether a fit has any depends on its random trials.
        if key == "changes" || key == "warnings" {
            keys.insert(format!("{path}.{key}"));
        } else {
            keys.extend(json_keys(value, &format!("{path}.{key}")));
        }
    }
    keys.extend(value.as_array().into_iter().flatten().flat_map(|item| json_keys(item, &format!("{path}[]"))));
    keys
}

/// The paths that both results have, but no longer with a type of the release. Only `null` may become anything.
fn changed_types(released: &Value, current: &Value) -> Vec<String> {
    let [released, current] = [released, current].map(|value| {
        let mut types = BTreeMap::new();
        collect_types(value, "", &mut types);
        types
    });
    let has_changed = |path: &String| current.get(path).is_some_and(|now| !released[path].is_subset(now));
    released.keys().filter(|path| has_changed(path)).cloned().collect()
}

/// The types other than `null` at each path. Elements of an array share a path, unless they have a name or title.
fn collect_types(value: &Value, path: &str, types: &mut BTreeMap<String, BTreeSet<&'static str>>) {
    types.entry(path.to_owned()).or_default().extend(match value {
        Value::Null => None,
        Value::Bool(_) => Some("boolean"),
        Value::Number(_) => Some("number"),
        Value::String(_) => Some("text"),
        Value::Array(_) => Some("array"),
        Value::Object(_) => Some("object"),
    });
    for (key, child) in value.as_object().into_iter().flatten() {
        collect_types(child, &format!("{path}.{key}"), types);
    }
    for element in value.as_array().into_iter().flatten() {
        let name = element["name"].as_str().or(element["title"].as_str()).unwrap_or_default();
        collect_types(element, &format!("{path}[{name}]"), types);
    }
}

/// All key paths and enumerated values that a schema allows, regardless of how its definitions are named.
fn schema_keys(root: &Value, node: &Value, path: &str) -> BTreeSet<String> {
    let mut keys = BTreeSet::from([path.to_owned()]);
    // These repeat the scenario and the service recursively.
    if path.ends_with(".what_if") || path.ends_with(".in_each") {
        return keys;
    }
    let list = |keyword: &str| node[keyword].as_array().into_iter().flatten();
    keys.extend(list("enum").chain(node.get("const")).map(|value| format!("{path} = {value}")));
    let mut visit = |child, suffix: &str| keys.extend(schema_keys(root, child, &format!("{path}{suffix}")));
    if let Some(reference) = node["$ref"].as_str() {
        visit(root.pointer(&reference[1..]).expect("a local reference"), "");
    }
    for child in ["anyOf", "oneOf", "allOf"].into_iter().flat_map(list) {
        visit(child, "");
    }
    for (keyword, suffix) in [("then", ""), ("else", ""), ("items", "[]"), ("additionalProperties", ".*")] {
        if node[keyword].is_object() {
            visit(&node[keyword], suffix);
        }
    }
    for (key, child) in node["properties"].as_object().into_iter().flatten() {
        visit(child, &format!(".{key}"));
    }
    keys
}
