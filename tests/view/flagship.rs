//! The flagship's first screen and report, and its images in the README.

use super::line;
use super::svg::Svg;
use crate::support::{assert_omits, assert_says, assert_snapshot, model, read_text, study_mean_times};
use hadr::view::chart::{self, Chart, Format};
use hadr::{Study, view};
use std::path::Path;

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_flagship_meets_its_objectives_on_failures() {
    let baseline = model(&read_text(FLAGSHIP)).without_variants();
    let report = Study::new(&baseline).without_annual_estimate().run().expect("a report");
    let text = hadr_view::TextStyle::new(false).with_width(100).answer(&report);
    for (objective, result) in [
        ("failback in 90 min", "from the decision 80 min"),
        ("calls within 10 min", "recovery 8.1 min"),
        ("pool failover in 30 min", "from the decision 22 min"),
        // The promotion takes 5 s, and 25,000 users sign in at 8 x 20 a second.
        ("planned move", "recovery 2.7 min"),
        ("data loss within 30 min", "data loss 2.5 min"),
        ("back end within 5 min", "recovery 13 s"),
    ] {
        assert_says(&text, &[&format!("PASS {objective} {result}")]);
    }
    // 25,000 and then 50,000 users share 8 servers.
    assert_says(&text, &["front-end@porto, and the load per server rises from 3,125 to 6,250", "47% → 94%"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_flagship_shows_what_each_mechanism_is_worth() {
    let report = Study::new(&model(&read_text(FLAGSHIP))).run().expect("a report");
    for objective in &report.objectives {
        assert_eq!(objective.conditions.as_deref(), Some(&[][..]), "{}", objective.name);
    }

    let chart = Chart::new(&report, Format::Svg);
    let images = [
        ("availability", chart.availability(false)),
        ("failure", chart.failure(Some("site lisbon"))),
        ("load", chart.load(Some("site lisbon"))),
        ("topology", chart::topology(&report, None, Format::Svg).map_err(|error| error.to_string())),
    ];
    for (name, svg) in images {
        assert_snapshot(Path::new(&format!("docs/images/lync-{name}.svg")), &String::from_utf8(svg.unwrap()).unwrap());
    }

    let availability = Svg::new(chart.availability(false));
    assert_says(&availability.title(), &["meet their targets; downtime of conferences is 7.2 h a year"]);
    assert_says(&availability.words(), &["calls target 99.999%", "2.7 min, meets", "7.7 min, meets"]);
    assert_eq!(Svg::new(chart.causes()).title(), "Lisbon's files server stops “conferences” for 7.1 h a year");
    assert_eq!(Svg::new(chart.load(None)).title(), "If Lisbon fails, Porto's front ends go from 47% to 94%");
    assert_says(
        &Svg::new(chart.objectives()).words(),
        &[
            "22 min from the decision",
            "80 min from the decision",
            "13 s meets target 5 min",
            "No target covers conferences",
        ],
    );

    let unpaired = model(&read_text(FLAGSHIP)).variant("no pairing").unwrap();
    let failure = Chart::new(&study_mean_times(&unpaired), Format::Svg).failure(Some("site porto"));
    assert_says(&Svg::new(failure).words(), &["none of the 7,500 users sent to Lisbon's directors is served"]);

    let timeline = String::from_utf8(chart.timeline(Some("Lisbon is lost")).unwrap()).unwrap();
    assert_says(&timeline, &["full service after 97 min", "Failback: down for 2.7 min, full service after 80 min"]);

    let text = view::answer(&report, false);
    let first_lines = Vec::from_iter(text.lines().take(2)).join("\n");
    let failures = text.split("\n\n").find(|section| section.starts_with("IF THIS FAILS")).expect(&text);
    for excerpt in [&first_lines, failures] {
        assert!(read_text("README.md").contains(excerpt), "the README should show:\n{excerpt}");
    }
    assert!(text.lines().all(|line| !line.trim_start().trim_start_matches('…').contains('…')), "{text}");
    assert_says(&text, &["Single point of failure: files.", "Not judged: conferences down", "main cause files@"]);
    let sections = ["IF THIS FAILS", "OBJECTIVES", "NOT FROM YOUR FILE", "DESIGNS"];
    assert!(sections.map(|heading| text.find(heading).expect(heading)).is_sorted(), "{text}");
    assert_omits(&text, &["*", "DECIDING", "typical"]);
    assert!(line(&text, "8 of 8").starts_with("PASS"), "{text}");
    let grid = hadr_view::TextStyle::new(false).with_width(140).answer(&report);
    let (_, grid) = grid.split_once("\nDESIGNS").expect("the variants");
    assert_says(line(grid, "  verdict  "), &["PASS FAIL FAIL FAIL FAIL"]);
    // Without a witness, the worst failure comes off duty: a call-in of 1 h, 5 min to notice and 10 min to decide.
    assert_says(line(grid, "  back end within 5 min  "), &["75 min FAIL"]);
    // Its question: which objectives are missed, and how long are calls and presence down?
    for objective in ["calls within 10 min", "pool failover in 30 min", "presence 99.99%"] {
        assert_says(line(grid, &format!("  {objective}  ")), &["FAIL"]);
    }
    // 25,000 and then 50,000 users share 8 servers.
    assert_says(&text, &["47% → 94%", "25,000 users move from front-end@lisbon to front-end@porto"]);
    assert!(text.lines().count() <= 77, "{text}");
    let full = hadr_view::TextStyle::new(false).overview(&report);
    assert_says(&full, &["meets all objectives: baseline"]);
    assert!(full.lines().count() < 1100, "{}", full.lines().count());

    let page = view::page(&report);
    let parts = ["8 of 8 objectives met", "IF THIS FAILS", "4 of 5 designs fail", "Top risks"];
    assert!(parts.map(|part| page.find(part).expect(part)).is_sorted());
    assert!(page.split("Top risks").nth(1).unwrap().split("<td>").nth(1).unwrap().starts_with("files@"));
}
