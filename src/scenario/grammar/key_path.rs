//! Tells the keys of a path from its names by the grammar, without the file. A name may contain dots, and may be spelled
//! like a key: `services.shop.in.start` is the `start` of `shop.in`.

use super::meaning::{Aspect, Trait, traits};
use super::shape::{self, Object, Shape};
use crate::model::{Scenario, without_place};

pub struct KeyPath<'p> {
    /// The entry of the section, unless that has keys instead, as `assume` does.
    pub name: Option<&'p str>,
    /// From the section on, without names and numbers. Empty for a path that the grammar does not have.
    keys: Vec<&'static str>,
}

impl<'p> KeyPath<'p> {
    /// The reading with the shortest name.
    pub fn new(path: &'p str) -> Self {
        let without_name = || Self { name: None, keys: keys_in(shape::file(), path).unwrap_or_default() };
        Self::readings(path).next().unwrap_or_else(without_name)
    }

    /// Like `new`, but prefers a key of a service that the scenario has.
    pub fn within(path: &'p str, scenario: &Scenario) -> Self {
        let is_service = |name: &str| {
            let from = scenario.services.range(name.to_owned()..).map(|(known, _)| known);
            from.take_while(|known| known.starts_with(name)).any(|known| known == name || without_place(known) == name)
        };
        let is_known = |one: &Self| matches!(one.keys[..], ["services", _, ..]) && one.name.is_some_and(is_service);
        Self::readings(path).filter(is_known).last().unwrap_or_else(|| Self::new(path))
    }

    /// One reading for each name that the entry can have, the shortest first.
    pub fn readings(path: &'p str) -> impl Iterator<Item = Self> {
        let (section, rest) = first_part(path);
        let section = shape::file().field(section).zip(rest);
        section.into_iter().flat_map(|(section, rest)| {
            names(rest).filter_map(move |(name, below)| {
                let Shape::Names(entry) = &section.shape else { return None };
                Some(Self { name: Some(name), keys: [vec![&*section.name], keys_below(entry, below)?].concat() })
            })
        })
    }

    pub fn section(&self) -> &'static str {
        self.keys.first().copied().unwrap_or_default()
    }

    /// The last key.
    pub fn key(&self) -> &'static str {
        self.keys.last().copied().unwrap_or_default()
    }

    /// Whether one of its keys is this one.
    pub fn passes(&self, key: &str) -> bool {
        self.keys.contains(&key)
    }

    /// Those of the last key.
    pub fn traits(&self) -> impl Iterator<Item = Trait> {
        traits(&self.keys)
    }

    pub fn is(&self, wanted: Trait) -> bool {
        self.traits().any(|one| one == wanted)
    }

    /// Whether any key within the entry has a trait.
    pub fn lies_in(&self, wanted: Trait) -> bool {
        self.traits_in_entry().any(|one| one == wanted)
    }

    /// The innermost key that has an aspect decides.
    pub fn aspect(&self) -> Aspect {
        let aspect = self.traits_in_entry().find_map(|one| match one {
            Trait::About(aspect) => Some(aspect),
            Trait::AsWhole(aspect) if self.is(one) => Some(aspect),
            _ => None,
        });
        aspect.unwrap_or(Aspect::Recovery)
    }

    /// From the last key outward. In a section without names, the first key stands for the entry.
    fn traits_in_entry(&self) -> impl Iterator<Item = Trait> {
        let first = if self.name.is_some() { 1 } else { 2 };
        (first..self.keys.len()).rev().flat_map(|last| traits(&self.keys[..=last]))
    }
}

/// None if a value of this shape has no such path. Short forms may leave out a key, or the number of an only item.
fn keys_below(shape: &'static Shape, path: Option<&str>) -> Option<Vec<&'static str>> {
    let Some(path) = path else { return Some(Vec::new()) };
    let (first, rest) = first_part(path);
    match shape {
        Shape::Names(of) => names(path).find_map(|(_, below)| keys_below(of, below)),
        Shape::List(of, _) => keys_below(of, if first.parse::<usize>().is_ok() { rest } else { Some(path) }),
        Shape::Object(object) | Shape::Choice(object) => keys_in(object, path),
        Shape::Overrides(kind) => keys_in(shape::objects().get(kind)?, path),
        _ => None,
    }
}

fn keys_in(object: &'static Object, path: &str) -> Option<Vec<&'static str>> {
    let (first, rest) = first_part(path);
    if let Some(field) = object.field(first).or_else(|| object.alternative(first)) {
        return Some([vec![&*field.name], keys_below(&field.shape, rest)?].concat());
    }
    let is_implied = |key: &String| key.starts_with('$') || object.bare.as_ref() == Some(key);
    object.fields.iter().filter(|field| is_implied(&field.name)).find_map(|field| keys_below(&field.shape, Some(path)))
}

fn first_part(path: &str) -> (&str, Option<&str>) {
    path.split_once('.').map_or((path, None), |(first, rest)| (first, Some(rest)))
}

/// Each name with which a path can begin, the shortest first, and the rest of the path.
fn names(path: &str) -> impl Iterator<Item = (&str, Option<&str>)> {
    let ends = path.match_indices('.').map(|(dot, _)| dot).chain([path.len()]);
    ends.map(|end| (&path[..end], path.get(end + 1..)))
}
