//! What is wrong with a file: each problem with its place and what to do, shown as compilers do.
//!
//! The output is bounded whatever the file: few problems, and of each line only what is near.

use crate::phrase::{plural, quote};
use annotate_snippets::{AnnotationKind, Level, Origin, Renderer, Snippet, normalize_untrusted_str};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fmt;

/// A range of bytes of a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    pub file: File,
    pub start: u32,
    pub end: u32,
}

impl Place {
    /// Of what no file says.
    pub const IMPLIED: Self = Self { file: File::Defaults, start: 0, end: 0 };
}

/// Which file a value stands in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum File {
    /// The one that is read.
    #[default]
    Own,
    /// `defaults.yaml`, compiled in.
    Defaults,
    /// `products.yaml`, compiled in.
    Products,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    Error,
    /// The scenario can be simulated all the same.
    Warning,
}

/// One thing that is wrong.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    pub place: Place,
    pub severity: Severity,
    pub message: String,
    /// What to do about it; may be empty.
    pub help: String,
}

/// All that is wrong with one file.
#[derive(Clone, Debug, Default)]
pub struct Problems {
    name: Box<str>,
    text: String,
    /// Sorted by place.
    list: BTreeSet<Problem>,
    /// Variants repeat the mistakes of a file: each is kept once.
    known: BTreeSet<(Place, String)>,
    /// The variant that is read.
    pub(super) variant: String,
    errors: usize,
}

/// How many problems are shown.
const SHOWN: usize = 50;
/// How many errors, and how many warnings, are kept.
const KEPT: usize = 1_000;
/// Longer lines, as in minified JSON, take too long to lay out, so only the position is shown.
const LONGEST_LINE: usize = 10_000;

impl Problems {
    pub(crate) fn of(name: &str) -> Self {
        Self { name: name.into(), ..Self::default() }
    }

    /// `help` says what to do; it may be empty.
    pub(super) fn error(&mut self, place: Place, message: impl Into<String>, help: impl Into<String>) {
        self.push(Severity::Error, place, message.into(), help.into());
    }

    pub(super) fn warn(&mut self, place: Place, message: impl Into<String>, help: impl Into<String>) {
        self.push(Severity::Warning, place, message.into(), help.into());
    }

    /// Adds a problem that spans from a byte of the attached text to the end of its line.
    pub(crate) fn on_line(&mut self, severity: Severity, start: usize, message: &str, help: &str) {
        let length = self.text.get(start..).and_then(|rest| rest.lines().next()).map_or(0, str::len);
        let place = Place { start: start as u32, end: (start + length) as u32, ..Place::default() };
        self.push(severity, place, message.into(), help.into());
    }

    pub(super) fn push(&mut self, severity: Severity, place: Place, message: String, help: String) {
        let count = if severity == Severity::Error { self.errors() } else { self.warnings() };
        if count >= KEPT || !self.known.insert((place, message.clone())) {
            return;
        }
        let variant = quote(&self.variant);
        let message = if self.variant.is_empty() { message } else { format!("{message}, in the variant {variant}") };
        let is_new = self.list.insert(Problem { place, severity, message, help });
        self.errors += usize::from(is_new && severity == Severity::Error);
    }

    /// Attaches the text that they are about.
    pub(crate) fn about(self, text: &str) -> Self {
        Self { text: text.to_owned(), ..self }
    }

    /// The problems, in the order of the file.
    pub fn iter(&self) -> impl Iterator<Item = &Problem> {
        self.list.iter()
    }

    /// Nobody reads so many, so no more time is spent on good advice.
    pub(super) fn are_many(&self) -> bool {
        self.list.len() > 4 * SHOWN
    }

    pub fn errors(&self) -> usize {
        self.errors
    }

    pub fn warnings(&self) -> usize {
        self.list.len() - self.errors()
    }

    /// As people read them, with or without colours.
    pub fn render(&self, color: bool) -> String {
        let renderer = if color { Renderer::styled() } else { Renderer::plain() };
        let lines = Lines::of(&self.text);
        let mut output = String::new();
        // Warnings must not crowd out the errors.
        let mut shown: Vec<&Problem> = self.iter().collect();
        shown.sort_by_key(|problem| problem.severity);
        shown.truncate(SHOWN);
        shown.sort();
        for Problem { place, severity, message, help } in shown {
            let (line, from, to) = lines.around(place.start as usize);
            let start = lines.floor((place.start as usize).min(to));
            let end = lines.floor((place.end as usize).clamp(start, to));
            let mark = AnnotationKind::Primary.span(start - from..end - from);
            let level = if *severity == Severity::Error { Level::ERROR } else { Level::WARNING };
            let excerpt = Snippet::source(&self.text[from..to]).line_start(line).path(&*self.name);
            let title = level.primary_title(message.as_str());
            let mut group = if to - from > LONGEST_LINE {
                let column = self.text[from..start].chars().count() + 1;
                title.element(Origin::path(&*self.name).line(line).char_column(column))
            } else {
                title.element(excerpt.annotation(mark))
            };
            if !help.is_empty() {
                group = group.element(Level::HELP.message(normalize_untrusted_str(help)));
            }
            output += &renderer.render(&[group]);
            output += "\n\n";
        }
        let hidden = self.list.len().saturating_sub(SHOWN);
        if hidden > 0 { output + &format!("and {}\n", plural(hidden, "more problem")) } else { output }
    }

    /// A list of objects, for other programs.
    pub fn json(&self) -> Value {
        let lines = Lines::of(&self.text);
        let one = |problem: &Problem| {
            let start = lines.floor(problem.place.start as usize);
            let (line, from, _) = lines.around(start);
            let severity = if problem.severity == Severity::Error { "error" } else { "warning" };
            json!({
                "severity": severity, "file": self.name, "line": line, "column": self.text[from..start].chars().count() + 1,
                "message": problem.message, "help": problem.help,
            })
        };
        self.iter().map(one).collect()
    }
}

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.render(false).trim_end())
    }
}

impl std::error::Error for Problems {}

/// Where the lines of a text start.
pub struct Lines<'t> {
    text: &'t str,
    starts: Vec<usize>,
}

impl<'t> Lines<'t> {
    pub fn of(text: &'t str) -> Self {
        let breaks = text.bytes().enumerate().filter(|(_, byte)| *byte == b'\n');
        Self { text, starts: std::iter::once(0).chain(breaks.map(|(at, _)| at + 1)).collect() }
    }

    /// The line of a byte, from 1.
    pub fn line(&self, byte: usize) -> usize {
        self.starts.partition_point(|start| *start <= byte)
    }

    /// The line of a byte, and where it starts and ends.
    fn around(&self, byte: usize) -> (usize, usize, usize) {
        let line = self.line(byte);
        let start = self.starts[line - 1];
        let text = self.text[start..self.starts.get(line).map_or(self.text.len(), |next| *next)]
            .trim_end_matches(['\n', '\r']);
        (line, start, start + text.len())
    }

    /// The nearest border of a character at or before a byte.
    fn floor(&self, byte: usize) -> usize {
        let byte = byte.min(self.text.len());
        (0..=byte).rev().find(|byte| self.text.is_char_boundary(*byte)).unwrap_or(0)
    }
}
