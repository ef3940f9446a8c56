//! Applies command-line settings, such as `-P services.web.instances=5`. Each setting overrides one value of a file.
//!
//! A setting is converted into a tree of overrides, and merged into the design as a variant is. The result is a
//! [`Change`], whose effect is checked once the design has been built. A setting has no position in the source, so its
//! messages point to the value that it changes.

use crate::expand::{data, merge, repeat};
use crate::grammar::normalize::Normalizer;
use crate::grammar::path::{self, PathStep};
use crate::grammar::{hint, shape, shared_options};
use crate::model::Scenario;
use crate::syntax::problem::{File, Problem, Problems, Severity, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind};
use crate::syntax::{limits, yaml};
use crate::unused::effect;
use hadr_core::phrase::{correction_help, nearest, quote};
use hadr_core::spelling::{may_have_other_encoding, respell};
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

/// The path of a setting, split into its variant and the rest.
pub(crate) struct ScopedPath<'s> {
    /// The variant that the path names, or `None` if it names none.
    pub variant: Option<&'s str>,
    pub path: &'s str,
}

impl Setting {
    /// Returns the setting with the needless keys removed from its value, at any depth. Each key is removed in turn,
    /// and stays removed if `suffices` accepts the smaller setting.
    #[doc(hidden)]
    pub fn without_needless_keys(&self, suffices: &dyn Fn(&Self) -> bool) -> Self {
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

    /// Returns a setting for each value within this one that is no object. Together they have the same effect, since an
    /// object is merged into the design.
    pub(crate) fn leaves(&self) -> Vec<Self> {
        let value = yaml::read(File::Own, &self.value, &mut Problems::default());
        let Some(object) = value.as_ref().filter(|value| !value.entries().is_empty()) else {
            return vec![self.clone()];
        };
        let mut leaves = Vec::new();
        for Entry { name, value, .. } in object.entries() {
            leaves.extend(Self { path: format!("{}.\"{name}\"", self.path), value: source_text(value) }.leaves());
        }
        leaves
    }

    /// Whether the path leads into a variant.
    pub(crate) fn names_variant(&self) -> bool {
        self.path.starts_with("what_if.")
    }

    /// Returns the same setting, with its names spelled as in the file.
    pub(crate) fn respelled(&self, file: &Node<'_>) -> Self {
        let respelled = |typed: &str| {
            if may_have_other_encoding(typed) { respell(typed, unusual_texts(file)) } else { typed.into() }
        };
        Self { path: respelled(&self.path), value: respelled(&self.value) }
    }

    /// Splits the path into the variant that it names, if it begins with `what_if`, and the path within the design.
    pub(crate) fn scope(&self, variants: &Node<'_>) -> ScopedPath<'_> {
        match self.path.strip_prefix("what_if.").map(|path| path::split(path, Some(variants))) {
            Some((variant, Some(path))) if variants.get(variant).is_some() => {
                ScopedPath { variant: Some(variant), path }
            }
            _ => ScopedPath { variant: None, path: &self.path },
        }
    }

    /// Reports an error if the path names a variant other than `selected`, which is the only one that is simulated.
    pub(crate) fn check_scope(&self, selected: &str, variants: &Node<'_>, problems: &mut Problems) {
        let Some(other) = self.scope(variants).variant.filter(|variant| *variant != selected) else { return };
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
        let steps = resolve_path(path, design, &mut setting_problems).unwrap_or_default();
        // The setting takes the source position of the deepest value on its path that the design has.
        let position = steps.iter().rev().find_map(PathStep::value).map_or(SourceRange::START, |node| node.place);
        // If the design has no value on the path, the setting adds a whole section.
        problems.has_added_section |= position == SourceRange::START;

        let overrides = if steps.is_empty() { None } else { self.as_overrides(&steps, &mut setting_problems) };
        if let Some(overrides) = &overrides
            && setting_problems.errors() == 0
        {
            check_objective_kind(&steps, overrides, &mut setting_problems);
        }
        self.forward_problems(&setting_problems, position, problems);
        if setting_problems.errors() > 0 {
            return None;
        }

        let keys: Vec<&str> = steps.iter().map(normalized_key).collect();
        self.merge(overrides?, keys, position, design)
    }

    /// Copies the problems of this setting into those of the file. Each message gets the position, and
    /// names the setting.
    fn forward_problems(&self, setting_problems: &Problems, position: SourceRange, problems: &mut Problems) {
        for Problem { severity, message, help, .. } in setting_problems.iter() {
            let message = format!("{message}, in the setting {}", hint::code(&self.to_string()));
            problems.push(*severity, position, message, help.clone());
        }
    }

    /// Merges the `overrides` of this setting into the design. Returns the change, or `None` if the design
    /// already had the same value at the path `keys`.
    fn merge<'t>(
        &'t self,
        mut overrides: Node<'t>,
        keys: Vec<&'t str>,
        position: SourceRange,
        design: &mut Node<'t>,
    ) -> Option<Change<'t>> {
        relocate(&mut overrides, position);
        keep_positions(&mut overrides, design, &keys);

        let new_value = overrides.descend(&keys);
        let is_removal = new_value.is_some_and(|value| value.kind == NodeKind::Null);
        let changed_value = match (design.descend(&keys), new_value) {
            (Some(old), Some(new)) if old.to_string() == new.to_string() => None,
            _ => new_value.cloned(),
        };

        *design = merge::overlay(design, overrides);
        if is_removal && effect::source_of(&keys, design).is_some() {
            keep_null(design, &keys, position);
        }
        changed_value.map(|value| Change { setting: self, keys, value, place: position })
    }

    /// Converts the setting into a normalized tree of overrides, like that of a variant.
    fn as_overrides<'t>(&'t self, steps: &[PathStep<'_, 't>], problems: &mut Problems) -> Option<Node<'t>> {
        let value = yaml::read(File::Own, &self.value, problems)?;
        check_names(steps, &value, problems);
        let (steps, value) = match steps {
            // An option that is set beside the kinds of an objective applies to each kind.
            [PathStep { key: "objectives", .. }, objective, option] => {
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

/// Returns the key that a step of a path has in the normalized tree, where `afr` has been converted to `mtbf`.
fn normalized_key<'t>(step: &PathStep<'_, 't>) -> &'t str {
    if step.key == "afr" && !step.is_name { "mtbf" } else { step.key }
}

/// Returns the path of each key in nested objects. An object comes before its keys.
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

/// Returns text that parses back to this value: YAML without quotes if possible, or else JSON.
fn source_text(value: &Node<'_>) -> String {
    let plain = value.to_string();
    let read = yaml::read(File::Own, &plain, &mut Problems::default()).map(|read| read.json());
    if read == Some(value.json()) { plain } else { value.json().to_string() }
}

/// Writes the `null` that a merge has dropped, so that it also removes what the entry inherits through `like`.
fn keep_null<'t>(node: &mut Node<'t>, keys: &[&'t str], position: SourceRange) {
    match keys {
        [] => {}
        [last] => node.put(Entry::new(*last, position, Node::new(position, NodeKind::Null))),
        [first, rest @ ..] => {
            if let Some(entry) = node.get_mut(first) {
                keep_null(&mut entry.value, rest, position);
            }
        }
    }
}

/// Returns the keys and values with characters beyond printable ASCII, which a user may type in another way.
fn unusual_texts<'n>(node: &'n Node<'_>) -> Vec<&'n str> {
    let keys = match &node.kind {
        NodeKind::Choice(only) => std::slice::from_ref(&**only),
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
    place: SourceRange,
}

/// A design in which to look for the effect of a setting.
#[derive(Clone, Copy)]
pub(crate) struct BuiltDesign<'d> {
    /// The tree with the variant and the settings applied, before its expansion.
    pub tree: &'d Node<'d>,
    pub scenario: &'d Scenario,
}

impl Change<'_> {
    /// Returns the dotted path of the changed value.
    pub fn path(&self) -> String {
        self.keys.join(".")
    }

    /// Reports the change if it has no effect on the first of `designs`. The report is an error if the change affects
    /// no other design either, and otherwise a warning.
    pub fn check_effect(&self, designs: &[BuiltDesign<'_>], problems: &mut Problems) {
        let why_no_effect =
            |design: &BuiltDesign<'_>| effect::missing(&self.keys, &self.value, design.tree, design.scenario);
        let Some((first, others)) = designs.split_first() else { return };
        let Some(help) = why_no_effect(first) else { return };

        let affects_another = others.iter().any(|design| why_no_effect(design).is_none());
        let (severity, scope) =
            if affects_another { (Severity::Warning, " on the baseline") } else { (Severity::Error, "") };
        problems.push(severity, self.place, format!("{} has no effect{scope}", self.name()), help);
    }

    /// Whether a later setting has replaced all of this change. `before` and `after` are the design before and after
    /// that setting, and `later` is its change, if it made one.
    pub fn is_replaced(&self, later: Option<&Self>, before: &Node<'_>, after: &Node<'_>) -> bool {
        // A null still has an effect if an object follows it: that object is not merged with what the null removed.
        let is_object = |node: &Node<'_>| matches!(node.kind, NodeKind::Map(_) | NodeKind::Choice(_));
        if self.value.kind == NodeKind::Null && after.descend(&self.keys).is_some_and(is_object) {
            return false;
        }
        if let Some(later) = later {
            let encloses_this = self.keys.starts_with(&later.keys);
            match later.value.kind {
                NodeKind::List(_) if encloses_this => return true,
                // The removal of a list item renumbers the others.
                NodeKind::Null if !encloses_this => return false,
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
        NodeKind::List(items) => {
            (1_usize..).zip(items).all(|(number, item)| is_part_changed(&number.to_string(), item))
        }
        NodeKind::Choice(only) => is_part_changed(&only.name, &only.value),
        _ => value.entries().iter().all(|entry| is_part_changed(&entry.name, &entry.value)),
    };
    are_parts_changed && old.map(Node::to_string) != new.map(Node::to_string)
}

/// Resolves the path of a setting in a design. Reports a path that no setting may have, and returns `None` for it.
fn resolve_path<'f, 't>(path: &'t str, design: &'f Node<'t>, problems: &mut Problems) -> Option<Vec<PathStep<'f, 't>>> {
    if path.split('.').count() > limits::DEPTH {
        problems.error(SourceRange::default(), "the path is too long", format!("it can have {} keys", limits::DEPTH));
        return None;
    }
    let steps = match path::resolve(path, design) {
        Ok(steps) => steps,
        Err(example) => {
            let help = format!("give the number of one: {}", hint::code(&example));
            problems.error(SourceRange::default(), "the list has several items", help);
            return None;
        }
    };
    if steps[0].key != "what_if" {
        return Some(steps);
    }

    // `Setting::scope` has removed `what_if.VARIANT` from every path that leads into a variant of the file.
    let (message, help) = if steps.len() == 1 {
        ("a setting cannot replace the variants", "to leave them out, select `--variant baseline`")
    } else {
        ("the path is not within a variant of the file", "write `what_if.VARIANT.PATH`")
    };
    problems.error(SourceRange::default(), message, help);
    None
}

/// Checks the first name in the path of a setting that the design does not have.
///
/// A new name in a section is an error, except for an objective, or for a whole entry whose name resembles no other.
/// Further down, a name can be added, and only a likely typo is reported.
fn check_names(steps: &[PathStep<'_, '_>], value: &Node<'_>, problems: &mut Problems) {
    let Some((depth, step)) = steps.iter().enumerate().find(|(_, step)| step.is_name && step.value().is_none()) else {
        return;
    };
    let section = steps[0].key;
    let parent_key = steps[depth - 1].key;
    // An entry is a name directly below a section, such as `web` in `services.web`.
    let is_entry = depth == 1;
    let ends_at_entry = steps.len() == 2;
    let is_removal = value.kind == NodeKind::Null;

    // The names under `guessed` are paths, which are checked with the design.
    if parent_key == "guessed" && !is_removal {
        return;
    }

    // The language implies some entries, which a setting may change although the file does not state them.
    let implied = match data::defaults("scenario") {
        Some(defaults) if is_entry => defaults.get(section),
        _ => None,
    };
    let known = || step.parent.into_iter().chain(implied).flat_map(Node::entries).map(|entry| &*entry.name);
    if known().any(|name| name == step.key) {
        return;
    }

    // A name that a repeated place generates, such as `branch-7`, can be changed but not removed.
    let design = steps[0].parent.expect("the first key is looked up in the design");
    let is_generated_entry = is_entry && repeat::is_generated(section, step.key, design);
    let is_generated_site = parent_key == "in_each" && repeat::is_generated("places", step.key, design);
    if is_generated_entry || is_generated_site {
        let is_last_step = depth + 1 == steps.len();
        if is_removal && is_last_step {
            repeat::refuse_removal(step.key, SourceRange::default(), problems);
        }
        return;
    }

    let adds_whole_entry = ends_at_entry && matches!(value.kind, NodeKind::Map(_) | NodeKind::List(_));
    if adds_whole_entry && hint::misspelled(step.key, known()).is_none() {
        return;
    }

    let is_typo = nearest(step.key, known()).is_some();
    let must_exist = is_entry && section != "objectives";
    let name = quote(step.key);
    let help = correction_help(step.key, known());
    if must_exist || (is_typo && is_removal) {
        problems.error(SourceRange::default(), format!("unknown name {name}"), help);
    } else if is_removal {
        problems.warn(SourceRange::default(), format!("there is no {name} to remove"), help);
    } else if is_typo && steps.len() > 2 {
        problems.warn(SourceRange::default(), format!("{name} is new"), help);
    }
}

/// Warns if a setting gives an objective another kind. That replaces the objective with all its options, so the new one
/// may cover fewer failures.
fn check_objective_kind(steps: &[PathStep<'_, '_>], overrides: &Node<'_>, problems: &mut Problems) {
    let [PathStep { key: "objectives", .. }, objective, _, ..] = steps else { return };
    let Some((old, new)) = objective.value().zip(overrides.descend(&["objectives", objective.key])) else { return };
    if let (NodeKind::Choice(old), NodeKind::Choice(new)) = (&old.kind, &new.kind)
        && old.name != new.name
    {
        let message = format!("{} replaces {} and all its options", quote(&new.name), quote(&old.name));
        problems.warn(SourceRange::default(), message, "to keep both, give the new objective a name of its own");
    }
}

/// Gives the objects around a changed value the source positions that they have in the `design`.
fn keep_positions(overrides: &mut Node<'_>, design: &Node<'_>, keys: &[&str]) {
    if let [first, rest @ ..] = keys
        && !rest.is_empty()
        && let (Some(entry), Some(stated)) = (overrides.get_mut(first), design.entry(first))
    {
        entry.place = stated.place;
        entry.value.place = stated.value.place;
        keep_positions(&mut entry.value, &stated.value, rest);
    }
}

/// Gives a value, and everything below it, the same source position.
fn relocate(node: &mut Node<'_>, position: SourceRange) {
    node.place = position;
    let entries = match &mut node.kind {
        NodeKind::List(items) => {
            for item in items {
                relocate(item, position);
            }
            return;
        }
        NodeKind::Choice(only) => std::slice::from_mut(&mut **only),
        NodeKind::Map(entries) => entries,
        _ => return,
    };
    for entry in entries {
        entry.place = position;
        let written_positions = Vec::from_iter(entry.value.entries().iter().map(|child| child.place));
        relocate(&mut entry.value, position);
        if entry.name == "in_each" {
            keep_written_order(entry.value.entries_mut(), &written_positions);
        }
    }
}

/// Restores the order of the sites of an `in_each`, after they have all been given the same source
/// position.
///
/// The sites are later sorted by their positions, and the first is preferred. So the end of each
/// position is increased by the number of sites that were written before that site.
fn keep_written_order(sites: &mut [Entry<'_>], written_positions: &[SourceRange]) {
    for (site, position) in sites.iter_mut().zip(written_positions) {
        let earlier_sites = written_positions.iter().filter(|other| *other < position).count();
        site.place.end += earlier_sites as u32;
    }
}
