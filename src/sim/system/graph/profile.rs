//! Demand by time of day and week: a step function with a period of one week. Times are seconds since Monday 00:00.

use hadr_core::seconds::WEEK;
use hadr_core::value::Hours;
use hadr_scenario::model::Demand;

/// A level of demand for each time of the week.
#[derive(Clone, Debug, PartialEq)]
pub struct Profile {
    /// The periods of constant demand, which cover the week in order.
    segments: Vec<ProfileSegment>,
    mean: f64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct ProfileSegment {
    start: f64,
    end: f64,
    /// The demand, relative to the peak.
    level: f64,
}

impl Profile {
    pub fn new(demand: &Demand) -> Self {
        Self::from_steps(demand.steps())
    }

    pub fn constant() -> Self {
        Self::from_steps(vec![(0.0, 1.0)])
    }

    /// Creates a profile from the start and the level of each step.
    fn from_steps(mut steps: Vec<(f64, f64)>) -> Self {
        steps.dedup_by_key(|(_, level)| *level);
        let mut segments = Vec::with_capacity(steps.len());
        for (index, &(start, level)) in steps.iter().enumerate() {
            let end = steps.get(index + 1).map_or(WEEK, |&(next_start, _)| next_start);
            segments.push(ProfileSegment { start, end, level });
        }
        let mean = segments.iter().map(|segment| segment.level * (segment.end - segment.start)).sum::<f64>() / WEEK;
        Self { segments, mean }
    }

    /// Returns the sum of several profiles, each multiplied by its weight.
    pub fn sum(terms: &[(f64, &Self)]) -> Self {
        let segments = terms.iter().flat_map(|(_, profile)| &profile.segments);
        let mut starts: Vec<f64> = segments.map(|segment| segment.start).chain([0.0]).collect();
        starts.sort_by(f64::total_cmp);
        let level = |time| terms.iter().map(|(weight, profile)| weight * profile.level(time)).sum();
        Self::from_steps(starts.into_iter().map(|start| (start, level(start))).collect())
    }

    pub fn level(&self, time: f64) -> f64 {
        self.segment(time).level
    }

    /// Returns the levels before and after a time, if they differ. The steps of a profile are at least a second apart.
    pub fn step_at(&self, time: f64) -> Option<(f64, f64)> {
        const MARGIN_SECONDS: f64 = 1e-4;
        let before = self.level((time - MARGIN_SECONDS).max(0.0));
        let after = self.level(time + MARGIN_SECONDS);
        if before == after { None } else { Some((before, after)) }
    }

    /// Returns the mean level, relative to the peak.
    pub fn mean(&self) -> f64 {
        self.mean
    }

    /// Returns the highest level.
    pub fn peak(&self) -> f64 {
        self.segments.iter().map(|segment| segment.level).fold(0.0, f64::max)
    }

    pub fn relative_to_mean(&self, time: f64) -> f64 {
        self.level(time) / self.mean
    }

    /// Returns the start time of each step.
    pub fn steps(&self) -> impl Iterator<Item = f64> {
        self.segments.iter().map(|segment| segment.start)
    }

    /// Returns the end of the step that contains `time`.
    pub fn next_step(&self, time: f64) -> f64 {
        time - time % WEEK + self.segment(time).end
    }

    /// Returns the share of the users at `from` who are still there at `to`, if each fall in demand takes the same
    /// share of old and new users. Levels count as at least `min_level`.
    pub fn remaining_share(&self, from: f64, to: f64, min_level: f64) -> f64 {
        let until = |end: f64| {
            let mut share = 1.0;
            let mut time = from;
            while self.next_step(time) <= end {
                let next = self.next_step(time);
                share *= (self.level(next).max(min_level) / self.level(time).max(min_level)).min(1.0);
                time = next;
            }
            share
        };
        let weeks = ((to - from) / WEEK).floor();
        let mut share = until(to - weeks * WEEK);
        if weeks > 0.0 {
            let weekly = until(from + WEEK);
            share *= std::iter::repeat_n(weekly, weeks as usize).product::<f64>();
        }
        share
    }

    /// Returns the start of the week's first peak after time 0, or `None` if demand is constant.
    pub fn peak_time(&self) -> Option<f64> {
        let peak = self.peak();
        let before_peak =
            self.segments.iter().find(|segment| segment.level < peak && self.level(segment.end) == peak)?;
        Some(before_peak.end)
    }

    /// Returns the integral of demand from `from` to `to`, within `hours` if given, in seconds of mean demand.
    pub fn integral(&self, from: f64, to: f64, hours: Option<Hours>) -> f64 {
        let within_week = |from: f64, to: f64| self.integral_within_week(from, to, hours);
        let start = from % WEEK;
        let end = to % WEEK;
        // How many times a new week begins between `from` and `to`.
        let weeks = ((to - end - (from - start)) / WEEK).round();
        let total = if weeks == 0.0 {
            within_week(start, end)
        } else {
            within_week(start, WEEK) + (weeks - 1.0) * within_week(0.0, WEEK) + within_week(0.0, end)
        };
        total / self.mean
    }

    /// Returns the integral between two times of the first week, in seconds of peak demand.
    fn integral_within_week(&self, from: f64, to: f64, hours: Option<Hours>) -> f64 {
        let first = self.segments.partition_point(|segment| segment.end <= from);
        let mut sum = 0.0;
        for segment in self.segments[first..].iter().take_while(|segment| segment.start < to) {
            let start = segment.start.max(from);
            let end = segment.end.min(to);
            let seconds = hours.map_or(end - start, |hours| hours.between(start, end));
            sum += segment.level * seconds;
        }
        sum
    }

    fn segment(&self, time: f64) -> &ProfileSegment {
        let time = time % WEEK;
        &self.segments[self.segments.partition_point(|segment| segment.end <= time)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hadr_core::seconds::HOUR;
    use serde_json::json;

    fn peak_during(hours: &str) -> Profile {
        let demand = json!({"base": "50 %", "periods": [{"hours": hours, "level": "100 %"}]});
        Profile::new(&serde_json::from_value(demand).expect("a valid demand"))
    }

    /// A day has 4 + 20 / 2 = 14 hours' worth of peak demand.
    #[test]
    fn the_integral_weights_time_by_demand() {
        let profile = peak_during("10:00-14:00");
        let office = "Mon-Fri 08:00-12:00".parse().ok();
        for (from, to, hours, peak_hours) in
            [(9.0, 11.0, None, 1.5), (160.0, 160.0 + 24.0 * 30.0, None, 420.0), (5.0, 341.0, office, 30.0)]
        {
            let integral = profile.integral(from * HOUR, to * HOUR, hours) / HOUR;
            assert!((integral - peak_hours * 24.0 / 14.0).abs() < 1e-9, "{from} to {to}: {integral}");
        }
    }

    #[test]
    fn a_period_wraps_around_the_end_of_the_week() {
        let profile = peak_during("Sun 22:00-02:00");
        assert_eq!([1.0, 2.0, 167.0].map(|hour| profile.level(hour * HOUR)), [1.0, 0.5, 1.0]);
        assert_eq!(profile.peak_time(), Some(166.0 * HOUR));
    }

    #[test]
    fn a_sum_peaks_where_its_terms_overlap() {
        let east = peak_during("08:00-16:00");
        let west = peak_during("14:00-22:00");
        assert_eq!(Profile::sum(&[(1.0, &east), (2.0, &west)]).peak_time(), Some(14.0 * HOUR));
    }
}
