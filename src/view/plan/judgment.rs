//! Judges the times of a drill by the RTOs that cover its failure.
//!
//! A drill measures steps, not the return of users. A recovery therefore ends with the step that ends it in the plan,
//! plus any simulated time after that step, and not before the services that it requires. The plan does not say which
//! other steps it needs, so the recovery time has two bounds: an RTO is missed by the lower one, and met only by the
//! upper one.

use super::matching::Matching;
use super::steps::takes_no_time;
use super::wording::Wording;
use crate::failure::load;
use crate::failure::timeline::clock;
use crate::format::terms;
use crate::objective::applications::NAMED;
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_results::estate::{is_estate, named_services};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::topology::{Caller, DependencyKind};
use hadr_results::figure::amount::time;
use hadr_results::objective::reason::{Arithmetic, WaitKind};
use hadr_results::{Condition, Held, Metric, Report, Verdict};

/// In seconds. Times that differ by less are the same instant of a trial.
const ROUNDING: f64 = 1e-3;
const UNKNOWN_START: &str = "the drill does not show when its clock starts";

pub(crate) struct Judgment {
    pub headline: String,
    /// One for each RTO.
    pub lines: Vec<String>,
}

/// Times are in seconds since the failure.
struct Step<'a> {
    text: &'a str,
    wording: Wording,
    expected: f64,
    measured: Option<f64>,
}

/// When the clock of an RTO starts and stops in the plan, in seconds since the failure.
struct Interruption<'a> {
    from: f64,
    to: f64,
    service: Option<&'a str>,
}

struct Finding {
    verdict: Held,
    /// In seconds; 0 if it is not known.
    recovery_time: f64,
    text: String,
}

struct Drill<'a> {
    report: &'a Report,
    when: &'a str,
    /// In the order of the plan.
    steps: Vec<Step<'a>>,
    /// The rows with a time that match no step.
    unmatched: Vec<(&'a str, f64)>,
}

pub(crate) fn judge(report: &Report, when: &str, matching: &Matching) -> Judgment {
    let drill = Drill::new(report, when, matching);
    let missing = drill.steps.iter().filter(|step| step.measured.is_none()).count();
    let mut verdicts = Vec::new();
    let mut lines = Vec::new();
    for objective in &report.objectives {
        let findings = drill.interruptions(objective).into_iter().map(|one| drill.finding(objective, &one));
        let by_severity = |a: &Finding, b: &Finding| {
            a.verdict.rank().cmp(&b.verdict.rank()).then(b.recovery_time.total_cmp(&a.recovery_time))
        };
        let finding = findings.min_by(by_severity).or_else(|| without_clock(objective, when));
        let Some(Finding { mut verdict, text, .. }) = finding else { continue };
        if verdict == Held::Met && missing > 0 {
            verdict = Held::Undecided;
        }
        let (word, _) = terms::verdict(verdict);
        let services = named_services(report, objective);
        let name =
            if is_estate(report) && !services.is_empty() { some_of(services, NAMED) } else { objective.name.clone() };
        lines.push(format!("RTO “{name}” of {}: {word}, {text}", clock(objective.limit, 0)));
        verdicts.push(verdict);
    }
    let mut headline = headline(&verdicts);
    if missing > 0 {
        headline += &format!("; no time was measured for {missing} of {}", plural(drill.steps.len(), "step"));
    }
    Judgment { headline, lines }
}

/// For an RTO that covers the failure, but whose start the result does not have, such as one on the failback.
fn without_clock(objective: &Verdict, when: &str) -> Option<Finding> {
    let is_interrupted = objective.failures.iter().any(|failure| failure.when == when && failure.mean_times > 0.0);
    (objective.metric == Metric::TimeToRecover && is_interrupted).then(|| Finding {
        verdict: Held::Untested,
        recovery_time: 0.0,
        text: UNKNOWN_START.into(),
    })
}

fn headline(verdicts: &[Held]) -> String {
    let worst = Held::worst(verdicts.iter().copied()).unwrap_or(Held::Untested);
    let those = |held: Held| {
        let count = verdicts.iter().filter(|verdict| **verdict == held).count();
        if verdicts.len() == 1 { "the RTO".into() } else { format!("{count} of {} RTOs", verdicts.len()) }
    };
    let outcome = match worst {
        _ if verdicts.is_empty() => "no RTO judges the recovery in this drill".into(),
        Held::Met => format!("the drill met {}", those(worst)),
        Held::Missed => format!("the drill missed {}", those(worst)),
        Held::Undecided => format!("the drill is not shown to meet {}", those(worst)),
        Held::Untested if verdicts.contains(&Held::Met) => {
            format!("the drill met {}, and does not measure the rest", those(Held::Met))
        }
        Held::Untested => format!("the drill does not measure {}", those(worst)),
    };
    format!("{}: {outcome}", terms::verdict(worst).0)
}

impl<'a> Drill<'a> {
    fn new(report: &'a Report, when: &'a str, matching: &'a Matching) -> Self {
        let mut steps = Vec::new();
        for (index, step) in matching.steps.iter().enumerate() {
            let measured = matching.measured(index);
            if measured.is_some() || !takes_no_time(report, step) {
                steps.push(Step { text: &step.of, wording: Wording::new(&step.of), expected: step.value, measured });
            }
        }
        let unmatched = matching.unmatched().filter_map(|(text, time)| Some((text.as_str(), (*time)?))).collect();
        Self { report, when, steps, unmatched }
    }

    /// Those of its services, and its longest. Empty unless it is an RTO that covers the failure and is interrupted.
    fn interruptions(&self, objective: &Verdict) -> Vec<Interruption<'a>> {
        let Some(trial) = load::find(self.report, self.when) else { return Vec::new() };
        let Some(mark) = trial.rto.iter().find(|mark| mark.objective == objective.name) else { return Vec::new() };
        let Some(length) = trial.recovery_times.get(&objective.name) else { return Vec::new() };
        let longest = Interruption { from: mark.from, to: mark.from + length.unwrap_or(f64::INFINITY), service: None };
        let mut all = Vec::new();
        for one in self.report.schedule(self.when).iter().flat_map(|schedule| &schedule.services) {
            if one.objective.as_ref() == Some(&objective.name) {
                all.push(Interruption { from: one.from, to: one.to, service: Some(&one.service) });
            }
        }
        // The schedule has a service under only one of its RTOs.
        let has_all = all.len() == self.report.service_figures(objective).len()
            && all.iter().any(|one| is_same(one.to, longest.to));
        if longest.to > longest.from && !has_all {
            all.push(longest);
        }
        all
    }

    fn finding(&self, objective: &Verdict, interruption: &Interruption) -> Finding {
        let of = interruption.service.map(|service| format!(" ({service})")).unwrap_or_default();
        let unknown = |verdict, text: &str| Finding { verdict, recovery_time: 0.0, text: format!("{text}{of}") };
        let Some(end) = self.end_of_work(objective, interruption) else {
            return unknown(Held::Untested, "no step of the plan ends the interruption");
        };
        let Some(start) = self.measured_start(objective, interruption) else {
            return unknown(Held::Undecided, UNKNOWN_START);
        };
        let automatic = if is_same(interruption.to, end) { 0.0 } else { interruption.to - end };
        let on_clock = |measured: f64| measured + automatic - start;
        let exceeds = |measured: f64| on_clock(measured) > objective.limit + ROUNDING;

        let earlier: Vec<&Step> = self.steps.iter().filter(|step| step.expected <= end + ROUNDING).collect();
        let mut needed = needed_steps(&earlier, objective, interruption);
        for service in interruption.service.map(|service| required_by(service, self.report)).unwrap_or_default() {
            needed.extend(earlier.iter().filter(|step| step.wording.recovers(service)));
        }
        let lower = needed.iter().filter_map(|step| step.measured).reduce(f64::max);
        let Some(lower) = lower.filter(|measured| on_clock(*measured) >= 0.0) else {
            return unknown(Held::Undecided, "the end of the recovery was not measured");
        };
        let at_least = if needed.iter().any(|step| step.measured.is_none()) { "at least " } else { "" };
        let mut text = format!("measured recovery time {at_least}{}{of}", clock(on_clock(lower), 0));
        if start > 0.0 {
            text += &format!(", counted from {}", clock(start, 0));
        }
        if automatic > 0.0 {
            text += &format!(", including a simulated {} after the last step", time(automatic));
        }

        let timed = earlier.iter().filter_map(|step| Some((step.text, step.measured?)));
        let upper = timed.chain(self.unmatched.iter().copied()).max_by(|a, b| a.1.total_cmp(&b.1));
        let verdict = if exceeds(lower) {
            Held::Missed
        } else if let Some((step, measured)) = upper.filter(|(_, measured)| exceeds(*measured)) {
            text += &format!("; it is missed if it needs “{}”, which ended at {}", one_line(step), clock(measured, 0));
            Held::Undecided
        } else if is_out_of_order(&earlier) {
            text += "; but a step ended before one that must precede it: count every time from the failure";
            Held::Undecided
        } else {
            Held::Met
        };
        Finding { verdict, recovery_time: on_clock(lower), text }
    }

    /// The expected time of the last step that a recovery waits for. None if it waits for none, or never ends.
    fn end_of_work(&self, objective: &Verdict, interruption: &Interruption) -> Option<f64> {
        let times = || self.steps.iter().filter(|step| step.wording.is_work()).map(|step| step.expected);
        if times().any(|time| is_same(time, interruption.to)) {
            return Some(interruption.to);
        } else if interruption.to.is_infinite() {
            return None;
        }
        // The critical path may be that of a random trial, so it gives only the nearest step.
        let near = interruption.to - self.automatic_time(objective)?;
        let within = times().filter(|time| (interruption.from..interruption.to).contains(time));
        within.min_by(|a, b| (a - near).abs().total_cmp(&(b - near).abs()))
    }

    /// The seconds on the critical path after its last work. None if nobody acts on it.
    fn automatic_time(&self, objective: &Verdict) -> Option<f64> {
        use WaitKind::{BusyTeam, Decision, Notice, Promotion, Response, Restore};
        let Arithmetic::Recovery(path) = &self.report.reason(&objective.name)?.arithmetic else { return None };
        let is_manual = |kind| matches!(kind, Response | Notice | Decision | BusyTeam | WaitKind::Step | Restore);
        let is_of_failure = FailureName(objective.when.as_ref()?).usual() == FailureName(self.when).usual();
        if !is_of_failure || !path.before.iter().chain(&path.waits).any(|wait| is_manual(wait.kind)) {
            return None;
        }
        let automatic = path.waits.iter().rev().take_while(|wait| !is_manual(wait.kind) && wait.kind != Promotion);
        Some(automatic.map(|wait| wait.duration).sum())
    }

    /// When the clock starts in the drill. None if work precedes it, as for the interruption by a failback.
    fn measured_start(&self, objective: &Verdict, interruption: &Interruption) -> Option<f64> {
        let from = interruption.from;
        if self.steps.iter().any(|step| step.wording.is_work() && step.expected < from - ROUNDING) {
            return None;
        }
        let is_since_decision =
            objective.figure.iter().any(|id| id.measure.conditions.contains(&Condition::SinceDecision));
        if !is_since_decision || from == 0.0 {
            return Some(from);
        }
        let later = || self.steps.iter().filter(|step| !step.wording.is_work() && step.expected >= from - ROUNDING);
        // A decision that takes no time is made with its notice.
        let first = later().find(|step| step.wording.is_decision() || is_same(step.expected, from))?;
        let mut simultaneous: Vec<&Step> = later().filter(|step| is_same(step.expected, first.expected)).collect();
        if simultaneous.iter().any(|step| step.wording.is_decision()) {
            simultaneous.retain(|step| step.wording.is_decision());
        }
        let decided = simultaneous.iter().filter_map(|step| step.measured).reduce(f64::min)?;
        Some(from + decided - first.expected)
    }
}

/// Of the steps up to the end of a recovery, those without which it is surely not over.
fn needed_steps<'s>(steps: &[&'s Step<'s>], objective: &Verdict, interruption: &Interruption) -> Vec<&'s Step<'s>> {
    let mut work = steps.to_vec();
    work.retain(|step| step.wording.is_work());
    if work.len() == 1 && steps.iter().filter(|step| step.wording.is_decision()).count() <= 1 {
        // One decision and its work, in that order.
        return steps.iter().copied().filter(|step| step.wording.is_decision() || step.wording.is_work()).collect();
    }
    let end = work.last().expect("work ends the recovery").expected;
    work.retain(|step| is_same(step.expected, end));
    let is_own = |step: &&Step| interruption.service.is_some_and(|service| step.wording.recovers(service));
    let is_for_all = interruption.service.is_none()
        && objective.figure.iter().all(|id| id.measure.only.is_none() && id.measure.feature.is_none());
    if work.iter().any(is_own) {
        work.retain(is_own);
    } else if !is_for_all {
        // Any one of the simultaneous steps may be the one that it needs.
        let time = |step: &Step| step.measured.unwrap_or(0.0);
        work = Vec::from_iter(work.into_iter().min_by(|a, b| time(a).total_cmp(&time(b))));
    }
    work
}

/// The services without which one is down, directly or through others.
fn required_by<'a>(service: &'a str, report: &'a Report) -> Vec<&'a str> {
    let mut all = vec![service];
    let mut next = 0;
    while let Some(&caller) = all.get(next) {
        for dependency in report.topology.iter().flat_map(|topology| &topology.dependencies) {
            if let (Caller::Service(from), [only]) = (&dependency.from, &dependency.to[..])
                && from == caller
                && dependency.kind == DependencyKind::Required
                && dependency.places.is_empty()
                && !all.contains(&only.as_str())
            {
                all.push(only);
            }
        }
        next += 1;
    }
    all.split_off(1)
}

/// Whether work ended before any decision, or either before any notice: a sign that the sheet has the duration of each
/// step.
fn is_out_of_order(steps: &[&Step]) -> bool {
    let precedes_all = |step: &Step, is_of_kind: &dyn Fn(&Wording) -> bool| {
        let earlier = steps.iter().filter(|other| is_of_kind(&other.wording) && other.expected <= step.expected);
        let first = earlier.filter_map(|other| other.measured).reduce(f64::min);
        step.measured.zip(first).is_some_and(|(ended, first)| ended < first)
    };
    let is_notice = |wording: &Wording| !wording.is_work() && !wording.is_decision();
    steps.iter().any(|step| {
        precedes_all(step, &is_notice) || (step.wording.is_work() && precedes_all(step, &Wording::is_decision))
    })
}

fn is_same(one: f64, other: f64) -> bool {
    (one - other).abs() <= ROUNDING
}
