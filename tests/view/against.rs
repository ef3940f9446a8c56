//! A change cannot hide a miss by deleting or loosening its objective.

use crate::support::{MustReplace, assert_omits, assert_says, model};
use hadr::{Study, view};

const OLD: &str = "hadr: 1
places: [east, west]
services:
  db: {in: [east, west], failover: {decided_by: on-call, promotion: 5 min, replication: asynchronous}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 30 min, after: site}, data: {rpo: 1 h, after: site}}";

fn change(new: &str) -> String {
    view::markdown(&Study::new(&model(new)).threads(1).without_annual_estimate().against(&model(OLD)).unwrap())
}

/// The operator takes 15 min before the promotion.
#[test]
fn a_deleted_objective_is_named_with_what_it_would_give() {
    let without = OLD.must_replace("back: {rto: 30 min, after: site}, ", "");
    assert_says(&change(&without), &["objective back is deleted. It would give PASS back: recovery time 20 min"]);
    let slower = change(&without.must_replace("5 min", "50 min"));
    assert_says(&slower, &["It would give FAIL back: recovery time 65 min, target 30 min"]);
    assert_omits(&slower, &["only its own objectives", "data is deleted"]);
    assert_says(&change(OLD.split("objectives").next().unwrap()), &["back is deleted", "data is deleted"]);
}

#[test]
fn a_loosened_objective_is_named_even_if_the_change_saves_nothing() {
    let text = change(&OLD.must_replace("5 min", "50 min").must_replace("30 min", "3 h"));
    assert_says(&text, &["only its own objectives", "FAIL back: recovery time 65 min, target 30 min"]);
    assert_omits(&text, &["is deleted"]);
}
