//! Writes follow demand. Each figure includes the default lag of 1 s.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, assert_near, model, read, run_mean_times, study_mean_times};
use hadr::results::Metric;
use hadr::{Report, Study};

const HOUR: f64 = 3600.0;

const SHOP: &str = "
hadr: 1
places: [main, dr]
links: {wan: {between: [main, dr], bandwidth: 100 Mbit/s}}
services:
  db: {in: [main, dr], failover: {decided_by: on-call, replication: asynchronous, write_rate: 120 Mbit/s}}
users: {shop: {rate: 100 requests/s, enter: db}}
objectives: {kept: {rpo: 4 h, after: disaster}}
";
const BY_DAY: &str = "users.shop.demand={base: 10%, periods: [{hours: Mon-Fri 09:00-15:00}]}";

fn run(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

#[track_caller]
fn assert_lag(seconds: f64, hours: f64) {
    assert_near!(seconds, 1.0 + hours * HOUR, Absolute(0.01));
}

#[test]
fn a_sale_multiplies_the_writes() {
    let sale = "incidents={sale: [{at: 1 h, demand: 3x, for: 10 h}, {at: 10 h, destroy: main}]}";
    let report = run(SHOP, &["services.db.failover.write_rate=60 Mbit/s", sale]);
    assert_lag(report.objectives[0].value, 9.0 * (1.0 - 100.0 / 180.0));
    assert!(report.assumed.iter().any(|one| one.path.ends_with("write_rate") && one.source.contains("usual peak")));
}

#[test]
fn a_pass_says_that_a_draining_backlog_does_not_raise_the_writes() {
    let says_so = |settings: &[&str]| {
        let verdict =
            run(SHOP, &[&["services.db.failover.write_rate=60 Mbit/s"], settings].concat()).objectives.remove(0);
        verdict.note.is_some_and(|note| note.contains("draining backlog"))
    };
    assert!(says_so(&["services.db.capacity_each=200 requests/s", "users.shop.backlog=unlimited"]));
    assert!(!says_so(&[]));
}

#[test]
fn the_writes_of_a_group_take_effect_in_its_share_of_the_write_rate() {
    let is_unused = |setting| read(SHOP, &[setting]).warnings.render(false).contains("`writes` has no effect");
    assert!(!is_unused("users.batch={rate: 10 requests/s, enter: db, writes: 50%}"));
    assert!(is_unused("users.shop.writes=50%"));
}

/// The writes of six busy hours take 7.2 h, so the last of them is 1.2 h old when it arrives.
#[test]
fn the_worst_lag_comes_when_the_last_write_of_a_peak_arrives() {
    let report = run(SHOP, &[BY_DAY]);
    assert_lag(report.objectives[0].value, 1.2);
    assert_lag(report.disasters[0].services[0].worst, 1.2);
}

#[test]
fn a_peak_builds_a_lag_that_the_night_drains() {
    let loss = |demand: &str, time: &str| {
        let fire = format!("incidents={{fire: {{at: {time}, destroy: main}}}}");
        run(SHOP, &[demand, &fire, "objectives={kept: {rpo: 4 h, after: incident}}"]).objectives[0].value
    };
    assert_lag(loss(BY_DAY, "Wed 15:00"), 6.0 * (1.0 - 100.0 / 120.0));
    assert_lag(loss(BY_DAY, "Wed 23:00"), 0.0);
    // The peak has begun before the trial.
    assert_lag(loss("users.shop.demand={base: 10%, periods: [{hours: Sun 21:00-04:00}]}", "Mon 03:00"), 1.0);
}

#[test]
fn a_service_that_nobody_writes_to_keeps_its_rate() {
    let text = SHOP.must_replace("services:", "services:\n  web: {in: main}");
    let report = run(&text, &[BY_DAY, "users.shop.enter=web", "objectives.kept={rpo: 4 h, of: db, after: disaster}"]);
    assert_eq!(report.objectives[0].value, f64::INFINITY);
}

#[test]
fn a_storage_replicates_the_writes_of_the_services_on_it() {
    let erp =
        "services:\n  erp: {in: [main, dr], stored_on: db, failover: {decided_by: on-call, write_rate: 120 Mbit/s}}";
    let text = SHOP.must_replace(", write_rate: 120 Mbit/s", "").must_replace("services:", erp);
    assert_eq!(run(&text, &["users.shop.enter=erp"]).objectives[0].value, f64::INFINITY);
    assert_lag(run(&text, &["users.shop.enter=erp", BY_DAY]).objectives[0].value, 1.2);
}

#[test]
fn a_comparison_tells_an_unbounded_lag_from_the_loss_of_all_data() {
    let text = format!("{SHOP}what_if: {{fast: {{links: {{wan: {{bandwidth: 1 Gbit/s}}}}}}}}");
    let report = study_mean_times(&model(&text));
    let card = report.comparison.as_ref().expect("a comparison").designs[0].scorecard.as_ref().expect("a scorecard");
    assert!(card.objectives[0].judged(&[]).expect("a figure").is_unbounded_lag());
    assert!(hadr::results::Figure::of(card.disaster_data_loss.as_ref().expect("a row")).is_unbounded_lag());
    let changes = &report.comparison.as_ref().expect("a comparison").changes;
    let disaster = changes.iter().find(|change| change.row.metric == Metric::DisasterDataLoss).expect("a change");
    assert_eq!(disaster.describe(), ["1 s", "unbounded"]);
    let chart = hadr::view::chart::designs(&report, hadr::view::chart::Format::Svg);
    let svg = String::from_utf8(chart.expect("a chart")).expect("text");
    let has_label = |label| svg.split(['<', '>']).any(|text| text.trim() == label);
    assert!(has_label("unbounded") && !has_label("all"));
}

/// `db` writes 60 Mbit/s for its own users, and takes as many again when `other` fails.
const PAIRED: &str = "
hadr: 1
places: [main, dr, west]
links: {wan: {between: [main, dr], bandwidth: 100 Mbit/s}}
services:
  db: {in: [main, dr], failover: {decided_by: on-call, replication: asynchronous, write_rate: 60 Mbit/s}}
  web: {in: main, needs: db}
  other: {in: west}
users:
  shop: {rate: 100 requests/s, enter: web}
  guests: {rate: 100 requests/s, enter: other, fallback: web}
incidents:
  both: [{at: Wed 09:00, outage: west, for: 6 h}, {at: Wed 15:00, destroy: main}]
objectives: {kept: {rpo: 15 min, of: db, after: incident}}
";

/// The users take up to two minutes to move each way, in which a sixth of the writes would have had to wait.
#[track_caller]
fn assert_lag_after_move(settings: &[&str], hours: f64) {
    let seconds = run(PAIRED, settings).objectives[0].value;
    assert_near!(seconds, 1.0 + hours * HOUR, Absolute(60.0), "{settings:?}");
}

#[test]
fn users_who_fall_back_bring_their_writes() {
    assert_lag_after_move(&[], 6.0 * (1.0 - 100.0 / 120.0));
    assert_lag_after_move(&["users.guests.rate=200 requests/s"], 6.0 * (1.0 - 100.0 / 180.0));
    // They bring their profile and their surge too.
    assert_lag_after_move(&["users.guests.demand={base: 10%, periods: [{hours: 12:00-18:00}]}"], 0.5);
    let sale = "incidents.both=[{at: Wed 08:00, demand: 2x, for: 9 h}, {at: Wed 08:00, outage: west, for: 9 h}, \
                {at: Wed 14:00, destroy: main}]";
    assert_lag_after_move(&[sale], 6.0 * (1.0 - 100.0 / 240.0));
}

#[test]
fn the_lag_drains_when_the_users_have_returned() {
    let fire =
        |time| format!("incidents.both=[{{at: Wed 09:00, outage: west, for: 6 h}}, {{at: {time}, destroy: main}}]");
    assert_lag_after_move(&[&fire("Wed 16:12")], 1.2);
    assert_lag_after_move(&[&fire("Wed 23:00")], 0.0);
}

/// At the factor f, the last write of a peak waits 6 h × (1.2 f - 1), which with the usual 1 s reaches 4 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_link_has_headroom_until_its_lag_misses_an_rpo() {
    let link = |settings: &str| {
        let text =
            SHOP.must_replace("enter: db", "enter: db, demand: {base: 10%, periods: [{hours: Mon-Fri 09:00-15:00}]}");
        let model = model(&(text.must_replace("rpo: 4 h", settings) + "study: {year: {trials: 2}}"));
        Study::new(&model).trials(0).threads(1).capacity(0.3, 3).unwrap().capacity.unwrap().links.remove(0)
    };
    for (rpo, hours) in [("rpo: 4 h", 4.0), ("rpo: 1 h", 1.0)] {
        let factor = (1.0 + (hours - 1.0 / HOUR) / 6.0) / 1.2;
        let link = link(rpo);
        assert!((link.headroom.margin.unwrap() + 1.0 - factor).abs() < 2e-4, "{link:?}");
        assert!((link.needed / (12.5e6 * 1.3_f64.powi(3) / factor) - 1.0).abs() < 2e-4, "{link:?}");
    }
    // No bandwidth meets this one, so the weekly mean is the limit.
    assert_eq!(link("rpo: 0 s").headroom.limit, 1.0);
}
