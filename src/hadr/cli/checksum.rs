//! The checksum at the end of an output file, which shows that hadr wrote it and that nobody has edited it since.
//!
//! The checksum is added to the finished bytes, so the code that renders or reads a format need not know of it. Its
//! form must not change, since the files of earlier releases must still match.

use hadr_core::checkpoint::digest;
use hadr_input::CHECKSUM_COLUMN;
use sha2::{Digest, Sha256};

/// The last chunk of every PNG.
const PNG_END: &[u8] = b"\0\0\0\0IEND\xae\x42\x60\x82";
/// The end of a ZIP archive without a comment: the length of that comment.
const ZIP_END: &[u8] = &[0, 0];

/// Where a format keeps its checksum.
#[derive(Clone, Copy)]
pub enum Seal {
    /// Text has the checksum on a last line.
    Text,
    /// Markdown, HTML and SVG have it in a comment on the last line.
    Markup,
    /// A Mermaid diagram has it in a comment on the last line.
    Mermaid,
    /// JSON has it in the last field.
    Json,
    /// CSV has it in a last column, in the last row. In a table without rows, the header has it.
    Csv,
    /// A PNG has it in a text chunk before the last chunk.
    #[cfg(feature = "charts")]
    Png,
    /// Workbooks and slides have it in the comment of their ZIP archive. A mark in the document's properties would not
    /// do, since it would survive an edit in another program.
    Archive,
}

/// The text before and after a checksum. The checksum covers the body, which is everything that precedes the frame.
struct Frame {
    before: &'static str,
    after: &'static str,
}

const TEXT: Frame = Frame { before: "\n\nhadr checksum ", after: "" };
const MARKUP: Frame = Frame { before: "\n\n<!-- hadr checksum ", after: " -->" };
const MERMAID: Frame = Frame { before: "\n\n%% hadr checksum ", after: "" };
const JSON: Frame = Frame { before: ",\n  \"checksum\": \"", after: "\"\n}" };
const CSV: Frame = Frame { before: ",hadr checksum ", after: "" };

impl Seal {
    /// Returns the bytes of an output with its checksum added.
    pub fn apply(self, bytes: &[u8]) -> Vec<u8> {
        let text = || str::from_utf8(bytes).expect("hadr writes UTF-8");
        match self {
            Self::Text => TEXT.append(text().trim_end()),
            Self::Markup => MARKUP.append(text().trim_end()),
            Self::Mermaid => MERMAID.append(text().trim_end()),
            Self::Json => JSON.append(text().strip_suffix("\n}\n").expect("a result is an indented object")),
            Self::Csv => CSV.append(&with_checksum_column(text())),
            #[cfg(feature = "charts")]
            Self::Png => end_png(bytes.strip_suffix(PNG_END).expect("a PNG has its last chunk")),
            Self::Archive => end_archive(bytes.strip_suffix(ZIP_END).expect("the archive has no comment yet")),
        }
    }
}

#[cfg(feature = "charts")]
impl From<hadr::view::chart::Format> for Seal {
    fn from(format: hadr::view::chart::Format) -> Self {
        use hadr::view::chart::Format;
        match format {
            Format::Svg | Format::SlideXml => Self::Markup,
            Format::Png => Self::Png,
            Format::Pptx => Self::Archive,
        }
    }
}

/// Whether a file of any format matches its checksum.
pub fn is_unedited(bytes: &[u8]) -> bool {
    match str::from_utf8(bytes) {
        Ok(text) => [TEXT, MARKUP, MERMAID, JSON, CSV].iter().any(|frame| frame.matches(text)),
        Err(_) => has_ending(bytes, end_png) || has_ending(bytes, end_archive),
    }
}

impl Frame {
    fn append(&self, body: &str) -> Vec<u8> {
        let Self { before, after } = self;
        format!("{body}{before}{}{after}\n", digest(normalized(body).as_bytes())).into_bytes()
    }

    fn matches(&self, text: &str) -> bool {
        let text = normalized(text);
        let parts = text.trim_end().strip_suffix(self.after).and_then(|rest| rest.rsplit_once(self.before));
        parts.is_some_and(|(body, checksum)| digest(body.as_bytes()) == checksum)
    }
}

/// Removes carriage returns and a byte order mark, which Git and Windows programs may add. Neither is an edit.
fn normalized(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}

/// Adds a column to a CSV table: its name in the header, and an empty cell in each further row. The last row is left
/// without its cell, which the caller adds with the checksum.
fn with_checksum_column(table: &str) -> String {
    let mut body = String::new();
    let mut cell = CHECKSUM_COLUMN;
    let mut is_quoted = false;
    for letter in table.strip_suffix('\n').expect("each row ends its line").chars() {
        if letter == '"' {
            is_quoted = !is_quoted;
        }
        if letter == '\n' && !is_quoted {
            body.push(',');
            body += cell;
            cell = "";
        }
        body.push(letter);
    }
    body
}

/// Whether `bytes` ends with what `end` appends to the rest of it. That ending must have a fixed length.
fn has_ending(bytes: &[u8], end: fn(&[u8]) -> Vec<u8>) -> bool {
    let body = &bytes[..bytes.len().saturating_sub(end(&[]).len())];
    end(body) == bytes
}

/// Appends a text chunk with the checksum, and the last chunk, to a PNG that lacks its last chunk.
fn end_png(body: &[u8]) -> Vec<u8> {
    let data = format!("hadr checksum\0{}", digest(body));
    let chunk = [b"tEXt", data.as_bytes()].concat();
    let mut crc = flate2::Crc::new();
    crc.update(&chunk);
    [body, &(data.len() as u32).to_be_bytes(), &chunk, &crc.sum().to_be_bytes(), PNG_END].concat()
}

/// Appends a comment with the checksum to a ZIP archive that ends just before the length of its comment.
fn end_archive(body: &[u8]) -> Vec<u8> {
    let mut comment = String::from("hadr ");
    for byte in Sha256::digest(body) {
        comment += &format!("{byte:02x}");
    }
    [body, &(comment.len() as u16).to_le_bytes(), comment.as_bytes()].concat()
}
