//! One parameter: a panel for each figure, over a shared axis.

use super::Parameter;
use crate::chart::contender::{self, Contender, label, marked};
use crate::chart::letters::{INK, Letters};
use crate::chart::palette::{self, SLATE};
use crate::chart::plot::{LINE, Plot, axis_height};
use crate::chart::scale::Scale;
use crate::chart::slide::{Area, BODY, Drawn, Frame, NOTE, TEXT};
use hadr_core::ordering::SharedSort;
use hadr_core::value::Span;
use hadr_results::Report;
use hadr_results::comparison::series::Series;
use hadr_results::figure::amount::count;
use plotters::prelude::{Color, LineSeries};

/// Pixels above each panel.
const GAP: i32 = 30;
/// With more points than this, only the best is labeled.
const LABELED: usize = 14;

pub(super) fn draw(
    area: &Area,
    parameter: &Parameter,
    designs: &[Contender],
    series: &[Series],
    report: &Report,
) -> Drawn {
    let (scale, xs) = axis(parameter);
    let best = designs.iter().position(|design| design.is_best);
    let height = (BODY.bottom - axis_height(&scale) - BODY.top - LINE) / series.len() as i32;
    for (index, curve) in series.iter().enumerate() {
        let top = BODY.top + LINE + index as i32 * height;
        let frame = Frame { left: BODY.left + 120, top: top + GAP, right: BODY.right - 130, bottom: top + height };
        let x = if index + 1 == series.len() { scale.clone() } else { scale.unlabeled() };
        let (heading, y) = contender::panel_axis(curve);
        let y = y.thinned(frame.height(), |_| 1.5 * TEXT.size);
        let mut plot = Plot::new(area, frame, x, y, TEXT)?;
        plot.heading(&heading)?;
        plot.y_limits_of(curve, &xs.iter().copied().map(Some).collect::<Vec<_>>(), report)?;
        if let Some(best) = best {
            let (_, color) = designs[best].status();
            let y = plot.chart.y_range();
            plot.chart.draw_series(LineSeries::new(
                [(xs[best], y.start), (xs[best], y.end)],
                color.mix(0.2).stroke_width(8),
            ))?;
            if index == 0 {
                let size = designs[best].size().map(|size| format!(" ({size})")).unwrap_or_default();
                let text = format!("passes at {}{size}", TEXT.name(parameter.values[best], 200.0));
                plot.caption(&text, xs[best], Letters { bold: true, color, ..TEXT })?;
            }
        }
        panel(&mut plot, curve, &xs, best.map(|best| xs[best]))?;
    }
    Ok(())
}

/// The axis, and each design's place on it. Numbers and durations are to scale; other values are evenly spaced.
fn axis(parameter: &Parameter) -> (Scale, Vec<f64>) {
    let labels = TEXT.names(&parameter.values, 160.0);
    let number =
        |text: &&str| text.parse().ok().or_else(|| Some(text.parse::<Span>().ok()?.0)).filter(|x: &f64| x.is_finite());
    let Some(xs) = parameter.values.iter().map(number).collect::<Option<Vec<f64>>>() else {
        return (
            Scale::categories(&parameter.name, labels),
            (0..parameter.values.len()).map(|index| index as f64).collect(),
        );
    };
    let mut ticks: Vec<(f64, String)> = xs.iter().copied().zip(labels).collect();
    ticks.shared_sort_by(|a, b| a.0.total_cmp(&b.0));
    let least = ticks[0].0;
    let most = ticks[ticks.len() - 1].0;
    let padding = if most > least { 0.07 * (most - least) } else { 1.0 };
    let range = least - padding..most + padding;
    let step = (most - least) / (ticks.len() - 1).max(1) as f64;
    if ticks.windows(2).all(|pair| (pair[1].0 - pair[0].0 - step).abs() <= 1e-6 * step) {
        return (Scale::marked(&parameter.name, range, ticks), xs);
    }
    // Values at uneven distances would make uneven ticks.
    let are_durations = parameter.values.iter().any(|text| text.parse::<f64>().is_err());
    let mut scale = if are_durations {
        Scale::seconds_in(&parameter.name, range)
    } else {
        Scale::linear(&parameter.name, range, count)
    };
    let are_whole = !are_durations && xs.iter().all(|x| x.fract() == 0.0);
    scale.ticks.retain(|(x, _)| *x >= least.min(0.0) && (!are_whole || (x - x.round()).abs() < 1e-6));
    (scale, xs)
}

fn panel(plot: &mut Plot, series: &Series, xs: &[f64], best: Option<f64>) -> Drawn {
    let mut points: Vec<_> =
        xs.iter().zip(&series.points).filter_map(|(x, point)| Some((*x, point.as_ref()?))).collect();
    points.shared_sort_by(|a, b| a.0.total_cmp(&b.0));
    plot.curve(&points.iter().map(|(x, point)| (*x, point.figure.value)).collect::<Vec<_>>(), SLATE)?;
    for &(x, point) in &points {
        let color = palette::of_point(point);
        if let Some((low, high)) = point.figure.interval
            && series.measure.is_estimated()
        {
            plot.whisker((x, low), (x, high), color)?;
        }
        plot.dot((x, point.figure.value), color)?;
    }
    points.retain(|(x, _)| xs.len() <= LABELED || Some(*x) == best);
    points.shared_sort_by_key(|(x, _)| Some(*x) != best);
    let letters = |x| Letters { bold: Some(x) == best, color: INK, ..NOTE };
    for (x, point) in points {
        let text = if point.figure.id.measure.is_annual() { label(&point.figure) } else { marked(series, point) };
        plot.label(&text, (x, point.figure.value), letters(x))?;
    }
    Ok(())
}
