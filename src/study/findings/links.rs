//! Builds the findings on links that are too slow for replication.

use crate::objective::saturation_of;
use hadr_core::event::Subject;
use hadr_core::phrase::some_of;
use hadr_results::Assumption;
use hadr_results::figure::amount::data_rate;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::report::names::Names;
use hadr_scenario::{Scenario, without_place};
use hadr_sim::system::System;
use hadr_sim::{Direction, LinkUse};

/// The most lagging services that a finding names.
const NAMED: usize = 3;

/// Adds an assumption that says how each `write_rate` is interpreted. A rate that is already listed, as a guess, keeps
/// its entry.
pub(crate) fn assume_peak_writes(scenario: &Scenario, assumed: &mut Vec<Assumption>) {
    const READING: &str =
        "the rate at the usual peak: writes follow demand, and are constant if none reaches the service";
    for (name, service) in &scenario.services {
        let Some((key, rate)) = service.write_rate() else { continue };
        let path = format!("services.{}.{key}", without_place(name));
        if let Err(position) = assumed.binary_search_by(|known| known.path.cmp(&path)) {
            let value = data_rate(rate);
            assumed
                .insert(position, Assumption { path, value, source: READING.into(), assumed: false, decides: false });
        }
    }
}

pub(crate) fn findings(links: &LinkUse, system: &System, names: &Names) -> Vec<Remark> {
    let mut findings = Vec::new();
    for direction in &links.directions {
        findings.extend(saturated_link(direction, system, names));
    }
    findings
}

/// Returns a finding on the services whose lag grows without bound in one direction of a link, if there are any.
fn saturated_link(direction: &Direction, system: &System, names: &Names) -> Option<Remark> {
    let services = Vec::from_iter(direction.lagging.iter().map(|&service| system.service(service).name.clone()));
    let (first, others) = services.split_first()?;
    let saturation = saturation_of(direction, system);
    let lagging = some_of(names.all_titled(&services), NAMED);
    let text = format!("the replication lag of {lagging} grows without bound: {saturation}");
    let finding = Remark::of(&saturation, Effect::Doubt, text)
        .advise("; raise `bandwidth`")
        .about(Subject::service(first), format!("links.{}.bandwidth", saturation.link))
        .with("others", others);
    Some(finding)
}
