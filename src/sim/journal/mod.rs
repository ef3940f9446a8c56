//! The timers and tasks of a logged trial, from which `record::critical_path` traces a recovery.
//!
//! Nothing happens between instants, so whatever begins at a time was caused by a timer that expired at that time. That
//! also holds for the end of a wait for a host, a vote, a link or a dependency. Times are in seconds, on the clock's grid.

mod label;

pub use label::{
    ClusterWait, FailureWait, InstanceWait, Label, MaintenanceWait, ServiceWait, Task, TaskWait, UsersWait,
};

use super::engine::on_grid;
use super::system::Person;
use smallvec::SmallVec;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// Every timer that was set, including stale ones. A wait for a free person is logged as a timer too.
    pub timers: Vec<LoggedTimer>,
    /// In the order in which they began.
    pub assignments: Vec<Assignment>,
    /// Since when each task has lacked only a free person.
    queued: BTreeMap<Task, f64>,
}

#[derive(Clone, Debug)]
pub struct LoggedTimer {
    pub start: f64,
    pub due: f64,
    /// Consecutive parts, each with its end. There is at least one, and some may take no time.
    pub parts: SmallVec<[(f64, Label); 1]>,
}

/// A period in which a task occupies one person of a team.
#[derive(Clone, Copy, Debug)]
pub struct Assignment {
    pub task: Task,
    pub team: Person,
    /// When it could have begun with a free person.
    pub ready: f64,
    pub start: f64,
    pub end: f64,
}

impl Journal {
    #[cold]
    pub(super) fn add_timer(&mut self, start: f64, due: f64, parts: &[(f64, Label)]) {
        let start = on_grid(start);
        if start < due {
            let parts = parts.iter().map(|&(end, label)| (on_grid(end).clamp(start, due), label)).collect();
            self.timers.push(LoggedTimer { start, due, parts });
        }
    }

    pub(super) fn queue(&mut self, task: Task, now: f64) {
        self.queued.entry(task).or_insert(now);
    }

    /// The task now waits for something else than a free person, or for nothing.
    pub(super) fn dequeue(&mut self, task: Task) {
        self.queued.remove(&task);
    }

    /// Logs the wait of a task for a free person, which ends now. Returns when it began.
    pub(super) fn leave_queue(&mut self, task: Task, team: Person, now: f64) -> f64 {
        let ready = self.queued.remove(&task).unwrap_or(now);
        self.add_timer(ready, now, &[(now, Label::Task(task, team, TaskWait::BusyTeam))]);
        ready
    }

    pub(super) fn assign(&mut self, task: Task, team: Person, now: f64, end: f64) {
        let ready = self.leave_queue(task, team, now);
        self.assignments.push(Assignment { task, team, ready, start: now, end });
    }

    /// For a task that has just been resumed: since when it has been either in progress or waiting for a busy team, and
    /// those waits, each with its end. `work` is the label of its progress.
    pub(super) fn interrupted_work(&self, task: Task, work: Label, now: f64) -> (f64, Vec<(f64, Label)>) {
        let mut start = now;
        let mut parts = Vec::new();
        let mut assignments = self.assignments.iter().rev().filter(|assignment| assignment.task == task).peekable();
        while let Some(later) = assignments.next()
            && let Some(earlier) = assignments.peek().filter(|earlier| earlier.end == later.ready)
        {
            parts.push((later.start, Label::Task(task, later.team, TaskWait::BusyTeam)));
            parts.push((earlier.end, work));
            start = earlier.start;
        }
        parts.reverse();
        (start, parts)
    }

    pub(super) fn release(&mut self, task: Task, now: f64) {
        if let Some(assignment) = self.assignments.iter_mut().rfind(|assignment| assignment.task == task) {
            assignment.end = now;
        }
    }
}

impl LoggedTimer {
    /// The label of the last part, which ends when the timer expires.
    pub fn label(&self) -> Label {
        self.parts[self.parts.len() - 1].1
    }
}
