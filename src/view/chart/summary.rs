//! An estate on one slide for its owners: a square for each application by tier, and the most urgent gaps.

use super::estate::{self, tier_title};
use super::letters::Letters;
use super::names;
use super::palette::{self, AMBER, GRAY, GRID};
use super::paper::{At, Paper};
use super::request::Chart;
use super::rows::positions;
use super::slide::{BODY, BOLD, Frame, Label, NOTE};
use crate::failure::alike::together;
use crate::format::terms::capitalized;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::some_of;
use hadr_results::estate::{Application, Headline, Reservation, State, applications_of, gaps, is_estate};
use hadr_results::failure::schedule::Activity;
use hadr_results::figure::amount::hours;
use hadr_results::{Held, Report};
use plotters::style::RGBColor;

const HEADING: Letters = Letters { size: 20.0, ..BOLD };
const PLAIN: Letters = Letters { size: 16.0, ..NOTE };
/// The most rows of tiers, of which lower tiers share the last; the most squares; and the most gaps.
const TIERS: usize = 7;
const SQUARES: usize = 60;
const GAPS: usize = 5;
/// In pixels: the right edge of the tiers, the left edge of the gaps, and the highest row of either.
const TIERS_END: f64 = 560.0;
const TABLE: f64 = 600.0;
const ROW: f64 = 92.0;

impl Chart<'_> {
    /// The applications of each tier by their color, and the most urgent gaps with their owners and reasons; with
    /// [`of`](Self::of), by one objective. For a scenario that is no list, its objectives and failures.
    pub fn summary(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let mut objectives = Vec::from_iter(&report.objectives);
        objectives.retain(|objective| self.of.is_none() || self.is_of(&objective.name));
        let all = applications_of(report, &objectives);
        if !is_estate(report) && all.iter().all(|one| one.tier.is_none() && one.details.is_empty()) {
            return if self.of.is_some() { Err(self.unknown([])) } else { self.objectives_and_failures() };
        } else if all.is_empty() && self.of.is_some() {
            return Err(self.unknown(report.objectives.iter().map(|objective| &*objective.name)));
        }
        let about = if all.len() > SQUARES { "Applications by tier" } else { "One square is one application" };
        let headline = Headline::among(report, &objectives, &all);
        let mut slide = self.estate_slide(&headline, &all, about);
        slide.is_table = true;
        slide.notes.extend(headline.loss_sentence());
        if all.iter().any(|one| one.state == State::Amber) {
            slide.notes.push("amber rests on a guess, an open question or a failed test".into());
        }
        slide.notes.push("the report has all applications and assumptions".into());

        let (mut draft, body) = slide.blank();
        let paper = draft.paper();
        let top = f64::from(body.top) + 28.0;
        draw_counts(&all, top, paper);
        draw_tiers(&all, Frame { top: top as i32 + 30, ..body }, paper);
        draw_gaps(report, &headline, &all, Frame { left: TABLE as i32, top: top as i32, ..body }, paper);
        draft.picture(self.format)
    }
}

/// What the color of a square stands for, the most serious first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Square {
    Miss,
    /// It is amber, and yet no doubt.
    Queued,
    AtRisk,
    Unproven,
    Pass,
    NotJudged,
}

impl Square {
    fn of(application: &Application) -> Self {
        match application.state {
            State::Red => Self::Miss,
            State::Amber if application.counts_as_late() => Self::Queued,
            State::Amber if application.verdict == Some(Held::Missed) => Self::AtRisk,
            State::Amber => Self::Unproven,
            State::Green => Self::Pass,
            State::Grey => Self::NotJudged,
        }
    }

    fn color(self) -> RGBColor {
        match self {
            Self::Miss => estate::color(State::Red),
            Self::Queued | Self::AtRisk => AMBER,
            Self::Unproven => palette::tint(AMBER, 0.4),
            Self::Pass => estate::color(State::Green),
            Self::NotJudged => GRAY,
        }
    }

    /// What `count` applications do.
    fn words(self, count: usize) -> &'static str {
        match (self, count) {
            (Self::Miss, 1) => "misses",
            (Self::Miss, _) => "miss",
            (Self::Queued, _) => "late in a queue",
            (Self::AtRisk, _) => "at risk",
            (Self::Unproven, _) => "unproven",
            (Self::Pass, 1) => "meets",
            (Self::Pass, _) => "meet",
            (Self::NotJudged, _) => "not judged",
        }
    }
}

/// The key to the colors.
fn draw_counts(all: &[Application], y: f64, paper: &mut Paper) {
    let mut squares = Vec::from_iter(all.iter().map(|one| (Square::of(one), one.state)));
    squares.shared_sort();
    let labels = Vec::from_iter(squares.chunk_by(|a, b| a == b).map(|same| {
        let (square, state) = same[0];
        Label { text: format!("{} {}", same.len(), square.words(same.len())), color: estate::color(state) }
    }));
    let width: f64 = labels.iter().map(|label| HEADING.width(&label.text) + HEADING.size).sum();
    let letters = HEADING.scaled(((TIERS_END - f64::from(BODY.left)) / width).min(1.0));
    let mut x = f64::from(BODY.left);
    for Label { text, color } in labels {
        paper.text(&text, (x, y), At::Left, Letters { color, ..letters });
        x += letters.width(&text) + letters.size;
    }
}

fn draw_tiers(all: &[Application], frame: Frame, paper: &mut Paper) {
    let mut sorted = Vec::from_iter(all);
    sorted.shared_sort_by_key(|one| (one.tier.is_none(), one.tier));
    let mut tiers: Vec<(String, Vec<Square>)> = Vec::new();
    for same in sorted.chunk_by(|a, b| a.tier == b.tier) {
        let name = if same.len() == all.len() && same[0].tier.is_none() {
            "All".into()
        } else {
            capitalized(&tier_title(all, same[0].tier))
        };
        if tiers.len() < TIERS {
            tiers.push((name, Vec::new()));
        } else {
            tiers[TIERS - 1].0 = "Others".into();
        }
        tiers.last_mut().expect("it has just got a row").1.extend(same.iter().map(|one| Square::of(one)));
    }
    let letters = Letters { size: 19.0, ..BOLD };
    let names = tiers.iter().map(|(name, _)| letters.width(name)).fold(0.0, f64::max).min(170.0);
    let left = f64::from(frame.left) + names + 18.0;
    let height = (frame.height() / tiers.len() as f64).min(if tiers.len() > 1 { 2.0 * ROW } else { 4.0 * ROW });
    let most = tiers.iter().map(|(_, squares)| squares.len()).max().unwrap_or(1) as f64;
    // The largest squares of which the largest tier fits its row, in one line or several.
    let pitches =
        (1..=6).map(f64::from).map(|lines| ((TIERS_END - left) / (most / lines).ceil()).min((height - 12.0) / lines));
    let pitch = pitches
        .reduce(|fewer, more| if fewer >= 30.0 && tiers.len() > 2 { fewer } else { fewer.max(more) })
        .unwrap_or(0.0)
        .min(72.0);
    let columns = ((TIERS_END - left) / pitch + 1e-6) as usize;
    for (number, (name, mut squares)) in positions(tiers) {
        let middle = f64::from(frame.top) + height * (number + 0.5);
        let lines = BOLD.lines(&name, names, 2);
        if letters.width(&name) <= names {
            paper.text(&name, (frame.left.into(), middle), At::Left, letters);
        } else {
            for (line, text) in positions(&lines) {
                paper.text(
                    text,
                    (frame.left.into(), middle + 20.0 * (line + 0.5 - lines.len() as f64 / 2.0)),
                    At::Left,
                    BOLD,
                );
            }
        }
        squares.shared_sort();
        if all.len() > SQUARES {
            draw_bar(&squares, [left, middle], (TIERS_END - left) / most, paper);
            continue;
        }
        let top = middle - pitch * squares.len().div_ceil(columns) as f64 / 2.0;
        for (position, square) in squares.into_iter().enumerate() {
            let [x, y] = [left + pitch * (position % columns) as f64, top + pitch * (position / columns) as f64];
            paper.rectangle([x, x + pitch - 4.0], [y + 2.0, y + pitch - 2.0], square.color());
        }
    }
}

/// Each application takes `each` pixels. A part has its number if there is room.
fn draw_bar(squares: &[Square], [mut left, middle]: [f64; 2], each: f64, paper: &mut Paper) {
    for same in squares.chunk_by(|a, b| a == b) {
        let right = left + each * same.len() as f64;
        let color = same[0].color();
        paper.rectangle([left, right], [middle - 20.0, middle + 20.0], color);
        let text = same.len().to_string();
        if BOLD.width(&text) + 4.0 <= right - left {
            paper.text(
                &text,
                (left.midpoint(right), middle),
                At::Middle,
                Letters { color: palette::text_on(color), ..BOLD },
            );
        }
        left = right;
    }
}

fn draw_gaps(report: &Report, headline: &Headline, all: &[Application], frame: Frame, paper: &mut Paper) {
    let mut gaps = gaps(all);
    gaps.shared_sort_by_key(|one| (one.state, one.recovery_time != Some(f64::INFINITY)));
    gaps.extend(all.iter().filter(|one| one.verdict != Some(Held::Missed) && one.has_failed_test()));
    let (shown, others) = gaps.split_at(gaps.len().min(GAPS));
    let [left, right] = [frame.left, frame.right].map(f64::from);
    let heading = match (shown.len(), others.len()) {
        (0, _) => "No gap is known",
        (1, _) => "The gap",
        (_, 0) => "The gaps",
        _ => "The five most urgent gaps",
    };
    paper.text(heading, (left, frame.top.into()), At::Left, HEADING);
    let further = further_gaps(others, frame.width());
    let top = f64::from(frame.top) + 26.0;
    let height = ((f64::from(frame.bottom) - top - 22.0 * further.len() as f64 - 8.0) / GAPS as f64).min(ROW)
        * GAPS as f64
        / shown.len().max(GAPS - 1) as f64;
    let bold = Letters { size: 17.0, ..BOLD };
    let byline = |one: &Application| {
        let parts =
            one.tier.map(|tier| tier_title(all, Some(tier))).into_iter().chain(one.details.get("owner").cloned());
        Vec::from_iter(parts.chain(one.site.clone())).join(", ")
    };
    let widths = shown.iter().map(|one| bold.width(one.label()).max(PLAIN.width(&byline(one))));
    let names = widths.fold(0.0, f64::max).min(250.0);
    for (number, application) in positions(shown) {
        let y = top + height * number;
        paper.line(vec![(left, y), (right, y)], 1.0, GRID);
        let mut who = Vec::from_iter(bold.lines(application.label(), names, 2).into_iter().map(|line| (line, bold)));
        who.push((PLAIN.fit(&byline(application), names), PLAIN));
        let room = right - left - names - 20.0;
        let mut what = Vec::from_iter(
            misses(application).into_iter().map(|Label { text, color }| (text, Letters { color, ..PLAIN })),
        );
        let loss = application
            .loss
            .filter(|loss| loss.is_normal() && application.is_late())
            .map(|loss| format!("costs {}", headline.money(loss)));
        what.push((Vec::from_iter(loss.into_iter().chain([cause(report, application)])).join("; "), PLAIN));
        for (x, width, mut lines) in [(left, names, who), (right - room, room, what)] {
            lines.retain(|(text, _)| !text.is_empty());
            let first = y + height / 2.0 - 10.5 * (lines.len() as f64 - 1.0);
            for (line, (text, letters)) in positions(&lines) {
                paper.text(&letters.fit(text, width), (x, first + 21.0 * line), At::Left, *letters);
            }
        }
    }
    for (line, Label { text, color }) in positions(further) {
        let y = top + height * shown.len() as f64 + 22.0 * (line + 0.7);
        paper.text(&text, (left, y), At::Left, Letters { color, size: 15.0, ..PLAIN });
    }
}

/// A line for each target that it misses: `back in 9 h, target 4 h`.
fn misses(application: &Application) -> Vec<Label> {
    let mut labels = Vec::new();
    if let Some(rto) = application.rto.as_ref().filter(|_| application.is_late()) {
        let [limit, result] = application.rto_texts();
        let result = match rto.evidence.or(rto.value) {
            Some(f64::INFINITY) => "never back".into(),
            _ => rto
                .evidence
                .map_or(format!("back in {result}"), |measured| format!("took {} in its test", hours(measured))),
        };
        labels.push(Label { text: format!("{result} (target {limit})"), color: estate::color(rto.state) });
    }
    if let Some(rpo) = application.rpo.as_ref().filter(|_| application.loses_too_much()) {
        let [limit, result] = application.rpo_texts();
        let result =
            rpo.evidence.map_or(format!("loses {result}"), |measured| format!("lost {} in its test", hours(measured)));
        labels.push(Label { text: format!("{result} (target {limit})"), color: estate::color(rpo.state) });
    }
    if labels.is_empty() {
        labels.push(Label { text: "failed its last test".into(), color: estate::color(application.state) });
    }
    labels
}

/// Its test, its guesses, or else what takes longest.
fn cause(report: &Report, application: &Application) -> String {
    if application.verdict != Some(Held::Missed) || application.targets().any(|target| target.evidence.is_some()) {
        return application.detail("last_test");
    } else if application.reservation == Some(Reservation::Guesses) {
        return "only with guessed values".into();
    }
    let Some(wait) = application.main_wait.as_ref().filter(|_| application.is_late()) else {
        let has_copy = application.rpo.as_ref().is_some_and(|rpo| rpo.value != Some(f64::INFINITY));
        return if has_copy { "its newest copy is too old" } else { "no copy survives" }.into();
    };
    let subject = names::plain(report, &report.titled(wait.subject.as_deref().unwrap_or_default()));
    let duration = hours(wait.duration);
    match wait.activity {
        None => format!("cannot recover: {subject}"),
        Some(Activity::Work) => format!("its own recovery takes {duration}"),
        Some(Activity::Decision) => format!("the decision takes {duration}"),
        Some(Activity::Repair) => format!("the repair takes {duration}"),
        Some(Activity::BusyTeam) => format!("waits {duration} for people"),
        Some(Activity::Dependency | Activity::BusyLink) => format!("waits {duration} for {subject}"),
    }
}

/// The lines that name the gaps without a row, for each color.
fn further_gaps(gaps: &[&Application], width: f64) -> Vec<Label> {
    /// More names do not fit the lines of one sentence.
    const MOST_NAMES: usize = 30;
    let letters = Letters { size: 15.0, ..PLAIN };
    let mut lines = Vec::new();
    for same in together(gaps.iter().copied(), |a, b| (a.state == State::Red) == (b.state == State::Red)) {
        let (lead, most_lines) =
            if same[0].state == State::Red { ("Also late or losing data", 3) } else { ("At risk", 1) };
        let sentence = |shown| format!("{lead}: {}", some_of(same.iter().map(|one| one.label()), shown));
        let mut longest_first =
            (1..=same.len().min(MOST_NAMES)).rev().map(|shown| letters.lines(&sentence(shown), width, usize::MAX));
        let texts = longest_first
            .find(|lines| lines.len() <= most_lines)
            .unwrap_or_else(|| vec![letters.name(&sentence(1), width)]);
        lines.extend(texts.into_iter().map(|text| Label { text, color: estate::color(same[0].state) }));
    }
    lines
}
