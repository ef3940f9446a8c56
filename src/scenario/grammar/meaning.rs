//! Says what each key of the language means to the studies, the fixes and the reports.
//!
//! [`TABLE`] gives each key its [`Trait`]s: for example, that `mttr` describes a repair and that a proposed fix does
//! not change it. Other code asks for a trait instead of listing keys. A test requires a row for each key of the
//! schema.

use Aspect::*;
use Effect::*;
use Scale::*;
use Trait::*;
use std::collections::HashMap;
use std::sync::LazyLock;

/// A property of a key.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Trait {
    /// The key describes this aspect, as do the keys below it that have no aspect of their own.
    About(Aspect),
    /// The key describes this aspect, but the keys below it do not.
    AsWhole(Aspect),
    /// A sensitivity study scales the value in this way. Without this trait, its durations and rates are multiplied.
    Scaled(Scale),
    /// Any change of the value shows in every trial that reads it, as with a duration or a rate. A key without this
    /// trait may be a threshold, which has no effect in a trial that never reaches it.
    AlwaysActs,
    /// The keys below this one may act as thresholds, even if they are [`Self::AlwaysActs`] elsewhere. For example, the
    /// `duration` of a backup is not added to a recovery: it decides which backup is complete when a failure strikes.
    HasThresholds,
    /// The key is a wait that the author of a file expects in every recovery, such as the time to notice a failure.
    /// The time of a restore does not have this trait, because a design may never need a restore.
    Wait,
    /// The key is a time of a recovery. If a file states it and it is on no critical path, a study lengthens it to see
    /// whether it counts at all.
    Lengthened,
    /// The key is a time that a fix shortens first, before it adds anything to the design, such as the `ttl` of a DNS
    /// record. A fix words the change as a matter of configuration, which needs no test.
    Setting,
    /// A fix words a change of the key as a matter of configuration too, but does not try it first. An example is a
    /// `timeout`. A key has at most one of this trait and [`Self::Setting`].
    Timer,
    /// A fix may shorten this time far more than the time of real work, such as a restore. This trait only says how
    /// far, so it is independent of [`Self::Setting`] and [`Self::Timer`].
    Configured,
    /// A fix does not change the key or the keys below it. They are given facts, or nothing is gained by making them
    /// shorter.
    Premise,
    /// Only the vendor can shorten this time and those below it, if they come from its documentation.
    Vendor,
    /// A guess of the key is shown as this question, in which `{}` stands for the names of the entries.
    Asks(Effect, &'static str),
}

/// What a key describes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Aspect {
    Price,
    FailureRate,
    Repair,
    /// How old a backup is when it is needed.
    RecoveryPoint,
    RestoreTime,
    /// How long data takes to copy, in a restore or to a server that returns.
    CopyTime,
    /// Whether there is a backup to restore.
    Backup,
    Lag,
    Load,
    Failback,
    /// What calls what.
    Routing,
    /// How many copies there are, and where.
    Layout,
    /// Any other time or rule of a recovery.
    Recovery,
}

/// How a factor is applied to a value that is not a duration.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Scale {
    /// One minus the probability is multiplied, as for an availability.
    Complement,
    /// The probability itself is multiplied.
    Probability,
    /// A data size or a data rate is multiplied, and keeps its unit.
    Bytes,
    /// An amount is multiplied, unless it counts instances.
    Capacity,
    /// An amount is multiplied, and rounded up to a whole number.
    Users,
    /// A plain whole number is multiplied, and rounded up.
    Whole,
}

/// What the answer to a question can change.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Effect {
    RecoveryTime,
    DataLoss,
    /// The answer decides which recoveries have to wait for others, as the number of people does.
    Order,
    /// The answer decides whether there is anything to recover.
    Survival,
    /// The answer changes at most annual figures, or what follows a recovery.
    Other,
}

/// The traits of the keys. Each row has some keys and the traits that they share. A row for `users.count` applies to a
/// `count` anywhere below `users`, in addition to the rows for `count`.
#[rustfmt::skip]
pub const TABLE: &[(&[&str], &[Trait])] = &[
    // Keys that have further traits below a certain other key.
    (&["people.count"], &[Scaled(Whole), Asks(Order, "How many people work in “{}”?")]),
    (&["people.notice"], &[Lengthened, Asks(RecoveryTime, "How soon does “{}” notice a failure?")]),
    (&["people.decide"], &[Lengthened, Asks(RecoveryTime, "How long does “{}” take to decide?")]),
    (&["spares.count"], &[Scaled(Whole)]),
    (&["links.bandwidth"], &[Asks(RecoveryTime, "How fast is the link {}?")]),
    (&["links.noticed_after"],
     &[Timer, Configured, Asks(RecoveryTime, "How soon is traffic rerouted when the link {} fails?")]),
    (&["users.count"], &[About(Load), Scaled(Users), Asks(Other, "How many users are in {}?")]),
    (&["users.rate", "users.demand", "users.writes"], &[About(Load)]),
    (&["services.instances"], &[Asks(RecoveryTime, "How many servers are there for {}?")]),
    (&["services.reschedule"], &[Asks(RecoveryTime, "What restarts the virtual machines on {}?")]),
    (&["services.size_each"], &[Asks(RecoveryTime, "How much memory is needed for {}?")]),
    // `memory` needs no outer key. It is listed here because its question belongs with that of `size_each`.
    (&["memory"], &[About(Load), Scaled(Bytes), Asks(RecoveryTime, "How much memory is there for {}?")]),
    (&["services.mtbf"], &[Asks(Other, "What is the time between failures of {}?")]),
    (&["services.sla"], &[Asks(Other, "What availability is promised for {}?")]),
    (&["data.throughput"], &[Scaled(Bytes), Asks(RecoveryTime, "How fast is the data of {} restored?")]),
    (&["data.size"], &[Scaled(Bytes), Asks(RecoveryTime, "How large is the data of {}?")]),
    (&["data.rebuild_throughput", "data.write_rate"], &[Scaled(Bytes)]),
    (&["restore.duration"], &[Lengthened, Asks(RecoveryTime, "How much work is a restore of {}?")]),
    // A shorter wait gives up data, so only its own fix proposes one.
    (&["restore.after"], &[Premise]),
    (&["restore.noticed_after", "corruptions.noticed_after"], &[About(RecoveryPoint)]),
    (&["backups.in"], &[About(Backup), Asks(Survival, "Where are the backups of {} kept?")]),
    (&["backups.every"], &[About(RecoveryPoint), Asks(DataLoss, "How far apart are the backups of {}?")]),
    (&["backups.logs_every"], &[About(RecoveryPoint), Asks(DataLoss, "How far apart are the log backups of {}?")]),
    (&["backups.keep"], &[Asks(DataLoss, "How long are the backups of {} kept?")]),
    (&["failover.promotion", "promotion.duration"],
     &[Lengthened, Asks(RecoveryTime, "How long does a failover of {} take?")]),
    (&["failover.takes"], &[Lengthened, Asks(RecoveryTime, "How long does a whole failover of {} take?")]),
    (&["failover.switchover"], &[Asks(RecoveryTime, "How long does a planned switchover of {} take?")]),
    (&["failover.witness"], &[Asks(RecoveryTime, "Where is the witness for the failover of {}?")]),
    (&["failover.failback"], &[Asks(Other, "When does the failback of {} begin?")]),
    (&["asynchronous.lag"], &[Asks(DataLoss, "How far behind is the replica of {}?")]),
    (&["people.act", "services.start", "services.restart", "services.health_check", "services.evict_after",
       "reschedule.noticed_after", "failover.detect", "fencing.duration", "copies.restore", "dns.ttl",
       "via.health_check", "client.timeout", "client.retry", "client.noticed_after", "steps.duration"], &[Lengthened]),
    // Keys that mean the same wherever they stand.
    (&["cost", "cost_each", "standby_cost_each", "downtime_cost", "data_loss_cost", "growth"], &[About(Price)]),
    (&["mtbf"], &[About(FailureRate), AlwaysActs, Premise]),
    (&["sla"], &[About(FailureRate), Scaled(Complement), AlwaysActs]),
    (&["beta"], &[About(FailureRate), Scaled(Probability), AlwaysActs]),
    (&["outages"], &[About(FailureRate), Premise]),
    (&["mttr"], &[About(Repair), AlwaysActs, Premise]),
    (&["repair", "failures"], &[About(Repair), Premise]),
    (&["restore"], &[About(RestoreTime)]),
    (&["data"], &[About(CopyTime)]),
    (&["backups"], &[About(Backup), HasThresholds]),
    (&["corruptions"], &[About(Backup)]),
    (&["lag"], &[About(Lag), Configured]),
    (&["batches"], &[About(Lag)]),
    (&["capacity_each"], &[About(Load), Scaled(Capacity)]),
    (&["capacities", "size_each", "load", "load_without", "autoscale"], &[About(Load)]),
    (&["failback"], &[About(Failback)]),
    (&["needs", "enter", "fallback", "split", "members"], &[About(Routing)]),
    (&["in", "in_each", "instances", "zones", "runs_on", "placement", "min_available", "stored_on", "stateful",
       "copies", "replication", "partitions", "bandwidth", "write_rate"], &[About(Layout)]),
    (&["failover"], &[AsWhole(Layout)]),
    (&["success"], &[Scaled(Complement), AlwaysActs]),
    (&["fails", "fails_to_start"], &[Scaled(Probability), AlwaysActs]),
    (&["healthy_threshold", "unhealthy_threshold"], &[Scaled(Whole), AlwaysActs]),
    (&["retries"], &[Scaled(Whole)]),
    (&["sign_in_rate_each", "noticed_after", "base", "per_1000_users", "duration", "else", "start", "restart",
       "resync_per_hour"], &[AlwaysActs]),
    (&["interval"], &[AlwaysActs, Timer, Configured]),
    (&["timeout", "poll", "renew", "retry"], &[AlwaysActs, Timer]),
    (&["ttl"], &[AlwaysActs, Setting, Configured]),
    (&["notice", "decide", "act", "call_in", "response", "takes"], &[AlwaysActs, Wait]),
    (&["promotion"], &[AlwaysActs, Wait, Vendor]),
    (&["switchover"], &[AlwaysActs, Vendor]),
    (&["client", "detect", "health_check", "via"], &[Wait]),
    (&["every", "logs_every", "flush_every", "evict_after"], &[Setting, Configured]),
    (&["restart_first", "tested"], &[Timer, Configured]),
    (&["keep"], &[Timer, Premise]),
    (&["afr", "tolerate", "turnaround"], &[Premise]),
    (&["replaced_after"], &[Vendor]),
    (&["last_test", "date", "recovery_time", "data_loss"], &[Premise]),
    // Without traits of their own: the file and the study.
    (&["after", "assume", "bad_releases", "between", "demand", "details", "exponential", "features", "guessed", "hadr",
       "horizon", "incidents", "links", "lognormal", "maintenance", "max_pair_trials", "mean", "median", "objectives",
       "p95", "people", "places", "precision", "question", "runbooks", "sampling", "seed", "services", "shape",
       "source", "sources", "spares", "study", "title", "trials", "triangular", "uniform", "users", "was", "weibull",
       "what_if", "year", "doubts", "about", "value", "unmodeled", "unread"], &[]),
    // Without traits of their own: objectives and incidents.
    (&["accepts", "at", "at_least", "at_most", "availability", "below", "beyond", "confidence", "corrupt", "crash",
       "credits", "cut", "delay", "destroy", "during", "fail_back", "fail_over", "for", "hours", "judged", "kill",
       "level", "maintain", "missed_at_most", "of", "outage", "planned", "release", "remove_witness", "repoint", "rpo",
       "rto", "since", "then", "total_loss", "untested", "until", "utilization", "window", "write_loss",
       "commit_delay"], &[]),
    // Without traits of their own: failover groups.
    (&["advertisement", "agree", "asynchronous", "automatic", "balance", "bootstrap", "continues_alone", "count",
       "cross_site", "decided_by", "diverged", "drop_after", "drop_lagging_after", "drop_on_reset", "dynamic_quorum",
       "election", "failback_at", "failback_check", "fencing", "forced_by", "heartbeat", "in_sync_only", "lease",
       "like", "max_failovers", "max_lag", "membership", "passive_in", "prefer_local", "quorum", "read_from", "rejoins",
       "relay", "renewed_by_writes", "reset", "resync_in_order", "returns_after", "shared_storage", "spread", "standby",
       "standby_serves", "start_with", "status_timeout", "step_down", "sticky", "store", "synchronous", "tick",
       "timeout_from_reset", "voters", "voting_members", "wait_for", "warm", "within", "witness", "witness_role",
       "write_majority", "writers"], &[]),
    // Without traits of their own: people and their work.
    (&["back", "by", "drain", "from", "full", "lost", "max_unavailable", "nothing_needs", "only_if", "priority",
       "redirect", "requires", "rollback", "rollout", "steps", "to", "undo", "unless", "up", "users_meanwhile",
       "when"], &[]),
    // Without traits of their own: all other entries.
    (&["above", "also", "anti_affinity", "apart_from", "automatic_promotion", "backlog", "backup", "collapses", "deep",
       "destroys", "dns", "event", "fail_open", "hosts", "interval_from", "latency", "limit", "link", "load_balancer",
       "log_only", "manual_promotion", "max", "moves_stateful", "on_host", "only", "overload", "overprovisioning",
       "periods", "pieces_needed", "promoted_by", "rate", "rebuild_throughput", "recovery_order", "reported_after",
       "reschedule", "reserve_people", "runs_probes", "scale_in_after", "server", "site", "size", "spill_over",
       "start_empty", "target", "throughput", "tier", "total", "transit", "warm_up", "works_in_limited_mode", "writes", "zone"], &[]),
];

/// Returns the traits of the last of `keys`, which lead from the top of a file to that key. The traits of a row that
/// names an outer key come first.
pub(super) fn traits<'k>(keys: &'k [&str]) -> impl Iterator<Item = Trait> + 'k {
    struct Row {
        /// The outer key below which the row applies, if it names one.
        outer: Option<&'static str>,
        traits: &'static [Trait],
    }
    static BY_KEY: LazyLock<HashMap<&str, Vec<Row>>> = LazyLock::new(|| {
        let mut by_key: HashMap<&str, Vec<Row>> = HashMap::new();
        for &(patterns, traits) in TABLE {
            for &pattern in patterns {
                let (outer, key) = match pattern.split_once('.') {
                    Some((outer, inner)) => (Some(outer), inner),
                    None => (None, pattern),
                };
                by_key.entry(key).or_default().push(Row { outer, traits });
            }
        }
        by_key
    });
    let rows: &[Row] = match keys.last() {
        Some(key) => BY_KEY.get(*key).map_or(&[], Vec::as_slice),
        None => &[],
    };
    let applies = move |row: &&Row| row.outer.is_none_or(|outer| keys.contains(&outer));
    rows.iter().filter(applies).flat_map(|row| row.traits.iter().copied())
}
