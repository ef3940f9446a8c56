//! A [`Scene`] is a topology in one of its states: normal operation, or one moment of a failure. Diagrams and tables
//! of the topology are made from a scene.

use crate::failure::deciding::Moment;
use crate::failure::which::which;
use crate::format::terms;
use hadr_core::phrase::{plural, quote};
use hadr_results::failure::topology::{Link, ServiceState, State, Topology};
use hadr_results::figure::amount::{count, time};
use hadr_results::{Kind, Report};
use std::sync::LazyLock;

/// Why a topology cannot be shown.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TopologyError {
    /// The result was saved without a topology, as those of 0.2 were.
    #[error("this result has no topology: pass the scenario instead, or run it again with this version")]
    Missing,
    /// The name selects no failure. The text says what to write instead.
    #[error("{0}")]
    UnknownFailure(String),
    /// A large system stores only its most severe failures. Pass this name to `Study::only`.
    #[error("this result does not store the state during {}: pass the scenario instead", quote(.0))]
    NotStored(String),
    /// The picture could not be rendered, for this reason.
    #[error("cannot draw the diagram: {0}")]
    Drawing(String),
}

/// A topology with the state of its services, in normal operation or during one failure.
pub(crate) struct Scene<'a> {
    pub report: &'a Report,
    pub topology: &'a Topology,
    /// The failure, or `None` for normal operation.
    pub when: Option<&'a str>,
    pub state: State,
    /// The time of the state, or `None` if it is the state that the topology stores.
    pub(super) moment: Option<Moment>,
}

impl<'a> Scene<'a> {
    pub fn new(report: &'a Report, when: Option<&str>) -> Result<Self, TopologyError> {
        let topology = report.topology.as_ref().ok_or(TopologyError::Missing)?;
        let when = when.map(|when| which(report, Some(when))).transpose().map_err(TopologyError::UnknownFailure)?;
        let state = match when {
            Some(when) => topology.during(when).ok_or_else(|| TopologyError::NotStored(when.into()))?,
            None => topology.normal.clone(),
        };
        Ok(Self { report, topology, when, state, moment: None })
    }

    /// Returns the scene of normal operation, and then one for each distinct state that a stored failure leads to.
    #[cfg(feature = "charts")]
    pub fn stored_states(&self) -> impl Iterator<Item = Self> {
        let Self { report, topology, .. } = *self;
        let scene_of = move |when, state| Self { report, topology, when, state, moment: None };
        // The scenes of failures are built lazily, since a caller may need only the first scene.
        let failure_scenes = topology.failures.iter().enumerate().filter_map(move |(position, failure)| {
            let is_repeated = topology.failures[..position].iter().any(|earlier| earlier.state == failure.state);
            if is_repeated {
                return None;
            }
            let state = topology.during(&failure.when)?;
            Some(scene_of(Some(failure.when.as_str()), state))
        });
        std::iter::once(scene_of(None, topology.normal.clone())).chain(failure_scenes)
    }

    pub fn service(&self, name: &str) -> &ServiceState {
        state_of(&self.state, name)
    }

    /// Returns the state of a service in normal operation.
    pub fn normal_state_of(&self, name: &str) -> &ServiceState {
        state_of(&self.topology.normal, name)
    }

    /// Whether the loads of a service are in different units, such as users and messages, and so have no sum.
    pub fn has_mixed_units(&self, service: &str) -> bool {
        let mut pools = self.report.redistribution.iter().flat_map(|load| &load.pools);
        pools.any(|pool| pool.pool == service && pool.has_mixed_units)
    }

    /// Whether to mark a single point of failure. That is done in normal operation only, so that red means "down" in a
    /// failure.
    pub fn is_single_point(&self, kind: Kind, name: &str) -> bool {
        self.when.is_none() && self.topology.single_points.iter().any(|point| point.kind == kind && point.of == name)
    }

    /// Words the scene: `Normal operation: 2 sites, 4 services, 13 instances`, or the failure and the time of its
    /// state.
    pub fn caption(&self) -> String {
        if let Some(failure) = self.topology.failures.iter().find(|failure| Some(&*failure.when) == self.when) {
            let at = match &self.moment {
                Some(moment) => format!("at {}, when {}", time(moment.at), moment.text),
                // A time alone would read as that of the recovery.
                None => format!("snapshot at {}", time(failure.at)),
            };
            return format!("State {} ({at})", terms::occasion(self.report, &failure.when));
        }
        let sites = self.topology.sites.iter().filter(|site| !site.external).count();
        let groups = self.state.services.values().flat_map(|service| &service.instances);
        let instances: f64 = groups.map(|group| f64::from(group.count)).sum();
        let instances = format!("{} instance{}", count(instances), if instances == 1.0 { "" } else { "s" });
        format!(
            "Normal operation: {}, {}, {instances}",
            plural(sites, "site"),
            plural(self.topology.services.len(), "service")
        )
    }

    /// Returns `DOWN` or `SPOF` for a site, zone or link, if either applies.
    pub fn alert(&self, kind: Kind, name: &str) -> Option<&'static str> {
        let down = if kind == Kind::Link { &self.state.links_down } else { &self.state.places_down };
        if down.contains(name) { Some("DOWN") } else { self.is_single_point(kind, name).then_some("SPOF") }
    }
}

/// Labels a link with its latency: `wan, 5 ms`.
pub(crate) fn link_label(link: &Link) -> String {
    match link {
        Link { implied: true, .. } => "implied link".into(),
        Link { latency: 0.0, .. } => link.name.clone(),
        _ => format!("{}, {}", link.name, time(link.latency)),
    }
}

fn state_of<'s>(state: &'s State, name: &str) -> &'s ServiceState {
    static EMPTY: LazyLock<ServiceState> = LazyLock::new(ServiceState::default);
    state.services.get(name).unwrap_or(&EMPTY)
}
