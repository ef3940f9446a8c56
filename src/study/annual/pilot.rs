//! Learns from pilot trials, whose results are then discarded, what each kind of branch costs and contributes.
//!
//! The pilot goes on in ever larger rounds until it has used a share of the work that the estimate is going to take.

use super::allocation::{Allocation, Source, Stratum, allocate};
use super::branching::{Origin, copy_work};
use super::classes::{ClassId, Classes, FailureSet, MAX_COUNT, NEGLIGIBLE};
use super::delayed::Candidate;
use super::lasting;
use super::plan::{Plan, Proposal};
use super::sampler::{MIN_TRIALS, MIN_WORK, Sample, Sampler};
use super::shape::Shape;
use super::survey::Survey;
use super::weights::COOLDOWN;
use crate::ordering::CollectTree;
use crate::record::annual::{Estimates, Window};
use crate::sim::engine::Draw;
use crate::sim::system::Component;
use crate::study::context::Context;
use std::collections::{BTreeMap, BTreeSet};

/// The least work in the first round, the fewest rounds, and the trials in each, which may be shortened.
const FIRST_ROUND: f64 = 10_000.0;
const MIN_ROUNDS: u32 = 2;
const ROUND_TRIALS: f64 = 4.0;
/// The pilot's share of the work of the estimate, and its most work unless its first rounds take more.
const SHARE: f64 = 0.2;
const MAX_PILOT: f64 = 400_000.0;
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

pub(super) struct Choice {
    pub plan: Plan,
    /// The work of a trial with its branches, over that of a plain trial.
    pub overhead: f64,
    /// Whether plain Monte Carlo reaches the precision with less work.
    pub plain_is_faster: bool,
}

/// The branches of one kind in one round. Their moments are in weighted seconds.
type Yields = BTreeMap<Source, Stratum>;

struct Pilot<'a> {
    sampler: Sampler<'a>,
    survey: &'a Survey,
    strata: BTreeMap<Source, Stratum>,
    /// The work of a plain trial.
    trial_work: f64,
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
    branch_work: f64,
    /// By measure: the relative variance that branches add to a trial.
    variances: Vec<f64>,
    /// The greatest relative variance of a trial.
    widest: f64,
}

/// One way to divide the work between the trials and their branches.
struct Budget {
    /// The work of the branches over that of the trials.
    ratio: f64,
    allocation: Allocation,
    /// The greatest relative variance of a trial.
    widest: f64,
    /// The work of the whole estimate.
    total_work: f64,
    /// The work of a trial times `widest`, which is lower for a more efficient plan.
    work_variance: f64,
}

/// `trial_work` is the work of a plain trial.
pub(super) fn choose(sampler: Sampler, survey: &Survey, trial_work: f64) -> Choice {
    let zeros = vec![0.0; sampler.measures.len()];
    let mut pilot = Pilot {
        sampler,
        survey,
        strata: BTreeMap::new(),
        trial_work,
        attempts: BTreeMap::new(),
        trials: 0,
        simulated: 0.0,
        work: 0.0,
        downtime: zeros.clone(),
        own_squares: zeros.clone(),
        plain_squares: zeros,
    };
    let classes = sampler.classes;
    let site_pairs = site_pairs(sampler);
    classes.ids().for_each(|class| pilot.admit(&FailureSet::from_iter([class]), NEGLIGIBLE));
    for (set, guesses) in &survey.harmful {
        let share = guesses.iter().map(|(measure, guess)| guess / survey.totals[measure.0]).fold(0.0, f64::max);
        let share = (share * classes.probability_bound(set) / classes.probability(set)).min(1.0);
        if share > NEGLIGIBLE / 10.0 {
            pilot.admit_with_subsets(set, share);
            pilot.admit_with_other_sites(set, &site_pairs, share);
        }
    }
    for candidate in survey.delayed.iter().flat_map(|delayed| delayed.candidates(classes)) {
        pilot.admit_delayed(candidate);
    }
    let mut forecast = pilot.forecast(MAX_BRANCHES);
    let mut round_work = FIRST_ROUND.max(trial_work / 4.0);
    for round in 1.. {
        pilot.run(&forecast, round_work);
        forecast = pilot.best_forecast();
        let trials = (TRIALS_PER_VARIANCE * forecast.widest).max(MIN_TRIALS.into());
        let expected = trials * (trial_work + forecast.branch_work);
        round_work *= 2.0;
        if sampler.context.is_stopped()
            || round >= MIN_ROUNDS && pilot.work + round_work > MAX_PILOT.min(SHARE * expected)
        {
            break;
        }
        // The pilot learns from branches, so it takes more of them than the estimate may need.
        forecast = pilot.forecast((2.0 * forecast.branch_work / trial_work).min(MAX_BRANCHES));
    }
    let plain_is_faster = pilot.is_plain_faster(&forecast);
    Choice { plan: forecast.plan, overhead: 1.0 + forecast.branch_work / trial_work, plain_is_faster }
}

impl Pilot<'_> {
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
        for &[own, other] in site_pairs.iter().filter(|[own, other]| set.count(*own) > set.count(*other)) {
            self.admit(&set.clone().with(own, 0).with(other, 1), share / 2.0);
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
            let known = self.strata.remove(&source).unwrap_or_else(|| {
                let guesses = self.survey.harmful.get(set).into_iter().flatten();
                Stratum::guessed(
                    self.guess_work(&proposal),
                    guesses.map(|(measure, guess)| (measure.0, guess * part / parts)),
                )
            });
            self.strata.insert(source, Stratum { prior: known.prior.max(part * share.sqrt()), ..known });
        }
    }

    fn admit_delayed(&mut self, Candidate { proposal, share, guesses }: Candidate) {
        let guesses = guesses.into_iter().map(|(measure, guess)| (measure.0, guess));
        let stratum = Stratum { prior: share.sqrt(), ..Stratum::guessed(self.guess_work(&proposal), guesses) };
        self.strata.insert(Source::Episodes(proposal), stratum);
    }

    /// An episode costs a copy, its own failures, and everything that happens naturally while it lasts.
    fn guess_work(&self, proposal: &Proposal) -> f64 {
        const DRAWS: u32 = 8;
        let classes = self.sampler.classes;
        let horizon = self.sampler.window.to;
        let mut random = Draw(0);
        let lengths = (0..DRAWS).map(|draw| {
            let failures = proposal.draw(0.0, f64::from(draw) / f64::from(DRAWS), classes, &mut random);
            let length = failures.iter().map(|failure| failure.at + failure.repair).fold(0.0, f64::max);
            (1.25 * length + COOLDOWN).min(horizon / 2.0)
        });
        let natural = self.trial_work / horizon * lengths.sum::<f64>() / f64::from(DRAWS);
        let own: f64 = proposal.set.members().filter_map(|class| self.survey.work.get(class.0)).sum();
        copy_work(self.sampler.context.system) + own + natural
    }

    /// The unavailability by measure. A short pilot can miss the largest parts, which the survey has guessed.
    fn totals(&self) -> Vec<f64> {
        let mut totals = vec![0.0; self.downtime.len()];
        for stratum in self.strata.values() {
            stratum.moments.iter().for_each(|(&measure, own)| totals[measure] += own.sum / stratum.count);
        }
        totals.iter().zip(&self.downtime).map(|(total, downtime)| total.max(downtime / self.simulated)).collect()
    }

    /// By measure: the relative variance of a full trial, from a sum of squared seconds in the pilot.
    fn per_trial(&self, squares: &[f64], totals: &[f64]) -> Vec<f64> {
        let scale = self.simulated * self.sampler.window.length();
        let relative = |(square, total): (&f64, &f64)| if *square > 0.0 { square / scale / total / total } else { 0.0 };
        squares.iter().zip(totals).map(relative).collect()
    }

    /// The best plan for this ratio of the branches' work to that of the trials.
    fn forecast(&self, ratio: f64) -> Forecast {
        self.cheapest(&[ratio])
    }

    fn best_forecast(&self) -> Forecast {
        let mut ratios = Vec::new();
        let mut ratio = MIN_BRANCHES;
        while ratio < 1.1 * MAX_BRANCHES {
            ratios.push(ratio);
            ratio *= 1.5;
        }
        self.cheapest(&ratios)
    }

    /// The plan that reaches the precision with the least work, given the ratios to choose from.
    fn cheapest(&self, ratios: &[f64]) -> Forecast {
        let totals = self.totals();
        let natural = self.per_trial(&self.own_squares, &totals);
        let budgets = ratios.iter().map(|&ratio| self.budget(ratio, &totals, &natural));
        let cheapest = budgets
            .min_by(|a, b| a.total_work.total_cmp(&b.total_work).then(a.work_variance.total_cmp(&b.work_variance)));
        let Budget { ratio, allocation, widest, .. } = cheapest.expect("there are ratios");
        let plan = self.plan(&allocation.counts);
        Forecast { plan, branch_work: ratio * self.trial_work, variances: allocation.variances, widest }
    }

    /// `totals` is the unavailability, and `natural` the relative variance of a trial itself, by measure.
    fn budget(&self, ratio: f64, totals: &[f64], natural: &[f64]) -> Budget {
        let allocation = allocate(&self.strata, ratio * self.trial_work, totals, natural);
        let mut widest = 0.0_f64;
        for (from_branches, own) in allocation.variances.iter().zip(natural) {
            widest = widest.max(from_branches + own);
        }

        // A run has a least size, so more branches than that needs are wasted.
        let work = (1.0 + ratio) * self.trial_work;
        let least = (f64::from(MIN_TRIALS) * work).max(MIN_WORK);
        let total_work = (TRIALS_PER_VARIANCE * widest * work).max(least);
        Budget { ratio, allocation, widest, total_work, work_variance: widest * work }
    }

    /// `counts` are the branches of each stratum in a trial.
    fn plan(&self, counts: &[f64]) -> Plan {
        assert_eq!(counts.len(), self.strata.len());
        let mut rates = Vec::new();
        let mut shares = BTreeMap::new();
        for (source, count) in self.strata.keys().zip(counts) {
            match source {
                Source::Episodes(proposal) => rates.push((proposal.clone(), count / self.sampler.window.to)),
                Source::Splits(action) => {
                    _ = shares.insert(*action, (count / self.attempts[source]).clamp(MIN_SPLITS, 1.0))
                }
            }
        }
        let rates = rates.into_iter().chain(lasting::rates(&self.survey.lasting, self.sampler)).collect_tree();
        Plan::new(rates, self.sampler.classes).with_splits(shares, self.sampler.context.system)
    }

    /// Runs a round of trials, which are shortened if they would exceed its work.
    fn run(&mut self, forecast: &Forecast, work: f64) {
        let plan = &forecast.plan;
        let full = self.sampler.window;
        let trials = work / (self.trial_work + forecast.branch_work);
        let window =
            if trials < ROUND_TRIALS { Window { from: 0.0, to: full.to * trials / ROUND_TRIALS } } else { full };
        let sampler = Sampler { window, ..self.sampler };
        let mut estimates = Estimates::new(self.sampler.measures);
        let mut yields = Yields::new();
        let mut own_squares = vec![0.0; self.downtime.len()];
        let numbers = self.trials..self.trials + trials.max(ROUND_TRIALS) as u32;
        let take = |(Sample { tallies, work, .. }, own): (Sample, Yields)| {
            self.work += work + own.values().map(|stratum| stratum.work).sum::<f64>();
            own.into_iter().for_each(|(source, stratum)| yields.entry(source).or_default().add(&stratum, 1.0));
            for (measure, tally) in tallies.iter().enumerate() {
                own_squares[measure] += tally.own_squares;
                self.plain_squares[measure] += tally.squares;
            }
            estimates.add(0, tallies, window);
        };
        sampler.context.share(
            numbers,
            || (),
            |context: &Context, (), number| trial(Sampler { context, ..sampler }, plan, number),
            take,
        );
        self.trials += estimates.trials;
        self.simulated += estimates.simulated;

        if window.to < full.to {
            yields.retain(|source, _| fits_into(source, window));
        }
        self.learn(plan, yields, window.to * f64::from(estimates.trials));
        for (measure, estimate) in estimates.all.iter().enumerate() {
            // Trials also differ in lasting states. That shows only as variance which nothing else explains.
            let expected = forecast.variances[measure] * full.length() / estimates.simulated;
            let unexplained = estimate.unavailability.relative_variance() - 2.0 * expected;
            self.own_squares[measure] += own_squares[measure].max(unexplained * estimate.downtime.powi(2));
            self.downtime[measure] += estimate.downtime;
            // Cut sets that the survey missed and the pilot met.
            for (components, downtime) in estimate.causes.iter().filter(|(_, own)| *own > 0.01 * estimate.downtime) {
                self.admit(&sampler.classes.set_of(components), (downtime / estimate.downtime).min(0.1));
            }
        }
    }

    /// Adds the branches of a round that took so many simulated seconds.
    fn learn(&mut self, plan: &Plan, yields: Yields, seconds: f64) {
        for (source, observed) in yields {
            let rate = match &source {
                Source::Episodes(Proposal { shape: Shape::Lasting, .. }) => continue,
                Source::Episodes(proposal) => plan.rate(proposal),
                Source::Splits(action) => {
                    let per_trial = observed.count * self.sampler.window.to / seconds;
                    self.attempts.insert(source.clone(), per_trial / plan.split_share(*action));
                    observed.count / seconds
                }
            };
            self.strata.entry(source).or_default().add(&observed, rate);
        }
    }

    fn is_plain_faster(&self, forecast: &Forecast) -> bool {
        let totals = self.totals();
        let work = self.trial_work;
        let cost = (forecast.widest * (work + forecast.branch_work)).min(PLAIN_COST);
        // What plain trials could overlook, by the rule of three, must not matter either.
        let unseen = 3.0 * work / self.sampler.window.to / PLAIN_WORK * self.sampler.classes.longest_duration();
        self.per_trial(&self.plain_squares, &totals).iter().all(|variance| variance * work < cost)
            && self.downtime.iter().all(|downtime| unseen <= 0.02 * downtime / self.simulated)
    }
}

/// Whether a shortened trial shows what a branch contributes. It cuts off harm that takes a tenth of it to begin.
fn fits_into(source: &Source, window: Window) -> bool {
    match source {
        Source::Episodes(Proposal { ages: Some(ages), .. }) => ages.oldest() < window.to / 10.0,
        Source::Episodes(_) | Source::Splits(_) => true,
    }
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

fn trial(sampler: Sampler, plan: &Plan, number: u32) -> (Sample, Yields) {
    let mut yields = Yields::new();
    let mut nested_work = 0.0;
    let sample = sampler.trial(plan, number, |branch| {
        // A split after another failed attempt is part of the one that it branches off from, which ends later.
        let (source, nested) = match branch.origin {
            Origin::Episode(proposal) => (Source::Episodes(proposal.clone()), 0.0),
            Origin::Split(Some(action)) => (Source::Splits(action), std::mem::take(&mut nested_work)),
            Origin::Split(None) => return nested_work += branch.work,
        };
        let stratum = yields.entry(source).or_default();
        stratum.count += 1.0;
        stratum.work = stratum.work + branch.work + nested;
        for (measure, downtime) in branch.downtime.iter().enumerate().filter(|(_, downtime)| **downtime > 0.0) {
            let moments = stratum.moments.entry(measure).or_default();
            moments.sum += downtime;
            moments.squares += downtime * downtime;
        }
    });
    (sample, yields)
}
