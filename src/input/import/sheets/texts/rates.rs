//! Reads the currency, the factor and the period of a loss, in a header or around a number.

use crate::cells::headings::words;
use crate::cells::units::Unit;
use crate::import::sheets::vocabulary::headers::factor;
use hadr_core::seconds::HOUR;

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
pub(super) fn period(text: &str) -> Option<f64> {
    let words = words(&text.replace('/', " per "));
    if words.iter().any(|word| word == "hourly") {
        return Some(HOUR);
    }
    let mut rates = words.windows(2).filter(|pair| ["per", "an", "pro", "je", "par", "por"].contains(&&*pair[0]));
    rates.find_map(|pair| if pair[1] == "h" { Some(HOUR) } else { Unit::of(&pair[1]).map(|unit| unit.seconds) })
}

/// What stands around a number, or in its header.
pub(in crate::import::sheets) struct RateMarks {
    pub currency: Option<String>,
    pub factor: Option<f64>,
    /// The time to which the amount applies, in seconds.
    pub period: Option<f64>,
    pub has_other_words: bool,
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
