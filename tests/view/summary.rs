//! What the summary of a run must keep, and the width of text.

use crate::support::{SHIPPED_BASELINES, Says, assert_says, model};
use hadr::results::{Held, Report};
use hadr::{Study, view};
use hadr_core::phrase::length;
use hadr_results::estate;
use hadr_results::objective::note::{FeaturesBelow, Narrowed};
use hadr_view::TextStyle;

fn mean_times(text: &str) -> Report {
    Study::new(&model(text)).trials(0).without_annual_estimate().run().expect("a report")
}

/// The lines of a summary besides its objectives, failures and warnings. These reports have no annual estimate and no
/// variants, for which 8 of the 30 lines are left.
const FIXED_LINES: usize = 22;
/// The most lines of the reason for a miss, and of all caveats of an objective or one warning.
const REASON_LINES: usize = 5;
const CAVEAT_LINES: usize = 3;

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_shipped_summary_is_short_and_keeps_every_verdict_and_caveat() {
    for (path, report) in SHIPPED_BASELINES.iter() {
        let count = |held| report.objectives.iter().filter(|one| one.verdict == held).count();
        for width in [80, 100, 140] {
            let text = TextStyle::new(false).with_width(width).answer(report);
            assert!(text.lines().all(|line| length(line) <= width), "{}:\n{text}", path.display());
            if estate::is_estate(report) {
                assert_has_each_application(report, &text);
                continue;
            }
            let objectives = text.split("\n\n").find(|section| section.starts_with("OBJECTIVES")).unwrap_or_default();
            let rows = |word: &str| objectives.matches(&format!("\n  {word} ")).count();
            for (word, held) in [("PASS", Held::Met), ("FAIL", Held::Missed), ("UNTESTED", Held::Untested)] {
                assert_eq!(rows(word), count(held), "{text}");
            }
            for objective in &report.objectives {
                assert!(text.contains(&format!("  {}  ", objective.name)), "{text}");
                for note in &objective.notes {
                    if let Some(narrowed) = note.read::<Narrowed>() {
                        // Of the omitted failures, a summary has those that would miss the objective.
                        let above_limit = narrowed.unjudged_misses();
                        assert_says(&text, &Vec::from_iter(above_limit.first().map(String::as_str)));
                    } else if note.only_site().is_some() {
                        assert!(
                            text.says("No objective covers this.") || text.says("objectives cover this."),
                            "{text}"
                        );
                        // The headline names it too, as a single point of failure.
                        assert_eq!(text.matches("\n  the only site  ").count(), 1, "{text}");
                    } else if let Some(FeaturesBelow { has_conditions: false, .. }) = note.read() {
                        assert_says(&text, &["Not judged: "]);
                    } else {
                        assert_says(&text.to_lowercase(), &[&note.labeled(&note.text).to_lowercase()]);
                    }
                }
            }

            let unmet = report.objectives.len() - count(Held::Met);
            let caveats = report.objectives.iter().filter(|one| one.note.is_some()).count();
            let bases = report.objectives.iter().filter(|one| one.basis.is_some()).count();
            let most = FIXED_LINES + report.objectives.len() + REASON_LINES * unmet + CAVEAT_LINES * (caveats + bases);
            let is_warning = |line: &&str| line.starts_with("! ");
            let warnings = CAVEAT_LINES * text.lines().filter(is_warning).count();
            let is_table = |section: &&str| section.starts_with("IF THIS FAILS");
            let failures = text.split("\n\n").find(is_table).unwrap_or_default();
            // Besides its rows, the table has a heading, the only site, a note and who takes the load. Their further lines are indented.
            let most_rows = if report.objectives.is_empty() { 12 } else { 7 };
            assert!(failures.lines().filter(|line| !line.starts_with("    ")).count() <= most_rows + 4, "{text}");
            let table = failures.lines().count() + 1;
            assert!(
                text.lines().count() - table <= (most + warnings).min(30 + report.objectives.len() + 2 * bases),
                "{text}"
            );
        }
    }
}

/// In an estate, the verdicts are those of the services that its objectives name.
fn assert_has_each_application(report: &hadr::results::Report, text: &str) {
    let figures: Vec<_> = report.objectives.iter().flat_map(|objective| &objective.services).collect();
    for service in figures.iter().map(|figure| &figure.service) {
        let misses = figures.iter().any(|figure| figure.service == *service && figure.verdict == Held::Missed);
        let row = super::line(text, &format!("  {service}  "));
        assert!(row.starts_with(if misses { "FAIL" } else { "PASS" }), "{text}");
    }
    assert!(text.lines().count() <= FIXED_LINES + estate::applications(report).len(), "{text}");
}

#[test]
fn variants_take_a_column_each_and_the_advice_is_in_the_full_report() {
    let report = mean_times(
        "{hadr: 1, services: {web: {instances: 2, capacity_each: 80 users, cost_each: $100/year}},
          users: {staff: {count: 100, enter: web}}, objectives: {room: {utilization: 100%}},
          incidents: {fire: {crash: web/1, for: 1 h}},
          what_if: {three: {services: {web: {instances: 3}}}, busy: {users: {staff: {count: 120}}}}}",
    );
    let text = view::answer(&report, false);
    let variants = text.split("\n\n").find(|section| section.starts_with("DESIGNS")).expect(&text);
    assert_eq!(variants.matches('$').count(), 3, "{text}");
    assert_says(
        variants,
        &[
            "DESIGNS baseline three busy limit",
            "cost/year $200 $300 $200",
            "room 125% FAIL 63% 150% FAIL 100%",
            "verdict FAIL PASS FAIL",
            "“busy” overloads web (150%, at capacity for 5.9 h).",
        ],
    );
    for moved in ["Cheapest design", "EACH FAILURE", "2 servers"] {
        assert!(!text.says(moved) && view::full(&report, false).contains(moved), "{moved}\n{text}");
    }
}

#[test]
fn an_assumption_that_decides_a_verdict_stands_below_its_objective() {
    let report = mean_times(
        "{hadr: 1, places: {dc: {failures: {}}}, users: {staff: {count: 10, enter: db}}, people: {dba: {notice: 1 min}},
          services: {db: {instances: 2, failover: {decided_by: dba}}}, objectives: {back: {rto: 10 min}}}",
    );
    let text = view::answer(&report, false);
    assert_says(&text, &["1 min to notice + 10 min to decide (default)", "(people.dba.decide)"]);
    assert!(!text.contains("\n! back"), "{text}");
}

/// Names of every length put each figure at the end of a line in turn.
#[test]
fn no_figure_name_or_option_is_broken() {
    for letters in 1..28 {
        let name = format!("the {} fails", "x".repeat(letters));
        let report = mean_times(&format!(
            "{{hadr: 1, services: {{web: {{instances: 4, capacity_each: 300 requests/s}}}},
              users: {{clients: {{rate: 1000 requests/s, enter: web}}}}, incidents: {{{name}: {{crash: web, for: 1 h}}}}}}"
        ));
        let timeline = view::timeline(&report, None, false, false).expect("a timeline");
        let summary = view::answer(&report, false);
        assert_says(&summary, &["how often requests/s down for", "web 4.8 a year 250 26 s"]);
        assert_says(&summary, &[&format!("“{name}” 1,000 1 h")]);
        assert_says(super::line(&summary, "“the"), &[&name]);
        for text in [summary, timeline, TextStyle::new(false).full(&report)] {
            for (line, next) in text.lines().zip(text.lines().skip(1)) {
                let unit = next.split([' ', ',', '.', ';']).find(|word| !word.is_empty());
                assert!(!matches!(unit, Some("requests/s" | "s" | "min" | "h")), "{line}\n{next}");
                assert!(line.matches('"').count().is_multiple_of(2), "{line}\n{next}");
            }
        }
    }
}

/// Four servers that each fail once in 40 years fail once in 10.
#[test]
fn equal_incidents_are_named_in_their_row_and_equal_servers_add_their_rates() {
    let incidents: Vec<String> = (1..=8).map(|number| format!("fire {number}: {{crash: web/1, for: 1 h}}")).collect();
    let report = mean_times(&format!(
        "{{hadr: 1, places: {{dc: {{failures: {{}}}}}}, services: {{web: {{instances: 4, mtbf: 40 years}}}},
          users: {{staff: {{count: 100, enter: web}}}}, incidents: {{{}}}}}",
        incidents.join(", ")
    ));
    let text = view::answer(&report, false);
    assert_says(&text, &["web 1 in 10 years 25 26 s", "“fire 1”, “fire 2”, “fire 3” and 5 more have the same effect."]);
}

#[test]
fn users_and_messages_move_separately() {
    let report = mean_times(
        "{hadr: 1, services: {db: {instances: 2, failover: patroni}},
          users: {staff: {count: 12000, enter: db}, orders: {rate: 40 messages/s, enter: db}}}",
    );
    let text = view::timeline(&report, Some("primary db/1"), false, false).expect("a timeline");
    assert_says(&text, &["12,000 users moved from db/1", "40 messages/s moved from db/1"]);
    assert!(!text.contains("12,040"), "{text}");
    let text = view::topology(&report, None, false).expect("a topology");
    assert!(text.contains("in use") && !text.contains("12,040"), "{text}");
    let diagram = view::mermaid(&report, None).expect("a diagram");
    assert!(diagram.contains("db") && !diagram.contains("12,040"), "{diagram}");
}

#[test]
fn a_caveat_of_several_passes_is_said_once_and_a_harmless_one_only_in_full() {
    let report = mean_times(
        "{hadr: 1, places: [amsterdam, barcelona, copenhagen, dusseldorf, edinburgh],
          services: {web: {in: [amsterdam, barcelona, copenhagen, dusseldorf, edinburgh]}},
          users: {staff: {count: 10, enter: web}},
          objectives: {quick: {rto: 1 h, after: site amsterdam}, slow: {rto: 2 h, after: site amsterdam}}}",
    );
    let text = view::verdict(&report, false);
    assert_eq!(text.matches("judged only").count(), 1, "{text}");
    assert_says(&text, &["it is judged only after site amsterdam. That holds for “quick” and “slow”."]);
    assert!(!view::answer(&report, false).says("Not covered"), "{text}");
    assert_says(&view::full(&report, false), &["edinburgh"]);
}

#[test]
fn a_data_loss_names_its_service_if_several_have_data() {
    let report = mean_times(
        "{hadr: 1, places: [main, dr], users: {staff: {count: 10, enter: orders, needs: logs}},
          services: {orders: {in: [main, dr], failover: {decided_by: on-call, replication: {asynchronous: {lag: 5 min}}}},
                     logs: {in: [main, dr], failover: {decided_by: on-call, replication: {asynchronous: {lag: 9 min}}}}},
          objectives: {kept: {rpo: 1 min, of: orders, after: disaster}}}",
    );
    assert_says(&view::timeline(&report, None, false, false).unwrap(), &["data loss 9 min (logs)"]);
    assert_says(&view::plan(&report, None, &[]).unwrap(), &["data loss 9 min (logs)"]);
}

/// The store fails over in 10 + 20 s. The four web servers that are left refuse 200 requests/s for minutes.
#[test]
fn a_move_does_not_wait_for_the_autoscaler_of_its_callers() {
    let report = mean_times(
        "
hadr: 1
places: {east: {zones: 3}}
services:
  web:
    instances: 6
    capacity_each: 1000 requests/s
    autoscale: {max: 9, target: 70%, delay: 5 min}
    overload: refuse
    health_check: {noticed_after: 20 s}
    needs: {store: {load: 50%}}
  store:
    instances: 3
    capacity_each: 1200 requests/s
    failover: {detect: {noticed_after: 10 s}, promotion: 20 s, partitions: {count: 12, copies: 3}}
users: {fans: {rate: 4200 requests/s, enter: web}}
objectives: {room: {utilization: 100%, after: zone}}
",
    );
    let timeline = view::timeline(&report, Some("zone east-a"), false, false).expect("a timeline");
    assert_says(&timeline, &["moved from store/1 to store/2-3, the last after 30 s"]);
    assert_says(super::line(&view::answer(&report, false), "  store  "), &["58%", "88%"]);
}
