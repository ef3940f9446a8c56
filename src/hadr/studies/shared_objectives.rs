//! Finds the open questions of the services that meet an objective which another service does not.
//!
//! A study seeks them only for an objective that is met, so these services are judged again without the others.

use hadr_results::estate::is_estate;
use hadr_results::{Held, Report};
use hadr_scenario::Design;
use hadr_scenario::model::{AnyName, Objective, Rpo, Rto};
use std::collections::BTreeSet;

/// `probe` judges the named objectives of a design, with their conditions. It returns none if the study is stopped.
pub(super) fn withhold_open_passes(
    report: &mut Report,
    design: &Design,
    probe: &dyn Fn(&Design, &BTreeSet<String>) -> Option<Report>,
) {
    if report.interrupted || !is_estate(report) {
        return;
    }
    let mut narrowed = design.clone();
    narrowed.guesses.clear();
    let mut names = BTreeSet::new();
    for verdict in report.objectives.iter().filter(|verdict| verdict.verdict != Held::Met) {
        let passing = verdict.services.iter().filter(|figure| figure.verdict == Held::Met);
        let passing = Vec::from_iter(passing.map(|figure| AnyName(figure.service.clone())));
        if let Some(Objective::Rto(Rto { of, of_list, .. }) | Objective::Rpo(Rpo { of, of_list, .. })) =
            narrowed.scenario.objectives.get_mut(&verdict.name)
            && !passing.is_empty()
        {
            *of = passing.first().cloned();
            *of_list = passing;
            names.insert(verdict.name.clone());
        }
    }
    if names.is_empty() {
        return;
    }
    let Some(probe) = probe(&narrowed, &names) else {
        report.interrupted = true;
        return;
    };
    for verdict in &mut report.objectives {
        if probe.objective(&verdict.name).is_some_and(|alone| alone.open_questions().next().is_some()) {
            for figure in verdict.services.iter_mut().filter(|figure| figure.verdict == Held::Met) {
                figure.verdict = Held::Undecided;
            }
        }
    }
}
