//! How long each command makes its user wait, on one thread. Linux only.
//!
//!     cargo bench --bench waits                this build
//!     cargo bench --bench waits -- PROGRAM     also another build, such as the last release, in the same run
//!     cargo bench --bench waits -- explain     only the commands that contain this
//!
//! The answers of the page follow, as `hadr serve` computes them in this build. `page` selects only those.
//! The generated inputs have a usual size and ten times that. The target of a usual size is twice the time of the
//! flagship's baseline, which comes first.

mod support;

use hadr::live::{Live, Workspace};
use hadr::{Analysis, Error, Event, Model, Study};
use hadr_sim::simulated_instants;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";
const PAIRED_POOLS: &str = "src/hadr/cli/templates/paired-pools.yaml";
const FIXTURES: &str = "tests/fixtures/speed";
/// A command is stopped after so many CPU seconds.
const PATIENCE: u32 = 120;
/// The unit of the CPU times in `/proc`.
const TICKS_PER_SECOND: f64 = 100.0;

const BASELINE: &str = "run flagship.yaml --variant baseline";
const FIXED: [&str; 16] = [
    "run flagship.yaml",
    "stress flagship.yaml",
    "capacity flagship.yaml --growth 20%",
    "sensitivity flagship.yaml",
    "run crash-loop.yaml",
    "run shop-hourly.yaml",
    "run shop-office-hours.yaml",
    "run shop-autoscaled.yaml",
    "show insurer-10.yaml",
    "sensitivity kubernetes-12.yaml",
    "run pools-50.yaml --trials 1 -P study.year.trials=1 -o pools-50.json --force",
    "run pools-200.yaml --trials 1 -P study.year.trials=1 -o pools-200.json --force",
    "report pools-50.json -o out.html --force",
    "report pools-200.json -o out.html --force",
    "run list-100.csv",
    "run list-1000.csv",
];
/// `N` stands for the size of the input.
const ON_TEAMS: [&str; 12] = [
    "show teams-N.yaml",
    "run teams-N.yaml",
    "chart teams-N.yaml -o out.png --force",
    "report teams-N.yaml -o out.html --force",
    "plan teams-N.yaml",
    "explain teams-N.yaml",
    "stress teams-N.yaml",
    "capacity teams-N.yaml --growth 20%",
    "sweep teams-N.yaml -P services.web-1.instances=3..7",
    "optimize teams-N.yaml -P services.web-1.instances=3..7",
    "sensitivity teams-N.yaml",
    "fit teams-N.yaml log-N.csv",
];
const ON_LISTS: [&str; 6] = [
    "import list-N.csv -o out.yaml --force",
    "run list-N.csv",
    "chart list-N.csv -o out.png --force",
    "report list-N.csv -o out.xlsx --force",
    "plan list-N.csv",
    "explain list-N.csv",
];
/// The routes of the page with their queries, in the order in which a user might ask for them.
const ON_PAGE: [(&str, &str); 8] = [
    ("controls", ""),
    ("replay", "when=site+east"),
    ("study", ""),
    ("charts", ""),
    ("report", ""),
    ("workbook", ""),
    ("result", ""),
    ("fixes", "objective=back"),
];
const USUAL_TEAMS: u32 = 3;
const USUAL_ROWS: u32 = 40;

/// What a command has taken.
struct Wait {
    cpu_seconds: f64,
    /// None if it was stopped.
    instants: Option<f64>,
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut programs = vec![env!("CARGO_BIN_EXE_hadr").into()];
    let mut filter = String::new();
    for argument in support::arguments() {
        match std::fs::canonicalize(&argument) {
            Ok(program) if program.is_file() => programs.push(program),
            _ => filter = argument,
        }
    }
    let folder = tempfile::tempdir()?;
    write_inputs(folder.path())?;

    let mut commands = Vec::from(FIXED.map(String::from));
    for (patterns, usual) in [(&ON_TEAMS[..], USUAL_TEAMS), (&ON_LISTS[..], USUAL_ROWS)] {
        for pattern in patterns {
            commands.extend([usual, 10 * usual].map(|size| pattern.replace("-N.", &format!("-{size}."))));
        }
    }
    commands.retain(|command| command.contains(&filter));
    commands.insert(0, BASELINE.into());

    println!("| command |{}", " CPU time | million instants |".repeat(programs.len()));
    println!("|---|{}", "--:|--:|".repeat(programs.len()));
    for command in commands {
        print!("| `{command}` |");
        for program in &programs {
            match measure(program, &command, folder.path())? {
                Wait { cpu_seconds, instants: Some(count) } => print!(" {cpu_seconds:.2} s | {:.2} |", count / 1e6),
                Wait { instants: None, .. } => print!(" over {PATIENCE} s | |"),
            }
        }
        println!();
    }
    if "page".contains(&filter) {
        for count in [USUAL_TEAMS, 10 * USUAL_TEAMS] {
            time_page(count)?;
        }
    }
    if filter.is_empty() {
        for (file, analysis, target) in [(FLAGSHIP, Analysis::Run, 1.0), (PAIRED_POOLS, Analysis::Sensitivity, 0.8)] {
            println!("first part of {file}: {:.2} million instants (target {target})", first_part(file, &analysis)?);
        }
    }
    Ok(())
}

fn write_inputs(folder: &Path) -> std::io::Result<()> {
    std::fs::copy(FLAGSHIP, folder.join("flagship.yaml"))?;
    for entry in std::fs::read_dir(FIXTURES)? {
        let entry = entry?;
        std::fs::copy(entry.path(), folder.join(entry.file_name()))?;
    }
    for count in [USUAL_TEAMS, 10 * USUAL_TEAMS] {
        std::fs::write(folder.join(format!("teams-{count}.yaml")), teams(count))?;
        std::fs::write(folder.join(format!("log-{count}.csv")), log(count))?;
    }
    for rows in [USUAL_ROWS, 10 * USUAL_ROWS, 100, 1000] {
        std::fs::write(folder.join(format!("list-{rows}.csv")), list(rows))?;
    }
    for count in [50, 200] {
        std::fs::write(folder.join(format!("pools-{count}.yaml")), pools(count))?;
    }
    Ok(())
}

/// Each team has a pool and a database, and all share a login. The outage of the main site misses the RTO.
fn teams(count: u32) -> String {
    let mut services = "  login: {in: east, instances: 3}\n".to_owned();
    let mut users = String::new();
    for team in 1..=count {
        let size = format!("instances: {}, capacity_each: {} users", 3 + team % 3, 500 + 10 * team);
        services += &format!(
            "  web-{team}: {{in: east, {size}, needs: [login, db-{team}]}}
  db-{team}:
    in: east
    instances: 3
    failover: {{like: patroni, forced_by: oncall}}
    backups: {{nightly: {{every: 1 day, in: west}}}}
"
        );
        users += &format!("  team-{team}: {{count: 800, enter: web-{team}}}\n");
    }
    format!(
        "hadr: 1
places: {{east: {{zones: 3}}, west: {{}}}}
people: {{oncall: {{notice: 5 min, decide: 10 min}}}}
objectives: {{back: {{rto: 5 min}}, room: {{utilization: 90%}}, up: {{availability: 99.9%}}}}
services:
{services}users:
{users}"
    )
}

/// A monthly outage of each pool of `teams`, for five years.
fn log(teams: u32) -> String {
    let mut text = "start,minutes,service\n".to_owned();
    for month in 0..60 {
        for team in 1..=teams {
            let day = format!("{}-{:02}-{:02}", 2020 + month / 12, 1 + month % 12, 1 + team % 28);
            text += &format!("{day} 10:00,{},web-{team}\n", 5 + (month + team) % 40);
        }
    }
    text
}

/// Each application needs the one with a third of its number, a quarter are restored, and a team has eight.
fn list(rows: u32) -> String {
    let mut text = "Application,Site,DR site,RTO,RPO,Depends on,Protection,Lag,Backup interval,Recovery time,\
                    Recovery team\n"
        .to_owned();
    for row in 1..=rows {
        let rto = [8, 24, 72][row as usize % 3];
        let needs = if row >= 3 { format!("App {}", row / 3) } else { String::new() };
        let (rpo, protection) = if row % 4 == 0 { (24, "backup,,daily") } else { (1, "replication,5 min,") };
        let work = format!("{} min,Team {}", 10 + row % 5 * 10, row % (rows / 8));
        text += &format!("App {row},North,South,{rto} h,{rpo} h,{needs},{protection},{work}\n");
    }
    text
}

/// Pools that have nothing to do with each other.
fn pools(count: u32) -> String {
    let mut services = String::new();
    let mut users = String::new();
    for pool in 0..count {
        services += &format!("  s{pool}: {{in: [a, b], instances: {}, capacity_each: 900 users}}\n", 2 + pool % 3);
        users += &format!("  u{pool}: {{count: {}, enter: s{pool}}}\n", 500 + pool);
    }
    format!("hadr: 1\nplaces: [a, b]\nobjectives: {{back: {{rto: 5 min}}}}\nservices:\n{services}users:\n{users}")
}

fn measure(program: &Path, command: &str, folder: &Path) -> std::io::Result<Wait> {
    let threads = if command.starts_with("import") { "" } else { "--threads 1" };
    let script = format!("ulimit -t {PATIENCE}; exec \"$0\" {command} {threads} --count-instants");
    let mut shell = Command::new("sh");
    shell.args(["-c", &script]).arg(program).current_dir(folder);
    let mut child = shell.stdout(Stdio::null()).stderr(Stdio::piped()).spawn()?;
    let messages = std::io::read_to_string(child.stderr.take().expect("a pipe"))?;
    // The times can be read only until the process is waited for.
    let cpu_seconds = cpu_seconds_of(child.id());
    let code = child.wait()?.code();
    assert!(matches!(code, None | Some(0 | 4 | 5)), "`{command}` has failed: {messages}");
    let instants = messages.lines().find_map(|line| line.strip_prefix("instants: ")?.parse().ok());
    Ok(Wait { cpu_seconds, instants })
}

/// The user and system time of a process, which are the 12th and 13th field after its name.
fn cpu_seconds_of(process: u32) -> f64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/stat")).expect("this benchmark needs Linux");
    let (_, fields) = status.rsplit_once(')').expect("the name of the process");
    let ticks = fields.split_whitespace().skip(11).take(2).map(|field| field.parse::<f64>().expect("a number"));
    ticks.sum::<f64>() / TICKS_PER_SECOND
}

/// Each answer may use the results of those before it.
fn time_page(team_count: u32) -> Result<(), Box<dyn std::error::Error>> {
    let mut workspace = Workspace::new("teams.yaml");
    workspace.replace(Live::open("teams.yaml", teams(team_count).as_bytes(), &[])?);
    // The search for fixes of the large input is that of `explain`, and cannot be stopped here.
    for (route, query) in ON_PAGE.into_iter().filter(|(route, _)| team_count == USUAL_TEAMS || *route != "fixes") {
        let start = support::cpu_seconds();
        let reply = workspace.answer(route, query);
        while let Some(lane) = workspace.jobs().iter().position(Option::is_some) {
            let job = workspace.jobs()[lane].expect("the lane has a job").clone();
            workspace.finish(lane, &job.key(), job.run(1, &AtomicBool::new(false), &|_| {}));
            println!("| page, {team_count} teams: a result for `{route}` | {:.2} s |", support::cpu_seconds() - start);
        }
        assert_eq!(reply.render().status, 200, "`{route}` has failed");
        println!("| page, {team_count} teams: `{route}` | {:.2} s |", support::cpu_seconds() - start);
    }
    Ok(())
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
