//! Finds the tables that give each tier its targets. They may stand above, below or beside a list, or alone.

use super::reading::read_header;
use crate::cells::headings::words;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::columns::Columns;
use crate::import::sheets::texts::remarks::without_note;
use crate::import::sheets::texts::roles::{Role, stems};
use crate::import::sheets::texts::tiers;
use crate::import::sheets::vocabulary::stems::Stem;
use crate::tabular::{File, cell, has_digit, without_header};
use csv::StringRecord;
use std::collections::HashSet;
use std::ops::Range;

pub(super) struct TierTable {
    /// The byte offset of its header.
    pub at: usize,
    /// The whole row, which may also hold the header of a list.
    pub header: Vec<String>,
    /// Its columns, of which the first has the tiers.
    pub span: Range<usize>,
    pub columns: Columns,
    /// Its rows, each with its byte offset.
    pub rows: Vec<(usize, StringRecord)>,
    pub separator: u8,
    /// A column that names each tier, as `Gold` does.
    pub names: Option<usize>,
}

pub(super) fn find(file: File, choices: &Choices) -> Vec<TierTable> {
    let mut tables: Vec<TierTable> = Vec::new();
    let layout = without_header(file).layout;
    let mut is_open = false;
    // Whoever reads the list reports a malformed row.
    _ = layout.rows(file, 0, &mut |cells, at| {
        match tables.last_mut() {
            Some(table) if is_open && tiers::is_tier(cell(cells, table.span.start)) => {
                table.rows.push((at, cells.clone()))
            }
            _ => {
                let table = TierTable::below(cells, at, layout.separator, choices);
                is_open = table.is_some();
                tables.extend(table);
            }
        }
        Ok(true)
    });
    // On a sheet `Tiers`, the names may be any words.
    let is_titled = stems(file.title()).has(Stem::Tier)
        && words(file.title()).len() <= 2
        && tiers::in_title(file.title()).is_none();
    for table in &mut tables {
        table.names.take_if(|column| is_titled && table.header[*column].eq_ignore_ascii_case("name"));
    }
    tables.retain(TierTable::has_one_row_for_each_tier);
    tables
}

impl TierTable {
    /// Whether a row is its header, or one of its rows.
    pub fn has_row(&self, at: usize) -> bool {
        at == self.at || self.rows.binary_search_by_key(&at, |(own, _)| *own).is_ok()
    }

    /// Returns the cells of a row, of which those inside the table are emptied.
    pub fn outside<'c>(&self, cells: impl IntoIterator<Item = &'c str>) -> Vec<String> {
        let texts = cells.into_iter().enumerate().map(|(at, text)| if self.span.contains(&at) { "" } else { text });
        texts.map(String::from).collect()
    }

    /// Returns the table, still without rows, whose header is a part of this row between empty cells.
    fn below(cells: &StringRecord, at: usize, separator: u8, choices: &Choices) -> Option<Self> {
        let is_empty = |column: &usize| cell(cells, *column).is_empty();
        let is_start = |column: &usize| !is_empty(column) && (*column == 0 || is_empty(&(column - 1)));
        for start in (0..cells.len()).filter(is_start) {
            let span = start..(start..cells.len()).find(is_empty).unwrap_or(cells.len());
            if !may_be_header(cells, span.clone()) {
                continue;
            }
            let header: Vec<String> = (0..cells.len()).map(|column| cell(cells, column).into()).collect();
            let read = |is_inside: bool| {
                let is_kept = |column: usize| span.contains(&column) == is_inside;
                let names =
                    header.iter().enumerate().map(|(at, name)| if is_kept(at) { name.clone() } else { "".into() });
                read_header(&Vec::from_iter(names), choices)
            };
            let (inside, outside) = (read(true), read(false));
            // In `Application,,Tier,RTO`, the tiers are those of the applications.
            let is_part_of_list = outside.first(Role::Name).is_some() && outside.first(Role::Tier).is_none();
            if inside.first(Role::Tier) == Some(start) && inside.has_target() && !is_part_of_list {
                let names = inside.first(Role::Name);
                let roles = inside.iter().filter(|(role, _)| *role == Role::Tier || role.is_target());
                let columns = inside.with_roles(roles.collect());
                return Some(Self { at, header, span, columns, rows: Vec::new(), separator, names });
            }
        }
        None
    }

    /// Whether no tier occurs twice. Otherwise it is a list of applications that begins with their tiers.
    fn has_one_row_for_each_tier(&self) -> bool {
        let mut seen = HashSet::new();
        let is_named_tier = |text: &str| text.len() > 3 && tiers::by_name(without_note(text)).is_some();
        let is_of_tier = |(_, cells): &(usize, StringRecord)| {
            seen.insert(tiers::key(cell(cells, self.span.start)))
                && self.names.is_none_or(|column| is_named_tier(cell(cells, column)))
        };
        !self.rows.is_empty() && self.rows.iter().all(is_of_tier)
    }
}

/// Whether some cells begin with a word for tiers, and none is a number. This quick test keeps a long list cheap.
fn may_be_header(cells: &StringRecord, mut span: Range<usize>) -> bool {
    let first = cell(cells, span.start);
    span.len() > 1
        && !has_digit(without_note(first))
        && !span.any(|column| cell(cells, column).starts_with(char::is_numeric))
        && stems(first).has(Stem::Tier)
        && !tiers::is_tier(first)
}
