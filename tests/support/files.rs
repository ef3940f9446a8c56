//! Fixtures and temporary directories. Relative paths start at the package's root directory.

use super::cases::catch_panic;
use std::fs;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The entries of `directory` whose names end with `suffix`, sorted. Fails if there is none: a loop would check nothing.
#[track_caller]
pub fn files(directory: &str, suffix: &str) -> Vec<PathBuf> {
    let mut paths = entries(Path::new(directory));
    paths.retain(|path| path.to_string_lossy().ends_with(suffix));
    assert!(!paths.is_empty(), "nothing matches {directory}/*{suffix}");
    paths
}

/// The Rust files in `directory` and below it. Fails if there is none.
#[track_caller]
pub fn rust_files(directory: &str) -> Vec<PathBuf> {
    let mut paths = nested_files(Path::new(directory));
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "rs"));
    assert!(!paths.is_empty(), "{directory} has no Rust files");
    paths
}

/// Calls `check` with every file, and then reports all for which it has panicked.
#[track_caller]
pub fn check_files(paths: &[PathBuf], check: &dyn Fn(&Path)) {
    assert!(!paths.is_empty(), "there are no files to check");
    let mut failures = Vec::new();
    for path in paths {
        if let Err(message) = catch_panic(|| check(path)) {
            failures.push(format!("{}: {message}", path.display()));
        }
    }
    assert!(failures.is_empty(), "{} of {} files fail:\n{}", failures.len(), paths.len(), failures.join("\n"));
}

pub fn read_text(path: impl AsRef<Path>) -> String {
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.as_ref().display()))
}

/// An empty directory, which is removed when the value is dropped.
pub fn temp_dir() -> TempDir {
    tempfile::tempdir().expect("a temporary directory")
}

fn nested_files(directory: &Path) -> Vec<PathBuf> {
    let (folders, files): (Vec<_>, Vec<_>) = entries(directory).into_iter().partition(|path| path.is_dir());
    folders.iter().flat_map(|folder| nested_files(folder)).chain(files).collect()
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).unwrap_or_else(|error| panic!("{}: {error}", directory.display()));
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("a directory entry").path()).collect();
    paths.sort();
    paths
}

#[test]
#[should_panic(expected = "nothing matches scenarios/*.ymal")]
fn a_misspelled_suffix_fails() {
    files("scenarios", ".ymal");
}

#[test]
#[should_panic(expected = "2 of 3 files fail:\na: wrong\nc: wrong")]
fn every_failing_file_is_reported() {
    check_files(&["a", "b", "c"].map(PathBuf::from), &|path| assert!(path.ends_with("b"), "wrong"));
}
