//! Corrects what only the rows of a table can show: totals, section headings, and lists that only add dependencies.

use super::{
    appearance, descriptions, doubts, last_tests, meanings, relations, row_answers, servers, supplements, titles,
};
use crate::cells::headings::words;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::{Row, Sheet, row_text};
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::tables::body::LEFT_OUT;
use crate::import::sheets::tables::joining;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::tiers;
use crate::import::sheets::vocabulary::names::NameWord;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::quote;
use std::collections::HashSet;

/// The memory, the size of the data, and the users.
type Amounts = [f64; 3];
/// How far a rounded total may be from the sum.
const TOLERANCE: f64 = 0.005;

pub(in crate::import::sheets) fn tidy(sheets: &mut [Sheet], choices: &Choices, warnings: &mut Warnings) {
    for position in (0..sheets.len()).rev() {
        if only_adds_dependencies(position, sheets) {
            sheets[position].columns.keep_only_dependencies();
        }
        relations::find_column(&mut sheets[position], choices);
    }
    sheets.iter_mut().for_each(appearance::clear_placeholders);
    meanings::apply(sheets, choices);
    row_answers::apply(sheets, choices);
    let has_several_lists = sheets.iter().filter(|sheet| sheet.is_list() && !sheet.is_joined).count() > 1;
    for position in 0..sheets.len() {
        if !sheets[position].is_list() || sheets[position].is_joined {
            continue;
        }
        let summaries = summaries(&sheets[position], sheets);
        let sheet = &mut sheets[position];
        for row in sheet.rows.iter().filter(|row| summaries.contains(&row.at)) {
            let message = "these rows stand for the whole, so they were left out, and their targets are not judged";
            warnings.add(message, sheet.text(row, Role::Name));
            sheet.unread_rows.extend(row_text(&row.cells));
        }
        sheet.rows.retain(|row| !summaries.contains(&row.at));
        if has_several_lists && sheet.columns.first(Role::Tier).is_none() && !choices.has(Role::Tier) {
            sheet.tier = tiers::in_title(sheet.file.title());
        }
        let totals = totals(&sheets[position], sheets);
        let sheet = &mut sheets[position];
        for row in sheet.rows.iter().filter(|row| totals.contains(&row.at)) {
            warnings.add(LEFT_OUT, &format!("{} {}", sheet.file.locate(row.at), sheet.text(row, Role::Name)));
            sheet.unread_rows.extend(row_text(&row.cells));
        }
        sheet.rows.retain(|row| !totals.contains(&row.at));
        check_merged_targets(sheet);
        for &(role, name) in &choices.gone {
            let doubt =
                format!("the column {}, which an earlier import read as `{}`, is gone", quote(name), role.word());
            sheet.questions.push(Suspect::new(role, name, doubt).read_as("a column that is gone"));
        }
    }
    for sheet in sheets.iter_mut().filter(|sheet| sheet.is_list()) {
        descriptions::propose_meanings(sheet, choices);
    }
    last_tests::keep_latest(sheets, choices, warnings);
    titles::leave_out(sheets, warnings);
    // Sums replace the sizes, with their remarks.
    doubts::check_cells(sheets, warnings);
    for sheet in sheets.iter_mut().filter(|sheet| sheet.is_list()) {
        servers::add_sizes(sheet, warnings);
    }
    supplements::doubt_unclear(sheets);
    descriptions::clear_unclear(sheets);
    joining::rename_conflicts(sheets);
    for row in sheets.iter_mut().flat_map(|sheet| &mut sheet.rows) {
        row.suspects.retain(|suspect| !choices.settle(suspect));
    }
}

/// Whether a table such as `Application,Depends on,Criticality` names only applications of another list.
fn only_adds_dependencies(position: usize, sheets: &[Sheet]) -> bool {
    let sheet = &sheets[position];
    let is_allowed = |role: Role| role.is_dependency() || role.is_record() || [Role::Name, Role::Tier].contains(&role);
    if !sheet.is_list() || !sheet.columns.roles().all(is_allowed) || !sheet.columns.roles().any(Role::is_dependency) {
        return false;
    }
    let mut listed = HashSet::new();
    for (_, other) in sheets.iter().enumerate().filter(|(at, other)| *at != position && other.is_list()) {
        listed.extend(other.rows.iter().map(|row| key(other.text(row, Role::Name))));
    }
    sheet.rows.iter().all(|row| listed.contains(&key(sheet.text(row, Role::Name))))
}

fn name_words(sheet: &Sheet, row: &Row) -> Vec<NameWord> {
    words(sheet.text(row, Role::Name)).iter().map(|word| NameWord::of(word)).collect()
}

/// Returns the offsets of the rows that stand for all others, such as `Overall system`.
fn summaries(sheet: &Sheet, all: &[Sheet]) -> HashSet<usize> {
    let is_whole = |word: &NameWord| matches!(word, NameWord::All | NameWord::Whole | NameWord::Total);
    let is_summary = |row: &&Row| {
        let words = name_words(sheet, row);
        words.iter().any(is_whole)
            && words.iter().all(|word| is_whole(word) || matches!(word, NameWord::Generic | NameWord::Estate))
            && !is_connected(sheet, row, all)
    };
    let rows: HashSet<usize> = sheet.rows.iter().filter(is_summary).map(|row| row.at).collect();
    if rows.len() < sheet.rows.len() { rows } else { HashSet::new() }
}

/// Returns the offsets of the rows without a tier or a target whose amounts are sums: of the rows since the last total,
/// or of all rows that have a tier or a target.
fn totals(sheet: &Sheet, all: &[Sheet]) -> HashSet<usize> {
    let is_ranked = |row: &Row| [Role::Tier, Role::Rto, Role::Rpo].iter().any(|role| sheet.cell(row, *role).is_some());
    let has_label =
        |row: &Row| name_words(sheet, row).iter().any(|word| matches!(word, NameWord::Total | NameWord::Sum));
    let mut totals = HashSet::new();
    if sheet.rows.iter().all(is_ranked) {
        return totals;
    }
    let mut ranked = Sum::default();
    for row in sheet.rows.iter().filter(|row| is_ranked(row)) {
        ranked.add(amounts(sheet, row));
    }
    let mut above = Sum::default();
    let mut section = Sum::default();
    for row in &sheet.rows {
        let amounts = amounts(sheet, row);
        // Equal amounts are common, so the sum of one row, or in a list without ranks, needs a word such as `Total`.
        let is_sum = |sum: &Sum| sum.equals(amounts) && (sum.rows > 1 && ranked.rows > 0 || has_label(row));
        if !is_ranked(row) && [&section, &above, &ranked].into_iter().any(is_sum) && !is_connected(sheet, row, all) {
            totals.insert(row.at);
            section = Sum::default();
        } else {
            section.add(amounts);
            above.add(amounts);
        }
    }
    totals
}

#[derive(Default)]
struct Sum {
    amounts: Amounts,
    rows: usize,
}

impl Sum {
    fn add(&mut self, amounts: Amounts) {
        self.rows += usize::from(amounts != [0.0; 3]);
        for (sum, amount) in self.amounts.iter_mut().zip(amounts) {
            *sum += amount;
        }
    }

    /// A total may leave some columns empty.
    fn equals(&self, amounts: Amounts) -> bool {
        let is_equal = |(amount, sum): (&f64, f64)| *amount == 0.0 || (amount - sum).abs() <= TOLERANCE * sum;
        amounts != [0.0; 3] && amounts.iter().zip(self.amounts).all(is_equal)
    }
}

/// Returns the amounts of a row, with zero for a cell that is empty or unreadable.
fn amounts(sheet: &Sheet, row: &Row) -> Amounts {
    let bytes = |role| sheet.cell(row, role).and_then(|mut cell| cell.size().ok()?).map_or(0.0, |size| size.bytes);
    let users = sheet.cell(row, Role::Users).and_then(|mut cell| cell.count().ok());
    [bytes(Role::Memory), bytes(Role::DataSize), users.map_or(0.0, f64::from)]
}

/// Whether a row has a part in any dependency. A directory can have the users of all applications.
fn is_connected(sheet: &Sheet, row: &Row, all: &[Sheet]) -> bool {
    let name = sheet.text(row, Role::Name).to_lowercase();
    let mentions = |other: &Sheet| {
        let mut columns: Vec<usize> = other.columns.dependencies().map(|(_, column)| column).collect();
        if !other.is_list() {
            columns.extend(other.columns.first(Role::Name));
        }
        let has_name = |row: &Row| columns.iter().any(|at| cell(&row.cells, *at).to_lowercase().contains(&name));
        other.rows.iter().any(has_name)
    };
    sheet.cell(row, Role::Needs).is_some() || sheet.cell(row, Role::NeededBy).is_some() || all.iter().any(mentions)
}

/// CSV and Markdown keep a merged cell only in its first row. Targets that group the names stand to their left.
fn check_merged_targets(sheet: &mut Sheet) {
    let name = sheet.columns.first(Role::Name).expect("a list has names");
    let targets = [Role::Rto, Role::Rpo].into_iter().filter_map(|role| sheet.columns.first(role));
    let Some(target) = targets.min().filter(|target| *target < name && !sheet.file.is_sheet()) else { return };
    let heading = &sheet.header[target];
    let doubt =
        format!("the cells under {} may be empty because they are merged: import the workbook itself", quote(heading));
    let question = Suspect::new(Role::Rto, heading, doubt).read_as("an empty cell states no target");
    for row in sheet.rows.iter_mut().skip_while(|row| cell(&row.cells, target).is_empty()) {
        if (0..name).all(|column| cell(&row.cells, column).is_empty()) {
            row.suspects.push(question.clone());
        }
    }
}
