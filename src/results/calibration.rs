//! The result of fitting a scenario to incident logs. Times are in seconds, and intervals hold 90%.

use serde::{Deserialize, Serialize};

/// What the logs say, beside what the scenario predicts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Calibration {
    pub logs: Vec<LogSummary>,
    pub rows: RowCounts,
    /// The most frequent subjects of the unmapped rows.
    pub unmapped: Vec<String>,
    /// The most frequent values for which `--where` has left out a row.
    pub filtered: Vec<String>,
    /// The first day of the fitted period, as `2024-01-31`.
    pub from: String,
    /// The day after its last.
    pub until: String,
    /// The total length of the `planned` rows.
    pub planned_downtime: f64,
    /// The share of the users that a service-wide outage affects.
    pub affected: f64,
    /// (severity, downtime per year). Empty if a filter selects the rows.
    pub severities: Vec<(String, f64)>,
    pub fits: Vec<Fit>,
    /// Empty without an annual estimate.
    pub users: Vec<UserDowntime>,
    pub warnings: Vec<String>,
    pub assumptions: Vec<String>,
}

/// One log file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LogSummary {
    pub name: String,
    pub rows: usize,
    /// (role, name of the column).
    pub columns: Vec<(String, String)>,
}

/// What became of the rows. Each is counted once.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RowCounts {
    pub fitted: usize,
    /// They start outside the period.
    pub outside: usize,
    pub unmapped: usize,
    pub filtered: usize,
    /// Planned maintenance.
    pub planned: usize,
    /// Of zero or negative length.
    pub empty: usize,
    /// They have no end, although the same service or host failed again.
    pub unclosed: usize,
    /// A later row has the same id and subject.
    pub superseded: usize,
    /// Events of a monitor that are not outages, such as `Up`.
    pub uptime: usize,
    /// Without a start, such as totals.
    pub undated: usize,
}

/// The outages of a whole service, or the failures of its instances.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fit {
    pub service: String,
    /// The number of instances that the log covers; none for outages of the whole service.
    pub fleet: Option<u32>,
    /// In the period, after merging rows that overlap.
    pub outages: usize,
    /// How many of them have not ended.
    pub open: usize,
    /// In the period, summed over the fleet.
    pub total_downtime: f64,
    /// Downtime per year: of the service times the affected share, or the mean of an instance. The same holds for
    /// `next_year` and `years`.
    pub observed: f64,
    /// The MTBF is above this with 95% probability.
    pub mtbf_bound: f64,
    /// None if no outage has ended. The scenario is then left unchanged.
    pub rates: Option<FittedRates>,
    pub next_year: Option<Prediction>,
    /// The whole years before the end of the period, oldest first.
    pub years: Vec<ObservedYear>,
}

/// An exponential time between failures, and a lognormal duration.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FittedRates {
    pub mtbf: f64,
    pub mtbf_interval: (f64, f64),
    pub median: f64,
    pub mean: f64,
}

/// The downtime of one year, allowing for chance, the uncertainty of the rate, and its drift.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Prediction {
    pub median: f64,
    pub interval: (f64, f64),
}

/// One year of the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ObservedYear {
    /// Its first day.
    pub from: String,
    /// The downtime of the service times the affected share, or the mean of an instance.
    pub observed: f64,
    /// From earlier data only. None without 12 earlier months, or without an outage in the last 24.
    pub predicted: Option<Prediction>,
}

/// The downtime per year of a user group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UserDowntime {
    pub of: String,
    /// The fitted services whose outages reach it.
    pub services: Vec<String>,
    /// Simulated, without the fit.
    pub before: Option<f64>,
    /// The time in which any of `services` was down, times the affected share.
    pub observed: Option<f64>,
    /// Simulated, with the fit.
    pub fitted: f64,
    /// Of the logged outages only, without the other failures of the scenario.
    pub next_year: Option<Prediction>,
}

impl Fit {
    /// As `--map` names it: `web`, or `web/*` for its instances.
    pub fn target(&self) -> String {
        format!("{}{}", self.service, if self.fleet.is_some() { "/*" } else { "" })
    }

    /// How many backtested years were inside their interval, and how many there are.
    pub fn coverage(&self) -> (usize, usize) {
        let tested = self.years.iter().filter_map(ObservedYear::is_inside);
        (tested.clone().filter(|is_inside| *is_inside).count(), tested.count())
    }
}

impl Prediction {
    pub(crate) fn times(self, share: f64) -> Self {
        Self { median: share * self.median, interval: (share * self.interval.0, share * self.interval.1) }
    }
}

impl ObservedYear {
    pub fn is_inside(&self) -> Option<bool> {
        self.predicted.map(|Prediction { interval: (low, high), .. }| (low..=high).contains(&self.observed))
    }

    /// `2024` for a calendar year, or else its first day.
    pub fn label(&self) -> &str {
        self.from.strip_suffix("-01-01").unwrap_or(&self.from)
    }
}
