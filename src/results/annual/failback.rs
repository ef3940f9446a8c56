//! What it costs that services stay away after a failover.

use crate::failure::repeated::with_others;
use crate::figure::amount::time;
use crate::objective::remark::RemarkData;
use hadr_core::phrase::some_of;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The services and the user groups that a sentence names.
const NAMED_SERVICES: usize = 3;
const NAMED_GROUPS: usize = 8;

/// The annual estimate of a design, against one in which these services have `failback: immediate`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MissingFailback {
    /// Without their places.
    pub services: Vec<String>,
    /// Every user group. The first gains most by a failback, and those that lose by it follow. There is at least one.
    pub groups: Vec<FailbackEffect>,
    /// By how much a failback lowers the expected cost per year; none if nothing has a price.
    pub saving: Option<f64>,
}

impl RemarkData for MissingFailback {
    const KIND: &'static str = "missing_failback";
}

/// The downtime of one user group, in seconds per year.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FailbackEffect {
    pub users: String,
    pub downtime: f64,
    pub with_failback: f64,
    /// What `with_failback` stays below, if it is too imprecise to be given by itself.
    #[serde(default)]
    pub upper_limit: Option<f64>,
}

impl FailbackEffect {
    /// Negative if a failback adds downtime.
    pub fn saved(&self) -> f64 {
        self.downtime - self.with_failback
    }

    /// `13 min`. An imprecise figure is `under 17 s`, or `about 13 min` if it is above 0 and its limit shows no saving.
    pub fn with_failback_text(&self) -> String {
        match self.upper_limit {
            None => time(self.with_failback),
            Some(limit) if limit < self.downtime || self.with_failback == 0.0 => format!("under {}", time(limit)),
            Some(_) => format!("about {}", time(self.with_failback)),
        }
    }
}

impl MissingFailback {
    /// `db never fails back, which costs staff 36 min of downtime a year (with a failback: staff 49 min → 13 min)`.
    /// `equal_users` has, by user group, the number of equal ones that it stands for.
    pub fn text(&self, equal_users: &BTreeMap<String, u32>) -> String {
        let services = some_of(&self.services, NAMED_SERVICES);
        let verb = if self.services.len() == 1 { "fails" } else { "fail" };
        let Some(first) = self.groups.first() else { return format!("{services} never {verb} back") };
        let count = |group: &FailbackEffect| equal_users.get(&group.users).copied().unwrap_or(1);
        let change = |group: &FailbackEffect| {
            let users = with_others(&group.users, count(group));
            format!("{users} {} → {}", time(group.downtime), group.with_failback_text())
        };
        let about = if first.upper_limit.is_some() { "about " } else { "" };
        format!(
            "{services} never {verb} back, which costs {} {about}{} of downtime a year (with a failback: {})",
            with_others(&first.users, count(first)),
            time(first.saved()),
            some_of(self.groups.iter().map(change), NAMED_GROUPS)
        )
    }
}
