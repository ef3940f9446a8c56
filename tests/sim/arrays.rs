//! A guest's data stays on its array: it is destroyed with that, and reaches another site only by a copy or a restore.

use crate::support::{MustReplace, Tolerance, assert_near, assert_says, figure, read, run_mean_times, try_read};
use hadr::Report;
use hadr::results::Metric;

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;
const DAY: f64 = 86_400.0;

/// A guest is evicted after 1 min and starts in 3 min. Nobody waits for a decision. The last backup is 10 h old.
const TWO_ARRAYS: &str = "
hadr: 1
places: [hq, dr]
people: {on-call: {notice: 0 s, decide: 0 s}}
services:
  san: {in_each: [hq, dr]}
  esx:
    in_each: [hq, dr]
    instances: 2
    reschedule: {like: vmware-ha, noticed_after: 1 min, evict_after: 0 s, start: 3 min}
    needs: san
  files:
    runs_on: esx
    in: [hq, dr]
    instances: 1
    backups: {nightly: {every: 1 day, at: '00:00', in: dr}}
    restore: {duration: 9 h}
users: {staff: {count: 900, enter: files}}
incidents: {it: {at: Tue 10:00, destroy: san@hq, for: 5 days}}
objectives: {back: {rto: 1 min, of: files, after: it}, kept: {rpo: 1 min, of: files, after: it}}
";

const RESTORED_IN_DR: &str = "services.files={in: hq, stored_on: san, restore: {to: dr}}";
const COPIED_TO_DR: &str = "services.files={in: hq, stored_on: san, backups: null, restore: null, \
    failover: {decided_by: on-call, promotion: {cross_site: 20 min}}, copies: {dr: {lag: 1 h}}}";

fn run(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

fn after(event: &str) -> String {
    TWO_ARRAYS.must_replace("destroy: san@hq", event)
}

/// The recovery time and the data loss of `files`.
#[track_caller]
fn assert_recovers(text: &str, settings: &[&str], time: f64, loss: f64) {
    let report = run(text, settings);
    assert_near!(report.objectives[0].value, time, Tolerance::Absolute(1.0), "time with {settings:?}");
    assert_near!(
        figure(&report, "it", "files", Metric::DataLost),
        loss,
        Tolerance::Absolute(1.0),
        "loss with {settings:?}"
    );
}

fn reason(report: &Report, objective: &str) -> String {
    format!("{:?}", report.reason(objective).expect("a reason").arithmetic)
}

#[test]
fn a_guest_whose_array_is_destroyed_starts_empty_in_the_other_site() {
    assert_recovers(TWO_ARRAYS, &[], 4.0 * MINUTE + 9.0 * HOUR, 10.0 * HOUR);
    assert_recovers(TWO_ARRAYS, &["services.files.stored_on=san"], 4.0 * MINUTE + 9.0 * HOUR, 10.0 * HOUR);
    let report = run(TWO_ARRAYS, &[]);
    assert_says(&reason(&report, "kept"), &["files is stored on san@hq"]);
    assert!(report.assumed.iter().any(|assumed| assumed.path == "services.files.stored_on"));
}

#[test]
fn data_that_is_not_on_the_array_waits_for_its_hosts() {
    for setting in ["services.files.stored_on=local", "services.san.stateful=false"] {
        assert_recovers(TWO_ARRAYS, &[setting], 5.0 * DAY, 0.0);
    }
}

#[test]
fn no_eviction_takes_data_to_another_site() {
    let designs = [
        "services.san.stateful=null",
        "services.san.stateful=true",
        "services.files.stored_on=san",
        "services.files.stored_on=san@hq",
        RESTORED_IN_DR,
    ];
    for setting in designs {
        assert_recovers(&after("crash: san@hq"), &[setting], 5.0 * DAY, 0.0);
        assert_recovers(&after("crash: esx@hq"), &[setting], 5.0 * DAY + 3.0 * MINUTE, 0.0);
        assert_recovers(&after("crash: esx@hq/1"), &[setting], 4.0 * MINUTE, 0.0);
    }
    let topology = run(&after("crash: san@hq"), &[]).topology.expect("a topology");
    assert!(topology.single_points.iter().any(|point| point.of == "san@hq"));
}

#[test]
fn stretched_or_replicated_storage_lets_a_guest_leave() {
    let text = after("crash: esx@hq");
    assert_recovers(&text, &["services.files.placement.within=anywhere"], 4.0 * MINUTE, 0.0);
    let mirrored = text.must_replace(
        "{in_each: [hq, dr]}",
        "{in: [hq, dr], failover: {decided_by: on-call, replication: synchronous}}",
    );
    assert_recovers(&mirrored, &[], 4.0 * MINUTE, 0.0);
    assert_recovers(&mirrored, &["services.files.stored_on=san"], 4.0 * MINUTE, 0.0);
}

/// No eviction is awaited, so the start precedes the restore at once.
#[test]
fn restore_to_restores_onto_the_second_array() {
    let own_server = "services.files={runs_on: null, start: 3 min}";
    for text in [TWO_ARRAYS.to_owned(), after("destroy: hq")] {
        for setting in ["services.files.stored_on=san", "services.files.stored_on=san@hq", "services.esx.needs=null"] {
            assert_recovers(&text, &[RESTORED_IN_DR, setting], 3.0 * MINUTE + 9.0 * HOUR, 10.0 * HOUR);
        }
        assert_recovers(
            &text,
            &[RESTORED_IN_DR, own_server, "services.esx=null"],
            3.0 * MINUTE + 9.0 * HOUR,
            10.0 * HOUR,
        );
    }
}

#[test]
fn without_another_place_the_restore_waits_for_the_array() {
    assert_recovers(
        TWO_ARRAYS,
        &["services.files.in=hq", "services.esx.in_each=[hq]"],
        5.0 * DAY + 9.0 * HOUR,
        10.0 * HOUR,
    );
    assert_recovers(&after("destroy: san"), &[RESTORED_IN_DR], 5.0 * DAY + 9.0 * HOUR, 10.0 * HOUR);
}

#[test]
fn a_restored_guest_needs_room() {
    let full = [
        RESTORED_IN_DR,
        "services.esx.capacity_each=1 instances",
        "services.test={runs_on: esx, in: dr, instances: 2}",
    ];
    assert_recovers(TWO_ARRAYS, &full, 5.0 * DAY + 9.0 * HOUR, 10.0 * HOUR);
    assert_says(&reason(&run(TWO_ARRAYS, &full), "back"), &["esx@dr has 2 slots for 3 guests"]);
}

#[test]
fn a_copy_is_on_the_array_of_its_own_site() {
    for setting in ["services.files.stored_on=san", "services.files.stored_on=san@hq"] {
        assert_recovers(TWO_ARRAYS, &[COPIED_TO_DR, setting], 20.0 * MINUTE, HOUR);
        let both = run(&after("destroy: san"), &[COPIED_TO_DR, setting]);
        assert_eq!(figure(&both, "it", "files", Metric::DataLost), f64::INFINITY);
    }
}

#[test]
fn an_array_keeps_its_data_while_one_of_its_servers_does() {
    let loss = |second: &str| {
        let events = format!(
            "[{{at: Tue 08:00, destroy: san@hq/1, for: 3 h}}, {{at: Tue {second}, destroy: san@hq/2, for: 3 h}}]"
        );
        let text = TWO_ARRAYS.must_replace("{at: Tue 10:00, destroy: san@hq, for: 5 days}", &events);
        figure(&run(&text, &[RESTORED_IN_DR, "services.san.instances=2"]), "it", "files", Metric::DataLost)
    };
    assert_eq!(loss("10:00"), 10.0 * HOUR);
    assert_eq!(loss("12:00"), 0.0);
}

#[test]
fn an_array_below_own_volumes_has_no_protection_of_its_own() {
    let problems = try_read(TWO_ARRAYS, &[RESTORED_IN_DR, "services.san.backups.snapshot.every=1 h"]).err();
    assert_says(&problems.expect("an error").render(false), &["`san` must be a plain array"]);
}

#[test]
fn a_guest_still_moves_between_the_rooms_of_a_site() {
    let text = after("crash: esx@hq/1").must_replace("places: [hq, dr]", "places: {hq: {zones: 2}, dr: {}}");
    assert_recovers(&text, &[], 4.0 * MINUTE, 0.0);
}

#[test]
fn a_guest_that_stays_resumes_with_the_dependency_of_its_hosts() {
    assert_recovers(&after("crash: san@hq").must_replace("5 days", "5 s"), &[], 5.0, 0.0);
}
