//! Text, Markdown, HTML and charts of a report. `tests/fixtures/reports` has saved reports and their expected output;
//! `HADR_RENEW=1 cargo test --test main view:: -- --include-ignored` rewrites the output, for review.

#[cfg(feature = "charts")]
mod adjacent_figures;
mod affected_users;
#[cfg(feature = "charts")]
mod against;
mod agreement;
mod applications;
#[cfg(feature = "charts")]
mod availability_chart;
mod basis;
#[cfg(feature = "charts")]
mod capacity_chart;
#[cfg(feature = "charts")]
mod chart_cases;
#[cfg(feature = "charts")]
mod chart_subjects;
#[cfg(feature = "charts")]
mod chart_verdicts;
#[cfg(feature = "charts")]
mod charts;
mod comparisons;
#[cfg(feature = "charts")]
mod deciding;
mod effects;
mod elapsed_time;
#[cfg(feature = "charts")]
mod estate_pictures;
mod examples;
mod failed_attempts;
#[cfg(feature = "charts")]
mod failure_chart;
#[cfg(feature = "charts")]
mod figures;
mod first_page;
#[cfg(feature = "charts")]
mod flagship;
mod grid;
#[cfg(feature = "charts")]
mod headline;
#[cfg(feature = "charts")]
mod hidden_misses;
#[cfg(feature = "charts")]
mod list_charts;
#[cfg(feature = "charts")]
mod load_chart;
#[cfg(feature = "charts")]
mod losses_chart;
#[cfg(feature = "charts")]
mod moment;
mod offered_load;
#[cfg(feature = "charts")]
mod one_answer;
mod open_questions;
#[cfg(feature = "charts")]
mod opening;
#[cfg(feature = "charts")]
mod outline;
#[cfg(feature = "charts")]
mod overrides;
mod plan;
#[cfg(feature = "charts")]
mod pptx;
mod readings;
mod remarks;
#[cfg(feature = "charts")]
mod requests;
#[cfg(feature = "charts")]
mod same_meaning;
#[cfg(feature = "charts")]
mod saved_sweep;
mod screens;
#[cfg(feature = "charts")]
mod slide_rules;
#[cfg(feature = "charts")]
mod slides;
mod spelling;
#[cfg(feature = "charts")]
mod standalone;
mod starts;
mod summary;
#[cfg(feature = "charts")]
mod svg;
mod table;
#[cfg(feature = "charts")]
mod titles;
mod topology;
mod user_counts;
mod verdicts;
mod wording;
mod workbook;

use crate::support::{RunOptions, assert_says, assert_snapshot, designs, read_text, run};
use hadr::results::{Comparison, Kind, Loss, Metric, Report, Row};
use hadr::view;
use hadr_results::figure::failure_id::{FailureId, Role};
use std::path::Path;

/// A saved report from `tests/fixtures/reports`.
fn report(name: &str) -> Report {
    saved(&format!("tests/fixtures/reports/{name}.json"))
}

fn saved(path: &str) -> Report {
    serde_json::from_str(&read_text(path)).expect("a report")
}

#[track_caller]
fn assert_output(file: &str, text: &str) {
    assert_snapshot(&Path::new("tests/fixtures/reports").join(file), text);
}

/// The first line of `text` that contains `words`.
fn line<'a>(text: &'a str, words: &str) -> &'a str {
    text.lines().find(|line| line.contains(words)).unwrap_or_else(|| panic!("no `{words}` in:\n{text}"))
}

#[test]
fn the_summary_fits_one_screen() {
    let files = ["one-pool", "patroni", "web-shop", "lync"].map(|name| (name, report(name)));
    for (name, report) in files.into_iter().chain([("company", company(300))]) {
        let text = view::answer(&report, false);
        assert_output(&format!("{name}.txt"), &text);
        assert!(text.lines().count() <= 40, "{name} is too long");
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{name} is too wide");
    }
}

/// The report of a scenario's baseline, with the comparison of its variants.
fn simulate(text: &str) -> Report {
    let title = |name: &str| if name.is_empty() { "as it is".into() } else { name.to_owned() };
    let mut reports: Vec<_> =
        designs(text).iter().map(|design| (title(&design.name), run(design, &RunOptions::default()))).collect();
    let comparison = (reports.len() > 1).then(|| Comparison::new(&reports, 60.0));
    Report { comparison, ..reports.remove(0).1 }
}

#[test]
fn a_failure_of_many_user_groups_is_one_finding_and_each_has_a_cause() {
    let users: String = (0..70).map(|number| format!("  team-{number}: {{count: 10, enter: web}}\n")).collect();
    let report = simulate(&format!("hadr: 1\nservices: {{web: {{}}}}\nusers:\n{users}"));
    let findings: Vec<&str> = report.findings.iter().map(|finding| &*finding.text).collect();
    assert_eq!(
        findings,
        [
            "instance web/1: 700 users (team-0 and 69 other groups) down until the repair; web is down, and has no second instance"
        ]
    );
    assert_eq!(report.rows.iter().filter(|row| row.because.as_deref() == Some("web")).count(), 70);
}

#[test]
fn each_of_many_dependencies_affects_users() {
    let needs: Vec<String> = (0..70).map(|number| format!("part-{number}")).collect();
    let parts: String = needs.iter().map(|name| format!("  {name}: {{instances: 2}}\n")).collect();
    let start = "hadr: 1\nstudy: {year: {trials: 2}}\nusers: {staff: {count: 10, enter: web}}";
    let report = simulate(&format!("{start}\nservices:\n  web: {{needs: {needs:?}}}\n{parts}"));
    assert_eq!(report.rows.iter().filter(|row| row.metric == Metric::Out && row.value == 5.0).count(), 70);
}

#[test]
fn detailed_views_match_their_snapshots() {
    let report = report("lync");
    assert_output("lync.full.txt", &view::full(&report, false));
    assert_output("lync.assumed.txt", &view::assumed(&report, false));
    assert_output(
        "lync.timeline.txt",
        &view::timeline(&report, None, false, false).expect("the worst failure has a timeline"),
    );
    assert_output("patroni.csv", &view::csv(&self::report("patroni")));
}

#[test]
fn two_sites_are_listed_and_sixty_are_merged() {
    let text = view::full(&report("lync"), false);
    assert!(line(text.split_once("EACH FAILURE").unwrap().1, "  site porto").contains("1,600"));
    let summary = hadr_view::TextStyle::new(false).with_width(200).answer(&company(300));
    // The head office has 50 times the users of any branch, so it keeps its own row.
    assert_says(&summary, &["site site-0 1,410,150 14 h", "site site-1, site-2, site-4 and 33 more ≤ 25,590 14 h"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_overload_in_normal_operation_is_not_attributed_to_a_failure() {
    let report = simulate(
        "{hadr: 1, places: [north, south], services: {
            web: {in: north, instances: 2, capacity_each: 1000 users, overload: serve, needs: orders},
            orders: {in: [north, south], failover: patroni, capacity_each: 1000 users, overload: serve},
            shop: {in: south}},
            users: {staff: {count: 4000, enter: web}, clerks: {count: 20, enter: orders},
                    visitors: {count: 10, enter: shop}}}",
    );
    let text = view::full(&report, false);
    assert!(!line(&text, "primary orders/1").contains('%'), "{text}");
    assert!(line(&text, "  instance web/1").contains("400%"), "{text}");
    // Only the primary takes writes, so more instances would not help the database.
    for path in ["services.web.instances", "services.orders.capacity_each"] {
        let findings: Vec<_> = report.findings.iter().filter(|one| one.key == path).collect();
        assert!(findings.len() == 1 && findings[0].text.contains("in normal operation: "), "{findings:?}");
    }
    // The link matters only while the primary is in the other site.
    assert!(line(&text, "once orders has moved to south").contains("link"), "{text}");
    assert!(text.contains("link north to south: no impact alone, but"), "{text}");
    let timeline = view::timeline(&report, Some("site north"), false, false).expect("it has a timeline");
    assert!(timeline.replace('\n', " ").contains("4,020 users down for 28 s, 4,000 of them for 14 h"), "{timeline}");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_outage_until_the_repair_is_highlighted() {
    let text = view::full(&company(300), false);
    assert!(line(text.split_once("EACH FAILURE").unwrap().1, "site site-0  ").starts_with("! "));
    assert!(view::full(&company(300), true).contains("\x1b[1;31m! site site-0"));
    assert!(!view::full(&report("lync"), false).split_once("EACH FAILURE").unwrap().1.contains("\n! site"));
}

#[test]
fn scripted_incidents_follow_the_single_failures() {
    let mut report = report("web-shop");
    for (when, name) in [("site eu-west", "fire in the west"), ("instance orders/2", "a quiet night")] {
        let rows: Vec<Row> = report.rows.iter().filter(|row| row.when == when).cloned().collect();
        report.rows.extend(rows.into_iter().map(|row| Row { when: name.into(), ..row }));
        report.losses.push(Loss { lasts: 50_400.0, ..Loss::incident(name.into()) });
    }
    let text = view::full(&report, false);
    let (_, each) = text.split_once("\nEACH FAILURE").expect("a heading");
    assert_says(line(each, "fire in the west"), &["40,000 15 min"]);
    assert!(line(each, "a quiet night").ends_with(" 0"), "{each}");
    let summary = hadr_view::failures(&report, false);
    assert!(summary.find("  orders primary").expect(&summary) < summary.find("… ").expect(&summary), "{summary}");
    assert_says(&summary, &["“fire in the west” has the same effect."]);
}

#[test]
fn omitted_rows_are_counted() {
    let mut report = report("lync");
    for failure in report.losses.clone() {
        // Failures that differ in kind or in their longest phase are not merged into one row.
        for reason in 0..3 {
            let name = format!("{} {reason}", failure.name);
            let wait = Row {
                when: name.clone(),
                because: Some(format!("reason {reason}")),
                ..row("lisbon", Metric::Waiting, 9.0, "s")
            };
            report.rows.extend([wait, Row { when: name.clone(), ..row("lisbon", Metric::Out, 9.0, "users") }]);
            report.losses.push(Loss { id: failure.id.followed_by(&format!(" {reason}")), name, ..failure.clone() });
        }
    }
    let text = view::answer(&report, false);
    assert!(text.lines().count() <= 46 && text.contains(" more: see --full"), "{text}");
}

#[test]
fn a_narrowly_missed_objective_shows_more_digits() {
    let text = view::full(&report("web-shop"), false);
    assert!(line(&text, "shop open again").contains("15.1 min, target 15 min"));
}

#[test]
fn zero_observed_downtime_is_reported_as_a_bound() {
    let mut report = Report::default();
    report.rows.push(Row { interval: Some((0.0, 1e-4)), ..row("staff", Metric::Unavailability, 0.0, "1") });
    let text = view::answer(&report, false);
    let line = line(&text, "staff");
    assert!(line.contains("under 53 min") && line.contains("over 99.99%"), "{line}");
}

#[test]
fn a_misspelled_failure_gets_a_suggestion() {
    let report = report("lync");
    let timeline = |when| view::timeline(&report, Some(when), false, false);
    assert!(timeline("LINK").is_ok_and(|text| text.contains("link lisbon to porto fails for 12 h: no users affected")));
    assert_eq!(timeline("site lisbo"), timeline("site lisbon"));
    assert!(timeline("site lisabon").is_err_and(|text| text.contains("did you mean `site lisbon`")));
    assert!(timeline("fire").is_err_and(|text| text.contains("there are `instance director@lisbon/1`")));
}

#[test]
fn names_cannot_inject_terminal_escapes() {
    let mut report = report("one-pool");
    report.title = "one\x1b[2J\ntwo".into();
    report.losses[0].name = "\x1b]0;three\x07".into();
    let all = [view::answer(&report, false), view::full(&report, false), view::assumed(&report, false)].concat();
    assert!(!all.contains(['\x1b', '\x07']) && all.contains("one [2J two\n"));
}

#[test]
fn infinite_values_survive_a_json_round_trip() {
    let mut report = report("patroni");
    report.losses[0].lasts = f64::INFINITY;
    report.rows[0].value = f64::INFINITY;
    let again: Report = serde_json::from_str(&view::json(&report)).expect("it is a report");
    assert!(again == report);
}

#[cfg(feature = "charts")]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_html_report_is_self_contained_and_starts_with_the_summary() {
    for report in [report("web-shop"), report("lync"), company(300), Report::default()] {
        let page = view::page(&report);
        for target in page.split("href=\"#").skip(1).filter_map(|rest| rest.split('"').next()) {
            // A link to the content of a section opens it.
            let section = target.trim_suffix("-content");
            let (_, rest) = page.split_once(&format!("<section id=\"{section}\"")).expect(target);
            let (content, _) = rest.split_once("</section>").expect(target);
            assert!(section == target || content.contains(&format!(" id=\"{target}\"")), "no {target} in its section");
        }
        let mut page = page;
        for inside in ["href=\"#", "url(#", "<script>", "<script id=", "\"http://www.w3.org/2000/svg\", tag"] {
            page = page.replace(inside, "");
        }
        for outside in ["src=", "href=", "url(", "@import", "://", "<script", "fetch("] {
            assert!(!page.contains(outside), "{outside} in the page of {}", report.title);
        }
    }
    let page = view::page(&report("web-shop"));
    let parts =
        ["1 of 2 objectives missed", "IF THIS FAILS", "Top risks", "Key assumptions", "<h2>Sources and assumptions"];
    let places: Vec<_> = parts.iter().map(|part| page.find(part).unwrap_or_else(|| panic!("no `{part}`"))).collect();
    assert!(places.is_sorted(), "{places:?}");
}

#[cfg(feature = "charts")]
#[test]
fn names_cannot_inject_html() {
    let mut report = report("one-pool");
    let evil = "<script>x</script><img src=x>";
    report.title = evil.into();
    report.losses[0].name = evil.into();
    for row in &mut report.rows {
        row.of = evil.into();
    }
    for curve in report.courses.iter_mut().flat_map(|course| &mut course.users) {
        curve.of = evil.into();
    }
    let page = view::page(&report);
    assert!(page.contains("&lt;script") && !page.contains("<script>x") && !page.contains("<img"), "{page}");
    // The data and the script of the replay.
    assert!(page.matches("<script").count() <= 2);
}

#[test]
fn the_markdown_summary_matches_its_snapshot_and_escapes_names() {
    assert_output("web-shop.md", &view::markdown(&report("web-shop")));
    let mut report = report("one-pool");
    report.losses[0].name = "a|b".into();
    assert!(view::markdown(&report).contains("a\\|b"));
}

/// A synthetic report of a large system. Each service has its own user group, and all depend on `site-0`.
fn company(services: usize) -> Report {
    let mut report = Report { title: format!("A company with {services} services"), ..Report::default() };
    let mut add_failure = |kind: Kind, of: String, any_of: u32, rows: Vec<Row>| {
        let id = FailureId::outage(Some(Role::Kind(kind)), &of, None);
        report.rows.extend(rows.into_iter().map(|row| Row { when: id.name().into(), ..row }));
        report.failure_ids.insert(&id);
        report.losses.push(Loss::new(id, kind, Vec::new(), of, any_of, 50_400.0));
    };
    let users = |service: usize| 200.0 + (service * 7919 % 9000) as f64;
    let impact = |service: usize, affected: f64, time: f64, because: &str| {
        let users = format!("users-{service}");
        let wait = row(&users, Metric::Waiting, affected * time, "s");
        [
            row(&users, Metric::Out, affected, "users"),
            row(&users, Metric::TimeToRecover, time, "s"),
            Row { because: Some(because.into()), ..wait },
        ]
    };
    for service in 0..services {
        let rows = impact(service, users(service) / 17.0, 20.0 + (service % 40) as f64, "undetected");
        add_failure(Kind::Instance, format!("service-{service}"), 17, rows.to_vec());
    }
    for site in 0..60 {
        let affected = (0..services).filter(|service| site == 0 || service % 60 == site);
        let rows = affected.flat_map(|service| impact(service, users(service), 50_400.0, "until repaired"));
        add_failure(Kind::Site, format!("site-{site}"), 1, rows.collect());
        add_failure(Kind::Link, format!("link-{site}"), 1, Vec::new());
    }
    for service in 0..services {
        let share = 1e-6 * (1 + service * 31 % 700) as f64;
        let year = row(&format!("users-{service}"), Metric::Unavailability, share, "1");
        report.rows.push(Row { interval: Some((share * 0.8, share * 1.2)), ..year });
    }
    report
}

/// A row of the annual estimate.
fn row(of: &str, metric: Metric, value: f64, unit: &str) -> Row {
    Row::new("year", of, metric, value, unit)
}
