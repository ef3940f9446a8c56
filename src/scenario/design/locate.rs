//! Finds where a file states a value of a design, so that a message can point to the line to edit.
//!
//! The path of a value in the design often differs from its path in the file. For example, `services.web@lisbon.start`
//! may be stated under `services.web.in_each.lisbon`, on `web` itself, on a service that `web` is `like`, or nowhere,
//! if it is a default.

use super::Design;
use crate::expand::complete::Assumption;
use crate::grammar::path::without_places;
use crate::syntax::problem::{File, Problems};
use crate::syntax::yaml;
use hadr_core::value::Law;

/// Where a file states a value, or would state it.
pub struct Location {
    /// The path that sets the value.
    pub path: String,
    /// The line of the value, of its product profile, or else of the entry that would state it. It is `None` for a
    /// default.
    pub line: Option<usize>,
    /// Whether the value is an estimate, with no known source.
    pub is_assumed: bool,
}

/// A path that leads into an entry, such as `services.web.restore.duration`.
pub(crate) struct EntryPath<'p> {
    pub section: &'p str,
    /// The name of the entry, which may contain dots.
    pub name: &'p str,
    /// The rest of the path, within the entry.
    pub key: &'p str,
}

impl Design {
    /// Finds where the value at a path is stated. `path` names its entry as results do: `services.web@lisbon.start`.
    #[doc(hidden)]
    pub fn locate(&self, path: &str) -> Location {
        // A value that an entry takes from a shared default under `assume` is stated there.
        let is_taken = |takers: &[String]| takers.binary_search_by(|taker| taker.as_str().cmp(path)).is_ok();
        if let Some((default, _)) = self.takers.iter().find(|(_, takers)| is_taken(takers)) {
            return self.locate(default);
        }
        let is_stated = self.states(path);
        let path_without_places = without_places(path);
        let defaults: Vec<&Assumption> =
            self.assumed.iter().filter(|default| default.is_within(&path_without_places)).collect();
        // An object counts as assumed only if it is not stated and all of its defaults are assumed.
        let is_assumed = match defaults.iter().find(|default| default.path == path_without_places) {
            Some(exact) => exact.assumed,
            None => !is_stated && !defaults.is_empty() && defaults.iter().all(|default| default.assumed),
        };
        let is_default = !is_stated && (path.starts_with("assume.") || !defaults.is_empty());
        let Some(EntryPath { section, name, key }) = self.split(path) else {
            let line = if is_default { None } else { self.deciding_line(path) };
            return Location { path: path.into(), line, is_assumed };
        };

        let first_key = key.split('.').next().unwrap_or(key);
        let has_profile = !is_assumed
            && ["failover", "health_check", "reschedule"].contains(&first_key)
            && self.states(&format!("{section}.{name}.{first_key}"));
        let line = if is_default && !has_profile { None } else { self.deciding_line(path) };
        Location { path: self.stating_path(path, EntryPath { section, name, key }), line, is_assumed }
    }

    /// Returns the path at which the file states a value of an entry. The value may be in an entry that this entry is
    /// `like`, or under a place of its `in_each`. `parts` is `path`, split at the name of the entry.
    fn stating_path(&self, path: &str, parts: EntryPath<'_>) -> String {
        let EntryPath { section, name, key } = parts;
        let is_stated = self.states(path);
        // With the short form, `failures.MODE.mttr` is written as `mttr`.
        let has_one_mode = key.starts_with("failures.") && self.has_short_form(section, name);
        let written_path = if has_one_mode { key.rsplit('.').next().unwrap_or(key) } else { key };
        let (mut base, place) = name.split_once('@').map_or((name, None), |(base, place)| (base, Some(place)));
        let place_suffix = place.map_or_else(String::new, |place| format!("@{place}"));

        // Follow `like` to the entry that states the value. An inherited value has the same offset in the file
        // as the value of the parent, which may or may not have places.
        let is_inherited_from = |parent: &str| {
            let mut parent_paths =
                ["", &place_suffix].into_iter().map(|suffix| format!("{section}.{parent}{suffix}.{key}"));
            parent_paths.any(|parent_path| self.offset(&parent_path) == self.offset(path))
        };
        while is_stated
            && let Some(parent) = self.origins.parents.get(&format!("{section}.{base}"))
            && is_inherited_from(parent)
        {
            base = parent;
        }

        let first_key = written_path.split('.').next().unwrap_or(written_path);
        let is_local = self.is_overridden(name, first_key);
        let is_site_key = self.origins.site_keys.contains(&format!("{section}.{name}.{first_key}"));
        match place {
            Some(place) if section == "services" && is_local => {
                format!("services.{base}.in_each.{place}.{written_path}")
            }
            Some(_) if is_site_key => format!("{section}.{name}.{written_path}"),
            _ => format!("{section}.{base}.{written_path}"),
        }
    }

    /// Whether a service, named without its place, inherits with `like`.
    #[doc(hidden)]
    pub fn is_like_another(&self, service: &str) -> bool {
        self.origins.parents.contains_key(&format!("services.{service}"))
    }

    /// Returns the line that decides the value at a path, which is usually the result of [`Self::line`].
    ///
    /// The exception is an object that a variant *reopens*: the variant names the object only to change something
    /// deeper in it. A value that the variant leaves unchanged then has the line of the object's definition in the
    /// baseline.
    fn deciding_line(&self, path: &str) -> Option<usize> {
        // Find the nearest ancestor that the file states, and the key that leads from there toward `path`.
        let mut owner = path;
        let mut unstated_key = None;
        while !self.states(owner) {
            let (outer, key) = owner.rsplit_once('.')?;
            owner = outer;
            unstated_key = Some(key);
        }
        let Some(reopened) = self.offset(owner).and_then(|offset| self.origins.reopened.get(&offset)) else {
            return self.line(owner);
        };

        let decider = format!("{path}.decided_by");
        let is_changed = if let Some(key) = unstated_key {
            reopened.changed_keys.iter().any(|changed| changed == key)
        } else if self.states(&decider) {
            // `decided_by` makes a failover manual, whatever else the variant changes.
            return self.line(&decider);
        } else {
            let is_entry = path.split_once('.').is_some_and(|(section, name)| self.has_entry(section, name));
            !is_entry && !reopened.changed_keys.is_empty()
        };
        if is_changed { self.line(owner) } else { Some(reopened.definition_line) }
    }

    /// Splits a path at the longest name of an entry that the design has. Returns `None` if it leads into no entry.
    pub(crate) fn split<'p>(&self, path: &'p str) -> Option<EntryPath<'p>> {
        let (section, rest) = path.split_once('.')?;
        let (dot, _) = rest.rmatch_indices('.').find(|&(dot, _)| self.has_entry(section, &rest[..dot]))?;
        Some(EntryPath { section, name: &rest[..dot], key: &rest[dot + 1..] })
    }

    fn has_entry(&self, section: &str, name: &str) -> bool {
        match section {
            "services" => self.scenario.services.contains_key(name),
            "users" => self.scenario.users.contains_key(name),
            "places" => self.scenario.places.contains_key(name),
            "links" => self.scenario.links.contains_key(name),
            _ => false,
        }
    }

    /// Whether an entry states `mttr` itself, instead of `failures`.
    fn has_short_form(&self, section: &str, name: &str) -> bool {
        self.states(&format!("{section}.{name}.mttr"))
    }

    fn offset(&self, path: &str) -> Option<u32> {
        self.origins.offsets.get(path).copied()
    }
}

impl Assumption {
    /// Returns the mean of its value in seconds, or `None` unless that is a distribution of durations.
    #[doc(hidden)]
    pub fn mean_of_distribution(&self) -> Option<f64> {
        let node = yaml::read(File::Own, &self.value, &mut Problems::default())?;
        node.read::<Law>().ok().filter(|_| !node.entries().is_empty()).map(|law| law.mean())
    }

    /// Whether the assumption is about the value at a path, or about one below it. The path of a health check covers
    /// only its times, and not `deep`.
    #[doc(hidden)]
    pub fn is_within(&self, path: &str) -> bool {
        if path.ends_with(".health_check") && self.path.ends_with(".deep") {
            return false;
        }
        self.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }
}
