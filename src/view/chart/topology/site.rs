//! The column of a site: its frame, its heading and its zones.

use super::card::PADDING;
use super::style::{Label, NAME, NOTE, Span, outlined, panel};
use crate::chart::letters::Letters;
use crate::chart::paper::Paper;
use crate::topology::scene::Scene;
use hadr_results::Kind;
use hadr_results::failure::label;
use hadr_results::failure::topology::Site;
use plotters::style::RGBColor;

/// Between cards, and between the cards of neighboring zones: enough for one line to pass.
pub(super) const CARD_GAP: f64 = 22.0;
const NAME_WIDTH: f64 = 360.0;
const HEADING_HEIGHT: f64 = 26.0;

#[derive(Clone, Copy)]
pub(super) struct Column<'a> {
    pub site: &'a Site,
    /// Empty if the site has none, or they are combined.
    pub zones: &'a [String],
    /// Where cards can be.
    pub content: Span,
    pub frame: Span,
    pub scene: &'a Scene<'a>,
}

impl<'a> Column<'a> {
    pub fn new(site: &'a Site, shows_zones: bool, scene: &'a Scene) -> Self {
        let zones = if shows_zones { &site.zones[..] } else { &[] };
        Self { site, zones, content: Span::default(), frame: Span::default(), scene }
    }

    /// Where the cards of each zone can be.
    pub fn zone_spans(&self) -> Vec<(&'a str, Span)> {
        let pitch = (self.content.length() + CARD_GAP) / self.zones.len() as f64;
        let span = |index: usize| Span::new(self.content.from + index as f64 * pitch, pitch - CARD_GAP);
        self.zones.iter().enumerate().map(|(index, zone)| (&**zone, span(index))).collect()
    }

    /// Widens the content so that any `zones` adjacent zones are this wide together; 0: the whole site.
    pub fn require(&mut self, width: f64, zones: usize) {
        let factor = if zones == 0 { 1.0 } else { self.zones.len() as f64 / zones as f64 };
        self.content.to = self.content.to.max(self.content.from + (width + CARD_GAP) * factor - CARD_GAP);
    }

    pub fn fit_headings(&mut self) {
        for (label, _, line) in self.headings() {
            self.require(label.width() + 2.0 * PADDING, line.min(self.zones.len()));
        }
    }

    /// Each label with its left end and its line.
    fn headings(&self) -> Vec<(Label, f64, usize)> {
        let scene = self.scene;
        let name = &self.site.name;
        let left = self.content.from;
        let title = Label::new(
            label::site(scene.report, name),
            Letters { size: 16.0, ..NAME },
            scene.alert(Kind::Site, name),
            NAME_WIDTH,
        );
        let is_site_down = scene.state.places_down.contains(name);
        let alert = |zone: &str| if is_site_down { None } else { scene.alert(Kind::Zone, zone) };
        let mut labels = vec![(title, left, 0)];
        labels.extend(
            self.zone_spans()
                .into_iter()
                .map(|(zone, x)| (Label::new(zone, NOTE, alert(zone), 0.5 * NAME_WIDTH), x.from, 1)),
        );
        if self.zones.len() < self.site.zones.len() {
            let flagged: Vec<&str> =
                self.site.zones.iter().map(|zone| &**zone).filter(|zone| alert(zone).is_some()).collect();
            let mut text = format!("{} zones combined", self.site.zones.len());
            if !flagged.is_empty() {
                text += &format!("; {}", flagged.join(", "));
            }
            let badge = flagged.first().and_then(|zone| alert(zone));
            labels.push((Label::new(&text, NOTE, badge, NAME_WIDTH), left, 1));
        }
        labels
    }

    /// What no line may cross in the heading row.
    pub fn heading_spans(&self) -> impl Iterator<Item = Span> {
        self.headings().into_iter().map(|(label, left, _)| Span::new(left, label.width()))
    }

    pub fn heading_height(&self) -> f64 {
        if self.site.zones.is_empty() { HEADING_HEIGHT } else { 2.0 * HEADING_HEIGHT }
    }

    pub fn draw(&self, y: Span, paper: &mut Paper) {
        let is_down = |place: &str| self.scene.state.places_down.contains(place);
        let fill = if is_down(&self.site.name) { RGBColor(252, 235, 235) } else { RGBColor(245, 246, 248) };
        outlined(self.frame, y, fill, (RGBColor(208, 212, 218), 1.0), paper);
        for (zone, x) in self.zone_spans() {
            let fill = if is_down(zone) { RGBColor(247, 214, 214) } else { RGBColor(231, 234, 239) };
            panel(x.inset(-6.0), Span { from: y.from + HEADING_HEIGHT + 5.0, to: y.to - 6.0 }, fill, paper);
        }
        for (label, left, line) in self.headings() {
            label.draw((left, y.from + 17.0 + line as f64 * HEADING_HEIGHT), paper);
        }
    }
}
