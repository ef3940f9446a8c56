//! The chart `load`: a bar for each pool, with its load before a failure and what the failure adds.

use super::rise::{Rise, rises};
use super::{VISIBLE, curves, movement};
use crate::chart::alerts::unmet_in;
use crate::chart::figures::{self, KeyFigure};
use crate::chart::letters::INK;
use crate::chart::limits::Limit;
use crate::chart::names;
use crate::chart::palette::{self, BLUE, GRAY, OCHER, VIOLET};
use crate::chart::request::Chart;
use crate::chart::rows::{Bar, Part, ROWS, Row, Rows, Unit};
use crate::chart::slide::{Label, Slide};
use crate::failure::load::is_host;
use crate::failure::{overload, scope};
use crate::format::terms::capitalized;
use hadr_core::value::Share;
use hadr_results::effect::FailureSummary;
use hadr_results::failure::overload::PoolOverload;
use hadr_results::{Held, Loss, Metric, Redistribution, Report, Verdict};
use hadr_scenario::without_place;

impl Chart<'_> {
    pub(super) fn servers(&self, load: &Redistribution, summary: &FailureSummary) -> Result<Vec<u8>, String> {
        let report = self.report;
        let rises = rises(report, load, summary);
        let Some(first) = rises.first() else { return self.without_rise(load, summary) };
        let [before, after] = first.texts();
        let finding = if first.after > VISIBLE * first.before {
            format!(", {} from {before} to {after}", first.name.with_verb(["goes", "go"]))
        } else {
            format!(", no load rises: {} at {after}", first.name.with_verb(["stays", "stay"]))
        };
        let about = match (first.has_capacity(), is_host(first.pool)) {
            (true, _) => "Load as a share of capacity",
            (false, true) => "Load per host",
            (false, false) => "Load per server",
        };
        let mut slide = self.failure_slide(&finding, about, &load.when);
        slide.noun = "pool";
        let mut overloads = PoolOverload::all(report);
        overloads.retain(|overload| overload.when == load.when);
        if let Some(collapse) = overloads.iter().find(|overload| overload.collapses && overload.pool == first.pool.pool)
        {
            slide.subtitle.push("the overload sustains itself".into());
            if collapse.duration.is_infinite() {
                slide.extend_title("no recovery");
            }
        } else {
            let inflow = load.moves.iter().find(|moved| moved.to.split('/').next() == Some(&first.pool.pool));
            let course = report.courses.iter().find(|course| course.when == load.when);
            slide.subtitle.extend(inflow.map(|moved| movement(report, load, course, moved)));
        }
        let mut lines = Vec::new();
        if first.has_capacity() {
            let limits =
                report.objectives.iter().filter(|objective| limits(report, objective, summary.failure, &rises));
            let lowest = limits.map(|objective| objective.limit).reduce(f64::min).filter(|limit| *limit != 1.0);
            lines.extend(lowest.map(|value| Limit { value, label: format!("limit {}", Share(value)) }));
            lines.push(Limit { value: 1.0, label: "capacity".into() });
        }
        if first.has_peak {
            slide.alert_overload(report, overloads.first());
            return curves::render(slide, &rises, load.repaired_at, &lines, self.format);
        }
        slide.legend = vec![(GRAY, "before".into()), (BLUE, "added".into())];
        if first.pool.stages.peak_is_brief {
            let peak = first.text(first.pool.stages.peak.pressure());
            slide.notes.push(format!("a brief peak of {peak} does not count"));
        }
        let rows = rises.iter().map(|rise| rise.row(report, &load.when, &overloads, &mut slide)).collect();
        Rows { lines, ..Rows::new(rows, if first.has_capacity() { Unit::Limits } else { Unit::Count }) }
            .render(&slide, self.format)
    }

    /// For a failure after which no pool has a load to draw: what users notice, and the servers that are left.
    fn without_rise(&self, load: &Redistribution, summary: &FailureSummary) -> Result<Vec<u8>, String> {
        let is_mixed = load.pools.iter().any(|pool| pool.has_mixed_units);
        let why = if is_mixed { "loads in different units have no sum" } else { "no server takes more load" };
        let mut slide = if !is_mixed && summary.interruption.down_for > 0.0 {
            self.impact_slide(&capitalized(why), summary)
        } else {
            self.failure_slide(&format!(", {why}"), "Load of the servers", &load.when)
        };
        slide.noun = "pool";
        let mut figures = Vec::new();
        for pool in load.pools.iter().take(ROWS) {
            let [before, after] = [pool.stages.before, pool.stages.during].map(|point| point.servers_up);
            figures.push(KeyFigure {
                value: Label {
                    text: format!("{after} of {}", before.max(after)),
                    color: if after == 0 { VIOLET } else { INK },
                },
                name: format!("{} up", names::pool(self.report, &pool.pool).bare),
                details: Vec::new(),
            });
        }
        slide.omit(load.pools.len() - figures.len());
        if figures.is_empty() {
            let value = Label { text: "0".into(), color: INK };
            figures.push(KeyFigure { value, name: "servers with more load".into(), details: Vec::new() });
        }
        slide.render(self.format, |area, body| figures::draw(area, body, &figures))
    }
}

/// Whether an objective limits the utilization of one of these pools in a failure.
fn limits(report: &Report, objective: &Verdict, failure: &Loss, rises: &[Rise]) -> bool {
    // The replay knows it exactly, and the objective only by the kind of the failure.
    let mut recorded = report.replay.iter().flat_map(|replay| &replay.recording.failures);
    let covers = match recorded.find(|one| one.when == failure.name).and_then(|one| one.judged_by.as_ref()) {
        Some(numbers) => numbers.iter().any(|number| report.objectives.get(*number as usize) == Some(objective)),
        None => scope::selects(objective, failure) || objective.when.as_ref() == Some(&failure.name),
    };
    let is_shown =
        |name: &str| rises.iter().any(|rise| [&rise.pool.pool, without_place(&rise.pool.pool)].contains(&name));
    let has_subject = objective.figure.as_ref().is_none_or(|id| {
        let subjects = id.measure.only.as_deref().or(id.measure.feature.as_deref());
        // Of the members of a service that it names, a result knows only the busiest.
        subjects.is_none_or(|subjects| subjects.split(", ").chain(id.of.as_deref()).any(is_shown))
    });
    objective.metric == Metric::Utilization && covers && has_subject
}

impl Rise<'_> {
    fn row(&self, report: &Report, when: &str, overloads: &[PoolOverload], slide: &mut Slide) -> Row {
        let [before, after] = self.texts();
        let value = if self.text(self.before) == after { after } else { format!("{before} → {after}") };
        let kept = self.before.min(self.after);
        let parts = vec![Part::new(0.0, kept, GRAY), Part::new(kept, self.after, BLUE)];
        let mut bar = Bar { parts, value, ..Bar::default() };
        let is_own = |objective: &Verdict| {
            objective.metric == Metric::Utilization
                && objective.figure.as_ref().is_some_and(|id| id.of.as_ref() == Some(&self.pool.pool))
        };
        let unmet = unmet_in(report, when).into_iter().find(|judged| is_own(judged.objective));
        let overload = overloads.iter().find(|overload| overload.pool == self.pool.pool);
        if let Some(overload) = overload {
            (bar.verdict, bar.color) = (overload::duration(overload).unwrap_or("over capacity".into()), Some(OCHER));
        } else if let Some(judged) = &unmet {
            bar.verdict = format!("{} the limit", slide.verb(judged.verdict, report.is_conditional(judged.objective)));
        }
        // A collapse is the cause of whatever its failure misses.
        let worst =
            unmet.or(unmet_in(report, when).first().copied().filter(|_| overload.is_some_and(|one| one.collapses)));
        bar.color = worst.map(|judged| palette::of_verdict(Some(judged.verdict))).or(bar.color);
        let verdict = unmet.map(|judged| judged.verdict).or(overload.map(|_| Held::Missed));
        Row { verdict, ..Row::new(self.name.bare.clone(), bar) }
    }
}
