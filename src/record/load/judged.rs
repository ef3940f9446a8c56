//! The loads that utilization objectives judge: within their hours, and with the demand that pools refuse.

use hadr_core::value::Hours;
use hadr_sim::Trial;

/// Loads are by service and per instance, as in `TrialRecord::peaks`.
#[derive(Clone, Debug, Default)]
pub struct JudgedLoads {
    /// The peaks within the hours of each objective that has any.
    within: Vec<(Hours, Vec<f64>)>,
    /// The peaks of the same trial if no pool refuses users or crashes. Empty if none has.
    offered: Vec<f64>,
    /// In seconds: up to when `within` has followed the trial.
    since: f64,
}

impl JudgedLoads {
    /// For a trial whose demand follows its profiles from `start` on.
    pub fn new(hours: impl Iterator<Item = Hours>, services: usize, start: f64) -> Self {
        Self { within: hours.map(|hours| (hours, vec![0.0; services])).collect(), offered: Vec::new(), since: start }
    }

    pub fn has_hours(&self) -> bool {
        !self.within.is_empty()
    }

    /// Counts the loads that have gone in a straight line `from` their last values `to` those just before `now`.
    /// `sustained` are the peaks so far, which leave out transients.
    pub fn advance(&mut self, now: f64, trial: &Trial, [from, to]: [&[f64]; 2], sustained: &[f64]) {
        if self.within.is_empty() || now <= self.since {
            return;
        }
        // After `demand_until`, demand no longer follows its profile, so later loads belong to no hour of the week.
        let until = now.min(trial.traffic.demand_until()).max(self.since);
        let since = std::mem::replace(&mut self.since, until);
        for (hours, peaks) in &mut self.within {
            let wait = hours.wait(since);
            let reaches_no_hours = wait >= until - since;
            if reaches_no_hours {
                continue;
            }
            // The seconds after `since` at which the hours begin and end. A ramp is too short to enter them twice.
            let is_constant = from == to;
            let (enters, leaves) = if is_constant { (0.0, 0.0) } else { (wait, wait + hours.between(since, until)) };
            for (pool, (first, last)) in from.iter().zip(to).enumerate() {
                let load_after = |elapsed: f64| first + (last - first) * elapsed / (now - since);
                let highest = load_after(enters).max(load_after(leaves));
                peaks[pool] = peaks[pool].max(highest.min(sustained[pool]));
            }
        }
    }

    /// The peaks within the hours of each objective.
    pub fn within_mut(&mut self) -> impl Iterator<Item = &mut Vec<f64>> {
        self.within.iter_mut().map(|(_, peaks)| peaks)
    }

    pub fn set_offered(&mut self, peaks: Vec<f64>) {
        self.offered = peaks;
    }

    /// By service; empty unless it `has_offered`.
    pub fn offered(&self) -> &[f64] {
        &self.offered
    }

    /// Whether some pool has refused users or crashed.
    pub fn has_offered(&self) -> bool {
        !self.offered.is_empty()
    }

    /// Raises the peaks within hours to those of a repetition of the trial.
    pub fn add_within(&mut self, other: Self) {
        if self.within.is_empty() {
            self.within = other.within;
            return;
        }
        for ((_, peaks), (_, other_peaks)) in self.within.iter_mut().zip(other.within) {
            for (peak, other_peak) in peaks.iter_mut().zip(other_peaks) {
                *peak = peak.max(other_peak);
            }
        }
    }

    /// The load of a pool that an objective with these hours judges. `peak` is its actual peak at any time.
    pub fn of(&self, pool: usize, peak: f64, hours: Option<Hours>) -> f64 {
        match self.within.iter().find(|(known, _)| Some(*known) == hours) {
            Some((_, peaks)) => peaks[pool],
            None => self.offered.get(pool).map_or(peak, |offered| offered.max(peak)),
        }
    }
}
