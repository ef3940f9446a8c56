//! Measures, truncates and rasterizes text.
//!
//! The font is embedded, so that a chart is the same on every machine, even one without fonts.

use super::fallback::Fallback;
use ab_glyph::{Font, FontRef, OutlinedGlyph, Point, PxScale, ScaleFont, point};
use hadr_core::phrase::one_line;
use plotters::style::RGBColor;
use std::sync::LazyLock;
use unicode_width::UnicodeWidthChar;

/// A text style.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Letters {
    /// The font size (em), in pixels.
    pub size: f64,
    pub bold: bool,
    pub color: RGBColor,
}

/// The size of letters that are 10 pt on a slide of 13.33 inches.
pub(super) const TEN_POINTS: f64 = 13.4;

pub const INK: RGBColor = RGBColor(34, 34, 34);
pub const SOFT: RGBColor = RGBColor(100, 100, 100);

impl Letters {
    pub fn scaled(self, scale: f64) -> Self {
        Self { size: self.size * scale, ..self }
    }

    /// The rendered width of a text, in pixels.
    pub fn width(&self, text: &str) -> f64 {
        self.lay_out(text).last().map_or(0.0, |(.., end)| end.into())
    }

    /// Truncates a text to `max_width` pixels, with `…` at the end.
    pub fn fit(&self, text: &str, max_width: f64) -> String {
        self.cut(text, max_width, |_| 0)
    }

    /// Truncates a name to `max_width` pixels. Names often differ at their end, so `…` replaces the middle.
    pub fn name(&self, text: &str, max_width: f64) -> String {
        self.cut(text, max_width, |kept| kept * 2 / 5)
    }

    /// Truncates each name. Names that would then look the same keep the part in which they begin to differ.
    pub(super) fn names(&self, all: &[impl AsRef<str>], max_width: f64) -> Vec<String> {
        let pairs: Vec<(&str, String)> =
            all.iter().map(|name| (name.as_ref(), self.name(name.as_ref(), max_width))).collect();
        let distinct = |(name, short): &(&str, String)| {
            let twins = pairs.iter().filter(|(other, other_short)| other_short == short && other != name);
            let differences =
                twins.filter_map(|(other, _)| name.char_indices().zip(other.chars()).find(|(a, b)| a.1 != *b));
            let Some(at) = differences.map(|((at, _), _)| at).min() else { return short.clone() };
            let word = name[..at].trim_end_matches(char::is_alphanumeric).len();
            let from = if self.width(&name[word..at]) < max_width / 3.0 { word } else { at };
            let start = self.fit(&name[..from], max_width / 3.0);
            format!("{start}{}", self.fit(&name[from..], max_width - self.width(&start)))
        };
        pairs.iter().map(distinct).collect()
    }

    /// As many whole clauses as fit `max_width` pixels, and the number of the others.
    pub(super) fn list(&self, clauses: &[String], max_width: f64) -> String {
        let clauses: Vec<&str> = clauses.iter().map(|clause| clause.trim_end_matches('.')).collect();
        let rest = |shown: usize| match clauses.len().saturating_sub(shown) {
            0 => String::new(),
            hidden => format!("; and {hidden} more"),
        };
        let mut texts = (1..=clauses.len()).rev().map(|shown| clauses[..shown].join("; ") + &rest(shown));
        let first = || self.name(clauses.first().unwrap_or(&""), max_width - self.width(&rest(1))) + &rest(1);
        texts.find(|text| self.width(text) <= max_width).unwrap_or_else(first)
    }

    /// Wraps a text into at most `most` lines of `max_width` pixels, and truncates the last.
    pub fn lines(&self, text: &str, max_width: f64, most: usize) -> Vec<String> {
        let mut lines = vec![String::new()];
        for word in unbreakable(text) {
            let last = lines.len() - 1;
            let longer = if lines[last].is_empty() { word.clone() } else { format!("{} {word}", lines[last]) };
            if lines[last].is_empty() || self.width(&longer) <= max_width || lines.len() == most {
                lines[last] = longer;
            } else {
                lines.push(word);
            }
        }
        lines.iter().map(|line| self.fit(line, max_width)).collect()
    }

    /// The same [`lines`](Self::lines), each with this style. An empty text has none.
    pub(super) fn styled_lines(self, text: &str, max_width: f64, most: usize) -> Vec<(String, Self)> {
        self.lines(text, max_width, most).into_iter().filter(|line| !line.is_empty()).map(|line| (line, self)).collect()
    }

    /// The whole text in a box, with the largest letters that allow it: these, or down to ten points. Only then is it
    /// truncated. Every box has room for one line.
    pub(super) fn shrunk_lines(self, text: &str, width: f64, height: f64) -> Vec<(String, Self)> {
        let text = &one_line(text);
        let most = |letters: Self| ((height / (1.15 * letters.size)) as usize).max(1);
        let mut letters = self;
        while letters.size > TEN_POINTS && !letters.holds(text, width, most(letters)) {
            letters.size = (letters.size - 1.0).max(TEN_POINTS);
        }
        letters.styled_lines(text, width, most(letters))
    }

    /// Whether `most` lines of `max_width` pixels hold the whole text.
    pub(super) fn holds(&self, text: &str, max_width: f64, most: usize) -> bool {
        unbreakable(text).iter().all(|word| self.width(word) <= max_width)
            && self.lines(text, max_width, usize::MAX).len() <= most
    }

    /// Replaces characters with `…` until the text fits. `end(kept)` is how many of the kept characters follow the `…`.
    fn cut(&self, text: &str, max_width: f64, end: impl Fn(usize) -> usize) -> String {
        let text = &one_line(text);
        let letters: Vec<char> = text.chars().collect();
        let cut = |kept: usize| {
            let [begin, end] = [&letters[..kept - end(kept)], &letters[letters.len() - end(kept)..]];
            format!("{}…{}", String::from_iter(begin).trim_end(), String::from_iter(end).trim_start())
        };
        if self.width(text) <= max_width {
            return text.into();
        }
        let fitting = Vec::from_iter(1..letters.len()).partition_point(|kept| self.width(&cut(*kept)) <= max_width);
        if fitting == 0 { String::new() } else { cut(fitting) }
    }

    /// Whether a visible character is missing from the embedded font.
    pub(super) fn lacks(&self, letter: char) -> bool {
        let is_invisible = letter.is_whitespace()
            || matches!(letter, '\u{200b}'..='\u{200d}' | '\u{2060}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}');
        self.font().glyph_id(letter).0 == 0 && !is_invisible
    }

    /// Each character, and where it starts and ends. Missing ones get a standard width, so that the layout does not
    /// depend on the installed fonts.
    fn lay_out(&self, text: &str) -> impl Iterator<Item = (char, f32, f32)> {
        let font = self.font().as_scaled(self.scale(self.font()));
        let em = self.size as f32;
        let mut x = 0.0;
        let mut before = None;
        text.chars().map(move |letter| {
            let id = font.glyph_id(letter);
            let start = x + before.replace(id).map_or(0.0, |before| font.kern(before, id));
            let standard = || em * (0.68 * letter.width().unwrap_or(1) as f32).min(1.0);
            x = start + if id.0 == 0 { standard() } else { font.h_advance(id) };
            (letter, start, x)
        })
    }

    /// `ab_glyph` scales by ascent plus descent, whereas `size` and SVG use the em.
    fn scale(&self, font: &impl Font) -> PxScale {
        (self.size as f32 * font.height_unscaled() / font.units_per_em().unwrap_or(1_000.0)).into()
    }

    fn outline(&self, font: &impl Font, letter: char, at: Point) -> Option<OutlinedGlyph> {
        let id = Some(font.glyph_id(letter)).filter(|id| id.0 != 0)?;
        font.outline_glyph(id.with_scale_and_position(self.scale(font), at))
    }

    fn font(&self) -> &'static FontRef<'static> {
        if self.bold { &FONTS.1 } else { &FONTS.0 }
    }
}

static FONTS: LazyLock<(FontRef<'static>, FontRef<'static>)> = LazyLock::new(|| {
    let font = |bytes| FontRef::try_from_slice(bytes).expect("the fonts in `assets` can be read");
    (font(include_bytes!("../fonts/HadrSans.ttf")), font(include_bytes!("../fonts/HadrSans-Bold.ttf")))
});

/// Rasterizes a text that starts at `left` and is vertically centered on `middle`. Returns (x, y, coverage) of each
/// pixel.
pub(super) fn pixels(
    text: &str,
    (left, middle): (f64, f64),
    letters: Letters,
    fallback: &Fallback,
) -> Vec<(i32, i32, f64)> {
    // Capitals are 0.73 em high.
    let base = (middle + 0.365 * letters.size).round() as f32;
    let mut origin = left as f32;
    let outlines = letters.lay_out(text).filter_map(|(letter, start, end)| {
        let at = point(origin + start, base);
        match letters.lacks(letter).then(|| fallback.font_for(letter)) {
            None => letters.outline(letters.font(), letter, at),
            Some(Some(font)) => {
                // Its real width replaces the standard one.
                origin += font.as_scaled(letters.scale(font)).h_advance(font.glyph_id(letter)) - (end - start);
                letters.outline(font, letter, at)
            }
            Some(None) => letters.outline(letters.font(), char::REPLACEMENT_CHARACTER, at),
        }
    });
    let mut pixels = Vec::new();
    for outline in outlines {
        let corner = outline.px_bounds().min;
        outline.draw(|x, y, share| {
            pixels.push((corner.x as i32 + x as i32, corner.y as i32 + y as i32, f64::from(share).min(1.0)))
        });
    }
    pixels
}

/// How many words and figures a text has.
pub(super) fn words(text: &str) -> usize {
    unbreakable(text).iter().filter(|word| word.contains(char::is_alphanumeric)).count()
}

/// The words of a text, in which a number and its unit of time are one.
pub(super) fn unbreakable(text: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let is_unit = ["ms", "s", "min", "h", "days"].contains(&word.trim_end_matches(|c: char| !c.is_alphanumeric()));
        match words.last_mut() {
            Some(number) if is_unit && number.ends_with(|c: char| c.is_ascii_digit()) => *number += &format!(" {word}"),
            Some(previous) if word == "·" => *previous += " ·",
            _ => words.push(word.into()),
        }
    }
    words
}
