//! The first screen of the HTML report. `tests/browser/report.js` checks how it looks.

use super::examples::{ERP, compared, mean_times, pool};
use crate::support::{MustReplace, assert_says};
use hadr::{Report, view};

fn markup(report: &Report) -> String {
    let page = view::page(report);
    page[page.find("<header").expect("a first screen")..page.find("</header>").expect("its end")].to_owned()
}

/// Its words, without markup.
pub fn text(report: &Report) -> String {
    let markup = markup(report);
    let words = markup.split('<').filter_map(|part| part.split_once('>')).flat_map(|(_, text)| text.split_whitespace());
    words.collect::<Vec<_>>().join(" ")
}

/// The length of the bar in the row with this name, in percent. The limit is at 50.
fn bar(report: &Report, name: &str) -> f64 {
    let markup = markup(report);
    let row = markup.split("<li ").find(|row| row.contains(&format!("<b>{name}"))).expect(name);
    let (_, length) = row.split("</li>").next().unwrap().rsplit_once("--length:").expect("a bar");
    length.split('%').next().unwrap().parse().expect("a number")
}

/// 1,200 users move to 2 servers for 400 each. They wait for 905 s, and the copy lags by 30 s.
#[test]
fn it_says_whether_the_design_passes_why_not_and_what_each_failure_does() {
    let text = text(&mean_times(ERP));
    let parts = ["FAIL 1 of 3 objectives missed", "FAIL writes", "3 times the limit", "PASS back"];
    assert!(parts.map(|part| text.find(part).expect(&text)).is_sorted(), "{text}");
    let (effects, _) = text.split_once("FAIL writes").expect(&text);
    let (table, chart) = effects.split_once("If dc1 fails:").expect(&text);
    assert_says(table, &["IF THIS FAILS", "1,200", "15 min", "0% → 150%"]);
    assert_says(chart, &["1,200 users", "15 min", "move to the app servers in dc2", "0% → 150%"]);
    assert_says(&text, &["UNTESTED sla", "No year was simulated", "Overload"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_bar_is_to_scale_up_to_its_limit_and_longer_for_a_larger_miss() {
    let with_rpo = |limit: &str| bar(&mean_times(&ERP.must_replace("rpo: 10 s", &format!("rpo: {limit}"))), "writes");
    let lengths = ["2 min", "1 min", "28 s", "10 s", "1 s"].map(with_rpo);
    assert_eq!(lengths[..2], [12.5, 25.0]);
    assert!(lengths[2] > 50.0 && lengths.is_sorted_by(|a, b| a + 10.0 < *b), "{lengths:?}");
}

#[test]
fn a_bar_grows_with_its_result_and_reaches_the_middle_at_the_limit() {
    let mut report = mean_times(ERP);
    for (share_of_limit, length) in [(0.0, 0.0), (0.5, 25.0), (1.0, 50.0), (2.0, 75.0), (f64::INFINITY, 100.0)] {
        let rpo = report.objectives.iter_mut().find(|objective| objective.name == "writes").expect("an RPO");
        rpo.value = share_of_limit * rpo.limit;
        assert_eq!(bar(&report, "writes"), length);
    }
}

#[test]
fn a_caveat_stays_beside_its_verdict() {
    let markup = markup(&mean_times(&ERP.must_replace("rpo: 10 s", "rpo: 10 s, after: instance")));
    let row = markup.split("<li ").find(|row| row.contains("<b>writes</b>")).expect("a row");
    assert_says(row.split("</li>").next().unwrap(), &["PASS", "dc1", "30 s"]);
}

/// After one failure, 3,000 users load 3 servers to 100%, and 5 servers to 60%.
#[test]
fn a_comparison_shows_each_design_against_its_limit() {
    let report = compared(vec![("small".into(), Vec::new(), pool(4)), ("large".into(), Vec::new(), pool(6))]);
    assert_says(&text(&report), &["DESIGNS small large limit headroom 100% FAIL 60% 80%"]);
}

#[test]
fn without_objectives_the_failures_take_their_place() {
    let text = text(&mean_times("{hadr: 1, services: {web: {mttr: 3 h}}, users: {staff: {count: 25, enter: web}}}"));
    assert_says(&text, &["No objectives", "IF THIS FAILS", "25 users", "3 h"]);
    assert!(!text.contains("PASS"), "{text}");
}

/// 1,200 users move to 2 servers for 400 each.
#[test]
fn an_overload_that_misses_an_objective_keeps_its_line() {
    let judged = ERP.must_replace("objectives:\n", "objectives:\n  room: {utilization: 100%}\n");
    let text = text(&mean_times(&judged));
    assert_says(&text, &["FAIL room app@dc2 at 150%"]);
    assert_says(&text, &["Overload: app@dc2 at 150% after site dc1 fails; over capacity for 14 h."]);
}

#[test]
fn a_sweep_says_which_design_has_the_verdict() {
    let design =
        |servers| (format!("{servers}"), vec![("services.web.instances", format!("{servers}"))], pool(servers));
    let text = text(&compared(vec![design(3), design(4), design(6)]));
    assert_says(&text, &["This design: web instances = 3", "2 of 3 designs fail."]);
}
