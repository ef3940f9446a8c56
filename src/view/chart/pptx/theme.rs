//! The theme of a presentation, and each color of a drawing as a variation of one of its colors.
//!
//! A theme has fewer colors than the charts use. So a color is written as the theme's nearest one, with the changes of
//! hue, saturation and lightness that lead from there. It looks as in the picture, and yet follows another theme.

use crate::chart::letters::INK;
use crate::chart::palette::{self, AMBER, BLUE, PURPLE, SHADE, SLATE, VIOLET};
use crate::format::table::Ink;
use plotters::style::{RGBColor, WHITE};

/// The weight of a difference in saturation, against one of hue in half turns.
const SATURATION_WEIGHT: f64 = 0.15;

/// A color of the theme.
#[derive(Clone, Copy)]
struct Slot {
    name: &'static str,
    color: RGBColor,
}

/// The manual says what each of these means.
fn accents() -> [Slot; 6] {
    [
        Slot { name: "accent1", color: BLUE },
        Slot { name: "accent2", color: palette::of_ink(Ink::Bad) },
        Slot { name: "accent3", color: palette::of_ink(Ink::Good) },
        Slot { name: "accent4", color: AMBER },
        Slot { name: "accent5", color: VIOLET },
        Slot { name: "accent6", color: PURPLE },
    ]
}

/// Returns the XML of the theme.
pub(super) fn part() -> String {
    let slot = |name, color| Slot { name, color };
    let neutrals = [slot("dk1", INK), slot("lt1", WHITE), slot("dk2", SLATE), slot("lt2", SHADE)];
    let links = [slot("hlink", BLUE), slot("folHlink", VIOLET)];
    let mut colors = String::new();
    for Slot { name, color: RGBColor(red, green, blue) } in neutrals.into_iter().chain(accents()).chain(links) {
        colors += &format!(r#"<a:{name}><a:srgbClr val="{red:02X}{green:02X}{blue:02X}"/></a:{name}>"#);
    }
    format!(include_str!("parts/theme.xml"), colors = colors)
}

/// Returns the element that fills a shape, a line or a text with a color.
pub(super) fn fill(color: RGBColor) -> String {
    let wanted = Hsl::of(color);
    let Slot { name, color: base } = nearest(color);
    let base = Hsl::of(base);
    let mut changes = String::new();
    let mut change = |element: &str, value: f64, neutral: f64| {
        if value.round() != neutral {
            changes += &format!(r#"<a:{element} val="{}"/>"#, value.round() as i64);
        }
    };
    // Angles are in 60,000ths of a degree, and shares in 100,000ths.
    if base.saturation > 0.0 {
        change("hueOff", 60_000.0 * base.turn_to(wanted), 0.0);
        change("satMod", 1e5 * wanted.saturation / base.saturation, 1e5);
    }
    if wanted.lightness <= base.lightness {
        change("lumMod", 1e5 * wanted.lightness / base.lightness, 1e5);
    } else {
        let kept = (1.0 - wanted.lightness) / (1.0 - base.lightness);
        change("lumMod", 1e5 * kept, 1e5);
        change("lumOff", 1e5 * (1.0 - kept), 0.0);
    }
    format!(r#"<a:solidFill><a:schemeClr val="{name}">{changes}</a:schemeClr></a:solidFill>"#)
}

/// A slide calls the first four colors of the theme by their use, as text or as background.
fn nearest(color: RGBColor) -> Slot {
    let wanted = Hsl::of(color);
    if color == WHITE {
        return Slot { name: "bg1", color };
    } else if color == SHADE {
        return Slot { name: "bg2", color };
    } else if wanted.saturation == 0.0 {
        return Slot { name: "tx1", color: INK };
    }
    let distance = |slot: &Slot| {
        let base = Hsl::of(slot.color);
        base.turn_to(wanted).abs() / 180.0 + SATURATION_WEIGHT * (base.saturation - wanted.saturation).abs()
    };
    let colored = accents().into_iter().chain([Slot { name: "tx2", color: SLATE }]);
    colored.min_by(|a, b| distance(a).total_cmp(&distance(b))).expect("a theme has colors")
}

/// A color by its hue, in degrees, and its saturation and lightness, from 0 to 1.
#[derive(Clone, Copy)]
struct Hsl {
    hue: f64,
    saturation: f64,
    lightness: f64,
}

impl Hsl {
    fn of(RGBColor(red, green, blue): RGBColor) -> Self {
        let [red, green, blue] = [red, green, blue].map(|part| f64::from(part) / 255.0);
        let high = red.max(green).max(blue);
        let low = red.min(green).min(blue);
        let chroma = high - low;
        let lightness = high.midpoint(low);
        if chroma == 0.0 {
            return Self { hue: 0.0, saturation: 0.0, lightness };
        }
        let sixths = if high == red {
            (green - blue) / chroma
        } else if high == green {
            2.0 + (blue - red) / chroma
        } else {
            4.0 + (red - green) / chroma
        };
        Self { hue: 60.0 * sixths, saturation: chroma / (1.0 - (2.0 * lightness - 1.0).abs()), lightness }
    }

    /// Returns the shortest turn to the hue of another color, from -180 to 180 degrees.
    fn turn_to(self, other: Self) -> f64 {
        (other.hue - self.hue + 180.0).rem_euclid(360.0) - 180.0
    }
}
