//! Destructions: those of failure modes, those that objectives ask for, and those of incidents.

use super::losses::{Case, end, kind};
use super::peaks::Peaks;
use crate::results::{Disaster, Goal, Kind, Loss, Report};
use crate::scenario::Scenario;
use crate::sim::system::{Part, System, Thing};
use crate::sim::{Deed, Exposure, Timing};

/// Seconds to recreate a guest. It has no hardware to repair, but must be down for an instant to lose its role.
const RECREATION: f64 = 1e-3;

/// Adds the data loss of each site's destruction to a report, and flags the RPOs that it would break.
pub(super) fn assess(scenario: &Scenario, system: &System, goals: &[Goal], report: &mut Report) {
    let Some(exposure) = Exposure::new(scenario, system) else { return };
    report.disasters = Disaster::all(&exposure);
    for (goal, verdict) in goals.iter().zip(&mut report.objectives) {
        goal.note_durability(verdict, &exposure);
    }
}

/// Each place and the first instance of each service with a destroying failure mode. For `after: disaster`, each site.
pub(super) fn cases(scenario: &Scenario, system: &System) -> Vec<Case> {
    if !scenario.has_destruction() {
        return Vec::new();
    }
    let (peaks, is_judged) = (Peaks::new(system), scenario.judges_disasters());
    let instances =
        system.services.iter().filter_map(|own| Some((Thing::Instance(own.instances.clone().next()?), &own.name)));
    let places = (0..).zip(&system.places).map(|(place, own)| (Thing::Place(place), &own.name));
    let case = |(what, of): (Thing, &String)| {
        let (classes, lasts) = match destroying_part(what, system) {
            Some(part) => (vec![kind(what, system), Kind::Disaster], system.mode_of(part).repair.mean()),
            None if is_judged && kind(what, system) == Kind::Site => (vec![Kind::Disaster], f64::INFINITY),
            None => return None,
        };
        let (name, at) = (format!("{} {}", Kind::Disaster, system.name_of(what)), peaks.time_for(what, system));
        let loss = Loss { name, kind: Kind::Disaster, classes, of: of.clone(), any_of: 1, lasts };
        Some(Case { loss, script: script(what, at, None, Timing::Any, system), at })
    };
    instances.chain(places).filter_map(case).collect()
}

/// Destroys something at `at`. Without a duration, it is rebuilt as its destroying failure mode says. Without such a
/// mode, a server is repaired as usual, a guest with no repair or restart time is recreated, and a place never returns.
pub(super) fn script(what: Thing, at: f64, lasts: Option<f64>, timing: Timing, system: &System) -> Vec<(f64, Deed)> {
    let rebuilt = match (lasts, destroying_part(what, system), what) {
        (Some(lasts), ..) => Some((at + lasts, Deed::Mend(what))),
        (_, Some(part), _) if system.mode_of(part).crew.is_some() => Some((at, Deed::Repair(part))),
        (_, Some(part), _) => Some((at + system.mode_of(part).repair.mean(), Deed::Mend(what))),
        (.., Thing::Instance(instance)) => {
            let service = system.service_of(instance);
            let repaired = system.services[service as usize].repair.map(|usual| end(what, at, usual, system));
            let is_recreated =
                system.guests.contains_key(&service) && !system.placement.recovery.contains_key(&service);
            repaired.or(is_recreated.then_some((at + RECREATION, Deed::Mend(what))))
        }
        _ => None,
    };
    [(at, Deed::Lose(what, false)), (at, Deed::Destroy(what, timing))].into_iter().chain(rebuilt).collect()
}

fn destroying_part(what: Thing, system: &System) -> Option<Part> {
    let mut parts = if let Thing::Instance(one) = what { system.parts_of(one) } else { 0..system.parts.len() as Part };
    parts.find(|&part| system.parts[part as usize].what == what && system.mode_of(part).destroys)
}
