//! The chart `timeline`: a row for each stage that users notice and for each phase of the recovery, with the RTOs.

use super::strip::{Strip, row};
use crate::chart::letters::INK;
use crate::chart::limits::Limit;
use crate::chart::names;
use crate::chart::palette::{AMBER, GRAY, PURPLE, SKY, VIOLET};
use crate::chart::request::Chart;
use crate::chart::rows::{Row, Rows, Unit};
use crate::chart::slide::Slide;
use crate::failure::alike::group_alike;
use crate::failure::phases::phases;
use crate::failure::{backlog, scope};
use hadr_core::phrase::{some_of, truncate};
use hadr_results::effect::{FailureSummary, Onset, Symptom};
use hadr_results::figure::amount::time;
use hadr_results::{Course, Held, Kind, Redistribution, Report, RtoMark};

/// The most RTOs with a line, and the most rows of the components of an incident.
const DEADLINES: usize = 2;
const COMPONENTS: usize = 3;
/// A phase below this share of the recovery would be a line.
const SHORTEST: f64 = 0.004;
/// An RTO says when its clock starts if that is after this share of the time until its line.
const LATE: f64 = 0.02;
/// A deadline beyond this many times the recovery would squeeze it into a few pixels, and stays off the axis.
const STRETCH: f64 = 8.0;

impl Chart<'_> {
    pub(super) fn stages(&self, load: &Redistribution, summary: &FailureSummary) -> Result<Vec<u8>, String> {
        let report = self.report;
        let course = report.courses.iter().find(|course| course.when == load.when);
        let mut slide = self.impact_slide("Outage and recovery phases over time", summary);
        slide.noun = "phase";
        let keys = [(VIOLET, "outage"), (AMBER, "degraded service"), (SKY, "what delays the recovery")];
        slide.legend = keys.map(|(color, name)| (color, name.into())).into();

        let mut rows = Strip::new(report, summary, course.map_or(&[], |course| &course.users)).rows();
        if let Some(curve) = backlog::worst_curve(report, &load.when)
            && let (Some((from, _)), Some((last, _))) = (curve.points.first(), curve.points.last())
        {
            let to = if curve.keeps_growing { f64::INFINITY } else { *last };
            rows.push(Row { is_bold: true, ..row("backlog".into(), &[[*from, to]], PURPLE) });
            slide.alert(format!("backlog of {}", names::plain(report, &curve.label)), INK);
        }
        let times = rows.iter().flat_map(|row| &row.bars[0].parts).flat_map(|part| [part.from, part.to]);
        let is_endless = summary.interruption.down_for.is_infinite();
        let end = times.filter(|at| at.is_finite()).fold(if is_endless { 60.0 } else { 0.0 }, f64::max);
        let mut waits = phases(report, load);
        waits.retain(|phase| phase.from < end && phase.to - phase.from >= SHORTEST * end);
        for same in group_alike(waits, |a, b| a.name == b.name) {
            rows.push(row(same[0].name.into(), &Vec::from_iter(same.iter().map(|phase| [phase.from, phase.to])), SKY));
        }
        // What users notice comes before what they wait for.
        rows.sort_by(|a, b| {
            b.is_bold.cmp(&a.is_bold).then(a.bars[0].parts[0].from.total_cmp(&b.bars[0].parts[0].from))
        });
        if let Some(course) = course.filter(|_| summary.failure.kind == Kind::Incident) {
            rows.splice(0..0, components(report, course));
        }

        if let Symptom::Down { onset: Onset::After(seconds), .. } = summary.impact().symptoms[0].symptom
            && summary.failure.kind == Kind::Data
        {
            rows.insert(0, row("corruption unnoticed".into(), &[[0.0, seconds]], GRAY));
        }

        let end = if end > 0.0 { end } else { 60.0 };
        let lines = deadlines(report, load, if is_endless { f64::MAX } else { STRETCH * end }, &mut slide);
        let longest = 1.15 * lines.iter().map(|line| line.value).fold(end, f64::max);
        Rows { lines, longest, ..Rows::new(rows, Unit::Seconds) }.render(&slide, self.format)
    }
}

/// What fails in an incident. Components with the same times share a row.
fn components(report: &Report, course: &Course) -> Vec<Row> {
    let mut rows = Vec::new();
    for same in group_alike(&course.down, |a, b| (a.1, a.2) == (b.1, b.2)).into_iter().take(COMPONENTS) {
        let names = some_of(same.iter().map(|(id, ..)| names::failed(report, id)), 1);
        rows.push(row(format!("outage of {names}"), &[[same[0].1, same[0].2]], GRAY));
    }
    rows
}

/// The lines of the RTOs that end by `latest`. The slide notes the others.
fn deadlines(report: &Report, load: &Redistribution, latest: f64, slide: &mut Slide) -> Vec<Limit> {
    // An RTO on something that this failure does not interrupt would only reassure.
    let is_touched =
        |rto: &&RtoMark| rto.verdict != Held::Met || load.recovery_times.get(&rto.objective) != Some(&Some(0.0));
    let mut rtos = Vec::from_iter(load.rto.iter().filter(is_touched));
    rtos.sort_by(|a, b| a.verdict.rank().cmp(&b.verdict.rank()).then(a.limit.total_cmp(&b.limit)));
    let mut lines = Vec::new();
    for rto in rtos.into_iter().take(DEADLINES) {
        let mut line = Limit { value: rto.from + rto.limit, label: deadline(report, rto, slide) };
        if line.value <= latest {
            // The label of an RTO with a clock of its own already has both times.
            let has_clock = report.objective(&rto.objective).is_some_and(|one| !scope::clock(one).is_empty());
            if !has_clock && rto.from > LATE * line.value {
                line.label += &format!(", counted from {}", time(rto.from));
            }
            lines.push(line);
        } else {
            slide.cautions.push(line.label);
        }
    }
    lines
}

/// `meets RTO 45 min (30 min from the decision)`. The verdict is that on all trials and starts of the failure.
fn deadline(report: &Report, rto: &RtoMark, slide: &mut Slide) -> String {
    let objective = report.objective(&rto.objective);
    let verb = slide.verb(rto.verdict, objective.is_some_and(|objective| report.is_conditional(objective)));
    let mut text = format!("{verb} RTO {}", time(rto.limit));
    let Some(objective) = objective else { return text };
    let clock = scope::clock(objective).trim_start_matches(',');
    if !clock.is_empty() {
        text = format!("{verb} RTO {} ({}{clock})", time(rto.from + rto.limit), time(rto.limit));
    }
    if let Some(subject) =
        objective.figure.as_ref().and_then(|id| id.measure.feature.as_ref().or(id.measure.only.as_ref()))
    {
        text += &format!(" for {}", truncate(&names::plain(report, &report.titled(subject)), 30));
    }
    if objective.verdict == Held::Missed && rto.verdict == Held::Met {
        slide.alert_named("another failure misses", &[format!("“{}”", truncate(&objective.name, 40))], Held::Missed);
    }
    text
}
