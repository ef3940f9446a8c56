//! The texts of a drawing as text boxes, one for each label.
//!
//! A drawing has only single lines of text. Those that are drawn one after the other, each just below the last, are one
//! label. Where a line was wrapped, the text box wraps it again, so that a translator gets the whole sentence.

use super::frame::{Frame, Placement};
use super::theme::fill;
use crate::chart::letters::{Letters, unbreakable};
use crate::chart::shape::{At, Shape};
use hadr_core::phrase::truncate;
use quick_xml::escape::escape;

/// The greatest distance between two lines of a label, and the height of a single line, as multiples of the font size.
const WIDEST_PITCH: f64 = 1.6;
const LINE_HEIGHT: f64 = 1.2;
/// Where there is room, a box is so many times as wide as its text, since a translation is often longer.
const GROWTH: f64 = 2.0;
/// The box of a short text grows by at least this multiple of its font size, which is room for a long word.
const LONG_WORD: f64 = 6.0;
/// The distance that such a box keeps from the next label and from the edge, in pixels.
const CLEARANCE: f64 = 6.0;
/// The most columns of the name by which a program lists a box.
const NAME: usize = 40;

pub(super) struct Label<'a> {
    x: f64,
    anchor: At,
    /// There is at least one.
    lines: Vec<Line<'a>>,
    /// How much wider its box is than its text, in pixels.
    slack: f64,
}

#[derive(Clone, Copy)]
struct Line<'a> {
    text: &'a str,
    y: f64,
    letters: Letters,
    /// In pixels.
    width: f64,
}

/// Returns the labels of a drawing that is `width` pixels wide, in their order.
pub(super) fn gather(shapes: &[Shape], width: f64) -> Vec<Label<'_>> {
    let mut labels: Vec<Label> = Vec::new();
    let mut follows_text = false;
    for shape in shapes {
        let Shape::Text(text, (x, y), anchor, letters) = shape else {
            follows_text = false;
            continue;
        };
        if text.trim().is_empty() {
            continue;
        }
        let line = Line { text, y: *y, letters: *letters, width: letters.width(text) };
        match labels.last_mut() {
            Some(last) if follows_text && last.x == *x && last.anchor == *anchor && last.is_just_above(line) => {
                last.lines.push(line);
            }
            _ => labels.push(Label { x: *x, anchor: *anchor, lines: vec![line], slack: 0.0 }),
        }
        follows_text = true;
    }
    let frames = Vec::from_iter(labels.iter().map(Label::frame));
    for label in &mut labels {
        label.slack = label.room(&frames, width);
    }
    labels
}

impl Label<'_> {
    pub fn text(&self) -> String {
        joined(&self.lines)
    }

    pub fn text_box(&self, id: usize, placement: Placement) -> String {
        let (alignment, direction) = match self.anchor {
            At::Left => ("l", "horz"),
            At::Middle => ("ctr", "horz"),
            At::Right => ("r", "horz"),
            At::Upward => ("ctr", "vert270"),
        };
        let mut spacing = String::new();
        if self.lines.len() > 1 {
            spacing = format!(r#"<a:lnSpc><a:spcPts val="{}"/></a:lnSpc>"#, placement.font_size(self.pitch()));
        }
        let mut paragraphs = String::new();
        for lines in self.paragraphs() {
            let Letters { size, bold, color } = lines[0].letters;
            paragraphs += &format!(
                "<a:p><a:pPr algn=\"{alignment}\">{spacing}</a:pPr>\
                 <a:r><a:rPr sz=\"{}\" b=\"{}\">{}</a:rPr><a:t>{}</a:t></a:r></a:p>",
                placement.font_size(size),
                u8::from(bold),
                fill(color),
                escape(paragraph(lines))
            );
        }
        format!(
            "<p:sp><p:nvSpPr><p:cNvPr id=\"{id}\" name=\"{}\"/><p:cNvSpPr txBox=\"1\"/><p:nvPr/></p:nvSpPr>\
             <p:spPr>{}<a:prstGeom prst=\"rect\"><a:avLst/></a:prstGeom><a:noFill/></p:spPr>\
             <p:txBody><a:bodyPr vert=\"{direction}\" wrap=\"square\" lIns=\"0\" tIns=\"0\" rIns=\"0\" bIns=\"0\" \
             anchor=\"ctr\"><a:noAutofit/></a:bodyPr><a:lstStyle/>{paragraphs}</p:txBody></p:sp>\n",
            escape(truncate(&self.text(), NAME)),
            placement.transform(self.frame(), "")
        )
    }

    fn is_just_above(&self, next: Line) -> bool {
        let last = self.lines[self.lines.len() - 1];
        let pitch = (next.y - last.y) / last.letters.size.midpoint(next.letters.size);
        self.anchor != At::Upward && 0.0 < pitch && pitch <= WIDEST_PITCH
    }

    /// Returns the mean distance between its lines, in pixels.
    fn pitch(&self) -> f64 {
        match self.lines[..] {
            [first, .., last] => (last.y - first.y) / (self.lines.len() - 1) as f64,
            _ => LINE_HEIGHT * self.lines[0].letters.size,
        }
    }

    fn width(&self) -> f64 {
        self.lines.iter().map(|line| line.width).fold(0.0, f64::max)
    }

    /// A line continues its paragraph if the line before ends no statement, and had no room for its first word.
    fn paragraphs(&self) -> impl Iterator<Item = &[Line<'_>]> {
        let width = self.width();
        self.lines.chunk_by(move |line, next| {
            // A number stays with its unit when a line is wrapped.
            let words = if next.text.starts_with(|first: char| first.is_ascii_digit()) { 2 } else { 1 };
            let start = Vec::from_iter(next.text.split(' ').take(words)).join(" ");
            let is_full = line.letters.width(&format!("{} {start}", line.text)) > width;
            line.letters == next.letters && is_full && !line.text.ends_with(['.', ')'])
        })
    }

    fn frame(&self) -> Frame {
        let middle = self.lines[0].y.midpoint(self.lines[self.lines.len() - 1].y);
        let (mut width, mut height) = (self.width() + self.slack, self.pitch() * self.lines.len() as f64);
        if self.anchor == At::Upward {
            (width, height) = (height, width);
        }
        let left = match self.anchor {
            At::Left => self.x,
            At::Middle | At::Upward => self.x - width / 2.0,
            At::Right => self.x - width,
        };
        Frame { left, top: middle - height / 2.0, right: left + width, bottom: middle + height / 2.0 }
    }

    /// Returns by how many pixels its box can grow between the `frames` of all labels, in a drawing of this `width`. A
    /// box that wraps its text keeps the width at which the drawing has wrapped it.
    fn room(&self, frames: &[Frame], width: f64) -> f64 {
        let least = self.lines[0].letters.size / 4.0;
        if self.anchor == At::Upward || self.paragraphs().any(|lines| lines.len() > 1) {
            return least;
        }
        let own = self.frame();
        let (mut before, mut after) = (own.left, width - own.right);
        for other in frames.iter().filter(|other| other.top < own.bottom && own.top < other.bottom) {
            if other.left > own.left {
                after = after.min(other.left - own.right);
            } else if other.right < own.right {
                before = before.min(own.left - other.right);
            }
        }
        let free = match self.anchor {
            At::Left => after,
            At::Right => before,
            At::Middle | At::Upward => before.min(after),
        };
        let wanted = ((GROWTH - 1.0) * own.width()).max(LONG_WORD * self.lines[0].letters.size);
        (free - CLEARANCE).min(wanted).max(least)
    }
}

fn joined(lines: &[Line]) -> String {
    Vec::from_iter(lines.iter().map(|line| line.text)).join(" ")
}

/// A text box wraps in its own font, so no-break spaces keep each number with its unit.
fn paragraph(lines: &[Line]) -> String {
    let text = joined(lines);
    if lines.len() == 1 {
        return text;
    }
    Vec::from_iter(unbreakable(&text).iter().map(|word| word.replace(' ', "\u{a0}"))).join(" ")
}
