//! A row for each failure and incident.

use super::sheet::{Sheet, Unit};
use crate::failure::alike::components;
use crate::failure::failure_summary::FailureSummary;

pub(super) fn sheet(failures: &[FailureSummary]) -> Sheet {
    let mut sheet = Sheet::new(
        "Failures",
        "The worst failure comes first. Figures are from the trial with mean times, and each time is that of the \
         users who wait longest. A rate is that of one component at any time, so the rows of one failure share it.",
    );
    for summary in failures {
        let row = sheet.row();
        row.text("failure", &summary.label);
        for (unit, affected) in &summary.affected {
            row.number("affected", Unit::Other(unit), *affected);
        }
        row.number("recovery time", Unit::RECOVERY_TIME, summary.recovery_time);
        row.number("in the worst trial", Unit::RECOVERY_TIME, summary.worst_recovery_time);
        row.number("time degraded", Unit::DURATION, summary.time_degraded);
        row.number("data loss", Unit::Minutes("all or unbounded"), summary.data_loss);
        row.number("delay of work", Unit::DURATION, summary.delays_work().then_some(summary.delay));
        row.number("peak utilization", Unit::Percent, (summary.utilization > 0.0).then_some(summary.utilization));
        row.text("busiest pool", summary.pool);
        row.text("main reason", summary.reason.as_deref().unwrap_or_default());
        let rate = summary.occurrence.per_year.filter(|_| !summary.failure.is_sequence());
        row.number("rate", Unit::PerYear, rate);
        row.number("equal components", Unit::Count, rate.map(|_| f64::from(components(summary))));
        row.text("impact", &summary.describe());
    }
    sheet
}
