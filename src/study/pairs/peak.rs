//! Finds the delay inside a window at which the value of an objective is highest.
//!
//! The system stays in one state during a window, but a threshold can lie within it: the longer a new primary has taken
//! writes, the more its failure loses, until the old one lags too far to be promoted.

use crate::ordering::SharedSort;
use crate::study::coverage::exceeds;

/// Tries further delays wherever the value rises from one of the `tried` (delay, value) toward a lower one. Delays are in
/// seconds, and the further ones are whole.
pub(super) fn search(mut tried: Vec<(f64, f64)>, value_at: &mut dyn FnMut(f64) -> f64) {
    tried.shared_sort_by(|a, b| a.0.total_cmp(&b.0));
    for (&early, &late) in tried.iter().zip(tried.iter().skip(1)) {
        let [(from, highest), (toward, lower)] = if early.1 > late.1 { [early, late] } else { [late, early] };
        let next = if from < toward { from.floor() + 1.0 } else { from.ceil() - 1.0 };
        if !exceeds(highest, lower) || highest.is_infinite() || (toward - from).abs() <= (next - from).abs() {
            continue;
        }
        let value = value_at(next);
        if exceeds(value, highest) {
            climb((next, value), toward, value_at);
        }
    }
}

/// Bisects between a (delay, value) from which the value rises, and a delay beyond its peak.
fn climb((mut best, mut highest): (f64, f64), mut beyond: f64, value_at: &mut dyn FnMut(f64) -> f64) {
    while (beyond - best).abs() > 1.0 {
        let middle = best.midpoint(beyond).round();
        let value = value_at(middle);
        if exceeds(value, highest) {
            best = middle;
            highest = value;
        } else {
            beyond = middle;
        }
    }
}
