//! Windows, demand and the clock. All times are seconds since Monday 00:00.

use super::tree::Tree;
use hadr::scenario::Scenario;
use hadr::scenario::model::Demand;
use hadr::scenario::value::Hours;
use std::collections::BTreeMap;

pub const MINUTE: f64 = 60.0;
pub const HOUR: f64 = 3_600.0;
pub const DAY: f64 = 24.0 * HOUR;
pub const WEEK: f64 = 7.0 * DAY;
/// Monday at 10:00.
pub const USUAL_TIME: f64 = 10.0 * HOUR;
const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

/// The windows of a design, as the judge reads them from its text.
#[derive(Clone)]
pub struct Windows {
    /// The maintenance windows, keyed by the name of the maintenance.
    rounds: BTreeMap<String, Hours>,
    /// The windows of runbooks and automatic failbacks.
    recoveries: Vec<Hours>,
}

impl Windows {
    pub fn of(design: &Tree) -> Self {
        let stated = |section: &str, key: &str| -> BTreeMap<String, Hours> {
            let window =
                |name: &str| Some((name.to_owned(), read_window(design.text(&format!("{section}.{name}.{key}"))?)));
            design.keys(section).into_iter().filter_map(window).collect()
        };
        let failbacks = stated("services", "failover.failback_at").into_values();
        Self {
            rounds: stated("maintenance", "at"),
            recoveries: stated("runbooks", "at").into_values().chain(failbacks).collect(),
        }
    }

    pub fn delay_recovery(&self) -> bool {
        !self.recoveries.is_empty()
    }

    /// Whether there is maintenance, and none at arbitrary times.
    pub fn confine_maintenance(&self, scenario: &Scenario) -> bool {
        !self.rounds.is_empty() && self.rounds.len() == scenario.maintenance.len()
    }

    /// When the rounds of a maintenance begin; none if at any time.
    pub fn openings(&self, maintenance: &str) -> Option<Vec<f64>> {
        self.rounds.get(maintenance)?;
        Some(full_hours().filter(|&time| self.may_begin(maintenance, time)).collect())
    }

    pub fn may_begin(&self, maintenance: &str, time: f64) -> bool {
        self.rounds.get(maintenance).is_none_or(|&hours| is_within(hours, time) && !is_within(hours, time + WEEK - 1.0))
    }
}

/// A window without an end is open for a minute.
fn read_window(text: &str) -> Hours {
    let hour = &text[text.len() - "22:00".len()..text.len() - ":00".len()];
    text.parse().or_else(|_| format!("{text}-{hour}:01").parse()).expect("a window")
}

pub fn full_hours() -> impl Iterator<Item = f64> {
    (0..7 * 24).map(|hour| f64::from(hour) * HOUR)
}

/// When demand first changes after a time; infinite if it is constant.
pub fn next_demand_step(scenario: &Scenario, after: f64) -> f64 {
    let profiles: Vec<&Demand> = scenario.users.values().flat_map(|users| &users.demand).collect();
    let next_hour = (after / HOUR).floor() * HOUR + HOUR;
    let differs = |time: &f64| profiles.iter().any(|profile| level(profile, *time) != level(profile, after));
    full_hours().map(|offset| next_hour + offset).find(differs).unwrap_or(f64::INFINITY)
}

fn level(profile: &Demand, time: f64) -> f64 {
    let period = profile.periods.iter().rfind(|period| is_within(period.hours, time));
    period.map_or(profile.base.0, |period| period.level.0)
}

pub fn is_within(hours: Hours, time: f64) -> bool {
    hours.wait(time) == 0.0
}

/// Such as `at Sat 03:00:00`, or `at Sat 03:00:00 of week 2`.
pub fn clock(time: f64) -> String {
    let day = DAYS[(time % WEEK / DAY) as usize];
    let seconds = (time % DAY) as u32;
    let clock = format!("{day} {:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60);
    if time < WEEK { format!("at {clock}") } else { format!("at {clock} of week {}", (time / WEEK).floor() + 1.0) }
}

/// Reads `Sat` and `03:00`, or `03:00:30`.
pub fn read_clock(day: &str, time_of_day: &str) -> Option<f64> {
    let mut time = DAYS.iter().position(|name| *name == day)? as f64 * DAY;
    for (number, unit) in time_of_day.split(':').zip([HOUR, MINUTE, 1.0]) {
        time += number.parse::<f64>().ok()? * unit;
    }
    Some(time)
}
