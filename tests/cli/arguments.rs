//! Arguments, streams and exit codes.

use crate::support::{
    MustReplace, Outcome, Says, argument, assert_omits, assert_says, hadr, hadr_in, read_text, temp_dir,
};
use std::fs;
#[cfg(unix)]
use {
    crate::support::command,
    std::io::{BufRead, BufReader},
    std::process::{Child, Output, Stdio},
    std::time::{Duration, Instant},
};

const POOL: &str = "tests/fixtures/cli/one-pool.yaml";
const PAIR: &str = "tests/fixtures/cli/pair.yaml";
const ALONE: &str = "tests/fixtures/cli/alone.yaml";
/// Two servers that cannot carry all users after a failure, and a variant with three.
const DESIGNS: &str = "tests/fixtures/cli/a-server-more.yaml";
/// For tests that read no annual figure. The command line cannot omit the estimate.
const SHORT_YEAR: &str = "-P 'study.year={trials: 2, horizon: 1 month, sampling: plain}'";

#[test]
fn the_summary_goes_to_standard_output_without_colors() {
    let Outcome { stdout, stderr, .. } = hadr(&format!("run {POOL}")).exits(0);
    assert!(stdout.starts_with("One of four web servers dies. Do the others carry everybody?\n"), "{stdout}");
    assert!(!stdout.contains('\x1b') && stderr.is_empty(), "{stderr}");
}

#[test]
fn a_setting_of_the_sampling_does_not_repeat_the_title() {
    let stdout = hadr(&format!("run {POOL} {SHORT_YEAR} -P study.year.precision=25% -P study.seed=2")).stdout;
    assert_eq!(stdout.matches("One of four web servers dies.").count(), 1, "{stdout}");
}

#[test]
fn names_keep_their_case() {
    let stdout =
        hadr(&format!("run tests/fixtures/answers/verdicts.yaml --trials 1 -P objectives=null {SHORT_YEAR}")).stdout;
    assert!(stdout.contains("ONE DIES"), "{stdout}");
}

#[test]
fn an_unsupported_output_suffix_is_rejected_before_the_input_is_read() {
    assert_eq!(
        hadr("run no-such-file.yaml -o result.ods").exits(2).stderr,
        "error: hadr does not write `.ods`: use .txt, .md, .html, .xlsx, .json, .csv, .svg, .png or .pptx here\n"
    );
    assert_eq!(
        hadr("run no-such-file.yaml -o page.pdf").exits(2).stderr,
        "error: hadr does not write `.pdf`: write .html, and print that from a browser\n"
    );
    hadr("report no-such-file.json -o page.pdf").exits(2);
    hadr("chart no-such-file.json timeline -o x.pdf").exits(2);
}

/// The fire begins off duty, so its decision comes an hour later than that of a failure in working hours.
#[test]
fn a_drill_sheet_is_compared_with_the_failure_that_it_was_written_for() {
    let scenario = "hadr: 1
places: [east, west]
services: {db: {in: [east, west], failover: {decided_by: dba, promotion: 4 min}}}
users: {staff: {count: 10, enter: db}}
people: {dba: {notice: 5 min, hours: Mon-Fri 08:00-18:00, call_in: 1 h, decide: 10 min}}
incidents: {fire: {at: 1 h, outage: east, for: 8 h}}
objectives: {quick: {rto: 10 min, after: instance, hours: Mon-Fri 09:00-12:00}}
";
    let directory = temp_dir();
    fs::write(directory.path().join("db.yaml"), scenario).unwrap();
    for (hour, failure) in [(1, "fire"), (0, "primary db/1")] {
        let sheet = format!("what,expected,measured\ndba decides,{hour}:15:00,{hour}:15:00\n");
        fs::write(directory.path().join("drill.csv"), sheet).unwrap();
        let command = "plan db.yaml --trials 2 --measured drill.csv";
        let choices = hadr_in(directory.path(), command).exits(2).stderr;
        assert_says(&choices, &["fits several", &format!("`{failure}`")]);
        assert_eq!(choices.contains("`fire`"), failure == "fire", "{choices}");
        let plan = hadr_in(directory.path(), &format!("{command} --when '{failure}'")).exits(0).stdout;
        assert!(plan.starts_with(&format!("# Recovery plan: {failure}")), "{plan}");
        assert_says(&plan, &["as expected"]);
    }
}

#[test]
fn an_input_file_is_never_overwritten() {
    let directory = temp_dir();
    let pool = argument(POOL);
    let pair = argument(PAIR);
    let file = directory.path().join("pool.json");
    fs::copy(POOL, &file).expect("the file can be copied");
    for start in ["run", "run POOL --against", "run POOL --slo", "compare POOL", "optimize"] {
        let start = start.replace("POOL", &pool);
        hadr_in(directory.path(), &format!("{start} pool.json -o - -o pool.json")).exits(2);
    }
    let drill = directory.path().join("drill.csv");
    for measured in ["5 min", "about five"] {
        let sheet = format!("What;Expected;Measured\r\ndba decides;4 min;{measured}\r\n");
        fs::write(&drill, &sheet).unwrap();
        for subcommand in ["plan", "run"] {
            hadr_in(directory.path(), &format!("{subcommand} {pair} -o drill.csv")).exits(2);
        }
        assert_eq!(read_text(&drill), sheet);
    }
    assert_eq!(read_text(file), read_text(POOL));
}

#[cfg(feature = "charts")]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_saved_result_gives_the_same_report_and_charts_as_its_scenario() {
    let directory = temp_dir();
    let pool = argument(POOL);
    let contents = |name: &str| read_text(directory.path().join(name));
    let streams = |arguments: &str| {
        let Outcome { stdout, stderr, .. } = hadr_in(directory.path(), arguments).exits(0);
        [stdout, stderr]
    };
    let [stdout, summary] = streams(&format!("run {pool} -o result.json -o again.html"));
    assert!(stdout.is_empty() && summary.contains("\nIF THIS FAILS"), "{stdout}{summary}");
    assert_eq!(streams("report result.json -o page.html"), ["", ""]);
    assert_eq!(contents("page.html"), contents("again.html"));
    assert_eq!(streams("chart result.json timeline -o a.svg"), ["", ""]);
    assert_eq!(streams("chart result.json availability -o b.PNG"), ["", ""]);
    let from_result = contents("a.svg");
    streams(&format!("chart {pool} timeline -o a.svg"));
    assert_eq!(contents("a.svg"), from_result);
    let mut names: Vec<_> =
        fs::read_dir(&directory).into_iter().flatten().flatten().map(|file| file.file_name()).collect();
    names.sort();
    assert_eq!(names, ["a.svg", "again.html", "b.PNG", "page.html", "result.json"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_run_ends_with_the_variants_of_the_file() {
    let stdout = hadr(&format!("run {DESIGNS}")).exits(0).stdout;
    let (_, designs) = stdout.split_once("\nDESIGNS").expect("the file has a variant");
    assert_says(designs, &["baseline three servers", "peak utilization 150% 75%"]);
    assert!(stdout.lines().count() <= 30, "{stdout}");
    assert_omits(&hadr(&format!("run {DESIGNS} --variant 'three servers'")).exits(0).stdout, &["DESIGNS"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_setting_gives_the_same_result_as_a_variant() {
    let run = |options: &str| hadr(&format!("run {DESIGNS} {options}"));
    let as_variant = run("--variant 'three servers' --format csv").exits(0).stdout;
    let as_setting = run("-P services.web.instances=3 --variant '' --format csv").exits(0).stdout;
    assert_eq!(as_variant.must_replace("three servers,", ","), as_setting);
    let stderr = run("-P services.wbe.instances=3").exits(3).stderr;
    assert!(stderr.contains("unknown name `wbe`") && stderr.contains("did you mean `web`?"), "{stderr}");
    run("-P services.web").exits(2);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_sweep_has_one_row_per_value() {
    let stdout = hadr(&format!("sweep {DESIGNS} -P services.web.instances=2..4")).exits(0).stdout;
    let utilizations: Vec<_> = stdout
        .lines()
        .filter_map(|line| line.split_whitespace().find(|word| word.ends_with('%') && !word.contains('.')))
        .collect();
    assert!(stdout.contains("services.web.instances") && utilizations == ["150%", "75%", "50%"], "{stdout}");
}

/// The servers have no random failures, so annual downtime depends only on the site's failure rate and repair time, and
/// recovery time only on the health check.
#[test]
fn sensitivity_lists_the_most_influential_assumption_first() {
    let Outcome { stdout, stderr, .. } =
        hadr(&format!("sensitivity {DESIGNS} --matters '5 s' --trials 1 -P study.year.trials=12"));
    let first = stdout.lines().find(|line| line.ends_with("  assumed")).unwrap_or_default();
    assert!(first.contains("assume.site.mttr: 14 h"), "{stdout}{stderr}");
    assert!(stdout.contains("services.web.health_check.interval"), "{stdout}");
}

#[test]
fn a_search_without_a_passing_design_exits_with_4() {
    let objective = "'objectives.headroom={utilization: 70%}'";
    let search = |sizes: &str| {
        hadr(&format!("optimize {POOL} -P {objective} -P services.web.instances={sizes} {SHORT_YEAR} --format csv"))
    };
    search("3,4").exits(4);
    let stdout = search("4,5").exits(0).stdout;
    assert!(stdout.contains("\nweb=5,design,,,,servers,5,servers,"), "{stdout}");
}

#[test]
fn a_change_that_repairs_an_invalid_file_passes() {
    let stderr = hadr(&format!("run {POOL} --against LICENSE")).exits(0).stderr;
    assert!(stderr.contains("no comparison"), "{stderr}");
}

#[test]
fn a_file_does_not_differ_from_itself() {
    let stdout = hadr(&format!("compare {DESIGNS} {DESIGNS}")).exits(0).stdout;
    assert!(stdout.contains(&format!("{DESIGNS} (2): no significant difference")), "{stdout}");
    hadr(&format!("compare {DESIGNS}")).exits(2);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_change_is_compared_with_the_earlier_file() {
    let worse = hadr(&format!("run {ALONE} --against {PAIR} --format markdown")).exits(4).stdout;
    assert!(worse.contains("new single points of failure: database/1\n"), "{worse}");
    assert!(worse.contains("| staff | **5.9 h** | 22 min | instance database/1 |"), "{worse}");
    let better = hadr(&format!("run {PAIR} --against {ALONE} --format markdown")).exits(0).stdout;
    assert!(better.contains("| BETTER |"), "{better}");
    assert!(!better.says("single points") && !better.says("| WORSE |"), "{better}");
}

#[test]
fn the_objectives_of_an_openslo_file_are_evaluated() {
    let Outcome { stdout, stderr, .. } =
        hadr(&format!("run {ALONE} --slo tests/fixtures/cli/slo.yaml --full --trials 1")).exits(4);
    // Each target ends its row.
    assert_says(&stdout, &["everybody PASS", "target 50% OBJECTIVES", "staff-availability 1 FAIL"]);
    assert_says(&stdout, &["target 99.995% staff-availability 2 PASS"]);
    assert!(!stdout.contains("latency"), "{stdout}");
    assert!(stderr.contains("`latency` is left out") && stderr.contains("slo.yaml:23:"), "{stderr}");
    assert!(stderr.contains("`everybody` counts for all users"), "{stderr}");
    hadr(&format!("run {POOL} --slo {POOL}")).exits(3);
}

#[test]
fn a_plan_is_written_as_markdown_or_as_a_drill_sheet() {
    let directory = temp_dir();
    let pair = argument(PAIR);
    // A blank drill sheet may be replaced.
    for (output, code) in [("plan.md", 0), ("drill.csv", 0), ("drill.csv", 0), ("plan.docx", 2)] {
        hadr_in(directory.path(), &format!("plan {pair} --when 'Leader Data' -o {output}")).exits(code);
    }
    let [text, sheet] = ["plan.md", "drill.csv"].map(|name| read_text(directory.path().join(name)));
    assert!(text.starts_with("# Recovery plan: primary database/1\n"), "{text}");
    assert!(sheet.starts_with("what,expected,measured,failure,checksum\ndba notices"), "{sheet}");
}

#[test]
fn each_kind_of_error_has_its_exit_code() {
    hadr("run no-such-file.yaml").exits(1);
    hadr("run").exits(2);
    hadr(&format!("run {POOL} --variant 'no such variant'")).exits(2);
    hadr(&format!("run {POOL} --timeline 'no such loss'")).exits(2);
    hadr("run LICENSE").exits(3);
    hadr(&format!("check {POOL} LICENSE")).exits(3);
    hadr(&format!("run {POOL} -o no-such-folder/x.json")).exits(1);
    hadr(&format!("run {POOL} -o tests")).exits(1);
    let Outcome { stdout, stderr, .. } = hadr(&format!("check no-such-file.yaml {POOL}")).exits(1);
    assert!(stderr.contains("no-such-file.yaml") && stdout.contains("valid"));
    let Outcome { stdout, stderr, .. } = hadr(&format!("check {POOL}")).exits(0);
    assert_eq!((stdout, stderr), (format!("{POOL}: valid\n"), String::new()));
}

#[test]
fn the_help_has_every_exit_code() {
    let help = hadr("--help").exits(0).stdout;
    for code in ["0", "1", "2", "3", "4", "5", "6", "130"] {
        assert!(help.contains(&format!("\n{code:>5}  ")), "{code} is missing in:\n{help}");
    }
}

#[test]
fn the_help_begins_with_the_way_to_a_chart() {
    let help = hadr("--help").exits(0).stdout;
    let names = ["From a scenario to a chart:\n  init ", "  run ", "Further studies:", "  batch ", "Options:"];
    assert!(names.map(|name| help.find(name).expect(name)).is_sorted(), "{help}");
    assert!(help.lines().all(|line| line.len() <= 100), "{help}");
}

#[test]
fn the_baseline_has_its_name_unless_a_variant_takes_it() {
    let directory = temp_dir();
    fs::write(directory.path().join("named.yaml"), read_text(DESIGNS).must_replace("three servers", "baseline"))
        .unwrap();
    for settings in ["", "-P services.web.start=1min"] {
        let show = |file: &str, variant: &str| {
            hadr_in(directory.path(), &format!("show {file} --variant '{variant}' {settings}")).exits(0).stdout
        };
        assert_eq!(show(&argument(DESIGNS), "baseline"), show(&argument(DESIGNS), ""));
        assert_says(&show("named.yaml", "baseline"), &["variant: baseline", "web/1-3"]);
    }
    assert_says(&hadr(&format!("run {DESIGNS} -P what_if=null")).exits(3).stderr, &["`--variant baseline`"]);
}

#[test]
fn every_command_that_reads_a_scenario_takes_settings() {
    let mut commands = vec!["run", "stress", "capacity", "sensitivity", "show", "plan"];
    let compare = format!("compare {DESIGNS}");
    commands.push(&compare);
    if cfg!(feature = "charts") {
        commands.extend(["report -o -", "chart -o x.svg"]);
    }
    for command in commands {
        let stderr = hadr(&format!("{command} {POOL} -P services.wbe.instances=3")).exits(3).stderr;
        assert_says(&stderr, &["did you mean `web`?"]);
    }
    assert_says(&hadr(&format!("check {POOL} -P services.wbe.instances=3")).exits(3).stdout, &["1 error"]);
    hadr(&format!("check {POOL} -P services.web.instances=3")).exits(0);
    let options = "-P services.web.instances=7 -P study.year.trials=2 --trials 1 --format csv";
    let stdout = hadr(&format!("compare {POOL} {DESIGNS} {options}")).exits(0).stdout;
    assert_eq!(stdout.matches(",servers,7,servers,").count(), 2, "{stdout}");
}

#[test]
fn a_setting_cannot_replace_what_is_fitted() {
    let log = "docs/synthetic-incidents.csv --map Storefront=web --where impact=major";
    let fit = |setting: &str| hadr(&format!("fit {POOL} {log} --trials 1 -P study.year.trials=2 -P {setting}"));
    assert_says(&fit("services.web.instances=7").exits(0).stdout, &["web"]);
    let outage = "'services.web.outages.history={mtbf: 1 year, mttr: 1 h}'";
    assert_says(&fit(outage).exits(2).stderr, &["changes the fitted rates of `web`"]);
}

#[test]
fn the_replay_of_a_stress_test_has_its_settings() {
    let stdout = hadr(&format!("stress {POOL} -P services.web.instances=2 -P users.staff.count=100")).stdout;
    assert_says(&stdout, &["hadr run FILE -P services.web.instances=2 -P users.staff.count=100 --timeline"]);
}

#[test]
fn the_loss_of_a_whole_pool_needs_an_incident() {
    let stderr = hadr(&format!("run {POOL} --timeline 'service web'")).exits(2).stderr;
    let incident = stderr.split('`').nth(3).expect("a suggestion");
    let directory = temp_dir();
    fs::write(directory.path().join("pool.yaml"), format!("{}\n{incident}\n", read_text(POOL))).unwrap();
    assert_says(&hadr_in(directory.path(), "run pool.yaml --timeline all").exits(0).stdout, &["web/4 fails"]);
}

#[test]
fn the_merge_of_a_batch_may_replace_what_the_study_may() {
    let directory = temp_dir();
    let study = format!("run {} -o result.txt --force --work-dir", argument(POOL));
    for (scheduler, name, file) in
        [("slurm", "a", "a/merge.sbatch"), ("kubernetes --image hadr --claim data", "b", "b/merge-job.json")]
    {
        hadr_in(directory.path(), &format!("batch {scheduler} --shards 2 {study} {name}")).exits(0);
        assert_says(&read_text(directory.path().join(file)), &["--force"]);
    }
}

#[test]
fn the_file_may_follow_the_timeline_flag() {
    let stdout = hadr(&format!("run --timeline {POOL}")).exits(0).stdout;
    assert!(stdout.contains("\nTIME "), "{stdout}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_an_error_and_a_closed_pipe_is_not() {
    let study = format!("run {POOL} --trials 1 -P study.year.trials=1");
    hadr(&format!("{study} -o /dev/full")).exits(1);
    let run = || command(&study);
    let full = fs::File::options().write(true).open("/dev/full").expect("Linux has /dev/full");
    let status = run().stdout(full).stderr(Stdio::null()).status().expect("the program starts");
    assert_eq!(status.code(), Some(1));

    let mut child = run().stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program starts");
    drop(child.stdout.take());
    let Output { status, stderr, .. } = child.wait_with_output().expect("the program ends");
    assert_eq!((status.code(), stderr), (Some(0), Vec::new()));
}

/// The program exits within a second of the interrupt in any case, so trials that stop too late leave no result.
#[cfg(unix)]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_interrupted_run_prints_partial_results() {
    for arguments in [&format!("{POOL} --trials 100000000"), "tests/fixtures/cli/long-year.yaml"] {
        let directory = temp_dir();
        let [work, output] = ["work", "output.txt"].map(|name| directory.path().join(name));
        let mut run = command(&format!("run {arguments} --work-dir"));
        run.arg(&work).stdout(fs::File::create(&output).unwrap()).stderr(Stdio::null());
        let mut child = run.spawn().expect("the program starts");
        // Only a study that has begun creates its work directory, and an earlier interrupt has nothing to report.
        wait_for(&mut child, |_| work.join("study.json").exists());
        // The interrupt should fall into a trial. If it comes earlier, the test only shows less.
        std::thread::sleep(Duration::from_millis(500));
        crate::support::interrupt(&child);
        wait_for(&mut child, |child| child.try_wait().expect("a status").is_some());
        assert_eq!(child.wait().expect("a status").code(), Some(130));
        assert!(read_text(&output).contains("\nInterrupted: "));
    }
}

/// The deadline only turns a hang into a failure.
#[cfg(unix)]
fn wait_for(child: &mut Child, condition: impl Fn(&mut Child) -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !condition(child) {
        if Instant::now() > deadline {
            child.kill().expect("the program can be ended");
            panic!("the program hangs");
        }
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[cfg(unix)]
#[test]
fn an_interrupt_after_the_timeline_says_that_the_objectives_are_not_judged() {
    let mut run = command("run tests/fixtures/cli/long-year.yaml --timeline web/1 -P objectives.up.availability=99%");
    let mut child = run.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program starts");
    let mut lines = BufReader::new(child.stdout.as_mut().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().starts_with("TIME ")));
    crate::support::interrupt(&child);
    let Output { status, stderr, .. } = child.wait_with_output().expect("the program ends");
    assert_eq!(status.code(), Some(130));
    assert_says(&String::from_utf8_lossy(&stderr), &["the timeline is complete, but the objectives are not judged"]);
}

#[cfg(unix)]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_interrupted_sensitivity_does_not_contradict_what_it_has_printed() {
    let mut run = command("sensitivity tests/fixtures/cli/long-year.yaml -P objectives.back.rto=1min --threads 1");
    let mut child = run.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("the program starts");
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    assert!(lines.any(|line| line.starts_with("OBJECTIVE back")));
    crate::support::interrupt(&child);
    let rest = Vec::from_iter(lines).join("\n");
    assert_eq!(child.wait().expect("the program ends").code(), Some(130));
    assert_says(&rest, &["Interrupted: the annual estimates are incomplete."]);
    assert_omits(&rest, &["OBJECTIVE back"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn counting_instants_is_repeatable_and_changes_no_output() {
    let run = |options: &str| hadr(&format!("run tests/fixtures/cli/pair.yaml --threads 1 --trials 20 {options}"));
    let [plain, counted, again] = ["", "--count-instants", "--count-instants"].map(run);
    assert_eq!((&counted.stdout, &counted.stderr), (&plain.stdout, &again.stderr));
    let count = counted.stderr.lines().find_map(|line| line.strip_prefix("instants: ")).expect("a count");
    assert!(count.parse::<u64>().unwrap() > 0);
}

/// One trial gives no confidence interval, so it decides no objective on availability.
#[test]
fn an_inconclusive_verdict_exits_with_5() {
    let directory = temp_dir();
    let pool = "
        hadr: 1
        services: {app: {instances: 2, mtbf: 10 days, mttr: 1 h}}
        users: {staff: {count: 10, enter: app}}
        objectives: {up: {availability: 99.99%}}
        study: {year: {trials: 1}}";
    fs::write(directory.path().join("pool.yaml"), pool).unwrap();
    for command in ["run pool.yaml", "optimize pool.yaml -P services.app.instances=2,3"] {
        assert_says(&hadr_in(directory.path(), command).exits(5).stdout, &["INCONCLUSIVE"]);
    }
}
