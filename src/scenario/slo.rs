//! Reads objectives from an OpenSLO file (<https://openslo.com>).
//!
//! Such a file has `SLO` documents, with targets, and `SLI` documents, the *indicators* that say what is measured. A
//! target on a ratio of good requests becomes a setting that adds an availability objective. Any other target gets a
//! warning.

use super::model::Scenario;
use crate::design::setting::Setting;
use crate::syntax::limits;
use crate::syntax::problem::{File, Problems, SourceRange};
use crate::syntax::tree::{Node, NodeKind};
use crate::syntax::yaml;
use hadr_core::phrase::quote;
use hadr_core::value::{Share, Span};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// The keys of the time window, in different versions of OpenSLO.
const WINDOWS: [&str; 2] = ["spec.timeWindow", "spec.timeWindows"];
const MAX_OBJECTIVES: usize = 1_000;

/// Converts the objectives of a text with one or more documents into settings of a scenario. Returns them with the
/// warnings, or all problems if there is an error.
pub fn objectives(name: &str, text: &str, scenario: &Scenario) -> Result<(Vec<Setting>, Problems), Problems> {
    let mut problems = Problems::of(name);
    let start = SourceRange::START;
    if text.len() > limits::BYTES {
        problems.error(start, "the file is larger than 16 MB", "keep only the SLOs of this scenario");
        return Err(problems);
    }
    let text = text.trim_start_matches('\u{feff}');
    let documents = yaml::documents(File::Own, text, &mut problems).unwrap_or_default();
    let documents: Vec<&Node<'_>> = documents.iter().flat_map(items).collect();
    let indicators = documents.iter().filter(|document| has_kind(document, "SLI"));
    let indicators = indicators.filter_map(|&sli| Some((text_at(sli, "metadata.name")?, sli))).collect();
    // The names that are taken include the keys of the file: the objective `dr (rto)` is written under the key `dr`.
    let keys = scenario
        .objectives
        .keys()
        .flat_map(|name| [name.as_str(), name.rsplit_once(" (").map_or(&**name, |(key, _)| key)]);
    let taken = keys.map(str::to_owned).collect();
    let mut reader = SloReader { scenario, indicators, taken, settings: Vec::new(), problems };
    for document in &documents {
        reader.document(document);
    }
    let SloReader { settings, mut problems, .. } = reader;
    if settings.is_empty() && problems.errors() == 0 {
        let help = "it needs a document with `kind: SLO`, a ratio as its indicator, and `objectives` in its `spec`";
        problems.error(start, "there is no objective in this file that can be evaluated", help);
    }
    let problems = problems.with_text(text);
    if problems.errors() > 0 { Err(problems) } else { Ok((settings, problems)) }
}

/// Collects the objectives of the documents of one file.
struct SloReader<'a> {
    scenario: &'a Scenario,
    /// The `SLI` documents by name.
    indicators: BTreeMap<&'a str, &'a Node<'a>>,
    /// The names of objectives so far.
    taken: BTreeSet<String>,
    settings: Vec<Setting>,
    problems: Problems,
}

/// The part of an objective that cannot be evaluated.
struct Unsupported {
    place: SourceRange,
    reason: &'static str,
}

impl<'a> SloReader<'a> {
    /// Adds the objectives of one document, and warns of those that are left out.
    fn document(&mut self, slo: &'a Node<'a>) {
        let name = text_at(slo, "metadata.name").filter(|name| !name.trim().is_empty()).unwrap_or("SLO");
        let objectives = slo.at("spec.objectives").map_or_default(items);
        if !has_kind(slo, "SLO") {
            if !objectives.is_empty() || slo.get("kind").is_none() {
                self.leave_out(name, slo.place, "it lacks `kind: SLO`");
            }
            return;
        }
        if objectives.is_empty() {
            return self.leave_out(name, slo.place, "its `spec` has no `objectives`");
        }
        let previous_count = self.settings.len();
        for (number, objective) in (1..).zip(objectives) {
            let name =
                if objectives.len() > 1 { format!("{} {number}", truncate_name(name)) } else { truncate_name(name) };
            match self.unsupported(slo, objective) {
                Some(Unsupported { place, reason }) => self.leave_out(&name, place, reason),
                None => self.add(&name, slo, objective),
            }
        }
        if self.settings.len() > previous_count {
            self.caveats(name, slo);
        }
    }

    fn leave_out(&mut self, name: &str, place: SourceRange, reason: &str) {
        let help = "hadr evaluates availability, as a ratio of good to total requests";
        self.problems.warn(place, format!("{} is left out: {reason}", quote(name)), help);
    }

    /// Returns where and why an objective is not a plain availability, or `None` if it is one.
    fn unsupported(&self, slo: &'a Node<'a>, objective: &'a Node<'a>) -> Option<Unsupported> {
        const THRESHOLD: &str = "it limits a measured value, such as a latency";
        let parts = ["compositeWeight", "composite", "indicator", "indicatorRef", "sli", "sliRef"];
        if let Some(part) = first_stated(objective, &parts) {
            return Some(Unsupported { place: part.place, reason: "it is part of a composite SLO" });
        }
        // Version 1alpha has no `spec` in its indicators, and keeps ratios in the objectives.
        let metric = |key| self.indicator(slo).and_then(|sli| sli.get("spec").unwrap_or(sli).get(key));
        let ratio = metric("ratioMetric").or(objective.get("ratioMetrics"));
        if let Some(limit) = metric("thresholdMetric") {
            return Some(Unsupported { place: limit.place, reason: THRESHOLD });
        }
        if let Some(query) = ratio.and_then(bucket_query) {
            return Some(Unsupported { place: query.place, reason: THRESHOLD });
        }
        if ratio.is_none()
            && let Some(limit) = first_stated(objective, &["op", "value"])
        {
            return Some(Unsupported { place: limit.place, reason: THRESHOLD });
        }
        let time_slices = match slo.at("spec.budgetingMethod") {
            // `RatioTimeslices` averages the ratios of all slices, which is an availability.
            Some(method) if is_word(method, "Occurrences") || is_word(method, "RatioTimeslices") => None,
            Some(method) => Some(method),
            None => objective.get("timeSliceTarget"),
        };
        let reason = "only the budgeting methods `Occurrences` and `RatioTimeslices` are modeled";
        time_slices.map(|key| Unsupported { place: key.place, reason })
    }

    /// Returns the indicator of an SLO, which is either written in it or named by a reference.
    fn indicator(&self, slo: &'a Node<'a>) -> Option<&'a Node<'a>> {
        first_stated(slo, &["spec.indicator", "spec.sli"])
            .or_else(|| self.indicators.get(reference(slo)?.text()?).copied())
    }

    /// Returns the user group or feature that an SLO is about.
    fn subject(&self, slo: &'a Node<'a>) -> Option<&'a str> {
        let Scenario { users, features, .. } = self.scenario;
        text_at(slo, "spec.service").filter(|name| users.contains_key(*name) || features.contains_key(*name))
    }

    /// Adds the setting for one objective of an SLO, under a name that is not yet taken.
    fn add(&mut self, name: &str, slo: &'a Node<'a>, objective: &Node<'_>) {
        if self.settings.len() >= MAX_OBJECTIVES {
            let help = "keep only the SLOs of this scenario";
            return self.problems.error(SourceRange::default(), "the file has more than 1,000 objectives", help);
        }
        let Some(target) = self.target(objective) else { return };
        let of = self.subject(slo).map_or_default(|of| format!(", of: {}", json!(of)));
        let window = window(slo).map_or_default(|window| format!(", window: {window}"));
        // A dot or a quote would change the meaning of the path.
        let base_name = name.replace(['.', '"'], "-");
        let mut name = base_name.clone();
        let mut number = 1;
        while self.taken.contains(&name) {
            number += 1;
            name = format!("{base_name} ({number})");
        }
        self.taken.insert(name.clone());
        let value = format!("{{availability: {{at_least: {target}{of}{window}}}}}");
        self.settings.push(Setting { path: format!("objectives.{name}"), value });
    }

    /// Returns the target of an objective, or reports that it is missing or invalid.
    fn target(&mut self, objective: &Node<'_>) -> Option<Share> {
        let share = |key, whole: f64| Some(text_at(objective, key)?.parse::<f64>().ok()? / whole);
        let message = match (share("targetPercent", 100.0), share("target", 1.0)) {
            (Some(percent), Some(fraction)) if (percent - fraction).abs() > 1e-12 => {
                "`target` and `targetPercent` disagree"
            }
            // A `targetPercent` of at most 1 was probably meant as a fraction.
            (Some(share @ ..=0.01), None) if share > 0.0 => {
                let message = format!("`targetPercent` is read as {}", Share(share));
                self.problems.warn(objective.place, message, "for a fraction, write `target`");
                return Some(Share(share));
            }
            (Some(share @ 0.0..=1.0), _) | (None, Some(share @ 0.0..=1.0)) => return Some(Share(share.abs())),
            (None, None) => "this objective has no target",
            _ => "the target is out of range",
        };
        self.problems.error(objective.place, message, "write `target: 0.999` or `targetPercent: 99.9`");
        None
    }

    /// Warns where the evaluation may differ from what the SLO states.
    fn caveats(&mut self, name: &str, slo: &'a Node<'a>) {
        let name = quote(name);
        if let (Some(service), None) = (slo.at("spec.service"), self.subject(slo)) {
            let help = format!("the scenario has no user group or feature {}", quote(&service.to_string()));
            self.problems.warn(service.place, format!("{name} counts for all users"), help);
        }
        if let (Some(reference), None) = (reference(slo), self.indicator(slo)) {
            let message = format!("{name} is assumed to be an availability: its indicator is not in this file");
            self.problems.warn(reference.place, message, "add the document with `kind: SLI`");
        }
        if let Some(window) = first_stated(slo, &WINDOWS) {
            let message = format!("{name} is evaluated on the annual average, not for each time window");
            self.problems.warn(window.place, message, "a single window can miss a target that the average meets");
        }
    }
}

/// Returns the first query under a node that selects a bucket of a histogram. A ratio with such a query limits the
/// value that the histogram measures, whether it counts the good events or the bad ones.
fn bucket_query<'n, 't>(node: &'n Node<'t>) -> Option<&'n Node<'t>> {
    if node.text().is_some_and(selects_bucket) { Some(node) } else { node.children().find_map(bucket_query) }
}

/// Whether a query has a label matcher such as `le="0.2"`. The bucket `+Inf` has all events, and so limits nothing.
fn selects_bucket(query: &str) -> bool {
    query.split(['{', ',']).skip(1).any(|matcher| {
        let Some((label, bound)) = matcher.split_once('=') else { return false };
        label.trim() == "le" && !bound.trim_start_matches(['~', ' ', '"', '\'', '\\', '+']).starts_with("Inf")
    })
}

/// Returns the length of the time window: `duration: 28d`, or `count` and `unit` in version 1alpha.
fn window(slo: &Node<'_>) -> Option<Span> {
    let window = items(first_stated(slo, &WINDOWS)?).first()?;
    let (count, unit) = match text_at(window, "duration") {
        Some(duration) => duration.split_at(duration.find(char::is_alphabetic)?),
        None => (text_at(window, "count")?, text_at(window, "unit")?),
    };
    let (factor, unit) = match unit {
        "M" => (1, "months"),
        "Q" | "Quarter" => (3, "months"),
        _ => (1, unit),
    };
    format!("{} {unit}", count.parse::<u32>().ok().filter(|count| *count > 0)?.checked_mul(factor)?).parse().ok()
}

/// Truncates a name, so that a number can be appended within the limit on names.
fn truncate_name(name: &str) -> String {
    name.chars().take(limits::NAME - 16).collect()
}

/// Returns the items of a list, or a value that stands for a list of one.
fn items<'n, 't>(node: &'n Node<'t>) -> &'n [Node<'t>] {
    match &node.kind {
        NodeKind::List(items) => items,
        NodeKind::Null => &[],
        _ => std::slice::from_ref(node),
    }
}

/// Returns the value at the first of these paths that has one.
fn first_stated<'n, 't>(node: &'n Node<'t>, paths: &[&str]) -> Option<&'n Node<'t>> {
    paths.iter().find_map(|path| node.at(path).filter(|value| value.kind != NodeKind::Null))
}

/// Returns the name by which an SLO refers to a separate indicator.
fn reference<'n, 't>(slo: &'n Node<'t>) -> Option<&'n Node<'t>> {
    first_stated(slo, &["spec.indicatorRef", "spec.sliRef"])
}

fn text_at<'n>(node: &'n Node<'_>, path: &str) -> Option<&'n str> {
    node.at(path)?.text()
}

fn has_kind(document: &Node<'_>, kind: &str) -> bool {
    document.get("kind").is_some_and(|stated| is_word(stated, kind))
}

fn is_word(node: &Node<'_>, word: &str) -> bool {
    node.text().is_some_and(|text| text.eq_ignore_ascii_case(word))
}
