//! The notes of a verdict as data, and their text.

use super::condition::{self, ConditionKind, VerdictCondition};
use super::exceeded::PAIR_SEARCH_CUT_SHORT;
use super::saturation::Saturation;
use crate::figure::amount::{availability, beside, count, percent, time};
use crate::{Held, Metric, Verdict};
use hadr_core::numerals::endless;
use hadr_core::phrase::some_of;
use hadr_core::value::{Share, Span};
use hadr_scenario::syntax::draft::scalar;
use serde::{Deserialize, Serialize};

/// The features or incidents that a note names.
const NAMED: usize = 3;
const NAMED_FAILURES: usize = 6;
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
}

/// Destroying a component loses up to `loss` seconds of the writes to the service `subject`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Destruction {
    pub subject: String,
    pub destroyed: String,
    #[serde(deserialize_with = "endless")]
    pub loss: f64,
}

/// None without notes.
pub fn text(notes: &[Note], verdict: &Verdict) -> Option<String> {
    let notes: Vec<&Note> = notes.iter().filter(|note| !note.is_redundant()).collect();
    let (first, others) = notes.split_first()?;
    let mut text = first.text(verdict);
    for note in others {
        text += if note.is_consequence(verdict) { ": " } else { "; " };
        text += &note.text(verdict);
    }
    Some(text)
}

/// The `note` of a verdict: its conditions, after the notes that they do not replace.
pub fn with_conditions(notes: &[Note], conditions: &[VerdictCondition], verdict: &Verdict) -> Option<String> {
    let mut notes = notes.to_vec();
    notes.retain(|note| !note.is_replaced_by(conditions));
    let mut parts = Vec::from_iter(text(&notes, verdict));
    if verdict.verdict != Held::Untested {
        parts.extend(condition::clauses(&Vec::from_iter(conditions)));
    }
    (!parts.is_empty()).then(|| parts.join("; "))
}

/// A note with a subject and a verb, for a sentence below its objective.
pub fn clause(note: &Note, verdict: &Verdict) -> String {
    let text = note.text(verdict);
    match note {
        Note::TooClose { trials: 1.., .. } => format!("it is {text}, which is too close to tell"),
        Note::RepairTimesVary | Note::MaintenanceNotCovered { .. } | Note::WindowsMissed { .. } => {
            format!("it is {text}")
        }
        Note::MissedBy { services, of } => {
            format!("it is missed by {} of {of} services: {}", services.len(), some_of(services, NAMED_SERVICES))
        }
        Note::OutsideHours { incidents } => {
            format!("it does not cover incidents outside its hours: {}", some_of(incidents, NAMED))
        }
        Note::OnlySiteNotCovered { site, duration } => {
            format!("it does not cover {}", only_site_outage(site, *duration))
        }
        Note::OutagesNotCovered { outages } => format!("it does not cover {}", service_wide_outages(outages)),
        Note::OutageWithoutFailure { subject, duration } => {
            format!("it does not count {}", interruption(subject, *duration))
        }
        Note::FeaturesBelow { features, has_conditions } => {
            format!(
                "other features are below this target: {}",
                worst_features(features, *has_conditions, verdict.limit)
            )
        }
        Note::DestructionNotCombined { site } => format!("it does not cover {}", destroying_pairs(site)),
        Note::DisksComeBack(destruction) => format!("it covers no destruction: {}", destruction.text()),
        Note::NeverDestroyed(destruction) => format!("it covers only stated failures: {}", destruction.text()),
        _ => text,
    }
}

impl Note {
    /// What a utilization objective notes, unless it must say why it is inconclusive.
    pub fn of_utilization(verdict: &Verdict) -> Option<Self> {
        if verdict.metric != Metric::Utilization || verdict.verdict == Held::Undecided {
            return None;
        }
        Some(Self::Utilization { subject: verdict.figure.as_ref()?.of.clone()?, value: verdict.value })
    }

    /// Whether it is only for readers of the JSON, since views word the figure themselves.
    pub fn repeats_figure(&self) -> bool {
        matches!(self, Self::Utilization { .. } | Self::NoOutage { .. } | Self::QueuedLoad { .. })
    }

    /// Whether it only repeats `after`, or names only failures that another objective judges. It has no text then.
    pub fn is_redundant(&self) -> bool {
        matches!(self, Self::Narrowed { .. }) && self.unjudged().iter().all(Vec::is_empty)
    }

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

    /// Whether it follows from the note before it, as an exposure does from the reason why an RPO is untested.
    pub fn is_consequence(&self, verdict: &Verdict) -> bool {
        matches!(self, Self::Exposed(_)) && verdict.verdict == Held::Untested
    }

    /// Whether a condition says the same. Such a note remains for the programs that read it.
    pub fn is_replaced_by(&self, conditions: &[VerdictCondition]) -> bool {
        conditions.iter().any(|condition| match (self, &condition.kind) {
            (Self::FeaturesBelow { .. }, ConditionKind::Features) => true,
            (Self::AgesPartlySearched { .. }, ConditionKind::BackupAges { .. }) => true,
            (Self::UsersStayDown { .. }, ConditionKind::UnservedLoad { .. }) => true,
            (Self::StartTogether { .. }, ConditionKind::OverlappingStarts) => true,
            (Self::DisksComeBack(destruction), ConditionKind::UntestedBackups { .. }) => {
                condition.subjects.contains(&destruction.subject)
            }
            _ => false,
        })
    }

    fn text(&self, verdict: &Verdict) -> String {
        let Verdict { asks, limit, .. } = verdict;
        match self {
            Self::Utilization { subject, value } => {
                format!("{subject} at {} ({asks})", beside(Metric::Utilization, "1", *value, *limit))
            }
            Self::QueuedLoad { pools } => {
                format!("work beyond the capacity of {} waits in the backlog", some_of(pools, NAMED))
            }
            Self::NoOutage { bound } => format!("no outage observed: over {} ({asks})", availability(*bound)),
            Self::TooClose { trials: 0, .. } => "no random trial has been run".into(),
            Self::TooClose { met, trials, share, required } => {
                let met = share.map_or(count((*met).into()), |share| format!("{:.2}%", 100.0 * share));
                format!("met in {met} of {} trials, {} required", count((*trials).into()), Share(*required))
            }
            Self::RefusedDemand => "this counts refused demand too".into(),
            Self::RepairTimesVary => {
                let outcome = if verdict.verdict == Held::Undecided { "in doubt" } else { "missed" };
                format!(
                    "{outcome} only because repair times vary; a fixed time is written like `mttr: {{uniform: [1 h, 1 h]}}`"
                )
            }
            Self::OutsideHours { incidents } => {
                format!("outside its hours, and not covered: {}", some_of(incidents.iter().cloned(), NAMED))
            }
            Self::Narrowed { after, then, .. } => {
                let [above_limit, within_limit] = &self.unjudged();
                let mut parts = Vec::from_iter(selection(after, then));
                if !above_limit.is_empty() {
                    parts.push(format!(
                        "it would be missed after failures that it does not cover: {}",
                        some_of(above_limit, NAMED_FAILURES)
                    ));
                }
                if !within_limit.is_empty() {
                    parts.push(format!("within the limit, but not covered: {}", some_of(within_limit, NAMED_FAILURES)));
                }
                parts.join("; ")
            }
            Self::NoSuchFailure { names } => {
                format!("no such failure in this design: {}", some_of(names, NAMED_FAILURES))
            }
            Self::OwnPlace { subject, place, after } => {
                let items: Vec<String> = after.iter().map(|item| scalar(item)).collect();
                let narrow = match items.join(", ") {
                    list if list.is_empty() => "name the other failures in `after`".into(),
                    list => format!("write `after: [{list}]`"),
                };
                format!(
                    "no failover helps {subject} while {place} itself is down; to leave that out, {narrow}, or name \
                     other users or a service in `of`"
                )
            }
            Self::MaintenanceNotCovered { rounds } => {
                format!("exceeded in maintenance, which it does not cover: {}", some_of(rounds.iter().cloned(), NAMED))
            }
            Self::OnlySiteNotCovered { site, duration } => {
                format!("not covered: {}", only_site_outage(site, *duration))
            }
            Self::OutagesNotCovered { outages } => format!("not covered: {}", service_wide_outages(outages)),
            Self::OutageWithoutFailure { subject, duration } => {
                format!("not counted: {}", interruption(subject, *duration))
            }
            Self::UsersDownLonger { subject, when, duration } => {
                format!("users are down for longer: {}", typical_outage(subject, when, *duration))
            }
            Self::UsersStayDown { subject, when, duration } => {
                let outage = typical_outage(subject, when, *duration);
                format!("users who are down send no load, so the result would be higher if they were served: {outage}")
            }
            Self::RepeatedInterruptions { subject, when, interruptions, total } => format!(
                "only the longest interruption counts: {interruptions} of them add up to {} for {subject} ({when})",
                time(*total)
            ),
            Self::NeedsPause { services, when, duration } => {
                let lasts = if duration.is_finite() { time(*duration) } else { "no recovery".into() };
                let paused = some_of(services, NAMED);
                format!("only if less urgent transfers are paused ({paused}); otherwise {lasts} ({when})")
            }
            Self::UsersBackSooner { subject, users } => format!(
                "it judges the pool in each place, {subject} too; these of its users are typically back in time: {}; to judge \
                 that, remove `of`, or name a user group there",
                some_of(
                    users.iter().map(|(group, duration)| format!("{group} after {}", time(*duration))),
                    NAMED_FAILURES
                )
            ),
            Self::PoolsWithoutCapacity { pools } => {
                format!("not judged without `capacity_each`, although load rises: {}", some_of(pools, NAMED))
            }
            Self::TakenAsStateless { services } => {
                format!("destroyed, but taken to hold no data: {}; state `stateful`", some_of(services, NAMED))
            }
            Self::LastUsers { when, seconds } => format!(
                "the clock stops when 99% of the users are served; the last are down {} ({when}); state `until`",
                seconds.map_or("indefinitely".into(), |seconds| format!("for {}", time(seconds)))
            ),
            Self::TakenAsPool { services } => {
                format!(
                    "any instance of {} is taken to serve any request; state `failover` or `stateful`",
                    some_of(services, NAMED)
                )
            }
            Self::TakenAsRunning { services, key } => format!(
                "the standby {} is assumed to be running, so its `start` is not counted; set `{key}` to `cold` or `hot`",
                some_of(services, NAMED)
            ),
            Self::GuestsWithoutHost { when, guests } => format!(
                "after {when}, no host is left for {}; if a service needs all its instances, state `min_available: all`",
                some_of(guests.iter().map(|(name, count, of)| format!("{count} of {of} instances of {name}")), NAMED)
            ),
            Self::StartTogether { services } => format!(
                "the start of {} is assumed to overlap that of its dependencies; if it must follow theirs, add \
                 their time to its `start`",
                some_of(services, NAMED)
            ),
            Self::OnlyPrimaryServes { subject, utilization } => format!(
                "only the primary of {subject} serves, at {} of its capacity; if its instances share the load, state \
                 `failover.partitions`, or replace `failover` with `min_available`",
                percent(*utilization)
            ),
            Self::InstantRerouting { links } => format!(
                "the model reroutes traffic at once when a link fails ({}), but routers can take up to minutes",
                some_of(links, NAMED)
            ),
            Self::UnfinishedResync { subject, when } => format!(
                "the model promotes a copy of {subject} that was still catching up ({when}), but without a snapshot \
                 such a block copy is unusable"
            ),
            Self::UnflushedWrites { subject, when, source } => format!(
                "the model takes acknowledged writes to be on disk, but {source}, so {subject} can lose some if all \
                 its members lose power ({when})"
            ),
            Self::ProfileLimit { subject, when, message, .. } => condition::not_simulated(subject, when, message),
            Self::UnstatedOverload { subject, when, utilization, is_typical, begins_after, key } => format!(
                "the pool {subject} {} at {} of its capacity after the limit ({when}{}), which may fail requests; set \
                 `{key}` to `refuse` or `serve`, or add capacity",
                if *is_typical { "is" } else { "can still be" },
                beside(Metric::Utilization, "1", *utilization, 1.0),
                begins_after.map_or(String::new(), |delay| format!("; this overload begins {} later", time(delay)))
            ),
            Self::QueueNotCounted { subject } => {
                format!(
                    "the result is a lower bound: after a collapse, {subject} also has to work off its queue, \
                     and neither the retries of its callers nor the caches that it cannot fill meanwhile are counted"
                )
            }
            Self::AssumedDeepCheck { services, key } => format!(
                "it is missed only by the time that {} takes to pass its health check again; if that check does not \
                 test dependencies, set `{key}` to `false`",
                some_of(services, NAMED)
            ),
            Self::LogsFallBehind { subject, saturation } => {
                format!("the log backups of {subject} fall ever further behind, which is not simulated: {saturation}")
            }
            Self::SaturatedLink(saturation) => saturation.to_string(),
            Self::MissedBy { services, of } => {
                format!("missed by {} of {of}: {}", services.len(), some_of(services, NAMED_SERVICES))
            }
            Self::MissedInTest { subject, measured, date } => {
                let test = date.as_ref().map_or("its last test".into(), |date| format!("the test of {date}"));
                let verb = if verdict.metric == Metric::DataLost { "lost" } else { "took" };
                format!("in {test}, {subject} {verb} {}; only a new test can reverse that", time(*measured))
            }
            Self::UncertainInputs => "the verdict depends on uncertain inputs".into(),
            Self::PairSearchCutShort => PAIR_SEARCH_CUT_SHORT.into(),
            Self::PairsPartlySampled { sampled } => {
                format!("only the worst {sampled} double failures had random trials")
            }
            Self::NoCapacity => "no pool that it covers has a `capacity_each`, so state one".into(),
            Self::MarkedUntested { reason } => format!("it is not judged: {reason}"),
            Self::NoDataProtection => {
                "no replication or backup is defined; state `failover.replication` or `backups`".into()
            }
            Self::NoRandomLoss => {
                "no random failure can cause such data loss: add `corruptions`, or a failure mode with `destroys`"
                    .into()
            }
            Self::HoursOutsideHorizon => "its service hours are outside `study.year.horizon`".into(),
            Self::LimitExceeded => "a trial exceeds a limit".into(),
            Self::Interrupted => "the study was interrupted before all failures were judged".into(),
            Self::StudyEnded => "the study ended before the proposed design was run".into(),
            Self::WindowsMissed { window, share, is_bound } => {
                let under = if *is_bound { "under " } else { "" };
                format!("missed in {under}{} of periods of {}", percent(*share), Span(*window))
            }
            Self::WindowsNotCounted { window } => format!(
                "periods of {} are not counted: a window is from 1 h to `study.year.horizon` long",
                Span(*window)
            ),
            Self::FeaturesBelow { features, has_conditions } => {
                format!("lower, but not covered: {}", worst_features(features, *has_conditions, *limit))
            }
            Self::DestructionNotCombined { site } => {
                format!("not covered: {}", destroying_pairs(site))
            }
            Self::DrainNotCounted { subject } => {
                format!("not covered: the lag that a draining backlog adds by writing faster to {subject}")
            }
            Self::AgesPartlySearched { subject, when } => condition::untried_ages(subject, when),
            Self::OlderBackup { subject, others, delay, .. } if !others.is_empty() => format!(
                "only if some of {} are restored from older copies: restoring all the newest takes {} longer",
                some_of([std::slice::from_ref(subject), others].concat(), NAMED),
                time(*delay)
            ),
            Self::OlderBackup { subject, source, newer, delay, .. } => format!(
                "only if {subject} takes its data from {source}, even when {newer} is newer: restoring the newer one takes {} longer",
                time(*delay)
            ),
            Self::DisksComeBack(destruction) => format!("not covered: {}", destruction.text()),
            Self::NeverDestroyed(destruction) => {
                format!("not covered, since no stated failure does it: {}", destruction.text())
            }
            Self::Exposed(destruction) => destruction.text(),
        }
    }
}

/// `judged only after site east, site west`; none without items.
fn selection(after: &[String], then: &[String]) -> Option<String> {
    let [first, second] = [after, then].map(|items| some_of(items, NAMED_FAILURES));
    match (after, then) {
        ([], []) => None,
        (_, []) => Some(format!("judged only after {first}")),
        ([], _) => Some(format!("judged only with the second failure {second}")),
        _ => Some(format!("judged only after {first}, then {second}")),
    }
}

/// `typically 14 h for staff (site east)`.
fn typical_outage(subject: &str, when: &str, duration: f64) -> String {
    let lasts = if duration.is_finite() { format!("typically {}", time(duration)) } else { "no recovery".into() };
    format!("{lasts} for {subject} ({when})")
}

fn service_wide_outages(outages: &[String]) -> String {
    format!("service-wide outages, which count only in annual figures ({})", some_of(outages, NAMED))
}

pub fn only_site_outage(site: &str, duration: f64) -> String {
    // A scenario without `places` has one of this name.
    let name = if site == "site" { String::new() } else { format!(" {site},") };
    format!("an outage of the only site,{name} which lasts {}", time(duration))
}

fn interruption(subject: &str, duration: f64) -> String {
    format!("an interruption of {} ({subject}) that occurs without any failure", time(duration))
}

fn destroying_pairs(site: &str) -> String {
    format!("pairs that destroy {site}, which has no failure mode with `destroys`")
}

fn worst_features(features: &[(String, f64)], has_conditions: bool, limit: f64) -> String {
    let scope = if has_conditions { " (counting all downtime)" } else { "" };
    let describe =
        |(feature, value): &(String, f64)| format!("{feature} {}", beside(Metric::Unavailability, "1", *value, limit));
    some_of(features.iter().map(describe), NAMED) + scope
}

impl Destruction {
    fn text(&self) -> String {
        let amount = if self.loss.is_finite() { format!("up to {}", time(self.loss)) } else { "all data".into() };
        format!("destroying {} loses {amount} of {}", self.destroyed, self.subject)
    }
}
