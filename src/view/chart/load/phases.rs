//! The phases of a recovery, as a band with their names and durations.

use super::tiles::SMALL;
use crate::chart::palette::{PHASES, SLATE};
use crate::chart::paper::{At, Paper};
use crate::chart::slide::BODY;
use crate::failure::phases::Phase;
use hadr_core::ordering::SharedSort;
use hadr_results::figure::amount::time;

/// In pixels: the band, and the band with the labels that have no room in it.
const BAND: f64 = 26.0;
pub(super) const HEIGHT: f64 = 52.0;
/// The most phases with a label.
const LABELED: usize = 6;

/// `x` gives the place of a time. The widest phases get labels: inside, or else below if that place is free.
pub(super) fn draw(phases: &[Phase], x: &dyn Fn(f64) -> f64, top: f64, paper: &mut Paper) {
    let mut visible = Vec::from_iter(phases.iter().filter(|phase| x(phase.to) - x(phase.from) >= 1.0));
    let mut names = Vec::new();
    for phase in &visible {
        if !names.contains(&phase.name) {
            names.push(phase.name);
        }
        let color = names.iter().zip(PHASES).find(|(name, _)| **name == phase.name).map_or(SLATE, |(_, color)| color);
        paper.rectangle([x(phase.from), x(phase.to)], [top, top + BAND], color);
    }
    visible.shared_sort_by(|a, b| (x(b.to) - x(b.from)).total_cmp(&(x(a.to) - x(a.from))));
    let mut taken: Vec<[f64; 2]> = Vec::new();
    for phase in visible.into_iter().take(LABELED) {
        let [left, right] = [phase.from, phase.to].map(x);
        let seconds = phase.to - phase.from;
        let text = if seconds.is_finite() { format!("{} {}", phase.name, time(seconds)) } else { phase.name.into() };
        let width = SMALL.width(&text);
        let middle = left.midpoint(right);
        if width + 8.0 <= right - left {
            paper.text(&text, (middle, top + BAND / 2.0), At::Middle, SMALL);
            continue;
        }
        let is_free = |start: &f64| {
            let is_on_slide = f64::from(BODY.left) <= *start && start + width <= f64::from(BODY.right);
            is_on_slide && taken.iter().all(|[from, to]| start + width + 12.0 < *from || to + 12.0 < *start)
        };
        if let Some(start) = [middle - width / 2.0, middle - width + 4.0, middle - 4.0].into_iter().find(is_free) {
            taken.push([start, start + width]);
            paper.line(vec![(middle, top + BAND), (middle, top + BAND + 6.0)], 1.0, SLATE);
            paper.text(&text, (start, top + BAND + 15.0), At::Left, SMALL);
        }
    }
}
