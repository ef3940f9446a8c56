//! Builds the tables of the questions about an imported list of applications.
//!
//! A question is about a guessed value, a cell that may have been misread, or a part of the list that was not read. A
//! less important question is "folded": the short table only counts it.

use crate::format::table::{Cell, Ink, Table};
use hadr_core::phrase::some_of;
use hadr_results::estate::{DOUBTS, Question, QuestionKind};

const HEADING: &str = "QUESTIONS";
const NAMED_KEYS: usize = 3;

/// Returns the table of the questions that are not folded, with a line that counts the folded ones. `hint` tells the
/// reader where to find those. Returns `None` if there are no questions.
pub(crate) fn asked(questions: &[Question], hint: &str) -> Option<Table> {
    let mut table = Table::text(&[HEADING, "guess"]);
    for question in questions.iter().filter(|question| !question.is_folded) {
        table.row(vec![format!("  {}", question.text).into(), Cell::from(&question.answer)]);
        if question.kind == QuestionKind::Cell
            && let Some(option) = &question.option
        {
            table.row(vec![Cell::new(format!("    {option}"), Ink::Faint), Cell::default()]);
        }
    }
    if let Some(count) = folded(questions) {
        table.note(&format!("… {count}: {hint}"));
    }
    (!questions.is_empty()).then_some(table)
}

/// Counts the folded questions: `9 more, of which 2 may affect a verdict`.
pub(crate) fn folded(questions: &[Question]) -> Option<String> {
    let folded = || questions.iter().filter(|question| question.is_folded);
    match (folded().count(), folded().filter(|question| question.can_change_verdict).count()) {
        (0, _) => None,
        (all, 0) if all == questions.len() => Some(format!("{all}, on which no verdict is known to rest")),
        (all, 0) => Some(format!("{all} more")),
        (all, open) => Some(format!("{all} more, of which {open} may affect a verdict")),
    }
}

/// Returns the table of all questions, each with the keys that answer it, or `None` without questions.
pub(crate) fn with_keys(questions: &[Question]) -> Option<Table> {
    let mut table = Table::text(&[HEADING, "guess"]);
    for Question { kind, text, answer, keys, option, is_sum, .. } in questions {
        table.row(vec![format!("  {text}").into(), answer.into()]);
        let or_option = option.as_ref().map_or_default(|option| format!(", or {option}"));
        let keys = match kind {
            QuestionKind::Unread | QuestionKind::Reading => format!("unread{or_option}"),
            QuestionKind::Cell if keys[0].starts_with(DOUBTS) => format!("doubts{or_option}"),
            _ if *is_sum => format!("in parts: {}", some_of(keys, 2 * NAMED_KEYS)),
            _ => some_of(keys, NAMED_KEYS),
        };
        table.row(vec![Cell::new(format!("    {keys}"), Ink::Faint), Cell::default()]);
    }
    table.note("To answer a question, set its key, and remove that from `guessed`. Remove a doubt, or a name under `unread`, once it is checked.");
    (!questions.is_empty()).then_some(table)
}
