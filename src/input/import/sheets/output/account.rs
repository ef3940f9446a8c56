//! Says how each table was understood: which column was taken for what, and which was ignored.

use crate::cells::units::UNITS;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::remarks::{is_none, is_unknown};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::tiers;
use crate::import::sheets::vocabulary::cells::Direction;
use crate::import::sheets::vocabulary::names::NameWord;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::{plural, quote, some_of};
use std::collections::{BTreeMap, BTreeSet};

/// The lines that describe the tables. What is doubtful also becomes a warning.
pub(in crate::import) fn describe(sheets: &[Sheet], choices: &Choices, warnings: &mut Warnings) -> Vec<String> {
    let mut lines = Vec::new();
    for sheet in sheets {
        lines.push(title(sheet));
        lines.extend(sheet.tier.map(|tier| format!("  its title: tier {tier}")));
        for (column, name) in sheet.header.iter().enumerate() {
            if sheet.columns.is_read(column) {
                let meanings = sheet.columns.roles_of(column).map(|role| meaning(sheet, role, column, warnings));
                let mark = if sheet.columns.is_proposed(column) { " (proposed)" } else { "" };
                lines.push(format!("  {}: {}{mark}", quote(name), Vec::from_iter(meanings).join("; ")));
            }
        }
        let mut ignored = Vec::new();
        for column in sheet.unread_columns() {
            let name = sheet.column_name(column);
            if !choices.ignores(&sheet.header, column) && !choices.ignores_name(&name) {
                warnings.ask(format!("these columns were not read; {}", choices.hints.give_role), &name);
            }
            ignored.push(quote(&name));
        }
        if !ignored.is_empty() {
            lines.push(format!("  ignored: {}", some_of(ignored, 30)));
        }
        warn_of_direction(sheet, choices, warnings);
    }
    lines
}

fn title(sheet: &Sheet) -> String {
    let kind = match sheet.columns.first(Role::Team) {
        _ if sheet.is_list() => "applications",
        _ if !sheet.is_lookup() => "dependencies",
        Some(_) => "teams",
        None => "tiers",
    };
    let is_table = sheet.file.part.is_some() && !sheet.file.is_sheet();
    let title = if is_table { format!(" ({})", quote(sheet.file.title())) } else { String::new() };
    let start = if sheet.has_header { "below" } else { "from" };
    format!("Read {} of {kind} {start} {}{title}:", plural(sheet.rows.len(), "row"), sheet.file.locate(sheet.at))
}

fn meaning(sheet: &Sheet, role: Role, column: usize, warnings: &mut Warnings) -> String {
    let notation = sheet.headings[column].notation();
    let word = match role {
        Role::Name if !sheet.is_list() => Role::Caller.word(),
        Role::Needs if !sheet.is_list() => Role::Callee.word(),
        _ => role.word(),
    };
    let detail = match role {
        Role::Tier => {
            warn_of_equal_tiers(sheet, warnings);
            Some(if notation.top_score.is_some() { "the highest first" } else { "the lowest first" }.into())
        }
        Role::Order => Some("the lowest first within its tier".into()),
        Role::Rto
        | Role::Rpo
        | Role::Recovery
        | Role::Failover
        | Role::TestRecovery
        | Role::TestLoss
        | Role::Lag
        | Role::BackupInterval
        | Role::LogInterval => {
            let unit = UNITS.iter().find(|unit| Some(unit.seconds) == notation.durations.unit);
            unit.map(|unit| format!("numbers in {}", unit.role))
        }
        Role::Memory | Role::DataSize => notation.size_unit.map(|(unit, _)| format!("numbers in {unit}")),
        Role::Users => (notation.factor > 1.0).then(|| format!("times {}", notation.factor)),
        Role::Needs | Role::NeededBy => example(sheet, role, column),
        _ => None,
    };
    let variant = if role.is_of_test() { "as an estimate and no test" } else { "or the lag of a replica" };
    let variant = sheet.columns.has_variant(role).then(|| variant.into());
    Vec::from_iter([word.to_owned()].into_iter().chain(variant).chain(detail)).join(", ")
}

fn warn_of_equal_tiers(sheet: &Sheet, warnings: &mut Warnings) {
    let texts: BTreeSet<&str> = sheet.rows.iter().map(|row| sheet.text(row, Role::Tier)).collect();
    let mut names: BTreeMap<u32, BTreeMap<String, &str>> = BTreeMap::new();
    for text in texts.into_iter().filter(|text| !text.contains(char::is_numeric)) {
        if let Some(tier) = tiers::by_name(text) {
            names.entry(tier).or_default().insert(tiers::key(text), text);
        }
    }
    for names in names.values() {
        let quoted: Vec<String> = names.values().map(|name| quote(name)).collect();
        if quoted.len() > 1 {
            warnings.add("these tiers got the same number; write numbers to tell them apart", &quoted.join(" and "));
        }
    }
}

/// The first dependency in a column, as a sentence.
fn example(sheet: &Sheet, role: Role, column: usize) -> Option<String> {
    sheet.rows.iter().find_map(|row| {
        let other = cell(&row.cells, column);
        let mut pair = [sheet.text(row, Role::Name), other];
        match Direction::of(sheet.text(row, Role::Relation)) {
            _ if is_none(other) || is_unknown(other) || NameWord::is_outside(pair[0]) => return None,
            Direction::Reversed => pair.reverse(),
            Direction::Stated | Direction::Unstated if role == Role::NeededBy => pair.reverse(),
            Direction::Stated | Direction::Unstated => {}
            Direction::NoDependency | Direction::Unknown => return None,
        }
        Some(format!("so {} needs {}", quote(pair[0]), quote(pair[1])))
    })
}

/// `From` and `To` may describe a flow of data, whose receiver needs its sender.
fn warn_of_direction(sheet: &Sheet, choices: &Choices, warnings: &mut Warnings) {
    let Some(column) = sheet.columns.first(Role::Needs) else { return };
    let is_vague = !sheet.is_list() && sheet.headings[column].notation().names_receivers;
    let is_stated = |row| Direction::of(sheet.text(row, Role::Relation)) != Direction::Unstated;
    if is_vague && !choices.has(Role::Callee) && !sheet.rows.iter().all(is_stated) {
        let help = choices.hints.exchange_columns;
        let message = format!("these headers do not say who needs whom; if it is the other way round, {help}");
        let caller = sheet.columns.first(Role::Name).expect("a table has names");
        let example = example(sheet, Role::Needs, column).unwrap_or_default();
        warnings
            .add(message, &format!("{} and {}, {example}", quote(&sheet.header[caller]), quote(&sheet.header[column])));
    }
}
