//! The lower half of the chart `failure`: a tile for each server, which is filled to its utilization.

use super::places::{Places, Servers};
use super::{VISIBLE, movement};
use crate::chart::letters::{INK, Letters};
use crate::chart::names;
use crate::chart::palette::{BLUE, GRAY, GRID, SHADE, SKY, SLATE, VIOLET};
use crate::chart::paper::{At, Paper};
use crate::chart::slide::{BODY, TEXT};
use crate::chart::topology::style::{Span, outlined, panel};
use crate::failure::alike::group_alike;
use crate::failure::load::{amount, has_own_peak};
use crate::topology::cards::{role, utilization};
use hadr_results::failure::overload::OVERLOAD_THRESHOLD;
use hadr_results::failure::topology::{InstanceGroup, Role, Status};
use hadr_results::figure::amount::count;
use hadr_results::{Course, LoadMove, Redistribution, Report};
use plotters::style::{RGBColor, WHITE};

const DOWN: RGBColor = RGBColor(224, 212, 238);
pub(super) const SMALL: Letters = Letters { size: 14.0, ..TEXT };
/// In pixels: the width of the rows' names, the most for a cell's figures, and the least for a tile.
const NAMES: f64 = 170.0;
const FIGURES: f64 = 190.0;
const TILE: f64 = 16.0;
/// In pixels: the least width of a tile that says more than `up` or `down`.
const LABELED_TILE: f64 = 56.0;
/// In pixels: the heights of the arrow, of the columns' names and of the highest row.
const ARROW: f64 = 44.0;
const HEAD: f64 = 30.0;
const ROW: f64 = 200.0;
const GAP: f64 = 10.0;
const UP: &str = "up";

pub(super) struct Tiles<'a> {
    pub report: &'a Report,
    pub load: &'a Redistribution,
    pub course: &'a Course,
    pub places: Places<'a>,
}

impl Tiles<'_> {
    /// Fills the slide from `top` to `bottom`.
    pub fn draw(&self, mut top: f64, bottom: f64, paper: &mut Paper) {
        if let Some(moved) = self.load.moves.first() {
            top += ARROW;
            self.draw_move(moved, top, paper);
        }
        let rows = self.places.rows.len() as f64;
        let pitch = ((bottom - top - HEAD) / rows).min(ROW);
        let row = |index: usize| Span::new(top + HEAD + index as f64 * pitch, pitch - 6.0);
        for (index, (name, _)) in self.places.rows.iter().enumerate() {
            let name = TEXT.name(&names::plain(self.report, &self.report.titled(name)), NAMES - GAP);
            paper.text(&name, (BODY.left.into(), row(index).middle()), At::Left, TEXT);
        }
        for (place, x) in self.columns() {
            panel(x, Span::new(top, HEAD + rows * pitch), SHADE, paper);
            let (state, color) = if self.places.down.contains(place) { (" is down", VIOLET) } else { ("", INK) };
            let letters = Letters { bold: true, color, ..TEXT };
            let name = letters.name(&names::place(self.report, place), x.length() - 2.0 * GAP - letters.width(state));
            paper.text(&(name + state), (x.from + GAP, top + HEAD / 2.0), At::Left, letters);
            self.draw_column(place, x.inset(GAP), &row, paper);
        }
    }

    /// The figures of all cells get the same width, so that the tiles line up.
    fn draw_column(&self, place: &str, x: Span, row: &dyn Fn(usize) -> Span, paper: &mut Paper) {
        let mut cells = Vec::new();
        for (_, servers) in &self.places.rows {
            let cell: Vec<&Servers> = servers.iter().filter(|servers| servers.place == place).collect();
            cells.push((self.figures(&cell), cell));
        }
        let widths = cells.iter().flat_map(|(lines, _)| lines).map(|(text, letters)| letters.width(text) + GAP);
        let width = widths.fold(0.0, f64::max).min(FIGURES);
        for (index, (lines, cell)) in cells.iter().enumerate() {
            let lines =
                Vec::from_iter(lines.iter().map(|(text, letters)| (letters.fit(text, FIGURES - GAP), *letters)));
            paper.lines(&lines, (x.to, row(index).middle()), At::Right, 16.0);
            draw_cell(cell, self.places.down.contains(place), Span { to: x.to - width, ..x }, row(index), paper);
        }
    }

    fn columns(&self) -> impl Iterator<Item = (&String, Span)> {
        let pitch = (BODY.width() - NAMES + GAP) / self.places.columns.len() as f64;
        let span = move |index: usize| Span::new(f64::from(BODY.left) + NAMES + index as f64 * pitch, pitch - GAP);
        self.places.columns.iter().enumerate().map(move |(index, place)| (place, span(index)))
    }

    /// Its sentence, and an arrow from the places that lose this load to those that gain it.
    fn draw_move(&self, moved: &LoadMove, bottom: f64, paper: &mut Paper) {
        let gain = |end: &str, place: &String| -> f64 {
            let all = self.places.rows.iter().flat_map(|(_, servers)| servers);
            let here = all.filter(|servers| servers.place == *place && end.split('/').next() == Some(servers.service));
            here.map(|servers| (servers.loads()[1] - servers.loads()[0]) * f64::from(servers.count())).sum()
        };
        let least = (VISIBLE - 1.0) * moved.amount;
        let sources: Vec<_> = self.columns().filter(|(place, _)| -gain(&moved.from, place) > least).collect();
        let targets: Vec<_> = self.columns().filter(|(place, _)| gain(&moved.to, place) > least).collect();
        let y = bottom - 18.0;
        let mut text_y = y + 4.0;
        for (_, from) in &sources {
            for (_, to) in targets.iter().filter(|(_, to)| to != from) {
                let [from, to] = [from.middle(), to.middle()];
                paper.line(vec![(from, bottom), (from, y), (to, y), (to, bottom - 9.0)], 3.0, BLUE);
                paper.area(vec![(to - 8.0, bottom - 10.0), (to + 8.0, bottom - 10.0), (to, bottom)], BLUE);
                text_y = y - 13.0;
            }
        }
        let letters = Letters { bold: true, color: BLUE, ..TEXT };
        let text = letters.fit(&movement(self.report, self.load, Some(self.course), moved), BODY.width() - NAMES);
        paper.text(&text, (f64::from(BODY.left + BODY.right).midpoint(NAMES), text_y), At::Middle, letters);
    }

    /// The load of a cell's busiest server before and after, and below it what these two leave out.
    fn figures(&self, cell: &[&Servers]) -> Vec<(String, Letters)> {
        let up = cell.iter().filter(|servers| servers.is_up());
        let Some(busiest) = up.max_by(|a, b| pressure(&a.after).total_cmp(&pressure(&b.after))) else {
            return Vec::new();
        };
        let before = cell.iter().map(|servers| pressure(&servers.before)).fold(0.0, f64::max);
        let after = pressure(&busiest.after);
        let pool = self.load.pools.iter().find(|pool| pool.pool == busiest.service);
        let has_capacity = busiest.after.as_ref().is_some_and(|group| group.utilization.is_some());
        let text = |load: f64| if has_capacity { utilization(load) } else { count(load) };
        let letters = |load: f64| Letters {
            color: if has_capacity && load > OVERLOAD_THRESHOLD { VIOLET } else { INK },
            ..SMALL
        };

        let mut lines = Vec::new();
        if text(before) == text(after) {
            lines.extend(has_capacity.then(|| (text(after), letters(after))));
        } else if has_capacity {
            lines.push((format!("{} → {}", text(before), text(after)), Letters { bold: true, ..letters(after) }));
        } else if let Some(pool) = pool.filter(|pool| !pool.has_mixed_units) {
            lines.push((format!("{} → {}", text(before), amount(after, &pool.unit)), SMALL));
        }
        if busiest.status == Status::Down || busiest.status == Status::Corrupted {
            let state = if busiest.status == Status::Down { "cannot serve" } else { "data is bad or lost" };
            lines.push((state.into(), Letters { color: VIOLET, ..SMALL }));
        } else if let Some(pool) = pool.filter(|pool| has_capacity && VISIBLE * after >= pool.stages.during.pressure())
        {
            let peak = pool.stages.peak.pressure();
            match self.report.offered(&self.load.when, &pool.pool) {
                Some(offered) if offered > peak.max(OVERLOAD_THRESHOLD) => {
                    lines.push((format!("demand {}", text(offered)), letters(offered)));
                }
                _ if has_own_peak(&pool.stages) => {
                    let word = if pool.stages.peak_is_brief { "brief peak" } else { "peak" };
                    lines.push((format!("{word} {}", text(peak)), letters(peak)));
                }
                _ => {}
            }
        }
        lines
    }
}

/// Servers that are too many for a tile each get one for each state, which has the load of the busiest.
/// The heading of a place that is down already says so of its servers.
fn draw_cell(cell: &[&Servers], is_place_down: bool, x: Span, y: Span, paper: &mut Paper) {
    let total = |some: &[&Servers]| -> f64 { some.iter().map(|servers| f64::from(servers.count())).sum() };
    let mut tiles = Vec::new();
    let is_plain = cell.iter().all(|servers| servers.is_down() || words(servers) == UP);
    if total(cell) * if is_plain { TILE } else { LABELED_TILE } <= x.length() {
        for &servers in cell {
            tiles.extend(std::iter::repeat_n((servers, words(servers)), servers.count() as usize));
        }
    } else {
        for mut alike in group_alike(cell.iter().copied(), |a, b| words(a) == words(b)) {
            alike.sort_by(|a, b| pressure(&b.after).total_cmp(&pressure(&a.after)));
            tiles.push((alike[0], format!("{} × {}", count(total(&alike)), words(alike[0]))));
        }
    }
    let pitch = (x.length() + 3.0) / tiles.len() as f64;
    for (index, (servers, words)) in tiles.iter().enumerate() {
        // What has moved away was lost with its place.
        let is_down = servers.is_down() || is_place_down && servers.after.is_none();
        let words = if is_place_down && is_down { "" } else { words };
        draw_tile(servers, is_down, words, Span::new(x.from + index as f64 * pitch, (pitch - 3.0).max(1.0)), y, paper);
    }
}

/// The utilization of a server, or without a capacity its load.
fn pressure(group: &Option<InstanceGroup>) -> f64 {
    group.as_ref().map_or(0.0, |group| group.utilization.unwrap_or(group.load))
}

/// What has become of a server, apart from its load.
fn words(servers: &Servers) -> String {
    let was_primary = servers.before.as_ref().is_some_and(|before| before.role == Some(Role::Primary));
    let Some(after) = &servers.after else { return "no longer here".into() };
    let was_up = servers.before.as_ref().is_some_and(|before| before.status != Status::Down);
    let state = match (after.status, &after.role) {
        (Status::Down, _) => "down".into(),
        (Status::Degraded, _) => "faulty".into(),
        (_, Some(Role::Primary)) if was_primary => "primary".into(),
        (_, Some(Role::Primary)) => "now primary".into(),
        _ if servers.before.is_none() => "started here".into(),
        (_, Some(Role::Host) | None) => UP.into(),
        (_, Some(other)) => role(other),
    };
    if was_primary && (servers.is_down() || after.role != Some(Role::Primary)) {
        format!("{state}, was primary")
    } else if was_up && servers.has_failed && servers.is_up() {
        // A cold standby is recorded as up while it is idle, and as down while it starts.
        if state == UP && servers.loads()[0] == 0.0 { "started".into() } else { format!("{state}, was down") }
    } else {
        state
    }
}

fn draw_tile(servers: &Servers, is_down: bool, words: &str, x: Span, y: Span, paper: &mut Paper) {
    let share = servers.after.as_ref().and_then(|after| after.utilization);
    let border = match share {
        _ if is_down => (DOWN, 1.0),
        _ if servers.after.is_none() => (GRID, 1.0),
        Some(share) if share > OVERLOAD_THRESHOLD => (VIOLET, 2.0),
        None if servers.gains_load() => (SKY, 3.0),
        _ => (SLATE, 1.0),
    };
    outlined(x, y, if is_down { DOWN } else { WHITE }, border, paper);
    if let Some(share) = share.filter(|share| *share > 0.0 && !is_down) {
        let [x, y] = [x, y].map(|span| span.inset(border.1));
        for (level, color) in [(share, SKY), (share.min(pressure(&servers.before)), GRAY)] {
            let top = y.to - y.length() * level.min(1.0);
            if level > 0.0 {
                paper.rectangle([x.from, x.to], [top, y.to], color);
            }
        }
    }
    // Its fill already says that it is up.
    if words == UP && share.is_some_and(|share| share > 0.0) {
        return;
    }
    let letters = Letters { color: if is_down { VIOLET } else { INK }, ..SMALL };
    let mut lines = letters.lines(words, x.length() - GAP, (y.length() / 15.0).max(1.0) as usize);
    if lines.join(" ") != words {
        lines = Vec::from_iter(is_down.then(|| "×".to_owned()));
    }
    let lines = Vec::from_iter(lines.into_iter().filter(|line| !line.is_empty()).map(|line| (line, letters)));
    paper.lines(&lines, (x.middle(), y.middle()), At::Middle, 15.0);
}
