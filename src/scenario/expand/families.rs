//! What the entries that are related by `like` state themselves, and so which values they inherit.

use crate::syntax::tree::{Entry, Kind, Node};
use std::collections::BTreeMap;

/// By (section, name): each entry that has a `like` or is named in one, without what it inherits.
#[derive(Default)]
pub(crate) struct Families(BTreeMap<(String, String), Node<'static>>);

/// A value that an entry inherits.
pub(crate) struct Inherited<'a> {
    pub section: &'a str,
    pub heir: &'a str,
    /// The path within the entry.
    pub keys: String,
}

impl Families {
    /// Call it before the `like` of the section's entries is resolved.
    pub fn add(&mut self, section: &Entry<'_>) {
        for entry in section.value.entries() {
            let Some(parent) = entry.value.get("like").and_then(Node::text) else { continue };
            for name in [&*entry.name, parent] {
                if let Some(written) = section.value.get(name) {
                    self.0.entry((section.name.to_string(), name.into())).or_insert_with(|| owned(written));
                }
            }
        }
    }

    fn entry(&self, section: &str, name: &str) -> Option<&Node<'static>> {
        self.0.get(&(section.into(), name.into()))
    }

    pub fn parent(&self, section: &str, name: &str) -> Option<&str> {
        self.entry(section, name)?.get("like")?.text()
    }

    /// The entries that inherit the value at a path directly.
    pub fn heirs(&self, path: &str) -> Vec<Inherited<'_>> {
        let mut all = Vec::new();
        for ((section, heir), written) in &self.0 {
            let parent = written.get("like").and_then(Node::text);
            if let Some(keys) = parent.and_then(|parent| keys_within(path, section, parent))
                && !decides(written, &keys)
            {
                all.push(Inherited { section, heir, keys });
            }
        }
        all
    }

    /// What an entry states or inherits. A design has no cycle of `like`.
    pub fn value<'a>(&'a self, section: &str, name: &'a str, keys: &str) -> Option<&'a Node<'static>> {
        let lineage = std::iter::successors(Some(name), |name| self.parent(section, name));
        let source = lineage.filter_map(|name| self.entry(section, name)).find(|written| decides(written, keys))?;
        at(source, keys).filter(|value| value.kind != Kind::Null)
    }
}

impl Inherited<'_> {
    pub fn path(&self, keys: &str) -> String {
        let quote = if self.heir.contains('=') { "\"" } else { "" };
        format!("{}.{quote}{}{quote}.{keys}", self.section, self.heir)
    }
}

/// The rest of a path that leads into an entry.
fn keys_within(path: &str, section: &str, name: &str) -> Option<String> {
    let below = path.strip_prefix(section)?.strip_prefix('.')?;
    let (rest, end) = below.strip_prefix('"').map_or((below, "."), |quoted| (quoted, "\"."));
    let (place, keys) = rest.strip_prefix(name)?.split_once(end)?;
    match place.strip_prefix('@') {
        Some(place) => Some(format!("in_each.{place}.{keys}")),
        None => place.is_empty().then(|| keys.into()),
    }
}

/// Whether an entry states a value itself, or replaces an object that holds it.
fn decides(written: &Node<'_>, keys: &str) -> bool {
    let replaces = |node: &Node<'_>| node.whole || node.children().next().is_none();
    at(written, keys).is_some() || prefixes(keys).filter_map(|keys| at(written, keys)).any(replaces)
}

fn at<'n, 't>(written: &'n Node<'t>, keys: &str) -> Option<&'n Node<'t>> {
    written.at(&keys.replace('"', ""))
}

/// `a`, `a.b` and `a.b.c` for `a.b.c`.
pub(crate) fn prefixes(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.match_indices('.').map(|(dot, _)| &path[..dot]).chain([path])
}

/// A copy that outlives the text of its file.
fn owned(node: &Node<'_>) -> Node<'static> {
    let entry = |entry: &Entry<'_>| Entry::new(entry.name.to_string(), entry.place, owned(&entry.value));
    let kind = match &node.kind {
        Kind::Null => Kind::Null,
        Kind::Broken => Kind::Broken,
        Kind::Bool(value) => Kind::Bool(*value),
        Kind::Number(text) => Kind::Number(text.to_string().into()),
        Kind::Text(text) => Kind::Text(text.to_string().into()),
        Kind::List(items) => Kind::List(items.iter().map(owned).collect()),
        Kind::Map(entries) => Kind::Map(entries.iter().map(entry).collect()),
        Kind::Choice(only) => Kind::Choice(Box::new(entry(only))),
    };
    Node { place: node.place, whole: node.whole, kind }
}
