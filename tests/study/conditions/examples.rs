//! One design for each kind of condition, with its figure by arithmetic and the setting that settles it.

use super::{conditions, field, judge, out_of_scope};
use crate::support::Tolerance::Relative;
use crate::support::{
    RunOptions, assert_near, assert_no_note, assert_says, files, hadr, hadr_in, note_of_kind, read, run, run_failures,
    temp_dir,
};
use hadr::Report;
use hadr::results::Held;

const HOUR: f64 = 3600.0;

/// The objective `o` is inconclusive with just this condition, and has none after each of the `settling` settings.
#[track_caller]
fn assert_condition(text: &str, kind: &str, hours: Option<f64>, settling: &[&str]) {
    let report = judge(text, &[]);
    assert_eq!((report.objectives[0].verdict, field(&report, "kind")), (Held::Undecided, vec![kind.to_owned()]));
    if let Some(hours) = hours {
        assert_near!(conditions(&report)[0]["otherwise"]["value"].as_f64().unwrap(), hours * HOUR, Relative(0.02));
    }
    let condition = &report.objectives[0].known_conditions()[0];
    assert_says(report.objectives[0].note.as_ref().unwrap(), &[&condition.text]);
    let question = condition.question.as_ref().expect("it is put as a question");
    assert_says(&summary(&report), &["INCONCLUSIVE: 0 of 1 objective met, 1 inconclusive; open: ", question]);
    for line in condition.answers.iter().filter_map(|answer| answer.paste.as_ref()) {
        assert_says(&summary(&report), &[&line.text, &line.within]);
    }
    assert!(hadr_results::from_json(&hadr_results::to_json(&report)).unwrap() == report);
    for setting in settling {
        assert_eq!(field(&judge(text, &[setting]), "kind"), [""; 0], "{setting}");
    }
}

/// The objective `o` is met with a note on just this, and has no such note after each of the `settling` settings.
#[track_caller]
fn assert_out_of_scope(text: &str, kind: &str, hours: f64, settling: &[&str]) {
    let report = judge(text, &[]);
    assert_eq!((report.objectives[0].verdict, field(&report, "kind")), (Held::Met, Vec::new()));
    assert_eq!(excluded(&report), [kind]);
    assert_near!(out_of_scope(&report)[0].1, hours * HOUR, Relative(0.02));
    assert_says(&summary(&report), &["PASS: 1 of 1 objective met", "Not covered: "]);
    assert!(hadr_results::from_json(&hadr_results::to_json(&report)).unwrap() == report);
    for setting in settling {
        assert_eq!(excluded(&judge(text, &[setting])), [""; 0], "{setting}");
    }
}

fn excluded(report: &Report) -> Vec<String> {
    out_of_scope(report).into_iter().map(|(kind, _)| kind).collect()
}

fn summary(report: &Report) -> String {
    hadr_view::TextStyle::new(false).verdict(report)
}

const FEATURE: &str = "
hadr: 1
places: {dc: {failures: none}}
services: {pool: {instances: 3}, mediation: {mtbf: 2 per year, mttr: {uniform: [8 h, 8 h]}}}
features: {im: {}, calls: {needs: mediation}}
users: {staff: {count: 1000, enter: pool}}
objectives: {o: {rto: 5 min}}
";

#[test]
fn a_feature_that_stays_down() {
    let settling = ["objectives.o.accepts=features", "objectives.o.of=im", "services.mediation.instances=2"];
    assert_out_of_scope(FEATURE, "features", 8.0, &settling);
}

/// An exponential repair of 2 min exceeds 3 min in exp(-1.5) = 22% of the trials, and 20 min in almost none.
#[test]
fn a_reading_is_judged_at_the_confidence_of_its_objective() {
    let kinds = |limit| excluded(&judge(FEATURE, &["services.mediation.mttr={exponential: 2 min}", limit]));
    assert_eq!(kinds("objectives.o.rto=3 min"), ["features"]);
    assert_eq!(kinds("objectives.o.rto=20 min"), [""; 0]);
}

/// The 95th percentile of an exponential time is ln 20 times its mean, here 3 h. The first of two repairs takes half as
/// long as each. The limits are exceeded in 6.7% and 3.7% of the trials, which 135 of them cannot tell apart.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_note_near_the_limit_does_not_depend_on_the_seed() {
    let common_cause = "
hadr: 1
services: {web: {instances: 2, failures: {crash: {mtbf: 1 year, mttr: {exponential: 2 h}, beta: 20%}}}}
users: {c: {count: 800, enter: web}}
objectives: {o: {rto: 1 h}}
";
    let feature = FEATURE.replace("uniform: [8 h, 8 h]", "exponential: 1 h");
    for (text, kind) in [(feature.as_str(), "features"), (common_cause, "common_cause")] {
        for seed in 1..=6 {
            let kinds = |limit| {
                let asked = RunOptions { seed: Some(seed), trials: Some(1), threads: 1, ..RunOptions::default() };
                excluded(&run_failures(read(text, &[limit]).designs.remove(0), &asked))
            };
            assert_eq!(kinds("objectives.o.rto=2.7 h"), [kind], "seed {seed}");
            assert_eq!(kinds("objectives.o.rto=3.3 h"), [""; 0], "seed {seed}");
        }
    }
}

/// From Friday 17:00 to Monday 09:00 are 64 h.
#[test]
fn a_reading_is_judged_at_its_own_worst_time() {
    let text = "
hadr: 1
services:
  pool: {instances: 3}
  mediation: {instances: 2, mttr: {uniform: [5 days, 5 days]}, failover: {decided_by: admin}}
people: {admin: {hours: Mon-Fri 09:00-17:00}}
features: {calls: {needs: mediation}}
users: {staff: {count: 1000, enter: pool}}
objectives: {o: {rto: 2 days}}
";
    assert_out_of_scope(text, "features", 64.25, &["objectives.o.rto=3 days"]);
}

#[test]
fn degraded_service() {
    let text = "
hadr: 1
services:
  pool: {instances: 3, needs: {sql: {tolerate: 30 min, then: limited}}}
  sql: {mttr: {uniform: [24 h, 24 h]}}
users: {north: {count: 10000, enter: pool}}
objectives: {o: {rto: 30 min}}
";
    assert_out_of_scope(text, "full_service", 23.5, &["objectives.o.level=limited", "objectives.o.level=full"]);
}

#[test]
fn the_time_until_a_corruption_is_noticed() {
    let design = "
hadr: 1
people: {on-call: {notice: 0 s, decide: 0 s}}
users: {staff: {count: 100, enter: db}}
objectives: {o: {rto: 4 h}}
services:
  db:
    instances: 2
    failover: patroni
    backups: {b: {every: 6 h}}
    restore: {noticed_after: 2 h, duration: 3 h}
";
    for cause in ["incidents: {ransomware: {corrupt: db}}", "    corruptions: {ransomware: {mtbf: 20 years}}"] {
        let settling = ["objectives.o.accepts=undetected_corruption", "objectives.o.rto=5.1 h"];
        assert_condition(&format!("{design}{cause}"), "undetected_corruption", Some(5.0), &settling);
    }
}

#[test]
fn a_common_cause() {
    let text = "
hadr: 1
services: {db: {instances: 2, failover: patroni, failures: {crash: {mtbf: 1 year, mttr: 8 h, beta: 20%}}}}
users: {c: {count: 800, enter: db}}
objectives: {o: {rto: 5 min}}
";
    assert_out_of_scope(text, "common_cause", 8.0, &["objectives.o.accepts=common_cause", "objectives.o.rto=9 days"]);
}

#[test]
fn writes_count_although_they_are_few() {
    for subject in ["db", "shoppers"] {
        let text = format!(
            "
hadr: 1
services:
  db:
    instances: 3
    mttr: {{uniform: [8 h, 8 h]}}
    failover: {{decided_by: dba, replication: asynchronous, read_from: replicas}}
people: {{dba: {{notice: 1 h, decide: 1 h}}}}
users: {{shoppers: {{rate: 1000 rps, writes: 1%, enter: db}}}}
objectives: {{o: {{rto: 5 min, of: {subject}}}}}
"
        );
        let missed = judge(&text, &[]).objectives.remove(0);
        assert_eq!(missed.verdict, Held::Missed);
        assert_near!(missed.value, 2.0 * HOUR, Relative(0.02));
        for setting in ["objectives.o.until=99% of users", "users.shoppers.writes=0%"] {
            assert_eq!(judge(&text, &[setting]).objectives[0].verdict, Held::Met, "{setting}");
        }
    }
}

fn two_sites(services: &str) -> String {
    format!(
        "
hadr: 1
assume: {{site: {{mttr: {{uniform: [10 h, 10 h]}}}}, server: {{mttr: {{uniform: [6 h, 6 h]}}}}}}
places: [east, west]
services: {services}
users: {{c: {{count: 1000, enter: app@east, fallback: app@west}}}}
objectives: {{o: {{rto: 15 min, after: [site, instance]}}}}
"
    )
}

#[test]
fn a_managed_service_without_a_place() {
    let text = two_sites("{db: {sla: 99.99%}, app: {in_each: [east, west], needs: db}}");
    assert_condition(
        &text,
        "managed_service",
        Some(10.0),
        &["objectives.o.accepts=managed_service", "services.db.in=east"],
    );
}

#[test]
fn the_data_of_a_managed_service_without_a_place() {
    let text = "hadr: 1
places: [east, west]
services: {db: {sla: 99.99%}, app: {in_each: [east, west], needs: db}}
users: {staff: {count: 10, enter: app@east}}
objectives: {o: {rpo: {at_most: 1 h, after: disaster, of: db}}}";
    assert_eq!(judge(text, &["services.db.in=east"]).objectives[0].verdict, Held::Missed);
    assert_condition(text, "managed_service", None, &["objectives.o.accepts=managed_service"]);
}

#[test]
fn a_deep_check_that_moves_users() {
    let text = two_sites("{db: {in_each: [east, west]}, app: {in_each: [east, west], instances: 2, needs: db}}");
    let settling = ["services.app.health_check.deep=true", "assume.health_check.deep=true", "objectives.o.after=site"];
    assert_condition(&text, "deep_check", Some(6.0), &settling);
}

#[test]
fn backups_that_no_failure_needs() {
    let text = "
hadr: 1
services: {db: {backups: {nightly: {every: 1 day}}}}
users: {staff: {count: 100, enter: db}}
objectives: {o: {rpo: 2 days}}
";
    let elsewhere = "services.db={in: main, backups: {nightly: {in: vault}}}";
    assert_eq!(judge(text, &["places=[main, vault]", elsewhere]).objectives[0].verdict, Held::Met);
    let settling = ["objectives.o.accepts=untested_backups", "objectives.o.after=disaster"];
    assert_condition(text, "untested_backups", None, &settling);
}

/// A shallow check adds 4 × 6 h a year.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_availability_has_conditions_too() {
    let deep = two_sites("{db: {in_each: [east, west], mtbf: 4 per year}, app: {in_each: [east, west], needs: db}}");
    let annual = |text: &str, target: &str| {
        let objective = format!("objectives.a={{availability: {target}}}");
        run(&read(text, &[&objective]).designs[0], &Default::default())
    };
    let report = annual(&deep, "99.9%");
    assert_eq!((report.objectives[0].verdict, field(&report, "kind")), (Held::Undecided, vec!["deep_check".into()]));
    let added = conditions(&report)[0]["otherwise"]["value"].as_f64().unwrap() - report.objectives[0].value;
    assert_near!(added * 8766.0, 24.0, Relative(0.2));
    assert_eq!(field(&annual(&deep, "99.5%"), "kind"), [""; 0]);

    // Calls are down for 2 × 8 h a year, but users go on without them.
    let passed = annual(FEATURE, "99.9%").objectives.remove(0);
    assert_eq!(passed.verdict, Held::Met);
    assert_eq!(note_of_kind(&passed, "out_of_scope").expect("a note").data["excludes"], "other_features");
}

/// The recovery takes a guessed hour, and 6 h of stated work.
const GUESSED: &str = "
hadr: 1
people: {team: {notice: 0 s, decide: 1 h, guessed: [decide]}}
services:
  erp:
    mtbf: 5 years
    backups: {nightly: {every: 1 day}}
    restore: {decided_by: team, duration: 6 h, noticed_after: 1 min}
    guessed: [mtbf, backups.nightly.every]
users: {staff: {count: 100, enter: erp, guessed: [count]}}
incidents: {bad: {corrupt: erp}}
objectives:
  a: {rto: 8 h, after: bad}
  b: {rto: 6.5 h, after: bad}
  c: {rto: 4 h, after: bad}
  d: {rpo: 1 h, after: bad}
";

#[test]
fn the_headline_counts_the_verdicts_that_a_guess_could_reverse() {
    let report = judge(GUESSED, &[]);
    assert_eq!(field(&report, "key"), ["people.team.decide"]);
    assert_eq!(report.objectives[3].conditions.as_deref().unwrap()[0].key, "services.erp.backups.nightly.every");
    let text = summary(&report);
    assert_says(
        &text,
        &[
            "FAIL: 3 of 4 objectives missed, 2 on guessed values, 1 met with conditions",
            "Condition of “b” and “a”: the verdict may rest on the guessed `people.team.decide` (1 h)",
            "Assumed: the stated values alone exceed the limit",
        ],
    );
    assert!(text.find("FAIL  c").unwrap() < text.find("FAIL  d").unwrap(), "{text}");
}

#[test]
fn a_guessed_limit_is_a_condition() {
    let text = format!("{FEATURE}guessed: [objectives.o.rto.at_most]");
    assert_eq!(field(&judge(&text, &["objectives.o.of=im"]), "key"), ["objectives.o.rto.at_most"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn only_strict_changes_the_exit_code_of_a_pass_on_a_guess() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), format!("{FEATURE}guessed: [objectives.o.rto.at_most]")).unwrap();
    let run = |options: &str| hadr_in(directory.path(), &format!("run s.yaml -P study.year.trials=2 {options}"));
    run("").exits(0);
    run("--strict --work-dir work").exits(5);
    hadr_in(directory.path(), "resume work --strict").exits(5);
    run("--strict --timeline mediation").exits(5);
    run("--strict -P guessed=null").exits(0);
    run("--strict -P objectives.o.rto=1s").exits(4);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn strict_is_refused_where_the_exit_code_is_no_verdict() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), FEATURE).unwrap();
    let sweep = "sweep s.yaml -P objectives.o.rto=1h,2h -P study.year.trials=2 --work-dir work";
    hadr_in(directory.path(), sweep).exits(0);
    let batch = format!("batch slurm --shards 2 {sweep}");
    for command in
        [sweep, &batch, "resume work", "merge work", "compare s.yaml s.yaml", "sensitivity s.yaml", "report s.yaml"]
    {
        let outcome = hadr_in(directory.path(), &format!("{command} --strict")).exits(2);
        assert_says(&outcome.stderr, &["`--strict` has no effect here"]);
    }
}

#[test]
fn an_older_result_says_that_its_conditions_were_not_checked() {
    let mut saved = serde_json::to_value(judge(FEATURE, &["objectives.o.of=im"])).unwrap();
    saved["objectives"][0].as_object_mut().unwrap().remove("conditions").unwrap();
    assert_says(&summary(&hadr_results::from_json(&saved.to_string()).unwrap()), &["were not checked"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_template_has_no_conditions() {
    for path in files("src/hadr/cli/templates", "yaml") {
        let options = "--variant baseline --trials 1 --format json";
        let saved = hadr(&format!("run {} {options}", path.display())).exits_with_any(&[0, 4]).stdout;
        let report = hadr_results::from_json(&saved).unwrap();
        let conditions = report.objectives.iter().flat_map(|objective| objective.conditions.as_deref().unwrap());
        let keys = Vec::from_iter(conditions.map(|one| one.key.as_str()));
        assert_eq!(keys, [""; 0], "{}", path.display());
    }
}

#[test]
fn an_item_that_no_objective_can_have_gets_a_warning() {
    let warnings = |objective| read(FEATURE, &[objective]).warnings.render(false);
    assert_says(&warnings("objectives.o.accepts=dependency_data"), &["this item of `accepts` has no effect"]);
    assert_eq!(warnings("objectives.o.accepts=features"), "");
}

/// A design has a question on a limit of the model, but not after a setting that takes the decision from that limit.
#[track_caller]
fn assert_limit(text: &str, subject: &str, setting: &str) {
    let report = judge(text, &[]);
    assert_eq!((report.objectives[0].verdict, field(&report, "kind")), (Held::Undecided, vec!["model_limit".into()]));
    assert_says(&field(&report, "message")[0], &[subject]);
    assert_eq!(field(&judge(text, &[setting]), "kind"), [""; 0]);
}

#[test]
fn a_pass_names_the_limits_of_the_model_that_decide_it() {
    let drbd = "
hadr: 1
services: {nfs: {instances: 2, failover: drbd}}
users: {p: {count: 500, enter: nfs}}
incidents: {i: [{at: 1 h, crash: nfs/2, for: 2 h}, {at: 185 min, destroy: nfs/1, for: 2 days}]}
objectives: {o: {rto: 1 h, rpo: 4 h, after: incident}}
";
    assert_limit(drbd, "nfs", "incidents.i.2.at=10 h");
}

#[test]
fn a_miss_of_a_lost_pool_says_when_its_users_are_back() {
    let text = two_sites("{app: {in_each: [east, west], instances: 2}}");
    let report = judge(&text, &["objectives.o.of=app"]);
    assert_says(report.objectives[0].note.as_ref().unwrap(), &["c after 2.", "remove `of`"]);
    assert_no_note(&judge(&text, &["objectives.o.of=app@east"]), &["users_back_sooner"]);
}

#[test]
fn a_reason_counts_the_partitions_without_a_primary_too() {
    let text = "
hadr: 1
services:
  api: {instances: 2, needs: brokers}
  brokers: {instances: 6, capacity_each: 3000 users, failover: {like: kafka, partitions: {count: 7, copies: 3}}}
users: {buyers: {count: 7000, enter: api}}
objectives: {o: {utilization: {at_most: 75%, of: brokers}}}
";
    assert_says(&summary(&judge(text, &[])), &["3 of 7 partitions, and at most 2 on each of 5 would give 67%"]);
}

#[test]
fn an_overload_of_normal_operation_has_its_duration() {
    let text = "
hadr: 1
services: {app: {capacity_each: 80 users, overload: serve}}
users: {staff: {count: 100, enter: app}}
";
    let peaks = "users.staff.demand={base: 10%, periods: [{hours: Mon-Fri 09:00-11:00, level: 100%}]}";
    assert_says(&summary(&judge(text, &[])), &["over capacity all the time"]);
    assert_says(&summary(&judge(text, &[peaks])), &["over capacity for 10 h a week"]);
    assert_says(&summary(&judge(text, &[peaks, "services.app.overload=refuse"])), &["at capacity for 10 h a week"]);
}

#[test]
fn a_consensus_store_that_survives_either_of_two_sites() {
    let text =
        two_sites("{app: {in_each: [east, west], instances: 2, needs: db}, db: {in: [east, west], failover: patroni}}");
    let settling =
        ["services.db.failover.voters=managed", "objectives.o.accepts=managed_service", "objectives.o.after=instance"];
    assert_condition(&text, "managed_voters", Some(10.0), &settling);
    let own = ["services.etcd={in: [east, west], instances: 3, failover: etcd}", "services.db.failover.voters=etcd"];
    assert_near!(judge(&text, &own).objectives[0].value, 10.0 * HOUR, Relative(0.02));

    // A cut between the sites leaves the primary with its majority.
    let cut = text.replace("[site, instance]", "link");
    assert_eq!(judge(&cut, &own).objectives[0].verdict, Held::Met);
    assert!(!field(&judge(&cut, &[]), "kind").contains(&"managed_voters".into()));
}

#[test]
fn a_pass_names_the_services_that_it_cannot_judge() {
    let text = "
hadr: 1
places: [main, dr]
services:
  web: {in: main, instances: 6, capacity_each: 2000 users, needs: [db, files]}
  spare: {in: dr, instances: 2, needs: db}
  files: {in: main, instances: 2, needs: db}
  db: {in: main, instances: 2, failover: patroni, copies: dr}
users: {u: {count: 900, enter: web, fallback: spare}}
";
    let rpo = format!("{text}objectives: {{o: {{rpo: 1 min, after: disaster}}}}");
    assert_condition(&rpo, "taken_as_stateless", None, &["services.files.stateful=false"]);
    // A service that needs others is a middle tier, unless it is named like a data store.
    assert_eq!(judge(&rpo.replace("files", "documents"), &[]).objectives[0].verdict, Held::Met);
}

const BACKED_UP: &str = "
hadr: 1
places: [hq, dr]
services: {files: {in: hq, backups: {dump: {every: 4 h, in: dr}}}}
users: {staff: {count: 900, enter: files}}
incidents: {ransom: {corrupt: files}}
objectives: {o: {rpo: 9 h, after: data}}
";

#[test]
fn an_rpo_names_the_assumed_time_that_decides_it() {
    assert_says(
        &summary(&judge(BACKED_UP, &[])),
        &["4 h until the corruption is noticed (default: services.files.restore.noticed_after)"],
    );
    let is_decisive = |settings: &[&str]| judge(BACKED_UP, settings).assumed.iter().any(|one| one.decides);
    assert!(is_decisive(&[]) && !is_decisive(&["objectives.o.rpo=13 h"]));
}

#[test]
fn no_place_would_make_a_backup_newer() {
    let mut settings =
        vec!["objectives.o.rpo=1 h", "objectives.o.after=disaster", "guessed=services.files.backups.dump.in"];
    assert_eq!(field(&judge(BACKED_UP, &settings), "kind"), [""; 0]);
    settings.push("services.files.backups.dump.in=hq");
    assert_eq!(field(&judge(BACKED_UP, &settings), "kind"), ["guessed"]);
}

#[test]
fn a_database_that_is_taken_as_a_pool() {
    let text = two_sites("{app: {in_each: [east, west], instances: 2, needs: sql}, sql: {in: [east, west]}}");
    assert_condition(&text, "taken_as_pool", Some(10.0), &["services.sql.stateful=false"]);
}

/// The mirror is promoted after the timeout of 10 s, one ping of 1 s, and 2 s of promotion.
#[test]
fn hosts_that_are_named_like_a_database_have_no_primary() {
    let text = "hadr: 1
services:
  sql: {instances: 2}
  orders: {runs_on: sql, instances: 2, failover: {like: sql-mirroring, witness: arbiter}}
  arbiter: {}
users: {staff: {count: 100, enter: orders}}
objectives: {o: {rto: 1 min}}";
    let report = judge(text, &[]);
    assert_eq!((report.objectives[0].verdict, field(&report, "kind")), (Held::Met, Vec::new()));
    assert!((12.0..=13.0).contains(&report.objectives[0].value), "{}", report.objectives[0].value);
}

#[test]
fn a_second_failure_during_a_failover_counts_the_users_of_both() {
    let text = "
hadr: 1
services: {dag: {instances: 6, failover: {like: exchange-dag, partitions: {count: 30, copies: 3}}}}
users: {staff: {count: 6000, enter: dag}}
incidents: {both: [{at: 0 s, crash: dag/1, for: 1 h}, {at: 25 s, crash: dag/2, for: 1 h}]}
objectives: {o: {rto: 2 min, after: both}}
";
    let answer = hadr_view::TextStyle::new(false).answer(&judge(text, &[]));
    assert_says(&answer, &["2,000 users move from 2 servers of dag to the other 4", "2,000 ≤ 51 s"]);
}

#[test]
fn the_speed_of_a_restore_matters_only_with_a_backup() {
    let data = "services.files.data={size: 1 TB, throughput: 1 GB/s}";
    let text = BACKED_UP.replace("rpo: 9 h, after: data", "rto: 9 h, after: disaster")
        + "guessed: services.files.data.throughput";
    assert_eq!(field(&judge(&text, &[data, "services.files.restore.to=dr"]), "kind"), ["guessed"]);
    let mirror = "{in: [hq, dr], failover: {decided_by: on-call, replication: asynchronous}}";
    let mirrored = text.replace("{in: hq, backups: {dump: {every: 4 h, in: dr}}}", mirror);
    assert_eq!(field(&judge(&mirrored, &[data, "incidents=null"]), "kind"), [""; 0]);
}

/// Depending on its time, the crash overloads the last server, or takes the quorum and with it all users.
#[test]
fn a_pair_without_a_time_shows_an_outage_rather_than_a_served_overload() {
    let text = "
hadr: 1
places: [east, west]
services:
  registrar:
    members: [fe@east, fe@west]
    failover: {like: lync-pool-pairing, decided_by: on-call, promotion: 15 min}
  fe:
    {in_each: [east, west], instances: 3, capacity_each: 6600 users, overload: serve, mttr: 3 h,
      failover: lync-front-end-pool}
users: {staff: {count: 7000, enter: registrar}}
maintenance: {patching: {of: fe@east, every: 1 month, at: Sat 22:00, duration: 40 min, drain: 5 min}}
";
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), text).unwrap();
    let output = hadr_in(directory.path(), "run s.yaml --timeline 'patching, then fe@east/2'").exits(0);
    assert_says(&output.stdout, &["fe@east/2: 7,000 users down"]);
}

/// Four servers refuse 30 of 4,030 users, which is under 1%, until the fifth is repaired.
#[test]
fn the_last_users_miss_an_rto_unless_it_leaves_them_out() {
    let text = "
hadr: 1
services: {web: {instances: 5, capacity_each: 1000 users, overload: refuse, mttr: 4 h}}
users: {staff: {count: 4030, enter: web}}
objectives: {o: {rto: 2 min}}
";
    let missed = crate::support::run_with(text, &[]).objectives.remove(0);
    assert_eq!(missed.verdict, Held::Missed);
    assert_near!(missed.value, 4.0 * HOUR, Relative(0.02));
    for setting in ["objectives.o.until=99% of users", "users.staff.count=3900"] {
        assert_eq!(judge(text, &[setting]).objectives[0].verdict, Held::Met, "{setting}");
    }
}

#[test]
fn a_guessed_step_beside_the_critical_path_is_a_condition() {
    // The files take 45 min and the runbook 25, so a step of over 55 min would miss the RTO.
    let scenario = "
hadr: 1
places: [main, dr]
users: {staff: {count: 10, enter: app}}
services:
  app: {in: [main, dr], instances: 2, needs: [db, files]}
  db: {in: [main, dr], failover: {decided_by: plan}}
  files: {in: [main, dr], failover: {decided_by: storage, promotion: 40 min}}
people: {dba: {notice: 0 s, decide: 5 min}, storage: {notice: 0 s, decide: 5 min}}
runbooks: {plan: {when: {lost: db}, by: dba, steps: [{fail_over: db, duration: 20 min}]}}
objectives: {back: {rto: 1 h, after: site}}
guessed: {runbooks.plan.steps.1.duration: nobody has timed it}";
    let report = crate::support::run_with(scenario, &[]);
    let all = super::conditions(&report);
    assert!(
        all.iter().any(|one| one["kind"] == "guessed" && one["key"] == "runbooks.plan.steps.1.duration"),
        "{all:?}"
    );
}
