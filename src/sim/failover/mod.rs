//! Failover as state machines, by the rules of `docs/failover.md`. This module knows nothing of sites, links or
//! clients: it receives [`Facts`] about nodes, and asks an [`Environment`] for the rest.
//!
//! A [`Cluster`] is one service. It has one set of nodes and one quorum, and a partition for each distinct data
//! partition. In a partition, each node has a role and a replica state, which own their timers.
//!
//! | step | who | effect |
//! |---|---|---|
//! | [`Cluster::observe`], [`Cluster::refresh`] | `serve` | nodes, quorum and replicas follow the facts |
//! | [`Detectors::update`] | `watch` | each node learns of a failure, after its delay |
//! | [`Decider::run`] | `lead` | nodes start timers, and issue a change when one expires |
//! | [`Cluster::apply`] | the next pass | the changes take effect together |
//!
//! `eligibility.rs` alone decides who may become primary, and `wait.rs` explains why nobody is.
//!
//! May use `engine`, `system`, `memory`, `journal`, `moment` and `bandwidth`.

mod acknowledgment;
mod apply;
mod balancer;
mod by_node;
mod cluster;
mod decide;
mod detector;
mod eligibility;
mod failback;
mod member;
mod nodes;
mod partition;
mod quorum;
mod rebuild;
mod replication;
mod spec;
mod streams;
mod timing;
mod unflushed;
mod uptime;
mod view;
mod wait;
mod writes;

pub use cluster::Cluster;
pub(crate) use cluster::Clusters;
pub use decide::{Decider, OperatorOrder};
pub use detector::Detectors;
pub(crate) use eligibility::FailbackState;
pub use eligibility::Promoter;
pub use nodes::Facts;
pub use spec::{ClusterSpec, Environment, PartitionId};
pub(crate) use streams::Stream;
pub use view::PartitionView;
pub use wait::Wait;
