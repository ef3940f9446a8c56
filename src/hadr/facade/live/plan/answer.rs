//! Confirms or corrects guesses and doubts. An answer names its cells, and each of them applies or is refused alone.

use super::doubts;
use super::guesses::{self, Entry, guess_at};
use super::revision::{Revision, setting};
use hadr_core::phrase::quote;
use hadr_scenario::{Design, KeyPath, Setting};
use hadr_view::format::terms;
use serde::{Deserialize, Serialize};

/// In an import of 0.10 or 0.11, this person declares the disaster.
pub(super) const MANAGER: &str = "manager";
/// No column states it, so it is no cell of a row. The fixes for a whole plan raise it for all rows at once.
const THROUGHPUT: &str = "assume.data.throughput";
const NO_TIME: &str = "0 s";

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Answer {
    pub paths: Vec<String>,
    /// Empty for a doubt about how a list was read, which has no single value.
    pub guess: String,
    pub value: String,
    #[serde(default)]
    pub spares_heirs: bool,
    /// Of 0.11: whether the value is the sum of the times at its paths.
    #[serde(default)]
    pub is_sum: bool,
}

/// A cell that an answer has not reached.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Omission {
    cell: String,
    reason: String,
}

impl Answer {
    /// Replaces each shared path with the cells that take its value now, so that the answer reaches no later row.
    pub fn name_cells(&mut self, design: &Design) {
        let mut cells = Vec::new();
        for path in &self.paths {
            match takers(design, path) {
                takers if takers.is_empty() || path == THROUGHPUT => cells.push(path.clone()),
                takers => cells.extend(takers),
            }
        }
        self.paths = cells;
    }

    /// Fails if it reaches no cell.
    pub fn apply(&self, mut revision: Revision) -> Result<(Revision, Vec<Omission>), String> {
        if !self.guess.is_empty() && self.value.trim().is_empty() {
            return Err(guesses::EMPTY.into());
        }
        let mut omissions = Vec::new();
        let mut settings = Vec::new();
        for path in &self.paths {
            if guess_at(&revision.design, path).is_none()
                && let Some(confirmed) = doubts::confirm(&revision, path)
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
            Err(_) => {
                for one in &settings {
                    match guesses::settle(revision.clone(), &one.path, &one.value, !self.spares_heirs) {
                        Ok(settled) => revision = settled,
                        Err(reason) => omissions.push(Omission::new(&one.path, reason)),
                    }
                }
            }
        }
        match omissions.first() {
            Some(first) if omissions.len() == self.paths.len() => Err(first.reason.clone()),
            _ => Ok((revision, omissions)),
        }
    }

    /// What a corrected list states itself goes before an answer.
    fn value_at(&self, Revision { source, design }: &Revision, path: &str) -> Result<String, String> {
        let Some(guess) = guess_at(design, path) else {
            return Err(match KeyPath::within(path, &design.scenario).name {
                Some(name) if Entry::of(source, path).is_none() => format!("the list no longer has {}", quote(name)),
                _ => "the list no longer leaves this open".into(),
            });
        };
        let current = &guess.value;
        let is_confirmed = self.value == self.guess;
        if self.guess.is_empty() || self.is_sum && is_confirmed {
            return Ok(current.clone());
        }
        // The whole delay becomes that of the decision.
        if self.is_sum && path != format!("people.{MANAGER}.decide") {
            return Ok(NO_TIME.into());
        }
        // A part of the delay that is no longer guessed to take time keeps an earlier answer.
        if is_confirmed && *current != self.guess && current != NO_TIME {
            return Err(format!("it confirms {}, but the value is now {current}", self.value));
        }
        Ok(self.value.clone())
    }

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

/// The cells that take a guessed default. Empty for any other path.
fn takers(design: &Design, path: &str) -> Vec<String> {
    let uses = design.uses_of_guesses().into_iter().filter(|(default, one)| *default == path && one.path != path);
    let mut paths = Vec::from_iter(uses.map(|(_, one)| one.path));
    paths.dedup();
    paths
}

/// A default whose takers all get one value is set in their place, which leaves no guess that nothing takes.
fn with_shared_paths(design: &Design, settings: &[Setting]) -> Vec<Setting> {
    let mut all = settings.to_vec();
    let Some(Setting { value, .. }) = settings.first() else { return all };
    for guess in design.guessed().filter(|guess| !design.takers(&guess.path).is_empty()) {
        let cells = takers(design, &guess.path);
        if cells.iter().all(|cell| all.contains(&setting(cell, value))) {
            all.retain(|one| !cells.contains(&one.path));
            all.push(setting(&guess.path, value));
        }
    }
    all
}
