//! The utilization of each pool in its worst failure as demand grows, and when it crosses its limit.

use super::letters::Letters;
use super::names;
use super::palette::{BLUE, OCHER, PURPLE, SHADE, SKY, SLATE, VIOLET};
use super::plot::{Plot, axis_height};
use super::request::Chart;
use super::rows::keep_first;
use super::scale::Scale;
use super::slide::{Area, Drawn, Frame, TEXT, widest};
use crate::studies::capacity::{PoolLine, change, growth, lines};
use hadr_core::phrase::{one_line, plural, some_of, truncate};
use hadr_core::value::Share;
use hadr_results::figure::amount::{count, percent};
use hadr_results::{Capacity, Headroom, Held, Report};
use plotters::style::RGBColor;

const CURVES: usize = 10;
/// The colors of the pools that run out, in that order. The others are gray.
const COLORS: [RGBColor; 5] = [VIOLET, BLUE, PURPLE, OCHER, SKY];
/// The most pixels for the labels at the end of the curves.
const LABELS: f64 = 360.0;

/// Pools with equal figures share a curve.
struct Curve<'a> {
    names: String,
    figures: String,
    /// Its `curve` has at least one point.
    headroom: &'a Headroom,
    /// The month in which the pool reaches its limit, if that is within the study.
    runs_out: Option<f64>,
    color: RGBColor,
}

impl Curve<'_> {
    /// Where it reaches its limit, or its start if it is already above it.
    fn crossing(&self) -> Option<(f64, f64)> {
        let month = self.runs_out?;
        Some(if month > 0.0 { (month, self.headroom.limit) } else { self.headroom.curve[0] })
    }

    /// Its two lines at the end of the curve.
    fn label(&self) -> String {
        [&self.names, &self.figures].map(|text| self.letters().name(text, LABELS)).join("\n")
    }

    fn letters(&self) -> Letters {
        Letters { color: self.color, bold: true, ..TEXT }
    }
}

impl Chart<'_> {
    /// For a result of a capacity study.
    pub fn capacity(&self) -> Result<Vec<u8>, String> {
        let result = self.report.capacity.as_ref().ok_or("this chart needs a result of `hadr capacity`")?;
        let all = lines(result);
        let end = result.months();
        let mut curves = curves(self.report, &self.wanted_lines(&all)?, end);
        let hidden = keep_first(&mut curves, CURVES, |_, curve| curve.runs_out.is_none()).len();
        let mut slide = self.slide(title(result, &curves), "Load in the worst failure, with today's servers");
        slide.noun = "pool";
        slide.source += " of failures at the grown demand";
        slide.omit(hidden);
        let others = other_limits(result, &all);
        if !others.is_empty() {
            slide.alert(
                some_of(others.iter().map(|(_, text)| names::plain(self.report, &truncate(text, 70))), 2),
                OCHER,
            );
        }
        let missed = self.report.objectives.iter().filter(|objective| objective.verdict == Held::Missed);
        let missed = Vec::from_iter(missed.map(|objective| format!("“{}”", truncate(&objective.name, 40))));
        slide.alert_named("even the proposed design misses", &missed, Held::Missed);
        slide.render(self.format, |area, body| draw(area, body, &curves, end))
    }

    /// The lines that have a curve, narrowed to the pool that `of` names, if any. Never empty.
    fn wanted_lines<'l>(&self, all: &'l [PoolLine<'l>]) -> Result<Vec<&'l PoolLine<'l>>, String> {
        let has_curve =
            |line: &&PoolLine| line.pool.headroom.as_ref().is_some_and(|headroom| !headroom.curve.is_empty());
        let is_wanted = |line: &&PoolLine| self.of.is_none() || self.is_of_pool(line.name);
        let wanted: Vec<&PoolLine> = all.iter().filter(has_curve).filter(is_wanted).collect();
        match self.of {
            _ if !wanted.is_empty() => Ok(wanted),
            Some(_) => Err(self.unknown(all.iter().filter(has_curve).map(|line| line.name))),
            None if all.iter().any(|line| line.pool.is_queued) => {
                Err("no pool has a limit on its load: add a `utilization` objective".into())
            }
            None => Err("no pool has a known capacity for load: state `capacity_each`".into()),
        }
    }
}

/// The first crossing of a limit. The most urgent curve comes first.
fn title(result: &Capacity, curves: &[Curve]) -> String {
    let years = plural(result.years as usize, "year");
    let outcome = match (curves.iter().find_map(|curve| Some((curve, curve.runs_out?))), curves) {
        (Some((curve, month)), _) => {
            let Headroom { value, limit, .. } = *curve.headroom;
            let is_at_limit = month <= 0.0 && value <= limit * (1.0 + 1e-9);
            let direction = if is_at_limit { "to the limit of" } else { "past" };
            format!("a failure takes {} {direction} {} load {}", curve.names, Share(limit), when(month))
        }
        (None, [only]) => format!("the limit of {} is not reached in {years}", only.names),
        (None, _) => format!("none of these pools reaches its limit in {years}"),
    };
    format!("At {} growth a year, {outcome}", growth(result))
}

/// `in 3 months`, to the nearest month.
fn when(month: f64) -> String {
    match month {
        ..=0.0 => "today".into(),
        ..1.0 => "within a month".into(),
        _ => format!("in {}", plural(month.round() as usize, "month")),
    }
}

/// `end` is the last month.
fn draw(area: &Area, body: Frame, curves: &[Curve], end: f64) -> Drawn {
    let mut limits: Vec<f64> = curves.iter().map(|curve| curve.headroom.limit).collect();
    limits.sort_by(f64::total_cmp);
    limits.dedup();
    let highest_limit = *limits.last().expect("there is a curve");
    let values = curves.iter().flat_map(|curve| &curve.headroom.curve).map(|(_, value)| *value);
    let top = 1.08 * values.fold(highest_limit.max(0.01), f64::max);
    let x = month_scale(end);
    let labels = curves.iter().map(|curve| widest(&curve.label(), curve.letters())).fold(0.0, f64::max) + 20.0;
    let frame = Frame {
        left: body.left + 90,
        top: body.top + 10,
        right: body.right - labels as i32,
        bottom: body.bottom - axis_height(&x),
    };
    let mut plot = Plot::new(area, frame, x, Scale::linear("Share of capacity", 0.0..top, percent))?;
    plot.bar([(0.0, highest_limit), (end, top)], SHADE)?;
    for &limit in &limits {
        plot.dashed((0.0, limit), (end, limit))?;
    }
    // The most urgent curve is drawn last, on top.
    for curve in curves.iter().rev() {
        plot.curve(&curve.headroom.curve, curve.color)?;
    }
    mark_crossings(&mut plot, curves)?;
    for limit in limits {
        plot.main_label(&format!("limit {}", Share(limit)), (0.92 * end, limit), TEXT)?;
    }
    for curve in curves {
        let (_, last) = curve.headroom.curve.last().expect("a curve has a point");
        plot.side_label(&curve.label(), *last, curve.letters())?;
    }
    Ok(())
}

/// An axis of months, with at most ten steps.
fn month_scale(end: f64) -> Scale {
    let step = [1.0, 3.0, 6.0, 12.0, 24.0].into_iter().find(|step| end / step <= 10.0).unwrap_or(60.0);
    let mut ticks = Vec::new();
    for tick in 0..=(end / step) as u32 {
        let month = f64::from(tick) * step;
        ticks.push((month, count(month)));
    }
    Scale::marked("Months from now", 0.0..end, ticks)
}

/// All dots come first, so that the labels avoid them.
fn mark_crossings(plot: &mut Plot, curves: &[Curve]) -> Drawn {
    for curve in curves {
        if let Some(point) = curve.crossing() {
            plot.dot(point, curve.color)?;
        }
    }
    for (rank, curve) in curves.iter().enumerate() {
        let Some((month, point)) = curve.runs_out.zip(curve.crossing()) else { continue };
        let text = when(month);
        if rank == 0 {
            plot.main_label(&text, point, curve.letters())?;
        } else {
            plot.label(&text, point, curve.letters())?;
        }
    }
    Ok(())
}

fn curves<'a>(report: &Report, lines: &[&PoolLine<'a>], end: f64) -> Vec<Curve<'a>> {
    let mut all: Vec<Curve> = Vec::new();
    for line in lines {
        let Some(headroom) = &line.pool.headroom else { continue };
        let today = line.pool.today;
        let each = line.each();
        let advice = match line.pool.plan.last() {
            _ if headroom.shortfall.is_some() => "; servers do not fix it".into(),
            Some(&last) if last != today => {
                format!("; needs {} servers{each}, has {}", change(last, last), change(today, today))
            }
            Some(_) => format!("; keep {}{each}", change(today, today)),
            None => String::new(),
        };
        let figures = format!("{}{advice}", percent(headroom.curve[headroom.curve.len() - 1].1));
        let name = one_line(&names::pool(report, line.name).bare);
        let is_same = |other: &&mut Curve| {
            let mut points = other.headroom.curve.iter().zip(&headroom.curve);
            other.figures == figures
                && other.headroom.limit == headroom.limit
                && points.all(|(a, b)| (a.1 - b.1).abs() < 1e-4)
        };
        if let Some(same) = all.iter_mut().find(is_same) {
            same.names += &format!(", {name}");
            continue;
        }
        let runs_out = headroom.month.filter(|month| *month < end);
        let color = if runs_out.is_some() { COLORS[all.len() % COLORS.len()] } else { SLATE };
        all.push(Curve { names: name, figures, headroom, runs_out, color });
    }
    all
}

/// (month, text) of the hosts, links and RTOs that run out, the earliest first. They have no curve.
fn other_limits(result: &Capacity, lines: &[PoolLine]) -> Vec<(f64, String)> {
    let hosts = lines.iter().filter(|line| line.pool.is_host);
    let hosts = hosts.filter_map(|line| Some((format!("{} is full", line.name), line.pool.headroom.as_ref()?)));
    let links = result.links.iter().map(|link| (format!("{} is too slow", link.name), &link.headroom));
    let all = hosts.chain(links).chain(
        result.objectives.iter().map(|(name, headroom)| (format!("the objective “{name}” is missed"), headroom)),
    );
    let mut limits = Vec::new();
    for (what, headroom) in all {
        let Some(month) = headroom.month.filter(|month| *month < result.months()) else { continue };
        limits.push((month, one_line(&format!("{what} {}", when(month)))));
    }
    limits.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    limits
}
