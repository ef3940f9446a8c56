//! Finds the tables of a Markdown page, and reads them with pulldown-cmark.
//!
//! The page is parsed for its headings, code and comments. Each row is then parsed alone, so that even a table that
//! GitHub would not render is read, as when its *rule*, the line `|---|---|` below the header, has too few columns.

mod inline;

use super::flags::{Flag, FlaggedText};
use super::part::{CellAddress, PartKind, TablePart};
use pulldown_cmark::{BrokenLink, CodeBlockKind, CowStr, Event, Options, Parser, Tag, TagEnd};
use std::collections::HashSet;
use std::ops::Range;

/// The extensions of Markdown that are read. With the old syntax of footnotes, a reference needs no definition within
/// its row.
const EXTENSIONS: Options =
    Options::ENABLE_TABLES.union(Options::ENABLE_STRIKETHROUGH).union(Options::ENABLE_OLD_FOOTNOTES);

#[derive(Default)]
struct PageLine<'t> {
    /// The text without indentation and the marks of a block quote. It is empty in fenced code and in a comment.
    text: &'t str,
    heading: Option<String>,
    is_indented_code: bool,
}

/// Returns whether a text is a Markdown page: it has the rule of a table, and not inside a quoted cell of CSV.
pub(super) fn is_page(text: &str) -> bool {
    if !text.contains('|') {
        return false;
    }
    let mut quotes = 0;
    for line in text.lines() {
        if quotes % 2 == 0 && is_rule(line) {
            return true;
        }
        quotes += line.matches('"').count();
    }
    false
}

/// Returns the tables of a page. The title of each is the heading above it, or its number if an earlier table has that
/// heading.
pub(super) fn read(text: &str) -> Vec<TablePart> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let page = Parser::new_ext(&text, EXTENSIONS);
    let links: HashSet<String> = page.reference_definitions().iter().map(|(label, _)| label.to_lowercase()).collect();
    let lines = lines(&text, page);
    let mut tables: Vec<TablePart> = Vec::new();
    let mut titles = HashSet::new();
    let mut heading = "";
    // The header of the last table.
    let mut header = "";
    let mut at = 0;
    while let Some(line) = lines.get(at) {
        heading = line.heading.as_deref().unwrap_or(heading);
        if starts_table(&lines[at..]) {
            let has_own_heading = !heading.is_empty() && titles.insert(heading.to_lowercase());
            let title = if has_own_heading { heading.into() } else { format!("table {}", tables.len() + 1) };
            let kind = if line.is_indented_code { PartKind::IndentedTable } else { PartKind::MarkdownTable };
            let mut table = TablePart::new(kind, title);
            header = line.text;
            at += read_table(&lines[at..], at + 1, &links, &mut table);
            tables.push(table);
            continue;
        }
        // A line below a table may be a row that a blank line has cut off. It is not read, but is reported.
        let is_like_header = bars(line.text) == bars(header) && !header.starts_with('|');
        let is_like_row = line.text.starts_with('|') || is_like_header;
        if let Some(table) = tables.last_mut()
            && is_like_row
            && line.text.contains(char::is_alphanumeric)
        {
            table.unread_lines.push(at + 1);
        }
        at += 1;
    }
    tables
}

pub(super) fn first_heading(text: &str) -> Option<String> {
    lines(text, Parser::new_ext(text, EXTENSIONS)).into_iter().find_map(|line| line.heading)
}

/// Splits a page into lines, and marks those that are headings, code or comments.
fn lines<'t>(text: &'t str, page: Parser) -> Vec<PageLine<'t>> {
    let content = |line: &'t str| line.trim_start_matches(['>', ' ', '\t']).trim_end();
    let mut lines: Vec<PageLine> =
        text.split('\n').map(|line| PageLine { text: content(line), ..PageLine::default() }).collect();
    let breaks: Vec<usize> = text.match_indices('\n').map(|(at, _)| at).collect();
    let line_of = |at: usize| breaks.partition_point(|end| *end < at);
    let span = |bytes: Range<usize>| line_of(bytes.start)..=line_of(bytes.start + text[bytes].trim_end().len());
    let mut events = page.into_offset_iter();
    while let Some((event, bytes)) = events.next() {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) => lines[span(bytes)].fill_with(PageLine::default),
            Event::Start(Tag::HtmlBlock) if text[bytes.clone()].trim_start().starts_with("<!--") => {
                lines[span(bytes)].fill_with(PageLine::default);
            }
            Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)) => {
                for line in &mut lines[span(bytes)] {
                    line.is_indented_code = true;
                }
            }
            Event::Start(Tag::Heading { level, .. }) => {
                let words = events.by_ref().map(|(event, _)| event);
                let title = inline::text(words.take_while(|event| *event != Event::End(TagEnd::Heading(level)))).text;
                // Front matter looks like an underlined heading.
                if &text[..bytes.start] != "---\n" {
                    lines[line_of(bytes.start)].heading = Some(title);
                }
            }
            _ => {}
        }
    }
    lines
}

fn starts_table(lines: &[PageLine]) -> bool {
    matches!(lines, [header, rule, ..] if header.text.contains('|') && is_rule(rule.text))
}

/// Returns whether a line is the one below a header, such as `|---|:-:|`.
fn is_rule(line: &str) -> bool {
    line.contains('|') && line.contains('-') && line.chars().all(|c| matches!(c, '|' | '-' | ':' | ' ' | '\t' | '>'))
}

/// Counts the bars that separate cells.
fn bars(line: &str) -> usize {
    line.matches('|').count() - line.matches("\\|").count()
}

/// Reads the table with which `lines` begin into `table`. `number` is the number of its first line, and `links` are the
/// link labels that the page defines. Returns how many lines the table has.
fn read_table(lines: &[PageLine], number: usize, links: &HashSet<String>, table: &mut TablePart) -> usize {
    let mut width = 0;
    for (at, line) in lines.iter().enumerate() {
        // A line without bars is a label within the table, unless it introduces what follows the table.
        let is_label = !line.text.contains('|');
        let introduces_next = is_label && (line.heading.is_some() || starts_table(&lines[at + 1..]));
        if line.text.is_empty() || introduces_next {
            return at;
        }
        if at > 0 && is_rule(line.text) {
            continue;
        }
        let mut cells = cells(line.text, links);
        if cells.is_empty() {
            table.unread_lines.push(number + at);
        } else if at == 0 {
            width = cells.len();
        }
        let has_surplus = cells.iter().skip(width).any(|cell| !cell.text.is_empty());
        cells.truncate(width);
        let mut texts = Vec::new();
        for (column, FlaggedText { text, mut flags }) in cells.into_iter().enumerate() {
            texts.push(text);
            if has_surplus {
                flags.push(Flag::SurplusCells);
            }
            for flag in flags {
                table.flag(CellAddress { row: number + at, column }, flag);
            }
        }
        table.push(number + at, &texts, is_label);
    }
    lines.len()
}

/// Returns the cells of a row. `links` are the link labels that the page defines.
///
/// The row is parsed as the header of a table of its own, since in its real table the parser would silently drop
/// surplus cells.
fn cells(line: &str, links: &HashSet<String>) -> Vec<FlaggedText> {
    let row = line.trim_prefix('|');
    let row = row.strip_suffix('|').filter(|rest| !rest.ends_with('\\')).unwrap_or(row);
    let source = format!("| {row} |\n|{}", "-|".repeat(bars(row) + 1));
    let resolve = |link: BrokenLink| {
        links.contains(&link.reference.to_lowercase()).then_some((CowStr::Borrowed(""), CowStr::Borrowed("")))
    };
    let mut events = Parser::new_with_broken_link_callback(&source, EXTENSIONS, Some(resolve));
    let mut cells = Vec::new();
    while events.any(|event| event == Event::Start(Tag::TableCell)) {
        cells.push(inline::text(events.by_ref().take_while(|event| *event != Event::End(TagEnd::TableCell))));
    }
    cells
}
