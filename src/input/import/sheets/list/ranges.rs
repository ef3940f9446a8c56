//! Lets a miss be certain if it holds at both ends of a range such as `4-8 h`.
//!
//! A range is read at the end at which passing is harder, and is a question on which a miss may rest. Where the stated
//! times miss even at the lenient end, that end is read instead. The question then remains, but concerns only passes.

use super::application::Application;
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::protections::Protection;
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::values::Range;
use hadr_core::graph::postorder;
use hadr_core::value::Span;
use std::collections::HashMap;

/// Reads each range at its lenient end if a miss remains there, or if a test has ended within it.
pub(in crate::import::sheets) fn relax(applications: &mut [Application]) {
    let least_times = recovery_times(applications, |range| range.lower);
    let times_without_ranges = recovery_times(applications, |_| Span(0.0));
    let mut is_on_late_path = vec![false; applications.len()];
    for position in 0..applications.len() {
        let one = &mut applications[position];
        if let Some(range) = one.ranges.rpo.filter(|_| one.rpo.is_some())
            && (stated_loss(one) > range.upper.0 || one.tested_loss.is_some_and(|loss| loss.0 > range.lower.0))
            && relax_question(one, Role::Rpo, "upper")
        {
            one.rpo = Some(range.upper);
        }
        let Some(lenient_rto) = one.ranges.rto.map(|range| range.upper).or(one.rto) else { continue };
        let is_late = least_times[position] > lenient_rto.0;
        if let Some(range) = one.ranges.rto
            && (is_late || one.tested_recovery.is_some_and(|time| time.0 > range.lower.0))
            && relax_question(one, Role::Rto, "upper")
        {
            one.rto = Some(range.upper);
        }
        // A miss that remains without the work in ranges is certain as it is.
        let mut next = (is_late && times_without_ranges[position] <= lenient_rto.0).then_some(position);
        while let Some(step) = next.filter(|step| !is_on_late_path[*step]) {
            is_on_late_path[step] = true;
            next = applications[step].needs.iter().copied().max_by(|a, b| least_times[*a].total_cmp(&least_times[*b]));
        }
    }
    relax_work(applications, &is_on_late_path);
}

/// Shortens the work that a late application waits for. That also lets the rest of its team begin sooner, so they share
/// the question.
fn relax_work(applications: &mut [Application], is_on_late_path: &[bool]) {
    let mut by_team: HashMap<String, Vec<Suspect>> = HashMap::new();
    for (one, _) in applications.iter_mut().zip(is_on_late_path).filter(|(_, is_late)| **is_late) {
        if let Some(range) = range_of_work(one)
            && relax_question(one, Role::Recovery, "lower")
        {
            one.recovery = Some(range.lower);
            let question = one.suspects.iter().find(|suspect| is_range_of(suspect, Role::Recovery));
            let questions = by_team.entry(one.team().to_owned()).or_default();
            let new = question.filter(|question| !questions.contains(question));
            questions.extend(new.cloned());
        }
    }
    for one in applications.iter_mut().filter(|one| one.needs_people()) {
        for question in by_team.get(one.team()).into_iter().flatten() {
            if !one.suspects.contains(question) {
                one.suspects.push(question.clone());
            }
        }
    }
}

/// Makes the question on a range concern only passes. Returns `false` if there is none, since the user has answered it.
fn relax_question(one: &mut Application, role: Role, end: &str) -> bool {
    let Some(suspect) = one.suspects.iter_mut().find(|suspect| is_range_of(suspect, role)) else { return false };
    let cell = suspect.range_cell.as_deref().unwrap_or_default();
    suspect.doubt = format!("{cell} is read at its {end} end, so that no miss rests on it");
    suspect.is_favorable = true;
    true
}

fn is_range_of(suspect: &Suspect, role: Role) -> bool {
    suspect.role == role && suspect.range_cell.is_some()
}

/// Returns the range that is the work of an application, unless a test or a failover has replaced it.
fn range_of_work(one: &Application) -> Option<Range> {
    one.ranges.work.filter(|range| one.recovery == Some(range.upper) && one.restore.is_none() && !one.is_work_measured)
}

/// Returns the stated work of each application, together with that of its slowest chain of dependencies. `time_of` says
/// how long the work in a range takes.
pub(super) fn recovery_times(applications: &[Application], time_of: fn(Range) -> Span) -> Vec<f64> {
    let needs: Vec<Vec<u32>> =
        Vec::from_iter(applications.iter().map(|one| one.needs.iter().map(|need| *need as u32).collect()));
    let mut times = vec![0.0; applications.len()];
    for position in postorder(&needs, &Vec::from_iter(0..needs.len() as u32)) {
        let one = &applications[position as usize];
        let work = match range_of_work(one).map(time_of).or(one.recovery) {
            _ if one.protection == Some(Protection::None) => f64::INFINITY,
            work => work.map_or(0.0, |work| work.0),
        };
        times[position as usize] = work + one.needs.iter().map(|need| times[*need]).fold(0.0, f64::max);
    }
    times
}

/// Returns the age of the newest copy that the list states, in seconds. It is 0 if the list states none.
fn stated_loss(one: &Application) -> f64 {
    let age = match one.protection {
        Some(Protection::None) => return f64::INFINITY,
        Some(Protection::Replication) => one.lag,
        _ if one.has_logs => one.log_interval,
        _ => one.backup_interval,
    };
    age.map_or(0.0, |age| age.0)
}
