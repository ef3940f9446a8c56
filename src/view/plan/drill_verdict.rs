//! Words the verdict on a drill, which is a real test of a recovery plan: whether its measured times meet the RTOs.

use crate::failure::timeline::clock;
use crate::format::terms;
use crate::objective::applications::NAMED;
use hadr_core::phrase::{one_line, plural};
use hadr_results::drill::judgment::{DrillDoubt, Judgment, MissingTime, RecoveryVerdict};
use hadr_results::estate::{is_estate, named_services};
use hadr_results::figure::amount::time;
use hadr_results::{Held, Report};

/// Words the verdict on a drill as a whole, and says how many steps were not measured.
pub(crate) fn headline(Judgment { rtos, steps, unmeasured }: &Judgment) -> String {
    let verdicts: Vec<Held> = rtos.iter().map(|(_, finding)| finding.verdict).collect();
    let mut text = tally(&verdicts);
    if *unmeasured > 0 {
        text += &format!("; no time was measured for {unmeasured} of {}", plural(*steps, "step"));
        // Times must count from the failure. If a sheet has the duration of each step instead, and steps are missing,
        // nothing reveals that mistake, and it could cause a false pass.
        if verdicts.contains(&Held::Met) {
            text += ", so check that each other time counts from the failure";
        }
    }
    text
}

/// Returns a line for each RTO.
pub(crate) fn lines(report: &Report, judgment: &Judgment) -> Vec<String> {
    let mut lines = Vec::new();
    for (objective, finding) in &judgment.rtos {
        let word = terms::verdict_word(finding.verdict);
        let services = named_services(report, objective);
        let name = if is_estate(report) && !services.is_empty() {
            terms::names(report, services, NAMED)
        } else {
            report.titled(&objective.name)
        };
        lines.push(format!("RTO “{name}” of {}: {word}, {}", clock(objective.limit, 0), describe(report, finding)));
    }
    lines
}

fn tally(verdicts: &[Held]) -> String {
    let worst = Held::worst(verdicts.iter().copied()).unwrap_or(Held::Untested);
    let rtos_with = |held: Held| {
        let count = verdicts.iter().filter(|verdict| **verdict == held).count();
        if verdicts.len() == 1 { "the RTO".into() } else { format!("{count} of {} RTOs", verdicts.len()) }
    };
    let outcome = match worst {
        _ if verdicts.is_empty() => "no RTO judges the recovery in this drill".into(),
        Held::Met => format!("the drill met {}", rtos_with(worst)),
        Held::Missed => format!("the drill missed {}", rtos_with(worst)),
        Held::Undecided => format!("the drill is not shown to meet {}", rtos_with(worst)),
        Held::Untested if verdicts.contains(&Held::Met) => {
            format!("the drill met {}, and does not measure the rest", rtos_with(Held::Met))
        }
        Held::Untested => format!("the drill does not measure {}", rtos_with(worst)),
    };
    format!("{}: {outcome}", terms::verdict_word(worst))
}

/// Words the measured recovery time, or why the drill does not show it.
pub(super) fn describe(report: &Report, finding: &RecoveryVerdict) -> String {
    let of_service = finding.service.map_or_default(|service| format!(" ({})", report.titled(service)));
    let recovery = match &finding.recovery {
        Ok(recovery) => recovery,
        Err(MissingTime::StartOfClock) => return format!("the drill does not show when its clock starts{of_service}"),
        Err(MissingTime::LastStep) => return format!("no step of the plan ends the interruption{of_service}"),
        Err(MissingTime::TimeOfLastStep) => return format!("the end of the recovery was not measured{of_service}"),
    };
    let at_least = if recovery.is_lower_bound { "at least " } else { "" };
    let mut text = format!("measured recovery time {at_least}{}{of_service}", clock(recovery.time, 0));
    if recovery.start > 0.0 {
        text += &format!(", counted from {}", clock(recovery.start, 0));
    }
    if recovery.automatic > 0.0 {
        text += &format!(", including a simulated {} after the last step", time(recovery.automatic));
    }
    match recovery.doubt {
        Some(DrillDoubt::LateStep { step, ended }) => {
            text + &format!(
                "; it is missed if it needs “{}”, which ended at {}",
                one_line(&report.titled(step)),
                clock(ended, 0)
            )
        }
        Some(DrillDoubt::OutOfOrder) => {
            text + "; but a step ended before one that must precede it: count every time from the failure"
        }
        None => text,
    }
}
