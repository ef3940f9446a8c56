//! Cells that state no value, and remarks beside a value.

use super::roles::is_among;
use crate::cells::headings::{without_remark, words};

pub(super) const RANGE_MARKS: [&str; 4] = [" to ", "–", "—", "-"];

const NONE: [&str; 11] = ["", "-", "--", "–", "—", "n/a", "na", "n.a.", "null", "none", "not applicable"];

/// Whether a cell says that there is no such thing.
pub(super) fn is_none(text: &str) -> bool {
    is_one_of(text, &NONE) || is_stateless(text)
}

/// `No`, `None` or a dash, but not an empty cell.
pub(super) fn is_denial(text: &str) -> bool {
    !text.is_empty() && (is_one_of(text, &NONE) || is_one_of(text, &["no", "n", "false", "not replicated"]))
}

/// `None (stateless)`, which is clear in any column. There, `N/A (no data)` may mean that the value is not known.
pub(super) fn is_plainly_stateless(text: &str) -> bool {
    is_stateless(text) && is_one_of(text, &NONE) && text.to_lowercase().contains("stateless")
}

/// Whether a cell says that its application holds no data, as `0 (stateless)` or `N/A - no data` does.
pub(super) fn is_stateless(text: &str) -> bool {
    const NOTHING: &str = "0 0s 0m 0h zero none n a na s min minutes h hours service app application is";
    let says_so = |text: &str| {
        let text = text.to_lowercase().replace("not applicable", "");
        let key: String = words(&text).into_iter().filter(|word| !is_among(word, NOTHING)).collect();
        is_among(&key, "stateless nostate nodata nodatastored nopersistentdata nopersistentstate statelessnodata")
    };
    // A quick test, since every cell comes here.
    let may_say_so =
        text.as_bytes().windows(4).any(|part| [b"stat", b"data"].iter().any(|stem| part.eq_ignore_ascii_case(*stem)));
    // `No data` alone may mean that the value is not known.
    may_say_so && !without_note(text).eq_ignore_ascii_case("no data") && (says_so(text) || says_so(without_note(text)))
}

/// Whether a cell says that its value is not known.
pub(super) fn is_unknown(text: &str) -> bool {
    is_one_of(text, &["", "?", "tbd", "tbc", "tba", "todo", "unknown", "#n/a"])
}

/// Whether a cell holds what a spreadsheet shows for a broken formula.
pub(super) fn is_formula_error(text: &str) -> bool {
    ["#REF!", "#VALUE!", "#NAME?", "#DIV/0!", "#NUM!", "#NULL!"].contains(&text)
}

/// `4 h` for `4 h (weekdays)` or `4 h*`. A cell that is all remark stays as it is.
pub(super) fn without_note(text: &str) -> &str {
    let value = without_remark(text).trim_end_matches(['*', '†', ' ', '\n']);
    if value.is_empty() { text } else { value }
}

/// Whether a cell has a remark that says how, and not when, as `Daily (snapshot)` does.
pub(super) fn names_only_method(text: &str) -> bool {
    const METHODS: &str = "snapshot snapshots dump full incremental differential tested measured";
    let remark = words(text.strip_prefix(without_note(text)).unwrap_or_default());
    !remark.is_empty() && remark.iter().all(|word| is_among(word, METHODS))
}

fn is_one_of(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| without_note(text).eq_ignore_ascii_case(word))
}
