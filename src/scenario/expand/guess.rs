//! Uncertain durations, written `between: [a, b]`. A design with any is simulated several times, with values from a
//! Latin hypercube sample.

use crate::syntax::tree::{Entry, Kind, Node};
use hadr_core::ordering::SharedSort;
use hadr_core::value::Span;

/// The number of samples, and of equal strata in each range.
const SAMPLES: usize = 8;

/// Copies of a design with a fixed value in place of each `between`. Empty if it has none.
pub fn guesses<'t>(design: &Node<'t>) -> Vec<Node<'t>> {
    if count(design) == 0 {
        return Vec::new();
    }
    let mut unknown = Vec::new();
    visit_uncertain(&mut design.clone(), &mut |entry| unknown.push(entry.place));
    unknown.shared_sort();
    // `like` and `in_each` copy values. Copies share a source position, and so get the same sample.
    unknown.dedup();
    let guess = |number| {
        let mut guess = design.clone();
        visit_uncertain(&mut guess, &mut |entry| {
            let quantile = quantile(unknown.binary_search(&entry.place).unwrap_or(0), number);
            let Ok([Span(min), Span(max)]) = entry.value.read::<[Span; 2]>() else { return };
            let text = format!("{} s", min + (max - min) * quantile);
            *entry = Entry::new("$text", entry.place, Node::new(entry.place, Kind::Text(text.into())));
        });
        guess
    };
    (0..SAMPLES).map(guess).collect()
}

/// How many [`guesses`] a design has.
pub fn count(node: &Node<'_>) -> usize {
    match &node.kind {
        Kind::Choice(entry) if entry.name == "between" => SAMPLES,
        _ => node.children().map(count).max().unwrap_or(0),
    }
}

/// The position, from 0 to 1, of the uncertain value with index `unknown` in sample `number`. Each value takes the
/// midpoint of every stratum once, in its own pseudo-random order.
fn quantile(unknown: usize, number: usize) -> f64 {
    let weight = |number: usize| ((unknown * SAMPLES + number + 1) as u64).wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 20;
    let before = (0..SAMPLES).filter(|&other| weight(other) < weight(number)).count();
    (before as f64 + 0.5) / SAMPLES as f64
}

/// Visits every `between` in a tree.
fn visit_uncertain<'t>(node: &mut Node<'t>, visit: &mut impl FnMut(&mut Entry<'t>)) {
    match &mut node.kind {
        Kind::Choice(entry) if entry.name == "between" => visit(entry),
        Kind::Choice(only) => visit_uncertain(&mut only.value, visit),
        Kind::List(items) => {
            for item in items {
                visit_uncertain(item, visit);
            }
        }
        Kind::Map(entries) => {
            for entry in entries {
                visit_uncertain(&mut entry.value, visit);
            }
        }
        _ => {}
    }
}
