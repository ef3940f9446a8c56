//! A single point of failure is a component without which service does not return, however long its repair takes.

use super::{assert_shows, simulate, topology};
use crate::support::{MustReplace, assert_says, model, study_mean_times};
use crate::view::examples::BRANCHES;

fn points(scenario: &str) -> Vec<String> {
    topology(&simulate(scenario)).single_points.iter().map(|point| point.of.clone()).collect()
}

const REPAIR_TIMES: [&str; 4] = ["10 min", "2 h", "7 h", "30 days"];

/// Service returns after 10 + 20 + 45 min.
#[test]
fn a_slow_failover_is_no_single_point() {
    for mttr in REPAIR_TIMES {
        let scenario = format!(
            "hadr: 1
places: {{dc1: {{mtbf: 1 year, mttr: {mttr}}}, dc2: {{failures: {{}}}}}}
services:
  web: {{in_each: [dc1, dc2], instances: 2, needs: db}}
  db: {{in: [dc1, dc2], failover: {{decided_by: ops, promotion: 45 min}}}}
users: {{staff: {{count: 700, enter: web@dc1, fallback: web@dc2, via: {{dns: {{decided_by: ops}}}}}}}}
people: {{ops: {{notice: 10 min, decide: 20 min}}}}"
        );
        assert_eq!(points(&scenario), [""; 0], "{mttr}");
    }
}

fn tolerant_store(mttr: &str) -> String {
    format!(
        "hadr: 1
places: {{a: {{failures: {{}}}}}}
services: {{store: {{failures: {{}}, needs: {{router: {{tolerate: 4 h}}}}}}, router: {{mtbf: 1 year, mttr: {mttr}}}}}
users: {{tills: {{count: 3, enter: store}}}}"
    )
}

#[test]
fn a_dependency_that_is_tolerated_for_a_while_is_a_single_point() {
    for mttr in REPAIR_TIMES {
        assert_eq!(points(&tolerant_store(mttr)), ["router"], "{mttr}");
    }
    let report = simulate(&tolerant_store("7 h"));
    assert_eq!(
        report.findings[0].text,
        "instance router/1: 3 users (tills) down until the repair; router is down, and has no second instance"
    );
}

#[test]
fn a_variant_has_single_points_by_the_same_rule() {
    let variant = "what_if: {quick: {services: {router: {mttr: 1 h}}}, two: {services: {router: {instances: 2}}}}";
    let report = study_mean_times(&model(&format!("{}\n{variant}", tolerant_store("7 h"))));
    let points: Vec<_> = report.comparison.unwrap().designs.into_iter().map(|design| design.single_points).collect();
    assert_eq!(points, [vec!["router/1"], vec!["router/1"], vec![]]);
}

#[test]
fn a_replica_that_every_write_waits_for_is_a_new_single_point() {
    let scenario = "hadr: 1
services: {db: {instances: 1}}
users: {all: {count: 100, enter: db}}
what_if:
  mirrored: {services: {db: {instances: 2, failover: {voters: managed, replication: {synchronous: {at_least: 2}}}}}}";
    let designs = study_mean_times(&model(scenario)).comparison.unwrap().designs;
    assert_eq!(designs[0].single_points, ["db/1"]);
    assert_eq!(designs[1].single_points, ["db/1", "db/2"]);
}

#[test]
fn each_instance_that_differs_is_tried() {
    let only_voter = "hadr: 1
services: {store: {instances: 3}, db: {instances: 2, failover: {like: patroni, voters: store/3}}}
users: {all: {count: 100, enter: db}}";
    assert_shows(&simulate(only_voter), None, &["instance store/3   outage   all"]);

    let only_in_reach = "hadr: 1
places: [hq, branch, shop]
links: {trunk: {between: [hq, branch], transit: false}, spur: {between: [branch, shop], transit: false}}
services: {web: {instances: {hq: 2, branch: 1}}}
users: {clerks: {count: 100, enter: web, in: shop}}";
    assert_shows(&simulate(only_in_reach), None, &["instance web/3   outage   clerks"]);
}

/// Two servers carry 2,000 users.
#[test]
fn a_pool_that_cannot_spare_a_server_is_a_single_point() {
    for overload in ["refuse", "crash"] {
        for (users, right) in [(2000, &[][..]), (2400, &["web"])] {
            let scenario = format!(
                "hadr: 1
places: {{a: {{failures: {{}}}}}}
services: {{web: {{instances: 3, capacity_each: 1000 users, overload: {overload}}}}}
users: {{all: {{count: {users}, enter: web}}}}"
            );
            assert_eq!(points(&scenario), right, "{overload}, {users}");
        }
    }
}

#[test]
fn users_who_are_refused_anyway_make_no_single_point() {
    let scenario = "hadr: 1
places: {a: {failures: {}}}
services: {web: {failures: {}, capacity_each: 1000 users, overload: refuse, needs: db}, db: {instances: 2}}
users: {all: {count: 1200, enter: web}}";
    assert_eq!(points(scenario), [""; 0]);
}

#[test]
fn a_backlog_delays_the_outage_only_if_all_users_have_one() {
    let report = simulate(BRANCHES);
    assert_shows(&report, None, &["site hq   outage once the   6 user groups", "backlog is full"]);
    assert_says(&hadr::view::full(&report, false), &["Single points of failure: once a backlog is full, site hq"]);
    let mixed = BRANCHES.must_replace("users: {", "users: {live: {rate: 1 orders/s, enter: sync}, ");
    assert_shows(&simulate(&mixed), None, &["site hq   outage   7 user groups"]);
}

#[test]
fn a_backlog_covers_neither_the_needs_of_its_users_nor_the_only_site() {
    let scenario = "hadr: 1
services: {broker: {}, worker: {capacity_each: 150 messages/s}}
users: {jobs: {rate: 100 messages/s, enter: worker, needs: broker, backlog: 1M messages}}";
    let lists = |text: &str, list: &str| assert_says(&hadr::view::full(&simulate(text), false), &[list]);
    lists(scenario, "Single points of failure: service broker, service worker, site");
    lists(
        &scenario.must_replace("needs: broker, ", ""),
        "Single points of failure: site; once a backlog is full, service worker",
    );
}
