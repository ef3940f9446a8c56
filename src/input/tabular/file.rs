//! The text of one file, and the cells of its rows.

use super::flags::Flag;
use super::part::{Kind, Part};
use csv::StringRecord;
use hadr_core::phrase::quote;

/// The rows in which a header is looked for, and from which the format of each column is decided.
pub(crate) const HEAD: usize = 100;

/// Takes a row and its byte offset. Returns whether to read on.
pub(crate) type Visitor<'v, Row = StringRecord> = &'v mut dyn FnMut(&Row, usize) -> Result<bool, String>;
/// Scores names as the header of a table. `None` if a necessary column is missing.
pub(crate) type Recognizer<'r> = &'r dyn Fn(&[String]) -> Option<Score>;

/// Higher for names that are more likely the header.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Score {
    /// How many of the columns that the user has named are there.
    pub stated: usize,
    /// Whether the header has the columns that the caller prefers, rather than substitutes for them.
    pub is_preferred: bool,
}

#[derive(Clone, Copy)]
pub(crate) struct File<'t> {
    pub name: &'t str,
    pub text: &'t str,
    /// The sheet or the Markdown table that `text` was written from.
    pub part: Option<&'t Part>,
}

impl<'t> File<'t> {
    /// The line of a byte offset, or its row in a sheet, from 1.
    pub fn line(&self, at: usize) -> usize {
        if let Some(part) = self.part {
            return part.number(at);
        }
        let end = if self.text.contains('\n') { b'\n' } else { b'\r' };
        // Sums that fit a byte are vectorized.
        let in_chunk = |chunk: &[u8]| chunk.iter().fold(0_u8, |sum, byte| sum + u8::from(*byte == end));
        1 + self.text.as_bytes()[..at].chunks(128).map(|chunk| usize::from(in_chunk(chunk))).sum::<usize>()
    }

    /// The file and the line of a byte offset, for a message.
    pub fn locate(&self, at: usize) -> String {
        self.locate_cell(at, None)
    }

    /// Like `locate`, but in a sheet it names the cell of this column.
    pub fn locate_cell(&self, at: usize, column: Option<usize>) -> String {
        format!("{}, {}", quote(self.name), self.place(at, column))
    }

    /// Like `locate_cell`, without the name of the file.
    pub fn place(&self, at: usize, column: Option<usize>) -> String {
        match self.part {
            Some(part) => part.place(self.line(at), column),
            None => format!("line {}", self.line(at)),
        }
    }

    /// What `--sheet` calls it. Empty for plain text.
    pub fn title(&self) -> &'t str {
        self.part.map_or("", |part| &part.title)
    }

    pub fn is_sheet(&self) -> bool {
        self.part.is_some_and(|part| part.kind.is_sheet())
    }

    pub fn is_hidden(&self) -> bool {
        self.part.is_some_and(|part| part.kind == Kind::HiddenSheet)
    }

    /// Whether the row at a byte offset is one cell that is merged across the table.
    pub fn is_banner(&self, at: usize) -> bool {
        self.part.is_some_and(|part| part.is_banner(at))
    }

    pub fn is_indented(&self) -> bool {
        self.part.is_some_and(|part| part.kind == Kind::IndentedTable)
    }

    /// Whether a cell only repeats the value of a merged one.
    pub fn is_covered(&self, at: usize, column: usize) -> bool {
        self.part.is_some_and(|part| part.covered.contains(&(part.number(at), column)))
    }

    /// Whether its cells may have formatting that gives no flags.
    pub fn is_unchecked(&self) -> bool {
        self.part.is_some_and(|part| part.is_unchecked)
    }

    /// The flags of a cell in the row at a byte offset.
    pub fn flags(&self, at: usize, column: usize) -> &'t [Flag] {
        self.part.and_then(|part| part.flags.get(&(part.number(at), column))).map_or(&[], Vec::as_slice)
    }

    /// Where one of the `flags` of a cell is, for a message.
    pub fn locate_flag(&self, flag: Flag, at: usize, column: usize) -> String {
        let part = self.part.expect("plain text has no flags");
        format!("{}, {}", quote(self.name), part.place_of(flag, (part.number(at), column)))
    }

    /// The places of the lines that look like its rows, and are not.
    pub fn unread_rows(&self) -> Vec<String> {
        let lines = self.part.iter().flat_map(|part| &part.unread_lines);
        lines.map(|line| format!("{}, line {line}", quote(self.name))).collect()
    }

    /// A formula without a value would pass for an empty cell. This checks some columns from a byte offset on, in
    /// the rows whose `line` is read.
    pub fn check_formulas(
        &self,
        from: usize,
        columns: &[usize],
        is_read: &dyn Fn(usize) -> bool,
    ) -> Result<(), String> {
        let Some(part) = self.part else { return Ok(()) };
        for (&(row, column), flags) in part.flags.range((part.number(from), 0)..) {
            if flags.contains(&Flag::Unsaved) && columns.contains(&column) && is_read(row) {
                let help = "open the workbook in a spreadsheet program, and save it again";
                let place = part.place(row, Some(column));
                return Err(format!("{}, {place}: the formula has no saved value: {help}", quote(self.name)));
            }
        }
        Ok(())
    }
}

/// A cell without padding; empty if the row is too short. Quotes remain in a cell if a space precedes them.
pub(crate) fn cell(row: &StringRecord, column: usize) -> &str {
    let text = row.get(column).unwrap_or_default();
    let is_content = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_alphanumeric);
    if is_content(text.as_bytes().first()) && is_content(text.as_bytes().last()) {
        return text;
    }
    let text = text.trim();
    let inner = text.trim_matches(|c: char| c.is_whitespace() || c == '"');
    // The quotes of `Portal "Blue"` and of `"Blue" portal` are part of the text.
    if text.starts_with('"') && !inner.contains('"') { inner } else { text }
}

/// The values of a list that is written with `;`, or in several columns.
pub(crate) fn values<'r>(row: &'r StringRecord, columns: &[usize]) -> impl Iterator<Item = &'r str> {
    columns.iter().flat_map(|&column| cell(row, column).split(';')).map(str::trim).filter(|value| !value.is_empty())
}

/// The parts of a value that may be a list such as `web, mail` or `['web']`, or a single name. None if it is no list.
pub(crate) fn parts(value: &str) -> impl Iterator<Item = &str> {
    let is_padding = |c: char| c.is_whitespace() || matches!(c, '[' | ']' | '{' | '}' | '"' | '\'');
    let parts = value.split([',', '|', '\n', '、', '，']).map(move |part| part.trim_matches(is_padding));
    parts.filter(|part| !part.is_empty() && part.len() < value.len())
}

/// A quick test of whether `values` or `parts` could split a text.
pub(crate) fn may_be_list(text: &str) -> bool {
    text.bytes().any(|byte| matches!(byte, b';' | b',' | b'|' | b'\n' | b'[' | b'{') || !byte.is_ascii())
}

/// The runs of digits in a text.
pub(crate) fn count_numbers(text: &str) -> usize {
    text.split(|c: char| !c.is_numeric()).filter(|number| !number.is_empty()).count()
}

pub(crate) fn has_digit(text: &str) -> bool {
    text.contains(|c: char| c.is_numeric())
}
