use super::{HOUR, mirror, pool, two_sites};
use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, assert_near, assert_says, model, try_read};
use hadr::results::{Held, Metric, Row, Verdict};
use hadr::{Parameter, Study};

const PATCHING: &str = "maintenance: {patching: {of: web, every: 30 days, duration: 1 h, drain: 5 min}}";

fn verdict(text: &str) -> Verdict {
    Study::new(&model(text)).trials(1).without_annual_estimate().run().unwrap().objectives.remove(0)
}

#[test]
fn after_selects_the_first_failure_and_then_the_second() {
    for (options, held, value) in [
        ("after: site", Held::Met, 0.75),
        ("after: site, failures: 1", Held::Met, 0.75),
        ("after: site, then: instance", Held::Missed, 1.5),
        ("after: instance, then: site", Held::Missed, 1.5),
        ("after: instance, then: instance", Held::Met, 0.75),
        ("failures: 2", Held::Missed, 1.5),
        ("after: zone, then: instance", Held::Untested, 0.0),
    ] {
        let verdict =
            verdict(&two_sites(&format!("objectives: {{own: {{utilization: {{at_most: 100%, {options}}}}}}}")));
        assert_eq!((verdict.verdict, verdict.value), (held, value), "{options}");
    }
}

#[test]
fn other_objectives_and_figures_do_not_see_the_pairs() {
    let run = |more: &str| {
        let text = two_sites(&format!("objectives: {{a: {{utilization: 100%}}, b: {{rto: 1 h}}, {more}}}"));
        Study::new(&model(&text)).trials(20).without_annual_estimate().run().unwrap()
    };
    let before = run("");
    let after = run("c: {utilization: {at_most: 100%, failures: 2}}, d: {rto: {at_most: 1 h, failures: 2}}");
    assert_eq!((&before.objectives[..], &before.findings), (&after.objectives[..2], &after.findings));
    assert!(
        after.objectives[2..]
            .iter()
            .all(|objective| objective.verdict == Held::Missed && objective.when.as_ref().unwrap().contains(", then "))
    );
    assert_says(&hadr::view::full(&after, false), &["! site east, then site west"]);
}

#[test]
fn an_rto_finds_the_new_primary_and_an_rpo_the_longest_backlog() {
    let rto = verdict(&mirror("objectives: {own: {rto: {at_most: 1 h, after: primary, then: primary}}}"));
    assert_eq!(rto.verdict, Held::Missed);
    assert_near!(rto.value, 4.0 * HOUR, Relative(0.02));
    // The link is down for 6 h, and the site fails just before it is back. A replica that copies blocks gains nothing
    // until it has caught up, after a tenth of that.
    let text = "hadr: 1
places: [east, west, north]
links: {wan: {between: [east, west], failures: {cut: {mttr: 6 h}}}}
people: {dba: {notice: 1 min, decide: 1 min}}
services: {db: {in: [east, west], failover: {replication: async, decided_by: dba}}}
users: {staff: {count: 1, enter: db}}
objectives: {own: {rpo: {at_most: 1 h, after: link, then: site}}}";
    assert_near!(verdict(text).value, 6.0 * HOUR, Relative(0.01));
    assert_near!(
        verdict(&text.must_replace("async,", "async, resync_in_order: false,")).value,
        6.6 * HOUR,
        Relative(0.01)
    );
    assert_eq!(verdict(&text.must_replace("after: link, then: site", "after: site")).verdict, Held::Met);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_pair_that_holds_with_mean_times_gets_random_trials() {
    // The second failure needs the operator, who takes 20 min on average, but over 45 min in 10% of the trials.
    let text = mirror(
        "people: {dba: {notice: 0 s, decide: {exponential: 20 min}, act: 0 s}}
objectives: {own: {rto: {at_most: 45 min, after: instance, then: primary}}}",
    );
    let text = text.must_replace(
        "instances: 2, failover: {like: sql-mirroring, witness: witness}}, witness: {}",
        "instances: 3, failover: {like: etcd, forced_by: dba}}",
    );
    let verdict = verdict(&text);
    let worst = &verdict.failures.iter().find(|failure| Some(&failure.when) == verdict.when.as_ref()).unwrap();
    assert!(verdict.verdict == Held::Missed && worst.mean_times < 45.0 * 60.0 && worst.violations > 0, "{verdict:?}");
}

/// Each failure is noticed within 100 s. At a delay of 75 s, the two outages join and exceed the limit in 0.25² = 6.25% of
/// the trials. At 60 s, which mean times suggest, they do so in only 0.4 × 0.1 = 4%.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_delays_of_a_pair_lie_within_the_tail_of_its_detection() {
    let text = "hadr: 1
services: {web: {instances: 5, health_check: {noticed_after: {uniform: [0 s, 100 s]}}}}
users: {staff: {count: 2000, enter: web}}
objectives: {back: {rto: {at_most: 150 s, failures: 2}}}";
    assert_eq!(verdict(text).verdict, Held::Missed);
}

#[test]
fn an_incident_at_its_worst_start_has_the_same_effects() {
    let text = "hadr: 1
services: {web: {instances: 5, capacity_each: 1000 users}}
users: {staff: {count: 2000, enter: web, demand: {base: 30%, periods: [Mon-Fri 09:00-17:00]}}}
objectives: {room: {utilization: 90%}}
incidents: {both: [{crash: web/1, for: 4 h}, {at: 72 s, crash: web/2, for: 4 h}, {at: 2 min, crash: web/2, for: 1 h}]}";
    let report = Study::new(&model(text)).trials(1).without_annual_estimate().run().unwrap();
    let when = report.objectives[0].when.as_deref().unwrap();
    assert!(when.starts_with("both at "), "{when}");
    let text = hadr::view::full(&report, false);
    assert_says(&text, &["`crash: web/2` has no effect"]);
    assert!(!text.contains("`crash: web/1` has no effect"), "{text}");
}

#[test]
fn during_maintenance_adds_one_failure_to_a_round() {
    let objective = "objectives: {own: {utilization: {at_most: 100%, during: maintenance}}}";
    let judged = |instances: u32, maintenance: &str| {
        let verdict = verdict(&pool(
            &format!("instances: {instances}, capacity_each: 1200 users"),
            &format!("{maintenance}\n{objective}"),
        ));
        (verdict.verdict, (verdict.value * 1e3).round())
    };
    assert_eq!(judged(4, PATCHING), (Held::Missed, 1_250.0));
    assert_eq!(judged(5, PATCHING), (Held::Met, 833.0));
    assert_eq!(judged(5, "").0, Held::Untested);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_search_that_is_cut_short_is_no_pass() {
    let text = two_sites("objectives: {own: {rto: {at_most: 1 year, failures: 2}}}");
    assert_eq!(verdict(&text).verdict, Held::Met);
    let verdict = verdict(&format!("{text}study: {{max_pair_trials: 20}}"));
    assert!(verdict.verdict == Held::Undecided && verdict.note.unwrap().contains("cut short"));
}

#[test]
fn sweep_and_optimize_size_for_two_failures() {
    let objective = "objectives: {own: {utilization: {at_most: 100%, failures: 2}}}\nstudy: {year: {trials: 1}}";
    let model = model(&pool("instances: 3, capacity_each: 1200 users", objective));
    let study = Study::new(&model).trials(1);
    let search = study.optimize(&[Parameter::new("services.web.instances", 3..=7)]).unwrap().optimization.unwrap();
    assert_eq!(search.chosen().unwrap().settings[0].1, "5");
    let sweep = study.sweep("services.web.instances", 4..=5).unwrap().comparison.unwrap();
    assert_eq!(sweep.designs.iter().map(|design| design.missed).collect::<Vec<_>>(), [1, 0]);
}

#[test]
fn impossible_options_are_errors() {
    for (options, message) in [
        ("rto: {at_most: 1 h, failures: 3}", "failures"),
        ("rto: {at_most: 1 h, failures: 0}", "failures"),
        ("rto: {at_most: 1 h, failures: 1, then: site}", "needs a second failure"),
        ("rpo: {at_most: 1 h, after: disaster, then: site}", "only outages of components"),
        ("rto: {at_most: 1 h, then: failback}", "only outages of components"),
        ("rto: {at_most: 1 h, during: maintenance, failures: 2}", "one objective for each"),
        ("rto: {at_most: 1 h, during: maintenance, then: site}", "with `after`"),
        ("rto: {at_most: 1 h, during: lunch}", "maintenance"),
        ("availability: {at_least: 99%, failures: 2}", "failures"),
    ] {
        let text = pool("instances: 2", &format!("{PATCHING}\nobjectives: {{own: {{{options}}}}}"));
        assert_says(&try_read(&text, &[]).err().expect(options).render(false), &[message]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn capacity_sizes_for_a_site_and_a_server() {
    let model = model(&two_sites("objectives: {own: {utilization: {at_most: 100%, after: site, then: instance}}}"));
    let report = Study::new(&model).trials(1).capacity(0.5, 1).unwrap();
    // 4,500 users need three servers after both failures.
    assert!(report.capacity.unwrap().pools.iter().all(|pool| pool.plan.iter().map(|size| size.instances).eq([3, 4])));
    assert_eq!(report.objectives[0].verdict, Held::Met);
}

#[test]
fn two_failovers_in_a_row_are_one_interruption() {
    let text = super::scenario(
        "services:
  web: {instances: 3, failures: {}, needs: [a, b]}
  a: {instances: 5, failover: {promotion: 8 min}}
  b: {like: a}
users: {staff: {count: 1, enter: web}}
objectives: {own: {rto: {at_most: 12 min, failures: 2, of: staff}}}",
    );
    let study = |text: &str| Study::new(&model(text)).trials(0).without_annual_estimate().run().unwrap();
    let single = study(&text.must_replace("failures: 2", "failures: 1")).objectives[0].value;
    assert_near!(study(&text).objectives[0].value, 2.0 * single, Relative(0.01));
}

#[test]
fn maintenance_tells_guests_on_different_hosts_apart() {
    // While web/2 is patched, the other two are on node/1.
    let text = super::scenario(
        "services: {node: {instances: 2}, web: {instances: 3, runs_on: node}}
users: {staff: {count: 1, enter: web}}
maintenance: {os: {of: web, every: 30 days, duration: 30 min, drain: 1 min}}
objectives: {own: {rto: {at_most: 5 min, during: maintenance}}}",
    );
    assert_near!(verdict(&text).value, 30.0 * 60.0, Relative(0.05));
}

#[test]
fn a_pair_is_tried_at_the_peak_of_each_pool() {
    let text = super::scenario(
        "places: [east, west]
services:
  day: {instances: 8, in: [east, west], capacity_each: 1000 users}
  night: {instances: 4, in: [east, west], capacity_each: 1000 users}
users:
  d: {count: 2800, enter: day, demand: {base: 20%, periods: [{hours: Mon-Fri 09:00-12:00, level: 100%}]}}
  n: {count: 1300, enter: night, demand: {base: 20%, periods: [{hours: Sat 09:00-12:00, level: 100%}]}}
objectives: {own: {utilization: {at_most: 100%, after: site, then: instance}}}",
    );
    let all = verdict(&text);
    assert_near!(all.value, 1.3, Relative(1e-9));
    let replayed = Study::new(&model(&text)).trials(0).without_annual_estimate().only(&all.when.unwrap()).run();
    assert_near!(replayed.unwrap().objectives[0].value, 1.3, Relative(1e-9));
}

#[test]
fn a_second_failure_during_a_failback_counts() {
    // The only operator is busy with the failback of `a` for 2 h.
    let text = super::scenario(
        "services:
  a: {instances: 3, failover: {decided_by: move}}
  b: {instances: 3, failover: {decided_by: dba}}
users: {ua: {count: 1, enter: a}, ub: {count: 1, enter: b}}
people: {dba: {count: 1, notice: 0 s, decide: 0 s}}
runbooks:
  move: {when: {lost: a}, by: dba, steps: [{fail_over: a, duration: 1 min}]}
  back: {when: {back: a, for: 1 h}, by: dba, steps: [{fail_back: a, duration: 2 h}]}
objectives: {own: {rto: {at_most: 30 min, of: ub, after: primary, then: primary}}}",
    );
    assert_near!(verdict(&text).value, 2.0 * HOUR, Relative(0.02));
}

#[test]
fn capacity_states_no_margin_from_a_part_of_the_pairs() {
    let rest = "objectives: {own: {utilization: {at_most: 100%, failures: 2}}}\nstudy: {max_pair_trials: 1}";
    let report = Study::new(&model(&pool("instances: 4, capacity_each: 2000 users", rest))).capacity(0.2, 3).unwrap();
    assert!(report.exceeded_limits[0].contains("cut short") && report.capacity.unwrap().pools.is_empty());
}

#[test]
fn a_pair_does_not_take_the_name_of_an_incident() {
    let text = pool(
        "instances: 4, capacity_each: 1200 users",
        "objectives: {own: {utilization: {at_most: 100%, failures: 2}}}",
    );
    let name = verdict(&text).when.unwrap();
    let text = format!("{text}incidents: {{\"{name}\": {{crash: web/1}}}}");
    let verdict = verdict(&text);
    assert_eq!((verdict.when, verdict.value), (Some(format!("sequence {name}")), 1.25));
}

#[test]
fn pairs_and_single_failures_are_tried_off_duty() {
    let run = |hours: &str, objective: &str| {
        let text = super::scenario(&format!(
            "services:
  db: {{instances: 2, failover: {{witness: managed, promotion: 0 s}}, copies: {{far: {{promoted_by: dba}}}}}}
  log: {{instances: 2, failover: {{decided_by: dba, promotion: 0 s}}}}
users: {{staff: {{count: 100, enter: db}}, audit: {{count: 1, enter: log}}}}
people: {{dba: {{notice: 5 min, decide: 10 min, act: 0 s{hours}}}}}
objectives: {{own: {{rto: {{at_most: 1 h, {objective}}}}}}}"
        ));
        Study::new(&model(&text)).trials(0).without_annual_estimate().run().unwrap()
    };
    let office = ", hours: Mon-Fri 08:00-18:00, call_in: 2 h";
    let pair = "of: staff, after: primary, then: primary";
    let always = run("", pair).objectives.remove(0);
    let off_duty = run(office, pair).objectives.remove(0);
    assert_eq!(off_duty.verdict, Held::Missed);
    assert_near!(off_duty.value - always.value, 2.0 * HOUR, Relative(0.01));
    assert_says(&off_duty.when.unwrap(), &["at Fri 18:00"]);

    let single = run(office, "of: audit").objectives.remove(0);
    assert_eq!((single.verdict, single.when.as_deref()), (Held::Missed, Some("leader log/1 at Fri 18:00")));
    assert_near!(single.value, 2.25 * HOUR, Relative(0.01));
    for hours in ["", ", hours: 24x7", ", hours: 08:00-18:00, call_in: 10 min"] {
        assert_eq!(run(hours, "of: audit").objectives[0].verdict, Held::Met, "{hours}");
    }
}

/// A manual failover of 15 min, or of 135 min outside office hours.
fn office(users: &str, objective: &str) -> String {
    super::scenario(&format!(
        "services: {{db: {{instances: 2, failover: {{decided_by: dba, promotion: 0 s}}}}}}
users: {{staff: {{count: 100, enter: db{users}}}}}
people: {{dba: {{notice: 5 min, decide: 10 min, act: 0 s, hours: Mon-Fri 08:00-18:00, call_in: 2 h}}}}
objectives: {{own: {{rto: {{at_most: 1 h, {objective}}}}}}}"
    ))
}

#[test]
fn a_verdict_covers_operators_and_crews_off_duty_and_any_time_can_be_replayed() {
    let saturdays = office(", demand: {base: 0%, periods: [{hours: Mon-Sat 08:00-18:00}]}", "of: staff");
    let crew = office("", "of: staff")
        .must_replace("instances: 2, failover: {decided_by: dba, promotion: 0 s}", "mttr: 10 min, repair: dba");
    for (text, name) in [(saturdays, "primary db/1 at Sat 08:00"), (crew, "instance db/1 at Fri 18:00")] {
        let report = Study::new(&model(&text)).trials(0).without_annual_estimate().replay(name).run().unwrap();
        assert_eq!(report.objectives[0].verdict, Held::Missed);
        let name = hadr::view::which(&report, Some(name)).unwrap();
        let is_recovery = |row: &&Row| row.when == name && row.metric == Metric::TimeToRecover;
        assert!(report.rows.iter().find(is_recovery).expect(name).value > 2.0 * HOUR);
    }
}

#[test]
fn a_pair_counts_once_whatever_the_times_of_the_week() {
    let pairs = super::search(&office("", "of: staff")).pairs;
    let of_primary = pairs.iter().filter(|pair| pair.name().starts_with("primary db/1"));
    let outages = of_primary.flat_map(|pair| &pair.effects).filter(|effect| effect.metric == Metric::TimeToRecover);
    // The second failure overlaps the first for its 4 h, and its catch-up for a part of that.
    let hours = outages.map(|effect| effect.per_year).sum::<f64>() * super::YEAR / HOUR;
    assert!((3.9..4.5).contains(&hours), "{hours}");
}
