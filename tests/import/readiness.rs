//! Pods that are not ready are down, but count toward quorums, replication and dependencies.

use super::scheduling::{NODE_REPAIR, cluster, nodes, stateful};
use super::support::{
    assert_entry, back_within, calling, from_text, imported, model, object, service, text, unmodeled, workload,
};
use crate::support::{MustReplace, assert_omits, assert_says};
use hadr::import::Imported;
use hadr::results::Held;
use serde_json::{Value, json};

/// The time in which Kubernetes notices a failed node.
const NOTICED: f64 = 50.0;

/// The status of a pod. `r` runs, `i` waits for its image, `p` has no node, `c` crashes again and again, `u` is on a
/// lost node, and `t` crashes in a dump without conditions.
fn status(state: char) -> Value {
    let running = |condition: &str, is_ready: bool| {
        json!({
            "phase": "Running",
            "conditions": [{"type": "Initialized", "status": "True"}, {"type": "Ready", "status": condition}],
            "containerStatuses": [{"name": "sidecar", "ready": true}, {"name": "main", "ready": is_ready}],
        })
    };
    match state {
        'r' => running("True", true),
        'c' => running("False", false),
        'u' => running("False", true),
        't' => json!({"phase": "Running", "containerStatuses": running("False", false)["containerStatuses"]}),
        _ => json!({"phase": "Pending"}),
    }
}

/// A pod for each letter of [`status`], on the node of its position.
fn pods(kind: &str, owner: &str, states: &str) -> Vec<Value> {
    let pod = |(number, state): (usize, char)| {
        json!({
            "kind": "Pod",
            "metadata": {"name": format!("{owner}-{number}"), "ownerReferences": [{"kind": kind, "name": owner}]},
            "spec": {"nodeName": (state != 'p').then(|| format!("m{}", number + 1))},
            "status": status(state),
        })
    };
    states.chars().enumerate().map(pod).collect()
}

/// Five nodes, and an application that calls this host.
fn with_client(host: &str, objects: &[Value], pods: &[Value]) -> Imported {
    let app = workload("Deployment", "app", 3, calling("DB_HOST", host));
    cluster(&nodes("aaaaa"), &[&[app], objects, pods].concat())
}

fn set(image: &str, wanted: usize, states: &str) -> Imported {
    let objects = [stateful("db", wanted, image, None), service("db", "ClusterIP")];
    with_client("db", &objects, &pods("StatefulSet", "db", states))
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn five_members_need_three_votes_however_many_run() {
    assert_eq!(back_within("2 min", &imported("clusters/pending-quorum.yaml")), (Held::Missed, NODE_REPAIR));
    for image in ["zookeeper", "etcd", "consul", "mongo"] {
        // In the last, the StatefulSet has not created its fifth pod.
        for states in ["rrrpp", "rrrii", "rrrcc", "rrrut", "rrrp"] {
            let (verdict, seconds) = back_within("10 min", &set(image, 5, states));
            assert!(verdict == Held::Missed && seconds >= NODE_REPAIR, "{image} {states}: {seconds}");
        }
        assert_eq!(back_within("10 min", &set(image, 5, "rrrrp")).0, Held::Met, "{image}");
        for states in ["rrppp", "rpppp"] {
            assert_says(&unmodeled(&set(image, 5, states), "db"), &["too few pods"]);
        }
    }
    // Its votes are elsewhere.
    assert_eq!(back_within("10 min", &set("patroni", 5, "rrppp")).0, Held::Met);
}

#[test]
fn a_pending_standby_is_not_promoted() {
    let imported = imported("clusters/pending-standby.yaml");
    assert_entry(&imported, "pg", &["instances: 1", "size_each: 20 GiB"]);
    assert_eq!(back_within("2 min", &imported), (Held::Missed, NODE_REPAIR));

    let postgres = |number: usize| {
        let mut cluster =
            object("Cluster", "pg", json!({"instances": 3, "postgresql": {"synchronous": {"number": number}}}));
        cluster["apiVersion"] = "postgresql.cnpg.io/v1".into();
        with_client("pg-rw", &[cluster], &pods("Cluster", "pg", "rrp"))
    };
    // Writes wait for the only standby.
    assert_eq!(back_within("10 min", &postgres(1)).0, Held::Missed);
    assert_says(&unmodeled(&postgres(2), "pg"), &["too few pods"]);
}

#[test]
fn a_pending_kafka_node_costs_a_copy_and_a_vote() {
    let kafka = |brokers: &str, voters: &str| {
        let config = json!({"default.replication.factor": 3, "min.insync.replicas": 2});
        let spec =
            json!({"kafka": {"replicas": brokers.len(), "config": config}, "zookeeper": {"replicas": voters.len()}});
        let mut kafka = object("Kafka", "log", spec);
        kafka["apiVersion"] = "kafka.strimzi.io/v1beta2".into();
        let mut pods =
            [pods("StrimziPodSet", "log-kafka", brokers), pods("StrimziPodSet", "log-zookeeper", voters)].concat();
        for pod in &mut pods {
            pod["metadata"]["labels"] = json!({"strimzi.io/cluster": "log"});
        }
        with_client("log-kafka-bootstrap", &[kafka], &pods)
    };
    assert_eq!(back_within("10 min", &kafka("rrrr", "rrrrp")).0, Held::Met);
    assert_entry(&kafka("rrrp", "rrr"), "log", &["instances: 3", "copies: 2", "at_least: 2"]);
    assert_eq!(back_within("10 min", &kafka("rrrp", "rrr")).0, Held::Missed);
    assert_eq!(back_within("10 min", &kafka("rrr", "rrrpp")).0, Held::Missed);
    assert_says(&unmodeled(&kafka("rrrpp", "rrr"), "log"), &["too few pods"]);
}

#[test]
fn a_dependency_without_a_running_pod_stays_and_allows_no_pass() {
    let input = text("clusters/pending-dependency.yaml");
    let pending = from_text(&input);
    assert_entry(&pending, "web", &["needs: api", "size_each: 1 GiB"]);
    assert_says(&unmodeled(&pending, "api"), &["no pod of these is ready"]);
    assert_eq!(back_within("2 min", &pending).0, Held::Missed);
    assert_eq!(back_within("10 min", &pending).0, Held::Undecided);

    let stopped = from_text(&input.must_replace(r#""replicas": 1"#, r#""replicas": 0"#));
    assert_says(&unmodeled(&stopped, "web"), &["a Service that has no pods"]);
    assert_eq!(back_within("2 min", &stopped), (Held::Undecided, NOTICED));

    let unused = from_text(&input.must_replace("http://api:80", "none"));
    assert_eq!(back_within("2 min", &unused), (Held::Met, NOTICED));
}

#[test]
fn the_further_pod_of_a_rolling_update_changes_nothing() {
    let updating = set("zookeeper", 3, "rrrp");
    assert_omits(&updating.scenario, &["unmodeled", "not ready"]);
    assert_entry(&updating, "db", &["instances: 3", "min_available: 2"]);
}

#[test]
fn a_client_of_a_pending_pod_gets_no_other() {
    let named = |host| with_client(host, &[stateful("db", 3, "redis", None)], &pods("StatefulSet", "db", "rpr"));
    assert_says(&unmodeled(&named("db-1.db"), "db-1"), &["names a pod"]);
    assert_omits(&named("db-0.db").scenario, &["unmodeled"]);
    model(&named("db-2.db"));
}

/// With one of two pods in a crash loop, users wait for the eviction of the other, which takes five minutes.
#[test]
fn a_pod_that_crashes_takes_no_users() {
    let app = |states: &str| {
        let app = workload("Deployment", "app", 2, json!({}));
        cluster(&nodes("aa"), &[vec![app], pods("Deployment", "app", states)].concat())
    };
    assert_eq!(back_within("2 min", &app("rr")), (Held::Met, NOTICED));
    for states in ["rc", "cr", "rt"] {
        let (verdict, seconds) = back_within("2 min", &app(states));
        assert!(verdict == Held::Missed && seconds > NOTICED + 300.0, "{states}: {seconds}");
    }
    assert_says(&unmodeled(&app("cc"), "app"), &["no pod of these is ready"]);
}

#[test]
fn a_controller_without_its_pods_says_how_many_are_ready() {
    let reporting = |status: Value| {
        let mut set = stateful("db", 3, "zookeeper", None);
        set["status"] = status;
        with_client("db", &[set, service("db", "ClusterIP")], &[])
    };
    assert_eq!(back_within("10 min", &reporting(json!({"replicas": 3, "readyReplicas": 3}))).0, Held::Met);
    assert_eq!(back_within("10 min", &reporting(json!({"replicas": 3, "readyReplicas": 2}))).0, Held::Missed);
    assert_says(&unmodeled(&reporting(json!({"replicas": 3})), "db"), &["no pod of these is ready"]);
    // A generator writes this status into a manifest that has never been applied.
    assert_eq!(back_within("10 min", &reporting(json!({"replicas": 0}))).0, Held::Met);
}

#[test]
fn a_node_that_is_not_ready_takes_no_evicted_pod() {
    let second_is = |ready: &str| {
        let mut nodes = nodes("aa");
        nodes[1]["status"]["conditions"] = json!([{"type": "Ready", "status": ready}]);
        let app = workload("Deployment", "app", 1, json!({}));
        cluster(&nodes, &[vec![app], pods("Deployment", "app", "r")].concat())
    };
    assert_eq!(back_within("10 min", &second_is("True")).0, Held::Met);
    for ready in ["False", "Unknown"] {
        let (verdict, seconds) = back_within("10 min", &second_is(ready));
        assert!(verdict == Held::Missed && seconds >= NODE_REPAIR, "{ready}: {seconds}");
    }
}

/// Two of three members run, so the next failure leaves one, and the quorum is two.
#[test]
fn a_pod_that_is_being_deleted_is_no_member() {
    let mut set = stateful("db", 3, "etcd", None);
    // The controller may not have noticed yet.
    set["status"] = json!({"replicas": 3, "readyReplicas": 3});
    let mut members = pods("StatefulSet", "db", "rrr");
    members[2]["metadata"]["deletionTimestamp"] = "2026-05-04T10:00:00Z".into();
    let (verdict, seconds) = back_within("10 min", &with_client("db", &[set, service("db", "ClusterIP")], &members));
    assert!(verdict == Held::Missed && seconds >= NODE_REPAIR, "{seconds}");
}

#[test]
fn the_cluster_of_an_operator_has_only_the_pods_that_run() {
    let mut postgres = object("Cluster", "pg", json!({"instances": 3}));
    postgres["apiVersion"] = "postgresql.cnpg.io/v1".into();
    postgres["status"] = json!({"instances": 3, "readyInstances": 2});
    assert_entry(&with_client("pg-rw", &[postgres], &[]), "pg", &["instances: 2"]);

    let mut kafka = object("Kafka", "log", json!({"kafka": {"replicas": 4}, "zookeeper": {"replicas": 3}}));
    kafka["apiVersion"] = "kafka.strimzi.io/v1beta2".into();
    kafka["status"] = json!({"observedGeneration": 1});
    let mut brokers = pods("StrimziPodSet", "log-kafka", "rrr");
    for pod in &mut brokers {
        pod["metadata"]["labels"] = json!({"strimzi.io/cluster": "log"});
    }
    assert_entry(&with_client("log-kafka-bootstrap", &[kafka], &brokers), "log", &["instances: 3"]);
}
