//! What an import cannot model is an open question, and what it can read is no guess.

use super::scheduling::{NODE_REPAIR, cluster, nodes, stateful};
use super::support::{
    assert_entry, back_within, calling, from_resources, from_text, imported, object, resource, service, study, text,
    unmodeled, workload,
};
use crate::support::{MustReplace, assert_omits, assert_says, hadr_in, temp_dir};
use hadr::results::Held;
use hadr::view;
use serde_json::{Value, json};

/// The pods of Kafka, each on a node of its own.
fn spread_kafka() -> String {
    text("clusters/operator-pods.yaml")
        .must_replace(r#""data-1"}}], "nodeName": "n1""#, r#""data-1"}}], "nodeName": "n3""#)
}

/// Two of three controllers are on one node.
#[test]
fn a_quorum_of_strimzi_counts_with_or_without_its_objects() {
    let pods = text("clusters/operator-pods.yaml");
    let objects = text("clusters/operator-objects.yaml");
    assert_eq!(back_within("2 min", &from_text(&pods)), (Held::Missed, NODE_REPAIR));
    assert_eq!(back_within("2 min", &from_text(&(pods + &objects))).0, Held::Missed);
    assert_eq!(back_within("2 min", &from_text(&(spread_kafka() + &objects))).0, Held::Met);
}

#[test]
fn no_pass_rests_on_the_pods_of_a_missing_object() {
    let objects = text("clusters/operator-objects.yaml");
    let only_kafka = objects.rsplit_once("---").unwrap().0;
    let postgres = text("clusters/pending-standby.yaml")
        .must_replace(r#""kind": "Cluster", "metadata""#, r#""kind": "Event", "metadata""#)
        .must_replace(
            r#"}}]}, "status": {"phase": "Pending"}"#,
            r#"}}], "nodeName": "n2"}, "status": {"phase": "Running"}"#,
        )
        .must_replace("20Gi", "2Gi");
    let unknown = postgres
        .must_replace(r#""postgresql.cnpg.io/v1", "kind": "Cluster""#, r#""example.test/v1", "kind": "Database""#);
    for (input, service, words) in [
        (spread_kafka(), "bus-dual", "`kubectl get kafkas,kafkanodepools,kafkatopics -A -o json`"),
        (spread_kafka() + only_kafka, "bus", "`kubectl get kafkas,kafkanodepools,kafkatopics -A -o json`"),
        (postgres, "pg", "`kubectl get clusters.postgresql.cnpg.io,"),
        (unknown, "pg", "is not understood"),
    ] {
        let imported = from_text(&input);
        assert_says(&unmodeled(&imported, service), &[words]);
        assert_eq!(back_within("2 min", &imported).0, Held::Undecided, "{}", imported.scenario);
    }
}

#[test]
fn the_question_reaches_run_with_the_line_that_settles_it() {
    let directory = temp_dir();
    let scenario = from_text(&spread_kafka()).scenario + "study: {year: {trials: 2}, incidents: {trials: 100}}\n";
    let run = |accepts: &str| {
        let objectives = format!("objectives:\n  back: {{rto: 2 min, after: instance{accepts}}}\n");
        std::fs::write(directory.path().join("s.yaml"), format!("{scenario}{objectives}")).unwrap();
        hadr_in(directory.path(), "run s.yaml")
    };
    let words = ["INCONCLUSIVE", "The model of bus-dual is incomplete", "kafkanodepools", "accepts: [model_limits]"];
    assert_says(&run("").exits(5).stdout, &words);
    run(", accepts: [model_limits]").exits(0);
}

#[test]
fn every_view_shows_what_is_not_modeled_even_without_an_objective() {
    let mut app = workload("Deployment", "app", 2, json!({}));
    app["status"] = json!({"replicas": 2, "unavailableReplicas": 2});
    let report = study(&cluster(&nodes("ab"), &[app]), "");
    let report = hadr::read_report("result.json", view::json(&report).as_bytes()).unwrap();
    let mut views = vec![
        view::answer(&report, false),
        view::markdown(&report),
        view::plan(&report, None, &[]).unwrap(),
        view::timeline(&report, None, false, false).unwrap(),
    ];
    #[cfg(feature = "charts")]
    views.extend([
        view::page(&report),
        String::from_utf8(view::chart::losses(&report, view::chart::Format::Svg).unwrap()).unwrap(),
    ]);
    for text in views {
        assert_says(&text, &["The model of app is incomplete (no pod of these is ready"]);
    }
}

#[test]
fn only_the_objectives_that_involve_the_service_are_open() {
    let mut postgres =
        object("Cluster", "pg", json!({"instances": 3, "postgresql": {"parameters": {"synchronous_commit": "off"}}}));
    postgres["apiVersion"] = "postgresql.cnpg.io/v1".into();
    let imported = cluster(&nodes("aaa"), &[workload("Deployment", "app", 3, json!({})), postgres]);
    let report = study(
        &imported,
        "objectives: {back: {rto: 2 min, after: instance}, kept: {rpo: 1 h, of: pg, after: instance, accepts: untested_backups}}",
    );
    let verdict = |name: &str| report.objectives.iter().find(|one| one.name == name).unwrap().verdict;
    assert_eq!([verdict("back"), verdict("kept")], [Held::Met, Held::Undecided]);
}

fn mariadb() -> Value {
    let mut database = object("MariaDB", "orders", json!({"replicas": 1}));
    database["apiVersion"] = "k8s.mariadb.com/v1alpha1".into();
    database
}

#[test]
fn only_a_call_to_an_object_that_is_left_out_takes_a_pass_away() {
    let external = object("Service", "ledger", json!({"type": "ExternalName", "externalName": "ledger.example.test"}));
    let without_selector = object("Service", "stock", json!({}));
    for (variable, address, verdict) in [
        ("DB_HOST", "orders.default.svc:3306", Held::Undecided),
        ("DB_HOST", "orders", Held::Undecided),
        ("DB", "mysql://orders-primary/shop", Held::Undecided),
        ("DB", "orders.shop.svc.cluster.local", Held::Undecided),
        ("DB_HOST", "orders-0.orders-internal", Held::Undecided),
        ("DB_HOST", "ledger", Held::Undecided),
        ("DB_HOST", "stock", Held::Undecided),
        ("DB_HOST", "orders.example.test", Held::Met),
        ("DB_HOST", "ordersystem", Held::Met),
        ("TABLE", "orders", Held::Met),
        ("OTEL_ENDPOINT", "http://orders:4317", Held::Met),
    ] {
        let app = workload("Deployment", "app", 3, calling(variable, address));
        let imported = cluster(&nodes("abc"), &[app, mariadb(), external.clone(), without_selector.clone()]);
        assert_eq!(back_within("30 min", &imported).0, verdict, "{variable}={address}");
    }
}

#[test]
fn the_stateful_set_of_an_unknown_operator_passes_only_if_its_quorum_is_known() {
    for (image, host, has_owner, verdict) in [
        ("mariadb:11", "orders", true, Held::Undecided),
        ("mariadb:11", "localhost", true, Held::Met),
        ("mariadb:11", "orders", false, Held::Met),
        ("rabbitmq", "orders", true, Held::Met),
    ] {
        let mut set = stateful("orders", 3, image, None);
        if has_owner {
            set["metadata"]["ownerReferences"] = json!([{"kind": "MariaDB", "name": "orders"}]);
        }
        let app = workload("Deployment", "app", 3, calling("DB_HOST", host));
        let imported = cluster(&nodes("abc"), &[app, mariadb(), set, service("orders", "ClusterIP")]);
        assert_eq!(back_within("30 min", &imported).0, verdict, "{image} {host} {has_owner}");
    }
}

#[test]
fn only_a_server_that_calls_an_aws_resource_without_a_service_has_a_question() {
    let documents = "orders.c1.eu-north-1.docdb.amazonaws.com";
    let far = "far.c1.eu-north-1.rds.amazonaws.com";
    for (user_data, group, is_open) in [
        (format!("DB={documents}"), "other", true),
        (format!("DB={far}"), "other", true),
        ("DB=alias.shop.test".into(), "other", true),
        ("JOBS=https://sqs.eu-north-1.amazonaws.com/1/jobs".into(), "other", true),
        (String::new(), "clients", true),
        (format!("METRICS_URL={far}"), "other", false),
        (String::new(), "other", false),
    ] {
        let imported = from_resources(&[
            resource("instance", "web", json!({"user_data": user_data, "vpc_security_group_ids": [group]})),
            resource("instance", "idle", json!({})),
            resource("docdb_cluster", "orders", json!({"endpoint": documents, "vpc_security_group_ids": ["data"]})),
            resource("vpc_endpoint", "registry", json!({"security_group_ids": ["endpoints"]})),
            resource("route53_record", "alias", json!({"name": "alias.shop.test", "records": [far]})),
            resource("security_group", "data", json!({"ingress": [{"security_groups": ["clients"]}]})),
            resource("security_group", "endpoints", json!({"ingress": [{"security_groups": ["other"]}]})),
            resource("security_group", "clients", json!({})),
            resource("security_group", "other", json!({})),
        ]);
        assert_eq!(!unmodeled(&imported, "web").is_empty(), is_open, "{user_data} {group}");
        assert_eq!(unmodeled(&imported, "idle"), "");
    }
}

#[test]
fn a_command_overrules_the_image() {
    assert_eq!(back_within("2 min", &imported("clusters/zookeeper-image.yaml")), (Held::Met, 50.0));
    for (image, command, setting) in [
        (
            "kafka",
            json!(["sh", "-c", "exec /opt/kafka/bin/zookeeper-server-start.sh z.properties"]),
            "min_available: 2",
        ),
        ("kafka", json!(["sh", "-c", "zkServer.sh status; kafka-server-start.sh k.properties"]), "like: kafka"),
        ("kafka", json!(["bin/connect-distributed.sh"]), "min_available: 1"),
        ("redis", json!(["redis-server", "s.conf", "--sentinel"]), "failover: redis-sentinel"),
        ("redis", json!(["redis-cli", "-h", "redis-sentinel"]), "min_available: 1"),
        ("etcd", json!(["sleep", "infinity"]), "min_available: 1"),
        ("etcd", json!(["sh", "-c", "sleep 5; etcd"]), "failover: etcd"),
        ("example/shop", json!(["shop", "--cache", "redis-sentinel"]), "min_available: 1"),
    ] {
        for key in ["command", "args"] {
            let mut set = stateful("app", 3, image, None);
            set["spec"]["template"]["spec"]["containers"][0][key] = command.clone();
            assert_entry(&cluster(&nodes("aaa"), &[set]), "app", &[setting]);
        }
    }
}

#[test]
fn an_empty_list_is_understood() {
    let imported = imported("clusters/empty-list.yaml");
    assert_omits(&imported.scenario, &["not understood", "unmodeled"]);
    assert_eq!(back_within("2 min", &imported), (Held::Met, 50.0));
}
