//! Divides a cell or a header that holds both targets, such as `4 h / 1 h` under `RTO / RPO`.

use super::roles::Role;

/// The part for one of the targets, which are in this order unless the text labels them. None without two parts.
pub(in crate::import::sheets) fn part(text: &str, order: [Role; 2], role: Role) -> Option<&str> {
    let halves = halves(text)?;
    let [own, other] = if order[0] == role { [0, 1] } else { [1, 0] };
    let is_swapped = after_label(halves[other], role).is_some() && after_label(halves[own], order[other]).is_some();
    let half = halves[if is_swapped { other } else { own }];
    Some(after_label(half, role).unwrap_or(half))
}

/// The two sides of the only separator that is outside parentheses, and no part of `n/a` or of a number.
pub(in crate::import::sheets) fn halves(text: &str) -> Option<[&str; 2]> {
    let mut depth = 0;
    let mut separators = Vec::new();
    for (at, c) in text.char_indices() {
        depth += i32::from(c == '(') - i32::from(c == ')');
        let is_in_na = || at > 0 && text.get(at - 1..at + 2).is_some_and(|three| three.eq_ignore_ascii_case("n/a"));
        let is_separator = match c {
            '/' => !is_in_na(),
            ',' => text[at + 1..].starts_with(' '),
            _ => matches!(c, '|' | ';' | '\n'),
        };
        if is_separator && depth == 0 {
            separators.push(at);
        }
    }
    let [at] = separators[..] else { return None };
    Some([text[..at].trim(), text[at + 1..].trim()])
}

/// `4 h` for `RTO: 4 h`.
fn after_label(half: &str, role: Role) -> Option<&str> {
    let (label, rest) = half.split_at_checked(role.word().len())?;
    label.eq_ignore_ascii_case(role.word()).then(|| rest.trim_start_matches([':', '=', ' ']))
}
