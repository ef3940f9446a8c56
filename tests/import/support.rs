//! Fixtures and assertions for imported scenarios. Names of fixtures are relative to `tests/fixtures/import`.

use crate::support::{assert_omits, read_text};
use hadr::import::{Imported, Options, import, import_with};
use hadr::results::Held;
use hadr::{Model, Report};
use hadr_results::estate::{Application, TargetResult, applications};
use hadr_scenario::model::ServiceName;
use serde_json::{Value, json};

/// Planted in every fixture, wherever real files hold secrets.
pub const SECRET: &str = "hunter2";

pub fn path(name: &str) -> String {
    format!("{}/tests/fixtures/import/{name}", env!("CARGO_MANIFEST_DIR"))
}

pub fn text(name: &str) -> String {
    read_text(path(name))
}

pub fn imported(name: &str) -> Imported {
    import(&[(&path(name), text(name).as_bytes())]).unwrap()
}

pub fn model(imported: &Imported) -> Model {
    crate::support::model(&imported.scenario)
}

/// The recovery time of a user group, in seconds. Panics if the report has none.
#[track_caller]
pub fn recovery(report: &Report, failure: &str, users: &str) -> f64 {
    let seconds = report.failure(failure).unwrap().recovery_time(users);
    seconds.unwrap_or_else(|| panic!("`{users}` has no recovery time after `{failure}`"))
}

/// The recovery time of an application of a list in its worst disaster, in seconds.
#[track_caller]
pub fn back_after(report: &Report, name: &str) -> f64 {
    let application = applications(report).into_iter().find(|one| one.name == name).expect(name);
    application.recovery_time.unwrap_or_else(|| panic!("`{name}` has no recovery time"))
}

/// Asserts that the entry of this name has each of these settings.
#[track_caller]
pub fn assert_entry(imported: &Imported, name: &str, settings: &[&str]) {
    let (_, rest) = imported.scenario.split_once(&format!("\n  {name}:")).expect(name);
    let lines = rest.lines().enumerate().take_while(|(number, line)| *number == 0 || line.starts_with("    "));
    let entry: String = lines.map(|(_, line)| format!("{} ", line.split(" #").next().unwrap().trim_end())).collect();
    for setting in settings {
        assert!(
            [" ", ",", "}"].iter().any(|end| entry.contains(&format!("{setting}{end}"))),
            "no `{setting}` in {entry}"
        );
    }
}

pub fn warns(imported: &Imported, words: &str) -> bool {
    imported.warnings.iter().any(|warning| warning.contains(words))
}

#[track_caller]
pub fn assert_warns(imported: &Imported, words: &str) {
    assert!(warns(imported, words), "{words}: {:#?}", imported.warnings);
}

pub fn state(resources: &[Value]) -> Value {
    json!({"format_version": "1.0", "values": {"root_module": {"resources": resources}}})
}

pub fn from_json(document: &Value) -> Imported {
    import(&[("input", document.to_string().as_bytes())]).unwrap()
}

pub fn from_text(text: &str) -> Imported {
    import(&[("input", text.as_bytes())]).unwrap()
}

/// The verdict of an RTO after the failure of an instance, with mean times, and its recovery time in seconds.
pub fn back_within(limit: &str, imported: &Imported) -> (Held, f64) {
    let report = study(imported, &format!("objectives: {{back: {{rto: {limit}, after: instance}}}}"));
    (report.objectives[0].verdict, report.objectives[0].value.round())
}

/// What is under `unmodeled` of a service.
pub fn unmodeled(imported: &Imported, service: &str) -> String {
    model(imported).design().scenario.services[service].unmodeled.join("\n")
}

pub fn from_resources(resources: &[Value]) -> Imported {
    from_json(&state(resources))
}

pub fn list(objects: &[Value]) -> Value {
    json!({"apiVersion": "v1", "kind": "List", "items": objects})
}

pub fn from_objects(objects: &[Value]) -> Imported {
    from_json(&list(objects))
}

/// An AWS resource in `eu-north-1`, whose identifier is its name.
pub fn resource(kind: &str, name: &str, mut values: Value) -> Value {
    for (key, value) in [("id", name), ("region", "eu-north-1")] {
        values.as_object_mut().unwrap().entry(key).or_insert(value.into());
    }
    json!({"mode": "managed", "type": format!("aws_{kind}"), "name": name, "values": values})
}

pub fn object(kind: &str, name: &str, spec: Value) -> Value {
    json!({"kind": kind, "metadata": {"name": name}, "spec": spec})
}

/// A controller whose pods have the label `app`.
pub fn workload(kind: &str, name: &str, replicas: usize, pod: Value) -> Value {
    object(kind, name, json!({"replicas": replicas, "template": {"metadata": {"labels": {"app": name}}, "spec": pod}}))
}

pub fn service(name: &str, kind: &str) -> Value {
    object("Service", name, json!({"type": kind, "selector": {"app": name}}))
}

/// A pod with one environment variable.
pub fn calling(variable: &str, address: &str) -> Value {
    json!({"containers": [{"env": [{"name": variable, "value": address}]}]})
}

/// The failures of a scenario with mean times, after more text is appended to it.
pub fn study(imported: &Imported, more: &str) -> Report {
    crate::support::study_mean_times(&crate::support::model(&format!("{}\n{more}", imported.scenario)))
}

pub fn try_import(texts: &[&str], columns: &[(&str, &str)]) -> Result<Imported, String> {
    let files: Vec<_> = ["a.csv", "b.csv", "c.csv"].into_iter().zip(texts.iter().map(|text| text.as_bytes())).collect();
    let mut options = Options::default();
    options.columns = columns.iter().map(|(role, name)| (role.to_string(), name.to_string())).collect();
    import_with(&files, &options).map_err(|error| error.to_string())
}

pub fn sheet(text: &str) -> Imported {
    try_import(&[text], &[]).unwrap()
}

/// The scenario without the warnings at its top, and its title.
pub fn body(imported: &Imported) -> &str {
    imported.scenario.split_once("\nplaces:").unwrap().1
}

/// A scenario without the names that its list gives the tiers.
pub fn without_tier_names(scenario: &str) -> String {
    let without_name = |line: &str| match line.strip_prefix("    details: {tier_name: ") {
        Some(rest) => rest.split_once(", ").map(|(_, others)| format!("    details: {{{others}")),
        None => Some(line.to_owned()),
    };
    scenario.split_inclusive('\n').filter_map(without_name).collect()
}

/// The scenario without its warnings, and without the marks of doubtful cells.
pub fn values(imported: &Imported) -> String {
    let body = body(imported);
    let end = ["\ndoubts:", "\nguessed:"].iter().find_map(|section| body.find(section)).unwrap_or(body.len());
    let shared = String::from_iter(body[end..].split_inclusive('\n').filter(|line| line.starts_with("  assume.")));
    format!("{}{}{shared}", &body[..end], if shared.is_empty() { "" } else { "\nguessed:\n" })
}

/// Each doubt, after its applications.
pub fn doubts(imported: &Imported) -> Vec<String> {
    let model = model(imported);
    assert_omits(&model.warnings().to_string(), &["marked as guessed"]);
    let names = |services: &[ServiceName]| Vec::from_iter(services.iter().map(|service| &*service.0)).join(", ");
    model.design().scenario.doubts.iter().map(|(text, doubt)| format!("{}: {text}", names(&doubt.of))).collect()
}

/// The [`doubts`], a line each.
pub fn questions(imported: &Imported) -> String {
    doubts(imported).iter().map(|doubt| format!("{doubt}\n")).collect()
}

/// The names of one kind under `unread`.
pub fn unread(imported: &Imported, kind: &str) -> Vec<String> {
    model(imported).design().scenario.unread.get(kind).cloned().unwrap_or_default()
}

/// Imports files, and again with the code that the first import shows.
pub fn confirm(files: &[(&str, &[u8])], mut options: Options) -> Imported {
    options.confirm = unread(&import_with(files, &options).unwrap(), "confirm").pop();
    assert!(options.confirm.is_some(), "nothing is proposed");
    import_with(files, &options).unwrap()
}

/// Imports a fixture with some answers. It confirms the reading, ignores the unread rest, and confirms each other cell with the option that its
/// question names.
pub fn confirmed(name: &str, columns: &[(&str, &str)], values: &[(&str, &str, &str)]) -> Imported {
    let bytes = std::fs::read(path(name)).unwrap();
    let import = |options: &Options| import_with(&[(name, &bytes)], options).unwrap();
    let mut options = Options::default();
    options.columns = columns.iter().map(|&(role, name)| (role.into(), name.into())).collect();
    options.values = values.iter().map(|&(role, text, meaning)| (role.into(), text.into(), meaning.into())).collect();
    options.ignores_rest = true;
    options.confirm = unread(&import(&options), "confirm").pop();
    options = import(&options).options;
    for doubt in model(&import(&options)).design().scenario.doubts.values() {
        let (role, text) = doubt.value.as_ref().and_then(|value| value.split_once(':')).unwrap();
        let (text, meaning) = text.rsplit_once('=').unwrap_or((text, ""));
        options.values.push((role.into(), text.into(), if meaning.is_empty() { text } else { meaning }.into()));
    }
    let imported = import(&options);
    assert_eq!(doubts(&imported), [""; 0], "{name}");
    imported
}

/// Imports a list, and returns its [`questions`].
pub fn asks(list: &str) -> String {
    questions(&sheet(list))
}

/// 25 applications in Leeds and Reading.
pub fn register() -> Imported {
    import(&[("applications.xlsx", &std::fs::read(path("estate/applications.xlsx")).unwrap())]).unwrap()
}

/// The results of the applications with mean times.
pub struct Results(pub Vec<Application>);

impl Results {
    pub fn of(imported: &Imported) -> Self {
        Self(applications(&study(imported, "")))
    }

    pub fn get(&self, name: &str) -> &Application {
        self.0.iter().find(|one| one.name == name).expect(name)
    }

    pub fn recovery(&self, name: &str) -> (Held, f64) {
        hours(self.get(name).rto.as_ref())
    }

    pub fn loss(&self, name: &str) -> (Held, f64) {
        hours(self.get(name).rpo.as_ref())
    }
}

/// To a tenth of an hour, with the verdict on that figure alone. An unproven pass shows in the state.
fn hours(target: Option<&TargetResult>) -> (Held, f64) {
    let target = target.expect("a target");
    let verdict = if target.passes() { Held::Met } else { target.verdict };
    (verdict, (target.value.expect("a figure") / 3600.0 * 10.0).round() / 10.0)
}

pub fn case(name: &str) -> Imported {
    imported(&format!("lists/{name}.csv"))
}
