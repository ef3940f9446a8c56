//! An estate has one result for each application, and every view begins with it.

use super::line;
use crate::support::{MustReplace, assert_omits, assert_says, hadr_in, model, study_mean_times, temp_dir};
use hadr::results::Report;
use hadr::view;
use serde_json::{Value, json};
use std::sync::LazyLock;

/// One person fails over one tier after another, so they are back after 1, 3, 3.5, 4.5 and 5.5 h.
const ESTATE: &str = "hadr: 1
title: Register
places: {prod: {title: Leeds}, dr: {title: Reading}}
people: {team: {count: 1, notice: 0 s, decide: 0 s, act: 0 s, guessed: [count]}}
services:
  ERP:
    tier: 1
    in: [prod, dr]
    failover: {decided_by: team, promotion: 1 h, replication: {asynchronous: {lag: 30 min}}}
    guessed: [failover.replication.asynchronous.lag]
  CRM: {like: ERP, tier: 2, failover: {promotion: 2 h}}
  Payroll: {like: ERP, tier: 3, failover: {promotion: 30 min}}
  Files: {like: ERP, tier: 4}
  Wiki: {like: ERP, tier: 5}
  Mail: {sla: 99.9%, needs: ERP, guessed: [sla]}
users: {staff: {count: 10, enter: Wiki, needs: [CRM, Payroll, Files, Mail]}}
objectives:
  group 1: {rto: 2 h, rpo: 1 h, after: disaster, of: [ERP, CRM]}
  group 2: {rto: 4 h, rpo: 15 min, after: disaster, of: [Payroll]}
  group 3: {rto: 7 days, after: disaster, of: [Files]}
  dependencies of Mail: {rto: {at_most: 4 h, after: disaster, of: [Mail], accepts: managed_service}}
  rto of Mail: {rto: {at_most: 4 h, after: disaster, of: [Mail], untested: a provider runs it}}
  rpo of Mail: {rpo: {at_most: 1 h, after: disaster, of: [Mail], untested: a provider runs it}}
";
const HEADLINE: &str = "If Leeds is destroyed, 2 of 6 applications are at risk";

pub(super) static REPORT: LazyLock<Report> = LazyLock::new(|| study(ESTATE));

fn study(scenario: &str) -> Report {
    study_mean_times(&model(scenario))
}

fn data(report: &Report) -> Value {
    serde_json::from_str(&view::json(report)).unwrap()
}

/// The value at a JSON pointer in each entry of a list.
fn column(list: &Value, pointer: &str) -> Value {
    list.as_array().unwrap().iter().map(|entry| entry.pointer(pointer).cloned().unwrap_or_default()).collect()
}

fn documents(report: &Report) -> Vec<String> {
    vec![
        view::answer(report, false),
        view::full(report, false),
        view::markdown(report),
        view::plan(report, Some("disaster Leeds"), &[]).unwrap(),
        // The data of the replay, which follows, has the names of objectives as keys.
        #[cfg(feature = "charts")]
        view::page(report).split("</main>").next().unwrap().into(),
    ]
}

#[test]
fn each_application_has_its_worst_verdict_and_its_own_figures() {
    let data = data(&REPORT);
    let of = |pointer| column(&data["applications"], pointer);
    assert_eq!(of("/name"), json!(["CRM", "Payroll", "Mail", "ERP", "Files", "Wiki"]));
    assert_eq!(of("/verdict"), json!(["missed", "missed", "untested", "undecided", "met", null]));
    assert_eq!(of("/rto/value"), json!([10_800.0, 12_600.0, null, 3_600.0, 16_200.0, null]));
    assert_eq!(of("/rpo/limit"), json!([3_600.0, 900.0, 3_600.0, 3_600.0, null, null]));
    assert_eq!(of("/main_wait/activity"), json!(["work", "busy_team", null, "work", "busy_team", null]));
    assert_eq!(data["headline"]["text"], HEADLINE);
    assert_says(&view::targets_csv(&REPORT), &["Mail,4:00:00,,UNTESTED,1:00:00,,UNTESTED,UNTESTED"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_document_has_the_applications_before_any_question_and_names_no_objective() {
    for text in documents(&REPORT) {
        assert_says(&text, &[HEADLINE, "7 days", "How many people work in “team”?"]);
        assert_omits(&text, &["group 1", "group 2", "dependencies of Mail"]);
        assert!(text.find("Files").unwrap() < text.find("How many people").unwrap(), "{text}");
        assert_says(line(&text, "Mail"), &["NOT JUDGED"]);
    }
}

#[test]
fn a_miss_outranks_an_untested_target_and_other_objectives_count() {
    let scenario = ESTATE
        .must_replace("dependencies of Mail: {rto: {at_most: 4 h", "dependencies of Mail: {rto: {at_most: 30 min")
        + "  all: {rto: 5 h, after: disaster}";
    let text = view::answer(&study(&scenario), false);
    assert_says(&text, &["1 of 6 applications is late and 2 are at risk", "1 other objective is missed"]);
    assert_says(line(&text, "Mail"), &["FAIL"]);
    assert_says(line(&text, "  all "), &["FAIL", "5.5 h"]);
}

#[test]
fn the_headline_names_no_failure_if_two_cause_misses() {
    let report = study(&format!("{ESTATE}  quick: {{rto: 5 min, after: leader, of: [Files]}}"));
    assert_says(
        &view::answer(&report, false),
        &["FAIL: 1 of 6 applications is late and 2 are at risk", "worst case is primary Files/1"],
    );
}

#[test]
fn a_plan_judges_only_the_targets_that_cover_its_failure() {
    let directory = temp_dir();
    let scenario = format!("{ESTATE}  quick: {{rto: 5 min, after: leader, of: [Files]}}\n  up: {{availability: 99%}}");
    std::fs::write(directory.path().join("estate.yaml"), scenario).unwrap();
    let plan = hadr_in(directory.path(), "plan estate.yaml --when 'disaster Leeds'").exits(0).stdout;
    assert_says(&plan, &[&format!("{HEADLINE}.")]);
    assert_says(line(&plan, "Files"), &["PASS", "4 h 30 min"]);
}

#[test]
fn a_shared_guess_is_one_question_and_one_that_decides_nothing_is_folded() {
    let questions = &data(&REPORT)["questions"];
    let texts = [
        "How far behind is the replica of CRM, ERP and 3 more?",
        "How many people work in “team”?",
        "What availability is promised for Mail?",
    ];
    assert_eq!(column(questions, "/text"), json!(texts));
    assert_eq!(column(questions, "/is_folded"), json!([false, false, true]));
    assert_eq!(questions[0]["keys"], json!(["services.ERP.failover.replication.asynchronous.lag"]));
}

#[test]
fn the_summary_quotes_a_doubtful_cell() {
    let directory = temp_dir();
    let mut list = String::from("Application,RTO,RPO,Protection,Recovery time\nERP,4 h?,1 h,Replica,1 h\n");
    for name in ["CRM", "HR", "Wiki", "Files"] {
        list += &format!("{name},8 h,1 h,Replica,1 h\n");
    }
    std::fs::write(directory.path().join("list.csv"), list).unwrap();
    hadr_in(directory.path(), "import list.csv -o estate.yaml").exits(0);
    let text = hadr_in(directory.path(), "run estate.yaml").exits(5).stdout;
    assert_says(&text, &["Is this right for ERP? `4 h?` under `RTO`"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_requirement_is_a_condition_in_every_view_and_no_question() {
    // Payroll passes an objective that Files misses, so no verdict of the study has the conditions of that pass.
    let scenario =
        ESTATE.must_replace("rpo: 15 min, after: disaster, of: [Payroll]", "after: disaster, of: [Payroll, Files]");
    let scenario = scenario.must_replace(", guessed: [count]", "");
    let report = study(&(scenario + "guessed: {services.Payroll.failover.promotion: {was: 90 min}}"));
    let requirement = "requires Payroll to fail over in 30 min instead of 90 min";
    for text in documents(&report) {
        assert_says(&text, &[requirement]);
        assert_omits(&text, &["failover of Payroll take"]);
    }
    assert_says(line(&view::answer(&report, false), "Payroll"), &["UNPROVEN"]);
    assert_says(line(&view::targets_csv(&report), "Payroll,"), &[requirement]);
}

#[test]
fn a_result_of_an_earlier_release_has_the_same_verdicts_and_questions() {
    let current = data(&REPORT);
    let mut earlier = current.clone();
    for key in ["declared", "applications", "headline", "questions"] {
        earlier.as_object_mut().unwrap().remove(key).unwrap();
    }
    let earlier = hadr_results::from_json(&earlier.to_string()).unwrap();
    let derived = data(&Report { summaries: Default::default(), ..earlier });
    for (list, pointer) in [("applications", "/verdict"), ("applications", "/rpo"), ("questions", "/text")] {
        assert_eq!(column(&derived[list], pointer), column(&current[list], pointer));
    }
}

#[test]
fn a_miss_that_waits_for_guessed_people_is_not_made_certain_by_a_worse_one() {
    let scenario = ESTATE.must_replace("  Mail: {sla", "  Lab: {in: prod, stateful: true}\n  Mail: {sla");
    let scenario = scenario
        .must_replace("of: [ERP, CRM]", "of: [ERP, CRM, Lab]")
        .must_replace("Files, Mail]", "Files, Mail, Lab]");
    let text = view::answer(&study(&scenario), false);
    assert!(line(&text, "Lab").starts_with("FAIL ") && line(&text, "CRM").starts_with("AT RISK"), "{text}");
    assert_says(line(&text, "Lab"), &["never", "all data"]);
}

#[test]
fn a_variant_says_which_applications_change() {
    let report = study(&format!("{ESTATE}what_if: {{two: {{people: {{team: {{count: 2}}}}}}}}"));
    let text = view::answer(&report, false);
    assert_says(&text, &["failing applications 2 1", "“two” no longer fails for CRM."]);
    assert_omits(&text, &["group 1", "group 2"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_clock_that_starts_after_the_failure_is_noted() {
    for text in documents(&study(&ESTATE.must_replace("rto: 7 days,", "rto: 7 days, since: decision,"))) {
        assert_says(&text, &["RTO of Files: the time counts from the decision"]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_summary_of_25_imported_applications_has_at_most_60_lines_and_8_questions() {
    let directory = temp_dir();
    let list = crate::support::argument("tests/fixtures/import/estate/applications.xlsx");
    hadr_in(directory.path(), &format!("import {list} --ignore-rest -o estate.yaml")).exits(0);
    let text = hadr_in(directory.path(), "run estate.yaml").exits(4).stdout;
    assert_says(&text, &["If Leeds is destroyed, 1 of 25 applications loses too much data and 2 are at risk"]);
    assert_omits(&text, &["tier 1 group", "services.", "no host is left"]);
    let (_, questions) = text.split_once("QUESTIONS").unwrap();
    assert!(text.lines().count() <= 60 && questions.matches('?').count() <= 8, "{text}");
}
