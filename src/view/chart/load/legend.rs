//! The colors of the phases in the timeline chart, and how long each takes.

use crate::chart::canvas::font;
use crate::chart::letters::Letters;
use crate::chart::palette::PHASES;
use crate::chart::slide::{Area, Drawn, TEN_POINTS, TEXT};
use crate::failure::alike::together;
use crate::failure::phases::Phase;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::one_line;
use hadr_results::figure::amount::time;
use plotters::prelude::{Color, RGBColor, Rectangle};

/// In pixels.
const SWATCH: i32 = 20;
const GAP: i32 = 24;
const OTHER: &str = "other";

pub(super) struct Legend<'a> {
    pub phases: Vec<Phase<'a>>,
    /// The names that have a color of their own, in the order of `PHASES`.
    names: Vec<&'a str>,
    /// In pixels.
    width: i32,
}

impl<'a> Legend<'a> {
    /// The shortest phases share one entry if colors or room run out.
    pub fn new(phases: Vec<Phase<'a>>, width: i32) -> Self {
        let by_name = together(&phases, |a, b| a.name == b.name);
        let mut totals: Vec<_> = by_name.iter().map(|same| (same[0].name, total(same.iter().copied()))).collect();
        let names = totals.iter().map(|(name, _)| *name).collect();
        totals.shared_sort_by(|a, b| a.1.total_cmp(&b.1));
        let mut legend = Self { phases, names, width };
        for (shortest, _) in totals {
            if legend.names.len() < PHASES.len() && legend.letters().size >= TEN_POINTS {
                break;
            }
            legend.names.retain(|name| *name != shortest);
        }
        legend
    }

    pub fn color(&self, phase: &Phase) -> RGBColor {
        PHASES[self.names.iter().position(|name| *name == phase.name).unwrap_or(self.names.len())]
    }

    /// The `obstacle` follows the entries, if it has room.
    pub fn draw(&self, area: &Area, (left, y): (i32, i32), obstacle: Option<&str>) -> Drawn {
        let letters = self.letters();
        let mut x = left;
        for (text, color) in self.entries() {
            area.draw(&Rectangle::new([(x, y), (x + 14, y + 14)], color.filled()))?;
            area.draw_text(&text, &font(letters), (x + SWATCH, y))?;
            x += letters.width(&text) as i32 + SWATCH + GAP;
        }
        let Some(cause) = obstacle.map(one_line) else { return Ok(()) };
        let size = letters.size * (f64::from(left + self.width - x) / letters.width(&cause)).min(1.0);
        if size >= TEN_POINTS {
            area.draw_text(&cause, &font(Letters { size, ..letters }), (x, y))?;
        }
        Ok(())
    }

    fn letters(&self) -> Letters {
        let entries = self.entries();
        let room = self.width - (SWATCH + GAP) * entries.len() as i32;
        let needed: f64 = entries.iter().map(|(text, _)| TEXT.width(text)).sum();
        Letters { size: TEXT.size * (f64::from(room) / needed.max(1.0)).min(1.0), ..TEXT }
    }

    /// Those between the earlier and the later ones add up to the longest interruption, which the title states.
    fn entries(&self) -> Vec<(String, RGBColor)> {
        // Single precision hides the rounding errors of equal interruptions, of which the first counts.
        let length = |phases: &[Phase]| total(phases) as f32;
        let interruptions = self.phases.chunk_by(Phase::adjoins).rev();
        let Some(longest) = interruptions.max_by(|a, b| length(a).total_cmp(&length(b))) else { return Vec::new() };
        let start = self.phases.partition_point(|phase| phase.from < longest[0].from);
        let later = &self.phases[start + longest.len()..];
        let has_sum = total(later).is_finite() && later.iter().any(|phase| self.color(phase) != self.color(&later[0]));
        let lead = if has_sum { format!("later, {} in all: ", time(total(later))) } else { "later: ".into() };
        // The prefixes of the first entry of a part, and of its others.
        let parts = [(["earlier: "; 2], &self.phases[..start]), ([""; 2], longest), ([&*lead, "plus "], later)];
        let mut entries = Vec::new();
        for ([mut prefix, further], phases) in parts {
            for same in together(phases, |a, b| self.color(a) == self.color(b)) {
                let first = same[0];
                let name = if same.iter().all(|phase| phase.name == first.name) { first.name } else { OTHER };
                let seconds = total(same);
                let duration = if seconds.is_finite() { format!(" {}", time(seconds)) } else { String::new() };
                entries.push((format!("{prefix}{name}{duration}"), self.color(first)));
                prefix = further;
            }
        }
        entries
    }
}

/// In seconds.
fn total<'p, 'n: 'p>(phases: impl IntoIterator<Item = &'p Phase<'n>>) -> f64 {
    phases.into_iter().map(|phase| phase.to - phase.from).sum()
}
