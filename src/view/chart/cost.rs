//! Cost against the figures that decide, for the candidates of a search or for compared designs.

use super::contender::{Contender, cards, headline, label, panel_axis};
use super::letters::{INK, Letters};
use super::palette::{self, SLATE};
use super::panels;
use super::plot::{Plot, axis_height};
use super::request::Chart;
use super::rows::positions;
use super::scale::Scale;
use super::slide::{Area, BODY, Drawn, Frame, NOTE, TEXT};
use crate::designs::recommendation::tradeoff;
use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::plural;
use hadr_results::comparison::series::{Point, Series};
use hadr_results::figure::amount::count;
use hadr_results::{Cost, Evaluation, Held, Report, Scorecard};
use plotters::prelude::{Circle, Color};
use std::collections::BTreeSet;

/// With more designs than this, only the best has a label and an interval.
const FEW: usize = 30;
const PANELS: usize = 3;
/// Pixels for a row of designs without a figure, and for the heading of a panel.
const STRIP: i32 = 26;

impl Chart<'_> {
    /// Annual cost, or the number of servers if there are no prices, against the figures that rule out cheaper designs.
    pub fn cost(&self) -> Result<Vec<u8>, String> {
        let (designs, skipped) = contenders(self.report)
            .ok_or("the result has only one design: create one with `hadr optimize`, `hadr sweep` or `what_if`")?;
        let currency = shared_currency(designs.iter().chain(&skipped));
        let size = |design: &Contender| size(design, currency.is_some());
        let xs: Vec<Option<f64>> = designs.iter().map(size).collect();
        let skipped_xs: Vec<f64> = skipped.iter().filter_map(size).collect();
        let all_xs: Vec<f64> = xs.iter().flatten().chain(&skipped_xs).copied().collect();
        let x = size_scale(&all_xs, currency)
            .ok_or("the result has no costs or server counts: run its scenario again with this version of hadr")?;
        let best = designs.iter().find(|design| design.is_best).and_then(size);
        let cards = cards(&designs);
        let series = blocking(self.select(Series::all(&cards), &cards)?, &xs, best);
        let mut strips = vec![("no estimate", without_figures(&series, &xs)), ("not simulated", skipped_xs)];
        strips.retain(|(_, sizes)| !sizes.is_empty());

        let what = if currency.is_some() { "Cost" } else { "Servers" };
        let all = plural(designs.len() + skipped.len(), "design");
        let about = tradeoff(self.report).unwrap_or(format!("{what} of {all}"));
        let mut slide = self.slide(headline(&designs, &series, |design| design.title.clone()), &about);
        slide.legend = panels::colors(&series);
        slide.notes = notes(&series, &strips);
        slide.render(self.format, |area| {
            let bottom = BODY.bottom - axis_height(&x);
            let frame = Frame { left: BODY.left + 130, right: BODY.right - 130, bottom, ..BODY };
            let top = frame.top + STRIP * strips.len() as i32;
            if !strips.is_empty() {
                draw_strips(area, Frame { bottom: top, ..frame }, &x, &strips)?;
            }
            self.draw_panels(area, Frame { top, ..frame }, &x, &series, &designs, &xs)
        })
    }

    /// One below the other. Only the last has the labels of the horizontal axis.
    fn draw_panels(
        &self,
        area: &Area,
        frame: Frame,
        x: &Scale,
        series: &[Series],
        designs: &[Contender],
        xs: &[Option<f64>],
    ) -> Drawn {
        assert_eq!(designs.len(), xs.len());
        let height = (frame.bottom - frame.top) / series.len().max(1) as i32;
        for (index, panel_series) in series.iter().enumerate() {
            let top = frame.top + index as i32 * height;
            let panel = Frame { top: top + STRIP + 4, bottom: top + height, ..frame };
            let scale = if index + 1 == series.len() { x.clone() } else { x.unlabeled() };
            let (heading, y) = panel_axis(panel_series);
            let mut plot = Plot::new(area, panel, scale, y, TEXT)?;
            plot.heading(&heading)?;
            plot.y_limits_of(panel_series, xs, self.report)?;
            scatter(&mut plot, panel_series, designs, xs)?;
        }
        Ok(())
    }
}

/// The cost of the first design, if all have a price in its currency.
fn shared_currency<'d, 'a: 'd>(designs: impl Iterator<Item = &'d Contender<'a>>) -> Option<&'d Cost> {
    let mut first: Option<&Cost> = None;
    for design in designs {
        let cost = design.card.inventory.as_ref()?.cost.as_ref()?;
        if first.get_or_insert(cost).currency != cost.currency {
            return None;
        }
    }
    first
}

/// The position of a design on the horizontal axis: its cost, or its number of servers.
fn size(design: &Contender, is_by_cost: bool) -> Option<f64> {
    let inventory = design.card.inventory.as_ref()?;
    match &inventory.cost {
        Some(cost) if is_by_cost => Some(cost.rounded_total()),
        _ => Some(inventory.servers.into()),
    }
}

/// The sizes of the designs that have a point in no series.
fn without_figures(series: &[Series], sizes: &[Option<f64>]) -> Vec<f64> {
    debug_assert!(series.iter().all(|panel| panel.points.len() == sizes.len()));
    let mut absent = Vec::new();
    for (design, size) in sizes.iter().enumerate() {
        if series.iter().all(|panel| panel.points[design].is_none()) {
            absent.extend(*size);
        }
    }
    absent
}

fn notes(series: &[Series], strips: &[(&str, Vec<f64>)]) -> Vec<String> {
    let mut notes = Vec::new();
    for (name, sizes) in strips {
        notes.push(format!("{name}: {}", count(sizes.len() as f64)));
    }
    if series.iter().any(|panel| panel.known().any(|point| panel.is_rough(point))) {
        notes.push("candidates rejected early have typical figures".into());
    }
    let mut points = series.iter().flat_map(Series::known);
    if points.any(|point| point.figure.value_or_bound() != point.figure.value) {
        notes.push("upper bound where no outage was seen".into());
    }
    notes
}

/// The series that rule out the most designs cheaper than the best, then the others that differ.
fn blocking(mut all: Vec<Series>, sizes: &[Option<f64>], best: Option<f64>) -> Vec<Series> {
    let blocked = |series: &Series| {
        let cheaper = series.points.iter().zip(sizes).filter(|(_, size)| best.is_none() || **size < best);
        cheaper
            .filter(|(point, _)| point.as_ref().and_then(Point::verdict).is_some_and(|held| held != Held::Met))
            .count()
    };
    all.shared_sort_by_key(|series| {
        (std::cmp::Reverse(blocked(series)), !series.measure.is_frequency(), !series.measure.is_annual())
    });
    Series::most_relevant(all, PANELS)
}

/// The designs that were simulated, and those that a search skipped.
fn contenders(report: &Report) -> Option<(Vec<Contender<'_>>, Vec<Contender<'_>>)> {
    let Some(search) = &report.optimization else {
        return Some((Contender::all(report.comparison.as_ref()?), Vec::new()));
    };
    let mut simulated = Vec::new();
    let mut skipped = Vec::new();
    for (index, candidate) in search.candidates.iter().enumerate() {
        let list = if candidate.evaluation == Evaluation::Skipped { &mut skipped } else { &mut simulated };
        let card = Scorecard::with_headline_downtime(candidate.scorecard.clone());
        list.push(Contender::new(&candidate.title, &candidate.settings, card, search.best == Some(index)));
    }
    Some((simulated, skipped))
}

fn size_scale(sizes: &[f64], currency: Option<&Cost>) -> Option<Scale> {
    let least = sizes.iter().copied().reduce(f64::min)?;
    let most = sizes.iter().copied().reduce(f64::max)?;
    let padding = (0.08 * (most - least)).max(0.01 * most).max(0.6);
    let range = least - padding..most + padding;
    let mut scale = match currency {
        Some(cost) => Scale::linear("Cost per year", range, |amount| cost.format(amount)),
        None => Scale::linear("Servers", range, count),
    };
    scale.ticks.retain(|(value, _)| *value >= 0.0 && (value - value.round()).abs() < 1e-6);
    Some(scale)
}

/// Designs that have a cost, but no place on the vertical axis.
fn draw_strips(area: &Area, frame: Frame, x: &Scale, strips: &[(&str, Vec<f64>)]) -> Drawn {
    let names = Scale::categories("", strips.iter().map(|(name, _)| (*name).into()));
    let mut plot = Plot::new(area, frame, x.unlabeled(), names, NOTE)?;
    let mut drawn = BTreeSet::new();
    for (y, (_, sizes)) in positions(strips) {
        let points: Vec<_> = sizes.iter().map(|&x| (x, y)).filter(|point| drawn.insert(plot.pixel(*point))).collect();
        plot.chart.draw_series(points.into_iter().map(|point| Circle::new(point, 3, SLATE.filled())))?;
    }
    Ok(())
}

fn scatter(plot: &mut Plot, series: &Series, designs: &[Contender], xs: &[Option<f64>]) -> Drawn {
    let all = designs.iter().zip(&series.points).zip(xs);
    let mut points: Vec<((f64, f64), &Point, &Contender)> = all
        .filter_map(|((design, result), x)| {
            Some((((*x)?, result.as_ref()?.figure.value_or_bound()), result.as_ref()?, design))
        })
        .collect();
    // Later dots cover earlier ones.
    points.shared_sort_by_key(|(_, result, design)| (design.is_best, result.verdict() != Some(Held::Missed)));
    let is_detailed = |design: &Contender| design.is_best || points.len() <= FEW;
    for &(point, result, design) in &points {
        let color = palette::of_point(result);
        if !is_detailed(design) {
            plot.chart.draw_series([Circle::new(point, 3, color.mix(0.6).filled())])?;
            continue;
        }
        if let Some((low, high)) = result.figure.interval
            && series.measure.is_estimated()
        {
            plot.whisker((point.0, low.max(f64::MIN_POSITIVE)), (point.0, high), color)?;
        }
        if design.is_cheapest() {
            plot.ring(point)?;
        }
        plot.dot(point, color)?;
    }
    let labeled: Vec<_> = points.iter().rev().filter(|(.., design)| is_detailed(design)).collect();
    let names = NOTE.names(&Vec::from_iter(labeled.iter().map(|(.., design)| &design.title)), 280.0);
    for (&(point, result, design), name) in labeled.into_iter().zip(names) {
        let letters = Letters { bold: design.is_cheapest(), ..NOTE };
        // The axis has no downtime if only some hours count.
        let is_availability = series.measure.counted_share() < 1.0;
        let figure = if is_availability { label(&result.figure) } else { terms::point(result) };
        if design.is_best
            && let Some(size) = design.size()
        {
            let text = format!("{} ({size}): {figure}", letters.name(&design.title, 660.0));
            plot.main_label(&text, point, Letters { color: INK, ..letters })?;
        } else {
            plot.label(&format!("{name}: {figure}"), point, letters)?;
        }
    }
    Ok(())
}
