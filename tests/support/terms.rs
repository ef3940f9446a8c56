//! What must hold for the reason of every objective other than an RTO.

use hadr::Report;
use hadr::results::Metric;
use hadr::results::reason::{Arithmetic, TermKind};

/// Checks that each figure above 0 has a reason whose terms give it. Returns the number of these figures.
pub fn check_terms(report: &Report) -> Result<usize, String> {
    let mut checked = 0;
    for verdict in &report.objectives {
        if verdict.metric == Metric::TimeToRecover || verdict.value == 0.0 {
            continue;
        }
        let fault = |problem: &str| {
            let reason = report.reason(&verdict.name);
            format!("{problem}: {} is {} in {:?}: {reason:?}", verdict.name, verdict.value, verdict.when)
        };
        let reason = report.reason(&verdict.name).ok_or_else(|| fault("no reason"))?;
        let figure: f64 = match &reason.arithmetic {
            Arithmetic::Utilization(load) => load.offered / load.capacity,
            Arithmetic::DataLoss(sum) | Arithmetic::Backlog(sum) if sum.terms.is_empty() && !sum.factors.is_empty() => {
                f64::INFINITY
            }
            // A remainder would make any sum right.
            Arithmetic::DataLoss(sum) | Arithmetic::Backlog(sum) => {
                sum.terms.iter().filter(|term| term.kind != TermKind::Rest).map(|term| term.value).sum()
            }
            Arithmetic::Annual(sum) => sum.terms.iter().map(|term| term.value).sum(),
            _ => return Err(fault("the wrong arithmetic")),
        };
        // A verdict rounds a quantile up to the end of its bin.
        for (expected, tolerance) in [(reason.value, 1e-4), (verdict.value, 0.0052)] {
            if figure.min(expected) < figure.max(expected) * (1.0 - tolerance) || figure.is_nan() {
                return Err(fault(&format!("the terms give {figure}")));
            }
        }
        checked += 1;
    }
    Ok(checked)
}
