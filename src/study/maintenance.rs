//! One round of each periodic maintenance, as a case of the failure study.

use super::cases::{Case, LONG_FOLLOW_UP};
use super::peaks::{Peaks, simulate};
use crate::results::{Kind, Loss};
use crate::sim::ScriptAction;
use crate::sim::system::{Command, System};

/// The periodic rounds that affect users in the trial with mean times.
pub(super) fn cases(system: &System) -> Vec<Case> {
    let periodic: Vec<u32> =
        (0..).zip(&system.maintenance).filter(|(_, own)| own.every.is_finite()).map(|own| own.0).collect();
    if periodic.is_empty() {
        return Vec::new();
    }
    let peaks = Peaks::new(system);
    let has_impact = |case: &Case| simulate(system, &case.script, case.at + LONG_FOLLOW_UP).1.severity() > 0.0;
    periodic.into_iter().filter_map(|number| round(number, &peaks, system)).filter(has_impact).collect()
}

/// One round of the maintenance with this index; none if it has no instances.
pub(super) fn round(number: u32, peaks: &Peaks, system: &System) -> Option<Case> {
    let spec = &system.maintenance[number as usize];
    let at = peaks.of_service(system.service_of(*spec.instances.first()?));
    let script = vec![(at, ScriptAction::Order(Command::Maintain(number)))];
    let lasts = spec.instances.len().div_ceil(spec.max_unavailable) as f64 * (spec.drain + spec.duration.mean());
    let loss = Loss::new(format!("maintenance {}", spec.name), Kind::Incident, Vec::new(), spec.name.clone(), 0, lasts);
    Some(Case { loss, script, at })
}
