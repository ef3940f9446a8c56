//! Runs the `hadr` program. Arguments are split as a POSIX shell would, with quotes and `#` comments.

use std::path::Path;
use std::process::{Command, Stdio};

const PROGRAM: &str = env!("CARGO_BIN_EXE_hadr");

/// What a finished command printed, and how it ended.
pub struct Outcome {
    pub stdout: String,
    pub stderr: String,
    /// None if a signal ended the process.
    code: Option<i32>,
    command: String,
}

impl Outcome {
    pub fn of(command: &mut Command) -> Self {
        let output = command.output().expect("the program starts");
        let text = |bytes| String::from_utf8(bytes).expect("the output is UTF-8");
        let stdout = text(output.stdout);
        let stderr = text(output.stderr);
        Self { stdout, stderr, code: output.status.code(), command: format!("{command:?}") }
    }

    /// Asserts the exit code.
    #[track_caller]
    pub fn exits(self, code: i32) -> Self {
        self.exits_with_any(&[code])
    }

    #[track_caller]
    pub fn exits_with_any(self, codes: &[i32]) -> Self {
        let Self { stdout, stderr, code, command } = &self;
        let is_expected = code.is_some_and(|code| codes.contains(&code));
        assert!(is_expected, "{command}\nexits with {code:?} instead of {codes:?}:\n{stdout}{stderr}");
        self
    }
}

/// Runs `hadr` in the package's root directory.
pub fn hadr(arguments: &str) -> Outcome {
    Outcome::of(&mut command(arguments))
}

pub fn hadr_in(directory: &Path, arguments: &str) -> Outcome {
    Outcome::of(command(arguments).current_dir(directory))
}

/// A `hadr` command that has not started, for tests that redirect its streams or send it signals.
pub fn command(arguments: &str) -> Command {
    let mut command = Command::new(PROGRAM);
    command.args(shlex::split(arguments).expect("balanced quotes")).stdin(Stdio::null());
    command
}

/// Runs a script with `sh -e`. Its only environment variable is a `PATH` that starts with the directory of `hadr`.
#[cfg(unix)]
pub fn shell(directory: &Path, script: &str) -> Outcome {
    let programs = Path::new(PROGRAM).parent().expect("the program is in a directory");
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").expect("a PATH"));
    Outcome::of(Command::new("sh").args(["-ec", script]).env_clear().env("PATH", path).current_dir(directory))
}

/// Sends SIGINT with the shell's built-in `kill`, since minimal systems lack the program of that name.
#[cfg(unix)]
pub fn interrupt(child: &std::process::Child) {
    shell(Path::new("."), &format!("kill -INT {}", child.id())).exits(0);
}

/// A path as one argument that is valid in any working directory: absolute and quoted.
pub fn argument(path: &str) -> String {
    let path = std::path::absolute(path).expect("a working directory");
    shlex::try_quote(&path.to_string_lossy()).expect("a path has no NUL").into_owned()
}
