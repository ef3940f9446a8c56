//! Data: a replica or a backup holds only what has reached it from a working source.
//!
//! The books hold the most that each copy can have: servers exchange writes as soon as they reach each other, and every
//! backup succeeds and is kept. At each instant, the reported data loss must be at least what the primary then lacks,
//! or without one, the best surviving copy. How fast writes may arrive is the law of links.

use super::design::{BACKUP, Backup, Design, HOUR, Replication, SITES, Service, Store};
use super::history::{History, Instant, Replica, Server};
use super::law::{Evidence, Law, Violation};

/// In seconds of writes. It covers the resolution of the clock.
const ROUNDING: f64 = 0.005;

pub struct Data;

impl Law for Data {
    fn check(&mut self, &Evidence { design, history, .. }: &Evidence) -> Vec<Violation> {
        let mut violations = Vec::new();
        for (index, service) in design.services.iter().enumerate() {
            let Some(store) = &service.store else { continue };
            for (partition, replicas) in history.instants[0].services[index].partitions.iter().enumerate() {
                let mut books = Books {
                    design,
                    history,
                    service,
                    store,
                    index,
                    partition,
                    written: Writes::default(),
                    disks: replicas.iter().map(|replica| replica.is_holder.then(Writes::default)).collect(),
                    was_refilled: vec![false; replicas.len()],
                    backups: store.backup.map(|_| Writes::default()),
                    backup_input: None,
                    is_corrupt: false,
                    awaits_detection: false,
                    has_lost_write_quorum: false,
                };
                violations.extend((1..history.instants.len()).find_map(|instant| books.enter(instant)));
            }
        }
        violations
    }
}

/// Writes, as the disjoint periods in which they were acknowledged, in order. Times are in seconds.
#[derive(Clone, Default)]
struct Writes(Vec<(f64, f64)>);

impl Writes {
    fn add(&mut self, from: f64, to: f64) {
        if from < to {
            let first = self.0.partition_point(|period| period.1 < from);
            let end = self.0.partition_point(|period| period.0 <= to);
            let merged = self.0.drain(first..end).fold((from, to), |all, one| (all.0.min(one.0), all.1.max(one.1)));
            self.0.insert(first, merged);
        }
    }

    fn receive(&mut self, source: &Self, until: f64) {
        for &(from, to) in &source.0 {
            self.add(from, to.min(until));
        }
    }

    fn truncate(&mut self, until: f64) {
        let all = std::mem::take(self);
        self.receive(&all, until);
    }

    fn seconds(&self) -> f64 {
        self.0.iter().map(|(from, to)| to - from).sum()
    }
}

/// The books of one partition.
struct Books<'a> {
    design: &'a Design,
    history: &'a History<'a>,
    service: &'a Service,
    store: &'a Store,
    index: usize,
    partition: usize,
    written: Writes,
    /// By server. None while it is empty.
    disks: Vec<Option<Writes>>,
    /// By server. A rebuild ends without lag, at a time that the timeline may not show.
    was_refilled: Vec<bool>,
    /// What all backups hold together. None if there is none.
    backups: Option<Writes>,
    /// Since when a backup could run without a break, and what it could read.
    backup_input: Option<(f64, Writes)>,
    is_corrupt: bool,
    /// The loss of corrupt data is reported only once it is detected.
    awaits_detection: bool,
    has_lost_write_quorum: bool,
}

impl<'a> Books<'a> {
    /// Enters the time up to an instant, and then its events.
    fn enter(&mut self, instant: usize) -> Option<Violation> {
        let before = &self.history.instants[instant - 1];
        let now = &self.history.instants[instant];
        self.write(before, now.at);
        self.replicate(self.servers(before), before, now);
        if let Some(backup) = self.store.backup {
            self.back_up(backup, before, now);
        }
        self.lose_write_quorum(before, now);
        for (server, disk) in self.disks.iter_mut().enumerate() {
            if self.history.erases(instant, self.index, server) {
                *disk = None;
            }
        }
        if now.says(self.service.name, ": data corrupted") {
            self.is_corrupt = true;
            self.awaits_detection = true;
        }
        if now.says(self.service.name, ": corruption detected") {
            self.is_corrupt = true;
            self.awaits_detection = false;
        }
        // Maintenance begins last in an instant, so its server takes part in the other events.
        let mut servers = self.servers(now).to_vec();
        for (number, server) in servers.iter_mut().enumerate() {
            server.is_up |= now.says("maintenance begins on ", self.name(number));
        }
        if now.says(self.service.name, ": data restored") {
            self.restore(&servers, now);
        }
        self.replicate(&servers, now, now);
        if self.awaits_detection { None } else { self.compare(now) }
    }

    fn servers(&self, instant: &'a Instant) -> &'a [Server] {
        &instant.services[self.index].servers
    }

    fn replicas(&self, instant: &'a Instant) -> &'a [Replica] {
        &instant.services[self.index].partitions[self.partition]
    }

    fn name(&self, server: usize) -> &'a str {
        &self.history.numbers.servers[self.index][server].1
    }

    /// No copy has a use for the writes that follow a corruption.
    fn write(&mut self, state: &'a Instant, until: f64) {
        if !state.services[self.index].is_written(self.partition) || self.has_only_idle_callers(state) {
            return;
        }
        self.written.add(state.at, until);
        for (replica, disk) in self.replicas(state).iter().zip(&mut self.disks) {
            if let Some(disk) = disk
                && replica.is_writer
                && !self.is_corrupt
            {
                disk.add(state.at, until);
            }
        }
    }

    /// Whether a cut separates the writers from the primaries of all callers. Their standbys have nothing to write.
    fn has_only_idle_callers(&self, state: &'a Instant) -> bool {
        let name = self.service.name;
        if state.links.iter().all(|&is_up| is_up) || self.design.users.iter().any(|users| users.enter == name) {
            return false;
        }
        let servers = self.replicas(state).iter().zip(self.servers(state));
        let writers: Vec<_> = servers.filter(|(replica, _)| replica.is_writer).map(|(_, server)| server.site).collect();
        let mut has_callers = false;
        for (service, caller) in self.design.services.iter().zip(&state.services) {
            if service.needs != Some(name) {
                continue;
            }
            if service.failover.is_none() || caller.partitions.is_empty() {
                return false;
            }
            has_callers = true;
            for (replica, server) in caller.partitions.iter().flat_map(|replicas| replicas.iter().zip(&caller.servers))
            {
                if replica.is_primary && writers.iter().any(|&site| state.connects(server.site, site)) {
                    return false;
                }
            }
        }
        has_callers
    }

    /// Gives each server what those that it reaches in a state can have sent by now.
    fn replicate(&mut self, servers: &[Server], state: &'a Instant, now: &'a Instant) {
        let replicas = self.replicas(state);
        for to in (0..servers.len()).filter(|&to| replicas[to].is_holder) {
            let can_receive = self.disks[to].is_some() || self.can_be_refilled(to, now);
            for from in (0..servers.len()).filter(|&from| from != to) {
                let is_sent = can_receive && state.joins(servers[from], servers[to]);
                if !is_sent && !self.share_data(from, to, servers) {
                    continue;
                }
                let Some(source) = self.disks[from].clone() else { continue };
                self.was_refilled[to] |= self.disks[to].is_none();
                let has_lag =
                    replicas[from].is_writer && !self.was_refilled[to] && !now.says(self.name(from), " switches");
                let lag = if has_lag { self.lag(from, to, servers) } else { 0.0 };
                self.disks[to].get_or_insert_default().receive(&source, now.at - lag);
            }
        }
    }

    /// Without replication, the members in one site use the same data.
    fn share_data(&self, a: usize, b: usize, servers: &[Server]) -> bool {
        matches!(self.replication(), Some(Replication::None))
            && a.max(b) < self.service.instances.len()
            && servers[a].site == servers[b].site
    }

    /// Data with a size has arrived only when its transfer ends. The timeline does not say that for each partition.
    fn can_be_refilled(&self, server: usize, now: &Instant) -> bool {
        self.store.size.is_none()
            || self.service.partitions() > 1
            || now.says(self.name(server), " is rebuilt")
            || now.says(self.service.name, ": data restored")
    }

    fn lag(&self, from: usize, to: usize, servers: &[Server]) -> f64 {
        let latency = self.latency(servers[from], servers[to]);
        match (self.store.copy, self.replication()) {
            (Some(copy), _) if from.max(to) == self.service.instances.len() => copy.lag + latency,
            (_, Some(Replication::Asynchronous { lag })) => lag + latency,
            (_, Some(Replication::Batches { duration, .. })) => duration,
            _ => 0.0,
        }
    }

    fn replication(&self) -> Option<Replication> {
        self.service.failover.as_ref().map(|failover| failover.replication)
    }

    /// At least one link lies between two sites.
    fn latency(&self, a: Server, b: Server) -> f64 {
        if a.site == b.site { 0.0 } else { self.design.latency }
    }

    /// A backup holds the data as of its start, and needs a server that has it and reaches its place throughout.
    fn back_up(&mut self, backup: Backup, state: &'a Instant, now: &Instant) {
        let mut interrupted = self.backup_input.take();
        for (server, disk) in self.servers(state).iter().zip(&self.disks) {
            if let Some(disk) = disk
                && server.is_up
                && state.connects(server.site, backup.site)
            {
                let begin = || interrupted.take().unwrap_or((state.at, Writes::default()));
                self.backup_input.get_or_insert_with(begin).1.receive(disk, now.at);
            }
        }
        // Without a stated hour, one may begin at any time.
        let latest = now.at - backup.duration;
        let start = latest - backup.hour.map_or(0.0, |hour| (latest - f64::from(hour) * HOUR).rem_euclid(backup.every));
        if let Some((since, input)) = &self.backup_input
            && start >= *since
        {
            self.backups.get_or_insert_default().receive(input, start);
        }
        // Logs may be saved at any time, but are of no use without a base.
        if backup.logs_every.is_some()
            && let (Some(base), Some((_, input))) = (&mut self.backups, &self.backup_input)
        {
            base.receive(input, now.at);
        }
        if now.destroys(SITES[backup.site]) {
            self.backups = None;
        }
    }

    /// If a primary fails together with enough replicas to acknowledge a write, no write has waited for the others.
    fn lose_write_quorum(&mut self, before: &'a Instant, now: &'a Instant) {
        let Some(replication @ Replication::Synchronous { wait_for }) = self.replication() else { return };
        let (servers, replicas, after) = (self.servers(before), self.replicas(before), self.servers(now));
        let members = 0..self.service.instances.len();
        let Some(primary) = members.clone().find(|&one| replicas[one].is_writer && !after[one].is_up) else { return };
        let follows = |&one: &usize| one != primary && before.joins(servers[one], servers[primary]);
        // A replica that lacks a dependency which its primary has counts as failed, and has acknowledged nothing.
        let took_part = |one: usize| servers[one].has_dependencies || !servers[primary].has_dependencies;
        let is_lost =
            |&one: &usize| took_part(one) && replicas[one].is_holder && !replicas[one].is_behind && !after[one].is_up;
        if members.filter(follows).filter(is_lost).count() < wait_for {
            return;
        }
        for survivor in (0..servers.len()).filter(follows).filter(|&one| after[one].is_up) {
            let until = now.at - replication.least_lag() - self.latency(servers[primary], servers[survivor]);
            if let Some(disk) = &mut self.disks[survivor] {
                disk.truncate(until);
                self.has_lost_write_quorum = true;
            }
        }
    }

    /// The timeline names the source of only one partition, so each of several may also keep what it has.
    fn restore(&mut self, servers: &[Server], now: &Instant) {
        self.is_corrupt = false;
        let Some(backup) = self.store.backup else { return };
        if self.service.partitions() == 1 {
            if !now.says(self.service.name, &format!(": data restored from backup {BACKUP}")) {
                return;
            }
            self.disks.fill(None);
            self.awaits_detection = false;
        }
        for (server, disk) in servers.iter().zip(&mut self.disks) {
            if let Some(backups) = &self.backups
                && server.is_up
                && now.connects(server.site, backup.site)
            {
                disk.get_or_insert_default().receive(backups, now.at);
            }
        }
    }

    fn compare(&self, now: &'a Instant) -> Option<Violation> {
        let lacks =
            |copy: &Option<Writes>| copy.as_ref().map_or(f64::INFINITY, |held| self.written.seconds() - held.seconds());
        let primaries = self.replicas(now).iter().zip(&self.disks).filter(|(replica, _)| replica.is_primary);
        let of_primary = primaries.map(|(_, disk)| lacks(disk)).reduce(f64::min);
        let of_servers = self.disks.iter().map(lacks).fold(f64::INFINITY, f64::min);
        let (holder, least) = match of_primary {
            Some(least) if !self.is_corrupt => ("the primary", least),
            _ if of_servers < lacks(&self.backups) => ("the best replica", of_servers),
            _ => ("the best backup", lacks(&self.backups)),
        };
        let reported = now.services[self.index].reported_loss;
        if reported >= least - ROUNDING {
            return None;
        }
        let occasion = if self.has_lost_write_quorum { ", after the loss of a write quorum" } else { "" };
        let detail =
            format!("{} lacks {least:.3} s at {:.1} s, but reports {reported:.3} s", self.service.name, now.at);
        if reported < -ROUNDING {
            return Some(Violation::new("data: the reported loss is negative", detail));
        }
        Some(Violation::new(format!("data: {holder} lacks more than is reported{occasion}"), detail))
    }
}
