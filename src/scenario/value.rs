//! Values with a unit, as people write them: `1 h 30 min`, `99.9 %`, `5000 users`, `Sat 14:00`.
//!
//! Each type reads its own text.

use crate::phrase::quote;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::Deserialize;
use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

/// How long something lasts, in seconds.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd, Deserialize)]
#[serde(try_from = "String")]
pub struct Span(pub f64);

/// A part of a whole, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd, Deserialize)]
#[serde(try_from = "String")]
pub struct Share(pub f64);

/// When something happens, in seconds since Monday 00:00.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd, Deserialize)]
#[serde(try_from = "String")]
pub struct Moment(pub f64);

/// Hours of duty, on some days of the week: `Mon-Fri 08:00-18:00`. They go past midnight if the end comes first.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
pub struct Hours {
    /// Days from Monday on: the first, and how many follow it.
    first: i32,
    more: i32,
    /// In seconds.
    begin: f64,
    lasts: f64,
}

impl Hours {
    /// How long it takes from a moment until somebody is on duty.
    pub fn wait(&self, now: f64) -> f64 {
        let day = (now / DAY).floor();
        let is_on = |ahead: &i32| ((day % 7.0) as i32 + ahead - self.first).rem_euclid(7) <= self.more;
        let begins = (-1..=7).filter(is_on).map(|ahead| (day + f64::from(ahead)) * DAY + self.begin);
        begins.filter(|begin| begin + self.lasts > now).map(|begin| (begin - now).max(0.0)).fold(7.0 * DAY, f64::min)
    }

    /// How many of these hours lie between two moments, in seconds.
    pub fn between(&self, from: f64, to: f64) -> f64 {
        self.before(to) - self.before(from)
    }

    /// The times of the week at which these hours begin or end.
    pub(crate) fn boundaries(&self) -> impl Iterator<Item = f64> {
        let begins = (0..=self.more).map(|day| f64::from(self.first + day) * DAY + self.begin);
        begins.flat_map(|begin| [begin % WEEK, (begin + self.lasts) % WEEK])
    }

    /// How many there are before a moment, if they began at some time long ago.
    fn before(&self, now: f64) -> f64 {
        let week = (now / DAY / 7.0).floor();
        let days = (0..=self.more).map(|day| (self.first + day).rem_euclid(7));
        // One that begins on a Sunday may go on in the next week.
        let begins = days.flat_map(|day| [-7, 0].map(|ahead| (week * 7.0 + f64::from(day + ahead)) * DAY + self.begin));
        let own: f64 = begins.map(|begin| (now - begin).clamp(0.0, self.lasts)).sum();
        week * f64::from(self.more + 1) * self.lasts + own
    }
}

/// So much of something: `5000 users`, or so much a second: `100 requests/s`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
pub struct Amount {
    /// Of a rate: a second.
    pub value: f64,
    /// `users`, `requests/s`.
    pub unit: String,
}

/// How much data a second, in bytes: `1 Gbit/s`, `2 MB/s`.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd, Deserialize)]
#[serde(try_from = "String")]
pub struct DataRate(pub f64);

/// What each user puts on a service: `60 calls per 1000 users`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
pub struct Load {
    pub each: f64,
    /// `calls`.
    pub unit: String,
}

/// Money per time: `$400/month`, `5000 EUR/year`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
#[non_exhaustive]
pub struct Price {
    pub per_year: f64,
    /// A symbol or a code, as written; may be empty.
    pub currency: String,
}

/// The share of the users who are back: `all users`, `99 % of users`, or the first one, for whom the `service` works.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
pub struct Until(pub f64);

/// How long something takes: a time, or a law of chance.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Law {
    /// Always the same.
    #[serde(rename = "$text")]
    Fixed(Span),
    /// By its mean.
    Exponential(Span),
    /// The least time, then the most.
    Uniform([Span; 2]),
    /// The least time, then the likeliest, then the most.
    Triangular([Span; 3]),
    /// By its median, and either its mean or its 95th percentile, which are longer.
    Lognormal(Lognormal),
    /// By its mean, and a shape above 0: below 1 it fails early, above 1 it wears out.
    Weibull(Weibull),
    /// One true value, of which nobody knows more than that it lies between these.
    Between([Span; 2]),
}

impl Law {
    /// Whether its values fit together.
    pub fn is_possible(&self) -> bool {
        match self {
            Self::Fixed(_) | Self::Exponential(_) => true,
            Self::Uniform([least, most]) | Self::Between([least, most]) => least <= most,
            Self::Triangular([least, likeliest, most]) => least <= likeliest && likeliest <= most && least < most,
            Self::Lognormal(Lognormal { median, mean, p95 }) => {
                let is_one = mean.is_some() != p95.is_some();
                is_one && median.0 > 0.0 && mean.or(*p95).is_some_and(|more| more >= *median)
            }
            Self::Weibull(law) => law.shape > 0.0,
        }
    }
}

impl std::ops::Mul<f64> for &Law {
    type Output = Law;

    /// The same law, so much slower.
    fn mul(self, factor: f64) -> Law {
        let times = |time: Span| Span(time.0 * factor);
        match self {
            Law::Fixed(time) => Law::Fixed(times(*time)),
            Law::Exponential(mean) => Law::Exponential(times(*mean)),
            Law::Uniform(ends) => Law::Uniform(ends.map(times)),
            Law::Between(ends) => Law::Between(ends.map(times)),
            Law::Triangular(corners) => Law::Triangular(corners.map(times)),
            Law::Lognormal(Lognormal { median, mean, p95 }) => {
                Law::Lognormal(Lognormal { median: times(*median), mean: mean.map(times), p95: p95.map(times) })
            }
            Law::Weibull(Weibull { mean, shape }) => Law::Weibull(Weibull { mean: times(*mean), shape: *shape }),
        }
    }
}

/// A lognormal law.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
pub struct Lognormal {
    /// Half are shorter.
    pub median: Span,
    /// The mean, or `p95`.
    pub mean: Option<Span>,
    /// 95 % are shorter.
    pub p95: Option<Span>,
}

/// A Weibull law.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
pub struct Weibull {
    /// The mean.
    pub mean: Span,
    /// Below 1 it fails early, above 1 it wears out.
    pub shape: f64,
}

/// One line for each type: what it is called, examples, and the pattern of its text.
macro_rules! quantities {
    ($($name:ident $what:literal $examples:tt $pattern:expr;)*) => {
        $(impl FromStr for $name {
            type Err = String;
            fn from_str(text: &str) -> Result<Self, String> {
                Self::read(text.trim()).ok_or_else(|| format!("{} is not {}", quote(text), $what))
            }
        }
        impl TryFrom<String> for $name {
            type Error = String;
            fn try_from(text: String) -> Result<Self, String> {
                text.parse()
            }
        }
        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }
            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                let pattern = format!(r"^\s*({})\s*$", $pattern);
                json_schema!({"type": "string", "pattern": pattern, "x-what": $what, "examples": $examples})
            }
        })*
        /// Whether the type of this name reads a text; any text is good for a type that is not listed here.
        pub fn is_good(name: &str, text: &str) -> bool {
            match name {
                $(stringify!($name) => text.parse::<$name>().is_ok(),)*
                _ => true,
            }
        }
    };
}

quantities! {
    Span "a time" ["30 s", "1 h 30 min"] span();
    Share "a share" ["99.9 %"] format!(r"{NUMBER}\s*%");
    Moment "a time of the week, or a time after the start" ["Sat 14:00", "10 min"]
        format!(r"(({}) )?\d?\d:\d\d|{}", DAYS.join("|"), span());
    Hours "hours of duty" ["Mon-Fri 08:00-18:00", "19:00-07:00"]
        format!(r"(({0})(-({0}))? )?\d?\d:\d\d-\d?\d:\d\d", DAYS.join("|"));
    Amount "an amount" ["5000 users", "100 requests/s"] format!(r"{NUMBER}\s*{}(/({}))?", counted(), times());
    DataRate "a rate of data" ["1 Gbit/s", "2 MB/s"] format!(r"{NUMBER}\s*[kMG]?(bit|B)/s");
    Load "a load" ["60 calls per 1000 users"]
        format!(r"{NUMBER}\s*{0}(/({1}))? per {NUMBER}\s*{0}(/({1}))?", counted(), times());
    Price "a price with its period" ["$400/month", "5000 EUR/year"]
        format!(r"[^\d/]*{NUMBER}[^\d/]*(/|\sper\s)\s*({})", times());
    Until "the end of an outage" ["service", "all users", "99 % of users"] format!(r"(service|all users|{NUMBER}\s*% of users)");
}

const NUMBER: &str = r"\d+(\.\d+)?";
const DAY: f64 = 86_400.0;
pub(crate) const WEEK: f64 = 7.0 * DAY;
const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
/// What is counted most often: a word that is nearly one of these is a slip.
const COUNTED: [&str; 6] = ["users", "requests", "writes", "queries", "calls", "orders"];
/// Units of time in seconds, each with the name that is printed and others that people type.
const TIMES: [(f64, &str, &[&str]); 9] = [
    (31_557_600.0, "years", &["year"]),
    (2_629_800.0, "months", &["month"]),
    (604_800.0, "weeks", &["week"]),
    (86_400.0, "days", &["day", "d"]),
    (3600.0, "h", &["hours", "hour"]),
    (60.0, "min", &["minutes", "minute"]),
    (1.0, "s", &["seconds", "second", "sec"]),
    (1e-3, "ms", &[]),
    (1e-6, "us", &["µs"]),
];

/// All names of units of time, for a pattern.
fn times() -> String {
    let names = TIMES.iter().flat_map(|(_, name, others)| std::iter::once(name).chain(*others));
    names.copied().collect::<Vec<_>>().join("|")
}

/// Times that add up, for a pattern.
fn span() -> String {
    format!(r"{0}(\s+{0})*", format!(r"{NUMBER}\s*({})", times()))
}

/// What may be counted, for a pattern: the usual words, and all others that are no slips of them.
fn counted() -> String {
    let slips = COUNTED.iter().flat_map(|word| {
        let one_wrong = (0..word.len()).map(|at| format!("{}.{{0,2}}{}", &word[..at], &word[at + 1..]));
        let swapped = (1..word.len()).map(|at| {
            let (before, after) = (&word[..at - 1], &word[at + 1..]);
            format!("{before}{}{}{after}", &word[at..=at], &word[at - 1..at])
        });
        one_wrong.chain(swapped)
    });
    let slips: Vec<String> = slips.collect();
    format!(r"(user|{}|(?!({})(/|\s*$))[^\d\s/]+)", COUNTED.join("|"), slips.join("|"))
}

/// The length of a unit of time in seconds.
fn unit(word: &str) -> Option<f64> {
    let known = TIMES.iter().find(|(_, name, others)| *name == word || others.contains(&word));
    known.map(|(seconds, ..)| *seconds)
}

/// A number at the start of a text, and what follows.
fn number(text: &str) -> Option<(f64, &str)> {
    let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    let value = text[..end].parse().ok().filter(|value: &f64| value.is_finite())?;
    Some((value, text[end..].trim_start()))
}

impl Span {
    fn read(text: &str) -> Option<Self> {
        let (mut sum, mut left) = (0.0, text);
        loop {
            let (value, rest) = number(left)?;
            let end = rest.find(|c: char| c.is_ascii_digit() || c.is_whitespace()).unwrap_or(rest.len());
            sum += value * unit(&rest[..end])?;
            left = rest[end..].trim_start();
            if left.is_empty() {
                return Some(Self(sum));
            }
        }
    }
}

impl Share {
    fn read(text: &str) -> Option<Self> {
        let (value, rest) = number(text)?;
        (rest == "%" && value <= 100.0).then_some(Self(value / 100.0))
    }
}

/// A time of day, in seconds since midnight.
fn clock(text: &str) -> Option<f64> {
    let (hour, minute) = text.split_once(':')?;
    let (hour, past): (u8, u8) = (hour.parse().ok()?, minute.parse().ok()?);
    (hour < 24 && past < 60 && minute.len() == 2).then_some(f64::from(hour) * 3600.0 + f64::from(past) * 60.0)
}

/// A day of the week, counted from Monday.
fn weekday(text: &str) -> Option<i32> {
    (0..).zip(DAYS).find(|(_, known)| *known == text).map(|(day, _)| day)
}

impl Moment {
    fn read(text: &str) -> Option<Self> {
        if !text.contains(':') {
            return Span::read(text).map(|Span(after)| Self(after));
        }
        let (day, time) = text.rsplit_once(' ').unwrap_or(("Mon", text));
        Some(Self(f64::from(weekday(day)?) * DAY + clock(time)?))
    }
}

impl Hours {
    fn read(text: &str) -> Option<Self> {
        let (days, times) = text.rsplit_once(' ').unwrap_or(("Mon-Sun", text));
        let (first, last) = days.split_once('-').unwrap_or((days, days));
        let (begin, end) = times.split_once('-')?;
        let (first, last, begin, end) = (weekday(first)?, weekday(last)?, clock(begin)?, clock(end)?);
        let lasts = if end > begin { end - begin } else { end - begin + DAY };
        Some(Self { first, more: (last - first).rem_euclid(7), begin, lasts })
    }
}

impl DataRate {
    fn read(text: &str) -> Option<Self> {
        let (value, unit) = number(text)?;
        let unit = unit.strip_suffix("/s")?;
        let (prefix, bytes) = unit
            .strip_suffix('B')
            .map(|prefix| (prefix, 1.0))
            .or(unit.strip_suffix("bit").map(|prefix| (prefix, 0.125)))?;
        let times = [("", 1.0), ("k", 1e3), ("M", 1e6), ("G", 1e9)].into_iter().find(|(known, _)| *known == prefix)?.1;
        Some(Self(value * times * bytes))
    }
}

impl Amount {
    fn read(text: &str) -> Option<Self> {
        let (value, rest) = number(text)?;
        let (what, per) = rest.split_once('/').map_or((rest, None), |(what, per)| (what, Some(per)));
        let what = if what == "user" { "users" } else { what };
        // Two slips would take `buyers` for `users`.
        let is_slip = |known: &&str| strsim::damerau_levenshtein(what, known) == 1;
        let is_word = !what.is_empty() && !what.contains(|c: char| c.is_whitespace() || c.is_ascii_digit());
        if !is_word || !COUNTED.contains(&what) && COUNTED.iter().any(is_slip) {
            return None;
        }
        Some(match per {
            None => Self { value, unit: what.to_owned() },
            Some(per) => Self { value: value / unit(per)?, unit: format!("{what}/s") },
        })
    }
}

impl Load {
    fn read(text: &str) -> Option<Self> {
        let (load, users) = text.split_once(" per ")?;
        let (load, users) = (Amount::read(load.trim_end())?, Amount::read(users.trim_start())?);
        let each = load.value / users.value;
        (each > 0.0 && each.is_finite()).then_some(Self { each, unit: load.unit })
    }
}

impl Price {
    fn read(text: &str) -> Option<Self> {
        let (money, period) = text.split_once('/').or_else(|| text.split_once(" per "))?;
        let (before, digits) = money.split_at(money.find(|c: char| c.is_ascii_digit())?);
        let (value, after) = number(digits)?;
        let (("", currency) | (currency, "")) = (before.trim(), after.trim()) else { return None };
        let is_code = currency.len() == 3 && currency.bytes().all(|letter| letter.is_ascii_alphabetic());
        let is_known = is_code || ["", "$", "€", "£", "¥", "₹"].contains(&currency);
        let per_year = value * unit("year")? / unit(period.trim())?;
        (is_known && per_year.is_finite()).then(|| Self { per_year, currency: currency.to_uppercase() })
    }
}

impl Until {
    fn read(text: &str) -> Option<Self> {
        match text {
            "service" => Some(Self(1e-6)),
            "all users" => Some(Self(1.0)),
            _ => Share::read(text.strip_suffix("of users")?.trim_end()).map(|Share(share)| Self(share)),
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The longest unit that it is a multiple of; below a minute a part of one will do.
        let fits = |seconds: f64| self.0 >= seconds && (seconds < 60.0 || self.0 % seconds == 0.0);
        let (seconds, name, _) = TIMES.into_iter().find(|(seconds, ..)| fits(*seconds)).unwrap_or((1.0, "s", &[]));
        let is_one = self.0 == seconds && name.len() > 3;
        write!(f, "{} {}", self.0 / seconds, if is_one { name.trim_end_matches('s') } else { name })
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // 0.999 is a little less than 99.9 %.
        write!(f, "{} %", (self.0 * 1e14).round() / 1e12)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_printed_can_be_read() {
        for seconds in [0.0, 0.5, 1.25, 30.0, 90.0, 5400.0, 3601.0, 86_400.0, 31_557_600.0, 7300.0 * 3600.0] {
            assert_eq!(Span(seconds).to_string().parse(), Ok(Span(seconds)), "{}", Span(seconds));
        }
        assert_eq!(Span(86_400.0).to_string(), "1 day");
        assert_eq!(
            [0.999, 0.99995, 0.999_999_999_999].map(|share| Share(share).to_string()),
            ["99.9 %", "99.995 %", "99.9999999999 %"]
        );
    }

    /// Counted on a calendar.
    #[test]
    fn hours_of_duty_are_counted() {
        let between = |hours: &str, from: &str, to: f64| {
            let hours: Hours = hours.parse().expect("hours");
            let from: Moment = from.parse().expect("a moment");
            hours.between(from.0, from.0 + to * 3600.0) / 3600.0
        };
        assert_eq!(between("Mon-Fri 08:00-18:00", "Mon 00:00", 168.0), 50.0);
        assert_eq!(between("Mon-Fri 08:00-18:00", "Fri 17:00", 64.0), 2.0);
        assert_eq!(between("Mon-Fri 08:00-18:00", "Wed 12:00", 1.5), 1.5);
        assert_eq!(between("22:00-06:00", "Sun 23:00", 24.0), 8.0);
        assert_eq!(between("Sat-Sun 22:00-06:00", "Sun 23:00", 168.0 * 52.0), 832.0);
    }
}
