//! Opens one input file in any format. A workbook or a Markdown page is divided into *parts*, its sheets or tables,
//! among which `--sheet` chooses.

use super::file::File;
use super::part::TablePart;
use super::{delimited, markdown, workbook};
use hadr_core::phrase::{quote, some_of};
use hadr_core::text::{Decoded, HAS_NULL, SAVE_AS_UTF_8, is_binary_document};
use std::borrow::Cow;

pub(crate) struct Document<'t> {
    pub name: &'t str,
    /// The decoded text, which is empty for a workbook.
    pub text: Cow<'t, str>,
    /// The sheets or Markdown tables. Plain text, such as CSV, has none.
    parts: Vec<TablePart>,
    /// Whether the file is an archive or a PDF, for which each reader has its own advice.
    pub is_binary: bool,
    /// A sentence without a period, if the encoding of the file had to be guessed.
    pub encoding_warning: Option<String>,
}

impl<'t> Document<'t> {
    pub fn open(name: &'t str, bytes: &'t [u8]) -> Result<Self, String> {
        if is_lock_file(name) {
            let help = "name the workbook itself, without `~$`";
            return Err(format!("{} is the lock file that Excel keeps beside an open workbook: {help}", quote(name)));
        }
        let is_named_like_table = has_suffix(name, &[".xlsx", ".xlsm", ".xlsb", ".xls", ".ods", ".csv"]);
        let sheets =
            workbook::read(bytes, is_named_like_table).map_err(|problem| format!("{} {problem}", quote(name)))?;
        if let Some(parts) = sheets {
            return Ok(Self { name, text: "".into(), parts, is_binary: false, encoding_warning: None });
        }
        let decoded = Decoded::new(bytes, user_region().as_deref());
        let is_binary = is_binary_document(bytes);
        let warning = |doubt| format!("{} {doubt}: {SAVE_AS_UTF_8} (in Excel, as “CSV UTF-8”)", quote(name));
        let encoding_warning = decoded.doubt().filter(|_| !is_binary).map(warning);
        let text = decoded.text;
        if !is_binary && text.contains('\0') {
            return Err(format!("{} {HAS_NULL}", quote(name)));
        }
        let is_page = has_suffix(name, &[".md", ".markdown", ".mdx"]);
        let is_data = has_suffix(name, &[".json", ".yaml", ".yml"]);
        let has_tables = is_page || (!is_data && markdown::is_page(&text));
        let parts = if has_tables { markdown::read(&text) } else { Vec::new() };
        let text = delimited::without_empty_columns(&text).map_or(text, Cow::Owned);
        Ok(Self { name, text, parts, is_binary, encoding_warning })
    }

    pub fn has_parts(&self) -> bool {
        !self.parts.is_empty()
    }

    pub fn is_workbook(&self) -> bool {
        self.parts.iter().any(|part| part.kind.is_sheet())
    }

    /// Returns the first heading of a Markdown page.
    pub fn heading(&self) -> Option<String> {
        markdown::first_heading(&self.text)
    }

    /// Returns the whole text as one file.
    pub fn whole(&self) -> File<'_> {
        File { name: self.name, text: &self.text, part: None }
    }

    pub fn parts(&self) -> Vec<File<'_>> {
        self.parts.iter().map(|part| File { name: self.name, text: &part.text, part: Some(part) }).collect()
    }

    /// Returns the part that `--sheet` names: by its title, or else by its position from 1.
    pub fn named(&self, wanted: &str) -> Option<File<'_>> {
        let parts = self.parts();
        let by_title = parts.iter().find(|part| part.title().trim().to_lowercase() == wanted.trim().to_lowercase());
        by_title.or_else(|| parts.get(wanted.parse::<usize>().ok()?.checked_sub(1)?)).copied()
    }

    /// Returns the parts that `--sheet` names, each once. An error completes a sentence about the file.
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

    /// Returns the parts that fit and are not hidden. An indented table may be an example, so it counts only if no
    /// other part fits.
    pub fn fitting(&self, fits: &dyn Fn(File) -> bool) -> Vec<File<'_>> {
        let mut parts = self.parts();
        parts.retain(|part| !part.is_hidden() && fits(*part));
        if !parts.iter().all(File::is_indented) {
            parts.retain(|part| !part.is_indented());
        }
        parts
    }
}

/// Returns the region of the user's locale in lower case, such as `pl` for `pl-PL`.
fn user_region() -> Option<String> {
    let locale = sys_locale::get_locale()?;
    let is_region = |subtag: &&str| subtag.len() == 2 && subtag.bytes().all(|byte| byte.is_ascii_alphabetic());
    locale.split('-').skip(1).find(is_region).map(str::to_ascii_lowercase)
}

/// Drops the lock files of open workbooks, which a pattern such as `*.xlsx` also matches. If there are no other files,
/// they are left for [`Document::open`] to refuse.
pub(crate) fn without_lock_files<'f>(files: &[(&'f str, &'f [u8])]) -> Vec<(&'f str, &'f [u8])> {
    let others = Vec::from_iter(files.iter().copied().filter(|(name, _)| !is_lock_file(name)));
    if others.is_empty() { files.to_vec() } else { others }
}

fn is_lock_file(path: &str) -> bool {
    path.rsplit(['/', '\\']).next().is_some_and(|name| name.starts_with("~$"))
}

pub(crate) fn has_suffix(name: &str, suffixes: &[&str]) -> bool {
    suffixes.iter().any(|suffix| name.to_lowercase().ends_with(suffix))
}

/// Lists the titles of sheets or tables, for a message.
pub(crate) fn titles(parts: &[File]) -> String {
    some_of(parts.iter().map(|part| quote(part.title())), 20)
}
