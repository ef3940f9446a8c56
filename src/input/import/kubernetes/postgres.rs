//! Clusters of the CloudNativePG operator.

use super::cron;
use super::objects::{Kind, Name, Objects};
use super::readiness::TOO_FEW;
use super::rules::{Domain, Rules, labels};
use super::workloads::{MAX_MEMBERS, Workload};
use crate::import::document::Json;
use crate::import::topology::{Readers, Topology};
use hadr_core::phrase::plural;
use serde_json::{Value, json};
use std::collections::{HashMap, HashSet};

/// The times after which the `cloudnative-pg` profile detects a failed node and a failed process, in seconds.
const NODE_DETECTION: usize = 50;
const PROCESS_DETECTION: usize = 25;
/// Endings of the Services that lead to the replicas, and to any instance.
pub(super) const READ_ONLY: [(&str, Readers); 2] = [("-ro", Readers::OnlyReplicas), ("-r", Readers::All)];
/// The operator's default `archive_timeout`, in seconds.
const ARCHIVE_TIMEOUT: usize = 300;

/// A Backup or a ScheduledBackup.
struct BaseBackup<'a> {
    name: Name<'a>,
    method: Method<'a>,
    /// The longest time between two of them in seconds, if it has a schedule.
    interval: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Method<'a> {
    ObjectStore,
    Snapshot,
    /// With the name of the plugin, if that is stated.
    Plugin(Option<&'a str>),
    Unknown,
}

impl<'a> Method<'a> {
    fn of(spec: &'a Json<'a>) -> Self {
        match spec.get("method").text() {
            None | Some("barmanObjectStore") => Self::ObjectStore,
            Some("volumeSnapshot") => Self::Snapshot,
            Some("plugin") => Self::Plugin(spec.at("pluginConfiguration.name").text()),
            Some(_) => Self::Unknown,
        }
    }
}

pub(super) fn find<'a>(objects: &Objects<'a>, topology: &mut Topology) -> Vec<Workload<'a>> {
    let backups = base_backups(objects, topology);
    let cluster = |(name, cluster): (Name<'a>, &'a Json<'a>)| {
        let spec = cluster.get("spec");
        let class = Some(spec.at("storage.storageClass")).filter(|class| class.exists());
        let class = class.unwrap_or(spec.at("storage.pvcTemplate.storageClassName"));
        let count = spec.get("instances").count().unwrap_or(1);
        let mut workload = Workload::operated(name, (count, MAX_MEMBERS), "instances", class);
        workload.sized_by = vec![spec];
        let base = working(spec, backups.get(&name).map_or(&[], Vec::as_slice), topology);
        let backups = self::backups(spec, &base, &workload.source, topology);
        workload.backups = backups.unwrap_or_else(|reason| {
            topology.warn(reason, &workload.source);
            Value::Null
        });
        // `-app` is the Secret with the connection string.
        Workload { rules: rules(name, spec.get("affinity")), endpoints: &["-rw", "-ro", "-r", "-app"], ..workload }
    };
    objects.all(Kind::Postgres).map(cluster).collect()
}

/// Call this once it is known how many instances run.
pub(super) fn add_failover(objects: &Objects, workloads: &mut [Workload], topology: &mut Topology) {
    for workload in workloads {
        let Some(cluster) = objects.get(Kind::Postgres, workload.id) else { continue };
        let standbys = workload.replicas.unwrap_or(1).saturating_sub(1);
        workload.failover.0 = failover(cluster.get("spec"), standbys);
        let synchronous = cluster.at("spec.postgresql.synchronous");
        let stalls = required_standbys(synchronous).is_some_and(|number| number > standbys);
        // A failover quorum counts a standby that is down as one that may have the last commits.
        if workload.not_ready > 0 && (stalls || synchronous.get("failoverQuorum").is_true()) {
            topology.ask(TOO_FEW, &workload.source);
        }
    }
}

/// Unless durability is only preferred, writes stop when fewer standbys are left.
fn required_standbys(synchronous: &Json) -> Option<usize> {
    synchronous.get("number").positive().filter(|_| synchronous.get("dataDurability").text() != Some("preferred"))
}

fn rules<'a>(name: Name, affinity: &'a Json<'a>) -> Rules<'a> {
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
    let delayed = |seconds| spec.get("failoverDelay").positive().map(|delay| format!("{} s", seconds + delay));
    // With a failover quorum, the operator promotes only a standby that is certain to have all commits.
    let has_failover_quorum = synchronous.get("failoverQuorum").is_true() && number.is_some_and(|n| n < standbys);
    json!({
        "like": "cloudnative-pg",
        "replication": replication,
        "max_lag": has_failover_quorum.then_some("0 s"),
        "detect": delayed(NODE_DETECTION).map(|ttl| json!({"lease": {"ttl": ttl}})),
        "restart_first": delayed(PROCESS_DETECTION),
    })
}

/// The base backups of each cluster. One whose schedule is not understood may never run, and is left out.
fn base_backups<'a>(objects: &Objects<'a>, topology: &mut Topology) -> HashMap<Name<'a>, Vec<BaseBackup<'a>>> {
    let mut backups: HashMap<Name, Vec<BaseBackup>> = HashMap::new();
    let mut intervals = HashMap::new();
    for (name, backup) in objects.all(Kind::Backup).filter(|(_, backup)| !backup.at("spec.suspend").is_true()) {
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
        let cluster = Name { kind: "Cluster", name: spec.at("cluster.name").text().unwrap_or_default(), ..name };
        backups.entry(cluster).or_default().push(BaseBackup { name, method: Method::of(spec), interval });
    }
    backups
}

/// The base backups whose method the cluster is configured for. The operator fails the others.
fn working<'b, 'a>(spec: &Json, base: &'b [BaseBackup<'a>], topology: &mut Topology) -> Vec<&'b BaseBackup<'a>> {
    let plugins: HashSet<_> = plugins(spec).map(|plugin| plugin.get("name").text()).collect();
    let mut working = Vec::new();
    for backup in base {
        let is_configured = match backup.method {
            Method::ObjectStore => spec.at("backup.barmanObjectStore").exists(),
            Method::Snapshot => spec.at("backup.volumeSnapshot").exists(),
            Method::Plugin(None) => !plugins.is_empty(),
            Method::Plugin(name) => plugins.contains(&name),
            Method::Unknown => false,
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

/// The enabled plugins of a cluster.
fn plugins<'j, 'a>(spec: &'j Json<'a>) -> impl Iterator<Item = &'j Json<'a>> {
    spec.get("plugins").items().iter().filter(|plugin| plugin.get("enabled") != &Json::Bool(false))
}

/// The backups of a cluster, or why it has none. A WAL archive restores nothing without a base backup.
fn backups(spec: &Json, base: &[&BaseBackup], source: &str, topology: &mut Topology) -> Result<Value, &'static str> {
    let archives = spec.at("backup.barmanObjectStore").exists()
        || plugins(spec).any(|plugin| plugin.get("isWALArchiver").is_true());
    let snapshots = base.iter().filter(|backup| backup.method == Method::Snapshot).filter_map(|backup| backup.interval);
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

/// The number at the start of a text, if it is positive, and the unit after it.
fn amount(text: &str) -> Option<(usize, &str)> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    number.parse::<u16>().ok().filter(|number| *number > 0).map(|number| (number.into(), unit.trim()))
}

fn retention(policy: &str) -> Option<String> {
    let (number, unit) = amount(policy)?;
    [("d", "day"), ("w", "week"), ("m", "month")]
        .iter()
        .find(|(symbol, _)| *symbol == unit)
        .map(|(_, word)| plural(number, word))
}

/// A time setting of PostgreSQL.
fn seconds(setting: &str) -> Option<usize> {
    let (number, unit) = amount(setting)?;
    [("", 1), ("s", 1), ("min", 60), ("h", 3600), ("d", 86_400)]
        .iter()
        .find(|(symbol, _)| *symbol == unit)
        .map(|(_, factor)| number * factor)
}

/// A time in the largest unit that divides it.
fn duration(seconds: usize) -> String {
    match seconds {
        _ if seconds.is_multiple_of(7 * 86_400) => plural(seconds / (7 * 86_400), "week"),
        _ if seconds.is_multiple_of(86_400) => plural(seconds / 86_400, "day"),
        _ if seconds.is_multiple_of(3600) => format!("{} h", seconds / 3600),
        _ if seconds.is_multiple_of(60) => format!("{} min", seconds / 60),
        _ => format!("{seconds} s"),
    }
}
