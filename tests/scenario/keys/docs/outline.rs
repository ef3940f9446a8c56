//! The page and the heading of each key.

use hadr_scenario::shape::{self, Field, Object, Shape};

pub struct Page {
    pub file: &'static str,
    pub title: &'static str,
    /// It has the keys at and below these paths, unless another page has a longer one.
    pub roots: &'static [&'static str],
}

/// Stands for the path of any key that takes a distribution.
const DISTRIBUTION: &str = "DISTRIBUTION";

/// The first has the keys that no other page has.
pub static PAGES: [Page; 9] = [
    Page { file: "scenario.md", title: "Top-level keys", roots: &[] },
    Page { file: "places.md", title: "Keys of places and links", roots: &["places", "links"] },
    Page { file: "services.md", title: "Keys of services", roots: &["services"] },
    Page { file: "failover.md", title: "Keys of failover", roots: &["services.NAME.failover"] },
    Page { file: "users.md", title: "Keys of users and features", roots: &["users", "features"] },
    Page {
        file: "operations.md",
        title: "Keys of operations",
        roots: &["people", "spares", "runbooks", "maintenance", "bad_releases"],
    },
    Page { file: "incidents.md", title: "Keys of incidents", roots: &["incidents"] },
    Page { file: "objectives.md", title: "Keys of objectives", roots: &["objectives"] },
    Page { file: "distributions.md", title: "Keys of distributions", roots: &[DISTRIBUTION] },
];

/// The objects that several keys take, each with the path below which its own keys are described.
const SHARED: [(&str, &str); 8] = [
    ("conditions", "runbooks.NAME.steps.N.requires"),
    ("guess", "guessed"),
    ("health_check", "services.NAME.health_check"),
    ("law", DISTRIBUTION),
    ("need", "services.NAME.needs"),
    ("rates", "services.NAME.failures"),
    ("repair", "services.NAME.repair"),
    ("repoint", "runbooks.NAME.steps.N.repoint"),
];

pub struct Key {
    pub owner: &'static Object,
    pub field: &'static Field,
    /// Whether `owner` is a choice.
    pub is_alternative: bool,
    /// With `NAME` for a name, and `N` for the number of a list item.
    pub path: String,
}

impl Key {
    /// As `schema::keys` names it.
    pub fn id(&self) -> String {
        format!("{}.{}", self.owner.name, self.field.name)
    }

    /// The search of the book splits words only at spaces and hyphens, so it would not find a key in a dotted path.
    pub fn heading(&self) -> String {
        let name = &self.field.name;
        match keys_in(&self.path).nth_back(1) {
            Some(parent) => format!("`{name}` in `{parent}`"),
            None => format!("`{name}`"),
        }
    }

    pub fn address(&self) -> String {
        format!("{}#{}", self.page().file, self.heading().replace('`', "").replace(' ', "-"))
    }

    pub fn page(&self) -> &'static Page {
        PAGES.iter().find(|page| page.roots.contains(&self.root())).unwrap_or(&PAGES[0])
    }

    /// The longest root of a page that its path begins with; empty if there is none.
    pub fn root(&self) -> &'static str {
        let roots = PAGES.iter().flat_map(|page| page.roots).copied();
        let above = roots.filter(|root| self.path == *root || self.path.starts_with(&format!("{root}.")));
        above.max_by_key(|root| root.len()).unwrap_or_default()
    }

    /// The number of keys above it on its page.
    pub fn depth(&self) -> usize {
        keys_in(&self.path).count() - keys_in(self.root()).count().max(1)
    }
}

/// The steps of a path that are not placeholders.
fn keys_in(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.split('.').filter(|step| step.starts_with(char::is_lowercase))
}

/// All keys in alphabetical order, each followed by those below it.
pub fn keys() -> Vec<Key> {
    let mut keys = Vec::new();
    for field in &shape::file().fields {
        add(Key { owner: shape::file(), field, is_alternative: false, path: field.name.clone() }, &mut keys);
    }
    let law = &shape::objects()["law"];
    for field in key_fields(law) {
        add(Key { owner: law, field, is_alternative: true, path: format!("{DISTRIBUTION}.{}", field.name) }, &mut keys);
    }
    keys.sort_by(|one, other| one.path.cmp(&other.path));
    keys
}

fn add(key: Key, keys: &mut Vec<Key>) {
    let (placeholders, shape) = item(&key.field.shape);
    if let Shape::Object(owner) | Shape::Choice(owner) = shape
        && !SHARED.iter().any(|(name, path)| *name == owner.name && *path != key.path)
    {
        for field in key_fields(owner) {
            let path = format!("{}{placeholders}.{}", key.path, field.name);
            add(Key { owner, field, is_alternative: matches!(shape, Shape::Choice(_)), path }, keys);
        }
    }
    keys.push(key);
}

/// What lists and maps hold, with the part of a path that leads to it. Any other shape is its own item.
pub fn item(mut shape: &Shape) -> (String, &Shape) {
    let mut placeholders = String::new();
    while let Shape::List(of, _) | Shape::Names(of) = shape {
        placeholders += if matches!(shape, Shape::Names(_)) { ".NAME" } else { ".N" };
        shape = of;
    }
    (placeholders, shape)
}

/// The fields that are written as keys, and not as keywords or plain values.
pub fn key_fields(object: &Object) -> impl Iterator<Item = &Field> {
    object.fields.iter().filter(|field| !field.name.starts_with('$') && !matches!(field.shape, Shape::Word))
}
