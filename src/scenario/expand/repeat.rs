//! Expands a place with a `count` into that many sites, each with its own services, links and users.
//!
//! `branch: {count: 2}` is a *repeated place*, and gives the sites `branch-1` and `branch-2`. A service `till` in it
//! gives `till@branch-1` and `till@branch-2`. The result is the tree that a user would get by writing every site out,
//! but all sites share the source positions of the short form.

use super::merge::overlay;
use crate::model::{Map, numbered_site, site_number, without_place};
use crate::syntax::limits::{self, Budget};
use crate::syntax::problem::{Problems, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind};
use hadr_core::phrase::quote;
use std::collections::{BTreeMap, HashSet};

/// The count of each repeated place.
pub(crate) struct Counts(pub Map<u32>);

impl Counts {
    pub fn of(design: &Node<'_>) -> Self {
        let count = |place: &Entry<'_>| match place.value.get("count")? {
            Node { kind: NodeKind::Null, .. } => None,
            // An unreadable count has been reported.
            count => Some((place.name.to_string(), count.read().unwrap_or(1))),
        };
        Self(design.get("places").into_iter().flat_map(Node::entries).filter_map(count).collect())
    }

    /// Returns the sites of a repeated place, or nothing for any other place.
    pub(super) fn sites(&self, place: &str) -> Vec<String> {
        (1..=self.0.get(place).copied().unwrap_or(0)).map(|number| numbered_site(place, number)).collect()
    }

    /// Returns the repeated place that a site belongs to, if any.
    fn place_of<'s>(&self, site: &'s str) -> Option<&'s str> {
        site_number(site, &self.0).map(|(place, _)| place)
    }

    fn is_repeated(&self, name: &Node<'_>) -> bool {
        name.text().is_some_and(|name| self.0.contains_key(name))
    }
}

/// Whether the name of an entry is one that expansion generates, such as `branch-7` or `lte@branch-7`.
pub(crate) fn is_generated(section: &str, name: &str, design: &Node<'_>) -> bool {
    let counts = Counts::of(design);
    let Some((base, site)) = name.rsplit_once('@') else {
        return section == "places" && counts.place_of(name).is_some();
    };
    let Some(entry) = design.descend(&[section, base]) else { return false };
    // The entry is repeated if it names the repeated place as an end of a link, in `in` or in `in_each`.
    let ends = entry.get("between").into_iter().flat_map(Node::children);
    let named = ends.chain(entry.get("in")).filter_map(Node::text);
    let listed = entry.get("in_each").into_iter().flat_map(Node::entries).map(|location| &*location.name);
    named.chain(listed).any(|place| Some(place) == counts.place_of(site)) || entry.descend(&["in_each", site]).is_some()
}

/// Returns the paths of the keys that one site states for its link or user group, as they are named after expansion.
pub(crate) fn site_keys(design: &Node<'_>, counts: &Counts) -> HashSet<String> {
    let mut paths = HashSet::new();
    for section in ["links", "users"] {
        let mut add = |name: &str, keys: &Node<'_>| {
            paths.extend(keys.entries().iter().map(|key| format!("{section}.{name}.{}", key.name)));
        };
        for entry in design.get(section).into_iter().flat_map(Node::entries) {
            if entry.name.contains('@') {
                add(&entry.name, &entry.value);
            }
            for site in entry.value.get("in_each").into_iter().flat_map(Node::entries) {
                if !counts.0.contains_key(&*site.name) {
                    add(&format!("{}@{}", entry.name, site.name), &site.value);
                }
            }
        }
    }
    paths
}

/// Reports `null` for a generated name. It would remove nothing, because expansion comes later.
pub(crate) fn refuse_removal(name: &str, place: SourceRange, problems: &mut Problems) {
    let help = "change its keys instead, or make a second place for the sites without it";
    problems.error(place, format!("{} cannot be removed alone", quote(name)), help);
}

/// Expands places, links and user groups, and gives each service of a repeated place its `in_each`. Returns `None` if
/// the design grows too large.
pub(crate) fn expand(
    design: &mut Node<'_>,
    counts: &Counts,
    budget: &mut Budget,
    problems: &mut Problems,
) -> Option<()> {
    check_places(design, counts, problems)?;
    for section in ["services", "users"] {
        for entry in entries(design, section) {
            list_sites(&mut entry.value, counts, budget, problems)?;
        }
    }
    let mut expander = Expander { counts, budget, problems };
    expander.section(design, "places", Expander::sites_of)?;
    let repeated_users = expander.section(design, "users", Expander::groups_of)?;
    let repeated_links = expander.section(design, "links", Expander::links_of)?;
    for incident in entries(design, "incidents") {
        let NodeKind::List(events) = &mut incident.value.kind else { continue };
        for event in events {
            expand_names(event, "cut", &|link| repeated_links.get(link).cloned().unwrap_or_default());
            expand_names(event, "of", &|users| repeated_users.get(users).cloned().unwrap_or_default());
            expand_names(event, "outage", &|place| counts.sites(place));
            expand_names(event, "drain", &|place| counts.sites(place));
            expand_names(event, "destroy", &|place| counts.sites(place));
        }
    }
    Some(())
}

/// Replaces the name of a repeated place with that of one site, within the services and user groups of that site.
pub(crate) fn localize(design: &mut Node<'_>, counts: &Counts) {
    let services = entries(design, "services").iter().map(|service| without_place(&service.name));
    let services_named_like_places: Vec<String> =
        services.filter(|name| counts.0.contains_key(*name)).map(String::from).collect();
    for section in ["services", "users"] {
        for Entry { name, value, .. } in entries(design, section) {
            let Some((_, site)) = name.rsplit_once('@') else { continue };
            let Some(place) = counts.place_of(site) else { continue };
            let is_service = services_named_like_places.iter().any(|namesake| namesake == place);
            Site { place, site, is_service }.rename(value, "");
        }
    }
}

fn entries<'d, 't>(design: &'d mut Node<'t>, section: &str) -> &'d mut [Entry<'t>] {
    design.get_mut(section).map_or(&mut [], |section| section.value.entries_mut())
}

/// Reports invalid repeated places. Returns `None` if there would be too many sites, or a name is not allowed.
fn check_places(design: &mut Node<'_>, counts: &Counts, problems: &mut Problems) -> Option<()> {
    let mut sites = 0_usize;
    for Entry { name, place, value, .. } in entries(design, "places") {
        let Some(&count) = counts.0.get(&**name) else { continue };
        sites = sites.saturating_add(count as usize);
        if sites > limits::PLACES {
            let place = value.get("count").map_or(*place, |count| count.place);
            problems.error(place, "more than 1,000 sites and zones", "lower `count`");
            return None;
        }
        if name.contains(['@', '/']) || name.split(' ').any(|word| word == "to") {
            problems.error(*place, "the name of a place with a `count` cannot have `@`, `/` or `to`", "rename it");
            return None;
        }
        if let Some(names) = value.descend(&["zones", "$list"]) {
            problems.error(names.place, "the zones of a place with a `count` cannot have names", "write their number");
            value.take("zones");
        }
    }
    Some(())
}

/// Rewrites `in: branch` and `in_each: branch` as an `in_each` that lists every site of the repeated place. The keys
/// that one site states take precedence over the keys for all sites.
fn list_sites(entry: &mut Node<'_>, counts: &Counts, budget: &mut Budget, problems: &mut Problems) -> Option<()> {
    let only_place = entry.get("in").and_then(|places| match &places.kind {
        NodeKind::List(items) if items.len() == 1 => items.first(),
        NodeKind::List(_) => None,
        _ => Some(places),
    });
    if let Some(only) = only_place.filter(|only| counts.is_repeated(only)).cloned() {
        let place = only.text()?;
        let mut each = entry.get("in_each").cloned().unwrap_or(Node::empty(only.place));
        // If `in_each` names any other place, `in` stays, and the checks report that the entry has both keys.
        if each.entries().iter().all(|site| counts.place_of(&site.name) == Some(place)) {
            each.put(Entry::new(place.to_owned(), only.place, Node::empty(only.place)));
            entry.take("in");
            entry.put(Entry::new("in_each", only.place, each));
        }
    }

    let Some(Entry { value: each, .. }) = entry.get_mut("in_each") else { return Some(()) };
    for place in counts.0.keys() {
        let Some(for_all_sites) = each.take(place) else { continue };
        for site in counts.sites(place) {
            budget.spend(for_all_sites.value.size(), for_all_sites.place, problems)?;
            let value = with_overrides(&for_all_sites.value, each.take(&site));
            each.put(Entry::new(site, for_all_sites.place, value));
        }
    }
    Some(())
}

/// Returns a value with the keys that one site states for itself applied to it.
fn with_overrides<'t>(value: &Node<'t>, overrides: Option<Entry<'t>>) -> Node<'t> {
    match overrides {
        Some(Entry { value: overrides @ Node { kind: NodeKind::Map(_), .. }, .. }) => {
            overlay(value, Node { whole: false, ..overrides })
        }
        _ => value.clone(),
    }
}

/// Expands the entries of a section, within the limit on the size of the design.
struct Expander<'a> {
    counts: &'a Counts,
    budget: &'a mut Budget,
    problems: &'a mut Problems,
}

/// One of the entries that another entry expands to: its name, and the keys in which it differs.
type Generated<'t> = Entry<'t>;

impl Expander<'_> {
    /// Replaces each entry of a section with the entries that `generate` returns for it, if there are any. An entry of
    /// the file that has a generated name overrides the keys of that generated entry.
    ///
    /// Returns the generated names, by the name of the entry that they come from.
    fn section<'t>(
        &mut self,
        design: &mut Node<'t>,
        section: &str,
        generate: fn(&mut Self, &mut Entry<'t>) -> Vec<Generated<'t>>,
    ) -> Option<BTreeMap<String, Vec<String>>> {
        let mut names: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let Some(Entry { value: section, .. }) = design.get_mut(section) else { return Some(names) };
        let mut added = Vec::new();
        for entry in section.entries_mut() {
            for generated in generate(self, entry) {
                self.budget.spend(entry.value.size(), entry.place, self.problems)?;
                names.entry(entry.name.to_string()).or_default().push(generated.name.to_string());
                let name = generated.name.clone();
                added.push(Entry::new(name, entry.place, with_overrides(&entry.value, Some(generated))));
            }
        }
        for origin in names.keys() {
            section.take(origin);
        }
        for Entry { name, place, value, .. } in added {
            let value = with_overrides(&value, section.take(&name));
            section.put(Entry::new(name, place, value));
        }
        Some(names)
    }

    /// Generates the sites of a repeated place.
    fn sites_of<'t>(&mut self, place: &mut Entry<'t>) -> Vec<Generated<'t>> {
        let unchanged = |site| Entry::new(site, place.place, Node::empty(place.place));
        self.counts.sites(&place.name).into_iter().map(unchanged).collect()
    }

    /// Generates one user group for each place of an `in_each`.
    fn groups_of<'t>(&mut self, users: &mut Entry<'t>) -> Vec<Generated<'t>> {
        let Some(each) = users.value.take("in_each") else { return Vec::new() };
        let mut groups = Vec::new();
        for Entry { name, place, value, .. } in each.value.entries() {
            if value.kind == NodeKind::Null {
                continue;
            }
            if let Some(other) =
                users.value.get("in").or(value.get("in")).filter(|location| location.kind != NodeKind::Null)
            {
                let message = format!("{} has both `in` and `in_each`", quote(&users.name));
                self.problems.error(other.place, message, "keep one: `in_each` creates a user group in each place");
            }
            let mut group = if matches!(value.kind, NodeKind::Map(_)) { value.clone() } else { Node::empty(*place) };
            group.put(Entry::new("in", *place, text(name.to_string(), *place)));
            groups.push(Entry::new(format!("{}@{name}", users.name), *place, group));
        }
        groups
    }

    /// Generates one link for each site, if one end of a link is a repeated place.
    fn links_of<'t>(&mut self, link: &mut Entry<'t>) -> Vec<Generated<'t>> {
        let Some(Entry { place, value: between, .. }) = link.value.get_mut("between") else { return Vec::new() };
        let NodeKind::List(ends) = &between.kind else { return Vec::new() };
        let repeated: Vec<usize> = (0..ends.len()).filter(|&end| self.counts.is_repeated(&ends[end])).collect();
        if repeated.len() > 1 {
            let help = "connect each of them to a site without one, through which they then reach each other";
            self.problems.error(between.place, "both ends are places with a `count`", help);
            *between = Node::broken(between.place);
            return Vec::new();
        }
        let Some(&end) = repeated.first() else { return Vec::new() };
        let mut links = Vec::new();
        for site in self.counts.sites(ends[end].text().unwrap_or_default()) {
            let name = format!("{}@{site}", link.name);
            let mut own_ends = ends.clone();
            own_ends[end] = text(site, ends[end].place);
            let site_between = Entry::new("between", *place, Node::whole(between.place, NodeKind::List(own_ends)));
            links.push(Entry::new(name, link.place, Node::new(*place, NodeKind::Map(vec![site_between]))));
        }
        links
    }
}

fn text<'t>(text: String, place: SourceRange) -> Node<'t> {
    Node::new(place, NodeKind::Text(text.into()))
}

/// Replaces each name in the list `key` of an event with the names that `names_of` returns for it. A name for which it
/// returns nothing stays.
fn expand_names(event: &mut Node<'_>, key: &str, names_of: &dyn Fn(&str) -> Vec<String>) {
    let Some(NodeKind::List(items)) = event.get_mut(key).map(|list| &mut list.value.kind) else { return };
    for item in std::mem::take(items) {
        let names = item.text().map_or_default(names_of);
        let place = item.place;
        if names.is_empty() {
            items.push(item);
        }
        items.extend(names.into_iter().map(|name| text(name, place)));
    }
}

/// One site of a repeated place.
struct Site<'a> {
    place: &'a str,
    site: &'a str,
    /// Whether a service has the same name as the repeated place. A `witness` with that name then means the service.
    is_service: bool,
}

impl Site<'_> {
    /// Replaces the references to the repeated place in a value with references to this site. `key` is the key of
    /// `node`.
    fn rename(&self, node: &mut Node<'_>, key: &str) {
        let names_place = matches!(key, "in" | "to") || (key == "witness" && !self.is_service);
        match &mut node.kind {
            NodeKind::Text(text) if names_place && text == self.place => *text = self.site.to_owned().into(),
            NodeKind::Text(text) => {
                if let Some(local) = self.reference(text) {
                    *text = local.into();
                }
            }
            NodeKind::List(items) => {
                for item in items {
                    self.rename(item, key);
                }
            }
            NodeKind::Choice(only) => self.rename(&mut only.value, &only.name),
            NodeKind::Map(entries) => {
                for Entry { name, value, .. } in entries.iter_mut() {
                    self.rename(value, name);
                    if let Some(local) = self.reference(name) {
                        *name = local.into();
                    }
                }
                entries.sort_by(|a, b| a.name.cmp(&b.name));
                entries.dedup_by(|second, first| second.name == first.name);
            }
            NodeKind::Null | NodeKind::Bool(_) | NodeKind::Number(_) | NodeKind::Broken => {}
        }
    }

    /// Rewrites a reference for this site: `till@branch-7/2` for `till@branch/2`. Returns `None` for any other text.
    fn reference(&self, text: &str) -> Option<String> {
        let (service, rest) = text.split_once('@')?;
        let instance = rest.strip_prefix(self.place).filter(|rest| rest.is_empty() || rest.starts_with('/'))?;
        Some(format!("{service}@{}{instance}", self.site))
    }
}
