//! The shapes that every drawing is made of, and that every renderer reads.

use super::letters::Letters;
use plotters::style::RGBColor;

/// The horizontal anchor of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum At {
    Left,
    Middle,
    Right,
    /// Centered, and read from bottom to top.
    Upward,
}

pub(super) enum Shape {
    Area(Vec<(f64, f64)>, RGBColor),
    Line(Vec<(f64, f64)>, f64, RGBColor),
    Dot((f64, f64), f64, RGBColor),
    Text(String, (f64, f64), At, Letters),
}
