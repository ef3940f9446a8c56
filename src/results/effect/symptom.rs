//! Decides what users notice of a failure, such as being down or lacking a feature. Each such thing is a [`Symptom`].
//!
//! No other code makes this decision: views only put the symptoms into words. If users recover at different times, a
//! symptom lists the *steps* of their recovery, such as 1,000 users down for 1 min, and 400 of them for 14 h.

use super::groups::UsersByUnit;
use super::summary::FailureSummary;
use crate::failure::occurrence::RecurringOutage;
use crate::failure::steps::RecoveryStep;
use crate::figure::amount::{reads_longer, same_count};

/// One thing that users notice of a failure. Times are in seconds, and infinite for what never ends.
#[derive(Clone, Debug, PartialEq)]
pub enum Symptom<'a> {
    /// Users have no service.
    Down {
        who: Affected<'a>,
        onset: Onset,
        /// The recurring outage to show in place of an endless one.
        recurs: Option<RecurringOutage>,
    },
    /// Degraded service follows the outage, and ends for good this long after the failure.
    FullServiceAfter(f64),
    /// Users have degraded service.
    Degraded(Affected<'a>),
    /// Users lack some features, at a time when nobody is down or degraded. Only the features that are missing longest
    /// are listed.
    Lacks { features: Vec<&'a str>, who: Affected<'a>, onset: Onset },
    /// Users are down or degraded for a second time, before the repair.
    Relapse(f64),
    /// The writes of this many seconds are lost.
    LosesWrites(f64),
    /// Work waits in a backlog for up to this many seconds.
    Waits(f64),
    /// A pool is overloaded. The model takes nobody down, because it lets overloaded servers serve.
    Overloaded,
    /// Users are counted as down without a duration, which happens only in results of early releases.
    DownInSomeTrials,
    /// Users notice nothing, unless the failure lasts longer than `tolerated`.
    Nothing { tolerated: Option<f64> },
}

/// The users who have a symptom, and for how long.
#[derive(Clone, Debug, PartialEq)]
pub struct Affected<'a> {
    /// How many users are affected for each duration. There is at least one step. The steps of one unit are adjacent
    /// and get longer, and the users of each step include those of the next.
    pub steps: Vec<RecoveryStep<'a>>,
    /// Whether they are all the users whom [`FailureSummary::users`] counts.
    pub is_everyone: bool,
}

/// The time at which a symptom begins.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Onset {
    AtOnce,
    /// It begins this many seconds after the failure.
    After(f64),
    /// It begins this many seconds after the failure, because the backlogs of all who are down are full then.
    BacklogFull(f64),
}

impl<'a> Affected<'a> {
    fn new(steps: Vec<RecoveryStep<'a>>, everyone: &UsersByUnit) -> Self {
        assert!(!steps.is_empty());
        let users = users_of(&steps);
        let has_same_units = users.keys().eq(everyone.keys());
        let has_same_counts = users.values().zip(everyone.values()).all(|(a, b)| same_count(*a, *b));
        Self { steps, is_everyone: has_same_units && has_same_counts }
    }

    /// Creates the affected users from `users` who are all affected for the same time.
    fn with_duration(users: &UsersByUnit<'a>, seconds: f64, everyone: &UsersByUnit) -> Self {
        let step = |unit, users| RecoveryStep { unit, users, seconds, is_bound: false, group: None };
        if users.is_empty() {
            return Self { steps: vec![step("users", 0.0)], is_everyone: true };
        }
        Self::new(users.iter().map(|(&unit, &count)| step(unit, count)).collect(), everyone)
    }

    /// Returns the step that ends last.
    pub fn slowest(&self) -> &RecoveryStep<'a> {
        self.steps.iter().rev().max_by(|a, b| a.seconds.total_cmp(&b.seconds)).expect("it has a step")
    }

    /// Returns the shortest step of the main unit, which has all the users of that unit. If there are several units,
    /// the main one is that of people.
    pub fn first(&self) -> &RecoveryStep<'a> {
        self.steps.iter().find(|step| step.unit == "users").unwrap_or(&self.steps[0])
    }

    /// Returns the steps of the main unit after the [`Self::first`], whose users wait longer than the others.
    pub fn longer_steps(&self) -> impl Iterator<Item = &RecoveryStep<'a>> {
        let unit = self.first().unit;
        self.steps.iter().filter(move |step| step.unit == unit).skip(1)
    }

    /// Returns all steps but the [`Self::first`], each with only the users who are back with it.
    pub fn further_parts(&self) -> Vec<RecoveryStep<'a>> {
        let mut parts = Vec::new();
        for (position, step) in self.steps.iter().enumerate().filter(|(_, step)| *step != self.first()) {
            let next = self.steps.get(position + 1).filter(|next| next.unit == step.unit);
            parts.push(RecoveryStep { users: step.users - next.map_or(0.0, |next| next.users), ..*step });
        }
        parts
    }

    /// Whether all affected users recover after the same time, as far as the shown digits can tell.
    pub fn recover_together(&self) -> bool {
        !self.steps.iter().any(|step| reads_longer(self.slowest().seconds, step.seconds))
    }

    pub fn users(&self) -> UsersByUnit<'a> {
        users_of(&self.steps)
    }
}

/// Returns the number of affected users by unit. The first step of each unit includes all its users.
fn users_of<'a>(steps: &[RecoveryStep<'a>]) -> UsersByUnit<'a> {
    let mut users = UsersByUnit::new();
    for step in steps {
        users.entry(step.unit).or_insert(step.users);
    }
    users
}

impl<'a> Symptom<'a> {
    /// Returns the affected users, if the symptom counts them.
    pub fn affected(&self) -> Option<&Affected<'a>> {
        match self {
            Self::Down { who, .. } | Self::Degraded(who) | Self::Lacks { who, .. } => Some(who),
            _ => None,
        }
    }

    /// Returns the seconds until the first users are rid of the symptom, or 0 if it counts no users.
    pub fn first_seconds(&self) -> f64 {
        self.affected().map_or(0.0, |who| who.first().seconds)
    }

    /// Returns the longest time of the symptom, or 0 if it has none.
    pub fn seconds(&self) -> f64 {
        match self {
            Self::Down { who, .. } | Self::Degraded(who) | Self::Lacks { who, .. } => who.slowest().seconds,
            Self::FullServiceAfter(seconds) | Self::Relapse(seconds) => *seconds,
            Self::LosesWrites(seconds) | Self::Waits(seconds) => *seconds,
            Self::Overloaded | Self::DownInSomeTrials | Self::Nothing { .. } => 0.0,
        }
    }

    /// Returns all numbers of the symptom. Two symptoms are of the same kind if they differ only in these.
    pub(super) fn figures_mut(&mut self) -> Vec<&mut f64> {
        let (who, onset) = match self {
            Self::Down { who, onset, .. } | Self::Lacks { who, onset, .. } => (who, Some(onset)),
            Self::Degraded(who) => (who, None),
            Self::FullServiceAfter(seconds) | Self::Relapse(seconds) => return vec![seconds],
            Self::LosesWrites(seconds) | Self::Waits(seconds) => return vec![seconds],
            Self::Overloaded | Self::DownInSomeTrials | Self::Nothing { .. } => return Vec::new(),
        };
        let mut figures = Vec::new();
        for RecoveryStep { users, seconds, .. } in &mut who.steps {
            figures.extend([users, seconds]);
        }
        if let Some(Onset::After(seconds) | Onset::BacklogFull(seconds)) = onset {
            figures.push(seconds);
        }
        figures
    }
}

impl<'a> FailureSummary<'a> {
    /// Returns the number of users who are down, by unit. If nobody is down, it returns the degraded users.
    pub fn users(&self) -> UsersByUnit<'a> {
        if self.down.is_empty() { self.affected.clone() } else { users_of(&self.down) }
    }

    /// Returns the [`Symptom::Down`] of the failure, or `None` if nobody is down.
    pub fn outage(&self) -> Option<Symptom<'a>> {
        let interruption = &self.interruption;
        if interruption.down_for <= 0.0 {
            return None;
        }
        let everyone = self.users();
        // The results of early releases do not count the users of each group.
        let who = if self.down.is_empty() {
            Affected::with_duration(&everyone, interruption.down_for, &everyone)
        } else {
            Affected::new(self.down.clone(), &everyone)
        };
        let onset = if interruption.is_immediate() {
            Onset::AtOnce
        } else if self.has_full_backlogs {
            Onset::BacklogFull(interruption.down_at)
        } else {
            Onset::After(interruption.down_at)
        };
        let recurs = if interruption.down_for.is_infinite() { self.occurrence.recurring_outage } else { None };
        Some(Symptom::Down { who, onset, recurs })
    }

    /// Returns the symptom that keeps users from full service, apart from the outage.
    pub fn degradation(&self) -> Option<Symptom<'a>> {
        let everyone = self.users();
        if let [longest, ..] = self.lasting_features() {
            let as_long = self.lasting_features().iter().filter(|other| !reads_longer(longest.seconds, other.seconds));
            let delay = longest.until - longest.seconds;
            return Some(Symptom::Lacks {
                features: as_long.map(|feature| feature.name).collect(),
                who: Affected::with_duration(&longest.users, longest.seconds, &everyone),
                onset: if delay > 0.0 { Onset::After(delay) } else { Onset::AtOnce },
            });
        }
        if self.degraded.is_empty() {
            return None;
        }
        let who = Affected::new(self.degraded.clone(), &everyone);
        match self.degraded_until() {
            Some(seconds) if who.is_everyone && who.recover_together() => Some(Symptom::FullServiceAfter(seconds)),
            _ => Some(Symptom::Degraded(who)),
        }
    }

    /// Returns the symptom of degraded service, if [`Self::degradation`] hides it behind a feature that is missing for
    /// longer.
    pub(super) fn degraded_mode(&self) -> Option<Symptom<'a>> {
        let interruption = &self.interruption;
        if self.lasting_features().is_empty() || !interruption.outlasts_outage() {
            return None;
        }
        let everyone = self.users();
        Some(Symptom::Degraded(Affected::with_duration(
            &everyone,
            interruption.impaired_for - interruption.down_for,
            &everyone,
        )))
    }

    /// Returns the time until full service, if an outage turns into degraded service which then ends for good.
    fn degraded_until(&self) -> Option<f64> {
        let interruption = &self.interruption;
        let until = self.full_service_after();
        let outage_end = if interruption.is_immediate() {
            interruption.down_for
        } else {
            interruption.down_at + interruption.down_for
        };
        let follows_outage = interruption.down_for > 0.0 && reads_longer(until, outage_end);
        (follows_outage && until.is_finite() && interruption.relapse.is_none()).then_some(until)
    }

    pub(super) fn relapse(&self) -> Option<Symptom<'a>> {
        self.interruption.relapse.map(Symptom::Relapse)
    }

    pub(super) fn lost_writes(&self) -> Option<Symptom<'a>> {
        self.loses_data().then_some(Symptom::LosesWrites(self.data_loss))
    }

    pub(super) fn waiting_work(&self) -> Option<Symptom<'a>> {
        self.delays_work().then_some(Symptom::Waits(self.delay))
    }

    /// Returns the symptom to show for a failure that has no other.
    pub(super) fn last_symptom(&self) -> Symptom<'a> {
        if self.is_overloaded() {
            Symptom::Overloaded
        } else if self.affected.is_empty() {
            Symptom::Nothing { tolerated: self.occurrence.harmless_for }
        } else {
            Symptom::DownInSomeTrials
        }
    }
}
