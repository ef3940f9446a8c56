//! One figure of several designs, as a bar for each.

use super::contender::{Contender, against_target, key_to_marks, marked};
use super::limits::Limit;
use super::palette::{self, BLUE};
use super::rows::{Bar, Row, Rows, Unit};
use super::slide::Slide;
use hadr_results::comparison::series::Series;
use hadr_results::{Held, Metric, Report};

/// A bar beyond so many times its limit is broken.
const LONGEST: f64 = 5.0;

/// A row for each design that has the figure. What else rules a design out is below its name.
pub(super) fn of_series(report: &Report, designs: &[Contender], series: &Series, slide: &mut Slide) -> Rows<'static> {
    let line = limit(report, series);
    let mut rows = Vec::new();
    for (design, point) in designs.iter().zip(&series.points) {
        let Some(point) = point else { continue };
        let [value, low, high] = point.figure.extent().map(|value| length(series, value));
        let own_limit = point.limit().map(|limit| length(series, limit));
        let mut bar =
            Bar { limit: own_limit.filter(|_| line.is_none()), ..Bar::new(value, BLUE, marked(series, point)) };
        if series.measure.is_estimated() && own_limit.is_some_and(|limit| (low..high).contains(&limit)) {
            bar.interval = Some((low, high));
        }
        let objective = point.objective.as_ref();
        if let Some(held) = against_target(series, point).filter(|_| series.objective().is_some()) {
            let is_conditional = objective.is_some_and(|one| design.card.standing.conditional.contains(&one.name));
            bar.verdict = slide.verb(held, is_conditional).into();
            // A design that something else rules out must not look like a pass.
            let is_ruled_out = held == Held::Met && design.obstacle(report, objective).is_some();
            if is_ruled_out {
                bar.verdict += " this one";
            }
            bar.parts[0].color = palette::of_verdict((!is_ruled_out).then_some(held));
            bar.color = Some(bar.parts[0].color);
        }
        let row = Row { remark: design.worst_backup_age(report, objective), ..Row::new(design.title.clone(), bar) };
        rows.push(Row { details: design.details(report, objective), is_bold: design.is_best, ..row });
    }
    slide.cautions.extend(key_to_marks([series]));
    let longest = line.iter().map(|line| LONGEST * line.value).find(|longest| *longest > 0.0);
    Rows { lines: Vec::from_iter(line), longest: longest.unwrap_or(f64::INFINITY), ..Rows::new(rows, unit(series)) }
}

/// A value of a series in its `unit`.
pub(super) fn length(series: &Series, value: f64) -> f64 {
    if series.is_weighted() { value } else { series.measure.seconds(value) }
}

pub(super) fn unit(series: &Series) -> Unit<'static> {
    match series.measure.metric {
        Metric::Utilization => Unit::Limits,
        Metric::Breach => Unit::Share,
        _ if series.is_weighted() => Unit::Share,
        _ if series.measure.is_frequency() => Unit::PerYear,
        _ => Unit::Seconds,
    }
}

/// The limit that all designs share, in the `unit` of the series.
pub(super) fn limit(report: &Report, series: &Series) -> Option<Limit> {
    let limit = Limit::shared(report, series)?;
    let is_downtime = series.measure.is_annual() && !series.is_weighted();
    Some(if is_downtime { Limit::allowance(&series.measure, limit.value) } else { limit })
}
