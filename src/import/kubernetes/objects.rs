//! The objects of all inputs, by kind, namespace and name.

use crate::import::document::Json;
use crate::import::topology::{Disposition, Topology};
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A Deployment, StatefulSet, DaemonSet, ReplicaSet or ReplicationController.
    Controller,
    Pod,
    Node,
    Service,
    /// An Ingress, or a route of the Gateway API.
    Ingress,
    ConfigMap,
    Autoscaler,
    DisruptionBudget,
    Postgres,
    Kafka,
    KafkaNodePool,
    Irrelevant,
    Unknown,
}

const IRRELEVANT: &str = "Secret ServiceAccount Role RoleBinding ClusterRole ClusterRoleBinding Namespace NetworkPolicy \
    Job CronJob Endpoints EndpointSlice Event Lease LimitRange ResourceQuota PriorityClass StorageClass IngressClass \
    PersistentVolume PersistentVolumeClaim ControllerRevision CustomResourceDefinition ServiceMonitor PodMonitor \
    PrometheusRule Certificate Issuer ClusterIssuer KafkaUser StrimziPodSet";

impl Kind {
    fn of(kind: &str, object: &Json) -> Self {
        let version = object.get("apiVersion").text().unwrap_or_default();
        let group = version.split_once('/').map(|(group, _)| group).filter(|group| group.contains('.'));
        match (group.filter(|group| !group.ends_with("networking.k8s.io")), kind) {
            (None, "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet" | "ReplicationController") => {
                Self::Controller
            }
            (None, "Pod") if is_transient(object) => Self::Irrelevant,
            (None, "Pod") => Self::Pod,
            (None, "Node") => Self::Node,
            (None, "Service") if object.at("spec.type").text() != Some("ExternalName") => Self::Service,
            (None, "Ingress" | "HTTPRoute" | "GRPCRoute") => Self::Ingress,
            (None, "ConfigMap") => Self::ConfigMap,
            (None, "HorizontalPodAutoscaler") => Self::Autoscaler,
            (None, "PodDisruptionBudget") => Self::DisruptionBudget,
            (Some("postgresql.cnpg.io"), "Cluster") => Self::Postgres,
            (Some("kafka.strimzi.io"), "Kafka") => Self::Kafka,
            (Some("kafka.strimzi.io"), "KafkaNodePool") => Self::KafkaNodePool,
            _ if IRRELEVANT.split(' ').any(|known| known == kind) => Self::Irrelevant,
            _ => Self::Unknown,
        }
    }
}

fn is_transient(pod: &Json) -> bool {
    matches!(pod.at("status.phase").text(), Some("Succeeded" | "Failed"))
        || pod.at("metadata.ownerReferences.kind").text() == Some("Job")
        || pod.at("metadata.deletionTimestamp").exists()
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Name<'a> {
    pub namespace: &'a str,
    pub name: &'a str,
    /// As written, such as `Deployment`.
    pub kind: &'a str,
}

impl<'a> Name<'a> {
    pub fn label(self) -> String {
        match self.namespace {
            "default" => format!("{} {}", self.kind, self.name),
            namespace => format!("{} {namespace}/{}", self.kind, self.name),
        }
    }

    /// The object in the same namespace that a `{kind, name}` reference means.
    pub fn sibling(self, reference: &'a Json) -> Option<Self> {
        Some(Self { kind: reference.get("kind").text()?, name: reference.get("name").text()?, ..self })
    }
}

#[derive(Default)]
pub(super) struct Objects<'a> {
    by_kind: BTreeMap<Kind, BTreeMap<Name<'a>, &'a Json<'a>>>,
    pub duplicates: Vec<String>,
}

impl<'a> Objects<'a> {
    pub fn new(documents: &[&'a Json<'a>]) -> Self {
        let mut objects = Self::default();
        documents.iter().for_each(|document| objects.add(document, ""));
        objects
    }

    /// The items of a typed list, such as a `PodList`, do not repeat their kind.
    fn add(&mut self, object: &'a Json<'a>, listed: &'a str) {
        let kind = object.get("kind").text().unwrap_or(listed);
        if let Some(listed) = kind.strip_suffix("List").filter(|_| object.get("items").exists()) {
            return object.get("items").items().iter().for_each(|item| self.add(item, listed));
        }
        let text = |key| object.get("metadata").get(key).text();
        let name = text("name").or(text("generateName")).unwrap_or("unnamed");
        let name = Name { kind, name, namespace: text("namespace").unwrap_or("default") };
        if self.by_kind.entry(Kind::of(kind, object)).or_default().insert(name, object).is_some() {
            self.duplicates.push(name.label());
        }
    }

    pub fn all(&self, kind: Kind) -> impl Iterator<Item = (Name<'a>, &'a Json<'a>)> {
        self.by_kind.get(&kind).into_iter().flatten().map(|(name, object)| (*name, *object))
    }

    pub fn get(&self, kind: Kind, name: Name<'a>) -> Option<&'a Json<'a>> {
        self.by_kind.get(&kind)?.get(&name).copied()
    }

    /// The Kafka cluster that a node pool or a pod belongs to, if it is in the input.
    pub fn kafka_of(&self, name: Name<'a>, object: &'a Json<'a>) -> Option<Name<'a>> {
        let cluster =
            Name { kind: "Kafka", name: object.at("metadata.labels").get("strimzi.io/cluster").text()?, ..name };
        self.get(Kind::Kafka, cluster).map(|_| cluster)
    }

    pub fn account(&self, topology: &mut Topology) {
        for &kind in self.by_kind.keys() {
            for (name, object) in self.all(kind) {
                let disposition = match kind {
                    Kind::Irrelevant => Disposition::Irrelevant,
                    Kind::Unknown => Disposition::NotUnderstood,
                    Kind::KafkaNodePool if self.kafka_of(name, object).is_none() => Disposition::NotUnderstood,
                    _ => Disposition::Imported,
                };
                topology.account(name.kind, &name.label(), disposition);
            }
        }
    }
}

/// Whether labels have all the keys and values of a selector.
pub(super) fn has_labels(labels: &Json, selector: &Json) -> bool {
    selector.entries().all(|(key, value)| labels.get(key) == value)
}

/// Whether labels satisfy the `matchLabels` and `matchExpressions` of a selector.
pub(super) fn satisfies(labels: &Json, selector: &Json) -> bool {
    let holds = |expression: &Json| {
        let label = labels.get(expression.get("key").text().unwrap_or_default());
        let is_listed = expression.get("values").items().contains(label);
        match expression.get("operator").text() {
            Some("In") => is_listed,
            Some("NotIn") => !is_listed,
            Some("DoesNotExist") => !label.exists(),
            _ => label.exists(),
        }
    };
    has_labels(labels, selector.get("matchLabels")) && selector.get("matchExpressions").items().iter().all(holds)
}
