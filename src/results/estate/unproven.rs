//! Objects to the verdicts on a list of applications that rest on a guess or on a cell that may be misread.
//!
//! An application whose miss is that uncertain is *at risk*, and one whose pass is that uncertain is *unproven*. The
//! objections make the verdicts on their objectives inconclusive.

use super::application::TargetResult;
use super::doubts::is_unconfirmed;
use super::state::{applications_of, missing_targets};
use crate::objective::decision::Doubt;
use crate::objective::note::Unproven;
use crate::report::ruling::{Objection, VerdictPart};
use crate::report::subjects::is_estate;
use crate::{Held, Metric, Report};
use std::collections::BTreeSet;

/// Objects to the verdicts that a guess or a questioned cell could reverse. [`Report::best_cases`] must be filled in
/// before.
pub fn raise_objections_to_guesses(report: &mut Report) -> Vec<Objection> {
    let mut objections = Vec::new();
    if is_estate(report) {
        objections.extend(guessed_misses(report));
        objections.extend(unproven_passes(report));
    }
    if is_unconfirmed(report) {
        let to_whole = |objective| Objection { objective, part: VerdictPart::Whole, doubt: Doubt::UnconfirmedReading };
        objections.extend((0..report.objectives.len()).map(to_whole));
    }
    objections
}

/// Objects to each missed objective whose missing applications are all only at risk. The verdicts on the single
/// applications stay misses, and their amber state shows the doubt.
fn guessed_misses(report: &Report) -> Vec<Objection> {
    let mut objections = Vec::new();
    for (number, objective) in report.objectives.iter().enumerate() {
        if objective.verdict != Held::Missed || objective.services.is_empty() {
            continue;
        }
        let applications = applications_of(report, &[objective]);
        let missing = missing_targets(&applications);
        if !missing.is_empty() && missing.iter().all(|application| application.is_at_risk()) {
            objections.push(Objection { objective: number, part: VerdictPart::Whole, doubt: Doubt::GuessedMiss });
        }
    }
    objections
}

/// Objects to the pass of each unproven application, and to that of its objective, which names them in a note.
fn unproven_passes(report: &mut Report) -> Vec<Objection> {
    let mut objections = Vec::new();
    let (mut with_unproven_rto, mut with_unproven_rpo) = (BTreeSet::new(), BTreeSet::new());
    // Leave out the untested objectives. An outside provider's untested RTO would otherwise hide the verdict on its
    // other objective, which limits its wait for the services that it needs.
    let judged = Vec::from_iter(report.objectives.iter().filter(|objective| objective.verdict != Held::Untested));
    for application in applications_of(report, &judged) {
        if application.rto.as_ref().is_some_and(TargetResult::is_unproven) {
            with_unproven_rto.insert(application.name.clone());
        }
        if application.rpo.as_ref().is_some_and(TargetResult::is_unproven) {
            with_unproven_rpo.insert(application.name);
        }
    }
    for (number, objective) in report.objectives.iter_mut().enumerate() {
        let unproven = if objective.metric == Metric::DataLost { &with_unproven_rpo } else { &with_unproven_rto };
        let mut services = Vec::new();
        let mut parts = vec![VerdictPart::Whole];
        for (position, figure) in objective.services.iter().enumerate() {
            if figure.verdict == Held::Met && unproven.contains(&figure.service) {
                parts.push(VerdictPart::Service(position));
                services.push(figure.service.clone());
            }
        }
        if services.is_empty() {
            continue;
        }
        objections.extend(Objection::to_parts(number, &parts, Doubt::GuessedPass));
        objective.add_note(Unproven { services }.remark());
    }
    objections
}
