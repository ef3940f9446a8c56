//! Writes one change into the text of a scenario. It is stated by its meaning, so it also fits a corrected import.

use super::cells::{self, Field};
use super::guesses::{self, guess_at};
use super::questions;
use super::revision::{BY_HAND, Revision, setting};
use super::typing::retyped;
use hadr_core::value::Span;
use hadr_results::estate::{DOUBTS, MANAGER};
use hadr_scenario::edit::Source;
use hadr_scenario::model::Doubt;
use hadr_scenario::{Design, KeyPath, Setting, without_place};
use serde::{Deserialize, Serialize};
use serde_json::Value;

const NO_TIME: &str = "0 s";

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub(super) enum Edit {
    Cell {
        application: String,
        field: Field,
        value: String,
    },
    Answer(Answer),
    Fix {
        variant: String,
        settings: Vec<String>,
    },
    Trial {
        variant: String,
        settings: Vec<String>,
    },
    Text {
        before: String,
        after: String,
    },
    /// It is kept as it is, for the release that made it.
    #[serde(untagged)]
    Unknown(Value),
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Answer {
    paths: Vec<String>,
    /// Empty for a doubt about how a list was read, which has no single value.
    guess: String,
    value: String,
    #[serde(default)]
    spares_heirs: bool,
    /// Whether the value is the sum of the times at its paths.
    #[serde(default)]
    is_sum: bool,
}

impl Edit {
    /// The new text, and for a cell its old value in words.
    pub fn apply(&self, name: &str, text: &str) -> Result<(String, Option<String>), String> {
        let revision = || {
            if hadr_scenario::is_json(name, text) {
                return Err(BY_HAND);
            }
            Revision::new(Source::new(name, text)).map_err(|_| "correct the errors in the scenario first")
        };
        let parse = |settings: &[String]| settings.iter().map(|one| one.parse()).collect::<Result<Vec<Setting>, _>>();
        let (changed, from) = match self {
            Self::Cell { application, field, value } => {
                let before = revision()?;
                let open = questions::open(&before.design);
                let (changed, from) = cells::set(before, application, *field, value)?;
                (questions::close(changed, &open)?, from)
            }
            Self::Answer(answer) => {
                let before = revision()?;
                let open = questions::open(&before.design);
                (questions::close(with_answer(before, answer)?, &open)?, None)
            }
            Self::Fix { variant, settings } => (with_fix(revision()?, variant, &parse(settings)?)?, None),
            Self::Trial { variant, settings } => (with_trial(revision()?, variant, &parse(settings)?)?, None),
            Self::Text { before, after } => return Ok((retyped(text, before, after)?, None)),
            Self::Unknown(_) => return Err("a later version of hadr made this change".into()),
        };
        Ok((changed.source.into_text(), from))
    }

    /// What a text states at the paths that a fix sets. None for any other edit.
    pub fn fixed_values(&self, name: &str, text: &str) -> Option<String> {
        let Self::Fix { settings, .. } = self else { return None };
        let prefix = |path: &str| format!("{}.", path.replace('"', ""));
        let fixed = Vec::from_iter(settings.iter().flat_map(|one| one.parse()).map(|one: Setting| prefix(&one.path)));
        let mut values = Vec::new();
        for Setting { path, value } in hadr_scenario::stated(name, text.as_bytes()) {
            // Either path may be a short form of the other.
            let stated = prefix(&path);
            if fixed.iter().any(|path| path.starts_with(&stated) || stated.starts_with(path)) {
                values.push(value);
            }
        }
        Some(if values.is_empty() { "none".into() } else { values.join(", ") })
    }

    /// Whether it leaves every value as it is.
    pub fn only_confirms(&self) -> bool {
        matches!(self, Self::Answer(answer) if answer.value == answer.guess)
    }
}

/// What a corrected list states itself goes before an answer.
fn with_answer(mut revision: Revision, answer: &Answer) -> Result<Revision, String> {
    if answer.is_sum && answer.value.trim().is_empty() {
        return Err(guesses::EMPTY.into());
    }
    let mut is_asked = false;
    // A delay has two parts for each team.
    let mut parts = Vec::new();
    for path in &answer.paths {
        let Some(current) = guess_at(&revision.design, path).map(|guess| guess.value.clone()) else {
            for doubt in doubts_at(&revision.design, path) {
                let source = &revision.source;
                let is_last = revision.design.scenario.doubts.len() == 1;
                let rest =
                    if is_last { source.without_name(&[], "doubts") } else { source.without_name(&["doubts"], &doubt) };
                revision = Revision::new(rest.ok_or(BY_HAND)?)?;
                is_asked = true;
            }
            continue;
        };
        let is_confirmed = answer.value == answer.guess;
        let value = match () {
            () if answer.guess.is_empty() || answer.is_sum && is_confirmed => &current,
            // The whole delay becomes that of the decision.
            () if answer.is_sum && *path != format!("people.{MANAGER}.decide") => NO_TIME,
            // A part of the delay that is no longer guessed to take time keeps an earlier answer.
            () if is_confirmed && current != answer.guess && current != NO_TIME => {
                return Err(format!("it confirms {}, but the value is now {current}", answer.value));
            }
            () => &answer.value,
        };
        if answer.is_sum && revision.design.guessed().any(|guess| guess.path == *path) {
            parts.push(setting(path, value));
        } else {
            revision = guesses::settle(revision, path, value, !answer.spares_heirs)?;
        }
        is_asked = true;
    }
    if !parts.is_empty() {
        revision = guesses::settle_all(revision, &parts)?;
    }
    if is_asked { Ok(revision) } else { Err("the list no longer leaves this open".into()) }
}

/// The doubt with this path. An answer of 0.10 has the path of a limit instead, and confirms the doubts of its services.
fn doubts_at(design: &Design, path: &str) -> Vec<String> {
    let keys = KeyPath::new(path);
    let name = keys.name.filter(|_| keys.section() == "objectives");
    let subjects = name.and_then(|name| Some(design.scenario.objectives.get(name)?.subjects())).unwrap_or_default();
    let mut doubts = Vec::new();
    for (doubt, Doubt { of, .. }) in &design.scenario.doubts {
        let concerns = |subject: &&str| of.is_empty() || of.iter().any(|service| service.0 == *subject);
        if path.strip_prefix(DOUBTS) == Some(doubt) || subjects.iter().any(concerns) {
            doubts.push(doubt.clone());
        }
    }
    doubts
}

/// A requirement that a corrected list already meets would replace a tested time.
fn with_fix(revision: Revision, variant: &str, settings: &[Setting]) -> Result<Revision, String> {
    let before = revision.design.clone();
    let changed = revision.with_settings(variant, settings);
    let changed = changed.map_err(|error| lost_application(&before, settings).map_or(error, cells::absent))?;
    for guess in changed.design.guessed().filter(|guess| guess_at(&before, &guess.path).is_none()) {
        if let Some((name, known)) = cells::measured_at(&before, &guess.path)
            && guess.value.parse().is_ok_and(|required: Span| known.0 <= required.0)
        {
            return Err(format!("the list now has {known} for {name}, which meets this requirement"));
        }
    }
    Ok(changed)
}

/// One that the settings change, but neither find nor add.
fn lost_application<'s>(design: &Design, settings: &'s [Setting]) -> Option<&'s str> {
    let is_added = |name: &str| settings.iter().any(|one| one.path.strip_prefix("services.") == Some(name));
    let is_known = |name: &str| design.scenario.services.keys().any(|known| without_place(known) == name);
    let paths = settings.iter().map(|one| KeyPath::within(&one.path, &design.scenario));
    let mut names = paths.filter(|keys| keys.section() == "services").filter_map(|keys| keys.name);
    names.find(|name| !is_known(name) && !is_added(name))
}

/// A guess stays a guess, and a known time that is shortened becomes a requirement.
fn with_trial(revision: Revision, variant: &str, settings: &[Setting]) -> Result<Revision, String> {
    let before = revision.design.clone();
    let mut changed = revision.with_settings(variant, settings)?;
    for Setting { path, .. } in settings {
        if let [Some((_, known)), Some((_, tried))] =
            [&before, &changed.design].map(|one| cells::measured_at(one, path))
            && tried.0 < known.0
            && guess_at(&changed.design, path).is_none()
        {
            changed = changed.with_mark(path, &format!("{{was: {known}}}"))?;
        }
    }
    Ok(changed)
}
