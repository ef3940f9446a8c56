//! The name of a row: the most general one that is true of its failures, and of no other.

use hadr_core::phrase::some_of;
use hadr_results::effect::FailureSummary;
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::label::site;
use hadr_results::figure::amount::time;
use hadr_results::{Kind, Report};
use hadr_scenario::without_place;
use std::collections::BTreeMap;

/// The most names in a row.
const NAMED: usize = 3;

/// Failures that can share a row although their figures differ.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Class<'a> {
    /// The servers of one service in all its places. `mode` is empty, or such as ` (disk)`.
    Service {
        name: &'a str,
        mode: &'a str,
        kind: Kind,
    },
    Place(Kind),
    /// An incident, or a failure in which no component goes down.
    Own(&'a str),
}

impl<'a> Class<'a> {
    pub fn of(summary: &'a FailureSummary) -> Self {
        let failure = summary.failure;
        match failure.kind {
            Kind::Instance | Kind::Leader | Kind::Service if failure.names_component() => {
                let mode = FailureName(&failure.name).mode_suffix();
                Self::Service { name: without_place(&failure.of), mode, kind: failure.kind }
            }
            Kind::Zone | Kind::Site | Kind::Link if failure.names_component() && !has_mode(summary) => {
                Self::Place(failure.kind)
            }
            Kind::Disaster => Self::Place(Kind::Disaster),
            _ => Self::Own(&failure.name),
        }
    }

    pub fn is_service(&self) -> bool {
        matches!(self, Self::Service { .. })
    }
}

fn has_mode(summary: &FailureSummary) -> bool {
    !FailureName(&summary.failure.name).omits_mode(&summary.failure.of)
}

pub(super) struct Names<'a> {
    report: &'a Report,
    /// The failures of the whole design to which each name applies.
    uses: BTreeMap<String, usize>,
}

impl<'a> Names<'a> {
    pub fn new<'s>(report: &'a Report, all: impl Iterator<Item = &'s FailureSummary<'s>>) -> Self {
        Self { report, uses: uses(report, all) }
    }

    /// Each name once.
    pub fn of(&self, failures: &[&FailureSummary]) -> Vec<String> {
        let own_uses = uses(self.report, failures.iter().copied());
        let mut names = Vec::new();
        for summary in failures {
            let candidates = candidates(self.report, summary);
            // A single site or zone is better known by its own name.
            let has_own_name = matches!(Class::of(summary), Class::Place(kind) if kind != Kind::Link);
            let least = if has_own_name && summary.components() == 1 { 2 } else { 1 };
            let is_exclusive = |name: &&String| {
                own_uses.get(*name).is_some_and(|own| *own >= least && self.uses.get(*name) == Some(own))
            };
            let name = candidates.iter().find(is_exclusive).or(candidates.last());
            names.extend(name.filter(|name| !names.contains(*name)).cloned());
        }
        names
    }

    /// `link a to b (over 3 h)`, for failures that are harmless only for a time.
    pub fn with_tolerance<'s>(&self, failures: impl Iterator<Item = &'s FailureSummary<'s>>) -> Vec<String> {
        let mut by_time: BTreeMap<String, Vec<&FailureSummary>> = BTreeMap::new();
        for summary in failures {
            by_time.entry(time(summary.occurrence.harmless_for.unwrap_or_default())).or_default().push(summary);
        }
        by_time.into_iter().map(|(time, same)| format!("{} (over {time})", some_of(self.of(&same), NAMED))).collect()
    }
}

/// `zone a, b` for the `names` of two zones, which are failures of this `kind`.
pub(super) fn joined(names: &[String], kind: Kind) -> String {
    let prefix = format!("{kind} ");
    let is_place = matches!(kind, Kind::Zone | Kind::Site | Kind::Link | Kind::Disaster);
    let further = names.iter().skip(1).map(|name| name.strip_prefix(&prefix).filter(|_| is_place).unwrap_or(name));
    some_of(names.first().map(String::as_str).into_iter().chain(further), NAMED)
}

fn uses<'s>(report: &Report, failures: impl Iterator<Item = &'s FailureSummary<'s>>) -> BTreeMap<String, usize> {
    let mut uses = BTreeMap::new();
    for name in failures.flat_map(|summary| candidates(report, summary)) {
        *uses.entry(name).or_default() += 1;
    }
    uses
}

/// The names that apply to a failure, each once, from the most general to its own.
fn candidates(report: &Report, summary: &FailureSummary) -> Vec<String> {
    let failure = summary.failure;
    let own = FailureName(&summary.label).usual().to_owned();
    let mut names = match Class::of(summary) {
        Class::Service { name, mode, kind } => {
            let role = match kind {
                Kind::Leader => " primary",
                Kind::Instance if summary.is_replica => " replica",
                _ => "",
            };
            let component = FailureName(&failure.name).failed_component();
            let like_it = if summary.failure.any_of > 1 && component != failure.of { " etc." } else { "" };
            let mut names = Vec::new();
            for service in [name, &failure.of] {
                names.extend([format!("{service}{mode}"), format!("{service}{role}{mode}")]);
            }
            names.push(format!("{component}{like_it}{mode}"));
            names
        }
        Class::Place(Kind::Zone) => {
            let home = report.topology.as_ref().and_then(|topology| topology.site_of(&failure.of));
            let in_site = home.map(|home| format!("zone in {}", site(report, &home.name)));
            [Some("zone".into()), in_site, Some(own)].into_iter().flatten().collect()
        }
        Class::Place(kind) => vec![kind.to_string(), own],
        Class::Own(_) if failure.kind == Kind::Incident && !failure.is_sequence() => {
            vec![format!("“{}”", summary.label)]
        }
        Class::Own(_) if failure.is_sequence() => vec![summary.label.clone()],
        Class::Own(_) => vec![own],
    };
    let mut seen = Vec::new();
    names.retain(|name| {
        let is_new = !seen.contains(name);
        seen.push(name.clone());
        is_new
    });
    names
}
