//! What a register holds beside its targets: owners, teams, and the last test.

use super::support::{Results, case, doubts, sheet, study, text, try_import};
use crate::support::{assert_omits, assert_says, hadr_in, temp_dir};
use hadr::results::Held::{Met, Missed};

#[test]
fn a_failed_test_contradicts_the_stated_time() {
    let imported = case("failed-test");
    let results = Results::of(&imported);
    assert_eq!(results.recovery("Maternity"), (Missed, 12.5));
    assert_eq!(results.0.iter().filter(|one| one.passes()).count(), 4);
    assert!(results.get("Maternity").has_failed_test());
    assert_says(&doubts(&imported).concat(), &["`Actual RTO (hrs)` is taken for only"]);
    assert_omits(&doubts(&imported).concat(), &["`Pass`", "`Fail`", "`Not tested`"]);
}

#[test]
fn a_failed_test_stays_a_miss_until_a_new_one() {
    let imported = case("failed-test");
    let maternity = |settings: &str| {
        let report = crate::support::run_with(&imported.scenario, &[settings]);
        let saved: serde_json::Value = serde_json::from_str(&hadr::view::json(&report)).unwrap();
        let all = saved["applications"].as_array().unwrap();
        (all.iter().find(|one| one["name"] == "Maternity").unwrap().clone(), hadr::view::answer(&report, false))
    };
    // With 2 h of work after the 90 min of waits, the simulated recovery is well within the 8 h.
    let (entry, summary) = maternity("services.Maternity.restore.duration=2 h");
    assert_eq!((&entry["verdict"], &entry["is_conditional"]), (&"missed".into(), &false.into()));
    assert_eq!(entry["rto"]["evidence"], 11.0 * 3600.0);
    assert!((entry["rto"]["value"].as_f64().unwrap() / 3600.0 - 3.5).abs() < 0.1, "{entry}");
    assert_eq!(entry["details"]["test_recovery_time"], "11 h");
    assert_says(&summary, &["In the test of 2026-10-12, Maternity took 11 h; only a new test can reverse that"]);

    // A new test within the target does not make a pass by itself.
    let (entry, _) = maternity("services.Maternity.last_test.recovery_time=7 h");
    assert_eq!((&entry["verdict"], &entry["rto"]["evidence"]), (&"missed".into(), &serde_json::Value::Null));
}

#[test]
fn a_test_bears_only_on_objectives_that_cover_the_loss_of_a_site() {
    let text = "hadr: 1
places: [east, west]
services: {db: {in: [east, west], failover: {decided_by: on-call}, last_test: {recovery_time: 3 h}}}
users: {staff: {count: 1, enter: db}}
objectives: {local: {rto: 2 h, of: db, after: instance}, site: {rto: 2 h, of: db, after: site}}";
    let report = crate::support::run_with(text, &[]);
    assert_eq!(Vec::from_iter(report.objectives.iter().map(|objective| objective.verdict)), [Met, Missed]);
    let after = |site: &str| {
        crate::support::run_with(text, &[&format!("objectives.site.rto.after=site {site}")]).objectives[1].verdict
    };
    assert_eq!([after("east"), after("west")], [Missed, Met]);
    let warnings = crate::support::read(text, &["objectives.site.rto.after=link"]).warnings.render(false);
    assert_says(&warnings, &["`recovery_time` has no effect"]);
}

#[test]
fn measured_times_replace_guesses() {
    let results = Results::of(&case("measured-columns"));
    assert_eq!([results.recovery("Orders"), results.loss("Payroll")], [(Missed, 15.5), (Missed, 168.0)]);
    assert_eq!([results.recovery("Files").0, results.recovery("Mail").0], [Missed, Met]);
    for header in ["RTA", "Current RTO", "Achievable RTO", "Measured RTO", "Actual Recovery (hrs)"] {
        assert_eq!(Results::of(&sheet(&format!("Name,RTO,{header}\na,8 h,9 h"))).recovery("a"), (Missed, 10.5));
    }
    let synchronous = sheet("Name,RPO,Protection,RPA\na,0,Sync replication,30 min");
    assert_eq!(Results::of(&synchronous).loss("a"), (Missed, 0.5));
    assert_eq!(doubts(&sheet("Name,RTO,RTO tested\na,8 h,yes")), [""; 0]);
}

#[test]
fn a_measured_time_is_no_guess_but_a_condition_of_those_that_wait() {
    let imported = sheet("Name,RTO,Lag,RTA,Needs\ndb,,1 s,2 h,\nshop,9 h,1 s,,db");
    assert_omits(&imported.scenario, &["services.db"]);
    assert_says(&doubts(&imported).concat(), &["`RTA` is taken for only the work"]);
}

#[test]
fn a_measured_restore_includes_the_copy() {
    let imported = try_import(&[&text("lists/measured-restore.csv")], &[("recovery", "Recovery Time Actual")]).unwrap();
    assert_eq!(Results::of(&imported).recovery("File shares"), (Met, 21.5));
}

#[test]
fn teams_work_side_by_side() {
    let results = Results::of(&case("teams"));
    assert_eq!(Vec::from_iter(results.0.iter().map(|one| results.recovery(&one.name))), [(Met, 3.5); 5]);
    let one_team = sheet("Name,RTO,Lag,Recovery,Team\na,4 h,1 s,2 h,DBA\nb,4 h,1 s,2 h,dba\nc,4 h,1 s,2 h,DBA team");
    assert_eq!(Results::of(&one_team).recovery("c"), (Missed, 5.5));
}

#[test]
fn names_and_details_reach_the_result() {
    let imported = sheet(
        "ID,Name,RTO,Owner,Last test,Availability target,Site\n007,SAP S/4HANA,9 h,Kim,2026-05-16,99.9%,York
,a,9 h,Ann,,,SaaS\n,b,9 h,,,,SaaS\n,c,9 h,,,,York\n,d,9 h,,,,York",
    );
    let report = study(&imported, "");
    let saved: serde_json::Value = serde_json::from_str(&hadr::view::json(&report)).unwrap();
    let entry = |name: &str| saved["applications"].as_array().unwrap().iter().find(|one| one["name"] == name).unwrap();
    let details =
        serde_json::json!({"id": "007", "owner": "Kim", "test_date": "2026-05-16", "availability_target": "99.9%"});
    assert_eq!(entry("SAP S-4HANA")["details"], details);
    assert!(entry("c")["details"].is_null());
    assert_eq!(entry("b")["details"], serde_json::json!({"site": "SaaS"}));
    assert_says(&hadr::view::markdown(&report), &["SAP S/4HANA", "availability target", "Kim"]);
    assert!(report.objectives.iter().all(|objective| !objective.is_annual()));
    let chart = hadr::view::chart::Chart::new(&report, hadr::view::chart::Format::Svg).recovery(None).unwrap();
    assert_says(&String::from_utf8_lossy(&chart), &["SAP S/4HANA"]);
}

#[test]
fn the_empty_register_is_read_whole_and_without_a_question() {
    let folder = temp_dir();
    hadr_in(folder.path(), "init -o register.xlsx").exits(0);
    assert_says(&hadr_in(folder.path(), "init -o register.xlsx").exits(1).stderr, &["already exists"]);
    let bytes = std::fs::read(folder.path().join("register.xlsx")).unwrap();
    let imported = hadr::import::import(&[("register.xlsx", &bytes)]).unwrap();
    assert_omits(&[imported.notes.concat(), imported.warnings.concat()].concat(), &["?", "ignored", "not read"]);
    assert_eq!(doubts(&imported), [""; 0]);
    assert_eq!(Vec::from_iter(Results::of(&imported).0.iter().map(|one| one.verdict)), [Some(Met); 5]);
}
