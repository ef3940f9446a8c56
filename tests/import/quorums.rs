//! A quorum follows from roles and arbiters, and not from an image alone.

use super::scheduling::{ZONE_REPAIR, cluster, nodes, outage};
use super::support::{assert_entry, assert_warns, calling, model, service, study, warns, workload};
use crate::support::figure;
use hadr::import::Imported;
use hadr::results::Metric;
use serde_json::{Value, json};

pub fn set(name: &str, replicas: usize, image: &str, variables: &[(&str, &str)]) -> Value {
    let variables = Vec::from_iter(variables.iter().map(|(name, value)| json!({"name": name, "value": value})));
    workload("StatefulSet", name, replicas, json!({"containers": [{"image": image, "env": variables}]}))
}

/// The longest outage after the failure of one of three nodes, in seconds.
pub fn worst_outage(imported: &Imported) -> f64 {
    let report = study(imported, "");
    let failures = report.losses.iter().filter(|failure| failure.name.starts_with("instance node/"));
    let outages = failures.map(|failure| figure(&report, &failure.name, "app-users", Metric::TimeToRecover));
    outages.reduce(f64::max).expect("a node fails")
}

#[test]
fn an_arbiter_votes_with_its_replica_set() {
    let members = set("app", 2, "bitnami/mongodb", &[]);
    assert!(worst_outage(&cluster(&nodes("xyz"), std::slice::from_ref(&members))) > 5.0 * 3600.0);
    let mode = ("MONGODB_REPLICA_SET_MODE", "arbiter");
    let primary = ("MONGODB_INITIAL_PRIMARY_HOST", "app-0.app.default.svc.cluster.local");
    for (name, variables) in [("app-arbiter", &[][..]), ("app-arbiter", &[mode, primary]), ("judge", &[mode, primary])]
    {
        let imported = cluster(&nodes("xyz"), &[members.clone(), set(name, 1, "bitnami/mongodb", variables)]);
        assert_entry(&imported, "app", &[&format!("witness: {name}")]);
        assert_eq!(model(&imported).design().scenario.services.len(), 3);
        // The election timeout is 10 s.
        assert!((10.0..15.0).contains(&worst_outage(&imported)), "{name}");
    }
    let orphan = cluster(&nodes("xyz"), &[members, set("judge", 1, "bitnami/mongodb", &[mode])]);
    assert_warns(&orphan, "make them its `witness`: judge");
}

#[test]
fn only_master_eligible_nodes_vote() {
    for (image, variable, voter, other) in [
        ("elasticsearch", "node.roles", "master", "data_hot,ingest"),
        ("bitnami/elasticsearch", "ELASTICSEARCH_NODE_ROLES", "master", "data"),
        ("elasticsearch", "node.master", "true", "false"),
        ("opensearch", "node.roles", "cluster_manager", "data"),
    ] {
        let with = |voters| {
            let sets = [set("app", 2, image, &[(variable, other)]), set("votes", voters, image, &[(variable, voter)])];
            cluster(&nodes("xyz"), &sets)
        };
        assert_eq!(worst_outage(&with(3)), 50.0, "{variable}");
        assert!(worst_outage(&with(2)) > 5.0 * 3600.0, "{variable}");
    }
}

#[test]
fn a_coordinating_node_needs_the_masters_and_the_data_of_its_own_cluster() {
    let node = |name, replicas, roles, of| {
        set(name, replicas, "elasticsearch", &[("node.roles", roles), ("cluster.name", of)])
    };
    let mut sets = vec![node("app", 2, "", "one"), node("data", 3, "data", "one"), node("other", 1, "master", "two")];
    assert_warns(&cluster(&nodes("xyz"), &sets), "add those to `needs`: app, data");
    sets.push(node("masters", 3, "master", "one"));
    let imported = cluster(&nodes("xyz"), &sets);
    assert_entry(&imported, "app", &["min_available: 1", "needs: [data, masters]"]);
    assert_entry(&imported, "data", &["min_available: 2", "needs: masters"]);
    sets.push(node("tiebreaker", 1, "master,voting_only", "one"));
    assert_warns(&cluster(&nodes("xyz"), &sets), "merge them into one service: masters, tiebreaker");
}

#[test]
fn nats_has_a_quorum_only_with_jetstream() {
    let from_file = ["--config", "/etc/nats/nats.conf"];
    for (arguments, file, has_quorum) in [
        (&["--cluster", "nats://0.0.0.0:6222"][..], None, false),
        (&["-js"], None, true),
        (&from_file, Some("port: 4222\n# jetstream {}"), false),
        (&from_file, Some("jetstream: disabled"), false),
        (&from_file, Some("{\"jetstream\": {\"max_file_store\": 1}}"), true),
        // The file is in a Secret.
        (&from_file, None, true),
    ] {
        let volumes = file.map(|_| json!([{"configMap": {"name": "conf"}}]));
        let pod = json!({"containers": [{"image": "nats:2", "args": arguments}], "volumes": volumes});
        let map = json!({"kind": "ConfigMap", "metadata": {"name": "conf"}, "data": {"nats.conf": file}});
        let imported = cluster(&nodes("xxy"), &[workload("StatefulSet", "app", 3, pod), map]);
        let expected = if has_quorum { ZONE_REPAIR } else { 50.0 };
        assert_eq!(outage(&imported, "zone x"), expected, "{arguments:?} {file:?}");
    }
}

#[test]
fn the_grafana_images_of_bitnami_are_no_hard_dependency() {
    for image in ["bitnami/grafana-loki:3", "bitnami/grafana-tempo", "bitnami/grafana-alloy"] {
        let app = workload("Deployment", "app", 1, calling("SINK", "sink:3100"));
        assert_eq!(cluster(&[], &[app, set("sink", 1, image, &[]), service("sink", "ClusterIP")]).unreached, ["sink"]);
    }
}

#[test]
fn majority_writes_need_both_members_beside_an_arbiter() {
    let with = |uri: &str| {
        let client = workload("Deployment", "app", 3, calling("STORE", uri));
        let sets = [set("docs", 2, "mongo", &[]), set("docs-arbiter", 1, "mongo", &[])];
        cluster(&nodes("xyz"), &[&sets[..], &[client, service("docs", "ClusterIP")]].concat())
    };
    for (uri, blocks, is_modeled) in [
        ("mongodb://docs:27017/", false, true),
        ("mongodb://docs:27017/?w=majority", true, true),
        ("mongodb://me:pw@docs-0.docs,docs-1.docs/shop?replicaSet=rs&W=majority&tls=true", true, true),
        ("mongodb+srv://docs.default.svc.cluster.local/?w=majority", true, true),
        ("mongodb://docs/?view=majority", false, true),
        ("mongodb://docs/?w=2", false, false),
        ("mongodb://$(HOST)/?w=majority", false, false),
    ] {
        let imported = with(uri);
        let report = study(&imported, "incidents: {crash: {crash: docs/2, for: 1 h}}");
        let outage = figure(&report, "crash", "app-users", Metric::TimeToRecover);
        // The secondary restarts after 10 s, and takes 20 s to start.
        assert_eq!(outage, if blocks { 10.0 + 20.0 } else { 0.0 }, "{uri}");
        assert_eq!(warns(&imported, "write concern"), !is_modeled, "{uri}");
    }
}
