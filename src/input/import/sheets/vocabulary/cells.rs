//! Cells that are one word or phrase: no value, a time in words, or the name of a tier.

use super::Vocabulary;
use hadr_core::seconds::{DAY, HOUR, WEEK};

/// A cell without a value.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Blank {
    /// There is no such thing.
    None,
    No,
    Unknown,
}

pub(in crate::import::sheets) static BLANKS: Vocabulary<Blank> = Vocabulary::new(&[
    (
        Blank::None,
        "-, --, –, —, n/a, na, n.a., n.a, null, none, nil, not applicable, kein, keine, keiner, keines, aucun, \
        aucune, néant, ninguno, ninguna",
    ),
    (Blank::No, "no, n, false, not replicated"),
    (Blank::Unknown, "?, ??, ???, tbd, tbc, tba, todo, unknown, #n/a"),
]);

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum TimeInWords {
    Zero,
    NearlyZero,
    HalfDay,
    NotMeasured,
    NoTarget,
}

/// With their words joined.
pub(in crate::import::sheets) static TIMES: Vocabulary<TimeInWords> = Vocabulary::new(&[
    (TimeInWords::Zero, "zero, nodataloss, zerodataloss, noloss, nodowntime, zerodowntime"),
    (
        TimeInWords::NearlyZero,
        "nearzero, near0, immediate, immediately, instant, realtime, nearrealtime, continuous, continuously, \
        synchronous",
    ),
    (TimeInWords::HalfDay, "halfday, halfaday"),
    (TimeInWords::NotMeasured, "nottested, notyettested, nevertested, untested, notmeasured, notknown"),
    (
        TimeInWords::NoTarget,
        "besteffort, bestefforts, notarget, notdefined, undefined, notrequired, notset, asneeded, deferred",
    ),
]);

/// The results that contradict no verdict.
pub(in crate::import::sheets) static TEST_RESULTS: Vocabulary<()> = Vocabulary::new(&[(
    (),
    "pass, passed, ok, success, successful, met, yes, bestanden, not tested, never tested, untested",
)]);

/// In seconds.
pub(in crate::import::sheets) static FREQUENCIES: Vocabulary<f64> = Vocabulary::new(&[
    (HOUR, "hourly, stündlich"),
    (DAY, "daily, nightly, täglich, quotidien, quotidienne"),
    (WEEK, "weekly, wöchentlich, hebdomadaire"),
    (2.0 * WEEK, "fortnightly, biweekly"),
    (31.0 * DAY, "monthly"),
    (92.0 * DAY, "quarterly"),
    (366.0 * DAY, "yearly, annually"),
]);

/// Monday is 0. A range of days can also be written with their names.
pub(in crate::import::sheets) static DAYS: Vocabulary<&[usize]> = Vocabulary::new(&[
    (&[0, 1, 2, 3, 4], "weekday, weekdays, weeknight, weeknights, workday, workdays, m f, mo fr"),
    (&[5, 6], "weekend, weekends"),
    (&[0], "mon, monday, mondays"),
    (&[1], "tue, tues, tuesday, tuesdays"),
    (&[2], "wed, weds, wednesday, wednesdays"),
    (&[3], "thu, thur, thurs, thursday, thursdays"),
    (&[4], "fri, friday, fridays"),
    (&[5], "sat, saturday, saturdays"),
    (&[6], "sun, sunday, sundays"),
]);

/// With their words joined. Roman numerals and letters count from 1.
pub(in crate::import::sheets) static TIERS: Vocabulary<u32> = Vocabulary::new(&[
    (0, "platinum, missioncritical"),
    (1, "gold, critical, businesscritical, veryhigh, highest, vital, i, a"),
    (2, "silver, high, essential, ii, b"),
    (3, "bronze, medium, med, moderate, normal, standard, important, necessary, iii, c"),
    (4, "low, noncritical, notcritical, nonessential, minor, iv, d"),
    (5, "verylow, lowest, deferrable, deferred, besteffort, v, e"),
]);

pub(in crate::import::sheets) const RANGE_MARKS: [&str; 6] = [" to ", " bis ", " à ", "–", "—", "-"];

/// What precedes a time that is its upper bound, or near enough.
pub(in crate::import::sheets) const AT_MOST: &str = "<|≤|⩽|=|~|≈|up to |within |under |less than |no more than |\
    at most |maximum |max. |max |about |around |approx. |approx |approximately |circa |ca. |ca |c. |environ |every |\
    once ";
/// What follows such a time.
pub(in crate::import::sheets) const OR_LESS: [&str; 4] = [" or less", " max", " maximum", " at most"];
pub(in crate::import::sheets) const AT_LEAST: [&str; 5] = [">", "≥", "more than ", "over ", "at least "];
