//! The compact record that is kept of each row of a log: its times, its target, and what becomes of it.

use super::categories::Labels;
use super::targets::TargetId;
use std::collections::HashMap;

/// What becomes of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::fit) enum RowUse {
    Outage,
    Planned,
    /// A later row has the same id and subject, and overlaps this row in time.
    Superseded,
    /// The row is a total, a heading or a footer.
    Undated,
    /// `--where` or `--skip` leaves the row out.
    Filtered,
    /// The row records that the subject was up.
    Uptime,
    /// The row is a notice, or a period in which the state is unknown.
    NoOutage,
    /// The row is a further check during an outage.
    Repeated,
    /// The subject of the row is mapped to no service.
    Unmapped,
    /// The outage has a zero or negative length.
    Empty,
    /// The outage has no end, although the same service or host failed again.
    Unclosed,
}

/// The first and the last time of some rows, in seconds since 1970.
#[derive(Clone, Copy)]
pub(in crate::fit) struct TimeSpan {
    pub first: f64,
    pub last: f64,
}

impl TimeSpan {
    pub fn union(self, other: Self) -> Self {
        Self { first: self.first.min(other.first), last: self.last.max(other.last) }
    }
}

#[derive(Clone, Copy)]
pub(in crate::fit) struct Incident {
    /// The start and the end in seconds since 1970, or 0 if they cannot be read. The end is infinite while the incident
    /// is open.
    pub start: f64,
    pub end: f64,
    /// A hash of the host's name, or 0 for a whole service.
    pub host: u64,
    /// The target, which is valid only for a row that is mapped.
    pub target: TargetId,
    /// The byte offset of the row in the texts of all logs, one after the other.
    pub offset: u32,
    pub labels: Labels,
    pub used_as: RowUse,
    /// Whether this is a copy for a further service or host that the row names, and so does not count as a row.
    pub is_copy: bool,
}

impl Incident {
    /// Returns the first and the last time of the row, if they have been read.
    pub fn span(&self) -> Option<TimeSpan> {
        let last = if self.end.is_finite() { self.end.max(self.start) } else { self.start };
        (self.start > 0.0).then_some(TimeSpan { first: self.start, last })
    }

    pub fn undated(offset: u32) -> Self {
        Self {
            start: 0.0,
            end: 0.0,
            host: 0,
            target: 0,
            offset,
            labels: Labels::NONE,
            used_as: RowUse::Undated,
            is_copy: false,
        }
    }
}

/// The total length of some outages, and their number.
#[derive(Default)]
struct LengthSum {
    seconds: f64,
    count: f64,
}

/// Sets the length of the outages at these positions to the mean length of the outages that have ended. It takes the
/// mean of the same target, or else that of all targets.
pub(super) fn assume_mean_length(positions: &[usize], incidents: &mut [Incident]) {
    if positions.is_empty() {
        return;
    }
    // The key `None` has the outages of all targets.
    let mut totals: HashMap<Option<TargetId>, LengthSum> = HashMap::new();
    for outage in incidents.iter().filter(|incident| incident.used_as == RowUse::Outage && incident.end.is_finite()) {
        for target in [Some(outage.target), None] {
            let total = totals.entry(target).or_default();
            total.seconds += outage.end - outage.start;
            total.count += 1.0;
        }
    }
    for &position in positions {
        let outage = &mut incidents[position];
        if let Some(LengthSum { seconds, count }) = totals.get(&Some(outage.target)).or(totals.get(&None)) {
            outage.end = outage.start + seconds / count;
        }
    }
}
