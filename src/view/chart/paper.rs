//! A display list: collects shapes, then renders them as SVG, as PNG or as a PowerPoint slide.

use super::Format;
use super::fallback::{Fallback, WARNING};
use super::letters::{Letters, pixels, words};
use super::pptx::{self, Layout, SlidePart};
use super::shape::Shape;
use hadr_core::phrase::one_line;
use plotters::backend::DrawingBackend;
use plotters::coord::Shift;
use plotters::drawing::DrawingAreaErrorKind;
use plotters::prelude::{
    BitMapBackend, Circle, DrawingArea, FontFamily, FontStyle, IntoDrawingArea, PathElement, Polygon, RGBColor,
    SVGBackend, Text,
};
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{Color, FontTransform, TextStyle};
use std::collections::BTreeSet;

pub use super::shape::At;

/// The shapes of a drawing. Coordinates are pixels from the top left corner.
///
/// For a slide that can be edited, a drawing begins with its title, and has the lines of a label one after the other.
#[derive(Default)]
pub struct Paper {
    shapes: Vec<Shape>,
}

impl Paper {
    pub fn area(&mut self, points: Vec<(f64, f64)>, color: RGBColor) {
        self.shapes.push(Shape::Area(points, color));
    }

    pub(super) fn rectangle(&mut self, [left, right]: [f64; 2], [top, bottom]: [f64; 2], color: RGBColor) {
        self.area(vec![(left, top), (right, top), (right, bottom), (left, bottom)], color);
    }

    pub fn line(&mut self, points: Vec<(f64, f64)>, width: f64, color: RGBColor) {
        self.shapes.push(Shape::Line(points, width, color));
    }

    pub fn dot(&mut self, center: (f64, f64), radius: f64, color: RGBColor) {
        self.shapes.push(Shape::Dot(center, radius, color));
    }

    /// Adds a text that is vertically centered on `at`, with the anchor `end`.
    pub fn text(&mut self, text: &str, at: (f64, f64), end: At, letters: Letters) {
        self.shapes.push(Shape::Text(one_line(text), at, end, letters));
    }

    /// Adds lines of text, `pitch` pixels apart, that are vertically centered on `middle` together.
    pub(super) fn lines(&mut self, lines: &[(String, Letters)], (x, middle): (f64, f64), end: At, pitch: f64) {
        for (number, (text, letters)) in lines.iter().enumerate() {
            self.text(text, (x, middle + pitch * (number as f64 - (lines.len() - 1) as f64 / 2.0)), end, *letters);
        }
    }

    /// The number of its words and figures.
    pub(super) fn words(&self) -> usize {
        self.shapes.iter().map(|shape| if let Shape::Text(text, ..) = shape { words(text) } else { 0 }).sum()
    }

    /// Cuts the straight lines of a color that are drawn so far where they cross a box, given by its ranges of x and y.
    pub(super) fn interrupt_lines(&mut self, color: RGBColor, bounds: [[f64; 2]; 2]) {
        for shape in std::mem::take(&mut self.shapes) {
            match shape {
                Shape::Line(points, width, line_color) if line_color == color && is_straight(&points) => {
                    let parts = parts_outside([points[0], points[points.len() - 1]], bounds);
                    self.shapes.extend(parts.into_iter().map(|part| Shape::Line(part.into(), width, color)));
                }
                other => self.shapes.push(other),
            }
        }
    }

    /// Renders the shapes, and returns the bytes of the image file.
    pub fn picture(&self, (width, height): (f64, f64), format: Format) -> Result<Vec<u8>, String> {
        // A PNG has twice the resolution, for high-density screens.
        let scale = if format == Format::Png { 2.0 } else { 1.0 };
        let size = ((width * scale) as u32, (height * scale) as u32);
        match format {
            Format::Svg => {
                let mut text = String::new();
                self.paint(&SVGBackend::with_string(&mut text, size).into_drawing_area(), scale, &Fallback::default())?;
                Ok(text.into_bytes())
            }
            Format::Png => {
                let fallback = Fallback::new(self.missing_characters());
                let mut pixels = vec![0; size.0 as usize * size.1 as usize * 3];
                self.paint(&BitMapBackend::with_buffer(&mut pixels, size).into_drawing_area(), scale, &fallback)?;
                encode(&pixels, size, fallback.warning()).map_err(|error| error.to_string())
            }
            Format::Pptx => {
                let xml = self.picture((width, height), Format::SlideXml)?;
                Ok(pptx::presentation(&[SlidePart { layout: Layout::TitleOnly, xml }]))
            }
            Format::SlideXml => Ok(pptx::slide(&self.shapes, (width, height)).into_bytes()),
        }
    }

    fn missing_characters(&self) -> BTreeSet<char> {
        let mut missing = BTreeSet::new();
        for shape in &self.shapes {
            if let Shape::Text(text, .., letters) = shape {
                missing.extend(text.chars().filter(|letter| letters.lacks(*letter)));
            }
        }
        missing
    }

    fn paint<B: DrawingBackend>(
        &self,
        area: &DrawingArea<B, Shift>,
        scale: f64,
        fallback: &Fallback,
    ) -> Result<(), String> {
        let at = |&(x, y): &(f64, f64)| ((x * scale).round() as i32, (y * scale).round() as i32);
        let message = |error: DrawingAreaErrorKind<B::ErrorType>| error.to_string();
        area.fill(&plotters::style::WHITE).map_err(message)?;
        for shape in &self.shapes {
            let drawn = match shape {
                Shape::Area(points, color) => {
                    area.draw(&Polygon::new(points.iter().map(at).collect::<Vec<_>>(), color.filled()))
                }
                Shape::Dot(center, radius, color) => {
                    area.draw(&Circle::new(at(center), radius * scale, color.filled()))
                }
                // The bitmap backend leaves holes where a thick line overlaps itself, so each segment is drawn alone.
                Shape::Line(points, width, color) if scale > 1.0 && points.len() > 2 => {
                    for [from, to] in points.array_windows() {
                        let stroke = (width * scale).round() as u32;
                        area.draw(&Circle::new(at(from), stroke / 2, color.filled())).map_err(message)?;
                        area.draw(&PathElement::new([at(from), at(to)], color.stroke_width(stroke)))
                            .map_err(message)?;
                    }
                    Ok(())
                }
                Shape::Line(points, width, color) => {
                    let style = color.stroke_width((width * scale).round() as u32);
                    area.draw(&PathElement::new(points.iter().map(at).collect::<Vec<_>>(), style))
                }
                Shape::Text(text, (x, y), end, letters) if scale > 1.0 => {
                    let left = match end {
                        At::Left => *x,
                        At::Middle | At::Upward => x - letters.width(text) / 2.0,
                        At::Right => x - letters.width(text),
                    };
                    let center = at(&(*x, *y));
                    let turned = |x, y| {
                        if *end == At::Upward { (center.0 + y - center.1, center.1 - x + center.0) } else { (x, y) }
                    };
                    let dots = pixels(text, (left * scale, y * scale), letters.scaled(scale), fallback);
                    for (x, y, share) in dots {
                        area.draw_pixel(turned(x, y), &letters.color.mix(share)).map_err(message)?;
                    }
                    Ok(())
                }
                Shape::Text(text, place, end, letters) => {
                    let style = if letters.bold { FontStyle::Bold } else { FontStyle::Normal };
                    let turn = if *end == At::Upward { FontTransform::Rotate270 } else { FontTransform::None };
                    let end = match end {
                        At::Left => HPos::Left,
                        At::Middle | At::Upward => HPos::Center,
                        At::Right => HPos::Right,
                    };
                    // plotters expects the line height, which it takes to be 1.24 em.
                    let font = (FontFamily::SansSerif, letters.size * 1.24, style);
                    let style =
                        TextStyle::from(font).transform(turn).color(&letters.color).pos(Pos::new(end, VPos::Center));
                    area.draw(&Text::new(text.as_str(), at(place), style))
                }
            };
            drawn.map_err(message)?;
        }
        area.present().map_err(message)
    }
}

fn is_straight(points: &[(f64, f64)]) -> bool {
    let [(x, y), _, ..] = points else { return false };
    points.iter().all(|point| point.0 == *x) || points.iter().all(|point| point.1 == *y)
}

/// What a box leaves of a horizontal or vertical line. Any other line stays whole.
fn parts_outside(line: [(f64, f64); 2], [xs, ys]: [[f64; 2]; 2]) -> Vec<[(f64, f64); 2]> {
    let [(x, y), (other_x, other_y)] = line;
    let is_within = |value: f64, [low, high]: [f64; 2]| low < value && value < high;
    let cut = |one: f64, other: f64, [low, high]: [f64; 2]| {
        let start = one.min(other);
        let end = one.max(other);
        let parts = [[start, low], [high, end]].into_iter().filter(|[from, to]| from < to);
        (start < high && low < end).then_some(parts)
    };
    if y == other_y
        && is_within(y, ys)
        && let Some(parts) = cut(x, other_x, xs)
    {
        return parts.map(|ends| ends.map(|x| (x, y))).collect();
    }
    if x == other_x
        && is_within(x, xs)
        && let Some(parts) = cut(y, other_y, ys)
    {
        return parts.map(|ends| ends.map(|y| (x, y))).collect();
    }
    vec![line]
}

fn encode(pixels: &[u8], (width, height): (u32, u32), warning: Option<String>) -> Result<Vec<u8>, png::EncodingError> {
    let mut picture = Vec::new();
    let mut encoder = png::Encoder::new(&mut picture, width, height);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    if let Some(warning) = warning {
        encoder.add_itxt_chunk(WARNING.into(), warning)?;
    }
    encoder.write_header()?.write_image_data(pixels)?;
    Ok(picture)
}
