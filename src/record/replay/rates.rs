//! How often each listed failure occurs.

use crate::results::label::split_variation;
use crate::results::{Kind, Loss, Origin};
use crate::seconds::YEAR;
use crate::sim::system::{Component, System};
use std::collections::BTreeMap;

/// The MTBF of each failure mode, by the name that `study::failures::modes` gives it. An outage is without its kind.
pub(super) struct Rates(BTreeMap<String, f64>);

impl Rates {
    pub fn new(system: &System) -> Self {
        let mut all = BTreeMap::new();
        for part in &system.parts {
            let mode = &system.modes[part.mode as usize];
            let subject = system.name_of(part.what);
            let name = match part.what {
                Component::Release(_) => subject,
                _ if mode.gray.is_some() => format!("{} of {subject}", mode.name),
                _ if mode.destroys => format!("{} {subject}", Kind::Disaster),
                _ => subject,
            };
            let name = if all.contains_key(&name) { format!("{name} ({})", mode.name) } else { name };
            all.insert(name, mode.fails.mean());
        }
        Self(all)
    }

    pub fn per_year(&self, failure: &Loss, system: &System) -> Option<f64> {
        let (name, _) = split_variation(&failure.name);
        let interval = match failure.origin() {
            Origin::Script => return None,
            Origin::Maintenance => system.maintenance.iter().find(|spec| spec.name == failure.of)?.every,
            origin if origin.names_component() => *self.0.get(name.split_once(' ')?.1)?,
            _ => *self.0.get(name)?,
        };
        Some(YEAR / interval).filter(|rate| rate.is_normal())
    }
}
