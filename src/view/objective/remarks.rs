//! Selects and words the remarks of all views: the notes, conditions and findings that qualify a verdict or a design.
//!
//! A screen keeps a remark only if it could change a verdict or what the reader does next, and says it once.

use super::conditions::{self, Conditions};
use super::objectives::{bad_months, violations};
use super::{commit_delay, coverage, findings};
use crate::annual::sampling::has_cut_loop;
use crate::annual::year::worst_unjudged;
use crate::failure::effects::judged::is_rough;
use crate::failure::effects::omits_only_site;
use crate::failure::{overload, scope};
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{joined, one_line, quote, some_of};
use hadr_results::estate::is_estate;
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::overload::{FULL, PoolOverload};
use hadr_results::figure::amount::{beside, count};
use hadr_results::figure::parameter::parameter;
use hadr_results::objective::contract::how_many;
use hadr_results::objective::note::{self, Class, Note};
use hadr_results::objective::reason::Arithmetic;
use hadr_results::report::weakness::{Weakness, WeaknessKind};
use hadr_results::{ALWAYS, Condition, Held, Kind, Loss, Metric, Report, Row, Verdict};

/// The most overloads with a remark each. The others share one.
const OVERLOADS: usize = 4;

/// Which remarks a view has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Selection {
    All,
    /// Those for the summary of a run.
    Essential,
    /// All, but without keys, lines and commands: the audience of a slide does not have the scenario.
    #[cfg_attr(not(feature = "charts"), allow(dead_code))]
    Slide,
}

impl Selection {
    /// What to write in the scenario, as the end of a clause.
    fn advice(self, text: &str) -> String {
        if self == Self::Slide { String::new() } else { format!("; {text}") }
    }
}

/// A sentence that belongs to no single objective.
pub(crate) struct SummaryNote {
    pub text: String,
    /// The overload that it states, for the views that also draw it.
    pub overload: Option<PoolOverload>,
}

/// The figures that a finding casts doubt on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubted {
    All,
    AnnualDowntime,
}

/// For a view that shows one verdict by itself: all its remarks, and then its conditions.
pub(crate) fn with_conditions(report: &Report, objective: &Verdict) -> Vec<String> {
    let conditions = conditions::clauses(report, &Vec::from_iter(&*objective.worded_conditions()));
    [of_verdict(report, objective, Selection::All), conditions].concat()
}

/// What limits a verdict, apart from its conditions. Each is a clause that begins with a word of ours.
pub(crate) fn of_verdict(report: &Report, objective: &Verdict, selection: Selection) -> Vec<String> {
    let mut texts = Vec::new();
    let contract = report.contract(objective);
    if objective.metric == Metric::Unavailability {
        // The downtime in the table is only that which these conditions count.
        if objective.figure.as_ref().is_some_and(|id| !id.is_weighted && !id.measure.conditions.is_empty()) {
            texts.push(format!("the target is {}", report.target_of(objective)));
        }
        texts.extend(
            contract
                .map(|contract| format!("the verdict is on the mean; it is missed in {}", how_many(&contract.missed))),
        );
    }
    if selection != Selection::Essential {
        texts.extend(
            bad_months(report, objective)
                .map(|missed| format!("the target is annual; as a monthly one, it would be {missed}")),
        );
    }
    if let Some(years) = contract.and_then(|contract| contract.years_with_miss.as_ref()) {
        texts.push(format!("there is at least one miss in {}", how_many(years)));
    }
    texts.extend(notes(report, objective, selection));
    if scope::passes_only_in_hours(objective) {
        texts.push(Class::NotCovered.label("failures that begin outside its hours"));
    }
    texts.extend(scope::uncovered_loss(report, objective).map(|loss| Class::NotCovered.label(&loss)));
    texts.extend(violations(report, objective).map(|[missed, _]| format!("it is {missed}")));
    texts.extend(covered_incident(report, objective, selection));
    texts.extend(failure_in_maintenance(report, objective, selection));
    texts.extend(decisive_assumptions(report, objective, selection));
    texts.extend(sampling_error(objective));
    texts
}

/// A clause for each note that says more than the figure and its agreement do.
fn notes(report: &Report, objective: &Verdict, selection: Selection) -> Vec<String> {
    // The stored words of such questions include those of the notes, and views show them as a condition.
    if objective.has_unworded_questions() {
        return Vec::new();
    }
    let has_contract = report.contract(objective).is_some();
    let notes = &objective.notes;
    let conditions = objective.known_conditions();
    let mut clauses = Vec::new();
    // A result of an earlier release has only the text of its notes.
    if notes.is_empty() && conditions.is_empty() {
        clauses.extend(objective.explanation());
    }
    for note in notes.iter().filter(|note| !note.is_replaced_by(conditions) && !note.is_redundant()) {
        if selection == Selection::Essential && is_said_by_summary(report, objective, note) {
            continue;
        }
        if note.repeats_figure() || has_contract && matches!(note, Note::WindowsMissed { .. }) {
            continue;
        }
        let Some(note) = selected(report, note, selection) else { continue };
        let word = if selection == Selection::Slide { note::statement } else { note::clause };
        let clause = report.titled(&word(&note, objective));
        match clauses.last_mut() {
            Some(last) if note.is_consequence(objective) => *last += &format!(": {clause}"),
            _ => clauses.push(clause),
        }
    }
    if has_contract || clauses.is_empty() {
        clauses.extend(standard_note(report, objective, selection));
    }
    clauses
}

/// Whether an objective on one feature notes only other features whose downtime the summary has a line for.
fn is_said_by_summary(report: &Report, objective: &Verdict, note: &Note) -> bool {
    let Note::FeaturesBelow { features, .. } = note else { return false };
    let feature_of = |one: &Verdict| one.figure.as_ref().and_then(|id| id.measure.feature.clone());
    let annual = report.objectives.iter().filter(|one| one.metric == Metric::Unavailability);
    let mut shown: Vec<String> = annual.filter_map(feature_of).collect();
    shown.extend(worst_unjudged(report).and_then(|line| line.row.feature.clone()));
    feature_of(objective).is_some() && features.iter().all(|(feature, _)| shown.contains(feature))
}

pub(super) fn clause(report: &Report, note: &Note, objective: &Verdict) -> String {
    report.titled(&note::clause(note, objective))
}

/// As much of a note as a view has.
pub(super) fn selected(report: &Report, note: &Note, selection: Selection) -> Option<Note> {
    match note {
        _ if selection != Selection::Essential => Some(note.clone()),
        // The author knows what `after` selects, and a failure within the limit would change no verdict.
        Note::Narrowed { .. } => {
            let [above_limit, _] = note.unjudged();
            (!above_limit.is_empty()).then(|| Note::Narrowed {
                after: Vec::new(),
                then: Vec::new(),
                above_limit: each_kind_first(report, above_limit),
                other_kinds: Vec::new(),
                within_limit: Vec::new(),
                judged_elsewhere: Vec::new(),
            })
        }
        // The table of failures says it once for all objectives.
        Note::OnlySiteNotCovered { .. } if omits_only_site(report) && !is_estate(report) => None,
        _ => Some(note.clone()),
    }
}

/// A sentence names only the first few failures, so one of each kind precedes the second of any.
fn each_kind_first(report: &Report, labels: Vec<String>) -> Vec<String> {
    let known: Vec<(String, Kind)> =
        report.losses.iter().map(|failure| (FailureName(&failure.label()).usual().into(), failure.kind)).collect();
    let mut kinds = Vec::new();
    let mut ranked = Vec::new();
    for label in labels {
        // A label can end with the number of failures like it.
        let failures = known.iter().filter(|(name, _)| label.starts_with(name));
        let kind = failures.max_by_key(|(name, _)| name.len()).map(|(_, kind)| *kind);
        ranked.push((kinds.contains(&kind), label));
        kinds.push(kind);
    }
    ranked.shared_sort_by_key(|(is_repeated, _)| *is_repeated);
    ranked.into_iter().map(|(_, label)| label).collect()
}

fn standard_note(report: &Report, objective: &Verdict, selection: Selection) -> Option<String> {
    let advice = selection.advice("change its `after`, or add an incident");
    let has_no_users = report.topology.as_ref().is_some_and(|one| one.users.is_empty() && !one.services.is_empty());
    match objective.verdict {
        Held::Undecided if objective.open_questions().next().is_some() => None,
        Held::Untested if objective.metric == Metric::Unavailability && has_no_users => {
            Some(format!("availability is that of users, and there are none{}", selection.advice("add `users`")))
        }
        Held::Untested if objective.is_annual() => Some("no year was simulated".into()),
        Held::Untested => Some(format!("it covers none of the simulated failures{advice}")),
        Held::Undecided if objective.is_annual() && report.sampling.first().is_some_and(has_cut_loop) => {
            Some("the simulation of a long crash loop was cut short, so the downtime could be within the target".into())
        }
        Held::Undecided if objective.is_annual() => Some("the 95% confidence interval includes the target".into()),
        _ => None,
    }
}

/// For a miss whose `after` names a kind of failure, and which an incident with such a failure decides.
fn covered_incident(report: &Report, objective: &Verdict, selection: Selection) -> Option<String> {
    let incident = deciding_incident(report, objective)?;
    let kind = scope::only_after(objective)?;
    let advice = selection.advice(&format!("to leave it out, add `judged: false` to {}", quote(&incident.name)));
    Some(format!("the incident counts as {kind}{advice}"))
}

/// The scripted incident that decides a miss, unless the objective asks for incidents or lists its failures.
pub(super) fn deciding_incident<'r>(report: &'r Report, objective: &Verdict) -> Option<&'r Loss> {
    let is_intended =
        has_condition(objective, |one| matches!(one, Condition::After(Kind::Incident) | Condition::AfterListed));
    let worst = report.losses.iter().find(|failure| objective.when.as_ref() == Some(&failure.name))?;
    (objective.verdict == Held::Missed && worst.kind == Kind::Incident && worst.is_standard() && !is_intended)
        .then_some(worst)
}

/// For a utilization that is met, but not with one instance fewer, as maintenance of its pool takes away.
fn failure_in_maintenance(report: &Report, objective: &Verdict, selection: Selection) -> Option<String> {
    let Arithmetic::Utilization(load) = &objective.reason.as_ref()?.arithmetic else { return None };
    let is_judged = |other: &Verdict| {
        other.metric == Metric::Utilization
            && has_condition(other, |one| matches!(one, Condition::DuringMaintenance | Condition::SecondFailure(_)))
    };
    let instances = f64::from(load.instances);
    let has_room = objective.value * instances <= objective.limit * (instances - 1.0);
    if objective.verdict != Held::Met || has_room || report.objectives.iter().any(is_judged) {
        return None;
    }
    let is_round = |when: &str| report.losses.iter().any(|round| round.is_maintenance() && round.name == when);
    let mut pools = report.redistribution.iter().filter(|one| is_round(&one.when)).flat_map(|round| &round.pools);
    pools.find(|pool| pool.pool == load.pool && pool.stages.fewest_up < pool.stages.before.servers_up)?;
    let advice = selection.advice("add `during: maintenance`, or run `hadr stress`");
    let pool = report.titled(&load.pool);
    Some(Class::NotCovered.label(&format!("a failure during the maintenance of {pool}{advice}")))
}

fn has_condition(objective: &Verdict, is_meant: impl Fn(&Condition) -> bool) -> bool {
    objective.figure.iter().flat_map(|figure| &figure.measure.conditions).any(is_meant)
}

/// `the verdict depends on an assumed 10 min (people.dba.decide)`, unless the basis of its figure says more.
fn decisive_assumptions(report: &Report, objective: &Verdict, selection: Selection) -> Option<String> {
    if objective.basis.is_some() {
        return None;
    }
    let mut values = Vec::new();
    for finding in report.doubtful_findings() {
        if let Some(Weakness { kind: WeaknessKind::DecisiveAssumption { value, .. }, subject }) = &finding.weakness
            && subject.name == objective.name
            && objective.known_conditions().iter().all(|condition| condition.key != finding.path)
        {
            let name = if selection == Selection::Slide {
                report.titled(&parameter(&finding.path))
            } else {
                finding.path.clone()
            };
            values.push(format!("{value} ({name})"));
        }
    }
    (!values.is_empty()).then(|| format!("the verdict depends on an assumed {}", joined(&values, "and")))
}

/// `it is estimated from 1,000 trials (95% CI: 19 h to 29 h)`, for a rough percentile.
fn sampling_error(objective: &Verdict) -> Option<String> {
    let case = objective.worst_case().filter(|_| is_rough(objective))?;
    let mut text = format!("it is estimated from {} trials", count(case.trials.into()));
    if let Some((low, high)) = objective.interval {
        let [low, high] = [low, high].map(|end| beside(objective.metric, &objective.unit, end, objective.limit));
        text += &format!(" (95% CI: {low} to {high})");
    }
    Some(text)
}

/// The shared conditions, the overloads, what no objective covers, and the findings that can make a verdict wrong.
pub(super) fn of_design(report: &Report, conditions: &Conditions, selection: Selection) -> Vec<SummaryNote> {
    let mut overloads = overload::notable(report);
    overloads.retain(|overload| selection != Selection::Essential || !is_said_by_objective(report, overload));
    let mut further = overloads.split_off(overloads.len().min(OVERLOADS));
    further.dedup_by(|later, earlier| later.pool == earlier.pool);
    let mut on_conditions = conditions.shared();
    if report.has_unchecked_pass() && !report.interrupted {
        on_conditions.push("The conditions of these verdicts were not checked: run the scenario again.".into());
    }
    let mut notes: Vec<_> = on_conditions.into_iter().map(|text| SummaryNote { text, overload: None }).collect();
    for overload in overloads {
        let text = format!("Overload: {}.", overload::statement(report, &overload));
        notes.push(SummaryNote { text, overload: Some(overload) });
    }

    let mut texts = Vec::new();
    if !further.is_empty() {
        let pools = some_of(further.iter().map(|one| report.titled(&overload::brief(one))), OVERLOADS);
        texts.push(one_line(&format!("Further overloads: {pools}.")));
    }
    texts.extend(commit_delay::unjudged(report));
    texts.extend(coverage::gaps(report));
    texts.extend(doubts(report, Doubted::All, selection));
    notes.extend(texts.into_iter().map(|text| SummaryNote { text, overload: None }));
    notes
}

/// Whether the reason for a missed utilization already gives this overload. A crash or a collapse says more than that.
fn is_said_by_objective(report: &Report, overload: &PoolOverload) -> bool {
    let says_it = |objective: &Verdict| {
        (objective.metric, objective.verdict) == (Metric::Utilization, Held::Missed)
            && objective.figure.as_ref().is_some_and(|id| id.of.as_ref() == Some(&overload.pool))
            && objective.when.as_ref() == Some(&overload.when)
            && objective.value * FULL >= overload.utilization
    };
    !overload.crashes && !overload.collapses && overload.when != ALWAYS && report.objectives.iter().any(says_it)
}

/// The findings that can make these figures wrong, without their advice.
pub(crate) fn doubts(report: &Report, figures: Doubted, selection: Selection) -> Vec<String> {
    let mut doubts = Vec::new();
    for finding in report.doubtful_findings() {
        match &finding.weakness {
            Some(weakness) if doubted(report, weakness, &finding.path) != Some(figures) => {}
            // It is about a key of the scenario.
            Some(Weakness { kind: WeaknessKind::IdleWait { .. }, .. }) if selection == Selection::Slide => {}
            Some(weakness) if selection == Selection::Slide => doubts.push(weakness.statement(&finding.path, report)),
            Some(weakness) => {
                let origin = finding.line.map_or_else(|| finding.path.clone(), |line| format!("line {line}"));
                doubts.push(format!("{} ({origin})", weakness.statement(&finding.path, report)));
            }
            None if figures != Doubted::All => {}
            None if selection == Selection::Slide => doubts.push(finding.text.clone()),
            None => doubts.push(findings::sentence(finding)),
        }
    }
    doubts
}

/// None for a finding that stands beside its objective, or that questions no verdict.
fn doubted(report: &Report, weakness: &Weakness, path: &str) -> Option<Doubted> {
    let is_met_utilization = |one: &Verdict| (one.metric, one.verdict) == (Metric::Utilization, Held::Met);
    let mut conditions = report.objectives.iter().flat_map(|objective| objective.known_conditions());
    let has_annual_basis = |row: &Row| row.metric == Metric::Unavailability && row.basis.is_some();
    match weakness.kind {
        WeaknessKind::DecisiveAssumption { .. } => None,
        WeaknessKind::IdleWait { .. } if conditions.any(|condition| condition.key == path) => None,
        WeaknessKind::TransientPeak { .. } if !report.objectives.iter().any(is_met_utilization) => None,
        // The basis of the downtime has their share.
        WeaknessKind::ImpliedLinks { .. } if report.rows.iter().any(has_annual_basis) => None,
        WeaknessKind::ImpliedLinks { .. } | WeaknessKind::GuessedCause { .. } => Some(Doubted::AnnualDowntime),
        _ => Some(Doubted::All),
    }
}
