//! Reads a time as planners write it: with a bound, as a range, or in words. Doubt is resolved on the safe side, and
//! is a question, since a miss may then be none.
//!
//! A range is its lower end as an RTO or RPO, unless that is 0, and its upper end as a recovery time, lag or interval.
//! As a target, `3 business days` or `near zero` is the shortest time that it can mean, and `best effort` is none.
//! `None` is an RPO of 0 s, but unreadable as an RTO.

use super::phrases::{Phrase, frequency, has_capital_m, longest};
use super::remarks::{note, without_note};
use super::values::{AMBIGUOUS, Cell, Doubt, Range, Reading};
use crate::cells::durations::UnreadableDuration;
use crate::cells::headings::words;
use crate::cells::numbers::Number;
use crate::import::sheets::vocabulary::cells::{
    ARTICLES, AT_LEAST, AT_MOST, OR_LESS, RANGE_MARKS, TIME_WORDS, TIMES, TimeInWords, TimeWord, WORKING_PREFIXES,
};
use crate::import::sheets::vocabulary::protections::{Term, terms};
use crate::tabular::has_digit;
use hadr_core::seconds::DAY;
use hadr_core::value::Span;

const INVALID: &str = "is not a duration: write one time, like `4 h` or `15 min`";
/// A longer target is more likely the number of a date, into which a spreadsheet has turned `4-8`.
const LONGEST_TARGET: Span = Span(366.0 * DAY);

/// What a time stands for, which decides the safe end of a range.
#[derive(Clone, Copy, PartialEq)]
enum Use {
    /// An RTO or an RPO: the shorter, the harder to meet.
    Target,
    /// A recovery time or a lag: the longer, the worse the result.
    Ability,
    /// The same, but a time in its remark may be a retention.
    Interval,
}

impl Cell<'_> {
    pub fn target(&mut self) -> Reading<Option<Span>> {
        let target = self.time(Use::Target)?;
        if target.is_some_and(|target| target.0 > LONGEST_TARGET.0) {
            self.doubts.push(Doubt::Years);
        }
        Ok(target)
    }

    pub fn duration(&mut self) -> Reading<Option<Span>> {
        self.time(Use::Ability)
    }

    pub fn interval(&mut self) -> Reading<Option<Span>> {
        let is_clock = self.text.contains(':') && self.heading.notation().is_schedule;
        match self.time(Use::Interval) {
            Ok(Some(Span(0.0))) => Err("is no interval: write a time above zero, or `none`"),
            Ok(_) if is_clock || is_like_time_of_day(self.text) => {
                Err("may be a time of day: write `daily`, or a time like `2 h`")
            }
            interval => interval,
        }
    }

    fn time(&mut self, used_as: Use) -> Reading<Option<Span>> {
        if has_capital_m(without_note(self.text)) {
            if used_as != Use::Target {
                return Err("may be months or minutes: write it like `1 month` or `1 min`");
            }
            self.doubts.push(Doubt::Strictest);
        }
        let plain = self.exact(self.text);
        if plain.is_ok() {
            return plain.map(Some);
        }
        let text = self.text.to_lowercase().replace('\u{a0}', " ");
        // The unit may be what is in parentheses.
        if !has_digit(note(&text))
            && !note(self.text).contains("(M)")
            && let Ok(time) = self.exact(without_bound(text.replace(['(', ')'], " ").trim()))
        {
            return Ok(Some(time));
        }
        let time = self.phrase(without_bound(without_note(&text)), used_as)?;
        Ok(if note(self.text).is_empty() { time } else { self.with_remark(time, used_as) })
    }

    /// A remark is understood if it only repeats the time, or names a method. Otherwise the harder time counts.
    fn with_remark(&mut self, time: Option<Span>, used_as: Use) -> Option<Span> {
        let mut remark = Phrase::read(note(self.text));
        if TIMES.get(&remark.words.concat()) == Some(TimeInWords::Zero) {
            remark.words.clear();
            remark.times.push(Span(0.0));
        }
        let is_empty = remark.words.is_empty() && remark.all_times().next().is_none();
        let terms = terms(&remark.words);
        let says_how = |term: &Term| {
            matches!(term, Term::Snapshot | Term::Backup | Term::Full | Term::Increment | Term::Test | Term::Bound)
        };
        if is_empty || !terms.iter().all(says_how) || remark.all_times().any(|other| Some(other) != time) {
            self.doubts.push(Doubt::Remark);
        }
        if used_as == Use::Ability && !terms.contains(&Term::Date) {
            return time.and(longest(time.into_iter().chain(remark.times)));
        }
        let shortest = time.into_iter().chain(remark.times).min_by(|one, other| one.0.total_cmp(&other.0));
        if used_as != Use::Target || shortest == time {
            return time;
        }
        self.doubts.retain(|doubt| *doubt != Doubt::NoTarget);
        self.doubts.push(Doubt::Strictest);
        shortest
    }

    /// Reads a time in words, or a range. `text` is in lower case, and has no bound or remark.
    fn phrase(&mut self, text: &str, used_as: Use) -> Reading<Option<Span>> {
        let exact = self.exact(text);
        let key = words(text).concat();
        let in_words = TIMES.get(&key);
        let is_target = used_as == Use::Target;
        let (time, doubt) = if let Some(period) = frequency(text) {
            return Ok(Some(period));
        } else if exact.is_ok() {
            return exact.map(Some);
        } else if in_words == Some(TimeInWords::Zero) {
            return Ok(Some(Span(0.0)));
        } else if !is_target && in_words == Some(TimeInWords::HalfDay) {
            return Ok(Some(Span(DAY / 2.0)));
        } else if is_target && key == "none" {
            // No loss is a target that can be met, but no time to recover is more likely no target.
            if !self.heading.notation().none_is_zero {
                return Err("may mean no target or no time: write `n/a` or `0`");
            }
            (Some(Span(0.0)), Doubt::Strictest)
        } else if in_words == Some(TimeInWords::NearlyZero) {
            if is_target { (Some(Span(0.0)), Doubt::Strictest) } else { (None, Doubt::NoFigure) }
        } else if !is_target && matches!(in_words, Some(TimeInWords::NotMeasured | TimeInWords::NotRecovered)) {
            (None, Doubt::NoFigure)
        } else if is_target && in_words == Some(TimeInWords::NoTarget) {
            (None, Doubt::NoTarget)
        } else if let Some(range) = self.ends(text) {
            if is_target && range.lower.0 == 0.0 {
                // It says "at most".
                return Ok(Some(range.upper));
            }
            self.range = Some(range);
            if is_target { (Some(range.lower), Doubt::LowerEnd) } else { (Some(range.upper), Doubt::UpperEnd) }
        } else if let Some(unit) = self.one_unit(text) {
            return Ok(Some(unit));
        } else if is_target && let Some(least) = self.least(text) {
            (Some(least), Doubt::Strictest)
        } else {
            return exact.map(Some);
        };
        self.doubts.push(doubt);
        Ok(time)
    }

    /// Reads a range such as `4-8 h` or `30 min to 2 h`.
    fn ends(&self, text: &str) -> Option<Range> {
        let (low, high) = RANGE_MARKS.iter().find_map(|mark| text.split_once(mark))?;
        let (low, high) = (low.trim(), high.trim());
        let is_bare = Number::split(low).1.is_empty();
        let unit = if is_bare { Number::split(high).1 } else { "" };
        // `1-1h30` begins at 1 h.
        let unit = unit.split(|c: char| c.is_ascii_digit()).next().unwrap_or(unit);
        let lower = self.exact(format!("{low} {unit}").trim()).ok()?;
        let upper = self.exact(high).ok()?;
        (!low.is_empty() && lower.0 <= upper.0).then_some(Range { lower, upper })
    }

    /// Reads the `hour` of `every hour`, or the `a day` of `within a day`.
    fn one_unit(&self, text: &str) -> Option<Span> {
        let unit = ARTICLES.iter().find_map(|word| text.strip_prefix(word)).unwrap_or(text);
        (TIME_WORDS.get(unit) == Some(TimeWord::Unit)).then(|| self.exact(&format!("1 {unit}")).ok())?
    }

    /// Returns the shortest time that `> 3 days`, `72+ h`, `2 business days`, `next day` or `minutes` can mean.
    fn least(&self, text: &str) -> Option<Span> {
        let text = AT_LEAST.iter().find_map(|word| text.strip_prefix(word)).unwrap_or(text);
        let mut words = Vec::new();
        for word in text
            .split([' ', '+', '='])
            .filter(|word| !word.is_empty() && TIME_WORDS.get(word) != Some(TimeWord::Working))
        {
            let unit = WORKING_PREFIXES.iter().find_map(|prefix| word.strip_prefix(prefix)).unwrap_or(word);
            words.push(if word == "next" { "1" } else { unit });
        }
        if let [unit] = words[..]
            && TIME_WORDS.get(unit) == Some(TimeWord::Units)
        {
            words.insert(0, "1");
        }
        let text = words.join(" ");
        self.exact(&text).ok().or_else(|| Some(self.ends(&text)?.lower)).filter(|least| least.0 > 0.0)
    }

    fn exact(&self, text: &str) -> Reading<Span> {
        let mut settle = |number, _| self.settle(number).ok_or(UnreadableDuration::Separator);
        match self.heading.notation().durations.read(text, &mut settle) {
            Ok(duration) if duration.seconds.is_sign_positive() => Ok(Span((duration.seconds * 1e3).round() / 1e3)),
            Err(UnreadableDuration::NoUnit) if text == "0" => Ok(Span(0.0)),
            Err(UnreadableDuration::NoUnit) => {
                Err("has no unit: write it like `4 h`, or add `(hours)` or `(min)` to the header")
            }
            Err(UnreadableDuration::TwoFields) => {
                Err("may be h:mm or m:ss: write it like `4 h`, or add `(hh:mm)` to the header")
            }
            Err(UnreadableDuration::Separator) => Err(AMBIGUOUS),
            _ => Err(INVALID),
        }
    }
}

/// Whether a text is like `02h00` or `2h00`, as French schedules state the start of a backup.
fn is_like_time_of_day(text: &str) -> bool {
    let Some((hours, minutes)) = text.split_once(['h', 'H']) else { return false };
    [hours, minutes].iter().all(|field| field.trim().parse::<u8>().is_ok())
}

fn without_bound(mut text: &str) -> &str {
    while let Some(rest) = AT_MOST.split('|').find_map(|word| text.strip_prefix(word)) {
        text = rest.trim_start();
    }
    OR_LESS.iter().find_map(|word| text.strip_suffix(word)).unwrap_or(text)
}
