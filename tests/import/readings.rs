//! Any register is read by proposals, which give no color until one step confirms them.
//!
//! The three registers in `readings` are invented. Each of their misses follows without a guess: an application is back
//! after its slowest dependency and its own work, or after the time of its latest test, and loses the interval of its
//! copy. Every other row meets its targets with the delay of 90 min and two people.

use super::support::{Results, assert_entry, assert_warns, confirm, doubts, path, sheet, study, unread};
use crate::support::{assert_omits, assert_says, hadr_in, temp_dir};
use hadr::import::{Imported, Options, import_with};
use hadr::results::Held;
use hadr_input::import::{add_kept_choices, import_in_page, survey};
use hadr_results::estate::ApplicationState::{self, Amber, Green, Red};
use std::collections::BTreeSet;
use std::fs;

const UNIVERSITY: [&str; 7] = [
    "Clearing Hotline",    // Telephony 5 h + 30 min, against 2 h
    "Moodle",              // Single Sign-On 20 min + 12 h, against 4 h
    "Exam Scheduling",     // 12 h 20 for Moodle, against 8 h
    "Research Data Store", // 5 days, against 3
    "Door Access Control", // no copy
    "Online Payments",     // hourly, against 15 min
    "Alumni CRM",          // weekly, against 24 h
];
const INSURER: [&str; 7] = [
    "Asistencia en carretera", // 3 h + 30 min, against 2 h
    "Autorizaciones médicas",  // 8 h + 30 min, against 4 h
    "Detección de fraude",     // 1 h 15 + 10 h, against 8 h
    "Firma electrónica",       // no copy
    "Pasarela de cobros",      // hourly, against 15 min
    "Recibos y remesas",       // daily, against 4 h
    "Informes de solvencia",   // weekly, against 24 h
];
const FREIGHT: [&str; 7] = [
    "Customs Filing",    // 6 h 15 + 30 min, against 4 h
    "Gate Control",      // 15 min + 3 h, against 2 h
    "Freight Billing",   // 31 h in a test, against 24 h
    "Payroll",           // 76 h in a test, against 72 h
    "Shipment Tracking", // hourly, against 15 min
    "Yard Management",   // daily, against 4 h
    "Fleet Maintenance", // weekly, against 48 h
];
/// `a` needs 9 h of its 4 h, and `b` is back after 2.5 h.
const SMALL: &str = "Name,RTO,Est. Recovery (hrs),Comments\na,4 h,9,old\nb,8 h,1,new";

fn confirmed(list: &str) -> Imported {
    confirm(&[("a.csv", list.as_bytes())], Options::default())
}

fn with_state(results: &Results, state: ApplicationState) -> BTreeSet<&str> {
    results.0.iter().filter(|one| one.state == state).map(|one| one.label()).collect()
}

/// The role of each column of the first table. A `?` marks a proposed one, and a `!` an asked one.
fn reading(list: &str) -> String {
    let survey = survey(&[("a.csv", list.as_bytes())], &Options::default());
    let mut words = Vec::new();
    for column in survey["tables"][0]["columns"].as_array().unwrap() {
        let mark = column["status"].as_str().map_or("", |status| if status == "asked" { "!" } else { "?" });
        words.push(format!("{}{mark}", column["role"].as_str().unwrap_or("-")));
    }
    words.join(" ")
}

/// Each table is its heading and its rows, with commas between the cells.
fn page(tables: &[(&str, &str)]) -> String {
    let mut text = String::new();
    for (heading, table) in tables {
        let rows = table.replacen('\n', "\n-,-\n", 1).replace(',', "|").replace('\n', "|\n|");
        text += &format!("## {heading}\n|{rows}|\n\n");
    }
    text
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn after_the_one_step_the_true_misses_are_red_and_no_other_row() {
    for (name, misses) in [("university.csv", UNIVERSITY), ("aseguradora.csv", INSURER), ("freight.xlsx", FREIGHT)] {
        let bytes = fs::read(path(&format!("readings/{name}"))).unwrap();
        let files = [(name, &bytes[..])];
        let mut options = Options::default();
        // A denial is never confirmed by the step.
        options.values.extend((misses == INSURER).then(|| ("protection".into(), "Sin respaldo".into(), "none".into())));
        let open = Results::of(&import_with(&files, &options).unwrap());
        assert!(with_state(&open, Red).is_empty() && with_state(&open, Green).is_empty(), "{name}");
        let likely = open.0.iter().take_while(|one| one.is_likely_miss());
        assert_eq!(BTreeSet::from_iter(likely.map(|one| one.label())), BTreeSet::from(misses), "{name}");
        assert_eq!(with_state(&Results::of(&confirm(&files, options)), Red), BTreeSet::from(misses), "{name}");
    }
}

#[test]
fn a_proposal_gives_no_color_until_its_code_confirms_it() {
    let folder = temp_dir();
    let save = |list: &str| fs::write(folder.path().join("a.csv"), list).unwrap();
    let hadr = |line: &str| hadr_in(folder.path(), line);
    save(SMALL);
    let code = &unread(&sheet(SMALL), "confirm")[0];
    let open = hadr("run a.csv").exits(5);
    assert_says(&open.stdout, &["UNCONFIRMED: ", "1 of 2 applications misses its targets as read", "FAIL? a 10 h 30"]);
    assert_omits(&open.stdout, &["PASS"]);
    let (above, below) = open.stdout.split_once("APPLICATIONS").unwrap();
    assert_says(above, &["Work to recover Est. Recovery (hrs)? 9", "Left over: `Comments`"]);
    assert_says(below, &[code]);
    assert_says(&hadr("run a.csv --format json").exits(5).stderr, &["READ AS", code]);
    assert_says(&hadr("run a.csv --ignore-rest").exits(5).stdout, &[code]);
    assert_says(&hadr(&format!("run a.csv --confirm {code}")).exits(4).stdout, &["FAIL a 10 h 30", "PASS b 2 h 30"]);

    let saved = hadr(&format!("import a.csv --confirm {code}")).exits(0).stdout;
    assert_says(&saved, &["[recovery, \"Est. Recovery (hrs)\"]", "ignored: [Comments]"]);
    let mut options = Options::default();
    add_kept_choices(&mut options, "s.yaml", saved.as_bytes()).unwrap();
    assert_eq!(import_with(&[("a.csv", SMALL.as_bytes())], &options).unwrap().scenario, saved);

    assert_eq!(&unread(&sheet(&format!("{SMALL}\nc,9 h,2,")), "confirm")[0], code);
    save(&SMALL.replace("Comments", "Notes"));
    assert_says(&hadr(&format!("run a.csv --confirm {code}")).exits(5).stdout, &["belongs to another reading"]);
}

#[test]
fn a_left_over_column_qualifies_only_passes() {
    let results = Results::of(&sheet(&SMALL.replace("Est. Recovery", "Recovery")));
    assert_eq!(["a", "b"].map(|name| results.get(name).state), [Red, Amber]);
}

#[test]
fn the_headers_of_the_manual_are_known() {
    for (headers, cell) in [
        ("Tier;Priority;Criticality;Phase;Order;Criticality (5 = highest);Priorité;Users;Users (thousands)", "2"),
        ("RTO;RPO;Acceptable data loss;Recovery;Restore time;Failover time;Recovery time (estimate)", "1 h"),
        ("Lag;Replication lag;Backup interval;Backup frequency;Log backups;WAL archiving;RTO objetivo", "1 h"),
        ("Actual RTO;Actual RPO;Current RPO;Measured RTO (from the disaster);Actual RTO (only the work)", "1 h"),
        ("RAM;Memory;Data size;Storage (GB)", "1 GB"),
        ("Depends on;Dependency 2;Used by;Required by;Abhängig von", "b"),
        ("Protection;DR method;Strategy", "backup"),
        ("PITR;Test result", "yes"),
        ("Primary site;DR site;Backup location;Recovery team;Support group;Owner;Business owner;App ID", "York"),
        ("Team size;Loss per hour;Downtime cost (£/h);Availability target;Last DR test;CI number", "2"),
    ] {
        for header in headers.split(';') {
            let read = reading(&format!("Asset,Dependencies,{header}\na,,{cell}\nb,,"));
            assert!(!read.contains(['?', '!']) && !read.ends_with('-'), "{header}: {read}");
        }
    }
    assert_eq!(reading("Name,Tier,Recovery sequence\na,1,2"), "name tier order");
}

#[test]
fn only_a_word_gives_a_time_its_standing() {
    for (headers, cells, expected) in [
        ("Max. Ausfallzeit,Wiederanlaufdauer", "4 h,1 h", "rto? recovery?"),
        ("Tier,Recovery hours needed", "1,1 h", "tier -!"),
        ("Downtime,Data loss", "4 h,1 h", "rto! rpo!"),
        ("RTO,MTD", "4 h,9 h", "rto -"),
        ("RTO,Longest outage", "4 h,9 h", "rto -!"),
        ("RTO,Agreed recovery time", "4 h,9 h", "rto -!"),
        ("RTO,Target tested recovery", "4 h,9 h", "rto -!"),
        ("RTO,Back by", "4 h,9 h", "rto -!"),
        ("RTO,Alpha", "4 h,24 h", "rto -!"),
        ("RTO,Retention", "4 h,30 days", "rto -"),
        ("RTO,RTO actual", "4 h,9 h", "rto -!"),
        ("RTO,RTO actual,Resultado", "4 h,9 h,fallido", "rto test-recovery-time? test-result?"),
        ("RTO,Test frequency,Test result", "4 h,monthly,pass", "rto - test-result"),
        ("RTO,Achievable RTO", "4 h,9 h", "rto current-rto?"),
        ("Tier,RTO afgesproken", "1,vier uur", "tier rto?"),
    ] {
        assert_eq!(reading(&format!("Name,{headers}\na,{cells}")), format!("name {expected}"), "{headers}");
    }
}

#[test]
fn cells_alone_propose_all_but_times() {
    let list = "Wat,RTO,A,B,C,D,E\nerp,4 h,Gold,Replication,Hourly,,1 h\ncrm,9 h,Silver,Backup,Daily,erp,2 h";
    assert_eq!(reading(list), "name? rto tier? protection? copy-interval? needs? -!");
}

#[test]
fn only_a_choice_answers_an_asked_column() {
    let list = "Name,Downtime,Recovery\na,4 h,9 h";
    let mut options = Options::default();
    options.ignores_rest = true;
    let import = |options: &Options| import_with(&[("a.csv", list.as_bytes())], options).unwrap();
    let open = import(&options);
    assert!(Results::of(&open).get("a").is_likely_miss() && unread(&open, "confirm").is_empty());
    options.confirm = survey(&[("a.csv", list.as_bytes())], &options)["proposal"]["code"].as_str().map(String::from);
    assert_eq!(unread(&import(&options), "asked"), ["Downtime"]);
    options.columns = vec![("rto".into(), "Downtime".into())];
    assert_eq!(Results::of(&import(&options)).get("a").state, Red);
}

#[test]
fn a_column_that_a_plan_has_ignored_gets_no_proposal() {
    let mut options = Options::default();
    options.ignored = vec!["Est. Recovery (hrs)".into(), "Comments".into()];
    let imported = import_with(&[("a.csv", SMALL.as_bytes())], &options).unwrap();
    assert!(imported.unread.is_empty());
    assert_warns(&imported, "the work to recover these is guessed");
}

#[test]
fn the_protection_of_a_row_decides_what_its_frequency_means() {
    let list = |header| format!("Name,RPO,Protection,{header}\na,9 h,Replication,Hourly\nb,9 h,Backup,Every 4 hours");
    let proposed = confirmed(&list("Data copy interval"));
    assert_entry(&proposed, "a", &["lag: 1 h"]);
    assert_entry(&proposed, "b", &["every: 4 h"]);
    assert_entry(&sheet(&list("Backup frequency")), "a", &["every: 1 h"]);
}

#[test]
fn the_step_confirms_proposed_meanings_but_no_denial_and_no_unclear_cell() {
    let list = "Name,RPO,Estrategia\na,1 h,Activo-activo\nb,9 h,Restauración de copia\nc,9 h,Sin respaldo\nd,9 h,Acme";
    assert_says(&sheet(list).unread.join("\n"), &["`Restauración de copia` means: backup?", "then: `Acme` (1 row)"]);
    let imported = confirmed(list);
    assert_entry(&imported, "a", &["witness: managed"]);
    let open = [
        "d: `Acme` under `Estrategia` is unclear, and counts as empty",
        "c: `Sin respaldo` under `Estrategia` is taken for `none`",
    ];
    assert_eq!(doubts(&imported), open);
    assert_says(&imported.scenario, &["protection:Sin respaldo=none"]);
}

#[test]
fn a_table_with_the_ids_of_the_list_is_joined_and_its_latest_test_counts() {
    let list = "ID,Name,RTO,Recovery\nA1,erp,9 h,1 h\nA2,crm,9 h,1 h\nA3,hr,9 h,1 h";
    let tests = "When,Item,Duration achieved,Outcome\n2026-03-01,A1,2 h,Pass\n2026-09-01,A1,12 h,Fail\n\
        2026-09-01,A2,1 h,Pass\n2026-03-01,A2,30 h,Fail\n2026-03-01,B7,30 h,Fail";
    let retired = "Name,RTO,Recovery\nfax,1 h,9 h";
    let text = page(&[("Register", list), ("Exercises", tests), ("Links", "One,Other\nhr,crm"), ("Retired", retired)]);
    let files = [("p.md", text.as_bytes())];
    let open = study(&import_with(&files, &Options::default()).unwrap(), "");
    assert!(open.objectives.iter().all(|objective| objective.verdict == Held::Undecided));

    let imported = confirm(&files, Options::default());
    let results = Results::of(&imported);
    assert_eq!((results.0.len(), with_state(&results, Red)), (3, BTreeSet::from(["erp"])));
    assert!(!results.get("crm").has_failed_test());
    assert_entry(&imported, "hr", &["needs: [crm]"]);
    assert_warns(&imported, "only the latest counts: crm, erp");
    assert_says(&imported.scenario, &["B7 | 30 h | Fail"]);
}

#[test]
fn tests_in_a_file_of_their_own_are_joined_and_a_failure_without_a_date_is_a_question() {
    let [list, tests] = ["Name,RTO,Recovery\nerp,9 h,1 h", "Name,Test result\nerp,Pass\nerp,Fail"].map(str::as_bytes);
    let imported = import_with(&[("a.csv", list), ("b.csv", tests)], &Options::default()).unwrap();
    assert_eq!(doubts(&imported), ["erp: `Fail` under `Test result` differs from an earlier row"]);
}

#[test]
fn a_renamed_sheet_or_row_leaves_the_other_choices_of_a_plan() {
    let text = page(&[("Apps 2027", "Name,Deadline,Needs\nSAP HANA,4 h,\ncrm,4 h,ERP\nhr,4 h,Sales")]);
    let mut options = Options::default();
    options.sheets = vec!["Apps 2026".into()];
    options.columns = vec![("rto".into(), "Deadline".into())];
    options.values =
        [("ERP", "SAP"), ("Sales", "crm")].map(|(text, row)| ("needs".into(), text.into(), row.into())).to_vec();
    let kept = import_in_page(&[("p.md", text.as_bytes())], &options).err().unwrap().still_valid.unwrap();
    assert_eq!((kept.sheets.len(), kept.columns, &kept.values[..]), (0, options.columns, &options.values[1..]));
}

/// The work of `erp` begins after 90 min.
#[test]
fn the_date_of_a_log_of_tests_is_proposed_beside_a_target() {
    let list = "Name,RTO,RPO,Backup frequency\nerp,2 h,1 h,Hourly";
    let tests = "Name,Incident Date,Actual RTO,Target RTO\nerp,2026-03-14,3 h,2 h\nerp,2026-10-10,18 min,2 h";
    let imported = confirm(&[("a.csv", list.as_bytes()), ("b.csv", tests.as_bytes())], Options::default());
    assert_eq!(Results::of(&imported).recovery("erp"), (Held::Met, 1.8));
}

#[test]
fn tests_that_differ_without_dates_give_no_color_until_one_is_named() {
    let list = "Name,RTO,Recovery,Backup frequency\nerp,2 h,10 min,Hourly";
    for (first, second, answered) in [("3 h,Fail", "18 min,Pass", Green), ("18 min,Pass", "3 h,Fail", Red)] {
        let tests = format!("Name,Actual RTO (only the work),Test result\nerp,{first}\nerp,{second}");
        let files = [("a.csv", list.as_bytes()), ("b.csv", tests.as_bytes())];
        let state = |options: &Options| Results::of(&import_with(&files, options).unwrap()).get("erp").state;
        let mut options = Options::default();
        assert_eq!(state(&options), Amber, "{first}");
        for (role, text) in ["test-recovery-time", "test-result"].into_iter().zip(second.split(',')) {
            options.values.push((role.into(), text.into(), text.into()));
        }
        assert_eq!(state(&options), answered, "{first}");
    }
}

#[test]
fn a_bare_frequency_beside_an_rpo_is_proposed_as_that_of_the_copies() {
    assert_eq!(reading("Name,RPO,Fréquence\na,1 h,Toutes les 4 heures"), "name rpo copy-interval?");
    assert_eq!(reading("Name,RTO,Fréquence\na,1 h,Toutes les 4 heures"), "name rto -");
    for cell in ["Every 4 weeks", "Monthly"] {
        assert_eq!(reading(&format!("Name,RPO,Patch frequency\na,1 h,{cell}")), "name rpo -");
    }
    assert_eq!(reading("Name,RPO,Patching\na,1 h,Every 4 weeks"), "name rpo -!");
}

#[test]
fn a_measured_loss_of_zero_replaces_the_guessed_backup() {
    let imported = sheet("Name,RPO,Actual RPO\na,0,0");
    assert_eq!(Results::of(&imported).loss("a"), (Held::Met, 0.0));
    assert_eq!(doubts(&imported), ["a: `Actual RPO` is taken for the age of the newest copy"]);
}

#[test]
fn a_count_in_a_period_divides_it() {
    let body = |text| super::support::body(&sheet(&format!("Name,RPO,Backup frequency\na,1 h,{text}"))).to_owned();
    for (text, plain) in [
        ("Twice daily", "12 h"),
        ("2x/jour", "12 h"),
        ("4x/jour", "6 h"),
        ("Three times a day", "8 h"),
        ("2 fois par semaine", "4 days"),
        ("Chaque nuit", "24 h"),
        ("Continue", "Continuous"),
    ] {
        assert_eq!(body(text), body(plain), "{text}");
    }
}

#[test]
fn the_hints_for_two_files_name_the_command_the_files_and_the_roles() {
    let folder = temp_dir();
    fs::write(folder.path().join("a.csv"), "Name,RTO,RPO\nerp,2 h,1 h").unwrap();
    fs::write(folder.path().join("b.csv"), "Name,Actual RTO,Data Loss\nerp,1 h,5 min").unwrap();
    assert_says(&hadr_in(folder.path(), "run a.csv b.csv").stderr, &["hadr import FILE..."]);
    let imported = hadr_in(folder.path(), "import a.csv b.csv -o plan.yaml");
    assert_says(&imported.stderr, &["In `a.csv`:", "In `b.csv`:", "test-data-loss and ignore"]);
}

#[test]
fn a_measured_loss_of_zero_beside_backups_refutes_their_guessed_interval_and_gives_no_color() {
    let results = Results::of(&sheet("Name,RPO,Protection,Actual RPO\na,1 h,backup,0\nb,0,backup,0"));
    assert_eq!(results.loss("a"), (Held::Met, 0.0));
    assert_eq!(["a", "b"].map(|name| results.get(name).state), [Amber; 2]);
}

#[test]
fn a_date_beside_measured_times_is_proposed_as_that_of_the_test() {
    let log = "Name,Incident Date,Actual RTO,Target RTO,Data loss,RPO\nerp,2026-03-14,3 h,2 h,5 min,1 h";
    assert_eq!(reading(log), "name test-date? test-recovery-time rto test-data-loss? rpo");
    assert_eq!(reading("Name,Last updated,Actual RTO,RTO\nerp,2026-03-14,3 h,2 h"), "name - test-recovery-time rto");
}

#[test]
fn a_header_of_two_rows_has_one_name_for_each_column() {
    for (header, expected) in [
        ("Name,RTO,Backup,\n,,Frequency,Retention", "name rto backup-interval? -"),
        (",,Backup,\nName,RTO,Frequency,Retention", "name rto backup-interval? -"),
        ("Name,RTO,RPO,Recovery\n,(hours),(hours),(hours)", "name rto rpo recovery"),
        ("Name,Recovery time,,Notes\n,Target,Estimate,", "name rto? recovery? -"),
        ("DR plan,,,Confidential\nName,RTO,RPO,Recovery", "name rto rpo recovery"),
    ] {
        assert_eq!(reading(&format!("{header}\na,4 h,1 h,30 days")), expected, "{header}");
    }
}

/// `a` has 9 h of work and daily backups. `b` and `c` each miss only one end of a range.
#[test]
fn a_miss_at_both_ends_of_a_range_is_red() {
    for (a, b, c) in [
        ("4-8 h,,9 h,", "4-12 h,,9 h,", "4-12 h,,1 h,6 h"),
        ("8 h,,9-12 h,", "8 h,,1-12 h,", "4-12 h,,9-10 h,"),
        (",1-4 h,1 h,", ",12-48 h,1 h,", "4-8 h,,1-12 h,"),
    ] {
        let header = "Name,Team,Backup interval,RTO,RPO,Recovery,Actual RTO (only the work)";
        let results = Results::of(&sheet(&format!("{header}\na,A,daily,{a}\nb,B,daily,{b}\nc,C,daily,{c}")));
        assert_eq!(["a", "b", "c"].map(|name| results.get(name).state), [Red, Amber, Amber], "{a}");
    }
}

#[test]
fn an_unknown_word_about_backups_leaves_their_stated_interval_certain() {
    for (cells, missed) in [
        ("pg_dump,Every 6 hours", Red),
        ("Acme snapshot every 6 h,", Red),
        (",Daily at 02:00 UTC", Red),
        (",Quotidienne à 2h", Red),
        (",Semanal (domingo)", Red),
        (",Weekly snapshots", Red),
        (",Daily at 02:00 and 14:00", Amber),
        (",Several times daily", Amber),
        ("Backup + Acme,Daily", Amber),
    ] {
        let list = format!("Name,RPO,Protection,Backup frequency\na,4 h,{cells}\nb,2 days,pg_dump,Daily");
        let results = Results::of(&sheet(&list));
        assert_eq!(["a", "b"].map(|name| results.get(name).state), [missed, Amber], "{cells}");
    }
}

#[test]
fn an_answer_about_an_unknown_value_holds_only_for_its_rows() {
    let list = "Name,RTO,Recovery,Needs\nWiki,9 h,1 h,TBD\nHR,9 h,1 h,Wiki; TBD";
    let later = format!("{list}\nPayments,9 h,1 h,TBD");
    let import = |list: &str, options: &Options| import_with(&[("a.csv", list.as_bytes())], options).unwrap();
    let open = ["Payments: `TBD` under `Needs` is not known, and counts as empty"];
    assert_says(&sheet(list).scenario, &["needs:TBD @ HR; Wiki"]);
    for text in ["TBD @ HR; Wiki", "TBD"] {
        let mut options = Options::default();
        options.values = vec![("needs".into(), text.into(), text.into())];
        let answered = import(list, &options);
        assert_eq!(doubts(&answered), [""; 0]);
        let mut kept = Options::default();
        add_kept_choices(&mut kept, "s.yaml", answered.scenario.as_bytes()).unwrap();
        assert_eq!(doubts(&import(&later, &kept)), open, "{text}");
    }
    let mut options = Options::default();
    options.values = vec![("needs".into(), "TBD @ Payments".into(), "HR".into())];
    assert_entry(&import(&later, &options), "Payments", &["needs: [HR]"]);
}

/// `api` was back after 55 min, which may include the 25 min of `db`.
#[test]
fn the_step_does_not_add_the_dependencies_to_a_test_that_may_include_them() {
    let state = |api: &str| {
        let list = format!("Component,RTO,Measured RTO,Needs\ndb,30 min,25 min,\napi,{api},db");
        Results::of(&confirmed(&list)).get("api").state
    };
    assert_eq!([state("1 h,55 min"), state("30 min,10 min")], [Amber, Red]);
}

#[test]
fn a_list_without_a_known_header_outranks_the_log_of_its_tests() {
    let list = "Thing,Class,Time needed to restore\nerp,A,1 h\ncrm,A,1 h\nhr,B,1 h";
    let log = "Date,Activity,Recovery time,Status\n2026-01-10,hr,30 h,Failed\n2025-01-10,hr,3 h,Passed";
    let text = page(&[("Klassen", "Klasse,RTO\nA,4 h\nB,24 h"), ("Activities", list), ("Exercise log", log)]);
    let results = Results::of(&confirm(&[("p.md", text.as_bytes())], Options::default()));
    assert_eq!((results.0.len(), with_state(&results, Red)), (3, BTreeSet::from(["hr"])));
}
