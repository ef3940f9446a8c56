//! Reads one cell of a list of applications; `times` reads the durations. An error completes a sentence about the cell.

use super::clauses::Method;
use super::heading::Heading;
use super::phrases::{Phrase, has_capital_m};
use super::protections::{Clarity, Copies, Statement};
use super::remarks::{note, without_note};
use super::tiers;
use crate::cells::headings::words;
use crate::cells::numbers::{Evidence, Mark, Number};
use crate::cells::units::size_unit;
use crate::import::sheets::vocabulary::headers::factor;
use crate::tabular::has_digit;
use hadr_core::value::Span;

pub(super) const AMBIGUOUS: &str =
    "may have thousands or decimals: write it without a separator of thousands, and with at most two decimals";

pub(in crate::import::sheets) const NOT_UNDERSTOOD: &str = "not understood";

pub(in crate::import::sheets) type Reading<T> = Result<T, &'static str>;

pub(in crate::import::sheets) struct Size {
    /// As a scenario states it.
    pub text: String,
    pub bytes: f64,
}

/// The two ends of a range of times.
#[derive(Clone, Copy)]
pub(in crate::import::sheets) struct Range {
    pub lower: Span,
    pub upper: Span,
}

/// Why a cell may mean something other than what was read.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Doubt {
    Remark,
    Mark,
    Unknown,
    UnknownWords,
    /// The unknown words are in a description of backups alone.
    WordsOnBackups,
    NoCopy,
    BothTargets,
    LowerEnd,
    UpperEnd,
    MoreUrgent,
    Strictest,
    NoTarget,
    NoFigure,
    Years,
}

impl Doubt {
    pub fn warning(self) -> &'static str {
        match self {
            Self::Remark => "the remarks in these cells were not read",
            Self::Mark => "these cells have a question mark or the mark of a footnote, which was not read",
            Self::Unknown => "these values are not known, so the results may be too optimistic",
            Self::UnknownWords | Self::WordsOnBackups => "these descriptions were understood only in part",
            Self::NoCopy => "these copies are planned, ended, broken or local, so they do not count",
            Self::BothTargets => "these cells have one time, which was taken for both targets",
            Self::LowerEnd => "these targets are ranges, and were read at their lower end",
            Self::UpperEnd => "these ranges were read at their upper end",
            Self::MoreUrgent => "these tiers are ranges, and were read as the more urgent",
            Self::Strictest => "these targets are no exact times, and were read as the shortest that they can mean",
            Self::NoTarget => "these cells state no target, so none is judged",
            Self::Years => "these targets are longer than a year, and may be dates",
            Self::NoFigure => "these cells state no time, so they count as empty",
        }
    }

    /// Completes a sentence about the cell. None if no verdict can be wrong because of the reading.
    pub fn problem(self) -> Option<&'static str> {
        match self {
            Self::Remark => Some("has a remark that is not read"),
            Self::Mark => Some("has a question mark or a footnote"),
            Self::Unknown => Some("is not known, and counts as empty"),
            Self::UnknownWords | Self::WordsOnBackups => Some("is understood only in part"),
            Self::NoCopy => Some("names a copy that does not count"),
            Self::BothTargets => Some("is taken for both targets"),
            Self::Years => Some("is longer than a year, and may be a date"),
            Self::MoreUrgent => Some("is read as the more urgent tier"),
            Self::LowerEnd => Some("is read at its lower end"),
            Self::UpperEnd => Some("is read at its upper end"),
            Self::Strictest => Some("is read as the shortest time that it can mean"),
            Self::NoTarget | Self::NoFigure => None,
        }
    }
}

pub(in crate::import::sheets) struct Cell<'c> {
    pub text: &'c str,
    /// The header of its column, which may state a unit.
    pub heading: &'c Heading,
    pub is_comma_separated: bool,
    pub doubts: Vec<Doubt>,
    /// The two ends of a time that has been read as a range.
    pub range: Option<Range>,
}

impl<'c> Cell<'c> {
    pub fn new(text: &'c str, heading: &'c Heading) -> Self {
        Self { text, heading, is_comma_separated: false, doubts: Vec::new(), range: None }
    }

    pub fn tier(&mut self) -> Reading<u32> {
        let text = without_note(self.text);
        // As in `Critical (1)`.
        let remark = note(self.text).trim_matches(['(', ')', ' ']);
        let in_remark = || tiers::key(remark).parse::<u32>().ok();
        let is_name_and_number = if has_digit(text) { tiers::by_name(remark).is_some() } else { in_remark().is_some() };
        if !remark.is_empty() && !is_name_and_number {
            self.doubts.push(Doubt::Remark);
        }
        let mut number = tiers::by_number(text).or_else(in_remark);
        if let Some(top) = self.heading.notation().top_score {
            number = number.and_then(|score| top.saturating_add(1).checked_sub(score));
        }
        let tier = number.or_else(|| tiers::by_name(text));
        let tier = tier.or_else(|| tiers::of_range(text).inspect(|_| self.doubts.push(Doubt::MoreUrgent)));
        tier.ok_or("is not a tier: write a whole number, the lowest for the most urgent")
    }

    /// Reads a count such as `1,200`, `~1200 users` or `1.2k`.
    pub fn count(&mut self) -> Reading<u32> {
        const INVALID: &str = "is not a count: write a whole number, such as `800`";
        let text = self.value().trim_end_matches("users").trim_end();
        let digits = text.trim_end_matches(['k', 'K', 'M']);
        let scale = factor(&text[digits.len()..]).max(self.heading.notation().factor);
        let number = Number::read(digits.trim_end()).ok_or(INVALID)?;
        let number = match number.evidence {
            Evidence::Ambiguous(_) if scale == 1.0 => number.as_thousands(),
            _ => self.settle(number).ok_or(AMBIGUOUS)?,
        };
        let value = if scale == 1.0 { number.value } else { (number.value * scale).round() };
        tiers::whole(Number { value, ..number }).ok_or(INVALID)
    }

    /// Reads a size such as `64 GB`, `64G` or `64Gi`. Returns `None` for zero.
    pub fn size(&mut self) -> Reading<Option<Size>> {
        const INVALID: &str = "is not a size: write it like `64 GB`";
        let text = self.value();
        let digits = text.trim_end_matches(char::is_alphabetic);
        let number = Number::read(digits.trim_end()).filter(|number| number.value < 1e12).ok_or(INVALID)?;
        let (unit, bytes) = match &text[digits.len()..] {
            "" => size_unit(self.text)
                .or(self.heading.notation().size_unit)
                .ok_or("has no unit: write it like `64 GB`, or add `(GB)` to the header")?,
            unit => size_unit(unit).or_else(|| size_unit(&format!("{}b", unit.to_lowercase()))).ok_or(INVALID)?,
        };
        let size = self.settle(number).ok_or(AMBIGUOUS)?.value;
        Ok((size > 0.0).then(|| Size { text: format!("{size} {unit}"), bytes: size * bytes }))
    }

    pub fn protection(&mut self) -> Reading<Copies> {
        let subject = self.heading.notation().method;
        self.description(subject).ok_or("is not a known protection: write `replication`, `backup` or `none`")
    }

    /// Reads the frequency of backups: a time, or a description such as `Daily full + logs every 15 min`.
    pub fn schedule(&mut self) -> Reading<Copies> {
        self.interval_or_description(Method::Backups)
    }

    /// Reads the frequency of log backups, or whether there are any.
    pub fn logs(&mut self) -> Reading<Copies> {
        // The `7 days` of a point-in-time recovery are how far back it reaches.
        let may_be_retention = self.heading.notation().may_be_retention;
        let described = if may_be_retention { self.description(Some(Method::Logs)) } else { None };
        described.map_or_else(|| self.interval_or_description(Method::Logs), Ok)
    }

    fn interval_or_description(&mut self, method: Method) -> Reading<Copies> {
        let interval = self.interval();
        let plain =
            interval.map(|every| Copies::only(Some(method), every.map_or(Statement::Unstated, Statement::every)));
        if matches!(interval, Ok(Some(_))) && !self.doubts.contains(&Doubt::Remark) {
            return plain;
        }
        let doubts = std::mem::take(&mut self.doubts);
        let described = self.description(Some(method));
        let is_better = |copies: &Copies| match interval {
            Ok(None) => copies.replica.is_present() || copies.logs.is_present(),
            // A time has more notations than a description knows.
            Ok(Some(every)) => {
                let period = copies.backups.period().or(copies.logs.period());
                let is_rarer = period.is_some_and(|gap| gap.0 > every.0);
                !copies.is_only(method) || is_rarer || period.is_some() && self.doubts.is_empty()
            }
            Err(_) => !is_bare_time(self.text) && !has_capital_m(self.text),
        };
        if let Some(copies) = described.filter(is_better) {
            return Ok(copies);
        }
        self.doubts = doubts;
        plain
    }

    fn description(&mut self, subject: Option<Method>) -> Option<Copies> {
        let (copies, clarity) = Copies::read(self.text, subject)?;
        self.doubts.extend(match clarity {
            Clarity::Whole => None,
            Clarity::OnlyBackups => Some(Doubt::WordsOnBackups),
            Clarity::Partial => Some(Doubt::UnknownWords),
            Clarity::Void => Some(Doubt::NoCopy),
        });
        Some(copies)
    }

    /// Returns a number unless its separator is ambiguous. Where commas separate the cells, they are no decimal mark.
    pub fn settle(&self, number: Number) -> Option<Number> {
        match number.evidence {
            Evidence::Ambiguous(Mark::Comma) if self.is_comma_separated => Some(number.as_thousands()),
            Evidence::Ambiguous(_) => None,
            _ => Some(number),
        }
    }

    /// Returns the text of an amount, without a remark or a sign for "about".
    fn value(&mut self) -> &'c str {
        let text = without_note(self.text).trim_end_matches('+');
        let is_unit = words(note(self.text)).len() == 1 && size_unit(note(self.text)).is_some();
        if text != self.text && !is_unit {
            self.doubts.push(Doubt::Remark);
        }
        text.trim_start_matches(['~', '≈', '<', ' '])
    }
}

/// Whether a text is numbers and units, and so no description.
fn is_bare_time(text: &str) -> bool {
    let phrase = Phrase::read(text);
    phrase.words.is_empty() && phrase.periods.iter().all(|period| period.0 == 0.0)
}
