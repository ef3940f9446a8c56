//! Collects the verdict of each objective on each failure, for the table of failures.
//!
//! An objective lists the failures that it has judged, but only an RTO lists all of them. For other missed objectives,
//! the further failures that miss are found by comparing the report's figures with the limit. A field `when` is the
//! name of a failure, and `of` is the name of a service or pool.

use crate::failure::scope::selects;
use hadr_results::estate::figure_label;
use hadr_results::failure::overload::OVERLOAD_THRESHOLD;
use hadr_results::figure::amount::beside;
use hadr_results::{ALWAYS, Condition, FigureId, Held, Loss, Metric, Report, Row, Statistic, Verdict};
use hadr_scenario::without_place;
use std::collections::BTreeMap;

/// The verdict of one objective on one failure.
#[derive(Clone, Copy)]
pub(crate) struct FailureJudgment<'a> {
    report: &'a Report,
    pub objective: &'a Verdict,
    pub verdict: Held,
    /// The value that the objective judges. It can be a percentile, or a time that is counted from the decision.
    pub value: f64,
    /// Whether the verdict is on the destruction of a site, but is shown in the row of that site's outage.
    pub is_of_destruction: bool,
}

impl FailureJudgment<'_> {
    /// Returns the label of the objective.
    pub fn label(&self) -> String {
        figure_label(self.report, self.objective)
    }

    pub(super) fn with_destruction(self, is_of_destruction: bool) -> Self {
        Self { is_of_destruction, ..self }
    }

    /// Returns the words that follow the figure.
    pub fn proviso(&self) -> &'static str {
        if self.is_of_destruction { " if destroyed" } else { "" }
    }

    /// Formats the figure with the digits that tell it from the limit, and with `~` if it is rough.
    pub fn figure(&self) -> String {
        let mark = if self.is_rough() { "~" } else { "" };
        match self.objective.metric {
            Metric::TimeToRecover if self.value.is_infinite() => "never".into(),
            metric => format!("{mark}{}", beside(metric, &self.objective.unit, self.value, self.objective.limit)),
        }
    }

    /// Whether the figure is [rough](is_rough). That test looks at an objective's worst case, so another failure is
    /// tested on a copy of the objective that has this failure as its worst case, and no confidence interval.
    pub fn is_rough(&self) -> bool {
        let objective = self.objective;
        if self.value == objective.value {
            return is_rough(objective);
        }
        let when = objective.failures.iter().find(|case| case.value == self.value).map(|case| case.when.clone());
        is_rough(&Verdict { when, interval: None, ..objective.clone() })
    }
}

/// Whether the figure is a percentile of random trials that another seed would visibly move.
pub(crate) fn is_rough(objective: &Verdict) -> bool {
    /// A confidence interval up to this share of the figure moves little more than its second digit.
    const NARROW: f64 = 0.1;
    let Some(case) = objective.worst_case() else { return false };
    let is_sampled = case.trials > 0 && case.value.is_normal() && case.value != case.mean_times;
    // With too few trials there is no interval. The distance from the figure with mean times then stands in for it.
    let width = objective.interval.map_or((case.value - case.mean_times).abs(), |(low, high)| high - low);
    is_sampled && width > NARROW * case.value
}

/// Returns the verdicts on each failure, by the failure's name. The lack of a verdict does not mean that a failure
/// meets an objective.
pub(crate) fn by_failure(report: &Report) -> BTreeMap<&str, Vec<FailureJudgment<'_>>> {
    let mut judgments: BTreeMap<&str, Vec<FailureJudgment>> = BTreeMap::new();
    for objective in &report.objectives {
        if objective.is_annual() || objective.verdict == Held::Untested {
            continue;
        }
        let mut add = |when, verdict, value| {
            judgments.entry(when).or_default().push(FailureJudgment {
                report,
                objective,
                verdict,
                value,
                is_of_destruction: false,
            });
        };
        for case in &objective.failures {
            add(&case.when, case.verdict, case.value);
        }
        // A result saved before 0.4 lists no failures.
        if objective.failures.is_empty()
            && let Some(when) = &objective.when
        {
            add(when, objective.verdict, objective.value);
        }
        for (when, value) in further_misses(report, objective) {
            if objective.when.as_deref() != Some(when) {
                add(when, Held::Missed, value);
            }
        }
    }
    judgments
}

/// Returns the covered failures whose rows exceed the limit of a missed RPO, utilization or delay, each with its
/// highest figure.
fn further_misses<'a>(report: &'a Report, objective: &Verdict) -> BTreeMap<&'a str, f64> {
    let mut misses = BTreeMap::new();
    if objective.verdict != Held::Missed {
        return misses;
    }
    let Some(figure) = &objective.figure else { return misses };
    let measure = &figure.measure;
    // Any other condition, such as `hours`, makes the judged figure differ from the figures in the report's rows.
    let is_comparable = measure
        .conditions
        .iter()
        .all(|condition| matches!(condition, Condition::After(_) | Condition::AfterListed | Condition::BacklogDelay));
    if !is_comparable {
        return misses;
    }
    let is_subject = |service: &str| {
        let is_named = |only: &String| only.split(", ").any(|name| name == service || name == without_place(service));
        figure.of.as_deref() == Some(service) || measure.only.as_ref().is_none_or(is_named)
    };
    // A destruction without a rate, or an incident that is only a question, counts only if an `after` selects it.
    let has_after = measure.conditions.iter().any(|condition| *condition != Condition::BacklogDelay);
    let is_covered = |failure: &Loss| {
        let needs_after = failure.is_hypothetical() || report.occurrence(&failure.name).is_question;
        selects(objective, failure) && (has_after || !needs_after)
    };
    let failures: BTreeMap<&str, &Loss> = report.losses.iter().map(|failure| (&*failure.name, failure)).collect();
    for FailureValue { value, when, of } in values_of(report, objective.metric, figure) {
        if value > OVERLOAD_THRESHOLD * objective.limit
            && is_subject(of)
            && failures.get(when).is_some_and(|failure| is_covered(failure))
        {
            let highest = misses.entry(when).or_insert(value);
            *highest = value.max(*highest);
        }
    }
    misses
}

/// Returns the value of a metric in each failure and service, as the objective on `figure` would judge it. The list is
/// empty unless the metric is a utilization, a data loss or a delay.
fn values_of<'a>(report: &'a Report, metric: Metric, figure: &FigureId) -> Vec<FailureValue<'a>> {
    let mut values = Vec::new();
    match metric {
        Metric::Utilization => {
            values = raised_utilizations(report);
            let hosts = raised_hosts(report);
            // Hosts count if the objective names its subjects, or if the figure that it has judged is that of hosts.
            let judges_hosts = hosts.iter().any(|hosts| figure.of.as_deref() == Some(hosts.of));
            if figure.measure.only.is_some() || judges_hosts {
                values.extend(hosts);
            }
        }
        Metric::DataLost => {
            let judges_high_percentile =
                matches!(figure.measure.statistic, Statistic::Quantile(share) if share >= 0.95);
            for row in report.rows.iter().filter(|row| row.metric == Metric::DataLost) {
                let value = match row.drawn {
                    Some(drawn) if judges_high_percentile => drawn.p95.max(row.value),
                    _ => row.value,
                };
                values.push(FailureValue::new(value, row));
            }
        }
        Metric::DoneAfter => {
            for backlog in &report.backlogs {
                values.push(FailureValue { value: backlog.longest_delay, when: &backlog.when, of: &backlog.of });
            }
        }
        _ => {}
    }
    values
}

/// The value of a service in a failure.
struct FailureValue<'a> {
    value: f64,
    when: &'a str,
    of: &'a str,
}

impl<'a> FailureValue<'a> {
    fn new(value: f64, row: &'a Row) -> Self {
        Self { value, when: &row.when, of: &row.of }
    }
}

/// Returns the peak utilization of each pool of hosts in each failure.
fn raised_hosts(report: &Report) -> Vec<FailureValue<'_>> {
    let mut peaks = Vec::new();
    for load in &report.redistribution {
        peaks.extend(load.hosts.iter().map(|hosts| FailureValue {
            value: hosts.peak,
            when: &load.when,
            of: &hosts.pool,
        }));
    }
    peaks
}

/// Returns the utilizations that failures raise. No failure is to blame for a load that normal operation has too.
fn raised_utilizations(report: &Report) -> Vec<FailureValue<'_>> {
    let usual = report.utilizations().filter(|(_, row)| row.when == ALWAYS);
    let normal: BTreeMap<&str, f64> = usual.map(|(utilization, row)| (&*row.of, utilization)).collect();
    let is_raised =
        |(value, row): &(f64, &Row)| normal.get(&*row.of).is_none_or(|normal| *value > OVERLOAD_THRESHOLD * normal);
    report.utilizations().filter(is_raised).map(|(value, row)| FailureValue::new(value, row)).collect()
}
