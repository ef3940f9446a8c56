//! A design wins only under the baseline's objectives, and only by more than sampling error.

use crate::support::{MustReplace, Says, assert_omits, assert_says, max_misses, model, temp_dir, widened};
use hadr::results::Report;
use hadr::{Analysis, Model, Parameter, Shard, Study, view};
use serde_json::Value;
use std::collections::BTreeSet;

/// A zone holds half of the servers, so its failure takes six to 80% and four to 120%.
const SHOP: &str = "
hadr: 1
places: {east: {zones: 2, failures: {}}}
services:
  web: {instances: 6, capacity_each: 1000 users, cost_each: $100/month}
  mail: {instances: 2, capacity_each: 9000 users}
users: {staff: {count: 2400, enter: web, needs: mail}}
objectives: {headroom: {utilization: {at_most: 90%, after: zone, of: web}}}
";

fn with_variant(scenario: &str, changes: &str) -> Model {
    model(&format!("{scenario}what_if: {{small: {{{changes}}}}}"))
}

fn analyze(model: &Model, analysis: &Analysis) -> Report {
    Study::new(model).trials(0).without_annual_estimate().threads(1).analyze(analysis).unwrap()
}

fn parameters(all: &[&str]) -> Vec<Parameter> {
    all.iter().map(|text| text.parse().unwrap()).collect()
}

fn winner(report: &Report) -> Option<&str> {
    match &report.optimization {
        Some(search) => search.chosen().map(|candidate| &*candidate.title),
        None => report.comparison.as_ref().unwrap().cheapest_passing().map(|design| &*design.title),
    }
}

fn recommendation(report: &Report) -> String {
    view::recommendation(report).join("\n")
}

fn saved(report: &Report) -> Report {
    serde_json::from_str(&view::json(report)).unwrap()
}

#[test]
fn a_variant_cannot_win_by_changing_an_objective() {
    for change in ["{of: mail}", "{after: instance}"] {
        let changes =
            format!("services: {{web: {{instances: 4}}}}, objectives: {{headroom: {{utilization: {change}}}}}");
        let shop = with_variant(SHOP, &changes);
        for analysis in [Analysis::Run, Analysis::Optimize(Vec::new())] {
            let report = saved(&analyze(&shop, &analysis));
            assert_eq!(winner(&report), Some("as it is"), "{change}");
            assert_says(&recommendation(&report), &["FAIL headroom: web at 120%, target 90%"]);
        }
        let files = analyze(&model(SHOP), &Analysis::Compare(vec![shop.variant("small").unwrap()]));
        assert_eq!(winner(&files), Some(&*files.comparison.as_ref().unwrap().designs[0].title), "{change}");
    }
}

/// On a Friday evening, a manual failover waits for Monday.
#[test]
fn a_variant_cannot_win_by_narrowing_the_hours_of_an_objective() {
    let scenario = "
hadr: 1
places: {east: {failures: {}}}
services: {db: {instances: 3, failover: patroni}}
users: {staff: {count: 10, enter: db}}
people: {dba: {notice: 5 min, decide: 5 min, hours: Mon-Fri 08:00-18:00}}
objectives: {back: {rto: {at_most: 1 h}}}
";
    let manual = "services: {db: {instances: 2, failover: {like: active-passive, decided_by: dba}}}";
    let db =
        with_variant(scenario, &format!("{manual}, objectives: {{back: {{rto: {{hours: Mon-Fri 09:00-16:00}}}}}}"));
    let report = analyze(&db, &Analysis::Run);
    assert_eq!(winner(&report), Some("as it is"));
    assert_says(&recommendation(&report), &["small passes only its own objectives. By the baseline's: FAIL back"]);
}

#[test]
fn a_swept_objective_does_not_replace_that_of_the_scenario() {
    let grid = parameters(&["services.web.instances=4,6", "objectives.headroom.utilization.after=instance,zone"]);
    assert_eq!(winner(&analyze(&model(SHOP), &Analysis::Sweep(grid.clone()))), Some("6, instance"));
    assert!(winner(&analyze(&model(SHOP), &Analysis::Optimize(grid))).unwrap().starts_with("web=6"));

    // A single value changes the scenario.
    let fixed = parameters(&["services.web.instances=4,6", "objectives.headroom.utilization.after=instance"]);
    assert_eq!(winner(&analyze(&model(SHOP), &Analysis::Sweep(fixed.clone()))), Some("4"));
    assert_eq!(winner(&analyze(&model(SHOP), &Analysis::Optimize(fixed))), Some("web=4"));
}

/// Eight cheaper servers are at 60% without a zone.
#[test]
fn a_variant_with_stricter_or_further_objectives_can_win() {
    let objectives = [
        "headroom: {utilization: {at_most: 70%}}",
        "headroom: {utilization: {after: null, of: null}}",
        "back: {rto: 1 h}",
        "mail: {utilization: {at_most: 50%, of: mail}}",
    ];
    for objective in objectives {
        let changes = format!("services: {{web: {{instances: 8, cost_each: $50/month}}}}, objectives: {{{objective}}}");
        for analysis in [Analysis::Run, Analysis::Optimize(Vec::new())] {
            assert_eq!(winner(&analyze(&with_variant(SHOP, &changes), &analysis)), Some("small"), "{objective}");
        }
    }
}

#[test]
fn a_variant_without_the_subject_of_an_objective_cannot_win() {
    let scenario = "
hadr: 1
services: {web: {instances: 3}}
users: {staff: {count: 10, enter: web}, guests: {count: 10, enter: web}}
objectives: {back: {rto: {at_most: 1 h, of: guests}}}
";
    let changes = "services: {web: {instances: 2}}, users: {guests: null}, objectives: {back: {rto: {of: staff}}}";
    let report = analyze(&with_variant(scenario, changes), &Analysis::Run);
    assert_eq!(winner(&report), Some("as it is"));
    assert_says(&recommendation(&report), &["UNTESTED back"]);
}

#[test]
fn the_verdicts_under_the_baseline_survive_a_work_directory() {
    let shop = with_variant(SHOP, "services: {web: {instances: 4}}, objectives: {headroom: {utilization: {of: mail}}}");
    let directory = temp_dir();
    let study = || Study::new(&shop).trials(0).without_annual_estimate();
    for index in 0..2 {
        study().run_shard(&Analysis::Run, directory.path(), Shard::new(index, 2).unwrap(), 1).unwrap();
    }
    let merged = study().merge(directory.path()).unwrap().report;
    assert_eq!(merged.comparison, saved(&study().run().unwrap()).comparison);
}

#[test]
fn the_recommendation_says_what_the_winner_leaves_out() {
    let scenario = "
hadr: 1
places: {east: {failures: {}}}
services: {web: {instances: 3, failures: {crash: {mtbf: 1 year, mttr: 1 h}, disk: {mtbf: 5 years, mttr: 9 h}}}}
users: {staff: {count: 10, enter: web}, guests: {count: 10, enter: web}}
incidents: {storm: {crash: web/1, for: 1 h}}
objectives: {back: {rto: 10 min}}
";
    let cases = [
        ("", "users: {guests: null}", "the users guests"),
        ("", "users: {guests: {count: 5}, staff: {count: 14}}", "part of the users guests"),
        (
            "",
            "users: {guests: {count: 5}, night: {count: 5, enter: web, demand: {base: 1%, periods: {hours: 01:00-02:00, level: 100%}}}}",
            "part of the users guests",
        ),
        ("", "incidents: {storm: null}", "the incident storm"),
        ("", "incidents: {storm: {crash: web/2, for: 1 s}}", "the baseline's version of the incident storm"),
        (", failures: {disk: null}", "title: small", "the failure mode disk of web"),
    ];
    for (of_service, other, omitted) in cases {
        let pool = with_variant(scenario, &format!("services: {{web: {{instances: 2{of_service}}}}}, {other}"));
        for analysis in [Analysis::Run, Analysis::Optimize(Vec::new())] {
            let text = recommendation(&saved(&analyze(&pool, &analysis)));
            assert_says(&text, &[&format!("small (2 servers), which leaves out {omitted}")]);
        }
    }
    // The same 20 users can be in other groups.
    for users in [
        "{staff: {count: 10}}",
        "{guests: {count: 5}, staff: {count: 15}}",
        "{guests: {count: 4}, visitors: {count: 6, enter: web}}",
        "{guests: null, visitors: {count: 10, enter: web}}",
    ] {
        let complete = with_variant(scenario, &format!("services: {{web: {{instances: 2}}}}, users: {users}"));
        let text = recommendation(&analyze(&complete, &Analysis::Run));
        assert_says(&text, &["small (2 servers)"]);
        assert_omits(&text, &["leaves out"]);
    }
}

/// 4,000 users need four servers, and one more for a failure.
const UNCOVERED: &str = "
hadr: 1
places: {east: {failures: {}}}
services:
  web: {instances: 5, capacity_each: 1000 users, cost_each: $100/month, needs: db}
  db: {instances: 3, failover: patroni, capacity_each: 9000 users}
users: {staff: {count: 4000, enter: web}}
objectives: {database: {utilization: {at_most: 80%, of: db}}}
";

#[test]
fn a_pool_that_no_objective_covers_is_held_to_its_capacity() {
    let sizes = parameters(&["services.web.instances=3..6"]);
    // When servers crash in turn, the last one is offered all 4,000 users.
    for (overload, peak) in [("serve", 133), ("refuse", 133), ("crash", 400)] {
        let pool = model(UNCOVERED).set("services.web.overload", overload).unwrap();
        let search = analyze(&pool, &Analysis::Optimize(sizes.clone()));
        assert_eq!(winner(&search), Some("web=5"), "{overload}");
        assert_says(
            &recommendation(&search),
            &["all objectives without overload: web=5", &format!("Overload: web at {peak}%")],
        );
        assert_eq!(winner(&saved(&analyze(&pool, &Analysis::Sweep(sizes.clone())))), Some("5"), "{overload}");
    }
}

#[test]
fn only_the_baseline_can_allow_an_overload() {
    let lenient = "web: {utilization: {at_most: 100%, of: web, after: leader}}";
    let variant = with_variant(UNCOVERED, &format!("services: {{web: {{instances: 4}}}}, objectives: {{{lenient}}}"));
    assert_eq!(winner(&analyze(&variant, &Analysis::Run)), Some("as it is"));

    let allowed = UNCOVERED.must_replace("objectives: {", &format!("objectives: {{{lenient}, "));
    let variant = with_variant(&allowed, "services: {web: {instances: 4}}");
    assert_eq!(winner(&analyze(&variant, &Analysis::Run)), Some("small"));
}

/// One server is down for 1% of the time, which costs 87.66 h × $1,000 a year. A twin differs only in its random
/// numbers, which follow from its name.
const TWINS: &str = "
hadr: 1
places: {hall: {failures: {}}}
services: {web: &server {failures: {crash: {mtbf: 99 h, mttr: 1 h}}, cost_each: $1234/year}}
users: {staff: {count: 1, enter: web, downtime_cost: $1000/h}}
objectives: {uptime: {availability: 90%}}
study: {incidents: {trials: 1}, year: {trials: 16, horizon: 1 year, sampling: plain}}
what_if:
  twin: {services: {web: null, twin: *server}, users: {staff: {enter: twin}}}
  worse: {services: {web: {failures: {crash: {mttr: 2 h}}}}}
";

/// Equal designs differ significantly for one seed in twenty.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn costs_that_differ_only_by_noise_are_a_tie() {
    const SEEDS: u64 = 16;
    let mut significant = BTreeSet::new();
    for seed in 1..=SEEDS {
        for (analysis, designs) in
            [(Analysis::Run, "/comparison/designs"), (Analysis::Optimize(Vec::new()), "/optimization/candidates")]
        {
            let report = saved(&Study::new(&model(TWINS)).seed(seed).threads(1).analyze(&analysis).unwrap());
            let json: Value = serde_json::from_str(&view::json(&report)).unwrap();
            let designs = json.pointer(designs).unwrap().as_array().unwrap();
            let tied: Vec<bool> = designs.iter().map(|design| design["scorecard"]["tied"] == true).collect();
            if tied == [false; 3] {
                significant.insert(seed);
                continue;
            }
            assert_eq!(tied, [true, true, false], "seed {seed}");
            assert_eq!(winner(&report), Some("as it is"), "seed {seed}");
            let text = recommendation(&report);
            assert_says(&text, &["a tie within sampling error: baseline (1 server, $", "twin"]);
            assert!(!text.contains("worse") && !text.says("per year less"), "{text}");
        }
    }
    assert!(significant.len() as u64 <= max_misses(SEEDS, 0.05, 1), "no tie with the seeds {significant:?}");
}

/// About 88 outages a year, whose length has a standard deviation equal to its mean: after 16 years, the cost is known
/// to 2.13 × √(2 / 1,403) = 8%, or $7,000.
#[test]
fn a_cost_has_no_more_digits_than_are_known() {
    let report = Study::new(&model(TWINS).without_variants()).threads(1).run().unwrap();
    let cost = report.inventory.as_ref().unwrap().cost.as_ref().unwrap();
    let (low, high) = cost.downtime_interval.unwrap();
    assert!(widened((low, high), 16, 1).contains(&87_660.0) && high - low < 20_000.0, "{low} to {high}");
    let downtime = 1000.0 * (cost.downtime.unwrap() / 1000.0).round();
    let total = cost.format(cost.infrastructure + downtime);
    let line = format!("{total} per year, of which downtime {}", cost.format(downtime));
    assert_says(&view::full(&report, false), &[&line]);
}

/// Users tolerate the loss of the only router for 4 h, which a trial of 2 h never reaches.
#[test]
fn a_shorter_horizon_or_a_lower_price_of_downtime_does_not_win_unnoticed() {
    let scenario = "hadr: 1
places: {hq: {failures: {}}}
services:
  web: {failures: {}, needs: {router: {tolerate: 4 h}}}
  router: {instances: 2, mttr: 7 h, cost_each: $100/month}
users: {staff: {count: 9, enter: web, downtime_cost: $100/h}}
objectives: {back: {rto: 1 h}}
";
    let short = with_variant(scenario, "services: {router: {instances: 1}}, study: {incidents: {horizon: 2 h}}");
    assert_eq!(winner(&analyze(&short, &Analysis::Run)), Some("as it is"));

    let free = "services: {router: {cost_each: $50/month}}, users: {staff: {downtime_cost: null}}";
    assert_says(&view::json(&analyze(&with_variant(scenario, free), &Analysis::Run)), &["\"downtime_cost\""]);
}
