//! When each service is back after a failure: what it waited for, its own recovery, and its RTO.

use super::estate::{self, tier_name, tier_title};
use super::names;
use super::palette::{BLUE, GRAY, MUTED, OCHER, PURPLE, SKY, VIOLET};
use super::request::Chart;
use super::rows::{Bar, Part, ROWS, Row, Rows, Unit};
use crate::failure::which::which_drawn;
use crate::format::terms::{capitalized, not_covered};
use crate::objective::summary::share_of;
use hadr_core::phrase::plural;
use hadr_results::estate::{Application, ApplicationState, Headline, applications, is_estate, is_list};
use hadr_results::failure::schedule::{Activity, Schedule, ServiceRecovery};
use hadr_results::figure::amount::{hours, hours_beside};
use hadr_results::{Held, Report, Verdict};
use hadr_scenario::{objective_entry, without_place};
use plotters::style::RGBColor;
use std::cmp::Reverse;

/// What the color of a bar stands for.
const PARTS: [(Activity, RGBColor, &str); 6] = [
    (Activity::Decision, GRAY, "decision"),
    (Activity::Repair, PURPLE, "repair"),
    (Activity::Dependency, SKY, "dependency"),
    (Activity::BusyTeam, MUTED[0], "waiting for staff"),
    (Activity::BusyLink, MUTED[1], "busy link"),
    (Activity::Work, BLUE, "own recovery"),
];

/// One application in one failure.
#[derive(Clone, Copy)]
struct Entry<'a> {
    /// Its verdict is on all its targets, and all the failures that they cover.
    application: &'a Application,
    /// None if the failure does not interrupt it, or its recovery is not simulated.
    recovery: Option<&'a ServiceRecovery>,
    /// The RTO that covers this failure.
    objective: Option<&'a Verdict>,
    /// Whether it is late, and this failure is a cause.
    misses_here: bool,
    /// The failure, without its time.
    failure: &'a str,
}

impl Chart<'_> {
    /// The recovery of each service that an RTO names, after the failure `when`. By default, that is the one that
    /// decides among those in which such a service misses its RTO, or else among all that interrupt such services.
    pub fn recovery(&self, when: Option<&str>) -> Result<Vec<u8>, String> {
        let report = self.report;
        let applications = applications(report);
        let schedule = schedule(report, &applications, when)?;
        let headline = Headline::of(report, &applications);
        // The headline of several sites counts each application in its own worst disaster.
        let is_by_site = is_estate(report) && when.is_none() && self.of.is_none() && headline.sites.len() > 1;
        let own_schedule = |one: &Application| report.schedule(one.disaster.as_ref().filter(|_| is_by_site)?);
        let all = entries(report, &applications, &|one| own_schedule(one).unwrap_or(schedule));
        let is_chosen = |entry: &Entry| {
            self.of.is_none() || self.is_of(&entry.tier()) || self.is_of(&entry.tier_title(&applications))
        };
        let entries: Vec<Entry> = all.iter().copied().filter(is_chosen).collect();
        if entries.is_empty() {
            return Err(self.unknown(all.iter().map(Entry::tier).collect::<Vec<_>>().iter().map(String::as_str)));
        }
        if when.is_some() && !is_covered(report, schedule) {
            return self.uncovered_recovery(schedule, &entries, &applications);
        }
        let about = if is_by_site {
            "Recovery time in the worst loss of a site; black marks are targets"
        } else {
            "Recovery time; black marks are targets"
        };
        let occasion = names::occasion(report, &schedule.when);
        // The headline of an estate covers all failures, and a slide of one of several has its own counts.
        let mut disasters = report.schedules.iter().filter(|other| !other.services.is_empty());
        let is_only = disasters.all(|other| report.usual_name(&other.when) == report.usual_name(&schedule.when));
        let mut slide = if is_estate(report) && self.of.is_none() && (when.is_none() || is_only) {
            let mut slide = self.estate_slide(&headline, &applications, about);
            // In a deck, this slide follows the summary, whose title counts all misses together.
            let of_times = (is_only || is_by_site).then(|| tally(report, &entries));
            if let Some(finding) = estate::lateness(headline.counts, &applications).or(of_times) {
                slide.set_title(self.estate_title(&headline, &applications, &finding));
                slide
                    .subtitle
                    .extend((headline.counts.at_risk > 0).then(|| format!("{} at risk", headline.counts.at_risk)));
            }
            if !is_only && headline.sites.is_empty() {
                slide.subtitle.push(occasion);
            }
            slide
        } else {
            self.slide(format!("{}, {}", capitalized(&occasion), tally(report, &entries)), about)
        };
        slide.legend = legend();
        if entries.iter().any(|entry| entry.application.state == ApplicationState::Amber) {
            slide.notes.push("amber results rest on unconfirmed values".into());
        }
        if entries.iter().any(|entry| entry.application.is_late() && !entry.is_late()) {
            slide.notes.push("mean times; verdicts are on random trials of all covered failures".into());
        }
        let rows = Vec::from_iter(entries.iter().map(|entry| entry.row(report, &applications)));
        let longest = longest(&entries[..entries.len().min(ROWS)]);
        Rows { longest, ..Rows::new(rows, Unit::Seconds) }.render(&slide, self.format)
    }

    /// Draws the recovery from a failure that no objective covers, without the marks and colors of the verdicts.
    fn uncovered_recovery(
        &self,
        schedule: &Schedule,
        entries: &[Entry],
        applications: &[Application],
    ) -> Result<Vec<u8>, String> {
        let report = self.report;
        let occasion = capitalized(&names::occasion(report, &schedule.when));
        let mut slide = self.slide(format!("{occasion}, {}", tally(report, entries)), "Recovery time");
        slide.legend = legend();
        if let Some(clause) = not_covered(report) {
            slide.alert(clause.into(), OCHER);
        }
        let mut rows = Vec::new();
        for entry in entries {
            let bar = Bar { color: None, ..entry.bar(report, applications) };
            rows.push(Row::new(names::plain(report, entry.application.label()), bar));
        }
        Rows::new(rows, Unit::Seconds).render(&slide, self.format)
    }

    /// Whether `recovery` is the chart with which this result begins.
    #[doc(hidden)]
    pub fn begins_with_recovery(&self) -> bool {
        is_estate(self.report) && schedule(self.report, &applications(self.report), None).is_ok()
    }
}

fn legend() -> Vec<(RGBColor, String)> {
    PARTS.iter().map(|(_, color, name)| (*color, (*name).into())).collect()
}

/// Whether some objective judges the failure of a schedule.
fn is_covered(report: &Report, schedule: &Schedule) -> bool {
    let usual = report.usual_name(&schedule.when);
    let mut judged = report.objectives.iter().flat_map(|objective| &objective.failures);
    schedule.services.iter().any(|recovery| recovery.objective.is_some())
        || judged.any(|failure| failure.id.usual_name() == usual)
}

fn schedule<'a>(report: &'a Report, applications: &[Application], when: Option<&str>) -> Result<&'a Schedule, String> {
    let drawable = |name: &str| report.schedule(name).filter(|schedule| !schedule.services.is_empty());
    let shows_miss = |name: &str| {
        let Some(schedule) = drawable(name) else { return false };
        entries(report, applications, &|_| schedule).iter().any(|entry| entry.misses_here)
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

/// The interrupted applications, and all of an estate: red before amber and green, misses and then endless
/// outages first, and then by tier and by how late.
fn entries<'a>(
    report: &'a Report,
    applications: &'a [Application],
    schedule_of: &dyn Fn(&Application) -> &'a Schedule,
) -> Vec<Entry<'a>> {
    let shows_all = is_estate(report);
    let mut all = Vec::new();
    for application in applications {
        let schedule = schedule_of(application);
        let failure = report.usual_name(&schedule.when);
        let position = schedule
            .services
            .iter()
            .rposition(|one| [&one.service, without_place(&one.service)].contains(&&*application.name));
        if position.is_none() && !shows_all {
            continue;
        }
        // The schedule has only the wait of an untested application for what it needs.
        let is_untested = application.rto.as_ref().is_some_and(|rto| rto.value.is_none());
        let recovery = if is_untested { None } else { position.map(|at| &schedule.services[at]) };
        let name = recovery.and_then(|recovery| recovery.objective.as_ref());
        let objective = report.objectives.iter().find(|objective| name == Some(&objective.name));
        let mut entry = Entry { application, recovery, objective, misses_here: false, failure };
        let decides = application.main_wait.as_ref().is_some_and(|wait| wait.when == schedule.when);
        entry.misses_here = application.is_late() && (decides || entry.is_late());
        let used = entry.back_after().zip(entry.deadline()).map_or(0.0, |(back, deadline)| share_of(back, deadline));
        let group =
            (application.state, application.verdict != Some(Held::Missed), entry.back_after() != Some(f64::INFINITY));
        all.push(((group, application.tier.unwrap_or(u32::MAX), Reverse(used.to_bits())), entry));
    }
    all.sort_by_key(|(order, _)| *order);
    all.into_iter().map(|(_, entry)| entry).collect()
}

impl Entry<'_> {
    /// (start, end, activity). A wait for the end of the failure itself, such as a site's outage, is drawn as a repair.
    fn parts(&self) -> Vec<(f64, f64, Activity)> {
        let Some(recovery) = self.recovery else { return Vec::new() };
        let mut parts = recovery.stages.clone();
        if recovery.waited_for.as_deref() == Some(self.failure) {
            let waits = parts.iter_mut().filter(|stage| stage.2 == Activity::Dependency);
            if let Some(longest) = waits.max_by(|a, b| (a.1 - a.0).total_cmp(&(b.1 - b.0))) {
                longest.2 = Activity::Repair;
            }
        }
        parts
    }

    fn back_after(&self) -> Option<f64> {
        self.recovery.map(|recovery| recovery.to)
    }

    fn limit(&self) -> Option<f64> {
        if self.recovery.is_some() { Some(self.objective?.limit) } else { self.application.rto.as_ref()?.limit }
    }

    fn deadline(&self) -> Option<f64> {
        Some(self.recovery?.from + self.objective?.limit)
    }

    /// In the trial that is drawn.
    fn is_late(&self) -> bool {
        self.back_after().zip(self.deadline()).is_some_and(|(back, deadline)| back > deadline)
    }

    /// Without a `tier`, the services of one objective belong together.
    fn tier(&self) -> String {
        match (self.application.tier, self.objective) {
            (None, Some(objective)) => objective_entry(&objective.name).into(),
            (tier, _) => tier_name(tier),
        }
    }

    fn tier_title(&self, all: &[Application]) -> String {
        if self.application.tier.is_some() { tier_title(all, self.application.tier) } else { self.tier() }
    }

    fn time_text(&self) -> String {
        match (self.back_after(), &self.application.rto) {
            (Some(f64::INFINITY), _) => "never back".into(),
            (Some(seconds), _) => hours_beside(seconds, self.deadline().unwrap_or(f64::INFINITY)),
            (None, Some(rto)) if rto.value.is_some() => "stays up".into(),
            (None, _) => "not judged".into(),
        }
    }

    fn bar(&self, report: &Report, all: &[Application]) -> Bar {
        let mut bar = Bar { value: self.time_text(), limit: self.deadline(), ..Bar::default() };
        let parts = self.parts();
        // Adjacent bars of one color would show a seam.
        for run in parts.chunk_by(|a, b| a.2 == b.2 && a.1 == b.0) {
            let (_, color, _) = PARTS.iter().find(|(part, ..)| *part == run[0].2).expect("each activity has a color");
            bar.parts.push(Part::new(run[0].0, run[run.len() - 1].1, *color));
        }
        if self.back_after() == Some(f64::INFINITY) {
            // The loss of all data follows the bar, and is reason enough.
            let has_lost_data = self.application.rpo.as_ref().is_some_and(|rpo| rpo.value == Some(f64::INFINITY));
            let label = estate::obstacle(report, self.application, all).filter(|_| !has_lost_data).unwrap_or_default();
            bar.parts = vec![Part { label, ..Part::new(0.0, f64::INFINITY, VIOLET) }];
        }
        bar.color = Some(estate::color(self.application.state));
        bar
    }

    /// With each target that it misses.
    fn row(&self, report: &Report, all: &[Application]) -> Row {
        let application = self.application;
        let mut verdicts = Vec::new();
        if let Some((rto, limit)) = application.rto.as_ref().zip(self.limit()) {
            let elsewhere = if application.is_late() && !self.misses_here { " in another failure" } else { "" };
            let start = self.recovery.map(|recovery| recovery.from).filter(|from| *from > 0.0);
            let start = start.map_or_default(|from| format!(" from {}", hours(from)));
            // A red bar that passes its mark needs no verb.
            let verb = if self.is_late() && application.counts_as_late() { "target" } else { estate::verb(rto) };
            // All these words take the color of the application, which is no color for a target that it meets.
            if application.is_late() || rto.verdict == Held::Untested || !application.loses_too_much() {
                verdicts.push(format!("{verb} {}{start}{elsewhere}", hours(limit)));
            }
        }
        verdicts.extend(application.rpo.as_ref().filter(|_| application.loses_too_much()).map(estate::loss));
        if application.has_failed_test() {
            verdicts.push("failed its test".into());
        }
        let has_plain_value = application.loses_too_much() && !application.is_late();
        let bar = Bar { verdict: verdicts.join("; "), has_plain_value, ..self.bar(report, all) };
        Row { verdict: estate::concern(application), ..Row::new(names::plain(report, application.label()), bar) }
    }
}

/// What a failure does to these entries.
fn tally(report: &Report, entries: &[Entry]) -> String {
    let all = plural(entries.len(), if is_list(report) { "application" } else { "service" });
    let late = entries.iter().filter(|entry| entry.misses_here && entry.application.counts_as_late()).count();
    let at_risk = entries.iter().filter(|entry| entry.misses_here).count() - late;
    let last = entries.iter().filter_map(Entry::back_after).fold(0.0, f64::max);
    match (late, at_risk) {
        (0, 0) if last.is_infinite() => format!("not all of {all} recover"),
        (0, 0) if entries.len() == 1 => format!("{} is back after {}", entries[0].application.label(), hours(last)),
        (0, 0) => format!("the last of {all} is back after {}", hours(last)),
        (0, _) => format!("{at_risk} of {all} may be late"),
        (1, _) => format!("1 of {all} is late"),
        _ => format!("{late} of {all} are late"),
    }
}

/// A recovery far beyond those of most named entries would squeeze their bars, and is broken.
fn longest(named: &[Entry]) -> f64 {
    /// So many times the middle one of their recoveries and deadlines.
    const SPAN: f64 = 4.0;
    let mut ends = Vec::from_iter(named.iter().filter_map(|entry| Some(entry.back_after()?.max(entry.deadline()?))));
    ends.retain(|end| end.is_normal());
    ends.sort_by(f64::total_cmp);
    ends.get(ends.len() / 2).map_or(f64::INFINITY, |middle| SPAN * middle)
}
