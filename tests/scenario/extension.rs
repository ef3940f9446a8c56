//! Keys that have no field in a released type are read like the others.

use crate::support::{MustReplace, baseline, read, try_read};
use hadr::scenario::schema;
use hadr::scenario::value::Hours;
use hadr_scenario::shape;

const FILE: &str = "
hadr: 1
services: {db: {instances: 2, failover: patroni}}
users: {staff: {count: 10, enter: db}}
objectives:
  quick: {rto: {at_most: 1 min, hours: 08:00-18:00}}
  kept: {total_loss: {at_most: once in 100 years, of: db}}
what_if:
  longer: {objectives: {quick: {rto: {hours: 06:00-22:00}}}}
";

fn hours(text: &str) -> Option<Hours> {
    Some(text.parse().expect("valid hours"))
}

fn error(text: &str) -> String {
    try_read(text, &[]).err().expect("the file is invalid").to_string()
}

#[test]
fn a_new_key_follows_variants_and_settings() {
    let by_design = |settings| -> Vec<Option<Hours>> {
        read(FILE, settings).designs.iter().map(|design| design.scenario.hours_of("quick")).collect()
    };
    assert_eq!(by_design(&[]), [hours("08:00-18:00"), hours("06:00-22:00")]);
    assert_eq!(by_design(&["objectives.quick.rto.hours=09:00-17:00"]), [hours("09:00-17:00"), hours("06:00-22:00")]);
}

#[test]
fn a_new_kind_of_objective_is_kept_beside_the_released_ones() {
    let scenario = baseline(FILE).scenario;
    assert_eq!(scenario.objectives.keys().collect::<Vec<_>>(), ["quick"]);
    let newer: Vec<_> = scenario.total_loss_objectives().map(|(name, limit)| (&**name, limit.of.as_deref())).collect();
    assert_eq!(newer, [("kept", Some("db"))]);
}

#[test]
fn new_keys_are_validated() {
    assert!(error(&FILE.must_replace("hours: 08", "huors: 08")).contains("did you mean `hours`?"));
    assert!(error(&FILE.must_replace("08:00-18:00", "08:00-38:00")).contains("hours: 08:00-38:00"));
    assert!(error(&FILE.must_replace("of: db", "of: dbb")).contains("did you mean `db`?"));
}

#[test]
fn new_keys_are_in_the_schema_of_their_released_type() {
    let definitions = &schema()["$defs"];
    assert_eq!(
        definitions["rto"]["properties"]["hours"]["description"],
        "Only for failures and incidents that start in these hours. The recovery time keeps running after hours. \
         Default:\nany time."
    );
    assert_eq!(
        definitions["objective"]["properties"]["total_loss"]["description"],
        "How often all data of a service may be lost."
    );
}

#[test]
fn objectives_are_the_only_choice_with_new_alternatives() {
    // A choice with a new alternative has no value to give its released type, and only objectives can be left out.
    let choices = shape::objects().values().flat_map(|object| &object.fields).filter_map(|field| {
        let mut shape = &field.shape;
        while let shape::Shape::List(item, _) | shape::Shape::Names(item) = shape {
            shape = item;
        }
        if let shape::Shape::Choice(choice) = shape { Some(choice) } else { None }
    });
    let extended = choices.filter(|choice| choice.fields.iter().any(|field| field.is_extension));
    assert_eq!(extended.map(|choice| &*choice.name).collect::<Vec<_>>(), ["objective"]);
}
