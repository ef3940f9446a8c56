//! Text that was typed into an import is taken to its corrected version.

use crate::support::MustReplace;
use hadr::live::Plan;
use serde_json::{Value, json};

const IMPORT: &str = "\
hadr: 1
title: Imported
services:
  web:
    instances: 3
  cache:
    instances: 2
users:
  staff: {count: 10, enter: web}
";

/// The text of the updated plan, and the reasons of the changes that it refuses.
fn update(typed: &str, corrected: &str) -> (String, Vec<String>) {
    let change =
        json!({"label": "Edited the scenario text", "edit": {"kind": "text", "before": IMPORT, "after": typed}});
    let plan = json!({"name": "plan.yaml", "origin": corrected, "text": corrected, "changes": [change]});
    let updated = serde_json::from_value::<Plan>(plan).unwrap().replayed();
    assert_eq!(json!(updated.replayed()), json!(updated), "a second update changes nothing");
    let updated = json!(updated);
    let refusals = updated["changes"].as_array().unwrap().iter().filter_map(|change| change.get("refusal"));
    (updated["text"].as_str().unwrap().into(), refusals.filter_map(Value::as_str).map(Into::into).collect())
}

#[test]
fn only_the_line_that_both_have_changed_is_refused() {
    let other_typing = |text: &str| {
        let text = text.must_replace("Imported", "Shop").must_replace("  web:\n", "  web:\n    needs: cache\n");
        text.must_replace("  cache:\n", "    start: 1 min\n  cache:\n") + "objectives: {back: {rto: 5 min}}\n"
    };
    let corrected = IMPORT.must_replace("instances: 3", "instances: 5");
    let (text, refusals) = update(&other_typing(&IMPORT.must_replace("instances: 3", "instances: 7")), &corrected);
    assert_eq!(text, other_typing(&corrected));
    assert_eq!(refusals, ["you typed `instances: 7`, but the scenario now has `instances: 5`"]);
}

#[test]
fn the_same_edit_on_both_sides_is_no_conflict() {
    let both = IMPORT.must_replace("instances: 3", "instances: 5");
    assert_eq!(update(&both, &both), (both, Vec::new()));
}

#[test]
fn a_typed_key_stays_with_its_entry() {
    let with_key = |text: &str| text.must_replace("instances: 2\n", "instances: 2\n    start: 1 min\n");
    let with_queue = IMPORT.must_replace("users:", "  queue:\n    instances: 1\nusers:");
    assert_eq!(update(&with_key(IMPORT), &with_queue), (with_key(&with_queue), Vec::new()));

    let without_cache = IMPORT.must_replace("  cache:\n    instances: 2\n", "");
    let refusal = "you typed `start: 1 min`, but the scenario no longer has `cache`";
    assert_eq!(update(&with_key(IMPORT), &without_cache), (without_cache, vec![refusal.into()]));
}

#[test]
fn what_was_typed_for_a_service_does_not_reach_the_one_in_its_place() {
    let with_mailer = IMPORT.must_replace("cache:", "mailer:");
    for (line, typed) in [
        ("  cache:\n    start: 1 min\n    instances: 2\n", "start: 1 min"),
        ("  cache:\n    instances: 2\n    start: 1 min\n", "start: 1 min"),
        ("  cache:\n    instances: 4\n", "instances: 4"),
    ] {
        let text = IMPORT.must_replace("  cache:\n    instances: 2\n", line);
        let refusal = format!("you typed `{typed}`, but the scenario no longer has `cache`");
        assert_eq!(update(&text, &with_mailer), (with_mailer.clone(), vec![refusal]), "{line}");
    }
}

#[test]
fn a_new_service_with_the_same_lines_takes_no_typed_value() {
    let resized = |text: &str| text.must_replace("  cache:\n    instances: 2", "  cache:\n    instances: 4");
    for next in ["  cache:", "users:"] {
        let with_queue = IMPORT.must_replace(next, &format!("  queue:\n    instances: 2\n{next}"));
        assert_eq!(update(&resized(IMPORT), &with_queue), (resized(&with_queue), Vec::new()), "{next}");
        // The same holds if the user has typed the service, and the import has changed the value.
        assert_eq!(update(&with_queue, &resized(IMPORT)), (resized(&with_queue), Vec::new()), "{next}");
    }
}

#[test]
fn a_typed_key_does_not_follow_a_new_entry_that_ends_its_own() {
    let typed = IMPORT.must_replace("instances: 2\n", "instances: 2\n    start: 1 min\n");
    let corrected = IMPORT.must_replace("    instances: 2\n", "    sla: 99%\n  queue:\n    instances: 2\n");
    let (text, refusals) = update(&typed, &corrected);
    assert_eq!(text, corrected);
    assert_eq!(refusals.len(), 1);
}

#[test]
fn a_refusal_names_no_list_if_there_is_none() {
    let answer = json!({"kind": "answer", "paths": ["services.queue.instances"], "guess": "1", "value": "2"});
    let fix = json!({"kind": "fix", "variant": "", "settings": ["services.queue.failover=no-such-profile"]});
    let changes = [answer, fix].map(|edit| json!({"label": "Queue", "edit": edit}));
    let plan = json!({"name": "plan.yaml", "origin": IMPORT, "text": IMPORT, "changes": changes});
    let updated = json!(serde_json::from_value::<Plan>(plan).unwrap().replayed());
    assert_eq!(updated["changes"][0]["refusal"], "the scenario no longer has `queue`");
    assert_eq!(updated["changes"][1]["refusal"], "the scenario has no service `queue`");
}
