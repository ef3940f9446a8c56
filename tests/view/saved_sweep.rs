//! The page of a saved sweep, whose verdicts and most charts are those of its first design.

use super::charts::sizes;
use super::svg::Svg;
use crate::support::{assert_omits, assert_says};
use hadr::live::Workspace;
use serde_json::Value;

const FIRST_DESIGN: &str = "web instances = 3";
const ON_A_SLIDE: &str = "design: 3 web servers";

fn answer(route: &str) -> Value {
    let body = Workspace::of_result("sweep.json", &sizes()).answer(route, "").render().body;
    serde_json::from_slice(&body).expect("JSON")
}

/// With three and with four servers, the utilization is above its limit.
#[test]
fn the_headline_names_its_design_and_counts_all_that_fail() {
    let expected = format!("{FIRST_DESIGN}: 2 of 2 objectives missed. 2 of 4 designs fail.");
    assert_eq!(answer("study")["explanation"]["tally"], expected);
}

#[test]
fn the_sweep_comes_first_and_each_chart_of_one_design_names_it() {
    let charts = answer("charts");
    assert_eq!(charts[0]["kind"], "sweep");
    let mut of_one_design = Vec::new();
    for chart in charts.as_array().expect("charts") {
        let kind = chart["kind"].as_str().expect("a kind");
        let words = Svg(chart["svg"].as_str().expect("a picture").into()).words();
        if ["sweep", "designs", "cost", "availability"].contains(&kind) {
            assert_omits(&words.to_lowercase(), &[ON_A_SLIDE]);
        } else {
            assert_says(&words.to_lowercase(), &[ON_A_SLIDE]);
            of_one_design.push(kind);
        }
    }
    assert_says(&of_one_design.join(" "), &["objectives", "losses", "diagram"]);
}
