//! Formats durations, counts, availabilities and other figures for people.
//!
//! A figure usually gets two significant digits, as in `5.2 min`. The functions named `beside` add digits where two
//! would make a value read the same as its limit.

use crate::{Metric, Row};
use hadr_core::numerals::{self, fixed, magnitude, number, trim_zeros};
use hadr_core::seconds::{DAY, HOUR, MINUTE};
use hadr_core::value::Span;

/// A Julian year, in seconds.
pub const YEAR: f64 = hadr_core::seconds::YEAR;

/// The most decimals that an availability in percent can have.
const MAX_DECIMALS: i32 = 15;
/// The most significant digits with which a value is told apart from its limit.
const MAX_DIGITS: i32 = 9;

/// Returns the unit in which to show a duration, as its length in seconds and its name.
pub fn unit(seconds: f64) -> (f64, &'static str) {
    numerals::time_unit(seconds)
}

/// Formats a duration with two significant digits, as in `5.2 min`.
pub fn time(seconds: f64) -> String {
    time_in(seconds, 2)
}

/// Whether the first duration exceeds the second, and still does once both are rounded as [`time`] shows them.
pub fn reads_longer(seconds: f64, other: f64) -> bool {
    /// A difference below this many seconds is rounding error.
    const NEGLIGIBLE: f64 = 0.05;
    let shown = |seconds: f64| {
        let (size, _) = unit(seconds);
        rounded(seconds / size) * size
    };
    seconds > other + NEGLIGIBLE && shown(seconds) > shown(other)
}

/// Whether two numbers are equal once both are rounded as [`count`] shows them.
pub fn same_count(one: f64, other: f64) -> bool {
    rounded(one) == rounded(other)
}

/// Rounds a value to two significant digits, but never to less than a whole number: 1.25 gives 1.3, and 125.4 gives
/// 125.
fn rounded(value: f64) -> f64 {
    if !value.is_normal() {
        return value;
    }
    let scale = 10_f64.powi((1 - magnitude(value)).clamp(0, 12));
    // The tiny factor rounds a value up that is below a half only by floating-point error.
    (value * (1.0 + 1e-12) * scale).round() / scale
}

/// Formats related durations in one unit, unless they are orders of magnitude apart: `1.7 min`, `2.3 min`.
pub fn times<const N: usize>(seconds: [f64; N]) -> [String; N] {
    let positive_values = || seconds.into_iter().filter(|value| value.is_normal());
    let shortest = positive_values().fold(f64::INFINITY, f64::min);
    let longest = positive_values().fold(0.0, f64::max);
    // A unit suits if the durations differ, and all lie between 1 and 1,000 of that unit.
    let suits = |(size, _): &(f64, &str)| shortest < longest && shortest >= *size && longest < 1_000.0 * size;
    // The second candidate is for a little more than `shortest`, so that its name is the plural.
    let shared_unit = [unit(longest), unit(shortest * 1.001)].into_iter().find(suits);
    seconds.map(|value| match shared_unit {
        // Exactly one unit is left to `time`, which uses the singular.
        Some((size, name)) if value.is_finite() && value != size => format!("{} {name}", number(value / size, 2)),
        _ => time(value),
    })
}

/// Formats a duration with `digits` significant digits. A half hour is never rounded away, since a day between backups
/// and 30 min to make one would then read like a day.
pub fn time_in(seconds: f64, digits: i32) -> String {
    /// A failure "just before" a backup is up to this many seconds short of it.
    const JUST_BEFORE: f64 = 2.0;
    let (size, _) = unit(seconds);
    let has_half_hour = size == HOUR && (seconds % HOUR - HOUR / 2.0).abs() <= JUST_BEFORE;
    numerals::duration(seconds, if has_half_hour { digits.max(3) } else { digits })
}

/// Formats a duration as a recovery plan states it: `45 s`, `10 min`, `4 h 15 min`, `72 h`, `4 days 2 h`.
pub fn hours(seconds: f64) -> String {
    if seconds.is_infinite() {
        "never".into()
    } else if seconds < MINUTE {
        time(seconds)
    } else if seconds < 10.0 * MINUTE {
        in_whole_units(seconds.round())
    } else {
        in_whole_units((seconds / MINUTE).round() * MINUTE)
    }
}

/// Returns a value of a scenario for a sentence. A scenario states a time in one unit, so one of many minutes is put
/// into [`hours`]: `28 h 30 min` for `1710 min`. Any other value stays as it is.
pub fn readable(value: &str) -> String {
    match value.parse() {
        Ok(Span(seconds)) if seconds > 2.0 * HOUR && seconds % MINUTE == 0.0 && seconds % HOUR != 0.0 => hours(seconds),
        _ => value.into(),
    }
}

/// Formats a value like [`hours`], but so that a value above its limit never reads like that limit.
pub fn hours_beside(value: f64, limit: f64) -> String {
    if value <= limit || hours(value) != hours(limit) {
        hours(value)
    } else if value < MINUTE {
        times_beside(value, limit)
    } else {
        in_whole_units(value.ceil())
    }
}

/// Formats a whole number of seconds as a sum of units, such as `4 h 15 min`.
fn in_whole_units(seconds: f64) -> String {
    /// Targets of up to three days are usually stated in hours.
    const LEAST_DAYS: f64 = 4.0;
    let mut rest = seconds;
    let mut parts = Vec::new();
    for (size, least_count, name) in
        [(DAY, LEAST_DAYS, "days"), (HOUR, 1.0, "h"), (MINUTE, 1.0, "min"), (1.0, 1.0, "s")]
    {
        if rest >= least_count * size {
            parts.push(format!("{} {name}", (rest / size).floor()));
            rest %= size;
        }
    }
    parts.join(" ")
}

/// Formats a duration as an adverbial: `for 14 h`, or `indefinitely`.
pub fn lasting(seconds: f64) -> String {
    if seconds.is_infinite() { "indefinitely".into() } else { format!("for {}", time(seconds)) }
}

/// Formats a time on a timeline, with three significant digits: `0 s`, `12.5 s`.
pub fn timestamp(seconds: f64) -> String {
    time_in(seconds, 3)
}

/// Formats a count with thousands separators, as in `1,250`. Values below ten have two significant digits.
pub fn count(value: f64) -> String {
    numerals::count(value)
}

/// Formats a fraction as a percentage: `133%` for 1.33.
pub fn percent(share: f64) -> String {
    format!("{}%", number(share * 100.0, 2))
}

/// Formats 1 − `unavailability` as a percentage: `99.976%`.
pub fn availability(unavailability: f64) -> String {
    availability_in(unavailability, 2)
}

/// Formats an availability with enough decimals to show `digits` significant digits of the unavailability.
fn availability_in(unavailability: f64, digits: i32) -> String {
    let percent_down = unavailability * 100.0;
    let decimals = if percent_down > 0.0 { digits - 1 - magnitude(percent_down) } else { 0 };
    format_availability(unavailability, availability_decimals(unavailability, decimals.clamp(0, MAX_DECIMALS)))
}

/// Returns the number of decimals for an availability in percent. That is the `usual` number, or more if the
/// availability would otherwise be rounded up to a common target, such as 99.9% or 99.95%, that it misses.
pub fn availability_decimals(unavailability: f64, usual: i32) -> i32 {
    (usual..MAX_DECIMALS).find(|&decimals| !rounds_up_to_target(unavailability, decimals)).unwrap_or(MAX_DECIMALS)
}

/// Whether showing an availability in percent with this many decimals would round it up to a common target.
fn rounds_up_to_target(unavailability: f64, decimals: i32) -> bool {
    // Count the unavailability in steps of the last decimal shown. With two decimals, 99.95% is 5 steps below 100%.
    let step = 10_f64.powi(-2 - decimals);
    let shown_steps = (unavailability / step).round();
    // The unavailability of a common target is a 1 or a 5 followed by zeros.
    let mantissa = shown_steps / 10_f64.powi(shown_steps.max(1.0).log10().floor() as i32);
    let is_common_target = mantissa == 1.0 || mantissa == 5.0;
    // The margins allow for the floating-point error of an unavailability that was computed as 1 − target.
    let is_rounded_up = unavailability > shown_steps * step * (1.0 + 1e-6) + f64::EPSILON;
    is_rounded_up && is_common_target
}

/// Formats 1 − `unavailability` as a percentage with at most `decimals` decimals. Only an unavailability of 0 gives
/// 100%.
///
/// It counts whole steps of the last decimal, because a float near 100 has too few digits left.
fn format_availability(unavailability: f64, decimals: i32) -> String {
    let decimals = decimals as usize;
    let steps_per_percent = 10_u64.pow(decimals as u32);
    // The tiny factor rounds an exact half toward the higher availability.
    let rounded_steps = (unavailability * 100.0 * steps_per_percent as f64 * (1.0 - 1e-12)).round() as u64;
    let steps_down = if unavailability > 0.0 { rounded_steps.max(1) } else { rounded_steps };
    let steps_up = (100 * steps_per_percent).saturating_sub(steps_down);
    let whole = steps_up / steps_per_percent;
    let fraction = steps_up % steps_per_percent;
    format!("{}%", trim_zeros(format!("{}.{:0decimals$}", whole, fraction)))
}

/// Formats a number of events per year: `88`, `0.37`, `6.6e-6`.
pub fn frequency(per_year: f64) -> String {
    if per_year > 0.0 && per_year < 1e-3 { format!("{per_year:.1e}") } else { number(per_year, 2) }
}

/// Formats a data loss in seconds of writes: `30 s`, or `all` if it is infinite.
pub fn data(seconds: f64) -> String {
    if seconds.is_infinite() { "all".into() } else { time(seconds) }
}

/// Formats bytes per second in the unit of network links, with three significant digits: `160 Mbit/s`.
pub fn data_rate(bytes_per_second: f64) -> String {
    let bits = 8.0 * bytes_per_second;
    let (size, prefix) = [(1e9, "G"), (1e6, "M")].into_iter().find(|(size, _)| bits >= *size).unwrap_or((1e3, "k"));
    format!("{} {prefix}bit/s", number(bits / size, 3))
}

/// Formats `value` according to the metric and unit of `row`.
pub fn figure(row: &Row, value: f64) -> String {
    match row.metric {
        Metric::Unavailability => format!("{} per year", time(value * YEAR)),
        // A breach with a `because` belongs to an objective with its own `window`, not to a month or a year.
        Metric::Breach if row.because.is_some() => format!("{} of periods", percent(value)),
        Metric::Exceedance | Metric::Breach => format!("{} of {}s", percent(value), row.when),
        Metric::OutagesPerYear => frequency(value),
        metric => of_metric(metric, &row.unit, value, 2),
    }
}

/// Formats the range of a row's value over the uncertain inputs, if it has one: `2 min to 3 h (input range)`.
pub fn by_inputs(row: &Row) -> Option<String> {
    let format_end = |value| if row.metric == Metric::Unavailability { time(value * YEAR) } else { figure(row, value) };
    row.inputs.map(|(min, max)| format!("{} to {} (input range)", format_end(min), format_end(max)))
}

/// Formats a value of a metric in its unit, with `digits` significant digits.
fn of_metric(metric: Metric, unit: &str, value: f64, digits: i32) -> String {
    match (metric, unit) {
        (Metric::DataLost | Metric::DataMissing | Metric::DisasterDataLoss, _) if value.is_infinite() => {
            "all data".into()
        }
        (Metric::TimeToRecover | Metric::DoneAfter, _) if value.is_infinite() => "never".into(),
        _ if value.is_infinite() => "unbounded".into(),
        (Metric::Unavailability, _) => availability_in(value, digits),
        (Metric::Utilization | Metric::Breach, _) => format!("{}%", number(100.0 * value, digits)),
        (Metric::Waiting, _) => format!("{} user-hours", number(value / 3_600.0, digits)),
        (_, "%") => format!("{}%", number(value, digits)),
        (_, "s") => time_in(value, digits),
        _ => format!("{} {unit}", number(value, digits)),
    }
}

/// Formats `value` with enough digits to distinguish it from `limit`: `15.1 min`, not `15 min`. A value just
/// below its limit reads like the limit.
pub fn beside(metric: Metric, unit: &str, value: f64, limit: f64) -> String {
    let render = |value, digits| of_metric(metric, unit, value, digits);
    // A value that passes by a tiny margin is shown like its limit. For example, a failure "just before" a backup loses
    // up to a second less than the interval. The margin must be smaller if two digits round the limit itself, since the
    // rounded value might then read like a miss.
    let passes_within = |share: f64| value <= limit && limit - value <= share * value;
    let is_limit_exact = || render(limit, 2) == render(limit, 6);
    let is_at_limit = value == limit || passes_within(1e-5) || (passes_within(1e-3) && is_limit_exact());
    if is_at_limit {
        return render(value, 2);
    }
    let digits = (2..MAX_DIGITS).find(|&digits| render(value, digits) != render(limit, digits));
    render(value, digits.unwrap_or(MAX_DIGITS))
}

/// Formats a duration in seconds like [`beside`], with enough digits to distinguish it from another.
pub fn times_beside(value: f64, other: f64) -> String {
    if value.is_infinite() { time(value) } else { beside(Metric::TimeToRecover, "s", value, other) }
}

/// Downtime per user and year, as text.
pub struct Yearly {
    /// The downtime per year, such as `2.1 h`, or `under 2 min` if no outage was observed.
    pub time: String,
    /// The 95 % confidence interval, such as `1.7 to 2.5 h`.
    pub between: String,
    /// The availability, such as `99.976%`.
    pub availability: String,
}

/// Formats an unavailability and its 95 % confidence interval as downtime per year.
pub fn yearly(value: f64, interval: Option<(f64, f64)>) -> Yearly {
    format_yearly(value, interval, true)
}

/// Formats downtime like [`yearly`], for a table. The interval omits its unit, which is that of the time beside it:
/// `1.7 to 2.5`.
pub fn yearly_in_table(value: f64, interval: Option<(f64, f64)>) -> Yearly {
    format_yearly(value, interval, false)
}

/// Formats downtime per year. `repeats_unit` says whether the interval names the unit too.
fn format_yearly(value: f64, interval: Option<(f64, f64)>, repeats_unit: bool) -> Yearly {
    let Some((low, high)) = interval.filter(|(low, high)| high > low) else {
        return Yearly { time: time(value * YEAR), between: String::new(), availability: availability(value) };
    };
    // No outage was seen, so only the upper bound is known.
    if value <= 0.0 {
        let time = format!("under {}", time(high * YEAR));
        return Yearly { time, between: "none seen".into(), availability: format!("over {}", availability(high)) };
    }
    // An interval from 0 to 100 % says nothing.
    if high - low >= 1.0 {
        let between = "unknown".into();
        return Yearly { time: time(value * YEAR), between, availability: availability(value) };
    }
    let (size, name) = unit(value * YEAR);
    let [low, high] = [low, high].map(|share| share * YEAR / size);
    // Both ends get the decimals of the value itself, or up to three more if they would otherwise read the same. The
    // cap is needed because identical trials give ends that differ only by rounding error.
    let usual_decimals = 1 - magnitude(value * YEAR / size);
    let max_decimals = usual_decimals + 3;
    let decimals = (usual_decimals..max_decimals).find(|&decimals| fixed(low, decimals) != fixed(high, decimals));
    let [low, high] = [low, high].map(|end| fixed(end, decimals.unwrap_or(max_decimals)));
    let between = if repeats_unit { format!("{low} to {high} {name}") } else { format!("{low} to {high}") };
    Yearly { time: time(value * YEAR), between, availability: availability(value) }
}
