//! An estate on one slide for its owners: the verdicts by tier, the largest gaps, and what they rest on.

use super::canvas::SLIDE;
use super::estate::tier_name;
use super::letters::Letters;
use super::palette::{self, AMBER, GRID, OCHER, PHASES, SLATE};
use super::paper::{At, Paper};
use super::request::Chart;
use super::slide::{BODY, NOTE, TEXT};
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::plural;
use hadr_results::estate::{Application, Headline, Question, TargetResult, applications, questions};
use hadr_results::failure::topology::{Caller, DependencyKind};
use hadr_results::{Held, Report};
use plotters::style::{RGBColor, WHITE};
use std::cmp::Reverse;
use std::collections::BTreeMap;

const HEADING: Letters = Letters { size: 18.0, bold: true, ..TEXT };
/// The rows of each panel. Lower tiers share the last.
const TIERS: usize = 7;
const GAPS: usize = 7;
/// The gaps that are kept for data loss, since its multiples of a target cannot be ranked against those of a time.
const LOSSES: usize = 2;
/// In pixels: the height of a row, the ends of the bars, the left edge of the gaps, and the top of the sentences.
const ROW: f64 = 40.0;
const BARS: [f64; 2] = [115.0, 390.0];
const TABLE: f64 = 430.0;
const BASIS: f64 = 490.0;

/// An application, one of its targets, and the texts of that target and its result.
struct Gap<'a> {
    application: &'a Application,
    target: &'a TargetResult,
    texts: [String; 2],
}

impl Chart<'_> {
    /// The applications of each tier by their verdicts, the largest gaps with their owners and last tests, and the
    /// targets, guesses and tests on which these rest.
    pub fn summary(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let all = applications(report);
        if self.of.is_some() {
            return Err(self.unknown([]));
        } else if all.is_empty() {
            return Err("this chart needs services with targets, such as `{rto: 4 h, of: [erp, crm]}`".into());
        }
        let mut slide = self.slide(Headline::of(report, &all).text, "Simulated recovery against the targets");
        slide.explain_conditions(all.iter().any(|application| application.is_conditional));
        let mut outcomes = Vec::from_iter(all.iter().map(outcome));
        outcomes.shared_sort_by_key(|(order, ..)| *order);
        outcomes.dedup();
        slide.legend = outcomes.iter().map(|(_, color, name)| (*color, (*name).into())).collect();

        let mut paper = slide.paper(SLIDE.1.into());
        draw_tiers(&all, &mut paper);
        draw_gaps(&all, &mut paper);
        let half = BODY.width() / 2.0;
        let sentences = [tests(&all), conflicting_targets(report, &all)];
        let evidence = sentences.iter().flatten().flat_map(|text| TEXT.lines(text, half, 2)).collect();
        let panels = [("Guesses to confirm", guesses(report), 0.0), ("What the list says", evidence, half)];
        for (heading, lines, offset) in panels.into_iter().filter(|(_, lines, _)| !lines.is_empty()) {
            let x = f64::from(BODY.left) + offset;
            paper.text(heading, (x, BASIS), At::Left, HEADING);
            for (number, line) in (0..).map(f64::from).zip(lines) {
                paper.text(&line, (x, BASIS + 34.0 + 26.0 * number), At::Left, TEXT);
            }
        }
        paper.picture((SLIDE.0.into(), SLIDE.1.into()), self.format)
    }
}

/// Its place in a bar, its color, and its name in the legend.
fn outcome(application: &Application) -> (usize, RGBColor, &'static str) {
    let color = palette::of_verdict(application.verdict);
    match application.verdict {
        Some(Held::Met) => (0, color, "meets its targets"),
        Some(Held::Missed) if application.is_late() => (1, color, "late"),
        Some(Held::Missed) => (2, AMBER, "only loses too much data"),
        Some(Held::Undecided) => (3, OCHER, "inconclusive"),
        Some(Held::Untested) => (4, SLATE, "not judged"),
        None => (5, PHASES[0], "no target"),
    }
}

/// The middle of a row of the panels, in pixels. Their headings are above row 0.
fn row(number: usize) -> f64 {
    f64::from(BODY.top) + 2.0 * ROW + ROW * number as f64
}

fn draw_tiers(all: &[Application], paper: &mut Paper) {
    let mut by_tier: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for application in all {
        by_tier.entry((application.tier.is_none(), application.tier)).or_default().push(outcome(application));
    }
    let mut tiers = Vec::from_iter(by_tier.into_iter().map(|((_, tier), outcomes)| (tier_name(tier), outcomes)));
    if tiers.len() > TIERS {
        let others = tiers.split_off(TIERS - 1).into_iter().flat_map(|(_, outcomes)| outcomes);
        tiers.push(("others".into(), others.collect()));
    }
    // Each part of a bar has room for its number.
    const LEAST: f64 = 16.0;
    let parts = |outcomes: &[(usize, RGBColor, &str)]| outcomes.chunk_by(|a, b| a.0 == b.0).count() as f64;
    let mut each = f64::INFINITY;
    for (_, outcomes) in &mut tiers {
        outcomes.shared_sort_by_key(|(order, ..)| *order);
        each = each.min((BARS[1] - BARS[0] - LEAST * parts(outcomes)) / outcomes.len() as f64);
    }
    let left = f64::from(BODY.left);
    paper.text("Applications by tier", (left, row(0) - 1.6 * ROW), At::Left, HEADING);
    for (number, (name, outcomes)) in tiers.iter().enumerate() {
        let (mut x, y) = (BARS[0], row(number));
        paper.text(&TEXT.name(name, BARS[0] - left), (left, y), At::Left, TEXT);
        for same in outcomes.chunk_by(|a, b| a.0 == b.0) {
            let end = x + LEAST + each * same.len() as f64 - 1.0;
            paper.area(vec![(x, y - 15.0), (end, y - 15.0), (end, y + 15.0), (x, y + 15.0)], same[0].1);
            let letters = Letters { bold: true, color: WHITE, ..TEXT };
            paper.text(&same.len().to_string(), (x.midpoint(end), y), At::Middle, letters);
            x = end + 1.0;
        }
    }
}

/// The late applications, and then those that only lose too much data, each by the multiple of its target.
fn gaps(all: &[Application]) -> Vec<Gap<'_>> {
    let (mut late, mut losing) = (Vec::new(), Vec::new());
    for application in all {
        if let Some(target) = &application.rto
            && application.is_late()
        {
            let [limit, result] = application.rto_texts();
            late.push(Gap { application, target, texts: [format!("RTO {limit}"), result] });
        } else if let Some(target) = &application.rpo
            && application.loses_too_much()
        {
            let [limit, result] = application.rpo_texts();
            losing.push(Gap { application, target, texts: [format!("RPO {limit}"), format!("loses {result}")] });
        }
    }
    for gaps in [&mut late, &mut losing] {
        gaps.shared_sort_by_key(|Gap { application, target, .. }| {
            let multiple = target.value.zip(target.limit).map(|(value, limit)| (value / limit).to_bits());
            (Reverse(multiple), application.tier.unwrap_or(u32::MAX))
        });
    }
    late.truncate(GAPS - losing.len().min(LOSSES));
    late.into_iter().chain(losing).take(GAPS).collect()
}

fn draw_gaps(all: &[Application], paper: &mut Paper) {
    let gaps = gaps(all);
    let heading = match all.iter().filter(|application| application.verdict == Some(Held::Missed)).count() {
        0 => "No simulated target is missed".into(),
        misses if misses > gaps.len() => format!("Largest gaps: {} of {misses}", gaps.len()),
        _ => "Gaps".into(),
    };
    paper.text(&heading, (TABLE, row(0) - 1.6 * ROW), At::Left, HEADING);
    let missed = Letters { bold: true, color: palette::of_verdict(Some(Held::Missed)), ..TEXT };
    let cells = |text: fn(&Gap) -> String| Vec::from_iter(gaps.iter().map(text));
    let columns = [
        ("Application", 205.0, TEXT, cells(|gap| gap.application.label().into())),
        ("Tier", 40.0, TEXT, cells(|gap| gap.application.tier.map(|tier| tier.to_string()).unwrap_or_default())),
        ("Target", 110.0, TEXT, cells(|gap| gap.texts[0].clone())),
        ("Simulated", 140.0, missed, cells(simulated)),
        ("Last test", 160.0, TEXT, cells(last_test)),
        ("Owner", 155.0, TEXT, cells(|gap| gap.application.details.get("owner").cloned().unwrap_or_default())),
    ];
    let mut x = TABLE;
    for (heading, width, letters, texts) in columns {
        if texts.iter().all(String::is_empty) {
            continue;
        }
        paper.text(heading, (x, row(0) - 0.8 * ROW), At::Left, NOTE);
        for (number, text) in letters.names(&texts, width - 8.0).iter().enumerate() {
            paper.text(text, (x, row(number)), At::Left, letters);
        }
        x += width;
    }
    for y in (0..gaps.len()).map(|number| row(number) - ROW / 2.0) {
        paper.line(vec![(TABLE, y), (x, y)], 1.0, GRID);
    }
}

/// Without a figure, only the last test has missed the target.
fn simulated(Gap { target, texts: [_, result], .. }: &Gap) -> String {
    match target.value {
        None => "–".into(),
        Some(_) => format!("{result}{}", if target.is_conditional { "*" } else { "" }),
    }
}

/// Its result and the figure that it measured of this target, or else its date.
fn last_test(Gap { application, .. }: &Gap) -> String {
    let figure = if application.is_late() { "test_recovery_time" } else { "test_data_loss" };
    let stated = ["test_result", figure, "test_date"].into_iter().filter_map(|key| application.details.get(key));
    Vec::from_iter(stated.take(2).map(String::as_str)).join(", ")
}

/// A line for each of the guesses that decide most.
fn guesses(report: &Report) -> Vec<String> {
    const SHOWN: usize = 4;
    let mut deciding = questions(report);
    deciding.retain(|question| question.can_change_verdict);
    let line = |question: &Question| {
        let answer = TEXT.fit(&question.answer, 160.0);
        format!("{} {answer}", TEXT.name(&question.text, BODY.width() / 2.0 - TEXT.width(&answer) - 30.0))
    };
    let more = (deciding.len() > SHOWN).then(|| format!("{} more may change a verdict.", deciding.len() - SHOWN));
    deciding.iter().take(SHOWN).map(line).chain(more).collect()
}

/// The results of the last tests, in the words of the list. The rarest come first, since a failure is usually rare.
fn tests(all: &[Application]) -> Option<String> {
    let mut by_result: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for application @ Application { details, .. } in all {
        let is_tested = ["test_date", "test_recovery_time"].iter().any(|key| details.contains_key(*key));
        let otherwise = if is_tested { "tested without a stated result" } else { "none stated" };
        by_result
            .entry(details.get("test_result").map_or(otherwise, String::as_str))
            .or_default()
            .push(application.label());
    }
    let mut results = Vec::from_iter(by_result);
    results.shared_sort_by_key(|(_, names)| names.len());
    let clause = |(result, names): &(&str, Vec<&str>)| match names[..] {
        [only] => format!("{result} ({only})"),
        _ => format!("{result} ({})", names.len()),
    };
    let has_tests = all.iter().any(|one| one.details.keys().any(|key| key.starts_with("test_")));
    has_tests
        .then(|| format!("Last tests: {}.", TEXT.list(&Vec::from_iter(results.iter().map(clause)), 0.8 * BODY.width())))
}

/// The late applications whose RTO is shorter than that of a dependency, which the targets alone allow to delay them.
fn conflicting_targets(report: &Report, all: &[Application]) -> Option<String> {
    let find = |name: &str| all.iter().find(|application| application.name == name);
    let rto = |application: &Application| application.rto.as_ref()?.limit;
    let mut pairs = Vec::new();
    for need in report.topology.iter().flat_map(|topology| &topology.dependencies) {
        if let (Caller::Service(from), DependencyKind::Required, [to]) = (&need.from, &need.kind, &need.to[..])
            && let Some((caller, callee)) = find(from).zip(find(to))
            && caller.is_late()
            && rto(callee) > rto(caller)
        {
            pairs.push([caller, callee]);
        }
    }
    pairs.shared_sort_by_key(|[caller, _]| (caller.tier.unwrap_or(u32::MAX), caller.name.clone()));
    pairs.dedup_by_key(|[caller, _]| caller.name.clone());
    let [caller, callee] = pairs.first()?.map(|one| format!("{} ({})", one.label(), one.rto_texts()[0]));
    let count = plural(pairs.len(), "late application");
    Some(format!("For {count}, a dependency has the longer RTO: {caller} needs {callee}."))
}
