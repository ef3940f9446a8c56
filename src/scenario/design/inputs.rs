//! The inputs of a sensitivity study, and how each is scaled.

use super::setting::Setting;
use crate::Scenario;
use crate::grammar::key_path::KeyPath;
use crate::grammar::meaning::{Scale, Trait};
use crate::grammar::{currency, failure_rate};
use crate::syntax::tree::{Kind, Node};
use hadr_core::value::{Amount, Law, Share, Span, ambiguous_separator, number};

impl Setting {
    /// This setting with a failure rate as `mtbf`, which can be scaled like any other time.
    #[doc(hidden)]
    pub fn with_mtbf(&self) -> Self {
        let restated =
            self.path.rsplit_once('.').and_then(|(owner, key)| Some((owner, failure_rate::mtbf(key, &self.value)?)));
        restated.map_or_else(
            || self.clone(),
            |(owner, mtbf)| Self { path: format!("{owner}.mtbf"), value: mtbf.to_string() },
        )
    }

    /// This setting with every duration, rate, probability or amount multiplied by `factor`; `None` if it contains
    /// none, or if the result is impossible. Of an `sla` or a `success`, the complement is multiplied.
    pub fn scaled(&self, factor: f64) -> Option<Self> {
        let path = KeyPath::new(&self.path);
        let scale = path.traits().find_map(|one| if let Trait::Scaled(scale) = one { Some(scale) } else { None });
        let value = match scale {
            Some(Scale::Complement) => probability(&self.value, |up| 1.0 - factor * (1.0 - up)),
            Some(Scale::Probability) => probability(&self.value, |share| factor * share),
            Some(Scale::Bytes) => with_unit(&self.value, factor),
            Some(Scale::Capacity) => amount(&self.value, |capacity| Some(capacity * factor)),
            Some(Scale::Users) => amount(&self.value, |count| rounded(count, factor)),
            Some(Scale::Whole) => whole(&self.value, factor),
            None => self.scaled_times(factor),
        };
        Some(Self { path: self.path.clone(), value: value? })
    }

    /// Whether a trial may only compare it with something. Unlike a duration or a rate, it then leaves no trace in the
    /// trials that stay on one side of it. That is assumed of any key that is not known to leave one.
    #[doc(hidden)]
    pub fn is_limit(&self, scenario: &Scenario) -> bool {
        let acts_on_load = scenario.has_overload_limits()
            || scenario.services.values().any(|service| {
                service.spill_over.is_some() || service.autoscale.is_some() || service.runs_on.is_some()
            });
        let path = KeyPath::within(&self.path, scenario);
        if path.key() == "capacity_each" {
            return acts_on_load;
        }
        !path.is(Trait::Traced) || path.lies_in(Trait::Limits)
    }

    fn scaled_times(&self, factor: f64) -> Option<String> {
        let mut value = String::new();
        let mut any = false;
        // These delimit the durations in a distribution. A comma after a digit is part of a number.
        const DELIMITERS: [char; 6] = ['{', '}', '[', ']', ',', ':'];
        let mut previous = ' ';
        let is_end =
            |c: char| !(std::mem::replace(&mut previous, c).is_ascii_digit() && c == ',') && DELIMITERS.contains(&c);
        for piece in self.value.split_inclusive(is_end) {
            let text = piece.trim_end_matches(DELIMITERS);
            let rescaled = scaled(text.trim(), factor);
            any |= rescaled.is_some();
            let space = &text[..text.len() - text.trim_start().len()];
            value += &rescaled.map_or(text.to_owned(), |rescaled| format!("{space}{rescaled}"));
            value += &piece[text.len()..];
        }
        any.then_some(value)
    }
}

/// A probability after scaling. None for a certain outcome, which no factor changes.
fn probability(text: &str, scale: impl Fn(f64) -> f64) -> Option<String> {
    let Share(share) = text.trim_matches(['"', '\'']).parse().ok()?;
    (0.0 < share && share < 1.0 && (0.0..=1.0).contains(&scale(share))).then(|| Share(scale(share)).to_string())
}

fn amount(text: &str, scale: impl Fn(f64) -> Option<f64>) -> Option<String> {
    let bare = || text.parse().ok().map(|value| Amount { value, unit: String::new() });
    let Amount { value, unit } = bare().or_else(|| text.trim_matches(['"', '\'']).parse().ok())?;
    // Slots of a host are whole, and decide the placement.
    let is_scalable = value > 0.0 && !unit.starts_with("instance");
    if !is_scalable {
        return None;
    }
    let scaled = scale(value)?;
    Some(format!("{scaled} {unit}").trim_end().into())
}

/// The number at the start of a text, multiplied by `factor`, and the rest as it is.
fn with_unit(text: &str, factor: f64) -> Option<String> {
    let (value, unit) = number(text.trim_matches(['"', '\'']))?;
    // The prefix of `500M` is part of the number.
    let unit = if unit.is_empty() { "B" } else { unit };
    // Three decimals would read like a separator of thousands.
    let scaled = (value * factor).to_string();
    let padding = if ambiguous_separator(&scaled).is_some() { "0" } else { "" };
    Some(format!("{scaled}{padding} {unit}"))
}

fn whole(text: &str, factor: f64) -> Option<String> {
    let count = f64::from(text.parse::<u32>().ok().filter(|count| *count > 0)?);
    rounded(count, factor).map(|scaled| scaled.to_string())
}

/// The product, rounded up to a whole number; none if that undoes the change.
fn rounded(count: f64, factor: f64) -> Option<f64> {
    Some((count * factor).ceil()).filter(|scaled| factor == 1.0 || *scaled != count)
}

/// A positive duration or a rate, multiplied by `factor`; `None` for any other text.
fn scaled(text: &str, factor: f64) -> Option<String> {
    if let Ok(Span(time)) = text.parse() {
        return (time > 0.0).then(|| Span(time * factor).to_string());
    }
    let rate: Amount = text.parse().ok().filter(|rate: &Amount| rate.unit.ends_with("/s"))?;
    Some(format!("{} {}", rate.value * factor, rate.unit))
}

/// Adds a setting to `all` for each input at or below `path`.
pub(crate) fn stated(path: &str, node: &Node<'_>, all: &mut Vec<Setting>) {
    let is_distribution = matches!(node.kind, Kind::Map(_)) && node.read::<Law>().is_ok();
    if is_distribution || matches!(node.kind, Kind::Text(_) | Kind::Number(_)) {
        let setting = Setting { path: path.to_owned(), value: node.to_string() };
        all.extend(setting.scaled(1.0).map(|_| setting));
        return;
    }
    if let Kind::List(items) = &node.kind {
        for (number, item) in (1..).zip(items) {
            stated(&format!("{path}.{number}"), item, all);
        }
    }
    // A price looks like a rate, but does not affect availability. Nor does the former time of a guess.
    for entry in node.entries().iter().filter(|entry| !currency::is_price(entry) && entry.name != "guessed") {
        stated(&format!("{path}.{}", entry.name), &entry.value, all);
    }
}
