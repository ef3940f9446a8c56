//! How soon a planner has an answer for a list of applications, in CPU time on one thread.
//!
//! The tables and the fixes are the jobs of the interactive page. The summary is that of `hadr run`.

mod support;

use hadr::live::{Bench, Live, Workspace};
use serde_json::{Value, json};
use std::error::Error;
use std::process::Command;
use std::sync::atomic::AtomicBool;

const FOLDER: &str = "tests/fixtures/import/lists";
/// Each with the targets of its first table and its first candidate fix in seconds, and of its summary in instants.
const WORKBOOKS: [(&str, f64, f64, u32); 2] =
    [("hospital.xlsx", 0.2, 2.0, 35_000), ("manufacturer.xlsx", 0.6, 5.0, 100_000)];

fn main() -> Result<(), Box<dyn Error>> {
    for (name, table_target, fix_target, instants_target) in WORKBOOKS {
        let path = format!("{FOLDER}/{name}");
        let scenario = hadr::import::import(&[(name, &std::fs::read(&path)?)])?.scenario;
        let mut workspace = Workspace::new("list.yaml");
        workspace.replace(Live::open("list.yaml", scenario.as_bytes(), &[])?);
        workspace.answer("study", "scope=applications");
        println!("{name}");
        println!("  first table: {:.2} s (target {table_target})", run_job(&mut workspace));
        println!("  sampled table: {:.2} s", run_job(&mut workspace));
        assert!(workspace.jobs()[0].is_none(), "the table needs no other job");
        workspace.answer("fixes", "scope=candidates");
        println!("  candidate fixes: {:.2} s (target {fix_target})", run_job(&mut workspace));
        workspace.answer("fixes", "scope=applications");
        println!("  verified fixes: {:.2} s", run_job(&mut workspace));
        let (seconds, instants) = summary(&path)?;
        println!("  summary: {seconds:.2} s, {instants} instants (target {instants_target})");
    }

    println!("first table after an answer in `hadr serve`, for 40 rows: {:.2} s (target 0.5)", answer()?);

    let list = std::fs::read_to_string(format!("{FOLDER}/apps-250.csv"))?;
    let folder = tempfile::tempdir()?;
    let mut times = Vec::new();
    for rows in [25, 250] {
        let path = folder.path().join("apps.csv");
        std::fs::write(&path, Vec::from_iter(list.lines().take(1 + rows)).join("\n"))?;
        let (seconds, instants) = summary(&path.to_string_lossy())?;
        println!("summary of {rows} rows: {seconds:.2} s, {instants} instants");
        times.push(seconds);
    }
    println!("ratio: {:.1} (target 15)", times[1] / times[0]);
    Ok(())
}

/// The seconds from the request with an answer to its first table.
fn answer() -> Result<f64, Box<dyn Error>> {
    let list = std::fs::read(format!("{FOLDER}/hospital.xlsx"))?;
    let mut bench = Bench::new("hospital.xlsx", &list, Some(Default::default()), &[]).ok_or("no list")?;
    let mut workspace = Workspace::new("hospital.xlsx");
    bench.follow(Ok(&list));
    // The delay until the work begins is the answer with the most keys.
    let view: Value = serde_json::from_slice(&bench.view().body)?;
    let guesses = view["inputs"]["guesses"].as_array().ok_or("no guesses")?;
    let mut paths = Vec::from_iter(guesses.iter().filter_map(|guess| guess["path"].as_str()));
    paths.retain(|path| path.ends_with(".notice"));
    let edit = json!({"kind": "answer", "paths": paths, "guess": "90 min", "value": "30 min"});
    let request = json!({"version": 1, "action": {"step": {"change": {"label": "Delay", "edit": edit}}}});
    let start = support::cpu_seconds();
    assert_eq!(bench.change(request.to_string().as_bytes()).status, 200);
    bench.publish(&mut workspace);
    workspace.answer("study", "scope=applications").render();
    run_job(&mut workspace);
    workspace.answer("study", "scope=applications").render();
    Ok(support::cpu_seconds() - start)
}

/// The seconds of the job that is due.
fn run_job(workspace: &mut Workspace) -> f64 {
    let job = workspace.jobs()[0].expect("a request has planned a job").clone();
    let start = support::cpu_seconds();
    let outcome = job.run(1, &AtomicBool::new(false), &|_| {});
    let seconds = support::cpu_seconds() - start;
    workspace.finish(0, &job.key(), outcome);
    seconds
}

/// The wall-clock seconds of the program, with its import, and its instants.
fn summary(path: &str) -> Result<(f64, u64), Box<dyn Error>> {
    let start = support::wall_seconds();
    let output =
        Command::new(env!("CARGO_BIN_EXE_hadr")).args(["run", path, "--threads", "1", "--count-instants"]).output()?;
    let seconds = support::wall_seconds() - start;
    let messages = String::from_utf8(output.stderr)?;
    let instants = messages.lines().find_map(|line| line.strip_prefix("instants: ")).ok_or("no count of instants")?;
    Ok((seconds, instants.parse()?))
}
