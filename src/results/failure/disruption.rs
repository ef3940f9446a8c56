//! What a trial is about: a failure, an incident or a round of maintenance.
//!
//! A report lists each as a [`Loss`], whose fields are frozen. Only this file knows how those stand for an [`Origin`].

use super::failure_name::FailureName;
use super::label;
use super::stress::Step;
use crate::{Kind, Loss};

#[derive(Clone)]
pub struct Disruption {
    /// The value of `Row::when`.
    pub name: String,
    pub origin: Origin,
    /// Further kinds that it counts as, for the `after` of an objective.
    pub classes: Vec<Kind>,
    /// The service, place or link that fails. For an incident or a maintenance, its name.
    pub of: String,
    /// In seconds; infinite if it is never repaired.
    pub lasts: f64,
    /// The failures of a double failure or a longer sequence. Otherwise empty.
    pub sequence: Vec<Step>,
    /// The name of the component of a single failure, or of each step of a sequence. Empty for an incident.
    pub components: Vec<String>,
    /// In seconds, for a single failure that the scenario states.
    pub mtbf: Option<f64>,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Origin {
    /// A component goes down or is destroyed. It stands for `count` equivalent ones.
    Failure { kind: Kind, count: u32 },
    /// A gray failure or a bad release, in which no component goes down.
    Gray(Kind),
    /// An incident of the scenario, or a sequence of failures.
    Script,
    /// A round of periodic maintenance. It is not a failure, so no objective or comparison covers it.
    Maintenance,
}

impl Origin {
    /// Whether it is named after a component, rather than after an incident or a failure mode.
    pub fn names_component(self) -> bool {
        use Kind::{Instance, Leader, Link, Service, Site, Zone};
        matches!(self, Self::Failure { kind: Instance | Leader | Service | Zone | Site | Link, .. })
    }

    /// The equivalent components that it stands for.
    pub fn count(self) -> u32 {
        if let Self::Failure { count, .. } = self { count } else { 1 }
    }

    /// Makes a failure stand for the components of an equivalent one too. Gray failures are not counted.
    pub fn include(&mut self, equivalent: Self) {
        if let (Self::Failure { count, .. }, Self::Failure { count: added, .. }) = (self, equivalent) {
            *count += added;
        }
    }
}

impl Disruption {
    pub fn new(name: String, origin: Origin, classes: Vec<Kind>, of: String, lasts: f64) -> Self {
        Self { name, origin, classes, of, lasts, sequence: Vec::new(), components: Vec::new(), mtbf: None }
    }

    pub fn from_released(loss: &Loss) -> Self {
        let Loss { name, classes, of, lasts, sequence, .. } = loss.clone();
        let origin = loss.origin();
        let component = |name: &str| FailureName(name).failed_component().to_owned();
        let components = match origin {
            Origin::Failure { .. } | Origin::Gray(_) if sequence.is_empty() => vec![component(&name)],
            _ => sequence.iter().map(|step| component(&step.name)).collect(),
        };
        Self { name, origin, classes, of, lasts, sequence, components, mtbf: None }
    }

    /// Its entry in a report.
    pub fn released(&self) -> Loss {
        let Self { name, origin, classes, of, lasts, sequence, components: _, mtbf: _ } = self.clone();
        let any_of = match origin {
            Origin::Failure { count, .. } => count,
            Origin::Script => 1,
            Origin::Gray(_) | Origin::Maintenance => 0,
        };
        Loss { name, kind: self.kind(), classes, of, any_of, lasts, sequence }
    }

    /// The kind under which a report lists it.
    pub fn kind(&self) -> Kind {
        match self.origin {
            Origin::Failure { kind, .. } | Origin::Gray(kind) => kind,
            Origin::Script | Origin::Maintenance => Kind::Incident,
        }
    }

    pub fn label(&self) -> String {
        label::displayed_name(&self.name, self.kind())
    }

    pub fn is_sequence(&self) -> bool {
        !self.sequence.is_empty()
    }

    pub fn is_maintenance(&self) -> bool {
        self.origin == Origin::Maintenance
    }

    /// Whether designs are compared by it: a single failure or an incident.
    pub fn is_standard(&self) -> bool {
        !self.is_maintenance() && !self.is_sequence()
    }

    /// Whether this is one of the scenario's `incidents`.
    pub fn is_scripted(&self) -> bool {
        self.origin == Origin::Script && !self.is_sequence()
    }

    /// Whether this is a disaster that only `after: disaster` asks for, rather than a failure mode or an incident.
    pub fn is_hypothetical(&self) -> bool {
        self.classes == [Kind::Disaster]
    }
}

impl Loss {
    pub(crate) fn origin(&self) -> Origin {
        match (self.kind, self.any_of) {
            (Kind::Incident, 0) => Origin::Maintenance,
            (Kind::Incident, _) => Origin::Script,
            (kind, 0) => Origin::Gray(kind),
            (kind, count) => Origin::Failure { kind, count },
        }
    }
}
