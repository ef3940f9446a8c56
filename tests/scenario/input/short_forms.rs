//! Forms that new users typed on hope. Each means what its long form means.

use super::{assert_matches, design, problems};
use crate::support::{MustReplace, Tolerance, assert_near};
use hadr::scenario::model::Rates;
use hadr::scenario::value::{Growth, Law, Price, Span};
use hadr::scenario::{Design, Scenario};

const TOLERANCE: Tolerance = Tolerance::Relative(1e-6);

const SHOP: &str = "places: [a, b]
services: {db: {in: [a, b], failover: {replication: async, witness: managed}}, files: {in: a}}
users: {staff: {count: 1, enter: db, needs: files}}
";
const HOUR: f64 = 3_600.0;

fn with_link(keys: &str) -> String {
    format!("{SHOP}links: {{wan: {{between: [a, b], {keys}}}}}")
}

fn cut(scenario: &Scenario) -> &Rates {
    &scenario.links["wan"].failures.as_ref().expect("a failure mode")["cut"]
}

#[track_caller]
fn seconds(time: &Option<Law>) -> f64 {
    let Some(Law::Fixed(Span(seconds))) = time else { panic!("{time:?}") };
    *seconds
}

/// Availability is MTBF / (MTBF + MTTR), so 99.5% asks for 199 times the mean repair time.
#[test]
fn the_sla_of_a_link_gives_the_mtbf_that_just_meets_it() {
    // With p95 / median = e^1.6448536, sigma is 1 and the mean is e^0.5 times the median.
    let lognormal = "mttr: {lognormal: {median: 1 h, p95: 5.1802516 h}}";
    for (mttr, settings, hours) in [
        ("mttr: 8 h", &[][..], 8.0),
        ("mttr: {uniform: [2 h, 4 h]}", &[], 3.0),
        ("mttr: {triangular: [1 h, 2 h, 6 h]}", &[], 3.0),
        (lognormal, &[], 0.5_f64.exp()),
        ("latency: 0 s", &[], 12.0),
        ("latency: 0 s", &["assume.link.mttr=2 h"], 2.0),
        ("mttr: 8 h", &["links.wan.mttr=1 h"], 1.0),
    ] {
        let scenario = design(&with_link(&format!("sla: 99.5%, {mttr}")), settings).scenario;
        assert_near!(seconds(&cut(&scenario).mtbf), 199.0 * hours * HOUR, TOLERANCE);
    }
}

#[test]
fn an_sla_holds_for_each_sample_of_an_uncertain_repair_time() {
    let Design { guesses, .. } = design(&with_link("sla: 99%, mttr: {between: [1 h, 9 h]}"), &[]);
    assert_eq!(guesses.len(), 8);
    for rates in guesses.iter().map(cut) {
        assert_near!(seconds(&rates.mtbf), 99.0 * seconds(&rates.mttr), TOLERANCE);
    }
}

#[test]
fn a_site_takes_an_sla_too() {
    let scenario = design(SHOP, &["places.a.sla=99.9%"]).scenario;
    let outage = &scenario.places["a"].failures.as_ref().expect("a failure mode")["outage"];
    assert_near!(seconds(&outage.mtbf), 999.0 * 14.0 * HOUR, TOLERANCE);
}

#[test]
fn an_sla_without_one_failure_rate_is_refused() {
    for (keys, expected) in [
        ("sla: 99%, mtbf: 1 year", "Error: `sla` and `mtbf` both"),
        ("sla: 99%, failures: {}", "Error: `sla` and `failures` both"),
        ("sla: 0%", "Error*above 0"),
        ("sla: 99%, mttr: 0 s", "Error*above 0"),
        ("availability: 99%", "Error*`sla: 99%`"),
    ] {
        assert_matches(&problems(&with_link(keys), &[]), expected);
    }
}

#[test]
fn an_option_beside_several_objectives_goes_to_those_that_take_it() {
    let objectives =
        |text: &str| format!("{:?}", design(&format!("{SHOP}objectives: {{dr: {text}}}"), &[]).scenario.objectives);
    for (short, long) in [
        ("{rto: 4 h, after: site}", "{rto: {at_most: 4 h, after: site}}"),
        (
            "{rto: 4 h, rpo: 15 min, after: disaster}",
            "{rto: {at_most: 4 h, after: disaster}, rpo: {at_most: 15 min, after: disaster}}",
        ),
        (
            "{rto: {at_most: 4 h, after: link}, rpo: 0 s, availability: 99%, after: site}",
            "{rto: {at_most: 4 h, after: link}, rpo: {at_most: 0 s, after: site}, availability: 99%}",
        ),
    ] {
        assert_eq!(objectives(short), objectives(long));
    }
    let overridden = format!("{SHOP}objectives: {{dr: {{rto: {{at_most: 4 h, after: link}}, after: site}}}}");
    assert_matches(&problems(&overridden, &[]), "Warning: `after` has no effect");
}

#[test]
fn growth_is_compounded_to_a_year() {
    let growth = |text: &str| text.parse().map(|growth: Growth| growth.0);
    for text in ["5%/month", "5% per month", "5 percent a month", "5% monthly", "5%/mo"] {
        assert_near!(growth(text).unwrap(), 0.795_856_3, TOLERANCE);
    }
    assert_near!(growth("-10%/quarter").unwrap(), -0.3439, TOLERANCE);
    assert_eq!(growth("20% a year"), Ok(0.2));
    for text in ["5%/m", "30%/month", "-150%/quarter", "5% users/month"] {
        assert!(growth(text).is_err(), "{text}");
    }
}

#[test]
fn a_purchase_is_spread_over_its_years() {
    assert_matches(&problems(SHOP, &["services.db.cost_each=$6000"]), "`$6000/5 years` for a purchase");
    for text in ["$6000/5 years", "$3,600 per 36 months"] {
        assert_near!(text.parse::<Price>().unwrap().per_year, 1_200.0, TOLERANCE);
    }
    assert!(["$6000/5m", "$6000/0 years"].iter().all(|text| text.parse::<Price>().is_err()));
}

#[test]
fn several_entries_get_both_readings() {
    let text = SHOP.must_replace("enter: db, needs: files", "enter: [db, files]");
    assert_matches(&problems(&text, &[]), "write `db`, with `needs: [files]`*`fallback: [files]`");
    for keys in ["db, needs: [files]", "db, fallback: [files]"] {
        design(&text.must_replace("[db, files]", keys), &[]);
    }
}
