//! Judges an objective by the trials of the failures that it covers.
//!
//! Each covered failure gets a verdict of its own, from its statistical test or else from its trial with mean times.
//! The worst of them is the objective's verdict.

use super::CompiledObjective;
use hadr_core::phrase::some_of;
use hadr_core::seconds::YEAR;
use hadr_core::value::Share;
use hadr_record::binomial::BinomialTest;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_results::figure::amount::count;
use hadr_results::figure::frequency::PER_YEAR;
use hadr_results::objective::decision::{Measured, decide};
use hadr_results::objective::excluded::Excluded;
use hadr_results::objective::note::{NAMED, OUT_OF_SCOPE, OnlySite};
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::objective::target::Target;
use hadr_results::{
    ALWAYS, FailureVerdict, FigureId, Held, Kind, LostData, Measure, Metric, Report, Statistic, Verdict,
};
use hadr_scenario::model::{
    Availability, BacklogDelay, DEFAULT_CONFIDENCE, Objective, Planned, Rpo, Rto, TotalLoss, WriteLoss,
};
use hadr_sim::system::{Component, Service, System};
use std::cmp::Reverse;

/// A failure that an objective covers.
struct JudgedFailure<'a> {
    verdict: FailureVerdict,
    outcome: &'a Outcome,
    test: Option<&'a BinomialTest>,
}

impl CompiledObjective<'_> {
    /// Returns the verdict for the worst of the covered failures, and the note that it is to get. `number` is the
    /// objective's index. An objective for the annual estimate stays untested.
    pub(crate) fn judge_failures(
        &self,
        number: u32,
        outcomes: &[Outcome],
        has_fixed_times: bool,
        system: &System,
    ) -> (Verdict, Option<Remark>) {
        let mut verdict = self.untested();
        let measure = self.limited_measure();
        let key = Key::objective(number);
        let Statistic::Quantile(confidence) = measure.statistic else {
            return (verdict, None);
        };
        let mut covered = Vec::new();
        for outcome in outcomes {
            if let Some(verdict) = self.judge_failure(outcome, key) {
                covered.push(JudgedFailure { verdict, outcome, test: outcome.random_trials.tests.get(&key) });
            }
        }
        let Some(JudgedFailure { verdict: worst, outcome, test }) = most_severe(&covered) else {
            return (verdict, None);
        };

        verdict.value = worst.value;
        verdict.measure(Measured::from_verdict(worst.verdict));
        verdict.when = Some(worst.when.clone());
        verdict.interval = test.and_then(BinomialTest::interval);
        let note = (worst.verdict == Held::Undecided).then(|| undecided_note(worst, confidence));

        let is_sampled = outcomes.iter().any(|outcome| !outcome.random_trials.tests.is_empty());
        let statistic = if is_sampled || has_fixed_times { measure.statistic } else { Statistic::MeanTimes };
        let measure = Measure { statistic, ..measure };
        verdict.figure =
            Some(FigureId { design: None, is_weighted: false, when: worst.when.clone(), of: None, measure });
        self.name_subject(&mut verdict, &outcome.mean_time_record, system);

        verdict.failures.extend(self.listed_failures(&covered, worst, key));

        match self.nothing_to_measure(&verdict, &outcome.mean_time_record, system) {
            Some(reason) => (Verdict { when: verdict.when, ..self.untested() }, Some(reason)),
            None => (verdict, note),
        }
    }

    /// Selects the failures that a verdict lists. An RTO lists every failure that interrupts service, and other
    /// objectives only the worst.
    fn listed_failures(&self, covered: &[JudgedFailure], worst: &FailureVerdict, key: Key) -> Vec<FailureVerdict> {
        let mut listed = Vec::new();
        for failure in covered {
            let interrupts = failure.verdict.value + failure.verdict.mean_times > 0.0;
            if failure.verdict.when == worst.when {
                listed.push(failure.verdict.clone());
            } else if self.lists_failures() && interrupts {
                listed.extend(self.judge_runner_up(failure.outcome, key));
            }
        }
        listed
    }

    /// Returns the highest acceptable value.
    pub(crate) fn limit(&self) -> f64 {
        match self.objective {
            Objective::Rto(rto) => rto.at_most.0,
            Objective::Rpo(rpo) => rpo.at_most.0,
            Objective::Delay(delay) => delay.at_most.0,
            Objective::CommitDelay(delay) => delay.at_most.0,
            Objective::Utilization(utilization) => utilization.at_most.0,
            Objective::Availability(availability) => self.allowed_misses().unwrap_or(1.0 - availability.at_least.0),
            Objective::TotalLoss(TotalLoss { at_most, .. }) | Objective::WriteLoss(WriteLoss { at_most, .. }) => {
                let mean_interval = at_most.0;
                YEAR / mean_interval.0
            }
        }
    }

    /// Describes the limit for the report.
    pub(crate) fn target(&self) -> Target {
        let in_service_hours = self.objective.hours().is_some();
        match self.objective {
            Objective::Rto(Rto { at_most, confidence, .. })
            | Objective::Rpo(Rpo { at_most, confidence, .. })
            | Objective::Delay(BacklogDelay { at_most, confidence, .. }) => {
                Target::Time { at_most: at_most.0, confidence: confidence.0, in_service_hours }
            }
            Objective::CommitDelay(delay) => {
                Target::Time { at_most: delay.at_most.0, confidence: DEFAULT_CONFIDENCE, in_service_hours }
            }
            Objective::Utilization(utilization) => Target::Utilization {
                at_most: utilization.at_most.0,
                confidence: utilization.confidence.0,
                in_service_hours,
            },
            Objective::Availability(Availability { at_least, window: Some(window), .. })
                if self.allowed_misses().is_some() =>
            {
                Target::Windows { at_most: self.limit(), window: window.0, at_least: at_least.0 }
            }
            Objective::Availability(Availability { at_least, planned, .. }) => Target::Availability {
                at_least: at_least.0,
                in_service_hours,
                excludes_maintenance: *planned == Planned::Excluded,
            },
            Objective::TotalLoss(_) => {
                Target::Frequency { at_most: self.limit(), lost: LostData::AllData, beyond: None }
            }
            Objective::WriteLoss(loss) => Target::Frequency {
                at_most: self.limit(),
                lost: LostData::Writes,
                beyond: loss.beyond.map(|span| span.0),
            },
        }
    }

    pub fn untested(&self) -> Verdict {
        let measure = self.limited_measure();
        let verdict = Verdict::untested(self.name, measure.metric, self.target().asks(), self.limit());
        if measure.is_frequency() { Verdict { unit: PER_YEAR.into(), ..verdict } } else { verdict }
    }

    /// Adds the objective to a report as untested, for this reason.
    pub(crate) fn add_untested(&self, reason: Remark, report: &mut Report) {
        self.add_verdict(self.untested(), vec![reason], report);
    }

    /// Adds a verdict on this objective to a report, with its target and its notes.
    pub(crate) fn add_verdict(&self, mut verdict: Verdict, notes: Vec<Remark>, report: &mut Report) {
        verdict.target = Some(self.target());
        verdict.set_notes(notes);
        report.objectives.push(verdict);
    }

    /// Returns a note on why no failure could have violated the objective, if none could.
    fn nothing_to_measure(&self, verdict: &Verdict, record: &TrialRecord, system: &System) -> Option<Remark> {
        let has_no_data = |service: Service| {
            let holder = system.data_owner(service);
            system.service(holder).data.is_none() && !system.replicates(holder)
        };
        match verdict.metric {
            Metric::Utilization if self.busiest_pool(record, system).is_none() => {
                let text = "no pool that it covers has a `capacity_each`";
                Some(Remark::new("no_capacity", Effect::Reason, text).advise(", so state one"))
            }
            Metric::DataLost if verdict.value == 0.0 && self.data_services(system).into_iter().all(has_no_data) => {
                let note = Remark::new("no_data_protection", Effect::Reason, "no replication or backup is defined");
                Some(note.advise("; state `failover.replication` or `backups`"))
            }
            _ => None,
        }
    }

    /// Names the user group, service or pool that is worst in a trial of the verdict's worst case.
    pub(crate) fn name_subject(&self, verdict: &mut Verdict, record: &TrialRecord, system: &System) {
        if let Some(figure) = &mut verdict.figure {
            figure.of = self.worst_subject(record, system).map(|(of, _)| of.into());
        }
    }

    /// Makes normal operation the worst case of an objective on utilization or delay, if it is.
    pub(crate) fn judge_normal_load(&self, verdict: &mut Verdict, normal: &TrialRecord, system: &System) {
        if !self.covers_normal_operation() || !matches!(self.objective, Objective::Utilization(_) | Objective::Delay(_))
        {
            return;
        }
        let Some((pool, value)) = self.worst_subject(normal, system) else { return };
        // A delay of 0 is a result, while a load of 0 tests nothing.
        let is_only_result = verdict.verdict == Held::Untested && matches!(self.objective, Objective::Delay(_));
        let is_missed = value > verdict.limit + 1e-9;
        // No failure is to blame for a miss that it makes no worse. Single precision hides rounding error.
        let is_missed_anyway = is_missed && value as f32 >= verdict.value as f32;
        if !(is_only_result || value > verdict.value || is_missed_anyway) {
            return;
        }
        if is_missed || verdict.verdict == Held::Untested {
            verdict.measure(Measured::exactly(!is_missed));
        }
        self.blame_normal_operation(verdict, Some(pool), value);
    }

    /// Makes normal operation the worst case of a verdict.
    pub(super) fn blame_normal_operation(&self, verdict: &mut Verdict, subject: Option<&str>, value: f64) {
        verdict.value = value;
        verdict.when = Some(ALWAYS.into());
        verdict.interval = None;
        verdict.failures.clear();
        verdict.figure = Some(FigureId {
            design: None,
            is_weighted: false,
            when: ALWAYS.into(),
            of: subject.map(Into::into),
            measure: self.limited_measure(),
        });
    }

    /// Returns a note on the incidents that the objective would cover but for its `hours`.
    pub(crate) fn incidents_outside_hours(&self, outcomes: &[Outcome]) -> Option<Remark> {
        let mut incidents = Vec::new();
        for Outcome { failure: disruption, mean_time_record: history, .. } in
            outcomes.iter().filter(|outcome| outcome.failure.is_scripted())
        {
            if self.covers_at_some_time(disruption, history.has_failback()) && !self.covers(disruption, history) {
                incidents.push(disruption.of.clone());
            }
        }
        if incidents.is_empty() {
            return None;
        }
        let text = format!("incidents outside its hours ({})", some_of(&incidents, NAMED));
        Some(
            Remark::new(OUT_OF_SCOPE, Effect::NotCovered, text)
                .with("excludes", Excluded::OutsideHours)
                .with("incidents", incidents),
        )
    }

    /// Returns a note on the longest outage of the only site, for an RTO or a delay that is met without covering that
    /// outage. Nothing survives such an outage, so the objective leaves it out, even if it is shorter than the limit.
    pub(crate) fn outage_of_only_site(&self, verdict: &Verdict, system: &System) -> Option<Remark> {
        let place = system.failures.exempt_site?;
        let site = &system.place(place).name;
        let would_cover =
            matches!(self.objective, Objective::Rto(_) | Objective::Delay(_)) && self.covers_kind(Kind::Site);
        let names_site = self.after.asks_for(Kind::Site) || self.then.asks_for(Kind::Site);
        if !would_cover || names_site || verdict.verdict != Held::Met {
            return None;
        }
        let outages = system.modes_of(Component::Place(place)).iter().filter(|&mode| !system.mode_of(mode).destroys);
        let duration = outages.map(|mode| system.repair_time(mode).mean()).fold(0.0, f64::max);
        (duration > 0.0).then(|| OnlySite { site: site.clone(), duration }.remark())
    }

    /// Judges a failure that is not the worst, like [`Self::judge_failure`]. If its test has ended early because the
    /// worst failure has decided the objective, its trial with mean times gives the verdict.
    pub(crate) fn judge_runner_up(&self, outcome: &Outcome, key: Key) -> Option<FailureVerdict> {
        let sampled = self.judge_failure(outcome, key)?;
        if !outcome.random_trials.tests.get(&key).is_some_and(BinomialTest::has_ended_early_without_violation) {
            return Some(sampled);
        }
        let measured = Measured::exactly(sampled.mean_times <= self.limit());
        Some(FailureVerdict { value: sampled.mean_times, verdict: decide(measured, &[]), ..sampled })
    }

    /// Judges the objective for one failure, or returns `None` if it does not cover the failure.
    pub(crate) fn judge_failure(&self, outcome: &Outcome, key: Key) -> Option<FailureVerdict> {
        let mean_times = *outcome.mean_time_figures.get(&key)?;
        let confidence = self.test()?.confidence();
        let test = outcome.random_trials.tests.get(&key);
        let sampled = match test {
            Some(test) if test.trials() > 0 => Some(test.quantile()),
            Some(_) => outcome.random_trials.quantile(&key, confidence),
            None => None,
        };
        let value = match sampled {
            Some(quantile) if !self.is_missed_with_mean_times(key, outcome) => quantile,
            _ => mean_times,
        };
        let measured = match test {
            Some(test) => Measured::of_test(test.holds()),
            None => Measured::exactly(value <= self.limit()),
        };
        Some(FailureVerdict {
            when: outcome.failure.name.clone(),
            when_with_time: None,
            id: outcome.failure.id.clone(),
            id_with_time: None,
            verdict: decide(measured, &[]),
            value,
            mean_times,
            trials: test.map_or(0, BinomialTest::trials),
            violations: test.map_or(0, BinomialTest::violations),
            weighted_share: test.filter(|test| test.rare_share() > 0.0).map(BinomialTest::violation_share),
            worst_trial: test.and_then(BinomialTest::worst_trial),
        })
    }
}

/// Returns the worst failure: by verdict, then by value, and then by the value for mean times. Of equal failures, it
/// returns the first.
fn most_severe<'c, 'a>(covered: &'c [JudgedFailure<'a>]) -> Option<&'c JudgedFailure<'a>> {
    // Single precision keeps rounding error from breaking a tie.
    let severity = |JudgedFailure { verdict, .. }: &JudgedFailure| {
        (Reverse(verdict.verdict.rank()), verdict.value as f32, verdict.mean_times as f32)
    };
    covered.iter().reduce(|worst, next| if severity(next) > severity(worst) { next } else { worst })
}

fn undecided_note(failure: &FailureVerdict, confidence: f64) -> Remark {
    let trials = failure.trials;
    let met = trials - failure.violations;
    // Only trials with unequal weights have a share.
    let share = failure.weighted_share.map(|violations| 1.0 - violations);
    let text = if trials == 0 {
        "no random trial has been run".into()
    } else {
        format!(
            "it is met in {} of {} trials, {} required, which is too close to tell",
            share.map_or(count(met.into()), |share| format!("{:.2}%", 100.0 * share)),
            count(trials.into()),
            Share(confidence)
        )
    };
    Remark::new("too_close", Effect::Reason, text)
        .with("met", met)
        .with("trials", trials)
        .with("share", share)
        .with("required", confidence)
}
