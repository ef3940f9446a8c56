//! Where results go. A file is either the old one or the new one, never a half.

use super::end::Failure;
use hadr::results::Report;
use std::ffi::OsStr;
use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};

/// A file, or the standard output.
#[derive(Debug)]
pub struct Output {
    file: Option<PathBuf>,
}

impl Output {
    /// Checked before any work is done: it must be writable, and not the file that is read.
    pub fn new(path: Option<&Path>, input: &str) -> Result<Self, Failure> {
        let Some(path) = path.filter(|path| *path != Path::new("-")) else {
            return Ok(Self { file: None });
        };
        let told = path.display();
        // A link is written through, not replaced.
        let file = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
        if input != "-" && fs::canonicalize(input).is_ok_and(|input| input == file) {
            return Err(Failure::usage(format!("`{told}` is the file that is read")));
        }
        let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty());
        if file.is_dir() || folder.is_some_and(|folder| !folder.is_dir()) {
            return Err(Failure::input_output(format!("cannot write `{told}`: name a file in a folder that exists")));
        }
        Ok(Self { file: Some(file) })
    }

    /// Whether to use colours.
    pub fn color(&self) -> bool {
        self.file.is_none() && color(&io::stdout())
    }

    pub fn write(&self, bytes: &[u8]) -> Result<(), Failure> {
        let (written, told) = match &self.file {
            Some(file) => (save(file, bytes), format!("`{}`", file.display())),
            None => (print(bytes), "the standard output".into()),
        };
        written.map_err(|error| Failure::input_output(format!("cannot write {told}: {error}")))
    }
}

/// The ending of a file's name, in lower case: `json`.
pub fn suffix(path: &Path) -> Option<String> {
    path.extension().map(OsStr::to_string_lossy).map(|suffix| suffix.to_lowercase())
}

/// A reader that has left (`| head`) has read enough.
fn print(bytes: &[u8]) -> io::Result<()> {
    let mut out = io::stdout().lock();
    match out.write_all(bytes).and_then(|()| out.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

fn save(file: &Path, bytes: &[u8]) -> io::Result<()> {
    let old = fs::metadata(file).ok();
    if old.as_ref().is_some_and(|old| !old.is_file()) {
        // A device or a pipe cannot be replaced.
        return OpenOptions::new().write(true).open(file)?.write_all(bytes);
    }
    let mut aside = file.as_os_str().to_owned();
    aside.push(format!(".{}.tmp", std::process::id()));
    let permit = || old.map_or(Ok(()), |old| fs::set_permissions(&aside, old.permissions()));
    let written = fs::write(&aside, bytes).and_then(|()| permit()).and_then(|()| fs::rename(&aside, file));
    if written.is_err() {
        // The first error is the one to tell.
        let _ = fs::remove_file(&aside);
    }
    written
}

/// Reads a file, or for `-` the standard input.
pub fn read(path: &str) -> Result<Vec<u8>, Failure> {
    let mut bytes = Vec::new();
    let read = if path == "-" { io::stdin().read_to_end(&mut bytes).map(|_| bytes) } else { fs::read(path) };
    read.map_err(|error| Failure::input_output(format!("cannot read `{path}`: {error}")))
}

/// Reads what `hadr run FILE -o result.json` has written.
pub fn read_result(path: &str) -> Result<Report, Failure> {
    serde_json::from_slice(&read(path)?).map_err(|error| {
        let help = "make one with `hadr run FILE -o result.json`";
        Failure::input_output(format!("`{path}` cannot be read as a result: {error}\n{help}"))
    })
}

/// Why no file of this suffix is written, and what to do instead.
pub fn refused(suffix: &str, known: &str) -> Failure {
    let instead = match suffix {
        "pdf" => "write .html, and print that from a browser".into(),
        _ => format!("use {known} here"),
    };
    Failure::usage(format!("hadr does not write `.{suffix}`: {instead}"))
}

/// Says something beside the result. A closed standard error is no reason to fail.
pub fn say(text: &str) {
    let _ = writeln!(io::stderr(), "{}", text.trim_end());
}

/// Colours are for terminals, and for those who want them: https://no-color.org.
pub fn color(stream: &impl IsTerminal) -> bool {
    let set = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    stream.is_terminal() && set("NO_COLOR").is_none() && set("TERM").is_none_or(|term| term != "dumb")
}
