//! The time of each failure, as each RTO that covers it measures it.

use super::title;
use crate::chart::limits::Limit;
use crate::chart::request::Chart;
use crate::chart::rows::{Bar, Row, Rows, Unit};
use crate::chart::slide::Label;
use crate::chart::{names, palette};
use crate::failure::effects::judged::{self, FailureJudgment};
use crate::failure::scope::{after, clock};
use hadr_core::spelling::same_name;
use hadr_results::effect::FailureSummary;
use hadr_results::estate::figure_label;
use hadr_results::figure::amount::{lasting, time};
use hadr_results::{Kind, Metric, Report, Verdict};

/// A failure, and its verdict.
type Entry<'s, 'a> = (&'s FailureSummary<'s>, FailureJudgment<'a>);

impl Chart<'_> {
    /// None if no RTO covers a failure.
    pub(super) fn against_rtos(&self, summaries: &[FailureSummary]) -> Result<Option<Vec<u8>>, String> {
        let report = self.report;
        let objectives = self.recovery_objectives()?;
        let entries = entries(report, summaries, &objectives);
        let Some((first, worst)) = entries.first() else { return Ok(None) };
        let is_failback = entries.iter().all(|(_, judged)| after(judged.objective) == Some(Kind::Failback));
        let measure = if is_failback { "Failback time" } else { "Recovery time" };
        let mut slide = self.slide(
            title::judgment(report, worst, &names::occasion(report, &first.failure.name)),
            &format!("{measure} of each failure, as its RTO counts it"),
        );
        slide.noun = "failure";
        slide.notes.extend(longest_unjudged(report, summaries, &objectives).filter(|_| self.of.is_none()));
        slide.alert_questions(report, objectives.iter().copied());

        let line = if let [only] = objectives[..] { Some(Limit::of(report, only)) } else { None };
        let mut rows = Vec::new();
        for (summary, judged) in &entries {
            let color = palette::of_verdict(Some(judged.verdict));
            let value = judged.figure() + clock(judged.objective).trim_start_matches(',');
            let mut bar = Bar { color: Some(color), ..Bar::new(judged.value, color, value) };
            bar.verdict = slide.verb(judged.verdict, report.is_conditional(judged.objective)).into();
            let mut details = Vec::new();
            if line.is_none() {
                bar.verdict += &format!(" {}", time(judged.objective.limit));
                bar.limit = Some(judged.objective.limit);
                details.push(Label::plain(figure_label(report, judged.objective)));
            }
            let name = names::plain(report, &summary.label);
            rows.push(Row { details, verdict: Some(judged.verdict), ..Row::new(name, bar) });
        }
        Rows { lines: Vec::from_iter(line), ..Rows::new(rows, Unit::Seconds) }.render(&slide, self.format).map(Some)
    }

    /// The RTOs that `of` names, or all.
    fn recovery_objectives(&self) -> Result<Vec<&Verdict>, String> {
        let all = self.report.objectives.iter().filter(|objective| objective.metric == Metric::TimeToRecover);
        let Some(name) = self.of else { return Ok(all.collect()) };
        let named: Vec<&Verdict> = all.clone().filter(|objective| is_named(objective, name)).collect();
        if named.is_empty() { Err(self.unknown(all.map(|objective| &*objective.name))) } else { Ok(named) }
    }
}

fn is_named(objective: &Verdict, name: &str) -> bool {
    let subjects = objective.figure.iter().flat_map(|id| id.measure.feature.iter().chain(&id.measure.only));
    subjects.chain([&objective.name]).any(|subject| same_name(subject, name))
}

/// The worst verdict comes first, and then the longest time.
/// A failure at a particular time, such as just before a backup, is left out if it repeats that at the usual time.
fn entries<'s, 'a>(report: &'a Report, summaries: &'s [FailureSummary], objectives: &[&Verdict]) -> Vec<Entry<'s, 'a>> {
    let judgments = judged::by_failure(report);
    let of = |name: &str| judgments.get(name).into_iter().flatten();
    let mut entries = Vec::new();
    for summary in summaries {
        let failure = summary.failure;
        for judged in of(&failure.name).filter(|judged| objectives.contains(&judged.objective)) {
            let repeats =
                |usual: &FailureJudgment| usual.objective == judged.objective && usual.figure() == judged.figure();
            if !(failure.id.is_variation() && of(failure.usual_name()).any(repeats)) {
                entries.push((summary, *judged));
            }
        }
    }
    if entries.iter().any(|(_, judged)| judged.value > 0.0) {
        entries.retain(|(_, judged)| judged.value > 0.0);
    }
    entries.sort_by(|(_, a), (_, b)| a.verdict.rank().cmp(&b.verdict.rank()).then(b.value.total_cmp(&a.value)));
    entries
}

/// The longest outage that has no row, since none of the `objectives` covers it.
fn longest_unjudged(report: &Report, summaries: &[FailureSummary], objectives: &[&Verdict]) -> Option<String> {
    let is_judged = |name: &str| objectives.iter().flat_map(|one| &one.failures).any(|case| case.when == name);
    let outages = summaries.iter().filter(|one| one.interruption.down_for > 0.0 && !is_judged(&one.failure.name));
    let longest = outages.rev().max_by(|a, b| a.interruption.down_for.total_cmp(&b.interruption.down_for))?;
    Some(format!(
        "without an RTO: down {} {}",
        lasting(longest.interruption.down_for),
        names::occasion(report, &longest.failure.name)
    ))
}
