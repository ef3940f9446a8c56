//! Challenges an RPO that is met only because a backup crosses a slow link in no time.
//!
//! A backup holds the data as of its start, and can be restored only once it is complete. Its `duration` therefore adds
//! to the worst loss. That duration is 0 s by default, which suits an incremental backup, but not a full one.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use super::evidence::{Evidence, restored_sources};
use crate::objective::CompiledObjective;
use crate::search::refine::exceeds;
use hadr_results::figure::amount::time;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_sim::LinkUse;
use hadr_sim::system::Service;

/// A backup without a `duration` may copy all data.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_data_loss(), test: Test::Together(examine) };

fn examine(passes: &mut [Pass], inputs: &ChallengeInputs) {
    let evidence = inputs.evidence;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    if scenario.links.values().all(|link| link.bandwidth.is_none()) {
        return;
    }
    for partial in LinkUse::new(system).partial_backups {
        let spec = system.service(partial.service);
        let Some(entry) = evidence.backup_entry(partial.service, partial.source) else { continue };
        // Logs roll an older backup forward, so the loss does not depend on when the newest is complete.
        let has_logs = scenario.services[&spec.name].backups[entry].logs_every.is_some();
        if has_logs || evidence.design.states(&format!("services.{}.backups.{entry}.duration", spec.name)) {
            continue;
        }
        let backup = &spec.data.as_ref().expect("a service with backups has data").sources[partial.source].name;
        let link = &system.link(partial.link).name;
        let name = &spec.base;
        let key = format!("{}.{entry}.duration", evidence.design.service_path(&spec.name, "backups"));
        for pass in passes.iter_mut() {
            let delayed = DelayedBackup { service: partial.service, name: backup, delay: partial.full_copy };
            let Some(otherwise) = delayed.worst_miss(pass.objective, evidence) else { continue };
            let mut full_copy = Reply::otherwise("a full copy").advise("state the real time");
            let mut before_figure = format!("; if it is a full copy, for which {link} has no room, ");
            if partial.full_copy.is_finite() {
                let duration = time(partial.full_copy);
                before_figure = format!("; if it is a full copy, which takes {duration} over {link}, ");
                full_copy = Reply::otherwise("a full copy").value(duration);
            }
            let question = OpenQuestion {
                topic: format!("how long {backup} of {name} takes"),
                statement: format!(
                    "{backup} of {name} is assumed to take 0 s, which is true only if it sends few changes"
                ),
                before_figure: Some(before_figure),
                advice: ", or else state the real time".into(),
                is_default: true,
                ..OpenQuestion::new("backup_duration", vec![name.clone()], key.clone(), Some(otherwise))
            };
            let replies = [full_copy, Reply::assumed("no time, as it sends few changes").value("0 s")];
            pass.ask(
                question
                    .asking(format!("How long does {backup} of {name} take?"), replies)
                    .with("backup", backup)
                    .with("link", link)
                    .with("full_copy", partial.full_copy),
            );
        }
    }
}

/// A backup that is complete `delay` seconds later than the trials assume.
struct DelayedBackup<'a> {
    service: Service,
    name: &'a str,
    delay: f64,
}

impl DelayedBackup<'_> {
    /// Returns the worst loss of a covered failure that restores the backup, if that exceeds the limit.
    fn worst_miss(&self, objective: &CompiledObjective, evidence: &Evidence) -> Option<Otherwise> {
        let system = evidence.system();
        if !objective.dependencies(system).contains(self.service) {
            return None;
        }
        let mut worst: Option<Otherwise> = None;
        for (case, record) in evidence.covered_by(objective) {
            // Without a restore, the loss is the age of the newest copy that survives, which may be this backup too.
            let mut sources = restored_sources(self.service, record, system).peekable();
            let may_be_used = match sources.peek() {
                Some(_) => sources.any(|source| source == self.name),
                None => case.damages_data(system) && !system.replicates(self.service),
            };
            let lost = record.seconds_lost(self.service);
            let highest = worst.as_ref().map_or(objective.limit(), |worst| worst.value);
            if may_be_used && lost > 0.0 && exceeds(lost + self.delay, highest) {
                worst = Some(objective.value_under_other_assumption(lost + self.delay, Some(case.disruption.label())));
            }
        }
        worst
    }
}
