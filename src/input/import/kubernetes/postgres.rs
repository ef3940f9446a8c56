//! Imports the PostgreSQL clusters of the CloudNativePG operator: their instances, failover and backups.
//!
//! A *base backup* is a full copy of the database. A *WAL archive* holds the changes since then, and so sets the data
//! loss of a restore, but is useless without a base backup.

use super::cron;
use super::objects::{ObjectKind, ObjectName, Objects};
use super::readiness::TOO_FEW;
use super::rules::{Domain, Rules, labels};
use super::workloads::{MAX_MEMBERS, Workload, reported_ready};
use crate::import::document::Json;
use crate::import::topology::{Readers, Topology};
use hadr_core::phrase::plural;
use serde_json::{Value, json};
use std::collections::{HashMap, HashSet};

/// The times after which the `cloudnative-pg` profile detects a failed node and a failed process, in seconds.
const NODE_DETECTION: usize = 50;
const PROCESS_DETECTION: usize = 25;
/// The most by which an isolated primary stops later than the deadline for renewing its lease, in seconds.
const STOP_AFTER_DEADLINE: usize = 3;
/// The name endings of the operator's read-only Services: `-ro` leads to the replicas, and `-r` to any instance.
pub(super) const READ_ONLY: [(&str, Readers); 2] = [("-ro", Readers::OnlyReplicas), ("-r", Readers::All)];
/// The operator's default `archive_timeout`, in seconds.
const ARCHIVE_TIMEOUT: usize = 300;

/// A Backup or a ScheduledBackup.
struct BaseBackup<'a> {
    name: ObjectName<'a>,
    method: BackupMethod<'a>,
    /// The longest time between two backups in seconds, or `None` if there is no schedule.
    interval: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum BackupMethod<'a> {
    ObjectStore,
    Snapshot,
    /// A plugin takes the backup. Its name may not be stated.
    Plugin(Option<&'a str>),
    Unknown,
}

impl<'a> BackupMethod<'a> {
    fn of(spec: &'a Json<'a>) -> Self {
        match spec.get("method").text() {
            None | Some("barmanObjectStore") => Self::ObjectStore,
            Some("volumeSnapshot") => Self::Snapshot,
            Some("plugin") => Self::Plugin(spec.at("pluginConfiguration.name").text()),
            Some(_) => Self::Unknown,
        }
    }
}

/// Returns a workload for each `Cluster` object.
pub(super) fn find<'a>(objects: &Objects<'a>, topology: &mut Topology) -> Vec<Workload<'a>> {
    let backups = base_backups(objects, topology);
    let mut workloads = Vec::new();
    for (name, cluster) in objects.all(ObjectKind::Postgres) {
        let spec = cluster.get("spec");
        let mut class = spec.at("storage.storageClass");
        if !class.exists() {
            class = spec.at("storage.pvcTemplate.storageClassName");
        }
        let count = spec.get("instances").count().unwrap_or(1);
        let mut workload = Workload::operated(name, count, MAX_MEMBERS, "instances", class);
        workload.reported_ready = reported_ready(cluster, "instances", "readyInstances");
        workload.sized_by = vec![spec];
        workload.rules = rules(name, spec.get("affinity"));
        // `-app` is the Secret with the connection string.
        workload.endpoints = &["-rw", "-ro", "-r", "-app"];
        let base = configured_backups(spec, backups.get(&name).map_or(&[], Vec::as_slice), topology);
        match backup_setting(spec, &base, &workload.source, topology) {
            Ok(setting) => workload.backups = setting,
            Err(reason) => topology.warn(reason, &workload.source),
        }
        workloads.push(workload);
    }
    workloads
}

/// Sets the failover of each cluster. Call this once it is known how many instances run.
pub(super) fn add_failover(objects: &Objects, workloads: &mut [Workload], topology: &mut Topology) {
    for workload in workloads {
        let Some(cluster) = objects.get(ObjectKind::Postgres, workload.id) else { continue };
        let standbys = workload.replicas.unwrap_or(1).saturating_sub(1);
        workload.failover = failover(cluster.get("spec"), standbys);
        let synchronous = cluster.at("spec.postgresql.synchronous");
        let stalls = required_standbys(synchronous).is_some_and(|number| number > standbys);
        // A failover quorum must assume that a standby which is down has the last commits, and so blocks a failover.
        if workload.not_ready > 0 && (stalls || synchronous.get("failoverQuorum").is_true()) {
            topology.ask(TOO_FEW, &workload.source);
        }
    }
}

/// Returns the number of standbys below which writes stop, or `None` if durability is only preferred or replication is
/// asynchronous.
fn required_standbys(synchronous: &Json) -> Option<usize> {
    if synchronous.get("dataDurability").text() == Some("preferred") {
        None
    } else {
        synchronous.get("number").positive()
    }
}

/// Returns the scheduling rules that the operator gives the pods of a cluster, from the cluster's `affinity`.
fn rules<'a>(name: ObjectName, affinity: &'a Json<'a>) -> Rules<'a> {
    let labels = labels(&[("cnpg.io/cluster", name.name), ("cnpg.io/podRole", "instance"), ("postgresql", name.name)]);
    let between_pods = ["additionalPodAffinity", "additionalPodAntiAffinity"].map(|key| affinity.get(key));
    let mut rules = Rules::new(affinity, affinity.get("nodeAffinity"), between_pods, &labels);
    // By default, the operator only prefers to keep the instances apart.
    if affinity.get("podAntiAffinityType").text() == Some("required")
        && affinity.get("enablePodAntiAffinity") != &Json::Bool(false)
    {
        let domain = affinity.get("topologyKey").text().map_or(Some(Domain::Host), Domain::of);
        rules.apart = rules.apart.max(domain);
        rules.has_other_terms |= domain.is_none();
    }
    rules
}

/// Returns the `failover` setting of a cluster, or null if it has no standby.
fn failover(spec: &Json, standbys: usize) -> Value {
    if standbys == 0 {
        return Value::Null;
    }
    let synchronous = spec.at("postgresql.synchronous");
    let number = synchronous.get("number").positive();
    let is_required = required_standbys(synchronous).is_some();
    let replication = number.or(spec.get("maxSyncReplicas").positive()).map(|number| {
        let number = number.min(standbys);
        json!({"synchronous": {"wait_for": number, "at_least": is_required.then_some(number + 1)}})
    });
    let plus_failover_delay =
        |seconds| spec.get("failoverDelay").positive().map(|delay| format!("{} s", seconds + delay));
    // With a failover quorum, the operator promotes only a standby that is certain to have all commits.
    let has_failover_quorum = synchronous.get("failoverQuorum").is_true() && number.is_some_and(|n| n < standbys);
    let lease = spec.get("primaryLease");
    let step_down = lease.get("renewDeadlineSeconds").positive().map(|deadline| deadline + STOP_AFTER_DEADLINE);
    json!({
        "like": "cloudnative-pg",
        "replication": replication,
        "max_lag": has_failover_quorum.then_some("0 s"),
        "detect": plus_failover_delay(NODE_DETECTION).map(|ttl| json!({"lease": {"ttl": ttl}})),
        "restart_first": plus_failover_delay(PROCESS_DETECTION),
        // A candidate waits for the lease of a primary that has not released it.
        "status_timeout": lease.get("leaseDurationSeconds").seconds(),
        "step_down": step_down.map(|seconds| format!("{seconds} s")),
    })
}

/// Returns the base backups of each cluster. A backup whose schedule is not understood may never run, so it is left
/// out.
fn base_backups<'a>(objects: &Objects<'a>, topology: &mut Topology) -> HashMap<ObjectName<'a>, Vec<BaseBackup<'a>>> {
    let mut backups: HashMap<ObjectName, Vec<BaseBackup>> = HashMap::new();
    let mut intervals = HashMap::new();
    for (name, backup) in objects.all(ObjectKind::Backup).filter(|(_, backup)| !backup.at("spec.suspend").is_true()) {
        if backup.at("status.phase").text() == Some("failed") {
            topology.warn("these backups have failed, so they were left out", &name.label());
            continue;
        }
        let spec = backup.get("spec");
        let schedule = spec.get("schedule").text();
        let interval = schedule.and_then(|text| *intervals.entry(text).or_insert_with(|| cron::longest_gap(text)));
        if interval.is_none() && spec.get("schedule").exists() {
            topology.warn("the `schedule` of these is not understood, so they were left out", &name.label());
            continue;
        }
        if schedule.is_some_and(cron::lacks_a_field) {
            let message = "the `schedule` of these has five fields; as by the operator, the first is read as seconds";
            topology.warn(message, &name.label());
        }
        let cluster = ObjectName { kind: "Cluster", name: spec.at("cluster.name").text().unwrap_or_default(), ..name };
        backups.entry(cluster).or_default().push(BaseBackup { name, method: BackupMethod::of(spec), interval });
    }
    backups
}

/// Returns the base backups whose method the cluster is configured for. Any other backup would fail.
fn configured_backups<'b, 'a>(
    spec: &Json,
    base: &'b [BaseBackup<'a>],
    topology: &mut Topology,
) -> Vec<&'b BaseBackup<'a>> {
    let plugins: HashSet<_> = plugins(spec).map(|plugin| plugin.get("name").text()).collect();
    let mut working = Vec::new();
    for backup in base {
        let is_configured = match backup.method {
            BackupMethod::ObjectStore => spec.at("backup.barmanObjectStore").exists(),
            BackupMethod::Snapshot => spec.at("backup.volumeSnapshot").exists(),
            BackupMethod::Plugin(None) => !plugins.is_empty(),
            BackupMethod::Plugin(name) => plugins.contains(&name),
            BackupMethod::Unknown => false,
        };
        if is_configured {
            working.push(backup);
        } else {
            let message = "the Cluster of these has no `backup` section or plugin for their `method`, so they would \
                fail, and were left out";
            topology.warn(message, &backup.name.label());
        }
    }
    working
}

/// Returns the enabled plugins of a cluster.
fn plugins<'j, 'a>(spec: &'j Json<'a>) -> impl Iterator<Item = &'j Json<'a>> {
    spec.get("plugins").items().iter().filter(|plugin| plugin.get("enabled") != &Json::Bool(false))
}

/// Returns the `backups` setting of a cluster, or as an error the warning that says why it has none.
fn backup_setting(
    spec: &Json,
    base: &[&BaseBackup],
    source: &str,
    topology: &mut Topology,
) -> Result<Value, &'static str> {
    let archives = spec.at("backup.barmanObjectStore").exists()
        || plugins(spec).any(|plugin| plugin.get("isWALArchiver").is_true());
    let snapshots =
        base.iter().filter(|backup| backup.method == BackupMethod::Snapshot).filter_map(|backup| backup.interval);
    match (archives, snapshots.min()) {
        (true, _) if base.is_empty() => {
            Err("these have a WAL archive but no ScheduledBackup or Backup to replay it on, so no backups were added")
        }
        (true, _) => {
            let timeout = spec.at("postgresql.parameters.archive_timeout").scalar();
            let every = timeout.map_or(Some(ARCHIVE_TIMEOUT), |text| seconds(&text));
            let every =
                every.ok_or("the `archive_timeout` of these is 0 or not understood, so no backups were added")?;
            let policy = spec.at("backup.retentionPolicy");
            let keep = policy.text().and_then(retention);
            if policy.is_set() && keep.is_none() {
                topology.warn("the `retentionPolicy` of these is not understood, so a default is assumed", source);
            }
            Ok(json!({"wal": {"every": format!("{every} s"), "keep": keep}}))
        }
        (false, Some(interval)) => Ok(json!({"snapshots": {"every": duration(interval)}})),
        (false, None) => Err("these have no WAL archive or scheduled snapshots, so no backups were added"),
    }
}

/// A positive number with a unit, such as `30d`.
struct NumberWithUnit<'t> {
    number: usize,
    unit: &'t str,
}

fn amount(text: &str) -> Option<NumberWithUnit<'_>> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let number: u16 = number.parse().ok()?;
    (number > 0).then(|| NumberWithUnit { number: number.into(), unit: unit.trim() })
}

/// Converts a `retentionPolicy` such as `30d` into a duration of a scenario.
fn retention(policy: &str) -> Option<String> {
    let NumberWithUnit { number, unit } = amount(policy)?;
    let word = match unit {
        "d" => "day",
        "w" => "week",
        "m" => "month",
        _ => return None,
    };
    Some(plural(number, word))
}

/// Reads a time setting of PostgreSQL, in seconds.
fn seconds(setting: &str) -> Option<usize> {
    let NumberWithUnit { number, unit } = amount(setting)?;
    let factor = match unit {
        "" | "s" => 1,
        "min" => 60,
        "h" => 3600,
        "d" => 86_400,
        _ => return None,
    };
    Some(number * factor)
}

/// Formats a time in the largest unit that divides it.
fn duration(seconds: usize) -> String {
    match seconds {
        _ if seconds.is_multiple_of(7 * 86_400) => plural(seconds / (7 * 86_400), "week"),
        _ if seconds.is_multiple_of(86_400) => plural(seconds / 86_400, "day"),
        _ if seconds.is_multiple_of(3600) => format!("{} h", seconds / 3600),
        _ if seconds.is_multiple_of(60) => format!("{} min", seconds / 60),
        _ => format!("{seconds} s"),
    }
}
