//! Asserts by its kind that a report lacks something, which no rewording can satisfy.

use super::read_text;
use hadr::Report;
use hadr::results::{Remark, Verdict};
use hadr_results::failure::timeline::TimelineEntry;

/// Asserts that no objective has a note of these kinds. The reference must list them, so a misspelled one fails.
#[track_caller]
pub fn assert_no_note(report: &Report, kinds: &[&str]) {
    assert!(!report.objectives.is_empty(), "the report has no objectives");
    let reference = read_text("docs/reference/results.md");
    for kind in kinds {
        assert!(reference.contains(&format!("`{kind}`")), "no note has the kind `{kind}`");
        for verdict in &report.objectives {
            assert_eq!(note_of_kind(verdict, kind), None, "{}", verdict.name);
        }
    }
}

/// Returns the first note of this kind that a verdict has.
pub fn note_of_kind<'a>(verdict: &'a Verdict, kind: &str) -> Option<&'a Remark> {
    verdict.notes.iter().find(|note| note.kind == kind)
}

/// Asserts that the timeline of a failure has no such event.
#[track_caller]
pub fn assert_no_event(report: &Report, when: &str, is_denied: fn(&TimelineEntry) -> bool) {
    let timelines = report.timelines.iter().filter(|timeline| timeline.when == when);
    let entries: Vec<_> = timelines.flat_map(|timeline| &timeline.events).collect();
    assert!(!entries.is_empty(), "the report has no events of `{when}`");
    for entry in entries {
        assert!(!is_denied(entry), "`{when}` has {entry:?}");
    }
}
