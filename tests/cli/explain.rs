//! `hadr explain`, and the settings that its commands rely on.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, Outcome, assert_near, assert_omits, assert_says, hadr, hadr_in, temp_dir};
use serde_json::Value;
use std::fs;

const SHOP: &str = "\
hadr: 1
services:
  web: {instances: 3, capacity_each: 400 users, overload: serve, health_check: {noticed_after: 20 s}}
users: {staff: {count: 1000, enter: web}}
study: {year: {trials: 1}}
";
const OBJECTIVES: &str = "objectives: {headroom: {utilization: 90%}, back: {rto: 1 min}}\n";

#[test]
fn it_explains_the_missed_objectives_or_else_all() {
    let names = |options: &str| {
        let answer = json(OBJECTIVES, &format!("--no-fix {options}"));
        let objectives = answer["objectives"].as_array().unwrap();
        assert!(objectives.iter().all(|one| one["reason"].is_object() && one["searched"] == false), "{answer}");
        objectives.iter().map(|one| one["name"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(names(""), ["headroom"]);
    assert_eq!(names("Back"), ["back"]);
    assert_eq!(names("-P services.web.instances=4"), ["back", "headroom"]);
}

#[test]
fn the_text_has_a_diff_and_does_not_depend_on_threads() {
    let [one, two] =
        [1, 2].map(|threads| run(OBJECTIVES, &format!("explain shop.yaml --threads {threads}")).exits(0).stdout);
    assert_eq!(one, two);
    assert_says(
        &one,
        &["--> shop.yaml:3", "3 - web: {instances: 3,", "3 + web: {instances: 4,", "verified: web at 83%"],
    );
}

#[test]
fn the_cost_is_unchanged_only_if_the_fix_needs_nothing_more() {
    let directory = temp_dir();
    let explained = |text: &str| {
        fs::write(directory.path().join("it.yaml"), text).unwrap();
        hadr_in(directory.path(), "explain it.yaml --trials 20").exits(0).stdout
    };
    let witness = "hadr: 1
places: [main, spare, third]
services:
  sql: {in: [main, spare], failover: {like: always-on, witness: share}, cost_each: £900/month}
  share: {in: main, cost_each: £50/month}
users: {staff: {count: 500, enter: sql}}
objectives: {back: {rto: 5 min, after: site}}";
    assert_says(&explained(witness), &["move share from main to third", "cost: unchanged"]);

    let unpriced_servers = format!("{SHOP}{OBJECTIVES}places: {{main: {{cost: £900/month}}}}");
    assert_says(&explained(&unpriced_servers), &["cost: not stated; 4 servers (was 3)"]);
}

#[cfg(unix)]
#[test]
fn the_printed_command_keeps_the_options_and_passes() {
    let directory = temp_dir();
    let text = format!("{SHOP}{OBJECTIVES}what_if: {{-busy: {{users: {{staff: {{count: 1400}}}}}}}}");
    let text = text.must_replace("web: {", "it's $a.b=c: {").must_replace("enter: web", "enter: it's $a.b=c");
    let file = directory.path().join("my shop.yaml");
    fs::write(&file, &text).unwrap();
    let printed =
        hadr_in(directory.path(), "explain 'my shop.yaml' --variant=-busy --seed 7 -P study.demand=2").exits(0).stdout;
    let command = crate::support::command_after(&printed, "   = try: ");
    // 2,800 users need 8 servers at 90 %.
    assert_says(command, &["--variant=-busy", "-P study.demand=2", "=9' --seed 7"]);
    assert_says(&crate::support::shell(directory.path(), command).exits(0).stdout, &["2 of 2 objectives met"]);
    assert_eq!(fs::read_to_string(file).unwrap(), text);
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
}

#[test]
fn a_failure_is_explained_without_objectives() {
    let figure = |when: &str, name: &str| {
        let answer =
            json("maintenance: {patch: {of: web, duration: 1 h, every: 1 month}}", &format!("--when '{when}'"));
        let figure = answer["figures"].as_array().unwrap().iter().find(|figure| figure["name"] == name).expect(name);
        assert!(figure["reason"].is_object(), "{answer}");
        figure["value"].as_f64().unwrap()
    };
    assert_near!(figure("web/2", "recovery time"), 20.0, Absolute(1e-6));
    assert_near!(figure("web/2", "peak utilization"), 1.25, Absolute(1e-6));
    assert_near!(figure("patch", "peak utilization"), 1.25, Absolute(1e-6));
    assert_near!(figure("web/1, then web/2", "peak utilization"), 2.5, Absolute(1e-6));
}

#[test]
fn a_saved_result_gives_the_same_reasons() {
    let directory = temp_dir();
    fs::write(directory.path().join("shop.yaml"), format!("{SHOP}{OBJECTIVES}")).unwrap();
    let hadr = |arguments: &str| hadr_in(directory.path(), arguments);
    hadr("run shop.yaml -o result.json").exits(4);
    assert_eq!(hadr("explain result.json").exits(0).stdout, hadr("explain shop.yaml --no-fix").exits(0).stdout);
    assert_says(&hadr("explain result.json --when web/1").exits(2).stderr, &["name its scenario"]);
}

#[test]
fn unknown_names_get_help() {
    assert_says(&run(OBJECTIVES, "explain shop.yaml hedroom").exits(2).stderr, &["did you mean `headroom`?"]);
    assert_says(&run(OBJECTIVES, "explain shop.yaml --when db").exits(2).stderr, &["instance web/1"]);
    assert_says(&run("", "explain shop.yaml").exits(2).stderr, &["no objective", "--when"]);
}

#[test]
fn a_setting_adds_a_whole_entry_unless_its_name_is_misspelled() {
    for name in ["cache", "web2"] {
        run("", &format!("check shop.yaml -P 'services.{name}={{instances: 2}}' -P services.web.needs={name}"))
            .exits(0);
    }
    for setting in ["services.wbe={instances: 2}", "services.cache.instances=2"] {
        assert_says(&run("", &format!("check shop.yaml -P '{setting}'")).exits(3).stdout, &["unknown name"]);
    }
}

#[test]
fn optimize_without_candidates_points_to_explain() {
    assert_says(&run(OBJECTIVES, "optimize shop.yaml").exits(4).stdout, &["hadr explain"]);
}

#[test]
fn null_removes_a_value_that_comes_from_like() {
    let directory = temp_dir();
    let text = SHOP.must_replace("\nusers:", "\n  api: {like: web}\nusers:") + OBJECTIVES;
    fs::write(directory.path().join("shop.yaml"), text.must_replace("enter: web", "enter: api")).unwrap();
    hadr_in(directory.path(), "run shop.yaml").exits(4);
    let unlimited = "-P services.api.capacity_each=null -P objectives.headroom=null";
    assert_omits(&hadr_in(directory.path(), &format!("run shop.yaml {unlimited}")).exits(0).stdout, &["125%"]);
}

/// The database is overloaded while the cache fails over, whatever the number of web servers.
#[cfg(unix)]
#[test]
fn optimize_shows_how_to_accept_an_overload() {
    let directory = temp_dir();
    let text = "hadr: 1
services:
  app: {instances: 2, capacity_each: 2000 users, needs: {cache: {then: limited}, db: {load: 10%, load_without: {cache: 100%}}}}
  cache: {instances: 2, failover: {quorum: 1}}
  db: {sla: 99.99%, capacity_each: 1000 users}
users: {staff: {count: 2400, enter: app}}
objectives: {headroom: {utilization: {at_most: 100%, of: app}}}
study: {year: {trials: 1}}";
    fs::write(directory.path().join("a.yaml"), text).unwrap();
    let command = "optimize a.yaml -P services.app.instances=2..3";
    let printed = hadr_in(directory.path(), command).exits(4).stdout;
    let option = printed.lines().find(|line| line.contains("-P \"objectives.")).expect(&printed);
    assert_says(
        &crate::support::shell(directory.path(), &format!("hadr {command} {option}")).exits(0).stdout,
        &["app=3"],
    );
}

/// Runs hadr beside `shop.yaml`, which ends with `more`.
fn run(more: &str, arguments: &str) -> Outcome {
    let directory = temp_dir();
    fs::write(directory.path().join("shop.yaml"), format!("{SHOP}{more}")).unwrap();
    hadr_in(directory.path(), arguments)
}

fn json(more: &str, options: &str) -> Value {
    serde_json::from_str(&run(more, &format!("explain shop.yaml --format json {options}")).exits(0).stdout).unwrap()
}

#[test]
fn a_disaster_without_a_time_is_judged_at_its_oldest_backup() {
    let directory = temp_dir();
    let text = "hadr: 1
places: [hq, vault]
services: {db: {in: hq, backups: {full: {every: 1 day, at: '22:00', in: vault}}}}
users: {clerks: {count: 40, enter: db}}
objectives: {kept: {rpo: 1 h, after: disaster}}";
    fs::write(directory.path().join("a.yaml"), text).unwrap();
    let answer = hadr_in(directory.path(), "explain a.yaml --when 'disaster hq'").exits(0).stdout;
    assert_says(&answer, &["FAIL kept: data loss 24 h", "disaster hq at Mon 22:00"]);
}

#[test]
fn a_fix_that_meets_several_objectives_is_printed_once() {
    let scenario = crate::support::model(
        "{hadr: 1, services: {web: {instances: 2, capacity_each: 100 users}}, users: {staff: {count: 100, enter: web}},
          objectives: {a: {utilization: 80%}, b: {utilization: 70%}}}",
    );
    let mut explanation = hadr::Study::new(&scenario).trials(0).explain(&hadr::Inquiry::default()).unwrap();
    let text = hadr::view::explanation(&explanation, false);
    assert_eq!(text.matches("services.web.instances=3").count(), 1, "{text}");
    assert_says(&text, &["for `b`, the fix for `a` meets it too"]);

    // The search for one objective can miss what that for a later one finds.
    explanation.objectives[0].fixes.clear();
    assert_says(&hadr::view::explanation(&explanation, false), &["for `a`, the fix for `b` meets it too"]);
}

const LIST: &str = "tests/fixtures/import/lists/failed-test.csv";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_list_gets_the_fixes_of_its_whole_plan_unless_one_application_is_named() {
    let failed_test = hadr(&format!("explain {LIST} Maternity")).exits(0).stdout;
    assert_says(&failed_test, &["only a new test can reverse that"]);
    assert_omits(&failed_test, &["verified: 0 of 5"]);

    let list = format!("{LIST} -P services.Maternity.last_test.recovery_time=7h");
    let whole = hadr(&format!("explain {list}")).exits(0).stdout;
    assert_says(&whole, &["name it: hadr explain FILE Maternity"]);
    assert_omits(&whole, &["help:"]);

    let one = hadr(&format!("explain {list} maternity")).exits(0).stdout;
    assert_says(&one, &["RTO of Maternity", "help:"]);
    assert_omits(&one, &["Payroll:", "name it:"]);
    let json: Value = serde_json::from_str(&hadr(&format!("explain {list} --format json")).stdout).unwrap();
    assert_eq!(json["objectives"][0]["searched"], true);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_summary_of_a_list_estimates_a_year_only_for_an_objective() {
    let run = |options: &str| hadr(&format!("run {LIST} -P study.year.trials=2 {options}")).stdout;
    assert_omits(&run("--format json"), &["\"unavailability\""]);
    // Availability is that of users.
    let users = "-P 'users={staff: {count: 9, enter: Maternity}}'";
    assert_omits(&run(users), &["downtime/year"]);
    assert_says(&run(&format!("{users} -P objectives.up.availability=99%")), &["downtime/year"]);
    assert_says(&run(&format!("{users} --format json")), &["\"unavailability\""]);
}
