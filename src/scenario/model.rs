//! The language: each type is its place in the file, its schema and its API.
//!
//! What is read is spelled out in full before it gets here: short forms, `like`, `in_each`, products and defaults
//! (see `lay`), so a field that has a default always has a value. Times are in seconds, shares from 0 to 1.

use super::value::{Amount, DataRate, Hours, Law, Load, Moment, Share, Span, Until};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Names with what they stand for, sorted by name: order in the file means nothing.
pub type Map<T> = BTreeMap<String, T>;

macro_rules! names {
    ($($(#[$about:meta])* $name:ident)*) => {$(
        $(#[$about])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, JsonSchema)]
        pub struct $name(pub String);
        impl std::ops::Deref for $name {
            type Target = str;
            fn deref(&self) -> &str {
                &self.0
            }
        }
    )*};
}
names! {
    /// The name of a place: a site or a zone.
    PlaceName
    /// The name of a link.
    LinkName
    /// The name of a service: `web`, `web@lisbon`, `web@any`.
    ServiceName
    /// The name of an instance: `web/2`, `web@lisbon/2`; a service stands for all its instances.
    InstanceName
    /// The name of a feature.
    FeatureName
    /// The name of a person.
    PersonName
    /// The name of a runbook.
    RunbookName
    /// Who decides: a person, or a runbook.
    DeciderName
    /// The name of a person, or `nobody`.
    PromoterName
    /// The name of planned work.
    MaintenanceName
    /// The name of a release that turns out bad.
    ReleaseName
    /// The name of spare parts.
    SparesName
    /// What can be asked for by name: users, a feature or a service.
    AnyName
}

/// A scenario says where things stand, what runs there and who uses it.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Scenario {
    /// The version of the language: 1.
    pub hadr: u32,
    /// What the scenario is about; the report begins with it.
    pub title: Option<String>,
    /// What the scenario asks.
    pub question: Option<String>,
    /// Where the figures come from, for the report.
    pub sources: Vec<String>,
    /// This file's own defaults.
    pub assume: Assume,
    /// Sites, with their zones, rooms or racks.
    pub places: Map<Place>,
    /// What joins two sites.
    pub links: Map<Link>,
    /// What runs there.
    pub services: Map<Service>,
    /// Who uses it.
    pub users: Map<Users>,
    /// What users do with it.
    pub features: Map<Feature>,
    /// Who notices, decides and acts.
    pub people: Map<Person>,
    /// What they do, step by step, when something is lost or back.
    pub runbooks: Map<Runbook>,
    /// Parts on the shelf, which repairs take.
    pub spares: Map<Spares>,
    /// Planned work.
    pub maintenance: Map<Maintenance>,
    /// Releases that turn out bad.
    pub bad_releases: Map<BadRelease>,
    /// What happens besides the losses that are always played.
    pub incidents: Map<Vec<Event>>,
    /// What must hold.
    pub objectives: Map<Objective>,
    /// How long and how often to simulate.
    pub study: Study,
}

/// Defaults: what is taken where the file says nothing.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Assume {
    /// Each instance stands on a server of its own.
    pub server: Rates,
    /// A zone, room or rack as a whole.
    pub zone: Rates,
    /// A site as a whole.
    pub site: Rates,
    /// A link between two sites.
    pub link: Rates,
    /// How long a managed service is out of which only the `sla` is known.
    pub sla: Rates,
    /// Who repairs instances, of services that do not say it.
    pub repair: Option<Repair>,
    /// How long it takes to make a copy lead.
    pub promotion: Law,
    /// How callers learn that an instance is lost, of services that do not say it.
    pub health_check: Option<HealthCheck>,
    /// How clients find another instance where no health check does it for them.
    pub client: Client,
}

/// How often something fails, and for how long.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["mtbf", "tested", "fails"]))]
pub struct Rates {
    /// Mean time between failures; a plain time is the mean of an exponential law.
    pub mtbf: Option<Law>,
    /// Mean time to repair; a plain time is the mean of an exponential law.
    pub mttr: Option<Law>,
    /// The share of these failures that hits all instances of a service at once.
    pub beta: Option<Share>,
    /// So much of the work fails, and the instance looks healthy; it is lost if not said.
    pub fails: Option<Share>,
    /// Nobody sees it until the next test, or until users lack it.
    pub tested: Option<OrNever>,
    /// Who repairs it, and with what; as the service says if not said.
    pub repair: Option<Repair>,
}

/// A time, or `never`.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum OrNever {
    #[serde(rename = "$text")]
    After(Span),
    Never,
}

/// What a repair may have to wait for.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "by"))]
pub struct Repair {
    /// Who repairs it; always somebody if not said.
    pub by: Vec<PersonName>,
    /// The parts that it takes; none if not said.
    pub spares: Option<SparesName>,
    /// A lower number goes first, and interrupts others.
    #[schemars(range(min = 0))]
    pub priority: Option<u32>,
}

/// Parts on the shelf.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Spares {
    /// How many there are.
    #[schemars(range(min = 0))]
    pub count: u32,
    /// How long it takes until another one comes for one that has failed.
    pub turnaround: Law,
}

/// What a client does when its instance does not answer.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Client {
    /// How long it waits for an answer.
    pub timeout: Span,
    /// How long it then waits before it tries another instance.
    pub retry: Law,
}

/// A site.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Place {
    /// Zones, rooms or racks of a site: their names, or how many there are.
    pub zones: Option<Zones>,
    /// How the site fails, by name; `{}`: never.
    pub failures: Option<Map<Rates>>,
}

/// Names of zones, or how many: `3` makes `NAME-a` to `NAME-c`.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub enum Zones {
    #[serde(rename = "$number")]
    Count(#[schemars(range(min = 1))] u32),
    #[serde(rename = "$list")]
    Names(Vec<String>),
}

/// A link between two sites.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["bandwidth"]))]
pub struct Link {
    /// The two ends.
    pub between: [PlaceName; 2],
    /// One way; adds to the lag of a copy or standby behind it.
    pub latency: Span,
    /// What it carries one way, shared by members that catch up over it; unlimited if not said.
    pub bandwidth: Option<DataRate>,
    /// Whether it carries what comes from beyond its ends.
    pub transit: bool,
    /// How the link fails, by name; `{}`: never.
    pub failures: Option<Map<Rates>>,
}

/// A service: instances that do the same, or a group of other services.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["capacity_each", "sign_in_rate_each"], "x-like" = "services"))]
pub struct Service {
    /// Its instances go to these places, and to their zones, in turn.
    #[serde(rename = "in")]
    pub places: Vec<PlaceName>,
    /// A service of its own in each place. Spelled out: `web@lisbon` has `lisbon` alone here.
    pub in_each: Map<serde_json::Value>,
    /// Each instance runs on one of that service; on a server of its own if not said.
    pub runs_on: Option<ServiceName>,
    /// What ran on a lost instance starts on the others.
    pub reschedule: Option<Reschedule>,
    /// Made of other services, best first.
    pub members: Vec<ServiceName>,
    /// Instead of `members`: services that share the traffic by weight.
    #[serde(default)]
    pub split: Map<f64>,
    /// When a member passes part of its traffic to the next one.
    pub spill_over: Option<SpillOver>,
    /// How many.
    pub instances: Option<Instances>,
    /// With fewer instances, or members, nobody is served.
    #[schemars(range(min = 1))]
    pub min_available: u32,
    /// What one instance carries.
    pub capacity_each: Option<Amount>,
    /// Instead of `capacity_each`: the capacity of each instance in turn. Load is balanced by capacity.
    #[serde(default)]
    pub capacities: Vec<Amount>,
    /// Adds instances under load, and removes them again.
    pub autoscale: Option<Autoscale>,
    /// Sessions stay on their instance, and are not rebalanced when another one returns.
    #[serde(default)]
    pub sticky: bool,
    /// How fast one instance lets users back in, in users a second.
    pub sign_in_rate_each: Option<Amount>,
    /// What happens above the capacity.
    pub overload: Overload,
    /// Failed requests are tried so often again, on other instances.
    pub retries: u32,
    /// What each instance cannot work without.
    pub needs: Map<Need>,
    /// How callers learn that an instance is lost; none: each client finds out itself.
    pub health_check: Option<HealthCheck>,
    /// Whether the file states a health check: then callers find a new leader by it, too.
    #[serde(default)]
    #[schemars(skip)]
    pub health_check_is_stated: bool,
    /// One instance leads, another one takes over.
    pub failover: Option<Failover>,
    /// Copies of the data that never lead by themselves.
    pub copies: Map<Copy>,
    /// Copies that are made now and then.
    pub backups: Map<Backup>,
    /// How bad data are found and replaced.
    pub restore: Option<Restore>,
    /// How one instance fails, by name; `{}`: never.
    pub failures: Option<Map<Rates>>,
    /// How often it does not start when it is called in.
    pub fails_to_start: Share,
    /// How long it takes until users who lack it report a hidden failure.
    pub reported_after: Option<Law>,
    /// Who repairs its instances, and with what.
    pub repair: Option<Repair>,
    /// A managed service of which only this share of the time is known.
    pub sla: Option<Share>,
    /// How long an instance takes to start.
    pub start: Option<Law>,
}

/// When a member passes part of its traffic to the next one.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum SpillOver {
    /// A member takes its healthy fraction times this factor, such as 1.4.
    Overprovisioning(f64),
    /// A member takes traffic up to this utilization of its healthy instances.
    Above(Share),
}

/// Target-tracking autoscaling. `instances` is the minimum.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["target", "scale_in_after"]))]
#[non_exhaustive]
pub struct Autoscale {
    /// The most instances, including failed ones.
    #[schemars(range(min = 1))]
    pub max: u32,
    /// Instances are added above this utilization.
    pub target: Share,
    /// The time to provision an instance.
    pub delay: Law,
    /// Surplus instances are removed after this time.
    pub scale_in_after: Span,
}

/// How many instances: a number, or one on each host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Instances {
    #[serde(rename = "$number")]
    Count(#[schemars(range(min = 1))] u32),
    Each,
}

/// A scheduler that starts instances on other hosts, where theirs is lost.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-like" = "reschedule", "x-bare" = "like"))]
pub struct Reschedule {
    /// How long it takes until the loss of a host is noticed.
    pub noticed_after: Law,
    /// How long after that the host is given up.
    pub evict_after: Span,
    /// How long an instance takes to start, if it does not say so itself.
    pub start: Law,
    /// Without these nothing starts elsewhere.
    pub needs: Vec<ServiceName>,
}

/// What an instance does above its capacity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Overload {
    /// It serves all, and that is reported.
    Serve,
    /// Who is too many waits.
    Refuse,
    /// It fails, and its users go to the others.
    Crash,
}

/// How much somebody depends on a service.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Need {
    /// Needed to start, and not to go on.
    pub only: Option<Only>,
    /// Works without it for so long.
    pub tolerate: Span,
    /// Works without it in limited mode.
    pub then: Option<Then>,
    /// What users put on it, if it does not count them.
    pub load: Option<Load>,
}

/// When something is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Only {
    Start,
}

/// What is left without a need.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Then {
    Limited,
}

/// Checks that take a lost instance out, and a healthy one in again.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["interval"], "x-like" = "health_check", "x-bare" = "like"))]
pub struct HealthCheck {
    /// Time between checks.
    pub interval: Span,
    /// Whether the next interval counts from the start of a check or from its end.
    pub interval_from: From,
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

/// Databases of a cluster, or parts of a topic. They share the votes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "count"))]
pub struct Partitions {
    /// How many. A list says it for one member, for two, and so on; its last number also for more.
    #[schemars(inner(range(min = 1)))]
    pub count: Vec<u32>,
    /// How many members have a copy of each; all if not said.
    #[schemars(range(min = 1))]
    pub copies: Option<u32>,
    /// After so long another member gets the copy of one that is lost; never if not said.
    pub replaced_after: Option<Span>,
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

/// A copy of the data that never leads by itself.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Copy {
    /// Where it is; where its name says if not said, or at the only site.
    #[serde(rename = "in")]
    pub place: Option<PlaceName>,
    /// How far it is behind.
    pub lag: Law,
    /// It has every change, and applies it so much later: until then bad data can be undone.
    pub delay: Span,
    /// Who has it lead when no member is left; or `nobody`.
    pub promoted_by: PromoterName,
    /// How long it takes to replace bad data by it; as the service's `restore` if not said.
    pub restore: Option<Law>,
}

/// Backups, one after the other. Each holds the data as they were when it began.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Backup {
    /// From the beginning of one to that of the next.
    pub every: Span,
    /// When one of them begins; at any time if not said.
    pub at: Option<Moment>,
    /// How long it takes until one is complete.
    pub duration: Span,
    /// How long one is kept.
    pub keep: Span,
    /// Where they lie; where the data are if not said.
    #[serde(rename = "in")]
    pub place: Option<PlaceName>,
}

/// How bad data are found and replaced.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "duration"))]
pub struct Restore {
    /// Until then service goes on with them.
    pub noticed_after: Law,
    /// Who decides what to do.
    pub decided_by: PersonName,
    /// How long it takes to replace them.
    pub duration: Law,
}

/// People or programs of one kind.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["rate"], "x-like" = "users", "x-any-of" = ["count", "rate"]))]
pub struct Users {
    /// How many they are.
    #[schemars(range(min = 1))]
    pub count: Option<u32>,
    /// Or how much they ask.
    pub rate: Option<Amount>,
    /// The share of requests that writes.
    pub writes: Share,
    /// The service they enter.
    pub enter: ServiceName,
    /// Instead of `enter`: services that share these users by weight.
    #[serde(default)]
    pub split: Map<f64>,
    /// How demand varies over the day and week; constant by default.
    pub demand: Option<Demand>,
    /// Where they go when it fails, in order.
    pub fallback: Vec<ServiceName>,
    /// How they get to the other one.
    pub via: Via,
    /// The place they sit in; none: they reach every place.
    #[serde(rename = "in")]
    pub place: Option<PlaceName>,
    /// What they pass on the way.
    pub needs: Map<Need>,
    /// What they use; none: all features.
    pub features: Option<Vec<FeatureName>>,
}

/// Demand by time of day and week, relative to the peak that `count` or `rate` states.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Demand {
    /// The level outside all periods.
    pub base: Share,
    /// Where periods overlap, the later one applies.
    pub periods: Vec<Period>,
}

/// Recurring hours with their own level of demand.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "hours"))]
#[non_exhaustive]
pub struct Period {
    /// When it applies.
    pub hours: Hours,
    /// Demand relative to the peak.
    pub level: Share,
}

/// How users come to another entry.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Via {
    Dns(Dns),
    LoadBalancer(LoadBalancer),
    /// Each client tries the next one itself.
    Client,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Dns {
    /// How long a record is kept: users move evenly over this time.
    pub ttl: Span,
    /// How it is noticed that an entry is lost.
    pub health_check: HealthCheck,
    /// Or who notices that, and changes the record by hand.
    pub decided_by: Option<PersonName>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct LoadBalancer {
    /// How it is noticed that an entry is lost.
    pub health_check: HealthCheck,
}

/// Something that users do.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Feature {
    /// What it needs where its users are served.
    pub needs: Map<Need>,
    /// Whether it works in limited mode.
    pub works_in_limited_mode: bool,
}

/// Somebody who notices a loss, decides and acts.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Person {
    /// How many they are: each carries out one thing after the other. As many as it takes, if not said.
    #[schemars(range(min = 1))]
    pub count: Option<u32>,
    /// Time to notice a loss.
    pub notice: Law,
    /// Time to decide what to do.
    pub decide: Law,
    /// Time to carry it out.
    pub act: Law,
    /// When they are on duty; always if not said.
    pub hours: Option<Hours>,
    /// How long they take to come in at other times; they do not if not said.
    pub call_in: Option<Law>,
}

/// Planned work on one instance after the other.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Maintenance {
    /// On all instances of these services.
    pub of: Vec<ServiceName>,
    /// From the start of one round to the next; only when it is ordered if not said.
    pub every: Option<Span>,
    /// How long one instance is down.
    pub duration: Law,
    /// How long its users have before that to go to the others.
    pub drain: Span,
    /// How many at a time.
    #[schemars(range(min = 1))]
    pub max_unavailable: u32,
    /// When the next one may begin.
    pub only_if: OnlyIf,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnlyIf {
    /// No other instance is down.
    AllUp,
    Always,
}

/// A release that turns out bad, and is rolled back.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["mtbf", "fails"]))]
pub struct BadRelease {
    /// It goes to all instances of these services.
    pub of: Vec<ServiceName>,
    /// Mean time from one to the next; only when it is ordered if not said.
    pub mtbf: Option<Law>,
    /// So much of the work fails at an instance that has it.
    pub fails: Share,
    /// How long it takes until somebody notices.
    pub noticed_after: Law,
    /// How long it then takes until no instance has it.
    pub rollback: Law,
    /// It goes out in waves; to all at once if not said.
    pub rollout: Option<Rollout>,
}

/// A release that goes to some instances after the others.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Rollout {
    /// How many get it at a time.
    #[schemars(range(min = 1))]
    pub instances: u32,
    /// From one wave to the next.
    pub every: Span,
}

/// What people do, step by step.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Runbook {
    /// What calls for it.
    pub when: When,
    /// Who carries it out.
    pub by: PersonName,
    /// One after the other.
    pub steps: Vec<Step>,
}

/// What calls for a runbook. In its steps, `@lost` and `@back` are the place where it happened, and `@other` its partner.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["lost", "back"]))]
pub struct When {
    /// One of these services serves nobody.
    pub lost: Vec<ServiceName>,
    /// One of these services was lost, and works in full again.
    pub back: Vec<ServiceName>,
    /// For so long.
    #[serde(rename = "for")]
    pub lasts: Span,
}

/// An order, and what it takes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["fail_over", "fail_back", "remove_witness", "repoint", "maintain", "release", "start"]))]
pub struct Step {
    #[serde(flatten)]
    pub orders: Orders,
    /// How long it takes.
    pub duration: Duration,
    /// Without this it is refused.
    pub requires: Conditions,
    /// With this it is left out.
    pub unless: Conditions,
    /// How often it works.
    pub success: Share,
    /// How often it is tried again.
    #[schemars(range(min = 0))]
    pub retries: u32,
    /// The order takes effect at once, and users have limited mode until the step is done.
    pub users_meanwhile: Option<Then>,
}

/// How long a step takes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "base"))]
pub struct Duration {
    /// However many users there are.
    pub base: Law,
    /// On top, for each 1,000 users of the service.
    pub per_1000_users: Span,
}

/// All of this must be so.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
pub struct Conditions {
    /// These services work, at least in limited mode.
    pub up: Vec<ServiceName>,
    /// These services work in full.
    pub full: Vec<ServiceName>,
    /// No other service needs these.
    pub nothing_needs: Vec<ServiceName>,
}

/// What people order, in a runbook or as an incident.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Orders {
    /// Another member is ordered to lead.
    pub fail_over: Vec<ServiceName>,
    /// The first member is ordered to lead again.
    pub fail_back: Vec<ServiceName>,
    /// The witness is taken out: the members' votes alone count.
    pub remove_witness: Vec<ServiceName>,
    /// Planned work begins.
    pub maintain: Vec<MaintenanceName>,
    /// A release goes out that turns out bad.
    pub release: Vec<ReleaseName>,
    /// Instances that wait for what they need to start do so without it.
    pub start: Vec<InstanceName>,
    /// Services that need one are told to need another one.
    pub repoint: Option<Repoint>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["from", "undo"]))]
pub struct Repoint {
    /// Who needs this one.
    pub from: Option<ServiceName>,
    /// Needs this one from now on.
    pub to: Option<ServiceName>,
    /// Or takes back what this runbook has repointed.
    pub undo: Option<RunbookName>,
}

/// What happens when.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["for"], "x-any-of" = ["crash", "kill", "outage", "cut", "corrupt", "fail_over", "fail_back", "remove_witness", "repoint", "maintain", "release", "start"]))]
pub struct Event {
    /// When: after the start, or a time of the week.
    pub at: Moment,
    /// For how long; until it is repaired if not said.
    #[serde(rename = "for")]
    pub lasts: Option<Span>,
    /// A server is lost, without a word.
    pub crash: Vec<InstanceName>,
    /// A process dies; its server lives.
    pub kill: Vec<InstanceName>,
    /// A place is lost.
    pub outage: Vec<PlaceName>,
    /// A link is cut.
    pub cut: Vec<LinkName>,
    /// Data turn bad, and so do their copies.
    pub corrupt: Vec<ServiceName>,
    #[serde(flatten)]
    pub orders: Orders,
}

/// What must hold.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Objective {
    Rto(Rto),
    Rpo(Rpo),
    Availability(Availability),
    Utilization(Utilization),
}

/// The highest load of any server, as a share of its capacity.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_most", "x-positive" = ["at_most", "confidence"]))]
#[non_exhaustive]
pub struct Utilization {
    /// The highest utilization before, during and after a failure.
    pub at_most: Share,
    /// Only for failures of this kind.
    pub after: Option<Kind>,
    /// Of this service or its members; by default, of all services with a capacity.
    pub of: Option<AnyName>,
    /// The share of each failure's trials in which it must hold.
    pub confidence: Share,
}

/// Recovery time objective: users are back within.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_most", "x-positive" = ["confidence"]))]
pub struct Rto {
    /// The longest time without service.
    pub at_most: Span,
    /// Only after such a loss.
    pub after: Option<Kind>,
    /// Of these users, this feature or service; all if not said.
    pub of: Option<AnyName>,
    /// Whether limited service is enough.
    pub level: ServedAt,
    /// From when it counts.
    pub since: Since,
    /// Until when it counts.
    pub until: Until,
    /// In how many of the drawn histories of each loss it must hold.
    pub confidence: Share,
}

/// Recovery point objective: data lost at most.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_most", "x-positive" = ["confidence"]))]
pub struct Rpo {
    /// The longest time of which the data may be lost.
    pub at_most: Span,
    /// Only after such a loss.
    pub after: Option<Kind>,
    /// Of this service; all if not said.
    pub of: Option<AnyName>,
    /// In how many of the drawn histories of each loss it must hold.
    pub confidence: Share,
}

/// Share of the time.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_least"))]
pub struct Availability {
    /// The least share.
    pub at_least: Share,
    /// Of these users or this feature; all if not said.
    pub of: Option<AnyName>,
    /// Whether limited service is enough.
    pub level: ServedAt,
    /// When it counts; always if not said.
    pub hours: Option<Hours>,
    /// Whether what users go without for planned work counts.
    pub planned: Planned,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Planned {
    Counts,
    Excluded,
}

/// What kind of thing is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Instance,
    Leader,
    Service,
    Zone,
    Site,
    Link,
    Data,
    Release,
    Failback,
    Incident,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ServedAt {
    Full,
    Limited,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Since {
    Failure,
    Decision,
}

/// How long and how often to simulate.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Study {
    /// Another seed, other draws.
    pub seed: u64,
    /// How losses and incidents are followed.
    pub incidents: Horizon,
    /// How an average year is estimated.
    pub year: Year,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["horizon"]))]
pub struct Horizon {
    /// How long an incident is followed; until all is calm if not said.
    pub horizon: Option<Span>,
    /// How many histories are drawn.
    #[schemars(range(min = 1))]
    pub trials: u32,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["horizon"]))]
pub struct Year {
    /// How long each history lasts.
    pub horizon: Span,
    /// How many histories; until the `precision` is reached if not said.
    #[schemars(range(min = 1))]
    pub trials: Option<u32>,
    /// Whether all parts are new at the beginning, or of all ages.
    pub start: Start,
    /// Target half-width of the 95 % confidence interval, relative to the estimate.
    pub precision: Share,
    /// How failures are sampled.
    #[serde(default)]
    pub sampling: Sampling,
}

/// `importance` forces rare failures and weights the result; `plain` is plain Monte Carlo; `auto` takes the faster one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, serde::Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Sampling {
    #[default]
    Auto,
    Importance,
    Plain,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Start {
    New,
    Settled,
}
