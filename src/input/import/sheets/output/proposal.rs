//! What a reading proposes, and the one step that confirms it.
//!
//! The step turns each proposal into the choice that a user could have made, so later stems cannot change a confirmed
//! reading. It answers no asked column and no cell that is not understood, and ignores no column that may bear on
//! recovery.

use crate::import::Options;
use crate::import::sheets::cleaning::meanings::Value;
use crate::import::sheets::data::choices::{Choices, option_name};
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::tables::unread::Unread;
use crate::import::sheets::texts::roles::{ROLES, Role};
use crate::import::warnings::{Warnings, label};
use hadr_core::lists::distinct;
use hadr_core::phrase::{one_line, plural, quote, some_of, truncate};
use hadr_core::shell::shell_option;
use hadr_results::estate::{ASKED, CONFIRM, PROPOSED};
use serde::Serialize;

/// The widths of the role, the header and the sample in a terminal.
const WIDTHS: [usize; 3] = [24, 32, 20];
/// The most values or left-over parts that a terminal names.
const NAMED: usize = 30;

/// The `Proposal` of `player/types.js`. Its first three fields are what the step adds to the choices.
#[derive(Serialize)]
pub(in crate::import::sheets) struct Proposal {
    columns: Vec<(String, String)>,
    values: Vec<(String, String, String)>,
    ignored: Vec<String>,
    /// The left-over columns that the step does not ignore.
    #[serde(skip)]
    unread: Vec<String>,
    /// The headers of the proposed columns.
    proposed: Vec<String>,
    /// What `--column` calls the asked columns.
    asked: Vec<String>,
    /// The code changes with any header, role or proposed meaning.
    code: String,
}

impl Proposal {
    pub fn of(sheets: &[Sheet], values: &[Value], unread: &Unread, warnings: &Warnings) -> Self {
        let mut shown = Vec::from_iter(warnings.unread_sheets.iter().map(|sheet| sheet.title.clone()));
        let (mut columns, mut proposed, mut asked) = (Vec::new(), Vec::new(), Vec::new());
        for sheet in sheets {
            let is_proposed = |column: usize| sheet.columns.is_proposed(column);
            for (column, header) in sheet.header.iter().enumerate() {
                let word = sheet.columns.stated_role(column).map_or("", Role::word);
                let name = || option_name(&sheet.header, column);
                shown.push(format!("{word}={header}"));
                if sheet.columns.asked.contains(&column) {
                    asked.push(name());
                    continue;
                }
                proposed.extend(is_proposed(column).then(|| label(header)));
                // A choice of dependencies names all their columns.
                let is_stated = |role| sheet.columns.all(role).any(is_proposed);
                if sheet.columns.role_of(column).is_some_and(is_stated) && !columns.contains(&(word.into(), name())) {
                    columns.push((word.into(), name()));
                }
            }
        }
        let mut meanings = Vec::new();
        for value in values {
            if let Some(meaning) = &value.proposal {
                shown.push(format!("{}:{}={meaning}", value.role.word(), value.text));
                meanings.push((value.role.word().into(), value.text.clone(), meaning.clone()));
            }
        }
        let [ignored, unread] = [false, true].map(|may_matter| {
            let parts = unread.parts.iter().filter(|part| part.may_matter == may_matter);
            Vec::from_iter(parts.map(|part| part.name.clone()))
        });
        Self { columns, values: meanings, ignored, unread, proposed, asked, code: code(&shown.join("\n")) }
    }

    /// Whether the reading gives no colors yet.
    pub fn is_open(&self) -> bool {
        !self.proposed.is_empty() || !self.asked.is_empty()
    }

    /// Returns the options with all that is proposed as choices, or `None` unless they have its code.
    pub fn confirmed_by(&self, options: &Options) -> Option<Options> {
        options.confirm.as_ref().filter(|code| code.eq_ignore_ascii_case(&self.code))?;
        let mut options = Options { confirm: None, ..options.clone() };
        let new = Vec::from_iter(self.columns.iter().filter(|pair| !options.columns.contains(pair)).cloned());
        options.columns.extend(new);
        options.values.extend_from_slice(&self.values);
        options.ignored.extend_from_slice(&self.ignored);
        Some(options)
    }

    /// Adds what keeps the colors back to the `unread` of a scenario.
    pub fn add_to(&self, mut unread: serde_json::Value) -> serde_json::Value {
        let asked = Vec::from_iter(self.asked.iter().map(|name| label(name)));
        let code = Vec::from_iter((self.is_open() && asked.is_empty()).then(|| self.code.clone()));
        for (kind, names) in [(PROPOSED, distinct(self.proposed.clone())), (ASKED, distinct(asked)), (CONFIRM, code)] {
            if !names.is_empty() {
                unread[kind] = names.into();
            }
        }
        unread
    }

    /// Returns the reading as lines for a terminal.
    pub fn reading(&self, sheets: &[Sheet], values: &[Value]) -> Vec<String> {
        let mut lines = vec![line(["READ AS", "column (? is proposed)", "first row"])];
        for sheet in sheets {
            let title = if sheet.file.title().is_empty() { sheet.file.name } else { sheet.file.title() };
            lines.extend((sheets.len() > 1).then(|| format!("In {}:", quote(title))));
            for (column, header) in sheet.header.iter().enumerate() {
                let role = ROLES.iter().find(|(role, ..)| Some(*role) == sheet.columns.stated_role(column));
                let role = match (role, sheet.columns.asked.contains(&column)) {
                    (Some((.., name)), true) => format!("ASKED ({name} for now)"),
                    (Some((.., name)), false) => (*name).into(),
                    (None, true) => "ASKED".into(),
                    (None, false) => continue,
                };
                let mark = if sheet.columns.is_proposed(column) { "?" } else { "" };
                let sample = sheet.rows.iter().map(|row| row.written(column)).find(|text| !text.is_empty());
                lines.push(line([&role, &format!("{header}{mark}"), sample.unwrap_or_default()]));
            }
        }
        for value in values.iter().filter(|value| value.proposal.is_some()) {
            lines.push(format!("Under `{}`, {} means: {}?", value.role.word(), value.quoted(), value.meaning()));
        }
        let left_over = Vec::from_iter(self.unread.iter().chain(&self.ignored).map(|name| quote(name)));
        if !left_over.is_empty() {
            lines.push(format!("Left over: {}", some_of(left_over, NAMED)));
        }
        lines
    }

    /// Returns the options that confirm or correct the reading, as lines for a terminal.
    pub fn steps(&self, values: &[Value], choices: &Choices) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(code) = &choices.options.confirm {
            lines.push(format!("The code {} belongs to another reading, so it confirms nothing.", quote(code)));
        }
        for name in &self.asked {
            let option = shell_option("--column", &format!("ROLE={name}"));
            lines.push(format!("To say what these times are, add: {option}"));
        }
        if self.asked.is_empty() {
            lines.push(format!("If the reading is right, add: --confirm {}", self.code));
            lines.push(format!("To correct a column, add: {}", shell_option("--column", "ROLE=HEADER")));
        } else {
            lines.push(
                "Their usual roles are rto, rpo, recovery, test-recovery-time, test-data-loss and ignore.".into(),
            );
        }
        let mut open = Vec::from_iter(self.unread.iter().map(|name| format!("the column {}", quote(name))));
        for value in values.iter().filter(|value| value.problem.is_some() && value.proposal.is_none()) {
            open.push(format!("{} ({})", value.quoted(), plural(value.count, "row")));
        }
        if !open.is_empty() {
            lines.push(format!("Still open then: {}", some_of(open, NAMED)));
        }
        lines
    }
}

fn line(texts: [&str; 3]) -> String {
    let mut line = String::new();
    for (position, (text, width)) in texts.into_iter().zip(WIDTHS).enumerate() {
        // A header is what the user confirms, so only a sample is cut.
        let text = label(&one_line(text));
        line += &format!("{:width$}  ", if position == 2 { truncate(&text, width) } else { text });
    }
    line.trim_end().into()
}

/// Returns six digits of the 32-bit FNV-1a hash, which is the same in every build.
fn code(text: &str) -> String {
    let hash = text.bytes().fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    format!("{:06x}", ((hash >> 24) ^ hash) & 0xff_ffff)
}
