//! Simulates all designs of a study with the same random numbers, and compares them with the first.

use super::analysis::Analysis;
use super::concurrent;
use super::event::Event;
use super::replay;
use super::session::Session;
use hadr_core::checkpoint::{Checkpoint, Role, Shard};
use hadr_results::estate::is_estate;
use hadr_results::{Comparison, Held, Report, Verdict};
use hadr_study::Asked;
use hadr_study::execution::plan::Request;
use std::ops::ControlFlow::{Break, Continue};

/// Random trials of the baseline's worst failure, where the comparison is the point.
const FEWER_TRIALS: u32 = 250;

/// `run` for a reader of the summary, who gets an `Event::FirstPart` as soon as one is ready. It needs no work directory.
pub(crate) fn run_in_parts(session: &mut Session, analysis: &Analysis, matters: f64) -> Option<Report> {
    match analysis {
        Analysis::Run if session.entries.len() > 1 => {
            let baseline = session.simulate(0, Role::Complete, &asked(session, analysis, 0))?;
            if !baseline.interrupted {
                (session.on_event)(Event::FirstPart(&baseline));
            }
            limit_variants_to_summary(&baseline, &mut session.runner.request);
            run_after(Some(baseline), session, analysis, matters)
        }
        Analysis::Sensitivity if !session.runner.skips_year => {
            session.runner.skips_year = true;
            let without_years = run(session, analysis, matters)?;
            if without_years.interrupted {
                return Some(without_years);
            }
            (session.on_event)(Event::FirstPart(&without_years));
            session.runner.skips_year = false;
            session.runner.begin_again();
            run(session, analysis, matters)
        }
        _ => run(session, analysis, matters),
    }
}

/// Leaves out the work that the rows of variants do not show.
fn limit_variants_to_summary(baseline: &Report, request: &mut Request) {
    // The summary states a missing failback only once.
    request.weighs_failback &= baseline.missing_failback().is_none();
    // A row counts all failing applications of a list, and the miss of an untested objective fails no design.
    let is_untested = |objective: &Verdict| objective.verdict == Held::Untested;
    if is_estate(baseline) || baseline.objectives.iter().any(is_untested) {
        return;
    }
    for objective in baseline.objectives.iter().filter(|objective| objective.verdict == Held::Met) {
        request.baseline_passes.push(objective.name.clone());
    }
}

/// The report of the first design, with the comparison. After an interruption it has the finished designs, and what
/// there is of the first.
pub(crate) fn run(session: &mut Session, analysis: &Analysis, matters: f64) -> Option<Report> {
    run_after(None, session, analysis, matters)
}

/// `first` is the report of the first design, if that has been run.
fn run_after(first: Option<Report>, session: &mut Session, analysis: &Analysis, matters: f64) -> Option<Report> {
    let entries = session.entries;
    let mut reports = Vec::from_iter(first.map(|report| (entries[0].title.clone(), report)));
    let asked: Vec<Asked> = (0..entries.len()).map(|index| asked(session, analysis, index)).collect();
    concurrent::simulate_from(reports.len(), session, &asked, &mut |index, report| {
        let entry = &entries[index];
        // A merge continues after a missing design, so that its error lists all missing blocks.
        let Some(mut report) = report else { return Continue(()) };
        if let Some((_, first)) = reports.first_mut() {
            if report.interrupted || first.interrupted {
                first.interrupted = true;
                return Break(());
            }
            withhold_unchecked_passes(&mut report, first);
            for summary in &mut report.sampling {
                summary.design = Some(entry.title.clone());
            }
            first.sampling.append(&mut report.sampling);
            first.unsettled.append(&mut report.unsettled);
            first.add_exceeded(report.exceeded_in(&entry.title));
            replay::add_design(first, &entry.title, &mut report);
            report.timelines = Vec::new();
            report.redistribution = Vec::new();
            report.assumed = Vec::new();
        }
        reports.push((entry.title.clone(), report));
        Continue(())
    });
    // A change is reported for the new design, with the old one as its baseline.
    let reported = if matches!(analysis, Analysis::Against(_)) { reports.len().checked_sub(1)? } else { 0 };
    reports.rotate_left(reported);
    let mut comparison = (reports.len() > 1).then(|| Comparison::new(&reports, matters));
    if let Some(comparison) = &mut comparison {
        for (summary, entry) in comparison.designs.iter_mut().zip(session.entries) {
            summary.settings = entry.pairs();
        }
        // The settings decide which designs can win.
        comparison.compare_costs(&reports);
    }
    Some(Report { comparison, ..reports.into_iter().nth(reported)?.1 })
}

/// Saves a shard's work. Shards start at different designs, so that few wait for the same sampling plan.
pub(crate) fn run_shard(session: &mut Session, analysis: &Analysis, shard: Shard) {
    let shares_plan = matches!(analysis, Analysis::Sensitivity);
    if shares_plan {
        // Every shard needs the baseline's plan and trial count.
        let role = if session.role(0) == Role::Peek { Role::Complete } else { session.role(0) };
        let _lock = match session.checkpoint(0, role) {
            Some(checkpoint) if role == Role::Complete => Some(Checkpoint::lock(checkpoint)),
            _ => None,
        };
        session.simulate(0, role, &asked(session, analysis, 0));
    }
    let designs = usize::from(shares_plan)..session.entries.len();
    let start = designs.len() * shard.index() as usize / shard.count() as usize;
    for index in designs.clone().cycle().skip(start).take(designs.len()) {
        if session.role(index) != Role::Peek && !session.is_stopped() {
            session.simulate(index, session.role(index), &asked(session, analysis, index));
        }
    }
}

fn asked(session: &Session, analysis: &Analysis, design: usize) -> Asked {
    let asked = session.asked.clone();
    match analysis {
        // Of the other designs' random failure trials only the verdicts are reported, and those draw their own.
        _ if design > 0 => Asked { trials: Some(asked.trials.unwrap_or(1).min(1)), verdicts_only: true, ..asked },
        Analysis::Run | Analysis::Against(_) => asked,
        _ => Asked { trials: asked.trials.or(Some(FEWER_TRIALS)), ..asked },
    }
}

/// A design that was not searched for open questions, as in a sensitivity study, may have those of the baseline.
fn withhold_unchecked_passes(report: &mut Report, baseline: &Report) {
    for verdict in &mut report.objectives {
        let is_open = baseline.objective(&verdict.name).is_some_and(|own| own.open_questions().next().is_some());
        if is_open && verdict.verdict == Held::Met && verdict.conditions.is_none() {
            verdict.verdict = Held::Undecided;
        }
    }
}
