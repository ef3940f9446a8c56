//! Reads what an hour without an application costs.

use super::application::Application;
use super::remarks::without_note;
use super::values::Cell;
use super::vocabulary::headers::factor;
use crate::cells::headings::words;
use crate::cells::numbers::{Evidence, Number};
use crate::cells::units::Unit;
use crate::import::warnings::Warnings;
use hadr_core::numerals::trim_zeros;
use hadr_core::phrase::quote;
use hadr_core::seconds::HOUR;
use hadr_core::value::Money;
use hadr_results::estate::LOSS_PER_HOUR;
use std::collections::BTreeSet;

const SYMBOLS: [char; 5] = ['$', '€', '£', '¥', '₹'];
/// A header has many words of three capitals, so only these are taken for currencies there.
const CODES: [&str; 12] = ["USD", "EUR", "GBP", "CHF", "JPY", "INR", "CAD", "AUD", "SEK", "NOK", "DKK", "PLN"];

/// Whether a header is like `Loss per hour` or `Downtime cost (£/h)`. `Cost per hour` may be that of running it.
pub(super) fn is_loss_rate(header: &str) -> bool {
    let words = words(header);
    let has = |known: &[&str]| words.iter().any(|word| known.contains(&word.as_str()));
    let is_loss = has(&["loss", "lost"]) || has(&["cost", "impact"]) && has(&["downtime", "outage", "financial"]);
    is_loss && !has(&["data"]) && period(header).is_some()
}

/// Returns the seconds of `per day`, `/h` or `hourly`.
fn period(text: &str) -> Option<f64> {
    let words = words(&text.replace('/', " per "));
    if words.iter().any(|word| word == "hourly") {
        return Some(HOUR);
    }
    let mut rates = words.windows(2).filter(|pair| ["per", "an", "pro", "je", "par", "por"].contains(&&*pair[0]));
    rates.find_map(|pair| if pair[1] == "h" { Some(HOUR) } else { Unit::of(&pair[1]).map(|unit| unit.seconds) })
}

/// Returns the loss per hour as a scenario states money. The header supplies the currency, the factor and the period
/// that the cell lacks.
pub(super) fn per_hour(cell: &Cell) -> Option<String> {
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

/// What stands around a number, or in its header.
pub(super) struct RateMarks {
    currency: Option<String>,
    factor: Option<f64>,
    /// The time to which the amount applies, in seconds.
    period: Option<f64>,
    has_other_words: bool,
}

impl RateMarks {
    pub fn of(text: &str) -> Self {
        let currency = text.chars().find(|letter| SYMBOLS.contains(letter)).map(String::from);
        let mut marks = Self {
            currency,
            has_other_words: text.contains(['-', '−', '<', '>', '%']),
            factor: None,
            period: period(text),
        };
        for word in text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()) {
            let code = word.to_uppercase();
            match code.as_str() {
                _ if CODES.contains(&code.as_str()) => marks.currency = Some(code),
                "K" | "000" | "000S" => marks.factor = Some(1e3),
                "M" | "MIO" => marks.factor = Some(1e6),
                _ if factor(word) > 1.0 => marks.factor = Some(factor(word)),
                _ => marks.has_other_words = true,
            }
        }
        marks
    }
}

/// Warns of the rates that give no loss.
pub(super) fn check(applications: &[Application], warnings: &mut Warnings) {
    let mut currencies = BTreeSet::new();
    for text in applications.iter().filter_map(|one| one.details.get(LOSS_PER_HOUR)) {
        match text.parse::<Money>() {
            Ok(rate) => currencies.extend(Some(rate.currency).filter(|currency| !currency.is_empty())),
            Err(_) => {
                warnings.add("these losses per hour were not read; write one amount, such as `£2000`", &quote(text))
            }
        }
    }
    for currency in currencies.iter().filter(|_| currencies.len() > 1) {
        warnings.add(
            "the losses per hour are in several currencies, so no loss is computed; convert them to one",
            currency,
        );
    }
}
