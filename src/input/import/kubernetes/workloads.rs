//! Finds the *workloads* of a cluster. A workload is a set of equal pods, and becomes one service.
//!
//! It is read from its controller, such as a Deployment or a StatefulSet. Pods whose controller is not in the input are
//! grouped into workloads by their owner.

use super::objects::{ObjectKind, ObjectName, Objects, hook};
use super::rules::Rules;
use crate::import::attributes;
use crate::import::document::Json;
use crate::import::images::{Product, product};
use crate::import::topology::{InstanceCount, Origin, Topology};
use serde_json::Value;
use std::collections::HashMap;

pub(super) struct Workload<'a> {
    pub id: ObjectName<'a>,
    /// Distinguishes several workloads of one object, such as `-controllers`.
    pub suffix: &'static str,
    /// The text by which messages refer to the workload.
    pub source: String,
    /// The number of pods, or `None` if there is one on each node.
    pub replicas: Option<usize>,
    /// Where [`Self::replicas`] comes from.
    pub origin: Origin,
    /// How many pods are wanted beyond [`Self::replicas`], but are not ready.
    pub not_ready: usize,
    /// How many pods are ready, by the status of the controller. The pods take precedence if they are in the input.
    pub reported_ready: Option<usize>,
    /// Whether none of the pods is ready. [`Self::replicas`] then still counts all pods, because a scenario cannot have
    /// a service without instances.
    pub is_down: bool,
    /// The pod template, or one of the pods.
    pub pod: &'a Json<'a>,
    /// The template of a controller. It is null for an operator, and for pods without their controller.
    pub template: &'a Json<'a>,
    /// The workload's pods in the input, in the order of their numbers.
    pub pods: Vec<&'a Json<'a>>,
    /// The parts of an operator's object whose `resources` go to its pods, one for each kind of pod.
    pub sized_by: Vec<&'a Json<'a>>,
    pub rules: Rules<'a>,
    /// The volumes that each pod gets for itself.
    pub claims: Vec<ClaimTemplate<'a>>,
    pub product: Option<Product>,
    /// Whether Helm creates the workload only for an event of a release.
    pub is_hook: bool,
    /// The `failover` setting that an operator provides, or null.
    pub failover: Value,
    pub failover_origin: Origin,
    /// The `backups` setting without the place of the backups, or null.
    pub backups: Value,
    /// The endings of the Services that an operator creates for the workload, such as `-rw`.
    pub endpoints: &'static [&'static str],
}

/// The identity of a workload: the fields [`Workload::id`] and [`Workload::suffix`].
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct WorkloadKey<'a> {
    id: ObjectName<'a>,
    suffix: &'static str,
}

#[derive(Clone, Copy)]
pub(super) struct ClaimTemplate<'a> {
    pub name: &'a str,
    pub class: &'a Json<'a>,
    pub access_modes: &'a Json<'a>,
}

impl<'a> ClaimTemplate<'a> {
    pub fn of(claim: &'a Json<'a>) -> Self {
        let name = claim.at("metadata.name").text().unwrap_or_default();
        let spec = claim.get("spec");
        Self { name, class: spec.get("storageClassName"), access_modes: spec.get("accessModes") }
    }
}

/// The suffix of the workload that holds the quorum for the main workload with the same `id`.
pub(super) const CONTROLLERS: &str = "-controllers";
/// The most members of a failover group. With [`MAX_VOTERS`], that is the 63 nodes that a scenario allows.
pub(super) const MAX_MEMBERS: usize = 54;
/// The most pods that only vote in a failover group.
pub(super) const MAX_VOTERS: usize = 9;

impl<'a> Workload<'a> {
    pub fn new(id: ObjectName<'a>, pod: &'a Json<'a>, replicas: Option<usize>, origin: Origin) -> Self {
        Self {
            id,
            suffix: "",
            source: id.label(),
            replicas,
            origin,
            not_ready: 0,
            reported_ready: None,
            is_down: false,
            pod,
            template: &Json::Null,
            pods: Vec::new(),
            sized_by: Vec::new(),
            rules: Rules::of(pod.get("spec"), pod.at("metadata.labels")),
            claims: Vec::new(),
            product: product(id.name, pod),
            is_hook: false,
            failover: Value::Null,
            failover_origin: Origin::Read("the operator's settings"),
            backups: Value::Null,
            endpoints: &[],
        }
    }

    /// Creates a database or broker of an operator, with `count` pods but at most `limit`, and volumes of this class.
    /// `attribute` names where the count is read from.
    pub fn operated(
        id: ObjectName<'a>,
        count: usize,
        limit: usize,
        attribute: &'static str,
        class: &'a Json<'a>,
    ) -> Self {
        let origin =
            if count > limit { Origin::Guessed("reduced to fit a failover group") } else { Origin::Read(attribute) };
        let claims = vec![ClaimTemplate { name: "", class, access_modes: &Json::Null }];
        Self { claims, product: Some(Product::Store), ..Self::new(id, &Json::Null, Some(count.min(limit)), origin) }
    }

    pub fn labels(&self) -> &'a Json<'a> {
        self.pod.at("metadata.labels")
    }
}

/// Returns a workload for each controller that no other controller in the input owns.
pub(super) fn find<'a>(objects: &Objects<'a>, topology: &mut Topology) -> Vec<Workload<'a>> {
    let autoscalers = autoscalers(objects, topology);
    let mut workloads = Vec::new();
    for (name, controller) in objects.all(ObjectKind::Controller) {
        if top_controller(objects, name) != name {
            continue;
        }
        let spec = controller.get("spec");
        let template = controller.at("spec.template");
        let mut size = stated_replicas(spec.get("replicas"));
        // Scaling a workload to zero turns its autoscaler off.
        if let Some(scaler) = autoscalers.get(&name)
            && size.count > 0
        {
            let min = scaler.get("minReplicas").count();
            let max = scaler.get("maxReplicas").positive();
            size = topology.scale(size, min, max, &name.label());
        }
        let workload = if name.kind == "DaemonSet" {
            Workload::new(name, template, None, Origin::Read("DaemonSet"))
        } else {
            Workload::new(name, template, Some(size.count), size.origin)
        };
        attributes::warn("Pod", template, &|_| false, &name.label(), topology);
        workloads.push(Workload {
            template,
            claims: spec.get("volumeClaimTemplates").items().iter().map(ClaimTemplate::of).collect(),
            is_hook: hook(controller).is_some(),
            reported_ready: reported_ready(controller, "replicas", "readyReplicas"),
            ..workload
        });
    }
    workloads
}

/// Returns the `spec` of each HorizontalPodAutoscaler, by the controller that it scales.
fn autoscalers<'a>(objects: &Objects<'a>, topology: &mut Topology) -> HashMap<ObjectName<'a>, &'a Json<'a>> {
    let mut by_target = HashMap::new();
    for (name, scaler) in objects.all(ObjectKind::Autoscaler) {
        if let Some(target) = name.sibling(scaler.at("spec.scaleTargetRef"))
            && objects.get(ObjectKind::Controller, target).is_some()
        {
            by_target.insert(target, scaler.get("spec"));
        } else {
            topology.warn("these scale no controller in the input", &name.label());
        }
    }
    by_target
}

fn stated_replicas(replicas: &Json) -> InstanceCount {
    match replicas.count() {
        Some(count) => InstanceCount { count, origin: Origin::Read("replicas") },
        None if replicas.exists() => {
            InstanceCount { count: 1, origin: Origin::Guessed("replicas is not a usable number") }
        }
        None => InstanceCount { count: 1, origin: Origin::Read("the default of replicas") },
    }
}

/// Returns the number of pods that a controller reports as ready, or `None` if it reports no pods at all. `total` and
/// `ready` are the keys of its status. A controller omits a ready count of 0.
pub(super) fn reported_ready(controller: &Json, total: &str, ready: &str) -> Option<usize> {
    let status = controller.get("status");
    status.get(total).positive()?;
    Some(status.get(ready).count().unwrap_or(0))
}

/// Returns the Deployment of a ReplicaSet if the input has both, and otherwise the controller itself.
fn top_controller<'a>(objects: &Objects<'a>, name: ObjectName<'a>) -> ObjectName<'a> {
    if name.kind == "ReplicaSet"
        && let Some(controller) = objects.get(ObjectKind::Controller, name)
        && let Some(owner) = name.sibling(controller.at("metadata.ownerReferences"))
        && objects.get(ObjectKind::Controller, owner).is_some()
    {
        return owner;
    }
    name
}

/// Adds each pod to its workload. Pods whose controller is not in the input form new workloads.
pub(super) fn attach_pods<'a>(objects: &Objects<'a>, workloads: &mut Vec<Workload<'a>>, topology: &mut Topology) {
    let with_controller = workloads.len();
    let keys = workloads.iter().map(|workload| WorkloadKey { id: workload.id, suffix: workload.suffix });
    let mut positions: HashMap<WorkloadKey, usize> = keys.zip(0..).collect();
    for (name, pod) in objects.all(ObjectKind::Pod) {
        for owner in owners(objects, name, pod) {
            let position = *positions.entry(owner).or_insert_with(|| {
                let mut workload = Workload::new(owner.id, pod, Some(0), Origin::Read("its Pods"));
                // The `nodeName` of a running pod is the scheduler's choice, and no rule.
                workload.rules.node_name = &Json::Null;
                attributes::warn("Pod", pod, &|_| false, &workload.source, topology);
                workloads.push(Workload { suffix: owner.suffix, ..workload });
                workloads.len() - 1
            });
            let workload = &mut workloads[position];
            // A workload without a controller has as many replicas as it has pods.
            if position >= with_controller
                && let Some(count) = &mut workload.replicas
            {
                *count += 1;
            }
            workload.pods.push(pod);
            if pod.at("spec.tolerations").exists() {
                workload.rules.tolerations = pod.at("spec.tolerations");
            }
            if !workload.pod.exists() {
                workload.pod = pod;
            }
        }
    }
    for workload in workloads.iter_mut() {
        // The pods are in alphabetical order, which puts `db-10` before `db-2`. A stable sort by length corrects that.
        workload.pods.sort_by_cached_key(|pod| pod.at("metadata.name").text().map(str::len));
    }
    workloads.sort_by_key(|workload| (workload.id, workload.suffix));
}

/// Returns the workloads that a pod belongs to. A Kafka node may be both a broker and a controller.
fn owners<'a>(objects: &Objects<'a>, name: ObjectName<'a>, pod: &'a Json<'a>) -> Vec<WorkloadKey<'a>> {
    let label = |key| pod.at("metadata.labels").get(key).text();
    // Static pods are owned by their Node.
    let owner = name.sibling(pod.at("metadata.ownerReferences")).filter(|owner| owner.kind != "Node").unwrap_or(name);
    if owner.kind == "StrimziPodSet"
        && let Some(kafka) = objects.kafka_of(name, pod)
    {
        let is_zookeeper = owner.name.ends_with("-zookeeper");
        let votes = is_zookeeper || label("strimzi.io/controller-role") == Some("true");
        let serves = !is_zookeeper && label("strimzi.io/broker-role") != Some("false");
        let mut owners = Vec::new();
        if votes {
            owners.push(WorkloadKey { id: kafka, suffix: CONTROLLERS });
        }
        if serves {
            owners.push(WorkloadKey { id: kafka, suffix: "" });
        }
        return owners;
    }
    let owner = match owner.name.rsplit_once('-') {
        _ if objects.get(ObjectKind::Controller, owner).is_some() => top_controller(objects, owner),
        // The ReplicaSet of a Deployment is named after it, with a hash at the end.
        Some((name, hash))
            if owner.kind == "ReplicaSet" && label("pod-template-hash").is_none_or(|stated| stated == hash) =>
        {
            ObjectName { kind: "Deployment", name, ..owner }
        }
        _ => owner,
    };
    vec![WorkloadKey { id: owner, suffix: "" }]
}
