//! How the users of one kind at one service are: served, waiting, or without an instance.

use crate::sim::engine::on_grid;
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
    /// Clients who look for another one themselves, in equal steps: when the next ones find it, and how many are left.
    Seeks { due: f64, steps: u32 },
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
            Out::Seeks { .. } => None,
        })
    }

    /// Clients of a lost instance look for another one: after their time-out if it is silent, and their own pause.
    pub fn seek(&mut self, amount: f64, silent: bool, at: &mut Moment, system: &System, service: Service) {
        let (least, most) = system.seeking(silent);
        let steps = if most > least { SEEKS } else { 1 };
        self.out.push((Out::Seeks { due: at.after(least, Event::Admitted(service)), steps }, amount));
    }

    /// Those who are no longer stuck, or have found another instance, wait to be let in.
    pub fn come_back(
        &mut self,
        is_stuck: impl Fn(Instance) -> bool,
        at: &mut Moment,
        system: &System,
        service: Service,
    ) {
        self.out.retain(|(how, amount)| {
            let (part, stays) = match how {
                Out::Stuck(instance) if is_stuck(*instance) => return true,
                Out::Seeks { due, .. } if *due > at.now => return true,
                Out::Stuck(_) | Out::Seeks { steps: 1, .. } => (*amount, false),
                Out::Seeks { due, steps } => {
                    let (least, most) = system.seeking(false);
                    // Each step is rounded from the last one, so that together they take just as long as was said.
                    let ahead = |steps: u32| on_grid((most - least) * f64::from(steps) / f64::from(SEEKS - 1));
                    *steps -= 1;
                    *due = at.after(ahead(*steps) - ahead(*steps - 1), Event::Admitted(service));
                    (*amount / f64::from(*steps + 1), true)
                }
            };
            (*amount, self.waits) = (*amount - part, self.waits + part);
            stays
        });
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
