//! What the replay costs: `cargo bench --bench replay`.
//!
//! It measures the growth of the flagship's report, and the CPU time of `hadr serve` from a save to the new replay.

mod support;

use hadr::{Model, Report, Study, view};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Command, Stdio};
use std::time::Instant;
use support::replace::MustReplace;

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";
const SAVES: u32 = 20;
/// 1 MB for the failures, and a tenth for their worst starts.
const TARGET_BYTES: usize = 1_100_000;
const TARGET_SECONDS: f64 = 0.3;

fn main() {
    let bytes = report_growth();
    println!("the report grows by {} kB (target: at most {} kB)", bytes / 1000, TARGET_BYTES / 1000);
    let seconds = save_to_replay();
    println!("from a save to its replay: {seconds:.3} CPU s (target: at most {TARGET_SECONDS} s)");
    assert!(bytes <= TARGET_BYTES && seconds <= TARGET_SECONDS, "a target is missed");
}

fn report_growth() -> usize {
    let report = Study::new(&Model::load(FLAGSHIP).expect("the flagship")).run().expect("a report");
    let mut saved = serde_json::to_value(&report).expect("JSON");
    saved.as_object_mut().and_then(|keys| keys.remove("replay")).expect("a replay");
    let without: Report = serde_json::from_value(saved).expect("a result");
    view::page(&report).len() - view::page(&without).len()
}

/// The mean over saves that each change the design.
fn save_to_replay() -> f64 {
    let scenario = fs::read_to_string(FLAGSHIP).expect("the flagship");
    let directory = tempfile::tempdir().expect("a directory");
    let file = directory.path().join("flagship.yaml");
    fs::write(&file, &scenario).expect("a copy");
    let mut command = Command::new(env!("CARGO_BIN_EXE_hadr"));
    command.arg("serve").arg(&file).args(["--threads", "1"]).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut server = command.spawn().expect("the program starts");
    let mut address = String::new();
    BufReader::new(server.stdout.take().expect("a pipe")).read_line(&mut address).expect("an address");

    let mut events = BufReader::new(get(&address, "events")).lines().map_while(Result::ok);
    let wall = Instant::now();
    let before = cpu_seconds(server.id());
    for save in 1..=SAVES {
        fs::write(&file, scenario.must_replace("count: 17500", &format!("count: {}", 17_500 + save))).expect("a save");
        let version = format!("\"version\":{}", save + 1);
        events.find(|line| line.contains(&version)).expect("the save is noticed");
        let mut answer = String::new();
        get(&address, "replay?when=site+lisbon").read_to_string(&mut answer).expect("an answer");
        assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
    }
    let used = cpu_seconds(server.id()).zip(before).map(|(after, before)| after - before);
    server.kill().expect("the server is running");
    server.wait().expect("the server ends");
    used.unwrap_or(wall.elapsed().as_secs_f64()) / f64::from(SAVES)
}

fn get(address: &str, route: &str) -> TcpStream {
    let (host, path) = address.trim().trim_start_matches("http://").split_once('/').expect("a path");
    let mut stream = TcpStream::connect(host).expect("a connection");
    stream.write_all(format!("GET /{path}{route} HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes()).expect("a request");
    stream
}

/// The CPU time of all threads of a process, including those that have ended. None outside Linux.
fn cpu_seconds(process: u32) -> Option<f64> {
    const TICKS_PER_SECOND: f64 = 100.0;
    let statistics = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    let user_and_system = statistics.rsplit_once(')')?.1.split_whitespace().skip(11).take(2);
    user_and_system.map(|ticks| Some(ticks.parse::<f64>().ok()? / TICKS_PER_SECOND)).sum()
}
