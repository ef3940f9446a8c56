//! A summary is printed in parts, and leaves out work that it does not show.

use crate::support::{assert_says, hadr, model, read_text};
use hadr::results::{CaveatKind, Held};
use hadr::{Analysis, Event, Model, Report, Study};
use hadr_view::TextStyle;
use std::sync::Mutex;

/// The first part, and the result.
fn in_parts(model: &Model, analysis: &Analysis, threads: usize) -> (Report, Report) {
    let parts = Mutex::new(Vec::new());
    let study = Study::new(model).threads(threads).in_parts().on_event(|event| {
        if let Event::FirstPart(report) = event {
            parts.lock().unwrap().push(report.clone());
        }
    });
    let report = study.analyze(analysis).unwrap();
    drop(study);
    let [first] = <[Report; 1]>::try_from(parts.into_inner().unwrap()).expect("one part");
    (first, report)
}

/// In the order of the names of the objectives.
fn verdicts_of_variant(report: &Report) -> Vec<Held> {
    let variant = report.comparison.as_ref().unwrap().designs[1].scorecard.as_ref().unwrap();
    variant.objectives.iter().map(|objective| objective.verdict).collect()
}

/// exp(-28.9 / 11) = 7% of the trials take over 30 min, and 5% may.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_failing_variant_lists_its_rare_miss_and_what_it_mends() {
    let text = hadr("run tests/fixtures/speed/hidden-miss.yaml").stdout;
    assert_says(&text, &["min FAIL 30 min", "headroom 75% 150% FAIL"]);
    assert_eq!(text.matches("OBJECTIVES").count(), 1, "{text}");
    let text = hadr("run tests/fixtures/speed/mended.yaml").stdout;
    assert_says(&text, &["database back 40 min FAIL 2.1 min", "headroom 150% FAIL 150% FAIL"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn only_a_variant_that_fails_is_left_without_a_proof() {
    let style = TextStyle::new(false);
    for (servers, verdicts) in [("2", [Held::Undecided, Held::Missed]), ("4", [Held::Met, Held::Met])] {
        let text = read_text("tests/fixtures/speed/hidden-miss.yaml");
        let (design, _) = text.split_once("what_if").unwrap();
        let model = model(&format!("{design}what_if: {{other: {{services: {{web: {{instances: {servers}}}}}}}}}"));
        let (baseline, report) = in_parts(&model, &Analysis::Run, 1);
        assert_eq!(verdicts_of_variant(&report), verdicts);
        let summary = style.answer(&report);
        assert_eq!(summary.contains("? not tested to the end"), verdicts[1] == Held::Missed, "{summary}");
        assert!(baseline.comparison.is_none() && summary.starts_with(&style.answer_before_variants(&baseline)));
        assert_eq!(summary, style.answer(&in_parts(&model, &Analysis::Run, 4).1));

        let whole = Study::new(&model).run().unwrap();
        assert_eq!((verdicts_of_variant(&whole)[0], &whole.objectives), (Held::Met, &report.objectives));
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_objectives_of_a_sensitivity_study_come_before_its_years() {
    let style = TextStyle::new(false);
    let model = model(
        "hadr: 1
services: {db: {instances: 2, failover: {witness: managed, promotion: {exponential: 2 min}}}}
users: {staff: {count: 100, enter: db}}
objectives: {up: {availability: 99.9%}, back: {rto: 10 min}}",
    );
    let whole = style.sensitivity(&Study::new(&model).sensitivity().unwrap());
    for threads in [1, 4] {
        let (first, report) = in_parts(&model, &Analysis::Sensitivity, threads);
        let beginning = style.sensitivity_before_years(&first);
        assert!(first.sampling.is_empty() && beginning.contains("OBJECTIVE back: PASS"), "{beginning}");
        assert!(whole.starts_with(&beginning) && !beginning.contains("OBJECTIVE up"), "{whole}");
        assert_eq!(style.sensitivity(&report), whole);
    }
}

/// Two of six servers are down together 6 × 5 × 1.2 × 0.00081 = 0.03 times a year, and no repair ends the loop. Each
/// loop is simulated for 2,096 crashes of a cycle of 5.9 h, which take 86 days: 0.7% of a year, and so over 0.1%.
/// Without an end, the loops take 13% of ten years.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_miss_that_rests_on_the_cut_of_a_crash_loop_is_inconclusive() {
    let text = read_text("tests/fixtures/speed/crash-loop.yaml");
    let objectives = "  sure: {availability: 99.9%}\n  open: {availability: 97%}\n  safe: {availability: 50%}\n";
    let report = Study::new(&model(&(text + objectives))).trials(0).run().unwrap();
    let verdict = |name| report.objectives.iter().find(|objective| objective.name == name).unwrap().verdict;
    let verdicts = ["sure", "open", "safe"].map(verdict);
    assert_eq!(verdicts, [Held::Missed, Held::Undecided, Held::Met]);
    let cut = report.sampling[0].caveats.iter().find(|caveat| caveat.kind == CaveatKind::CrashLoopCut);
    assert!(cut.is_some_and(|cut| (0.85..1.0).contains(&cut.value.unwrap())), "{cut:?}");
    assert_says(&TextStyle::new(false).answer(&report), &["a long crash loop was cut short"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_explanation_of_annual_downtime_has_the_caveats_of_its_estimate() {
    let model = model(
        "hadr: 1
services: {web: {instances: 3, capacity_each: 400 req/s, overload: crash}}
users: {shoppers: {rate: 900 req/s, enter: web}}
objectives: {up: {availability: 99.9%}}",
    );
    let explanation = Study::new(&model).explain(&hadr::Inquiry::default()).unwrap();
    assert_says(&TextStyle::new(false).explanation(&explanation), &["a long crash loop was cut short"]);
}

/// Restarts of a fixed length keep their phases, so a loop goes on until a failure changes them. Two of five servers
/// are down together 20 × 1.2² × 2 h / 8,766 h = 0.0066 times a year, and scripted loops last over 5 days on average.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_cut_of_a_crash_loop_does_not_end_it() {
    let model = model(
        "hadr: 1
services:
  api: {instances: 5, capacity_each: 500 req/s, overload: crash, restart: 1 min, start: 30 s, mtbf: 7300 h, mttr: 2 h}
users: {apps: {rate: 1600 req/s, enter: api}}
objectives: {up: {availability: 99.99%}}",
    );
    let report = Study::new(&model).trials(0).run().unwrap();
    let verdict = &report.objectives[0];
    assert!(verdict.value > 0.0066 * 5.0 / 365.25, "{verdict:?}");
    assert_eq!(verdict.verdict, Held::Undecided);
    assert_says(&TextStyle::new(false).answer(&report), &["so the downtime could be within the target"]);
}

/// The variant changes no recovery. Its failures without an outage are undecided, and the one that is worst is decided.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_objective_without_a_proof_is_not_called_better() {
    let model = model(
        "hadr: 1
services:
  web: {instances: 3, capacity_each: 600 users, overload: serve, needs: db}
  db: {instances: 2, failover: {decided_by: dba, promotion: {duration: 1 min, success: 97%, else: 1 h}}}
users: {staff: {count: 900, enter: web}}
people: {dba: {notice: {exponential: 8 min}, decide: 1 min}}
objectives: {headroom: {utilization: 80%}, back: {rto: 40 min}}
what_if: {lean: {services: {web: {instances: 2}}}}",
    );
    let summary = TextStyle::new(false).answer(&in_parts(&model, &Analysis::Run, 1).1);
    assert_says(&summary, &["min ? 40 min", "150% FAIL", "? not tested to the end"]);
    assert!(!summary.contains("better"), "{summary}");
}
