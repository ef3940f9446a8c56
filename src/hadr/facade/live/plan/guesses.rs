//! Lists the guessed values of a scenario, and settles them: replaces a guess with a value that the user confirms.
//!
//! A value is a guess if it has a mark, which is its path in a `guessed` list of the file or of its entry. An entry
//! that is `like` another inherits both its values and its marks, and is called an heir. So after a mark is removed,
//! the marks of the heirs may need correcting. A default under `assume` can be a guess too, which many cells then
//! share.

use super::batch::edit_all;
use super::revision::{BY_HAND, GUESSED, Revision, setting};
use hadr_results::objective::guess::{guess_reason, titled_required_value};
use hadr_scenario::edit::Source;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::{Assumption, Design, RECOVERY_ORDER, RESERVE_PEOPLE, Setting};
use hadr_view::format::terms;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The error for an answer without a value.
pub(super) const EMPTY: &str = "enter the real value";

/// A guessed value, as [`list`] shows it.
struct ListedGuess {
    guess: Assumption,
    /// The path and the label of each value that inherits the guess.
    heirs: Vec<Value>,
}

/// Lists each guessed value once, in the order of the file, with the entries that inherit it.
pub(super) fn list(design: &Design) -> Vec<Value> {
    let mut by_location = BTreeMap::new();
    for (_, guess) in design.uses_of_guesses() {
        let location = design.locate(&guess.path);
        let is_inherited = location.path != guess.path;
        let listed = by_location
            .entry((location.line, location.path))
            .or_insert_with(|| ListedGuess { guess: guess.clone(), heirs: Vec::new() });
        if is_inherited {
            listed.heirs.push(json!({"path": guess.path, "label": terms::parameter(&guess.path)}));
        }
    }
    let mut guesses = Vec::new();
    for ((line, path), ListedGuess { guess, heirs }) in by_location {
        let title = |name: &str| design.scenario.services.get(name)?.title.as_deref();
        // A guess that replaces a known, longer time is a requirement, which a test has yet to confirm.
        let describe_requirement = |former_value| titled_required_value(&guess.path, &guess.value, former_value, title);
        guesses.push(json!({
            "label": terms::parameter(&path),
            "path": path,
            "line": line,
            "value": guess.value,
            "reason": guess_reason(&guess),
        "requirement": design.former_value(&guess.path).map(describe_requirement),
            "options": options(design, &path),
            "is_default": !design.takers(&path).is_empty(),
            "heirs": heirs,
        }));
    }
    guesses
}

/// Returns the choices for the value at a path, each with the text that the page shows. The list is empty if the user
/// types the value instead.
fn options(design: &Design, path: &str) -> Vec<Value> {
    let scenario = &design.scenario;
    let sites = scenario.site_titles();
    let choices: Vec<(&str, &str)> = match path.rsplit('.').next() {
        _ if path == RECOVERY_ORDER => vec![("rto", "shortest RTO first"), ("listed", "as listed")],
        _ if path == RESERVE_PEOPLE => vec![("false", "no"), ("true", "yes")],
        Some("failback") => vec![("immediate", "at once"), ("never", "never")],
        Some("witness") => [("managed", "outside these sites")].into_iter().chain(sites).collect(),
        Some("in") => sites.collect(),
        _ => Vec::new(),
    };
    choices.into_iter().map(|(value, text)| json!({"value": value, "text": text})).collect()
}

/// Finds the guess that gives a path its value, which is either at that path or is a shared default.
pub(super) fn guess_at<'d>(design: &'d Design, path: &str) -> Option<&'d Assumption> {
    let is_same = |other: &String| is_same_path(other, path);
    design.guessed().find(|guess| is_same(&guess.path) || design.takers(&guess.path).iter().any(is_same))
}

/// Whether two paths name one value. A final `.duration` is ignored, since `promotion` is short for
/// `promotion.duration`.
pub(super) fn is_same_path(one: &str, other: &str) -> bool {
    one.trim_end_matches(".duration") == other.trim_end_matches(".duration")
}

/// Replaces a guess with a confirmed value. `path` is the path of a guess or of an heir in [`list`]. Unless
/// `with_heirs` is set, the heirs of that path keep the guessed value. All other guesses stay marked.
pub(super) fn settle(mut revision: Revision, path: &str, value: &str, with_heirs: bool) -> Result<Revision, String> {
    if value.trim().is_empty() {
        return Err(EMPTY.into());
    }
    let before = revision.design.clone();
    let entry = SectionEntry::of(&revision.source, path);
    let is_settled = |guess: &&Assumption| {
        let is_in_scope = with_heirs || entry.as_ref().is_none_or(|entry| guess.path.starts_with(&entry.prefix()));
        guess.path == path || (is_in_scope && before.locate(&guess.path).path == path)
    };
    let (settled, remaining): (Vec<_>, Vec<_>) = before.guessed().partition(is_settled);
    let Some(Assumption { value: guessed_value, .. }) = settled.first() else {
        // The path has no mark, but takes a default under `assume`. That default stays a guess for the other cells.
        return revision.with_confined(vec![setting(path, value)]);
    };
    // An inherited value is written out even if it is unchanged, or else it would change with its parent.
    let is_inherited = before.locate(path).path != path;
    if guessed_value != value || is_inherited {
        revision = revision.with_settings("", &[setting(path, value)])?;
    }
    if !with_heirs {
        let kept: Vec<_> = heirs(&revision, path).iter().map(|heir| setting(heir, guessed_value)).collect();
        revision = revision.with_settings("", &kept)?;
    }
    let mut source = revision.source;
    for guess in settled {
        source = source.without_name(&[GUESSED], &guess.path).unwrap_or(source);
    }
    let still_guessed = remaining.iter().map(|guess| guess.path.clone()).collect();
    Ok(with_marks(source, Some(path), &still_guessed).ok_or(BY_HAND)?)
}

/// Settles several guesses together with their heirs. An answer may also be for a cell that takes a default. This is
/// faster than [`settle`] for each answer, since the text is not checked after each of them.
pub(super) fn settle_all(revision: Revision, answers: &[Setting]) -> Result<Revision, String> {
    let before = &revision.design;
    let mut still_guessed = BTreeSet::new();
    let mut settled = Vec::new();
    let mut to_write = answers.to_vec();
    for guess in before.guessed() {
        let stated_at = before.locate(&guess.path).path;
        let is_answered = answers.iter().any(|answer| answer.path == guess.path || answer.path == stated_at);
        if !is_answered {
            still_guessed.insert(guess.path.clone());
            continue;
        }
        // An answer that confirms the text need not be written. An inherited value is written out all the same, or else
        // it would change with its parent.
        let as_guessed = setting(&guess.path, &guess.value);
        if stated_at == guess.path {
            to_write.retain(|answer| *answer != as_guessed);
        }
        settled.push(as_guessed);
    }
    let source = revision.with_settings("", &to_write)?.source;
    let unmarked = edit_all(&source, &settled, &|source, Setting { path, .. }| {
        // `edit_all` may pass only the lines of one service, without the file's `guessed` section. Returning `None`
        // then makes it try the whole text. If the mark is not there either, there is nothing to remove.
        let is_whole_text = source.value(&["hadr"]).is_some();
        match without_mark(source, path) {
            None if is_whole_text => Some(source.clone()),
            edited => edited,
        }
    });
    Ok(with_marks(unmarked.ok_or(BY_HAND)?, None, &still_guessed).ok_or(BY_HAND)?)
}

/// Removes the mark that makes a path a guess. Returns `None` if the path has no mark of its own.
fn without_mark(source: &Source, path: &str) -> Option<Source> {
    let in_entry = SectionEntry::of(source, path).and_then(|entry| {
        let list = [entry.section, &entry.name, GUESSED];
        source.with_aliases_written_out(&list).without_name(&list, &path[entry.prefix().len()..])
    });
    in_entry.or_else(|| source.without_name(&[GUESSED], path))
}

/// An entry of a section, such as the service `db` for the path `services.db.restore`.
pub(super) struct SectionEntry<'p> {
    section: &'p str,
    name: String,
}

impl<'p> SectionEntry<'p> {
    /// Finds the entry in which a path lies. A name may have dots, so the longest name that fits wins.
    pub fn of(source: &Source, path: &'p str) -> Option<Self> {
        let (section, _) = path.split_once('.')?;
        let entries = source.names(&[section]).into_iter().map(|name| Self { section, name });
        entries.filter(|entry| path.starts_with(&entry.prefix())).max_by_key(|entry| entry.name.len())
    }

    /// Returns the text with which every path in the entry begins, such as `services.db.`.
    fn prefix(&self) -> String {
        format!("{}.{}.", self.section, self.name)
    }
}

/// Returns the paths that inherit the value at a path, whether they are guessed or not.
fn heirs(Revision { source, design }: &Revision, path: &str) -> Vec<String> {
    let Some(entry) = SectionEntry::of(source, path) else { return Vec::new() };
    let key = &path[entry.prefix().len()..];
    let paths = source.names(&[entry.section]).into_iter().map(|name| format!("{}.{name}.{key}", entry.section));
    paths.filter(|other| other != path && design.locate(other).path == path).collect()
}

/// Edits the marks until exactly the `wanted` paths are guesses, or returns `None` if that fails.
///
/// Correcting an entry also changes the marks of its heirs. So one path is corrected at a time, beginning with
/// `first_path`, and the text is read again after each.
fn with_marks(mut source: Source, first_path: Option<&str>, wanted: &BTreeSet<String>) -> Option<Revision> {
    let mut corrected = BTreeSet::new();
    loop {
        let revision = Revision::new(source.clone()).ok()?;
        let marked: BTreeSet<String> = revision.design.guessed().map(|guess| guess.path.clone()).collect();
        let wrong_paths = Vec::from_iter(marked.symmetric_difference(wanted));
        let preferred = wrong_paths.iter().find(|path| Some(path.as_str()) == first_path);
        let Some(&wrong_path) = preferred.or(wrong_paths.first()) else {
            return Some(revision);
        };
        // A path that is wrong again after its correction would keep the loop running forever.
        let is_first_attempt = corrected.insert(wrong_path.clone());
        if !is_first_attempt {
            return None;
        }
        let entry = SectionEntry::of(&source, wrong_path)?;
        let prefix = entry.prefix();
        let list = [entry.section, &entry.name, GUESSED];
        let marks: Vec<String> = wanted.iter().filter_map(|path| path.strip_prefix(&prefix)).map(scalar).collect();
        source = source.with_aliases_written_out(&list);
        // Removing one mark is tried first, since writing the entry's list anew loses the reasons of its other marks.
        let shortened = source.without_name(&list, &wrong_path[prefix.len()..]);
        source = shortened.or_else(|| source.with(&list, &format!("[{}]", marks.join(", "))))?;
    }
}
