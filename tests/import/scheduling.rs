//! Where imported pods run, what they depend on, and when they come back.

use super::support::{
    assert_entry, assert_warns, calling, from_objects, model, object, recovery, service, study, workload,
};
use crate::support::read_text;
use hadr::import::Imported;
use serde_json::{Value, json};

pub const ZONE: &str = "topology.kubernetes.io/zone";
const HOST: &str = "kubernetes.io/hostname";
const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
/// The mean repair times, and the start of a pod.
pub const NODE_REPAIR: f64 = 21240.0 + 20.0;
pub const ZONE_REPAIR: f64 = 4.0 * 3600.0 + 20.0;
/// Detection, toleration and start.
pub const MOVE: f64 = 50.0 + 300.0 + 20.0;
/// The wait for the forced detach of a disk.
const DETACH: f64 = 360.0;

/// The nodes `m1`, `m2` and so on, each in the zone of its letter.
pub fn nodes(zones: &str) -> Vec<Value> {
    let node = |(number, zone)| {
        let name = format!("m{number}");
        json!({"kind": "Node", "metadata": {"name": name, "labels": {ZONE: zone, HOST: name}}})
    };
    (1..).zip(zones.chars()).map(node).collect()
}

fn managed(zones: &str) -> Vec<Value> {
    let mut nodes = nodes(zones);
    for node in &mut nodes {
        node["metadata"]["labels"]["cloud.google.com/gke-nodepool"] = "pool".into();
    }
    nodes
}

/// A cluster whose users enter `app`.
pub fn cluster(nodes: &[Value], objects: &[Value]) -> Imported {
    from_objects(&[nodes, objects, &[service("app", "LoadBalancer")]].concat())
}

#[track_caller]
pub fn outage(imported: &Imported, failure: &str) -> f64 {
    recovery(&study(imported, ""), failure, "app-users").round()
}

fn among(key: &str, values: &[&str]) -> Value {
    json!({"nodeSelectorTerms": [{"matchExpressions": [{"key": key, "operator": "In", "values": values}]}]})
}

fn toward(app: &str, key: &str) -> Value {
    json!({REQUIRED: [{"labelSelector": {"matchLabels": {"app": app}}, "topologyKey": key}]})
}

pub fn stateful(name: &str, replicas: usize, image: &str, class: Option<&str>) -> Value {
    let mut set = workload("StatefulSet", name, replicas, json!({"containers": [{"image": image}]}));
    set["spec"]["volumeClaimTemplates"] = json!([{"metadata": {"name": "disk"}, "spec": {"storageClassName": class}}]);
    set
}

#[test]
fn each_node_has_its_own_labels() {
    let mut nodes = nodes("xxxy");
    let app = [workload("Deployment", "app", 2, json!({"nodeSelector": {"gpu": "yes"}}))];
    nodes[1]["metadata"]["labels"]["gpu"] = "yes".into();
    // The nodes are numbered zone by zone: m1, m4, m2, m3.
    assert_eq!(outage(&cluster(&nodes, &app), "instance node/3"), NODE_REPAIR);
    nodes[2]["metadata"]["labels"]["gpu"] = "yes".into();
    let imported = cluster(&nodes, &app);
    assert!(imported.scenario.contains("# Nodes m2, m3"));
    assert_entry(&imported, "app", &["runs_on: node-2"]);
    assert_eq!(outage(&imported, "zone x"), ZONE_REPAIR);
}

#[test]
fn a_toleration_matches_key_value_and_effect() {
    let mut nodes = nodes("xy");
    nodes[1]["spec"]["taints"] = json!([{"key": "tier", "value": "gold", "effect": "NoSchedule"}]);
    for (toleration, matches) in [
        (json!({"key": "tier", "value": "gold"}), true),
        (json!({"key": "tier", "operator": "Exists"}), true),
        (json!({"operator": "Exists"}), true),
        (json!({"key": "tier", "value": "lead"}), false),
        (json!({"key": "tier"}), false),
        (json!({"key": "tier", "value": "gold", "effect": "NoExecute"}), false),
    ] {
        let imported = cluster(&nodes, &[workload("Deployment", "app", 2, json!({"tolerations": [toleration]}))]);
        assert_eq!(outage(&imported, "zone x"), if matches { 50.0 } else { ZONE_REPAIR }, "{toleration}");
    }
}

#[test]
fn pod_affinity_keeps_pods_together() {
    let with =
        |rule| cluster(&nodes("xxyy"), &[workload("Deployment", "app", 2, json!({"affinity": {"podAffinity": rule}}))]);
    assert_eq!(outage(&with(toward("app", HOST)), "instance node/1"), NODE_REPAIR);
    assert_eq!(outage(&with(toward("app", ZONE)), "instance node/1"), 50.0);
    assert_eq!(outage(&with(toward("app", ZONE)), "zone x"), ZONE_REPAIR);
    assert_warns(&with(toward("cache", HOST)), "`podAffinity`");
}

#[test]
fn anti_affinity_fits_zones_of_unequal_size() {
    let affinity =
        json!({"nodeAffinity": {REQUIRED: among(ZONE, &["x", "y"])}, "podAntiAffinity": toward("app", HOST)});
    let imported = cluster(&nodes("xyyz"), &[workload("Deployment", "app", 3, json!({"affinity": affinity}))]);
    assert_entry(&imported, "app", &["anti_affinity: host"]);
    assert_eq!(outage(&imported, "zone y"), 50.0);
}

#[test]
fn volumes_tie_pods_to_nodes_and_zones() {
    let with = |replicas, mode: &str, volume: Value| {
        let pod = json!({"volumes": [{"persistentVolumeClaim": {"claimName": "files"}}]});
        let claim = object("PersistentVolumeClaim", "files", json!({"volumeName": "pv", "accessModes": [mode]}));
        cluster(
            &nodes("xxyy"),
            &[workload("Deployment", "app", replicas, pod), claim, object("PersistentVolume", "pv", volume)],
        )
    };
    let at = |key, values| json!({"nodeAffinity": {"required": among(key, values)}});
    assert_eq!(outage(&with(1, "ReadWriteOnce", at(HOST, &["m3"])), "instance node/2"), NODE_REPAIR);
    assert_eq!(outage(&with(1, "ReadWriteOnce", at(ZONE, &["y"])), "instance node/2"), MOVE + DETACH);
    assert_eq!(outage(&with(1, "ReadWriteOnce", at(ZONE, &["y"])), "zone y"), ZONE_REPAIR);
    assert_eq!(outage(&with(1, "ReadWriteOnce", at(ZONE, &["x", "y"])), "zone x"), MOVE + DETACH);
    assert_eq!(outage(&with(1, "ReadWriteMany", json!({})), "zone x"), MOVE);
    assert_entry(&with(2, "ReadWriteOnce", json!({})), "app", &["hosts: [node/1, node/1]"]);
}

#[test]
fn each_pod_of_a_set_follows_its_own_volume() {
    let volume = |number: usize, key, value| {
        let claim = format!("disk-app-{number}");
        let spec = json!({"claimRef": {"name": claim}, "nodeAffinity": {"required": among(key, &[value])}});
        object("PersistentVolume", &format!("pv{number}"), spec)
    };
    let with = |first, second| cluster(&nodes("xxyy"), &[stateful("app", 2, "own", None), first, second]);
    assert_eq!(outage(&with(volume(0, ZONE, "y"), volume(1, ZONE, "y")), "zone y"), ZONE_REPAIR);
    let local = with(volume(0, HOST, "m4"), volume(1, HOST, "m2"));
    assert_entry(&local, "app", &["hosts: [node/4, node/3], reschedule: never"]);
}

#[test]
fn managed_nodes_are_replaced() {
    let app = [stateful("app", 1, "own", Some("regional"))];
    assert_eq!(outage(&cluster(&nodes("xy"), &app), "instance node/1"), NODE_REPAIR);
    assert_warns(&cluster(&[], &app), "repaired, not replaced");
    let zonal = cluster(&managed("xy"), &app);
    assert_eq!([outage(&zonal, "instance node/1"), outage(&zonal, "zone x")], [900.0 + 20.0, ZONE_REPAIR]);
    let parameters = json!({"replication-type": "regional-pd"});
    let class = json!({"kind": "StorageClass", "metadata": {"name": "regional"}, "parameters": parameters});
    assert_eq!(outage(&cluster(&managed("xy"), &[app[0].clone(), class]), "zone x"), 50.0 + 900.0 + 20.0);
}

#[test]
fn every_quorum_image_needs_a_majority() {
    let table = read_text("src/input/import/images.txt");
    let rows = table.lines().filter(|line| line.starts_with("quorum") || line.starts_with("majority"));
    for (kind, images) in rows.map(|line| line.split_once(':').unwrap()) {
        let set = |image| {
            cluster(&nodes("xxy"), &[stateful("app", 3, &format!("registry:5000/team/{image}:1.2@sha256:0"), None)])
        };
        let setting =
            kind.strip_prefix("quorum ").map_or("min_available: 2".into(), |profile| format!("failover: {profile}"));
        for image in images.split_whitespace() {
            assert_entry(&set(image), "app", &[&setting]);
        }
        // Patroni's quorum is that of the Kubernetes API.
        let seconds = outage(&set(images.split_whitespace().next().unwrap()), "zone x");
        assert_eq!(seconds >= ZONE_REPAIR, kind != "quorum patroni", "{kind}: {seconds}");
    }
    assert_warns(&cluster(&[], &[stateful("app", 3, "team/etcd-viewer", None)]), "any one replica");
}

#[test]
fn a_client_of_one_pod_needs_that_pod() {
    let by_name = object("Service", "writer", json!({"selector": {"statefulset.kubernetes.io/pod-name": "sql-1"}}));
    let by_index =
        object("Service", "second", json!({"selector": {"app": "sql", "apps.kubernetes.io/pod-index": "1"}}));
    let client = |address| {
        let app = workload("Deployment", "app", 3, calling("SQL_HOST", address));
        cluster(
            &nodes("xyz"),
            &[app, stateful("sql", 2, "own", None), service("sql", "ClusterIP"), by_name.clone(), by_index.clone()],
        )
    };
    for address in ["writer", "second", "sql-1.sql", "sql-1.sql.default.svc.cluster.local:5432"] {
        assert_eq!(["zone x", "zone y"].map(|zone| outage(&client(address), zone)), [50.0, ZONE_REPAIR], "{address}");
    }
    assert_entry(&client("sql-0.sql:5432,sql-1.sql:5432"), "app", &["needs: sql"]);
}

#[test]
fn users_pass_the_controller_of_their_ingress_class() {
    let controller = |name: &str, image: &str, class: &str| {
        let pod = json!({"containers": [{"image": image, "args": [format!("--ingress-class={class}")]}]});
        let mut objects = [workload("Deployment", name, 1, pod), service(name, "LoadBalancer")];
        for object in &mut objects {
            object["metadata"]["namespace"] = "edge".into();
        }
        objects
    };
    let with = |class: &str| {
        let ingress = object(
            "Ingress",
            "app",
            json!({"ingressClassName": class, "defaultBackend": {"service": {"name": "app"}}}),
        );
        let app = [workload("Deployment", "app", 3, json!({})), service("app", "ClusterIP"), ingress];
        let controllers =
            [controller("gate", "ingress-nginx/controller", "outer"), controller("cloud", "aws/controller", "alb")];
        from_objects(&[&nodes("xyz")[..], &app, &controllers.concat()].concat())
    };
    for class in ["outer", "nginx", ""] {
        assert_entry(&with(class), "app-users", &["needs: gate"]);
        assert!(!model(&with(class)).design().scenario.users.contains_key("gate-users"));
    }
    assert_eq!(outage(&with("outer"), "zone y"), MOVE);
    assert_warns(&with("alb"), "never fails: Ingress app");
}

#[test]
fn telemetry_is_no_hard_dependency() {
    let needs = |pod: Value, image: &str| {
        let other = workload("Deployment", "other", 1, json!({"containers": [{"image": image}]}));
        let imported = cluster(&[], &[workload("Deployment", "app", 1, pod), other, service("other", "ClusterIP")]);
        assert_ne!(imported.unreached.is_empty(), imported.warnings.concat().contains("telemetry"));
        imported.unreached.is_empty()
    };
    let arguments = |arguments: &[&str]| json!({"containers": [{"args": arguments}]});
    for variable in ["OTEL_EXPORTER_OTLP_ENDPOINT", "zipkinHost", "STATSD_ADDR"] {
        assert!(!needs(calling(variable, "other:9"), "own"), "{variable}");
    }
    assert!(!needs(calling("AGENT", "other:9"), "jaegertracing/all-in-one"));
    assert!(!needs(arguments(&["--tracing-url", "http://other"]), "own"));
    assert!(needs(arguments(&["--tracing=off", "--backend=other:9"]), "own"));
    assert!(needs(calling("CATALOGS_URL", "other:9"), "own") && needs(calling("METRICS_DB", "other:9"), "postgres"));
}

#[test]
fn autoscalers_and_probes_give_sizes_and_times() {
    let scaled = |replicas| {
        let range =
            json!({"scaleTargetRef": {"kind": "Deployment", "name": "app"}, "minReplicas": 2, "maxReplicas": 5});
        cluster(
            &[],
            &[workload("Deployment", "app", replicas, json!({})), object("HorizontalPodAutoscaler", "app", range)],
        )
    };
    for (replicas, setting) in [(1, "instances: 2"), (4, "instances: 4"), (8, "instances: 5")] {
        assert_entry(&scaled(replicas), "app", &[setting]);
    }
    let after = |seconds: usize| json!({"initialDelaySeconds": seconds});
    let pod = json!({"containers": [{"startupProbe": after(90), "readinessProbe": after(30)}]});
    assert_entry(&cluster(&[], &[workload("Deployment", "app", 1, pod)]), "app", &["start: 90 s"]);
}

#[test]
fn operators_have_their_own_keys() {
    let of = |group: &str, kind, name, spec| {
        let mut object = object(kind, name, spec);
        object["apiVersion"] = format!("{group}/v1").into();
        object
    };
    let spec = json!({
        "instances": 2, "failoverDelay": 40, "affinity": {"nodeSelector": {ZONE: "x"}},
        "backup": {"barmanObjectStore": {}, "retentionPolicy": "2w"},
    });
    let mut objects = vec![of("postgresql.cnpg.io", "Cluster", "app", spec)];
    assert_warns(&cluster(&nodes("xxy"), &objects), "no ScheduledBackup");
    objects.push(of("postgresql.cnpg.io", "ScheduledBackup", "daily", json!({"cluster": {"name": "app"}})));
    let postgres = cluster(&nodes("xxy"), &objects);
    assert_entry(&postgres, "app", &["every: 300 s, keep: 2 weeks"]);
    // The lease was renewed 5 s before the failure, and the promotion takes 5 s. The primary's own lease adds 15 s.
    assert_eq!([outage(&postgres, "instance node/1"), outage(&postgres, "zone x")], [50.0 + 40.0 + 15.0, ZONE_REPAIR]);

    let template = json!({"pod": {"affinity": {"nodeAffinity": {REQUIRED: among(ZONE, &["x"])}}}});
    let spec = json!({"kafka": {"replicas": 2, "template": template}, "zookeeper": {"replicas": 3}});
    assert_entry(&cluster(&nodes("xxy"), &[of("kafka.strimzi.io", "Kafka", "app", spec)]), "app", &["in: x"]);
}
