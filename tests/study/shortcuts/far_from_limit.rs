//! Failures that keep far from a limit get no random trials, and no verdict changes.

use super::sample::{check, is_within};
use super::studies::{MAX_SIZE, run, without_year};
use crate::study::reference::designs::{Options, draw};
use crate::support::{Random, baseline, sample_size};
use hadr::results::{Held, Verdict};
use hadr::scenario::model::Objective;
use hadr_sim::system::shortcuts::{Shortcut, Shortcuts};

const DBA: &str = "people: {dba: {notice: {exponential: 10 min}, decide: 0 s}}";

/// An RTO of 10 min, with a `mild` service beside eight pools that each take 4 min.
fn with_slower_pools(mild: &str, further: &str) -> String {
    let mut services = format!("mild: {mild}");
    let mut users = "few: {count: 10, enter: mild}".to_owned();
    for number in 1..=8 {
        services += &format!(", pool{number}: {{instances: 2, health_check: {{noticed_after: 4 min}}}}");
        users += &format!(", group{number}: {{count: 10, enter: pool{number}}}");
    }
    format!(
        "{{hadr: 1, services: {{{services}}}, users: {{{users}}}, objectives: {{back: {{rto: 10 min}}}},
          {further}}}"
    )
}

fn beside_slower_pools(mild: &str, further: &str) -> Verdict {
    let shortcuts = Shortcuts::without(&[]);
    let verdict = run(&without_year(&with_slower_pools(mild, further)), 1, 1, &shortcuts).objectives.remove(0);
    assert!(shortcuts.has_taken(Shortcut::FarFromLimit));
    verdict
}

#[test]
fn only_the_worst_of_the_failures_with_a_wide_margin_get_random_trials() {
    let verdict = beside_slower_pools("{instances: 2}", "");
    assert_eq!((verdict.verdict, verdict.value), (Held::Met, 240.0));
    assert_eq!(verdict.worst_case().expect("a worst case").trials, 135);
    assert!(verdict.failures.iter().any(|failure| failure.trials == 0 && failure.value == 240.0));
}

#[test]
fn a_mild_failure_that_misses_only_in_some_trials_is_found() {
    for mild in [
        // exp(-600 / 235) = 7.8% of the detections take over 10 min.
        "{instances: 2, health_check: {noticed_after: {exponential: 235 s}}}",
        "{instances: 2, failover: {witness: managed, promotion: {duration: 10 s, success: 90%, else: 1 h}}}",
        // In 1 - exp(-100 / 600) = 15% of the trials, the promotion begins before the repair.
        "{instances: 2, mttr: {uniform: [100 s, 100 s]}, failover: {decided_by: dba, promotion: 3 h}}",
        // The same before a replacement.
        "{instances: 3, replaced_after: 100 s,
          failover: {like: patroni, detect: {noticed_after: {exponential: 10 min}}, promotion: 3 h}}",
    ] {
        let verdict = beside_slower_pools(mild, DBA);
        assert_eq!(verdict.verdict, Held::Missed, "{mild}");
        assert!(verdict.when.is_some_and(|when| when.contains("mild")), "{mild}");
    }
}

/// The failover takes under a minute, so only the quicker operator could ever be involved.
#[test]
fn office_hours_call_for_trials_only_if_an_alert_lasts_until_it_is_noticed() {
    for (notice, is_sampled) in [("5 min", false), ("10 s", true)] {
        let people = format!("people: {{dba: {{notice: {notice}, decide: 10 min, hours: Mon-Fri 08:00-18:00}}}}");
        let verdict = beside_slower_pools("{instances: 3, failover: {like: patroni, forced_by: dba}}", &people);
        let primary = verdict.failures.iter().find(|failure| failure.when.ends_with(" mild/1")).expect("it is covered");
        assert_eq!(primary.trials > 0, is_sampled, "{notice}");
    }
}

const RESCUE: &str = "
    runbooks: {rescue: {when: {lost: mild}, by: dba, steps: [{maintain: rebuild, duration: 0 s}]}},
    maintenance: {rebuild: {of: mild, duration: 3 h, max_unavailable: 2}}";

/// In 1 - exp(-2 / 10) = 18% of the trials, the operator steps in before the failover ends.
#[test]
fn a_harmful_runbook_that_only_a_quick_operator_begins_is_found() {
    let verdict = beside_slower_pools(
        "{instances: 2, failover: {witness: managed, detect: {noticed_after: 2 min}}}",
        &format!("{DBA}, {RESCUE}"),
    );
    assert_eq!(verdict.verdict, Held::Missed);
    assert!(verdict.when.is_some_and(|when| when.contains("mild")));
}

/// Something harmful, which is usually too slow, races whatever ends the outage.
fn with_race(seed: u64) -> String {
    let mut random = Random::new(seed);
    let slow = random.pick(&[
        "{exponential: 3 min}",
        "{exponential: 10 min}",
        "{uniform: [0 s, 5 min]}",
        "{uniform: [30 s, 8 min]}",
        "{lognormal: {median: 3 min, p95: 20 min}}",
    ]);
    let quick = random.pick(&["{uniform: [100 s, 100 s]}", "{uniform: [10 s, 3 min]}", "{exponential: 30 s}"]);
    let ending = format!("{}: {quick}", random.pick(&["mttr", "replaced_after", "restart"]));
    let mut further = format!("people: {{dba: {{notice: {slow}, decide: 0 s}}}}");
    let promotion = format!("promotion: {}", random.pick(&["3 h", "{exponential: 1 h}"]));
    let failover = match random.below(5) {
        0 => format!("decided_by: dba, {promotion}"),
        1 => format!("like: patroni, detect: {{noticed_after: {slow}}}, {promotion}"),
        2 => format!("witness: managed, detect: {{noticed_after: {slow}}}, {promotion}"),
        3 => format!(
            "witness: managed, detect: {{health_check: {{interval: 8 min, unhealthy_threshold: 1}}}}, {promotion}"
        ),
        _ => {
            further += &format!(", {RESCUE}");
            format!("witness: managed, detect: {{noticed_after: {quick}}}")
        }
    };
    with_slower_pools(&format!("{{instances: 3, {ending}, failover: {{{failover}}}}}"), &further)
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_full_method_gives_the_same_verdict_on_a_race_sampled() {
    check(sample_size(10, 200), &[Shortcut::FarFromLimit], with_race, |seed, text| {
        let design = without_year(text);
        let all = Shortcuts::without(&[]);
        let [short, full] = [&all, &Shortcuts::without(&[Shortcut::FarFromLimit])]
            .map(|shortcuts| run(&design, seed, 1, shortcuts).objectives.remove(0));
        assert_eq!(short.verdict, full.verdict, "after {:?}", full.when);
        all
    });
}

/// Three more pools give even a small design enough failures.
fn with_mild_pools(seed: u64) -> String {
    let design = draw(seed, Options::Any, &[], MAX_SIZE);
    let places = baseline(&design.file()).scenario.places;
    let place = match places.keys().next() {
        Some(first) if places.len() > 1 => format!(", in: {first}"),
        _ => String::new(),
    };
    let mut entries = "objectives: {back: {rto: {at_most: 1 h}}, load: {utilization: {at_most: 100%}}}".to_owned();
    for name in ["one", "two", "three"] {
        entries += &format!(
            ", services.extra-{name}: {{instances: 3, capacity_each: 100 users{place}}}, \
             users.{name}: {{count: 150, enter: extra-{name}}}"
        );
    }
    design.with(&entries).file()
}

/// The RTO is a multiple of the longest recovery time, so that failures lie on both sides of the margin.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_full_method_gives_the_same_verdicts_sampled() {
    const TESTED: [Shortcut; 2] = [Shortcut::FarFromLimit, Shortcut::LateRepairs];
    check(sample_size(6, 120), &TESTED, with_mild_pools, |seed, text| {
        let mut design = without_year(text);
        let all = Shortcuts::without(&[]);
        let longest = run(&design, seed, 0, &all).objectives[0].value;
        let Some(Objective::Rto(rto)) = design.scenario.objectives.get_mut("back") else { unreachable!() };
        if longest.is_finite() && longest > 0.0 {
            rto.at_most.0 = longest * Random::new(seed).pick(&[1.2, 2.0, 3.0, 10.0]);
        }
        let short = run(&design, seed, 1, &all);
        if TESTED.into_iter().any(|shortcut| all.has_taken(shortcut)) {
            let full = run(&design, seed, 1, &Shortcuts::without(&TESTED));
            for (short, full) in short.objectives.iter().zip(&full.objectives) {
                assert_eq!(short.verdict, full.verdict, "`{}` after {:?}", full.name, full.when);
            }
        }
        all
    });
}

/// Three tiers whose loads do not depend on timing, with a short peak of demand.
fn with_fixed_shares(seed: u64) -> String {
    let mut random = Random::new(seed);
    let [web, app] = [0; 2].map(|_| random.pick(&[4, 5, 6]));
    let repair = random.pick(&["5 min", "{exponential: 6 h}"]);
    let limit = random.pick(&["55%", "70%", "100%"]);
    format!(
        "hadr: 1
services:
  web: {{instances: {web}, capacity_each: 1000 users, mttr: {repair}, needs: app}}
  app: {{instances: {app}, capacity_each: 1500 users, needs: db}}
  db: {{instances: 3, failover: patroni}}
users: {{staff: {{count: 1900, enter: web, demand: {{base: 20%, periods: [Wed 20:00-21:00]}}}}}}
objectives: {{room: {{utilization: {limit}, after: instance, then: instance}}}}
"
    )
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_full_method_gives_the_same_utilization_sampled() {
    check(sample_size(2, 12), &[Shortcut::FarFromLimit], with_fixed_shares, |seed, text| {
        let design = without_year(text);
        let all = Shortcuts::without(&[]);
        let [short, full] = [&all, &Shortcuts::without(&[Shortcut::FarFromLimit])]
            .map(|shortcuts| run(&design, seed, 1, shortcuts).objectives.remove(0));
        assert!(short.verdict == full.verdict && is_within(1e-6, short.value, full.value), "{short:?}, {full:?}");
        all
    });
}
