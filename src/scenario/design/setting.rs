//! Settings such as `-P services.web.instances=5`. Each overrides one value of a file, and is applied like a variant.

use crate::expand::{data, merge, repeat};
use crate::grammar::normalize::Normalizer;
use crate::grammar::path::{self, Step};
use crate::grammar::{hint, shape, shared_options};
use crate::model::Scenario;
use crate::syntax::problem::{File, Place, Problem, Problems, Severity};
use crate::syntax::tree::{Entry, Kind, Node};
use crate::syntax::{limits, yaml};
use crate::unused::effect;
use hadr_core::phrase::{instead, nearest, quote};
use hadr_core::spelling::{is_ambiguous, respell};
use std::fmt;
use std::str::FromStr;

/// An override of one value. `path` is dotted, as `--assumed` prints it, with list items numbered from 1. `value` is in
/// the syntax of the scenario language.
#[derive(Clone, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Setting {
    /// The key to change, such as `services.web.instances`.
    pub path: String,
    /// Its new value, such as `4` or `30 min`.
    pub value: String,
}

impl FromStr for Setting {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let end = path::end(text).ok_or("write it like `services.web.instances=5`")?;
        Ok(Self { path: text[..end].trim().into(), value: text[end + 1..].trim().into() })
    }
}

impl fmt::Display for Setting {
    fn fmt(&self, to: &mut fmt::Formatter) -> fmt::Result {
        write!(to, "{}={}", self.path, self.value)
    }
}

impl Setting {
    /// The setting without those keys of its object, at any depth, that can be spared. `suffices` judges each smaller
    /// setting.
    #[doc(hidden)]
    pub fn reduced(&self, suffices: &dyn Fn(&Self) -> bool) -> Self {
        let mut reduced = self.clone();
        let Some(whole) = yaml::read(File::Own, &self.value, &mut Problems::default()) else { return reduced };
        let mut kept = whole.clone();
        for keys in key_paths(&whole) {
            let mut smaller = kept.clone();
            remove(&mut smaller, &keys);
            let setting = Self { path: self.path.clone(), value: source_text(&smaller) };
            if smaller != kept && suffices(&setting) {
                kept = smaller;
                reduced = setting;
            }
        }
        reduced
    }

    /// The same setting, with its names spelled as in the file.
    pub(crate) fn respelled(&self, file: &Node<'_>) -> Self {
        let respelled =
            |typed: &str| if is_ambiguous(typed) { respell(typed, unusual_texts(file)) } else { typed.into() };
        Self { path: respelled(&self.path), value: respelled(&self.value) }
    }

    /// The variant that a path below `what_if` names, and the path within it. The variant of any other path is `None`.
    pub(crate) fn scope(&self, variants: &Node<'_>) -> (Option<&str>, &str) {
        match self.path.strip_prefix("what_if.").map(|path| path::split(path, Some(variants))) {
            Some((variant, Some(path))) if variants.get(variant).is_some() => (Some(variant), path),
            _ => (None, &self.path),
        }
    }

    /// Refuses a path into another variant than the only one that is simulated.
    pub(crate) fn check_scope(&self, selected: &str, variants: &Node<'_>, problems: &mut Problems) {
        let Some(other) = self.scope(variants).0.filter(|scope| *scope != selected) else { return };
        let place = variants.get(other).map_or(variants.place, |variant| variant.place);
        let help = format!("it changes the variant {}: select that with `--variant`", quote(other));
        problems.error(place, format!("the setting {} has no effect", hint::code(&self.to_string())), help);
    }

    /// Sets a path in a normalized design. Returns the change, unless the design already has this value.
    pub(crate) fn apply<'t>(
        &'t self,
        path: &'t str,
        design: &mut Node<'t>,
        problems: &mut Problems,
    ) -> Option<Change<'t>> {
        let mut setting_problems = Problems::default();
        let steps = steps(path, design, &mut setting_problems).unwrap_or_default();
        // The setting has no source position, so it takes that of the value it changes.
        let place = steps.iter().rev().find_map(Step::value).map_or(Place::START, |node| node.place);
        problems.has_added_section |= place == Place::START;
        let over = if steps.is_empty() { None } else { self.as_overrides(&steps, &mut setting_problems) };
        if let Some(over) = &over
            && setting_problems.errors() == 0
        {
            check_objective_kind(&steps, over, &mut setting_problems);
        }
        for Problem { severity, message, help, .. } in setting_problems.iter() {
            problems.push(
                *severity,
                place,
                format!("{message}, in the setting {}", hint::code(&self.to_string())),
                help.clone(),
            );
        }
        if setting_problems.errors() > 0 {
            return None;
        }
        let mut over = over?;
        relocate(&mut over, place);
        // The normalized tree has no `afr`.
        let key = |step: &Step<'_, 't>| if step.key == "afr" && !step.is_name { "mtbf" } else { step.key };
        let keys: Vec<&str> = steps.iter().map(key).collect();
        keep_places(&mut over, design, &keys);
        let value = over
            .descend(&keys)
            .filter(|value| design.descend(&keys).is_none_or(|old| old.to_string() != value.to_string()))
            .cloned();
        let is_removal = over.descend(&keys).is_some_and(|value| value.kind == Kind::Null);
        *design = merge::overlay(design, over);
        if is_removal && effect::source_of(&keys, design).is_some() {
            keep_null(design, &keys, place);
        }
        Some(Change { setting: self, keys, value: value?, place })
    }

    /// The setting as a normalized tree of overrides, like a variant.
    fn as_overrides<'t>(&'t self, steps: &[Step<'_, 't>], problems: &mut Problems) -> Option<Node<'t>> {
        let value = yaml::read(File::Own, &self.value, problems)?;
        check_names(steps, &value, problems);
        let (steps, value) = match steps {
            [Step { key: "objectives", .. }, objective, option] => {
                match objective.value().and_then(|kinds| shared_options::for_each_kind(kinds, option.key, &value)) {
                    Some(kinds) => (&steps[..2], kinds),
                    None => (steps, value),
                }
            }
            _ => (steps, value),
        };
        let nested = steps.iter().rev().fold(value, |value, step| value.under(step.key));
        Some(Normalizer { problems, variant: true }.object(nested, shape::file()))
    }
}

/// The path of each key in nested objects, with an object before its keys.
fn key_paths<'n>(node: &'n Node<'_>) -> Vec<Vec<&'n str>> {
    let mut paths = Vec::new();
    for Entry { name, value, .. } in node.entries() {
        paths.push(vec![&**name]);
        for mut path in key_paths(value) {
            path.insert(0, name);
            paths.push(path);
        }
    }
    paths
}

fn remove(node: &mut Node<'_>, keys: &[&str]) {
    match keys {
        [] => {}
        [last] => drop(node.take(last)),
        [first, rest @ ..] => {
            if let Some(entry) = node.get_mut(first) {
                remove(&mut entry.value, rest);
            }
        }
    }
}

/// Text that reads as this value: YAML without quotes if possible, or else JSON.
fn source_text(value: &Node<'_>) -> String {
    let plain = value.to_string();
    let read = yaml::read(File::Own, &plain, &mut Problems::default()).map(|read| read.json());
    if read == Some(value.json()) { plain } else { value.json().to_string() }
}

/// Writes the `null` that a merge has dropped, so that it also removes what the entry inherits through `like`.
fn keep_null<'t>(node: &mut Node<'t>, keys: &[&'t str], place: Place) {
    match keys {
        [] => {}
        [last] => node.put(Entry::new(*last, place, Node::new(place, Kind::Null))),
        [first, rest @ ..] => {
            if let Some(entry) = node.get_mut(first) {
                keep_null(&mut entry.value, rest, place);
            }
        }
    }
}

/// The keys and values that have more than printable ASCII, and so may be typed in another way.
fn unusual_texts<'n>(node: &'n Node<'_>) -> Vec<&'n str> {
    let keys = match &node.kind {
        Kind::Choice(only) => std::slice::from_ref(&**only),
        _ => node.entries(),
    };
    let texts = keys.iter().map(|entry| &*entry.name).chain(node.text());
    let texts = texts.filter(|text| text.bytes().any(|byte| !(b' '..=b'~').contains(&byte)));
    texts.chain(node.children().flat_map(unusual_texts)).collect()
}

/// A setting that was applied.
pub(crate) struct Change<'t> {
    setting: &'t Setting,
    keys: Vec<&'t str>,
    value: Node<'t>,
    place: Place,
}

impl Change<'_> {
    pub fn path(&self) -> String {
        self.keys.join(".")
    }

    /// Reports the change if it has no effect on the first design: as an error, unless it affects another one.
    pub fn check_effect(&self, designs: &[(&Node<'_>, &Scenario)], problems: &mut Problems) {
        let mut causes =
            designs.iter().map(|(tree, scenario)| effect::missing(&self.keys, &self.value, tree, scenario));
        let Some(Some(help)) = causes.next() else { return };
        let is_unused = causes.all(|cause| cause.is_some());
        let (severity, scope) = if is_unused { (Severity::Error, "") } else { (Severity::Warning, " on the baseline") };
        problems.push(severity, self.place, format!("{} has no effect{scope}", self.name()), help);
    }

    /// Whether a `later` setting, which has turned the design `before` into the one `after`, has left nothing of this one.
    pub fn is_replaced(&self, later: Option<&Self>, before: &Node<'_>, after: &Node<'_>) -> bool {
        // A later object is merged with nothing, instead of with what a null has removed.
        let is_object = |node: &Node<'_>| matches!(node.kind, Kind::Map(_) | Kind::Choice(_));
        if self.value.kind == Kind::Null && after.descend(&self.keys).is_some_and(is_object) {
            return false;
        }
        if let Some(later) = later {
            let is_around = self.keys.starts_with(&later.keys);
            match later.value.kind {
                Kind::List(_) if is_around => return true,
                // The removal of a list item renumbers the others.
                Kind::Null if !is_around => return false,
                _ => {}
            }
        }
        is_changed_throughout(&self.value, before.descend(&self.keys), after.descend(&self.keys))
    }

    pub fn warn_replaced_by(&self, later: &Setting, problems: &mut Problems) {
        let help = format!("the setting {} replaces it", hint::code(&later.to_string()));
        problems.warn(self.place, format!("{} has no effect", self.name()), help);
    }

    fn name(&self) -> String {
        format!("the setting {}", hint::code(&self.setting.to_string()))
    }
}

/// Whether the `old` and the `new` node differ in each part that the `value` of a setting has.
fn is_changed_throughout(value: &Node<'_>, old: Option<&Node<'_>>, new: Option<&Node<'_>>) -> bool {
    let is_part_changed = |name: &str, part: &Node<'_>| {
        is_changed_throughout(part, old.and_then(|old| old.child(name)), new.and_then(|new| new.child(name)))
    };
    let are_parts_changed = match &value.kind {
        Kind::List(items) => (1_usize..).zip(items).all(|(number, item)| is_part_changed(&number.to_string(), item)),
        Kind::Choice(only) => is_part_changed(&only.name, &only.value),
        _ => value.entries().iter().all(|entry| is_part_changed(&entry.name, &entry.value)),
    };
    are_parts_changed && old.map(Node::to_string) != new.map(Node::to_string)
}

fn steps<'f, 't>(path: &'t str, design: &'f Node<'t>, problems: &mut Problems) -> Option<Vec<Step<'f, 't>>> {
    let is_short = path.split('.').count() <= limits::DEPTH;
    let (message, help) = match is_short.then(|| path::resolve(path, design)) {
        None => ("the path is too long", format!("it can have {} keys", limits::DEPTH)),
        Some(Ok(steps)) if steps[0].key != "what_if" => return Some(steps),
        Some(Ok(steps)) if steps.len() == 1 => {
            ("a setting cannot replace the variants", "to leave them out, select `--variant baseline`".into())
        }
        Some(Ok(_)) => ("the path is not within a variant of the file", "write `what_if.VARIANT.PATH`".into()),
        Some(Err(path)) => ("the list has several items", format!("give the number of one: {}", hint::code(&path))),
    };
    problems.error(Place::default(), message, help);
    None
}

/// A new name in a section is an error, except for an objective, or for a whole entry whose name resembles no other.
/// Further down, a name can be added, and only a likely typo is reported.
fn check_names(steps: &[Step<'_, '_>], value: &Node<'_>, problems: &mut Problems) {
    let Some((depth, step)) = steps.iter().enumerate().find(|(_, step)| step.is_name && step.value().is_none()) else {
        return;
    };
    // These names are paths, which are checked with the design.
    if steps[depth - 1].key == "guessed" && value.kind != Kind::Null {
        return;
    }
    let implied = match data::defaults("scenario") {
        Some(defaults) if depth == 1 => defaults.get(steps[0].key),
        _ => None,
    };
    let known = || step.parent.into_iter().chain(implied).flat_map(Node::entries).map(|entry| &*entry.name);
    let is_typo = nearest(step.key, known()).is_some();
    let is_removal = value.kind == Kind::Null;
    let name = quote(step.key);
    let help = instead(step.key, known());
    if known().any(|name| name == step.key) {
        return;
    }
    let is_made = |section, design| repeat::is_made(section, step.key, design);
    let design = steps[0].parent.expect("the first key is looked up in the design");
    if depth == 1 && is_made(steps[0].key, design) || steps[depth - 1].key == "in_each" && is_made("places", design) {
        if is_removal && depth + 1 == steps.len() {
            repeat::refuse_removal(step.key, Place::default(), problems);
        }
        return;
    }
    let is_whole_entry = steps.len() == 2 && matches!(value.kind, Kind::Map(_) | Kind::List(_));
    if is_whole_entry && hint::misspelled(step.key, known()).is_none() {
        return;
    }
    if depth == 1 && steps[0].key != "objectives" || is_typo && is_removal {
        problems.error(Place::default(), format!("unknown name {name}"), help);
    } else if is_removal {
        problems.warn(Place::default(), format!("there is no {name} to remove"), help);
    } else if is_typo && steps.len() > 2 {
        problems.warn(Place::default(), format!("{name} is new"), help);
    }
}

/// Another kind replaces an objective with all its options, so that the new one can cover fewer failures.
fn check_objective_kind(steps: &[Step<'_, '_>], over: &Node<'_>, problems: &mut Problems) {
    let [Step { key: "objectives", .. }, objective, _, ..] = steps else { return };
    let Some((old, new)) = objective.value().zip(over.descend(&["objectives", objective.key])) else { return };
    if let (Kind::Choice(old), Kind::Choice(new)) = (&old.kind, &new.kind)
        && old.name != new.name
    {
        let message = format!("{} replaces {} and all its options", quote(&new.name), quote(&old.name));
        problems.warn(Place::default(), message, "to keep both, give the new objective a name of its own");
    }
}

/// Gives the objects around a changed value the source positions that they have in the `design`.
fn keep_places(over: &mut Node<'_>, design: &Node<'_>, keys: &[&str]) {
    if let [first, rest @ ..] = keys
        && !rest.is_empty()
        && let (Some(entry), Some(stated)) = (over.get_mut(first), design.entry(first))
    {
        entry.place = stated.place;
        entry.value.place = stated.value.place;
        keep_places(&mut entry.value, &stated.value, rest);
    }
}

/// Gives a value, and everything below it, the same source position.
fn relocate(node: &mut Node<'_>, place: Place) {
    node.place = place;
    let entries = match &mut node.kind {
        Kind::List(items) => {
            for item in items {
                relocate(item, place);
            }
            return;
        }
        Kind::Choice(only) => std::slice::from_mut(&mut **only),
        Kind::Map(entries) => entries,
        _ => return,
    };
    for entry in entries {
        entry.place = place;
        let written = Vec::from_iter(entry.value.entries().iter().map(|name| name.place));
        relocate(&mut entry.value, place);
        // The order of these places follows from their positions, and the first is the preferred one.
        if entry.name == "in_each" {
            for (name, own) in entry.value.entries_mut().iter_mut().zip(&written) {
                name.place.end += written.iter().filter(|other| *other < own).count() as u32;
            }
        }
    }
}
