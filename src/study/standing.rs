//! A design that competes with others is also judged by their objectives, and on its uncovered pools.

use crate::Runner;
use crate::execution::plan::Asked;
use crate::goal::Goal;
use hadr_core::sorted::SortedSet;
use hadr_results::failure::overload::FULL;
use hadr_results::{Report, Row, Scorecard};
use hadr_scenario::{Design, Scenario};
use hadr_sim::system::System;

impl Runner<'_> {
    /// Simulates a design that has been run before, for the verdicts of the objectives that it has now.
    pub fn judge_again(&self, design: &Design, asked: &Asked) -> Report {
        let mut runner = self.quiet();
        runner.request.needs_service_figures = self.request.needs_service_figures;
        runner.skips_year |= !design.scenario.has_annual_objectives();
        if let Some(checkpoint) = &mut runner.checkpoint {
            checkpoint.alternative += 1 + design.guesses.len();
        }
        runner.run(design, &asked.for_verdicts())
    }
}

/// The highest utilization above capacity of any pool that no objective covers. `report` is that of the scenario.
pub fn unjudged_overload(scenario: &Scenario, report: &Report) -> Option<Row> {
    let is_overload = |peak: &Row| peak.value > FULL;
    // Most designs have no overload at all, and building their system again can be skipped.
    let highest = Scorecard::peak_utilization(report, |_| true)?;
    if !is_overload(&highest) {
        return None;
    }

    let system = System::new(scenario);
    let goals = Goal::all(scenario, &system);
    let limited = goals.iter().flat_map(|goal| goal.limited_pools(&system));
    let limited: SortedSet<&str> = limited.map(|pool| &*system.service(pool).name).collect();
    Scorecard::peak_utilization(report, |pool| !limited.contains(pool)).filter(is_overload)
}
