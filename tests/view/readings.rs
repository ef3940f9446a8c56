//! A slide says what its figures are of, so that it contradicts neither itself nor another slide.

use super::svg::Svg;
use crate::support::{MustReplace, assert_omits, assert_says, model, read_text, study_mean_times};
use hadr::view::chart::{Chart, Format};
use hadr::{FitOptions, Model, Report, Study};

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

fn template(name: &str) -> Model {
    model(&read_text(format!("src/hadr/cli/templates/{name}.yaml"))).without_variants()
}

fn words(picture: Result<Vec<u8>, String>) -> String {
    Svg::new(picture).words()
}

/// The pods of a lost zone run again after about 6 min.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn guests_are_no_servers() {
    let model = template("kubernetes");
    let failure = words(chart(&study_mean_times(&model)).failure(Some("zone cluster-a")));
    assert_says(&failure, &["56% → 83%"]);
    let sweep = Study::new(&model).trials(0).without_annual_estimate().sweep("services.shop.instances", ["6", "9"]);
    assert_says(&words(chart(&sweep.unwrap()).designs()), &["6 shop instances", "9 shop instances"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_result_names_its_quantity_and_a_title_its_pairs() {
    let model = template("web");
    let report = Study::new(&model).run().unwrap();
    assert_says(&words(chart(&report).summary()), &["headroom 75% load", "uptime down "]);
    let stress = Study::new(&model).trials(0).stress().unwrap();
    assert_says(&words(chart(&stress).stress()), &["Riskiest double failure: two zones down by coincidence; once in "]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_incident_has_its_start_and_a_failback_its_sum() {
    let report = study_mean_times(&model(&read_text(FLAGSHIP)).without_variants());
    assert_says(&words(chart(&report).losses()), &["for a start at Mon 10:00", "or 97 min out of hours"]);
    let svg = Svg::new(chart(&report).timeline(Some("site lisbon")));
    assert_says(&svg.words(), &["Failback: down for 2.7 min"]);
    assert!(svg.texts().iter().all(|text| !text.content.starts_with('·') && !text.content.ends_with('·')));
}

/// Without `files`, users lose only their conferences.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_outages_of_one_feature_are_not_compared_with_the_downtime_of_users() {
    let model = model(&read_text(FLAGSHIP)).without_variants();
    let mut options = FitOptions::default();
    options.maps.push(("Storefront".into(), "files".into()));
    let log = read_text("docs/synthetic-incidents.csv");
    let fitted = Study::new(&model).trials(0).fit(&[("log.csv", log.as_bytes())], &options).unwrap();
    let words = words(chart(&fitted.report).backtest());
    assert_says(&words, &["90% prediction interval from the earlier years of the log"]);
    assert_omits(&words, &["the scenario predicted"]);
}

/// A column that is not read is an open question.
#[test]
fn the_header_has_two_lines_and_an_unread_column_an_alert() {
    let list = "Name,Tier,RTO,Recovery,Protection,Shoe size of the owner and of all the other members of the team\n\
                erp,1,1 h,2 h,backup,42\n"
        .to_owned()
        + &String::from_iter((1..=4).map(|number| format!("app {number},2,24 h,1 h,backup,38\n")));
    let scenario = hadr::import::import(&[("a.csv", list.as_bytes())]).unwrap().scenario;
    let mut report = study_mean_times(&model(&scenario));
    report.title = "A register with a long name, ".repeat(4);
    let texts = Svg::new(chart(&report).summary()).texts();
    let header = Vec::from_iter(texts.iter().filter(|text| text.bounds[3] < 96.0));
    assert!(header.len() == 2 && header[0].bounds[1] >= 7.0, "{header:?}");
    assert!(texts.iter().any(|text| text.content.starts_with("Preliminary: parts of the list are not included")));
    assert_says(&Svg::new(chart(&report).recovery(Some("disaster prod"))).words(), &["1 of 5 applications"]);
}

#[test]
fn a_single_guest_moves() {
    let list = "Name,RTO,Recovery,Protection,RAM\nerp,1 h,2 h,backup,8 GB";
    let scenario = hadr::import::import(&[("a.csv", list.as_bytes())]).unwrap().scenario;
    let scenario = scenario.must_replace("    size_each: 8 GB\n", "") + "users: {staff: {count: 100, enter: erp}}";
    assert_says(&hadr::view::answer(&study_mean_times(&model(&scenario)), false), &["1 guest moves to hosts@dr"]);
}
