//! Expected output in files.

// The program's own diff is private. A crate that only tests use would add to the build of `cargo test`.
#[path = "../../src/hadr/fix/diff.rs"]
mod diff;

use super::files::read_text;
use super::size::env_flag;
use std::fs;
use std::path::Path;

/// Asserts that the file holds `text`. `HADR_RENEW=1` rewrites the file instead, for review in the diff.
#[track_caller]
pub fn assert_snapshot(path: &Path, text: &str) {
    // An equal file is left alone, since other tests may be reading it.
    if env_flag("HADR_RENEW") && fs::read_to_string(path).ok().as_deref() != Some(text) {
        fs::write(path, text).expect("the file is writable");
    }
    let stored = read_text(path);
    assert!(
        stored == text,
        "{} (-) differs from the output (+); HADR_RENEW=1 rewrites it\n{}",
        path.display(),
        changed_lines(&stored, text)
    );
}

fn changed_lines(stored: &str, actual: &str) -> String {
    let mut lines = Vec::new();
    for hunk in diff::hunks(stored, actual) {
        lines.push(format!("line {}:", hunk.line));
        lines.extend(hunk.removed.iter().map(|line| format!("-{line}")));
        lines.extend(hunk.added.iter().map(|line| format!("+{line}")));
    }
    if lines.is_empty() { "only line endings differ".into() } else { lines.join("\n") }
}

#[test]
fn a_diff_has_only_the_changed_lines() {
    assert_eq!(changed_lines("a\nb\nc\nd\n", "a\nB\nc\nd\ne\n"), "line 2:\n-b\n+B\nline 5:\n+e");
    assert_eq!(changed_lines("a\n", "a"), "only line endings differ");
}
