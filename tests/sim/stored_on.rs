//! Data on another service: its figures without a trial, its annual risk, and the warning without the key.
//! `tests/fixtures/answers/stored-on*.txt` have the times and losses of single incidents.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, Random, Says, assert_near, assert_says, figure, model, read, run_mean_times};
use hadr::results::{DataRisk, Held, LostData, Metric};
use hadr::{Report, Study};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;

const MIRRORED_SAN: &str = "
hadr: 1
places: [prod, dr]
services:
  san: {in: [prod, dr], failover: {decided_by: on-call, promotion: 30 min, replication: {asynchronous: {lag: 15 min}}}}
  esx: {in_each: [prod, dr], instances: 2, reschedule: {like: vmware-ha, noticed_after: 18 s}, needs: san}
  erp: {runs_on: esx, in: [prod, dr], instances: 1, stored_on: san}
users:
  staff: {count: 800, enter: erp}
objectives:
  back: {rto: 4 h, of: erp, after: disaster}
  kept: {rpo: 30 min, of: erp, after: disaster}
";
const NIGHTLY: &str = "services.erp.backups={nightly: {every: 1 day, in: dr}}";

/// The array is corrupted once in 20 years, and has no backup. Nobody waits for a decision.
const RANSOMWARE: &str = "
hadr: 1
places: {hall: {failures: {}}}
services:
  san: {failures: {}, corruptions: {ransomware: {mtbf: 20 years, noticed_after: 1 h}}}
  wiki: {failures: {}, stored_on: san, data_loss_cost: {total: $1M}}
  erp: {failures: {}, stored_on: san, backups: {nightly: {every: 1 day}}, restore: {duration: 1 h}}
people: {on-call: {notice: 0 s, decide: 0 s}}
objectives: {recent: {write_loss: {at_most: once in 10 years, beyond: 1 h}, of: erp}}
study: {year: {trials: 400}}
";

fn run(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

fn warnings(settings: &[&str]) -> String {
    read(MIRRORED_SAN, settings).warnings.render(false)
}

/// The mean loss and the survivor in the table IF A SITE IS DESTROYED.
fn exposure(report: &Report, site: &str, service: &str) -> Option<(f64, Option<String>)> {
    let disaster = report.disasters.iter().find(|disaster| disaster.site == site)?;
    let loss = disaster.services.iter().find(|loss| loss.service == service)?;
    Some((loss.mean.round(), loss.survivor.clone()))
}

fn annual(text: &str) -> Report {
    Study::new(&model(text)).trials(0).threads(1).run().expect("a report")
}

/// The interval must be at most ±15%, and the error at most the interval's width.
/// With many trials that is 3.92 standard errors, which keeps up to 11 comparisons at the 0.1% level.
#[track_caller]
fn assert_risk(risk: Option<&DataRisk>, exact: f64) {
    let &DataRisk { per_year, interval: (low, high), .. } = risk.expect("the service holds data");
    assert!((per_year - exact).abs() <= high - low && high - low <= 0.3 * exact, "{per_year} in {low}..{high}");
}

/// The operator takes 15 min, the promotion 30 min, and the machine then starts in 3 min.
#[test]
fn a_virtual_machine_on_a_mirrored_array_loses_only_the_lag() {
    let report = run(MIRRORED_SAN, &[]);
    assert!(report.objectives.iter().all(|objective| objective.verdict == Held::Met));
    let minutes: Vec<f64> = report.objectives.iter().map(|objective| (objective.value / MINUTE).round()).collect();
    assert_eq!(minutes, [48.0, 15.0]);
    assert_eq!(exposure(&report, "prod", "erp"), Some((15.0 * MINUTE, Some("replica san/2".into()))));
    assert_eq!(exposure(&report, "dr", "erp"), None);
    assert_eq!(figure(&report, "leader san/1", "staff", Metric::TimeToRecover), 48.0 * MINUTE);
}

#[test]
fn a_guest_without_room_beside_its_storage_stays_down() {
    let full = ["services.esx.capacity_each=1 instances", "services.other={runs_on: esx, in: dr, instances: 2}"];
    let report = run(MIRRORED_SAN, &full);
    assert_eq!(figure(&report, "leader san/1", "staff", Metric::TimeToRecover), f64::INFINITY);
}

#[test]
fn a_backup_survives_an_array_that_is_not_mirrored() {
    let single = ["services.san.failover=null", "services.san.in=prod"];
    assert_eq!(exposure(&run(MIRRORED_SAN, &single), "prod", "erp"), Some((f64::INFINITY, None)));
    let report = run(MIRRORED_SAN, &[single[0], single[1], NIGHTLY]);
    assert_eq!(exposure(&report, "prod", "erp"), Some((12.0 * HOUR, Some("backup nightly in dr".into()))));
    assert_eq!(exposure(&report, "prod", "san"), Some((f64::INFINITY, None)));
}

#[test]
fn a_guest_with_data_on_hosts_that_need_a_replicated_service_gets_a_warning() {
    let without_key = "services.erp.stored_on=null";
    assert_says(&warnings(&[without_key]), &["the data of `erp` counts as local", "`stored_on: san`"]);
    for settings in [
        &[][..],
        &["services.erp.stored_on=local"],
        &[without_key, "services.erp.stateful=false"],
        &[without_key, "services.erp.instances=2", "services.erp.failover={replication: synchronous}"],
        &[without_key, "services.san.failover=null"],
        &[without_key, "services.esx.needs=null", "services.erp.needs=san"],
        &[without_key, "services.esx.reschedule={like: vmware-ha, noticed_after: 18 s, needs: san}"],
    ] {
        assert!(!warnings(settings).says("counts as local"), "{settings:?}");
    }
}

#[test]
fn requests_reach_the_storage_once_if_the_hosts_need_it_too() {
    let load = |settings: &[&str]| {
        let report = run(MIRRORED_SAN, &[settings, &["services.san.capacity_each=1000 users"]].concat());
        report.failure("disaster prod").expect("an objective names it").peak_load("san")
    };
    assert_eq!([load(&[]), load(&["services.esx.needs=null"])], [Some(800.0); 2]);
}

/// Each attack erases the array and what has no backup. The other service loses 1 h and the age of its backup.
#[test]
fn each_service_on_an_array_has_its_own_annual_risk() {
    let report = annual(RANSOMWARE);
    assert_risk(report.data_risk("san", LostData::AllData), 0.05);
    assert_risk(report.data_risk("wiki", LostData::AllData), 0.05);
    assert_risk(report.data_risk("erp", LostData::Writes), 0.05);
    assert_eq!(report.data_risk("erp", LostData::AllData).map(|risk| risk.per_year), Some(0.0));
    assert_eq!(report.objectives[0].verdict, Held::Met);
}

#[test]
fn a_service_without_backups_has_the_annual_risk_and_its_own_price() {
    let report = annual(&RANSOMWARE.must_replace(", backups: {nightly: {every: 1 day}}, restore: {duration: 1 h}", ""));
    let per_year = |service| report.data_risk(service, LostData::AllData).expect("it holds data").per_year;
    assert_risk(report.data_risk("wiki", LostData::AllData), 0.05);
    assert_eq!([per_year("wiki"), per_year("erp")], [per_year("san"); 2]);
    let cost = report.inventory.as_ref().and_then(|inventory| inventory.cost.as_ref()).expect("it has a price");
    assert_near!(cost.data_loss.expect("it has a price"), 1e6 * per_year("wiki"), Absolute(1.0));
}

/// With λ = 1 / 50 years and μ = 1 / 10 days, both sites are gone after (3λ + μ) / 2λ² = 45,731 years.
#[test]
fn a_service_shares_the_annual_risk_of_a_storage_with_members() {
    let report = annual(
        "
hadr: 1
places:
  east: {failures: {fire: {mtbf: 50 years, mttr: 10 days, destroys: true}}}
  west: {failures: {fire: {mtbf: 50 years, mttr: 10 days, destroys: true}}}
links: {wan: {between: [east, west], failures: {}}}
services:
  array: {in_each: [east, west], failures: {}}
  san: {members: array@any, failover: {voters: managed, replication: synchronous, resync_per_hour: 0 s}}
  erp: {in: [east, west], failures: {}, stored_on: san}
objectives: {durable: {total_loss: once in 10000 years, of: erp}}
",
    );
    assert_risk(report.data_risk("erp", LostData::AllData), 45_731.0_f64.recip());
}

/// The backups of one service make the simulator track all on the same array, which must not change their fate.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_service_without_backups_loses_what_its_storage_does_in_any_incident() {
    const ACTIONS: [&str; 9] = [
        "destroy: prod, for: 9 h",
        "destroy: dr, for: 9 h",
        "destroy: san/1, for: 5 h",
        "destroy: san/2, for: 5 h",
        "crash: san/1, for: 3 h",
        "outage: prod, for: 3 h",
        "cut: prod to dr, for: 7 h",
        "corrupt: san",
        "destroy: wiki/1, for: 1 h",
    ];
    let mut random = Random::new(1);
    let mut text = String::from(
        "
hadr: 1
places: [prod, dr, vault]
services:
  san:
    in: [prod, dr]
    failover: {decided_by: on-call, promotion: 30 min, replication: {asynchronous: {lag: 15 min}}}
    backups: {daily: {every: 1 day, at: \"00:00\", in: dr}}
  files: {in: vault, stored_on: san}
  wiki: {in: vault, stored_on: files}
  erp: {like: wiki}
users: {staff: {count: 1, enter: wiki}}
incidents:
",
    );
    for incident in 0..60 {
        let mut hour = 0;
        let mut events = Vec::new();
        for _ in 0..3 {
            hour += 1 + random.below(20);
            events.push(format!("{{at: {hour} h, {}}}", random.pick(&ACTIONS)));
        }
        text += &format!("  case {incident}: [{}]\n", events.join(", "));
    }
    for settings in [&[][..], &["services.erp.backups={hourly: {every: 1 h, in: vault}}"]] {
        let report = run(&text, settings);
        for incident in 0..60 {
            let when = format!("case {incident}");
            let [san, wiki, erp] =
                ["san", "wiki", "erp"].map(|service| figure(&report, &when, service, Metric::DataLost));
            assert!(san == wiki || (san - wiki).abs() < 0.01, "case {incident}: {wiki} and {san} s\n{text}");
            assert!(
                erp <= san + 0.01 && (settings.is_empty() || erp.is_finite()),
                "case {incident}: {erp} and {san} s\n{text}"
            );
        }
    }
}

#[test]
fn a_guest_stays_if_no_user_reaches_its_sibling_beside_the_storage() {
    let text = "
        hadr: 1
        places: [prod, dr]
        users: {staff: {count: 800, enter: app}}
        services:
          san: {in: [prod, dr], failover: {decided_by: on-call, promotion: 30 min, replication: asynchronous}}
          esx: {in_each: [prod, dr], instances: 2, reschedule: {like: vmware-ha, noticed_after: 18 s}}
          directory: {runs_on: esx, in_each: [prod, dr], instances: 1, stored_on: san}
          app: {in: prod, instances: 2, needs: directory}
        objectives: {back: {rto: 1 h, after: san/1}}";
    // 5 min to notice, 10 to decide, and 30 to promote.
    let minutes = crate::support::run_with(text, &[]).objectives[0].value / 60.0;
    assert!((45.0..46.0).contains(&minutes), "{minutes}");
}
