//! Says when a failure that is harmless by itself does harm, if it is part of the main cause of the annual downtime.
//!
//! A cause with several failures needs them at the same time. A cause with only this failure means that an earlier
//! failover has left the system in another state than the one in which the failure was tried.

use hadr_core::lists::distinct;
use hadr_core::phrase::some_of;
use hadr_results::failure::topology::{Role, Topology, Usage};
use hadr_results::figure::cut_set::CutSet;
use hadr_results::{Kind, Loss, Metric, Report};
use std::collections::BTreeSet;

/// The most user groups that a condition names.
const NAMED: usize = 2;

/// The cut set with the most annual downtime of a user group, or of one of its features.
pub(super) struct MainCause<'a> {
    pub users: &'a str,
    pub cut_set: CutSet,
}

impl<'a> MainCause<'a> {
    /// Returns the main cause for each user group and feature.
    pub fn all(report: &'a Report) -> Vec<Self> {
        let mut causes = Vec::new();
        let mut subjects = BTreeSet::new();
        // Cut sets are ranked, so the first one of a subject is its main cause.
        for row in report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.because.is_some()) {
            if !subjects.contains(&(&row.of, &row.feature))
                && let Some(cut_set) = row.causes()
            {
                subjects.insert((&row.of, &row.feature));
                causes.push(Self { users: &row.of, cut_set: cut_set.into_owned() });
            }
        }
        causes
    }

    /// Whether the cause is the failure of one component.
    pub fn is_single(&self) -> bool {
        matches!(&self.cut_set.0[..], [only] if only.count == 1)
    }
}

/// Says whom a failure harms, and when: `Harmful to staff once sql has moved to spare`. `causes` are those that the
/// failure is part of. Returns `None` if there are none.
pub(super) fn label(report: &Report, failure: &Loss, causes: &[&MainCause]) -> Option<String> {
    let is_single = causes.first()?.is_single();
    let alike = causes.iter().filter(|cause| cause.is_single() == is_single);
    let users = some_of(distinct(alike.map(|cause| report.titled(cause.users))), NAMED);
    if !is_single {
        return Some(format!("Harmful to {users} during another failure"));
    }
    let moves = report.topology.as_ref().map_or_else(Vec::new, |topology| exposing_moves(topology, failure));
    Some(match &moves[..] {
        [only] => {
            let [service, site] = [only.service, only.site].map(|name| report.titled(name));
            format!("Harmful to {users} once {service} has moved to {site}")
        }
        _ => format!("Harmful to {users} after an earlier failover"),
    })
}

/// A failover of a service to another site.
#[derive(PartialEq)]
struct Move<'a> {
    service: &'a str,
    site: &'a str,
}

/// Returns the failovers that put a primary into the site that fails, or across the link that fails.
fn exposing_moves<'a>(topology: &'a Topology, failure: &Loss) -> Vec<Move<'a>> {
    let is_exposed = |from: &str, to: &str| match failure.kind {
        Kind::Site | Kind::Disaster => failure.of == to,
        Kind::Link => topology.links.iter().any(|link| {
            link.name == failure.of && link.between.iter().all(|end| end.as_str() == from || end.as_str() == to)
        }),
        _ => false,
    };
    let mut moves = Vec::new();
    for service in topology.services.iter().filter(|service| service.usage == Usage::Users) {
        let Some(state) = topology.normal.services.get(&service.name) else { continue };
        let Some(primary) = state.instances.iter().find(|group| group.role == Some(Role::Primary)) else { continue };
        let from = site_of(topology, &primary.place);
        for group in &state.instances {
            let to = site_of(topology, &group.place);
            if to != from && is_exposed(from, to) {
                moves.push(Move { service: &service.name, site: to });
            }
        }
    }
    distinct(moves)
}

/// Returns the site of a zone, or else the place itself.
fn site_of<'a>(topology: &'a Topology, place: &'a str) -> &'a str {
    let site = topology.sites.iter().find(|site| site.zones.iter().any(|zone| zone == place));
    site.map_or(place, |site| site.name.as_str())
}
