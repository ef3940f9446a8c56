//! Reads one cell of a list of applications; `times` reads the durations. An error completes a sentence about the cell.

use super::protections::{self, Protection};
use super::remarks::without_note;
use super::roles::factor;
use super::tiers;
use crate::cells::numbers::{Evidence, Mark, Number};
use crate::cells::units::size_unit;

pub(super) const AMBIGUOUS: &str =
    "may have thousands or decimals: write it without a separator of thousands, and with at most two decimals";

pub(super) type Reading<T> = Result<T, &'static str>;

pub(super) struct Size {
    /// As a scenario states it.
    pub text: String,
    pub bytes: f64,
}

/// Why a cell may mean something other than what was read.
#[derive(Clone, Copy)]
pub(super) enum Doubt {
    Remark,
    LowerEnd,
    UpperEnd,
    MoreUrgent,
    Strictest,
    NoTarget,
    NoFigure,
    Strategy,
}

impl Doubt {
    pub fn warning(self) -> &'static str {
        match self {
            Self::Remark => "the remarks in these cells were not read",
            Self::LowerEnd => "these targets are ranges, and were read at their lower end",
            Self::UpperEnd => "these ranges were read at their upper end",
            Self::MoreUrgent => "these tiers are ranges, and were read as the more urgent",
            Self::Strictest => "these targets are no exact times, and were read as the shortest that they can mean",
            Self::NoTarget => "these cells state no target, so they count as empty",
            Self::Strategy => "these were read as replication, with a copy of the data in `dr`",
            Self::NoFigure => "these cells state no time, so they count as empty",
        }
    }
}

pub(super) struct Cell<'c> {
    pub text: &'c str,
    /// The name of its column, which may state a unit.
    pub heading: &'c str,
    pub is_comma_separated: bool,
    pub doubts: Vec<Doubt>,
}

impl<'c> Cell<'c> {
    pub fn tier(&mut self) -> Reading<u32> {
        let text = without_note(self.text);
        // As in `Critical (1)`.
        let in_remark = || tiers::key(self.text[text.len()..].trim_matches(['(', ')', ' '])).parse().ok();
        let tier = tiers::by_number(text).or_else(in_remark).or_else(|| tiers::by_name(text));
        let tier = tier.or_else(|| tiers::of_range(text).inspect(|_| self.doubts.push(Doubt::MoreUrgent)));
        tier.ok_or("is not a tier: write a whole number, the lowest for the most urgent")
    }

    /// `1,200`, `~1200 users` or `1.2k`.
    pub fn count(&mut self) -> Reading<u32> {
        const INVALID: &str = "is not a count: write a whole number, such as `800`";
        let text = self.value().trim_end_matches("users").trim_end();
        let digits = text.trim_end_matches(['k', 'K', 'M']);
        let scale = factor(&text[digits.len()..]).max(factor(self.heading));
        let number = Number::read(digits.trim_end()).ok_or(INVALID)?;
        let number = match number.evidence {
            Evidence::Ambiguous(_) if scale == 1.0 => number.as_thousands(),
            _ => self.settle(number).ok_or(AMBIGUOUS)?,
        };
        let value = if scale == 1.0 { number.value } else { (number.value * scale).round() };
        tiers::whole(Number { value, ..number }).ok_or(INVALID)
    }

    /// `64 GB`, `64G` or `64Gi`. None for zero.
    pub fn size(&mut self) -> Reading<Option<Size>> {
        const INVALID: &str = "is not a size: write it like `64 GB`";
        let text = self.value();
        let digits = text.trim_end_matches(char::is_alphabetic);
        let number = Number::read(digits.trim_end()).filter(|number| number.value < 1e12).ok_or(INVALID)?;
        let (unit, bytes) = match &text[digits.len()..] {
            "" => size_unit(self.text)
                .or_else(|| size_unit(self.heading))
                .ok_or("has no unit: write it like `64 GB`, or add `(GB)` to the header")?,
            unit => size_unit(unit).or_else(|| size_unit(&format!("{}b", unit.to_lowercase()))).ok_or(INVALID)?,
        };
        let size = self.settle(number).ok_or(AMBIGUOUS)?.value;
        Ok((size > 0.0).then(|| Size { text: format!("{size} {unit}"), bytes: size * bytes }))
    }

    pub fn protection(&mut self) -> Reading<Protection> {
        let text = protections::with_period(self.text).map_or(self.text, |(description, _)| description);
        if let Some(protection) = protections::by_name(text) {
            return Ok(protection);
        } else if protections::is_about_replication(self.heading) && protections::is_mode(text) {
            return Ok(Protection::Replication);
        }
        let protection = protections::by_strategy(text).or_else(|| protections::by_description(text));
        self.doubts.extend((protection == Some(Protection::Replication)).then_some(Doubt::Strategy));
        protection.ok_or("is not a known protection: write `replication`, `backup` or `none`")
    }

    /// Where commas separate the cells, they are no decimal mark.
    pub fn settle(&self, number: Number) -> Option<Number> {
        match number.evidence {
            Evidence::Ambiguous(Mark::Comma) if self.is_comma_separated => Some(number.as_thousands()),
            Evidence::Ambiguous(_) => None,
            _ => Some(number),
        }
    }

    /// The text of an amount, without a remark or a sign for "about".
    fn value(&mut self) -> &'c str {
        let text = without_note(self.text).trim_end_matches('+');
        if text != self.text {
            self.doubts.push(Doubt::Remark);
        }
        text.trim_start_matches(['~', '≈', '<', ' '])
    }
}
