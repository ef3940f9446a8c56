//! What a search saves over a sweep, and what shards cost over one process.
//!
//!     cargo bench --bench studies -- optimize
//!     cargo bench --bench studies -- shards
//!
//! Each takes several minutes, and fails if its two sides give different answers. Everything runs on one thread
//! and is timed by the clock, so use an idle machine.

use hadr::{Analysis, Error, Model, Parameter, Shard, Study, view};
use std::time::Instant;

const SHARDS: u32 = 16;

fn main() -> Result<(), Error> {
    let only = std::env::args().skip(1).find(|argument| !argument.starts_with('-')).unwrap_or_default();
    if "optimize".contains(&only) {
        optimize()?;
    }
    if "shards".contains(&only) {
        shards()?;
    }
    Ok(())
}

/// 1,000 candidates. The answer is among the more expensive ones, so most must be rejected rather than skipped.
fn optimize() -> Result<(), Error> {
    let model = Model::load("benches/three-tiers.yaml")?;
    let grid = ["web", "api", "db"].map(|tier| Parameter::new(&format!("services.{tier}.instances"), 2..=11));
    let study = Study::new(&model).threads(1);
    let (search, searching) = timed(|| study.optimize(&grid))?;
    let (sweep, sweeping) = timed(|| study.analyze(&Analysis::Sweep(grid.into())))?;
    let found = search.optimization.as_ref().and_then(|search| Some(&search.chosen()?.settings));
    assert_eq!(found, sweep.comparison.as_ref().and_then(|sweep| Some(&sweep.cheapest_passing()?.settings)));
    println!("optimize {searching:.1} s, sweep {sweeping:.1} s, ratio {:.3}", searching / sweeping);
    Ok(())
}

fn shards() -> Result<(), Error> {
    let model = Model::load("scenarios/lync-paired-datacenters.yaml")?.set("study.year.trials", 600)?;
    let (study, folder) = (Study::new(&model).threads(1), tempfile::tempdir().expect("a temporary folder"));
    let (whole, single) = timed(|| study.run())?;
    let mut shards = (0..SHARDS).filter_map(|index| Shard::new(index, SHARDS));
    let ((), sharded) =
        timed(|| shards.try_for_each(|shard| study.run_shard(&Analysis::Run, folder.path(), shard, 1)))?;
    let (merged, merging) = timed(|| study.merge(folder.path()))?;
    assert!(view::json(&whole) == view::json(&merged.report));
    let ratio = (sharded + merging) / single;
    println!("one process {single:.1} s, {SHARDS} shards {sharded:.1} s, merge {merging:.1} s, ratio {ratio:.3}");
    Ok(())
}

fn timed<T>(work: impl FnOnce() -> Result<T, Error>) -> Result<(T, f64), Error> {
    let start = Instant::now();
    Ok((work()?, start.elapsed().as_secs_f64()))
}
