//! Places a drawing on the slide, and converts its pixels to the units of DrawingML.

pub(super) type Point = (f64, f64);

/// The English Metric Units of a pixel, at 96 pixels to the inch.
const EMU: f64 = 9525.0;
/// The size of PowerPoint's 16:9 slide, as in `parts/presentation.xml`, in pixels.
const SLIDE: (f64, f64) = (1280.0, 720.0);
/// The part of the slide below the title, in pixels.
const BODY: Frame = Frame { left: 16.0, top: 72.0, right: 1264.0, bottom: 712.0 };
/// A small diagram is enlarged by at most this factor, so that its labels stay smaller than the title.
const LARGEST_SCALE: f64 = 1.5;

/// A rectangle, in pixels.
#[derive(Clone, Copy)]
pub(super) struct Frame {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

impl Frame {
    /// Returns the smallest frame around these points, of which there must be one.
    pub fn around(points: &[Point]) -> Self {
        let frames = points.iter().map(|&(x, y)| Self { left: x, top: y, right: x, bottom: y });
        frames.reduce(Self::union).expect("a shape has a point")
    }

    pub fn union(self, other: Self) -> Self {
        Self {
            left: self.left.min(other.left),
            top: self.top.min(other.top),
            right: self.right.max(other.right),
            bottom: self.bottom.max(other.bottom),
        }
    }

    pub fn width(self) -> f64 {
        self.right - self.left
    }

    pub fn height(self) -> f64 {
        self.bottom - self.top
    }
}

/// How a drawing is scaled, and then moved, to fit the slide.
#[derive(Clone, Copy)]
pub(super) struct Placement {
    scale: f64,
    shift: Point,
}

impl Placement {
    /// A chart has the size of the slide, and stays as it is. Of any other drawing, the part below `top` is fitted
    /// under the title.
    pub fn new((width, height): (f64, f64), top: f64) -> Self {
        if (width, height) == SLIDE {
            return Self { scale: 1.0, shift: (0.0, 0.0) };
        }
        let scale = (BODY.width() / width).min(BODY.height() / (height - top)).min(LARGEST_SCALE);
        Self { scale, shift: ((SLIDE.0 - scale * width) / 2.0, BODY.top - scale * top) }
    }

    /// Converts a length of the drawing to EMU.
    pub fn length(self, pixels: f64) -> i64 {
        (pixels * self.scale * EMU).round() as i64
    }

    /// Converts a font size or a line spacing of the drawing to hundredths of a point.
    pub fn font_size(self, pixels: f64) -> i64 {
        hundredths_of_points(pixels * self.scale)
    }

    /// Returns the attributes of the position of a frame.
    pub fn offset(self, frame: Frame) -> String {
        let [x, y] = [(frame.left, self.shift.0), (frame.top, self.shift.1)]
            .map(|(pixels, shift)| ((pixels * self.scale + shift) * EMU).round() as i64);
        format!(r#"x="{x}" y="{y}""#)
    }

    /// Returns the attributes of the size of a frame.
    pub fn extent(self, frame: Frame) -> String {
        format!(r#"cx="{}" cy="{}""#, self.length(frame.width()), self.length(frame.height()))
    }

    /// Returns the element that places a shape, with any further `attributes`.
    pub fn transform(self, frame: Frame, attributes: &str) -> String {
        format!("<a:xfrm{attributes}><a:off {}/><a:ext {}/></a:xfrm>", self.offset(frame), self.extent(frame))
    }
}

/// Converts a font size, which PowerPoint shows in tenths of a point, and which must be at least one point.
pub(super) fn hundredths_of_points(pixels: f64) -> i64 {
    10 * (7.5 * pixels).round().max(10.0) as i64
}
