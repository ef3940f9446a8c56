//! Challenges a pass if a real product may do worse than the profile that models it.
//!
//! A product profile lists its *shortcomings*, each a [`ProfileLimit`]: in some [`Situation`], such as a failover
//! across sites, the real product may add a delay, lose data or need more capacity. If a covered failure brings about
//! that situation, and the harm would miss the objective, the pass gets an open question. The user answers it by
//! stating the key that the shortcoming names or, if there is no such key, with `accepts: model_limits`.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use super::evidence::{Evidence, counts_for};
use super::model_limits;
use super::situations::Situations;
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::trial::failure_study::TrialDetail;
use hadr_core::phrase::some_of;
use hadr_record::TrialRecord;
use hadr_results::Verdict;
use hadr_results::objective::condition::ProductLimit;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::remark::RemarkData;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Objective, ServedAt};
use hadr_scenario::{Harm, ProfileLimit, Situation};
use hadr_sim::Trial;
use hadr_sim::engine::RandomSource;
use hadr_sim::system::Service;
use std::collections::{BTreeMap, BTreeSet};

/// A real product may do worse than its profile.
pub(super) const CHALLENGE: Challenge = Challenge { concerns: |_| true, test: Test::Together(examine) };

fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    let mut checker = ShortcomingChecker::new(inquiry.evidence);
    if checker.profiles.is_empty() {
        return;
    }
    for pass in passes {
        checker.examine(pass);
    }
}

/// Builds the question on a shortcoming of a product that the user can settle by stating `key`.
pub(super) fn question(
    shortcoming: ProductLimit,
    subjects: Vec<String>,
    key: String,
    otherwise: Option<Otherwise>,
) -> OpenQuestion {
    let asked = format!(
        "Does the real {} do worse ({})? It may: {}.",
        some_of(&subjects, NAMED),
        shortcoming.when,
        shortcoming.message
    );
    let replies =
        [Reply::assumed("no"), Reply::otherwise("at worst").advise(format!("set `{key}` to {}", shortcoming.advice))];
    let question = OpenQuestion {
        topic: format!("the real behavior of {}", some_of(&subjects, NAMED_IN_TOPIC)),
        statement: may_do_worse(&some_of(&subjects, NAMED), &shortcoming.when, &shortcoming.message),
        before_figure: otherwise.as_ref().map(|figure| format!("; at worst, {}", figure.unnamed_pool())),
        advice: format!("; set `{key}` to {}", shortcoming.advice),
        ..OpenQuestion::new(ProductLimit::KIND, subjects, key, otherwise).with_all(shortcoming)
    };
    question.asking(asked, replies)
}

/// Offers `values` for the key of a [`question`], in place of its advice. `hint` helps to choose among them.
pub(super) fn with_values(mut question: OpenQuestion, values: Vec<String>, hint: &str) -> OpenQuestion {
    for reply in &mut question.facts.replies {
        reply.advice = None;
    }
    OpenQuestion { values, advice: format!("; {hint}"), ..question }
}

fn may_do_worse(subject: &str, when: &str, message: &str) -> String {
    format!("the real {subject} may do worse ({when}): {message}")
}

/// Checks passes against the shortcomings of the products in a design.
struct ShortcomingChecker<'a> {
    evidence: &'a Evidence<'a>,
    /// The shortcomings of each service that has any, each with the name of its product.
    profiles: BTreeMap<Service, Vec<(&'a str, &'static ProfileLimit)>>,
    /// The situations that each service gets into, keyed by the position of a case. Finding them takes another trial of
    /// the case, so that is done only when a shortcoming could decide a verdict.
    situations: BTreeMap<usize, BTreeSet<(Service, Situation)>>,
}

/// A failure after which the real product could miss an objective.
struct PossibleMiss {
    when: String,
    /// The most that the objective's figure could be.
    value: f64,
}

impl<'a> ShortcomingChecker<'a> {
    fn new(evidence: &'a Evidence<'a>) -> Self {
        let mut profiles = BTreeMap::new();
        for (service, spec) in (0..).zip(&evidence.system().services) {
            let shortcomings = evidence.design.profile_limits(&spec.name);
            if !shortcomings.is_empty() {
                profiles.insert(service, shortcomings);
            }
        }
        Self { evidence, profiles, situations: BTreeMap::new() }
    }

    /// Asks about each unsettled shortcoming of the needed services that could reverse a pass.
    fn examine(&mut self, pass: &mut Pass) {
        let Pass { objective, verdict, .. } = *pass;
        let system = self.evidence.system();
        // Services from the same entry of the file, such as `db@dc1` and `db@dc2`, have the same `base` name and the
        // same shortcomings. Each shortcoming is asked about once.
        let mut asked = BTreeSet::new();
        for service in objective.dependencies(system).services() {
            let Some(shortcomings) = self.profiles.get(&service).cloned() else { continue };
            let spec = system.service(service);
            for (product, shortcoming) in shortcomings {
                if asked.contains(&(&spec.base, &shortcoming.behavior)) {
                    continue;
                }
                let is_harmless =
                    shortcoming.situation == Situation::UntimedFailover && self.is_met_when_degraded(objective);
                if !is_harmless
                    && !self.is_settled(shortcoming, &spec.name)
                    && !self.is_of_guessed_product(shortcoming, &spec.name)
                    && let Some(miss) = self.first_miss(shortcoming, service, objective, verdict)
                {
                    pass.ask(self.question_on_miss(shortcoming, product, &spec.name, miss, objective));
                    asked.insert((&spec.base, &shortcoming.behavior));
                }
            }
        }
    }

    /// Builds the question on a shortcoming of `product` that could cause a miss.
    fn question_on_miss(
        &self,
        shortcoming: &ProfileLimit,
        product: &str,
        service: &str,
        miss: PossibleMiss,
        objective: &CompiledObjective,
    ) -> OpenQuestion {
        let Some(key) = shortcoming.keys.first() else {
            let message = may_do_worse(service, &miss.when, &shortcoming.behavior);
            return model_limits::question(message, Vec::new(), objective.key("accepts"));
        };
        let key = self.evidence.design.service_path(service, key);
        let advice = shortcoming.advice.as_ref().expect("a limit with a key says what to write");
        // The question shows no figure if there is no bound: for an annual objective, or for a wait for an operator.
        let otherwise = (miss.value.is_finite() && !objective.is_annual())
            .then(|| objective.value_under_other_assumption(miss.value, None));
        let details = ProductLimit {
            product: product.into(),
            when: miss.when,
            message: shortcoming.behavior.clone(),
            advice: advice.clone(),
            source: shortcoming.source.clone(),
        };
        let open_question = question(details, vec![service.into()], key, otherwise);
        if shortcoming.answers.is_empty() {
            return open_question;
        }
        with_values(open_question, shortcoming.answers.clone(), advice)
    }

    /// Returns whether the file says that degraded service meets an RTO. The RTO then does not depend on how long the
    /// work of a failover takes.
    fn is_met_when_degraded(&self, objective: &CompiledObjective) -> bool {
        let design = self.evidence.design;
        let Objective::Rto(rto) = objective.objective else { return false };
        let feature = rto.of_list.first().and_then(|name| design.scenario.features.get(&**name));
        let states_level = rto.level == ServedAt::Limited && design.states(&objective.key("level"));
        states_level || feature.is_some_and(|feature| feature.works_in_limited_mode)
    }

    /// Returns whether the file states one of the keys that settle a shortcoming, and does not mark that key as a
    /// guess.
    fn is_settled(&self, shortcoming: &ProfileLimit, service: &str) -> bool {
        let design = self.evidence.design;
        // `failover.takes` is the time of the whole failover, so it replaces the keys for detection and promotion.
        let states_failover_time =
            design.scenario.services[service].failover.as_ref().is_some_and(|group| group.takes.is_some());
        shortcoming.keys.iter().any(|key| {
            let is_part_of_failover_time =
                states_failover_time && ["failover.promotion.duration", "failover.detect"].contains(&key.as_str());
            let key = if is_part_of_failover_time { "failover.takes" } else { key };
            let path = design.service_path(service, key);
            design.states(&format!("services.{service}.{key}")) && design.guessed().all(|guess| guess.path != path)
        })
    }

    /// Returns whether the shortcoming belongs to a scheduler that is itself a guess. That guess is a condition
    /// already, so no question is needed.
    fn is_of_guessed_product(&self, shortcoming: &ProfileLimit, service: &str) -> bool {
        let design = self.evidence.design;
        let scheduler = design.service_path(service, "reschedule");
        shortcoming.keys.iter().any(|key| key.starts_with("reschedule."))
            && design.guessed().any(|guess| guess.path == scheduler)
    }

    /// Returns the first covered failure in which a shortcoming applies, and could make the objective miss.
    fn first_miss(
        &mut self,
        shortcoming: &ProfileLimit,
        service: Service,
        objective: &CompiledObjective,
        verdict: &Verdict,
    ) -> Option<PossibleMiss> {
        for (position, (case, record)) in self.evidence.failures().enumerate() {
            let is_covered =
                counts_for(objective, case, record) || (objective.is_annual() && case.disruption.is_maintenance());
            if is_covered
                && let Some(value) = self.figure_with_harm(shortcoming.harm, service, objective, verdict, case, record)
                && value > objective.limit()
                && self.situations_in(position, case).contains(&(service, shortcoming.situation))
            {
                return Some(PossibleMiss { when: case.disruption.label(), value });
            }
        }
        None
    }

    /// Returns the figure that an objective would have after a failure with the added `harm`, or `None` if that harm
    /// does not affect this kind of objective.
    fn figure_with_harm(
        &self,
        harm: Harm,
        service: Service,
        objective: &CompiledObjective,
        verdict: &Verdict,
        case: &Case,
        record: &TrialRecord,
    ) -> Option<f64> {
        let system = self.evidence.system();
        match harm {
            Harm::DataLoss(seconds) if objective.limits_data_loss() => Some(seconds),
            Harm::Delay(seconds) if objective.limits_recovery() => {
                let judged = verdict.failures.iter().find(|failure| failure.when == case.disruption.name);
                Some(judged.map_or_else(|| objective.measure(record, system), |judged| judged.value) + seconds)
            }
            Harm::Delay(seconds) if objective.limits_downtime() && seconds.is_infinite() => Some(seconds),
            Harm::Load(share) if objective.utilization_of(service, system).is_some() => {
                Some(record.offered_peak(service as usize) / system.service(service).capacity * (1.0 + share))
            }
            _ => None,
        }
    }

    /// Returns the situations that occur in a case. The first call for a case runs an extra trial to observe them.
    fn situations_in(&mut self, position: usize, case: &Case) -> &BTreeSet<(Service, Situation)> {
        if !self.situations.contains_key(&position) {
            let system = self.evidence.system();
            let mut observer = Situations::new(self.profiles.keys().copied(), self.evidence.study.scenario, system);
            self.evidence.run_extra_trials(|study| {
                study.simulate(
                    &mut Trial::new(system),
                    case,
                    RandomSource::Expected,
                    TrialDetail::Observed(&mut observer),
                );
            });
            self.situations.insert(position, observer.seen);
        }
        &self.situations[&position]
    }
}
