//! Challenges a pass in which data of a stated size is restored over a link without a `bandwidth`.
//!
//! Such a link is unlimited. The restores are repeated with 1 Gbit/s, which is a common rate between two sites.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test, numbers};
use super::counterfactual::{self, ChangedFailure, Consequences};
use super::evidence::{Evidence, counts_for, restored_sources};
use hadr_core::value::DataRate;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::without_place;
use hadr_sim::system::{LinkSpec, Site};
use std::collections::BTreeSet;

/// The bandwidth that is tried, as a file states it.
const USUAL: &str = "1 Gbit/s";
/// The other bandwidth that the question offers.
const FAST: &str = "10 Gbit/s";

/// A link may be slower than the restores that cross it.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Together(examine) };

fn examine(passes: &mut [Pass], inputs: &ChallengeInputs) {
    let evidence = inputs.evidence;
    let mut links = Vec::from_iter(evidence.system().links.iter().filter(|link| link.bandwidth.is_infinite()));
    if links.is_empty() {
        return;
    }
    let mut failures = Vec::new();
    let mut senders = BTreeSet::new();
    for (case, record) in evidence.failures() {
        let sites = sending_sites((case, record), evidence);
        if !sites.is_empty() && passes.iter().any(|pass| counts_for(pass.objective, case, record)) {
            failures.push((case, record));
            senders.extend(sites);
        }
    }
    if failures.is_empty() {
        return;
    }

    let mut figures = with_usual_bandwidth(&links, &failures, &numbers(passes), evidence).figures;
    // The link to blame most likely ends where a backup is.
    links.sort_by_key(|link| !link.ends.iter().any(|end| senders.contains(end)));
    for pass in passes {
        let Some(otherwise) = figures.remove(&pass.number) else { continue };
        pass.ask(question(link_to_blame(&links, &failures, pass.number, evidence), otherwise, evidence));
    }
}

/// Returns the sites of the backups and copies from which a failure has data of a stated size restored.
fn sending_sites((_, record): ChangedFailure, evidence: &Evidence) -> Vec<Site> {
    let system = evidence.system();
    let mut sites = Vec::new();
    for &service in system.storage.sizes.keys() {
        let sources = system.service(service).data.as_ref().map_or(&[][..], |data| &data.sources);
        for name in restored_sources(service, record, system) {
            // Any other source is a replica, which is in one of the sites of the service.
            match sources.iter().find(|source| source.name == name) {
                Some(source) => sites.push(system.place(source.place).site),
                None => sites.extend(system.service(service).placements.iter().map(|at| system.placement(at).site)),
            }
        }
    }
    sites
}

/// Repeats failures in a design in which some links have the [`USUAL`] bandwidth.
fn with_usual_bandwidth(
    links: &[&LinkSpec],
    failures: &[ChangedFailure],
    numbers: &[usize],
    evidence: &Evidence,
) -> Consequences {
    let bandwidth: DataRate = USUAL.parse().expect("it is a rate");
    let mut limited = evidence.study.scenario.clone();
    for link in links {
        limited.limit_bandwidth(&link.name, bandwidth);
    }
    counterfactual::of_design(evidence, &limited, failures, numbers)
}

/// Returns the first link whose bandwidth alone would miss an objective, or else the first that would delay it.
fn link_to_blame<'l>(
    links: &[&'l LinkSpec],
    failures: &[ChangedFailure],
    number: usize,
    evidence: &Evidence,
) -> &'l LinkSpec {
    let mut first_to_delay = None;
    for &link in links {
        let Consequences { figures, worse } = with_usual_bandwidth(&[link], failures, &[number], evidence);
        if !figures.is_empty() {
            return link;
        }
        if !worse.is_empty() {
            first_to_delay.get_or_insert(link);
        }
    }
    first_to_delay.unwrap_or(links[0])
}

fn question(link: &LinkSpec, otherwise: Otherwise, evidence: &Evidence) -> OpenQuestion {
    let system = evidence.system();
    let name = without_place(&link.name);
    let mut key = format!("links.{name}");
    let mut usual = Reply::otherwise(USUAL);
    let mut fast = Reply::untried(FAST);
    let mut advice = ", or else state the real bandwidth".to_owned();
    if evidence.study.scenario.links.contains_key(&link.name) {
        key += ".bandwidth";
        usual = usual.value(USUAL);
        fast = fast.value(FAST);
    } else if can_be_stated_alone(link, evidence) {
        let [from, to] = link.ends.map(|site| scalar(&system.place(system.place_of(site)).name));
        usual = usual.value(format!("{{between: [{from}, {to}], bandwidth: {USUAL}}}"));
        fast = fast.value(format!("{{between: [{from}, {to}], bandwidth: {FAST}}}"));
    } else {
        let remedy = "state the links of both sites under `links`, with this `bandwidth`";
        advice = format!("; to settle it, {remedy}");
        usual = usual.advise(remedy);
        fast = fast.advise(remedy);
    }
    let question = OpenQuestion {
        topic: format!("how fast the link {name} is"),
        statement: format!("a restore crosses the link {name}, which is assumed to be unlimited"),
        before_figure: Some(format!("; with {USUAL}, ")),
        advice,
        is_default: true,
        ..OpenQuestion::new("unlimited_link", vec![name.into()], key, Some(otherwise))
    };
    question.asking(format!("How fast is the link {name}, which a restore crosses?"), [usual, fast])
}

/// Returns whether stating an implied link leaves all other links as they are. No link is implied between two sites
/// that both have a stated one.
fn can_be_stated_alone(link: &LinkSpec, evidence: &Evidence) -> bool {
    let scenario = evidence.study.scenario;
    let (stated, implied): (Vec<&LinkSpec>, Vec<&LinkSpec>) =
        evidence.system().links.iter().partition(|other| scenario.links.contains_key(&other.name));
    let linked: BTreeSet<Site> = stated.into_iter().chain([link]).flat_map(|stated| stated.ends).collect();
    let would_go = |other: &&LinkSpec| other.name != link.name && other.ends.iter().all(|end| linked.contains(end));
    scenario.place_counts.is_empty() && !implied.iter().any(would_go)
}
