//! Challenges a pass that needs a restore from a backup that may hold only logs.
//!
//! Each entry under `backups` is simulated as a full backup. A frequent backup may really hold only the logs since a
//! less frequent one, its *base*. A restore from it is then impossible once the base is lost.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;

/// A frequent backup may be useless without its base.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_recovery() || objective.limits_data_loss(),
    test: Test::Each(examine),
};

/// Asks about the first such restore of a needed service. A file that names the source of its restores has said that
/// this source can be restored.
fn examine(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    for (case, record) in evidence.covered_by(objective) {
        for lost in &record.storage.restores.lost_bases {
            let spec = system.service(lost.service);
            let stated = &evidence.study.scenario.services[&spec.name];
            let names_source = stated.restore.as_ref().is_some_and(|restore| restore.from.is_some());
            if names_source || !objective.dependencies(system).contains(lost.service) {
                continue;
            }
            let sources = &spec.data.as_ref().expect("a service with backups has data").sources;
            let backup = &sources[lost.source].name;
            let base = &sources[lost.base].name;
            let name = &spec.base;
            let key = evidence.design.service_path(&spec.name, "restore") + ".from";
            let otherwise = objective.value_under_other_assumption(f64::INFINITY, Some(case.disruption.label()));
            let full =
                Reply { value: evidence.backup_entry(lost.service, lost.source).cloned(), ..Reply::assumed("yes") };
            let question = OpenQuestion {
                topic: format!("whether {backup} of {name} is a full backup"),
                statement: format!("{backup} of {name} is assumed to be a full backup, which does not need {base}"),
                before_figure: Some("; if it holds only logs, ".into()),
                advice: format!(", or else replace it with `logs_every` on {base}"),
                is_default: true,
                ..OpenQuestion::new("lost_base", vec![name.clone()], key, Some(otherwise))
            };
            let replies =
                [full, Reply::otherwise("only logs").advise(format!("replace it with `logs_every` on {base}"))];
            pass.ask(
                question
                    .asking(format!("Is {backup} of {name} a full backup, which does not need {base}?"), replies)
                    .with("backup", backup)
                    .with("base", base),
            );
            return;
        }
    }
}
