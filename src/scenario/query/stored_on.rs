//! Services that keep their data on another service, as a virtual machine does on a storage array.

use super::find::{find, spots};
use crate::model::{Scenario, Service, without_place};
use crate::syntax::problem::Place;
use crate::syntax::tree::{Entry, Kind, Node};
use hadr_core::ordering::CollectTree;
use std::collections::BTreeSet;

/// The value of `stored_on` for data on the service's own disks.
pub(crate) const LOCAL: &str = "local";

impl Service {
    /// The name of the service that stores its data, as `stored_on` states it. None for local disks.
    pub fn stored_on(&self) -> Option<&str> {
        self.stored_on.as_deref().filter(|&name| name != LOCAL)
    }
}

impl Scenario {
    /// The service that `stored_on` resolves to. The checks make sure that it is the same from every place.
    #[doc(hidden)]
    pub fn storage_of(&self, name: &str) -> Option<&str> {
        let service = &self.services[name];
        let stated = service.stored_on()?;
        find(self, stated, spots(self, service).first().map(String::as_str)).ok()?.first().copied()
    }
}

/// A service cannot run without its storage, so that is among its `needs`. Problems with the name point to `stored_on`.
pub(crate) fn add_dependency(service: &mut Node<'_>) {
    let Some(stated) = service.get("stored_on") else { return };
    let Some(name) = stated.text().filter(|&name| name != LOCAL) else { return };
    if service.get("members").is_some_and(|members| members.children().next().is_some()) {
        return;
    }
    let is_present = |node: &&Node<'_>| node.kind != Kind::Null;
    let mut needs = service.get("needs").filter(is_present).cloned().unwrap_or(Node::empty(Place::IMPLIED));
    if needs.get(name).filter(is_present).is_none() {
        needs.put(Entry::new(name.to_owned(), stated.place, Node::empty(stated.place)));
        let place = service.get_mut("needs").map_or(Place::IMPLIED, |entry| entry.place);
        service.put(Entry::new("needs", place, needs));
    }
}

/// Marks the services that a `stored_on` names, in all their places.
pub(crate) fn mark_storage(scenario: &mut Scenario) {
    let stated = scenario.services.values().filter_map(Service::stored_on);
    let names: BTreeSet<String> =
        stated.filter_map(|name| name.split(['@', '/']).next()).map(String::from).collect_tree();
    for (name, service) in &mut scenario.services {
        service.is_storage = names.contains(without_place(name));
    }
}
