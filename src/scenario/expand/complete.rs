//! Completes a design with product profiles and defaults, and reports required values that are still missing.
//!
//! Every value records the file that it comes from. So the same traversal collects [`Notes`]: the source positions of
//! the user's values, and the assumptions, which are the values from `defaults.yaml` and `products.yaml`. A value that
//! could not be parsed is *broken*. It has been reported already, and is removed here.

use super::data;
use super::merge::merge;
use crate::grammar::hint::{self, SUGGESTED};
use crate::grammar::path::without_places;
use crate::grammar::shape::{Field, NEVER, Object, Shape};
use crate::model::without_place;
use crate::syntax::problem::{File, Problems, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind};
use hadr_core::phrase::{all, either, nearest, quote};
use hadr_core::value::{Law, Span};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashMap};

/// Words that users write as a product name when they want a database with several writable copies. No profile models
/// that, so the error points to a template.
const SEVERAL_WRITERS: [&str; 5] = ["active-active", "multi-master", "multi-primary", "dynamo", "cosmos"];

/// A value that the scenario does not state, or marks as guessed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Assumption {
    /// The path that sets it: `services.web.health_check.interval`.
    pub path: String,
    /// The value, in the syntax of the scenario language.
    pub value: String,
    /// The source of the value, such as a product's documentation.
    pub source: String,
    /// Whether the value is an estimate, with no known source.
    pub assumed: bool,
    /// Whether a figure in the summary of the report depends on it.
    #[doc(alias = "affects_summary")]
    #[serde(default)]
    pub decides: bool,
}

/// What [`complete`] records for the checks. The keys of the maps are paths such as `services.web.instances`.
#[derive(Default)]
pub struct Notes {
    /// The product profile that each object is `like`.
    pub products: HashMap<String, String>,
    /// The source position of each value that the user's file states.
    pub positions: HashMap<String, SourceRange>,
    /// The paths of values that could not be parsed, or are incomplete.
    pub broken: BTreeSet<String>,
    /// The values that come from profiles and defaults, whether the design uses them or not.
    pub defaults: Vec<DefaultValue>,
    /// The stated values that are marked as guessed.
    pub guessed: Vec<Assumption>,
    /// The value that a guess has replaced (its `was`), for the guesses that state one.
    pub former_values: HashMap<String, String>,
    /// Every value that refers to something by name.
    pub references: Vec<Reference>,
}

/// A value that comes from a profile or a default.
pub struct DefaultValue {
    /// The path of the value. Unlike the path in the assumption, it includes the place of its service, as in
    /// `web@lisbon`.
    pub path: String,
    pub assumption: Assumption,
}

/// A value that refers to a place, a service or another entry by name.
pub struct Reference {
    pub path: String,
    /// The name of its type in the model, such as `PlaceName`.
    pub type_name: &'static str,
    pub name: String,
}

impl Notes {
    /// Whether the value at `path`, or any value below it, could not be parsed.
    pub fn is_broken(&self, path: &str) -> bool {
        let prefix = format!("{path}.");
        // The set is sorted, so any path below `path` comes directly after the prefix.
        let next = self.broken.range(prefix.clone()..).next();
        self.broken.contains(path) || next.is_some_and(|broken| broken.starts_with(&prefix))
    }
}

/// Fills in profiles and defaults, removes broken values, and reports missing ones.
pub fn complete(design: &mut Node<'_>, shape: &'static Object, problems: &mut Problems) -> Notes {
    let mut completer = Completer::new(problems);
    completer.object("the file", SourceRange::default(), design, shape);
    completer.notes
}

/// Changes a design as [`complete`] does, but neither reports nor records anything.
pub fn complete_quietly(design: &mut Node<'_>, shape: &'static Object) {
    let problems = &mut Problems::default();
    let mut completer = Completer { takes_notes: false, ..Completer::new(problems) };
    completer.object("the file", SourceRange::default(), design, shape);
}

/// What the completion of a field has found.
#[derive(PartialEq)]
enum FieldState {
    Absent,
    Valid,
    Invalid,
}

/// The state of one traversal of a design.
struct Completer<'p> {
    problems: &'p mut Problems,
    /// The path of the value that is being completed.
    path: String,
    /// Whether the traversal is inside a distribution, whose parameters are not listed as assumptions of their own.
    skips_assumptions: bool,
    /// Whether to record positions and assumptions, which is half of the work.
    takes_notes: bool,
    notes: Notes,
}

impl<'p> Completer<'p> {
    fn new(problems: &'p mut Problems) -> Self {
        Self { problems, path: String::new(), skips_assumptions: false, takes_notes: true, notes: Notes::default() }
    }

    /// Completes a value. `step` extends the current path, and `name` is the key to quote in messages. Returns false if
    /// the value is broken or incomplete, in which case the caller removes it.
    fn value(
        &mut self,
        step: &str,
        name: &str,
        place: SourceRange,
        node: &mut Node<'_>,
        shape: &'static Shape,
    ) -> bool {
        let parent_path_length = self.path.len();
        let skips_assumptions = self.skips_assumptions;
        // A step such as `$text` is internal to the normalized tree, and is no part of a path.
        if !step.starts_with('$') {
            self.path += if parent_path_length == 0 { "" } else { "." };
            self.path += step;
        }
        if self.takes_notes {
            self.note(place, node, shape);
        }
        // The types that refer to something by name are called `PlaceName`, `ServiceName` and so on.
        if let (Shape::Text(of), Some(text)) = (shape, node.text())
            && of.name.ends_with("Name")
        {
            self.notes.references.push(Reference {
                path: self.path.clone(),
                type_name: &of.name,
                name: text.to_owned(),
            });
        }
        let is_valid = match (shape, &mut node.kind) {
            (_, NodeKind::Broken) => false,
            (Shape::Object(object), NodeKind::Map(_)) => self.object(name, place, node, object),
            (Shape::Names(of), NodeKind::Map(entries)) => {
                // A `null` remains where a variant removes a name that does not exist.
                entries.retain(|entry| entry.value.kind != NodeKind::Null);
                entries.retain_mut(|Entry { name, place, value, .. }| self.value(name, name, *place, value, of));
                true
            }
            (Shape::List(item_shape, fixed_length), NodeKind::List(items)) => {
                let stated_length = items.len();
                let mut next_number = 1;
                items.retain_mut(|item| {
                    let is_valid = self.value(&next_number.to_string(), name, item.place, item, item_shape);
                    next_number += usize::from(is_valid);
                    is_valid
                });
                // A list with a fixed length cannot do without any of its items.
                fixed_length.is_none() || items.len() == stated_length
            }
            // A variant changes list items by number. The map remains if there was no such item to change.
            (Shape::List(..), NodeKind::Map(items)) => {
                let place = items.first().map_or(node.place, |item| item.place);
                self.problems.error(place, "the list has no such item", "its items are numbered from 1");
                self.notes.broken.insert(self.path.clone());
                node.kind = NodeKind::List(Vec::new());
                true
            }
            (Shape::Choice(choice), NodeKind::Choice(entry)) => {
                self.skips_assumptions |= shape.is_single_value();
                let Entry { name, place, value, .. } = &mut **entry;
                match choice.field(name) {
                    Some(field) => self.value(name, name, *place, value, &field.shape) && !self.reject_none(value),
                    None => true,
                }
            }
            _ => true,
        };
        let is_valid = is_valid && self.check_distribution(node, shape);
        if !is_valid {
            self.notes.broken.insert(self.path.clone());
        }
        self.path.truncate(parent_path_length);
        self.skips_assumptions = skips_assumptions;
        is_valid
    }

    /// Records the source position of a value from the user's file, or the assumption for one from the data files.
    fn note(&mut self, key_place: SourceRange, node: &Node<'_>, shape: &Shape) {
        let place = match &node.kind {
            NodeKind::Map(_) => key_place,
            NodeKind::Choice(entry) => entry.place,
            _ => node.place,
        };
        if place.file == File::Own {
            if self.path.contains('@') {
                self.notes.positions.entry(without_places(&self.path)).or_insert(place);
            }
            self.notes.positions.insert(self.path.clone(), place);
        } else if !self.skips_assumptions
            && let Some(data::ValueSource { text, assumed }) = data::source(place)
        {
            let value = match &node.kind {
                NodeKind::Map(_) => return,
                NodeKind::Choice(entry) if !shape.is_single_value() => entry.name.to_string(),
                _ => node.to_string(),
            };
            let path = without_places(&self.path);
            let assumption = Assumption { path, value, source: text.clone(), assumed: *assumed, decides: false };
            self.notes.defaults.push(DefaultValue { path: self.path.clone(), assumption });
        }
    }

    /// Completes an object from the product profile in `like`, then from the defaults of its kind. Returns whether it
    /// has all required fields.
    fn object(&mut self, name: &str, place: SourceRange, node: &mut Node<'_>, object: &'static Object) -> bool {
        self.take_guesses(node);
        let broken_keys = self.take_broken(node);
        let defaults = data::defaults(&object.name).map_or_default(Node::entries);
        if object.like.as_deref() == Some(&object.name) {
            self.apply_product(node, &object.name, defaults);
        }
        if node.kind == NodeKind::Null {
            return true;
        }
        // Some defaults depend on the method of detection, such as those under `failover by election`.
        if let Some(NodeKind::Choice(entry)) = node.get("detect").map(|detect| &detect.kind)
            && let Some(method_defaults) = data::defaults(&format!("{} by {}", object.name, entry.name))
        {
            fill_in(method_defaults.entries(), node);
        }
        fill_in(defaults, node);
        let mut missing = Vec::new();
        let mut is_complete = true;
        for field in &object.fields {
            let state = self.field(field, place, node);
            if field.required && state != FieldState::Valid {
                is_complete = false;
            }
            // A broken key has been reported, and a broken `like` may have been meant to supply the value.
            let is_explained = broken_keys.contains(&field.name) || broken_keys.contains("like");
            if field.required && state == FieldState::Absent && !is_explained {
                missing.push(field);
            }
        }
        let is_stated = |word: &String| node.get(word).is_some_and(|value| value.kind != NodeKind::List(Vec::new()));
        if !object.any_of.is_empty() && broken_keys.is_empty() && !object.any_of.iter().any(is_stated) {
            let keys = either(object.any_of.iter().take(SUGGESTED));
            let words = if object.any_of.len() > SUGGESTED { format!("a key such as {keys}") } else { keys };
            let help = if object.name == "step" { hint::STEPS } else { "" };
            self.problems.error(place, format!("{} requires {words}", quote(name)), help);
        }
        if let [first, ..] = missing[..] {
            let names = all(missing.iter().map(|field| &field.name));
            self.problems.error(place, format!("{} requires {names}", quote(name)), first.help());
        }
        is_complete
    }

    /// Completes one field of the object `node`, which is at `place`. An invalid value is removed.
    fn field(&mut self, field: &'static Field, place: SourceRange, node: &mut Node<'_>) -> FieldState {
        let name = field.name.as_str();
        // A stated `never` was kept only so that it would override the value of a profile.
        if field.may_be_never && node.get(name).and_then(Node::text) == Some(NEVER) {
            node.take(name);
        }
        if field.required
            && node.get(name).is_none()
            && let Some(value) = empty_value(&field.shape, place)
        {
            node.put(Entry::new(name, value.place, value));
        }

        let Some(entry) = node.get_mut(name) else { return FieldState::Absent };
        let mut is_valid = self.value(name, name, entry.place, &mut entry.value, &field.shape);
        if is_valid && field.required {
            is_valid = !self.reject_none(&entry.value);
        }
        if is_valid {
            return FieldState::Valid;
        }
        node.take(name);
        FieldState::Invalid
    }

    /// Fills in an object from the product that its `like` names. `section` is the kind of the object, such as
    /// `failover`, and `defaults` are the defaults of that kind.
    fn apply_product<'t>(&mut self, node: &mut Node<'t>, section: &str, defaults: &[Entry<'t>]) {
        let default_like = defaults.iter().find(|entry| entry.name == "like");
        if default_like.is_some() && node.get("like").is_none() {
            // The defaults win over a product that the file does not name.
            fill_in(defaults, node);
        }
        let Some(like) = node.take("like") else { return };
        let is_known = self.fill_in_product(&like.value, node, section);
        if !is_known {
            // The default product stands in, to avoid follow-on errors about missing keys.
            if let Some(default_like) = default_like {
                self.fill_in_product(&default_like.value, node, section);
            }
            self.notes.broken.insert(self.path.clone());
        }
    }

    /// Turns the values that `guessed` names into assumptions.
    fn take_guesses(&mut self, node: &mut Node<'_>) {
        let Some(guessed) = node.take("guessed") else { return };
        for Entry { name, place, value: guess, .. } in guessed.value.entries() {
            // A guessed `afr` has been restated as `mtbf`.
            let restated = name.strip_suffix("afr").map(|owner| format!("{owner}mtbf"));
            let name = restated.as_deref().filter(|path| in_any_place(node, path).is_some()).unwrap_or(name);
            let Some(value) = in_any_place(node, name) else {
                // A variant may have removed it.
                if self.problems.variant.is_empty() {
                    let message = format!("{} is marked as guessed but is not set here", quote(name));
                    self.problems.warn(*place, message, "remove it from `guessed`");
                }
                continue;
            };
            let path = without_places(&format!("{}.{name}", self.path)).trim_start_matches('.').to_owned();
            if let Some(former) = guess.get("was").and_then(Node::text) {
                self.notes.former_values.insert(path.clone(), former.into());
            }
            let source = match (guess.get("source").and_then(Node::text), self.notes.former_values.get(&path)) {
                (Some(source), _) => source.into(),
                (None, Some(former)) => format!("a requirement that is not tested; it was {former}"),
                (None, None) => "marked as guessed".into(),
            };
            let assumption = Assumption { path, value: value.to_string(), source, assumed: true, decides: false };
            self.notes.guessed.push(assumption);
        }
    }

    /// Removes the broken and the null entries of an object. Returns the keys of the broken entries.
    fn take_broken(&mut self, node: &mut Node<'_>) -> BTreeSet<String> {
        let mut broken_keys = BTreeSet::new();
        if let NodeKind::Map(entries) = &mut node.kind {
            entries.retain(|entry| {
                if entry.value.kind == NodeKind::Broken {
                    let path = format!("{}.{}", self.path, entry.name);
                    self.notes.broken.insert(path.trim_start_matches('.').to_owned());
                    broken_keys.insert(entry.name.to_string());
                }
                !matches!(entry.value.kind, NodeKind::Broken | NodeKind::Null)
            });
        }
        broken_keys
    }

    /// Reports a required value that is `none`, and returns true if it did.
    fn reject_none(&mut self, node: &Node<'_>) -> bool {
        let is_none = node.kind == NodeKind::Null;
        if is_none {
            self.problems.error(node.place, "this cannot be `none`", "name a product, or write its settings");
        }
        is_none
    }

    /// Reports a distribution with inconsistent parameters, and returns false if it did.
    fn check_distribution(&mut self, node: &Node<'_>, shape: &Shape) -> bool {
        let (Shape::Choice(choice), NodeKind::Choice(entry)) = (shape, &node.kind) else { return true };
        let is_possible = choice.name != "law" || node.read().is_ok_and(|law: Law| law.is_possible());
        // An unreadable parameter has been reported, and removed.
        let is_reported = || self.notes.is_broken(&self.path);
        if !is_possible && !is_reported() {
            let help = choice.field(&entry.name).map_or_default(Field::help);
            self.problems.error(node.place, format!("invalid distribution: {node}"), help);
        }
        is_possible
    }

    /// Fills in unstated settings from the product that `like` names. If the product is unknown, reports it and returns
    /// false.
    fn fill_in_product(&mut self, like: &Node<'_>, node: &mut Node<'_>, section: &str) -> bool {
        let name = like.text().unwrap_or_default();
        self.notes.products.insert(self.path.clone(), name.to_owned());
        let product = data::product(section, name).map(|product| &product.kind);
        match product {
            Some(NodeKind::Map(settings)) => fill_in(settings, node),
            // A product whose entry is `false`, such as `none`, removes the object.
            Some(NodeKind::Bool(false)) => node.kind = NodeKind::Null,
            _ => {
                let help = unknown_product_help(section, name);
                self.problems.error(like.place, format!("unknown product {}", quote(name)), help);
            }
        }
        matches!(product, Some(NodeKind::Map(_) | NodeKind::Bool(false)))
    }
}

/// Returns the empty value that a required field has if the file leaves it out, or `None` if its shape has none.
fn empty_value(shape: &Shape, owner_place: SourceRange) -> Option<Node<'static>> {
    match shape {
        Shape::Object(_) => Some(Node::empty(owner_place)),
        Shape::Names(_) => Some(Node::empty(SourceRange::IMPLIED)),
        Shape::List(_, None) => Some(Node::new(SourceRange::IMPLIED, NodeKind::List(Vec::new()))),
        _ => None,
    }
}

/// Returns the help for a name that is no product of a section, such as `failover`.
fn unknown_product_help(section: &str, name: &str) -> String {
    let is_time = name.parse::<Span>().is_ok();
    match (section, name) {
        ("failover", "manual") => "name the person who decides, as in `failover: {decided_by: on-call}`".into(),
        ("failover", "automatic" | "auto") => "write `active-passive`, or name a product of docs/products.md".into(),
        ("failover", _) if is_time => format!("for the whole time, write `{{like: active-passive, takes: {name}}}`"),
        ("failover", _) if SEVERAL_WRITERS.iter().any(|word| name.to_lowercase().contains(word)) => {
            "for several writable copies, start from the template: `hadr init active-active`".into()
        }
        ("health_check", _) if is_time => format!(
            "for the time between checks, or the time to detect a failure: write `{{interval: {name}}}` or \
             `{{noticed_after: {name}}}`"
        ),
        _ => {
            let meant = meant_products(section, name);
            if !meant.is_empty() {
                format!("did you mean {}?", hint::examples(meant.into_iter()))
            } else if data::products(section).count() <= SUGGESTED {
                format!("write {}", either(data::products(section)))
            } else {
                let own = if section == "failover" {
                    "{like: active-passive, takes: 1 min}"
                } else {
                    "{noticed_after: 30 s}"
                };
                format!("name a product of docs/products.md, or state its time like `{own}`")
            }
        }
    }
}

/// Returns the products that an unknown name may mean. They are the products whose name or vendor's name contains all
/// of its words. If there are none, the result is the product with the nearest spelling.
fn meant_products(section: &str, name: &str) -> Vec<&'static str> {
    let name = name.to_lowercase();
    let typed: Vec<&str> = name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let mut meant = Vec::new();
    for product in data::products(section) {
        let profile = if section == "failover" { data::profile(product) } else { None };
        let names = format!("{product} {}", profile.map_or("", |profile| profile.version.as_str())).to_lowercase();
        let has_word = |word: &&str| names.split([' ', '-']).any(|known| known.starts_with(*word));
        if !typed.is_empty() && typed.iter().all(has_word) {
            meant.push(product);
        }
    }
    if meant.is_empty() {
        // A name whose length differs more probably means another product, such as `elasticsearch` beside
        // `elasticache`.
        let is_similar = |product: &&str| product.len().abs_diff(name.len()) <= 1;
        meant.extend(nearest(&name, data::products(section).filter(is_similar)));
    }
    meant
}

/// Gives an object those of the `defaults` that it does not state itself.
fn fill_in<'t>(defaults: &[Entry<'t>], node: &mut Node<'t>) {
    if let NodeKind::Map(entries) = &mut node.kind {
        *entries = merge(defaults, std::mem::take(entries));
    }
}

/// Returns the value at a path. The path may name a service with `in_each` without its place.
fn in_any_place<'n, 't>(node: &'n Node<'t>, path: &str) -> Option<&'n Node<'t>> {
    node.at(path).or_else(|| {
        let below = path.strip_prefix("services.")?;
        node.get("services")?.entries().iter().find_map(|service| {
            service.value.at(below.strip_prefix(without_place(&service.name))?.strip_prefix('.')?)
        })
    })
}
