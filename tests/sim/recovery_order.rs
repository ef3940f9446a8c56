//! An operator's work on a service begins once the services that it needs are back, however each is recovered.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, RunOptions, assert_near, baseline, run_mean_times};
use hadr_study::{Failures, Scope, Sections};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;

/// The time in which the team notices and decides.
const DECISION: f64 = 15.0 * MINUTE;

/// How a service comes back from the incident, which destroys `main`.
#[derive(Clone, Copy, PartialEq)]
struct Recovery {
    /// `WORK` stands for the duration of the recovery.
    keys: &'static str,
    /// A further event of the incident, if the service is not in `main`. `IT` stands for its name.
    event: &'static str,
}

const fn in_main(keys: &'static str) -> Recovery {
    Recovery { keys, event: "" }
}

const MEMBER: Recovery =
    in_main("in: [main, dr], failover: {decided_by: team, promotion: WORK, replication: asynchronous}");
const FORCED: Recovery = in_main("in: [main, dr], failover: {forced_by: team, promotion: WORK}");
const COLD: Recovery =
    in_main("in: [main, dr], start: WORK, failover: {decided_by: team, standby: cold, promotion: 0 s}");
const COPY: Recovery = in_main(
    "in: main, copies: {dr: {in: dr, promoted_by: team}}, failover: {decided_by: team, promotion: {cross_site: WORK}}",
);
const BACKUP: Recovery = in_main(
    "in: main, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: WORK, decided_by: team}",
);
const DELAYED_COPY: Recovery = Recovery {
    keys: "in: dr, failover: {decided_by: team}, copies: {late: {in: dr, delay: 8 h, restore: WORK}}, \
           restore: {noticed_after: 0 s, decided_by: team}",
    event: ", {corrupt: IT}",
};
const MANUAL: [Recovery; 6] = [MEMBER, FORCED, COLD, COPY, BACKUP, DELAYED_COPY];

const AUTOMATIC: Recovery = in_main("in: [main, dr], failover: {witness: third, promotion: WORK}");
const RESTART: Recovery = in_main("runs_on: pool, in: [main, dr], instances: 1, start: WORK, stateful: false");
const REPAIR: Recovery = Recovery { keys: "in: dr", event: ", {crash: IT, for: WORK}" };

const DIRECT: &str = "needs: base";
const INDIRECT: &str = "needs: middle";
const THROUGH_HOST: &str = "runs_on: hosts";

/// `base` takes 3 h of work, and `db` 2 h. `relation` holds the keys by which `db` depends on `base`.
///
/// `guest` and `neighbor` make host pools of `pool` and `hosts` also where neither `base` nor `db` runs on them.
fn scenario(db: Recovery, relation: &str, base: Recovery) -> String {
    let of_base = |text: &str| text.replace("WORK", "3 h").replace("IT", "base");
    let of_db = |text: &str| text.replace("WORK", "2 h").replace("IT", "db");
    let mut db_keys = of_db(db.keys);
    if relation == THROUGH_HOST {
        // A guest is restored onto any of its hosts.
        db_keys = db_keys.replace("in: main, backups", "in: [main, dr], instances: 1, backups").replace("to: dr, ", "");
    }
    format!(
        "hadr: 1
places: [main, dr, third]
people: {{team: {{count: 3, notice: 5 min, decide: 10 min}}}}
services:
  pool: {{in: [main, dr], reschedule: {{like: vmware-ha, noticed_after: 18 s}}}}
  guest: {{runs_on: pool}}
  base: {{{}}}
  middle: {{in: third, needs: base}}
  hosts: {{in: [main, dr], reschedule: {{like: vmware-ha, noticed_after: 18 s, start: 0 s}}, needs: base}}
  neighbor: {{runs_on: hosts}}
  db: {{{relation}, {db_keys}}}
users: {{staff: {{count: 100, enter: db}}}}
incidents: {{fire: [{{destroy: main}}{}{}]}}
objectives:
  back: {{rto: 1 h, of: db, after: incident}}
  base back: {{rto: 1 h, of: base, after: incident}}
",
        of_base(base.keys),
        of_base(base.event),
        of_db(db.event),
    )
}

/// The seconds from the return of `base` to that of `db`. A restore is decided only once it has a server, and a guest
/// gets none until its hosts work. A team that has just brought `base` back notices that at once.
fn remaining(db: Recovery, relation: &str, base: Recovery) -> f64 {
    if db != BACKUP || relation != THROUGH_HOST {
        return 2.0 * HOUR;
    }
    let decision = if MANUAL.contains(&base) { 10.0 * MINUTE } else { DECISION };
    decision + 2.0 * HOUR
}

/// The recovery times of `db` and of `base`, in seconds.
fn recovery_times(text: &str) -> (f64, f64) {
    // Only the verdicts are read, and they cover few of the failures.
    let scope = Scope::of_failures(Failures::Covered);
    let judge = RunOptions { trials: Some(0), threads: 1, ..RunOptions::default() }.judge();
    let report = judge.judge(&baseline(text), &scope, Sections::VERDICTS).into_report();
    let value = |name: &str| report.objectives.iter().find(|verdict| verdict.name == name).expect("a verdict").value;
    (value("back"), value("base back"))
}

#[track_caller]
fn assert_db_is_back_after(exact: f64, text: &str) {
    let (db, _) = recovery_times(text);
    assert_near!(db, exact, Absolute(1.0), "{text}");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn manual_recoveries_follow_each_other() {
    for relation in [DIRECT, INDIRECT, THROUGH_HOST] {
        for db in MANUAL {
            for base in MANUAL {
                assert_db_is_back_after(
                    DECISION + 3.0 * HOUR + remaining(db, relation, base),
                    &scenario(db, relation, base),
                );
            }
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_manual_recovery_follows_one_that_needs_no_decision() {
    for relation in [DIRECT, INDIRECT, THROUGH_HOST] {
        for db in MANUAL {
            for base in [AUTOMATIC, RESTART, REPAIR] {
                let text = scenario(db, relation, base);
                let (db_time, base_time) = recovery_times(&text);
                // The failure of `base` may have to be detected first.
                assert!((3.0 * HOUR - 1.0..3.0 * HOUR + 10.0 * MINUTE).contains(&base_time), "{base_time} s\n{text}");
                let exact = base_time + remaining(db, relation, base);
                assert!((db_time - exact).abs() < 1.0, "{db_time} s, exact {exact} s\n{text}");
            }
        }
    }
}

#[test]
fn a_failover_follows_that_of_its_storage() {
    for db in [FORCED, COLD] {
        for storage in [MEMBER, COPY, BACKUP] {
            assert_db_is_back_after(DECISION + 5.0 * HOUR, &scenario(db, "stored_on: base", storage));
        }
    }
}

/// `db` is the more urgent, so it would take the only person if a waiting task could.
#[test]
fn a_waiting_promotion_leaves_its_person_to_the_dependency() {
    for base in MANUAL {
        let text = scenario(COPY, "tier: 1, needs: base", base).must_replace("count: 3", "count: 1");
        assert_db_is_back_after(DECISION + 5.0 * HOUR, &text);
    }
}

#[test]
fn the_wait_counts_since_the_decision() {
    for db in MANUAL {
        let text = scenario(db, DIRECT, BACKUP).must_replace("of: db,", "of: db, since: decision,");
        assert_db_is_back_after(5.0 * HOUR, &text);
    }
}

#[test]
fn nobody_waits_for_a_dependency_that_is_tolerated() {
    for db in MANUAL {
        assert_db_is_back_after(DECISION + 2.0 * HOUR, &scenario(db, "needs: {base: {tolerate: 1 day}}", BACKUP));
    }
}

#[test]
fn only_a_cold_standby_waits_for_a_startup_dependency() {
    let relation = "needs: {base: {only: start}}";
    assert_db_is_back_after(DECISION + 5.0 * HOUR, &scenario(COLD, relation, BACKUP));
    for db in [MEMBER, FORCED, COPY] {
        assert_db_is_back_after(DECISION + 2.0 * HOUR, &scenario(db, relation, BACKUP));
    }
}

/// The copy in `dr` would come first, but it lacks the `base` of its site.
#[test]
fn the_copy_that_has_its_dependencies_is_promoted() {
    let text = "hadr: 1
places: [main, dr, third]
people: {team: {notice: 5 min, decide: 10 min}}
services:
  base: {in_each: [main, dr, third]}
  db:
    in: main
    needs: base
    copies: {dr: {in: dr, promoted_by: team}, third: {in: third, promoted_by: team}}
    failover: {decided_by: team, promotion: {cross_site: 2 h}}
users: {staff: {count: 100, enter: db}}
incidents: {fire: [{destroy: main}, {crash: base@dr, for: 9 h}]}
objectives:
  back: {rto: 1 h, of: db, after: incident}
  base back: {rto: 1 h, of: base@dr, after: incident}
";
    assert_db_is_back_after(DECISION + 2.0 * HOUR, text);
}

/// The team notices and decides once, whether the site is down or cut off. The promotions take 15, 5 and 3 min.
#[test]
fn a_chain_recovers_from_a_cut_as_from_an_outage() {
    let text = "hadr: 1
places: [main, dr, office]
links:
  across: {between: [main, dr], transit: false}
  to main: {between: [office, main], transit: false}
  to dr: {between: [office, dr], transit: false}
people: {team: {notice: 5 min, decide: 10 min}}
services:
  db: {in: [main, dr], failover: {decided_by: team, promotion: 15 min, replication: asynchronous}}
  app: {APP, promotion: 5 min}, needs: db}
  web: {in: [main, dr], failover: {decided_by: team, promotion: 3 min}, needs: app}
users: {staff: {count: 100, in: office, enter: ENTRY}}
incidents: {isolated: [{cut: across, for: 8 h}, {cut: to main, for: 8 h}]}
objectives:
  back: {rto: 1 h, after: incident}
  base back: {rto: 1 h, after: site main}
";
    for app in
        ["in: [main, dr], failover: {decided_by: team", "instances: {main: 2, dr: 1}, failover: {forced_by: team"]
    {
        for (entry, work) in [("app", 20.0 * MINUTE), ("web", 23.0 * MINUTE)] {
            let text = text.must_replace("APP", app).must_replace("ENTRY", entry);
            let (cut, outage) = recovery_times(&text);
            assert!((cut - outage).abs() < 1.0, "{cut} s after the cut, {outage} s after the outage\n{text}");
            assert!((cut - DECISION - work).abs() < 1.0, "{cut} s\n{text}");
        }
    }
}

/// `base` is back after 3 h, and the start takes 2 h.
#[test]
fn an_automatic_cold_start_waits_for_a_startup_dependency() {
    let relation = "needs: {base: {only: start}}";
    let standby = in_main("in: [main, dr], start: WORK, failover: {witness: third, standby: cold, promotion: 0 s}");
    let with_spare = scenario(in_main("members: [first, spare]"), "tier: 1", REPAIR).must_replace(
        "  middle:",
        &format!("  first: {{in: main}}\n  spare: {{in: dr, start: 2 h, {relation}}}\n  middle:"),
    );
    for text in [scenario(standby, relation, REPAIR), with_spare] {
        let (db, base) = recovery_times(&text);
        assert!((db - base - 2.0 * HOUR).abs() < MINUTE, "{db} s, base after {base} s\n{text}");
    }
}

/// The recovery time of the only objective, in seconds.
fn only_recovery_time(text: &str) -> f64 {
    run_mean_times(baseline(text)).objectives[0].value
}

/// The repoint is done after 10 + 20 + 60 min. The start takes 10 min, and a promotion 5 min.
#[test]
fn a_repoint_of_its_startup_dependency_lets_a_cold_member_start() {
    let text = "hadr: 1
services:
  db: {members: [first, second]FAILOVER}
  first: {}
  second: {needs: {old: {only: start}}, start: 10 min}
  old: {}
  new: {}
  judge: {}
users: {staff: {count: 60, enter: db}}
people: {ops: {notice: 10 min, decide: 20 min}}
runbooks:
  move: {when: {lost: old}, by: ops, steps: [{repoint: {from: old, to: new}, duration: 1 h}]}
incidents: {it: [{crash: first, for: 8 h}, {crash: old, for: 8 h}]}
objectives: {back: {rto: 1 h, of: db, after: incident}}
";
    for (failover, minutes) in [
        (", failover: {decided_by: ops, promotion: 5 min, standby: cold}", 105.0),
        (", failover: {witness: judge, promotion: 5 min, standby: cold}", 105.0),
        ("", 100.0),
    ] {
        let seconds = only_recovery_time(&text.must_replace("FAILOVER", failover));
        assert!((seconds - minutes * MINUTE).abs() < MINUTE, "{seconds} s with `{failover}`");
    }
}

/// `base` is back after 2 h, and the promotion takes 5 min. No level above `base` changes when it returns.
#[test]
fn a_failover_begins_when_the_storage_of_its_storage_is_back() {
    let text = "hadr: 1
services:
  db:
    instances: 2
    stored_on: middle
    needs: {middle: {tolerate: 1 day}}
    failover: {decided_by: ops, promotion: 5 min}
  middle: {stored_on: base, needs: {base: {tolerate: 1 day}}}
  base: {}
users: {staff: {count: 60, enter: db}}
people: {ops: {notice: 10 min, decide: 20 min}}
incidents: {it: [{crash: db/1, for: 8 h}, {crash: base, for: 2 h}]}
objectives: {back: {rto: 1 h, of: db, after: incident}}
";
    let seconds = only_recovery_time(text);
    assert!((seconds - 125.0 * MINUTE).abs() < MINUTE, "{seconds} s");
}
