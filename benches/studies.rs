//! Whole studies on one thread, with the settings of `hadr run --threads 1`.
//!
//!     cargo bench --bench studies               the flagship scenario, and a generated company of 500 servers
//!     cargo bench --bench studies -- 5000       a company of this many servers; see `support::company`
//!     cargo bench --bench studies -- flagship   `lync-paired-datacenters` with its variants
//!     cargo bench --bench studies -- stress     double failures of the flagship and of a company of 500 servers
//!     cargo bench --bench studies -- capacity   the flagship with 20% growth for three years
//!     cargo bench --bench studies -- explain    the fixes of an imported list of 25 applications
//!     cargo bench --bench studies -- optimize   what a search saves over a sweep
//!     cargo bench --bench studies -- shards     what shards cost over one process
//!
//! The last two take several minutes each, and fail if their two sides give different answers. Times are CPU seconds,
//! except that `shards` uses wall-clock time, to include waiting for the disk. Peak memory is that of the whole
//! process, so run one study at a time to measure it.

mod support;

use hadr::{Analysis, Error, Event, Inquiry, Model, Parameter, Shard, Study, view};
use std::sync::OnceLock;
use support::{company, cpu_seconds, peak_megabytes, wall_seconds};

const FLAGSHIP: &str = "scenarios/lync-paired-datacenters.yaml";
const SHARDS: u32 = 16;

fn main() -> Result<(), Error> {
    let mut arguments = support::arguments();
    if arguments.is_empty() {
        arguments = vec!["flagship".into(), "500".into()];
    }
    for argument in &arguments {
        match (argument.as_str(), argument.parse()) {
            ("flagship", _) => whole_study("lync-paired-datacenters", &std::fs::read(FLAGSHIP).expect("a scenario"))?,
            ("stress", _) => stress()?,
            ("capacity", _) => capacity()?,
            ("explain", _) => explain()?,
            ("optimize", _) => optimize()?,
            ("shards", _) => shards()?,
            (_, Ok(servers)) => whole_study(&format!("company of {servers} servers"), company(servers).as_bytes())?,
            _ => panic!(
                "unknown argument `{argument}`: use flagship, stress, capacity, explain, optimize, shards or a \
                 number of servers"
            ),
        }
    }
    println!("peak memory: {} MB", peak_megabytes());
    Ok(())
}

/// Times reading, the single failures and the annual estimate. Prints the trials and precision of each design.
fn whole_study(name: &str, scenario: &[u8]) -> Result<(), Error> {
    let (report, seconds) = timed(cpu_seconds, || Study::new(&Model::parse(name, scenario)?).threads(1).run())?;
    println!("{name}: {seconds:.1} s, {} failures and incidents", report.losses.len());
    for summary in &report.sampling {
        println!(
            "  {}: {} annual trials, precision {} (target ±{:.0}%), {} warnings",
            summary.design.as_deref().unwrap_or("baseline"),
            summary.trials,
            summary.precision.map_or("unknown".into(), |precision| format!("±{:.1}%", 100.0 * precision)),
            100.0 * summary.target_precision,
            summary.caveats.len(),
        );
    }
    Ok(())
}

fn stress() -> Result<(), Error> {
    for model in [Model::load(FLAGSHIP)?, Model::parse("company of 500 servers", company(500))?] {
        let (report, seconds) = timed(cpu_seconds, || Study::new(&model).threads(1).stress())?;
        let stress = report.stress.expect("a search");
        let pairs = format!("{} pairs tried, {} independent", stress.tried, stress.independent);
        println!("{}: {seconds:.1} s, {pairs}, {} trials", model.name(), stress.trials);
    }
    Ok(())
}

fn capacity() -> Result<(), Error> {
    let model = Model::load(FLAGSHIP)?;
    let (report, seconds) = timed(cpu_seconds, || Study::new(&model).threads(1).capacity(0.2, 3))?;
    println!("{}: {seconds:.1} s, {} objectives", model.name(), report.objectives.len());
    Ok(())
}

fn explain() -> Result<(), Error> {
    const LIST: &str = "tests/fixtures/import/estate/applications.xlsx";
    let imported = hadr::import::import(&[(LIST, &std::fs::read(LIST).expect("a list"))]).expect("it is valid");
    let model = Model::parse("applications.yaml", imported.scenario)?;
    let start = cpu_seconds();
    let first_fix = OnceLock::new();
    let study = Study::new(&model).threads(1).without_percentiles().on_event(|event| {
        if matches!(event, Event::Explanation(so_far) if !so_far.estate_fixes.is_empty()) {
            first_fix.get_or_init(|| cpu_seconds() - start);
        }
    });
    let (_, seconds) = timed(cpu_seconds, || study.explain(&Inquiry::default()))?;
    let first = first_fix.get().expect("the list has a fix");
    println!("explain: first fix {first:.1} s (target 5 s), all {seconds:.1} s (target 20 s)");
    Ok(())
}

/// 1,000 candidates. The answer is among the more expensive ones, so most must be rejected rather than skipped.
fn optimize() -> Result<(), Error> {
    let model = Model::load("benches/three-tiers.yaml")?;
    let grid = ["web", "api", "db"].map(|tier| Parameter::new(&format!("services.{tier}.instances"), 2..=11));
    let study = Study::new(&model).threads(1);
    let (search, searching) = timed(cpu_seconds, || study.optimize(&grid))?;
    let (sweep, sweeping) = timed(cpu_seconds, || study.analyze(&Analysis::Sweep(grid.into())))?;
    let found = search.optimization.as_ref().and_then(|search| Some(&search.chosen()?.settings));
    assert_eq!(found, sweep.comparison.as_ref().and_then(|sweep| Some(&sweep.cheapest_passing()?.settings)));
    println!("optimize {searching:.1} s, sweep {sweeping:.1} s, ratio {:.3}", searching / sweeping);
    Ok(())
}

fn shards() -> Result<(), Error> {
    let model = Model::load(FLAGSHIP)?.set("study.year.trials", 600)?;
    let study = Study::new(&model).threads(1);
    let folder = tempfile::tempdir().expect("a temporary folder");
    let (whole, single) = timed(wall_seconds, || study.run())?;
    let mut shards = (0..SHARDS).filter_map(|index| Shard::new(index, SHARDS));
    let ((), sharded) =
        timed(wall_seconds, || shards.try_for_each(|shard| study.run_shard(&Analysis::Run, folder.path(), shard, 1)))?;
    let (merged, merging) = timed(wall_seconds, || study.merge(folder.path()))?;
    assert!(view::json(&whole) == view::json(&merged.report));
    let ratio = (sharded + merging) / single;
    println!("one process {single:.1} s, {SHARDS} shards {sharded:.1} s, merge {merging:.1} s, ratio {ratio:.3}");
    Ok(())
}

fn timed<T>(clock: fn() -> f64, work: impl FnOnce() -> Result<T, Error>) -> Result<(T, f64), Error> {
    let start = clock();
    Ok((work()?, clock() - start))
}
