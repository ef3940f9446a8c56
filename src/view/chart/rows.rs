//! The layout that most charts share: a name and a bar in each row, on one linear axis, with each value at its mark.
//! Rows with too few different values for that, and no limit to stand against, are drawn as figures.

use super::Format;
use super::figures::{self, KeyFigure};
use super::letters::{INK, Letters, SOFT, TEN_POINTS};
use super::limits::Limit;
use super::palette;
use super::plot::{LINE, Plot, axis_height};
use super::scale::Scale;
use super::slide::{Area, BOLD, Drawn, Frame, Label, NOTE, Slide, TEXT, write};
use hadr_core::phrase::{length, one_line, plural, some_of, truncate};
use hadr_results::figure::amount::{count, frequency, percent};
use hadr_results::{Cost, Held};
use plotters::prelude::{BLACK, Color, PathElement, RGBColor, Rectangle, WHITE};
use plotters::style::text_anchor::HPos;

/// The most rows that can be read.
pub(super) const MOST: usize = 30;
/// The most rows of a slide, unless the user asks for all.
pub(super) const ROWS: usize = 12;
/// Bars need so many different values.
const LEAST_VALUES: usize = 3;
/// The limit of one bar beyond so many times the longest bar would squeeze them all, and stays off the axis.
const STRETCH: f64 = 2.0;
/// In pixels: the widest name, which leaves 60% of the slide to the plot; the thickest bar; and the gap beside a text.
const NAMES: f64 = 400.0;
const THICKNESS: f64 = 110.0;
const GAP: f64 = 12.0;
/// In pixels: the least height of two lines of text, and of a row with a remark.
const TWO_LINES: f64 = 42.0;
const WITH_REMARK: f64 = 100.0;

/// What the axis measures.
#[derive(Clone, Copy)]
pub(super) enum Unit<'a> {
    Seconds,
    Share,
    Count,
    PerYear,
    /// Multiples of a limit or a capacity, which is at 1.
    Limits,
    /// The same without ticks, for bars whose values have other units.
    Targets,
    Money(&'a Cost),
}

/// A segment of a bar. Its label stands inside, if there is room.
#[derive(Clone)]
pub(super) struct Part {
    pub from: f64,
    pub to: f64,
    pub color: RGBColor,
    pub label: String,
}

#[derive(Clone, Default)]
pub(super) struct Bar {
    pub parts: Vec<Part>,
    /// These two stand at its end, in `color`.
    pub value: String,
    pub verdict: String,
    pub color: Option<RGBColor>,
    /// Whether `color` is that of another figure, so that the value does not take it.
    pub has_plain_value: bool,
    /// It follows the value, if no part has room for its label.
    pub aside: String,
    pub interval: Option<(f64, f64)>,
    /// A limit that the other bars do not share.
    pub limit: Option<f64>,
}

#[derive(Clone, Default)]
pub(super) struct Row {
    pub name: String,
    /// Below the name.
    pub details: Vec<Label>,
    /// Whether the title is about it.
    pub is_bold: bool,
    pub bars: Vec<Bar>,
    /// A sentence below the bar.
    pub remark: String,
    /// Unless this is a pass, an alert names the row if it has no room.
    pub verdict: Option<Held>,
}

pub(super) struct Rows<'a> {
    /// The most important first.
    pub rows: Vec<Row>,
    pub unit: Unit<'a>,
    /// The limits of all rows.
    pub lines: Vec<Limit>,
    /// A longer bar is broken.
    pub longest: f64,
    /// Further rows are only named or counted.
    pub most: usize,
}

impl Part {
    pub fn new(from: f64, to: f64, color: RGBColor) -> Self {
        Self { from, to, color, label: String::new() }
    }
}

impl Bar {
    /// From zero, in one color.
    pub fn new(length: f64, color: RGBColor, value: String) -> Self {
        Self { parts: vec![Part::new(0.0, length, color)], value, ..Self::default() }
    }

    fn value_color(&self) -> RGBColor {
        self.color.filter(|_| !self.has_plain_value).unwrap_or(INK)
    }

    fn end(&self) -> f64 {
        self.parts.iter().flat_map(|part| [part.from, part.to]).fold(0.0, f64::max)
    }

    /// With its interval.
    fn extent(&self) -> f64 {
        self.end().max(self.interval.map_or(0.0, |(_, high)| high))
    }
}

impl Row {
    pub fn new(name: String, bar: Bar) -> Self {
        Self { name, bars: vec![bar], ..Self::default() }
    }

    /// Its only bar, in words.
    fn figure(&self) -> KeyFigure {
        let bar = &self.bars[0];
        let mut details = vec![Label { text: bar.verdict.clone(), color: bar.color.unwrap_or(SOFT) }];
        details.extend(self.details.iter().cloned());
        details.push(Label::plain(bar.aside.clone()));
        let value = Label { text: bar.value.clone(), color: bar.value_color() };
        KeyFigure { value, name: one_line(&self.name), details }
    }

    fn is_dispensable(&self) -> bool {
        !self.is_bold && matches!(self.verdict, None | Some(Held::Met))
    }
}

impl<'a> Rows<'a> {
    pub fn new(rows: Vec<Row>, unit: Unit<'a>) -> Self {
        Self { rows, unit, lines: Vec::new(), longest: f64::INFINITY, most: ROWS }
    }

    /// The subjects of the title get rows first, and then the misses.
    pub fn render(mut self, slide: &Slide, format: Format) -> Result<Vec<u8>, String> {
        let hidden = keep_first(&mut self.rows, self.most, |_, row| (!row.is_bold, row.is_dispensable()));
        let mut slide = slide.clone();
        slide.omit_rows(&hidden);
        slide.legend.retain(|(color, _)| self.parts().any(|part| part.color == *color && part.from != part.to));
        // A single color needs no key.
        if slide.legend.len() == 1 || self.are_figures() {
            slide.legend.clear();
        }
        slide.render(format, |area, body| self.draw(area, body))
    }

    /// Whether any bar has a limit of its own that is on the axis.
    pub fn shows_own_limits(&self) -> bool {
        let reach = self.reach();
        self.rows.iter().flat_map(|row| &row.bars).any(|bar| bar.limit.is_some_and(|limit| limit <= reach))
    }

    fn parts(&self) -> impl Iterator<Item = &Part> {
        self.rows.iter().flat_map(|row| &row.bars).flat_map(|bar| &bar.parts)
    }

    /// Whether bars would have too few different lengths, and no limit to stand against.
    fn are_figures(&self) -> bool {
        let is_plain = |row: &Row| matches!(&row.bars[..], [only] if only.limit.is_none() && only.interval.is_none());
        let starts = self.parts().map(|part| part.from).filter(|from| *from > 0.0);
        let mut values = Vec::from_iter(self.parts().map(|part| part.to).chain(starts));
        values.sort_by(f64::total_cmp);
        values.dedup_by(|later, earlier| *later <= 1.001 * *earlier);
        values.len() < LEAST_VALUES
            && self.lines.is_empty()
            && self.rows.len() <= ROWS
            && self.rows.iter().all(is_plain)
    }

    pub fn draw(&self, area: &Area, body: Frame) -> Drawn {
        if self.are_figures() {
            return figures::draw(area, body, &Vec::from_iter(self.rows.iter().map(Row::figure)));
        }
        let top = body.top + 6 + (LINE + 4) * self.lines.len().min(2) as i32;
        let mut frame = Frame { top, bottom: body.bottom - axis_height(&self.scale(1.0, 1.0)), ..body };
        let most_bars = self.rows.iter().map(|row| row.bars.len()).max().unwrap_or(1);
        let layout = Layout::new(frame.height() / self.rows.len().max(1) as f64, most_bars);
        let names = layout.names(&self.rows);
        let widths = names.iter().flatten().map(|(text, letters)| letters.width(text));
        frame.left += (widths.fold(0.0, f64::max) + GAP) as i32 + 2;

        let reach = self.reach();
        let end = self.end(layout, frame.width(), reach);
        let mut plot = Plot::new(area, frame, self.scale(reach, end), Scale::marked("", 0.0..1.0, Vec::new()))?;
        let painter = Painter { area, frame, layout, reach, lines: &self.lines };
        for (number, row) in positions(&self.rows) {
            painter.draw_marks(&plot, row, number)?;
        }
        // Lines cross the bars, and give way to the texts.
        for Limit { value, label } in self.lines.iter().filter(|line| line.value <= reach) {
            plot.dashed((*value, 0.0), (*value, 1.0))?;
            plot.caption(label, *value, Letters { size: 17.0, ..BOLD })?;
        }
        for (number, (row, name)) in positions(self.rows.iter().zip(names)) {
            let (first, last) =
                (painter.middle(row, number, 0), painter.middle(row, number, row.bars.len().max(1) - 1));
            write_lines(area, &name, (frame.left - GAP as i32, first.midpoint(last)), HPos::Right)?;
            painter.write_values(&plot, row, number)?;
        }
        Ok(())
    }

    /// Where the axis ends, so that each value has room after its bar, or after its own limit if it would cross that.
    fn end(&self, layout: Layout, width: f64, reach: f64) -> f64 {
        let mut end = 1.04 * reach;
        // A longer axis moves the limits closer to the bars.
        for row in self.rows.iter().chain(&self.rows) {
            for bar in &row.bars {
                let room = (layout.label_width(row, bar) + 2.0 * GAP).min(0.6 * width) / width;
                let start = bar.extent().min(reach);
                let crossed = bar.limit.filter(|limit| *limit <= reach.min(start + room * end));
                end = end.max(start.max(crossed.unwrap_or(0.0)) / (1.0 - room));
            }
        }
        end
    }

    /// Where the longest bar or the last limit is drawn. An endless bar is longer than any other.
    fn reach(&self) -> f64 {
        let bars = || self.rows.iter().flat_map(|row| &row.bars);
        let ends = || bars().map(Bar::extent);
        let longest = ends().filter(|end| end.is_finite()).fold(0.0, f64::max);
        let is_endless = ends().any(f64::is_infinite);
        let shows_all = longest == 0.0 || matches!(self.unit, Unit::Limits | Unit::Targets);
        let own = bars().filter_map(|bar| bar.limit).filter(|limit| shows_all || *limit <= STRETCH * longest);
        let near = self.lines.iter().map(|line| line.value).chain(own).filter(|limit| limit.is_finite());
        let reach = (near.fold(longest, f64::max) * if is_endless { 1.3 } else { 1.0 }).min(self.longest);
        if reach.is_normal() { reach } else { 1.0 }
    }

    /// It has no ticks in the room for the labels of the longest bars.
    fn scale(&self, reach: f64, end: f64) -> Scale {
        let mut scale = match self.unit {
            Unit::Seconds => Scale::times(0.0..end),
            Unit::Share | Unit::Limits => Scale::linear("", 0.0..end, percent),
            Unit::Targets => Scale::marked("", 0.0..end, Vec::new()),
            Unit::Count => Scale::linear("", 0.0..end, count),
            Unit::PerYear => Scale::linear("", 0.0..end, frequency),
            Unit::Money(cost) => Scale::linear("", 0.0..end, |amount| cost.format(amount)),
        };
        let is_whole = matches!(self.unit, Unit::Count | Unit::Money(_));
        let is_broken = self.rows.iter().flat_map(|row| &row.bars).any(|bar| bar.end() > reach);
        let last = if is_broken { 0.9 * reach } else { 1.15 * reach };
        scale.ticks.retain(|(value, _)| *value <= last && (!is_whole || (value - value.round()).abs() < 1e-6));
        scale
    }
}

impl Slide {
    fn omit_rows(&mut self, hidden: &[Row]) {
        let mut unnamed = hidden.len();
        let mut counts = Vec::new();
        for (held, word) in [(Held::Missed, "missed"), (Held::Undecided, "at risk"), (Held::Untested, "untested")] {
            let rows = hidden.iter().filter(|row| row.verdict == Some(held));
            let names = Vec::from_iter(rows.map(|row| truncate(&row.name, 40)));
            let color = palette::of_verdict(Some(held));
            // More names would cost the words of a row, and longer ones would not fit a line.
            if names.len() > 4 || names.iter().map(|name| length(name)).sum::<usize>() > 100 {
                counts.push(Label { text: format!("{} {word}", names.len()), color });
            } else if !names.is_empty() {
                self.alert(format!("also {word}: {}", some_of(&names, names.len())), color);
            }
            unnamed -= names.len();
        }
        let Some(worst) = counts.first() else { return self.omit(unnamed) };
        let others = (unnamed > 0).then(|| plural(unnamed, "other"));
        let texts = Vec::from_iter(counts.iter().map(|count| count.text.clone()).chain(others));
        self.alert(format!("not shown: {}", texts.join(", ")), worst.color);
    }
}

/// A line of text, with its style.
type Line = (String, Letters);

/// The sizes that suit the height of a row, in pixels.
#[derive(Clone, Copy)]
struct Layout {
    height: f64,
    letters: Letters,
}

impl Layout {
    fn new(height: f64, bars: usize) -> Self {
        let size = match height {
            _ if bars > 1 && height < 24.0 * bars as f64 => TEN_POINTS,
            90.0.. => 19.0,
            60.0.. => 17.0,
            24.0.. => 16.0,
            _ => TEN_POINTS,
        };
        Self { height, letters: Letters { size, ..TEXT } }
    }

    fn small(self) -> Letters {
        Letters { size: (self.letters.size - 2.0).max(NOTE.size.min(self.letters.size)), ..NOTE }
    }

    /// The name of each row, wrapped if there is room, and then its details.
    fn names(self, rows: &[Row]) -> Vec<Vec<Line>> {
        let room = (self.height / (self.letters.size + 4.0)).clamp(1.0, 5.0) as usize;
        let bold = Letters { bold: rows.iter().any(|row| row.is_bold), ..self.letters };
        let shortened = bold.names(&Vec::from_iter(rows.iter().map(|row| &row.name)), NAMES);
        let mut all = Vec::new();
        for (row, shortened) in rows.iter().zip(shortened) {
            let letters = Letters { bold: row.is_bold, ..self.letters };
            let most = room.saturating_sub(row.details.len()).clamp(1, 3);
            let wrapped = [0.8, 1.0].map(|share| letters.lines(&one_line(&row.name), share * NAMES, usize::MAX));
            let fits = |lines: &Vec<String>| lines.len() <= most && lines.join(" ") == row.name;
            let mut lines = match wrapped.into_iter().find(fits) {
                Some(name) => Vec::from_iter(name.into_iter().map(|line| (line, letters))),
                None => self.small_name(row, letters).unwrap_or_else(|| vec![(shortened, letters)]),
            };
            // The last details matter most.
            let details = &row.details[row.details.len().saturating_sub(room.saturating_sub(lines.len()))..];
            for (position, Label { text, color }) in details.iter().enumerate() {
                let free = room.saturating_sub(lines.len() + details.len() - position - 1).max(1);
                let small = Letters { color: *color, ..self.small() };
                let share = if small.holds(text, 0.8 * NAMES, free) { 0.8 } else { 1.0 };
                lines.extend(small.shrunk_lines(text, share * NAMES, 1.16 * small.size * free as f64));
            }
            all.push(lines);
        }
        all
    }

    /// A long name in smaller letters, if those hold all of it.
    fn small_name(self, row: &Row, letters: Letters) -> Option<Vec<Line>> {
        let small = Letters { size: TEN_POINTS, ..letters };
        let most = ((self.height / (1.27 * TEN_POINTS)) as usize).clamp(1, 3);
        small.holds(&row.name, NAMES, most).then(|| small.styled_lines(&one_line(&row.name), NAMES, most))
    }

    fn remark_height(self, row: &Row) -> f64 {
        if row.remark.is_empty() || self.height < WITH_REMARK { 0.0 } else { 2.0 * f64::from(LINE) }
    }

    /// The height that each bar of a row has for itself.
    fn slot(self, row: &Row) -> f64 {
        match row.bars.len() {
            1 => (self.height - self.remark_height(row)).min(THICKNESS / 0.6),
            bars => (0.8 * self.height / bars as f64).min(TWO_LINES + 10.0),
        }
    }

    /// The value and the verdict. They are side by side in a low row.
    fn label(self, bar: &Bar) -> Vec<Line> {
        let value = Letters { bold: bar.color != Some(SOFT), color: bar.value_color(), ..self.letters };
        let verdict = Letters { color: bar.color.unwrap_or(SOFT), ..self.small() };
        [(bar.value.clone(), value), (bar.verdict.clone(), verdict)]
            .into_iter()
            .filter(|(text, _)| !text.is_empty())
            .collect()
    }

    fn label_width(self, row: &Row, bar: &Bar) -> f64 {
        label_width(&self.label(bar), self.slot(row) >= TWO_LINES)
    }
}

fn label_width(lines: &[Line], is_stacked: bool) -> f64 {
    let widths = lines.iter().map(|(text, letters)| letters.width(text));
    widths.reduce(|first, second| if is_stacked { first.max(second) } else { first + GAP + second }).unwrap_or(0.0)
}

struct Painter<'a, 'p> {
    area: &'a Area<'p>,
    frame: Frame,
    layout: Layout,
    /// Where a bar is broken.
    reach: f64,
    lines: &'a [Limit],
}

impl Painter<'_, '_> {
    fn x(&self, plot: &Plot, value: f64) -> i32 {
        plot.pixel((value.min(self.reach), 0.0)).0
    }

    /// The height of the middle of a bar.
    fn middle(&self, row: &Row, number: f64, bar: usize) -> i32 {
        let center = self.layout.height * (number + 0.5) - self.layout.remark_height(row) / 2.0;
        let offset = self.layout.slot(row) * (bar as f64 - (row.bars.len() as f64 - 1.0) / 2.0);
        self.frame.top + (center + offset) as i32
    }

    fn half_thickness(&self, row: &Row) -> i32 {
        (self.layout.slot(row) * if row.bars.len() == 1 { 0.3 } else { 0.42 }) as i32
    }

    fn draw_marks(&self, plot: &Plot, row: &Row, number: f64) -> Drawn {
        let half = self.half_thickness(row);
        for (position, bar) in row.bars.iter().enumerate() {
            let y = self.middle(row, number, position);
            let fill = |left: i32, right: i32, color: RGBColor| {
                self.area.draw(&Rectangle::new([(left, y - half), (right, y + half)], color.filled()))
            };
            for part in bar.parts.iter().filter(|part| part.from != part.to) {
                let [from, to] = [part.from, part.to].map(|value| self.x(plot, value));
                // A bar too short for a pixel is still no zero.
                let least = if part.from == 0.0 || bar.parts.len() == 1 && part.from < part.to { 3 } else { 0 };
                fill(from.min(to), from.max(to).max(from + least), part.color)?;
            }
            if bar.end() > self.reach {
                let right = self.x(plot, self.reach);
                fill(right - 26, right - 20, WHITE)?;
                fill(right - 14, right - 8, WHITE)?;
            }
            if let Some((low, high)) = bar.interval {
                let [low, high] = [low, high].map(|value| self.x(plot, value));
                let whisker = [(low, y - 6), (low, y + 6), (low, y), (high, y), (high, y - 6), (high, y + 6)];
                self.area.draw(&PathElement::new(whisker, BLACK.stroke_width(2)))?;
            }
            if let Some(x) = self.limit(plot, bar) {
                self.area.draw(&PathElement::new([(x, y - half - 4), (x, y + half + 4)], INK.stroke_width(3)))?;
            }
        }
        Ok(())
    }

    fn limit(&self, plot: &Plot, bar: &Bar) -> Option<i32> {
        bar.limit.filter(|limit| *limit <= self.reach).map(|limit| self.x(plot, limit))
    }

    /// The last of the lines of all rows that stand between two pixels.
    fn line_within(&self, plot: &Plot, from: i32, to: i32) -> Option<i32> {
        self.lines.iter().map(|line| self.x(plot, line.value)).filter(|x| (from..to).contains(x)).max()
    }

    /// Writes the label within the last part, if it has room there and no line crosses it. Returns whether it does.
    fn write_inside(&self, plot: &Plot, row: &Row, bar: &Bar, y: i32) -> Drawn<bool> {
        let Some(part) = bar.parts.last().filter(|part| part.label.is_empty() && bar.extent() == bar.end()) else {
            return Ok(false);
        };
        let thickness = f64::from(2 * self.half_thickness(row));
        let is_stacked = thickness >= TWO_LINES;
        let mut lines = self.layout.label(bar);
        for (_, letters) in &mut lines {
            letters.color = palette::text_on(part.color);
        }
        let width = (label_width(&lines, is_stacked) + 2.0 * GAP) as i32;
        let [from, to] = [part.from, part.to].map(|value| self.x(plot, value));
        let left = if to < from { to } else { to - width };
        let fits = width <= (to - from).abs() && thickness > self.layout.letters.size && bar.end() <= self.reach;
        if !fits || self.line_within(plot, left + 4, left + width - 4).is_some() {
            return Ok(false);
        }
        self.write_label(lines, (left + GAP as i32, y), is_stacked)?;
        Ok(true)
    }

    fn write_label(&self, mut lines: Vec<Line>, (mut left, y): (i32, i32), is_stacked: bool) -> Drawn {
        for (text, letters) in &mut lines {
            *text = letters.name(text, f64::from(self.frame.right - left));
            if !is_stacked {
                write(self.area, text, (left, y), HPos::Left, *letters)?;
                left += (letters.width(text) + GAP) as i32;
            }
        }
        if is_stacked { write_lines(self.area, &lines, (left, y), HPos::Left) } else { Ok(()) }
    }

    /// A value beyond a line would seem to exceed it. It stands inside its bar instead, or else in a gap of the line.
    fn write_values(&self, plot: &Plot, row: &Row, number: f64) -> Drawn {
        let small = self.layout.small();
        let gap = GAP as i32;
        for (position, bar) in row.bars.iter().enumerate() {
            let y = self.middle(row, number, position);
            let is_labeled = self.write_parts(plot, row, bar, y)?;
            let width = self.layout.label_width(row, bar) as i32;
            let end = self.x(plot, bar.extent());
            let limit = self.limit(plot, bar).filter(|x| (end..end + width + 2 * gap).contains(x));
            let left = limit.unwrap_or(end) + gap;
            let is_leftward = bar.parts.iter().any(|part| part.to < part.from);
            let is_crossed = self.line_within(plot, end, left + width + 4).is_some();
            let mut next = left;
            if !((is_leftward || is_crossed) && self.write_inside(plot, row, bar, y)?) {
                self.write_label(self.layout.label(bar), (left, y), self.layout.slot(row) >= TWO_LINES)?;
                next += width + 2 * gap;
            }
            let aside = small.width(&bar.aside) as i32;
            let mut limits = self.limit(plot, bar).into_iter().chain(self.line_within(plot, next - gap, next + aside));
            next = limits.rfind(|x| (next - gap..next + aside).contains(x)).map_or(next, |x| x + gap);
            if !is_labeled && next + aside <= self.frame.right {
                write(self.area, &bar.aside, (next, y), HPos::Left, small)?;
            }
        }
        let letters = Letters { size: 15.0, ..NOTE };
        let remark = letters.lines(&row.remark, self.frame.width() - GAP, usize::MAX);
        if self.layout.remark_height(row) > 0.0 && remark.len() <= 2 {
            let y = self.middle(row, number, 0) + self.half_thickness(row).max(LINE) + 6;
            let at = (self.frame.left + GAP as i32, y + LINE * remark.len() as i32 / 2);
            write(self.area, &remark.join("\n"), at, HPos::Left, letters)?;
        }
        Ok(())
    }

    /// Returns whether any part has room for its label.
    fn write_parts(&self, plot: &Plot, row: &Row, bar: &Bar, y: i32) -> Drawn<bool> {
        let most = (f64::from(2 * self.half_thickness(row)) / (self.layout.small().size + 4.0)).min(2.0) as usize;
        let mut is_labeled = false;
        for part in bar.parts.iter().filter(|part| !part.label.is_empty()) {
            let letters = Letters { color: palette::text_on(part.color), ..self.layout.small() };
            let gap = if bar.end() > self.reach { 34 } else { 10 };
            let right = (self.x(plot, part.to) - 10).min(self.x(plot, bar.end()) - gap);
            let from = self.x(plot, part.from);
            let left = self.line_within(plot, from, right).unwrap_or(from);
            let lines = letters.lines(&part.label, f64::from(right - left - 8), usize::MAX);
            if lines.len() <= most && lines.join(" ") == part.label {
                write(self.area, &lines.join("\n"), (right, y), HPos::Right, letters)?;
                is_labeled = true;
            }
        }
        Ok(is_labeled)
    }
}

/// Lines that are vertically centered on a pixel together.
fn write_lines(area: &Area, lines: &[Line], (x, middle): (i32, i32), anchor: HPos) -> Drawn {
    let height = |letters: &Letters| 1.27 * letters.size;
    let mut top = f64::from(middle) - lines.iter().map(|(_, letters)| height(letters)).sum::<f64>() / 2.0;
    for (text, letters) in lines {
        write(area, text, (x, (top + height(letters) / 2.0).round() as i32), anchor, *letters)?;
        top += height(letters);
    }
    Ok(())
}

/// Each item with its number.
pub(super) fn positions<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = (f64, T)> {
    (0..).map(f64::from).zip(items)
}

/// Keeps the `most` items with the lowest keys, in their order, and returns the others.
pub(super) fn keep_first<T, K: Ord>(items: &mut Vec<T>, most: usize, key: impl Fn(usize, &T) -> K) -> Vec<T> {
    let mut ranked: Vec<(usize, T)> = items.drain(..).enumerate().collect();
    ranked.sort_by_cached_key(|(position, item)| key(*position, item));
    let hidden = ranked.split_off(most.min(ranked.len()));
    ranked.sort_by_key(|(position, _)| *position);
    items.extend(ranked.into_iter().map(|(_, item)| item));
    hidden.into_iter().map(|(_, item)| item).collect()
}
