//! A long `decide` includes the noticing, unless the file states a `notice`.

use crate::study::fixes::assert_fix;
use crate::support::{MustReplace, baseline, model, read, read_text, run_mean_times, run_with};
use hadr::Study;
use hadr::results::Held;

const MINUTE: f64 = 60.0;

/// The promotion takes 8 min, and the limit is 30 min.
fn case() -> String {
    read_text("tests/fixtures/operators/stated-time.yaml")
}

/// The case without its variants, and with other keys for its person.
fn with_person(keys: &str) -> String {
    case().split("what_if:").next().unwrap().must_replace("dba: {decide: 20 min}", &format!("dba: {{{keys}}}"))
}

/// The times are 20 + 8, 5 + 10 + 8 with `short decision`, and 5 + 10 + 0.5 + 8 min with `only act`.
#[test]
fn only_a_long_decision_shortens_the_noticing() {
    let reports = read(&case(), &[]).designs.into_iter().map(run_mean_times);
    let outcomes = reports.map(|report| (report.objectives[0].verdict, report.objectives[0].value / MINUTE));
    // Without `decide`, twice its default of 10 min would miss the limit.
    assert_eq!(Vec::from_iter(outcomes), [(Held::Met, 28.0), (Held::Met, 23.0), (Held::Undecided, 23.5)]);
}

#[test]
fn the_default_notice_is_what_remains_of_15_min() {
    for (keys, minutes) in [
        ("decide: 0 s", 5.0),
        ("decide: 12 min", 3.0),
        ("decide: 15 min", 0.0),
        ("decide: 3 h", 0.0),
        ("decide: {uniform: [2 min, 24 min]}", 2.0),
        ("decide: 20 min, notice: 5 min", 5.0),
        ("act: 1 h", 5.0),
    ] {
        assert_eq!(baseline(&with_person(keys)).scenario.people["dba"].notice.mean(), minutes * MINUTE, "{keys}");
    }
}

#[test]
fn a_setting_counts_as_stated() {
    let recovery = |settings: &[&str]| run_with(&with_person(""), settings).objectives[0].value / MINUTE;
    assert_eq!(recovery(&["people.dba.decide=20 min"]), 28.0);
    assert_eq!(recovery(&["people.dba.decide=20 min", "people.dba.notice=5 min"]), 33.0);
}

#[test]
fn the_shortened_notice_is_listed_as_assumed() {
    let design = baseline(&with_person("decide: 12 min"));
    let notice = design.assumed.iter().find(|assumption| assumption.path == "people.dba.notice").unwrap();
    assert_eq!((&*notice.value, &*notice.source, notice.assumed), ("3 min", "what `decide` leaves of 15 min", true));
}

#[test]
fn each_sample_of_an_uncertain_decision_has_its_own_notice() {
    let design = baseline(&with_person("decide: {between: [10 min, 15 min]}"));
    assert!(!design.guesses.is_empty());
    for sample in &design.guesses {
        let dba = &sample.people["dba"];
        assert_eq!(dba.notice.mean() + dba.decide.mean(), 15.0 * MINUTE);
    }
}

/// Twice the default decision gives 5 + 20 + 8 min. Twice a stated one includes the noticing, as under `-P`.
#[test]
fn a_sensitivity_study_changes_a_default_decision_alone() {
    for (keys, minutes) in [("", 33.0), ("decide: 10 min", 28.0)] {
        let model = model(&with_person(keys));
        let report = Study::new(&model).trials(0).without_annual_estimate().threads(1).sensitivity().unwrap();
        let designs = &report.comparison.as_ref().unwrap().designs;
        let doubled = designs.iter().find(|design| design.title == "people.dba.decide=20 min").unwrap();
        assert_eq!(doubled.scorecard.as_ref().unwrap().objectives[0].value, minutes * MINUTE, "{keys}");
    }
}

/// Any decision from 10 to 15 min gives 23 min. One of 5 min gives 5 + 5 + 8 = 18 min.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_fix_looks_below_the_range_in_which_a_shorter_decision_gains_nothing() {
    for old in ["14 min", "1 h"] {
        let text = with_person(&format!("decide: {old}")).must_replace("rto: 30 min", "rto: 18 min");
        let settings = format!("people.dba.decide=5 min; guessed.\"people.dba.decide\".was={old}");
        assert_fix(&text, "", "back", &settings);
    }
}
