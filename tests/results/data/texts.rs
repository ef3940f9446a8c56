//! The kind and the subject of every event and finding agree with its text.

use super::json;
use crate::support::{SHIPPED_MODELS, designs, files, read_text, run_mean_times, without_replay};
use hadr::Report;
use hadr::scenario::{Design, Scenario};
use hadr_core::numerals::duration;
use hadr_scenario::query::find::zones;
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::LazyLock;

static EVENTS: LazyLock<Templates> = LazyLock::new(|| Templates::read("events"));
static FINDINGS: LazyLock<Templates> = LazyLock::new(|| Templates::read("findings"));

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_data_of_shipped_scenarios_agrees_with_their_text() {
    let kinds = check_all(SHIPPED_MODELS.iter().flat_map(|(_, model)| model.designs()).cloned());
    assert!(kinds.len() >= 30, "{kinds:?}");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_data_of_scenarios_with_known_answers_agrees_with_their_text() {
    let kinds = check_all(files("tests/fixtures/answers", ".yaml").iter().flat_map(|file| designs(&read_text(file))));
    assert!(kinds.len() >= 45, "{kinds:?}");
}

#[test]
fn a_template_matches_only_its_own_kind_and_subject() {
    let templates = Templates::read("events");
    let event = |kind, subject| serde_json::json!({"kind": kind, "subject": subject, "subject_kind": "instance"});
    assert!(templates.allow(&event("failed", "web/1"), "web/1 fails"));
    assert!(!templates.allow(&event("failed", "web/2"), "web/1 fails"));
    assert!(!templates.allow(&event("failed", "web/1"), "web/1 fails to start"));
    assert!(!templates.allow(&event("unheard_of", "web/1"), "web/1 fails"));
}

#[test]
fn the_manual_lists_every_kind() {
    let manual = read_text("docs/reference/results.md");
    for template in ["events", "findings"].into_iter().flat_map(|name| Templates::read(name).0) {
        assert!(manual.contains(&format!("`{}`", template.kind)), "{}", template.kind);
    }
}

/// Checks each design, and returns the kinds of event that occur.
fn check_all(designs: impl Iterator<Item = Design>) -> BTreeSet<String> {
    let mut kinds = BTreeSet::new();
    for design in designs {
        let scenario = design.scenario.clone();
        // The figures and the replay are not read here, and take long to write.
        let report = without_replay(run_mean_times(design));
        let result = json(&Report {
            rows: Vec::new(),
            courses: Vec::new(),
            redistribution: Vec::new(),
            topology: None,
            ..report
        });
        kinds.extend(check_events(&result, &scenario));
        check_findings(&result, &scenario);
    }
    kinds
}

fn check_events(result: &Value, scenario: &Scenario) -> BTreeSet<String> {
    let mut kinds = BTreeSet::new();
    for timeline in list(&result["timelines"]) {
        assert_eq!(list(&timeline["events"]).len(), list(&timeline["moments"]).len(), "{timeline}");
        for (event, moment) in list(&timeline["events"]).iter().zip(list(&timeline["moments"])) {
            assert_eq!([&event["at"], &event["text"]], [&moment[0], &moment[1]]);
            let repetition = match (&event["partitions"], &event["times"]) {
                (Value::Null, Value::Null) => String::new(),
                (Value::Null, times) => format!(", {times} times"),
                (partitions, _) => format!(", in {partitions} partitions"),
            };
            let once = text(&event["text"]).strip_suffix(&repetition);
            assert!(once.is_some_and(|text| EVENTS.allow(event, text)), "{event}");
            assert!(has_subject(scenario, event), "{event}");
            kinds.insert(text(&event["kind"]).to_owned());
        }
    }
    kinds
}

pub fn check_findings(result: &Value, scenario: &Scenario) {
    for finding in list(&result["findings"]) {
        assert!(FINDINGS.allow(finding, text(&finding["text"])), "{finding}");
        assert!(has_subject(scenario, finding), "{finding}");
    }
}

/// Whether the scenario has the subject of an entry, as a part of the stated kind.
fn has_subject(scenario: &Scenario, entry: &Value) -> bool {
    let name = text(&entry["subject"]);
    let is_service = |name: &str| scenario.services.contains_key(name);
    let is_zone = || scenario.places.iter().any(|(site, spec)| zones(site, spec).iter().any(|zone| zone == name));
    match text(&entry["subject_kind"]) {
        "instance" => name.rsplit_once('/').is_some_and(|(service, _)| is_service(service)),
        "service" => is_service(name),
        "site" => !is_zone() && (scenario.places.contains_key(name) || scenario.places.is_empty()),
        "zone" => is_zone(),
        "link" => scenario.links.contains_key(name) || name.split(" to ").all(|end| scenario.places.contains_key(end)),
        "users" => scenario.users.contains_key(name),
        "person" => scenario.people.contains_key(name),
        "runbook" => scenario.runbooks.contains_key(name),
        "objective" => scenario.objectives.contains_key(name),
        "incident" => scenario.incidents.contains_key(name),
        "maintenance" => scenario.maintenance.contains_key(name),
        "release" => scenario.bad_releases.contains_key(name),
        // These have no entry of their own.
        "outage" | "target" => !name.is_empty(),
        _ => false,
    }
}

struct Templates(Vec<Template>);

struct Template {
    kind: String,
    /// A key and the value that it must have.
    condition: Option<(String, String)>,
    text: String,
}

impl Templates {
    fn read(name: &str) -> Self {
        let template = |line: &str| {
            let (head, text) = line.split_once(": ").expect("a kind and a text");
            let (kind, condition) = head.split_once(' ').unwrap_or((head, ""));
            let condition = condition.split_once('=').map(|(key, value)| (key.into(), value.into()));
            Template { kind: kind.into(), condition, text: text.into() }
        };
        let file = read_text(format!("tests/fixtures/results/{name}.txt"));
        Self(file.lines().filter(|line| !line.starts_with('#')).map(template).collect())
    }

    fn allow(&self, entry: &Value, text: &str) -> bool {
        let holds = |(key, value): &(String, String)| word(&entry[key]) == *value;
        let applies = |template: &&Template| entry["kind"] == *template.kind && template.condition.iter().all(holds);
        self.0.iter().filter(applies).any(|template| matches(&fill(&template.text, entry), text))
    }
}

/// A value as a template shows it. An enumerated value with data is an object with one key.
fn word(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Object(variant) => variant.keys().cloned().collect(),
        Value::Number(number) if number.is_f64() => format!("{:.1}", number.as_f64().expect("a float")),
        other => other.to_string(),
    }
}

fn fill(template: &str, entry: &Value) -> String {
    let name = text(&entry["subject"]);
    let subject = match (text(&entry["subject_kind"]), entry["subject_place"].as_str()) {
        ("runbook", Some(place)) => format!("`{name}` for {place}"),
        ("runbook", None) => format!("`{name}`"),
        ("release", _) => format!("release {name}"),
        _ => name.to_owned(),
    };
    let mut filled = template.replace("{subject}", &subject).replace("{fate}", &word(&entry["fate"]).replace('_', " "));
    for key in ["missing", "diverged"] {
        if let Some(seconds) = entry[key].as_f64() {
            filled = filled.replace(&format!("{{{key}}}"), &duration((10.0 * seconds).round() / 10.0, 2));
        }
    }
    for (key, value) in entry.as_object().expect("an object") {
        filled = filled.replace(&format!("{{{key}}}"), &word(value));
    }
    filled
}

/// Whether a text fits a pattern, in which `*` is any text.
fn matches(pattern: &str, text: &str) -> bool {
    let Some((start, later)) = pattern.split_once('*') else { return pattern == text };
    let Some(rest) = text.strip_prefix(start) else { return false };
    (0..=rest.len()).any(|skipped| rest.get(skipped..).is_some_and(|rest| matches(later, rest)))
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], |items| items)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
