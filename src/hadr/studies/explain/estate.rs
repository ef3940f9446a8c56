//! Searches for plans that leave fewer applications of an estate late.
//!
//! One trial of a deciding failure gives the recovery time of every application, so a remedy is probed once for all
//! objectives. Backup intervals follow from the RPOs, and need no probe.

use super::examiner::Examiner;
use super::search::{built, deciding_case, is_reliable};
use crate::fix::{Plan, Remedy, estate};
use crate::model::Model;
use crate::studies::event::Event;
use hadr_core::ordering::SharedSort;
use hadr_results::estate::{Application, applications};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::{Metric, Report, Verdict};
use hadr_scenario::model::serialize::scenario_digest;
use hadr_study::Times;
use std::collections::{BTreeMap, BTreeSet};

type Names = BTreeSet<String>;

pub(super) struct Candidate {
    pub plan: Plan,
    /// How many applications its probes leave with a missed RTO or RPO.
    pub late: usize,
}

/// The plans that help with some `missed` objectives: each remedy alone, and all together if that is better.
/// The best comes first, and of equals the cheapest.
pub(super) fn candidates(model: &Model, report: &Report, missed: &[&Verdict], examiner: &Examiner) -> Vec<Candidate> {
    let all = applications(report);
    let is_asked = |objective: &str| missed.iter().any(|verdict| verdict.name == objective);
    let late: Names = all.iter().filter(|one| one.is_late()).map(|one| one.name.clone()).collect();
    let mut losing: Vec<&Application> = all.iter().filter(|one| one.loses_too_much()).collect();
    let mut with_loss: Names = losing.iter().map(|one| one.name.clone()).collect();
    losing.retain(|one| one.rpo.as_ref().is_some_and(|rpo| is_asked(&rpo.objective)));

    let mut found = Vec::new();
    let mut together = (Plan::default(), late.clone());
    if let Some(mut search) = Search::new(model, report, &all, missed, examiner) {
        for group in estate::for_recovery(model.design()) {
            if let Some((plan, late)) = search.improved(&Plan::default(), &group) {
                found.push(Candidate { plan, late: late.union(&with_loss).count() });
            }
            together = search.improved(&together.0, &group).unwrap_or(together);
        }
    }
    let (backups, protected) = estate::backups(model.design(), &losing);
    if let Some(plan) = Plan::default().with(&backups) {
        with_loss.retain(|name| !protected.contains(&name.as_str()));
        found.push(Candidate { plan, late: late.union(&with_loss).count() });
        together.0.remedies.push(backups);
    }
    let together = Candidate { plan: together.0, late: together.1.union(&with_loss).count() };
    if together.plan.remedies.len() > 1 && found.iter().all(|alone| together.late < alone.late) {
        found.push(together);
    }
    found.shared_sort_by_key(|candidate| candidate.late);
    found
}

struct Search<'a> {
    model: &'a Model,
    examiner: &'a Examiner<'a>,
    /// The first missed RTO, for the reports of progress.
    objective: &'a str,
    /// The failures that decide the missed RTOs.
    cases: BTreeSet<&'a str>,
    /// The late applications of other objectives than those that are asked for. Helping them is no gain.
    others: Names,
    times: Times,
    /// By the digest of a design: its late applications; none if a trial went wrong.
    probes: BTreeMap<String, Option<Names>>,
    /// By the settings of a plan: that digest. Reading a long list again takes as long as its trial.
    digests: BTreeMap<Vec<String>, String>,
}

impl<'a> Search<'a> {
    /// None if no RTO is among the `missed`.
    fn new(
        model: &'a Model,
        report: &'a Report,
        all: &[Application],
        missed: &[&'a Verdict],
        examiner: &'a Examiner<'a>,
    ) -> Option<Self> {
        let is_rto = |verdict: &&Verdict| verdict.metric == Metric::TimeToRecover && !verdict.services.is_empty();
        let objective = &missed.iter().copied().find(is_rto)?.name;
        let rtos = || report.objectives.iter().filter(is_rto);
        let mut cases: BTreeSet<&str> = rtos().filter_map(deciding_case).collect();
        // The applications of one objective can have different worst disasters.
        if model.design().scenario.is_list() {
            for failure in rtos().flat_map(|rto| &rto.failures) {
                let usual = FailureName(&failure.when).usual();
                if cases.iter().all(|case| FailureName(case).usual() != usual) {
                    cases.insert(usual);
                }
            }
        }
        let mut late = all.iter().filter(|one| one.is_late());
        let is_asked = |one: &Application| {
            // `missed` may judge only the service that was asked for.
            let whole = missed.iter().filter_map(|verdict| report.objective(&verdict.name));
            whole.flat_map(|verdict| &verdict.services).any(|figure| figure.service == one.name)
        };
        let others = late.clone().filter(|one| !is_asked(one)).map(|one| one.name.clone()).collect();
        let mut search = Self {
            model,
            examiner,
            objective,
            cases,
            others,
            times: Times::Mean,
            probes: BTreeMap::new(),
            digests: BTreeMap::new(),
        };
        let with_mean_times = search.late(&Plan::default())?;
        if !late.all(|one| with_mean_times.contains(&one.name)) {
            search.times = Times::Random;
            search.probes.clear();
        }
        Some(search)
    }

    /// Adds the mildest edits of some remedies that do as well as their strongest, and returns who is then late. None
    /// if they do not help.
    fn improved(&mut self, plan: &Plan, group: &[Remedy]) -> Option<(Plan, Names)> {
        let before = self.count(plan).filter(|count| *count > 0)?;
        let strongest = group.iter().fold(plan.clone(), |plan, remedy| plan.with(remedy).unwrap_or(plan));
        let fewest = self.count(&strongest).filter(|count| *count < before)?;
        let relaxed = strongest.relaxed(&mut |milder| self.count(milder).is_some_and(|count| count <= fewest));
        let late = self.late(&relaxed)?;
        Some((relaxed, late))
    }

    fn count(&mut self, plan: &Plan) -> Option<usize> {
        Some(self.late(plan)?.difference(&self.others).count())
    }

    fn late(&mut self, plan: &Plan) -> Option<Names> {
        if self.examiner.is_stopped() {
            return None;
        }
        let settings = Vec::from_iter(plan.settings_for(self.model.design()).iter().map(ToString::to_string));
        if let Some(late) = self.digests.get(&settings).and_then(|digest| self.probes.get(digest)) {
            return late.clone();
        }
        let model = built(self.model, plan)?;
        let digest = scenario_digest(&model.design().scenario);
        self.digests.insert(settings, digest.clone());
        if !self.probes.contains_key(&digest) {
            (self.examiner.on_event)(Event::FixSearch { objective: self.objective, tried: self.probes.len() });
            self.probes.insert(digest.clone(), self.probe(&model));
        }
        self.probes[&digest].clone()
    }

    fn probe(&self, model: &Model) -> Option<Names> {
        let mut late = Names::new();
        for case in &self.cases {
            let report = self.examiner.screen_rtos(model.design(), case, self.times).into_report();
            if !is_reliable(&report) || report.losses.is_empty() {
                return None;
            }
            late.extend(applications(&report).into_iter().filter(Application::is_late).map(|one| one.name));
        }
        Some(late)
    }
}
