//! The kinds of note, as the JSON has them.

use crate::figure::amount::time;
use crate::figure::commit::CommitDelay;
use crate::objective::otherwise::Otherwise;
use crate::objective::saturation::Saturation;
use hadr_core::numerals::endless;
use serde::{Deserialize, Serialize};

/// The features or incidents that a note names.
pub(super) const NAMED: usize = 3;
pub(super) const NAMED_FAILURES: usize = 6;
/// The services that a note or a finding names.
pub(crate) const NAMED_SERVICES: usize = 12;

/// What the values of a verdict do not say. Times are in seconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Note {
    /// The verdict's value, and the pool that has it.
    Utilization {
        subject: String,
        value: f64,
    },
    /// A delay is met although these pools are offered more than their capacity.
    QueuedLoad {
        pools: Vec<String>,
    },
    /// The unavailability is below `bound`.
    NoOutage {
        bound: f64,
    },
    /// Why an objective is inconclusive. `share` is given if the trials have unequal weights.
    TooClose {
        met: u32,
        trials: u32,
        share: Option<f64>,
        required: f64,
    },
    /// A utilization is higher than the load that its pool carries.
    RefusedDemand,
    /// The objective holds if every repair takes its mean time.
    RepairTimesVary,
    /// The incidents that an objective would cover, did they start in its `hours`.
    OutsideHours {
        incidents: Vec<String>,
    },
    /// The items of `after` and `then`, if either has a name, and the failures and incidents that are left out by those
    /// names or by `judged: false`. These are divided by their value with mean times.
    Narrowed {
        after: Vec<String>,
        then: Vec<String>,
        above_limit: Vec<String>,
        /// Also above the limit, but of kinds that the objective does not ask about, so no design escapes by them.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        other_kinds: Vec<String>,
        within_limit: Vec<String>,
        /// Those of all three lists that another objective of the same kind covers.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        judged_elsewhere: Vec<String>,
    },
    /// The names in `after` or `then` that select no failure of this design.
    NoSuchFailure {
        names: Vec<String>,
    },
    /// The worst case takes down the `place` of the user group `subject`. `after` leaves that out, unless it is empty.
    OwnPlace {
        subject: String,
        place: String,
        after: Vec<String>,
    },
    /// The rounds of maintenance that exceed the limit of a `delay` or a `utilization`.
    MaintenanceNotCovered {
        rounds: Vec<String>,
    },
    /// An RTO or a delay is met, but the only site has an outage, with this mean repair time.
    OnlySiteNotCovered {
        site: String,
        duration: f64,
    },
    /// The longest interruption of normal operation, which an RTO does not count.
    OutageWithoutFailure {
        subject: String,
        duration: f64,
    },
    /// An RTO of services is met, but the user group `subject` is down for longer than any of them after a failure.
    UsersDownLonger {
        subject: String,
        when: String,
        #[serde(deserialize_with = "endless")]
        duration: f64,
    },
    /// A utilization is met, but after a failure the user group `subject` stays down until the repair, and so puts no
    /// load on the pools.
    UsersStayDown {
        subject: String,
        when: String,
        #[serde(deserialize_with = "endless")]
        duration: f64,
    },
    /// An RTO is met by each of the `interruptions` that one failure causes to `subject`, but not by their `total`.
    RepeatedInterruptions {
        subject: String,
        when: String,
        interruptions: usize,
        total: f64,
    },
    /// An RTO is met because the transfers of these services are paused or throttled. With equal shares of the links,
    /// the recovery from a failure would take this long.
    NeedsPause {
        services: Vec<String>,
        when: String,
        #[serde(deserialize_with = "endless")]
        duration: f64,
    },
    /// An RTO of a service with `in_each` is missed by its pool `subject`, although its user groups are back in time.
    /// Each of the `users` has its recovery time with mean times, the longest first.
    UsersBackSooner {
        subject: String,
        users: Vec<(String, f64)>,
    },
    /// A utilization is met, but these pools take on more load and state no capacity.
    PoolsWithoutCapacity {
        pools: Vec<String>,
    },
    /// An RPO is met, but a failure destroys these services, which do not say whether they hold data.
    TakenAsStateless {
        services: Vec<String>,
    },
    /// An RTO is met, and needs these services, which are named like data stores but have no `failover`.
    TakenAsPool {
        services: Vec<String>,
    },
    /// An RTO is met, and would be even if these standbys had to start first. Its figure takes them to be running.
    TakenAsRunning {
        services: Vec<String>,
        key: String,
    },
    /// After a failure, guests stay without a host. Each entry has a service, how many of its instances, and of how many.
    GuestsWithoutHost {
        when: String,
        guests: Vec<(String, usize, usize)>,
    },
    /// These guests restart at the same time as a dependency of theirs, and not after it.
    StartTogether {
        services: Vec<String>,
    },
    /// The primary of `subject` is overloaded without any failure, while its standbys are idle.
    OnlyPrimaryServes {
        subject: String,
        utilization: f64,
    },
    /// An RTO without `until` is met, but with mean times its last users are down for `seconds`, which is above its limit.
    LastUsers {
        when: String,
        /// None if they do not recover.
        seconds: Option<f64>,
    },
    /// An RTO is met because traffic takes no time to find another route around these links.
    InstantRerouting {
        links: Vec<String>,
    },
    /// An objective is met because a block copy of the service `subject` is promoted before it has caught up.
    UnfinishedResync {
        subject: String,
        when: String,
    },
    /// An RPO is met although all members of the service `subject` fail, whose product does not flush each write.
    UnflushedWrites {
        subject: String,
        when: String,
        source: String,
    },
    /// An objective is met, but in the failure `when` the `product` of the service `subject` can do worse than its model.
    ProfileLimit {
        subject: String,
        product: String,
        when: String,
        message: String,
        source: String,
    },
    /// An RTO is inconclusive: after its limit, the pool `subject` is still above a rate for which it states no
    /// `overload`. With `is_typical`, it is so with mean times.
    UnstatedOverload {
        subject: String,
        when: String,
        utilization: f64,
        is_typical: bool,
        /// When the overload begins, after the failure, if that is after the limit too.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        begins_after: Option<f64>,
        key: String,
    },
    /// An RTO is met although the pool `subject` collapses. The model leaves out the time in which its queue drains.
    QueueNotCounted {
        subject: String,
    },
    /// The recovery that misses an RTO waits for the health checks of these services, which are deep only by default.
    AssumedDeepCheck {
        services: Vec<String>,
        key: String,
    },
    /// Why the lag of a replica grows without bound.
    SaturatedLink(Saturation),
    /// An RPO is inconclusive, because a link cannot carry the log backups of the service `subject`.
    LogsFallBehind {
        subject: String,
        #[serde(flatten)]
        saturation: Saturation,
    },
    /// The services of a list that miss the objective, `of` so many.
    MissedBy {
        services: Vec<String>,
        of: usize,
    },
    /// The last real test of a service has measured so many seconds, which is above the limit.
    MissedInTest {
        subject: String,
        measured: f64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        date: Option<String>,
    },
    /// Where a commit delay comes from, or why it cannot be judged.
    CommitDelay(CommitDelay),
    /// These applications of a list meet the limit, but only with a guess or a questioned cell.
    Unproven {
        services: Vec<String>,
    },
    UncertainInputs,
    PairSearchCutShort,
    PairsPartlySampled {
        sampled: usize,
    },
    NoCapacity,
    NoDataProtection,
    /// The objective has the key `untested`, with this text.
    MarkedUntested {
        reason: String,
    },
    /// No random failure can cause the losses that the objective limits.
    NoRandomLoss,
    HoursOutsideHorizon,
    LimitExceeded,
    StudyEnded,
    Interrupted,
    /// The share of the objective's windows that miss it, or with `is_bound` an upper bound of that.
    WindowsMissed {
        window: f64,
        share: f64,
        is_bound: bool,
    },
    WindowsNotCounted {
        window: f64,
    },
    /// The features that the objective does not cover, with their unavailability, the worst first. With
    /// `has_conditions`, that counts downtime which the objective leaves out.
    FeaturesBelow {
        features: Vec<(String, f64)>,
        has_conditions: bool,
    },
    /// An RTO is met only because the service `subject` is restored from `source`, even if the copy `newer` loses less
    /// data. With that one, the recovery would take `delay` longer, if the `others` take their newer copies too.
    OlderBackup {
        subject: String,
        source: String,
        newer: String,
        delay: f64,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        others: Vec<String>,
    },
    /// An RPO is met, but covers no destruction, which would break it.
    DisksComeBack(Destruction),
    /// What an RPO is exposed to, if it is untested or covers only other destructions.
    Exposed(Destruction),
    /// A limit on the frequency of data loss is met, but no random failure destroys this site.
    NeverDestroyed(Destruction),
    /// An RPO on pairs is met, but no failure destroys this site.
    DestructionNotCombined {
        site: String,
    },
    /// An RPO is met, but the writes to the service `subject` do not rise in the model while a backlog drains.
    DrainNotCounted {
        subject: String,
    },
    /// An RPO or RTO is met, but the source of the service `subject` depends on the ages of several backups in the failure
    /// `when`. Not all combinations of them are tried, and one could make it take a worse one.
    AgesPartlySearched {
        subject: String,
        when: String,
    },
    /// An RTO is met, but these service-wide outages, which count only in the annual estimate, can stop its subject.
    OutagesNotCovered {
        outages: Vec<String>,
    },
    /// An objective is met, and would have the figure `otherwise` if it counted what it `excludes`. The `subjects` are the
    /// features or services, the worst first.
    OutOfScope {
        excludes: Excluded,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        subjects: Vec<String>,
        otherwise: Otherwise,
    },
}

/// What an objective leaves out by definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Excluded {
    /// The time in which users lack a feature.
    Features,
    /// The time in which users have degraded service.
    FullService,
    /// The failures with a common cause.
    CommonCause,
}

/// Destroying a component loses up to `loss` seconds of the writes to the service `subject`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Destruction {
    pub subject: String,
    pub destroyed: String,
    #[serde(deserialize_with = "endless")]
    pub loss: f64,
}

impl Destruction {
    /// `if main is destroyed, all data of sql is lost`.
    pub(super) fn text(&self) -> String {
        // A scenario without `places` has a site of this name.
        let destroyed = if self.destroyed == "site" { "the site" } else { &self.destroyed };
        if self.loss.is_finite() {
            format!("if {destroyed} is destroyed, {} loses up to {} of writes", self.subject, time(self.loss))
        } else {
            format!("if {destroyed} is destroyed, all data of {} is lost", self.subject)
        }
    }
}

/// `14 h for staff, with mean times (site east)`.
pub(super) fn mean_outage(subject: &str, when: &str, duration: f64) -> String {
    if duration.is_finite() {
        format!("{} for {subject}, with mean times ({when})", time(duration))
    } else {
        format!("no recovery for {subject} ({when})")
    }
}

impl Note {
    /// The failures that no objective judges, among those that a narrowed one leaves out: above its limit, and within it.
    pub fn unjudged(&self) -> [Vec<String>; 2] {
        let Self::Narrowed { above_limit, other_kinds, within_limit, judged_elsewhere, .. } = self else {
            return Default::default();
        };
        [[above_limit.as_slice(), other_kinds].concat(), within_limit.clone()].map(|mut failures| {
            failures.retain(|failure| !judged_elsewhere.contains(failure));
            failures
        })
    }
}
