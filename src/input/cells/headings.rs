//! Reads the name of a column: its words, and the unit of its durations.

use super::durations::{Format, Layout};
use super::units::Unit;
pub(crate) use super::words::words;

/// The columns that an option names: by position, as in `#3`, exactly, or else without regard to case and
/// punctuation.
pub(crate) fn named(names: &[String], name: &str) -> Vec<usize> {
    let columns = 0..names.len();
    let exact: Vec<usize> = columns.clone().filter(|&column| names[column] == name).collect();
    let key = words(name).concat();
    match position(name).filter(|column| columns.contains(column)) {
        _ if !exact.is_empty() && !name.is_empty() => exact,
        Some(column) => vec![column],
        None => columns.filter(|&column| !key.is_empty() && words(&names[column]).concat() == key).collect(),
    }
}

/// The column, from 0, that a name such as `#3` stands for.
pub(crate) fn position(name: &str) -> Option<usize> {
    name.strip_prefix('#')?.parse::<usize>().ok()?.checked_sub(1)
}

/// What the name of a column of durations says about its cells.
pub(crate) fn duration_format(name: &str) -> Format {
    // The `d` of `Durée d'arrêt` and the `s` of `System's RTO` are no units.
    let words = words(&without_plural(name).replace(['\'', '’'], ""));
    let fields: Vec<f64> = words.iter().filter_map(|word| Unit::of_field(word)).map(|unit| unit.seconds).collect();
    let is_between_letters =
        |pair: &[&str]| pair[0].ends_with(char::is_alphabetic) && pair[1].starts_with(char::is_alphabetic);
    let colons = name.split(':').collect::<Vec<_>>().windows(2).filter(|pair| is_between_letters(pair)).count();
    if fields.len() > colons.max(1) && fields.is_sorted_by(|larger, smaller| larger > smaller) {
        return Format { unit: None, layout: Layout::Stated(fields) };
    }
    let units: Vec<f64> = words.iter().filter_map(|word| Unit::of(word)).map(|unit| unit.seconds).collect();
    // As in `Duration (10 min)`.
    let has_factor = name[without_remark(name).len()..].contains(|c: char| c.is_ascii_digit());
    let is_clear = !has_factor && units.iter().all(|unit| *unit == units[0]);
    // One colon may follow the name itself, as in `Duration:minutes`.
    let has_other_layout = colons > usize::from(without_remark(name).contains(':'));
    if has_other_layout {
        return Format { unit: None, layout: Layout::Unknown };
    }
    let unit = if is_clear { units.first().copied() } else { None };
    Format { unit, layout: Layout::Unstated }
}

/// `hour` for `hour(s)`. Only after a word for a duration does `(s)` stand for seconds.
fn without_plural(name: &str) -> String {
    let Some((before, after)) = name.split_once("(s)").or_else(|| name.split_once("(S)")) else { return name.into() };
    let is_duration =
        words(before).last().is_some_and(|word| ["duration", "downtime", "time"].contains(&word.as_str()));
    if is_duration || !before.ends_with(char::is_alphabetic) { name.into() } else { format!("{before}{after}") }
}

pub(crate) fn without_remark(name: &str) -> &str {
    name.split(['(', '[']).next().unwrap_or_default()
}
