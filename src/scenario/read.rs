//! From the bytes of a file to all designs that it holds.

use super::finish::{Assumption, Notes, finish};
use super::guess::guesses;
use super::model::Scenario;
use super::order::FileOrder;
use super::problem::{File, Lines, Place, Problems, Severity};
use super::setting::{self, Setting};
use super::spell::Speller;
use super::tree::{Entry, Kind, Node};
use super::{check::check, json, lay, shape, yaml};
use crate::phrase::{nearest, quote};
use crate::text::decode;
use std::borrow::Cow;
use std::collections::HashMap;
use std::ffi::OsStr;
use std::path::Path;

/// A file that can be simulated.
pub struct Document {
    /// The file as it is, with an empty name; then each variant of `what_if`.
    pub designs: Vec<Design>,
    pub warnings: Problems,
}

/// One design, spelled out.
#[derive(Clone)]
pub struct Design {
    pub name: String,
    pub scenario: Scenario,
    /// What the file left open.
    pub assumed: Vec<Assumption>,
    lines: HashMap<String, usize>,
    /// The same with other values of what is only known to lie between two.
    pub guesses: Vec<Scenario>,
    /// How many designs the file has. Kept for callers; it does not affect a study.
    pub among: usize,
}

impl Design {
    /// The line in the user's file of `services.web.instances`, or of what holds it and stands there.
    pub fn line(&self, path: &str) -> Option<usize> {
        let owners = std::iter::successors(Some(path), |path| path.rsplit_once('.').map(|(owner, _)| owner));
        owners.into_iter().find_map(|path| self.lines.get(path).copied())
    }
}

/// Reads a file: all designs that it holds, or all that is wrong with it.
pub fn read(name: &str, bytes: &[u8]) -> Result<Document, Problems> {
    read_with(name, bytes, &[])
}

/// The same with some values changed, in all designs.
pub fn read_with(name: &str, bytes: &[u8], settings: &[Setting]) -> Result<Document, Problems> {
    document(name, bytes, settings, None)
}

/// Builds and checks one design: a variant, or the baseline if `variant` is empty. Settings need not affect it.
pub(crate) fn read_design(name: &str, bytes: &[u8], settings: &[Setting], variant: &str) -> Result<Design, Problems> {
    // A document has at least one design.
    document(name, bytes, settings, Some(variant)).map(|mut document| document.designs.swap_remove(0))
}

fn document(name: &str, bytes: &[u8], settings: &[Setting], only: Option<&str>) -> Result<Document, Problems> {
    let mut problems = Problems::of(name);
    let is_small = bytes.len() <= LARGEST;
    let text = decode(if is_small { bytes } else { &[] });
    if !is_small {
        let help = "let `instances` and `in_each` say what repeats";
        problems.error(Place::default(), "the file is larger than 16 MB", help);
    } else if let Cow::Owned(text) = &text
        && let Some(at) = text.find(char::REPLACEMENT_CHARACTER)
    {
        let place = Place { start: at as u32, end: at as u32 + 1, ..Place::default() };
        problems.error(place, "this character is not valid in the encoding of the file", "save the file as UTF-8");
    }
    let mut designs =
        if problems.errors() == 0 { designs(name, &text, settings, only, &mut problems) } else { Vec::new() };
    if designs.is_empty() && problems.errors() == 0 {
        problems.error(Place::default(), "this cannot be read", "check where the file ends");
    }
    let file = Path::new(name).file_stem().map_or_else(|| name.into(), |stem| stem.to_string_lossy());
    let among = designs.len();
    for design in &mut designs {
        design.among = among;
        design.scenario.title.get_or_insert_with(|| file.clone().into());
    }
    let problems = problems.about(&text);
    if problems.errors() > 0 { Err(problems) } else { Ok(Document { designs, warnings: problems }) }
}

/// In bytes. 10,000 services take about one million.
const LARGEST: usize = 16_000_000;
/// Services in all designs of a file.
const MOST: usize = 50_000;

/// All rates and times that a file states, each as a setting that says the same.
pub fn stated(name: &str, bytes: &[u8]) -> Vec<Setting> {
    let text = decode(bytes);
    let plain = plain(name, &text);
    let tree = yaml::read(File::Own, &plain, &mut Problems::default());
    let mut all = Vec::new();
    for section in tree.iter().flat_map(Node::entries) {
        // Limits and the course of an incident are the question, not what it rests on.
        if !["objectives", "incidents", "study", "what_if"].contains(&&*section.name) {
            setting::stated(&section.name, &section.value, &mut all);
        }
    }
    all
}

/// JSON without its comments, which makes it YAML.
fn plain<'t>(name: &str, text: &'t str) -> Cow<'t, str> {
    // What comes without a name is JSON if it looks like it.
    let is_json = match Path::new(name).extension().and_then(OsStr::to_str) {
        Some(suffix) if suffix.starts_with("json") => true,
        Some("yaml" | "yml") => false,
        _ => text.trim_start().strip_prefix('{').is_some_and(|rest| rest.trim_start().starts_with(['"', '/', '}'])),
    };
    if is_json { json::without_comments(text).into() } else { Cow::Borrowed(text) }
}

fn designs(name: &str, text: &str, settings: &[Setting], only: Option<&str>, problems: &mut Problems) -> Vec<Design> {
    let plain = plain(name, text);
    let tree = yaml::read(File::Own, &plain, problems);
    let Some(tree) = tree.and_then(|tree| known_language(tree, problems)) else {
        return Vec::new();
    };
    let mut file = Speller { problems, variant: false }.object(tree, shape::file());
    if problems.are_many() && problems.errors() > 0 {
        return Vec::new();
    }
    let variants = file.take("what_if");
    let order = FileOrder::of(&file);
    for setting in settings {
        file = setting.lay(file, problems);
    }
    let lines = Lines::of(text);
    let is_wanted = |name: &str| only.is_none_or(|only| only == name);
    let mut designs = Vec::new();
    if is_wanted("") {
        designs.extend(design(String::new(), file.clone(), &order, &lines, problems));
    }
    let variants = variants.iter().flat_map(|entry| entry.value.entries());
    for Entry { name, place, value } in
        variants.filter(|entry| entry.value.kind != Kind::Broken && is_wanted(&entry.name))
    {
        if designs.iter().map(|design| design.scenario.services.len()).sum::<usize>() > MOST {
            let message = "all variants together have more than 50,000 services";
            problems.error(*place, message, "move some to a file of their own");
            break;
        }
        problems.variant = name.to_string();
        newcomers(&file, value, problems);
        let mut over = value.clone();
        over.take("hadr");
        designs.extend(design(name.to_string(), lay::lay(&file, over), &order, &lines, problems));
    }
    designs
}

/// Tells of a file that is no scenario; a missing version is only a mistake.
fn known_language<'t>(mut tree: Node<'t>, problems: &mut Problems) -> Option<Node<'t>> {
    let start = Place { end: 1, ..Place::default() };
    if !matches!(tree.kind, Kind::Map(_)) {
        let help = "a scenario begins with `hadr: 1`, and then says what runs: `services:`";
        problems.error(start, "this is not a scenario", help);
        return None;
    }
    let version = tree.take("hadr");
    let place = version.as_ref().map_or(start, |version| version.value.place);
    if version.is_none_or(|version| version.value.text() != Some("1")) {
        problems.error(place, "the version of the language is missing or unknown", "write `hadr: 1`");
    }
    tree.put(Entry::new("hadr", place, Node::new(place, Kind::Number("1".into()))));
    Some(tree)
}

/// Warns of names that a variant adds and that look like slips of names in the file.
fn newcomers(file: &Node<'_>, variant: &Node<'_>, problems: &mut Problems) {
    for section in variant.entries().iter().filter(|section| !section.value.whole) {
        let Some(known) = file.get(&section.name) else { continue };
        let new = section.value.entries().iter().filter(|entry| known.get(&entry.name).is_none());
        for Entry { name, place, .. } in new {
            // `web2` is no slip of `web1`.
            let letters = |name: &str| name.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
            let known = known.entries().iter().map(|entry| &*entry.name);
            let names = known.filter(|known| letters(known) != letters(name));
            if let Some(meant) = nearest(name, names) {
                let help = format!("did you mean {}?", quote(meant));
                problems.push(Severity::Warning, *place, format!("{} is new", quote(name)), help);
            }
        }
    }
}

fn design(
    name: String,
    mut tree: Node<'_>,
    order: &FileOrder,
    lines: &Lines<'_>,
    problems: &mut Problems,
) -> Option<Design> {
    tree.entries_mut().iter_mut().for_each(|section| lay::resolve_likes(&mut section.value, problems));
    tree.get_mut("services").into_iter().for_each(|services| lay::spread(&mut services.value));
    lay::imply(&mut tree);
    super::profile::apply(&mut tree);
    let order = order.extended(&tree);
    let notes = finish(&mut tree, shape::file(), problems);
    // What is missing has been told.
    let scenario = |tree: &Node| {
        let mut scenario: Scenario = tree.read().ok()?;
        scenario.order = order.clone();
        for (name, service) in &mut scenario.services {
            service.runs_on = service.host_pools.first().cloned();
            service.health_check_is_stated = notes.places.contains_key(&format!("services.{name}.health_check"));
        }
        Some(scenario)
    };
    let guesses = guesses(&tree).iter().filter_map(scenario).collect();
    let scenario = scenario(&tree)?;
    check(&scenario, &notes, problems);
    let Notes { places, mut assumed, .. } = notes;
    // The default for `overload` is an assumption only where there is a capacity to exceed.
    for (name, service) in &scenario.services {
        let is_limited = service.capacity_each.as_ref().is_some_and(|capacity| !capacity.unit.starts_with("instance"));
        if is_limited && !places.contains_key(&format!("services.{name}.overload")) {
            let path = format!("services.{}.overload", name.split('@').next().unwrap_or(name));
            let source = "servers above their capacity still serve everyone; see `refuse` and `crash`".into();
            assumed.insert(
                path.clone(),
                Assumption { path, value: "serve".into(), source, assumed: true, decides: false },
            );
        }
    }
    let lines = places.into_iter().map(|(path, place)| (path, lines.line(place.start as usize))).collect();
    Some(Design { name, scenario, assumed: assumed.into_values().collect(), lines, guesses, among: 1 })
}
