//! How long the program makes its user wait, on one thread and through a pipe. Linux only.
//!
//!     cargo bench --bench waits                this build
//!     cargo bench --bench waits -- PROGRAM     also another build, such as the last release, in the same run

mod support;

use hadr::{Analysis, Error, Event, Model, Study};
use hadr_sim::simulated_instants;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::OnceLock;

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";
const PAIRED_POOLS: &str = "src/hadr/cli/templates/paired-pools.yaml";
const CRASH_LOOP: &str = "tests/fixtures/speed/crash-loop.yaml";
const LIST: &str = "tests/fixtures/import/lists/apps-250.csv";
/// The unit of the CPU times in `/proc`.
const TICKS_PER_SECOND: f64 = 100.0;

/// What a command has taken. Times are CPU seconds.
struct Wait {
    /// Until the first heading of objectives, if it prints one.
    until_objectives: Option<f64>,
    seconds: f64,
    million_instants: f64,
}

fn main() -> Result<(), Error> {
    let mut programs = vec![env!("CARGO_BIN_EXE_hadr").to_owned()];
    programs.extend(support::arguments());
    let folder = tempfile::tempdir().expect("a temporary folder");
    let slide = folder.path().join("summary.svg").display().to_string();
    let commands: [(&[&str], &str); 10] = [
        (&["run", FLAGSHIP], "2.8"),
        (&["stress", FLAGSHIP], "1.9"),
        (&["capacity", FLAGSHIP, "--growth", "20%"], "2.5"),
        (&["run", CRASH_LOOP], "5"),
        (&["run", "tests/fixtures/speed/shop-hourly.yaml"], "1.2"),
        (&["run", "tests/fixtures/speed/shop-office-hours.yaml"], "6"),
        (&["show", "tests/fixtures/speed/insurer-10.yaml"], "0.08"),
        (&["sensitivity", PAIRED_POOLS], "none"),
        (&["run", LIST], "none"),
        (&["chart", LIST, "summary", "--force", "-o", &slide], "1.5 times those of `run`"),
    ];
    for (arguments, target) in commands {
        println!("{} {} (target in million instants: {target})", arguments[0], arguments[1]);
        for program in &programs {
            let Wait { until_objectives, seconds, million_instants } = measure(program, arguments);
            let first = until_objectives.map(|first| format!(", objectives after {first:.1} s")).unwrap_or_default();
            println!("  {million_instants:6.2} million instants, {seconds:.1} s{first}: {program}");
        }
    }
    for (file, analysis, target) in [(FLAGSHIP, Analysis::Run, 1.0), (PAIRED_POOLS, Analysis::Sensitivity, 0.8)] {
        println!("first part of {file}: {:.2} million instants (target {target})", first_part(file, &analysis)?);
    }
    Ok(())
}

fn measure(program: &str, arguments: &[&str]) -> Wait {
    let mut command = Command::new(program);
    command.args(arguments).args(["--threads", "1", "--count-instants"]);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program starts");
    let mut until_objectives = None;
    for line in BufReader::new(child.stdout.take().expect("a pipe")).lines() {
        if line.expect("text").starts_with("OBJECTIVE") {
            until_objectives.get_or_insert_with(|| cpu_seconds_of(child.id()));
        }
    }
    let seconds = cpu_seconds_of(child.id());
    let messages = String::from_utf8(child.wait_with_output().expect("the program ends").stderr).expect("text");
    let instants = messages.lines().find_map(|line| line.strip_prefix("instants: ")?.parse::<f64>().ok());
    Wait { until_objectives, seconds, million_instants: instants.expect("a count of instants") / 1e6 }
}

/// The user and system time of a process, which are the 12th and 13th field after its name.
fn cpu_seconds_of(process: u32) -> f64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/stat")).expect("this benchmark needs Linux");
    let (_, fields) = status.rsplit_once(')').expect("the name of the process");
    let ticks = fields.split_whitespace().skip(11).take(2).map(|field| field.parse::<f64>().expect("a number"));
    ticks.sum::<f64>() / TICKS_PER_SECOND
}

/// The million instants before the first part of a summary is ready.
fn first_part(file: &str, analysis: &Analysis) -> Result<f64, Error> {
    let model = Model::load(file)?;
    let start = simulated_instants();
    let instants = OnceLock::new();
    let study = Study::new(&model).threads(1).in_parts().on_event(|event| {
        if let Event::FirstPart(_) = event {
            instants.get_or_init(|| simulated_instants() - start);
        }
    });
    let study = if matches!(analysis, Analysis::Run) { study.without_percentiles() } else { study };
    study.analyze(analysis)?;
    Ok(*instants.get().expect("a first part") as f64 / 1e6)
}
