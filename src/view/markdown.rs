//! The answer in Markdown, for a pull request or a wiki.

use super::answer::{FINDINGS, INCIDENTS, LOSSES, found, losses, verdict, year};
use super::cost::costs;
use super::designs::{beside, differences, rule};
use super::full::objectives;
use super::markup::markdown as plain;
use super::sampling::caveats;
use super::title::doubts;
use crate::phrase::one_line;
use crate::results::{Comparison, Judged, Report};

pub fn markdown(report: &Report) -> String {
    let (_, counts, told) = verdict(&report.objectives);
    let mut text = format!("## {}\n\n**{counts}** {}\n", plain(&one_line(&report.title)), plain(&told));
    text += &doubts(report).map(|(_, text)| format!("\n{}\n", plain(&text))).collect::<String>();
    text += &caveats(report).iter().map(|text| format!("\n{}\n", plain(text))).collect::<String>();
    text += &objectives(report).map(|table| format!("\n{}", table.markdown())).unwrap_or_default();
    let all = [Some(losses(&costs(report), [LOSSES, INCIDENTS], "see --full")), year(report, usize::MAX)];
    let all: String = all.iter().flatten().map(|table| format!("\n{}", table.markdown())).collect();
    text += &match &report.comparison {
        Some(comparison) => {
            let heading = "What each loss costs, and an average year";
            changes(comparison) + &format!("\n<details><summary>{heading}</summary>\n{all}\n</details>\n")
        }
        None => all,
    };
    if !report.findings.is_empty() {
        let findings = report.findings.iter().take(FINDINGS).map(|finding| format!("- {}\n", plain(&found(finding))));
        text += &format!("\n**Look first**\n\n{}", findings.collect::<String>());
    }
    text
}

/// What other designs make worse and better.
fn changes(comparison: &Comparison) -> String {
    let (rule, says) = rule(comparison);
    let mut text = format!("\n{}", says.iter().map(|line| format!("- {}\n", plain(line))).collect::<String>());
    for (name, which) in [("WORSE", Judged::Worse), ("BETTER", Judged::Better)] {
        let table = differences(comparison, name, |is| is == which).map(|table| format!("\n{}", table.markdown()));
        text += &table.unwrap_or_default();
    }
    text + &format!("\n{}\n{}\n", beside(comparison).markdown(), plain(&rule))
}
