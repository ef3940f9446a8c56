//! Verdicts with their reasons, and fixes, as JSON for the interactive page. `player/types.js` describes both.
//!
//! They name keys but no lines, since a result outlives an edit that only moves lines.

use super::estate;
use crate::designs::sweep::swept_values;
use crate::format::markup::Backticks;
use crate::format::style::TextStyle;
use crate::format::table::Table;
use crate::format::terms;
use crate::objective::conditions::Conditions;
use crate::objective::summary::{Judgment, Summary};
use crate::objective::verdicts::sentence;
use crate::objective::{explanation, objectives, reason, reason_lines};
use crate::outline::{conclusion, has_own_study, is_run, sensitivity_of};
use crate::replay::title_of_reported_design;
use hadr_results::objective::guess::Guessed;
use hadr_results::objective::reason::Reason;
use hadr_results::objective::remark::Remark;
use hadr_results::studies::explanation::{Explanation, Fix};
use hadr_results::{Report, Verdict};
use serde_json::{Value, json};

/// The width of the text of a study, which fits the view of the verdicts on a laptop.
const STUDY_COLUMNS: usize = 120;

/// Returns the verdicts with their reasons as JSON, and the paths of all keys that they name.
pub fn explained_verdicts(report: &Report) -> (Value, Vec<String>) {
    let summary = Summary::of(report);
    let mut writer = VerdictWriter { report, backticks: Backticks::of(report), paths: Vec::new() };
    let ordered: Vec<&Verdict> = summary.objectives.iter().map(|judgment| judgment.objective).collect();
    let objectives: Vec<Value> = summary.objectives.iter().map(|judgment| writer.objective(judgment)).collect();
    // Each objective lists all of its conditions, with their keys.
    let shared_conditions = Conditions::of(report, &ordered).shared();
    let mut notes = Vec::from_iter(hadr_results::estate::unread(report));
    notes.extend(terms::unmodeled(report));
    for note in &summary.notes {
        if !shared_conditions.contains(&note.text) {
            notes.push(note.text.clone());
        }
    }
    notes.extend(summary.downtime_basis.iter().cloned());
    notes.extend(summary.downtime_doubts.iter().cloned());
    let effects = summary.effects(report, "see the failures of the replay");
    let effects = effects.map(|table| quoted_texts(&table, writer.backticks));
    let verdicts = json!({
        "verdict": summary.headline.verdict,
        "word": summary.headline.verdict.map(terms::verdict_word),
        "tally": tally(report, &summary),
        "study": study(report),
        "objectives": objectives,
        "effects": effects,
        "notes": notes.iter().map(|note| writer.backticks.to_quotes(note)).collect::<Vec<_>>(),
    });
    (verdicts, writer.paths)
}

/// Returns the texts of each row of a table, with quotation marks in place of backticks.
fn quoted_texts(table: &Table, backticks: Backticks) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for cells in table.texts() {
        rows.push(cells.into_iter().map(|text| backticks.to_quotes(text)).collect());
    }
    rows
}

/// Words the headline. A saved result can be that of another study than a run, or have further designs. The headline
/// then names the design that has the verdict, and counts all that fail.
fn tally(report: &Report, summary: &Summary) -> String {
    let tally = &summary.headline.tally;
    match &report.comparison {
        Some(comparison) if !has_own_study(report) && sensitivity_of(comparison).is_none() => {
            let title = title_of_reported_design(report).map_or("this design", terms::design);
            let design = swept_values(report).unwrap_or_else(|| title.into());
            let failing = conclusion::failing_designs(report).map_or_default(|sentence| format!(". {sentence}"));
            format!("{design}: {tally}{failing}")
        }
        _ => conclusion::of_stress(report).unwrap_or_else(|| tally.clone()),
    }
}

/// Returns the text that the program prints for the study, or `None` for a run of one design.
fn study(report: &Report) -> Option<String> {
    let style = TextStyle::new(false).with_width(STUDY_COLUMNS);
    if is_run(report) { report.comparison.as_ref().map(|_| style.designs(report)) } else { Some(style.saved(report)) }
}

/// Returns the fixes as JSON. Those that meet an objective come before those for the whole estate, which may only help.
pub fn explained_fixes(Explanation { report, objectives, estate_fixes, .. }: &Explanation) -> Value {
    let backticks = Backticks::of(report);
    let describe = |fix: &Fix, missed: Option<&Verdict>, mut verified: String| {
        verified.extend(explanation::saving(report, fix).map(|saving| format!("; {saving}")));
        json!({
            "proposal": backticks.to_quotes(&sentence(&explanation::proposal(report, missed, fix))),
            "summary": backticks.to_quotes(&report.titled(&fix.summary)),
            "is_requirement": fix.is_requirement,
            "applications": fix.applications.iter().map(estate::row).collect::<Vec<_>>(),
            "verified": verified,
            "saving": explanation::saving(report, fix),
            "saved_loss": fix.saved_loss.map(|saved| saved.clamp(f64::MIN, f64::MAX)),
            "cost": explanation::cost(report, fix),
            "caveats": fix.caveats.iter().map(|caveat| backticks.to_quotes(&report.titled(caveat))).collect::<Vec<_>>(),
            "settings": fix.settings.iter().map(ToString::to_string).collect::<Vec<_>>(),
            "diff": fix.diff,
        })
    };
    let mut fixes = Vec::new();
    for objective in objectives {
        for fix in &objective.fixes {
            fixes.push(describe(fix, Some(&objective.verdict), explanation::outcome(report, &objective.verdict, fix)));
        }
    }
    for fix in estate_fixes {
        if objectives.iter().flat_map(|objective| &objective.fixes).all(|known| known.command != fix.command) {
            fixes.push(describe(fix, None, format!("applications that still miss a target: {}", fix.late.len())));
        }
    }
    fixes.into()
}

/// Returns the path at which to settle a condition: its key, or for a variant the object under `what_if` that takes
/// the answer.
fn path_to_edit(condition: &Remark) -> &str {
    let pasted = condition.answers.first().and_then(|answer| answer.paste.as_ref());
    match pasted {
        Some(line) if line.is_in_variant() => &line.within,
        _ => &condition.key,
    }
}

/// Writes verdicts as JSON, and collects the paths of the keys that they name.
struct VerdictWriter<'a> {
    report: &'a Report,
    backticks: Backticks,
    paths: Vec<String>,
}

impl VerdictWriter<'_> {
    fn objective(&mut self, judgment: &Judgment) -> Value {
        let Self { report, backticks, .. } = *self;
        let verdict = judgment.objective;
        let caveats = judgment.basis.iter().chain(&judgment.caveats[judgment.own_conditions..]);
        let reason = verdict.reason.as_ref();
        let remark = reason.map_or(reason::absence(verdict).into(), |reason| reason::source(verdict, reason));
        json!({
            "name": verdict.name,
            "verdict": verdict.verdict,
            "word": terms::verdict_word(verdict.verdict),
            "result": objectives::result(report, verdict),
            "when": verdict.when,
            "worst_case": objectives::worst_case(report, verdict),
            "reason": reason_lines::for_slide(report, verdict),
            "caveats": caveats.map(|clause| backticks.to_quotes(&sentence(clause))).collect::<Vec<_>>(),
            "is_conditional": report.is_conditional(verdict),
            "conditions": self.conditions(verdict),
            "terms": reason.map_or_default(|reason| self.terms(verdict, reason)),
            "remark": backticks.to_quotes(&remark),
        })
    }

    /// Writes the conditions of a verdict, with doubts first. Guesses share a sentence, and the page lists them with
    /// their values.
    fn conditions(&mut self, verdict: &Verdict) -> Vec<Value> {
        let report = self.report;
        let worded = verdict.worded_conditions();
        let (doubts, others): (Vec<&Remark>, Vec<_>) = worded.iter().partition(|condition| condition.doubt().is_some());
        let mut conditions = Vec::new();
        // Each doubt is a group of its own. Among the other conditions, adjacent guesses form one group.
        let other_groups = others.chunk_by(|a, b| a.is_guess() && b.is_guess());
        for group in doubts.chunks(1).chain(other_groups) {
            let text = if let Some(doubt) = group[0].doubt() {
                sentence(doubt)
            } else if !group[0].is_guess() {
                sentence(&report.titled(&group[0].text))
            } else if group.iter().any(|guess| guess.is_decisive()) {
                "The verdict may rest on what is guessed here:".into()
            } else {
                "The stated values alone exceed the limit, but the result includes what is guessed here:".into()
            };
            let paths: Vec<String> = group.iter().map(|condition| path_to_edit(condition).into()).collect();
            let mut values = Vec::new();
            for condition in group {
                values.extend(condition.read::<Guessed>().map(|guess| guess.value));
            }
            conditions.push(json!({"text": self.backticks.to_quotes(&text), "paths": paths, "values": values}));
            self.paths.extend(paths);
        }
        conditions
    }

    /// Writes the table of `hadr explain`, beginning with its headings.
    fn terms(&mut self, verdict: &Verdict, reason: &Reason) -> Vec<Value> {
        let table = reason::table(self.report, verdict, reason);
        let mut reason = reason.clone();
        let keys = reason.keys_mut();
        self.paths.extend(keys.iter().map(|key| key.path.clone()));
        let mut terms = Vec::new();
        for row in table.texts() {
            let [texts @ .., path, _line] = &row[..] else { unreachable!("each row ends with a key and its line") };
            let texts: Vec<String> = texts.iter().map(|text| self.backticks.to_quotes(text)).collect();
            let is_assumed = keys.iter().any(|key| key.path == *path && key.assumed);
            terms.push(json!({"texts": texts, "path": path, "is_assumed": is_assumed}));
        }
        terms
    }
}
