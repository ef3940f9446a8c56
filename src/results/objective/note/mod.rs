//! The notes of a verdict. `kind` has them as data, and each is worded once, in the file of its class.

mod advice;
mod assumptions;
mod conditions;
mod coverage;
mod kind;
mod reasons;

use super::condition;
use super::remark::Remark;
use crate::{Held, Metric, Verdict};
pub use coverage::only_site_outage;
pub(crate) use kind::NAMED_SERVICES;
pub use kind::{Destruction, Excluded, Note};

/// What a remark is to its verdict.
#[derive(Clone, Copy, PartialEq)]
pub enum Class {
    Condition,
    /// It makes the verdict inconclusive.
    OpenQuestion,
    NotCovered,
    /// It rests on something that is not in the user's file.
    Assumed,
    Reason,
}

impl Class {
    /// `not covered: ` and the clause. A reason has no label.
    pub fn label(self, clause: &str) -> String {
        match self {
            Self::Condition => format!("condition: {clause}"),
            Self::OpenQuestion => format!("open question: {clause}"),
            Self::NotCovered => format!("not covered: {clause}"),
            Self::Assumed => format!("assumed: {clause}"),
            Self::Reason => clause.into(),
        }
    }
}

/// None without notes.
pub fn text(notes: &[Note], verdict: &Verdict) -> Option<String> {
    let notes: Vec<&Note> = notes.iter().filter(|note| !note.is_redundant()).collect();
    let (first, others) = notes.split_first()?;
    let mut text = clause(first, verdict);
    for note in others {
        text += if note.is_consequence(verdict) { ": " } else { "; " };
        text += &clause(note, verdict);
    }
    Some(text)
}

impl Verdict {
    /// Replaces its notes, and words `note` again.
    #[doc(hidden)]
    pub fn set_notes(&mut self, notes: Vec<Note>) {
        self.note = with_conditions(&notes, &self.worded_conditions(), self);
        self.notes = notes;
    }

    /// Replaces its conditions, in `note` too.
    #[doc(hidden)]
    pub fn set_conditions(&mut self, conditions: Vec<Remark>) {
        self.conditions = Some(conditions);
        self.set_notes(self.notes.clone());
    }
}

/// The `note` of a verdict: its conditions, after the notes that they do not replace.
pub fn with_conditions(notes: &[Note], conditions: &[Remark], verdict: &Verdict) -> Option<String> {
    let mut notes = notes.to_vec();
    notes.retain(|note| !note.is_replaced_by(conditions));
    let mut parts = Vec::from_iter(text(&notes, verdict));
    if verdict.verdict != Held::Untested {
        parts.extend(condition::clauses(&Vec::from_iter(conditions)));
    }
    (!parts.is_empty()).then(|| parts.join("; "))
}

/// A note as a sentence without its capital and its period. It begins with a word of ours.
pub fn clause(note: &Note, verdict: &Verdict) -> String {
    statement(note, verdict) + &advice::clause(note)
}

/// [`clause`] for a reader who does not have the scenario.
pub fn statement(note: &Note, verdict: &Verdict) -> String {
    let class = note.class();
    class.label(&match class {
        Class::Condition | Class::OpenQuestion => conditions::clause(note),
        Class::NotCovered => coverage::clause(note, verdict),
        Class::Assumed => assumptions::clause(note),
        Class::Reason => reasons::clause(note, verdict),
    })
}

impl Note {
    /// What a utilization objective notes, unless it must say why it is inconclusive.
    pub fn of_utilization(verdict: &Verdict) -> Option<Self> {
        if verdict.metric != Metric::Utilization || verdict.verdict == Held::Undecided {
            return None;
        }
        Some(Self::Utilization { subject: verdict.figure.as_ref()?.of.clone()?, value: verdict.value })
    }

    /// Whether it is only for readers of the JSON, since views word the figure themselves.
    pub fn repeats_figure(&self) -> bool {
        matches!(self, Self::Utilization { .. } | Self::NoOutage { .. } | Self::QueuedLoad { .. })
    }

    /// Whether it only repeats `after`, or names only failures that another objective judges. It has no text then.
    pub fn is_redundant(&self) -> bool {
        matches!(self, Self::Narrowed { .. }) && self.unjudged().iter().all(Vec::is_empty)
    }

    /// Whether it follows from the note before it, as an exposure does from the reason why an RPO is untested.
    pub fn is_consequence(&self, verdict: &Verdict) -> bool {
        matches!(self, Self::Exposed(_)) && verdict.verdict == Held::Untested
    }

    /// Whether an open question says the same. Such a note remains for the programs that read it.
    pub fn is_replaced_by(&self, conditions: &[Remark]) -> bool {
        let Self::DisksComeBack(destruction) = self else { return false };
        let mut on_backups = conditions.iter().filter(|one| ["untested_backups", "intact_site"].contains(&&*one.kind));
        on_backups.any(|question| question.subjects.contains(&destruction.subject))
    }

    fn class(&self) -> Class {
        match self {
            Self::OutsideHours { .. }
            | Self::Narrowed { .. }
            | Self::MaintenanceNotCovered { .. }
            | Self::OnlySiteNotCovered { .. }
            | Self::OutagesNotCovered { .. }
            | Self::OutageWithoutFailure { .. }
            | Self::UsersDownLonger { .. }
            | Self::RepeatedInterruptions { .. }
            | Self::PoolsWithoutCapacity { .. }
            | Self::LastUsers { .. }
            | Self::FeaturesBelow { .. }
            | Self::DestructionNotCombined { .. }
            | Self::DrainNotCounted { .. }
            | Self::DisksComeBack(_)
            | Self::NeverDestroyed(_)
            | Self::QueueNotCounted { .. }
            | Self::OutOfScope { .. }
            | Self::WindowsNotCounted { .. } => Class::NotCovered,
            Self::TakenAsStateless { .. }
            | Self::TakenAsPool { .. }
            | Self::TakenAsRunning { .. }
            | Self::GuestsWithoutHost { .. }
            | Self::StartTogether { .. }
            | Self::InstantRerouting { .. }
            | Self::UnfinishedResync { .. }
            | Self::UnflushedWrites { .. } => Class::Assumed,
            Self::NeedsPause { .. }
            | Self::OlderBackup { .. }
            | Self::ProfileLimit { .. }
            | Self::AgesPartlySearched { .. }
            | Self::UsersStayDown { .. } => Class::Condition,
            Self::Utilization { .. }
            | Self::QueuedLoad { .. }
            | Self::NoOutage { .. }
            | Self::TooClose { .. }
            | Self::RefusedDemand
            | Self::RepairTimesVary
            | Self::NoSuchFailure { .. }
            | Self::OwnPlace { .. }
            | Self::UsersBackSooner { .. }
            | Self::OnlyPrimaryServes { .. }
            | Self::UnstatedOverload { .. }
            | Self::AssumedDeepCheck { .. }
            | Self::LogsFallBehind { .. }
            | Self::SaturatedLink(_)
            | Self::MissedBy { .. }
            | Self::MissedInTest { .. }
            | Self::CommitDelay(_)
            | Self::Unproven { .. }
            | Self::UncertainInputs
            | Self::PairSearchCutShort
            | Self::PairsPartlySampled { .. }
            | Self::NoCapacity
            | Self::MarkedUntested { .. }
            | Self::NoDataProtection
            | Self::NoRandomLoss
            | Self::HoursOutsideHorizon
            | Self::LimitExceeded
            | Self::Interrupted
            | Self::StudyEnded
            | Self::WindowsMissed { .. }
            | Self::Exposed(_) => Class::Reason,
        }
    }
}
