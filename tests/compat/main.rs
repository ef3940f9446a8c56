//! Compatibility with release 0.2.0 (commit 737e60c). Additions pass; removals and renames fail. Simulated figures and
//! prose are not pinned.
//!
//! `v0.2/` holds that release's inputs and outputs. Never regenerate them with a later build. The results come from the
//! commands in `formats::RESULTS`, with whitespace removed. `drill.csv` is a `plan` sheet with invented measurements.
//! `schema.json` is the output of `schema`, reduced to keys and enumerated values, without the copies for variants.

mod api;
mod cli;
mod formats;

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compat/v0.2");

fn fixture(name: &str) -> String {
    fs::read_to_string(Path::new(FIXTURES).join(name)).expect("the fixture exists")
}

/// A command in the fixture directory. Arguments are split at spaces; a final ` < FILE` redirects standard input.
fn hadr(line: &str) -> Command {
    let open = |name| fs::File::open(Path::new(FIXTURES).join(name)).expect("the fixture exists");
    let (args, stdin) = line.split_once(" < ").map_or((line, Stdio::null()), |(args, name)| (args, open(name).into()));
    let mut command = Command::new(env!("CARGO_BIN_EXE_hadr"));
    command.current_dir(FIXTURES).args(args.split(' ')).stdin(stdin);
    command
}

/// Checks the exit code and returns standard output.
fn stdout(command: &mut Command, code: i32) -> String {
    let output = command.output().expect("the program starts");
    assert_eq!(output.status.code(), Some(code), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

/// Appends an output path to a command and returns the file it writes. Tests must not share a `name`.
fn written(line: &str, name: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("compat-{}-{name}", std::process::id()));
    stdout(hadr(line).arg(&path), 0);
    let bytes = fs::read(&path).expect("the file is written");
    fs::remove_file(path).expect("the file can be removed");
    String::from_utf8_lossy(&bytes).into_owned()
}
