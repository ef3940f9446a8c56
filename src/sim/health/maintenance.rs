//! Planned maintenance of an instance: drained, down, and back in service.

use super::Health;
use crate::sim::order::{Moment, Planned};
use crate::sim::system::{Instance, System, Thing};

impl Health {
    /// Whether the callers of an instance are told to use others, because of planned work or autoscaling.
    #[inline]
    pub fn drains(&self, instance: Instance) -> bool {
        !self.is_provisioned(instance) || self.planned.iter().any(|(own, told, _)| *own == instance && *told)
    }

    /// Planned work on an instance goes on. Afterwards all its parts are new.
    pub fn work(&mut self, instance: Instance, how: Planned, at: &mut Moment, system: &System) {
        let what = Thing::Instance(instance);
        let text = match how {
            Planned::Drained => "users are sent away from",
            Planned::Down => "maintenance begins on",
            Planned::Back => "maintenance ends on",
        };
        at.say(|| format!("{text} {}", system.name_of(what)));
        self.changed.push(instance);
        self.decisive.push(instance);
        let told = how == Planned::Drained || self.drains(instance);
        self.planned.retain(|(own, ..)| *own != instance);
        if how != Planned::Back {
            self.planned.push((instance, told, how == Planned::Down));
        }
        if how != Planned::Drained {
            self.turn(what, how == Planned::Down, how == Planned::Down, at, system);
        }
        if how == Planned::Back {
            self.renew(instance, at, system);
        }
    }
}
