//! A cycle of dependencies is broken at its weakest evidence.

use super::support::{
    assert_entry, assert_warns, calling, from_objects, list, recovery, service, study, try_import, unmodeled, workload,
};
use crate::support::{assert_omits, assert_says};
use hadr::import::Imported;
use serde_json::{Value, json};

/// Users enter `admin` and `shop`, which both call `db`. This is the pod of `db`.
fn shop(db: Value, more: &[Value]) -> Imported {
    let mut objects = vec![workload("StatefulSet", "db", 1, db), service("db", "ClusterIP")];
    for name in ["admin", "shop"] {
        objects.extend([workload("Deployment", name, 3, calling("DB_HOST", "db")), service(name, "LoadBalancer")]);
    }
    from_objects(&[&objects, more].concat())
}

#[test]
fn the_name_of_a_table_does_not_reverse_a_dependency() {
    let script = json!({"init.sql": "CREATE TABLE shop (id INT, address TEXT);"});
    let schema = json!({"kind": "ConfigMap", "metadata": {"name": "schema"}, "data": script});
    let imported = shop(json!({"volumes": [{"name": "init", "configMap": {"name": "schema"}}]}), &[schema]);
    assert_entry(&imported, "shop", &["needs: db"]);
    assert_warns(&imported, "cycle: db -> shop");
    assert_omits(&imported.scenario, &["unmodeled"]);
    let report = study(&imported, "");
    let [admin, shop] = ["admin-users", "shop-users"].map(|users| recovery(&report, "zone cluster-a", users));
    assert!(shop == admin && shop > 600.0, "{shop} s, {admin} s");
}

#[test]
fn a_value_that_equals_a_name_is_weaker_than_an_address() {
    let imported = shop(calling("TEAM", "shop"), &[]);
    assert_entry(&imported, "shop", &["needs: db"]);
    assert_warns(&imported, "cycle: db -> shop");
}

#[test]
fn an_address_that_users_lose_is_an_open_question() {
    let imported = shop(calling("CALLBACK_URL", "http://shop:80"), &[]);
    assert_warns(&imported, "cycle: shop -> db");
    assert_says(&unmodeled(&imported, "shop"), &["without a dependency"]);

    // The only users of `api` depend on `web` in any case.
    let pair = [
        workload("Deployment", "web", 2, calling("API_URL", "http://api:80")),
        workload("Deployment", "api", 2, calling("CALLBACK_URL", "http://web:80")),
        service("web", "LoadBalancer"),
        service("api", "ClusterIP"),
    ];
    assert_warns(&from_objects(&pair), "cycle: api -> web");
    assert_omits(&from_objects(&pair).scenario, &["unmodeled"]);
}

#[test]
fn a_stated_dependency_displaces_the_weakest_guess() {
    let objects = list(&[
        workload("Deployment", "web", 2, calling("API_URL", "http://api:80")),
        workload("Deployment", "api", 2, calling("TEAM", "jobs")),
        workload("Deployment", "jobs", 2, json!({})),
        service("web", "LoadBalancer"),
        service("api", "ClusterIP"),
        service("jobs", "ClusterIP"),
    ]);
    let imported = try_import(&[&objects.to_string(), "Caller,Callee\njobs,web"], &[]).unwrap();
    assert_entry(&imported, "web", &["needs: api"]);
    assert_warns(&imported, "cycle: api -> jobs");
}
