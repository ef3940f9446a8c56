//! Draws designs that are small enough for a check, with limits near their figures.

use super::fault::Stop;
use super::generator::{any_design, regular_design, scheduled_design};
use super::judge::Judge;
use super::objective::Figure;
use super::tree::Tree;
use crate::support::Random;

/// The first draws of a seed have the option whose turn it is. Later ones have any, in case that one is too large.
const DRAWS_IN_TURN: usize = 4;
/// The random pairs from which a limit is derived.
const PAIRS: usize = 6;

/// Which options a design may have.
#[derive(Clone, Copy)]
pub enum Options {
    Any,
    Regular,
}

/// A design with an entry of each of these sections of `options.txt`, whose `Judge::size` is at most `max_size`.
pub fn draw(seed: u64, options: Options, sections: &[&str], max_size: usize) -> Tree {
    let random = &mut Random::new(seed);
    for attempt in 0..1_000 {
        let turn = if attempt < DRAWS_IN_TURN { seed } else { random.below(1_000) as u64 };
        let mut generator = match options {
            Options::Any => any_design(random, turn),
            Options::Regular => regular_design(random),
        };
        for section in sections {
            generator.add_one(section);
        }
        if Judge::new(&generator.design, &[]).is_ok_and(|judge| judge.size() <= max_size) {
            return generator.design;
        }
    }
    panic!("no design with {sections:?} has a size of at most {max_size}");
}

/// A design with several schedules. One in `pairs_every` has an objective on pairs, which cost far more.
pub fn draw_scheduled(seed: u64, pairs_every: u64) -> Tree {
    if (seed + 1).is_multiple_of(pairs_every) {
        scheduled_design(seed, &["scheduled objectives on pairs"])
    } else {
        scheduled_design(seed, &["scheduled objectives"; 2])
    }
}

/// How the limit of an objective is chosen, so that both verdicts occur.
pub struct Limits {
    /// The limit is derived from the highest finite mean-time value of at most this many random cases.
    pub cases: usize,
    /// The limit is the highest value times one of these factors.
    pub factors: [f64; 4],
}

pub fn with_near_limits(design: Tree, rule: &Limits, seed: u64) -> Tree {
    let random = &mut Random::new(!seed);
    // The check itself meets the same obstacle, and reports it.
    near_limits(&design, rule, random).map_or_else(|_| design.clone(), |limits| design.with(&limits.join(", ")))
}

fn near_limits(design: &Tree, rule: &Limits, random: &mut Random) -> Result<Vec<String>, Stop> {
    let judge = Judge::new(design, &[])?;
    let mut limits = Vec::new();
    for objective in &judge.objectives {
        let mut cases = judge.cases(objective, PAIRS, random)?;
        let mut highest: f64 = 0.0;
        for _ in 0..rule.cases.min(cases.len()) {
            let case = cases.swap_remove(random.below(cases.len()));
            let value = judge.value(objective, &case)?;
            if value.is_finite() {
                highest = highest.max(value);
            }
        }
        let limit = highest * random.pick(&rule.factors);
        let text = match objective.figure {
            Figure::Utilization => format!("{:.1}%", (100.0 * limit).clamp(1.0, 100.0)),
            Figure::Rto | Figure::Rpo | Figure::Delay => format!("{limit:.2} s"),
        };
        limits.push(format!("objectives.{}.{}.at_most: {text}", objective.name, objective.figure.key()));
    }
    Ok(limits)
}
