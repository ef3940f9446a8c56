//! What to review after an import. Each message is given once, with all that it concerns.

use hadr_core::phrase::{cut, some_of};
use hadr_scenario::syntax::draft::{Draft, printable};
use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

#[derive(Default)]
pub(super) struct Warnings {
    /// Each message with its subjects, in the order of their first use.
    messages: Vec<(Cow<'static, str>, BTreeSet<String>)>,
    positions: HashMap<Cow<'static, str>, usize>,
    /// The messages that a page has as questions.
    questions: BTreeSet<Cow<'static, str>>,
    pub unread_sheets: Vec<UnreadSheet>,
}

/// A sheet of a workbook, or a table of a page.
pub(super) struct UnreadSheet {
    pub title: String,
    /// A sample.
    pub cells: Vec<String>,
}

impl Warnings {
    /// The message must not hold any text of the input. The subject may be empty.
    pub fn add(&mut self, message: impl Into<Cow<'static, str>>, subject: &str) {
        let position = *self.positions.entry(message.into()).or_insert_with_key(|message| {
            self.messages.push((message.clone(), BTreeSet::new()));
            self.messages.len() - 1
        });
        if !subject.is_empty() {
            self.messages[position].1.insert(label(subject));
        }
    }

    /// Like `add`, for a guess or a doubtful value.
    pub fn ask(&mut self, message: impl Into<Cow<'static, str>>, subject: &str) {
        let message = message.into();
        self.questions.insert(message.clone());
        self.add(message, subject);
    }

    /// One line for each message, with its first subjects.
    pub fn lines(&self) -> Vec<String> {
        self.messages.iter().map(line).collect()
    }

    pub fn lines_without_questions(&self) -> Vec<String> {
        self.messages.iter().filter(|(message, _)| !self.questions.contains(message)).map(line).collect()
    }

    /// Writes each message as a comment, with all its subjects.
    pub fn write(&self, draft: &mut Draft, subjects_per_line: usize) {
        for (message, subjects) in &self.messages {
            draft.comment("");
            draft.comment(&format!("Warning: {message}{}", if subjects.is_empty() { "" } else { ":" }));
            let subjects: Vec<&str> = subjects.iter().map(String::as_str).collect();
            for line in subjects.chunks(subjects_per_line) {
                draft.comment(&format!("  {}", line.join(", ")));
            }
        }
    }
}

fn line((message, subjects): &(Cow<str>, BTreeSet<String>)) -> String {
    format!("{message}{}", list("", subjects))
}

/// A resource's name, safe for a terminal or a comment.
pub(super) fn label(text: &str) -> String {
    cut(&printable(text), 160)
}

/// `heading: a, b, c`; nothing if there are no names.
pub(super) fn list(heading: &str, names: &BTreeSet<String>) -> String {
    const SHOWN: usize = 10;
    if names.is_empty() { String::new() } else { format!("{heading}: {}", some_of(names, SHOWN)) }
}
