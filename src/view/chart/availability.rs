//! Annual downtime against its targets: of each design, or of each user group and feature.

use super::bars::{self, Bar, fine_percent};
use super::conditions::verdict_word;
use super::contender::{Contender, caption, cards, conditional, headline, label, passing, range_of, shortlist};
use super::limits::Limit;
use super::request::Chart;
use super::rows::{self, Cell, Rows, positions};
use super::scale::Scale;
use super::slide::{BODY, Slide};
use super::subject::NO_YEAR;
use super::{palette, panels};
use crate::annual::year::{by_feature, downtimes};
use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{cut, one_line, some_of};
use hadr_core::seconds::YEAR;
use hadr_results::comparison::series::Series;
use hadr_results::{Figure, Held, Judged, Metric, Report, Verdict};
use std::cmp::Reverse;

const ABOUT: &str = "Downtime per user, with 95% confidence intervals";
const ABOUT_ASSUMED: &str = "Downtime per user at partly assumed failure rates, with 95% confidence intervals";

impl Chart<'_> {
    /// The compared designs, or the worst user group of each feature. With `full`, all groups and features of this
    /// design. Otherwise, it is the share of periods that miss a target, if an objective on that decides.
    pub fn availability(&self, full: bool) -> Result<Vec<u8>, String> {
        if !full && let Some(picture) = self.agreements() {
            return picture;
        }
        let comparison = match &self.report.comparison {
            Some(comparison) if !full => comparison,
            _ => return self.by_group(full),
        };
        let all = Contender::all(comparison);
        let is_recommended = !self.is_in_report && all.iter().any(|design| design.is_best);
        let recommendation = is_recommended.then(|| headline(&all, &[], |design| design.title.clone()));
        let count = all.len();
        let designs = shortlist(all, rows::MOST);
        let mut series = self.select(Series::downtime(&cards(&designs), None), &cards(&designs))?;
        let is_hidden_miss = |objective: &Verdict| objective.verdict == Held::Missed && !objective.is_annual();
        let missing = designs.iter().filter(|design| design.card.objectives.iter().any(is_hidden_miss));
        let missing: Vec<String> = missing.map(|design| one_line(&cut(&design.title, 30))).collect();
        let slide = |title, about: &str| {
            let mut slide = self.slide(title, about);
            slide.notes.extend(recommendation.clone());
            if !missing.is_empty() {
                slide.notes.push(format!("Missing other objectives: {}", some_of(&missing, 3)));
            }
            slide.omit(count - designs.len());
            slide.notes.extend(self.contract_note().map(|title| format!("In the baseline, {title}")));
            slide
        };
        match &series[..] {
            [] => Err(NO_YEAR.into()),
            [only] => self.one_series(slide(tally(only), ABOUT), &designs, only),
            _ => {
                let hidden = keep_worst(&mut series);
                let title = largest_change(&designs, &series, comparison.matters);
                let mut slide =
                    slide(title, "Downtime per year, of the user group with the most; each panel has its own scale");
                panels::explain(&mut slide, &designs, &series);
                slide.omit_panels(&hidden);
                slide.render(self.format, |area| panels::draw(area, BODY, &designs, &series, self.report))
            }
        }
    }

    fn one_series(&self, mut slide: Slide, designs: &[Contender], series: &Series) -> Result<Vec<u8>, String> {
        let entries: Vec<_> =
            series.points.iter().map(|point| point.as_ref().map(|point| (&point.figure, point.verdict()))).collect();
        let marks = conditional(designs, series);
        slide.explain_conditions(marks.contains(&true));
        let table = table(designs.iter().map(|design| design.title.clone()), &entries, &marks);
        let bars = bars::of_series(self.report, series);
        let scale = bars::scale(series, &caption(series), bars::end(&bars));
        slide.render(self.format, |area| bars::draw(&mut table.plot(area, scale)?, &bars))
    }

    fn by_group(&self, full: bool) -> Result<Vec<u8>, String> {
        let report = self.report;
        let decisive = self.decisive_downtime()?;
        let mut entries = self.entries(full);
        let hidden = rows::keep_first(&mut entries, rows::MOST, |_, entry| {
            (
                rows::precedence(entry.verdict()),
                entry.figure.id != decisive.figure.id,
                Reverse(entry.figure.value.to_bits()),
            )
        });
        let (subject, title) = title(report, &entries, &decisive.figure).ok_or(NO_YEAR)?;
        // The intervals cover only sampling error, and a slide is read without the list of assumptions.
        let has_assumed_rate =
            report.assumed.iter().any(|one| one.path.ends_with(".mtbf") || one.path.ends_with(".sla"));
        let mut slide = self.annual_slide(title, if has_assumed_rate { ABOUT_ASSUMED } else { ABOUT }, &subject.figure);
        slide.omit_judged("row", hidden.iter().map(Entry::verdict));
        slide.notes.extend(self.contract_note());
        slide.notes.extend(terms::omitted_causes(report));
        // Shares of the demand, or of different hours, have no common axis of time.
        let mut ids = entries.iter().map(|entry| &entry.figure.id);
        let is_time = ids.all(|id| !id.is_weighted && id.measure.counted_share() >= 1.0);
        let unit = if is_time { YEAR } else { 1.0 };
        let objectives = || entries.iter().filter_map(|entry| entry.objective);
        let mut bars = Vec::new();
        for (row, entry) in positions(&entries) {
            let limit = entry.objective.map(|objective| Limit::of_availability(report, objective, objectives()));
            bars.push(Bar {
                row,
                extent: entry.figure.extent().map(|share| unit * share),
                limit: limit.map(|limit| Limit { value: unit * limit.value, ..limit }),
                color: palette::of_verdict(entry.verdict()),
            });
        }
        let scale = if is_time {
            Scale::seconds("Downtime per year", bars::end(&bars))
        } else {
            Scale::linear("Unavailability", 0.0..bars::end(&bars).max(1e-9), fine_percent)
        };
        let figures: Vec<_> = entries.iter().map(|entry| Some((&entry.figure, entry.verdict()))).collect();
        let is_conditional = |entry: &Entry| entry.objective.is_some_and(|objective| report.is_conditional(objective));
        let marks: Vec<bool> = entries.iter().map(is_conditional).collect();
        slide.explain_conditions(marks.contains(&true));
        let table = table(entries.iter().map(|entry| entry.name.clone()), &figures, &marks);
        let table = table.highlight(entries.iter().position(|entry| std::ptr::eq(entry, subject)));
        slide.render(self.format, |area| bars::draw(&mut table.plot(area, scale)?, &bars))
    }

    /// The figure of each objective, then the lines of the availability table that these do not repeat.
    fn entries(&self, full: bool) -> Vec<Entry<'_>> {
        let downtime = self.report.downtime();
        let judged = Judgment::all(self.report, &downtime);
        let mut entries = Vec::new();
        for figure in self.totals(full, downtime, &judged) {
            let objective =
                judged.iter().find(|judgment| judgment.applies_to(&figure)).map(|judgment| judgment.objective);
            let mut name = terms::subject_of(&figure.id);
            // The verdict of a row must not be taken for that on a share of windows, which no row has.
            if self.report.objectives.iter().any(|objective| objective.metric == Metric::Breach) {
                name.extend(objective.map(|objective| format!(" ({})", objective.name)));
            }
            entries.push(Entry { name, objective, figure });
        }
        for Judgment { objective, figure } in judged.into_iter().rev() {
            let is_shown =
                entries.iter().any(|entry| entry.objective == Some(objective) && entry.figure.id.of == figure.id.of);
            if !is_shown {
                let name = format!("{} ({})", terms::subject_of(&figure.id), objective.name);
                entries.insert(0, Entry { name, figure, objective: Some(objective) });
            }
        }
        if self.of.is_some() {
            entries.retain(|entry| entry.names().any(|name| self.is_of(name)));
        }
        entries
    }

    /// The figures of the availability table, with its user groups in the same order.
    fn totals(&self, full: bool, downtime: Vec<Figure>, judged: &[Judgment]) -> Vec<Figure> {
        if !full
            && self.of.is_none()
            && let Some(lines) = by_feature(self.report)
        {
            return lines.iter().map(|line| self.report.annual_figure(line.row)).collect();
        }
        let lines = downtimes(self.report);
        let mut by_group = Vec::new();
        for figure in downtime {
            // The table leaves out a feature that equals any service.
            let is_listed = lines.iter().any(|line| figure.id.has_subject_of(line.row));
            if is_listed || self.of.is_some() || judged.iter().any(|judgment| judgment.covers(&figure)) {
                let group = lines.iter().position(|line| figure.id.of.as_ref() == Some(&line.row.of));
                by_group.push((group, figure));
            }
        }
        by_group.shared_sort_by_key(|(group, _)| *group);
        by_group.into_iter().map(|(_, figure)| figure).collect()
    }
}

/// Keeps the panels that show a miss, and then those with the most downtime. Returns the others.
fn keep_worst(all: &mut Vec<Series>) -> Vec<Series> {
    let misses = |series: &Series| series.relevance()[1];
    let downtime = |series: &Series| series.known().next().map_or(0.0, |point| point.figure.value);
    all.shared_sort_by(|a, b| misses(b).cmp(&misses(a)).then(downtime(b).total_cmp(&downtime(a))));
    all.split_off(all.len().min(panels::MOST))
}

/// An availability objective, and the figure that it judged.
struct Judgment<'a> {
    objective: &'a Verdict,
    figure: Figure,
}

impl<'a> Judgment<'a> {
    /// The strictest comes first.
    fn all(report: &'a Report, downtime: &[Figure]) -> Vec<Self> {
        let mut all = Vec::new();
        for objective in report.objectives.iter().filter(|objective| objective.metric == Metric::Unavailability) {
            all.extend(objective.judged(downtime).map(|figure| Self { objective, figure }));
        }
        all.shared_sort_by(|a, b| a.objective.limit.total_cmp(&b.objective.limit));
        all
    }

    fn covers(&self, figure: &Figure) -> bool {
        self.figure.id.measure.covers(&figure.id.measure, figure.id.of.as_deref())
    }

    /// A verdict that was saved before 0.4 does not say which other user groups it covers.
    fn applies_to(&self, figure: &Figure) -> bool {
        self.covers(figure) && (self.objective.figure.is_some() || self.figure.id.of == figure.id.of)
    }
}

/// One user group or feature of a single design.
struct Entry<'a> {
    name: String,
    figure: Figure,
    /// The strictest objective that covers it.
    objective: Option<&'a Verdict>,
}

impl Entry<'_> {
    /// The names of the entry's user group, feature and objective.
    fn names(&self) -> impl Iterator<Item = &str> {
        let id = &self.figure.id;
        [id.of.as_deref(), id.measure.feature.as_deref(), self.objective.map(|objective| &*objective.name)]
            .into_iter()
            .flatten()
    }

    /// An objective that is not met can still hold for user groups other than its worst.
    fn verdict(&self) -> Option<Held> {
        let objective = self.objective?;
        let [_, low, high] = self.figure.extent();
        let is_worst = objective.figure.as_ref().is_none_or(|id| id.of == self.figure.id.of);
        let rests_on_inputs = objective
            .interval
            .is_some_and(|interval| Held::of_interval(interval, objective.limit) != objective.verdict);
        Some(if is_worst || rests_on_inputs {
            objective.verdict
        } else {
            Held::of_interval((low, high), objective.limit)
        })
    }
}

/// The row of the objective with the least margin, or else that of the `decisive` figure, and its title.
fn title<'a>(report: &Report, entries: &'a [Entry<'a>], decisive: &Figure) -> Option<(&'a Entry<'a>, String)> {
    let judged = entries.iter().filter_map(|entry| Some((entry, entry.objective?, entry.verdict()?)));
    let margin = |entry: &Entry, objective: &Verdict| objective.limit / entry.figure.value;
    let tightest =
        judged.min_by(|a, b| a.2.rank().cmp(&b.2.rank()).then(margin(a.0, a.1).total_cmp(&margin(b.0, b.1))));
    if let Some((entry, objective, held)) = tightest {
        let word = verdict_word(held, report.is_conditional(objective));
        let name = cut(&objective.name, 40);
        let target = report.target_of(objective);
        return Some((entry, format!("{word} {name}: availability {}, target {target}", label(&entry.figure))));
    }
    let highest = || entries.iter().max_by(|a, b| a.figure.value.total_cmp(&b.figure.value));
    let entry @ Entry { name, figure, .. } =
        entries.iter().find(|entry| entry.figure.id == decisive.id).or_else(highest)?;
    // The table has no downtime if demand weighs any of its rows.
    let is_weighted = entries.iter().any(|entry| entry.figure.id.is_weighted);
    let downtime =
        if is_weighted { String::new() } else { format!(": {} of downtime per year", terms::amount(figure)) };
    let mut title = format!("Availability {}{downtime} ({})", label(figure), cut(name, 40));
    if let Some(worst) = highest().filter(|worst| label(&worst.figure) != label(figure)) {
        title += &format!("; lowest {} ({})", label(&worst.figure), cut(&worst.name, 30));
    }
    Some((entry, title))
}

/// `marks` says for each entry whether its verdict has conditions.
fn table(names: impl Iterator<Item = String>, entries: &[Option<(&Figure, Option<Held>)>], marks: &[bool]) -> Rows {
    let texts = |text: fn(&Figure) -> String| {
        entries.iter().map(move |entry| entry.map(|(figure, _)| text(figure)).unwrap_or_default())
    };
    let verdicts =
        entries.iter().zip(marks).map(|(entry, mark)| Cell::verdict(entry.and_then(|(_, verdict)| verdict), *mark));
    if entries.iter().flatten().any(|(figure, _)| figure.id.is_weighted) {
        return Rows::new(names)
            .column("Availability,\nby demand", texts(label))
            .column("Availability\nobjective", verdicts);
    }
    Rows::new(names)
        .column("Downtime\nper year", texts(terms::amount))
        .column("Availability", texts(label))
        .column("Availability\nobjective", verdicts)
}

fn tally(series: &Series) -> String {
    match series.objective() {
        Some(_) => format!("The availability target is met by {}", passing(series)),
        None => range_of(series),
    }
}

/// The significant change with the largest ratio, preferring one that changes a verdict.
fn largest_change(designs: &[Contender], all: &[Series], matters: f64) -> String {
    let pairs = all.iter().flat_map(|series| (1..designs.len()).map(move |design| (series, design)));
    let changes = pairs.filter(|(series, design)| series.change(*design, matters) != Judged::Same).filter_map(
        |(series, design)| {
            let (before, after) = series.points[0].as_ref().zip(series.points[design].as_ref())?;
            let unit = if series.is_weighted() { "availability" } else { "of downtime a year" };
            let text = format!(
                "{}: {} {unit} instead of {} ({})",
                cut(&designs[design].title, 36),
                terms::amount(&after.figure),
                terms::amount(&before.figure),
                cut(&terms::series(series), 30)
            );
            Some((after.verdict() != before.verdict(), series.ratio(design), text))
        },
    );
    let largest = changes.max_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
    largest.map_or_else(|| "No design differs significantly from the first in downtime".into(), |(.., text)| text)
}
