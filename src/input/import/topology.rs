//! The *topology*: what the importers have found, before it is written as a scenario.
//!
//! Each service, link and user group is an [`Entry`], whose settings each record their [`Origin`]: read from the input,
//! or guessed. An importer reports a problem in one of two ways. It *warns*, which only informs the user. Or it *asks*,
//! which also puts an open question into the scenario, so that no objective passes until the user has looked at it.

use super::warnings::{Warnings, label};
use serde_json::Value;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::{Index, IndexMut};
use unicode_width::UnicodeWidthChar;

/// The most dependencies of one service. Shared security groups and ConfigMaps would otherwise link every service to
/// every other.
pub(super) const MAX_NEEDS: usize = 50;
/// The open question of a service that depends on a resource without a service.
pub(super) const CALLS_LEFT_OUT: &str =
    "these call a resource that the import left out, and are taken to work without it";
const MAX_NAME: usize = 63;

/// Where a value comes from. The texts are constants, so they cannot leak the input. A guess is greater than any read
/// origin, so `max` of two origins is a guess if either is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    /// The value was read from this attribute.
    Read(&'static str),
    /// The value was guessed, for this reason.
    Guessed(&'static str),
}

/// A number of instances, and where it comes from.
#[derive(Clone, Copy)]
pub(super) struct InstanceCount {
    pub count: usize,
    pub origin: Origin,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct ServiceId(pub usize);

/// What a service is for, in the order in which it is likely to be the entry point.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ServiceRole {
    #[default]
    Application,
    /// A database, cache or message broker.
    Store,
    /// An agent, a telemetry collector or an ingress controller.
    Auxiliary,
    /// Hosts, gateways, load balancers and Helm hooks. They are no workload, and users are never assumed to enter them.
    Infrastructure,
}

/// The instances of a database to which a reader endpoint leads. If clients use several endpoints, the variant that is
/// listed last here counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Readers {
    All,
    /// The replicas, or the primary if no replica works.
    Replicas,
    /// One replica, or those of one region.
    SomeReplicas,
    /// The replicas, and nothing if no replica works.
    OnlyReplicas,
}

/// A Kubernetes Service or a load balancer, through which a service can be called.
pub(super) struct Address {
    /// The names by which `--entry` may refer to the address.
    pub names: Vec<String>,
    pub service: ServiceId,
    pub balancer: Option<ServiceId>,
}

/// A named entry of a scenario section: a place, a link, a service, a user group or a maintenance.
#[derive(Default)]
pub(super) struct Entry {
    pub name: String,
    /// The resource that the entry stands for.
    pub source: String,
    /// The keys of the entry, each with its value and the origin of that value.
    pub settings: Vec<(&'static str, Value, Origin)>,
    /// The services that the entry needs.
    pub needs: BTreeMap<ServiceId, Origin>,
    /// Those of [`Self::needs`] at which the input only hints, as by a name that may not be an address.
    pub hinted: BTreeSet<ServiceId>,
    /// The services that the entry's settings name, such as its members, hosts and voters, or the service that users
    /// enter.
    pub uses: Vec<ServiceId>,
    /// The services to which this service passes requests on. They become needs of its callers, since its own `needs`
    /// could form a cycle.
    pub forwards_to: Vec<ServiceId>,
    /// The number of the service's cluster, if roles determine the dependencies among the cluster's services.
    pub cluster: Option<usize>,
    pub role: ServiceRole,
    /// The StatefulSet of a service that stands for one pod.
    pub part_of: Option<ServiceId>,
    /// The Kubernetes Services that an operator creates for this service, as `name` and `namespace/name`.
    pub aliases: Vec<String>,
    /// The Kubernetes Services that an operator creates for reads, each with the instances that it leads to.
    pub read_only: Vec<(String, Readers)>,
    /// Where the reads of the service's clients go, or `None` if no client uses a reader endpoint.
    pub readers: Option<Readers>,
}

impl Entry {
    /// Sets a key, unless it already has a value, or the new value is null.
    pub fn set(&mut self, key: &'static str, value: impl Into<Value>, origin: Origin) -> &mut Self {
        let value = value.into();
        if !value.is_null() && self.get(key).is_none() {
            self.settings.push((key, value, origin));
        }
        self
    }

    /// Sets a key, whether or not it has a value.
    pub fn replace(&mut self, key: &'static str, value: impl Into<Value>, origin: Origin) {
        match self.settings.iter_mut().find(|(name, ..)| *name == key) {
            Some(setting) => *setting = (key, value.into(), origin),
            None => _ = self.set(key, value, origin),
        }
    }

    pub fn is_in_cluster_of(&self, other: &Self) -> bool {
        self.cluster.is_some() && self.cluster == other.cluster
    }

    /// Returns the number of instances, or 1 if there is no fixed number.
    pub fn size(&self) -> usize {
        self.get("instances").and_then(Value::as_u64).map_or(1, |count| count as usize)
    }

    pub fn get(&self, key: &str) -> Option<&Value> {
        self.settings.iter().find(|(name, ..)| *name == key).map(|(_, value, _)| value)
    }

    pub fn get_mut(&mut self, key: &str) -> Option<&mut Value> {
        self.settings.iter_mut().find(|(name, ..)| *name == key).map(|(_, value, _)| value)
    }

    /// Returns where the value of a key comes from, or `None` if the key is not set.
    pub fn origin_of(&self, key: &str) -> Option<Origin> {
        self.settings.iter().find(|(name, ..)| *name == key).map(|(_, _, origin)| *origin)
    }
}

#[derive(Default)]
pub(super) struct Region {
    pub zones: BTreeSet<String>,
    pub origin: Option<Origin>,
    pub is_cloud_region: bool,
}

/// What became of an input resource.
#[derive(Clone, Copy)]
pub(super) enum Disposition {
    Imported,
    /// The resource has no bearing on availability.
    Irrelevant,
    NotUnderstood,
}

#[derive(Default)]
pub(super) struct Topology {
    pub sites: BTreeMap<String, Region>,
    pub links: Vec<Entry>,
    pub services: Vec<Entry>,
    pub users: Vec<Entry>,
    pub maintenance: Vec<Entry>,
    pub addresses: Vec<Address>,
    pub warnings: Warnings,
    /// The open questions of each input resource. They concern what could make its services worse than their model.
    pub unmodeled: BTreeMap<String, BTreeSet<String>>,
    pub imported: usize,
    /// The number of irrelevant resources of each type.
    pub irrelevant: BTreeMap<String, usize>,
    pub not_understood: Vec<String>,
    /// The names that are taken, each with the last number that was appended to make a similar name unique.
    names: HashMap<String, usize>,
    /// The pool that stands for each set of members.
    pools: HashMap<Vec<ServiceId>, ServiceId>,
}

impl Topology {
    pub fn add_service(&mut self, name: &str, source: &str) -> ServiceId {
        let entry = self.entry(name, source);
        self.services.push(entry);
        ServiceId(self.services.len() - 1)
    }

    /// Adds a user group for a share, up to 1, of an entry point's traffic. No input tells the load, so the whole
    /// traffic is guessed to be 100 requests/s.
    pub fn add_users(&mut self, enter: ServiceId, share: f64, source: &str, origin: Origin) -> &mut Entry {
        let mut group = self.entry(&format!("{}-users", self[enter].name), source);
        let rate = ((share * 1e4).round() / 100.0).max(0.01);
        group.set("rate", format!("{rate} requests/s"), Origin::Guessed("the input has no load figures"));
        group.set("enter", self[enter].name.clone(), origin).uses.push(enter);
        let index = self.users.len();
        self.users.push(group);
        &mut self.users[index]
    }

    /// Returns a service that splits traffic among `members` in proportion to their instances, and adds it if
    /// necessary. It returns a single member itself, and `None` if there are no members.
    pub fn pool(&mut self, name: &str, source: &str, members: BTreeSet<ServiceId>) -> Option<ServiceId> {
        let members: Vec<ServiceId> = members.into_iter().collect();
        if members.len() < 2 {
            return members.first().copied();
        }
        if let Some(&pool) = self.pools.get(&members) {
            return Some(pool);
        }
        let split: Value = members.iter().map(|&member| (&self[member].name, self[member].size())).collect();
        let pool = self.add_service(&format!("{name}-pool"), source);
        self[pool].set("split", split, Origin::Read("its targets, by their instances")).uses.clone_from(&members);
        self[pool].role = members.iter().map(|&member| self[member].role).min().unwrap_or_default();
        self[pool].cluster = members.iter().find_map(|&member| self[member].cluster);
        self[pool].forwards_to = members.iter().flat_map(|&member| &self[member].forwards_to).copied().collect();
        self.pools.insert(members, pool);
        Some(pool)
    }

    /// Makes `caller` need these services. It skips the caller itself, and any service that uses the caller, such as
    /// its own pool.
    pub fn need(&mut self, caller: ServiceId, needs: impl IntoIterator<Item = ServiceId>, origin: Origin) {
        for need in needs {
            if self[caller].needs.len() >= MAX_NEEDS && !self[caller].needs.contains_key(&need) {
                return self.ask_about("only the first 50 dependencies were kept", caller);
            }
            if need != caller && self[need].uses.binary_search(&caller).is_err() {
                self[caller].needs.entry(need).or_insert(origin);
                self[caller].hinted.remove(&need);
            }
        }
    }

    /// Works like [`Self::need`], for dependencies at which the input only hints. A cycle loses these first.
    pub fn may_need(&mut self, caller: ServiceId, needs: impl IntoIterator<Item = ServiceId>, origin: Origin) {
        let new = Vec::from_iter(needs.into_iter().filter(|need| !self[caller].needs.contains_key(need)));
        self.need(caller, new.iter().copied(), origin);
        let Entry { needs, hinted, .. } = &mut self[caller];
        hinted.extend(new.into_iter().filter(|need| needs.contains_key(need)));
    }

    /// Returns the zones that a service, or else its hosts, may use.
    pub fn zones_of(&self, service: ServiceId) -> BTreeSet<&str> {
        let Some(places) = self[service].get("in") else {
            return self[service].uses.iter().flat_map(|host| self.zones_of(*host)).collect();
        };
        let places = match places {
            Value::Array(several) => several.as_slice(),
            only => std::slice::from_ref(only),
        };
        let mut zones = BTreeSet::new();
        for place in places.iter().filter_map(Value::as_str) {
            match self.sites.get(place) {
                Some(site) => zones.extend(site.zones.iter().map(String::as_str)),
                None => {
                    zones.insert(place);
                }
            }
        }
        zones
    }

    pub fn add_zone(&mut self, site: &str, zone: &str, origin: Origin) {
        let site = self.sites.entry(site.into()).or_default();
        if site.zones.insert(zone.into()) {
            site.origin = site.origin.max(Some(origin));
        }
    }

    /// Adds a warning about a subject. The message must not hold any text of the input.
    pub fn warn(&mut self, message: impl Into<Cow<'static, str>>, subject: &str) {
        self.warnings.add(message, subject);
    }

    /// Keeps a number of instances within the range of its autoscaler, and warns if that range allows other numbers.
    pub fn scale(
        &mut self,
        size: InstanceCount,
        min: Option<usize>,
        max: Option<usize>,
        source: &str,
    ) -> InstanceCount {
        let scaled = match (min, max) {
            (Some(min), _) if size.count < min => {
                InstanceCount { count: min, origin: Origin::Read("the minimum of its autoscaler") }
            }
            (_, Some(max)) if size.count > max => {
                InstanceCount { count: max, origin: Origin::Read("the maximum of its autoscaler") }
            }
            _ => size,
        };
        let count = scaled.count;
        if count > 0 && (min.is_some_and(|min| min < count) || max > Some(count)) {
            let message = "these keep their present size, whatever `min_size`, `max_size`, `max_capacity` or \
                `maxReplicas` allow; to simulate scaling, add `capacity_each` and `autoscale`";
            self.warn(message, source);
        }
        scaled
    }

    pub fn warn_about(&mut self, message: &'static str, service: ServiceId) {
        self.warn(message, &self[service].name.clone());
    }

    /// Warns, and gives the services of the input resource `source` an open question, so that no objective passes on
    /// their model alone.
    pub fn ask(&mut self, message: &str, source: &str) {
        self.warn(message.to_owned(), source);
        self.unmodeled.entry(label(source)).or_default().insert(message.into());
    }

    /// Warns and opens a question as [`Self::ask`] does, with the name of the service in the warning.
    pub fn ask_about(&mut self, message: &'static str, service: ServiceId) {
        self.warn_about(message, service);
        self.unmodeled.entry(self.services[service.0].source.clone()).or_default().insert(message.into());
    }

    /// Records that a client reads through a reader endpoint.
    pub fn read_from(&mut self, service: ServiceId, readers: Readers) {
        self[service].readers = self[service].readers.max(Some(readers));
    }

    /// Records that a client calls a service by this host name, which matters if that is a reader endpoint. Returns
    /// whether it is one.
    pub fn record_call(&mut self, service: ServiceId, host: &str) -> bool {
        let name = host.split('.').next().unwrap_or(host);
        let endpoint = self[service].read_only.iter().find(|(endpoint, _)| endpoint == name);
        let Some(&(_, readers)) = endpoint else { return false };
        self.read_from(service, readers);
        true
    }

    /// Returns whether there are any instances to simulate, and warns if there are none.
    pub fn check_has_instances(&mut self, count: usize, source: &str) -> bool {
        if count == 0 {
            self.warn("left out for having no instances", source);
        }
        count > 0
    }

    /// Records what became of a resource, for the summary of the import.
    pub fn record_disposition(&mut self, kind: &str, source: &str, disposition: Disposition) {
        match disposition {
            Disposition::Imported => self.imported += 1,
            Disposition::Irrelevant => *self.irrelevant.entry(label(kind)).or_default() += 1,
            Disposition::NotUnderstood => self.not_understood.push(label(source)),
        }
    }

    /// Creates an entry, and appends a number to its name if the name is taken or reserved.
    pub fn entry(&mut self, name: &str, source: &str) -> Entry {
        let base = identifier(name);
        let mut name = base.clone();
        while self.names.contains_key(&name) || self.sites.contains_key(&name) || name == "managed" {
            let uses = self.names.entry(base.clone()).or_insert(1);
            *uses += 1;
            name = format!("{base}-{uses}");
        }
        self.names.insert(name.clone(), 1);
        Entry { name, source: label(source), ..Entry::default() }
    }
}

impl Index<ServiceId> for Topology {
    type Output = Entry;

    fn index(&self, id: ServiceId) -> &Entry {
        &self.services[id.0]
    }
}

impl IndexMut<ServiceId> for Topology {
    fn index_mut(&mut self, id: ServiceId) -> &mut Entry {
        &mut self.services[id.0]
    }
}

/// Converts a name into one that is valid in a scenario and in a `-P` path.
pub(super) fn identifier(name: &str) -> String {
    // Characters without a width are kept, for the sake of decomposed accents, unless they are for formatting.
    let is_format = |c| matches!(c, '\u{ad}' | '\u{61c}' | '\u{200b}'..='\u{206f}' | '\u{fe00}'..);
    let is_letter = |c: char| c.is_alphanumeric() || c == '_' || (c.width() == Some(0) && !is_format(c));
    let words: Vec<&str> = name.split(|c| !is_letter(c)).filter(|word| !word.is_empty()).collect();
    if words.is_empty() { "unnamed".into() } else { words.join("-").chars().take(MAX_NAME).collect() }
}

/// Writes places as one name or as a list. A scenario deals instances out to the places in turn, so a repeating list is
/// cut to its period: `[a, b, a, b]` becomes `[a, b]`.
pub(super) fn rotation<T: AsRef<str> + PartialEq>(places: &[T]) -> Value {
    // The only period that is tried ends where the first place comes again.
    let period = places.iter().skip(1).position(|place| *place == places[0]).map_or(places.len(), |at| at + 1);
    let is_periodic = places.iter().zip(&places[period..]).all(|(a, b)| a == b);
    let shortest = if is_periodic { &places[..period] } else { places };
    match shortest {
        [] => Value::Null,
        [only] => only.as_ref().into(),
        several => several.iter().map(T::as_ref).collect(),
    }
}
