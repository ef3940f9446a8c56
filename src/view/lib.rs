//! Renders a report as terminal text, HTML, Markdown, CSV, JSON or charts. It knows nothing of the simulator or of
//! studies: every view reads only the report, so a saved result renders like a new one.
//!
//! This crate is internal to `hadr`, and can change in any release.

mod accepted_overload;
mod alike;
mod answer;
mod assumed;
mod backlog;
mod block;
mod calibration;
mod capacity;
mod caveats;
#[cfg(feature = "charts")]
pub mod chart;
mod consequences;
mod coverage;
mod csv;
mod data_risk;
mod deciding;
mod designs;
mod disaster;
mod drilled;
mod explanation;
mod failure_summary;
mod figures;
mod findings;
mod how_often;
mod impact;
mod load;
mod markdown;
mod markup;
mod measured;
mod objectives;
mod optimization;
mod outages;
mod outline;
#[cfg(feature = "charts")]
mod page;
mod phases;
mod plan;
pub mod reason;
mod reason_lines;
mod recommendation;
pub mod replay;
mod sampling;
mod schedule;
mod scope;
mod scorecards;
mod screens;
mod sensitivity;
mod stress;
mod style;
mod sweep;
mod table;
mod terminal;
pub mod terms;
mod text;
mod timeline;
mod title;
mod topology;
mod variants;
mod verdicts;
mod which;
mod wrap;
mod year;

pub use capacity::capacity_summary;
pub use csv::csv;
pub use drilled::drilled_failure;
pub use explanation::explanation_json;
use hadr_results::Report;
pub use markdown::markdown;
pub use measured::measured;
#[cfg(feature = "charts")]
pub use page::live_page;
#[cfg(feature = "charts")]
pub use page::page;
pub use plan::{drill, plan};
pub use recommendation::recommendation;
pub use sampling::caveats;
pub use schedule::{schedule_csv, targets_csv};
pub use style::TextStyle;
#[doc(hidden)]
pub use terms::design as design_title;
pub use text::{
    answer, assumed, calibration, capacity, designs, explanation, failures, full, optimization, sensitivity, stress,
    stress_verdict, sweep, timeline, title, topology, verdict,
};
pub use topology::{TopologyError, mermaid, mermaid_warning};
pub use which::which;

/// The whole report as JSON, which `read_report` reads back.
pub fn json(report: &Report) -> String {
    hadr_results::to_json(report) + "\n"
}
