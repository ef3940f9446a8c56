//! One application of an estate above all that it needs, with one tile for a service in all its sites.

use super::nets::bundle;
use super::routing::{Board, Routes};
use super::style::Span;
use super::tile::{LINE, Tile};
use crate::chart::canvas::SLIDE;
use crate::chart::estate::{deciding_figure, explain_amber};
use crate::chart::request::Chart;
use crate::chart::slide::BODY;
use crate::objective::applications::status;
use crate::topology::edges::{CardId, EdgeKind, Edges};
use crate::topology::needs::services_named;
use crate::topology::scene::Scene;
use hadr_core::phrase::plural;
use hadr_results::estate::applications;
use hadr_results::failure::topology::{Caller, Topology};
use hadr_scenario::without_place;
use std::collections::BTreeSet;

/// Tiles in a row.
const COLUMNS: usize = 5;
/// In pixels: the widest tile, and the gap beside it, through which lines pass.
const WIDEST: f64 = 400.0;
const GAP: f64 = 32.0;

impl Chart<'_> {
    /// The scene has only the service `name` and what it needs. A chain too long for a slide makes the picture higher.
    pub(super) fn needs(&self, scene: &Scene, name: &str) -> Result<Vec<u8>, String> {
        let all = applications(self.report);
        let application = |name: &str| all.iter().find(|application| application.name == name);
        let tile_of = |service: &str| application(service).map_or(without_place(service), |_| service).to_owned();
        let mut tiles: Vec<(u32, String)> = Vec::new();
        for service in &scene.topology.services {
            let tile = tile_of(&service.name);
            if tiles.iter().all(|(_, known)| *known != tile) {
                tiles.push((service.tier, tile));
            }
        }
        let position = |service: &str| tiles.iter().position(|(_, tile)| *tile == tile_of(service));
        let board = board(&tiles);
        let routes = Routes::new(&bundle(&direct_needs(scene.topology, tiles.len(), &position)), &board);

        let root = tile_of(services_named(scene.report, name)?[0]);
        let mut title = format!("{} needs {}", root, plural(tiles.len() - 1, "other service"));
        if let Some(application) = application(&root)
            && application.verdict.is_some()
        {
            title += &format!("; {}: {}", status(application).0, deciding_figure(application));
        }
        let about = scene.when.map_or("Recovery time against the RTO".into(), |_| scene.caption());
        let mut slide = self.slide(title, &about);
        explain_amber(tiles.iter().filter_map(|(_, name)| application(name)), &mut slide);
        slide.notes.push("an arrow leads to what is needed, unless other arrows already lead there".into());

        let count = board.obstacles.len();
        let gaps: f64 = (1..=count).map(|gap| routes.gap_height(gap)).sum();
        let (_, body) = slide.blank();
        let height = ((body.height() - gaps) / count as f64).floor().clamp(LINE + 5.0, 4.0 * LINE);
        let mut y = f64::from(body.top);
        let mut rows = Vec::new();
        for row in 0..count {
            rows.push(Span::new(y, height));
            y += height + routes.gap_height(row + 1);
        }
        slide.extra_height = (y as i32 - body.bottom).max(0);
        let (mut draft, _) = slide.blank();
        draft.size.0 = board.width.max(routes.right() + 1.0);
        routes.draw(&rows, draft.paper());
        for ((_, name), (row, x)) in tiles.iter().zip(board.cards) {
            Tile::new(name, application(name), scene).draw(x, rows[row], draft.paper());
        }
        draft.picture(self.format)
    }
}

/// Centers the tiles of each depth in one row, or in several.
fn board(tiles: &[(u32, String)]) -> Board {
    let mut board = Board { cards: Vec::new(), obstacles: Vec::new(), width: SLIDE.0.into() };
    for (row, line) in tiles.chunk_by(|a, b| a.0 == b.0).flat_map(|depth| depth.chunks(COLUMNS)).enumerate() {
        let pitch = ((BODY.width() + GAP) / line.len() as f64).min(WIDEST + GAP);
        let left = (board.width - pitch * line.len() as f64 + GAP) / 2.0;
        let spans: Vec<Span> =
            (0..line.len()).map(|column| Span::new(left + pitch * column as f64, pitch - GAP)).collect();
        board.cards.extend(spans.iter().map(|x| (row, *x)));
        board.obstacles.push(spans);
    }
    board
}

/// The transitive reduction of the dependencies between so many tiles. One that leads upward, in a cycle, stays.
fn direct_needs(topology: &Topology, tiles: usize, position: &dyn Fn(&str) -> Option<usize>) -> Edges {
    let mut needs = vec![BTreeSet::new(); tiles];
    for dependency in &topology.dependencies {
        if let Caller::Service(name) = &dependency.from
            && let Some(from) = position(name)
        {
            needs[from].extend(dependency.to.iter().filter_map(|to| position(to)).filter(|to| *to != from));
        }
    }
    let mut edges = Edges::new();
    let mut below = vec![BTreeSet::new(); tiles];
    for (from, targets) in needs.iter().enumerate().rev() {
        let mut reached = BTreeSet::new();
        for &to in targets {
            if to < from || reached.insert(to) {
                edges.insert((CardId(from), CardId(to)), EdgeKind::Traffic);
                reached.extend(below[to].iter().copied());
            }
        }
        below[from] = reached;
    }
    edges
}
