//! Unweighted annual accounting for callers that run their own trials: thin wrappers around `annual`.

#![allow(deprecated)]

use super::outcome::Outcome;
use crate::goal::Goal;
use hadr_record::annual::{Counted, Estimates, Ledger, Measures, PERIODS, Tally, Window};
use hadr_results::figure::spread::Mean;
use hadr_results::objective::note::{self, Note};
use hadr_results::{LIMITS, Row, Verdict};
use hadr_sim::system::graph::UserGroupId;
use hadr_sim::system::{Component, System, UserGroup};
use hadr_sim::{Observer, Trial};
use std::collections::BTreeMap;

/// A cut set. A service's first instance stands for any of its instances.
#[deprecated(note = "run a `Study`, and read the annual rows of its `Report`")]
#[doc(hidden)]
pub type Cause = Vec<Component>;

/// The downtime of one trial.
#[deprecated(note = "run a `Study`, and read the annual rows of its `Report`")]
#[doc(hidden)]
pub struct Year<'c> {
    ledger: Ledger<'c>,
    from: f64,
    pub instants: u64,
}

impl<'c> Year<'c> {
    /// Counts downtime from `from` seconds on.
    pub fn new(system: &System, from: f64, counted: &'c [Vec<Counted>]) -> Self {
        Self {
            ledger: Ledger::new(Measures::new(counted, system), Window { from, to: f64::INFINITY }),
            from,
            instants: 0,
        }
    }

    /// Closes the accounts at `end`, in seconds, and discards the incomplete last month and year.
    pub fn finish(mut self, end: f64) -> Self {
        self.ledger.close(end);
        self.ledger.truncate(end);
        self
    }
}

impl Observer for Year<'_> {
    fn before(&mut self, trial: &Trial) {
        self.ledger.before(trial);
    }

    #[inline]
    fn after(&mut self, trial: &Trial) {
        self.instants += 1;
        self.ledger.after(trial);
    }
}

/// One measure over all trials.
#[deprecated(note = "run a `Study`, and read the annual rows of its `Report`")]
#[doc(hidden)]
pub struct Known {
    of: Counted,
    /// The unavailability.
    pub mean: Mean,
    /// The unavailability of each trial.
    pub each: Vec<f64>,
    /// How many years exceeded each of `LIMITS`.
    pub worse: [u32; LIMITS.len()],
    /// How many months and years breached the objective.
    pub broken: [u32; PERIODS.len()],
}

impl Known {
    /// Adds one trial, in which the measure has counted for this many seconds.
    fn add(&mut self, tally: &Tally, counted: f64) {
        if counted > 0.0 {
            self.mean.add(tally.downtime / counted, counted);
            self.each.push(tally.downtime / counted);
        }
        for (all, count) in self.worse.iter_mut().zip(tally.exceeded) {
            *all += count as u32;
        }
        for (all, count) in self.broken.iter_mut().zip(tally.breached) {
            *all += count as u32;
        }
    }
}

/// Annual statistics over many trials, added in order.
#[derive(Default)]
#[deprecated(note = "run a `Study`, and read the annual rows of its `Report`")]
#[doc(hidden)]
pub struct Years {
    /// By user group and measure.
    pub known: Vec<Vec<Known>>,
    /// The number of complete months and years.
    pub whole: [u32; PERIODS.len()],
    /// Seconds of downtime per trial, averaged over all users.
    pub all: Mean,
    /// Seconds without any service, by user group and cut set.
    pub causes: BTreeMap<(UserGroup, Cause), f64>,
    /// The number of trials.
    #[doc(alias = "trials")]
    pub histories: u32,
    /// Seconds in all trials.
    pub length: f64,
    pub instants: u64,
}

impl Years {
    pub fn new(counted: &[Vec<Counted>]) -> Self {
        let known = |&of| Known { of, mean: Mean::default(), each: Vec::new(), worse: [0; _], broken: [0; _] };
        Self { known: counted.iter().map(|measures| measures.iter().map(known).collect()).collect(), ..Self::default() }
    }

    pub fn add(&mut self, year: Year, length: f64, system: &System) {
        let window = Window { from: year.from, to: year.from + length };
        let mut tallies = year.ledger.tallies();
        let mut downtime = 0.0;
        let mut users = 0.0;
        for ((group, known), spec) in (0..).zip(&mut self.known).zip(system.user_groups()) {
            // The first measure of a user group counts the time without any service.
            let total = &tallies[0];
            downtime += total.downtime * spec.count;
            users += spec.count;
            for (set, seconds) in total.causes.iter().filter(|(set, _)| !set.is_empty()) {
                *self.causes.entry((group, set.to_vec())).or_default() += seconds;
            }
            // A released cause is a list of components, so the first instance of a service stands for the loss of its
            // data.
            for (service, seconds) in total.causes.data_losses() {
                let instance = system.service(service).instances.clone().take(1);
                *self.causes.entry((group, instance.map(Component::Instance).collect())).or_default() += seconds;
            }
            let profile = system.graph.groups[UserGroupId(group)].profile.as_ref();
            for (known, tally) in known.iter_mut().zip(tallies) {
                known.add(tally, known.of.lasts(window.from, window.to, profile));
            }
            tallies = &tallies[known.len()..];
        }
        self.all.add(downtime / users.max(1.0), 1.0);
        for (all, (months, _)) in self.whole.iter_mut().zip(PERIODS) {
            *all += window.periods(months);
        }
        self.histories += 1;
        self.length += length;
        self.instants += year.instants;
    }

    /// One measure of a user group.
    pub fn known(&self, group: usize, of: &Counted) -> Option<&Known> {
        self.known[group].iter().find(|known| known.of == *of)
    }

    /// The 95 % interval of an unavailability, or an upper bound if no downtime was seen.
    pub fn interval(&self, known: &Mean, system: &System) -> (f64, f64) {
        if known.mean > 0.0 {
            return ((known.mean - known.half_width()).max(0.0), (known.mean + known.half_width()).min(1.0));
        }
        (0.0, Estimates { simulated: self.length, ..Estimates::default() }.unseen_bound(system))
    }

    /// What verdicts and breach odds need.
    fn estimates(&self, system: &System) -> Estimates {
        let counted: Vec<Vec<Counted>> =
            self.known.iter().map(|group| group.iter().map(|known| known.of).collect()).collect();
        let mut estimates = Estimates::new(&Measures::new(&counted, system));
        for (estimate, known) in estimates.all.iter_mut().zip(self.known.iter().flatten()) {
            estimate.unavailability = known.mean;
            estimate.downtime = known.mean.mean * self.length;
            estimate.untried = if known.mean.mean > 0.0 { 0.0 } else { self.interval(&known.mean, system).1 };
            for ((mean, broken), whole) in estimate.breach.iter_mut().zip(known.broken).zip(self.whole) {
                if whole > 0 {
                    mean.add(f64::from(broken) / f64::from(whole), f64::from(whole));
                }
            }
        }
        estimates
    }
}

impl Goal<'_> {
    /// The verdict for the worst of the covered failures. `number` is the objective's index. An availability objective
    /// stays untested unless `years` is given.
    pub fn judge(&self, number: u32, outcomes: &[Outcome], years: Option<&Years>, system: &System) -> Verdict {
        let outcomes: Vec<_> = outcomes.iter().map(Outcome::converted).collect();
        let (mut verdict, note) = self.judge_failures(number, &outcomes, system);
        let mut notes = Vec::from_iter(Note::of_utilization(&verdict).or(note));
        if let Some(years) = years {
            notes.extend(self.judge_availability(&mut verdict, &years.estimates(system), system));
        }
        Verdict { note: note::text(&notes, &verdict), ..verdict }
    }

    /// The shares of months and of years that breach an availability objective.
    #[deprecated(note = "run a `Study`, and read the annual rows of its `Report`")]
    #[doc(hidden)]
    pub fn breaches(&self, years: &Years, system: &System) -> Vec<Row> {
        self.breach_rows(&years.estimates(system), system)
    }
}
