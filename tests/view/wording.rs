//! Everything that users read is in the field's standard terms.

use super::examples::{ERP, mean_times};
use crate::support::{files, hadr, read_text};
use hadr::results::Report;
use hadr::view;
use std::collections::BTreeSet;

/// Paraphrases of downtime, failure, primary, failover, trial, baseline and the like.
const PARAPHRASES: &str = "go without|goes without|a loss|each loss|any loss|worst loss|users hit|are out|fullest|\
    of what it can|no room|own place|limited mode|mostly after|taken over|gives back|hands over|leads|two leaders|\
    no leader|votes now|0 votes|history|histories|same draws|beyond chance|in chance|laws of chance|where chance|\
    undecided|as it is|look first|also in force|incidents of the file|unknown word|mistakes|turn bad|in silence|\
    planned work|user time lost|people who decide|drawn larger|not said|each goes with each|never settled|stands in|\
    for good|those who|served again";

fn assert_standard(text: &str) {
    let is_paraphrase = |line: &&str| {
        // Keys and values of the language stay as released, and stand in backticks.
        let prose = line.split('`').step_by(2).collect::<Vec<_>>().join("_").to_lowercase();
        let words = format!(" {} ", prose.replace([',', '.', ':', ';', '(', ')', '"'], " "));
        let has_spaced_percent = prose.match_indices(" %").any(|(at, _)| prose[..at].ends_with(char::is_numeric));
        has_spaced_percent || PARAPHRASES.split('|').any(|phrase| words.contains(&format!(" {phrase} ")))
    };
    let lines: BTreeSet<&str> = text.lines().map(str::trim).collect();
    let found: Vec<&str> = lines.into_iter().filter(is_paraphrase).collect();
    assert!(found.is_empty(), "nonstandard terms in:\n{}", found.join("\n"));
}

/// All screens, timelines, plans and chart texts of a result.
pub fn outputs(report: &Report) -> String {
    let mut all = [view::answer, view::full, view::designs, view::sweep].map(|screen| screen(report, false)).concat();
    all += &(view::markdown(report) + &view::plan(report, None, &[]).expect("a plan"));
    all += &view::timeline(report, None, true, false).expect("a timeline");
    all.extend(report.timelines.iter().flat_map(|timeline| &timeline.moments).map(|(_, event)| format!("{event}\n")));
    #[cfg(feature = "charts")]
    all.extend(super::charts::all(report).iter().flat_map(|svg| svg.texts()).map(|text| text.content + "\n"));
    all
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn results_use_standard_terms() {
    let study = "study: {year: {trials: 2, sampling: plain}, incidents: {trials: 2}}";
    let mut all = outputs(&super::simulate(&format!(
        "{ERP}{study}\nwhat_if: {{strict: {{services: {{app: {{overload: refuse}}}}}}}}"
    )));
    for name in [
        "bad-release",
        "kubernetes-three-zones",
        "lync-two-pools",
        "planned-patching",
        "ransomware-drill",
        "wan-partition",
    ] {
        let report = mean_times(&read_text(format!("scenarios/{name}.yaml")));
        all += &outputs(&report);
    }
    assert_standard(&all);
}

#[test]
fn the_help_and_the_schema_use_standard_terms() {
    let stdout = |arguments: &str| hadr(arguments).exits(0).stdout;
    let help = stdout("--help");
    let commands = help.lines().take_while(|line| *line != "Options:").filter(|line| line.starts_with("  "));
    let commands: Vec<&str> =
        commands.filter_map(|line| line.split(' ').nth(2)).filter(|name| !name.is_empty()).collect();
    assert!(commands.contains(&"run"), "{help}");
    let mut all: String = commands.iter().map(|name| stdout(&format!("{name} --help"))).collect();
    all.extend(stdout("schema").split_inclusive('\n').filter(|line| line.contains("\"description\"")));
    assert_standard(&(all + &help));
}

/// `tests/scenario/language.rs` checks that these files hold the current messages.
#[test]
fn errors_use_standard_terms() {
    let all: String = files("tests/fixtures/bad", ".txt").iter().map(read_text).collect();
    let is_message = |line: &&str| ["error", "warning", "="].iter().any(|start| line.trim_start().starts_with(start));
    assert_standard(&all.split_inclusive('\n').filter(is_message).collect::<String>());
}
