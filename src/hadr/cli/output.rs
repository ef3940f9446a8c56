//! Writes results to files or the standard output. No output replaces the user's own work.

use super::console::output_style;
use super::end::Failure;
use super::interrupt;
use super::output_file::OutputFile;
use clap::Args;
use hadr::view::{DrillSheet, TextStyle, is_unedited_workbook};
use hadr::{Report, SavedStudy};
use hadr_core::shell::Shell;
use std::ffi::OsStr;
use std::fs;
use std::io::{self, ErrorKind, IsTerminal, Write};
use std::path::{Path, absolute};

/// What to do about a scenario or a workbook that an output would replace.
pub const REPLACE: &str = "choose another name, or replace it with `--force`";

/// Whether an output may replace a scenario or an edited workbook.
#[derive(Args, Clone, Copy, Default)]
pub struct Overwrite {
    /// Let an output replace a scenario, or a workbook that another program has saved
    #[arg(long, requires = "output")]
    pub force: bool,
}

/// A file, or the standard output.
#[derive(Debug)]
pub struct Output {
    file: Option<OutputFile>,
}

impl Output {
    pub const STANDARD: Self = Self { file: None };

    /// Checked before any work is done: it must be writable, and no input, filled-in drill, scenario or edited workbook.
    pub fn new(path: Option<&Path>, inputs: &[impl AsRef<str>], overwrite: Overwrite) -> Result<Self, Failure> {
        Self::beside(path, inputs, overwrite, None)
    }

    /// Like [`new`](Self::new), for a command that creates `work_dir` and the folders above it before it writes.
    pub fn beside(
        path: Option<&Path>,
        inputs: &[impl AsRef<str>],
        overwrite: Overwrite,
        work_dir: Option<&Path>,
    ) -> Result<Self, Failure> {
        let Some(path) = path.filter(|path| *path != Path::new("-")) else {
            return Ok(Self::STANDARD);
        };
        let told = path.display();
        let file = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
        let mut inputs = inputs.iter().map(|input| if input.as_ref() == "-" { "/dev/stdin" } else { input.as_ref() });
        let is_input = file.is_file() && inputs.any(|input| fs::canonicalize(input).is_ok_and(|input| input == file));
        if let Some(reason) = is_input.then_some("is an input").or_else(|| protected(&file)) {
            return Err(Failure::usage(format!("`{told}` {reason}: choose another name for the output")));
        }
        if !overwrite.force && holds_scenario(&file) {
            return Err(Failure::input_output(format!("`{told}` already exists, and is a scenario: {REPLACE}")));
        }
        if !overwrite.force && holds_edited_workbook(&file) {
            return Err(Failure::input_output(format!("`{told}` was saved by another program: {REPLACE}")));
        }
        let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty());
        let work_dir = work_dir.and_then(|work_dir| absolute(work_dir).ok());
        let is_folder = |path: &Path| {
            path.is_dir() || work_dir.as_ref().zip(absolute(path).ok()).is_some_and(|(new, path)| new.starts_with(path))
        };
        if work_dir.as_ref().is_some_and(|new| absolute(path).is_ok_and(|path| path == new.join(SavedStudy::FILE))) {
            return Err(Failure::usage(format!(
                "`{told}` will describe the study: choose another name for the output"
            )));
        }
        if is_folder(&file) || folder.is_some_and(|folder| !is_folder(folder)) {
            return Err(Failure::input_output(format!("cannot write `{told}`: name a file in a folder that exists")));
        }
        let output = OutputFile::new(path);
        if folder.is_none_or(Path::is_dir) {
            output.check()?;
        }
        Ok(Self { file: Some(output) })
    }

    pub fn is_file(&self) -> bool {
        self.file.is_some()
    }

    pub fn is_terminal(&self) -> bool {
        !self.is_file() && io::stdout().is_terminal()
    }

    pub fn style(&self) -> TextStyle {
        if self.is_file() { TextStyle::new(false) } else { output_style() }
    }

    /// Writes a view of a report. That of a study which has just been interrupted goes beside an existing file.
    pub fn write_result(&self, report: &Report, bytes: &[u8]) -> Result<(), Failure> {
        let is_partial = report.interrupted && interrupt::was_received();
        let written = match &self.file {
            Some(file) if is_partial => file.save_partial(bytes),
            _ => self.write(bytes),
        };
        written.inspect_err(|_| self.rescue(bytes))
    }

    pub fn write(&self, bytes: &[u8]) -> Result<(), Failure> {
        match &self.file {
            Some(file) => file.save(bytes),
            None => print(bytes)
                .map_err(|error| Failure::input_output(format!("cannot write the standard output: {error}"))),
        }
    }

    /// Keeps a result that could not be written to its file.
    pub fn rescue(&self, bytes: &[u8]) {
        if let Some(file) = &self.file {
            file.rescue(bytes);
        }
    }
}

/// An output that fails does not keep the others from being written. Returns the first failure.
pub fn write_each<T>(
    outputs: impl IntoIterator<Item = T>,
    write: impl Fn(T) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let mut written = Ok(());
    for output in outputs {
        written = written.and(write(output));
    }
    written
}

/// The file extension in lower case, without the dot.
pub fn suffix(path: &Path) -> Option<String> {
    path.extension().map(OsStr::to_string_lossy).map(|suffix| suffix.to_lowercase())
}

/// Writes to the standard output. A broken pipe, as with `| head`, is not an error.
fn print(bytes: &[u8]) -> io::Result<()> {
    let mut out = io::stdout().lock();
    match out.write_all(bytes).and_then(|()| out.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

/// Whether a file is meant as a scenario, whatever its name. One with errors is the user's work too, so it is not
/// parsed.
fn holds_scenario(file: &Path) -> bool {
    /// Bytes. No scenario is larger.
    const LARGEST: u64 = 1 << 24;
    if !file.metadata().is_ok_and(|old| old.is_file() && old.len() <= LARGEST) {
        return false;
    }
    let bytes = fs::read(file).unwrap_or_default();
    let text = hadr::text::decode(&bytes);
    let is_markup = text.trim_start().starts_with('<');
    let has_key = |key: &str, value: &str| {
        text.match_indices(key).any(|(at, _)| {
            let before = text[..at].trim_end_matches(['"', '\'']).trim_end_matches([' ', '\t']);
            let after = text[at + key.len()..].trim_start_matches(['"', '\'', ' ']);
            let begins_entry = before.is_empty() || before.ends_with(['\n', '\r', '{', ',']);
            begins_entry
                && after.strip_prefix(':').is_some_and(|written| written.trim_start_matches(' ').starts_with(value))
        })
    };
    let has_services = ["{", "[", "\n", "\r", "#"].iter().any(|value| has_key("services", value));
    let is_unversioned_or_old = !hadr::is_result(&text) && (has_services || has_key("schema", "\"hadr/"));
    !is_markup && (has_key("hadr", "1") || is_unversioned_or_old)
}

/// One that is damaged or encrypted counts too, since it may hold a drill.
fn holds_edited_workbook(file: &Path) -> bool {
    let Some(bytes) = table_content(file) else { return false };
    let is_workbook = suffix(file).as_deref() == Some("xlsx") || bytes.starts_with(b"PK\x03\x04");
    is_workbook && !bytes.is_empty() && !is_unedited_workbook(&bytes)
}

/// The bytes of an existing file whose name is one for tables.
fn table_content(file: &Path) -> Option<Vec<u8>> {
    let is_table = suffix(file).is_none_or(|suffix| ["csv", "txt", "md", "xlsx"].contains(&&*suffix));
    if is_table && file.is_file() { fs::read(file).ok() } else { None }
}

/// Why an existing file holds work that no output may replace.
fn protected(file: &Path) -> Option<&'static str> {
    if file.ends_with(SavedStudy::FILE) {
        return file.parent().and_then(|folder| SavedStudy::open(folder).ok()).map(|_| "describes a saved study");
    }
    let bytes = table_content(file).filter(|bytes| !is_unedited_workbook(bytes))?;
    let is_csv = suffix(file).is_none_or(|suffix| suffix == "csv" || suffix == "txt");
    (DrillSheet::is_filled_in(&file.to_string_lossy(), &bytes) || is_csv && is_unreadable_drill(&bytes))
        .then_some("holds the measured times of a drill")
}

/// Whether a text has the words of a drill's header, but cannot be read as one, so that it may be filled in.
fn is_unreadable_drill(bytes: &[u8]) -> bool {
    let text = hadr::text::decode(bytes);
    let has_header =
        text.lines().take(5).map(str::to_lowercase).any(|line| line.contains("what") && line.contains("measured"));
    has_header && hadr::view::measured(&text).is_err()
}

/// A path as one shell word that is not taken for an option.
pub fn quoted(path: &Path) -> String {
    Shell::NATIVE.file(&path.to_string_lossy())
}

/// The usage error for an unsupported file extension. `known` lists the supported ones.
pub fn refused(suffix: &str, known: &str) -> Failure {
    let instead = match suffix {
        "pdf" => "write .html, and print that from a browser".into(),
        _ => format!("use {known} here"),
    };
    Failure::usage(format!("hadr does not write `.{suffix}`: {instead}"))
}
