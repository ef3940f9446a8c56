//! Systems with many user groups: one variance for equal groups, and the search for cut sets in dependency cones.

use super::solved::{run, totals};
use super::{assert_estimates, caveats};
use crate::support::model;
use hadr::results::{Metric, Row};
use hadr::{Study, view};

/// Pools that need two of their three servers, each with its own users and this mean time to repair in hours.
fn pools(repairs: &[f64]) -> String {
    let mut services = String::new();
    let mut users = String::new();
    for (pool, hours) in repairs.iter().enumerate() {
        let failures = format!("{{crash: {{mtbf: 10000 h, mttr: {hours} h}}}}");
        services += &format!("p{pool}: {{instances: 3, min_available: 2, failures: {failures}}}, ");
        users += &format!("u{pool:02}: {{count: 100, enter: p{pool}}}, ");
    }
    format!(
        "{{hadr: 1, assume: {{client: {{retry: 0 s, timeout: 0 s}}, health_check: {{noticed_after: 0 s}}}},
        places: {{hall: {{failures: {{}}}}}}, services: {{{services}}}, users: {{{users}}}}}"
    )
}

fn lower_half_width(row: &Row) -> f64 {
    row.value - row.interval.unwrap().0
}

/// Of 240 correct intervals, more than 24 miss in 0.05 % of all runs.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn equal_groups_share_a_variance_and_cover_the_exact_value() {
    let down = 10.0_f64 / 10_010.0;
    let exact = 3.0 * down.powi(2) - 2.0 * down.powi(3);
    let mut repairs = vec![10.0; 40];
    repairs.push(10.1);
    let mut missed = 0;
    for seed in 1..=6 {
        let report = run(&pools(&repairs), seed, &["study.year.trials=8"]);
        let rows = totals(&report, Metric::Unavailability);
        let (other, equal) = rows.split_last().unwrap();
        let is_pooled = |row: &Row, with: &Row| (lower_half_width(row) / lower_half_width(with) - 1.0).abs() < 1e-6;
        let pooled = |with: &Row| equal.iter().filter(|row| is_pooled(row, with)).count();
        assert!(pooled(equal[0]).max(pooled(equal[1])) >= 38, "seed {seed}");
        assert_eq!(pooled(other), 0, "seed {seed}");
        let intervals = equal.iter().map(|row| row.interval.unwrap());
        missed += intervals.filter(|&(low, high)| exact < low || high < exact).count();
    }
    assert!(missed <= 24, "{missed}");
}

/// A ring of eight sites, each with a pool. The users of `front` also need a store on the opposite side, and are cut off
/// when one of the four links or three sites on each side is down. None of these has anything else of theirs.
#[test]
fn a_cut_set_of_far_links_and_sites_is_found() {
    let mut places = String::new();
    let mut links = String::new();
    let mut services = String::new();
    let mut users = String::new();
    for site in 0..8 {
        let failures = if site % 4 == 0 { "{}" } else { "{outage: {mtbf: 1000000 h, mttr: 10 h}}" };
        places += &format!("s{site}: {{failures: {failures}}}, ");
        links += &format!("l{site}: {{between: [s{site}, s{}], mtbf: 1000000 h, mttr: 10 h}}, ", (site + 1) % 8);
        services += &format!("p{site}: {{in: s{site}}}, ");
        users += &format!("u{site}: {{count: 100, enter: p{site}}}, ");
    }
    let text = format!(
        "{{hadr: 1, assume: {{client: {{retry: 0 s, timeout: 0 s}}, health_check: {{noticed_after: 0 s}}}},
        places: {{{places}}}, links: {{{links}}}, users: {{{users} remote: {{count: 100, enter: front}}}},
        services: {{{services} front: {{in: s0, needs: store, failures: {{}}}}, store: {{in: s4, failures: {{}}}}}}}}"
    );
    let report = run(&text, 1, &[]);
    let remote = totals(&report, Metric::Unavailability).into_iter().find(|row| row.of == "remote");
    assert_estimates(remote.unwrap(), (7.0 * 1e-5_f64).powi(2));
}

/// Each of 40 branches needs a service in the eastern hub. It is down with its own site, with both of its links, or with
/// the eastern link and the western hub.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_upper_limit_of_a_large_system_is_close_to_its_estimate() {
    let mut places = String::from("east: {failures: {}}, west: {}, ");
    let mut links = String::from("core: {between: [east, west], mtbf: 1000000 h}, ");
    let mut services = String::from("directory: {in: east, failures: {}}, ");
    let mut users = String::new();
    for site in 0..40 {
        places += &format!("s{site}: {{}}, ");
        links += &format!("e{site}: {{between: [s{site}, east]}}, w{site}: {{between: [s{site}, west]}}, ");
        services += &format!("p{site}: {{in: s{site}, needs: directory, failures: {{}}}}, ");
        users += &format!("u{site}: {{count: 100, enter: p{site}, in: s{site}}}, ");
    }
    let text = format!(
        "{{hadr: 1, assume: {{site: {{mtbf: 1000000 h, mttr: 10 h}}}},
        places: {{{places}}}, links: {{{links}}}, services: {{{services}}}, users: {{{users}}}}}"
    );
    let report = run(&text, 1, &["study.year.trials=8"]);
    let link = 12.0_f64 / 1892.0;
    let exact = 1e-5 + link * link + 1e-5 * link;
    let rows = totals(&report, Metric::Unavailability);
    let mean = rows.iter().map(|row| row.value).sum::<f64>() / 40.0;
    assert!((mean / exact - 1.0).abs() < 0.05, "{mean}");
    for row in rows {
        let above = row.interval.unwrap().1 - row.value;
        assert!(above < 2.0 * lower_half_width(row) + 0.025 * exact, "{row:?}");
    }
    assert!(!caveats(&report).contains(&hadr::results::CaveatKind::UntriedCombinations));
}

/// A trial has 3,000 × 24 failures and 12,000 outages, so eight give about ±1%.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn eight_long_trials_end_an_estimate_only_if_they_leave_no_doubt() {
    let pool = "hadr: 1
places: {hall: {failures: {}}}
services:
  pool: {instances: 3, min_available: 2, health_check: {noticed_after: 0 s}, mtbf: 1000 h, mttr: 100 h}
users: {all: {rate: 1 requests/s, enter: pool}}
study: {year: {horizon: 3000 years, sampling: plain}}
";
    let down = 1.0_f64 / 11.0;
    let exact = 3.0 * down.powi(2) - 2.0 * down.powi(3);
    let report = run(pool, 1, &[]);
    assert_eq!(report.sampling[0].trials, 8);
    assert_estimates(totals(&report, Metric::Unavailability)[0], exact);

    let close_objective = format!("{pool}objectives: {{uptime: {{availability: {:.3}%}}}}", 100.0 * (1.0 - exact));
    assert!(run(&close_objective, 1, &[]).sampling[0].trials >= 12);
    assert!(run(pool, 1, &["study.year.precision=1.5%"]).sampling[0].trials >= 12);
}

/// A trial has 12 × 1,750 failures and as many repairs, so the pilot plans for the mean over the sites. Without
/// episodes, it would have only four outages.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_plan_for_many_equal_sites_reaches_its_precision_with_any_number_of_threads() {
    let sites = model(
        "hadr: 1
assume: {health_check: {noticed_after: 0 s}}
places: {branch: {count: 4, failures: {}}}
services:
  pool: {in: branch, instances: 3, min_available: 2, mtbf: 1000 h, mttr: 6 min}
users: {shop: {in: branch, rate: 1 requests/s, enter: pool}}
study: {year: {horizon: 200 years, sampling: importance}}",
    );
    let [report, other] = [1, 3].map(|threads| Study::new(&sites).seed(1).trials(1).threads(threads).run().unwrap());
    assert!(view::json(&report) == view::json(&other));

    let down = 0.1_f64 / 1_000.1;
    assert_estimates(totals(&report, Metric::Unavailability)[0], 3.0 * down.powi(2) - 2.0 * down.powi(3));
    assert!(report.sampling[0].precision.is_some_and(|precision| precision <= 0.1));
    assert!(caveats(&report).is_empty());
}
