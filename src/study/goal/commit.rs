//! Judges a commit delay. It follows from the topology, and so covers no failure and needs no trial.

use super::{Goal, Subject};
use hadr_record::commit_delay_of;
use hadr_results::Report;
use hadr_results::objective::decision::Measured;
use hadr_results::objective::note::Note;
use hadr_scenario::model::Objective;
use hadr_sim::inspect::commit::behind;
use hadr_sim::system::{Service, System};

/// In seconds: the round trip that zones are taken to stay within, since they cannot state a latency.
const BETWEEN_ZONES: f64 = 0.002;

impl Goal<'_> {
    pub(crate) fn limits_commits(&self) -> bool {
        matches!(self.objective, Objective::CommitDelay(_))
    }

    pub(super) fn committing_services(&self, system: &System) -> Vec<Service> {
        match &self.of {
            Subject::Services(services) => behind(services, system),
            _ => (0..system.services.len() as Service).collect(),
        }
    }

    /// Adds its verdict to a report. The stated latencies alone can miss the limit, whatever the others are.
    pub(crate) fn judge_commits(&self, system: &System, report: &mut Report) {
        let delay = commit_delay_of(self.committing_services(system).into_iter(), system);
        let seconds = delay.as_ref().map_or(0.0, |delay| delay.seconds);
        let is_open = delay.as_ref().is_some_and(|delay| {
            !delay.links_without_latency.is_empty() || delay.crosses_zones && self.limit() < BETWEEN_ZONES
        });
        // Paths add up whole microseconds.
        let is_missed = seconds > self.limit() + 1e-9;
        let mut verdict = self.untested();
        if is_missed || !is_open {
            verdict.measure(Measured::exactly(!is_missed));
            self.blame_normal_operation(&mut verdict, delay.as_ref().map(|delay| &*delay.service), seconds);
        }
        self.add_verdict(verdict, Vec::from_iter(delay.map(Note::CommitDelay)), report);
    }
}
