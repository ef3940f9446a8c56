//! The configuration of a failover group: its nodes, quorum, failure detection, promotion and replication.
//!
//! A group has three kinds of node. *Members* run the service, and can take over automatically. *Copies* are
//! disaster-recovery replicas. *External voters*, such as a witness, have a vote but no data. The members that store a
//! replica of a partition are its *holders*.
//!
//! Times are in seconds. A set of nodes is a `u64` with one bit per node.

mod settings;

use super::domain::Domain;
use super::{CheckSpec, FailoverGroup, Instance, Law, Node, NodeId, NodeSet, Service, Site};
use hadr_scenario::model::{self, Failover, OrNever};
pub use settings::{CopiesSpec, FailbackSpec, GroupDataSpec, PromotionSpec, QuorumSpec, StandbySpec};
use std::ops::Range;

/// A failover group, or one partition of it. Most fields mirror [`model::Failover`].
#[derive(Clone)]
pub struct GroupSpec {
    pub service: Service,
    /// How this partition shares the quorum of the first partition. It is `None` in the first partition itself.
    pub shared_quorum: Option<SharedQuorum>,
    /// All nodes: first the members, then the copies, then the external voters.
    pub nodes: Vec<NodeSpec>,
    /// The number of members.
    pub members: Node,
    /// The nodes that have a vote.
    pub voters: Vec<Node>,
    pub detect: Detect,
    pub quorum: QuorumSpec,
    pub promotion: PromotionSpec,
    pub data: GroupDataSpec,
    pub failback: FailbackSpec,
    pub standby: StandbySpec,
    pub copies: CopiesSpec,
    /// The number of equal partitions that this group stands for.
    pub(crate) weight: u32,
    /// The site and zone in which each member starts.
    pub(crate) domains: Vec<Domain>,
    pub(crate) traits: model::ProductTraits,
}

/// How long one delayed copy replays its log.
#[derive(Clone)]
pub(crate) struct LogReplay {
    pub copy: NodeId,
    pub duration: Law,
}

/// Whether an automatic failover stays in the site of the last primary.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Locality {
    Ignored,
    Preferred,
    Required,
}

/// How a partition shares the quorum of the first partition, which has the same nodes in another order and counts their
/// votes.
#[derive(Clone)]
pub struct SharedQuorum {
    /// The first partition.
    pub first_partition: FailoverGroup,
    /// The number in this partition of each node of the first partition.
    pub nodes: Vec<Node>,
    /// Whether the members vote, so that at most one side of a network split has quorum.
    pub members_vote: bool,
    /// The number in the first partition of each node of this one: the inverse of [`Self::nodes`].
    pub(crate) order: Vec<Node>,
}

/// A member, copy or external voter of a failover group.
#[derive(Clone)]
pub struct NodeSpec {
    /// The instance or service that acts as this node.
    pub identity: NodeIdentity,
    pub key: u64,
    /// The replication lag of a copy. It is zero for other nodes.
    pub lag: Law,
    /// The site in which the node starts.
    pub home: Site,
}

/// The identity of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeIdentity {
    Instance(Instance),
    Service(Service),
    /// A managed witness, which never fails.
    Managed,
}

/// How voters detect a failed primary.
#[derive(Clone, Debug)]
pub struct Detect {
    pub method: DetectionMethod,
    /// The interval between heartbeats or checks.
    pub interval: f64,
    pub timeout: f64,
    /// The maximum random addition to an election timeout.
    pub jitter: f64,
    /// The resolution of the timer, or 0. The tick in progress counts in full, so the timer can expire early.
    pub tick: f64,
    /// The interval at which expiry is checked, or 0. It delays detection by up to one interval.
    pub poll: f64,
    /// Whether the timeout counts from a connection reset, instead of from the next ping.
    pub(crate) timeout_from_reset: bool,
    /// Whether every write counts as a heartbeat, so that the timeout counts from the failure itself.
    pub(crate) renewed_by_writes: bool,
}

/// A failure detection method.
#[derive(Clone, Debug)]
pub enum DetectionMethod {
    /// The primary renews a lease. The timeout counts from the last renewal.
    Lease,
    /// The primary sends VRRP advertisements. The timeout counts from the last one.
    Advertisement,
    /// The primary sends heartbeats, and a member that misses them starts an election.
    Election {
        /// Whether voters also wait for their random addition to the timeout before they grant votes.
        sticky: bool,
    },
    /// Voters ping the primary. The timeout counts from the first unanswered ping.
    Heartbeat {
        /// Whether a connection reset reveals a dead process at once.
        reset: bool,
        /// Whether a standby that was cut off from both the primary and the quorum can be promoted when quorum returns.
        rejoins: bool,
    },
    /// A health check like that of a load balancer.
    Check(CheckSpec),
    /// A stated detection time.
    After(Law),
}

/// How writes reach the replicas.
#[derive(Clone, Debug)]
pub enum Replication {
    /// A write waits for `wait_for` replicas, and waits for an unresponsive replica for up to `drop_after`. Writes stop
    /// if fewer than `at_least` replicas are connected, counting the primary.
    Synchronous {
        wait_for: model::Enough,
        at_least: u32,
        drop_after: f64,
    },
    Asynchronous {
        lag: Law,
    },
    /// Periodic transfers, such as log shipping, which depend on `store` if there is one.
    Batches {
        every: f64,
        duration: f64,
        store: Option<Service>,
    },
}

impl CheckSpec {
    pub fn new(check: &model::HealthCheck) -> Self {
        Self {
            interval: check.interval.0,
            from_end: check.interval_from == model::From::End,
            timeout: check.timeout.0,
            unhealthy: check.unhealthy_threshold,
            healthy: check.healthy_threshold,
            fails_open: check.fail_open.unwrap_or(true),
            after: check.noticed_after.as_ref().map(Law::new),
        }
    }
}

impl Detect {
    pub fn new(detect: &model::Detect) -> Self {
        let basic = |method, interval: f64, timeout: f64| Self {
            method,
            interval,
            timeout,
            jitter: 0.0,
            tick: 0.0,
            poll: 0.0,
            timeout_from_reset: false,
            renewed_by_writes: false,
        };
        match detect {
            model::Detect::Heartbeat(stated) => {
                let method = DetectionMethod::Heartbeat { reset: stated.reset, rejoins: stated.rejoins };
                Self {
                    poll: stated.poll.0,
                    timeout_from_reset: stated.timeout_from_reset,
                    ..basic(method, stated.interval.0, stated.timeout.0)
                }
            }
            model::Detect::Lease(lease) => {
                Self { poll: lease.poll.0, ..basic(DetectionMethod::Lease, lease.renew.0, lease.ttl.0) }
            }
            model::Detect::Election(election) => Self {
                jitter: election.spread.unwrap_or(election.timeout).0,
                tick: election.tick.0,
                renewed_by_writes: election.renewed_by_writes,
                ..basic(DetectionMethod::Election { sticky: election.sticky }, election.interval.0, election.timeout.0)
            },
            // VRRP (RFC 5798): three intervals, and a skew of (256 - priority) / 256 s; 100 is the usual priority.
            model::Detect::Advertisement(stated) => {
                basic(DetectionMethod::Advertisement, stated.interval.0, 3.0 * stated.interval.0 + 156.0 / 256.0)
            }
            model::Detect::HealthCheck(check) => {
                let spec = CheckSpec::new(check);
                let timeout = if spec.after.is_some() { 0.0 } else { spec.timeout };
                basic(DetectionMethod::Check(spec), check.interval.0, timeout)
            }
            model::Detect::NoticedAfter(delay) => {
                let delay = Law::new(delay);
                basic(DetectionMethod::After(delay), 1.0, delay.mean())
            }
        }
    }

    /// Returns the seconds for which a member must be unresponsive to be declared failed.
    pub fn failure_timeout(&self) -> f64 {
        let extra_checks =
            if let DetectionMethod::Check(check) = &self.method { f64::from(check.unhealthy - 1) } else { 0.0 };
        self.timeout + extra_checks * self.interval
    }

    /// Returns whether detection is push-based: the primary sends messages, instead of answering pings.
    pub fn is_push_based(&self) -> bool {
        matches!(
            self.method,
            DetectionMethod::Lease | DetectionMethod::Advertisement | DetectionMethod::Election { .. }
        )
    }
}

impl GroupSpec {
    /// Returns whether the file itself asks for an automatic failback, and gives it no window.
    pub fn has_unscheduled_failback(&self) -> bool {
        self.failback.is_automatic && self.failback.window.is_none() && !self.traits.implies_failback
    }

    /// Returns the time in which a delayed copy replays its log before it is promoted. It is zero for any other node.
    pub(crate) fn replay(&self, node: NodeId) -> Law {
        self.copies.replays.iter().find(|replay| replay.copy == node).map_or(Law::ZERO, |replay| replay.duration)
    }

    /// Creates a group without nodes. The caller adds them, and then calls [`GroupSpec::arrange`].
    pub fn new(service: Service, failover: &Failover, copy_promotion: Law) -> Self {
        let detect = Detect::new(&failover.detect);
        Self {
            quorum: QuorumSpec::new(failover, &detect),
            promotion: PromotionSpec::new(failover),
            data: GroupDataSpec::new(failover, &detect),
            failback: FailbackSpec::new(failover),
            standby: StandbySpec::new(failover),
            copies: CopiesSpec::new(copy_promotion),
            service,
            shared_quorum: None,
            weight: 1,
            domains: Vec::new(),
            nodes: Vec::new(),
            members: 0,
            voters: Vec::new(),
            detect,
            traits: model::ProductTraits::default(),
        }
    }

    /// Sets the voters, the holders and [`QuorumSpec::start_with`], which depend on the number of members. `external`
    /// is the range of the nodes of the witness or of the external voters.
    pub fn arrange(&mut self, failover: &Failover, external: Range<Node>) {
        let members = usize::from(self.members);
        let (voting_members, witness) = if failover.voters.is_some() { (0, true) } else { failover.voting(members) };
        // An odd number of voting members makes a witness unnecessary. A monitor is always kept, since no failover
        // happens without it.
        let has_external = witness || self.quorum.needs_monitor;
        let external_voters = if has_external { external } else { 0..0 };
        self.voters = (0..voting_members as Node).chain(external_voters).collect();
        self.quorum.start_with = model::value_for_group_size(&failover.start_with, members).unwrap_or(0);
        let copies = failover.partitions.copies.map_or(members, |copies| copies as usize);
        self.data.holders = (1 << members.min(copies)) - 1;
        self.data.lacks_members = copies > members;
    }

    /// Returns whether the server of a dead process stays in the cluster, to restart that process or to vote.
    pub(crate) fn has_agents(&self) -> bool {
        self.promotion.restart_first > 0.0 || self.traits.server_votes
    }

    pub(crate) fn same_site(&self, a: Node, b: Node) -> bool {
        self.nodes[usize::from(a)].home == self.nodes[usize::from(b)].home
    }

    /// Whether a promoted standby has only the writes that the former primary had flushed to disk.
    pub fn promotes_from_disk(&self) -> bool {
        self.data.shared_storage || self.traits.mirrors_disk || self.standby.is_cold
    }

    /// Returns the set of members that share a volume with `node`, including `node`. It is empty without shared
    /// storage.
    #[inline]
    pub(crate) fn volume(&self, node: Node) -> u64 {
        if !self.data.shared_storage || node >= self.members {
            return 0;
        }
        (0..self.members).filter(|&other| self.same_site(node, other)).fold(0, |set, other| set | 1 << other)
    }

    /// Returns the number of replicas that a majority write needs, counting the primary.
    pub(crate) fn write_majority(&self, holders: u32, votes: u32) -> u32 {
        if self.data.majority_of_voters {
            holders.min(votes / 2 + 1)
        } else {
            holders.saturating_sub(u32::from(self.data.lacks_members)) / 2 + 1
        }
    }

    /// Returns how many of the holders outside a primary's volume must acknowledge a synchronous write. Returns `None`
    /// if all of them must, or if replication is not synchronous.
    pub(crate) fn acknowledgments_needed(&self, primary: NodeId, holders: NodeSet, votes: u32) -> Option<u32> {
        let Some(Replication::Synchronous { wait_for, .. }) = self.data.replication else { return None };
        match wait_for {
            model::Enough::All => None,
            model::Enough::Count(count) => Some(count),
            model::Enough::Majority => {
                let local = (NodeSet(self.volume(primary.0)) & holders).with(primary);
                // Even where the primary is a majority by itself, a write waits for a replica that is connected.
                Some(self.write_majority(holders.len(), votes).max(2).saturating_sub(local.len()))
            }
        }
    }

    /// Returns how many particular standbys a write waits for, or `None` if any standby will do.
    pub(crate) fn named_standbys(&self) -> Option<u32> {
        match self.data.replication {
            Some(Replication::Synchronous { wait_for: model::Enough::Count(count), .. })
                if self.traits.names_standbys =>
            {
                Some(count)
            }
            _ => None,
        }
    }

    /// Returns whether failed nodes leave the membership.
    pub(crate) fn shrinks(&self) -> bool {
        self.quorum.membership == model::Membership::Shrinking
    }

    /// Returns whether every write goes to all nodes of the present membership, witnesses included, as in virtual
    /// synchrony.
    pub(crate) fn writes_to_all_voters(&self) -> bool {
        self.shrinks()
            && matches!(self.data.replication, Some(Replication::Synchronous { wait_for: model::Enough::All, .. }))
    }

    /// Returns whether the monitor alone judges the health of the members, whatever they see of each other.
    pub(crate) fn monitor_decides(&self) -> bool {
        self.quorum.needs_monitor && !self.quorum.has_observer && self.quorum.agree == Some(model::Enough::Count(1))
    }

    /// Returns whether the primary removes the votes of failed nodes.
    pub(crate) fn recounts(&self) -> bool {
        self.quorum.is_dynamic || self.shrinks()
    }

    /// The size of a quorum among `counted` votes.
    // Without any votes, as in a pair whose witness was removed, no quorum is needed.
    pub fn votes_needed(&self, counted: u32) -> u32 {
        match self.quorum.needed {
            _ if counted == 0 => 0,
            model::Enough::Majority => counted / 2 + 1,
            model::Enough::All => counted,
            model::Enough::Count(votes) => votes.min(counted),
        }
    }
}

/// Returns how long a primary continues without quorum, in seconds.
fn step_down_time(failover: &Failover, detect: &Detect) -> f64 {
    let has_external_voters = failover.voters.is_some();
    match failover.step_down {
        Some(OrNever::After(time)) => time.0,
        Some(OrNever::Never) => f64::INFINITY,
        // Only an expiring lease tells a primary that it has lost its external voters.
        None if has_external_voters && !matches!(detect.method, DetectionMethod::Lease) => f64::INFINITY,
        None => detect.timeout,
    }
}

/// Compiles the stated replication. The caller resolves the `store` of batches.
fn replication(stated: &model::Replication, detect: &Detect) -> Replication {
    match stated {
        model::Replication::Synchronous(stated) => Replication::Synchronous {
            wait_for: stated.wait_for,
            at_least: stated.at_least,
            drop_after: stated.drop_after.map_or(detect.failure_timeout(), |time| time.0),
        },
        model::Replication::Asynchronous(stated) => Replication::Asynchronous { lag: Law::new(&stated.lag) },
        model::Replication::Batches(stated) => {
            Replication::Batches { every: stated.every.0, duration: stated.duration.0, store: None }
        }
    }
}
