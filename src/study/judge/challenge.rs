//! The second step of a judgment, which raises the doubts that could reverse what the trials have measured.
//!
//! A [`Ruling`] holds the report. [`Ruling::challenge`] adds *objections*, each of which attaches a [`Doubt`] to a part
//! of a verdict. [`Ruling::describe`] adds facts that raise no doubt. The ruling decides the verdicts again after each
//! addition.

use super::judgment::Screening;
use super::{Judge, best_case};
use crate::execution::plan::Sampling;
use crate::execution::sections::{Content, Sections};
use crate::objective::names_applications;
use crate::{conditions, findings, reasons};
use hadr_results::Report;
use hadr_results::estate::{is_estate, raise_objections_to_guesses};
use hadr_results::findings::add_bases;
use hadr_results::objective::decision::Doubt;
use hadr_results::report::ruling::{Objection, Ruling, VerdictPart};
use hadr_results::report::{evidence, inputs};
use hadr_scenario::Design;

/// What the trials of a design have measured.
pub(super) struct Measurement {
    /// The report, whose verdicts are only comparisons with the limits, and whose conditions are only candidates.
    pub report: Report,
    /// The reports for other values of the uncertain inputs.
    pub alternatives: Vec<Report>,
}

/// Raises the doubts that need no further trials: uncertain inputs, open questions and real tests. The findings come
/// last, since some are about these verdicts.
pub(super) fn raise_doubts(Measurement { report, alternatives }: Measurement, design: &Design) -> Ruling {
    let mut ruling = Ruling::new(report);
    ruling.challenge(|report| inputs::raise_objections(report, &alternatives));
    // If some values of the uncertain inputs were not simulated, no pass has been fully challenged.
    if alternatives.len() < design.guesses.len() {
        ruling.challenge(|report| to_all_objectives(report, Doubt::Unchallenged));
    }
    // The guesses behind a verdict are found from the located keys of its reason.
    ruling.describe(|report| {
        add_bases(report, design);
        reasons::locate_keys(report, design);
    });
    ruling.challenge(|report| {
        conditions::settle(report, design);
        open_questions(report)
    });
    ruling.challenge(|report| conditions::implied_links::raise_objections(report, design));
    ruling.challenge(|report| evidence::raise_objections(report, &design.scenario));
    ruling.describe(|report| findings::complete(report, design));
    ruling
}

/// Decides the report of the failures for a reader who gets it before the annual estimate. The result has no verdict
/// that a later challenge could take back: if such a challenge is still to come, all passes are withheld.
pub(super) fn early_report(report: Report, design: &Design) -> Report {
    let mut ruling = with_open_questions(report, design);
    ruling.challenge(|report| evidence::raise_objections(report, &design.scenario));
    let awaits_guesses = !design.guesses.is_empty() || names_applications(&design.scenario);
    if awaits_guesses {
        ruling.challenge(|report| to_all_objectives(report, Doubt::GuessedMiss));
    }
    if awaits_guesses || ruling.report().has_unchecked_pass() {
        return Screening::new(ruling).into_report();
    }
    ruling.into_report()
}

/// Raises only the open questions of a report of failures.
pub(super) fn with_open_questions(report: Report, design: &Design) -> Ruling {
    let mut ruling = Ruling::new(report);
    ruling.challenge(|report| {
        conditions::settle_questions(report, design);
        open_questions(report)
    });
    ruling
}

impl Judge<'_> {
    /// Repeats the failures with other values of the guesses, and raises a doubt about each verdict on an application
    /// that rests on a guess.
    pub(super) fn challenge_guesses(&self, ruling: &mut Ruling, design: &Design, sections: Sections) {
        // The figures with other values decide verdicts only in an estate, which is a list of applications. Elsewhere
        // they are needed only for a whole report, which shows them.
        if !is_estate(ruling.report()) && sections.content != Content::Whole {
            return;
        }
        let judge = Judge { sampling: Sampling { trial: None, ..self.sampling }, ..self.auxiliary() };
        ruling.challenge(|report| {
            best_case::add(report, design, &judge);
            best_case::add_former_misses(report, design, &judge);
            raise_objections_to_guesses(report)
        });
    }
}

/// Objects to each pass that has an open question, which is any condition but a guess. The objection applies to the
/// objective, to all its services, and to the failure that the question names.
fn open_questions(report: &Report) -> Vec<Objection> {
    let mut objections = Vec::new();
    for (number, objective) in report.objectives.iter().enumerate() {
        for question in objective.known_conditions().iter().filter(|condition| !condition.is_guess()) {
            let mut parts = vec![VerdictPart::Whole, VerdictPart::AllServices];
            if let Some(failure) = report.losses.iter().find(|failure| question.failure() == Some(&failure.label())) {
                parts.push(VerdictPart::Failure(failure.name.clone()));
            }
            // A search for fixes takes an assumed time as confirmed, like a guess. It would otherwise pass over each
            // small fix, which is close to the limit, and propose a larger one.
            let doubt =
                if question.kind == conditions::ASSUMED_TIME { Doubt::GuessedPass } else { Doubt::OpenQuestion };
            objections.extend(Objection::to_parts(number, &parts, doubt));
        }
    }
    objections
}

fn to_all_objectives(report: &Report, doubt: Doubt) -> Vec<Objection> {
    Objection::to_all(report, &[VerdictPart::Whole, VerdictPart::AllServices], doubt)
}
