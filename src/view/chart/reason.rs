//! Why an objective has its figure, in one or two short sentences for an audience.

use super::availability::entry::causes_of_verdict;
use super::names;
use crate::failure::alike::group_alike;
use crate::objective::reason_lines;
use hadr_results::figure::amount::{percent, reads_longer, time};
use hadr_results::objective::reason::{Arithmetic, Breakdown, CriticalPath, TermKind, Wait, WaitKind};
use hadr_results::{Report, Verdict};

/// The most phases or causes that are named, and the least share of any but the first.
const NAMED: usize = 3;
const NOTABLE: f64 = 0.1;

/// The rarer reasons keep the words of the report. None if the result has no reason.
pub(super) fn of(report: &Report, objective: &Verdict) -> Option<String> {
    let brief = match &objective.reason.as_ref()?.arithmetic {
        Arithmetic::Recovery(path) => phases(report, objective, path),
        Arithmetic::DataLoss(loss) => age_of_data(report, loss),
        Arithmetic::Annual(_) => causes(report, objective),
        Arithmetic::Utilization(_) | Arithmetic::Backlog(_) => None,
    };
    brief.or_else(|| reason_lines::without_keys(report, objective).into_iter().next())
}

/// `Longest phases: decision (30 min), detection (11 min).`
fn phases(report: &Report, objective: &Verdict, path: &CriticalPath) -> Option<String> {
    let total: f64 = path.waits.iter().map(|wait| wait.duration).sum();
    let name = |wait: &Wait| match wait.kind {
        WaitKind::Repair => format!("repair of {}", names::failed(report, &wait.subject)),
        kind => kind.label().into(),
    };
    let mut parts = Vec::new();
    for same in group_alike(&path.waits, |a, b| name(a) == name(b)) {
        let seconds: f64 = same.iter().map(|wait| wait.duration).sum();
        let is_assumed = same.iter().all(|wait| wait.key.as_ref().is_some_and(|key| key.assumed));
        let text = format!("{} ({}{})", name(same[0]), time(seconds), if is_assumed { ", assumed" } else { "" });
        parts.push((seconds / total, text));
    }
    let mut text = largest(["Longest phase", "Longest phases"], parts)?;
    if let Some(case) = objective.worst_case().filter(|case| reads_longer((1.0 - NOTABLE) * total, case.mean_times)) {
        text += &format!(" With mean times, recovery takes {}.", time(case.mean_times));
    }
    Some(text)
}

/// None unless the loss has only one of the two usual causes.
fn age_of_data(report: &Report, loss: &Breakdown) -> Option<String> {
    let kind = loss.terms.first()?.kind;
    let age = time(loss.terms.iter().map(|term| term.value).sum());
    let service = report.titled(&loss.subject);
    match kind {
        _ if loss.terms.iter().any(|term| term.kind != kind) => None,
        TermKind::Lag => Some(format!("The replica of {service} that takes over is {age} behind.")),
        TermKind::CopyAge => Some(format!("The newest usable copy of {service} is {age} old.")),
        _ => None,
    }
}

/// `Main causes: web servers (83%), site outages (11%).`
fn causes(report: &Report, objective: &Verdict) -> Option<String> {
    let causes = causes_of_verdict(report, objective).into_iter();
    let parts = causes.map(|cause| (cause.share, format!("{} ({})", cause.name.bare, percent(cause.share))));
    largest(["Main cause", "Main causes"], parts.collect())
}

/// Lists the texts with the largest shares after a heading, which is given in the singular and in the plural.
fn largest([singular, plural]: [&str; 2], mut parts: Vec<(f64, String)>) -> Option<String> {
    parts.sort_by(|a, b| b.0.total_cmp(&a.0));
    let notable = parts.iter().filter(|(share, _)| *share >= NOTABLE).count();
    let texts = Vec::from_iter(parts.into_iter().take(notable.clamp(1, NAMED)).map(|(_, text)| text));
    let heading = if texts.len() == 1 { singular } else { plural };
    (!texts.is_empty()).then(|| format!("{heading}: {}.", texts.join(", ")))
}
