//! How every chart marks a verdict that has conditions.

use crate::format::terms;
use hadr_results::Held;

pub(super) const FOOTNOTE: &str = "* with conditions";

pub(super) fn verdict_word(held: Held, is_conditional: bool) -> &'static str {
    match held {
        Held::Met if is_conditional => "PASS*",
        Held::Missed if is_conditional => "FAIL*",
        _ => terms::verdict(held).0,
    }
}

/// [`verdict_word`] among applications. Empty without a target.
pub(super) fn application_word(verdict: Option<Held>, is_conditional: bool) -> &'static str {
    match verdict {
        Some(held @ Held::Untested) => terms::application_verdict(held).0,
        _ => verdict.map_or("", |held| verdict_word(held, is_conditional)),
    }
}
