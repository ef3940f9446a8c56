//! Names the rows of the table of failures, in which a row stands for failures with the same effect.
//!
//! Each failure has candidate names, from the most general to its own: `any zone`, `any zone of east`, `zone b`. A row
//! uses the most general name that applies to no failure outside the row.

use crate::failure::alike::and_like_it;
use hadr_core::lists::distinct;
use hadr_core::phrase::{length, some_of};
use hadr_results::effect::{FailureSummary, ImpactClass};
use hadr_results::failure::label::{site, titled_subject};
use hadr_results::failure::repeated::others;
use hadr_results::figure::amount::time;
use hadr_results::{Kind, Report};
use hadr_scenario::without_place;
use std::collections::BTreeMap;

/// The most names in a row.
const NAMED: usize = 3;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Name {
    /// A kind of place, and the name of the place: `zone` and `b`. A list of places states the kind only once.
    Place(Kind, String),
    /// A server, and the number of others that are like it.
    Servers(String, u32),
    Other(String),
}

impl Name {
    fn text(&self) -> String {
        match self {
            Self::Place(kind, place) => format!("{kind} {place}"),
            Self::Servers(name, like_it) => and_like_it(name, like_it + 1),
            Self::Other(text) => text.clone(),
        }
    }
}

/// Chooses names for the failures of one design.
pub(super) struct Names<'a> {
    pub report: &'a Report,
    /// How many failures of the whole design each name applies to.
    uses: BTreeMap<Name, usize>,
}

impl<'a> Names<'a> {
    pub fn new<'s>(report: &'a Report, all: impl Iterator<Item = &'s FailureSummary<'s>>) -> Self {
        Self { report, uses: uses(report, all) }
    }

    /// Returns the names of these failures, each once.
    pub fn of(&self, failures: &[&FailureSummary]) -> Vec<String> {
        self.chosen(failures).iter().map(Name::text).collect()
    }

    /// Names the failures of one row together: `zone a, b`.
    pub fn joined(&self, failures: &[&FailureSummary]) -> String {
        let names = self.chosen(failures);
        let mut texts = Vec::new();
        // A short list of servers gives one total of the servers like them, instead of a count after each name.
        let is_short_list = (2..=NAMED).contains(&names.len());
        let mut unnamed = 0;
        for (position, name) in names.iter().enumerate() {
            match name {
                Name::Place(_, place) if position > 0 => texts.push(place.clone()),
                Name::Servers(server, like_it) if is_short_list => {
                    texts.push(server.clone());
                    unnamed += like_it;
                }
                _ => texts.push(name.text()),
            }
        }
        // One further name is given if that takes no more room than its count.
        let [counted, named] = [NAMED, NAMED + 1].map(|most| some_of(&texts, most));
        let list = if texts.len() == NAMED + 1 && length(&named) <= length(&counted) { named } else { counted };
        if unnamed > 0 { format!("{list} and {} like them", others(unnamed)) } else { list }
    }

    /// Gives each failure the most general name that applies to none outside `failures`, and drops repeats.
    fn chosen(&self, failures: &[&FailureSummary]) -> Vec<Name> {
        let uses_here = uses(self.report, failures.iter().copied());
        let mut names = Vec::new();
        for summary in failures {
            let candidates = candidates(self.report, summary);
            // A single place or link is better known by its own name.
            let is_single_place = place_kind(summary).is_some() && summary.components() == 1;
            let least_uses = if is_single_place { 2 } else { 1 };
            let is_usable = |name: &Name| {
                let Some(count_here) = uses_here.get(name) else { return false };
                let applies_only_here = self.uses.get(name) == Some(count_here);
                applies_only_here && *count_here >= least_uses
            };
            let own_name = candidates.last();
            if let Some(name) = candidates.iter().find(|name| is_usable(name)).or(own_name)
                && !names.contains(name)
            {
                names.push(name.clone());
            }
        }
        names
    }

    /// Names failures that are harmless only for a time: `link a to b (over 3 h)`.
    pub fn with_tolerance<'s>(&self, failures: impl Iterator<Item = &'s FailureSummary<'s>>) -> Vec<String> {
        let mut by_time: BTreeMap<String, Vec<&FailureSummary>> = BTreeMap::new();
        for summary in failures {
            by_time.entry(time(summary.occurrence.harmless_for.unwrap_or_default())).or_default().push(summary);
        }
        by_time.into_iter().map(|(time, same)| format!("{} (over {time})", some_of(self.of(&same), NAMED))).collect()
    }
}

/// Counts the failures to which each name applies.
fn uses<'s>(report: &Report, failures: impl Iterator<Item = &'s FailureSummary<'s>>) -> BTreeMap<Name, usize> {
    let mut uses = BTreeMap::new();
    for name in failures.flat_map(|summary| candidates(report, summary)) {
        *uses.entry(name).or_default() += 1;
    }
    uses
}

/// Returns the kind of place or link that fails, or `None` if the failure is of something else.
fn place_kind(summary: &FailureSummary) -> Option<Kind> {
    match ImpactClass::of(summary) {
        ImpactClass::Place(kind) => Some(kind),
        ImpactClass::Hypothetical => Some(Kind::Disaster),
        ImpactClass::Server | ImpactClass::Own(_) => None,
    }
}

/// Returns the names that apply to a failure, each once, from the most general to its own.
fn candidates(report: &Report, summary: &FailureSummary) -> Vec<Name> {
    let failure = summary.failure;
    let names = if let Some(kind) = place_kind(summary) {
        of_place(report, summary, kind)
    } else if ImpactClass::of(summary) == ImpactClass::Server {
        of_server(report, summary)
    } else if failure.is_sequence() {
        vec![Name::Other(summary.label.clone())]
    } else if failure.kind == Kind::Incident {
        vec![Name::Other(format!("“{}”", summary.label))]
    } else if summary.occurrence.servers.is_some() {
        vec![Name::Servers(summary.usual_label.clone(), summary.components() - 1)]
    } else {
        vec![Name::Other(and_like_it(&summary.usual_label, summary.count))]
    };
    distinct(names)
}

/// Returns the [`candidates`] for the failure of a place or a link.
fn of_place(report: &Report, summary: &FailureSummary, kind: Kind) -> Vec<Name> {
    let is_only_link = kind == Kind::Link && report.topology.as_ref().is_some_and(|topology| topology.links.len() == 1);
    if is_only_link {
        return vec![Name::Other("the link".into())];
    }
    let mut names = vec![Name::Other(format!("any {kind}"))];
    if kind == Kind::Zone
        && let Some(home) = report.topology.as_ref().and_then(|topology| topology.site_of(&summary.failure.of))
    {
        names.push(Name::Other(format!("any zone of {}", site(report, &home.name))));
    }
    if summary.failure.id.role().is_none() {
        names.push(Name::Other(and_like_it(&summary.usual_label, summary.count)));
        return names;
    }
    let place = titled_subject(report, summary.failure);
    if summary.count > 1 {
        names.push(of_equal_places(summary, kind, &place));
    } else if kind == Kind::Site && place == "site" {
        // The site of a scenario without places is named `site`.
        names.push(Name::Other("the site".into()));
    } else {
        names.push(Name::Place(kind, place));
    }
    names
}

/// Names the failure of a place or a link that stands for those of equal sites, since its rate is that of them all.
fn of_equal_places(summary: &FailureSummary, kind: Kind, place: &str) -> Name {
    // The sites of a place with a `count` have its name and their number.
    match summary.failure.of.rsplit_once('-') {
        Some((repeated, _)) if kind == Kind::Site => Name::Other(format!("any {repeated} (of {})", summary.count)),
        _ => Name::Other(and_like_it(&format!("{kind} {place}"), summary.components())),
    }
}

/// Returns the [`candidates`] for the failure of a server: its service, then its pool, each without and with its role,
/// then its role in its site, and last the instance itself.
fn of_server(report: &Report, summary: &FailureSummary) -> Vec<Name> {
    let failure = summary.failure;
    let mode = failure.id.mode_suffix();
    let role = match failure.kind {
        Kind::Leader => " primary",
        Kind::Instance if summary.is_replica => " replica",
        _ => "",
    };
    let mut names = Vec::new();
    let pool = report.titled(&failure.of);
    let service = report.titled(without_place(&failure.of));
    names.extend([format!("{service}{mode}"), format!("{service}{role}{mode}")]);
    // The pool of one site also stands for those of the equal sites.
    names
        .extend([format!("{pool}{mode}"), format!("{pool}{role}{mode}")].map(|name| and_like_it(&name, summary.count)));
    let component = failure.id.failed_component();
    if !role.is_empty()
        && let Some(home) = site_of_instance(report, &failure.of, component)
    {
        names.push(and_like_it(&format!("{pool}{role} in {home}{mode}"), summary.count));
    }
    let mut names: Vec<Name> = names.into_iter().map(Name::Other).collect();
    let instance = report.titled(component) + &mode;
    let servers = if component == failure.of { summary.count } else { failure.any_of.saturating_mul(summary.count) };
    names.push(if servers > 1 { Name::Servers(instance, servers - 1) } else { Name::Other(instance) });
    names
}

/// Returns the title of an instance's site, or `None` unless the topology lists the instance by itself.
fn site_of_instance<'r>(report: &'r Report, service: &str, instance: &str) -> Option<&'r str> {
    let topology = report.topology.as_ref()?;
    let listed = topology.normal.services.get(service)?.instances.iter().find(|group| group.name == instance)?;
    Some(site(report, &topology.site_of(&listed.place)?.name))
}
