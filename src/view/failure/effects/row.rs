//! One row of the table "If this fails": the impact of some failures, with the row's name and its verdicts.
//!
//! A failure may be simulated with several starts, such as at night or at the peak, each under a name of its own. A
//! [`FailureAccount`] holds all starts of one failure. A verdict is "unmet" if it is a miss or inconclusive.

use super::Judgments;
use super::judged::FailureJudgment;
use super::names::Names;
use hadr_results::effect::{FailureAccount, FailureSummary, Impact, ImpactRow, RepairWait};
use hadr_results::{Held, Kind, Report};

const USERS: &str = "users";

/// A row of the table "If this fails": failures that have the same effect.
pub(crate) struct EffectRow<'a> {
    pub report: &'a Report,
    pub name: String,
    /// The number of components that the row stands for.
    pub components: u32,
    /// How often per year any of these components fails, if that is known.
    pub per_year: Option<f64>,
    pub impact: Impact<'a>,
    /// The failures of the row. It is empty in the row of a single start.
    pub failures: Vec<FailureAccount<'a>>,
    /// The scripted incidents that have the same effect, and so get no row of their own.
    pub incidents: Vec<FailureAccount<'a>>,
    /// The verdicts on the row, the worst first. Among equal verdicts, the figure that is largest for its limit leads.
    pub judgments: Vec<FailureJudgment<'a>>,
    /// The names of the failures that have the worst unmet verdict, if only some of the row's failures have it.
    pub unmet_by: Option<String>,
    /// Whether an objective can cover the row. No objective covers the outage of the only site, or a failure that is
    /// simulated only because the user asked for it by name.
    pub is_covered: bool,
}

impl<'a> EffectRow<'a> {
    pub(super) fn new(row: ImpactRow<'a>, names: &Names<'a>, by_start: &mut Judgments<'a>) -> Self {
        let usual: Vec<&FailureSummary> = row.failures.iter().map(FailureAccount::usual).collect();
        let by_failure: Vec<Vec<FailureJudgment>> =
            row.failures.iter().map(|account| take_judgments(account, by_start)).collect();
        let judgments = worst_first(by_failure.concat());

        let worst = judgments.first().map(|judged| judged.verdict).filter(|verdict| is_unmet(*verdict));
        let mut unmet = Vec::new();
        for (summary, judgments) in usual.iter().zip(&by_failure) {
            if judgments.iter().any(|judged| Some(judged.verdict) == worst) {
                unmet.push(*summary);
            }
        }
        let is_unmet_by_some_only = !unmet.is_empty() && unmet.len() < usual.len();
        Self {
            report: names.report,
            name: names.joined(&usual),
            components: row.components(),
            per_year: row.per_year(),
            unmet_by: is_unmet_by_some_only.then(|| names.joined(&unmet)),
            judgments,
            is_covered: !row.failures[0].usual().failure.is_unlisted,
            impact: row.impact,
            failures: row.failures,
            incidents: Vec::new(),
        }
    }

    /// Returns the row of a single start of a failure.
    pub(super) fn of_start(
        report: &'a Report,
        name: String,
        summary: &FailureSummary<'a>,
        judgments: Vec<FailureJudgment<'a>>,
    ) -> Self {
        Self {
            report,
            name,
            components: summary.components(),
            per_year: summary.per_year(),
            impact: summary.impact(),
            failures: Vec::new(),
            incidents: Vec::new(),
            judgments: worst_first(judgments),
            unmet_by: None,
            is_covered: true,
        }
    }

    /// Whether `other` is the row of a scripted incident that adds nothing to this row: no rate, figure or miss.
    pub(super) fn is_repeated_by(&self, other: &Self) -> bool {
        let is_shared = |judged: &FailureJudgment| {
            self.judgments.iter().any(|shared| (shared.objective, shared.verdict) == (judged.objective, judged.verdict))
        };
        other.incident().is_some_and(|incident| incident.usual().failure.is_standard())
            && other.per_year.is_none()
            && self.incident().is_none()
            && self.failures.iter().any(|account| account.impact.is_repeated_by(&other.impact))
            && other.judgments.iter().filter(|judged| is_unmet(judged.verdict)).all(is_shared)
    }

    pub(super) fn add_incident(&mut self, other: Self) {
        self.judgments = worst_first([std::mem::take(&mut self.judgments), other.judgments].concat());
        self.incidents.extend(other.failures);
    }

    /// Returns the incident, if this is the row of one.
    pub fn incident(&self) -> Option<&FailureAccount<'a>> {
        self.failures.first().filter(|account| account.usual().failure.kind == Kind::Incident)
    }

    /// Returns the name of its first failure, by which a page refers to the row.
    pub fn when(&self) -> &'a str {
        &self.failures[0].usual().failure.name
    }

    /// Whether one of its failures or incidents has a start with this name.
    pub fn includes(&self, when: &str) -> bool {
        self.failures.iter().chain(&self.incidents).any(|account| account.includes(when))
    }

    /// Returns the verdict of the objective that the row misses by most, or may miss.
    pub fn unmet(&self) -> Option<&FailureJudgment<'a>> {
        self.judgments.first().filter(|judged| is_unmet(judged.verdict))
    }

    pub fn is_missed(&self) -> bool {
        self.unmet().is_some_and(|judged| judged.verdict == Held::Missed)
    }

    pub fn is_single_point(&self) -> bool {
        self.impact.repair_wait == Some(RepairWait::SinglePoint)
    }

    pub fn is_overloaded(&self) -> bool {
        self.impact.load.is_some_and(|load| load.is_overloaded)
    }

    /// Whether the row misses an objective, or is a covered failure that redundancy does not absorb.
    pub fn stands_out(&self) -> bool {
        self.is_missed() || (self.is_covered && self.impact.repair_wait.is_some())
    }

    pub fn is_harmless(&self) -> bool {
        self.unmet().is_none() && !self.failures.iter().any(FailureAccount::has_impact)
    }
}

/// Removes and returns the verdicts on all starts of a failure.
pub(super) fn take_judgments<'a>(account: &FailureAccount, by_start: &mut Judgments<'a>) -> Vec<FailureJudgment<'a>> {
    account.starts.iter().filter_map(|start| by_start.remove(&*start.failure.name)).flatten().collect()
}

fn worst_first(mut judgments: Vec<FailureJudgment>) -> Vec<FailureJudgment> {
    let margin = |judged: &FailureJudgment| judged.objective.limit / judged.value;
    judgments.sort_by(|a, b| a.verdict.rank().cmp(&b.verdict.rank()).then(margin(a).total_cmp(&margin(b))));
    judgments
}

fn is_unmet(verdict: Held) -> bool {
    matches!(verdict, Held::Missed | Held::Undecided)
}

/// Returns the heading of the column of users: their unit if all have the same, such as `requests/s`.
pub(super) fn common_unit<'s, 'a: 's>(summaries: impl IntoIterator<Item = &'s FailureSummary<'a>>) -> &'a str {
    let mut units = summaries.into_iter().flat_map(|summary| summary.affected.keys().copied());
    units.next().filter(|first| units.all(|unit| unit == *first)).unwrap_or(USERS)
}
