//! Guesses what the author meant by an unknown key, and writes the help for its error.
//!
//! The key may be a synonym (`replicas` for `instances`), may belong at another level (`lag` on a service), or may
//! stand for something that the language expresses in another way. The *kind* of an object is its name in the grammar,
//! such as `service`.

use super::failure_rate;
use super::hint::{AFTER, IDLE_POOL, LATENCY, NO_LATENCY, WITHOUT_DEPENDENCY, code};
use super::proposal::{proposal, yaml};
use super::rewrite::{Rewriter, Route, routes};
use super::shape::{self, BOOLEANS, Field, Object};
use crate::syntax::tree::{Entry, Node, NodeKind};
use hadr_core::phrase::{either, one_line, quote, truncate};
use hadr_core::seconds::DAY;
use hadr_core::value::{self, Span};
use std::collections::BTreeMap;

/// Common wrong keys. Each row has the kind of object, the wrong keys, and the right key. An empty kind means any
/// object.
const SYNONYMS: &[(&str, &[&str], &str)] = &[
    ("scenario", &["sites", "regions", "datacenters", "locations"], "places"),
    ("scenario", &["variants", "alternatives"], "what_if"),
    ("scenario", &["slo", "slos", "targets", "goals"], "objectives"),
    ("scenario", &["events", "scenarios", "drills", "tests"], "incidents"),
    ("scenario", &["components", "applications"], "services"),
    ("scenario", &["operators", "teams"], "people"),
    ("scenario", &["name"], "title"),
    ("scenario", &["defaults"], "assume"),
    ("place", &["azs", "availability_zones", "racks", "rooms"], "zones"),
    ("place", &["availability", "uptime"], "sla"),
    ("link", &["availability", "uptime"], "sla"),
    ("link", &["reroute", "rerouting", "failover", "failover_time"], "noticed_after"),
    ("service", &["replicas", "count", "servers", "nodes"], "instances"),
    ("service", &["standby_cost", "passive_cost", "cost_passive", "replica_cost"], "standby_cost_each"),
    ("service", &["capacity"], "capacity_each"),
    ("service", &["ram", "mem", "memory_each"], "memory"),
    ("service", &["availability", "uptime"], "sla"),
    ("service", &["site", "sites", "region", "regions", "zone", "place", "places", "location"], "in"),
    ("service", &["data_size", "storage", "disk", "volume"], "data"),
    ("service", &["datastore", "data_on", "stored_in", "storage", "volume"], "stored_on"),
    ("data", &["rate", "speed", "bandwidth", "restore_rate"], "throughput"),
    ("service", &RESTORE_TIME, "restore"),
    ("service", &["corruption"], "corruptions"),
    ("service", &START_TIME, "start"),
    ("copy", &RESTORE_TIME, "restore"),
    ("copy", &["rpo"], "lag"),
    ("backup", &["to", "site", "location"], "in"),
    ("backup", &["logs", "log", "log_interval", "log_backups", "wal", "archive_timeout"], "logs_every"),
    ("restore", &["time", "takes"], "duration"),
    ("restore", &["source", "backup"], "from"),
    ("autoscale", &["takes", "duration", "warmup"], "delay"),
    ("autoscale", &START_TIME, "delay"),
    ("users", &["site", "place", "location"], "in"),
    ("users", &["failover"], "via"),
    ("users", &["backup", "secondary", "failover"], "fallback"),
    ("users", &["entry", "service", "uses", "use"], "enter"),
    ("users", &["load", "traffic", "throughput", "requests"], "rate"),
    ("users", &["cost"], "downtime_cost"),
    ("person", &["response_time", "sla"], "response"),
    ("maintenance", &["window", "when", "hours"], "at"),
    ("maintenance", &["service", "services"], "of"),
    ("bad_release", &["service", "services"], "of"),
    ("runbook", &["window"], "at"),
    ("step", &["name", "description", "task", "do"], "title"),
    ("step", &["wait", "sleep", "takes"], "duration"),
    ("step", &["dns", "update_dns", "change_dns", "switch_dns", "reroute", "fallback"], "redirect"),
    ("failover", &["failback_window"], "failback_at"),
    ("failover", &TOTAL_TIME, "takes"),
    ("health_check", &["failures", "fall", "failure_threshold"], "unhealthy_threshold"),
    ("health_check", &TOTAL_TIME, "noticed_after"),
    ("health_check", &RECONNECT_TIME, "noticed_after"),
    ("entry_client", &TOTAL_TIME, "noticed_after"),
    ("entry_client", &RECONNECT_TIME, "noticed_after"),
    ("event", &["duration", "lasts"], "for"),
    ("event", &["time", "when"], "at"),
    ("event", &["evacuate"], "drain"),
    ("", &["product", "preset", "profile", "extends"], "like"),
    ("", &["depends_on", "depends", "dependencies", "requires"], "needs"),
    ("", &["mttf"], "mtbf"),
    ("", &["interval", "frequency"], "every"),
    ("", &["retention"], "keep"),
];

/// Names for the whole time of a recovery.
const TOTAL_TIME: [&str; 4] = ["takes", "time", "duration", "failover_time"];
const RESTORE_TIME: [&str; 4] = ["restore_time", "restore_duration", "time_to_restore", "recovery_time"];
const RECONNECT_TIME: [&str; 3] = ["reconnect", "reconnect_time", "reconnect_after"];
const START_TIME: [&str; 4] = ["startup", "startup_time", "boot", "boot_time"];

/// Keys of a service that show that it has a primary, although it lacks `failover`.
const KEYS_OF_PRIMARY: [&str; 18] = [
    "failover",
    "replication",
    "synchronous",
    "sync",
    "asynchronous",
    "async",
    "lag",
    "write_rate",
    "witness",
    "voters",
    "promotion",
    "forced_by",
    "primary",
    "leader",
    "copies",
    "partitions",
    "writers",
    "shared_storage",
];

/// An object of the file that has an unknown key.
pub struct EnclosingObject<'a, 't> {
    pub object: &'static Object,
    pub node: &'a Node<'t>,
    /// Whether it gets further keys from a baseline, or through `like`.
    pub inherits: bool,
    pub rewriter: Rewriter,
}

/// Returns the fields of an object that an unknown key is a synonym of.
pub fn synonyms(object: &'static Object, key: &str) -> Vec<&'static Field> {
    let mut fields: Vec<&Field> = object.fields.iter().filter(|field| value::same_word(&field.name, key)).collect();
    fields.extend(right_keys(object, key).into_iter().filter_map(|right_key| object.field(right_key)));
    fields
}

/// Whether an unknown key is a common wrong name for a field of an object.
pub fn is_synonym(key: &str, object: &Object, field: &Field) -> bool {
    right_keys(object, key).contains(&field.name.as_str())
}

/// Returns the keys that [`SYNONYMS`] has for a wrong key in an object.
fn right_keys(object: &Object, key: &str) -> Vec<&'static str> {
    let mut keys = Vec::new();
    for (kind, wrong_keys, right_key) in SYNONYMS {
        let applies_to_object = kind.is_empty() || *kind == object.name;
        if applies_to_object && wrong_keys.contains(&key) {
            keys.push(*right_key);
        }
    }
    keys
}

/// Returns help for an unknown key that is expressed in another way, or at another level.
pub fn equivalent<'t>(owner: &EnclosingObject<'_, 't>, entry: &Entry<'t>) -> Option<String> {
    if let Some(help) = other_object_help(owner, entry).or_else(|| advice(owner.object, owner.node, entry)) {
        return Some(help);
    }
    match synonyms(owner.object, &entry.name).first() {
        Some(field) if owner.node.get(&field.name).is_some() => {
            Some(format!("remove it: {} is the key for this, and is stated already", quote(&field.name)))
        }
        // The caller proposes the synonym itself.
        Some(_) => None,
        None => nested_key_help(owner, entry),
    }
}

/// Returns help for a key that belongs to another object.
fn other_object_help<'t>(owner: &EnclosingObject<'_, 't>, entry: &Entry<'t>) -> Option<String> {
    let key = &*entry.name;
    let value = &entry.value;
    let kind = &*owner.object.name;
    let rewriter = owner.rewriter;
    if (kind == "restore" || key.starts_with("restore"))
        && let Some(help) = restore_rate(rewriter, value)
    {
        return Some(help);
    }
    Some(match (kind, key) {
        ("scenario" | "service" | "users" | "failover" | "copy" | "backup" | "restore", "rto" | "rpo")
        | ("scenario" | "users", "availability") => {
            let limit = rewriter.fitted(field("objective", key)?, value)?;
            let objectives = code(&format!("objectives: {{{key}: {}}}", yaml(&limit)));
            format!("move it to the objectives: {objectives}; `of` limits one to a service or a user group")
        }
        ("service", "ttl" | "dns") => {
            let via = moved(rewriter, "users", key, value)?;
            format!("move it to the users who enter this service: {via}; the time of a lease is in `failover.detect`")
        }
        ("backup", key) if RESTORE_TIME.contains(&key) || key == "restore" => {
            format!("move it to the service: {}", moved(rewriter, "service", "restore", value)?)
        }
        ("service" | "users" | "reschedule" | "load_balancer", "takes" | "failover_time") => total_time(owner, value)?,
        ("service", "backup") => backup(rewriter, value),
        ("service", "dr" | "dr_site" | "replica" | "replicas") if value.text().and_then(value::count).is_none() => {
            disaster_recovery(owner, entry)
        }
        _ => return None,
    })
}

/// Returns help for a key that states the whole time of a recovery. The proposal sets the other parts of the recovery
/// to zero, so that no default adds to that time.
fn total_time<'t>(owner: &EnclosingObject<'_, 't>, value: &Node<'t>) -> Option<String> {
    let time = value.text().filter(|text| value::is_good("Span", text))?;
    let has = |key: &str| owner.node.get(key).is_some();
    let check = format!("health_check: {{noticed_after: {time}}}");
    Some(match &*owner.object.name {
        "users" => format!(
            "if clients move by themselves, write `via: {{client: {{noticed_after: {time}}}}}`; \
             if a load balancer moves them, `via: {{load_balancer: {{{check}}}}}`"
        ),
        "load_balancer" => format!("write `{check}`"),
        "reschedule" => format!(
            "replace it with `noticed_after: 0 s, evict_after: 0 s, start: {time}`; a guest's own `start` replaces that time"
        ),
        _ if has("failover") => format!("move it into `failover`: {}", into_failover(owner, value)?),
        _ if has("runs_on") => format!(
            "write `start: {time}`, and give the `reschedule` of its hosts `noticed_after: 0 s, evict_after: 0 s`"
        ),
        _ if has("reschedule") => {
            format!("move it into `reschedule`, as `noticed_after: 0 s, evict_after: 0 s, start: {time}`")
        }
        _ => format!(
            "if all instances serve, write `{check}`; a primary with standbys has `failover: {{takes: {time}}}`"
        ),
    })
}

/// Proposes the `failover` of a service with a total time added as `takes`.
fn into_failover<'t>(owner: &EnclosingObject<'_, 't>, time: &Node<'t>) -> Option<String> {
    let route = [field("service", "failover")?, field("failover", "takes")?];
    let service = owner.rewriter.with_value(owner.node, &route, time)?;
    Some(proposal(route[0], service.get("failover")?, owner.inherits))
}

/// Returns the field of a kind of object.
fn field(kind: &str, key: &str) -> Option<&'static Field> {
    shape::objects().get(kind)?.field(key)
}

/// Proposes the entry that states a key in another kind of object.
fn moved(rewriter: Rewriter, kind: &str, key: &str, value: &Node<'_>) -> Option<String> {
    let empty = Node::empty(value.place);
    let route = routes(shape::objects().get(kind)?, &empty, key).pop()?;
    Some(proposal(route[0], rewriter.with_value(&empty, &route, value)?.get(&route[0].name)?, false))
}

/// Returns help for a data rate in place of the time of a restore.
pub fn restore_rate(rewriter: Rewriter, value: &Node<'_>) -> Option<String> {
    value.text().filter(|text| value::is_good("DataRate", text))?;
    Some(format!("move it to the data of the service: {}", moved(rewriter, "service", "throughput", value)?))
}

/// Returns help for `backup`, with an interval or with the keys of one schedule.
fn backup(rewriter: Rewriter, value: &Node<'_>) -> String {
    let schedule = if value.text().is_some() { value.clone().under("every") } else { value.clone() };
    let valid = rewriter.regrouped(&shape::objects()["backup"], &schedule);
    let Some(schedule) = valid.filter(|schedule| schedule.get("every").is_some()) else {
        return "write it like `backups: {nightly: {every: 1 day}}`".into();
    };
    let is_daily = schedule.get("every").and_then(Node::text).is_some_and(|every| every.parse() == Ok(Span(DAY)));
    let name = if is_daily { "nightly" } else { "periodic" };
    format!("write {}", code(&format!("backups: {{{name}: {}}}", yaml(&schedule))))
}

/// Returns help for a key that names a DR site or a replica. It proposes a copy only if the service has `failover`,
/// since several designs could be meant otherwise.
fn disaster_recovery(owner: &EnclosingObject<'_, '_>, entry: &Entry<'_>) -> String {
    let copy = if entry.value.text().is_some() { entry.value.clone().under("in") } else { entry.value.clone() };
    let forms = [copy.under("dr"), entry.value.clone()];
    let copies = forms.iter().find_map(|copies| moved(owner.rewriter, "service", "copies", copies));
    match copies.filter(|_| owner.node.get("failover").is_some() && owner.node.get("copies").is_none()) {
        Some(copies) => format!("for a replica that an operator promotes, write {copies}"),
        None => {
            "a replica is one of the `copies` of a service with `failover`; a standby pool is a place of `in_each`, \
                 and the `fallback` of its users; new servers after a disaster are in `restore.to`"
                .into()
        }
    }
}

/// Returns the text of a value on one short line, or `NAME` if it has none.
fn short_text(node: Option<&Node<'_>>) -> String {
    truncate(&one_line(node.and_then(Node::text).unwrap_or("NAME")), 60)
}

/// Returns the fixed advice for an unknown key of `owner`, which is an object of the kind `object`.
fn advice(object: &Object, owner: &Node<'_>, entry: &Entry<'_>) -> Option<String> {
    let value = short_text(Some(&entry.value));
    let key = &*entry.name;
    if key == "when" && object.field("at_most").is_some() && object.field("after").is_some() {
        return Some(AFTER.into());
    }
    if object.field("mtbf").is_some() {
        let rate = match key {
            "failure_rate" | "annual_failure_rate" | "rate" | "frequency" => Some(entry.value.text()?.to_owned()),
            "failures_per_year" | "outages_per_year" => Some(format!("{value} per year")),
            _ => None,
        };
        if let Some(rate) = rate {
            return Some(format!("write {}", code(&failure_rate::entry(object, &rate)?)));
        }
    }
    match &*object.name {
        "service" | "failover" if let Some(help) = failover_advice(key, &value) => Some(help),
        "service" => service_advice(owner, entry, value),
        "users" => users_advice(owner, key, &value),
        "event" | "step" if let Some(help) = move_advice(owner, entry, &value) => Some(help),
        "event" => event_advice(owner, entry, &value),
        kind => other_advice(kind, owner, entry, &value),
    }
}

/// Returns advice for a key about replication, which people write on a service or in its `failover`.
fn failover_advice(key: &str, value: &str) -> Option<String> {
    Some(match key {
        "primary" | "leader" => {
            format!("remove it: the first instance is the primary, so name `{value}` first in `in` or `instances`")
        }
        "replication_factor" => format!("state it in `failover`, as `partitions: {{copies: {value}}}`"),
        "min_insync_replicas" | "min_in_sync_replicas" => {
            format!("state it in `failover`, as `replication: {{synchronous: {{at_least: {value}}}}}`")
        }
        _ => return None,
    })
}

fn service_advice(owner: &Node<'_>, entry: &Entry<'_>, value: String) -> Option<String> {
    let is_mode = |site: &Entry<'_>| {
        site.value.text().is_some_and(|mode| shape::objects()["replication"].alternative(mode).is_some())
    };
    let is_per_site = entry.value.entries().len() > 1 && entry.value.entries().iter().all(is_mode);
    Some(match &*entry.name {
        "managed" | "external" | "saas" => "remove it: a service with an `sla` is a managed one".into(),
        "description" | "notes" | "owner" => {
            format!("move it to the facts that reports show: `details: {{{}: …}}`", entry.name)
        }
        "size" if value::count(&value).is_some() => format!("write `instances: {value}`"),
        "size" if owner.get("runs_on").is_some() => {
            format!(
                "write `size_each: {value}` for the room that it takes on a host; the size of its data is `data.size`"
            )
        }
        "balance" | "balancing" | "load_balancing" if owner.get("failover").is_none() => {
            "remove it: instances share the load by their capacity; for round robin over unequal servers, make each a \
             service, and give them equal weights in a `split`"
                .into()
        }
        "paired_with" => format!(
            "remove it, and give its users `fallback: {value}`; to model a pool failover, \
             make both pools the `members` of a service with `failover`"
        ),
        "replication" if is_per_site => "remove it: `failover` has one replication mode for all instances; \
             an asynchronous replica in another site is written like `copies: {dr: {in: SITE, lag: 30 s}}`"
            .into(),
        "optional" | "optional_needs" | "soft_needs" | "wants" => optional_needs(owner, &entry.value)?,
        "cpu" | "cpus" | "vcpus" | "cores" => {
            let size = value::count(&value).map_or(value, |count| format!("{count} cores"));
            match owner.get("runs_on") {
                Some(_) => format!(
                    "if it is scarcer than `memory`, write `size_each: {size}`, and give its hosts a `capacity_each` \
                     in that unit"
                ),
                None => format!(
                    "on hosts where it is scarcer than `memory`, write `capacity_each: {size}`, and give their guests a \
                     `size_each` in that unit; on other servers, `capacity_each` is the load that they can serve"
                ),
            }
        }
        "cost" | "price" if ["instances", "copies"].iter().any(|key| owner.get(key).is_some()) => format!(
            "if it is the price of one instance, write `cost_each: {value}`; a price of the whole service has to be \
             divided among its instances and copies"
        ),
        "cost" | "price" => format!("write `cost_each: {value}`"),
        "zones" => format!("write `instances: {value}`, which are spread over the `zones` of their site in `places`"),
        "latency" => "move it to the link between two sites; response times are not modeled".into(),
        "image" | "port" => "remove it: this is not modeled".into(),
        _ => return None,
    })
}

fn users_advice(owner: &Node<'_>, key: &str, value: &str) -> Option<String> {
    Some(match key {
        "prefer" | "region" => {
            let service = short_text(owner.get("enter"));
            format!(
                "if the service has `in_each`, replace it and `enter` with \
                 `enter: {service}@{value}, fallback: {service}@any`; the place of the users themselves is `in`"
            )
        }
        "hours" => format!(
            "remove it; an objective can count only these hours: `availability: {{at_least: 99.9%, hours: {value}}}`"
        ),
        _ if LATENCY.contains(&key) => NO_LATENCY.into(),
        "timeout" | "retry" if ["fallback", "split"].iter().all(|key| owner.get(key).is_none()) => format!(
            "move it to `assume: {{client: {{{key}: {value}}}}}`, which holds for all clients; `via.client` is for \
             the move to a `fallback`"
        ),
        _ => return None,
    })
}

/// Returns advice for a key about a planned move of a primary, in an event or a step.
fn move_advice(owner: &Node<'_>, entry: &Entry<'_>, value: &str) -> Option<String> {
    Some(match &*entry.name {
        "to" | "target" => {
            let order = owner.get("fail_over")?;
            let named = short_text(order.children().next().or(Some(order)));
            let service = named.split('/').next()?;
            let target = value.rsplit('/').next()?;
            format!(
                "remove it, and name the copy or the number of the member after the service: \
                 `fail_over: {service}/{target}`"
            )
        }
        "switchover" | "switch_over" => format!(
            "a `fail_over` is a switchover while the primary runs, so write `fail_over: {value}`; \
             a name such as `db/2` or `db/far` also states the member or copy that takes over"
        ),
        _ => return None,
    })
}

fn event_advice(owner: &Node<'_>, entry: &Entry<'_>, value: &str) -> Option<String> {
    Some(match &*entry.name {
        "mtbf" | "afr" | "rate" | "frequency" if let Some(corrupted) = owner.get("corrupt") => {
            let service = short_text(corrupted.children().next().or(Some(corrupted)));
            let key = if entry.name == "afr" || value.ends_with('%') { "afr" } else { "mtbf" };
            let rate = code(&format!("corruptions: {{ransomware: {{{key}: {}}}}}", entry.value));
            format!("an incident happens once; for a rate, move it to the service `{service}`: {rate}")
        }
        "mtbf" | "afr" => {
            "remove it: an incident happens once; a rate belongs in the `failures` of a service, place or link".into()
        }
        "fail" | "fails" | "failure" | "down" | "lose" => format!(
            "write `outage: {value}` for a site or zone, `crash: {value}` for servers, or `cut: {value}` for a link"
        ),
        _ => return None,
    })
}

/// Returns advice for a key in any other `kind` of object.
fn other_advice(kind: &str, owner: &Node<'_>, entry: &Entry<'_>, value: &str) -> Option<String> {
    Some(match (kind, &*entry.name) {
        ("when" | "step", "at") => "move it to the runbook, beside `when` and `steps`".into(),
        ("step", "drain" | "evacuate") => {
            "`drain` is an event of `incidents`, so move it there; a step moves a primary with `fail_over`, and users \
             with `redirect`"
                .into()
        }
        ("step", "scale" | "scale_out" | "scale_up" | "resize") => {
            "a step cannot resize a pool: make the larger pool a service with `standby: cold`, list it first in the \
             `fallback` of the users, and name it in a `start` step"
                .into()
        }
        ("need", "optional" | "soft" | "required" | "critical" | "hard") => {
            let word = entry.value.to_string();
            let (_, is_true) = BOOLEANS.into_iter().find(|(known, _)| value::same_word(known, &word))?;
            let names_optional = ["optional", "soft"].contains(&&*entry.name);
            let is_optional = is_true == names_optional;
            if !is_optional {
                return Some("remove it: a dependency is required by default".into());
            }
            format!("{WITHOUT_DEPENDENCY}: write `then: limited`")
        }
        ("need", "timeout") => format!(
            "move it to the service that is called: `health_check: {{noticed_after: {value}}}`; \
             `tolerate` is how long the caller works without it"
        ),
        ("rates", "availability" | "uptime" | "sla") => {
            format!(
                "a failure mode takes `mtbf`; a service, place or link can have `sla: {value}` in place of `failures`"
            )
        }
        ("rates" | "outage", "corrupt" | "corrupts") => {
            let mtbf = owner.get("mtbf").map_or("10 years".into(), ToString::to_string);
            let rate = code(&format!("corruptions: {{ransomware: {{mtbf: {mtbf}}}}}"));
            format!("corruption strikes all instances of a service together, so give the service {rate}")
        }
        ("scenario", "description" | "notes" | "comment") => {
            "make it a comment after `#`; reports show the `title`, the `question` and the `sources`".into()
        }
        ("maintenance", "rolling") => {
            "remove it: maintenance is always rolling, and takes `max_unavailable` instances at a time".into()
        }
        ("autoscale", "min") if value == "0" => format!("remove it: {IDLE_POOL}"),
        ("autoscale", "min") => format!("move it to the service, whose size is the minimum: `instances: {value}`"),
        ("availability" | "feature", key) if LATENCY.contains(&key) => NO_LATENCY.into(),
        ("link", "round_trip" | "rtt" | "ping") => "state half of it as `latency`, which is the time one way".into(),
        ("copy", "cost" | "cost_each" | "price") => {
            format!("move it to the service, as `standby_cost_each: {value}`, which prices each standby and copy")
        }
        ("copy", "failover" | "automatic") if value == "automatic" || entry.value.kind == NodeKind::Bool(true) => {
            "only an operator promotes a copy; for an automatic failover, replace the copy with an instance \
             there, as `instances: {main: 2, dr: 1}` has, and state its lag in `failover.replication`"
                .into()
        }
        ("copy", "promotion" | "takes" | "failover") => {
            "state the time in the `failover` of the service, as `promotion: {cross_site: TIME}`; the wait for a person \
             is the `notice` and `decide` of the copy's `promoted_by`"
                .into()
        }
        ("copy", "every" | "keep") => "a copy is a replica; move one that is made on a schedule to `backups`".into(),
        _ => return None,
    })
}

/// Proposes the `needs` of a service with the names in `optional` added, as dependencies whose loss only degrades it.
fn optional_needs(service: &Node<'_>, optional: &Node<'_>) -> Option<String> {
    let as_map = |node: &Node<'_>| {
        let mut map: BTreeMap<String, String> = BTreeMap::new();
        if node.entries().is_empty() {
            let names = [node].into_iter().chain(node.children()).filter_map(Node::text);
            map.extend(names.map(|name| (name.to_owned(), "{}".to_owned())));
        }
        map.extend(node.entries().iter().map(|need| (need.name.to_string(), need.value.to_string())));
        map
    };
    let optional = Some(as_map(optional)).filter(|names| !names.is_empty())?;
    let mut needs = service.get("needs").map_or_default(as_map);
    let action = if needs.is_empty() { "write" } else { "replace it and `needs` with" };
    needs.extend(optional.into_keys().map(|name| (name, "{then: limited}".to_owned())));
    let needs: Vec<String> = needs.iter().map(|(name, options)| format!("{name}: {options}")).collect();
    Some(format!("{WITHOUT_DEPENDENCY}: {action} {}", code(&format!("needs: {{{}}}", needs.join(", ")))))
}

/// A key of an object, with the value that it would have once an unknown key is moved into it.
#[derive(Clone)]
struct Destination<'t> {
    field: &'static Field,
    value: Node<'t>,
}

/// Returns help for a key that belongs below another key of the same object. The help writes that key out, with all
/// entries that belong there.
fn nested_key_help<'t>(owner: &EnclosingObject<'_, 't>, entry: &Entry<'t>) -> Option<String> {
    let mut candidate_routes = routes(owner.object, owner.node, &entry.name);
    // In a step or an event, a nested key does not show which action is meant, so only the stated actions are
    // candidates.
    if ["step", "event"].contains(&&*owner.object.name) {
        candidate_routes.retain(|route| owner.node.get(&route[0].name).is_some());
    }
    if candidate_routes.is_empty() {
        return None;
    }
    let adds_failover =
        owner.node.get("failover").is_none() && candidate_routes.iter().any(|route| route[0].name == "failover");
    if adds_failover && let Some(help) = pool_help(owner, entry) {
        return Some(help);
    }
    let mut destinations = Vec::new();
    for route in &candidate_routes {
        destinations.extend(gather_entries(owner, entry, route).map(|value| Destination { field: route[0], value }));
    }
    let proposed = |destination: &Destination<'_>| proposal(destination.field, &destination.value, owner.inherits);
    Some(match &destinations[..] {
        [] => {
            let path = |route: &Route| Vec::from_iter(route.iter().map(|field| &*field.name)).join(".");
            format!("it belongs in {}, but not with this value", either(candidate_routes.iter().map(path)))
        }
        [only] if adds_failover && only.field.name == "failover" && is_sized_pool(owner) => {
            let mut active = only.clone();
            let place = entry.value.place;
            active.value.put(Entry::new("writers", place, Node::new(place, NodeKind::Text("all".into()))));
            let [active, passive] = [&active, only].map(proposed);
            format!(
                "move it into `failover`: {active} if all instances serve, or {passive} for a primary with standbys"
            )
        }
        [only] => format!("move it into {}: {}", quote(&only.field.name), proposed(only)),
        several => format!("move it: write {}", Vec::from_iter(several.iter().map(proposed)).join(" or ")),
    })
}

/// Whether a service has the capacity of a pool, and says nothing on which of its instances serve.
fn is_sized_pool(owner: &EnclosingObject<'_, '_>) -> bool {
    let has_any = |keys: &[&str]| keys.iter().any(|key| owner.node.get(key).is_some());
    has_any(&["capacity_each", "capacities"])
        && !has_any(&["writers", "partitions", "read_from", "promotion", "primary", "leader"])
}

/// Returns help for a key of `failover` on a service that may be a plain pool, in which `failover` would leave all
/// instances but one idle.
fn pool_help(owner: &EnclosingObject<'_, '_>, entry: &Entry<'_>) -> Option<String> {
    if KEYS_OF_PRIMARY.iter().any(|key| owner.node.get(key).is_some()) {
        return None;
    }
    if entry.name != "quorum" {
        let help = "it is a key of `failover`, which makes one instance the primary and the others standbys; \
                    remove it if all instances serve";
        return owner.node.get("members").is_none().then(|| help.into());
    }
    let is_word = |text: &str| ["majority", "all"].iter().any(|word| value::same_word(text, word));
    let remedy = match entry.value.text() {
        Some(text) if is_word(text) || value::count(text).is_some() => format!("write `min_available: {text}`"),
        _ => "state how many must work as `min_available`".into(),
    };
    Some(format!("for a pool in which all instances serve, {remedy}; a primary with standbys has `failover.quorum`"))
}

/// Returns the value that the first key of a route would have, with `entry` moved into it. The other unknown keys that
/// belong there are moved too. Returns `None` if `entry` is invalid there.
fn gather_entries<'t>(owner: &EnclosingObject<'_, 't>, entry: &Entry<'t>, route: &Route) -> Option<Node<'t>> {
    let destination_key = &route[0].name;
    let mut moves = vec![(route.clone(), entry)];
    for other in owner.node.entries().iter().filter(|other| owner.object.field(&other.name).is_none()) {
        let has_own_help = other.name == entry.name
            || !synonyms(owner.object, &other.name).is_empty()
            || other_object_help(owner, other).is_some()
            || advice(owner.object, owner.node, other).is_some();
        if !has_own_help
            && let [route] = &routes(owner.object, owner.node, &other.name)[..]
            && route[0].name == *destination_key
        {
            moves.push((route.clone(), other));
        }
    }
    // `replication: async` comes before the `lag` within it.
    moves.sort_by_key(|(route, _)| route.len());
    let mut node = owner.node.clone();
    for (route, moved) in moves {
        match owner.rewriter.with_value(&node, &route, &moved.value) {
            Some(new) => node = new,
            None if moved.name == entry.name => return None,
            None => {}
        }
    }
    node.take(destination_key).map(|entry| entry.value)
}
