//! Asks about the unread columns that could change a verdict. Their cells decide, so their language does not matter.

use super::application::Application;
use super::columns::Choices;
use super::dependencies;
use super::descriptions::confirms;
use super::names::key;
use super::protections::subject;
use super::remarks::{is_denial, is_none, is_unknown};
use super::roles::{Role, has_topic};
use super::sheet::{Row, Sheet, Suspect};
use super::values::Cell;
use super::vocabulary::headers::Topic;
use super::vocabulary::protections::{Term, terms};
use crate::cells::headings::words;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::{quote, some_of};
use hadr_core::spelling::folded;
use std::collections::HashSet;

/// A column with more distinct values holds names or free text.
const FEW_VALUES: usize = 12;
const NAMED_COLUMNS: usize = 10;

pub(super) fn check(sheets: &[Sheet], applications: &mut [Application], choices: &Choices, warnings: &mut Warnings) {
    let positions = dependencies::positions(sheets, applications);
    let find = |name: &str| positions.get(&key(name)).copied();
    let lists = || sheets.iter().filter(|sheet| sheet.is_list());
    let rows_with = |role| {
        let stating = lists().filter(move |sheet| sheet.columns.first(role).is_some());
        stating.flat_map(|sheet| sheet.rows.iter().map(move |row| (sheet, row)))
    };
    let sites: HashSet<String> =
        rows_with(Role::Site).map(|(sheet, row)| folded(sheet.text(row, Role::Site))).collect();
    let [with_protection, with_recovery_site] = [Role::Protection, Role::RecoverySite].map(|role| {
        rows_with(role).filter_map(|(sheet, row)| find(sheet.text(row, Role::Name))).collect::<HashSet<usize>>()
    });
    for sheet in lists() {
        // The applications for which no column states the protection, or none the DR site.
        let mut guessed = Vec::from_iter(sheet.rows.iter().filter_map(|row| find(sheet.text(row, Role::Name))));
        guessed.retain(|own| !applications[*own].is_hosted());
        guessed.retain(|own| !with_protection.contains(own) || !with_recovery_site.contains(own));
        let lacks_protection = guessed.iter().any(|own| !with_protection.contains(own));
        let mut candidates = Vec::new();
        let is_open = |column: &usize| !sheet.columns.is_read(*column) && !choices.declines(&sheet.header, *column);
        for column in (0..sheet.header.len()).filter(is_open) {
            let heading = &sheet.header[column];
            // Each filled cell, with its row and its application.
            let mut cells: Vec<(&str, &Row, usize)> = Vec::new();
            for row in &sheet.rows {
                let text = cell(&row.cells, column);
                if !is_none(text) && !is_unknown(text) {
                    cells.extend(find(sheet.text(row, Role::Name)).map(|application| (text, row, application)));
                }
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
                !is_rate
                    && !has_topic(heading, Topic::Tolerance)
                    && cell.duration().is_ok_and(|time| time.is_some_and(|time| time.0 > 0.0))
            };
            let is_usual = |count: usize| count > 0 && 2 * count >= cells.len();
            let mut ask = |question: &str, application: &mut Application, row, role, problem| {
                application.suspects.push(sheet.suspect_in(row, role, column, problem));
                warnings.add(format!("{question} {}", choices.hints.give_or_ignore), &quote(heading));
            };
            if is_usual(cells.iter().filter(|(text, _, own)| !others(text, *own).is_empty()).count()) {
                for &(text, row, own) in &cells {
                    // Either may be the one that waits.
                    for position in others(text, own).into_iter().flat_map(|other| [own, other]) {
                        let problem = "is not read, but names another application";
                        ask("are these columns dependencies?", &mut applications[position], row, Role::Needs, problem);
                    }
                }
            } else if is_usual(cells.iter().filter(|(text, ..)| is_time(text)).count()) {
                for &(_, row, own) in cells.iter().filter(|(text, ..)| is_time(text)) {
                    let one = &mut applications[own];
                    // Those that need it wait for its recovery too.
                    for (role, is_guessed) in [(Role::Needs, one.lacks_work()), (Role::Rpo, one.lacks_loss())] {
                        if is_guessed {
                            let problem = "is not read, but could replace a guess";
                            ask("are these columns recovery times, lags or backup intervals?", one, row, role, problem);
                        }
                    }
                }
            } else if !guessed.is_empty() && could_be_protection_or_site(sheet, column, &sites, lacks_protection) {
                candidates.push(quote(heading));
            } else {
                for &(text, row, own) in cells.iter().filter(|(text, ..)| mentions_protection(text)) {
                    let one = &mut applications[own];
                    if !one.is_hosted() && !confirms(sheet, row, text, subject(heading)) {
                        ask(
                            "do notes in these columns change a protection?",
                            one,
                            row,
                            Role::Protection,
                            "is not read",
                        );
                    }
                }
            }
        }
        if candidates.is_empty() {
            continue;
        }
        let question =
            format!("do these columns state the protection or the DR site? {}", choices.hints.give_or_ignore);
        candidates.iter().for_each(|heading| warnings.add(question.clone(), heading));
        let doubt =
            format!("an unread column may state the protection or the DR site: {}", some_of(candidates, NAMED_COLUMNS));
        for own in guessed {
            applications[own].suspects.push(Suspect { role: Role::RecoverySite, doubt: doubt.clone(), value: None });
        }
    }
}

/// Whether a column repeats a few words, or has a denial, one of these sites, or a protection where none is stated.
fn could_be_protection_or_site(sheet: &Sheet, column: usize, sites: &HashSet<String>, lacks_protection: bool) -> bool {
    let mut texts = Vec::from_iter(sheet.rows.iter().map(|row| cell(&row.cells, column)));
    texts.retain(|text| text.contains(char::is_alphabetic) && !is_unknown(text));
    let distinct: HashSet<String> = texts.iter().map(|text| folded(text)).collect();
    distinct.len() < texts.len() && distinct.len() <= FEW_VALUES
        || !distinct.is_disjoint(sites)
        || texts.iter().any(|text| is_denial(text) || lacks_protection && mentions_protection(text))
}

fn mentions_protection(text: &str) -> bool {
    terms(&words(text)).into_iter().any(|term| match term {
        Term::Backup | Term::Snapshot | Term::Standby | Term::Failover => true,
        // Unlike the title in `Dr Lee`.
        Term::Dr => !text.contains("Dr"),
        _ => term.is_replica(),
    })
}
