//! The speed targets of partitioned services, as whole runs of the command on one thread.
//!
//!     cargo bench --bench partitions
//!     HADR_BASELINE=path/to/hadr-0.2 cargo bench --bench partitions
//!
//! It fails if Kafka with 2,000 partitions takes over ten times as long as with 200, or, given a baseline, if
//! `lync-pool-quorum` is less than five times as fast as with that. Run it on an idle machine.

use std::error::Error;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::time::Instant;

const HADR: &str = env!("CARGO_BIN_EXE_hadr");

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let (few, many) = (kafka(200)?, kafka(2000)?);
    println!("Kafka, 6 brokers: {few:.2} s with 200 partitions, {many:.2} s with 2,000 ({:.1} times)", many / few);
    let mut is_met = many <= 10.0 * few;
    let pool = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/lync-pool-quorum.yaml");
    let own = seconds(HADR, &pool)?;
    println!("lync-pool-quorum: {own:.2} s");
    if let Ok(baseline) = std::env::var("HADR_BASELINE") {
        let speedup = seconds(&baseline, &pool)? / own;
        println!("lync-pool-quorum: {speedup:.1} times as fast as the baseline");
        is_met &= speedup >= 5.0;
    }
    Ok(if is_met { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn kafka(partitions: u32) -> Result<f64, Box<dyn Error>> {
    let file = tempfile::NamedTempFile::with_suffix(".yaml")?;
    let brokers = format!("{{instances: 6, failover: {{like: kafka, partitions: {partitions}}}}}");
    std::fs::write(
        &file,
        format!("hadr: 1\nservices: {{kafka: {brokers}}}\nusers: {{all: {{count: 100, enter: kafka}}}}"),
    )?;
    seconds(HADR, file.path())
}

/// The fastest of three runs.
fn seconds(program: &str, scenario: &Path) -> Result<f64, Box<dyn Error>> {
    (0..3).try_fold(f64::INFINITY, |fastest, _| {
        let start = Instant::now();
        let output = Command::new(program).arg("run").arg(scenario).args(["--threads", "1"]).output()?;
        // A missed objective is also a nonzero exit code.
        if output.stdout.is_empty() {
            return Err(String::from_utf8_lossy(&output.stderr).into());
        }
        Ok(fastest.min(start.elapsed().as_secs_f64()))
    })
}
