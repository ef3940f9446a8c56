//! Plotters' linear and logarithmic coordinates, with key points in the units of availability: nines and durations.

use hadr_core::phrase::one_line;
use hadr_core::seconds::{DAY, HOUR, YEAR};
use hadr_results::figure::amount::{availability, count, frequency, time, unit};
use plotters::coord::combinators::{IntoLogRange, LogCoord};
use plotters::coord::ranged1d::{KeyPointHint, NoDefaultFormatting, Ranged, ValueFormatter};
use plotters::coord::types::RangedCoordf64;
use std::ops::Range;

/// The ticks of a logarithmic axis of time, in seconds. No constant factor is round in all units.
const ROUND_DURATIONS: [f64; 14] =
    [0.001, 0.01, 0.1, 1.0, 10.0, 60.0, 600.0, HOUR, 6.0 * HOUR, DAY, 7.0 * DAY, 30.0 * DAY, YEAR, 10.0 * YEAR];

/// One axis. Plotters fixes the kind of coordinates in a chart's type; this chooses it at run time.
#[derive(Clone)]
pub(super) struct Scale {
    pub title: String,
    /// In increasing order. A label may have two lines.
    pub ticks: Vec<(f64, String)>,
    range: Range<f64>,
    is_log: bool,
    /// Where zero and infinity are drawn.
    extremes: [f64; 2],
    /// Whether the first and the last tick are those of zero and of infinity on a logarithmic axis.
    has_extreme_ticks: [bool; 2],
}

impl Scale {
    /// Linear, with the given ticks.
    pub fn marked(title: &str, range: Range<f64>, ticks: Vec<(f64, String)>) -> Self {
        Self {
            title: one_line(title),
            ticks,
            extremes: [0.0, range.end],
            range,
            is_log: false,
            has_extreme_ticks: [false; 2],
        }
    }

    pub fn linear(title: &str, range: Range<f64>, label: impl Fn(f64) -> String) -> Self {
        // Plotters needs a finite range for its ticks.
        let is_finite = (range.end - range.start).is_finite();
        let ticks = if is_finite { RangedCoordf64::from(range.clone()).key_points(7_usize) } else { Vec::new() };
        Self::marked(title, range, ticks.into_iter().map(|value| (value, label(value.abs()))).collect())
    }

    /// Linear in seconds, with the unit that suits the end of the range on each tick. No tick is below zero.
    pub fn times(range: Range<f64>) -> Self {
        let (size, name) = unit(range.end / 2.0);
        let label = |value: f64| match value {
            0.0 => "0".into(),
            1.0 => time(size),
            _ => format!("{} {name}", count(value)),
        };
        let ticks = Self::linear("", 0.0..range.end / size, label).ticks;
        Self::marked("", range, ticks.into_iter().map(|(value, label)| (value * size, label)).collect())
    }

    /// Names at 0, 1, 2 and so on.
    pub fn categories(title: &str, names: impl IntoIterator<Item = String>) -> Self {
        let ticks: Vec<_> = (0..).map(f64::from).zip(names.into_iter().map(|name| one_line(&name))).collect();
        Self::marked(title, -0.5..ticks.len().max(1) as f64 - 0.5, ticks)
    }

    /// For a panel that shares the axis of the one below it.
    pub fn unlabeled(&self) -> Self {
        let ticks = self.ticks.iter().map(|(value, _)| (*value, String::new())).collect();
        Self { title: String::new(), ticks, ..self.clone() }
    }

    pub fn reversed(self) -> Self {
        Self { range: self.range.end..self.range.start, ..self }
    }

    /// Logarithmic in seconds. `endless` labels infinity.
    pub fn durations(title: &str, values: &[f64], endless: &str) -> Self {
        Self::log(title, values, &ROUND_DURATIONS, |value| if value.is_finite() { time(value) } else { endless.into() })
    }

    /// Logarithmic in unavailability, labeled with downtime per year and availability.
    pub fn nines(title: &str, values: &[f64]) -> Self {
        let least = values.iter().copied().fold(1.0, f64::min);
        // Values within a factor of ten would be flat on an axis of two whole nines.
        let is_narrow = least > 1e-6 && values.iter().all(|value| *value < 10.0 * least);
        let steps: &[f64] = if is_narrow { &[1.0, 2.0, 5.0] } else { &[1.0] };
        let round = (-17..=0).flat_map(|power| steps.iter().map(move |step| step * 10_f64.powi(power)));
        Self::log(title, values, &Vec::from_iter(round.filter(|share| *share <= 1.0)), |share| {
            match -share.log10().round() {
                nines @ 8.0..100.0 => format!("{}\n{nines} nines", time(share * YEAR)),
                _ => format!("{}\n{}", time(share * YEAR), availability(share)),
            }
        })
    }

    /// Like `nines`, but labeled with availabilities only, for figures that do not count the whole year.
    pub fn availabilities(title: &str, values: &[f64]) -> Self {
        let mut scale = Self::nines(title, values);
        for (_, label) in &mut scale.ticks {
            *label = label.lines().last().unwrap_or_default().into();
        }
        scale
    }

    /// Logarithmic in events per year.
    pub fn frequencies(title: &str, values: &[f64]) -> Self {
        let decades: Vec<f64> = (-18..=4).map(|power| 10_f64.powi(power)).collect();
        Self::log(title, values, &decades, frequency)
    }

    /// Spans the `round` values around `values`. Zero and infinity get a tick of
    /// their own beyond those, if they occur.
    fn log(title: &str, values: &[f64], round: &[f64], label: impl Fn(f64) -> String) -> Self {
        let finite = || values.iter().copied().filter(|value| value.is_normal() && *value > 0.0);
        let [least, most] =
            [f64::min, f64::max].map(|pick| finite().reduce(pick).unwrap_or(round[round.len() * 2 / 3]));
        let first = round.iter().rposition(|tick| *tick <= least * 1.001).unwrap_or(0).min(round.len() - 2);
        let last = round.iter().position(|tick| *tick >= most * 0.999).unwrap_or(round.len() - 1).max(first + 1);
        let mut ticks: Vec<_> = round[first..=last].iter().map(|&tick| (tick, label(tick))).collect();
        let mut extremes = [least.min(round[first]), most.max(round[last])];
        let padding = (extremes[1] / extremes[0]).powf(0.1);
        let factor = round[1] / round[0];
        if values.contains(&0.0) {
            extremes[0] /= factor;
            ticks.insert(0, (extremes[0], label(0.0)));
        }
        if values.contains(&f64::INFINITY) {
            extremes[1] *= factor;
            ticks.push((extremes[1], label(f64::INFINITY)));
        }
        let range = extremes[0] / padding..extremes[1] * padding;
        // A title may end in parentheses of its own.
        let title = if title.ends_with(')') { format!("{title}, log scale") } else { format!("{title} (log scale)") };
        let has_extreme_ticks = [0.0, f64::INFINITY].map(|extreme| values.contains(&extreme));
        Self { title, ticks, range, is_log: true, extremes, has_extreme_ticks }
    }

    /// Keeps every second or third tick, and so on, until no labels collide on an axis of so many pixels. The ticks of
    /// zero and infinity stay, since nothing else shows that they are off the scale.
    pub fn thinned(mut self, pixels: f64, extent: impl Fn(&str) -> f64) -> Self {
        let all = std::mem::take(&mut self.ticks);
        let pixel = |value: f64| f64::from(self.map(&value, (0, pixels as i32)));
        let collide = |pair: &[(f64, String)]| {
            (pixel(pair[0].0) - pixel(pair[1].0)).abs() < (extent(&pair[0].1) + extent(&pair[1].1)) / 2.0
        };
        let [has_zero, has_infinity] = self.has_extreme_ticks;
        let last = all.len().saturating_sub(1);
        let mut ticks = Vec::new();
        for stride in 1..=all.len() {
            let first = if has_infinity { last % stride } else { 0 };
            if has_zero && first > 0 {
                continue;
            }
            ticks = all.iter().skip(first).step_by(stride).cloned().collect();
            if !ticks.windows(2).any(collide) {
                break;
            }
        }
        Self { ticks, ..self }
    }
}

impl Ranged for Scale {
    type FormatOption = NoDefaultFormatting;
    type ValueType = f64;

    fn map(&self, value: &f64, limit: (i32, i32)) -> i32 {
        let Range { start, end } = self.range;
        let value = match *value {
            0.0 => self.extremes[0],
            f64::INFINITY => self.extremes[1],
            value => value,
        };
        // Plotters overflows far outside its range.
        let value = value.max(start.min(end)).min(start.max(end));
        if self.is_log {
            LogCoord::from((start..end).log_scale()).map(&value, limit)
        } else {
            RangedCoordf64::from(start..end).map(&value, limit)
        }
    }

    fn key_points<Hint: KeyPointHint>(&self, hint: Hint) -> Vec<f64> {
        if hint.weight().allow_light_points() {
            return Vec::new();
        }
        self.ticks.iter().map(|(value, _)| *value).collect()
    }

    fn range(&self) -> Range<f64> {
        self.range.clone()
    }
}

impl ValueFormatter<f64> for Scale {
    fn format_ext(&self, value: &f64) -> String {
        self.ticks.iter().find(|(tick, _)| tick == value).map_or_default(|(_, label)| label.clone())
    }
}
