//! Writes one change of a plan into the text of a scenario.
//!
//! An [`Edit`] states what the change means, such as "the RTO of this application is 4 h", and not which lines it
//! touches. It can therefore be applied again to a corrected import of the list of applications. A requirement is a
//! time that is shorter than the known one, and so is marked as a guess until a test confirms it.

use super::answer::{GuessAnswer, Omission};
use super::cells::{self, MeasuredTime};
use super::field::Field;
use super::guesses::guess_at;
use super::revision::Revision;
use super::typing::retyped;
use hadr_core::phrase::quote;
use hadr_core::value::Span;
use hadr_scenario::{Design, KeyPath, Setting, without_place};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The text that stands for a missing value in a message.
pub(super) const NO_VALUE: &str = "none";

/// What a change does to the scenario.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub(super) enum Edit {
    /// Sets a cell in the table of applications.
    Cell {
        application: String,
        field: Field,
        value: String,
    },
    Answer(GuessAnswer),
    /// Applies the settings of a fix that a search has found.
    Fix {
        variant: String,
        settings: Vec<String>,
    },
    /// Keeps the settings that the user has tried.
    Trial {
        variant: String,
        settings: Vec<String>,
    },
    /// Changes the text as the user has typed it.
    Text {
        before: String,
        after: String,
    },
    /// An edit of a later release, which is kept as it is.
    #[serde(untagged)]
    Unknown(Value),
}

/// The result of an [`Edit`].
pub(super) struct Edited {
    pub text: String,
    /// The old value of an edited cell, in words.
    pub from: Option<String>,
    /// The cells to which an answer could not be applied.
    pub omissions: Vec<Omission>,
}

impl Edit {
    /// Applies the edit to the text of the file `name`.
    pub fn apply(&self, name: &str, text: &str) -> Result<Edited, String> {
        let revision = || Revision::of(name, text);
        let parse =
            |settings: &[String]| settings.iter().map(|setting| setting.parse()).collect::<Result<Vec<Setting>, _>>();
        let mut from = None;
        let mut omissions = Vec::new();
        let changed = match self {
            Self::Cell { application, field, value } => {
                let before = revision()?;
                from = cells::text(&before.design, application, *field);
                cells::set(before, application, *field, value)?
            }
            Self::Answer(answer) => {
                let answered;
                (answered, omissions) = answer.apply(revision()?)?;
                answered
            }
            Self::Fix { variant, settings } => {
                let before = revision()?;
                // If the fix fails, a missing application or team is the more helpful error.
                let missing_entry = lost_entry(&before.design, settings);
                with_fix(before, variant, &parse(settings)?).map_err(|reason| missing_entry.unwrap_or(reason))?
            }
            Self::Trial { variant, settings } => with_trial(revision()?, variant, &parse(settings)?)?,
            Self::Text { before, after } => return Ok(Edited { text: retyped(text, before, after)?, from, omissions }),
            Self::Unknown(_) => return Err("a later version of hadr made this change".into()),
        };
        Ok(Edited { text: changed.source.into_text(), from, omissions })
    }

    /// Returns the application and the field of an edited cell, or `None` for any other kind of edit.
    pub fn cell(&self) -> Option<(&str, Field)> {
        let Self::Cell { application, field, .. } = self else { return None };
        Some((application, *field))
    }

    /// Returns the values that the scenario `text` states at the paths which this fix or trial sets, joined by commas.
    pub fn values_in(&self, name: &str, text: &str) -> String {
        let settings = self.settings();
        let prefix = |path: &str| format!("{}.", path.replace('"', ""));
        let set_paths = Vec::from_iter(settings.iter().map(|setting| prefix(&setting.path)));
        let mut values = Vec::new();
        for Setting { path, value } in hadr_scenario::stated_inputs(name, text.as_bytes()) {
            // Either path may be a short form of the other, as `promotion` is of `promotion.duration`.
            let stated = prefix(&path);
            if set_paths.iter().any(|path| path.starts_with(&stated) || stated.starts_with(path)) {
                values.push(value);
            }
        }
        if values.is_empty() { NO_VALUE.into() } else { values.join(", ") }
    }

    /// Whether the edit is an answer that confirms a guess, and so changes no value.
    pub fn only_confirms(&self) -> bool {
        matches!(self, Self::Answer(answer) if answer.value == answer.guess)
    }

    pub fn only_sets_title(&self) -> bool {
        matches!(&self.settings()[..], [only] if only.path == "title")
    }

    /// Returns the settings of a fix or a trial. Other edits have none.
    pub fn settings(&self) -> Vec<Setting> {
        let (Self::Fix { settings, .. } | Self::Trial { settings, .. }) = self else { return Vec::new() };
        settings.iter().flat_map(|setting| setting.parse()).collect()
    }
}

/// Applies a fix. It is refused if a corrected list already meets one of the fix's requirements, since the requirement
/// would then replace a tested time that is at least as short.
fn with_fix(revision: Revision, variant: &str, settings: &[Setting]) -> Result<Revision, String> {
    let before = revision.design.clone();
    let changed = revision.with_settings(variant, settings)?;
    for guess in changed.design.guessed().filter(|guess| guess_at(&before, &guess.path).is_none()) {
        if let Some(MeasuredTime { application: name, span: known }) = cells::measured_at(&before, &guess.path)
            && guess.value.parse().is_ok_and(|required: Span| known.0 <= required.0)
        {
            return Err(format!("the list now has {known} for {name}, which meets this requirement"));
        }
    }
    Ok(changed)
}

/// Returns an error message if the settings change an application or a team that the design does not have, and that the
/// settings do not add either.
pub(super) fn lost_entry(design: &Design, settings: &[String]) -> Option<String> {
    let scenario = &design.scenario;
    let settings: Vec<Setting> = settings.iter().flat_map(|setting| setting.parse()).collect();
    for Setting { path, .. } in &settings {
        let keys = KeyPath::within(path, scenario);
        let Some(name) = keys.name else { continue };
        if settings.iter().any(|setting| setting.path == format!("{}.{name}", keys.section())) {
            continue;
        }
        match keys.section() {
            "services" if scenario.services.keys().all(|known| without_place(known) != name) => {
                if scenario.is_list() {
                    return Some(cells::absent(name));
                }
                return Some(format!("the scenario has no service {}", quote(name)));
            }
            "people" if !scenario.people.contains_key(name) => {
                let origin = if scenario.is_list() { "list" } else { "scenario" };
                return Some(format!("the {origin} has no team {}", quote(name)));
            }
            _ => {}
        }
    }
    None
}

/// Applies tried settings. A guess stays a guess, and a known time that is shortened becomes a requirement.
fn with_trial(revision: Revision, variant: &str, settings: &[Setting]) -> Result<Revision, String> {
    let before = revision.design.clone();
    let mut changed = revision.with_settings(variant, settings)?;
    for Setting { path, .. } in settings {
        if let Some(MeasuredTime { span: known, .. }) = cells::measured_at(&before, path)
            && let Some(MeasuredTime { span: tried, .. }) = cells::measured_at(&changed.design, path)
            && tried.0 < known.0
            && guess_at(&changed.design, path).is_none()
        {
            changed = changed.with_mark(path, &format!("{{was: {known}}}"))?;
        }
    }
    Ok(changed)
}
