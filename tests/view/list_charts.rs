//! The charts of a list give each application its own figures, and add up no users.

use super::svg::{AMBER, FAIL, Svg};
use crate::support::{MustReplace, assert_omits, assert_says, model, study_mean_times};
use hadr::import::{Options, import_with};
use hadr::view::chart::{Chart, Format};
use hadr::{Model, Report, Study};

/// Each has its own team, so it is back 90 min after the disaster, plus its work and that of what it needs.
const LIST: &str =
    "Name,Tier,RTO,RPO,Recovery,Protection,Needs,Users,Team,Owner,Last test,Test result,Availability target
ward,1,2 h,,1 h,backup,,700,a,Ann,2026-05-16,Fail,0.9999
lab,1,2 h,,2 h,backup,db,700,b,Bo,,,99.9%
db,1,4 h,1 h,1 h,backup,,700,c,Cy,2026-01-10,Pass,
doors,2,8 h,,,none,,700,d,Di,,,
print,2,8 h,,3 h,backup,,700,e,Ed,,,
archive,3,30 days,,200 h,backup,,700,f,Flo,,,";

fn scenario() -> String {
    let mut options = Options::default();
    options.values.push(("protection".into(), "none".into(), "none".into()));
    import_with(&[("a.csv", LIST.as_bytes())], &options).unwrap().scenario
}

/// As 0.11 imported it.
fn with_users() -> String {
    let groups = ["ward", "lab", "db", "doors", "print", "archive"];
    scenario() + "\nusers:\n" + &groups.map(|name| format!("  {name} users: {{count: 700, enter: {name}}}\n")).concat()
}

fn report() -> Report {
    study_mean_times(&model(&scenario()))
}

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

fn imported(list: &str) -> Model {
    model(&hadr::import::import(&[("a.csv", list.as_bytes())]).unwrap().scenario)
}

#[test]
fn the_summary_has_a_row_for_each_miss_with_its_reason_and_names_the_others() {
    let report = report();
    let svg = Svg::new(chart(&report).summary());
    assert_says(&svg.title(), &["is destroyed, 2 of 6 applications miss their targets"]);
    assert_eq!(svg.shapes(FAIL).len(), 2);
    assert_says(
        &svg.words(),
        &["lab Bo tier 1 4 h 30 min, target 2 h", "doors Di tier 2 never, target 8 h no copy survives", "archive"],
    );
    assert!(svg.text("doors").y < svg.text("ward").y, "red comes before amber");
    assert!(svg.smallest_points() >= 10.0);
    assert_says(&hadr::view::page(&report), &["aria-label=\"Summary\""]);
}

/// Every recovery takes over 2 h, so each RTO of 1 h is missed. Bronze misses its RTO by the largest multiple.
#[test]
fn slides_name_the_late_applications_of_the_first_tiers_and_count_the_others() {
    let mut list = "Name,Tier,RTO,Recovery,Protection,Team,Test result\n".to_owned();
    for (tier, count, rto, work) in
        [("Bronze", 20, 1, 9), ("Gold", 11, 1, 3), ("Platinum", 8, 1, 2), ("Silver", 29, 99, 2)]
    {
        for number in 1..=count {
            let name = format!("{}{number:02}", tier[..2].to_lowercase());
            list += &format!("{name},{tier},{rto} h,{work} h,backup,{name} team,Pass\n");
        }
    }
    list += "wires,Bronze,99 h,2 h,backup,wires team,Failed\n";
    let report = study_mean_times(&imported(&list));
    let [summary, recovery] = [chart(&report).summary(), chart(&report).recovery(None)].map(Svg::new);
    assert_says(&summary.words(), &["39 of 69", "Platinum", "pl08", "go01", "27 more miss", "1 failed its test wires"]);
    assert_eq!(summary.shapes(FAIL).len(), 12);
    assert_says(&recovery.words(), &["39 of 69", "pl01", "pl08", "Not shown: 27 missed, 30 others."]);
    assert_eq!(chart(&report).of("tier 1").recovery(None), chart(&report).of("Gold").recovery(None));
}

#[test]
fn the_other_kinds_draw_the_summary_or_the_recovery() {
    let report = report();
    let chart = chart(&report);
    assert!(chart.summary().is_ok() && chart.recovery(None).is_ok());
    assert_eq!([chart.objectives(), chart.losses()], [chart.summary(), chart.summary()]);
    for picture in [chart.failure(None), chart.timeline(None), chart.load(None)] {
        assert_eq!(picture, chart.recovery(None));
    }
    for picture in [chart.availability(false), chart.causes(), chart.exceedance()] {
        assert!(picture.is_err_and(|error| error.contains("no annual estimate")));
    }
}

/// Blood Bank is late and loses a week. Imaging is late. Pharmacy and Mail miss only with guesses.
const COUNTS: &str = "Application,Tier,RTO,RPO,Recovery time,Protection,Backup interval
Blood Bank,1,4 h,15 min,6 h,backup,weekly
Pharmacy,1,4 h,15 min,3 h,replication,
Imaging,2,8 h,4 h,10 h,backup,
Mail,2,24 h,4 h,2 h,backup,
Intranet,3,72 h,24 h,2 h,backup,daily";

#[test]
fn all_slides_have_the_counts_and_colors_of_the_headline_and_both_misses_of_an_application() {
    let model = imported(COUNTS);
    let before = study_mean_times(&model);
    let after = study_mean_times(&model.set_all(&["people.team.count=4".parse().unwrap()]).unwrap());
    let slides = [chart(&before).objectives(), chart(&before).failure(None), chart(&after).changes(&before, &[])];
    let [summary, recovery, changes] = slides.map(Svg::new);
    for (svg, verb) in [(&summary, "miss their targets"), (&recovery, "are late"), (&changes, "miss their targets")] {
        assert_says(&svg.title(), &[&format!("2 of 5 applications {verb}")]);
        assert_omits(&svg.words(), &["prod"]);
    }
    for svg in [&recovery, &changes] {
        assert_says(&svg.words(), &["Blood Bank", "loses 7 days of data", "may lose 24 h of data"]);
    }
    assert_says(&summary.words(), &["2 late, 1 losing data (1 both), 2 more at risk"]);
    assert_says(&summary.words(), &["Blood Bank", "7 days, target 15 min", "perhaps 24 h, target 4 h"]);
    assert_eq!(summary.shapes(FAIL).len(), 3, "two times and one loss are red");
    assert!(summary.shapes(AMBER).len() >= 2);
    assert_eq!(changes.shapes(FAIL).len(), 2);
    assert_eq!(recovery.0.matches(&format!("{FAIL} font-weight")).count(), 2, "two times are red");
    assert_says(
        &changes.words(),
        &["Recovery time against each target", "Mail may lose 24 h of data before: 9 h 30 min"],
    );
}

/// A shorter wait speeds up all recoveries, but only the backups of the last application change a verdict.
#[test]
fn the_changes_begin_with_an_application_whose_data_loss_is_fixed() {
    let list = |interval: &str, work: u32| {
        let others =
            String::from_iter((1..=20).map(|number| format!("app {number},9 days,24 h,{work} h,backup,daily\n")));
        let head = "Application,RTO,RPO,Recovery time,Protection,Backup interval";
        study_mean_times(&imported(&format!("{head}\n{others}payroll,30 days,4 h,2 h,backup,{interval}")))
    };
    let svg = Svg::new(chart(&list("hourly", 1)).changes(&list("daily", 2), &[]));
    assert_says(&svg.words(), &["Recovery time against each target", "payroll no longer loses too much data"]);
}

/// `lab` and `doors` miss a target in any case. `print` needs 3 h of its 8 h.
#[test]
fn a_sweep_counts_the_applications_that_miss() {
    let model = model(&scenario());
    let study = Study::new(&model).trials(0).without_annual_estimate();
    let report = study.sweep("people.e team.notice", ["1min", "6h"]).unwrap();
    let svg = Svg::new(chart(&report).sweep());
    assert_says(&svg.words(), &["1 min 4 ", "6 h 5 also", "print"]);
}

#[test]
fn no_report_adds_up_users() {
    let page = hadr::view::page(&study_mean_times(&model(&with_users())));
    assert_omits(&page, &["users moved"]);
    assert_says(&page, &[r#""groups_overlap":true"#, r#""mixed_loads":{"db":[]"#]);
}

/// Tier 1 is back after 4.6 h, and the archive after 8 days.
#[test]
fn the_first_tier_is_readable_and_the_lost_application_is_named() {
    let svg = Svg::new(chart(&report()).recovery(None));
    assert_says(&svg.words(), &["doors no copy survives never back target 8 h", "lab 4 h"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn availability_marks_a_stated_target_without_a_verdict() {
    let report = Study::new(&model(&(with_users() + "\nstudy: {year: {trials: 4}}"))).run().unwrap();
    let svg = Svg::new(chart(&report).availability(false));
    assert_says(&svg.words(), &["target 99.99%", "target 99.9%"]);
    assert_omits(&svg.words(), &["meets", "misses 99", "misses:", " users"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn only_a_list_with_failure_rates_has_annual_charts_in_its_report() {
    use calamine::Reader;
    let run = |text: String| Study::new(&model(&(text + "\nstudy: {year: {trials: 2}}"))).trials(0).run().unwrap();
    let last_sheet = |report: &Report| {
        let book = calamine::Xlsx::new(std::io::Cursor::new(hadr::view::workbook(report).unwrap())).unwrap();
        book.sheet_names().pop().unwrap()
    };
    let labels = ["Availability", "Distribution of annual downtime", "Downtime by cause"];
    let figures = labels.map(|label| format!("aria-label=\"{label}\""));
    let figures = figures.each_ref().map(String::as_str);

    // As in a result that 0.11 has saved.
    let mut defaults = run(with_users());
    defaults.declared.as_mut().unwrap().states_no_rates = true;
    assert_omits(&hadr::view::page(&defaults), &figures);
    assert_says(&hadr::view::page(&defaults), &["There are no annual charts", "assume.server.mtbf"]);
    assert_ne!(last_sheet(&defaults), "Assumptions");
    for picture in [chart(&defaults).causes(), chart(&defaults).exceedance()] {
        assert_says(&Svg::new(picture).words(), &["Default failure rates only"]);
    }

    let stated = run(with_users().must_replace("assume:\n", "assume:\n  server: {mtbf: 3 years}\n"));
    assert_says(&hadr::view::page(&stated), &figures);
    assert_omits(&Svg::new(chart(&stated).availability(false)).words(), &["Default failure rates only"]);
    assert_eq!(last_sheet(&stated), "Assumptions");
}
