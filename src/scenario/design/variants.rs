//! Builds the designs of a file: its baseline and its variants, with the command-line settings applied.
//!
//! A setting normally changes the baseline, and every variant inherits the change. If one design is selected, the last
//! settings can be applied after the changes of its variant instead. Some checks need all designs, such as whether any
//! design uses a value, so they run here.

use super::Design;
use super::expanded::ExpandedDesign;
use super::setting::{BuiltDesign, Change, ScopedPath, Setting};
use crate::check::UnknownFailures;
use crate::expand::stateful::Protected;
use crate::expand::{merge, reopened, repeat};
use crate::grammar::{currency, hint};
use crate::model::order::FileOrder;
use crate::syntax::limits::Total;
use crate::syntax::problem::{Lines, Problems};
use crate::syntax::tree::{Entry, Node, NodeKind};
use crate::unused::IgnoredInDesign;
use crate::unused::Warnings;
use crate::unused::effect;
use hadr_core::phrase::quote;

/// The one design to build, and the settings that edit it instead of the baseline.
#[derive(Clone, Copy)]
pub struct Selection<'a> {
    /// The name of the variant, or the empty string for the baseline.
    pub variant: &'a str,
    /// The number of settings, at the end of the list, that are applied after the variant's changes.
    pub after_variant: usize,
    /// The number of settings, at the end of the list, that are refused if they have no effect. They are among the
    /// [`Self::after_variant`] settings.
    pub checked: usize,
}

/// The tree of a design with all settings applied, before its expansion.
struct EditedTree<'t> {
    tree: Node<'t>,
    /// The changes whose effect is checked on this design alone.
    changes: Vec<Change<'t>>,
}

/// The settings, divided by when they are applied. The three groups are applied in this order.
#[derive(Clone, Copy)]
struct SettingGroups<'t> {
    /// The settings that are not reserved for a selected design. Each changes the baseline, unless its path names a
    /// variant.
    inherited: &'t [Setting],
    /// The settings that come after the changes of the selected variant, and need not have an effect.
    unchecked: &'t [Setting],
    /// The settings that come after the changes of the selected variant, and are refused if they have no effect.
    checked: &'t [Setting],
}

impl<'t> SettingGroups<'t> {
    fn new(settings: &'t [Setting], only: Option<Selection<'_>>) -> Self {
        let Some(only) = only else { return Self { inherited: settings, unchecked: &[], checked: &[] } };
        let (inherited, after_variant) = settings.split_at(settings.len().saturating_sub(only.after_variant));
        let (unchecked, checked) = after_variant.split_at(after_variant.len().saturating_sub(only.checked));
        Self { inherited, unchecked, checked }
    }

    /// Whether any setting comes after the changes of the selected variant.
    fn has_any_after_variant(self) -> bool {
        !self.unchecked.is_empty() || !self.checked.is_empty()
    }
}

/// The designs after their expansion, and before they are completed.
struct Expansion<'t> {
    designs: Vec<ExpandedDesign<'t>>,
    /// The tree of each design, in the same order. The list is empty if there are no settings.
    edited: Vec<EditedTree<'t>>,
}

/// Builds all designs of a file in its order, or the one that `only` selects. Returns `None` if a design cannot be built.
pub fn designs<'t>(
    mut file: Node<'t>,
    settings: &'t [Setting],
    only: Option<Selection<'_>>,
    lines: &Lines<'_>,
    problems: &mut Problems,
) -> Option<Vec<Design>> {
    let unedited = if settings.is_empty() { None } else { Some(file.clone()) };
    let protected = Protected::of(&file);
    let variants = file.take("what_if").map_or(Node::empty(file.place), |entry| entry.value);
    let order = FileOrder::of(&file);
    let groups = SettingGroups::new(settings, only);
    let builds_all = only.is_none() || variants.entries().is_empty();

    // All designs are expanded and sized before any is completed, so that a file beyond the limits is refused quickly.
    let shared_changes = apply(groups.inherited, |scope| scope.is_none(), &variants, &mut file, problems);
    let Expansion { designs: expanded, edited } = expand_all(&file, &variants, groups, only, problems)?;
    let mut unused = Warnings::default();
    let mut unknown = UnknownFailures::default();
    let mut designs = complete_all(expanded, &order, lines, &mut unused, &mut unknown, problems)?;
    for design in &mut designs {
        for scenario in design.guesses.iter_mut().chain([&mut design.scenario]) {
            protected.mark(scenario);
            scenario.order_split_members();
        }
        if let Some(changes) = variants.get(&design.name) {
            design.origins.reopened = reopened::find(&file, changes, variants.place.start, lines);
        }
    }

    // The remaining checks look at all built designs together, so their problems belong to no single variant.
    problems.variant.clear();
    if problems.errors() == 0 {
        // A selector may name a failure that only an unbuilt design has. So unless all designs are built, only the
        // names that come from a setting are checked.
        let is_checked = |text: &str| builds_all || settings.iter().any(|setting| setting.value.contains(text));
        if let Some(unedited) = unedited
            && unknown.has_any(is_checked)
        {
            accept_removed_failures(&unedited, groups, lines, &mut unknown);
        }
        unknown.report(is_checked, problems);
    }
    check_currencies(&file, &variants, &edited, groups, problems);
    if problems.errors() == 0 {
        check_effects(if only.is_none() { &shared_changes } else { &[] }, &edited, &designs, problems);
    }
    if !builds_all {
        // The designs that were not built may use the other values of the file.
        let changes = edited.iter().flat_map(|edited| &edited.changes);
        unused.restrict_to(&changes.map(Change::path).collect::<Vec<_>>());
    }
    if problems.errors() == 0 {
        report_unused(unused, &mut designs, problems);
    }
    // The baseline has no entry, so it stays first.
    designs.sort_by_key(|design| variants.entry(&design.name).map(|entry| entry.place));
    Some(designs)
}

/// Expands the baseline and every variant, or only the selected design. The settings for the baseline have already been
/// applied to `file`. Returns `None` if a design cannot be expanded.
fn expand_all<'t>(
    file: &Node<'t>,
    variants: &Node<'t>,
    groups: SettingGroups<'t>,
    only: Option<Selection<'_>>,
    problems: &mut Problems,
) -> Option<Expansion<'t>> {
    let has_settings = !groups.inherited.is_empty() || groups.has_any_after_variant();
    // The baseline is treated as a variant without a name and without changes.
    let baseline = Entry::new("", file.place, Node::empty(file.place));
    let mut total = Total::default();
    let mut expansion = Expansion { designs: Vec::new(), edited: Vec::new() };
    for Entry { name, value, .. } in std::iter::once(&baseline).chain(variants.entries()) {
        let is_wanted = only.is_none_or(|only| only.variant == *name);
        if !is_wanted || value.kind == NodeKind::Broken {
            continue;
        }
        problems.variant = name.to_string();
        let mut tree = apply_variant(file, value, problems);
        let mut changes = apply(groups.inherited, |scope| scope == Some(name), variants, &mut tree, problems);
        if only.is_some() {
            // In a selected design, only the changes of the `checked` settings must have an effect.
            changes = apply_to_selected(name, groups, variants, &mut tree, problems);
        }
        if has_settings {
            expansion.edited.push(EditedTree { tree: tree.clone(), changes });
        }
        expansion.designs.push(ExpandedDesign::new(name, tree, &mut total, problems)?);
    }
    Some(expansion)
}

/// Checks that the prices in the file, in its variants and in the edited designs have the same currency.
fn check_currencies<'t>(
    file: &Node<'t>,
    variants: &Node<'t>,
    edited: &[EditedTree<'t>],
    groups: SettingGroups<'_>,
    problems: &mut Problems,
) {
    let edited_trees = edited.iter().map(|edited| &edited.tree);
    if groups.has_any_after_variant() {
        // These settings may replace every price, so the currencies of the file are not compared.
        currency::check(edited_trees, problems);
    } else {
        currency::check([file].into_iter().chain(variants.children()).chain(edited_trees), problems);
    }
}

/// Applies the settings that come after the changes of the selected variant, `name`. Returns the changes of the
/// `checked` ones.
fn apply_to_selected<'t>(
    name: &str,
    groups: SettingGroups<'t>,
    variants: &Node<'_>,
    tree: &mut Node<'t>,
    problems: &mut Problems,
) -> Vec<Change<'t>> {
    let applies = |scope: Option<&str>| scope.is_none_or(|scope| scope == name);
    apply(groups.unchecked, applies, variants, tree, problems);
    let changes = apply(groups.checked, applies, variants, tree, problems);
    for setting in groups.checked {
        setting.check_scope(name, variants, problems);
    }
    changes
}

/// Completes every design, even after one has failed, so that all errors are reported. Returns `None` if any fails.
fn complete_all(
    expanded: Vec<ExpandedDesign<'_>>,
    order: &FileOrder,
    lines: &Lines<'_>,
    unused: &mut Warnings,
    unknown: &mut UnknownFailures,
    problems: &mut Problems,
) -> Option<Vec<Design>> {
    let mut designs = Vec::new();
    for design in expanded {
        problems.variant.clone_from(&design.name);
        designs.push(design.complete(order, lines, unused, unknown, problems));
    }
    designs.into_iter().collect()
}

/// Reports the settings that have no effect. The `shared` changes are checked on all designs, and the others on their
/// own design.
fn check_effects(shared: &[Change<'_>], edited: &[EditedTree<'_>], designs: &[Design], problems: &mut Problems) {
    let mut built = Vec::new();
    for (edited, design) in edited.iter().zip(designs) {
        built.push(BuiltDesign { tree: &edited.tree, scenario: &design.scenario });
    }
    for change in shared {
        change.check_effect(&built, problems);
    }
    for (edited, design) in edited.iter().zip(built) {
        for change in &edited.changes {
            change.check_effect(&[design], problems);
        }
    }
}

/// Warns of the unused values, and records those that could reverse a pass in their design.
fn report_unused(unused: Warnings, designs: &mut [Design], problems: &mut Problems) {
    for IgnoredInDesign { variant, ignored } in unused.report(problems) {
        let design = designs.iter_mut().find(|design| design.name == variant);
        design.expect("a warning comes from a design").ignored.push(ignored);
    }
}

/// Accepts the names of the failures that existed before the settings were applied. A setting may remove a failure that
/// a selector names, as a variant may, and the name is then no mistake.
fn accept_removed_failures<'t>(
    unedited: &Node<'t>,
    groups: SettingGroups<'t>,
    lines: &Lines<'_>,
    unknown: &mut UnknownFailures,
) {
    accept_failures_with(unedited, &[], lines, unknown);
    // An inherited setting may add a failure that a setting after the variant removes again.
    if !groups.inherited.is_empty() && groups.has_any_after_variant() {
        accept_failures_with(unedited, groups.inherited, lines, unknown);
    }
}

/// Builds all designs with only these settings, and accepts the names of the failures that any design has.
fn accept_failures_with<'t>(
    file: &Node<'t>,
    settings: &'t [Setting],
    lines: &Lines<'_>,
    unknown: &mut UnknownFailures,
) {
    for design in designs(file.clone(), settings, None, lines, &mut Problems::default()).unwrap_or_default() {
        unknown.accept_those_of(&design.scenario);
    }
}

/// Applies settings to a tree, and returns their changes. `is_wanted` selects the settings by the variant that their
/// path names. A setting gets a warning if a later setting replaces its change.
fn apply<'t>(
    settings: &'t [Setting],
    is_wanted: impl Fn(Option<&str>) -> bool,
    variants: &Node<'_>,
    tree: &mut Node<'t>,
    problems: &mut Problems,
) -> Vec<Change<'t>> {
    let mut changes: Vec<Change> = Vec::new();
    // The indices in `changes` of the changes that no later setting has replaced.
    let mut effective: Vec<usize> = Vec::new();
    for setting in settings {
        let ScopedPath { variant, path } = setting.scope(variants);
        if !is_wanted(variant) {
            continue;
        }
        let before = if effective.is_empty() { None } else { Some(tree.clone()) };
        let change = setting.apply(path, tree, problems);
        if let Some(before) = before {
            let is_replaced = |index: &mut usize| changes[*index].is_replaced(change.as_ref(), &before, tree);
            for index in effective.extract_if(.., is_replaced) {
                changes[index].warn_replaced_by(setting, problems);
            }
        }
        if let Some(change) = change {
            effective.push(changes.len());
            changes.push(change);
        }
    }
    changes
}

/// Returns the file with the changes of one variant, and warns of the changes that look like mistakes.
fn apply_variant<'t>(file: &Node<'t>, changes: &Node<'t>, problems: &mut Problems) -> Node<'t> {
    let mut overrides = changes.clone();
    overrides.take("hadr");
    let tree = merge::overlay(file, overrides);
    for section in changes.entries().iter().filter(|section| !section.value.whole) {
        let (Some(before), Some(after)) = (file.get(&section.name), tree.get(&section.name)) else { continue };
        // The check of one entry passes over the whole section, so the work is limited. Larger files are generated, and
        // have no typos.
        const MAX_COMPARISONS: usize = 10_000;
        let max_entries = MAX_COMPARISONS / (1 + after.entries().len());
        for entry in section.value.entries().iter().take(max_entries) {
            if before.get(&entry.name).is_some() || !repeat::is_generated(&section.name, &entry.name, &tree) {
                warn_if_typo(entry, before, problems);
            } else if entry.value.kind == NodeKind::Null {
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
