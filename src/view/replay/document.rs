//! The replays of all designs of a report, as one JSON document. `page/player/types.js` describes it for the script.
//!
//! A track is one quantity over time, such as the load of a server. A scene refers to the tracks of all services and
//! users, and a "start" is a scene from which failures begin. A mark is a time that the player can step to. The
//! document has the text of every value at a point of a track, so the script formats only what it interpolates.

use super::captions::captions;
use crate::format::terms;
use crate::topology::cards;
use hadr_results::Report;
use hadr_results::estate::is_list;
use hadr_results::failure::label::site;
use hadr_results::failure::replay::caption::{Captions, FailureCaption};
use hadr_results::failure::replay::{RecordedFailure, Recording, Replay, Scene, TrackId, TrackTable};
use hadr_results::figure::amount::{count, time, timestamp};
use hadr_results::figure::failure_id::at_time;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Failures are left out of compared designs once the document has roughly this many bytes.
const BYTES: usize = 4_000_000;
/// The most marks that one track adds.
const CROSSINGS: usize = 20;

/// Returns the document for the player, or `None` if the report has no replay of any failure.
pub fn document(report: &Report) -> Option<Value> {
    let replay = report.replay.as_ref()?;
    let report_captions = captions(report, &replay.recording);
    if report_captions.failures.is_empty() {
        return None;
    }
    let mut writer = DocumentWriter::default();
    let title = title_of_reported_design(report).unwrap_or("baseline");
    let mut designs = vec![writer.design(report, title, &report_captions, &replay.recording, usize::MAX)];
    if let Some(unlisted) = &replay.unlisted {
        writer.add_unlisted(unlisted, &mut designs[0]);
    }
    for design in replay.compared.iter().filter(|design| !design.captions.failures.is_empty()) {
        designs.push(writer.design(
            report,
            &design.title,
            &design.captions,
            &design.recording,
            BYTES / replay.compared.len(),
        ));
    }
    Some(json!({
        "title": report.title,
        "designs": designs,
        "counts": writer.texts(&writer.counts, count),
        "percents": writer.texts(&writer.utilizations, cards::utilization),
        "roles": writer.roles,
        "tracks": writer.table.tracks,
    }))
}

/// Returns the title of the design that the report itself describes. That design is not always the baseline of a
/// comparison, so it is recognized by its absence from [`Replay::compared`].
pub(crate) fn title_of_reported_design(report: &Report) -> Option<&str> {
    if let Some(replay) = report.replay.as_ref().filter(|replay| !replay.compared.is_empty()) {
        for design in report.comparison.iter().flat_map(|comparison| &comparison.designs) {
            if replay.compared.iter().all(|other| other.title != design.title) {
                return Some(&design.title);
            }
        }
    }
    report.variant.as_deref()
}

/// Writes the designs of a document, and collects what they share.
#[derive(Default)]
struct DocumentWriter {
    table: TrackTable,
    /// The positions of all tracks in use, whose values are formatted as counts.
    counts: BTreeSet<usize>,
    /// The positions of the tracks that are utilizations, whose values are also formatted as percentages.
    utilizations: BTreeSet<usize>,
    /// Maps the JSON of a role, or of the delay of a replica, to its name.
    roles: BTreeMap<String, String>,
}

impl DocumentWriter {
    /// Writes a design with its worst and its deciding failures, and others up to about `room` bytes.
    fn design(
        &mut self,
        report: &Report,
        title: &str,
        captions: &Captions,
        recording: &Recording,
        room: usize,
    ) -> Value {
        /// The approximate size of a number together with its formatted text.
        const NUMBER_BYTES: usize = 10;
        let earlier_numbers = self.table.size;
        let mut failure_bytes = 0;
        let mut failures = Vec::new();
        let deciding = captions.deciding_failure();
        for caption in &captions.failures {
            let is_worst_case =
                captions.objectives.iter().any(|objective| objective.when.as_ref() == Some(&caption.when));
            let must_be_kept = is_worst_case || deciding == Some(&caption.when);
            let track_bytes = NUMBER_BYTES * (self.table.size - earlier_numbers);
            if failure_bytes + track_bytes > room && !must_be_kept {
                continue;
            }
            let Some(recorded) = playable(caption, recording) else { continue };
            let failure = self.failure(caption, recorded, recording);
            failure_bytes += failure.to_string().len();
            failures.push(failure);
        }
        let starts: Vec<Value> = recording.starts.iter().map(|scene| self.scene(scene, recording)).collect();
        let trial = recording.trial.map_or("mean times".into(), |number| format!("trial {number}"));
        json!({
            "title": terms::design(title),
            "tally": captions.tally,
            "overload": captions.overload,
            "notes": captions.notes,
            "inventory": captions.inventory,
            "deciding": deciding,
            "objectives": captions.objectives,
            "simulated": captions.simulated,
            "equal_sites": captions.equal_sites,
            "mixed_loads": captions.mixed_loads,
            "groups_overlap": is_list(report) && recording.structure.users.iter().all(|group| group.unit == "users"),
            "trial": trial,
            "site_titles": Vec::from_iter(recording.structure.sites.iter().map(|place| site(report, &place.name))),
            "titles": titles(report, recording),
            "structure": recording.structure,
            "instances": recording.instances,
            "starts": starts,
            "failures": failures,
        })
    }

    /// Adds the failures that only a click shows to the JSON of a design.
    fn add_unlisted(&mut self, report: &Report, design: &mut Value) {
        let Some(Replay { recording, .. }) = report.replay.as_ref() else { return };
        let starts = design["starts"].as_array_mut().expect("a design has starts");
        let first_start = starts.len();
        starts.extend(recording.starts.iter().map(|scene| self.scene(scene, recording)));
        let failures = design["failures"].as_array_mut().expect("a design has failures");
        let failure_captions = captions(report, recording).failures;
        for caption in failure_captions.iter().filter(|caption| !report.is_variation(&caption.when)) {
            let Some(recorded) = playable(caption, recording) else { continue };
            let mut failure = self.failure(caption, recorded, recording);
            failure["start"] = json!(first_start + recorded.start);
            failure["is_unlisted"] = json!(true);
            failures.push(failure);
        }
    }

    fn failure(&mut self, caption: &FailureCaption, recorded: &RecordedFailure, recording: &Recording) -> Value {
        // Without its time, a sequence would begin at the worst time of the week.
        let opening = match &caption.usual_label {
            Some(usual) => at_time(usual, recorded.starts_at),
            None => caption.when.clone(),
        };
        json!({
            "caption": caption,
            "target": recorded.target,
            "opening": opening,
            "last_failure": recorded.last_failure,
            "is_cut_short": recorded.is_cut_short,
            "marks": marks(caption, recorded, recording),
            "start": recorded.start,
            "changes": self.scene(&recorded.changes, recording),
        })
    }

    /// Writes a scene, and moves its tracks into the shared table.
    fn scene(&mut self, scene: &Scene, recording: &Recording) -> Value {
        let mut scene = scene.clone();
        self.table.adopt(scene.tracks_mut(), &recording.tracks);
        self.counts.extend(scene.tracks_mut().into_iter().map(|id| id.0));
        for service in scene.services.values() {
            let utilizations = service.instances.iter().map(|group| group.utilization).chain([service.utilization]);
            self.utilizations.extend(utilizations.flatten().map(|TrackId(position)| position));
            let conditions = service.instances.iter().flat_map(|group| &group.conditions);
            for condition in conditions.flat_map(|(_, condition)| condition) {
                if let Some(delay) = condition.delay {
                    self.roles.insert(delay.to_string(), format!("delayed {}", time(delay.into())));
                } else if let Some(role) = &condition.role {
                    self.roles.insert(json!(role).to_string(), cards::role(role));
                }
            }
        }
        json!(scene)
    }

    /// Returns each distinct value in these tracks with its text. The script reads each pair as an array.
    fn texts(&self, positions: &BTreeSet<usize>, format: fn(f64) -> String) -> Vec<(f64, String)> {
        let mut values = Vec::new();
        for &position in positions {
            values.extend(self.table.tracks[position].values());
        }
        values.sort_by(f64::total_cmp);
        values.dedup();
        values.into_iter().map(|value| (value, format(value))).collect()
    }
}

/// Finds the recording of a failure. Returns `None` if a saved result lacks it, or its start.
fn playable<'a>(caption: &FailureCaption, recording: &'a Recording) -> Option<&'a RecordedFailure> {
    recording.failures.iter().find(|failure| failure.when == caption.when && failure.start < recording.starts.len())
}

/// Returns the times that the player can step to: the start, each event, each phase, each RTO and the end. Each is
/// written as an array of the time, its text, and the text of the time until the next one.
fn marks(caption: &FailureCaption, recorded: &RecordedFailure, recording: &Recording) -> Vec<(f64, String, String)> {
    let times = mark_times(caption, recorded, recording);
    let mut marks = Vec::new();
    for (position, &at) in times.iter().enumerate() {
        let pause = times.get(position + 1).map(|next| time(next - at));
        marks.push((at, timestamp(at), pause.unwrap_or_default()));
    }
    marks
}

/// Returns the distinct times of the [`marks`], in ascending order.
fn mark_times(caption: &FailureCaption, recorded: &RecordedFailure, recording: &Recording) -> Vec<f64> {
    let mut times = vec![0.0, recorded.end];
    times.extend(caption.events.iter().map(|event| event.at));
    for &(from, to, _) in &caption.phases {
        times.extend([from, to.unwrap_or(from)]);
    }
    // The loss of a feature and an overload can begin and end without an event.
    for total in recorded.changes.totals.values() {
        times.extend(crossings(recording, total.users.degraded, 0.0));
    }
    for utilization in recorded.changes.services.values().filter_map(|service| service.utilization) {
        times.extend(crossings(recording, utilization, 1.0));
    }
    let end = times.iter().copied().fold(0.0, f64::max);
    times.extend(caption.deadlines.iter().map(|&(at, ..)| at).filter(|&at| at < end));
    times.retain(|&at| !recorded.is_cut_short || at <= recorded.end);
    times.sort_by(f64::total_cmp);
    times.dedup();
    times
}

/// Returns the first times at which a track crosses a limit.
fn crossings(recording: &Recording, TrackId(position): TrackId, limit: f64) -> Vec<f64> {
    recording.tracks.get(position).into_iter().flat_map(|track| track.crossings(limit)).take(CROSSINGS).collect()
}

/// Returns the name and the title of each service and user group that has a title.
fn titles<'r>(report: &'r Report, recording: &'r Recording) -> Vec<(&'r str, String)> {
    let groups = recording.structure.users.iter().map(|group| (group.name.as_str(), report.titled(&group.name)));
    let services = report.service_titles().map(|(name, title)| (name, title.to_owned()));
    groups.filter(|(name, title)| name != title).chain(services).collect()
}
