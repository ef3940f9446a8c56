//! Whatever has a database engine or a persistent volume holds data.

use super::quorums::set;
use super::scheduling::{MOVE, cluster, nodes, outage, stateful};
use super::support::{assert_warns, calling, from_resources, object, resource, service, study, workload};
use crate::support::assert_omits;
use hadr::import::Imported;
use hadr::results::Held;
use serde_json::json;

fn loses_data(imported: &Imported, place: &str) -> bool {
    let more = format!("incidents: {{fire: {{destroy: {place}, for: 1 day}}}}\nobjectives: {{safe: {{rpo: 0 s}}}}");
    study(imported, &more).objectives[0].verdict == Held::Missed
}

#[test]
fn a_pod_with_a_database_or_a_volume_loses_data_with_its_zone() {
    let mounting = |volume| workload("Deployment", "app", 1, json!({"volumes": [volume]}));
    for holder in [
        set("app", 1, "postgres:16", &[]),
        set("app", 1, "etcd", &[]),
        mounting(json!({"persistentVolumeClaim": {"claimName": "files"}})),
        mounting(json!({"azureFile": {"shareName": "files"}})),
        mounting(json!({"nfs": {"server": "filer"}})),
    ] {
        assert!(loses_data(&cluster(&nodes("xyz"), std::slice::from_ref(&holder)), "x"), "{holder}");
    }
    assert!(!loses_data(&cluster(&nodes("xyz"), &[set("app", 3, "etcd", &[])]), "x"));
    for image in ["memcached", "shop"] {
        assert_omits(&cluster(&[], &[set("app", 1, image, &[])]).scenario, &["stateful"]);
    }
}

#[test]
fn an_aws_database_or_volume_loses_data_with_its_zone() {
    let zonal = |kind| resource(kind, "store", json!({"availability_zone": "eu-north-1a"}));
    let volume = resource("volume_attachment", "disk", json!({"instance_id": "store"}));
    for resources in
        [vec![zonal("db_instance")], vec![zonal("elasticache_replication_group")], vec![zonal("instance"), volume]]
    {
        assert!(loses_data(&from_resources(&resources), "eu-north-1a"), "{resources:?}");
    }
}

#[test]
fn a_database_without_a_volume_loses_data_with_its_node() {
    let database = workload("Deployment", "app", 1, json!({"containers": [{"image": "postgis/postgis"}]}));
    let imported = cluster(&nodes("xyz"), &[database]);
    assert_warns(&imported, "no persistent volume");
    assert!(loses_data(&imported, "node/1"));
}

#[test]
fn a_writable_host_path_binds_a_pod_and_its_data_to_the_node() {
    let with = |path: &str, is_read_only: bool| {
        let container = json!({"volumeMounts": [{"name": "v", "readOnly": is_read_only}]});
        let pod = json!({"containers": [container], "volumes": [{"name": "v", "hostPath": {"path": path}}]});
        cluster(&nodes("xyz"), &[workload("Deployment", "app", 1, pod)])
    };
    let uploads = with("/srv/uploads", false);
    assert_warns(&uploads, "data on a `hostPath`");
    assert!(loses_data(&uploads, "node/1"));
    for other in [with("/srv/uploads", true), with("/var/log", false)] {
        assert_eq!(outage(&other, "zone x"), MOVE);
    }
}

#[test]
fn a_task_with_a_database_or_a_volume_holds_data() {
    let efs = json!([{"efs_volume_configuration": [{"file_system_id": "fs-1"}]}]);
    let ebs = json!([{"managed_ebs_volume": [{"size_in_gb": 100}]}]);
    for (image, share, disk) in [("rabbitmq:3", None, None), ("shop", Some(efs), None), ("shop", None, Some(ebs))] {
        let containers = json!([{"image": image}]).to_string();
        let imported = from_resources(&[
            resource("ecs_task_definition", "task", json!({"container_definitions": containers, "volume": share})),
            resource("ecs_service", "app", json!({"task_definition": "task", "volume_configuration": disk})),
        ]);
        assert!(loses_data(&imported, "eu-north-1"), "{}", imported.scenario);
    }
}

#[test]
fn a_server_that_installs_a_database_holds_data() {
    for (script, holds_data) in [
        ("yum install -y mongodb-org", true),
        ("sudo dnf install \\\n postgresql15-server", true),
        ("docker run -d mysql:8.4", true),
        ("apt-get install mysql-client && pip install redis", false),
        ("# yum install redis", false),
    ] {
        let imported = from_resources(&[resource("instance", "app", json!({"user_data": script}))]);
        assert_eq!(imported.scenario.contains("stateful: true"), holds_data, "{script}");
    }
}

#[test]
fn the_handle_of_a_multishare_volume_names_its_region() {
    let csi = json!({"driver": "filestore.csi.storage.gke.io", "volumeHandle": "modeMultishare/a/b/us-east4/c/d"});
    let objects = [
        workload("Deployment", "app", 3, json!({"volumes": [{"persistentVolumeClaim": {"claimName": "files"}}]})),
        object("PersistentVolumeClaim", "files", json!({"volumeName": "v", "accessModes": ["ReadWriteMany"]})),
        object("PersistentVolume", "v", json!({"csi": csi})),
    ];
    let imported = cluster(&nodes("xyz"), &objects);
    assert_eq!(outage(&imported, "zone x"), 50.0);
    assert!(!loses_data(&imported, "x") && loses_data(&imported, "cluster"));
}

#[test]
fn an_addressed_pod_has_the_only_copy_unless_its_cluster_replicates() {
    let with = |image| {
        let client = workload("Deployment", "app", 3, calling("DB_HOST", "db-0.db"));
        cluster(&nodes("xyz"), &[stateful("db", 3, image, None), service("db", "ClusterIP"), client])
    };
    let mysql = with("mysql");
    assert!(loses_data(&mysql, "x") && !loses_data(&mysql, "y"));
    assert_warns(&mysql, "to have all their data");
    assert!(!loses_data(&with("etcd"), "x"));
}

#[test]
fn a_cache_with_snapshots_holds_data() {
    let cache = resource("elasticache_replication_group", "store", json!({"snapshot_retention_limit": 7}));
    assert!(from_resources(&[cache]).scenario.contains("stateful: true"));
}
