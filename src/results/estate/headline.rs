//! The verdict on an estate in a sentence, which counts applications.

use super::application::Application;
use super::color::State;
use super::doubts::{has_open_question, unread};
use super::losses::{self, DisasterCost};
use super::recoveries::Recoveries;
use super::state::blocker;
use crate::failure::label::occasion;
use crate::report::inventory::money;
use crate::report::subjects::{is_list, named_services};
use crate::{Held, Metric, Report, Verdict};
use hadr_core::phrase::{joined, one_line, plural, some_of};
use serde::Serialize;

/// The most applications or sites in a sentence.
const NAMED: usize = 4;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Headline {
    /// The worst of all objectives and applications. An open question makes it undecided at best.
    pub verdict: Option<Held>,
    /// `If Leeds is destroyed, 7 of 25 applications are late and 1 loses too much data`. It has at most three counts of
    /// applications.
    pub text: String,
    /// A sentence on the applications that `text` does not count. It may be empty.
    pub detail: String,
    /// What an import has not read, in a sentence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unread: Option<String>,
    pub applications: usize,
    /// Whether red or amber.
    pub late: usize,
    pub losing_data: usize,
    pub counts: Counts,
    /// What was simulated: `If Leeds or York is destroyed`. Empty if that is several failures of other kinds.
    pub occasion: String,
    /// What people call the sites that are destroyed in turn.
    pub sites: Vec<String>,
    /// That of all losses. It may be empty. None without a loss per hour, and with several currencies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<DisasterCost>,
    /// The missed objectives that name no application.
    pub other_missed: usize,
}

/// The applications as the headline counts them. One can be both late and losing data; the others are disjoint.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Counts {
    /// Red, or in the queue of a team of stated size.
    pub late: usize,
    /// Red.
    pub losing_data: usize,
    /// The other misses.
    pub at_risk: usize,
    pub unproven: usize,
    /// Green.
    pub passing: usize,
    /// Also those without a target.
    pub not_judged: usize,
}

impl Counts {
    fn of(applications: &[Application]) -> Self {
        let count = |test: fn(&Application) -> bool| applications.iter().filter(|one| test(one)).count();
        Self {
            late: count(Application::counts_as_late),
            losing_data: count(Application::counts_as_losing),
            at_risk: count(Application::is_at_risk),
            unproven: count(|one| one.state == State::Amber && one.verdict != Some(Held::Missed)),
            passing: count(|one| one.state == State::Green),
            not_judged: count(|one| one.state == State::Grey),
        }
    }
}

impl Headline {
    pub fn of(report: &Report, applications: &[Application]) -> Self {
        Self::among(report, &Vec::from_iter(&report.objectives), applications)
    }

    /// In the words of the JSON, whose verdicts are `untested`.
    pub(crate) fn for_json(report: &Report, applications: &[Application]) -> Self {
        Self::new(report, &Vec::from_iter(&report.objectives), applications, "untested")
    }

    /// For the applications of some of the objectives.
    pub fn among(report: &Report, objectives: &[&Verdict], applications: &[Application]) -> Self {
        Self::new(report, objectives, applications, "not judged")
    }

    fn new(report: &Report, objectives: &[&Verdict], applications: &[Application], unjudged: &str) -> Self {
        let (others, targets): (Vec<&Verdict>, Vec<&Verdict>) =
            objectives.iter().partition(|objective| named_services(report, objective).is_empty());
        let count_others = |held| others.iter().filter(|objective| objective.verdict == held).count();
        let counts = Counts::of(applications);
        let recoveries = Recoveries::of(report, &targets);

        let [mut text, detail] = tally(applications, counts, unjudged);
        if let Some((blocker, _)) = blocker(report, applications) {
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
        // The objective of an application that is at risk is inconclusive, unless another application misses it too.
        verdicts.extend(applications.iter().filter(|one| !one.is_at_risk()).filter_map(|one| one.verdict));
        verdicts.extend(has_open_question(report).then_some(Held::Undecided));
        Self {
            verdict: Held::worst(verdicts),
            text: one_line(&text),
            detail: one_line(&detail),
            unread: unread(report),
            applications: applications.len(),
            late: applications.iter().filter(|one| one.is_late()).count(),
            losing_data: applications.iter().filter(|one| one.loses_too_much()).count(),
            counts,
            occasion,
            sites: recoveries.sites().into_iter().flatten().map(String::from).collect(),
            currency: losses::currency(applications)
                .filter(|_| applications.iter().any(|one| one.loss_per_hour.is_some())),
            losses: losses::by_disaster(applications, &recoveries),
            other_missed: count_others(Held::Missed),
        }
    }

    /// `£54,000`.
    pub fn money(&self, amount: f64) -> String {
        if amount.is_finite() {
            money(amount, self.currency.as_deref().unwrap_or_default())
        } else {
            "unbounded".into()
        }
    }

    /// `The loss is up to £64,000 if Leeds is destroyed.` None without any.
    pub fn loss_sentence(&self) -> Option<String> {
        let mut clauses = Vec::new();
        for DisasterCost { site, amount, lasting_per_hour, .. } in self.losses.iter().take(NAMED) {
            let mut amounts = Vec::from_iter((*amount > 0.0).then(|| self.money(*amount)));
            amounts.extend((*lasting_per_hour > 0.0).then(|| self.money(*lasting_per_hour) + " an hour without end"));
            if !amounts.is_empty() {
                clauses.push(format!("up to {} if {site} is destroyed", amounts.join(" plus ")));
            }
        }
        (!clauses.is_empty()).then(|| one_line(&format!("The loss is {}.", joined(&clauses, "and"))))
    }
}

/// `If Leeds or York is destroyed`, or the words for the only failure.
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

/// The counts of the headline, and the sentence with the others. Without a miss, the headline has all of them, so that
/// no view shows the passes without what limits them.
fn tally(applications: &[Application], counts: Counts, unjudged: &str) -> [String; 2] {
    let state = |word: &str| [format!("is {word}"), format!("are {word}")];
    let misses = [
        (counts.late, state("late")),
        (counts.losing_data, ["loses too much data".into(), "lose too much data".into()]),
        (counts.at_risk, state("at risk")),
    ];
    let others = [
        (counts.passing, ["meets its targets".into(), "meet their targets".into()]),
        (counts.unproven, state("unproven")),
        (counts.not_judged, state(unjudged)),
    ];
    let has_miss = misses.iter().any(|(count, _)| *count > 0);
    let headline = clauses(if has_miss { &misses } else { &others }, Some(applications.len()));

    let mut rest = if has_miss { clauses(&others, None) } else { Vec::new() };
    if let both @ 1.. = applications.iter().filter(|one| one.counts_as_late() && one.counts_as_losing()).count() {
        rest.insert(0, format!("{both} {} counted in both", agree(both, ["is", "are"])));
    }
    let failed = Vec::from_iter(applications.iter().filter(|one| one.has_failed_test()).map(Application::label));
    if !failed.is_empty() {
        rest.push(format!("{} failed {} last test", some_of(&failed, NAMED), agree(failed.len(), ["its", "their"])));
    }
    [joined(&headline, "and"), if rest.is_empty() { String::new() } else { rest.join("; ") + "." }]
}

/// One for each count above 0, with its verb in the singular or the plural. The first names the `total`.
fn clauses(counts: &[(usize, [String; 2])], mut total: Option<usize>) -> Vec<String> {
    let mut clauses = Vec::new();
    for (count, [one, several]) in counts.iter().filter(|(count, _)| *count > 0) {
        let of_all = total.take().map(|total| format!(" of {}", plural(total, "application"))).unwrap_or_default();
        clauses.push(format!("{count}{of_all} {}", if *count == 1 { one } else { several }));
    }
    clauses
}

/// The singular or the plural.
fn agree(count: usize, [one, several]: [&'static str; 2]) -> &'static str {
    if count == 1 { one } else { several }
}
