//! Challenges an RTO that waits for a crashed guest, if neither the incident nor the guest says for how long.
//!
//! A *guest* is an instance that runs on a host, such as a virtual machine. It is assumed to be down as long as a
//! server, for which there is no source. As with any such time, it is in question if twice the time would miss.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::{Evidence, judged_value};
use crate::failures::script::assumed_repair;
use crate::search::refine::exceeds;
use hadr_results::figure::amount::time;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;

/// The guest may be down for twice as long as a server.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_recovery(), test: Test::Each(examine) };

fn examine(pass: &mut Pass, evidence: &Evidence) {
    let Pass { objective, verdict, .. } = *pass;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    for (case, record) in evidence.covered_by(objective) {
        let Some((incident, events)) = case.incident().and_then(|name| scenario.incidents.get_key_value(name)) else {
            continue;
        };
        for (number, event) in (1_usize..).zip(events).filter(|(_, event)| event.lasts.is_none()) {
            for guest in event.crash.iter().chain(&event.kill).flat_map(|name| system.named(name)) {
                let Some(repair) = assumed_repair(guest, scenario, system).map(|law| law.mean()) else { continue };
                let other_waits = objective.measure(record, system) - repair;
                // The judged value is the other waits and a long repair, of which only the repair is doubled.
                let doubled = 2.0 * judged_value(objective, verdict, case, record, system) - other_waits;
                // The times of a trial are rounded, so a second is allowed for.
                if other_waits < -1.0
                    || !exceeds(doubled, objective.limit())
                    || !objective.dependencies(system).contains(system.service_of(guest))
                {
                    continue;
                }
                let name = system.instance_subject(guest).name;
                // An incident with one event need not be written as a list.
                let position = if events.len() == 1 { String::new() } else { format!(".{number}") };
                let key = format!("incidents.{incident}{position}.for");
                let otherwise = objective.value_under_other_assumption(doubled, Some(case.disruption.label()));
                let asked = format!("Is {name} down for {}, like a server?", time(repair));
                let question = OpenQuestion {
                    topic: format!("how long {name} is down"),
                    statement: format!("{name} is assumed to be down for {}, like a server", time(repair)),
                    before_figure: Some("; with twice the time, ".into()),
                    advice: ", or else state the real time, or the `restart` of the service".into(),
                    is_default: true,
                    ..OpenQuestion::new("assumed_repair", vec![name], key, Some(otherwise))
                };
                let replies = [
                    Reply::assumed("yes").value(time(repair)),
                    Reply::otherwise("twice that").advise("state the real time, or its `restart`"),
                ];
                pass.ask(question.asking(asked, replies).with("duration", repair));
                return;
            }
        }
    }
}
