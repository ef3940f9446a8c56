//! Learns from pilot trials, whose results are then discarded, what each kind of branch costs and contributes.
//!
//! For a planned measure of data loss, the losses and their rate per second stand for downtime and unavailability.
//! The pilot goes on in ever larger rounds until it has used a share of the work that the estimate is going to take.

use super::allocation::{Allocation, Source, Spread, Stratum, allocate};
use super::branching::{Origin, copy_work};
use super::classes::{ClassId, Classes, FailureSet, MAX_COUNT, NEGLIGIBLE};
use super::during;
use super::maintenance::DrawnAt;
use super::plan::{Candidate, Plan, Proposal};
use super::sampler::{MIN_TRIALS, MIN_WORK, Sample, Sampler};
use super::shape::Shape;
use super::survey::Survey;
use super::weights::cooldown;
use crate::execution::context::Context;
use crate::record::annual::{Counted, Estimate, Estimates, MeasureId, Window};
use hadr_core::ordering::CollectTree;
use hadr_sim::engine::{Chance, Draw};
use hadr_sim::system::{Component, UserGroup};
use std::collections::{BTreeMap, BTreeSet};

/// The least work in the first round, the fewest rounds, and the trials in each, which may be shortened.
const FIRST_ROUND: f64 = 10_000.0;
const MIN_ROUNDS: u32 = 2;
const ROUND_TRIALS: f64 = 4.0;
/// A round with enough work is divided among more threads: the least work of a trial, and the most trials. None is
/// shorter than so many times the longest failure.
const TASK_WORK: f64 = 20_000.0;
const MAX_TASKS: f64 = 16.0;
const TASK_FAILURES: f64 = 50.0;
/// The pilot's share of the work of the estimate, and its most work unless its first rounds take more.
const SHARE: f64 = 0.2;
const MAX_PILOT: f64 = 400_000.0;
/// The pilot's maximum work with lasting episodes, which only trials of full length can measure.
const MAX_LASTING_PILOT: f64 = 1_000_000.0;
/// The choices for the work of the lasting episodes without their own episodes, over that of the trials.
/// The least is one episode of full length, because a small pilot can miss their harm.
const LASTING_RATIOS: [f64; 9] = [0.5, 0.75, 1.0, 1.5, 2.0, 3.0, 4.0, 6.0, 8.0];
/// In the rounds that measure lasting episodes: their ratio of work, the most other branches, and the fewest trials.
/// With few lasting episodes, their harm would pass for variance of the trials themselves, which no branch reduces.
const MEASURING_LASTING: f64 = 3.0;
const MEASURING_BRANCHES: f64 = 1.0;
const MEASURING_TRIALS: f64 = 2.0;
/// How many times its mean the variance of lasting episodes can be in so few trials.
const LASTING_MARGIN: f64 = 4.0;
/// The least and the greatest work of the branches, over that of the trials themselves.
const MIN_BRANCHES: f64 = 0.25;
const MAX_BRANCHES: f64 = 3.0;
/// The trials that ±10 % takes for each unit of their relative variance: (2.2 / 0.1)², with a margin.
const TRIALS_PER_VARIANCE: f64 = 700.0;
/// A pilot cannot show that the failure of an attempt is harmless, so at least this share of them is split.
const MIN_SPLITS: f64 = 0.05;
/// Plain Monte Carlo must also be cheap, in work times relative variance: ±10 % for 200,000 units. Beyond that, the
/// pilot sees too few outages to compare the methods.
const PLAIN_COST: f64 = 500.0;
/// Plain Monte Carlo is chosen only if this much work leaves nothing of weight unseen.
pub(super) const PLAIN_WORK: f64 = 100_000.0;
/// From this work of a plain trial, the fewest trials take several times the least work of a run.
const LARGE_TRIAL_WORK: f64 = 3.0 * MIN_WORK / MIN_TRIALS as f64;

pub struct Choice {
    pub plan: Plan,
    /// The work of a trial with its branches, over that of a plain trial.
    pub overhead: f64,
    /// Whether plain Monte Carlo reaches the precision with less work.
    pub plain_is_faster: bool,
}

/// The branches of some trials.
#[derive(Default)]
struct Yields {
    /// The moments of these strata are in weighted seconds.
    strata: BTreeMap<Source, Stratum>,
    /// How many episodes the trials themselves had, and how many their lasting episodes.
    episodes: f64,
    nested: f64,
}

impl Yields {
    fn add(&mut self, other: Self) {
        for (source, stratum) in other.strata {
            self.strata.entry(source).or_default().add(&stratum, 1.0);
        }
        self.episodes += other.episodes;
        self.nested += other.nested;
    }

    /// By measure: the sum of the squared contributions of the lasting episodes.
    fn lasting_squares(&self, measures: usize) -> Vec<f64> {
        let mut squares = vec![0.0; measures];
        for (source, stratum) in &self.strata {
            if source.is_lasting() {
                for (&measure, moments) in &stratum.moments {
                    squares[measure] += moments.squares;
                }
            }
        }
        squares
    }
}

/// The results of one round of pilot trials.
struct Round {
    estimates: Estimates,
    yields: Yields,
    /// By measure: the variance that the trials themselves add to the downtime.
    own_squares: Vec<f64>,
}

struct Pilot<'a> {
    sampler: Sampler<'a>,
    survey: &'a Survey,
    strata: BTreeMap<Source, Stratum>,
    /// The lasting episodes have their own budget, because they multiply the work of all the others.
    lasting: BTreeMap<Source, Stratum>,
    /// The work of a plain trial.
    trial_work: f64,
    /// The lists of measures whose mean is reported for equal sites. Empty in a small system, whose branches cost little.
    equal_sites: Vec<Vec<MeasureId>>,
    /// By action: the splits in a trial if all of its attempts are split.
    attempts: BTreeMap<Source, f64>,
    /// All rounds so far: their trials, their simulated seconds and their work.
    trials: u32,
    simulated: f64,
    work: f64,
    /// By measure, in all rounds: the downtime, the variance that the trials themselves add to it, and the variance that
    /// plain trials would have.
    downtime: Vec<f64>,
    own_squares: Vec<f64>,
    plain_squares: Vec<f64>,
}

/// A plan, and what is expected of it.
struct Forecast {
    plan: Plan,
    /// `Budget::ratio`.
    ratio: f64,
    branch_work: f64,
    /// By measure: the relative variance that branches add to a trial.
    variances: Vec<f64>,
    /// The greatest relative variance of a trial.
    widest: f64,
}

/// Of `Pilot::strata` and `Pilot::lasting`.
struct Spreads {
    ordinary: Vec<Spread>,
    lasting: Vec<Spread>,
}

/// One way to divide the work between the trials and their branches.
struct Budget {
    /// The work of the branches that are not lasting, over that of the trials and the lasting episodes.
    ratio: f64,
    allocation: Allocation,
    /// One of `LASTING_RATIOS`, or 0.
    lasting_ratio: f64,
    lasting: Allocation,
    /// The greatest relative variance of a trial.
    widest: f64,
    /// The work of the whole estimate.
    total_work: f64,
    /// The work of a trial times `widest`, which is lower for a more efficient plan.
    work_variance: f64,
}

/// `trial_work` is the work of a plain trial.
pub fn choose(sampler: Sampler, survey: &Survey, trial_work: f64) -> Choice {
    let mut pilot = Pilot::new(sampler, survey, trial_work);
    pilot.admit_harmful_sets();
    pilot.admit_special_episodes();
    let forecast = pilot.run_rounds();
    let plain_is_faster = pilot.is_plain_faster(&forecast);
    Choice { plan: forecast.plan, overhead: 1.0 + forecast.branch_work / trial_work, plain_is_faster }
}

impl<'a> Pilot<'a> {
    fn new(sampler: Sampler<'a>, survey: &'a Survey, trial_work: f64) -> Self {
        let zeros = vec![0.0; sampler.measures.planned()];
        Self {
            sampler,
            survey,
            strata: BTreeMap::new(),
            lasting: BTreeMap::new(),
            trial_work,
            equal_sites: if trial_work >= LARGE_TRIAL_WORK { measures_of_equal_sites(sampler) } else { Vec::new() },
            attempts: BTreeMap::new(),
            trials: 0,
            simulated: 0.0,
            work: 0.0,
            downtime: zeros.clone(),
            own_squares: zeros.clone(),
            plain_squares: zeros,
        }
    }

    /// Adds strata for every single failure, and for the harmful sets of the survey.
    fn admit_harmful_sets(&mut self) {
        let survey = self.survey;
        let classes = self.sampler.classes;
        let site_pairs = site_pairs(self.sampler);
        for class in classes.ids() {
            self.admit(&FailureSet::from_iter([class]), NEGLIGIBLE);
        }

        let all_down = shares_of_all_down(survey, self.sampler);
        for (set, guesses) in &survey.harmful {
            let mut share = guesses.iter().map(|(measure, guess)| guess / survey.totals[measure.0]).fold(0.0, f64::max);
            if let Some(all_down_share) = all_down.get(set) {
                share = all_down_share.max(share);
            }
            // The guesses assume independent repairs. A queue for the crew makes the set likelier.
            share = (share * classes.probability_bound(set) / classes.probability(set)).min(1.0);
            if share > NEGLIGIBLE / 10.0 {
                self.admit_with_subsets(set, share);
                self.admit_with_other_sites(set, &site_pairs, share);
            }
        }
    }

    /// Adds strata for delayed harm, corruption that is noticed late, maintenance and lasting changes.
    fn admit_special_episodes(&mut self) {
        let survey = self.survey;
        let sampler = self.sampler;
        let mut candidates = Vec::new();
        for delayed in &survey.delayed {
            candidates.extend(delayed.candidates(sampler.classes));
        }
        candidates.extend(survey.losses.candidates(&survey.totals, sampler));
        candidates.extend(during::candidates(survey, sampler));
        for change in &survey.lasting {
            candidates.extend(change.candidates(&survey.totals, sampler));
        }
        for candidate in candidates {
            self.admit_candidate(candidate);
        }
    }

    /// Runs rounds that double in size until the pilot has used its work, and returns the best plan.
    ///
    /// Each round runs an exploring plan and learns from its branches. The `best` plan by all that is known then says how
    /// much work the estimate will take, and so whether the pilot can afford another round.
    fn run_rounds(&mut self) -> Forecast {
        let mut exploring = self.forecast(MAX_BRANCHES, LASTING_RATIOS[0]);
        let mut round_work = FIRST_ROUND.max(self.trial_work / 4.0);
        let mut rounds = 0;
        loop {
            self.run(&exploring, round_work);
            rounds += 1;

            let best = self.best_forecast();
            let doubled_work = round_work * 2.0;
            let is_finished = rounds >= MIN_ROUNDS && self.work + doubled_work > self.allowed_work(&best);
            if self.sampler.context.is_stopped() || is_finished {
                return best;
            }
            exploring = self.next_forecast(&best);
            round_work = doubled_work.max(self.measuring_work(&exploring).unwrap_or(0.0));
        }
    }

    /// The most work for the whole pilot: a share of what the estimate would take with this plan, up to a limit.
    fn allowed_work(&self, best: &Forecast) -> f64 {
        let limit = if self.survey.lasting.is_empty() { MAX_PILOT } else { MAX_LASTING_PILOT };
        let expected_trials = (TRIALS_PER_VARIANCE * best.widest).max(MIN_TRIALS.into());
        let expected_work = expected_trials * (self.trial_work + best.branch_work);
        limit.min(SHARE * expected_work)
    }

    /// Subsets matter where the rest comes by itself: from maintenance, a failed start, or the components that are
    /// usually down in a large pool.
    fn admit_with_subsets(&mut self, set: &FailureSet, share: f64) {
        self.admit(set, share);
        for (id, count) in set.iter() {
            let class = &self.sampler.classes[id];
            let usually_down = (class.rate * class.duration).round() as usize;
            self.admit(&set.clone().with(id, count - 1), share / 50.0);
            self.admit(&set.clone().with(id, count.saturating_sub(usually_down)), share);
        }
    }

    /// Which site a cluster cannot lose depends on where earlier failures have left its primary and its votes. The
    /// survey knows only the initial state.
    fn admit_with_other_sites(&mut self, set: &FailureSet, site_pairs: &BTreeSet<[ClassId; 2]>, share: f64) {
        for &[site, other] in site_pairs.iter().filter(|[site, other]| set.count(*site) > set.count(*other)) {
            self.admit(&set.clone().with(site, 0).with(other, 1), share / 2.0);
        }
    }

    /// Makes a set a candidate, given its share of some measure.
    fn admit(&mut self, set: &FailureSet, share: f64) {
        let classes = self.sampler.classes;
        if set.order() == 0 || set.iter().any(|(class, count)| count > classes[class].size().min(MAX_COUNT)) {
            return;
        }
        let shapes = shapes(set, classes);
        let parts: f64 = shapes.iter().map(|(_, part)| part).sum();
        for (shape, part) in shapes {
            let proposal = Proposal::new(set.clone(), shape);
            let source = Source::Episodes(proposal.clone());
            if !self.strata.contains_key(&source) {
                let guesses = self.survey.harmful.get(set).into_iter().flatten();
                let guesses = guesses.map(|(measure, guess)| (measure.0, guess * part / parts));
                self.strata.insert(source.clone(), Stratum::guessed(self.guess_work(&proposal), guesses));
            }
            let stratum = self.strata.get_mut(&source).expect("it was known, or has been added");
            stratum.prior = stratum.prior.max(part * share.sqrt());
        }
    }

    fn admit_candidate(&mut self, Candidate { proposal, share, guesses }: Candidate) {
        let guesses = guesses.into_iter().map(|(measure, guess)| (measure.0, guess));
        let stratum = Stratum { prior: share.sqrt(), ..Stratum::guessed(self.guess_work(&proposal), guesses) };
        let strata = if proposal.lasts().is_some() { &mut self.lasting } else { &mut self.strata };
        strata.insert(Source::Episodes(proposal), stratum);
    }

    /// An episode costs a copy, its own failures, and everything that happens naturally while it lasts.
    fn guess_work(&self, proposal: &Proposal) -> f64 {
        const DRAWS: u32 = 8;
        let classes = self.sampler.classes;
        let horizon = self.sampler.window.to;
        let mut random = Draw(0);
        let lengths = (0..DRAWS).map(|draw| {
            let choice = f64::from(draw) / f64::from(DRAWS);
            let failures =
                proposal.draw(DrawnAt { start: 0.0, choice, chance: Chance::Expected }, classes, &mut random);
            let length = failures.iter().map(|failure| failure.at + failure.repair).fold(0.0, f64::max);
            (1.25 * length + cooldown(self.sampler.context.system)).min(horizon / 2.0)
        });
        let mut natural = self.trial_work / horizon * lengths.sum::<f64>() / f64::from(DRAWS);
        if let Some(window) = proposal.round_window() {
            // Most of the work in a period can be that of its round.
            natural += self.trial_work * (window.every() / horizon).min(1.0) / 2.0;
        } else if let Some(length) = proposal.lasts() {
            // The trial ends before some of them do.
            let share = (length / horizon).min(1.0);
            natural = self.trial_work * share * (1.0 - share / 2.0);
        }
        let failure_work: f64 = proposal.set.members().filter_map(|class| self.survey.work.get(class.0)).sum();
        copy_work(self.sampler.context.system) + failure_work + natural
    }

    /// The unavailability by measure. A short pilot can miss the largest parts, which the survey has guessed.
    fn totals(&self) -> Vec<f64> {
        let mut totals: Vec<f64> = self.downtime.iter().map(|downtime| downtime / self.simulated).collect();
        // The downtime in a nested episode belongs to two strata, so their sums are not added.
        for strata in [&self.strata, &self.lasting] {
            let mut sums = vec![0.0; totals.len()];
            for stratum in strata.values() {
                for (&measure, moments) in &stratum.moments {
                    sums[measure] += moments.sum / stratum.count;
                }
            }
            for (total, sum) in totals.iter_mut().zip(sums) {
                *total = total.max(sum);
            }
        }
        totals
    }

    /// By measure: the relative variance of a full trial, from a sum of squared seconds in the pilot.
    fn per_trial(&self, squares: &[f64], totals: &[f64]) -> Vec<f64> {
        let scale = self.simulated * self.sampler.window.length();
        let relative = |(square, total): (&f64, &f64)| if *square > 0.0 { square / scale / total / total } else { 0.0 };
        squares.iter().zip(totals).map(relative).collect()
    }

    /// The best plan for these ratios of a `Budget`.
    fn forecast(&self, ratio: f64, lasting_ratio: f64) -> Forecast {
        self.cheapest(&[ratio], &[lasting_ratio])
    }

    /// The pilot learns from branches, so it takes more of them than the `best` plan so far.
    fn next_forecast(&self, best: &Forecast) -> Forecast {
        if !self.lasting.is_empty() {
            let measuring = self.forecast(best.ratio.min(MEASURING_BRANCHES), MEASURING_LASTING);
            let is_affordable = self.measuring_work(&measuring).is_some();
            if is_affordable {
                return measuring;
            }
        }
        self.forecast((2.0 * best.ratio).min(MAX_BRANCHES), LASTING_RATIOS[0])
    }

    /// The least work of a round that measures lasting episodes; none if there are none, or if it is too much.
    fn measuring_work(&self, forecast: &Forecast) -> Option<f64> {
        let work = MEASURING_TRIALS * (self.trial_work + forecast.branch_work);
        (!self.lasting.is_empty() && work <= MAX_LASTING_PILOT).then_some(work)
    }

    fn best_forecast(&self) -> Forecast {
        let mut ratios = Vec::new();
        let mut ratio = MIN_BRANCHES;
        while ratio < 1.1 * MAX_BRANCHES {
            ratios.push(ratio);
            ratio *= 1.5;
        }
        self.cheapest(&ratios, &LASTING_RATIOS)
    }

    /// The plan that reaches the precision with the least work, given the ratios to choose from.
    fn cheapest(&self, ratios: &[f64], lasting_ratios: &[f64]) -> Forecast {
        let lasting_ratios = if self.lasting.is_empty() { &[0.0] } else { lasting_ratios };
        let totals = self.totals();
        let natural = self.per_trial(&self.own_squares, &totals);
        let spreads = Spreads {
            ordinary: Spread::of_all(&self.strata, &totals),
            lasting: Spread::of_all(&self.lasting, &totals),
        };
        let mut budgets = Vec::new();
        let work = |_: &Context, (): &mut (), &ratio: &f64| self.budgets(ratio, lasting_ratios, &spreads, &natural);
        self.sampler.context.share(ratios.iter(), || (), work, |batch| budgets.extend(batch));
        if budgets.is_empty() {
            debug_assert!(self.sampler.context.is_stopped());
            budgets = self.budgets(ratios[0], lasting_ratios, &spreads, &natural);
        }
        let cheapest = budgets
            .into_iter()
            .min_by(|a, b| a.total_work.total_cmp(&b.total_work).then(a.work_variance.total_cmp(&b.work_variance)));
        let Budget { ratio, allocation, lasting_ratio, lasting, widest, .. } = cheapest.expect("there are ratios");
        Forecast {
            plan: self.plan(&allocation.counts, &lasting.counts),
            ratio,
            branch_work: (ratio + lasting_ratio * (1.0 + ratio)) * self.trial_work,
            variances: sum(&allocation.variances, &lasting.variances),
            widest,
        }
    }

    /// One budget for each number of lasting episodes. `natural` is the relative variance of a trial itself, by measure.
    fn budgets(&self, ratio: f64, lasting_ratios: &[f64], spreads: &Spreads, natural: &[f64]) -> Vec<Budget> {
        let allocation = allocate(&spreads.ordinary, ratio * self.trial_work, natural);
        let others = sum(&allocation.variances, natural);
        let budget = |&lasting_ratio: &f64| {
            let lasting = allocate(&spreads.lasting, lasting_ratio * self.trial_work, &others);
            let widest = self.widest(sum(&others, &lasting.variances));

            // A run has a least size, so more branches than that needs are wasted.
            let work = (1.0 + ratio) * (1.0 + lasting_ratio) * self.trial_work;
            let least = (f64::from(MIN_TRIALS) * work).max(MIN_WORK);
            let total_work = (TRIALS_PER_VARIANCE * widest * work).max(least);
            let allocation = allocation.clone();
            Budget { ratio, allocation, lasting_ratio, lasting, widest, total_work, work_variance: widest * work }
        };
        lasting_ratios.iter().map(budget).collect()
    }

    /// The greatest of the variances by measure, where equal measures have their mean.
    fn widest(&self, mut variances: Vec<f64>) -> f64 {
        for equal in &self.survey.equal {
            set_to_mean(&mut variances, equal, 1.0);
        }
        // The mean of n sites has 1/n of their variance if they are independent, and all of it if they fail together.
        // The pilot is too short to tell, and takes the geometric mean. If that is too low, the run adds trials.
        for sites in &self.equal_sites {
            set_to_mean(&mut variances, sites, (sites.len() as f64).sqrt().recip());
        }
        variances.into_iter().fold(0.0, f64::max)
    }

    /// `counts` and `lasting_counts` are the branches of each stratum in a trial.
    fn plan(&self, counts: &[f64], lasting_counts: &[f64]) -> Plan {
        assert_eq!(counts.len(), self.strata.len());
        assert_eq!(lasting_counts.len(), self.lasting.len());
        let mut rates = Vec::new();
        let mut shares = BTreeMap::new();
        for (source, count) in self.strata.keys().zip(counts).chain(self.lasting.keys().zip(lasting_counts)) {
            match source {
                Source::Episodes(proposal) => rates.push((proposal.clone(), count / self.sampler.window.to)),
                Source::Splits(action) => {
                    let share = count / self.attempts[source];
                    shares.insert(*action, share.clamp(MIN_SPLITS, 1.0));
                }
            }
        }
        let rates = rates.into_iter().collect_tree();
        Plan::new(rates, self.sampler.classes).with_splits(shares, self.sampler.context.system)
    }

    /// Runs a round of trials, which are shortened if they would exceed its work.
    fn run(&mut self, forecast: &Forecast, work: f64) {
        let full = self.sampler.window;
        let trials = work / (self.trial_work + forecast.branch_work);
        let tasks = self.tasks(work, trials);
        let window = if trials < tasks { Window { from: 0.0, to: full.to * trials / tasks } } else { full };
        let Round { estimates, mut yields, own_squares } =
            self.simulate(&forecast.plan, window, trials.max(tasks) as u32);

        // These are read first, because a shortened round then drops its lasting strata.
        let lasting_squares = yields.lasting_squares(self.downtime.len());
        if window.to < full.to {
            yields.strata.retain(|source, _| fits_into(source, window));
        }
        self.learn(&forecast.plan, yields, window.to * f64::from(estimates.trials));

        self.add_own_results(forecast, &estimates, &own_squares, &lasting_squares);
    }

    /// Adds the downtime of a round, and the variance that its trials have by themselves. The squares are by measure.
    fn add_own_results(
        &mut self,
        forecast: &Forecast,
        estimates: &Estimates,
        own_squares: &[f64],
        lasting_squares: &[f64],
    ) {
        let full = self.sampler.window;
        for (measure, estimate) in estimates.all.iter().enumerate() {
            let expected = forecast.variances[measure] * full.length() / estimates.simulated;
            let unexplained = unexplained_squares(estimate, expected, lasting_squares[measure]);
            self.own_squares[measure] += own_squares[measure].max(unexplained);
            self.downtime[measure] += estimate.downtime;
            if estimate.measure.is_total() {
                self.admit_causes(estimate);
            }
        }
        // The planned measures of data loss follow those of downtime.
        for (measure, estimate) in (estimates.all.len()..self.downtime.len()).zip(&estimates.losses) {
            self.own_squares[measure] += own_squares[measure];
            self.downtime[measure] += estimate.count();
        }
    }

    /// Runs the next `count` trials on all threads, and counts their work.
    fn simulate(&mut self, plan: &Plan, window: Window, count: u32) -> Round {
        let sampler = Sampler { window, ..self.sampler };
        let mut estimates = Estimates::new(sampler.measures);
        let mut yields = Yields::default();
        let mut own_squares = vec![0.0; self.downtime.len()];
        let numbers = self.trials..self.trials + count;

        let run = |context: &Context, (): &mut (), number: u32| trial(Sampler { context, ..sampler }, plan, number);
        let take = |(sample, trial_yields): (Sample, Yields)| {
            let branch_work: f64 = trial_yields.strata.values().map(|stratum| stratum.work).sum();
            self.work += sample.work + branch_work;
            yields.add(trial_yields);
            for (measure, tally) in sample.tallies.iter().enumerate().take(own_squares.len()) {
                own_squares[measure] += tally.own_squares;
                self.plain_squares[measure] += tally.squares;
            }
            estimates.add(0, sample.tallies, window);
        };
        sampler.context.share(numbers, || (), run, take);

        self.trials += estimates.trials;
        self.simulated += estimates.simulated;
        Round { estimates, yields, own_squares }
    }

    /// Adds strata for the main causes of downtime in a round, since the survey may have missed them.
    fn admit_causes(&mut self, estimate: &Estimate) {
        for (components, downtime) in estimate.causes.iter() {
            if *downtime > 0.01 * estimate.downtime {
                let set = self.sampler.classes.set_of(components);
                self.admit(&set, (downtime / estimate.downtime).min(0.1));
            }
        }
    }

    /// The fewest trials for a round with this work, which is that of so many full trials. Harm that takes long to come
    /// needs long trials.
    fn tasks(&self, work: f64, trials: f64) -> f64 {
        if !self.lasting.is_empty() {
            return if trials >= MEASURING_TRIALS { MEASURING_TRIALS } else { ROUND_TRIALS };
        }
        if self.survey.has_delayed_harm(self.sampler.classes) {
            return ROUND_TRIALS;
        }
        let most = trials * self.sampler.window.to / (TASK_FAILURES * self.sampler.classes.longest_duration());
        (work / TASK_WORK).min(most).floor().clamp(ROUND_TRIALS, MAX_TASKS)
    }

    /// Adds the branches of a round that took so many simulated seconds.
    fn learn(&mut self, plan: &Plan, yields: Yields, seconds: f64) {
        // A rate applies to the lasting episodes too, so one episode of the trial stands for several.
        let own_share =
            if yields.nested > 0.0 { yields.episodes.max(1.0) / (yields.episodes + yields.nested) } else { 1.0 };
        for (source, mut observed) in yields.strata {
            let rate = match &source {
                Source::Episodes(proposal) => plan.rate(proposal),
                Source::Splits(action) => {
                    let own_splits = own_share * observed.count;
                    let splits_per_trial = own_splits * self.sampler.window.to / seconds;
                    self.attempts.insert(source.clone(), splits_per_trial / plan.split_share(*action));
                    own_splits / seconds
                }
            };

            if source.is_lasting() {
                self.lasting.entry(source).or_default().add(&observed, rate);
            } else {
                observed.count *= own_share;
                observed.work *= own_share;
                self.strata.entry(source).or_default().add(&observed, rate);
            }
        }
    }

    fn is_plain_faster(&self, forecast: &Forecast) -> bool {
        let totals = self.totals();
        let work = self.trial_work;
        let cost = (forecast.widest * (work + forecast.branch_work)).min(PLAIN_COST);
        // What plain trials could overlook, by the rule of three, must not matter either.
        let unseen = 3.0 * work / self.sampler.window.to / PLAIN_WORK * self.sampler.classes.longest_duration();
        let is_cheaper = self.per_trial(&self.plain_squares, &totals).iter().all(|variance| variance * work < cost);
        let overlooks_little = self.downtime.iter().all(|downtime| unseen <= 0.02 * downtime / self.simulated);
        is_cheaper && overlooks_little
    }
}

/// Gives these measures the mean of their variances, times a factor.
fn set_to_mean(variances: &mut [f64], measures: &[MeasureId], factor: f64) {
    let mean = measures.iter().map(|measure| variances[measure.0]).sum::<f64>() / measures.len() as f64;
    for measure in measures {
        variances[measure.0] = factor * mean;
    }
}

/// Each measure of downtime that stands for equal sites, with those of the other sites.
fn measures_of_equal_sites(sampler: Sampler) -> Vec<Vec<MeasureId>> {
    let mut lists = Vec::new();
    for position in 0..sampler.measures.len() {
        let mut measures = sampler.measures.followers(MeasureId(position));
        if !measures.is_empty() {
            measures.push(MeasureId(position));
            lists.push(measures);
        }
    }
    lists
}

/// The guessed share that each set has in the time for which repeated users are down in all their sites.
fn shares_of_all_down<'s>(survey: &'s Survey, sampler: Sampler) -> BTreeMap<&'s FailureSet, f64> {
    let mut shares = BTreeMap::new();
    for users in &sampler.context.system.repeats.users {
        let mut guessed = Vec::new();
        for (set, guesses) in &survey.harmful {
            if let Some(least) = least_guess(&users.groups, guesses, sampler) {
                guessed.push((set, least));
            }
        }
        let total: f64 = guessed.iter().map(|(_, guess)| guess).sum();
        for (set, guess) in guessed {
            let share = shares.entry(set).or_insert(0.0);
            *share = (guess / total).max(*share);
        }
    }
    shares
}

/// The lowest guessed unavailability of these user groups. None if one of them is not affected.
fn least_guess(groups: &[UserGroup], guesses: &BTreeMap<MeasureId, f64>, sampler: Sampler) -> Option<f64> {
    let mut least = 1.0_f64;
    for &group in groups {
        let guess = guesses.get(&sampler.measures.total(group, Counted::ANY_SERVICE))?;
        least = least.min(*guess);
    }
    Some(least)
}

/// Whether a shortened trial shows what a branch contributes. It cuts off harm that takes a tenth of it to begin.
fn fits_into(source: &Source, window: Window) -> bool {
    match source {
        Source::Episodes(proposal) => {
            proposal.lasts().is_none() && proposal.ages().is_none_or(|ages| ages.oldest() < window.to / 10.0)
        }
        Source::Splits(_) => true,
    }
}

/// Trials also differ in lasting states. That shows only as variance which nothing else explains: neither the
/// `expected` relative variance from branches, nor the squares of the lasting episodes. The result is in squared
/// seconds.
fn unexplained_squares(estimate: &Estimate, expected: f64, lasting_squares: f64) -> f64 {
    let beyond_branches = estimate.unavailability.relative_variance() - 2.0 * expected;
    beyond_branches * estimate.downtime.powi(2) - LASTING_MARGIN * lasting_squares
}

/// Adds two lists by measure.
fn sum(first: &[f64], second: &[f64]) -> Vec<f64> {
    first.iter().zip(second).map(|(first, second)| first + second).collect()
}

/// The shapes in which a set is forced, each with its relative weight before the pilot.
fn shapes(set: &FailureSet, classes: &Classes) -> Vec<(Shape, f64)> {
    let mut shapes = match set.order() {
        1 => vec![(Shape::Overlap, 0.3), (Shape::Trigger, 0.3)],
        _ => vec![(Shape::Overlap, 0.35), (Shape::Trigger, 0.25), (Shape::LongRepair, 0.3), (Shape::Burst, 0.05)],
    };
    if (2..=3).contains(&set.order()) {
        shapes.push((Shape::Spaced, 0.05));
    }
    let queued = set.members().filter(|&class| classes[class].queueing.is_some()).count();
    if queued > 1 {
        shapes.push((Shape::Queue, 0.6));
    }
    shapes
}

/// The ordered pairs of sites that have members of one cluster.
fn site_pairs(sampler: Sampler) -> BTreeSet<[ClassId; 2]> {
    let system = sampler.context.system;
    let mut pairs = BTreeSet::new();
    for group in system.groups.iter().filter(|group| group.votes.is_none()) {
        let mut homes = Vec::new();
        for member in &group.nodes[..group.members as usize] {
            if let Some(&place) = system.sites.get(member.home as usize) {
                homes.push(Component::Place(place));
            }
        }
        let sites = sampler.classes.set_of(&homes);
        for (site, _) in sites.iter() {
            for (other, _) in sites.iter() {
                if site != other {
                    pairs.insert([site, other]);
                }
            }
        }
    }
    pairs
}

/// Runs a trial, and sorts its branches into strata.
///
/// A split after another failed attempt has no stratum. It ends before the split that it branches off from, so its work
/// is held until that one ends, and is charged to it.
fn trial(sampler: Sampler, plan: &Plan, number: u32) -> (Sample, Yields) {
    let mut yields = Yields::default();
    let mut held_work = 0.0;
    let sample = sampler.trial(plan, number, |branch| {
        let source = match branch.origin {
            Origin::Episode(proposal) | Origin::Nested(proposal) => Source::Episodes(proposal.clone()),
            Origin::Split(Some(action)) => Source::Splits(action),
            Origin::Split(None) => {
                held_work += branch.work;
                return;
            }
        };
        let stratum = yields.strata.entry(source).or_default();
        stratum.count += 1.0;
        stratum.work += branch.work;
        match branch.origin {
            Origin::Episode(_) => yields.episodes += 1.0,
            Origin::Nested(_) => yields.nested += 1.0,
            Origin::Split(_) => stratum.work += std::mem::take(&mut held_work),
        }

        let planned = branch.downtime.iter().take(sampler.measures.planned());
        for (measure, downtime) in planned.enumerate().filter(|(_, downtime)| **downtime > 0.0) {
            let moments = stratum.moments.entry(measure).or_default();
            moments.sum += downtime;
            moments.squares += downtime * downtime;
        }
    });
    (sample, yields)
}
