//! When each service is back after a failure: what it waited for, its own recovery, and its RTO.

use super::letters::INK;
use super::palette::{AMBER, BLUE, OCHER, PURPLE, SKY, SLATE, VIOLET};
use super::plot::Plot;
use super::request::Chart;
use super::rows::{Cell, MOST, Rows, positions};
use super::scale::Scale;
use super::slide::Drawn;
use crate::failure::alike::together;
use crate::failure::timeline::clock;
use crate::failure::which::which_drawn;
use crate::format::terms;
use hadr_core::phrase::{plural, some_of};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::schedule::{Activity, Schedule, ServiceRecovery};
use hadr_results::figure::amount::time;
use hadr_results::{Held, Report, Verdict};
use hadr_scenario::objective_entry;
use plotters::style::RGBColor;

/// What the color of a bar stands for.
const PARTS: [(Activity, RGBColor, &str); 6] = [
    (Activity::Decision, SLATE, "detection and decision"),
    (Activity::Repair, PURPLE, "rollback or repair"),
    (Activity::Dependency, SKY, "waits for a dependency"),
    (Activity::BusyTeam, AMBER, "waits for people"),
    (Activity::BusyLink, OCHER, "waits for a link"),
    (Activity::Work, BLUE, "its own recovery"),
];

/// One service with its RTO.
#[derive(Clone, Copy)]
struct Entry<'a> {
    recovery: &'a ServiceRecovery,
    objective: Option<&'a Verdict>,
    verdict: Option<Held>,
    is_conditional: bool,
    /// The failure, without its time.
    failure: &'a str,
}

/// One row: a service, or a tier in the order of recovery.
struct Line<'a> {
    name: String,
    entries: Vec<Entry<'a>>,
}

impl Chart<'_> {
    /// The recovery of each service that an RTO names, after the failure `when`. By default, that is the one that
    /// decides among those in which such a service misses its RTO, or else among all that interrupt such services. Too
    /// many for a slide are grouped by tier.
    pub fn recovery(&self, when: Option<&str>) -> Result<Vec<u8>, String> {
        let report = self.report;
        let schedule = schedule(report, when)?;
        let all: Vec<Entry> = schedule.services.iter().map(|recovery| Entry::new(recovery, schedule, report)).collect();
        let entries: Vec<Entry> =
            all.iter().copied().filter(|entry| self.of.is_none() || self.is_of(&entry.tier())).collect();
        if entries.is_empty() {
            return Err(self.unknown(all.iter().map(Entry::tier).collect::<Vec<_>>().iter().map(String::as_str)));
        }
        let about = format!("Typical recovery after {}", terms::failure(report, &schedule.when));
        let mut slide = self.slide(title(&entries), &about);
        for (part, color, name) in PARTS {
            if entries.iter().flat_map(Entry::parts).any(|stage| stage.2 == part) {
                slide.legend.push((color, name.into()));
            }
        }
        if entries.iter().any(|entry| entry.recovery.to.is_infinite()) {
            slide.legend.push((VIOLET, "no recovery".into()));
        }
        slide.legend.push((INK, "RTO".into()));
        slide.explain_conditions(entries.iter().any(|entry| entry.is_conditional));
        if entries.iter().any(|entry| entry.verdict == Some(Held::Missed) && !entry.is_late()) {
            slide.notes.push("Verdicts are on random trials".into());
        }
        let mut lines = lines(&entries);
        slide.omit(lines.len().saturating_sub(MOST));
        lines.truncate(MOST);
        let end = axis_end(&entries);
        slide.render(self.format, |area| {
            let mut plot = table(&lines).plot(area, Scale::seconds("Time since the failure", end))?;
            positions(&lines).try_for_each(|(y, line)| line.draw(&mut plot, y, end))
        })
    }
}

fn schedule<'a>(report: &'a Report, when: Option<&str>) -> Result<&'a Schedule, String> {
    let drawable = |name: &str| report.schedule(name).filter(|schedule| !schedule.services.is_empty());
    let shows_miss = |name: &str| {
        let Some(schedule) = drawable(name) else { return false };
        schedule.services.iter().any(|recovery| Entry::new(recovery, schedule, report).verdict == Some(Held::Missed))
    };
    // Services that are all back in time would reassure a reader, although another failure misses their RTO.
    let name = if report.losses.iter().any(|failure| shows_miss(&failure.name)) {
        which_drawn(report, when, shows_miss)?
    } else {
        which_drawn(report, when, |name| drawable(name).is_some())?
    };
    let help = "this chart needs a failure that interrupts services with an RTO, such as `{rto: 4 h, of: [erp, crm]}`";
    drawable(name).ok_or_else(|| help.into())
}

impl<'a> Entry<'a> {
    fn new(recovery: &'a ServiceRecovery, schedule: &'a Schedule, report: &'a Report) -> Self {
        let objective = report.objectives.iter().find(|objective| recovery.objective.as_ref() == Some(&objective.name));
        let failure = FailureName(&schedule.when).usual();
        let mut entry = Self { recovery, objective, verdict: None, is_conditional: false, failure };
        let Some(objective) = objective else { return entry };
        let of_failure = objective.failures.iter().find(|failure| failure.when == schedule.when);
        let of_service = report.service_figures(objective).iter().find(|figure| figure.service == recovery.service);
        // It misses its RTO here only if both the failure and the service do.
        let verdicts =
            of_failure.map(|failure| failure.verdict).into_iter().chain(of_service.map(|figure| figure.verdict));
        entry.verdict = verdicts.max_by_key(|verdict| verdict.rank());
        entry.is_conditional = report.is_conditional(objective);
        entry
    }

    /// (start, end, activity). A wait for the end of the failure itself, such as a site's outage, is drawn as a repair.
    fn parts(&self) -> Vec<(f64, f64, Activity)> {
        let mut parts = self.recovery.stages.clone();
        if self.recovery.waited_for.as_deref() == Some(self.failure) {
            let waits = parts.iter_mut().filter(|stage| stage.2 == Activity::Dependency);
            if let Some(longest) = waits.max_by(|a, b| (a.1 - a.0).total_cmp(&(b.1 - b.0))) {
                longest.2 = Activity::Repair;
            }
        }
        parts
    }

    /// The seconds that its RTO counts.
    fn counted(&self) -> Option<f64> {
        self.objective.map(|_| self.recovery.to - self.recovery.from)
    }

    fn deadline(&self) -> Option<f64> {
        self.objective.map(|objective| self.recovery.from + objective.limit)
    }

    fn is_late(&self) -> bool {
        self.deadline().is_some_and(|deadline| self.recovery.to > deadline)
    }

    /// Without a `tier`, the services of one objective belong together.
    fn tier(&self) -> String {
        match (self.recovery.tier, self.objective) {
            (Some(tier), _) => format!("tier {tier}"),
            (None, Some(objective)) => objective_entry(&objective.name).into(),
            (None, None) => "no tier".into(),
        }
    }
}

fn missed<'a>(entries: &[Entry<'a>]) -> Vec<&'a str> {
    entries.iter().filter(|entry| entry.verdict == Some(Held::Missed)).map(|entry| &*entry.recovery.service).collect()
}

fn title(entries: &[Entry]) -> String {
    let all = plural(entries.len(), "service");
    let lost = entries.iter().filter(|entry| entry.recovery.to.is_infinite()).count();
    let last = entries.iter().map(|entry| entry.recovery.to).fold(0.0, f64::max);
    let end = match (lost, entries.len()) {
        (0, 1) => format!("it is back after {}", time(last)),
        (0, _) => format!("all are back after {}", time(last)),
        _ => format!("{lost} without recovery"),
    };
    match &missed(entries)[..] {
        [] if entries.iter().all(|entry| entry.verdict == Some(Held::Met)) => {
            format!("Every RTO of {all} is met; {end}")
        }
        [] => format!("{all} down; {end}"),
        names => format!("RTO missed by {} of {all} ({}); {end}", names.len(), some_of(names, 3)),
    }
}

fn lines<'a>(entries: &[Entry<'a>]) -> Vec<Line<'a>> {
    if entries.len() <= MOST {
        return entries
            .iter()
            .map(|&entry| Line { name: entry.recovery.service.clone(), entries: vec![entry] })
            .collect();
    }
    let tiers = together(entries.iter().copied(), |a, b| a.tier() == b.tier());
    let name = |tier: &[Entry]| format!("{} ({})", tier[0].tier(), plural(tier.len(), "service"));
    tiers.into_iter().map(|entries| Line { name: name(&entries), entries }).collect()
}

/// An RTO far beyond the last recovery would squeeze all bars, and is left to the table.
fn axis_end(entries: &[Entry]) -> f64 {
    let last = entries.iter().map(|entry| entry.recovery.to).filter(|to| to.is_finite()).fold(0.0, f64::max);
    let deadlines = entries.iter().filter_map(Entry::deadline).filter(|at| last == 0.0 || *at <= 1.5 * last);
    1.04 * deadlines.fold(last, f64::max)
}

fn table(lines: &[Line]) -> Rows {
    let last = |line: &Line| line.entries[line.entries.len() - 1].recovery.clone();
    let rto = |line: &Line| {
        let limits = || line.entries.iter().filter_map(|entry| Some(entry.objective?.limit));
        match limits().reduce(f64::min).zip(limits().reduce(f64::max)) {
            Some((low, high)) if low < high => format!("{} to {}", time(low), time(high)),
            Some((only, _)) => clock(only, 0),
            None => String::new(),
        }
    };
    let mut entries = lines.iter().flat_map(|line| &line.entries);
    let counts_less = entries.any(|entry| entry.objective.is_some() && entry.recovery.from > 0.0);
    let counted = |line: &Line| match line.entries.iter().filter_map(Entry::counted).reduce(f64::max) {
        Some(seconds) if counts_less => clock(seconds, 0),
        _ => String::new(),
    };
    let verdict = |line: &Line| {
        let is_conditional = line.entries.iter().any(|entry| entry.verdict.is_some() && entry.is_conditional);
        let mut cell =
            Cell::verdict(Held::worst(line.entries.iter().filter_map(|entry| entry.verdict)), is_conditional);
        if let (count @ 1.., 2..) = (missed(&line.entries).len(), line.entries.len()) {
            cell.text = format!("{count} {}", cell.text);
        }
        cell
    };
    Rows::new(lines.iter().map(|line| line.name.clone()))
        .highlight((0..lines.len()).filter(|&row| !missed(&lines[row].entries).is_empty()))
        .column("Longest\nwait for", lines.iter().map(|line| last(line).waited_for.unwrap_or_default()))
        .column("Back after\n(h:mm:ss)", lines.iter().map(|line| clock(last(line).to, 0)))
        .column("The RTO\ncounts", lines.iter().map(counted))
        .column("RTO", lines.iter().map(rto))
        .column("", lines.iter().map(verdict))
}

impl Line<'_> {
    /// The services of a tier share the height of its row.
    fn draw(&self, plot: &mut Plot, y: f64, end: f64) -> Drawn {
        const HEIGHT: f64 = 0.76;
        let each = HEIGHT / self.entries.len() as f64;
        for (position, entry) in positions(&self.entries) {
            let top = y - HEIGHT / 2.0 + position * each;
            let corners = |from: f64, to: f64| [(from, top), (to, top + each)];
            let parts = entry.parts();
            for (part, color, _) in PARTS {
                // Adjacent bars of one color would show a seam.
                let runs = parts.chunk_by(|a, b| a.2 == b.2 && a.1 == b.0);
                for run in runs.filter(|run| run[0].2 == part) {
                    plot.bar(corners(run[0].0, run[run.len() - 1].1), color)?;
                }
            }
            if entry.recovery.to.is_infinite() {
                plot.bar(corners(entry.recovery.from, end), VIOLET)?;
            }
            if let Some(at) = entry.deadline().filter(|at| *at <= end) {
                plot.bar(corners(at - end / 500.0, at + end / 500.0), INK)?;
            }
        }
        Ok(())
    }
}
