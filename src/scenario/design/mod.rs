//! The designs of a file: applies variants and settings, and turns the tree of each design into a checked `Scenario`.
//!
//! May use `syntax`, `model`, `grammar`, `query`, `expand`, `check` and `unused`.

pub(crate) mod inputs;
mod locate;
pub(crate) mod provenance;
pub(crate) mod setting;
pub(crate) mod variants;
pub mod waits;

use super::check::{UnknownFailures, check};
use super::model::without_place;
use super::model::{Assume, Ignored, Locality, OrNever, Rates, Scenario, site_number};
use super::unused::{Unused, Warnings};
use crate::expand::complete::{Assumption, Notes, complete};
use crate::expand::families::Families;
use crate::expand::guess::{self, guesses};
use crate::expand::limits::ProfileLimit;
use crate::expand::managed::{self, Carriers};
use crate::expand::reopened::Reopened;
use crate::expand::repeat::{self, Counts};
use crate::expand::shared::{self, Takers};
use crate::expand::shorthands::CountsPerPlace;
use crate::expand::{data, documented, load_units, merge, profile, recovery_order, shorthands, takes};
use crate::grammar::path::without_places;
use crate::grammar::shape;
use crate::model::Overload;
use crate::model::order::FileOrder;
use crate::query::check_depth::CheckDepths;
use crate::query::cluster::ClusterShape;
use crate::query::guest_size;
use crate::query::placement::{Volume, arrays_of_hosts};
use crate::query::{find, implied_site, list, listener, members, promotion, selector, standby, stored_on};
use crate::syntax::limits::{Budget, Total};
use crate::syntax::problem::{Lines, Place, Problems};
use crate::syntax::tree::Node;
use hadr_core::hashing::SharedHashMap;
use hadr_core::value::{Law, Span};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

/// The baseline or one variant of a file, with all short forms and defaults expanded.
#[derive(Clone)]
pub struct Design {
    /// The variant's key in `what_if`; empty for the baseline.
    pub name: String,
    /// The checked scenario, with the changes of the variant applied.
    pub scenario: Scenario,
    /// The defaults, profile values and guesses that the design relies on.
    pub assumed: Vec<Assumption>,
    /// What the file states, but the simulation does not follow.
    #[doc(hidden)]
    pub ignored: Vec<Ignored>,
    waits: Vec<waits::StatedWait>,
    lines: SharedHashMap<String, usize>,
    /// Whether the user has a file with these lines.
    pub(crate) has_file: bool,
    /// The text of that file, if it is YAML.
    pub(crate) yaml: Option<Arc<str>>,
    /// By path: the product profile that an object is `like`.
    products: HashMap<String, String>,
    /// By path: the `was` of a guess.
    former_values: HashMap<String, String>,
    pub(super) takers: Takers,
    pub(super) origins: Origins,
    /// The keys that a place of `in_each` sets for itself: `web@lisbon.instances`.
    overrides: HashSet<String>,
    /// By service: its `instances`, if they are stated for each place.
    #[doc(hidden)]
    pub counts_per_place: CountsPerPlace,
    /// Copies of the scenario with sampled values for its uncertain (`between`) durations. Empty if it has none.
    #[doc(alias = "uncertainty_samples")]
    pub guesses: Vec<Scenario>,
    /// How many designs the file has. Kept for callers; it does not affect a study.
    #[doc(alias = "design_count")]
    pub among: usize,
}

/// What tells an inherited value from one that an entry or a variant states itself.
#[derive(Clone)]
pub(super) struct Origins {
    /// By entry, such as `services.crm`: the name in its `like`.
    pub parents: HashMap<String, String>,
    /// By path: where its value begins, in bytes. Empty for a baseline without `parents`.
    pub offsets: SharedHashMap<String, u32>,
    pub families: Arc<Families>,
    /// By offset. Empty for the baseline.
    pub reopened: HashMap<u32, Reopened>,
    /// The keys that one site states for its link or user group: `links.fibre@branch-7.mttr`.
    pub site_keys: HashSet<String>,
}

impl Design {
    /// Whether a place of `in_each` sets a key of a service such as `web@lisbon` for itself.
    pub(super) fn is_overridden(&self, service: &str, key: &str) -> bool {
        self.overrides.contains(&format!("{service}.{key}"))
    }

    /// The path at which a key of a service such as `web@lisbon` takes effect.
    #[doc(hidden)]
    pub fn service_path(&self, service: &str, key: &str) -> String {
        match service.split_once('@') {
            Some((base, place)) if self.is_overridden(service, key) => {
                format!("services.{base}.in_each.{place}.{key}")
            }
            Some((base, _)) => format!("services.{base}.{key}"),
            None => format!("services.{service}.{key}"),
        }
    }

    /// Whether the file or a setting states the value at a path.
    #[doc(hidden)]
    pub fn states(&self, path: &str) -> bool {
        self.lines.contains_key(path)
    }

    /// All paths for which `states` holds, in alphabetical order.
    #[doc(hidden)]
    pub fn stated_paths(&self) -> BTreeSet<&str> {
        self.lines.keys().map(String::as_str).collect()
    }

    /// The assumptions that the file itself states, and lists under `guessed`.
    #[doc(hidden)]
    pub fn guessed(&self) -> impl Iterator<Item = &Assumption> {
        self.assumed.iter().filter(|one| one.assumed && self.lines.contains_key(&one.path))
    }

    /// The time that a guess has replaced, which makes that guess a requirement.
    #[doc(hidden)]
    pub fn former_value(&self, path: &str) -> Option<&str> {
        self.former_values.get(path).map(String::as_str)
    }

    /// The paths that take the value of a default such as `assume.data.throughput`. Empty for any other path.
    #[doc(hidden)]
    pub fn takers(&self, path: &str) -> &[String] {
        self.takers.get(path).map_or(&[], Vec::as_slice)
    }

    /// Like `guessed`, but a default is replaced by its value in each entry that takes it. Each comes with the path of
    /// its guess.
    #[doc(hidden)]
    pub fn uses_of_guesses(&self) -> Vec<(&str, Assumption)> {
        let mut uses = Vec::new();
        for guess in self.guessed() {
            let paths = self.takers.get(&*guess.path).map_or(std::slice::from_ref(&guess.path), Vec::as_slice);
            for path in paths {
                uses.push((&*guess.path, Assumption { path: without_places(path), ..guess.clone() }));
            }
        }
        uses
    }

    /// The name of the failover profile of a service, and where the product can do worse than this cluster's model.
    #[doc(hidden)]
    pub fn profile_limits(&self, name: &str) -> Vec<(&str, &'static ProfileLimit)> {
        let product = |key: &str| self.products.get(&format!("services.{name}.{key}")).map(String::as_str);
        let mut all = Vec::new();
        if let Some(product) = product("failover")
            && let Some(profile) = data::profile(product)
            && let Some(service) = self.scenario.services.get(name)
            && let Some(failover) = &service.failover
        {
            let limits = profile.limits_for(ClusterShape::of(&self.scenario, service, failover));
            all.extend(limits.into_iter().map(|limit| (product, limit)));
        }
        if let Some(product) = product("reschedule") {
            all.extend(data::scheduler_limits(product).iter().map(|limit| (product, limit)));
        }
        all
    }

    /// The profile of the scheduler of a host pool, if it has one.
    #[doc(hidden)]
    pub fn scheduler_profile(&self, pool: &str) -> Option<&str> {
        self.products.get(&format!("services.{pool}.reschedule")).map(String::as_str)
    }

    /// What the product of a service takes never to fail, although its users have to run it in one of their sites.
    #[doc(hidden)]
    pub fn own_voters(&self, service: &str) -> Option<&'static str> {
        let product = self.products.get(&format!("services.{service}.failover"))?;
        data::profile(product)?.documented.own_voters.as_deref()
    }

    /// The product of a service, and the shortest time for which its vendor keeps backups by default.
    #[doc(hidden)]
    pub fn shortest_retention(&self, service: &str) -> Option<(&str, Span)> {
        let product = self.products.get(&format!("services.{service}.failover"))?;
        Some((product.as_str(), data::profile(product)?.documented.retention?))
    }

    /// Lets the values that are defaults in `baseline` behave as defaults here too, although a setting has changed them.
    /// A stated health check, for example, also delays the discovery of a new primary.
    #[doc(hidden)]
    pub fn keep_defaults_of(&mut self, baseline: &Self) {
        for scenario in self.guesses.iter_mut().chain([&mut self.scenario]) {
            for (name, service) in &mut scenario.services {
                let Some(before) = baseline.scenario.services.get(name) else { continue };
                service.health_check_is_stated = before.health_check_is_stated;
                service.replacement_is_implied = before.replacement_is_implied;
                service.starts_at_failover = before.starts_at_failover;
                service.recovery_keys.clone_from(&before.recovery_keys);
            }
        }
    }

    /// Whether it uses several sites, some of which can fail. Its objectives then cover their outages.
    #[doc(hidden)]
    pub fn is_judged_on_sites(&self) -> bool {
        let sites = find::sites_in_use(&self.scenario);
        let can_fail =
            |site: &&str| self.scenario.places[*site].failures.as_ref().is_none_or(|modes| !modes.is_empty());
        sites.len() > 1 && sites.iter().any(can_fail)
    }

    /// Makes its objectives cover an outage of its only site, if it has just one.
    #[doc(hidden)]
    pub fn cover_only_site(&mut self) {
        if find::sites_in_use(&self.scenario).len() == 1 {
            for scenario in self.guesses.iter_mut().chain([&mut self.scenario]) {
                scenario.derived.covers_only_site = true;
            }
        }
    }

    /// The line, from 1, of a path such as `services.web.instances`, or of its nearest ancestor that the file states.
    pub fn line(&self, path: &str) -> Option<usize> {
        let owners = std::iter::successors(Some(path), |path| path.rsplit_once('.').map(|(owner, _)| owner));
        owners.into_iter().find_map(|path| self.lines.get(path).copied()).filter(|_| self.has_file)
    }
}

/// A design with `like`, `count`, `in_each` and shorthands expanded, and known to be within the limits on size.
pub(super) struct Draft<'t> {
    pub name: String,
    tree: Node<'t>,
    parents: HashMap<String, String>,
    families: Families,
    overrides: HashSet<String>,
    site_keys: HashSet<String>,
    counts_per_place: CountsPerPlace,
    counts: Counts,
    takers: Takers,
    carriers: Carriers,
}

impl<'t> Draft<'t> {
    pub fn new(name: &str, mut tree: Node<'t>, total: &mut Total, problems: &mut Problems) -> Option<Self> {
        let budget = &mut Budget::new(&tree);
        let mut parents = HashMap::new();
        let mut families = Families::default();
        // The keys of `assume` are no names, so a `like` below one is a product.
        for section in tree.entries_mut().iter_mut().filter(|section| section.name != "assume") {
            for entry in section.value.entries() {
                if let Some(parent) = entry.value.get("like").and_then(Node::text) {
                    parents.insert(format!("{}.{}", section.name, entry.name), parent.to_owned());
                }
            }
            families.add(section);
            merge::resolve_likes(&mut section.value, budget, problems)?;
        }
        let counts = Counts::of(&tree);
        problems.has_repeated_places = !counts.0.is_empty();
        let site_keys = repeat::site_keys(&tree, &counts);
        repeat::expand(&mut tree, &counts, budget, problems)?;
        let overrides = merge::expand_in_each(&mut tree, budget, problems)?;
        repeat::localize(&mut tree, &counts);
        let counts_per_place = shorthands::counts_per_place(&tree);
        shorthands::expand(&mut tree, budget, problems)?;
        let carriers = managed::add_carriers(&mut tree, problems);
        merge::add_implied(&mut tree);
        let takers = shared::inherit(&mut tree, budget, problems)?;
        total.add(&tree, 1 + guess::count(&tree), problems)?;
        Some(Self {
            name: name.to_owned(),
            tree,
            parents,
            families,
            overrides,
            site_keys,
            counts_per_place,
            counts,
            takers,
            carriers,
        })
    }

    pub fn complete(
        self,
        order: &FileOrder,
        lines: &Lines<'_>,
        warnings: &mut Warnings,
        unknown: &mut UnknownFailures,
        problems: &mut Problems,
    ) -> Option<Design> {
        let Self {
            name,
            mut tree,
            parents,
            families,
            overrides,
            site_keys,
            counts_per_place,
            counts,
            takers,
            carriers,
        } = self;
        problems.has_repeated_places = !counts.0.is_empty();
        profile::apply(&mut tree, &carriers);
        let order = order.extended(&tree, counts.0.clone());
        let mut notes = complete(&mut tree, shape::file(), problems);
        profile::drop_needless_replication(&mut tree, &mut notes);
        load_units::align(&mut tree);
        // Deserialization fails only if a required value is missing, which `complete` has reported.
        let scenario = |tree: &Node| {
            // Reading an owned value would compile the types of the model a second time.
            let mut scenario = Scenario::deserialize(&tree.json()).ok()?;
            scenario.order = order.clone();
            scenario.place_counts = counts.0.clone();
            for (site, place) in &mut scenario.places {
                place.title.take_if(|_| site_number(site, &counts.0).is_some());
            }
            for (name, link) in &mut scenario.links {
                link.states_zero_latency =
                    link.latency.0 == 0.0 && notes.positions.contains_key(&format!("links.{name}.latency"));
            }
            for objective in scenario.objectives.values_mut() {
                selector::summarize_lists(objective);
            }
            for (name, service) in &mut scenario.services {
                service.runs_on = service.host_pools.first().cloned();
                service.replacement_is_implied = service.replaced_after.is_some()
                    && !notes.positions.contains_key(&format!("services.{name}.replaced_after"));
                service.health_check_is_stated = notes.positions.contains_key(&format!("services.{name}.health_check"));
                if let Some(profile) = profile::of_service(name, &notes) {
                    service.traits = profile.traits;
                }
                // With a size, the duration is only the fixed part of a restore.
                let is_default = !notes.positions.contains_key(&format!("services.{name}.restore.duration"));
                if is_default
                    && service.data.is_some()
                    && let Some(restore) = &mut service.restore
                {
                    restore.duration = Law::Fixed(Span(0.0));
                }
            }
            crate::expand::min_available::resolve(&mut scenario);
            if !notes.positions.contains_key("places") {
                let is_named = |site: &str| notes.names.iter().any(|(_, _, name)| name == site);
                implied_site::spare_managed_services(&mut scenario, &is_named);
            }
            managed::mark(&mut scenario, &carriers);
            promotion::mark_stated(&mut scenario, &|path| notes.positions.contains_key(path));
            listener::mark_users(&mut scenario, &|path| notes.positions.contains_key(path));
            standby::mark_groups(&mut scenario, &|name| starts_at_failover(name, tree, &notes));
            stored_on::mark_storage(&mut scenario);
            guest_size::mark_pools(&mut scenario);
            crate::expand::overload::refuse_by_default(&mut scenario, &|path| notes.positions.contains_key(path));
            mark_untimed_incidents(&mut scenario, &|path| notes.positions.contains_key(path));
            recovery_order::apply(&mut scenario);
            list::mark(&mut scenario, notes.positions.keys());
            Some(scenario)
        };
        let mut guesses: Vec<Scenario> = guesses(&tree).iter().filter_map(scenario).collect();
        let mut scenario = scenario(&tree)?;
        for sample in guesses.iter_mut().chain([&mut scenario]) {
            documented::apply(sample, &mut notes);
            takes::apply(sample, &mut notes);
        }
        let ignored = check(&scenario, &notes, problems);
        if problems.errors() == 0 {
            unknown.add(&scenario, &notes, problems);
            recovery_order::check_names(&scenario, &tree, problems);
        }
        let mut unused = if problems.errors() == 0 { Unused::of(&scenario) } else { Unused::default() };
        let is_untaken = |path: &str| takers.get(path).is_some_and(Vec::is_empty);
        for default in takers.keys().filter(|default| is_untaken(default)) {
            // A guess that every entry has answered for itself is no mistake.
            if notes.guessed.iter().all(|guess| guess.path != *default) {
                unused.add_untaken(default);
            }
        }
        warnings.add(&name, (&scenario, &tree), &unused, &notes.positions);
        let waits = waits::find(&mut scenario, &tree, &unused);
        let demand = scenario.stated_demand();
        for sample in guesses.iter_mut().chain([&mut scenario]) {
            sample.scale_demand(demand);
        }
        let Notes { positions, mut defaults, mut guessed, former_values, products, .. } = notes;
        guessed.retain(|guess| !is_untaken(&guess.path));
        defaults.retain(|(path, _)| !unused.contains(path) && !is_inherited_check(path, &scenario));
        defaults.retain(|(path, _)| !is_replaced_by_size(path, &scenario));
        if scenario.is_list_without_rates() {
            defaults.retain(|(path, _)| !list::is_on_other_failures(path));
        }
        let mut assumed = BTreeMap::new();
        if problems.errors() == 0 {
            assume_no_detection(&scenario, &mut defaults, &mut assumed);
        }
        for assumption in guessed.into_iter().chain(defaults.into_iter().map(|(_, default)| default)) {
            assumed.insert(assumption.path.clone(), assumption);
        }
        assume_overload(&scenario, &positions, &unused, &mut assumed);
        assume_joint_tests(&scenario, &unused, &mut assumed);
        assume_whole_slas(&carriers, &mut assumed);
        if problems.errors() == 0 {
            assume_check_depths(&scenario, &unused, &mut assumed);
            assume_stretched_clusters(&scenario, &mut assumed);
            assume_volumes(&scenario, &mut assumed);
            assume_arrays(&scenario, &mut assumed);
        }
        let families = Arc::new(families);
        let mut origins =
            Origins { parents, offsets: SharedHashMap::default(), families, reopened: HashMap::new(), site_keys };
        if !origins.parents.is_empty() || !name.is_empty() {
            origins.offsets = positions.iter().map(|(path, place)| (path.clone(), place.start)).collect();
        }
        let lines = positions.into_iter().map(|(path, place)| (path, lines.line(place.start as usize))).collect();
        Some(Design {
            name,
            scenario,
            assumed: assumed.into_values().collect(),
            ignored,
            waits,
            lines,
            has_file: true,
            yaml: None,
            products,
            former_values,
            takers,
            origins,
            overrides,
            counts_per_place,
            guesses,
            among: 1,
        })
    }
}

/// Whether the file gives a group a cluster manager or its own `shared_storage`, and leaves open how its standbys wait.
fn starts_at_failover(service: &str, design: &Node<'_>, notes: &Notes) -> bool {
    let path = format!("services.{service}.failover");
    let states = |key: &str| notes.positions.contains_key(&format!("{path}.{key}"));
    let is_shared = design
        .descend(&["services", service, "failover", "shared_storage"])
        .is_some_and(|value| value.read().unwrap_or(false));
    let is_managed = notes.products.get(&path).is_some_and(|product| data::has_shared_storage(product));
    let is_shared_disk = is_shared && states("shared_storage") && !is_managed;
    (is_shared_disk || profile::has_cluster_manager(service, notes)) && !states("standby")
}

/// Whether a value is in the copy of `assume.health_check` that a service has. It is listed once, under `assume`.
fn is_inherited_check(path: &str, scenario: &Scenario) -> bool {
    let owner = path.strip_prefix("services.").and_then(|path| path.rsplit_once(".health_check."));
    let service = owner.and_then(|(name, _)| scenario.services.get(name));
    scenario.assume.health_check.is_some()
        && service.is_some_and(|service| !service.health_check_is_stated && service.members.is_empty())
}

/// Whether a path is the duration of a restore whose time follows from the size of the data.
fn is_replaced_by_size(path: &str, scenario: &Scenario) -> bool {
    let name = path.strip_prefix("services.").and_then(|path| path.strip_suffix(".restore.duration"));
    name.and_then(|name| scenario.services.get(name)).is_some_and(|service| service.data.is_some())
}

/// Marks the first event of each incident if it has no `at`.
fn mark_untimed_incidents(scenario: &mut Scenario, states: &dyn Fn(&str) -> bool) {
    for (name, events) in &mut scenario.incidents {
        if let Some(first) = (0..events.len()).min_by(|&a, &b| events[a].at.0.total_cmp(&events[b].at.0)) {
            events[first].is_untimed = !states(&format!("incidents.{name}.{}.at", first + 1));
        }
    }
}

/// The default for `overload` is an assumption only where there is a capacity to exceed.
fn assume_overload(
    scenario: &Scenario,
    positions: &SharedHashMap<String, Place>,
    unused: &Unused,
    assumed: &mut BTreeMap<String, Assumption>,
) {
    for (name, service) in &scenario.services {
        let key = format!("services.{name}.overload");
        if service.overload == Overload::Refuse && !positions.contains_key(&key) && !unused.contains(&key) {
            let path = format!("services.{}.overload", without_place(name));
            let source = "servers above their capacity refuse the excess; see `serve`, `crash` and `collapses`".into();
            assumed.insert(
                path.clone(),
                Assumption { path, value: "refuse".into(), source, assumed: true, decides: false },
            );
        }
    }
}

/// The depth of a health check is an assumption only where it has dependencies to see.
fn assume_check_depths(scenario: &Scenario, unused: &Unused, assumed: &mut BTreeMap<String, Assumption>) {
    let depths = CheckDepths::of(scenario);
    for (name, service) in &scenario.services {
        let is_open = service.health_check.as_ref().is_some_and(|check| check.deep.is_none());
        let is_deep = depths.is_deep(name);
        if !is_open || (!is_deep && unused.contains(&format!("services.{name}.health_check.deep"))) {
            continue;
        }
        let source = if is_deep {
            "a deep check, which sees dependencies, since instances can lose them separately"
        } else {
            "a shallow check, which sees no dependencies, since all instances lose them together"
        };
        let path = format!("services.{}.health_check.deep", without_place(name));
        if is_deep || !assumed.contains_key(&path) {
            let value = is_deep.to_string();
            assumed
                .insert(path.clone(), Assumption { path, value, source: source.into(), assumed: true, decides: false });
        }
    }
}

/// A passive member does not have the default health check.
fn assume_no_detection(
    scenario: &Scenario,
    defaults: &mut Vec<(String, Assumption)>,
    assumed: &mut BTreeMap<String, Assumption>,
) {
    for (name, is_replaced) in members::passive_members(scenario) {
        let check = format!("services.{name}.health_check.");
        defaults.retain(|(path, _)| !path.starts_with(&check));
        if is_replaced {
            let path = format!("services.{}.health_check.noticed_after", without_place(name));
            let source =
                "a member with one instance and no `health_check` is replaced at once, like a power feed".into();
            assumed
                .insert(path.clone(), Assumption { path, value: "0 s".into(), source, assumed: true, decides: false });
        }
    }
}

/// Instances that a file counts per site are easily taken to stay there, so this is always a key assumption.
fn assume_stretched_clusters(scenario: &Scenario, assumed: &mut BTreeMap<String, Assumption>) {
    for (name, _) in scenario.services.iter().filter(|(_, service)| service.is_stretched(scenario)) {
        if scenario.volume(name).area() != Locality::Anywhere {
            continue;
        }
        let path = format!("services.{name}.placement.within");
        let source = "a stretched cluster, whose guests restart in another site; `site` keeps them in theirs".into();
        assumed.insert(path.clone(), Assumption { path, value: "null".into(), source, assumed: true, decides: true });
    }
}

/// `tested` states an interval, but no dates. A pair that is tested on different dates is down a quarter less.
fn assume_joint_tests(scenario: &Scenario, unused: &Unused, assumed: &mut BTreeMap<String, Assumption>) {
    let Assume { server, zone, site, link, .. } = &scenario.assume;
    let mut modes: Vec<(String, &Rates)> = Vec::new();
    for (kind, rates) in [("server", server), ("zone", zone), ("site", site), ("link", link)] {
        modes.push((format!("assume.{kind}"), rates));
    }
    let places = scenario.places.iter().map(|(name, place)| ("places", name, &place.failures));
    let links = scenario.links.iter().map(|(name, link)| ("links", name, &link.failures));
    let services = scenario.services.iter().map(|(name, service)| ("services", name, &service.failures));
    for (section, owner, failures) in places.chain(links).chain(services) {
        for (mode, rates) in failures.iter().flatten() {
            modes.push((format!("{section}.{owner}.failures.{mode}"), rates));
        }
    }

    for (mode, rates) in modes {
        if matches!(rates.tested, Some(OrNever::After(_))) && !unused.contains(&format!("{mode}.tested")) {
            // The path is that of the mode, because `tested` itself is stated and no key sets the dates.
            let path = without_places(&mode);
            let value = "tested together".into();
            let source = "the usual schedule for redundant components, and the pessimistic one".into();
            assumed.insert(path.clone(), Assumption { path, value, source, assumed: false, decides: false });
        }
    }
}

/// Some readers mean an SLA for each server.
fn assume_whole_slas(carriers: &Carriers, assumed: &mut BTreeMap<String, Assumption>) {
    for (carrier, owner) in carriers {
        let internal = format!("services.{}", without_place(carrier));
        assumed.retain(|path, _| !path.starts_with(&internal));
        // The path is that of the service, because `sla` itself is stated and no key sets its reading.
        let path = format!("services.{}", without_place(owner));
        let value = "one SLA for all instances".into();
        let source = "outages of the whole service, beyond its failovers; for one server, state `mtbf`".into();
        assumed.insert(path.clone(), Assumption { path, value, source, assumed: false, decides: false });
    }
}

/// Whether data follows an instance out of a failed place decides between minutes and the whole outage.
fn assume_volumes(scenario: &Scenario, assumed: &mut BTreeMap<String, Assumption>) {
    for (name, service) in scenario.services.iter().filter(|(_, service)| service.is_mobile()) {
        let source = match scenario.volume(name) {
            Volume::Shared(_) => continue,
            _ if !scenario.can_change_places(service) => continue,
            Volume::Local => {
                "local storage, so an instance waits for its failed place; `site` or `anywhere` means shared".into()
            }
            Volume::Datastore(store, Locality::Site) => {
                format!(
                    "shared storage on {store}, so the data follows an instance within its site; `zone` keeps it in place"
                )
            }
            Volume::Datastore(store, _) => {
                format!("shared storage on {store}, so the data follows an instance; `zone` keeps it in place")
            }
        };
        let path = format!("services.{name}.placement.within");
        assumed.insert(path.clone(), Assumption { path, value: "null".into(), source, assumed: true, decides: true });
    }
}

/// Whether a guest has its disks on a service decides whether the destruction of that service erases its data.
fn assume_arrays(scenario: &Scenario, assumed: &mut BTreeMap<String, Assumption>) {
    for (name, _) in scenario.services.iter().filter(|(_, service)| service.runs_on.is_some()) {
        let mut arrays: Vec<&str> = arrays_of_hosts(scenario, name).into_iter().map(crate::without_place).collect();
        arrays.dedup();
        if !arrays.is_empty() {
            let path = format!("services.{name}.stored_on");
            let source = format!(
                "its data is destroyed with {}, which its hosts need; `local` means that it is not",
                arrays.join(" or ")
            );
            assumed
                .insert(path.clone(), Assumption { path, value: "null".into(), source, assumed: true, decides: true });
        }
    }
}
