//! A reason names what decides: generated designs against the removal of each cause, and examples against arithmetic.

mod causes;
mod designs;
mod examples;
mod removal;

use hadr::{Model, Report, Study, view};

/// One failure, with mean times.
fn simulate(model: &Model, failure: &str) -> Report {
    Study::new(model).only(failure).trials(0).without_annual_estimate().threads(1).run().expect("a report")
}

/// The verdicts with their short reasons, on one line. The slide and the replay have the same sentences.
fn summary(report: &Report) -> String {
    view::verdict(report, false).split_whitespace().collect::<Vec<_>>().join(" ")
}
