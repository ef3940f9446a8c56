//! Sets of equal pods: from their controllers, or else from the pods themselves.

use super::objects::{Kind, Name, Objects, hook};
use super::rules::Rules;
use crate::import::attributes;
use crate::import::document::Json;
use crate::import::images::{Product, product};
use crate::import::topology::{Origin, Topology};
use hadr_core::ordering::SharedSort;
use serde_json::Value;
use std::collections::HashMap;

pub(super) struct Workload<'a> {
    pub id: Name<'a>,
    /// Distinguishes several workloads of one object, such as `-controllers`.
    pub suffix: &'static str,
    pub source: String,
    /// None means one on each node.
    pub replicas: Option<usize>,
    pub origin: Origin,
    /// The replicas that are wanted beyond `replicas`, but are not ready.
    pub not_ready: usize,
    /// The ready pods by the status of its controller. Its pods take precedence if they are in the input.
    pub reported_ready: Option<usize>,
    /// Whether none of its pods is ready. A scenario has no service without instances, so `replicas` has them.
    pub is_down: bool,
    /// The pod template, or one of the pods.
    pub pod: &'a Json<'a>,
    /// The template of a controller; null for an operator, and for pods without their controller.
    pub template: &'a Json<'a>,
    /// Its pods in the input, in the order of their numbers.
    pub pods: Vec<&'a Json<'a>>,
    /// The parts of an operator's object whose `resources` go to its pods, one for each kind of pod.
    pub sized_by: Vec<&'a Json<'a>>,
    pub rules: Rules<'a>,
    /// The volumes that each pod gets for itself.
    pub claims: Vec<ClaimTemplate<'a>>,
    pub product: Option<Product>,
    pub is_hook: bool,
    /// The `failover` that an operator provides; null otherwise.
    pub failover: (Value, Origin),
    /// Its `backups`, without their place; or null.
    pub backups: Value,
    /// Endings of the Services that an operator creates for it, such as `-rw`.
    pub endpoints: &'static [&'static str],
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

/// The suffix of the workload that votes for the one with the same `id`.
pub(super) const CONTROLLERS: &str = "-controllers";
/// Together these stay within the language's 63 members and voters of a failover group.
pub(super) const MAX_MEMBERS: usize = 54;
pub(super) const MAX_VOTERS: usize = 9;

impl<'a> Workload<'a> {
    pub fn new(id: Name<'a>, pod: &'a Json<'a>, replicas: Option<usize>, origin: Origin) -> Self {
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
            failover: (Value::Null, Origin::Read("the operator's settings")),
            backups: Value::Null,
            endpoints: &[],
        }
    }

    /// A database or broker of an operator, with at most `limit` pods and volumes of this class.
    pub fn operated(
        id: Name<'a>,
        (count, limit): (usize, usize),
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

pub(super) fn find<'a>(objects: &Objects<'a>, topology: &mut Topology) -> Vec<Workload<'a>> {
    let target = |(name, scaler): (Name<'a>, &'a Json<'a>)| {
        let target = name.sibling(scaler.at("spec.scaleTargetRef"));
        let target = target.filter(|target| objects.get(Kind::Controller, *target).is_some());
        if target.is_none() {
            topology.warn("these scale no controller in the input", &name.label());
        }
        Some((target?, scaler.get("spec")))
    };
    let scalers: HashMap<Name, &Json> = objects.all(Kind::Autoscaler).filter_map(target).collect();
    let controllers = objects.all(Kind::Controller).filter(|(name, _)| top_controller(objects, *name) == *name);
    let workloads = controllers.map(|(name, controller)| {
        let spec = controller.get("spec");
        let template = controller.at("spec.template");
        let mut size = match spec.get("replicas").count() {
            Some(replicas) => (replicas, Origin::Read("replicas")),
            None if spec.get("replicas").exists() => (1, Origin::Guessed("replicas is not a usable number")),
            None => (1, Origin::Read("the default of replicas")),
        };
        // Scaling a workload to zero turns its autoscaler off.
        if let Some(scaler) = scalers.get(&name)
            && size.0 > 0
        {
            size = topology.scale(
                size,
                scaler.get("minReplicas").count(),
                scaler.get("maxReplicas").positive(),
                &name.label(),
            );
        }
        let (replicas, origin) =
            if name.kind == "DaemonSet" { (None, Origin::Read("DaemonSet")) } else { (Some(size.0), size.1) };
        attributes::warn("Pod", template, &|_| false, &name.label(), topology);
        let claims = spec.get("volumeClaimTemplates").items().iter().map(ClaimTemplate::of).collect();
        Workload {
            template,
            claims,
            is_hook: hook(controller).is_some(),
            reported_ready: reported_ready(controller),
            ..Workload::new(name, template, replicas, origin)
        }
    });
    workloads.collect()
}

/// The number of its pods that a controller reports as ready, if it reports any pods. It omits a count of 0.
fn reported_ready(controller: &Json) -> Option<usize> {
    controller.at("status.replicas").positive()?;
    Some(controller.at("status.readyReplicas").count().unwrap_or(0))
}

/// The Deployment of a ReplicaSet, if the input has both.
fn top_controller<'a>(objects: &Objects<'a>, name: Name<'a>) -> Name<'a> {
    let owner = objects
        .get(Kind::Controller, name)
        .and_then(|controller| name.sibling(controller.at("metadata.ownerReferences")));
    owner.filter(|owner| name.kind == "ReplicaSet" && objects.get(Kind::Controller, *owner).is_some()).unwrap_or(name)
}

/// Records where pods run. Pods whose controller is not in the input form workloads of their own.
pub(super) fn attach_pods<'a>(objects: &Objects<'a>, workloads: &mut Vec<Workload<'a>>, topology: &mut Topology) {
    let declared = workloads.len();
    let mut positions: HashMap<_, usize> = workloads.iter().map(|one| (one.id, one.suffix)).zip(0..).collect();
    for (name, pod) in objects.all(Kind::Pod) {
        for owner in owners(objects, name, pod) {
            let position = *positions.entry(owner).or_insert_with(|| {
                let mut workload = Workload::new(owner.0, pod, Some(0), Origin::Read("its Pods"));
                // The scheduler has set this one.
                workload.rules.node_name = &Json::Null;
                attributes::warn("Pod", pod, &|_| false, &workload.source, topology);
                workloads.push(Workload { suffix: owner.1, ..workload });
                workloads.len() - 1
            });
            let workload = &mut workloads[position];
            workload.replicas = workload.replicas.map(|count| count + usize::from(position >= declared));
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
        // Names are in alphabetical order so far, which puts `db-10` before `db-2`.
        workload.pods.shared_sort_by_key(|pod| pod.at("metadata.name").text().map(str::len));
    }
    workloads.shared_sort_by_key(|workload| (workload.id, workload.suffix));
}

/// The workloads of a pod. A Kafka node may be both a broker and a controller.
fn owners<'a>(objects: &Objects<'a>, name: Name<'a>, pod: &'a Json<'a>) -> Vec<(Name<'a>, &'static str)> {
    let label = |key| pod.at("metadata.labels").get(key).text();
    // Static pods are owned by their Node.
    let owner = name.sibling(pod.at("metadata.ownerReferences")).filter(|owner| owner.kind != "Node").unwrap_or(name);
    if owner.kind == "StrimziPodSet"
        && let Some(kafka) = objects.kafka_of(name, pod)
    {
        let is_zookeeper = owner.name.ends_with("-zookeeper");
        let votes = is_zookeeper || label("strimzi.io/controller-role") == Some("true");
        let serves = !is_zookeeper && label("strimzi.io/broker-role") != Some("false");
        return [votes.then_some((kafka, CONTROLLERS)), serves.then_some((kafka, ""))].into_iter().flatten().collect();
    }
    let owner = match owner.name.rsplit_once('-') {
        _ if objects.get(Kind::Controller, owner).is_some() => top_controller(objects, owner),
        Some((name, hash))
            if owner.kind == "ReplicaSet" && label("pod-template-hash").is_none_or(|stated| stated == hash) =>
        {
            Name { kind: "Deployment", name, ..owner }
        }
        _ => owner,
    };
    vec![(owner, "")]
}
