//! The load of normal operation at peak demand, once autoscaling has reacted.

use crate::goal::Goal;
use hadr_record::TrialRecord;
use hadr_scenario::Scenario;
use hadr_sim::system::graph::PoolId;
use hadr_sim::system::{Service, System};
use hadr_sim::{Trial, TrialSetup};
use std::sync::atomic::AtomicBool;

/// By service: its utilization, with all the demand that it is offered. 0 without a capacity.
pub(super) fn utilizations(scenario: &Scenario) -> Vec<f64> {
    let (system, loads) = loads(scenario);
    system.services.iter().zip(loads).map(|(spec, load)| load / spec.capacity).collect()
}

/// The names of the autoscaled pools that have no load until something fails.
pub(super) fn standbys(scenario: &Scenario) -> Vec<&str> {
    let (_, loads) = loads(scenario);
    let services = scenario.services.iter().zip(loads);
    services
        .filter(|((_, service), load)| service.autoscale.is_some() && *load == 0.0)
        .map(|((name, _), _)| &**name)
        .collect()
}

/// The pools with a capacity for requests that an RTO needs. Empty for any other objective.
pub(super) fn needed_pools(objective: &str, scenario: &Scenario, system: &System) -> Vec<Service> {
    let mut pools = Vec::new();
    for goal in Goal::all(scenario, system).iter().filter(|goal| goal.name == objective && goal.limits_recovery()) {
        pools.extend(goal.dependencies(system).services());
    }
    pools.retain(|&pool| system.service(pool).capacity.is_finite() && !system.graph.is_consumer(PoolId(pool)));
    pools
}

fn loads(scenario: &Scenario) -> (System, Vec<f64>) {
    let mut unlimited = scenario.clone();
    unlimited.serve_all_users();
    let system = System::new(&unlimited);
    let mut record = TrialRecord::new(&system, &[]);
    // Without a script, demand is at its peak. A system that does not settle is reported with its failures.
    _ = Trial::new(&system).run_from_start(&TrialSetup::mean_times(&[], &AtomicBool::new(false)), 0.0, &mut record);
    (system, record.peaks)
}
