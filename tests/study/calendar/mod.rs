//! What depends on the time of the week. Each expected value is worked out in the comment of its test.

mod contracts;
mod failbacks;
mod maintenance;
mod prices;
mod service_hours;

use crate::support::{figure, model, study_mean_times};
use hadr::results::{Metric, Verdict};
use hadr::{Report, Study};

const HOUR: f64 = 3_600.0;
const WEEK: f64 = 168.0 * HOUR;

/// The annual estimate of a scenario, with one random trial of each failure.
fn estimate(scenario: &str) -> Report {
    Study::new(&model(scenario)).trials(1).threads(1).run().expect("a report")
}

fn downtime(report: &Report) -> f64 {
    figure(report, "year", "staff", Metric::Unavailability)
}

/// The first verdict, with mean times.
fn verdict(scenario: &str) -> Verdict {
    study_mean_times(&model(scenario)).objectives.swap_remove(0)
}

/// The hours from the start of a failure or incident to each event whose text has these words.
fn hours_until(report: &Report, when: &str, words: &str) -> Vec<f64> {
    let timeline = report.timelines.iter().find(|timeline| timeline.when == when).expect("a timeline");
    timeline.moments.iter().filter(|(_, text)| text.contains(words)).map(|(at, _)| at / HOUR).collect()
}
