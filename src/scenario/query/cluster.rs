//! The shape of a failover group, and conditions on it.

use super::find::{find, members_of, site, spots};
use crate::model::{Failover, Replication, Scenario, Service, WitnessRole};
use crate::syntax::tree::Node;
use hadr_core::ordering::CollectTree;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// What the behavior of a product can depend on.
#[derive(Clone, Copy)]
pub(crate) struct ClusterShape {
    pub members: usize,
    /// Votes from `witness` and `voters`.
    pub witnesses: usize,
    pub sites: usize,
    /// None without replication.
    pub is_synchronous: Option<bool>,
}

impl ClusterShape {
    pub fn of(scenario: &Scenario, service: &Service, failover: &Failover) -> Self {
        let voters = failover.voters.iter().chain(&failover.witness);
        let parts = if service.members.is_empty() { vec![service] } else { members(scenario, service) };
        let places = parts.into_iter().flat_map(|part| spots(scenario, part));
        Self {
            members: size(scenario, service),
            witnesses: voters.map(|voter| votes(scenario, service, voter)).sum(),
            sites: places.filter_map(|place| site(scenario, &place)).collect_tree::<BTreeSet<_>>().len(),
            is_synchronous: failover.replication.as_ref().map(|mode| matches!(mode, Replication::Synchronous(_))),
        }
    }
}

fn members<'s>(scenario: &'s Scenario, service: &Service) -> Vec<&'s Service> {
    members_of(scenario, service).into_iter().map(|name| &scenario.services[name]).collect()
}

/// The number of instances or members. Unknown names are reported elsewhere, and still count.
pub(crate) fn size(scenario: &Scenario, service: &Service) -> usize {
    if service.members.is_empty() {
        service.count(scenario)
    } else {
        members(scenario, service).len().max(service.members.len())
    }
}

/// The services that the name of a voter can mean for a group.
pub(crate) fn voters<'s>(scenario: &'s Scenario, group: &Service, name: &str) -> impl Iterator<Item = &'s Service> {
    let nearest = move |place: String| find(scenario, name, Some(&place)).ok()?.first().copied();
    spots(scenario, group).into_iter().filter_map(nearest).map(|name| &scenario.services[name])
}

/// The votes of an external voter: one per instance of a plain service, otherwise one.
pub(crate) fn votes(scenario: &Scenario, group: &Service, name: &str) -> usize {
    let is_single = name.contains('/')
        || group.failover.as_ref().is_some_and(|failover| failover.witness_role == WitnessRole::FirstInstance);
    let plain = voters(scenario, group, name)
        .filter(|voter| !is_single && voter.failover.is_none() && voter.members.is_empty());
    plain.map(|voter| voter.count(scenario)).max().unwrap_or(1)
}

/// Allowed counts, written like `{members: 3..9, witnesses: 0, sites: 2..}`.
pub(crate) struct Condition([RangeInclusive<usize>; 3]);

const DIMENSIONS: [&str; 3] = ["members", "witnesses", "sites"];

impl Condition {
    /// `None` if it is malformed.
    pub fn parse(node: &Node<'_>) -> Option<Self> {
        let mut ranges = DIMENSIONS.map(|_| 0..=usize::MAX);
        for entry in node.entries() {
            let text = entry.value.text()?;
            let (min, max) = text.split_once("..").unwrap_or((text, text));
            let max = if max.is_empty() { usize::MAX } else { max.parse().ok()? };
            ranges[DIMENSIONS.iter().position(|name| *name == entry.name)?] = min.parse().ok()?..=max;
        }
        Some(Self(ranges))
    }

    /// Describes the first count that is out of range: "2 to 9 members, not 12".
    pub fn mismatch(&self, shape: ClusterShape) -> Option<String> {
        let mut counts = self.0.iter().zip([shape.members, shape.witnesses, shape.sites.max(1)]).zip(DIMENSIONS);
        let ((range, count), noun) = counts.find(|((range, count), _)| !range.contains(count))?;
        Some(match (*range.start(), *range.end()) {
            (min, usize::MAX) => format!("{min} or more {noun}, not {count}"),
            (min, max) if min == max => format!("{min} {noun}, not {count}"),
            (min, max) => format!("{min} to {max} {noun}, not {count}"),
        })
    }
}
