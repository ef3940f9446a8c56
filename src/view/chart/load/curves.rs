//! The chart `load` for a load that peaks, and then settles lower.

use super::rise::Rise;
use super::window::{Window, last_change};
use crate::chart::Format;
use crate::chart::letters::Letters;
use crate::chart::limits::Limit;
use crate::chart::palette::{BLUE, PURPLE, SLATE};
use crate::chart::plot::{LINE, Plot, axis_height};
use crate::chart::scale::Scale;
use crate::chart::slide::{BOLD, Frame, Slide};
use hadr_results::figure::amount::{count, percent};
use plotters::style::RGBColor;

/// One for each curve.
const COLORS: [RGBColor; 3] = [BLUE, SLATE, PURPLE];

/// The axis reaches the peak of the first pool.
pub(super) fn render(
    mut slide: Slide,
    rises: &[Rise],
    repair: Option<f64>,
    lines: &[Limit],
    format: Format,
) -> Result<Vec<u8>, String> {
    let shown = &rises[..rises.len().min(COLORS.len())];
    slide.omit(rises.len() - shown.len());
    let points = |rise: &Rise| Vec::from_iter(rise.pool.series.iter().map(|point| (point.at, point.pressure())));
    let first = &shown[0];
    let stages = &first.pool.stages;
    let changes = Vec::from_iter(points(first).windows(2).filter(|ends| ends[0].1 != ends[1].1).map(|ends| ends[1].0));
    let window = Window::new(last_change(&changes, repair, false).max(stages.peak.at), std::iter::empty());
    if stages.during.pressure() > 0.0 {
        slide.extend_title(&format!("then {}", first.text(stages.during.pressure())));
    }
    let peaks = shown.iter().map(|rise| rise.pool.stages.peak.pressure());
    let top = 1.15 * peaks.chain(lines.iter().map(|line| line.value)).fold(0.0, f64::max);
    let y = Scale::linear("", 0.0..top, if first.has_capacity() { percent } else { count });
    slide.render(format, |area, body| {
        let bottom = body.bottom - axis_height(&window.scale());
        let frame = Frame { left: body.left + 80, top: body.top + LINE, right: body.right - 110, bottom };
        let mut plot = Plot::new(area, frame, window.scale(), y)?;
        plot.y_lines(lines)?;
        for (rise, color) in shown.iter().zip(COLORS).rev() {
            plot.curve(&window.clip(&points(rise)), color)?;
        }
        for (rank, (rise, color)) in shown.iter().zip(COLORS).enumerate() {
            let visible = window.clip(&points(rise));
            let Some(&peak) = visible.iter().rev().max_by(|a, b| a.1.total_cmp(&b.1)) else { continue };
            let letters = Letters { color, ..BOLD };
            let text = format!("{}: {}", letters.name(&rise.name.bare, 400.0), rise.text(peak.1));
            if rank == 0 { plot.main_label(&text, peak, letters)? } else { plot.label(&text, peak, letters)? }
        }
        Ok(())
    })
}
