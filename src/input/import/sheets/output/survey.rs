//! Lists the tables of the inputs and the role of each column, so that a page can offer other choices.

use super::proposal::Proposal;
use crate::import::Options;
use crate::import::hints::PAGE;
use crate::import::sheets::cleaning::appearance::check_appearance;
use crate::import::sheets::cleaning::meanings;
use crate::import::sheets::cleaning::tidy::tidy;
use crate::import::sheets::data::choices::{Choices, option_name};
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::list::sites::Geography;
use crate::import::sheets::list::{applications, dependencies, evidence, ranges};
use crate::import::sheets::tables::header::widest_row;
use crate::import::sheets::tables::reading::read_header;
use crate::import::sheets::tables::search::{Search, forget_gone_columns};
use crate::import::sheets::tables::unread::Unread;
use crate::import::sheets::texts::roles::{ROLES, Role};
use crate::import::warnings::Warnings;
use crate::tabular::{Document, File, cell, has_suffix, without_lock_files};
use csv::StringRecord;
use serde_json::{Value, json};

const SAMPLE_ROWS: usize = 3;

/// Returns the `Survey` of `player/types.js`. It also has the tables of an import that fails, whose error says why.
pub fn survey(files: &[(&str, &[u8])], options: &Options) -> Value {
    let files = without_lock_files(files);
    let none = Options::default();
    let mut choices = Choices::new(options, &PAGE).or_else(|_| Choices::new(&none, &PAGE)).expect("no option is wrong");
    let warnings = &mut Warnings::default();
    let mut tables = Vec::new();
    let mut lists = Vec::new();
    let documents = Vec::from_iter(files.iter().filter_map(|(name, bytes)| Document::open(name, bytes).ok()));
    forget_gone_columns(&mut choices, &documents, warnings);
    let search = Search { choices: &choices, sheets: &options.sheets, is_only_input: files.len() == 1 };
    for document in &documents {
        let sheets = search.read(document, &lists, warnings).unwrap_or_default();
        lists.extend(sheets);
    }
    tidy(&mut lists, &choices, warnings);
    check_appearance(&mut lists, warnings);
    for document in &documents {
        let sheets = Vec::from_iter(lists.iter().filter(|sheet| sheet.file.name == document.name));
        let mut parts = document.parts();
        if parts.is_empty() && (!sheets.is_empty() || has_suffix(document.name, &[".csv", ".tsv"])) {
            parts.push(document.whole());
        }
        for part in parts {
            let sheet = sheets.iter().find(|sheet| sheet.file.title() == part.title());
            tables.push(json!({
                "file": document.name,
                "sheet": document.has_parts().then(|| part.title()),
                "is_read": sheet.is_some(),
                "columns": sheet.map_or_else(|| unread_columns(part, &choices), |sheet| read_columns(sheet, &choices)),
            }));
        }
    }
    let roles =
        ROLES.iter().map(|(role, word, label)| json!({"word": word, "label": label, "repeats": role.is_dependency() || *role == Role::Ignored, "meanings": meanings::usual(*role)}));
    let (values, names) = values(&lists, &choices);
    let unread = Unread::of(&lists, &choices, warnings);
    let proposal = Some(Proposal::of(&lists, &values, &unread, warnings)).filter(Proposal::is_open);
    json!({
        "tables": tables,
        "roles": Vec::from_iter(roles),
        "values": Vec::from_iter(values.iter().map(describe)),
        "names": names,
        "unread": unread,
        "proposal": proposal,
    })
}

/// Whether a file is a workbook, or a text with a list of applications.
pub fn has_list(name: &str, bytes: &[u8]) -> bool {
    let Ok(document) = Document::open(name, bytes) else { return false };
    let options = Options::default();
    let choices = Choices::new(&options, &PAGE).expect("no option is wrong");
    let search = Search { choices: &choices, sheets: &[], is_only_input: true };
    let sheets = || search.read(&document, &[], &mut Warnings::default()).unwrap_or_default();
    document.is_workbook() || sheets().iter().any(Sheet::is_list)
}

/// Returns the distinct values, and the names of the applications, one of which a dependency may mean.
fn values(sheets: &[Sheet], choices: &Choices) -> (Vec<meanings::Value>, Vec<String>) {
    let geography =
        Geography::of(sheets, choices.options.lost_site.as_deref()).or_else(|_| Geography::of(sheets, None));
    let geography = geography.expect("the usual site can be lost");
    let mut applications = applications::read(sheets, &geography, choices, &mut Warnings::default());
    // The import itself reports a wrong meaning.
    _ = dependencies::connect_applications(sheets, &mut applications, choices, &mut Warnings::default());
    evidence::remove_waits(&mut applications);
    ranges::relax(&mut applications);
    evidence::doubt_clock(&mut applications);
    let values = meanings::values(sheets, &applications, choices);
    (values, applications.iter().map(|one| one.label().into()).collect())
}

fn describe(value: &meanings::Value) -> Value {
    json!({
        "role": value.role.word(),
        "text": value.text,
        "count": value.count,
        "meaning": value.meaning(),
        "answer": value.answer.as_ref().unwrap_or(&value.text),
        "is_question": value.problem.is_some(),
        "is_proposed": value.proposal.is_some(),
        "problem": value.problem,
        "can_be_lost": value.can_be_lost,
    })
}

fn read_columns(sheet: &Sheet, choices: &Choices) -> Vec<Value> {
    let written = |row: &Row| StringRecord::from_iter((0..sheet.header.len()).map(|column| row.written(column)));
    let rows = Vec::from_iter(sheet.rows.iter().take(SAMPLE_ROWS).map(written));
    let ignored = choices.columns(Role::Ignored, &sheet.header);
    let role_of = |column| sheet.columns.stated_role(column).or(ignored.contains(&column).then_some(Role::Ignored));
    let status = |column| match sheet.columns.asked.contains(&column) {
        true => Some("asked"),
        false => sheet.columns.is_proposed(column).then_some("proposed"),
    };
    columns(&sheet.header, &rows, &status, &|column| match role_of(column)? {
        Role::Name if !sheet.is_list() => Some(Role::Caller),
        Role::Needs if !sheet.is_list() => Some(Role::Callee),
        role => Some(role),
    })
}

/// Describes the columns of a table that was not read, with the roles that their headers suggest.
fn unread_columns(file: File, choices: &Choices) -> Vec<Value> {
    let Some(header) = widest_row(file) else { return Vec::new() };
    let mut rows = Vec::new();
    // The rows before a malformed one are a sample too.
    _ = header.layout.rows(file, header.layout.body, &mut |cells, _| {
        rows.push(cells.clone());
        Ok(rows.len() < SAMPLE_ROWS)
    });
    let found = read_header(&header.names, choices);
    columns(&header.names, &rows, &|_| None, &|column| found.stated_role(column))
}

/// Describes each column that has a header. An option could not name any other.
fn columns(
    header: &[String],
    rows: &[StringRecord],
    status: &dyn Fn(usize) -> Option<&'static str>,
    role_of: &dyn Fn(usize) -> Option<Role>,
) -> Vec<Value> {
    let mut columns = Vec::new();
    for (column, name) in header.iter().enumerate().filter(|(_, name)| !name.is_empty()) {
        let cells: Vec<&str> = rows.iter().map(|row| cell(row, column)).collect();
        let role = role_of(column).map(Role::word);
        let option = option_name(header, column);
        columns.push(json!({"name": option, "header": name, "role": role, "status": status(column), "cells": cells}));
    }
    columns
}
