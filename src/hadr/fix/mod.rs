//! The edits that may meet a missed objective. This module only proposes them: `facade::explain` simulates.
//!
//! No edit changes demand, failure rates, repair times, incidents or objectives, which would "fix" almost anything.

mod clues;
mod clusters;
mod counts;
mod diff;
mod links;
mod operations;
mod partitions;
mod premises;
mod protection;
mod redundancy;
mod remedy;
mod requirements;

pub(crate) use clues::{Clues, obstacles};
pub(crate) use diff::hunks;
pub(crate) use premises::changes_premises;
pub(crate) use remedy::{Means, Plan, Remedy};

/// How many remedies of one rule are tried alone, and how many together.
const TRIED: (usize, usize) = (4, 30);
/// The causes of annual downtime add up, and each estimate is costly.
const TRIED_ANNUALLY: (usize, usize) = (1, 6);

/// Proposes remedies, the most likely first.
type Rule = fn(&Clues) -> Vec<Remedy>;

/// From the smallest kind of change to the largest.
const RULES: [Rule; 21] = [
    operations::tiers,
    counts::people,
    counts::hosts,
    counts::scaling_limits,
    counts::pools,
    operations::duty,
    operations::rollouts,
    operations::fallbacks,
    partitions::copies,
    clusters::witness_moves,
    redundancy::member_moves,
    clusters::automatic_failovers,
    protection::backups,
    protection::copies,
    protection::synchronous_replication,
    links::links,
    redundancy::instances,
    clusters::third_zones,
    redundancy::second_site,
    requirements::times,
    requirements::capacities,
];

/// The groups of remedies to try. Each rule gives its remedies alone, and then together: of tied paths, shortening one
/// gains nothing.
pub(crate) fn remedies(clues: &Clues, means: &[Means]) -> Vec<Vec<Remedy>> {
    let (alone, together) = if clues.verdict.is_annual() { TRIED_ANNUALLY } else { TRIED };
    let mut groups = Vec::new();
    let mut last = Vec::new();
    for rule in RULES {
        let mut distinct: Vec<Remedy> = Vec::new();
        for remedy in rule(clues) {
            if means.contains(&remedy.means) && !remedy.edits.is_empty() && !distinct.contains(&remedy) {
                distinct.push(remedy);
            }
        }
        distinct.truncate(together);
        groups.extend(distinct.iter().take(alone).map(|remedy| vec![remedy.clone()]));
        match &distinct[..] {
            // One requirement of any kind is easier to meet than several together.
            [first, _, ..] if first.means == Means::Requirement => last.push(distinct),
            [_, _, ..] => groups.push(distinct),
            _ => {}
        }
    }
    groups.append(&mut last);
    groups
}
