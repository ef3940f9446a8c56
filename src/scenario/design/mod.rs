//! Builds the designs of a file. A *design* is the baseline, or one of the variants under `what_if`.
//!
//! This module applies the variants and the command-line settings, and turns the tree of each design into a checked
//! [`Scenario`]. A [`Design`] also remembers where each value came from, so that messages can point to a line.
//!
//! May use `syntax`, `model`, `grammar`, `query`, `expand`, `check` and `unused`.

mod assumptions;
mod expanded;
pub(crate) mod inputs;
mod locate;
pub(crate) mod provenance;
pub(crate) mod setting;
pub(crate) mod variants;
pub mod waits;

use crate::expand::complete::Assumption;
use crate::expand::data;
use crate::expand::families::Families;
use crate::expand::limits::ProfileLimit;
use crate::expand::notice;
use crate::expand::reopened::Reopened;
use crate::expand::shared::Takers;
use crate::expand::shorthands::CountsPerPlace;
use crate::grammar::path::without_places;
use crate::model::{Ignored, Scenario};
use crate::query::cluster::ClusterShape;
use crate::query::find;
use hadr_core::value::Span;
use std::collections::{BTreeSet, HashMap, HashSet};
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
    /// The statements of the file that the simulation does not follow.
    #[doc(hidden)]
    pub ignored: Vec<Ignored>,
    /// The times of a recovery that the file states.
    waits: Vec<waits::StatedWait>,
    /// The line of each value that the file or a setting states, by its path.
    lines: HashMap<String, usize>,
    /// Whether the user has a file with these lines.
    pub(crate) has_file: bool,
    /// The text of that file, if it is YAML.
    pub(crate) yaml: Option<Arc<str>>,
    /// The settings that override that text. A variant has only those that take precedence over its own values.
    pub(crate) settings: Vec<setting::Setting>,
    /// The name of the product profile that an object is `like`, by the path of the object.
    products: HashMap<String, String>,
    /// The value that a guess has replaced (its `was`), by the path of the guess.
    former_values: HashMap<String, String>,
    /// The paths that take each shared default under `assume`.
    pub(super) takers: Takers,
    pub(super) origins: Origins,
    /// The keys that a place of `in_each` sets for itself: `web@lisbon.instances`.
    overrides: HashSet<String>,
    /// The `instances` of the services that state a number for each place.
    #[doc(hidden)]
    pub counts_per_place: CountsPerPlace,
    /// Copies of the scenario with sampled values for its uncertain (`between`) durations. Empty if it has none.
    #[doc(alias = "uncertainty_samples")]
    pub guesses: Vec<Scenario>,
    /// The number of designs that were read from the file together, including this design. A study lets designs share
    /// a memo of their simulated incidents only if there are several.
    #[doc(alias = "design_count")]
    pub among: usize,
}

/// The records that distinguish an inherited value from one that an entry or a variant states itself.
#[derive(Clone)]
pub(super) struct Origins {
    /// The name in the `like` of each entry, by the path of the entry, such as `services.crm`.
    pub parents: HashMap<String, String>,
    /// The byte offset at which each value begins, by its path. It is empty for a baseline without [`Self::parents`].
    pub offsets: HashMap<String, u32>,
    /// The entries that are related through `like`.
    pub families: Arc<Families>,
    /// The objects of the baseline that the variant changes, by the byte offset of the variant's key for each. It is
    /// empty for the baseline.
    pub reopened: HashMap<u32, Reopened>,
    /// The keys that one site states for its link or user group: `links.fibre@branch-7.mttr`.
    pub site_keys: HashSet<String>,
}

impl Design {
    /// Whether a place of `in_each` sets a key of a service such as `web@lisbon` for itself.
    pub(super) fn is_overridden(&self, service: &str, key: &str) -> bool {
        self.overrides.contains(&format!("{service}.{key}"))
    }

    /// Returns the path at which a key of a service such as `web@lisbon` takes effect.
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

    /// Returns all paths for which [`Self::states`] holds, in alphabetical order.
    #[doc(hidden)]
    pub fn stated_paths(&self) -> BTreeSet<&str> {
        self.lines.keys().map(String::as_str).collect()
    }

    /// Returns the assumptions that the file itself states, and lists under `guessed`.
    #[doc(hidden)]
    pub fn guessed(&self) -> impl Iterator<Item = &Assumption> {
        self.assumed.iter().filter(|assumption| assumption.assumed && self.lines.contains_key(&assumption.path))
    }

    /// Returns the time that the guess at a path has replaced. A guess that replaces a time is a requirement.
    #[doc(hidden)]
    pub fn former_value(&self, path: &str) -> Option<&str> {
        self.former_values.get(path).map(String::as_str)
    }

    /// Returns the paths that take the value of a default such as `assume.data.throughput`. The result is empty for a
    /// path that is not such a default.
    #[doc(hidden)]
    pub fn takers(&self, path: &str) -> &[String] {
        self.takers.get(path).map_or(&[], Vec::as_slice)
    }

    /// Returns each use of a guess, together with the path at which the guess is stated. A guessed default under
    /// `assume` is used once in each entry that takes it; any other guess is used only at its own path.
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

    /// Returns the situations in which the failover product or the scheduler of a service can do worse than its model,
    /// each with the name of the product.
    #[doc(hidden)]
    pub fn profile_limits(&self, name: &str) -> Vec<(&str, &'static ProfileLimit)> {
        let product = |key: &str| self.products.get(&format!("services.{name}.{key}")).map(String::as_str);
        let mut found = Vec::new();
        if let Some(product) = product("failover")
            && let Some(profile) = data::profile(product)
            && let Some(service) = self.scenario.services.get(name)
            && let Some(failover) = &service.failover
        {
            let limits = profile.limits_for(ClusterShape::of(&self.scenario, service, failover));
            found.extend(limits.into_iter().map(|limit| (product, limit)));
        }
        if let Some(product) = product("reschedule") {
            found.extend(data::scheduler_limits(product).iter().map(|limit| (product, limit)));
        }
        found
    }

    /// Returns the name of the product profile of a host pool's scheduler, if it has one.
    #[doc(hidden)]
    pub fn scheduler_profile(&self, pool: &str) -> Option<&str> {
        self.products.get(&format!("services.{pool}.reschedule")).map(String::as_str)
    }

    /// Describes the voters or the witness that the product profile of a service treats as never failing, although the
    /// customer has to run them in one of their own sites.
    #[doc(hidden)]
    pub fn self_hosted_voters(&self, service: &str) -> Option<&'static str> {
        let product = self.products.get(&format!("services.{service}.failover"))?;
        data::profile(product)?.documented.own_voters.as_deref()
    }

    /// Returns the name of a service's failover product, and the shortest time for which it keeps backups by default.
    #[doc(hidden)]
    pub fn shortest_retention(&self, service: &str) -> Option<(&str, Span)> {
        let product = self.products.get(&format!("services.{service}.failover"))?;
        Some((product.as_str(), data::profile(product)?.documented.retention?))
    }

    /// Returns the name of a service's failover product, and the time that its vendor gives for a whole failback.
    #[doc(hidden)]
    pub fn documented_failback(&self, service: &str) -> Option<(&str, Span)> {
        let product = self.products.get(&format!("services.{service}.failover"))?;
        Some((product.as_str(), data::profile(product)?.documented.failback?))
    }

    /// Returns the name of a service's failover product, and its `promotion` for clients with a longer timeout.
    #[doc(hidden)]
    pub fn promotion_for_slow_clients(&self, service: &str) -> Option<(&str, Span)> {
        let product = self.products.get(&format!("services.{service}.failover"))?;
        Some((product.as_str(), data::profile(product)?.documented.slow_clients?))
    }

    /// Makes the values that are defaults in `baseline` behave as defaults here too, although a setting has changed
    /// them.
    ///
    /// Stating a value can have an effect of its own. For example, a stated health check also delays the discovery of a
    /// new primary, and a stated `decide` shortens the default `notice`.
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
            for (name, person) in &mut scenario.people {
                if let Some(before) = baseline.scenario.people.get(name)
                    && !baseline.states(&format!("people.{name}.decide"))
                    && !self.lines.contains_key(&format!("people.{name}.notice"))
                {
                    person.notice = before.notice.clone();
                }
            }
        }
    }

    /// Derives each default `notice` again, after the caller has changed a `decide` in the scenario.
    #[doc(hidden)]
    pub fn update_default_notices(&mut self) {
        notice::apply(&mut self.scenario, &|path| self.lines.contains_key(path));
    }

    /// Whether the design uses several sites, some of which can fail. Its objectives then cover their outages.
    #[doc(hidden)]
    pub fn is_judged_on_sites(&self) -> bool {
        let sites = find::sites_in_use(&self.scenario);
        let can_fail =
            |site: &&str| self.scenario.places[*site].failures.as_ref().is_none_or(|modes| !modes.is_empty());
        sites.len() > 1 && sites.iter().any(can_fail)
    }

    /// Makes the objectives cover an outage of the only site. It has no effect on a design with several sites.
    #[doc(hidden)]
    pub fn cover_only_site(&mut self) {
        if find::sites_in_use(&self.scenario).len() == 1 {
            for scenario in self.guesses.iter_mut().chain([&mut self.scenario]) {
                scenario.derived.covers_only_site = true;
            }
        }
    }

    /// Returns a path as `-P` takes it. Each key with `=` is put in double quotes, since the first bare `=` ends the
    /// path of a setting.
    #[doc(hidden)]
    pub fn quoted_path(&self, path: &str) -> String {
        if !path.contains('=') || path.contains('"') {
            return path.into();
        }
        let mut keys = Vec::new();
        let mut start = 0;
        while start < path.len() {
            // A name may contain dots, so a key extends until the path so far is one that the file has.
            let ends = || path[start..].match_indices('.').map(|(dot, _)| start + dot).chain([path.len()]);
            let end = ends().find(|&end| self.states(&path[..end])).or(ends().next()).unwrap_or(path.len());
            let key = &path[start..end];
            keys.push(if key.contains('=') { format!("\"{key}\"") } else { key.into() });
            start = end + 1;
        }
        keys.join(".")
    }

    /// Returns the line of a path such as `services.web.instances`, or of its nearest ancestor that the file states.
    /// Lines are numbered from 1.
    pub fn line(&self, path: &str) -> Option<usize> {
        if !self.has_file {
            return None;
        }
        ancestors(path).find_map(|path| self.lines.get(path).copied())
    }
}

/// Returns a path and the paths of the objects around it, from the inside out: `a.b.c`, `a.b` and `a`.
fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(path), |path| path.rsplit_once('.').map(|(owner, _)| owner))
}
