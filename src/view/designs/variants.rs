//! The variants of a scenario in its summary: the verdict on each, and why.

use super::recommendation::{caveats, missing_failback_in};
use super::scorecards;
use crate::format::block::REST;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::phrase::some_of;
use hadr_results::figure::amount::beside;
use hadr_results::report::standing::LeftOut;
use hadr_results::{Comparison, Held, Metric, Scorecard, Summary, Verdict};

/// Further variants are listed only if they do not pass, or leave out a failure.
const ROWS: usize = 5;

/// None unless the first design is the scenario as it is written.
pub(crate) fn table(comparison: &Comparison) -> Option<Table> {
    let (baseline, variants) =
        comparison.designs.split_first().filter(|(first, _)| terms::is_baseline(&first.title))?;
    let mut table = Table::text(&["", "VARIANTS", "cost/year", ""]).with_figures(2..3);
    let cells = |title: &str, scorecard: Option<&Scorecard>, remark: String| {
        let (word, ink) = scorecard.and_then(scorecards::status).unwrap_or(("", Ink::Plain));
        let cost = scorecard.and_then(scorecards::cost).map(|cost| cost.total_text());
        vec![Cell::new(format!("  {word}"), ink), title.into(), cost.unwrap_or_default().into(), remark.into()]
    };
    // A cost means little without that of the baseline.
    if baseline.scorecard.as_ref().and_then(scorecards::cost).is_some() {
        table.row(cells(terms::design(&baseline.title), baseline.scorecard.as_ref(), String::new()));
    }
    let mut hidden = 0;
    for (position, variant) in variants.iter().enumerate() {
        let scorecard = variant.scorecard.as_ref();
        let obstacle = scorecard.and_then(|scorecard| obstacle(scorecard).or_else(|| omitted(scorecard)));
        if position >= ROWS && obstacle.is_none() {
            hidden += 1;
            continue;
        }
        let remark = obstacle.or_else(|| mended(baseline, variant));
        table.row(cells(&variant.title, scorecard, remark.unwrap_or_else(|| main_change(comparison, variant))));
    }
    table.more(hidden, REST);
    // The summary has that of the baseline already, below its objectives.
    let is_said = baseline.scorecard.as_ref().is_some_and(|scorecard| scorecard.standing.missing_failback.is_some());
    let failback = if is_said { None } else { missing_failback_in(comparison) };
    for caveat in failback.into_iter().chain(caveats(comparison)) {
        table.note(&caveat);
    }
    Some(table)
}

/// `downtime/year 22 min → 69 s (customers)`. The changes of a comparison are in the order of their importance.
fn main_change(comparison: &Comparison, variant: &Summary) -> String {
    let change = comparison.changes.iter().find(|change| change.design == variant.title);
    change.map_or_else(|| variant.says.clone(), |change| change.statement(comparison.is_weighted()))
}

/// `misses “back” (14 h) and 2 more`, with the objective that is furthest from its limit. None if the design passes.
fn obstacle(scorecard: &Scorecard) -> Option<String> {
    let unmet: Vec<&Verdict> = scorecard.unmet().filter(|one| Some(one.verdict) == scorecard.verdict()).collect();
    let Some(worst) = unmet.iter().min_by(|a, b| a.by_margin(b)) else {
        let peak = scorecard.unjudged_overload()?;
        return Some(format!("loads {} to {}", peak.of, beside(Metric::Utilization, "1", peak.value, 1.0)));
    };
    let others = if unmet.len() > 1 { format!(" and {} more", unmet.len() - 1) } else { String::new() };
    if worst.verdict != Held::Missed {
        return Some(format!("is not shown to meet “{}”{others}", worst.name));
    }
    Some(format!("misses {}{others}", with_figure(worst, scorecard)))
}

/// `leaves out the failure site north`, which a PASS would otherwise hide.
fn omitted(scorecard: &Scorecard) -> Option<String> {
    let is_failure = |left_out: &&LeftOut| matches!(left_out, LeftOut::Failure { .. });
    let failures: Vec<String> =
        scorecard.standing.leaves_out.iter().filter(is_failure).map(ToString::to_string).collect();
    (!failures.is_empty()).then(|| format!("leaves out {}", some_of(&failures, 1)))
}

/// `meets “back” (5 min)`, for the largest miss of the baseline.
fn mended(baseline: &Summary, variant: &Summary) -> Option<String> {
    let missed = baseline.scorecard.as_ref()?.unmet().filter(|objective| objective.verdict == Held::Missed);
    let worst = missed.min_by(|a, b| a.by_margin(b))?;
    let scorecard = variant.scorecard.as_ref()?;
    let same = scorecard.objectives.iter().find(|objective| objective.name == worst.name)?;
    (same.verdict == Held::Met).then(|| format!("meets {}", with_figure(same, scorecard)))
}

fn with_figure(objective: &Verdict, scorecard: &Scorecard) -> String {
    let figure = objective.judged(&scorecard.downtime).map(|figure| {
        let measure = &figure.id.measure;
        let period = match measure.metric {
            Metric::Unavailability if !figure.id.is_weighted => " a year".into(),
            Metric::Breach => format!(" of {}", measure.periods()),
            _ => String::new(),
        };
        format!(" ({}{period})", terms::amount_beside(&figure, objective.limit))
    });
    format!("“{}”{}", objective.name, figure.unwrap_or_default())
}
