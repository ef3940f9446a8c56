//! Values that are only known to lie between two: a design is asked several times, each time with other ones of them.

use super::tree::{Entry, Kind, Node};
use super::value::Span;

/// So many values are tried of each, evenly spread.
const MANY: usize = 8;

/// The same design with values in place of all that is only known to lie between two; none, if there is no such thing.
pub fn guesses<'t>(design: &Node<'t>) -> Vec<Node<'t>> {
    if count(design) == 0 {
        return Vec::new();
    }
    let mut unknown = Vec::new();
    each(&mut design.clone(), &mut |law| unknown.push(law.place));
    unknown.sort_unstable();
    // What was written once has one value wherever it counts.
    unknown.dedup();
    let guess = |number| {
        let mut guess = design.clone();
        each(&mut guess, &mut |law| {
            let share = share(unknown.binary_search(&law.place).unwrap_or(0), number);
            let Ok([Span(least), Span(most)]) = law.value.read::<[Span; 2]>() else { return };
            let text = format!("{} s", least + (most - least) * share);
            *law = Entry::new("$text", law.place, Node::new(law.place, Kind::Text(text.into())));
        });
        guess
    };
    (0..MANY).map(guess).collect()
}

/// How many [`guesses`] a design has.
pub fn count(node: &Node<'_>) -> usize {
    match &node.kind {
        Kind::Choice(law) if law.name == "between" => MANY,
        _ => node.children().map(count).max().unwrap_or(0),
    }
}

/// Where a value lies between its ends: each takes all eighths, in an order of its own.
fn share(unknown: usize, number: usize) -> f64 {
    let weight = |number: usize| ((unknown * MANY + number + 1) as u64).wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 20;
    let before = (0..MANY).filter(|&other| weight(other) < weight(number)).count();
    (before as f64 + 0.5) / MANY as f64
}

/// All laws that are such values; `place` tells them apart.
fn each<'t>(node: &mut Node<'t>, act: &mut impl FnMut(&mut Entry<'t>)) {
    match &mut node.kind {
        Kind::Choice(law) if law.name == "between" => act(law),
        Kind::Choice(only) => each(&mut only.value, act),
        Kind::List(items) => items.iter_mut().for_each(|item| each(item, act)),
        Kind::Map(entries) => entries.iter_mut().for_each(|entry| each(&mut entry.value, act)),
        _ => {}
    }
}
