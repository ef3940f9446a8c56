//! Simulates single failures and incidents: once with mean times, then in random trials until each verdict is decided.

use super::context::Context;
use super::losses::Case;
use super::options::Asked;
use super::progress::{Phase, Progress};
use super::work;
use crate::results::{Figures, Goal, History, Key, Kind, Outcome, acts, figures};
use crate::scenario::model::Horizon;
use crate::sim::engine::Chance;
use crate::sim::system::{Command, Service};
use crate::sim::{Begin, Deed, Trial};
use std::ops::Range;

/// Trials of each failure that affects users, other than the worst one.
const MINOR_TRIALS: u32 = 50;
/// Trials that a thread runs at a time.
const BLOCK: u32 = 10;
/// How long a trial continues after its last scripted event: two weeks, or a year if a repair may have to wait.
const FOLLOW_UP: f64 = 14.0 * 86_400.0;
const LONG_FOLLOW_UP: f64 = 365.0 * 86_400.0;

pub(super) struct FailureStudy<'a> {
    pub context: &'a Context<'a>,
    pub cases: &'a [Case],
    pub settings: &'a Horizon,
}

impl FailureStudy<'_> {
    /// One outcome for each case, or fewer after an interruption.
    pub fn run(&self, asked: &Asked) -> Vec<Outcome> {
        let context = self.context;
        let chance = asked.trial.map_or(Chance::Expected, |trial| Chance::trial(context.seed, trial));
        let mut outcomes: Vec<Outcome> = Vec::new();
        let simulate = |trial: &mut Trial, case| (case, self.simulate(trial, case, chance, true));
        work::share(
            context.threads,
            self.cases.iter(),
            context.stop,
            || Trial::new(context.system),
            simulate,
            |(case, history)| {
                let expected = self.figures(case, &history).into_iter().collect();
                outcomes.push(Outcome { loss: case.loss.clone(), expected, drawn: Figures::default(), history });
            },
        );
        if asked.trial.is_some() || asked.trials == Some(0) {
            return outcomes;
        }
        for outcome in &mut outcomes {
            let goals = (0..).map(Key::objective).zip(&context.goals);
            let judged = goals.filter(|(key, _)| outcome.expected.contains_key(key));
            outcome.drawn.tests = judged.filter_map(|(key, goal)| Some((key, goal.test()?))).collect();
        }
        let reported = self.reported_trials(&outcomes, asked);
        let mut round: Vec<Range<u32>> = reported.iter().map(|&trials| 0..trials).collect();
        loop {
            self.draw(&round, &reported, &mut outcomes);
            // One failure that misses an objective decides it.
            let tests = outcomes.iter().flat_map(|outcome| &outcome.drawn.tests);
            let missed: Vec<Key> = tests.filter(|(_, test)| test.holds() == Some(false)).map(|(key, _)| *key).collect();
            for (trials, outcome) in round.iter_mut().zip(&outcomes) {
                let open = outcome.drawn.tests.iter().filter(|(key, _)| !missed.contains(key));
                *trials = trials.end..open.filter_map(|(_, test)| test.next_look()).min().unwrap_or(trials.end);
            }
            if context.is_stopped() || round.iter().all(Range::is_empty) {
                return outcomes;
            }
        }
    }

    /// How many trials of each case enter its quantiles. Verdicts may take more.
    fn reported_trials(&self, outcomes: &[Outcome], asked: &Asked) -> Vec<u32> {
        let impact: Vec<f64> = outcomes.iter().map(|outcome| outcome.history.pain()).collect();
        let has_incidents = outcomes.iter().any(|outcome| outcome.loss.kind == Kind::Incident);
        let worst = (0..impact.len()).reduce(|worst, next| if impact[next] > impact[worst] { next } else { worst });
        let trials = |(index, outcome): (usize, &Outcome)| {
            if impact[index] == 0.0 || asked.verdicts_only && outcome.drawn.tests.is_empty() {
                0
            } else if outcome.loss.kind == Kind::Incident || !has_incidents && Some(index) == worst {
                asked.trials.unwrap_or(self.settings.trials)
            } else {
                asked.trials.unwrap_or(MINOR_TRIALS).min(MINOR_TRIALS)
            }
        };
        outcomes.iter().enumerate().map(trials).collect()
    }

    /// Runs these trials of each case.
    fn draw(&self, round: &[Range<u32>], reported: &[u32], outcomes: &mut [Outcome]) {
        let context = self.context;
        let [mut done, expected] =
            round.iter().fold([0, 0], |[done, all], own| [done + u64::from(own.start), all + u64::from(own.end)]);
        let blocks = round.iter().enumerate().flat_map(|(index, trials)| {
            trials
                .clone()
                .step_by(BLOCK as usize)
                .map(move |first| (index, first..trials.end.min(first.saturating_add(BLOCK))))
        });
        let run = |trial: &mut Trial, (index, numbers): (usize, Range<u32>)| {
            let case = &self.cases[index];
            let results = numbers.map_while(|number| {
                let history = self.simulate(trial, case, Chance::trial(context.seed, number + 1), false);
                // An interrupted trial has not seen its recovery.
                (!context.is_stopped()).then(|| (number, self.figures(case, &history)))
            });
            (index, results.collect::<Vec<_>>())
        };
        work::share(
            context.threads,
            blocks,
            context.stop,
            || Trial::new(context.system),
            run,
            |(index, results)| {
                let drawn = &mut outcomes[index].drawn;
                for (number, figures) in results {
                    for (key, test) in &mut drawn.tests {
                        test.add(figures.iter().rfind(|(own, _)| own == key).map_or(0.0, |(_, value)| *value));
                    }
                    if number < reported[index] {
                        drawn.add(figures);
                    }
                    done += 1;
                }
                context.report(Progress::new(Phase::Failures, done, expected));
            },
        );
    }

    fn simulate(&self, trial: &mut Trial, case: &Case, chance: Chance, story: bool) -> History {
        let context = self.context;
        let watched: Vec<Service> = context.goals.iter().flat_map(Goal::watches).copied().collect();
        let mut history = History::new(context.system, &watched);
        let begin = Begin { chance, start: 0.0, failures: false, script: &case.script, story, stop: context.stop };
        let last = case.script.last().map_or(case.at, |last| last.0);
        let waits =
            case.script.iter().any(|(_, action)| matches!(action, Deed::Repair(_) | Deed::Order(Command::Fail(_))));
        let follow_up = if waits { LONG_FOLLOW_UP } else { FOLLOW_UP };
        let until = self.settings.horizon.map_or(last + follow_up, |horizon| case.at + horizon.0);
        context.check_settled(trial.run(&begin, until, &mut history), &case.loss.name);
        history.finish(trial)
    }

    /// All figures of a trial, and its value for each objective that covers the case.
    fn figures(&self, case: &Case, history: &History) -> Vec<(Key, f64)> {
        let system = self.context.system;
        let mut all = figures(history, system);
        all.extend(acts(history, case.at));
        let goals = (0..).zip(&self.context.goals).filter(|(_, goal)| goal.concerns(&case.loss, history));
        all.extend(goals.map(|(number, goal)| (Key::objective(number), goal.measure(history, system))));
        all
    }
}
