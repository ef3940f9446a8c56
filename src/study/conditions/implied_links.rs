//! Questions an availability that is missed only because of links that the scenario does not state.
//!
//! Sites without a stated link get an *implied* link, which fails like a single fiber. The real sites may be joined by
//! a redundant backbone. This is the only question on a miss. It needs no further trials, so a screening has it too.

use super::questions::{Lines, finished};
use hadr_core::seconds::YEAR;
use hadr_core::value::Law;
use hadr_results::figure::amount::{percent, time};
use hadr_results::figure::cut_set::{CauseKind, CutSet};
use hadr_results::objective::decision::Doubt;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reason::Arithmetic;
use hadr_results::objective::reply::Reply;
use hadr_results::report::finding::IMPLIED_LINKS;
use hadr_results::report::ruling::{Objection, VerdictPart};
use hadr_results::{Held, Metric, Report, Scope, Verdict};
use hadr_scenario::{Design, Scenario, without_place};
use std::collections::BTreeMap;

/// The share of the time for which a redundant backbone is down. An import of cloud regions guesses the same.
const BACKBONE_UNAVAILABILITY: f64 = 1e-4;
/// The key that states how often the implied links fail.
const KEY: &str = "assume.link.mtbf";

/// Objects to each missed availability that would be met if the implied links were as reliable as a backbone.
pub(crate) fn raise_objections(report: &mut Report, design: &Design) -> Vec<Objection> {
    let mut objections = Vec::new();
    if design.states(KEY) {
        return objections;
    }
    let Some(links) = ImpliedLinks::of(&design.scenario) else { return objections };
    for number in 0..report.objectives.len() {
        let verdict = &report.objectives[number];
        let Some(question) = links.question(verdict, report) else { continue };
        objections.push(Objection { objective: number, part: VerdictPart::Whole, doubt: Doubt::GuessedMiss });
        if let Some(mut conditions) = verdict.conditions.clone() {
            conditions.push(finished(question, &verdict.name, design, &mut Lines::new()));
            report.objectives[number].set_conditions(conditions);
        }
    }
    objections
}

/// The failure rate of the implied links of a scenario.
struct ImpliedLinks<'s> {
    scenario: &'s Scenario,
    /// The mean time between their failures, in seconds.
    mtbf: f64,
    /// The same for a backbone with the same repair time.
    mtbf_of_backbone: f64,
}

impl<'s> ImpliedLinks<'s> {
    fn of(scenario: &'s Scenario) -> Option<Self> {
        let mtbf = scenario.assume.link.mtbf.as_ref().map(Law::mean)?;
        let mttr = scenario.assume.link.mttr.as_ref().map(Law::mean)?;
        Some(Self { scenario, mtbf, mtbf_of_backbone: mttr / BACKBONE_UNAVAILABILITY })
    }

    /// Returns the question on a verdict, if it is a miss that a backbone would turn into a pass.
    fn question(&self, verdict: &Verdict, report: &Report) -> Option<OpenQuestion> {
        if verdict.verdict != Held::Missed || !matches!(verdict.metric, Metric::Unavailability | Metric::Breach) {
            return None;
        }
        let Arithmetic::Annual(sum) = &verdict.reason.as_ref()?.arithmetic else { return None };
        let link = sum.terms.iter().find_map(|term| self.in_cut_set(term.cut_set.as_ref()?))?;
        let saved: f64 = sum.terms.iter().map(|term| self.saving(term.cut_set.as_ref(), term.value)).sum();
        if verdict.value - saved > verdict.limit || self.is_missed_by_other_users(verdict, &sum.subject, report) {
            return None;
        }
        let mttr = self.mtbf_of_backbone * BACKBONE_UNAVAILABILITY;
        let down = mttr / (self.mtbf + mttr);
        let backbone = Reply { verdict: Some(Held::Met), ..Reply::untried("99.99%") }
            .value(format!("{:.1} years", self.mtbf_of_backbone / YEAR));
        let as_assumed = Reply { verdict: Some(Held::Missed), ..Reply::assumed(format!("{} down", percent(down))) }
            .value(time(self.mtbf));
        let question = OpenQuestion {
            topic: "how reliable the links are".into(),
            statement: format!(
                "the link {link} is assumed to be down for {} of the time; with a backbone of 99.99%, the objective \
                 would be met",
                percent(down)
            ),
            advice: ", or else state the real links under `links`".into(),
            is_default: true,
            ..OpenQuestion::new(IMPLIED_LINKS, Vec::new(), KEY.into(), None)
        };
        Some(question.asking(format!("How reliable is the link {link}?"), [backbone, as_assumed]).with("link", link))
    }

    /// Returns the first implied link in a cut set.
    fn in_cut_set<'c>(&self, cut_set: &'c CutSet) -> Option<&'c str> {
        cut_set.subjects(CauseKind::Link).find(|link| !self.scenario.links.contains_key(*link))
    }

    /// Returns how much of the amount that a cut set adds to a figure would go with a backbone.
    fn saving(&self, cut_set: Option<&CutSet>, amount: f64) -> f64 {
        let has_link = cut_set.is_some_and(|cut_set| self.in_cut_set(cut_set).is_some());
        if has_link { amount * (1.0 - self.mtbf / self.mtbf_of_backbone) } else { 0.0 }
    }

    /// Returns whether a covered user group other than the `worst` would miss the limit even with a backbone. The rows
    /// tell that only for an objective that counts all downtime.
    fn is_missed_by_other_users(&self, verdict: &Verdict, worst: &str, report: &Report) -> bool {
        let counts_all = verdict.figure.as_ref().is_some_and(|figure| figure.measure.conditions.is_empty());
        if verdict.metric != Metric::Unavailability || !counts_all {
            return false;
        }
        let named = self.scenario.objectives[&verdict.name].subjects();
        let mut remaining: BTreeMap<&str, f64> = BTreeMap::new();
        for row in report.rows.iter().filter(|row| row.scope() == Scope::Year && row.metric == Metric::Unavailability) {
            let is_covered = named.is_empty() || named.contains(&without_place(&row.of));
            if is_covered && row.of != worst && row.feature.is_none() {
                // A row without a cause has the total of its user group.
                let change =
                    if row.because.is_none() { row.value } else { -self.saving(row.cut_set.as_ref(), row.value) };
                *remaining.entry(&row.of).or_default() += change;
            }
        }
        remaining.values().any(|&unavailability| unavailability > verdict.limit)
    }
}
