//! Separates the times in a short text from its other words, so that a reader can account for all of it.

use crate::cells::units::seconds_in;
use crate::import::sheets::vocabulary::cells::{COUNTS, DAYS, FREQUENCIES, RANGE_MARKS, TIME_WORDS, TimeWord};
use hadr_core::seconds::{DAY, HOUR};
use hadr_core::value::Span;
use std::borrow::Cow;

#[derive(Default)]
pub(in crate::import::sheets) struct Phrase {
    /// In lower case. A number without a known unit is a word.
    pub words: Vec<String>,
    /// As in `daily` or `every 4 h`.
    pub periods: Vec<Span>,
    /// As in `30 days`, which may be a period, a retention or a duration.
    pub times: Vec<Span>,
}

impl Phrase {
    pub fn read(text: &str) -> Self {
        let tokens = tokens(text);
        let mut phrase = Self::default();
        let mut rest = &tokens[..];
        while let [first, others @ ..] = rest {
            let word = first.to_lowercase();
            let is_every = TIME_WORDS.get(&word) == Some(TimeWord::Every);
            let after_every = if is_every { amount(others).or(one_unit(others)) } else { None };
            if let Some((period, after)) = after_every.or_else(|| rate(rest)) {
                phrase.periods.push(period);
                rest = after;
            } else if let Some((time, after)) = amount(rest) {
                // As in `4-hourly`.
                let is_period = frequency(&others[0].to_lowercase()).is_some();
                if is_period { &mut phrase.periods } else { &mut phrase.times }.push(time);
                rest = after;
            } else {
                match frequency(&word) {
                    // `Bi-weekly` can also mean twice a week, which is the better of the two.
                    Some(period) if phrase.words.pop_if(|last| last == "bi").is_some() => {
                        phrase.periods.push(Span(2.0 * period.0));
                    }
                    Some(period) => phrase.periods.push(period),
                    None => phrase.words.push(word),
                }
                rest = others;
            }
        }
        phrase
    }

    /// Adds the longest gap that `Mon-Fri`, `every Sunday` or `8am-6pm` leaves as a period. `text` is what was read.
    pub fn with_gaps(mut self, text: &str) -> Self {
        let text = text.to_lowercase();
        self.periods.extend(text.split_whitespace().find_map(night));
        let names = Vec::from_iter(self.words.iter().filter(|word| DAYS.get(word).is_some()));
        let mut numbers = Vec::from_iter(DAYS.classify(&self.words).into_iter().flatten().flatten().copied());
        if let ([from, to], &[first, last]) = (&names[..], &numbers[..])
            && RANGE_MARKS.iter().any(|mark| text.contains(&format!("{from}{mark}{to}")))
        {
            numbers = (0..=(last + 7 - first) % 7).map(|later| (first + later) % 7).collect();
        }
        let gap_after = |day: &usize| (1..=7).find(|gap| numbers.contains(&((day + gap) % 7)));
        let is_monthly = self.words.array_windows().any(|[word, next]| word == "second" && DAYS.get(next).is_some());
        if let Some(gap) = numbers.iter().filter_map(gap_after).max()
            && !is_monthly
        {
            self.periods.push(Span(gap as f64 * DAY));
            self.periods.dedup();
            self.words.retain(|word| {
                !DAYS.has(word) && !matches!(TIME_WORDS.get(word), Some(TimeWord::Every | TimeWord::Link))
            });
        }
        self
    }

    pub fn all_times(&self) -> impl Iterator<Item = Span> {
        self.periods.iter().chain(&self.times).copied()
    }
}

/// The period that a word in lower case, such as `hourly`, stands for.
pub(in crate::import::sheets) fn frequency(word: &str) -> Option<Span> {
    FREQUENCIES.get(word).map(Span)
}

/// Removes the time of day from a schedule such as `Daily at 02:00 UTC`, which does not change its period. A text with
/// several times of day stays as it is, since each may be a copy.
pub(super) fn without_time_of_day(text: &str) -> Cow<'_, str> {
    const DELIMITERS: [char; 4] = [' ', '(', ')', ','];
    let pieces = Vec::from_iter(text.split_inclusive(DELIMITERS));
    let words = Vec::from_iter(pieces.iter().map(|piece| piece.trim_end_matches(DELIMITERS)));
    let is_clock = |at: &usize| {
        let follows_at = words[..*at].last().is_some_and(|word| time_word(word) == Some(TimeWord::Clock));
        is_time_of_day(words[*at], words.get(at + 1).copied().unwrap_or_default()) || follows_at && is_hour(words[*at])
    };
    let [clock] = Vec::from_iter((0..words.len()).filter(is_clock))[..] else { return text.into() };
    if !Phrase::read(text).periods.iter().any(|period| period.0 >= DAY) {
        return text.into();
    }
    let is_of_clock = |word: &&&str| time_word(word) == Some(TimeWord::Clock) || is_half_day(word);
    let start = clock - words[..clock].iter().rev().take_while(is_of_clock).count();
    let end = clock + words[clock + 1..].iter().take_while(is_of_clock).count();
    let delimiter = &pieces[end][words[end].len()..];
    format!("{}{delimiter}{}", pieces[..start].concat(), pieces[end + 1..].concat()).into()
}

/// Whether a word is a time such as `02:00` or `2am`, or the `2` before `AM`.
fn is_time_of_day(word: &str, next: &str) -> bool {
    let digits = word.trim_end_matches(char::is_alphabetic);
    let suffix = &word[digits.len()..];
    let fields = Vec::from_iter(digits.split(':'));
    let is_marked = is_half_day(suffix) || suffix.is_empty() && (fields.len() == 2 || is_half_day(next));
    is_marked && fields.len() <= 2 && fields.iter().all(|field| field.parse::<u8>().is_ok())
}

/// Whether a word is an hour such as `2`, `2h` or `02h30`.
fn is_hour(word: &str) -> bool {
    let (hours, minutes) = word.split_once('h').unwrap_or((word, ""));
    hours.parse().is_ok_and(|hours: u8| hours < 24) && minutes.chars().all(|digit| digit.is_ascii_digit())
}

fn is_half_day(word: &str) -> bool {
    word.eq_ignore_ascii_case("am") || word.eq_ignore_ascii_case("pm")
}

/// The time outside the hours of `8am-6pm` or `08:00-18:00`.
fn night(range: &str) -> Option<Span> {
    let clock = |text: &str| {
        let digits = text.trim_end_matches(['a', 'p', 'm']);
        let (hours, minutes) = digits.split_once(':').or((digits != text).then_some((digits, "0")))?;
        let hours = hours.parse::<u8>().ok()?;
        let hours = if digits == text { hours } else { hours % 12 + if text.ends_with("pm") { 12 } else { 0 } };
        Some((f64::from(hours) + f64::from(minutes.parse::<u8>().ok()?) / 60.0) * HOUR)
    };
    let (from, to) = range.trim_matches(|c: char| !c.is_alphanumeric()).split_once(['-', '–'])?;
    Some(Span((clock(from)? - clock(to)?).rem_euclid(DAY)))
}

pub(in crate::import::sheets) fn longest(times: impl IntoIterator<Item = Span>) -> Option<Span> {
    times.into_iter().max_by(|one, other| one.0.total_cmp(&other.0))
}

/// `1M` or `3 M`, which is months in schedules, but not the minutes of `1H 30M` or `PT5M`.
pub(in crate::import::sheets) fn has_capital_m(text: &str) -> bool {
    let is_unit = |(at, _): (usize, &str)| {
        let (before, after) = (text[..at].trim_end(), &text[at + 1..]);
        let follows_hours = before.trim_end_matches(|c: char| !c.is_alphabetic()).ends_with(['h', 'H']);
        before.ends_with(|c: char| c.is_ascii_digit()) && !follows_hours && !after.starts_with(char::is_alphabetic)
    };
    !text.starts_with('P') && text.match_indices('M').any(is_unit)
}

/// The words and the numbers, in their own case, since `M` is no unit.
fn tokens(text: &str) -> Vec<String> {
    let class = |c: &char| (c.is_alphabetic(), c.is_numeric() || matches!(c, '.' | ','));
    let letters: Vec<char> = text.chars().collect();
    let mut tokens = Vec::new();
    for run in letters.chunk_by(|one, next| class(one) == class(next)) {
        if run.iter().any(|c| c.is_alphanumeric()) {
            tokens.push(String::from_iter(run).trim_matches(['.', ',']).to_owned());
        }
    }
    tokens
}

/// The number and the unit that the tokens begin with, and the tokens after them.
fn amount(tokens: &[String]) -> Option<(Span, &[String])> {
    let [number, unit, after @ ..] = tokens else { return None };
    let number: f64 =
        if number.starts_with(|c: char| c.is_ascii_digit()) { number.parse().ok()? } else { return None };
    let unit = if unit.eq_ignore_ascii_case("hourly") { "h" } else { unit };
    Some((Span(number * seconds_in(unit)?), after))
}

/// The `hour` of `every hour`.
fn one_unit(tokens: &[String]) -> Option<(Span, &[String])> {
    let [unit, after @ ..] = tokens else { return None };
    let unit = if time_word(unit) == Some(TimeWord::Night) { "day" } else { unit };
    Some((Span(seconds_in(unit)?), after))
}

/// The period of `twice daily`, `4x/jour` or `3 times a week`, and the tokens after it. The copies are taken to be as
/// evenly spaced as they can be, which is by whole days if they are rarer than daily.
fn rate(tokens: &[String]) -> Option<(Span, &[String])> {
    let (count, rest) = match tokens {
        [number, word, rest @ ..] if time_word(word) == Some(TimeWord::Times) => {
            (number.parse().ok().or_else(|| COUNTS.get(&number.to_lowercase()))?, rest)
        }
        [word, rest @ ..] if time_word(word) == Some(TimeWord::Twice) => (2, rest),
        _ => return None,
    };
    let rest = if time_word(rest.first()?) == Some(TimeWord::Per) { &rest[1..] } else { rest };
    let in_one_word = frequency(&rest.first()?.to_lowercase()).map(|period| (period, &rest[1..]));
    let (Span(whole), after) = in_one_word.or_else(|| one_unit(rest)).filter(|_| count > 0)?;
    let period = whole / f64::from(count);
    Some((Span(if period > DAY { (period / DAY).ceil() * DAY } else { period }), after))
}

fn time_word(word: &str) -> Option<TimeWord> {
    TIME_WORDS.get(&word.to_lowercase())
}
