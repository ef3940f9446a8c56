//! The companion of a report: all that results have gained since their public types were frozen.
//!
//! `Report`, `Row`, `Verdict`, `Finding`, `Timeline` and `Loss` can be built and matched exhaustively, so they can gain
//! no field. The companion travels in the report's `Inventory`, which can, and `saved.rs` writes its members beside the
//! released keys. Every report of a study has an inventory.
//!
//! Callers may edit the public vectors, so nothing here is keyed by position. The key of an entry's data is what the
//! entry says: data follows an entry that is moved, and is not found for one that is rewritten.

use super::backlog::Backlog;
use super::cut_set::CutSet;
use super::data_risk::DataRisk;
use super::exceeded::Exceeded;
use super::note::Note;
use super::repeated::Repeated;
use super::replay::Replay;
use super::row::Row;
use super::standing::Standing;
use super::target::Target;
use super::timeline::TimelineEntry;
use super::weakness::Weakness;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub(crate) struct Extension {
    /// By `Timeline::when`.
    pub(super) events: BTreeMap<String, Vec<TimelineEntry>>,
    /// By the `because` of a row, then by the bits of its value: a service can be named like a combination of others.
    pub(super) cut_sets: BTreeMap<String, BTreeMap<u64, CutSet>>,
    /// Who takes a step, by the `of` of its `done_after` rows.
    pub(super) operators: BTreeMap<String, String>,
    /// By `Verdict::asks`.
    pub(super) targets: BTreeMap<String, Target>,
    /// By the name and the note of a verdict.
    pub(super) notes: BTreeMap<(String, String), Vec<Note>>,
    /// By the name of an availability objective with `hours`: the annual rows that count only those.
    pub(super) rows_in_hours: BTreeMap<String, Vec<Row>>,
    /// By the path and the text of a finding.
    pub(super) weaknesses: BTreeMap<(String, String), Weakness>,
    /// By the message in `Report::exceeded_limits`.
    pub(super) exceeded: BTreeMap<String, Exceeded>,
    /// Batch means of the cost of downtime and data loss, for paired comparisons. Not saved.
    pub(super) cost_batches: Vec<f64>,
    pub data_risks: Vec<DataRisk>,
    pub(super) backlogs: Vec<Backlog>,
    pub repeated: Repeated,
    /// None in results of earlier releases, and in studies that show no failure.
    pub replay: Option<Replay>,
    /// Saved only in the scorecard of the design.
    pub standing: Standing,
}

/// The companion as a field of `Inventory`. Two designs of the same size and cost have equal inventories, so it is
/// compared only with its report.
#[derive(Clone, Debug, Default)]
pub(crate) struct Carried(pub(super) Box<Extension>);

impl PartialEq for Carried {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
