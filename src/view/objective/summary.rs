//! Builds the [`Summary`] of a design, with which every view begins: the headline, the objectives, and their caveats.
//!
//! The terminal, Markdown, the HTML report, the replay and the charts only lay this summary out, so they cannot
//! disagree on a verdict or on what limits it.

use super::conditions::Conditions;
use super::estate::Estate;
use super::open_questions::{self, AskedQuestion};
use super::remarks::{self, Doubted, SummaryNote};
use super::selection::RemarkSelection;
use crate::annual::year;
use crate::failure::deciding;
use crate::failure::effects::Effects;
use crate::format::table::{Ink, Table};
use crate::format::{basis, terms};
use hadr_core::lists::distinct;
use hadr_core::phrase::{plural, some_of};
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::estate::{is_estate, named_services};
use hadr_results::{Held, Metric, Report, Verdict};

/// The verdicts of a design with all that qualifies them, and its failures.
pub(crate) struct Summary<'a> {
    pub headline: Headline,
    /// The table of applications, if the objectives name many services. Views then begin with it, and list only the
    /// objectives that name no application.
    pub estate: Option<Estate>,
    /// The objectives, the most urgent first. Misses on stated values precede misses on guessed values. Among equal
    /// verdicts, the figure that is highest for its limit comes first.
    pub objectives: Vec<Judgment<'a>>,
    /// The open questions that the view shows as tables. They are then not among the caveats or the notes.
    pub questions: Vec<AskedQuestion<'a>>,
    /// The notes that qualify the overall verdict, and belong to no single objective.
    pub notes: Vec<SummaryNote>,
    /// A sentence on what the highest annual downtime is made of, or `None` if an objective already has such a basis.
    pub downtime_basis: Option<String>,
    /// The findings that can make the annual downtime wrong.
    pub downtime_doubts: Vec<String>,
    /// The summary of each failure, the worst first.
    pub failures: Vec<FailureSummary<'a>>,
    /// The name of the failure that decides the verdict.
    deciding: Option<&'a str>,
    selection: RemarkSelection,
}

/// The overall verdict on a design.
pub(crate) struct Headline {
    /// The worst verdict, or `None` without objectives.
    pub verdict: Option<Held>,
    /// The counts of the verdicts: `1 of 3 objectives missed, 1 untested`.
    pub tally: String,
    /// The function that gives the word and the color of a verdict.
    pub word: fn(Held) -> (&'static str, Ink),
}

/// An objective, with what limits its verdict.
#[derive(Clone)]
pub(crate) struct Judgment<'a> {
    pub objective: &'a Verdict,
    /// The terms that the objective's time adds up from, or how much of its annual figure is assumed.
    pub basis: Option<String>,
    /// The clauses on what limits the verdict, each of which may be capitalized. They begin with the conditions that
    /// no other objective shares.
    pub caveats: Vec<String>,
    /// The number of those conditions at the start of [`Self::caveats`].
    pub own_conditions: usize,
}

impl<'a> Summary<'a> {
    pub fn of(report: &'a Report) -> Self {
        Self::with(report, RemarkSelection::All)
    }

    /// Summarizes a report with only the selected remarks.
    pub fn with(report: &'a Report, selection: RemarkSelection) -> Self {
        Self::new(report, selection, Vec::new())
    }

    /// Summarizes a report for a view that shows [`Self::questions`].
    pub fn with_questions(report: &'a Report, selection: RemarkSelection) -> Self {
        Self::new(report, selection, open_questions::of_design(report, &in_order_of_urgency(report)))
    }

    fn new(report: &'a Report, selection: RemarkSelection, questions: Vec<AskedQuestion<'a>>) -> Self {
        let objectives = in_order_of_urgency(report);
        let mut conditions = Conditions::of(report, &objectives);
        if !questions.is_empty() {
            conditions.omit_asked_questions();
        }
        // The summary of a run is so short that its questions need no mention in the headline.
        let mut headline = Headline::of(report);
        if questions.is_empty() || selection != RemarkSelection::Essential {
            headline.name_open_questions(report);
        }
        conditions.is_for_slide = selection == RemarkSelection::Slide;
        let failures = summarize_failures(report);
        let estate = is_estate(report).then(|| Estate::new(report, &objectives, selection));
        let has_annual_basis =
            objectives.iter().any(|objective| objective.metric == Metric::Unavailability && objective.basis.is_some());
        Self {
            headline: estate.as_ref().map_or(headline, Headline::of_estate),
            estate,
            objectives: objectives
                .iter()
                .map(|objective| Judgment::new(report, objective, &conditions, selection))
                .collect(),
            questions,
            notes: remarks::of_design(report, &conditions, selection),
            downtime_basis: if has_annual_basis { None } else { year::basis_of_first(report) },
            downtime_doubts: remarks::doubts(report, Doubted::AnnualDowntime, selection),
            deciding: deciding::failure(report, &failures),
            failures,
            selection,
        }
    }

    /// Returns the doubts about the annual downtime. An estate gets only their count, since each of its applications
    /// can have the same doubt. `hint` tells the reader where to find them.
    pub fn brief_downtime_doubts(&self, hint: &str) -> Vec<String> {
        match self.downtime_doubts.len() {
            count @ 2.. if self.estate.is_some() => {
                vec![format!("{count} causes of downtime rest on assumed values: {hint}")]
            }
            _ => self.downtime_doubts.clone(),
        }
    }

    /// Returns the objectives that have a row of their own: in an estate, those that name no application.
    pub fn listed(&self, report: &Report) -> Vec<Judgment<'a>> {
        let is_listed =
            |judgment: &&Judgment| self.estate.is_none() || named_services(report, judgment.objective).is_empty();
        self.objectives.iter().filter(is_listed).cloned().collect()
    }

    /// Returns the table "If this fails", or `None` for an estate, which has its table of applications instead.
    pub fn effects(&self, report: &Report, rest: &str) -> Option<Table> {
        if self.estate.is_some() { None } else { Effects::new(report, &self.failures).table(rest) }
    }

    /// Lists the defaults that could reverse a verdict, or make up a tenth of a figure. In the summary of a run, they
    /// must make up most of it. Each line is a pair of a description and the keys that set those values.
    pub fn not_from_file(&self, report: &Report) -> Vec<[String; 2]> {
        let downtime = year::worst_unjudged(report).and_then(|line| report.elapsed(line.row).basis.as_deref());
        let mut lines = self.assumed_times(report);
        lines.extend(basis::assumed_rates(&self.verdicts(), downtime, self.notable_share()));
        lines
    }

    /// Returns those lines of [`Self::not_from_file`] that are about times.
    pub fn assumed_times(&self, report: &Report) -> Vec<[String; 2]> {
        let outage = Effects::new(report, &self.failures).first_outage().and_then(|row| row.basis.as_deref());
        basis::assumed_times(report, &self.verdicts(), outage, self.notable_share())
    }

    fn verdicts(&self) -> Vec<&'a Verdict> {
        self.objectives.iter().map(|judgment| judgment.objective).collect()
    }

    /// Returns the share of a figure from which a default is listed.
    fn notable_share(&self) -> f64 {
        if self.selection == RemarkSelection::Essential { basis::MOST } else { basis::NOTABLE }
    }

    pub fn deciding_failure(&self) -> Option<&FailureSummary<'a>> {
        self.failures.iter().find(|summary| Some(&*summary.failure.name) == self.deciding)
    }
}

impl<'a> Judgment<'a> {
    fn new(report: &Report, objective: &'a Verdict, conditions: &Conditions, selection: RemarkSelection) -> Self {
        let mut caveats = conditions.only_of(objective);
        let own_conditions = caveats.len();
        caveats.extend(remarks::of_verdict(report, objective, selection));
        let basis = match selection {
            RemarkSelection::All => basis::of_verdict(report, objective, basis::Keys::Inline),
            // The section "Not from your file" already has the same words, together with the key.
            RemarkSelection::Essential if basis::is_one_default(objective) => None,
            RemarkSelection::Essential if has_terms_in_reason(objective) => None,
            _ => basis::of_verdict(report, objective, basis::Keys::Listed),
        };
        Self { objective, basis, caveats, own_conditions }
    }
}

/// Whether the reason for a miss names all terms of its figure, as it does for a data loss and for a single wait.
fn has_terms_in_reason(objective: &Verdict) -> bool {
    let has_one_term = objective.basis.as_ref().is_some_and(|basis| basis.terms.len() == 1);
    objective.has_miss() && objective.reason.is_some() && (has_one_term || objective.metric == Metric::DataLost)
}

/// Returns the objectives in the order of [`Summary::objectives`].
fn in_order_of_urgency(report: &Report) -> Vec<&Verdict> {
    let rank = |objective: &Verdict| {
        let is_missed_on_guess = objective.verdict == Held::Missed && report.is_conditional(objective);
        (objective.verdict.rank(), is_missed_on_guess)
    };
    let mut objectives: Vec<&Verdict> = report.objectives.iter().collect();
    objectives.sort_by(|a, b| rank(a).cmp(&rank(b)).then(share_of_own_limit(b).total_cmp(&share_of_own_limit(a))));
    objectives
}

impl Headline {
    pub fn of_estate(estate: &Estate) -> Self {
        let headline = &estate.headline;
        // The words for applications call an inconclusive verdict "unproven", which is wrong if one of them is at risk.
        let word: fn(Held) -> (&'static str, Ink) = if headline.is_unconfirmed {
            |_| ("UNCONFIRMED", Ink::Doubtful)
        } else if headline.counts.at_risk > 0 {
            terms::verdict
        } else {
            terms::application_verdict
        };
        Self { verdict: headline.verdict, tally: headline.text.clone(), word }
    }

    fn of(report: &Report) -> Self {
        let verdict = Held::worst(report.objectives.iter().map(|objective| objective.verdict));
        let (counted, outcome) = match verdict {
            None => return Self { verdict, tally: "No objectives are defined".into(), word: terms::verdict },
            Some(Held::Missed) => (Held::Missed, "missed"),
            Some(_) => (Held::Met, "met"),
        };
        let count = |held| report.objectives.iter().filter(|objective| objective.verdict == held).count();
        let mut tally = format!("{} of {} {outcome}", count(counted), plural(report.objectives.len(), "objective"));
        let conditional = |held| {
            report
                .objectives
                .iter()
                .filter(|objective| objective.verdict == held && report.is_conditional(objective))
                .count()
        };
        if conditional(Held::Missed) > 0 {
            tally += &format!(", {} on guessed values", conditional(Held::Missed));
        }
        if conditional(Held::Met) > 0 {
            let met = if counted == Held::Met { "" } else { "met " };
            tally += &format!(", {} {met}with conditions", conditional(Held::Met));
        }
        for open in [Held::Undecided, Held::Untested].into_iter().filter(|held| count(*held) > 0) {
            tally += &format!(", {} {}", count(open), terms::verdict_word(open).to_lowercase());
        }
        Self { verdict, tally, word: terms::verdict }
    }

    /// Appends the topics of the open questions, if they decide the verdict.
    fn name_open_questions(&mut self, report: &Report) {
        let questions = report.objectives.iter().flat_map(Verdict::open_questions);
        let topics = distinct(questions.map(|question| report.titled(&question.topic_or_key())));
        if self.verdict == Some(Held::Undecided) && !topics.is_empty() {
            self.tally += &format!("; open: {}", some_of(topics, 2));
        }
    }

    /// Words the headline: `FAIL: 1 of 3 objectives missed, 1 untested`.
    pub fn text(&self) -> String {
        let Some(held) = self.verdict else { return self.tally.clone() };
        let (word, _) = (self.word)(held);
        format!("{word}: {}", self.tally)
    }

    pub fn ink(&self) -> Ink {
        self.verdict.map_or(Ink::Plain, terms::verdict_ink)
    }
}

/// Returns the share of its limit that the figure of an objective takes.
pub(crate) fn share_of_own_limit(objective: &Verdict) -> f64 {
    share_of(objective.value, objective.limit)
}

/// Returns the share of a limit that a value takes. A value of zero takes none of any limit, even of zero.
pub(crate) fn share_of(value: f64, limit: f64) -> f64 {
    if value > 0.0 { value / limit } else { 0.0 }
}
