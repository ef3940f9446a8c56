//! Runs the trials without failures with which the trials of failures are compared. See [`hadr_record::baseline`].
//!
//! Some systems have outages even in normal operation, for example at peak demand. The *baseline* shows whether a
//! system does. If so, each trial of a failure gets a *control*, the same trial without the failure, whose outages are
//! subtracted.

use crate::execution::context::Context;
use crate::failures::script::follow_demand;
use crate::objective::CompiledObjective;
use hadr_core::seconds::WEEK;
use hadr_record::TrialRecord;
use hadr_record::baseline::Baseline;
use hadr_sim::system::System;
use hadr_sim::{Injection, Observer, Trial, TrialSetup};

/// The baseline runs for a week beyond its usual week, so that the outages of that week can end.
const BASELINE_END: f64 = Baseline::USUAL_WEEK.end + WEEK;

/// Finds the outages of normal operation, which are subtracted from those of failures. Returns `None` if there are no
/// such outages, or if the trial without failures does not settle.
pub(crate) fn baseline(context: &Context) -> Option<Baseline> {
    let system = context.system;
    let script = baseline_script(system);
    let record = run_without_failures(
        Trial::new(system),
        &TrialSetup::mean_times(&script, context.stop),
        BASELINE_END,
        context,
    )?;
    // An autoscaler that keeps up with mean times can fall behind with random ones.
    let can_refuse = !system.graph.backlogs.is_empty() || system.has_overload_limits();
    let may_lag = can_refuse && !system.graph.autoscalers.is_empty() && !system.graph.profiled.is_empty();
    if !may_lag && record.all_outages().all().is_empty() {
        return None;
    }
    Some(Baseline::new(record, system))
}

/// Repeats the trial of the baseline up to a time, with a timeline. Returns its final state, or `None` if it does not
/// settle.
pub(crate) fn repeat_baseline<'s>(context: &Context<'s>, until: f64, observer: &mut dyn Observer) -> Option<Trial<'s>> {
    let script = baseline_script(context.system);
    let setup = TrialSetup { has_timeline: true, ..TrialSetup::mean_times(&script, context.stop) };
    let mut trial = Trial::new(context.system);
    trial.run_from_start(&setup, until, observer).ok()?;
    Some(trial)
}

/// Returns the script of the baseline. Demand needs to follow its profiles only if load can affect recovery.
fn baseline_script(system: &System) -> [(f64, Injection); 2] {
    follow_demand(0.0..if system.recovery_follows_load() { BASELINE_END } else { 0.0 })
}

/// Runs the *control* of a `trial` that has run with these `options` up to `until`: the same trial without its failure.
/// Returns `None` if there is nothing to subtract: the script is empty, all outages are due to the failure, or the
/// control does not settle.
pub(super) fn run_control(
    trial: &Trial,
    record: &TrialRecord,
    options: &TrialSetup,
    until: f64,
    context: &Context,
) -> Option<TrialRecord> {
    let &(start, _) = options.script.first()?;
    if !may_share_outages(record, start, context.system) {
        return None;
    }
    let mut control = Trial::new(context.system);
    control.clock.deviation = trial.clock.deviation;
    control.clock.has_mean_repairs = trial.clock.has_mean_repairs;
    control.clock.ramps.is_enabled = trial.clock.ramps.is_enabled;
    control.clock.ramps.thresholds.clone_from(&trial.clock.ramps.thresholds);
    let script = follow_demand(start..trial.traffic.demand_until().min(until).max(start));
    run_without_failures(control, &TrialSetup { script: &script, has_timeline: false, ..*options }, until, context)
}

/// Whether any outage of the record could also occur without the failure at `start`.
fn may_share_outages(record: &TrialRecord, start: f64, system: &System) -> bool {
    let profiles = system.graph.groups.iter().filter_map(|group| group.profile.as_ref());
    let next_step = profiles.map(|profile| profile.next_step(start)).fold(f64::INFINITY, f64::min);
    // A system without backlogs that serves everyone before the failure would go on doing so until demand changes. An
    // outage in that period can only be due to the failure.
    let is_steady = start > 0.0 && system.graph.backlogs.is_empty();
    let is_due_to_failure = |from: f64, to: f64| is_steady && start <= from && to <= next_step;
    record.all_outages().all().iter().any(|&(from, to)| !is_due_to_failure(from, to))
}

fn run_without_failures(mut trial: Trial, options: &TrialSetup, until: f64, context: &Context) -> Option<TrialRecord> {
    let watched = CompiledObjective::timed_services(context.objectives);
    let mut record = TrialRecord::new(context.system, &watched);
    record.keep_history();
    record.skips.loads = true;
    record.skips.reasons = true;
    trial.skips_loads = true;
    trial.run_from_start(options, until, &mut record).ok()?;
    Some(record.finish(&mut trial))
}
