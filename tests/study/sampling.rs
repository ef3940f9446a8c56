//! Fewer trials give quantiles that are as good as they are said to be.

use crate::support::{MustReplace, assert_applies, max_misses, model, sample_size};
use hadr::Study;
use hadr::results::{Drawn, Metric, Report};

const HOUR: f64 = 3_600.0;
const SEEDS: u64 = 150;
/// The most that a test makes: three quantiles of two scenarios.
const COMPARISONS: usize = 6;

fn study(scenario: &str, seed: u64, trials: Option<u32>) -> Report {
    Study::new(&model(scenario)).seed(seed).trials(trials).without_annual_estimate().threads(1).run().unwrap()
}

fn recovery(report: &Report, when: &str) -> Drawn {
    let mut rows = report.rows.iter().filter(|row| row.when == when && row.metric == Metric::TimeToRecover);
    rows.next().and_then(|row| row.drawn).unwrap_or_else(|| panic!("no recovery time for {when}"))
}

/// Asserts that 95% of the estimates of each quantile are within 5% of the 95th percentile, or within the 95% interval
/// of 1,000 independent trials, up to the binomial error of that share. Returns the samples.
fn assert_accurate(scenario: &str, when: &str, seeds: u64, quantile: impl Fn(f64) -> f64) -> Vec<Drawn> {
    let samples: Vec<Drawn> = (0..seeds).map(|seed| recovery(&study(scenario, seed, None), when)).collect();
    for (index, share) in [0.05_f64, 0.5, 0.95].into_iter().enumerate() {
        let margin = 1.96 * (share * (1.0 - share) / 1_000.0).sqrt();
        let low = quantile(share - margin).min(quantile(share) - 0.05 * quantile(0.95));
        let high = quantile(share + margin).max(quantile(share) + 0.05 * quantile(0.95));
        let estimates = samples.iter().map(|drawn| [drawn.p5, drawn.median, drawn.p95][index]);
        let covered = estimates.filter(|estimate| (low..=high).contains(estimate)).count() as u64;
        assert!(seeds - covered <= max_misses(seeds, 0.05, COMPARISONS), "{covered} of {seeds} at {share}");
    }
    samples
}

const ALONE: &str = "
    hadr: 1
    services: {files: {mtbf: 1 year, mttr: 4 h, health_check: none}}
    users: {staff: {count: 10, enter: files}}";

/// The highest of 1,000 exponential times is below 5.4 means in 1% of the samples: (1 - e^-5.4)^1000.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn stratified_repair_times_need_an_eighth_of_the_trials() {
    let samples = assert_accurate(ALONE, "instance files/1", SEEDS, |share| -4.0 * HOUR * (1.0 - share).ln());
    assert!(samples.iter().all(|drawn| drawn.trials == 125), "{samples:?}");
    let too_low = samples.iter().filter(|drawn| drawn.worst < 5.4 * 4.0 * HOUR).count() as u64;
    assert!(too_low <= max_misses(SEEDS, 0.01, COMPARISONS), "{too_low}");
}

fn with_promotion(promotion: &str) -> String {
    format!(
        "
        hadr: 1
        services:
          db: {{instances: 2, health_check: none, failover: {{witness: managed, detect: {{noticed_after: 1 s}}, promotion: {promotion}}}}}
        users: {{staff: {{count: 10, enter: db}}}}
        incidents: {{crash: {{crash: db/1, for: 30 days}}}}"
    )
}

/// The promotion time is drawn during the trial, so the strata know nothing of it.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_time_that_is_not_stratified_gets_the_trials_that_it_needs_sampled() {
    let seeds = sample_size(30, SEEDS);
    let wide =
        assert_accurate(&with_promotion("{exponential: 1 h}"), "crash", seeds, |share| -HOUR * (1.0 - share).ln());
    assert!(wide.iter().filter(|drawn| drawn.trials == 1_000).count() as u64 > seeds / 2, "{wide:?}");

    let narrow =
        assert_accurate(&with_promotion("{uniform: [4 h, 5 h]}"), "crash", seeds, |share| (4.0 + share) * HOUR);
    assert!(narrow.iter().all(|drawn| drawn.trials == 125), "{narrow:?}");
}

/// 125 trials would miss a failed promotion in half of the samples, and 1,000 in 0.994^1000 = 0.24% of them.
#[test]
fn the_worst_trial_includes_a_rare_failed_attempt() {
    let scenario = with_promotion("{duration: 30 s, success: 99.4%, else: 2 h}");
    let mut missed = 0;
    for seed in 0..10 {
        let drawn = recovery(&study(&scenario, seed, None), "crash");
        assert!(drawn.trials == 125 && drawn.p95 < 60.0, "{drawn:?}");
        missed += u64::from(drawn.worst < 2.0 * HOUR);
    }
    assert!(missed <= max_misses(10, 0.0024, 1), "{missed}");
}

#[test]
fn a_stated_number_of_trials_is_obeyed() {
    assert_eq!(recovery(&study(ALONE, 1, Some(700)), "instance files/1").trials, 700);
    for trials in [300, 1_000] {
        let stated = format!("{ALONE}\n    study: {{incidents: {{trials: {trials}}}}}");
        assert_eq!(recovery(&study(&stated, 1, None), "instance files/1").trials, trials);
    }
}

/// The head office is the worst failure. Shop c repeats shop b, with `CHANGE` in place of a part of its definition.
const SHOPS: &str = "
    hadr: 1
    services:
      head: {mtbf: 1 year, mttr: 2 days}
      till-b: {needs: {line-b: {tolerate: 1 h}}, failures: {}}
      till-c: {needs: {line-c: {tolerate: 1 h}}, failures: {}}
      line-b: {mtbf: 1 year, mttr: 2 h, cost_each: $10/month}
      line-c: {mtbf: 1 year, CHANGE, cost_each: $10/month}
    users:
      office: {count: 500, enter: head}
      shop-b: {count: 10, enter: till-b}
      shop-c: {count: 10, enter: till-c}";

#[test]
fn equal_failures_share_their_trials_under_their_own_names() {
    let report = study(&SHOPS.must_replace("CHANGE", "mttr: 2 h"), 1, None);
    assert_eq!(recovery(&report, "instance line-b/1"), recovery(&report, "instance line-c/1"));
    let mut rows = report.rows.iter().filter(|row| row.when == "instance line-c/1");
    assert!(rows.all(|row| row.of != "shop-b"));
}

#[test]
fn failures_that_are_equal_only_with_mean_times_have_their_own_trials() {
    let report = study(&SHOPS.must_replace("CHANGE", "mttr: {uniform: [2 h, 2 h]}"), 1, None);
    assert!(recovery(&report, "instance line-b/1").worst > 3.0 * HOUR);
    assert!(recovery(&report, "instance line-c/1").worst < 1.1 * HOUR);

    // The mean repair of 2 h outlasts neither tolerance, and takes down only the users of the line itself.
    let scenario =
        SHOPS.must_replace("CHANGE", "mttr: 2 h").must_replace("line-b: {tolerate: 1 h}", "line-b: {tolerate: 3 h}");
    let scenario = scenario.must_replace("tolerate: 1 h", "tolerate: 30 days")
        + "\n      direct-b: {count: 5, enter: line-b}\n      direct-c: {count: 5, enter: line-c}";
    let report = study(&scenario, 1, None);
    let affects = |when: &str, of: &str| {
        assert_applies(&report, when, of, Metric::Out);
        report.rows.iter().any(|row| row.when == when && row.of == of)
    };
    assert!(affects("instance line-b/1", "shop-b"));
    assert!(!affects("instance line-c/1", "shop-c"));
}
