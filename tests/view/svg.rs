//! Reads the geometry of a chart back from its SVG.

use crate::support::Tolerance;
use crate::support::svg::{attribute, coordinates, number, text_width};

/// Rounding to pixels moves a position by up to 2.5, inclusive.
pub const PIXELS: Tolerance = Tolerance::Absolute(2.5_f64.next_up());

pub const PASS: &str = "fill=\"#0A7350\"";
pub const FAIL: &str = "fill=\"#A51C30\"";
pub const AMBER: &str = "fill=\"#E69F00\"";
pub const BLUE: &str = "fill=\"#0072B2\"";
pub const SKY: &str = "fill=\"#56B4E9\"";
pub const GRAY: &str = "fill=\"#C3C9D3\"";

pub struct Svg(pub String);

#[derive(Debug)]
pub struct Text {
    pub content: String,
    pub x: f64,
    pub y: f64,
    /// Left, top, right and bottom.
    pub bounds: [f64; 4],
}

impl Svg {
    /// Checks what holds for every chart: it is 16:9, and no text is tiny, off the slide, or on another text or a
    /// gridline.
    #[track_caller]
    pub fn new(picture: Result<Vec<u8>, String>) -> Self {
        let svg = Self(String::from_utf8(picture.expect("a chart")).expect("UTF-8"));
        assert_eq!(attribute(&svg.0, "viewBox"), "0 0 1280 720");
        assert!(!svg.0.contains("NaN") && !svg.0.contains(|letter: char| letter.is_control() && letter != '\n'));
        assert!(svg.elements("text").all(|text| number(text, "font-size") > 11.9));
        // The built-in font lacks the symbols of the terminal, and `hadr.html` has no other font for a PNG.
        assert!(!svg.0.contains(|letter| ('─'..='◿').contains(&letter)));
        let texts = svg.texts();
        let grid = svg.shapes("stroke=\"#E4E4E4\"");
        for (index, text) in texts.iter().enumerate() {
            let [left, top, right, bottom] = text.bounds;
            assert!(left >= 0.0 && top >= 0.0 && right <= 1280.0 && bottom <= 720.0, "{text:?} is off the slide");
            let crosses = |line: &&[f64; 4]| left < line[2] && line[0] < right && top < line[3] && line[1] < bottom;
            assert_eq!(grid.iter().find(crosses), None, "a gridline crosses {text:?}");
            for other @ Text { bounds, .. } in &texts[..index] {
                let overlaps = left < bounds[2] && bounds[0] < right && top < bounds[3] && bounds[1] < bottom;
                assert!(!overlaps, "{text:?} overlaps {other:?} in `{}`", texts[0].content);
            }
        }
        svg
    }

    fn elements(&self, name: &'static str) -> impl Iterator<Item = &str> {
        self.0.split('<').filter(move |element| element.starts_with(name))
    }

    pub fn texts(&self) -> Vec<Text> {
        let text = |element: &str| {
            let (tag, content) = element.split_once('>').expect("a tag");
            let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&apos;", "'"), ("&amp;", "&")];
            let content = entities.iter().fold(content.trim().to_owned(), |text, (from, to)| text.replace(from, to));
            let [x, y, size] = ["x", "y", "font-size"].map(|name| number(tag, name));
            let width = text_width(tag, &content);
            let left = match attribute(tag, "text-anchor") {
                "start" => x,
                "end" => x - width,
                _ => x - width / 2.0,
            };
            let upward = [x - size / 2.0, y - width / 2.0, x + size / 2.0, y + width / 2.0];
            let bounds =
                if tag.contains("rotate") { upward } else { [left, y - size / 2.0, left + width, y + size / 2.0] };
            Text { content, x, y, bounds }
        };
        self.elements("text").map(text).collect()
    }

    /// The size of the smallest letters on a slide of 13.33 inches, which is 960 pt wide.
    pub fn smallest_points(&self) -> f64 {
        self.elements("text").map(|text| number(text, "font-size") * 960.0 / 1280.0).fold(f64::MAX, f64::min)
    }

    /// The texts at the height of this one, from the left.
    #[track_caller]
    pub fn row(&self, content: &str) -> String {
        let y = self.text(content).y;
        let mut texts = self.texts();
        texts.retain(|text| text.y == y && !text.content.is_empty());
        texts.sort_by(|a, b| a.x.total_cmp(&b.x));
        texts.into_iter().map(|text| text.content).collect::<Vec<_>>().join(" | ")
    }

    /// All lines of the title, which lie above the subtitle.
    pub fn title(&self) -> String {
        let mut texts = self.texts().into_iter();
        let first = texts.next().expect("a title");
        texts.take_while(|text| text.y < 70.0).fold(first.content, |title, text| title + " " + &text.content)
    }

    /// The left, top, right and bottom of the area with this style that is nearest to the height of a name.
    #[track_caller]
    pub fn bar(&self, name: &str, style: &str) -> [f64; 4] {
        let y = self.text(name).y;
        let distance = |bar: &[f64; 4]| (bar[1].midpoint(bar[3]) - y).abs();
        self.shapes(style).into_iter().min_by(|a, b| distance(a).total_cmp(&distance(b))).expect("a bar")
    }

    /// The x of a value on a linear axis, by its zero and by a tick that stands for `unit`.
    #[track_caller]
    pub fn x(&self, value: f64, [zero, tick]: [&str; 2], unit: f64) -> f64 {
        let lowest = |label: &str| {
            let same = self.texts().into_iter().filter(|text| text.content == label);
            same.max_by(|a, b| a.y.total_cmp(&b.y)).unwrap_or_else(|| self.text(label)).x
        };
        lowest(zero) + (lowest(tick) - lowest(zero)) * value / unit
    }

    /// All texts in the order in which they are drawn.
    pub fn words(&self) -> String {
        self.texts().into_iter().map(|text| text.content).collect::<Vec<_>>().join(" ")
    }

    #[track_caller]
    pub fn text(&self, content: &str) -> Text {
        let all = || self.texts().into_iter().map(|text| text.content).collect::<Vec<_>>();
        self.texts()
            .into_iter()
            .find(|text| text.content == content)
            .unwrap_or_else(|| panic!("no `{content}` in {:?}", all()))
    }

    /// The centers of the circles with this radius.
    pub fn dots(&self, radius: f64) -> Vec<(f64, f64)> {
        self.elements("circle")
            .filter(|dot| number(dot, "r") == radius)
            .map(|dot| (number(dot, "cx"), number(dot, "cy")))
            .collect()
    }

    /// The centers of the dots with this style.
    pub fn dots_in(&self, style: &str) -> Vec<(f64, f64)> {
        let dots = self.elements("circle").filter(|dot| dot.contains(style));
        dots.map(|dot| (number(dot, "cx"), number(dot, "cy"))).collect()
    }

    /// The left, top, right and bottom of each line or area with this style, apart from the keys of a legend.
    pub fn shapes(&self, style: &str) -> Vec<[f64; 4]> {
        let bounds = |shape: &str| {
            let numbers = coordinates(shape);
            let start = [f64::MAX, f64::MAX, 0.0, 0.0];
            numbers.chunks(2).fold(start, |[left, top, right, bottom], at| {
                [left.min(at[0]), top.min(at[1]), right.max(at[0]), bottom.max(at[1])]
            })
        };
        self.elements("poly")
            .filter(|shape| shape.contains(style))
            .map(bounds)
            .filter(|[left, top, right, bottom]| [right - left, bottom - top] != [14.0; 2])
            .collect()
    }

    /// Where the first dashed line of an objective starts.
    pub fn limit(&self) -> (f64, f64) {
        let [x, y, ..] = self.shapes("stroke=\"#222222\" stroke-width=\"2\"")[0];
        (x, y)
    }
}
