//! An open question as a table of its replies, and the lines that it offers.

use crate::support::{assert_omits, assert_says, model, read, run_mean_times, run_with, study_mean_times};
use hadr::results::{Answer, Held, Remark};
use hadr::{Report, view};

/// The pool answers after a health check of 26 s. If it has a primary instead, users wait 2 h for the repair.
const POOL: &str = "hadr: 1
services:
  db: {instances: 3, mttr: 2 h}
users: {staff: {count: 500, enter: db}}
objectives: {back: {rto: 5 min}}
";

const UNMODELED: &str = "hadr: 1
services:
  web: {instances: 3, unmodeled: the session cache}
users: {staff: {count: 500, enter: web}}
objectives:
  tier=1: {rto: 5 min}
";

fn question(report: &Report) -> &Remark {
    report.objectives[0].open_questions().next().expect("an open question")
}

fn answer(report: &Report) -> &Answer {
    &question(report).answers[0]
}

#[test]
fn each_reply_has_its_figure_its_verdict_and_its_line_in_every_report() {
    let report = run_with(POOL, &[]);
    let asked = "OPEN QUESTION: Can any instance of db serve any request?";
    let summary = view::answer(&report, false);
    assert_says(&summary, &[asked, "write in services.db (line 3)", "yes 26 s PASS `stateful: false`"]);
    assert_says(&summary, &["it has a primary ~2 h (instance db/1) FAIL state its `failover`"]);
    assert_omits(&summary, &["Open question:", "; open:"]);

    assert_says(&view::markdown(&report), &[asked, "| yes | 26 s | **PASS** | `stateful: false` |"]);
    #[cfg(feature = "charts")]
    assert_says(&view::page(&report), &[asked, "<code>stateful: false</code>"]);
}

#[test]
fn a_question_of_two_objectives_has_the_figures_of_both() {
    let summary = view::answer(&run_with(POOL, &["objectives.again={rto: 1 h}"]), false);
    assert_eq!(summary.matches("OPEN QUESTION").count(), 1, "{summary}");
    assert_eq!(summary.matches("`stateful: false`").count(), 1, "{summary}");
    assert_says(&summary, &["yes back 26 s PASS", "again 26 s PASS", "again ~2 h"]);
}

#[test]
fn a_variant_shows_its_own_question_with_its_own_line() {
    let text = POOL.replace("instances: 3,", "instances: 3, stateful: false,")
        + "what_if:\n  same: {users: {staff: {count: 600}}}\n  unsure:\n    services:\n      db: {stateful: null}\n";
    let report = study_mean_times(&model(&text));
    let asked = "OPEN QUESTION for “unsure”: Can any instance of db serve any request?";
    let summary = view::answer(&report, false);
    assert_says(&summary, &["back 26 s 26 s 26 s OPEN 5 min", asked, "what_if.unsure.services.db (line 10)"]);
    assert_says(&view::markdown(&report), &[asked]);
    #[cfg(feature = "charts")]
    assert_says(&view::page(&report), &[asked]);
}

#[test]
fn the_answer_of_a_variant_cites_the_variant_even_if_that_leaves_the_service_alone() {
    let text = format!("{POOL}what_if:\n  busy:\n    users: {{staff: {{count: 600}}}}\n");
    let variant = read(&text, &[]).designs.remove(1);
    assert_eq!(variant.line_in_variant("what_if.busy"), Some(7));
    let report = run_mean_times(variant);
    assert_eq!(answer(&report).paste.as_ref().expect("a line").within, "what_if.busy");
    assert_eq!(question(&report).line, Some(7));
    #[cfg(feature = "charts")]
    assert!(hadr_view::explained_verdicts(&report).1.contains(&"what_if.busy".to_owned()));
}

#[test]
fn an_offered_line_has_the_limit_that_a_setting_has_given() {
    for setting in ["objectives.\"tier=1\".rto=2min", "objectives={tier=1: {rto: 2min}}"] {
        let report = run_with(UNMODELED, &[setting]);
        let line = answer(&report).paste.as_ref().expect("a line");
        assert_eq!(line.text, "rto: {at_most: 2min, accepts: [model_limits]}", "{setting}");
    }
}

#[test]
fn the_path_of_an_answer_can_be_set() {
    let open = run_with(UNMODELED, &[]);
    let Answer { path, value, .. } = answer(&open);
    assert_eq!(path, "objectives.\"tier=1\".rto.accepts");
    assert_eq!(run_with(UNMODELED, &[&format!("{path}={value}")]).objectives[0].verdict, Held::Met);
}

#[test]
fn what_is_not_modeled_is_said_once() {
    let summary = view::answer(&run_with(UNMODELED, &[]), false);
    assert_eq!(summary.matches("session cache").count(), 1, "{summary}");
    assert_says(&summary, &["Can what the model of web leaves out be ignored?", "no unknown"]);
}
