//! A missing failback is named, with what it costs.

use crate::support::{MustReplace, assert_says, model, read_text};
use hadr::results::Metric;
use hadr::study::{Phase, Progress};
use hadr::{Report, Study, read_report, view};
use serde_json::Value;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering::Relaxed};

const YEAR: f64 = 365.25 * 86_400.0;

/// `db/1` and `db/2` fail equally often, so without a failback each is the primary half of the time. The link is down
/// for 2 h in 1,000, which is 17.5 h a year for the users in the other site than the primary.
const TWO_SITES: &str = "hadr: 1
places: {east: {failures: {}}, west: {failures: {}}}
links: {wan: {between: [east, west], mtbf: 998 h, mttr: 2 h}}
services:
  db: {in: [east, west], mtbf: 30 days, mttr: 10 min, failover: {decided_by: admin, promotion: 1 s}}
people: {admin: {notice: 1 s, decide: 1 s}}
users:
  eastern: {count: 100, in: east, enter: db, downtime_cost: $1000/h}
  western: {count: 10, in: west, enter: db}
objectives: {uptime: {availability: {at_least: 99.95%, of: eastern}}}
study: {year: {horizon: 20 years, trials: 12, sampling: plain}}
";

fn with_failback(text: &str) -> String {
    text.must_replace("promotion: 1 s", "promotion: 1 s, failback: immediate")
}

fn run(text: &str) -> Report {
    Study::new(&model(text)).trials(0).run().unwrap()
}

/// In seconds a year.
fn downtime(report: &Report, users: &str) -> f64 {
    let mut rows = report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.because.is_none());
    rows.find(|row| row.of == users).unwrap().value * YEAR
}

fn finding(report: &Report) -> Option<Value> {
    let saved: Value = serde_json::from_str(&view::json(report)).unwrap();
    saved["findings"].as_array().unwrap().iter().find(|finding| finding["kind"] == "missing_failback").cloned()
}

#[test]
fn the_cost_of_a_missing_failback_is_that_of_a_run_with_one_for_every_group() {
    let [without, with] = [run(TWO_SITES), run(&with_failback(TWO_SITES))];
    assert_eq!(finding(&with), None);
    let found = finding(&without).unwrap();
    assert_eq!(found["services"], serde_json::json!(["db"]));
    let groups = found["groups"].as_array().unwrap();
    assert_eq!(groups.len(), 2);
    for (group, users, sign) in [(&groups[0], "eastern", 1.0), (&groups[1], "western", -1.0)] {
        assert_eq!(group["users"], users);
        let [before, after] = ["downtime", "with_failback"].map(|key| group[key].as_f64().unwrap());
        assert!((before / downtime(&without, users) - 1.0).abs() < 1e-9, "{group}");
        assert!((after / downtime(&with, users) - 1.0).abs() < 1e-9, "{group}");
        // About 1,050 cuts count, whose sum has a standard error of sqrt(2 / 1,050) = 4.4%. This allows for four.
        let half_of_the_cuts = 0.5 * 0.002 * YEAR;
        assert!((sign * (before - after) / half_of_the_cuts - 1.0).abs() < 0.18, "{group}");
    }
    let saved_hours = (downtime(&without, "eastern") - downtime(&with, "eastern")) / 3600.0;
    assert!((found["saving"].as_f64().unwrap() / (1000.0 * saved_hours) - 1.0).abs() < 1e-6, "{found}");

    let again = read_report("result.json", view::json(&without).as_bytes()).unwrap();
    assert_says(
        &view::answer(&again, false),
        &["db never fails back, which costs eastern", "with a failback", "western"],
    );
}

#[test]
fn a_recommendation_names_the_design_that_lacks_a_failback() {
    let text = TWO_SITES.must_replace("in: [east, west]", "in: east, instances: 2").must_replace("20 years", "5 years")
        + "what_if: {stretched: {services: {db: {in: [east, west]}}}}";
    let model = model(&text);
    let study = Study::new(&model).trials(0);
    for report in [study.run().unwrap(), study.optimize(&[]).unwrap()] {
        assert_eq!(finding(&report), None);
        let said = view::recommendation(&report).join(" ");
        assert_says(&said, &["In stretched, db never fails back, which costs eastern", "It would save about $"]);
    }
}

#[test]
fn a_failback_cannot_change_a_result_that_a_single_failure_decides() {
    for (rto, may_change) in [("1 day", true), ("0.1 s", false)] {
        let objectives = format!("objectives: {{back: {{rto: {{at_most: {rto}, after: primary}}}}, ");
        let model = model(&TWO_SITES.must_replace("objectives: {", &objectives));
        let said = view::recommendation(&Study::new(&model).trials(0).optimize(&[]).unwrap()).join(" ");
        assert_says(&said, &["db never fails back"]);
        assert_eq!(said.contains("may change this result"), may_change, "{said}");
    }
}

/// Most of the downtime of `remote` comes from the rare, long outages of an assumed link, which no failback ends.
#[test]
fn an_imprecise_group_that_gains_little_keeps_its_finding_on_assumed_links() {
    let text = TWO_SITES
        .must_replace("west: {failures: {}}", "west: {failures: {}}, far: {failures: {}}")
        .must_replace("services:", "services:\n  web: {in: east, needs: db, failures: {}}")
        .must_replace("users:", "users:\n  remote: {count: 1, in: far, enter: web}")
        .must_replace("20 years", "1 year");
    let report = run(&text);
    let groups = finding(&report).unwrap()["groups"].take();
    let remote = groups.as_array().unwrap().iter().find(|group| group["users"] == "remote").unwrap();
    let [before, after, limit] = ["downtime", "with_failback", "upper_limit"].map(|key| remote[key].as_f64().unwrap());
    assert!(after < before && before / 2.0 < limit, "{remote}");
    assert_says(&view::json(&report), &["implied_links", "of the downtime of remote"]);
}

#[test]
fn nothing_is_said_if_a_failback_exists_or_changes_little() {
    let short = TWO_SITES.must_replace("20 years", "5 years");
    let by_runbook = short.clone() + "runbooks: {return: {when: {back: db}, by: admin, steps: [{fail_back: db}]}}";
    let everywhere = short.must_replace("in: east, enter", "enter").must_replace("in: west, enter", "enter");
    for text in [by_runbook, everywhere] {
        assert_eq!(finding(&run(&text)), None);
    }
}

#[test]
fn a_work_directory_gives_the_same_finding() {
    let model = model(&TWO_SITES.must_replace("20 years", "5 years"));
    let directory = tempfile::tempdir().unwrap();
    let plain = finding(&Study::new(&model).trials(0).run().unwrap());
    assert!(plain.is_some());
    for threads in [1, 2] {
        let study = Study::new(&model).trials(0).threads(threads).work_dir(directory.path());
        assert_eq!(finding(&study.run().unwrap()), plain);
    }
}

/// `db` moves to `dr`, and is ready to return 2 h after its crash. But `web/1` is then cut off from `main`, until 13 h.
const CUT_OFF_CALLER: &str = "hadr: 1
places: [office, main, dr]
links:
  to main: {between: [office, main], latency: 0 s, transit: false}
  to dr: {between: [office, dr], latency: 0 s, transit: false}
  across: {between: [main, dr], latency: 0 s, transit: false}
people: {admin: {count: 2, notice: 5 min, decide: 10 min}}
services:
  web: {in: [office, dr], needs: db, failover: {decided_by: admin, promotion: 1 min}}
  db: {in: [main, dr], failover: {decided_by: admin, promotion: 10 min, failback: immediate}}
users: {staff: {count: 100, enter: web}}
incidents:
  test:
    - {at: 1 h, crash: db/1, for: 2 h}
    - {at: 2 h, cut: to main, for: 12 h}
";

/// `web/2` reaches `main`, and its promotion begins 4 h after the crash. That of `db/1` takes 10 min.
#[test]
fn the_new_role_of_a_caller_releases_a_failback() {
    for (event, time) in [("", "13:10:00"), ("    - {at: 5 h, fail_over: web}", "4:10:00")] {
        let model = model(&format!("{CUT_OFF_CALLER}{event}"));
        let report = Study::new(&model).only("test").trials(0).without_annual_estimate().run().unwrap();
        let timeline = view::timeline(&report, Some("test"), false, false).unwrap();
        let line = timeline.lines().find(|line| line.contains("db/1 is primary")).expect("a failback");
        assert_eq!(line.split_whitespace().next(), Some(time), "{timeline}");
    }
}

#[test]
fn a_summary_with_variants_names_a_missing_failback_once() {
    let one_site = "{services: {db: {in: east, instances: 2}}}";
    let stretched = TWO_SITES.must_replace("20 years", "5 years");
    let local = stretched.must_replace("in: [east, west]", "in: east, instances: 2");
    for (text, variant) in [(stretched, one_site), (local, "{services: {db: {in: [east, west]}}}")] {
        let text = text.must_replace("objectives: {uptime: {availability: {at_least: 99.95%, of: eastern}}}\n", "");
        let summary = view::answer(&run(&format!("{text}what_if: {{other: {variant}}}")), false);
        let summary = summary.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(summary.matches("never fails back").count(), 1, "{summary}");
    }
}

/// How many annual estimates a study begins.
fn estimates(study: Study) -> u32 {
    let count = AtomicU32::new(0);
    let on_progress = |progress: Progress| _ = count.fetch_add(u32::from(progress.phase == Phase::Planning), Relaxed);
    study.trials(0).on_progress(on_progress).run().unwrap();
    count.load(Relaxed)
}

/// The intervals of a few trials cannot tell a saving from noise.
#[test]
fn there_is_no_second_estimate_if_no_saving_could_be_reported() {
    let short = TWO_SITES.must_replace("20 years", "5 years");
    assert_eq!(estimates(Study::new(&model(&short))), 2);
    assert_eq!(estimates(Study::new(&model(&short)).without_failback_estimate()), 1);
    assert_eq!(estimates(Study::new(&model(&short.must_replace("trials: 12", "trials: 7")))), 1);
    assert_eq!(estimates(Study::new(&model(&short.must_replace("trials: 12", "trials: 8")))), 2);
}

/// `db` fails back, and `tool` does not.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn there_is_no_second_estimate_for_a_service_that_cannot_matter_to_users() {
    let tool = "  tool: {in: [east, west], failover: {decided_by: admin, promotion: 1 s}}\npeople:";
    let unused = with_failback(TWO_SITES).must_replace("20 years", "5 years").must_replace("people:", tool);
    let runbook =
        |steps: &str| format!("{unused}runbooks: {{move: {{when: {{lost: db}}, by: admin, steps: [{steps}]}}}}");
    let after_db = |time: &str| {
        runbook(&format!(
            "{{fail_over: db, duration: 1 h}}, {{fail_over: tool, unless: {{up: tool}}, duration: {time}}}"
        ))
    };
    for (text, expected) in [
        (unused.clone(), 1),
        (unused.must_replace("mttr: 10 min,", "mttr: 10 min, needs: tool,"), 2),
        (unused.clone() + "features: {reports: {needs: tool}}", 2),
        (unused.must_replace("notice: 1 s", "count: 1, notice: 1 s"), 2),
        (runbook("{fail_over: db, requires: {up: tool}, duration: 1 h}"), 2),
        // 10 of 70 min are less than a fifth, and 20 of 80 are more.
        (after_db("10 min"), 1),
        (after_db("20 min"), 2),
    ] {
        assert_eq!(estimates(Study::new(&model(&text))), expected, "{text}");
    }
}

/// A failback spares `eastern` nearly all its downtime, and adds to that of `western`, which must not end the estimate.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_clear_saving_is_found_if_the_estimates_choose_their_trials() {
    let model = model(&TWO_SITES.must_replace("20 years, trials: 12", "5 years"));
    for seed in 0..3 {
        assert!(finding(&Study::new(&model).seed(seed).trials(0).run().unwrap()).is_some(), "seed {seed}");
    }
}

/// The most trials that the last annual estimate of a study reports.
fn trials_of_last_estimate(text: &str) -> (u64, Report) {
    let trials = AtomicU64::new(0);
    let on_progress = |progress: Progress| {
        if progress.phase == Phase::Annual {
            trials.store(progress.done, Relaxed);
        }
    };
    let report = Study::new(&model(text)).trials(0).threads(1).on_progress(on_progress).run().unwrap();
    (trials.load(Relaxed), report)
}

/// A failback leaves `v` about 0.1 s a year of its 5.5 min, and ±25% of that would take over 1,000 trials.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_negligible_downtime_is_given_by_a_limit() {
    let (trials, report) = trials_of_last_estimate(&read_text("tests/fixtures/annual/moved-primaries.yaml"));
    assert!(trials < u64::from(report.sampling[0].trials), "{trials}");
    let found = finding(&report).unwrap();
    let group = &found["groups"][0];
    assert_eq!(group["users"], "v");
    let [downtime, limit] = ["downtime", "upper_limit"].map(|key| group[key].as_f64().unwrap());
    assert!((limit / downtime - 0.05).abs() < 1e-9, "{group}");
    assert_says(&view::answer(&report, false), &["which costs v about", "min → under"]);
}

/// The link never fails, so all downtime is that of `web`, with or without a failback.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_few_trials_can_rule_out_a_saving() {
    let text = TWO_SITES
        .must_replace("mtbf: 998 h, mttr: 2 h", "failures: {}")
        .must_replace("enter: db", "enter: web")
        .must_replace("services:", "services:\n  web: {in: east, needs: db, mtbf: 3 days, mttr: 1 h}");
    let (trials, report) = trials_of_last_estimate(&text);
    assert_eq!(finding(&report), None);
    assert!(trials < 12, "{trials}");
}

#[test]
fn a_missing_failback_counts_the_equal_user_groups() {
    let text = TWO_SITES
        .must_replace("places: {", "places: {branch: {count: 5, failures: {}}, ")
        .must_replace("links: {", "links: {line: {between: [east, branch], failures: {}}, ")
        .must_replace("count: 100, in: east", "count: 100, in: branch");
    let report = run(&text);
    assert_says(&view::answer(&report, false), &["which costs eastern@branch-1 (and 4 others like it)"]);
    assert_eq!(report.standing.equal_users["eastern@branch-1"], 5);
}
