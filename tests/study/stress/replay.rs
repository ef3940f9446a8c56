use super::{HOUR, mirror, pool, report, two_sites};
use crate::support::Tolerance::Relative;
use crate::support::{assert_near, assert_says, model};
use hadr::results::{Metric, Report};
use hadr::{Error, Study};

fn replay(text: &str, name: &str) -> Result<Report, Error> {
    Study::new(&model(text)).trials(0).without_annual_estimate().replay(name).run()
}

/// The components that fail, each with its time.
fn failures(text: &str, name: &str) -> Vec<(String, f64)> {
    let course = replay(text, name).unwrap().courses.into_iter().find(|course| course.when == name).expect(name);
    course.down.into_iter().map(|(component, at, _)| (component, at)).collect()
}

#[test]
fn a_name_gives_the_components_and_their_times() {
    let text = two_sites("incidents: {fire: {outage: east, for: 2 h}}");
    for (name, expected) in [
        ("site east, then web@west/2 after 20 min", &[("east", 0.0), ("web@west/2", 1_200.0)][..]),
        ("east then instance web@west at once", &[("east", 0.0), ("web@west/1", 0.0)]),
        ("site east and web@west/1", &[("east", 0.0), ("web@west/1", 0.0)]),
        ("fire, then link wan after 1 h", &[("east", 0.0), ("wan", HOUR)]),
        (
            "web@east, then another web@east after 1 h, then site west after 1 h",
            &[("web@east/1", 0.0), ("web@east/2", HOUR), ("west", 2.0 * HOUR)],
        ),
    ] {
        let found = failures(&text, name);
        assert_eq!(found.iter().map(|(name, at)| (&**name, *at)).collect::<Vec<_>>(), expected, "{name}");
    }
}

#[test]
fn a_role_is_resolved_when_its_failure_occurs() {
    let text = mirror("");
    assert_eq!(failures(&text, "primary db, then the new primary db")[1].0, "db/2");
    assert_eq!(failures(&text, "witness, then primary db")[1].0, "db/1");
    assert_eq!(failures(&text, "witness, then replica db")[1].0, "db/2");
    assert!(failures(&text, "primary db, then db/2 during detection")[1].1 < 10.0);
    assert!(failures(&text, "primary db, then db/2 during catch-up")[1].1 > 4.0 * HOUR);
}

/// The rows of `stress` are named like this.
#[test]
fn alternative_phases_give_a_time_in_one_of_them() {
    let text = mirror("");
    let time = |phases: &str| failures(&text, &format!("primary db, then db/2 during {phases}"))[1].1;
    for phases in ["detection or failover", "failover OR detection"] {
        assert!([time("detection"), time("failover")].contains(&time(phases)), "{phases}");
    }
    assert_eq!(time("maintenance or catch-up"), time("catch-up"));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_listed_pair_replays_with_its_figures() {
    let patched =
        pool("instances: 3, capacity_each: 2000 users", "maintenance: {os: {of: web, every: 30 days, duration: 1 h}}");
    for text in [two_sites(""), mirror(""), patched] {
        for pair in report(&text).stress.unwrap().pairs {
            let effect = pair.effects.iter().max_by(|a, b| a.harm.total_cmp(&b.harm)).unwrap();
            for name in [pair.name(), format!("{} after {} s", pair.name(), effect.delay)] {
                let report = replay(&text, &name).unwrap();
                let (metric, size) = if effect.metric == Metric::Utilization {
                    (Metric::PeakLoad, 2_000.0)
                } else {
                    (effect.metric, 1.0)
                };
                let row =
                    report.rows.iter().find(|row| (&row.when, &row.of, row.metric) == (&name, &effect.of, metric));
                // Without a time, a replica that has become the primary may be worse.
                let value = row.unwrap_or_else(|| panic!("{name}")).value / size;
                assert_near!(
                    if name == pair.name() { value.min(effect.value) } else { value },
                    effect.value,
                    Relative(0.01)
                );
            }
        }
    }
}

#[test]
fn a_replay_changes_no_verdict_and_an_incident_keeps_its_name() {
    let text =
        two_sites("objectives: {utilization: 100%}\nincidents: {\"fire, then flood\": {outage: east, for: 2 h}}");
    let [plain, pair] = ["fire, then flood", "site east, then web@west"].map(|name| replay(&text, name).unwrap());
    assert_eq!((&plain.objectives, plain.losses.len() + 1), (&pair.objectives, pair.losses.len()));
}

#[test]
fn an_incident_that_is_named_with_its_kind_is_no_sequence() {
    for name in ["fire and flood", "fire, then flood"] {
        let text = two_sites(&format!("incidents: {{\"{name}\": {{outage: east, for: 2 h}}}}"));
        let typed = format!("incident {name}");
        assert_eq!(hadr::view::which(&replay(&text, &typed).unwrap(), Some(&typed)), Ok(name));
    }
}

#[test]
fn a_wrong_name_says_how_to_correct_it() {
    for (name, message) in [
        ("site east, then wbe@west/1", "did you mean `web@west/1`?"),
        ("site east, then web@west/9", "nothing is named `web@west/9`"),
        ("site east, then primary web@west", "nothing is `primary web@west` at that time"),
        ("primary web@west, then site east", "no primary at the start"),
        ("site east, then web@west after -5 min", "`after 20 min`"),
        ("site east, then web@west during lunch", "`during failover`"),
        ("site east, then web@west during detection or lunch", "`during failover`"),
        ("web@east, then web@west during maintenance", "has no such phase"),
        (&["web@east"; 9].join(", then "), "at most 8"),
    ] {
        assert_says(&replay(&two_sites(""), name).expect_err(name).to_string(), &[message]);
    }
}

#[test]
fn the_plan_of_a_pair_has_no_verdict_of_normal_operation() {
    let name = "site east, then web@west/1";
    let study = model(&two_sites("objectives: {room: {utilization: 80%}}"));
    let report = Study::new(&study).trials(0).without_annual_estimate().only(name).run().unwrap();
    let plan = hadr::view::plan(&report, Some(name), &[]).unwrap();
    assert!(plan.contains("peaks at 150%") && !plan.contains("PASS"), "{plan}");
}

#[test]
fn maintenance_after_a_failure_is_an_error_that_gives_the_order() {
    let text = pool("instances: 3", "maintenance: {os: {of: web, every: 30 days, duration: 1 h}}");
    assert_says(&replay(&text, "web/1, then maintenance os").unwrap_err().to_string(), &["only be the first part"]);
}
