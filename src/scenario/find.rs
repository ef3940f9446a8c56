//! Places, and what a name means from one of them: `web`, `web@lisbon`, `web@any`.

use super::model::{Copy, Instances, Place, Scenario, Service, ServiceName, Zones};
use std::collections::BTreeSet;

/// Why a name means no service here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unclear<'s> {
    /// No service has this name.
    Unknown,
    /// There is one in each of these places, and none or several of them are near.
    Which(Vec<&'s str>),
}

/// The services that a name means from a place, best first; `here: None` is nowhere.
///
/// `web` is the one in the same zone, else in the same site. `web@any` is that one first, then the others in file order.
/// An instance such as `web/2` is found by its service.
pub fn find<'s>(scenario: &'s Scenario, name: &str, here: Option<&str>) -> Result<Vec<&'s str>, Unclear<'s>> {
    let name = name.split('/').next().unwrap_or_default();
    let (base, at) = name.split_once('@').map_or((name, None), |(base, at)| (base, Some(at)));
    let exact = scenario.services.get_key_value(name).or_else(|| scenario.services.get_key_value(base));
    if let Some((exact, _)) = exact {
        return Ok(vec![exact]);
    }
    let from = here.map(|here| (here, site(scenario, here)));
    let all = each(scenario, base).into_iter();
    let mut all: Vec<(u8, &str, &str)> =
        all.map(|(name, place)| (distance(scenario, from, place), name, place)).collect();
    all.sort_by_key(|(distance, ..)| *distance);
    let Some((nearest, name, _)) = all.first().copied() else { return Err(Unclear::Unknown) };
    let as_near = all.iter().filter(|(far, ..)| *far == nearest).count();
    match at {
        Some("any") => Ok(all.into_iter().map(|(_, name, _)| name).collect()),
        Some(_) => Err(Unclear::Unknown),
        None if as_near == 1 && (nearest < FAR || here.is_none()) => Ok(vec![name]),
        None => Err(Unclear::Which(all.into_iter().map(|(.., place)| place).collect())),
    }
}

/// What `in_each` made of one service: the names in file order, each with its place.
pub fn each<'s>(scenario: &'s Scenario, base: &str) -> Vec<(&'s str, &'s str)> {
    let start = format!("{base}@");
    let from = scenario.services.range(start.clone()..);
    let mut all: Vec<_> = from.map_while(|(name, _)| Some((name.as_str(), name.strip_prefix(&start)?))).collect();
    all.sort_by_cached_key(|(name, _)| scenario.order.service(name));
    all
}

/// What calls for a runbook: `web` means all that `in_each` has made of it.
pub fn every(name: &str) -> String {
    if name.contains('@') { name.to_owned() } else { format!("{name}@any") }
}

/// The services that call for a runbook.
pub fn callers<'s>(scenario: &'s Scenario, names: &[ServiceName]) -> Vec<&'s str> {
    let mut all = Vec::new();
    for name in names.iter().flat_map(|name| find(scenario, &every(name), None).unwrap_or_default()) {
        if !all.contains(&name) {
            all.push(name);
        }
    }
    all
}

/// The place of a service; of one that stands in several sites, the first.
pub fn home<'s>(scenario: &'s Scenario, service: &str) -> Option<&'s str> {
    let is = scenario.services.get(service)?;
    let first = || site(scenario, spots(scenario, is).first()?);
    is.in_each.keys().next().map(String::as_str).or_else(first)
}

/// A name in a runbook that a service has called for: `@lost` and `@back` are its place, `@other` is that of its partner.
pub fn there(scenario: &Scenario, name: &str, caller: &str) -> String {
    let Some((base, at)) = name.split_once('@') else { return name.to_owned() };
    let here = home(scenario, caller);
    let others = each(scenario, caller.split('@').next().unwrap_or_default());
    let mut others = others.into_iter().map(|(_, place)| place).filter(|place| Some(*place) != here);
    let place = match (at, others.next(), others.next()) {
        ("lost" | "back", ..) => here,
        ("other", Some(partner), None) => Some(partner),
        _ => None,
    };
    format!("{base}@{}", place.unwrap_or(at))
}

/// How far another site is away.
const FAR: u8 = 2;

/// From a place and its site.
fn distance(scenario: &Scenario, here: Option<(&str, Option<&str>)>, place: &str) -> u8 {
    match here {
        Some((here, _)) if here == place => 0,
        Some((_, near)) if near == site(scenario, place) => 1,
        _ => FAR,
    }
}

/// The site of a zone; a site is its own.
pub fn site<'s>(scenario: &'s Scenario, place: &str) -> Option<&'s str> {
    let exact = scenario.places.get_key_value(place);
    exact
        .or_else(|| scenario.places.iter().find(|(site, about)| zones(site, about).iter().any(|zone| zone == place)))
        .map(|(site, _)| &**site)
}

/// The zones of a site: `3` makes `NAME-a` to `NAME-c`.
pub fn zones(site: &str, about: &Place) -> Vec<String> {
    match &about.zones {
        None => Vec::new(),
        Some(Zones::Names(names)) => names.clone(),
        Some(Zones::Count(count)) => {
            ('a'..='z').take(*count as usize).map(|letter| format!("{site}-{letter}")).collect()
        }
    }
}

/// Where a copy is: if it does not say so, where its name says, or at the only site.
pub fn place_of<'s>(scenario: &'s Scenario, name: &'s str, copy: &'s Copy) -> &'s str {
    let mut sites = scenario.places.keys();
    match (&copy.place, sites.next(), sites.next()) {
        (Some(place), ..) => place,
        (None, Some(only), None) if site(scenario, name).is_none() => only,
        _ => name,
    }
}

impl Service {
    /// How many instances it has.
    pub fn count(&self, scenario: &Scenario) -> usize {
        if self.instances == Some(Instances::Each) && self.runs_on.is_some() {
            hosts(scenario, self)
        } else {
            self.stated()
        }
    }

    /// How many a service has that is on no hosts: if it does not say so, one in each of its places. With
    /// autoscaling, the maximum.
    pub fn stated(&self) -> usize {
        self.initial_count().max(self.autoscale.as_ref().map_or(0, |autoscale| autoscale.max as usize))
    }
}

/// The zones of a place, or the place itself.
pub fn ground(scenario: &Scenario, place: &str) -> Vec<String> {
    let zones = scenario.places.get(place).map(|about| zones(place, about)).unwrap_or_default();
    if zones.is_empty() { vec![place.to_owned()] } else { zones }
}

/// Where a managed service stands that names none of several sites: each of them reaches it while it stands.
pub const OUTSIDE: &str = "outside of all sites";

/// Where the instances of a service may stand, by its places. A managed one is one thing, whatever zones it uses.
pub fn grounds(scenario: &Scenario, service: &Service) -> Vec<Vec<String>> {
    let places = service.places.iter().map(|place| &**place).chain(service.in_each.keys().map(String::as_str));
    let is_outside = service.sla.is_some() && scenario.places.len() > 1;
    let usual = if is_outside { Some(OUTSIDE) } else { scenario.places.keys().next().map(String::as_str) };
    let only = usual.filter(|_| places.clone().next().is_none());
    let ground = |place: &str| if service.sla.is_some() { vec![place.to_owned()] } else { ground(scenario, place) };
    places.chain(only).map(ground).collect()
}

/// Where one of the instances stands: they go to the places in turn, and there to the zones.
pub fn stand<T>(grounds: &[Vec<T>], instance: usize) -> &T {
    let zones = &grounds[instance % grounds.len()];
    &zones[instance / grounds.len() % zones.len()]
}

/// Where the instances of a service may stand, each place once.
pub fn spots(scenario: &Scenario, service: &Service) -> Vec<String> {
    if service.runs_on.is_none() {
        return own_spots(scenario, service);
    }
    let mut spots = Vec::new();
    for place in said(service) {
        for carrier in carriers(scenario, service, place) {
            let all = own_spots(scenario, &scenario.services[carrier]);
            spots.extend(all.into_iter().filter(|spot| is_within(scenario, spot, place)));
        }
    }
    distinct(spots.iter())
}

/// The first occurrence of each place.
fn distinct<'p>(places: impl Iterator<Item = &'p String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    places.filter(|place| seen.insert(*place)).cloned().collect()
}

/// The same of a service with servers of its own.
fn own_spots(scenario: &Scenario, service: &Service) -> Vec<String> {
    let grounds = grounds(scenario, service);
    let most = grounds.len() * grounds.iter().map(Vec::len).max().unwrap_or_default();
    distinct((0..service.stated().min(most)).map(|instance| stand(&grounds, instance)))
}

/// How many instances there are that those of a service may run on.
fn hosts(scenario: &Scenario, guest: &Service) -> usize {
    let within = |place, carrier: &str| {
        let is = &scenario.services[carrier];
        let grounds = grounds(scenario, is);
        (0..is.stated()).filter(|&host| is_within(scenario, stand(&grounds, host).as_str(), place)).count()
    };
    let all = |place| carriers(scenario, guest, place).into_iter().map(move |carrier| within(place, carrier));
    said(guest).into_iter().flat_map(all).sum()
}

/// The services that `runs_on` means from one of a service's own places.
pub fn carriers<'s>(scenario: &'s Scenario, guest: &Service, place: Option<&str>) -> Vec<&'s str> {
    guest.runs_on.as_ref().and_then(|name| find(scenario, name, place).ok()).unwrap_or_default()
}

/// The places that a service says; `None` alone: it says none.
pub fn said(service: &Service) -> Vec<Option<&str>> {
    let places = service.places.iter().map(|place| &**place).chain(service.in_each.keys().map(String::as_str));
    let places: Vec<_> = places.map(Some).collect();
    if places.is_empty() { vec![None] } else { places }
}

/// Whether something stands in a place, or anywhere.
pub fn is_within(scenario: &Scenario, spot: &str, place: Option<&str>) -> bool {
    place.is_none_or(|place| spot == place || site(scenario, spot) == Some(place))
}

#[cfg(test)]
mod tests {
    use super::super::read;
    use super::*;

    #[test]
    fn a_name_means_the_nearest_and_any_means_all() {
        let text = b"{hadr: 1, places: {lisbon: {zones: 2}, porto: {}, rome: {}}, services: {
            web: {in_each: [lisbon-a, lisbon-b, porto]}, db: {in_each: [porto]}, mail: {in: [lisbon, porto]}}}";
        let document = read("test", text).expect("it is good");
        let scenario = &document.designs[0].scenario;
        let found = |name, here| find(scenario, name, here);
        assert_eq!(found("web", Some("lisbon-b")), Ok(vec!["web@lisbon-b"]));
        assert_eq!(found("web", Some("porto")), Ok(vec!["web@porto"]));
        assert_eq!(found("web@any", Some("porto")), Ok(vec!["web@porto", "web@lisbon-a", "web@lisbon-b"]));
        assert_eq!(found("web@porto", Some("rome")), Ok(vec!["web@porto"]));
        assert_eq!(found("web", Some("lisbon")), Err(Unclear::Which(vec!["lisbon-a", "lisbon-b", "porto"])));
        assert_eq!(found("db", None), Ok(vec!["db@porto"]));
        assert_eq!(found("db", Some("rome")), Err(Unclear::Which(vec!["porto"])));
        assert_eq!(found("mail", Some("rome")), Ok(vec!["mail"]));
        assert_eq!(found("wbe", None), Err(Unclear::Unknown));
    }
}
