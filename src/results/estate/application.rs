//! Gives each application one result, from all the RTOs and RPOs that name it.
//!
//! An application's RTO and RPO are its *targets*. A verdict is *conditional* if something unconfirmed could reverse
//! it, such as a guessed value or a *questioned cell*, which the import of the list may have misread. A pass that rests
//! on such a thing is withheld, and the application is called *unproven*. `state.rs` then assigns the colors.

use super::color::{ApplicationState, Reservation};
use super::main_wait::MainWait;
use super::topics::may_affect;
use crate::ServiceFigure;
use crate::figure::amount::{hours, hours_beside, readable};
use crate::objective::note::{MarkedUntested, MissedInTest, Unproven};
use crate::report::declared::Declared;
use crate::report::evidence::is_same_service;
use crate::report::subjects::implied_applications;
use crate::{Figure, Held, Metric, Report, Verdict};
use hadr_core::phrase::one_line;
use hadr_scenario::without_place;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The keys of the details that identify an application and give its last test.
pub const BYLINE: [&str; 3] = ["id", "owner", "last_test"];
/// The key of the detail by which an import marks a failed test, whatever words the list uses for that.
pub const FAILED_TEST: &str = "test_failed";
/// The keys of the details that describe the last real test.
pub const TEST_DETAILS: [&str; 4] = ["test_result", "test_recovery_time", "test_data_loss", "test_date"];

/// The result of one application: its targets, its verdict and its worst disaster.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Application {
    /// The name of the application's service.
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
    pub tier: Option<u32>,
    /// The worse of the verdicts on its RTO and its RPO, or `None` if it has neither.
    pub verdict: Option<Held>,
    /// Whether something unconfirmed could reverse that verdict.
    pub is_conditional: bool,
    pub state: ApplicationState,
    /// The reason why its state is amber.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reservation: Option<Reservation>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rto: Option<TargetResult>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rpo: Option<TargetResult>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub main_wait: Option<MainWait>,
    /// Its recovery time in its worst failure, in seconds. An application in a list has one even without an RTO.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery_time: Option<f64>,
    /// Its recovery time in each failure for which that is known, by the name of the failure. It is 0 if the failure
    /// does not interrupt it.
    #[serde(skip)]
    pub(super) recovery_times: BTreeMap<String, f64>,
    /// The name of its worst disaster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disaster: Option<String>,
    /// The title of the site of that disaster, if several sites are lost in turn.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub site: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss_per_hour: Option<f64>,
    /// Its loss per hour times its recovery time, in the currency of the headline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss: Option<f64>,
}

/// The result of an application against its RTO or its RPO. If several such objectives name the application, this is
/// the one with the worst verdict, and among those the strictest.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct TargetResult {
    /// The name of the objective.
    pub objective: String,
    /// The target in seconds, or `None` if an import could not read it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<f64>,
    /// The recovery time or the data loss in seconds, or `None` if the target is untested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<f64>,
    pub verdict: Held,
    pub is_conditional: bool,
    pub state: ApplicationState,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reservation: Option<Reservation>,
    /// Whether the value depends on how the import has read a questioned cell.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_questioned: bool,
    /// Whether an infinite data loss is a lag without bound, and not the loss of all data.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_unbounded_lag: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_untested: Option<String>,
    /// The figure that the last real test measured, if that is above the limit. It then decides the verdict.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub evidence: Option<f64>,
}

/// Returns the applications, sorted by name, with the results of their targets. Their states, disasters and losses are
/// not yet set.
pub(super) fn collect(report: &Report, declared: &Declared, objectives: &[&Verdict]) -> Vec<Application> {
    let mut by_name: BTreeMap<String, Application> = BTreeMap::new();
    for objective in objectives {
        let mut figures = objective.services.clone();
        // Restore the simulated pass of an unproven service. `state.rs` starts from that verdict, and withholds it
        // again.
        for figure in &mut figures {
            if unproven_services(objective).any(|name| name == figure.service) {
                figure.verdict = Held::Met;
            }
        }
        for service in declared.untested.get(&objective.name).into_iter().flatten() {
            figures.push(ServiceFigure { service: service.clone(), value: 0.0, verdict: Held::Untested });
        }
        for figure in figures {
            let result = TargetResult::new(report, declared, objective, &figure);
            let Application { rto, rpo, .. } = by_name.entry(figure.service).or_default();
            let target = if objective.metric == Metric::DataLost { rpo } else { rto };
            *target = Some(result.worse(target.take()));
        }
    }
    if by_name.is_empty() && declared.applications.is_empty() {
        return Vec::new();
    }

    let named: BTreeSet<String> = by_name.keys().cloned().collect();
    for service in implied_applications(report, declared).into_iter().filter(|service| !named.contains(*service)) {
        by_name.entry(without_place(service).into()).or_default();
    }
    let mut applications = Vec::new();
    for (name, mut application) in by_name {
        application.tier = declared.tiers.get(&name).copied();
        application.title = declared.titles.get(&name).cloned();
        application.details = declared.details.get(&name).cloned().unwrap_or_default();
        application.name = name;
        application.complete(report);
        applications.push(application);
    }
    applications
}

/// Whether the conditions of an objective also hold for one of its services.
///
/// If the objective is missed, a study finds the conditions only for the worst service. If it passes, or would pass but
/// for unproven services, they hold for all services. Any other inconclusive verdict has no conditions.
pub(super) fn shares_conditions(objective: &Verdict, figure: &ServiceFigure) -> bool {
    if objective.has_miss() {
        return figure.value >= objective.value;
    }
    objective.verdict == Held::Met || unproven_services(objective).next().is_some()
}

/// Returns the services whose passes were withheld because they rest on a guess or a questioned cell.
fn unproven_services(objective: &Verdict) -> impl Iterator<Item = String> {
    objective.read_notes().flat_map(|note: Unproven| note.services)
}

impl Application {
    /// Returns its title, or its name if it has none.
    pub fn label(&self) -> &str {
        self.title.as_ref().unwrap_or(&self.name)
    }

    /// Returns one of [`Self::details`], or an empty text if it is missing. The key `last_test` joins all details of
    /// the test: `Fail, 11 h, 2026-10-12`.
    pub fn detail(&self, key: &str) -> String {
        let stated = |key: &str| self.details.get(key).cloned();
        if key != "last_test" {
            return stated(key).unwrap_or_default();
        }
        let [result, time, loss, date] = TEST_DETAILS.map(stated);
        let [time, loss] = [time, loss].map(|measured| measured.as_deref().map(readable));
        let parts = [stated(key), result, time, loss.map(|loss| format!("lost {loss}")), date];
        Vec::from_iter(parts.into_iter().flatten()).join(", ")
    }

    /// Returns its ID, its owner and its last test in one line, without those that are missing.
    pub fn byline(&self) -> String {
        let [id, owner, test] = BYLINE.map(|key| self.detail(key));
        let mut parts = vec![id, owner, if test.is_empty() { test } else { format!("last test: {test}") }];
        parts.retain(|part| !part.is_empty());
        one_line(&parts.join(" · "))
    }

    /// Whether its last real test failed, either by the stated result or by a measured figure above a target.
    pub fn has_failed_test(&self) -> bool {
        let is_stated =
            self.details.contains_key(FAILED_TEST) || self.detail("test_result").to_lowercase().starts_with("fail");
        is_stated || self.targets().any(|target| target.evidence.is_some())
    }

    /// Whether it meets its targets only with a guess or a questioned cell.
    pub fn is_unproven(&self) -> bool {
        self.verdict == Some(Held::Undecided)
            && self.targets().all(|target| target.verdict != Held::Undecided || target.passes())
    }

    /// Whether it meets its targets, even if only with a guess or a questioned cell.
    pub fn passes(&self) -> bool {
        self.verdict == Some(Held::Met) || self.is_unproven()
    }

    /// Whether it misses its RTO.
    pub fn is_late(&self) -> bool {
        self.rto.as_ref().is_some_and(|rto| rto.verdict == Held::Missed)
    }

    /// Whether it misses its RPO.
    pub fn loses_too_much(&self) -> bool {
        self.rpo.as_ref().is_some_and(|rpo| rpo.verdict == Held::Missed)
    }

    /// Whether the headline counts it as late: it misses its RTO whatever the guesses are, or because it waits for a
    /// team whose size is stated.
    pub fn counts_as_late(&self) -> bool {
        let is_certain = |rto: &TargetResult| matches!(rto.reservation, None | Some(Reservation::Queue { .. }));
        self.is_late() && self.rto.as_ref().is_some_and(is_certain)
    }

    /// Whether the headline counts it as losing data: it misses its RPO whatever the guesses are.
    pub fn counts_as_losing(&self) -> bool {
        self.rpo.as_ref().is_some_and(|rpo| rpo.state == ApplicationState::Red)
    }

    /// Whether it misses a target, but might meet it once the open questions are answered.
    pub fn is_at_risk(&self) -> bool {
        self.verdict == Some(Held::Missed) && !self.counts_as_late() && !self.counts_as_losing()
    }

    /// Whether it would count as a miss if the reading of its list were confirmed.
    pub fn is_likely_miss(&self) -> bool {
        self.reservation == Some(Reservation::UnconfirmedMiss)
    }

    pub fn targets(&self) -> impl Iterator<Item = &TargetResult> {
        self.rto.iter().chain(&self.rpo)
    }

    /// Formats the RTO and the recovery time, in hours and days. A missing value is an empty text.
    pub fn rto_texts(&self) -> [String; 2] {
        match &self.rto {
            Some(rto) => rto.texts("never"),
            None => [String::new(), self.recovery_time.map_or_default(hours)],
        }
    }

    /// Formats the RPO and the data loss, in hours and days. Both are empty without an RPO.
    pub fn rpo_texts(&self) -> [String; 2] {
        let Some(rpo) = &self.rpo else { return Default::default() };
        rpo.texts(if rpo.is_unbounded_lag { "unbounded" } else { "all data" })
    }

    /// Derives the verdict, whether it is conditional, and the main wait from the results of the targets.
    fn complete(&mut self, report: &Report) {
        self.verdict = Held::worst(self.targets().map(|target| target.verdict));
        // A pass needs both targets, so it is conditional if either is. A miss is certain if any target is certainly
        // missed.
        self.is_conditional = match self.verdict {
            Some(Held::Met) => self.targets().any(|target| target.is_conditional),
            Some(Held::Missed) => self.targets().all(|target| target.verdict != Held::Missed || target.is_conditional),
            _ => false,
        };
        if let Some(TargetResult { objective, value: Some(recovery_time), .. }) = &self.rto {
            self.main_wait = MainWait::of(report, &self.name, objective, *recovery_time);
        }
    }
}

impl TargetResult {
    /// Whether the target is missed, but might be met once the open questions are answered.
    pub fn is_at_risk(&self) -> bool {
        self.verdict == Held::Missed
            && matches!(
                self.reservation,
                Some(Reservation::UnconfirmedMiss | Reservation::Question | Reservation::Guesses)
            )
    }

    /// Whether its value is within its limit, but only with a guess or a questioned cell.
    pub fn is_unproven(&self) -> bool {
        self.verdict == Held::Undecided && self.reservation != Some(Reservation::Inconclusive)
    }

    /// Whether the target is met, even if only with a guess or a questioned cell.
    pub fn passes(&self) -> bool {
        self.verdict == Held::Met || self.is_unproven()
    }

    /// Creates the result of one service, whose `figure` is among those of `objective`. Its state is not yet set.
    fn new(report: &Report, declared: &Declared, objective: &Verdict, figure: &ServiceFigure) -> Self {
        let why_untested = objective.read_notes().next().map(|note: MarkedUntested| note.reason);
        let has_any_failed_test = objective.has_note::<MissedInTest>();
        let mut tests = objective.read_notes::<MissedInTest>();
        let evidence = tests.find(|test| is_same_service(&figure.service, &test.subject)).map(|test| test.measured);
        let is_conditional = if evidence.is_some() {
            // No guess can reverse a miss in a real test.
            false
        } else if !has_any_failed_test && objective.conditions.is_some() && shares_conditions(objective, figure) {
            report.is_conditional(objective)
        } else {
            // No study has found the conditions of this service, so any guess that may affect it counts as one.
            matches!(figure.verdict, Held::Met | Held::Missed)
                && declared.guesses.iter().any(|guess| may_affect(guess, objective, &figure.service))
        };
        let is_own_unbounded_lag =
            |judged: Figure| judged.is_unbounded_lag() && judged.id.of.as_ref() == Some(&figure.service);
        let is_simulated = figure.verdict != Held::Untested && why_untested.is_none();
        Self {
            objective: objective.name.clone(),
            limit: report.stated_limit(objective),
            value: if is_simulated { Some(figure.value) } else { None },
            verdict: figure.verdict,
            is_conditional,
            state: ApplicationState::Grey,
            reservation: None,
            is_questioned: false,
            is_unbounded_lag: objective.judged(&[]).is_some_and(is_own_unbounded_lag),
            why_untested,
            evidence,
        }
    }

    /// Returns the worse of two results for the same application. A pass is conditional if either result is, and a
    /// result without a limit takes that of the other.
    fn worse(self, other: Option<Self>) -> Self {
        let Some(other) = other else { return self };
        let has_condition = self.is_conditional || other.is_conditional;
        let rank = |target: &Self| (target.verdict.rank(), target.limit, target.objective.clone());
        let limit = self.limit.into_iter().chain(other.limit).reduce(f64::min);
        let mut worse = if rank(&self) < rank(&other) { self } else { other };
        worse.is_conditional |= worse.verdict == Held::Met && has_condition;
        worse.limit = worse.limit.or(limit);
        worse
    }

    /// Formats the limit and the value. An infinite value is shown as `infinite_text`.
    fn texts(&self, infinite_text: &str) -> [String; 2] {
        let result: String = match self.value {
            None => "not judged".into(),
            Some(f64::INFINITY) => infinite_text.into(),
            Some(value) => hours_beside(value, self.limit.unwrap_or(f64::INFINITY)),
        };
        let mark = if self.is_questioned && self.value.is_some() { "?" } else { "" };
        [self.limit.map_or("n/a".into(), hours), result + mark]
    }
}
