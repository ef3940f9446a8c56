//! Adds and removes the open questions of an imported list, other than its guessed values.
//!
//! A doubt is a sentence under `doubts`, about a cell that the import may have misread. The section `unread` names the
//! parts of the list, such as columns, that the import did not use. An answer closes a question by removing its entry, or its
//! own rows from that.

use super::field::Field;
use super::revision::{BY_HAND, Revision, without_entry};
use hadr_results::estate::{DOUBTS, UNREAD};
use hadr_scenario::edit::Source;
use hadr_scenario::model::Doubt;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::{Design, KeyPath};
use std::collections::BTreeSet;

const SECTION: &str = "doubts";
const UNREAD_SECTION: &str = "unread";

/// Returns the paths by which answers name the open doubts and the unread parts of a list.
pub(super) fn paths(design: &Design) -> Vec<String> {
    let mut paths = Vec::from_iter(design.scenario.doubts.keys().map(|text| format!("{DOUBTS}{text}")));
    for (kind, names) in &design.scenario.unread {
        paths.extend(names.iter().map(|name| format!("{UNREAD}{kind}.{name}")));
    }
    paths
}

/// Adds a doubt with this text about a cell of an application.
pub(super) fn add(revision: &Revision, text: &str, application: &str, field: Field) -> Result<Revision, String> {
    let about = match field {
        Field::Rto => "rto",
        Field::Rpo | Field::Lag | Field::Interval => "rpo",
        Field::Work | Field::Needs | Field::Tier => "recovery",
        Field::Protection => "rpo, recovery",
    };
    let doubt = format!("{{of: [{}], about: [{about}]}}", scalar(application));
    Revision::new(revision.source.with(&[SECTION, text], &doubt).ok_or(BY_HAND)?)
}

/// Gives an application a doubt that withholds only a pass. Other applications may have that doubt already.
pub(super) fn add_on_pass(revision: &Revision, text: &str, application: &str) -> Result<Revision, String> {
    let source = if revision.design.scenario.doubts.contains_key(text) {
        revision.source.with_name(&[SECTION, text, "of"], application, "")
    } else {
        revision.source.with(&[SECTION, text], &format!("{{of: [{}]}}", scalar(application)))
    };
    Revision::new(source.ok_or(BY_HAND)?)
}

/// Returns the applications for which an answer at these paths confirms doubts. Returns `None` if no path is of a kind
/// that confirms one.
pub(super) fn rows(design: &Design, paths: &[String]) -> Option<Vec<String>> {
    let mut rows: Option<BTreeSet<&str>> = None;
    for path in paths {
        let of_path = match path.strip_prefix(DOUBTS).map(|text| design.scenario.doubts.get(text)) {
            Some(Some(Doubt { of, .. })) if of.is_empty() => {
                design.scenario.services.keys().map(String::as_str).collect()
            }
            Some(Some(Doubt { of, .. })) => of.iter().map(|name| name.0.as_str()).collect(),
            Some(None) => Vec::new(),
            None => {
                let Some(subjects) = subjects_of_objective(design, path) else { continue };
                subjects
            }
        };
        rows.get_or_insert_default().extend(of_path);
    }
    Some(rows?.into_iter().map(String::from).collect())
}

/// Removes the doubt or the unread name at a path. With `rows`, the doubt stays open for all other applications.
///
/// Returns `None` if the path is neither an unread name nor a doubt that is open for one of the rows. An unread name
/// that is gone already, as after a corrected import, counts as confirmed.
pub(super) fn confirm(revision: &Revision, path: &str, rows: Option<&[String]>) -> Option<Result<Revision, String>> {
    let mut source = revision.source.clone();
    if let Some((kind, name)) = path.strip_prefix(UNREAD).and_then(|rest| rest.split_once('.')) {
        let rest = if source.names(&[UNREAD_SECTION, kind]) == [name] {
            without_entry(&source, UNREAD_SECTION, kind)
        } else {
            source.without_name(&[UNREAD_SECTION, kind], name)
        };
        return Some(Revision::new(rest.unwrap_or(source)));
    }
    for text in texts_at(&revision.design, path) {
        let doubt = &revision.design.scenario.doubts[&text];
        let is_confirmed = |name: &str| rows.is_none_or(|rows| rows.iter().any(|row| row == name));
        let Some(rest) = without_rows(&source, &text, doubt, &is_confirmed) else { return Some(Err(BY_HAND.into())) };
        source = rest;
    }
    (source != revision.source).then(|| Revision::new(source))
}

/// Removes some applications from the doubt with this text, and the whole doubt if it names no other.
fn without_rows(source: &Source, text: &str, doubt: &Doubt, is_removed: &dyn Fn(&str) -> bool) -> Option<Source> {
    let mut kept = Vec::from_iter(doubt.of.iter().map(|name| name.0.as_str()));
    let removed = Vec::from_iter(kept.extract_if(.., |name| is_removed(name)));
    match removed[..] {
        _ if kept.is_empty() => without_entry(source, SECTION, text),
        [] => Some(source.clone()),
        [only] => source.without_name(&[SECTION, text, "of"], only),
        // Each edit parses the text, so many names are not removed one by one.
        _ => {
            let list = Vec::from_iter(kept.into_iter().map(scalar)).join(", ");
            source.with(&[SECTION, text, "of"], &format!("[{list}]"))
        }
    }
}

/// Removes the doubts about how a cell of the list was read, since the user has entered its value.
pub(super) fn settle_cell(revision: Revision, application: &str, field: Field) -> Result<Revision, String> {
    // A doubt's `value` is an argument for `--value`, and begins with the role of the column that the doubt is about.
    let roles: &[&str] = match field {
        Field::Tier => &["tier"],
        Field::Protection => &["protection"],
        Field::Work => &["recovery", "failover"],
        Field::Rto => &["rto"],
        Field::Rpo => &["rpo"],
        Field::Lag => &["lag"],
        Field::Interval => &["backup-interval"],
        // A doubt about a dependency stays open, since the edited cell may still name the dependency that has no row.
        Field::Needs => &[],
    };
    let mut source = revision.source.clone();
    for (text, doubt @ Doubt { of, value, .. }) in &revision.design.scenario.doubts {
        let role = value.as_ref().and_then(|value| value.split_once(':')).map(|(role, _)| role);
        let is_about_field = role.is_some_and(|role| roles.contains(&role));
        let is_about_application = of.iter().any(|name| name.0 == application);
        if !is_about_field || !is_about_application {
            continue;
        }
        source = without_rows(&source, text, doubt, &|name| name == application).ok_or(BY_HAND)?;
    }
    if source == revision.source { Ok(revision) } else { Revision::new(source) }
}

/// Returns the texts of the doubts that an answer at a path confirms. A path usually names one doubt. An answer of
/// release 0.10 has the path of an objective instead, and confirms all doubts about that objective's services.
fn texts_at(design: &Design, path: &str) -> Vec<String> {
    let subjects = subjects_of_objective(design, path).unwrap_or_default();
    let mut texts = Vec::new();
    for (text, Doubt { of, .. }) in &design.scenario.doubts {
        let concerns = |subject: &&str| of.is_empty() || of.iter().any(|service| service.0 == *subject);
        if path.strip_prefix(DOUBTS) == Some(text) || subjects.iter().any(concerns) {
            texts.push(text.clone());
        }
    }
    texts
}

/// Returns the services of the objective in which a path lies, or `None` if it lies in no objective.
fn subjects_of_objective<'d>(design: &'d Design, path: &str) -> Option<Vec<&'d str>> {
    let keys = KeyPath::new(path);
    let name = if keys.section() == "objectives" { keys.name } else { None };
    Some(design.scenario.objectives.get(name?)?.subjects())
}
