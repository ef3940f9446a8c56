//! Views that show one thing agree on it, or say what each of them counts.

use super::line;
use super::svg::Svg;
use crate::support::{assert_omits, assert_says, model, read_text, study_mean_times};
use hadr::view::chart::{self, Chart, Format};
use hadr::{Model, Report, Study, view};

fn template(name: &str) -> Model {
    model(&read_text(format!("src/hadr/cli/templates/{name}.yaml"))).without_variants()
}

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

/// `east` searches in an index that is down 1% of the time, and `west` in one that is down 0.1%, or 0.5% in the variant.
/// Both are degraded 2% of the time.
#[test]
fn the_table_of_designs_names_the_user_group_and_what_is_degraded() {
    let text = "
hadr: 1
places: [a, b]
services:
  web: {in_each: [a, b], sla: 99.99%, needs: {cache: {then: limited}}}
  cache: {in_each: [a, b], sla: 98%}
  index: {in_each: {a: {sla: 99%}, b: {sla: 99.9%}}}
features: {search: {needs: index}}
users: {east: {count: 10, enter: web@a}, west: {count: 10, enter: web@b}}
what_if: {cheap: {services: {index: {in_each: {b: {sla: 99.5%}}}}}}
study: {year: {trials: 4, sampling: plain}}
";
    let text = view::full(&Study::new(&model(text)).trials(0).threads(1).run().unwrap(), false);
    let (_, table) = text.split_once("DOWNTIME / RECOVERY").unwrap();
    let (table, legend) = table.split_once("\n\n").unwrap();
    assert_says(table, &["east, search", "east, down or degraded"]);
    assert_omits(table, &["full service"]);
    assert_says(legend, &["of the named user group"]);
}

#[test]
fn the_availability_chart_does_not_call_default_rates_partly_assumed() {
    let report = Study::new(&template("pool")).trials(0).run().unwrap();
    let words = Svg::new(chart(&report).availability(false)).words();
    assert_says(&words, &["default"]);
    assert_omits(&words, &["partly"]);

    let stated = "{hadr: 1, places: {dc: {failures: {}}}, services: {web: {mtbf: 1 year, mttr: 1 h}},
        users: {staff: {count: 10, enter: web}}, study: {year: {trials: 2}}}";
    let report = Study::new(&model(stated)).trials(0).run().unwrap();
    assert_omits(&Svg::new(chart(&report).availability(false)).words(), &["default"]);
}

#[test]
fn a_standby_that_takes_the_whole_load_is_a_rise() {
    for name in ["availability-group", "data-guard", "log-shipping", "shared-disk"] {
        let report = study_mean_times(&template(name));
        let moved = report.redistribution.iter().find(|load| load.when.starts_with("leader")).unwrap();
        let words = Svg::new(chart(&report).load(Some(&moved.when))).words();
        assert_says(&words, &[" from 0"]);
        assert_omits(&words, &["no load rises"]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_front_end_of_the_flagship_gains_load_before_anyone_signs_in() {
    let report = study_mean_times(&model(&read_text("scenarios/lync-paired-datacenters.yaml")).without_variants());
    let load = report.redistribution.iter().find(|load| load.when == "site lisbon").unwrap();
    let pool = load.pools.iter().find(|pool| pool.pool == "front-end@porto").unwrap();
    // The pool is given up after 5 min. Until then, eight servers have their own 25,000 users.
    assert!(
        pool.series.iter().filter(|point| point.at < 300.0).all(|point| (point.load_per_server - 3125.0).abs() < 1e-6)
    );
    assert!(pool.series.windows(2).filter(|ends| ends[1].at < 3600.0).all(|ends| ends[0].load <= ends[1].load + 1e-6));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_level_of_zero_says_why_it_is_no_single_point_of_failure() {
    for (name, service, remark) in [
        ("replicated-vms", "  app ", "but it has no failures of its own"),
        ("availability-group", "  file-share ", "but users do not notice"),
    ] {
        let text =
            hadr_view::TextStyle::new(false).with_width(120).full(&Study::new(&template(name)).stress().unwrap());
        let (_, table) = text.split_once("FAILURES TOLERATED").unwrap();
        assert_says(line(table, service), &["N+0", remark]);
        assert_says(&text, &["none found among what can fail"]);
    }
}

#[test]
fn down_is_violet_and_a_miss_is_red_in_charts_the_diagram_and_the_replay() {
    const DOWN: &str = "#7446A3";
    const FAIL: &str = "#A51C30";
    let text = "{hadr: 1, services: {web: {mttr: 4 h}}, users: {staff: {count: 10, enter: web}}, objectives: {back: {rto: 1 h}}}";
    let report = study_mean_times(&model(text));
    let picture = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    assert_says(&picture(chart(&report).failure(Some("web/1")).unwrap()), &[DOWN, FAIL]);
    let diagram = picture(chart::topology(&report, Some("web/1"), Format::Svg).unwrap());
    assert_says(&diagram, &[DOWN]);
    assert_omits(&diagram, &[FAIL]);

    let theme = read_text("src/view/page/theme.css").to_uppercase();
    assert_says(&theme, &[&format!("--VIOLET: {DOWN}"), &format!("--RED: {FAIL}")]);
    let rules = read_text("src/view/page/player/player.css");
    for rule in rules.lines().filter(|rule| rule.contains("\"down\"") || rule.contains(".down")) {
        assert_omits(rule, &["--red", "--rose"]);
    }
    assert_says(line(&rules, ".pill[data-state=\"down\"]"), &["--violet"]);
    assert_says(line(&rules, ".objective.missed"), &["--red"]);
}
