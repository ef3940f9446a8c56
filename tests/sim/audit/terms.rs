//! The terms of a reason give the figure of its verdict after overlapping failures, too.

use super::{generator, yaml};
use crate::support::{Cases, Random, RunOptions, check_terms, run_failures, sample_size, try_read};

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_terms_of_an_incident_give_its_figures_sampled() {
    let cases = Cases::new(sample_size(40, 400));
    let figures = cases.check(|seed| {
        let random = &mut Random::new(seed);
        let design = generator::design(random);
        let mut text = yaml::scenario(&design, &[generator::script(&design, random)]) + "objectives:\n";
        let mut valid = None;
        for objective in ["kept: {rpo: 0 s}", "load: {utilization: 1%}", "prompt: {delay: 1 s}"] {
            // Not every design has data, capacities and a backlog.
            let longer = format!("{text}  {objective}\n");
            if let Ok(document) = try_read(&longer, &[]) {
                valid = Some(document);
                text = longer;
            }
        }
        let Some(mut document) = valid.or_else(|| try_read(&text, &[]).ok()) else { return Ok(0) };
        let asked = RunOptions { trials: Some(0), threads: 1, only: Some("s000".into()), ..RunOptions::default() };
        check_terms(&run_failures(document.designs.remove(0), &asked)).map_err(|fault| format!("{fault}\n{text}"))
    });
    if cases.includes_first(40) {
        let checked = figures.iter().sum::<usize>() as u64;
        assert!(checked >= cases.count() / 2, "{checked}");
    }
}
