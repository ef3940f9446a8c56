//! The defaults that a design lists as assumptions, and that `sensitivity` varies.

use super::table::Study;
use crate::support::{RunOptions, assert_says, baseline, hadr_in, model, run, run_mean_times, temp_dir};
use hadr::scenario::model::{Detect, Failover, HealthCheck, Rates, Via};
use hadr::scenario::value::{Law, Span};
use hadr::scenario::{Design, Scenario, Setting};
use std::collections::BTreeSet;

/// A site fails once in 43 years, so 400 years have no such failure with a probability of 0.01%.
const STUDY: &str = "study: {incidents: {trials: 2}, year: {trials: 8, horizon: 50 years, sampling: plain}}";

/// Each has the service `web` and the user group `staff`.
const DESIGNS: [&str; 11] = [
    "places: {a: {failures: {}}}, services: {web: {mtbf: 5 years, mttr: 1 h, backups: {daily: {every: 1 day}}}}",
    "places: {a: {failures: {}}}, services: {web: {mtbf: 5 years, mttr: 1 h, backups: {daily: {every: 1 day}}}},
     incidents: {attack: {at: 3 days, corrupt: web}}",
    "services: {web: {instances: 2}}",
    "places: {a: {mtbf: 5 years, mttr: 2 h}, b: {failures: {}}}, links: {wan: {between: [a, b], mtbf: 5 years, mttr: 1 h}},
     services: {web: {in: a, instances: 2, mtbf: 5 years, mttr: 3 h, health_check: none}}",
    "places: {a: {zones: 2, mttr: 1 h}}, services: {web: {instances: 2, mtbf: 5 years, repair: on-call}}",
    "places: {a: {failures: {}}}, services: {web: {sla: 99.99%}}",
    "places: {a: {failures: {}}}, services: {web: {instances: 3, mtbf: 5 years, failover: {}}}",
    "places: {a: {failures: {}}}, services: {web: {instances: 2, mtbf: 5 years, failover: {decided_by: on-call}}}",
    "places: {a: {failures: {}}},
     services: {web: {instances: 2, mtbf: 5 years, mttr: 1 day, copies: far,
        failover: {voters: managed, replication: asynchronous, failback: immediate}}},
     incidents: {both: {crash: web, for: 1 day}}",
    "places: {a: {failures: {}}, b: {failures: {}}}, services: {web: {in: a, mtbf: 5 years}, spare: {in: b, failures: {}}},
     users: {staff: {count: 9, in: b, enter: web, fallback: spare}}",
    "places: {a: {failures: {}}}, services: {host: {instances: 2, mtbf: 5 years, mttr: 1 h}, web: {runs_on: host, instances: 2}}",
];

const LONG: Law = Law::Fixed(Span(77.0));

type Change = fn(&mut Scenario);

/// The path of a default, and a change of its value. The change bypasses the reader, and so its rules.
const DEFAULTS: [(&str, Change); 21] = [
    ("assume.server.mtbf", |scenario| fail_often(&mut scenario.assume.server)),
    ("assume.server.mttr", |scenario| scenario.assume.server.mttr = Some(LONG)),
    ("assume.site.mtbf", |scenario| fail_often(&mut scenario.assume.site)),
    ("assume.site.mttr", |scenario| scenario.assume.site.mttr = Some(LONG)),
    ("assume.zone.mtbf", |scenario| fail_often(&mut scenario.assume.zone)),
    ("assume.zone.mttr", |scenario| scenario.assume.zone.mttr = Some(LONG)),
    ("assume.link.mtbf", |scenario| fail_often(&mut scenario.assume.link)),
    ("assume.link.mttr", |scenario| scenario.assume.link.mttr = Some(LONG)),
    ("assume.sla.mttr", |scenario| scenario.assume.sla.mttr = Some(Law::Fixed(Span(7200.0)))),
    ("assume.promotion", |scenario| scenario.assume.promotion = LONG),
    ("assume.client.timeout", |scenario| scenario.assume.client.timeout = Span(77.0)),
    ("assume.client.retry", |scenario| scenario.assume.client.retry = LONG),
    ("people.on-call.notice", |scenario| {
        for person in scenario.people.values_mut() {
            person.notice = LONG;
        }
    }),
    ("people.on-call.decide", |scenario| {
        for person in scenario.people.values_mut() {
            person.decide = LONG;
        }
    }),
    ("services.web.health_check.interval", |scenario| slow_down(check(scenario, "web"))),
    ("services.host.health_check.interval", |scenario| slow_down(check(scenario, "host"))),
    ("services.web.restore.duration", |scenario| {
        let restores = scenario.services.values_mut().filter_map(|service| service.restore.as_mut());
        for restore in restores {
            restore.duration = LONG;
        }
    }),
    ("services.web.failover.resync_per_hour", |scenario| {
        if let Some(failover) = failover(scenario) {
            failover.resync_per_hour = Span(77.0);
        }
    }),
    ("services.web.failover.detect.heartbeat.timeout", |scenario| {
        if let Some(Detect::Heartbeat(heartbeat)) = failover(scenario).map(|failover| &mut failover.detect) {
            heartbeat.timeout = Span(77.0);
        }
    }),
    ("users.staff.via.dns.ttl", |scenario| {
        if let Via::Dns(dns) = via(scenario) {
            dns.ttl = Span(77.0);
        }
    }),
    ("users.staff.via.dns.health_check.interval", |scenario| {
        if let Via::Dns(dns) = via(scenario) {
            slow_down(Some(&mut dns.health_check));
        }
    }),
];

fn fail_often(rates: &mut Rates) {
    rates.mtbf = Some(Law::Fixed(Span(6e7)));
}

fn slow_down(check: Option<&mut HealthCheck>) {
    if let Some(check) = check {
        check.interval = Span(77.0);
    }
}

fn check<'s>(scenario: &'s mut Scenario, service: &str) -> Option<&'s mut HealthCheck> {
    scenario.services.get_mut(service)?.health_check.as_mut()
}

fn failover(scenario: &mut Scenario) -> Option<&mut Failover> {
    scenario.services.get_mut("web")?.failover.as_mut()
}

fn via(scenario: &mut Scenario) -> &mut Via {
    &mut scenario.users.get_mut("staff").expect("every design has them").via
}

fn text(sections: &str) -> String {
    let users = if sections.contains("users:") { "" } else { ", users: {staff: {count: 9, enter: web}}" };
    format!("{{hadr: 1, {STUDY}, {sections}{users}}}")
}

fn listed(design: &Design) -> BTreeSet<&str> {
    design.assumed.iter().map(|assumption| &*assumption.path).collect()
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_default_is_listed_if_and_only_if_it_changes_the_result() {
    let mut wrong = Vec::new();
    let mut seen = BTreeSet::new();
    for (number, sections) in (1..).zip(DESIGNS) {
        let design = baseline(&text(sections));
        let result = Study::Annual.result(design.clone());
        for (path, change) in DEFAULTS {
            let mut changed = design.clone();
            change(&mut changed.scenario);
            let counts = Study::Annual.result(changed) != result;
            let is_listed = listed(&design).contains(path);
            if is_listed {
                seen.insert(path);
            }
            if counts != is_listed {
                wrong.push(format!("design {number}, {path}: counts is {counts}, listed is {is_listed}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    let never_listed: Vec<&str> = DEFAULTS.iter().map(|(path, _)| *path).filter(|path| !seen.contains(path)).collect();
    assert_eq!(never_listed, ["services.host.health_check.interval"]);
}

#[test]
fn a_file_that_states_every_rate_has_no_assumptions() {
    let rates = "mtbf: 1 year, mttr: 2 h";
    let places = format!("places: {{a: {{{rates}}}, b: {{{rates}}}}}, links: {{wan: {{between: [a, b], {rates}}}}}");
    let report = run_mean_times(baseline(&text(&format!("{places}, services: {{web: {{in: a, {rates}}}}}"))));
    assert_eq!(report.assumed, []);
    assert_says(&hadr::view::assumed(&report, false), &["The scenario uses no defaults."]);
}

#[test]
fn a_check_from_assume_is_listed_once() {
    let design = baseline(&text("assume: {health_check: haproxy}, services: {web: {instances: 2}}"));
    let intervals: Vec<&str> = listed(&design).into_iter().filter(|path| path.ends_with(".interval")).collect();
    assert_eq!(intervals, ["assume.health_check.interval"]);
}

#[test]
fn an_assumed_time_that_decides_a_verdict_is_one_question() {
    let design = baseline(
        "hadr: 1
services: {cache: {instances: 2, failover: elasticache}}
users: {staff: {count: 100, enter: cache}}
objectives: {back: {rto: 1 min, after: leader}}",
    );
    let report = run_mean_times(design);
    let questions = report.objectives[0].open_questions();
    let paths: Vec<&str> = questions.map(|asked| asked.key.as_str()).filter(|path| path.contains(".detect")).collect();
    assert_eq!(paths, ["services.cache.failover.detect.noticed_after"]);
}

#[test]
fn the_assumed_rates_of_the_top_causes_are_key_assumptions() {
    let key = |sections: &str| {
        let report =
            run(&baseline(&text(sections)), &RunOptions { trials: Some(0), threads: 1, ..RunOptions::default() });
        let key = report.assumed.into_iter().filter(|assumption| assumption.decides);
        key.map(|assumption| assumption.path).collect::<Vec<_>>()
    };
    assert_eq!(key("places: {a: {mtbf: 2 years}}, services: {web: {failures: {}}}"), ["assume.site.mttr"]);
    let guessed = "assume: {server: {mtbf: 2 years}}, guessed: [assume.server.mtbf]";
    assert_eq!(
        key(&format!("{guessed}, places: {{a: {{failures: {{}}}}}}, services: {{web: {{}}}}")),
        ["assume.server.mtbf"]
    );
    // Only the empty site takes the default.
    assert_eq!(key("places: {a: {mtbf: 2 years, mttr: 1 h}, b: {}}, services: {web: {in: a, failures: {}}}"), [""; 0]);
}

#[test]
fn sensitivity_varies_only_the_defaults_in_use_and_keeps_them_defaults() {
    // As a member, `db` uses its default health check.
    let db = "db: {instances: 3, mtbf: 5 years, failover: {}}";
    let model = model(&text(&format!("places: {{a: {{failures: {{}}}}}}, services: {{{db}, web: {{members: db}}}}")));
    let report = hadr::Study::new(&model).trials(0).without_annual_estimate().threads(1).sensitivity().unwrap();
    let comparison = serde_json::to_value(report.comparison).unwrap();
    let designs = comparison["designs"].as_array().unwrap();
    let titles: Vec<&str> = designs.iter().filter_map(|design| design["title"].as_str()).collect();
    for unused in ["assume.site", "assume.zone", "assume.link", "assume.server.mtbf", "people.", ".dns."] {
        assert!(!titles.iter().any(|title| title.contains(unused)), "{unused} in {titles:?}");
    }
    // Callers find the new primary without a health check, unless the file states one.
    let recovery = |design: &serde_json::Value| design["scorecard"]["recovery"]["value"].as_f64().unwrap();
    let varied = designs.iter().zip(&titles).filter(|(_, title)| title.contains("health_check.timeout"));
    assert_eq!(varied.map(|(design, _)| recovery(design)).collect::<Vec<_>>(), [recovery(&designs[0]); 2]);
}

#[test]
fn whole_numbers_are_rounded_up_when_halved() {
    let halved = |path: &str, value: &str| Setting { path: path.into(), value: value.into() }.scaled(0.5);
    for path in ["users.staff.count", "people.dba.count", "spares.disks.count", "services.web.retries"] {
        assert_eq!(halved(path, "25").map(|setting| setting.value).as_deref(), Some("13"), "{path}");
        assert!(halved(path, "1").is_none(), "{path}");
    }
    assert_eq!(halved("users.staff.count", "1,001 users").unwrap().value, "501 users");
}

#[test]
fn sensitivity_does_not_call_an_input_weak_in_a_direction_that_it_left_out() {
    let directory = temp_dir();
    // With half of the timeout, the interval would exceed it.
    let scenario = "{hadr: 1, places: {a: {failures: {}}}, users: {staff: {count: 25, enter: web}},
        services: {web: {failures: {}, health_check: none}, db: {instances: 3, failures: {},
            failover: {detect: {heartbeat: {interval: 4 s, timeout: 5 s}}}}},
        study: {year: {trials: 1, horizon: 1 day}}}";
    std::fs::write(directory.path().join("office.yaml"), scenario).unwrap();
    let outcome = hadr_in(directory.path(), "sensitivity office.yaml --trials 1").exits(0);
    assert!(!outcome.stderr.contains("users.staff.count"), "{}", outcome.stderr);
    let phrases = [
        "if halved; not tried doubled: services.db.failover.detect.heartbeat.interval",
        "if doubled; not tried halved: services.db.failover.detect.heartbeat.timeout",
    ];
    assert_says(&outcome.stdout, &phrases);
    assert_eq!(outcome.stdout.matches("heartbeat.timeout").count(), 1);
}
