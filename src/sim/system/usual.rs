//! What only a trial can tell about the normal operation of a system. `trial::usual` finds it out once, for all trials.

use super::data::UsualBackups;
use super::graph::PoolId;
use super::writes::{WriteDemand, Writers};
use super::{Service, System};
use hadr_core::debug_check;
use hadr_core::sorted::SortedMap;
use std::sync::OnceLock;
use std::thread::{self, ThreadId};

/// A part that trials determine is unset during them, and they run as if it were empty.
#[derive(Default)]
pub(crate) struct Usual {
    /// The thread that runs those trials. It runs no others until all parts are set.
    pub preparer: OnceLock<ThreadId>,
    /// By service whose writes come from users, and may cross a link with a bandwidth.
    pub writes: OnceLock<SortedMap<Service, Writers>>,
    /// By service whose log backups grow with a demand profile.
    pub logs: OnceLock<SortedMap<Service, WriteDemand>>,
    /// By service whose backups periodic maintenance can abort.
    pub backups: OnceLock<SortedMap<Service, UsualBackups>>,
    /// By service: `System::dependencies`, without and with optional ones. It needs no trial, but a complete system.
    pub dependencies: OnceLock<Vec<[Vec<Service>; 2]>>,
}

impl Usual {
    /// None only in the trials that determine the parts.
    fn read<'a, T>(&self, part: &'a OnceLock<T>) -> Option<&'a T> {
        let value = part.get();
        debug_check!(
            value.is_some() || self.preparer.get() == Some(&thread::current().id()),
            "normal operation is read before `NormalOperation::of` has determined it"
        );
        value
    }
}

impl System {
    /// None if the service writes at its `write_rate` as long as no users are moved onto it.
    pub(crate) fn write_demand(&self, service: Service) -> Option<&WriteDemand> {
        let writers = self.usual.read(&self.usual.writes)?.get(&service)?;
        writers.varies.then_some(&writers.usual)
    }

    /// None if the log backups of a service grow at a constant rate.
    pub(crate) fn log_demand(&self, service: Service) -> Option<&WriteDemand> {
        self.usual.read(&self.usual.logs)?.get(&service)
    }

    /// Each service whose writes come from users.
    pub(crate) fn usual_writers(&self) -> impl Iterator<Item = (&Service, &Writers)> {
        self.usual.read(&self.usual.writes).into_iter().flatten()
    }

    /// Whether the work of some backlog causes writes that a service replicates.
    pub fn has_writes_from_backlog(&self, service: Service) -> bool {
        let graph = &self.graph;
        for &(writer, _) in self.writers.get(&service).into_iter().flatten() {
            for flow in graph.pools[PoolId(writer)].flows.iter() {
                let group = &graph.groups[graph.flows[flow].group];
                if group.backlog.is_some() && group.writes > 0.0 {
                    return true;
                }
            }
        }
        false
    }

    /// None unless periodic maintenance can abort a backup of the service.
    pub(crate) fn usual_backups(&self, service: Service) -> Option<&UsualBackups> {
        self.usual.read(&self.usual.backups)?.get(&service)
    }
}
