//! A pass that rests on something that the file does not say is an open question, and sound designs get none.

use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, RunOptions, assert_near, read, run, run_with};
use hadr::results::{Held, Verdict};
use hadr_core::seconds::{DAY, HOUR, MINUTE};

/// Judges the first objective of a design, given the text after its first line.
type Judge = fn(&str, &[&str]) -> Verdict;

fn of_failures(text: &str, settings: &[&str]) -> Verdict {
    run_with(&format!("hadr: 1{text}"), settings).objectives.remove(0)
}

fn of_years(text: &str, settings: &[&str]) -> Verdict {
    run(&read(&format!("hadr: 1{text}"), settings).designs[0], &RunOptions::default()).objectives.remove(0)
}

/// The only open question that a design is expected to have.
struct Question<'a> {
    kind: &'a str,
    key: &'a str,
    /// The figure with the other answer, if the question has one.
    otherwise: Option<f64>,
    /// The verdict with each of its answers.
    answered: &'a [Held],
}

impl Question<'_> {
    #[track_caller]
    fn assert_open(&self, judge: Judge, text: &str, settings: &[&str]) {
        let verdict = judge(text, settings);
        let [question] = &Vec::from_iter(verdict.open_questions())[..] else { panic!("{verdict:#?}") };
        assert_eq!((verdict.verdict, &*question.kind, &*question.key), (Held::Undecided, self.kind, self.key));
        match (self.otherwise, question.otherwise.as_ref().map(|figure| figure.value)) {
            (Some(expected), Some(value)) if expected.is_finite() => assert_near!(value, expected, Relative(0.02)),
            (expected, value) => assert_eq!(value, expected),
        }
        let mut answered = Vec::new();
        for answer in &question.answers {
            assert!(answer.paste.is_some(), "{answer:?}");
            let setting = format!("{}={}", answer.path, answer.value);
            answered.push(judge(text, &[settings, &[&setting]].concat()).verdict);
        }
        assert_eq!(answered, self.answered, "{question:#?}");
    }
}

#[track_caller]
fn assert_passes(text: &str, settings: &[&str]) {
    let verdict = of_failures(text, settings);
    assert_eq!(verdict.verdict, Held::Met, "{settings:?}: {:?}", verdict.note);
}

const RESTORED: &str = "
places: [main, spare]
services:
  orders: {in: main, backups: {nightly: {every: 1 day, in: spare}}, restore: {to: spare}}
users: {clerks: {count: 40, enter: orders}}
objectives: {back: {rto: 6 h, after: disaster}}";

/// 15 min to notice and decide, and twice the default of 4 h.
const DOUBLED_RESTORE: Question = Question {
    kind: "assumed_time",
    key: "services.orders.restore.duration",
    otherwise: Some(8.25 * HOUR),
    answered: &[Held::Met],
};

#[test]
fn a_default_restore_time_is_in_question_if_twice_that_would_miss() {
    DOUBLED_RESTORE.assert_open(of_failures, RESTORED, &[]);
    assert_passes(RESTORED, &["objectives.back.rto=8.25 h"]);
}

#[test]
fn a_default_restore_time_is_found_behind_a_longer_stated_one() {
    let files =
        "services.files={in: main, backups: {b: {every: 1 day, in: spare}}, restore: {to: spare, duration: 5 h}}";
    DOUBLED_RESTORE.assert_open(of_failures, RESTORED, &[files, "users.clerks.needs=files"]);
}

#[test]
fn a_guessed_time_is_in_question_unless_a_fix_requires_it() {
    let guessed = ["services.orders.restore.duration=4 h", "guessed=services.orders.restore.duration"];
    Question { answered: &[], ..DOUBLED_RESTORE }.assert_open(of_failures, RESTORED, &guessed);
    // A mark in the file has a line that replaces it, unless that line would drop the reasons of other marks.
    for (marks, line) in [
        ("restore.duration", Some("guessed: []")),
        ("[in, restore.duration]", Some("guessed: [in]")),
        ("{restore.duration: a hunch}", Some("guessed: []")),
        ("{restore.duration: a hunch, in: a map}", None),
    ] {
        let text = RESTORED.must_replace("{to: spare}", &format!("{{to: spare, duration: 4 h}}, guessed: {marks}"));
        let answered = Vec::from_iter(line.map(|_| Held::Met));
        Question { answered: &answered, ..DOUBLED_RESTORE }.assert_open(of_failures, &text, &[]);
        let verdict = of_failures(&text, &[]);
        let question = verdict.open_questions().next().unwrap();
        assert_eq!(question.answers.first().map(|answer| &*answer.paste.as_ref().unwrap().text), line);
    }
    assert_passes(&format!("{RESTORED}\nguessed: {{services.orders.restore.duration: {{was: 9 h}}}}"), &guessed[..1]);
}

#[test]
fn the_lag_that_a_profile_assumes_is_in_question() {
    let text = "
places: [main, spare]
services: {db: {in: main, instances: 2, failover: azure-flexible-server, copies: {spare: {}}}}
users: {clerks: {count: 40, enter: db}}
objectives: {data: {rpo: 5 min, after: disaster}}";
    let key = "services.db.copies.spare.lag";
    Question { kind: "assumed_time", key, otherwise: Some(10.0 * MINUTE), answered: &[Held::Met] }.assert_open(
        of_failures,
        text,
        &[],
    );
}

#[test]
fn a_frequent_backup_may_need_its_lost_base() {
    let text = "
places: [main, spare]
services:
  orders:
    in: main
    backups: {full: {every: 1 day, in: main}, logs: {every: 15 min, in: spare}}
    restore: {to: spare, duration: 2 h}
users: {clerks: {count: 40, enter: orders}}
objectives: {data: {rpo: 1 h, after: disaster}}";
    let key = "services.orders.restore.from";
    Question { kind: "lost_base", key, otherwise: Some(f64::INFINITY), answered: &[Held::Met] }.assert_open(
        of_failures,
        text,
        &[],
    );
    assert_passes(text, &["services.orders.backups.full.in=spare"]);
    // A backup is taken for logs only if it is ten times as frequent as its base.
    assert_passes(text, &["services.orders.backups.full.every=149 min"]);
}

/// 10 TB take 800,000 s at 100 Mbit/s, which adds to the interval of 7 days.
#[test]
fn a_backup_without_a_duration_may_be_a_full_copy() {
    let text = "
places: [main, spare]
links: {wan: {between: [main, spare], bandwidth: 100 Mbit/s}}
services:
  files:
    in: main
    data: {size: 10 TB, throughput: 1 TB/h}
    backups: {full: {every: 7 days, in: spare}}
    restore: {to: spare}
users: {clerks: {count: 40, enter: files}}
objectives: {data: {rpo: 8 days, after: disaster}}";
    Question {
        kind: "backup_duration",
        key: "services.files.backups.full.duration",
        otherwise: Some(7.0 * DAY + 800_000.0),
        answered: &[Held::Missed, Held::Met],
    }
    .assert_open(of_failures, text, &[]);
    assert_passes(text, &["objectives.data.rpo=17 days"]);
}

/// After 15 min to notice and decide, 4 TB take 10,000 s at their throughput, and 32,000 s at 1 Gbit/s.
#[test]
fn a_restore_may_cross_a_slow_link() {
    let text = "
places: [hq, dr, cloud]
services:
  archive:
    in: hq
    data: {size: 4 TB, throughput: 400 MB/s}
    backups: {nightly: {every: 1 day, duration: 2 h, in: cloud}}
    restore: {to: dr}
users: {staff: {count: 200, enter: archive}}
objectives: {back: {rto: 8 h, after: disaster}}";
    let implied = Question {
        kind: "unlimited_link",
        key: "links.cloud to dr",
        otherwise: Some(15.0 * MINUTE + 32_000.0),
        answered: &[Held::Missed, Held::Met],
    };
    implied.assert_open(of_failures, text, &[]);
    let stated = format!("{text}\nlinks: {{wan: {{between: [dr, cloud]}}}}");
    Question { key: "links.wan.bandwidth", ..implied }.assert_open(of_failures, &stated, &[]);
    // Stating that link alone would take the implied link from `hq` to `dr` away, so no line is offered.
    let beside_stated = format!("{text}\nlinks: {{wan: {{between: [hq, cloud]}}}}");
    Question { answered: &[], ..implied }.assert_open(of_failures, &beside_stated, &[]);
    for setting in
        ["objectives.back.rto=10 h", "services.archive.backups.nightly.in=dr", "services.archive.data.size=3 TB"]
    {
        assert_passes(text, &[setting]);
    }
}

#[test]
fn a_virtual_machine_may_be_unable_to_leave_its_site() {
    let text = "
places: [north, south]
services:
  esx: {in: [north, south], instances: 4, reschedule: vmware-ha}
  sql: {runs_on: esx}
users: {clerks: {count: 40, enter: sql}}
objectives: {back: {rto: 10 min, after: disaster}}";
    let question = Question {
        kind: "stretched_cluster",
        key: "services.sql.placement.within",
        otherwise: Some(f64::INFINITY),
        answered: &[Held::Met, Held::Missed],
    };
    question.assert_open(of_failures, text, &[]);
    // The site may also fail in an incident, together with something else.
    let incident = ["incidents.it={at: 1 h, destroy: north, crash: esx/2}", "objectives.back.after=it"];
    question.assert_open(of_failures, text, &incident);
    for setting in
        ["services.sql.stateful=false", "services.esx.reschedule=kubernetes", "objectives.back.after=instance"]
    {
        assert_passes(text, &[setting]);
    }
}

#[test]
fn a_cold_standby_may_take_time_to_start() {
    let text = "
places: [prod, dr]
services: {app: {in_each: [prod, dr], instances: 2, standby: cold}}
users: {clerks: {count: 40, enter: app@prod, fallback: app@dr}}
objectives: {back: {rto: 5 min, after: site}}";
    let started = of_failures(text, &["services.app.start=10 min"]).value;
    assert!(started > 10.0 * MINUTE, "{started}");
    Question { kind: "instant_start", key: "services.app.start", otherwise: Some(started), answered: &[Held::Missed] }
        .assert_open(of_failures, text, &[]);
    assert_passes(text, &["services.app.start=1 min"]);
    assert_passes(text, &["objectives.back.rto=15 min"]);
}

/// This is what an import of Kubernetes writes without Nodes. A zone is repaired in 4 h.
#[test]
fn nodes_in_guessed_zones_may_share_one() {
    let text = "
places: {cluster: {zones: [a, b, c], guessed: zones}}
services:
  node: {instances: 3, in: [a, b, c], reschedule: kubernetes, guessed: [instances, in]}
  web: {instances: 3, runs_on: node}
users: {clerks: {count: 40, enter: web}}
objectives: {back: {rto: 10 min, after: zone}}";
    Question { kind: "guessed_places", key: "services.node.in", otherwise: Some(4.0 * HOUR), answered: &[Held::Met] }
        .assert_open(of_failures, text, &[]);
    assert_passes(text, &["services.node.guessed=null"]);
    assert_passes(text, &["objectives.back.after=instance"]);
}

#[test]
fn a_crashed_guest_may_be_down_longer_than_a_server() {
    let text = "
assume: {server: {mttr: {uniform: [3 h, 3 h]}}}
services: {host: {instances: 2}, app: {runs_on: host}}
users: {clerks: {count: 40, enter: app}}
incidents: {it: {crash: app}}
objectives: {back: {rto: 4 h, after: it}}";
    Question { kind: "assumed_repair", key: "incidents.it.for", otherwise: Some(6.0 * HOUR), answered: &[Held::Met] }
        .assert_open(of_failures, text, &[]);
    assert_passes(text, &["objectives.back.rto=7 h"]);
}

/// One room has 16 slots for 20 machines, until the other is back after 14 h.
#[test]
fn machines_without_a_host_may_be_needed() {
    let text = "
places: [room-a, room-b]
services:
  esx: {in: [room-a, room-b], instances: 4, capacity_each: 8 instances, reschedule: vmware-ha}
  vm: {runs_on: esx, instances: 20, placement: {within: anywhere}}
users: {staff: {count: 200, enter: vm}}
objectives: {back: {rto: 15 min, after: site}}";
    Question {
        kind: "stranded_guests",
        key: "services.vm.min_available",
        otherwise: Some(14.0 * HOUR),
        answered: &[Held::Missed, Held::Met],
    }
    .assert_open(of_failures, text, &[]);
    assert_passes(text, &["services.vm.instances=16"]);
    assert_passes(text, &["services.vm.stateful=false"]);
}

/// 5,000 users on two servers like those of `web` are at 125%.
#[test]
fn a_fallback_without_a_capacity_may_be_overloaded() {
    let text = "
places: [main, dr]
services:
  web: {in: main, instances: 6, capacity_each: 2000 users}
  spare: {in: dr, instances: 2}
users: {staff: {count: 5000, enter: web, fallback: spare}}
objectives: {room: {utilization: 95%}}";
    let key = "services.spare.capacity_each";
    Question { kind: "unsized_pool", key, otherwise: Some(1.25), answered: &[Held::Missed] }.assert_open(
        of_failures,
        text,
        &[],
    );
    assert_passes(text, &["services.spare.instances=3"]);
}

#[test]
fn users_may_need_the_only_database() {
    let text = "
services: {web: {instances: 2}, db: {mttr: {uniform: [3 h, 3 h]}}}
users: {staff: {count: 40, enter: web}}
objectives: {back: {rto: 5 min}}";
    Question {
        kind: "unreached_store",
        key: "users.staff.needs",
        otherwise: Some(3.0 * HOUR),
        answered: &[Held::Missed, Held::Met],
    }
    .assert_open(of_failures, text, &[]);
    assert_passes(&text.must_replace("db:", "monitor:"), &[]);
}

/// A site has an outage once in 43 years.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_site_may_be_destroyed_if_the_limit_is_rarer_than_its_outages() {
    let text = "
places: [dc, vault]
services: {db: {in: dc, failures: {disk: {mtbf: 5 years, mttr: 1 h, destroys: true}}, backups: {n: {every: 1 day, in: dc}}}}
users: {staff: {count: 10, enter: db}}
objectives: {all: {total_loss: once in 50 years}}
study: {year: {trials: 200}}";
    Question { kind: "never_destroyed", key: "assume.site.destroys", otherwise: None, answered: &[Held::Met] }
        .assert_open(of_years, text, &[]);
    for setting in ["objectives.all.total_loss=once in 40 years", "services.db.backups.n.in=vault"] {
        assert_eq!(of_years(text, &[setting]).verdict, Held::Met, "{setting}");
    }
}

/// The default link is down for 12 h in 1,892 h, or 0.63% of the time, and nothing else fails.
#[test]
fn a_miss_that_only_an_implied_link_causes_is_in_question() {
    let text = "
places: {east: {failures: none}, west: {failures: none}}
services: {web: {in: east, failures: none, needs: db}, db: {in: west, failures: none}}
users: {clerks: {count: 40, enter: web}}
objectives: {uptime: {availability: 99.9%}}
study: {year: {trials: 40}}";
    Question { kind: "implied_links", key: "assume.link.mtbf", otherwise: None, answered: &[Held::Met, Held::Missed] }
        .assert_open(of_years, text, &[]);
    for setting in ["objectives.uptime.availability=99.999%", "links={wan: {between: [east, west]}}"] {
        assert_eq!(of_years(text, &[setting]).verdict, Held::Missed, "{setting}");
    }
}

#[test]
fn a_failover_that_the_repair_overtakes_takes_no_pass_away() {
    let text = "
services: {db: {instances: 2, mttr: {uniform: [10 s, 10 s]}, failover: {decided_by: on-call, promotion: 30 min}}}
users: {clerks: {count: 40, enter: db}}
objectives: {back: {rto: 5 min}}";
    let verdict = of_failures(text, &[]);
    assert_eq!((verdict.verdict, verdict.value), (Held::Met, 10.0));
}

#[test]
fn the_times_of_an_idle_person_matter_only_for_a_repair() {
    let text = "
services: {db: {instances: 3, failover: patroni}}
users: {clerks: {count: 40, enter: db}}
people: {on-call: {hours: Mon-Fri 08:00-18:00, call_in: 1 h}}
objectives: {back: {rto: 5 min}}";
    assert_passes(text, &[]);
    let repaired = text.must_replace("instances: 3, failover: patroni", "mttr: {uniform: [2 min, 2 min]}");
    Question { kind: "ignored", key: "people.on-call.call_in", otherwise: Some(62.0 * MINUTE), answered: &[] }
        .assert_open(of_failures, &repaired, &[]);
}

/// The worst failure is that of `a`, with 50 min. Twice the guess for `b` is 80 min.
#[test]
fn a_guess_behind_a_longer_stated_time_is_a_question() {
    let text = "
services:
  a: {instances: 2, failover: {promotion: 50 min, witness: managed}}
  b: {instances: 2, failover: {promotion: 40 min, witness: managed}}
users: {staff: {count: 100, enter: a, needs: b}}
objectives: {back: {rto: 1 h, after: instance}}";
    assert_passes(text, &[]);
    let guessed = format!("{text}\nguessed: [services.b.failover.promotion]");
    let verdict = of_failures(&guessed, &[]);
    assert_eq!(Vec::from_iter(verdict.open_questions().map(|question| &question.kind)), ["assumed_time"]);
    let with_room = of_failures(&guessed, &["services.a.failover.promotion=80 min", "objectives.back.rto=85 min"]);
    assert_eq!(with_room.verdict, Held::Met);
}
