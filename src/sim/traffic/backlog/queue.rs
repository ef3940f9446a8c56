//! A fluid queue that serves in order of arrival. It knows nothing of pools. Times are in seconds.

use crate::sim::engine::TICK;
use std::collections::VecDeque;

/// Amounts that differ by less than this fraction are equal.
const ROUNDING: f64 = 1e-9;
/// Queues whose amounts differ by less than the arrivals of so many seconds are equal. Event times are rounded.
const SLACK: f64 = 1e-3;

/// Work per second.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Rates {
    pub arrival: f64,
    /// While there is work.
    pub service: f64,
}

/// The worst that a backlog has come to. Each figure can be infinite.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct BacklogFigures {
    pub peak: f64,
    pub longest_delay: f64,
    /// From the end of a peak until the queue is empty.
    pub time_to_drain: f64,
    /// The work that has found the queue full.
    pub rejected: f64,
}

/// Waiting work that arrived at a constant rate between two times.
#[derive(Clone, Copy)]
struct Batch {
    from: f64,
    to: f64,
    rate: f64,
}

#[derive(Clone, Default)]
pub(in crate::sim) struct Queue {
    /// Nothing happens before this time.
    pub time: f64,
    pub amount: f64,
    limit: f64,
    batches: VecDeque<Batch>,
    /// The highest amount since it was last empty, and the last time at which it had that.
    crest: f64,
    crest_at: f64,
    /// The last time at which it was empty.
    empty_at: f64,
    /// The integrals of the two rates.
    offered: f64,
    capacity: f64,
    pub figures: BacklogFigures,
}

impl Queue {
    pub fn new(time: f64, limit: f64) -> Self {
        Self { time, limit, ..Self::default() }
    }

    /// The same waiting work on a clock that shows `time`, with figures that begin there.
    pub fn restarted_at(mut self, time: f64) -> Self {
        let shift = time - self.time;
        for batch in &mut self.batches {
            batch.from += shift;
            batch.to += shift;
        }
        let figures = BacklogFigures { peak: self.amount, ..BacklogFigures::default() };
        Self { time, crest_at: self.crest_at + shift, empty_at: self.empty_at + shift, figures, ..self }
    }

    /// Whether it holds as much as at an earlier time.
    pub fn repeats(&self, earlier: &Self) -> bool {
        (self.amount - earlier.amount).abs() <= SLACK * self.mean_rates(earlier).arrival
    }

    /// The figures if the rates since an earlier time recur for good.
    pub fn outlook_since(self, earlier: &Self) -> BacklogFigures {
        let repeats = self.repeats(earlier);
        if self.empty_at > earlier.time && (repeats || self.amount < earlier.amount) {
            return self.figures;
        }
        let mut rates = self.mean_rates(earlier);
        if repeats && self.figures.rejected == earlier.figures.rejected {
            rates.arrival = rates.service;
        }
        self.outlook(rates)
    }

    fn mean_rates(&self, earlier: &Self) -> Rates {
        let span = self.time - earlier.time;
        Rates { arrival: (self.offered - earlier.offered) / span, service: (self.capacity - earlier.capacity) / span }
    }

    pub fn is_full(&self) -> bool {
        self.amount >= self.limit
    }

    /// When it becomes empty or full at these rates.
    pub(super) fn next_bound(&self, rates: Rates) -> f64 {
        self.time + self.time_to_bound(rates)
    }

    /// Lets the rates apply until a time. An event for `next_bound` reaches that, although its time is rounded.
    pub(super) fn advance(&mut self, to: f64, rates: Rates) {
        if to < self.time {
            return;
        }
        let to_bound = self.time_to_bound(rates);
        if to_bound <= to - self.time + 4.0 * resolution(to) {
            self.flow((self.time + to_bound).min(to), rates);
            if rates.arrival > rates.service { self.fill() } else { self.empty() }
        }
        self.flow(to, rates);
    }

    /// The figures if the rates apply for good.
    pub(super) fn outlook(mut self, rates: Rates) -> BacklogFigures {
        let grows = rates.arrival > rates.service;
        let bound = self.next_bound(rates);
        if bound.is_finite() {
            self.advance(bound, rates);
        }
        if self.amount == 0.0 && !grows {
            return self.figures;
        }
        let is_unbounded = grows && !self.is_full();
        if is_unbounded || rates.service == 0.0 {
            self.figures.longest_delay = f64::INFINITY;
        } else {
            // By then, all that waits has arrived at these rates.
            self.advance(self.time + self.amount / rates.service, rates);
        }
        if is_unbounded {
            self.figures.peak = f64::INFINITY;
        } else if grows {
            self.figures.rejected = f64::INFINITY;
        }
        BacklogFigures { time_to_drain: f64::INFINITY, ..self.figures }
    }

    fn time_to_bound(&self, Rates { arrival, service }: Rates) -> f64 {
        if arrival > service && !self.is_full() {
            (self.limit - self.amount) / (arrival - service)
        } else if arrival < service && self.amount > 0.0 {
            self.amount / (service - arrival)
        } else {
            f64::INFINITY
        }
    }

    /// No bound lies before `to`.
    fn flow(&mut self, to: f64, Rates { arrival, service }: Rates) {
        let from = std::mem::replace(&mut self.time, to);
        self.offered += arrival * (to - from);
        self.capacity += service * (to - from);
        if self.amount == 0.0 && arrival <= service {
            self.empty_at = to;
            return;
        }
        if to == from {
            return;
        }
        let accepted = if self.is_full() { arrival.min(service) } else { arrival };
        self.figures.rejected += (arrival - accepted) * (to - from);
        match self.batches.back_mut() {
            Some(last) if last.to == from && last.rate == accepted => last.to = to,
            _ if accepted > 0.0 => self.batches.push_back(Batch { from, to, rate: accepted }),
            _ => {}
        }
        self.serve(from, service * (to - from), service);
        // Only `advance` empties it.
        self.amount = (self.amount + (accepted - service) * (to - from)).clamp(f64::MIN_POSITIVE, self.limit);
        self.note_amount();
    }

    /// Takes work from the head. The delay changes linearly within a batch, so it is longest at one of the ends.
    fn serve(&mut self, mut now: f64, mut work: f64, rate: f64) {
        while work > 0.0
            && let Some(head) = self.batches.front_mut()
        {
            let waiting = head.rate * (head.to - head.from);
            let taken = work.min(waiting);
            let first_delay = now - head.from;
            now += taken / rate;
            head.from += taken / head.rate;
            self.figures.longest_delay = self.figures.longest_delay.max(first_delay).max(now - head.from);
            work -= taken;
            if taken >= waiting * (1.0 - ROUNDING) {
                self.batches.pop_front();
            }
        }
    }

    fn note_amount(&mut self) {
        if self.amount >= self.crest {
            self.crest = self.amount;
            self.crest_at = self.time;
            self.figures.peak = self.figures.peak.max(self.amount);
        }
    }

    fn fill(&mut self) {
        self.amount = self.limit;
        self.note_amount();
    }

    fn empty(&mut self) {
        self.figures.time_to_drain = self.figures.time_to_drain.max(self.time - self.crest_at);
        self.amount = 0.0;
        self.empty_at = self.time;
        self.crest = 0.0;
        self.batches.clear();
    }
}

/// The least difference between two times on the calendar near this one.
pub(super) fn resolution(time: f64) -> f64 {
    TICK + time.abs() * f64::EPSILON
}
