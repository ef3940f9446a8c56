//! What the measured times of a list count, and the views that carry its tests.

use super::support::{Results, assert_warns, case, doubts, model, sheet, study, warns};
use crate::support::{assert_omits, assert_says};
use hadr::import::{Imported, Options, import_with};
use hadr::results::Held::{Met, Missed, Untested};

const LIST: &str = "Name,RTO,Protection,Lag,Needs,Team,Actual RTO\ndb,4 h,replication,5 min,,DBA,3 h\n\
    shop,6 h,replication,5 min,db,Web,5 h\nwiki,9 h,replication,5 min,,Web,\nmail,9 h,replication,5 min,,Mail,";

fn answered(meaning: &str) -> Result<Imported, String> {
    let mut options = Options::default();
    options.values = vec![("test-recovery-time".into(), "Actual RTO".into(), meaning.into())];
    import_with(&[("a.csv", LIST.as_bytes())], &options).map_err(|error| error.to_string())
}

/// As work, the times follow the 1.5 h before any work, and each other.
#[test]
fn one_question_asks_what_the_column_counts() {
    let open = sheet(LIST);
    assert_warns(&open, "only the work, or from the disaster?");
    let results = Results::of(&open);
    assert_eq!(["db", "shop"].map(|name| results.recovery(name)), [(Missed, 4.5), (Missed, 9.5)]);
    assert!(results.get("db").is_conditional && results.get("shop").is_conditional);
    assert!(doubts(&open).iter().all(|doubt| doubt.ends_with("only the work, and not the time from the disaster")));

    let as_work = answered("only the work").unwrap();
    assert!(doubts(&as_work).is_empty() && !warns(&as_work, "from the disaster?"));
    assert_eq!(Results::of(&as_work).recovery("shop"), (Missed, 9.5));
    assert_says(&answered("soon").unwrap_err(), &["`only the work`", "`from the disaster`"]);
}

#[test]
fn times_from_the_disaster_are_not_added_to_their_own_waits() {
    let imported = answered("from the disaster").unwrap();
    let results = Results::of(&imported);
    assert_eq!(["db", "shop"].map(|name| results.recovery(name)), [(Met, 3.0), (Met, 5.0)]);
    let model = model(&imported);
    let guess = model.design().guessed().find(|guess| guess.path.starts_with("services.shop.")).unwrap();
    assert_says(&format!("{} {}", guess.value, guess.source), &["2 h", "a time from the disaster"]);
}

#[test]
fn a_test_also_judges_what_is_not_simulated() {
    let list =
        "Name,RTO,Site,Actual RTO\nerp,9 h,York,\nhr,9 h,York,\nmail,4 h,SaaS,6 h\nchat,4 h,SaaS,1 h\ncrm,4 h,SaaS,";
    let results = Results::of(&sheet(list));
    let verdicts = ["mail", "chat", "crm"].map(|name| results.get(name).verdict);
    assert_eq!(verdicts, [Some(Missed), Some(Untested), Some(Untested)]);
    assert_eq!(results.get("mail").rto_texts(), ["4 h", "not judged"]);
    let plan = hadr::view::plan(&study(&sheet(list), ""), None, &[]).unwrap();
    assert_says(&plan, &["mail took 6 h", "NOT JUDGED"]);
    assert_omits(&plan, &["UNTESTED", "untested", "not tested"]);
}

#[test]
fn the_plan_and_the_report_carry_the_last_test() {
    let report = study(&case("failed-test"), "");
    assert_says(&hadr::view::plan(&report, None, &[]).unwrap(), &["| Maternity | Fail, 11 h, 2026-10-12 |"]);
    assert_says(&hadr::view::page(&report), &["last test: Fail, 11 h, 2026-10-12"]);
}

/// At the guessed 1 Gbit/s, 20 TB would add 44 h. A restore starts after 90 min.
#[test]
fn a_measured_restore_replaces_the_guessed_copy_of_its_data() {
    for (measured, hours) in [("22 h", 23.5), ("10 h", 21.5), ("", 65.9)] {
        let list =
            format!("Name,RTO,Protection,Data size,Recovery,Actual RTO\nfiles,24 h,backup,20 TB,20 h,{measured}");
        assert_eq!(Results::of(&sheet(&list)).recovery("files").1, hours, "{measured}");
    }
}

/// Work starts after 1.5 h.
#[test]
fn a_slower_test_outranks_a_stated_time_even_within_the_target() {
    let list = "Name,RTO,RPO,Protection,Lag,Recovery,Actual RTO,Actual RPO\n\
        erp,4 h,1 h,replication,6 min,1 h,3.5 h,12 min\ncrm,4 h,1 h,replication,6 min,1 h,30 min,1 min";
    let results = Results::of(&sheet(list));
    assert_eq!([results.recovery("erp"), results.loss("erp")], [(Missed, 5.0), (Met, 0.2)]);
    assert_eq!([results.recovery("crm"), results.loss("crm")], [(Met, 2.5), (Met, 0.1)]);
}

#[test]
fn the_header_can_answer_the_question() {
    for (remark, hours) in [("From the disaster", 5.0), ("only the work", 9.5)] {
        let imported = sheet(&LIST.replace("Actual RTO", &format!("Actual RTO ({remark})")));
        assert_eq!((Results::of(&imported).recovery("shop").1, doubts(&imported)), (hours, Vec::new()));
        assert_omits(&imported.warnings.concat(), &["Actual RTO"]);
    }
}
