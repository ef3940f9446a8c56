//! Translates the keys and enumerated values of a result, which stay as released, into the field's standard terms.
//!
//! Each function knows which field it reads, so names that users chose pass through unchanged.

use super::table::Ink;
pub(crate) use crate::results::label::{failure, occasion, phase};
use crate::results::{FULL_SERVICE, Held, Metric, PLANNED, Report, Row, Verdict};

/// The title of a compared design.
pub fn design(title: &str) -> &str {
    if title == "as it is" { "baseline" } else { title }
}

/// The word for a verdict, and its color.
pub(crate) fn verdict(held: Held) -> (&'static str, Ink) {
    match held {
        Held::Met => ("PASS", Ink::Good),
        Held::Missed => ("FAIL", Ink::Bad),
        Held::Undecided => ("INCONCLUSIVE", Ink::Doubtful),
        Held::Untested => ("UNTESTED", Ink::Doubtful),
    }
}

/// The limit of an objective with its conditions: `15 min`, `99.9% in service hours`.
pub(crate) fn target(objective: &Verdict) -> String {
    let limit = objective.asks.trim_start_matches("at most ").trim_start_matches("at least ");
    limit.replace(" %", "%").replace("without planned work", "excluding maintenance").replace("the cases", "trials")
}

pub(crate) fn metric(metric: Metric) -> String {
    let name = match metric {
        Metric::Out => "down",
        Metric::TimeToRecover => "recovery time",
        Metric::TimeLimited => "time degraded",
        Metric::TimeLacking => "time unavailable",
        Metric::Waiting => "total wait",
        Metric::PeakLoad => "peak load per server",
        Metric::Capacity => "capacity per server",
        Metric::DataMissing => "writes missing at failover",
        Metric::DataLost => "data loss",
        Metric::TwoLeaders => "split brain",
        Metric::Unavailability => "downtime",
        Metric::Exceedance => "annual downtime",
        Metric::Breach => "objective missed",
        other => return other.to_string().replace('_', " "),
    };
    name.into()
}

/// The `feature` of a row.
pub(crate) fn feature(name: &str) -> &str {
    if name == FULL_SERVICE { "down or degraded" } else { name }
}

/// The user group or service of a row, with its feature: `staff, phone calls`.
pub(crate) fn subject(row: &Row) -> String {
    row.feature.as_ref().map_or_else(|| row.of.clone(), |name| format!("{}, {}", row.of, feature(name)))
}

/// The `because` of an `unavailability` row: a cut set, or planned maintenance.
pub(crate) fn cause(report: &Report, cut_set: &str) -> String {
    if cut_set == PLANNED {
        return "planned maintenance".into();
    }
    if !cut_set.contains(PLANNED)
        || report.losses.iter().any(|loss| loss.of.contains(PLANNED) && cut_set.contains(&loss.of))
    {
        return failure(report, cut_set);
    }
    cut_set.replace("planned work on ", "maintenance of ")
}
