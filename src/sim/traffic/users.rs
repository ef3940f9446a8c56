//! How the users of one kind at one service are: served, waiting, or without an instance.

use crate::sim::order::{Event, Moment};
use crate::sim::system::{Instance, Service, System};
use smallvec::SmallVec;

/// In how many steps clients find another instance whose pauses differ.
const SEEKS: u32 = 12;

/// Users of one kind at one service: one line of the cache.
#[derive(Clone, Default)]
#[repr(align(64))]
pub struct Users {
    /// How many come here.
    pub want: f64,
    pub served: f64,
    /// Who waits to be let in, and how many are a second.
    pub waits: f64,
    pub admitted: f64,
    /// How many have no instance, and what they wait for.
    pub out: SmallVec<[(Out, f64); 1]>,
}

#[derive(Clone, Copy)]
pub enum Out {
    /// They were at this one, which is lost, and do not know it yet; or nobody leads this partition.
    Stuck(Instance),
    /// Clients who look for another one themselves, and when they find it.
    Seeks(f64),
}

impl Users {
    /// Whether everybody who wants to be here is served.
    pub fn is_calm(&self) -> bool {
        self.waits == 0.0 && self.out.is_empty()
    }

    /// How many have no instance.
    pub fn out(&self) -> f64 {
        self.out.iter().fold(0.0, |all, (_, amount)| all + amount)
    }

    /// Who was at an instance that is lost, or whose partition nobody leads.
    pub fn stuck(&self) -> impl Iterator<Item = (Instance, f64)> {
        self.out.iter().filter_map(|&(how, amount)| match how {
            Out::Stuck(instance) => Some((instance, amount)),
            Out::Seeks(_) => None,
        })
    }

    /// Clients of a lost instance look for another one: after their time-out if it is silent, and their own pause.
    pub fn seek(&mut self, amount: f64, silent: bool, at: &mut Moment, system: &System, service: Service) {
        let (least, most) = system.seeking(silent);
        let steps = if most > least { SEEKS } else { 1 };
        for step in 0..steps {
            let wait = least + (most - least) * f64::from(step) / f64::from(steps.max(2) - 1);
            let due = at.after(wait, Event::Admitted(service));
            self.out.push((Out::Seeks(due), amount / f64::from(steps)));
        }
    }

    /// Fewer come here: first those go who wait, then those whose instance is lost.
    pub fn leave(&mut self, mut many: f64) {
        let mut take = |from: &mut f64| {
            let gone = from.min(many);
            (*from, many) = (*from - gone, many - gone);
        };
        take(&mut self.waits);
        self.out.iter_mut().for_each(|(_, amount)| take(amount));
        take(&mut self.served);
    }
}
