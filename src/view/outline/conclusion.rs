//! The result in a sentence.

use crate::annual::outages::is_cut_set;
use crate::format::terms;
use crate::objective::objectives::result;
use crate::studies::stress;
use hadr_core::phrase::{one_line, plural};
use hadr_results::comparison::series::Series;
use hadr_results::{Figure, Held, Metric, Report, Scorecard, ScorecardFields, Summary, Verdict};
use hadr_scenario::model::ServedAt;

/// `This design meets all 7 objectives; the most downtime is 7.3 h a year (staff, conferences), mostly due to files.`
pub(super) fn sentence(report: &Report) -> String {
    // A search for double failures leaves out the other objectives.
    if let Some((_, found)) = stress::conclusion(report).into_iter().next() {
        let verdict = (!report.objectives.is_empty()).then(|| format!(" {}.", objectives(report)));
        let doubt =
            report.stress.iter().any(|stress| !stress.incomplete.is_empty()).then_some(" The search was cut short.");
        return one_line(&(found + doubt.unwrap_or_default() + &verdict.unwrap_or_default()));
    }
    let clauses: Vec<String> = [Some(objectives(report)), downtime(report)].into_iter().flatten().collect();
    one_line(&format!("{}.", clauses.join("; ")))
}

/// `sentence` without its figures: `This design misses 1 of 2 objectives`.
#[cfg(feature = "charts")]
pub fn headline(report: &Report) -> String {
    if report.stress.is_some() { sentence(report).trim_end_matches('.').into() } else { tally(report) }
}

/// An objective with the worst verdict, and how many have that verdict.
fn worst_objective(report: &Report) -> Option<(&Verdict, usize)> {
    let worst = report.objectives.iter().min_by_key(|objective| objective.verdict.rank())?;
    Some((worst, report.objectives.iter().filter(|objective| objective.verdict == worst.verdict).count()))
}

fn tally(report: &Report) -> String {
    let name = "This design";
    let Some((worst, count)) = worst_objective(report) else { return format!("{name} has no objectives") };
    let total = plural(report.objectives.len(), "objective");
    match worst.verdict {
        Held::Met if count == 1 => format!("{name} meets its objective"),
        Held::Met if count == 2 => format!("{name} meets both objectives"),
        Held::Met => format!("{name} meets all {total}"),
        Held::Missed => format!("{name} misses {count} of {total}"),
        Held::Undecided | Held::Untested => format!("{name} is not shown to meet {count} of {total}"),
    }
}

/// The tally, and an objective that is not met.
fn objectives(report: &Report) -> String {
    let mut text = tally(report);
    if let Some((worst, count)) = worst_objective(report).filter(|(worst, _)| worst.verdict != Held::Met) {
        text += &format!(", {} “{}”", if count > 1 { "among them" } else { "namely" }, worst.name);
        if worst.verdict == Held::Missed {
            text += &format!(" ({})", result(report, worst));
        }
    }
    text
}

/// `the most downtime is 7.3 h a year (staff), mostly due to files`.
pub fn downtime(report: &Report) -> Option<String> {
    let totals = report.elapsed_rows().filter(|row| row.metric == Metric::Unavailability && row.because.is_none());
    let all = Series::downtime(
        &[&ScorecardFields { downtime: totals.map(Figure::of).collect(), ..Scorecard::default().into() }.build()],
        None,
    );
    // Degraded service includes the features that it takes down.
    let rank = |series: &Series| {
        (series.measure.level != ServedAt::Full, series.known().next().map(|point| point.figure.value))
    };
    let worst = all.iter().reduce(|worst, next| if rank(next) > rank(worst) { next } else { worst })?;
    let figure = &worst.known().next()?.figure;
    let cause = report.elapsed_rows().find(|row| is_cut_set(row) && figure.id.has_subject_of(row)).and_then(|row| {
        let share = if row.value > 0.5 * figure.value { "mostly" } else { "above all" };
        if report.cut_set(row).is_some_and(|causes| causes.0.is_empty()) {
            return Some(format!(", {share} without any failure"));
        }
        Some(format!(", {share} due to {}", terms::cause(report, row.because.as_ref()?)))
    });
    let groups = figure.id.of.as_ref().map_or(1, |of| report.repeated().user_groups(of));
    let subject = terms::subject_of(&figure.id);
    let subject = if groups > 1 { format!("{subject} and each of {} equal groups", groups - 1) } else { subject };
    Some(format!("the most downtime is {} a year ({subject}){}", terms::amount(figure), cause.unwrap_or_default()))
}

fn fails(design: &Summary) -> bool {
    design.scorecard.as_ref().map_or(design.missed > 0, |scorecard| scorecard.verdict() == Some(Held::Missed))
}

pub(super) fn all_designs_fail(report: &Report) -> bool {
    report.comparison.as_ref().is_some_and(|comparison| comparison.designs.iter().all(fails))
}

/// How many of the compared designs fail, if any does.
pub(super) fn failing_designs(report: &Report) -> Option<String> {
    let comparison = report.comparison.as_ref()?;
    let designs = &comparison.designs;
    let failing: Vec<&str> =
        designs.iter().filter(|design| fails(design)).map(|design| terms::design(&design.title)).collect();
    // The titles in a sweep are bare values, which make no readable list.
    let has_names = comparison.varies().is_empty();
    let names = if has_names && failing.len() <= 5 { format!(": {}", failing.join(", ")) } else { String::new() };
    let verb = if failing.len() == 1 { "fails" } else { "fail" };
    (!failing.is_empty())
        .then(|| one_line(&format!("{} of {} {verb}{names}.", failing.len(), plural(designs.len(), "design"))))
}
