//! The designs of a file: its baseline and its variants, with settings applied.

use super::setting::{Change, Setting};
use super::{Design, Draft};
use crate::check::UnknownFailures;
use crate::expand::stateful::Protected;
use crate::expand::{merge, reopened, repeat};
use crate::grammar::{currency, hint};
use crate::model::order::FileOrder;
use crate::syntax::limits::Total;
use crate::syntax::problem::{Lines, Problems};
use crate::syntax::tree::{Entry, Kind, Node};
use crate::unused::Warnings;
use crate::unused::effect;
use hadr_core::phrase::quote;

/// The one design to build, and the settings that edit it instead of the baseline.
#[derive(Clone, Copy)]
pub struct Selection<'a> {
    /// Empty for the baseline.
    pub variant: &'a str,
    /// The number of settings, at the end of the list, that are applied after the variant's changes.
    pub after_variant: usize,
    /// The number of settings, at the end of those `after_variant`, that are refused if they have no effect.
    pub checked: usize,
}

/// Builds all designs, or `only` one; `None` if one cannot be built.
pub fn designs<'t>(
    mut file: Node<'t>,
    settings: &'t [Setting],
    only: Option<Selection<'_>>,
    lines: &Lines<'_>,
    problems: &mut Problems,
) -> Option<Vec<Design>> {
    let unedited = (!settings.is_empty()).then(|| file.clone());
    let protected = Protected::of(&file);
    let variants = file.take("what_if").map_or(Node::empty(file.place), |entry| entry.value);
    let order = FileOrder::of(&file);
    let last = |count: usize, settings: &'t [Setting]| settings.split_at(settings.len().saturating_sub(count));
    let (inherited, after_variant) = last(only.map_or(0, |only| only.after_variant), settings);
    let (unchecked, checked) = last(only.map_or(0, |only| only.checked), after_variant);
    let shared = apply(inherited, |scope| scope.is_none(), &variants, &mut file, problems);
    let baseline = Entry::new("", file.place, Node::empty(file.place));
    let is_wanted =
        |entry: &&Entry<'_>| entry.value.kind != Kind::Broken && only.is_none_or(|only| only.variant == entry.name);
    // All designs are sized before any is completed, so that a file beyond the limits is refused quickly.
    let mut total = Total::default();
    let mut drafts = Vec::new();
    let mut written = Vec::new();
    for Entry { name, value, .. } in std::iter::once(&baseline).chain(variants.entries()).filter(is_wanted) {
        problems.variant = name.to_string();
        let mut tree = variant(&file, value, problems);
        let mut changes = apply(inherited, |scope| scope == Some(name), &variants, &mut tree, problems);
        if only.is_some() {
            let reaches = |scope: Option<&str>| scope.is_none_or(|scope| scope == name);
            apply(unchecked, reaches, &variants, &mut tree, problems);
            changes = apply(checked, reaches, &variants, &mut tree, problems);
            for setting in checked {
                setting.check_scope(name, &variants, problems);
            }
        }
        if !settings.is_empty() {
            written.push((tree.clone(), changes));
        }
        drafts.push(Draft::new(name, tree, &mut total, problems)?);
    }
    let mut unused = Warnings::default();
    let mut unknown = UnknownFailures::default();
    let complete = |draft: Draft<'_>| {
        problems.variant.clone_from(&draft.name);
        draft.complete(&order, lines, &mut unused, &mut unknown, problems)
    };
    let designs: Vec<Option<Design>> = drafts.into_iter().map(complete).collect();
    let mut designs: Vec<Design> = designs.into_iter().collect::<Option<_>>()?;
    for scenario in designs.iter_mut().flat_map(|design| design.guesses.iter_mut().chain([&mut design.scenario])) {
        protected.mark(scenario);
        scenario.order_split_members();
    }
    for design in &mut designs {
        if let Some(changes) = variants.get(&design.name) {
            design.origins.reopened = reopened::find(&file, changes, variants.place.start, lines);
        }
    }
    problems.variant.clear();
    if problems.errors() == 0 {
        // A design that was not built may have a failure that the file names.
        let has_all = only.is_none() || variants.entries().is_empty();
        let is_set = |text: &str| settings.iter().any(|setting| setting.value.contains(text));
        let is_checked = |text: &str| has_all || is_set(text);
        // Like a variant, a setting may remove what the file or an earlier setting has.
        if let Some(unedited) = unedited.filter(|_| unknown.has_any(is_checked)) {
            accept_earlier_names(&unedited, &[], lines, &mut unknown);
            if !inherited.is_empty() && !after_variant.is_empty() {
                accept_earlier_names(&unedited, inherited, lines, &mut unknown);
            }
        }
        unknown.report(is_checked, problems);
    }
    // Settings may replace every price of a selected design.
    let edited = written.iter().map(|(tree, _)| tree);
    if after_variant.is_empty() {
        currency::check([&file].into_iter().chain(variants.children()).chain(edited), problems);
    } else {
        currency::check(edited, problems);
    }
    if problems.errors() == 0 {
        let all: Vec<_> = written.iter().zip(&designs).map(|((tree, _), design)| (tree, &design.scenario)).collect();
        if only.is_none() {
            for change in &shared {
                change.check_effect(&all, problems);
            }
        }
        for ((_, changes), design) in written.iter().zip(all) {
            for change in changes {
                change.check_effect(&[design], problems);
            }
        }
    }
    if only.is_some() && !variants.entries().is_empty() {
        // The designs that were not built may use the other values of the file.
        let changes = written.iter().flat_map(|(_, changes)| changes);
        unused.restrict_to(&changes.map(Change::path).collect::<Vec<_>>());
    }
    if problems.errors() == 0 {
        for (variant, ignored) in unused.report(problems) {
            let design = designs.iter_mut().find(|design| design.name == variant);
            design.expect("a warning comes from a design").ignored.push(ignored);
        }
    }
    Some(designs)
}

/// Accepts the names of failures that any design has with only these settings.
fn accept_earlier_names<'t>(
    file: &Node<'t>,
    settings: &'t [Setting],
    lines: &Lines<'_>,
    unknown: &mut UnknownFailures,
) {
    for design in designs(file.clone(), settings, None, lines, &mut Problems::default()).unwrap_or_default() {
        unknown.accept_those_of(&design.scenario);
    }
}

/// Applies some settings, selected by the variant that their path names.
fn apply<'t>(
    settings: &'t [Setting],
    is_wanted: impl Fn(Option<&str>) -> bool,
    variants: &Node<'_>,
    tree: &mut Node<'t>,
    problems: &mut Problems,
) -> Vec<Change<'t>> {
    let mut changes: Vec<Change> = Vec::new();
    // The positions of the changes that no later setting has replaced.
    let mut effective: Vec<usize> = Vec::new();
    for setting in settings {
        let (scope, path) = setting.scope(variants);
        if !is_wanted(scope) {
            continue;
        }
        let before = (!effective.is_empty()).then(|| tree.clone());
        let change = setting.apply(path, tree, problems);
        if let Some(before) = before {
            let is_replaced = |position: &mut usize| changes[*position].is_replaced(change.as_ref(), &before, tree);
            for position in effective.extract_if(.., is_replaced) {
                changes[position].warn_replaced_by(setting, problems);
            }
        }
        if let Some(change) = change {
            effective.push(changes.len());
            changes.push(change);
        }
    }
    changes
}

/// The file with the changes of one variant.
fn variant<'t>(file: &Node<'t>, changes: &Node<'t>, problems: &mut Problems) -> Node<'t> {
    let mut over = changes.clone();
    over.take("hadr");
    let tree = merge::overlay(file, over);
    for section in changes.entries().iter().filter(|section| !section.value.whole) {
        let (Some(before), Some(after)) = (file.get(&section.name), tree.get(&section.name)) else { continue };
        // Each check passes over the whole section. Files beyond this size are generated, and have no typos.
        for entry in section.value.entries().iter().take(10_000 / (1 + after.entries().len())) {
            if before.get(&entry.name).is_some() || !repeat::is_made(&section.name, &entry.name, &tree) {
                warn_if_typo(entry, before, problems);
            } else if entry.value.kind == Kind::Null {
                repeat::refuse_removal(&entry.name, entry.place, problems);
            }
            for Entry { name, place, value, .. } in entry.value.entries() {
                if let Some(help) = effect::overridden(&entry.name, &[name], value, after) {
                    problems.warn(*place, format!("{} has no effect", quote(name)), help);
                }
            }
        }
    }
    tree
}

/// Warns of a name that a variant adds and that resembles one in the file.
fn warn_if_typo(Entry { name, place, .. }: &Entry<'_>, section: &Node<'_>, problems: &mut Problems) {
    let known = section.entries().iter().map(|entry| &*entry.name);
    if section.get(name).is_none()
        && let Some(meant) = hint::misspelled(name, known)
    {
        problems.warn(*place, format!("{} is new", quote(name)), format!("did you mean {}?", quote(meant)));
    }
}
