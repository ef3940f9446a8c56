//! Expands the shorthands of the language, which are the keys and forms that have no field in the model.
//!
//! For example, a plain `mtbf` becomes a failure mode under `failures`, and `witness: PLACE` becomes a service.
//! Shorthands are expanded after variants and settings are applied, so that those can refer to them as they are
//! written.

use super::{memory, sla};
use crate::model;
use crate::model::without_place;
use crate::query::find;
use crate::syntax::limits::Budget;
use crate::syntax::problem::{Problems, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind, sorted};
use hadr_core::phrase::quote;
use hadr_core::seconds::{DAY, WEEK};
use hadr_core::value::{Moment, Span};
use std::collections::{BTreeMap, BTreeSet};

/// The zones of each site.
pub(super) type Sites = BTreeMap<String, Vec<String>>;

/// The sites and zones in which each service has instances, by its name without a place. The value is `None` for a
/// guest, whose hosts decide, and for a service that states no place.
type Occupied = BTreeMap<String, Option<BTreeSet<String>>>;

/// The place and the count of each entry of a service's `instances`, by the name of the service.
pub(crate) type CountsPerPlace = BTreeMap<String, Vec<(String, u32)>>;

/// Records what `instances: {a: 2, b: 1}` states, before it is expanded.
pub(crate) fn counts_per_place(design: &Node<'_>) -> CountsPerPlace {
    let mut by_service = CountsPerPlace::new();
    for service in design.get("services").into_iter().flat_map(Node::entries) {
        if let Some(counts) = service.value.get("instances").and_then(|instances| instances.child("$names")) {
            let counts = counts.pairs().map(|count| (count.name.to_string(), count.value.read().unwrap_or(0)));
            by_service.insert(service.name.to_string(), counts.collect());
        }
    }
    by_service
}

/// Expands all shorthands of a design. Returns `None` if it grows too large.
pub fn expand(design: &mut Node<'_>, budget: &mut Budget, problems: &mut Problems) -> Option<()> {
    let sites = sites(design);
    let with_rates_only = services_with_rates_only(design);
    sla::restate_all(design, problems);
    for (name, mode) in [("services", "crash"), ("places", "outage"), ("links", "cut")] {
        for entry in section(design, name) {
            expand_failure_mode(&mut entry.value, mode, problems);
        }
    }
    inherit_server_mode(design, &with_rates_only);
    let occupied = occupied_places(design, &sites);
    for service in section(design, "services") {
        expand_instances_per_place(&mut service.value, &sites, &occupied, budget, problems)?;
        expand_guest_policy(&mut service.value);
        copy_standby_to_group(&mut service.value);
    }
    for incident in section(design, "incidents") {
        resolve_clock_times(&mut incident.value, problems);
    }
    if let Some(services) = design.get_mut("services") {
        memory::restate_all(&mut services.value, problems);
        expand_witnesses(&mut services.value, &sites, problems);
    }
    if let Some(objectives) = design.get_mut("objectives") {
        split_objectives(&mut objectives.value, problems);
    }
    Some(())
}

pub(super) fn section<'d, 't>(design: &'d mut Node<'t>, name: &str) -> &'d mut [Entry<'t>] {
    design.get_mut(name).map_or(&mut [], |section| section.value.entries_mut())
}

/// Returns the sites of a design with their zones.
pub(super) fn sites(design: &Node<'_>) -> Sites {
    let zones = |site: &Entry<'_>| {
        let place: model::Place = site.value.get("zones")?.clone().under("zones").read().ok()?;
        Some(find::zones(&site.name, &place))
    };
    let sites = design.get("places").into_iter().flat_map(Node::entries);
    sites.map(|site| (site.name.to_string(), zones(site).unwrap_or_default())).collect()
}

/// Finds the places of each service. A site counts with all its zones, and a zone with its site.
fn occupied_places(design: &Node<'_>, sites: &Sites) -> Occupied {
    let mut occupied = Occupied::new();
    for Entry { name, value: service, .. } in design.get("services").into_iter().flat_map(Node::entries) {
        let mut listed: Vec<&str> = match service.get("instances").and_then(|instances| instances.child("$names")) {
            Some(counts) => {
                counts.pairs().filter(|count| is_positive(&count.value)).map(|count| &*count.name).collect()
            }
            None => service.get("in").into_iter().flat_map(Node::children).filter_map(Node::text).collect(),
        };
        listed.extend(name.split_once('@').map(|(_, place)| place));
        let is_placed = service.get("runs_on").is_none() && !listed.is_empty();
        let service_places =
            occupied.entry(without_place(name).into()).or_insert_with(|| is_placed.then(BTreeSet::new));
        let Some(service_places) = service_places else { continue };
        for place in listed {
            service_places.insert(place.into());
            service_places.extend(sites.get(place).into_iter().flatten().cloned());
            let containing_sites = sites.iter().filter(|(_, zones)| zones.iter().any(|zone| zone == place));
            service_places.extend(containing_sites.map(|(site, _)| site.clone()));
        }
    }
    occupied
}

fn is_positive(count: &Node<'_>) -> bool {
    count.read::<u32>().is_ok_and(|count| count > 0)
}

/// Whether any pool in the `runs_on` of a guest may have a host in a place.
fn has_hosts(runs_on: &Node<'_>, place: &str, occupied: &Occupied) -> bool {
    let pools = runs_on.text().into_iter().chain(runs_on.children().filter_map(Node::text));
    let mut places = pools.filter_map(|pool| occupied.get(without_place(pool)));
    places.any(|places| places.as_ref().is_none_or(|places| places.contains(place)))
}

/// Makes the `mtbf` and `mttr` of an entry the only mode of its `failures`, under the name `mode`.
fn expand_failure_mode(owner: &mut Node<'_>, mode: &'static str, problems: &mut Problems) {
    let is_rate = |entry: &&Entry<'_>| ["mtbf", "mttr"].contains(&&*entry.name) && entry.value.kind != NodeKind::Null;
    let rates: Vec<Entry<'_>> = owner.entries().iter().filter(is_rate).cloned().collect();
    let Some(Entry { name, place, .. }) = rates.first() else { return };
    if let Some(failures) = owner.get("failures").filter(|failures| failures.kind != NodeKind::Null) {
        let mode = failures.entries().first().map_or(mode, |first| &first.name);
        let help = format!(
            "use either `{name}` or {}, also in variants and settings",
            quote(&format!("failures.{mode}.{name}"))
        );
        return problems.error(*place, format!("`{name}` cannot be combined with `failures`"), help);
    }
    let place = *place;
    owner.put(Entry::new("failures", place, Node::new(place, NodeKind::Map(rates)).under(mode)));
}

/// Returns the services that have neither named `failures` nor an `sla`. They state at most an `mtbf` and an `mttr`.
fn services_with_rates_only(design: &Node<'_>) -> BTreeSet<String> {
    let lacks =
        |service: &Entry<'_>, key: &str| service.value.get(key).is_none_or(|value| value.kind == NodeKind::Null);
    let services = design.get("services").into_iter().flat_map(Node::entries);
    let plain = services.filter(|service| lacks(service, "failures") && lacks(service, "sla"));
    plain.map(|service| service.name.to_string()).collect()
}

/// Copies the rest of `assume.server` into the failure mode of these services, since an `mtbf` or `mttr` changes only
/// the times of the default mode.
fn inherit_server_mode(design: &mut Node<'_>, services: &BTreeSet<String>) {
    let Some(server) = design.get("assume").and_then(|assume| assume.get("server")) else { return };
    let stated = |key: &str| server.entry(key).filter(|entry| entry.value.kind != NodeKind::Null).cloned();
    // A failure mode cannot have both `fails` and `destroys`, since a gray failure leaves the instance running.
    let effect = stated("fails").or_else(|| stated("destroys"));
    let inherited = [stated("beta"), stated("tested"), effect];
    for service in section(design, "services").iter_mut().filter(|service| services.contains(&*service.name)) {
        let failures = service.value.get_mut("failures");
        let Some(mode) = failures.and_then(|failures| failures.value.get_mut("crash")) else { continue };
        for entry in inherited.iter().flatten() {
            mode.value.put(entry.clone());
        }
    }
}

/// Expands `instances: {a: 2, b: 1}` to `instances: 3, in: [a, a, b]`, with the zones of each site in turn.
fn expand_instances_per_place(
    service: &mut Node<'_>,
    sites: &Sites,
    occupied: &Occupied,
    budget: &mut Budget,
    problems: &mut Problems,
) -> Option<()> {
    let Some(counts) = service.get("instances").and_then(|instances| instances.child("$names")) else {
        return Some(());
    };
    let place = counts.place;
    let mut locations = Vec::new();
    let mut empty_places = Vec::new();
    // If the service also has `in`, that gives the order of the places.
    let mut counts: Vec<&Entry<'_>> = counts.pairs().collect();
    let listed: Vec<&str> = service.get("in").into_iter().flat_map(Node::children).filter_map(Node::text).collect();
    let ranks: BTreeMap<&str, usize> = listed.into_iter().zip(0..).collect();
    counts.sort_by_cached_key(|count| ranks.get(&*count.name));
    let agrees = counts.len() == ranks.len() && counts.iter().all(|count| ranks.contains_key(&*count.name));
    if !ranks.is_empty() && !agrees {
        problems.error(place, "`instances` and `in` name different places", "give each place a count, or remove `in`");
    }
    for Entry { name, place, value, .. } in counts {
        // An unreadable count has been reported.
        let count = if value.kind == NodeKind::Broken { 1 } else { value.read().unwrap_or(0) };
        budget.spend(count, *place, problems)?;
        // A guest keeps the name of the site instead of its zones, since it goes to the zones that have hosts.
        let is_guest = service.get("runs_on").is_some();
        if count == 0 && service.get("runs_on").is_some_and(|runs_on| has_hosts(runs_on, name, occupied)) {
            empty_places.push(Node::new(*place, NodeKind::Text(name.clone())));
        }
        let zones = match sites.get(&**name) {
            Some(zones) if !is_guest => zones.as_slice(),
            _ => &[],
        };
        for index in 0..count {
            let location = if zones.is_empty() { name.clone() } else { zones[index % zones.len()].clone().into() };
            locations.push(Node::new(*place, NodeKind::Text(location)));
        }
    }
    if locations.is_empty() {
        problems.error(place, "there is no instance in any place", "write at least 1 for one of them");
        service.put(Entry::new("instances", place, Node::broken(place)));
        return Some(());
    }
    let total = Entry::new("$number", place, Node::new(place, NodeKind::Number(locations.len().to_string().into())));
    service.put(Entry::new("instances", place, total.into_choice()));
    // Places with a count of 0 come last, so that no guest starts there, but any may restart there.
    locations.append(&mut empty_places);
    service.put(Entry::new("in", place, Node::new(place, NodeKind::List(locations))));
    Some(())
}

/// Expands `reschedule: never` on a guest to `placement: {reschedule: never}`, and likewise the other policies.
fn expand_guest_policy(service: &mut Node<'_>) {
    let Some([Entry { name, value, .. }]) = service.get("reschedule").map(Node::entries) else { return };
    let mut placement = service.get("placement").cloned().unwrap_or(Node::empty(value.place));
    let is_policy = name == "like" && value.read::<model::ReschedulePolicy>().is_ok();
    if is_policy && service.get("runs_on").is_some() && placement.get("reschedule").is_none() {
        placement.put(Entry::new("reschedule", value.place, value.clone()));
        service.take("reschedule");
        service.put(Entry::new("placement", placement.place, placement));
    }
}

/// Copies the `standby` of a service into its `failover`, so that it also applies to the standbys within the group.
fn copy_standby_to_group(service: &mut Node<'_>) {
    let Some(standby) = service.entry("standby").filter(|entry| entry.value.text().is_some()).cloned() else { return };
    if let Some(Entry { value: failover, .. }) = service.get_mut("failover")
        && matches!(failover.kind, NodeKind::Map(_))
        && failover.get("standby").is_none()
    {
        failover.put(standby);
    }
}

/// Expands `witness: PLACE` to a new service with one server in that place.
fn expand_witnesses(services: &mut Node<'_>, sites: &Sites, problems: &mut Problems) {
    let NodeKind::Map(entries) = &mut services.kind else { return };
    let mut places: BTreeSet<&str> = sites.keys().chain(sites.values().flatten()).map(String::as_str).collect();
    // If a service has the name of a place, `witness` means the service. `managed` is a keyword.
    let taken = entries.iter().map(|service| without_place(&service.name));
    for name in taken.chain(["managed"]) {
        places.remove(name);
    }
    let mut added = Vec::new();
    for service in entries.iter_mut() {
        let witness = service.value.get_mut("failover").and_then(|failover| failover.value.get_mut("witness"));
        let Some(Entry { value: witness, .. }) = witness else { continue };
        if witness.text().is_some_and(|name| places.contains(name)) {
            let name = format!("{}-witness", service.name.replace('@', "-"));
            let place = witness.place;
            let location = std::mem::replace(witness, Node::new(place, NodeKind::Text(name.clone().into())));
            added.push(Entry::new(name, place, Node::new(place, NodeKind::List(vec![location])).under("in")));
        }
    }
    if !added.is_empty() {
        entries.append(&mut added);
        *entries = sorted(std::mem::take(entries), problems);
    }
}

/// Splits `dr: {rto: 1 h, rpo: 5 min}` into the objectives `dr (rto)` and `dr (rpo)`.
fn split_objectives(objectives: &mut Node<'_>, problems: &mut Problems) {
    let NodeKind::Map(entries) = &mut objectives.kind else { return };
    let mut split = Vec::new();
    for objective in std::mem::take(entries) {
        let NodeKind::Map(targets) = objective.value.kind else {
            split.push(objective);
            continue;
        };
        for target in targets.into_iter().filter(|target| target.value.kind != NodeKind::Null) {
            split.push(Entry::new(format!("{} ({})", objective.name, target.name), target.place, target.into_choice()));
        }
    }
    *entries = sorted(split, problems);
}

/// Returns the entry of the file that an objective was split from: `dr` for `dr (rto)`.
pub fn objective_entry(name: &str) -> &str {
    name.rsplit_once('(').map_or(name, |(entry, _)| entry.trim_end())
}

/// Converts each clock time of an incident, such as `23:00` or `Mon 09:00`, to a time after the start. The time is put
/// on the day, or in the week, of the event before it.
///
/// That may put an event before its predecessor. If it is earlier by more than half a day, or half a week, it moves to
/// the next day or week, as `01:00` does after `23:00`. Otherwise, the events get a warning that they are out of order.
fn resolve_clock_times(incident: &mut Node<'_>, problems: &mut Problems) {
    let NodeKind::List(events) = &mut incident.kind else { return };
    let mut previous: Option<f64> = None;
    for event in events {
        let Some(Entry { value: at, .. }) = event.get_mut("at") else {
            if previous.is_some_and(|previous| previous > 60.0) && event.kind != NodeKind::Broken {
                warn_out_of_order(event.place, "without `at`, it happens 1 min after the start: add `at`", problems);
            }
            continue;
        };
        let text = at.text().unwrap_or_default().trim();
        let Ok(Moment(mut time)) = text.parse() else { continue };
        let is_clock_time = text.parse::<Span>().is_err();
        if is_clock_time && let Some(previous) = previous {
            let has_weekday = text.starts_with(char::is_alphabetic);
            let period = if has_weekday { WEEK } else { DAY };
            time += (previous / period).floor() * period;
            if previous - time > period / 2.0 {
                time += period;
            } else if time < previous {
                let help =
                    format!("reorder the events; if it comes later, write `at: {}`", format_offset(time + period));
                warn_out_of_order(at.place, &help, problems);
            }
            at.kind = NodeKind::Text(format!("{time} s").into());
        }
        previous = Some(time);
    }
}

/// Formats a time after the start as whole days and the rest.
fn format_offset(seconds: f64) -> String {
    format!("{} {}", Span(seconds - seconds % DAY), Span(seconds % DAY))
}

fn warn_out_of_order(place: SourceRange, help: &str, problems: &mut Problems) {
    problems.warn(place, "this event happens before the one listed above it", help);
}
