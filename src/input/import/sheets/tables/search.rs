//! Finds the tables to read in one input: its only one, those that `--sheet` names, or those whose headers fit.

use super::assignment::read_columns;
use super::context::Context;
use super::header::{Header, Sign, widest_row};
use super::joining::{self, names};
use super::{body, lookups, related, unread};
use crate::import::sheets::data::choices::{Choices, named};
use crate::import::sheets::data::mistakes::Mistakes;
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use crate::tabular::{Document, File, cell, has_suffix, titles};
use hadr_core::phrase::{quote, some_of};
use std::collections::HashSet;

const TABLE_SUFFIXES: [&str; 8] = [".csv", ".tsv", ".md", ".markdown", ".xls", ".xlsx", ".ods", ".html"];
const NOT_READ: &str = "these sheets or tables were not read";
const SEVERAL: &str = "several sheets or tables fit, and only one was read";
const JOINED: &str = "these sheets or tables were read as one list";

pub(in crate::import) struct Search<'o> {
    pub choices: &'o Choices<'o>,
    /// The values of `--sheet`.
    pub sheets: &'o [String],
    pub is_only_input: bool,
}

/// The headers in a document with several tables.
struct Fitting<'d> {
    /// Those of the tables that may be the list.
    rivals: Vec<Header<'d>>,
    /// Those of the tables that may add dependencies to it.
    calls: Vec<Header<'d>>,
}

impl Search<'_> {
    /// Returns the tables of a file with their reading. They may add to those of `earlier` inputs. There are none if
    /// neither the content nor the name of the file is that of a table.
    pub fn read<'d>(
        &self,
        document: &'d Document,
        earlier: &[Sheet],
        warnings: &mut Warnings,
    ) -> Result<Vec<Sheet<'d>>, Mistakes> {
        let (mut sheets, refusal) = match self.find(document, warnings) {
            Ok(sheets) if sheets.is_empty() && !document.has_parts() => return Ok(sheets),
            Ok(sheets) => (sheets, None),
            Err(refusal) if earlier.is_empty() => return Err(refusal),
            Err(refusal) => (Vec::new(), Some(refusal)),
        };
        let context = Context::of(&Vec::from_iter(earlier.iter().chain(&sheets)));
        for sheet in &mut sheets {
            read_columns(sheet, &context, self.choices, warnings);
        }
        let named: Vec<File> = self.sheets.iter().filter_map(|wanted| document.named(wanted)).collect();
        for part in if document.has_parts() { document.parts() } else { vec![document.whole()] } {
            if sheets.iter().any(|sheet| sheet.file.title() == part.title()) {
                continue;
            }
            let is_named = named.iter().any(|other| other.title() == part.title());
            let is_wanted = is_named || named.is_empty() && !part.is_hidden() && !related::is_retired(part);
            let lists = Vec::from_iter(earlier.iter().chain(&sheets).filter(|sheet| !sheet.is_joined));
            if is_wanted && let Some(joined) = related::join(part, &lists, self.choices, warnings) {
                sheets.push(joined);
            } else if is_named {
                return Err(refusal.unwrap_or_else(|| self.refusal(&[part])));
            } else if document.has_parts() {
                if !self.choices.ignores_name(part.title()) {
                    warnings.ask(format!("{NOT_READ}; {}", self.choices.hints.add_sheets), part.title());
                }
                warnings.unread_sheets.push(unread::sheet(part));
            }
        }
        match refusal {
            Some(refusal) if sheets.is_empty() => Err(refusal),
            _ => Ok(sheets),
        }
    }

    /// Finds the tables that their own headers identify.
    fn find<'d>(&self, document: &'d Document, warnings: &mut Warnings) -> Result<Vec<Sheet<'d>>, Mistakes> {
        let file = document.whole();
        let is_named_so = has_suffix(file.name, &TABLE_SUFFIXES);
        let header = if document.has_parts() { None } else { self.header(file, Sign::Names) };
        // A malformed manifest may hold a table among its secrets, and errors in a table quote its cells.
        let is_code = |line: &str| ["{", "kind:", "apiVersion:"].iter().any(|start| line.starts_with(start));
        let starts_with_header =
            header.as_ref().is_some_and(|header| header.row.layout.header == 0 && header.row.layout.has_header());
        let may_be_manifest = file.text.lines().any(is_code) && !starts_with_header;
        if file.text.lines().next().is_some_and(is_code) || may_be_manifest && !is_named_so {
            return Ok(Vec::new());
        } else if document.has_parts() {
            return self.read_parts(document, warnings);
        } else if is_named_so && document.is_binary {
            return Err(format!("{} is an archive or a PDF: import the table itself", quote(file.name)).into());
        }
        if header.is_none() && !self.is_only_input && !may_be_manifest {
            let lookups = lookups::find(file, self.choices, &[]);
            if !lookups.is_empty() {
                return Ok(lookups);
            }
        }
        let is_meant_as_table = is_named_so || self.is_only_input && !self.choices.names.is_empty();
        let header = match header {
            None if !may_be_manifest => self.nameless_header(file, is_meant_as_table && self.is_only_input),
            header => header,
        };
        match header {
            Some(header) => {
                let mut sheets = vec![body::read(header, self.choices, warnings)?];
                sheets.extend(lookups::find(file, self.choices, &sheets));
                Ok(sheets)
            }
            None if is_named_so && file.text.trim_start().starts_with('<') => {
                let help = "copy its table into a spreadsheet, and save that as .xlsx or CSV";
                Err(format!("{} is a web page or XML: {help}", quote(file.name)).into())
            }
            None if may_be_manifest => Ok(Vec::new()),
            None if is_meant_as_table => Err(self.refusal(&[file])),
            None => Ok(Vec::new()),
        }
    }

    /// Returns an error unless each `--sheet` names a part of some input.
    pub fn check_sheets(&self, documents: &[Document]) -> Result<(), String> {
        let is_missing = |wanted: &&String| documents.iter().all(|document| document.named(wanted).is_none());
        let Some(wanted) = self.sheets.iter().find(is_missing) else { return Ok(()) };
        let parts: Vec<File> = documents.iter().flat_map(Document::parts).collect();
        let help =
            if parts.is_empty() { "leave out `--sheet`".into() } else { format!("there are {}", titles(&parts)) };
        Err(format!("no input has the sheet or Markdown table {}: {help}", quote(wanted)))
    }

    fn read_parts<'d>(&self, document: &'d Document, warnings: &mut Warnings) -> Result<Vec<Sheet<'d>>, Mistakes> {
        let named: Vec<File> = self.sheets.iter().filter_map(|wanted| document.named(wanted)).collect();
        let mut sheets = Vec::new();
        for part in &named {
            let is_beside_list = named.len() > 1 || !self.is_only_input;
            let header = Header::find(*part, Sign::Names, self.choices, !is_beside_list);
            if header.is_none() && is_beside_list && !lookups::find(*part, self.choices, &[]).is_empty() {
                continue;
            }
            // A table without a header of its own may be joined to the others.
            if let Some(header) = header.or_else(|| self.nameless_header(*part, !is_beside_list)) {
                sheets.push(body::read(header, self.choices, warnings)?);
            }
        }
        if named.is_empty() {
            sheets = self.read_fitting(document, warnings)?;
        }
        for part in if named.is_empty() { document.fitting(&|_| true) } else { named } {
            sheets.extend(lookups::find(part, self.choices, &sheets));
        }
        Ok(sheets)
    }

    /// Reads the one list with the tables of its dependencies, or else the one table of dependencies.
    fn read_fitting<'d>(&self, document: &'d Document, warnings: &mut Warnings) -> Result<Vec<Sheet<'d>>, Mistakes> {
        let mut parts = document.fitting(&|part| self.header(part, Sign::Names).is_some());
        if !parts.iter().copied().all(related::is_retired) {
            parts.retain(|part| !related::is_retired(*part));
        }
        let has_lookups = |part: &File| !lookups::find(*part, self.choices, &[]).is_empty();
        // Beside other inputs, the tables of dependencies, tiers or teams may be all that is wanted.
        if parts.is_empty() && !self.is_only_input && document.fitting(&|_| true).iter().any(has_lookups) {
            return Ok(Vec::new());
        }
        let Fitting { mut rivals, calls } = self.fitting_headers(document, &parts);
        if rivals.is_empty() {
            return Err(self.refusal(&document.parts()));
        } else if rivals.len() > 1 {
            rivals = self.one_list(rivals, warnings);
        }
        let mut sheets = Vec::new();
        let is_joined = rivals.len() > 1;
        for header in rivals {
            if is_joined {
                warnings.add(format!("{JOINED}; {}", self.choices.hints.keep_one_sheet), header.file.title());
            }
            sheets.push(body::read(header, self.choices, warnings)?);
        }
        let listed: HashSet<String> =
            sheets.iter().flat_map(|sheet| names(sheet).into_iter().chain(ids(sheet))).collect();
        // Other tables have `From` and `To` too, such as a history of changes.
        for header in calls {
            if let Ok(sheet) = body::read(header, self.choices, warnings)
                && !names(&sheet).is_disjoint(&listed)
            {
                sheets.push(sheet);
            }
        }
        Ok(sheets)
    }

    /// Finds the headers among the parts of a document. `parts` are those that have a header of names.
    fn fitting_headers<'d>(&self, document: &'d Document, parts: &[File<'d>]) -> Fitting<'d> {
        let find = |is_only| -> (Vec<Header<'d>>, Vec<Header<'d>>) {
            let headers = parts.iter().filter_map(|part| Header::find(*part, Sign::Names, self.choices, is_only));
            headers.partition(|header| header.columns.is_list)
        };
        let (mut rivals, mut calls) = find(false);
        // A list whose names have an unknown header outranks the tables of its tests and its dependencies.
        let may_be_nameless = self.is_only_input || calls.is_empty();
        if may_be_nameless && rivals.iter().all(related::is_log_of_tests) {
            let mut nameless = self.headers(document, Sign::Target);
            if nameless.is_empty() && self.is_only_input && calls.is_empty() {
                nameless = self.headers(document, Sign::Cells);
                nameless.retain(|list| !related::is_log_of_tests(list));
            }
            nameless.retain(|list| rivals.iter().chain(&calls).all(|other| self.can_join(other, list)));
            if !nameless.is_empty() {
                rivals = nameless;
            }
        }
        if rivals.is_empty() && self.is_only_input {
            (rivals, calls) = find(true);
        }
        drop_additions(&mut rivals);
        for sign in [Sign::Target, Sign::TiersAndTarget] {
            if rivals.is_empty() && may_be_nameless {
                rivals = self.headers(document, sign);
            }
        }
        if rivals.is_empty() {
            rivals = std::mem::take(&mut calls);
        }
        if rivals.is_empty() && self.is_only_input {
            rivals = self.headers(document, Sign::Cells);
        }
        Fitting { rivals, calls }
    }

    fn header<'d>(&self, file: File<'d>, sign: Sign) -> Option<Header<'d>> {
        Header::find(file, sign, self.choices, self.is_only_input)
    }

    /// Returns the header with a sign in each part that has one, unless its applications are retired.
    fn headers<'d>(&self, document: &'d Document, sign: Sign) -> Vec<Header<'d>> {
        let parts = document.fitting(&|part| !related::is_retired(part) && self.header(part, sign).is_some());
        parts.into_iter().filter_map(|part| self.header(part, sign)).collect()
    }

    /// Finds a header that does not identify the names. Only a table that must be the list needs no target either.
    fn nameless_header<'d>(&self, file: File<'d>, must_be_list: bool) -> Option<Header<'d>> {
        let header = self.header(file, Sign::Target).or_else(|| self.header(file, Sign::TiersAndTarget));
        header.or_else(|| if must_be_list { self.header(file, Sign::Cells) } else { None })
    }

    /// Whether a table has the names of a list.
    fn can_join(&self, table: &Header, list: &Header) -> bool {
        // Reading them here is a trial, so it warns of nothing.
        let warnings = &mut Warnings::default();
        let Ok(list) = body::read(list.clone(), self.choices, warnings) else { return false };
        related::join(table.file, &[&list], self.choices, warnings).is_some()
    }

    /// Returns the headers of the tables that form one list, or else the first with a target, which is a question.
    fn one_list<'d>(&self, mut rivals: Vec<Header<'d>>, warnings: &mut Warnings) -> Vec<Header<'d>> {
        // Reading them here is a trial, so it warns of nothing.
        let read = |header: &Header<'d>| {
            body::read(header.clone(), self.choices, &mut Warnings::default()).ok().filter(Sheet::is_list)
        };
        let tables: Option<Vec<Sheet>> = rivals.iter().map(read).collect();
        if let Some(members) = tables.and_then(|tables| joining::one_list(&tables)) {
            return rivals.into_iter().enumerate().filter(|(at, _)| members.contains(at)).map(|(_, one)| one).collect();
        }
        let fitting = titles(&Vec::from_iter(rivals.iter().map(|header| header.file)));
        warnings.add(format!("{SEVERAL}; {}", self.choices.hints.choose_sheets), &fitting);
        let first = rivals.iter().position(|header| header.columns.has_target());
        let mut header = rivals.swap_remove(first.unwrap_or(0));
        let title = header.file.title();
        let doubt = format!("the sheets or tables {fitting} may each be the list, and {} is read", quote(title));
        header.questions.push(Suspect::new(Role::Name, title, doubt).read_as("the only table of applications"));
        vec![header]
    }

    /// Returns the positions among the choices of the stored columns that no input has any more.
    fn gone_columns(&self, documents: &[Document]) -> Vec<usize> {
        let names = &self.choices.names[..self.choices.options.kept_columns.min(self.choices.names.len())];
        let mut gone = Vec::from_iter((0..names.len()).filter(|at| !names[*at].1.is_empty()));
        for document in documents {
            if gone.is_empty() {
                break;
            }
            match self.read(document, &[], &mut Warnings::default()) {
                Ok(sheets) => {
                    gone.retain(|at| sheets.iter().all(|sheet| named(&sheet.header, names[*at].1).is_empty()))
                }
                // The header is not found, perhaps for the lack of that very column.
                Err(_) => {
                    let files = [document.parts(), vec![document.whole()]].concat();
                    gone.retain(|at| files.iter().all(|file| !file.text.contains(names[*at].1)));
                }
            }
        }
        gone
    }

    /// Returns the error for files without a table, which shows the likeliest header of each.
    fn refusal(&self, files: &[File]) -> Mistakes {
        let hints = self.choices.hints;
        let problem = "has no header with an application and its tier, RTO or other details, or with a caller and a \
            callee";
        let mut mistakes = Mistakes::from(format!("{} {problem}: {}", quote(files[0].name), hints.name_columns));
        for file in files {
            let Some(header) = widest_row(*file) else { continue };
            let names = some_of(header.names.iter().filter(|name| !name.is_empty()).map(|name| quote(name)), 20);
            let remark = if file.is_hidden() {
                format!("; the sheet is hidden, so {}", hints.choose_sheets)
            } else {
                String::new()
            };
            mistakes.add(|| format!("{}: the headers are {names}{remark}", file.locate(header.layout.header)));
        }
        mistakes
    }
}

/// Removes the tables that are no rivals of a list, although they may be joined to it: a log of tests, and beside known
/// targets a table that only proposals make a list.
fn drop_additions(rivals: &mut Vec<Header>) {
    if !rivals.iter().all(related::is_log_of_tests) {
        rivals.retain(|header| !related::is_log_of_tests(header));
    }
    let knows = |header: &Header, is_wanted: fn(Role) -> bool| {
        header.columns.iter().any(|(role, column)| is_wanted(role) && header.columns.is_certain(column))
    };
    if rivals.iter().any(|header| knows(header, Role::is_target)) {
        rivals.retain(|header| knows(header, |role| role != Role::Name));
    }
}

/// Takes back the stored choices whose columns are gone. One is a question unless a later choice replaces it.
pub(in crate::import) fn forget_gone_columns(choices: &mut Choices, documents: &[Document], warnings: &mut Warnings) {
    let search = Search { choices, sheets: &choices.options.sheets, is_only_input: documents.len() == 1 };
    for position in search.gone_columns(documents).into_iter().rev() {
        let (role, name) = choices.names.remove(position);
        warnings.add("an earlier import chose these columns, which are gone", &quote(name));
        if role != Role::Ignored && choices.names[position..].iter().all(|(later, _)| *later != role) {
            choices.gone.push((role, name));
        }
    }
}

/// Returns the keys of the IDs in a table.
fn ids(sheet: &Sheet) -> Vec<String> {
    let Some(column) = sheet.id_column() else { return Vec::new() };
    sheet.rows.iter().map(|row| key(cell(&row.cells, column))).collect()
}
