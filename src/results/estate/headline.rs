//! Sums up a list of applications in one sentence, such as `If Leeds is destroyed, 7 of 25 applications are late`.
//!
//! An application is *late* if it misses its RTO. It is only *at risk* if a miss depends on guesses or open questions,
//! and *unproven* if a pass does.

use super::application::Application;
use super::color::ApplicationState;
use super::doubts::{has_open_question, is_unconfirmed, unread};
use super::losses::{self, DisasterCost};
use super::recoveries::Recoveries;
use super::state::blocker;
use crate::failure::label::occasion;
use crate::report::inventory::money;
use crate::report::subjects::{is_list, named_services};
use crate::{Held, Metric, Report, Verdict};
use hadr_core::phrase::{joined, one_line, plural, some_of};
use serde::Serialize;

/// The most applications or sites that a sentence names.
const NAMED: usize = 4;

/// The overall result of a list of applications.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Headline {
    /// The worst verdict of all objectives and applications. An open question makes it undecided at best.
    pub verdict: Option<Held>,
    /// A sentence such as `If Leeds is destroyed, 7 of 25 applications are late and 1 loses too much data`. It has at
    /// most three counts of applications.
    pub text: String,
    /// A sentence on the applications that [`Self::text`] does not count. It may be empty.
    pub detail: String,
    /// A sentence on what the import did not read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unread: Option<String>,
    /// Whether the reading of the list is not confirmed, so that no application is red or green.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_unconfirmed: bool,
    /// The number of applications.
    pub applications: usize,
    /// The number of applications that miss their RTO, whether they are red or amber.
    pub late: usize,
    /// The number of applications that miss their RPO, whether they are red or amber.
    pub losing_data: usize,
    pub counts: Counts,
    /// The simulated disasters, as in `If Leeds or York is destroyed`. It is empty for several failures of other kinds.
    pub occasion: String,
    /// The titles of the sites that are destroyed in turn.
    pub sites: Vec<String>,
    /// The currency of all losses, which may be empty. It is `None` if no loss per hour is stated, or if the losses
    /// have several currencies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<DisasterCost>,
    /// The titles of the applications that [`Self::losses`] leaves out because their loss per hour was not read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unread_rates: Vec<String>,
    /// The number of missed objectives that name no application.
    pub other_missed: usize,
}

/// The numbers of applications that the headline gives. An application can be both late and losing data; the other
/// counts do not overlap.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Counts {
    /// The applications whose RTO is red, or that are late because they wait for a team of stated size.
    pub late: usize,
    /// The applications whose RPO is red.
    pub losing_data: usize,
    /// The other applications that miss a target.
    pub at_risk: usize,
    /// The amber applications that miss no target.
    pub unproven: usize,
    /// The green applications.
    pub passing: usize,
    /// The applications that are not judged, including those without a target.
    pub not_judged: usize,
}

impl Counts {
    fn of(applications: &[Application]) -> Self {
        let count =
            |test: fn(&Application) -> bool| applications.iter().filter(|application| test(application)).count();
        Self {
            late: count(Application::counts_as_late),
            losing_data: count(Application::counts_as_losing),
            at_risk: count(Application::is_at_risk),
            unproven: count(|application| {
                application.state == ApplicationState::Amber && application.verdict != Some(Held::Missed)
            }),
            passing: count(|application| application.state == ApplicationState::Green),
            not_judged: count(|application| application.state == ApplicationState::Grey),
        }
    }
}

impl Headline {
    pub fn of(report: &Report, applications: &[Application]) -> Self {
        Self::among(report, &Vec::from_iter(&report.objectives), applications)
    }

    /// Returns the headline for the JSON, which says `untested` where a view says `not judged`.
    pub(crate) fn for_json(report: &Report, applications: &[Application]) -> Self {
        Self::new(report, &Vec::from_iter(&report.objectives), applications, "untested")
    }

    /// Returns the headline for some of the objectives and their applications.
    pub fn among(report: &Report, objectives: &[&Verdict], applications: &[Application]) -> Self {
        Self::new(report, objectives, applications, "not judged")
    }

    /// Builds the headline. `unjudged` has the words for an application or an objective that was not judged.
    fn new(report: &Report, objectives: &[&Verdict], applications: &[Application], unjudged: &str) -> Self {
        let (other_objectives, targets): (Vec<&Verdict>, Vec<&Verdict>) =
            objectives.iter().partition(|objective| named_services(report, objective).is_empty());
        let count_others = |held| other_objectives.iter().filter(|objective| objective.verdict == held).count();
        let counts = Counts::of(applications);
        let recoveries = Recoveries::of(report, &targets);

        let Tally { mut text, detail } = tally(applications, counts, unjudged);
        if let Some(blocker) = blocker(report, applications) {
            text += &format!("; most of them need {}, which never recovers", blocker.label());
        }
        let occasion = one_line(&simulated(report, &recoveries));
        if !occasion.is_empty() {
            text = format!("{occasion}, {text}");
        }
        for (held, word) in [(Held::Missed, "missed"), (Held::Undecided, "inconclusive"), (Held::Untested, unjudged)] {
            let count = count_others(held);
            if count > 0 {
                text += &format!("; {} {} {word}", plural(count, "other objective"), agree(count, ["is", "are"]));
            }
        }
        if is_list(report) && !report.objectives.iter().any(|objective| objective.metric == Metric::TimeToRecover) {
            text += "; recovery times are not judged, since no row has an RTO";
        }
        let mut verdicts = Vec::from_iter(objectives.iter().map(|objective| objective.verdict));
        // An application that is only at risk does not make the overall verdict a miss. Its objective is among the
        // verdicts already, as inconclusive unless another application certainly misses it.
        verdicts.extend(
            applications
                .iter()
                .filter(|application| !application.is_at_risk())
                .filter_map(|application| application.verdict),
        );
        if has_open_question(report) {
            verdicts.push(Held::Undecided);
        }
        let has_loss_rates = applications.iter().any(|application| application.loss_per_hour.is_some());
        let unpriced = applications.iter().filter(|application| losses::unread_rate(&application.details).is_some());
        Self {
            verdict: Held::worst(verdicts),
            text: one_line(&text),
            detail: one_line(&detail),
            unread: unread(report),
            is_unconfirmed: is_unconfirmed(report),
            applications: applications.len(),
            late: applications.iter().filter(|application| application.is_late()).count(),
            losing_data: applications.iter().filter(|application| application.loses_too_much()).count(),
            counts,
            occasion,
            sites: recoveries.sites().into_iter().flatten().map(String::from).collect(),
            currency: if has_loss_rates { losses::currency(applications) } else { None },
            losses: losses::by_disaster(applications, &recoveries),
            unread_rates: unpriced.map(|application| application.label().into()).collect(),
            other_missed: count_others(Held::Missed),
        }
    }

    /// Formats an amount in the currency of the headline, as in `£54,000`.
    pub fn money(&self, amount: f64) -> String {
        if amount.is_finite() {
            money(amount, self.currency.as_deref().unwrap_or_default())
        } else {
            "unbounded".into()
        }
    }

    /// Returns a sentence such as `The loss is up to £64,000 if Leeds is destroyed.`, or `None` if nothing is lost.
    /// While a rate is not read, the sentence gives no bound for the whole loss.
    pub fn loss_sentence(&self) -> Option<String> {
        let mut clauses = Vec::new();
        for DisasterCost { site, amount, lasting_per_hour, .. } in self.losses.iter().take(NAMED) {
            let mut amounts = Vec::new();
            if *amount > 0.0 {
                amounts.push(self.money(*amount));
            }
            if *lasting_per_hour > 0.0 {
                amounts.push(self.money(*lasting_per_hour) + " an hour without end");
            }
            if !amounts.is_empty() {
                clauses.push(format!("up to {} if {site} is destroyed", amounts.join(" plus ")));
            }
        }
        if clauses.is_empty() {
            return None;
        }
        let amounts = joined(&clauses, "and");
        if self.unread_rates.is_empty() {
            return Some(one_line(&format!("The loss is {amounts}.")));
        }
        let names = some_of(&self.unread_rates, NAMED);
        Some(one_line(&format!("The loss is unknown, since no rate was read for {names}; the others lose {amounts}.")))
    }

    /// Returns a clause such as `the loss falls by £3,000 if Leeds is destroyed`, on the largest fall and the largest
    /// rise in any one disaster. `after` are the applications of `report`. Returns `None` if no loss is known to change.
    pub fn loss_change(&self, report: &Report, before: &[Application], after: &[Application]) -> Option<String> {
        /// A smaller amount would be shown as 0.
        const LEAST: f64 = 0.5;
        let savings = losses::savings(before, after);
        let mut clauses = Vec::new();
        for (sign, verb) in [(1.0_f64, "falls"), (-1.0, "rises")] {
            let amounts = savings.iter().map(|(failure, saved)| (failure, sign * saved));
            let largest = amounts.max_by(|(_, one), (_, other)| one.total_cmp(other));
            let Some((failure, amount @ LEAST..)) = largest else { continue };
            let by = if amount.is_finite() { self.money(amount) } else { "an unbounded amount".into() };
            let is_only_failure = savings.len() == 1 && self.sites.len() <= 1;
            let when = if is_only_failure { String::new() } else { format!(" {}", occasion(report, failure)) };
            clauses.push(format!("{verb} by {by}{when}"));
        }
        (!clauses.is_empty()).then(|| one_line(&format!("the loss {}", clauses.join(", but "))))
    }
}

/// Describes what was simulated: the destroyed sites, as in `If Leeds or York is destroyed`, or else the only failure.
/// The text is empty if there are several failures of other kinds, or none.
fn simulated(report: &Report, recoveries: &Recoveries) -> String {
    match (recoveries.sites(), recoveries.failures.first()) {
        (_, None) => String::new(),
        (Some(sites), _) if sites.len() > NAMED => format!("If any one of {} sites is destroyed", sites.len()),
        (Some(sites), _) => format!("If {} is destroyed", joined(&sites, "or")),
        (None, Some(only)) if recoveries.failures.len() == 1 => {
            let occasion = occasion(report, only);
            let (initial, rest) = occasion.split_at(1);
            initial.to_uppercase() + rest
        }
        (None, Some(_)) => String::new(),
    }
}

/// The counts of applications, in words.
struct Tally {
    /// The counts that the headline gives.
    text: String,
    /// A sentence with the remaining counts. It may be empty.
    detail: String,
}

/// Puts the counts into words. If any application misses a target, the headline counts only the misses. Otherwise it
/// has all other counts, so that no view shows the passes without the unproven and the unjudged applications.
fn tally(applications: &[Application], counts: Counts, unjudged: &str) -> Tally {
    let likely = applications.iter().filter(|application| application.is_likely_miss()).count();
    let misses = [
        CountPhrase::new(likely, "misses its targets as read", "miss their targets as read"),
        CountPhrase::new(counts.late, "is late", "are late"),
        CountPhrase::new(counts.losing_data, "loses too much data", "lose too much data"),
        CountPhrase::new(counts.at_risk - likely, "is at risk", "are at risk"),
    ];
    let others = [
        CountPhrase::new(counts.passing, "meets its targets", "meet their targets"),
        CountPhrase::new(counts.unproven, "is unproven", "are unproven"),
        CountPhrase::new(counts.not_judged, &format!("is {unjudged}"), &format!("are {unjudged}")),
    ];
    let has_miss = misses.iter().any(|phrase| phrase.count > 0);
    let headline = clauses(if has_miss { &misses } else { &others }, Some(applications.len()));

    let mut rest = if has_miss { clauses(&others, None) } else { Vec::new() };
    let late_and_losing = applications
        .iter()
        .filter(|application| application.counts_as_late() && application.counts_as_losing())
        .count();
    if late_and_losing > 0 {
        rest.insert(0, format!("{late_and_losing} {} counted in both", agree(late_and_losing, ["is", "are"])));
    }
    let failed =
        Vec::from_iter(applications.iter().filter(|application| application.has_failed_test()).map(Application::label));
    if !failed.is_empty() {
        rest.push(format!("{} failed {} last test", some_of(&failed, NAMED), agree(failed.len(), ["its", "their"])));
    }
    let detail = if rest.is_empty() { String::new() } else { rest.join("; ") + "." };
    Tally { text: joined(&headline, "and"), detail }
}

/// A number of applications, with a predicate that agrees with it, such as `are late`.
struct CountPhrase {
    count: usize,
    predicate: String,
}

impl CountPhrase {
    fn new(count: usize, singular: &str, plural: &str) -> Self {
        Self { count, predicate: agree(count, [singular, plural]).into() }
    }
}

/// Returns a clause for each count above 0. The first clause also names the `total`, if there is one.
fn clauses(phrases: &[CountPhrase], mut total: Option<usize>) -> Vec<String> {
    let mut clauses = Vec::new();
    for CountPhrase { count, predicate } in phrases.iter().filter(|phrase| phrase.count > 0) {
        let of_total = total.take().map_or_default(|total| format!(" of {}", plural(total, "application")));
        clauses.push(format!("{count}{of_total} {predicate}"));
    }
    clauses
}

/// Chooses the form of a word that agrees with `count`.
fn agree(count: usize, [singular, plural]: [&str; 2]) -> &str {
    if count == 1 { singular } else { plural }
}
