//! Indexes the Kubernetes objects of all inputs by kind, namespace and name.

use crate::import::attributes;
use crate::import::document::Json;
use crate::import::topology::{Disposition, Topology};
use std::collections::BTreeMap;

/// The kinds of objects, as far as the import tells them apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ObjectKind {
    /// A Deployment, StatefulSet, DaemonSet, ReplicaSet or ReplicationController.
    Controller,
    Pod,
    /// A pod of a Job that has not ended. It becomes no service, but takes room on its node.
    JobPod,
    LimitRange,
    Node,
    Service,
    /// A Service of type ExternalName that names another Service.
    Alias,
    /// An Ingress, or a route of the Gateway API.
    Ingress,
    /// An IngressClass, or a Gateway.
    Class,
    ConfigMap,
    Claim,
    Volume,
    StorageClass,
    Autoscaler,
    DisruptionBudget,
    Postgres,
    Pooler,
    /// A Backup or ScheduledBackup of CloudNativePG.
    Backup,
    Kafka,
    KafkaNodePool,
    KafkaTopic,
    /// An object that has no bearing on availability.
    Irrelevant,
    Unknown,
}

const IRRELEVANT: &str = "Secret ServiceAccount Role RoleBinding ClusterRole ClusterRoleBinding Namespace \
    NetworkPolicy Job CronJob Endpoints EndpointSlice Event Lease ResourceQuota PriorityClass \
    GatewayClass ControllerRevision CustomResourceDefinition ServiceMonitor PodMonitor \
    PrometheusRule Certificate Issuer ClusterIssuer KafkaUser StrimziPodSet";

impl ObjectKind {
    fn of(kind: &str, object: &Json) -> Self {
        let version = object.get("apiVersion").text().unwrap_or_default();
        let group = version.split_once('/').map(|(group, _)| group);
        // The API groups that are built into Kubernetes, and the Gateway API, do not count as custom.
        let custom_group = group
            .filter(|group| group.contains('.') && !group.ends_with("networking.k8s.io") && *group != "storage.k8s.io");
        match (custom_group, kind) {
            _ if hook(object).is_some_and(|events| events.contains("test")) => Self::Irrelevant,
            (None, "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet" | "ReplicationController") => {
                Self::Controller
            }
            (None, "Pod") if is_transient(object) => Self::Irrelevant,
            (None, "Pod") if object.at("metadata.ownerReferences.kind").text() == Some("Job") => Self::JobPod,
            (None, "LimitRange") => Self::LimitRange,
            (None, "Pod") => Self::Pod,
            (None, "Node") => Self::Node,
            (None, "Service") if object.at("spec.type").text() != Some("ExternalName") => Self::Service,
            (None, "Service") if object.at("spec.externalName").strings().any(|host| host.contains(".svc")) => {
                Self::Alias
            }
            (None, "Ingress" | "HTTPRoute" | "GRPCRoute") => Self::Ingress,
            (None, "IngressClass") => Self::Class,
            (None, "Gateway") if version.starts_with("gateway.") => Self::Class,
            (None, "PersistentVolumeClaim") => Self::Claim,
            (None, "PersistentVolume") => Self::Volume,
            (None, "StorageClass") => Self::StorageClass,
            (None, "ConfigMap") => Self::ConfigMap,
            (None, "HorizontalPodAutoscaler") => Self::Autoscaler,
            (None, "PodDisruptionBudget") => Self::DisruptionBudget,
            (Some("postgresql.cnpg.io"), "Cluster") => Self::Postgres,
            (Some("postgresql.cnpg.io"), "Backup" | "ScheduledBackup") => Self::Backup,
            (Some("postgresql.cnpg.io"), "Pooler") => Self::Pooler,
            (Some("kafka.strimzi.io"), "Kafka") => Self::Kafka,
            (Some("kafka.strimzi.io"), "KafkaNodePool") => Self::KafkaNodePool,
            (Some("kafka.strimzi.io"), "KafkaTopic") => Self::KafkaTopic,
            _ if IRRELEVANT.split(' ').any(|known| known == kind) => Self::Irrelevant,
            _ => Self::Unknown,
        }
    }
}

/// Returns the events of a release at which Helm creates an object, if the object is a hook.
pub(super) fn hook<'a>(object: &'a Json) -> Option<&'a str> {
    object.at("metadata.annotations").get("helm.sh/hook").text()
}

/// Returns whether a pod is a Helm hook, has ended, or is being deleted.
fn is_transient(pod: &Json) -> bool {
    hook(pod).is_some()
        || matches!(pod.at("status.phase").text(), Some("Succeeded" | "Failed"))
        || pod.at("metadata.deletionTimestamp").exists()
}

/// The identity of an object.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct ObjectName<'a> {
    pub namespace: &'a str,
    pub name: &'a str,
    /// The kind as the manifest writes it, such as `Deployment`.
    pub kind: &'a str,
}

impl<'a> ObjectName<'a> {
    /// Returns the name of an object outside all namespaces.
    pub fn global(kind: &'a str, name: &'a str) -> Self {
        Self { namespace: "default", name, kind }
    }

    /// Returns the text by which messages refer to the object.
    pub fn label(self) -> String {
        match self.namespace {
            "default" => format!("{} {}", self.kind, self.name),
            namespace => format!("{} {namespace}/{}", self.kind, self.name),
        }
    }

    /// Returns the object in the same namespace that a `{kind, name}` reference means.
    pub fn sibling(self, reference: &'a Json) -> Option<Self> {
        Some(Self { kind: reference.get("kind").text()?, name: reference.get("name").text()?, ..self })
    }
}

#[derive(Default)]
pub(super) struct Objects<'a> {
    by_kind: BTreeMap<ObjectKind, BTreeMap<ObjectName<'a>, &'a Json<'a>>>,
    pub duplicates: Vec<String>,
}

impl<'a> Objects<'a> {
    pub fn new(documents: &[&'a Json<'a>]) -> Self {
        let mut objects = Self::default();
        for document in documents {
            objects.add(document, "");
        }
        objects
    }

    /// Adds an object, or the items of a list. The items of a typed list, such as a `PodList`, do not repeat their
    /// kind, so `listed_kind` gives it. The `items` of an empty list may be null.
    fn add(&mut self, object: &'a Json<'a>, listed_kind: &'a str) {
        let kind = object.get("kind").text().unwrap_or(listed_kind);
        if let Some(listed_kind) = kind.strip_suffix("List")
            && object.entries().any(|(key, _)| key == "items")
        {
            for item in object.get("items").items() {
                self.add(item, listed_kind);
            }
            return;
        }
        let text = |key| object.get("metadata").get(key).text();
        let name = text("name").or(text("generateName")).unwrap_or("unnamed");
        // Helm charts often state a namespace for cluster-wide objects, which Kubernetes ignores.
        let is_global = matches!(kind, "PersistentVolume" | "StorageClass" | "IngressClass");
        let namespace = if is_global { "default" } else { text("namespace").unwrap_or("default") };
        let name = ObjectName { kind, name, namespace };
        let replaced = self.by_kind.entry(ObjectKind::of(kind, object)).or_default().insert(name, object);
        if replaced.is_some() {
            self.duplicates.push(name.label());
        }
    }

    pub fn all(&self, kind: ObjectKind) -> impl Iterator<Item = (ObjectName<'a>, &'a Json<'a>)> {
        self.by_kind.get(&kind).into_iter().flatten().map(|(name, object)| (*name, *object))
    }

    pub fn get(&self, kind: ObjectKind, name: ObjectName) -> Option<&'a Json<'a>> {
        let all: &BTreeMap<ObjectName, _> = self.by_kind.get(&kind)?;
        all.get(&name).copied()
    }

    /// Returns the Kafka cluster that a node pool or a pod belongs to, if it is in the input.
    pub fn kafka_of(&self, name: ObjectName<'a>, object: &'a Json<'a>) -> Option<ObjectName<'a>> {
        let cluster =
            ObjectName { kind: "Kafka", name: object.at("metadata.labels").get("strimzi.io/cluster").text()?, ..name };
        self.get(ObjectKind::Kafka, cluster).map(|_| cluster)
    }

    /// Returns the Kafka cluster of a topic, which may be in another namespace that the cluster watches.
    pub fn kafka_of_topic(&self, name: ObjectName<'a>, topic: &'a Json<'a>) -> Option<ObjectName<'a>> {
        let stated = topic.at("metadata.labels").get("strimzi.io/cluster").text()?;
        let watches_topic = |(cluster, kafka): &(ObjectName, &Json)| {
            let watched = kafka.at("spec.entityOperator.topicOperator.watchedNamespace").text();
            cluster.name == stated && watched.unwrap_or(cluster.namespace) == name.namespace
        };
        self.all(ObjectKind::Kafka).find(watches_topic).map(|(cluster, _)| cluster)
    }

    /// Records what became of each object, and warns about the attributes that are not modeled.
    pub fn record_dispositions(&self, topology: &mut Topology) {
        for &kind in self.by_kind.keys() {
            for (name, object) in self.all(kind) {
                let disposition = match kind {
                    ObjectKind::Irrelevant | ObjectKind::JobPod => Disposition::Irrelevant,
                    ObjectKind::Unknown => Disposition::NotUnderstood,
                    ObjectKind::KafkaNodePool if self.kafka_of(name, object).is_none() => Disposition::NotUnderstood,
                    ObjectKind::KafkaTopic if self.kafka_of_topic(name, object).is_none() => Disposition::NotUnderstood,
                    _ => Disposition::Imported,
                };
                // A pod is examined as the template of its workload.
                if matches!(disposition, Disposition::Imported) && kind != ObjectKind::Pod {
                    let owner = if kind == ObjectKind::KafkaNodePool {
                        self.kafka_of(name, object).unwrap_or(name)
                    } else {
                        name
                    };
                    attributes::warn(name.kind, object, &|_| false, &owner.label(), topology);
                }
                topology.record_disposition(name.kind, &name.label(), disposition);
            }
        }
    }
}
