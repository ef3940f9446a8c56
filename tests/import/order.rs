//! The order of recovery in an imported list, its shared guesses and its titles.

use super::support::{assert_warns, back_after, body, model, register, sheet, study};
use crate::support::Cases;
use crate::support::{assert_says, study_mean_times};
use hadr::{Model, Report};
use std::hash::{DefaultHasher, Hash, Hasher};

const ORDER: &str = "assume.recovery_order";
const HEADER: &str = "Application,Tier,RTO,Depends on,Protection,Recovery time,Order";

/// One tier, in which `shop` has the shortest RTO, and needs `zone`, which has the longest.
fn list(turns: [&str; 4]) -> String {
    let rows = ["crm,1,8 h,", "zone,1,24 h,", "Billing,1,8 h,", "shop,1,4 h,zone"].iter().zip(turns);
    rows.fold(format!("{HEADER}\n"), |list, (row, turn)| format!("{list}{row},replication,1 h,{turn}\n"))
}

/// The work begins after 1.5 h, and one person then takes an hour for each.
fn hours(model: &Model) -> [f64; 4] {
    let report = study_mean_times(&model.clone().set("people.team.count", 1).unwrap());
    ["crm", "zone", "Billing", "shop"].map(|name| back_after(&report, name) / 3600.0)
}

fn guesses(model: &Model) -> Vec<&str> {
    model.design().guessed().map(|guess| &*guess.path).collect()
}

#[test]
fn a_tier_goes_by_the_rtos_of_all_that_wait_and_then_by_name() {
    let model = model(&sheet(&list([""; 4])));
    assert_eq!(hours(&model), [5.5, 2.5, 4.5, 3.5]);
    assert!(guesses(&model).contains(&ORDER));
    assert_eq!(hours(&model.clone().set(ORDER, "[crm]").unwrap()), [2.5, 3.5, 5.5, 4.5]);
    let relaxed = model.clone().set("objectives.tier 1 - shop.rto.at_most", "12 h").unwrap();
    assert_eq!(hours(&relaxed), [3.5, 4.5, 2.5, 5.5]);
    assert_says(&model.set(ORDER, "[shops]").err().unwrap().to_string(), &["unknown service `shops`", "`shop`"]);
}

#[test]
fn a_column_states_another_order() {
    let whole = model(&sheet(&list(["1", "3", "2", "4"])));
    assert_eq!(hours(&whole), [2.5, 4.5, 3.5, 5.5]);
    assert!(!guesses(&whole).contains(&ORDER));

    let part = sheet(&list(["1", "", "soon", ""]));
    assert_warns(&part, "their order is guessed");
    assert_eq!(hours(&model(&part)), [2.5, 3.5, 5.5, 4.5]);
    assert!(guesses(&model(&part)).contains(&ORDER));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn shuffled_rows_give_the_same_scenario() {
    Cases::new(40).check(|seed| {
        let draw = |row: usize, column: &str| {
            let mut hasher = DefaultHasher::new();
            (seed, row, column).hash(&mut hasher);
            hasher.finish() as usize
        };
        let mut rows = Vec::new();
        for row in 0..12 {
            let pick = |column: &str, cells: &[&'static str]| cells[draw(row, column) % cells.len()];
            let need = draw(row, "need") % 12;
            let cells: [&str; 8] = [
                &format!("app {row}"),
                pick("tier", &["1", "2", ""]),
                pick("rto", &["4 h", "8 h", "24 h", ""]),
                &if need < row { format!("app {need}") } else { String::new() },
                pick("protection", &["replication", "backup", "active-active", ""]),
                pick("work", &["1 h", "3 h", ""]),
                if seed % 2 == 0 { "" } else { pick("order", &["1", "2", "3", ""]) },
                pick("site", &["Leeds", "Leeds", "York", "York", "SaaS"]),
            ];
            rows.push((draw(row, "position"), cells.join(",") + "\n"));
        }
        // Doubts name the lines of their cells.
        let scenario = |rows: &[(usize, String)]| -> Vec<String> {
            let imported = sheet(&rows.iter().fold(format!("{HEADER},Primary site\n"), |list, (_, row)| list + row));
            assert_eq!(model(&imported).warnings().to_string(), "");
            body(&imported).lines().map(|line| line.split('`').next().unwrap().into()).collect()
        };
        let listed = scenario(&rows);
        rows.sort();
        assert_eq!(scenario(&rows), listed);
        Ok(())
    });
}

#[test]
fn a_list_keeps_its_title_and_the_names_of_its_sites() {
    let model = model(&register());
    let scenario = &model.design().scenario;
    assert_says(scenario.title.as_ref().unwrap(), &["register"]);
    assert_eq!(Vec::from_iter(scenario.places.keys()), ["Leeds", "Reading"]);
}

#[test]
fn one_answer_reaches_all_applications_that_share_a_guess() {
    let model = model(&register());
    for key in [".throughput", ".restore.duration"] {
        assert_eq!(guesses(&model).iter().filter(|path| path.ends_with(key)).count(), 1, "{key}");
    }
    let answered = model.set("assume.data.throughput", "500 MB/s").unwrap();
    let answered = answered.set("services.Payroll.data.throughput", "50 MB/s").unwrap();
    let speed = |name: &str| answered.design().scenario.services[name].data.as_ref().unwrap().throughput.0;
    assert_eq!(["ERP", "Intranet", "Payroll"].map(speed), [500e6, 500e6, 50e6]);
}

fn has_condition(report: &Report, objective: &str, key: &str) -> bool {
    let verdict = report.objectives.iter().find(|verdict| verdict.name == objective).unwrap();
    verdict.conditions.as_deref().unwrap().iter().any(|condition| condition.key == key)
}

#[test]
fn a_guessed_order_is_a_condition_where_people_are_scarce() {
    let imported = sheet(&(list([""; 4]) + "dns,0,1 h,,active-active,1 min,\n"));
    let report = study(&imported, "");
    let objectives = ["tier 1 - shop", "tier 1 - zone", "tier 1 group 3", "tier 0"];
    assert_eq!(objectives.map(|name| has_condition(&report, name, ORDER)), [true, true, true, false]);
    let staffed = study_mean_times(&model(&imported).set("people.team.count", 4).unwrap());
    assert_eq!(objectives.map(|name| has_condition(&staffed, name, ORDER)), [false; 4]);
}

#[test]
fn a_restore_that_never_happens_is_no_condition() {
    let rows = "ad,0,8 h,replication,5 min,daily,40 GB\nwiki,1,24 h,backup,,daily,40 GB";
    let report = study(&sheet(&format!("Application,Tier,RTO,Protection,Lag,Backup interval,Data size\n{rows}")), "");
    for key in ["assume.restore.duration", "assume.data.throughput", "services.wiki.backups.offsite.in"] {
        assert_eq!(["tier 0", "tier 1"].map(|name| has_condition(&report, name, key)), [false, true], "{key}");
    }
}
