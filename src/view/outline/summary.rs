//! Builds the first page of a document: the conclusion, the verdicts, the top risks and the key assumptions.
//!
//! A report on many applications, called an estate, also gets a table of those applications and its open questions.

use super::{conclusion, has_own_study, is_run, risks, sensitivity_of};
use crate::annual::{data_risk, outages, sampling, year};
use crate::designs::recommendation::{recommendation, tradeoff};
use crate::designs::variants;
use crate::failure::alike::fold_places;
use crate::failure::timeline::impact_sentence;
use crate::format::block::{Block, Detail, Setting};
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::open_questions::AskedQuestion;
use crate::objective::summary::{Judgment, Summary};
use crate::objective::{applications, objectives, questions};
use crate::studies::capacity;
use crate::summary::assumed;
use crate::summary::title::{inventory, reliability_warnings};
use crate::topology::single_point_names;
use hadr_core::phrase::{plural, some_of};
use hadr_results::effect::FailureSummary;
use hadr_results::estate;
use hadr_results::failure::label::site;
use hadr_results::{Assumption, Kind, Loss, Report};

/// The hint on where a document has the rows that its table of failures leaves out.
pub(crate) const ALL_FAILURES: &str = "see “Failures”";

// These limits keep the summary on one printed page. Later sections are complete.
const RISKS: usize = 6;
const NAMES: usize = 5;
const FINDINGS: usize = 3;
const ASSUMPTIONS: usize = 6;

/// Returns the blocks with which a document opens: the verdict, what qualifies it, the objectives, the failures,
/// the designs and the open questions.
pub(crate) fn opening(report: &Report, summary: &Summary, detail: Detail) -> Vec<Block> {
    let mut blocks = capacity_result(report);
    for text in [report.question.clone(), applications::sites(report), inventory(report)].into_iter().flatten() {
        blocks.push(Block::Paragraph(Ink::Faint, text));
    }
    let headline = conclusion::of_stress(report).unwrap_or_else(|| summary.headline.text() + ".");
    blocks.push(Block::Verdict { ink: summary.headline.ink(), headline, detail: conclusion::detail(report, summary) });
    blocks.extend(estate::unread(report).map(|line| Block::Paragraph(Ink::Doubtful, line)));
    if let Some(estate) = &summary.estate {
        blocks.push(Block::Table(applications::table(
            &estate.applications,
            &estate.headline,
            detail.rows(usize::MAX),
            detail,
        )));
        blocks.extend(Block::list(estate.notes(report)));
    }
    blocks.extend(limitations(report, summary));
    if let Some(estate) = &summary.estate {
        blocks.extend(questions::asked(&estate.questions, "see “Sources and assumptions”").map(Block::Table));
        blocks.extend(applications::details(&estate.applications, detail.rows(usize::MAX)).map(Block::Table));
    }
    blocks.extend(other_designs(report));
    blocks.extend(summary.downtime_basis.clone().map(|text| Block::Paragraph(Ink::Plain, text)));
    blocks.extend(scope(report).map(|text| Block::Paragraph(Ink::Faint, text)));
    let caveats = sampling::doubts(report);
    if !caveats.is_empty() {
        blocks.push(Block::Warning(caveats.join(" ")));
    }
    blocks.extend(summary.downtime_doubts.iter().cloned().map(Block::Warning));
    let listed = summary.listed(report);
    if !listed.is_empty() {
        blocks.push(Block::Table(objective_table(report, &listed)));
    }
    blocks.extend(summary.effects(report, ALL_FAILURES).map(Block::Table));
    blocks.extend(design_grid(report).map(Block::Table));
    for question in summary.questions.iter().chain(&questions_of_variants(report, summary)) {
        blocks.extend(question.blocks(report));
    }
    blocks
}

/// Returns the grid of the designs, if the report compares a few named ones and has no study of its own.
pub(crate) fn design_grid(report: &Report) -> Option<Table> {
    let is_sensitivity = report.comparison.as_ref().and_then(sensitivity_of).is_some();
    if has_own_study(report) || is_sensitivity { None } else { variants::whole_grid(report) }
}

/// Returns the open questions that only the variants of a run have.
pub(crate) fn questions_of_variants<'a>(report: &'a Report, summary: &Summary) -> Vec<AskedQuestion<'a>> {
    if is_run(report) { variants::open_questions(report, &summary.questions) } else { Vec::new() }
}

fn objective_table(report: &Report, judgments: &[Judgment]) -> Table {
    let mut table = Table::text(&["OBJECTIVES", "verdict", "result", "worst case", "missed in", "note"]);
    for Judgment { objective, basis, caveats, .. } in judgments {
        let (word, ink) = terms::verdict(objective.verdict);
        // The result and the caveats of an agreement say how often it is missed.
        let has_contract = report.contract(objective).is_some();
        let missed_in = if has_contract || !objective.is_annual() {
            String::new()
        } else {
            objectives::breaches(report, &objective.name)
        };
        let mut notes: Vec<String> = basis.iter().chain(caveats).cloned().collect();
        notes.extend(outages::in_hours(report, objective));
        table.row(vec![
            format!("  {}", report.titled(&objective.name)).into(),
            Cell::new(word, ink),
            objectives::result(report, objective).into(),
            objectives::worst_case(report, objective).unwrap_or_default().into(),
            missed_in.into(),
            notes.join("; ").into(),
        ]);
    }
    for note in objectives::frequencies(report).into_iter().chain(objectives::statistic(report)) {
        table.note(&note);
    }
    table
}

/// Returns the rest of the first page: the top risks and the key assumptions.
pub(super) fn blocks(report: &Report, summaries: &[FailureSummary]) -> Vec<Block> {
    let mut blocks = top_risks(report, summaries);
    blocks.extend(assumptions(report));
    blocks
}

/// Returns what a capacity study found, and the heading of the design that it proposes.
pub fn capacity_result(report: &Report) -> Vec<Block> {
    let mut blocks = Vec::new();
    if let Some(result) = &report.capacity {
        let headline = capacity::headline(report, result) + ".";
        blocks.push(Block::Verdict { ink: Ink::Plain, headline, detail: capacity::notes(result).join(" ") });
        if !result.settings.is_empty() {
            blocks.push(Block::Heading(capacity::proposal(report)));
        }
    }
    blocks
}

/// Returns the notes of the summary, and the reasons why the run may be unreliable.
pub fn limitations(report: &Report, summary: &Summary) -> Vec<Block> {
    let mut blocks = Vec::new();
    for note in &summary.notes {
        blocks.push(Block::Verdict { ink: Ink::Doubtful, headline: String::new(), detail: note.text.clone() });
    }
    for warning in reliability_warnings(report) {
        blocks.push(Block::Verdict { ink: warning.ink, headline: String::new(), detail: warning.text });
    }
    blocks
}

/// Says how many of the compared designs fail, which one to choose, and what that gives up.
pub fn other_designs(report: &Report) -> Option<Block> {
    let failing = conclusion::failing_designs(report);
    let ink = if failing.is_some() { Ink::Doubtful } else { Ink::Plain };
    let mut sentences = Vec::from_iter(failing);
    // If all designs fail, the first sentence already says that none meets the objectives.
    if let Some(choice) = recommendation(report).first()
        && !conclusion::all_designs_fail(report)
    {
        sentences.push(format!("{}.", choice.trim_end_matches('.')));
    }
    sentences.extend(tradeoff(report));
    (!sentences.is_empty()).then(|| Block::Verdict { ink, headline: String::new(), detail: sentences.join(" ") })
}

/// Says what the annual figures do not cover.
pub fn scope(report: &Report) -> Option<String> {
    match terms::omitted_causes(report) {
        Some(causes) => Some(format!("Annual downtime counts only what the scenario describes; {causes}.")),
        None => report.downtime().is_empty().then(|| "Availability was not estimated.".into()),
    }
}

fn top_risks(report: &Report, summaries: &[FailureSummary]) -> Vec<Block> {
    let causes = risks::table(report, RISKS);
    let mut items: Vec<String> = report.repeated.totals.iter().map(year::total_sentence).collect();
    items.extend(single_points(report));
    items.extend(data_risk::sentence(report));
    items.extend(total_data_loss(report));
    items.extend(worst_incident(report, summaries));
    items.extend(report.risk_statements().take(FINDINGS).map(String::from));
    let mut blocks: Vec<Block> = causes.map(Block::Table).into_iter().chain(Block::list(items)).collect();
    if !blocks.is_empty() {
        blocks.insert(0, Block::Heading("Top risks".into()));
    }
    blocks
}

/// Words the worst scripted incident. An incident has no rate, so it is not among the causes of annual downtime.
fn worst_incident(report: &Report, summaries: &[FailureSummary]) -> Option<String> {
    let is_scripted =
        |failure: &Loss| failure.kind == Kind::Incident && !failure.is_maintenance() && !failure.is_sequence();
    let worst = summaries.iter().find(|summary| is_scripted(summary.failure) && summary.has_impact())?;
    Some(format!("The worst scripted incident is {}", impact_sentence(report, worst)))
}

fn single_points(report: &Report) -> Option<String> {
    let points = report.topology.as_ref()?.single_points.iter().filter(|point| !report.is_short_of_capacity(point));
    let (buffered, immediate): (Vec<_>, Vec<_>) = points.cloned().partition(|point| report.is_buffered(point));
    let mut lists = Vec::new();
    for (condition, points) in [("", immediate), ("once a backlog is full, ", buffered)] {
        if !points.is_empty() {
            lists.push(format!("{condition}{}", terms::names(report, fold_places(single_point_names(&points)), NAMES)));
        }
    }
    (!lists.is_empty()).then(|| format!("Single points of failure: {}", lists.join("; ")))
}

/// Names the sites whose destruction would leave no copy of some data.
fn total_data_loss(report: &Report) -> Option<String> {
    let mut sites = Vec::new();
    for disaster in &report.disasters {
        let lost = disaster.services.iter().filter(|loss| loss.mean.is_infinite());
        let services: Vec<&str> = lost.map(|loss| &*loss.service).collect();
        if !services.is_empty() {
            let label = report.repeated.site_label(&disaster.site);
            sites.push(format!("{} ({})", site(report, &label), terms::names(report, services, NAMES)));
        }
    }
    (!sites.is_empty()).then(|| format!("Total data loss if a site is destroyed: {}", some_of(sites, NAMES)))
}

/// The kinds of key assumption, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum AssumptionRank {
    DecidesResult,
    PersonWhoActs,
    SiteFailure,
    ZoneFailure,
    ServerFailure,
    LinkFailure,
}

/// Returns the rank of a key assumption, or `None` for any other assumption.
fn rank(report: &Report, assumption: &Assumption) -> Option<AssumptionRank> {
    if assumption.decides {
        return Some(AssumptionRank::DecidesResult);
    }
    let acts = |person: &str| report.rows.iter().any(|row| row.is_step_of(person));
    let fails = |kinds: &[Kind]| report.losses.iter().any(|loss| kinds.contains(&loss.kind));
    let path: Vec<&str> = assumption.path.split('.').collect();
    match path[..] {
        ["people", person, _] if acts(person) => Some(AssumptionRank::PersonWhoActs),
        ["assume", "site", _] => Some(AssumptionRank::SiteFailure),
        ["assume", "zone", _] if fails(&[Kind::Zone]) => Some(AssumptionRank::ZoneFailure),
        ["assume", "server", _] if fails(&[Kind::Instance, Kind::Leader]) => Some(AssumptionRank::ServerFailure),
        ["assume", "link", _] if fails(&[Kind::Link]) => Some(AssumptionRank::LinkFailure),
        _ => None,
    }
}

/// Returns the most important defaults: those that decide a result, then the response times of people who act, and then
/// the rates of what can fail.
pub(crate) fn key_assumptions(report: &Report) -> Vec<&Assumption> {
    let mut ranked = Vec::from_iter(report.assumed.iter().filter(|assumption| rank(report, assumption).is_some()));
    if estate::is_estate(report) {
        // An assumption that one of the estate's questions asks about is not repeated here.
        let questions = estate::questions(report);
        ranked.retain(|assumption| !questions.iter().any(|question| question.paths.contains(&assumption.path)));
    }
    ranked.sort_by_key(|assumption| rank(report, assumption));
    ranked.truncate(ASSUMPTIONS);
    ranked
}

/// Words the most important defaults.
fn key_settings(report: &Report) -> Vec<Setting> {
    let mut settings = Vec::new();
    for assumption in key_assumptions(report) {
        let origin = if assumption.assumed { "assumed" } else { "default" };
        let value =
            if assumption.value == "null" { "not set".into() } else { assumption.value.replace(['{', '}'], "") };
        settings.push(Setting { name: report.titled(&terms::parameter(&assumption.path)), value, origin });
    }
    settings
}

fn assumptions(report: &Report) -> Vec<Block> {
    let settings = key_settings(report);
    let count = match report.assumed.len() {
        0 => assumed::NONE.into(),
        count => format!("The scenario uses {}: see “Sources and assumptions”.", plural(count, "default")),
    };
    let mut blocks = vec![Block::Heading("Key assumptions".into())];
    if !settings.is_empty() {
        blocks.push(Block::Settings(settings));
    }
    blocks.push(Block::Paragraph(Ink::Faint, count));
    blocks
}
