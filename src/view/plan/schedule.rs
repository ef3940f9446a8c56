//! The schedule of a recovery plan: who does what, and when.

use crate::csv;
use crate::failure::timeline::clock;
use crate::failure::which::which;
use crate::format::table::{Cell, Table};
use crate::objective::objectives::is_marked_untested;
use hadr_core::phrase::some_of;
use hadr_results::failure::schedule::{Activity, Schedule};
use hadr_results::figure::amount::time;
use hadr_results::{Held, Report, Verdict};

/// The most services in a note.
const NAMED: usize = 12;

/// Renders the tasks of each person after the failure `when`, or the deciding one, as CSV. Times are h:mm:ss since the
/// failure.
pub fn schedule_csv(report: &Report, when: Option<&str>) -> Result<String, String> {
    let schedule = report.schedule(which(report, when)?).ok_or("the result has no schedule of this failure")?;
    let records = schedule.tasks.iter().map(|task| {
        vec![task.team.clone(), task.person.to_string(), clock(task.from, 0), clock(task.to, 0), task.text.clone()]
    });
    Ok(csv::write("team,person,start,end,task", records))
}

/// Returns the table of each person's tasks, or `None` unless there are several tasks.
pub(crate) fn by_person(report: &Report, schedule: &Schedule) -> Option<Table> {
    let mut table = Table::new(&["person", "start", "end", "task"]);
    for team in schedule.tasks.chunk_by(|a, b| a.team == b.team) {
        let is_alone = team.iter().all(|task| task.person == 1);
        for task in team {
            let person = if is_alone { task.team.clone() } else { format!("{} {}", task.team, task.person) };
            table.row(
                [person, clock(task.from, 0), clock(task.to, 0), report.titled(&task.text)].map(Cell::from).into(),
            );
        }
    }
    if let Some(note) = waits_for_links(report, schedule) {
        table.note(&note);
    }
    (schedule.tasks.len() > 1).then_some(table)
}

/// Says how long tasks pause for a busy link, or returns `None` if none does.
fn waits_for_links(report: &Report, schedule: &Schedule) -> Option<String> {
    let mut waits = Vec::new();
    for recovery in &schedule.services {
        let pauses = recovery.stages.iter().filter(|(.., activity)| *activity == Activity::BusyLink);
        let seconds: f64 = pauses.map(|(from, to, _)| to - from).sum();
        if seconds > 0.0 {
            waits.push(format!("{} for {}", report.titled(&recovery.service), time(seconds)));
        }
    }
    (!waits.is_empty()).then(|| format!("Paused while more urgent transfers use a link: {}.", some_of(waits, NAMED)))
}

/// Returns the objectives that apply to a recovery plan. A plan simulates only one failure. An objective that comes out
/// as untested, without being marked `untested`, therefore covers only other failures, and is left out.
pub(crate) fn planned(report: &Report) -> Vec<&Verdict> {
    let applies = |objective: &&Verdict| objective.verdict != Held::Untested || is_marked_untested(objective);
    report.objectives.iter().filter(applies).collect()
}
