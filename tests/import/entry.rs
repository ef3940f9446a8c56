//! Where users enter, and what `run` says about guesses.

use super::support::{
    assert_entry, calling, from_objects, list, model, object, resource, service, state, text, workload,
};
use crate::support::{assert_omits, hadr_in, temp_dir};
use hadr::import::{Error, Imported, Options, import, import_with};
use serde_json::{Value, json};

fn entering(input: &str, entries: &[&str]) -> Result<Imported, Error> {
    let mut options = Options::default();
    options.entries = entries.iter().map(|name| (*name).into()).collect();
    import_with(&[("input", input.as_bytes())], &options)
}

fn users(imported: &Imported) -> Vec<String> {
    model(imported).design().scenario.users.keys().cloned().collect()
}

/// A job runner calls an API, which calls a database. Nothing is public.
fn private() -> Vec<Value> {
    let hook = |mut object: Value, event: &str| {
        object["metadata"]["annotations"]["helm.sh/hook"] = event.into();
        object
    };
    vec![
        workload("Deployment", "a-runner", 1, calling("API_URL", "http://front")),
        workload("Deployment", "api", 2, calling("SQL_HOST", "a-sql")),
        object("Service", "front", json!({"selector": {"app": "api"}})),
        workload("StatefulSet", "a-sql", 1, json!({"containers": [{"image": "postgres:17"}]})),
        service("a-sql", "ClusterIP"),
        hook(object("Pod", "a-test", calling("URL", "http://front")), "test"),
        hook(workload("Deployment", "a-setup", 1, calling("URL", "http://front")), "post-install"),
        service("a-setup", "ClusterIP"),
    ]
}

#[test]
fn the_guess_is_an_application_with_a_service() {
    assert_eq!(users(&from_objects(&private())), ["api-users"]);
    let dashboard = workload("Deployment", "charts", 1, json!({"containers": [{"image": "grafana/grafana"}]}));
    let objects = [private(), vec![dashboard, service("charts", "NodePort")]].concat();
    assert_eq!(users(&from_objects(&objects)), ["api-users", "charts-users"]);
}

#[test]
fn an_entry_is_named_as_in_the_scenario_or_in_the_input() {
    let input = list(&private()).to_string();
    for name in ["api", "front", "default/front", "Deployment api"] {
        let imported = entering(&input, &[name]).unwrap();
        assert_eq!(users(&imported), ["api-users"]);
        assert_omits(&imported.scenario, &["no public entry point"]);
    }
    assert_eq!(users(&entering(&input, &["a-runner", "a-sql"]).unwrap()), ["a-runner-users", "a-sql-users"]);
    assert!(entering(&input, &["a-runer"]).unwrap_err().to_string().contains("did you mean `a-runner`?"));
    assert!(matches!(entering(&input, &["node"]), Err(Error::UnknownEntry { .. })));
    assert!(entering(&text("v01/scenarios/patroni.json"), &["api"]).unwrap_err().to_string().contains("--entry"));
}

#[test]
fn an_entry_keeps_its_load_balancer_and_replaces_the_others() {
    let plan = text("files/plan.json");
    for name in ["api", "aws_lb.inner", "inner-lb"] {
        let imported = entering(&plan, &[name]).unwrap();
        assert_eq!(users(&imported), ["api-users"]);
        assert_entry(&imported, "api-users", &["needs: inner-lb"]);
    }
    assert_entry(&entering(&plan, &["aws_instance.web"]).unwrap(), "front-pool-users", &["needs: front-lb"]);
    assert_entry(&entering(&text("files/state.json"), &["west"]).unwrap(), "west-users", &["fallback: east"]);
}

#[test]
fn an_input_without_a_workload_is_refused() {
    let other = |kind: &str| json!({"type": kind, "name": "main"});
    for (platform, advice) in [("aws_eks_cluster", "their manifests"), ("google_compute_instance", "only AWS")] {
        let input =
            state(&[resource("nat_gateway", "out", json!({})), resource("lb", "front", json!({})), other(platform)]);
        let error = import(&[("state", input.to_string().as_bytes())]).unwrap_err();
        assert!(matches!(error, Error::Empty { .. }) && error.to_string().contains(advice), "{error}");
    }
}

#[test]
fn an_empty_file_is_named_as_the_cause() {
    for (name, content) in [("apps.csv", ""), ("apps.xlsx", ""), ("apps.csv", "\u{feff}\r\n")] {
        let error = import(&[(name, content.as_bytes())]).unwrap_err().to_string();
        assert!(error.starts_with(&format!("`{name}` cannot be imported: it is empty")), "{error}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_repeats_guesses_until_they_are_confirmed() {
    let folder = temp_dir();
    std::fs::write(folder.path().join("input.json"), list(&private()).to_string()).unwrap();
    let findings = |scenario: &str| {
        std::fs::write(folder.path().join("scenario.yaml"), scenario).unwrap();
        let run = hadr_in(folder.path(), "run scenario.yaml --trials 1 -P study.year.trials=20 --format json").exits(0);
        let report: hadr::Report = serde_json::from_str(&run.stdout).unwrap();
        Vec::from_iter(report.findings.into_iter().filter(|finding| finding.text.contains("guess")))
    };
    let guessed = hadr_in(folder.path(), "import input.json").exits(0).stdout;
    let [entry, cause] = &findings(&guessed)[..] else { panic!("{:#?}", findings(&guessed)) };
    assert!(entry.key == "users.api-users.enter" && entry.text.contains("entry point api is a guess"), "{entry:?}");
    assert!(guessed.lines().nth(entry.line.unwrap() - 1).unwrap().contains("enter: api"));
    // The database waits for its node. The runner's dependency is a guess too, but no user needs it.
    for words in ["top cause for api-users, node,", "the input has no Nodes", "api.needs"] {
        assert!(cause.text.contains(words) && !cause.text.contains("runner"), "{cause:?}");
    }
    let named = hadr_in(folder.path(), "import input.json --entry api").exits(0).stdout;
    assert_eq!(findings(&named).len(), 1);
    let is_kept = |line: &&str| !line.starts_with("    guessed:") && !line.starts_with("      ");
    assert_eq!(findings(&Vec::from_iter(guessed.lines().filter(is_kept)).join("\n")).len(), 0);
    assert!(hadr_in(folder.path(), "import input.json --entry nothing").exits(3).stderr.contains("`api`"));
}

#[test]
fn an_entry_is_a_load_balancers_name_or_an_operators_service() {
    let listener = json!({"load_balancer_arn": "edge", "default_action": [{"target_group_arn": "group"}]});
    let input = state(&[
        resource("lb", "edge", json!({"name": "shop-door", "internal": true})),
        resource("lb_listener", "http", listener),
        resource("lb_target_group", "group", json!({})),
        resource("autoscaling_group", "web", json!({"desired_capacity": 2, "target_group_arns": ["group"]})),
    ]);
    assert_entry(&entering(&input.to_string(), &["shop-door"]).unwrap(), "web-users", &["needs: edge-lb"]);

    let mut cluster = object("Cluster", "sql", json!({"instances": 3}));
    cluster["apiVersion"] = "postgresql.cnpg.io/v1".into();
    let input = list(&[private(), vec![cluster]].concat()).to_string();
    for (name, reads) in [("sql-rw", false), ("default/sql-rw", false), ("sql-ro", true)] {
        let imported = entering(&input, &[name]).unwrap();
        assert_eq!(users(&imported), ["sql-users"]);
        assert_eq!(imported.scenario.contains("read_from: replicas"), reads);
    }
}
