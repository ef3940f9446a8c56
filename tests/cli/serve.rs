//! `hadr serve`: its rules, and what it simulates when. `browser/serve.js` and `hosts.js` test its page.

use crate::support::archive::slides;
use crate::support::{MustReplace, Random, assert_omits, assert_says, command, hadr_in, read_text, temp_dir};
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::process::{Child, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};
use tempfile::TempDir;

const POOL: &str = "\
hadr: 1
services: {web: {instances: 4, capacity_each: 1000 users}}
users: {staff: {count: 1800, enter: web}}
objectives: {headroom: {utilization: 80%}}
study: {year: {trials: 2}, incidents: {trials: 2}}
what_if: {small: {services: {web: {instances: 3}}}}
";
const LIST: &str = "\
Application,RTO,RPO,Backup frequency,Recovery time
orders,4 h,24 h,Daily,5 h
stock,24 h,24 h,Daily,1 h
payroll,24 h,24 h,Daily,1 h
wiki,24 h,24 h,Daily,1 h
rota,24 h,24 h,Daily,1 h
";
const PATIENCE: Duration = Duration::from_secs(60);

#[test]
fn only_requests_with_the_token_and_the_right_host_and_origin_are_answered() {
    let server = Server::start(POOL);
    let Server { port, token, .. } = &server;
    assert!(token.len() == 32 && *token != Server::start(POOL).token);
    let valid_host = format!("Host: 127.0.0.1:{port}\r\n");
    let page = format!("GET /{token}/");
    let cases = [
        (&*page, valid_host.clone(), 200),
        (&page, format!("Host: localhost:{port}\r\nOrigin: http://localhost:{port}\r\n"), 200),
        (&page, String::new(), 400),
        (&page, "Host: 127.0.0.1\r\n".into(), 200),
        (&page, "Host: localhost:8080\r\nOrigin: http://localhost:8080\r\n".into(), 200),
        (&page, "Host: [::1]:8080\r\n".into(), 200),
        (&page, "Host: localhost:8080.example.test\r\n".into(), 403),
        (&format!("GET /{}", &token[..31]), valid_host.clone(), 403),
        (&page, format!("Host: example.test:{port}\r\n"), 403),
        (&page, format!("Host: localhost.example.test:{port}\r\n"), 403),
        (&page, format!("{valid_host}Host: example.test\r\n"), 400),
        (&page, format!("{valid_host}Origin: http://example.test\r\n"), 403),
        (&page, format!("{valid_host}Origin: null\r\n"), 403),
        (&page, format!("{valid_host}Origin: http://127.0.0.1:{}\r\n", port - 1), 403),
        (&format!("GET http://127.0.0.1:{port}/{token}/"), valid_host.clone(), 200),
        (&format!("GET http://example.test:{port}/{token}/"), valid_host.clone(), 403),
        (&format!("GET http://127.0.0.1:{port}"), valid_host.clone(), 403),
        (&page, format!("{valid_host}Content-Length: -1\r\n"), 400),
        ("GET /", valid_host.clone(), 403),
        ("GET /events", valid_host.clone(), 403),
        (&format!("GET /{}/", &token[..31]), valid_host.clone(), 403),
        (&format!("GET /{}/study", "0".repeat(32)), valid_host.clone(), 403),
        (&format!("POST /{token}/study"), valid_host.clone(), 405),
        (&format!("OPTIONS /{token}/study"), valid_host.clone(), 405),
        (&page, format!("{valid_host}Content-Length: 9\r\n"), 413),
        (&page, format!("{valid_host}Transfer-Encoding: chunked\r\n"), 413),
    ];
    for (line, headers, status) in cases {
        let answer = server.send(&format!("{line} HTTP/1.1\r\n{headers}\r\n"));
        assert_eq!(answer.status, status, "{line}\n{headers}");
        assert_says(&answer.head, &["no-store", "no-referrer", "frame-ancestors 'none'", "default-src 'none'"]);
        assert!(!answer.head.to_lowercase().contains("access-control") && !answer.body.contains(token));
    }
    assert_eq!(server.send("\u{1}\u{2}\r\n\r\n").status, 400);
}

#[test]
fn a_client_that_waits_to_send_its_body_is_told_to_continue() {
    let server = Server::of_file("apps.csv", LIST);
    let body = json!({"version": 1, "action": new_rto("orders", "9 h")}).to_string();
    let head = |length: usize| {
        let origin = format!("Origin: http://127.0.0.1:{}", server.port);
        let headers = format!("\r\n{origin}\r\nExpect: 100-Continue\r\nContent-Length: {length}\r\n\r\n");
        server.request("plan").must_replace("GET", "POST").must_replace("\r\n\r\n", &headers)
    };
    let mut stream = server.connect();
    stream.write_all(head(body.len()).as_bytes()).unwrap();
    let mut interim = [0; 25];
    stream.read_exact(&mut interim).unwrap();
    assert_eq!(&interim, b"HTTP/1.1 100 Continue\r\n\r\n");
    stream.write_all(body.as_bytes()).unwrap();
    assert_eq!(Answer::read(stream).json()["version"], 2);
    assert_eq!(server.send(&head(1_000_001)).status, 413);
}

#[test]
fn an_answer_has_its_date_and_a_refusal_the_methods_of_its_route() {
    let server = Server::start(POOL);
    for (route, allowed) in [("plan", "GET, HEAD, POST"), ("study", "GET, HEAD")] {
        let answer = server.send(&server.request(route).must_replace("GET", "PUT"));
        let header = |name| answer.head.lines().find_map(|line| line.strip_prefix(name)).expect(name);
        assert_eq!((answer.status, header("Allow: ")), (405, allowed));
        let date = header("Date: ");
        assert!(date.len() == 29 && date.ends_with(" GMT") && jiff::fmt::rfc2822::parse(date).is_ok(), "{date}");
    }
}

#[test]
fn an_address_without_its_last_slash_is_redirected() {
    let server = Server::start(POOL);
    let answer = server.send(&server.request("").must_replace("/ HTTP", " HTTP"));
    assert_eq!(answer.status, 307);
    assert_says(&answer.head, &[&format!("Location: /{}/", server.token)]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_list_is_followed_as_it_is_saved() {
    let server = Server::of_file("apps.csv", "Application,RTO,Recovery\nerp,8 h,1 h");
    assert_eq!(server.tallies(""), "[[1,1]]");
    server.save("Application,RTO,Recovery\n");
    assert_says(&server.problem(), &["no row follows this header"]);
    server.save("Application,RTO,Recovery\nerp,8 h,40 h");
    assert_eq!(server.tallies(""), "[[0,1]]");
}

#[test]
fn the_answers_of_the_command_line_are_the_first_choices_of_the_plan() {
    let list = "Application,Frist,Recovery,Notes\nerp,8 h,soon,old";
    let server = Server::with_options("apps.csv", list, "--column rto=Frist --value recovery:soon=9h --ignore-rest");
    let view: Value = serde_json::from_str(&server.get("plan").body).unwrap();
    let choices = &view["plan"]["choices"];
    assert_eq!((&choices["columns"], &choices["ignored"]), (&json!([["rto", "Frist"]]), &json!(["Notes"])));
    assert_eq!(server.tallies(""), "[[0,1]]");
}

#[test]
fn a_change_needs_the_origin_and_a_whole_small_body() {
    let server = Server::of_file("apps.csv", LIST);
    let Server { port, token, .. } = &server;
    let body = json!({"version": 1, "action": new_rto("orders", "9 h")}).to_string();
    let own = format!("Origin: http://127.0.0.1:{port}\r\n");
    let length = format!("Content-Length: {}\r\n", body.len());
    for route in ["plan", "import"] {
        let cases = [
            (&**token, length.clone(), 403),
            (token, format!("Origin: http://example.test\r\n{length}"), 403),
            (token, format!("Origin: null\r\n{length}"), 403),
            (&token[1..], format!("{own}{length}"), 403),
            (token, format!("{own}Content-Length: 1000001\r\n"), 413),
            (token, format!("{own}Content-Length: {}\r\n", body.len() + 1), 400),
            (token, format!("{own}Content-Length: {}\r\n", body.len() - 1), 400),
            (token, format!("{own}{length}{length}"), 400),
            (token, format!("{own}Content-Length: many\r\n"), 400),
            (token, format!("{own}Content-Length: +{}\r\n", body.len()), 400),
            (token, format!("{own}Transfer-Encoding: chunked\r\n"), 411),
        ];
        for (token, headers, status) in cases {
            let mut stream = server.connect();
            let request = format!("POST /{token}/{route} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\n{headers}\r\n{body}");
            stream.write_all(request.as_bytes()).unwrap();
            stream.shutdown(Shutdown::Write).unwrap();
            assert_eq!(Answer::read(stream).status, status, "{route}\n{headers}");
        }
    }
    assert_eq!(server.post("study", &body).status, 405);
    assert_eq!(server.plan()["version"], 1);
    let largest = body.clone() + &" ".repeat(1_000_000 - body.len());
    assert_eq!(server.post("plan", &largest).json()["version"], 2);
}

#[test]
fn no_request_has_a_file_or_the_text_of_a_scenario() {
    let server = Server::of_file("apps.csv", LIST);
    let text = server.plan()["plan"]["text"].clone();
    let typing = json!({"label": "", "edit": {"kind": "text", "before": text, "after": POOL}});
    for (action, status) in [
        (json!({"step": {"change": typing}}), 422),
        (json!({"import": {"choices": {}, "changes": [typing]}}), 422),
        (json!({"import": {"choices": {}, "file": "other.csv"}}), 400),
        (json!({"import": {"choices": {}, "origin": POOL}}), 400),
        (json!({"step": {"replaces": 0}}), 422),
        (json!({"step": {}}), 422),
        (new_rto("orders", "soon"), 422),
        (json!("undo"), 422),
    ] {
        assert_eq!(server.act(&action).status, status, "{action}");
    }
    assert_eq!(server.plan()["plan"]["text"], text);

    let plain = Server::start(POOL);
    assert_eq!((plain.plan(), plain.post("plan", "{}").status), (Value::Null, 404));
}

#[test]
fn of_two_tabs_with_one_version_only_the_first_changes_the_plan() {
    let server = Server::of_file("apps.csv", LIST);
    let send = |name| server.post("plan", &json!({"version": 1, "action": new_rto(name, "9 h")}).to_string());
    assert_eq!(send("orders").status, 200);
    let refused = send("stock");
    assert_eq!(refused.status, 409);
    assert_says(&refused.body, &["another tab"]);
    assert_eq!(server.status()["plan_version"], 2);
    server.act(&new_rto("stock", "9 h"));
    assert_eq!(server.rtos(), ["9 h", "9 h"]);
    server.act(&json!("undo"));
    assert_eq!(server.rtos(), ["9 h", "24 h"]);
    server.act(&json!("redo"));
    server.act(&json!({"step": {"replaces": 0}}));
    assert_eq!(server.rtos(), ["4 h", "9 h"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn before_and_after_begins_with_the_saved_list_and_its_answers() {
    let server = Server::of_file("apps.csv", LIST);
    let chart = || {
        let charts = server.get("charts?scope=applications").json();
        let mut charts = charts.as_array().expect("charts").iter();
        charts.find(|chart| chart["kind"] == "changes").map(|chart| chart["svg"].to_string().replace('\u{a0}', " "))
    };
    let edit = json!({"kind": "answer", "paths": ["people.team.count"], "guess": "2", "value": "5"});
    assert_eq!(server.act(&json!({"step": {"change": {"label": "People", "edit": edit}}})).status, 200);
    server.save(&LIST.must_replace("stock,24 h", "stock,30 min"));
    assert_eq!(chart(), None);
    server.act(&new_rto("orders", "9 h"));
    assert_eq!(server.get("comparison").json(), json!([1]));
    assert_says(&chart().expect("a chart"), &["of 5 applications miss"]);
    assert_says(&slides(&server.get("deck").bytes)[2], &["of 5 applications miss", " before)"]);
    assert_eq!(fs::read_dir(server.directory.path()).unwrap().count(), 1);
}

#[test]
fn a_fix_is_not_applied_once_the_list_changes_what_it_replaces() {
    let server = Server::of_file("apps.csv", LIST);
    for settings in [
        &["services.stock.backups.offsite.every=4 h"][..],
        &["services.orders.restore.duration=3 h", r#"guessed."services.orders.restore.duration".was=5 h"#],
        &["services.wiki.backups.offsite.every=4 h"],
    ] {
        let edit = json!({"kind": "fix", "variant": "", "settings": settings});
        assert_eq!(server.act(&json!({"step": {"change": {"label": "Fix", "edit": edit}}})).status, 200);
    }
    let refusals = || [0, 1, 2].map(|at| server.plan()["plan"]["changes"][at]["refusal"].to_string());
    let changed = LIST.must_replace("stock,24 h,24 h,Daily", "stock,24 h,24 h,Hourly").must_replace(",5 h", ",6 h");
    server.save(&changed.must_replace("wiki", "pages"));
    // `save` can take the new version of the last fix for that of the file.
    server.wait_for(|| refusals() != ["null"; 3]);
    let [interval, work, renamed] = refusals();
    assert_says(&interval, &["changed from 1 day to 1 h"]);
    assert_says(&work, &["changed from 5 h to 6 h"]);
    assert_says(&renamed, &["the list has no application `wiki`"]);
    assert_eq!(server.plan()["inputs"]["cells"]["stock"]["interval"]["text"], "1 h");
    server.save(&LIST.must_replace("stock,24 h", "stock,20 h"));
    server.wait_for(|| refusals() == ["null"; 3]);
}

#[test]
fn a_requirement_has_the_title_of_its_application() {
    let server = Server::of_file("apps.csv", LIST.must_replace("orders", "SAP FI/CO"));
    let edit = json!({"kind": "cell", "application": "SAP FI-CO", "field": "work", "value": "2 h"});
    let view = server.act(&json!({"step": {"change": {"label": "Work", "edit": edit}}})).json();
    assert_says(&view["inputs"]["guesses"].to_string(), &["SAP FI/CO to be restored in 2 h instead of 5 h"]);
}

#[test]
fn the_delay_is_answered_and_other_guesses_stay() {
    let server = Server::of_file("apps.csv", LIST);
    let guessed = || -> Vec<String> {
        let guesses = server.plan()["inputs"]["guesses"].take();
        let paths = guesses.as_array().expect("guesses").iter().filter_map(|guess| guess["path"].as_str());
        paths.map(String::from).collect()
    };
    let is_part = |path: &String| path.ends_with(".notice");
    let (parts, others): (Vec<_>, Vec<_>) = guessed().into_iter().partition(is_part);
    let answer = |value: &str| {
        let edit = json!({"kind": "answer", "paths": parts, "guess": "90 min", "value": value});
        server.act(&json!({"step": {"change": {"label": "Delay", "edit": edit}}})).status
    };
    assert_eq!([answer(""), answer("soon"), answer("20 min")], [422, 422, 200]);
    assert_eq!(guessed(), others);
    server.wait_for(|| server.get("study?scope=applications").json()["about"]["estate"].is_object());
    // The delay, and 5 h of work.
    let estate = &server.get("study?scope=applications").json()["about"]["estate"];
    assert_eq!(estate["applications"][0]["rto"]["result"], "5 h 20 min");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_saved_plan_keeps_the_edits_of_its_file_and_of_the_page() {
    let list = Server::of_file("apps.csv", LIST);
    let saved = saved_plan(&list.act(&new_rto("orders", "9 h")).json());
    let server = Server::of_file("plan.yaml", &saved);
    assert_eq!(server.plan()["is_unsaved"], false);
    server.act(&new_rto("stock", "8 h"));
    server.act(&json!({"step": {"replaces": 0}}));

    let edited = saved.replacen("notice: 90 min", "notice: 20 min", 1).replace('\n', "\r\n");
    server.save(&edited.replacen("services:", "services: [", 1));
    assert_says(&server.problem(), &["plan.yaml:"]);
    server.save(&edited);
    let view = server.plan();
    assert_says(&view["plan"]["text"].to_string(), &["notice: 20 min"]);
    assert_eq!((server.rtos(), &view["is_unsaved"]), (["4 h", "8 h"].map(Value::from), &json!(true)));
    assert_eq!(read_text(server.directory.path().join("plan.yaml")), edited);

    // The user puts the download in place of the file.
    server.save(&saved_plan(&view));
    assert_eq!((&server.plan()["plan"], &server.plan()["is_unsaved"]), (&view["plan"], &json!(false)));
    server.save(&saved[..saved.len() - 20]);
    assert_says(&server.plan()["notice"].to_string(), &["is damaged"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn run_check_and_serve_take_every_list_that_import_takes() {
    let workbook = fs::read("tests/stored/v0.7/plan.xlsx").unwrap();
    // Like a picture, this part does not compress, and is not read.
    let mut random = Random::new(1);
    let picture = Vec::from_iter((0..18_000_000).map(|_| random.below(256) as u8));
    let large = crate::support::archive::with_entry(&workbook, "xl/theme/theme1.xml", &picture);
    assert!(large.len() > picture.len());
    // The misses of the workbook depend on guesses.
    for (file, content, exit_code) in [
        ("apps.xlsm", &workbook[..], 5),
        ("apps", &workbook, 5),
        ("large.xlsx", &large, 5),
        ("apps.txt", LIST.as_bytes(), 4),
        ("apps.csv", LIST.as_bytes(), 4),
    ] {
        let server = Server::of_file(file, content);
        let run = |command: &str| hadr_in(server.directory.path(), &format!("{command} {file}"));
        let scenario = run("import").exits(0).stdout;
        let served = server.plan()["plan"]["text"].as_str().expect("a text").to_owned();
        assert_eq!(served.split_once("hadr: 1").unwrap().1, scenario.split_once("hadr: 1").unwrap().1, "{file}");
        assert_says(&run("check").exits(0).stdout, &[&format!("{file}: valid")]);
        assert_omits(&run("explain").exits_with_any(&[0, 4]).stdout, &[", line ", &format!("{file}:")]);
        run("run").exits(exit_code);
    }
    let refused = Server::of_file("apps.csv", "Application,RTO\n");
    let checked = hadr_in(refused.directory.path(), "check apps.csv").exits(3).stdout;
    assert_says(&checked, &["no row follows this header", "apps.csv: 1 error"]);
}

#[test]
fn the_answer_to_head_has_no_body() {
    let server = Server::start(POOL);
    for (route, status) in [("", 200), ("events", 200), ("nothing", 404)] {
        let answer = server.send(&server.request(route).must_replace("GET", "HEAD"));
        assert_eq!((answer.status, &*answer.body), (status, ""), "{route}");
    }
}

#[test]
fn every_control_can_be_set_although_names_have_equals_signs() {
    let server = Server::start(
        "hadr: 1
places: {site=a: {}, site=b: {}}
services:
  app=web: {instances: 2, in: site=a, needs: k8s.app=db.v2, failures: {part=disk: {mtbf: 1 year, mttr: 1 h}}}
  k8s.app=db.v2: {in_each: {site=a: {instances: 2}, site=b: {instances: 3}}}
users: {team=x: {count: 10, enter: app=web}}
",
    );
    let controls = server.get("controls").json();
    assert_eq!(controls[0]["path"], r#"services."k8s.app=db.v2".in_each."site=b".instances"#);
    for control in controls.as_array().expect("controls") {
        let [path, value] = ["path", "value"].map(|key| control[key].as_str().expect("a text"));
        let setting: String = form_urlencoded::byte_serialize(format!("{path}={value}").as_bytes()).collect();
        let answer = server.get(&format!("command?set={setting}"));
        assert_eq!(answer.status, 200, "{path}: {}", answer.body);
    }
}

#[test]
fn the_steps_of_a_duration_are_round() {
    let server = Server::start(&format!("{POOL}people: {{on-call: {{decide: 15 min}}}}\n"));
    let controls = server.get("controls").json();
    let decide = controls.as_array().expect("controls").iter().find(|one| one["path"] == "people.on-call.decide");
    let steps = ["90 s", "3 min", "4 min", "8 min", "11 min", "15 min", "23 min", "30 min", "45 min", "75 min", "3 h"];
    assert_eq!(decide.expect("a control")["values"], serde_json::json!(steps));
}

#[cfg(target_os = "linux")]
#[test]
fn it_listens_only_on_the_loopback_address() {
    const LISTENING: &str = "0A";
    let server = Server::start(POOL);
    let sockets = read_text("/proc/net/tcp") + &fs::read_to_string("/proc/net/tcp6").unwrap_or_default();
    let rows = sockets.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    let port = format!(":{:04X}", server.port);
    let addresses: Vec<&str> =
        rows.filter(|row| row[1].ends_with(&port) && row[3] == LISTENING).map(|row| row[1]).collect();
    assert_eq!(addresses, [format!("{:08X}{port}", u32::from_ne_bytes(Ipv4Addr::LOCALHOST.octets()))]);
    hadr_in(server.directory.path(), "serve scenario.yaml --host 127.0.0.1").exits(2);
}

#[test]
fn no_route_reads_or_writes_another_file() {
    let server = Server::start(POOL);
    fs::write(server.directory.path().join("notes.txt"), "private").unwrap();
    for route in ["scenario.yaml", "notes.txt", "../notes.txt", "%2e%2e/notes.txt"] {
        assert_eq!(server.get(route).status, 404, "{route}");
    }
    assert_says(&server.get("study?file=notes.txt").body, &["unknown parameter `file`"]);
    assert_says(&server.get("report?set=services.web.instances=5").body, &["<!DOCTYPE html>", "5 servers"]);
    assert_eq!(fs::read_dir(server.directory.path()).unwrap().count(), 2);
    assert_eq!(read_text(server.directory.path().join("scenario.yaml")), POOL);

    // Its conversion would read the file of repair times that it names.
    server.save(&read_text("tests/fixtures/import/v01/scenarios/patroni.json"));
    assert_says(&server.problem(), &["hadr 0.1 cannot be served", "hadr import"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn size_time_and_connections_are_limited() {
    let server = Server::start(POOL);
    let line = format!("GET /{}/ HTTP/1.1\r\nHost: 127.0.0.1:{}\r\n", server.token, server.port);
    let idle: Vec<TcpStream> = (0..32).map(|_| server.connect()).collect();
    assert_eq!(Answer::read(server.connect()).status, 503);

    // The limit is on the whole request. One on each read would never end this request, whose bytes keep coming.
    let mut slow = &idle[0];
    slow.write_all(format!("{line}Cookie: ").as_bytes()).unwrap();
    slow.set_read_timeout(Some(Duration::from_millis(100))).unwrap();
    server.wait_for(|| {
        // The server may have closed the connection since the last look.
        _ = (&idle[0]).write_all(b"x");
        slow.peek(&mut [0]).is_ok()
    });
    slow.set_read_timeout(Some(PATIENCE)).unwrap();
    for stream in idle {
        assert_eq!(Answer::read(stream).status, 408);
    }

    sleep(Duration::from_millis(300));
    assert_eq!(server.send(&format!("{line}Cookie: {}\r\n\r\n", "x".repeat(33_000))).status, 431);
    assert_eq!(server.send(&format!("{line}{}\r\n", "A: b\r\n".repeat(70))).status, 431);
    assert_eq!(server.get("").status, 200);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_edit_repeats_only_the_studies_of_the_designs_that_it_changes() {
    let server = Server::start(POOL);
    assert_eq!(server.tallies(""), "[[1,1],[0,1]]");
    // The failures, the early verdicts and the whole study of the baseline, and the whole study of the variant.
    assert_eq!(server.status()["finished"], 4);

    server.save(&format!("# A comment.\n{POOL}"));
    assert_eq!(server.tallies(""), "[[1,1],[0,1]]");
    assert_eq!(server.status()["finished"], 4);

    server.save(&POOL.must_replace("instances: 3", "instances: 6"));
    assert_eq!(server.tallies(""), "[[1,1],[1,1]]");
    assert_eq!(server.status()["finished"], 5);
    assert_eq!(server.tallies("set=services.web.instances%3D2"), "[[0,1],[1,1]]");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_replay_does_not_wait_for_the_study_which_the_next_edit_cancels() {
    let endless = POOL.must_replace("year: {trials: 2}", "year: {trials: 100000000, precision: 0.0001%}");
    let server = Server::start(&endless);
    server.wait_for(|| server.get("study").json()["about"]["is_listed"] == true);
    let replay = server.get("replay?when=web/1,+then+web/2+after+60+s").json();
    let figures = &replay["document"]["designs"][0]["failures"][0]["caption"]["figures"];
    assert_says(&figures.to_string(), &[r#"["peak utilization","90%"]"#]);
    assert_eq!(server.get("study").json()["about"]["is_judged"], false);

    server.save(POOL);
    server.wait_for(|| server.status()["canceled"] == 1);
    assert_eq!(server.tallies(""), "[[1,1],[0,1]]");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn verdicts_on_failures_precede_the_annual_estimate_and_equal_those_of_the_whole_study() {
    let scenario = POOL.must_replace("objectives: {", "objectives: {uptime: {availability: 99%}, back: {rto: 1 s}, ");
    let server =
        Server::start(&scenario.must_replace("year: {trials: 2}", "year: {trials: 100000000, precision: 0.0001%}"));
    server.wait_for(|| server.get("study").json()["early"].is_object());
    let study = server.get("study").json();
    assert_eq!((&study["about"]["is_judged"], &study["explanation"]), (&Value::Bool(false), &Value::Null));
    assert_eq!(study["early"]["awaited"], serde_json::json!(["uptime"]));
    assert_says(&study["early"]["tally"].to_string(), &["1 of 2 objectives missed"]);

    server.save(&scenario);
    server.tallies("");
    let whole = server.get("study").json();
    assert_eq!(whole["early"], Value::Null);
    let mut objectives = whole["explanation"]["objectives"].as_array().expect("objectives").clone();
    objectives.retain(|objective| objective["name"] != "uptime");
    assert_eq!(study["early"]["objectives"], Value::Array(objectives));
    assert_eq!(study["early"]["effects"][0][0], "IF THIS FAILS");
    assert_eq!(study["early"]["effects"], whole["explanation"]["effects"]);
}

#[test]
fn each_pool_has_its_control_and_its_line() {
    let server = Server::start(
        "hadr: 1
places: [a, b]
services:
  web: {in_each: [a, b], instances: 4, needs: db.v2}
  db.v2:
    in_each:
      a: {instances: 3}
      b: {instances: 2}
users: {staff: {count: 10, enter: web@a}}
",
    );
    let controls = server.get("controls").json();
    let pools = [0, 1, 2, 3].map(|position| controls[position]["pools"].to_string());
    assert_eq!(pools, [r#"["web@a","web@b"]"#, r#"["db.v2@a"]"#, r#"["db.v2@b"]"#, "[]"]);
    let lines = &server.get("study?set=services.web.instances%3D5").json()["about"]["service_lines"];
    assert_eq!(*lines, serde_json::json!([["db.v2@a", 5], ["db.v2@b", 5], ["web@a", 4], ["web@b", 4]]));
}

#[test]
fn a_stopped_study_ends_its_download_and_can_be_resumed() {
    let server =
        Server::start(&POOL.must_replace("year: {trials: 2}", "year: {trials: 100000000, precision: 0.0001%}"));
    server.wait_for(|| server.get("study").json()["about"]["is_listed"] == true);
    let mut download = server.connect();
    download.write_all(server.request("result").as_bytes()).unwrap();
    server.wait_for(|| server.status()["work"] == "Comparing the designs");

    server.get("stop");
    assert_eq!(Answer::read(download).status, 409);
    server.get("study");
    assert_eq!(server.status()["work"], Value::Null);
    assert_eq!(server.status()["is_stopped"], true);
    server.get("resume");
    server.wait_for(|| server.status()["progress"]["text"] == "annual downtime");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn reasons_fixes_and_downloads_have_the_lines_of_the_current_text() {
    let (baseline, _) = POOL.split_once("what_if").unwrap();
    let crowded = baseline.must_replace("1800", "2700");
    let server = Server::start(POOL);
    for (comment, line) in [("", 2), ("# A comment.\n", 3)] {
        server.save(&format!("{comment}{crowded}"));
        assert_eq!(server.tallies(""), "[[0,1]]");
        assert_eq!(server.get("study").json()["about"]["lines"]["services.web.capacity_each"], line);
        // At 80%, 2,700 users need four servers, and one more may fail.
        let hunk = &server.get("fixes?objective=headroom").json()[0]["diff"][0];
        assert_eq!(hunk["line"], line);
        assert_eq!(hunk["added"][0], "services: {web: {instances: 5, capacity_each: 1000 users}}");
        let printed = hadr_in(server.directory.path(), "run scenario.yaml --format json").exits_with_any(&[4]).stdout;
        assert_eq!(server.get("result").body, printed);
    }
    assert_says(&server.get("fixes?objective=headrom").body, &["did you mean `headroom`?"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn confirming_a_guess_renews_the_reasons() {
    let server = Server::start(&POOL.must_replace("1000 users", "1000 users, guessed: [capacity_each]"));
    let rests_on_guess = || {
        server.tallies("");
        let study = server.get("study").json();
        let terms = study["explanation"]["objectives"][0]["terms"].as_array().expect("terms");
        terms.iter().any(|term| term["path"] == "services.web.capacity_each" && term["is_assumed"] == true)
    };
    assert!(rests_on_guess());
    server.save(POOL);
    assert!(!rests_on_guess());
}

#[test]
fn stating_a_default_repeats_the_study_since_it_can_settle_a_condition() {
    let server = Server::start(&POOL.must_replace("utilization: 80%", "rto: 1 h"));
    server.tallies("");
    server.save(&POOL.must_replace("utilization: 80%", "rto: 1 h, level: limited"));
    assert_eq!(server.get("study").json()["about"]["is_judged"], false);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn charts_are_those_of_the_command() {
    let server = Server::start(POOL);
    let directory = server.directory.path();
    hadr_in(directory, "run scenario.yaml -o result.json").exits_with_any(&[0]);
    let charts = server.get("charts?designs=all").json();
    let mut kinds = String::new();
    for chart in charts.as_array().expect("charts") {
        let kind = chart["kind"].as_str().expect("a kind");
        let command = match kind {
            "diagram" => "show result.json".into(),
            "failure-diagram" => "show result.json --when web/1".into(),
            _ => format!("chart result.json {kind}"),
        };
        hadr_in(directory, &format!("{command} -o {kind}.svg")).exits_with_any(&[0]);
        let file = read_text(directory.join(format!("{kind}.svg")));
        assert_eq!(chart["svg"], file.split_once("\n<!-- hadr checksum").expect("a checksum").0, "{kind}");
        kinds += kind;
    }
    assert_says(&kinds, &["objectives", "designs", "load", "availability", "diagram", "failure-diagram"]);
    for (route, command) in [("deck", "report result.json"), ("slide?kind=load&designs=all", "chart result.json load")]
    {
        hadr_in(directory, &format!("{command} -o a.pptx")).exits(0);
        assert!(slides(&server.get(route).bytes) == slides(&fs::read(directory.join("a.pptx")).unwrap()), "{route}");
    }
    assert_says(&server.get("chart?kind=laod").body, &["no chart `laod`", "`load`"]);
}

/// 1,800 users on all but one server for 1,000 each: 60% with four servers, and 90% with the variant's three.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_charts_and_downloads_of_a_variant_are_its_own() {
    let server = Server::start(POOL);
    let [alone, compared, of_baseline] = ["variant=small", "variant=small&designs=all", "designs=all"]
        .map(|query| server.get(&format!("charts?{query}")).json().as_array().expect("charts").clone());
    let (of_all, own): (Vec<Value>, Vec<Value>) =
        compared.into_iter().partition(|chart| chart["kind"] == "designs" || chart["kind"] == "cost");
    assert_eq!(own, alone);
    assert!(!of_all.is_empty() && of_all.iter().all(|chart| of_baseline.contains(chart)));
    assert_says(&own[0].to_string(), &["is missed: 90%"]);
    for chart in &own {
        assert!(chart["svg"].as_str().expect("a picture").contains("small"), "{}", chart["kind"]);
    }

    let directory = server.directory.path();
    let printed = hadr_in(directory, "run scenario.yaml --variant small --format json").exits(4).stdout;
    assert_eq!(server.get("result?variant=small").body, printed);
    assert_says(&server.get("report?variant=small").body, &["| variant: small", "1 of 1 objective missed"]);
    assert_says(&slides(&server.get("deck?variant=small").bytes)[0], &["is missed: 90%"]);
    assert_eq!(server.get("result").json()["comparison"]["designs"][1]["title"], "small");
}

#[test]
fn the_command_of_a_view_reproduces_it() {
    let server = Server::start(POOL);
    let query = "variant=small&set=users.staff.count%3D700&when=web/3,+then+web/1+after+60+s";
    let replay = server.get(&format!("replay?{query}")).json();
    let command = server.get(&format!("command?{query}")).json();
    let arguments = command["command"].as_str().and_then(|line| line.strip_prefix("hadr ")).expect("a command");
    let printed = hadr_in(server.directory.path(), arguments).exits_with_any(&[0, 4]).stdout;
    let events = replay["document"]["designs"][0]["failures"][0]["caption"]["events"].as_array().expect("events");
    assert!(events.len() > 4);
    assert_says(&printed, &events.iter().filter_map(|event| event["text"].as_str()).collect::<Vec<_>>());
    assert_says(&printed, &["700 (70%)"]);
}

#[test]
fn errors_and_a_deleted_file_leave_the_last_valid_scenario() {
    let server = Server::start(POOL);
    server.save(&POOL.must_replace("enter: web", "enter: wbe"));
    assert_says(&server.problem(), &["scenario.yaml:3:", "did you mean `web`?"]);
    assert_eq!(server.get("replay?when=web/1").status, 200);
    assert_says(&server.get("replay?when=nothing").body, &["no failure `nothing`"]);
    assert_says(&server.get("study?set=services.web.instances%3Dmany").body, &["error", "many"]);

    server.change(|file| fs::remove_file(file).unwrap());
    assert_says(&server.problem(), &["`scenario.yaml` was deleted or moved"]);
    server.save(POOL);
    assert_eq!(server.status()["problem"], Value::Null);
}

#[test]
fn a_busy_port_and_a_missing_file_are_explained() {
    let directory = temp_dir();
    assert_says(&hadr_in(directory.path(), "serve none.yaml").exits(1).stderr, &["cannot read `none.yaml`"]);
    assert_says(&hadr_in(directory.path(), "serve -").exits(2).stderr, &["name a file"]);
    fs::write(directory.path().join("pool.yaml"), POOL).unwrap();
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = taken.local_addr().unwrap().port();
    let refusal = hadr_in(directory.path(), &format!("serve pool.yaml --port {port}")).exits(1).stderr;
    assert_says(&refusal, &[&format!("port {port} is in use"), "--port"]);
}

#[cfg(unix)]
#[test]
fn ctrl_c_stops_it_with_a_message() {
    let mut server = Server::of_file("apps.csv", LIST);
    server.act(&new_rto("orders", "9 h"));
    crate::support::interrupt(&server.process);
    let mut said = String::new();
    server.process.stderr.take().unwrap().read_to_string(&mut said).unwrap();
    assert_says(&said, &["Ctrl-C stops", "Stopped.", "unsaved changes"]);
    assert_eq!(server.process.wait().unwrap().code(), Some(0));
}

fn new_rto(application: &str, value: &str) -> Value {
    let edit = json!({"kind": "cell", "application": application, "field": "rto", "value": value});
    json!({"step": {"change": {"label": "RTO", "edit": edit}}})
}

/// What "Save" writes.
fn saved_plan(view: &Value) -> String {
    let plan = &view["plan"];
    let record = json!({"origin": plan["origin"], "changes": plan["changes"], "choices": plan["choices"]});
    let text = plan["text"].as_str().expect("a text");
    format!("{text}# For hadr.html, the answers, changes and import choices of this plan: {record}\n")
}

struct Server {
    process: Child,
    directory: TempDir,
    file: &'static str,
    port: u16,
    token: String,
}

struct Answer {
    status: u16,
    head: String,
    body: String,
    /// The body of a download that is not text.
    bytes: Vec<u8>,
}

impl Server {
    fn start(scenario: &str) -> Self {
        Self::of_file("scenario.yaml", scenario)
    }

    fn of_file(file: &'static str, content: impl AsRef<[u8]>) -> Self {
        Self::with_options(file, content, "")
    }

    fn with_options(file: &'static str, content: impl AsRef<[u8]>, options: &str) -> Self {
        let directory = temp_dir();
        fs::write(directory.path().join(file), content).unwrap();
        let mut serve = command(&format!("serve {file} --no-open --threads 1 {options}"));
        serve.current_dir(directory.path()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut process = serve.spawn().expect("the program starts");
        let mut address = String::new();
        BufReader::new(process.stdout.take().unwrap()).read_line(&mut address).unwrap();
        let parts: Vec<&str> = address.strip_prefix("http://127.0.0.1:").expect("an address").split('/').collect();
        Self { process, directory, file, port: parts[0].parse().unwrap(), token: parts[1].into() }
    }

    fn connect(&self) -> TcpStream {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, self.port)).expect("a connection");
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream
    }

    fn send(&self, request: &str) -> Answer {
        let mut stream = self.connect();
        stream.write_all(request.as_bytes()).unwrap();
        Answer::read(stream)
    }

    fn request(&self, route: &str) -> String {
        format!("GET /{}/{route} HTTP/1.1\r\nHost: 127.0.0.1:{}\r\n\r\n", self.token, self.port)
    }

    fn get(&self, route: &str) -> Answer {
        self.send(&self.request(route))
    }

    fn post(&self, route: &str, body: &str) -> Answer {
        let headers = format!("\r\nOrigin: http://127.0.0.1:{}\r\nContent-Length: {}\r\n\r\n", self.port, body.len());
        self.send(&(self.request(route).must_replace("GET", "POST").must_replace("\r\n\r\n", &headers) + body))
    }

    fn plan(&self) -> Value {
        self.get("plan").json()
    }

    /// Changes the current version of the plan.
    fn act(&self, action: &Value) -> Answer {
        self.post("plan", &json!({"version": self.plan()["version"], "action": action}).to_string())
    }

    /// Those of the first two rows of `LIST`.
    fn rtos(&self) -> [Value; 2] {
        ["orders", "stock"].map(|name| self.plan()["inputs"]["cells"][name]["rto"]["text"].take())
    }

    /// Each status from now on.
    fn events(&self) -> impl Iterator<Item = Value> {
        let mut stream = self.connect();
        stream.write_all(self.request("events").as_bytes()).unwrap();
        let lines = BufReader::new(stream).lines().map_while(Result::ok);
        lines.filter_map(|line| serde_json::from_str(line.strip_prefix("data: ")?).ok())
    }

    fn status(&self) -> Value {
        self.events().next().expect("a status")
    }

    fn problem(&self) -> String {
        self.status()["problem"].as_str().expect("a problem").into()
    }

    fn save(&self, scenario: &str) {
        self.change(|file| fs::write(file, scenario).unwrap());
    }

    /// Returns when the server has noticed.
    fn change(&self, edit: impl Fn(&std::path::Path)) {
        let mut events = self.events().map(|status| [status["version"].clone(), status["problem"].clone()]);
        let before = events.next().expect("a status");
        edit(&self.directory.path().join(self.file));
        assert!(events.take(30).any(|status| status != before), "the change was not noticed");
    }

    /// The objectives that each design meets and has, once all are judged.
    fn tallies(&self, query: &str) -> String {
        let tallies = || -> Vec<Value> {
            let answer = self.get(&format!("study?{query}")).json();
            answer["about"]["tabs"].as_array().expect("tabs").iter().map(|tab| tab["tally"].clone()).collect()
        };
        self.wait_for(|| !tallies().contains(&Value::Null));
        Value::from(tallies()).to_string()
    }

    fn wait_for(&self, condition: impl Fn() -> bool) {
        let start = Instant::now();
        while !condition() {
            assert!(start.elapsed() < PATIENCE, "it did not happen in time");
            sleep(Duration::from_millis(200));
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It may have ended already.
        _ = self.process.kill();
        _ = self.process.wait();
    }
}

impl Answer {
    fn read(mut stream: TcpStream) -> Self {
        let mut all = Vec::new();
        stream.read_to_end(&mut all).expect("an answer");
        let text = String::from_utf8_lossy(&all);
        let (head, body) = text.split_once("\r\n\r\n").expect("a head");
        let bytes = all[head.len() + 4..].to_vec();
        Self { status: head[9..12].parse().expect("a status"), head: head.into(), body: body.into(), bytes }
    }

    #[track_caller]
    fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or_else(|_| panic!("{} {}", self.status, self.body))
    }
}
