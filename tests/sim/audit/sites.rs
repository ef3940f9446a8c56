//! Sites: a service serves its data in a site only if replication, its storage or a restore has put the data there.
//!
//! No storage of a design spans two sites, so a server that changes its site arrives empty. The instances of a pool
//! without failover are assumed to replicate. How much of the data a server has is the law of data.
//!
//! Guests on a storage that changes sites have their own small designs, in `moving_storage.rs`.

use super::design::{Replication, SITES, Service};
use super::history::History;
use super::law::{Evidence, Law, Violation};

pub struct Sites;

impl Law for Sites {
    fn check(&mut self, &Evidence { design, history, .. }: &Evidence) -> Vec<Violation> {
        let stores = design.services.iter().enumerate().filter(|(_, service)| service.store.is_some());
        stores.filter_map(|(index, service)| first_violation(index, service, history)).collect()
    }
}

fn first_violation(index: usize, service: &Service, history: &History) -> Option<Violation> {
    let name = |server: usize| &history.numbers.servers[index][server].1;
    let mut before = &history.instants[0].services[index].servers;
    let all = 0..before.len();
    let mut has_data: Vec<bool> =
        all.clone().map(|server| before[server].site == before[0].site || replicates(service, 0, server)).collect();

    for (instant, now) in history.instants.iter().enumerate() {
        let state = &now.services[index];
        let mut servers = state.servers.clone();
        for (number, server) in servers.iter_mut().enumerate() {
            // Maintenance begins last in an instant, so its server takes part in the other events.
            server.is_up |= now.says("maintenance begins on ", name(number));
            has_data[number] &= server.site == before[number].site && !history.erases(instant, index, number);
            has_data[number] |= server.is_up && now.says(service.name, ": data restored");
        }
        for to in all.clone() {
            let sends = |from: usize| servers[from].site == servers[to].site || replicates(service, from, to);
            // A copy passes its data on only as the primary, a role that it can hand over in the same instant.
            let is_source = |from: usize| {
                from < service.instances.len()
                    || state.partitions.iter().any(|replicas| replicas[from].is_primary)
                    || now.says(name(from), " switches")
            };
            has_data[to] |= all
                .clone()
                .any(|from| has_data[from] && is_source(from) && sends(from) && now.joins(servers[from], servers[to]));
        }
        for (number, replica) in state.partitions.iter().flat_map(|replicas| replicas.iter().enumerate()) {
            let server = servers[number];
            if replica.is_writer && server.has_dependencies && !has_data[number] {
                let has_moved = service.instances.get(number).is_some_and(|&site| site != server.site);
                let which = if has_moved { "a server that has moved" } else { "a server" };
                let detail = format!("{} in {} at {:.1} s", name(number), SITES[server.site], now.at);
                return Some(Violation::new(format!("sites: {which} serves data that it never got"), detail));
            }
        }
        before = &state.servers;
    }
    None
}

/// Whether two servers exchange their data, even between sites.
fn replicates(service: &Service, a: usize, b: usize) -> bool {
    let involves_copy = a.max(b) >= service.instances.len();
    involves_copy || service.failover.as_ref().is_none_or(|failover| !matches!(failover.replication, Replication::None))
}
