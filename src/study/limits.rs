//! The error for a trial that has reached a limit on its events or its memory.

use crate::results::amount::count;
use crate::sim::system::Service;
use crate::sim::{Activity, EventLimit, Trial};

/// The most memory for the timeline and the time series of one trial.
pub(super) const RECORDED_BYTES: usize = 300_000_000;

#[derive(Clone, Copy)]
pub(super) enum Limit {
    Events(EventLimit),
    Memory,
}

impl Limit {
    /// What was exceeded, why, and what to change. `when` is the failure, or stands for the annual estimate.
    pub fn explain(self, when: &str, trial: &Trial) -> String {
        let limit = match self {
            Self::Events(EventLimit::Cascade(events)) => {
                format!("{} events that follow from one failure or repair", count(events as f64))
            }
            Self::Events(EventLimit::Total(events)) => format!("{} events in all", count(events as f64)),
            Self::Memory => format!("{} MB of recorded data", RECORDED_BYTES / 1_000_000),
        };
        let name = |service: Service| &trial.system.services[service as usize].name;
        let cause = match (trial.events.activity, self) {
            (Activity::Crashes(service), _) => format!(
                "{} is in a crash loop, in which each instance that restarts is overloaded again. Add capacity, or set \
                 `overload: refuse`",
                name(service)
            ),
            (Activity::Demand, _) => "demand follows its profile for too long. Shorten the failure (`for`, `mttr`) or \
                                      the `horizon`, or use fewer `periods`"
                .into(),
            (Activity::Maintenance, _) => {
                "maintenance is too frequent for so long a trial. Raise its `every`, or shorten the `horizon`".into()
            }
            (Activity::Failover(service), _) => {
                format!("{} keeps failing over. Check its `failover` settings, or shorten the `horizon`", name(service))
            }
            (Activity::Failures, Self::Memory) => {
                "too many servers change their state one after another. Use fewer `instances`, or a health check with \
                 a fixed `noticed_after`"
                    .into()
            }
            (Activity::Failures, Self::Events(_)) => {
                "components fail too often for so long a trial. Check each `mtbf`, or shorten the `horizon`".into()
            }
        };
        format!("a trial of {when} exceeds the limit of {limit}: {cause}.")
    }
}
