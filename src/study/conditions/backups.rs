//! Challenges an RPO that is met only because no covered failure destroys anything.
//!
//! For example, an RPO may cover the outage of a site, after which the disks come back. If the destruction of that site
//! would miss the RPO, the user is asked whether disasters count too.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::{Evidence, promotions};
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use hadr_record::TrialRecord;
use hadr_record::dependencies::Dependencies;
use hadr_results::figure::amount::time;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_sim::Exposure;
use hadr_sim::system::{Component, Service, System};

/// The RPO may be meant for disasters too.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_data_loss(), test: Test::Each(examine) };

const TOPIC: &str = "whether disasters count";
const ADVICE: &str = ", or else cover them with `after: disaster`";

fn examine(pass: &mut Pass, evidence: &Evidence) {
    if is_about_planned_work(pass.objective, evidence) {
        return;
    }
    let Some(exposure) = Exposure::new(evidence.study.scenario, evidence.system()) else { return };
    let question = untested_backups(pass.objective, &exposure, evidence)
        .or_else(|| intact_site(pass.objective, &exposure, evidence));
    pass.found.questions.extend(question);
}

/// Whether an RPO names the incidents that it covers, and nothing fails in them, as in a drill. It is then not meant
/// for disasters.
fn is_about_planned_work(objective: &CompiledObjective, evidence: &Evidence) -> bool {
    let system = evidence.system();
    let is_planned = |case: &Case| case.failures(system).next().is_none() && !case.damages_data(system);
    objective.covers_only_named_failures() && evidence.covered_by(objective).iter().all(|(case, _)| is_planned(case))
}

/// Returns a question if the RPO covers the outage of a site whose destruction would miss it.
fn intact_site(objective: &CompiledObjective, exposure: &Exposure, evidence: &Evidence) -> Option<OpenQuestion> {
    let system = evidence.system();
    let mut sites = Vec::new();
    for (case, _) in evidence.covered_by(objective) {
        for (_, component) in case.failures(system) {
            if matches!(component, Component::Place(place) if !system.place(place).is_zone) {
                sites.push(component);
            }
        }
    }
    let is_in_question = |service: Service, component: Component| {
        // Only a backup could survive the destruction of the only site. A file with no backup has accepted that loss,
        // so it gets no question.
        let is_only_site = system.failures.exempt_site.is_some_and(|site| component == Component::Place(site));
        let accepts_loss = is_only_site && backup_interval(service, evidence).is_infinite();
        sites.contains(&component) && !accepts_loss
    };
    let destruction = objective.worst_destruction_among(exposure, &is_in_question)?;
    let (site, subject) = (destruction.destroyed, destruction.subject);
    let otherwise = objective.value_under_other_assumption(destruction.loss, None);
    let result = otherwise.clause();
    let asked = format!("Must the data of {subject} survive the destruction of {site}?");
    let question = OpenQuestion {
        topic: TOPIC.into(),
        statement: format!("the disks of {site} are assumed to come back; if it is destroyed, {result} ({subject})"),
        accepted_as: Some(Accepted::UntestedBackups),
        advice: ADVICE.into(),
        ..OpenQuestion::new("intact_site", vec![subject], objective.key("accepts"), Some(otherwise)).with("site", site)
    };
    Some(question.asking(asked, replies()))
}

/// Returns the replies to the question whether disasters count.
fn replies() -> [Reply; 2] {
    [Reply::assumed("no"), Reply::otherwise("yes").advise("add `after: disaster`")]
}

/// Returns the shortest interval between the backups of a service, in seconds. It is infinite if there are no backups.
fn backup_interval(service: Service, evidence: &Evidence) -> f64 {
    let system = evidence.system();
    let mut interval = f64::INFINITY;
    for holder in system.with_storage(service) {
        for spec in evidence.study.scenario.services[&system.service(holder).name].backups.values() {
            interval = interval.min(spec.logs_every.unwrap_or(spec.every).0);
        }
    }
    interval
}

/// Returns a question if a service has backups that no covered failure puts to the test, and the destruction of its
/// data would miss the RPO.
fn untested_backups(objective: &CompiledObjective, exposure: &Exposure, evidence: &Evidence) -> Option<OpenQuestion> {
    let system = evidence.system();
    let covered = evidence.covered_by(objective);
    let mut untested = objective.data_services(system);
    untested.retain(|&service| {
        backup_interval(service, evidence).is_finite()
            && !covered.iter().any(|(case, record)| can_lose_data(service, case, record, system))
    });
    let destruction = objective.worst_destruction_among(exposure, &|service, _| untested.contains(&service))?;
    let service = *untested.iter().find(|&&service| system.service(service).name == destruction.subject)?;
    let interval = backup_interval(service, evidence);
    let subject = destruction.subject;
    let otherwise = objective.value_under_other_assumption(
        destruction.loss,
        Some(format!("{subject}, if {} is destroyed", destruction.destroyed)),
    );
    let asked = format!("Must the data of {subject} survive a disaster, which only its backups cover?");
    let question = OpenQuestion {
        topic: TOPIC.into(),
        statement: format!("no covered failure can lose data of {subject}, whose backups are {} apart", time(interval)),
        before_figure: Some(", but in a disaster ".into()),
        accepted_as: Some(Accepted::UntestedBackups),
        advice: ADVICE.into(),
        ..OpenQuestion::new("untested_backups", vec![subject], objective.key("accepts"), Some(otherwise))
            .with("interval", interval)
    };
    Some(question.asking(asked, replies()))
}

/// Returns whether a failure loses or damages data of a service, or has a replica take over.
fn can_lose_data(service: Service, case: &Case, record: &TrialRecord, system: &System) -> bool {
    if record.seconds_lost(service) > 0.0 || case.corrupted(system).contains(&service) {
        return true;
    }
    let holder = system.bottom_storage(service);
    let holders = Dependencies::only(system.with_members(holder));
    let mut failed = case.failures(system).filter(|(_, component)| !matches!(component, Component::Link(_)));
    let is_damaged =
        case.damages_data_at_once(system) && failed.any(|(_, component)| holders.may_need(component, system));
    is_damaged || (system.replicates(holder) && promotions(holder, record, system).next().is_some())
}
