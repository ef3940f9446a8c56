//! A list on one slide for its owners: a row for each miss, and then the names of all other applications by state.

mod cells;
mod others;
mod table;

use super::estate;
use super::request::Chart;
use super::rows::ROWS;
use super::slide::Frame;
use hadr_results::estate::{Application, Headline, applications_of, is_estate, missing_targets};
use hadr_results::{Held, Verdict};

/// A slide with fewer certain misses has rows for the next applications too, up to this number.
const FILLED: usize = 6;

impl<'a> Chart<'a> {
    /// The applications that miss a target, with their times and data losses, and all others by state; with
    /// [`of`](Self::of), by one objective. For a scenario that is no list, its objectives and its worst failure.
    pub fn summary(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let objectives = self.chosen_objectives();
        let Some(all) = self.listed_applications() else {
            return if self.of.is_some() { Err(self.unknown([])) } else { self.objectives_and_failures() };
        };
        if all.is_empty() && self.of.is_some() {
            return Err(self.unknown(report.objectives.iter().map(|objective| &*objective.name)));
        }
        let subjects = subjects(&all);
        let first = (self.page.unwrap_or(0) * ROWS).min(subjects.len());
        let shown = &subjects[first..subjects.len().min(first + ROWS)];
        let are_misses = shown.iter().all(|one| one.verdict == Some(Held::Missed));
        let about = if shown.is_empty() {
            "Applications by state".into()
        } else if !are_misses {
            "The applications closest to their targets, which are the black marks".into()
        } else if self.page.is_some() && subjects.len() > ROWS {
            format!("Misses {} to {} of {}; black marks are targets", first + 1, first + shown.len(), subjects.len())
        } else {
            "Black marks are targets".to_owned()
        };
        let headline = Headline::among(report, &objectives, &all);
        let mut slide = self.estate_slide(&headline, &all, &about);
        if first > 0 {
            slide.set_title(format!("{} (continued)", slide.title));
        }
        slide.subtitle.extend(estate::kinds_of_miss(headline.counts, &all));
        slide.notes.extend(headline.loss_sentence());
        estate::explain_amber(&all, &mut slide);

        // The row of a pass does not show its state, and in a deck the misses of the other pages need no mention.
        let with_rows: &[&Application] = match self.page {
            _ if !are_misses => &[],
            Some(_) => &subjects,
            None => shown,
        };
        let groups = others::groups(&all, with_rows);
        let (mut draft, body) = slide.blank();
        let frame = Frame { bottom: body.bottom - others::least_height(&groups), ..body };
        let rows = Vec::from_iter(shown.iter().map(|one| cells::Row::new(report, &headline, one, &all)));
        let bottom = table::draw(&rows, frame, draft.paper());
        others::draw(&groups, Frame { top: bottom, ..body }, draft.paper());
        draft.picture(self.format)
    }

    /// The number of slides on which [`summary`](Self::summary) has a row for every miss. [`page`](Self::page)
    /// chooses one of them.
    #[doc(hidden)]
    pub fn summary_pages(&self) -> usize {
        self.listed_applications().map_or(1, |all| subjects(&all).len().div_ceil(ROWS).max(1))
    }

    fn chosen_objectives(&self) -> Vec<&'a Verdict> {
        self.report.objectives.iter().filter(|objective| self.of.is_none() || self.is_of(&objective.name)).collect()
    }

    /// None for a scenario that is no list.
    fn listed_applications(&self) -> Option<Vec<Application>> {
        let all = applications_of(self.report, &self.chosen_objectives());
        let is_described = all.iter().any(|one| one.tier.is_some() || !one.details.is_empty());
        (is_estate(self.report) || is_described).then_some(all)
    }
}

/// The applications that get a row, the most urgent first: the certain misses, or else those at risk, or else those
/// with the least margin.
fn subjects(all: &[Application]) -> Vec<&Application> {
    let mut subjects = missing_targets(all);
    subjects.sort_by_key(|one| (one.is_at_risk(), one.state, one.recovery_time != Some(f64::INFINITY)));
    if let certain @ 1.. = estate::certain_misses(all) {
        subjects.truncate(certain.max(FILLED));
    } else if subjects.is_empty() {
        let used = |one: &Application| one.targets().filter_map(cells::used).reduce(f64::max);
        subjects.extend(all.iter().filter(|one| used(one).is_some()));
        subjects.sort_by(|a, b| used(b).unwrap_or(0.0).total_cmp(&used(a).unwrap_or(0.0)));
        subjects.truncate(FILLED);
    }
    subjects
}
