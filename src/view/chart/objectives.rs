//! The first slide: each objective as a bar against its limit, with the reason for a miss.

use super::limit_bars::{Entry, Layout, MOST};
use super::palette::{self, OCHER};
use super::request::Chart;
use crate::annual::data_risk;
use crate::designs::recommendation::recommendation;
use crate::failure::how_often;
use crate::failure::scope::uncovered_loss;
use crate::format::terms;
use crate::objective::objectives::{note, overload, overloaded_pool, result, tally, worst_case};
use crate::objective::reason_lines;
use crate::replay::remark;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{one_line, plural};
use hadr_core::value::Share;
use hadr_results::failure::overload::{FULL, overloads};
use hadr_results::figure::amount::{availability, beside, percent, time, times_beside};
use hadr_results::figure::frequency;
use hadr_results::objective::contract::how_many;
use hadr_results::{Held, Metric, Redistribution, Report, Verdict};

/// The most risks of data loss.
const RISKS: usize = 2;

impl Chart<'_> {
    /// Each objective as a bar against its limit. The least margin comes first, and a miss has its reason.
    pub fn objectives(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let title = title(report).ok_or("the scenario has no `objectives`: draw `availability` or `losses` instead")?;
        let mut entries = self.objective_entries()?;
        let mut slide = self.slide(title, "Each result against its limit");
        let hidden = entries.split_off(entries.len().min(MOST));
        for same in hidden.chunk_by(|a, b| a.word == b.word) {
            slide.notes.push(format!("not shown: {} ({})", plural(same.len(), "more objective"), same[0].word));
        }
        let mut closing = Vec::new();
        if self.of.is_none() {
            closing.extend(data_risk::sentences(report).take(RISKS));
            closing.extend(recommendation(report).into_iter().take(usize::from(!self.is_in_report)));
        }
        let layout = Layout::new(&entries, &closing);
        if layout.is_shortened {
            slide.notes.push("more reasons and caveats: see the report".into());
        }
        slide.notes.extend(percentiles(report));
        if report.objectives.iter().any(Verdict::is_annual) {
            slide.notes.extend(terms::omitted_causes(report));
        }
        slide.render(self.format, |area| layout.draw(area, &entries))
    }

    /// An overload comes before the objectives that are met.
    fn objective_entries(&self) -> Result<Vec<Entry>, String> {
        let report = self.report;
        let mut shown: Vec<&Verdict> = report.objectives.iter().collect();
        shown.retain(|objective| self.of.is_none() || self.is_of(&objective.name));
        if shown.is_empty() {
            return Err(self.unknown(report.objectives.iter().map(|objective| &*objective.name)));
        }
        shown.shared_sort_by(|a, b| a.by_margin(b));
        let mut entries = Vec::new();
        for objective in &shown {
            let mut entry = Entry::new(report, objective);
            if self.of.is_some() {
                entry.remarks = all_remarks(report, objective);
            }
            entries.push(entry);
        }
        if let Some(overload) = Entry::overload(report, &shown) {
            entries.insert(shown.partition_point(|objective| objective.verdict != Held::Met), overload);
        }
        Ok(entries)
    }
}

/// None without objectives.
fn title(report: &Report) -> Option<String> {
    let verdict = Held::worst(report.objectives.iter().map(|objective| objective.verdict))?;
    let word = terms::verdict(verdict).0;
    let count = report.objectives.iter().filter(|objective| objective.verdict == verdict).count();
    let which = match report.objectives.len() {
        1 => "its objective".into(),
        all => format!("{count} of {all} objectives"),
    };
    Some(match verdict {
        Held::Met if overload(report).is_some() => {
            format!("{}: this design meets {which}, but exceeds a capacity", terms::OVERLOAD.0)
        }
        Held::Met => format!("{word}: this design meets {which}"),
        Held::Missed => format!("{word}: this design misses {which}"),
        Held::Undecided | Held::Untested => format!("{word}: {}", tally(report)),
    })
}

/// `after a failure: 95th percentile`.
fn percentiles(report: &Report) -> Option<String> {
    let mut all: Vec<String> = report.objectives.iter().filter_map(reason_lines::judged_percentile).collect();
    all.shared_sort();
    all.dedup();
    (!all.is_empty()).then(|| format!("after a failure: {}", all.join(" or ")))
}

impl Entry {
    fn new(report: &Report, objective: &Verdict) -> Self {
        let [result, limit] = amounts(report, objective);
        let used = if objective.value > 0.0 { objective.value / objective.limit } else { 0.0 };
        let mut remarks = Vec::new();
        if objective.verdict == Held::Missed {
            remarks.extend(reason(report, objective));
        }
        remarks.extend(caveats(report, objective));
        if objective.verdict == Held::Missed {
            remarks.extend(how_often::of_objectives(report, &[objective]));
        }
        Self {
            word: terms::verdict(objective.verdict).0,
            color: palette::of_verdict(Some(objective.verdict)),
            name: one_line(&objective.name),
            result,
            limit,
            used: (objective.verdict != Held::Untested).then_some(used),
            remarks,
        }
    }

    /// None if there is no overload, or the bar of a missed objective shows it.
    fn overload(report: &Report, shown: &[&Verdict]) -> Option<Self> {
        let mut remarks = vec![overloaded_pool(report)?];
        let all = overloads(report);
        let offered = report.standing().overload.iter().map(|row| (row.value, row));
        let (share, peak) = all.first().copied().into_iter().chain(offered).max_by(|a, b| a.0.total_cmp(&b.0))?;
        let shows_it = |objective: &&Verdict| {
            objective.metric == Metric::Utilization
                && objective.verdict == Held::Missed
                && objective.value * FULL >= share
        };
        if shown.iter().any(shows_it) {
            return None;
        }
        let names: Vec<&str> = all.iter().map(|(_, row)| &*row.when).collect();
        let hedge = if has_demand_profile(report, &peak.unit) { "; at a lower demand, the load may fit" } else { "" };
        remarks.extend(how_often::of_failures(report, &peak.when, &names).map(|text| text + hedge));
        Some(Self {
            word: terms::OVERLOAD.0,
            color: OCHER,
            name: one_line(&format!("capacity of {}", peak.of)),
            result: beside(Metric::Utilization, "1", share, 1.0),
            limit: percent(1.0),
            used: Some(share),
            remarks,
        })
    }
}

/// Whether a load in `unit` varies over the week. A surge varies the demand too, but only in its own incident.
fn has_demand_profile(report: &Report, unit: &str) -> bool {
    // A load in a unit that no user group has is converted, and can come from any group.
    let is_converted = !report.rows.iter().any(|row| row.metric == Metric::Count && row.unit == unit);
    let varies = |load: &Redistribution| load.demand.keys().any(|varying| is_converted || varying == unit);
    !report.redistribution.is_empty() && report.redistribution.iter().all(varies)
}

/// The result and the limit, in the quantity that the bar compares: an availability is its downtime.
fn amounts(report: &Report, objective: &Verdict) -> [String; 2] {
    let Verdict { metric, value, limit, .. } = *objective;
    let id = objective.figure.as_ref();
    let plain = || beside(metric, &objective.unit, value, limit);
    let [mut result, limit] = match id {
        _ if objective.is_frequency() => [frequency::how_often(value, 2), report.target_of(objective)],
        Some(id) if metric == Metric::Breach => {
            [format!("{} of {}", plain(), id.measure.periods()), Share(limit).to_string()]
        }
        Some(id) if metric == Metric::Unavailability && !id.is_weighted => {
            let [downtime, allowed] = [value, limit].map(|share| id.measure.seconds(share));
            [format!("{} a year", times_beside(downtime, allowed)), time(allowed)]
        }
        _ if metric == Metric::Unavailability => [plain(), availability(limit)],
        _ if matches!(metric, Metric::Utilization | Metric::Breach) => [plain(), Share(limit).to_string()],
        _ => [plain(), times_beside(limit, value)],
    };
    if objective.verdict == Held::Untested {
        result.clear();
    } else if objective.is_annual() && value == 0.0 {
        result = "none seen".into();
    }
    [result, limit]
}

/// `Worst case: zone a. 5,000 users / (2 × 2,000)`.
fn reason(report: &Report, objective: &Verdict) -> Option<String> {
    let why = Some(reason_lines::for_slide(report, objective)).filter(|why| !why.is_empty());
    let when = worst_case(report, objective).map(|name| format!("Worst case: {name}"));
    when.into_iter().chain(why).reduce(|when, why| format!("{when}. {why}"))
}

/// What limits the verdict.
fn caveats(report: &Report, objective: &Verdict) -> Vec<String> {
    let mut caveats = Vec::from_iter(note(report, objective));
    if objective.metric != Metric::Breach
        && let Some(contract) = report.contract(objective)
    {
        let missed = format!("missed in {}", how_many(&contract.missed));
        caveats = vec![[missed].into_iter().chain(caveats).collect::<Vec<_>>().join("; ")];
    }
    caveats.extend(uncovered_loss(report, objective));
    caveats
}

/// For a slide of one objective, which has room for everything.
fn all_remarks(report: &Report, objective: &Verdict) -> Vec<String> {
    let statistic = if report.contract(objective).is_none() { remark(report, objective) } else { None };
    let mut remarks = vec![result(report, objective) + &statistic.map(|text| format!(" ({text})")).unwrap_or_default()];
    remarks.extend(reason(report, objective));
    remarks.extend(note(report, objective));
    remarks.extend(uncovered_loss(report, objective));
    remarks.extend(how_often::of_objectives(report, &[objective]));
    remarks
}
