//! The annual risk of data loss, against closed forms.
//!
//! A frequency is per year in which the service still has its data, so it is the inverse of the mean time to data loss.

use crate::support::{MustReplace, assert_says, hadr_in, model, study_mean_times, temp_dir, try_read, widened};
use hadr::results::{CaveatKind, Cost, DataRisk, Evidence, Held, LostData};
use hadr::{Report, Study, view};

const HOUR: f64 = 1.0 / 8766.0;
const DAY: f64 = 24.0 * HOUR;

/// Two disks, each destroyed once in ten years and replaced in 30 h. Most scenarios here have no users, whose downtime
/// would take most of the work.
const MIRROR: &str = "
hadr: 1
places: {hall: {failures: {}}}
services:
  disks:
    instances: 2
    pieces_needed: 1
    failures: {wear: {mtbf: 10 years, mttr: 30 h, destroys: true}}
  web: {failures: {}}
study: {year: {trials: 150}}
";
const DURABLE: &str = "objectives: {durable: {total_loss: once in 100000 years}}\n";

/// Each site burns down once in 50 years, and is rebuilt in 10 days.
const TWO_SITES: &str = "
hadr: 1
places:
  east: {failures: {fire: {mtbf: 50 years, mttr: 10 days, destroys: true}}}
  west: {failures: {fire: {mtbf: 50 years, mttr: 10 days, destroys: true}}}
links: {wan: {between: [east, west], failures: {}}}
services:
  db:
    in: [east, west]
    instances: 2
    failures: {}
    failover: {voters: managed, replication: {asynchronous: {lag: 5 s}}, resync_per_hour: 0 s}
objectives: {durable: {total_loss: once in 10000 years}}
";

/// The operator starts a restore the moment that the corruption is noticed.
const RANSOMWARE: &str = "
hadr: 1
places: {hall: {failures: {}}}
services:
  db:
    failures: {}
    backups: {nightly: {every: 1 day, keep: 30 days}}
    restore: {duration: 1 h}
    corruptions: {ransomware: {mtbf: 20 years, noticed_after: {exponential: 10 days}}}
people: {on-call: {notice: 0 s, decide: 0 s}}
study: {year: {trials: 400}}
";

fn run(text: &str, settings: &[(&str, &str)]) -> Report {
    let mut model = model(text);
    for (path, value) in settings {
        model = model.set(path, value).unwrap_or_else(|error| panic!("{error}"));
    }
    Study::new(&model).trials(0).threads(1).run().expect("a report")
}

fn risk<'a>(report: &'a Report, service: &str, lost: LostData) -> &'a DataRisk {
    report.data_risk(service, lost).expect("the service holds data")
}

fn cost(report: &Report) -> &Cost {
    report.inventory.as_ref().and_then(|inventory| inventory.cost.as_ref()).expect("the scenario has prices")
}

/// The interval must be at most ±15%, and the error at most the interval's width.
/// With many trials that is 3.92 standard errors, which keeps up to 11 comparisons at the 0.1% level.
#[track_caller]
fn assert_estimates(value: f64, (low, high): (f64, f64), exact: f64) {
    assert!(
        (value - exact).abs() <= high - low && high - low <= 0.3 * exact,
        "{value} in {low}..{high}, exact {exact}"
    );
}

#[track_caller]
fn assert_risk(risk: &DataRisk, exact: f64) {
    assert_estimates(risk.per_year, risk.interval, exact);
}

/// The inverse of the mean time until more than `spare` of `count` pieces are destroyed at once, if each is rebuilt on
/// its own. The mean time from k to k + 1 destroyed pieces is t(k) = (1 + k μ t(k − 1)) / ((n − k) λ).
fn birth_and_death(count: u32, spare: u32, mtbf: f64, mttr: f64) -> f64 {
    let mut step = 0.0;
    let mut total = 0.0;
    for down in 0..=spare {
        step = (1.0 + f64::from(down) / mttr * step) / (f64::from(count - down) / mtbf);
        total += step;
    }
    total.recip()
}

/// The newest good backup is 0 to 1 day old at the attack, and has expired if detection takes the rest of its 30 days.
fn outlasts_retention(mean_days: f64) -> f64 {
    (-30.0 / mean_days).exp() * mean_days * (mean_days.recip().exp() - 1.0)
}

#[test]
fn a_mirrored_pair_loses_its_data_once_in_14_600_years() {
    let exact = birth_and_death(2, 1, 10.0, 30.0 * HOUR);
    assert!((exact.recip() - 14_625.0).abs() < 1.0);
    // No key asks for the figure, so it comes from the trials for downtime.
    let report = run(&format!("{MIRROR}users: {{staff: {{count: 1, enter: disks}}}}"), &[]);
    let total = risk(&report, "disks", LostData::AllData);
    assert_risk(total, exact);
    assert_eq!(total.causes[0].because, "disks and another disks");
    // A loss of all data is a loss of writes too, and the only one here.
    assert_eq!(risk(&report, "disks", LostData::Writes).per_year, total.per_year);
    assert_says(&view::full(&report, false), &["DATA LOSS", "disks, all data", "once in 1"]);
}

#[test]
fn four_of_six_pieces_survive_two_destructions() {
    let report =
        run(&format!("{MIRROR}{DURABLE}"), &[("services.disks.instances", "6"), ("services.disks.pieces_needed", "4")]);
    assert_risk(risk(&report, "disks", LostData::AllData), birth_and_death(6, 2, 10.0, 30.0 * HOUR));
}

/// A new disk is no copy until it has been filled, which takes 10 days.
#[test]
fn the_rebuild_of_large_data_is_part_of_the_risk() {
    let settings =
        [("services.disks.failures.wear.mttr", "1 h"), ("services.disks.data", "{size: 240 TB, throughput: 1 TB/h}")];
    let report = run(&format!("{MIRROR}{DURABLE}"), &settings);
    assert_risk(risk(&report, "disks", LostData::AllData), birth_and_death(2, 1, 10.0, 241.0 * HOUR));
}

/// The first fire in the primary's site loses the lag, and the second one everything.
#[test]
fn two_sites_lose_all_data_if_both_are_destroyed() {
    let report = run(TWO_SITES, &[("objectives.recent", "{write_loss: once in 10 years}")]);
    let total = risk(&report, "db", LostData::AllData);
    assert_risk(total, birth_and_death(2, 1, 50.0, 10.0 * DAY));
    assert_eq!(total.causes[0].because, "site east and site west");
    assert_risk(risk(&report, "db", LostData::Writes), 1.0 / 50.0);
    assert!(report.objectives.iter().all(|objective| objective.verdict == Held::Met));
}

/// With a mean of 3 days, only one attack in 19,000 is noticed so late.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn ransomware_loses_all_data_if_it_outlasts_the_retention() {
    for mean_days in [10.0, 3.0] {
        let noticed_after = format!("{{exponential: {mean_days} days}}");
        let report = run(RANSOMWARE, &[("services.db.corruptions.ransomware.noticed_after", &noticed_after)]);
        let total = risk(&report, "db", LostData::AllData);
        assert_risk(total, outlasts_retention(mean_days) / 20.0);
        assert_eq!(total.causes[0].because, "ransomware of db");
        assert_risk(risk(&report, "db", LostData::Writes), 1.0 / 20.0);
    }
}

/// Two backups are kept, and each fails one restore in ten. The second one is over 10 days old.
#[test]
fn all_data_is_lost_if_every_restore_fails() {
    let settings = [
        ("services.db.backups.nightly", "{every: 10 days, keep: 20 days, success: 90%}"),
        ("services.db.corruptions.ransomware.noticed_after", "1 min"),
        ("services.db.restore.duration", "1 min"),
    ];
    let report = run(&format!("{RANSOMWARE}objectives: {{rpo: 10 days 1 h}}"), &settings);
    assert_risk(risk(&report, "db", LostData::AllData), 0.01 / 20.0);
    assert_risk(risk(&report, "db", LostData::Writes), 0.1 / 20.0);
}

/// Every attack loses everything. Most long trials have one, and most short ones end before it is noticed.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_frequency_does_not_depend_on_the_horizon() {
    for horizon in ["30 days", "50 years"] {
        let text = RANSOMWARE.must_replace("study: {year: {trials: 400}}", "");
        let attack = "{mtbf: 2 years, noticed_after: 60 days}";
        let report = run(&text, &[("services.db.corruptions.ransomware", attack), ("study.year.horizon", horizon)]);
        assert_risk(risk(&report, "db", LostData::AllData), 0.5);
    }
}

#[test]
fn data_loss_is_harm_although_no_user_needs_the_data() {
    let exact = birth_and_death(3, 2, 10.0, 30.0 * HOUR);
    let text = format!("{MIRROR}users: {{staff: {{count: 1, enter: web}}}}\n");
    let three = [("services.disks.instances", "3")];
    let report = run(&format!("{text}{DURABLE}"), &three);
    assert_risk(risk(&report, "disks", LostData::AllData), exact);
    assert_eq!(report.objectives[0].verdict, Held::Met);

    // If no key asks for it, it is only bounded.
    let report = run(&text, &three);
    let total = risk(&report, "disks", LostData::AllData);
    assert_eq!(total.evidence, Evidence::NotObserved);
    assert!(total.interval.1 > exact);
    assert_says(&view::full(&report, false), &["under once in", "none observed"]);
}

/// The primary fails twice a year, and the lag is exponential: e⁻² of the failovers lose more than two means.
#[test]
fn only_losses_beyond_the_rpo_count() {
    let text = "
        hadr: 1
        places: {hall: {failures: {}}}
        services:
          db:
            instances: 2
            failures: {crash: {mtbf: 0.5 years, mttr: 1 h}}
            failover: {voters: managed, replication: {asynchronous: {lag: {exponential: 5 s}}}}
        objectives:
          any: {write_loss: {at_most: once a year, beyond: 0 s}}
          large: {write_loss: once a year}
          lag: {rpo: 10 s}
          total: {total_loss: once in 100 years}
        study: {year: {trials: 100}}
    ";
    let report = run(text, &[]);
    let writes = risk(&report, "db", LostData::Writes);
    assert_eq!(writes.beyond, Some(10.0));
    assert_risk(writes, 2.0 * (-2.0_f64).exp());
    assert_eq!(risk(&report, "db", LostData::AllData).evidence, Evidence::NotModeled);

    let [any, _, large, total] = &report.objectives[..] else { panic!("there are four objectives") };
    assert_estimates(any.value, any.interval.expect("it is an estimate"), 2.0);
    assert_eq!([any.verdict, large.verdict, total.verdict], [Held::Missed, Held::Met, Held::Untested]);

    // Writes that come back with the former primary are not lost.
    let merged = run(text, &[("services.db.failover.diverged", "merged"), ("study.year.trials", "20")]);
    assert_eq!(risk(&merged, "db", LostData::Writes).evidence, Evidence::NotObserved);
}

/// No attack outlasts the retention. The forced ones bound that far below what the simulated years alone would.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_loss_that_never_occurs_is_bounded() {
    let objective = ("objectives.durable", "{total_loss: once in 20000 years}");
    let text = RANSOMWARE.must_replace("study: {year: {trials: 400}}", "");
    let report = run(&text, &[("services.db.corruptions.ransomware.noticed_after", "2 days"), objective]);
    let total = risk(&report, "db", LostData::AllData);
    assert_eq!((total.per_year, total.evidence), (0.0, Evidence::NotObserved));
    assert!(total.interval.1 > 0.0 && total.interval.1 <= 1.0 / 20_000.0, "{total:?}");
    assert_eq!(report.objectives[0].verdict, Held::Met);
}

/// Each attack loses the 2 days until it is noticed, and half a day before it: 60 h.
#[test]
fn losses_have_a_price_per_event_and_per_hour_of_writes() {
    let prices = ("services.db.data_loss_cost", "{total: $0, event: $20k, writes: $1000/h}");
    let report = run(RANSOMWARE, &[("services.db.corruptions.ransomware.noticed_after", "2 days"), prices]);
    let cost = cost(&report);
    assert_estimates(cost.total(), cost.data_loss_interval.expect("it is an estimate"), (20e3 + 60e3) / 20.0);
}

/// Total losses cost $1M × 5.2% / 20 years = $2,620 a year. A backup that is kept for a year ends them.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_second_backup_wins_if_it_costs_less_than_the_losses_that_it_prevents() {
    let directory = temp_dir();
    for (price, winner) in [(1000, "yearly"), (5000, "baseline")] {
        let text = format!(
            "{}objectives: {{rare: {{write_loss: once a year}}}}\n\
             what_if: {{yearly: {{services: {{db: {{backups: {{tape: {{every: 7 days, keep: 1 year, cost: ${price}/year}}}}}}}}}}}}",
            RANSOMWARE.must_replace("    restore:", "    data_loss_cost: $1M\n    cost_each: $50k/year\n    restore:")
        );
        std::fs::write(directory.path().join("a.yaml"), text).expect("the directory is writable");
        let outcome = hadr_in(directory.path(), "optimize a.yaml --trials 1").exits(0);
        assert_says(
            &outcome.stdout,
            &[&format!("Cheapest design that meets all objectives: {winner}"), "of data loss"],
        );
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_missed_limit_sets_the_exit_code_and_binds_the_variants() {
    let directory = temp_dir();
    let text = format!(
        "{MIRROR}{DURABLE}what_if: {{lax: {{objectives: {{durable: null}}}}, three: {{services: {{disks: {{instances: 3}}}}}}}}"
    );
    std::fs::write(directory.path().join("a.yaml"), text).expect("the directory is writable");
    let outcome = hadr_in(directory.path(), "run a.yaml --trials 1").exits(4);
    assert_says(&outcome.stdout, &["FAIL durable total loss", "once in 100,000 years"]);
    let (_, designs) = outcome.stdout.split_once("\nDESIGNS").expect("the file has variants");
    assert_eq!((designs.matches("PASS").count(), designs.contains("three")), (1, true), "{designs}");
    let full = hadr_in(directory.path(), "run a.yaml --trials 1 --full").exits(4);
    assert_says(&full.stdout, &["meets all objectives: three"]);
}

#[test]
fn a_corruption_is_tried_alone_and_covered_by_after_data() {
    let report = study_mean_times(&model(&format!("{RANSOMWARE}objectives: {{rpo: {{at_most: 1 day, after: data}}}}")));
    let verdict = &report.objectives[0];
    assert_eq!(
        (verdict.verdict, verdict.when.as_deref()),
        (Held::Missed, Some("ransomware of db just before a backup"))
    );
    // Ten days until it is noticed, and a backup that is a whole day old.
    assert!((verdict.value - 11.0 * 86_400.0).abs() < 1.0, "{verdict:?}");
}

/// The nightly backups last 30 days, and the weekly ones 90: P = e^(−keep / 10) · (10 / every) · (e^(every / 10) − 1).
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_ransomware_drill_shows_that_an_offline_backup_pays() {
    let model = hadr::Model::load("scenarios/ransomware-drill.yaml").expect("the scenario is valid");
    let report = Study::new(&model).trials(1).run().expect("a report");
    let designs = &report.comparison.as_ref().expect("it has variants").designs;
    let offline = designs.iter().find(|design| design.title == "offline backup").expect("it is a variant");
    let offline = &offline.scorecard.as_ref().expect("a new result has scorecards").data_risks[0];
    assert_risk(risk(&report, "orders", LostData::AllData), outlasts_retention(10.0) / 20.0);
    assert_risk(offline, (-9.0_f64).exp() * 10.0 / 7.0 * (0.7_f64.exp() - 1.0) / 20.0);
    let full = view::full(&report, false);
    assert_says(&full, &["Cheapest design that meets all objectives: offline backup", "per year less"]);
}

#[test]
fn risks_are_saved_and_exported() {
    let report = run(&format!("{MIRROR}{DURABLE}"), &[("study.year.trials", "20")]);
    let json = hadr::view::json(&report);
    let saved: Report = serde_json::from_str(&json).expect("a report reads back");
    assert_eq!(saved.data_risks().len(), 2);
    assert_eq!(view::answer(&saved, false), view::answer(&report, false));
    assert_says(&view::csv(&report), &["year,disks,,,total_losses_per_year,", "year,disks,,,write_losses_per_year,"]);
    assert_says(&view::full(&report, false), &["disks, any writes", "still has its data"]);
}

#[test]
fn other_ways_to_state_a_rate_of_corruption_get_the_right_one() {
    for setting in [
        "incidents.attack={corrupt: disks, mtbf: 20 years}",
        "services.disks.failures.ransomware={mtbf: 20 years, corrupts: true}",
    ] {
        let problems = try_read(MIRROR, &[setting]).err().expect("the key is unknown");
        assert_says(&problems.render(false), &["`corruptions: {ransomware: {mtbf: 20 years}}`"]);
    }
}

/// Site b has no backup for 15 days on average after its fire, and a fire in site a then loses all data.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_rebuilt_site_lacks_its_backups_until_the_next_one() {
    let text = "
        hadr: 1
        places:
          a: {failures: {fire: {mtbf: 1000 years, mttr: 30 min, destroys: true}}}
          b: {failures: {fire: {mtbf: 1000 years, mttr: 30 min, destroys: true}}}
        links: {wan: {between: [a, b], failures: {}}}
        services:
          db: {in: a, failures: {}, backups: {monthly: {every: 30 days, keep: 1 year, in: b}}, restore: {duration: 1 min}}
        objectives: {durable: {total_loss: once in 100000000 years}}";
    let report = run(text, &[]);
    assert_risk(risk(&report, "db", LostData::AllData), 1e-6 * 15.0 * DAY);
    assert_eq!(report.objectives[0].verdict, Held::Missed);
}

/// An outage of site b prevents one weekly backup in 84, and the data is then over a week old for a week.
#[test]
fn a_missed_backup_raises_the_risk_until_the_next_one() {
    let text = "
        hadr: 1
        places:
          a: {failures: {fire: {mtbf: 1000 years, mttr: 30 min, destroys: true}}}
          b: {failures: {power: {mtbf: 10 years, mttr: 2 h}}}
        links: {wan: {between: [a, b], failures: {}}}
        services:
          db: {in: a, failures: {}, backups: {weekly: {every: 7 days, in: b}}, restore: {duration: 1 min}}
        objectives: {recent: {write_loss: {at_most: once in 1000 years, beyond: 7 days}}}
        study: {year: {trials: 100}}";
    let report = run(text, &[]);
    let exact = 1e-3 * 0.1 * 2.0 * HOUR;
    let (low, high) = report.objectives[0].interval.expect("it is an estimate");
    assert!(widened((low, high), 100, 1).contains(&exact), "{low}..{high}, exact {exact}");
}

/// After the first fire in site a, the service stays beside its backups, and the next fire there loses everything.
#[test]
fn a_risk_that_grows_over_the_years_gets_a_warning() {
    let text = "
        hadr: 1
        places:
          a: {failures: {fire: {mtbf: 20 years, mttr: 1 day, destroys: true}}}
          b: {failures: {fire: {mtbf: 20 years, mttr: 1 day, destroys: true}}}
        links: {wan: {between: [a, b], failures: {}}}
        services:
          db: {in: a, failures: {}, backups: {nightly: {every: 1 day, in: b}}, restore: {to: b, duration: 4 h}}
        objectives: {durable: {total_loss: once in 10 years}}
        study: {year: {trials: 2000, sampling: plain}}";
    assert_says(&view::answer(&run(text, &[]), false), &["risk of data loss depends on"]);
    for caveat in &run(RANSOMWARE, &[]).sampling[0].caveats {
        assert!(caveat.kind != CaveatKind::DependsOnHorizon || caveat.risk.is_none(), "{caveat:?}");
    }
}

#[test]
fn a_variant_without_pieces_still_holds_data() {
    let variant = "what_if: {one: {services: {disks: {instances: 1, pieces_needed: null}}}}";
    let report = run(&format!("{MIRROR}{DURABLE}{variant}"), &[]);
    let designs = &report.comparison.as_ref().expect("it has a variant").designs;
    let single = designs[1].scorecard.as_ref().expect("a new result has scorecards");
    assert_risk(&single.data_risks[0], 0.1);
}

#[test]
fn a_point_in_a_limit_may_separate_thousands() {
    let file = try_read(MIRROR, &["objectives.durable.total_loss=once in 10.000 years"]).expect("it is valid");
    assert_says(&file.warnings.render(false), &["is read as `once in 10 years`"]);
}
