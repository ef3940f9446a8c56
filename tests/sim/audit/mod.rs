//! Audits trials against conservation laws: people, bandwidth, data and work never come from nowhere.
//!
//! Each law keeps its own books, from the generator's description of a design and from what an observer sees.
//! `HADR_AUDIT=100000` sets the number of trials. `HADR_AUDIT_SEED=7` runs one, and prints its scenario and timeline.

mod cases;
mod data;
mod design;
mod features;
mod generator;
mod history;
mod hosts;
mod law;
mod links;
mod people;
mod restores;
mod servers;
mod terms;
mod traffic;
mod work;
mod yaml;

use crate::support::{NEVER, Random, baseline, env_number, sample_size};
use design::{DAY, Design, Script};
use hadr::sim::engine::Chance;
use hadr::sim::system::System;
use hadr::sim::{Observer, Trial, TrialOptions, WaitReason};
use hadr::study::cases::incidents;
use history::{History, Numbers};
use law::{Evidence, Law, Violation};
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

const SMALL_TRIALS: u64 = 2_000;
const FULL_TRIALS: u64 = 14_000;
/// So many consecutive seeds share a design.
const TRIALS_PER_DESIGN: u64 = 20;
const HORIZON: f64 = 21.0 * DAY;

/// Empty books for one trial.
fn laws() -> Vec<Box<dyn Law>> {
    vec![
        Box::new(people::People),
        Box::<hosts::Hosts>::default(),
        Box::new(links::Links),
        Box::new(data::Data),
        Box::<work::Work>::default(),
        Box::<servers::Servers>::default(),
    ]
}

#[test]
fn nothing_comes_from_nowhere_sampled() {
    let trials = env_number("HADR_AUDIT").unwrap_or(sample_size(SMALL_TRIALS, FULL_TRIALS));
    let seeds = env_number("HADR_AUDIT_SEED").map_or(0..trials, |seed| seed..seed + 1);
    let mut tally = Tally::default();
    tally.audit_seeds(seeds);
    let pairs = tally.pairs.by_rarity();
    println!("{} trials; the rarest of {} pairs of features: {:?}", tally.trials, pairs.len(), &pairs[..3]);
    tally.assert_lawful();
    if tally.trials >= SMALL_TRIALS {
        let missing: Vec<_> = pairs.iter().take_while(|(trials, ..)| *trials == 0).collect();
        assert!(missing.is_empty(), "these features never act in the same trial: {missing:?}");
    }
}

/// Trials of a larger sample that have found a fault. They hold only as long as the generator draws the same designs.
#[test]
fn rare_trials_obey_the_laws() {
    let mut tally = Tally::default();
    for seed in [17, 1597, 4313, 32_540, 48_390, 48_589, 56_718, 63_837, 69_649, 72_969, 90_416] {
        tally.audit_seeds(seed..seed + 1);
    }
    tally.assert_lawful();
}

/// Audits one design, with a trial for each script.
fn assert_lawful(design: &Design, scripts: &[Script]) {
    let mut tally = Tally::default();
    tally.audit(design, scripts, 0);
    tally.assert_lawful();
}

#[derive(Default)]
struct Tally {
    trials: u64,
    pairs: features::Pairs,
    /// By rule and seed: the length of the timeline, and the first violation.
    violations: BTreeMap<String, BTreeMap<u64, (usize, String)>>,
}

impl Tally {
    fn audit_seeds(&mut self, seeds: Range<u64>) {
        let seeds: Vec<u64> = seeds.collect();
        for batch in seeds.chunk_by(|a, b| a / TRIALS_PER_DESIGN == b / TRIALS_PER_DESIGN) {
            // The complement keeps the random numbers of designs apart from those of scripts.
            let design = generator::design(&mut Random::new(!(batch[0] / TRIALS_PER_DESIGN)));
            let script = |&seed: &u64| generator::script(&design, &mut Random::new(seed));
            self.audit(&design, &batch.iter().map(script).collect::<Vec<_>>(), batch[0]);
        }
    }

    fn audit(&mut self, design: &Design, scripts: &[Script], first_seed: u64) {
        let scenario = baseline(&yaml::scenario(design, scripts)).scenario;
        let system = System::new(&scenario);
        let numbers = Numbers::new(design, &system);
        let cases = incidents(&scenario, &system);
        assert_eq!(cases.len(), scripts.len());
        let mut trial = Trial::new(&system);
        for ((seed, script), case) in (first_seed..).zip(scripts).zip(&cases) {
            let chance = script.trial.map_or(Chance::Expected, |trial| Chance::trial(1, trial));
            let options =
                TrialOptions { chance, start: 0.0, failures: false, script: &case.script, story: true, stop: &NEVER };
            let mut auditor =
                Auditor { design, history: History::new(&numbers, &system), laws: laws(), waits: Vec::new() };
            let outcome = catch_unwind(AssertUnwindSafe(|| trial.simulate(&options, HORIZON, &mut auditor)));
            let evidence = Evidence { design, script, history: &auditor.history, trial: &trial };
            if env_number("HADR_AUDIT_SEED") == Some(seed) {
                print(&evidence);
            }
            let end = trial.at.now;
            let violations = match &outcome {
                Ok(Ok(())) => auditor.laws.iter_mut().flat_map(|law| law.check(&evidence)).collect(),
                Ok(Err(services)) => {
                    let names: Vec<_> = services.iter().map(|&one| &system.services[one as usize].name).collect();
                    vec![Violation::new("trial: stalls", format!("{names:?} at {end} s"))]
                }
                Err(_) => vec![Violation::new("trial: panics", format!("at {end} s"))],
            };
            self.trials += 1;
            self.pairs.count(&evidence, &auditor.waits);
            for Violation { rule, detail } in violations {
                self.violations
                    .entry(rule)
                    .or_default()
                    .entry(seed)
                    .or_insert((auditor.history.lines().count(), detail));
            }
            if outcome.is_err() {
                trial = Trial::new(&system);
            }
        }
    }

    fn assert_lawful(&self) {
        let mut summary = String::new();
        for (rule, trials) in &self.violations {
            let mut seeds: Vec<u64> = trials.keys().copied().collect();
            seeds.sort_by_key(|seed| trials[seed].0);
            seeds.truncate(6);
            summary += &format!("{rule}: {} of {} trials, the shortest {seeds:?}\n", trials.len(), self.trials);
            summary += &format!("  HADR_AUDIT_SEED={}: {}\n", seeds[0], trials[&seeds[0]].1);
        }
        assert!(summary.is_empty(), "\n{summary}");
    }
}

struct Auditor<'a> {
    design: &'a Design,
    history: History<'a>,
    laws: Vec<Box<dyn Law>>,
    waits: Vec<WaitReason>,
}

impl Observer for Auditor<'_> {
    fn before(&mut self, trial: &Trial) {
        for law in &mut self.laws {
            law.before(self.design, trial);
        }
    }

    fn after(&mut self, trial: &Trial) {
        self.history.record(self.design, trial);
        features::note_waits(&mut self.waits, trial);
        for law in &mut self.laws {
            law.after(self.design, trial);
        }
    }
}

fn print(Evidence { design, script, trial, .. }: &Evidence) {
    print!("{}", yaml::scenario(design, std::slice::from_ref(script)));
    println!("# {}", script.trial.map_or("mean times".into(), |trial| format!("random trial {trial}")));
    for (at, line) in trial.at.story.iter().flatten() {
        println!("# {at:>11.3} s  {line}");
    }
}
