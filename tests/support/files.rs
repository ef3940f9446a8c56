//! Fixtures and temporary directories. Relative paths start at the package's root directory.

use std::fs;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The entries of `directory` whose names end with `suffix`, sorted.
pub fn files(directory: &str, suffix: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).unwrap_or_else(|error| panic!("{directory}: {error}"));
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("a directory entry").path()).collect();
    paths.retain(|path| path.to_string_lossy().ends_with(suffix));
    paths.sort();
    paths
}

/// The Rust files in `directory` and below it.
pub fn rust_files(directory: &str) -> Vec<PathBuf> {
    let entries = files(directory, "");
    let nested = entries.iter().filter(|path| path.is_dir()).flat_map(|path| rust_files(&path.to_string_lossy()));
    nested.chain(files(directory, ".rs")).collect()
}

pub fn read_text(path: impl AsRef<Path>) -> String {
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.as_ref().display()))
}

/// An empty directory, which is removed when the value is dropped.
pub fn temp_dir() -> TempDir {
    tempfile::tempdir().expect("a temporary directory")
}
