//! Detects conflicts between a plan's changes and a corrected import of its list of applications.
//!
//! Each edit records the value that the list had at the time. If a later list has a third value, which is neither the
//! recorded nor the edited one, the edit still applies. But it gets a [`Conflict`], and a cell also gets an open doubt.

use super::edit::{Edit, NO_VALUE, lost_entry};
use super::revision::Revision;
use super::{Change, Plan, cells, doubts};
use hadr_results::estate::DOUBTS;
use hadr_results::figure::amount::readable;
use hadr_scenario::Design;
use serde::{Deserialize, Serialize};

/// The most characters in the text of a doubt. The text is a name in the scenario, whose length the language limits.
const LONGEST_DOUBT: usize = 220;

/// A disagreement between a change and a later version of the list.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Conflict {
    /// What the list has now.
    listed: String,
    /// What the list had when a cell was edited. A trial has no such value, and neither has a plan of release 0.12.
    #[serde(skip_serializing_if = "Option::is_none")]
    was: Option<String>,
    /// The path of the doubt that keeps the row of an edited cell from passing. A trial has no such doubt.
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<String>,
}

/// The earlier conflicts that a new edit of the same cell resolves.
pub(super) struct SettledConflicts {
    /// The positions of their changes in the plan.
    pub positions: Vec<usize>,
    /// The text of the plan without their doubts.
    pub text: String,
}

impl Plan {
    /// Compares the list's value at the place of a change with the value that the change has recorded. A new change
    /// records the value instead.
    ///
    /// `text` is the scenario after the change, and `origin` is the design of the list. Returns `text`, with a doubt
    /// added if a cell is in conflict.
    pub(super) fn check_against_list(
        &self,
        change: &mut Change,
        text: String,
        origin: &Design,
    ) -> Result<String, String> {
        match &change.edit {
            Edit::Cell { application, field, .. } => {
                let listed = cells::stated(origin, application, *field);
                let replaced = change.replaced.get_or_insert_with(|| listed.clone().unwrap_or_default());
                // A list that no longer states the value contradicts nothing.
                let Some(listed) = listed.filter(|listed| listed != replaced) else { return Ok(text) };
                let revision = Revision::of(&self.name, &text)?;
                let edited = cells::value(&revision.design, application, *field).unwrap_or_default();
                if edited == listed {
                    return Ok(text);
                }
                let [in_plan, in_list] =
                    [&edited, &listed].map(|value| if value.is_empty() { NO_VALUE } else { value });
                let doubt = format!("{} is {in_plan} in the plan, but the list now has {in_list}", change.label);
                let doubt = String::from_iter(doubt.chars().take(LONGEST_DOUBT));
                change.conflict = Some(Conflict {
                    listed: readable(in_list),
                    was: Some(readable(replaced)),
                    path: Some(format!("{DOUBTS}{doubt}")),
                });
                Ok(doubts::add(&revision, &doubt, application, *field)?.source.into_text())
            }
            Edit::Trial { settings, .. } => {
                let listed = change.edit.values_in(&self.name, &self.origin);
                let recorded = change.replaced.get_or_insert_with(|| listed.clone());
                if *recorded == listed {
                    return Ok(text);
                }
                if let Some(reason) = lost_entry(origin, settings) {
                    return Err(reason);
                }
                if change.edit.values_in(&self.name, &text) != listed {
                    change.conflict = Some(Conflict { listed: readable(&listed), was: None, path: None });
                }
                Ok(text)
            }
            _ => Ok(text),
        }
    }

    /// Resolves the conflicts of earlier edits of the same cell, since a new edit answers their questions.
    pub(super) fn settled_by(&self, edit: &Edit) -> Result<SettledConflicts, String> {
        let mut positions = Vec::new();
        let mut text = self.text.clone();
        for (position, earlier) in self.changes.iter().enumerate() {
            let Some(Conflict { path: Some(path), .. }) = &earlier.conflict else { continue };
            if earlier.edit.cell() == edit.cell() {
                if let Some(confirmed) = doubts::confirm(&Revision::of(&self.name, &text)?, path, None) {
                    text = confirmed?.source.into_text();
                }
                positions.push(position);
            }
        }
        Ok(SettledConflicts { positions, text })
    }
}
