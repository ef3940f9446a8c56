//! A plan: a scenario, and the answers and changes that a user has made to it.
//!
//! The scenario that was opened, or imported from a list of applications, is the plan's origin. An answer corrects or
//! confirms a value that the import guessed, whereas the other changes alter the design.
//!
//! [`edit`] writes one change into the text. [`importing`] reads a list, and [`record`] reads a saved plan.
//! [`conversion`] restates an old plan for a new import, and [`correction`] lets the edit of a cell replace an answer.
//! [`mod@bench`] holds a plan for `hadr serve`, whereas `hadr.html` keeps its plan in the browser.
//!
//! Invariants:
//!
//! - A change is stated by its meaning, so it can be applied again to a corrected import.
//! - In an imported plan, an answer names the cells for which it was given, and an edit records what the list had.
//! - Each step of a change gives a new [`Revision`] of the text, which is checked.
//! - A change that no longer applies stays in the plan, with the reason.

mod answer;
mod batch;
mod bench;
mod cells;
mod conflict;
mod conversion;
mod correction;
mod doubts;
mod edit;
mod field;
mod guesses;
mod importing;
mod missing_rtos;
mod needs;
mod protection;
mod rates;
mod record;
mod revision;
mod targets;
mod tiers;
mod typing;

pub use bench::Bench;
pub use importing::Choices;

use answer::Omission;
use conflict::{Conflict, SettledConflicts};
use edit::{Edit, Edited};
use field::Field;
use hadr_scenario::Design;
use revision::Revision;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// A scenario with its changes. It is the `Plan` of `player/types.js`.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Plan {
    /// The name of the file that "Save" writes.
    name: String,
    /// The scenario that was opened or imported.
    origin: String,
    changes: Vec<Change>,
    /// The text of the scenario after all changes.
    text: String,
    /// The options with which a list was imported, or `None` if the origin was not imported.
    #[serde(skip_serializing_if = "Option::is_none")]
    choices: Option<Choices>,
}

/// One change of a plan. Browsers and saved plans store changes, so their form must stay readable.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Change {
    label: String,
    edit: Edit,
    /// The old value in words.
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<String>,
    /// For a fix, this has the values for which the fix was found. For a cell or a trial, it has the value that the
    /// list had when the change was made.
    #[serde(alias = "found_for", skip_serializing_if = "Option::is_none")]
    replaced: Option<String>,
    /// Whether the edit of a cell replaces a guess. It then counts as an answer, and not as a change of the design.
    #[serde(default)]
    replaces_guess: bool,
    /// The reason why the change could not be applied in the latest replay.
    #[serde(skip_serializing_if = "Option::is_none")]
    refusal: Option<String>,
    /// The reason why the change must never be applied again, even if its edit would succeed.
    #[serde(skip_serializing_if = "Option::is_none")]
    obsolete: Option<String>,
    /// The cells that an answer names, but could not be applied to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    omissions: Vec<Omission>,
    #[serde(skip_serializing_if = "Option::is_none")]
    conflict: Option<Conflict>,
    /// The fields that only the page reads.
    #[serde(flatten)]
    wording: Map<String, Value>,
}

impl Change {
    fn new(label: &str, edit: Edit) -> Self {
        Self {
            label: label.into(),
            edit,
            from: None,
            replaced: None,
            replaces_guess: false,
            refusal: None,
            obsolete: None,
            omissions: Vec::new(),
            conflict: None,
            wording: Map::new(),
        }
    }

    /// Clears what applying the change to an earlier text has recorded.
    fn unapplied(self) -> Self {
        Self { refusal: None, omissions: Vec::new(), conflict: None, ..self }
    }
}

/// A request of the page: to add a change, to replace an earlier change, or to revert one.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Step {
    /// The new change, or `None` to revert the change at `replaces`.
    change: Option<Change>,
    /// The position of the change to replace or revert, or `None` to add a change.
    replaces: Option<usize>,
}

impl Plan {
    /// Returns the plan after a step, or the reason why the step is refused.
    pub fn after(&self, Step { change, replaces }: Step) -> Result<Self, String> {
        match replaces {
            Some(position) => self.with_replaced(position, Vec::from_iter(change)),
            None => self.with_added(change.ok_or("the step has no change")?),
        }
    }

    fn with_added(&self, mut change: Change) -> Result<Self, String> {
        // In an imported plan, an answer is tied to its cells, so that it does not reach rows that are imported later.
        if let Edit::Answer(answer) = &mut change.edit
            && self.choices.is_some()
            && let Some(design) = self.design()
        {
            answer.name_cells(&design);
        }
        let mut plan = self.clone();
        plan.apply(change.clone(), self.list_design().as_ref())?;
        Ok(self.instead_of_appending(&change, &plan)?.unwrap_or(plan))
    }

    /// Replaces the change at a position, or reverts it if there are no `replacements`. Fails if a later change then no
    /// longer applies.
    fn with_replaced(&self, position: usize, replacements: Vec<Change>) -> Result<Self, String> {
        if position >= self.changes.len() {
            return Err("the plan has no such change".into());
        }
        let new_positions = position..position + replacements.len();
        let mut wanted = self.changes.clone();
        wanted.splice(position..=position, replacements.into_iter().map(Change::unapplied));
        let plan = self.with_changes(&wanted);
        for (index, (replayed, earlier)) in plan.changes.iter().zip(&wanted).enumerate() {
            // Only a change that has newly become refused is an error.
            let (Some(refusal), None) = (&replayed.refusal, &earlier.refusal) else { continue };
            if new_positions.contains(&index) {
                return Err(refusal.clone());
            }
            return Err(format!("a later change depends on this one: first revert “{}”", replayed.label));
        }
        Ok(plan)
    }

    /// Applies the changes again, to an origin that may be newer than they are. Of typed text, only the lines in
    /// conflict are refused.
    #[must_use]
    pub fn replayed(&self) -> Self {
        let mut plan = self.with_changes(&[]);
        let list_design = self.list_design();
        for change in &self.changes {
            let Edit::Text { before, after } = &change.edit else {
                plan.add(change, list_design.as_ref());
                continue;
            };
            // Split the typing into two changes: the lines that still apply, and the lines in conflict.
            let applicable = typing::without_conflicts(&plan.text, before, after);
            for (old_text, new_text) in [(before, &applicable), (&applicable, after)] {
                if old_text != new_text {
                    let edit = Edit::Text { before: old_text.clone(), after: new_text.clone() };
                    plan.add(&Change { edit, ..change.clone() }, None);
                }
            }
        }
        plan
    }

    /// Returns what the view "before and after" needs. The text is the "before": the origin with only the answers
    /// applied. The positions are those of the changes that make the "after" differ from it.
    pub fn comparison(&self) -> (String, Vec<usize>) {
        let answer_positions = self.answer_positions();
        if answer_positions.len() == self.changes.len() {
            return (self.text.clone(), Vec::new());
        }
        let answers = Vec::from_iter(answer_positions.iter().map(|position| self.changes[*position].clone()));
        let answered = self.with_changes(&answers);
        let mut differences = Vec::new();
        for (position, change) in self.changes.iter().enumerate() {
            // An answer can be refused without the other changes. It is then a part of the "after" only.
            let is_in_before =
                answer_positions.binary_search(&position).is_ok_and(|index| answered.changes[index].refusal.is_none());
            if change.refusal.is_none() && !is_in_before && !change.edit.only_confirms() {
                differences.push(position);
            }
        }
        (answered.text, differences)
    }

    /// Returns the positions of the answers: the changes that correct the origin, and do not alter the design.
    fn answer_positions(&self) -> Vec<usize> {
        let mut positions = Vec::new();
        // These applications have been given another protection. Replacing a guess that came with the new protection is
        // a part of that change, and so is no answer.
        let mut reprotected = BTreeSet::new();
        for (at, change) in self.changes.iter().enumerate() {
            let is_answer = match &change.edit {
                Edit::Cell { application, field, .. } => {
                    if *field == Field::Protection {
                        reprotected.insert(application);
                    }
                    change.replaces_guess && !reprotected.contains(application)
                }
                Edit::Answer(_) => true,
                other => other.only_sets_title(),
            };
            if is_answer && change.refusal.is_none() {
                positions.push(at);
            }
        }
        positions
    }

    fn new(name: &str, origin: String, choices: Option<Choices>) -> Self {
        Self { name: name.into(), text: origin.clone(), origin, changes: Vec::new(), choices }
    }

    /// Returns a plan with the same origin and these changes instead.
    fn with_changes(&self, changes: &[Change]) -> Self {
        let mut plan = Self::new(&self.name, self.origin.clone(), self.choices.clone());
        let list_design = if changes.is_empty() { None } else { self.list_design() };
        for change in changes {
            plan.add(change, list_design.as_ref());
        }
        plan
    }

    /// Returns the design of the current text, or `None` if that has errors.
    fn design(&self) -> Option<Design> {
        Some(Revision::of(&self.name, &self.text).ok()?.design)
    }

    /// Returns the design of the origin, if that was imported from a list.
    fn list_design(&self) -> Option<Design> {
        self.choices.as_ref()?;
        Some(Revision::of(&self.name, &self.origin).ok()?.design)
    }

    /// Applies a change and appends it. A change that is refused is appended too, with the reason.
    fn add(&mut self, change: &Change, list_design: Option<&Design>) {
        if let Err(refusal) = self.apply(change.clone(), list_design) {
            self.changes.push(Change { refusal: Some(refusal), ..change.clone().unapplied() });
        }
    }

    /// Applies a change and appends it. If it is refused, the plan stays as it is.
    fn apply(&mut self, change: Change, list_design: Option<&Design>) -> Result<(), String> {
        if let Some(reason) = change.obsolete {
            return Err(reason);
        }
        let mut change = change.unapplied();
        let SettledConflicts { positions: settled, text: before } = self.settled_by(&change.edit)?;
        let Edited { mut text, from, omissions } = change.edit.apply(&self.name, &before)?;
        // A fix holds only for the values for which it was found. Its first application records them.
        if matches!(change.edit, Edit::Fix { .. }) {
            let new = change.edit.values_in(&self.name, &before);
            let old = change.replaced.get_or_insert_with(|| new.clone());
            if *old != new {
                return Err(format!("the value that it replaces has changed from {old} to {new}: find a fix again"));
            }
        }
        if let Some(list_design) = list_design {
            text = self.check_against_list(&mut change, text, list_design)?;
        }
        for position in settled {
            self.changes[position].conflict = None;
        }
        self.text = text;
        self.changes.push(Change { from: from.or(change.from), omissions, ..change });
        Ok(())
    }
}

/// Returns what a page can edit in a design, as the `Inputs` of `player/types.js`.
pub(super) fn inputs(design: &Design) -> Value {
    let guesses = guesses::list(design);
    let mut open = doubts::paths(design);
    open.extend(rates::paths(design));
    open.extend(guesses.iter().filter_map(|guess| guess["path"].as_str()).map(String::from));
    json!({"title": design.scenario.title, "cells": cells::all(design), "guesses": guesses, "open": open})
}
