//! What is known of the data of a service: how bad ones are found, and what they can be replaced by.

use super::{Instance, Law, Place, Service, System};
use crate::scenario::find::ground;
use crate::scenario::model::{self, Scenario};
use crate::sim::engine::owner;

/// Data that somebody can replace.
pub struct DataIs {
    /// From when they are bad until somebody knows.
    pub noticed_after: Law,
    pub sources: Vec<SourceIs>,
}

/// Something that holds the data as they were.
pub struct SourceIs {
    pub name: String,
    /// The copy; none: backups, which are there while their place stands.
    pub copy: Option<Instance>,
    pub place: Place,
    pub holds: Holds,
    /// How long it takes to replace the data by it.
    pub takes: Law,
    pub key: u64,
}

/// What a source holds of the past; times in seconds.
#[derive(Clone, Copy)]
pub enum Holds {
    /// All changes, and it applies them so much later.
    Delayed(f64),
    /// A backup now and then, `at` one of which began if that is said. Each is complete after it `lasts`.
    Backups { every: f64, at: Option<f64>, lasts: f64, keep: f64 },
}

impl DataIs {
    pub fn new(
        service: &model::Service,
        of: Service,
        places: impl Fn(&str) -> Place,
        scenario: &Scenario,
        system: &System,
    ) -> Option<Self> {
        let restore = service.restore.as_ref()?;
        let is = &system.services[of as usize];
        let usual = Law::new(&restore.duration);
        let copies =
            is.copies.clone().zip(scenario.copies(&is.name)).map(|(instance, (name, copy)): (Instance, _)| SourceIs {
                name: format!("the copy `{name}`"),
                copy: Some(instance),
                place: system.spots[system.first_spot_of(instance) as usize].place,
                holds: Holds::Delayed(copy.delay.0 + Law::new(&copy.lag).mean()),
                takes: copy.restore.as_ref().map_or(usual, Law::new),
                key: system.key_of(instance),
            });
        let home = is.spots.clone().next().map_or(0, |spot| system.spots[spot as usize].place);
        let backups = service.backups.iter().map(|(name, backup)| SourceIs {
            name: format!("a backup of `{name}`"),
            copy: None,
            place: backup.place.as_ref().map_or(home, |place| places(&ground(scenario, place)[0])),
            holds: Holds::Backups {
                every: backup.every.0,
                at: backup.at.map(|at| at.0),
                lasts: backup.duration.0,
                keep: backup.keep.0,
            },
            takes: usual,
            key: is.key ^ owner(name),
        });
        Some(Self { noticed_after: Law::new(&restore.noticed_after), sources: copies.chain(backups).collect() })
    }
}
