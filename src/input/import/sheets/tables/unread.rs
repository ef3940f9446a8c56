//! Lists what is left over. Those columns and sheets are one question on each pass, whatever they seem to hold, since
//! `Ja` and `Nee` resemble nothing.

use crate::import::sheets::data::choices::{Choices, option_name};
use crate::import::sheets::data::sheet::{Row, Sheet, row_text};
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::remarks::{is_denial, is_none};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::site_names::is_yes_or_no;
use crate::import::sheets::vocabulary::stems::Stem;
use crate::import::warnings::{UnreadSheet, Warnings, label};
use crate::tabular::{File, cell, has_digit, without_header};
use hadr_core::phrase::{one_line, quote, truncate};
use hadr_core::shell::shell_option;
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::HashSet;

/// Of each kind, in a scenario.
const MOST_LISTED: usize = 200;
const SAMPLES: usize = 3;
/// The most columns of a sample.
const SAMPLE_WIDTH: usize = 24;
/// The roles that can change a verdict, the most important first.
const DECISIVE: [Role; 11] = [
    Role::Rto,
    Role::Rpo,
    Role::Recovery,
    Role::Protection,
    Role::Needs,
    Role::Site,
    Role::RecoverySite,
    Role::BackupInterval,
    Role::Lag,
    Role::Tier,
    Role::Team,
];

/// The `Unread` of `player/types.js`.
#[derive(Serialize)]
pub(in crate::import::sheets) struct Unread {
    /// Those for which the user has made no choice.
    pub parts: Vec<Part>,
    /// The words of the decisive roles that no column has.
    lacking: Vec<&'static str>,
}

#[derive(Serialize)]
pub(in crate::import::sheets) struct Part {
    kind: Kind,
    pub name: String,
    /// What `--column` calls it. None for a sheet, and for a column without a header.
    option: Option<String>,
    /// They may be confidential, so no scenario has them.
    cells: Vec<String>,
    /// Whether it may bear on recovery, so that the step which confirms the reading does not ignore it.
    #[serde(skip)]
    pub may_matter: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
enum Kind {
    Column,
    Sheet,
}

impl Unread {
    pub fn of(sheets: &[Sheet], choices: &Choices, warnings: &Warnings) -> Self {
        let mut parts = Vec::new();
        for sheet in sheets {
            for column in sheet
                .unread_columns()
                .filter(|column| !choices.declines(&sheet.header, *column, &sheet.headings[*column]))
            {
                parts.push(Part {
                    kind: Kind::Column,
                    name: label(&sheet.column_name(column)),
                    option: (!sheet.header[column].is_empty()).then(|| option_name(&sheet.header, column)),
                    cells: samples(sheet.rows.iter().map(|row| cell(&row.cells, column))),
                    may_matter: may_matter(sheet, column),
                });
            }
        }
        // Whoever names the sheets has declined the others.
        if choices.options.sheets.is_empty() {
            for UnreadSheet { title, cells } in &warnings.unread_sheets {
                let cells = cells.clone();
                parts.push(Part { kind: Kind::Sheet, name: label(title), option: None, cells, may_matter: false });
            }
        }
        let mut seen = HashSet::new();
        parts.retain(|part| {
            !choices.options.ignored.contains(&part.name) && seen.insert((part.kind, part.name.clone()))
        });
        let is_read = |role: Role| sheets.iter().any(|sheet| sheet.columns.first(role).is_some());
        Self { parts, lacking: DECISIVE.into_iter().filter(|role| !is_read(*role)).map(Role::word).collect() }
    }

    /// The question as lines for a terminal. Empty if all was read.
    pub fn question(&self) -> Vec<String> {
        /// The others are counted.
        const SHOWN: usize = 30;
        if self.parts.is_empty() {
            return Vec::new();
        }
        let mut lines = vec!["These were not read, and may change any pass:".to_owned()];
        for Part { kind, name, cells, .. } in self.parts.iter().take(SHOWN) {
            let kind = if *kind == Kind::Sheet { "sheet" } else { "column" };
            lines.push(format!("  {kind} {}: {}", quote(name), cells.join(" | ")));
        }
        if self.parts.len() > SHOWN {
            lines.push(format!("  and {} more", self.parts.len() - SHOWN));
        }
        if let Some(option) = self.parts.iter().find_map(|part| part.option.as_ref()) {
            if !self.lacking.is_empty() {
                lines.push(format!("The list lacks the roles {}.", self.lacking.join(", ")));
            }
            lines.push(format!("To read a column, add: {}", shell_option("--column", &format!("ROLE={option}"))));
        }
        if self.parts.iter().any(|part| part.kind == Kind::Sheet) {
            lines.push("To choose the sheets, add for each: --sheet NAME".into());
        }
        lines.push("If the rest changes nothing, add: --ignore-rest".into());
        lines
    }

    /// The `unread` of the scenario. Null if all was read.
    pub fn entry(&self, sheets: &[Sheet], choices: &Choices, warnings: &Warnings) -> Value {
        let names = |kind| listed(self.parts.iter().filter(|part| part.kind == kind).map(|part| &part.name));
        let declined = warnings.unread_sheets.iter().filter(|_| !choices.options.sheets.is_empty());
        let declined = listed(declined.map(|sheet| &sheet.title));
        match [names(Kind::Column), names(Kind::Sheet), declined, listed(unread_rows(sheets).iter())] {
            [None, None, None, None] => Value::Null,
            [columns, sheets, declined, rows] => {
                json!({"columns": columns, "sheets": sheets, "other sheets": declined, "rows": rows})
            }
        }
    }
}

/// Whether the header of a column is about recovery or dependencies, or has an unknown word and is answered with `No`
/// in some row.
fn may_matter(sheet: &Sheet, column: usize) -> bool {
    let Heading { stems, known, .. } = &sheet.headings[column];
    // Of several known headers with one role, only the first is meant to be read.
    if sheet.is_lookup() || known.is_some_and(|known| sheet.columns.first(known.role).is_some()) {
        return false;
    }
    let texts = Vec::from_iter(sheet.rows.iter().map(|row| cell(&row.cells, column)).filter(|text| !text.is_empty()));
    let is_answered = 2 * texts.iter().filter(|text| is_yes_or_no(text)).count() > texts.len();
    let denies = |text: &&str| is_denial(text) && !is_none(text);
    // `Impact after 24 hours` names no dependency.
    let names_dependencies = stems.has(Stem::Depends) && !stems.has(Stem::Remark) && !has_digit(&sheet.header[column]);
    stems.are_about_recovery() || names_dependencies || stems.unknown > 0 && is_answered && texts.iter().any(denies)
}

/// Its cells are those of the widest of its first rows, which is usually its header.
pub(in crate::import::sheets) fn sheet(file: File) -> UnreadSheet {
    const ROWS: usize = 10;
    let mut rows = Vec::new();
    // The rows before a malformed one are a sample too.
    _ = without_header(file).layout.rows(file, 0, &mut |cells, _| {
        rows.push(samples(cells.iter()));
        Ok(rows.len() < ROWS)
    });
    UnreadSheet { title: file.title().into(), cells: rows.into_iter().rev().max_by_key(Vec::len).unwrap_or_default() }
}

/// The first texts that differ.
fn samples<'t>(texts: impl Iterator<Item = &'t str>) -> Vec<String> {
    let mut seen = HashSet::new();
    let shown = texts.map(|text| truncate(&label(&one_line(text.trim())), SAMPLE_WIDTH));
    shown.filter(|text| !text.is_empty() && seen.insert(text.clone())).take(SAMPLES).collect()
}

/// None without any.
fn listed<'t>(texts: impl Iterator<Item = &'t String>) -> Option<Vec<String>> {
    let mut seen = HashSet::new();
    let distinct =
        Vec::from_iter(texts.map(|text| label(text)).filter(|text| seen.insert(text.clone())).take(MOST_LISTED));
    (!distinct.is_empty()).then_some(distinct)
}

fn unread_rows(sheets: &[Sheet]) -> Vec<String> {
    let mut rows = Vec::new();
    for sheet in sheets {
        rows.extend_from_slice(&sheet.unread_rows);
        // A list accounts for all rows of its file.
        let in_file = Vec::from_iter(sheets.iter().filter(|other| std::ptr::eq(other.file.text, sheet.file.text)));
        if std::ptr::eq(in_file[0], sheet) && in_file.iter().all(|other| other.is_lookup()) {
            rows.extend(rows_beside(&in_file));
        }
    }
    rows
}

/// The rows of a file that its tables of tiers or teams do not use, other than a title in the first.
fn rows_beside(tables: &[&Sheet]) -> Vec<String> {
    let mut used = HashSet::new();
    for table in tables {
        let has_size = |row: &&Row| table.cell(row, Role::TeamSize).is_some_and(|mut size| size.count().is_ok());
        let rows = table.rows.iter().filter(|row| table.columns.first(Role::Team).is_none() || has_size(row));
        used.extend(rows.map(|row| row.at).chain([table.at]));
    }
    let mut texts = Vec::new();
    let file = tables[0].file;
    // The rows after a malformed one were not read as a table either.
    _ = without_header(file).layout.rows(file, 0, &mut |cells, at| {
        texts.extend(row_text(cells).filter(|_| at > 0 && !used.contains(&at)));
        Ok(true)
    });
    texts
}
