//! The layout of charts with one row per item: names, a plot, and columns of figures.

use super::letters::{INK, Letters};
use super::limits::Limit;
use super::palette;
use super::plot::{LINE, Plot, axis_height};
use super::scale::Scale;
use super::slide::{Area, BODY, Drawn, Frame, NOTE, TEXT, widest, write};
use crate::format::terms;
use hadr_core::phrase::one_line;
use hadr_results::comparison::series::Series;
use hadr_results::{Figure, Held, Report};
use plotters::style::RGBColor;
use plotters::style::text_anchor::HPos;

/// The most rows that can be read.
pub(super) const MOST: usize = 30;
/// In pixels: the widest names and columns, the gap between columns, and the narrowest plot.
const NAMES: f64 = 340.0;
const COLUMN: f64 = 250.0;
const GAP: f64 = 18.0;
const PLOT: f64 = 340.0;

pub(super) struct Cell {
    pub text: String,
    pub color: RGBColor,
    pub bold: bool,
}

impl Cell {
    /// Empty without a verdict.
    pub fn verdict(verdict: Option<Held>) -> Self {
        let text = verdict.map_or("", |held| terms::verdict(held).0).into();
        Self { text, color: palette::of_verdict(verdict), bold: true }
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self { text, color: INK, bold: false }
    }
}

pub(super) struct Rows {
    names: Vec<String>,
    columns: Vec<(String, Vec<Cell>)>,
}

impl Rows {
    pub fn new(names: impl IntoIterator<Item = String>) -> Self {
        Self { names: names.into_iter().collect(), columns: Vec::new() }
    }

    /// Adds a column, unless all its cells are empty. The heading may have two lines.
    pub fn column(mut self, heading: &str, cells: impl IntoIterator<Item = impl Into<Cell>>) -> Self {
        let cells: Vec<Cell> = cells.into_iter().map(Into::into).collect();
        if cells.iter().any(|cell| !cell.text.is_empty()) {
            self.columns.push((heading.into(), cells));
        }
        self
    }

    /// Draws all but the marks. The rows are at y = 0, 1, 2 and so on, from the top.
    pub fn plot<'a, 'p>(&self, area: &'a Area<'p>, scale: Scale) -> Drawn<Plot<'a, 'p>> {
        let frame = Frame { top: BODY.top + 2 * LINE + 4, bottom: BODY.bottom - axis_height(&scale), ..BODY };
        let letters = self.letters(frame.height() / self.names.len().max(1) as f64, PLOT);
        let (names, columns) = self.widths(letters);
        let figures: f64 = columns.iter().sum();
        let names = names.min(BODY.width() - PLOT - figures).max(120.0);
        let frame = Frame { left: BODY.left + names as i32 + 14, right: BODY.right - figures as i32, ..frame };
        let rows = Scale::categories("", letters.names(&self.names, names)).reversed();
        let plot = Plot::new(area, frame, scale, rows, letters)?;
        self.write_columns(area, frame, columns, letters, |y| plot.pixel((0.0, y)).1)?;
        Ok(plot)
    }

    /// Whether the columns leave room for a plot, or without one fit the slide, in letters that are easy to read.
    pub fn fits(&self, has_plot: bool) -> bool {
        let (names, columns) = self.widths(Letters { size: 13.0, ..TEXT });
        names.min(200.0) + columns.iter().sum::<f64>() + if has_plot { PLOT } else { 0.0 } <= BODY.width()
    }

    /// Draws the table without a plot at the top of the slide, and returns where it ends.
    pub fn table(&self, area: &Area) -> Drawn<i32> {
        const ROW: i32 = 22;
        let letters = self.letters(ROW.into(), 0.0);
        let top = BODY.top + 2 * LINE;
        let (names, columns) = self.widths(letters);
        let names = names.min(BODY.width() - columns.iter().sum::<f64>());
        let spare = ((BODY.width() - names - columns.iter().sum::<f64>()) / columns.len().max(1) as f64).min(50.0);
        let y = |row: f64| top + ROW / 2 + ROW * row as i32;
        for (row, name) in positions(letters.names(&self.names, names)) {
            write(area, &name, (BODY.left, y(row)), HPos::Left, letters)?;
        }
        let frame = Frame { top, right: BODY.left + names as i32, ..BODY };
        self.write_columns(area, frame, columns.iter().map(|width| width + spare).collect(), letters, y)?;
        Ok(top + ROW * self.names.len() as i32)
    }

    /// To the right of `frame`. `pixel` gives the height of a row.
    fn write_columns(
        &self,
        area: &Area,
        frame: Frame,
        columns: Vec<f64>,
        letters: Letters,
        pixel: impl Fn(f64) -> i32,
    ) -> Drawn {
        let mut right = f64::from(frame.right);
        for ((heading, cells), width) in self.columns.iter().zip(columns) {
            right += width;
            let y = frame.top - 4 - LINE * heading.lines().count() as i32 / 2;
            write(area, heading, (right as i32, y), HPos::Right, heading_style(letters))?;
            for (y, cell) in positions(cells) {
                let letters = Letters { color: cell.color, bold: cell.bold, ..letters };
                let text = letters.name(&one_line(&cell.text), width - GAP);
                write(area, &text, (right as i32, pixel(y)), HPos::Right, letters)?;
            }
        }
        Ok(())
    }

    /// The largest letters that fit rows of this height and leave room for the plot.
    fn letters(&self, height: f64, plot: f64) -> Letters {
        let fits = |letters: &Letters| {
            let (names, columns) = self.widths(*letters);
            letters.size + 3.0 <= height && names + columns.iter().sum::<f64>() + plot <= BODY.width()
        };
        let sized = |size| Letters { size, ..TEXT };
        [16.0, 15.0, 14.0, 13.0].map(sized).into_iter().find(fits).unwrap_or(sized(12.0))
    }

    fn widths(&self, letters: Letters) -> (f64, Vec<f64>) {
        let column = |(heading, cells): &(String, Vec<Cell>)| {
            let cells = cells.iter().map(|cell| Letters { bold: cell.bold, ..letters }.width(&cell.text).min(COLUMN));
            cells.fold(widest(heading, heading_style(letters)), f64::max).ceil() + GAP
        };
        let names = self.names.iter().map(|name| letters.width(name)).fold(0.0, f64::max);
        (names.ceil().min(NAMES), self.columns.iter().map(column).collect())
    }
}

fn heading_style(cells: Letters) -> Letters {
    Letters { size: cells.size.min(NOTE.size), ..NOTE }
}

/// Each item with the y of its row.
pub(super) fn positions<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = (f64, T)> {
    (0..).map(f64::from).zip(items)
}

/// One dot for each design, against its limit.
pub(super) fn dots(plot: &mut Plot, series: &Series, report: &Report) -> Drawn {
    let shared = Limit::shared(report, series);
    plot.x_limits(shared.as_slice())?;
    for (y, point) in positions(&series.points).filter_map(|(y, point)| Some((y, point.as_ref()?))) {
        if let Some(limit) = point.limit()
            && shared.is_none()
        {
            plot.dashed((limit, y - 0.5), (limit, y + 0.5))?;
        }
        estimate(plot, &point.figure, y, palette::of_point(point))?;
    }
    Ok(())
}

/// A dot with its interval. If no outage was seen, there is only the interval.
pub(super) fn estimate(plot: &mut Plot, figure: &Figure, y: f64, color: RGBColor) -> Drawn {
    let [value, low, high] = figure.extent();
    if low < high {
        plot.whisker((low, y), (high, y), color)?;
    }
    if value > 0.0 || high == 0.0 { plot.dot((value, y), color) } else { Ok(()) }
}
