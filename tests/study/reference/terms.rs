//! The terms of a reason give the figure of its verdict, with mean and with random times.

use super::designs::{Options, draw};
use super::fault::require;
use super::product;
use super::sample::Check;
use crate::support::check_terms;

const OBJECTIVES: &str = "objectives: {kept: {rpo: {at_most: 0 s}}, load: {utilization: {at_most: 1%}}}";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_terms_give_the_figure_sampled() {
    let design = |seed| draw(seed, Options::Any, &["objectives"; 3], 200).with(OBJECTIVES);
    Check::new("terms", "explain --no-fix", 40).run(design, |design, random| {
        let trials = random.pick(&[0, 0, 5]);
        let checked = check_terms(&product::ask(design, &[], |study| study.trials(trials).run())?);
        require(checked.is_ok(), || checked.unwrap_err())?;
        Ok(Vec::new())
    });
}
