//! Whether the next server of a partitioned group goes to its active site or to a passive one.
//!
//! The active members carry all the load, also while some of them are down. The passive ones carry it when the active
//! site is lost. The next server goes to the side that can carry less within the limits.

use hadr_scenario::model::{Kind, Utilization};

/// How many members a group has on each side.
#[derive(Clone, Copy)]
pub(super) struct Sides {
    pub active: u32,
    pub passive: u32,
}

impl Sides {
    /// Whether the passive side is the first to exceed one of these limits. A tie goes to the active side, which so
    /// keeps its votes ahead.
    pub fn is_passive_shorter(self, limits: &[Utilization]) -> bool {
        // The load that each side can carry, in servers.
        let mut active = f64::INFINITY;
        let mut passive = f64::INFINITY;
        for limit in limits {
            let failures = covered_failures(limit);
            let lost_servers = failures.iter().filter(|&&kind| can_be_server(kind)).count() as u32;
            let lost_servers = lost_servers + u32::from(limit.during.is_some());
            active = active.min(limit.at_most.0 * f64::from(self.active.saturating_sub(lost_servers)));
            if let Some(&site_loss) = failures.iter().find(|&&kind| can_be_site(kind)) {
                let besides_site = lost_servers - u32::from(can_be_server(site_loss));
                passive = passive.min(limit.at_most.0 * f64::from(self.passive.saturating_sub(besides_site)));
            }
        }
        passive < active
    }
}

/// The kind of each failure that a limit covers at one time. None is any kind.
fn covered_failures(limit: &Utilization) -> Vec<Option<Kind>> {
    let is_double = limit.failures == Some(2) || limit.then.is_some();
    if is_double { vec![limit.after, limit.then] } else { vec![limit.after] }
}

fn can_be_server(kind: Option<Kind>) -> bool {
    kind != Some(Kind::Site)
}

/// Whether a failure of this kind can move all the load to the passive side.
fn can_be_site(kind: Option<Kind>) -> bool {
    !matches!(kind, Some(Kind::Instance | Kind::Leader))
}
