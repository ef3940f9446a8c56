//! Load redistribution, overload and outages in stages, as they are reported.

use crate::support::{MustReplace, RunOptions, assert_omits, assert_says, figure, read, read_text, run_failures};
use hadr::results::{Comparison, Held, Judged, LoadStages, Metric, Redistribution, Report};
use hadr::view;

/// The standby site has two servers for 400 users each, and takes all 1,200.
const STANDBY: &str = "
hadr: 1
places: [east, west]
services:
  app: {in_each: {east: {instances: 4}, west: {instances: 2}}, capacity_each: 400 users, overload: serve}
users:
  staff: {count: 1200, enter: app@east, fallback: app@west, via: {load_balancer: {health_check: {noticed_after: 1 min}}}}
";

fn run(text: &str, settings: &[&str]) -> Report {
    run_failures(read(text, settings).designs.remove(0), &RunOptions { trials: Some(1), ..RunOptions::default() })
}

fn shipped(name: &str) -> Report {
    run(&read_text(format!("scenarios/{name}.yaml")), &["objectives=null"])
}

fn pool(keys: &str, rest: &str) -> Report {
    run(&format!("hadr: 1\nservices: {{web: {{{keys}}}}}\nusers: {{staff: {{count: 3000, enter: web}}}}\n{rest}"), &[])
}

fn load<'a>(report: &'a Report, when: &str) -> &'a Redistribution {
    report.redistribution.iter().find(|load| load.when == when).unwrap()
}

/// Servers up and load per server: before, at the peak, during and after.
fn stages(load: &LoadStages) -> Vec<(u32, u32)> {
    let points = [load.before, load.peak, load.during].into_iter().chain(load.after);
    points.map(|point| (point.servers_up, point.load_per_server.round() as u32)).collect()
}

#[test]
fn the_flagship_moves_one_site_to_the_other() {
    let report = shipped("lync-paired-datacenters");
    assert_says(
        &view::timeline(&report, Some("site lisbon"), false, false).unwrap(),
        &[
            "front-end@lisbon (users) 8 → 0 → 8 3,125 (47%) down 3,125 (47%)",
            "front-end@porto (users) 8 3,125 (47%) 6,250 (94%) 3,125 (47%)",
        ],
    );
    assert_says(
        &view::full(&report, false),
        &["25,000 users moved from front-end@lisbon to front-end@porto, the last after 7.9 min"],
    );
}

/// Users move a minute after the failure and a minute after the repair, so the overload lasts as long as the failure.
#[test]
fn every_format_has_the_redistribution() {
    let report = run(STANDBY, &[]);
    let west = &load(&report, "site east").pools[1];
    assert_eq!(stages(&west.stages), [(2, 0), (2, 600), (2, 600), (2, 0)]);
    assert_eq!(west.series.iter().map(|point| point.at).collect::<Vec<_>>(), [0.0, 60.0, 60.0, 50_460.0, 50_460.0]);
    assert_says(
        &view::csv(&report),
        &[
            "site east,app@west,,during,utilization,1.5,",
            "app@west,,,time_over_capacity,50400,s",
            "app@east,,app@west,moved,1200,users",
        ],
    );
    assert_eq!(serde_json::from_str::<Report>(&view::json(&report)).unwrap(), report);
    let moved = "1,200 users moved from app@east to app@west, the last after 1 min";
    assert_says(
        &view::full(&report, false),
        &[moved, "300 users moved from app@east/1 to app@east/2-4, the last after 26 s"],
    );
    #[cfg(feature = "charts")]
    assert_says(&view::page(&report), &[moved, "app@east/2-4"]);
}

#[test]
fn instances_are_listed_where_they_differ() {
    let report = pool("instances: 3, sticky: true", "");
    let instances = load(&report, "instance web/1").pools[0].instances.iter();
    assert_eq!(
        instances.map(|group| (&*group.instances, stages(&group.stages))).collect::<Vec<_>>(),
        [
            ("web/1", vec![(1, 1000), (1, 1000), (0, 0), (1, 0)]),
            ("web/2-3", vec![(2, 1000), (2, 1500), (2, 1500), (2, 1500)]),
        ]
    );
}

/// The survivor admits 10 users a second from 26 s on, so it passes 2,000 at 76 s. It is relieved 5 s after the repair.
#[test]
fn time_over_capacity_starts_within_a_sign_in_ramp() {
    let report = pool(
        "instances: 2, capacity_each: 2000 users, overload: serve, sign_in_rate_each: 10 users/s",
        "incidents: {one: {crash: web/1, for: 1000 s}}",
    );
    let load = load(&report, "one");
    assert_eq!([load.pools[0].stages.time_over_capacity, load.moves[0].within].map(f64::round), [1005.0 - 76.0, 176.0]);
    assert_eq!(
        load.phases.iter().map(|phase| (&*phase.reason, phase.to.round())).collect::<Vec<_>>(),
        [("undetected", 26.0), ("signing in", 176.0)]
    );
}

#[test]
fn a_failure_without_repair_has_no_state_after_it() {
    let keys = "instances: 2, capacity_each: 2000 users, overload: serve, failures: {}";
    let report = pool(keys, "incidents: {one: {crash: web/1}}");
    let pool_stages = &load(&report, "one").pools[0].stages;
    assert_eq!(
        (stages(pool_stages), pool_stages.time_over_capacity),
        (vec![(2, 1500), (1, 3000), (1, 3000)], f64::INFINITY)
    );
}

/// In each shipped scenario the series agrees with the `peak_load` rows, and no pool sheds more load than it had.
#[test]
fn series_agree_with_the_rows() {
    for name in [
        "active-active",
        "daily-peak",
        "read-replicas",
        "spill-over",
        "unequal-sizes",
        "warm-standby",
        "cloud-portal",
        "exchange-dag",
        "hospital",
        "kubernetes-three-zones",
        "lync-two-pools",
    ] {
        let report = shipped(name);
        let value = |when: &str, of: &str, metric| {
            report.rows.iter().find(|row| (&*row.when, &*row.of, row.metric) == (when, of, metric)).map(|row| row.value)
        };
        assert!(report.redistribution.iter().any(|load| !load.moves.is_empty()), "{name}");
        for (load, pool) in report
            .redistribution
            .iter()
            .flat_map(|load| load.pools.iter().filter(|pool| pool.unit != "instances").map(move |pool| (load, pool)))
        {
            let peak = figure(&report, &load.when, &pool.pool, Metric::PeakLoad)
                / value("always", &pool.pool, Metric::Capacity).unwrap_or(1.0);
            let stage_peak = pool.stages.peak.utilization.unwrap_or(pool.stages.peak.load_per_server);
            let left: f64 = load.moves.iter().filter(|moved| moved.from == pool.pool).map(|moved| moved.amount).sum();
            assert!(
                (stage_peak - peak).abs() <= 1e-5 * peak && left <= pool.stages.before.load + 1e-6,
                "{name}, {}, {}: {stage_peak}, {peak}, {left}",
                load.when,
                pool.pool
            );
        }
    }
}

#[test]
fn an_overload_is_never_a_clean_pass() {
    let report = run(&format!("{STANDBY}objectives: {{back: {{rto: 5 min}}}}"), &[]);
    assert_says(
        &view::full(&report, false),
        &["PASS: 1 of 1 objective met", "Overload: app@west at 150% after site east fails; over capacity for 14 h."],
    );
    let overload = report.findings.iter().find(|finding| finding.kind == "overload").expect("a finding");
    assert_eq!(overload.key, "services.app.in_each.west.instances");
    assert_omits(&view::assumed(&run(STANDBY, &[]), false), &["overload"]);
    let silent = STANDBY.must_replace(", overload: serve", "");
    let report = run(&format!("{silent}objectives: {{back: {{rto: 5 min}}}}"), &[]);
    assert_eq!(report.objectives[0].verdict, Held::Missed);
    assert!(report.assumed.iter().any(|assumption| assumption.path == "services.app.overload"
        && assumption.value == "refuse"
        && assumption.decides));
    assert_omits(&view::answer(&run(STANDBY, &["services.app.in_each.west.instances=3"]), false), &["Overload"]);
}

#[test]
fn a_utilization_objective_covers_its_pools_and_failures() {
    for (objective, verdict, value) in [
        ("80 %", Held::Missed, 1.5),
        ("{at_most: 100 %, after: instance}", Held::Met, 1.0),
        ("{at_most: 80 %, of: app@east}", Held::Missed, 1.0),
        ("{at_most: 75 %, of: app@east, after: site}", Held::Met, 0.75),
        ("{at_most: 80 %, after: zone}", Held::Untested, 0.0),
    ] {
        let report = run(&format!("{STANDBY}objectives: {{headroom: {{utilization: {objective}}}}}"), &[]);
        assert_eq!((report.objectives[0].verdict, report.objectives[0].value), (verdict, value), "{objective}");
    }
    assert_eq!(
        pool("instances: 2", "objectives: {headroom: {utilization: 80 %}}").objectives[0].verdict,
        Held::Untested
    );
}

#[test]
fn each_design_has_its_own_busiest_pool() {
    let text = "
        hadr: 1
        services:
          web: {instances: 2, capacity_each: 600 users, overload: serve, needs: app}
          app: {instances: 2, capacity_each: 800 users, overload: serve}
        users: {staff: {count: 1200, enter: web}}";
    let comparison = Comparison::new(
        &[("two".into(), run(text, &[])), ("four".into(), run(text, &["services.web.instances=4"]))],
        60.0,
    );
    let peaks = comparison.rows.iter().filter(|compared| compared.row.metric == Metric::PeakLoad);
    assert_eq!(
        peaks.map(|compared| (compared.row.value, compared.change.map(|change| change.is))).collect::<Vec<_>>(),
        [(2.0, None), (1.5, Some(Judged::Better))]
    );
    let report = Report { comparison: Some(comparison), ..Report::default() };
    assert_says(
        &view::designs(&report, false),
        &["two 4 26 s web 200% web at 200%", "four 6 26 s app 150% app at 150%"],
    );
}

#[test]
fn a_partial_recovery_reports_the_duration_of_each_stage() {
    let report = run(STANDBY, &["services.app.overload=refuse"]);
    #[cfg(feature = "charts")]
    assert_says(
        &String::from_utf8(view::chart::losses(&report, view::chart::Format::Svg).unwrap()).unwrap(),
        &["if East fails", "14 h"],
    );
    assert_says(&view::full(&report, false), &["! site east 1 in 43 years 1,200 1 min", "of them 400 14 h"]);
    assert_says(
        &view::timeline(&report, None, false, false).unwrap(),
        &["1,200 users down for 1 min, 400 of them for 14 h", "staff: 400 users down"],
    );
}

#[test]
fn a_cascade_appears_in_order() {
    let report = pool("instances: 3, capacity_each: 1100 users, overload: crash", "");
    let at = |words: &str| report.timelines[0].moments.iter().find(|(_, text)| text.contains(words)).unwrap().0;
    assert_eq!(["staff: 1,000 users", "overload", "staff: 3,000 users"].map(at), [0.0, 26.0, 26.0]);
    assert!(
        report.redistribution[0].pools[0]
            .series
            .iter()
            .any(|point| (point.at, point.load_per_server) == (26.0, 1500.0))
    );
}

#[test]
fn an_incident_cannot_take_the_name_of_other_rows() {
    let report =
        pool("instances: 2, capacity_each: 2000 users", "incidents: {always: {crash: web/1}, year: {crash: web/1}}");
    let normal = report.rows.iter().filter(|row| row.when == "always" && row.metric == Metric::PeakLoad);
    assert_eq!(normal.map(|row| row.value).collect::<Vec<_>>(), [1500.0]);
    assert_eq!(view::which(&report, Some("year")), Ok("incident year"));
}

/// The standby's curve rises to twice the height of the primary's: 150 % against 75 %.
#[cfg(feature = "charts")]
#[test]
fn the_load_chart_keeps_a_title_as_text() {
    let report = run(&format!("{STANDBY}title: a <b> & c\nobjectives: {{back: {{rto: 5 min}}}}"), &[]);
    let svg = String::from_utf8(view::chart::load(&report, None, view::chart::Format::Svg).unwrap()).unwrap();
    assert_says(&svg, &["Load as a share of capacity", "a &lt;b&gt; &amp; c"]);
}

#[test]
fn each_step_of_an_incident_has_its_own_move() {
    let timeline = view::timeline(&shipped("sticky-sessions"), Some("one after"), false, false).unwrap();
    assert_says(
        &timeline,
        &[
            "500 users moved from gateway/1 to gateway/2, the last after 76 s",
            "1,000 users moved from gateway/2 to gateway/1, the last 2.1 min after the event at 59 min",
        ],
    );
}

#[test]
fn the_load_of_a_host_is_its_guests() {
    let report = shipped("unequal-sizes");
    assert_says(
        &hadr_view::TextStyle::new(false).with_width(140).timeline(&report, Some("host/1"), false).unwrap(),
        &["host/2-3 2 8 (67%) 12 (100%)", "8 guests moved from host/1 to host/2-3"],
    );
    assert_says(
        &view::full(&report, false),
        &["LOAD REDISTRIBUTION: instance host/1", "demand reaches 150% of the capacity of desktop"],
    );
}

/// The staff are busy on Saturday only, and a larger group elsewhere on weekdays.
#[test]
fn a_site_fails_at_its_own_peak_demand() {
    let text = STANDBY
        .must_replace("count: 1200,", "count: 1200, demand: {base: 10 %, periods: [{hours: Sat 08:00-18:00}]},")
        .must_replace("services:", "services:\n  other: {in: west}")
        + "  others: {count: 5000, enter: other, demand: {base: 10 %, periods: [{hours: Mon-Fri 08:00-18:00}]}}\n"
        + "incidents: {early: {at: Sat 07:59, outage: east, for: 5 h}}";
    let report = run(&text, &[]);
    for when in ["site east", "early"] {
        let redistribution = load(&report, when);
        assert_eq!(
            (stages(&redistribution.pools[1].stages)[2], redistribution.moves[0].amount.round()),
            ((2, 600), 1200.0),
            "{when}"
        );
    }
}

/// The amount and the seconds of each move in an incident that lasts 5 h.
fn moves(text: &str, settings: &[&str], step: &str) -> Vec<(f64, f64)> {
    let incident = format!("incidents={{it: {{{step}, for: 5 h}}}}");
    let report = run(text, &[settings, &[&incident]].concat());
    load(&report, "it").moves.iter().map(|moved| (moved.amount.round(), moved.within.round())).collect()
}

/// 1,200 users are active on Saturday from 08:00 to 18:00, and otherwise 300. The west has room for 800.
#[test]
fn a_move_between_pools_has_the_demand_of_its_time() {
    let text =
        STANDBY.must_replace("count: 1200,", "count: 1200, demand: {base: 25 %, periods: [{hours: Sat 08:00-18:00}]},");
    let refuses = ["services.app.overload=refuse"];
    assert_eq!(moves(&text, &[], "at: Sat 06:00, outage: east"), [(300.0, 60.0)]);
    assert_eq!(moves(&text, &refuses, "at: Sat 06:00, outage: east"), [(300.0, 60.0)]);
    assert_eq!(moves(&text, &[], "at: Sat 17:50, outage: east"), [(1200.0, 60.0)]);
    assert_eq!(moves(&text, &refuses, "at: Sat 17:50, outage: east"), [(800.0, 60.0)]);
    assert_eq!(moves(&text, &["users.staff.demand.base=0%"], "at: Sat 06:00, outage: east"), []);
}

/// Each of two servers has 200 users, or 500 at the peak, and room for 800.
#[test]
fn a_move_within_a_pool_has_the_demand_of_its_time() {
    let text = "
hadr: 1
services: {web: {instances: 2, capacity_each: 800 users, overload: refuse, health_check: {noticed_after: 20 s}}}
users: {staff: {count: 1000, enter: web, demand: {base: 40 %, periods: [{hours: Sat 08:00-18:00}]}}}";
    assert_eq!(moves(text, &[], "at: Sat 06:00, crash: web/1"), [(200.0, 20.0)]);
    assert_eq!(moves(text, &[], "at: Sat 17:50, crash: web/1"), [(300.0, 20.0)]);
}

/// Each morning 1,000 users arrive while the pool still has its two night-time servers.
#[test]
fn the_delay_of_autoscaling_counts_in_normal_operation() {
    let text = "
        hadr: 1
        services: {web: {instances: 2, capacity_each: 400 users, overload: serve, autoscale: {max: 8}}}
        users: {staff: {count: 1000, enter: web, demand: {base: 20 %, periods: [{hours: 08:00-18:00}]}}}
        objectives: {headroom: {utilization: 90 %}}";
    assert_says(
        &view::full(&run(text, &["services.web.failures={}"]), false),
        &["headroom FAIL web at 125%, target 90%", "Overload: web at 125% in normal operation; over capacity for"],
    );
    // One of them may have failed a minute earlier.
    assert_says(&view::full(&run(text, &[]), false), &["headroom FAIL web at 250%", "instance web/1 at Mon 07:59"]);
}

/// From 26 s on, 20 users a second sign in. They exceed the capacity of db at 76 s, and leave at 245 s.
#[test]
fn a_pool_behind_a_sign_in_queue_is_overloaded_from_when_it_fills() {
    let scenario = "hadr: 1
services:
  east: {instances: 2}
  west: {instances: 2, sign_in_rate_each: 10 users/s, needs: db}
  db: {capacity_each: 1000 users, overload: serve}
users: {staff: {count: 4000, enter: east, fallback: west, via: load_balancer}}
incidents: {x: {crash: east, for: 4 min}}";
    let report = crate::support::run_mean_times(crate::support::baseline(scenario));
    let pools = &report.redistribution.iter().find(|load| load.when == "x").unwrap().pools;
    let overloaded = pools.iter().find(|pool| pool.pool == "db").unwrap().stages.time_over_capacity;
    assert!((overloaded - 169.0).abs() < 0.01, "{overloaded}");
}

/// The database is back after 6 min. Then 4,800 users sign in at 30 a second, which takes 160 s.
#[test]
fn nobody_signs_in_while_a_dependency_is_down() {
    let scenario = "hadr: 1
services:
  web: {instances: 3, sign_in_rate_each: 10 users/s, needs: db, health_check: {noticed_after: 0 s}}
  db: {health_check: {noticed_after: 0 s}}
users: {staff: {count: 4800, enter: web}}
incidents: {x: [{crash: web, for: 1 min}, {crash: db, for: 6 min}]}
objectives: {back: {rto: {at_most: 7 min, after: incident}}}";
    let judged = |text: &str| crate::support::run_mean_times(crate::support::baseline(text)).objectives[0].value;
    assert!((judged(scenario) - 520.0).abs() < 0.01, "{}", judged(scenario));
    // Sessions outlast the outage of a dependency.
    assert!((judged(&scenario.must_replace("{crash: web, for: 1 min}, ", "")) - 360.0).abs() < 0.01);
}

#[test]
fn a_failback_at_low_demand_is_no_stage_of_the_failover() {
    let text = "hadr: 1
services: {db: {instances: 2, failover: {decided_by: admin, promotion: 2 min, failback_at: Sat 22:00}}}
people: {admin: {notice: 5 min, decide: 10 min}}
users: {staff: {count: 6000, enter: db, demand: {base: 30%, periods: [Mon-Fri 09:00-17:00]}}}";
    let report = crate::support::run_mean_times(crate::support::baseline(text));
    assert_says(
        &view::full(&report, false),
        &["primary db/1 1.2 a year 6,000 17 min", "At the failback, users are down for 2 min."],
    );
}
