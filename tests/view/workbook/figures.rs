//! Each sheet has the right numbers, in the unit of its header.

use super::{Book, ESTATE, POOL};
use crate::support::{MustReplace, RunOptions, Tolerance, assert_near, assert_says, baseline, run};
use calamine::Reader;

const MINUTES_PER_YEAR: f64 = 8766.0 * 60.0;

#[test]
fn an_application_has_its_own_targets_results_and_cost() {
    let book = Book::of(ESTATE, "run");
    let erp = book.row("Applications", "application", "erp");
    let wiki = book.row("Applications", "application", "wiki");
    erp.assert_numbers(&[
        ("RTO (min)", 60.0),
        ("recovery time (min)", 35.0),
        ("RPO (min)", 45.0),
        ("data loss (min)", 5.0),
    ]);
    wiki.assert_numbers(&[("recovery time (min)", 75.0), ("data loss (min)", 30.0)]);
    assert_eq!([erp.text("RTO verdict"), wiki.text("RTO verdict"), wiki.text("RPO verdict")], ["PASS", "FAIL", "PASS"]);

    let downtime = |group| book.row("User groups", "user group", group).number("downtime (min/year)");
    let cost = 10.0 * downtime("sales") + 2.0 * downtime("stores");
    assert!(cost > 0.0);
    erp.assert_numbers(&[("demand (users)", 42.0), ("cost of downtime ($/year)", cost)]);
    assert_eq!(wiki.text("cost of downtime ($/year)"), "");

    assert_eq!(book.row("Summary", "topic", "result").text("summary"), "FAIL: 1 of 2 objectives missed.");
    book.rows("Verdicts")[0].assert_numbers(&[("target (min)", 60.0), ("result (min)", 75.0)]);
    assert_says(book.rows("Verdicts")[0].text("rests on"), &["10 min to decide + 1 h promotion"]);
    book.row("Failures", "failure", "disaster prod")
        .assert_numbers(&[("affected (users)", 142.0), ("data loss (min)", 30.0)]);
}

#[test]
fn the_costs_of_equal_sites_add_up_to_the_total() {
    let chain = "hadr: 1
places: {hq: {failures: {}}, branch: {count: 5, failures: {}}}
links: {line: {between: [hq, branch], mtbf: 990 h, mttr: 10 h}}
services: {sales: {in: hq}}
users: {shop: {in_each: branch, count: 3, enter: sales, downtime_cost: $60/h}}
study: {year: {trials: 4}}";
    let report = run(&baseline(chain), &RunOptions::default());
    let shops = Book(hadr::view::workbook(&report).unwrap()).rows("User groups");
    let total = report.inventory.unwrap().cost.unwrap().downtime.unwrap();
    assert_eq!(shops.len(), 5);
    for shop in shops {
        shop.assert_numbers(&[("cost of downtime ($/year)", total / 5.0), ("downtime (min/year)", total / 5.0)]);
    }
}

#[test]
fn downtime_is_elapsed_time_and_availability_is_weighted() {
    let office = "hadr: 1
places: {hq: {failures: {}}}
services: {app: {failures: {}}}
users: {staff: {count: 9, enter: app, demand: {base: 0%, periods: [Mon-Fri 08:00-18:00]}}}
maintenance: {patching: {of: app, every: 1 week, at: Tue 10:00, duration: 1 h}}
study: {year: {trials: 2}}";
    let book = Book::of(office, "run");
    // A year has 52 or 53 rounds, and users take a moment to return.
    let tolerance = Tolerance::Relative(0.03);
    for sheet in ["User groups", "Annual downtime", "Downtime chart"] {
        assert_near!(book.rows(sheet)[0].number("downtime (min/year)"), MINUTES_PER_YEAR / 168.0, tolerance);
    }
    for sheet in ["User groups", "Annual downtime"] {
        assert_near!(100.0 - book.rows(sheet)[0].number("availability (%)"), 100.0 / 50.0, tolerance);
    }
}

#[test]
fn a_user_group_does_not_get_the_miss_of_another() {
    let objectives = "objectives:\n  everyone: {rto: 1 h, after: disaster}\n  up: {availability: 90%}";
    let book = Book::of(&ESTATE.must_replace("objectives:", objectives), "run");
    let [staff, sales] = ["staff", "sales"].map(|group| book.row("User groups", "user group", group));
    assert_eq!(staff.text("RTO verdict"), "FAIL");
    assert_eq!([sales.text("RTO verdict"), sales.text("RTO result (min)")], ["not judged alone", ""]);
    assert_eq!(sales.text("SLO verdict"), "PASS");
    sales.assert_numbers(&[("SLO (%)", 90.0), ("RTO (min)", 60.0)]);
}

#[test]
fn the_pass_of_one_feature_does_not_hide_the_miss_of_another() {
    let features = "features: {search: {needs: wiki}, orders: {needs: erp}}
objectives:
  slow: {rto: 1 h, after: disaster, of: search}
  easy: {rto: 9 h, after: disaster}";
    for group in Book::of(&ESTATE.must_replace("objectives:", features), "run").rows("User groups") {
        assert_eq!(group.text("RTO objective"), "slow");
        assert_ne!(group.text("RTO verdict"), "PASS");
    }
}

#[test]
fn a_figure_without_an_end_is_a_word() {
    let lone = ESTATE.must_replace(
        "users:",
        "  files: {in: prod, data: {size: 1 GB, throughput: 1 GB/s}}\nusers:\n  clerks: {count: 1, enter: files}",
    );
    let book = Book::of(&lone.must_replace("[erp, wiki]", "[erp, files]"), "run");
    let files = book.row("Applications", "application", "files");
    assert_eq!([files.text("recovery time (min)"), files.text("data loss (min)")], ["never", "all data"]);
    assert_eq!(book.row("Applications", "application", "wiki").text("RTO verdict"), "");
}

#[test]
fn an_unreadable_target_has_no_number() {
    let list = b"System,RTO,RPO\norders,2 days,2 days\nscanners,2 days,At next docking";
    let scenario = hadr::import::import(&[("list.csv", list)]).unwrap().scenario;
    let book = Book::of(&scenario, "run -P study.year.trials=2");
    let verdict = book.row("Verdicts", "verdict", "NOT JUDGED");
    assert_eq!([verdict.text("target (min)"), verdict.text("result (min)")], ["", ""]);
    assert_says(verdict.text("note"), &["At next docking"]);
    assert_eq!(book.row("Applications", "application", "scanners").text("data loss (min)"), "");
}

#[test]
fn load_is_that_of_the_surviving_servers() {
    let book = Book::of(POOL, "run");
    book.row("Load", "failure", "instance web/1").assert_numbers(&[
        ("servers before", 4.0),
        ("fewest servers", 3.0),
        ("utilization before (%)", 60.0),
        ("utilization at peak (%)", 80.0),
        ("per server failed over (users)", 800.0),
    ]);
    book.rows("Load chart")[0].assert_numbers(&[("before (%)", 60.0), ("at peak (%)", 80.0)]);
    let sheets = "Summary, Verdicts, User groups, Failures, Load, Load chart, Annual downtime, Downtime chart, Assumptions, Costs";
    assert_eq!(book.open().sheet_names().join(", "), sheets);
}

#[test]
fn each_design_has_a_row() {
    for command in ["sweep", "optimize"] {
        let designs = Book::of(POOL, &format!("{command} -P services.web.instances=3,4")).rows("Designs");
        assert_eq!(Vec::from_iter(designs.iter().map(|design| design.text("verdict"))), ["FAIL", "PASS"]);
        for (design, servers) in designs.iter().zip([3.0, 4.0]) {
            design.assert_numbers(&[
                ("services.web.instances", servers),
                ("total cost ($/year)", 500.0 * servers),
                ("utilization: room (%)", 240.0 / (servers - 1.0)),
            ]);
        }
    }
}

/// 4,800 and 9,600 users need 6 and 11 servers of 900, and a spare.
#[test]
fn a_capacity_study_has_the_servers_of_each_year() {
    let book = Book::of(POOL, "capacity --growth 100% --years 2");
    book.rows("Headroom")[0].assert_numbers(&[("today (%)", 80.0), ("limit (%)", 90.0), ("in year 2 (%)", 320.0)]);
    book.rows("Servers")[0].assert_numbers(&[
        ("needed now (instances)", 4.0),
        ("year 1 (instances)", 7.0),
        ("year 2 (instances)", 12.0),
        ("added cost ($/year)", 4000.0),
    ]);
}

#[test]
fn a_pass_keeps_its_conditions_on_every_sheet() {
    let guessed = "hadr: 1
places: {dc: {failures: none}}
services: {pool: {instances: 3, health_check: {noticed_after: 1 min}, guessed: [health_check.noticed_after]}}
users: {staff: {count: 1000, enter: pool}}
objectives: {back: {rto: 5 min}, also: {rto: 6 min}}
what_if: {more: {services: {pool: {instances: 4}}}}
study: {year: {trials: 2}}";
    let book = Book::of(guessed, "run");
    for (sheet, header) in [("Verdicts", "verdict"), ("User groups", "RTO verdict"), ("Designs", "verdict")] {
        assert_eq!(book.rows(sheet)[0].text(header), "PASS with conditions", "{sheet}");
    }
    for verdict in book.rows("Verdicts") {
        assert_says(verdict.text("conditions"), &["guess", "1 min"]);
    }
}

#[test]
fn the_workbook_of_an_estate_begins_with_its_applications() {
    let book = Book(hadr::view::workbook(&crate::view::applications::REPORT).unwrap());
    assert_eq!(book.open().sheet_names()[..3], ["Summary", "Applications", "Questions"]);
    let first = book.rows("Summary").into_iter().find(|row| ["application", "note"].contains(&row.text("topic")));
    assert_says(first.unwrap().text("summary"), &["CRM: recovery 3 h (RTO 2 h)"]);
    let mail = book.row("Applications", "application", "Mail");
    assert_eq!(["verdict", "RTO verdict", "RPO"].map(|header| mail.text(header)), ["NOT JUDGED", "NOT JUDGED", "1 h"]);
    assert_eq!(mail.text("recovery time (min)"), "");
    book.row("Applications", "application", "Files").assert_numbers(&[("RTO (min)", 10_080.0), ("tier", 4.0)]);
}
