//! The findings of the charts of annual downtime.

use super::bars;
use super::entry::{Cause, Entry, counted, scope};
use crate::chart::contender::Contender;
use crate::chart::slide::Slide;
use crate::chart::subject::open_misses;
use crate::chart::{names, palette};
use crate::designs::scorecards::cost;
use crate::format::terms::{self, capitalized};
use hadr_core::value::Share;
use hadr_results::estate::is_list;
use hadr_results::{FULL_SERVICE, Held, Report};

/// Sets the title for the rows of one design, of which `worst` matters most.
pub(super) fn of_design(report: &Report, entries: &[Entry], worst: &Entry, slide: &mut Slide) {
    let of = whose(report, entries, worst);
    let availability = worst.availability();
    let finding = match (worst.verdict().zip(worst.limit()), worst.downtime()) {
        _ if let Some(misses) = worst.objective.as_ref().and_then(|one| open_misses(report, one)) => {
            format!("{}, although the mean availability{of} is {availability}", capitalized(&misses))
        }
        (Some((held, limit)), _) => {
            let verb = slide.verb(held, worst.is_conditional);
            format!("Availability{of} is {availability}, which {verb} the target of {}", Share(1.0 - limit))
        }
        (None, Some(time)) if worst.feature() == Some(FULL_SERVICE) => {
            format!("Availability{of} is {availability}: {time} a year {}", terms::feature(FULL_SERVICE))
        }
        (None, Some(downtime)) => format!("Availability{of} is {availability}: {downtime} of downtime a year"),
        (None, None) => format!("Availability{of} is {availability}"),
    };
    slide.set_title(finding);
    let others = Vec::from_iter(entries.iter().skip(1).filter_map(Entry::verdict));
    match others.iter().filter(|held| **held == Held::Missed).count() {
        0 => false,
        1 => slide.extend_title("1 more misses"),
        missed => slide.extend_title(&format!("{missed} more miss")),
    };
    if entries.len() > 1 && worst.verdict() == Some(Held::Met) {
        of_passes(report, entries, slide);
    }
}

/// Continues the title on the design `own` with what the others achieve.
pub(super) fn add_alternatives(entries: &[Entry], own: &Entry, slide: &mut Slide) {
    let others = Vec::from_iter(entries.iter().filter(|entry| entry.name != own.name));
    if others.iter().any(|other| other.limit() != own.limit()) {
        return;
    }
    let with = |held| Vec::from_iter(others.iter().copied().filter(move |other| other.verdict() == Some(held)));
    let passing = with(Held::Met);
    let verb = slide.verb(Held::Met, passing.iter().any(|entry| entry.is_conditional));
    let best = others.iter().min_by(|a, b| a.figure.value.total_cmp(&b.figure.value));
    let is_same = |other: &&Entry| other.availability() == own.availability() && other.downtime() == own.downtime();
    let clause = match (own.verdict(), &passing[..], best) {
        (.., None) => return,
        (Some(Held::Met), ..) if others.iter().all(is_same) => "no alternative changes it".into(),
        (Some(Held::Met), ..) => return,
        (_, [only], _) => format!("{} {verb} it", quoted(only)),
        (_, all, _) if all.len() == others.len() => format!("every alternative {verb} it"),
        (_, [_, ..], _) => format!("each of {} alternatives {verb} it", passing.len()),
        _ if with(Held::Missed).len() == others.len() => "no alternative meets it".into(),
        (.., Some(best)) if best.figure.extent()[2] < own.figure.extent()[1] => {
            format!("{} reaches {}", quoted(best), best.availability())
        }
        _ => return,
    };
    slide.set_title(format!("{}; {clause}", slide.title));
}

/// What follows "availability" to tell an entry from the others: ` of “pay” for staff (in service hours)`.
fn whose(report: &Report, entries: &[Entry], entry: &Entry) -> String {
    if entries.len() > 1 && is_list(report) {
        return format!(" of {}", entry.name);
    }
    let id = &entry.figure.id;
    let mut text = match entry.feature() {
        Some(FULL_SERVICE) => format!(" of {FULL_SERVICE}"),
        feature => feature.map_or_default(|feature| format!(" of “{feature}”")),
    };
    let has_peers = entries.iter().any(|other| other.feature() == entry.feature() && other.figure.id.of != id.of);
    if let Some(group) = id.of.as_ref().filter(|_| has_peers || entry.is_chosen_group) {
        text += &format!(" for {}", names::plain(report, &report.titled(group)));
    }
    let counted = counted(&id.measure);
    if !counted.is_empty() {
        text += &format!(" ({})", counted.join(", "));
    }
    text
}

/// The name of a row as a noun. "Down or degraded" names the downtime, and not what is available.
fn subject(report: &Report, entries: &[Entry], entry: &Entry) -> String {
    if entry.feature() != Some(FULL_SERVICE) {
        return entry.name.clone();
    }
    let id = &entry.figure.id;
    let group = id.of.as_ref().filter(|_| entries.iter().any(|other| other.figure.id.of != id.of));
    let group = group.map_or_default(|group| format!(" for {}", report.titled(group)));
    format!("{FULL_SERVICE}{group}{}", scope(&id.measure))
}

/// Sets the title for rows whose targets are all met. It must not hide a row without a target that has more downtime.
fn of_passes(report: &Report, entries: &[Entry], slide: &mut Slide) {
    let name = |entry: &Entry| subject(report, entries, entry);
    let passing = Vec::from_iter(entries.iter().filter(|entry| entry.verdict().is_some()));
    let is_conditional = passing.iter().any(|entry| entry.is_conditional);
    let verb = slide.verb(Held::Met, is_conditional);
    let mark = if is_conditional { "*" } else { "" };
    // "Their targets" would seem to include those that are missed.
    let are_all_met = report.objectives.iter().all(|objective| objective.verdict == Held::Met);
    let targets = if are_all_met { "targets" } else { "availability targets" };
    let mut title = match passing[..] {
        [only] => format!("Availability{} {verb} its target", whose(report, entries, only)),
        [one, other] => capitalized(&format!("{} and {} meet{mark} their {targets}", name(one), name(other))),
        _ => format!("All {} availabilities with a target meet{mark} it", passing.len()),
    };
    let worst = entries.iter().min_by(|a, b| b.figure.value.total_cmp(&a.figure.value));
    if let Some(worst) = worst.filter(|worst| worst.verdict().is_none()) {
        let counts_all = |entry: &Entry| counted(&entry.figure.id.measure).is_empty();
        let is_wider = counts_all(worst) && !passing.iter().any(|entry| counts_all(entry));
        title += if is_wider { "; over all hours, " } else { "; " };
        title += &match worst.downtime() {
            Some(downtime) => format!("downtime of {} is {downtime} a year", name(worst)),
            None => format!("that of {} is {}", name(worst), worst.availability()),
        };
    }
    slide.set_title(title);
}

/// Sets the title for a row of each design.
pub(super) fn of_peers(designs: &[Contender], entries: &[Entry], slide: &mut Slide) {
    if slide.has_own_title {
        return;
    }
    let mut ranked = Vec::from_iter(entries);
    ranked.sort_by(|a, b| a.figure.value.total_cmp(&b.figure.value));
    let [best, worst] = [ranked[0], ranked[ranked.len() - 1]];
    let Some(limit) = entries.iter().find_map(Entry::limit) else {
        let is_ahead = ranked[1..].iter().all(|other| best.figure.extent()[2] < other.figure.extent()[1]);
        let [highest, lowest] = [best, worst].map(Entry::availability);
        slide.title = if highest == lowest {
            format!("Availability is {highest} in every design")
        } else if is_ahead {
            format!("{} is the most available, at {highest}", quoted(best))
        } else {
            format!("Availability ranges from {lowest} to {highest}")
        };
        return;
    };
    let is_shared = entries.iter().all(|entry| entry.limit().is_none_or(|own| own == limit));
    let target = |own: &str| if is_shared { Share(1.0 - limit).to_string() } else { format!("{own} target") };
    let with = |held| Vec::from_iter(entries.iter().filter(move |entry| entry.verdict() == Some(held)));
    let (passing, open) = (with(Held::Met), with(Held::Undecided).len());
    slide.title = match passing[..] {
        [] if open > 0 => format!("No design is shown to meet {}", target("its")),
        [] => format!("No design meets {}", target("its")),
        [only] if open == 0 => format!("Only {} meets {}", quoted(only), target("its")),
        [only] => format!("{} meets {}", quoted(only), target("its")),
        _ if passing.len() == entries.len() => format!("Every design meets {}", target("its")),
        _ => format!("{} of {} designs meet {}", passing.len(), entries.len(), target("their")),
    };
    let clause = match passing[..] {
        _ if open > 0 => Some(format!("{open} may miss it")),
        [] => Some(format!("the best reaches {}", best.availability())),
        [only] => extra_cost(designs, only),
        _ => passing.iter().find(|entry| entry.is_bold).map(|best| format!("{} is enough", quoted(best))),
    };
    if let Some(clause) = clause {
        slide.extend_title(&clause);
    }
}

/// What the only design that meets the target costs beyond the next cheaper one.
fn extra_cost(designs: &[Contender], only: &Entry) -> Option<String> {
    let own = cost(&designs.iter().find(|design| design.title == only.name)?.card)?;
    let others = designs.iter().filter_map(|design| cost(&design.card));
    let cheaper = others.filter(|other| other.currency == own.currency && other.total() < own.total());
    let next = cheaper.max_by(|a, b| a.total().total_cmp(&b.total()))?;
    Some(format!("it costs {} a year more", own.difference_text(next)))
}

fn quoted(entry: &Entry) -> String {
    format!("“{}”", entry.name)
}

pub(super) fn of_causes(worst: &Entry, first: Option<&Cause>) -> String {
    let total = terms::amount(&worst.figure);
    let Some(cause) = first else {
        return if worst.figure.value > 0.0 {
            format!("Downtime is {total} a year")
        } else {
            "No downtime was observed".into()
        };
    };
    let part = bars::amount(worst, cause.share);
    let downtime = if worst.feature() == Some(FULL_SERVICE) { "down or degraded time" } else { "downtime" };
    capitalized(&match &worst.figure.id.measure.feature {
        Some(feature) => {
            format!("{} “{feature}” for {part} a year", cause.name.with_verb(["stops", "stop"]))
        }
        None if part == total => format!("{} {part} of {downtime} a year", cause.name.with_verb(["causes", "cause"])),
        None => format!("{} {part} of the {total} of {downtime} a year", cause.name.with_verb(["causes", "cause"])),
    })
}

/// For a chart whose marks have no verdicts.
pub(super) fn alert_unmet(report: &Report, entries: &[Entry], entry: &Entry, slide: &mut Slide) {
    let Some((held, limit)) = entry.verdict().zip(entry.limit()) else { return };
    let subject = match entries {
        [_] => "the total".into(),
        _ => format!("the availability{}", whose(report, entries, entry)),
    };
    let verb = slide.verb(held, entry.is_conditional);
    let text = format!("{subject} {verb} {}, which allows {}", Share(1.0 - limit), entry.time(limit));
    slide.alert(text, palette::of_verdict(Some(held)));
}
