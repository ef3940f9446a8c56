//! The rows of the table "If this fails", a failure mode and effects analysis. Every view shows the same ones.

pub(crate) mod judged;
mod names;
mod table;
pub(crate) mod worst;

use hadr_core::ordering::{CollectTree, SharedSort};
use hadr_results::effect::FailureSummary;
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::topology::SinglePoint;
use hadr_results::objective::note::Note;
use hadr_results::{Disruption, Held, Kind, Report};
use judged::Judged;
use names::{Class, Names};
use std::collections::{BTreeMap, BTreeSet};
pub(crate) use table::each_failure;
use worst::{Cells, Worst};

/// The most rows below objectives, and in their place.
const ROWS: usize = 6;
const ROWS_WITHOUT_OBJECTIVES: usize = 12;
/// Places share a row if their figures are within this factor.
const SIMILAR: f64 = 2.0;

pub(crate) struct Effects<'a> {
    /// Misses and single points of failure come first, and then the worst.
    pub rows: Vec<EffectRow<'a>>,
    /// Those for which there is no room.
    pub hidden: Vec<EffectRow<'a>>,
    /// The heading of the column of users.
    pub unit: &'a str,
    /// The names of the failures without impact.
    pub harmless: Vec<String>,
    /// Those that are harmless only for a time, each with that time.
    pub tolerated: Vec<String>,
    /// Whether the only site is a single point of failure that was not simulated.
    pub omits_only_site: bool,
    /// The note of an objective that passes without that outage.
    uncovered_site: Option<&'a Note>,
}

pub(crate) struct EffectRow<'a> {
    pub name: String,
    /// The components that it stands for, unless its name lists each.
    pub count: Option<u32>,
    /// How often any of them fails.
    pub per_year: Option<f64>,
    pub worst: Worst<'a>,
    /// Whether its failures differ, so that each figure is the worst.
    pub is_worst_of_several: bool,
}

/// One failure, with its variations at other times.
#[derive(Clone)]
struct Failure<'a> {
    /// The usual one first.
    cases: Vec<&'a FailureSummary<'a>>,
    judgments: Vec<Judged<'a>>,
    /// That of its worst case among all summaries.
    position: usize,
}

type Group<'a> = Vec<Failure<'a>>;

impl<'a> Effects<'a> {
    /// `summaries` are those of all failures, the worst first.
    pub fn new(report: &'a Report, summaries: &'a [FailureSummary<'a>]) -> Self {
        let all = without_repeated_disasters(failures(report, summaries));
        let names = Names::new(report, all.iter().map(Failure::usual));
        let (notable, mut harmless): (Group, Group) = all.into_iter().partition(Failure::deserves_row);

        let most = if report.objectives.is_empty() { ROWS_WITHOUT_OBJECTIVES } else { ROWS };
        let mut groups = grouped(&notable, SIMILAR);
        if groups.len() > most {
            groups = grouped(&notable, f64::INFINITY);
        }
        groups.shared_sort_by_key(rank);

        let mut hidden = Vec::new();
        for group in groups.split_off(most.min(groups.len())) {
            if worst_of(&group).is_harmless() { harmless.extend(group) } else { hidden.push(group) }
        }
        let (tolerated, harmless): (Group, Group) =
            harmless.into_iter().partition(|failure| failure.usual().occurrence.harmless_for.is_some());
        let mut notes = report.objectives.iter().flat_map(|objective| report.notes(objective));
        Self {
            rows: groups.iter().map(|group| EffectRow::new(group, &names)).collect(),
            hidden: hidden.iter().map(|group| EffectRow::new(group, &names)).collect(),
            unit: worst::common_unit(summaries),
            harmless: names.of(&harmless.iter().map(Failure::usual).collect::<Vec<_>>()),
            tolerated: names.with_tolerance(tolerated.iter().map(Failure::usual)),
            omits_only_site: omits_only_site(report),
            uncovered_site: notes.find(|note| matches!(note, Note::OnlySiteNotCovered { .. })),
        }
    }
}

/// Whether a report has a table of failures, and that says below its rows that it lacks the outage of the only site.
pub(crate) fn omits_only_site(report: &Report) -> bool {
    let is_simulated = |point: &SinglePoint| report.losses.iter().any(|failure| failure.of == point.of);
    let mut points = report.topology.iter().flat_map(|topology| &topology.single_points);
    !report.losses.is_empty() && points.any(|point| point.kind == Kind::Site && !is_simulated(point))
}

impl<'a> EffectRow<'a> {
    fn new(group: &Group<'a>, names: &Names) -> Self {
        let usual: Vec<&FailureSummary> = group.iter().map(Failure::usual).collect();
        let listed = names.of(&usual);
        let components = usual.iter().map(|summary| summary.components()).fold(0, u32::saturating_add);
        let worst = worst_of(group);
        let cells = worst.comparable_cells();
        Self {
            name: names::joined(&listed, usual[0].failure.kind),
            count: (components as usize > listed.len()).then_some(components),
            per_year: usual.iter().filter_map(|summary| summary.per_year()).reduce(|a, b| a + b),
            is_worst_of_several: worst.cases.iter().any(|case| Worst::of_one(case).comparable_cells() != cells),
            worst,
        }
    }
}

impl<'a> Failure<'a> {
    fn usual(&self) -> &'a FailureSummary<'a> {
        self.cases[0]
    }

    fn worst(&self) -> Worst<'a> {
        worst_of(std::slice::from_ref(self))
    }

    /// A failure that nobody notices still does if it raises a utilization.
    fn deserves_row(&self) -> bool {
        !self.worst().is_harmless() || self.cases.iter().any(|case| case.utilization > 0.0)
    }
}

fn worst_of<'a>(group: &[Failure<'a>]) -> Worst<'a> {
    let cases = group.iter().flat_map(|failure| &failure.cases).copied().collect();
    Worst::new(cases, group.iter().flat_map(|failure| &failure.judgments).copied().collect())
}

/// In the order of the report.
fn failures<'a>(report: &'a Report, summaries: &'a [FailureSummary<'a>]) -> Group<'a> {
    let mut judgments = judged::by_failure(report);
    let known: BTreeSet<&str> = summaries.iter().map(|summary| &*summary.failure.name).collect_tree();
    let mut by_name: BTreeMap<&str, Failure> = BTreeMap::new();
    for (position, summary) in summaries.iter().enumerate() {
        let name = &*summary.failure.name;
        // The name of an incident can resemble that of a variation.
        let usual = Some(FailureName(name).usual())
            .filter(|usual| summary.failure.kind != Kind::Incident || known.contains(usual))
            .unwrap_or(name);
        let failure = by_name.entry(usual).or_insert(Failure { cases: Vec::new(), judgments: Vec::new(), position });
        failure.cases.insert(if name == usual { 0 } else { failure.cases.len() }, summary);
        failure.judgments.extend(judgments.remove(name).unwrap_or_default());
    }
    let in_order = report.losses.iter().map(|failure| (&*failure.name, FailureName(&failure.name).usual()));
    in_order.filter_map(|(name, usual)| by_name.remove(name).or_else(|| by_name.remove(usual))).collect()
}

/// A destruction that only an objective asks for often has the effect of an outage of its site. Its verdicts then go to
/// that outage, whose row would otherwise look like a pass with the figures of a miss.
fn without_repeated_disasters(all: Group) -> Group {
    let (disasters, mut kept): (Group, Group) =
        all.into_iter().partition(|failure| Disruption::from_released(failure.usual().failure).is_hypothetical());
    let cells = |case: &FailureSummary| Worst::of_one(case).comparable_cells();
    for disaster in disasters {
        let is_same = |site: &&mut Failure| {
            let failure = site.usual().failure;
            (failure.kind, &failure.of) == (Kind::Site, &disaster.usual().failure.of)
                && disaster.cases.iter().all(|case| site.cases.iter().any(|other| cells(other) == cells(case)))
        };
        match kept.iter_mut().find(is_same) {
            Some(site) => {
                for judged in disaster.judgments {
                    let agrees = |own: &Judged| (own.objective, own.verdict) == (judged.objective, judged.verdict);
                    let is_of_destruction = !site.judgments.iter().any(agrees);
                    site.judgments.push(judged.with_destruction(is_of_destruction));
                }
            }
            None => kept.push(disaster),
        }
    }
    kept
}

/// A row has one service in all its places, or places of one kind whose figures are within `factor`, or several services
/// with the same effect. Its failures agree in what stands out about them.
fn grouped<'a>(failures: &[Failure<'a>], factor: f64) -> Vec<Group<'a>> {
    let mut by_class: BTreeMap<_, Vec<Group>> = BTreeMap::new();
    for failure in failures {
        let class = Class::of(failure.usual());
        let worst = failure.worst();
        let is_service = class.is_service();
        let groups = by_class.entry((class, worst.traits())).or_default();
        match groups.iter_mut().find(|group| is_service || group[0].worst().is_within(&worst, factor)) {
            Some(group) => group.push(failure.clone()),
            None => groups.push(vec![failure.clone()]),
        }
    }

    let mut all = Vec::new();
    let mut by_effect: BTreeMap<(Cells, _), Group> = BTreeMap::new();
    for ((class, traits), groups) in by_class {
        for group in groups {
            if class.is_service() {
                by_effect.entry((worst_of(&group).comparable_cells(), traits.clone())).or_default().extend(group);
            } else {
                all.push(group);
            }
        }
    }
    all.extend(by_effect.into_values());
    all
}

/// Lower comes first.
fn rank(group: &Group) -> impl Ord + use<> {
    let worst = worst_of(group);
    let is_scripted = group[0].usual().failure.kind == Kind::Incident;
    let position = group.iter().map(|failure| failure.position).min();
    let is_unmet = |held| worst.unmet().is_some_and(|judged| judged.verdict == held);
    let stands_out = [is_unmet(Held::Missed), worst.is_single_point(), is_unmet(Held::Undecided)];
    (stands_out.map(|is_so| !is_so), worst.is_harmless(), is_scripted, position)
}
