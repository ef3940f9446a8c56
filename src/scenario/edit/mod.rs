//! Changes single values in the text of a scenario, and keeps its comments and layout.
//!
//! Each edit of a [`Source`] parses the text, finds the bytes of the value, and returns a new text. YAML can share a
//! value through an anchor and an *alias* (`*name`), or a *merge key* (`<<`). A shared value is *written out* before it
//! is changed, so that the edit affects only one path. A list or an object is in *flow* style if it has brackets, and
//! in *block* style if it is laid out by indentation.
//!
//! May use `syntax`, `model`, `grammar`, `expand`, `unused`, `design` and `read`.

pub mod difference;
mod heirs;
mod line;
mod setting;
mod unmark;
mod written;

pub use line::Line;
pub(crate) use setting::long_form;

use super::read::{Document, is_json, read};
use crate::syntax::draft::scalar;
use crate::syntax::json;
use crate::syntax::problem::Problems;
use granit_parser::StructureStyle;
use std::ops::Range;
use written::{Descent, Form, Written, WrittenEntry};

/// The characters that end a line.
const BREAKS: [char; 2] = ['\n', '\r'];

/// The YAML text of a valid scenario. An edit returns `None` if the text has another shape than its path implies.
#[derive(Clone, PartialEq)]
pub struct Source {
    text: String,
}

impl Source {
    /// Wraps the text of the file `name`. A JSON file has its comments converted, which makes it valid YAML.
    pub fn new(name: &str, text: &str) -> Self {
        Self { text: if is_json(name, text) { json::with_yaml_comments(text) } else { text.into() } }
    }

    pub fn into_text(self) -> String {
        self.text
    }

    /// Reads and checks the text as a scenario.
    pub fn read(&self) -> Result<Document, Problems> {
        read("fitted.yaml", self.text.as_bytes())
    }

    /// Returns the value at a path as it is written, on one line. It may come from an alias or a merge key.
    pub fn value(&self, path: &[&str]) -> Option<String> {
        let root = self.parse()?;
        let found = root.resolve(path)?;
        if found.form == Form::Null { None } else { Some(found.on_one_line(&self.text)) }
    }

    /// Returns the names at a path: the keys of an object, the items of a list, or a single text.
    pub fn names(&self, path: &[&str]) -> Vec<String> {
        let Some(root) = self.parse() else { return Vec::new() };
        let Some(found) = root.resolve(path) else { return Vec::new() };
        match found.text() {
            Some(name) => vec![name.to_owned()],
            None => found.entries().filter_map(|entry| entry.key.text()).map(String::from).collect(),
        }
    }

    /// Sets the value at a path, and adds the keys that are missing. `value` is YAML on one line.
    ///
    /// An object on the way that comes from an alias or a merge key is copied first, so that it keeps its other keys.
    pub fn with(&self, path: &[&str], value: &str) -> Option<Self> {
        let root = self.parse()?;
        let Descent { key, value: found, rest } = root.descend(path);
        let Some((missing_key, keys_below)) = rest.split_first() else {
            // The whole path exists.
            return Some(self.replace_value(key?, found, value));
        };
        // `found` is the last value on the path that exists, and does not state `missing_key`.
        match &found.form {
            Form::Null => Some(self.replace_value(key?, found, &nest(rest, value))),
            Form::Alias(_) => {
                // Replace the alias with a value that can be edited, and try again.
                let shared = root.follow(found)?;
                let unshared = match shared.form {
                    Form::Object(_) => format!("{{<<: {}}}", found.on_one_line(&self.text)),
                    _ => shared.on_one_line(&self.text),
                };
                self.replace_value(key?, found, &unshared).with(path, value)
            }
            Form::Object(_) => match root.lookup(found, missing_key) {
                // A merge key supplies an object on the way. Copy that object, and try again.
                Some(merged) if !keys_below.is_empty() => {
                    self.append_entry(found, missing_key, &merged.on_one_line(&self.text)).with(path, value)
                }
                _ => Some(self.append_entry(found, missing_key, &nest(keys_below, value))),
            },
            Form::Scalar(_) | Form::List(_) => None,
        }
    }

    /// Adds a name to the list or the object at a path. `value` is YAML on one line, and is written only in an object.
    pub fn with_name(&self, path: &[&str], name: &str, value: &str) -> Option<Self> {
        let source = self.with_unshared(path)?;
        let root = source.parse()?;
        if let Some(found) = root.resolve(path) {
            match &found.form {
                Form::List(_) => return Some(source.append(found, &scalar(name))),
                // A single name becomes a list of two.
                Form::Scalar(other) => return source.with(path, &format!("[{}, {}]", scalar(other), scalar(name))),
                Form::Null | Form::Alias(_) | Form::Object(_) => {}
            }
        }
        source.with(&[path, &[name]].concat(), value)
    }

    /// Removes a name from the list or the object at a path, together with its value.
    pub fn without_name(&self, path: &[&str], name: &str) -> Option<Self> {
        let source = self.with_unshared(path)?;
        let root = source.parse()?;
        let owner = root.resolve(path)?;
        if owner.text() == Some(name) {
            return source.with(path, "[]");
        }
        let entries: Vec<WrittenEntry<'_>> = owner.entries().collect();
        let index = entries.iter().position(|entry| entry.key.text() == Some(name))?;
        if entries.len() == 1 {
            let empty = if matches!(owner.form, Form::List(_)) { "[]" } else { "{}" };
            return source.with(path, empty);
        }
        let start = entries[index].key.range.start;
        let end = entries[index].value.range.end;
        let removed = match owner.form {
            Form::List(StructureStyle::Block) => {
                let dash = source.text[..start].rfind('-')?;
                source.whole_lines(dash..end)
            }
            Form::Object(StructureStyle::Block) => source.whole_lines(start..end),
            // In flow style, the first entry is removed with the comma after it, and any other with the comma
            // before it.
            _ if index == 0 => start..entries[1].key.range.start,
            _ => entries[index - 1].value.range.end..end,
        };
        Some(source.replace_keeping_comments(removed, owner, "", source.indent(start)))
    }

    /// Writes out every alias that an edit at a path would change, so that the alias keeps its old value.
    pub fn with_aliases_written_out(&self, path: &[&str]) -> Self {
        let Some(root) = self.parse() else { return self.clone() };
        // The edit changes each object on the way to the path, and replaces everything within the value at the path.
        let mut anchors = Vec::new();
        for depth in 0..path.len() {
            anchors.extend(root.descend(&path[..depth]).value.anchor);
        }
        if let Descent { value: replaced, rest: [], .. } = root.descend(path) {
            anchors.extend(replaced.descendants().into_iter().filter_map(|value| value.anchor));
        }
        // The aliases are replaced from the end of the text, so that the ranges of the earlier ones stay valid.
        let mut source = self.clone();
        for alias in root.descendants().into_iter().rev() {
            if let Form::Alias(anchor) = alias.form
                && anchors.contains(&anchor)
                && let Some(shared) = root.follow(alias)
            {
                source.text.replace_range(alias.range.clone(), &shared.on_one_line(&self.text));
            }
        }
        // A copy may hold further aliases.
        if source == *self { source } else { source.with_aliases_written_out(path) }
    }

    /// Begins the comments beside a key and its value with `was VALUE:`, so that they stay true when the value is
    /// replaced.
    pub fn with_old_value_in_comments(&self, path: &[&str]) -> Self {
        let mut source = self.clone();
        let Some(root) = self.parse() else { return source };
        let Descent { key: Some(key), value: found, rest: [] } = root.descend(path) else { return source };
        let Some(old) = self.value(path) else { return source };
        // A comment may follow the key, or a value on one line. The later offset comes first, so that an insertion
        // does not move the other.
        let is_on_one_line = !self.text[found.range.clone()].contains(BREAKS);
        let ends = if is_on_one_line { vec![found.range.end, key.range.end] } else { vec![key.range.end] };
        for end in ends {
            if let Some(comment) = self.text[end..].trim_start_matches([' ', '\t', ',', ':']).strip_prefix('#') {
                let comment_start = self.text.len() - comment.len();
                source.text.insert_str(comment_start, &format!(" was {old}:"));
            }
        }
        source
    }

    /// Renames the key at a path, if it exists and holds a single value. A key that comes from a merge key is set to
    /// null instead.
    pub fn with_scalar_renamed(&self, path: &[&str], name: &str) -> Option<Self> {
        let root = self.parse()?;
        if root.resolve(path).and_then(Written::text).is_none() {
            return Some(self.clone());
        }
        match root.descend(path) {
            // Renaming the key may uncover one of the same name that a merge key adds.
            Descent { key: Some(key), rest: [], .. } => {
                self.splice(key.range.clone(), name).with_scalar_renamed(path, name)
            }
            _ => self.with(path, "null"),
        }
    }

    /// Adds an item to `sources`, or replaces the one that begins with `topic`.
    pub fn with_source(&self, topic: &str, text: &str) -> Option<Self> {
        let source = self.with_aliases_written_out(&["sources"]).with_unshared(&["sources"])?;
        let root = source.parse()?;
        let item = scalar(text);
        let Descent { value: found, rest, .. } = root.descend(&["sources"]);
        let is_missing = !rest.is_empty();
        let is_on_topic = |citation: &&Written| citation.text().is_some_and(|text| text.starts_with(topic));
        match &found.form {
            // The file has no `sources`, so `found` is its root.
            Form::Object(StructureStyle::Block) if is_missing => {
                let indent = " ".repeat(source.column(root.range.start));
                Some(source.append(found, &format!("sources:{}{indent}  - {item}", source.line_break())))
            }
            Form::List(_) => Some(match found.children.iter().find(is_on_topic) {
                Some(earlier) => source.splice(earlier.range.clone(), &item),
                None => source.append(found, &item),
            }),
            Form::Scalar(other) if !other.starts_with(topic) => {
                source.with(&["sources"], &format!("[{}, {item}]", scalar(other)))
            }
            _ => source.with(&["sources"], &format!("[{item}]")),
        }
    }

    /// Writes out the value at a path if it comes from an alias or a merge key, so that it can be changed alone.
    fn with_unshared(&self, path: &[&str]) -> Option<Self> {
        let root = self.parse()?;
        match root.resolve(path) {
            // The value is shared if it is not the node that is written at the path.
            Some(found) if !std::ptr::eq(found, root.descend(path).value) => {
                self.with(path, &found.on_one_line(&self.text))
            }
            _ => Some(self.clone()),
        }
    }

    /// Replaces the value of a key with `text`, and keeps the comments around it.
    fn replace_value(&self, key: &Written, value: &Written, text: &str) -> Self {
        let after_key = &self.text[key.range.end..];
        // In flow style, a key may be written without a colon and a value.
        let Some(after_colon) = after_key.trim_start().strip_prefix(':') else {
            return self.insert(key.range.end, &format!(": {text}"));
        };
        let colon_end = self.text.len() - after_colon.len();
        let mut end = value.range.end.max(colon_end);
        // If the old value has several lines, a comment on its last line is about that line. The comment is included in
        // the range, so that it moves with that line.
        let has_several_lines = self.text[value.range.clone()].contains(BREAKS);
        if has_several_lines && is_comment(self.rest_of_line(end)) {
            end += self.rest_of_line(end).len();
        }
        let comment_indent = self.indent(key.range.start) + 2;
        // If the old value begins on the line of its key, the text between the colon and the value is kept.
        let gap = self.text.get(colon_end..value.range.start).unwrap_or_default();
        let begins_on_line_of_key = !gap.is_empty() && !gap.contains(BREAKS);
        if begins_on_line_of_key && !value.range.is_empty() {
            return self.replace_keeping_comments(value.range.start..end, value, text, comment_indent);
        }
        self.replace_keeping_comments(colon_end..end, value, &format!(" {text}"), comment_indent)
    }

    /// Replaces a range with `text`. The comments in the range move below the new text, each with the code that stood
    /// before it on its line. `within` is a value that contains the whole range.
    fn replace_keeping_comments(&self, range: Range<usize>, within: &Written, text: &str, indent: usize) -> Self {
        let scalars: Vec<&Written> = within.descendants().into_iter().filter(|value| value.text().is_some()).collect();
        let tail = self.rest_of_line(range.end);
        let mut replacement = format!("{text}{tail}");
        let mut line_start = range.start;
        for line in self.text[range.clone()].split(BREAKS) {
            let is_in_scalar = |at: usize| scalars.iter().any(|scalar| scalar.range.contains(&(line_start + at)));
            let has_comment = line.match_indices('#').any(|(at, _)| !is_in_scalar(at));
            if has_comment {
                let has_code = !is_comment(line);
                // A comment that directly follows the key stays on its line, if nothing else ends up there.
                let stays_on_line = line_start == range.start && !has_code && tail.trim().is_empty();
                if stays_on_line {
                    replacement += line;
                } else {
                    let mark = if has_code { "# " } else { "" };
                    replacement += &format!("{}{}{mark}{}", self.line_break(), " ".repeat(indent), line.trim());
                }
            }
            line_start += line.len() + 1;
        }
        self.splice(range.start..range.end + tail.len(), &replacement)
    }

    /// Adds the entry `key: value` at the end of an object.
    fn append_entry(&self, object: &Written, key: &str, value: &str) -> Self {
        self.append(object, &format!("{}: {value}", scalar(key)))
    }

    /// Adds `text` at the end of a collection, as an entry of an object or an item of a list.
    fn append(&self, collection: &Written, text: &str) -> Self {
        let Some(last) = collection.children.last() else {
            // An empty collection is `[]` or `{}`, so the text goes after the opening bracket.
            return self.insert(collection.range.start + 1, text);
        };
        if let Form::List(StructureStyle::Flow) | Form::Object(StructureStyle::Flow) = collection.form {
            return self.insert(last.range.end, &format!(", {text}"));
        }
        // In block style, the new line is aligned with the first key, or with the dash of the first item.
        let first_start = collection.children[0].range.start;
        let (column, dash) = match collection.form {
            Form::List(_) => (self.column(self.text[..first_start].rfind("- ").unwrap_or(first_start)), "- "),
            _ => (self.column(first_start), ""),
        };
        let end = self.end_of_inner_comments(last.range.end, column);
        self.insert(end, &format!("{}{}{dash}{text}", self.line_break(), " ".repeat(column)))
    }

    /// Returns the end of the line at the offset `at`, or of the comment lines after it that are indented beyond
    /// `column`.
    fn end_of_inner_comments(&self, at: usize, column: usize) -> usize {
        let mut end = at + self.rest_of_line(at).len();
        while let Some(below) = self.text[end..].strip_prefix(self.line_break()) {
            let start = self.text.len() - below.len();
            let line = self.rest_of_line(start);
            if !is_comment(line) || self.indent(start) <= column {
                break;
            }
            end = start + line.len();
        }
        end
    }

    /// Extends a range back to the end of the previous line, if nothing else is on its own lines.
    fn whole_lines(&self, range: Range<usize>) -> Range<usize> {
        let before = self.text[..range.start].trim_end_matches(' ').strip_suffix(self.line_break());
        match before {
            Some(before) if self.rest_of_line(range.end).trim().is_empty() => before.len()..range.end,
            _ => range,
        }
    }

    /// Returns the source with a range of bytes replaced by `text`.
    fn splice(&self, range: Range<usize>, text: &str) -> Self {
        Self { text: [&self.text[..range.start], text, &self.text[range.end..]].concat() }
    }

    /// Returns the source with `text` inserted at the offset `at`.
    fn insert(&self, at: usize, text: &str) -> Self {
        self.splice(at..at, text)
    }

    /// Returns the text from the offset `at` to the end of its line, without the line break.
    fn rest_of_line(&self, at: usize) -> &str {
        self.text[at..].split(BREAKS).next().unwrap_or_default()
    }

    /// Returns the number of characters before the offset `at` on its line.
    fn column(&self, at: usize) -> usize {
        self.text[..at].chars().rev().take_while(|c| !BREAKS.contains(c)).count()
    }

    /// Returns the number of spaces that begin the line at the offset `at`.
    fn indent(&self, at: usize) -> usize {
        let start = self.text[..at].rfind(BREAKS).map_or(0, |end| end + 1);
        self.text[start..].bytes().take_while(|byte| *byte == b' ').count()
    }

    /// Returns the line ending that the text uses.
    fn line_break(&self) -> &'static str {
        ["\r\n", "\n", "\r"].into_iter().find(|end| self.text.contains(end)).unwrap_or("\n")
    }

    fn parse(&self) -> Option<Written> {
        Written::parse(&self.text)
    }
}

/// Whether a line, or the rest of a line, holds only a comment.
fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with('#')
}

/// Wraps a value in one object for each key: `{a: {b: value}}`.
fn nest(keys: &[&str], value: &str) -> String {
    keys.iter().rfold(value.to_owned(), |inner, key| format!("{{{}: {inner}}}", scalar(key)))
}
