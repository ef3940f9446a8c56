//! An application as one box: its verdict, the figure that decides it, and how it is protected.

use super::style::{Span, outlined};
use crate::chart::estate::deciding_figure;
use crate::chart::letters::{Letters, TEN_POINTS};
use crate::chart::palette;
use crate::chart::paper::{At, Paper};
use crate::chart::slide::{NOTE, TEXT};
use crate::format::table::Ink;
use crate::objective::applications::status;
use crate::topology::scene::Scene;
use hadr_core::phrase::some_of;
use hadr_results::estate::Application;
use hadr_results::failure::label;
use hadr_results::failure::topology::{InstanceGroup, Role, Service, Status};
use hadr_scenario::without_place;
use plotters::style::WHITE;

/// In pixels.
pub(super) const LINE: f64 = 17.0;
const PADDING: f64 = 7.0;
const NAME: Letters = Letters { size: 14.0, bold: true, ..TEXT };
const PLAIN: Letters = Letters { size: TEN_POINTS, ..TEXT };

pub(super) struct Tile {
    name: String,
    ink: Ink,
    word: &'static str,
    /// Empty without a target.
    figure: String,
    place: Place,
}

struct Place {
    text: String,
    /// The kind of the copy that the text names, such as `replica`.
    copy: Option<&'static str>,
}

impl Place {
    fn plain(text: String) -> Self {
        Self { text, copy: None }
    }
}

impl Tile {
    pub fn new(name: &str, application: Option<&Application>, scene: &Scene) -> Self {
        let (word, ink) = application.map_or_default(status);
        let figure = application.map_or_default(deciding_figure);
        Self { name: scene.report.title_of(name).into(), ink, word, figure, place: place(name, scene) }
    }

    /// With as many lines as its height allows.
    pub fn draw(&self, x: Span, y: Span, paper: &mut Paper) {
        let color = palette::of_ink(self.ink);
        let (fill, border) = match self.ink {
            Ink::Plain | Ink::Good => (WHITE, 1.0),
            _ => (palette::tint(color, 1.0 / 9.0), 2.0),
        };
        outlined(x, y, fill, (color, border), paper);
        let x = x.inset(PADDING);
        let mut lines = vec![
            (self.name.clone(), NAME),
            (self.figure.clone(), PLAIN),
            (self.place.text.clone(), Letters { color: NOTE.color, ..PLAIN }),
        ];
        lines.retain(|(text, _)| !text.is_empty());
        let room = lines_in(y.length());
        let joined = format!("{} · {}", self.figure, self.place.text);
        if room == 2 && lines.len() == 3 && PLAIN.width(&joined) <= x.length() {
            lines[1].0 = joined;
        }
        lines.truncate(room);
        if let [(_, letters)] = &mut lines[..] {
            *letters = PLAIN;
        }

        let word = Letters { color, bold: true, ..PLAIN };
        let beside_word = x.length() - word.width(self.word) - PADDING;
        let word_line = if lines.len() == 3 { 2 } else { 0 };
        for (number, (text, letters)) in lines.iter().enumerate() {
            let middle = y.middle() + LINE * (number as f64 - (lines.len() - 1) as f64 / 2.0);
            let width = if number == word_line { beside_word } else { x.length() };
            // `replica` says more than `replica i…eading`.
            let text = match self.place.copy {
                Some(kind) if *text == self.place.text && letters.width(text) > width => kind,
                _ => text,
            };
            paper.text(&letters.name(text, width), (x.from, middle), At::Left, *letters);
            if number == word_line && !self.word.is_empty() {
                paper.text(self.word, (x.to, middle), At::Right, word);
            }
        }
    }
}

/// The lines of text in a tile that is so many pixels high.
fn lines_in(height: f64) -> usize {
    (((height - 4.0) / LINE) as usize).max(1)
}

/// Its copy in another site: `replica in Reading`. Without one, and during a failure, where it runs.
fn place(name: &str, scene: &Scene) -> Place {
    let all = scene.topology.services.iter();
    let services: Vec<&Service> = all.filter(|one| one.name == name || without_place(&one.name) == name).collect();
    let states = services.iter().map(|service| scene.service(&service.name));
    let working = states.filter(|state| matches!(state.status, Status::Up | Status::Degraded));
    if working.clone().next().is_none() {
        return Place::plain("down".into());
    }
    if services.iter().all(|service| service.managed) {
        return Place::plain("provider".into());
    }
    let site = |place: &str| scene.topology.site_of(place).map(|site| label::site(scene.report, &site.name).to_owned());
    let groups = working.flat_map(|state| &state.instances).filter(|group| group.status != Status::Down);
    let copy = |group: &InstanceGroup| match group.role {
        Some(Role::SyncReplica | Role::AsyncReplica | Role::Disconnected) => Some("replica"),
        Some(Role::Standby) => Some("standby"),
        _ => None,
    };
    let mut active = Vec::new();
    for name in groups.clone().filter(|group| copy(group).is_none()).filter_map(|group| site(&group.place)) {
        if !active.contains(&name) {
            active.push(name);
        }
    }
    let backups = services.iter().flat_map(|service| service.backups.values()).map(|place| ("backup", place));
    let copies = groups.filter_map(|group| Some((copy(group)?, &group.place))).chain(backups);
    let remote = copies.filter_map(|(kind, place)| Some((kind, site(place)?))).find(|(_, site)| !active.contains(site));
    match remote {
        Some((kind, site)) if scene.when.is_none() => Place { text: format!("{kind} in {site}"), copy: Some(kind) },
        _ if active.is_empty() => Place::plain(String::new()),
        _ => Place::plain(format!("in {}", some_of(active, 2))),
    }
}
