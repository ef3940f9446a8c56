//! An address leads to its database through variables, compression, DNS and proxies, or gives a warning.

use super::quorums::set;
use super::scheduling::cluster;
use super::support::{
    assert_entry, assert_warns, calling, from_objects, from_resources, model, object, resource, service, text, warns,
    workload,
};
use hadr::import::Imported;
use serde_json::{Value, json};

const HOST: &str = "orders.x.eu-north-1.rds.amazonaws.com";

/// A server with this user data, and an Aurora global database with all kinds of endpoints.
fn client(user_data: &str) -> Imported {
    let instance = |name, of, zone| {
        resource(
            "rds_cluster_instance",
            name,
            json!({"cluster_identifier": of, "availability_zone": zone, "writer": name == "a"}),
        )
    };
    from_resources(&[
        resource("instance", "web", json!({"user_data": user_data})),
        resource("rds_global_cluster", "world", json!({"endpoint": "global.test"})),
        resource("rds_cluster", "orders", json!({"endpoint": HOST, "global_cluster_identifier": "world"})),
        resource("rds_cluster", "far", json!({"region": "eu-west-1", "global_cluster_identifier": "world"})),
        instance("a", "orders", "eu-north-1a"),
        instance("b", "orders", "eu-north-1b"),
        instance("c", "far", "eu-west-1a"),
        resource("db_proxy", "pool", json!({"endpoint": "proxy.test"})),
        resource("db_proxy", "stray", json!({"endpoint": "stray.test"})),
        resource(
            "db_proxy_target",
            "target",
            json!({"db_proxy_name": "pool", "db_cluster_identifier": "orders", "endpoint": HOST}),
        ),
        resource(
            "db_proxy_endpoint",
            "ro",
            json!({"db_proxy_name": "pool", "target_role": "READ_ONLY", "endpoint": "ro.test"}),
        ),
        resource("rds_cluster_endpoint", "custom", json!({"cluster_identifier": "orders", "endpoint": "custom.test"})),
        resource("route53_record", "outer", json!({"name": "outer.test", "records": ["inner.test"]})),
        resource("route53_record", "inner", json!({"name": "inner.test", "records": ["proxy.test", "outer.test"]})),
        resource("unknown", "repeater", json!({"endpoint": HOST})),
        resource("docdb_cluster", "docs", json!({"endpoint": "docs.test"})),
    ])
}

#[test]
fn every_endpoint_of_a_database_leads_to_it() {
    for host in [HOST, "global.test", "proxy.test", "ro.test", "custom.test", "outer.test"] {
        let imported = client(&format!("DB={host}"));
        assert_entry(&imported, "web", &["needs: orders-db"]);
        assert_eq!(warns(&imported, "only the global endpoint"), host != "global.test", "{host}");
        assert_eq!(imported.scenario.contains("read_from"), matches!(host, "ro.test" | "custom.test"), "{host}");
    }
}

#[test]
fn cloud_regions_have_a_redundant_link() {
    let imported = client("");
    assert_entry(&imported, "eu-north-1-to-eu-west-1", &["sla: 99.99 %", "guessed: {sla:"]);
    model(&imported);
}

#[test]
fn the_address_of_something_that_is_left_out_gives_a_warning() {
    for (address, is_resource) in [
        ("https://sqs.eu-north-1.amazonaws.com/1/jobs", true),
        ("files.s3.eu-north-1.amazonaws.com", true),
        ("s3://files", true),
        ("arn:aws:dynamodb:eu-north-1:1:table/carts", true),
        ("https://x.lambda-url.eu-north-1.on.aws/", true),
        ("docs.test", true),
        ("stray.test", true),
        ("https://sqs.eu-north-1.amazonaws.com/", false),
        ("arn:aws:iam::1:role/web", false),
        ("1.dkr.ecr.eu-north-1.amazonaws.com/web", false),
    ] {
        assert_eq!(warns(&client(&format!("TO={address}")), "a dependency is missing"), is_resource, "{address}");
    }
}

/// Python's `gzip` module wrote the samples.
#[test]
fn compressed_user_data_is_read_or_named_in_a_warning() {
    let samples: Value = serde_json::from_str(&text("files/user-data.json")).unwrap();
    let sample = |name: &str| samples[name].as_str().unwrap();
    for name in ["stored block", "fixed codes", "dynamic codes", "file name"] {
        assert_entry(&client(sample(name)), "web", &["needs: orders-db"]);
    }
    let whole = sample("dynamic codes");
    for unreadable in [sample("too large"), &whole[..8], &whole[..100], &"5e".repeat(20)] {
        assert_warns(&client(unreadable), "was not read");
    }
}

#[test]
fn variables_in_a_host_name_are_expanded() {
    let with = |address: &str| {
        let variables = json!([
            {"name": "START", "value": "d"},
            {"name": "SPACE", "valueFrom": {"fieldRef": {"fieldPath": "metadata.namespace"}}},
            {"name": "END", "valueFrom": {"configMapKeyRef": {"name": "conf", "key": "LETTER"}}},
            {"name": "BACKENDS", "value": address},
        ]);
        let pod = json!({"containers": [{"env": variables, "envFrom": [{"configMapRef": {"name": "conf"}}]}]});
        let map = json!({"kind": "ConfigMap", "metadata": {"name": "conf"}, "data": {"LETTER": "b"}});
        cluster(
            &[],
            &[workload("Deployment", "app", 1, pod), map, set("db", 2, "postgres", &[]), service("db", "ClusterIP")],
        )
    };
    for address in [
        "db.$(SPACE).svc",
        "host=d$(END) port=5432",
        "postgres://me@d$(LETTER)/shop",
        "$(START)$(END):5432",
        "d${LETTER}.$SPACE:5432",
        "0:db-0.db.$(SPACE):5432:1,1:db-1.db:5432",
    ] {
        assert_entry(&with(address), "app", &["needs: db"]);
    }
    assert_warns(&with("postgres://db.$(OTHER).svc"), "variable of unknown value");
}

#[test]
fn a_pooler_needs_its_cluster() {
    let mut objects = vec![
        object("Cluster", "db", json!({"instances": 2})),
        object("Pooler", "pool", json!({"instances": 2, "cluster": {"name": "db"}})),
    ];
    for object in &mut objects {
        object["apiVersion"] = "postgresql.cnpg.io/v1".into();
    }
    objects.push(workload("Deployment", "app", 1, calling("DB_HOST", "pool")));
    for created in [vec![], vec![workload("Deployment", "pool", 2, json!({})), service("pool", "ClusterIP")]] {
        let imported = cluster(&created, &objects);
        assert_entry(&imported, "pool", &["instances: 2", "needs: db"]);
        assert!(imported.unreached.is_empty());
    }
}

/// A client with this setting, and two databases.
fn connecting(setting: &str) -> Imported {
    let stores = ["db", "other"].map(|name| [set(name, 3, "mongo", &[]), service(name, "ClusterIP")]);
    cluster(stores.as_flattened(), &[workload("Deployment", "app", 1, calling("STORE", setting))])
}

#[test]
fn every_host_of_a_list_counts() {
    for (list, needs) in [
        ("mongodb://db-0.db,db-1.db,db-2.db/x?replicaSet=rs0", "needs: db"),
        ("mongodb://$(NAME):$(WORD)@db-0.db,db-1.db", "needs: db"),
        ("db-0.db,db-1.db:27017", "needs: db"),
        ("mongodb://db,other/x", "needs: [db, other]"),
        ("mongodb://$(NAME):$(WORD)@db,other/x", "needs: [db, other]"),
        ("mongodb://db/x?tags=one,other", "needs: db"),
        ("mongodb://db,other=1", "needs: db"),
    ] {
        assert_entry(&connecting(list), "app", &[needs]);
    }
}

#[test]
fn an_unknown_host_in_a_connection_string_gives_a_warning() {
    for (setting, is_unknown) in [
        ("host=ledger-rw port=5432", true),
        ("dbname=x host = 'ledger-rw'", true),
        ("host=db,ledger-rw", true),
        ("Server=ledger;Database=x", true),
        ("--db-host ledger", true),
        ("host: ledger", true),
        (r#"{"host": "ledger"}"#, true),
        ("mongodb://db,ledger/x", true),
        ("host=db port=5432 dbname=ledger", false),
        ("host=localhost vhost=shop", false),
        ("host=/run/postgresql user=me", false),
        ("host= port=5432", false),
        ("server { listen 80; }", false),
        (r#"{"server": {"mode": "fast"}, "host": "", "name": "x"}"#, false),
    ] {
        assert_eq!(warns(&connecting(setting), "matches no workload"), is_unknown, "{setting}");
    }
}

#[test]
fn only_the_host_of_a_setting_is_a_dependency() {
    for setting in [
        "host=db dbname=other",
        "Server=tcp:db,1433;Database=other",
        "amqp://other:$(PW)@db.default:5672/",
        "amqp://u:$(PW)@db:5672/",
        "http://$(DB_SERVICE_HOST):9000",
        "contact-points: db",
        "servers:\n- db\nnames:\n- other",
    ] {
        let imported = connecting(setting);
        assert_entry(&imported, "app", &["needs: db"]);
        assert!(!warns(&imported, "hold an address"), "{setting}");
    }
}

#[test]
fn an_external_name_leads_to_a_service_in_the_cluster() {
    let alias =
        object("Service", "sql", json!({"type": "ExternalName", "externalName": "db.default.svc.cluster.local"}));
    let app = workload("Deployment", "app", 1, calling("DB_HOST", "sql"));
    let imported = cluster(&[], &[alias, app, set("db", 1, "mariadb", &[]), service("db", "ClusterIP")]);
    assert_entry(&imported, "app", &["needs: db"]);
}

#[test]
fn a_task_needs_the_address_in_its_secret() {
    let arn = "arn:aws:secretsmanager:eu-north-1:1:secret:login";
    let reading = |source: &str| {
        let containers = json!([{"secrets": [{"name": "DB", "valueFrom": source}]}]).to_string();
        from_resources(&[
            resource("ecs_task_definition", "task", json!({"container_definitions": containers})),
            resource("ecs_service", "app", json!({"task_definition": "task"})),
            resource("db_instance", "orders", json!({"address": HOST})),
            resource("ssm_parameter", "host", json!({"name": "/db", "value": HOST})),
            resource("secretsmanager_secret_version", "login", json!({"secret_id": arn, "secret_string": HOST})),
        ])
    };
    for source in ["/db", arn, &format!("{arn}:host::")] {
        assert_entry(&reading(source), "app", &["needs: orders-db"]);
    }
    assert_warns(&reading("/other"), "whose value is not in the input");
}

#[test]
fn a_name_for_service_discovery_gives_a_warning() {
    for values in [json!({"service_registries": [{}]}), json!({"service_connect_configuration": [{"service": [{}]}]})] {
        assert_warns(&from_resources(&[resource("ecs_service", "app", values)]), "to the `needs` of its clients");
    }
}

#[test]
fn the_name_of_a_database_is_no_host() {
    let is_needed = |variable, name| {
        let imported = from_objects(&[
            workload("Deployment", "client", 1, calling(variable, name)),
            workload("Deployment", "wiki", 1, json!({"containers": [{"image": "wiki"}]})),
            workload("Deployment", "orders", 1, json!({"containers": [{"image": "postgres:17"}]})),
            service(name, "ClusterIP"),
        ]);
        imported.scenario.contains(&format!("needs: {name}"))
    };
    for variable in ["POSTGRES_DB", "MYSQL_DATABASE", "DB_NAME", "KC_DB_URL_DATABASE", "db.schema"] {
        assert!(!is_needed(variable, "wiki"), "{variable}");
    }
    assert!(!is_needed("DB_NAME", "orders"));
    assert!(is_needed("BACKEND", "wiki") && is_needed("DB_HOST", "orders") && is_needed("ORDERS_DB", "orders"));
}
