//! Challenges a pass in which a virtual machine restarts in another site, although the file says nothing of its disks.
//!
//! Such a restart needs a *stretched cluster*, whose storage spans the sites. A pod, or a service that states that it
//! holds no data, needs no such storage.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::stricter::{Miss, Stricter};
use hadr_core::phrase::some_of;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Locality;
use hadr_scenario::query::find::host_pools;
use hadr_scenario::without_place;

/// A virtual machine may be unable to leave its site.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Stricter { propose, ask } };

fn propose(evidence: &Evidence) -> Stricter {
    let scenario = evidence.study.scenario;
    let mut stricter = Stricter::default();
    for (name, guest) in &scenario.services {
        // The data of any other guest stays in its zone, or follows the storage that the file states.
        let is_silent_on_data = guest.stateful.is_none() && guest.stored_on.is_none() && !scenario.holds_data(name);
        if !is_silent_on_data || !guest.is_stretched(scenario) || evidence.is_pod(guest) {
            continue;
        }
        let mut hosts = host_pools(scenario, guest).into_iter().map(|pool| &scenario.services[pool]);
        let hosts_have_storage = hosts
            .any(|host| host.placement.within.is_some() || host.needs.keys().any(|needed| scenario.holds_data(needed)));
        if !hosts_have_storage {
            let key = evidence.design.service_path(name, "placement") + ".within";
            stricter.change_service(name, without_place(name), key, evidence).placement.within = Some(Locality::Site);
        }
    }
    stricter
}

fn ask(miss: Miss, _: &Evidence) -> OpenQuestion {
    let asked = format!("Are the disks of {} available in every site?", some_of(&miss.names, NAMED));
    let question = OpenQuestion {
        topic: format!("whether {} can restart in another site", some_of(&miss.names, NAMED_IN_TOPIC)),
        statement: format!("the disks of {} are assumed to be available in every site", some_of(&miss.names, NAMED)),
        before_figure: Some("; if they are not, ".into()),
        advice: ", or else state its `stored_on`, or `stateful: false`".into(),
        is_default: true,
        ..miss.question("stretched_cluster")
    };
    let replies = [Reply::assumed("yes").value("anywhere"), Reply::otherwise("no").value("site")];
    question.asking(asked, replies)
}
