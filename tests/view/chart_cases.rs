//! The charts that a planner asks for first, on small designs whose figures follow from arithmetic.

use super::examples::mean_times;
use super::svg::{FAIL, GRAY, PIXELS, Svg};
use crate::support::{MustReplace, assert_near, assert_omits, assert_says, hadr_in, model, read_text, temp_dir};
use hadr::view::chart::{Chart, Format};
use hadr::{Report, Study};

/// The database is down for 8 h in 8,000 h, and the site for 20 min a year: 9.1 h of 8,766 h.
const SHOP: &str = "
hadr: 1
title: Web pool, one database
users: {customers: {count: 6000, enter: web}}
services:
  web: {instances: 3, capacity_each: 4000 users, cost_each: $200/month, needs: db, mtbf: 4000 h, mttr: 4 h}
  db: {instances: 1, cost_each: $900/month, mtbf: 8000 h, mttr: 8 h}
";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

/// The chart that a command draws by default, with these files.
fn default_chart(command: &str, files: &[(&str, String)]) -> Svg {
    let directory = temp_dir();
    for (name, text) in files {
        std::fs::write(directory.path().join(name), text).unwrap();
    }
    hadr_in(directory.path(), &format!("{command} -o a.svg")).exits_with_any(&[0, 4]);
    Svg::new(Ok(read_text(directory.path().join("a.svg")).into()))
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_availability_below_three_nines_is_not_called_three_nines() {
    let svg = Svg::new(chart(&Study::new(&model(SHOP)).run().unwrap()).availability(false));
    assert_says(&svg.title(), &["Availability is 99.89"]);
    assert_omits(&svg.words(), &["99.9%"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn designs_that_an_availability_decides_are_compared_by_it() {
    let single = format!("{SHOP}objectives: {{uptime: {{availability: 99.95%}}}}");
    let cluster = single
        .must_replace("one database", "database cluster")
        .must_replace("instances: 1,", "instances: 3, failover: patroni,");
    let svg = default_chart("compare a.yaml b.yaml", &[("a.yaml", single), ("b.yaml", cluster)]);
    // Two more servers cost 2 × 12 × $900.
    assert_eq!(svg.title(), "Only “Web pool, database cluster” meets 99.95%; it costs $21,600 a year more");
    assert_says(
        &svg.words(),
        &["99.95% allows 4.4 h", "$18,000 a year db server 8.", " h, misses", "use a default rate"],
    );
}

/// The database fails in 9% of the months, and 91% of its repairs take over 44 min.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_monthly_sla_is_drawn_as_its_months() {
    let text = format!("{SHOP}objectives: {{sla: {{availability: {{at_least: 99.9%, window: 1 month}}}}}}");
    let svg = default_chart("run a.yaml", &[("a.yaml", text)]);
    assert_eq!(svg.title(), "One month in 12 will miss the 99.9% SLA");
    assert_says(
        &svg.words(),
        &["4 below 99% down more than 7.3 h", "4 at 99% to 99.9%", "92 SLA met", "The db server causes 9"],
    );
}

/// Calls are down for 0.01% of the time, and conferences for 1%.
#[test]
fn the_causes_begin_with_the_worst_feature_and_not_with_the_one_that_has_an_objective() {
    let text = "
hadr: 1
places: {porto: {failures: {}}}
services: {voice: {sla: 99.99%, health_check: none}, files: {mtbf: 99 h, mttr: 1 h, health_check: none}}
features: {calls: {}, conferences: {needs: files}}
users: {staff: {count: 10, enter: voice}}
objectives: {talk: {availability: {at_least: 99.9%, of: calls}}}
study: {year: {trials: 20, sampling: plain}}";
    let report = Study::new(&model(text)).trials(0).threads(1).run().unwrap();
    let svg = Svg::new(chart(&report).causes());
    assert_says(&svg.title(), &["The files server stops “conferences” for 3."]);
    assert!(svg.text("conferences").y < svg.text("calls").y);
    assert_says(&Svg::new(chart(&report).of("talk").causes()).title(), &["stops “calls”"]);
}

/// Without its replica, the database is down until its repair.
#[test]
fn the_changes_of_a_scenario_show_the_objective_that_gets_worse() {
    let paired = "
hadr: 1
services: {db: {instances: 2, mttr: 38 h, failover: {voters: managed, promotion: 8 min}}, log: {instances: 2}}
users: {staff: {count: 10, enter: db}}
objectives: {calls: {rto: {at_most: 10 min, after: instance}}, logs: {rto: {at_most: 1 day, of: log, after: instance}}}";
    let single =
        paired.must_replace("instances: 2, mttr: 38 h, failover: {voters: managed, promotion: 8 min}", "mttr: 38 h");
    let svg = Svg::new(chart(&mean_times(&single)).changes(&mean_times(paired), &[]));
    assert_eq!(svg.title(), "1 of 2 objectives is missed (0 before)");
    assert_says(&svg.words(), &["calls before: 8", "38 h misses target 10 min"]);
    assert!(svg.bar("calls", GRAY)[2] < svg.limit().0 && svg.limit().0 < svg.bar("calls", FAIL)[2]);
}

/// 6,000 users are 150% of two servers for 2,000.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_availability_of_a_sweep_is_the_sweep_with_its_overload() {
    let text = "{hadr: 1, users: {customers: {count: 6000, enter: web}}, study: {year: {trials: 200}},
        services: {web: {instances: 4, capacity_each: 2000 users, overload: serve, mtbf: 1 year, mttr: 1 min}}}";
    let report = Study::new(&model(text)).trials(0).sweep("services.web.instances", 2..=6).unwrap();
    let words = Svg::new(chart(&report).availability(false)).words();
    assert_says(
        &words,
        &["Results by web instances", "Peak utilization", "With 2 web servers, the load is 150% even with no failure"],
    );
    assert_says(&words, &["Site failures (", " min a year) use a default rate"]);
}

/// The failback takes 1 s, days after an outage of 17 min.
#[test]
fn no_second_axis_stretches_a_failback() {
    let report = mean_times(&read_text("src/hadr/cli/templates/two-regions.yaml"));
    let svg = Svg::new(chart(&report).timeline(Some("site west")));
    assert_says(&svg.words(), &["down for 17 min", "Failback: down for 1 s"]);
    let [[left, _, right, _]] = svg.shapes("fill=\"#7446A3\"")[..] else { panic!("one outage") };
    assert!((17.0..17.5).contains(&(30.0 * (right - left) / (svg.limit().0 - left))));
    assert_eq!(svg.texts().iter().filter(|text| text.content == "0").count(), 1, "one axis");
    assert_near!(svg.limit().0, svg.x(30.0, ["0", "10 min"], 10.0), PIXELS);
}

/// 75% is just below the limit of 80%, where its label has no room.
#[test]
fn a_value_within_its_limit_stands_before_the_line() {
    let report = super::examples::pool(5);
    for (picture, label) in [(chart(&report).load(None), "60% → 75%"), (chart(&report).objectives(), "75% load")] {
        let svg = Svg::new(picture);
        assert!(svg.text(label).bounds[2] < svg.limit().0, "{label}");
    }
}

/// The mirror fails at 0, and the witness from 1 h to 2 h, which takes the quorum.
#[test]
fn the_timeline_of_an_incident_shows_what_fails_and_when() {
    let report = mean_times(&read_text("src/hadr/cli/templates/database.yaml"));
    let svg = Svg::new(chart(&report).timeline(Some("mirror then witness")));
    assert_eq!(svg.title(), "In the incident “mirror then witness”: 200 writes/s down for 60 min");
    assert_says(&svg.words(), &["outage of sql server 2 8 h", "service down 10 s, then 60 min"]);
    let [from, _, to, _] = svg.bar("outage of witness server 1", GRAY);
    for (edge, minutes) in [(from, 60.0), (to, 120.0)] {
        assert_near!(edge, svg.x(minutes, ["0", "100 min"], 100.0), PIXELS);
    }
}

/// The downtime of the database is its repair time over its time between failures, so both count alike.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_tornado_names_both_inputs_of_a_tie() {
    let model = model(&format!("{SHOP}objectives: {{uptime: {{availability: 99.95%}}}}"));
    let svg = Svg::new(chart(&Study::new(&model).trials(0).sensitivity().unwrap()).tornado());
    assert_says(&svg.title(), &["time between db failures", "db repair time"]);
}
