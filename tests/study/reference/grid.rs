//! The times at which the judge starts a failure: a uniform grid, which does not know when anything changes.

use super::tree::Tree;
use super::week::{MINUTE, USUAL_TIME, WEEK};
use crate::support::Random;
use hadr::scenario::Scenario;

/// Less than an hour apart. The number is prime, so that each day has other times of day.
const POINTS_IN_A_WEEK: usize = 173;
/// Also prime, so that each week has other times.
const POINTS_IN_A_LONGER_CYCLE: usize = 347;

pub struct Grid {
    /// The time after which all schedules repeat together: a whole number of weeks.
    pub cycle: f64,
    /// Whole minutes, in ascending order. There is only one if the design has no schedule.
    pub times: Vec<f64>,
}

impl Grid {
    pub fn new(design: &Tree, scenario: &Scenario, random: &mut Random) -> Self {
        if !["hours", "periods", "at", "failback_at", "backups"].iter().any(|key| design.has_key(key)) {
            return Self { cycle: WEEK, times: vec![USUAL_TIME] };
        }
        let backups = scenario.services.values().flat_map(|service| service.backups.values());
        Self::over(&backups.map(|backup| backup.every.0).collect::<Vec<_>>(), random)
    }

    fn over(periods: &[f64], random: &mut Random) -> Self {
        let mut cycle = WEEK;
        while periods.iter().any(|period| cycle % period != 0.0) {
            cycle += WEEK;
        }
        let points = if cycle == WEEK { POINTS_IN_A_WEEK } else { POINTS_IN_A_LONGER_CYCLE };
        let spacing = cycle / points as f64;
        let offset = 1.0 + random.below(spacing as usize) as f64;
        let times = (0..points).map(|point| ((offset + point as f64 * spacing) / MINUTE).ceil() * MINUTE);
        Self { cycle, times: times.collect() }
    }

    pub fn nearest_start(&self, time: f64) -> f64 {
        self.wrap(time.round())
    }

    pub fn is_constant(&self) -> bool {
        self.times.len() == 1
    }

    pub fn spacing(&self) -> f64 {
        self.cycle / self.times.len() as f64
    }

    /// The same time in the first cycle. A trial begins at 0, so a failure at that time comes a cycle later.
    pub fn wrap(&self, time: f64) -> f64 {
        let time = time.rem_euclid(self.cycle);
        if time == 0.0 { self.cycle } else { time }
    }

    /// The same time of the week in each week of the cycle.
    pub fn in_each_week(&self, time: f64) -> Vec<f64> {
        (0..(self.cycle / WEEK) as u32).map(|week| self.wrap(time + f64::from(week) * WEEK)).collect()
    }
}

#[test]
fn the_grid_spans_the_common_cycle() {
    use super::week::{DAY, HOUR};
    for (periods, weeks) in [([DAY, WEEK], 1.0), ([3.0 * DAY, DAY], 3.0), ([3.0 * DAY, 5.0 * HOUR], 15.0)] {
        let grid = Grid::over(&periods, &mut Random::new(0));
        assert_eq!(grid.cycle, weeks * WEEK);
        assert!(grid.times[0] <= grid.spacing() + MINUTE);
        assert!(grid.times[grid.times.len() - 1] >= grid.cycle - grid.spacing());
        assert_ne!(grid.times, Grid::over(&periods, &mut Random::new(1)).times);
    }
}
