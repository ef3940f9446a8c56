//! The figure behind a verdict, which can differ from the trial that a chart draws.

use crate::objective::reason_lines::percentile_of;
use hadr_results::figure::amount::beside;
use hadr_results::{FailureVerdict, Verdict};

/// None if the objective does not list this failure.
pub(super) fn case<'a>(objective: &'a Verdict, when: &str) -> Option<&'a FailureVerdict> {
    objective.failures.iter().find(|case| case.when == when)
}

/// With the digits that tell it from the limit.
fn amount(objective: &Verdict, value: f64) -> String {
    beside(objective.metric, &objective.unit, value, objective.limit)
}

/// `32 min (95th percentile)`, or only the amount if mean times give the same.
pub(super) fn figure(objective: &Verdict, case: &FailureVerdict) -> String {
    let text = amount(objective, case.value);
    match objective.figure.as_ref().and_then(|id| percentile_of(id.measure.statistic)) {
        Some(percentile) if text != amount(objective, case.mean_times) => format!("{text} ({percentile})"),
        _ => text,
    }
}
