//! Generated cases that have found a fault. They are files, since a seed means another case once its generator changes.

use super::files::{check_files, files, read_text};

const SEED_COMMENT: &str = "# Seed of the check: ";

/// Calls `check` with the text of each file in a folder of `tests/fixtures/regressions`.
pub fn check_regressions(folder: &str, check: &dyn Fn(&str)) {
    let paths = files(&format!("tests/fixtures/regressions/{folder}"), ".yaml");
    check_files(&paths, &|path| {
        let text = read_text(path);
        assert!(text.starts_with("# "), "it must begin with a comment on its fault");
        check(&text);
    });
}

/// The line that states the seed of a check's own choices, such as its random trials. It does not affect the design.
pub fn seed_comment(seed: u64) -> String {
    format!("{SEED_COMMENT}{seed}\n")
}

/// The seed in a file's `seed_comment`.
pub fn stated_seed(text: &str) -> u64 {
    let seed = text.lines().find_map(|line| line.strip_prefix(SEED_COMMENT));
    seed.expect("the file states a seed").parse().expect("a seed is a number")
}

/// The lines of a file, without those that are only a comment.
pub fn uncommented_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| !line.starts_with('#'))
}
