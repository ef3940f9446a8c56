//! Challenges a pass that assumes that traffic leaves a failed link at once, although the file does not say so.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test, numbers};
use super::counterfactual::{self, ChangedFailure, Consequences};
use super::evidence::{Evidence, counts_for};
use crate::failures::case::Case;
use hadr_core::lists::UniqueList;
use hadr_core::phrase::some_of;
use hadr_core::value::{Law, Span};
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_scenario::query::detours::Detours;
use hadr_scenario::without_place;
use hadr_sim::system::{Component, Link, System};
use std::collections::BTreeSet;

/// How long routers may use a failed link: the common default of BGP's hold time.
const HOLD_TIME: Span = Span(180.0);

/// Routers may take the hold time to find another route. A longer RTO can be missed too, if the wait starts a slow
/// failover.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_recovery(), test: Test::Together(examine) };

/// Gives the hold time to each link that may be slow, and repeats the covered failures of those links.
fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    let evidence = inquiry.evidence;
    let system = evidence.system();
    let links = assumed_instant(evidence);
    let mut failures: Vec<ChangedFailure> = evidence.failures().collect();
    failures.retain(|&(case, record)| {
        !failed_links(case, &links, system).is_empty()
            && passes.iter().any(|pass| counts_for(pass.objective, case, record))
    });
    if failures.is_empty() {
        return;
    }

    let mut slow = evidence.study.scenario.clone();
    for &link in &links {
        let stated = slow.links.get_mut(&system.link(link).name).expect("only stated links are tried");
        stated.noticed_after = Some(Law::Fixed(HOLD_TIME));
    }
    let Consequences { mut figures, worse } = counterfactual::of_design(evidence, &slow, &failures, &numbers(passes));
    for pass in passes {
        let Some(otherwise) = figures.remove(&pass.number) else { continue };
        let mut harmful: Vec<ChangedFailure> = worse.iter().map(|&position| failures[position]).collect();
        harmful.retain(|&(case, record)| counts_for(pass.objective, case, record));
        // The answers are for the first link, so that must be one of the failure that the figure is from.
        harmful.sort_by_cached_key(|(case, _)| otherwise.when != Some(case.disruption.label()));
        let mut names: Vec<String> = Vec::new();
        for link in harmful.iter().flat_map(|(case, _)| failed_links(case, &links, system)) {
            names.push_new(without_place(&system.link(link).name).into());
        }
        if !names.is_empty() {
            pass.ask(question(names, otherwise));
        }
    }
}

/// Returns the stated links without a `noticed_after` whose traffic has another path.
fn assumed_instant(evidence: &Evidence) -> BTreeSet<Link> {
    let scenario = evidence.study.scenario;
    let detours = Detours::of(scenario);
    let mut links = BTreeSet::new();
    for (link, spec) in (0..).zip(&evidence.system().links) {
        if let Some(stated) = scenario.links.get(&spec.name)
            && stated.noticed_after.is_none()
            && detours.exists_around(&spec.name, stated)
        {
            links.insert(link);
        }
    }
    links
}

/// Returns those of some links that fail in a case.
fn failed_links(case: &Case, links: &BTreeSet<Link>, system: &System) -> BTreeSet<Link> {
    let mut failed = BTreeSet::new();
    for (_, component) in case.failures(system) {
        if let Component::Link(link) = component
            && links.contains(&link)
        {
            failed.insert(link);
        }
    }
    failed
}

fn question(links: Vec<String>, otherwise: Otherwise) -> OpenQuestion {
    let key = format!("links.{}.noticed_after", links[0]);
    let asked = format!("How soon is traffic rerouted around {}?", some_of(&links, NAMED));
    let question = OpenQuestion {
        topic: format!("how soon traffic is rerouted around {}", some_of(&links, NAMED_IN_TOPIC)),
        statement: format!("traffic is assumed to be rerouted at once when a link fails ({})", some_of(&links, NAMED)),
        before_figure: Some(format!("; if routers take {HOLD_TIME}, ")),
        accepted_as: Some(Accepted::ModelLimits),
        is_default: true,
        ..OpenQuestion::new("rerouting_time", links, key, Some(otherwise))
    };
    let replies = [
        Reply::assumed("at once").value("0 s"),
        Reply::otherwise(format!("after {HOLD_TIME}")).value(HOLD_TIME.to_string()),
    ];
    question.asking(asked, replies)
}
