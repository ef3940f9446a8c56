//! Places with a `count`: their figures by arithmetic, and against the file that writes every site out.

use crate::support::{
    MustReplace, RunOptions, assert_says, baseline, hadr_in, max_standard_errors, read, read_text, run, run_mean_times,
    temp_dir, try_read, widened,
};
use hadr::Report;
use hadr::results::{Held, Metric, Row};
use hadr::scenario::Design;
use hadr_sim::system::System;
use serde_json::Value;

const HOURS_PER_YEAR: f64 = 8766.0;

/// Each line is down for 1% of the time, and the head office's server for 0.2%.
const CHAIN: &str = "
hadr: 1
places: {hq: {failures: {}}, branch: {count: 40, failures: {}}}
links: {line: {between: [hq, branch], mtbf: 990 h, mttr: 10 h}}
services: {sales: {in: hq, mtbf: 4990 h, mttr: 10 h}}
users: {shop: {in: branch, count: 3, enter: sales, downtime_cost: $100/h}}
objectives: {open: {availability: {at_least: 99%, of: shop}}}
study: {year: {trials: 24}}
";

/// Without queues, each till is down for 1/11 of the time.
const TILLS: &str = "
hadr: 1
places: {branch: {count: 6, failures: {}}}
services: {till: {in: branch, mtbf: 100 days, mttr: 10 days}}
users: {shop: {in_each: branch, count: 1, enter: till}}
study: {year: {trials: 40, sampling: plain}}
";

fn design(text: &str, settings: &[&str]) -> Design {
    read(text, settings).designs.swap_remove(0)
}

fn study(text: &str, settings: &[&str]) -> Report {
    run(&design(text, settings), &RunOptions { trials: Some(0), threads: 1, ..RunOptions::default() })
}

/// The annual downtime of each reported user group.
fn downtimes(report: &Report) -> Vec<&Row> {
    let is_total = |row: &&Row| row.metric == Metric::Unavailability && row.because.is_none() && row.feature.is_none();
    report.rows.iter().filter(is_total).collect()
}

fn saved(report: &Report) -> Value {
    serde_json::from_str(&hadr::view::json(report)).expect("a report serializes")
}

fn equal_sites(text: &str, settings: &[&str]) -> Vec<usize> {
    let saved = saved(&run_mean_times(design(text, settings)));
    let lists = saved["repeated"]["equal_sites"].as_array().into_iter().flatten();
    lists.map(|sites| sites.as_array().expect("a list").len()).collect()
}

fn interval(figure: &Value) -> Option<(f64, f64)> {
    serde_json::from_value(figure["interval"].clone()).expect("two numbers")
}

/// The interval agrees with the exact value, and is at most so wide relative to it. No test makes more than five
/// comparisons, and those with the most have 24 trials.
#[track_caller]
fn assert_estimates(interval: Option<(f64, f64)>, exact: f64, width: f64) {
    let (low, high) = interval.expect("an interval");
    let agrees = widened((low, high), 24, 5).contains(&exact);
    assert!(agrees && high - low <= width * exact, "{low} to {high} for {exact}");
}

/// `TILLS` with its sites listed one by one.
fn written_out(text: &str) -> String {
    let sites: Vec<String> = (1..=6).map(|number| format!("branch-{number}")).collect();
    let places: Vec<String> = sites.iter().map(|site| format!("{site}: {{failures: {{}}}}")).collect();
    let list = format!("in_each: [{}]", sites.join(", "));
    text.must_replace("branch: {count: 6, failures: {}}", &places.join(", "))
        .must_replace("in_each: branch", &list)
        .must_replace("in: branch", &list)
}

#[test]
fn forty_branches_have_one_row_a_total_and_a_time_with_all_down() {
    let report = study(CHAIN, &[]);
    let each = 1.0 - 0.99 * 0.998;
    let [row] = downtimes(&report)[..] else { panic!("{:?}", downtimes(&report)) };
    assert_estimates(row.interval, each, 0.1);
    assert_eq!(report.objectives[0].verdict, Held::Missed);

    let saved = saved(&report);
    let total = &saved["repeated"]["totals"][0];
    assert_eq!(total["sites"], 40);
    assert_estimates(interval(total), 40.0 * each, 0.1);
    assert_estimates(interval(&total["all_down"]), 0.002, 0.3);
    assert_eq!(total["all_down"]["is_bound"], false);
    // The 420 expected outages have a standard deviation of 5%. This is the fifth comparison.
    let per_year = total["all_down"]["per_year"].as_f64().expect("a number");
    assert!((per_year / (HOURS_PER_YEAR / 5000.0) - 1.0).abs() < max_standard_errors(5) * 0.05, "{per_year}");

    let cost = report.inventory.as_ref().and_then(|inventory| inventory.cost.as_ref()).expect("a cost");
    assert_estimates(cost.downtime_interval, 40.0 * each * HOURS_PER_YEAR * 100.0, 0.1);
    let cause = report.rows.iter().find(|row| row.because.as_deref() == Some("link line@branch-1")).expect("a cause");
    assert!((cause.value / row.value - 0.01 / each).abs() < 0.05, "{cause:?}");
    let opened: Report = serde_json::from_str(&saved.to_string()).expect("it opens");
    assert_eq!(self::saved(&opened)["repeated"], saved["repeated"]);
}

#[test]
fn forty_independent_branches_take_the_trials_of_four() {
    let [few, many] =
        ["4", "40"].map(|count| study(CHAIN, &[&format!("places.branch.count={count}"), "study.year.trials=4"]));
    assert_eq!(few.losses.len(), many.losses.len());
    assert_eq!(few.sampling, many.sampling);
    assert_eq!(downtimes(&few), downtimes(&many));
}

#[test]
fn a_sample_does_not_pass_its_own_coincidences_off_as_those_of_all_sites() {
    let report = study(TILLS, &["services.till.mttr=100 days", "places.branch.count=12"]);
    let all_down = &saved(&report)["repeated"]["totals"][0]["all_down"];
    assert_eq!(all_down["is_bound"], true);
    let (low, high) = interval(all_down).expect("an interval");
    assert!((low..=high).contains(&0.5_f64.powi(12)), "{low} to {high}");
}

/// The machine repair model: n of the 6 tills are down with a probability proportional to 6! / (6 − n)! × 0.2ⁿ.
#[test]
fn sites_compete_for_one_technician() {
    let weights: Vec<f64> = (0..=6).map(|down| (0..down).map(|before| 0.2 * f64::from(6 - before)).product()).collect();
    let sum: f64 = weights.iter().sum();
    let mean_down: f64 = (0..).zip(&weights).map(|(down, weight)| f64::from(down) * weight / sum).sum();

    let text = TILLS.must_replace("mttr: 10 days", "mttr: 20 days, repair: tech") + "people: {tech: {count: 1}}";
    let report = study(&text, &["study.year.trials=100"]);
    assert_estimates(downtimes(&report)[0].interval, mean_down / 6.0, 0.15);
    assert_estimates(interval(&saved(&report)["repeated"]["totals"][0]["all_down"]), weights[6] / sum, 0.8);
}

/// Equal names have the same random numbers, so the two files have the same trials.
#[test]
fn shared_people_and_spares_give_the_mean_of_the_written_out_file() {
    for (repair, section) in [
        ("tech", "people: {tech: {count: 1}}"),
        ("{spares: parts}", "spares: {parts: {count: 1, turnaround: 30 days}}"),
    ] {
        let text = TILLS.must_replace("mttr: 10 days", &format!("mttr: 10 days, repair: {repair}")) + section;
        let [short, long] = [text.clone(), written_out(&text)].map(|text| study(&text, &["study.year.trials=8"]));
        assert_eq!(downtimes(&long).len(), 6);
        let mean = downtimes(&long).iter().map(|row| row.value).sum::<f64>() / 6.0;
        assert!((downtimes(&short)[0].value / mean - 1.0).abs() < 1e-9, "{section}");
        assert!(mean > 1.2 / 11.0, "they wait: {mean}");
    }
}

/// One server has room for half of the 120 users. Exactly one of the two is down for 2 × 0.1 × 0.9 of the time.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn sites_compete_for_capacity() {
    let settings = [
        "services.sales={instances: 2, capacity_each: 60 users, overload: refuse, mtbf: 900 days, mttr: 100 days}",
        "links.line={failures: {}, mtbf: null, mttr: null}",
        "study.year={trials: 60, sampling: plain}",
    ];
    assert_estimates(downtimes(&study(CHAIN, &settings))[0].interval, 0.18 / 2.0 + 0.01, 0.6);
}

/// The spare is dead until a site needs it. Forty sites find that out sooner than four, and each has to wait less.
#[test]
fn sites_find_the_hidden_failures_of_what_they_share() {
    let shared = "services: {spare: {in: hq, failures: {rust: {mtbf: 100 days, mttr: 1 day, tested: never}}},
        entry: {in: branch, members: [till, spare]},";
    let text = TILLS.must_replace("places: {", "places: {hq: {failures: {}}, ").must_replace("services: {", shared);
    let text = text.must_replace("enter: till", "enter: entry").must_replace("mttr: 10 days", "mttr: 1 day");
    let [short, long] = [text.clone(), written_out(&text)].map(|text| study(&text, &["study.year.trials=4"]));
    let mean = downtimes(&long).iter().map(|row| row.value).sum::<f64>() / 6.0;
    assert!((downtimes(&short)[0].value / mean - 1.0).abs() < 1e-9);
}

#[test]
fn data_loss_is_one_risk_and_costs_every_site() {
    let disk = "failures: {disk: {mtbf: 10 years, mttr: 1 day, destroys: true}}, stateful: true, data_loss_cost: $1000";
    let text = TILLS.must_replace("mtbf: 100 days, mttr: 10 days", disk) + "objectives: {total_loss: once in 20 years}";
    let report = study(&text, &["study.year.trials=100"]);
    let risks: Vec<&str> = report.data_risks.iter().map(|risk| &*risk.service).collect();
    assert_eq!(risks, ["till@branch-1"; 2]);
    assert_estimates(report.objectives[0].interval, 0.1, 0.35);
    let cost = report.inventory.and_then(|inventory| inventory.cost).expect("a cost");
    assert_estimates(cost.data_loss_interval, 6.0 * 0.1 * 1000.0, 0.35);
}

#[test]
fn a_site_that_differs_keeps_its_own_figures() {
    let report = study(CHAIN, &["links.line@branch-27.mtbf=190 h"]);
    let [usual, worse] = downtimes(&report)[..] else { panic!("{:?}", downtimes(&report)) };
    assert_eq!([&usual.of, &worse.of], ["shop@branch-1", "shop@branch-27"]);
    let exact = [1.0 - 0.99 * 0.998, 1.0 - 0.95 * 0.998];
    assert_estimates(usual.interval, exact[0], 0.1);
    assert_estimates(worse.interval, exact[1], 0.1);
    assert_estimates(interval(&saved(&report)["repeated"]["totals"][0]), 39.0 * exact[0] + exact[1], 0.1);
    assert!(report.losses.iter().any(|failure| failure.name == "link line@branch-27"));
}

#[test]
fn sites_are_equal_only_if_nothing_tells_them_apart() {
    let with = |line: &str| equal_sites(&format!("{TILLS}{line}"), &[]);
    assert_eq!(with(""), [6]);
    assert_eq!(with("incidents: {fire: {outage: branch-3}}"), [6]);
    assert_eq!(with("objectives: {rto: {at_most: 1 h, of: shop@branch-3}}"), [5]);
    assert_eq!(with("maintenance: {patch: {of: till, duration: 1 h}}"), [0; 0]);
    for (setting, equal) in [
        ("services.till@branch-3.instances=2", vec![5]),
        ("services.till.in_each={branch-2: {start: 1 s}, branch-5: {start: 1 s}}", vec![4, 2]),
        ("users.shop@branch-3.count=2", vec![5]),
        ("places.branch-3.cost=$1/month", vec![5]),
        ("users.shop.fallback=till@branch-1", vec![5]),
        ("users.shop.fallback=till@any", vec![]),
        ("users.shop.enter=till@branch", vec![6]),
        ("places.branch.zones=2", vec![6]),
        (
            "services.till={instances: 2, failover: {witness: branch}, backups: {nightly: {every: 1 day, in: branch}}}",
            vec![6],
        ),
    ] {
        assert_eq!(equal_sites(TILLS, &[setting]), equal, "{setting}");
    }

    let ransomware = "services.till.corruptions.ransomware.mtbf=20 years";
    assert_eq!(equal_sites(TILLS, &[ransomware]), [6]);
    assert_eq!(equal_sites(&format!("{TILLS}people: {{on-call: {{count: 1}}}}"), &[ransomware]), [0; 0]);
}

#[test]
fn an_incident_can_name_all_sites_or_one() {
    let incidents = "incidents: {carrier: {cut: line, for: 1 h}, storm: {outage: branch, for: 1 h},
        digger: {cut: line@branch-33, for: 1 h}}";
    let report = run_mean_times(baseline(&format!("{CHAIN}{incidents}")));
    let down = |when: &str| -> f64 {
        report.rows.iter().filter(|row| row.when == when && row.metric == Metric::Out).map(|row| row.value).sum()
    };
    assert_eq!(["carrier", "storm", "digger"].map(down), [120.0, 120.0, 3.0]);
}

#[test]
fn an_incident_can_raise_the_demand_of_all_sites_or_of_one() {
    let incidents = "incidents: {sale: {demand: 2x, of: shop, for: 1 h},
        fair: {demand: 2x, of: shop@branch-9, for: 1 h}}";
    let report = run_mean_times(design(&format!("{CHAIN}{incidents}"), &["services.sales.capacity_each=500 users"]));
    let peak = |when: &str| report.rows.iter().find(|row| row.when == when && row.metric == Metric::PeakLoad);
    assert_eq!(["sale", "fair"].map(|when| peak(when).map(|row| row.value)), [Some(240.0), Some(123.0)]);
}

#[test]
fn links_are_implied_only_between_sites_that_can_call_each_other() {
    let unlinked = CHAIN.must_replace("links:", "x-links:");
    assert_eq!(System::new(&baseline(&unlinked).scenario).links.len(), 40);
    for (setting, links) in [("users.shop.fallback=till@branch-2", 5), ("users.shop.fallback=till@any", 15)] {
        assert_eq!(System::new(&design(TILLS, &[setting]).scenario).links.len(), links, "{setting}");
    }
}

#[test]
fn a_problem_is_reported_once_at_the_line_that_has_it() {
    for (from, to, line, message) in [
        ("count: 3,", "count: 3, rate: 5 req/s,", 6, "has both `count` and `rate`"),
        ("enter: sales", "enter: sale", 6, "did you mean `sales`?"),
        ("in: hq", "in: [hq, branch]", 5, "`branch` stands for 40 sites"),
        ("[hq, branch]", "[branch, branch]", 4, "both ends are places with a `count`"),
        ("count: 40", "count: 4000", 3, "more than 1,000 sites"),
        ("count: 40", "count: 0", 3, "expected a positive whole number"),
        ("count: 40", "count: 40, zones: [a, b]", 3, "cannot have names"),
        ("in: branch", "in: hq, in_each: branch", 6, "has both `in` and `in_each`"),
        ("study:", "what_if: {less: {links: {line@branch-3: null}}}\nstudy:", 8, "cannot be removed alone"),
    ] {
        let problems = try_read(&CHAIN.must_replace(from, to), &[]).err().expect(to);
        assert_eq!(problems.errors(), 1, "{problems}");
        assert_says(&problems.render(false), &[&format!("test.yaml:{line}:"), message]);
    }
    assert!(try_read(CHAIN, &["links.line@branch-41.mttr=1 h"]).is_err());
    assert_eq!(read(CHAIN, &["users.shop.via=client"]).warnings.warnings(), 1);
    assert_eq!(read(TILLS, &["services.till@branch-2.start=1 s", "services.till.start=2 s"]).warnings.warnings(), 0);
    assert_eq!(baseline(CHAIN).line("users.shop@branch-17"), Some(6));
}

/// Each failure takes down a quarter of the users in every site, and so no site wholly.
#[test]
fn an_outage_for_some_users_of_all_sites_counts_by_their_share() {
    let text =
        CHAIN.must_replace("mtbf: 4990 h, mttr: 10 h", "failures: {gray: {mtbf: 4990 h, mttr: 10 h, fails: 25%}}");
    let report = study(&text.must_replace("mtbf: 990 h, mttr: 10 h", "failures: {}"), &[]);
    let all_down = &saved(&report)["repeated"]["totals"][0]["all_down"];
    assert_estimates(interval(all_down), 0.25 * 0.002, 0.4);
    // The 420 expected failures have a standard deviation of 5%.
    let per_year = all_down["per_year"].as_f64().expect("a number");
    assert!((per_year / (0.25 * HOURS_PER_YEAR / 5000.0) - 1.0).abs() < max_standard_errors(2) * 0.05, "{per_year}");
    let words =
        ["on average; an outage for half of the users counts half", "in the totals of sites, an outage for half"];
    assert_says(&hadr::view::full(&report, false), &words);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_command_shows_one_row_and_the_timeline_of_any_site() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("chain.yaml"), CHAIN.must_replace("trials: 24", "trials: 4")).expect("a file");
    let output = |arguments: &str| hadr_in(directory.path(), arguments).exits_with_any(&[0, 4, 5]).stdout;
    let summary = output("run chain.yaml --trials 1");
    assert_says(&summary, &["any link 350 a year 3 10 h", "The 40 sites of shop are down for", "and all together"]);
    let full = output("run chain.yaml --trials 1 --full");
    assert_says(&full, &["link line@branch-1 and 39", "shop, sum of 40", "shop, all 40 at"]);
    assert!(!summary.contains("branch-2"), "{summary}");
    for name in ["line@branch-27", "\"link branch-27\""] {
        assert_says(&output(&format!("run chain.yaml --trials 1 --timeline {name}")), &["shop@branch-27"]);
    }
    assert_says(&output("show chain.yaml --when line@branch-27"), &["line@branch-27"]);
}

#[test]
fn views_show_equal_sites_once_and_compare_one_that_a_variant_changes() {
    let directory = temp_dir();
    let variant = "what_if: {remote: {links: {line@branch-27: {mtbf: 90 h}}}}";
    let text = CHAIN.must_replace("trials: 24", "trials: 8, horizon: 1 year, sampling: plain") + variant;
    std::fs::write(directory.path().join("chain.yaml"), text).expect("a file");
    let output = |arguments: &str| hadr_in(directory.path(), arguments).exits_with_any(&[0, 4, 5]).stdout;
    let full = output("run chain.yaml --trials 1 --full -o chain.csv -o chain.json");
    let shown = output("show chain.yaml");
    let timeline = output("run chain.yaml --trials 1 --variant baseline --timeline sales");
    assert_says(&shown, &["line@branch-1 and 39 others like it", "shop@branch-1 and 39 others like it → sales"]);
    assert_says(&timeline, &["shop@branch-1: 3 users down (and 39 others like it)"]);
    assert!(![full, shown, timeline].iter().any(|text| text.contains("branch-3")));

    let report: Report = serde_json::from_str(&read_text(directory.path().join("chain.json"))).expect("a result");
    let worse = &report.comparison.as_ref().expect("a comparison").changes[0];
    assert_eq!(worse.row.of, "shop@branch-27");
    assert_eq!(worse.change.map(|change| change.before), Some(downtimes(&report)[0].value));
    assert_says(&report.findings[0].text, &["120 users"]);
    assert_says(&read_text(directory.path().join("chain.csv")), &["year,shop,,branch,sites_down,", "all_sites_down"]);
}

/// Each of 6 sites has two lines that fail once in 1,000 h for 10 h: in either order, 1,000² / 10 / 12 h pass between
/// overlaps.
#[test]
fn the_pairs_of_the_first_site_stand_for_all() {
    let lines = "links: {a: {between: [hq, branch], mtbf: 1000 h, mttr: 10 h},
        b: {between: [hq, branch], mtbf: 1000 h, mttr: 10 h}}";
    let text = CHAIN.must_replace("links:", &format!("{lines}\nx-links:")).must_replace("count: 40", "count: 6");
    let directory = temp_dir();
    std::fs::write(directory.path().join("chain.yaml"), text).expect("a file");
    hadr_in(directory.path(), "stress chain.yaml -o pairs.json").exits_with_any(&[0]);
    let report: Report = serde_json::from_str(&read_text(directory.path().join("pairs.json"))).expect("a result");
    let pairs = &report.stress.as_ref().expect("a search").pairs;
    assert_eq!(pairs.len(), 2);
    let per_year: f64 = pairs.iter().flat_map(|pair| &pair.effects).map(|effect| effect.per_year).sum();
    assert!((per_year / (12.0 * 10.0 / 1e6 * HOURS_PER_YEAR) - 1.0).abs() < 0.03, "{per_year}");
}

/// With one technician, both servers of a site are down for 2 × 0.0001² of the time. Chance alone never shows that.
#[test]
fn the_rare_outages_of_every_site_are_forced() {
    let services = "services: {till: {in: branch, members: [main, spare]}, spare: {like: main},
        main: {in: branch, mtbf: 99990 h, mttr: 10 h, repair: tech}}\nx-services:";
    let text = TILLS.must_replace("services:", services).must_replace("trials: 40, sampling: plain", "trials: 16");
    let report = study(&format!("{text}people: {{tech: {{count: 1}}}}"), &[]);
    let both = report.rows.iter().find(|row| row.because.as_deref() == Some("main@branch-1 and spare@branch-1"));
    assert!((both.expect("a cause").value / 2e-8 - 1.0).abs() < 0.25, "{both:?}");
}

/// A store is down for 8.0 h a year by its server, and 4.1 h by its router, whose repair of a day outlasts the 4 h offline
/// with the probability e^(−1/6). Each site adds 14 h / 43, of which the head office 4 h less. Both lines add 0.1 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_retail_chain_agrees_with_arithmetic() {
    let text = read_text("scenarios/retail-chain.yaml");
    assert!(text.lines().count() <= 50);
    let head_office = 14.0 / 43.0 * (-4.0_f64 / 14.0).exp();
    let lines = HOURS_PER_YEAR * 0.005 * 0.01 * (-4.0_f64 / 8.0 - 4.0 / 4.0).exp();
    let hours = 24.0 / 3.0 + 24.0 / 5.0 * (-1.0_f64 / 6.0).exp() + 14.0 / 43.0 + head_office + lines;
    let report = study(&text, &[]);
    assert_estimates(downtimes(&report)[0].interval, hours / HOURS_PER_YEAR, 0.2);

    // Double failures of the head office's servers add about 8% to this figure, and have no closed form.
    let perfect = ["services.vpn.failures={}", "services.app.failures={}", "services.db.failures={}"];
    let report = study(&text, &[&perfect[..], &["study.year.trials=100"][..]].concat());
    let all_down = interval(&saved(&report)["repeated"]["totals"][0]["all_down"]);
    assert_estimates(all_down, head_office / HOURS_PER_YEAR, 0.25);
}

/// A spare that one site has failed to start is down for all, so four sites cannot stand for twelve.
#[test]
fn a_shared_spare_that_can_fail_to_start_needs_all_sites() {
    let text = "
hadr: 1
places: {hq: {failures: {}}, branch: {count: 12, failures: {}}}
links: {wan: {between: [hq, branch], failures: {}}}
assume: {server: {mttr: 10 days}}
services:
  cloud: {in: hq, failures: {}, start: 1 s, fails_to_start: 30%}
  local: {in: branch, mtbf: 1 month, mttr: 2 h}
  till: {in_each: branch, members: [local, cloud]}
users: {shop: {in: branch, count: 3, enter: till}}
study: {year: {trials: 4, horizon: 2 years, sampling: plain}}";
    // Spares make the estimate simulate every site, although nothing needs them.
    let all = study(&format!("{text}\nspares: {{unused: {{count: 1, turnaround: 1 day}}}}"), &[]);
    assert_eq!(downtimes(&study(text, &[]))[0].value, downtimes(&all)[0].value);
}

/// An order makes one site differ, so the variant cannot take the estimate of the baseline.
#[test]
fn a_drill_at_one_site_does_not_change_the_cost() {
    let text = "
hadr: 1
places: {branch: {count: 6, failures: {}}}
services: {db: {in: branch, instances: 2, mtbf: 1 month, mttr: 8 h, failover: {quorum: 1}}}
users: {shop: {in: branch, count: 3, enter: db, downtime_cost: $10000/h}}
study: {year: {trials: 8, sampling: plain}}
what_if: {drill: {incidents: {drill: {fail_over: db@branch-2}}}}";
    let model = crate::support::model(text);
    let report = hadr::Study::new(&model).trials(0).threads(1).run().expect("a report");
    let designs = &saved(&report)["comparison"]["designs"];
    let cost = |design: usize| designs[design]["scorecard"]["inventory"]["cost"]["downtime"].as_f64().expect("a cost");
    assert!((cost(1) / cost(0) - 1.0).abs() < 0.1, "{} against {}", cost(1), cost(0));
}

/// After 10 h, each of 12 branches has 36,000 orders, and gets 3 of the 36 a second: 5 h to drain.
/// One branch alone gets the 25 that the others leave: 25 min.
#[test]
fn the_backlogs_of_equal_sites_share_their_consumer_and_their_row() {
    let text = "
hadr: 1
places: {hq: {mtbf: 1 year, mttr: 10 h}, branch: {count: 12}}
links: {line: {between: [hq, branch], mtbf: 1 year, mttr: 10 h}}
services: {sync: {in: hq, capacity_each: 36 orders/s, failures: {}, health_check: {noticed_after: 0 s}}}
users: {uploads: {in: branch, rate: 1 orders/s, enter: sync, backlog: unlimited}}
";
    let report = run_mean_times(baseline(text));
    assert_eq!(report.backlogs.len(), 13);
    for backlog in report.backlogs() {
        let expected = if backlog.when == "site hq" { 18_000.0 } else { 1_500.0 };
        assert!((backlog.time_to_drain - expected).abs() < 0.01, "{backlog:?}");
    }
    assert_says(&hadr::view::full(&report, false), &["uploads@branch-1 and 11 others like it"]);
}
