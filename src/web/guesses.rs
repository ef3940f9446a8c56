//! Lists the guessed values of a scenario, and replaces one with a confirmed value.

use hadr_results::objective::condition::guess_reason;
use hadr_scenario::edit::Source;
use hadr_scenario::model::serialize::scenario_digest;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::{Design, Problems, Setting, Severity};
use hadr_view::format::terms;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const KEY: &str = "guessed";
const BY_HAND: &str = "this guess cannot be settled here: edit its line, and remove it from `guessed`";

/// Each value once, in the order of the file, with the entries that inherit it.
pub(crate) fn list(design: &Design) -> Vec<Value> {
    let mut by_location = BTreeMap::new();
    for guess in design.guessed() {
        let location = design.locate(&guess.path);
        let is_inherited = location.path != guess.path;
        let heir = is_inherited.then(|| json!({"path": guess.path, "label": terms::parameter(&guess.path)}));
        by_location.entry((location.line, location.path)).or_insert((guess, Vec::new())).1.extend(heir);
    }
    let mut guesses = Vec::new();
    for ((line, path), (guess, heirs)) in by_location {
        guesses.push(json!({
            "label": terms::parameter(&path),
            "path": path,
            "line": line,
            "value": guess.value,
            "reason": guess_reason(guess),
            "heirs": heirs,
        }));
    }
    guesses
}

/// `path` is that of a guess or an heir in `list`. All other guesses stay marked.
pub(crate) fn settle(name: &str, text: &str, path: &str, value: &str, with_heirs: bool) -> Result<String, String> {
    if hadr_scenario::is_json(name, text) {
        return Err(BY_HAND.into());
    } else if value.trim().is_empty() {
        return Err("enter the real value".into());
    }
    let mut source = Source::new(name, text);
    let before = baseline(&source)?;
    let entry = Entry::of(&source, path);
    let is_chosen = |other: &str| with_heirs || entry.as_ref().is_none_or(|entry| other.starts_with(&entry.prefix()));
    let (settled, others): (Vec<_>, Vec<_>) = before
        .guessed()
        .partition(|guess| guess.path == path || is_chosen(&guess.path) && before.locate(&guess.path).path == path);
    let guessed = &settled.first().ok_or(BY_HAND)?.value;
    // A confirmed value that stayed inherited would change with its parent.
    if guessed != value || before.locate(path).path != path {
        source = with_value(name, source, &[path.into()], value)?;
    }
    if !with_heirs {
        let heirs = heirs(&source, path)?;
        source = with_value(name, source, &heirs, guessed)?;
    }
    for guess in settled {
        source = source.without_name(&[KEY], &guess.path).unwrap_or(source);
    }
    let wanted = others.iter().map(|guess| guess.path.clone()).collect();
    Ok(with_marks(source, path, &wanted).ok_or(BY_HAND)?.into_text())
}

/// The entry of a section in which a path lies. Its name may have dots.
struct Entry<'p> {
    section: &'p str,
    name: String,
}

impl<'p> Entry<'p> {
    fn of(source: &Source, path: &'p str) -> Option<Self> {
        let (section, _) = path.split_once('.')?;
        let entries = source.names(&[section]).into_iter().map(|name| Self { section, name });
        entries.filter(|entry| path.starts_with(&entry.prefix())).max_by_key(|entry| entry.name.len())
    }

    fn prefix(&self) -> String {
        format!("{}.{}.", self.section, self.name)
    }
}

/// The paths that inherit the value at a path, whether they are guessed or not.
fn heirs(source: &Source, path: &str) -> Result<Vec<String>, String> {
    let Some(entry) = Entry::of(source, path) else { return Ok(Vec::new()) };
    let design = baseline(source)?;
    let key = &path[entry.prefix().len()..];
    let paths = source.names(&[entry.section]).into_iter().map(|name| format!("{}.{name}.{key}", entry.section));
    Ok(paths.filter(|other| other != path && design.locate(other).path == path).collect())
}

fn with_value(name: &str, source: Source, paths: &[String], value: &str) -> Result<Source, String> {
    if paths.is_empty() {
        return Ok(source);
    }
    let text = source.into_text();
    let settings =
        |value: &str| Vec::from_iter(paths.iter().map(|path| Setting { path: path.clone(), value: value.into() }));
    // Written into the text, `1,000` would be two entries, so the value is first read on its own.
    let changed = hadr::Model::parse_with(name, text.as_bytes(), &settings(value));
    let changed = changed.map_err(|error| match error {
        hadr::Error::Scenario(problems) => first_error(&problems),
        other => other.to_string(),
    })?;
    let wanted = scenario_digest(&changed.design().scenario);
    let is_right = |edited: &Source| baseline(edited).is_ok_and(|design| scenario_digest(&design.scenario) == wanted);
    let edit = |value: &str| {
        settings(value).iter().try_fold(Source::new(name, &text), |source, one| source.with_setting("", one))
    };
    Ok([value, &scalar(value)].into_iter().filter_map(edit).find(is_right).ok_or(BY_HAND)?)
}

/// Corrects the marks of one entry after another, beginning at `first`, since each passes them on to those `like` it.
fn with_marks(mut source: Source, first: &str, wanted: &BTreeSet<String>) -> Option<Source> {
    let mut corrected = BTreeSet::new();
    loop {
        let marked: BTreeSet<String> = baseline(&source).ok()?.guessed().map(|guess| guess.path.clone()).collect();
        let Some(wrong) = marked.symmetric_difference(wanted).min_by_key(|path| *path != first) else {
            return Some(source);
        };
        if !corrected.insert(wrong.clone()) {
            return None;
        }
        let entry = Entry::of(&source, wrong)?;
        let prefix = entry.prefix();
        let list = [entry.section, &entry.name, KEY];
        let marks: Vec<String> = wanted.iter().filter_map(|path| path.strip_prefix(&prefix)).map(scalar).collect();
        source = source.with_aliases_written_out(&list);
        // Removing one name keeps the reasons of the others.
        let shortened = source.without_name(&list, &wrong[prefix.len()..]);
        source = shortened.or_else(|| source.with(&list, &format!("[{}]", marks.join(", "))))?;
    }
}

fn baseline(source: &Source) -> Result<Design, String> {
    Ok(source.read().map_err(|problems| first_error(&problems))?.designs.swap_remove(0))
}

fn first_error(problems: &Problems) -> String {
    let error = problems.iter().find(|problem| problem.severity == Severity::Error).expect("a refusal has an error");
    if error.help.is_empty() { error.message.clone() } else { format!("{}: {}", error.message, error.help) }
}
