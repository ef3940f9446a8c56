//! Lists the guessed values of a scenario, and replaces one with a confirmed value.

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
        let heir = (location.path != guess.path).then(|| terms::parameter(&guess.path));
        by_location.entry((location.line, location.path)).or_insert((&guess.value, Vec::new())).1.extend(heir);
    }
    let mut guesses = Vec::new();
    for ((line, path), (value, heirs)) in by_location {
        guesses.push(
            json!({"label": terms::parameter(&path), "path": path, "line": line, "value": value, "heirs": heirs}),
        );
    }
    guesses
}

/// `path` is one of `list`. All other guesses stay marked.
pub(crate) fn settle(name: &str, text: &str, path: &str, value: &str) -> Result<String, String> {
    if hadr_scenario::is_json(name, text) {
        return Err(BY_HAND.into());
    } else if value.trim().is_empty() {
        return Err("enter the real value".into());
    }
    let mut source = Source::new(name, text);
    let before = baseline(&source)?;
    let (settled, others): (Vec<_>, Vec<_>) =
        before.guessed().partition(|guess| before.locate(&guess.path).path == path);
    if settled.first().ok_or(BY_HAND)?.value != value {
        let setting = Setting { path: path.into(), value: value.into() };
        // Written into the text, `1,000` would be two entries, so the value is first read on its own.
        let changed = hadr::Model::parse_with(name, text.as_bytes(), std::slice::from_ref(&setting));
        let changed = changed.map_err(|error| match error {
            hadr::Error::Scenario(problems) => first_error(&problems),
            other => other.to_string(),
        })?;
        let wanted = scenario_digest(&changed.design().scenario);
        let is_right =
            |edited: &Source| baseline(edited).is_ok_and(|design| scenario_digest(&design.scenario) == wanted);
        let quoted = Setting { value: scalar(value), ..setting.clone() };
        source =
            [setting, quoted].iter().filter_map(|one| source.with_setting("", one)).find(is_right).ok_or(BY_HAND)?;
    }
    for guess in settled {
        source = source.without_name(&[KEY], &guess.path).unwrap_or(source);
    }
    let wanted = others.iter().map(|guess| guess.path.clone()).collect();
    Ok(with_marks(source, path, &wanted).ok_or(BY_HAND)?.into_text())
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
        let (section, rest) = wrong.split_once('.')?;
        let entries = source.names(&[section]).into_iter();
        let entry = entries.filter(|entry| rest.starts_with(&format!("{entry}."))).max_by_key(String::len)?;
        let prefix = format!("{section}.{entry}.");
        let list = [section, &entry, KEY];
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
