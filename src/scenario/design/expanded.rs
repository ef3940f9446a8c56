//! Turns the tree of one design into a checked [`Design`], in two steps.
//!
//! [`ExpandedDesign::new`] runs the expansions that can make the tree grow, within the limits on its size.
//! [`ExpandedDesign::complete`] then fills in profiles and defaults, builds the scenario and checks it.

use super::{Design, Origins, assumptions, waits};
use crate::check::{UnknownFailures, check};
use crate::expand::complete::{Notes, complete};
use crate::expand::families::Families;
use crate::expand::guess::{self, guesses};
use crate::expand::managed::{self, Carriers};
use crate::expand::repeat::{self, Counts};
use crate::expand::shared::{self, Takers};
use crate::expand::shorthands::CountsPerPlace;
use crate::expand::{
    data, documented, events, load_units, merge, min_available, notice, overload, profile, recovery_order, shorthands,
    takes,
};
use crate::grammar::shape;
use crate::model::order::FileOrder;
use crate::model::{Scenario, Service, site_number};
use crate::query::{guest_size, implied_site, list, listener, promotion, selector, standby, stored_on};
use crate::syntax::limits::{Budget, Total};
use crate::syntax::problem::{Lines, Problems};
use crate::syntax::tree::Node;
use crate::unused::{Unused, Warnings};
use hadr_core::value::{Law, Span};
use serde::Deserialize;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// A design with `like`, `count`, `in_each` and shorthands expanded, and known to be within the limits on size.
pub(super) struct ExpandedDesign<'t> {
    pub name: String,
    tree: Node<'t>,
    /// The name in the `like` of each entry, by the path of the entry.
    parents: HashMap<String, String>,
    families: Families,
    /// The keys that a place of `in_each` sets for itself, such as `web@lisbon.instances`.
    overrides: HashSet<String>,
    /// The keys that one site of a repeated place states for its link or user group.
    site_keys: HashSet<String>,
    counts_per_place: CountsPerPlace,
    /// The number of sites of each place with a `count`.
    counts: Counts,
    /// The paths that take each shared default under `assume`.
    takers: Takers,
    /// The internal services that simulate the outages of an `sla`.
    carriers: Carriers,
}

impl<'t> ExpandedDesign<'t> {
    /// Expands the tree of a design, and adds its size to `total`. Returns `None` if it exceeds a limit.
    pub fn new(name: &str, mut tree: Node<'t>, total: &mut Total, problems: &mut Problems) -> Option<Self> {
        let budget = &mut Budget::new(&tree);
        let mut parents = HashMap::new();
        let mut families = Families::default();
        // Under `assume`, a `like` names a product profile instead of another entry.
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
        events::sort_by_kind(&mut tree, &counts);
        let takers = shared::inherit(&mut tree, budget, problems)?;
        // The design is built once as stated, and once more for each sample of its uncertain durations.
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

    /// Fills in profiles and defaults, builds the scenario and checks it. Returns `None` if a required value is
    /// missing.
    pub fn complete(
        mut self,
        order: &FileOrder,
        lines: &Lines<'_>,
        warnings: &mut Warnings,
        unknown: &mut UnknownFailures,
        problems: &mut Problems,
    ) -> Option<Design> {
        problems.has_repeated_places = !self.counts.0.is_empty();
        profile::apply(&mut self.tree, &self.carriers);
        let order = order.extended(&self.tree, self.counts.0.clone());
        let mut notes = complete(&mut self.tree, shape::file(), problems);
        profile::drop_needless_replication(&mut self.tree, &mut notes);
        load_units::align(&mut self.tree);

        // The stated design and each sample of its uncertain durations become a scenario.
        let mut guesses: Vec<Scenario> =
            guesses(&self.tree).iter().filter_map(|sample| self.build_scenario(sample, &order, &notes)).collect();
        let mut scenario = self.build_scenario(&self.tree, &order, &notes)?;
        for sample in guesses.iter_mut().chain([&mut scenario]) {
            documented::apply(sample, &mut notes);
            takes::apply(sample, &mut notes);
        }
        notice::note_assumptions(&scenario, &mut notes);

        let ignored = check(&scenario, &notes, problems);
        if problems.errors() == 0 {
            unknown.add(&scenario, &notes, problems);
            recovery_order::check_names(&scenario, &self.tree, problems);
        }
        let is_valid = problems.errors() == 0;
        let mut unused = if is_valid { Unused::of(&scenario) } else { Unused::default() };
        self.mark_untaken_defaults(&mut notes, &mut unused);
        warnings.add(&self.name, &scenario, &self.tree, &unused, &notes.positions);

        let waits = waits::find(&mut scenario, &self.tree, &unused);
        let demand = scenario.stated_demand();
        for sample in guesses.iter_mut().chain([&mut scenario]) {
            sample.scale_demand(demand);
        }
        let assumed = assumptions::collect(&scenario, &mut notes, &unused, &self.carriers, is_valid);

        let Notes { positions, former_values, products, .. } = notes;
        let mut origins = Origins {
            parents: self.parents,
            offsets: HashMap::new(),
            families: Arc::new(self.families),
            reopened: HashMap::new(),
            site_keys: self.site_keys,
        };
        // Offsets only serve to recognize inherited values, which a baseline without `like` does not have.
        if !origins.parents.is_empty() || !self.name.is_empty() {
            origins.offsets = positions.iter().map(|(path, place)| (path.clone(), place.start)).collect();
        }
        let lines = positions.into_iter().map(|(path, place)| (path, lines.line(place.start as usize))).collect();
        Some(Design {
            name: self.name,
            scenario,
            assumed,
            ignored,
            waits,
            lines,
            has_file: true,
            yaml: None,
            settings: Vec::new(),
            products,
            former_values,
            takers: self.takers,
            origins,
            overrides: self.overrides,
            counts_per_place: self.counts_per_place,
            guesses,
            among: 1,
        })
    }

    /// Deserializes a completed tree, and sets the fields that no key states. `tree` is that of the design, or of one
    /// of its samples.
    ///
    /// Returns `None` only if a required value is missing, which [`complete`] has reported.
    fn build_scenario(&self, tree: &Node<'_>, order: &FileOrder, notes: &Notes) -> Option<Scenario> {
        let states = |path: &str| notes.positions.contains_key(path);
        // The JSON is borrowed: to read an owned value would compile the deserializers of the model a second time.
        let mut scenario = Scenario::deserialize(&tree.json()).ok()?;
        scenario.order = order.clone();
        scenario.place_counts = self.counts.0.clone();
        for (site, place) in &mut scenario.places {
            if site_number(site, &self.counts.0).is_some() {
                place.title = None;
            }
        }
        for (name, link) in &mut scenario.links {
            link.states_zero_latency = link.latency.0 == 0.0 && states(&format!("links.{name}.latency"));
        }
        for objective in scenario.objectives.values_mut() {
            selector::summarize_lists(objective);
        }
        for (name, service) in &mut scenario.services {
            derive_service_fields(name, service, notes);
        }
        min_available::resolve(&mut scenario);
        if !states("places") {
            let is_named = |site: &str| notes.references.iter().any(|reference| reference.name == site);
            implied_site::exempt_managed_services(&mut scenario, &is_named);
        }
        managed::mark(&mut scenario, &self.carriers);
        promotion::mark_stated(&mut scenario, &states);
        listener::mark_users(&mut scenario, &states);
        standby::mark_groups(&mut scenario, &|name| starts_at_failover(name, tree, notes));
        stored_on::mark_storage(&mut scenario);
        guest_size::mark_pools(&mut scenario);
        overload::refuse_by_default(&mut scenario, &states);
        notice::apply(&mut scenario, &states);
        mark_untimed_incidents(&mut scenario, &states);
        recovery_order::apply(&mut scenario);
        list::mark(&mut scenario, notes.positions.keys());
        Some(scenario)
    }

    /// Marks each default under `assume` that no entry takes as unused. A guessed default is dropped from the guesses
    /// instead and gets no warning, since entries are expected to replace a guess with their own values.
    fn mark_untaken_defaults(&self, notes: &mut Notes, unused: &mut Unused) {
        for (default, takers) in &self.takers {
            if takers.is_empty() && notes.guessed.iter().all(|guess| guess.path != *default) {
                unused.add_untaken(default);
            }
        }
        notes.guessed.retain(|guess| !self.takers.get(&*guess.path).is_some_and(Vec::is_empty));
    }
}

/// Sets the fields of a service that follow from its product profile, or from which keys the file states.
fn derive_service_fields(name: &str, service: &mut Service, notes: &Notes) {
    let states = |key: &str| notes.positions.contains_key(&format!("services.{name}.{key}"));
    service.runs_on = service.host_pools.first().cloned();
    service.replacement_is_implied = service.replaced_after.is_some() && !states("replaced_after");
    service.health_check_is_stated = states("health_check");
    if let Some(profile) = profile::of_service(name, notes) {
        service.traits = profile.traits;
        service.traits.implies_failback &= !states("failover.failback");
    }
    // With a size, the duration is only the fixed part of a restore.
    if !states("restore.duration")
        && service.data.is_some()
        && let Some(restore) = &mut service.restore
    {
        restore.duration = Law::Fixed(Span(0.0));
    }
}

/// Whether the standbys of a group must start the service at a failover. That is assumed if the file gives the group a
/// cluster manager or its own `shared_storage`, and does not state `failover.standby`.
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

/// Marks the first event of each incident as untimed if the file states no `at` for it.
fn mark_untimed_incidents(scenario: &mut Scenario, states: &dyn Fn(&str) -> bool) {
    for (name, events) in &mut scenario.incidents {
        if let Some(first) = (0..events.len()).min_by(|&a, &b| events[a].at.0.total_cmp(&events[b].at.0)) {
            events[first].is_untimed = !states(&format!("incidents.{name}.{}.at", first + 1));
        }
    }
}
