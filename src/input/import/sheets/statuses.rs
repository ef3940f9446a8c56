//! Doubts an application if a column that is not read, such as `Replication status`, takes its protection back.

use super::clauses::Method;
use super::columns::Choices;
use super::descriptions::confirms;
use super::protections::subject;
use super::remarks::{has_mark, is_denial, is_stateless};
use super::roles::{Role, is_among, significant_words};
use super::sheet::Sheet;
use super::vocabulary::protections::{Term, is_year};
use crate::cells::headings::words;
use crate::tabular::cell;

const REPLICATION: &str = "replication replicated replica replicas mirror mirrored mirroring";
const BACKUPS: &str = "backup backups backed offsite";
const PROTECTION: &str = "dr disaster protection protected";
/// A header with only these beside its topic asks whether or how often, so that any answer but a yes may weaken it.
const QUESTIONS: &str = "status state health enabled configured working active ok place up is has current copy copies \
    recovery job data method strategy frequency interval schedule lag delay";
/// Under a header with one of these, it is a yes that weakens.
const FAULTS: &str = "broken failed failing failures errors issues problems gaps excluded";
/// These make it a column of people, dates or wishes.
const UNRELATED: &str = "owner owners contact lead manager admin team by date planned target required";
const AFFIRMING: &str = "yes y true ok healthy enabled active good green success successful succeeded running working \
    protected configured complete completed passed normal on in place sync synced synchronized ✓ ✔ ✅";
const WEAKENING: &str = "partial partially degraded lagging behind error errors failure missing overdue untested";

pub(super) fn check(sheet: &mut Sheet, choices: &Choices) {
    for column in 0..sheet.header.len() {
        let heading = &sheet.header[column];
        let header = significant_words(&heading.replace("ff-site", "ffsite").replace("ff site", "ffsite"));
        let has = |list| header.iter().any(|word| is_among(word, list));
        let is_declined = choices.declines(&sheet.header, column);
        let has_topic = [REPLICATION, BACKUPS, PROTECTION].into_iter().any(has);
        if sheet.columns.is_read(column) || is_declined || !has_topic || has(UNRELATED) {
            continue;
        }
        let method = subject(heading).or(has("backed offsite").then_some(Method::Backups));
        for position in 0..sheet.rows.len() {
            let row = &sheet.rows[position];
            let text = cell(&row.cells, column);
            let has_data =
                !is_stateless(sheet.text(row, Role::Protection)) && !is_stateless(sheet.text(row, Role::Rpo));
            let is_doubt = if has(FAULTS) {
                !is_denial(text) && text != "0"
            } else {
                may_weaken(text, &header) && !confirms(sheet, row, text, method)
            };
            if is_doubt && has_data && !text.is_empty() {
                let suspect = sheet.suspect_in(row, Role::Protection, column, "is not read");
                sheet.rows[position].suspects.push(suspect);
            }
        }
    }
}

/// Under a header about a detail, such as `Backup tool`, only a denial or a fault does.
fn may_weaken(text: &str, header: &[String]) -> bool {
    let words = words(&text.replace("ff-site", "ffsite"));
    let is_in = |word: &String, lists: &[&str]| lists.iter().any(|list| is_among(word, list));
    let is_negative = |term: Term| term.is_denial() || term == Term::OutOfService;
    let denies = words.iter().any(|word| is_negative(Term::of(word)) || is_among(word, WEAKENING));
    let is_question = header.iter().all(|word| is_in(word, &[REPLICATION, BACKUPS, PROTECTION, QUESTIONS]));
    let affirms = text.to_lowercase().split_whitespace().all(|word| is_among(word, AFFIRMING));
    let is_date = words.iter().any(|word| is_year(word)) || words.len() > 1 && !text.contains(char::is_alphabetic);
    denies || is_question && (has_mark(text) || !affirms && !is_date)
}
