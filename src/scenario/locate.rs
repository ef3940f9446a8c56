//! Finds where a file states the value of a key that its design has: through `in_each`, `like`, profiles and defaults.

use super::complete::Assumption;
use super::design::Design;
use super::path::without_places;

pub struct Location {
    /// The path that sets the value.
    pub path: String,
    /// Of the value, of its product profile, or else of the entry that would state it. None for a default.
    pub line: Option<usize>,
    pub is_assumed: bool,
}

impl Design {
    /// `path` names its entry as results do: `services.web@lisbon.start`.
    #[doc(hidden)]
    pub fn locate(&self, path: &str) -> Location {
        let is_stated = self.states(path);
        let general = without_places(path);
        let defaults: Vec<&Assumption> = self.assumed.iter().filter(|one| one.is_within(&general)).collect();
        // An object is not assumed because one of its values is.
        let is_assumed = match defaults.iter().find(|one| one.path == general) {
            Some(exact) => exact.assumed,
            None => !is_stated && !defaults.is_empty() && defaults.iter().all(|one| one.assumed),
        };
        let is_default = !is_stated && (path.starts_with("assume.") || !defaults.is_empty());
        let Some((section, name, key)) = self.split(path) else {
            return Location { path: path.into(), line: if is_default { None } else { self.line(path) }, is_assumed };
        };

        let first_key = key.split('.').next().unwrap_or(key);
        let has_profile = !is_assumed
            && ["failover", "health_check", "reschedule"].contains(&first_key)
            && self.states(&format!("{section}.{name}.{first_key}"));
        let line = if is_default && !has_profile { None } else { self.deciding_line(path) };
        let has_one_mode = key.starts_with("failures.") && self.has_short_form(section, name);
        let written = if has_one_mode { key.rsplit('.').next().unwrap_or(key) } else { key };

        let (mut base, place) = name.split_once('@').map_or((name, None), |(base, place)| (base, Some(place)));
        let suffix = place.map_or_else(String::new, |place| format!("@{place}"));
        while let Some(parent) = self.origins.parents.get(&format!("{section}.{base}"))
            && is_stated
            && ["", &suffix]
                .iter()
                .any(|suffix| self.offset(&format!("{section}.{parent}{suffix}.{key}")) == self.offset(path))
        {
            base = parent;
        }
        let is_local = self.is_overridden(name, written.split('.').next().unwrap_or(written));
        let path = match place {
            Some(place) if section == "services" && is_local => format!("services.{base}.in_each.{place}.{written}"),
            _ => format!("{section}.{base}.{written}"),
        };
        Location { path, line, is_assumed }
    }

    /// Whether a service, named without its place, inherits with `like`.
    #[doc(hidden)]
    pub fn is_like_another(&self, service: &str) -> bool {
        self.origins.parents.contains_key(&format!("services.{service}"))
    }

    /// Like `line`, but a variant that repeats the key of an object only to reach something below it does not state it.
    fn deciding_line(&self, path: &str) -> Option<usize> {
        let key_line = self.line(path)?;
        let variant_lines = &self.origins.variant_lines;
        if !self.states(path) || !variant_lines.contains(&key_line) {
            return Some(key_line);
        }
        let below = self.lines_below(path);
        let mut inherited = Vec::new();
        let mut changes_value = false;
        for &(key, line) in below.iter().filter(|(key, _)| !key.contains('.')) {
            // An object that only holds defaults has the position of its owner.
            if self.offset(&format!("{path}.{key}")) == self.offset(path) {
                continue;
            }
            if variant_lines.contains(&line) {
                let prefix = format!("{key}.");
                changes_value |= !below.iter().any(|(other, _)| other.starts_with(&prefix));
            } else {
                inherited.push(line);
            }
        }
        let Some(first) = inherited.into_iter().min() else { return Some(key_line) };
        // This key makes a failover manual, whatever else the variant changes.
        let decider = below.iter().find(|(key, _)| *key == "decided_by");
        Some(decider.map_or(if changes_value { key_line } else { first }, |&(_, line)| line))
    }

    /// (section, entry, key within that entry). The name of an entry may contain dots.
    fn split<'p>(&self, path: &'p str) -> Option<(&'p str, &'p str, &'p str)> {
        let scenario = &self.scenario;
        let (section, rest) = path.split_once('.')?;
        let is_entry = |name: &str| match section {
            "services" => scenario.services.contains_key(name),
            "users" => scenario.users.contains_key(name),
            "places" => scenario.places.contains_key(name),
            "links" => scenario.links.contains_key(name),
            _ => false,
        };
        let (dot, _) = rest.rmatch_indices('.').find(|&(dot, _)| is_entry(&rest[..dot]))?;
        Some((section, &rest[..dot], &rest[dot + 1..]))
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
    /// Whether it is the value at a path, or one below it.
    #[doc(hidden)]
    pub fn is_within(&self, path: &str) -> bool {
        self.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }
}
