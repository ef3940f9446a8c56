//! One service with failover: its nodes, its quorum and its partitions.
//!
//! A cluster follows the [`Facts`], which are the true state of its nodes, in two steps. [`Cluster::observe`] updates
//! the nodes and the quorum, which all partitions share. [`Cluster::refresh`] then updates the roles and replicas of
//! one partition. The *epoch* counts the changes of the first step, so that a partition knows when it is outdated.

use super::nodes::{Facts, NodeState, Nodes};
use super::partition::Partition;
use super::quorum::Quorum;
use super::rebuild::{self, RebuildPlan};
use super::spec::{ClusterSpec, Environment, PartitionId};
use super::timing::Scheduler;
use super::view::PartitionView;
use crate::memory::refill::clone_in_place;
use crate::memory::tracked::Tracked;
use crate::moment::order::Clock;
use crate::system::graph::{Id, Table};
use crate::system::{FailoverGroup, NodeSet, Service, System};
use hadr_core::invariants;
use hadr_core::seconds::DAY;
use std::sync::Arc;

/// Primaries have been writing for this many seconds when a trial starts, so an early failure meets the full lag.
const WARM_UP: f64 = 365.0 * DAY;

/// The state of one service with failover.
pub struct Cluster {
    pub(super) spec: Arc<ClusterSpec>,
    pub(super) nodes: Nodes,
    pub quorum: Quorum,
    pub(super) partitions: Table<PartitionId, Partition>,
    /// The value of [`PartitionView::separated`] for all partitions but the first.
    separated: NodeSet,
    /// The number of changes to [`Observed::have_nodes_changed`] and [`Observed::has_quorum_changed`] so far.
    epoch: u64,
    /// The quorum at the last [`Self::observe`].
    observed_quorum: Quorum,
    /// The partition whose primary reconfigures a dynamic or shrinking quorum on behalf of all partitions.
    pub(super) manager: Option<PartitionId>,
    rebuild_plan: Option<CachedPlan>,
    /// Whether a new primary of any partition has lacked writes, or there has been a split brain.
    pub(super) has_lacked_writes: bool,
}

/// The latest rebuild plan, with the epoch and the reachable members for which it was made.
#[derive(Clone)]
struct CachedPlan {
    epoch: u64,
    reachable: NodeSet,
    plan: Arc<RebuildPlan>,
}

clone_in_place!(Cluster {
    spec,
    nodes,
    quorum,
    partitions,
    separated,
    epoch,
    observed_quorum,
    manager,
    rebuild_plan,
    has_lacked_writes
});

/// What a call of [`Cluster::observe`] has changed.
#[derive(Clone, Copy)]
pub struct Observed {
    /// Whether the state of any node, or a link between nodes, has changed.
    pub have_nodes_changed: bool,
    /// Whether the quorum, or the partition that manages it, has changed.
    pub has_quorum_changed: bool,
}

impl Cluster {
    pub fn new(spec: ClusterSpec) -> Self {
        Self {
            partitions: Table::with_len(spec.partitions.len()),
            spec: Arc::new(spec),
            nodes: Nodes::default(),
            quorum: Quorum::default(),
            separated: NodeSet::EMPTY,
            epoch: 0,
            observed_quorum: Quorum::default(),
            manager: None,
            rebuild_plan: None,
            has_lacked_writes: false,
        }
    }

    /// Puts the cluster into its initial state. It must observe the facts before it is queried.
    pub fn reset(&mut self) {
        let spec = &*self.spec;
        self.nodes = Nodes::new(spec);
        self.quorum = Quorum::new(spec);
        self.separated = NodeSet::EMPTY;
        self.epoch = 0;
        self.observed_quorum = self.quorum;
        self.manager = None;
        self.rebuild_plan = None;
        self.has_lacked_writes = false;
        for (partition, layout) in self.partitions.iter_mut().zip(spec.partitions.iter()) {
            partition.reset(spec, layout);
        }
    }

    /// Makes the initial state that of a cluster which has been running for a long time.
    pub fn backdate(&mut self, now: f64) {
        for partition in self.partitions.iter_mut() {
            partition.data.recorded_until = now - WARM_UP;
        }
        if self.spec.has_transfers() {
            self.backdate_backlogs(now);
        }
    }

    pub(crate) fn has_lacked_writes(&self) -> bool {
        self.has_lacked_writes
    }

    /// Returns true only if nothing has affected a partition since [`Self::backdate`]. Every change first records the
    /// writes so far, so a partition that has recorded none is untouched.
    pub(crate) fn is_untouched(&self, id: PartitionId) -> bool {
        self.partitions[id].data.recorded_until <= -WARM_UP
    }

    #[inline]
    pub fn spec(&self) -> &ClusterSpec {
        &self.spec
    }

    /// Returns the nodes that serve and vote.
    pub fn up(&self) -> NodeSet {
        self.nodes.up()
    }

    #[inline]
    pub fn view(&self, id: PartitionId) -> PartitionView<'_> {
        PartitionView {
            spec: &self.spec,
            layout: &self.spec.partitions[id],
            nodes: &self.nodes,
            quorum: &self.quorum,
            state: &self.partitions[id],
            separated: if id == PartitionId::FIRST { NodeSet::EMPTY } else { self.separated },
        }
    }

    pub fn views(&self) -> impl Iterator<Item = PartitionView<'_>> {
        self.partitions.ids().map(|id| self.view(id))
    }

    /// Returns the `reachable` members that should store a partition. All partitions follow one plan until the nodes
    /// change.
    pub(super) fn planned_holders(&mut self, id: PartitionId, reachable: NodeSet) -> NodeSet {
        if let Some(cached) = &self.rebuild_plan
            && cached.epoch == self.epoch
            && cached.reachable == reachable
        {
            return cached.plan[id];
        }
        let plan = rebuild::plan(&self.views().collect(), reachable);
        let holders = plan[id];
        self.rebuild_plan = Some(CachedPlan { epoch: self.epoch, reachable, plan: Arc::new(plan) });
        holders
    }

    /// Returns the first partition in which a member with quorum is primary.
    fn find_manager(&self) -> Option<PartitionId> {
        self.partitions.ids().find(|&id| {
            let view = self.view(id);
            (view.primaries() & self.spec.members).iter().any(|primary| view.has_present_quorum(primary))
        })
    }

    /// Returns whether all nodes are running, with their dependencies, and reach each other.
    pub fn is_intact(&self) -> bool {
        self.nodes.is_intact()
    }

    /// Returns whether any partition has a running timer. Its expiry may change the quorum of all partitions.
    pub fn has_timers(&self) -> bool {
        self.views().any(PartitionView::has_timers)
    }

    /// Updates the nodes and the quorum. The partitions follow when they are refreshed.
    pub fn observe(&mut self, facts: &Facts, now: f64) -> Observed {
        self.admit_rebuilt_nodes(facts);
        if self.spec.rules.shrinks() {
            self.remove_leaving_voters(facts);
        }
        let has_refusing_changed = self.nodes.refusing() != facts.refusing;
        let has_state_changed = self.nodes.observe(facts, &self.spec, now);
        let have_nodes_changed = has_state_changed || has_refusing_changed;

        self.update_quorum();
        self.update_separated();
        let manager = if self.spec.rules.recounts() { self.find_manager() } else { None };
        // Changes that were applied since the last call count too.
        let has_quorum_changed = self.quorum != self.observed_quorum || manager != self.manager;
        self.observed_quorum = self.quorum;
        self.manager = manager;

        if have_nodes_changed || has_quorum_changed {
            self.epoch += 1;
        }
        Observed { have_nodes_changed, has_quorum_changed }
    }

    /// Takes the votes from the nodes that have just been shut down. A node can give up its vote only while it has
    /// quorum.
    fn remove_leaving_voters(&mut self, facts: &Facts) {
        let leaving = facts.shut_down & self.nodes.up();
        let acknowledged = leaving.filter(|node| self.view(PartitionId::FIRST).has_quorum(node));
        self.quorum.shrink(acknowledged);
    }

    /// Lets each rebuilt node join the cluster, if it reaches the primary of any partition.
    fn admit_rebuilt_nodes(&mut self, facts: &Facts) {
        let rebuilt = (facts.running - self.nodes.up()) & self.nodes.in_state(NodeState::Blank);
        if !rebuilt.is_empty() {
            // The primaries are sought among the running nodes, since one may return in this same instant.
            let unfenced = facts.running - self.nodes.in_state(NodeState::Fenced);
            let primaries = unfenced.filter(|node| self.views().any(|view| view.is_primary(node)));
            self.nodes.admit(rebuilt.filter(|node| facts.links[node.index()].intersects(primaries)));
        }
    }

    /// Readmits the excluded voters that are back, and stops or restarts the cluster.
    fn update_quorum(&mut self) {
        let spec = &*self.spec;
        let first = self.view(PartitionId::FIRST);
        let primaries = first.primaries() & spec.members;
        let mut quorum = self.quorum;
        quorum.spread_exclusion(&self.nodes, spec);
        quorum.readmit(first.newest(primaries), &self.nodes, spec);
        let keeps_running = || {
            // The cluster agent outlives the process that it restarts.
            self.nodes.in_state(NodeState::Restarting).intersects(spec.members)
                || !self.nodes.paused().is_empty()
                || self.views().any(|view| view.primaries().intersects(spec.members))
        };
        quorum.track_stop(keeps_running, &self.nodes, spec);
        self.quorum = quorum;
    }

    /// Finds the nodes that the primary of the first partition does not reach. They have no votes in other partitions.
    /// A primary that a forced quorum has excluded takes no votes away.
    fn update_separated(&mut self) {
        if self.partitions.len() <= 1 || !self.spec.voters.intersects(self.spec.members) {
            return;
        }
        let first = self.view(PartitionId::FIRST);
        let with_quorum = (first.primaries() & self.spec.members).filter(|node| first.has_present_quorum(node));
        self.separated = match first.newest(with_quorum) {
            Some(primary) => first.up() - first.reach(primary),
            None => NodeSet::EMPTY,
        };
    }

    /// Returns whether a partition has not been refreshed since the last change to it, to the nodes or to the quorum.
    #[inline]
    pub fn is_outdated(&self, id: PartitionId) -> bool {
        self.partitions[id].is_dirty || self.partitions[id].seen_epoch != self.epoch
    }

    /// Returns whether a partition can ignore the latest changes of the nodes. It can if it has a writer with quorum,
    /// and the only changes are failures of nodes that it does not use. The answer is valid only while all nodes reach
    /// each other and the quorum is unchanged.
    pub fn is_unaffected(&self, id: PartitionId) -> bool {
        // With these rules, any node matters: the partition may have to take over the management of the votes, or must
        // count members that it does not use.
        if self.spec.rules.recounts() || self.spec.rules.quorum.min_available > 1 {
            return false;
        }
        let view = self.view(id);
        let up = self.nodes.up();
        let is_served = view.writers().iter().next().is_some_and(|writer| view.has_quorum(writer));
        if !is_served || view.ready() != up {
            return false;
        }
        let returned = up - view.state.seen_up;
        let failed = view.state.seen_up - up;
        if !returned.is_empty() || failed.intersects(view.holders_and_copies()) {
            return false;
        }
        // While a replica is missing, any member may get its replacement.
        let awaits_replacement = !self.spec.rules.data.replaced_after.is_infinite() && !up.includes(view.holders());
        view.holders() == view.layout.holders && !awaits_replacement
    }

    /// Brings the roles, replicas and writers of a partition up to date. `is_flowing` is false while a file store that
    /// replication needs is down. Returns whether anything may have changed.
    pub fn refresh(
        &mut self,
        id: PartitionId,
        is_flowing: bool,
        environment: &dyn Environment,
        clock: &mut Clock,
    ) -> bool {
        self.record_writes(id, environment, clock);
        let is_outdated = self.is_outdated(id);
        if is_outdated {
            let scheduler = &mut Scheduler { clock, group: self.spec.group(id) };
            self.partitions[id].track_nodes(&self.nodes, &self.spec, scheduler);
            self.track_replicas(id, environment, scheduler);
            self.track_synchronous_standbys(id, scheduler.clock.has_random_failures);
            self.track_write_quorum(id, environment);
            let view = self.view(id);
            let writers = view.primaries().filter(|primary| view.can_write(primary));
            let is_reporting = view.has_quorum(view.last_primary());
            let working = view.ready() & view.holders();
            let data = &mut self.partitions[id].data;
            data.writers = writers;
            data.working = working;
            data.is_reporting = is_reporting;
            if self.spec.rules.data.unflushed > 0.0 {
                self.track_memory(id);
            }
            if invariants::ARE_CHECKED {
                self.check_invariants(id);
            }
        }
        let partition = &mut self.partitions[id];
        partition.is_dirty = false;
        partition.seen_epoch = self.epoch;
        partition.data.is_flowing = is_flowing;
        is_outdated
    }

    /// Sets the writers that have clients. Call it after [`Self::refresh`].
    pub fn set_clients(&mut self, id: PartitionId, used: NodeSet) {
        self.partitions[id].data.used = used;
    }

    /// Holds the default failback of a partition, or releases it.
    pub(crate) fn set_home_sick(&mut self, id: PartitionId, is_sick: bool) {
        self.partitions[id].is_home_sick = is_sick;
    }

    fn check_invariants(&self, id: PartitionId) {
        let view = self.view(id);
        let name = &self.spec.name;
        let claimants = view.state.claimants();
        assert!(view.holders_and_copies().includes(view.primaries()), "{name}: a primary stores no replica");
        assert!(claimants.iter().all(|node| view.member(node).role.claims()), "{name}: a claimant has no claim");
        for primary in view.primaries() {
            assert!(view.has_data(primary), "{name}: an empty node is primary");
            assert!(self.spec.members.includes(view.in_sync_members(primary)), "{name}: a copy is in the in-sync set");
            let rivals = claimants.without(primary).filter(|node| view.member(node).term == view.member(primary).term);
            assert!(rivals.is_empty(), "{name}: two primaries have one term");
        }
        assert!(view.holders().includes(view.state.write_quorum), "{name}: a write waits for a node without a replica");
        assert!(self.quorum.configured().includes(self.quorum.counted()), "{name}: a node without a vote counts");
    }
}

/// The clusters of a system.
pub(crate) struct Clusters {
    all: Vec<Tracked<Cluster>>,
    /// The position in [`Self::all`] of the cluster of each [`FailoverGroup`].
    index: Arc<[u32]>,
}

clone_in_place!(Clusters { all, index });

impl Clusters {
    pub fn new(system: &System) -> Self {
        let specs = (0..system.services.len() as Service).filter_map(|service| ClusterSpec::new(service, system));
        let all: Vec<Tracked<Cluster>> = specs.map(Cluster::new).map(Tracked::new).collect();
        let mut index = Vec::new();
        for (number, cluster) in (0..).zip(&all) {
            index.extend(std::iter::repeat_n(number, cluster.partitions.len()));
        }
        Self { index: index.into(), all }
    }

    pub fn iter(&self) -> impl Iterator<Item = &Cluster> {
        self.all.iter().map(|cluster| &**cluster)
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut Cluster> {
        self.all.iter_mut().map(|cluster| &mut **cluster)
    }

    #[inline]
    pub fn of(&self, group: FailoverGroup) -> &Cluster {
        &self.all[self.position_of(group)]
    }

    /// Returns the cluster of a group, and the group's partition in it.
    #[inline]
    pub fn of_mut(&mut self, group: FailoverGroup) -> (&mut Cluster, PartitionId) {
        let position = self.position_of(group);
        let cluster = &mut *self.all[position];
        let id = cluster.spec.partition(group);
        (cluster, id)
    }

    #[inline]
    pub fn view(&self, group: FailoverGroup) -> PartitionView<'_> {
        let cluster = self.of(group);
        cluster.view(cluster.spec.partition(group))
    }

    #[inline]
    fn position_of(&self, group: FailoverGroup) -> usize {
        self.index[group.index()] as usize
    }
}
