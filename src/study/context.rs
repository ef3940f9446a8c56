//! What all phases of a study share.

use super::progress::Progress;
use crate::phrase::all;
use crate::results::Goal;
use crate::sim::system::{Service, System};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

pub(super) struct Context<'a> {
    pub system: &'a System,
    pub goals: Vec<Goal<'a>>,
    pub seed: u64,
    pub threads: usize,
    pub stop: &'a AtomicBool,
    pub on_progress: &'a (dyn Fn(Progress) + Sync),
    /// Where a trial did not settle, and which services kept changing.
    pub unsettled: Mutex<BTreeSet<String>>,
}

impl Context<'_> {
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Relaxed)
    }

    pub fn report(&self, progress: Progress) {
        (self.on_progress)(progress);
    }

    /// Returns whether a trial settled, and records it if not.
    pub fn check_settled(&self, result: Result<(), Vec<Service>>, when: &str) -> bool {
        let Err(services) = result else { return true };
        let names = all(services.iter().map(|&service| &*self.system.services[service as usize].name));
        self.unsettled.lock().unwrap_or_else(PoisonError::into_inner).insert(format!("{when}: {names}"));
        false
    }
}
