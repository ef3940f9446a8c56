//! Ordinary designs that state little, with the figures and verdicts that arithmetic gives for them.

use crate::support::{
    RunOptions, assert_omits, assert_says, model, read, read_text, run, run_failures, run_with, study_mean_times,
};
use hadr::results::{Excluded, Held, Report, Verdict};
use hadr::view;
use hadr_results::objective::answer::Answer;
use hadr_scenario::edit::Source;

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;

fn case(name: &str) -> String {
    read_text(format!("tests/fixtures/defaults/{name}.yaml"))
}

fn report(name: &str, settings: &[&str]) -> Report {
    run_with(&case(name), settings)
}

/// That of the first objective.
fn verdict(name: &str, settings: &[&str]) -> Verdict {
    report(name, settings).objectives.remove(0)
}

fn assert_figure(verdict: &Verdict, held: Held, expected: f64) {
    assert_eq!(verdict.verdict, held, "{verdict:?}");
    assert!((verdict.value / expected - 1.0).abs() < 0.02, "{} is not {expected}", verdict.value);
}

/// The text on one line.
fn words(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn an_overloaded_pool_refuses_the_excess() {
    // Two zones have room for 4,000 of 5,000 users, until the third is back.
    let refusing = report("overload-users", &[]);
    let zone = refusing.losses.iter().find(|failure| Some(&failure.name) == refusing.objectives[0].when.as_ref());
    assert_figure(&refusing.objectives[0], Held::Missed, zone.expect("a worst case").lasts);
    assert_eq!(verdict("overload-users", &["services.web.overload=serve"]).verdict, Held::Met);
}

#[test]
fn users_without_room_count_as_down_all_year() {
    // 200 of 1,000 users fit.
    let report = run(&read(&case("overload-always"), &["study.year.trials=2"]).designs[0], &RunOptions::default());
    assert_figure(report.objectives.iter().find(|one| one.is_annual()).expect("an availability"), Held::Missed, 0.8);
}

#[test]
fn the_default_makes_no_file_invalid() {
    let text = "
hadr: 1
services:
  esx: {instances: 2, capacity_each: 4 instances}
  web: {runs_on: esx, instances: 2, capacity_each: 100 requests/s, collapses: true, needs: db}
  db: {runs_on: esx}
users: {staff: {rate: 50 requests/s, enter: web}}";
    assert!(
        read(text, &[]).designs[0]
            .scenario
            .services
            .values()
            .all(|service| service.serves_overload() || service.collapses)
    );
}

#[test]
fn a_brief_peak_fails_no_utilization() {
    // 3,000 users on 39 servers of 1,000.
    assert_figure(&verdict("returning-pool", &[]), Held::Met, 3.0 / 39.0);
    assert_figure(&verdict("control-brief-peak", &[]), Held::Met, 0.6);
    assert_figure(&verdict("control-brief-peak", &["services.web.overload=refuse"]), Held::Met, 0.6);
}

#[test]
fn an_rto_lasts_until_all_users_are_served() {
    assert_figure(&verdict("writes", &[]), Held::Missed, 15.0 * MINUTE + 5.0);
    assert_figure(&verdict("last-users", &[]), Held::Missed, 10.0 * MINUTE);
}

/// With exponential retries, a share of 5% / 20 is left after `ln 400` times their mean.
#[test]
fn the_random_tail_of_a_small_group_ends_at_its_confidence() {
    let text = "
hadr: 1
assume: {client: {timeout: 0 s, retry: {exponential: 100 s}}}
services: {web: {instances: 2, health_check: none}}
users: {staff: {count: 20, enter: web}}
objectives: {back: {rto: {at_most: 1 h, after: instance}}}";
    let mean_multiples = |count: &str| run_with(text, &[count]).objectives[0].value / 100.0;
    // Only half of the users are on the server that fails.
    let small = mean_multiples("users.staff.count=20");
    assert!((200_f64.ln() - 0.01..400_f64.ln()).contains(&small), "{small}");
    assert!((mean_multiples("users.staff.count=100000") - 10_000_f64.ln()).abs() < 0.01);
}

#[test]
fn an_incident_without_a_time_is_judged_at_its_worst_start() {
    // From Friday 18:00 to Monday 08:00, and then 20 minutes.
    assert_figure(&verdict("incident-time", &[]), Held::Missed, 62.0 * HOUR + 20.0 * MINUTE);
    assert_figure(
        &verdict("incident-time", &["incidents.crash.1.at=Mon 00:01"]),
        Held::Met,
        8.0 * HOUR + 19.0 * MINUTE,
    );
}

#[test]
fn a_utilization_covers_hosts_and_maintenance() {
    assert_figure(&verdict("host-utilization", &[]), Held::Missed, 480.0 / 512.0);
    assert_figure(&verdict("host-utilization", &["objectives.room.utilization.of=web"]), Held::Met, 0.6);
    assert_figure(&verdict("maintenance-load", &[]), Held::Missed, 210.0 / 200.0);
    assert_figure(&verdict("maintenance-load", &["objectives.room.utilization.after=instance"]), Held::Met, 0.7);
    assert_says(&words(&view::answer(&report("maintenance-load", &[]), false)), &["maintenance drains servers"]);
}

#[test]
fn right_designs_pass_without_a_question() {
    for name in [
        "control-dns-check",
        "control-group-replication",
        "control-plain-scheduler",
        "dependency-data",
        "guessed",
        "maintenance-outage",
        "only-site",
    ] {
        assert_eq!(verdict(name, &[]).verdict, Held::Met, "{name}");
    }
}

#[test]
fn what_an_objective_leaves_out_stands_beside_its_pass() {
    for (name, expected) in [
        ("features", Excluded::Features),
        ("full-service", Excluded::FullService),
        ("common-cause", Excluded::CommonCause),
    ] {
        let verdict = verdict(name, &[]);
        assert_eq!((verdict.verdict, verdict.known_conditions()), (Held::Met, &[][..]), "{name}");
        let note = verdict.notes.iter().find(|note| note.otherwise.is_some()).expect(name);
        assert_eq!((&*note.kind, &note.data["excludes"]), ("out_of_scope", &serde_json::json!(expected)));
        assert!(note.otherwise.as_ref().unwrap().value > HOUR, "{name}: {note:?}");
    }
}

/// The file with the line of an answer in its object.
fn pasted(text: &str, answer: &Answer) -> String {
    let line = answer.paste.as_ref().expect("a line");
    let (key, value) = line.text.split_once(": ").expect("a key");
    let path = Vec::from_iter(line.within.split('.').filter(|key| !key.is_empty()).chain([key]));
    Source::new("case.yaml", text).with(&path, value).expect("the file has that object").into_text()
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_answer_settles_its_question() {
    use Held::{Met, Missed};
    let cases: [(&str, &[Held]); 19] = [
        ("managed-service", &[Met]),
        ("profile-aurora", &[Met, Missed]),
        ("profile-galera", &[Met, Missed]),
        ("profile-lync", &[Met, Missed]),
        ("profile-mongodb", &[Met, Missed]),
        ("profile-pacemaker-sites", &[Met, Missed]),
        ("built-in-operator", &[Missed, Met]),
        ("constant-demand", &[Met]),
        ("deep-check", &[Met, Missed]),
        ("instant-detection", &[Met, Missed]),
        ("instant-rerouting", &[Met, Missed]),
        ("managed-voters", &[Met]),
        ("overlapping-starts", &[Met]),
        ("remote-reads", &[Met]),
        ("rpo-local-pair", &[Met]),
        ("running-standby", &[Met, Missed]),
        ("taken-as-pool", &[Met]),
        ("taken-as-stateless", &[Missed, Met]),
        ("untested-backups", &[Met]),
    ];
    for (name, expected) in cases {
        let open = verdict(name, &[]);
        let [question] = open.known_conditions() else { panic!("{name}: {open:?}") };
        assert_eq!(open.verdict, Held::Undecided, "{name}");
        let mut settled = Vec::new();
        for answer in &question.answers {
            let held = verdict(name, &[&format!("{}={}", answer.path, answer.value)]).verdict;
            assert_eq!(run_with(&pasted(&case(name), answer), &[]).objectives[0].verdict, held, "{name}: {answer:?}");
            // The table of the question has said so beforehand, unless it leaves the verdict open.
            let reply = question.replies.iter().find(|reply| reply.value.as_ref() == Some(&answer.value));
            assert!(reply.and_then(|reply| reply.verdict).is_none_or(|said| said == held), "{name}: {reply:?}");
            settled.push(held);
        }
        assert_eq!(settled, expected, "{name}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_pass_that_another_reading_reverses_is_inconclusive() {
    for name in [
        "backup-ages",
        "deep-check-stretched",
        "full-service-profile",
        "ignored-name",
        "ignored-ttl",
        "managed-service",
        "shared-host",
        "undetected-corruption",
        "unserved-load",
        "unsized-guest",
    ] {
        let report = run_failures(read(&case(name), &[]).designs.remove(0), &RunOptions::default());
        assert!(report.objectives[0].open_questions().next().is_some(), "{name}: {:?}", report.objectives[0]);
    }
}

#[test]
fn an_answer_names_the_entry_of_an_objective_with_two_limits() {
    let both = case("rpo-local-pair").replace("rpo: 15 min", "rpo: 15 min, rto: 7 days");
    let rpo = |settings: &[&str]| run_with(&both, settings).objective("data (rpo)").expect("an RPO").clone();
    let open = rpo(&[]);
    let answer = &open.known_conditions()[0].answers[0];
    assert_eq!(rpo(&[&format!("{}={}", answer.path, answer.value)]).verdict, Held::Met);
}

#[test]
fn a_question_is_asked_once_and_the_headline_names_it() {
    let second = "objectives.again={rto: 20 min}";
    let report = report("deep-check", &[second]);
    assert_says(&view::full(&report, false), &["2 inconclusive; open: whether the health check of web is deep"]);
    let text = words(&view::answer(&report, false));
    assert_says(&text, &["no back ~4 h", "again ~4 h", "in services.web"]);
    assert_eq!(text.matches("`health_check: {like: haproxy, deep: false}`").count(), 1, "{text}");
    let (verdicts, _) = text.split_once("OPEN QUESTION").expect("a question");
    assert_omits(verdicts, &["PASS"]);
}

#[test]
fn one_answer_settles_the_checks_of_all_services() {
    let third_tier = ["services.app.needs=auth", "services.auth={in_each: [east, west], mttr: 4 h}"];
    let open = verdict("deep-check", &third_tier);
    assert_eq!(Vec::from_iter(open.open_questions().map(|question| &*question.key)), ["assume.health_check.deep"]);
    let answered = verdict("deep-check", &[third_tier[0], third_tier[1], "assume.health_check.deep=true"]);
    assert_eq!(answered.verdict, Held::Met);
}

#[test]
fn a_variant_names_its_open_questions_beside_its_misses() {
    let text = case("deep-check").replace("objectives: {", "objectives: {quick: {rto: {at_most: 1 h, after: site}}, ")
        + "what_if: {strict: {objectives: {quick: {rto: {at_most: 1 s}}}}}\n";
    let answer = words(&view::answer(&study_mean_times(&model(&text)), false));
    assert_says(&answer, &["back 2.3 min OPEN 2.3 min OPEN", "quick 2.3 min 2.3 min FAIL (limit 1 s)"]);
}

#[test]
fn the_steps_of_a_recovery_follow_the_number_of_users() {
    let sentence =
        |name, when| words(&view::timeline(&report(name, &[]), Some(when), false, false).expect("a timeline"));
    // 1,800 users are back after 79 s and a TTL of 2 min.
    assert_says(&sentence("slow-clients", "site main"), &["2,000 users down for up to 3.4 min"]);
    // Three servers have room for 1,800.
    assert_says(&sentence("contact-centre", "site dc1"), &["2,000 users down for 31 s, 200 of them for 14 h"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_sensitivity_study_passes_no_design_with_an_open_question() {
    let report =
        hadr::Study::new(&model(&case("deep-check"))).trials(0).without_annual_estimate().sensitivity().unwrap();
    let designs = report.comparison.expect("a comparison").designs;
    assert!(designs.len() > 1);
    for design in designs {
        assert_ne!(design.scorecard.expect("a scorecard").objectives[0].verdict, Held::Met, "{}", design.title);
    }
}

/// `single` is down for 8 h after any failure, and so is the worst of the list. `pair` needs two failures to miss.
#[test]
fn each_service_of_a_list_gets_its_own_verdict_in_pairs() {
    let text = "
hadr: 1
services:
  single: {mttr: {uniform: [8 h, 8 h]}}
  pair: {instances: 2, mttr: {uniform: [1 h, 1 h]}}
  triple: {instances: 3}
users: {a: {count: 10, enter: single}, b: {count: 10, enter: pair}, c: {count: 10, enter: triple}}
objectives: {back: {rto: {at_most: 10 min, of: [single, pair, triple], failures: 2}}}";
    let mut figures = run_with(text, &[]).objectives.remove(0).services;
    figures.sort_by(|a, b| a.service.cmp(&b.service));
    let [pair, single, triple] = &figures[..] else { panic!("{figures:?}") };
    assert_eq!([pair.verdict, single.verdict, triple.verdict], [Held::Missed, Held::Missed, Held::Met]);
    assert!((HOUR..HOUR + MINUTE).contains(&pair.value.round()), "{pair:?}");
}

#[test]
fn a_step_of_demand_that_an_autoscaler_follows_late_is_named() {
    let text = "
hadr: 1
services: {web: {instances: 2, capacity_each: 100 users, autoscale: {max: 20, target: 60%, delay: 10 min}}}
users: {staff: {count: 1000, enter: web, demand: {base: 10%, periods: [Mon-Fri 09:00-17:00]}}}
objectives: {back: {rto: 2 min}}";
    let report = run_with(text, &[]);
    assert_eq!(report.objectives[0].verdict, Held::Missed);
    assert_says(&words(&view::answer(&report, false)), &["until the autoscaler has caught up"]);
}

#[test]
fn the_service_that_carries_an_sla_is_not_asked_about_its_data() {
    let text = "
hadr: 1
places: {west: {zones: 3}, north: {zones: 3}}
services:
  app: {in_each: [west, north], instances: 3, sla: 99.95%, needs: db}
  db: {in: west, instances: 2, failover: patroni, copies: {geo: {in: north, lag: 5 s}}}
users: {customers: {count: 5000, enter: app@west, fallback: app@north}}
objectives: {data: {rpo: 10 s, after: disaster}}";
    assert_figure(&run_with(text, &[]).objectives[0], Held::Met, 5.0);
}

#[test]
fn guests_that_no_scheduler_restarts_get_that_advice() {
    let text = "
hadr: 1
services: {esx: {instances: 5}, vms: {instances: 10, runs_on: esx, capacity_each: 100 users}}
users: {staff: {count: 900, enter: vms}}
objectives: {back: {rto: 10 min, after: instance}}";
    let answer = |settings: &[&str]| words(&view::answer(&run_with(text, settings), false));
    assert_says(&answer(&[]), &["give the hosts a scheduler in `services.esx.reschedule`"]);
    assert_omits(&answer(&["services.esx.reschedule=vmware-ha"]), &["a scheduler"]);
}
