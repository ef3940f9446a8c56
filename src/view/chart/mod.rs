//! Charts: drawn from a report alone, so that each can be drawn again later.

mod availability;
mod axis;
mod canvas;
mod causes;
mod designs;
mod exceedance;
mod letters;
mod load;
mod losses;
mod paper;
mod sheet;
mod sweep;
mod timeline;
mod tornado;

pub use availability::availability;
pub use causes::causes;
pub use designs::designs;
pub use exceedance::exceedance;
pub use load::load;
pub use losses::losses;
pub use sweep::sweep;
pub use timeline::timeline;
pub use tornado::tornado;

/// What kind of picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    Svg,
    Png,
}
