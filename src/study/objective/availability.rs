//! Judges availability objectives by the annual estimate.
//!
//! Such an objective limits the mean downtime of each user group that it covers or, with `missed_at_most`, the share of
//! its `window`s that miss the target. A *measure* says which downtime an estimate counts. Its *column* is the level of
//! service: any service, full service, or one feature.

use super::{CompiledObjective, ObjectiveSubject, interval_of_worst};
use hadr_core::lists::UniqueList;
use hadr_core::value::Span;
use hadr_record::DowntimeMeasure;
use hadr_record::annual::{Estimate, Estimates, MIN_WINDOW, PERIODS, add_rows_in_hours, label};
use hadr_results::figure::amount::percent;
use hadr_results::figure::spread::Mean;
use hadr_results::objective::decision::Measured;
use hadr_results::objective::note::{FeaturesBelow, WINDOWS_MISSED};
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reason::Reason;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::objective::reply::Reply;
use hadr_results::{FigureId, Held, Metric, Report, Row, Scope, Verdict};
use hadr_scenario::model::{Objective, Planned, ServedAt};
use hadr_sim::system::System;

/// Up to this share of the windows may miss the target of an objective that does not state `missed_at_most`. It is the
/// share of trials in which other objectives may be missed by default.
const UNQUESTIONED_MISSES: f64 = 0.05;

/// The figure that an availability objective limits, with its confidence interval.
struct JudgedFigure {
    value: f64,
    interval: (f64, f64),
}

impl CompiledObjective<'_> {
    /// Returns the measure that an availability objective judges for a user group, or `None` if it does not cover the
    /// group.
    pub(super) fn measure_for(&self, user_group: usize, system: &System) -> Option<DowntimeMeasure> {
        let Objective::Availability(availability) = self.objective else { return None };
        let column = match self.of {
            ObjectiveSubject::Feature(feature) => {
                let features = &system.user_groups[user_group].features;
                DowntimeMeasure::FIRST_FEATURE + features.iter().position(|&other| other == feature)?
            }
            ObjectiveSubject::Users(ref groups) if !groups.contains(&user_group) => return None,
            _ if availability.level == ServedAt::Full => DowntimeMeasure::FULL_SERVICE,
            _ => DowntimeMeasure::ANY_SERVICE,
        };
        let excludes_maintenance =
            availability.planned == Planned::Excluded && !system.operations.maintenance.is_empty();
        let planned = if excludes_maintenance { Some(false) } else { None };
        let window = self.window().map(|window| window.0).filter(|seconds| *seconds >= MIN_WINDOW);
        Some(DowntimeMeasure {
            column,
            hours: availability.hours,
            planned,
            allowed: Some(1.0 - availability.at_least.0),
            window,
        })
    }

    fn window(&self) -> Option<Span> {
        if let Objective::Availability(availability) = self.objective { availability.window } else { None }
    }

    /// Lists the measures of the annual estimate for each user group: total downtime for each column, then the measure
    /// of each objective, then planned downtime.
    pub fn annual_measures(objectives: &[Self], system: &System) -> Vec<Vec<DowntimeMeasure>> {
        let mut by_group = Vec::new();
        for (user_group, spec) in system.user_groups.iter().enumerate() {
            let mut measures = Vec::new();
            for column in 0..DowntimeMeasure::FIRST_FEATURE + spec.features.len() {
                measures.push(DowntimeMeasure { column, ..DowntimeMeasure::default() });
            }
            for objective in objectives {
                measures.extend(objective.measure_for(user_group, system));
                measures.extend_new(objective.tiers(user_group, system).into_iter().map(|tier| tier.measure));
            }
            if !system.operations.maintenance.is_empty() {
                measures.push(DowntimeMeasure { planned: Some(true), ..DowntimeMeasure::default() });
            }
            by_group.push(measures);
        }
        by_group
    }

    /// Iterates over the estimates of the user groups that an availability objective covers.
    fn covered<'e>(&self, estimates: &'e Estimates, system: &System) -> impl Iterator<Item = &'e Estimate> {
        estimates
            .distinct()
            .filter(|estimate| self.measure_for(estimate.group as usize, system) == Some(estimate.measure))
    }

    fn worst<'e>(&self, estimates: &'e Estimates, system: &System) -> Option<&'e Estimate> {
        self.covered(estimates, system).max_by(|a, b| a.value().total_cmp(&b.value()))
    }

    fn worst_in_clock_time<'e>(&self, estimates: &'e Estimates, system: &System) -> Option<&'e Estimate> {
        self.covered(estimates, system).map(Estimate::elapsed).max_by(|a, b| a.value().total_cmp(&b.value()))
    }

    /// Returns the estimate of the user group that misses most windows. Frequent short outages can miss more windows
    /// than the rare long ones of the group with the most downtime.
    pub(super) fn worst_in_windows<'e>(&self, estimates: &'e Estimates, system: &System) -> Option<&'e Estimate> {
        self.covered(estimates, system).max_by(|a, b| a.window_breach.mean.total_cmp(&b.window_breach.mean))
    }

    /// Returns the estimate of the user group that decides an availability objective.
    pub(crate) fn judged_estimate<'e>(&self, estimates: &'e Estimates, system: &System) -> Option<&'e Estimate> {
        match self.allowed_misses() {
            Some(_) => self.worst_in_windows(estimates, system),
            None => self.worst(estimates, system),
        }
    }

    /// Reads the figure that the objective limits from an estimate. An interrupted study may have no complete window.
    fn judged_figure(&self, estimate: &Estimate) -> JudgedFigure {
        let (value, (low, high)) = match self.allowed_misses() {
            Some(_) => estimate.window_breach.proportion().unwrap_or((0.0, (0.0, 1.0))),
            None => (estimate.value(), estimate.interval()),
        };
        // A miss is certain only without the downtime that the cut of a crash loop may have added.
        JudgedFigure { value, interval: (low * (1.0 - estimate.cut_share()), high) }
    }

    /// Judges an availability, which is met if the intervals of all its user groups are within the limit. Returns the
    /// notes that the verdict is to get.
    pub(crate) fn judge_availability(
        &self,
        verdict: &mut Verdict,
        estimates: &Estimates,
        system: &System,
    ) -> Vec<Remark> {
        let Some(worst) = self.judged_estimate(estimates, system) else { return Vec::new() };
        // Windows count clock time. Without any simulated time that counts, the objective stays untested.
        let counted = if self.allowed_misses().is_some() { worst.elapsed() } else { worst };
        if counted.unavailability.weight() == 0.0 {
            return Vec::new();
        }
        let intervals = self.covered(estimates, system).map(|estimate| self.judged_figure(estimate).interval);
        let (low, high) = interval_of_worst(intervals);
        let when = Scope::Year.as_str().to_owned();
        let (user_group, _) = label(worst, system);
        let of = Some(user_group);
        verdict.value = self.judged_figure(worst).value;
        verdict.interval = Some((low, high));
        verdict.when = Some(when.clone());
        verdict.measure(Measured::of_interval((low, high), verdict.limit));
        let is_weighted = verdict.metric == Metric::Unavailability && is_marked_as_weighted(worst, estimates);
        verdict.figure = Some(FigureId { design: None, is_weighted, when, of, measure: self.limited_measure() });
        let mut notes: Vec<Remark> = self.windows_missed(estimates, system).into_iter().collect();
        if verdict.verdict == Held::Met && self.allowed_misses().is_none() {
            notes.extend(self.features_below(verdict.limit, estimates, system));
        }
        notes
    }

    pub(crate) fn downtime_reason(&self, estimates: &Estimates, system: &System) -> Option<Reason> {
        let worst = self.judged_estimate(estimates, system)?;
        match self.allowed_misses() {
            Some(_) => worst.reason_of_misses(system),
            None => worst.reason(estimates, system),
        }
    }

    /// Returns a note on how often a single window misses the target.
    fn windows_missed(&self, estimates: &Estimates, system: &System) -> Option<Remark> {
        let window = self.window()?;
        let (observed, (_, high)) = self.worst_in_windows(estimates, system)?.window_breach.proportion()?;
        let is_bound = observed == 0.0;
        let share = if is_bound { high } else { observed };
        let under = if is_bound { "under " } else { "" };
        let text = format!("it is missed in {under}{} of periods of {window}", percent(share));
        let note = Remark::new(WINDOWS_MISSED, Effect::Reason, text);
        Some(note.with("window", window.0).with("share", share).with("is_bound", is_bound))
    }

    /// Whether the objective has a `window`, but does not say how many windows may miss the target.
    pub(crate) fn leaves_misses_open(&self) -> bool {
        self.window().is_some() && self.allowed_misses().is_none()
    }

    /// Returns an open question if many windows miss the target, and the objective does not say how many may.
    pub(crate) fn question_on_windows(&self, estimates: &Estimates, system: &System) -> Option<OpenQuestion> {
        let window = self.window().filter(|_| self.leaves_misses_open())?;
        let (share, (_, high)) = self.worst_in_windows(estimates, system)?.window_breach.proportion()?;
        if share <= UNQUESTIONED_MISSES {
            return None;
        }
        let otherwise = Otherwise {
            metric: Metric::Breach,
            value: share,
            limit: UNQUESTIONED_MISSES,
            when: None,
            is_typical: false,
        };
        // The first answer is the next multiple of 5% above the confidence interval, which the design meets.
        let generous = ((high / UNQUESTIONED_MISSES).floor() + 1.0) * UNQUESTIONED_MISSES;
        let [many, few] = [generous.min(1.0), UNQUESTIONED_MISSES].map(percent);
        let many = Reply { verdict: Some(Held::Met), ..Reply::untried(&many) }.value(many);
        let few = Reply::otherwise(&few).value(few);
        let question = OpenQuestion {
            topic: "how many periods may miss the target".into(),
            statement: format!("the mean is met, but the file does not say how many periods of {window} may miss"),
            before_figure: Some("; ".into()),
            advice: "; the share that your agreement allows is better".into(),
            ..OpenQuestion::new(WINDOWS_MISSED, Vec::new(), self.key("missed_at_most"), Some(otherwise))
        };
        let replies = [many, few];
        Some(question.asking(format!("What share of the periods of {window} may miss the target?"), replies))
    }

    /// Returns a note on the features of the covered user groups that the objective does not judge, and that miss its
    /// target.
    fn features_below(&self, limit: f64, estimates: &Estimates, system: &System) -> Option<Remark> {
        let mut below: Vec<(String, f64)> = Vec::new();
        for judged in self.covered(estimates, system) {
            for estimate in estimates.of(judged.group) {
                let feature = estimate.measure.feature();
                let is_other_feature = feature.is_some() && feature != judged.measure.feature();
                if is_other_feature && estimate.measure.is_total() && estimate.value() > limit {
                    let (_, name) = label(estimate, system);
                    below.push((name.expect("a feature has a name"), estimate.value()));
                }
            }
        }

        let features = worst_per_feature(below);
        let has_conditions = !self.limited_measure().conditions.is_empty();
        (!features.is_empty()).then(|| FeaturesBelow { features, has_conditions }.remark(limit))
    }

    /// Returns an open question if the availability would be missed were only full service to count.
    ///
    /// For full service, only the total downtime is estimated, without the objective's restrictions. So the excess of
    /// that total over the usual total is added to the judged downtime. The excess is measured around the clock,
    /// whatever the objective's `hours`.
    pub(crate) fn missed_at_full_service(&self, estimates: &Estimates, system: &System) -> Option<OpenQuestion> {
        let Objective::Availability(availability) = self.objective else { return None };
        let limit = 1.0 - availability.at_least.0;
        let mut of_full_service: Option<f64> = None;
        for judged in self.covered(estimates, system).filter(|judged| judged.measure.feature().is_none()) {
            let totals = || estimates.of(judged.group).iter().filter(|estimate| estimate.measure.is_total());
            let Some(usual) = totals().find(|total| total.measure.column == judged.measure.column) else { continue };
            for total in totals().filter(|total| total.measure.feature().is_none()) {
                let excess = total.value() - usual.value();
                let value = judged.value() + excess;
                // An agreement on windows can be met although its mean is above the limit. Then only the excess is
                // compared.
                let compared = if judged.value() > limit { excess } else { value };
                if compared <= limit {
                    continue;
                }
                of_full_service = Some(of_full_service.map_or(value, |worst| worst.max(value)));
            }
        }
        let otherwise =
            Otherwise { metric: Metric::Unavailability, value: of_full_service?, limit, when: None, is_typical: false };
        Some(self.question_on_full_service(otherwise))
    }

    /// Adds how often an availability objective is breached and, if it has `hours`, what the downtime in them consists
    /// of. `number` is the position of its verdict.
    pub(crate) fn add_annual_rows(&self, number: usize, estimates: &Estimates, system: &System, report: &mut Report) {
        report.rows.extend(self.breach_rows(estimates, system));
        report.contracts.extend(self.contract_figures(estimates, system));
        let has_hours = |worst: &&Estimate| worst.measure.hours.is_some() && worst.unavailability.weight() > 0.0;
        if let Some(worst) = self.worst(estimates, system).filter(has_hours) {
            add_rows_in_hours(&mut report.objectives[number], worst, system);
        }
    }

    /// Returns rows with the shares of months, of years and of its own windows that breach an availability objective.
    /// With a `window`, all of them count clock time, so that a month has one share whichever row states it.
    pub(crate) fn breach_rows(&self, estimates: &Estimates, system: &System) -> Vec<Row> {
        let worst = match self.window() {
            Some(_) => self.worst_in_clock_time(estimates, system),
            None => self.worst(estimates, system),
        };
        let Some(worst) = worst else { return Vec::new() };
        let mut rows = Vec::new();
        for (mean, (_, period)) in worst.breach.iter().zip(PERIODS) {
            rows.extend(self.breach_row(mean, period, None));
        }
        if let Some(window) = self.window()
            && let Some(worst) = self.worst_in_windows(estimates, system)
        {
            rows.extend(self.breach_row(&worst.window_breach, Scope::Year.as_str(), Some(window.to_string())));
        }
        rows
    }

    /// Returns the row with the share of periods that are breached, or `None` if no such period is complete.
    fn breach_row(&self, breached: &Mean, period: &str, because: Option<String>) -> Option<Row> {
        let (share, interval) = breached.proportion()?;
        Some(Row { interval: Some(interval), because, ..Row::new(period, self.name, Metric::Breach, share, "1") })
    }
}

/// Whether a figure is reported as weighted by demand. A figure without `hours` also counts as weighted if any total of
/// its user group is.
fn is_marked_as_weighted(estimate: &Estimate, estimates: &Estimates) -> bool {
    estimate.is_weighted() || (estimate.measure.hours.is_none() && estimates.is_weighted(estimate.group))
}

/// Names each feature once, with the unavailability of its worst user group. The worst feature comes first.
fn worst_per_feature(mut unavailabilities: Vec<(String, f64)>) -> Vec<(String, f64)> {
    unavailabilities.sort_by(|(_, a), (_, b)| b.total_cmp(a));
    let mut features: Vec<(String, f64)> = Vec::new();
    for (feature, value) in unavailabilities {
        if features.iter().all(|(known, _)| *known != feature) {
            features.push((feature, value));
        }
    }
    features
}
