//! Arguments, streams and exit codes.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

const POOL: &str = "tests/cli/one-pool.yaml";

fn hadr(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hadr"));
    command.args(args).stdin(Stdio::null());
    command
}

/// What it prints, what it says beside that, and its exit code.
fn run(args: &[&str]) -> (String, String, Option<i32>) {
    let Output { status, stdout, stderr } = hadr(args).output().expect("the program starts");
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("it writes UTF-8");
    (text(stdout), text(stderr), status.code())
}

/// A folder of its own for the files of a test.
fn folder(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("the folder can be made");
    folder
}

#[test]
fn the_answer_goes_to_the_standard_output_without_colours() {
    let (out, err, code) = run(&["run", POOL]);
    assert!(out.starts_with("One of four web servers dies. Do the others carry everybody?\n"), "{out}");
    assert!(!out.contains('\x1b') && err.is_empty(), "{err}");
    assert_eq!(code, Some(0));
}

#[test]
fn names_are_told_as_they_are_written() {
    let (out, ..) = run(&["run", "tests/answers/verdicts.yaml", "--trials", "1"]);
    assert!(out.contains("ONE DIES"), "{out}");
}

#[test]
fn a_suffix_that_is_not_written_is_refused_before_anything_is_read() {
    let (_, err, code) = run(&["run", "no-such-file.yaml", "-o", "result.xlsx"]);
    assert_eq!(err, "error: hadr does not write `.xlsx`: use .txt, .md, .html, .json, .csv, .svg or .png here\n");
    assert_eq!(code, Some(2));
    let (_, err, code) = run(&["run", "no-such-file.yaml", "-o", "page.pdf"]);
    assert_eq!(err, "error: hadr does not write `.pdf`: write .html, and print that from a browser\n");
    assert_eq!(code, Some(2));
    assert_eq!(run(&["report", "no-such-file.json", "-o", "page.pdf"]).2, Some(2));
    assert_eq!(run(&["chart", "no-such-file.json", "timeline", "-o", "x.pdf"]).2, Some(2));
}

#[test]
fn the_file_that_is_read_is_never_overwritten() {
    let folder = folder("overwrite");
    let file = folder.join("pool.json");
    fs::copy(POOL, &file).expect("the file can be copied");
    let name = file.to_str().expect("a plain name");
    for command in
        [&["run"][..], &["run", POOL, "--against"], &["run", POOL, "--slo"], &["compare", POOL], &["optimize"]]
    {
        assert_eq!(run(&[command, &[name, "-o", "-", "-o", name]].concat()).2, Some(2), "{command:?}");
    }
    let drill = folder.join("drill.csv");
    for measured in ["5 min", "about five"] {
        let sheet = format!("What;Expected;Measured\r\ndba decides;4 min;{measured}\r\n");
        fs::write(&drill, &sheet).unwrap();
        for command in ["plan", "run"] {
            assert_eq!(run(&[command, "tests/cli/pair.yaml", "-o", drill.to_str().unwrap()]).2, Some(2));
        }
        assert_eq!(fs::read_to_string(&drill).unwrap(), sheet);
    }
    assert_eq!(fs::read(&file).ok(), fs::read(POOL).ok());
}

#[cfg(feature = "charts")]
#[test]
fn a_result_is_written_whole_and_drawn_from() {
    let folder = folder("result");
    let path = |name: &str| folder.join(name).to_str().expect("a plain name").to_owned();
    let result = path("result.json");
    assert_eq!(
        run(&["run", POOL, "-o", &result, "-o", &path("again.html")]),
        (String::new(), "OBJECTIVES: none defined\n".into(), Some(0))
    );
    assert_eq!(run(&["report", &result, "-o", &path("page.html")]), (String::new(), String::new(), Some(0)));
    assert_eq!(fs::read(path("page.html")).ok(), fs::read(path("again.html")).ok());
    for (chart, file) in [("timeline", "a.svg"), ("availability", "b.PNG")] {
        assert_eq!(run(&["chart", &result, chart, "-o", &path(file)]), (String::new(), String::new(), Some(0)));
    }
    let saved = fs::read(path("a.svg")).ok();
    assert_eq!(run(&["chart", POOL, "timeline", "-o", &path("a.svg")]).2, Some(0));
    assert_eq!(fs::read(path("a.svg")).ok(), saved, "a scenario gives the chart of its result");
    let mut names: Vec<_> =
        fs::read_dir(&folder).into_iter().flatten().flatten().map(|file| file.file_name()).collect();
    names.sort();
    assert_eq!(names, ["a.svg", "again.html", "b.PNG", "page.html", "result.json"]);
}

/// A pool of two servers, of which each carries half of its users, and a server more.
const DESIGNS: &str = "tests/cli/a-server-more.yaml";

#[test]
fn a_run_ends_with_the_variants_of_the_file() {
    let (out, _, code) = run(&["run", DESIGNS]);
    let (_, designs) = out.split_once("\nDESIGNS").expect("the file has a variant");
    assert!(designs.contains("three servers: peak utilization 150% → 75% (web) after instance web/1 fails"), "{out}");
    assert!(out.lines().count() <= 50 && code == Some(0), "{out}");
    assert!(!run(&["run", DESIGNS, "--variant", "three servers"]).0.contains("DESIGNS"));
}

#[test]
fn a_setting_is_a_little_variant() {
    let as_variant = run(&["run", DESIGNS, "--variant", "three servers", "--format", "csv"]).0;
    let as_setting = run(&["run", DESIGNS, "-P", "services.web.instances=3", "--variant", "", "--format", "csv"]).0;
    assert_eq!(as_variant.replace("three servers,", ","), as_setting);
    let (_, err, code) = run(&["run", DESIGNS, "-P", "services.wbe.instances=3"]);
    assert!(err.contains("unknown name `wbe`") && err.contains("did you mean `web`?"), "{err}");
    assert_eq!(code, Some(3));
    assert_eq!(run(&["run", DESIGNS, "-P", "services.web"]).2, Some(2));
}

#[test]
fn several_values_stand_below_each_other() {
    let (out, _, code) = run(&["sweep", DESIGNS, "-P", "services.web.instances=2..4"]);
    let loads: Vec<_> = out
        .lines()
        .filter_map(|line| line.split_whitespace().find(|word| word.ends_with('%') && !word.contains('.')))
        .collect();
    assert!(out.contains("services.web.instances") && loads == ["150%", "75%", "50%"], "{out}");
    assert_eq!(code, Some(0));
}

/// The servers never fail by themselves, so only how a site fails decides a year, and only the check a loss.
#[test]
fn what_was_assumed_and_matters_stands_first() {
    let (out, err, _) = run(&["sensitivity", DESIGNS, "--matters", "5 s"]);
    let first = out.lines().skip_while(|line| !line.starts_with("ASSUMED INPUTS")).nth(1).unwrap_or_default();
    assert!(first.contains("assume.site.mttr: 14 h"), "{out}{err}");
    assert!(out.contains("services.web.health_check.interval"), "{out}");
}

#[test]
fn a_search_without_a_passing_design_exits_with_4() {
    let search = |sizes| {
        run(&["optimize", POOL, "-P", "objectives.headroom={utilization: 70%}", "-P", sizes, "--format", "csv"])
    };
    assert_eq!(search("services.web.instances=3,4").2, Some(4));
    let (out, _, code) = search("services.web.instances=4,5");
    assert!(code == Some(0) && out.contains("\nweb=5,design,,,,servers,5,servers,"), "{out}");
}

#[test]
fn a_change_that_repairs_an_invalid_file_passes() {
    let (_, err, code) = run(&["run", POOL, "--against", "LICENSE"]);
    assert!(code == Some(0) && err.contains("no comparison"), "{err}");
}

#[test]
fn a_file_does_not_differ_from_itself() {
    let (out, _, code) = run(&["compare", DESIGNS, DESIGNS]);
    assert!(out.contains(&format!("{DESIGNS} (2): no significant difference")), "{out}");
    assert_eq!(code, Some(0));
    assert_eq!(run(&["compare", DESIGNS]).2, Some(2));
}

#[test]
fn a_change_is_held_against_the_file_before_it() {
    let (out, _, code) =
        run(&["run", "tests/cli/alone.yaml", "--against", "tests/cli/pair.yaml", "--format", "markdown"]);
    assert_eq!(code, Some(4));
    assert!(out.contains("new single points of failure: database/1\n"), "{out}");
    assert!(out.contains("| staff | **5.9 h** | 22 min | instance database/1 |"), "{out}");
    let (out, _, code) =
        run(&["run", "tests/cli/pair.yaml", "--against", "tests/cli/alone.yaml", "--format", "markdown"]);
    assert_eq!(code, Some(0));
    assert!(!out.contains("single points") && out.contains("| BETTER |") && !out.contains("| WORSE |"), "{out}");
}

#[test]
fn the_objectives_of_an_openslo_file_are_judged() {
    let (out, err, code) =
        run(&["run", "tests/cli/alone.yaml", "--slo", "tests/cli/slo.yaml", "--full", "--trials", "1"]);
    let found = |name: &str, told: &str| out.lines().any(|line| line.contains(name) && line.contains(told));
    assert!(found("staff-availability 1", "target 99.995%") && found("staff-availability 1", " FAIL "), "{out}");
    assert!(found("staff-availability 2", " PASS ") && found("everybody", "target 50%"), "{out}");
    assert!(!out.contains("latency") && err.contains("`latency` is left out") && err.contains("slo.yaml:23:"), "{err}");
    assert!(err.contains("`everybody` counts for all users"), "{err}");
    assert_eq!(code, Some(4));
    assert_eq!(run(&["run", POOL, "--slo", POOL]).2, Some(3));
}

#[test]
fn a_plan_is_written_as_text_or_as_a_sheet_for_a_drill() {
    let folder = folder("plan");
    let path = |name: &str| folder.join(name).to_str().expect("a plain name").to_owned();
    let plan = |output: &str| run(&["plan", "tests/cli/pair.yaml", "--when", "Leader Data", "-o", output]).2;
    assert_eq!(
        [plan(&path("plan.md")), plan(&path("drill.csv")), plan(&path("plan.docx"))],
        [Some(0), Some(0), Some(2)]
    );
    let [text, sheet] = ["plan.md", "drill.csv"].map(|name| fs::read_to_string(path(name)).unwrap_or_default());
    assert!(text.starts_with("# Recovery plan: primary database/1\n"), "{text}");
    assert!(sheet.starts_with("what,expected,measured\ndba notices"), "{sheet}");
}

#[test]
fn mistakes_have_codes_of_their_own() {
    assert_eq!(run(&["run", "no-such-file.yaml"]).2, Some(1));
    assert_eq!(run(&["run"]).2, Some(2));
    assert_eq!(run(&["run", POOL, "--variant", "no such variant"]).2, Some(2));
    assert_eq!(run(&["run", POOL, "--timeline", "no such loss"]).2, Some(2));
    assert_eq!(run(&["run", "LICENSE"]).2, Some(3));
    assert_eq!(run(&["check", POOL, "LICENSE"]).2, Some(3));
    assert_eq!(run(&["run", POOL, "-o", "no-such-folder/x.json"]).2, Some(1));
    assert_eq!(run(&["run", POOL, "-o", "tests"]).2, Some(1));
    let (out, err, code) = run(&["check", "no-such-file.yaml", POOL]);
    assert!(err.contains("no-such-file.yaml") && out.contains("valid") && code == Some(1));
    assert_eq!(run(&["check", POOL]), (format!("{POOL}: valid\n"), String::new(), Some(0)));
}

#[test]
fn the_help_has_every_exit_code() {
    let (help, ..) = run(&["--help"]);
    for code in ["0", "1", "2", "3", "4", "5", "6", "130"] {
        assert!(help.contains(&format!("\n{code:>5}  ")), "{code} is missing in:\n{help}");
    }
}

#[test]
fn the_file_may_follow_timeline() {
    let (out, _, code) = run(&["run", "--timeline", POOL]);
    assert!(out.contains("\nTIME ") && code == Some(0), "{out}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_told_and_a_reader_that_leaves_is_not() {
    assert_eq!(run(&["run", POOL, "-o", "/dev/full"]).2, Some(1));
    let full = File::options().write(true).open("/dev/full").expect("Linux has it");
    let status = hadr(&["run", POOL]).stdout(full).stderr(Stdio::null()).status().expect("the program starts");
    assert_eq!(status.code(), Some(1));

    let mut child = hadr(&["run", POOL]).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it starts");
    drop(child.stdout.take());
    let Output { status, stderr, .. } = child.wait_with_output().expect("it ends");
    assert_eq!((status.code(), stderr), (Some(0), Vec::new()));
}

#[cfg(unix)]
#[test]
fn an_interrupted_run_tells_what_there_is_within_a_second() {
    for args in [&["run", POOL, "--trials", "100000000"][..], &["run", "tests/cli/long-year.yaml"]] {
        let child = hadr(args).stdout(Stdio::piped()).spawn().expect("the program starts");
        std::thread::sleep(Duration::from_millis(500));
        let start = Instant::now();
        let sent = Command::new("kill").args(["-INT", &child.id().to_string()]).status();
        assert!(sent.is_ok_and(|status| status.success()));
        let Output { status, stdout, .. } = child.wait_with_output().expect("it ends");
        assert!(start.elapsed() < Duration::from_secs(1));
        assert_eq!(status.code(), Some(130));
        assert!(String::from_utf8_lossy(&stdout).contains("\nInterrupted: "));
    }
}
