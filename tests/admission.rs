//! Peaks that arise while health checks admit returning servers one after another.

use crate::support::{assert_says, baseline, read, run_failures, run_mean_times};
use hadr::results::{Held, Report};
use hadr::study::Asked;
use hadr::view;

/// Without one site, 4 servers for 500 users each carry 1,600: 80 %.
const SHOP: &str = "
hadr: 1
places: [north, south]
users: {buyers: {count: 1600, enter: proxy}}
services:
  proxy: {in: [north, south], failover: keepalived, needs: web}
  web: {instances: {north: 4, south: 4}, capacity_each: 500 users, health_check: haproxy}
objectives: {headroom: {utilization: 85%}}
";

fn run(settings: &[&str], only: Option<&str>, trial: Option<u32>) -> Report {
    let asked = Asked { trials: Some(20), only: only.map(String::from), trial, ..Asked::default() };
    run_failures(read(SHOP, settings).designs.remove(0), &asked)
}

fn verdict(report: &Report) -> (Held, f64) {
    (report.objectives[0].verdict, (report.objectives[0].value * 100.0).round())
}

fn transient(report: &Report) -> Option<&str> {
    report.findings.iter().map(|own| &*own.text).find(|text| text.contains("await their health check"))
}

#[test]
fn the_sustained_load_is_judged() {
    let ramp = ["services.web.sign_in_rate_each=2000 users/s"];
    let large = ["services.web.instances={north: 20, south: 20}", "services.web.capacity_each=100 users"];
    let zones = ["places={north: {zones: 2}, south: {zones: 2}}"];
    // Each web server uses the cache of its own site, which has the same capacity.
    let tiers = ["services={cache: {in_each: [north, south], capacity_each: 2000 users}}", "services.web.needs=cache"];
    let whole = ["incidents={all: {crash: web, for: 1 h}, cut: {crash: [web, proxy], for: 1 h}}"];
    for settings in [&[][..], &ramp, &large, &zones, &tiers, &whole] {
        let report = run(settings, None, None);
        assert_eq!(verdict(&report), (Held::Met, 80.0), "{settings:?}");
        assert!(transient(&report).is_some(), "{settings:?}");
    }
}

#[test]
fn the_finding_names_a_trial_that_shows_the_peak() {
    let report = run(&[], Some("site north"), None);
    let text = transient(&report).unwrap();
    assert_says(text, &["site north: web peaks at 320%", "--timeline \"site north\" --trial"]);
    let replay = run(&[], Some("site north"), text.rsplit(' ').next().unwrap().parse().ok());
    assert_eq!(transient(&replay), Some(text));
    let web = &replay.redistribution[0].pools.iter().find(|own| own.pool == "web").unwrap().stages;
    assert_eq!((web.peak.utilization, web.peak_is_brief), (Some(3.2), true));
    assert_says(text, &[&format!("above 100% for {}", hadr::results::amount::time(web.time_over_capacity))]);
    assert_says(&view::timeline(&replay, None, false, false).unwrap(), &["brief peak"]);
}

#[test]
fn a_peak_below_capacity_is_reported_only_above_an_objective() {
    let report = |objective: &str| {
        let objective = format!("objectives.headroom.utilization={objective}");
        run(&["services.web.capacity_each=2000 users", &objective], Some("site north"), None)
    };
    assert_says(transient(&report("50%")).unwrap(), &["web peaks at 80%, and is above 50%"]);
    assert_eq!(transient(&report("90%")), None);
    assert_eq!(transient(&report("{at_most: 50%, after: instance}")), None);
}

#[test]
fn a_peak_with_consequences_counts() {
    for (setting, peak) in [("overload=refuse", 100.0), ("overload=crash", 320.0), ("sticky=true", 320.0)] {
        let report = run(&[&format!("services.web.{setting}")], Some("site north"), None);
        assert_eq!(verdict(&report), (Held::Missed, peak), "{setting}");
    }
}

/// From 65 to 70 min, web/4 is alone. Only web/1 is back at first, so the sustained peak is 1,600 users on two servers.
#[test]
fn an_overload_during_admission_is_not_hidden() {
    let settings = [
        "services.web.health_check={noticed_after: 10 min}",
        "services.web.instances={north: 4, south: 0}",
        "incidents={two: [{at: 0 s, crash: web/1, for: 1 h}, {at: 55 min, crash: [web/2, web/3], for: 11 min}]}",
    ];
    let report = run(&settings, Some("two"), None);
    assert_eq!(verdict(&report), (Held::Missed, 160.0));
    assert_says(transient(&report).unwrap(), &["web peaks at 320%, and is above 160% for 5 min"]);
}

/// web/3 is back at 06:58, and admitted at 07:03. Until then two servers for 400 users each carry the 900 of 07:00.
#[test]
fn a_rise_in_demand_before_any_admission_is_judged() {
    let scenario = "hadr: 1
services: {web: {instances: 4, capacity_each: 400 users, health_check: {noticed_after: 5 min}}}
users: {staff: {count: 900, enter: web, demand: {base: 30%, periods: [Mon-Fri 07:00-18:00]}}}
incidents: {early: [{at: Tue 06:00, crash: web/3, for: 58 min}, {at: Tue 06:00, crash: web/4, for: 3 h}]}
objectives: {room: {utilization: 80%}}";
    let judged = |text: &str| run_mean_times(baseline(text)).objectives[0].value;
    assert_eq!(judged(scenario), 1.125);
    assert_eq!(judged(&scenario.replace("58 min", "54 min")), 0.75);

    let with_other_admission = scenario
        .replace("services: {", "services: {api: {instances: 2, health_check: {noticed_after: 30 s}}, ")
        .replace("users: {", "users: {clerks: {count: 5, enter: api}, ")
        .replace("early: [", "early: [{at: Tue 06:00, crash: api/1, for: 59 min}, ");
    assert_eq!(judged(&with_other_admission), 1.125);
}
