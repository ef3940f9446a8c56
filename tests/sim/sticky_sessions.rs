//! A sticky server that has lost its sessions gets its share of the users who arrive later.

use crate::support::{RunOptions, Tolerance, assert_near, figure, read, run, run_mean_times, total_downtime};
use hadr::results::{Held, Metric, Report};
use hadr_core::seconds::{DAY, HOUR, WEEK};
use hadr_sim::system::System;

/// The farm has 60 users at night, and 1,140 more from 08:00 on.
const FARM: &str = "
hadr: 1
services:
  farm: {instances: 4, capacity_each: 450 users, sticky: true}
users:
  staff: {count: 1200, enter: farm, demand: {base: 5%, periods: [Mon-Fri 08:00-18:00]}}
";

fn incident(text: &str, events: &str, settings: &[&str]) -> Report {
    run_mean_times(read(&format!("{text}incidents: {{it: [{events}]}}"), settings).designs.remove(0))
}

/// The last event only keeps the trial going until noon.
const AT_NIGHT: &str = "{at: Mon 02:00, crash: farm/1, for: 20 min}, {at: Mon 12:00, demand: 1x}";

#[test]
fn the_users_of_the_morning_are_balanced_over_all_servers() {
    let peak = figure(&incident(FARM, AT_NIGHT, &[]), "it", "farm", Metric::PeakLoad);
    assert_near!(peak, 60.0 / 3.0 + 1140.0 / 4.0, Tolerance::Relative(1e-6));
}

/// After the 26 s of the health check, three servers each sign in one user a second.
#[test]
fn a_second_failure_ends_the_sessions_of_the_morning() {
    let twice = "{at: Mon 02:00, crash: farm/1, for: 20 min}, {at: Mon 12:00, crash: farm/1, for: 20 min}";
    let report = incident(FARM, twice, &["services.farm.sign_in_rate_each=1 users/s"]);
    assert_near!(figure(&report, "it", "staff", Metric::TimeToRecover), 26.0 + 285.0 / 3.0, Tolerance::Absolute(0.1));
}

/// At night, 30 users wait 26 s for the health check, and then sign in at `db@west` at one a second.
#[test]
fn new_users_do_not_queue_at_the_dependency_of_a_repaired_server() {
    let text = "
hadr: 1
places: [east, west]
services:
  farm: {instances: {east: 1, west: 1}, sticky: true, needs: db}
  db: {in_each: [east, west], sign_in_rate_each: 1 users/s}
users:
  staff: {count: 1200, enter: farm, demand: {base: 5%, periods: [Mon-Fri 08:00-18:00]}}
";
    let downtime = total_downtime(&incident(text, AT_NIGHT, &[]), "it", "staff");
    assert_near!(downtime, 30.0 * 26.0 + 30.0 * 30.0 / 2.0, Tolerance::Relative(1e-3));
}

/// No server has more than 60 + 285 users, so none crashes.
#[test]
fn weekly_reboots_overload_no_server() {
    let text = format!(
        "{FARM}places: {{dc: {{failures: {{}}}}}}
maintenance: {{reboot: {{of: farm, every: 7 days, at: Sun 02:00, duration: 10 min, drain: 5 min}}}}
objectives: {{up: {{availability: 99.99%}}}}
study: {{year: {{trials: 2}}}}"
    );
    let settings = ["services.farm.failures={}", "services.farm.overload=crash", "services.farm.restart=5 min"];
    let report = run(&read(&text, &settings).designs[0], &RunOptions::default());
    assert_eq!(report.objectives[0].verdict, Held::Met);
}

/// The steps of a profile need no event while the pool has room. Each evening still takes 95% of the users.
#[test]
fn users_come_and_go_between_two_events() {
    let system = System::new(&read(FARM, &[]).designs[0].scenario);
    let profile = system.graph.groups.iter().find_map(|group| group.profile.as_ref()).unwrap();
    let noon = 12.0 * HOUR;
    for (later, evenings) in [(HOUR, 0), (DAY, 1), (6.0 * DAY, 5), (2.0 * WEEK + DAY, 11)] {
        let share = profile.remaining_share(noon, noon + later, 0.0);
        assert_near!(share, 0.05_f64.powi(evenings), Tolerance::Relative(1e-9));
    }
}
