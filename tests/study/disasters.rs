//! What reports say about disasters. `tests/fixtures/answers` has the figures of single destructions.

use crate::support::{MustReplace, RunOptions, Tolerance, designs, run, sample_size, widened};
use hadr::results::{Comparison, Held, Judged, Metric, Report, Scorecard};
use hadr::view;

const ROUNDING: Tolerance = Tolerance::Absolute(1e-3);

const HOUR: f64 = 3_600.0;
const YEAR: f64 = 8_760.0 * HOUR;
const ALL: f64 = f64::INFINITY;

const ERP: &str = "hadr: 1
places: [dc1, dc2]
links: {wan: {between: [dc1, dc2], latency: 5 ms}}
services:
  fsw: {in: dc1}
  sql: {in: dc1, instances: 2, failover: {like: always-on, witness: fsw}, copies: {dr: {in: dc2, lag: 2 min}}}
users: {staff: {count: 1200, enter: sql}}
incidents: {fire: {outage: dc1, at: 10 min, for: 2 days}}
objectives: {rpo: {rpo: 15 min}}
what_if:
  1 remote backup: {services: {sql: {copies: null, backups: {nightly: {every: 1 day, at: '09:59', in: dc2}}}}}
  2 local backup: {services: {sql: {copies: null, backups: {nightly: {every: 1 day}}}}}
  3 no DR site: {services: {sql: {copies: null}}}
  4 single server: {services: {sql: {instances: 1, failover: null, copies: null}}}
";
/// Seconds of writes that each design of `ERP` loses if dc1 is destroyed.
const ERP_DATA_LOSS: [f64; 5] = [120.005, 12.0 * HOUR, ALL, ALL, ALL];

/// The report of each design, with `trials` random trials per failure and `annual_trials` for the annual estimate.
fn run_all(text: &str, trials: u32, annual_trials: u32) -> Vec<(String, Report)> {
    let reports = designs(text).into_iter().map(|mut design| {
        design.scenario.study.year.trials = Some(annual_trials);
        let report = run(&design, &RunOptions { trials: Some(trials), ..RunOptions::default() });
        (design.name, report)
    });
    reports.collect()
}

#[test]
fn removing_protection_is_worse_and_the_verdict_says_what_a_destruction_loses() {
    let reports = run_all(ERP, 0, 0);
    let comparison = Comparison::new(&reports, 60.0);
    for ((name, report), expected) in reports.iter().zip(ERP_DATA_LOSS) {
        let loss = Scorecard::of(report).disaster_data_loss.expect("sql holds data in every design");
        assert!(loss.value == expected || ROUNDING.allows(loss.value, expected), "{name}: {loss:?}");
        assert_eq!(loss.when, "disaster dc1", "{name}");
        let verdict = &report.objectives[0];
        let held = match name.as_str() {
            "" => Held::Met,
            "4 single server" => Held::Untested,
            // The RPO covers the outage of dc1, whose destruction would miss it.
            _ => Held::Undecided,
        };
        assert_eq!(verdict.verdict, held, "{name}");
        let has_question = verdict.open_questions().any(|question| question.kind == "intact_site");
        assert_eq!(has_question, held == Held::Undecided, "{verdict:?}");
        let changes = comparison.changes.iter().filter(|one| one.design == *name);
        let data = changes.filter(|one| matches!(one.row.metric, Metric::DataLost | Metric::DisasterDataLoss));
        let judged: Vec<Judged> = data.filter_map(|one| Some(one.change?.is)).collect();
        assert_eq!(judged, Vec::from_iter((!name.is_empty()).then_some(Judged::Worse)), "{name}");
    }
}

#[test]
fn a_simulated_disaster_loses_the_predicted_data() {
    let text = ERP.must_replace("{rpo: 15 min}", "{rpo: {at_most: 15 min, after: disaster}}, rto: {rto: 3 days}");
    for ((name, report), expected) in run_all(&text, 0, 0).iter().zip(ERP_DATA_LOSS) {
        let [rpo, rto] = &report.objectives[..] else { panic!("two objectives") };
        // The objective is judged as the backup of 09:59 is due, and not at the mean age of the backup.
        let expected = if name == "1 remote backup" { 2.0 * expected } else { expected };
        assert!(rpo.value == expected || ROUNDING.allows(rpo.value, expected), "{name}: {rpo:?}");
        assert_eq!(rpo.verdict == Held::Met, name.is_empty(), "{name}");
        // The site never returns, but the RTO does not cover disasters.
        assert_eq!(rto.verdict, Held::Met, "{name}");
        assert!(Scorecard::of(report).recovery.is_some_and(|row| row.value.is_finite()), "{name}");
    }
}

#[test]
fn an_rpo_allows_for_the_age_of_the_backup_at_any_time_of_day() {
    let text = "hadr: 1
places: [main, vault]
services: {db: {in: main, backups: {nightly: {every: 1 day, at: '09:00', in: vault}}}}
objectives:
  a: {rpo: {at_most: 18 h, after: disaster}}
  b: {rpo: {at_most: 24 h, after: disaster}}";
    let verdicts: Vec<Held> = run_all(text, 10, 0)[0].1.objectives.iter().map(|objective| objective.verdict).collect();
    assert_eq!(verdicts, [Held::Missed, Held::Met]);
}

#[test]
fn every_format_reports_the_data_loss_of_a_single_server_with_an_rpo() {
    let text = "{hadr: 1, services: {db: {}}, objectives: {data: {rpo: {at_most: 1 h, of: db}}}}";
    let report = &run_all(text, 0, 0)[0].1;
    assert_eq!(report.objectives[0].notes[0].kind, "no_data_protection");
    let texts = [
        view::full(report, false),
        view::markdown(report),
        #[cfg(feature = "charts")]
        view::page(report),
    ];
    for text in texts {
        let table = text.to_lowercase().split_once("if a site is destroyed").map(|(_, rest)| rest.contains("all data"));
        assert_eq!(table, Some(true), "{text}");
    }
    assert!(view::csv(report).contains("disaster site,db,,,disaster_data_loss,inf,s"));
    let saved: Report = serde_json::from_str(&view::json(report)).expect("a result");
    assert_eq!(saved.disasters, report.disasters);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn destroying_failure_modes_match_their_closed_forms_sampled() {
    let text = "hadr: 1
places:
  main: {failures: {fire: {mtbf: 2000 years, mttr: 10 h, destroys: true}}}
  vault: {failures: {}}
links: {wan: {between: [main, vault], failures: {}}}
services: {db: {in: main, failures: {}, backups: {nightly: {every: 1 day, in: vault}}, restore: 20 h}}
users: {staff: {count: 10, enter: db}}
what_if:
  1 elsewhere: {services: {db: {restore: {to: vault}}}, places: {main: {failures: {fire: {mttr: 100 days}}}}}
  2 local backup: {services: {db: {backups: {nightly: {in: main}}}}}
  3 disk: {places: {main: {failures: {}}}, services: {db: {failures: {disk: {mtbf: 5 years, mttr: 10 h, destroys: true}}}}}";
    // Each failure costs the rebuild, 15 min to decide and the restore. A second failure meanwhile adds under 0.1%.
    let restore = 20.25 * HOUR;
    // The mean over ten years of the probability that the first fire is still to come.
    let fires: f64 = 10.0 / 2000.0;
    let before_first = -(-fires).exp_m1() / fires;
    let exact = [
        (10.0 * HOUR + restore) / (2000.0 * YEAR),
        before_first * restore / (2000.0 * YEAR),
        1.0 - before_first,
        (10.0 * HOUR + restore) / (5.0 * YEAR),
    ];
    let trials = sample_size(250, 1000);
    let comparisons = exact.len();
    for ((name, report), exact) in run_all(text, 0, trials).iter().zip(exact) {
        let (low, high) = Scorecard::of(report).unavailability.and_then(|row| row.interval).expect("an estimate");
        let agrees = widened((low, high), trials, comparisons).contains(&exact);
        assert!(agrees && high - low < 0.2 * exact, "{name}: {low} to {high}, not {exact}");
    }
}
