//! Runs a check on a seeded sample of designs, on all cores, and sums up the disagreements.

use super::fault::{Fault, FaultKind, Outcome, Problem, Stop};
use super::shrink::shrink;
use super::tree::Tree;
use crate::support::{Cases, Random, is_single_case, repeat_with, sample_size, save_case, seed_comment};
use hadr::results::Held;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The designs that a check should compare at the small size, as a percentage of its full sample.
const SMALL_PERCENT: f64 = 12.0;
/// The faults of each kind that are shrunk before they are saved.
const SHRUNK: u64 = 2;
/// For a design with a crash loop, which could last for the whole year that a trial has otherwise.
const HORIZON: &str = "study.incidents.horizon: 1 day";

pub struct Check {
    name: &'static str,
    /// The command that shows a fault, without the file.
    command: &'static str,
    /// The number of designs in the full sample.
    designs: u64,
    max_skipped_share: f64,
    expects_both_verdicts: bool,
}

#[derive(Default)]
struct Tally {
    agreed: u64,
    verdicts: Vec<Held>,
    skipped: BTreeMap<&'static str, u64>,
    /// The faults of each kind, with the seeds of their designs.
    faults: BTreeMap<FaultKind, Vec<(u64, Fault)>>,
}

impl Check {
    pub fn new(name: &'static str, command: &'static str, designs: u64) -> Self {
        Self { name, command, designs, max_skipped_share: 0.2, expects_both_verdicts: false }
    }

    pub fn skipping_up_to(self, max_skipped_share: f64) -> Self {
        Self { max_skipped_share, ..self }
    }

    pub fn expecting_both_verdicts(self) -> Self {
        Self { expects_both_verdicts: true, ..self }
    }

    /// Verifies the design of each seed. A fault does not end the run.
    pub fn run(&self, design: impl Fn(u64) -> Tree + Sync, verify: impl Fn(&Tree, &mut Random) -> Outcome + Sync) {
        let verify = |design: &Tree, seed: u64| {
            let caught = catch_unwind(AssertUnwindSafe(|| match verify(design, &mut Random::new(seed)) {
                Err(Stop::NeedsHorizon) => verify(&design.with(HORIZON), &mut Random::new(seed)).map_err(with_horizon),
                outcome => outcome,
            }));
            caught.unwrap_or_else(|_| Err(Fault::new(Problem::Panic, "see the message above".into()).into()))
        };
        let cases = Cases::new(self.usual_count());
        let mut tally = Tally::default();
        for (seed, outcome) in cases.map(|seed| (seed, verify(&design(seed), seed))) {
            tally.add(seed, outcome);
        }

        println!("{}: {}", self.name, tally.summary());
        let mut lines = Vec::new();
        for (kind, faults) in std::mem::take(&mut tally.faults) {
            let seeds: Vec<u64> = faults.iter().map(|(seed, _)| *seed).collect();
            lines.push(format!("{kind:?}, in {} designs: {seeds:?}", seeds.len()));
            for (index, (seed, fault)) in (0..).zip(faults) {
                let (design, fault) = if index < SHRUNK {
                    shrink(design(seed), fault, &|design| verify(design, seed))
                } else {
                    (design(seed), fault)
                };
                lines.push(self.save(seed, &design, &fault));
            }
        }
        assert!(lines.is_empty(), "{} disagrees:\n{}", self.name, lines.join("\n"));
        if !is_single_case() {
            assert!(tally.agreed > 0, "{} applies to no design", self.name);
        }
        if cases.includes_first(self.designs) {
            self.assert_not_vacuous(&tally, cases.count());
        }
    }

    fn usual_count(&self) -> u64 {
        // A check that applies to few designs needs more of them to compare any.
        let small = (SMALL_PERCENT / (1.0 - self.max_skipped_share)).round() as u64;
        (sample_size(small, 100) * self.designs).div_ceil(100)
    }

    /// Returns the fault's description, with the command that shows it and the design.
    fn save(&self, seed: u64, design: &Tree, fault: &Fault) -> String {
        let contents = format!("# {}\n{}{}", fault.text, seed_comment(seed), design.file());
        let file = save_case(&format!("{}-{seed}.yaml", self.name), contents);
        let command = match &fault.case {
            Some(case) if case != hadr::results::ALWAYS => format!("run --timeline \"{case}\""),
            _ => self.command.into(),
        };
        let yaml = design.file().trim_end().replace('\n', "\n      ");
        format!("  {}: {}\n    hadr {command} {file}\n      {yaml}", repeat_with(seed), fault.text)
    }

    fn assert_not_vacuous(&self, tally: &Tally, designs: u64) {
        let name = self.name;
        let skipped = designs - tally.agreed;
        // One more, because a small sample has no exact share.
        assert!(skipped as f64 <= self.max_skipped_share * designs as f64 + 1.0, "{name} skips {skipped} designs");
        assert!(tally.count(Held::Undecided) <= tally.verdicts.len() / 10 + 1, "{name} has few definite verdicts");
        if self.expects_both_verdicts {
            for verdict in [Held::Met, Held::Missed] {
                assert!(tally.count(verdict) * 10 >= tally.verdicts.len(), "{name} has few of {verdict:?}");
            }
        }
    }
}

/// Makes a fault state the horizon, which its saved design lacks.
fn with_horizon(stop: Stop) -> Stop {
    match stop {
        Stop::Fault(fault) => Fault { text: format!("with {HORIZON}, {}", fault.text), ..fault }.into(),
        Stop::NeedsHorizon => Fault::new(Problem::Unsettled, "the check drops the horizon".into()).into(),
        Stop::Skip(_) => stop,
    }
}

impl Tally {
    fn add(&mut self, seed: u64, outcome: Outcome) {
        match outcome {
            Ok(verdicts) => {
                self.agreed += 1;
                self.verdicts.extend(verdicts);
            }
            Err(Stop::Skip(reason)) => *self.skipped.entry(reason).or_default() += 1,
            Err(Stop::NeedsHorizon) => unreachable!("the check has been repeated with one"),
            Err(Stop::Fault(fault)) => self.faults.entry(fault.kind).or_default().push((seed, fault)),
        }
    }

    fn count(&self, verdict: Held) -> usize {
        self.verdicts.iter().filter(|seen| **seen == verdict).count()
    }

    fn summary(&self) -> String {
        let faults: usize = self.faults.values().map(Vec::len).sum();
        let verdicts =
            [Held::Met, Held::Missed, Held::Undecided, Held::Untested].map(|verdict| (verdict, self.count(verdict)));
        format!("{} designs agree and {faults} do not; verdicts {verdicts:?}; skipped {:?}", self.agreed, self.skipped)
    }
}
