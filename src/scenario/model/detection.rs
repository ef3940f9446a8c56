//! Health checks and failure detectors.

use crate::scenario::value::{Law, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// Checks that take a lost instance out, and a healthy one in again.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["interval"], "x-like" = "health_check", "x-bare" = "like"))]
pub struct HealthCheck {
    /// Time between checks.
    pub interval: Span,
    /// Whether the next interval counts from the start of a check or from its end.
    pub interval_from: From,
    /// Whether it is a probe that dies with the host of the instance, under a scheduler with `runs_probes`.
    pub on_host: bool,
    /// Time for an answer.
    pub timeout: Span,
    /// Failed checks in a row until an instance is taken out.
    #[schemars(range(min = 1))]
    pub unhealthy_threshold: u32,
    /// Good checks in a row until an instance is used again.
    #[schemars(range(min = 1))]
    pub healthy_threshold: u32,
    /// Just how long it takes, instead of all that.
    pub noticed_after: Option<Law>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum From {
    Start,
    End,
}

/// How voters notice that the leader is lost.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Detect {
    /// Each asks the leader, and waits for an answer.
    Heartbeat(Heartbeat),
    /// The leader renews a key; when that has run out, it is lost.
    Lease(Lease),
    /// The leader is heard by all; who hears nothing stands for election.
    Election(Election),
    /// The leader advertises itself, as in VRRP.
    Advertisement(Advertisement),
    /// Checks like those of a load balancer.
    HealthCheck(HealthCheck),
    /// Just how long it takes.
    NoticedAfter(Law),
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["interval", "timeout"]))]
pub struct Heartbeat {
    /// Time between questions.
    pub interval: Span,
    /// How long a silence lasts until the leader is lost.
    pub timeout: Span,
    /// How often the clock is looked at.
    pub poll: Span,
    /// Whether a reset connection tells at once that a process has died.
    pub reset: bool,
    /// Whether a standby that lost its votes together with the leader may lead when only they are back.
    pub rejoins: bool,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["ttl", "renew"]))]
pub struct Lease {
    /// How long it lasts after it was renewed.
    pub ttl: Span,
    /// Time between renewals.
    pub renew: Span,
    /// How often the clock is looked at.
    pub poll: Span,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["interval", "timeout"]))]
pub struct Election {
    /// Time between messages of the leader.
    pub interval: Span,
    /// How long a silence lasts until the leader is lost.
    pub timeout: Span,
    /// A random time on top of the time-out; as the time-out if not said.
    pub spread: Option<Span>,
    /// Clocks count in steps of this.
    pub tick: Span,
    /// Whether the random time is part of hearing nothing, too.
    pub sticky: bool,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["interval"]))]
pub struct Advertisement {
    /// Time between advertisements; three without one, and the leader is lost.
    pub interval: Span,
}
