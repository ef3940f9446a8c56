//! The entries that inherit a value through `like` or `assume`, and the settings that keep a change from reaching them.

use super::long_form;
use crate::design::Design;
use crate::design::setting::Setting;
use crate::expand::families::prefixes;
use crate::grammar::path::without_places;
use crate::without_place;

impl Design {
    /// The entry that has the value at a path, and all that inherit it, each with its own path to the value. Empty if
    /// none inherits it.
    #[doc(hidden)]
    pub fn sharers(&self, path: &str) -> Vec<(&str, String)> {
        let families = &self.origins.families;
        let mut all = Vec::new();
        for taker in self.takers(path) {
            if all.is_empty() {
                all.push(("assume", path.into()));
            }
            all.extend(self.split(taker).map(|(_, name, _)| (without_place(name), without_places(taker))));
        }
        let mut open = families.heirs(path);
        all.extend(open.first().and_then(|first| Some((families.parent(first.section, first.heir)?, path.into()))));
        while !open.is_empty() {
            let paths: Vec<_> = open.iter().map(|value| (value.heir, value.path(&value.keys))).collect();
            open = paths.iter().flat_map(|(_, path)| families.heirs(path)).collect();
            all.extend(paths);
        }
        all
    }

    /// The further settings with which `settings` change only the entries that they name, each with the heir that it
    /// leaves as it is.
    #[doc(hidden)]
    pub fn confining(&self, settings: &[Setting]) -> Vec<(&str, Setting)> {
        let families = &self.origins.families;
        let is_set = |path: &str| settings.iter().any(|set| is_within(&set.path, path) || is_within(path, &set.path));
        let mut all = Vec::new();
        for value in settings.iter().flat_map(|setting| families.heirs(&setting.path)) {
            let old = |keys: &str| families.value(value.section, value.heir, keys);
            // An object that is new as a whole is removed as a whole, since an empty one has defaults.
            let present = prefixes(&value.keys).rfind(|keys| old(keys).is_some()).map_or(0, str::len);
            let mut candidates = prefixes(&value.keys).filter(|keys| keys.len() > present || *keys == value.keys);
            let Some(keys) = candidates.find(|keys| !is_set(&value.path(keys))) else { continue };
            let kept = Setting { path: value.path(keys), value: old(keys).map_or("null".into(), long_form) };
            if all.iter().all(|(_, known)| *known != kept) {
                all.push((value.heir, kept));
            }
        }
        all
    }
}

fn is_within(path: &str, owner: &str) -> bool {
    let owner = owner.replace('"', "");
    prefixes(&path.replace('"', "")).any(|prefix| prefix == owner)
}
