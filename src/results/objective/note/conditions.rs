//! What must hold for a verdict to stand. Each clause follows "condition:".

use super::kind::{NAMED, Note, mean_outage};
use crate::figure::amount::time;
use hadr_core::phrase::some_of;

pub(super) fn clause(note: &Note) -> String {
    match note {
        Note::NeedsPause { services, when, duration } => {
            let lasts = if duration.is_finite() { time(*duration) } else { "no recovery".into() };
            let paused = some_of(services, NAMED);
            format!("it is met only if less urgent transfers are paused ({paused}); otherwise {lasts} ({when})")
        }
        Note::OlderBackup { subject, others, delay, .. } if !others.is_empty() => format!(
            "it is met only if some of {} are restored from older copies: restoring all the newest takes {} longer",
            some_of([std::slice::from_ref(subject), others].concat(), NAMED),
            time(*delay)
        ),
        Note::OlderBackup { subject, source, newer, delay, .. } => format!(
            "it is met only if {subject} takes its data from {source}, even when {newer} is newer: restoring the newer one takes {} longer",
            time(*delay)
        ),
        Note::ProfileLimit { subject, when, message, .. } => {
            format!("the real {subject} may do worse ({when}): {message}")
        }
        Note::AgesPartlySearched { subject, when } => {
            format!("after {when}, {subject} may take an older or slower backup")
        }
        Note::UsersStayDown { subject, when, duration } => {
            let outage = mean_outage(subject, when, *duration);
            format!("users who are down send no load, so the result would be higher if they were served: {outage}")
        }
        _ => unreachable!("`Note::class` sends it to another file"),
    }
}
