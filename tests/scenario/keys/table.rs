//! Reads and runs the tables of keys. `counts.txt` describes their format.

use super::document::set;
use crate::support::{RunOptions, read_text, run, try_read, without_replay};
use hadr::Report;
use hadr::scenario::Design;
use serde_json::{Value, json};
use std::fmt;

/// Two values of one key in a scenario.
pub struct Entry {
    line: usize,
    /// The scenario, with the settings that both runs have.
    scenario: Value,
    study: Study,
    pub path: String,
    values: [String; 2],
}

/// What is simulated, and compared.
#[derive(Clone, Copy, PartialEq)]
pub enum Study {
    /// The figures of each failure with mean times.
    Mean,
    /// Also those of a few random trials.
    Random,
    /// The figures with mean times, and the annual estimate.
    Annual,
    /// All figures, with as many trials as the scenario says.
    Whole,
    /// The whole report with mean times, for keys that are only shown.
    Output,
    /// The conditions of the first objective, in a whole study.
    Conditions,
}

pub struct Run {
    pub result: Value,
    pub warnings: Vec<String>,
}

pub fn entries(file: &str) -> Vec<Entry> {
    let mut entries = Vec::new();
    let mut scenario = Value::Null;
    let mut study = None;
    for (line, text) in (1..).zip(read_text(file).lines()).filter(|(_, text)| !text.is_empty()) {
        if text.starts_with("==") {
            scenario = json!({"hadr": 1});
            study = None;
        } else if let Some(name) = text.strip_prefix("-- ") {
            study = Some(Study::named(name));
        } else if text.starts_with('#') {
            continue;
        } else if let Some(study) = study {
            let (entry, context) = text.split_once(" with ").unwrap_or((text, ""));
            let (path, values) = entry.split_once(": ").expect("`PATH: VALUE | VALUE`");
            let values = <[&str; 2]>::from(values.split_once(" | ").expect("two values")).map(String::from);
            let mut scenario = scenario.clone();
            for setting in context.split_terminator("; ") {
                let (path, value) = setting.split_once('=').expect("`PATH=VALUE`");
                set(&mut scenario, path, value);
            }
            entries.push(Entry { line, scenario, study, path: path.into(), values });
        } else {
            let (path, value) = text.split_once(": ").expect("`PATH: VALUE`");
            set(&mut scenario, path, value);
        }
    }
    entries
}

impl Entry {
    /// Runs the last design of the scenario with each value.
    pub fn runs(&self) -> Result<[Run; 2], String> {
        Ok([self.run(&self.values[0])?, self.run(&self.values[1])?])
    }

    /// The scenario with the second value. The first is often the default.
    pub fn example(&self) -> Value {
        self.scenario_with(&self.values[1])
    }

    fn scenario_with(&self, value: &str) -> Value {
        let mut scenario = self.scenario.clone();
        set(&mut scenario, &self.path, value);
        scenario
    }

    pub fn run(&self, value: &str) -> Result<Run, String> {
        let mut document = try_read(&self.scenario_with(value).to_string(), &[]).map_err(|problems| {
            problems.iter().map(|problem| format!("{} ({})", problem.message, problem.help)).collect::<String>()
        })?;
        let warnings = document.warnings.iter().map(|warning| warning.message.clone()).collect();
        let design = document.designs.pop().expect("a design");
        Ok(Run { result: self.study.result(design), warnings })
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, to: &mut fmt::Formatter) -> fmt::Result {
        write!(to, "line {}, {}", self.line, self.path)
    }
}

impl Run {
    /// Whether a warning says that one of the keys of a path has no effect.
    pub fn warns_of(&self, path: &str) -> bool {
        let starts =
            |key| ["has no effect", "never happens", "degrades nobody"].map(|verb| format!("`{key}` {verb}: "));
        // A warning names one key of the path, or its last few.
        let ends = path.match_indices('.').map(|(dot, _)| &path[dot + 1..]);
        let mut starts = path.split('.').chain(ends).flat_map(starts);
        starts.any(|start| self.warnings.iter().any(|warning| warning.starts_with(&start)))
    }
}

impl Study {
    fn named(name: &str) -> Self {
        match name {
            "mean" => Self::Mean,
            "random" => Self::Random,
            "annual" => Self::Annual,
            "whole" => Self::Whole,
            "output" => Self::Output,
            "conditions" => Self::Conditions,
            _ => panic!("unknown study `{name}`"),
        }
    }

    pub fn result(self, mut design: Design) -> Value {
        design.guesses.clear();
        if !matches!(self, Self::Annual | Self::Whole | Self::Conditions) {
            design.scenario.study.year.trials = Some(0);
        }
        let trials = match self {
            Self::Random => Some(12),
            Self::Whole | Self::Conditions => None,
            Self::Mean | Self::Annual | Self::Output => Some(0),
        };
        let report = run(&design, &RunOptions { trials, threads: 1, ..RunOptions::default() });
        if self == Self::Conditions {
            return json!(report.objectives[0].conditions.as_deref());
        }
        if self == Self::Output { json_of(&report) } else { figures_of(report) }
    }
}

fn json_of(report: &Report) -> Value {
    serde_json::from_str(&hadr::view::json(report)).expect("a report is JSON")
}

pub fn figures_of(report: Report) -> Value {
    // `figures` reads none of these, and they take long to write.
    let mut report = without_replay(report);
    for failure in &mut report.redistribution {
        failure.moves.clear();
        failure.phases.clear();
        for pool in &mut failure.pools {
            pool.instances.clear();
            pool.series.clear();
        }
    }
    report.courses.clear();
    report.assumed.clear();
    report.topology = None;
    figures(&json_of(&report))
}

/// What a report has simulated or judged, without the names and inputs that it repeats.
fn figures(report: &Value) -> Value {
    let rows = list(&report["rows"]).iter().filter(|row| row["metric"] != "count" && row["metric"] != "capacity");
    let rows: Vec<Value> = rows.map(|row| json!([row["metric"], row["value"], row["drawn"]["median"]])).collect();
    let verdicts: Vec<Value> =
        list(&report["objectives"]).iter().map(|objective| json!([objective["verdict"], objective["value"]])).collect();
    let events = list(&report["timelines"]).iter().flat_map(|timeline| list(&timeline["moments"]));
    let times: Vec<Value> = events.map(|event| event[0].clone()).collect();
    let pools = list(&report["redistribution"]).iter().flat_map(|failure| list(&failure["pools"]));
    let stages = pools.flat_map(|pool| ["peak", "during", "after"].map(|stage| &pool[stage]));
    let loads: Vec<Value> = stages.map(|stage| json!([stage["at"], stage["load_per_server"]])).collect();
    json!([rows, verdicts, times, loads, report["disasters"], report["inventory"]])
}

fn list(node: &Value) -> &[Value] {
    node.as_array().map_or(&[], |items| items)
}
