//! The colors of Okabe and Ito, which stay distinct with color blindness.
//!
//! The colors of a pass and a miss are private, so that a chart can get them only from a verdict.

use super::letters::INK;
use crate::format::table::Ink;
use crate::format::terms;
use hadr_results::Held;
use hadr_results::comparison::series::Point;
use plotters::style::{RGBColor, WHITE};

pub(super) const BLUE: RGBColor = RGBColor(0, 114, 178);
pub(super) const AMBER: RGBColor = RGBColor(230, 159, 0);
/// Only for the diagram with wires, which has no verdicts.
pub(super) const GREEN: RGBColor = RGBColor(0, 158, 115);
pub(super) const PURPLE: RGBColor = RGBColor(204, 121, 167);
pub(super) const SKY: RGBColor = RGBColor(86, 180, 233);
pub(super) const SLATE: RGBColor = RGBColor(100, 112, 130);
/// Amber, dark enough for text.
pub(super) const OCHER: RGBColor = RGBColor(150, 104, 0);
/// These three are also those of the replay. Some readers confuse the first two, so a word or a mark goes with them.
const PASS: RGBColor = RGBColor(10, 115, 80);
const FAIL: RGBColor = RGBColor(165, 28, 48);
/// Harm that is no verdict, such as users who are down.
pub(super) const VIOLET: RGBColor = RGBColor(116, 70, 163);
/// For further causes and waits. None is the color of a verdict, or of users who are down or degraded.
pub(super) const MUTED: [RGBColor; 3] = [RGBColor(190, 160, 140), RGBColor(240, 170, 200), RGBColor(150, 225, 235)];
/// The part of a bar that is not its subject, such as the load before a failure, or the smaller causes.
pub(super) const GRAY: RGBColor = RGBColor(195, 201, 211);
/// Users with full service.
pub(super) const PALE_BLUE: RGBColor = RGBColor(214, 233, 246);
/// The background beyond a limit.
pub(super) const SHADE: RGBColor = RGBColor(241, 243, 246);
pub(super) const GRID: RGBColor = RGBColor(228, 228, 228);

pub(super) fn of_verdict(verdict: Option<Held>) -> RGBColor {
    verdict.map_or(SLATE, |held| of_ink(terms::verdict(held).1))
}

/// The share `amount` of a color, on white.
pub(super) fn tint(RGBColor(red, green, blue): RGBColor, amount: f64) -> RGBColor {
    let [red, green, blue] = [red, green, blue].map(|part| (255.0 - amount * f64::from(255 - part)).round() as u8);
    RGBColor(red, green, blue)
}

/// The color of a text on this fill.
pub(super) fn text_on(RGBColor(red, green, blue): RGBColor) -> RGBColor {
    let lightness = 0.3 * f64::from(red) + 0.59 * f64::from(green) + 0.11 * f64::from(blue);
    if lightness < 128.0 { WHITE } else { INK }
}

pub(super) fn of_point(point: &Point) -> RGBColor {
    of_ink(terms::status(point).1)
}

pub(super) fn of_ink(ink: Ink) -> RGBColor {
    match ink {
        Ink::Good => PASS,
        Ink::Bad => FAIL,
        Ink::Doubtful => OCHER,
        Ink::Plain | Ink::Heading | Ink::Faint => SLATE,
    }
}
