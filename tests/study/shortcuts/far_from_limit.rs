//! Failures that keep far from a limit get no random trials, and no verdict changes.

use super::sample::{check, is_within};
use super::studies::{MAX_SIZE, run, without_year};
use crate::study::reference::designs::{Options, draw};
use crate::support::{MustReplace, Random, baseline, read, read_text, sample_size};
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

/// Each of these takes under a minute in any trial, so only the structure of the design can call for random ones.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_failure_that_can_lead_to_more_than_a_health_check_gets_random_trials() {
    let pool = "{instances: 2}";
    let cases: [(&str, &[&str], bool); _] = [
        (pool, &[], false),
        (pool, &["services.other={instances: 3, failover: patroni}", "services.mild.needs=other"], false),
        ("{instances: 3, failover: patroni}", &[], true),
        ("{instances: 2, replaced_after: 5 min}", &[], true),
        ("{instances: 2, restart: 5 s}", &[], true),
        ("{instances: 2, repair: dba}", &[], true),
        ("{instances: 2, capacity_each: 100 users, overload: crash}", &[], true),
        ("{instances: 2, capacity_each: 100 users, autoscale: {max: 4}}", &[], true),
        ("{instances: 2, sign_in_rate_each: 100 users/s}", &[], true),
        (pool, &["services.other={instances: 2, needs: mild, failover: {witness: managed}}"], true),
        (pool, &["services.other={instances: 2, failover: {witness: mild}}"], true),
        (pool, &["services.other={instances: 2, runs_on: mild}"], true),
        (pool, &["services.other={instances: 2, needs: mild, health_check: {deep: true}}"], true),
        (pool, &["services.other={instances: 2}", "users.few.fallback=[other]"], true),
        (pool, &["runbooks.look={when: {lost: mild}, by: dba, steps: [{title: look, duration: 1 min}]}"], true),
    ];
    for (mild, settings, is_sampled) in cases {
        let mut design = read(&with_slower_pools(mild, DBA), settings).designs.remove(0);
        design.scenario.study.year.trials = Some(0);
        let verdict = run(&design, 1, 1, Shortcuts::ALL).objectives.remove(0);
        let failure = verdict.failures.iter().find(|failure| failure.when.contains(" mild")).expect("it is covered");
        assert_eq!(failure.trials > 0, is_sampled, "{mild} with {settings:?}");
    }
}

/// With long durations, the repair after 100 s comes before the check notices anything. In 1 - exp(-1 / 6) = 15% of the
/// trials it notices first, and 43% of those take over 500 s more to admit the only server again.
#[test]
fn a_health_check_that_usually_misses_a_short_failure_is_sampled() {
    let mild = "{mttr: {uniform: [100 s, 100 s]},
                 health_check: {noticed_after: {exponential: 10 min}, fail_open: false}}";
    let verdict = beside_slower_pools(mild, "");
    assert_eq!(verdict.verdict, Held::Missed);
    assert!(verdict.when.is_some_and(|when| when.contains("mild")));
}

/// The name of a service decides its random numbers, and so whether a few trials promote the remote replica.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_slow_successor_that_chance_chooses_is_found_under_every_name() {
    const NAMES: [&str; 15] = [
        "pg", "mongo", "db", "sql", "data", "store", "orders", "main", "ledger", "users-db", "postgres", "cluster",
        "backend", "records", "stock",
    ];
    for (file, stated, minutes) in [("race-lag", "pg", 20.5), ("race-election", "mongo", 20.2)] {
        let text = read_text(format!("tests/fixtures/study/{file}.yaml"));
        for name in NAMES {
            let renamed = text
                .must_replace(&format!("  {stated}:"), &format!("  {name}:"))
                .must_replace(&format!("[{stated},"), &format!("[{name},"));
            let verdict = run(&without_year(&renamed), 1, 1, Shortcuts::ALL).objectives.remove(0);
            assert_eq!(verdict.verdict, Held::Missed, "{name} in {file}");
            assert!(is_within(0.01, verdict.value, minutes * 60.0), "{name} in {file}: {}", verdict.value);
        }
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

/// A database of up to seven members, in which a race or a random choice can begin something slow.
fn with_race(seed: u64) -> String {
    let mut random = Random::new(seed);
    let members = 3 + random.below(5);
    if seed.is_multiple_of(2) {
        with_slow_successor(members, &mut random)
    } else {
        with_slow_remedy(members, &mut random)
    }
}

/// One member is in another site, and takes long to promote. An election or the lags choose it now and then.
fn with_slow_successor(members: usize, random: &mut Random) -> String {
    let choice = random.pick(&[
        "like: mongodb",
        "like: patroni, voters: managed, replication: {asynchronous: {lag: {uniform: [1 s, 5 s]}}}",
        "witness: managed, replication: {asynchronous: {lag: {exponential: 1 s}}}",
    ]);
    let near = members - 1;
    let mild = format!(
        "{{instances: {{near: {near}, far: 1}}, failover: {{{choice}, promotion: {{duration: 1 s, cross_site: 20 min}}}}}}"
    );
    let text = with_slower_pools(&mild, "places: [near, far]");
    text.must_replace("rto: 10 min", "rto: 10 min, after: instance")
        .replace("{instances: 2, health_check", "{in: near, instances: 2, health_check")
}

/// Something harmful, which is usually too slow, races whatever ends the outage.
fn with_slow_remedy(members: usize, random: &mut Random) -> String {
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
    with_slower_pools(&format!("{{instances: {members}, {ending}, failover: {{{failover}}}}}"), &further)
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
