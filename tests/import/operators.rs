//! Clusters whose failover needs an operator.

use super::scheduling::{self, NODE_REPAIR, nodes};
use super::support::{assert_entry, assert_warns, back_within, calling, list, model, object, recovery, workload};
use crate::support::study_mean_times;
use hadr::import::{Imported, Options, import_with};
use hadr::results::Held;
use serde_json::{Value, json};

fn cluster(operators: Option<usize>) -> Imported {
    let mut database = object("Cluster", "db", json!({"instances": 3}));
    database["apiVersion"] = "postgresql.cnpg.io/v1".into();
    let pod = json!({"containers": [{"image": "ghcr.io/cloudnative-pg/cloudnative-pg:1.27.0"}]});
    let mut objects = vec![database];
    objects.extend(operators.map(|count| workload("Deployment", "operator", count, pod)));
    let mut options = Options::default();
    options.entries.push("db".into());
    import_with(&[("input", list(&objects).to_string().as_bytes())], &options).unwrap()
}

/// The seconds until the users are back after the primary's node fails.
fn outage(imported: &Imported, operator_hosts: Option<&str>) -> f64 {
    let mut model = model(imported).set("services.db.placement.hosts", "[node/1, node/2, node/3]").unwrap();
    if let Some(hosts) = operator_hosts {
        model = model.set("services.operator.placement.hosts", hosts).unwrap();
    }
    let incident = model.set("incidents.primary lost", "{crash: node/1, for: 4 h}").unwrap();
    recovery(&study_mean_times(&incident), "primary lost", "db-users")
}

/// An operator on the primary's node is noticed after 50 s, evicted after 300 s more, and starts in 20 s.
#[test]
fn a_failover_waits_for_the_operator() {
    let without = outage(&cluster(None), None);
    // Detection and promotion take 50 s, and the primary's lease 15 s.
    assert_eq!(without, 50.0 + 15.0);
    let single = cluster(Some(1));
    assert_entry(&single, "db", &["witness: operator"]);
    assert_eq!(outage(&single, Some("[node/2]")), without);
    let together = outage(&single, Some("[node/1]"));
    assert!((370.0..=370.0 + without + 10.0).contains(&together), "{together}");
    assert_eq!(outage(&cluster(Some(2)), Some("[node/1, node/2]")), without);
}

#[test]
fn a_stopped_operator_promotes_nothing() {
    let stopped = cluster(Some(0));
    assert_warns(&stopped, "scaled to zero");
    assert!(outage(&stopped, None) > 600.0);
}

/// A node is noticed after 50 s, the lease expires 120 s later, and the promotion takes 5 s.
#[test]
fn a_promotion_waits_for_the_lease_of_the_primary() {
    let mut database = object("Cluster", "db", json!({"instances": 3, "primaryLease": {"leaseDurationSeconds": 120}}));
    database["apiVersion"] = "postgresql.cnpg.io/v1".into();
    let app = workload("Deployment", "app", 3, calling("DB_HOST", "db-rw"));
    let (verdict, seconds) = back_within("2 min", &scheduling::cluster(&nodes("abc"), &[app, database]));
    // The last renewal of the node's own lease was up to 10 s before it failed.
    assert!(verdict == Held::Missed && (165.0..=175.0).contains(&seconds), "{seconds}");
}

/// Three brokers with three copies by default, of which a write needs two, and one topic in this namespace.
fn with_topic(namespace: &str, spec: Value) -> Imported {
    let config = json!({"default.replication.factor": 3, "min.insync.replicas": 2});
    let operator = json!({"topicOperator": {"watchedNamespace": namespace}});
    let brokers = json!({"replicas": 3, "rack": {}, "config": config});
    let mut kafka =
        object("Kafka", "bus", json!({"kafka": brokers, "zookeeper": {"replicas": 3}, "entityOperator": operator}));
    let mut topic = object("KafkaTopic", "orders", spec);
    topic["metadata"] = json!({"name": "orders", "namespace": namespace, "labels": {"strimzi.io/cluster": "bus"}});
    for object in [&mut kafka, &mut topic] {
        object["apiVersion"] = "kafka.strimzi.io/v1beta2".into();
    }
    let app = workload("Deployment", "app", 3, calling("BROKERS", "bus-kafka-bootstrap"));
    scheduling::cluster(&nodes("abc"), &[app, kafka, topic])
}

/// A partition without a spare copy is down until the node of its broker is back.
#[test]
fn the_least_redundant_topic_decides() {
    for (namespace, spec) in [
        ("default", json!({"replicas": 1})),
        ("topics", json!({"replicas": 2})),
        ("default", json!({"config": {"min.insync.replicas": "3"}})),
    ] {
        let imported = with_topic(namespace, spec);
        assert_warns(&imported, "less redundant");
        let (verdict, seconds) = back_within("10 min", &imported);
        assert!(verdict == Held::Missed && seconds >= NODE_REPAIR, "{seconds}");
    }
    let sound = with_topic("default", json!({"replicas": 3}));
    assert_eq!((back_within("10 min", &sound).0, sound.not_understood.len()), (Held::Met, 0));
}
