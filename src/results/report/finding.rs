//! Sorts the findings of a report, which are the weaknesses of its design, and reads and writes them as JSON.

use crate::Report;
use crate::objective::remark::Remark;
use hadr_core::event::Subject;
use hadr_core::phrase::plural;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The kind of the finding that normal operation has outages.
pub const OUTAGE_WITHOUT_FAILURE: &str = "outage_without_failure";
/// The kind of the question on links that the scenario does not state. Before 0.13, it was that of a finding.
pub const IMPLIED_LINKS: &str = "implied_links";

/// The number of findings of [`Rank::Observed`] that come right after the most severe finding.
const PROMINENT: usize = 2;

/// Where a finding is listed. The ranks are inserted into the list in this order, so if two ask for the same position,
/// the later rank gets it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// These findings follow from the figures, and the most severe comes first.
    BySeverity,
    /// A trial has shown these findings. They can mean that a verdict is too optimistic, so a few come second, and the
    /// others last.
    Observed,
    /// These findings come first, since they explain why services miss their RTO.
    Estate,
    /// This finding comes second, since the top cause of downtime may not exist.
    GuessedCause,
    /// This finding comes first, since every figure may describe another service.
    GuessedEntry,
    /// This finding comes second, since a forgotten dependency makes every figure optimistic.
    Unreached,
}

fn rank(finding: &Remark) -> Rank {
    match &*finding.kind {
        "down_until_repair" | "overload" | "latent_failure" => Rank::BySeverity,
        "looser_dependency" | "looser_rpo" | "unplaced_guests" => Rank::Estate,
        "guessed_cause" => Rank::GuessedCause,
        "guessed_entry" => Rank::GuessedEntry,
        "unreached" => Rank::Unreached,
        _ => Rank::Observed,
    }
}

impl Remark {
    /// Returns the finding with its subject, and with the path of the scenario key to change.
    #[doc(hidden)]
    pub fn about(self, subject: Subject, key: String) -> Self {
        Self { key, ..self }.with_all(subject)
    }
}

impl Report {
    /// Adds a finding. `line` is where the scenario states the key to change.
    #[doc(hidden)]
    pub fn add_finding(&mut self, finding: Remark, line: Option<usize>) {
        self.findings.push(Remark { line, ..finding });
    }

    /// Puts the findings into the order in which they are listed. Findings of one rank keep their order.
    #[doc(hidden)]
    pub fn rank_findings(&mut self) {
        let mut unranked = std::mem::take(&mut self.findings);
        unranked.sort_by_cached_key(rank);
        for group in unranked.chunk_by(|a, b| rank(a) == rank(b)) {
            // This is the position after the first finding, or the first position if the list is still empty.
            let second = self.findings.len().min(1);
            for (index, finding) in group.iter().enumerate() {
                let position = match rank(finding) {
                    Rank::Estate | Rank::GuessedEntry => index,
                    Rank::GuessedCause | Rank::Unreached => second + index,
                    Rank::Observed if index < PROMINENT => second + index,
                    Rank::Observed | Rank::BySeverity => self.findings.len(),
                };
                self.findings.insert(position, finding.clone());
            }
        }
    }
}

/// Returns a phrase such as ` and 2 other groups`, for the further subjects of a finding. It is empty if `number` is 0.
pub fn and_others(number: usize, noun: &str) -> String {
    if number == 0 { String::new() } else { format!(" and {}", plural(number, noun)) }
}

/// A finding as the JSON has it: its key is named `path`, and it always has a `line`.
#[derive(Serialize, Deserialize)]
struct SavedFinding {
    path: String,
    line: Option<usize>,
    #[serde(flatten)]
    remark: Remark,
}

/// Writes [`Report::findings`].
pub(crate) fn serialize<S: Serializer>(findings: &[Remark], to: S) -> Result<S::Ok, S::Error> {
    let mut saved = Vec::new();
    for finding in findings {
        let remark = Remark { key: String::new(), line: None, ..finding.clone() };
        saved.push(SavedFinding { path: finding.key.clone(), line: finding.line, remark });
    }
    saved.serialize(to)
}

/// Reads [`Report::findings`].
pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Remark>, D::Error> {
    let mut findings = Vec::new();
    for SavedFinding { path, line, remark } in Vec::deserialize(from)? {
        findings.push(Remark { key: path, line, ..remark });
    }
    Ok(findings)
}
