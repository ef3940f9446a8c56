//! The tables of a recovery plan for many services: who does what, and required against achieved RTO and RPO.

use crate::csv;
use crate::failure::timeline::clock;
use crate::failure::which::which;
use crate::format::table::{Cell, Table};
use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::some_of;
use hadr_results::failure::schedule::{Activity, Schedule, ServiceFigure};
use hadr_results::figure::amount::time;
use hadr_results::{Figure, Held, Metric, Report, Verdict};
use std::collections::BTreeMap;

/// The most services in a note.
const NAMED: usize = 12;

/// The tasks of each person after the failure `when`, or the worst one, as CSV. Times are h:mm:ss since the failure.
pub fn schedule_csv(report: &Report, when: Option<&str>) -> Result<String, String> {
    let schedule = report.schedule(which(report, when)?).ok_or("the result has no schedule of this failure")?;
    let records = schedule.tasks.iter().map(|task| {
        vec![task.team.clone(), task.person.to_string(), clock(task.from, 0), clock(task.to, 0), task.text.clone()]
    });
    Ok(csv::write("team,person,start,end,task", records))
}

/// The required and the achieved RTO and RPO of each service that an objective names, as CSV. Times are h:mm:ss.
pub fn targets_csv(report: &Report) -> String {
    let mut records = Vec::new();
    for (service, targets) in targets(report) {
        let mut record = vec![service.to_owned()];
        for target in targets {
            let cells = target.map(|(objective, figure)| {
                [clock(objective.limit, 0), achieved(objective, figure), terms::verdict(figure.verdict).0.into()]
            });
            record.extend(cells.unwrap_or_default());
        }
        records.push(record);
    }
    csv::write("service,rto,recovery_time,rto_verdict,rpo,data_loss,rpo_verdict", records.into_iter())
}

/// None unless several people work, or one has several tasks.
pub(crate) fn by_person(schedule: &Schedule) -> Option<Table> {
    let mut table = Table::new(&["person", "start", "end", "task"]);
    for team in schedule.tasks.chunk_by(|a, b| a.team == b.team) {
        let is_alone = team.iter().all(|task| task.person == 1);
        for task in team {
            let person = if is_alone { task.team.clone() } else { format!("{} {}", task.team, task.person) };
            table.row([person, clock(task.from, 0), clock(task.to, 0), task.text.clone()].map(Cell::from).into());
        }
    }
    if let Some(note) = waits_for_links(schedule) {
        table.note(&note);
    }
    (schedule.tasks.len() > 1).then_some(table)
}

/// How much of the tasks is a pause; none without one.
fn waits_for_links(schedule: &Schedule) -> Option<String> {
    let mut waits = Vec::new();
    for recovery in &schedule.services {
        let pauses = recovery.stages.iter().filter(|stage| stage.2 == Activity::BusyLink);
        let seconds: f64 = pauses.map(|(from, to, _)| to - from).sum();
        if seconds > 0.0 {
            waits.push(format!("{} for {}", recovery.service, time(seconds)));
        }
    }
    (!waits.is_empty()).then(|| format!("Paused while more urgent transfers use a link: {}.", some_of(waits, NAMED)))
}

/// None unless objectives name several services.
pub(crate) fn by_service(report: &Report) -> Option<Table> {
    let all = targets(report);
    let mut table = Table::new(&["service", "RTO", "recovery time", "RPO", "data loss", "verdict"]);
    for (service, targets) in &all {
        let mut cells = vec![Cell::from(service)];
        for target in targets {
            let texts = target.map(|(objective, figure)| [clock(objective.limit, 0), achieved(objective, figure)]);
            cells.extend(texts.unwrap_or_default().map(Cell::from));
        }
        let worst = Held::worst(targets.iter().flatten().map(|(_, figure)| figure.verdict));
        cells.extend(worst.map(terms::verdict).map(|(word, ink)| Cell::new(word, ink)));
        table.row(cells);
    }
    (all.len() > 1).then_some(table)
}

fn achieved(objective: &Verdict, figure: &ServiceFigure) -> String {
    if objective.metric != Metric::DataLost || figure.value.is_finite() {
        return clock(figure.value, 0);
    }
    if has_unbounded_lag(objective, figure) { "unbounded".into() } else { "all data".into() }
}

/// Whether an infinite data loss of a service is a lag without bound, and not the loss of all its data.
pub(crate) fn has_unbounded_lag(objective: &Verdict, figure: &ServiceFigure) -> bool {
    let is_blamed = |judged: Figure| judged.is_unbounded_lag() && judged.id.of.as_ref() == Some(&figure.service);
    objective.judged(&[]).is_some_and(is_blamed)
}

/// The RTO and the RPO of a service. Of several, each is the one with the worst verdict, and then the strictest.
pub(crate) type Targets<'a> = [Option<(&'a Verdict, &'a ServiceFigure)>; 2];

/// In the order of recovery.
pub(crate) fn targets(report: &Report) -> Vec<(&str, Targets<'_>)> {
    let rank = |(objective, figure): (&Verdict, &ServiceFigure)| (figure.verdict.rank(), objective.limit);
    let mut by_service: BTreeMap<&str, Targets> = BTreeMap::new();
    for objective in &report.objectives {
        for figure in report.service_figures(objective) {
            let [rto, rpo] = by_service.entry(&figure.service).or_default();
            let target = if objective.metric == Metric::DataLost { rpo } else { rto };
            if target.is_none_or(|known| rank((objective, figure)) < rank(known)) {
                *target = Some((objective, figure));
            }
        }
    }
    let mut all = Vec::from_iter(by_service);
    all.shared_sort_by_key(|(_, [rto, _])| rto.map(|(_, figure)| figure.value.to_bits()));
    all
}
