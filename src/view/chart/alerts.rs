//! What a slide must say even without a mark for it: misses, open questions and overloads.

use super::names;
use super::palette::OCHER;
use super::slide::Slide;
use crate::failure::effects::judged::{FailureJudgment, by_failure};
use crate::failure::{overload, scope};
use crate::format::markup::Backticks;
use crate::format::terms;
use crate::objective::reason_lines::judged_percentile;
use hadr_core::phrase::{some_of, truncate};
use hadr_results::estate::{figure_label, objective_label};
use hadr_results::failure::overload::{PoolOverload, utilization_text};
use hadr_results::figure::amount::reads_longer;
use hadr_results::{ALWAYS, Held, Metric, Report, Verdict};

/// The most columns of the name of an objective.
const NAME: usize = 40;

impl Slide {
    /// All that is wrong with the design, apart from the verdicts that are `shown`.
    pub fn alert_design(&mut self, report: &Report, shown: &[&str]) {
        self.alert_objectives(report, shown);
        let overloads = PoolOverload::all(report);
        // One without any failure is there all the time.
        self.alert_overload(report, overloads.iter().find(|one| one.when == ALWAYS).or(overloads.first()));
    }

    /// The open questions, and the objectives that are neither met nor `shown`.
    pub fn alert_objectives(&mut self, report: &Report, shown: &[&str]) {
        for (held, verb) in [(Held::Missed, "misses"), (Held::Undecided, "may miss")] {
            let unmet = report.objectives.iter().filter(|one| one.verdict == held && !shown.contains(&&*one.name));
            let names = Vec::from_iter(unmet.map(|one| format!("“{}”", truncate(&objective_label(report, one), NAME))));
            self.alert_named(&format!("the design {verb}"), &names, held);
        }
        self.alert_questions(report, report.objectives.iter());
    }

    pub fn alert_questions<'v>(&mut self, report: &Report, objectives: impl Iterator<Item = &'v Verdict>) {
        let mut topics = Vec::new();
        for question in objectives.flat_map(Verdict::open_questions) {
            let topic =
                names::plain(report, &Backticks::of(report).to_quotes(&report.titled(&question.topic_or_key())));
            if !topics.contains(&topic) {
                topics.push(topic);
            }
        }
        if !topics.is_empty() {
            self.alert(format!("open question: {}", some_of(topics, 1)), OCHER);
        }
    }

    pub fn alert_overload(&mut self, report: &Report, overload: Option<&PoolOverload>) {
        if let Some(overload @ PoolOverload { pool, when, utilization, .. }) = overload {
            let pool = names::pool(report, pool).bare;
            let mut text =
                format!("overload: {pool} at {} {}", utilization_text(*utilization), names::occasion(report, when));
            text.extend(overload::duration(overload).map(|duration| format!("; {duration}")));
            self.alert(text, OCHER);
        }
    }

    /// The objectives that the failure `when` does not meet at some start, with their figures.
    pub fn alert_failure(&mut self, report: &Report, when: &str) {
        if report.losses.iter().any(|failure| failure.name == when && failure.is_unlisted)
            && let Some(clause) = terms::not_covered(report)
        {
            self.alert(clause.into(), OCHER);
        }
        let unmet = unmet_in(report, when);
        for same in unmet.chunk_by(|a, b| a.verdict == b.verdict) {
            let first = &same[0];
            let verb = self.verb(first.verdict, report.is_conditional(first.objective));
            let texts = same.iter().map(|judged @ FailureJudgment { objective, .. }| {
                let name = truncate(&figure_label(report, objective), NAME);
                let limit = report.target_of(objective);
                let is_endless = objective.metric == Metric::TimeToRecover && judged.value.is_infinite();
                let figure = if is_endless {
                    "no recovery".into()
                } else {
                    judged.figure() + scope::clock(objective) + &statistic(judged)
                };
                format!("“{name}” ({figure}, target {limit})")
            });
            self.alert_named(verb, &Vec::from_iter(texts), first.verdict);
        }
        self.alert_questions(report, unmet.iter().map(|judged| judged.objective));
    }
}

/// ` at the 95th percentile`, for a recovery time that is longer than the one with mean times, which charts draw.
pub(super) fn statistic(judged: &FailureJudgment) -> String {
    let objective = judged.objective;
    let is_longer = objective.metric == Metric::TimeToRecover
        && objective
            .failures
            .iter()
            .any(|case| case.value == judged.value && reads_longer(case.value, case.mean_times));
    judged_percentile(objective).filter(|_| is_longer).map_or_default(|name| format!(" at the {name}"))
}

/// Each objective once, with its worst start. A name without a time stands for all its starts.
pub(super) fn unmet_in<'a>(report: &'a Report, when: &str) -> Vec<FailureJudgment<'a>> {
    let starts = by_failure(report).into_iter().filter(|(start, _)| *start == when || report.usual_name(start) == when);
    let mut all = Vec::from_iter(starts.flat_map(|(_, judgments)| judgments));
    let used = |judged: &FailureJudgment| judged.value / judged.objective.limit;
    all.sort_by(|a, b| a.verdict.rank().cmp(&b.verdict.rank()).then(used(b).total_cmp(&used(a))));
    let mut unmet: Vec<FailureJudgment> = Vec::new();
    for judged in all {
        if judged.verdict != Held::Met && unmet.iter().all(|known| known.objective.name != judged.objective.name) {
            unmet.push(judged);
        }
    }
    unmet
}
