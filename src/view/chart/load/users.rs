//! The chart `timeline`: the phases of a recovery, and below them the users who are served, with the RTOs.

use super::phases;
use super::window::{INSTANT, Window, last_change};
use crate::chart::letters::Letters;
use crate::chart::names;
use crate::chart::palette::{self, AMBER, BLUE, PALE_BLUE, PURPLE, VIOLET, tint};
use crate::chart::plot::{LINE, Plot, axis_height};
use crate::chart::request::Chart;
use crate::chart::scale::Scale;
use crate::chart::slide::{Area, BOLD, Drawn, Frame, Label, Slide};
use crate::failure::phases::phases as recovery_phases;
use crate::failure::{backlog, scope};
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::cut;
use hadr_results::effect::interruption::longest_outage;
use hadr_results::effect::{FailureSummary, GROUPS};
use hadr_results::failure::replay::caption::BacklogCurve;
use hadr_results::failure::stages;
use hadr_results::figure::amount::{count, percent, time};
use hadr_results::{Curve, Held, Metric, Redistribution, Report, RtoMark};
use plotters::prelude::AreaSeries;

/// The most RTOs with a line.
const DEADLINES: usize = 2;
/// In pixels: the labels of the vertical axis, and the panel of a backlog.
const AXIS: i32 = 80;
const BACKLOG: i32 = 170;

impl Chart<'_> {
    pub(super) fn users(&self, load: &Redistribution, summary: &FailureSummary) -> Result<Vec<u8>, String> {
        let report = self.report;
        let courses = report.courses.iter().filter(|course| course.when == load.when);
        let mut curves = Vec::from_iter(courses.flat_map(|course| &course.users));
        let unit = main_unit(report, summary, &curves);
        curves.retain(|curve| curve.unit == unit);
        let all = report.rows.iter().filter(|row| row.metric == Metric::Count && row.unit == unit).map(|row| row.value);
        let constant = vec![(0.0, all.sum())];
        let mut shares = stages::shares(&curves, load.demand.get(unit).unwrap_or(&constant));
        if shares.is_empty() {
            shares.push([0.0; 3]);
        }
        let backlog = backlog::worst_curve(report, &load.when);
        let backlog = backlog.map(|curve| BacklogCurve { label: names::plain(report, &curve.label), ..curve });

        let total = stages::total(&curves);
        let steps = total.windows(2).filter(|ends| ends[0][1..] != ends[1][1..]).map(|ends| ends[1][0]);
        let changes = Vec::from_iter(steps.chain(backlog.iter().flat_map(|curve| &curve.points).map(|(at, _)| *at)));
        let before_repair = load.repaired_at.and_then(|repair| total.iter().rfind(|point| point[0] < repair - INSTANT));
        let end = last_change(&changes, load.repaired_at, before_repair.is_some_and(|point| point[1] > 0.0));
        // An RTO on something that this failure does not interrupt would only reassure.
        let is_touched =
            |rto: &&RtoMark| rto.verdict != Held::Met || load.recovery_times.get(&rto.objective) != Some(&Some(0.0));
        let mut rtos = Vec::from_iter(load.rto.iter().filter(is_touched));
        rtos.shared_sort_by(|a, b| a.verdict.rank().cmp(&b.verdict.rank()).then(a.limit.total_cmp(&b.limit)));
        rtos.truncate(DEADLINES);
        let window = Window::new(end, rtos.iter().map(|rto| rto.from + rto.limit));

        let about = if unit == "users" { "Share of users served" } else { "Share of demand served" };
        let mut slide = self.impact_slide(about, summary);
        let mut deadlines = Vec::new();
        for rto in rtos {
            let label = deadline(report, rto, &mut slide);
            if window.contains(rto.from + rto.limit) {
                deadlines.push((rto.from + rto.limit, label));
            } else {
                slide.notes.insert(0, label.text);
            }
        }
        slide.legend.push((PALE_BLUE, "served".into()));
        for (column, color, name) in [(2, tint(AMBER, 0.45), "degraded"), (1, tint(VIOLET, 0.45), "down")] {
            if shares.iter().any(|point| point[column] > 0.0) {
                slide.legend.push((color, name.into()));
            }
        }
        let (mut draft, body) = slide.blank();
        let mut waits = recovery_phases(report, load);
        waits.retain(|phase| window.contains(phase.from));
        let mut frame = Frame { left: body.left + AXIS, bottom: body.bottom - axis_height(&window.scale()), ..body };
        let share_of_axis = |at: f64| (at.min(window.to) - window.from) / (window.to - window.from);
        phases::draw(
            &waits,
            &|at| f64::from(frame.left) + frame.width() * share_of_axis(at),
            f64::from(body.top + 6),
            draft.paper(),
        );
        frame.top +=
            if waits.is_empty() { 0 } else { phases::HEIGHT as i32 } + (LINE + 4) * deadlines.len().max(1) as i32;
        let drawn = draw(&draft.area(), frame, window, &shares, &deadlines, backlog.as_ref());
        drawn.map_err(|error| error.to_string())?;
        draft.picture(self.format)
    }
}

/// `meets RTO 30 min from the decision`. The verdict is that on all trials and starts of the failure.
fn deadline(report: &Report, rto: &RtoMark, slide: &mut Slide) -> Label {
    let objective = report.objective(&rto.objective);
    let verb = slide.verb(rto.verdict, objective.is_some_and(|objective| report.is_conditional(objective)));
    let mut text = format!("{verb} RTO {}", time(rto.limit));
    if let Some(objective) = objective {
        text += scope::clock(objective).trim_start_matches(',');
        let subjects = objective.figure.iter().flat_map(|id| id.measure.feature.iter().chain(&id.measure.only));
        text.extend(
            subjects.take(1).map(|subject| format!(" for {}", cut(&names::plain(report, &report.titled(subject)), 30))),
        );
        if objective.verdict == Held::Missed && rto.verdict == Held::Met {
            let text = format!("another failure misses “{}”", cut(&objective.name, 40));
            slide.alert(text, palette::of_verdict(Some(Held::Missed)));
        }
    }
    Label { text, color: palette::of_verdict(Some(rto.verdict)) }
}

/// `shares` has the time, and the shares of the users who are down and degraded.
fn draw(
    area: &Area,
    mut frame: Frame,
    window: Window,
    shares: &[[f64; 3]],
    deadlines: &[(f64, Label)],
    backlog: Option<&BacklogCurve>,
) -> Drawn {
    let mut x = window.scale();
    if let Some(curve) = backlog {
        let panel = Frame { top: frame.bottom - BACKLOG, ..frame };
        draw_backlog(area, panel, window, curve)?;
        frame.bottom = panel.top - 2 * LINE - 6;
        x = x.unlabeled();
    }
    let ticks = [0.0, 0.5, 1.0].map(|share| (share, percent(share)));
    let mut plot = Plot::new(area, frame, x, Scale::marked("", 0.0..1.0, ticks.into()))?;
    let [served, full] = [0.0, 1.0].map(|degraded| {
        window.clip(&Vec::from_iter(shares.iter().map(|point| (point[0], 1.0 - point[1] - degraded * point[2]))))
    });
    let all = vec![(window.from, 1.0), (window.to, 1.0)];
    for (curve, color) in [(all, tint(VIOLET, 0.45)), (served.clone(), tint(AMBER, 0.45)), (full, PALE_BLUE)] {
        plot.chart.draw_series(AreaSeries::new(curve, 0.0, color))?;
    }
    plot.curve(&served, BLUE)?;
    for (at, Label { text, color }) in deadlines {
        plot.dashed((*at, 0.0), (*at, 1.0))?;
        plot.caption(text, *at, Letters { color: *color, ..BOLD })?;
    }
    Ok(())
}

fn draw_backlog(area: &Area, frame: Frame, window: Window, curve: &BacklogCurve) -> Drawn {
    let peak = curve.points.iter().map(|&(_, amount)| amount).fold(1.0, f64::max);
    let mut points = curve.points.clone();
    if curve.keeps_growing && points.iter().all(|&(at, _)| at < window.to) {
        points.push((window.to, peak));
    }
    let y = Scale::marked("", 0.0..peak, vec![(0.0, count(0.0))]);
    let mut plot = Plot::new(area, frame, window.scale(), y)?;
    plot.chart.draw_series(AreaSeries::new(window.clip(&points), 0.0, tint(PURPLE, 0.6)))?;
    plot.heading(&curve.label)
}

/// The unit of the longest outage, which the title states; or else of the most affected users, or of the first user group.
fn main_unit<'a>(report: &'a Report, summary: &FailureSummary<'a>, curves: &[&Curve]) -> &'a str {
    // Single precision hides the rounding errors of equal outages.
    let outage = |unit: &str| {
        let of_unit: Vec<&Curve> = curves.iter().copied().filter(|curve| curve.unit == unit).collect();
        longest_outage(&of_unit).map_or(0.0, |[from, to]| (to - from) as f32)
    };
    // An estate counts its groups, which is the unit of no curve. All its groups have the unit of the first.
    let affected = summary.affected_in_trial.iter().filter(|(unit, _)| **unit != GROUPS);
    if let Some((unit, _)) = affected.max_by(|a, b| outage(a.0).total_cmp(&outage(b.0)).then(a.1.total_cmp(b.1))) {
        return unit;
    }
    report.rows.iter().find(|row| row.metric == Metric::Count).map_or("users", |row| &row.unit)
}
