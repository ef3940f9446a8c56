//! The traffic graph: every path that demand can take. It is built once and shared by all trials.
//!
//! A *pool* is a service as traffic sees it, and has the same index. A *view* is a pool as seen by the callers at one
//! site. A *flow* is the demand of one user group at one pool, arriving from one site.
//!
//! A flow has a *branch* for each placement of its pool. A branch has an *edge* for each dependency, and an edge has a
//! *route* to each pool that can satisfy that dependency. For example, the flow of customers to a web tier in two zones
//! has two branches. Each has an edge for the database, with a route to the flow at the database.
//!
//! A *class* is a set of interchangeable instances of a pool, whose load is computed once.

mod backlogs;
mod build;
mod caches;
mod id_set;
mod index;
mod loads;
mod overlap;
mod pools;
mod profile;
mod repoints;
mod schedule;
mod sign_in;
mod sites;
mod surges;
mod traversal;

use super::{DependencySpec, FailoverGroup, Instance, Place, Placement, Service, Site};
use crate::engine::Law;
pub(crate) use backlogs::BacklogSpec;
pub(super) use build::build;
pub(crate) use caches::{CacheSpec, Keys};
use hadr_scenario::model::{Overload, ReadFrom};
pub use id_set::IdSet;
pub use index::*;
pub(crate) use loads::{Basis, Meter, MissSpec, Multiplier, Shield, StatedLoad, StatedShield, Term};
pub use profile::Profile;
pub(super) use repoints::RepointMove;
use repoints::Repoints;
pub use schedule::LAST_QUANTILE;
pub(crate) use schedule::{CohortProgress, CohortSchedule};
use sites::SiteIndex;
use smallvec::SmallVec;
use std::collections::BTreeMap;
use std::range::Range;
pub use surges::DemandStep;
use surges::SurgeSpec;

/// The tables of the traffic graph, and lists of the parts that need special treatment in a trial.
#[derive(Default)]
pub struct Graph {
    pub groups: Table<UserGroupId, UserGroupSpec>,
    pub entries: Table<EntryId, EntrySpec>,
    pub pools: Table<PoolId, PoolSpec>,
    pub views: Table<ViewId, ViewSpec>,
    pub flows: Table<FlowId, FlowSpec>,
    pub branches: Table<BranchId, BranchSpec>,
    pub edges: Table<EdgeId, EdgeSpec>,
    pub routes: Table<RouteId, RouteSpec>,
    pub overlaps: Table<OverlapId, OverlapSpec>,
    pub misses: Table<MissId, MissSpec>,
    /// The caches, sorted by pool.
    pub(crate) caches: Vec<CacheSpec>,
    pub surges: Table<SurgeId, SurgeSpec>,
    pub backlogs: Table<BacklogId, BacklogSpec>,
    /// The pools that take work from a backlog, sorted.
    pub consumers: Vec<PoolId>,
    /// The stated load on each dependency, by placement and position of the dependency. It is input for building the
    /// graph.
    pub stated_loads: BTreeMap<(Placement, usize), StatedLoad>,
    /// The number of [`TargetId`]s.
    pub target_count: usize,
    /// The number of [`CellId`]s.
    pub cell_count: usize,
    /// The number of rows in the table of partition primaries.
    pub partition_count: usize,
    /// When clients try another instance, counted from their timeout.
    pub retry: CohortSchedule,
    pub autoscalers: Vec<AutoscalerSpec>,
    /// The pools that behave differently under more load.
    pub load_dependent: Vec<PoolId>,
    /// The user groups with a demand profile.
    pub profiled: Vec<UserGroupId>,
    /// The user groups with a demand profile, or whose demand an incident changes.
    pub varying: Vec<UserGroupId>,
    /// The places in which users are located.
    pub user_places: Vec<Place>,
    /// The user groups with sign-in dependencies.
    pub groups_with_sign_in_needs: Vec<UserGroupId>,
    /// The flows from users to a failover group whose address they cache.
    pub(crate) address_caches: Vec<FlowId>,
    /// The groups among [`Self::groups_with_sign_in_needs`] that have a sign-in dependency with a sign-in rate.
    pub throttled: Vec<UserGroupId>,
    /// The pools with `collapses`.
    pub collapsing: Vec<PoolId>,
    pub repoints: Repoints,
    pub by_site: SiteIndex,
}

/// The number of cohorts for clients with uniformly distributed retry delays.
const RETRY_COHORTS: u32 = 12;

/// Returns the seconds after which the first and the last clients retry.
pub(super) fn retry_range(retry: &Law) -> std::ops::Range<f64> {
    let steps = CohortSchedule::new(retry, RETRY_COHORTS).steps;
    steps.first().map_or(0.0, |step| step.delay)..steps.last().map_or(0.0, |step| step.delay)
}

impl Graph {
    /// Creates an empty graph, for clients with these retry delays.
    pub fn new(retry: &Law) -> Self {
        Self { retry: CohortSchedule::new(retry, RETRY_COHORTS), ..Self::default() }
    }

    /// Returns whether some load depends on which requests succeed, or on the sign-ins at other pools.
    #[inline]
    pub fn has_feedback(&self) -> bool {
        !self.misses.is_empty()
            || !self.backlogs.is_empty()
            || !self.collapsing.is_empty()
            || !self.throttled.is_empty()
    }

    pub fn autoscaler(&self, pool: PoolId) -> Option<&AutoscalerSpec> {
        self.autoscalers.binary_search_by_key(&pool, |spec| spec.pool).ok().map(|position| &self.autoscalers[position])
    }

    /// Returns the stated routes of each entry of a user group, in the order of [`UserGroupSpec::entries`].
    pub fn entry_routes(&self, group: UserGroupId) -> impl Iterator<Item = &[RouteSpec]> {
        self.entries[self.groups[group].entries].iter().map(|entry| &self.routes[self.edges[entry.edge].stated])
    }

    /// Returns the edge from a user group to its entry points.
    fn entry_edge(&self, group: UserGroupId) -> EdgeId {
        self.entries[self.groups[group].entries.at(0)].edge
    }

    /// Returns the flows to the entry points of a user group, and on to their members at any depth.
    fn entry_flows(&self, group: UserGroupId) -> Vec<FlowId> {
        let mut flows = Vec::new();
        let mut edges = vec![self.entry_edge(group)];
        while let Some(edge) = edges.pop() {
            for route in &self.routes[self.edges[edge].routes] {
                if flows.contains(&route.to) {
                    continue;
                }
                flows.push(route.to);
                for branch in &self.branches[self.flows[route.to].branches] {
                    let leads_to_members = branch.placement.is_none();
                    if leads_to_members {
                        edges.push(branch.edges.at(0));
                    }
                }
            }
        }
        flows
    }

    /// Returns the pools to which an edge can lead, including the targets of repoints.
    pub fn destinations(&self, edge: EdgeId) -> impl Iterator<Item = PoolId> {
        self.routes[self.edges[edge].routes].iter().map(|route| self.destination(route))
    }

    /// Returns the pool to which a route leads.
    pub fn destination(&self, route: &RouteSpec) -> PoolId {
        self.flows[route.to].pool
    }
}

/// A branch that shows where users are served.
#[derive(Clone, Copy)]
pub struct LocatingBranch {
    pub branch: BranchId,
    /// The place of the branch's placement.
    pub place: Place,
}

/// A user group as traffic sees it.
pub struct UserGroupSpec {
    /// The demand at the peak.
    pub peak: f64,
    /// The share of its requests that are writes.
    pub writes: f64,
    pub place: Option<Place>,
    pub profile: Option<Profile>,
    /// Whether a profile or an incident changes its demand.
    pub varies: bool,
    /// Whether any pool on its paths is sticky, so that the load of an instance depends on the earlier demand.
    pub has_sticky_sessions: bool,
    pub backlog: Option<BacklogId>,
    /// The entry point, then the dependencies of the users themselves.
    pub entries: Ids<EntryId>,
    /// When users follow a change of entry.
    pub migration: CohortSchedule,
    pub features: Vec<FeatureSpec>,
    pub flows: Vec<FlowId>,
    /// The services of [`Self::flows`].
    pub services: IdSet<Service>,
    /// The branches of the flows with [`FlowSpec::locates_users`], each with the place of its placement.
    pub locations: Vec<LocatingBranch>,
    /// What its users need only to sign in. These dependencies carry no load, and so have no flows.
    pub sign_in_needs: Vec<DependencySpec>,
    /// The flows in which the users sign in: those to their entry points, and on to the members of those. The list is
    /// empty without [`Self::sign_in_needs`].
    pub sign_in_flows: Vec<FlowId>,
    /// Whether nothing on the group's paths reacts to the single steps of a migration or of retries, as long as the
    /// [`Self::refusing_pools`] have room.
    pub allows_ramps: bool,
    /// The pools on its paths that refuse users above their capacity.
    pub refusing_pools: Vec<PoolId>,
}

/// A call that users make themselves: to their entry point, or to one of their own dependencies.
pub struct EntrySpec {
    pub edge: EdgeId,
}

pub struct FeatureSpec {
    /// Whether the feature is available while service is degraded.
    pub works_limited: bool,
    pub needs: Vec<FeatureNeed>,
}

/// A dependency of a feature, resolved and called from the place where its users are served.
pub struct FeatureNeed {
    /// The default edge, then one for each of [`Self::places`].
    pub edges: Ids<EdgeId>,
    /// The places with an edge of their own. They are the same for all needs of a feature.
    pub places: Vec<Place>,
    /// The routes of all these edges.
    pub routes: Ids<RouteId>,
}

impl FeatureNeed {
    /// Returns the position in [`Self::edges`] of the edge for the users who are served in a place.
    pub fn position(&self, place: Place) -> usize {
        self.places.iter().position(|&other| other == place).map_or(0, |position| position + 1)
    }
}

/// A service as traffic sees it.
pub struct PoolSpec {
    pub kind: PoolKind,
    /// The instances, including copies and autoscaling slots.
    pub instances: Range<Instance>,
    pub classes: Vec<ClassSpec>,
    /// Whether each instance is a class of its own. Otherwise there is one class per placement.
    pub per_instance: bool,
    pub views: Ids<ViewId>,
    pub flows: Ids<FlowId>,
    pub min_available: u32,
    /// The users that an instance of size 1 can serve.
    pub capacity: f64,
    /// The users that each instance admits per second. If only sign-in dependencies limit the rate, this is the most
    /// that those admit.
    pub sign_in_rate: f64,
    pub overload: Overload,
    /// Whether the pool fails all requests while it is overloaded. The requests still load its servers.
    pub collapses: bool,
    pub sticky: bool,
    /// The weight of each member. The list is empty if the members are used in order of priority.
    pub weights: Vec<f64>,
    pub spill_over: Option<SpillOver>,
    /// Whether the pool has weights or spill-over, so that several members can be active at once.
    pub balances_members: bool,
    /// Whether the pool is a single component without a stated health check, such as a power feed. As one of ordered
    /// `members`, it is bypassed without a detection delay.
    pub passive: bool,
    /// Whether a pool downstream depends on load, and so has to see the load rise while users sign in.
    pub feeds_load_dependent: bool,
    /// Whether a pool upstream has a sign-in rate.
    pub is_fed_by_ramp: bool,
}

impl PoolSpec {
    /// Returns whether the pool also serves the requests above its capacity.
    #[inline]
    pub fn serves_overload(&self) -> bool {
        self.overload == Overload::Serve && !self.collapses
    }

    /// Returns whether flows compete for capacity or for the sign-in rate.
    #[inline]
    pub fn limits_admission(&self) -> bool {
        self.overload == Overload::Refuse || self.sign_in_rate < f64::INFINITY
    }

    /// Returns whether requests are bound to particular instances, and cannot overflow to others.
    #[inline]
    pub fn is_pinned(&self) -> bool {
        matches!(self.kind, PoolKind::Partitioned | PoolKind::ReadReplicas(..))
    }

    /// Returns the capacity of an instance relative to the smallest.
    pub fn size_of(&self, instance: Instance) -> f64 {
        if self.per_instance { self.classes[(instance - self.instances.start) as usize].size } else { 1.0 }
    }
}

/// What decides which instance serves a request.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PoolKind {
    Balanced,
    Primary(FailoverGroup),
    ReadReplicas(FailoverGroup, ReadFrom),
    Partitioned,
    /// The pool has no instances, and forwards to its members: to the primary, if it is a failover group.
    Members(Option<FailoverGroup>),
}

/// A class of interchangeable instances.
pub struct ClassSpec {
    /// The capacity of each instance, relative to the smallest of the pool.
    pub size: f64,
}

/// The rule by which a member passes excess demand on to the next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SpillOver {
    /// A member takes its healthy fraction times this factor.
    Overprovisioning(f64),
    /// A member takes demand up to this utilization.
    Above(f64),
}

pub struct AutoscalerSpec {
    pub pool: PoolId,
    pub min: u32,
    pub target: f64,
    pub delay: Law,
    /// The delay before instances are removed, in seconds.
    pub scale_in_after: f64,
}

/// A pool as seen by the callers at one site.
#[derive(Default)]
pub struct ViewSpec {
    pub pool: PoolId,
    pub from: Site,
    /// The key of these callers' random streams, which derives from the name of their site.
    pub key: u64,
    /// The instances of the pool, repeated here to save health checks a lookup.
    pub instances: Range<Instance>,
    /// The offset of this view in a table with one row per view and instance.
    pub first_instance_row: u32,
    /// The offset of this view in a table with one row per view and placement.
    pub first_placement_row: u32,
    /// Whether some dependency chooses between this pool and others.
    pub is_option: bool,
    pub flows: Ids<FlowId>,
    pub targets: Ids<TargetId>,
    /// The view's range in the table of partition primaries.
    pub partitions: Range<usize>,
    /// The views of the pool's members from the same site.
    pub members: Vec<ViewId>,
    /// The views that have this one among their [`Self::members`].
    pub owners: Vec<ViewId>,
    /// The flows that choose between this pool and others.
    pub choosing_flows: Vec<FlowId>,
    /// The user groups with a feature that chooses between this pool and others.
    pub choosing_groups: Vec<UserGroupId>,
    /// Whether some choice depends on the health of the pool as a whole.
    pub is_monitored: bool,
    /// Whether the spill-over of an owner depends on the healthy capacity of this view.
    pub spills: bool,
    /// Whether the number of serving instances affects nothing but their load.
    pub is_elastic: bool,
}

/// A flow: the demand of one user group at one pool, arriving from one site.
#[derive(Default)]
pub struct FlowSpec {
    pub group: UserGroupId,
    pub pool: PoolId,
    pub view: ViewId,
    pub cells: Ids<CellId>,
    pub targets: Ids<TargetId>,
    pub branches: Ids<BranchId>,
    /// The position of the flow in [`UserGroupSpec::flows`].
    pub position: u32,
    /// The flows that have a route to this flow.
    pub callers: SmallVec<FlowId, 4>,
    /// Whether several paths lead here.
    pub merges: bool,
    /// Whether one user can depend on several of those paths at once.
    pub is_shared: bool,
    /// Whether so many paths lead on from this flow that a traversal remembers its result.
    pub is_memoized: bool,
    /// Whether the flow simply ends at its pool: the pool has no dependencies, no admission limits and no sticky
    /// sessions, and the users need nothing else to sign in.
    pub is_sink: bool,
    /// Whether the users sign in at a limited rate: that of the pool or, with [`Self::is_throttled`], that of a
    /// dependency.
    pub queues_for_sign_in: bool,
    /// Whether a sign-in dependency limits the rate at which the users of this flow sign in.
    pub is_throttled: bool,
    /// Whether this flow determines where its users are served, and so what their features depend on.
    pub locates_users: bool,
    /// Whether the dependencies of features also vary with the placement of its pool that serves the users.
    pub spreads_features: bool,
    /// The usual load per user, relative to the unit of the pool.
    pub cost: f64,
    /// Whether this flow has a meter, or calls a flow that has one.
    pub has_load_per_user: bool,
    pub meter: Option<Box<Meter>>,
    pub metered_callees: Vec<FlowId>,
    /// The backlog whose work this flow carries, if part of that work can be done only by particular servers.
    pub backlog: Option<BacklogId>,
    pub inflow: Inflow,
    pub overlap: Option<OverlapId>,
    /// The flows of which this one is the [`Dominator`], so that it bounds their demand.
    pub dominated: Vec<FlowId>,
}

/// The routes into one or more flows.
#[derive(Clone, Default)]
pub struct Inflow {
    pub routes: SmallVec<RouteId, 4>,
    /// The routes of each dependency of a feature, one list per dependency. Each list carries the same users as the
    /// others and as [`Self::routes`], so the lists must not be added up.
    pub features: Vec<Vec<RouteId>>,
    /// What bounds the sum of [`Self::routes`]. If it is `None`, only the size of the user group does.
    pub dominator: Option<Dominator>,
}

impl Inflow {
    pub fn all(&self) -> impl Iterator<Item = RouteId> {
        self.routes.iter().chain(self.features.iter().flatten()).copied()
    }
}

/// The branches of one flow through which every path to another flow leads.
#[derive(Clone)]
pub struct Dominator {
    pub flow: FlowId,
    pub branches: Vec<BranchId>,
}

/// The flows of one user group that reach one pool from several sites.
pub struct OverlapSpec {
    /// The flow from the users' own site.
    pub direct: Option<FlowId>,
    pub indirect: Vec<FlowId>,
    pub inflow: Inflow,
}

/// The part of a flow that one placement serves.
pub struct BranchSpec {
    pub flow: FlowId,
    /// The placement, or `None` for a pool of members, whose only edge leads to them.
    pub placement: Option<Placement>,
    pub edges: Ids<EdgeId>,
    /// Whether the users of this branch always fare like those of the flow's previous branch.
    pub repeats_previous: bool,
}

/// A dependency, the choice of an entry point, or the choice of a member.
pub struct EdgeSpec {
    /// The calling branch, or `None` if the users themselves call.
    pub source: Option<BranchId>,
    pub routes: Ids<RouteId>,
    /// The routes that the scenario states, which are the first of [`Self::routes`]. The others lead to the targets of
    /// repoints.
    pub stated: Ids<RouteId>,
    /// Whether the edge is a dependency, to which repoints apply. They do not apply to entry points and members.
    pub is_dependency: bool,
}

/// One option of an edge.
pub struct RouteSpec {
    pub edge: EdgeId,
    pub to: FlowId,
    /// The route's relative share of the demand. Routes of weight 0 are used in order, when no weighted route is
    /// healthy.
    pub weight: f64,
}
