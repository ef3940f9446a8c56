//! When the backups of a source are made, and when its log backups are.

use super::{Holds, SourceSpec};

/// Times are in seconds.
#[derive(Clone, Copy)]
pub struct Timetable {
    /// For base backups, `SourceSpec::key`.
    pub key: u64,
    pub every: f64,
    /// The start of one backup, if stated.
    pub at: Option<f64>,
    /// The time to complete one.
    pub lasts: f64,
    pub keep: f64,
}

impl Timetable {
    /// Log backups take no time, and last as long as any base needs them.
    pub(super) fn of_logs(key: u64, every: f64) -> Self {
        Self { key, every, at: None, lasts: 0.0, keep: f64::INFINITY }
    }

    /// None for a replica.
    pub fn of_base(source: &SourceSpec) -> Option<Self> {
        let Holds::Backups { every, at, lasts, keep } = source.holds else { return None };
        Some(Self { key: source.key, every, at, lasts, keep })
    }

    pub fn all(source: &SourceSpec) -> impl Iterator<Item = Self> + use<> {
        Self::of_base(source).into_iter().chain(source.logs)
    }
}
