//! An error names the key that was meant, wherever it is, and offers at most five.

use super::{assert_matches, design, problems, read};
use crate::support::MustReplace;
use hadr_scenario::shape::{self, Object, Shape};

const USERS: &str = "users: {staff: {count: 1, enter: web}}";

/// The help of the only problem.
#[track_caller]
fn help(text: &str) -> String {
    let Err(found) = read(text, &[]) else { panic!("valid: {text}") };
    let [problem] = found.iter().collect::<Vec<_>>()[..] else { panic!("{found}") };
    problem.help.clone()
}

#[test]
fn a_key_is_found_at_any_level() {
    for (keys, meant) in [
        ("failover: patroni, reconnect: 1 min", "the key `health_check.noticed_after`"),
        (
            "autoscale: {max: 6, replace_after: 10 min}",
            "the key `services.NAME.replaced_after` or `services.NAME.reported_after`",
        ),
        ("health_check_interval: 5 s", "the key `health_check.interval`"),
        ("health_check: {threshold: 3}", "`healthy_threshold` or `unhealthy_threshold`"),
        // The key of the service is more probable than a shortened `restart_first`.
        ("failover: {restart: 1 min}", "the key `services.NAME.restart`"),
        ("downtime_cost: $5/h", "the key `users.NAME.downtime_cost`"),
    ] {
        let text = format!("services: {{web: {{instances: 3, {keys}}}}}\n{USERS}");
        assert_eq!(help(&text), format!("did you mean {meant}?"), "{keys}");
    }
    let text = format!("services: [web]\n{USERS}\nbackups: {{nightly: {{every: 1 day}}}}");
    assert_eq!(help(&text), "did you mean the key `services.NAME.backups`?");
}

/// Returns a file for each object below this one, in which `KEY` stands for a key of that object.
fn files_with_key(object: &Object) -> Vec<String> {
    let mut files = vec!["{KEY: 1 min}".to_owned()];
    for field in &object.fields {
        let mut frame = format!("{{{}: VALUE}}", field.name);
        let mut shape = &field.shape;
        while let Shape::Names(of) | Shape::List(of, _) = shape {
            frame =
                frame.must_replace("VALUE", if matches!(shape, Shape::Names(_)) { "{a: VALUE}" } else { "[VALUE]" });
            shape = of.as_ref();
        }
        if let Shape::Object(inner) | Shape::Choice(inner) = shape
            && !shape.is_single_value()
        {
            files.extend(files_with_key(inner).iter().map(|below| frame.must_replace("VALUE", below)));
        }
    }
    files
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_error_offers_more_than_five_keys() {
    let files = files_with_key(shape::file());
    assert!(files.len() > 80, "{}", files.len());
    for file in &files {
        for key in ["zzz", "count"] {
            let text = file[1..file.len() - 1].must_replace("KEY", key);
            let found = read(&text, &[]).map_or_else(|problems| problems, |document| document.warnings);
            for problem in found.iter() {
                let quoted = |words: &str| words.matches('`').count() / 2;
                // A message also names the entry at fault.
                assert!(quoted(&problem.message) <= 6 && quoted(&problem.help) <= 5, "{text}: {problem:?}");
            }
        }
    }
}

#[test]
fn a_value_in_place_of_a_product_gets_its_long_form() {
    for (key, value) in [("failover", "30 s"), ("failover", "automatic"), ("health_check", "30 s")] {
        let file = |value: &str| format!("services: {{web: {{instances: 2, {key}: {value}}}}}\n{USERS}");
        let help = help(&file(value));
        design(&file(help.split('`').nth(1).expect("it offers a value")), &[]);
    }
}

#[test]
fn a_list_of_objects_is_shown_as_a_map() {
    let links = |item: &str| problems(&format!("places: [a, b]\nlinks:\n  - {item}"), &[]);
    assert_matches(&links("{between: [a, b]}"), "`NAME: {between: [a, b]}`");
    assert_matches(&links("{name: wan, between: [a, b]}"), "`wan: {between: [a, b]}`");
}

#[test]
fn an_unclosed_bracket_is_marked_where_it_opens() {
    for (text, line, message) in [
        ("services:\n  web: {needs: db\n  db: {instances: 2}", 3, "unclosed bracket '{'"),
        ("services:\n  web: {needs: db,\n  db: {instances: 2}\nusers: {}", 3, "unclosed bracket '{'"),
        ("services:\n  web: {needs: {db: {}}\n\n  # The data\n  db:\n    instances: 2", 3, "unclosed bracket '{'"),
        ("places: [a, b\nservices: [web]", 2, "unclosed bracket '['"),
        // This bracket is closed, and only a comma is missing.
        ("services: {\n  web: {}\n  db: {}\n  }", 4, "','"),
    ] {
        let Err(found) = read(text, &[]) else { panic!("valid: {text}") };
        assert_eq!(found.json()[0]["line"], line, "{found}");
        assert_matches(&found.to_string(), message);
    }
}
