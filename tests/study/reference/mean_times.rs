//! Compares the figures and verdicts of `run` and `stress` with the judge's, with mean times.

use super::designs::{Limits, Options, draw, draw_scheduled, with_near_limits};
use super::failures::Case;
use super::fault::{Fault, MATERIAL, Outcome, Problem, Stop, differs, exceeds};
use super::generator::whole_design;
use super::judge::Judge;
use super::names::{cases_named, name, worst_case};
use super::objective::{Figure, Objective, Scope};
use super::phases::{FreeBackup, MARGIN};
use super::product;
use super::sample::Check;
use super::search::Search;
use super::tree::Tree;
use crate::support::{Random, check_regressions, stated_seed};
use hadr::Report;
use hadr::results::{Held, Kind, Verdict};

/// The random pairs that the judge tries for each objective.
const PAIRS: usize = 150;
const LIMITS: Limits = Limits { cases: 6, factors: [0.8, 1.05, 1.5, 4.0] };

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_single_failures_sampled() {
    let design = |seed| with_near_limits(draw(seed, Options::Any, &["objectives"; 3], 400), &LIMITS, seed);
    Check::new("singles", "run --trials 0", 84)
        .expecting_both_verdicts()
        .run(design, |design, random| compare(design, random, || product::run(design, &[])));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_services_sampled() {
    let sections = ["partial failures", "objectives on services", "objectives on services"];
    let design = |seed| with_near_limits(draw(seed, Options::Any, &sections, 400), &LIMITS, seed);
    Check::new("services", "run --trials 0", 24)
        .run(design, |design, random| compare(design, random, || product::run(design, &[])));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_pairs_and_maintenance_sampled() {
    Check::new("pairs", "run --trials 0", 8)
        .expecting_both_verdicts()
        .run(design_with_pairs, |design, random| compare(design, random, || product::run(design, &[])));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn stress_agrees_on_pairs_and_maintenance_sampled() {
    // Other designs than those of `run`.
    let design = |seed| design_with_pairs(seed + 1_000_000);
    Check::new("stress", "stress --trials 0", 8)
        .expecting_both_verdicts()
        .run(design, |design, random| compare(design, random, || product::stress(design)));
}

#[test]
fn run_agrees_on_maintenance_in_windows_sampled() {
    let design = |seed| with_near_limits(draw(seed, Options::Regular, &["objectives in windows"], 400), &LIMITS, seed);
    Check::new("windows", "run --trials 0", 4)
        .run(design, |design, random| compare(design, random, || product::run(design, &[])));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_contracts_and_failbacks_sampled() {
    let sections = ["contracts and failbacks", "objectives on all failures"];
    Check::new("contracts", "run --trials 0", 10).run(
        |seed| draw(seed, Options::Regular, &sections, 400),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_repeated_places_sampled() {
    let design = |seed: u64| {
        let objectives = if seed % 3 == 2 { "objectives on pairs" } else { "objectives" };
        with_near_limits(draw(seed, Options::Regular, &["repeated places", objectives, objectives], 400), &LIMITS, seed)
    };
    Check::new("repeated", "run --trials 0", 6)
        .run(design, |design, random| compare(design, random, || product::run(design, &[])));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_slow_recoveries_sampled() {
    Check::new("slow", "run --trials 0", 40).run(
        |seed| whole_design("slow recoveries", &mut Random::new(seed)),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_outages_without_a_failure_sampled() {
    Check::new("baseline", "run --trials 0", 24).run(
        |seed| whole_design("outages without a failure", &mut Random::new(seed)),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_pairs_that_depend_on_their_start_sampled() {
    Check::new("timed", "run --trials 0", 10).run(
        |seed| whole_design("timed pairs", &mut Random::new(seed)),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_two_destructions_sampled() {
    Check::new("destructions", "run --trials 0", 10).run(
        |seed| whole_design("two destructions", &mut Random::new(seed)),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_times_since_a_decision_sampled() {
    Check::new("decisions", "run --trials 0", 60).skipping_up_to(0.0).run(
        |seed| whole_design("decisions", &mut Random::new(seed)),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
fn run_agrees_on_crash_loops_sampled() {
    Check::new("crash-loops", "run --trials 0", 16).skipping_up_to(0.0).run(
        |seed| whole_design("crash loops", &mut Random::new(seed)),
        |design, random| compare(design, random, || product::run(design, &[])),
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_combined_schedules_sampled() {
    Check::new("schedules", "run --trials 0", 40)
        .run(|seed| draw_scheduled(seed, 8), |design, random| compare(design, random, || product::run(design, &[])));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_pairs_that_are_mild_at_their_usual_time() {
    check_regressions("reference", &|text| {
        let design = Tree::from_file(text);
        match compare(&design, &mut Random::new(stated_seed(text)), || product::run(&design, &[])) {
            Ok(verdicts) => assert_eq!(verdicts, [Held::Missed]),
            Err(Stop::Fault(fault)) => panic!("{}", fault.text),
            Err(Stop::Skip(reason)) => panic!("{reason}"),
            Err(Stop::NeedsHorizon) => panic!("a crash loop needs a horizon"),
        }
    });
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_agrees_on_named_failures_sampled() {
    let design = |seed: u64| {
        let sections: &[&str] = match seed % 4 {
            0 => &["repeated places", "objectives with names of repeated places"],
            1 => &["pairs with names"],
            _ => &["objectives with names"; 3],
        };
        with_near_limits(draw(seed, Options::Regular, sections, 400), &LIMITS, seed)
    };
    Check::new("names", "run --trials 0", 16)
        .run(design, |design, random| compare(design, random, || product::run(design, &[])));
}

/// Two servers in maintenance leave 75%, and so do two that crash in the peak. One failure leaves 50%.
#[test]
fn run_agrees_on_rounds_and_on_incidents_without_a_time() {
    let design = Tree::parse(
        "hadr: 1, services.web: {instances: 4, capacity_each: 1000 users}, objectives.room.utilization.at_most: 80%,
        users.staff: {count: 1500, enter: web, demand: {base: 10%, periods: [Wed 09:00-12:00]}}",
    );
    for event in [
        "maintenance.patching: {of: web, every: 1 month, duration: 30 min, drain: 5 min, max_unavailable: 2}",
        "incidents.both: [{crash: web/1, for: 1 h}, {at: 10 min, crash: web/2, for: 1 h}]",
    ] {
        let design = design.with(event);
        let random = &mut Random::new(0);
        let Ok(judge) = Judge::new(&design, &[]) else { panic!("{event} is invalid") };
        let room = &judge.objectives[0];
        let worst = judge.cases(room, 0, random).and_then(|mut cases| {
            cases.extend(judge.grid.times.iter().flat_map(|&at| judge.singles_at(at, room)));
            Ok(judge.worst(room, &cases)?.map(|(_, value)| value))
        });
        assert!(matches!(worst, Ok(Some(value)) if !differs(value, 0.75)), "{event}");
        match compare(&design, random, || product::run(&design, &[])) {
            Ok(verdicts) => assert_eq!(verdicts, [Held::Met], "{event}"),
            Err(Stop::Fault(fault)) => panic!("{event}: {}", fault.text),
            Err(_) => panic!("{event} is not compared"),
        }
    }
}

fn design_with_pairs(seed: u64) -> Tree {
    with_near_limits(draw(seed, Options::Any, &["objectives on pairs"; 2], 400), &LIMITS, seed)
}

fn compare(design: &Tree, random: &mut Random, ask: impl FnOnce() -> Result<Report, Stop>) -> Outcome {
    let judge = Judge::new(design, &[])?;
    let mut covered = judge.cases_of_all(PAIRS, random)?;
    for (objective, cases) in judge.objectives.iter().zip(&mut covered) {
        cases.extend(Search { judge: &judge, objective }.refine(cases)?);
    }

    let report = ask()?;
    let mut verdicts = Vec::new();
    let mut slight_miss = None;
    for (objective, cases) in judge.objectives.iter().zip(covered) {
        if report.stress.is_some() && objective.scope == Scope::Singles {
            continue;
        }
        let verdict = product::verdict(&report.objectives, &objective.name)?;
        if verdict.verdict != Held::Untested || objective.is_tested_by(&cases) {
            match understatement(verdict, &cases, objective, &judge, design)? {
                Some(fault) if fault.kind.problem == Problem::Understated => return Err(fault.into()),
                Some(fault) => slight_miss = Some(fault),
                None => reproduce(verdict, objective, &judge, design)?,
            }
            compare_verdict(verdict, objective, design)?;
        }
        verdicts.push(product::as_simulated(verdict));
    }
    slight_miss.map_or(Ok(verdicts), |fault| Err(fault.into()))
}

/// The product's figure is never below the judge's.
fn understatement(
    verdict: &Verdict,
    cases: &[Case],
    objective: &Objective,
    judge: &Judge,
    design: &Tree,
) -> Result<Option<Fault>, Stop> {
    let Some((case, mut value)) = judge.worst(objective, cases)? else { return Ok(None) };
    let mut description = judge.describe(case);
    for other in judge.at_adverse_phases(design, case)? {
        if other.value(objective, case)? > value {
            value = other.value(objective, case)?;
            description = other.describe(case);
        }
    }
    if !exceeds(value, verdict.value) {
        return Ok(None);
    }
    let problem = if value > MATERIAL * verdict.value { Problem::Understated } else { Problem::SlightlyUnderstated };
    let when = worst_case(verdict).unwrap_or("no case");
    let text = format!("hadr has {} ({when}), but {description} gives {value}", verdict.value);
    Ok(Some(Fault::of(objective, problem, text, Some(name(case, &judge.simulation.system)))))
}

/// The product's figure may be above the judge's, if the case that it names gives that figure.
fn reproduce(verdict: &Verdict, objective: &Objective, judge: &Judge, design: &Tree) -> Result<(), Stop> {
    let when = match worst_case(verdict) {
        Some(when) if verdict.value > 0.0 => when,
        _ => return Ok(()),
    };
    // A name does not state the phase of a schedule, so the judge can only come close to it.
    let has_free_phase = design.has_key("batches") || !FreeBackup::all(design).is_empty();
    let mut values = Vec::new();
    let mut is_reproduced = |judge: &Judge, case: &Case| -> Result<bool, Stop> {
        let margin = if has_free_phase { MARGIN * case.steps().len() as f64 } else { 0.0 };
        let value = judge.value(objective, case)?;
        values.push(value);
        Ok(!differs(verdict.value.clamp(value, value + margin), verdict.value))
    };
    let cases = cases_named(when, objective, judge);
    for case in &cases {
        for judge in [judge].into_iter().chain(&judge.at_adverse_phases(design, case)?) {
            if is_reproduced(judge, case)? {
                return Ok(());
            }
        }
    }
    // These timings cost most to find, so they come last.
    for case in &cases {
        for judge in Judge::before_other_sources(design, objective, case)? {
            if is_reproduced(&judge, case)? {
                return Ok(());
            }
        }
    }
    values.sort_by(f64::total_cmp);
    values.dedup();
    let text = format!("hadr has {} ({when}), but the covered cases of that name give {values:?}", verdict.value);
    Err(Fault::of(objective, Problem::NotReproduced, text, Some(when.into())).into())
}

/// The verdict follows from the figure, which the judge has confirmed.
fn compare_verdict(verdict: &Verdict, objective: &Objective, design: &Tree) -> Result<(), Stop> {
    // An RPO needs data, a utilization a capacity, and an RTO on failbacks a failback.
    let is_testable = objective.figure == Figure::Rto && objective.after != Some(Kind::Failback);
    let is_uncertain = !product::model(design, &[])?.design().guesses.is_empty();
    let problem = match product::as_simulated(verdict) {
        Held::Met if exceeds(verdict.value, objective.limit) => Problem::FalsePass,
        Held::Missed if verdict.value <= objective.limit => Problem::FalseFail,
        Held::Untested if is_testable => Problem::NoVerdict,
        Held::Undecided if !is_uncertain => Problem::NoVerdict,
        _ => return Ok(()),
    };
    let text = format!("{:?} with {} for a limit of {}", verdict.verdict, verdict.value, objective.limit);
    Err(Fault::of(objective, problem, text, verdict.when.clone()).into())
}
