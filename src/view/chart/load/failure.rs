//! The chart `failure`: the interruption and its phases on a strip of time, and below it the servers of each place.

use super::phases;
use super::places::{Places, SERVICES, Servers};
use super::strip::Strip;
use super::tiles::Tiles;
use crate::chart::names;
use crate::chart::palette::{GRAY, SKY};
use crate::chart::request::Chart;
use crate::chart::slide::{BODY, Slide, first_brief};
use crate::chart::topology::style::Span;
use crate::failure::effects::Effects;
use crate::failure::how_often;
use crate::failure::phases::phases as recovery_phases;
use crate::failure::starts::other_starts;
use crate::format::terms::capitalized;
use hadr_results::effect::{FailureSummary, Form, Symptom, summarize_failures};
use hadr_results::failure::overload::PoolOverload;
use hadr_results::{Course, Redistribution};

/// In pixels: the times above the strip, and the strip.
const TIMES: f64 = 26.0;
const STRIP: f64 = 54.0;

impl Chart<'_> {
    /// The slide of `failure` and `timeline`. Its title has what users notice first, and its subtitle the rest.
    pub(super) fn impact_slide(&self, about: &str, summary: &FailureSummary) -> Slide {
        let report = self.report;
        let when = &summary.failure.name;
        let impact = summary.impact();
        let mut felt = Vec::new();
        let mut further = Vec::new();
        for (notice, phrase) in impact.notices.iter().zip(impact.phrases(Form::Clause)) {
            let phrase = names::plain(report, &report.titled(&phrase));
            if matches!(notice.symptom, Symptom::LosesWrites(_)) { further.push(phrase) } else { felt.push(phrase) }
        }
        let first = if felt.is_empty() { "no outage".into() } else { felt.remove(0) };
        let title = format!("{}: {first}", capitalized(&names::occasion(report, when)));
        let mut slide = self.failure_slide(title, about, when);
        if felt.first().is_some_and(|second| slide.extend_title(second)) {
            felt.remove(0);
        }
        slide.subtitle.extend(felt.into_iter().chain(further));
        slide.subtitle.extend(summary.failback.as_ref().map(|failback| capitalized(&failback.labeled())));
        slide.alert_overload(report, PoolOverload::all(report).iter().find(|overload| overload.when == *when));
        slide.cautions.extend(other_starts(report, summary));
        let effects = Effects::new(report, &summarize_failures(report));
        slide.notes.extend(how_often::of_row(&effects, summary));
        if summary.occurrence.per_year.is_some() {
            slide.explain_rates(report);
        }
        if report.has_outages_without_failure() {
            slide.cautions.push("not shown: outages without any failure".into());
        }
        slide
    }

    pub(super) fn one_failure(
        &self,
        course: &Course,
        load: &Redistribution,
        summary: &FailureSummary,
    ) -> Result<Vec<u8>, String> {
        let report = self.report;
        let strip = Strip::new(report, summary, &course.users);
        let mut waits = recovery_phases(report, load);
        waits.retain(|phase| summary.failback.as_ref().is_none_or(|failback| phase.from < failback.at));
        let slide = self.impact_slide("Service and servers", summary);
        let services = Places::new(report, load, SERVICES).rows.len();
        let draft = first_brief(services, &|services| {
            let tiles = Tiles { report, load, places: Places::new(report, load, services) };
            let mut slide = slide.clone();
            explain(&tiles.places, &mut slide);
            if !strip.is_to_scale(BODY.width()) {
                slide.cautions.push("the strip is not to scale".into());
            }
            let (mut draft, body) = slide.blank();
            let x = Span::new(body.left.into(), body.width());
            let y = Span::new(f64::from(body.top) + TIMES, STRIP);
            strip.draw(x, y, draft.paper());
            phases::draw(&waits, &|at| strip.x(at, x), y.to + 3.0, draft.paper());
            let top = y.to + if waits.is_empty() { 12.0 } else { phases::HEIGHT };
            tiles.draw(top, body.bottom.into(), draft.paper());
            Ok(draft)
        });
        draft?.picture(self.format)
    }
}

/// The legend of the tiles, and what they leave out.
fn explain(places: &Places, slide: &mut Slide) {
    let all = || places.rows.iter().flat_map(|(_, servers)| servers);
    if all().next().is_none() {
        slide.cautions.push("the result has no load of this failure".into());
    }
    let has_capacity = |servers: &Servers| servers.after.as_ref().is_some_and(|group| group.utilization.is_some());
    if all().any(|servers| has_capacity(servers) && servers.loads()[0] > 0.0) {
        slide.legend.push((GRAY, "load before".into()));
    }
    if all().any(Servers::gains_load) {
        slide.legend.push((SKY, "added load".into()));
    }
    slide.omit(places.hidden_rows.len() + places.hidden_columns.len());
}
