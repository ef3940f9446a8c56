//! The start times that are the worst only if repairs and other random durations are long.
//!
//! A long repair ends in a peak of demand if it begins earlier than a mean one has to. So the search of the week is
//! repeated with every duration at one quantile, which is given by its *tail*: the probability of a longer duration.
//! That only chooses times; random trials give their verdicts.

use super::search::{Subject, Tried, highest, try_all};
use super::{Variation, exceeds};
use crate::ordering::SharedSort;
use crate::record::binomial::{BinomialTest, Stratum};
use crate::record::{Key, TrialRecord};
use crate::sim::Trial;
use crate::sim::engine::Chance;
use crate::study::case::Case;
use crate::study::failures::Detail;
use std::collections::BTreeMap;

/// Tails, in units of the allowed share of violations. With the first, the trials around the reported quantile all
/// reach a change of the calendar. A limit that holds at all times with the second needs no further search.
const REPORTED_TAIL: f64 = 2.0;
const SMALLEST_TAIL: f64 = 0.5;
const MEDIAN_TAIL: f64 = 0.5;
/// They find the largest tail with a violation to within 6%, at the default confidence.
const BISECTIONS: u32 = 6;
/// The parts of that tail whose events are aligned with the calendar. A short peak is likeliest to be hit from the mode.
const ALIGNED_PARTS: [f64; 4] = [1.0, 0.75, 0.5, 0.25];
/// The quantiles by which the times of violations are ranked, and how many of those times are kept.
const RANKING_QUANTILES: u32 = 8;
const KEPT: usize = 2;
/// A pilot ends after so many random trials if they refute the objective.
const EARLY_LOOK: u32 = 30;
/// Pairs are many, so one gets all its violating times only if a pilot has this part of the allowed violations.
const NEAR_MISS: f64 = 0.25;

pub(super) struct LongDurations<'a, 's> {
    subject: Subject<'a>,
    trial: &'a mut Trial<'s>,
    /// By the bits of the tail. Objectives share them.
    searches: BTreeMap<u64, Vec<Tried>>,
}

/// The value of an objective for one start time.
#[derive(Clone, Copy)]
struct Start {
    at: f64,
    value: f64,
}

impl<'a, 's> LongDurations<'a, 's> {
    pub fn new(subject: Subject<'a>, trial: &'a mut Trial<'s>) -> Self {
        Self { subject, trial, searches: BTreeMap::new() }
    }

    /// `variations` are the other times that the case has so far.
    pub fn add_to(mut self, variations: &mut Vec<Variation>) {
        for (number, goal) in (0..).zip(self.subject.study.context.goals) {
            let Some(test) = goal.test().filter(|_| goal.may_cover(&self.subject.case.loss)) else { continue };
            let mut known = vec![self.subject.case.at];
            known.extend(variations.iter().map(|own| own.case.at));
            for at in self.worst_times(Key::objective(number), goal.limit(), test, &known) {
                if !known.contains(&at) {
                    known.push(at);
                    let case = self.subject.case.shifted(at);
                    let record = self.subject.study.mean_times(self.trial, &case, None);
                    variations.push(Variation {
                        is_leading: true,
                        ..Variation::new(self.subject.origin, case, &record, self.subject.study)
                    });
                }
            }
        }
    }

    /// The time with the highest value, and those that may miss the objective. Of equal times, a `known` one is preferred.
    fn worst_times(&mut self, key: Key, limit: f64, test: BinomialTest, known: &[f64]) -> Vec<f64> {
        let reported_tail = (REPORTED_TAIL * test.allowed()).min(MEDIAN_TAIL);
        let smallest_tail = SMALLEST_TAIL * test.allowed();
        let mut starts: Vec<Start> = known.iter().filter_map(|&at| self.start(at, reported_tail, key)).collect();
        starts.extend(self.search(reported_tail, key));
        let Some(worst) = highest(starts.iter().map(|own| Some(own.value))) else { return Vec::new() };
        let mut times = vec![starts[worst].at];

        let longest = self.search(smallest_tail, key);
        let may_violate = starts.iter().chain(&longest).any(|own| own.value > limit);
        let depends_on_time = differ(&starts) || differ(&longest);
        if !may_violate || !depends_on_time || self.pilot(times[0], key, &test).holds() == Some(false) {
            return times;
        }
        let tail = self.largest_violating_tail(smallest_tail, key, limit);
        times.extend(self.likeliest_violations(tail, key, limit, known));

        // One quantile for all durations cannot rank the times at which one of them must be long, and another need not.
        let is_single = !self.subject.case.loss.is_sequence();
        if is_single
            || times.iter().any(|&at| self.pilot(at, key, &test).violation_share() > NEAR_MISS * test.allowed())
        {
            let typical =
                self.search(MEDIAN_TAIL, key).into_iter().filter_map(|own| self.start(own.at, smallest_tail, key));
            times.extend(longest.into_iter().chain(typical).filter(|own| own.value > limit).map(|own| own.at));
        }
        times
    }

    fn largest_violating_tail(&mut self, smallest_tail: f64, key: Key, limit: f64) -> f64 {
        let mut violating = smallest_tail;
        let mut holding: f64 = 1.0;
        for _ in 0..BISECTIONS {
            let middle = (violating * holding).sqrt();
            if self.search(middle, key).iter().any(|own| own.value > limit) {
                violating = middle;
            } else {
                holding = middle;
            }
        }
        violating
    }

    /// The times at which most of a tail violates the limit.
    fn likeliest_violations(&mut self, tail: f64, key: Key, limit: f64, known: &[f64]) -> Vec<f64> {
        let mut times = known.to_vec();
        for part in ALIGNED_PARTS {
            for Start { at, value } in self.search(part * tail, key) {
                if value > limit && !times.contains(&at) {
                    times.push(at);
                }
            }
        }

        let step = tail / f64::from(RANKING_QUANTILES);
        times.shared_sort_by_key(|&at| {
            let starts = (1..=RANKING_QUANTILES).filter_map(|rank| self.start(at, f64::from(rank) * step, key));
            std::cmp::Reverse(starts.filter(|own| own.value > limit).count())
        });
        times.truncate(KEPT);
        times
    }

    /// The test after its first look at a time. The verdict repeats these trials.
    fn pilot(&mut self, at: f64, key: Key, test: &BinomialTest) -> BinomialTest {
        let mut test = test.clone();
        let study = self.subject.study;
        let case = &self.case_at(at);
        let mean_times = study.mean_times(self.trial, case, None);
        for number in 1..=test.next_look().unwrap_or(0) {
            let chance = Chance::trial(study.context.seed, number);
            let record = study.simulate(self.trial, case, chance, Detail::Verdicts(&mean_times));
            test.add(Stratum::Common, number, self.value(case, &record, key).unwrap_or(0.0));
            if study.context.is_stopped() || number == EARLY_LOOK && test.holds() == Some(false) {
                break;
            }
        }
        test
    }

    /// The times that an objective covers.
    fn search(&mut self, tail: f64, key: Key) -> Vec<Start> {
        let tried = self.searches.entry(tail.to_bits()).or_insert_with(|| {
            let case = self.subject.case.clone().at_quantile(Some(1.0 - tail));
            try_all(Subject { case: &case, ..self.subject }, self.trial)
        });
        let start = |own: &Variation| Some(Start { at: own.case.at, value: *own.outcome.expected.get(&key)? });
        tried.iter().filter_map(|own| start(&own.variation)).collect()
    }

    /// None if the objective does not cover that time.
    fn start(&mut self, at: f64, tail: f64, key: Key) -> Option<Start> {
        let case = self.case_at(at).at_quantile(Some(1.0 - tail));
        let record = self.subject.study.mean_times(self.trial, &case, None);
        Some(Start { at, value: self.value(&case, &record, key)? })
    }

    fn case_at(&self, at: f64) -> Case {
        if at == self.subject.case.at { self.subject.case.clone() } else { self.subject.case.shifted(at) }
    }

    fn value(&self, case: &Case, record: &TrialRecord, key: Key) -> Option<f64> {
        self.subject.study.objective_values(case, record).find(|(own, _)| *own == key).map(|(_, value)| value)
    }
}

fn differ(starts: &[Start]) -> bool {
    let lowest = starts.iter().map(|own| own.value).fold(f64::INFINITY, f64::min);
    starts.iter().any(|own| exceeds(own.value, lowest))
}
