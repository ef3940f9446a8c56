//! Failover groups and replication.

use super::detection::Detect;
use super::failures::OrNever;
use super::names::{DeciderName, PersonName, ServiceName};
use super::partitions::Partitions;
use crate::scenario::value::{DataRate, Law, Share, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// Who leads, how a lost leader is noticed, who decides and what the others know.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-like" = "failover", "x-bare" = "like", "x-positive" = ["write_rate"]))]
pub struct Failover {
    /// A service that votes beside the members; `managed`: one that never fails.
    pub witness: Option<ServiceName>,
    /// A service that votes instead of the members; `managed`: one that never fails.
    pub voters: Option<ServiceName>,
    /// A person or a runbook orders the takeover, instead of votes.
    pub decided_by: Option<DeciderName>,
    /// Who orders a takeover when votes are missing, or none is allowed.
    pub forced_by: Option<PersonName>,
    /// How long the new leader takes to start.
    pub promotion: Promotion,
    /// What the others hold of the leader's writes; none: no data.
    pub replication: Option<Replication>,
    /// Who serves users and takes their writes.
    pub writers: Writers,
    /// Which instances serve reads.
    #[serde(default)]
    pub read_from: ReadFrom,
    /// So many parts of the data, each with a leader of its own.
    pub partitions: Partitions,
    /// What a standby serves while nobody leads.
    pub standby_serves: StandbyServes,
    /// In which state a standby waits.
    pub standby: Standby,
    /// Whether the first member leads again when it is back.
    pub failback: Failback,
    /// How the leader's loss is noticed.
    pub detect: Detect,
    /// The votes it takes to lead.
    pub quorum: Enough,
    /// Only the first so many members vote, and a witness only beside an even number of them; all if not said. A list
    /// says it for one member, for two, and so on; its last number also for more.
    #[schemars(inner(range(min = 1)))]
    pub voting_members: Vec<u32>,
    /// So many members it takes to start again when all have stopped; as the votes say if not said. A list as before.
    #[schemars(inner(range(min = 1)))]
    pub start_with: Vec<u32>,
    /// How many of these must have lost the leader; as `quorum` if not said.
    pub agree: Option<Enough>,
    /// A leader counts only the votes that it reaches.
    pub dynamic_quorum: bool,
    /// A leader without its votes goes on for so long.
    pub step_down: Option<OrNever>,
    /// A leader whose process died is restarted in place for so long.
    pub restart_first: Span,
    /// Whoever is lost is switched off before another one leads.
    pub fencing: Option<Fencing>,
    /// What becomes of writes that only an older leader has.
    pub diverged: Diverged,
    /// Who is further behind does not lead.
    pub max_lag: Option<Span>,
    /// After so many takeovers only people order more.
    pub max_failovers: Option<MaxFailovers>,
    /// Users go home when their leader has been heard for so long.
    pub returns_after: Span,
    /// How long a member that was away needs to catch up, for each hour that it missed.
    pub resync_per_hour: Span,
    /// How much is written: over links with a `bandwidth`, a member catches up as fast as they carry it.
    pub write_rate: Option<DataRate>,
}

impl Failover {
    /// How many of so many members vote, and whether a witness votes beside them: it breaks ties.
    pub fn voting(&self, members: usize) -> (usize, bool) {
        match by_size(&self.voting_members, members) {
            Some(most) => (members.min(most as usize), members.min(most as usize).is_multiple_of(2)),
            None => (members, true),
        }
    }
}

/// What a list says for so many members.
pub fn by_size(list: &[u32], members: usize) -> Option<u32> {
    list.get(members.saturating_sub(1)).or(list.last()).copied()
}

/// How a new leader starts.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "duration"))]
pub struct Promotion {
    /// How long it takes.
    pub duration: Law,
    /// How often it works.
    pub success: Share,
    /// How long it takes by hand if it does not.
    #[serde(rename = "else")]
    pub otherwise: Option<Law>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Writers {
    /// The leader.
    One,
    /// Each member that is in sync with it.
    All,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Diverged {
    /// They are lost when it follows.
    Lost,
    /// The new leader takes them over.
    Merged,
    /// It follows, and they are lost, when a person has decided so.
    Manual,
}

/// Which instances of a failover group serve reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum ReadFrom {
    /// The primary alone.
    #[default]
    Primary,
    /// The replicas, or the primary if none is healthy.
    Replicas,
    /// The primary and the replicas.
    All,
}

/// How members switch each other off.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "duration"))]
pub struct Fencing {
    /// How long it takes.
    pub duration: Law,
    /// All but the first member wait so long before, so that they do not switch each other off.
    pub delay: Span,
}

/// How many takeovers there are without people.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
pub struct MaxFailovers {
    /// How many.
    #[schemars(range(min = 1))]
    pub count: u32,
    /// Within which time.
    pub within: Span,
}

/// When a write is acknowledged.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Replication {
    /// When standbys have it.
    Synchronous(Synchronous),
    /// When the leader has it.
    Asynchronous(Asynchronous),
    /// When the leader has it; it is copied now and then.
    Batches(Batches),
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Synchronous {
    /// How many standbys must have a write.
    pub wait_for: Enough,
    /// With fewer copies, the leader's own included, nobody writes.
    #[schemars(range(min = 1))]
    pub at_least: u32,
    /// A silent standby is no longer waited for after so long; as its loss is noticed, if not said.
    pub drop_after: Option<Span>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Asynchronous {
    /// How far a standby is behind.
    pub lag: Law,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Batches {
    /// From the start of one batch to the next.
    pub every: Span,
    /// How long one takes to arrive.
    pub duration: Span,
    /// A file store that the batches need.
    pub store: Option<ServiceName>,
}

/// How many of them it takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Enough {
    #[serde(rename = "$number")]
    Count(#[schemars(range(min = 1))] u32),
    Majority,
    All,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum StandbyServes {
    Nothing,
    Reads,
    Limited,
}

#[derive(Clone, Copy, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Standby {
    /// Runs and ages like the leader.
    Hot,
    /// Ages at this share of the speed.
    Warm(Share),
    /// Takes its `start`, and does not age.
    Cold,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Failback {
    Never,
    Immediate,
}
