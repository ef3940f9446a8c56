//! Divides a cell of dependencies into its names.

use super::remarks::{is_none, without_note};
use crate::tabular::parts;

/// The names in a cell of dependencies. A known name is not split, even if it holds a comma.
pub(in crate::import::sheets) fn names<'r>(text: &'r str, is_known: &dyn Fn(&str) -> bool) -> Vec<&'r str> {
    if text.is_empty() {
        return Vec::new();
    } else if is_known(text) || is_none(text) && !text.contains(';') && text.ends_with(')') {
        return vec![text];
    }
    let mut values = Vec::new();
    for value in split_outside_remarks(text, &[';', '\n', '\r']) {
        if is_known(value) || parts(value).next().is_none() {
            values.push(value);
        } else if value.contains(['(', '[']) && !value.starts_with(['[', '{', '"', '\'']) {
            values.extend(split_outside_remarks(value, &[',', '|', '、', '，']));
        } else {
            values.extend(parts(value));
        }
    }
    let mut names = Vec::new();
    for value in values {
        let value = match ["- ", "• ", "* ", "and "].iter().find_map(|mark| value.strip_prefix(mark)) {
            Some(item) if !is_known(value) => item,
            _ => value,
        };
        // These also occur inside names, so they separate only known ones.
        let split = |mark: &&str| value.split(*mark).map(str::trim).collect::<Vec<_>>();
        let is_whole_name = |part: &&str| is_known(part) || part.ends_with(')') && is_known(without_note(part));
        let joined =
            [" and ", "&", "+", "/"].iter().map(split).find(|parts| parts.len() > 1 && parts.iter().all(is_whole_name));
        match joined {
            Some(parts) if !is_known(value) => names.extend(parts),
            _ => names.push(value),
        }
    }
    names
}

/// Splits at the marks that are not in parentheses, or at all of them if the parentheses do not pair up.
fn split_outside_remarks<'r>(text: &'r str, marks: &[char]) -> Vec<&'r str> {
    let is_paired = text.matches('(').count() == text.matches(')').count();
    let mut depth = 0;
    let is_separator = |c: char| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        marks.contains(&c) && (depth <= 0 || !is_paired)
    };
    text.split(is_separator).map(str::trim).collect()
}
