//! What depends on the time of the week. Each expected value is worked out in the comment of its test.

mod prices;

use crate::support::model;
use hadr::{Report, Study};

/// The annual estimate of a scenario, with one random trial of each failure.
fn estimate(scenario: &str) -> Report {
    Study::new(&model(scenario)).trials(1).threads(1).run().expect("a report")
}

#[track_caller]
fn assert_near(value: f64, exact: f64, share: f64) {
    assert!((value - exact).abs() <= share * exact, "{value} is not {exact}");
}
