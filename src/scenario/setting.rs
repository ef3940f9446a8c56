//! One value of a file, changed from outside: `services.web.instances=5` is a little variant.

use super::problem::{File, Place, Problems};
use super::shape::{self, Shape};
use super::spell::Speller;
use super::tree::{Entry, Kind, Node};
use super::value::{Amount, Law, Span};
use super::{data, lay, yaml};
use crate::phrase::{instead, quote};
use std::fmt;
use std::str::FromStr;

/// A path as `--assumed` prints it, with numbers for the items of a list, and the value in the words of the language.
#[derive(Clone, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Setting {
    pub path: String,
    pub value: String,
}

impl FromStr for Setting {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (path, value) = text.split_once('=').ok_or("write it like `services.web.instances=5`")?;
        Ok(Self { path: path.trim().into(), value: value.trim().into() })
    }
}

impl fmt::Display for Setting {
    fn fmt(&self, to: &mut fmt::Formatter) -> fmt::Result {
        write!(to, "{}={}", self.path, self.value)
    }
}

impl Setting {
    /// The same with all rates and times so much longer or higher; none, if there are none.
    pub fn scaled(&self, factor: f64) -> Option<Self> {
        let (mut value, mut any) = (String::new(), false);
        // Within a law times stand between these.
        for piece in self.value.split_inclusive(['{', '}', '[', ']', ',', ':']) {
            let text = piece.trim_end_matches(['{', '}', '[', ']', ',', ':']);
            let own = scaled(text.trim(), factor);
            any |= own.is_some();
            let space = &text[..text.len() - text.trim_start().len()];
            value += &own.map_or(text.to_owned(), |own| format!("{space}{own}"));
            value += &piece[text.len()..];
        }
        any.then(|| Self { path: self.path.clone(), value })
    }

    /// Lays it over a file that is spelled out. All of it stands where the file has what it changes.
    pub(super) fn lay<'t>(&'t self, file: Node<'t>, problems: &mut Problems) -> Node<'t> {
        problems.variant = self.to_string();
        let (mut place, mut here) = (Place { end: 1, ..Place::default() }, Some(&file));
        for part in self.path.split('.') {
            here = here.and_then(|node| node.get(part));
            place = here.map_or(place, |node| node.place);
        }
        let mut unread = Problems::default();
        let value = yaml::read(File::Own, &self.value, &mut unread).filter(|_| unread.errors() == 0);
        let Some(mut node) = value else {
            problems.error(place, format!("{} cannot be read", quote(&self.value)), "write it as in a file");
            return file;
        };
        stand(&mut node, place);
        for part in self.path.rsplit('.') {
            node = Node::new(place, Kind::Map(vec![Entry::new(part, place, node)]));
        }
        let over = Speller { problems, variant: true }.object(node, shape::file());
        strangers(&file, &over, problems);
        problems.variant.clear();
        lay::lay(&file, over)
    }
}

/// A time or a rate, so much longer or higher.
fn scaled(text: &str, factor: f64) -> Option<String> {
    if let Ok(Span(time)) = text.parse() {
        return (time > 0.0).then(|| Span(time * factor).to_string());
    }
    let rate: Amount = text.parse().ok().filter(|rate: &Amount| rate.unit.ends_with("/s"))?;
    Some(format!("{} {}", rate.value * factor, rate.unit))
}

/// Adds all rates and times below a path.
pub(super) fn stated(path: &str, node: &Node<'_>, all: &mut Vec<Setting>) {
    let is_law = matches!(node.kind, Kind::Map(_)) && node.read::<Law>().is_ok();
    if is_law || matches!(node.kind, Kind::Text(_)) {
        let setting = Setting { path: path.to_owned(), value: node.to_string() };
        all.extend(setting.scaled(1.0).map(|_| setting));
        return;
    }
    if let Kind::List(items) = &node.kind {
        (1..).zip(items).for_each(|(number, item)| stated(&format!("{path}.{number}"), item, all));
    }
    // A dot parts the words of a path, so what has one in its name cannot be reached.
    for entry in node.entries().iter().filter(|entry| !entry.name.contains('.')) {
        stated(&format!("{path}.{}", entry.name), &entry.value, all);
    }
}

/// Lets a value stand at a place of the file.
fn stand(node: &mut Node<'_>, place: Place) {
    node.place = place;
    match &mut node.kind {
        Kind::List(items) => items.iter_mut().for_each(|item| stand(item, place)),
        Kind::Map(entries) => entries.iter_mut().for_each(|entry| {
            entry.place = place;
            stand(&mut entry.value, place);
        }),
        _ => {}
    }
}

/// A setting changes what there is: a new name is a slip, except for an objective, which asks something more.
fn strangers(file: &Node<'_>, over: &Node<'_>, problems: &mut Problems) {
    for section in over.entries().iter().filter(|section| section.name != "objectives") {
        if !shape::file().field(&section.name).is_some_and(|field| matches!(field.shape, Shape::Names(_))) {
            continue;
        }
        let usual = data::defaults("scenario").and_then(|usual| usual.get(&section.name));
        let known = file.get(&section.name).into_iter().chain(usual).flat_map(Node::entries);
        let known: Vec<&str> = known.map(|entry| &*entry.name).collect();
        for Entry { name, place, .. } in section.value.entries().iter().filter(|entry| !known.contains(&&*entry.name)) {
            let help = instead(name, known.iter().copied());
            problems.error(*place, format!("nothing here is called {}", quote(name)), help);
        }
    }
}
