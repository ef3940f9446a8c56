//! Automatic failover, and the witness that it needs.

use super::clues::Clues;
use super::new_members::copy_as_member;
use super::remedy::{Edit, Remedy, key, list, new_name};
use super::work::{automated, with_same_promotion};
use hadr_core::lists::distinct;
use hadr_results::Metric;
use hadr_results::objective::reason::ObstacleKind;
use hadr_scenario::model::{Automatic, Enough, Failover, Service};
use hadr_scenario::query::find;
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::without_place;

/// Moves a witness out of the place that fails.
pub(super) fn witness_moves(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for (name, witness) in clues.services().into_iter().filter(|(_, service)| service.in_each.is_empty()) {
        let Some((lost, (cluster, members))) = clues.lost_with(witness).zip(cluster_of_witness(clues, name)) else {
            continue;
        };
        let (mut edit, target) =
            third_place(clues, &clues.spots(members), Edit::new(format!("move {name} from {lost}")));
        edit.text += &format!(" to {target}");
        all.extend(moved_witness(clues, cluster, name, &target, &edit));
    }
    all
}

/// A primary that is cut off from its users keeps its quorum while the witness is on its side of the link.
pub(super) fn witness_swaps(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for (cluster, members) in clues.services().into_iter().filter(|(name, _)| clues.lacks(name, ObstacleKind::Link)) {
        let name = members.failover.as_ref().and_then(|failover| failover.witness.as_deref());
        let Some((name, witness)) = name.and_then(|name| clues.scenario.services.get_key_value(name)) else { continue };
        for target in distinct(clues.spots(members)) {
            if witness.in_each.is_empty() && clues.share_in(witness, &target) == 0.0 {
                let edit = Edit::new(format!("move {name} to {target}"))
                    .caveat(format!("{cluster} can then lose its quorum with {target}"));
                all.extend(moved_witness(clues, cluster, name, &target, &edit));
            }
        }
    }
    all
}

/// `witness: PLACE` declares no service, so only one of these is valid.
fn moved_witness(clues: &Clues, cluster: &str, witness: &str, target: &str, edit: &Edit) -> Vec<Remedy> {
    let implied = (witness == format!("{cluster}-witness")).then(|| clues.path(cluster, "failover.witness"));
    let paths = implied.into_iter().chain([clues.path(witness, "in")]);
    paths.map(|path| Remedy::new([edit.clone().set(path, scalar(target))])).collect()
}

/// Of two zones, one holds the majority of the votes. Instances that name only their site spread over a third.
pub(super) fn third_zones(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    if clues.obstacles.iter().all(|obstacle| obstacle.kind != ObstacleKind::Quorum) {
        return all;
    }
    for site in clues.failed_places().filter_map(|place| find::site(clues.scenario, place)) {
        let mut zones = find::ground(clues.scenario, site);
        if zones.len() == 2 {
            zones.push(new_name("third-zone", |name| find::site(clues.scenario, name).is_some()));
            let edit = Edit::new(format!("spread the servers of {site} over a third zone"));
            all.push(Remedy::new([edit.set(format!("places.{}.zones", key(site)), list(&zones))]));
        }
    }
    all
}

/// Lets a cluster decide for itself: without an operator, with its copy as a member, or with the vote that it lacks.
pub(super) fn automatic_failovers(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    if clues.is_about_data() || clues.verdict.metric == Metric::Utilization {
        return all;
    }
    for (name, service) in clues.services().into_iter().filter(|(_, service)| service.members.is_empty()) {
        let Some(failover) = &service.failover else { continue };
        // The steps of a runbook would still be needed.
        if failover.decided_by.as_ref().is_some_and(|decider| clues.scenario.runbooks.contains_key(&**decider)) {
            continue;
        }
        let owner = clues.owner(name, "failover");
        let mut spots = clues.spots(service);
        let mut edit = Edit::new(format!("let {owner} fail over automatically"));
        if service.runs_on.is_some() && failover.decided_by.is_some() {
            edit = edit.caveat(
                "an automatic promotion is taken not to wait for dependencies, or for the storage of its host".into(),
            );
        }
        if failover.decided_by.is_some() {
            edit = automated(clues, name, edit.set(clues.path(name, "failover.decided_by"), "null"));
            edit = with_same_promotion(clues, name, edit);
        }
        // What the profile of a product rules out stays so.
        if failover.automatic != Automatic::Anywhere
            && clues.design.states(&format!("services.{name}.failover.automatic"))
        {
            edit = edit.set(clues.path(name, "failover.automatic"), "anywhere");
        }
        if let Some(extended) = copy_as_member(clues, name, edit.clone()) {
            (edit, spots) = extended;
        }
        if !edit.settings.is_empty() {
            edit = edit.caveat(format!("{owner} must support automatic failover"));
        }
        if votes_alone(failover) && spots.len().is_multiple_of(2) {
            if edit.settings.is_empty() {
                edit.text = format!("let {owner} keep its quorum");
            }
            edit = with_witness(clues, name, &spots, edit);
        }
        if !edit.settings.is_empty() {
            all.push(Remedy::new([edit]));
        }
    }
    all
}

/// Two instances that may hold data are a primary and its mirror, and never a plain pool.
pub(super) fn with_failover(clues: &Clues, name: &str, spots: &[String], mut edit: Edit) -> Edit {
    edit.text += ", mirrored and failing over automatically";
    let edit = automated(clues, name, edit)
        .set(clues.path(name, "failover.replication"), "synchronous")
        .caveat("the product must support synchronous mirroring".into());
    with_witness(clues, name, spots, edit)
}

/// Adds a server that votes, and that can fail like any other.
pub(super) fn with_witness(clues: &Clues, name: &str, spots: &[String], mut edit: Edit) -> Edit {
    let scenario = clues.scenario;
    let path = clues.path(name, "failover.witness");
    edit.text += ", with a witness";
    let each: Vec<&str> =
        distinct(find::each(scenario, without_place(name)).iter().map(|(_, place)| clues.declared(place)));
    if each.is_empty() && (clues.design.states("places") || distinct(spots).len() > 1) {
        let (mut edit, place) = third_place(clues, spots, edit);
        edit.text += &format!(" in {place}");
        return edit.set(path, scalar(&place));
    }
    let witness = new_name("witness", |new| scenario.services.keys().any(|known| without_place(known) == new));
    let server = if each.is_empty() { "{}".into() } else { format!("{{in_each: {}}}", list(&each)) };
    edit.set(format!("services.{witness}"), server).set(path, witness)
}

/// A place for a vote that fails with none of these, unless they are all one. The edit adds a site if there is none.
pub(super) fn third_place(clues: &Clues, spots: &[String], edit: Edit) -> (Edit, String) {
    let sites = distinct(spots.iter().map(|spot| find::site(clues.scenario, spot).unwrap_or(spot)));
    if let [only] = distinct(spots)[..] {
        return (edit, only.clone());
    }
    let zones = if let [site] = sites[..] { find::ground(clues.scenario, site) } else { Vec::new() };
    let mut others = zones.into_iter().chain(sites.iter().flat_map(|site| clues.peers(site)));
    if let Some(free) = others.find(|place| !spots.contains(place) && !sites.contains(&&**place)) {
        return (edit, free);
    }
    let site = new_name("tiebreaker", |name| find::site(clues.scenario, name).is_some());
    let caveat = format!("{site} is a new site with its own links to the others");
    (edit.set(format!("places.{site}"), "{}").caveat(caveat), site)
}

/// Whether a majority of the members themselves decides.
pub(super) fn votes_alone(failover: &Failover) -> bool {
    failover.witness.is_none() && failover.voters.is_none() && failover.quorum == Enough::Majority
}

pub(super) fn cluster_of_witness<'a>(clues: &Clues<'a>, name: &str) -> Option<(&'a String, &'a Service)> {
    clues.scenario.services.iter().find(|(_, cluster)| {
        let witness = cluster.failover.as_ref().and_then(|failover| failover.witness.as_deref());
        witness.is_some_and(|witness| without_place(witness) == without_place(name))
    })
}
