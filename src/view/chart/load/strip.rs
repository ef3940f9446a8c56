//! What users notice, in stages: a strip of time for the chart `failure`, and rows for `timeline`.

use super::tiles::SMALL;
use crate::chart::letters::Letters;
use crate::chart::palette::{AMBER, GRID, PALE_BLUE, VIOLET, text_on, tint};
use crate::chart::paper::{At, Paper};
use crate::chart::rows::{Bar, Part, Row};
use crate::chart::slide::{Label, TEXT};
use crate::chart::topology::style::{Span, panel};
use crate::failure::alike::group_alike;
use crate::failure::load::amount;
use hadr_core::phrase::some_of;
use hadr_results::effect::interruption::{Interruption, Stretch};
use hadr_results::effect::{FailureSummary, MissingFeature, NEGLIGIBLE_SECONDS, Onset, Symptom};
use hadr_results::failure::stages;
use hadr_results::figure::amount::time;
use hadr_results::{Curve, Report};
use plotters::style::RGBColor;

/// The most stages on a slide, and the least width of one in pixels.
const STAGES: usize = 6;
const NARROWEST: f64 = 150.0;
const PALE_AMBER: RGBColor = RGBColor(247, 222, 165);

/// The service of the users who are worst off.
#[derive(Clone, Copy, PartialEq)]
enum Level {
    Down,
    Degraded,
    WithoutFeature,
    Full,
    /// It stands for the stages that have no room.
    Varying,
}

/// It lasts until the next one begins.
struct Stage<'a> {
    from: f64,
    level: Level,
    /// The features that are missing throughout.
    missing: Vec<&'a str>,
    /// Who is down, if users return in steps.
    step: Option<Step>,
}

/// A part of an outage that ends when some of its users are back.
#[derive(Clone, PartialEq)]
struct Step {
    until: f64,
    /// `1,000 users`.
    users: String,
    /// Whether no user is back yet.
    is_first: bool,
}

pub(super) struct Strip<'a> {
    stages: Vec<Stage<'a>>,
    /// The word for the service of users who are neither down nor degraded.
    served: &'a str,
}

impl<'a> Strip<'a> {
    /// It ends where the failback begins.
    pub fn new(report: &Report, summary: &FailureSummary<'a>, curves: &[Curve]) -> Self {
        let [outages, impairments] = interruptions(&summary.interruption, curves);
        let mut gaps = Vec::new();
        for feature in &summary.missing_features {
            gaps.extend(times_without(feature, report, summary).into_iter().map(|gap| (feature.name, gap)));
        }
        let end = summary.failback.as_ref().map_or(f64::INFINITY, |failback| failback.at);
        let steps = steps(summary);
        let mut times = vec![0.0, end];
        times.extend(steps.iter().map(|step| step.until));
        times.extend(outages.iter().chain(&impairments).chain(gaps.iter().map(|(_, gap)| gap)).flatten());
        times.retain(|at| (0.0..=end).contains(at));
        times.sort_by(f64::total_cmp);

        let mut stages: Vec<Stage> = Vec::new();
        for ends in times.windows(2).filter(|ends| ends[1] - ends[0] > NEGLIGIBLE_SECONDS) {
            let is_open = |stretch: &Stretch| contains(*stretch, ends[0] + NEGLIGIBLE_SECONDS / 2.0);
            let missing: Vec<&str> = gaps.iter().filter(|(_, gap)| is_open(gap)).map(|(name, _)| *name).collect();
            let level = if outages.iter().any(is_open) {
                Level::Down
            } else if impairments.iter().any(is_open) {
                Level::Degraded
            } else if missing.is_empty() {
                Level::Full
            } else {
                Level::WithoutFeature
            };
            let step = steps.iter().find(|step| level == Level::Down && is_open(&[0.0, step.until])).cloned();
            let stage = Stage { from: if stages.is_empty() { 0.0 } else { ends[0] }, level, missing, step };
            match stages.last_mut().filter(|last| last.step == stage.step) {
                Some(last) if last.level == stage.level && stage.level != Level::WithoutFeature => {
                    last.missing.retain(|feature| stage.missing.contains(feature));
                }
                Some(last) if last.level == stage.level && last.missing == stage.missing => {}
                _ => stages.push(stage),
            }
        }
        if stages.len() > STAGES {
            stages.drain(STAGES - 1..stages.len() - 1);
            stages[STAGES - 2].level = Level::Varying;
        }
        let served = if summary.is_overloaded() || summary.delays_work() { "served" } else { "full service" };
        Self { stages, served }
    }

    /// Whether the width of each stage that ends is in proportion to its duration.
    pub fn is_to_scale(&self, width: f64) -> bool {
        self.widths(width).iter().rev().skip(1).all(|width| *width > NARROWEST)
    }

    /// The last stage has no end. It is as long as all the others, unless it is full service.
    fn widths(&self, mut room: f64) -> Vec<f64> {
        let mut durations: Vec<f64> = self.stages.array_windows().map(|[stage, next]| next.from - stage.from).collect();
        let Some(last) = self.stages.last() else { return Vec::new() };
        durations.push(if last.level == Level::Full && last.from > 0.0 { 0.0 } else { last.from.max(1.0) });
        let mut shortest_first: Vec<usize> = (0..durations.len()).collect();
        shortest_first.sort_by(|a, b| durations[*a].total_cmp(&durations[*b]));
        let mut widths = vec![0.0; durations.len()];
        let mut remaining: f64 = durations.iter().sum();
        for index in shortest_first {
            widths[index] = (room * durations[index] / remaining).max(NARROWEST);
            room -= widths[index];
            remaining -= durations[index];
        }
        widths
    }

    /// The times are above `y`.
    pub fn draw(&self, x: Span, y: Span, paper: &mut Paper) {
        let bold = Letters { bold: true, ..TEXT };
        let mut left = x.from;
        for (stage, width) in self.stages.iter().zip(self.widths(x.length())) {
            if stage.from > 0.0 {
                paper.text(&time(stage.from), (left, y.from - 12.0), At::Middle, bold);
            } else {
                paper.text("0", (left, y.from - 12.0), At::Left, TEXT);
            }
            let (word, detail, fill) = self.look(stage);
            let color = text_on(fill);
            panel(Span::new(left, width - 2.0), y, fill, paper);
            let mut lines = vec![(word.to_owned(), Letters { color, ..bold })];
            lines.extend(Letters { color, ..SMALL }.styled_lines(&detail, width - 20.0, 2));
            paper.lines(&lines, (left + 10.0, y.middle()), At::Left, 17.0);
            left += width;
        }
        if self.stages.last().is_some_and(|last| last.level != Level::Full) {
            paper.text("no end", (x.to, y.from - 12.0), At::Right, bold);
        }
    }

    /// A row for each kind of stage without full service, or else one for that.
    pub fn rows(&self) -> Vec<Row> {
        let ends = self.stages.iter().skip(1).map(|next| next.from).chain([f64::INFINITY]);
        let stages =
            self.stages.iter().zip(ends).filter(|(stage, _)| stage.level != Level::Full || self.stages.len() == 1);
        let mut rows = Vec::new();
        for same in group_alike(stages, |a, b| self.look(a.0) == self.look(b.0)) {
            let (word, detail, color) = self.look(same[0].0);
            let name = if same[0].0.level == Level::Full { word.into() } else { format!("service {word}") };
            let times = Vec::from_iter(same.iter().map(|(stage, end)| [stage.from, *end]));
            let mut row = Row { is_bold: true, ..row(name, &times, color) };
            match &same[0].0.step {
                Some(Step { users, is_first, .. }) => {
                    row.name = format!("{users} {}", if *is_first { "down" } else { "still down" });
                }
                None => row.details.extend((!detail.is_empty()).then(|| Label::plain(detail))),
            }
            match times[..] {
                [[_, to]] if same[0].0.step.is_some() && to.is_finite() => {
                    row.bars[0].value = format!("until {}", time(to))
                }
                _ if same[0].0.level == Level::Full => row.bars[0].value = "throughout".into(),
                [[from, to]] if from > 0.0 && to.is_finite() => row.bars[0].verdict = format!("until {}", time(to)),
                _ => {}
            }
            rows.push(row);
        }
        rows
    }

    /// The word, the detail and the color of a stage.
    fn look(&self, stage: &Stage) -> (&str, String, RGBColor) {
        let missing = some_of(stage.missing.iter().map(|feature| format!("no {feature}")), 3);
        match stage.level {
            Level::Down => match &stage.step {
                Some(step) if !step.is_first => ("still down", step.users.clone(), tint(VIOLET, 0.45)),
                step => ("down", step.as_ref().map_or_default(|step| step.users.clone()), VIOLET),
            },
            Level::Degraded => ("degraded", missing, AMBER),
            Level::WithoutFeature => ("degraded", missing, PALE_AMBER),
            Level::Full => (self.served, String::new(), PALE_BLUE),
            Level::Varying => ("intermittent", String::new(), GRID),
        }
    }
}

/// The steps in which users return from an outage. There are none if all return at once, or the steps of the title
/// cannot be placed on one axis.
fn steps(summary: &FailureSummary) -> Vec<Step> {
    let impact = summary.impact();
    let Symptom::Down { who, onset: Onset::AtOnce, recurs: None } = &impact.symptoms[0].symptom else {
        return Vec::new();
    };
    if who.steps.len() < 2 || who.steps.iter().any(|step| step.unit != who.steps[0].unit) {
        return Vec::new();
    }
    let mut steps = Vec::new();
    for step in &who.steps {
        steps.push(Step { until: step.seconds, users: amount(step.users, step.unit), is_first: steps.is_empty() });
    }
    steps
}

fn contains([from, to]: Stretch, at: f64) -> bool {
    (from..to).contains(&at)
}

/// The times in which anyone is down, and down or degraded. The account has the main one of each, and the curves add
/// any others, as in an incident with several outages.
fn interruptions(account: &Interruption, curves: &[Curve]) -> [Vec<Stretch>; 2] {
    let outage = [account.down_at, account.down_at + account.down_for];
    // One without an end has no known start, so it contains no time, and the curves give it.
    let impairment = [account.impaired_until - account.impaired_for, account.impaired_until];
    // Like the title, the strip ignores a short delay before the impact.
    let is_immediate = account.is_immediate() && account.down_for.is_finite();
    let mut outages = vec![if is_immediate { [0.0, account.down_for] } else { outage }];
    let mut impairments = vec![[account.restored_after() - account.impaired_for, account.restored_after()]];

    let mut points = stages::total(&curves.iter().collect::<Vec<_>>());
    points.extend(points.last().map(|&[_, down, degraded]| [f64::INFINITY, down, degraded]));
    for (&[from, down, degraded], &[to, next_down, next_degraded]) in points.iter().zip(points.iter().skip(1)) {
        let is_outside = |main: Stretch| from < to && !contains(main, from.midpoint(to).min(f64::MAX));
        if down + next_down > 0.0 && is_outside(outage) {
            outages.push([from, to]);
        }
        if degraded + next_degraded > 0.0 && is_outside(impairment) {
            impairments.push([from, to]);
        }
    }
    [outages, impairments]
}

/// The account says for how long a feature is missing. Only a recording says whether that begins later, or recurs.
fn times_without(feature: &MissingFeature, report: &Report, summary: &FailureSummary) -> Vec<Stretch> {
    let recorded = || {
        let recording = &report.replay.as_ref()?.recording;
        let failure = recording.failures.iter().find(|failure| failure.when == summary.failure.name)?;
        let totals = failure.changes.totals.values().filter(|_| !failure.is_cut_short);
        let mut gaps = Vec::new();
        for track in totals.filter_map(|total| recording.tracks.get(total.lacking.get(feature.name)?.0)) {
            let crossings: Vec<f64> = track.crossings(track.value_at(-1.0)).collect();
            gaps.extend(crossings.chunks(2).map(|ends| [ends[0], ends.get(1).copied().unwrap_or(f64::INFINITY)]));
        }
        let end = summary.failback.as_ref().map_or(f64::INFINITY, |failback| failback.at - NEGLIGIBLE_SECONDS);
        gaps.iter().any(|[from, _]| contains([NEGLIGIBLE_SECONDS, end], *from)).then_some(gaps)
    };
    recorded().unwrap_or_else(|| vec![[0.0, feature.seconds]])
}

/// A bar between each pair of times, with their durations.
pub(super) fn row(name: String, times: &[[f64; 2]], color: RGBColor) -> Row {
    let durations = times.iter().map(|[from, to]| if to.is_finite() { time(to - from) } else { "no end".into() });
    let value = if times.len() == 2 { Vec::from_iter(durations).join(", then ") } else { some_of(durations, 3) };
    let parts = times.iter().map(|&[from, to]| Part::new(from, to, color)).collect();
    Row::new(name, Bar { parts, value, ..Bar::default() })
}
