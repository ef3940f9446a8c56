//! The unit of work of the search: some of the pairs that begin with one failure.

use super::candidate::Candidate;
use super::first::First;
use super::pair::{Pair, SavedPair};
use crate::execution::context::Context;
use crate::failures::modes::Failure;
use hadr_core::checkpoint::{Unit, digest_of};
use hadr_core::sorted::SortedMap;

/// A block takes no further pair once it has so many trials.
const TRIALS: u64 = 100;

pub struct Block {
    /// An index into `Firsts::all`.
    pub first: usize,
    /// The second failures, in the order in which they appear in the windows of the first failure.
    pub seconds: Vec<Candidate>,
    pub trials: u64,
}

impl Block {
    /// The blocks of the first failure with this index. They do not depend on the number of threads or shards.
    pub fn all(index: usize, first: &First) -> Vec<Self> {
        let (seconds, trials_by_second) = second_failures(first);
        let mut blocks: Vec<Self> = Vec::new();
        for second in seconds {
            let trials = trials_by_second[&second.key()];
            match blocks.last_mut() {
                Some(last) if last.trials < TRIALS => {
                    last.seconds.push(second);
                    last.trials += trials;
                }
                _ => blocks.push(Self { first: index, seconds: vec![second], trials }),
            }
        }
        blocks
    }

    /// The pairs from `run`, or from the work directory. `number` is the block's position in the search. None if the
    /// study has stopped, or if the block is left to another process.
    pub fn run_or_read(
        &self,
        number: u32,
        is_sampled: bool,
        context: &Context,
        run: impl FnOnce(&Context) -> Option<Vec<Pair>>,
    ) -> Option<Vec<Pair>> {
        // A study with random trials tries other pairs, so its blocks are saved under other names.
        let name = format!("{}pairs-{number}", if is_sampled { "sampled-" } else { "" });
        let basis = &digest_of(&(self.first, self.seconds.len(), self.trials));
        let compute = |context: &Context| {
            let pairs = run(context)?;
            Some(pairs.into_iter().map(SavedPair::from).collect::<Vec<_>>())
        };
        let saved = context.saved(&Unit { name, number: Some(number), basis }, compute).flatten()?;
        // A saved pair does not say which it is. `run` returns one pair for each of `seconds`, in that order.
        let restored = saved.into_iter().zip(&self.seconds).map(|(pair, &second)| pair.restore(self.first, second));
        Some(restored.collect())
    }
}

/// The distinct second failures in order of appearance, and by `Candidate::key` the trials of each in all windows.
fn second_failures(first: &First) -> (Vec<Candidate>, SortedMap<(Failure, bool), u64>) {
    let mut seconds = Vec::new();
    let mut trials = SortedMap::new();
    for window in &first.windows.all {
        for &second in &window.candidates {
            if !trials.contains_key(&second.key()) {
                seconds.push(second);
            }
            *trials.entry(second.key()).or_insert(0) += window.delays.len() as u64;
        }
    }
    (seconds, trials)
}
