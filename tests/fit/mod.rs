//! `hadr fit`: reading logs, the estimates, the edited scenario and the command. All logs here are made up.

mod checks;
mod command;
mod estimates;
mod reading;
mod round_trip;
mod shared_outages;
mod subjects;
#[cfg(unix)]
mod suggestions;
mod writing;

use crate::support::{Tolerance, model};
use hadr::results::calibration::Calibration;
use hadr::{FitOptions, Fitted, Model, Study};
use std::sync::LazyLock;

const TOLERANCE: Tolerance = Tolerance::Relative(1e-4);

const SHOP: &str =
    "hadr: 1\nservices: {web: {instances: 2, needs: db}, db: {}}\nusers: {all: {count: 10, enter: web}}\n";
const MINUTE: f64 = 60.0;
const HOUR: f64 = 3_600.0;
const DAY: f64 = 86_400.0;

/// Options as on the command line, without `--`: `map Apps=web; from 2024-01-01`.
fn options(text: &str) -> FitOptions {
    let mut options = FitOptions::default();
    for (name, value) in text.split("; ").filter_map(|option| option.split_once(' ')) {
        let (left, right) = value.split_once('=').map_or_default(|(left, right)| (left.into(), right.to_owned()));
        let list = || right.split(',').map(String::from).collect();
        match name {
            "map" => options.maps.push((left, right)),
            "column" => options.columns.push((left, right)),
            "where" => options.only.push((left, list())),
            "skip" => options.skip.push((left, list())),
            "fleet" => options.fleets.push((left, right.parse().expect("a count"))),
            "list" => options.list = Some(value.into()),
            "down" => options.down.push(value.into()),
            "from" => options.from = Some(value.into()),
            "until" => options.until = Some(value.into()),
            "date-format" => options.date_format = Some(value.into()),
            "time-zone" => options.time_zone = Some(value.into()),
            "affected" => options.affected = Some(value.parse().expect("a share")),
            _ => panic!("unknown option {name}"),
        }
    }
    options
}

/// Fits a scenario to a log, without an annual estimate.
fn try_fit(scenario: &str, log: impl AsRef<[u8]>, flags: &str) -> Result<Fitted, String> {
    static SHOP_MODEL: LazyLock<Model> = LazyLock::new(|| model(SHOP));
    let other = (scenario != SHOP).then(|| model(scenario));
    let model = other.as_ref().unwrap_or_else(|| LazyLock::force(&SHOP_MODEL));
    let study = Study::new(model).trials(0).without_annual_estimate().threads(1);
    study.fit(&[("log.csv", log.as_ref())], &options(flags)).map_err(|error| error.to_string())
}

#[track_caller]
fn fit(log: impl AsRef<[u8]>, flags: &str) -> Calibration {
    try_fit(SHOP, log, flags).unwrap_or_else(|error| panic!("{error}")).report.calibration.expect("a fit")
}

#[track_caller]
fn refusal(log: impl AsRef<[u8]>, flags: &str) -> String {
    try_fit(SHOP, log, flags).expect_err("a refusal")
}
