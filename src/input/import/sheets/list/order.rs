//! The order in which the team takes the applications. That of the rows decides nothing.

use super::application::Application;
use crate::import::warnings::Warnings;
use std::collections::HashSet;

/// How much of the order a list states.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Stated {
    Nothing,
    /// Its column has gaps or ties within a tier.
    Part,
    /// Also if no two applications of a tier need people.
    All,
}

pub(in crate::import::sheets) struct Order<'a> {
    /// By tier, stated order, RTO and name. A dependency has the lowest tier and RTO of all that need it.
    pub applications: Vec<&'a Application>,
    pub stated: Stated,
}

impl<'a> Order<'a> {
    /// `all` must be sorted by name.
    pub fn of(all: &'a [Application], warnings: &mut Warnings) -> Self {
        let tiers = inherited(all, |one| one.tier.map(u64::from));
        // The bits of a time that is not negative are in its order.
        let deadlines = inherited(all, |one| one.rto.map(|rto| rto.0.to_bits()));
        let mut positions = Vec::from_iter(0..all.len());
        positions.sort_by_key(|&at| (tiers[at], all[at].order.unwrap_or(u32::MAX), deadlines[at]));

        let mut turns = HashSet::new();
        let mut stated = Stated::All;
        let has_column = all.iter().any(|one| one.order.is_some());
        for &at in positions.iter().filter(|&&at| all[at].needs_people()) {
            let is_tied = !turns.insert((tiers[at], all[at].order));
            if has_column && (is_tied || all[at].order.is_none()) {
                stated = Stated::Part;
                warnings
                    .ask("these have no turn of their own in their tier, so their order is guessed", all[at].label());
            } else if is_tied {
                stated = Stated::Nothing;
                warnings
                    .ask("each tier is recovered with the shortest RTO first; a column `Order` can change that", "");
            }
        }
        Self { applications: positions.into_iter().map(|at| &all[at]).collect(), stated }
    }
}

/// For each application: the lowest value among itself and all that need it, or `u64::MAX` if none has one.
fn inherited(all: &[Application], value: fn(&Application) -> Option<u64>) -> Vec<u64> {
    let mut lowest = vec![u64::MAX; all.len()];
    let mut open: Vec<(u64, usize)> = all.iter().zip(0..).filter_map(|(one, at)| Some((value(one)?, at))).collect();
    // With the lowest on top, each application is reached only once.
    open.sort_by(|a, b| b.cmp(a));
    while let Some((value, at)) = open.pop() {
        if value < lowest[at] {
            lowest[at] = value;
            open.extend(all[at].needs.iter().map(|need| (value, *need)));
        }
    }
    lowest
}
