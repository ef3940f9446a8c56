//! What decides the recovery time of one user group after one failure: the essence of its critical path.

use super::reason::{CriticalPath, Obstacle, ObstacleKind, WaitKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Bottleneck {
    /// The kind of wait that takes the most time on the path. None without a recovery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub longest_wait: Option<WaitKind>,
    /// Whether a repair is on the path.
    pub awaits_repair: bool,
    /// What is missing, if only a repair or a fall in demand ends the outage, or nothing does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub obstacle: Option<Obstacle>,
}

impl CriticalPath {
    /// Whether only a repair or a fall in demand ends the outage, or nothing does.
    pub(crate) fn lacks_failover(&self) -> bool {
        self.waits.is_empty() || self.waits.iter().any(|wait| matches!(wait.kind, WaitKind::Repair | WaitKind::Demand))
    }
}

impl Bottleneck {
    pub fn of(path: CriticalPath) -> Self {
        let mut totals: BTreeMap<WaitKind, f64> = BTreeMap::new();
        for wait in &path.waits {
            *totals.entry(wait.kind).or_default() += wait.duration;
        }
        Self {
            longest_wait: totals.iter().max_by(|a, b| a.1.total_cmp(b.1)).map(|(kind, _)| *kind),
            awaits_repair: totals.contains_key(&WaitKind::Repair),
            obstacle: if path.lacks_failover() { path.obstacles.into_iter().next() } else { None },
        }
    }

    /// Whether the path `lacks_failover`, and a service is to blame.
    pub fn lacks_failover(&self) -> bool {
        (self.awaits_repair || self.longest_wait.is_none() || self.obstacle.is_some()) && !self.is_own_place()
    }

    /// Whether the users are down with their own place, so that no service is to blame.
    fn is_own_place(&self) -> bool {
        self.obstacle.as_ref().is_some_and(|obstacle| obstacle.chain.len() == 1)
    }

    /// A word or two for a table.
    pub fn label(&self) -> Option<&'static str> {
        let obstacle = self.obstacle.as_ref().map(|obstacle| obstacle.kind);
        match self.longest_wait {
            _ if self.is_own_place() => Some("users' site down"),
            Some(kind) if obstacle != Some(ObstacleKind::Capacity) => Some(wait_label(kind)),
            _ => obstacle.map(obstacle_label),
        }
    }
}

fn wait_label(kind: WaitKind) -> &'static str {
    match kind {
        WaitKind::Repair => "repair",
        WaitKind::SparePart => "spare part",
        WaitKind::NextEvent => "next event",
        WaitKind::Detection | WaitKind::Notice => "detection",
        WaitKind::Tolerance => "tolerance",
        WaitKind::Response => "call-in",
        WaitKind::Decision => "decision",
        WaitKind::BusyTeam => "busy team",
        WaitKind::Step => "runbook",
        WaitKind::Window => "window",
        WaitKind::Failover | WaitKind::Promotion => "failover",
        WaitKind::CatchUp => "catch-up",
        WaitKind::Restore => "restore",
        WaitKind::Eviction => "eviction",
        WaitKind::Start => "start",
        WaitKind::Scaling => "scale-out",
        WaitKind::Rerouting => "reconnection",
        WaitKind::SignIn => "sign-in",
        WaitKind::Demand => "over capacity",
        WaitKind::Maintenance => "maintenance",
    }
}

fn obstacle_label(kind: ObstacleKind) -> &'static str {
    match kind {
        ObstacleKind::Instances => "no server",
        ObstacleKind::Host => "no host",
        ObstacleKind::Quorum => "no quorum",
        ObstacleKind::Primary => "no primary",
        ObstacleKind::Link => "no link",
        ObstacleKind::Data => "no data",
        ObstacleKind::Capacity => "over capacity",
        ObstacleKind::GrayFailure => "gray failure",
    }
}
