//! Parses YAML 1.2 into a tree with source positions, within the limits on size and depth.

use super::limits::{DEPTH, VALUES};
use super::problem::{File, Problems, SourceRange};
use super::tree::{Entry, Node, NodeKind, sorted};
use granit_parser::{ErrorKind, Event, Parser, ScalarStyle, ScanError, Span, StrInput};
use hadr_core::spelling::FirstSpellings;
use hadr_core::value::WorkWindow;
use std::borrow::Cow;
use std::collections::HashMap;

/// Parses a text with at most one document. Reports a syntax error or a second document, and returns `None`.
pub fn read<'t>(file: File, text: &'t str, problems: &mut Problems) -> Option<Node<'t>> {
    let mut documents = documents(file, text, problems)?;
    if let Some(second) = documents.get(1) {
        problems.error(second.place, "a second document begins", "one file holds one design; `what_if` holds variants");
        return None;
    }
    Some(documents.pop().unwrap_or(Node::new(SourceRange::default(), NodeKind::Null)))
}

/// Parses all documents of a text, and leaves out the empty ones. Reports a syntax error, and returns `None` for it.
pub fn documents<'t>(file: File, text: &'t str, problems: &mut Problems) -> Option<Vec<Node<'t>>> {
    // The parser takes a null character for the end of the text, and would drop the rest.
    if let Some(at) = text.find('\0') {
        let place = SourceRange { file, start: at as u32, end: at as u32 + 1 };
        problems.error(place, "the file contains a null character", "save it as text in UTF-8");
        return None;
    }
    TreeBuilder {
        file,
        text,
        events: parser(text),
        anchors: HashMap::new(),
        spellings: FirstSpellings::default(),
        values: 0,
        problems,
    }
    .documents()
}

fn parser(text: &str) -> Parser<'_, StrInput<'_>> {
    let mut options = granit_parser::Options::default();
    options.flow_nesting_limit = DEPTH;
    options.block_nesting_limit = DEPTH;
    Parser::new_from_str_with_options(text, options)
}

/// Returns the error for a bracket that opens above the line of an `error`, and is never closed. The parser takes the
/// lines after such a bracket for its content, and so stumbles only in one of them.
fn unclosed_bracket(text: &str, error: &ScanError) -> Option<ScanError> {
    if matches!(error.kind(), ErrorKind::UnclosedFlowCollection { .. }) {
        return None;
    }
    let end_of_previous_line = text.get(..error.marker().byte_offset()?)?.rfind(['\n', '\r'])?;
    let earlier = parser(&text[..end_of_previous_line]).find_map(Result::err)?;
    let ErrorKind::UnclosedFlowCollection { open, .. } = earlier.kind() else { return None };
    let close = if *open == '{' { '}' } else { ']' };
    let rest = text.get(earlier.marker().byte_offset()?..)?;
    let is_unclosed = rest.matches(*open).count() > rest.matches(close).count();
    is_unclosed.then_some(earlier)
}

/// Builds trees from the events of the YAML parser. Its methods return `None` once they have reported an error.
struct TreeBuilder<'t, 'p> {
    file: File,
    text: &'t str,
    events: Parser<'t, StrInput<'t>>,
    anchors: HashMap<usize, Node<'t>>,
    /// The first spelling of each non-ASCII text, so that equivalent spellings of a name become equal.
    spellings: FirstSpellings,
    /// The values so far, including the copies for anchors and aliases.
    values: usize,
    problems: &'p mut Problems,
}

impl<'t> TreeBuilder<'t, '_> {
    fn documents(&mut self) -> Option<Vec<Node<'t>>> {
        let mut documents = Vec::new();
        loop {
            match self.next()? {
                (Event::StreamStart { .. } | Event::DocumentStart { .. } | Event::DocumentEnd { .. }, _) => {}
                (Event::StreamEnd { .. }, _) => return Some(documents),
                (event, place) => {
                    let document = self.node(event, place)?;
                    if document.kind != NodeKind::Null {
                        documents.push(document);
                    }
                }
            }
        }
    }

    /// Returns the next event other than a comment, with its source position.
    fn next(&mut self) -> Option<(Event<'t>, SourceRange)> {
        loop {
            match self.events.next_event()? {
                Ok((Event::Comment { .. }, _)) => {}
                Ok((Event::Scalar { value: text, style, anchor_id: anchor, tag, .. }, span)) if !text.is_ascii() => {
                    let first = self.spellings.apply(text);
                    return Some((Event::new_scalar(first, style, anchor, tag), self.place(&span)));
                }
                Ok((event, span)) => return Some((event, self.place(&span))),
                Err(error) => return self.syntax_error(&error),
            }
        }
    }

    fn place(&self, span: &Span) -> SourceRange {
        let range = span.byte_range().unwrap_or_default();
        SourceRange { file: self.file, start: range.start as u32, end: range.end as u32 }
    }

    fn fail<T>(&mut self, place: SourceRange, message: &str, help: &str) -> Option<T> {
        self.problems.error(place, message, help);
        None
    }

    fn syntax_error<T>(&mut self, error: &ScanError) -> Option<T> {
        let bracket = unclosed_bracket(self.text, error);
        let error = bracket.as_ref().unwrap_or(error);
        let start = error.marker().byte_offset().unwrap_or_default() as u32;
        let place = SourceRange { file: self.file, start, end: start + 1 };
        let info = error.info();
        // A message such as "while parsing a block, expected a key" is cut down to its second part.
        let reason =
            info.strip_prefix("while ").and_then(|info| info.split_once(", ")).map_or(&*info, |(_, reason)| reason);
        self.fail(place, &format!("invalid syntax: {reason}"), syntax_help(self.text, reason))
    }

    /// Builds the value that begins with this event.
    fn node(&mut self, event: Event<'t>, place: SourceRange) -> Option<Node<'t>> {
        self.count(1, place)?;
        let (kind, anchor, tag) = match event {
            Event::Scalar { value: text, style, anchor_id: anchor, tag, .. } => (scalar(text, style), anchor, tag),
            Event::SequenceStart { anchor_id: anchor, tag, .. } => (self.list()?, anchor, tag),
            Event::MappingStart { anchor_id: anchor, tag, .. } => (self.map()?, anchor, tag),
            Event::Alias { anchor_id: anchor, .. } => {
                let Some(node) = self.anchors.get(&anchor).cloned() else {
                    return self.fail(place, "this alias refers to itself", "write the value out");
                };
                self.count(node.size(), place)?;
                return Some(node);
            }
            _ => (NodeKind::Null, 0, None),
        };
        if tag.is_some() {
            return self.fail(place, "YAML tags are not supported", "write the value without `!`");
        }
        let node = Node::new(place, kind);
        // The parser numbers the anchors from 1.
        if anchor > 0 {
            // Aliases within aliases could nest without end.
            if node.depth() > DEPTH {
                return self.fail(place, "this value is nested too deeply", TOO_DEEP);
            }
            self.count(node.size(), place)?;
            self.anchors.insert(anchor, node.clone());
        }
        Some(node)
    }

    /// Adds to the number of values, and fails beyond the limit.
    fn count(&mut self, values: usize, place: SourceRange) -> Option<()> {
        self.values += values;
        if self.values <= VALUES {
            return Some(());
        }
        self.fail(
            place,
            "the file has more than 500,000 values, aliases included",
            "use `instances` and `in_each` for repetition",
        )
    }

    fn list(&mut self) -> Option<NodeKind<'t>> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd { .. }, _) => return Some(NodeKind::List(items)),
                (event, place) => items.push(self.node(event, place)?),
            }
        }
    }

    /// Builds an object from the events up to its end, and applies its merge keys.
    fn map(&mut self) -> Option<NodeKind<'t>> {
        let mut entries = Vec::new();
        let mut merged = Vec::new();
        loop {
            let (name, place) = match self.next()? {
                (Event::MappingEnd { .. }, _) => break,
                (Event::Scalar { value: name, .. }, place) => (name, place),
                (_, place) => return self.fail(place, "a key cannot be a list or an object", "write `name: value`"),
            };
            let (event, at) = self.next()?;
            let value = self.node(event, at)?;
            if name == "<<" {
                merged.extend(self.merged(value));
                continue;
            }
            // A key without a value may be the rest of the previous value.
            let mut is_rejoined = false;
            if value.kind == NodeKind::Null
                && let Some(previous) = entries.last_mut()
            {
                is_rejoined = self.rejoin(previous, place);
            }
            if !is_rejoined {
                entries.push(Entry::new(name, place, value));
            }
        }
        let mut entries = sorted(entries, self.problems);
        // The sort is stable, so the object's own entry for a key comes first and is kept, or else the first merged
        // entry.
        entries.append(&mut merged);
        entries.sort_by(|a, b| a.name.cmp(&b.name));
        entries.dedup_by(|second, first| second.name == first.name);
        Some(NodeKind::Map(entries))
    }

    /// Returns the entries that a merge key adds: those of an object, or of a list of objects.
    fn merged(&mut self, value: Node<'t>) -> Vec<Entry<'t>> {
        match value.kind {
            NodeKind::Map(entries) => entries,
            NodeKind::List(items) => items.into_iter().flat_map(|item| self.merged(item)).collect(),
            _ => {
                let help = "write `<<: *ANCHOR`, or `like: NAME`";
                self.fail(value.place, "`<<` merges only objects", help).unwrap_or_default()
            }
        }
    }

    /// Appends a key to the value before it if YAML has split one value at a comma, and returns whether it did. YAML
    /// takes the `000` of `{count: 5,000}` for a key, and likewise the second day of `{at: Tue,Thu 22:00}`.
    fn rejoin(&self, Entry { name, value, .. }: &mut Entry<'t>, key: SourceRange) -> bool {
        // The last byte of the value, the bytes between, and the first byte of the key.
        let joint = self.text.as_bytes().get((value.place.end as usize).saturating_sub(1)..=key.start as usize);
        let whole = self.text.get(value.place.start as usize..key.end as usize);
        let Some(whole) = whole else { return false };
        let takes_days = ["at", "failback_at", "hours"].contains(&&**name) && whole.len() <= 100;
        let is_day_list =
            takes_days && whole.contains(',') && !whole.contains(['\n', '\r']) && WorkWindow::begins_with(whole);
        let is_split_number = matches!(joint, Some([b'0'..=b'9', b',', b'0'..=b'9']));
        if !is_day_list && !is_split_number {
            return false;
        }
        value.kind = NodeKind::Text(whole.into());
        value.place.end = key.end;
        true
    }
}

const TOO_DEEP: &str = "lists and objects can be nested 64 levels deep";

/// Help for syntax errors, by a word in the parser's message. The first match applies.
const HELP: [(&str, &str); 9] = [
    ("recursion", TOO_DEEP),
    ("tab", "indent with spaces"),
    ("mapping values", "quote text that contains `: `, or check the indentation"),
    ("','", "a comma or a bracket may be missing before this"),
    ("bracket", "check that each bracket is closed"),
    ("quote", "add the closing quote"),
    ("anchor", "define the anchor first, or quote text that begins with `*` or `&`"),
    ("unexpected character", "quote text that begins with a special character"),
    ("", "check the indentation, and that a space follows each `:`"),
];

/// Returns help for the syntax error for which the parser gives this reason.
pub fn syntax_help(text: &str, reason: &str) -> &'static str {
    if let Some(help) = paste_help(text) {
        return help;
    }
    HELP.iter().find(|(word, _)| reason.contains(word)).map_or("", |(_, help)| help)
}

/// Returns help if a text has the marks of copying from a web page or a chat.
pub fn paste_help(text: &str) -> Option<&'static str> {
    if text.split(['\n', '\r']).any(|line| line.starts_with("```")) {
        return Some("remove the lines of the Markdown code fence");
    }
    let has_no_break_space = [":\u{a0}", "\n\u{a0}", "-\u{a0}"].iter().any(|space| text.contains(space));
    has_no_break_space.then_some("the file has no-break spaces (U+00A0): replace them with ordinary ones")
}

/// Classifies a scalar. Only an unquoted one can be null, a boolean or a number.
fn scalar(text: Cow<'_, str>, style: ScalarStyle) -> NodeKind<'_> {
    if !matches!(style, ScalarStyle::Plain { .. }) {
        return NodeKind::Text(text);
    }
    match &*text {
        "" | "~" | "null" => NodeKind::Null,
        "true" => NodeKind::Bool(true),
        "false" => NodeKind::Bool(false),
        // The last digit rules out `inf` and `nan`, which also parse as `f64`.
        number if number.parse::<f64>().is_ok() && number.ends_with(|c: char| c.is_ascii_digit()) => {
            NodeKind::Number(text)
        }
        _ => NodeKind::Text(text),
    }
}
