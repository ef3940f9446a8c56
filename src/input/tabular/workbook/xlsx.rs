//! What calamine does not tell of an `.xlsx` workbook: hidden rows and columns, rich text, and stale formulas.

use super::formatting::{CellStyle, Formatting, Position};
use super::problem::Problem;
use super::xml::{Archive, Node, attribute, find, walk};
use crate::tabular::flags::Run;
use quick_xml::events::BytesStart;
use std::collections::HashMap;
use std::rc::Rc;

pub(super) struct Package {
    /// The entry of each sheet, by its name.
    sheets: HashMap<String, String>,
    /// For each shared string: its runs, if it is rich text.
    strings: Vec<Option<Rc<[Run]>>>,
    is_stale: bool,
}

struct Relationship {
    id: String,
    kind: String,
    path: String,
}

impl Package {
    pub fn open(archive: &mut Archive) -> Result<Self, Problem> {
        let book = relationships(archive, "")?.into_iter().find(|link| link.kind.ends_with("/officeDocument"));
        let book = book.ok_or(Problem::Damaged)?.path;
        let paths: HashMap<_, _> =
            relationships(archive, &book)?.into_iter().map(|link| (link.id, link.path)).collect();
        let mut package = Self { sheets: HashMap::new(), strings: Vec::new(), is_stale: false };
        walk(archive, &book, &mut |node| {
            match node {
                Node::Open("sheet", tag) => {
                    let path = attribute(tag, "id").and_then(|id| paths.get(&id).cloned());
                    package.sheets.extend(attribute(tag, "name").zip(path));
                }
                Node::Open("calcPr", tag) => package.is_stale = is_set(tag, "fullCalcOnLoad"),
                _ => {}
            }
            Ok(())
        })?;
        let strings = format!("{}sharedStrings.xml", folder(&book));
        if find(archive, &strings).is_some() {
            let mut text = RichText::default();
            walk(archive, &strings, &mut |node| {
                match node {
                    Node::Close("si") => package.strings.push(text.take()),
                    node => text.visit(&node),
                }
                Ok(())
            })?;
        }
        Ok(package)
    }

    /// The fonts and number formats of whole cells, and which formulas have no value, are left to calamine.
    pub fn formatting(&self, archive: &mut Archive, sheet: &str) -> Result<Formatting, Problem> {
        let mut formatting = Formatting { is_stale: self.is_stale, ..Formatting::default() };
        let mut at: Position = (0, 0);
        let mut text = RichText::default();
        let mut is_shared = false;
        let mut shared = None;
        // A custom view keeps a filter that is not applied.
        let mut is_in_view = false;
        let path = self.sheets.get(sheet).ok_or(Problem::Damaged)?;
        // A range that is formatted as a table keeps its filter in a part of its own.
        let links = relationships(archive, path).unwrap_or_default();
        for table in links.iter().filter(|link| link.kind.ends_with("/table")) {
            _ = walk(archive, &table.path, &mut |node| {
                formatting.is_filtered |= is_criterion(&node);
                Ok(())
            });
        }
        walk(archive, path, &mut |node| {
            match node {
                Node::Open("col", tag) if is_hidden(tag, "width") => {
                    let (first, last) = index(tag, "min").zip(index(tag, "max")).ok_or(Problem::Damaged)?;
                    formatting.hidden_columns.add(first, last);
                }
                Node::Open("row", tag) => {
                    at = (index(tag, "r").unwrap_or(at.0), 0);
                    if is_hidden(tag, "ht") {
                        formatting.hidden_rows.add(at.0, at.0);
                    }
                }
                Node::Open("customSheetViews", _) => is_in_view = true,
                Node::Close("customSheetViews") => is_in_view = false,
                node if is_criterion(&node) => formatting.is_filtered |= !is_in_view,
                Node::Close("row") => at.0 = at.0.saturating_add(1),
                Node::Open("c", tag) => {
                    at = attribute(tag, "r").and_then(|name| position(&name)).unwrap_or(at);
                    is_shared = attribute(tag, "t").is_some_and(|kind| kind == "s");
                }
                Node::Open("f", _) => _ = formatting.formulas.insert(at),
                Node::Text(number) if is_shared => shared = number.trim().parse::<usize>().ok().or(shared),
                Node::Close("c") => {
                    let runs = shared.take().and_then(|index| self.strings.get(index)?.clone()).or(text.take());
                    if runs.is_some() {
                        formatting.cells.insert(at, CellStyle { runs, ..CellStyle::default() });
                    }
                    at.1 = at.1.saturating_add(1);
                }
                node => text.visit(&node),
            }
            Ok(())
        })?;
        Ok(formatting)
    }
}

/// Collects the runs of one string.
#[derive(Default)]
struct RichText {
    runs: Vec<Run>,
    open: Option<Run>,
    is_in_text: bool,
}

impl RichText {
    fn visit(&mut self, node: &Node) {
        match (node, &mut self.open) {
            (Node::Open("r", _), _) => self.open = Some(Run::default()),
            (Node::Close("r"), _) => self.runs.extend(self.open.take()),
            (Node::Open("t", _), _) => self.is_in_text = true,
            (Node::Close("t"), _) => self.is_in_text = false,
            // The properties of a run replace the whole font of the cell.
            (Node::Open("rPr", _), Some(run)) => run.is_struck = Some(false),
            (Node::Open("strike", tag), Some(run)) => {
                run.is_struck = Some(attribute(tag, "val").is_none() || is_set(tag, "val"));
            }
            (Node::Open("vertAlign", tag), Some(run)) => {
                run.is_raised = attribute(tag, "val").is_some_and(|value| value == "superscript");
            }
            (Node::Text(text), Some(run)) if self.is_in_text => run.text += text,
            _ => {}
        }
    }

    fn take(&mut self) -> Option<Rc<[Run]>> {
        (!self.runs.is_empty()).then(|| std::mem::take(&mut self.runs).into())
    }
}

/// Those of an entry, or of the package if `path` is empty.
fn relationships(archive: &mut Archive, path: &str) -> Result<Vec<Relationship>, Problem> {
    let folder = folder(path);
    let mut all = Vec::new();
    walk(archive, &format!("{folder}_rels/{}.rels", &path[folder.len()..]), &mut |node| {
        if let Node::Open("Relationship", tag) = node {
            let [id, kind, target] = ["Id", "Type", "Target"].map(|name| attribute(tag, name).unwrap_or_default());
            all.push(Relationship { id, kind, path: resolve(folder, &target) });
        }
        Ok(())
    })?;
    Ok(all)
}

/// The entry that the target of a relationship names, which is relative to a folder unless it begins with a slash.
fn resolve(folder: &str, target: &str) -> String {
    let start = if target.starts_with('/') { "" } else { folder };
    let mut segments = Vec::new();
    for segment in start.split('/').chain(target.split('/')) {
        match segment {
            "" | "." => {}
            ".." => _ = segments.pop(),
            name => segments.push(name),
        }
    }
    segments.join("/")
}

/// Whether a part of a filter selects rows. A `filterColumn` without one only hides its button.
fn is_criterion(node: &Node) -> bool {
    const CRITERIA: [&str; 7] =
        ["filter", "dateGroupItem", "customFilter", "dynamicFilter", "top10", "colorFilter", "iconFilter"];
    match node {
        Node::Open("filters", tag) => is_set(tag, "blank"),
        Node::Open(name, _) => CRITERIA.contains(name),
        _ => false,
    }
}

/// With its last slash.
fn folder(path: &str) -> &str {
    path.trim_end_matches(|c| c != '/')
}

fn is_set(tag: &BytesStart, name: &str) -> bool {
    attribute(tag, name).is_some_and(|value| value == "1" || value == "true")
}

fn is_hidden(tag: &BytesStart, size: &str) -> bool {
    is_set(tag, "hidden") || attribute(tag, size).is_some_and(|size| size.parse() == Ok(0.0_f64))
}

/// An attribute that counts from 1, counted from 0.
fn index(tag: &BytesStart, name: &str) -> Option<u32> {
    attribute(tag, name)?.parse::<u32>().ok()?.checked_sub(1)
}

/// Of a name such as `B7`.
fn position(name: &str) -> Option<Position> {
    let (letters, digits) = name.split_at(name.find(|c: char| !c.is_ascii_alphabetic())?);
    let mut column = 0_u32;
    for letter in letters.bytes() {
        column = column.checked_mul(26)?.checked_add(u32::from(letter.to_ascii_uppercase() - b'A') + 1)?;
    }
    Some((digits.parse::<u32>().ok()?.checked_sub(1)?, column.checked_sub(1)?))
}
