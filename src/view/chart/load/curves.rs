//! The chart `load` for a load that peaks, and then settles lower.

use super::rise::Rise;
use crate::chart::Format;
use crate::chart::letters::Letters;
use crate::chart::limits::Limit;
use crate::chart::palette::{BLUE, PURPLE, SLATE};
use crate::chart::plot::{LINE, Plot, axis_height};
use crate::chart::scale::Scale;
use crate::chart::slide::{BOLD, Frame, Slide};
use hadr_results::figure::amount::{count, percent};
use plotters::style::RGBColor;
use std::ops::Range;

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
    slide.noun = "pool";
    slide.omit(rises.len() - shown.len());
    let first = &shown[0];
    let stages = &first.pool.stages;
    let changes = Vec::from_iter(
        first.curve.array_windows().filter(|[(_, before), (_, after)]| before != after).map(|&[_, (at, _)]| at),
    );
    let end = Some(last_change(&changes, repair).max(stages.peak.at)).filter(|end| *end > 0.0).unwrap_or(60.0);
    let window = -0.08 * end..1.15 * end;
    let x = Scale::times(window.clone());
    if stages.during.pressure() > 0.0 {
        slide.extend_title(&format!("then {}", first.text(stages.during.pressure())));
    }
    let peaks =
        shown.iter().map(|rise| rise.pool.stages.peak.pressure().max(if rise.has_peak { rise.after } else { 0.0 }));
    let top = 1.15 * peaks.chain(lines.iter().map(|line| line.value)).fold(0.0, f64::max);
    let y = Scale::linear("", 0.0..top, if first.has_capacity() { percent } else { count });
    slide.render(format, |area, body| {
        let bottom = body.bottom - axis_height(&x);
        let frame = Frame { left: body.left + 80, top: body.top + LINE, right: body.right - 110, bottom };
        let mut plot = Plot::new(area, frame, x, y)?;
        for line in lines {
            plot.y_line(line)?;
        }
        for (rise, color) in shown.iter().zip(COLORS).rev() {
            plot.curve(&clip(&rise.curve, &window), color)?;
        }
        for (rank, (rise, color)) in shown.iter().zip(COLORS).enumerate() {
            let visible = clip(&rise.curve, &window);
            let Some(&peak) = visible.iter().rev().max_by(|a, b| a.1.total_cmp(&b.1)) else { continue };
            let letters = Letters { color, ..BOLD };
            let text = format!("{}: {}", letters.name(&rise.name.bare, 400.0), rise.text(peak.1));
            if rank == 0 { plot.main_label(&text, peak, letters)? } else { plot.label(&text, peak, letters)? }
        }
        Ok(())
    })
}

/// The last of the times at which a curve `changes` that the axis shows: that of the failover, if the repair is much later.
fn last_change(changes: &[f64], repair: Option<f64>) -> f64 {
    /// Times that differ by less than this, in seconds, are the same.
    const INSTANT: f64 = 1e-3;
    let last_before = |end: f64| changes.iter().copied().filter(|at| *at < end - INSTANT).fold(0.0, f64::max);
    let repair = repair.unwrap_or(f64::INFINITY);
    let failover = last_before(repair);
    // A crash loop has no end, and its first cycles say enough.
    if failover > 0.0 && 3.0 * failover < repair { failover } else { last_before(2.0 * repair + 43_200.0) }
}

/// A curve from edge to edge of a window of time. It is constant before its first point and after its last.
fn clip(points: &[(f64, f64)], window: &Range<f64>) -> Vec<(f64, f64)> {
    let edge = |time: f64| {
        let next = points.partition_point(|(at, _)| *at < time);
        let a = points.get(next.max(1) - 1)?;
        let b = points.get(next).or(points.last())?;
        Some((time, if a.0 < b.0 { a.1 + (b.1 - a.1) * (time - a.0) / (b.0 - a.0) } else { a.1 }))
    };
    let inside = points.iter().copied().filter(|(at, _)| window.contains(at));
    edge(window.start).into_iter().chain(inside).chain(edge(window.end)).collect()
}
