//! Lets the `crash` and the `outage` of an event name anything that can fail.
//!
//! The model has one key for each kind of component: `crash` for servers, `outage` for places and `cut` for links. A
//! name of another kind is moved to its own key, so `crash: lisbon` becomes `outage: lisbon`. A name stays if it is
//! valid where it is, or if it could mean several kinds.

use super::repeat::Counts;
use super::shorthands::{section, sites};
use crate::model::without_place;
use crate::syntax::problem::SourceRange;
use crate::syntax::tree::{Entry, Node, NodeKind};
use std::collections::{BTreeMap, BTreeSet};

/// Moves the names in all events of a design, whose places, links and services must be expanded already.
pub(crate) fn sort_by_kind(design: &mut Node<'_>, counts: &Counts) {
    if design.get("incidents").is_none() {
        return;
    }
    let components = Components::of(design, counts);
    for incident in section(design, "incidents") {
        let NodeKind::List(events) = &mut incident.value.kind else { continue };
        for event in events {
            for key in ["crash", "outage"] {
                for meaning in components.take_others(event, key) {
                    meaning.add_to(event);
                }
            }
        }
    }
}

/// The names of all that can fail in a design.
struct Components {
    /// The services, without their places.
    services: BTreeSet<String>,
    /// The sites or zones that each name stands for. The name of a repeated place stands for several.
    places: BTreeMap<String, Vec<String>>,
    /// The declared links that each name stands for.
    links: BTreeMap<String, Vec<String>>,
}

/// What a name in an event can mean.
struct Meaning {
    /// The key for this kind of component.
    key: &'static str,
    names: Vec<String>,
    /// The source position of the name.
    place: SourceRange,
}

impl Components {
    fn of(design: &Node<'_>, counts: &Counts) -> Self {
        let mut services = BTreeSet::new();
        for service in design.get("services").into_iter().flat_map(Node::entries) {
            services.insert(without_place(&service.name).to_owned());
        }
        let mut places = BTreeMap::new();
        for (site, zones) in sites(design) {
            for place in zones.into_iter().chain([site]) {
                places.insert(place.clone(), vec![place]);
            }
        }
        for place in counts.0.keys() {
            places.insert(place.clone(), counts.sites(place));
        }
        let mut links: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for link in design.get("links").into_iter().flat_map(Node::entries) {
            let full_name: &str = &link.name;
            for name in BTreeSet::from([full_name, without_place(full_name)]) {
                links.entry(name.to_owned()).or_default().push(full_name.to_owned());
            }
        }
        Self { services, places, links }
    }

    /// Removes the names under `key` that can only mean another kind of component, and returns their meanings.
    fn take_others(&self, event: &mut Node<'_>, key: &str) -> Vec<Meaning> {
        let mut others = Vec::new();
        if let Some(NodeKind::List(items)) = event.get_mut(key).map(|list| &mut list.value.kind) {
            items.retain(|item| {
                let mut meanings = self.meanings(item);
                let is_other = matches!(meanings.as_slice(), [only] if only.key != key);
                if is_other {
                    others.append(&mut meanings);
                }
                !is_other
            });
        }
        others
    }

    fn meanings(&self, item: &Node<'_>) -> Vec<Meaning> {
        let mut meanings = Vec::new();
        let Some(name) = item.text() else { return meanings };
        let mut add = |key: &'static str, names: Vec<String>| meanings.push(Meaning { key, names, place: item.place });
        let service = name.split_once('/').map_or(name, |(service, _)| service);
        if self.services.contains(without_place(service)) {
            add("crash", vec![name.to_owned()]);
        }
        if let Some(places) = self.places.get(name) {
            add("outage", places.clone());
        }
        if let Some(links) = self.links.get(name) {
            add("cut", links.clone());
        } else if let Some((from, to)) = name.split_once(" to ")
            && self.places.contains_key(from)
            && self.places.contains_key(to)
        {
            add("cut", vec![name.to_owned()]);
        }
        meanings
    }
}

impl Meaning {
    fn add_to(self, event: &mut Node<'_>) {
        let Self { key, names, place } = self;
        if event.get(key).is_none_or(|list| list.kind == NodeKind::Null) {
            event.put(Entry::new(key, place, Node::whole(place, NodeKind::List(Vec::new()))));
        }
        if let Some(NodeKind::List(items)) = event.get_mut(key).map(|list| &mut list.value.kind) {
            items.extend(names.into_iter().map(|name| Node::new(place, NodeKind::Text(name.into()))));
        }
    }
}
