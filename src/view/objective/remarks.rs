//! Selects and words the remarks of all views: the notes, conditions and findings that qualify a verdict or a design.
//!
//! A note qualifies one verdict, a condition is something that must hold for a pass to be true, and a finding is about
//! the scenario as a whole. A [`RemarkSelection`] says how much room a view has. A short view keeps a remark only if it
//! could change a verdict or what the reader does next, and says it once.

use super::conditions::{self, Conditions};
use super::objectives::{bad_months, violations};
use super::selection::RemarkSelection;
use super::{commit_delay, coverage, notes};
use crate::annual::sampling::has_cut_loop;
use crate::failure::effects::judged::is_rough;
use crate::failure::{overload, scope};
use hadr_core::phrase::{joined, one_line, quote, some_of};
use hadr_results::failure::overload::{OVERLOAD_THRESHOLD, PoolOverload};
use hadr_results::figure::amount::{beside, count};
use hadr_results::figure::parameter::parameter;
use hadr_results::findings::DecisiveAssumption;
use hadr_results::objective::contract::share_of_periods_text;
use hadr_results::objective::reason::Arithmetic;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::objective::target::Target;
use hadr_results::report::finding::IMPLIED_LINKS;
use hadr_results::{ALWAYS, Condition, Held, Kind, Loss, Metric, Report, Row, Verdict};

/// The most overloads that get a remark each. Any further overloads share one remark.
const OVERLOADS: usize = 4;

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

/// Returns all remarks of a verdict and then its conditions, for a view that shows that verdict by itself.
pub(crate) fn with_conditions(report: &Report, objective: &Verdict) -> Vec<String> {
    let conditions = conditions::clauses(report, &Vec::from_iter(&*objective.worded_conditions()));
    [of_verdict(report, objective, RemarkSelection::All), conditions].concat()
}

/// Returns the clauses on what limits a verdict, apart from its conditions. No clause begins with a name from the
/// scenario, so the caller may capitalize each.
pub(crate) fn of_verdict(report: &Report, objective: &Verdict, selection: RemarkSelection) -> Vec<String> {
    with_notes(report, objective, &notes::selected(report, objective, selection), selection)
}

/// Works like [`of_verdict`], but words only the notes in `shown`, for a view that presents the other notes itself.
pub(super) fn with_notes(
    report: &Report,
    objective: &Verdict,
    shown: &[Remark],
    selection: RemarkSelection,
) -> Vec<String> {
    let mut texts = Vec::new();
    let contract = report.contract(objective);
    if objective.metric == Metric::Unavailability {
        // The downtime in the table counts only under the target's conditions, so spell the target out.
        if objective.figure.as_ref().is_some_and(|id| !id.is_weighted && !id.measure.conditions.is_empty()) {
            texts.push(format!("the target is {}", report.target_of(objective)));
        }
        if let Some(contract) = &contract {
            texts.push(format!(
                "the verdict is on the mean; it is missed in {}",
                share_of_periods_text(&contract.missed)
            ));
        }
    }
    if selection != RemarkSelection::Essential
        && let Some(missed) = bad_months(report, objective)
    {
        texts.push(format!("the target is annual; as a monthly one, it would be {missed}"));
    }
    if let Some(years) = contract.and_then(|contract| contract.years_with_miss.as_ref()) {
        texts.push(format!("there is at least one miss in {}", share_of_periods_text(years)));
    }
    texts.extend(notes::clauses(report, objective, shown, selection));
    if contract.is_some() || !has_own_words(report, objective, selection) {
        texts.extend(standard_note(report, objective, selection));
    }
    if scope::passes_only_in_hours(objective) {
        texts.push(Effect::NotCovered.label("failures that begin outside its hours"));
    }
    // On a slide, "not covered" would seem to contradict the bar of the objective that covers it.
    let others = if selection == RemarkSelection::Slide { &report.objectives[..] } else { &[] };
    texts.extend(scope::uncovered_loss(report, objective, others).map(|loss| Effect::NotCovered.label(&loss)));
    texts.extend(violations(report, objective).map(|violations| format!("it is {}", violations.how_often)));
    texts.extend(covered_incident(report, objective, selection));
    texts.extend(failure_in_maintenance(report, objective, selection));
    texts.extend(decisive_assumptions(report, objective, selection));
    if selection != RemarkSelection::Essential || objective.verdict == Held::Undecided {
        texts.extend(sampling_error(objective));
    }
    texts
}

/// Whether an objective already explains itself in a view, through its notes or through a stored text with its
/// questions. It then needs no [`standard_note`].
fn has_own_words(report: &Report, objective: &Verdict, selection: RemarkSelection) -> bool {
    let selected = notes::selected(report, objective, selection);
    objective.has_unworded_questions() || !notes::clauses(report, objective, &selected, selection).is_empty()
}

/// Says why an objective is untested or inconclusive. It is meant for an objective whose own notes do not say so.
fn standard_note(report: &Report, objective: &Verdict, selection: RemarkSelection) -> Option<String> {
    let advice = selection.advice("change its `after`, or add an incident");
    let has_no_users =
        report.topology.as_ref().is_some_and(|topology| topology.users.is_empty() && !topology.services.is_empty());
    match objective.verdict {
        Held::Undecided if objective.open_questions().next().is_some() => None,
        Held::Untested if objective.metric == Metric::Unavailability && has_no_users => {
            Some(format!("availability is that of users, and there are none{}", selection.advice("add `users`")))
        }
        Held::Untested if has_service_hours(objective) && !report.sampling.is_empty() => {
            Some("its service hours are outside the simulated time".into())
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

fn has_service_hours(objective: &Verdict) -> bool {
    matches!(objective.target, Some(Target::Availability { in_service_hours: true, .. }))
}

/// Says that an incident counts as the kind of failure that `after` names, if that incident decides a miss.
fn covered_incident(report: &Report, objective: &Verdict, selection: RemarkSelection) -> Option<String> {
    let incident = deciding_incident(report, objective)?;
    let kind = scope::only_after(objective)?;
    let advice = selection.advice(&format!("to leave it out, add `judged: false` to {}", quote(&incident.name)));
    Some(format!("the incident counts as {kind}{advice}"))
}

/// Returns the scripted incident that decides a miss, unless the objective asks for incidents or lists its failures.
pub(super) fn deciding_incident<'r>(report: &'r Report, objective: &Verdict) -> Option<&'r Loss> {
    let is_intended = has_condition(objective, |condition| {
        matches!(condition, Condition::After(Kind::Incident) | Condition::AfterListed)
    });
    let worst = report.losses.iter().find(|failure| objective.when.as_ref() == Some(&failure.name))?;
    let is_incident = worst.kind == Kind::Incident && worst.is_standard();
    if objective.verdict == Held::Missed && is_incident && !is_intended { Some(worst) } else { None }
}

/// Returns the remark on a utilization that is met, but would be missed with one instance fewer, as during maintenance
/// of its pool.
fn failure_in_maintenance(report: &Report, objective: &Verdict, selection: RemarkSelection) -> Option<String> {
    let Arithmetic::Utilization(load) = &objective.reason.as_ref()?.arithmetic else { return None };
    let judges_one_instance_fewer = |other: &Verdict| {
        other.metric == Metric::Utilization
            && has_condition(other, |condition| {
                matches!(condition, Condition::DuringMaintenance | Condition::SecondFailure(_))
            })
    };
    let instances = f64::from(load.instances);
    let can_spare_instance = objective.value * instances <= objective.limit * (instances - 1.0);
    if objective.verdict != Held::Met || can_spare_instance || report.objectives.iter().any(judges_one_instance_fewer) {
        return None;
    }
    // The remark applies only if some maintenance does take a server of this pool down, if only with its host.
    let is_maintained = report.declared.as_ref().is_some_and(|declared| declared.maintained.contains(&load.pool));
    let is_maintenance = |when: &str| report.losses.iter().any(|loss| loss.is_maintenance() && loss.name == when);
    let mut pools = report.redistribution.iter().filter(|load| is_maintenance(&load.when)).flat_map(|load| &load.pools);
    let loses_server =
        pools.any(|pool| pool.pool == load.pool && pool.stages.fewest_up < pool.stages.before.servers_up);
    if !is_maintained && !loses_server {
        return None;
    }
    let advice = selection.advice("add `during: maintenance`, or run `hadr stress`");
    let pool = report.titled(&load.pool);
    Some(Effect::NotCovered.label(&format!("a failure during the maintenance of {pool}{advice}")))
}

fn has_condition(objective: &Verdict, is_meant: impl Fn(&Condition) -> bool) -> bool {
    objective.figure.iter().flat_map(|figure| &figure.measure.conditions).any(is_meant)
}

/// Names the assumptions that decide a verdict, unless the basis of its figure says more: `the verdict depends on an
/// assumed 10 min (people.dba.decide)`.
fn decisive_assumptions(report: &Report, objective: &Verdict, selection: RemarkSelection) -> Option<String> {
    if objective.basis.is_some() {
        return None;
    }
    let mut values = Vec::new();
    for finding in report.doubtful_findings() {
        if let Some(DecisiveAssumption { subject, value }) = finding.read()
            && subject == objective.name
            && objective.known_conditions().iter().all(|condition| condition.key != finding.key)
        {
            let name = if selection == RemarkSelection::Slide {
                report.titled(&parameter(&finding.key))
            } else {
                finding.key.clone()
            };
            values.push(format!("{value} ({name})"));
        }
    }
    (!values.is_empty()).then(|| format!("the verdict depends on an assumed {}", joined(&values, "and")))
}

/// Words the uncertainty of a rough percentile: `it is estimated from 1,000 trials (95% CI: 19 h to 29 h)`.
fn sampling_error(objective: &Verdict) -> Option<String> {
    if !is_rough(objective) {
        return None;
    }
    let case = objective.worst_case()?;
    let mut text = format!("it is estimated from {} trials", count(case.trials.into()));
    if let Some((low, high)) = objective.interval {
        let [low, high] = [low, high].map(|end| beside(objective.metric, &objective.unit, end, objective.limit));
        text += &format!(" (95% CI: {low} to {high})");
    }
    Some(text)
}

/// Returns the notes on the whole design: the shared conditions, the overloads, what no objective covers, and the
/// findings that can make a verdict wrong.
pub(super) fn of_design(report: &Report, conditions: &Conditions, selection: RemarkSelection) -> Vec<SummaryNote> {
    let mut overloads = overload::notable(report);
    overloads.retain(|overload| selection != RemarkSelection::Essential || !is_said_by_objective(report, overload));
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
        let pools = some_of(further.iter().map(|pool| report.titled(&overload::brief(pool))), OVERLOADS);
        texts.push(one_line(&format!("Further overloads: {pools}.")));
    }
    texts.extend(commit_delay::unjudged(report));
    texts.extend(coverage::gaps(report));
    texts.extend(doubts(report, Doubted::All, selection));
    notes.extend(texts.into_iter().map(|text| SummaryNote { text, overload: None }));
    notes
}

/// Whether the reason for a missed utilization objective already states this overload. It never states a crash or a
/// collapse, so those keep their own remark.
fn is_said_by_objective(report: &Report, overload: &PoolOverload) -> bool {
    let says_it = |objective: &Verdict| {
        (objective.metric, objective.verdict) == (Metric::Utilization, Held::Missed)
            && objective.figure.as_ref().is_some_and(|id| id.of.as_ref() == Some(&overload.pool))
            && objective.when.as_ref() == Some(&overload.when)
            && objective.value * OVERLOAD_THRESHOLD >= overload.utilization
    };
    !overload.crashes && !overload.collapses && overload.when != ALWAYS && report.objectives.iter().any(says_it)
}

/// Words the findings that can make these figures wrong, without their advice.
pub(crate) fn doubts(report: &Report, figures: Doubted, selection: RemarkSelection) -> Vec<String> {
    let mut doubts = Vec::new();
    for finding in report.doubtful_findings() {
        if doubted(report, finding) != Some(figures) {
            continue;
        }
        if selection == RemarkSelection::Slide {
            doubts.push(finding.finding_statement().into());
        } else {
            let origin = finding.line.map_or_else(|| finding.key.clone(), |line| format!("line {line}"));
            doubts.push(format!("{} ({origin})", finding.finding_statement()));
        }
    }
    doubts
}

/// Returns the figures on which a finding casts doubt, or `None` if the finding is shown elsewhere, as beside its
/// objective.
fn doubted(report: &Report, finding: &Remark) -> Option<Doubted> {
    match finding.finding_effect() {
        Effect::Doubt => Some(Doubted::All),
        // The basis of the downtime already gives the share of the implied links.
        Effect::Caveat if finding.kind == IMPLIED_LINKS && report.rows.iter().any(has_annual_basis) => None,
        Effect::Caveat => Some(Doubted::AnnualDowntime),
        _ => None,
    }
}

fn has_annual_basis(row: &Row) -> bool {
    row.metric == Metric::Unavailability && row.basis.is_some()
}
