//! Small lists against arithmetic. Each recovery begins after 98 min of guessed decision, storage failover and start.

use super::support::{Results, assert_entry, assert_warns, body, case, doubts, imported, sheet, text, values};
use crate::support::{assert_omits, assert_says, hadr_in, read_text, temp_dir};
use hadr::results::Held::{Met, Missed};
use std::fs;

#[test]
fn usual_headers_are_read_in_other_words_and_languages() {
    let german = Results::of(&case("german"));
    assert_eq!([german.recovery("Ledger"), german.loss("Ledger")], [(Missed, 13.5), (Missed, 168.0)]);
    assert_eq!(Results::of(&case("upstream")).recovery("Ledger"), (Missed, 6.5));
    assert_eq!(Results::of(&case("depends-header")).recovery("Orders"), (Missed, 10.5));
    let results = Results::of(&case("headers"));
    assert_eq!([results.recovery("Archive"), results.loss("Archive")], [(Missed, 13.5), (Missed, 168.0)]);
    assert_eq!(results.loss("Oncology"), (Met, 4.0));
    let french = sheet("Application;Criticité;Durée de reprise;Dépendances\na;1;2 h;b\nb;2;1 h");
    assert_eq!(body(&french), body(&sheet("Name,Tier,Recovery,Needs\na,1,2 h,b\nb,2,1 h")));
    let targets = sheet(
        "Anwendung;Verantwortlich;Wiederanlaufzeit Soll (Std.);Max. Datenverlust (Std.);Absicherung;Replikationsverzug
a;Weiß;4;1;Replikation;5 min\nb;Bauer;8;24;Backup;k. A.",
    );
    let english = "Name,Owner,RTO,RPO,Protection,Lag\na,Weiß,4 h,1 h,Replication,5 min\nb,Bauer,8 h,24 h,Backup,tbd";
    assert_eq!(body(&targets), body(&sheet(english)));
}

#[test]
fn usual_units_and_ranges_are_read() {
    let plain = "Name,RTO,Recovery,Data size\nLedger,72 h,7 h,1.5 TB\nBadge,72 h,2 days,500 GB\nWiki,72 h,8 h,10 GB
Rota,72 h,7 h,10 GB\nArchive,72 h,12 h,10 GB";
    assert_eq!(values(&case("refused")), body(&sheet(plain)));
    assert_eq!(doubts(&case("refused")), ["Wiki: `4 bis 8 Stunden` under `Recovery time` is read at its upper end"]);
}

#[test]
fn the_products_of_the_templates_replicate() {
    let imported = case("products");
    assert_eq!(doubts(&imported), [""; 0]);
    assert_eq!(Vec::from_iter(Results::of(&imported).0.iter().map(|one| one.passes())), [true; 5]);
}

#[test]
fn a_doubtful_cell_takes_the_harder_reading() {
    let weekdays = Results::of(&case("weekdays"));
    assert_eq!(["Ledger", "Badge"].map(|name| weekdays.loss(name)), [(Missed, 72.0); 2]);
    let offsite = Results::of(&case("offsite"));
    assert_eq!(["Ledger", "Badge"].map(|name| offsite.loss(name)), [(Missed, 168.0), (Met, 24.0)]);
    assert_eq!(Results::of(&case("longer-remark")).recovery("Ledger"), (Missed, 11.5));
    for (schedule, gap) in [
        ("Daily (weekdays)", "3 days"),
        ("Weeknights", "3 days"),
        ("24 h (Mo-Fr)", "3 days"),
        ("Hourly (8am-6pm)", "14 h"),
        ("Hourly 07:30-19:30", "12 h"),
    ] {
        assert_entry(&sheet(&format!("Name,Backup frequency\na,{schedule}")), "a", &[&format!("every: {gap}")]);
    }
    let time_of_day = sheet("Name,RPO,Protection,Backup schedule\na,4 h,backup,2:00:00\nb,,backup,Daily");
    assert_eq!(Results::of(&time_of_day).loss("a"), (Missed, 24.0));
}

#[test]
fn of_several_schedules_the_shortest_counts_and_is_a_doubt() {
    let imported = case("two-schedules");
    let results = Results::of(&imported);
    let losses = ["Repository", "Files", "Orders", "Catalog", "Wiki"].map(|name| results.loss(name));
    assert_eq!(losses, [24.0, 24.0, 1.0, 1.0, 24.0].map(|hours| (Met, hours)));
    assert_says(&doubts(&imported).concat(), &["`Daily + hourly snapshots`", "`Daily, weekly, monthly`"]);
    assert_omits(&doubts(&imported).concat(), &["incremental"]);
}

#[test]
fn a_target_of_years_may_be_a_date() {
    assert_warns(&case("serial"), "may be dates: `46120`");
    assert_says(&doubts(&case("serial")).concat(), &["`46120` under `RTO (hours)`"]);
}

#[test]
fn the_line_that_names_the_separator_is_no_title() {
    assert_says(&imported("lists/sep.csv").scenario, &["title: Recovery of applications"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_list_gives_the_results_of_its_scenario_without_its_lines() {
    let folder = temp_dir();
    let hadr = |line: &str| hadr_in(folder.path(), line);
    fs::write(folder.path().join("apps.csv"), text("lists/apps.csv") + "Archive,2 h,9 h\n").unwrap();
    hadr("import apps.csv -o apps.yaml").exits(0);
    let few = "--trials 2 -P study.year.trials=2";
    let [direct, written] =
        ["csv", "yaml"].map(|suffix| hadr(&format!("run apps.{suffix} {few} --format csv")).exits(4));
    assert_eq!(direct.stdout, written.stdout);
    assert_says(&direct.stderr, &["with 6 warnings", "hadr import apps.csv -o plan.yaml"]);

    let cites_line = |text: &str| text.split("line ").skip(1).any(|rest| rest.starts_with(char::is_numeric));
    for (suffix, has_lines) in [("csv", false), ("yaml", true)] {
        let reasons = hadr(&format!("explain apps.{suffix} {few} --no-fix --format json")).exits(0).stdout;
        assert_eq!(reasons.split("\"line\": ").skip(1).any(|rest| rest.starts_with(char::is_numeric)), has_lines);
        assert_eq!(reasons.contains("from_list"), !has_lines);
    }
    if cfg!(feature = "charts") {
        hadr(&format!("chart apps.csv {few} -o late.svg")).exits(0);
        assert_says(&read_text(folder.path().join("late.svg")), &["Archive"]);
        hadr(&format!("report apps.csv {few} -o r.md")).exits(0);
        assert!(!cites_line(&read_text(folder.path().join("r.md"))));
    }
}

#[test]
fn a_list_that_cannot_be_read_is_told_the_options_that_help() {
    let folder = temp_dir();
    std::fs::write(folder.path().join("a.csv"), "What,Floor\nerp,4").unwrap();
    let refusal = hadr_in(folder.path(), "run a.csv").exits(3).stderr;
    assert_says(&refusal, &["the headers are `What`, `Floor`", "--column name=", "use `hadr serve`"]);
}
