//! Stated waits that delay no recovery, and a health check that is slower than the DNS in front of it.

use super::{conditions, field};
use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, SHIPPED_MODELS, assert_near, assert_omits, assert_says};
use crate::support::{designs, files, hadr, read, read_text, run_mean_times, run_with};
use hadr::results::Held;
use hadr::{Report, view};

const MINUTE: f64 = 60.0;
const SLOWER_CHECK: &str = "DNS does not use this check";

fn fixture(name: &str) -> String {
    read_text(format!("tests/fixtures/first-models/{name}.yaml"))
}

#[track_caller]
fn assert_none_ignored(report: &Report) {
    assert!(!field(report, "kind").contains(&"ignored".into()), "{:?}", conditions(report));
}

#[track_caller]
fn assert_ignored(report: &Report, key: &str, line: u64, delay: f64) {
    let all = conditions(report);
    let [condition] = &all.iter().filter(|one| one["kind"] == "ignored").collect::<Vec<_>>()[..] else {
        panic!("{all:?}")
    };
    assert_eq!((&condition["key"], &condition["line"]), (&key.into(), &line.into()));
    assert_eq!(condition["delay"], delay);
    assert_eq!(condition["otherwise"]["value"], report.objectives[0].value + delay);
}

#[test]
fn a_grace_period_that_a_person_cuts_short_is_found() {
    let text = fixture("grace-period");
    let report = run_with(&text, &[]);
    assert_ignored(&report, "services.sql.failover.detect", 11, 60.0 * MINUTE);
    let summary = view::answer(&report, false);
    assert_says(&summary, &["line 11", "`failover.automatic: anywhere`"]);
    assert_eq!(summary.matches("line 11").count(), 1, "{summary}");
    hadr("run tests/fixtures/first-models/grace-period.yaml --strict -P study.year.trials=1").exits(5);

    let mended = run_with(&text, &["services.sql.failover.automatic=anywhere"]);
    assert_near!(mended.objectives[0].value, 60.0 * MINUTE + 30.0, Absolute(1.0));
    assert_none_ignored(&mended);
}

const REPOINT: &str = "repoint: {from: app@main, to: app@dr}";

/// A runbook whose last step only takes time, while a health check moves the users.
fn late_validation() -> String {
    fixture("last-step").must_replace(REPOINT, "title: validate")
}

#[test]
fn a_repoint_of_users_leads_to_a_redirect() {
    let text = fixture("last-step");
    let report = run_with(&text, &[]);
    assert_ignored(&report, "runbooks.dr plan.steps.2.repoint", 19, 15.0 * MINUTE);
    assert_says(&view::answer(&report, false), &["line 19", "`redirect: clinicians`"]);

    // 30 + 20 + 15 min, 5 s of promotion, and the TTL of 5 min, since the last cohort has over 1% of the users.
    let mended = run_with(&text.must_replace(REPOINT, "redirect: clinicians"), &[]);
    assert_near!(mended.objectives[0].value, 65.0 * MINUTE + 5.0 + 300.0, Absolute(1.0));
    assert_eq!(mended.objectives[0].verdict, Held::Missed);
}

#[test]
fn a_step_after_the_users_are_back_is_found() {
    let text = late_validation();
    let report = run_with(&text, &[]);
    assert_ignored(&report, "runbooks.dr plan.steps.2.duration", 19, 15.0 * MINUTE);

    let merged = ["runbooks.dr plan.steps.1.duration=35 min", "runbooks.dr plan.steps.2.duration=0 s"];
    let mended = run_with(&text, &merged);
    assert_near!(mended.objectives[0].value, report.objectives[0].value + 15.0 * MINUTE, Absolute(1.0));
    assert_eq!(mended.objectives[0].verdict, Held::Missed);
}

#[test]
fn a_pass_that_the_wait_cannot_reverse_stands() {
    let report = run_with(&late_validation().must_replace("rto: 1 h", "rto: 2 h"), &[]);
    assert_eq!(report.objectives[0].verdict, Held::Met);
    assert_none_ignored(&report);
}

#[test]
fn a_wait_is_no_condition_of_failures_that_it_does_not_concern() {
    let settings = [
        "services.web={in: primary, instances: 2, needs: sql}",
        "users.customers.enter=web",
        "objectives.region loss={rto: {at_most: 30 min, after: instance web}}",
    ];
    let report = run_with(&fixture("grace-period"), &settings);
    assert_eq!(report.objectives[0].verdict, Held::Met);
    assert_none_ignored(&report);
}

#[test]
fn waits_that_reverse_a_pass_only_together_are_one_condition() {
    let text = "
hadr: 1
services: {db: {instances: 2, failover: {witness: managed}}}
users: {staff: {count: 9, enter: db}}
people: {dba: {notice: 0 s, decide: 8 min}}
runbooks: {plan: {when: {lost: db}, by: dba, steps: {fail_over: db, duration: 7 min}}}
objectives: {back: {rto: {at_most: 10 min, after: leader}}}
";
    let report = run_with(text, &[]);
    assert_ignored(&report, "people.dba.decide", 5, 15.0 * MINUTE);
}

#[test]
fn a_wait_that_counts_elsewhere_or_later_is_not_reported() {
    let text = "
hadr: 1
services:
  # Its promotion is over before that of `slow`, but would count if it were longer.
  fast: {runs_on: host, instances: 2, failover: {witness: managed, promotion: 10 s}}
  slow: {runs_on: host, instances: 2, failover: {witness: managed, promotion: 5 min, forced_by: dba}}
  host: {instances: 2}
  # Nobody needs it.
  lab: {instances: 2, failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
# No single failure calls this person.
people: {dba: {decide: 1 h}}
users: {staff: {count: 9, enter: fast, needs: slow}}
objectives: {back: {rto: 10 min}}
";
    assert_none_ignored(&run_with(text, &[]));
}

#[test]
fn a_variant_has_the_condition_of_an_inherited_wait_and_of_its_own() {
    let variants = "what_if:
  inherits: {users: {customers: {count: 9}}}
  states: {services: {sql: {failover: {detect: {noticed_after: 2 h}}}}}
";
    let reports = designs(&(fixture("grace-period") + variants)).into_iter().map(run_mean_times);
    let [_, inherits, states] = &Vec::from_iter(reports)[..] else { panic!("two variants") };
    assert_ignored(inherits, "services.sql.failover.detect", 11, 60.0 * MINUTE);
    assert_ignored(states, "services.sql.failover.detect", 17, 120.0 * MINUTE);
}

#[test]
fn a_guess_is_not_tried() {
    let report = run_with(&fixture("grace-period"), &["services.sql.guessed=[failover.detect]"]);
    assert_none_ignored(&report);
}

#[test]
fn a_check_that_is_slower_than_the_default_of_dns_gets_the_key_that_counts() {
    let text = fixture("dns-probe");
    let warnings = |text: &str, settings: &[&str]| read(text, settings).warnings.render(false);
    for settings in [&[][..], &["services.web.instances=3"]] {
        assert_says(&warnings(&text, settings), &[SLOWER_CHECK, "`via.dns.health_check`"]);
        let report = run_with(&text, settings);
        // Five probes of 60 s, instead of three of 30 s.
        assert_ignored(&report, "services.web.health_check", 9, 300.0 - 90.0);
    }

    let check = "health_check: {interval: 60 s, unhealthy_threshold: 5}";
    let moved = text.must_replace(check, "instances: 3").must_replace("ttl: 30 s", &format!("ttl: 30 s, {check}"));
    assert_eq!(warnings(&moved, &[]), "");
    // The first probe is half an interval away, the last times out after 1 s, and then the TTL expires.
    assert_near!(run_with(&moved, &[]).objectives[0].value, 4.5 * MINUTE + 1.0 + 30.0, Absolute(4.0));

    for settled in ["users.customers.via.dns.health_check=route-53", "services.web.health_check.interval=18 s"] {
        assert_omits(&warnings(&text, &["services.web.instances=3", settled]), &[SLOWER_CHECK]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_template_or_shipped_scenario_gets_a_false_alarm() {
    let templates = files("src/hadr/cli/templates", ".yaml").into_iter().map(|path| (designs(&read_text(&path)), path));
    let shipped = SHIPPED_MODELS.iter().map(|(path, model)| (model.designs().to_vec(), path.clone()));
    let mut alarms = Vec::new();
    for (designs, path) in templates.chain(shipped) {
        for design in designs {
            let name = format!("{} {}", path.display(), design.name);
            alarms.extend(design.ignored.iter().map(|ignored| format!("{name}: {}", ignored.path)));
            let report = run_mean_times(design);
            let conditions = report.objectives.iter().flat_map(|verdict| verdict.known_conditions());
            let ignored = conditions.filter(|condition| condition.kind == "ignored");
            alarms.extend(ignored.map(|condition| format!("{name}: the condition {}", condition.key)));
        }
    }
    assert!(alarms.is_empty(), "{alarms:#?}");
}
