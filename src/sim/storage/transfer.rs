//! The progress of one copy of data with a size.

use super::Store;
use crate::bandwidth::{Hold, LinkFlow, Share, Unsent};
use crate::journal::{Label, ServiceWait};
use crate::moment::order::{Clock, Event};
use crate::system::urgency::TransferPriority;
use crate::system::{Link, Service, Site};

/// A rate that is lower by less than this fraction differs only by rounding.
const RELATIVE_RATE_TOLERANCE: f64 = 1e-9;

/// The bytes that take one path, and the work that follows them. Times are in seconds.
#[derive(Clone, Copy)]
pub(super) struct Transfer {
    pub from: Site,
    to: Site,
    /// The highest rate, in bytes per second.
    throughput: f64,
    bytes: Unsent,
    /// The remaining fixed duration of a restore, which follows the last byte.
    fixed_time: f64,
    /// The time at which the transfer last began or continued.
    resumed: f64,
    /// The narrowest link of its path. It is known only in a logged trial.
    link: Option<Link>,
    /// What has limited its rate since it was resumed.
    limit: RateLimit,
    /// The pause in which it is leaving its link to a more urgent transfer.
    pause_in_progress: Option<TransferPause>,
    /// The earlier pauses of that kind since it was resumed.
    past_pauses: Option<PastPauses>,
}

/// The bytes that a transfer has yet to send, as an operator sees them.
#[derive(Clone, Copy)]
pub(super) struct TransferLoad {
    /// The sending site and the receiving site.
    pub path: [Site; 2],
    pub bytes: f64,
    /// The rate with the links to itself, in bytes per second.
    pub rate: f64,
}

impl TransferLoad {
    /// Returns the seconds that the load takes with the links to itself.
    pub fn seconds(self) -> f64 {
        self.bytes / self.rate
    }
}

/// A period in which a transfer leaves its link to a more urgent one.
#[derive(Clone, Copy)]
struct TransferPause {
    since: f64,
    hold: Hold,
}

/// The sum of the pauses of a transfer.
#[derive(Clone, Copy)]
struct PastPauses {
    seconds: f64,
    /// The cause of the first pause.
    first: Hold,
    /// Whether the transfer has also waited for another service than that of [`Self::first`].
    has_others: bool,
}

/// What limits the rate of a transfer.
#[derive(Clone, Copy, PartialEq)]
enum RateLimit {
    /// Its own highest rate.
    Throughput,
    /// The bandwidth of its path, in bytes per second.
    Link(f64),
    /// Other transfers on the same link.
    SharedLink,
}

/// What a transfer is for.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum TransferPurpose {
    EmptyStart,
    /// A restore, with the index of its source if that is a backup or a copy.
    Restore(Option<u32>),
    Rebuild,
}

impl Transfer {
    /// Returns a transfer that has not begun.
    pub fn new([from, to]: [Site; 2], bytes: f64, throughput: f64, fixed_time: f64) -> Self {
        Self {
            from,
            to,
            throughput,
            bytes: Unsent::new(bytes, 0.0, 0.0),
            fixed_time,
            resumed: 0.0,
            link: None,
            limit: RateLimit::Throughput,
            pause_in_progress: None,
            past_pauses: None,
        }
    }

    /// Reduces the bytes and the fixed time of a transfer that has not begun to a share of them.
    pub fn scale(&mut self, share: f64) {
        self.bytes = Unsent::new(share * self.bytes.at(0.0), 0.0, 0.0);
        self.fixed_time *= share;
    }

    pub fn end(&self) -> f64 {
        self.bytes.due() + self.fixed_time
    }

    pub fn load(&self, store: Store, now: f64) -> TransferLoad {
        let rate = self.throughput.min(store.health.bandwidth(store.system, self.from, self.to));
        TransferLoad { path: [self.from, self.to], bytes: self.bytes.at(now), rate }
    }

    /// Begins or continues the transfer as if it had the links to itself.
    /// [`Storage::set_rates`](crate::storage::Storage::set_rates) then gives it its share.
    pub fn resume(&mut self, store: Store, clock: &Clock) {
        let rate = self.throughput.min(store.health.bandwidth(store.system, self.from, self.to));
        self.bytes = Unsent::new(self.bytes.at(clock.now), rate, clock.now);
        self.resumed = clock.now;
        self.pause_in_progress = None;
        self.past_pauses = None;
        self.limit = if rate < self.throughput { RateLimit::Link(rate) } else { RateLimit::Throughput };
        if clock.timeline.is_some() && store.system.has_bandwidths {
            let bandwidth = |link: &Link| store.system.link(*link).bandwidth;
            let path = store.health.path(store.system, self.from, self.to);
            self.link = path.into_iter().min_by(|a, b| bandwidth(a).total_cmp(&bandwidth(b)));
        }
    }

    /// Sets a timer to review the service at `time`, which is that of the last byte or of the end.
    pub fn set_timer(&self, time: f64, purpose: TransferPurpose, service: Service, clock: &mut Clock) {
        let copying = match self.link {
            Some(link) if self.limit != RateLimit::Throughput => {
                let restores_to = (purpose != TransferPurpose::Rebuild).then_some(self.to);
                ServiceWait::Transfer { link, is_shared: self.limit == RateLimit::SharedLink, restores_to }
            }
            _ => ServiceWait::Copy { is_rebuild: purpose == TransferPurpose::Rebuild },
        };
        let final_wait = match purpose {
            TransferPurpose::Restore(source) => ServiceWait::Restore(source),
            TransferPurpose::EmptyStart => ServiceWait::EmptyStart,
            TransferPurpose::Rebuild => copying,
        };
        // All its pauses are one wait, which comes first, so that its bytes are one wait too.
        let mut paused_seconds = 0.0;
        let mut paused = copying;
        if let Some(PastPauses { seconds, first, has_others }) = self.past_pauses {
            paused_seconds = seconds;
            paused = ServiceWait::Paused { link: first.link, behind: first.behind, has_others };
        }
        let waits = [
            (self.resumed + paused_seconds, Label::Service(service, paused)),
            (self.last_byte(), Label::Service(service, copying)),
            (time, Label::Service(service, final_wait)),
        ];
        clock.set_timer_since(self.resumed, Event::ServiceTimer(service), &waits);
    }

    pub fn pause(&mut self, now: f64) {
        self.fixed_time = self.fixed_time.min(self.end() - now).max(0.0);
        self.bytes.set_rate(0.0, now);
    }

    /// Gives the transfer its share of the bandwidth. Returns whether that has changed its end.
    pub fn set_share(&mut self, share: &Share, now: f64) -> bool {
        let Share { rate, hold, .. } = *share;
        if let Some(pause) = self.pause_in_progress
            && pause.since < now
        {
            let past =
                self.past_pauses.get_or_insert(PastPauses { seconds: 0.0, first: pause.hold, has_others: false });
            past.seconds += now - pause.since;
            past.has_others |= pause.hold.behind != past.first.behind;
        }
        self.pause_in_progress = hold.filter(|hold| hold.is_paused).map(|hold| TransferPause { since: now, hold });

        let unshared_rate = if let RateLimit::Link(rate) = self.limit { rate } else { self.throughput };
        if self.pause_in_progress.is_none()
            && rate.is_some_and(|rate| rate < unshared_rate * (1.0 - RELATIVE_RATE_TOLERANCE))
        {
            self.limit = RateLimit::SharedLink;
        }
        self.bytes.set_rate(rate.unwrap_or(self.throughput), now)
    }

    /// Returns the time at which the last byte is sent. From then on, the transfer uses no bandwidth.
    pub fn last_byte(&self) -> f64 {
        self.bytes.due()
    }

    pub fn is_sending(&self, now: f64) -> bool {
        self.last_byte() > now
    }

    pub fn flow(&self, service: Service, turn: Option<TransferPriority>) -> LinkFlow {
        LinkFlow {
            service,
            from: self.from,
            to: self.to,
            weight: 1.0,
            demand: self.throughput,
            is_steady: false,
            priority: turn,
        }
    }
}
