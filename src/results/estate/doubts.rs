//! What a result knows of the reading of its list: the questions on its cells, and what was not read.

use super::topics::limited_objective;
use crate::Report;
use crate::objective::guess::DOUBTS;
use crate::report::declared::Declared;
use crate::report::subjects::named_services;
use hadr_core::phrase::{cut, one_line, plural, some_of};
use hadr_scenario::model::Doubted;
use std::collections::{BTreeMap, BTreeSet};

/// With a kind and a name, the path of an unread column or sheet.
pub const UNREAD: &str = "unread.";
/// The kinds under `unread` that are a question.
const QUESTIONED: [&str; 2] = ["columns", "sheets"];
/// The most columns of a text that was not read.
const WIDTH: usize = 50;

#[derive(Default)]
pub(super) struct Doubt {
    pub text: String,
    /// Empty if all applications share it.
    pub services: BTreeSet<String>,
    /// The misses that may rest on it.
    pub about: Vec<Doubted>,
    /// What to remove once it is checked.
    pub paths: Vec<String>,
}

/// Those under `doubts`, each with the values that are guessed because of it; and the reasons with which limits are
/// guessed, as 0.10 imported them.
pub(super) fn doubts(report: &Report, declared: &Declared) -> Vec<Doubt> {
    let mut all = BTreeMap::new();
    for (text, services) in &declared.doubts {
        let doubt = Doubt {
            text: text.clone(),
            services: services.iter().cloned().collect(),
            about: declared.doubted.get(text).cloned().unwrap_or_default(),
            paths: vec![format!("{DOUBTS}{text}")],
        };
        all.insert(text, doubt);
    }
    for guess in &declared.guesses {
        let Some(reason) = &guess.reason else { continue };
        let objective = limited_objective(&guess.path).and_then(|name| report.objective(name));
        let services = objective.map(|objective| named_services(report, objective)).unwrap_or_default();
        if !services.is_empty() {
            let doubt = all.entry(reason).or_insert_with(|| Doubt { text: reason.clone(), ..Doubt::default() });
            doubt.services.extend(services);
        }
        if let Some(doubt) = all.get_mut(reason) {
            doubt.paths.push(guess.path.clone());
        }
    }
    all.into_values().collect()
}

/// The names of the columns and of the sheets that were not read, by their kind. None of the lists is empty.
pub(super) fn unread_parts(declared: &Declared) -> impl Iterator<Item = (&String, &Vec<String>)> {
    declared.unread.iter().filter(|(kind, names)| QUESTIONED.contains(&kind.as_str()) && !names.is_empty())
}

/// Whether a column, a sheet or a cell of a list may be misread. It may then have targets that no objective states.
pub fn has_open_question(report: &Report) -> bool {
    report.declared.as_ref().is_some_and(|declared| {
        unread_parts(declared).next().is_some() || declared.doubts.values().any(|services| !services.is_empty())
    })
}

/// `the columns “Notes”, “Cost”`. It names the `most` first ones.
pub(super) fn unread_clause(kind: &str, texts: &[String], most: usize) -> String {
    // A backtick would begin code.
    let quoted = texts.iter().map(|text| format!("“{}”", cut(&text.replace('`', "'"), WIDTH)));
    let kind = if texts.len() == 1 { kind.trim_end_matches('s') } else { kind };
    format!("the {kind} {}", some_of(quoted, most))
}

/// `Not read: the column “Notes”; the sheets “Cover”, “Log”.` None if all was read.
pub fn unread(report: &Report) -> Option<String> {
    /// Of each kind.
    const NAMED: usize = 12;
    let kinds = report.declared.as_ref()?.unread.iter().filter(|(_, texts)| !texts.is_empty());
    let clauses = Vec::from_iter(kinds.map(|(kind, texts)| unread_clause(kind, texts, NAMED)));
    (!clauses.is_empty()).then(|| one_line(&format!("Not read: {}.", clauses.join("; "))))
}

/// `Not read: 6 columns, 1 sheet`, for a slide, which has no room for their names.
pub fn unread_counts(report: &Report) -> Option<String> {
    let kinds = report.declared.as_ref()?.unread.iter().filter(|(_, texts)| !texts.is_empty());
    let counts = Vec::from_iter(kinds.map(|(kind, texts)| plural(texts.len(), kind.trim_end_matches('s'))));
    (!counts.is_empty()).then(|| format!("Not read: {}", counts.join(", ")))
}
