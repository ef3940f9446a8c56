//! The sampling plan: which failure sets are forced, in which shapes, and how often.
//!
//! Every plan gives an unbiased estimate; it only determines the variance. The empty plan is plain Monte Carlo.

use super::aged::Ages;
use super::classes::{ClassId, Classes, FailureSet};
use super::shape::{Failures, Observed, Shape};
use crate::sim::Action;
use crate::sim::engine::Draw;
use crate::sim::system::System;
use std::collections::BTreeMap;
use std::ops::Range;

/// One kind of episode.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub(super) struct Proposal {
    pub set: FailureSet,
    pub shape: Shape,
    /// Only with `Shape::Overlap`: how long the failures must have lasted.
    pub ages: Option<Ages>,
}

impl Proposal {
    pub fn new(set: FailureSet, shape: Shape) -> Self {
        Self { set, shape, ages: None }
    }

    pub fn aged(set: FailureSet, ages: Ages) -> Self {
        Self { set, shape: Shape::Overlap, ages: Some(ages) }
    }

    /// See `Shape::draw`.
    pub fn draw(&self, start: f64, choice: f64, classes: &Classes, random: &mut Draw) -> Failures {
        match &self.ages {
            None => self.shape.draw(&self.set, start, choice, classes, random),
            Some(ages) => ages.draw(&self.set, start, choice, classes, random),
        }
    }

    /// See `Shape::likelihood_ratio`.
    pub fn likelihood_ratio(&self, last: &Observed, earlier: &[Observed]) -> f64 {
        match &self.ages {
            None => self.shape.likelihood_ratio(&self.set, last, earlier),
            Some(ages) => ages.likelihood_ratio(&self.set, last, earlier),
        }
    }

    /// Whether it can force a failure together with a later one at this time.
    pub fn can_join(&self, observed: &Observed, time: f64) -> bool {
        let shape = if self.ages.is_some() { Shape::WIDEST } else { self.shape };
        // In a queue, only the head has to reach the last failure.
        shape == Shape::Queue || observed.reaches(shape) > time
    }

    /// Separates its random numbers from those of the other proposals of its set.
    pub fn key(&self) -> u64 {
        self.ages.as_ref().map_or(self.shape as u64, Ages::key)
    }

    /// Whether both weight the same stretch of a trial.
    pub fn shares_cluster(&self, other: &Self) -> bool {
        self.set == other.set && (self.shape == Shape::Lasting) == (other.shape == Shape::Lasting)
    }
}

#[derive(Clone, Default, serde::Serialize, serde::Deserialize)]
pub(super) struct Plan {
    /// Episodes per simulated second, sorted by proposal.
    rates: Vec<(Proposal, f64)>,
    /// By class: the runs of `rates` that share a cluster and involve the class.
    by_class: Vec<Vec<Range<usize>>>,
    /// The share of an action's attempts at which the trial is split; 1 if it is not listed. None: no splits.
    split_shares: Option<BTreeMap<Action, f64>>,
}

impl Plan {
    pub fn new(rates: BTreeMap<Proposal, f64>, classes: &Classes) -> Self {
        let rates: Vec<_> = rates.into_iter().filter(|(_, rate)| rate.is_normal() && *rate > 0.0).collect();
        let mut by_class = vec![Vec::new(); classes.ids().len()];
        let mut first = 0;
        for run in rates.chunk_by(|a, b| a.0.shares_cluster(&b.0)) {
            run[0].0.set.iter().for_each(|(class, _)| by_class[class.0].push(first..first + run.len()));
            first += run.len();
        }
        Self { rates, by_class, split_shares: None }
    }

    pub fn with_splits(self, shares: BTreeMap<Action, f64>, system: &System) -> Self {
        Self { split_shares: system.has_attempts().then_some(shares), ..self }
    }

    /// The same splits, and no episodes.
    pub fn plain(self) -> Self {
        Self { split_shares: self.split_shares, ..Self::default() }
    }

    pub fn splits(&self) -> bool {
        self.split_shares.is_some()
    }

    pub fn split_share(&self, action: Action) -> f64 {
        self.split_shares.as_ref().map_or(0.0, |shares| shares.get(&action).copied().unwrap_or(1.0))
    }

    /// Whether it forces no failure of a component.
    pub fn is_empty(&self) -> bool {
        self.rates.is_empty()
    }

    pub fn rates(&self) -> &[(Proposal, f64)] {
        &self.rates
    }

    /// The proposals that involve a class, grouped by cluster.
    pub fn involving(&self, class: ClassId) -> impl Iterator<Item = &[(Proposal, f64)]> {
        self.by_class[class.0].iter().map(|run| &self.rates[run.clone()])
    }

    /// Episodes per simulated second.
    pub fn rate(&self, proposal: &Proposal) -> f64 {
        self.rates.binary_search_by(|(own, _)| own.cmp(proposal)).map_or(0.0, |at| self.rates[at].1)
    }

    /// Episodes per simulated second that force a set.
    pub fn rate_of(&self, set: &FailureSet) -> f64 {
        let rest = &self.rates[self.rates.partition_point(|(proposal, _)| proposal.set < *set)..];
        rest.iter().take_while(|(proposal, _)| proposal.set == *set).map(|(_, rate)| rate).sum()
    }
}
