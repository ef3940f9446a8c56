//! The modules and resources of plans and states, each with its configuration if there is one.

use super::kind::Kind;
use crate::import::document::Json;
use hadr_core::ordering::SharedSort;
use std::collections::{BTreeMap, HashMap};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct ResourceId(pub usize);

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct ModuleId(pub usize);

/// The `count` index or `for_each` key of an instance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key<'a> {
    None,
    Count(usize),
    Each(&'a str),
}

/// A resource block within its module: whether it is a data source, its type and its name.
pub(super) type Block<'a> = (bool, &'a str, &'a str);

pub(super) struct Resource<'a> {
    pub id: ResourceId,
    pub module: ModuleId,
    /// Without the key of the instance.
    pub address: String,
    pub kind: Kind,
    pub is_data: bool,
    pub type_name: &'a str,
    pub name: &'a str,
    pub key: Key<'a>,
    pub values: &'a Json<'a>,
    /// Null in a state.
    pub config: &'a Json<'a>,
}

/// One instance of a module.
pub(super) struct Module<'a> {
    pub document: &'a Json<'a>,
    pub parent: Option<ModuleId>,
    pub name: &'a str,
    pub key: Key<'a>,
    /// The block that calls it, and its own configuration.
    pub call: &'a Json<'a>,
    pub body: &'a Json<'a>,
    /// Instances are in the order of their keys.
    pub children: HashMap<&'a str, Vec<ModuleId>>,
    pub instances: HashMap<Block<'a>, Vec<ResourceId>>,
    pub configs: HashMap<Block<'a>, &'a Json<'a>>,
}

#[derive(Default)]
pub(super) struct Plan<'a> {
    pub modules: Vec<Module<'a>>,
    /// In the order of their addresses.
    pub resources: Vec<Resource<'a>>,
}

impl<'a> Plan<'a> {
    pub fn new(documents: &[&'a Json<'a>]) -> Self {
        let mut plan = Self::default();
        for document in documents {
            let values = if document.get("planned_values").exists() { "planned_values" } else { "values" };
            let roots = [document.get(values).get("root_module"), document.at("prior_state.values.root_module")];
            plan.add_module(document, None, ("", Key::None), roots);
        }
        plan
    }

    /// The managed resources of a kind.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Resource<'a>> {
        self.resources.iter().filter(move |resource| resource.kind == kind && !resource.is_data)
    }

    /// A module, then those that contain it.
    pub fn ancestors(&self, module: ModuleId) -> impl Iterator<Item = &Module<'a>> {
        std::iter::successors(Some(&self.modules[module.0]), |module| Some(&self.modules[module.parent?.0]))
    }

    /// Data sources that were read during planning are only in `prior`.
    fn add_module(
        &mut self,
        document: &'a Json<'a>,
        parent: Option<ModuleId>,
        (name, key): (&'a str, Key<'a>),
        [values, prior]: [&'a Json<'a>; 2],
    ) {
        let id = ModuleId(self.modules.len());
        let call = parent.map_or(&Json::Null, |parent| self.modules[parent.0].body.get("module_calls").get(name));
        let body = if parent.is_some() { call.get("module") } else { document.at("configuration.root_module") };
        let configs = body.get("resources").items().iter().map(|config| (block(config), config)).collect();
        let (children, instances) = Default::default();
        self.modules.push(Module { document, parent, name, key, call, body, children, instances, configs });
        if let Some(parent) = parent {
            self.modules[parent.0].children.entry(name).or_default().push(id);
        }
        self.add_resources(id, values, prior);
        let mut children = BTreeMap::new();
        for (version, module) in [values, prior].into_iter().enumerate() {
            for child in module.get("child_modules").items() {
                children.entry(call_name(child)).or_insert([&Json::Null; 2])[version] = child;
            }
        }
        for (name, child) in children {
            self.add_module(document, Some(id), name, child);
        }
        // A module without resources has no values, but references may pass through it.
        for (name, _) in body.get("module_calls").entries() {
            if !self.modules[id.0].children.contains_key(name) {
                self.add_module(document, Some(id), (name, Key::None), [&Json::Null; 2]);
            }
        }
    }

    fn add_resources(&mut self, module: ModuleId, values: &'a Json<'a>, prior: &'a Json<'a>) {
        let prefix = values.get("address").text().map(|address| format!("{address}.")).unwrap_or_default();
        let key = |index: &'a Json| index.text().map(Key::Each).or(index.count().map(Key::Count)).unwrap_or(Key::None);
        let current = values.get("resources").items().iter().filter(|one| !one.get("deposed_key").exists());
        let read = prior.get("resources").items().iter().filter(|one| one.get("mode").text() == Some("data"));
        let mut resources: Vec<_> =
            current.chain(read).map(|one| (block(one), key(one.get("index")), one.get("values"))).collect();
        resources.shared_sort_by_key(|(block, key, _)| (*block, *key));
        resources.dedup_by(|(block, key, _), kept| block.0 && (*block, *key) == (kept.0, kept.1));
        for (block @ (is_data, type_name, name), key, values) in resources {
            let id = ResourceId(self.resources.len());
            let owner = &mut self.modules[module.0];
            owner.instances.entry(block).or_default().push(id);
            let config = owner.configs.get(&block).copied().unwrap_or(&Json::Null);
            let address = format!("{prefix}{type_name}.{name}");
            let kind = Kind::of(type_name, values);
            self.resources.push(Resource { id, module, address, kind, is_data, type_name, name, key, values, config });
        }
    }
}

fn block<'a>(resource: &'a Json) -> Block<'a> {
    let text = |key| resource.get(key).text().unwrap_or_default();
    (text("mode") == "data", text("type"), text("name"))
}

fn call_name<'a>(module: &'a Json) -> (&'a str, Key<'a>) {
    steps(module.get("address").text().unwrap_or_default()).pop().unwrap_or(("", Key::None))
}

/// The steps of an address or a reference, such as `module.app["eu"].subnets[0]`.
pub(super) fn steps(mut text: &str) -> Vec<(&str, Key<'_>)> {
    let mut steps = Vec::new();
    while !text.is_empty() {
        let (name, rest) = text.split_at(text.find(['.', '[']).unwrap_or(text.len()));
        let (key, rest) = match (rest.strip_prefix("[\""), rest.strip_prefix('[')) {
            (Some(rest), _) => rest.split_once("\"]").map(|(key, rest)| (Key::Each(key), rest)),
            (_, Some(rest)) => {
                rest.split_once(']').map(|(key, rest)| (key.parse().map_or(Key::None, Key::Count), rest))
            }
            _ => Some((Key::None, rest)),
        }
        .unwrap_or((Key::None, ""));
        steps.push((name, key));
        text = rest.strip_prefix('.').unwrap_or(rest);
    }
    steps
}
