//! The matrix of first against second failure.

use super::canvas::font;
use super::letters::Letters;
use super::palette::GRID;
use super::request::Chart;
use super::slide::{Area, BODY, Drawn, NOTE, TEXT, write};
use crate::studies::stress::{effect, figure, once_in, once_in_units};
use hadr_core::ordering::SharedSort;
use hadr_core::seconds::HOUR;
use hadr_results::Metric;
use hadr_results::failure::stress::{DoubleFailure, Effect, Step, Stress};
use plotters::prelude::{Color, FontTransform, RGBColor, Rectangle};
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The most rows, and the most columns.
const MOST: usize = 13;
/// The most pixels for a name.
const NAME: f64 = 190.0;
const LINE: i32 = 18;
/// Tints of the palette, light enough for text.
const KINDS: [(RGBColor, &str); 4] = [
    (RGBColor(232, 134, 70), "users down"),
    (RGBColor(222, 168, 198), "data loss"),
    (RGBColor(246, 222, 130), "overload"),
    (RGBColor(170, 217, 244), "feature down or degraded"),
];

impl Chart<'_> {
    /// The double failures that are worse than their parts, each with the effect that has the greatest risk.
    pub fn stress(&self) -> Result<Vec<u8>, String> {
        let stress = self.report.stress.as_ref().ok_or("this chart needs a result of `hadr stress`")?;
        if self.of.is_some() {
            return Err(self.unknown([]));
        }
        let rows = axis(stress, |pair| &pair.first);
        let columns = axis(stress, |pair| &pair.second);
        let mut cells = cells(stress, &rows, &columns);
        let hidden = stress.pairs.len() - cells.len();
        // Pairs come by descending risk, and a cell shows the first of its pairs.
        cells.shared_sort_by_key(|cell| cell.at);
        cells.dedup_by_key(|cell| cell.at);
        let merged = stress.merged();
        let greatest = merged.iter().find_map(|group| {
            let cell_of = |pair: &&DoubleFailure| cells.iter().find(|cell| std::ptr::eq(cell.pair, *pair));
            Some((group, group.pairs.iter().find_map(cell_of)?))
        });
        let title = match greatest {
            Some((_, cell)) => format!("Greatest risk: {} ({})", cell.pair.label(), effect(self.report, cell.effect)),
            None if stress.incomplete.is_empty() => "No double failure is worse than its parts".into(),
            None => "No double failure that was tried is worse than its parts".into(),
        };
        let about = match greatest.filter(|(_, cell)| cell.effect.per_year > 0.0) {
            Some((group, cell)) if group.pairs.len() > 1 => format!(
                "It occurs once in {}; any of {} such pairs, once in {}",
                once_in(cell.effect.per_year),
                group.pairs.len(),
                once_in(group.per_year)
            ),
            Some((_, cell)) => format!("It occurs once in {}", once_in(cell.effect.per_year)),
            None => "Double failures that are worse than their parts".into(),
        };
        let about = if stress.incomplete.is_empty() { about } else { format!("SEARCH CUT SHORT · {about}") };
        let mut slide = self.slide(title, &about);
        slide.omit(hidden);
        for (color, name) in KINDS {
            if cells.iter().any(|cell| kind_of(cell.effect) == (color, name)) {
                slide.legend.push((color, name.into()));
            }
        }
        if cells.is_empty() {
            return slide.render(self.format, |_| Ok(()));
        }
        slide.notes.push("pale: under 1 h".into());
        if stress.incomplete.is_empty() {
            slide.notes.push("blank: no worse than its parts".into());
        }
        slide.render(self.format, |area| draw(area, [&rows, &columns], &cells, greatest.map(|(_, cell)| cell.at)))
    }
}

/// A pair with its main effect.
struct Cell<'a> {
    /// The row and the column.
    at: (usize, usize),
    pair: &'a DoubleFailure,
    effect: &'a Effect,
}

/// One for each pair whose failures are both on the axes.
fn cells<'a>(stress: &'a Stress, rows: &[&str], columns: &[&str]) -> Vec<Cell<'a>> {
    let mut cells = Vec::new();
    for pair in &stress.pairs {
        let row = rows.iter().position(|class| *class == pair.first.class);
        let column = columns.iter().position(|class| *class == pair.second.class);
        cells.extend(row.zip(column).zip(pair.effects.first()).map(|(at, effect)| Cell { at, pair, effect }));
    }
    cells
}

/// The failures in the greatest risks: maintenance, places and links, then the services by name.
fn axis(stress: &Stress, step: fn(&DoubleFailure) -> &Step) -> Vec<&str> {
    let mut steps: Vec<&Step> = Vec::new();
    for candidate in stress.pairs.iter().map(step) {
        if steps.len() < MOST && steps.iter().all(|known| known.class != candidate.class) {
            steps.push(candidate);
        }
    }
    steps.shared_sort_by_key(|&step| {
        (!step.is_maintenance, !step.category().1.is_empty(), step.class_without_role(), &step.class)
    });
    steps.into_iter().map(|step| &*step.class).collect()
}

fn kind_of(effect: &Effect) -> (RGBColor, &'static str) {
    KINDS[match (effect.metric, &effect.feature) {
        (Metric::TimeToRecover, None) => 0,
        (Metric::DataLost, _) => 1,
        (Metric::Utilization, _) => 2,
        _ => 3,
    }]
}

fn opacity(effect: &Effect) -> f64 {
    if effect.metric != Metric::Utilization && effect.value < HOUR { 0.4 } else { 1.0 }
}

/// The cell of the title is `outlined`.
fn draw(area: &Area, [rows, columns]: [&[&str]; 2], cells: &[Cell], outlined: Option<(usize, usize)>) -> Drawn {
    let bold = Letters { bold: true, ..TEXT };
    let names = Letters { size: 14.0, ..TEXT };
    let widest = |all: &[&str]| all.iter().map(|name| names.width(name)).fold(0.0, f64::max).min(NAME).ceil() as i32;
    let left = BODY.left + widest(rows).max(bold.width("First failure") as i32) + 12;
    let width = ((BODY.right - left) / columns.len() as i32).min(200);
    let is_upright = widest(columns) + 8 <= width;
    let top = BODY.top + LINE + 10 + if is_upright { LINE } else { widest(columns) };
    let height = ((BODY.bottom - top) / rows.len() as i32).min(88);
    let center =
        |row: usize, column: usize| (left + column as i32 * width + width / 2, top + row as i32 * height + height / 2);
    let corners =
        |(x, y): (i32, i32)| [(x - width / 2 + 1, y - height / 2 + 1), (x + width / 2 - 1, y + height / 2 - 1)];
    write(area, "First failure", (left - 12, top - LINE / 2 - 4), HPos::Right, bold)?;
    write(area, "Second failure", (left, BODY.top + LINE / 2), HPos::Left, bold)?;
    let key = "Each cell: the effect, and the mean time between occurrences (y: years)";
    write(area, key, (BODY.right, BODY.top + LINE / 2), HPos::Right, NOTE)?;
    for (column, name) in names.names(columns, NAME).into_iter().enumerate() {
        let x = center(0, column).0;
        if is_upright {
            write(area, &name, (x, top - LINE / 2 - 4), HPos::Center, names)?;
        } else {
            let style = font(names).transform(FontTransform::Rotate270).pos(Pos::new(HPos::Center, VPos::Center));
            area.draw_text(&name, &style, (x, top - 6 - names.width(&name) as i32 / 2))?;
        }
    }
    for (row, name) in names.names(rows, NAME).iter().enumerate() {
        write(area, name, (left - 12, center(row, 0).1), HPos::Right, names)?;
        for column in 0..columns.len() {
            let effect = cells.iter().find(|cell| cell.at == (row, column)).map(|cell| cell.effect);
            let color = effect.map_or(GRID.mix(0.4), |effect| kind_of(effect).0.mix(opacity(effect)));
            area.draw(&Rectangle::new(corners(center(row, column)), color.filled()))?;
            let Some(effect) = effect else { continue };
            let interval = once_in_units(effect.per_year, "M", "y");
            let size = (height / 2 - 1).clamp(12, 15);
            let (x, y) = center(row, column);
            for (text, bold, y) in
                [(figure(effect, effect.value), true, y - size / 2), (interval, false, y + size / 2 + 1)]
            {
                let letters = Letters { size: size.into(), bold, ..TEXT };
                let letters = letters.scaled((f64::from(width - 6) / letters.width(&text)).min(1.0));
                write(area, &text, (x, y), HPos::Center, letters)?;
            }
        }
    }
    let Some((row, column)) = outlined else { return Ok(()) };
    area.draw(&Rectangle::new(corners(center(row, column)), TEXT.color.stroke_width(2)))
}
