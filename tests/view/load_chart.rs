//! What the `load` and `timeline` charts choose to show.

use super::examples::{BRANCHES, mean_times, pool};
use super::svg::{BLUE, GRAY, PIXELS, Svg};
use crate::support::{RunOptions, assert_near, assert_omits, assert_says, read, run_failures, run_mean_times};
use hadr::results::Report;
use hadr::view::{self, chart, chart::Format};

/// Users move to the west after 1 min. `web` and `api` go from 0 to 50 % there, and `db` to 125 %.
const TIERS: &str = "
hadr: 1
places: [east, west]
services:
  web: {in_each: [east, west], capacity_each: 2000 users, needs: api}
  api: {in_each: [east, west], capacity_each: 2000 users, needs: db}
  db: {in_each: {east: {instances: 2}, west: {instances: 1}}, capacity_each: 800 users, overload: serve}
users:
  staff:
    {count: 1000, enter: web@east, fallback: web@west, via: {load_balancer: {health_check: {noticed_after: 1 min}}}}
";

fn report(settings: &[&str]) -> Report {
    run_mean_times(read(TIERS, settings).designs.remove(0))
}

fn timeline(report: &Report) -> Svg {
    Svg::new(chart::timeline(report, Some("site east"), Format::Svg))
}

#[test]
fn overloaded_pools_come_first() {
    let report = report(&[]);
    let svg = Svg::new(chart::load(&report, Some("site east"), Format::Svg));
    assert_eq!(svg.title(), "If East fails, West's db server goes from 0% to 125%");
    assert_says(&svg.words(), &["West's db server 0% → 125% over capacity for", "West's web server 0% → 50%"]);
    assert_omits(&svg.words(), &["@", "East's"]);
    for text in [view::full(&report, false), view::timeline(&report, Some("site east"), false, false).unwrap()] {
        let (_, table) = text.split_once("  servers up  ").expect(&text);
        assert!(super::line(table, "@").starts_with("  db@west"), "{text}");
    }
}

/// 3,000 users on five servers for 1,000 each, and then on four.
#[test]
fn a_bar_is_gray_before_and_blue_for_what_is_added() {
    let svg = Svg::new(chart::load(&pool(5), None, Format::Svg));
    let [before, added] = [GRAY, BLUE].map(|color| svg.bar("web servers", color));
    for (edge, share) in [(before[2], 0.6), (added[0], 0.6), (added[2], 0.75)] {
        assert_near!(edge, svg.x(share, ["0%", "100%"], 1.0), PIXELS);
    }
    assert_says(&svg.words(), &["60% → 75%", "limit 80%", "capacity"]);
}

#[test]
fn service_is_not_restored_while_it_is_degraded() {
    let title = |settings: &[&str]| timeline(&report(settings)).texts().remove(0).content;
    assert_eq!(title(&[]), "If East fails: 1,000 users down for 1 min");
    let degraded = ["services={cache: {in: east}}", "services.db.needs={cache: {then: limited}}"];
    assert_says(&title(&degraded), &["down for 1 min; full service after 14 h"]);
    let feature = ["services={index: {in: east}}", "features={search: {needs: index}}"];
    assert_says(&title(&feature), &["down for 1 min; no search for 14 h"]);
    let both = ["services.cache={in: [east, west], failover: {voters: managed, promotion: 30 min}}", degraded[1]];
    let words = timeline(&report(&[feature, both].concat())).words();
    assert_says(&words, &["down for 1 min; no search for 14 h", "degraded for 29 min"]);
}

/// The curve of users served is back after 1 min, but the objective judges a feature that takes 14 h.
#[test]
fn an_rto_shows_the_recovery_that_it_judges() {
    let svg = timeline(&report(&[
        "assume={health_check: {deep: true}}",
        "services={index: {in: east}, db: {stateful: false}}",
        "features={search: {needs: index}}",
        "objectives={quick: {rto: 2 min}, found: {rto: {at_most: 3 min, of: search}}}",
    ]));
    assert_says(
        &svg.words(),
        &["meets RTO 2 min", "misses RTO 3 min for search", "Misses the objective “found” (14 h, target 3 min)"],
    );
}

/// Detection takes 60 s on average, and over 80 s in a third of the trials.
#[test]
fn a_verdict_that_the_plotted_trial_contradicts_says_so() {
    let settings = [
        "users.staff.via.load_balancer.health_check.noticed_after={uniform: [0 s, 2 min]}",
        "objectives.quick.rto=80 s",
    ];
    let asked = RunOptions { only: Some("site east".into()), trials: Some(20), ..RunOptions::default() };
    let report = run_failures(read(TIERS, &settings).designs.remove(0), &asked);
    let judged = hadr_results::figure::amount::time(report.objectives[0].value);
    let alert = format!("Misses the objective “quick” ({judged} at the 95th percentile, target 80 s)");
    assert_says(&timeline(&report).words().replace('~', ""), &["down for 1 min", &alert]);
}

#[test]
fn hosts_do_not_share_an_axis_with_users() {
    let text = "
        hadr: 1
        services: {metal: {instances: 2, reschedule: vmware-ha}, shop: {runs_on: metal}}
        users: {buyers: {count: 100, enter: shop}}";
    let report = run_mean_times(read(text, &[]).designs.remove(0));
    let svg = Svg::new(chart::load(&report, Some("instance metal/1"), Format::Svg));
    assert_says(&svg.words(), &["shop instance", "100 users"]);
    assert_omits(&svg.words(), &["guest", "1 instances"]);
}

#[test]
fn the_first_screen_has_no_table_of_zeros() {
    let text = "
        hadr: 1
        services: {login: {instances: 2}, shop: {failures: {}}}
        users: {buyers: {count: 100, enter: shop, needs: {login: {only: sign_in}}}}";
    let report = run_mean_times(read(text, &[]).designs.remove(0));
    assert!(report.redistribution.iter().any(|load| load.pools.iter().any(|pool| pool.pool == "login")));
    assert!(!view::answer(&report, false).contains("  login  "));
}

/// One of two servers fails at 07:00, which is noticed after 20 s. The other is too small from 10:00 until the repair.
#[test]
fn an_outage_that_begins_later_has_the_title_and_the_rto() {
    let text = "
        hadr: 1
        services:
          web: {instances: 2, capacity_each: 800 users, overload: refuse, health_check: {noticed_after: 20 s}}
        users: {staff: {count: 1000, enter: web, demand: {base: 40%, periods: [{hours: Sat 10:00-18:00}]}}}
        incidents: {early: {at: Sat 07:00, crash: web/1, for: 6 h}}
        objectives: {back: {rto: 5 min}}";
    let report = run_mean_times(read(text, &[]).designs.remove(0));
    let svg = Svg::new(chart::timeline(&report, Some("early"), Format::Svg));
    assert_says(&svg.title(), &["In the incident “early”", "down for 3 h"]);
    assert_says(&svg.words(), &["service down 20 s, then 3 h"]);
    assert_near!(svg.limit().0, svg.x(3.0 + 5.0 / 60.0, ["0", "2 h"], 2.0), PIXELS);
}

/// The site fails over in 1 min, but `index` is down until its repair.
#[test]
fn a_pass_for_one_failure_does_not_hide_that_the_objective_fails() {
    let caption = |limit: &str| {
        let objective = format!("objectives={{back: {{rto: {limit}}}}}");
        let report = report(&["services={index: {in: west}}", "users={clerks: {count: 5, enter: index}}", &objective]);
        timeline(&report).words()
    };
    assert_says(&caption("2 min"), &["meets RTO 2 min", "Another failure misses the objective “back”"]);
    assert_omits(&caption("9 days"), &["misses"]);
}

#[test]
fn the_timeline_draws_a_backlog() {
    let scenario = "
        hadr: 1
        services: {worker: {capacity_each: 200 messages/s}}
        users: {orders: {rate: 50 messages/s, enter: worker, backlog: unlimited}}
        incidents: {pause: {crash: worker, for: 200 s}}";
    let report = run_mean_times(read(scenario, &[]).designs.remove(0));
    let words = Svg::new(chart::timeline(&report, Some("pause"), Format::Svg)).words();
    assert_says(&words, &["work waits up to 3.3 min", "orders: up to 10,000 messages wait; time to drain 67 s"]);
}

#[test]
fn the_timeline_tells_a_full_backlog_from_the_failure_that_fills_it() {
    let svg = Svg::new(chart::timeline(&mean_times(BRANCHES), Some("site hq"), Format::Svg));
    assert_says(&svg.title(), &["If hq fails", "down for 1 h, once the backlog is full after 9 h"]);
    assert_says(&svg.words(), &["uploads in branch-1", "up to 32,400 orders wait in each; time to drain 4.5 h"]);
}
