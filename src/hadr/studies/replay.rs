//! Keeps the replays of compared designs in the report of the first.

use super::analysis::{Analysis, Designs};
use hadr_results::Report;
use hadr_results::failure::replay::ComparedDesign;

/// A study with more designs has a replay only of its first.
const DESIGNS: usize = 12;

/// Whether every design of a study gets a replay.
pub(crate) fn covers_all(analysis: &Analysis, designs: &Designs) -> bool {
    let compares = matches!(analysis, Analysis::Run | Analysis::Against(_) | Analysis::Compare(_) | Analysis::Sweep(_));
    compares && designs.entries.len() <= DESIGNS
}

/// Moves the replay of `other`, which must still have its timelines, into `first`.
pub(crate) fn add_design(first: &mut Report, title: &str, other: &mut Report) {
    let Some(other_replay) = other.replay.take() else { return };
    let Some(replay) = first.replay.as_mut() else { return };
    let captions = hadr_view::replay::captions(other, &other_replay.recording);
    replay.compared.push(ComparedDesign { title: title.into(), captions, recording: other_replay.recording });
}
