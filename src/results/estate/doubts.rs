//! The doubts that remain from importing a list of applications: the cells that may be misread, and the columns and
//! sheets that were not read.

use super::topics::limited_objective;
use crate::Report;
use crate::objective::guess::DOUBTS;
use crate::report::declared::Declared;
use crate::report::subjects::named_services;
use hadr_core::phrase::{one_line, plural, some_of, truncate};
use hadr_scenario::model::Doubted;
use std::collections::{BTreeMap, BTreeSet};

/// The prefix of the path of an unread column or sheet, which is `unread.KIND.NAME`.
pub const UNREAD: &str = "unread.";
/// The kinds of unread parts that raise a question.
const QUESTIONED: [&str; 2] = ["columns", "sheets"];
/// The kind under `unread` that has the columns whose roles are only proposed.
pub const PROPOSED: &str = "proposed";
/// The kind under `unread` that has the columns of times whose roles only the user can give.
pub const ASKED: &str = "asked";
/// The kind under `unread` that has the code which confirms the proposed columns.
pub const CONFIRM: &str = "confirm";
/// An unread text is cut to this many characters for display.
const WIDTH: usize = 50;

/// A doubt about how a cell of the list was read.
#[derive(Default)]
pub(super) struct ImportDoubt {
    pub text: String,
    /// The services that the doubt concerns. It is empty if all applications share the doubt.
    pub services: BTreeSet<String>,
    /// The kinds of misses that may rest on the doubt.
    pub about: Vec<Doubted>,
    /// The paths to remove from the scenario once the doubt is resolved.
    pub paths: Vec<String>,
}

/// Returns the entries of the scenario's `doubts`, each with the paths of the values that are guessed because of it.
///
/// Release 0.10 recorded a doubt as the reason for a guessed limit of an objective, so such a reason counts as a doubt
/// too.
pub(super) fn doubts(report: &Report, declared: &Declared) -> Vec<ImportDoubt> {
    let mut by_text = BTreeMap::new();
    for (text, services) in &declared.doubts {
        let doubt = ImportDoubt {
            text: text.clone(),
            services: services.iter().cloned().collect(),
            about: declared.doubted.get(text).cloned().unwrap_or_default(),
            paths: vec![format!("{DOUBTS}{text}")],
        };
        by_text.insert(text, doubt);
    }
    for guess in &declared.guesses {
        let Some(reason) = &guess.reason else { continue };
        let objective = limited_objective(&guess.path).and_then(|name| report.objective(name));
        let services = objective.map_or_default(|objective| named_services(report, objective));
        // The guess is the limit of an objective on some services, so its reason is a doubt about them.
        if !services.is_empty() {
            let doubt =
                by_text.entry(reason).or_insert_with(|| ImportDoubt { text: reason.clone(), ..ImportDoubt::default() });
            doubt.services.extend(services);
        }
        if let Some(doubt) = by_text.get_mut(reason) {
            doubt.paths.push(guess.path.clone());
        }
    }
    by_text.into_values().collect()
}

/// Returns each kind of unread part that raises a question, `columns` or `sheets`, with the names of those parts. A
/// kind without any names is left out.
pub(super) fn unread_parts(declared: &Declared) -> impl Iterator<Item = (&String, &Vec<String>)> {
    declared.unread.iter().filter(|(kind, names)| QUESTIONED.contains(&kind.as_str()) && !names.is_empty())
}

/// Returns the names of one kind under `unread`.
pub(super) fn of_kind<'a>(declared: &'a Declared, kind: &str) -> &'a [String] {
    declared.unread.get(kind).map_or(&[], Vec::as_slice)
}

/// Whether a list has a column that is only proposed or asked about. Nothing is then red or green.
pub fn is_unconfirmed(report: &Report) -> bool {
    let has = |kind| report.declared.as_ref().is_some_and(|declared| !of_kind(declared, kind).is_empty());
    has(PROPOSED) || has(ASKED)
}

/// Returns each kind of part that the import has left out, with the names of those parts.
fn left_out(declared: &Declared) -> impl Iterator<Item = (&String, &Vec<String>)> {
    let is_left_out = |kind: &str| ![PROPOSED, ASKED, CONFIRM].contains(&kind);
    declared.unread.iter().filter(move |(kind, texts)| is_left_out(kind) && !texts.is_empty())
}

/// Whether a column, a sheet or a cell of a list may be misread. The list may then have targets that no objective
/// states.
pub fn has_open_question(report: &Report) -> bool {
    is_unconfirmed(report)
        || report.declared.as_ref().is_some_and(|declared| {
            unread_parts(declared).next().is_some() || declared.doubts.values().any(|services| !services.is_empty())
        })
}

/// Returns a phrase such as `the columns “Notes”, “Cost”`, which names at most `most` of the texts.
pub(super) fn unread_clause(kind: &str, texts: &[String], most: usize) -> String {
    // Views would take a backtick for the start of code.
    let quoted = texts.iter().map(|text| format!("“{}”", truncate(&text.replace('`', "'"), WIDTH)));
    let kind = if texts.len() == 1 { kind.trim_end_matches('s') } else { kind };
    format!("the {kind} {}", some_of(quoted, most))
}

/// Returns a sentence such as `Not read: the column “Notes”; the sheets “Cover”, “Log”.`, or `None` if all was read.
/// Another on an unconfirmed reading comes first.
pub fn unread(report: &Report) -> Option<String> {
    /// The most names that are listed for each kind.
    const NAMED: usize = 12;
    let declared = report.declared.as_ref()?;
    let mut sentences = Vec::new();
    if is_unconfirmed(report) {
        let columns =
            unread_clause("columns", &[of_kind(declared, ASKED), of_kind(declared, PROPOSED)].concat(), NAMED);
        sentences.push(format!("Unconfirmed: the reading of {columns}."));
    }
    let clauses = Vec::from_iter(left_out(declared).map(|(kind, texts)| unread_clause(kind, texts, NAMED)));
    if !clauses.is_empty() {
        sentences.push(format!("Not read: {}.", clauses.join("; ")));
    }
    (!sentences.is_empty()).then(|| one_line(&sentences.join(" ")))
}

/// Returns a text such as `Not read: 6 columns, 1 sheet`, for a slide, which has no room for the names.
pub fn unread_counts(report: &Report) -> Option<String> {
    let kinds = left_out(report.declared.as_ref()?);
    let counts = Vec::from_iter(kinds.map(|(kind, texts)| plural(texts.len(), kind.trim_end_matches('s'))));
    (!counts.is_empty()).then(|| format!("Not read: {}", counts.join(", ")))
}
