//! 0.1 allowed parts to need each other while running. The language does not, so one need of each cycle is left out.

use super::context::{Source, Target, members};
use super::layout::Part;
use hadr_core::graph::reachable;
use hadr_core::ordering::CollectTree;
use hadr_scenario::without_place;
use std::collections::BTreeSet;

pub(super) fn remove(source: &Source, target: &mut Target) {
    let components = source.layout.components.iter().map(|(name, one)| (Part::Component(name), one.field));
    let services = source.layout.services.iter().map(|(name, one)| (Part::Service(name), one.field));
    for (owner, field) in components.chain(services) {
        let leaves: BTreeSet<String> =
            source.layout.holders(owner).iter().flat_map(|name| target.leaves(name)).collect_tree();
        let needs = field.get("needs").entries().filter(|(_, need)| need.peek() != "to_start");
        let hops = field.get("routes").entries().flat_map(|(_, route)| route.items());
        for (name, need) in needs.chain(hops.filter_map(|hop| Some((hop.peek().as_str()?, hop)))) {
            for needed in source.layout.resolve(name) {
                for leaf in below(target, &needed).intersection(&leaves) {
                    if target.service(leaf)["needs"].as_object_mut().and_then(|needs| needs.remove(&needed)).is_some() {
                        need.omit("it closes a dependency cycle");
                    }
                }
            }
        }
    }
}

/// A service and everything that it depends on while running.
fn below(target: &Target, name: &str) -> BTreeSet<String> {
    let all = reachable([without_place(name)], |name| {
        let service = &target.0["services"][name];
        let needs = service["needs"].as_object().into_iter().flatten().filter(|(_, need)| need["only"].is_null());
        let needs = needs.map(|(name, _)| name.as_str());
        needs.chain(members(service)).chain(service["runs_on"].as_str()).map(without_place)
    });
    all.into_iter().map(String::from).collect()
}
