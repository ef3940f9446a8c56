//! Annual downtime: the charts `availability` and `causes`.

mod agreements;
mod applications;
pub(super) mod bars;
pub(super) mod entry;
mod nines;
mod overview;
mod title;

use super::contender::{Contender, cards, shortlist, strictest};
use super::names;
use super::request::Chart;
use super::rows::{self, Rows, Unit};
use super::slide::Slide;
use super::subject::{NO_YEAR, open_contract};
use crate::annual::year;
use crate::format::terms;
use crate::outline::sensitivity_of;
use bars::Axis;
use entry::Entry;
use hadr_core::phrase::some_of;
use hadr_core::value::Share;
use hadr_results::comparison::series::Series;
use hadr_results::{Comparison, Held, Metric, Report, Scorecard};
use std::cmp::Reverse;

impl<'a> Chart<'a> {
    /// The downtime of each design, or else of each feature or user group, by cause and against its target. A
    /// single subject also gets its typical year and its worst failure. With `full`,
    /// that of all groups and features of this design. Otherwise a sweep is drawn as such, and an objective on the
    /// periods that miss a target as those periods.
    pub fn availability(&self, full: bool) -> Result<Vec<u8>, String> {
        let report = self.report;
        if !full && let Some(picture) = self.agreements() {
            return picture;
        }
        if !full
            && let Some(comparison) = &report.comparison
            && sensitivity_of(comparison).is_none()
            && let Some(picture) = self.of_comparison(comparison)?
        {
            return Ok(picture);
        }
        let mut entries = match self.of_applications() {
            Some(entries) => entries,
            None => {
                let mut entries = self.annual_entries()?;
                entries.sort_by_key(|entry| entry.limit().is_none());
                entries
            }
        };
        let has_groups = entries.iter().any(|entry| entry.figure.id.of != entries[0].figure.id.of);
        let has_features = entries.iter().any(|entry| entry.feature() != entries[0].feature());
        let is_by_feature = !full && has_features && (!has_groups || year::by_feature(report).is_some());
        if is_by_feature {
            entries = entry::by_feature(entries);
        }
        if !full
            && let [Entry { objective: Some(objective), .. }] = &entries[..]
            && let Some(picture) = open_contract(report, objective).and_then(|open| self.missed_periods(open))
        {
            return picture;
        }
        let whose = match &entries[..] {
            [only] => self.whose(only),
            _ if is_by_feature && has_groups => ", for the worst user group".into(),
            _ => String::new(),
        };
        let mut slide = self.annual_slide(String::new(), &about(&entries, &whose), &entries[0].figure);
        title::of_design(report, &entries, &entries[0], &mut slide);
        let shown = Vec::from_iter(entries.iter().filter_map(|entry| Some(&*entry.objective.as_ref()?.name)));
        slide.alert_design(report, &shown);
        slide.notes.extend(self.contract_note());
        bars::explain(report, &entries, &mut slide);
        match &entries[..] {
            [only] => overview::render(report, only, slide, self.format),
            _ => self.side_by_side(&entries, slide, if full { rows::MOST } else { rows::ROWS }),
        }
    }

    /// A row for each of up to `most` entries.
    fn side_by_side(&self, entries: &[Entry], mut slide: Slide, most: usize) -> Result<Vec<u8>, String> {
        if bars::has_slivers(entries) {
            return nines::render(self.report, entries, slide, self.format);
        }
        Rows { most, ..bars::against_targets(self.report, entries, &mut slide) }.render(&slide, self.format)
    }

    /// The downtime of each feature by cause, the worst first; or that of each cause, if there is only one feature.
    pub fn causes(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let mut all = self.annual_entries()?;
        // An objective with conditions counts a part of the same downtime.
        if self.of.is_none() {
            all.retain(|entry| entry.figure.id.measure.conditions.is_empty());
        }
        let mut all = Vec::from_iter(all.into_iter().map(|entry| entry.elapsed(report)));
        all.sort_by(|a, b| b.figure.value.total_cmp(&a.figure.value));
        let whose = self.whose(all.first().ok_or(NO_YEAR)?);
        let mut entries = entry::by_feature(all);
        entries.dedup_by(|next, first| next.feature() == first.feature());
        let worst = &entries[0];
        let causes = worst.causes(report);
        let title = title::of_causes(worst, causes.first());
        let about = match entries.len() {
            1 => format!("Expected downtime per year{whose}, by cause"),
            _ => "Expected downtime per year of each feature, by cause".into(),
        };
        let mut slide = self.annual_slide(title, &about, &worst.figure);
        // A near tie has no winner.
        if let [first, second, ..] = &causes[..]
            && second.share >= 0.9 * first.share
        {
            slide.extend_title(&format!("{} {}", second.name.definite, bars::amount(worst, second.share)));
        }
        for entry in entries.iter().filter(|entry| entry.verdict().is_some_and(|held| held != Held::Met)) {
            title::alert_unmet(report, &entries, entry, &mut slide);
        }
        if worst.figure.id.of.as_ref().is_some_and(|group| report.is_weighted(group)) {
            slide.notes.push("elapsed time; an availability weighs it by demand".into());
        }
        bars::explain(report, &entries, &mut slide);
        if entries.len() > 1 {
            return bars::by_cause(report, &entries, Axis::Time, f64::INFINITY, &mut slide).render(&slide, self.format);
        }
        let total = worst.figure.id.measure.seconds(worst.figure.value);
        let rows = bars::cause_rows(&causes, total, &|share| bars::amount(worst, share));
        Rows::new(rows, Unit::Seconds).render(&slide, self.format)
    }

    /// Whether only availabilities are asked of the design, or one tells the compared designs apart.
    #[doc(hidden)]
    pub fn is_decided_by_availability(&self) -> bool {
        let is_availability = |metric| matches!(metric, Metric::Unavailability | Metric::Breach);
        if self.report.comparison.as_ref().is_some_and(|comparison| sensitivity_of(comparison).is_some()) {
            return false;
        }
        let objectives = &self.report.objectives;
        let Some(comparison) = self.report.comparison.as_ref().filter(|all| has_peers(self.report, all)) else {
            return !objectives.is_empty() && objectives.iter().all(|objective| is_availability(objective.metric));
        };
        let mut judged = Series::all(&Vec::from_iter(&comparison.scorecards()));
        judged.retain(|series| series.objective().is_some());
        let first = Series::most_relevant(judged, 1).pop();
        first.is_some_and(|series| is_availability(series.measure.metric))
    }

    /// The user groups and features that `of` admits, the worst first. Never empty.
    pub(super) fn annual_entries(&self) -> Result<Vec<Entry<'a>>, String> {
        let mut entries = entry::of_groups(self.report);
        if entries.is_empty() {
            return Err(NO_YEAR.into());
        }
        let error = self.unknown(entries.iter().flat_map(Entry::names));
        entries.retain(|entry| self.of.is_none() || entry.names().any(|name| self.is_of(name)));
        self.mark_chosen_group(&mut entries);
        if entries.is_empty() { Err(error) } else { Ok(entry::by_subject(entries)) }
    }

    fn mark_chosen_group(&self, entries: &mut [Entry]) {
        let all = self.report.downtime();
        for entry in entries {
            let group = &entry.figure.id.of;
            entry.is_chosen_group =
                group.as_ref().is_some_and(|name| self.is_of(name)) && all.iter().any(|other| other.id.of != *group);
        }
    }

    /// ` (staff, calls)`, for a subtitle; empty if the result has no other user group or feature.
    pub(super) fn whose(&self, entry: &Entry) -> String {
        let id = &entry.figure.id;
        let has_others = self.report.downtime().iter().any(|other| other.id.of != id.of);
        let is_narrowed = entry.feature().is_some() || !id.measure.conditions.is_empty();
        if has_others && entry.feature().is_some() && self.of.is_none() {
            return " (worst user group)".into();
        }
        if has_others || is_narrowed { format!(" ({})", entry.name) } else { String::new() }
    }

    /// A bar for each design. None if variants would need several each, since they have several subjects.
    fn of_comparison(&self, comparison: &Comparison) -> Result<Option<Vec<u8>>, String> {
        let report = self.report;
        let all = Contender::all(report, comparison);
        let count = all.len();
        let designs = shortlist(all, rows::MOST);
        let mut all_series = strictest(self.select(Series::downtime(&cards(&designs), None), &cards(&designs))?);
        let are_peers = has_peers(report, comparison);
        if all_series.is_empty() || !are_peers && all_series.len() > 1 {
            return Ok(None);
        }
        if self.is_sweep(comparison) {
            return self.swept(true).map(Some);
        }
        // One figure that all designs have, and of those a judged one that tells them apart.
        all_series.sort_by_cached_key(|series| {
            Reverse((series.present_points().count(), series.objective().is_some(), series.relevance()))
        });
        let series = &all_series[0];
        let mut entries = entry::of_designs(report, &designs, series);
        self.mark_chosen_group(&mut entries);
        let Some(first) = entries.first() else { return Ok(None) };
        let measure = &series.measure;
        let mut whose = String::new();
        if measure.only.is_some() || measure.row_feature().is_some() {
            whose = format!(" ({})", names::plain(report, &report.titled(&terms::series(series))));
        }
        let mut slide =
            self.annual_slide(String::new(), &about(&entries, &(whose + &entry::scope(measure))), &first.figure);
        slide.noun = "design";
        slide.omit_title(&designs[0].title);
        slide.omit(count - designs.len());
        if are_peers {
            title::of_peers(&designs, &entries, &mut slide);
        } else {
            let own = &designs[own_design(report, &designs)].title;
            entries.iter_mut().for_each(|entry| entry.is_bold = entry.name == *own);
            let Some(own) = entries.iter().find(|entry| entry.is_bold) else { return Ok(None) };
            title::of_design(report, std::slice::from_ref(own), own, &mut slide);
            title::add_alternatives(&entries, own, &mut slide);
            slide.alert_questions(report, report.objectives.iter());
        }
        let lacking = designs.iter().zip(&series.points).filter(|(_, point)| point.is_none());
        let lacking = some_of(lacking.map(|(design, _)| &design.title), 2);
        if !lacking.is_empty() {
            slide.cautions.push(format!("without this figure: {lacking}"));
        }
        if let Some(limit) = entries.iter().find_map(|entry| entry.stated) {
            slide.cautions.push(format!("only some designs state {}", Share(1.0 - limit)));
        }
        bars::explain(report, &entries, &mut slide);
        self.side_by_side(&entries, slide, rows::ROWS).map(Some)
    }

    /// How often the worst agreement is missed.
    fn contract_note(&self) -> Option<String> {
        let worst = self.worst_contract()?;
        let (_, target) = worst.missed.id.measure.window()?;
        Some(format!("{target} is {}", worst.text()))
    }
}

/// What the marks of the entries measure. `whose` continues the name of the measure.
fn about(entries: &[Entry], whose: &str) -> String {
    match entries {
        [_] => format!("{}{whose}, and its causes", Axis::plain(entries).measure()),
        _ if bars::has_slivers(entries) => format!("Expected availability{whose}, on a scale of nines"),
        _ => format!("{}{whose}, by cause", Axis::of(entries).measure()),
    }
}

/// Whether no design is more the user's than another, as in a sweep or in `compare`.
fn has_peers(report: &Report, comparison: &Comparison) -> bool {
    let designs = Contender::all(report, comparison);
    designs.len() > 1 && own_design(report, &designs) == 0 && !designs[0].is_baseline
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
