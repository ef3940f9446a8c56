//! Changes of demand: a growth rate and a factor.

use super::number::{NUMBER, number};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Compound growth per year, as a fraction: above -1, and at most 10.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "String")]
#[non_exhaustive]
pub struct Growth(pub f64);

impl Growth {
    pub(crate) fn new(rate: f64) -> Option<Self> {
        // Adding zero drops the sign of `-0%`.
        (-1.0 < rate && rate <= 10.0).then_some(Self(rate + 0.0))
    }

    pub(super) fn read(text: &str) -> Option<Self> {
        let text = text.replace(',', ".");
        let (sign, digits) =
            text.strip_prefix('-').map_or((1.0, text.strip_prefix('+').unwrap_or(&text)), |rest| (-1.0, rest));
        let (value, rest) = number(digits)?;
        let period = rest.strip_prefix('%').or_else(|| rest.strip_prefix("percent"))?.trim_start();
        Self::new(sign * value / 100.0).filter(|_| ["", "/year", "/yr", "per year", "a year"].contains(&period))
    }

    pub(super) fn pattern() -> String {
        format!(r"[-+]?,?{NUMBER}\s*(%|percent)\s*(/year|/yr|per year|a year)?")
    }
}

impl fmt::Display for Growth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        super::Share(self.0).fmt(f)
    }
}

/// A positive multiplier: `1.2`, `120%`, `1.2x` or `x1.2`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "String")]
#[non_exhaustive]
pub struct Factor(pub f64);

impl Factor {
    pub(super) fn read(text: &str) -> Option<Self> {
        let text = text.replace(',', ".");
        let factor = match number(text.strip_prefix('x').unwrap_or(&text))? {
            (value, "" | "x") => value,
            (value, "%") if !text.starts_with('x') => value / 100.0,
            _ => return None,
        };
        (factor > 0.0).then_some(Self(factor))
    }

    pub(super) fn pattern() -> String {
        format!(r"x?,?{NUMBER}\s*[x%]?")
    }
}
