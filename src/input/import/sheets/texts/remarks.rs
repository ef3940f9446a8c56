//! Cells that state no value, and remarks beside a value.

use crate::cells::headings::{without_remark, words};
use crate::import::sheets::vocabulary::cells::{BLANKS, Blank, STATELESS};

/// These question a value, or refer to a footnote.
const MARKS: [char; 8] = ['?', '？', '*', '†', '‡', '¹', '²', '³'];

/// Whether a cell says that there is no such thing.
pub(in crate::import::sheets) fn is_none(text: &str) -> bool {
    text.is_empty() || matches!(blank(text), Some(Blank::None | Blank::NotApplicable)) || is_stateless(text)
}

pub(in crate::import::sheets) fn is_not_applicable(text: &str) -> bool {
    blank(text) == Some(Blank::NotApplicable)
}

/// `No`, `None` or a dash, but not an empty cell.
pub(in crate::import::sheets) fn is_denial(text: &str) -> bool {
    matches!(blank(text), Some(Blank::None | Blank::NotApplicable | Blank::No))
}

/// `None (stateless)`, which is clear in any column. There, `N/A (no data)` may mean that the value is not known.
pub(in crate::import::sheets) fn is_plainly_stateless(text: &str) -> bool {
    is_stateless(text) && is_denial(text) && text.to_lowercase().contains("stateless")
}

/// Whether a cell says that its application holds no data, as `0 (stateless)` or `N/A - no data` does.
pub(in crate::import::sheets) fn is_stateless(text: &str) -> bool {
    // `No data` alone may mean that the value is not known.
    !without_note(text).eq_ignore_ascii_case("no data") && (says_stateless(text) || says_stateless(without_note(text)))
}

/// Whether it says that and nothing else, unlike `Stateless (except uploads)`.
pub(in crate::import::sheets) fn is_wholly_stateless(text: &str) -> bool {
    says_stateless(text) && !has_mark(text)
}

fn says_stateless(text: &str) -> bool {
    // A quick test, since every cell comes here.
    let may_say_so =
        text.as_bytes().windows(4).any(|part| [b"stat", b"data"].iter().any(|stem| part.eq_ignore_ascii_case(*stem)));
    may_say_so && STATELESS.spells(&words(&text.to_lowercase().replace("not applicable", "")))
}

/// Whether a cell says that its value is not known.
pub(in crate::import::sheets) fn is_unknown(text: &str) -> bool {
    text.is_empty() || blank(text) == Some(Blank::Unknown)
}

pub(in crate::import::sheets) fn has_mark(text: &str) -> bool {
    text.contains(MARKS)
}

/// Whether a cell holds what a spreadsheet shows for a broken formula.
pub(super) fn is_formula_error(text: &str) -> bool {
    ["#REF!", "#VALUE!", "#NAME?", "#DIV/0!", "#NUM!", "#NULL!"].contains(&text)
}

/// `4 h` for `4 h (weekdays)`, `4 h*` or `4 h?`. A cell that is all remark stays as it is.
pub(in crate::import::sheets) fn without_note(text: &str) -> &str {
    let value = without_remark(text).trim_end_matches(|c: char| MARKS.contains(&c) || c.is_whitespace());
    if value.is_empty() { text } else { value }
}

/// What `without_note` leaves out.
pub(in crate::import::sheets) fn note(text: &str) -> &str {
    &text[without_note(text).len()..]
}

fn blank(text: &str) -> Option<Blank> {
    BLANKS.get(&without_note(text).to_lowercase())
}
