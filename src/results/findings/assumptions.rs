//! Finds the assumed values on which a result depends, and marks them in [`Report::assumed`].
//!
//! An assumed value is one that the scenario does not state. It is *decisive* if halving or doubling it would reverse
//! the verdict of an RTO or an RPO. The assumed rates of the main causes of downtime are marked too, and so is the
//! assumed behavior of an overloaded pool.

use crate::failure::overload;
use crate::figure::cut_set::{Cause, CauseKind};
use crate::objective::reason::{Arithmetic, Reason};
use crate::objective::remark::RemarkData;
use crate::{Assumption, Held, Report, Scope, Verdict};
use hadr_core::value::Span;
use hadr_scenario::model::{Map, Rates};
use hadr_scenario::{Design, Rate, Scenario, without_place};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The number of largest causes of annual downtime whose assumed failure rates are marked.
const TOP_CAUSES: usize = 3;

/// The data of the finding that the verdict of an RTO or an RPO depends on an assumed value. Only a result saved
/// before 0.13 has it.
#[derive(Serialize, Deserialize)]
pub struct DecisiveAssumption {
    /// The name of the objective.
    pub subject: String,
    /// The assumed value, as a scenario would state it.
    pub value: String,
}

impl RemarkData for DecisiveAssumption {
    const KIND: &'static str = "decisive_assumption";
}

/// A summand of a recovery time or a data loss, with the path of the key that sets it.
struct Summand<'r> {
    path: &'r str,
    duration: f64,
}

/// Returns the summands of a recovery time or a data loss that a scenario key sets. `is_met` says whether the figure is
/// within its limit.
fn summands(arithmetic: &Arithmetic, is_met: bool) -> Vec<Summand<'_>> {
    let mut summands = Vec::new();
    match arithmetic {
        Arithmetic::Recovery(path) => {
            for wait in path.waits.iter().chain(path.waits.iter().flat_map(|wait| &wait.parts)) {
                let Some(key) = &wait.key else { continue };
                // A wait with parts is represented by those parts. A miss can be reversed only by shortening a wait,
                // and that gains nothing if another wait ends at the same time.
                let can_change_verdict = is_met || wait.ties.is_empty();
                if wait.parts.is_empty() && can_change_verdict {
                    summands.push(Summand { path: &key.path, duration: wait.duration });
                }
            }
        }
        Arithmetic::DataLoss(sum) => {
            for term in &sum.terms {
                if let Some(key) = &term.key {
                    summands.push(Summand { path: &key.path, duration: term.value });
                }
            }
        }
        _ => {}
    }
    summands
}

/// Marks each assumed value that would reverse the verdict of an RTO or an RPO if it were halved or doubled.
pub(super) fn mark_decisive(report: &mut Report) {
    let mut paths = BTreeSet::new();
    for verdict in report.objectives.iter().filter(|verdict| matches!(verdict.verdict, Held::Met | Held::Missed)) {
        let deciding = deciding_values(verdict, &report.assumed);
        for value in &deciding {
            // If a key and a key nested in it are both decisive, mark only the nested one, which says more.
            if !deciding.iter().any(|part| part.path != value.path && part.is_within(&value.path)) {
                paths.insert(value.path.clone());
            }
        }
    }
    for assumption in &mut report.assumed {
        assumption.decides |= paths.contains(&assumption.path);
    }
}

/// Returns the assumed values that would turn a pass into a miss if doubled, or a miss into a pass if halved.
fn deciding_values<'r>(verdict: &Verdict, assumptions: &'r [Assumption]) -> Vec<&'r Assumption> {
    let Some(Reason { arithmetic, value, .. }) = verdict.reason.as_ref() else { return Vec::new() };
    let is_met = *value <= verdict.limit;
    let summands = summands(arithmetic, is_met);
    let mut deciding = Vec::new();
    for assumption in assumptions.iter().filter(|assumption| assumption.assumed) {
        let affected: Vec<&Summand> = summands.iter().filter(|summand| assumption.is_within(summand.path)).collect();
        let Some(first) = affected.first() else { continue };
        let duration: f64 = affected.iter().map(|summand| summand.duration).sum();
        let assumed_time = assumption.value.parse::<Span>().ok();
        // The place of a backup is nested in the key that sets its age, but is not a time that adds to the loss.
        if matches!(arithmetic, Arithmetic::DataLoss(_)) && assumed_time.is_none() {
            continue;
        }
        // A time that is nested within the key of a summand sets only a part of that summand.
        let assumed_part = match assumed_time {
            Some(Span(seconds)) if first.path != assumption.path => duration.min(seconds),
            _ => duration,
        };
        let changed_value = if is_met { value + assumed_part } else { value - assumed_part / 2.0 };
        if (changed_value <= verdict.limit) != is_met {
            deciding.push(assumption);
        }
    }
    deciding
}

/// Marks the assumed failure rates behind the largest causes of annual downtime. These are the rates that the failed
/// components take from `assume`.
pub(super) fn mark_causes(report: &mut Report, design: &Design) {
    let rows = report.rows.iter().filter(|row| row.scope() == Scope::Year && row.because.is_some());
    let mut paths = BTreeSet::new();
    for cut_set in rows.take(TOP_CAUSES).filter_map(|row| row.causes()) {
        for modes in cut_set.0.iter().filter_map(|cause| failure_modes(cause, &design.scenario)) {
            let inherited = Rate::ALL.into_iter().filter(|rate| rate.is_inherited_by(modes.stated));
            paths.extend(inherited.map(|rate| format!("assume.{}.{}", modes.default, rate.key())));
        }
    }
    for assumption in report.assumed.iter_mut().filter(|assumption| assumption.assumed) {
        assumption.decides |= paths.contains(&assumption.path);
    }
}

/// The parts of a scenario that give the failure modes of a component.
pub(super) struct FailureModes<'s> {
    /// The path of the component's entry. A zone and an implied link have no entry at this path.
    pub entry: String,
    /// The section of `assume` that supplies the rates that the entry omits.
    pub default: &'static str,
    /// The failure modes that the entry states, if any.
    pub stated: Option<&'s Map<Rates>>,
}

/// Returns where the failure modes behind a cause are given, or `None` unless it is a server, a place or a link.
pub(super) fn failure_modes<'s>(cause: &Cause, scenario: &'s Scenario) -> Option<FailureModes<'s>> {
    let subject = if cause.kind == CauseKind::OnlySite { scenario.places.keys().next()? } else { &cause.subject };
    let (section, default, stated) = match cause.kind {
        CauseKind::Instance => {
            let service = scenario.services.get(subject).filter(|service| service.fails_like_a_server())?;
            ("services", "server", service.failures.as_ref())
        }
        CauseKind::Site | CauseKind::OnlySite => ("places", "site", scenario.places.get(subject)?.failures.as_ref()),
        CauseKind::Zone => ("places", "zone", None),
        CauseKind::Link => ("links", "link", scenario.links.get(subject).and_then(|link| link.failures.as_ref())),
        CauseKind::Maintenance
        | CauseKind::Release
        | CauseKind::Outage
        | CauseKind::Corruption
        | CauseKind::DataLoss => return None,
    };
    Some(FailureModes { entry: format!("{section}.{subject}"), default, stated })
}

/// Marks the assumption that an overloaded pool refuses the excess.
pub(super) fn mark_overloads(report: &mut Report) {
    let services = overload::overloads(report).into_iter().map(|(_, peak)| without_place(&peak.of));
    let paths: BTreeSet<String> = services.map(|service| format!("services.{service}.overload")).collect();
    for assumption in &mut report.assumed {
        assumption.decides |= paths.contains(&assumption.path);
    }
}
