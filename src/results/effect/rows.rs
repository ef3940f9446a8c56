//! Merges the failures that users cannot tell apart into one row of the table of failure impact.
//!
//! Two failures share a row if the same kind of component fails, users notice the same symptoms, and all figures are
//! within a fifth of each other. The row shows the highest figures. Objectives do not affect the merging.
//!
//! A failure can be simulated at several *starts*, which are times of the week, and its *account* joins them. A
//! *notice* is a symptom together with the starts at which users notice it.

use super::account::FailureAccount;
use super::impact::{Impact, NoticedSymptom, Starts};
use super::load::LoadTakeover;
use super::summary::FailureSummary;
use super::symptom::Symptom;
use super::wording::users_text;
use crate::Kind;
use crate::figure::amount::reads_longer;
use std::mem::discriminant;

/// The highest figure of a row is at most this many times that of any of its failures.
const LARGEST_RATIO: f64 = 1.2;

/// A row of the table of failures, which stands for one or more failures with a similar impact.
pub struct ImpactRow<'a> {
    /// The failures of the row, of which there is at least one.
    pub failures: Vec<FailureAccount<'a>>,
    /// The common impact, in which each figure is the highest of any of the failures.
    pub impact: Impact<'a>,
}

/// The kind of component that fails. Only failures of the same class can share a row.
#[derive(Clone, Copy, PartialEq)]
pub enum ImpactClass<'a> {
    /// A server, or a managed service.
    Server,
    /// A zone, a site or a link, or the destruction of a site.
    Place(Kind),
    /// The destruction of a site that has no rate, and that only an objective asks for.
    Hypothetical,
    /// An incident, or a failure in which no component goes down. The class has the failure's name, so it gets a row of
    /// its own.
    Own(&'a str),
}

impl<'a> ImpactClass<'a> {
    pub fn of(summary: &FailureSummary<'a>) -> Self {
        let failure = summary.failure;
        let has_mode = !failure.id.omits_mode(&failure.of);
        match failure.kind {
            Kind::Instance | Kind::Leader | Kind::Service if failure.names_component() => Self::Server,
            Kind::Zone | Kind::Site | Kind::Link if failure.names_component() && !has_mode => Self::Place(failure.kind),
            Kind::Disaster if failure.is_hypothetical() => Self::Hypothetical,
            Kind::Disaster => Self::Place(Kind::Disaster),
            _ => Self::Own(&failure.name),
        }
    }
}

impl<'a> ImpactRow<'a> {
    /// Merges the accounts into rows, which are in the order of their first failures.
    pub fn all(accounts: Vec<FailureAccount<'a>>) -> Vec<Self> {
        let mut rows: Vec<Self> = Vec::new();
        for account in accounts {
            match rows.iter_mut().find(|row| row.accepts(&account)) {
                Some(row) => row.add(account),
                None => rows.push(Self { impact: account.impact.clone(), failures: vec![account] }),
            }
        }
        rows
    }

    /// Returns the number of components that the row stands for.
    pub fn components(&self) -> u32 {
        self.failures.iter().map(|account| account.usual().components()).fold(0, u32::saturating_add)
    }

    /// Returns how often any of these components fails, per year.
    pub fn per_year(&self) -> Option<f64> {
        self.failures.iter().filter_map(|account| account.usual().per_year()).reduce(|a, b| a + b)
    }

    /// Whether a failure has the class of the row, and an impact like that of each failure in it.
    fn accepts(&self, account: &FailureAccount<'a>) -> bool {
        ImpactClass::of(self.failures[0].usual()) == ImpactClass::of(account.usual())
            && self.failures.iter().all(|member| member.impact.is_like(&account.impact))
    }

    fn add(&mut self, account: FailureAccount<'a>) {
        self.impact.raise(&account.impact);
        self.failures.push(account);
    }
}

impl<'a> Impact<'a> {
    /// Whether this impact also describes the other, apart from a failback. Users must notice the same symptoms, and
    /// none may be visibly longer in the other.
    pub fn accounts_for(&self, other: &Self) -> bool {
        let mut pairs = self.symptoms.iter().zip(&other.symptoms);
        self.is_noticed_like(other)
            && !pairs.any(|(notice, other_notice)| reads_longer(other_notice.worst_seconds(), notice.worst_seconds()))
    }

    /// Whether the impact of an incident reads the same as this impact, at its usual start or at its worst.
    pub fn is_repeated_by(&self, incident: &Self) -> bool {
        let has_same_users = users_text(&self.users) == users_text(&incident.users) && self.groups == incident.groups;
        let has_same_symptoms = self.symptoms.len() == incident.symptoms.len()
            && self
                .symptoms
                .iter()
                .zip(&incident.symptoms)
                .all(|(notice, in_incident)| notice.is_repeated_by(in_incident));
        has_same_users
            && has_same_symptoms
            && self.has_like_failback(incident)
            && self.has_like_load(incident, |one, other| one.pool == other.pool)
    }

    /// Whether about as many users notice the same symptoms for about as long.
    fn is_noticed_like(&self, other: &Self) -> bool {
        let has_same_units = self.users.keys().eq(other.users.keys());
        let has_like_counts = self.users.values().zip(other.users.values()).all(|(a, b)| is_close(*a, *b));
        let has_like_symptoms = self.symptoms.len() == other.symptoms.len()
            && self.symptoms.iter().zip(&other.symptoms).all(|(one, other)| one.is_like(other));
        has_same_units && has_like_counts && has_like_symptoms
    }

    /// Whether users notice the same, and each figure is within a fifth.
    fn is_like(&self, other: &Self) -> bool {
        self.repair_wait == other.repair_wait
            && self.is_noticed_like(other)
            && self.has_like_failback(other)
            && self.has_like_load(other, |one, other| one.has_same_receiver(other))
    }

    /// Whether both have no failback, or failbacks of about the same length.
    fn has_like_failback(&self, other: &Self) -> bool {
        match (&self.failback, &other.failback) {
            (Some(one), Some(other)) => {
                is_close(one.interruption.down_for, other.interruption.down_for)
                    && is_close(one.interruption.restored_after(), other.interruption.restored_after())
            }
            (one, other) => one.is_none() && other.is_none(),
        }
    }

    /// Whether both move no load, or move about the same load to receivers that `is_same_place` accepts.
    fn has_like_load(&self, other: &Self, is_same_place: fn(&LoadTakeover, &LoadTakeover) -> bool) -> bool {
        match (&self.load, &other.load) {
            (Some(one), Some(other)) => {
                is_same_place(one, other) && are_close(&load_figures(one), &load_figures(other))
            }
            (one, other) => one.is_none() && other.is_none(),
        }
    }

    /// Raises each figure to that of a similar impact, where that is higher.
    fn raise(&mut self, other: &Self) {
        assert_eq!(self.symptoms.len(), other.symptoms.len());
        for (users, others) in self.users.values_mut().zip(other.users.values()) {
            *users = users.max(*others);
        }
        self.groups.extend(&other.groups);
        for (notice, other) in self.symptoms.iter_mut().zip(&other.symptoms) {
            notice.raise(other);
        }
        if let (Some(failback), Some(other)) = (&mut self.failback, &other.failback)
            && other.interruption.down_for > failback.interruption.down_for
        {
            failback.clone_from(other);
        }
        if let (Some(load), Some(other)) = (&mut self.load, &other.load) {
            load.raise(other);
        }
    }
}

impl<'a> NoticedSymptom<'a> {
    /// Whether the notice of an incident reads the same as this one, at its usual start or at its worst.
    fn is_repeated_by(&self, incident: &Self) -> bool {
        let seconds = incident.worst_seconds();
        let repeats_usual = reads_same(self.symptom.seconds(), seconds)
            && are_close(&symptom_figures(&self.symptom), &symptom_figures(&incident.symptom));
        let repeats_worst = matches!(self.starts, Starts::UsualOr(worst, _) if reads_same(worst, seconds));
        without_figures(&self.symptom) == without_figures(&incident.symptom) && (repeats_usual || repeats_worst)
    }

    /// Whether both have the same symptom at similar starts, and each figure is within a fifth.
    fn is_like(&self, other: &Self) -> bool {
        let are_starts_alike = match (self.starts, other.starts) {
            (Starts::Usual | Starts::Worst, Starts::Usual | Starts::Worst) => true,
            (Starts::UsualOr(_, one), Starts::UsualOr(_, another)) | (Starts::Only(one), Starts::Only(another)) => {
                one.out_of_hours == another.out_of_hours
            }
            _ => false,
        };
        are_starts_alike
            && without_figures(&self.symptom) == without_figures(&other.symptom)
            && are_close(&symptom_figures(&self.symptom), &symptom_figures(&other.symptom))
            && is_close(self.worst_seconds(), other.worst_seconds())
    }

    /// Returns the share of all starts that are noticeably worse than the usual start, if the notice states it.
    fn share_of_worse_starts(&self) -> Option<f64> {
        match self.starts {
            Starts::UsualOr(_, start) | Starts::Only(start) => start.share,
            Starts::Usual | Starts::Mean | Starts::Worst => None,
        }
    }

    /// Raises each figure to that of a notice with the same kind of symptom, where that is higher.
    fn raise(&mut self, other: &Self) {
        assert_eq!(discriminant(&self.symptom), discriminant(&other.symptom));
        self.is_highest |= !reads_same(self.symptom.seconds(), other.symptom.seconds())
            || !reads_same(self.symptom.first_seconds(), other.symptom.first_seconds())
            || !reads_same(self.worst_seconds(), other.worst_seconds());
        let highest_share = match (self.share_of_worse_starts(), other.share_of_worse_starts()) {
            (Some(share), Some(other_share)) => Some(share.max(other_share)),
            _ => None,
        };
        if other.worst_seconds() > self.worst_seconds() {
            self.starts = other.starts;
        }
        if let Starts::UsualOr(_, start) | Starts::Only(start) = &mut self.starts {
            start.share = highest_share;
        }
        for (figure, other) in self.symptom.figures_mut().into_iter().zip(symptom_figures(&other.symptom)) {
            *figure = figure.max(other);
        }
    }
}

/// Returns the symptom with zeros for its figures, so that symptoms of the same kind are equal.
fn without_figures<'a>(symptom: &Symptom<'a>) -> Symptom<'a> {
    let mut kind = symptom.clone();
    for figure in kind.figures_mut() {
        *figure = 0.0;
    }
    kind
}

/// Returns all numbers of a symptom.
fn symptom_figures(symptom: &Symptom) -> Vec<f64> {
    symptom.clone().figures_mut().into_iter().map(|figure| *figure).collect()
}

/// Returns all numbers that a table shows of a takeover.
fn load_figures(load: &LoadTakeover) -> Vec<f64> {
    let mut figures = Vec::new();
    if let Some(pool_figures) = load.utilization.or(load.per_server) {
        figures.extend(pool_figures);
    }
    figures.extend(load.busiest_host);
    figures
}

/// Whether two times look the same once they are rounded for display.
fn reads_same(seconds: f64, other: f64) -> bool {
    !reads_longer(seconds, other) && !reads_longer(other, seconds)
}

fn are_close(figures: &[f64], others: &[f64]) -> bool {
    figures.len() == others.len() && figures.iter().zip(others).all(|(a, b)| is_close(*a, *b))
}

/// Whether two figures are within the factor [`LARGEST_RATIO`] of each other.
fn is_close(one: f64, other: f64) -> bool {
    one.max(other) <= LARGEST_RATIO * one.min(other)
}
