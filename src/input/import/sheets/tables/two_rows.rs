//! Merges a header of two rows into one name for each column.
//!
//! The upper row names groups of columns, and the lower one their members or their units. `Target` below `Data loss`
//! becomes `Target (Data loss)`, and `(hours)` below `RTO` becomes `RTO (hours)`.

use super::reading::read_header;
use crate::import::sheets::data::choices::{Choices, is_twin};
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::roles::{Role, significant_words, stems};
use crate::import::sheets::vocabulary::stems::Stem;
use crate::tabular::{File, HeaderCandidate, cell, has_digit};
use std::collections::BTreeSet;

/// The one or two rows of a header.
pub(super) struct HeaderRows {
    /// The row that the search has found, with the merged names.
    pub row: HeaderCandidate,
    /// The byte offset of the other row.
    pub second_row: Option<usize>,
}

impl HeaderRows {
    pub fn single(row: HeaderCandidate) -> Self {
        Self { row, second_row: None }
    }
}

/// A row next to the one that the search has found.
struct Neighbor {
    /// Its byte offset.
    at: usize,
    texts: Vec<String>,
}

/// Merges a row with the one above it, or else with the one below. Returns `None` if neither is a part of the header.
pub(super) fn merge(file: File, row: &HeaderCandidate, choices: &Choices) -> Option<HeaderRows> {
    let with_names = |names, at| {
        let mut row = row.clone();
        row.names = names;
        HeaderRows { row, second_row: Some(at) }
    };
    let mut above = None;
    let mut below = None;
    // Whoever reads the table reports a malformed row.
    _ = row.layout.rows(file, 0, &mut |cells, at| {
        let texts = (0..row.names.len().max(cells.len())).map(|column| cell(cells, column).into()).collect();
        if at < row.layout.header {
            above = Some(Neighbor { at, texts });
        } else if at > row.layout.header {
            below = Some(Neighbor { at, texts });
        }
        Ok(below.is_none())
    });
    if let Some(Neighbor { at, texts }) = above.filter(|above| !file.is_banner(above.at))
        && let Some(names) = with_upper_row(&texts[..row.names.len()], &row.names, choices)
    {
        return Some(with_names(names, at));
    }
    let Neighbor { at, texts } = below.filter(|below| !file.is_banner(below.at))?;
    let mut upper = row.names.clone();
    upper.resize(texts.len(), String::new());
    Some(with_names(with_lower_row(&upper, &texts, choices)?, at))
}

/// Returns the merged names if the upper row tells equal names apart, has the header of the names, or adds a role.
fn with_upper_row(upper: &[String], lower: &[String], choices: &Choices) -> Option<Vec<String>> {
    let filled = Vec::from_iter(upper.iter().filter(|text| !text.is_empty()));
    let first_filled = |texts: &[String]| texts.iter().position(|text| !text.is_empty());
    // A title has one text at the start of its row, and a line such as `Version: 2` has a value.
    let is_title = BTreeSet::from_iter(&filled).len() < 2 && first_filled(upper) <= first_filled(lower);
    let has_values = filled.iter().any(|text| has_digit(text) || text.contains(':'));
    if is_title {
        return None;
    }
    let names = merged_names(upper, lower, choices);
    let parts_twins = (0..lower.len()).any(|column| is_twin(lower, column) && names[column] != lower[column]);
    let adds_names = read_header(&names, choices).first(Role::Name).is_some_and(|column| lower[column].is_empty());
    let completes = filled.len() > 1 && (parts_twins || adds_names);
    (completes || !has_values && has_more_roles(&names, lower, choices)).then_some(names)
}

/// Returns the merged names if the lower row has only words, and has no name of its own or adds a role to a group.
fn with_lower_row(upper: &[String], lower: &[String], choices: &Choices) -> Option<Vec<String>> {
    let own = Vec::from_iter(
        (0..lower.len()).filter(|column| !lower[*column].is_empty() && lower[*column] != upper[*column]),
    );
    if own.len() < 2 || own.iter().any(|column| has_digit(&lower[*column])) {
        return None;
    }
    let names = merged_names(upper, lower, choices);
    // A stored choice must go on naming its column.
    if own.iter().any(|column| choices.mentions(&upper[*column]) && !names.contains(&upper[*column])) {
        return None;
    }
    let lacks_name = read_header(upper, choices).first(Role::Name).is_some_and(|column| !own.contains(&column));
    let has_group =
        own.iter().any(|&column| column > 0 && (upper[column].is_empty() || upper[column] == upper[column - 1]));
    let has_units = own.iter().all(|column| significant_words(&lower[*column]).is_empty());
    (lacks_name && (has_group || has_units) || has_group && has_more_roles(&names, upper, choices)).then_some(names)
}

fn has_more_roles(header: &[String], other: &[String], choices: &Choices) -> bool {
    let count = |header| read_header(header, choices).roles().filter(|role| !role.is_of_calls()).count();
    count(header) > count(other)
}

fn merged_names(upper: &[String], lower: &[String], choices: &Choices) -> Vec<String> {
    // A merged cell of a sheet has its text in all its columns. In CSV, only the first has it.
    let repeats_groups = upper.array_windows().any(|[one, next]| !one.is_empty() && one == next);
    let mut names = Vec::new();
    let mut group = "";
    for (column, (above, name)) in upper.iter().zip(lower).enumerate() {
        if name.is_empty() || name == above {
            group = "";
            names.push(above.clone());
            continue;
        }
        if !above.is_empty() || repeats_groups {
            group = above;
        }
        if group.is_empty() || !is_twin(lower, column) && stands_alone(name, group, choices) {
            names.push(name.clone());
        } else if significant_words(name).is_empty() {
            names.push(format!("{group} {name}"));
        } else {
            names.push(format!("{name} ({group})"));
        }
    }
    names
}

/// Whether a name needs no group, because it is chosen or known. `RTO` below `Achieved` is no target, though.
fn stands_alone(name: &str, group: &str, choices: &Choices) -> bool {
    let denies_target = stems(group).has_any(&[Stem::Estimate, Stem::Test]);
    let known = Heading::read(name).known_in_list();
    choices.mentions(name) || known.is_some_and(|known| !(known.role.is_target() && denies_target))
}
