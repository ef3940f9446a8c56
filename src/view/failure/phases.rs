//! The phases of a recovery, as charts and the replay draw them.

use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::variants::unmatched_variant;
use hadr_core::wait_reason::WaitReason;
use hadr_results::objective::reason::WaitKind;
use hadr_results::{Bottleneck, Redistribution, Report};

/// In seconds. A shorter phase is a rounding error of the clock.
const NEGLIGIBLE: f64 = 1e-4;

/// Times are in seconds since the failure.
pub(crate) struct Phase<'a> {
    pub name: &'a str,
    /// The phase of `waiting` rows whose color it has. None for a phase of release 0.1.
    #[cfg_attr(not(feature = "charts"), expect(dead_code, reason = "it selects a color"))]
    pub class: Option<WaitReason>,
    pub from: f64,
    pub to: f64,
}

/// That of the user group which takes longest to recover from a failure.
pub(crate) fn slowest<'a>(report: &'a Report, when: &str) -> Option<&'a Bottleneck> {
    let all = report.bottlenecks().get(when)?.values();
    all.rev().max_by(|a, b| a.duration().total_cmp(&b.duration()))
}

/// The critical path of the slowest user group, and outside its interruption what most users wait for.
pub(crate) fn phases<'a>(report: &'a Report, load: &'a Redistribution) -> Vec<Phase<'a>> {
    let slowest = slowest(report, &load.when);
    let path = slowest.filter(|slowest| !slowest.is_named_by_obstacle()).map_or(&[][..], |slowest| &slowest.waits);
    let mut phases = Vec::new();
    for &(from, to, kind) in path {
        match phases.last_mut() {
            Some(Phase { name, to: end, .. }) if *name == kind.label() => *end = to,
            _ => phases.push(Phase { name: kind.label(), class: Some(class(kind)), from, to }),
        }
    }

    let start = phases.first().map_or(f64::INFINITY, |first| first.from);
    let end = phases.last().map_or(f64::INFINITY, |last| last.to);
    for phase in &load.phases {
        let missing = if phase.to.is_infinite() { slowest.and_then(Bottleneck::label) } else { None };
        let name = missing.unwrap_or(terms::phase(&phase.reason));
        for (from, to) in [(phase.from, phase.to.min(start)), (phase.from.max(end), phase.to)] {
            if from + NEGLIGIBLE < to {
                phases.push(Phase { name, class: WaitReason::from_word(&phase.reason), from, to });
            }
        }
    }
    phases.shared_sort_by(|a, b| a.from.total_cmp(&b.from));
    phases
}

#[deny(clippy::wildcard_enum_match_arm)]
fn class(kind: WaitKind) -> WaitReason {
    match kind {
        WaitKind::Detection | WaitKind::Notice | WaitKind::Tolerance => WaitReason::Undetected,
        WaitKind::Decision | WaitKind::Eviction | WaitKind::Window => WaitReason::Deciding,
        WaitKind::Failover | WaitKind::Promotion | WaitKind::Scaling => WaitReason::Switching,
        WaitKind::Step | WaitKind::Start | WaitKind::WarmUp | WaitKind::Rerouting => WaitReason::FindingLeader,
        WaitKind::SignIn => WaitReason::SigningIn,
        // People and spare parts are capacity too.
        WaitKind::Demand | WaitKind::BusyTeam | WaitKind::Response | WaitKind::SparePart => WaitReason::NoRoom,
        WaitKind::Restore | WaitKind::CatchUp => WaitReason::Restoring,
        WaitKind::Repair | WaitKind::NextEvent => WaitReason::Repair,
        WaitKind::Maintenance => WaitReason::PlannedWork,
        _ => unmatched_variant(),
    }
}
