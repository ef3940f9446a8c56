//! The first screen: whether the design passes, what each failure does, the objectives, and the annual downtime.

use super::bars::{badge, gauge, share_of_limit};
use super::{applications, impact, pictures};
use crate::annual::{outages, sampling};
use crate::designs::sweep::swept_values;
use crate::failure::effects::Effects;
use crate::format::basis::{self, Keys};
use crate::format::block::Block;
use crate::format::markup::Backticks;
use crate::format::table::Table;
use crate::format::terms;
use crate::objective::applications::sites;
use crate::objective::open_questions::AskedQuestion;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::{Judgment, Summary};
use crate::objective::{objectives, verdicts};
use crate::outline::{conclusion, is_run, summary};
use crate::summary::title;
use hadr_core::numerals::number;
use hadr_core::phrase::{one_line, plural};
use hadr_results::estate::{is_estate, unread};
use hadr_results::{Held, Metric, Report, Verdict};
use maud::{Html, html};

/// More rows than this fill the column of the objectives, so the downtime goes to the other.
const FULL_COLUMN: usize = 8;
/// The height of a missed objective with its reason, in rows.
const ROWS_OF_MISS: usize = 3;
/// Of more than [`FULL_COLUMN`] objectives, passes without a caveat are shown only up to this row.
const SHORT_LIST: usize = 5;

/// Renders the first screen. `blocks` writes the statements that it shares with the other formats.
pub(super) fn first_screen(report: &Report, backticks: Backticks, blocks: impl Fn(&[Block]) -> Html) -> Html {
    let summary = Summary::with_questions(report, RemarkSelection::All);
    let status = summary.headline.verdict.map(summary.headline.word);
    let headline = conclusion::of_stress(report).unwrap_or_else(|| tally(report, &summary));
    let design = swept_values(report).map(|values| format!("This design: {values}"));
    let context = [report.question.clone(), design, sites(report), title::inventory(report)];
    let context: Vec<String> = context.into_iter().flatten().collect();
    let choice = summary::other_designs(report).map_or_default(|choice| blocks(&[choice]));
    let limitations = blocks(&summary::limitations(report, &summary));
    html! {
        (blocks(&summary::capacity_result(report)))
        h2.conclusion { @if let Some(status) = status { (badge(status)) " " } span { (backticks.html(headline.trim_end_matches('.'))) } }
        @if let Some(line) = terms::overrides(report) { p.doubtful #overrides { (line) } }
        @if let Some(line) = unread(report) { p.doubtful { (line) } }
        @if let Some(estate) = &summary.estate { p { (estate.detail()) } }
        @if !context.is_empty() { p.faint { (backticks.html(&context.join(" · "))) } }
        @match &summary.estate {
            Some(estate) => (applications::panels(report, estate, &limitations, backticks)),
            None => (limitations),
        }
        (answers(report, &summary, &choice, backticks))
    }
}

/// Words the headline. That of a run also names any single point of failure, as in the terminal.
fn tally(report: &Report, summary: &Summary) -> String {
    let tally = &summary.headline.tally;
    if summary.estate.is_some() || !is_run(report) {
        return tally.clone();
    }
    match Effects::new(report, &summary.failures).single_points() {
        Some(points) => format!("{tally}. {points}"),
        None => tally.clone(),
    }
}

/// Renders the panels, in rows of two columns. `choice` says which of several designs to take.
fn answers(report: &Report, summary: &Summary, choice: &Html, backticks: Backticks) -> Html {
    let designs = summary::design_grid(report).map(|grid| designs(&grid, choice, backticks));
    // Without objectives, the grid has no verdicts, and the chart shows best how the designs differ.
    let has_verdicts = designs.is_some() && !report.objectives.is_empty();
    let chart = if has_verdicts { pictures::of_estate(report) } else { pictures::of_study(report) };
    let has_picture = chart.is_some();

    let listed = summary.listed(report);
    let misses = listed.iter().filter(|judgment| judgment.objective.verdict == Held::Missed).count();
    let has_room = listed.len() + (ROWS_OF_MISS - 1) * misses <= FULL_COLUMN;

    let verdicts = if listed.is_empty() { Html::default() } else { objective_list(report, &listed, backticks) };
    let mut left = vec![verdicts];
    let mut right = Vec::new();
    right.extend(chart.map(|chart| html! { div.panel #picture { @if designs.is_none() { (choice) } (chart) } }));
    right.extend(summary.questions.iter().map(|asked| question(report, asked, backticks)));
    let has_downtime_panel = !report.is_list_without_rates() || !report.downtime().is_empty();
    if has_downtime_panel {
        // The downtime goes below the objectives if a picture takes the right column, and the left one has room.
        let column = if has_picture && has_room { &mut left } else { &mut right };
        column.push(downtime(report, summary, backticks));
    }
    right.push(not_from_file(report, summary));
    let judged = html! {
        @if !has_picture && designs.is_none() { (choice) }
        div.answers { @for column in [left, right] { div { @for panel in column { (panel) } } } }
    };
    let effects = impact::panels(report, summary, backticks);
    let compared = html! {
        @if let Some(designs) = &designs {
            div.answers {
                div {
                    (designs)
                    @for asked in summary::questions_of_variants(report, summary) { (question(report, &asked, backticks)) }
                }
                div {}
            }
        }
    };
    // Another study begins with the answer to its own question.
    html! { @if is_run(report) { (effects) (judged) (compared) } @else { (compared) (judged) (effects) } }
}

/// Renders the panel of objectives. A long list folds its plain passes.
fn objective_list(report: &Report, judgments: &[Judgment], backticks: Backticks) -> Html {
    let rows = if judgments.len() > FULL_COLUMN { SHORT_LIST } else { judgments.len() };
    let mut shown = Vec::new();
    let mut folded = Vec::new();
    for judgment in judgments {
        let is_plain_pass = judgment.objective.verdict == Held::Met && judgment.caveats.is_empty();
        let list = if is_plain_pass && shown.len() >= rows { &mut folded } else { &mut shown };
        list.push(verdict(report, judgment, backticks));
    }
    let notes = objectives::frequencies(report).into_iter().chain(objectives::statistic(report));
    let notes: Vec<String> = notes.map(|note| verdicts::sentence(&note)).collect();
    html! {
        div.panel #objectives {
            h3 { "Objectives" small { "the line marks the limit" } }
            ol.rows { @for row in shown { (row) } }
            @if !folded.is_empty() {
                details {
                    summary { (badge(terms::verdict(Held::Met))) " " (plural(folded.len(), "more objective")) }
                    ol.rows { @for row in folded { (row) } }
                }
            }
            @if !notes.is_empty() { p.faint { (backticks.sentences(notes)) } }
        }
    }
}

fn verdict(report: &Report, Judgment { objective, basis, caveats, .. }: &Judgment, backticks: Backticks) -> Html {
    let (word, ink) = terms::verdict(objective.verdict);
    let reason: Vec<String> = size_of_miss(objective).into_iter().chain(verdicts::reason(report, objective)).collect();
    // The panel "Not from your file" has the keys of the defaults in a time.
    let is_listed = !objective.is_annual() && !is_estate(report);
    let basis = if is_listed { basis::of_verdict(report, objective, Keys::Listed) } else { basis.clone() };
    let mut notes: Vec<String> = basis.iter().chain(caveats).map(|clause| verdicts::sentence(clause)).collect();
    notes.extend(outages::in_hours(report, objective));
    html! {
        li.(ink.class()) {
            (badge((word, ink)))
            span.subject { b { (one_line(&report.titled(&objective.name))) } " " span { (backticks.html(&objectives::result(report, objective))) } }
            (gauge(None, share_of_limit(objective)))
            @if !reason.is_empty() { p { (backticks.sentences(reason)) } }
            @if !notes.is_empty() { p.faint { (backticks.sentences(notes)) } }
        }
    }
}

/// Words the size of a miss whose bar is not to scale: `3 times the limit`.
fn size_of_miss(objective: &Verdict) -> Option<String> {
    const LARGE_MISS: f64 = 2.0;
    let share = share_of_limit(objective).filter(|share| share.is_finite() && *share >= LARGE_MISS)?;
    let limit = if objective.metric == Metric::Unavailability { "the downtime allowed" } else { "the limit" };
    (objective.verdict == Held::Missed).then(|| format!("{} times {limit}", number(share, 2)))
}

fn downtime(report: &Report, summary: &Summary, backticks: Backticks) -> Html {
    let most = conclusion::downtime(report);
    let scope = summary::scope(report);
    let mut doubts = sampling::doubts(report);
    doubts.extend(
        summary.brief_downtime_doubts("see “Risks and key assumptions”").iter().map(|doubt| format!("{doubt}.")),
    );
    html! {
        @if most.is_some() || scope.is_some() || !doubts.is_empty() {
            div.panel #downtime {
                h3 { "Downtime a year" }
                @if let Some(most) = most { p { (backticks.html(&verdicts::sentence(&most))) } }
                @if let Some(basis) = &summary.downtime_basis { p { (backticks.html(basis)) } }
                @if !doubts.is_empty() { p.doubtful { (backticks.html(&doubts.join(" "))) } }
                @if let Some(scope) = scope { p.faint { (backticks.html(&scope)) } }
            }
        }
    }
}

/// Renders the panel of the defaults that matter. It is empty for an estate, which has its questions instead.
fn not_from_file(report: &Report, summary: &Summary) -> Html {
    let lines = if summary.estate.is_some() { Vec::new() } else { summary.not_from_file(report) };
    html! {
        @if !lines.is_empty() {
            div.panel #defaults {
                h3 { "Not from your file" }
                @for [words, keys] in &lines { p { (terms::capitalized(words)) " " code { (keys) } } }
            }
        }
    }
}

/// Renders the panel of an open question.
fn question(report: &Report, asked: &AskedQuestion, backticks: Backticks) -> Html {
    html! {
        div.panel.open-question {
            p.doubtful { b { (backticks.html(&asked.heading(report))) } }
            (asked.table(report, usize::MAX).html(backticks))
        }
    }
}

/// Renders the panel of designs. `choice` says which to take.
fn designs(grid: &Table, choice: &Html, backticks: Backticks) -> Html {
    html! { div.panel #answer { (choice) (grid.html(backticks)) } }
}
