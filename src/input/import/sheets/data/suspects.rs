//! What may not be read as it is meant. Each is a question, which one `--value` answers.

use crate::import::sheets::texts::roles::Role;
use hadr_core::spelling::displayed;

/// A cell that may not mean what is read from it.
#[derive(Clone, PartialEq)]
pub(in crate::import::sheets) struct Suspect {
    /// What it may change.
    pub role: Role,
    /// A clause that names the cell by its text, so that the rows with that text share it.
    pub doubt: String,
    /// The role and the text by which `--value` names it. Any meaning of that text settles it.
    pub value: (Role, String),
    /// How it is read until then, unless that follows from its text.
    pub reading: Option<String>,
    /// Whether no other reading is better, so that no miss rests on it.
    pub is_favorable: bool,
    /// Whether most rows rest on it, so that it sets none apart.
    pub is_shared: bool,
    /// The meaning that it is read with, if its own words do not give that.
    pub meaning: Option<String>,
    /// Whether the step that confirms the reading also settles it.
    pub is_proposed: bool,
    /// The name of its row, if its text is one such as `TBD`, whose answer holds for no other row.
    pub row: Option<String>,
    /// The text and the header of the cell as a sentence names them, if the question is on the end of a range.
    pub range_cell: Option<String>,
}

impl Suspect {
    /// Returns a question on the cells that `--value` calls `text`.
    pub fn new(role: Role, text: &str, doubt: String) -> Self {
        Self {
            role,
            doubt,
            value: (role, text.into()),
            reading: None,
            is_favorable: false,
            is_shared: false,
            meaning: None,
            is_proposed: false,
            row: None,
            range_cell: None,
        }
    }

    pub fn read_as(self, reading: &str) -> Self {
        Self { reading: Some(reading.into()), ..self }
    }

    pub fn proposed(self) -> Self {
        Self { is_proposed: true, ..self }
    }

    pub fn favorable(self) -> Self {
        Self { is_favorable: true, ..self }
    }
}

/// Returns the argument of `--value` that confirms a text. A meaning follows its last `=`, so a text with one gets
/// another.
pub(in crate::import::sheets) fn confirmation(role: Role, text: &str, meaning: Option<&str>) -> String {
    let mark = if text.contains('=') || meaning.is_some() { "=" } else { "" };
    format!("{}:{}{mark}{}", role.word(), displayed(text), meaning.unwrap_or_default())
}
