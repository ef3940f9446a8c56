//! Adds the findings and notes that need the trials or the scenario.
//!
//! A *finding* points out a weakness of the design or of its model, apart from any objective. The findings that follow
//! from the figures alone are in `hadr-results`.
//!
//! May use `objective`, `failures`, `trial`, `search` and `conditions`.

pub(super) mod backlogs;
pub(super) mod baseline;
pub(crate) mod default_failbacks;
pub(super) mod disasters;
pub(super) mod links;
pub(super) mod observed;
pub(super) mod older_backups;
mod simplifications;
mod site_losses;
pub(super) mod tiers;
mod unreached;

use crate::conditions::guesses;
use hadr_results::Report;
use hadr_results::findings::add_derived;
use hadr_scenario::Design;

/// Completes the findings of a report, which so far has only those from its trials, and ranks them all.
pub(super) fn complete(report: &mut Report, design: &Design) {
    // This looks up the line in the file for each finding so far. It comes first, since the later findings bring their
    // own lines.
    observed::add_lines(report, design);
    add_derived(report, design);
    guesses::add_findings(report, design);
    unreached::add_finding(report, design);
    simplifications::add(&design.scenario, &mut report.assumed);
    report.rank_findings();
}
