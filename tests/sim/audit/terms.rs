//! The terms of a reason give the figure of its verdict after overlapping failures, too.

use super::{generator, yaml};
use crate::support::{Random, check_terms, env_number, run_failures, sample_size, try_read};
use hadr::study::Asked;

#[test]
fn the_terms_of_an_incident_give_its_figures_sampled() {
    let seeds = env_number("HADR_AUDIT").unwrap_or(sample_size(40, 400));
    let mut checked = 0;
    let mut faults = Vec::new();
    for seed in 0..seeds {
        let random = &mut Random::new(seed);
        let design = generator::design(random);
        let mut text = yaml::scenario(&design, &[generator::script(&design, random)]) + "objectives:\n";
        for objective in ["kept: {rpo: 0 s}", "load: {utilization: 1%}", "prompt: {delay: 1 s}"] {
            // Not every design has data, capacities and a backlog.
            let longer = format!("{text}  {objective}\n");
            if try_read(&longer, &[]).is_ok() {
                text = longer;
            }
        }
        let Ok(mut document) = try_read(&text, &[]) else { continue };
        let asked = Asked { trials: Some(0), threads: 1, only: Some("s000".into()), ..Asked::default() };
        match check_terms(&run_failures(document.designs.remove(0), &asked)) {
            Ok(figures) => checked += figures as u64,
            Err(fault) => faults.push(format!("seed {seed}: {fault}\n{text}")),
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert!(checked >= seeds / 2, "{checked}");
}
