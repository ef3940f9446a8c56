//! Lays a scenario flat. It has been checked: a name that means nothing is left out here.

use super::data::DataIs;
use super::runbook;
use super::ways::Ways;
use super::*;
use crate::scenario::find::{self, callers, carriers, find, ground, grounds, place_of, stand, zones};
use crate::scenario::hosts::{self, Hosting};
use crate::scenario::model::{self, Instances, OnlyIf, OrNever, Rates, Repair, Scenario};
use crate::scenario::value::Share;
use crate::sim::engine::owner;
use std::collections::{BTreeMap, BTreeSet};

impl System {
    pub fn new(scenario: &Scenario) -> Self {
        let assume = &scenario.assume;
        let client = (assume.client.timeout.0, Law::new(&assume.client.retry));
        let mut build = Build {
            scenario,
            system: System { graph: Graph::new(&client.1), client, ..System::default() },
            places: BTreeMap::new(),
            hosting: Hosting::new(scenario),

            groups: 0,
            services: scenario.services.keys().zip(0..).map(|(name, at)| (name.as_str(), at)).collect(),
            modes: BTreeMap::new(),
        };
        let spares = scenario.spares.values().map(|spares| (spares.count, Law::new(&spares.turnaround)));
        build.system.spares = spares.collect();
        build.places();
        build.links();
        scenario.services.iter().for_each(|(name, service)| build.service(name, service));
        scenario.services.values().zip(0..).for_each(|(service, at)| build.relations(at, service));
        scenario.services.iter().zip(0..).for_each(|((name, service), at)| build.hosts(at, name, service));
        build.maintenance();
        build.releases();
        runbook::write(scenario, &mut build.system);
        build.order();
        scenario.services.values().zip(0..).for_each(|(service, at)| build.group(at, service));
        build.users();
        runbook::records(&mut build.system);
        build.share_loads();
        graph::build(scenario, &mut build.system);
        let system = &mut build.system;
        for is in &mut system.services {
            is.each_counts = is.spots.len() > 1 || !is.groups.is_empty() || is.data.is_some();
        }
        system.is_plain = system.crews.is_empty() && system.maintenance.is_empty() && system.commons.is_empty();
        system.is_plain &= system.runbooks.is_empty() && system.graph.autoscalers.is_empty();
        system.is_plain &= system.groups.iter().all(|group| group.standby_ages == 1.0);
        system.is_plain &= system.guests.is_empty() && system.spots.iter().all(|spot| spot.to_start.is_empty());
        build.system
    }
}

struct Build<'s> {
    scenario: &'s Scenario,
    system: System,
    places: BTreeMap<String, Place>,
    hosting: Hosting<'s>,

    /// How many groups there are so far.
    groups: Group,
    services: BTreeMap<&'s str, Service>,
    /// The ways to fail that are known, by their names and means.
    modes: BTreeMap<(String, [u64; 2]), u32>,
}

impl Build<'_> {
    fn places(&mut self) {
        for (name, place) in &self.scenario.places {
            let site = self.system.sites.len() as Site;
            let at = self.place(name, site, false, place.failures.as_ref(), &self.scenario.assume.site);
            self.system.sites.push(at);
            for zone in zones(name, place) {
                self.place(&zone, site, true, None, &self.scenario.assume.zone);
            }
        }
        if self.system.sites.len() > 1 {
            self.place(find::OUTSIDE, self.system.anywhere(), true, Some(&BTreeMap::new()), &self.scenario.assume.site);
        }
    }

    fn place(
        &mut self,
        name: &str,
        site: Site,
        is_zone: bool,
        own: Option<&model::Map<Rates>>,
        rates: &Rates,
    ) -> Place {
        let place = self.system.places.len() as Place;
        let modes = self.modes(own, "outage", rates, &[]);
        let repair = self.parts(Thing::Place(place), owner(name), &modes);
        self.system.places.push(PlaceIs {
            name: name.to_owned(),
            site,
            is_zone,
            spots: Vec::new(),
            keeps: false,
            repair,
        });
        self.places.insert(name.to_owned(), place);
        place
    }

    fn links(&mut self) {
        let site = |name: &str| Some(self.system.places[*self.places.get(name)? as usize].site);
        let mut links = Vec::new();
        for (name, link) in &self.scenario.links {
            if let [a, b] = &link.between[..]
                && let (Some(a), Some(b)) = (site(a), site(b))
            {
                let bandwidth = link.bandwidth.map_or(f64::INFINITY, |rate| rate.0);
                links.push((name.clone(), [a, b], link.latency.0, bandwidth, link.transit, link.failures.as_ref()));
            }
        }
        // A site that no link names has a link of its own to each other one, which carries nothing for others.
        let named: Vec<Site> = links.iter().flat_map(|link| link.1).collect();
        let name = |site: usize| &self.system.places[self.system.sites[site] as usize].name;
        let alone: Vec<bool> = (0..self.system.sites.len()).map(|site| !named.contains(&(site as Site))).collect();
        for b in 0..alone.len() {
            for a in (0..b).filter(|&a| alone[a] || alone[b]) {
                links.push((
                    format!("{} to {}", name(a), name(b)),
                    [a as Site, b as Site],
                    0.0,
                    f64::INFINITY,
                    false,
                    None,
                ));
            }
        }
        for (name, ends, latency, bandwidth, transit, own) in links {
            let link = self.system.links.len() as Link;
            let modes = self.modes(own, "cut", &self.scenario.assume.link, &[]);
            let repair = self.parts(Thing::Link(link), owner(&name), &modes);
            self.system.links.push(LinkIs { name, ends, latency, bandwidth, transit, repair });
        }
    }

    /// Makes a part of each way in which a thing fails; tells how long it is lost in the drill.
    fn parts(&mut self, what: Thing, key: u64, modes: &[u32]) -> Option<f64> {
        for &mode in modes {
            let key = key.wrapping_add(owner(&self.system.modes[mode as usize].name));
            self.system.parts.push(PartIs { what, mode, key });
        }
        let mut losses = modes.iter().map(|&mode| &self.system.modes[mode as usize]).filter(|mode| mode.gray.is_none());
        losses.next().map(|mode| mode.repair.mean())
    }

    /// The ways in which something fails: its own, or the usual one. `repair`: who repairs it, unless they say it.
    fn modes(
        &mut self,
        own: Option<&model::Map<Rates>>,
        usual: &str,
        rates: &Rates,
        repair: &[&Option<Repair>],
    ) -> Vec<u32> {
        match own {
            None => vec![self.mode(usual, rates, rates, repair)],
            Some(own) => own.iter().map(|(name, own)| self.mode(name, own, rates, repair)).collect(),
        }
    }

    fn mode(&mut self, name: &str, own: &Rates, usual: &Rates, said: &[&Option<Repair>]) -> u32 {
        let law = |own: &Option<_>, usual: &Option<_>| {
            own.as_ref().or(usual.as_ref()).map_or(Law::Fixed(f64::INFINITY), Law::rate)
        };
        let beta = own.beta.map_or(0.0, |beta| beta.0);
        let alone =
            own.mtbf.as_ref().or(usual.mtbf.as_ref()).filter(|_| beta > 0.0).map(|law| law * (1.0 - beta).recip());
        let (fails, repair) = (law(&alone.or(own.mtbf.clone()), &usual.mtbf), law(&own.mttr, &usual.mttr));
        let gray = own.fails.map(|share| share.0);
        // What looks healthy is not seen either.
        let found = own
            .tested
            .or(gray.map(|_| OrNever::Never))
            .map(|tested| Found::Tested(if let OrNever::After(time) = tested { time.0 } else { f64::INFINITY }));
        let said = [&own.repair].into_iter().chain(said.iter().copied()).flatten();
        let crew = self.crew(said, found.is_some());
        self.shared(ModeIs { name: name.to_owned(), fails, repair, crew, found, gray })
    }

    /// Who repairs something, by what is said of it: the nearest first. `waits`: even if nobody is named.
    fn crew<'r>(&mut self, said: impl Iterator<Item = &'r Repair> + Clone, waits: bool) -> Option<Crew> {
        let by = said.clone().map(|repair| &repair.by).find(|by| !by.is_empty()).into_iter().flatten();
        let by = by.filter_map(|name| self.scenario.people.keys().position(|known| *known == **name));
        let spares = said.clone().find_map(|repair| repair.spares.as_ref());
        let spares = spares.and_then(|name| self.scenario.spares.keys().position(|known| *known == **name));
        let priority = said.clone().find_map(|repair| repair.priority).unwrap_or(u32::MAX);
        let by = by.map(|person| person as Person).collect();
        let crew = CrewIs { by, spares: spares.map(|spares| spares as Spares), priority };
        if crew.by.is_empty() && crew.spares.is_none() && !waits {
            return None;
        }
        let crews = &mut self.system.crews;
        let known = crews.iter().position(|known| *known == crew).unwrap_or(crews.len());
        crews.extend((known == crews.len()).then_some(crew));
        Some(known as Crew)
    }

    /// Many things fail alike: together they take less room in the cache.
    fn shared(&mut self, mode: ModeIs) -> u32 {
        let next = self.system.modes.len() as u32;
        let means = [&mode.fails, &mode.repair].map(|law| law.mean().to_bits());
        let known = *self.modes.entry((mode.name.clone(), means)).or_insert(next);
        if self.system.modes.get(known as usize) == Some(&mode) {
            return known;
        }
        self.system.modes.push(mode);
        next
    }

    /// The instances of a service and where they stand.
    fn service(&mut self, name: &str, service: &model::Service) {
        let at = self.system.services.len() as Service;
        let (start, first_spot) = (self.system.instances.len() as Instance, self.system.spots.len() as Spot);
        let mut stands: Vec<Place> = Vec::new();
        let place = |name: &String| self.places.get(name).copied().unwrap_or(0);
        if let Some(guests) = self.hosting.guests.get(name) {
            stands = guests.iter().map(|&host| place(&self.hosting.hosts[host].place)).collect();
        } else if service.members.is_empty() {
            let grounds = grounds(self.scenario, service);
            let grounds: Vec<Vec<Place>> = grounds.iter().map(|zones| zones.iter().map(place).collect()).collect();
            stands = (0..service.stated()).map(|instance| *stand(&grounds, instance)).collect();
        }
        let members = stands.len();
        let copies = service.copies.iter().map(|(name, copy)| place_of(self.scenario, name, copy));
        stands.extend(copies.map(|name| place(&ground(self.scenario, name)[0])));
        let key = owner(name);
        for (number, &place) in (0u64..).zip(&stands) {
            let spot = self.spot(at, place, first_spot);
            self.system.spots[spot as usize].instances.push(self.system.instances.len() as Instance);
            let key = key.wrapping_add(number.wrapping_mul(0xA24B_AED4_963E_E407));
            self.system.instances.push(InstanceIs { service: at, spot, key });
        }
        // What runs on others may come to stand where they do.
        for name in if service.runs_on.is_some() { find::spots(self.scenario, service) } else { Vec::new() } {
            self.spot(at, self.places.get(&name).copied().unwrap_or(0), first_spot);
        }
        let middle = start + members as Instance;
        let amount =
            |amount: &Option<crate::scenario::value::Amount>| amount.as_ref().map_or(f64::INFINITY, |a| a.value);
        let base = name.split('@').next().unwrap_or_default();

        let partitions = service.failover.as_ref().map_or(0, |failover| {
            let many = members.max(service.members.len());
            model::by_size(&failover.partitions.count, many).unwrap_or(1)
        });
        self.system.services.push(ServiceIs {
            name: name.to_owned(),
            base: base.to_owned(),
            key,
            instances: start..middle,
            copies: middle..start + stands.len() as Instance,
            spots: first_spot..self.system.spots.len() as Spot,
            is_managed: service.sla.is_some(),
            members: Vec::new(),
            min_available: service.min_available,
            capacity: service.smallest_capacity().unwrap_or(f64::INFINITY),
            load: None,
            sign_in_rate: amount(&service.sign_in_rate_each),
            overload: service.overload,
            retries: service.retries,
            fails_in_part: false,
            fails_to_start: service.fails_to_start.0,
            reported_after: service.reported_after.as_ref().map_or(Law::ZERO, Law::new),
            check: service.health_check.as_ref().map(CheckIs::new),
            // Where several members serve, there is none to be found.
            check_finds_leader: service.health_check_is_stated
                && partitions < 2
                && service.failover.as_ref().is_none_or(|failover| failover.writers == model::Writers::One),
            partitions: self.groups..self.groups + partitions,
            start: service.start.as_ref().map_or(Law::ZERO, Law::new),
            parts: 0..0,
            repair: None,
            callers: Vec::new(),
            owners: Vec::new(),
            each_counts: false,
            groups: Vec::new(),
            runbooks: Vec::new(),
            data: None,
            views: 0..0,
            splits: (!service.needs.is_empty() || service.runs_on.is_some())
                && self.system.spots.len() > first_spot as usize + 1,
            together: service.sign_in_rate_each.is_some() || service.overload == Overload::Refuse,
            depth: 0,
        });
        self.groups += partitions;
        let assume = &self.scenario.assume;
        let modes = match service.sla {
            Some(Share(share)) if service.failures.is_none() => {
                let repair = assume.sla.mttr.as_ref().map_or(Law::ZERO, Law::rate);
                // So often that the promise is just kept.
                let fails = Law::Exponential(repair.mean() * share / (1.0 - share));
                vec![self.shared(ModeIs {
                    name: "outage".to_owned(),
                    fails,
                    repair,
                    crew: None,
                    found: None,
                    gray: None,
                })]
            }
            // What runs on others fails with them, if it does not say more.
            _ if service.runs_on.is_some() && service.failures.is_none() => Vec::new(),
            _ => {
                let said = [&service.repair, &assume.server.repair, &assume.repair];
                self.modes(service.failures.as_ref(), "crash", &assume.server, &said)
            }
        };
        let first = self.system.parts.len() as Part;
        let mut repair = None;
        for instance in start..start + stands.len() as Instance {
            repair = self.parts(Thing::Instance(instance), self.system.key_of(instance), &modes);
        }
        let places = |name: &str| self.places.get(name).copied().unwrap_or(0);
        let data = DataIs::new(service, at, places, self.scenario, &self.system);
        for source in data.iter().flat_map(|data| &data.sources) {
            self.system.places[source.place as usize].keeps |= source.copy.is_none();
        }
        self.commons(service, first, &modes, key);
        let is_gray = modes.iter().any(|&mode| self.system.modes[mode as usize].gray.is_some());
        let is = &mut self.system.services[at as usize];
        is.fails_in_part = is_gray || is.retries > 0;
        is.data = data;
        (is.parts, is.repair) = (first..self.system.parts.len() as Part, repair);
    }

    /// Where instances of a service stand that are in a place; `first`: the first of its spots.
    fn spot(&mut self, service: Service, place: Place, first: Spot) -> Spot {
        let system = &mut self.system;
        let own = &system.spots[first as usize..];
        if let Some(known) = own.iter().position(|spot| spot.place == place) {
            return first + known as Spot;
        }
        let (next, site) = (system.spots.len() as Spot, system.places[place as usize].site);
        system.places[place as usize].spots.push(next);
        let (instances, needs, to_start) = (Vec::new(), Vec::new(), Vec::new());
        system.spots.push(SpotIs { service, place, site, instances, needs, to_start, hosts: None });
        next
    }

    /// What hits all instances at once, of each way in which they fail.
    fn commons(&mut self, service: &model::Service, first: Part, modes: &[u32], key: u64) {
        let usual = &self.scenario.assume.server;
        let own = service.failures.as_ref().map_or(vec![usual], |own| own.values().collect());
        for (number, rates) in (0..).zip(own) {
            let mtbf = rates.mtbf.as_ref().or(usual.mtbf.as_ref());
            let Some((mtbf, beta)) = mtbf.zip(rates.beta.filter(|beta| beta.0 > 0.0)) else { continue };
            let parts = (first + number..self.system.parts.len() as Part).step_by(modes.len()).collect();
            let key = key ^ owner(&self.system.modes[modes[number as usize] as usize].name);
            self.system.commons.push(CommonIs { parts, fails: Law::rate(&(mtbf * beta.0.recip())), key });
        }
    }

    fn find(&self, name: &str, here: Option<&str>) -> Vec<Service> {
        let found = find(self.scenario, name, here).unwrap_or_default();
        found.into_iter().filter_map(|name| self.services.get(name).copied()).collect()
    }

    /// The services that can satisfy a dependency. Records the load per user that it puts on them.
    fn resolve(&mut self, name: &str, need: &model::Need, here: Option<&str>) -> Vec<Service> {
        let options = self.find(name, here);
        for &option in options.iter().filter(|_| need.load.is_some()) {
            self.system.services[option as usize].load.clone_from(&need.load);
        }
        options
    }

    /// A service that no dependency names, such as the target of a `repoint`, takes the load of its counterpart in another
    /// place, unless its capacity is in another unit.
    fn share_loads(&mut self) {
        let services = &mut self.system.services;
        let loads: BTreeMap<_, _> =
            services.iter().filter_map(|service| Some((service.base.clone(), service.load.clone()?))).collect();
        for (service, stated) in services.iter_mut().zip(self.scenario.services.values()) {
            if let (None, Some(capacity)) = (&service.load, &stated.capacity_each) {
                let is_converted = self.system.kinds.iter().all(|users| users.unit != capacity.unit);
                service.load =
                    loads.get(&service.base).filter(|load| is_converted && load.unit == capacity.unit).cloned();
            }
        }
    }

    /// Who needs whom, and who is made of whom.
    fn relations(&mut self, at: Service, service: &model::Service) {
        let scenario = self.scenario;
        let may_run = if service.runs_on.is_some() { find::spots(scenario, service) } else { Vec::new() };
        for spot in self.system.services[at as usize].spots.clone() {
            let place = self.system.spots[spot as usize].place;
            let here = self.system.places[place as usize].name.clone();
            // A copy has a server of its own.
            let stands = |host: &&str| may_run.contains(&here) && self.spot_in(self.services[*host], place).is_some();
            let host = carriers(scenario, service, Some(&here)).into_iter().find(stands);
            self.system.spots[spot as usize].hosts = host.and_then(|host| self.spot_in(self.services[host], place));
            // What its host cannot do without is needed by what runs on it, too.
            let inherited = host.iter().flat_map(|host| &scenario.services[*host].needs);
            let inherited = inherited.filter(|(_, need)| need.only.is_none());
            for (name, need) in service.needs.iter().chain(inherited) {
                let options = self.resolve(name, need, Some(&here));
                for &option in &options {
                    self.system.services[option as usize].callers.push(spot);
                }
                let is = NeedIs { options, others: Vec::new(), tolerate: need.tolerate.0, limits: need.then.is_some() };
                let about = &mut self.system.spots[spot as usize];
                if need.only.is_some() { &mut about.to_start } else { &mut about.needs }.push(is);
            }
        }
        let here = service.in_each.keys().next().map(String::as_str);
        let members: Vec<Service> = service.members.iter().flat_map(|member| self.find(member, here)).collect();
        for &member in &members {
            self.system.services[member as usize].owners.push(at);
        }
        self.system.services[at as usize].members = members;
    }

    /// Where a service stands in a place, if it does.
    fn spot_in(&self, service: Service, place: Place) -> Option<Spot> {
        let mut spots = self.system.services[service as usize].spots.clone();
        spots.find(|&spot| self.system.spots[spot as usize].place == place)
    }

    /// What runs on what, and what becomes of it when a host is lost.
    fn hosts(&mut self, at: Service, name: &str, service: &model::Service) {
        let Some(guests) = self.hosting.guests.get(name) else { return };
        let mut start = service.start.as_ref();
        let mut on = Vec::new();
        for host in guests.iter().map(|&host| &self.hosting.hosts[host]) {
            let carrier = self.services[host.service];
            on.push(self.system.services[carrier as usize].instances.start + host.number as Instance);
            let is = &self.scenario.services[host.service];
            start = start.or(is.reschedule.as_ref().map(|how| &how.start));
            if !self.system.hosts.contains_key(&carrier) {
                let here = find::home(self.scenario, host.service);
                let reschedule = is.reschedule.as_ref().map(|how| RescheduleIs {
                    noticed_after: Law::new(&how.noticed_after),
                    evict_after: how.evict_after.0,
                    needs: how.needs.iter().flat_map(|name| self.find(name, here)).collect(),
                });
                self.system.hosts.insert(carrier, HostIs { room: hosts::room(is), reschedule });
                if !is.capacities.is_empty() {
                    let hosts = self.system.services[carrier as usize].instances.clone();
                    self.system.host_slots.extend(hosts.zip((0..).map(|number| is.slots_of(number))));
                }
                // It counts what runs on it, not users.
                self.system.services[carrier as usize].capacity = f64::INFINITY;
            }
        }
        let start = start.map_or(Law::ZERO, Law::new);
        self.system.guests.insert(at, GuestIs { on, start, stays: service.instances == Some(Instances::Each) });
    }

    fn maintenance(&mut self) {
        for (name, about) in &self.scenario.maintenance {
            let services = callers(self.scenario, &about.of).into_iter();
            let services = services.map(|name| &self.system.services[self.services[name] as usize]);
            self.system.maintenance.push(MaintenanceIs {
                name: name.clone(),
                key: owner(name),
                instances: services.flat_map(|service| service.instances.start..service.copies.end).collect(),
                every: about.every.map_or(f64::INFINITY, |every| every.0),
                duration: Law::new(&about.duration),
                drain: about.drain.0,
                max_unavailable: about.max_unavailable as usize,
                always: about.only_if == OnlyIf::Always,
            });
        }
    }

    fn releases(&mut self) {
        for (name, about) in &self.scenario.bad_releases {
            let services: Vec<Service> =
                callers(self.scenario, &about.of).into_iter().map(|name| self.services[name]).collect();
            let mut instances = Vec::new();
            for &service in &services {
                let is = &mut self.system.services[service as usize];
                is.fails_in_part = true;
                instances.extend(is.instances.start..is.copies.end);
            }
            let mode = ModeIs {
                name: name.clone(),
                fails: about.mtbf.as_ref().map_or(Law::Fixed(f64::INFINITY), Law::rate),
                repair: Law::new(&about.rollback),
                crew: self.crew(std::iter::empty(), true),
                found: Some(Found::After(Law::new(&about.noticed_after))),
                gray: Some(about.fails.0),
            };
            let (part, mode) = (self.system.parts.len() as Part, self.shared(mode));
            let what = Thing::Release(self.system.releases.len() as u32);
            self.parts(what, owner("release"), &[mode]);
            let (wave, every) =
                about.rollout.map_or((usize::MAX, 0.0), |waves| (waves.instances as usize, waves.every.0));
            self.system.releases.push(ReleaseIs { name: name.clone(), part, instances, wave, every });
        }
    }

    /// Numbers services so that each comes after what it needs. Without recursion: a chain may be long.
    fn order(&mut self) {
        let many = self.system.services.len();
        let below: Vec<Vec<Service>> = (self.system.services.iter())
            .map(|is| {
                let spots = &self.system.spots[is.spots.start as usize..is.spots.end as usize];
                let needs = spots.iter().flat_map(|spot| &spot.needs).flat_map(NeedIs::all);
                needs.chain(is.members.iter().copied()).collect()
            })
            .collect();
        let mut seen = vec![false; many];
        let mut path: Vec<(Service, usize)> = Vec::new();
        for start in 0..many as Service {
            if !std::mem::replace(&mut seen[start as usize], true) {
                path.push((start, 0));
            }
            while let Some((at, next)) = path.last_mut() {
                if let Some(&below) = below[*at as usize].get(*next) {
                    *next += 1;
                    if !std::mem::replace(&mut seen[below as usize], true) {
                        path.push((below, 0));
                    }
                } else {
                    self.system.services[*at as usize].depth = self.system.order.len() as u32;
                    self.system.order.push(*at);
                    path.pop();
                }
            }
        }
    }

    /// Who takes part in a failover group.
    fn group(&mut self, at: Service, service: &model::Service) {
        let Some(failover) = &service.failover else { return };
        let mut group = GroupIs::new(at, failover, Law::new(&self.scenario.assume.promotion));
        let is = &self.system.services[at as usize];
        let mut add = |who, key, lag| group.nodes.push(NodeIs { who, key, lag });
        is.instances.clone().for_each(|i| add(Who::Instance(i), self.system.key_of(i), Law::ZERO));
        is.members.iter().for_each(|&s| add(Who::Service(s), self.system.services[s as usize].key, Law::ZERO));
        is.copies
            .clone()
            .zip(service.copies.values())
            .for_each(|(i, copy)| add(Who::Instance(i), self.system.key_of(i), Law::new(&copy.lag)));
        let inside = group.nodes.len();
        group.copies = service.copies.len() as Node;
        group.members = (inside - service.copies.len()) as Node;
        let promoted =
            (group.members..).zip(service.copies.values()).filter(|(_, copy)| *copy.promoted_by != *"nobody");
        group.promoted = promoted.fold(0, |set, (node, _)| set | 1 << node);
        for name in failover.voters.iter().chain(&failover.witness) {
            // A plain service has a vote for each instance, a failover group has one.
            let here = is.spots.clone().next().map(|spot| self.system.spots[spot as usize].place);
            let here = here.map(|place| self.system.places[place as usize].name.as_str());
            let found = self.find(name, here.or(service.in_each.keys().next().map(String::as_str)));
            let key = owner(name);
            match found.first() {
                None => group.nodes.push(NodeIs { who: Who::Managed, key, lag: Law::ZERO }),
                Some(&voter) => {
                    let whole = self.scenario.services.get(self.system.services[voter as usize].name.as_str());
                    let votes = &self.system.services[voter as usize];
                    if whole.is_some_and(|service| service.failover.is_some()) || votes.instances.is_empty() {
                        group.nodes.push(NodeIs { who: Who::Service(voter), key, lag: Law::ZERO });
                    } else {
                        let each = votes.instances.clone();
                        let node = |i| NodeIs { who: Who::Instance(i), key: self.system.key_of(i), lag: Law::ZERO };
                        group.nodes.extend(each.map(node));
                    }
                }
            }
        }
        let outside = inside as Node..group.nodes.len() as Node;
        group.arrange(failover, outside);
        if let (Some(Replication::Batches { store, .. }), Some(model::Replication::Batches(batches))) =
            (&mut group.replication, &failover.replication)
        {
            let here = service.in_each.keys().next().map(String::as_str);
            *store = batches.store.as_ref().and_then(|name| self.find(name, here).first().copied());
        }
        let store = match &group.replication {
            Some(Replication::Batches { store, .. }) => *store,
            _ => None,
        };
        let first = self.system.groups.len() as Group;
        let mut part_of: Vec<Service> = (group.nodes.iter())
            .filter_map(|node| match node.who {
                Who::Instance(instance) => Some(self.system.service_of(instance)),
                Who::Service(service) => Some(service),
                Who::Managed => None,
            })
            .chain([at])
            .chain(store)
            .collect();
        part_of.sort_unstable();
        part_of.dedup();
        part_of.iter().for_each(|&service| self.system.services[service as usize].groups.push(first));
        let others =
            (1..self.system.led(at).len() as u32).map(|number| group.partition(first, number)).collect::<Vec<_>>();
        self.system.groups.push(group);
        self.system.groups.extend(others);
    }

    fn users(&mut self) {
        let scenario = self.scenario;
        let mut ways = Ways::new();
        let feature_at: BTreeMap<&str, u32> =
            scenario.features.keys().zip(0..).map(|(name, at)| (name.as_str(), at)).collect();
        for (name, feature) in &scenario.features {
            let works_limited = feature.works_in_limited_mode;
            self.system.features.push(FeatureIs { name: name.clone(), works_limited });
        }
        for (name, users) in &scenario.users {
            let kind = self.system.kinds.len() as Kind;
            let place = users.place.as_ref().and_then(|place| self.places.get(&**place).copied());
            let site = place.map_or(self.system.anywhere(), |place| self.system.places[place as usize].site);
            let here = users.place.as_deref();
            let primary = users.split.keys().map(String::as_str).chain(users.split.is_empty().then_some(&*users.enter));
            let names = primary.chain(users.fallback.iter().map(|name| &**name));
            let entries: Vec<Service> = names.flat_map(|name| self.find(name, here)).collect();
            let served = self.served_at(&entries);
            let first = served.first().map(|&place| self.system.places[place as usize].name.clone());
            let needs = users.needs.iter().map(|(name, need)| self.resolve(name, need, here.or(first.as_deref())));
            let doors: Vec<Vec<Service>> =
                std::iter::once(entries).chain(needs).filter(|door| !door.is_empty()).collect();
            let doors = doors.into_iter().map(|options| DoorIs {
                options: options.into_iter().map(|service| ways.crowd(kind, service, site)).collect(),
            });
            let doors = doors.collect();
            let features: Vec<u32> = match &users.features {
                None => feature_at.values().copied().collect(),
                Some(names) => names.iter().filter_map(|name| feature_at.get(&**name).copied()).collect(),
            };
            let (mut needs, mut elsewhere, mut chooses) = (Vec::new(), Vec::new(), false);
            for &feature in &features {
                let first = self.system.edges.len() as u32;
                for (name, need) in &scenario.features[&self.system.features[feature as usize].name].needs {
                    let mut near = |&place: &Place| -> Options {
                        let here = self.system.places[place as usize].name.clone();
                        let options = self.resolve(name, need, Some(&here));
                        ways.options(kind, options, site)
                    };
                    let usual = served.first().map(&mut near).unwrap_or_default();
                    let others = served.iter().skip(1).map(|place| (*place, near(place)));
                    let others: Vec<_> = others.filter(|(_, options)| *options != usual).collect();
                    chooses |= usual.len() > 1 || !others.is_empty();
                    let edge = self.system.edges.len() as u32;
                    elsewhere.extend(others.into_iter().map(|(place, options)| (edge, place, options)));
                    self.system.edges.push(usual);
                }
                needs.push(first..self.system.edges.len() as u32);
            }
            let (sent_by, moves_over) = match &users.via {
                model::Via::Dns(dns) => {
                    let by = dns.decided_by.as_deref().and_then(|name| runbook::person(scenario, name));
                    (by.map_or_else(|| SentBy::Check(CheckIs::new(&dns.health_check)), SentBy::Person), dns.ttl.0)
                }
                model::Via::LoadBalancer(balancer) => (SentBy::Check(CheckIs::new(&balancer.health_check)), 0.0),
                model::Via::Client => {
                    let (least, most) = self.system.seeking(false);
                    (SentBy::Client, most - least)
                }
            };
            let (count, unit) = match (&users.count, &users.rate) {
                (Some(count), _) => (f64::from(*count), "users".to_owned()),
                (None, Some(rate)) => (rate.value, rate.unit.clone()),
                (None, None) => (0.0, "users".to_owned()),
            };
            self.system.kinds.push(KindIs {
                name: name.clone(),
                key: owner(name),
                count,
                unit,
                writes: users.writes.0,
                site,
                place,
                doors,
                sent_by,
                moves_over,
                features: features.into(),
                needs: needs.into(),
                elsewhere,
                chooses,
            });
        }
        ways.follow(&mut self.system);
    }

    /// The places where users of these entries may be served, the usual one first.
    fn served_at(&self, entries: &[Service]) -> Vec<Place> {
        let mut places = Vec::new();
        let mut seen = BTreeSet::new();
        let mut open: Vec<Service> = entries.iter().rev().copied().collect();
        while let Some(service) = open.pop() {
            if !seen.insert(service) {
                continue;
            }
            let is = &self.system.services[service as usize];
            open.extend(is.members.iter().rev());
            for spot in is.spots.clone() {
                let place = self.system.spots[spot as usize].place;
                if !places.contains(&place) {
                    places.push(place);
                }
            }
        }
        places
    }
}
