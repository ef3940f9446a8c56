//! Lists of applications, and tables of callers and callees.

use super::support::{
    SECRET, asks, assert_entry, assert_warns, back_after, body, calling, imported, list, model, path, resource,
    service, sheet, state, study, try_import, workload,
};
use crate::support::{assert_says, assert_snapshot, hadr_in, temp_dir};
use hadr::import::import;
use serde_json::json;

const HOUR: f64 = 3600.0;

#[test]
fn a_list_becomes_a_short_scenario() {
    assert_snapshot(path("estate/apps.yaml").as_ref(), &imported("estate/apps.csv").scenario);
}

#[test]
fn spellings_of_a_list_give_the_same_scenario() {
    let plain =
        sheet("Application,Tier,RTO,RAM,Users,Depends on\nad,0,90 min,,,\ndb,1,4 h,,,\nerp,1,4 h,1024 GB,1200,ad;db\n");
    for text in [
        "\u{feff}DR list;;\r\n\r\nName;Priority;RTO (hours);RAM (GB);# of users;Needs\r\nad;P0;1,5;-;;none\r\ndb;P1;4\r\nerp;P1;4;1 024;1.200;AD, db\r\nTotal;;;1024\r\n",
        "System\tDR tier\tRTO (hh:mm)\tMemoryGB\tUsers\tDependency 1\tDependency 2\nad\tPlatinum\t1:30\tTBD\ndb\tGold\t4:00\nerp\tGold\t04:00:00\t1024\t1200\tdb\tad",
        "App,Tier,Recovery time (RTO),RAM,Users,Requires\nad,Tier 0,< 1h30m\ndb,1.0,4 hrs\nerp,1 - Critical,240 min,\"1,024gb\",\"1,200\",\"ad\ndb\"\n",
    ] {
        assert_eq!(super::support::without_tier_names(body(&sheet(text))), body(&plain), "{text}");
    }
}

#[test]
fn a_cell_that_cannot_be_read_is_a_question_with_a_remedy() {
    for (text, message) in [
        ("Name,Lag\na,4", "a: `4` under `Lag` has no unit: write it like `4 h`"),
        ("Name,Lag\na,4:00", "a: `4:00` under `Lag` may be h:mm or m:ss: write"),
        ("Name,Lag\na,-4 h", "a: `-4 h` under `Lag` is not a duration: write"),
        ("Name;Lag\na;1.440 min", "a: `1.440 min` under `Lag` may have thousands or decimals: write"),
        ("Name,RAM\na,64", "a: `64` under `RAM` has no unit: write"),
        ("Name,Tier\na,1a", "a: `1a` under `Tier` is not a tier: write"),
        ("Name,Tier\na,-1", "a: `-1` under `Tier` is not a tier: write"),
        ("Name,Users\na,all", "a: `all` under `Users` is not a count: write"),
        ("Name,Backup interval\na,4", "a: `4` under `Backup interval` has no unit: write"),
        ("Name,Tier\nerp,1\n\nERP,2", "erp, erp #2: `erp` is the name of rows that differ"),
        ("Name,Needs\nfiles,\nerp,filse", "erp: `filse` is not in the list of applications, and is taken for `files`"),
        ("Name,Needs\na,b\nb,c\nc,a", "c: `c` -> `a` -> `b` -> `c` is a cycle, so its first step is left out"),
        ("Name,RTO (h),RTO (min)\na,1,2", "a: the columns `RTO (h)` and `RTO (min)` may each be the `rto`"),
        ("Name,Tier\nlocal,1", "local #1: `local` has a meaning in a scenario: rename"),
    ] {
        assert_says(&asks(text), &[message]);
    }
    for (text, unread) in
        [("Name,Needs\na,\n,a", "rows: [a]"), ("Name,RTO,Tier\na,1 h,1\nName,RPO\nb,1 h", "\"b | 1 h\"")]
    {
        assert_says(&sheet(text).scenario, &[unread]);
    }
    for (text, message) in [
        ("Name,Needs\na,b,c", "2: the row has more cells than the header: put"),
        ("Name,RTO\n", "1: no row follows this header"),
    ] {
        assert_says(&try_import(&[text], &[]).unwrap_err(), &[&format!("`a.csv`, line {message}")]);
    }
}

#[test]
fn what_is_left_out_or_doubtful_is_named() {
    let imported = sheet("Title\nName,Tier,RTO,Keeper,Needs\na/b,1,1 day,Kim,a/b\nc,5,1 h\nFinance\nTotal,,,2\n");
    for warning in [
        "header were left out: `a.csv`, line 1",
        "notes were left out: `a.csv`, line 6",
        "a role: Keeper",
        "that is an application: Finance",
        "themselves were left out: a/b",
        "data loss is not judged: a/b, c",
        "check their order",
    ] {
        assert_warns(&imported, warning);
    }
}

#[test]
fn targets_change_nothing_but_the_objectives() {
    let [strict, loose] = ["1 min,0", "3 days,1 week"].map(|targets| sheet(&format!("Name,RTO,RPO\nerp,{targets}")));
    assert_eq!(strict.scenario.split("objectives:").next(), loose.scenario.split("objectives:").next());
    assert_warns(&strict, "a daily backup in the DR site is guessed");
}

#[test]
fn each_protection_has_its_own_loss_and_recovery() {
    let imported = sheet(
        "Name,RPO,Recovery,Protection,Lag,Backup interval\nshared,1 h,1 h,SAN mirror\nown,1 h,2 h,,5 min\n\
        slow,1 h,3 h,,20 min\nsaved,1 h,4 h,,,6 h\nlost,1 h,,none\nunsaved,1 h,,,,none",
    );
    let report = crate::support::study_mean_times(&model(&imported).set("people.team.count", 9).unwrap());
    let disaster = report.failure("disaster prod").unwrap();
    // The work begins after 90 min. A backup has its mean age.
    for (name, lost, back) in [
        ("shared", 60.0, 150.0),
        ("own", 5.0, 210.0),
        ("slow", 20.0, 270.0),
        ("saved", 180.0, 330.0),
        ("lost", f64::INFINITY, f64::INFINITY),
        ("unsaved", f64::INFINITY, f64::INFINITY),
    ] {
        assert_eq!(disaster.data_loss(name), Some(lost * 60.0), "{name}");
        assert_eq!(back_after(&report, name), back * 60.0, "{name}");
    }
}

#[test]
fn an_application_inherits_no_dependency_or_time_of_another() {
    let report = study(&sheet("Name,Recovery,Needs\nerp,1 h,db\ndb,10 h\nwiki,2 h"), "");
    let work = |name| back_after(&report, name) / HOUR - 1.5;
    assert_eq!(["erp", "db", "wiki"].map(work), [11.0, 10.0, 2.0]);
}

#[test]
fn names_stay_text() {
    let names = [
        "SAP: ERP #1",
        "Sales, EU",
        "null",
        "007",
        "*x",
        "{a}",
        "Zürich 2.0",
        "hosts",
        "storage",
        "hosts users",
        "like",
        "$text",
    ];
    let rows = names.map(|name| format!("1 h,\"{name}\",\"Sales, EU\"\n")).concat();
    let model = model(&sheet(&format!("RTO,Name,Needs\n{rows}")));
    let services = &model.design().scenario.services;
    for name in names {
        assert_eq!(services[name].needs.contains_key("Sales, EU"), name != "Sales, EU", "{name}");
    }
}

#[test]
fn a_second_file_gives_the_same_dependencies_as_a_column() {
    let plain = sheet("Name,Tier,Needs\nad,0\nerp,1,ad");
    for calls in ["Caller,Callee\nerp,ad\nerp,ad", "Target;Source\nAD;ERP", "Application,Depends on\nerp,ad"] {
        assert_eq!(body(&try_import(&[calls, "Name,Tier\nad,0\nerp,1"], &[]).unwrap()), body(&plain), "{calls}");
    }
    let columns = [("name", "Was"), ("tier", "Stufe"), ("rto", ""), ("caller", "Child"), ("callee", "Parent")];
    let named = try_import(&["Was,Stufe,RTO\nad,0,soon\nerp,1", "Parent,Child\nad,erp"], &columns).unwrap();
    assert_eq!(body(&named), body(&plain));
}

#[test]
fn a_row_that_reads_like_a_header_is_data() {
    let list = "Name,Tier\napp,1\nclient,2\nserver,3\nusers,4";
    let imported = try_import(&[list, "Caller,Callee\nclient,server\napp,users\napp,server"], &[]).unwrap();
    assert_entry(&imported, "client", &["needs: [server]"]);
    assert_entry(&imported, "app", &["needs: [server, users]"]);
}

#[test]
fn calls_join_kubernetes_to_terraform_and_displace_a_guess() {
    let pods = [
        workload("Deployment", "web", 2, json!({})),
        service("web", "LoadBalancer"),
        workload("Deployment", "api", 2, calling("URL", "http://web:80")),
    ];
    let inputs = [list(&pods), state(&[resource("db_instance", "orders", json!({}))])].map(|input| input.to_string());
    let with = |calls| try_import(&[&inputs[0], &inputs[1], calls], &[]);
    let imported = with("Caller,Callee\nweb,api\napi,aws_db_instance.orders").unwrap();
    assert_entry(&imported, "web", &["needs: api"]);
    assert_entry(&imported, "api", &["needs: orders-db"]);
    assert_warns(&imported, "break a cycle: api -> web");
    assert_eq!(imported.unreached, [""; 0]);
    let mistakes = with("Caller,Callee\nweb,api\napi,web\napi,order").unwrap_err();
    assert_says(
        &mistakes,
        &["line 3: `api` -> `web` -> `api` is a cycle", "line 4: `order`", "did you mean `orders-db`?"],
    );
    assert_says(&with("Name,RTO\nweb,1 h").unwrap_err(), &["a table gives only dependencies"]);
}

#[test]
fn a_table_in_a_malformed_manifest_is_not_quoted() {
    let manifest = format!("kind: ConfigMap\ndata:\n\tlist: |\n  Name,RTO\n  a,{SECRET}\n");
    let error = import(&[("input", manifest.as_bytes())]).unwrap_err().to_string();
    assert!(error.contains("not valid JSON or YAML") && !error.contains(SECRET), "{error}");
}

#[test]
fn the_command_takes_columns_and_writes_nothing_after_a_mistake() {
    let folder = temp_dir();
    std::fs::write(folder.path().join("a.csv"), "Name,Deadline,Users\nerp,4,1\nwms,8,1\n").unwrap();
    for (options, message) in [
        ("--column rto=Dedline", "did you mean `Deadline`?"),
        ("--column teir=Deadline", "did you mean `tier`?"),
        ("--entry erp", "leave out `--entry`"),
    ] {
        assert_says(&hadr_in(folder.path(), &format!("import a.csv -o a.yaml {options}")).exits(3).stderr, &[message]);
        assert!(!folder.path().join("a.yaml").exists());
    }
}
