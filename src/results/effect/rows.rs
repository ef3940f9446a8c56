//! Merges the failures that users cannot tell apart into the rows of a table. No objective has a say in it.

use super::account::Account;
use super::impact::{Impact, Notice, Starts};
use super::load::Load;
use super::summary::FailureSummary;
use super::symptom::Symptom;
use super::wording::users_text;
use crate::Kind;
use crate::failure::failure_name::FailureName;
use crate::figure::amount::reads_longer;
use std::mem::discriminant;

/// The highest figure of a row is at most so many times that of any of its failures.
const A_FIFTH_MORE: f64 = 1.2;

pub struct Row<'a> {
    /// Never empty.
    pub failures: Vec<Account<'a>>,
    /// Each figure is the highest of its failures.
    pub impact: Impact<'a>,
}

/// Only failures of one class can share a row.
#[derive(Clone, Copy, PartialEq)]
pub enum Class<'a> {
    /// A server, or a managed service.
    Server,
    Place(Kind),
    /// The destruction of a site that has no rate, and that only an objective asks for.
    Hypothetical,
    /// An incident, or a failure in which no component goes down.
    Own(&'a str),
}

impl<'a> Class<'a> {
    pub fn of(summary: &FailureSummary<'a>) -> Self {
        let failure = summary.failure;
        let has_mode = !FailureName(&failure.name).omits_mode(&failure.of);
        match failure.kind {
            Kind::Instance | Kind::Leader | Kind::Service if failure.names_component() => Self::Server,
            Kind::Zone | Kind::Site | Kind::Link if failure.names_component() && !has_mode => Self::Place(failure.kind),
            Kind::Disaster if failure.is_hypothetical() => Self::Hypothetical,
            Kind::Disaster => Self::Place(Kind::Disaster),
            _ => Self::Own(&failure.name),
        }
    }
}

impl<'a> Row<'a> {
    /// In the order of their first failures.
    pub fn all(accounts: Vec<Account<'a>>) -> Vec<Self> {
        let mut rows: Vec<Self> = Vec::new();
        for account in accounts {
            match rows.iter_mut().find(|row| row.accepts(&account)) {
                Some(row) => row.add(account),
                None => rows.push(Self { impact: account.impact.clone(), failures: vec![account] }),
            }
        }
        rows
    }

    /// The components that it stands for.
    pub fn components(&self) -> u32 {
        self.failures.iter().map(|account| account.usual().components()).fold(0, u32::saturating_add)
    }

    /// How often any of them fails.
    pub fn per_year(&self) -> Option<f64> {
        self.failures.iter().filter_map(|account| account.usual().per_year()).reduce(|a, b| a + b)
    }

    fn accepts(&self, account: &Account<'a>) -> bool {
        Class::of(self.failures[0].usual()) == Class::of(account.usual())
            && self.failures.iter().all(|member| member.impact.is_like(&account.impact))
    }

    fn add(&mut self, account: Account<'a>) {
        self.impact.raise(&account.impact);
        self.failures.push(account);
    }
}

impl<'a> Impact<'a> {
    /// Whether its cells are true of the other too, apart from a failback.
    pub fn accounts_for(&self, other: &Self) -> bool {
        let is_exceeded = |(own, other): (&Notice, &Notice)| reads_longer(other.worst_seconds(), own.worst_seconds());
        self.is_noticed_like(other) && !self.notices.iter().zip(&other.notices).any(is_exceeded)
    }

    /// Whether an incident reads the same as this failure, at its usual start or at its worst.
    pub fn is_repeated_by(&self, incident: &Self) -> bool {
        let repeats = |(own, other): (&Notice, &Notice)| {
            let (kind, figures) = split(&own.symptom);
            let (other_kind, other_figures) = split(&other.symptom);
            let is_usual =
                reads_same(own.symptom.seconds(), other.worst_seconds()) && are_close(&figures, &other_figures);
            let is_worst =
                matches!(own.starts, Starts::UsualOr(seconds, _) if reads_same(seconds, other.worst_seconds()));
            kind == other_kind && (is_usual || is_worst)
        };
        users_text(&self.users) == users_text(&incident.users)
            && self.groups == incident.groups
            && self.notices.len() == incident.notices.len()
            && self.notices.iter().zip(&incident.notices).all(repeats)
            && self.has_like_failback(incident)
            && self.has_like_load(incident, |one, other| one.pool == other.pool)
    }

    fn is_noticed_like(&self, other: &Self) -> bool {
        self.users.keys().eq(other.users.keys())
            && self.users.values().zip(other.users.values()).all(|(a, b)| is_close(*a, *b))
            && self.notices.len() == other.notices.len()
            && self.notices.iter().zip(&other.notices).all(|(one, other)| one.is_like(other))
    }

    /// Whether users notice the same, and each figure is within a fifth.
    fn is_like(&self, other: &Self) -> bool {
        self.shortfall == other.shortfall
            && self.is_noticed_like(other)
            && self.has_like_failback(other)
            && self.has_like_load(other, |one, other| one.has_same_receiver(other))
    }

    fn has_like_failback(&self, other: &Self) -> bool {
        let times = |impact: &Self| {
            impact.failback.as_ref().map(|one| [one.interruption.down_for, one.interruption.restored_after()].to_vec())
        };
        are_close(&times(self).unwrap_or_default(), &times(other).unwrap_or_default())
    }

    fn has_like_load(&self, other: &Self, is_same_place: fn(&Load, &Load) -> bool) -> bool {
        match (&self.load, &other.load) {
            (Some(one), Some(other)) => is_same_place(one, other) && are_close(&figures(one), &figures(other)),
            (one, other) => one.is_none() && other.is_none(),
        }
    }

    fn raise(&mut self, other: &Self) {
        assert_eq!(self.notices.len(), other.notices.len());
        for (users, others) in self.users.values_mut().zip(other.users.values()) {
            *users = users.max(*others);
        }
        self.groups.extend(&other.groups);
        for (notice, other) in self.notices.iter_mut().zip(&other.notices) {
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

impl<'a> Notice<'a> {
    fn is_like(&self, other: &Self) -> bool {
        let are_starts_alike = match (self.starts, other.starts) {
            (Starts::Usual | Starts::Worst, Starts::Usual | Starts::Worst) => true,
            (Starts::UsualOr(_, one), Starts::UsualOr(_, another)) | (Starts::Only(one), Starts::Only(another)) => {
                one.out_of_hours == another.out_of_hours
            }
            _ => false,
        };
        let (kind, figures) = split(&self.symptom);
        let (other_kind, other_figures) = split(&other.symptom);
        are_starts_alike
            && kind == other_kind
            && are_close(&figures, &other_figures)
            && is_close(self.worst_seconds(), other.worst_seconds())
    }

    fn raise(&mut self, other: &Self) {
        assert_eq!(discriminant(&self.symptom), discriminant(&other.symptom));
        self.is_highest |= !reads_same(self.symptom.seconds(), other.symptom.seconds())
            || !reads_same(self.symptom.typical_seconds(), other.symptom.typical_seconds())
            || !reads_same(self.worst_seconds(), other.worst_seconds());
        let share = |notice: &Self| match notice.starts {
            Starts::UsualOr(_, start) | Starts::Only(start) => start.share,
            Starts::Usual | Starts::Mean | Starts::Worst => None,
        };
        let highest_share = share(self).zip(share(other)).map(|(a, b)| a.max(b));
        if other.worst_seconds() > self.worst_seconds() {
            self.starts = other.starts;
        }
        if let Starts::UsualOr(_, start) | Starts::Only(start) = &mut self.starts {
            start.share = highest_share;
        }
        let (_, others) = split(&other.symptom);
        for (figure, other) in self.symptom.figures_mut().into_iter().zip(others) {
            *figure = figure.max(other);
        }
    }
}

/// The symptom with zeros for its figures, and those figures.
fn split<'a>(symptom: &Symptom<'a>) -> (Symptom<'a>, Vec<f64>) {
    let mut kind = symptom.clone();
    let figures = kind.figures_mut().into_iter().map(std::mem::take).collect();
    (kind, figures)
}

fn figures(load: &Load) -> Vec<f64> {
    load.utilization.or(load.per_server).into_iter().flatten().chain(load.busiest_host).collect()
}

fn reads_same(seconds: f64, other: f64) -> bool {
    !reads_longer(seconds, other) && !reads_longer(other, seconds)
}

fn are_close(figures: &[f64], others: &[f64]) -> bool {
    figures.len() == others.len() && figures.iter().zip(others).all(|(a, b)| is_close(*a, *b))
}

fn is_close(one: f64, other: f64) -> bool {
    one.max(other) <= A_FIFTH_MORE * one.min(other)
}
