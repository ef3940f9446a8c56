//! Recognizes the edits of a cell that are no new change of the design.
//!
//! An edit may only spell the value differently, as `2 hours` does for `2 h`. It is then dropped. An edit may also
//! correct the user's own answer to a guessed time. It then takes the place of that answer, since a typing error that
//! counted as the known time would make its correction a requirement, and a gain in "before and after".

use super::edit::Edit;
use super::field::Field;
use super::guesses::is_same_path;
use super::{Change, Plan, cells};
use hadr_core::value::Span;
use hadr_scenario::Design;

impl Plan {
    /// Returns the plan that a change leads to if it is such an edit, and otherwise `None`. `appended` is this plan with
    /// the change at its end.
    pub(super) fn instead_of_appending(&self, change: &Change, appended: &Self) -> Result<Option<Self>, String> {
        let Some((application, field)) = change.edit.cell() else { return Ok(None) };
        let (Some(before), Some(after)) = (self.design(), appended.design()) else { return Ok(None) };
        // An untested target has an empty cell, so its removal shows in no cell.
        let untested = |design: &Design| design.scenario.objectives.values().filter_map(|one| one.untested()).count();
        if cells::all(&before) == cells::all(&after)
            && before.scenario.doubts == after.scenario.doubts
            && untested(&before) == untested(&after)
        {
            return Ok(Some(self.clone()));
        }
        let Some(path) = cells::time_path(&before, application, field) else { return Ok(None) };
        let Some(position) = self.answer_to(application, field, &path, &before) else { return Ok(None) };

        // The other cells of the answer keep it. It follows the edit, so that it can settle their shared default.
        let mut replacements = vec![Change { replaces_guess: true, ..change.clone() }];
        let mut earlier = self.changes[position].clone();
        if let Edit::Answer(answer) = &mut earlier.edit {
            answer.paths.retain(|other| !is_same_path(other, &path));
            if !answer.paths.is_empty() {
                replacements.push(earlier);
            }
        }
        let corrected = self.with_replaced(position, replacements)?;
        // The answer may have reached other entries through `like`, or a later change may set the cell again.
        let has_same_values = corrected.design().is_some_and(|design| cells::values(&design) == cells::values(&after));
        Ok(has_same_values.then_some(corrected))
    }

    /// Returns the position of the answer that has replaced a guess with the present time of a cell, if there is one.
    /// `path` is that of the time in `design`, the design of this plan.
    fn answer_to(&self, application: &str, field: Field, path: &str, design: &Design) -> Option<usize> {
        let present = cells::stated(design, application, field)?;
        for (position, change) in self.changes.iter().enumerate().rev() {
            let value = match &change.edit {
                _ if change.refusal.is_some() => continue,
                Edit::Cell { value, .. } if change.edit.cell() == Some((application, field)) => value,
                Edit::Answer(answer) if answer.paths.iter().any(|other| is_same_path(other, path)) => &answer.value,
                _ => continue,
            };
            let is_answer = value.parse().is_ok_and(|span: Span| span.to_string() == present)
                && cells::is_guessed(&self.with_changes(&self.changes[..position]).design()?, application, field);
            return is_answer.then_some(position);
        }
        None
    }
}
