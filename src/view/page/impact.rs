//! The top of the first screen: what each failure does, beside the chart of the one that matters most.

use super::pictures;
use crate::failure::effects::{EffectRow, Effects};
use crate::format::block::Picture;
use crate::format::markup::Backticks;
use crate::objective::summary::Summary;
use crate::outline::summary::ALL_FAILURES;
use hadr_results::Report;
use maud::{Html, html};

/// Renders the table of failures and the chart. It is empty for an estate, which has its table of applications, and if
/// no failure was simulated.
pub(super) fn panels(report: &Report, summary: &Summary, backticks: Backticks) -> Html {
    let Some(table) = summary.effects(report, ALL_FAILURES) else { return Html::default() };
    let charted_failure = summary.deciding_failure().map(|deciding| &deciding.failure.name);
    let chart = charted_failure.map_or_default(|name| pictures::draw(report, &Picture::Failure(name.clone())));
    let has_chart = !chart.clone().into_string().is_empty();
    // The table is already formatted, so its rows are built again to find the charted one.
    let effects = Effects::new(report, &summary.failures);
    let charted_row = match charted_failure {
        Some(name) if has_chart => effects.shown().find(|row| row.includes(name)).map(EffectRow::when),
        _ => None,
    };
    html! {
        div.answers.effects {
            div {
                div.panel #effects {
                    (table.html_with_current(charted_row, backticks))
                    @if !effects.hidden.is_empty() { a href="#failures-content" { "Show all failures" } }
                }
            }
            div { @if has_chart { div.panel #impact { (chart) } } }
        }
    }
}
