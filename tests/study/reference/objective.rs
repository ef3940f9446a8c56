//! An objective on single failures or pairs, and the cases that its words cover.

use super::failures::{Case, Cause, Step};
use super::lists::List;
use super::week::is_within;
use hadr::results::Kind;
use hadr::scenario::model::{self, Rpo, Rto};
use hadr::scenario::value::Hours;

pub struct Objective {
    pub name: String,
    pub figure: Figure,
    pub scope: Scope,
    pub limit: f64,
    pub confidence: f64,
    pub after: Option<Kind>,
    pub then: Option<Kind>,
    pub after_list: List,
    pub then_list: List,
    pub hours: Option<Hours>,
    /// Whether only one site is in use, and the objective does not name `site`.
    pub skips_site_outages: bool,
    /// Whether it is for failures during maintenance, and all maintenance has a window.
    is_confined: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Figure {
    Rto,
    Rpo,
    Utilization,
    Delay,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    Singles,
    Pairs,
    Maintenance,
}

impl Figure {
    pub fn key(self) -> &'static str {
        match self {
            Self::Rto => "rto",
            Self::Rpo => "rpo",
            Self::Utilization => "utilization",
            Self::Delay => "delay",
        }
    }
}

impl Objective {
    pub fn new(name: &str, stated: &model::Objective, hours: Option<Hours>, has_windows: bool) -> Self {
        let (figure, limit, confidence, after) = match stated {
            model::Objective::Rto(rto) => (Figure::Rto, rto.at_most.0, rto.confidence, rto.after),
            model::Objective::Rpo(rpo) => (Figure::Rpo, rpo.at_most.0, rpo.confidence, rpo.after),
            model::Objective::Utilization(load) => (Figure::Utilization, load.at_most.0, load.confidence, load.after),
            model::Objective::Delay(delay) => (Figure::Delay, delay.at_most.0, delay.confidence, delay.after),
            _ => panic!("the judge has no annual estimate"),
        };
        let (scope, then) = match stated {
            model::Objective::Rto(Rto { failures, then, then_list, during, .. })
            | model::Objective::Rpo(Rpo { failures, then, then_list, during, .. })
            | model::Objective::Utilization(model::Utilization { failures, then, then_list, during, .. }) => {
                if during.is_some() {
                    (Scope::Maintenance, *then)
                } else if *failures == Some(2) || !then_list.is_empty() {
                    (Scope::Pairs, *then)
                } else {
                    (Scope::Singles, None)
                }
            }
            _ => (Scope::Singles, None),
        };
        let is_confined = has_windows && scope == Scope::Maintenance;
        Self {
            name: name.into(),
            figure,
            scope,
            limit,
            confidence: confidence.0,
            after,
            then,
            after_list: List::default(),
            then_list: List::default(),
            hours,
            skips_site_outages: false,
            is_confined,
        }
    }

    /// The hours in which load counts, whenever a failure began.
    pub fn load_hours(&self) -> Option<Hours> {
        match self.figure {
            Figure::Utilization => self.hours,
            _ => None,
        }
    }

    pub fn names_site(&self) -> bool {
        [self.after, self.then].contains(&Some(Kind::Site))
            || self.after_list.states(Kind::Site)
            || self.then_list.states(Kind::Site)
    }

    pub fn has_after(&self) -> bool {
        self.after.is_some() || !self.after_list.is_empty()
    }

    /// Whether an RTO limits the outages that end without any failure.
    pub fn limits_normal_operation(&self) -> bool {
        !self.has_after() && !self.is_confined
    }

    fn is_first(&self, step: &Step) -> bool {
        is_failure(step, self.after) && self.after_list.selects(step)
    }

    fn is_second(&self, step: &Step) -> bool {
        is_failure(step, self.then) && self.then_list.selects(step)
    }

    /// The destruction of a site has a further kind.
    fn skips(&self, step: &Step) -> bool {
        self.skips_site_outages && step.kinds == [Kind::Site]
    }

    pub fn covers(&self, case: &Case) -> bool {
        match (case, self.scope) {
            _ if case.steps().into_iter().any(|step| self.skips(step)) => false,
            (Case::Normal, _) if self.figure == Figure::Rto => true,
            (Case::Normal | Case::Single(_), _) if self.is_confined => false,
            (Case::Normal, _) => matches!(self.figure, Figure::Utilization | Figure::Delay) && !self.has_after(),
            (Case::Single(step), _) => self.covers_alone(step) && self.starts_in_time(step),
            (Case::Pair(..), Scope::Singles) => false,
            // Corruption is not combined.
            (Case::Pair(first, second), _) if [first, second].iter().any(|step| step.kinds == [Kind::Data]) => false,
            (Case::Pair(first, second), Scope::Pairs) => self.may_begin_with(first) && self.is_second(second),
            (Case::Pair(first, second), Scope::Maintenance) => {
                self.may_begin_with(first) && self.is_first(second) && self.starts_in_time(second)
            }
        }
    }

    /// Whether these covered cases allow a verdict. An objective on pairs is untested if no such pair can occur.
    pub fn is_tested_by(&self, cases: &[Case]) -> bool {
        let mut tests = cases.iter().filter(|case| self.figure != Figure::Rto || !matches!(case, Case::Normal));
        tests.any(|case| self.scope == Scope::Singles || matches!(case, Case::Pair(..)))
    }

    /// Whether a covered pair can begin with this step.
    pub fn may_begin_with(&self, first: &Step) -> bool {
        match self.scope {
            _ if self.skips(first) => false,
            Scope::Singles => false,
            Scope::Pairs => self.is_first(first) && self.starts_in_time(first),
            Scope::Maintenance => matches!(first.cause, Cause::Maintenance(_)),
        }
    }

    fn covers_alone(&self, step: &Step) -> bool {
        match (self.scope, &step.cause) {
            (Scope::Singles, Cause::Maintenance(_)) => {
                step.is_periodic && matches!(self.figure, Figure::Utilization | Figure::Delay) && !self.has_after()
            }
            (_, Cause::Maintenance(_)) => false,
            _ if step.is_question && !self.after_list.names(step) => false,
            (Scope::Singles, _) if !self.after_list.is_empty() => self.after_list.selects(step),
            (Scope::Singles, Cause::Disaster(_)) => self.after == Some(Kind::Disaster),
            // Any failure can lead to a failback, and the measure of such an RTO counts only those interruptions.
            (Scope::Singles, _) => self.after.is_none_or(|kind| kind == Kind::Failback || step.kinds.contains(&kind)),
            (Scope::Pairs, _) => self.is_first(step) || self.is_second(step),
            (Scope::Maintenance, _) => self.is_first(step),
        }
    }

    fn starts_in_time(&self, step: &Step) -> bool {
        self.figure == Figure::Utilization || self.hours.is_none_or(|hours| is_within(hours, step.at))
    }
}

fn is_failure(step: &Step, kind: Option<Kind>) -> bool {
    matches!(step.cause, Cause::Mode(_)) && kind.is_none_or(|kind| step.kinds.contains(&kind))
}
