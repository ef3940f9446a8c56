//! The `response` of a support contract.

use super::{HOUR, downtime, estimate, hours_until, verdict};
use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, assert_near, assert_says, model, read, study_mean_times, try_read};
use hadr::results::Held;

/// One server, whose repair takes exactly an hour.
fn office(contract: &str, rest: &str) -> String {
    format!(
        "hadr: 1
places: {{office: {{failures: {{}}}}}}
assume: {{health_check: {{noticed_after: 0 s}}}}
services: {{server: {{mtbf: 1 year, mttr: {{uniform: [1 h, 1 h]}}, repair: vendor}}}}
users: {{staff: {{count: 10, enter: server}}}}
people: {{vendor: {{{contract}}}}}
{rest}"
    )
}

const FOUR_HOURS: &str = "hours: Mon-Fri 09:00-17:00, response: 4 h";
const NEXT_DAY: &str = "hours: Mon-Fri 09:00-17:00, response: next business day";

#[test]
fn a_repair_begins_when_the_contract_says() {
    for (contract, call, wait) in [
        ("response: 4 h", "Sat 03:00", 4.0),
        (FOUR_HOURS, "Tue 10:00", 4.0),
        // Wednesday at 11:00, Monday at 12:00, and Monday at 13:00.
        (FOUR_HOURS, "Tue 15:00", 20.0),
        (FOUR_HOURS, "Fri 16:00", 68.0),
        (FOUR_HOURS, "Sun 12:00", 25.0),
        // Wednesday, Monday, Tuesday and Wednesday, each at 09:00.
        (NEXT_DAY, "Tue 10:00", 23.0),
        (NEXT_DAY, "Fri 16:00", 65.0),
        (NEXT_DAY, "Fri 18:00", 87.0),
        (NEXT_DAY, "Tue 03:00", 30.0),
    ] {
        let scenario = office(contract, &format!("incidents: {{call: {{at: {call}, crash: server/1}}}}"));
        let report = study_mean_times(&model(&scenario));
        assert_eq!(hours_until(&report, "call", "to respond"), [wait], "{contract}, {call}");
        assert_eq!(hours_until(&report, "call", "is repaired"), [wait + 1.0], "{contract}, {call}");
    }
}

/// One technician repairs both servers, after 4 + 1 and 4 + 2 hours. As part of the `mttr`, it would be 5 and 10.
#[test]
fn the_wait_occupies_nobody() {
    let scenario = office("count: 1, response: 4 h", "incidents: {both: {crash: server}}");
    let report = study_mean_times(&model(&scenario.must_replace("mtbf:", "instances: 2, mtbf:")));
    assert_eq!(hours_until(&report, "both", "is repaired"), [5.0, 6.0]);
}

/// From Friday at 17:00, it is 68 h to Monday at 13:00, and 88 h to Tuesday at 09:00.
#[test]
fn an_rto_is_judged_on_friday_evening() {
    for (contract, wait) in [(FOUR_HOURS, 68.0), (NEXT_DAY, 88.0)] {
        let verdict = verdict(&office(contract, "objectives: {back: {rto: 2 days}}"));
        assert_eq!((verdict.verdict, verdict.when.as_deref()), (Held::Missed, Some("instance server/1 at Fri 17:00")));
        assert_near!(verdict.value, (wait + 1.0) * HOUR, Relative(1e-4));
    }
}

/// The provider responds on Monday at 11:00, and takes 15 min to notice and decide.
#[test]
fn an_operator_responds_before_noticing() {
    let scenario = "
        hadr: 1
        services: {db: {instances: 2, mtbf: 1 year, mttr: 1 week, failover: {decided_by: provider}}}
        people: {provider: {hours: Mon-Fri 09:00-17:00, response: 2 h}}
        users: {staff: {count: 10, enter: db}}
        incidents: {night: {at: Sun 11:00, crash: db/1}}";
    assert_eq!(hours_until(&study_mean_times(&model(scenario)), "night", "fails over"), [24.25]);
}

/// Calls from Monday to Thursday at work wait for 20 h on average, and on Friday for 68 h. Those in the nights to Tuesday,
/// Wednesday and Thursday wait for 32 h, in that to Friday for 80 h, and in the 64 h of the weekend for 56 h.
#[test]
fn the_wait_is_downtime() {
    let next_day = (32.0 * 20.0 + 8.0 * 68.0 + 48.0 * 32.0 + 16.0 * 80.0 + 64.0 * 56.0) / 168.0;
    for (contract, wait) in [("response: 24 h", 24.0), (NEXT_DAY, next_day)] {
        let report = estimate(&office(contract, "study: {year: {trials: 400, sampling: plain}}"));
        assert_near!(downtime(&report), (wait + 1.0) / (8_766.0 + wait + 1.0), Relative(0.06));
    }
}

/// Each server is down for 25 of 8,791 hours, independently of the other.
#[test]
fn forced_failures_overlap_during_the_wait() {
    let scenario = office("response: 24 h", "").must_replace("mtbf:", "instances: 2, mtbf:");
    let scenario = scenario.must_replace("assume: {", "assume: {client: {retry: 0 s, timeout: 0 s}, ");
    assert_near!(downtime(&estimate(&scenario)), (25.0_f64 / 8_791.0).powi(2), Relative(0.15));
}

#[test]
fn a_contract_that_is_unclear_gets_a_message() {
    let error = |contract| try_read(&office(contract, ""), &[]).err().expect("an error").render(false);
    assert_says(&error("response: next business day"), &["`vendor` has no business hours", "`hours: Mon-Fri"]);
    assert_says(&error("hours: 24x7, response: next business day"), &["no business hours"]);
    assert_says(&error("hours: 09:00-17:00, call_in: 1 h, response: 4 h"), &["cannot be combined with `call_in`"]);
    assert_says(&error("response: 100 years"), &["over a year"]);
    let warnings = read(&office("hours: 09:00-17:00, response: 1 day", ""), &[]).warnings.render(false);
    assert_says(&warnings, &["a day is 3.0 shifts", "`8 h` for each business day"]);
}

/// The outage is listed on Monday and at its worst time, but it is one failure.
#[test]
fn a_failure_at_two_times_counts_once_in_a_finding() {
    let scenario = "hadr: 1
services: {web: {mtbf: 1 year, mttr: 1 h, repair: vendor}}
people: {vendor: {hours: Mon-Fri 09:00-17:00}}
users: {staff: {count: 10, enter: web}}
objectives: {back: {rto: 25.9 h}}";
    let report = crate::support::study_mean_times(&crate::support::model(scenario));
    assert_eq!(report.losses.len(), 2);
    let finding = &serde_json::to_value(&report).unwrap()["findings"][0];
    assert!(finding["other_failures"] == 0 && finding["other_groups"] == 0, "{finding}");
    assert_eq!(report.objectives[0].asks, "at most 25 h 54 min");
}
