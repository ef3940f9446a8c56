//! Holds the facts about a file that its completed scenario would not show otherwise.
//!
//! Once the defaults are filled in, a stated value looks like a default. Some behavior depends on the difference, so
//! these types record which keys the file states.

use super::names::Map;
use hadr_core::value::DataRate;
use serde::Serialize;
use std::collections::BTreeSet;

/// The person who takes the manual actions for which a scenario names nobody.
pub const ON_CALL: &str = "on-call";

/// The facts about a whole scenario that no key states.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Derived {
    /// The sites that a sample of the scenario leaves out, by the name of the equal site that stands for them. The map
    /// is empty unless the scenario is a sample; see [`crate::query::equal_sites`].
    pub omitted_sites: Map<Vec<String>>,
    /// Whether objectives cover an outage of the only site. They do if the design is compared with another design whose
    /// objectives cover the outages of its sites.
    pub covers_only_site: bool,
    /// Whether the file declares people, but not `on-call`.
    pub omits_on_call: bool,
    /// Whether the file declares the person `on-call`.
    pub declares_on_call: bool,
    /// Whether the managed services are outside the only site, which the file does not name.
    pub has_managed_outside: bool,
    /// Whether the scenario is a list of applications, as [`crate::query::list`] defines it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_list: bool,
    /// Whether the scenario is such a list, and has neither failure rates nor annual objectives.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_list_without_rates: bool,
    /// The bandwidths that a study tries for implied links, by the name of the link.
    #[serde(skip_serializing_if = "Map::is_empty")]
    pub implied_bandwidths: Map<DataRate>,
}

/// Records which keys about its recovery a service with `failover` states. A stated value takes precedence over a
/// default for the same job: for example, a stated lag of the members can replace the default lag of a copy. A value
/// from a product profile counts as a default.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub(crate) struct RecoveryKeys {
    /// Whether neither `decided_by` nor `forced_by` is stated.
    pub has_default_operator: bool,
    /// Whether `restore.decided_by` is not stated.
    pub has_default_restorer: bool,
    /// Whether the service has copies, and states the promotion time of its members.
    pub states_promotion: bool,
    /// Whether the service has copies, and states the time of a switchover.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub states_switchover: bool,
    /// Whether the service has copies, and states the lag of its members or the times of their batches.
    pub states_lag: bool,
    /// The names of the copies that state no `lag`.
    pub copies_without_lag: BTreeSet<String>,
    /// The names of the copies that state no `promoted_by`.
    pub copies_without_promoter: BTreeSet<String>,
    /// The copies that serve reads, because the file says that replicas or standbys do.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub readable_copies: BTreeSet<String>,
    /// The keys below `failover` whose times follow from `takes`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub parts_of_total: BTreeSet<&'static str>,
}

impl RecoveryKeys {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
