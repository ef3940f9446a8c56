//! A list becomes a scenario with nothing that it does not state, loses each of its sites in turn, and has true colors.

use super::support::{Results, doubts, imported, model, path, sheet, study, text};
use crate::support::{assert_omits, assert_says, hadr_in, study_mean_times};
use hadr::import::{Options, import_with};
use hadr::results::Held;
use hadr::scenario::Setting;
use hadr::{Model, Report, Study};
use hadr_results::estate::ApplicationState::{Amber, Green, Red};
use hadr_results::estate::{self, Headline, Reservation, applications};
use std::path::Path;

fn headline(report: &Report) -> Headline {
    Headline::of(report, &applications(report))
}

fn results(model: &Model) -> Results {
    Results(applications(&study_mean_times(model)))
}

/// As the page shortens a time that the list states.
fn requiring(model: &Model, path: &str, [was, value]: [&str; 2]) -> Model {
    let mark = Setting { path: format!("guessed.\"{path}\".was"), value: was.into() };
    model.set_all(&[Setting { path: path.into(), value: value.into() }, mark]).unwrap()
}

#[test]
fn a_time_is_the_delay_the_waits_and_the_work() {
    let five = imported("disasters/five.csv");
    let model = model(&five);
    assert_eq!(model.warnings().to_string(), "");
    let scenario = &model.design().scenario;
    assert_eq!(Vec::from_iter(scenario.services.keys()), ["Directory", "ERP", "Lab", "Payroll", "Shop"]);
    assert_eq!(Vec::from_iter(scenario.places.keys()), ["Leeds", "York"]);
    assert_omits(&five.scenario, &["manager", "users", "mtbf"]);

    let report = Study::new(&model).run().unwrap();
    let results = Results(applications(&report));
    for (name, minutes, site, state) in [
        ("Directory", 120.0, "Leeds", Green),
        ("ERP", 300.0, "Leeds", Red),
        ("Shop", 360.0, "Leeds", Green),
        ("Lab", 330.0, "York", Amber),
    ] {
        let row = results.get(name);
        assert_eq!((row.recovery_time, row.site.as_deref(), row.state), (Some(minutes * 60.0), Some(site), state));
    }
    assert_eq!(headline(&report).text, "If Leeds or York is destroyed, 1 of 5 applications is late");
    assert!(report.sampling.is_empty());
    assert!(report.losses.iter().all(|failure| failure.name.starts_with("disaster ")));
    for key in estate::questions(&report).iter().flat_map(|question| &question.keys) {
        let of_lists = ["recovery_order", "reserve_people", "restore.duration", "offsite.in", "team.notice"];
        assert!(of_lists.iter().any(|end| key.ends_with(end)), "{key}");
    }
}

#[test]
fn a_list_of_any_size_has_a_table_of_applications() {
    let report = study(&imported("disasters/three.csv"), "");
    let answer = hadr::view::answer(&report, false);
    assert_says(&answer, &["3 of 3 applications", "Batch 4 h 50 6 h"]);
    assert_omits(&answer, &["users", "no tier"]);

    let one = study(&sheet("Application,RTO,Recovery time\nERP,2 h,3 h"), "");
    assert_eq!(headline(&one).text, "If prod is destroyed, 1 of 1 application is late");

    let without_targets = study(&sheet("Application,Tier,Recovery time,Site\na,1,1 h,York\nb,2,2 h,Hull"), "");
    assert_says(&hadr::view::answer(&without_targets, false), &["If Hull or York is destroyed", "b 2 3 h 30 Hull"]);
}

#[test]
fn a_rate_brings_the_other_failures_back_and_an_annual_objective_the_year() {
    let model = model(&sheet("Application,RTO,Recovery time\nERP,8 h,3 h")).set("study.year.trials", 2).unwrap();
    let run = |model: &Model| Study::new(model).trials(0).run().unwrap();
    assert!(run(&model).sampling.is_empty() && run(&model).failure("site prod").is_err());
    assert!(run(&model.set("services.ERP.mtbf", "1 year").unwrap()).failure("site prod").is_ok());
    assert!(!run(&model.set("objectives.safe", "{total_loss: once in 10 years}").unwrap()).sampling.is_empty());
}

#[test]
fn another_failure_can_still_be_asked_for() {
    let folder = path("disasters");
    let timeline = hadr_in(Path::new(&folder), "run five.csv --timeline \"site Leeds\"").exits(4).stdout;
    assert_says(&timeline, &["Leeds fails"]);
}

#[test]
fn a_miss_is_red_in_any_disaster() {
    let results = results(&crate::support::model(&text("disasters/two-sites.yaml")));
    assert_eq!(["a", "b", "c"].map(|name| results.get(name).state), [Red, Red, Green]);
    assert_eq!(["a", "b"].map(|name| results.get(name).site.as_deref()), [Some("Leeds"), Some("York")]);
}

/// Directory takes 30 min, so ERP needs at most 150 min to be on time without the guessed delay, and 60 min with it.
#[test]
fn a_required_time_counts_as_stated_and_spoils_no_pass() {
    let five = model(&imported("disasters/five.csv"));
    for (work, erp) in [("179 min", Red), ("150 min", Amber), ("60 min", Amber)] {
        let results = results(&requiring(&five, "services.ERP.restore.duration", ["3 h", work]));
        assert_eq!(["ERP", "Shop"].map(|name| results.get(name).state), [erp, Green], "{work}");
        assert_eq!(results.get("ERP").reservation == Some(Reservation::Requirement), work == "60 min");
    }
    let lag = "services.Shop.failover.replication.asynchronous.lag";
    assert_eq!(results(&requiring(&five, lag, ["10 min", "5 min"])).get("Shop").state, Green);
    assert_eq!(results(&requiring(&five, lag, ["20 min", "5 min"])).get("Shop").state, Amber);
    assert_eq!(results(&requiring(&five, lag, ["1 h", "20 min"])).get("Shop").state, Red);
}

/// With 90 min for Mail, the one person of Apps is free before Directory is back, and begins the 10 h of Archive.
#[test]
fn a_miss_in_the_queue_of_a_stated_team_is_amber_and_counts_as_late() {
    let queue = model(&imported("disasters/queue.csv"));
    assert_eq!(results(&queue).recovery("Orders").1, 5.0);
    let report = study_mean_times(&requiring(&queue, "services.Mail.restore.duration", ["150 min", "90 min"]));
    let results = Results(applications(&report));
    assert_eq!(results.recovery("Orders"), (Held::Missed, 14.0));
    assert_eq!(results.get("Orders").reservation, Some(Reservation::Queue { team: "Apps team".into() }));
    assert_says(&headline(&report).text, &["1 of 5 applications is late"]);
}

/// Blood Bank and Imaging are late by their stated work. Blood Bank loses 7 days; the other losses rest on guesses.
#[test]
fn the_headline_has_at_most_three_counts() {
    let counts = headline(&study(&imported("disasters/counts.csv"), ""));
    let expected = "If prod is destroyed, 2 of 5 applications are late, 1 loses too much data and 2 are at risk";
    assert_eq!(counts.text, expected);
}

#[test]
fn the_headline_names_the_sites_that_are_lost_and_not_those_with_a_miss() {
    let list = |sites: usize| {
        let rows = ["Bath", "Derby", "Ely", "Hull", "Leeds", "Ripon", "York"].iter().take(sites);
        rows.fold("Application,RTO,Recovery time,Site\nlate,1 h,2 h,Bath".to_owned(), |list, site| {
            format!("{list}\nin {site},8 h,1 h,{site}")
        })
    };
    assert_eq!(headline(&study(&sheet(&list(3)), "")).occasion, "If Bath, Derby or Ely is destroyed");
    let report = study(&sheet(&list(7)), "");
    assert_eq!(headline(&report).occasion, "If any one of 7 sites is destroyed");
    assert!(applications(&report).iter().all(|one| one.site.is_some()));

    let mut options = Options::default();
    options.lost_site = Some("ely".into());
    let only = import_with(&[("a.csv", list(3).as_bytes())], &options).unwrap();
    assert_eq!(headline(&study(&only, "")).occasion, "If Ely is destroyed");
}

#[test]
fn a_site_keeps_any_name() {
    for site in ["St. Albans/1", "ERP", "Azure (West)", "007", "Zürich: Halle 2", "dr"] {
        let imported = sheet(&format!("Application,RTO,Recovery time,Site\nERP,8 h,1 h,{site}"));
        assert_eq!(model(&imported).warnings().to_string(), "", "{site}");
        let report = study(&imported, "");
        assert_eq!(
            (headline(&report).sites, applications(&report)[0].recovery_time),
            (vec![site.into()], Some(9000.0))
        );
    }
}

#[test]
fn a_time_to_restore_that_nothing_uses_is_a_doubt() {
    let list = "Application,RTO,Protection,Failover time,Restore time\nWeb,3 h,stateless,10 min,12 h\nCRM,3 h,active-active,,12 h";
    assert_says(&doubts(&sheet(list)).concat(), &["CRM, Web: `12 h` under `Restore time` is not used"]);
}

#[test]
fn a_screen_without_room_for_the_disasters_has_the_table_once() {
    let list = "Application,RTO,RPO,Recovery time,Depends on,Site,DR site,Loss per hour
Billing and collections,4 h,24 h,26 h,TBD,Manchester North,Leeds,£5000
Customer Portal,4 h,15 min,30 min,,York,Leeds,£1000
Database,24 h,24 h,8.25 h,,Leeds,York,£200";
    let answer = hadr::view::answer(&study(&sheet(list), ""), false);
    assert_eq!(answer.matches("APPLICATIONS").count(), 1, "{answer}");
    assert_says(
        &answer,
        &["£137,500", "in Manchester North for Billing and collections; in York for Customer Portal."],
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_row_keeps_its_name_on_a_narrow_screen() {
    let bytes = std::fs::read(path("disasters/hospital.xlsx")).unwrap();
    let hospital = study(&import_with(&[("hospital.xlsx", &bytes)], &Options::default()).unwrap(), "");
    let wide = "Application,Tier,RTO,RPO,Recovery time,Site,Loss per hour
Administration of the annual accounts,1,90 min,15 min,200 h,Newcastle upon Tyne,1250000 CHF
Mail,2,1000 min,15 min,1 h,Stratford-upon-Avon,5 CHF";
    for report in [hospital, study(&sheet(wide), "")] {
        let answer = hadr::view::answer(&report, false);
        let names = Vec::from_iter(applications(&report).iter().map(|one| one.label()[..2].to_owned()));
        for line in answer.lines() {
            assert!(line.chars().count() <= 80, "{line}");
            let rest = ["AT RISK ", "FAIL ", "UNPROVEN "].iter().find_map(|word| line.strip_prefix(word));
            assert!(rest.is_none_or(|rest| names.iter().any(|name| rest.trim_start().starts_with(name))), "{line}");
        }
    }
    assert_says(&hadr::view::answer(&study(&sheet(wide), ""), false), &["8.4 days"]);
}
