//! An estate on one slide: a band for each tier, and a tile for each application.

use super::style::{Span, panel};
use super::tile::{LINE, Tile};
use crate::chart::estate::{concern, explain_amber, kinds_of_miss, tier_title};
use crate::chart::letters::Letters;
use crate::chart::palette::{self, SHADE};
use crate::chart::paper::At;
use crate::chart::request::Chart;
use crate::chart::slide::{BODY, Frame, NOTE};
use crate::topology::scene::Scene;
use hadr_results::Held;
use hadr_results::estate::{Application, Headline, applications};

/// In pixels: the least and the most room for the name of a tier, the gap between bands, and the lowest, a roomy and the highest row of tiles.
const LABEL: [f64; 2] = [68.0, 190.0];
const GAP: f64 = 6.0;
const LOWEST: f64 = LINE + 4.0;
const ROOMY: f64 = 3.0 * LINE + 12.0;
const HIGHEST: f64 = 96.0;
/// Tiles in a row. With more, most names would be cut.
const COLUMNS: usize = 5;

impl Chart<'_> {
    pub(in crate::chart) fn map(&self, scene: &Scene) -> Result<Vec<u8>, String> {
        let all = applications(self.report);
        let about = match scene.when {
            Some(_) => format!("{}; verdicts are on all covered failures", scene.caption()),
            None => "Applications by tier, with their verdicts".into(),
        };
        let headline = Headline::of(self.report, &all);
        let mut slide = self.estate_slide(&headline, &all, &about);
        slide.subtitle.extend(kinds_of_miss(headline.counts, &all));
        explain_amber(&all, &mut slide);
        // A line stays free for an alert.
        let (_, body) = slide.blank();
        let body = Frame { bottom: body.bottom - 22, ..body };
        let row_height = |shown: &[&Application], columns| row_height(shown, columns, body);

        // The worst verdicts come first, and so are left out last.
        let mut shown: Vec<&Application> = Vec::new();
        for application in &all {
            let position = shown.partition_point(|other| tier_order(other) <= tier_order(application));
            shown.insert(position, application);
            if row_height(&shown, COLUMNS) < LOWEST {
                shown.remove(position);
                break;
            }
        }
        let columns = if row_height(&shown, COLUMNS - 1) >= ROOMY { COLUMNS - 1 } else { COLUMNS };
        let height = row_height(&shown, columns).min(HIGHEST);
        let letters = Letters { bold: true, ..NOTE };
        let names = shown.chunk_by(|a, b| a.tier == b.tier).map(|tier| tier_title(&all, tier[0].tier));
        let label = names.map(|name| letters.width(&name) + 14.0).fold(LABEL[0], f64::max).min(LABEL[1]);
        let width = (BODY.width() - label) / columns as f64;
        let inset = if height >= ROOMY { 4.0 } else { 1.0 };

        let hidden = &all[shown.len()..];
        slide.omit(hidden.len());
        if let missing @ 1.. = hidden.iter().filter_map(concern).count() {
            slide.alert(format!("{missing} without a tile miss a target"), palette::of_verdict(Some(Held::Missed)));
        }
        let (mut draft, _) = slide.blank();
        let paper = draft.paper();
        let (left, mut top) = (f64::from(BODY.left), f64::from(BODY.top));
        for tier in shown.chunk_by(|a, b| a.tier == b.tier) {
            let band = Span::new(top, height * tier.len().div_ceil(columns) as f64);
            panel(Span::new(left, BODY.width()), band, SHADE, paper);
            let name = letters.name(&tier_title(&all, tier[0].tier), label);
            paper.text(&name, (left + label / 2.0, band.middle()), At::Middle, letters);
            for (position, application) in tier.iter().enumerate() {
                let x = Span::new(left + label + width * (position % columns) as f64, width);
                let y = Span::new(top + height * (position / columns) as f64, height);
                Tile::new(&application.name, Some(application), scene).draw(x.inset(3.0), y.inset(inset), paper);
            }
            top = band.to + GAP;
        }
        draft.picture(self.format)
    }
}

fn tier_order(application: &Application) -> (bool, Option<u32>) {
    (application.tier.is_none(), application.tier)
}

/// The height at which the rows of these applications, sorted by tier, fill the slide.
fn row_height(applications: &[&Application], columns: usize, body: Frame) -> f64 {
    let tiers = || applications.chunk_by(|a, b| a.tier == b.tier);
    let rows: usize = tiers().map(|tier| tier.len().div_ceil(columns)).sum();
    (body.height() - GAP * (tiers().count() as f64 - 1.0)) / rows as f64
}
