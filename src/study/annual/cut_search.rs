//! Enumerates minimal cut sets, the likeliest first, with the simulator as the oracle.
//!
//! A cut set must exceed every set that the system survives in at least one class. So the search grows each survivable
//! candidate to a maximal one, and branches only on the classes that could not be grown (a hitting-set tree: Reiter,
//! 1987). It reaches cut sets of any order without listing the harmless combinations below them, and the candidates
//! that are left bound what it has missed. It assumes that a further failure never helps.

use super::classes::{ClassId, Classes, FailureSet};
use super::cone::Cone;
use super::probe::{Effect, Impact, Prober};
use crate::record::annual::MeasureId;
use std::collections::{BTreeSet, BinaryHeap};
use std::sync::Arc;

/// The work of `Cone::reduce` for each failure of a set.
const REDUCTION_WORK: f64 = 0.1;

/// What counts as a cut. Each severity has its own minimal sets.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Severity {
    /// Users stay down until a repair.
    Sustained,
    /// Longer than an automatic failover takes.
    Minutes,
    Any,
}

impl Severity {
    pub fn is_reached(self, effect: Effect) -> bool {
        match self {
            Self::Sustained => effect.remaining > 1e-6,
            Self::Minutes => effect.immediate > 300.0,
            Self::Any => effect.immediate > 1e-6,
        }
    }
}

/// Probes what a set does to one user group.
pub(super) struct Oracle<'a, 'p> {
    pub prober: &'a mut Prober<'p>,
    pub cone: &'a mut Cone<'p>,
}

impl Oracle<'_, '_> {
    fn hold(&mut self, set: &FailureSet) -> Arc<Impact> {
        if self.cone.is_narrow() {
            self.prober.budget -= REDUCTION_WORK * set.order() as f64;
        }
        self.prober.hold(&self.cone.reduce(set))
    }
}

pub(super) struct CutSearch<'a> {
    classes: &'a Classes,
    measure: MeasureId,
    severity: Severity,
    /// The most failures of each class that are worth trying.
    ceiling: Vec<(ClassId, usize)>,
    /// The classes that can affect the measure.
    relevant: Vec<ClassId>,
    cuts: Vec<FailureSet>,
    survivable: Vec<FailureSet>,
    /// Survivable sets from other searches. Measures often share them, and checking one is cheaper than growing it.
    hints: &'a mut Vec<FailureSet>,
    /// Keyed by the bits of the probability, which order as positive numbers do.
    candidates: BinaryHeap<(u64, FailureSet)>,
    seen: BTreeSet<FailureSet>,
}

impl<'a> CutSearch<'a> {
    pub fn new(
        classes: &'a Classes,
        measure: MeasureId,
        severity: Severity,
        cuts: Vec<FailureSet>,
        ceiling: &FailureSet,
        cone: &Cone,
        hints: &'a mut Vec<FailureSet>,
    ) -> Self {
        let below_cuts = |(class, count): (ClassId, usize)| {
            let pure = cuts.iter().filter(|cut| cut.count(class) == cut.order());
            (class, pure.map(|cut| cut.order() - 1).fold(count, usize::min))
        };
        let ceiling = ceiling.iter().filter(|&(class, _)| cone.contains(class)).map(below_cuts).collect();
        let candidates = BinaryHeap::from([(1.0_f64.to_bits(), FailureSet::default())]);
        Self {
            classes,
            measure,
            severity,
            ceiling,
            relevant: classes.ids().filter(|&class| cone.contains(class)).collect(),
            cuts,
            survivable: Vec::new(),
            hints,
            candidates,
            seen: BTreeSet::new(),
        }
    }

    /// The next minimal cut set whose probability is above `floor`.
    pub fn next(&mut self, floor: f64, oracle: &mut Oracle) -> Option<FailureSet> {
        while !oracle.prober.is_exhausted() && self.candidates.peek()?.0 > floor.to_bits() {
            let (_, set) = self.candidates.pop()?;
            oracle.prober.budget -= 0.02 * (self.cuts.len() + self.survivable.len() + 5 * self.ceiling.len()) as f64;
            if self.contains_cut(&set) {
                continue;
            }
            let superset = match self.survivable.iter().find(|known| known.contains(&set)) {
                Some(known) => known.clone(),
                None if self.is_cut(&set, oracle) => {
                    self.cuts.push(set.clone());
                    return Some(set);
                }
                None => {
                    let start = self.hint(&set, oracle).unwrap_or_else(|| set.clone());
                    let grown = self.grow(start, &self.ceiling, oracle);
                    if !self.hints.contains(&grown) {
                        self.hints.push(grown.clone());
                    }
                    self.survivable.push(grown.clone());
                    grown
                }
            };
            let can_grow = |&&class: &&ClassId| self.classes[class].tail(superset.count(class) + 1) > 0.0;
            for &class in self.relevant.iter().filter(can_grow) {
                let larger = set.clone().with(class, superset.count(class) + 1);
                oracle.prober.budget -= 0.5;
                if self.seen.insert(larger.clone()) {
                    self.candidates.push((self.classes.probability_bound(&larger).to_bits(), larger));
                }
            }
        }
        None
    }

    /// The share of the time in which a cut set that was not found could be down.
    pub fn unexplored(&self) -> f64 {
        let open = self.candidates.iter().filter(|(_, set)| !self.contains_cut(set));
        open.fold(0.0, |sum, (probability, _)| sum + f64::from_bits(*probability))
    }

    fn contains_cut(&self, set: &FailureSet) -> bool {
        self.cuts.iter().any(|cut| set.contains(cut))
    }

    fn is_cut(&self, set: &FailureSet, oracle: &mut Oracle) -> bool {
        self.contains_cut(set) || self.severity.is_reached(oracle.hold(set).on(self.measure))
    }

    /// A survivable superset from another search.
    fn hint(&self, set: &FailureSet, oracle: &mut Oracle) -> Option<FailureSet> {
        let clip = |hint: &FailureSet| {
            let counts = self
                .ceiling
                .iter()
                .map(|&(class, max_count)| (class, hint.count(class).min(max_count).max(set.count(class))));
            counts.fold(set.clone(), |all, (class, count)| all.with(class, count))
        };
        self.hints
            .iter()
            .rev()
            .filter(|hint| hint.contains(set))
            .take(2)
            .map(clip)
            .find(|hint| !self.is_cut(hint, oracle))
    }

    /// Adds as many of these failures as the system survives, by bisection.
    fn grow(&self, set: FailureSet, more: &[(ClassId, usize)], oracle: &mut Oracle) -> FailureSet {
        let all = more.iter().fold(set.clone(), |all, &(class, count)| all.with(class, count.max(set.count(class))));
        if all == set || oracle.prober.is_exhausted() {
            return set;
        }
        match more {
            _ if !self.is_cut(&all, oracle) => all,
            &[(class, count)] => self.grow(set, &[(class, count - 1)], oracle),
            _ => more.chunks(more.len().div_ceil(2)).fold(set, |set, half| self.grow(set, half, oracle)),
        }
    }
}
