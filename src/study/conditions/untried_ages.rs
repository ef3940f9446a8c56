//! Challenges an RPO or an RTO whose search for the worst ages of backups was incomplete.
//!
//! With several backups, their ages decide which one is restored, and the search does not try every combination. A pass
//! gets a question if an untried combination could be worse. Each pass is asked at most once.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use crate::search::backup_ages;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_sim::system::{Service, System};
use hadr_sim::{SchedulePhase, Trial};

/// At ages that were not tried, a service may be restored from an older or a slower backup.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_data_loss() || objective.limits_recovery(),
    test: Test::Together(examine),
};

fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    let study = inquiry.evidence.study;
    let system = inquiry.evidence.system();
    let mut unasked = Vec::from_iter(passes.iter_mut());
    for (case, usual) in inquiry.evidence.failures() {
        if !backup_ages::may_take_older_copy(case, usual, system) || study.context.is_stopped() {
            continue;
        }
        let mut trial = Trial::new(system);
        let variations = backup_ages::with_each_backup_new(case, system);
        for oldest in variations.iter().filter(|variation| variation.phase == SchedulePhase::Oldest) {
            if unasked.is_empty() {
                return;
            }
            let record = study.mean_times(&mut trial, oldest);
            let mut remaining = Vec::new();
            for pass in unasked {
                if pass.objective.covers(&oldest.disruption, &record)
                    && let Some(service) =
                        backup_ages::partly_searched(pass.objective, pass.verdict, oldest, &record, system)
                {
                    pass.ask(question(service, &case.disruption.name, system));
                } else {
                    remaining.push(pass);
                }
            }
            unasked = remaining;
        }
    }
}

fn question(service: Service, when: &str, system: &System) -> OpenQuestion {
    let name = &system.service(service).name;
    let key = format!("services.{}.backups", system.service(service).base);
    let question = OpenQuestion {
        topic: format!("which backup of {name} is restored"),
        statement: format!(
            "not every timing of the backups was tried, and after {when}, a service such as {name} may take an older or \
             slower backup"
        ),
        advice: "; state each service's `restore.from`, or each backup's `at`".into(),
        ..OpenQuestion::new("backup_ages", vec![name.clone()], key, None).with("when", when)
    };
    let tried = Reply::assumed("one that was tried").advise("state `restore.from`, or each backup's `at`");
    let replies = [tried, Reply::untried("an older one")];
    question.asking(format!("Which backup of {name} is restored after {when}? Not every timing was tried."), replies)
}
