//! Reads the sheets of `.xlsx`, `.xls` and `.ods` workbooks with calamine.
//!
//! | file | job |
//! |---|---|
//! | `grid` | collects the cells of a sheet, and writes them as rows of text |
//! | `formatting` | how the author sees a sheet, which calamine omits |
//! | `xlsx`, `ods`, `xml` | find that formatting; `ods` also the merged cells and the extent of a sheet |
//! | `problem` | the limits, and why a workbook is refused |

mod formatting;
mod grid;
mod ods;
mod problem;
mod xlsx;
mod xml;

use super::part::{Kind, Part};
use calamine::{Data, DataRef, Ods, Range, Reader, Sheet, SheetType, SheetVisible, Xls, XlsOptions, Xlsx};
use formatting::{Formatting, ShownUnit};
use grid::Grid;
use problem::{Budget, MAX_BYTES, MAX_CELLS, Problem};
use std::io::{self, Cursor, Read};
use xlsx::Package;
use xml::Archive;
use zip::ZipArchive;

const ZIP: &[u8] = b"PK\x03\x04";
/// The container of `.xls`, and of an encrypted `.xlsx`.
const COMPOUND_FILE: &[u8] = b"\xd0\xcf\x11\xe0";

/// The sheets that have cells; at least one. None for text, and for another kind of archive that is not named like a
/// workbook.
pub(super) fn read(bytes: &[u8], is_named_so: bool) -> Result<Option<Vec<Part>>, Problem> {
    let is_archive = bytes.starts_with(ZIP) && (is_named_so || ZipArchive::new(Cursor::new(bytes)).is_ok());
    if !is_archive && !bytes.starts_with(COMPOUND_FILE) {
        return Ok(None);
    }
    // calamine indexes by offsets that it takes from the file.
    let mut sheets = match std::panic::catch_unwind(|| read_any(bytes)).unwrap_or(Err(Problem::Damaged)) {
        Err(Problem::OtherFormat) if !is_named_so => return Ok(None),
        sheets => sheets?,
    };
    sheets.retain(|sheet| !sheet.text.is_empty());
    if sheets.is_empty() { Err(Problem::Empty) } else { Ok(Some(sheets)) }
}

fn read_any(bytes: &[u8]) -> Result<Vec<Part>, Problem> {
    if bytes.starts_with(COMPOUND_FILE) {
        return read_xls(bytes);
    }
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(|_| Problem::Damaged)?;
    check_expansion(&mut archive)?;
    if let Ok(book) = Xlsx::new(Cursor::new(bytes)) {
        read_xlsx(book, &mut archive)
    } else if ods::is_encrypted(&mut archive) || archive.index_for_name("encrypted-package").is_some() {
        Err(Problem::Encrypted)
    } else if xml::find(&mut archive, ods::CONTENT).is_some() {
        read_ods(bytes, &mut archive)
    } else {
        Err(Problem::OtherFormat)
    }
}

/// Unpacks every entry, since the sizes that an archive states may be wrong. This also verifies the checksums.
fn check_expansion(archive: &mut Archive) -> Result<(), Problem> {
    let mut left = MAX_BYTES as u64;
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(|_| Problem::Damaged)?;
        if entry.size() > left {
            return Err(Problem::TooLarge);
        }
        let size = io::copy(&mut entry.take(left + 1), &mut io::sink()).map_err(|_| Problem::Damaged)?;
        left = left.checked_sub(size).ok_or(Problem::TooLarge)?;
    }
    Ok(())
}

fn read_xlsx(mut book: Xlsx<Cursor<&[u8]>>, archive: &mut Archive) -> Result<Vec<Part>, Problem> {
    let package = Package::open(archive).ok();
    let mut budget = Budget::default();
    let mut parts = Vec::new();
    for mut part in empty_parts(book.sheets_metadata()) {
        let formatting = package.as_ref().and_then(|package| package.formatting(archive, &part.title).ok());
        part.is_unchecked = formatting.is_none();
        let mut formatting = formatting.unwrap_or_default();
        let mut grid = Grid::default();
        let mut cells = book.worksheet_cells_reader(&part.title)?;
        while let Some((cell, style_id)) = cells.next_cell_with_style_id()? {
            let at = cell.get_position();
            if *cell.get_value() == DataRef::Empty && formatting.formulas.contains(&at) {
                formatting.unsaved.insert(at);
            }
            let mut style = formatting.cells.remove(&at).unwrap_or_default();
            if let Some(stated) = cells.styles().get(style_id) {
                style.is_struck = stated.font.as_ref().is_some_and(|font| font.strikethrough);
                style.unit =
                    ShownUnit::of_format(stated.number_format.as_ref().map_or("", |format| &format.format_code));
            }
            grid.add(at, cell.get_value().clone().into(), &style, &mut budget)?;
        }
        drop(cells);
        grid.write(&book.merge_cells_by_sheet_name(&part.title)?, &formatting, &mut part, &mut budget)?;
        parts.push(part);
    }
    Ok(parts)
}

fn read_xls(bytes: &[u8]) -> Result<Vec<Part>, Problem> {
    if let Err(calamine::XlsxError::Password) = Xlsx::new(Cursor::new(bytes)) {
        return Err(Problem::Encrypted);
    }
    // calamine fills in the empty cells of all sheets when it opens the file.
    let mut options = XlsOptions::default();
    options.max_cells = MAX_CELLS;
    let mut book = Xls::new_with_options(Cursor::new(bytes), options)?;
    let mut budget = Budget::default();
    let mut parts = empty_parts(book.sheets_metadata());
    let formatting = Formatting::default();
    for part in &mut parts {
        part.is_unchecked = true;
        let grid = grid_of(&book.worksheet_range(&part.title)?, &formatting, &mut budget)?;
        grid.write(&book.merge_cells_by_sheet_name(&part.title)?, &formatting, part, &mut budget)?;
    }
    Ok(parts)
}

fn read_ods(bytes: &[u8], archive: &mut Archive) -> Result<Vec<Part>, Problem> {
    let outlines = ods::outlines(archive)?;
    let mut book = Ods::new(Cursor::new(bytes))?;
    let mut budget = Budget::default();
    let mut parts = empty_parts(book.sheets_metadata());
    if parts.len() != outlines.len() {
        return Err(Problem::Damaged);
    }
    for (part, outline) in parts.iter_mut().zip(outlines) {
        let grid = grid_of(&book.worksheet_range(&part.title)?, &outline.formatting, &mut budget)?;
        grid.write(&outline.merged, &outline.formatting, part, &mut budget)?;
    }
    Ok(parts)
}

fn empty_parts(sheets: &[Sheet]) -> Vec<Part> {
    let mut parts = Vec::new();
    for sheet in sheets.iter().filter(|sheet| sheet.typ == SheetType::WorkSheet) {
        let kind = if sheet.visible == SheetVisible::Visible { Kind::Sheet } else { Kind::HiddenSheet };
        parts.push(Part::new(kind, sheet.name.clone()));
    }
    parts
}

fn grid_of(range: &Range<Data>, formatting: &Formatting, budget: &mut Budget) -> Result<Grid, Problem> {
    let (top, left) = range.start().unwrap_or_default();
    let mut grid = Grid::default();
    for (row, column, value) in range.used_cells() {
        let at = (top + row as u32, left + column as u32);
        grid.add(at, value.clone(), &formatting.cells.get(&at).cloned().unwrap_or_default(), budget)?;
    }
    Ok(grid)
}
