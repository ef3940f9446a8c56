//! Reads the imports of formatted Rust source: `use` declarations, and paths in code.

use crate::support::{read_text, rust_files};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::LazyLock;

/// The path of a file's module, which begins with the folder of its crate.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Module(Vec<String>);

impl Module {
    pub fn is_within(&self, path: &[&str]) -> bool {
        self.0.len() >= path.len() && self.0.iter().zip(path).all(|(segment, other)| segment == other)
    }

    pub fn contains(&self, other: &Self) -> bool {
        other.0.starts_with(&self.0)
    }
}

impl fmt::Display for Module {
    fn fmt(&self, to: &mut fmt::Formatter) -> fmt::Result {
        to.write_str(&self.0.join("::"))
    }
}

type Path = Vec<String>;

#[derive(Default)]
struct File {
    defined: BTreeSet<String>,
    /// What `use` brings into scope, by its name there. Submodules can import these too.
    named: BTreeMap<String, Path>,
    /// The modules that it imports with `*`.
    globs: Vec<Path>,
    /// Every path into the crate that it mentions.
    paths: Vec<Path>,
}

pub struct Graph {
    imports: BTreeSet<(Module, Module)>,
}

impl Graph {
    /// The graph of `src`, read once for all tests.
    pub fn of_sources() -> &'static Self {
        static GRAPH: LazyLock<Graph> = LazyLock::new(Graph::read_sources);
        &GRAPH
    }

    fn read_sources() -> Self {
        let mut sources = Vec::new();
        for file in rust_files("src") {
            let relative = file.strip_prefix("src").expect("a source file").with_extension("");
            let is_folder = |name: &str| ["mod", "lib", "main"].contains(&name);
            let names: Vec<_> =
                relative.iter().map(|name| name.to_string_lossy()).filter(|name| !is_folder(name)).collect();
            // The program shares its folder with the library, and its root only declares `cli`.
            if !file.ends_with("main.rs") {
                sources.push((names.join("::"), read_text(&file)));
            }
        }
        Self::new(sources.iter().map(|(module, text)| (module.as_str(), text.as_str())))
    }

    pub fn new<'s>(sources: impl IntoIterator<Item = (&'s str, &'s str)>) -> Self {
        let sources: BTreeMap<Path, &str> =
            sources.into_iter().map(|(module, text)| (segments(module), text)).collect();
        let files: BTreeMap<&[String], File> =
            sources.iter().map(|(module, text)| (&module[..], read(module, &code(text), &sources))).collect();
        let mut imports = BTreeSet::new();
        for (module, file) in &files {
            for path in &file.paths {
                let home = home(path, &files, 0).or_else(|| module_of(path, &files)).expect("a crate has a root");
                if home != *module {
                    imports.insert((Module(module.to_vec()), Module(home.to_vec())));
                }
            }
        }
        Self { imports }
    }

    /// Pairs of the importing and the defining file.
    pub fn imports(&self) -> impl Iterator<Item = (&Module, &Module)> {
        self.imports.iter().map(|(from, to)| (from, to))
    }
}

fn segments(path: &str) -> Path {
    path.split("::").map(|segment| segment.trim().to_owned()).collect()
}

/// A file without its comments and its inline unit tests.
fn code(text: &str) -> String {
    let mut lines = Vec::new();
    for line in text.lines() {
        if line.contains("mod ") && line.ends_with('{') && lines.last() == Some(&"#[cfg(test)]") {
            break;
        }
        lines.extend(line.split("//").next());
    }
    lines.join("\n")
}

fn read(module: &[String], code: &str, sources: &BTreeMap<Path, &str>) -> File {
    let mut file = File::default();
    let mut rest = String::new();
    let mut lines = code.lines();
    while let Some(line) = lines.next() {
        let item = without_visibility(line.trim_start());
        let Some(start) = item.strip_prefix("use ") else {
            if !line.starts_with(' ') {
                file.defined.extend(defined_name(item));
            }
            rest += item;
            rest += "\n";
            continue;
        };
        let mut tree = start.to_owned();
        while !tree.contains(';') {
            tree += lines.next().expect("a `use` ends");
        }
        for leaf in leaves("", tree.trim_end().trim_end_matches(';')) {
            let (path, alias) = leaf.split_once(" as ").map_or((&*leaf, None), |(path, alias)| (path, Some(alias)));
            let Some(mut path) = absolute(module, path, sources) else { continue };
            if path.pop_if(|last| last == "*").is_some() {
                file.globs.push(path.clone());
            } else {
                path.pop_if(|last| last == "self");
                let name = alias.unwrap_or(&path[path.len() - 1]).to_owned();
                file.named.insert(name, path.clone());
            }
            file.paths.push(path);
        }
    }
    for word in rest.split(|letter: char| !letter.is_alphanumeric() && !"_:".contains(letter)) {
        let Some((first, tail)) = word.split_once("::") else { continue };
        let imported = file.named.get(first).map(|start| [start.clone(), segments(tail)].concat());
        file.paths.extend(imported.or_else(|| absolute(module, word, sources)));
    }
    file
}

fn without_visibility(item: &str) -> &str {
    let restricted = item.strip_prefix("pub(").and_then(|rest| rest.split_once(") "));
    restricted.map(|(_, rest)| rest).or(item.strip_prefix("pub ")).unwrap_or(item)
}

fn defined_name(item: &str) -> Option<String> {
    let keywords = ["const fn ", "fn ", "struct ", "enum ", "trait ", "type ", "const ", "static "];
    let rest = keywords.iter().find_map(|keyword| item.strip_prefix(keyword))?;
    rest.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().map(String::from)
}

/// The paths of a `use` tree: `a::b` and `a::c` for `a::{b, c}`.
fn leaves(prefix: &str, tree: &str) -> Vec<String> {
    let tree = tree.trim();
    let Some((head, group)) = tree.split_once('{') else { return vec![format!("{prefix}{tree}")] };
    let mut depth = 0;
    let is_separator = |letter| {
        depth += i32::from(letter == '{') - i32::from(letter == '}');
        letter == ',' && depth == 0
    };
    let branches = group.strip_suffix('}').expect("a group ends").split(is_separator);
    let branches = branches.filter(|branch| !branch.trim().is_empty());
    branches.flat_map(|branch| leaves(&format!("{prefix}{head}"), branch)).collect()
}

/// A path from the folder of the crate, or none if it leads into another crate.
fn absolute(module: &[String], path: &str, sources: &BTreeMap<Path, &str>) -> Option<Path> {
    let path = segments(path);
    let ups = path.iter().take_while(|segment| *segment == "super").count();
    match &*path[0] {
        "crate" => Some([&module[..1], &path[1..]].concat()),
        "self" => Some([module, &path[1..]].concat()),
        "super" => Some([&module[..module.len() - ups], &path[ups..]].concat()),
        _ => sources.contains_key(&[module, &path[..1]].concat()).then(|| [module, &path].concat()),
    }
}

/// The innermost file on a path.
fn module_of<'f>(path: &[String], files: &BTreeMap<&'f [String], File>) -> Option<&'f [String]> {
    (1..=path.len()).rev().find_map(|length| files.get_key_value(&path[..length]).map(|(module, _)| *module))
}

/// The file that defines what a path names. None for what a macro defines.
fn home<'f>(path: &[String], files: &BTreeMap<&'f [String], File>, depth: usize) -> Option<&'f [String]> {
    // Globs of a module and its parent can lead to each other.
    const MAX_RE_EXPORTS: usize = 6;
    if depth > MAX_RE_EXPORTS {
        return None;
    }
    let module = module_of(path, files)?;
    let file = &files[module];
    let rest = &path[module.len()..];
    let Some(name) = rest.first().filter(|name| !file.defined.contains(*name)) else { return Some(module) };
    if let Some(target) = file.named.get(name) {
        return home(&[target, &rest[1..]].concat(), files, depth + 1).or_else(|| module_of(target, files));
    }
    file.globs.iter().find_map(|glob| home(&[glob, rest].concat(), files, depth + 1))
}
