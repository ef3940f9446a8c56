//! The backups that begin at a stated time. The data loss of a failure then depends on its own time.

use crate::scenario::value::WEEK;
use crate::sim::system::data::Holds;
use crate::sim::system::{Command, System};
use crate::sim::{ScriptAction, Timing};
use crate::study::case::Case;
use crate::study::peaks::after_start;

/// One in each minute, which is as fine as the times of the calendar are.
const MAX_PER_WEEK: usize = 10_080;

/// In seconds.
struct Schedule {
    begins: f64,
    every: f64,
    lasts: f64,
}

pub(super) struct BackupTimes(Vec<Schedule>);

impl BackupTimes {
    /// Those that can matter in a case: none, unless it is a single failure that destroys or corrupts data.
    pub fn of(case: &Case, system: &System) -> Self {
        let damages_data = |&(_, action): &(f64, ScriptAction)| match action {
            ScriptAction::Destroy(..) => true,
            ScriptAction::Order(Command::Fail(part)) => {
                system.mode_of(part).destroys || system.corruption(system.parts[part as usize].what).is_some()
            }
            _ => false,
        };
        if !case.loss.is_standard() || !case.script.iter().any(damages_data) {
            return Self(Vec::new());
        }

        let sources = system.services.iter().filter_map(|service| service.data.as_ref()).flat_map(|data| &data.sources);
        let schedules = sources.filter_map(|source| match source.holds {
            Holds::Backups { every, at, lasts, .. } => Some(Schedule { begins: at?, every, lasts }),
            Holds::Delayed(_) => None,
        });
        Self(schedules.collect())
    }

    /// Whether a case averages over the ages of these backups. An RPO then judges its stated times instead.
    pub fn are_averaged(case: &Case, system: &System) -> bool {
        let is_at_any_time =
            |(_, action): &(f64, ScriptAction)| matches!(action, ScriptAction::Destroy(_, Timing::Any));
        case.script.iter().any(is_at_any_time) && !Self::of(case, system).is_empty()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// When each backup of a week is complete, for a destruction, and when it begins, for a corruption; and a second
    /// earlier, since the backup may come first at the same instant.
    pub fn worst_starts(&self) -> Vec<f64> {
        let mut times = Vec::new();
        for &Schedule { begins, every, lasts } in &self.0 {
            let ends = begins + lasts;
            for start in [ends, ends - 1.0, begins, begins - 1.0] {
                let first = start.rem_euclid(every);
                let all = (0_u32..).map(|number| first + f64::from(number) * every);
                times.extend(all.take_while(|time| *time < WEEK).take(MAX_PER_WEEK).map(after_start));
            }
        }
        times
    }

    /// Whether each backup is equally old at two times.
    pub fn agree(&self, [one, other]: [f64; 2]) -> bool {
        self.0.iter().all(|schedule| (one - other).rem_euclid(schedule.every) == 0.0)
    }
}
