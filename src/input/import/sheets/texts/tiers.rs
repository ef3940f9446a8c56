//! Reads a tier: a number, a letter or a name. The lowest number is the most urgent.

use super::remarks::{note, without_note};
use crate::cells::headings::words;
use crate::cells::numbers::Number;
use crate::import::sheets::vocabulary::cells::{CLASS_LABELS, RANGE_MARKS, TIER_LABELS, TIERS};
use crate::import::sheets::vocabulary::stems::{Stem, Stems};

/// `1`, `Tier 1`, `P1` or `1 - Critical`.
pub(super) fn by_number(text: &str) -> Option<u32> {
    // A symbol may precede it, but no sign or bound.
    let text = text.trim_start_matches(|c: char| c == ' ' || c > '\u{25ff}' && !c.is_alphanumeric());
    let mut unprefixed = text.trim_start_matches(char::is_alphabetic);
    if unprefixed != text {
        unprefixed = unprefixed.trim_start_matches(|c: char| c == '-' || c.is_whitespace());
    }
    let (digits, rest) = Number::split(unprefixed);
    // `1a` and `1-2` would lose their order.
    let is_single = !unprefixed[digits.len()..].starts_with(char::is_alphabetic) && !rest.contains(char::is_numeric);
    let is_number = is_single && digits.contains(|c: char| c.is_ascii_digit());
    if is_number { whole(Number::read(digits)?) } else { None }
}

/// `Gold`, `Mission critical`, `Tier B` or `B - High`, of which the first part counts.
pub(in crate::import::sheets) fn by_name(text: &str) -> Option<u32> {
    TIERS.get(&key(text))
}

/// `Gold`, `P1` or `1 - Critical`, without a remark. None for `1`, `Tier 1` and a range.
pub(in crate::import::sheets) fn own_name(text: &str) -> Option<&str> {
    let name = without_note(text);
    let has_word = name.to_lowercase().trim_start_matches("tier").contains(char::is_alphabetic);
    (has_word && is_tier(name)).then_some(name)
}

pub(in crate::import::sheets) fn is_tier(text: &str) -> bool {
    by_number(without_note(text)).or_else(|| by_name(text)).is_some()
}

/// The highest score, if a header such as `Criticality (5 = highest)` makes that the most urgent.
pub(in crate::import::sheets) fn top_score(header: &str) -> Option<u32> {
    let mut words = words(note(header));
    words.retain(|word| word != "most" && word != "is");
    let explained =
        words.array_windows().filter_map(|[number, word]| Some((TIERS.get(word)?, number.parse::<u32>().ok()?)));
    let (urgency, score) = explained.min()?;
    let highest = words.iter().filter_map(|word| word.parse::<u32>().ok()).max()?;
    (urgency <= 2 && score > 2 && score == highest).then_some(score)
}

/// The number and the name in `Tier 1 - Gold`, each of which identifies the tier.
pub(in crate::import::sheets) fn spellings(text: &str) -> Vec<String> {
    let text = [" - ", " – ", " — ", "("].iter().fold(text.to_owned(), |text, mark| text.replace(mark, ":"));
    let mut spellings = Vec::new();
    for part in text.split(':').map(|part| part.trim_matches([' ', ')'])) {
        spellings.extend(by_name(part).map(|_| key(part)));
        // The number in `Gold (4 h)` is a time.
        if spellings.is_empty() || part.ends_with(char::is_numeric) {
            spellings.extend(by_number(part).map(|number| number.to_string()));
        }
    }
    spellings
}

/// The more urgent end of `0–1`, `P1 to P2` or `Medium-High`.
pub(super) fn of_range(text: &str) -> Option<u32> {
    let (one, other) = RANGE_MARKS.iter().find_map(|mark| text.split_once(mark))?;
    // `1-4 h` is a time.
    let tier = |end: &str| if end.ends_with(char::is_numeric) { by_number(end) } else { by_name(end) };
    Some(tier(one.trim())?.min(tier(other.trim())?))
}

/// The one tier in a title such as `4.1 Urgent (Tier 0)` or `Critical systems`.
pub(in crate::import::sheets) fn in_title(title: &str) -> Option<u32> {
    let title = title.to_lowercase();
    let labeled = TIER_LABELS.iter().flat_map(|label| title.split(label).skip(1));
    let phrases = labeled.filter_map(|rest| rest.trim_start_matches([' ', '-']).split([':', '(', ')']).next());
    let mut numbered = phrases.filter(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
    if let Some(first) = numbered.next() {
        let first = [" - ", " – ", " — "].iter().fold(first, |text, mark| {
            text.split_once(mark).filter(|(_, rest)| !rest.starts_with(char::is_numeric)).map_or(text, |parts| parts.0)
        });
        return if numbered.next().is_none() { by_number(first.trim()) } else { None };
    }
    let mut words = words(title.split([':', '(']).next()?);
    words.retain(|word| !Stems::of(std::slice::from_ref(word)).has(Stem::Subject) && !word.contains(char::is_numeric));
    // A letter alone may number a section.
    if words.concat().len() > 2 { by_name(&words.join(" ")) } else { None }
}

/// What is the same in all spellings of a named tier.
pub(in crate::import::sheets) fn key(text: &str) -> String {
    let first = [" - ", " – ", " — ", ":", "("].iter().fold(text, |text, mark| text.split(mark).next().unwrap_or(text));
    words(first)
        .into_iter()
        .filter(|word| !TIER_LABELS.iter().chain(&CLASS_LABELS).any(|label| label == word))
        .collect()
}

pub(in crate::import::sheets) fn whole(Number { value, .. }: Number) -> Option<u32> {
    (value.fract() == 0.0 && value <= f64::from(u32::MAX)).then_some(value as u32)
}
