//! Decides which failures an objective covers: by their kind and name, by the time of their start, and alone or in
//! pairs.
//!
//! An objective's `after` selects the first failure, and its `then` a second. A *hypothetical* failure is a destruction
//! that the scenario does not state, and that only `after: disaster` asks for.

use super::CompiledObjective;
use super::selection::{SelectableFailure, Selection};
use hadr_core::value::Hours;
use hadr_record::TrialRecord;
use hadr_results::{Kind, Loss};
use hadr_scenario::model::{Coverage, Objective};

impl CompiledObjective<'_> {
    /// Whether the objective covers this failure.
    pub(crate) fn covers(&self, failure: &Loss, record: &TrialRecord) -> bool {
        self.covers_at_some_time(failure, record.has_failback())
            && record.start.is_none_or(|start| self.covers_start(start))
    }

    /// Whether this objective and another cover any of the same failures.
    pub(crate) fn has_scope_of(&self, other: &Self) -> bool {
        self.coverage == other.coverage && self.then == other.then && self.after.overlaps(&other.after)
    }

    /// Whether the objective has no `after`.
    pub(crate) fn covers_any_failure(&self) -> bool {
        self.after.is_any()
    }

    /// Whether the objective covers what happens without any failure: it has no `after`, and is not confined to the
    /// windows of maintenance.
    pub(super) fn covers_normal_operation(&self) -> bool {
        self.after.is_any() && !self.is_confined_to_windows
    }

    /// Whether the objective has an `after` that lists only names, and no kind of failure.
    pub(crate) fn covers_only_named_failures(&self) -> bool {
        !self.after.is_any() && self.after.items().iter().all(|item| item.selector.named().is_some())
    }

    pub(super) fn is_on_failbacks(&self) -> bool {
        self.after.only_kind() == Some(Kind::Failback)
    }

    /// Whether the failure is an incident with `judged: false` that the objective does not name.
    pub(crate) fn is_unjudged_incident(&self, failure: &Loss) -> bool {
        failure.is_scripted()
            && !self.scenario.is_judged(&failure.of)
            && !self.after.selects_by_name(SelectableFailure::alone(failure))
    }

    /// Whether the objective's `after` or `then` admits a kind of failure.
    pub(super) fn covers_kind(&self, kind: Kind) -> bool {
        let admits = |selection: &Selection| selection.is_any() || selection.asks_for(kind);
        admits(&self.after) || (self.coverage == Coverage::Double && admits(&self.then))
    }

    /// Whether the objective covers a failure that begins at this time. The `hours` of a utilization select load, and
    /// not failures.
    pub(crate) fn covers_start(&self, start: f64) -> bool {
        self.limits_load() || self.hours().is_none_or(|hours| hours.contains(start))
    }

    /// Returns the `hours` of an objective that is judged for each failure.
    pub(crate) fn hours(&self) -> Option<Hours> {
        match self.objective {
            Objective::Availability(_) => None,
            _ => self.objective.hours(),
        }
    }

    /// Whether the objective is judged for each failure, and may cover `failure` at some time of the week.
    pub(crate) fn may_cover(&self, failure: &Loss) -> bool {
        let awaits_failback = self.is_on_failbacks() && failure.is_standard() && !self.is_unjudged_incident(failure);
        self.test().is_some() && (awaits_failback || self.covers_at_some_time(failure, false))
    }

    /// Whether the objective covers a failure, if its `hours` are ignored. `has_failback` says whether the trial of the
    /// failure has one.
    pub(super) fn covers_at_some_time(&self, failure: &Loss, has_failback: bool) -> bool {
        if self.covers_all {
            return true;
        }
        if failure.is_maintenance() {
            return self.covers_maintenance();
        }
        if failure.is_unlisted || self.skips(failure.kind) || self.is_unjudged_incident(failure) {
            return false;
        }
        let can_be_in_pair = failure.kind != Kind::Incident && !failure.is_hypothetical();
        let alone = SelectableFailure::alone(failure);
        match (self.coverage, &failure.sequence[..]) {
            (Coverage::Single, []) => self.covers_alone(failure, has_failback),
            // A single failure stands for those of its pairs in which the two failures do not interact.
            (Coverage::Double, []) => can_be_in_pair && (self.after.selects(alone) || self.then.selects(alone)),
            (Coverage::DuringMaintenance, []) => {
                can_be_in_pair && self.after.selects(alone) && !self.is_confined_to_windows
            }
            (_, [_, second]) => self.covers_pair(failure, SelectableFailure::step(second, &failure.components[1])),
            _ => false,
        }
    }

    /// Whether the objective covers maintenance on its own. Planned work is no failure to recover from, but the load
    /// and the delays that it causes are real.
    pub(crate) fn covers_maintenance(&self) -> bool {
        let limits_work = matches!(self.objective, Objective::Utilization(_) | Objective::Delay(_));
        limits_work && self.after.is_any() && self.coverage == Coverage::Single
    }

    /// Whether the objective covers no failure of this kind, whatever its `after` says.
    pub(super) fn skips(&self, kind: Kind) -> bool {
        self.why_untested.is_some() || self.limits_commits() || (self.skips_only_site && kind == Kind::Site)
    }

    /// Whether an objective on single failures covers this one.
    fn covers_alone(&self, failure: &Loss, has_failback: bool) -> bool {
        if self.objective.is_annual() {
            return false;
        }
        let failed = SelectableFailure::alone(failure);
        if failure.is_hypothetical() {
            let mut items = self.after.items().iter();
            return items.any(|item| item.selector.asks_for(Kind::Disaster) && item.selects(failed));
        }
        self.after.selects(failed) || (self.is_on_failbacks() && has_failback)
    }

    /// Whether the objective needs the search for double failures.
    pub(crate) fn covers_pairs(&self) -> bool {
        self.coverage != Coverage::Single
    }

    /// Whether the objective covers only failures during maintenance, and all maintenance has windows. A failure alone,
    /// at any time of the week, then stands for none of its pairs.
    pub(crate) fn is_confined_to_windows(&self) -> bool {
        self.is_confined_to_windows
    }

    /// Whether the objective covers only failures that begin at certain times of the week.
    pub(crate) fn selects_times(&self) -> bool {
        self.is_confined_to_windows || (!self.limits_load() && self.hours().is_some())
    }

    /// Whether the objective covers the first failure of a `sequence` followed by the `second`.
    pub(crate) fn covers_pair(&self, sequence: &Loss, second: SelectableFailure) -> bool {
        let step = &sequence.sequence[0];
        let first = SelectableFailure::step(step, &sequence.components[0]);
        if self.skips(first.kind) || self.skips(second.kind) {
            return false;
        }
        match self.coverage {
            Coverage::Single => false,
            Coverage::Double => first.kind != Kind::Incident && self.after.selects(first) && self.then.selects(second),
            Coverage::DuringMaintenance => step.is_maintenance && self.after.selects(second),
        }
    }
}
