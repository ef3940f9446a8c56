//! Whose data each link has carried in a logged trial. Times are in seconds, and rates in bytes per second.

use crate::system::{Channel, Link, Service, System};
use hadr_core::sorted::{SortedMap, SortedSet};
use smallvec::SmallVec;
use std::ops::Range;

/// A link counts as full from this share of its bandwidth on, which allows for rounding.
const FULL: f64 = 1.0 - 1e-6;

/// Each division of the links with its time, in order. It holds until the next.
#[derive(Clone, Debug, Default)]
pub struct LinkHistory(Vec<(f64, Vec<LinkUser>)>);

/// A restore, a rebuild or a stream of replication.
#[derive(Clone, Debug)]
pub(crate) struct LinkUser {
    pub service: Service,
    pub channels: SmallVec<Channel, 2>,
    pub rate: f64,
}

/// A link that has held back the data of a service.
#[derive(Clone)]
pub struct FullLink {
    pub link: Link,
    /// How long it has done so.
    pub duration: f64,
    /// The other services whose data it has carried meanwhile, in the same direction.
    pub others: SortedSet<Service>,
    /// The mean rate of the service's own data, without pauses. None if that has had the whole link.
    pub share: Option<f64>,
    /// The bytes of the service that it has carried while it was full.
    pub bytes: f64,
}

impl LinkHistory {
    pub(crate) fn add(&mut self, now: f64, users: Vec<LinkUser>) {
        // Of the passes of one instant, only the last has a division that holds for any time.
        self.0.pop_if(|(time, _)| *time == now);
        self.0.push((now, users));
    }

    /// The link that has been full for longest in a period, of those on the paths of a service's data.
    pub fn fullest(&self, service: Service, period: Range<f64>, system: &System) -> Option<FullLink> {
        let mut full: SortedMap<Channel, FullLink> = SortedMap::new();
        // By channel: the bytes of the service, and the time for which it has sent them.
        let mut sent: SortedMap<Channel, (f64, f64)> = SortedMap::new();
        let ends = self.0.iter().skip(1).map(|(time, _)| *time).chain([f64::INFINITY]);
        for ((start, users), end) in self.0.iter().zip(ends) {
            let duration = end.min(period.end) - start.max(period.start);
            if duration <= 0.0 {
                continue;
            }
            // A paused transfer has a wait of its own.
            let own = users.iter().filter(|user| user.service == service && user.rate > 0.0);
            let channels: SortedSet<Channel> = own.flat_map(|user| user.channels.iter().copied()).collect();
            for channel in channels {
                let link = channel.link;
                let sharing = || users.iter().filter(|user| user.rate > 0.0 && user.channels.contains(&channel));
                let own_rate: f64 = sharing().filter(|user| user.service == service).map(|user| user.rate).sum();
                let (bytes, seconds) = sent.entry(channel).or_default();
                *bytes += own_rate * duration;
                *seconds += duration;
                if sharing().map(|user| user.rate).sum::<f64>() < FULL * system.link(link).bandwidth {
                    continue;
                }
                let unused = FullLink { link, duration: 0.0, others: SortedSet::new(), share: None, bytes: 0.0 };
                let known = full.entry(channel).or_insert(unused);
                known.duration += duration;
                known.bytes += own_rate * duration;
                known.others.extend(sharing().map(|user| user.service).filter(|&other| other != service));
            }
        }
        let (channel, fullest) = full.into_iter().max_by(|(_, a), (_, b)| a.duration.total_cmp(&b.duration))?;
        let (bytes, seconds) = sent[&channel];
        let rate = bytes / seconds;
        Some(FullLink { share: (rate < FULL * system.link(fullest.link).bandwidth).then_some(rate), ..fullest })
    }
}
