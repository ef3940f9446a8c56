//! One input in any format, and the sheets or tables in it.

use super::file::File;
use super::part::Part;
use super::{markdown, workbook};
use hadr_core::phrase::{quote, some_of};
use hadr_core::text::decode;
use std::borrow::Cow;

pub(crate) struct Document<'t> {
    pub name: &'t str,
    /// Empty for a workbook.
    pub text: Cow<'t, str>,
    /// Empty for plain text, such as CSV.
    parts: Vec<Part>,
}

impl<'t> Document<'t> {
    pub fn open(name: &'t str, bytes: &'t [u8]) -> Result<Self, String> {
        let is_named_so = has_suffix(name, &[".xlsx", ".xlsm", ".xlsb", ".xls", ".ods", ".csv"]);
        let sheets = workbook::read(bytes, is_named_so).map_err(|problem| format!("{} {problem}", quote(name)))?;
        if let Some(parts) = sheets {
            return Ok(Self { name, text: "".into(), parts });
        }
        let text = decode(bytes);
        let is_page = has_suffix(name, &[".md", ".markdown", ".mdx"]);
        let is_data = has_suffix(name, &[".json", ".yaml", ".yml"]);
        let parts = if is_page || !is_data && markdown::is_page(&text) { markdown::read(&text) } else { Vec::new() };
        Ok(Self { name, text, parts })
    }

    pub fn has_parts(&self) -> bool {
        !self.parts.is_empty()
    }

    pub fn is_workbook(&self) -> bool {
        self.parts.iter().any(|part| part.kind.is_sheet())
    }

    /// The text as it is.
    pub fn whole(&self) -> File<'_> {
        File { name: self.name, text: &self.text, part: None }
    }

    pub fn parts(&self) -> Vec<File<'_>> {
        self.parts.iter().map(|part| File { name: self.name, text: &part.text, part: Some(part) }).collect()
    }

    /// The part that `--sheet` names: by its title, or else by its position from 1.
    pub fn named(&self, wanted: &str) -> Option<File<'_>> {
        let parts = self.parts();
        let by_title = parts.iter().find(|part| part.title().trim().to_lowercase() == wanted.trim().to_lowercase());
        by_title.or_else(|| parts.get(wanted.parse::<usize>().ok()?.checked_sub(1)?)).copied()
    }

    /// The parts that `--sheet` names, each once. An error completes a sentence about the file.
    pub fn all_named(&self, names: &[String]) -> Result<Vec<File<'_>>, String> {
        let mut parts: Vec<File> = Vec::new();
        for name in names {
            let missing = || format!("has no sheet or table {}: it has {}", quote(name), titles(&self.parts()));
            let part = self.named(name).ok_or_else(missing)?;
            if parts.iter().all(|earlier| earlier.title() != part.title()) {
                parts.push(part);
            }
        }
        Ok(parts)
    }

    /// The parts that fit and are not hidden. An indented table may be an example, so it yields to any other.
    pub fn fitting(&self, fits: &dyn Fn(File) -> bool) -> Vec<File<'_>> {
        let mut parts = self.parts();
        parts.retain(|part| !part.is_hidden() && fits(*part));
        if !parts.iter().all(File::is_indented) {
            parts.retain(|part| !part.is_indented());
        }
        parts
    }
}

pub(crate) fn has_suffix(name: &str, suffixes: &[&str]) -> bool {
    suffixes.iter().any(|suffix| name.to_lowercase().ends_with(suffix))
}

/// The titles of sheets or tables, for a message.
pub(crate) fn titles(parts: &[File]) -> String {
    some_of(parts.iter().map(|part| quote(part.title())), 20)
}
