//! Lets the last test of an application count: a measured time replaces a guess, and any better time.
//!
//! A measured recovery may include waits that are simulated too, and one measured loss is no worst case, so each is a doubt.
//! An estimate counts in the same way, but is no test.

use super::application::Application;
use super::columns::Choices;
use super::guesses::GUESSED_DELAY;
use super::protections::Protection;
use super::roles::Role;
use super::suspects::Suspect;
use super::vocabulary::cells::{TEST_RESULTS, TestResult};
use crate::cells::headings::words;
use hadr_core::phrase::quote;
use hadr_core::value::Span;
use hadr_results::estate::FAILED_TEST;
use std::collections::HashMap;

/// The meanings of a column of measured recovery times. The first holds until the user chooses.
pub(super) const CLOCKS: [&str; 2] = ["only the work", "from the disaster"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Clock {
    Work,
    SinceDisaster,
}

/// What the measured recovery times under a header count. None unless the user or the header itself says so.
pub(super) fn clock(header: &str, choices: &Choices) -> Option<Clock> {
    let meaning = choices.meaning(Role::TestRecovery, header);
    let words = meaning.unwrap_or(header).to_lowercase();
    if words.contains(CLOCKS[1]) {
        Some(Clock::SinceDisaster)
    } else {
        (meaning.is_some() || words.contains(CLOCKS[0])).then_some(Clock::Work)
    }
}

/// The cells of the last test.
pub(super) struct Test<'c> {
    pub result: &'c str,
    /// It may state the result too.
    pub date: &'c str,
    pub recovery_time: Option<Time<'c>>,
    pub clock: Option<Clock>,
    pub data_loss: Option<Time<'c>>,
}

#[derive(Clone, Copy)]
pub(super) struct Time<'c> {
    pub value: Span,
    pub header: &'c str,
    pub is_measured: bool,
}

impl Test<'_> {
    /// Whether the result is neither a pass, nor a failure, nor no test.
    pub fn has_unclear_result(&self) -> bool {
        !self.result.is_empty()
            && !says_failed(self.result)
            && TEST_RESULTS.get(&self.result.to_lowercase()) != Some(TestResult::Harmless)
    }

    pub fn apply(&self, one: &mut Application) {
        let measured = |time: Option<Time>| time.filter(|time| time.is_measured).map(|time| time.value);
        one.tested_recovery = one.rto.and(measured(self.recovery_time));
        one.tested_loss = one.rpo.and(measured(self.data_loss));
        if says_failed(self.result) || says_failed(self.date) {
            one.details.insert(FAILED_TEST.into(), "yes".into());
        }
        if one.is_hosted() {
            return;
        }
        if self.clock == Some(Clock::SinceDisaster) {
            one.elapsed_in_test = self.recovery_time.map(|time| time.value);
        } else if let Some(time) = self.recovery_time.filter(|time| replaces_work(time.value, one)) {
            set_work(one, time.value);
            if self.clock.is_none() {
                let problem = "is taken for only the work, and not the time from the disaster";
                one.suspects.push(time.suspect(Role::TestRecovery, problem).read_as(CLOCKS[0]).proposed());
            }
        }
        if let Some(loss) = self.data_loss
            && set_loss(one, loss)
            && loss.is_measured
        {
            let suspect = loss.suspect(Role::TestLoss, "is taken for the age of the newest copy");
            one.suspects.push(suspect.read_as("the most that is lost").favorable());
        }
    }
}

impl Time<'_> {
    /// All rows of its column share it, and one answer settles it.
    fn suspect(&self, role: Role, problem: &str) -> Suspect {
        Suspect::new(role, self.header, format!("{} {problem}", quote(self.header)))
    }
}

fn says_failed(text: &str) -> bool {
    TEST_RESULTS.classify(&words(text)).contains(&Some(TestResult::Failed))
}

/// Derives the work of each application from a time since the disaster: it begins after the guessed delay, once its
/// measured dependencies are back. Any other wait in the test counts as work.
pub(super) fn remove_waits(applications: &mut [Application]) {
    let elapsed = Vec::from_iter(applications.iter().map(|one| one.elapsed_in_test));
    for one in applications {
        let Some(end) = one.elapsed_in_test.filter(|time| replaces_work(*time, one)) else { continue };
        let lead = if one.is_manual() { GUESSED_DELAY } else { Span(0.0) };
        let waits = one.needs.iter().filter_map(|need| elapsed[*need]).chain([lead]);
        // A wait that outlasts the whole time is not of this test.
        let start = waits.map(|wait| wait.0).filter(|wait| *wait <= end.0).fold(0.0, f64::max);
        one.is_work_derived = one.recovery.is_none_or(|stated| stated.0 < end.0 - start);
        set_work(one, Span(end.0 - start));
    }
}

/// A time that is too long for the work also delays the other applications of its team.
pub(super) fn share_doubts_in_teams(applications: &mut [Application]) {
    let is_on_clock = |suspect: &&Suspect| suspect.reading.as_deref() == Some(CLOCKS[0]);
    let mut by_team = HashMap::new();
    for one in applications.iter().filter(|one| one.needs_people()) {
        by_team.extend(one.suspects.iter().find(is_on_clock).map(|doubt| (one.team().to_owned(), doubt.clone())));
    }
    for one in applications.iter_mut().filter(|one| one.needs_people()) {
        if let Some(doubt) = by_team.get(one.team()).filter(|doubt| !one.suspects.contains(doubt)) {
            one.suspects.push(doubt.clone());
        }
    }
}

/// A restore that copies data takes a guessed time, even if its work is stated.
fn replaces_work(measured: Span, one: &Application) -> bool {
    counts(measured, one.recovery) || !one.has_failover() && one.copies_data()
}

/// One test does not shorten a stated time.
fn set_work(one: &mut Application, time: Span) {
    one.recovery = Some(Span(one.recovery.map_or(time.0, |stated| stated.0.max(time.0))));
    one.is_work_measured |= !one.has_failover();
}

fn counts(measured: Span, stated: Option<Span>) -> bool {
    stated.is_none_or(|stated| stated.0 < measured.0)
}

/// Returns whether the loss counts.
fn set_loss(one: &mut Application, Time { value: loss, is_measured, .. }: Time) -> bool {
    // No backup loses nothing. Only a synchronous replica can promise that, whereas one test may do so by chance.
    if loss.0 == 0.0 && one.protection.is_none() && one.sites.has_recovery_site {
        (one.protection, one.is_synchronous) = (Some(Protection::Replication), !is_measured);
    }
    if one.protection == Some(Protection::Replication) {
        let lag = if one.is_synchronous { Some(Span(0.0)) } else { one.lag };
        if counts(loss, lag) {
            (one.lag, one.is_synchronous) = (Some(loss), false);
            return true;
        }
    } else if one.has_backups() && loss.0 > 0.0 && counts(loss, one.log_interval.or(one.backup_interval)) {
        (one.backup_interval, one.has_logs, one.log_interval) = (Some(loss), false, None);
        return true;
    }
    false
}
