//! A *view* is a pool as its callers at one site see it: which instances receive their requests, and in which
//! proportions.
//!
//! The instances of a pool form *classes* that are treated alike, and each view has a [`Target`] for each class. A
//! refresh of a view also lists the sessions that its change has ended. A view depends only on the upstream stages, and
//! knows nothing of demand.

mod monitor;
mod replicated;
mod retries;

use super::context::Context;
use crate::memory::refill::clone_in_place;
use crate::serve::ServingNode;
use crate::system::graph::{Graph, PoolId, PoolKind, Table, TargetId, ViewId};
use crate::system::{FailoverGroup, Instance, Level, NodeSet};
use crate::watch::InstanceNews;
use monitor::Monitor;

/// One pool as its callers at one site see it.
#[derive(Default)]
pub(super) struct PoolView {
    pub level: Level,
    /// The number of instances that serve these callers. It is 0 while the pool is below `min_available`.
    pub serving: u32,
    /// The primary that the callers have found, and its level of service.
    pub primary: Option<ServingNode>,
    /// Replicas to which reads are sent, including failed ones that are not yet detected.
    readers: NodeSet,
    /// Requests that are bound to something that cannot serve them.
    pub blocked: Vec<BlockedRequests>,
    pub monitor: Monitor,
}

clone_in_place!(PoolView { level, serving, primary, readers, blocked, monitor });

/// Shares of all writes and of all reads.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct RequestShares {
    writes: f64,
    reads: f64,
}

impl RequestShares {
    fn both(share: f64) -> Self {
        Self { writes: share, reads: share }
    }

    /// Returns the share of some demand, if the fraction `writes` of that demand writes and the rest reads.
    #[inline]
    pub fn of(self, writes: f64) -> f64 {
        self.reads + writes * (self.writes - self.reads)
    }
}

/// The requests that one obstacle stops.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct BlockedRequests {
    pub obstacle: RequestObstacle,
    pub shares: RequestShares,
}

/// Something to which requests are bound, and that cannot serve them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum RequestObstacle {
    /// A failed instance that still receives requests.
    Instance(Instance),
    /// A partition, or a whole failover group, without a reachable primary.
    NoPrimary(FailoverGroup),
}

/// One instance class in one view.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Target {
    /// The number of its instances that serve the view.
    pub serving: u32,
    /// A measure that is proportional to the requests that the class receives.
    pub shares: RequestShares,
    /// Whether the class is down for lack of a dependency, while another class works. It keeps its sessions, and opens
    /// no new ones.
    pub lacks_dependency: bool,
}

/// Sessions that end because a view has changed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Disconnect {
    pub class: usize,
    /// The fraction of the class's sessions that end. It applies to the sessions that earlier disconnects have left.
    pub fraction: f64,
    pub kind: DisconnectKind,
}

/// What becomes of the users whose sessions end.
#[derive(Clone, Copy, Debug)]
pub(super) enum DisconnectKind {
    /// Users move without an interruption.
    Drained,
    /// Users have to sign in again.
    Reset,
    /// Users are down until a health check detects the failure.
    Undetected(Instance),
    /// Users are down until their clients retry.
    Unanswered(Instance),
}

impl DisconnectKind {
    /// Returns what happens to the sessions of an instance that leaves a view of a load-balanced pool.
    #[inline]
    fn of_departure(view: ViewId, instance: Instance, cx: &Context) -> Self {
        let health = cx.health;
        let has_failed = || !health.up(instance) && health.is_provisioned(instance);
        if health.is_drained(instance) && !has_failed() {
            Self::Drained
        } else if cx.service(cx.graph.views[view].pool).check.is_none() {
            Self::Unanswered(instance)
        } else if is_undetected(view, instance, cx) {
            Self::Undetected(instance)
        } else if health.serves(instance, cx.graph.views[view].from, cx.system)
            && cx.watch.checks.is_about_to_admit(instance, cx.system)
        {
            // Another instance has passed its check first, so the view no longer fails open. That breaks no connection.
            Self::Drained
        } else {
            Self::Reset
        }
    }
}

/// The state of all views.
pub(super) struct Views {
    pub all: Table<ViewId, PoolView>,
    pub targets: Table<TargetId, Target>,
    partition_primaries: Vec<Option<ServingNode>>,
    /// The sessions that the last [`Self::refresh`] has ended.
    pub disconnects: Vec<Disconnect>,
}

clone_in_place!(Views { all, targets, partition_primaries, disconnects });

impl Views {
    pub fn new(graph: &Graph) -> Self {
        Self {
            all: Table::with_len(graph.views.len()),
            targets: Table::with_len(graph.target_count),
            partition_primaries: vec![None; graph.partition_count],
            disconnects: Vec::new(),
        }
    }

    pub fn reset(&mut self) {
        self.all.fill_with(PoolView::default);
        self.targets.fill(Target::default());
        self.partition_primaries.fill(None);
    }

    /// Whether an instance serves the callers of a view.
    pub fn is_serving(&self, id: ViewId, instance: Instance, cx: &Context) -> bool {
        let spec = &cx.graph.views[id];
        self.targets[spec.targets.at(cx.class_of(spec.pool, instance))].serving > 0
            && (cx.graph.pools[spec.pool].per_instance || cx.watch.checks.is_open(id.0, instance, cx.system))
    }

    /// Returns the primary of each partition. The slice is empty unless there are several partitions.
    pub fn partition_primaries(&self, id: ViewId, graph: &Graph) -> &[Option<ServingNode>] {
        &self.partition_primaries[graph.views[id].partitions]
    }

    /// Whether the instances of a view run, but are down with a dependency. They keep their sessions, and open no new
    /// ones.
    pub fn lacks_dependency(&self, id: ViewId, graph: &Graph) -> bool {
        self.all[id].level == Level::Down && graph.pools[graph.views[id].pool].kind == PoolKind::Balanced
    }

    /// Reads a view from the upstream stages. Returns whether it changed.
    pub fn refresh(&mut self, id: ViewId, news: &[InstanceNews], cx: &Context) -> bool {
        let spec = &cx.graph.views[id];
        let level = cx.level(spec.pool.0, spec.from);
        let level_changed = store_and_compare(&mut self.all[id].level, level);
        self.disconnects.clear();
        let targets_changed = match cx.graph.pools[spec.pool].kind {
            PoolKind::Balanced => self.refresh_balanced(id, news, cx),
            PoolKind::Primary(group) => self.refresh_primary(id, group, cx),
            PoolKind::ReadReplicas(group, read_from) => self.refresh_read_replicas(id, group, read_from, cx),
            PoolKind::Members(group) if spec.partitions.is_empty() => self.refresh_members(id, group, cx),
            PoolKind::Partitioned | PoolKind::Members(_) => self.refresh_partitions(id, cx),
        };
        level_changed || targets_changed || !self.disconnects.is_empty()
    }

    /// Sets how many instances of each class serve a view, and returns whether that has changed. The view must have its
    /// new level already. Departures are handled first, because they need the old counts in [`Self::targets`].
    fn refresh_balanced(&mut self, id: ViewId, news: &[InstanceNews], cx: &Context) -> bool {
        let spec = &cx.graph.views[id];
        let checks = &cx.watch.checks;
        let pool = &cx.graph.pools[spec.pool];
        let service = cx.service(spec.pool);
        self.disconnect_departed(id, news, cx);
        let has_enough = cx.health.reachable_instance_count(spec.from, service, cx.system) >= pool.min_available;
        // A class that lacks a dependency differs from the others only in that it signs nobody in. That matters only
        // with a sign-in rate, and while another class works.
        let can_differ = pool.sign_in_rate.is_finite() && self.all[id].level > Level::Down;
        let mut changed = false;
        for (class, target) in self.targets[spec.targets].iter_mut().enumerate() {
            let serving = match (has_enough, pool.per_instance) {
                (false, _) => 0,
                (true, true) => u32::from(checks.is_open(id.0, pool.instances.start + class as u32, cx.system)),
                (true, false) => checks.open_at(id.0, class, cx.system),
            };
            // The class serves nobody any more, so all its remaining sessions end.
            if serving == 0 && target.serving > 0 {
                self.disconnects.push(Disconnect { class, fraction: 1.0, kind: DisconnectKind::Reset });
            }
            let lacks_dependency = serving > 0 && can_differ && class_lacks_dependency(spec.pool, class, cx);
            changed |= (target.serving, target.lacks_dependency) != (serving, lacks_dependency);
            let shares = RequestShares::both(f64::from(serving) * pool.classes[class].size);
            *target = Target { serving, shares, lacks_dependency };
        }
        self.all[id].serving = if has_enough { checks.open(id.0) } else { 0 };
        changed
    }

    /// Ends the sessions of each instance that has left a view: an equal part of those that its class still holds.
    #[inline]
    fn disconnect_departed(&mut self, id: ViewId, news: &[InstanceNews], cx: &Context) {
        let spec = &cx.graph.views[id];
        let targets = &mut self.targets[spec.targets];
        for &InstanceNews { instance, .. } in news.iter().filter(|news| news.departures > 0) {
            let kind = DisconnectKind::of_departure(id, instance, cx);
            let class = cx.class_of(spec.pool, instance);
            if targets[class].serving > 0 {
                self.disconnects.push(Disconnect { class, fraction: f64::from(targets[class].serving).recip(), kind });
                targets[class].serving -= 1;
            }
        }
    }

    /// Updates the view of a pool whose members are services. Returns whether callers may have to choose another
    /// member.
    fn refresh_members(&mut self, id: ViewId, group: Option<FailoverGroup>, cx: &Context) -> bool {
        let view = &mut self.all[id];
        let primary = group.and_then(|group| replicated::known_primary(id, group, cx));
        view.serving = u32::from(if group.is_some() { primary.is_some() } else { view.level > Level::Down });
        self.targets[cx.graph.views[id].targets.at(0)] =
            Target { serving: view.serving, shares: RequestShares::both(1.0), lacks_dependency: false };
        let has_new_primary = store_and_compare(&mut view.primary, primary);
        // Without a primary, the choice also depends on which spares have started.
        has_new_primary || group.is_none()
    }
}

/// Whether the callers of a view still send requests to an instance that cannot answer.
#[inline(always)]
pub(super) fn is_undetected(id: ViewId, instance: Instance, cx: &Context) -> bool {
    !cx.health.serves(instance, cx.graph.views[id].from, cx.system)
        && cx.watch.checks.routes_to(id.0, instance, cx.system)
}

fn class_lacks_dependency(id: PoolId, class: usize, cx: &Context) -> bool {
    let pool = &cx.graph.pools[id];
    let position = if pool.per_instance { cx.placement_of(id, pool.instances.start + class as u32) } else { class };
    cx.serve.dependency_level(cx.service(id).placements.start + position as u32) == Level::Down
}

/// Stores a value and returns whether it differs from the old one.
fn store_and_compare<T: PartialEq>(stored: &mut T, value: T) -> bool {
    let old = std::mem::replace(stored, value);
    old != *stored
}
