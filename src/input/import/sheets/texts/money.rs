//! Reads what an hour without an application costs.

use super::rates::{RateMarks, period};
use super::remarks::without_note;
use super::values::Cell;
use crate::cells::numbers::{Evidence, Number};
use hadr_core::numerals::trim_zeros;
use hadr_core::seconds::HOUR;

/// Returns the loss per hour as a scenario states money. The header supplies the currency, the factor and the period
/// that the cell lacks.
pub(in crate::import::sheets) fn per_hour(cell: &Cell) -> Option<String> {
    let text = without_note(cell.text).trim_start_matches(['~', '≈', ' ']);
    let (before, rest) = text.split_at(text.find(|letter: char| letter.is_ascii_digit())?);
    let (digits, after) = rest.split_at(rest.rfind(|letter: char| letter.is_ascii_digit())? + 1);
    let own_period = period(after);
    let after = if own_period.is_some() { after.split('/').next()?.split(" per ").next()? } else { after };

    let own = RateMarks::of(&format!("{before} {after}"));
    let of_header = &cell.heading.notation().rate;
    let scale = own.factor.or(of_header.factor).unwrap_or(1.0);
    let number = Number::read(digits).filter(|_| !own.has_other_words)?;
    // No price has three decimals.
    let number = match number.evidence {
        Evidence::Ambiguous(_) if scale == 1.0 => number.as_thousands(),
        _ => cell.settle(number)?,
    };
    let amount = number.value * scale * HOUR / own_period.or(of_header.period).unwrap_or(HOUR);
    let amount = trim_zeros(format!("{:.2}", Some(amount).filter(|amount| *amount < 1e15)?));
    Some(match own.currency.or_else(|| of_header.currency.clone()) {
        Some(code) if code.chars().count() > 1 => format!("{amount} {code}"),
        symbol => format!("{}{amount}", symbol.unwrap_or_default()),
    })
}
