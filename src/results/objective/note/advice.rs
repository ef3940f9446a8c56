//! What the author of a scenario can write in answer to a note.

use super::kind::Note;
use hadr_scenario::syntax::draft::scalar;

/// It continues the statement of the note, and so begins with its punctuation. Most notes have none.
pub(super) fn clause(note: &Note) -> String {
    use Note::*;
    match note {
        TakenAsStateless { .. } => "; if it does, state `stateful`".into(),
        TakenAsPool { .. } => "; if not, state `failover` or `stateful`".into(),
        TakenAsRunning { key, .. } => format!("; set `{key}` to `cold` or `hot`"),
        // A service without any guest is down already, whatever it states.
        GuestsWithoutHost { guests, .. } if guests.iter().any(|(_, stranded, all)| stranded < all) => {
            "; if it needs all, state `min_available: all`".into()
        }
        StartTogether { .. } => "; if it must follow theirs, add their time to its `start`".into(),
        CommitDelay(delay) if !delay.links_without_latency.is_empty() => {
            "; state the one-way time under `links`".into()
        }
        LastUsers { .. } => "; state `until`".into(),
        WindowsNotCounted { .. } => ": a window is from 1 h to `study.year.horizon` long".into(),
        RepairTimesVary => "; a fixed time is written like `mttr: {uniform: [1 h, 1 h]}`".into(),
        OwnPlace { after, .. } => {
            let narrow = match Vec::from_iter(after.iter().map(|item| scalar(item))).join(", ") {
                list if list.is_empty() => "name the other failures in `after`".into(),
                list => format!("write `after: [{list}]`"),
            };
            format!("; to leave that out, {narrow}, or name other users or a service in `of`")
        }
        UsersBackSooner { .. } => "; to judge that, remove `of`, or name a user group there".into(),
        OnlyPrimaryServes { .. } => {
            "; if its instances share the load, state `failover.partitions`, or replace `failover` with `min_available`"
                .into()
        }
        UnstatedOverload { key, .. } => format!("; set `{key}` to `refuse` or `serve`, or add capacity"),
        AssumedDeepCheck { key, .. } => format!("; if that check does not test dependencies, set `{key}` to `false`"),
        NoCapacity => ", so state one".into(),
        NoDataProtection => "; state `failover.replication` or `backups`".into(),
        NoRandomLoss => ": add `corruptions`, or a failure mode with `destroys`".into(),
        HoursOutsideHorizon => "; extend `study.year.horizon`".into(),
        _ => String::new(),
    }
}
