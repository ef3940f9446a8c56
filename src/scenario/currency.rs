//! All prices of a file are added and compared, so they must be in one currency.

use super::problem::{Place, Problems};
use super::tree::{Entry, Node};
use super::value::Price;
use crate::phrase::quote;

/// Reports prices in another currency than the first one. A price without a currency goes with any.
pub fn check<'n, 't: 'n>(designs: impl Iterator<Item = &'n Node<'t>>, problems: &mut Problems) {
    let mut found = Vec::new();
    designs.for_each(|design| currencies(design, &mut found));
    let Some((_, first)) = found.iter().min() else { return };
    for (place, other) in found.iter().filter(|(_, currency)| currency != first) {
        let message = format!("this price is in {}, and the first one in {}", quote(other), quote(first));
        problems.error(*place, message, "write all prices with the same symbol or code; they are not converted");
    }
}

/// The value of an entry, if that is a price.
pub fn price(entry: &Entry<'_>) -> Option<Price> {
    entry.value.text().filter(|_| entry.name.contains("cost"))?.parse().ok()
}

fn currencies(node: &Node<'_>, found: &mut Vec<(Place, String)>) {
    for entry in node.entries() {
        let currency = price(entry).map(|price| price.currency).filter(|currency| !currency.is_empty());
        found.extend(currency.map(|currency| (entry.value.place, currency)));
        currencies(&entry.value, found);
    }
}
