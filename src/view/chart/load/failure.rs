//! The chart `failure`: the interruption on a strip of time, and below it the servers of each place.

use super::places::{Places, Servers};
use super::strip::Strip;
use super::tiles::Tiles;
use crate::chart::names;
use crate::chart::palette::{GRAY, OCHER, SKY};
use crate::chart::request::Chart;
use crate::chart::slide::{BODY, Slide};
use crate::chart::topology::style::Span;
use crate::failure::effects::Effects;
use crate::failure::how_often;
use crate::failure::starts::at_other_starts;
use hadr_core::phrase::plural;
use hadr_core::seconds::YEAR;
use hadr_core::value;
use hadr_results::effect::{
    Failback, FailureAccount, FailureSummary, Form, Onset, Starts, Symptom, summarize_failures,
};
use hadr_results::failure::overload::PoolOverload;
use hadr_results::{Course, Kind, Redistribution, Report};
use std::mem::discriminant;

/// In pixels: the times above the strip, and the strip.
const TIMES: f64 = 26.0;
const STRIP: f64 = 54.0;

impl Chart<'_> {
    /// The slide of `failure` and `timeline`. Its title has what users notice first, and its subtitle the rest.
    pub(super) fn impact_slide(&self, about: &str, summary: &FailureSummary) -> Slide {
        let report = self.report;
        let when = &summary.failure.name;
        let mut impact = summary.impact();
        // The picture shows when an outage begins.
        if let Symptom::Down { onset: onset @ Onset::After(_), .. } = &mut impact.symptoms[0].symptom {
            *onset = Onset::AtOnce;
        }
        let other_starts = at_other_starts(report, summary);
        let account = if other_starts.is_some() { FailureAccount::find(report, when) } else { None };
        let mut varying = Vec::from_iter(account.iter().flat_map(|account| &account.impact.symptoms));
        varying.retain(|notice| !matches!(notice.starts, Starts::Usual));
        let mut felt = Vec::new();
        let mut further = Vec::new();
        for (notice, phrase) in impact.symptoms.iter().zip(impact.phrases(Form::Clause)) {
            // The alert on the other starts has this figure too, and alone it would mislead.
            if !felt.is_empty()
                && varying.iter().any(|other| discriminant(&other.symptom) == discriminant(&notice.symptom))
            {
                continue;
            }
            let phrase = names::plain(report, &report.titled(&phrase));
            if matches!(notice.symptom, Symptom::LosesWrites(_)) { further.push(phrase) } else { felt.push(phrase) }
        }
        let first = if felt.is_empty() { "no outage".into() } else { felt.remove(0) };
        let mut slide = self.failure_slide(&format!(": {first}"), about, when);
        if felt.first().is_some_and(|second| slide.extend_title(second)) {
            felt.remove(0);
        }
        slide.subtitle.extend(felt.into_iter().chain(further));
        slide.alert_overload(report, PoolOverload::all(report).iter().find(|overload| overload.when == *when));
        if let Some(phrases) = other_starts {
            slide.alert(format!("by time of failure: {phrases}"), OCHER);
        }
        slide.notes.extend(summary.failback.as_ref().map(Failback::labeled));
        let effects = Effects::new(report, &summarize_failures(report));
        if let Some(how_often) = how_often::of_row(&effects, summary) {
            let rates = if has_default_rate(report, summary) { ", with default failure rates" } else { "" };
            slide.notes.push(format!("expected {how_often}{rates}"));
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
        let mut slide = self.impact_slide("Outage and load per server", summary);
        slide.noun = "service";
        let tiles = Tiles { report, load, course, places: Places::new(report, load) };
        explain(&tiles.places, &mut slide);
        if !strip.is_to_scale(BODY.width()) {
            slide.cautions.push("the strip is not to scale".into());
        }
        let (mut draft, body) = slide.blank();
        let x = Span::new(body.left.into(), body.width());
        let y = Span::new(f64::from(body.top) + TIMES, STRIP);
        strip.draw(x, y, draft.paper());
        tiles.draw(y.to + 12.0, body.bottom.into(), draft.paper());
        draft.picture(self.format)
    }
}

/// Whether the rate of this failure is the default for its kind, which other components of that kind may also use.
fn has_default_rate(report: &Report, summary: &FailureSummary) -> bool {
    let path = match summary.failure.kind {
        Kind::Site => "assume.site.mtbf",
        Kind::Zone => "assume.zone.mtbf",
        Kind::Link => "assume.link.mtbf",
        Kind::Instance | Kind::Leader => "assume.server.mtbf",
        _ => return false,
    };
    let Some(default) = report.assumed.iter().find(|one| one.path == path) else { return false };
    let rates = default.value.parse::<value::Span>().ok().zip(summary.occurrence.per_year);
    rates.is_none_or(|(mtbf, per_year)| (per_year * mtbf.0 / YEAR - 1.0).abs() < 0.01)
}

/// The legend of the tiles, and what they leave out.
fn explain(places: &Places, slide: &mut Slide) {
    let all = || places.rows.iter().flat_map(|(_, servers)| servers);
    if all().next().is_none() {
        slide.cautions.push("the result has no load of this failure".into());
    }
    let has_capacity = |servers: &Servers| servers.after.as_ref().is_some_and(|group| group.utilization.is_some());
    if all().any(|servers| has_capacity(servers) && servers.is_up() && servers.loads()[0] > 0.0) {
        slide.legend.push((GRAY, "load before".into()));
    }
    if all().any(Servers::gains_load) {
        slide.legend.push((SKY, "added load".into()));
    }
    slide.omit(places.hidden_rows.len());
    if !places.hidden_columns.is_empty() {
        slide.cautions.push(format!("{} not shown", plural(places.hidden_columns.len(), "more place")));
    }
}
