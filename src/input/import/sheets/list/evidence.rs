//! Lets the last test of an application count: a measured time replaces a guess, and any better time.
//!
//! A measured recovery may include waits that are simulated too, and one measured loss is no worst case, so each is a
//! doubt. An estimate counts in the same way, but is no test.

use super::application::Application;
use super::guesses::GUESSED_DELAY;
use super::ranges::recovery_times;
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::protections::Protection;
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::test_cells::{CLOCKS, Clock, test_results};
use crate::import::sheets::vocabulary::cells::TestResult;
use hadr_core::phrase::quote;
use hadr_core::seconds::MINUTE;
use hadr_core::value::Span;
use hadr_results::estate::FAILED_TEST;
use std::collections::HashMap;

/// The interval of the logs that stand for a loss of 0 in a row that has only backups.
const SHORTEST_LOG_INTERVAL: Span = Span(MINUTE);

/// The cells of the last test.
pub(in crate::import::sheets) struct Test<'c> {
    pub result: &'c str,
    /// It may state the result too.
    pub date: &'c str,
    pub recovery_time: Option<Time<'c>>,
    /// Whether it ended without a recovery.
    pub is_abandoned: bool,
    pub clock: Option<Clock>,
    pub data_loss: Option<Time<'c>>,
}

#[derive(Clone, Copy)]
pub(in crate::import::sheets) struct Time<'c> {
    pub value: Span,
    pub header: &'c str,
    pub is_measured: bool,
}

impl Test<'_> {
    /// Whether the result is neither a pass, nor a failure, nor no test.
    pub fn has_unclear_result(&self) -> bool {
        let results = test_results(self.result);
        let is_harmless = !results.is_empty() && results.iter().all(Option::is_some);
        !self.result.is_empty() && !says_failed(self.result) && !is_harmless
    }

    pub fn apply(&self, one: &mut Application) {
        let measured = |time: Option<Time>| time.filter(|time| time.is_measured).map(|time| time.value);
        one.tested_recovery = one.rto.and(measured(self.recovery_time));
        one.tested_loss = one.rpo.and(measured(self.data_loss));
        if self.is_abandoned || says_failed(self.result) || says_failed(self.date) {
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
        let Some(loss) = self.data_loss else { return };
        if loss.value.0 == 0.0 && has_only_guessed_interval(one) {
            // That refutes the guess, but no backup can promise it, so a miss rests on this question too.
            one.has_logs = true;
            one.log_interval = Some(SHORTEST_LOG_INTERVAL);
            let reading = format!("log backups every {SHORTEST_LOG_INTERVAL}");
            let suspect =
                loss.suspect(Role::TestLoss, &format!("has a 0 beside backups, which is taken for {reading}"));
            one.suspects.push(suspect.read_as("the most that is lost"));
        } else if set_loss(one, loss) && loss.is_measured {
            let suspect = loss.suspect(Role::TestLoss, "is taken for the age of the newest copy");
            one.suspects.push(suspect.read_as("the most that is lost").favorable());
        }
    }
}

impl Time<'_> {
    /// Returns a question that all rows of its column share, and that one answer settles.
    fn suspect(&self, role: Role, problem: &str) -> Suspect {
        Suspect::new(role, self.header, format!("{} {problem}", quote(self.header)))
    }
}

fn says_failed(text: &str) -> bool {
    test_results(text).contains(&Some(TestResult::Failed))
}

/// Whether the list protects an application with backups, but does not say how often its newest copy is made.
fn has_only_guessed_interval(one: &Application) -> bool {
    let interval = if one.has_logs { one.log_interval } else { one.backup_interval };
    one.protection == Some(Protection::Backup) && interval.is_none()
}

/// Derives the work of each application from a time since the disaster: it begins after the guessed delay, once its
/// measured dependencies are back. Any other wait in the test counts as work.
pub(in crate::import::sheets) fn remove_waits(applications: &mut [Application]) {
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

/// Keeps the step that confirms the reading from answering what the measured times count, if the answer would make an
/// application late although it passed its test, and that test lasted long enough to include its dependencies.
pub(in crate::import::sheets) fn doubt_clock(applications: &mut [Application]) {
    // A test that ended before that of a dependency shows that the times count only the work.
    let ends_first = |one: &Application| {
        let mut needs = one.needs.iter().map(|need| &applications[*need]);
        one.tested_recovery.is_some() && needs.any(|need| need.tested_recovery > one.tested_recovery)
    };
    if applications.iter().any(ends_first) {
        return;
    }
    let times = recovery_times(applications, |range| range.lower);
    let may_count_twice = |(one, time): (&Application, &f64)| {
        let Some((measured, rto)) = one.tested_recovery.zip(one.rto) else { return false };
        let mut of_needs = one.needs.iter().filter_map(|need| applications[*need].recovery);
        measured.0 <= rto.0 && *time > rto.0 && of_needs.all(|work| work.0 <= measured.0)
    };
    if applications.iter().zip(&times).any(may_count_twice) {
        for suspect in applications.iter_mut().flat_map(|one| &mut one.suspects) {
            suspect.is_proposed &= suspect.role != Role::TestRecovery;
        }
    }
}

/// Gives a whole team the question on what a measured time counts, since too long a time also delays its other work.
pub(in crate::import::sheets) fn share_doubts_in_teams(applications: &mut [Application]) {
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

/// Whether a measured time counts. It always does for a restore that copies data, since that takes a guessed time.
fn replaces_work(measured: Span, one: &Application) -> bool {
    counts(measured, one.recovery) || !one.has_failover() && one.copies_data()
}

/// Makes a time the work of an application, unless a longer one is stated.
fn set_work(one: &mut Application, time: Span) {
    one.recovery = Some(Span(one.recovery.map_or(time.0, |stated| stated.0.max(time.0))));
    one.is_work_measured |= !one.has_failover();
}

fn counts(measured: Span, stated: Option<Span>) -> bool {
    stated.is_none_or(|stated| stated.0 < measured.0)
}

/// Makes a loss the lag or the interval of an application, unless a longer one is stated. Returns whether it has.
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
