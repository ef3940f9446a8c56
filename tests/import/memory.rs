//! The memory of imported pods and nodes.

use super::scheduling::{MOVE, cluster, nodes};
use super::support::{assert_entry, assert_warns, model, study, warns, workload};
use crate::support::assert_omits;
use hadr::import::Imported;
use hadr::results::Held;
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
        [(app(&["8Gi", ""], "1Gi"), "state no `allocatable.memory`"), (app(&["8Gi", "8Gi"], "9Gi"), "do not all fit")]
    {
        assert_warns(&imported, warning);
        assert_omits(&imported.scenario, &["size_each:", "capacity_each:"]);
        model(&imported);
    }
    let pod = json!({"containers": [{"resources": {"requests": {"cpu": "2"}}}]});
    assert_warns(&cluster(&sized(&["8Gi"]), &[workload("Deployment", "app", 1, pod)]), "other than memory");
}
