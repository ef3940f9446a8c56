//! A plotters backend that draws on `Paper`, so that `ChartBuilder` lays out text with the embedded font.

use super::letters::{INK, Letters};
use super::palette::{GRID, tint};
use super::paper::{At, Paper};
use plotters::style::{FontFamily, RGBColor, TextStyle};
use plotters_backend::text_anchor::{HPos, VPos};
use plotters_backend::{
    BackendColor, BackendCoord, BackendStyle, BackendTextStyle, DrawingBackend, DrawingErrorKind, FontStyle,
    FontTransform,
};
use std::convert::Infallible;

/// A 16:9 slide, in pixels.
pub(super) const SLIDE: (u32, u32) = (1280, 720);

pub(super) struct Canvas<'a>(pub &'a mut Paper);

type Drawn<T = ()> = Result<T, DrawingErrorKind<Infallible>>;

/// The plotters style that `Canvas` draws as these letters.
pub(super) fn font(letters: Letters) -> TextStyle<'static> {
    let weight = if letters.bold { FontStyle::Bold } else { FontStyle::Normal };
    let RGBColor(red, green, blue) = letters.color;
    TextStyle {
        color: BackendColor { alpha: 1.0, rgb: (red, green, blue) },
        ..(FontFamily::SansSerif, letters.size, weight).into()
    }
}

fn letters(style: &impl BackendTextStyle) -> Letters {
    Letters { size: style.size(), bold: matches!(style.style(), FontStyle::Bold), color: opaque(style.color()) }
}

/// The color as it appears on white.
fn opaque(BackendColor { alpha, rgb: (red, green, blue) }: BackendColor) -> RGBColor {
    tint(RGBColor(red, green, blue), alpha)
}

fn points(path: impl IntoIterator<Item = BackendCoord>) -> Vec<(f64, f64)> {
    let mut points: Vec<(f64, f64)> = path.into_iter().map(|(x, y)| (x.into(), y.into())).collect();
    points.dedup();
    points
}

/// The ranges of x and y that a horizontal text needs to be legible.
fn bounds(text: &str, (x, y): (f64, f64), anchor: At, letters: Letters) -> Option<[[f64; 2]; 2]> {
    /// In pixels: enough that no dash of a line remains between two lines of text.
    const PADDING: f64 = 5.0;
    let width = letters.width(text);
    let left = match anchor {
        At::Left => x,
        At::Middle => x - width / 2.0,
        At::Right => x - width,
        At::Upward => return None,
    };
    let half_height = letters.size / 2.0 + PADDING;
    Some([[left - PADDING, left + width + PADDING], [y - half_height, y + half_height]])
}

impl DrawingBackend for Canvas<'_> {
    type ErrorType = Infallible;

    fn get_size(&self) -> (u32, u32) {
        SLIDE
    }

    fn ensure_prepared(&mut self) -> Drawn {
        Ok(())
    }

    fn present(&mut self) -> Drawn {
        Ok(())
    }

    fn draw_pixel(&mut self, (x, y): BackendCoord, color: BackendColor) -> Drawn {
        self.draw_rect((x, y), (x + 1, y + 1), &color, true)
    }

    fn draw_line<S: BackendStyle>(&mut self, from: BackendCoord, to: BackendCoord, style: &S) -> Drawn {
        self.draw_path([from, to], style)
    }

    fn draw_rect<S: BackendStyle>(&mut self, a: BackendCoord, b: BackendCoord, style: &S, fill: bool) -> Drawn {
        let corners = [a, (b.0, a.1), b, (a.0, b.1), a];
        if fill { self.fill_polygon(corners, style) } else { self.draw_path(corners, style) }
    }

    fn draw_path<S: BackendStyle, I: IntoIterator<Item = BackendCoord>>(&mut self, path: I, style: &S) -> Drawn {
        if style.color().alpha > 0.0 {
            self.0.line(points(path), style.stroke_width().into(), opaque(style.color()));
        }
        Ok(())
    }

    fn fill_polygon<S: BackendStyle, I: IntoIterator<Item = BackendCoord>>(&mut self, path: I, style: &S) -> Drawn {
        if style.color().alpha > 0.0 {
            self.0.area(points(path), opaque(style.color()));
        }
        Ok(())
    }

    /// Charts use only filled circles.
    fn draw_circle<S: BackendStyle>(&mut self, (x, y): BackendCoord, radius: u32, style: &S, _fill: bool) -> Drawn {
        self.0.dot((x.into(), y.into()), radius.into(), opaque(style.color()));
        Ok(())
    }

    /// Unlike in plotters' own backends, a text may have several lines.
    fn draw_text<S: BackendTextStyle>(&mut self, text: &str, style: &S, (x, y): BackendCoord) -> Drawn {
        let letters = letters(style);
        let x = f64::from(x);
        let y = f64::from(y);
        let spacing = letters.size + 4.0;
        let extra = spacing * text.lines().skip(1).count() as f64;
        let to_middle = match style.anchor().v_pos {
            VPos::Top => letters.size / 2.0,
            VPos::Center => -extra / 2.0,
            VPos::Bottom => -letters.size / 2.0 - extra,
        };
        let (place, anchor) = match (style.transform(), style.anchor().h_pos) {
            (FontTransform::Rotate270, _) => ((x + to_middle, y), At::Upward),
            (_, HPos::Left) => ((x, y + to_middle), At::Left),
            (_, HPos::Center) => ((x, y + to_middle), At::Middle),
            (_, HPos::Right) => ((x, y + to_middle), At::Right),
        };
        for (number, line) in (0..).map(f64::from).zip(text.lines()) {
            let at = (place.0, place.1 + number * spacing);
            if let Some(bounds) = bounds(line, at, anchor, letters) {
                self.0.interrupt_lines(GRID, bounds);
                self.0.interrupt_lines(INK, bounds);
            }
            self.0.text(line, at, anchor, letters);
        }
        Ok(())
    }

    fn estimate_text_size<S: BackendTextStyle>(&self, text: &str, style: &S) -> Drawn<(u32, u32)> {
        let width = text.lines().map(|line| letters(style).width(line)).fold(0.0, f64::max);
        Ok((width.ceil() as u32, style.size().ceil() as u32))
    }
}
