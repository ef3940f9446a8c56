//! Left-over columns and sheets are one question, and no verdict that an open question could reverse is certain.

use super::support::{Results, confirm, doubts, imported, path, sheet, study, text, try_import, unread};
use crate::support::{MustReplace, assert_omits, assert_says, hadr_in, read_text, temp_dir};
use hadr::import::{Imported, Options, import_with};
use hadr::results::Held;
use hadr_input::import::survey;
use hadr_results::estate::ApplicationState::{self, Amber, Green, Grey, Red};
use hadr_results::estate::{Headline, QuestionKind, applications, questions};
use serde_json::{Value, json};
use std::fs;
use tempfile::TempDir;

fn states<const N: usize>(imported: &Imported, names: [&str; N]) -> [ApplicationState; N] {
    let results = Results::of(imported);
    names.map(|name| results.get(name).state)
}

fn with_fixture(name: &str) -> TempDir {
    let folder = temp_dir();
    fs::copy(path(&format!("questions/{name}")), folder.path().join(name)).unwrap();
    folder
}

#[test]
fn an_unusual_column_of_targets_gives_no_color_until_it_is_chosen() {
    let list = text("questions/max-downtime.csv");
    for header in ["Max downtime (hrs)", "MTD (hrs)", "Max. Ausfallzeit (Std.)", "Durée maximale d'interruption (h)"] {
        let list = list.must_replace("Max downtime (hrs)", header);
        let open = sheet(&list);
        assert_eq!(unread(&open, "proposed"), [header]);
        let report = study(&open, "");
        let all = applications(&report);
        assert!(all.len() == 5 && all.iter().all(|one| one.state == Amber), "{header}");
        assert!(report.objectives.iter().all(|objective| objective.verdict == Held::Undecided));
        assert_says(&Headline::of(&report, &all).text, &["2 of 5 applications miss their targets as read"]);
        assert_eq!(questions(&report)[0].kind, QuestionKind::Reading);

        // ERP takes 12 h of 4 h, and Warehouse 8 h of 2 h.
        let answered = try_import(&[&list], &[("rto", header)]).unwrap();
        assert_eq!(states(&answered, ["ERP", "Warehouse", "Intranet"]), [Red, Red, Green]);
    }
}

#[test]
fn a_letter_beside_an_apostrophe_is_no_unit() {
    for header in ["Durée d'arrêt", "Durée d’arrêt", "System's work"] {
        let imported = try_import(&[&format!("Name,RTO,{header}\na,9 h,4")], &[("recovery", header)]).unwrap();
        assert_says(&doubts(&imported).concat(), &["`4` under", "unit"]);
    }
}

#[test]
fn run_takes_the_answers_and_exits_with_5_until_then() {
    let folder = with_fixture("max-downtime.csv");
    let run = |options: &str| hadr_in(folder.path(), &format!("run max-downtime.csv {options}"));
    let open = run("").exits(5);
    assert_says(&open.stdout, &["UNCONFIRMED: ", "Is the reading of the column “Max downtime (hrs)” right?"]);
    assert_omits(&open.stdout, &["PASS"]);
    assert_says(&open.stdout, &["RTO Max downtime (hrs)? 4", "--column \"ROLE=HEADER\"", "--confirm "]);

    let ignored = run("--column \"ignore=Max downtime (hrs)\"").exits(0);
    assert_says(&ignored.stdout, &["PASS: ", "recovery times are not judged"]);
    assert_says(&run("--column rto=#3").exits(3).stderr, &["`#3` is a position"]);
    assert_says(&run("--column \"rto=Max downtime (hrs)\"").exits(4).stdout, &["2 of 5 applications are late"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_command_reads_a_list_as_its_import_does() {
    let folder = with_fixture("live-site.csv");
    let hadr = |line: &str| hadr_in(folder.path(), line);
    let answers = "--column \"site=Live site\" --value dr-site:Slough";
    hadr(&format!("import live-site.csv {answers} -o s.yaml")).exits(0);
    let rows = |line: &str| {
        let result: Value = serde_json::from_str(&hadr(&format!("{line} --format json")).stdout).unwrap();
        [result["applications"].clone(), result["questions"].clone()]
    };
    let expected = rows("run s.yaml");
    assert_ne!(rows("run live-site.csv"), expected);
    for command in ["run", "report"] {
        assert_eq!(rows(&format!("{command} live-site.csv {answers}")), expected);
        assert_eq!(rows(&format!("{command} live-site.csv --choices s.yaml")), expected);
        assert_says(&hadr(&format!("{command} s.yaml --ignore-rest")).exits(2).stderr, &["is no list"]);
    }
    hadr(&format!("chart live-site.csv summary {answers} -o a.svg")).exits(0);
    assert_says(&read_text(folder.path().join("a.svg")), &["Leeds DC"]);
    assert_says(&hadr(&format!("explain live-site.csv Website {answers}")).exits(0).stdout, &["Leeds DC"]);
}

#[test]
fn a_proposed_column_of_sites_gives_no_color() {
    let names = ["Website", "Payment Gateway", "Payroll", "Stock"];
    assert_eq!(states(&imported("questions/live-site.csv"), names), [Amber, Grey, Grey, Amber]);
    let answered = try_import(&[&text("questions/live-site.csv")], &[("site", "Live site")]).unwrap();
    assert_eq!(states(&answered, names), [Green, Grey, Grey, Green]);
    assert_eq!(Results::of(&answered).recovery("Website"), (Held::Met, 2.5));
}

#[test]
fn ignoring_the_rest_settles_only_the_columns_of_today() {
    let folder = temp_dir();
    let hadr = |line: &str| hadr_in(folder.path(), line);
    let save = |list: &str| fs::write(folder.path().join("a.csv"), list).unwrap();
    save("Name,RTO,Recovery,Notes\na,1 day,1 h,hunter2");
    assert_omits(&hadr("import a.csv").exits(0).stdout, &["hunter2"]);
    assert_omits(&hadr("import a.csv --ignore-rest -o s.yaml").exits(0).stderr, &["not read"]);
    hadr("run a.csv --choices s.yaml").exits(0);

    save("Name,RTO,Recovery,Notes,Gerepliceerd\na,1 day,1 h,none,Nee");
    let reopened = hadr("run a.csv --choices s.yaml").exits(5);
    assert_says(&reopened.stderr, &["column `Gerepliceerd`: Nee"]);
    assert_omits(&reopened.stdout, &["Notes"]);
}

#[test]
fn a_list_without_targets_does_not_pass_beside_an_unread_column() {
    let folder = temp_dir();
    fs::write(folder.path().join("a.csv"), "Name,Recovery,Frist\na,9 h,4 h").unwrap();
    assert_says(&hadr_in(folder.path(), "run a.csv").exits(5).stdout, &["UNCONFIRMED: ", "no row has an RTO"]);
}

#[test]
fn the_survey_has_each_unread_part_with_its_cells() {
    let bytes = fs::read(path("questions/college.xlsx")).unwrap();
    let files = [("college.xlsx", &bytes[..])];
    let mut options = Options::default();
    options.ignored = vec!["Run by".into(), "Gone".into(), "Longest outage".into()];
    let unread = &survey(&files, &options)["unread"];
    let expected = json!([
        {"kind": "column", "name": "Contact", "option": "Contact", "cells": ["ext. 210", "ext. 344", "ext. 101"]},
        {"kind": "sheet", "name": "Read me", "option": null, "cells": ["College DR register"]},
    ]);
    assert_eq!((&unread["parts"], &unread["lacking"][0]), (&expected, &json!("rto")));

    options.ignored.push("Contact".into());
    assert_eq!(questions(&study(&import_with(&files, &options).unwrap(), ""))[0].paths, ["unread.sheets.Read me"]);
    options.sheets = vec!["Systems".into()];
    let report = study(&import_with(&files, &options).unwrap(), "");
    assert!(questions(&report).iter().all(|question| question.kind == QuestionKind::Guess));
    assert_eq!(hadr_results::estate::unread(&report).unwrap(), "Not read: the other sheet “Read me”.");
}

#[test]
fn a_cell_that_is_understood_in_part_leaves_its_row_undecided() {
    let folder = with_fixture("geen.csv");
    let run = |options: &str| hadr_in(folder.path(), &format!("run geen.csv {options}"));
    assert_says(
        &run("").exits(5).stdout,
        &["UNPROVEN Ledger 1 2 h 30? 8 h 24 h?", "--value \"protection:Geen backup\""],
    );
    let result: Value = serde_json::from_str(&run("--format json").exits(5).stdout).unwrap();
    for row in result["applications"].as_array().unwrap() {
        assert_eq!(row["verdict"], if row["name"] == "Ledger" { "undecided" } else { "met" });
    }
    assert_eq!(result["objectives"][0]["verdict"], "undecided");
    assert_omits(&hadr_in(folder.path(), "explain geen.csv Ledger").exits(0).stdout, &["PASS"]);
    assert_says(&run("--value \"protection:Geen backup=none\"").exits(4).stdout, &["FAIL Ledger 1 never"]);
    run("--value \"protection:Geen backup=daily backup\"").exits(0);
}

#[test]
fn a_pass_with_guessed_work_or_a_guessed_interval_is_undecided() {
    for (cells, verdict) in [(",daily", Held::Undecided), ("1 h,", Held::Undecided), ("1 h,daily", Held::Met)] {
        let report = study(&sheet(&format!("Name,RTO,RPO,Recovery,Backup interval\na,9 h,2 days,{cells}")), "");
        assert_eq!(Held::worst(report.objectives.iter().map(|objective| objective.verdict)), Some(verdict), "{cells}");
        assert_eq!(applications(&report)[0].verdict, Some(verdict));
    }
}

/// ERP takes 3 h of work after 90 min, and so misses its 3 h only with the guessed delay. Shop waits for it.
#[test]
fn a_dependency_without_a_row_is_a_question_for_its_rows() {
    let five = text("disasters/five.csv");
    let list = Vec::from_iter(five.lines().filter(|line| !line.starts_with("Directory"))).join("\n");
    let open = sheet(&list);
    let doubt = "`Directory` is not in the list of applications, and is taken for a system that is always up";
    assert_eq!(doubts(&open), [format!("ERP, Lab, Payroll: {doubt}")]);
    assert_eq!(questions(&study(&open, ""))[0].option.as_deref(), Some("--value \"needs:Directory\""));
    assert_eq!(states(&open, ["ERP", "Shop"]), [Amber, Amber]);

    let mut options = Options::default();
    options.values = vec![("needs".into(), "Directory".into(), "Directory".into())];
    let confirmed = import_with(&[("a.csv", list.as_bytes())], &options).unwrap();
    assert_eq!(states(&confirmed, ["ERP", "Shop"]), [Amber, Green]);
}

/// `a` has 9 h of work, or loses a week. `b` needs it and has 1 h of work, and `c` has 9 h of its own.
#[test]
fn a_miss_is_red_unless_it_rests_on_the_questioned_cell() {
    for (cells, expected) in [
        ("4 h,,9 h,backup,daily,", [Red, Red, Red]),
        ("4 h?,,9 h,backup,daily,", [Amber, Red, Red]),
        ("4 h,2 days?,9 h,backup,daily,", [Red, Red, Red]),
        ("4 h,,9 h?,backup,daily,", [Amber, Amber, Red]),
        ("4-12 h,,9 h,backup,daily,", [Amber, Red, Red]),
        ("Next business day,,30 h,backup,daily,", [Amber, Red, Red]),
        ("4 h,,1-9 h,backup,daily,", [Amber, Amber, Red]),
        ("9 h,1-8 days,1 h,backup,weekly,", [Amber, Amber, Red]),
        ("9 h,0-2 days,1 h,backup,weekly,", [Red, Amber, Red]),
        ("4 h,,9 h,Acme,daily,", [Amber, Amber, Red]),
        ("4 h,,9 h,backup,daily,Okta", [Red, Red, Red]),
        ("4 h,,9 h,backup,daily,TBD", [Red, Red, Red]),
        ("4 h,1 h,1 h,none,,", [Red, Red, Red]),
        ("4 h,1 h,1 h,none?,,", [Amber, Amber, Amber]),
        ("9 h,1 day,1 h,backup,weekly,", [Red, Amber, Red]),
        ("9 h,1 day?,1 h,backup,weekly,", [Amber, Amber, Red]),
        ("9 h?,1 day,1 h,backup,weekly,", [Red, Amber, Red]),
    ] {
        let others = "b,3 h,,1 h,backup,daily,a\nc,4 h,,9 h,backup,daily,a";
        let list = format!("Name,RTO,RPO,Recovery,Protection,Backup interval,Needs\na,{cells}\n{others}");
        assert_eq!(states(&sheet(&list), ["a", "b", "c"]), expected, "{cells}");
    }
}

#[test]
fn a_site_without_any_dr_site_may_be_a_provider_in_unknown_words() {
    let list = "Name,RTO,Recovery,Site,DR site\na,9 h,1 h,Ulm,Kiel\nb,9 h,1 h,Ulm,none\nc,9 h,1 h,Kiel,none
        d,9 h,1 h,Cloud (Anbieter),none";
    let states_if = |meaning: Option<&str>| {
        let mut options = Options::default();
        options.values.extend(meaning.map(|meaning| ("site".into(), "Cloud (Anbieter)".into(), meaning.into())));
        states(&import_with(&[("a.csv", list.as_bytes())], &options).unwrap(), ["a", "b", "c", "d"])
    };
    assert_eq!(states_if(None), [Green, Red, Red, Amber]);
    assert_eq!(states_if(Some("Cloud (Anbieter)")), [Green, Red, Red, Red]);
    assert_eq!(states_if(Some("provider")), [Green, Red, Red, Grey]);
    assert_eq!(states_if(Some("SaaS")), [Green, Red, Red, Grey]);
}

#[test]
fn an_estimate_is_no_test() {
    let estimated = confirm(&[("a.csv", text("questions/estimate.csv").as_bytes())], Options::default());
    let results = Results::of(&estimated);
    assert_eq!((results.get("Pricing").state, results.loss("Pricing")), (Red, (Held::Missed, 4.0)));
    assert!(results.0.iter().all(|one| !one.has_failed_test()));
    assert_omits(&estimated.scenario, &["last_test", "test_data_loss"]);
    let more_often = crate::support::model(&estimated.scenario.must_replace("every: 4 h", "every: 1 h"));
    let report = crate::support::study_mean_times(&more_often);
    assert!(report.objectives.iter().all(|objective| objective.verdict != Held::Missed));

    let list = text("questions/estimate.csv");
    let measured = sheet(&list.must_replace("Estimated RPO", "Actual RPO"));
    let chosen = try_import(&[&list], &[("test-data-loss", "Estimated RPO")]).unwrap();
    assert!([measured, chosen].iter().all(|imported| Results::of(imported).get("Pricing").has_failed_test()));
    assert_eq!(Results::of(&sheet("Name,RPO,Current RPO\na,0,0")).loss("a"), (Held::Met, 0.0));
    let both = sheet("Name,RPO,Current RPO,Actual RPO\na,1 h,1 h,4 h");
    assert!(Results::of(&both).get("a").has_failed_test());
}

#[test]
fn the_spellings_of_a_cell_are_one_question() {
    assert_eq!(
        doubts(&imported("questions/accents.csv")),
        ["CRM, ERP: `Géré` under `Protection` is unclear, and counts as empty"]
    );
}

#[test]
fn a_cell_with_an_equals_sign_can_be_confirmed() {
    let folder = temp_dir();
    fs::write(folder.path().join("a.csv"), "Name,RTO,Recovery\na,9 h,1 h (n=3)").unwrap();
    let option = "--value \"recovery:1 h (n=3)=\"";
    assert_says(&hadr_in(folder.path(), "run a.csv").exits(5).stdout, &[option]);
    hadr_in(folder.path(), &format!("run a.csv {option}")).exits(0);
}
