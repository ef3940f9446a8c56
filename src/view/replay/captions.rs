//! Words the captions of a replay: the figures, events and verdicts that the player shows beside the diagram. They
//! match the report's tables.
//!
//! A failure can be simulated with several start times, which are called its "starts". One start is the usual one,
//! and the others are variations. A "row" of [`Effects`] is a row of the table "If this fails".

use crate::failure::backlog;
use crate::failure::deciding;
use crate::failure::effects::{EffectRow, Effects};
use crate::failure::phases::phases;
use crate::failure::scope;
use crate::format::markup::Backticks;
use crate::format::terms;
use crate::objective::summary::{Judgment, Summary, share_of_own_limit};
use crate::objective::verdicts::sentence;
use crate::objective::{objectives, reason_lines};
use crate::summary::title;
use crate::topology::cards::utilization;
use hadr_core::phrase::plural;
use hadr_results::effect::{FailureSummary, Form, Impact, Symptom, users_text};
use hadr_results::estate::objective_label;
use hadr_results::failure::overload::{OVERLOAD_THRESHOLD, overloads};
use hadr_results::failure::replay::caption::{Captions, EventCaption, EventClass, FailureCaption, ObjectiveCaption};
use hadr_results::failure::replay::{RecordedFailure, Recording, rounded_time};
use hadr_results::failure::timeline::TimelineEntry;
use hadr_results::figure::amount::{data, lasting, time};
use hadr_results::figure::frequency::how_often;
use hadr_results::objective::reason::Reason;
use hadr_results::{Held, Metric, Redistribution, Report, Timeline, Verdict};
use std::collections::BTreeMap;

/// The most events that are listed for one instant.
const SIMULTANEOUS_EVENTS: usize = 8;
/// Roughly the most events that are listed for one failure.
const EVENTS: usize = 300;

/// Words all texts of a replay: those of the design, of its objectives, and of each recorded failure.
pub fn captions(report: &Report, recording: &Recording) -> Captions {
    let backticks = Backticks::of(report);
    let design = Summary::of(report);
    let failures = failure_captions(report, recording, &design, backticks);
    let (overload_notes, notes): (Vec<_>, Vec<_>) = design.notes.iter().partition(|note| note.overload.is_some());
    let overload = if overload_notes.is_empty() {
        // Only a study of several designs knows the load that is offered to a pool which refuses users. Without such a
        // study, the overload is taken from the captions of the failures.
        first_overload(report, &failures)
    } else {
        Some(Vec::from_iter(overload_notes.iter().map(|note| note.text.as_str())).join(" "))
    };
    let unmodeled = terms::unmodeled(report);
    Captions {
        overload,
        notes: unmodeled
            .iter()
            .chain(notes.iter().map(|note| &note.text))
            .map(|text| backticks.to_quotes(text))
            .collect(),
        inventory: title::inventory(report),
        tally: design.headline.text(),
        objectives: design.objectives.iter().map(|judgment| objective(judgment, report, backticks)).collect(),
        failures,
        deciding: design.deciding_failure().map(|deciding| deciding.failure.name.clone()),
        mixed_loads: super::units::mixed_loads(report, recording),
        simulated: report.losses.len(),
        equal_sites: report.repeated.equal_in_failures().cloned().collect(),
    }
}

/// Words the overload of the first failure that has one.
fn first_overload(report: &Report, failures: &[FailureCaption]) -> Option<String> {
    for failure in failures {
        if let Some(overload) = &failure.overload {
            return Some(format!("Overload: {overload} {}.", terms::occasion(report, &failure.when)));
        }
    }
    None
}

/// Returns the caption of each failure that the recording has.
fn failure_captions(
    report: &Report,
    recording: &Recording,
    design: &Summary,
    backticks: Backticks,
) -> Vec<FailureCaption> {
    let recorded: BTreeMap<&str, &RecordedFailure> =
        recording.failures.iter().map(|failure| (&*failure.when, failure)).collect();
    let timelines: BTreeMap<&str, &Timeline> =
        report.timelines.iter().map(|timeline| (&*timeline.when, timeline)).collect();
    let loads: BTreeMap<&str, &Redistribution> = report.redistribution.iter().map(|load| (&*load.when, load)).collect();
    let overloads = overloads(report);
    let peaks: Vec<_> = report.utilizations().filter(|(share, _)| *share > OVERLOAD_THRESHOLD).collect();
    let effects = if design.estate.is_some() { None } else { Some(Effects::new(report, &design.failures)) };

    let mut failures = Vec::new();
    for summary in in_order_of_rows(report, &design.failures, effects.as_ref()) {
        let when = &*summary.failure.name;
        let Some(recorded) = recorded.get(when) else { continue };
        let mut caption = failure(report, summary);
        let row = effects.as_ref().and_then(|effects| effects.row_of(when));
        caption.is_severe |= row.is_some_and(|row| row.impact.repair_wait.is_some());
        caption.figures.extend(row.and_then(|row| over_all_starts(report, row, when)));
        caption.overload = match overloads.iter().find(|(_, row)| row.when == when) {
            Some((share, row)) => Some(format!("{} at {}", report.titled(&row.of), utilization(*share))),
            None => recorded.changes.refusing_service().map(|pool| format!("{} refuses users", report.titled(pool))),
        };
        for (share, row) in peaks.iter().filter(|(_, row)| row.when == when) {
            caption.peaks.push((row.of.clone(), utilization(*share)));
        }
        caption.not_covered_by = scope::not_covering(summary.failure, recorded, report);
        caption.usual_label = recorded.target.is_some().then(|| summary.usual_label.clone());
        caption.frequency = frequency(summary, recorded, effects.as_ref());
        caption.backlogs = backlog::curves(report, when);
        caption.moment = deciding::moment_among(report, when, &overloads).map(|moment| rounded_time(moment.at));
        if let Some(timeline) = timelines.get(when) {
            caption.lost_writes = lost_writes(summary, &timeline.events, report);
            caption.events = events(&report.folded_events(timeline));
            for event in &mut caption.events {
                event.text = backticks.to_quotes(&event.text);
            }
        }
        if let Some(load) = loads.get(when) {
            add_phases(&mut caption, report, load);
        }
        failures.push(caption);
    }
    failures
}

fn objective(judgment: &Judgment, report: &Report, backticks: Backticks) -> ObjectiveCaption {
    let verdict = judgment.objective;
    let is_measured = verdict.verdict != Held::Untested;
    let value = objectives::value(verdict);
    // An estimate of zero is only a bound, which the result states.
    let is_bound = verdict.value == 0.0 && verdict.interval.is_some_and(|(_, high)| high > 0.0);
    let caveats = judgment.basis.iter().chain(&judgment.caveats);
    ObjectiveCaption {
        name: verdict.name.clone(),
        label: Some(objective_label(report, verdict)).filter(|label| *label != verdict.name),
        verdict: verdict.verdict,
        word: terms::verdict_word(verdict.verdict).into(),
        value: if is_measured && !is_bound { value } else { String::new() },
        result: objectives::result(report, verdict),
        used: (share_of_own_limit(verdict).min(1.0) * 1e3).round() / 1e3,
        when: verdict.when.clone(),
        reason: reason_lines::lines(report, verdict),
        caveats: caveats.map(|clause| backticks.to_quotes(&sentence(clause))).collect(),
        asks: Some(report.stated_limit(verdict).map_or("unknown".into(), |_| scope::asks(verdict))),
        remark: remark(report, verdict),
        keys: verdict.reason.as_ref().map_or_default(Reason::key_paths),
    }
}

/// Says how often an availability is missed, or which statistic the figure of a failure is.
fn remark(report: &Report, verdict: &Verdict) -> Option<String> {
    if let Some(contract) = report.contract(verdict) {
        return Some(contract.text());
    }
    if verdict.is_annual() {
        let periods = objectives::breaches(report, &verdict.name);
        return (!periods.is_empty()).then(|| format!("missed in {periods}"));
    }
    let is_time = verdict.metric != Metric::Utilization && verdict.value.is_normal();
    is_time.then(|| reason_lines::judged_percentile(verdict).unwrap_or("mean times".into()))
}

/// Returns the part of a failure's caption that follows from its summary.
fn failure(report: &Report, summary: &FailureSummary) -> FailureCaption {
    let failure = summary.failure;
    let recovery = match summary.interruption.down_for {
        f64::INFINITY if summary.occurrence.recurring_outage.is_some() => "each peak".into(),
        f64::INFINITY => "never".into(),
        ..=0.0 => String::new(),
        seconds => time(seconds),
    };
    let duration = match failure.lasts {
        _ if failure.is_sequence() || failure.lasts <= 0.0 => String::new(),
        seconds if failure.names_component() => format!("It stays down {}", lasting(seconds)),
        seconds => format!("It lasts {}", lasting(seconds)),
    };
    let impact = summary.impact();
    let mut figures = vec![("affected", affected(&impact))];
    for notice in &impact.symptoms {
        figures.extend(match &notice.symptom {
            Symptom::Down { .. } => Some(("recovery", recovery.clone())),
            Symptom::FullServiceAfter(seconds) => Some(("full service after", time(*seconds))),
            Symptom::Degraded(who) | Symptom::Lacks { who, .. } => {
                Some(("degraded", report.titled(&who.longest_cell())))
            }
            Symptom::Relapse(seconds) => Some(("interrupted again", time(*seconds))),
            Symptom::LosesWrites(seconds) => Some(("data loss", data(*seconds))),
            Symptom::Waits(seconds) => Some(("longest delay", backlog::delay(*seconds))),
            Symptom::Overloaded | Symptom::DownInSomeTrials | Symptom::Nothing { .. } => None,
        });
    }
    figures.extend(summary.failback.as_ref().map(|failback| ("failback", failback.text())));
    if summary.utilization > 0.0 {
        figures.push(("peak utilization", utilization(summary.utilization)));
    }
    FailureCaption {
        when: failure.name.clone(),
        label: summary.label.clone(),
        title: summary.sentence.clone(),
        duration,
        impact: report.titled(&main_effect(summary, &impact)),
        recovery,
        is_severe: summary.is_severe,
        any_of: failure.any_of,
        figures: figures.into_iter().map(|(name, value)| (name.into(), value)).collect(),
        ..FailureCaption::default()
    }
}

/// Counts the affected users, and how many of them stay down longest: `1,200 → 400`.
fn affected(impact: &Impact) -> String {
    let all = impact.users_cell("users");
    match &impact.symptoms[0].symptom {
        Symptom::Down { who, .. } if !who.recover_together() => format!("{all} → {}", who.slowest_users()),
        _ => all,
    }
}

/// Says what a failure does in a few words. The time of an outage stands beside them.
fn main_effect(summary: &FailureSummary, impact: &Impact) -> String {
    let first = &impact.symptoms[0];
    match first.symptom {
        Symptom::Down { .. } => format!("{} affected", users_text(&impact.users)),
        Symptom::Overloaded => summary.overload_text(),
        Symptom::Nothing { .. } if impact.failback.is_some() => "only the failback affects users".into(),
        _ => first.text(Form::Title),
    }
}

/// Returns the name and the text of the figure that the row of a failure adds to its usual start, which is `when`.
fn over_all_starts(report: &Report, row: &EffectRow, when: &str) -> Option<(String, String)> {
    let account = row.failures.iter().find(|account| account.usual().failure.name == when)?;
    Some(("over all starts".into(), report.titled(&account.impact.at_other_starts()?)))
}

/// Orders the failures as the table "If this fails" does, followed by the failures without a row. Variations come last,
/// unless they are the worst case of an objective that is missed.
fn in_order_of_rows<'s, 'a>(
    report: &Report,
    summaries: &'s [FailureSummary<'a>],
    effects: Option<&Effects>,
) -> Vec<&'s FailureSummary<'a>> {
    let rows = effects.into_iter().flat_map(|effects| effects.rows.iter().chain(&effects.hidden));
    let starts = rows.flat_map(|row| &row.failures).flat_map(|account| &account.starts);
    let positions: BTreeMap<&str, usize> = starts.map(|start| &*start.failure.name).zip(0..).collect();
    let mut ordered: Vec<&FailureSummary> = summaries.iter().collect();
    ordered.sort_by_cached_key(|summary| {
        let name = &summary.failure.name;
        let is_miss =
            report.objectives.iter().any(|objective| objective.has_miss() && objective.when.as_ref() == Some(name));
        let comes_last = summary.failure.id.is_variation() && !is_miss;
        let position_in_table = positions.get(name.as_str()).copied().unwrap_or(usize::MAX);
        (comes_last, position_in_table)
    });
    ordered
}

/// Says how often any of the components that the row of a failure stands for fails. Returns `None` for results of
/// earlier releases.
fn frequency(summary: &FailureSummary, recorded: &RecordedFailure, effects: Option<&Effects>) -> Option<String> {
    let Some(per_year) = recorded.per_year else {
        return recorded.judged_by.is_some().then(|| "no stated frequency".into());
    };
    let row = effects.and_then(|effects| effects.row_of(&recorded.when));
    let components = row.map_or(summary.components(), |row| row.components);
    let total = row.and_then(|row| row.per_year).unwrap_or(per_year * f64::from(components));
    let any_of = if components > 1 { format!(" (any of {components})") } else { String::new() };
    let any_time = if summary.failure.id.is_variation() { ", at any time" } else { "" };
    Some(format!("{}{any_of}{any_time}", how_often(total, 2)))
}

/// Returns the start, the end and the words of the period whose writes are lost, as [`FailureCaption::lost_writes`]
/// stores them. The period has no start if all data is lost. It ends when a corruption is detected, or else at the
/// failure. Returns `None` if no data is lost, or if the period has no single end.
fn lost_writes(
    summary: &FailureSummary,
    entries: &[TimelineEntry],
    report: &Report,
) -> Option<(Option<f64>, f64, String)> {
    if !summary.loses_data() {
        return None;
    }
    let is_corruption = entries.iter().any(|entry| entry.detects_corruption());
    let mut ending_events = entries
        .iter()
        .filter(|entry| if is_corruption { entry.detects_corruption() } else { entry.may_stop_primary() });
    let end = ending_events.next()?.at;
    let has_several_ends = ending_events.any(|entry| entry.at != end);
    let mut split_brains = report.rows.iter().filter(|row| row.metric == Metric::TwoLeaders && row.value > 0.0);
    let has_split_brain = split_brains.any(|row| row.when == summary.failure.name);
    if has_several_ends || has_split_brain {
        return None;
    }

    let start = end - summary.data_loss;
    if !start.is_finite() {
        return Some((None, rounded_time(end), "all data".into()));
    }
    let until = if is_corruption { "the corruption is detected" } else { "the failure" };
    let text = format!("the writes of the {} before {until}", data(summary.data_loss));
    Some((Some(start), rounded_time(end), text))
}

/// Words the events of a timeline. Events that exceed [`EVENTS`] or [`SIMULTANEOUS_EVENTS`] are only counted.
fn events(entries: &[TimelineEntry]) -> Vec<EventCaption> {
    let mut captions = Vec::new();
    let mut remaining_events = entries.len();
    for simultaneous in entries.chunk_by(|a, b| a.at == b.at) {
        let at = rounded_time(simultaneous[0].at);
        if captions.len() >= EVENTS {
            captions.push(omitted_events(at, remaining_events, "later event"));
            break;
        }
        remaining_events -= simultaneous.len();

        // The line that counts the omitted events takes the place of one event.
        let shown = if simultaneous.len() > SIMULTANEOUS_EVENTS { SIMULTANEOUS_EVENTS - 1 } else { simultaneous.len() };
        for entry in most_notable(simultaneous, shown) {
            let subject = entry.subject().into();
            captions.push(EventCaption { at, class: entry.class(), subject, text: entry.text.clone() });
        }
        if shown < simultaneous.len() {
            captions.push(omitted_events(at, simultaneous.len() - shown, "more event"));
        }
    }
    captions
}

/// Returns the `count` entries whose class is the most notable, in their original order.
fn most_notable(entries: &[TimelineEntry], count: usize) -> Vec<&TimelineEntry> {
    let mut positions: Vec<usize> = (0..entries.len()).collect();
    positions.sort_by_cached_key(|&position| entries[position].class());
    positions.truncate(count);
    positions.sort();
    positions.into_iter().map(|position| &entries[position]).collect()
}

/// Returns a line such as `and 3 more events`.
fn omitted_events(at: f64, count: usize, noun: &str) -> EventCaption {
    EventCaption { at, class: EventClass::Change, subject: String::new(), text: format!("and {}", plural(count, noun)) }
}

/// Adds the phases of the recovery, and the deadline and the measured time of each RTO.
fn add_phases(caption: &mut FailureCaption, report: &Report, load: &Redistribution) {
    for phase in phases(report, load).iter().take(EVENTS) {
        let end = phase.to.is_finite().then(|| rounded_time(phase.to));
        caption.phases.push((rounded_time(phase.from), end, phase.name.into()));
    }
    for mark in load.rto.iter().filter(|mark| mark.limit.is_finite()) {
        let took = load.recovery_times.get(&mark.objective).copied().flatten();
        caption.recoveries.extend(took.map(|took| (rounded_time(mark.from), rounded_time(mark.from + took))));
        caption.deadlines.push((rounded_time(mark.from + mark.limit), mark.objective.clone(), mark.verdict));
    }
}
