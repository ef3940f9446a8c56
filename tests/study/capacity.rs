//! Growth margins and purchases against closed forms, and the demand settings that they rest on.

use crate::support::Tolerance::{Absolute, Relative};
use crate::support::{
    argument, assert_near, assert_says, hadr, hadr_in, model, read_text, study_mean_times, temp_dir, try_read,
};
use hadr::results::{Capacity, Headroom, Held, Metric, PoolCapacity};
use hadr::{Model, Report, Study, view};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

const PAIRED: &str = "tests/fixtures/study/capacity.yaml";
/// Four servers for 1,000 users each: three of them carry 3,000.
const WEB: &str = "web: {instances: 4, capacity_each: 1000 users}";
const STAFF: &str = "users: {staff: {count: 2000, enter: web}}";

fn scenario(services: &str, rest: &str) -> Model {
    model(&format!("{{hadr: 1, services: {{{services}}}, {rest}}}"))
}

/// A capacity study with mean times.
fn study(model: &Model, growth: impl Into<Option<f64>>, years: u32) -> Report {
    Study::new(model).trials(0).threads(1).capacity(growth, years).unwrap_or_else(|error| panic!("{error}"))
}

fn result(report: &Report) -> &Capacity {
    report.capacity.as_ref().expect("a capacity study")
}

fn pool<'r>(report: &'r Report, name: &str) -> &'r PoolCapacity {
    result(report).pools.iter().find(|pool| pool.name == name).expect("a pool")
}

fn headroom<'r>(report: &'r Report, name: &str) -> &'r Headroom {
    pool(report, name).headroom.as_ref().expect("a capacity")
}

/// For today, and for each year.
fn plan(report: &Report, name: &str) -> Vec<u32> {
    pool(report, name).plan.iter().map(|size| size.instances).collect()
}

/// The search has a relative error of 0.01%.
#[track_caller]
fn assert_fits(headroom: &Headroom, factor: f64) {
    let found = 1.0 + headroom.margin.expect("a margin");
    assert_near!(found, factor, Relative(2e-4));
}

#[track_caller]
fn assert_month(headroom: &Headroom, month: f64) {
    assert_near!(headroom.month.expect("a month"), month, Absolute(0.02));
}

/// Runs the printed settings, which must give the same figures.
#[track_caller]
fn assert_reproduces(model: &Model, report: &Report) {
    let settings = result(report).settings.iter().map(|(path, value)| format!("{path}={value}").parse().unwrap());
    let again = study_mean_times(&model.set_all(&settings.collect::<Vec<_>>()).unwrap());
    assert_eq!((again.rows, again.inventory), (report.rows.clone(), report.inventory.clone()));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn one_of_two_sites_must_carry_all_users() {
    let model = model(&read_text(PAIRED));
    let report = study(&model, 0.2, 3);
    let expected = [
        ("front-end@south", 8.0 * 6660.0 / 50_000.0, [8, 10, 11, 13]),
        ("gateway@north", 4000.0 / 3000.0, [2, 2, 3, 3]),
        ("edge@north", 24_000.0 / 15_000.0, [2, 2, 2, 3]),
        ("director@south", 24_000.0 / 15_000.0, [2, 2, 2, 3]),
    ];
    for (name, factor, sizes) in expected {
        assert_fits(headroom(&report, name), factor);
        assert_month(headroom(&report, name), 12.0 * f64::ln(factor) / 1.2_f64.ln());
        assert_eq!(plan(&report, name), sizes, "{name}");
    }
    // 5 min + 3 min for each 1,000 of 25,000 users reach 90 min.
    assert_fits(&result(&report).objectives["failback"], 85.0 / 75.0);
    assert_eq!(report.objectives[0].verdict, Held::Missed);
    assert_reproduces(&model, &report);
    assert_says(
        &hadr_view::TextStyle::new(false).with_width(120).capacity(&report),
        &[
            "At 20% growth a year, front-end runs out of headroom in 4.2 months.",
            "front-end (2 places) 94% 100% +6.6% month 4.2 162% site",
            "gateway (2 places) 75% 100% +33% month 19 130%",
            "edge (2 places) 63% 100% +60% month 31 108%",
            "unknown, without a capacity: store",
            "year 1: front-end (2 places) 8 → 10 each 4 $24,000",
            "total 16 $92,000",
            "More servers do not fix “failback”: it is missed from +13% (month 8.2).",
            "-P services.front-end.instances=13",
        ],
    );
}

#[test]
fn an_objective_sets_the_limit_and_the_failures_of_the_pools_that_it_covers() {
    let services = "web: {instances: 6, capacity_each: 1000 users, needs: api}, \
                    api: {instances: 6, capacity_each: 1000 users}";
    let rest = format!("places: {{eu: {{zones: 2}}}}, {STAFF}");
    let with = |objective: &str| study(&scenario(services, &format!("{rest}, objectives: {{{objective}}}")), 0.5, 1);
    let report = with("spare: {utilization: {at_most: 80%, of: web, after: instance}}");
    assert_fits(headroom(&report, "web"), 0.8 * 5000.0 / 2000.0);
    assert_fits(headroom(&report, "api"), 3000.0 / 2000.0);
    // Exactly at the limit is enough.
    assert_eq!(plan(&report, "api"), [6, 6]);
    // An objective that covers no failure of this design leaves the default.
    assert_fits(headroom(&with("spare: {utilization: {at_most: 80%, after: link}}"), "web"), 1.5);
}

#[test]
fn a_pool_that_sheds_load_runs_out_and_hides_no_load_from_the_next() {
    for overload in ["refuse", "crash"] {
        let services = format!(
            "web: {{instances: 4, capacity_each: 1000 users, overload: {overload}, needs: api}}, \
             api: {{instances: 6, capacity_each: 1000 users}}"
        );
        let report = study(&scenario(&services, &format!("{STAFF}, objectives: {{a: {{utilization: 100%}}}}")), 1.0, 2);
        assert_fits(headroom(&report, "web"), 1.5);
        assert_fits(headroom(&report, "api"), 2.5);
        assert_eq!([plan(&report, "web"), plan(&report, "api")], [[4, 5, 9], [6, 6, 9]]);
    }
}

#[test]
fn pools_that_spill_over_run_out_together() {
    let services = "web: {members: [near, far], spill_over: {above: 90%}}, \
                    near: {instances: 4, capacity_each: 1000 users}, far: {like: near}";
    let model = scenario(services, STAFF);
    let report = study(&model, 1.0, 2);
    // Seven servers remain. 8,000 users need one more, and `far` must not inherit it.
    assert_fits(headroom(&report, "near"), 3.5);
    assert_fits(headroom(&report, "far"), 3.5);
    assert_eq!([plan(&report, "near"), plan(&report, "far")], [[4, 4, 5], [4, 4, 4]]);
    assert_reproduces(&model, &report);
}

#[test]
fn an_autoscaled_pool_runs_out_at_its_maximum_or_just_before_it_scales_out() {
    let with = |policy: &str, users: u32| {
        let services = format!("web: {{instances: 3, capacity_each: 1000 users, autoscale: {policy}}}");
        study(&scenario(&services, &format!("users: {{staff: {{count: {users}, enter: web}}}}")), 1.0, 2)
    };
    let sizes =
        |report: &Report| pool(report, "web").plan.iter().map(|step| (step.instances, step.max)).collect::<Vec<_>>();
    // One of at most six fails.
    let report = with("{max: 6, target: 50%}", 2000);
    assert_fits(headroom(&report, "web"), 2.5);
    assert_eq!(sizes(&report), [(3, Some(6)), (3, Some(6)), (3, Some(9))]);
    // Three run up to 2,100 users, and two carry 2,000. Neither the start nor the end of the year shows that.
    let report = with("{max: 20, target: 70%}", 1500);
    assert_fits(headroom(&report, "web"), 2000.0 / 1500.0);
    assert_eq!(sizes(&report), [(3, Some(20)), (4, Some(20)), (4, Some(20))]);
}

#[test]
fn peaks_at_different_hours_do_not_add_up() {
    let users = "users: {day: {count: 2000, enter: web, demand: {base: 10%, periods: [08:00-18:00]}}, \
                 night: {count: 1000, enter: web, demand: {base: 20%, periods: [20:00-04:00]}}}";
    assert_fits(headroom(&study(&scenario(WEB, users), 0.2, 1), "web"), 3000.0 / 2200.0);
}

#[test]
fn each_group_grows_at_its_own_rate() {
    let users = "users: {new: {count: 500, enter: web, growth: 100%}, old: {count: 1000, enter: web}}";
    let model = scenario(WEB, users);
    // 500 × 2^t + 1,000 = 3,000.
    let report = study(&model, None, 3);
    assert_fits(headroom(&report, "web"), 2.0);
    assert_month(headroom(&report, "web"), 24.0);
    assert_eq!(plan(&report, "web"), [4, 4, 4, 6]);
    // 4,000 + 3,375 users in year 3.
    let report = study(&model, 0.5, 3);
    assert_eq!(plan(&report, "web")[3], 9);
    assert_reproduces(&model, &report);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn added_guests_need_slots_after_a_failure() {
    let services = "node: {instances: 4, capacity_each: 2 instances, reschedule: kubernetes}, \
                    web: {runs_on: node, instances: 4, capacity_each: 1000 users}";
    let model = scenario(services, STAFF);
    let report = study(&model, 1.0, 2);
    // Three hosts take six guests. With two on the failed host, four carry the users.
    assert_fits(headroom(&report, "node"), 2.0);
    assert_eq!([plan(&report, "web"), plan(&report, "node")], [[4, 6, 10], [4, 4, 6]]);
    assert_reproduces(&model, &report);
    // In two zones, half of the hosts must take all guests.
    let report = study(&scenario(services, &format!("places: {{eu: {{zones: 2}}}}, {STAFF}")), 1.0, 1);
    assert_fits(headroom(&report, "node"), 1.0);
    assert_eq!([plan(&report, "web"), plan(&report, "node")], [[4, 8], [4, 8]]);
}

/// No number of servers shortens the repair of the database.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_rto_that_servers_cannot_meet_is_not_tried_at_every_demand() {
    let services = "node: {instances: 4, capacity_each: 2 instances, reschedule: kubernetes}, db: {mttr: 4 h}, \
                    web: {runs_on: node, instances: 4, capacity_each: 1000 users, needs: db}";
    let runs = ["1 h", "1 day"].map(|rto| {
        let model = scenario(services, &format!("{STAFF}, objectives: {{back: {{rto: {rto}, after: instance db}}}}"));
        let runs = AtomicU32::new(0);
        let study = Study::new(&model).trials(0).threads(1).on_progress(|_| _ = runs.fetch_add(1, Relaxed));
        assert_fits(headroom(&study.capacity(1.0, 1).unwrap(), "node"), 2.0);
        runs.load(Relaxed)
    });
    assert!(runs[0] <= runs[1], "{runs:?}");
}

#[test]
fn counts_per_place_keep_their_places() {
    let services = "web: {instances: {a: 2, b: 2, c: 0}, capacity_each: 1000 users}";
    let model = scenario(services, &format!("places: [c, a, b], {STAFF}"));
    let report = study(&model, 0.5, 1);
    assert_eq!(result(&report).settings.last().unwrap().1, "{a: 3, b: 3, c: 0}");
    assert_reproduces(&model, &report);
}

/// 1,000 users of a failed site sign in at 2 per second and server, once DNS has moved them after `detection`.
fn sign_in(detection: &str) -> Model {
    let via = format!("{{dns: {{ttl: 0 s, health_check: {{noticed_after: {detection}}}}}}}");
    let rest = format!(
        "places: [a, b], users: {{staff: {{count: 1000, enter: web@a, fallback: web@b, via: {via}}}}}, \
         objectives: {{back: {{rto: {{at_most: 360 s, after: site, until: all users}}}}}}"
    );
    scenario("web: {in_each: {a: {}, b: {sign_in_rate_each: 2 users/s}}, instances: 2}", &rest)
}

#[test]
fn servers_shorten_a_sign_in_queue() {
    let report = study(&sign_in("60 s"), 1.0, 2);
    // Each server admits 600 users in the remaining 300 s.
    assert_fits(&result(&report).objectives["back"], 1.2);
    assert_eq!([plan(&report, "web@a"), plan(&report, "web@b")], [[2, 2, 2], [2, 4, 7]]);
    assert_eq!(report.objectives[0].verdict, Held::Met);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_plan_allows_for_the_random_trials_of_an_rto() {
    // The 95% quantile of the detection is 114 s, which leaves 492 users for each server: 1,700 need four, not three.
    let report = Study::new(&sign_in("{uniform: [0 s, 120 s]}")).capacity(0.7, 1).unwrap();
    assert_eq!((plan(&report, "web@b")[1], report.objectives[0].verdict), (4, Held::Met));
}

#[test]
fn replicas_do_not_relieve_a_primary() {
    let report = study(&scenario("web: {instances: 2, capacity_each: 3000 users, failover: patroni}", STAFF), 0.3, 2);
    assert_eq!(plan(&report, "web"), [2, 2, 2]);
    assert!(result(&report).has_shortfall());
    assert_says(&view::capacity(&report, false, false), &["More servers do not fix web, over its limit from +50%"]);
}

#[test]
fn added_members_do_not_cost_a_quorum() {
    let services = "web: {in: [a, b], instances: 4, capacity_each: 1000 users, overload: serve, \
                    failover: {like: exchange-dag, witness: c, partitions: {count: 60, copies: 4}}}";
    let rest = format!(
        "places: [a, b, c], {STAFF}, objectives: {{back: {{rto: 10 min}}, \
                        spare: {{utilization: {{at_most: 100%, after: instance}}}}}}"
    );
    // Five carry 3,400 users after a crash, but three of them would be in one site.
    let report = study(&scenario(services, &rest), 0.7, 1);
    assert_eq!((plan(&report, "web"), report.objectives[0].verdict), (vec![4, 6], Held::Met));
}

#[test]
fn a_pool_beyond_the_size_of_its_profile_is_warned_of() {
    let model = scenario("web: {instances: 12, capacity_each: 200 users, failover: lync-front-end-pool}", STAFF);
    let report = study(&model, 0.3, 1);
    assert!(plan(&report, "web")[1] > 13, "2,600 users need 13 working servers");
    assert_says(&view::capacity(&report, false, false), &["the profile `lync-front-end-pool` covers"]);
}

#[test]
fn the_options_of_the_proposed_design_include_those_of_todays() {
    let model = scenario(WEB, &format!("{STAFF}, what_if: {{small: {{services: {{web: {{instances: 2}}}}}}}}"));
    let model = model.variant("small").unwrap().set("services.web.instances", 3).unwrap().set("study.demand", 1.5);
    let report = study(&model.unwrap(), 1.0, 1);
    assert_eq!(result(&report).warnings, [""; 0]);
    let options = "--variant small -P study.demand=1.5 -P study.growth=100% -P \"study.after=1 year\" \
                   -P services.web.instances=7";
    assert_says(&view::capacity(&report, false, false), &[options]);
}

#[test]
fn demand_that_does_not_grow_needs_only_what_is_missing_today() {
    for growth in [0.0, -0.1] {
        let report = study(&scenario(WEB, STAFF), growth, 2);
        assert_eq!((headroom(&report, "web").month, plan(&report, "web")), (None, vec![4; 3]));
        assert_says(&view::capacity(&report, false, false), &["headroom lasts for 2 years", "+50% never"]);
        let report = study(&scenario(WEB, "users: {staff: {count: 4000, enter: web}}"), growth, 2);
        assert_fits(headroom(&report, "web"), 0.75);
        assert_eq!(plan(&report, "web"), [5; 3]);
        assert_says(&view::capacity(&report, false, false), &["web has no headroom today", "now: web 4 → 5"]);
    }
}

#[test]
fn demand_settings_scale_counts_and_rates() {
    let users = "users: {a: {count: 3, enter: web, growth: -50%}, b: {rate: 10 calls/s, enter: api}}";
    let model = scenario("web: {}, api: {}", users);
    let sizes = |settings: &[&str]| {
        let settings: Vec<_> = settings.iter().map(|setting| setting.parse().unwrap()).collect();
        let rows = study_mean_times(&model.set_all(&settings).unwrap()).rows.into_iter();
        rows.filter(|row| row.metric == Metric::Count).map(|row| (row.value, row.unit)).collect::<Vec<_>>()
    };
    let expected = |users, calls| [(users, "users".to_owned()), (calls, "calls/s".to_owned())];
    for factor in ["1.5", "150%", "1.5x", "x1.5"] {
        assert_eq!(sizes(&[&format!("study.demand={factor}")]), expected(4.5, 15.0));
    }
    assert_eq!(sizes(&["study.demand=2", "study.growth=100%", "study.after=2 years"]), expected(1.5, 80.0));
    let sweep = Study::new(&model).trials(0).without_annual_estimate().sweep("study.demand", [1, 2]).unwrap();
    let designs = sweep.comparison.unwrap().designs.into_iter();
    assert_eq!(designs.map(|design| design.scorecard.unwrap().demand["users"]).collect::<Vec<_>>(), [3.0, 6.0]);
    for setting in ["study.demand=0", "study.demand=-1", "study.demand=1e9", "study.growth=20", "study.growth=-100%"] {
        assert!(try_read(&read_text(PAIRED), &[setting]).is_err(), "{setting}");
    }
}

#[test]
fn impossible_questions_are_refused() {
    let directory = temp_dir();
    for (options, message) in [
        ("--growth -100%", "above -100%"),
        ("--growth 20", "`20` is not a percentage per year"),
        ("--growth NaN%", "is not a percentage per year"),
        ("--growth 20% --years 0", "1 to 30 years, not 0"),
        ("--growth 20% --years 4000000000", "1 to 30 years"),
        ("--growth 900% --years 4", "changes more than 1,000-fold in 4 years"),
        ("", "no growth is stated"),
        ("--growth 20% --work-dir saved", "cannot be saved or sharded"),
    ] {
        let outcome = hadr_in(directory.path(), &format!("capacity {} {options}", argument(PAIRED)));
        assert_says(&outcome.exits(2).stderr, &[message]);
    }
    assert_eq!(directory.path().read_dir().unwrap().count(), 0);
    assert!(Study::new(&scenario(WEB, STAFF)).capacity(f64::NAN, 1).is_err());
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_exit_code_is_the_verdict_of_the_proposed_design_at_any_thread_count() {
    let run = |options: &str| hadr(&format!("capacity {PAIRED} --years 1 --trials 1 --format json {options}"));
    assert_eq!(run("--growth 20% --threads 1").exits(4).stdout, run("--growth 20% --threads 3").exits(4).stdout);
    run("--growth 10%").exits(0);
}

#[test]
fn an_interrupted_study_passes_nothing() {
    let model = scenario(WEB, &format!("{STAFF}, objectives: {{spare: {{utilization: 100%}}}}"));
    let reports = AtomicU32::new(0);
    Study::new(&model).on_progress(|_| _ = reports.fetch_add(1, Relaxed)).threads(1).capacity(1.0, 1).unwrap();
    let all = reports.load(Relaxed);
    for after in [1, all / 2, all - 1] {
        let stop = AtomicBool::new(false);
        let left = AtomicU32::new(after);
        let count = |_| _ = stop.fetch_or(left.fetch_sub(1, Relaxed) == 1, Relaxed);
        let report = Study::new(&model).on_progress(count).cancel_on(&stop).threads(1).capacity(1.0, 1).unwrap();
        assert!(report.interrupted && report.objectives[0].verdict == Held::Untested);
        let text = view::capacity(&report, false, false);
        assert!(text.contains("Interrupted") && !text.contains("PASS"), "{text}");
    }
}

#[test]
fn a_saved_result_renders_in_every_format() {
    let services = "web: {instances: 4, capacity_each: 1000 users, cost_each: $10/year, needs: '<db>'}, '<db>': {}";
    let report = study(&scenario(services, STAFF), 1.0, 1);
    let saved = hadr::read_report("saved.json", view::json(&report).as_bytes()).unwrap();
    assert_eq!(view::capacity(&saved, true, false), view::capacity(&report, true, false));
    assert_says(&view::markdown(&saved), &["web runs out of headroom in 7.0 months", "| 4 → 5 | 1 |"]);
    assert_says(&view::csv(&saved), &["capacity,web,,year 1,servers,5,servers", "year 1,added_cost,10,$/year"]);
    #[cfg(feature = "charts")]
    assert_says(&view::page(&saved), &["without a capacity: &lt;db&gt;", "-P services.web.instances=5", "month 7.0"]);
}

#[test]
fn the_growth_option_counts_as_growth_for_the_warnings() {
    let directory = temp_dir();
    let text = "{hadr: 1, services: {web: {instances: 3, capacity_each: 100 users}},
        users: {all: {count: 10, enter: web}}, study: {after: 1 year}}";
    std::fs::write(directory.path().join("s.yaml"), text).unwrap();
    let warns = |command: &str| hadr_in(directory.path(), command).stderr.contains("no user group grows");
    assert!(warns("capacity s.yaml") && !warns("capacity s.yaml --growth 20%"));
}
