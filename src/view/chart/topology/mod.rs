//! The topology diagram: places are columns, and dependency tiers are rows.
//!
//! `select` limits a large system, `grid` gives each card a row and a horizontal position, and `routing` leads the
//! arrows through the gaps. The heights of the rows and gaps follow from these, so nothing can overlap.
//!
//! An estate has too many cards for that. It gets a `map` of its tiers, and a diagram of the `needs` of each application.

mod card;
mod footer;
mod grid;
mod map;
mod needs;
mod nets;
mod routing;
mod select;
mod site;
pub(super) mod style;
mod tile;

use super::Format;
use super::paper::{At, Paper};
use super::request::Chart;
use crate::chart::names::swept_design;
use crate::format::terms;
use crate::topology::needs::narrowed_to;
use crate::topology::scene::{Scene, TopologyError};
use grid::{Content, Grid};
use hadr_results::Report;
use hadr_results::estate::{applications, is_estate};
use routing::Routes;
use style::{CAPTION, MARGIN, Span, TITLE};

/// With more applications, the default diagram is the map.
const WIRED_APPLICATIONS: usize = 12;
/// A diagram with at most so many cards leaves room for every stored state, so that no card moves between them.
const STEADY_CARDS: usize = 60;

impl Chart<'_> {
    /// The diagram of the design in normal operation, or during the failure `when`. With over a dozen applications, it is
    /// a map of their tiers, unless `full` asks for every server and dependency. [`of`](Self::of) limits it to what one
    /// service needs.
    pub fn diagram(&self, when: Option<&str>, full: bool) -> Result<Vec<u8>, String> {
        let narrowed = self.of.map(|name| narrowed_to(self.report, name)).transpose()?;
        let report = narrowed.as_ref().unwrap_or(self.report);
        let scene = Scene::new(report, when).map_err(|error| error.to_string())?;
        if full || !self.has_map() {
            return draw(&scene, self.title.unwrap_or(&title(report)), self.format).map_err(|error| error.to_string());
        }
        match self.of {
            Some(name) => self.needs(&scene, name),
            None => self.map(&scene),
        }
    }

    /// Whether the diagram has tiles with verdicts, and so differs from the full one.
    #[doc(hidden)]
    pub fn has_map(&self) -> bool {
        if self.of.is_some() { is_estate(self.report) } else { applications(self.report).len() > WIRED_APPLICATIONS }
    }
}

/// Draws the whole topology in normal operation, or during the failure `when`.
pub fn topology(report: &Report, when: Option<&str>, format: Format) -> Result<Vec<u8>, TopologyError> {
    draw(&Scene::new(report, when)?, &title(report), format)
}

fn title(report: &Report) -> String {
    let mut title = report.title.clone();
    title.extend(report.variant.as_ref().map(|name| format!(" | variant: {name}")));
    title.extend(swept_design(report).map(|values| format!(" | {values}")));
    title
}

/// An empty title takes no space.
pub(crate) fn draw(scene: &Scene, title: &str, format: Format) -> Result<Vec<u8>, TopologyError> {
    let shown = Content::new(scene);
    let mut others: Vec<Scene> = scene.stored_states().take(1).collect();
    let normal = select::select(&others[0]);
    if normal.note.is_some() || shown.selection.note.is_some() {
        // An excerpt is chosen for its state.
        others.clear();
    } else if normal.cards.len() <= STEADY_CARDS {
        others = scene.stored_states().collect();
    }
    let states: Vec<Content> = others.iter().map(Content::new).chain([shown]).collect();
    let grids = Grid::of_each(&states);
    let routes = distinct_routes(&states, &grids);
    let (shown, grid) = (&states[others.len()], &grids[others.len()]);
    let width = routes.iter().map(|routes| routes.right() + MARGIN).fold(grid.width, f64::max);

    let mut paper = Paper::default();
    let mut y = MARGIN / 2.0;
    let changed = terms::overrides(scene.report).unwrap_or_default();
    for (text, letters) in [(title, TITLE), (&scene.caption(), CAPTION), (&changed, CAPTION)] {
        for line in letters.lines(text, width - 2.0 * MARGIN, usize::MAX).iter().filter(|line| !line.is_empty()) {
            paper.text(line, (MARGIN, y + letters.size), At::Left, letters);
            y += 1.5 * letters.size;
        }
    }
    let gap_height = |gap| routes.iter().map(|routes| routes.gap_height(gap)).fold(0.0, f64::max);
    let mut rows = Vec::new();
    for row in 0..grid.rows {
        rows.push(Span::new(y + gap_height(row), grids.iter().map(|grid| grid.row_height(row)).fold(0.0, f64::max)));
        y = rows[row].to;
    }
    y += gap_height(grid.rows);
    for column in &grid.columns {
        column.draw(Span { from: rows[grid.header_row].from, to: y }, &mut paper);
    }
    routes[0].draw(&rows, &mut paper);
    for placed in &grid.cards {
        placed.shape.draw(rows[placed.row], &mut paper);
    }
    let bottom = footer::draw(shown, grid, y, &mut paper);
    paper.picture((width, bottom + MARGIN / 2.0), format).map_err(TopologyError::Drawing)
}

/// The routes of the last state come first. Most failures change no arrow, and need no routes of their own.
fn distinct_routes(states: &[Content], grids: &[Grid]) -> Vec<Routes> {
    let mut known = Vec::new();
    let mut routes = Vec::new();
    for (state, grid) in states.iter().zip(grids).rev() {
        let wiring = (&state.edges, grid.board());
        if !known.contains(&wiring) {
            routes.push(Routes::new(&state.nets, &wiring.1));
            known.push(wiring);
        }
    }
    routes
}
