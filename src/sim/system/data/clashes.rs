//! The starts at which a backup schedule meets periodic maintenance, and whether another start avoids it.
//!
//! Two schedules meet sooner or later if they overlap modulo the greatest common divisor of their intervals.
//!
//! The annual estimate excludes timings in which a backup and a maintenance always overlap, if their unstated times
//! could keep them apart.

use super::{Timetable, UsualRound};

/// A gap of less than about this part of an interval is too tight to schedule a backup in.
const STARTS_TRIED: u32 = 2_000;
/// Multiples of the golden ratio spread evenly over an interval, and over any whole fraction of it.
const STRIDE: f64 = 0.618_033_988_749_895;

/// A recurring range of starts that meet a maintenance. In seconds.
#[derive(Clone, Copy)]
pub(crate) struct Clash {
    from: f64,
    length: f64,
    every: f64,
}

impl UsualRound {
    /// Those with a timetable of a source, if a round is due at the time `due`, or at each opening of its window.
    pub(crate) fn clashes(&self, source: usize, timetable: Timetable, due: f64) -> Vec<Clash> {
        let starts = self.openings.map_or(vec![due], |openings| openings.in_week().collect());
        let every = common_divisor(self.period(), timetable.every);
        let mut clashes = Vec::new();
        for start in starts {
            for missed in &self.missed[source] {
                let length = timetable.lasts + missed.end - missed.start;
                clashes.push(Clash { from: start + missed.start - timetable.lasts, length, every });
            }
        }
        clashes
    }

    /// Whether it can abort every backup of a timetable by aborting one.
    pub(crate) fn keeps_step_with(&self, timetable: Timetable) -> bool {
        timetable.every % self.period() == 0.0 && (self.is_certain() || timetable.every % self.every == 0.0)
    }
}

/// Enters a timetable of a source in `UsualRound::avoided_by`. If its start cannot avoid all windows, it avoids those
/// that open most often, which are the last of the `rounds`.
pub(crate) fn mark_avoidable(rounds: &mut [UsualRound], source: usize, timetable: Timetable) {
    let mut avoided_windows = Vec::new();
    for round in rounds.iter_mut().rev() {
        let mut clashes = round.clashes(source, timetable, 0.0);
        if round.has_window() {
            if timetable.at.is_some() {
                continue;
            }
            clashes.extend_from_slice(&avoided_windows);
        }
        if free_start(&clashes, 0.0, timetable.every).is_some() {
            round.avoided_by.push(timetable.key);
            if round.has_window() {
                avoided_windows = clashes;
            }
        }
    }
}

/// A start without any of the `clashes` for backups with an `interval`: the `preferred` one, if possible.
pub(crate) fn free_start(clashes: &[Clash], preferred: f64, interval: f64) -> Option<f64> {
    let mut starts = (0..STARTS_TRIED).map(|number| preferred + (f64::from(number) * STRIDE).fract() * interval);
    starts.find(|start| clashes.iter().all(|clash| (start - clash.from).rem_euclid(clash.every) > clash.length))
}

fn common_divisor(one: f64, other: f64) -> f64 {
    if other > 0.0 { common_divisor(other, one % other) } else { one }
}
