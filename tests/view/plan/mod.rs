//! Recovery plans, and their comparison with the times measured in a drill.

mod findings;
mod judgment;
mod named_failure;
mod old_sheets;
mod targets;

use crate::support::{MustReplace, RunOptions, baseline, max_standard_errors, read, read_text, run, run_mean_times};
use hadr::results::{Metric, Report, Row};
use hadr::view;

fn report() -> Report {
    // A short repair would end the failover early.
    let repair = "services.database.mttr={uniform: [6 h, 6 h]}";
    run(&read(&read_text("tests/fixtures/cli/pair.yaml"), &[repair]).designs[0], &RunOptions::default())
}

/// The operator takes 4 to 6 min (uniform) to notice, 10 min to decide and 5 min to act; the promotion takes 2 min. The
/// 5th and 95th percentiles are therefore 0.9 min from the mean.
#[test]
fn step_times_follow_the_operator_model() {
    let report = report();
    let rows = report.rows.iter().filter(|row| row.when == "leader database/1" && row.metric == Metric::DoneAfter);
    let steps: Vec<_> = rows.map(|row| (&*row.of, row.value / 60.0, row.drawn.expect("a distribution"))).collect();
    let expected =
        [("dba notices that database has no primary", 5.0), ("dba decides", 15.0), ("dba fails over database", 22.0)];
    assert_eq!(steps.iter().map(|(what, at, _)| (*what, *at)).collect::<Vec<_>>(), expected);
    for (what, at, drawn) in steps {
        for (end, exact) in [(drawn.p5, at - 0.9), (drawn.p95, at + 0.9)] {
            // With 400 trials, the percentile's standard error is 1.1% of the 2 min range. Histogram bins are 0.5%
            // wide. Three steps make six comparisons.
            assert!((end / 60.0 - exact).abs() < max_standard_errors(6) * 0.022 + 0.005 * at, "{what}: {end} s");
        }
    }
}

#[test]
fn a_drill_is_compared_with_the_plan() {
    let report = report();
    let steps = view::drill(&report, Some("leader database")).expect("the failure exists");
    let filled = steps.must_replace("0:05:00,", "0:05:40,0:05:40").must_replace("0:15:00,", "0:15:00,31 min");
    let drill = view::measured(&filled).expect("it can be read");
    assert_eq!(drill.iter().filter_map(|(_, time)| *time).collect::<Vec<_>>(), [340.0, 1_860.0]);
    let plan = view::plan(&report, Some("leader database"), &drill).expect("all steps are known");
    for message in [
        "| 0:05:40 | as expected |",
        "| 0:31:00 | **16 min late** |",
        "|  | not measured |",
        "Largest delay: “dba decides”",
    ] {
        assert!(plan.contains(message), "no `{message}` in:\n{plan}");
    }
    let unknown = [("dba decide".to_owned(), Some(60.0))];
    assert!(view::plan(&report, None, &unknown).is_err_and(|message| message.contains("did you mean `dba decides`?")));
}

#[test]
fn drill_sheets_with_semicolons_are_read() {
    let read = |text: &str| view::measured(text);
    let drill = vec![("a; \"b\"".to_owned(), Some(3_600.0)), ("c".to_owned(), None)];
    assert_eq!(read("\u{feff}measured;what\r\n1:00:00;\"a; \"\"b\"\"\"\r\n;c\r\n"), Ok(drill));
    assert!(read("what,expected\n").is_err_and(|message| message.contains("no column `measured`")));
    assert!(read("what,measured\na,soon\n").is_err_and(|message| message.starts_with("line 2: `soon` is no time")));
}

#[test]
fn steps_match_drills_saved_with_earlier_wording() {
    let steps = [
        ("ops notices that web is lost", "ops notices that web is down"),
        ("ops notices that the data of db are bad", "ops notices that the data of db is corrupt"),
        ("ops notices that two members of db have writes of their own", "ops notices that db has diverged writes"),
        ("ops notices that uk are sent where they should not be", "ops notices that traffic of uk is misrouted"),
        ("who has time has a taken over and has b taken over", "who has time fails over a and fails over b"),
        (
            "ops gives the backend back and takes the witness of b out",
            "ops fails back the backend and removes the witness of b",
        ),
        ("ops begins to replace the data of db", "ops starts restoring db"),
        ("ops keeps only the leader's writes of db", "ops discards diverged writes of db"),
        ("ops changes the record of uk and sends release v2 out", "ops updates DNS for uk and deploys release v2"),
        (
            "ops points those who need a at b and points those who need c at it again",
            "ops repoints clients of a to b and repoints clients back to c",
        ),
    ];
    let rows = steps.map(|(_, step)| Row::new("leader database/1", step, Metric::DoneAfter, 60.0, "s")).into();
    let drill = steps.map(|(saved, _)| (saved.to_owned(), Some(60.0)));
    let plan = view::plan(&Report { rows, ..report() }, Some("primary database"), &drill).expect("all steps are known");
    assert_eq!(plan.matches("as expected").count(), steps.len(), "{plan}");
}

#[test]
fn a_plan_tells_destruction_from_corruption() {
    let report = run_mean_times(baseline(
        "{hadr: 1, places: [a, b], users: {all: {count: 9, enter: db}},
        services: {db: {in: a, backups: {daily: {every: 1 day, in: b}}, restore: {to: b, duration: 2 h}}},
        objectives: {back: {rto: {at_most: 9 h, after: disaster}}},
        incidents: {bug: {corrupt: db}, both: [{corrupt: db}, {at: 3 days, destroy: b}]}}",
    ));
    let destroyed = "the destroyed data of db can be restored";
    let corrupt = "the data of db is corrupt";
    for (when, state, noticed) in
        [("disaster a", "is destroyed", destroyed), ("bug", "is corrupt", corrupt), ("both", "is corrupt", corrupt)]
    {
        let steps = view::drill(&report, Some(when)).expect("the failure exists");
        assert!(steps.contains(&format!("on-call notices that {noticed},")), "{steps}");
        for saved in [state, "is corrupt", "are bad"] {
            let drill = [(format!("on-call notices that the data of db {saved}"), Some(60.0))];
            assert!(view::plan(&report, Some(when), &drill).is_ok(), "{when}, {saved}");
        }
    }
}

#[test]
fn a_plan_says_why_there_is_no_failover() {
    let report = run_mean_times(baseline(
        "{hadr: 1, users: {all: {count: 9, enter: db}}, services: {dcs: {instances: 3, failover: etcd},
        db: {instances: 2, failover: {like: patroni, voters: dcs, max_lag: 1 s, replication: {async: {lag: 5 s}}}}}}",
    ));
    let plan = view::plan(&report, Some("primary db"), &[]).expect("the failure exists");
    assert!(plan.contains("db: no failover: replica lag 5 s exceeds"), "{plan}");
}

fn manual_failover(title: &str) -> Report {
    run_mean_times(baseline(&format!(
        "hadr: 1\ntitle: '{title}'\nservices: {{db: {{instances: 2, failover: {{decided_by: Zo\u{eb}}}}}}}
people: [Zo\u{eb}]\nusers: {{staff: {{count: 1, enter: db}}}}"
    )))
}

#[test]
fn a_drill_may_encode_accents_differently() {
    let report = manual_failover("Move");
    let sheet = view::drill(&report, None).unwrap().must_replace(",,", ",0:06:30,");
    let plan = |sheet: &str| view::plan(&report, None, &view::measured(sheet).unwrap()).unwrap();
    assert!(sheet.contains('\u{eb}') && plan(&sheet).contains("0:06:30"), "{sheet}");
    assert_eq!(plan(&sheet.must_replace("\u{eb}", "e\u{308}")), plan(&sheet));
}

#[test]
fn a_title_does_not_start_a_list() {
    for (title, line) in
        [("1. Move", r"1\. Move."), ("2", r"2\. Times"), ("3) Go", r"3\) Go"), ("- a", r"\- a"), ("1.5 h", "1.5 h.")]
    {
        let text = view::plan(&manual_failover(title), None, &[]).unwrap();
        assert!(text.contains(&format!("\n{line}")), "{text}");
    }
}
