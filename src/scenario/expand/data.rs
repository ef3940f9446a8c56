//! Reads the built-in defaults (`defaults.yaml`) and product profiles (`products.yaml`).
//!
//! Both files are written in the scenario language, with annotations that give the source of each value. A failover
//! product also has a [`Profile`], which holds what the language cannot say, such as the cluster shapes that the
//! product supports. A scenario uses few of the products, so each is parsed when it is first needed.

use super::limits::ProfileLimit;
use crate::grammar::normalize::Normalizer;
use crate::grammar::shape;
use crate::model::ProductTraits;
use crate::query::cluster::{ClusterShape, Condition};
use crate::syntax::problem::{File, Problems, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind};
use crate::syntax::yaml;
use hadr_core::value::{Law, Span, same_word};
use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

pub const PRODUCTS_YAML: &str = include_str!("../products.yaml");

/// The provenance of a value in `defaults.yaml` or `products.yaml`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ValueSource {
    pub text: String,
    /// Whether the value is an estimate, with no known source.
    pub assumed: bool,
}

/// Returns the defaults for a kind of object, such as `service`.
pub fn defaults(kind: &str) -> Option<&'static Node<'static>> {
    DEFAULTS.settings.get(kind)
}

/// Returns the default lag of asynchronous replication.
pub fn default_lag() -> Span {
    let lag = defaults("asynchronous").and_then(|defaults| defaults.get("lag")).expect("defaults.yaml has a lag");
    match lag.read() {
        Ok(Law::Fixed(lag)) => lag,
        _ => unreachable!("the default lag is a constant"),
    }
}

/// Returns the settings of a product. `section` is the key that it configures, such as `failover`.
pub fn product(section: &str, name: &str) -> Option<&'static Node<'static>> {
    Some(&find(section, name)?.parsed().settings)
}

/// Finds a product by its name, in any letter case.
pub(crate) fn find(section: &str, name: &str) -> Option<&'static Product> {
    PRODUCTS.iter().find(|product| product.section == section && same_word(product.name, name))
}

/// Returns the names of the products in a section, sorted.
pub fn products(section: &str) -> impl Iterator<Item = &'static str> {
    let mut names: Vec<&'static str> =
        PRODUCTS.iter().filter(|product| product.section == section).map(|product| product.name).collect();
    names.sort();
    names.into_iter()
}

/// Returns the source of the built-in value at a position, or `None` if that value is not listed as an assumption.
pub fn source(place: SourceRange) -> Option<&'static ValueSource> {
    let data: &'static ParsedSettings = match place.file {
        File::Own => return None,
        File::Defaults => &DEFAULTS,
        File::Products => {
            let following = PRODUCTS.partition_point(|product| product.start <= place.start as usize);
            PRODUCTS[following.checked_sub(1)?].parsed()
        }
    };
    data.sources.get(&place.start)
}

/// The parts of a failover product's entry that are not settings of the scenario language.
pub(crate) struct Profile {
    /// The vendor's name for the product, with the version that the profile describes.
    pub version: String,
    /// The clusters for which the profile is valid.
    pub covers: Condition,
    /// The settings and the advice that depend on the shape of the cluster.
    pub shapes: Vec<ShapeRule>,
    /// The keys that the product derives from another setting.
    pub proportional: Vec<ProportionalKey>,
    pub documented: Documented,
    /// Whether the product only runs another service: it starts that service at a failover, and has no data of its own.
    pub is_cluster_manager: bool,
    /// The behaviors of the product that no key of the language can state.
    pub traits: ProductTraits,
    /// Whether its `failback` stands for the work of an operator.
    pub fails_back_by_hand: bool,
    limits: Vec<ProfileLimit>,
}

/// A key whose value keeps a fixed ratio to that of another. Both paths are relative to `failover`.
pub(crate) struct ProportionalKey {
    pub key: String,
    pub base: String,
}

/// A warning that a profile gives for some shapes of cluster.
pub(crate) struct ShapeWarning {
    pub message: String,
    pub help: String,
}

/// What the vendor documents for values outside `failover`.
pub(crate) struct Documented {
    /// The lag of a copy in another site.
    pub copy_lag: Option<Span>,
    pub copy_promotion: Option<Span>,
    /// The shortest time for which the product keeps backups by default.
    pub retention: Option<Span>,
    /// The time for which the whole procedure of a failback may keep users from full service.
    pub failback: Option<Span>,
    /// The `promotion` for common clients whose timeout is longer than that of the modeled client.
    pub slow_clients: Option<Span>,
    /// A description of the `managed` voters or witness, if the customer has to run them instead of a provider.
    pub own_voters: Option<String>,
}

/// Settings and advice for clusters of some shapes.
pub(crate) struct ShapeRule {
    when: Condition,
    /// Whether replication must be synchronous or must not be, or `None` if that does not matter.
    when_synchronous: Option<bool>,
    pub failover: Node<'static>,
    pub service: Node<'static>,
    pub warning: Option<ShapeWarning>,
    limits: Vec<ProfileLimit>,
}

/// Returns the profile of a failover product.
pub(crate) fn profile(name: &str) -> Option<&'static Profile> {
    find("failover", name)?.parsed().profile.as_ref()
}

/// Returns the situations in which a scheduler product can do worse than its model.
pub(crate) fn scheduler_limits(name: &str) -> &'static [ProfileLimit] {
    find("reschedule", name).map_or(&[], |product| &product.parsed().limits)
}

/// Whether the profile of a product sets `shared_storage` itself. The product then has no shared disk for a node to
/// take over.
pub(crate) fn has_shared_storage(name: &str) -> bool {
    let rules = profile(name).into_iter().flat_map(|profile| &profile.shapes).map(|rule| &rule.failover);
    rules.chain(product("failover", name)).any(|settings| settings.get("shared_storage").is_some())
}

impl Profile {
    /// Builds the profile from the keys of a product that are not settings, and removes those keys.
    fn take_from(product: &mut Node<'static>, problems: &mut Problems) -> Self {
        let mut shapes = take_map(product, "shapes");
        let version = take_text(product, "version").expect("every profile names its version");
        let shapes =
            shapes.entries_mut().iter_mut().map(|rule| ShapeRule::take_from(&mut rule.value, problems)).collect();
        let bases = take_map(product, "proportional");
        let base =
            |entry: &Entry| Some(ProportionalKey { key: entry.name.to_string(), base: entry.value.text()?.to_owned() });
        let proportional = bases.entries().iter().filter_map(base).collect();
        let mut texts = take_map(product, "documented");
        let documented = Documented {
            copy_lag: take_span(&mut texts, "copy_lag"),
            copy_promotion: take_span(&mut texts, "copy_promotion"),
            retention: take_span(&mut texts, "retention"),
            failback: take_span(&mut texts, "failback"),
            slow_clients: take_span(&mut texts, "slow_clients"),
            own_voters: take_text(&mut texts, "own_voters"),
        };
        let limits = ProfileLimit::take_all(product);
        let is_cluster_manager = product.take("cluster_manager").is_some();
        let traits = ProductTraits {
            server_votes: product.take("server_votes").is_some(),
            names_standbys: product.take("names_standbys").is_some(),
            mirrors_disk: product.take("mirrors_disk").is_some(),
            promotion_is_timeout: product.take("promotion_is_timeout").is_some(),
            restarts_if_isolated: take_span(product, "restarts_if_isolated"),
            implies_failback: product.get("failback").is_some(),
        };
        let fails_back_by_hand = product.take("failback_by_hand").is_some();
        let covers = take_condition(product, "covers");
        Self {
            version,
            covers,
            shapes,
            proportional,
            documented,
            is_cluster_manager,
            traits,
            fails_back_by_hand,
            limits,
        }
    }

    /// Returns the limits of the product that apply to a cluster of this shape.
    pub fn limits_for(&self, shape: ClusterShape) -> Vec<&ProfileLimit> {
        self.limits.iter().chain(self.rules_for(shape).flat_map(|rule| &rule.limits)).collect()
    }

    /// Whether its settings are the same for every cluster.
    pub fn is_constant(&self) -> bool {
        self.shapes.is_empty() && self.proportional.is_empty() && !self.fails_back_by_hand
    }

    /// Returns the rules that apply to a cluster of this shape.
    pub fn rules_for(&self, shape: ClusterShape) -> impl Iterator<Item = &ShapeRule> {
        self.shapes.iter().filter(move |rule| {
            rule.when.mismatch(shape).is_none()
                && (rule.when_synchronous.is_none() || rule.when_synchronous == shape.is_synchronous)
        })
    }
}

impl ShapeRule {
    /// Builds a rule from an entry of `shapes`. The keys that remain in it are settings of `failover`.
    fn take_from(rule: &mut Node<'static>, problems: &mut Problems) -> Self {
        let replication = rule.get_mut("when").and_then(|when| take_text(&mut when.value, "replication"));
        let when_synchronous = replication.map(|mode| mode == "synchronous");
        let when = take_condition(rule, "when");
        let mut service = take_map(rule, "service");
        let warning = take_text(rule, "warning")
            .zip(take_text(rule, "help"))
            .map(|(message, help)| ShapeWarning { message, help });
        let limits = ProfileLimit::take_all(rule);
        normalize("service", &mut service, problems);
        normalize("failover", rule, problems);
        Self { when, when_synchronous, failover: rule.clone(), service, warning, limits }
    }
}

fn take_map(node: &mut Node<'static>, key: &str) -> Node<'static> {
    node.take(key).map_or(Node::empty(node.place), |entry| entry.value)
}

fn take_text(node: &mut Node<'static>, key: &str) -> Option<String> {
    node.take(key)?.value.text().map(str::to_owned)
}

fn take_span(node: &mut Node<'static>, key: &str) -> Option<Span> {
    node.take(key)?.value.read::<Span>().ok()
}

fn take_condition(node: &mut Node<'static>, key: &str) -> Condition {
    Condition::parse(&take_map(node, key)).expect("the conditions in products.yaml are well formed")
}

/// The parsed form of the defaults, or of one product.
struct ParsedSettings {
    settings: Node<'static>,
    /// The profile, which only a product of the section `failover` has.
    profile: Option<Profile>,
    /// The limits of a product without a [`Self::profile`].
    limits: Vec<ProfileLimit>,
    /// The source of each value, by its byte offset in its file.
    sources: BTreeMap<u32, ValueSource>,
    /// Whether the times of the product have been compared with the real product.
    is_measured: bool,
}

static DEFAULTS: LazyLock<ParsedSettings> = LazyLock::new(|| {
    let problems = &mut Problems::default();
    let mut settings = yaml::read(File::Defaults, include_str!("../defaults.yaml"), problems).expect("valid YAML");
    let mut sources = BTreeMap::new();
    take_sources(&mut settings, &mut sources);
    for entry in settings.entries_mut() {
        // The first word of a key such as `failover by election` is the kind of object.
        normalize(entry.name.split(' ').next().unwrap_or_default(), &mut entry.value, problems);
    }
    assert!(problems.errors() == 0, "the defaults are written in the language: {}", problems.json());
    ParsedSettings { settings, profile: None, limits: Vec::new(), sources, is_measured: false }
});

/// An entry of `products.yaml`.
pub struct Product {
    pub section: &'static str,
    pub name: &'static str,
    /// The range of its lines, in bytes.
    start: usize,
    end: usize,
    data: OnceLock<ParsedSettings>,
}

/// All products, in the order of `products.yaml`. They are found without parsing it: a section begins without
/// indentation, and a product with two spaces.
pub static PRODUCTS: LazyLock<Vec<Product>> = LazyLock::new(|| {
    let mut products: Vec<Product> = Vec::new();
    let mut section = "";
    let mut end = 0;
    for line in PRODUCTS_YAML.split_inclusive('\n') {
        let start = end;
        end += line.len();
        let key = || line.split(':').next().unwrap_or_default().trim_start();
        match line.as_bytes() {
            // A comment or an empty line.
            [b'#' | b'\r' | b'\n', ..] => {}
            // A deeper line or an indented comment extends the current product.
            [b' ', b' ', b' ' | b'#', ..] => products.last_mut().expect("a product comes first").end = end,
            [b' ', ..] => products.push(Product { section, name: key(), start, end, data: OnceLock::new() }),
            _ => section = key(),
        }
    }
    products
});

impl Product {
    /// Parses the product's entry as it is written. Its source positions refer to the whole file.
    pub fn read(&self, problems: &mut Problems) -> Node<'static> {
        let mut entry = yaml::read(File::Products, &PRODUCTS_YAML[self.start..self.end], problems).expect("valid YAML");
        let mut value = take_map(&mut entry, self.name);
        shift(&mut value, self.start as u32);
        value
    }

    pub fn has_profile(&self) -> bool {
        self.parsed().profile.is_some()
    }

    /// Whether its times have been compared with the real product.
    pub fn is_measured(&self) -> bool {
        self.parsed().is_measured
    }

    fn parsed(&self) -> &ParsedSettings {
        self.data.get_or_init(|| {
            let problems = &mut Problems::default();
            let mut settings = self.read(problems);
            let is_measured = settings.take("measured").is_some();
            let mut sources = BTreeMap::new();
            take_sources(&mut settings, &mut sources);
            let profile = (self.section == "failover").then(|| Profile::take_from(&mut settings, problems));
            let limits = ProfileLimit::take_all(&mut settings);
            settings.take("version");
            normalize(self.section, &mut settings, problems);
            assert!(problems.errors() == 0, "the products are written in the language: {}", problems.json());
            ParsedSettings { settings, profile, limits, sources, is_measured }
        })
    }
}

/// Adds an offset to every position in a tree that has not been normalized.
fn shift(node: &mut Node<'_>, offset: u32) {
    let shifted = |place: SourceRange| SourceRange { start: place.start + offset, end: place.end + offset, ..place };
    node.place = shifted(node.place);
    if let NodeKind::List(items) = &mut node.kind {
        for item in items {
            shift(item, offset);
        }
    }
    for entry in node.entries_mut() {
        entry.place = shifted(entry.place);
        shift(&mut entry.value, offset);
    }
}

/// Normalizes the settings of an object of this kind, as the values of a user's file are normalized.
fn normalize(kind: &str, node: &mut Node<'static>, problems: &mut Problems) {
    if !matches!(node.kind, NodeKind::Map(_)) {
        return;
    }
    let Some(shape) = shape::objects().get(kind) else { return };
    let settings = std::mem::replace(node, Node::broken(node.place));
    *node = Normalizer { problems, variant: false }.object(settings, shape);
}

/// A value that no annotation covers yet.
struct UnsourcedValue {
    /// The path from the current node, with a dot after each key.
    path: String,
    position: SourceRange,
}

/// Removes the annotations from a tree, and records the [`ValueSource`] of each value that they cover. Returns
/// the other values, which an annotation on an enclosing object may cover.
///
/// There are three annotations. `source` is the source of all values in its object. `assumed` lists the paths
/// of the values that are estimates. `plain` lists the paths of the values that are not to be listed as
/// assumptions.
fn take_sources(node: &mut Node<'static>, sources: &mut BTreeMap<u32, ValueSource>) -> Vec<UnsourcedValue> {
    let mut text = take_text(node, "source").unwrap_or_default();
    if let Some(version) = node.get("version").and_then(Node::text) {
        text = format!("{version}, {text}");
    }
    let assumed_prefixes = take_path_prefixes(node, "assumed");
    let plain_prefixes = take_path_prefixes(node, "plain");

    let mut values = vec![UnsourcedValue { path: String::new(), position: node.place }];
    for Entry { name, place, value, .. } in node.entries_mut() {
        for below in take_sources(value, sources) {
            values.push(UnsourcedValue { path: format!("{name}.{}", below.path), ..below });
        }
        values.push(UnsourcedValue { path: format!("{name}."), position: *place });
    }
    if text.is_empty() && assumed_prefixes.is_empty() {
        return values;
    }

    for UnsourcedValue { path, position } in values {
        let is_under = |prefixes: &[String]| prefixes.iter().any(|prefix| path.starts_with(prefix));
        let assumed = is_under(&assumed_prefixes);
        let has_source = !text.is_empty() && !is_under(&plain_prefixes);
        if assumed || has_source {
            sources.insert(position.start, ValueSource { text: text.clone(), assumed });
        }
    }
    Vec::new()
}

/// Removes a list of paths from an object, and returns each path with a dot at its end.
fn take_path_prefixes(node: &mut Node<'static>, key: &str) -> Vec<String> {
    match node.take(key).map(|entry| entry.value.kind) {
        Some(NodeKind::List(paths)) => paths.iter().filter_map(Node::text).map(|path| format!("{path}.")).collect(),
        _ => Vec::new(),
    }
}
