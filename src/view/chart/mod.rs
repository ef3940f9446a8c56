//! Charts as SVG, PNG or slides. They need only a report, so they can be redrawn from a saved result.
//!
//! May use `format`, `failure`, `annual`, `objective`, `designs`, `studies`, `summary`, `topology`, `replay` and `outline`.

mod alerts;
mod availability;
mod backtest;
mod bars;
mod canvas;
mod capacity;
mod changes;
mod contender;
mod cost;
mod deck;
mod designs;
mod estate;
mod exceedance;
mod fallback;
mod figures;
mod letters;
mod limits;
mod load;
mod losses;
mod months;
mod names;
mod objectives;
mod palette;
mod paper;
mod plot;
mod pptx;
mod reason;
mod recovery;
mod request;
mod rows;
mod scale;
mod shape;
mod shortcuts;
mod slide;
mod stress;
mod subject;
mod summary;
mod sweep;
pub(super) mod topology;
mod tornado;

#[doc(hidden)]
pub use crate::annual::year::WITHOUT_RATES;
pub use deck::deck;
pub use fallback::warning;
pub use request::Chart;
pub use shortcuts::*;
pub use topology::topology;

/// The image format of a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Vector graphics, as UTF-8 text.
    Svg,
    /// Pixels, for slides and documents that take no SVG.
    Png,
    /// A PowerPoint file with one slide, whose texts and shapes can be edited.
    Pptx,
    /// That slide without its file, for a deck.
    #[doc(hidden)]
    SlideXml,
}
