//! Each way in which a study skips work, against the study that skips none.
//!
//! The submodules turn off each `Shortcut` in the designs of the other generated suites. A case is one design.

mod far_from_limit;
mod fixed_times;
mod late_repairs;
mod printed;
mod probes;
mod sample;
mod screening;
mod studies;
mod summaries;
mod trials;
mod verdicts;

use crate::support::{MustReplace, assert_says, model, read_text, sample_size};
use hadr::results::{Evaluation, Held, Summary};
use hadr::{Model, Parameter, Report, Study, view};

const YEAR: f64 = 8766.0 * 3600.0;
const FAILED_PROMOTION: &str = "
hadr: 1
services: {db: {instances: 3, failover: {like: patroni, promotion: {duration: 1 min, success: 96.5%, else: 1 h}}}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 10 min, after: primary}}
";
/// At equal percentiles the repair always comes before the decision, so only random trials have a promotion.
const RACE: &str = "
hadr: 1
people: {dba: {notice: 0 s, decide: {uniform: [40 min, 100 min]}, hours: Mon-Fri 08:00-18:00, call_in: 5 min}}
services: {db: {instances: 2, mttr: {uniform: [30 min, 90 min]}, failover: {decided_by: dba, promotion: 1 h}}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 2.6 h, after: primary}}
";
/// The typical trial is within half the retention, and the worst beyond all of it.
const RETENTION: &str = "
hadr: 1
services:
  db: {stateful: true, backups: {n: {every: 1 h, keep: 7 days}}, restore: {noticed_after: {lognormal: {median: 10 h, p95: 4.5 days}}, duration: 1 h}}
users: {staff: {count: 100, enter: db}}
objectives: {r: {rpo: 30 days, after: data}}
study: {year: {trials: 2}}
incidents: {r: {corrupt: db}}
";
const TWO_TIERS: &str = "
hadr: 1
places: {main: {mtbf: 50 years, mttr: 2 h}}
services:
  web: {instances: 3, capacity_each: 400 users, cost_each: $100/month, needs: db}
  db: {instances: 2, failover: {witness: managed, promotion: {duration: 1 min, success: 99%, else: 1 h}}}
users: {staff: {count: 1000, enter: web}}
objectives: {up: {availability: 99.9%}}
";

fn designs(report: &Report) -> &[Summary] {
    &report.comparison.as_ref().unwrap().designs
}

fn changed(model: &Model, design: &Summary) -> Model {
    let (path, value) = &design.settings[0];
    model.set(path, value).unwrap()
}

/// 7% of failed promotions exceed the 5% that the objective allows, although no trial with mean times has one.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn sensitivity_finds_the_input_of_an_attempt() {
    let report = Study::new(&model(FAILED_PROMOTION)).without_annual_estimate().sensitivity().unwrap();
    assert_eq!(report.objectives[0].verdict, Held::Met);
    let missed =
        designs(&report).iter().filter(|design| design.scorecard.as_ref().unwrap().verdict() == Some(Held::Missed));
    let paths: Vec<&str> = missed.map(|design| &*design.settings[0].0).collect();
    assert_eq!(paths, ["services.db.failover.promotion.success"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn reused_trials_give_the_verdicts_of_a_design_on_its_own_sampled() {
    let mut texts = vec![RACE.to_owned(), RETENTION.to_owned(), FAILED_PROMOTION.must_replace("96.5%", "90%")];
    let shipped = ["ransomware-drill", "daily-peak", "shared-database", "warm-standby", "kubernetes-three-zones"];
    texts.extend(
        shipped.iter().take(sample_size(1, shipped.len())).map(|name| read_text(format!("scenarios/{name}.yaml"))),
    );
    for text in texts {
        let model = model(&text).without_variants();
        let report = Study::new(&model).trials(1).without_annual_estimate().sensitivity().unwrap();
        for design in &designs(&report)[1..] {
            let alone = Study::new(&changed(&model, design)).trials(1).without_annual_estimate().run().unwrap();
            for (reused, own) in design.scorecard.as_ref().unwrap().objectives.iter().zip(&alone.objectives) {
                assert_eq!((reused.verdict, reused.value), (own.verdict, own.value), "{}: {}", design.title, own.name);
            }
        }
    }
}

/// A stated number of trials turns screening off. An effect is listed from 10%, or from 60 s a year.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn screening_hides_no_annual_effect_sampled() {
    let model = model(TWO_TIERS);
    let mut screened = 0;
    for seed in 0..sample_size(1, 8) {
        let report = Study::new(&model).seed(seed).trials(0).sensitivity().unwrap();
        let stated = model.set("study.year.trials", report.sampling[0].trials.to_string()).unwrap();
        let whole = Study::new(&stated).seed(seed).trials(0).sensitivity().unwrap();
        assert!(whole.sampling.iter().all(|summary| summary.screened_after.is_none()));
        let baseline = whole.objectives[0].value * YEAR;
        for (summary, design) in
            report.sampling.iter().zip(designs(&whole)).filter(|(summary, _)| summary.screened_after.is_some())
        {
            assert_eq!(summary.design.as_ref(), Some(&design.title));
            let effect = (design.scorecard.as_ref().unwrap().objectives[0].value * YEAR - baseline).abs();
            assert!(
                effect < (0.1 * baseline).min(60.0),
                "seed {seed}: {} adds {effect} s to {baseline} s",
                design.title
            );
            assert_says(&view::full(&report, false), &["moved no annual figure in the first trials"]);
            screened += 1;
        }
    }
    assert!(screened > 0);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_run_until_decided_ends_early_only_with_a_wide_margin() {
    let model = model(&format!("{TWO_TIERS}study: {{year: {{precision: 1%}}}}"));
    let whole = Study::new(&model).trials(0).run().unwrap();
    for (factor, verdict) in [(0.2, Held::Missed), (1.0, Held::Undecided), (5.0, Held::Met)] {
        let target = format!("{:.7}%", 100.0 * (1.0 - factor * whole.objectives[0].value));
        let model = model.set("objectives.up.availability", &target).unwrap();
        let report = Study::new(&model).trials(0).until_decided().run().unwrap();
        assert_eq!(report.objectives[0].verdict, verdict);
        assert_eq!(report.sampling[0].trials == whole.sampling[0].trials, verdict == Held::Undecided, "{target}");
    }
}

/// 1,000 users need three servers of 400, and two more to lose.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn optimize_until_decided_chooses_the_same_design() {
    let model =
        model(&TWO_TIERS.must_replace("{up:", "{n2: {utilization: 100%, after: instance, then: instance}, up:"));
    for (largest, best) in [(6, Some(2)), (4, None)] {
        let sizes = [Parameter::new("services.web.instances", 3..=largest)];
        let whole = Study::new(&model).optimize(&sizes).unwrap();
        let brief = Study::new(&model).until_decided().optimize(&sizes).unwrap();
        assert_eq!((&brief.objectives, &brief.rows), (&whole.objectives, &whole.rows));
        let [whole, brief] = [whole, brief].map(|report| report.optimization.unwrap());
        assert_eq!((whole.best, brief.best), (best, best));
        assert!(whole.candidates.iter().all(|candidate| candidate.evaluation == Evaluation::Full));
        if best.is_some() {
            let evaluations: Vec<_> = brief.candidates.iter().map(|candidate| candidate.evaluation).collect();
            assert_eq!(evaluations, [Evaluation::Full, Evaluation::Failures, Evaluation::Full, Evaluation::Skipped]);
        }
    }
    let report = Study::new(&model).without_double_failures().without_annual_estimate().run().unwrap();
    assert_eq!(report.objectives.iter().find(|verdict| verdict.name == "n2").unwrap().verdict, Held::Untested);
}

/// Sign-ins that outlast a short peak, in single failures and in pairs.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_ceiling_of_peak_demand_changes_no_figure_sampled() {
    let mut random = crate::support::Random::new(68);
    for _ in 0..sample_size(2, 16) {
        let text = format!(
            "
hadr: 1
places: {{main: {{zones: 3}}}}
services:
  web: {{instances: {}, capacity_each: 9000 users, sign_in_rate_each: {} users/s, mttr: {} min, needs: db}}
  db: {{instances: 3, capacity_each: 90000 users}}
users: {{staff: {{count: 6000, enter: web, demand: {{base: 10%, periods: [{{hours: 08:00-10:00, level: {}%}}, 10:00-{}]}}}}}}
objectives:
  back: {{rto: 2 days, after: zone}}
  load: {{utilization: 100%}}
  two: {{rto: {{at_most: 2 days, until: {}% of users, after: instance, then: instance}}}}
  n2: {{utilization: 100%, after: instance, then: instance}}
",
            random.pick(&[3, 4, 6]),
            random.pick(&[0.1, 0.5, 5.0]),
            random.pick(&[10, 60, 300]),
            random.pick(&[5, 50, 95]),
            random.pick(&["10:05", "11:00", "18:00"]),
            random.pick(&[80, 99]),
        );
        studies::compare_searches(1, &text);
    }
}

/// A price of its own makes each site differ from the others, and changes nothing else.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn equal_sites_under_maintenance_have_the_pairs_and_single_points_of_distinct_ones() {
    let text = "
hadr: 1
places: {hq: {}, branch: {count: 5}}
links: {dsl: {between: [hq, branch], sla: 99.5%}}
people: {crew: {count: 1}}
services: {app: {in: hq, instances: 2}, till: {in: branch, instances: 2, needs: app, repair: crew}, safe: {in: branch, repair: crew}}
users: {shop: {in: branch, count: 3, enter: till, needs: safe}}
maintenance: {patching: {of: till, every: 1 month, at: Sun 02:00, duration: 20 min}}
";
    assert_same_pairs(text, 5, 1.02);
    assert_same_pairs(&text.must_replace("20 min", "20 min, only_if: always"), 5, 1.02);
    assert_same_pairs(&text.must_replace("20 min", "20 min, only_if: always"), 14, 1.5);
}

/// Sites that stand for others may overstate a frequency by up to this `factor`.
fn assert_same_pairs(text: &str, sites: u32, factor: f64) {
    let prices: String = (1..=sites).map(|site| format!(", branch-{site}: {{cost: ${site}/month}}")).collect();
    let texts = ["", &prices].map(|prices| text.replace("{count: 5}", &format!("{{count: {sites}}}{prices}")));
    let [equal, distinct] = texts.map(|text| Study::new(&model(&text)).trials(0).stress().unwrap());
    assert_eq!(equal.topology.unwrap().single_points, distinct.topology.unwrap().single_points);
    let [equal, distinct] = [equal.stress.unwrap(), distinct.stress.unwrap()];
    assert!(equal.trials * 2 < distinct.trials, "{} and {}", equal.trials, distinct.trials);
    for is_maintenance in [false, true] {
        let [folded, all] = [&equal, &distinct].map(|stress| {
            let pairs = stress.pairs.iter().filter(|pair| pair.first.is_maintenance == is_maintenance);
            pairs.flat_map(|pair| &pair.effects).map(|effect| effect.per_year).sum::<f64>()
        });
        assert!(all > 0.0 && (0.98..factor).contains(&(folded / all)), "{folded} and {all} a year");
    }
}

/// A promotion of 1 min meets the RTO, and one of 30 min does not. Only the annual estimate finds the miss.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_miss_that_depends_on_an_uncertain_input_decides_no_run() {
    let text = FAILED_PROMOTION
        .must_replace("{duration: 1 min, success: 96.5%, else: 1 h}", "{between: [1 min, 30 min]}")
        .must_replace("{back:", "{up: {availability: 99.9999%}, back:");
    let report = Study::new(&model(&text)).trials(1).until_decided().run().unwrap();
    let verdicts: Vec<_> = report.objectives.iter().map(|verdict| (&*verdict.name, verdict.verdict)).collect();
    assert_eq!(verdicts, [("back", Held::Undecided), ("up", Held::Missed)]);
}

/// With a price, a site gets failures of its own. They are those of the site that stood for it.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_site_that_leaves_its_equals_under_maintenance_changes_no_figure() {
    let text = "
hadr: 1
places: {hq: {failures: {}}, branch: {count: 3, failures: {}}}
links: {dsl: {between: [hq, branch], failures: {}}}
services: {app: {in: hq, instances: 2}, till: {in: branch, mttr: 8 h, needs: app}}
users: {shop: {in: branch, count: 3, enter: till}}
maintenance: {patching: {of: till, every: 1 month, at: Sun 02:00, duration: 20 min}}
what_if: {priced: {places: {branch-2: {cost: $1/month}}}}
";
    let report = Study::new(&model(text)).trials(1).run().unwrap();
    assert_says(&view::full(&report, false), &["priced: no significant difference"]);
}
