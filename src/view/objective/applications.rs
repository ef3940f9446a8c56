//! Builds the table of applications, with which every view of an estate begins. An estate is a design with many
//! applications, each of which has its own targets: an RTO and an RPO.
//!
//! An application is "amber" if its pass or its miss is not certain. Its [`Reservation`] gives the reason.

use crate::format::block::{Detail, REST};
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_core::seconds::DAY;
use hadr_results::estate::{
    Application, ApplicationState, BYLINE, FAILED_TEST, Headline, Reservation, TEST_DETAILS, TargetResult,
};
use hadr_results::failure::label::site;
use hadr_results::{Held, Report};
use std::collections::{BTreeMap, BTreeSet};

/// The number of rows that fill a screen. To keep to it, only applications that pass or have no target are left out.
pub(crate) const SCREEN_ROWS: usize = 30;
/// The most applications or sites in a sentence.
pub(crate) const NAMED: usize = 4;
/// The index of the column of tiers, which a narrow table drops after that of the main wait.
const TIER_COLUMN: usize = 2;
/// On a screen, a time of at least this many days is given in days, and a shorter one in hours.
const LEAST_DAYS: f64 = 4.0;
/// The index of the column of disasters, which becomes a note if a narrow table has no room for it.
const SITE_COLUMN: usize = 8;
/// The index of the column "main wait", which a narrow table drops first.
const WAIT_COLUMN: usize = 9;
/// The headings of a recovery time and its target, of a data loss and its target, and of the main wait, in every view.
pub(crate) const HEADINGS: [&str; 5] = ["back after", "RTO", "data lost", "RPO", "main wait"];
/// The heading of the loss of money.
pub(crate) const COST_HEADING: &str = "cost";
/// The heading of the site whose destruction is worst.
pub(crate) const SITE_HEADING: &str = "worst site";

/// The applications that have a row in a table, and those that are only counted.
pub(crate) struct ShownApplications<'a> {
    pub shown: &'a [Application],
    pub others: &'a [Application],
}

/// Returns the table of applications. [`split`] chooses those that get one of its `rows`.
pub(crate) fn table(applications: &[Application], headline: &Headline, rows: usize, detail: Detail) -> Table {
    let [recovery, rto, loss, rpo, wait] = HEADINGS;
    let [recovery, loss] = if detail.is_screen() { ["recovery", "loss"] } else { [recovery, loss] };
    let site = if detail.is_screen() { "disaster" } else { SITE_HEADING };
    let head = ["", "APPLICATIONS", "tier", recovery, rto, loss, rpo, COST_HEADING, site, wait];
    let mut table = Table::text(&head).with_figures(TIER_COLUMN..8);
    let ShownApplications { shown, others } = split(applications, rows);
    for application in shown {
        let (word, ink) = status(application);
        let tier = application.tier.map_or_default(|tier| tier.to_string());
        let mut cells = vec![Cell::new(word, ink), Cell::from(application.label()), Cell::from(tier)];
        cells.extend(figures(application.rto.as_ref(), application.recovery_time, application.rto_texts(), detail));
        let data_loss = application.rpo.as_ref().and_then(|rpo| rpo.value);
        cells.extend(figures(application.rpo.as_ref(), data_loss, application.rpo_texts(), detail));
        cells.extend([cost(application, headline), application.site.clone().unwrap_or_default()].map(Cell::from));
        cells.push(main_wait(application).into());
        table.row(cells);
    }
    if !others.is_empty() {
        table.note(&format!("… {}: {REST}", omitted(others)));
    }
    for line in legend(applications).into_iter().chain(how_counted(applications)) {
        table.note(&line);
    }
    let mut table = table.narrowed(detail.width(), &[WAIT_COLUMN, TIER_COLUMN]);
    if !table.is_one_band(detail.width()) {
        table.clear(SITE_COLUMN);
        if let Some(note) = worst_sites(shown) {
            table.note(&note);
        }
    }
    table
}

/// Names the worst site of the applications, in place of its column. Returns `None` if only one site is lost.
fn worst_sites(applications: &[Application]) -> Option<String> {
    let mut by_site: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for application in applications {
        if let Some(site) = &application.site {
            by_site.entry(site).or_default().push(application.label());
        }
    }
    let clauses = Vec::from_iter(by_site.iter().map(|(site, names)| format!("{site} for {}", some_of(names, NAMED))));
    (!clauses.is_empty()).then(|| one_line(&format!("The worst disaster is in {}.", clauses.join("; in "))))
}

/// Explains the counts in the headline where they differ from what the rows suggest. Returns `None` if they do not.
fn how_counted(applications: &[Application]) -> Option<String> {
    let late = Vec::from_iter(applications.iter().filter(|application| application.counts_as_late()));
    let amber = late.iter().filter(|application| application.state == ApplicationState::Amber).count();
    let losing = late.iter().filter(|application| application.counts_as_losing()).count();
    let mut clauses = Vec::new();
    if amber > 0 {
        clauses.push(format!("{} as late", plural(amber, "amber row")));
    }
    if losing > 0 {
        clauses.push(format!("{} as both late and losing data", plural(losing, "row")));
    }
    (!clauses.is_empty()).then(|| format!("The headline counts {}.", clauses.join(", and ")))
}

/// Returns the table of the applications' `details`, or `None` if they have none.
pub(crate) fn details(applications: &[Application], rows: usize) -> Option<Table> {
    let keys = detail_keys(applications);
    let headers = Vec::from_iter(keys.iter().map(|key| key.replace('_', " ")));
    let mut table = Table::text(&Vec::from_iter(["DETAILS"].into_iter().chain(headers.iter().map(String::as_str))));
    for application in split(applications, rows).shown.iter().filter(|application| !application.details.is_empty()) {
        let texts = keys.iter().map(|key| application.detail(key));
        table.row([application.label().to_owned()].into_iter().chain(texts).map(Cell::from).collect());
    }
    if keys.contains(&"availability_target") {
        table.note("No availability target among these is judged.");
    }
    (!keys.is_empty()).then_some(table)
}

/// Returns the keys of [`Application::detail`] that any application has. The ID, the owner and the last test come
/// first.
pub(crate) fn detail_keys(applications: &[Application]) -> Vec<&str> {
    let mut keys = Vec::from(BYLINE);
    keys.retain(|key| applications.iter().any(|application| !application.detail(key).is_empty()));
    let stated: BTreeSet<&str> =
        applications.iter().flat_map(|application| application.details.keys()).map(String::as_str).collect();
    keys.extend(stated.into_iter().filter(|key| {
        !BYLINE.contains(key) && !TEST_DETAILS.contains(key) && !["tier_name", FAILED_TEST].contains(key)
    }));
    keys
}

/// Chooses the applications that get a row: the first `rows`, but at least all that need attention.
pub(crate) fn split(applications: &[Application], rows: usize) -> ShownApplications<'_> {
    // The applications that have a target and do not pass are sorted first.
    let needing_attention =
        applications.partition_point(|application| application.verdict.is_some() && !application.passes());
    let count = rows.max(needing_attention);
    // A single application is not left out, since the line that counts it would take as much room.
    let count = if applications.len().saturating_sub(count) > 1 { count } else { applications.len() };
    let (shown, others) = applications.split_at(count);
    ShownApplications { shown, others }
}

/// Counts the applications that [`split`] leaves out: `12 more that pass`.
pub(crate) fn omitted(others: &[Application]) -> String {
    let state = match others.iter().filter(|application| application.verdict.is_some()).count() {
        0 => "have no target",
        passes if passes == others.len() => "pass",
        _ => "pass or have no target",
    };
    match others.iter().filter(|application| application.state == ApplicationState::Amber).count() {
        0 => format!("{} more that {state}", others.len()),
        amber => format!("{} more that {state}, {amber} of them unproven", others.len()),
    }
}

/// Returns the word for an application's verdict and state, and their color. The word is empty without a target.
pub(crate) fn status(application: &Application) -> (&'static str, Ink) {
    if application.is_likely_miss() {
        return ("FAIL?", Ink::Doubtful);
    }
    application.verdict.map_or_default(|held| word(held, application.state))
}

pub(crate) fn word(verdict: Held, state: ApplicationState) -> (&'static str, Ink) {
    let (word, ink) = terms::application_verdict(verdict);
    match (verdict, state) {
        (Held::Missed, ApplicationState::Amber) => ("AT RISK", Ink::Doubtful),
        (Held::Untested, _) => (word, Ink::Faint),
        _ => (word, ink),
    }
}

/// Completes a sentence that begins with an amber application.
pub(crate) fn reason(reservation: &Reservation) -> String {
    match reservation {
        Reservation::UnconfirmedMiss => "misses a target if the list is read correctly".into(),
        Reservation::UnconfirmedPass => "passes if the list is read correctly".into(),
        Reservation::Question => "misses a target, unless an open question changes that".into(),
        Reservation::Guesses => "misses a target only with hadr's guesses".into(),
        Reservation::Queue { team } => one_line(&format!("is late only waiting for {team}")),
        Reservation::FailedTest => "passes, but failed its last test".into(),
        Reservation::Doubt => "passes, but has a questioned cell".into(),
        Reservation::GuessedWork => "passes with a guessed time to recover".into(),
        Reservation::GuessedLoss => "passes with a guessed backup interval or lag".into(),
        Reservation::Requirement => "passes only if a required time is achieved".into(),
        Reservation::ShorterWork => "passes, but is late if other work ends sooner and nobody is kept free".into(),
        Reservation::UnlistedDependency => "passes, but needs something that has no row".into(),
        Reservation::Dependency => {
            "passes, but needs an application that rests on a question, a guess or a failed test".into()
        }
        Reservation::Unread => "passes, unless what is not read changes that".into(),
        Reservation::Inconclusive => "has an open question, or is too close to a target to tell".into(),
    }
}

/// Returns a line for each reason why applications are amber, with their names.
pub(crate) fn legend(applications: &[Application]) -> Vec<String> {
    let mut by_reason: BTreeMap<&Reservation, Vec<&Application>> = BTreeMap::new();
    for application in applications {
        if let Some(reservation) = &application.reservation {
            by_reason.entry(reservation).or_default().push(application);
        }
    }
    let mut lines = Vec::new();
    for (reservation, amber) in by_reason {
        let (word, _) = status(amber[0]);
        let names = some_of(amber.iter().map(|application| application.label()), NAMED);
        lines.push(one_line(&format!("{word} (amber) {}: {names}.", reason(reservation))));
    }
    lines
}

/// Returns the conditions of an application's verdict, for a row that may be copied without its table. A conditional
/// pass lists all `requirements` of the estate, since any shortened recovery can free people for this application.
pub(crate) fn conditions(application: &Application, requirements: &[String]) -> String {
    let mut sentences = Vec::new();
    if application.targets().any(|target| target.passes() && target.is_conditional) {
        sentences.extend(requirements.iter().map(String::as_str));
    }
    let reservation = application.reservation.as_ref().map(|reservation| format!("It {}.", reason(reservation)));
    let doubt = application.is_conditional.then_some("The verdict may rest on unconfirmed values.");
    sentences.extend(reservation.as_deref().or(doubt));
    sentences.join(" ")
}

pub(crate) fn main_wait(application: &Application) -> &str {
    application.main_wait.as_ref().map_or("", |wait| &wait.text)
}

/// Formats the money that an application loses. It is empty without a loss per hour.
pub(crate) fn cost(application: &Application, headline: &Headline) -> String {
    application.loss.map_or_default(|loss| headline.money(loss))
}

/// Returns the color of a figure, which is plain unless its target does not pass.
pub(crate) fn figure_ink(target: Option<&TargetResult>) -> Ink {
    let Some(target) = target.filter(|target| !target.passes()) else { return Ink::Plain };
    let (_, ink) = word(target.verdict, target.state);
    ink
}

/// Returns the cells of a result and of its limit. A screen has room only for `4 h 15` or `7.7 days`, and for a dash in
/// place of an untested figure.
fn figures(
    target: Option<&TargetResult>,
    seconds: Option<f64>,
    [limit, result]: [String; 2],
    detail: Detail,
) -> [Cell; 2] {
    let is_untested = target.is_some_and(|target| target.value.is_none());
    let mark = if target.is_some_and(|target| target.is_questioned) { "?" } else { "" };
    let days = seconds.map(|seconds| seconds / DAY).filter(|days| (LEAST_DAYS..f64::INFINITY).contains(days));
    let result = if is_untested {
        if detail.is_screen() { "-".into() } else { result }
    } else if let Some(days) = days
        && detail.is_screen()
    {
        // The days are rounded up, so that a miss cannot look equal to its limit.
        format!("{} days{mark}", (10.0 * days - 1e-6).ceil() / 10.0)
    } else {
        shortened(result.trim_end_matches(mark), detail) + mark
    };
    [Cell::new(result, figure_ink(target)), shortened(&limit, detail).into()]
}

/// Shortens `4 h 5 min` to `4 h 05` on a screen.
fn shortened(time: &str, detail: Detail) -> String {
    match time.split(' ').collect::<Vec<_>>()[..] {
        [hours, "h", minutes, "min"] if detail.is_screen() => format!("{hours} h {minutes:0>2}"),
        _ => time.to_owned(),
    }
}

/// Lists the titles of sites with their keys, which events and the names of pools use: `Sites: Leeds (prod), Reading
/// (dr)`. Returns `None` if no site has a title.
pub(crate) fn sites(report: &Report) -> Option<String> {
    let keys = report.topology.iter().flat_map(|topology| &topology.sites).map(|site| site.name.as_str());
    let titled: Vec<String> =
        keys.filter(|key| site(report, key) != *key).map(|key| format!("{} ({key})", site(report, key))).collect();
    (!titled.is_empty()).then(|| one_line(&format!("Sites: {}", some_of(titled, NAMED))))
}
