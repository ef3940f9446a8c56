//! Searches the whole grammar for the keys that an unknown key may mean.
//!
//! A key is *near* if it is in the same object, or elsewhere in the same section of the file. Near keys are preferred,
//! and so are keys that accept the value. The path of a suggestion is written as in the reference, with `NAME` for a
//! name and `N` for the number of a list item.

use super::hint::{SUGGESTED, code};
use super::shape::{self, Field, Object, Shape};
use super::unknown_key::{EnclosingObject, is_synonym};
use crate::syntax::tree::Entry;
use hadr_core::phrase::{joined, nearest};
use hadr_core::value::same_word;
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// The words that say too little about the meaning of a key to be compared.
const FILLERS: [&str; 10] = ["after", "at", "by", "each", "for", "in", "of", "per", "time", "to"];

/// The keys that an unknown key most probably means.
pub struct Suggestion {
    pub help: String,
    /// Whether they are near, have the same name or a synonym, and accept the value. That is more probable than a typo.
    pub is_exact: bool,
}

/// Returns the suggestion for an unknown key of `owner`, or `None` if no key resembles it.
pub fn suggest(owner: &EnclosingObject<'_, '_>, entry: &Entry<'_>) -> Option<Suggestion> {
    // A dotted path has its own help.
    if entry.name.contains('.') || entry.name.len() > 100 {
        return None;
    }
    let mut candidates = candidates(owner, entry);
    candidates.sort_by_key(|candidate| (candidate.rank, candidate.key.is_under_assume(), candidate.distance));
    let &Candidate { rank, distance, .. } = candidates.first()?;

    let mut paths = Vec::new();
    let mut seen = BTreeSet::new();
    for candidate in &candidates {
        let Key { object, field, .. } = candidate.key;
        // Distance says nothing about the keys of other sections.
        let is_as_good = candidate.rank == rank && (rank.is_far || candidate.distance == distance);
        if is_as_good && paths.len() < SUGGESTED && seen.insert((&object.name, &field.name)) {
            paths.push(code(&candidate.path()));
        }
    }
    let noun = if distance == Distance::default() { "" } else { "the key " };
    Some(Suggestion {
        help: format!("did you mean {noun}{}?", joined(&paths, "or")),
        is_exact: !rank.refuses_value && !rank.is_far && rank.likeness == Likeness::Same,
    })
}

/// One key of the grammar, at one of the paths that it has.
struct Key {
    /// The path of its object.
    parents: Vec<&'static str>,
    object: &'static Object,
    field: &'static Field,
}

impl Key {
    fn is_under_assume(&self) -> bool {
        self.parents.first() == Some(&"assume")
    }
}

/// A key that resembles the unknown one.
struct Candidate {
    key: &'static Key,
    rank: Rank,
    distance: Distance,
}

impl Candidate {
    /// Returns its path from the object of the unknown key if it is within that object, and otherwise from the top.
    fn path(&self) -> String {
        let Key { parents, field, .. } = self.key;
        let first = if self.distance.up == 0 { parents.len() - self.distance.down } else { 0 };
        let mut steps: Vec<&str> = parents[first..].to_vec();
        steps.push(&field.name);
        steps.join(".")
    }
}

/// How probable a candidate is. The most probable one sorts first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    refuses_value: bool,
    is_far: bool,
    likeness: Likeness,
}

/// How the name of a key resembles the unknown key, the strongest likeness first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    /// It is the same name, or a synonym.
    Same,
    Misspelled,
    /// Its path has each word of the unknown key, as `health_check.interval` has for `check_interval`.
    SameWords,
}

/// The steps from the object of the unknown key to that of a candidate: first up, and then down.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Distance {
    up: usize,
    down: usize,
}

impl Distance {
    fn between(from: &[&str], to: &[&str]) -> Self {
        let shared = from.iter().zip(to).take_while(|(one, other)| one == other).count();
        Self { up: from.len() - shared, down: to.len() - shared }
    }
}

/// Returns all keys that resemble an unknown key. A key that refuses its value must have the same name.
fn candidates(owner: &EnclosingObject<'_, '_>, entry: &Entry<'_>) -> Vec<Candidate> {
    static KEYS: LazyLock<Vec<Key>> = LazyLock::new(|| keys_within(shape::file(), &[]));
    let keys: &'static [Key] = KEYS.as_slice();
    // A kind of object can occur at several paths, as `health_check` does.
    let own_keys = keys.iter().filter(|key| key.object.name == owner.object.name);
    let own_paths: BTreeSet<&[&str]> = own_keys.map(|key| key.parents.as_slice()).collect();

    let mut found = Vec::new();
    for key in keys {
        let Some(distance) = own_paths.iter().map(|path| Distance::between(path, &key.parents)).min() else { continue };
        let is_own = distance == Distance::default();
        if is_own && owner.node.get(&key.field.name).is_some() {
            continue;
        }
        let is_far = !is_own && distance.down == key.parents.len();
        let Some(likeness) = likeness(&entry.name, key, is_far) else { continue };
        let refuses_value = owner.rewriter.fitted(key.field, &entry.value).is_none();
        if !refuses_value || likeness == Likeness::Same {
            found.push(Candidate { key, rank: Rank { refuses_value, is_far, likeness }, distance });
        }
    }
    found
}

/// Returns the keys of the object at `path`, and those of all objects below it.
fn keys_within(object: &'static Object, path: &[&'static str]) -> Vec<Key> {
    let mut keys = Vec::new();
    for field in &object.fields {
        if field.name == "guessed" || matches!(field.shape, Shape::Word) {
            continue;
        }
        keys.push(Key { parents: path.to_vec(), object, field });
        let mut below = path.to_vec();
        below.push(field.name.as_str());
        let mut shape: &'static Shape = &field.shape;
        while let Shape::Names(of) | Shape::List(of, _) = shape {
            below.push(if matches!(shape, Shape::Names(_)) { "NAME" } else { "N" });
            shape = of.as_ref();
        }
        if let Shape::Object(inner) | Shape::Choice(inner) = shape
            && !shape.is_single_value()
        {
            keys.extend(keys_within(inner, &below));
        }
    }
    keys
}

/// Returns how a key resembles the `typed` one. Synonyms and single words mean something else in another section.
fn likeness(typed: &str, key: &Key, is_far: bool) -> Option<Likeness> {
    let name = key.field.name.as_str();
    if same_word(typed, name) || (!is_far && is_synonym(typed, key.object, key.field)) {
        return Some(Likeness::Same);
    }
    // Among all keys, nearly every short word is one letter away from some key.
    if typed.len() > 4 && nearest(typed, [name]).is_some() {
        return Some(Likeness::Misspelled);
    }
    (!is_far && has_words(key, typed)).then_some(Likeness::SameWords)
}

/// Whether the path of a key has each word of the `typed` key, and its own name has at least one of them.
fn has_words(key: &Key, typed: &str) -> bool {
    let is_in_name = |word: &str| has_word(&key.field.name, word);
    let is_in_path = |word: &str| is_in_name(word) || key.parents.iter().any(|parent| has_word(parent, word));
    words(typed).any(is_in_name) && words(typed).all(is_in_path)
}

/// Whether a name has a word, or a longer or shorter form of it, such as `detect` for `detection`.
fn has_word(name: &str, word: &str) -> bool {
    words(name).any(|known| {
        let has_stem = known.len().min(word.len()) >= 4 && (known.starts_with(word) || word.starts_with(known));
        known == word || has_stem
    })
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(['_', '-', ' ']).filter(|word| !word.is_empty() && !FILLERS.contains(word))
}
