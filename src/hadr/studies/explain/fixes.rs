//! Chooses the fixes of a missed objective, and confirms each with a full run.
//!
//! A *remedy* is one idea for a change, such as more instances, and a *plan* combines up to three remedies. The search
//! makes several *passes*, from the smallest kind of change ([`Means`]) to the largest. It tests plans with cheap
//! *probes*. A plan that succeeds becomes a *fix* only if a full run meets the objective, and makes nothing else worse.
//!
//! An *estate* is a list of many applications. It also gets fixes that help many of them at once.

use super::estate;
use super::examiner::Examiner;
use super::resources::resources;
use super::search::{FixSearch, PassScope, edited, has_new_overload, is_reliable, with_plan_applied};
use super::side_effects::{given_up_services, has_side_effect};
use crate::fix::{FixPlan, Means, assumed_values, changes_premises, hunks, lost_majorities};
use crate::model::{Model, is_same};
use crate::studies::baseline::{Baseline, omissions};
use crate::studies::event::Event;
use hadr_core::lists::{UniqueList, distinct};
use hadr_core::phrase::some_of;
use hadr_core::shell::{design_options, shell_file};
use hadr_record::inventory_of;
use hadr_results::estate::{Application, applications, is_estate, saved_loss};
use hadr_results::studies::explanation::{Fix, Hunk};
use hadr_results::{Held, Inventory, Report, Verdict};
use hadr_scenario::edit::Source;
use hadr_scenario::edit::difference::changed_paths;
use hadr_scenario::model::serialize::scenario_digest;
use hadr_scenario::{Design, Setting, without_place};
use hadr_sim::system::System;
use hadr_study::Times;
use std::collections::BTreeMap;
use std::rc::Rc;

/// The maximum number of remedies in one fix.
const DEPTH: usize = 3;
const ALL: &[Means] = &[Means::Setting, Means::Addition, Means::Place, Means::Requirement, Means::Conditional];
/// The passes of a search, in order. The *kind* of a pass is the last of the means in its [`PassScope::first`]. Once a fix
/// has been found, a later pass looks only for an alternative of its own kind.
const PASSES: [PassScope; 6] = [
    PassScope { first: &[Means::Setting], further: &[], depth: 1 },
    PassScope { first: &[Means::Setting, Means::Addition], further: &[Means::Setting, Means::Addition], depth: DEPTH },
    PassScope { first: &[Means::Place], further: &[Means::Setting, Means::Addition, Means::Place], depth: DEPTH },
    PassScope { first: &[Means::Requirement], further: &[], depth: 1 },
    PassScope { first: &[Means::Conditional], further: &[], depth: 1 },
    PassScope { first: ALL, further: ALL, depth: DEPTH },
];

/// The results of the full run of a changed design that are needed to accept and describe a fix.
#[derive(Clone)]
struct FullRun {
    /// The verdicts as they would be if all guesses were confirmed. The search needs these to tell an unproven pass
    /// from a miss.
    verdicts: Vec<Verdict>,
    /// The verdicts as a run shows them.
    shown: Vec<Verdict>,
    inventory: Inventory,
    /// The applications, which are empty unless the design is an estate.
    applications: Vec<Application>,
    /// Whether the change makes the verdict on some other application worse.
    is_trade_off: bool,
    /// The failures that the change adds, and that exceed the limit of an objective which does not name them.
    uncovered: Vec<String>,
}

/// The state of the search for the fixes of one objective.
struct FoundFixes<'f> {
    /// The designs of the fixes so far.
    designs: Vec<Model>,
    /// The kind of the last pass that has found a fix.
    last_kind: Option<Means>,
    /// The number of [`PASSES`] that are done.
    passes_done: usize,
    on_fix: &'f mut dyn FnMut(Fix),
}

impl FoundFixes<'_> {
    fn add(&mut self, design: Model, fix: Fix) {
        self.designs.push(design);
        (self.on_fix)(fix);
    }
}

/// A confirmed fix for the whole estate.
#[derive(Clone)]
struct EstatePlan {
    plan: FixPlan,
    /// The model with the edits of the plan.
    model: Model,
}

/// Finds the fixes of the objectives of one model, and caches the full runs that confirm them.
pub(super) struct Fixer<'a> {
    model: &'a Model,
    /// The full run of the unchanged design.
    report: Rc<Report>,
    examiner: &'a Examiner<'a>,
    /// The full run of each changed design, keyed by its digest. The value is `None` if the change makes something
    /// worse.
    confirmed: BTreeMap<String, Option<FullRun>>,
    is_estate: bool,
    /// The confirmed fixes for the whole estate, the simplest first.
    estate_plans: Vec<EstatePlan>,
    /// Whether a design counts as a fix even if an open question keeps it from passing.
    allows_questions: bool,
}

impl<'a> Fixer<'a> {
    pub fn new(model: &'a Model, report: Report, examiner: &'a Examiner<'a>) -> Self {
        let is_estate = is_estate(&report);
        Self {
            model,
            report: Rc::new(report),
            examiner,
            confirmed: BTreeMap::new(),
            is_estate,
            estate_plans: Vec::new(),
            allows_questions: false,
        }
    }

    /// Returns the fixes that [`Self::find_for_estate`] would try to confirm, with the figures of mean times.
    pub fn candidates_for_estate(&self, missed: &[&Verdict]) -> Vec<Fix> {
        let mut fixes = Vec::new();
        for estate::Candidate { plan, .. } in estate::candidates(self.model, &self.report, missed, self.examiner) {
            let Some(model) = with_plan_applied(self.model, &plan) else { continue };
            let report = self.examiner.screen_services(model.design()).into_report();
            if let Some(outcome) = self.outcome_of(&report, &report, false) {
                fixes.push(self.describe(&model, &plan, outcome, None));
            }
        }
        sort_by_saved_loss(&mut fixes);
        fixes
    }

    /// Finds the fixes with which an estate misses fewer targets, and gives each to `on_fix`. They come in the order of
    /// the loss that they save or, if no loss is stated, of the number of applications that remain late.
    pub fn find_for_estate(&mut self, missed: &[&Verdict], on_fix: &mut dyn FnMut(Fix)) {
        let misses_before = missed_targets(&applications(&self.report));
        let candidates = estate::candidates(self.model, &self.report, missed, self.examiner);
        for estate::Candidate { plan, late } in &candidates {
            (self.examiner.on_event)(Event::FixCandidate { summary: &plan.summary(), late: *late });
        }
        let mut waiting: Vec<Fix> = Vec::new();
        for (position, estate::Candidate { plan, .. }) in candidates.iter().enumerate() {
            if let Some(model) = with_plan_applied(self.model, plan)
                && let Some(outcome) = self.outcome(model.design())
                && missed_targets(&outcome.applications) < misses_before
            {
                waiting.push(self.describe(&model, plan, outcome, None));
                self.estate_plans.push(EstatePlan { plan: plan.clone(), model });
            }
            // A full run can find more late applications than the probes did, and the next candidate may then be
            // better. So a fix is passed on early only if the next candidate cannot beat it. A fix with a saved loss
            // waits for the final sort.
            let late_with_next = candidates.get(position + 1).map_or(usize::MAX, |candidate| candidate.late);
            waiting.sort_by_key(|fix| fix.late.len());
            waiting
                .extract_if(.., |fix| fix.late.len() <= late_with_next && fix.saved_loss.is_none())
                .for_each(&mut *on_fix);
        }
        sort_by_saved_loss(&mut waiting);
        waiting.into_iter().for_each(on_fix);
        self.estate_plans.sort_by_key(|confirmed| confirmed.plan.remedies.len());
    }

    /// Finds the fixes of one objective, and gives each to `on_fix` as soon as it is confirmed. These are the first fix
    /// that is found, and an alternative of a later kind that needs only a single remedy.
    ///
    /// A change that leaves an open question is no pass, so it is proposed only if nothing else is found.
    pub fn find(&mut self, objective: &str, on_fix: &mut dyn FnMut(Fix)) {
        let mut found = FoundFixes { designs: Vec::new(), last_kind: None, passes_done: 0, on_fix };
        let is_stopped_by_question = self.search(objective, &mut found);
        if found.designs.is_empty() && is_stopped_by_question {
            self.allows_questions = true;
            self.search(objective, &mut found);
            self.allows_questions = false;
        }
    }

    /// Runs all passes of the search for one objective. Returns whether some design would have passed, except for an
    /// open question.
    ///
    /// If the objective is missed even with mean times, the probes use mean times, which is faster. They switch to
    /// random trials once a full run rejects one of their plans.
    fn search(&mut self, objective: &str, found: &mut FoundFixes) -> bool {
        let report = Rc::clone(&self.report);
        for times in [Times::Mean, Times::Random] {
            let mut search = FixSearch::new(self.model, &report, objective, self.examiner, times);
            if times == Times::Mean && !search.is_missed_with_mean_times() {
                continue;
            }
            if found.designs.is_empty() {
                found.passes_done = 0;
                self.try_variants(&mut search, objective, found);
                self.try_estate_plans(objective, found);
            }
            while found.passes_done < PASSES.len() && self.run_pass(&mut search, objective, found) {
                found.passes_done += 1;
            }
            if found.passes_done == PASSES.len() {
                break;
            }
        }
        let mut confirmed = self.confirmed.values().flatten().flat_map(|outcome| &outcome.verdicts);
        confirmed.any(|verdict| verdict.name == objective && has_question(verdict))
    }

    /// Adds the cheapest of the file's own variants that meets the objective, if any does.
    fn try_variants(&mut self, search: &mut FixSearch, objective: &str, found: &mut FoundFixes) {
        for variant in self.variants() {
            if search.passes(&variant)
                && let Some(fix) = self.confirm(&variant, objective, &FixPlan::default())
            {
                return found.add(variant, fix);
            }
        }
    }

    /// Adds the simplest fix for the whole estate that meets the objective, if any does.
    fn try_estate_plans(&mut self, objective: &str, found: &mut FoundFixes) {
        for EstatePlan { plan, model } in self.estate_plans.clone() {
            if let Some(fix) = self.confirm(&model, objective, &plan) {
                return found.add(model, fix);
            }
        }
    }

    /// Runs the next pass, unless there are enough fixes. Returns false if probes with mean times have found a plan
    /// that the full run rejects, so that the pass must be repeated with random trials.
    fn run_pass(&mut self, search: &mut FixSearch, objective: &str, found: &mut FoundFixes) -> bool {
        let reach = PASSES[found.passes_done];
        // Usually a second fix is wanted as an alternative. It is not worth further annual estimates, runs of an
        // estate, or the last pass. Nor is a new place a useful alternative to an addition.
        let is_one_enough = search.is_annual()
            || self.is_estate
            || reach.first == ALL
            || (reach.first == [Means::Place] && found.last_kind == Some(Means::Addition));
        let wanted = if is_one_enough { 1 } else { 2 };
        if found.designs.len() >= wanted {
            return true;
        }
        let kind = &reach.first[reach.first.len() - 1..];
        let reach = if found.designs.is_empty() { reach } else { PassScope { first: kind, depth: 1, ..reach } };
        let has_mean_times = search.times == Times::Mean;
        let mut is_misled = false;
        let has_ended = search.run(reach, &mut |model, plan| {
            // The callback returns whether the pass should end.
            if found.designs.iter().any(|other| self.repeats(other.design(), model.design())) {
                return true;
            }
            let Some(fix) = self.confirm(model, objective, plan) else {
                // If only an open question has stopped the plan, mean times are not to blame, since no probe can see
                // such a question.
                is_misled = has_mean_times && !self.leaves_question(model.design(), objective);
                return is_misled;
            };
            found.add(model.clone(), fix);
            true
        });
        if has_ended && !is_misled {
            found.last_kind = Some(kind[0]);
        }
        !is_misled
    }

    /// Returns the variants that face the same demand, failures and objectives as the baseline, the cheapest first.
    fn variants(&self) -> Vec<Model> {
        let baseline = Baseline::new(self.model.design());
        let mut variants = Vec::new();
        for variant in &self.model.designs()[1..] {
            let Some(model) = edited(self.model, &variant.name, &[]) else { continue };
            let design = model.design();
            let is_easier = !baseline.left_out_of(&design.scenario).is_empty()
                || baseline.imposed_on(design).is_some()
                || !baseline.missing_hazards(&design.scenario).is_empty();
            if !is_easier && !changes_premises(self.model.design(), design) {
                variants.push((inventory(design).rank(), model));
            }
        }
        variants.sort_by_key(|(rank, _)| *rank);
        variants.into_iter().map(|(_, model)| model).collect()
    }

    /// Returns whether a later design makes all the changes of an earlier fix, and is no cheaper. It would then be no
    /// real alternative.
    fn repeats(&self, earlier: &Design, later: &Design) -> bool {
        let [known, new] = [earlier, later].map(|design| changed_paths(self.model.design(), Some(design)));
        known.iter().all(|path| new.contains(path)) && inventory(later).rank() >= inventory(earlier).rank()
    }

    /// Returns the result of [`Self::run_in_full`], which is computed only once for each design.
    fn outcome(&mut self, design: &Design) -> Option<FullRun> {
        let digest = scenario_digest(&design.scenario);
        if !self.confirmed.contains_key(&digest) {
            self.confirmed.insert(digest.clone(), self.run_in_full(design));
        }
        self.confirmed[&digest].clone()
    }

    /// Returns whether a design has a second site in use, which the original lacks.
    fn adds_site(&self, design: &Design) -> bool {
        !self.examiner.covers_sites && design.is_judged_on_sites()
    }

    /// Runs a changed design in full. Returns `None` if the change makes something worse. A worse verdict on
    /// applications is allowed, and marks the change as a trade-off.
    fn run_in_full(&self, design: &Design) -> Option<FullRun> {
        let judgment = self.examiner.judge_fix(design);
        let after = judgment.with_guesses_confirmed();
        let mut before = Rc::clone(&self.report);
        if self.adds_site(design) {
            // With a second site, the objectives cover an outage of the first, so the original is judged on it too.
            let mut original = self.model.design().clone();
            original.cover_only_site();
            before = Rc::new(self.examiner.judge_fix(&original).with_guesses_confirmed());
        }
        let worse = worse_verdicts(&before, &after);
        let harms_other_objective = worse.iter().any(|verdict| verdict.services.is_empty());
        if !is_reliable(&after)
            || has_new_overload(&before, &after)
            || harms_other_objective
            || has_side_effect(&before, &after, &given_up_services(&self.model.design().scenario, &design.scenario))
        {
            return None;
        }
        self.outcome_of(&after, judgment.report(), !worse.is_empty())
    }

    /// Extracts what a fix needs from a run. `after` is the report with all guesses confirmed, and `shown` is the
    /// report as the user would see it.
    fn outcome_of(&self, after: &Report, shown: &Report, is_trade_off: bool) -> Option<FullRun> {
        Some(FullRun {
            verdicts: after.objectives.iter().map(Verdict::with_worst_case).collect(),
            shown: shown.objectives.iter().map(Verdict::with_worst_case).collect(),
            inventory: after.inventory.clone()?,
            applications: if self.is_estate { applications(shown) } else { Vec::new() },
            is_trade_off,
            uncovered: self.uncovered_additions(after),
        })
    }

    /// Returns the failures that a change adds, and that exceed the limit of an objective which does not cover them.
    fn uncovered_additions(&self, after: &Report) -> Vec<String> {
        let is_known = |name: &str| self.report.losses.iter().any(|failure| failure.label() == name);
        distinct(omissions(after).into_iter().map(|omission| omission.failure).filter(|failure| !is_known(failure)))
    }

    /// Returns the fix if a full run meets the objective. `fixed` is a variant, or the model with the edits of `plan`.
    fn confirm(&mut self, fixed: &Model, objective: &str, plan: &FixPlan) -> Option<Fix> {
        let outcome = self.outcome(fixed.design())?;
        let verdict = outcome.verdicts.iter().find(|verdict| verdict.name == objective)?;
        let is_met = verdict.verdict == Held::Met || (self.allows_questions && has_question(verdict));
        (is_met && !outcome.is_trade_off).then(|| self.describe(fixed, plan, outcome, Some(objective)))
    }

    /// Returns whether the full run of a design meets the objective but for an open question.
    fn leaves_question(&mut self, design: &Design, objective: &str) -> bool {
        let Some(outcome) = self.outcome(design) else { return false };
        outcome.verdicts.iter().any(|verdict| verdict.name == objective && has_question(verdict))
    }

    /// Describes a confirmed plan as a fix. Its caveats include the open questions of the `objective` or, without one,
    /// of all objectives that were missed.
    fn describe(&self, fixed: &Model, plan: &FixPlan, outcome: FullRun, objective: Option<&str>) -> Fix {
        let design = fixed.design();
        let FullRun { shown: objectives, inventory, applications, uncovered, .. } = outcome;
        let price = |inventory: &Inventory| inventory.cost.as_ref().map(|cost| cost.infrastructure);
        let old_price = self.report.inventory.as_ref().and_then(price).unwrap_or(0.0);
        let original = self.model.design();
        let settings = plan.settings_for(original);
        let mut caveats = plan.caveats(original);
        caveats.extend(self.inherited_edits(design, &settings));
        caveats.extend(lost_majorities(original, design));
        let after = |name: &str| objectives.iter().find(|verdict| verdict.name == name);
        if !settings.is_empty() {
            let reason = objective.and_then(|name| after(name)?.reason.as_ref());
            caveats.extend(assumed_values(original, design, &settings, reason));
        }
        let is_targeted = |old: &&Verdict| objective.map_or(old.verdict == Held::Missed, |name| name == old.name);
        let targeted = self.report.objectives.iter().filter(is_targeted).filter_map(|old| after(&old.name));
        // Guesses need no caveat, since the reason already says which values are guessed.
        for condition in targeted.flat_map(Verdict::known_conditions).filter(|condition| !condition.is_guess()) {
            caveats.push_new(format!("open question: {}", condition.text));
        }
        if !uncovered.is_empty() {
            caveats.push(format!("not covered, and above the limit: {}", uncovered.join(", ")));
        }
        if self.adds_site(design) {
            caveats.push("with a second site in use, the objectives cover site outages too".into());
        }
        let variant = (design.name != original.name).then(|| design.name.clone());
        let late = applications.iter().filter(|application| application.verdict == Some(Held::Missed));
        Fix {
            summary: variant.as_ref().map_or_else(|| plan.summary(), |name| format!("Use the variant \"{name}\"")),
            variant,
            is_requirement: plan.is_requirement(),
            late: late.map(|application| application.name.clone()).collect(),
            saved_loss: saved_loss(&hadr_results::estate::applications(&self.report), &applications),
            applications,
            changes: plan.changes(),
            requirements: plan.requirements(),
            caveats,
            diff: self.diff(fixed, &settings).unwrap_or_default(),
            command: self.command(fixed),
            added_cost: price(&inventory).map(|price| price - old_price),
            only_rearranges: !plan.is_requirement() && resources(original) == resources(design),
            settings,
            objectives,
            inventory,
        }
    }

    /// Returns a caveat if the settings change services that they do not name. That happens when a service is `like` a
    /// changed service, and merges an object of its own with the inherited one.
    fn inherited_edits(&self, fixed: &Design, settings: &[Setting]) -> Option<String> {
        let before = self.model.design();
        let paths: Vec<String> =
            settings.iter().map(|setting| setting.path.replace('"', "").replace('@', ".")).collect();
        let mut inheritors = Vec::new();
        for keys in changed_paths(before, Some(fixed)) {
            let [section, service, ..] = &keys[..] else { continue };
            let name = without_place(service);
            let owner = format!("services.{name}.");
            let inherits = section == "services" && before.is_like_another(name);
            if inherits && !paths.iter().any(|path| path.starts_with(&owner)) {
                inheritors.push(name.to_owned());
            }
        }
        inheritors.dedup();
        if settings.is_empty() || inheritors.is_empty() {
            return None;
        }
        Some(format!("through `like`, this also changes {}", some_of(inheritors, 5)))
    }

    /// Returns the lines of the file that a fix changes. Returns `None` unless the edited text is valid, and gives
    /// exactly the fixed design when it is read with the user's own options.
    fn diff(&self, fixed: &Model, settings: &[Setting]) -> Option<Vec<Hunk>> {
        let before = self.model.yaml()?;
        let mut source = Source::new(self.model.name(), before);
        for setting in settings {
            source = source.with_setting(&fixed.design().name, setting)?;
        }
        let after = source.into_text();
        is_same(self.model.with_yaml(&after).ok()?.design(), fixed.design()).then(|| hunks(before, &after))
    }

    /// Returns the command line that runs the fixed design.
    fn command(&self, fixed: &Model) -> String {
        let variant = match &*fixed.design().name {
            // The baseline has an empty name. It needs no option if the settings are valid for all variants, and
            // otherwise it must be selected by itself.
            "" if fixed.reread(None, fixed.settings()).is_ok() => None,
            "" if fixed.variant("baseline").is_ok_and(|selected| selected.design().name.is_empty()) => Some("baseline"),
            name => Some(name),
        };
        let pairs: Vec<_> =
            fixed.settings().iter().map(|setting| (setting.path.clone(), setting.value.clone())).collect();
        let mut words = vec!["hadr run".into(), shell_file(self.model.name())];
        words.extend(design_options(variant, &pairs));
        let sampling = self.examiner.judge.sampling();
        if let Some(seed) = sampling.seed {
            words.push(format!("--seed {seed}"));
        }
        if let Some(trials) = sampling.trials
            && trials > 0
        {
            words.push(format!("--trials {trials}"));
        }
        words.join(" ")
    }
}

fn has_question(verdict: &Verdict) -> bool {
    verdict.open_questions().next().is_some()
}

fn inventory(design: &Design) -> Inventory {
    inventory_of(&design.scenario, &System::new(&design.scenario))
}

/// Returns the verdicts of `before` that are worse or absent in `after`.
fn worse_verdicts<'r>(before: &'r Report, after: &Report) -> Vec<&'r Verdict> {
    let is_worse = |old: &&Verdict| {
        let new = after.objectives.iter().find(|new| new.name == old.name);
        new.is_none_or(|new| new.verdict.rank() < old.verdict.rank())
    };
    before.objectives.iter().filter(is_worse).collect()
}

/// Sorts fixes by the loss that they save, the greatest first. Without a loss per hour, they keep their order.
fn sort_by_saved_loss(fixes: &mut [Fix]) {
    fixes.sort_by(|a, b| b.saved_loss.unwrap_or(0.0).total_cmp(&a.saved_loss.unwrap_or(0.0)));
}

/// Counts the targets that do not pass. An inconclusive target is no gain over a missed one.
fn missed_targets(applications: &[Application]) -> usize {
    applications.iter().flat_map(Application::targets).filter(|target| !target.passes()).count()
}
