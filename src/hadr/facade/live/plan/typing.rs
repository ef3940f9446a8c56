//! Applies what a user has typed to another version of the text: a three-way merge, by lines.
//!
//! The user's typing turned the text `before` into `after`. Meanwhile, `before` has become `current`, for example
//! through a corrected import. Both differences are lists of edits to the lines of `before`, which are merged unless
//! they conflict.
//!
//! A line belongs to its YAML entry. The line `instances: 2` of one service is not that of another, and no edit may
//! take a line to another entry than the one in which it was written.

use crate::fix::{Replacement, replacements};
use std::cmp::Reverse;

/// Applies the difference between `before` and `after` to `current`. The error names the lines that both sides have
/// changed.
pub(super) fn retyped(current: &str, before: &str, after: &str) -> Result<String, String> {
    let [current, before, after] = [current, before, after].map(lines_of);
    let other_edits = line_edits(&before, &current);
    let mut conflicts = Vec::new();
    let mut typed_edits = Vec::new();
    for typed in line_edits(&before, &after) {
        if let Some(other) = other_edits.iter().find(|other| are_in_conflict(&typed, other, &before)) {
            conflicts.push(describe_conflict(&typed, other, &before));
        } else if !other_edits.iter().any(|other| is_same(&typed, other)) {
            typed_edits.push(typed);
        }
    }
    if !conflicts.is_empty() {
        return Err(conflicts.join("; "));
    }
    let mut all_edits = other_edits;
    all_edits.extend(typed_edits);
    Ok(edited(&before, all_edits))
}

/// Returns `after` without the edits that [`retyped`] refuses.
pub(super) fn without_conflicts(current: &str, before: &str, after: &str) -> String {
    let [current, before, after] = [current, before, after].map(lines_of);
    let other_edits = line_edits(&before, &current);
    let mut typed_edits = line_edits(&before, &after);
    typed_edits.retain(|typed| !other_edits.iter().any(|other| are_in_conflict(typed, other, &before)));
    edited(&before, typed_edits)
}

fn lines_of(text: &str) -> Vec<&str> {
    text.split('\n').collect()
}

/// Returns the edits that turn `before` into `after`. A changed line that keeps its YAML key is an edit of its own, so
/// that a conflict on that line does not also refuse the changes to its neighbors.
fn line_edits<'t>(before: &[&str], after: &'t [&'t str]) -> Vec<Replacement<'t>> {
    let [old_lines, new_lines] = [before, after].map(with_parent_keys);
    let [old_lines, new_lines] = [&old_lines, &new_lines].map(|lines| Vec::from_iter(lines.iter().map(String::as_str)));
    let mut edits = Vec::new();
    let mut removed_so_far = 0;
    let mut added_so_far = 0;
    for block in replacements(&old_lines, &new_lines) {
        let first_added = block.removed.start - removed_so_far + added_so_far;
        removed_so_far += block.removed.len();
        added_so_far += block.added.len();
        // Split this block of changed lines by comparing only their keys.
        let old_keys = Vec::from_iter(old_lines[block.removed.clone()].iter().copied().map(key));
        let new_keys = Vec::from_iter(block.added.iter().copied().map(key));
        let mut key_changes = replacements(&old_keys, &new_keys).into_iter().peekable();
        let mut line = block.removed.start;
        let mut left_to_add = &after[first_added..][..block.added.len()];
        while line < block.removed.end || !left_to_add.is_empty() {
            let offset_in_block = line - block.removed.start;
            let (old_count, new_count) = match key_changes.next_if(|change| change.removed.start == offset_in_block) {
                Some(change) => (change.removed.len(), change.added.len()),
                // The key is unchanged, so one new line replaces one old line.
                None => (1, 1),
            };
            edits.push(Replacement { removed: line..line + old_count, added: &left_to_add[..new_count] });
            line += old_count;
            left_to_add = &left_to_add[new_count..];
        }
    }
    edits
}

/// Puts the keys of the entries that contain a line before that line.
fn with_parent_keys(lines: &[&str]) -> Vec<String> {
    let mut parents: Vec<&str> = Vec::new();
    let mut qualified = Vec::new();
    for line in lines {
        let Some(depth) = indentation(line) else {
            qualified.push((*line).to_owned());
            continue;
        };
        parents.retain(|parent| is_less_indented(parent, depth));
        qualified.push(String::from_iter(parents.iter().flat_map(|parent| [key(parent), "\n"])) + line);
        parents.push(line);
    }
    qualified
}

/// Returns the part of a line before its first colon.
fn key(line: &str) -> &str {
    line.split_once(':').map_or(line, |(key, _)| key)
}

/// Returns the indentation of a line, or `None` for a blank line or a comment, which neither begins nor ends an entry.
fn indentation(line: &str) -> Option<usize> {
    let content = line.trim_start();
    if content.is_empty() || content.starts_with('#') { None } else { Some(line.len() - content.len()) }
}

fn is_less_indented(line: &str, depth: usize) -> bool {
    indentation(line).is_some_and(|own| own < depth)
}

/// Returns the indentation at which the added lines begin.
fn depth(edit: &Replacement) -> usize {
    edit.added.iter().copied().find_map(indentation).unwrap_or(0)
}

/// Returns the position of the line that begins the entry to which a line with this indentation would belong, if it
/// followed `lines`.
fn parent(lines: &[&str], depth: usize) -> Option<usize> {
    lines.iter().rposition(|line| is_less_indented(line, depth))
}

/// Whether two edits of the lines `before` cannot both be applied.
fn are_in_conflict(first: &Replacement, second: &Replacement, before: &[&str]) -> bool {
    let overlap = first.removed.start < second.removed.end && second.removed.start < first.removed.end;
    !is_same(first, second) && (overlap || loses_parent(first, second, before) || loses_parent(second, first, before))
}

fn is_same(first: &Replacement, second: &Replacement) -> bool {
    first.removed == second.removed && first.added == second.added
}

/// Whether the lines that `edit` adds would end up in another entry, because `other` removes or ends theirs.
fn loses_parent(edit: &Replacement, other: &Replacement, before: &[&str]) -> bool {
    if order(other) >= order(edit) {
        return false;
    }
    let Some(position) = parent(&before[..edit.removed.start], depth(edit)) else { return false };
    let ends_entry = other.removed.start > position && parent(other.added, depth(edit)).is_some();
    ends_entry || removes_key(other, position, before)
}

/// Whether an edit removes the line at a position, and does not merely change its value or its comment.
fn removes_key(edit: &Replacement, position: usize, before: &[&str]) -> bool {
    let keeps_key = edit.removed.len() == 1 && matches!(edit.added, [line] if key(line) == key(before[position]));
    edit.removed.contains(&position) && !keeps_key
}

/// Describes a conflict between what the user typed and another edit.
fn describe_conflict(typed: &Replacement, other: &Replacement, before: &[&str]) -> String {
    // Long lines are quoted in full, since this message may be the only place that still shows what was typed.
    let quoted = |lines: &[&str]| format!("`{}`", Vec::from_iter(lines.iter().map(|line| line.trim())).join(" "));
    let users_edit = if typed.added.is_empty() {
        format!("you removed {}", quoted(&before[typed.removed.clone()]))
    } else {
        format!("you typed {}", quoted(typed.added))
    };
    if let Some(name) = removed_parent(typed, other, before) {
        format!("{users_edit}, but the scenario no longer has {}", quoted(&[name]))
    } else if other.added.is_empty() {
        format!("{users_edit}, but the scenario no longer has {}", quoted(&before[other.removed.clone()]))
    } else {
        format!("{users_edit}, but the scenario now has {}", quoted(other.added))
    }
}

/// Returns the key of the outermost entry that contains the lines which `edit` adds, and that `other` removes.
fn removed_parent<'t>(edit: &Replacement, other: &Replacement, before: &[&'t str]) -> Option<&'t str> {
    let mut outermost = None;
    let mut next = parent(&before[..edit.removed.start], depth(edit));
    while let Some(position) = next
        && removes_key(other, position, before)
    {
        outermost = Some(key(before[position]));
        next = parent(&before[..position], indentation(before[position]).unwrap_or(0));
    }
    outermost
}

/// Returns the rank of an edit in the merged text. Of two insertions at the same line, the more indented one goes
/// first, since it continues the entry above.
fn order(edit: &Replacement) -> (usize, usize, Reverse<usize>) {
    (edit.removed.start, edit.removed.end, Reverse(depth(edit)))
}

/// Applies edits, none of which overlap, and joins the lines.
fn edited<'t>(before: &[&'t str], mut edits: Vec<Replacement<'t>>) -> String {
    edits.sort_by_key(order);
    let mut lines = before.to_vec();
    for Replacement { removed, added } in edits.into_iter().rev() {
        lines.splice(removed, added.iter().copied());
    }
    lines.join("\n")
}
