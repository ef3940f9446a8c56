//! Words the conclusion of a comparison or a search: which design to choose, and what rules out cheaper ones.
//!
//! Each design has a [`Scorecard`] with its verdicts, size and cost. The recommended design is the cheapest one that
//! meets all objectives, including those of the baseline, which is the first design. Its tradeoff lists the figures
//! that it "gives up": those that are worse than the baseline's.

use super::boundary::conclusion_of_tie;
use super::scorecards::{describe, is_priced};
use super::titled::TitledDesign;
use crate::failure::alike::fold_places;
use crate::format::terms;
use crate::objective::commit_delay;
use crate::objective::objectives::result;
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_results::comparison::horizon::deciding_outage;
use hadr_results::comparison::series::Series;
use hadr_results::failure::topology::Topology;
use hadr_results::figure::amount::{count, percent};
use hadr_results::{
    Compared, Comparison, Cost, Evaluation, Held, Inventory, Judged, Kind, Metric, Optimization, Report, Row, Scope,
    Scorecard, Verdict,
};
use hadr_scenario::without_place;
use std::collections::{BTreeMap, BTreeSet};

/// The most figures that are named as given up.
const GIVEN_UP: usize = 3;
/// The most designs that are named as tied, and the most things that a design is said to leave out.
const NAMED: usize = 3;
/// The least difference of a time that the conclusion of a search mentions, in seconds. It is a constant, since the
/// result of a search does not record the option `--matters`.
const SEARCH_MATTERS: f64 = 60.0;

/// A part of a conclusion, and the facts that it rests on.
pub(crate) struct Statement {
    pub text: String,
    pub reasons: Vec<String>,
}

impl From<String> for Statement {
    fn from(text: String) -> Self {
        Self { text, reasons: Vec::new() }
    }
}

/// Returns the conclusion of a search or a comparison, one statement in each line. It is empty if there are no
/// objectives.
pub fn recommendation(report: &Report) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(search) = &report.optimization {
        for Statement { text, reasons } in of_search(report, search) {
            lines.push(text);
            lines.extend(reasons.iter().map(|reason| format!("  {reason}")));
        }
    } else if let Some(comparison) = &report.comparison {
        lines = of_comparison(comparison);
    }
    lines.iter().map(|line| one_line(line)).collect()
}

/// Returns the conclusion of a comparison: the cheapest design that passes, what it gives up, and the caveats.
pub(crate) fn of_comparison(comparison: &Comparison) -> Vec<String> {
    let scorecards: Vec<&Scorecard> = comparison.designs.iter().flat_map(|design| &design.scorecard).collect();
    let mut lines = Vec::new();
    if let Some(best) = comparison.cheapest_passing() {
        let scorecard = best.scorecard.as_ref().expect("a design passes by its scorecard");
        let others = comparison.designs.iter().filter(|design| !std::ptr::eq(*design, best));
        let tied = tied(others.filter_map(TitledDesign::of_summary));
        let settings = Vec::from_iter(comparison.designs.iter().map(|design| &design.settings[..]));
        if let Some(boundary) = conclusion_of_tie(&settings, &scorecards) {
            lines.push(boundary);
        } else {
            lines.push(choice(scorecard, &scorecards, &describe(&best.title, scorecard), &tied));
            lines.extend(tradeoff_in(None, comparison, "the baseline"));
        }
    } else if scorecards.iter().any(|scorecard| scorecard.verdict().is_some()) {
        lines.push(format!("{}.", none_passes(&scorecards)));
    }
    let best = comparison.cheapest_passing().and_then(|best| best.scorecard.as_ref());
    lines.extend(horizon_warning(best, &scorecards, &[]));
    lines.extend(caveats(comparison));
    lines
}

/// Says what limits the verdicts and the costs of the designs, whichever is chosen.
pub(crate) fn caveats(comparison: &Comparison) -> Vec<String> {
    let mut caveats = Vec::new();
    for objective in deleted_objectives(comparison) {
        let design = terms::design(&comparison.designs[1].title);
        let verdict = obstacle(&Report::default(), objective);
        caveats.push(format!("{design}: the objective {} is deleted. It would give {verdict}", objective.name));
    }
    caveats.extend(only_by_own_objectives(comparison));
    caveats.extend(missing_hazards(TitledDesign::all_of(comparison)));
    caveats.extend(unpriced(TitledDesign::all_of(comparison).map(|design| design.scorecard)));
    caveats
}

/// Returns the verdicts of a changed design on the baseline's objectives that the change has deleted. The list is empty
/// unless exactly one design is compared with the baseline, as with `--against`.
fn deleted_objectives(comparison: &Comparison) -> Vec<&Verdict> {
    let [_, design] = &comparison.designs[..] else { return Vec::new() };
    let Some(scorecard) = &design.scorecard else { return Vec::new() };
    let is_deleted = |objective: &&Verdict| scorecard.objectives.iter().all(|kept| kept.name != objective.name);
    scorecard.standing.baseline_objectives.iter().filter(is_deleted).collect()
}

/// Warns if an outage without end makes the choice depend on the length of the simulation.
fn horizon_warning(best: Option<&Scorecard>, judged: &[&Scorecard], unjudged: &[&Scorecard]) -> Option<String> {
    let service = &deciding_outage(best, judged, unjudged)?.service;
    Some(format!(
        "This choice depends on study.year.horizon, since the outage after a loss of all data never ends. \
         State services.{service}.restore.start_empty."
    ))
}

/// Says why the cheapest design that the table shows as passing is not recommended, if it misses an objective of the
/// baseline.
fn only_by_own_objectives(comparison: &Comparison) -> Option<String> {
    let rank = |scorecard: &Scorecard| scorecard.inventory.as_ref().map(Inventory::rank);
    let best = comparison.cheapest_passing().and_then(|best| best.scorecard.as_ref());
    // If only one design is compared with the baseline, it gets this remark whatever it costs.
    let is_cheaper =
        |scorecard: &Scorecard| comparison.designs.len() <= 2 || best.is_none_or(|best| rank(scorecard) < rank(best));
    let deleted = deleted_objectives(comparison);
    let is_kept = |objective: &&Verdict| !deleted.contains(objective);
    let cheapest = TitledDesign::all_of(comparison)
        .filter(|design| design.scorecard.verdict() == Some(Held::Met) && is_cheaper(design.scorecard))
        .filter(|design| design.scorecard.unmet_of_baseline().any(|objective| is_kept(&objective)))
        .min_by_key(|design| rank(design.scorecard))?;
    let obstacle = obstacle(&Report::default(), cheapest.scorecard.unmet_of_baseline().find(is_kept)?);
    Some(format!("{} passes only its own objectives. By the baseline's: {obstacle}", terms::design(cheapest.title)))
}

/// Explains why some passing designs are not recommended: they lack a kind of failure that the others are judged on.
fn missing_hazards<'a>(designs: impl Iterator<Item = TitledDesign<'a>>) -> Option<String> {
    let mut titles = Vec::new();
    let mut failures = BTreeSet::new();
    for TitledDesign { title, scorecard } in designs.filter(|design| design.scorecard.verdict() == Some(Held::Met)) {
        let Some(&kind) = scorecard.standing.missing_hazards.first() else { continue };
        titles.push(terms::design(title));
        failures.insert(if kind == Kind::Data { "corruption".into() } else { format!("{kind} destruction") });
    }
    let failures = Vec::from_iter(failures).join(" or ");
    (!titles.is_empty())
        .then(|| format!("Not recommended, since only others are judged on {failures}: {}", some_of(titles, NAMED)))
}

/// Returns the names of the designs that tie for the lowest cost.
fn tied<'a>(designs: impl Iterator<Item = TitledDesign<'a>>) -> Vec<String> {
    designs.filter(|design| design.scorecard.standing.tied).map(|design| terms::design(design.title).into()).collect()
}

/// Words the choice: `Cheapest design that meets all objectives: NAME`. `best` is the chosen design among `all`, and
/// `tied` names the designs whose cost is the same within sampling error.
pub(crate) fn choice(best: &Scorecard, all: &[&Scorecard], name: &str, tied: &[String]) -> String {
    let name = match &best.standing.leaves_out[..] {
        [] => name.to_owned(),
        left_out => format!("{name}, which leaves out {}", some_of(left_out.iter().map(ToString::to_string), NAMED)),
    };
    let size = |design: &Scorecard| design.inventory.as_ref().map(Inventory::rank);
    // The criterion mentions overload if a design that is no larger passes too, and lost only because it is overloaded.
    let is_passed_over = |other: &&Scorecard| {
        other.verdict() == Some(Held::Met) && other.has_unjudged_overload() && size(other) <= size(best)
    };
    let criterion = if all.iter().any(is_passed_over) { "all objectives without overload" } else { "all objectives" };
    if !tied.is_empty() {
        let others = some_of(tied, NAMED);
        return format!("Cheapest designs that meet {criterion}, a tie within sampling error: {name} and {others}");
    }
    let is_tie = all.iter().all(|other| size(other) == size(best));
    let superlative = match (is_tie, is_priced(best)) {
        (true, _) => "First",
        (false, true) => "Cheapest",
        (false, false) => "Smallest",
    };
    format!("{superlative} design that meets {criterion}: {name}")
}

/// Says why none of the designs is recommended.
pub(crate) fn none_passes(all: &[&Scorecard]) -> &'static str {
    let mut is_overload = false;
    for design in all {
        match design.verdict() {
            None | Some(Held::Missed) => {}
            Some(_) if design.has_unjudged_overload() => is_overload = true,
            // A passing design that is not recommended has relaxed an objective of the baseline, so it counts as a
            // miss.
            Some(Held::Met) if design.standing.missing_hazards.is_empty() => {}
            Some(_) => return "No design is shown to meet all objectives",
        }
    }
    if is_overload { "No design meets all objectives without overload" } else { "No design meets all objectives" }
}

/// Says how the recommended design differs from the baseline, or returns `None` if it is the baseline.
pub(crate) fn tradeoff(report: &Report) -> Option<String> {
    tradeoff_against(report, "the baseline")
}

/// Works like [`tradeoff`], with another name for the baseline of a comparison.
pub(crate) fn tradeoff_against(report: &Report, baseline_name: &str) -> Option<String> {
    let Some(search) = &report.optimization else {
        return tradeoff_in(report.topology.as_ref(), report.comparison.as_ref()?, baseline_name);
    };
    let baseline = search.baseline.as_ref()?;
    let best = &search.chosen()?.scorecard;
    if baseline == best {
        return None;
    }
    Some(against("the scenario as written", baseline, best, &given_up(baseline, best, SEARCH_MATTERS)))
}

fn tradeoff_in(topology: Option<&Topology>, comparison: &Comparison, baseline_name: &str) -> Option<String> {
    let best = comparison.cheapest_passing()?;
    let position = comparison.designs.iter().position(|design| std::ptr::eq(design, best)).filter(|at| *at > 0)?;
    let scorecards = comparison.scorecards();
    let baseline = &scorecards[0];
    let design = &scorecards[position];
    let mut given_up = given_up(baseline, design, comparison.matters);
    // The list may hold a longer commit delay, which is not one of the headline figures.
    let commit_delay_entries = if commit_delay::rise(baseline, design).is_some() { 1 } else { 0 };
    let gives_up_no_figure = given_up.len() == commit_delay_entries;
    if gives_up_no_figure {
        // The headline figures are worst cases. So look for single failures that get worse without being the worst.
        for change in &comparison.changes {
            if change.design == best.title
                && change.judged() == Judged::Worse
                && !is_standby_peak(change, baseline, design)
            {
                given_up.push(with_occasion(change, comparison.is_weighted()));
            }
        }
    }
    let first = &terms::swept_design(topology, &comparison.designs[0], &comparison.varies());
    let name = if terms::is_baseline(first) { baseline_name } else { first };
    Some(against(name, baseline, design, &given_up))
}

/// Whether a change is a peak load that rises, without an overload, only because a standby takes over.
fn is_standby_peak(change: &Compared, baseline: &Scorecard, design: &Scorecard) -> bool {
    if change.row.metric != Metric::PeakLoad {
        return false;
    }
    let Some(rise) = change.change else { return false };
    // The baseline's peak may be that of the same service in another place, since worst cases are compared even if
    // their pools differ.
    let is_other_place = |peak: &Row| (peak.value - rise.before).abs() < 1e-9 && is_elsewhere(&peak.of, &change.row.of);
    let was_idle = rise.before == 0.0;
    !design.is_overloaded() && (was_idle || baseline.peak_offered().is_some_and(is_other_place))
}

/// Words a change with the failure in which it occurs.
fn with_occasion(change: &Compared, is_weighted: bool) -> String {
    match change.row.scope() {
        Scope::Year => change.statement(is_weighted),
        // The failure may exist in one design only, so its name is worded without the titles of a report.
        _ => format!("{} {}", change.statement(is_weighted), terms::occasion(&Report::default(), &change.row.when)),
    }
}

/// Words a tradeoff: `Against the baseline: 2 servers fewer. It gives up: presence 7 min → 27 min of downtime a year.`
fn against(name: &str, baseline: &Scorecard, design: &Scorecard, given_up: &[String]) -> String {
    let size = match (&baseline.inventory, &design.inventory) {
        (Some(before), Some(after)) => size_against(before, after, design.standing.cost_differs),
        _ => String::new(),
    };
    let given_up = match given_up {
        [] => "No figure is significantly worse".into(),
        _ => format!("It gives up: {}", some_of(given_up, GIVEN_UP)),
    };
    one_line(&format!("Against {name}: {size}. {given_up}."))
}

/// Compares size and cost: `2 servers fewer, $200 per year less`. `cost_differs` is `None` if the costs have no
/// sampling error.
fn size_against(baseline: &Inventory, design: &Inventory, cost_differs: Option<bool>) -> String {
    let servers = match design.servers.abs_diff(baseline.servers) as usize {
        0 => "as many servers".into(),
        by if design.servers > baseline.servers => format!("{} more", plural(by, "server")),
        by => format!("{} fewer", plural(by, "server")),
    };
    let Some(priced) = design.cost.as_ref().or(baseline.cost.as_ref()) else { return servers };
    let mut free = Cost::default();
    free.currency.clone_from(&priced.currency);
    let [before, cost] = [baseline, design].map(|inventory| inventory.cost.as_ref().unwrap_or(&free));
    let amount = cost.difference_text(before);
    match cost.total() - before.total() {
        // A design without any price is not known to be cheaper.
        _ if baseline.cost.is_none() => format!("{servers}, {amount} per year instead of no stated cost"),
        _ if design.cost.is_none() => format!("{servers}, no stated cost instead of {amount} per year"),
        rise if rise.abs() < 0.5 => format!("{servers}, the same cost"),
        _ if cost_differs == Some(false) => format!("{servers}, the same cost within sampling error"),
        rise if rise > 0.0 => format!("{servers}, {amount} per year more"),
        _ => format!("{servers}, {amount} per year less"),
    }
}

/// Lists what a design gives up: a longer commit delay, demand that it does not serve, and headline figures that are
/// worse than the baseline's.
fn given_up(baseline: &Scorecard, design: &Scorecard, matters: f64) -> Vec<String> {
    let mut losses = Vec::from_iter(commit_delay::rise(baseline, design));
    for (unit, &before) in &baseline.demand {
        let after = design.demand.get(unit).copied().unwrap_or(0.0);
        if after < before {
            losses.push(format!("demand {} → {} {unit}", count(before), count(after)));
        }
    }
    for series in worsened_series(baseline, design, matters) {
        if !is_load_of_standby(&series) {
            losses.push(change_text(&series));
        }
    }
    losses
}

/// Whether a utilization meets its objective, and rises only because a standby takes over: a pool that was idle, or the
/// same service in another place. Such a rise is the purpose of a standby, and so is not listed as given up.
fn is_load_of_standby(series: &Series) -> bool {
    let [Some(before), Some(after)] = &series.points[..] else { return false };
    let [old, new] = [before, after].map(|point| point.figure.id.of.as_deref().unwrap_or_default());
    let takes_over = before.figure.value == 0.0 || is_elsewhere(old, new);
    series.measure.metric == Metric::Utilization && after.verdict() == Some(Held::Met) && takes_over
}

/// Whether two pools are those of one service in different places.
fn is_elsewhere(pool: &str, other: &str) -> bool {
    pool != other && without_place(pool) == without_place(other)
}

/// Words the change in a series of two designs: `presence 7 min → 27 min of downtime a year`.
fn change_text(series: &Series) -> String {
    let [Some(before), Some(after)] = &series.points[..] else {
        unreachable!("only a figure that both designs have can change")
    };
    let change = terms::change(&before.figure, &after.figure);
    let measure = &series.measure;
    let is_of_any_service = measure.metric == Metric::Unavailability
        && measure.conditions.is_empty()
        && measure.only.is_none()
        && measure.row_feature().is_none();
    match (is_of_any_service, measure.is_annual() && !series.is_weighted()) {
        (true, true) => format!("downtime {change} a year"),
        (true, false) => format!("availability {change}"),
        (false, true) => format!("{} {change} of downtime a year", terms::series(series)),
        (false, false) => format!("{} {change}", terms::series(series)),
    }
}

/// Returns the figures that a design makes worse. Annual figures come first, and then the largest ratio.
fn worsened_series(baseline: &Scorecard, design: &Scorecard, matters: f64) -> Vec<Series> {
    /// The position of `design` in each series.
    const DESIGN: usize = 1;
    let pair = [baseline, design];
    let has_changed = |series: &Series| series.change(DESIGN, matters) == Judged::Worse;
    let mut changed = Series::all(&pair);
    changed.retain(has_changed);
    // The series above have only the worst user group. Add each other group whose downtime changes.
    let groups: BTreeSet<&str> = design.downtime.iter().filter_map(|figure| figure.id.of.as_deref()).collect();
    let mut of_groups = Vec::new();
    for group in groups {
        for series in Series::downtime(&pair, Some(group)) {
            let is_listed =
                changed.iter().any(|other| other.measure.covers(&series.measure, series.measure.only.as_deref()));
            if has_changed(&series) && !is_listed {
                of_groups.push(series);
            }
        }
    }
    changed.extend(of_groups);
    changed.sort_by(|a, b| {
        let annual_first = b.measure.is_estimated().cmp(&a.measure.is_estimated());
        annual_first.then(b.ratio(DESIGN).total_cmp(&a.ratio(DESIGN)))
    });
    changed
}

/// Returns the conclusion of a search. The first statement is its outcome.
pub(crate) fn of_search(report: &Report, search: &Optimization) -> Vec<Statement> {
    let simulated = search.candidates.iter().filter(|candidate| candidate.evaluation != Evaluation::Skipped);
    let simulated: Vec<&Scorecard> = simulated.map(|candidate| &candidate.scorecard).collect();
    let mut statements: Vec<Statement> = Vec::new();
    if let Some(best) = search.chosen() {
        let so_far = if report.interrupted { " (so far)" } else { "" };
        let others = search.candidates.iter().filter(|candidate| !std::ptr::eq(*candidate, best));
        let tied = tied(others.map(TitledDesign::of_candidate));
        let all: Vec<&Scorecard> = search.candidates.iter().map(|candidate| &candidate.scorecard).collect();
        let outcome = choice(&best.scorecard, &all, &describe(&best.title, &best.scorecard), &tied);
        statements.push((outcome + so_far).into());
        statements.extend(tradeoff(report).map(Statement::from));
        statements.push(next_cheaper(report, search, &best.scorecard));
    } else if report.interrupted {
        let outcome = "The search was interrupted before it found a design that meets all objectives.";
        statements.push(outcome.to_owned().into());
    } else {
        statements.push(Statement { text: format!("{}.", none_passes(&simulated)), reasons: tally(report, search) });
    }
    let skipped = search.candidates.iter().filter(|candidate| candidate.evaluation == Evaluation::Skipped);
    let skipped: Vec<&Scorecard> = skipped.map(|candidate| &candidate.scorecard).collect();
    let best = search.chosen().map(|best| &best.scorecard);
    statements.extend(horizon_warning(best, &simulated, &skipped).map(Statement::from));
    statements.extend(inconclusive_candidates(search).map(Statement::from));
    statements.extend(missing_hazards(search.cheaper().map(TitledDesign::of_candidate)).map(Statement::from));
    statements.extend(unpriced(search.candidates.iter().map(|candidate| &candidate.scorecard)).map(Statement::from));
    statements
}

/// Counts the cheaper candidates that are inconclusive, and says how to settle the first.
fn inconclusive_candidates(search: &Optimization) -> Option<String> {
    let mut open = search.cheaper().filter(|candidate| candidate.is_inconclusive());
    let first = open.next()?;
    let title = terms::design(&first.title);
    let designs = plural(open.count() + 1, "design");
    let card = &first.scorecard;
    let with_question = card.objectives.iter().find(|objective| card.has_open_question(objective));
    let advice = match with_question.and_then(|objective| objective.note.as_ref()) {
        Some(question) => format!("Open question: {question}."),
        None => "For availability, try a tighter study.year.precision.".into(),
    };
    Some(format!("Inconclusive, which is not a pass: {designs}, starting with {title}. {advice}"))
}

/// Names the next cheaper design, with the reasons why it does not pass.
fn next_cheaper(report: &Report, search: &Optimization, best: &Scorecard) -> Statement {
    let cheaper = if is_priced(best) { "cheaper" } else { "smaller" };
    let Some(next) = search.next_cheaper() else {
        return format!("No {cheaper} design was among the candidates.").into();
    };
    let has_expected_cost =
        best.inventory.iter().flat_map(|inventory| &inventory.cost).any(|cost| cost.expected().is_some());
    let order = if has_expected_cost { " by infrastructure" } else { "" };
    Statement {
        text: format!("Next {cheaper} design{order}: {}", describe(&next.title, &next.scorecard)),
        reasons: obstacles(report, &next.scorecard),
    }
}

/// Lists the reasons why a design does not pass.
fn obstacles(report: &Report, scorecard: &Scorecard) -> Vec<String> {
    let mut obstacles: Vec<String> = scorecard.unmet().map(|objective| obstacle(report, objective)).collect();
    if let Some(peak) = scorecard.unjudged_overload() {
        let when = terms::failure(report, &peak.when);
        obstacles.push(format!("Overload: {} at {}; worst case: {when}", report.titled(&peak.of), percent(peak.value)));
    }
    obstacles
}

/// Words the verdict of an objective that a design does not meet, with its result and its worst case.
fn obstacle(report: &Report, objective: &Verdict) -> String {
    let word = terms::verdict_word(objective.verdict);
    let is_annual = objective.when.as_deref().is_some_and(|when| Scope::of(when) == Scope::Year);
    let when = match terms::worst_case(report, objective) {
        Some(name) if !is_annual && objective.metric != Metric::CommitDelay => format!("; worst case: {name}"),
        _ => String::new(),
    };
    format!("{word} {}: {}{when}", report.titled(&objective.name), result(report, objective))
}

/// Says how many designs each objective blocks, with its best result. The objectives that block every design come
/// first.
fn tally(report: &Report, search: &Optimization) -> Vec<String> {
    let mut by_name: BTreeMap<&str, Vec<&Verdict>> = BTreeMap::new();
    for objective in search.cheaper().flat_map(|candidate| &candidate.scorecard.objectives) {
        by_name.entry(&objective.name).or_default().push(objective);
    }
    // The set sorts the lines by the number of designs that pass, and then by their text.
    let mut by_passes = BTreeSet::new();
    for (name, judged) in by_name {
        let passes = judged.iter().filter(|objective| objective.verdict == Held::Met).count();
        let blocked = judged.len() - passes;
        if blocked == 0 {
            continue;
        }
        let tested = judged.iter().filter(|objective| objective.verdict != Held::Untested);
        let best = tested.min_by(|a, b| a.value.total_cmp(&b.value)).unwrap_or(&judged[0]);
        let designs = plural(judged.len(), "design");
        by_passes.insert((
            passes,
            format!("{}: blocks {blocked} of {designs} judged; at best {}", report.titled(name), result(report, best)),
        ));
    }
    let mut lines: Vec<String> = by_passes.into_iter().map(|(_, line)| line).collect();
    let overloaded = search.cheaper().filter(|candidate| candidate.scorecard.has_unjudged_overload()).count();
    if overloaded > 0 {
        lines.push(format!("overload: blocks {}", plural(overloaded, "design")));
    }
    lines
}

/// Names the services that the costs leave out, since they have no price.
pub(crate) fn unpriced<'a>(scorecards: impl Iterator<Item = &'a Scorecard>) -> Option<String> {
    let costs = scorecards.flat_map(|scorecard| &scorecard.inventory).flat_map(|inventory| &inventory.cost);
    let names: BTreeSet<&str> = costs.flat_map(|cost| &cost.unpriced).map(String::as_str).collect();
    (!names.is_empty()).then(|| format!("Counted as free, without `cost_each`: {}", fold_places(names).join(", ")))
}
