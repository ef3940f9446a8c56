//! The parts of a system, each with its tracks.

use super::track::TrackId;
use crate::failure::topology::{Caller, Role, Status};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Scene {
    pub services: BTreeMap<String, ServiceScene>,
    pub users: BTreeMap<String, Users>,
    /// By unit: all user groups together.
    pub totals: BTreeMap<String, Total>,
    /// By site or zone: 1 while it is down, and otherwise 0.
    pub places_down: BTreeMap<String, TrackId>,
    pub links_down: BTreeMap<String, TrackId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ServiceScene {
    /// (time, status from then on). The first is that before the failure.
    pub status: Vec<(f64, Status)>,
    /// The utilization of the service's busiest instance; none without a capacity.
    pub utilization: Option<TrackId>,
    /// By site: the load of its instances there.
    pub loads: BTreeMap<String, TrackId>,
    pub instances: Vec<Instances>,
    pub inbound: Vec<Flow>,
    /// (time, source from then on) of its restores, such as `backup nightly`. Empty if there is none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub restores: Vec<(f64, Option<String>)>,
}

/// Instances of one service that are alike throughout.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Instances {
    /// Among the instances of the service, from 0.
    pub positions: Vec<u32>,
    /// (time, condition from then on). The first is that before the failure. None for an unused autoscaling slot.
    pub conditions: Vec<(f64, Option<Condition>)>,
    /// Per instance.
    pub load: TrackId,
    pub utilization: Option<TrackId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Condition {
    pub status: Status,
    pub place: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// Not stated for a large service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// Whether it is up, but lacks a dependency or its data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_blocked: bool,
    /// Whether it is full, and turns users away.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_refusing: bool,
    /// The demand on its pool as a share of the capacity, while all servers with load refuse users.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offered: Option<f64>,
    /// The seconds by which a delayed replica trails its primary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delay: Option<u32>,
}

/// Like `topology::Traffic`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Flow {
    pub from: Caller,
    pub from_site: Option<String>,
    pub to_site: Option<String>,
    pub load: TrackId,
}

/// The three add up to the active users.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Users {
    /// With full service and every feature.
    pub served: TrackId,
    pub degraded: TrackId,
    pub down: TrackId,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Total {
    pub users: Users,
    /// By feature: the users who lack it, including those who are down.
    pub lacking: BTreeMap<String, TrackId>,
}

impl Scene {
    /// A service that turns users away at some time.
    pub fn refusing_service(&self) -> Option<&str> {
        let refuses =
            |alike: &Instances| alike.conditions.iter().flat_map(|(_, step)| step).any(|step| step.is_refusing);
        self.services.iter().find(|(_, service)| service.instances.iter().any(refuses)).map(|(name, _)| &**name)
    }

    pub fn tracks_mut(&mut self) -> Vec<&mut TrackId> {
        let mut all = Vec::new();
        for service in self.services.values_mut() {
            all.extend(&mut service.utilization);
            all.extend(service.loads.values_mut());
            for instances in &mut service.instances {
                all.push(&mut instances.load);
                all.extend(&mut instances.utilization);
            }
            for flow in &mut service.inbound {
                all.push(&mut flow.load);
            }
        }
        for users in self.users.values_mut() {
            all.extend(users.tracks_mut());
        }
        for total in self.totals.values_mut() {
            all.extend(total.users.tracks_mut());
            all.extend(total.lacking.values_mut());
        }
        all.extend(self.places_down.values_mut());
        all.extend(self.links_down.values_mut());
        all
    }
}

impl Users {
    fn tracks_mut(&mut self) -> [&mut TrackId; 3] {
        [&mut self.served, &mut self.degraded, &mut self.down]
    }
}
