//! Applies a user's answer to a question about an imported list of applications.
//!
//! A question is about a guess, which is a value that the list did not state, or about a doubt, which is a cell that
//! the import may have misread. An answer names the cells for which it was given. If a corrected list no longer leaves
//! one of them open, the answer still applies to the other cells.

use super::guesses::{self, SectionEntry, guess_at};
use super::revision::{Revision, setting};
use super::{doubts, rates};
use hadr_core::phrase::quote;
use hadr_results::estate::DOUBTS;
use hadr_scenario::{Design, KeyPath, Setting};
use hadr_view::format::terms;
use serde::{Deserialize, Serialize};

/// In an import of 0.10 or 0.11, this person declares the disaster.
pub(super) const MANAGER: &str = "manager";
/// The path of the default restore throughput. An answer keeps this path, and is not tied to cells: no column states
/// the throughput, and the fixes for a whole plan raise it for all rows at once.
const THROUGHPUT: &str = "assume.data.throughput";
const NO_TIME: &str = "0 s";

/// The user's answer to a question: the real value of a guess, or the confirmation of a doubt.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct GuessAnswer {
    /// The paths of the cells or doubts that are answered.
    pub paths: Vec<String>,
    /// The applications for which a doubt is confirmed. Without them, as in a plan of release 0.12, it is confirmed for
    /// all that have it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rows: Option<Vec<String>>,
    /// The value that was guessed. It is empty for a doubt about how a list was read, which has no single value.
    pub guess: String,
    pub value: String,
    /// Whether the entries that inherit the value through `like` keep the old guess.
    #[serde(default)]
    pub spares_heirs: bool,
    /// Whether the value is the sum of the times at the paths. Only plans of release 0.11 have such an answer, for the
    /// delay before the work.
    #[serde(default)]
    pub is_sum: bool,
}

/// A cell that an answer has not reached.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Omission {
    cell: String,
    reason: String,
}

impl GuessAnswer {
    /// Replaces the path of each shared default with the paths of the cells that take it in `design`, and names the
    /// rows of a doubt. The answer then does not reach a row that is added later.
    pub fn name_cells(&mut self, design: &Design) {
        if self.rows.is_none() {
            self.rows = doubts::rows(design, &self.paths);
        }
        let mut cells = Vec::new();
        for path in &self.paths {
            let takers = takers(design, path);
            if takers.is_empty() || path == THROUGHPUT {
                cells.push(path.clone());
            } else {
                cells.extend(takers);
            }
        }
        self.paths = cells;
    }

    /// Writes the answer into a revision, and returns the cells that it did not reach. Fails if it reaches no cell.
    pub fn apply(&self, mut revision: Revision) -> Result<(Revision, Vec<Omission>), String> {
        if !self.guess.is_empty() && self.value.trim().is_empty() {
            return Err(guesses::EMPTY.into());
        }
        let mut omissions = Vec::new();
        let mut settings = Vec::new();
        for path in &self.paths {
            if let Some(answered) = rates::answer(&revision, path, &self.guess, self.value.trim()) {
                revision = answered?;
                continue;
            }
            // A path without a guess may have a doubt, which is confirmed without writing a value.
            if guess_at(&revision.design, path).is_none()
                && let Some(confirmed) = doubts::confirm(&revision, path, self.rows.as_deref())
            {
                revision = confirmed?;
                continue;
            }
            match self.value_at(&revision, path) {
                Ok(value) => settings.push(setting(path, &value)),
                Err(reason) => omissions.push(Omission::new(path, reason)),
            }
        }
        match self.settle(revision.clone(), &settings) {
            Ok(settled) => revision = settled,
            Err(reason) if self.is_sum || self.paths.len() == 1 => return Err(reason),
            // The settings failed together, so keep each one that succeeds alone.
            Err(_) => {
                for setting in &settings {
                    match guesses::settle(revision.clone(), &setting.path, &setting.value, !self.spares_heirs) {
                        Ok(settled) => revision = settled,
                        Err(reason) => omissions.push(Omission::new(&setting.path, reason)),
                    }
                }
            }
        }
        match omissions.first() {
            Some(first) if omissions.len() == self.paths.len() => Err(first.reason.clone()),
            _ => Ok((revision, omissions)),
        }
    }

    /// Returns the value to write at a path, or the reason why the answer no longer applies there. A value that a
    /// corrected list states itself takes precedence over an answer.
    fn value_at(&self, Revision { source, design }: &Revision, path: &str) -> Result<String, String> {
        let Some(guess) = guess_at(design, path) else {
            let origin = if design.scenario.is_list() { "list" } else { "scenario" };
            return Err(match KeyPath::within(path, &design.scenario).name {
                Some(name) if !path.starts_with(DOUBTS) && SectionEntry::of(source, path).is_none() => {
                    format!("the {origin} no longer has {}", quote(name))
                }
                _ => format!("the {origin} no longer leaves this open"),
            });
        };
        let current = &guess.value;
        let is_confirmed = self.value == self.guess;
        let is_about_doubt = self.guess.is_empty();
        if is_about_doubt || (self.is_sum && is_confirmed) {
            return Ok(current.clone());
        }
        // A corrected sum is written to the manager's decision time, and its other parts become zero.
        if self.is_sum && path != format!("people.{MANAGER}.decide") {
            return Ok(NO_TIME.into());
        }
        // A confirmation lapses when the guess changes. The exception is a part of the delay whose guess has become
        // zero, which keeps the confirmed time.
        let has_guess_changed = *current != self.guess && current != NO_TIME;
        if is_confirmed && has_guess_changed {
            return Err(format!("it confirms {}, but the value is now {current}", self.value));
        }
        Ok(self.value.clone())
    }

    /// Writes all settings together, and removes their marks as guesses.
    fn settle(&self, mut revision: Revision, settings: &[Setting]) -> Result<Revision, String> {
        let settings = with_shared_paths(&revision.design, settings);
        if settings.len() > 1 && !self.spares_heirs {
            return guesses::settle_all(revision, &settings);
        }
        for Setting { path, value } in &settings {
            revision = guesses::settle(revision, path, value, !self.spares_heirs)?;
        }
        Ok(revision)
    }
}

impl Omission {
    fn new(path: &str, reason: String) -> Self {
        Self { cell: terms::parameter(path), reason }
    }
}

/// Returns the paths of the cells that take a guessed default. It is empty for any other path.
fn takers(design: &Design, path: &str) -> Vec<String> {
    let mut paths = Vec::new();
    for (default_path, taker) in design.uses_of_guesses() {
        if default_path == path && taker.path != path {
            paths.push(taker.path);
        }
    }
    paths.dedup();
    paths
}

/// If the settings give one value to all cells that take a default, replaces them with one setting of that default.
/// Otherwise, the default would stay marked as a guess, although no cell takes it any longer.
fn with_shared_paths(design: &Design, settings: &[Setting]) -> Vec<Setting> {
    let mut merged = settings.to_vec();
    let Some(Setting { value, .. }) = settings.first() else { return merged };
    for guess in design.guessed().filter(|guess| !design.takers(&guess.path).is_empty()) {
        let cells = takers(design, &guess.path);
        if cells.iter().all(|cell| merged.contains(&setting(cell, value))) {
            merged.retain(|setting| !cells.contains(&setting.path));
            merged.push(setting(&guess.path, value));
        }
    }
    merged
}
