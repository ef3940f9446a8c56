//! Renders what `hadr explain` prints: the reason for each verdict, and then the fixes.
//!
//! A fix is a change to the scenario with which a missed objective passes. An estate, which is a design whose
//! objectives name many applications, also has fixes that are described by their effect on those applications. The
//! search for fixes only ever appends to the text, so the text can be printed in parts while the search runs.

use super::commit_delay;
use super::{objectives, remarks};
use crate::annual::sampling::doubts;
use crate::failure::scope;
use crate::format::style::TextStyle;
use crate::format::table::Ink;
use crate::format::terms;
use crate::format::wrap::wrap;
use hadr_core::phrase::{one_line, plural, quote, some_of};
use hadr_results::estate::{Application, Headline, applications, is_estate, objective_label};
use hadr_results::failure::label::is_worst_case_variation;
use hadr_results::figure::amount::{data, percent, time};
use hadr_results::studies::explanation::{ExplainedFigure, ExplainedObjective, Explanation, Fix, Hunk};
use hadr_results::{Held, Metric, Report, Verdict};

/// The indentation of the further lines of a note.
const HANG: usize = 6;
/// The most applications or unjudged objectives that a line names.
const NAMED: usize = 5;

/// A fix that has been printed in full, so that later objectives can refer to it.
#[derive(Clone, Copy)]
struct PrintedFix<'a> {
    fix: &'a Fix,
    /// The objective under which it was printed.
    owner: &'a Verdict,
    /// Its position among the fixes of that objective. All but the first are alternatives.
    position: usize,
}

impl TextStyle {
    /// Renders the reasons of the verdicts, followed by the fixes.
    pub fn explanation(self, explanation: &Explanation) -> String {
        let caveats = terms::overrides(&explanation.report).into_iter().chain(terms::unmodeled(&explanation.report));
        let mut parts = Vec::from_iter(caveats.map(|text| self.paragraph(Ink::Doubtful, &text, 2)));
        if let Some(when) = &explanation.when {
            let heading = format!("Only {}", terms::occasion(&explanation.report, when));
            parts.push(self.paragraph(Ink::Heading, &heading, 2));
        }
        let is_of_one_service = explanation.when.is_none() && !explanation.measured.objectives.is_empty();
        let judged = if is_of_one_service { &explanation.measured } else { &explanation.report };
        for objective in &explanation.objectives {
            parts.push(self.explained(judged, &objective.verdict));
        }
        if explanation.objectives.iter().any(|objective| objective.verdict.is_annual()) {
            parts.extend(doubts(judged).iter().map(|doubt| self.paragraph(Ink::Plain, doubt, 2)));
        }
        parts.extend(fixes(explanation, self));
        parts.extend(explanation.figures.iter().map(|figure| figure_block(&explanation.measured, figure, self)));
        parts.extend(unjudged(explanation).map(|text| self.paragraph(Ink::Plain, &text, HANG)));
        if explanation.report.interrupted {
            parts.push("note: the run was interrupted, so this is incomplete\n".into());
        }
        parts.join("\n")
    }
}

/// Renders each fix once, and then the objectives that have no fix of their own.
fn fixes(explanation: &Explanation, style: TextStyle) -> Vec<String> {
    let Explanation { report, objectives, estate_fixes, .. } = explanation;
    let mut parts = Vec::new();
    for (number, fix) in (1..).zip(estate_fixes) {
        parts.push(estate_block(report, fix, &format!("fix {number}: "), style));
    }

    let mut printed: Vec<PrintedFix> = Vec::new();
    for ExplainedObjective { verdict, fixes, .. } in objectives {
        for (position, fix) in fixes.iter().enumerate() {
            let is_estate_fix = estate_fixes.iter().any(|estate_fix| estate_fix.command == fix.command);
            if is_estate_fix {
                continue;
            }
            let opening = if position == 0 {
                format!("help: {}", for_objective(explanation, verdict))
            } else {
                "note: alternatively, ".into()
            };
            let is_same = |earlier: &Fix| earlier.command == fix.command && earlier.caveats == fix.caveats;
            if let Some(earlier) = printed.iter().find(|earlier| is_same(earlier.fix)) {
                parts.push(refer_to(report, earlier, verdict, &opening, style));
            } else {
                parts.push(fix_block(explanation, verdict, fix, &opening, style));
                printed.push(PrintedFix { fix, owner: verdict, position });
            }
        }
    }

    // The objectives without a fix wait for the end of the search, because the fix of a later one may meet them too.
    let is_pending = |objective: &ExplainedObjective| objective.verdict.has_miss() && !objective.searched;
    let is_searching = objectives.iter().any(is_pending) && !report.interrupted;
    if is_searching {
        return parts;
    }
    for objective in objectives.iter().filter(|objective| objective.searched && objective.fixes.is_empty()) {
        let subject = for_objective(explanation, &objective.verdict);
        let is_met = |verdict: &Verdict| verdict.name == objective.verdict.name && verdict.verdict == Held::Met;
        match printed.iter().find(|earlier| earlier.fix.objectives.iter().any(is_met)) {
            Some(earlier) => {
                parts.push(refer_to(report, earlier, &objective.verdict, &format!("help: {subject}"), style))
            }
            None => parts.push(no_fix(report, objective, &subject, style)),
        }
    }
    parts
}

/// Names an objective within a sentence: by its name in quotes, or by its description after "the".
fn name_in_sentence(report: &Report, verdict: &Verdict) -> String {
    let label = objective_label(report, verdict);
    if label == report.titled(&verdict.name) { quote(&label) } else { format!("the {}", one_line(&label)) }
}

/// Returns the words `for NAME, ` that say which objective is meant. They are empty if only one is explained.
fn for_objective(explanation: &Explanation, verdict: &Verdict) -> String {
    if explanation.objectives.len() > 1 {
        format!("for {}, ", name_in_sentence(&explanation.report, verdict))
    } else {
        String::new()
    }
}

/// Renders a line that refers to a fix printed earlier, instead of repeating it.
fn refer_to(report: &Report, earlier: &PrintedFix, missed: &Verdict, opening: &str, style: TextStyle) -> String {
    let noun = if earlier.position == 0 { "fix" } else { "alternative" };
    let owner = name_in_sentence(report, earlier.owner);
    let result = if leaves_inconclusive(earlier.fix, missed) { "makes it INCONCLUSIVE" } else { "meets it too" };
    style.paragraph(Ink::Plain, &format!("{opening}the {noun} for {owner} {result}"), HANG)
}

/// Renders an explanation as JSON, with its text under `text`.
pub fn explanation_json(explained: &Explanation) -> String {
    let Report { hadr, title, variant, settings, seed, interrupted, .. } = &explained.report;
    let mut json = serde_json::to_value(explained).expect("an explanation is made of text and numbers");
    json["hadr"] = hadr.clone().into();
    json["title"] = title.clone().into();
    json["variant"] = variant.clone().into();
    json["settings"] = serde_json::json!(settings);
    json["seed"] = (*seed).into();
    json["interrupted"] = (*interrupted).into();
    json["text"] = TextStyle::new(false).explanation(explained).into();
    format!("{json:#}\n")
}

/// Returns the note on the objectives that have no verdict for the one failure that is explained.
fn unjudged(explanation: &Explanation) -> Option<String> {
    let mut verdicts: Vec<&Verdict> = explanation.report.objectives.iter().collect();
    verdicts.retain(|verdict| verdict.verdict == Held::Untested && !verdict.is_annual());
    if explanation.when.is_none() || verdicts.is_empty() {
        return None;
    }
    let mut text = format!(
        "note: not judged for this failure: {}",
        some_of(verdicts.iter().map(|verdict| quote(&explanation.report.titled(&verdict.name))), NAMED)
    );
    if verdicts.iter().any(|verdict| verdict.metric == Metric::DataLost) {
        text += "; with backups at stated times, an RPO needs the time of a disaster too, such as `at Mon 21:00`";
    }
    Some(text)
}

/// Renders a figure that no objective judges, with its arithmetic.
fn figure_block(measured: &Report, figure: &ExplainedFigure, style: TextStyle) -> String {
    let name = measured.titled(&figure.name);
    let value = match figure.metric {
        _ if figure.value == 0.0 => return format!("{name}: none\n"),
        Metric::Utilization => percent(figure.value),
        Metric::DataLost => data(figure.value),
        _ if figure.value.is_infinite() => "no recovery".into(),
        _ => time(figure.value),
    };
    let mut start = String::new();
    let mut arithmetic = String::new();
    // The report `measured` has the arithmetic of the figure in an objective of the same name.
    if let Some(objective) = measured.objectives.iter().find(|objective| objective.name == figure.name) {
        arithmetic = style.arithmetic(measured, objective);
        if is_worst_case_variation(measured, objective) {
            start = terms::worst_case(measured, objective).map_or_default(|name| format!(", for {name}"));
        }
    }
    format!("{name}: {value}, with mean times{start}\n{arithmetic}")
}

/// Says what a fix changes and what it requires, and whether it leaves the `missed` objective inconclusive. A fix of a
/// whole estate is for all missed objectives.
pub(crate) fn proposal(report: &Report, missed: Option<&Verdict>, fix: &Fix) -> String {
    let is_inconclusive = match missed {
        Some(missed) => leaves_inconclusive(fix, missed),
        None => report.objectives.iter().any(|verdict| verdict.has_miss() && leaves_inconclusive(fix, verdict)),
    };
    let mut clauses = Vec::new();
    if let Some(name) = &fix.variant {
        let result = if is_inconclusive { "is INCONCLUSIVE, but within the limit" } else { "meets it" };
        clauses.push(format!("your variant \"{name}\" {result}"));
    }
    clauses.extend(fix.changes.iter().map(|change| report.titled(change)));
    if !fix.requirements.is_empty() {
        let result = match (is_inconclusive, clauses.is_empty()) {
            (false, true) => "passes",
            (false, false) => "then passes",
            (true, true) => "is INCONCLUSIVE",
            (true, false) => "is then INCONCLUSIVE",
        };
        clauses.push(format!("it {result} with {}", report.titled(&fix.requirements.join(", and "))));
    } else if is_inconclusive && fix.variant.is_none() {
        clauses.push("it is then INCONCLUSIVE".into());
    }
    clauses.join("; ")
}

/// Returns whether a `missed` objective is inconclusive after a fix.
fn leaves_inconclusive(fix: &Fix, missed: &Verdict) -> bool {
    fix.objectives.iter().any(|verdict| verdict.name == missed.name && verdict.verdict == Held::Undecided)
}

/// Renders a fix of an estate in words, with what becomes of the applications.
fn estate_block(report: &Report, fix: &Fix, opening: &str, style: TextStyle) -> String {
    let before = applications(report);
    let count_before = before.iter().filter(|application| application.verdict == Some(Held::Missed)).count();
    let mut summary = report.titled(&fix.summary);
    if let Some(first) = summary.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    let mut text = style.paragraph(Ink::Plain, &one_line(&format!("{opening}{summary}")), HANG);
    let failing = fix.late.len();
    let verb = if failing == 1 { "misses" } else { "miss" };
    let total = before.len();
    text +=
        &remark(style, &format!("verified: {failing} of {total} applications {verb} a target (was {count_before})"));
    text.extend(saving(report, fix).map(|saving| remark(style, &saving)));
    text += &changed_applications(&before, &fix.applications, style);
    if fix.is_requirement {
        text += &remark(style, "check: this is a requirement, and no test shows that it can be met");
    }
    text + &closing(report, fix, style)
}

/// Renders the lines that name the applications that miss a target before or after a fix, grouped by their outcome.
fn changed_applications(before: &[Application], after: &[Application], style: TextStyle) -> String {
    let was_missed = |application: &Application| {
        before.iter().any(|old| old.name == application.name && old.verdict == Some(Held::Missed))
    };
    let mut text = String::new();
    for (heading, verdict_after, missed_before) in [
        ("now met", Held::Met, true),
        ("now unproven", Held::Undecided, true),
        ("still missed", Held::Missed, true),
        ("newly missed", Held::Missed, false),
    ] {
        let mut names = Vec::new();
        for application in after {
            if application.verdict == Some(verdict_after) && was_missed(application) == missed_before {
                names.push(one_line(application.label()));
            }
        }
        if !names.is_empty() {
            text += &remark(style, &format!("{heading}: {}", some_of(names, NAMED)));
        }
    }
    text
}

/// Words the money that a fix saves, such as `saves up to £18,000`. Returns `None` unless it changes a loss of money.
pub(crate) fn saving(report: &Report, fix: &Fix) -> Option<String> {
    let saved = fix.saved_loss.filter(|saved| saved.abs() >= 0.5)?;
    let amount = Headline::of(report, &fix.applications).money(saved.abs());
    Some(match (saved > 0.0, saved.is_finite()) {
        (true, true) => format!("saves up to {amount}"),
        (false, true) => format!("adds up to {amount} to the loss"),
        (true, false) => "ends a loss that has no end today".into(),
        (false, false) => "adds a loss without end".into(),
    })
}

/// Renders a fix in full: its proposal, the changed lines of the file, its verified outcome, and its last lines.
fn fix_block(explanation: &Explanation, missed: &Verdict, fix: &Fix, opening: &str, style: TextStyle) -> String {
    if is_estate(&explanation.report) && !missed.services.is_empty() {
        return estate_block(&explanation.report, fix, opening, style);
    }
    let mut text =
        style.paragraph(Ink::Plain, &format!("{opening}{}", proposal(&explanation.report, Some(missed), fix)), HANG);
    text += &diff(explanation.file.as_deref().unwrap_or_default(), &fix.diff, style.color);
    text += &remark(style, &format!("verified: {}", outcome(&explanation.report, missed, fix)));
    if fix.is_requirement {
        text +=
            &remark(style, "note: `guessed` marks the new value as untested; remove that entry once it is confirmed");
    }
    text + &closing(&explanation.report, fix, style)
}

/// Renders the last lines of a fix: its cost, its caveats and its command.
fn closing(report: &Report, fix: &Fix, style: TextStyle) -> String {
    let mut text = remark(style, &format!("cost: {}", cost(report, fix)));
    for caveat in &fix.caveats {
        text += &remark(style, &format!("check: {}", report.titled(caveat)));
    }
    text + &style.command(Ink::Plain, "   = try: ", &fix.command)
}

/// Renders the changed lines of a file in the style of rustc's suggestions.
fn diff(file: &str, hunks: &[Hunk], color: bool) -> String {
    let Some(first) = hunks.first() else { return String::new() };
    let last_line = hunks.iter().map(|hunk| hunk.line + hunk.removed.len().max(hunk.added.len())).max();
    let width = last_line.unwrap_or_default().to_string().len().max(2);
    let margin = " ".repeat(width);
    let mut text = format!("{margin}--> {}:{}\n{margin} |\n", one_line(file), first.line);
    for hunk in hunks {
        for (lines, sign, ink) in [(&hunk.removed, '-', Ink::Bad), (&hunk.added, '+', Ink::Good)] {
            for (number, line) in (hunk.line..).zip(lines) {
                text += &format!("{number:width$} {}\n", ink.paint(&format!("{sign} {}", one_line(line)), color));
            }
        }
        text += &format!("{margin} |\n");
    }
    text
}

/// Words the new figure of a missed objective, and what becomes of the other objectives.
pub(crate) fn outcome(report: &Report, missed: &Verdict, fix: &Fix) -> String {
    let fixed = fix.objectives.iter().find(|verdict| verdict.name == missed.name);
    let mut parts = Vec::from_iter(fixed.map(|verdict| objectives::result(report, verdict)));
    if leaves_inconclusive(fix, missed) {
        parts.push("inconclusive until its open question is settled".into());
    }
    let met = |verdicts: &[Verdict]| verdicts.iter().filter(|verdict| verdict.verdict == Held::Met).count();
    if fix.objectives.len() > 1 {
        let total = fix.objectives.len();
        parts.push(format!("{} of {total} objectives met (was {})", met(&fix.objectives), met(&report.objectives)));
    }
    let failing: Vec<_> = fix.objectives.iter().filter(|verdict| verdict.has_miss()).collect();
    if !failing.is_empty() {
        let was_missed = |name: &str| report.objective(name).is_some_and(Verdict::has_miss);
        let lead = if failing.iter().all(|verdict| was_missed(&verdict.name)) { "still missed" } else { "then missed" };
        parts.push(format!("{lead}: {}", terms::names(report, failing.iter().map(|verdict| &verdict.name), 3)));
    }
    parts.join("; ")
}

/// Words the cost of a fix. An equal total alone does not make it free: more people and shorter times have no price.
pub(crate) fn cost(report: &Report, fix: &Fix) -> String {
    let mut text = match fix.inventory.cost.as_ref().zip(fix.added_cost) {
        Some((cost, added)) if added.round() != 0.0 => {
            let direction = if added > 0.0 { "more" } else { "less" };
            format!("{} a year {direction} at the stated prices", cost.format(added.abs()))
        }
        Some(_) if fix.only_rearranges => "unchanged".into(),
        _ => "not stated".into(),
    };
    let Some(before) = &report.inventory else { return text };
    let after = &fix.inventory;
    for (old, new, noun) in [(before.servers, after.servers, "server"), (before.guests, after.guests, "guest")] {
        if old != new {
            text += &format!("; {} (was {old})", plural(new as usize, noun));
        }
    }
    let delay = commit_delay::phrase(after);
    if delay != commit_delay::phrase(before)
        && let Some(phrase) = delay
    {
        text += &format!("; {phrase}");
    }
    text
}

/// Renders the note that the search has found no fix for an objective.
fn no_fix(report: &Report, objective: &ExplainedObjective, subject: &str, style: TextStyle) -> String {
    let note = format!("note: {subject}no fix found among the variants, counts, standard edits and shorter times");
    let mut text = style.paragraph(Ink::Plain, &note, HANG);
    // If the objective has an `after`, the remarks on its verdict already give this advice.
    if let Some(incident) = remarks::deciding_incident(report, &objective.verdict)
        && scope::only_after(&objective.verdict).is_none()
    {
        let name = quote(&incident.name);
        text += &remark(
            style,
            &format!(
                "if the objective is not meant to cover the incident {name}, narrow it with `after`, or add `judged: false` to the incident"
            ),
        );
    }
    text
}

/// Renders a line that begins with `=`, like a note in a diagnostic of rustc.
fn remark(style: TextStyle, text: &str) -> String {
    format!("   = {}\n", wrap(text, style.width - 5, 0).join("\n     "))
}
