//! The memory of imported pods and nodes.

use super::scheduling::{MOVE, cluster, nodes};
use super::support::{assert_entry, assert_warns, from_text, imported, model, study, text, warns, workload};
use crate::support::{MustReplace, assert_omits, assert_says};
use hadr::import::Imported;
use hadr::results::Held;
use hadr_results::objective::condition::ProductLimit;
use serde_json::{Value, json};

fn sized(memory: &[&str]) -> Vec<Value> {
    let mut nodes = nodes(&"a".repeat(memory.len()));
    for (node, memory) in nodes.iter_mut().zip(memory) {
        node["status"] = json!({"allocatable": {"memory": memory}});
    }
    nodes
}

fn requesting(memory: &str) -> Value {
    json!({"resources": {"requests": {"memory": memory}}})
}

fn app(memory: &[&str], request: &str) -> Imported {
    cluster(&sized(memory), &[workload("Deployment", "app", 1, json!({"containers": [requesting(request)]}))])
}

#[test]
fn a_pod_moves_only_to_a_node_with_room_for_it() {
    let judge = |imported: &Imported| {
        let report = study(imported, "objectives: {back: {rto: 10 min, after: instance}}");
        (report.objectives[0].verdict, report.objectives[0].value.round())
    };
    let only_one = app(&["64Gi", "8Gi", "8Gi", "8Gi"], "24Gi");
    assert_entry(&only_one, "node", &["capacities: [64 GiB, 8 GiB, 8 GiB, 8 GiB]"]);
    assert_entry(&only_one, "app", &["size_each: 24 GiB"]);
    assert!(!warns(&only_one, "requests"));
    assert_eq!(judge(&only_one).0, Held::Missed);
    assert_eq!(judge(&app(&["64Gi", "8Gi", "25165824Ki"], "24Gi")), (Held::Met, MOVE));
    assert_eq!(judge(&app(&["64Gi", "8Gi", "25165823Ki"], "24Gi")).0, Held::Missed);
}

#[test]
fn a_pod_takes_what_the_scheduler_reserves() {
    let sidecar = json!({"restartPolicy": "Always", "resources": {"requests": {"memory": "100Mi"}}});
    let limited = json!({"resources": {"limits": {"memory": "1Gi"}}});
    for (pod, size) in [
        (json!({"containers": [requesting("512Mi"), limited]}), "1536 MiB"),
        (json!({"containers": [requesting("129e6")]}), "124 MiB"),
        (json!({"containers": [requesting("1G")], "initContainers": [sidecar]}), "1054 MiB"),
        (json!({"containers": [requesting("1Gi")], "initContainers": [sidecar, requesting("2Gi")]}), "2148 MiB"),
    ] {
        let others = workload("Deployment", "other", 1, json!({}));
        let imported = cluster(&sized(&["8Gi", "8Gi"]), &[workload("Deployment", "app", 1, pod), others]);
        assert_entry(&imported, "app", &[&format!("size_each: {size}")]);
        assert_entry(&imported, "node", &["capacity_each: 8 GiB"]);
        assert_omits(&model(&imported).warnings().to_string(), &["has no size"]);
    }
}

#[test]
fn memory_that_cannot_be_modeled_is_a_warning() {
    for (imported, warning) in
        [(app(&["", ""], "1Gi"), "state no `allocatable.memory`"), (app(&["8Gi", "8Gi"], "9Gi"), "do not all fit")]
    {
        assert_warns(&imported, warning);
        assert_omits(&imported.scenario, &["size_each:", "capacity_each:"]);
        model(&imported);
    }
    let pod = json!({"containers": [{"resources": {"requests": {"cpu": "2"}}}]});
    assert_warns(&cluster(&sized(&["8Gi"]), &[workload("Deployment", "app", 1, pod)]), "other than memory");
}

const BACK: &str = "objectives: {back: {rto: 10 min, after: instance}}";

/// The verdict of an RTO that only a moved pod can meet, and the key and the message of any condition on its room.
fn judged(imported: &Imported) -> (Held, Option<(String, String)>) {
    let report = study(imported, BACK);
    let verdict = &report.objectives[0];
    let on_room = verdict.known_conditions().iter().find_map(|condition| {
        let limit = condition.read::<ProductLimit>()?;
        Some((condition.key.clone(), limit.message))
    });
    (verdict.verdict, on_room)
}

#[track_caller]
fn assert_doubted(imported: &Imported, key: &str, reason: &str) {
    let (verdict, condition) = judged(imported);
    let (found, message) = condition.unwrap_or_else(|| panic!("no condition for:\n{}", imported.scenario));
    assert_eq!((verdict, &*found), (Held::Undecided, key));
    assert_says(&message, &[reason]);
}

fn fixture(name: &str) -> Imported {
    imported(&format!("room/{name}.yaml"))
}

/// In each of these, `app` stays Pending until its node is repaired.
#[test]
fn a_pending_pod_an_operator_or_a_default_request_adds_no_room() {
    for name in ["full", "pending", "operator", "limit-range"] {
        assert_eq!(judged(&fixture(name)).0, Held::Missed, "{name}");
    }
    assert_warns(&fixture("pending"), "no pod of these is ready");
    // No other pod need be in the input.
    let pending = json!({"kind": "Pod", "spec": {"containers": [requesting("20Gi")]}, "status": {"phase": "Pending"}});
    let large = |name| workload("Deployment", name, 1, json!({"containers": [requesting("6Gi")]}));
    assert_eq!(judged(&cluster(&sized(&["8Gi", "8Gi"]), &[large("app"), large("other"), pending])).0, Held::Missed);
    assert_entry(&fixture("operator"), "pg", &["size_each: 6 GiB"]);
}

#[test]
fn a_limit_that_is_not_simulated_is_a_question_if_it_could_refuse_a_pod() {
    let key = "services.node.capacity_each";
    assert_doubted(&fixture("gpu"), key, "such as a GPU");
    assert_doubted(&fixture("max-pods"), key, "number of pods");

    let with = |pod: Value, cpu: &str, replicas: usize| {
        let mut nodes = sized(&["8Gi", "8Gi", "8Gi"]);
        nodes.iter_mut().for_each(|node| node["status"]["allocatable"]["cpu"] = cpu.into());
        let other = json!({"containers": [{"resources": {"limits": {"cpu": "1500m"}}}]});
        cluster(&nodes, &[workload("Deployment", "app", replicas, pod), workload("Deployment", "other", 2, other)])
    };
    let pod = json!({"containers": [{"resources": {"requests": {"cpu": 1, "memory": "1Gi"}}}]});
    assert_doubted(&with(pod.clone(), "2", 1), key, "CPU requests");
    // All pods together fit on any node.
    assert_eq!(judged(&with(pod.clone(), "4", 1)), (Held::Met, None));
    // The other replica serves, so the pass needs no move, and rests on no guess of the room.
    let replicated = study(&with(pod, "2", 2), BACK);
    assert_eq!(replicated.objectives[0].verdict, Held::Met);
    assert!(replicated.objectives[0].conditions.as_deref().into_iter().flatten().all(|one| one.key != key));

    let port = json!({"containers": [{"ports": [{"hostPort": 80}]}]});
    assert_doubted(&with(port, "4", 1), key, "host port");
    let spread = |when: &str| json!({"topologySpreadConstraints": [{"whenUnsatisfiable": when}]});
    assert_doubted(&with(spread("DoNotSchedule"), "4", 1), key, "spread");
    assert_eq!(judged(&with(spread("ScheduleAnyway"), "4", 1)), (Held::Met, None));
}

#[test]
fn an_unknown_request_is_a_question_and_no_capacity_is_no_limit() {
    let key = "services.node.capacity_each";
    assert_eq!(judged(&app(&["", ""], "1Gi")), (Held::Met, None));
    assert_doubted(&app(&["8Gi", ""], "1Gi"), key, "states no allocatable memory");
    assert_eq!(judged(&app(&["8Gi", "8Gi"], "9Gi")).0, Held::Undecided);
    assert_doubted(&app(&["8Gi", "8Gi"], "lots"), key, "memory request of a pod is unknown");
    // A pod that requests nothing fits anywhere.
    assert_eq!(judged(&app(&["8Gi", "8Gi"], "0")), (Held::Met, None));
}

/// Pods of 4 and 2 GiB need nodes with 4 and 2 GiB free. If the smaller goes first, it takes the emptier node.
#[test]
fn pods_that_fit_only_in_one_order_are_a_question() {
    assert_doubted(&fixture("order"), "services.app.tier", "take its room first");
}

/// The other node has 16 - 4 = 12 GiB free, and `web` needs 5 of them.
#[test]
fn a_job_or_a_pending_pod_of_the_failed_node_competes_for_room() {
    let job = text("clusters/evicted-job.yaml");
    let pulling = job.must_replace(r#""kind": "Job""#, r#""kind": "ReplicaSet""#).must_replace(
        r#""10Gi"}}}], "nodeName": "n1"}, "status": {"phase": "Running""#,
        r#""10Gi"}}}], "nodeName": "n1"}, "status": {"phase": "Pending""#,
    );
    for input in [job, pulling] {
        let sized = |memory| from_text(&input.must_replace("10Gi", memory));
        assert_doubted(&sized("8Gi"), "services.node.capacities", "may take its room first");
        assert_eq!(judged(&sized("7Gi")), (Held::Met, None));
    }
}

#[test]
fn a_workload_takes_the_room_of_its_largest_pod() {
    let limited = json!({"resources": {"limits": {"memory": "3Gi"}}, "containers": [{}]});
    let imported = cluster(&sized(&["8Gi", "8Gi"]), &[workload("Deployment", "app", 1, limited)]);
    assert_entry(&imported, "app", &["size_each: 3 GiB"]);

    let pod = |name: &str, owner: Value, node: &str, memory: &str| {
        json!({
            "kind": "Pod",
            "metadata": {"name": name, "ownerReferences": [owner]},
            "spec": {"nodeName": node, "containers": [requesting(memory)]},
        })
    };
    let replica_set = json!({"kind": "ReplicaSet", "name": "app-1"});
    let objects = [
        workload("Deployment", "app", 2, json!({"containers": [requesting("1Gi")]})),
        pod("app-1-a", replica_set.clone(), "m1", "1Gi"),
        pod("app-1-b", replica_set, "m2", "6Gi"),
        pod("export", json!({"kind": "Job", "name": "export"}), "m3", "3Gi"),
    ];
    let imported = cluster(&sized(&["8Gi", "8Gi", "8Gi"]), &objects);
    assert_entry(&imported, "app", &["size_each: 6 GiB"]);
    assert_entry(&imported, "node", &["capacities: [8 GiB, 8 GiB, 5 GiB]"]);
}

#[test]
fn a_kafka_node_with_both_roles_takes_its_room_once() {
    let strimzi = |kind: &str, name: &str, spec: Value| {
        let metadata = json!({"name": name, "labels": {"strimzi.io/cluster": "log"}});
        json!({"apiVersion": "kafka.strimzi.io/v1beta2", "kind": kind, "metadata": metadata, "spec": spec})
    };
    let objects = [
        workload("Deployment", "app", 1, json!({})),
        strimzi("Kafka", "log", json!({"kafka": requesting("5Gi")})),
        strimzi("KafkaNodePool", "both", json!({"replicas": 3, "roles": ["broker", "controller"]})),
    ];
    let imported = cluster(&sized(&["8Gi", "8Gi", "8Gi"]), &objects);
    assert_entry(&imported, "log", &["size_each: 5 GiB"]);
    assert_entry(&imported, "log-controllers", &["size_each: 0 GiB"]);

    let only_brokers = [objects[0].clone(), strimzi("Kafka", "log", json!({"kafka": {"replicas": 1}}))];
    assert_warns(&cluster(&sized(&["8Gi"]), &only_brokers), "no instances: Kafka log-controllers");
}
