//! Makes an objective undecided if one of its applications passes only with a guess or a questioned cell.

use super::application::TargetResult;
use super::state::applications_of;
use crate::objective::note::Note;
use crate::report::subjects::is_estate;
use crate::{Held, Metric, Report};
use std::collections::BTreeSet;

/// A study applies it to each design. The search for a fix does so last, since it must tell such a pass from a miss.
pub fn withhold_unproven_passes(report: &mut Report) {
    if !is_estate(report) {
        return;
    }
    let (mut by_rto, mut by_rpo) = (BTreeSet::new(), BTreeSet::new());
    // A provider's own RTO is untested, and would hide the verdict on its wait for what it needs.
    let judged = Vec::from_iter(report.objectives.iter().filter(|objective| objective.verdict != Held::Untested));
    for application in applications_of(report, &judged) {
        if application.rto.as_ref().is_some_and(TargetResult::is_unproven) {
            by_rto.insert(application.name.clone());
        }
        if application.rpo.as_ref().is_some_and(TargetResult::is_unproven) {
            by_rpo.insert(application.name);
        }
    }
    for objective in &mut report.objectives {
        let unproven = if objective.metric == Metric::DataLost { &by_rpo } else { &by_rto };
        let mut services = Vec::new();
        for figure in &mut objective.services {
            if figure.verdict == Held::Met && unproven.contains(&figure.service) {
                figure.verdict = Held::Undecided;
                services.push(figure.service.clone());
            }
        }
        if services.is_empty() {
            continue;
        }
        if objective.verdict == Held::Met {
            objective.verdict = Held::Undecided;
        }
        let notes = objective.notes.iter().cloned().chain([Note::Unproven { services }]).collect();
        objective.set_notes(notes);
    }
}
