//! The distribution of downtime over years, or over the windows of an agreement, and the chance of missing the target.

use super::conditions::verdict_word;
use super::letters::{INK, Letters};
use super::limits::Limit;
use super::palette::BLUE;
use super::plot::{Plot, axis_height};
use super::request::Chart;
use super::scale::Scale;
use super::slide::{Area, BODY, Drawn, Frame, TEXT};
use super::subject::{Downtime, label};
use crate::objective::objectives::breaches;
use hadr_core::debug_check;
use hadr_core::ordering::SharedSort;
use hadr_core::value::Share;
use hadr_results::figure::amount::{availability, percent, time};
use hadr_results::objective::contract::{Contract, how_many, share_text};
use hadr_results::{Figure, LIMITS, Metric, Report, Row, Scope, Verdict};

/// The share of periods with more than some downtime.
#[derive(Clone, Copy)]
struct Chance {
    /// In seconds.
    downtime: f64,
    share: f64,
    /// That of `share`.
    interval: Option<(f64, f64)>,
    source: Source,
}

/// Which half of a `Chance` is given. Each kind is estimated on its own.
#[derive(Clone, Copy, PartialEq)]
enum Source {
    /// The downtime that an objective allows.
    Target,
    /// The share. The downtime is estimated, and has this interval.
    Percentile(Option<(f64, f64)>),
    /// A round downtime.
    Threshold,
}

impl Chance {
    fn of(row: &Row, downtime: f64, source: Source) -> Self {
        Self { downtime, share: row.value, interval: row.interval, source }
    }

    fn extent(&self) -> [f64; 3] {
        let (low, high) = self.interval.unwrap_or((self.share, self.share));
        [self.share, low, high]
    }

    fn text(&self) -> String {
        share_text(self.share, self.interval)
    }

    /// With its interval, if that spans more than a factor of two.
    fn text_for_title(&self) -> String {
        let [share, low, high] = self.extent();
        if share > 0.0 && high > 2.0 * low {
            format!("{} (possibly {} to {})", self.text(), percent(low), percent(high))
        } else {
            self.text()
        }
    }
}

/// What the chart draws.
struct Distribution {
    /// The titles of the horizontal and the vertical axis.
    axes: [String; 2],
    chances: Vec<Chance>,
    limit: Option<Limit>,
    /// A line for the figure in the title, unless that is the chance at the target.
    mark: Option<Limit>,
}

impl Chart<'_> {
    /// The downtime in each window of the agreement that is missed most. Without one, or if `of` names something else,
    /// the annual downtime of the user group or feature that decides the availability objective, or else has the most.
    pub fn exceedance(&self) -> Result<Vec<u8>, String> {
        if let Some(contract) = self.worst_contract()
            && (self.of.is_none() || self.is_of(&contract.objective))
            && let Some(picture) = self.window_exceedance(contract)
        {
            return picture;
        }
        let report = self.report;
        let decisive = self.decisive_downtime()?.elapsed(report);
        let subject = with_distribution(report, &decisive);
        let mut chances = thresholds(rows_of(decisive.rows, &subject, Metric::Exceedance));
        if chances.is_empty() {
            return Err("the result has no complete years: set `study.year.horizon` to a year or more".into());
        }
        chances.extend(percentiles(decisive.rows, &subject));
        let objective = if subject == decisive.figure { decisive.objective.as_ref() } else { None };
        let breach = objective.and_then(|objective| Some((objective, yearly_breach(report, objective)?)));
        let mut notes = Vec::from_iter(self.contract_note());
        let (title, mark) = match breach {
            Some((objective, row)) => {
                let target = Chance::of(row, subject.id.measure.seconds(objective.limit), Source::Target);
                chances.push(target);
                if report.contract(objective).is_none() {
                    notes.push(format!("The target is missed in {}", breaches(report, &objective.name)));
                }
                (
                    format!(
                        "Chance of missing {} in a year: {}",
                        availability(objective.limit),
                        target.text_for_title()
                    ),
                    None,
                )
            }
            None => typical_year(decisive.rows, &subject),
        };
        let about = format!("Distribution of annual downtime ({}), with 95% confidence intervals", label(&subject, 36));
        let mut slide = self.annual_slide(title + &self.scope(&subject), &about, &subject);
        slide.notes.extend(notes);
        let limit = objective.map(|objective| Limit::of(report, objective).per_year(&subject.id.measure));
        let axes = ["Downtime per user in one year", "Chance of exceeding it"].map(String::from);
        slide.render(self.format, |area| Distribution { axes, chances, limit, mark }.draw(area))
    }

    /// None if a saved result is damaged. One from before 0.7 has only the point at the target.
    fn window_exceedance(&self, contract: &Contract) -> Option<Result<Vec<u8>, String>> {
        let missed = &contract.missed;
        let measure = &missed.id.measure;
        let (length, target) = measure.window()?;
        let allowed = (1.0 - target.0) * length * measure.counted_share();
        let mut chances = Vec::new();
        for above in &contract.exceedance {
            let downtime = above.multiple * allowed;
            let interval = Some(above.interval);
            chances.push(Chance { downtime, share: above.share, interval, source: Source::Threshold });
        }
        chances.retain(|chance| chance.downtime > 0.0 && chance.downtime < length);
        cut_after_first_zero(&mut chances);
        chances.push(Chance {
            downtime: allowed,
            share: missed.value,
            interval: missed.interval,
            source: Source::Target,
        });

        let periods = measure.periods();
        let title =
            format!("{} have more than the {} of downtime that {target} allows", how_many(missed), time(allowed));
        let about = format!("Downtime in single {periods} ({}), with 95% confidence intervals", label(missed, 36));
        let mut slide = self.annual_slide(capitalized(title) + &self.scope(missed), &about, missed);
        let mut objectives = self.report.objectives.iter();
        if let Some(objective) = objectives.find(|objective| objective.name == contract.objective)
            && objective.metric == Metric::Breach
        {
            let is_conditional = self.report.is_conditional(objective);
            slide.explain_conditions(is_conditional);
            let word = verdict_word(objective.verdict, is_conditional);
            slide.notes.push(format!("{word}: {} of {periods} may miss it", Share(objective.limit)));
        }
        slide
            .notes
            .extend(contract.years_with_miss.iter().map(|years| format!("at least one miss in {}", how_many(years))));
        let limit = Some(Limit { value: allowed, label: format!("Target {target} ({})", time(allowed)) });
        let axes = [format!("Downtime per user in one of the {periods}"), format!("Share of {periods} with more")];
        Some(slide.render(self.format, |area| Distribution { axes, chances, limit, mark: None }.draw(area)))
    }
}

/// A share can begin with `under`.
fn capitalized(mut text: String) -> String {
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

fn rows_of<'a>(rows: &'a [Row], subject: &Figure, metric: Metric) -> impl Iterator<Item = &'a Row> {
    rows.iter().filter(move |row| row.metric == metric && subject.id.has_subject_of(row))
}

/// The share of years that miss an objective.
fn yearly_breach<'a>(report: &'a Report, objective: &Verdict) -> Option<&'a Row> {
    let mut breaches = report.rows.iter().filter(|row| row.metric == Metric::Breach && row.of == objective.name);
    breaches.find(|row| row.scope() == Scope::Year && row.because.is_none())
}

/// The title without a target, and the line that shows its figure.
fn typical_year(rows: &[Row], subject: &Figure) -> (String, Option<Limit>) {
    if let Some(p95) = rows_of(rows, subject, Metric::P95Downtime).next() {
        let line = Limit { value: p95.value, label: format!("95% of years: at most {}", time(p95.value)) };
        return (format!("In 95% of years, downtime is at most {}", time(p95.value)), Some(line));
    }
    let mean = subject.id.measure.seconds(subject.value);
    (
        format!("Mean downtime is {} per year", time(mean)),
        Some(Limit { value: mean, label: format!("Mean {}", time(mean)) }),
    )
}

/// The thresholds are up to a decade apart, so a line through them alone misses the percentiles. One without downtime
/// has no place on the curve.
fn percentiles(rows: &[Row], subject: &Figure) -> Vec<Chance> {
    let mut chances = Vec::new();
    for (metric, share) in [(Metric::MedianDowntime, 0.5), (Metric::P95Downtime, 0.05)] {
        for row in rows_of(rows, subject, metric).filter(|row| row.value > 0.0) {
            chances.push(Chance {
                downtime: row.value,
                share,
                interval: None,
                source: Source::Percentile(row.interval),
            });
        }
    }
    chances
}

/// Sampling error can make two kinds of estimate contradict each other. This leaves out a percentile that contradicts
/// the target, and a threshold that no period exceeded if it precedes a mark.
fn drop_contradictions(chances: &mut Vec<Chance>) {
    let agree = |a: &Chance, b: &Chance| (a.downtime - b.downtime) * (a.share - b.share) <= 0.0;
    if let Some(target) = chances.iter().find(|chance| chance.source == Source::Target).copied() {
        chances.retain(|chance| chance.source == Source::Threshold || agree(chance, &target));
    }
    let marks = marks(chances);
    chances.retain(|chance| chance.share > 0.0 || marks.iter().all(|mark| agree(chance, mark)));
}

/// The target and the percentiles.
fn marks(chances: &[Chance]) -> Vec<Chance> {
    chances.iter().copied().filter(|chance| chance.source != Source::Threshold).collect()
}

/// A falling line through the marks. It passes beside a threshold that contradicts one; without that threshold, it
/// could be decades off there.
fn curve(chances: &[Chance]) -> Vec<(f64, f64)> {
    let marks = marks(chances);
    let mut points = Vec::new();
    for &Chance { downtime, mut share, .. } in chances.iter().filter(|chance| chance.share > 0.0) {
        for mark in marks.iter().filter(|mark| mark.downtime != downtime) {
            share = if mark.downtime < downtime { share.min(mark.share) } else { share.max(mark.share) };
        }
        if share > 0.0 {
            points.push((downtime, share));
        }
    }
    points
}

/// Earlier results bound each chance on its own, but none exceeds that of a shorter duration.
fn tighten_bounds(chances: &mut [Chance]) {
    debug_check!(chances.is_sorted_by(|a, b| a.downtime.total_cmp(&b.downtime).is_le()));
    let mut bound = 1.0_f64;
    for chance in chances {
        let Some((_, high)) = &mut chance.interval else { continue };
        // A threshold that contradicts the target shows its own uncertainty.
        if chance.share > bound {
            continue;
        }
        bound = bound.min(*high);
        *high = bound;
    }
}

impl Distribution {
    fn draw(self, area: &Area) -> Drawn {
        let Self { axes: [x_title, y_title], mut chances, limit, mark } = self;
        chances.shared_sort_by(|a, b| a.downtime.total_cmp(&b.downtime).then(b.share.total_cmp(&a.share)));
        drop_contradictions(&mut chances);
        tighten_bounds(&mut chances);
        let lines = limit.iter().chain(&mark).map(|line| line.value);
        let mut durations: Vec<f64> = chances.iter().map(|chance| chance.downtime).chain(lines).collect();
        for chance in &chances {
            if let Source::Percentile(Some((least, most))) = chance.source {
                durations.extend([least, most].into_iter().filter(|end| *end > 0.0));
            }
        }
        let x = Scale::durations(&x_title, &durations, "");
        let y = Scale::probabilities(&y_title, &Vec::from_iter(chances.iter().flat_map(Chance::extent)));
        let frame = Frame { left: BODY.left + 130, top: BODY.top + 26, bottom: BODY.bottom - axis_height(&x), ..BODY };
        let mut plot = Plot::new(area, frame, x, y, TEXT)?;
        plot.x_limits(limit.as_slice())?;
        plot.x_lines(mark.as_slice())?;
        plot.curve(&curve(&chances), BLUE)?;
        let color = |chance: &Chance| if chance.source == Source::Target { INK } else { BLUE };
        for chance in &chances {
            let [share, low, high] = chance.extent();
            // An interval from zero runs to the axis.
            let (from, to) = match chance.source {
                Source::Percentile(Some((least, most))) => ((least.max(f64::MIN_POSITIVE), share), (most, share)),
                _ => ((chance.downtime, low.max(f64::MIN_POSITIVE)), (chance.downtime, high)),
            };
            plot.whisker(from, to, color(chance))?;
            if share > 0.0 {
                plot.dot((chance.downtime, share), color(chance))?;
            }
        }
        // Labels that find no room are left out, but not that of the target.
        chances.shared_sort_by_key(|chance| (chance.source != Source::Target, chance.source == Source::Threshold));
        for chance in &chances {
            let letters = Letters { color: color(chance), bold: true, ..TEXT };
            let [share, _, bound] = chance.extent();
            let point = (chance.downtime, if share > 0.0 { share } else { bound });
            if chance.source == Source::Target {
                plot.main_label(&chance.text(), point, letters)?;
            } else if chance.source != Source::Threshold {
                let name = if share == 0.5 { "median" } else { "95th percentile" };
                plot.label(&format!("{name} {}", time(chance.downtime)), point, letters)?;
            } else if share == 0.0 {
                // Its bound can exceed the estimate for a shorter downtime, and would be read as a rise.
                plot.label("none observed", point, letters)?;
            } else {
                plot.label(&chance.text(), point, letters)?;
            }
        }
        Ok(())
    }
}

/// Results converted from 0.1 have a distribution for only some user groups.
fn with_distribution(report: &Report, Downtime { figure: wanted, rows, .. }: &Downtime) -> Figure {
    let has_distribution =
        |figure: &Figure| rows.iter().any(|row| row.metric == Metric::Exceedance && figure.id.has_subject_of(row));
    if has_distribution(wanted) {
        return wanted.clone();
    }
    let worst = report.downtime().into_iter().filter(has_distribution).max_by(|a, b| a.value.total_cmp(&b.value));
    worst.unwrap_or_else(|| wanted.clone())
}

/// The chance of each threshold of annual downtime.
fn thresholds<'a>(rows: impl Iterator<Item = &'a Row>) -> Vec<Chance> {
    let chance = |row: &Row| {
        let (downtime, _) = LIMITS.iter().find(|(_, text)| row.because.as_deref() == Some(text))?;
        Some(Chance::of(row, *downtime, Source::Threshold))
    };
    let mut chances = rows.filter_map(chance).collect();
    cut_after_first_zero(&mut chances);
    chances
}

/// Beyond the first downtime that no period exceeded, all have the same bound.
fn cut_after_first_zero(chances: &mut Vec<Chance>) {
    chances.truncate(chances.iter().take_while(|chance| chance.share > 0.0).count() + 1);
}
