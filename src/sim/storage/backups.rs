//! Which backups exist. None is simulated as an event: they follow from the schedule and from when it could not run.

use crate::engine::{Chance, Purpose, stream};
use crate::memory::refill::clone_in_place;
use crate::moment::deviation::SchedulePhase;
use crate::moment::order::Moment;
use crate::system::data::{Holds, MARGIN_SECONDS, SourceSpec, Timing, abortable};
use std::ops::Range;

/// In seconds. `to` is infinite while the period is open.
#[derive(Clone, Copy)]
struct Period {
    from: f64,
    to: f64,
}

/// Disjoint periods in order of time. The last one may still be open.
#[derive(Default)]
pub(super) struct Periods(Vec<Period>);

impl Clone for Periods {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }

    fn clone_from(&mut self, source: &Self) {
        self.0.clone_from(&source.0);
    }
}

impl Periods {
    /// Opens or closes a period.
    pub fn set(&mut self, is_open: bool, now: f64) {
        let open = self.0.last_mut().filter(|last| last.to == f64::INFINITY);
        match open {
            None if is_open => self.0.push(Period { from: now, to: f64::INFINITY }),
            Some(open) if !is_open => open.to = now,
            _ => {}
        }
    }

    /// Adds a past period, and merges those that it touches.
    pub fn cover(&mut self, from: f64, to: f64) {
        let first = self.0.partition_point(|period| period.to < from);
        let end = self.0.partition_point(|period| period.from <= to);
        let mut merged = Period { from, to };
        for period in &self.0[first..end] {
            merged.from = merged.from.min(period.from);
            merged.to = merged.to.max(period.to);
        }
        self.0.splice(first..end, [merged]);
    }

    /// The start of the last period that overlaps an interval.
    pub fn overlapping(&self, from: f64, to: f64) -> Option<f64> {
        let begun = self.0.partition_point(|period| period.from <= to);
        self.0[..begun].last().filter(|period| period.to > from).map(|period| period.from)
    }

    pub fn ranges(&self) -> Vec<Range<f64>> {
        self.0.iter().map(|period| period.from..period.to).collect()
    }

    /// How many seconds of an interval lie in no period.
    pub fn outside(&self, from: f64, to: f64) -> f64 {
        let overlap = |period: &Period| (period.to.min(to) - period.from.max(from)).max(0.0);
        let inside: f64 = self.0.iter().map(overlap).sum();
        to - from - inside
    }

    /// The time from which so many `seconds` until `to` lie in no period.
    pub fn rewind(&self, to: f64, seconds: f64) -> f64 {
        let mut from = to - seconds;
        for period in self.0.iter().rev().filter(|period| period.from < to) {
            if period.to > from {
                from -= period.to.min(to) - period.from;
            }
        }
        from
    }
}

pub(super) struct Schedule {
    /// When no backup could be made.
    pub missed: Periods,
    /// The same for the rounds of maintenance that the trial does not simulate.
    pub aborted: Periods,
    /// All backups that began before this time are destroyed.
    pub destroyed_at: f64,
    /// A backup that began in one of these periods has failed to restore.
    unreadable: Periods,
}

clone_in_place!(Schedule { missed, aborted, destroyed_at, unreadable });

/// A period in which the backups of one schedule failed. Times are in seconds.
pub struct BackupGap {
    /// `SourceSpec::key` of the schedule.
    pub key: u64,
    /// A backup that begins in this range is missed. It has no end while its cause lasts.
    pub starts: Range<f64>,
    pub every: f64,
    pub at: Option<f64>,
    pub lasts: f64,
    pub keep: f64,
    /// The phase at which this schedule has just made a backup.
    pub newest: SchedulePhase,
}

impl Schedule {
    pub fn gaps(&self, source: &SourceSpec) -> Vec<BackupGap> {
        let Holds::Backups { every, at, lasts, keep } = source.holds else { return Vec::new() };
        let newest = SchedulePhase::newest(source);
        let key = source.key;
        let gap =
            |missed: &Period| BackupGap { key, starts: missed.from - lasts..missed.to, every, at, lasts, keep, newest };
        self.missed.0.iter().map(gap).collect()
    }

    /// Marks the backup that began at `point` as unreadable. The period is one interval long, so that it holds one backup
    /// even if a later damage assumes another start time for the schedule.
    pub fn reject(&mut self, point: f64, every: f64) {
        self.unreadable.cover(point - every / 2.0 - MARGIN_SECONDS, point + every / 2.0);
    }
}

/// A maintenance by its index in `System::maintenance`, and a time at which a round of it is due.
#[derive(Clone, Copy)]
pub(super) struct Due {
    pub maintenance: u32,
    pub at: f64,
}

/// Which rounds are in a `BackupLog`.
#[derive(Clone, Default)]
pub(super) struct EnteredRounds {
    /// The start of the last damage. None before the first.
    pub until: Option<f64>,
    /// The timing of each maintenance that has been entered.
    pub timings: Vec<Due>,
    /// (source, maintenance): the rounds have left the source with an older backup, or with none.
    pub aborted: Vec<(usize, u32)>,
}

#[derive(Default)]
pub(super) struct BackupLog {
    /// When there are no writes to lose: none were accepted, or a restore has discarded them already.
    pub idle: Periods,
    pub corrupt: Periods,
    /// By source.
    pub schedules: Vec<Schedule>,
    pub timing: Timing,
    /// Whether the initial state has been logged.
    pub has_begun: bool,
    pub rounds: EnteredRounds,
}

clone_in_place!(BackupLog { idle, corrupt, schedules, timing, has_begun, rounds });

/// The damage that a backup must predate.
#[derive(Clone, Copy)]
pub(super) struct Damage {
    pub since: f64,
    /// When the data was destroyed, which aborts a running backup.
    pub destroyed_at: Option<f64>,
    /// When the damage became known. No backup expires after that.
    pub known_at: f64,
}

impl BackupLog {
    pub fn new(sources: usize) -> Self {
        let schedule = Schedule {
            missed: Periods::default(),
            aborted: Periods::default(),
            destroyed_at: f64::NEG_INFINITY,
            unreadable: Periods::default(),
        };
        Self { schedules: vec![schedule; sources], ..Self::default() }
    }

    /// The latest recovery point that a source offers, and when it is ready for a restore. None if nothing usable from
    /// before the damage is left.
    pub fn newest(&self, number: usize, source: &SourceSpec, damage: Damage, at: &Moment) -> Option<(f64, f64)> {
        let since = damage.since;
        let schedule = &self.schedules[number];
        let (every, stated, lasts, keep) = match source.holds {
            // A delayed replica can roll forward to just before the corruption.
            Holds::Delayed(delay) => return (at.now < since + delay).then_some((since, at.now)),
            Holds::Backups { every, at, lasts, keep } => (every, at, lasts, keep),
        };
        let search = BackupSearch { schedule, corrupt: &self.corrupt, damage, every, lasts, keep };
        // A backup must begin before the damage, and end before a destruction.
        let latest = damage.destroyed_at.map_or(since, |destroyed| since.min(destroyed - lasts));
        let began = if let Some(time) = stated
            && self.timing == Timing::Exact
        {
            // The real timetable applies.
            search.newest_usable(time)?
        } else if at.schedule_phase == SchedulePhase::Any {
            // With mean times, each damage strikes halfway through an interval. A random trial draws one schedule for all.
            let origin = if at.chance == Chance::Expected { latest } else { at.script_start - lasts };
            search.newest_usable(origin - at.chance.phase(stream(source.key, Purpose::Schedule), 0.0) * every)?
        } else if at.schedule_phase == SchedulePhase::newest(source) {
            // The best case: a backup has begun just in time.
            search.newest_usable(latest - 2.0 * MARGIN_SECONDS)?
        } else if let Some(anchor) = at.backup_anchors.get(&source.key) {
            search.newest_usable(anchor + MARGIN_SECONDS)?
        } else {
            search.worst_case(latest)?
        };
        Some((began, at.now.max(began + lasts)))
    }

    /// For a schedule without `at`: the first time from `earliest` on at which its newest usable backup can have begun.
    pub fn first_possible(&self, number: usize, source: &SourceSpec, damage: Damage, earliest: f64) -> Option<f64> {
        let Holds::Backups { every, at: None, lasts, keep } = source.holds else { return None };
        let schedule = &self.schedules[number];
        let search = BackupSearch { schedule, corrupt: &self.corrupt, damage, every, lasts, keep };
        let gaps = schedule.missed.0.iter().chain(&schedule.aborted.0).chain(&self.corrupt.0).map(|gap| gap.to);
        let starts =
            gaps.chain([earliest, damage.known_at - keep]).filter(|start| (earliest..damage.since).contains(start));
        let is_newest = |start: &f64| {
            search.newest_usable(start + MARGIN_SECONDS).is_some_and(|began| (began - start).abs() < every / 2.0)
        };
        starts.filter(is_newest).reduce(f64::min)
    }
}

/// A search among the backups of one schedule. Times are in seconds.
struct BackupSearch<'a> {
    schedule: &'a Schedule,
    corrupt: &'a Periods,
    damage: Damage,
    every: f64,
    lasts: f64,
    keep: f64,
}

impl BackupSearch<'_> {
    /// The start of the newest usable backup before the damage, if one of the backups is scheduled at `anchor`.
    fn newest_usable(&self, anchor: f64) -> Option<f64> {
        let mut limit = self.damage.since;
        loop {
            let began = limit - (limit - anchor).rem_euclid(self.every);
            let has_expired = began + self.keep < self.damage.known_at;
            if has_expired || began <= self.schedule.destroyed_at {
                return None;
            }
            let Some(unusable_since) = self.unusable_since(began) else { return Some(began) };
            // All backups since then are unusable too, so the search goes on just before that time.
            limit = unusable_since.min(began) - MARGIN_SECONDS;
        }
    }

    /// If the backup that began at a time is corrupt, was missed or is unreadable: since when backups have been so.
    fn unusable_since(&self, began: f64) -> Option<f64> {
        if let Some(from) = self.corrupt.overlapping(began, began)
            && from < began
        {
            return Some(from);
        }
        let running = abortable(began..began + self.lasts);
        for outages in [&self.schedule.missed, &self.schedule.aborted] {
            if let Some(from) = outages.overlapping(running.start, running.end) {
                // A backup that ends just as the outage begins is complete, so the search must not step past it.
                return Some(from - self.lasts + 2.0 * MARGIN_SECONDS);
            }
        }
        self.schedule.unreadable.overlapping(began, began)
    }

    /// `newest_usable` for the worst schedule, which begins a backup just too late: after the `latest` possible start,
    /// or so that an outage interrupts it.
    fn worst_case(&self, latest: f64) -> Option<f64> {
        let mut oldest = self.newest_usable(latest + MARGIN_SECONDS)?;
        for outage in self.schedule.missed.0.iter().chain(&self.schedule.aborted.0) {
            let last_start = outage.from - self.lasts;
            if last_start < latest {
                oldest = oldest.min(self.newest_usable(last_start + MARGIN_SECONDS)?);
            }
        }
        Some(oldest)
    }
}
