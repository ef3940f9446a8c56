//! Asks about the unread columns that could change a verdict. Their cells decide, so their language does not matter.

use super::application::Application;
use super::columns::Choices;
use super::dependencies;
use super::names::key;
use super::remarks::{is_none, is_unknown};
use super::roles::Role;
use super::sheet::{Row, Sheet};
use super::values::Cell;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::quote;

pub(super) fn check(sheets: &[Sheet], applications: &mut [Application], choices: &Choices, warnings: &mut Warnings) {
    let positions = dependencies::positions(sheets, applications);
    let find = |name: &str| positions.get(&key(name)).copied();
    for sheet in sheets.iter().filter(|sheet| sheet.is_list()) {
        let is_open = |column: &usize| !sheet.columns.is_read(*column) && !choices.declines(&sheet.header, *column);
        for column in (0..sheet.header.len()).filter(is_open) {
            let heading = &sheet.header[column];
            // Each filled cell, with its row and its application.
            let mut cells: Vec<(&str, &Row, usize)> = Vec::new();
            for row in &sheet.rows {
                let text = cell(&row.cells, column);
                let own = find(sheet.text(row, Role::Name)).filter(|_| !is_none(text) && !is_unknown(text));
                cells.extend(own.map(|own| (text, row, own)));
            }
            let others = |text, own| {
                let named = dependencies::names(text, &|name| find(name).is_some()).into_iter().filter_map(find);
                // Any number would fit a column that counts the rows.
                Vec::from_iter(named.filter(|other| *other != own && text.contains(char::is_alphabetic)))
            };
            let is_time = |text| {
                let mut cell = Cell { text, heading, is_comma_separated: false, doubts: Vec::new() };
                // The unit of `Cost per hour` is not that of its cells.
                let is_rate = heading.contains(['$', '€', '£']) || heading.to_lowercase().contains(" per ");
                !is_rate && cell.duration().is_ok_and(|time| time.is_some_and(|time| time.0 > 0.0))
            };
            let mut ask = |question: &str, application: &mut Application, row, role, problem| {
                application.suspects.push(sheet.suspect_in(row, role, column, problem));
                warnings.add(format!("{question} {}", choices.hints.give_or_ignore), &quote(heading));
            };
            if 2 * cells.iter().filter(|(text, _, own)| !others(text, *own).is_empty()).count() >= cells.len() {
                for &(text, row, own) in &cells {
                    // Either may be the one that waits.
                    for position in others(text, own).into_iter().flat_map(|other| [own, other]) {
                        let problem = "is not read, but names another application";
                        ask("are these columns dependencies?", &mut applications[position], row, Role::Needs, problem);
                    }
                }
            } else if 2 * cells.iter().filter(|(text, ..)| is_time(text)).count() >= cells.len() {
                for &(_, row, own) in cells.iter().filter(|(text, ..)| is_time(text)) {
                    let one = &mut applications[own];
                    // Those that need it wait for its recovery too.
                    for (role, is_guessed) in [(Role::Needs, one.lacks_work()), (Role::Rpo, one.lacks_loss())] {
                        if is_guessed {
                            let problem = "is not read, but could replace a guess";
                            ask("do these columns state times that are guessed?", one, row, role, problem);
                        }
                    }
                }
            }
        }
    }
}
