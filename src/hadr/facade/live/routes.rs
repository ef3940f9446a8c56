//! Answers the requests of the interactive page. `player/types.js` describes the answers.
//!
//! Each route is a function of the same name. A route plans or requests jobs, which are studies of some [`Extent`] that
//! run in the background, and replies with their [`Outcome`]. A [`Ticket`] stands for an outcome that may not exist
//! yet. The routes are fixed, and none takes the name of a file or the text of a scenario.

use super::charts::Gallery;
use super::job::{Extent, Job};
use super::outcome::Outcome;
use super::query::{Choice, Query};
use super::reply::{Answer, Reply, Ticket, ready_ticket};
use super::scenario::Live;
use super::trial;
use super::workspace::{PlannedStudy, SavedResult, Workspace};
use hadr_core::phrase::quote;
use hadr_results::Report;
use hadr_view::chart::Format;
use serde_json::{Value, json};
use std::sync::Arc;

/// The number of designs that are studied in advance. A later design is studied only when it is selected.
const STUDIED_DESIGNS: usize = 12;
const PPTX: &str = "application/vnd.openxmlformats-officedocument.presentationml.presentation";

impl Workspace {
    /// Answers a request of the page. `query` is encoded as in a URL.
    pub fn answer(&mut self, route: &str, query: &str) -> Reply {
        let answer = match route {
            "study" => study,
            "replay" => replay,
            "command" => command,
            "controls" => controls,
            "replaced" => replaced,
            "fixes" => fixes,
            "charts" => all_charts,
            "chart" => chart,
            "slide" => slide,
            "deck" => deck,
            "report" => report,
            "workbook" => workbook,
            "result" => result,
            "stop" => stop,
            "resume" => resume,
            _ => return Reply::now(|| Ok(Answer::not_found())),
        };
        Query::parse(query).and_then(|query| answer(self, query)).unwrap_or_else(|reason| Reply::now(|| Err(reason)))
    }
}

/// Answers with the results of all designs so far, and plans the missing studies, beginning with the chosen design.
fn study(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    if let Some(saved) = &workspace.saved {
        return Ok(saved_study(saved));
    }
    let chosen = select(workspace, &query.choice)?;
    let model = chosen.model();
    let full_job = Job::study(model);
    let mut studies = Vec::new();
    for extent in planned_extents(workspace, &chosen, &query)? {
        studies.push(PlannedStudy { choice: query.choice.clone(), job: full_job.with_extent(extent) });
    }

    // Each design has a tab, which shows the verdicts of its full study.
    let mut tabs = Vec::new();
    for variant in workspace.scenario()?.model().designs().iter().map(|design| &design.name) {
        let mut key = full_job.key();
        if *variant != model.design().name {
            let choice = Choice { variant: variant.clone(), settings: Vec::new() };
            let job = Job::study(select(workspace, &choice)?.model());
            key = job.key();
            if tabs.len() < STUDIED_DESIGNS {
                studies.push(PlannedStudy { choice, job });
            }
        }
        tabs.push(tab(variant, workspace.outcome(&key).as_deref()));
    }
    workspace.plan(studies);

    // Each part of the answer comes from the most complete outcome that has that part.
    let outcome_of = |extent: Extent| workspace.outcome(&full_job.with_extent(extent).key());
    let full_study = workspace.outcome(&full_job.key());
    let final_estate = full_study.clone().or_else(|| outcome_of(Extent::Applications));
    let shown_estate = final_estate.clone().or_else(|| outcome_of(Extent::Preliminary));
    let early_verdicts = outcome_of(Extent::EarlyVerdicts).filter(|outcome| !outcome.has_failed);
    let verdicts = full_study.clone().or(early_verdicts);
    let design_in_file = select(workspace, &Choice { settings: Vec::new(), ..query.choice })?;
    let about = json!({
        "is_preliminary": final_estate.is_none(),
        "is_estate": final_estate.as_ref().map_or(model.names_applications(), |outcome| !outcome.estate.is_null()),
        "estate": shown_estate.as_ref().map(|outcome| &outcome.estate),
        "estate_doubts": shown_estate.as_ref().map(|outcome| &outcome.doubts),
        "title": model.design().scenario.title,
        "warnings": model.warnings().render(false),
        "tabs": tabs,
        "settings": Vec::from_iter(design_in_file.model().settings().iter().map(ToString::to_string)),
        "is_judged": full_study.is_some(),
        "lines": chosen.lines(verdicts.as_ref().map_or(&[], |outcome| &outcome.paths)),
        "service_lines": design_in_file.service_lines(),
    });
    Ok(study_reply(about, verdicts.or_else(|| outcome_of(Extent::Failures))))
}

/// Returns the studies to run for the chosen design. The quick ones come first, so that the page soon shows something.
fn planned_extents(workspace: &Workspace, chosen: &Live, query: &Query) -> Result<Vec<Extent>, String> {
    let model = chosen.model();
    // The table of applications alone is not enough if the headline must count annual objectives, or if the tabs of
    // several designs must show their verdicts.
    let needs_full_study =
        model.design().scenario.has_annual_objectives() || workspace.scenario()?.model().designs().len() > 1;
    if !model.names_applications() {
        Ok(vec![Extent::Failures, Extent::EarlyVerdicts, Extent::Verdicts])
    } else if query.is_of_applications && !needs_full_study {
        Ok(vec![Extent::Preliminary, Extent::Applications])
    } else {
        Ok(vec![Extent::Preliminary, Extent::Applications, Extent::Failures, Extent::Verdicts])
    }
}

/// Answers the route `study` for a saved result.
fn saved_study(SavedResult { title, settings, outcome }: &SavedResult) -> Reply {
    let about = json!({
        "title": title,
        "warnings": "",
        "tabs": [tab("", Some(outcome))],
        "is_estate": !outcome.estate.is_null(),
        "estate": outcome.estate,
        "is_judged": true,
        "settings": Vec::from_iter(settings.iter().map(ToString::to_string)),
        "lines": {},
        "service_lines": [],
    });
    study_reply(about, Some(Arc::clone(outcome)))
}

/// Describes the tab of a design. Its counts are null until the design has been studied.
fn tab(variant: &str, outcome: Option<&Outcome>) -> Value {
    let (tally, is_overloaded) = outcome.map(|outcome| (outcome.tally, outcome.is_overloaded)).unzip();
    let missed = outcome.map_or(0, |outcome| outcome.missed);
    json!({"variant": variant, "tally": tally, "missed": missed, "is_overloaded": is_overloaded})
}

/// Builds the reply of the route `study`. The outcome holds its documents as JSON text, which is inserted as it is.
fn study_reply(mut about: Value, outcome: Option<Arc<Outcome>>) -> Reply {
    Reply::now(move || {
        about["is_listed"] = json!(outcome.is_some());
        let outcome = outcome.unwrap_or_default();
        about["doubts"] = json!(outcome.doubts);
        let [document, explanation] = [&outcome.document, &outcome.explanation].map(or_null);
        // Callers rely on `explanation` being that of the full study, so an earlier one is sent as `early` instead.
        let (whole, early) = if about["is_judged"] == true { (explanation, "null") } else { ("null", explanation) };
        Ok(Answer::json(format!(r#"{{"about":{about},"document":{document},"explanation":{whole},"early":{early}}}"#)))
    })
}

/// Answers with the replay of one failure, from a finished study if that has it.
fn replay(workspace: &mut Workspace, Query { choice, when, .. }: Query) -> Result<Reply, String> {
    let job = Job::study(select(workspace, &choice)?.model());
    let studied = [Extent::Verdicts, Extent::EarlyVerdicts, Extent::Failures]
        .map(|extent| workspace.outcome(&job.key_of(&extent)));
    let ticket = match studied.into_iter().flatten().find(|outcome| outcome.failures.contains(&when)) {
        Some(outcome) => ready_ticket(outcome),
        None => workspace.request(job.with_extent(Extent::Failure(when.clone())))?,
    };
    Ok(Reply::after(ticket, move |Outcome { failures, doubts, document, .. }| {
        if failures.is_empty() {
            let unknown = || format!("this design has no failure {}", quote(&when));
            return Err(doubts.first().cloned().unwrap_or_else(unknown));
        }
        Ok(Answer::json(format!(r#"{{"doubts":{},"document":{}}}"#, json!(doubts), or_null(document))))
    }))
}

/// Answers with the command line that prints the timeline of the chosen failure.
fn command(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    let design = select(workspace, &query.choice)?;
    Ok(Reply::now(move || Ok(Answer::json(json!({"command": design.command(&query.when)})))))
}

/// Answers with the controls of the design as the file has it.
fn controls(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    let design = select(workspace, &Choice { settings: Vec::new(), ..query.choice })?;
    Ok(Reply::now(move || Ok(Answer::json(design.controls()))))
}

/// Answers with a digest for each setting that the user is trying. It identifies the value that the setting replaces.
fn replaced(workspace: &mut Workspace, Query { choice, .. }: Query) -> Result<Reply, String> {
    let in_file = workspace.scenario()?.select(&choice.variant, &[]).ok();
    Ok(Reply::now(move || {
        let digests = choice.settings.iter().map(|setting| trial::replaced(in_file.as_ref()?, setting));
        Ok(Answer::json(json!({"has_design": in_file.is_some(), "digests": Vec::from_iter(digests)})))
    }))
}

fn fixes(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    let extent = if query.is_of_candidates {
        Extent::EstateCandidates
    } else if query.is_of_applications {
        Extent::EstateFixes
    } else {
        Extent::Fixes(query.objective)
    };
    let job = Job::for_text(select(workspace, &query.choice)?.model(), extent);
    Ok(Reply::after(workspace.request(job)?, |outcome| Ok(Answer::json(or_null(&outcome.explanation)))))
}

fn all_charts(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    draw(workspace, query, |gallery| Ok(Answer::json(gallery.all())))
}

fn chart(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    draw(workspace, query, |gallery| Ok(Answer::new("image/png", gallery.picture(Format::Png)?)))
}

fn slide(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    draw(workspace, query, |gallery| Ok(Answer::new(PPTX, gallery.picture(Format::Pptx)?)))
}

/// Answers with the deck of the chosen design, like any download. A changed list gets that of its changes instead.
fn deck(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    let is_document = request_original(workspace, &query)?.is_none();
    draw(workspace, Query { is_document, ..query }, |gallery| Ok(Answer::new(PPTX, gallery.deck()?)))
}

/// Requests the studies that the charts need, and renders the gallery once all have ended.
fn draw(
    workspace: &mut Workspace,
    query: Query,
    render: fn(&Gallery) -> Result<Answer, String>,
) -> Result<Reply, String> {
    let original = request_original(workspace, &query)?;
    let ticket = if query.is_of_applications {
        request_applications(workspace, &select(workspace, &query.choice)?)?
    } else {
        request_study(workspace, &query)?
    };
    let failure = request_unlisted_failure(workspace, &query)?;
    let comparison = request_comparison(workspace, &query)?;
    let awaited = Vec::from_iter(original.iter().chain(&failure).chain(&comparison).cloned());
    let mut reply = Reply::after(ticket, move |outcome| {
        render(&Gallery {
            report: outcome.report()?,
            before: report_of(original)?,
            of_failure: report_of(failure)?,
            of_file: report_of(comparison)?,
            query,
        })
    });
    reply.awaited.extend(awaited);
    Ok(reply)
}

/// Returns the report of a job, or `None` if the job was not needed, or has ended without a result.
fn report_of(ticket: Option<Ticket>) -> Result<Option<Report>, String> {
    let outcome = ticket.and_then(|ticket| ticket.get()?.clone()).filter(|outcome| !outcome.has_failed);
    outcome.map(|outcome| outcome.report()).transpose()
}

/// Requests the study of all designs, for the charts that compare them. Returns `None` unless the query asks for those
/// charts and chooses a variant, whose own study has no other design.
fn request_comparison(workspace: &mut Workspace, query: &Query) -> Result<Option<Ticket>, String> {
    let is_plain_variant = !query.choice.variant.is_empty() && query.choice.settings.is_empty();
    if !query.compares_designs || !is_plain_variant {
        return Ok(None);
    }
    request_study(workspace, &Query { compares_designs: true, ..Query::default() }).map(Some)
}

/// Requests the failure that the charts are to show. Returns `None` if the study of the chosen design lists it.
fn request_unlisted_failure(workspace: &mut Workspace, query: &Query) -> Result<Option<Ticket>, String> {
    if query.when.is_empty() || workspace.saved.is_some() {
        return Ok(None);
    }
    let job = Job::study(select(workspace, &query.choice)?.model());
    if workspace.outcome(&job.key()).is_some_and(|study| study.listed.contains(&query.when)) {
        return Ok(None);
    }
    workspace.request(job.with_extent(Extent::JudgedFailure(query.when.clone()))).map(Some)
}

/// Requests the study of the applications before the plan's changes, for a chart that compares before and after.
/// Returns `None` unless the original scenario lists applications, and the chosen design differs from it.
fn request_original(workspace: &mut Workspace, query: &Query) -> Result<Option<Ticket>, String> {
    let Some(original) = workspace.original.as_ref().filter(|original| original.model().names_applications()) else {
        return Ok(None);
    };
    let baseline = original.select("", &[]).map_err(|error| error.to_string())?;
    let chosen = select(workspace, &query.choice)?;
    if query.compares_designs || Job::study(baseline.model()).key() == Job::study(chosen.model()).key() {
        return Ok(None);
    }
    request_applications(workspace, &baseline).map(Some)
}

fn request_applications(workspace: &mut Workspace, design: &Live) -> Result<Ticket, String> {
    workspace.request(Job::study(design.model()).with_extent(Extent::Applications))
}

fn report(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    download(workspace, query, |outcome| Ok(Answer::new("text/html", hadr_view::page(&outcome.report()?))))
}

fn workbook(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
    download(workspace, query, |outcome| Ok(Answer::new(XLSX, hadr_view::workbook(&outcome.report()?)?)))
}

fn result(workspace: &mut Workspace, query: Query) -> Result<Reply, String> {
    download(workspace, query, |outcome| Ok(Answer::json(outcome.result())))
}

fn stop(workspace: &mut Workspace, _: Query) -> Result<Reply, String> {
    workspace.stop();
    Ok(Reply::now(|| Ok(Answer::json("{}"))))
}

fn resume(workspace: &mut Workspace, _: Query) -> Result<Reply, String> {
    workspace.resume();
    Ok(Reply::now(|| Ok(Answer::json("{}"))))
}

fn download(
    workspace: &mut Workspace,
    query: Query,
    render: fn(&Outcome) -> Result<Answer, String>,
) -> Result<Reply, String> {
    Ok(Reply::after(request_study(workspace, &Query { is_document: true, ..query })?, render))
}

/// Requests the full study of the chosen design. For a document or a comparison, that of the baseline also covers the
/// variants, as `hadr run` does.
fn request_study(workspace: &mut Workspace, query: &Query) -> Result<Ticket, String> {
    if let Some(SavedResult { outcome, .. }) = &workspace.saved {
        return Ok(ready_ticket(Arc::clone(outcome)));
    }
    let is_of_file = (query.is_document || query.compares_designs) && query.choice.is_plain_baseline();
    let scenario = if is_of_file { workspace.scenario()? } else { select(workspace, &query.choice)? };
    let job = Job::study(scenario.model());
    let cites_this_text = workspace.outcome(&job.key()).is_some_and(|known| known.text_digest == job.text_digest());
    // A document cites line numbers, which even a new comment can shift. So it needs a study of exactly this text. A
    // comparison shares that study.
    if (query.is_document || is_of_file) && !cites_this_text {
        return workspace.request(Job::for_text(scenario.model(), Extent::Verdicts));
    }
    workspace.request(job)
}

fn select(workspace: &Workspace, choice: &Choice) -> Result<Live, String> {
    workspace.scenario()?.select(&choice.variant, &choice.settings).map_err(|error| error.to_string())
}

fn or_null(json: &Option<String>) -> &str {
    json.as_deref().unwrap_or("null")
}
