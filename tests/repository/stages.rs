//! The GitHub workflow and the page on CI follow the stages of `.ci/run`.

use crate::support::read_text;

#[test]
fn the_workflow_runs_every_stage() {
    let workflow = read_text(".github/workflows/ci.yml");
    let mut jobs: Vec<&str> = between(&workflow, "stage: [", "]").split(", ").collect();
    let arguments = workflow.lines().filter_map(|line| line.trim().strip_prefix("- run: .ci/run "));
    jobs.extend(arguments.flat_map(str::split_whitespace));
    jobs.retain(|stage| *stage != "\"$STAGE\"");
    assert_eq!(jobs, stages("all_stages"));
}

#[test]
fn the_guide_describes_every_stage() {
    let guide = read_text(".ci/README.md");
    let rows = between(&guide, "| stage |", "\n\n").lines();
    assert_eq!(
        rows.filter_map(|row| row.strip_prefix("| `")?.split('`').next()).collect::<Vec<_>>(),
        stages("all_stages")
    );
}

#[test]
fn a_plain_run_leaves_out_only_four_stages() {
    let mut expected = stages("all_stages");
    expected.retain(|stage| !["sampled", "slurm", "web", "windows"].contains(&&**stage));
    assert_eq!(stages("default_stages"), expected);
}

/// The elements of an array in the script.
fn stages(array: &str) -> Vec<String> {
    between(&read_text(".ci/run"), &format!("{array}=("), ")").split(' ').map(str::to_owned).collect()
}

fn between<'t>(text: &'t str, start: &str, end: &str) -> &'t str {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("`{start}` was not found")).0
}
