//! The figures and the cells of a row. Each is the worst of the row's failures.

use super::judged::Judged;
use crate::format::terms;
use hadr_core::numerals::with_unit;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{cut, some_of};
use hadr_results::effect::cohorts::Cohort;
use hadr_results::effect::{Failback, FailureSummary, MissingFeature, Takeover, Taker, users_text};
use hadr_results::failure::overload::height;
use hadr_results::figure::amount::{count, time};
use hadr_results::{Held, Kind};
use hadr_scenario::without_place;
use std::collections::{BTreeMap, BTreeSet};

/// The most features and objectives in a cell, and the most columns of each.
const FEATURES: usize = 2;
const MISSES: usize = 2;
const NAME: usize = 40;
const USERS: &str = "users";
const SINGLE_POINT: &str = "single point of failure";

pub(crate) struct Worst<'a> {
    /// Never empty.
    pub cases: Vec<&'a FailureSummary<'a>>,
    /// The worst verdict first, and then the figure that takes most of its limit.
    pub judgments: Vec<Judged<'a>>,
}

/// The users, what they notice, and where the load goes.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cells([String; 3]);

/// What a merged row must not claim for a failure that lacks it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Traits<'a> {
    unmet: Option<usize>,
    is_single_point: bool,
    is_harmless: bool,
    lasting_features: Vec<&'a str>,
}

impl<'a> Worst<'a> {
    pub(super) fn new(cases: Vec<&'a FailureSummary<'a>>, mut judgments: Vec<Judged<'a>>) -> Self {
        assert!(!cases.is_empty());
        let margin = |judged: &Judged| judged.objective.limit / judged.value;
        judgments.shared_sort_by(|a, b| a.verdict.rank().cmp(&b.verdict.rank()).then(margin(a).total_cmp(&margin(b))));
        Self { cases, judgments }
    }

    pub(super) fn of_one(summary: &'a FailureSummary<'a>) -> Self {
        Self::new(vec![summary], Vec::new())
    }

    /// The first case with the highest figure.
    fn highest(&self, figure: impl Fn(&FailureSummary) -> f64) -> &'a FailureSummary<'a> {
        self.cases
            .iter()
            .copied()
            .fold(self.cases[0], |best, case| if figure(case) > figure(best) { case } else { best })
    }

    pub fn longest_down(&self) -> &'a FailureSummary<'a> {
        self.highest(|case| case.interruption.down_for)
    }

    pub fn last_restored(&self) -> &'a FailureSummary<'a> {
        self.highest(|case| case.full_service_after())
    }

    pub fn data_loss(&self) -> f64 {
        self.highest(|case| case.data_loss).data_loss
    }

    pub fn failback(&self) -> Option<&'a Failback<'a>> {
        let length = |failback: &Failback| failback.interruption.down_for + failback.interruption.impaired_for;
        self.highest(|case| case.failback.as_ref().map_or(0.0, length)).failback.as_ref()
    }

    /// The case with the highest utilization, or else the first in which load moves.
    pub fn busiest(&self) -> &'a FailureSummary<'a> {
        let peak = |takeover: Takeover| takeover.utilization.map_or(0.0, |[_, peak]| peak);
        self.highest(|case| case.takeover.map_or(-1.0, peak))
    }

    pub fn is_single_point(&self) -> bool {
        self.cases.iter().any(|case| case.is_single_point)
    }

    /// The worst verdict that is known. Further objectives may cover the row.
    pub fn verdict(&self) -> Option<Held> {
        self.judgments.first().map(|judged| judged.verdict)
    }

    /// The objective that it misses by most, or may miss.
    pub fn unmet(&self) -> Option<&Judged<'a>> {
        self.judgments.first().filter(|judged| matches!(judged.verdict, Held::Missed | Held::Undecided))
    }

    pub fn stands_out(&self) -> bool {
        self.verdict() == Some(Held::Missed) || self.is_single_point()
    }

    pub fn is_harmless(&self) -> bool {
        self.unmet().is_none() && !self.is_single_point() && !self.cases.iter().any(|case| case.has_impact())
    }

    pub(super) fn traits(&self) -> Traits<'a> {
        Traits {
            unmet: self.unmet().map(|judged| judged.verdict.rank()),
            is_single_point: self.is_single_point(),
            is_harmless: self.is_harmless(),
            lasting_features: self.last_restored().lasting_features().iter().map(|feature| feature.name).collect(),
        }
    }

    pub(super) fn is_within(&self, other: &Self, factor: f64) -> bool {
        let figures = |worst: &Self| {
            let users = total(&worst.most_users());
            [
                users,
                worst.longest_down().interruption.down_for,
                worst.last_restored().full_service_after(),
                worst.data_loss(),
            ]
        };
        let is_within = |(a, b): (f64, f64)| factor.is_infinite() || a.max(b) <= factor * a.min(b);
        figures(self).into_iter().zip(figures(other)).all(is_within)
    }

    /// Without the verdicts and the names of places, so that those of equal failures in two sites are equal.
    pub(super) fn comparable_cells(&self) -> Cells {
        Cells([self.users(USERS), self.notices().join("; "), self.load_text(true)])
    }

    fn most_users(&self) -> BTreeMap<&'a str, f64> {
        // The degraded users of one case are not the users who are down in another.
        let has_outage = self.longest_down().interruption.down_for > 0.0;
        let counts = |case: &FailureSummary| !has_outage || case.interruption.down_for > 0.0;
        users(self.highest(|case| if counts(case) { total(&users(case)) } else { -1.0 }))
    }

    /// The users who are down or, if nobody is, degraded. It leaves out the `unit` that heads the column.
    pub fn users(&self, unit: &str) -> String {
        let users = self.most_users();
        if users.is_empty() { self.busiest().nobody_cell().into() } else { without_unit(&users, unit) }
    }

    /// What users notice, in phrases. The failback is one of them only if it is worse than the failure.
    pub fn notices(&self) -> Vec<String> {
        let longest = self.longest_down();
        let mut phrases = Vec::from_iter(self.outage());
        phrases.extend(self.degradation());
        phrases.extend(longest.interruption.relapse.map(|seconds| format!("again {}", how_long(seconds))));
        if self.cases.iter().any(|case| case.loses_data()) {
            let loss = self.data_loss();
            phrases.push(if loss.is_finite() { format!("data loss {}", time(loss)) } else { "all data lost".into() });
        }
        let delayed = self.highest(|case| case.delay);
        if delayed.delays_work() {
            phrases.push(delayed.delay_text());
        }
        if phrases.is_empty() && self.busiest().is_overloaded() {
            phrases.push("slow or failed requests".into());
        }
        // An earlier result can count users without a duration.
        if phrases.is_empty() && !self.most_users().is_empty() {
            phrases.push("down in some trials".into());
        }
        if phrases.is_empty() {
            phrases.push(format!("nothing{}", longest.condition()));
        }
        phrases.extend(self.failback().filter(|_| self.has_worse_failback()).map(failback));
        phrases
    }

    /// The stages of one failure could understate another, in which more users wait longer than its first stage.
    fn outage(&self) -> Option<String> {
        let longest = self.longest_down();
        let own = outage(longest, Stages::Each)?;
        let mut all = self.cases.iter().filter_map(|case| outage(case, Stages::Each));
        if all.all(|other| other == own) { Some(own) } else { outage(longest, Stages::Longest) }
    }

    /// `no conferences, 5.9 h` or `full service after 37 min`. It gives the users unless they are those of the row.
    fn degradation(&self) -> Option<String> {
        let summary = self.last_restored();
        let most = longest_degraded(self.highest(|case| total(&longest_degraded(case))));
        let users = without_unit(&most, USERS);
        let are_all = users == self.users(USERS);
        if let [longest, ..] = summary.lasting_features() {
            let is_as_long = |other: &&MissingFeature| time(other.seconds) == time(longest.seconds);
            let as_long = summary.lasting_features().iter().filter(is_as_long);
            let features = some_of(as_long.map(|feature| cut(feature.name, NAME)), FEATURES);
            let lack = if are_all { "no".into() } else { format!("{users} without") };
            let later = if longest.until > longest.seconds { "later " } else { "" };
            return Some(format!("{later}{lack} {features}, {}", how_long(longest.seconds)));
        }
        let (first, further) = summary.degraded.split_first()?;
        let duration = how_long(summary.degraded_for);
        // Without an outage, the row counts all who are degraded, so the others need their duration too.
        if !are_all && !further.is_empty() && summary.down.is_empty() {
            let is_exact = self.cases.len() == 1 && further.len() == 1 && time(first.shortest) == time(first.longest);
            let bound = if is_exact { "" } else { " or more" };
            return Some(format!("degraded {}{bound}, {users} of them {duration}", time(first.shortest)));
        }
        Some(match summary.degraded_until() {
            _ if !are_all => format!("{users} degraded {duration}"),
            Some(seconds) => format!("full service after {}", time(seconds)),
            None => format!("degraded {duration}"),
        })
    }

    pub fn has_worse_failback(&self) -> bool {
        let longest = self.longest_down();
        self.failback().is_some_and(|failback| {
            let [later, own] = [failback.interruption.down_for, longest.interruption.down_for];
            longest.affected.is_empty() || later > own && time(later) != time(own)
        })
    }

    /// `FAIL “back in 1 min” (70 s)`. It gives each judged figure, since the typical one can be within the limit.
    pub fn miss(&self) -> Option<String> {
        let verdict = self.unmet()?.verdict;
        let mut named = BTreeSet::new();
        let mut misses = Vec::new();
        for judged in self.judgments.iter().filter(|judged| judged.verdict == verdict) {
            if named.insert(&judged.objective.name) {
                misses.push(format!("“{}” ({}{})", cut(&judged.label(), NAME), judged.figure(), judged.proviso()));
            }
        }
        Some(format!("{} {}", terms::verdict(verdict).0, some_of(misses, MISSES)))
    }

    /// `other 7: 47 → 54%`, `sql/2`, or `single point of failure`. Empty if no load moves.
    pub fn load(&self) -> String {
        let mut pools = self.cases.iter().filter_map(|case| case.takeover).map(|takeover| takeover.pool);
        let first = pools.next();
        self.load_text(pools.any(|pool| Some(pool) != first))
    }

    fn load_text(&self, omits_places: bool) -> String {
        let has_utilization = self.busiest().takeover.is_some_and(|takeover| takeover.utilization.is_some());
        match (self.is_single_point(), has_utilization) {
            (true, false) => SINGLE_POINT.into(),
            (true, true) => format!("{SINGLE_POINT}; {}", self.takeover_text(omits_places)),
            (false, _) => self.takeover_text(omits_places),
        }
    }

    fn takeover_text(&self, omits_places: bool) -> String {
        let case = self.busiest();
        let Some(takeover) = case.takeover else { return String::new() };
        let is_own_pool = takeover.pool == case.failure.of;
        let service = if omits_places { without_place(takeover.pool) } else { takeover.pool };
        let who = match takeover.taker {
            Taker::Survivors(servers) if is_own_pool => format!("other {servers}"),
            Taker::Instance(_) if is_own_pool && case.failure.kind == Kind::Instance => "other 1".into(),
            Taker::Instance(name) => name.replacen(takeover.pool, service, 1),
            Taker::Pool if service != takeover.pool && matches!(case.failure.kind, Kind::Site | Kind::Disaster) => {
                format!("other {service}")
            }
            Taker::Survivors(_) | Taker::Pool => service.into(),
        };
        match takeover.utilization {
            Some([before, peak]) => format!("{who}: {} → {}", height(before).trim_end_matches('%'), height(peak)),
            None => who,
        }
    }
}

/// The heading of the column of users: their unit if all have the same, such as `requests/s`.
pub(crate) fn common_unit<'a>(summaries: &[FailureSummary<'a>]) -> &'a str {
    let mut units = summaries.iter().flat_map(|summary| summary.affected.keys().copied());
    units.next().filter(|first| units.all(|unit| unit == *first)).unwrap_or(USERS)
}

/// `failback: down 2.7 min, full service after 80 min`.
pub(crate) fn failback(failback: &Failback) -> String {
    format!("failback: {}", failback.text())
}

/// By unit: the users who are down or, if nobody is, degraded.
fn users<'a>(summary: &FailureSummary<'a>) -> BTreeMap<&'a str, f64> {
    if summary.down.is_empty() { summary.affected.clone() } else { by_unit(&summary.down) }
}

fn by_unit<'a>(cohorts: &[Cohort<'a>]) -> BTreeMap<&'a str, f64> {
    let mut users = BTreeMap::new();
    for cohort in cohorts {
        *users.entry(cohort.unit).or_default() += cohort.users;
    }
    users
}

fn total(users: &BTreeMap<&str, f64>) -> f64 {
    users.values().sum()
}

fn without_unit(users: &BTreeMap<&str, f64>, unit: &str) -> String {
    match users.get(unit) {
        Some(number) if users.len() == 1 => count(*number),
        _ => users_text(users),
    }
}

fn how_long(seconds: f64) -> String {
    if seconds.is_finite() { time(seconds) } else { "indefinitely".into() }
}

/// What to say of an outage from which users recover at different times.
#[derive(PartialEq)]
enum Stages {
    Each,
    Longest,
}

/// `down 82 s`, `down 1 min, 400 of them 14 h` or `down up to 14 h`.
fn outage(summary: &FailureSummary, stages: Stages) -> Option<String> {
    let longest = summary.interruption.down_for;
    if longest <= 0.0 {
        return None;
    }
    let down = if summary.interruption.is_immediate() { "down" } else { "later down" };
    let duration = match summary.occurrence.recurring_outage {
        Some(outage) if longest.is_infinite() => outage.text(),
        _ => how_long(longest),
    };
    // The time after which the first users are back, and whether all but the slowest are back then.
    let (shortest, has_two_steps) = match summary.stages.values().find(|stages| stages.len() > 1) {
        Some(stages) => (stages[0].1, stages.len() == 2),
        None => (summary.down.iter().map(|cohort| cohort.shortest).fold(longest, f64::min), summary.down.len() == 2),
    };
    if time(shortest) == time(longest) {
        return Some(format!("{down} {duration}"));
    }
    let bound = if has_two_steps { "" } else { " or more" };
    Some(match summary.lasting().filter(|_| stages == Stages::Each) {
        Some((_, slowest)) if users(summary).len() == 1 => {
            format!("{down} {}{bound}, {} of them {duration}", time(shortest), count(slowest))
        }
        Some((unit, slowest)) => format!("{down} {} or more, {} {duration}", time(shortest), with_unit(slowest, unit)),
        None if longest.is_finite() => format!("{down} up to {duration}"),
        None => format!("{down} {duration}"),
    })
}

/// By unit: the users who lack a feature, or are degraded, for the longest time.
fn longest_degraded<'a>(summary: &FailureSummary<'a>) -> BTreeMap<&'a str, f64> {
    match (summary.lasting_features().first(), summary.degraded.last()) {
        (Some(feature), _) => feature.users.clone(),
        (None, Some(cohort)) => by_unit(std::slice::from_ref(cohort)),
        (None, None) => BTreeMap::new(),
    }
}
