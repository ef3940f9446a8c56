//! What is asked of a design: what each loss costs, and an average year.

pub mod losses;
mod work;
mod year;

use crate::phrase::all;
use crate::results::amount::count;
use crate::results::{
    self, Course, Curve, Figures, Goal, History, Key, Kind, Of, Outcome, Report, Timeline, acts, figures, findings,
    given,
};
use crate::scenario::{Design, Scenario};
use crate::sim::engine::Chance;
use crate::sim::system::{Command, KindIs, System, Thing};
use crate::sim::{Begin, Deed, Observer, Trial};
use losses::Case;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

/// What the caller wants different from the file.
#[derive(Clone, Debug, Default)]
pub struct Asked {
    pub seed: Option<u64>,
    /// How many histories of each loss.
    pub trials: Option<u32>,
    /// 0: as many as there are cores.
    pub threads: usize,
    /// One drawn history instead of the expected one.
    pub trial: Option<u32>,
    /// Only the loss of this name.
    pub only: Option<String>,
    /// Draw only the losses that an objective speaks of: enough for a design that is only compared.
    pub verdicts_only: bool,
}

/// Histories of each loss that hits somebody, beside the worst one.
const SOME: u32 = 50;
/// Histories that one thread does at a time.
const BLOCK: usize = 10;
/// How long a loss is followed when nothing is repaired any more: two weeks.
const CALM: f64 = 14.0 * 86_400.0;
/// And where a repair may wait: a year.
const LONG: f64 = 365.0 * 86_400.0;

/// What is known of a report before anything is simulated.
pub fn begin(design: &Design, asked: &Asked) -> Report {
    let scenario = &design.scenario;
    Report {
        hadr: env!("CARGO_PKG_VERSION").into(),
        title: scenario.title.clone().unwrap_or_default(),
        question: scenario.question.clone(),
        sources: scenario.sources.clone(),
        variant: Some(design.name.clone()).filter(|name| !name.is_empty()),
        seed: asked.seed.unwrap_or(scenario.study.seed),
        assumed: design.assumed.clone(),
        ..Report::default()
    }
}

/// Simulates a design. After `stop` the report holds what there was.
pub fn run(design: &Design, asked: &Asked, stop: &AtomicBool) -> Report {
    let mut report = begin(design, asked);
    play(&design.scenario, design.among, asked, stop, &mut report);
    let guesses = design.guesses.iter().map(|scenario| {
        let mut guess = Report::default();
        // What is expected of a loss is enough.
        play(scenario, design.among, &Asked { trials: Some(1), ..asked.clone() }, stop, &mut guess);
        guess
    });
    report.rest_on(&guesses.collect::<Vec<_>>());
    findings::find(&mut report, design);
    report
}

fn play(scenario: &Scenario, among: usize, asked: &Asked, stop: &AtomicBool, report: &mut Report) {
    let system = System::new(scenario);
    let cores = || std::thread::available_parallelism().map_or(1, usize::from);
    let threads = if asked.threads == 0 { cores() } else { asked.threads };
    let cases = losses::drill(&system).into_iter().chain(losses::incidents(scenario, &system));
    let is_asked = |case: &Case| asked.only.as_ref().is_none_or(|only| *only == case.loss.name);
    let study = Study {
        system: &system,
        goals: Goal::all(scenario, &system),
        cases: cases.filter(is_asked).collect(),
        seed: asked.seed.unwrap_or(scenario.study.seed),
        horizon: scenario.study.incidents.horizon.map(|time| time.0),
        threads,
        among: among as u64,
        stop,
        unsettled: Mutex::default(),
    };
    let outcomes = study.losses(asked, scenario.study.incidents.trials);
    report.rows = given(&system, outcomes.first().map_or(&[], |outcome| &outcome.history.normal));
    for (outcome, case) in outcomes.iter().zip(&study.cases) {
        outcome.tell(case, &system, report);
    }
    let years = year::run(&study, &scenario.study.year, &mut report.rows);
    report.objectives =
        (0..).zip(&study.goals).map(|(n, goal)| goal.judge(n, &outcomes, years.as_ref(), &system)).collect();
    report.interrupted = stop.load(Relaxed);
    report.unsettled = study.unsettled.into_inner().unwrap_or_default().into_iter().collect();
}

pub(crate) struct Study<'a> {
    system: &'a System,
    goals: Vec<Goal<'a>>,
    cases: Vec<Case>,
    seed: u64,
    horizon: Option<f64>,
    threads: usize,
    /// How many designs the file has: they share the effort, so each has the same figures alone and beside the others.
    among: u64,
    stop: &'a AtomicBool,
    /// Histories that did not settle: in which loss, and which services went on to change.
    unsettled: Mutex<BTreeSet<String>>,
}

impl Study<'_> {
    /// Plays one history, and remembers if it does not settle.
    fn follow(&self, trial: &mut Trial, begin: &Begin, until: f64, when: &str, observer: &mut impl Observer) {
        if let Err(services) = trial.run(begin, until, observer) {
            let names = all(services.iter().map(|&service| &*self.system.services[service as usize].name));
            let mut unsettled = self.unsettled.lock().unwrap_or_else(PoisonError::into_inner);
            unsettled.insert(format!("{when}: {names}"));
        }
    }

    /// Plays one history of a loss.
    fn play(&self, trial: &mut Trial, case: &Case, chance: Chance, story: bool) -> History {
        let watched: Vec<u32> = self.goals.iter().flat_map(Goal::watches).copied().collect();
        let mut history = History::new(self.system, &watched);
        let begin = Begin { chance, start: 0.0, failures: false, script: &case.script, story, stop: self.stop };
        let last = case.script.last().map_or(case.at, |last| last.0);
        let waits = |deed: &Deed| matches!(deed, Deed::Repair(_) | Deed::Order(Command::Fail(_)));
        let waits = case.script.iter().any(|(_, deed)| waits(deed));
        let calm = if waits { LONG } else { CALM };
        let until = self.horizon.map_or(last + calm, |horizon| case.at + horizon);
        self.follow(trial, &begin, until, &case.loss.name, &mut history);
        history.finish(trial)
    }

    /// What each loss costs: the expected history of all of them, then drawn ones of those that hit somebody.
    fn losses(&self, asked: &Asked, trials: u32) -> Vec<Outcome> {
        let chance = asked.trial.map_or(Chance::Expected, |trial| Chance::trial(self.seed, trial));
        let start = || Trial::new(self.system);
        let mut outcomes: Vec<Outcome> = Vec::new();
        let play = |trial: &mut Trial, case| (case, self.play(trial, case, chance, true));
        work::share(self.threads, self.cases.iter(), self.stop, start, play, |(case, history)| {
            let expected = self.figures(case, &history).into_iter().collect();
            outcomes.push(Outcome { loss: case.loss.clone(), expected, drawn: Figures::default(), history });
        });
        let pain: Vec<f64> = outcomes.iter().map(|outcome| outcome.history.pain()).collect();
        let own = self.cases.iter().any(|case| case.loss.kind == Kind::Incident);
        let worst = (0..pain.len()).reduce(|worst, next| if pain[next] > pain[worst] { next } else { worst });
        let is_judged = |outcome: &Outcome| outcome.expected.keys().any(|key| matches!(key.of, Of::Objective(_)));
        let judged: Vec<bool> = outcomes.iter().map(is_judged).collect();
        let many = |number: usize| match () {
            () if asked.verdicts_only && !judged[number] => 0,
            () if asked.trial.is_some() || pain[number] == 0.0 => 0,
            () if self.cases[number].loss.kind == Kind::Incident || !own && Some(number) == worst => {
                asked.trials.unwrap_or(trials)
            }
            () => asked.trials.unwrap_or(SOME).min(SOME),
        };
        let blocks = |number| (0..many(number)).step_by(BLOCK).map(move |first| (number, first));
        let draw = |trial: &mut Trial, (number, first): (usize, u32)| {
            let (case, mut figures) = (&self.cases[number], Figures::default());
            for one in (first..many(number)).take(BLOCK) {
                let history = self.play(trial, case, Chance::trial(self.seed, one + 1), false);
                // One that was cut short has not seen its end.
                if self.stop.load(Relaxed) {
                    break;
                }
                figures.add(self.figures(case, &history));
            }
            (number, figures)
        };
        work::share(self.threads, (0..pain.len()).flat_map(blocks), self.stop, start, draw, |(number, figures)| {
            outcomes[number].drawn.merge(figures);
        });
        outcomes
    }

    /// All figures of a history, and what it says of each objective.
    fn figures(&self, case: &Case, history: &History) -> Vec<(Key, f64)> {
        let mut all = figures(history, self.system);
        all.extend(acts(history, case.at));
        let goals = (0..).zip(&self.goals).filter(|(_, goal)| goal.concerns(&case.loss, history));
        all.extend(goals.map(|(goal, about)| (Key::objective(goal), about.measure(history, self.system))));
        all
    }
}

impl Outcome {
    /// Adds its rows, its story and its course to a report.
    fn tell(&self, case: &Case, system: &System, report: &mut Report) {
        let when = self.loss.name.clone();
        let keys: BTreeSet<Key> = self.expected.keys().chain(self.drawn.keys()).copied().collect();
        for key in keys.into_iter().filter(|key| !matches!(key.of, Of::Objective(_))) {
            let value = self.expected.get(&key).copied().unwrap_or(0.0);
            report.rows.push(key.row(&when, value, self.drawn.drawn(&key), system));
        }
        report.timelines.push(Timeline { when, moments: story(case, &self.history, system) });
        report.courses.push(course(case, &self.history, system));
        report.losses.push(self.loss.clone());
    }
}

/// What happened, and who was out meanwhile; seconds since the loss.
fn story(case: &Case, history: &History, system: &System) -> Vec<(f64, String)> {
    // Several partitions may do the same at the same time.
    let mut told: Vec<(&(f64, String), u32)> = Vec::new();
    for one in &history.story {
        match told.iter_mut().rev().take_while(|(other, _)| other.0 == one.0).find(|(other, _)| *other == one) {
            Some((_, times)) => *times += 1,
            None => told.push((one, 1)),
        }
    }
    let text = |(one, times): (&(f64, String), u32)| match times {
        1 => one.clone(),
        _ => (one.0, format!("{}, in {times} partitions", one.1)),
    };
    let mut all: Vec<(f64, String)> = told.into_iter().map(text).collect();
    for (went, kind) in history.kinds.iter().zip(&system.kinds) {
        let mut told: Vec<(f64, f64)> = Vec::new();
        for (full, out, back) in
            [(false, "out", "are served again"), (true, "without full service", "have full service again")]
        {
            let lacks = went.interruptions(0.0, full);
            for &(from, to) in &lacks {
                if told.iter().all(|lack| lack.0 != from) {
                    let most = count(went.most_lacking(from, to, full));
                    all.push((from, format!("{most} {} of {} are {out}", kind.unit, kind.name)));
                }
                if to < f64::INFINITY && told.iter().all(|lack| lack.1 != to) {
                    all.push((to, format!("all of {} {back}", kind.name)));
                }
            }
            told = lacks;
        }
    }
    all.sort_by(|a, b| a.0.total_cmp(&b.0));
    all.into_iter().map(|(at, text)| (at - case.at, text)).collect()
}

/// Users over time, and the parts that were down.
fn course(case: &Case, history: &History, system: &System) -> Course {
    let lost = |what: Thing, at: f64| {
        let until = history.repaired.iter().find(|(own, until)| *own == what && *until >= at);
        let until = until.map_or(history.end, |(_, until)| *until);
        (system.name_of(what), at - case.at, until - case.at)
    };
    let mut down: Vec<(String, f64, f64)> = Vec::new();
    for (at, deed) in &case.script {
        match *deed {
            Deed::Lose(what, _) => down.push(lost(what, *at)),
            Deed::Order(Command::Fail(part)) => down.push(lost(system.parts[part as usize].what, *at)),
            Deed::Mend(what) => {
                let name = system.name_of(what);
                let open = down.iter_mut().rev().find(|(own, ..)| *own == name);
                open.into_iter().for_each(|(.., to)| *to = at - case.at);
            }
            Deed::Repair(_) | Deed::Corrupt(_) | Deed::Order(_) => {}
        }
    }
    let curve = |(went, kind): (&results::Went, &KindIs)| Curve {
        of: kind.name.clone(),
        all: kind.count,
        unit: kind.unit.clone(),
        points: went.curve(case.at, history.end),
    };
    let hit =
        history.kinds.iter().zip(&system.kinds).filter(|(went, _)| went.most_lacking(0.0, f64::INFINITY, true) > 0.0);
    Course { when: case.loss.name.clone(), users: hit.map(curve).collect(), down }
}
