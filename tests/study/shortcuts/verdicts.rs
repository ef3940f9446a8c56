//! The shortcuts that save trials or instants change no verdict, and no printed value.

use crate::support::{Cases, MustReplace, Random, max_misses, model, sample_size};
use hadr::Study;
use hadr::results::{Held, Verdict};

fn verdicts(scenario: &str, seed: u64, trials: Option<u32>) -> Vec<Verdict> {
    Study::new(&model(scenario)).seed(seed).trials(trials).without_annual_estimate().run().unwrap().objectives
}

/// With mean times, the repair ends every outage after 10 min. On duty, the administrator notices before that in
/// 1 - exp(-10 / 120) = 8% of the trials, and begins a promotion of 3 h. A small sample of that start often has none.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_violation_that_needs_a_short_notice_is_found_sampled() {
    let scenario = "
        hadr: 1
        services:
          db:
            instances: 2
            mttr: {uniform: [10 min, 10 min]}
            failover: {decided_by: dba, promotion: 3 h}
        people: {dba: {hours: Mon-Fri 08:00-18:00, notice: {exponential: 2 h}, decide: 0 s}}
        users: {staff: {count: 100, enter: db}}
        objectives: {back: {rto: 1 h}}";
    let seeds = sample_size(15, 200);
    let others = (0..seeds).filter(|&seed| verdicts(scenario, seed, None)[0].verdict != Held::Missed);
    let others: Vec<u64> = others.collect();
    // A pass needs 135 trials without a violation, 0.92^135 = 1.3e-5, or as unlikely a sample at a later look.
    assert!(others.len() as u64 <= max_misses(seeds, 1e-4, 1), "not missed with the seeds {others:?}");
}

/// A decision at 08:15, just before the repair after 5 h, adds a promotion of 3 h whatever the age of the batch. The
/// oldest batch began 30 min + 1 min before the failure.
#[test]
fn one_search_finds_the_worst_start_and_names_the_batch_only_where_it_matters() {
    let scenario = "
        hadr: 1
        services:
          db:
            instances: 2
            mttr: {uniform: [5 h, 5 h]}
            failover: {decided_by: dba, promotion: 3 h, replication: {batches: {every: 30 min, duration: 1 min}}}
        people: {dba: {hours: Mon-Fri 08:00-18:00, notice: 5 min, decide: 10 min}}
        users: {staff: {count: 100, enter: db}}
        objectives: {back: {rto: 6 h}, data: {rpo: 25 min}}";
    let verdicts = verdicts(scenario, 1, Some(1));
    let expected = [("at Mon 03:15:01", 8.0 * 3_600.0 - 1.0), ("db/1 just before a batch", 31.0 * 60.0)];
    for (verdict, (ending, value)) in verdicts.iter().zip(expected) {
        assert_eq!(verdict.verdict, Held::Missed);
        assert!(verdict.when.as_ref().is_some_and(|when| when.ends_with(ending)), "{:?}", verdict.when);
        assert!((verdict.value - value).abs() < 0.01, "{}", verdict.value);
    }
}

/// Users move within 10 min. The RTO waits for the last of them.
const MOVE: &str = "
    hadr: 1
    places: [east, west]
    services:
      web: {in_each: [east, west], mttr: {uniform: [2 h, 2 h]}, health_check: {noticed_after: {uniform: [10 s, 70 s]}}}
    users: {staff: {count: 6000, enter: web@east, fallback: [web@west], via: {dns: {ttl: 10 min}}}}
    objectives:
      back: {rto: {at_most: 1 h, after: instance, until: all users}}";

/// With 135 trials that enter the percentiles, a verdict has no others. With one it has the same trials, but they serve
/// only the verdict and may take shortcuts. Merging cohorts must not be one of them: only the annual probes do that.
/// The tests below guard against it, with designs in which it would change a value or a verdict.
#[track_caller]
fn assert_met_as_with_full_trials(scenario: &str) {
    let [exact, short] = [135, 1].map(|trials| verdicts(scenario, 1, Some(trials)));
    for (exact, short) in exact.iter().zip(&short) {
        assert_eq!((exact.verdict, short.verdict), (Held::Met, Held::Met), "{scenario}");
        let error = (short.value - exact.value).abs();
        assert!(error <= 1e-9 * exact.value, "{} for {}: {scenario}", short.value, exact.value);
    }
}

#[test]
fn the_last_user_is_on_time() {
    assert_met_as_with_full_trials(MOVE);
    // These clients retry, and do not move.
    assert_met_as_with_full_trials(
        "hadr: 1
services: {db: {instances: 2, health_check: none, failover: {witness: managed, promotion: {uniform: [1 min, 2 min]}}}}
users: {staff: {count: 10, enter: db}}
objectives: {back: {rto: {at_most: 1 h, until: all users}}}",
    );
}

/// The last user is back within 12 min.
#[test]
fn an_rto_with_little_room_keeps_its_value() {
    let scenario = MOVE.must_replace("at_most: 1 h", "at_most: 14 min");
    // With an objective on a share of users, trials with mean times have every step.
    assert_met_as_with_full_trials(&format!("{scenario}\n      most: {{rto: {{at_most: 1 h, after: site}}}}"));
}

/// With three merged cohorts, the middle user would be 100 s late.
#[test]
fn an_objective_on_a_share_of_users_keeps_its_value() {
    assert_met_as_with_full_trials(&MOVE.must_replace("all users", "50% of users"));
    assert_met_as_with_full_trials(&format!(
        "{MOVE}\n      half: {{rto: {{at_most: 1 h, after: site, until: 50% of users}}}}"
    ));
}

/// With three merged cohorts, the last 2,000 users would sign in for 100 s, instead of the last 100 for 5 s.
#[test]
fn a_sign_in_queue_keeps_its_length() {
    let with_queue = MOVE.must_replace("mttr:", "sign_in_rate_each: 20 users/s, mttr:");
    assert_met_as_with_full_trials(&with_queue);
    // Merging would turn this pass into a miss.
    assert_met_as_with_full_trials(&with_queue.must_replace("at_most: 1 h", "at_most: 12 min"));
}

/// In exp(-2.4) = 9% of the trials, the repair comes during the move. Each minute before it sends 200 users into the
/// queue of `spare`, for 400 s, which users who moved late in a merged cohort would skip.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_repair_during_a_move_into_a_sign_in_queue_keeps_its_verdict() {
    let scenario = "
        hadr: 1
        places: [east, west]
        services:
          web: {in: east, needs: db}
          db: {in: east, mttr: {exponential: 10 min}}
          spare: {in: west, sign_in_rate_each: 0.5 users/s}
          mirror: {in: west}
        users:
          staff: {count: 6000, enter: web, fallback: [spare], via: {dns: {ttl: 30 min, health_check: {noticed_after: 24 min}}}}
          guests: {count: 10, enter: web, fallback: [mirror], via: {dns: {ttl: 5 min}}}
        objectives:
          back: {rto: {at_most: 4 h, after: db, until: all users}}
          most: {rto: {at_most: 9 h, after: site}}";
    assert_met_as_with_full_trials(scenario);
    let tighter = scenario.must_replace("at_most: 4 h", "at_most: 45 min");
    assert_eq!(verdicts(&tighter, 1, Some(1))[0].verdict, Held::Missed);
}

#[test]
fn limits_on_load_keep_their_verdicts() {
    assert_met_as_with_full_trials(&MOVE.must_replace("mttr:", "capacity_each: 6000 users, overload: refuse, mttr:"));
    let with_capacity = MOVE.must_replace("mttr:", "capacity_each: 10000 users, mttr:");
    assert_met_as_with_full_trials(&format!("{with_capacity}\n      load: {{utilization: 80%}}"));
}

/// In the second incident, west fails while users are still moving back from it.
#[test]
fn incidents_with_one_failure_and_with_two_keep_their_values() {
    let one = "{at: Mon 10:00, outage: east, for: 2 h}";
    let two = "[{at: Mon 10:00, outage: east, for: 5 min}, {at: Mon 10:07, outage: west, for: 2 min}]";
    let scenario = MOVE.must_replace("after: instance", "after: lost");
    for events in [one, two] {
        assert_met_as_with_full_trials(&format!("{scenario}\n    incidents: {{lost: {events}}}"));
    }
}

/// The step takes 5 min for each 1,000 users who have reached west when it begins. Merged cohorts would
/// arrive later, and shorten it.
#[test]
fn a_step_that_counts_moving_users_keeps_its_duration() {
    assert_met_as_with_full_trials(
        "
        hadr: 1
        places: [east, west]
        services:
          web: {in_each: [east, west], needs: db, health_check: {noticed_after: 10 s}}
          db: {in: [east, west], failover: {decided_by: promote}}
        users: {staff: {count: 6000, enter: web@east, fallback: [web@west], via: {dns: {ttl: 10 min}}}}
        people: {dba: {notice: {uniform: [0 s, 230 s]}, decide: 0 s}}
        runbooks:
          promote: {when: {lost: db}, by: dba, steps: [{fail_over: db, duration: {base: 10 min, per_1000_users: 5 min}}]}
        incidents: {lost: {at: Mon 10:00, outage: east, for: 8 h}}
        objectives:
          back: {rto: {at_most: 2 h, after: site, until: all users}}
          most: {rto: {at_most: 2 h, after: instance}}",
    );
}

/// East returns while users are moving. In three merged cohorts, they would queue for 2,000 s after the failure,
/// instead of 1,620 s.
#[test]
fn a_repair_during_a_move_keeps_the_reported_value() {
    assert_met_as_with_full_trials(
        "
        hadr: 1
        places: [east, west]
        services:
          web: {in_each: [east, west], needs: {db: {tolerate: 3 min}}, sign_in_rate_each: 5 users/s}
          db: {in: [east, west], failover: {decided_by: dba, promotion: 1 min}}
        people: {dba: {notice: {exponential: 3 min}, decide: 1 min}}
        users: {staff: {count: 6000, enter: web@east, fallback: [web@west], via: {dns: {ttl: 30 min}}}}
        incidents:
          other: {at: Mon 10:00, outage: west, for: 1 min}
          lost: {at: Mon 10:00, outage: east, for: 20 min}
        objectives:
          back: {rto: {at_most: 50 min, after: lost, until: all users, level: full}}
          most: {rto: {at_most: 900 h, after: other}}",
    );
}

/// Users move to the other site while its database fails over, and east may return at any stage of that.
fn design_with_a_move(seed: u64) -> String {
    let mut random = Random::new(seed);
    let rate = random.pick(&["", ", sign_in_rate_each: 5 users/s", ", sign_in_rate_each: 20 users/s"]);
    let needs = random.pick(&["db", "{db: {tolerate: 3 min}}", "{db: {tolerate: 3 min, then: limited}}"]);
    let mttr = random.pick(&["{uniform: [2 h, 3 h]}", "{exponential: 10 min}", "{uniform: [5 min, 40 min]}"]);
    let decision = random.pick(&["witness: managed", "decided_by: dba"]);
    let promotion = random.pick(&["{uniform: [10 s, 8 min]}", "{exponential: 5 min}", "1 min"]);
    let failback = random.pick(&["never", "immediate"]);
    let hours = random.pick(&["", "", ", hours: Mon-Fri 08:00-18:00"]);
    let ttl = random.pick(&["2 min", "10 min", "30 min"]);
    let outage = random.pick(&["8 min", "20 min", "2 h"]);
    let limit = random.pick(&["25 min", "50 min", "9 h"]);
    let after = random.pick(&["lost", "lost", "db", "web"]);
    let until = random.pick(&["all users", "all users", "service"]);
    let option = random.pick(&["", ", level: full", ", since: decision", ", of: calls"]);
    format!(
        "
        hadr: 1
        places: [east, west]
        services:
          web: {{in_each: [east, west], needs: {needs}, mttr: {mttr}{rate}}}
          db: {{in: [east, west], mttr: {mttr}, failover: {{{decision}, promotion: {promotion}, failback: {failback}}}}}
        people: {{dba: {{notice: {{exponential: 3 min}}, decide: 1 min{hours}}}}}
        users: {{staff: {{count: 6000, enter: web@east, fallback: [web@west], via: {{dns: {{ttl: {ttl}}}}}}}}}
        features: {{calls: {{needs: db}}}}
        incidents:
          other: {{at: Mon 10:00, outage: west, for: 1 min}}
          lost: {{at: Mon 10:00, outage: east, for: {outage}}}
        objectives:
          back: {{rto: {{at_most: {limit}, after: {after}, until: {until}{option}}}}}
          most: {{rto: {{at_most: 900 h, after: other}}}}"
    )
}

/// Ramps keep a recovery time within 0.1%. A miss can end its sample early, so only the value of a pass is compared.
#[test]
fn trials_for_verdicts_agree_with_those_for_percentiles_sampled() {
    Cases::new(sample_size(2, 20)).check(|seed| {
        let scenario = design_with_a_move(seed);
        let [exact, short] = [135, 1].map(|trials| verdicts(&scenario, 1, Some(trials)));
        for (exact, short) in exact.iter().zip(&short) {
            let has_same_value = (short.value - exact.value).abs() <= 1e-3 * exact.value;
            if short.verdict != exact.verdict || (exact.verdict == Held::Met && !has_same_value) {
                return Err(format!("{short:?} instead of {exact:?}: {scenario}"));
            }
        }
        Ok(())
    });
}
