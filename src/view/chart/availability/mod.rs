//! The availability of a design and of its variants, against their targets.

mod applications;
mod entries;
mod picture;

use super::conditions::verdict_word;
use super::contender::{Contender, cards, headline, passing, range_of, shortlist};
use super::request::Chart;
use super::rows;
use super::slide::Slide;
use super::subject::NO_YEAR;
use crate::annual::year::by_feature;
use crate::format::terms;
use entries::{Entry, Role};
use hadr_core::phrase::{cut, some_of};
use hadr_results::comparison::series::Series;
use hadr_results::{Held, Metric, Report, Scorecard, Verdict};
use std::cmp::Reverse;

impl Chart<'_> {
    /// The worst user group of each feature, with the compared designs. With `full`, all groups and features of this
    /// design. Otherwise, it is the share of periods that miss a target, if an objective on that decides.
    pub fn availability(&self, full: bool) -> Result<Vec<u8>, String> {
        if !full && let Some(picture) = self.agreements() {
            return picture;
        }
        let report = self.report;
        match &report.comparison {
            Some(comparison) if !full => self.worst_groups(Contender::all(comparison), comparison.matters),
            None if !full && self.of.is_none() && by_feature(report).is_some() => {
                self.worst_groups(vec![Contender::new("", &[], Scorecard::of(report), false)], 0.0)
            }
            _ => self.all_groups(),
        }
    }

    fn all_groups(&self) -> Result<Vec<u8>, String> {
        if let Some(picture) = self.of_applications() {
            return picture;
        }
        let mut entries = entries::of_groups(self.report);
        if self.of.is_some() && !entries.is_empty() {
            let error = self.unknown(entries.iter().flat_map(Entry::names));
            entries.retain(|entry| entry.names().any(|name| self.is_of(name)));
            if entries.is_empty() {
                return Err(error);
            }
        }
        let hidden = keep_worst(&mut entries);
        let (subject, title) = self.availability_title(&entries).ok_or(NO_YEAR)?;
        let mut slide = self.availability_slide(title, "Availability per user", subject);
        slide.omit_judged("row", hidden);
        slide.notes.extend(self.contract_note());
        picture::render(self, slide, &entries)
    }

    /// `matters` is the least difference between designs, in seconds per year.
    fn worst_groups(&self, all: Vec<Contender>, matters: f64) -> Result<Vec<u8>, String> {
        let report = self.report;
        let count = all.len();
        let recommendation = all.iter().find(|design| design.is_best).map(|best| best.title.clone());
        let recommendation = recommendation.map(|best| (best, headline(&all, &[], |design| design.title.clone())));
        let designs = shortlist(all, rows::MOST);
        let own = own_design(report, &designs);
        let name = &designs[own].title;
        let all_series = self.select(Series::downtime(&cards(&designs), None), &cards(&designs))?;
        let (mut entries, selection) = entries::of_designs(report, &designs, own, &all_series, matters);
        let hidden = keep_worst(&mut entries);
        let first = entries.first().ok_or(NO_YEAR)?;

        // No design of a sweep is more the user's than another.
        let is_one_of_peers = count > 1 && own == 0 && !terms::is_baseline(name);
        let (subject, title) = match self.availability_title(&entries) {
            Some(titled) if !is_one_of_peers => titled,
            Some((subject, title)) if all_series.len() > 1 => (subject, format!("{}: {title}", cut(name, 30))),
            _ => (first, tally(&all_series[0])),
        };
        let about = match &all_series[..] {
            [only] if only.measure.only.is_some() || count > 1 => format!("Availability ({})", entries::name(only)),
            _ => "Availability".into(),
        };
        let downtime = report.downtime();
        let has_groups = downtime.iter().any(|figure| figure.id.of != downtime[0].id.of);
        let is_worst = has_groups && all_series.iter().any(|series| series.measure.only.is_none());
        let whose = if is_worst { "for the worst user group" } else { "per user" };
        let mut slide = self.availability_slide(title, &format!("{} {whose}", cut(&about, 50)), subject);
        slide.omit(count - designs.len());
        slide.omit_judged("row", hidden);
        slide.notes.extend(selection.map(String::from));
        slide.notes.extend(recommendation.filter(|(best, _)| best != name).map(|(_, text)| text));
        slide.notes.extend(other_misses(&designs, &entries));
        slide.notes.extend(self.contract_note().map(|note| match count {
            1 => note,
            _ => format!("{}: {note}", cut(name, 30)),
        }));
        picture::render(self, slide, &entries)
    }

    fn has_assumed_rates(&self) -> bool {
        self.report.assumed.iter().any(|one| one.path.ends_with(".mtbf") || one.path.ends_with(".sla"))
    }

    fn availability_slide(&self, title: String, about: &str, subject: &Entry) -> Slide {
        // The intervals cover only sampling error, and a slide is read without the list of assumptions.
        let rates = if self.has_assumed_rates() { " at partly assumed failure rates" } else { "" };
        self.annual_slide(title, &format!("{about}{rates}, with 95% confidence intervals"), &subject.figure)
    }

    /// The verdict on the user's own design and its row with the most downtime, and the row that decides.
    fn availability_title<'e>(&self, entries: &'e [Entry]) -> Option<(&'e Entry, String)> {
        let own = || entries.iter().filter(|entry| entry.role == Role::Own);
        let worst = own().reduce(|worst, next| if next.figure.value > worst.figure.value { next } else { worst })?;
        let name = cut(&worst.subject, 40);
        let downtime = worst.downtime().map(|downtime| downtime.time);

        let judged = own().filter_map(|entry| Some((entry, entry.objective.as_ref()?, entry.verdict()?)));
        let margin = |entry: &Entry, objective: &Verdict| objective.limit / entry.figure.value;
        let tightest =
            judged.min_by(|a, b| a.2.rank().cmp(&b.2.rank()).then(margin(a.0, a.1).total_cmp(&margin(b.0, b.1))));
        let Some((entry, objective, held)) = tightest else {
            let lead = if own().count() > 1 { "Lowest availability" } else { "Availability" };
            let downtime = downtime.map(|time| format!(": {time} of downtime a year")).unwrap_or_default();
            return Some((worst, format!("{lead} {}{downtime} ({name})", worst.availability())));
        };
        let mut title = self.all_met().unwrap_or_else(|| {
            let word = verdict_word(held, entry.is_conditional);
            let target = self.report.target_of(objective);
            format!("{word} {}: availability {}, target {target}", cut(&objective.name, 40), entry.availability())
        });
        if worst.objective.is_none() && worst.availability() != entry.availability() {
            let figure = downtime.map_or_else(|| worst.availability(), |time| format!("down {time} a year"));
            title += &format!("; least available: {name} ({figure})");
        }
        Some((entry, title))
    }

    /// None unless the design meets all of several availability objectives.
    fn all_met(&self) -> Option<String> {
        let is_on_downtime = |objective: &&Verdict| matches!(objective.metric, Metric::Unavailability | Metric::Breach);
        let all: Vec<&Verdict> = self.report.objectives.iter().filter(is_on_downtime).collect();
        let is_plain_pass =
            |objective: &&Verdict| objective.verdict == Held::Met && !self.report.is_conditional(objective);
        match all.len() {
            _ if self.of.is_some() || !all.iter().all(is_plain_pass) => None,
            0 | 1 => None,
            2 => Some("Both availability targets are met".into()),
            count => Some(format!("All {count} availability targets are met")),
        }
    }
}

/// The position of the design that the report describes. It is the first, except that a change follows the design
/// that it replaces.
fn own_design(report: &Report, designs: &[Contender]) -> usize {
    let figures = |card: &Scorecard| -> Vec<f64> {
        let judged = card.objectives.iter().flat_map(|objective| [objective.value, objective.limit]);
        card.downtime.iter().map(|figure| figure.value).chain(judged).collect()
    };
    let own = figures(&Scorecard::of(report));
    designs.iter().position(|design| figures(&design.card) == own).unwrap_or(0)
}

/// Keeps the rows that fit: those of the user's own design, and of these the misses and then the most downtime.
/// Returns the verdicts of the others.
fn keep_worst(entries: &mut Vec<Entry>) -> Vec<Option<Held>> {
    let hidden = rows::keep_first(entries, rows::MOST, |_, entry| {
        (entry.role, rows::precedence(entry.verdict()), Reverse(entry.figure.value.to_bits()))
    });
    hidden.iter().map(Entry::verdict).collect()
}

fn tally(series: &Series) -> String {
    match series.objective() {
        Some(_) => format!("The availability target is met by {}", passing(series)),
        None => range_of(series),
    }
}

/// The compared designs that have rows without a miss, but miss an objective on failures.
fn other_misses(designs: &[Contender], entries: &[Entry]) -> Option<String> {
    let mut names = Vec::new();
    for (position, design) in designs.iter().enumerate() {
        let verdicts: Vec<_> = entries.iter().filter(|entry| entry.design == position).map(Entry::verdict).collect();
        let seems_fine = !verdicts.is_empty() && !verdicts.contains(&Some(Held::Missed));
        let misses = design.card.objectives.iter().any(|one| one.verdict == Held::Missed && !one.is_annual());
        if designs.len() > 1 && seems_fine && misses {
            names.push(cut(&design.title, 30));
        }
    }
    (!names.is_empty()).then(|| format!("Missing other objectives: {}", some_of(&names, 3)))
}
