//! Importing damaged, unusual or unsupported input.

use super::support::{SECRET, assert_warns, from_objects, imported, model, text, workload};
use crate::support::MustReplace;
use hadr::import::import;
use serde_json::{Value, json};

const FILES: [&str; 3] = ["files/cluster.yaml", "files/plan.json", "files/state.json"];

#[test]
fn scenarios_are_valid_and_say_where_each_line_came_from() {
    // The state has a load balancer with a single target.
    let idle_check = "`health_check` has no effect: callers have no other instance of `east` to turn to";
    for (imported, expected) in FILES.map(imported).into_iter().zip([&[][..], &[], &[idle_check]]) {
        let warnings: Vec<String> = model(&imported).warnings().iter().map(|warning| warning.message.clone()).collect();
        assert_eq!(warnings, expected);
        let settings = imported.scenario.lines().filter(|line| line.starts_with("  ") && !line.starts_with("      "));
        for line in settings {
            assert!(line.contains(" # ") || line.contains("guessed:"), "{line}");
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_secret_leaks_from_intact_or_damaged_input() {
    for text in FILES.map(text) {
        let damaged = text.match_indices(SECRET).flat_map(|(at, _)| {
            let (before, after) = text.split_at(at);
            let inserted = ["\"", "*", "!", "\\", "\n", "{{", ": "].map(|mark| format!("{before}{mark}{after}"));
            inserted.into_iter().chain([format!("{before}{SECRET}")])
        });
        let inputs: Vec<String> = damaged.chain([text.clone()]).collect();
        let outcomes: Vec<_> = inputs.iter().map(|input| import(&[("input", input.as_bytes())])).collect();
        assert!(outcomes.iter().any(Result::is_err) && outcomes.iter().any(Result::is_ok));
        for outcome in &outcomes {
            assert!(!format!("{outcome:?}").contains(SECRET), "{outcome:?}");
        }
    }
}

#[test]
fn hostile_names_stay_names() {
    let long = "x".repeat(400);
    let names = [
        "a\nobjectives: {}",
        "a/b",
        "a@b",
        "a.b",
        "a-b-2",
        "managed",
        "null",
        "1e3",
        "#",
        "\u{1b}[2J",
        "node",
        "cluster",
        "数据",
        &long,
    ];
    let objects: Value = names.iter().map(|name| json!({"kind": "Deployment", "metadata": {"name": name}})).collect();
    let resources: Value =
        names.iter().flat_map(|name| ["aws_instance", name].map(|kind| json!({"type": kind, "name": name}))).collect();
    let list = json!({"apiVersion": "v1", "kind": "List", "items": objects}).to_string();
    let state = json!({"format_version": "1.0", "values": {"root_module": {"resources": resources}}}).to_string();
    let imported = import(&[("list", list.as_bytes()), ("state", state.as_bytes())]).unwrap();
    assert_eq!(model(&imported).design().scenario.services.len(), 2 * names.len() + 1);
    assert!(!imported.scenario.contains('\u{1b}') && !imported.scenario.contains("\nobjectives"));
    assert!(!imported.warnings.concat().contains(char::is_control));
}

#[test]
fn order_and_encoding_do_not_matter() {
    let mut state: Value = serde_json::from_str(&text("files/state.json")).unwrap();
    state["values"]["root_module"]["resources"].as_array_mut().unwrap().reverse();
    let cluster =
        text("files/cluster.yaml").rsplit("---\n").collect::<Vec<_>>().join("---\n").must_replace("\n", "\r\n");
    for (file, changed) in [("files/state.json", state.to_string()), ("files/cluster.yaml", cluster)] {
        let utf16: Vec<u8> = format!("\u{feff}{changed}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(import(&[("-", &utf16)]).unwrap(), imported(file));
    }
}

#[test]
fn a_long_ring_of_dependencies_is_made_valid() {
    let deployment = |number: usize| {
        let pod = json!({"spec": {"containers": [{"args": [format!("app{}:80", (number + 1) % 120)]}]}});
        json!({"apiVersion": "v1", "kind": "Deployment", "metadata": {"name": format!("app{number}")}, "spec": {"template": pod}})
    };
    let ring: String = (0..120).map(|number| deployment(number).to_string()).collect();
    let imported = import(&[("ring", ring.as_bytes())]).unwrap();
    assert_warns(&imported, "cycle: app119 -> app0");
    assert_warns(&imported, "chain");
    assert_eq!(model(&imported).design().scenario.services.len(), 121);
}

#[test]
fn unsupported_files_get_advice() {
    let bomb: String = (1..40).map(|n| format!("a{n}: &a{n} [*a{0}, *a{0}]\n", n - 1)).collect();
    for (input, advice) in [
        ("resource \"aws_instance\" \"web\" {\n}", "terraform show -json"),
        (r#"{"version": 4, "terraform_version": "1.9.0"}"#, "terraform show -json"),
        ("kind: Pod\nmetadata:\n  name: {{ .Release.Name }}", "helm template"),
        ("services: {web: {image: nginx}}", "Compose"),
        ("services: {web: {build: .}}", "Compose"),
        ("services: {build: {instances: 2}}", "the line `hadr: 1`"),
        ("Resources: {Web: {Type: AWS::EC2::Instance}}", "CloudFormation"),
        ("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization", "kubectl kustomize"),
        ("apiVersion: v2\nname: shop\nversion: 1.0.0", "helm template"),
        ("hadr: 1", "already"),
        ("", "it is empty"),
        (&format!("a0: &a0 x\n{bomb}"), "nests too deeply"),
    ] {
        let error = import(&[("input", input.as_bytes())]).unwrap_err().to_string();
        assert!(error.contains(advice), "{error}");
    }
}

#[test]
fn syntax_errors_are_named_without_quoting_the_line() {
    for (input, line, help) in [
        ("kind: Pod\nmetadata:\n\tname: hunter2\n", 3, "a tab here; indent with spaces"),
        ("```yaml\nkind: hunter2\n```\n", 1, "code fence"),
        ("```json\n{\"kind\": \"hunter2\"}\n```\n", 1, "code fence"),
        ("kind: Pod\nmetadata:\n\u{a0}\u{a0}name: hunter2\n", 3, "no-break spaces"),
        ("kind: Pod\nspec:\n  hunter2:\u{a0}3\n", 3, "no-break spaces"),
        ("{\"kind\":\n\u{a0}\"hunter2\"}", 2, "no-break spaces"),
        ("{\"kind\": \"{{ hunter2 }}\",\n}", 2, "trailing comma"),
        ("{\"kind\": [\"hunter2\",]}", 1, "trailing comma"),
        ("{\"kind\": \"Pod\",\n // hunter2\n\"a\": 1}", 2, "comments"),
        ("{\"kind\": \"Pod\" /* hunter2 */}", 1, "comments"),
        ("{\n  // hunter2\n  \"kind\": \"Pod\"}", 2, "comments"),
        ("/* hunter2 */\n{\"kind\": \"Pod\"}", 1, "comments"),
        ("{\"kind\": \"hunter2\"", 1, "complete"),
    ] {
        let error = import(&[("input", input.as_bytes())]).unwrap_err().to_string();
        assert!(
            error.contains(&format!("line {line}:")) && error.contains(help) && !error.contains(SECRET),
            "{input}: {error}"
        );
    }
}

#[test]
fn names_keep_their_decomposed_accents() {
    let imported = from_objects(&[workload("Deployment", "Zoe\u{308}l\u{200b}a", 1, json!({}))]);
    assert!(model(&imported).design().scenario.services.contains_key("Zoe\u{308}l-a"));
}
