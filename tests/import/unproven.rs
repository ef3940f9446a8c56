//! Every study gives a design of a list the verdicts that a run of it has.

use crate::support::{Outcome, assert_omits, assert_says, hadr_in, model, study_mean_times, temp_dir};
use hadr_results::estate::{ApplicationState, applications};
use serde_json::Value;

/// `db` is back after 1 + 2 h, of which the 2 h are guessed, and `app` an hour later. `wiki` needs neither.
const LIST: &str = "
hadr: 1
places: [prod, dr]
people: {team: {count: 2, notice: 1 h, decide: 0 s}}
assume: {backup: {every: 1 h}}
services:
  db: {in: prod, backups: {b: {in: dr}}, restore: {to: dr, decided_by: team, duration: 2 h}, guessed: [restore.duration]}
  app: {in: prod, needs: db, backups: {b: {in: dr}}, restore: {to: dr, decided_by: team, duration: 1 h}}
  wiki: {in: prod, backups: {b: {in: dr}}, restore: {to: dr, decided_by: team, duration: 1 h}}
objectives:
  app: {rto: 270 min, of: [app], after: disaster prod}
  db: {rto: 8 h, of: [db], after: disaster prod}
  wiki: {rto: 8 h, of: [wiki], after: disaster prod}
";
const UNPROVEN: [&str; 3] = ["undecided", "undecided", "met"];
const LATE: [&str; 3] = ["missed", "undecided", "met"];

fn hadr(more: &str, command: &str) -> Outcome {
    let folder = temp_dir();
    std::fs::write(folder.path().join("a.yaml"), format!("{LIST}{more}")).unwrap();
    hadr_in(folder.path(), command)
}

fn json(outcome: Outcome) -> Value {
    serde_json::from_str(&outcome.stdout).unwrap()
}

fn verdicts(design: &Value) -> Vec<&str> {
    design["objectives"].as_array().unwrap().iter().map(|objective| objective["verdict"].as_str().unwrap()).collect()
}

fn of_designs(designs: &Value) -> Vec<Vec<&str>> {
    designs.as_array().unwrap().iter().map(|design| verdicts(&design["scorecard"])).collect()
}

#[test]
fn a_variant_passes_only_without_the_guess() {
    // The last one would take 4 + 1 h even without the guess, and the one before it has room for the former 40 min too.
    let variants = "what_if:
  a larger team: {people: {team: {count: 3}}}
  measured: {services: {db: {guessed: []}}}
  required: {services: {db: {guessed: []}, wiki: {restore: {duration: 30 min}}}, guessed: {services.wiki.restore.duration: {was: 40 min}}}
  slow: {people: {team: {notice: 4 h}}}";
    let result = json(hadr(variants, "run a.yaml --format json").exits(5));
    assert_eq!(of_designs(&result["comparison"]["designs"]), [UNPROVEN, UNPROVEN, ["met"; 3], ["met"; 3], LATE]);
    let rows = ["a larger team 0 4 h OPEN 3 h OPEN UNPROVEN", "measured 0 4 h 3 h PASS"];
    assert_says(&hadr(variants, "run a.yaml").stdout, &rows);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_other_study_takes_an_unproven_pass_for_a_pass() {
    // These are too many designs for a replay of each.
    let sweep = json(hadr("", "sweep a.yaml -P people.team.count=1..13 --format json"));
    assert_eq!(of_designs(&sweep["comparison"]["designs"]), [UNPROVEN; 13]);
    let against = json(hadr("", "run a.yaml -P people.team.notice=4h --against a.yaml --format json").exits(4));
    assert_eq!(verdicts(&against), LATE);
    assert_omits(&hadr("what_if: {more: {people: {team: {count: 3}}}}", "compare a.yaml a.yaml").stdout, &["PASS"]);

    let search = json(hadr("", "optimize a.yaml -P people.team.count=1..2 --format json").exits(5));
    assert_eq!(of_designs(&search["optimization"]["candidates"]), [UNPROVEN; 2]);
    assert!(search["optimization"]["best"].is_null());

    let explained = json(hadr("", "explain a.yaml app -P people.team.notice=2h --format json"));
    let fix = &explained["objectives"][0]["fixes"][0];
    assert_eq!(verdicts(fix), UNPROVEN);
    assert_says(explained["text"].as_str().unwrap(), &["now unproven: app"]);
}

/// Whether Patroni fails over depends on a store that the file does not place.
#[test]
fn a_pass_keeps_its_open_question_beside_a_miss_of_the_same_objective() {
    let state_of_fast = |failover: &str| {
        let scenario = format!(
            "{{hadr: 1, places: [a, b], objectives: {{back: {{rto: 1 h, after: disaster a, of: [slow, fast]}}}},
            services: {{fast: {{in: [a, b], failover: {failover}}},
            slow: {{in: a, backups: {{n: {{every: 1 day, in: b}}}}, restore: {{to: b, duration: 9 h}}}}}}}}"
        );
        let all = applications(&study_mean_times(&model(&scenario)));
        assert_eq!((&*all[0].name, all[0].state), ("slow", ApplicationState::Red));
        all[1].state
    };
    assert_eq!(state_of_fast("patroni"), ApplicationState::Amber);
    assert_eq!(state_of_fast("{like: patroni, voters: managed}"), ApplicationState::Green);
}

#[test]
fn an_availability_without_users_names_its_remedy() {
    assert_says(&hadr("  up: {availability: 99%}", "run a.yaml").exits(5).stdout, &["there are none; add `users`"]);
}

/// `wiki` takes the notice and 1 h, so it is late in the 15% of trials with a notice above 7 h. Mean times take 5.1 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_miss_that_only_random_trials_have_is_certain() {
    let late = model(LIST).set("people.team.notice", "{uniform: [0 h, 8.25 h]}").unwrap();
    let report = hadr::Study::new(&late.set("people.team.count", "9").unwrap()).run().unwrap();
    let wiki = applications(&report).into_iter().find(|one| one.name == "wiki").unwrap();
    assert_eq!(wiki.state, ApplicationState::Red);
}
