//! The two results that a judge can give.
//!
//! A [`Judgment`] has been through every challenge, and only it can hold a pass. A [`Screening`] comes from a cheaper
//! method: it can show that a limit is exceeded, but a figure within its limit stays inconclusive.

use hadr_results::objective::decision::{Doubt, Measured};
use hadr_results::objective::remark::Remark;
use hadr_results::report::ruling::{Objection, Ruling, VerdictPart};
use hadr_results::{Held, Report, Verdict};
use std::collections::BTreeMap;

/// The verdicts on a design, after every challenge.
pub struct Judgment {
    ruling: Ruling,
}

impl Judgment {
    pub(super) fn new(mut ruling: Ruling) -> Self {
        ruling.challenge(|report| unchallenged(report));
        for pass in ruling.report().objectives.iter().filter(|objective| objective.verdict == Held::Met) {
            assert!(pass.known_conditions().iter().all(Remark::is_guess), "a pass has no open question");
        }
        Self { ruling }
    }

    pub fn report(&self) -> &Report {
        self.ruling.report()
    }

    pub fn into_report(self) -> Report {
        self.ruling.into_report()
    }

    /// Returns the report as it would be if the guesses, the assumed times and the implied links were confirmed. A
    /// search for fixes reads this report to tell an application that is at risk from one that is only unproven. It
    /// must not be shown to the user.
    pub fn with_guesses_confirmed(&self) -> Report {
        let mut ruling = self.ruling.clone();
        ruling.withdraw(&[Doubt::GuessedPass, Doubt::GuessedMiss, Doubt::UnconfirmedReading]);
        ruling.into_report()
    }
}

/// The figures of a design that nothing has challenged. An objective that is within its limit is inconclusive.
pub struct Screening {
    ruling: Ruling,
    /// How the figure of each objective compares with its limit, by the name of the objective.
    measured: BTreeMap<String, Measured>,
}

impl Screening {
    pub(super) fn new(mut ruling: Ruling) -> Self {
        let mut measured = BTreeMap::new();
        for objective in &ruling.report().objectives {
            measured.insert(objective.name.clone(), Measured::from_verdict(objective.verdict));
        }
        ruling.challenge(|report| {
            Objection::to_all(report, &[VerdictPart::Whole, VerdictPart::AllServices], Doubt::Unchallenged)
        });
        Self { ruling, measured }
    }

    /// Returns how the figure of an objective compares with its limit. A study that was cut short may not have tested
    /// it.
    pub fn measured(&self, objective: &str) -> Measured {
        self.measured.get(objective).copied().unwrap_or(Measured::Untested)
    }

    /// Returns the figures for a search to read. Each failure of an objective still says whether it is within the
    /// limit.
    pub fn figures(&self) -> &Report {
        self.ruling.report()
    }

    /// Returns the objectives whose figures are above their limits.
    pub fn misses(&self) -> impl Iterator<Item = &Verdict> {
        self.figures().objectives.iter().filter(|objective| objective.verdict == Held::Missed)
    }

    /// Returns a report to show, in which not even a single failure has a pass.
    pub fn into_report(mut self) -> Report {
        self.ruling.challenge(|report| Objection::to_all(report, &[VerdictPart::AllFailures], Doubt::Unchallenged));
        self.ruling.into_report()
    }
}

/// Withholds the passes of the objectives whose search for open questions has not ended, as after an interruption.
fn unchallenged(report: &Report) -> Vec<Objection> {
    let mut objections = Vec::new();
    for (number, objective) in report.objectives.iter().enumerate() {
        if objective.conditions.is_none() {
            objections.extend(Objection::to_parts(number, &VerdictPart::ALL, Doubt::Unchallenged));
        }
    }
    objections
}
