//! Availabilities that differ by orders of magnitude: a dot for each on a scale of nines, joined to its own target.

use super::bars::LEAST_PART;
use super::entry::{Entry, largest};
use crate::chart::Format;
use crate::chart::letters::{INK, Letters, SOFT};
use crate::chart::palette::{self, GRAY, GRID};
use crate::chart::paper::{At, Paper};
use crate::chart::rows::positions;
use crate::chart::slide::{BOLD, Frame, Label, NOTE, Slide, TEXT};
use hadr_core::seconds::YEAR;
use hadr_core::value::Share;
use hadr_results::Report;
use hadr_results::figure::amount::{availability, time};

/// In pixels: the headings, the axis, the highest row, and the lowest with a label on its target.
const HEADINGS: f64 = 36.0;
const AXIS: f64 = 52.0;
const HIGHEST: f64 = 200.0;
const ROOMY: f64 = 62.0;
/// In pixels: the widest name and cause, the gap between columns, and the room for the label of a target and of a dot.
const NAMES: f64 = 290.0;
const CAUSES: f64 = 230.0;
const GAP: f64 = 24.0;
const TARGET: f64 = 150.0;
const VALUE: f64 = 235.0;
const HEADING: Letters = Letters { color: SOFT, ..BOLD };

/// A logarithmic scale of unavailability, which falls to the right.
struct Nines {
    /// The pixel of the `worst` value, and the pixels of one nine.
    origin: f64,
    worst: f64,
    pitch: f64,
    /// Where an unavailability of zero is drawn.
    end: f64,
}

impl Nines {
    fn new(entries: &[Entry], [origin, end]: [f64; 2]) -> Self {
        let values = entries.iter().flat_map(|entry| entry.limit().into_iter().chain([entry.figure.value_or_bound()]));
        let values = values.filter(|value| *value > 0.0);
        let worst = values.clone().fold(f64::MIN_POSITIVE, f64::max);
        let best = values.fold(worst / 10.0, f64::min);
        // A zero lies a whole nine beyond all others.
        let beyond = if entries.iter().any(|entry| entry.figure.value_or_bound() == 0.0) { 1.0 } else { 0.0 };
        Self { origin, worst, pitch: (end - origin) / ((worst / best).log10() + beyond), end }
    }

    fn x(&self, unavailability: f64) -> f64 {
        if unavailability > 0.0 { self.origin + self.pitch * (self.worst / unavailability).log10() } else { self.end }
    }
}

pub(super) fn render(report: &Report, entries: &[Entry], mut slide: Slide, format: Format) -> Result<Vec<u8>, String> {
    let has_targets = entries.iter().any(|entry| entry.limit().is_some());
    let mut verbs = Vec::new();
    for entry in entries {
        verbs.push(match entry.verdict() {
            Some(held) => Some(slide.verb(held, entry.is_conditional)),
            None if entry.limit().is_none() => has_targets.then_some("no target"),
            None => None,
        });
    }
    let (mut draft, body) = slide.blank();
    let paper = draft.paper();
    let causes = Vec::from_iter(entries.iter().map(|entry| {
        largest(&entry.causes(report)).filter(|first| first.share >= LEAST_PART).map_or_default(|first| first.label())
    }));
    let name = Letters { size: 18.0, ..BOLD };
    let details = entries.iter().flat_map(|entry| &entry.details).map(|detail| NOTE.width(&detail.text));
    let names = entries.iter().map(|entry| name.width(&entry.name)).chain(details).fold(0.0, f64::max).min(NAMES);
    let heading = if causes.iter().all(String::is_empty) { "" } else { "Largest cause" };
    let last = causes.iter().map(|cause| TEXT.width(cause)).fold(HEADING.width(heading), f64::max).min(CAUSES);
    let [left, right] = [body.left, body.right].map(f64::from);
    let track = [left + names + GAP, right - last - GAP];
    let scale = Nines::new(entries, [track[0] + if has_targets { TARGET } else { GAP }, track[1] - VALUE]);

    let top = f64::from(body.top) + HEADINGS;
    let is_time = entries.iter().all(|entry| entry.counts_whole_year());
    let measure = if is_time { "Availability, and downtime a year" } else { "Availability" };
    paper.text(measure, (track[0], top - HEADINGS / 2.0), At::Left, HEADING);
    if !heading.is_empty() {
        paper.text(heading, (right - last, top - HEADINGS / 2.0), At::Left, HEADING);
    }
    let height = ((body.height() - HEADINGS - AXIS) / entries.len() as f64).min(HIGHEST);
    for (number, ((entry, verb), cause)) in positions(entries.iter().zip(verbs).zip(&causes)) {
        let y = top + height * (number + 0.5);
        paper.line(vec![(left, y - height / 2.0), (right, y - height / 2.0)], 1.0, GRID);
        let room = (height / 17.0) as usize;
        let mut lines = name.shrunk_lines(&entry.name, names, height - 17.0 * entry.details.len().min(room - 1) as f64);
        for Label { text, color } in &entry.details {
            lines.extend(Letters { color: *color, ..NOTE }.styled_lines(text, names, 2));
        }
        lines.truncate(room.max(2));
        paper.lines(&lines, (left, y), At::Left, (height / lines.len().max(1) as f64).min(20.0));
        draw_dot(entry, verb, &scale, (track[0], y), height, paper);
        paper.lines(&TEXT.shrunk_lines(cause, last, height), (right - last, y), At::Left, 17.0);
    }
    let axis = Frame { left: track[0] as i32, right: track[1] as i32, ..body };
    draw_axis(&scale, axis, top + height * entries.len() as f64, is_time, paper);
    draft.picture(format)
}

/// `left` is where the track begins.
fn draw_dot(entry: &Entry, verb: Option<&str>, scale: &Nines, (left, y): (f64, f64), height: f64, paper: &mut Paper) {
    let x = scale.x(entry.figure.value_or_bound());
    let color = palette::of_verdict(entry.verdict());
    let mut words = Vec::from_iter(entry.downtime().into_iter().chain(verb.map(String::from))).join(", ");
    let mut end = x;
    paper.line(vec![(left, y), (x, y)], 2.0, GRAY);
    if let Some(limit) = entry.limit() {
        let mark = scale.x(limit);
        end = x.max(mark);
        paper.line(vec![(mark, y), (x, y)], 6.0, color);
        let half = (0.25 * height).min(30.0);
        paper.line(vec![(mark, y - half), (mark, y + half)], 3.0, INK);
        let target = Share(1.0 - limit);
        if height >= ROOMY {
            paper.text(&format!("target {target}"), (mark - 8.0, y - 20.0), At::Right, Letters { size: 15.0, ..TEXT });
        } else {
            words += &if verb.is_some() { format!(" {target}") } else { format!(", target {target}") };
        }
    }
    paper.dot((x, y), 9.0, color);
    let size = if height >= ROOMY { 19.0 } else { 16.0 };
    let [strong, faint] = if entry.verdict().is_some() { [color; 2] } else { [INK, SOFT] };
    let mut lines = vec![(entry.availability(), Letters { size, color: strong, ..BOLD })];
    lines.extend((!words.is_empty()).then_some((words, Letters { size: size - 2.5, color: faint, ..TEXT })));
    paper.lines(&lines, (end + 20.0, y), At::Left, 1.1 * size);
}

fn draw_axis(scale: &Nines, frame: Frame, y: f64, is_time: bool, paper: &mut Paper) {
    /// In pixels: the least distance of two ticks.
    const SPACING: f64 = 130.0;
    let [left, right] = [frame.left, frame.right].map(f64::from);
    paper.line(vec![(left, y), (right, y)], 1.0, SOFT);
    let mut free = left;
    for unavailability in (1..=12).map(|nines| 10_f64.powi(-nines)) {
        let x = scale.x(unavailability);
        if (free..=right).contains(&x) {
            free = x + SPACING;
            paper.line(vec![(x, y), (x, y + 6.0)], 1.0, SOFT);
            let mut lines = vec![(availability(unavailability), TEXT)];
            lines.extend(is_time.then(|| (time(unavailability * YEAR), Letters { color: SOFT, ..TEXT })));
            paper.lines(&lines, (x, y + 10.0 + 10.0 * lines.len() as f64), At::Middle, 20.0);
        }
    }
}
