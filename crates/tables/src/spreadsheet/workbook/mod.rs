//! Reads the sheets of `.xlsx`, `.xls` and `.ods` workbooks as text, so that importers treat them like CSV files.
//!
//! A row's line number is its number in the spreadsheet. A formula is read as its saved result. Numbers have a decimal
//! point and dates are in ISO 8601, whatever the workbook's locale. Percentages and leading zeros are kept, since they
//! change what a number means.

mod excel;
mod ods;
mod xls_formats;

use std::collections::BTreeSet;
use std::fmt::Display;
use std::io::{self, Cursor, Read as _};
use std::panic::{AssertUnwindSafe, catch_unwind};

use zip::ZipArchive;

use crate::spreadsheet::numbers::has_ambiguous_point;
use crate::spreadsheet::size::{MAX_CELLS, MAX_ROWS, MAX_UNPACKED_BYTES, check_area};
use crate::spreadsheet::{Line, Lines, Table, TableError};

/// The number of columns that spreadsheets support.
const MAX_COLUMNS: usize = 16_384;
/// Spreadsheets store 15 significant digits, so a number this large may have lost digits.
const INEXACT: f64 = 1e15;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Format {
    Xlsx,
    Xls,
    Ods,
}

impl Format {
    fn detect(bytes: &[u8]) -> Option<Self> {
        // These magic bytes start an `.xls` file, but also an encrypted `.xlsx` file. `read_xls` tells the two apart.
        if bytes.starts_with(&[0xd0, 0xcf, 0x11, 0xe0]) {
            return Some(Self::Xls);
        }
        if !bytes.starts_with(b"PK\x03\x04") {
            return None;
        }
        let has = |needle: &[u8]| bytes.windows(needle.len()).any(|window| window == needle);
        let Ok(mut archive) = ZipArchive::new(Cursor::new(bytes)) else {
            // The zip file can't be opened. If it looks like a truncated workbook, treat it as one, so that it is
            // reported as damaged.
            return has(b"xl/").then_some(Self::Xlsx);
        };
        let mut contains = |name: &str, media_type: &str| {
            let mut text = String::new();
            let is_read = archive.by_name(name).is_ok_and(|file| file.take(1 << 20).read_to_string(&mut text).is_ok());
            is_read && text.contains(media_type)
        };
        if contains("mimetype", "opendocument.spreadsheet") {
            return Some(Self::Ods);
        }
        contains("[Content_Types].xml", "spreadsheetml.worksheet").then_some(Self::Xlsx)
    }
}

/// Returns true if the file is a workbook. Use this to tell `.xlsx` and `.ods` files from ordinary zip archives, which
/// start with the same bytes.
pub fn is_workbook(bytes: &[u8]) -> bool {
    Format::detect(bytes).is_some()
}

/// Returns the visible sheets that have any text, or `None` if the file is not a workbook.
pub(crate) fn read(bytes: &[u8]) -> Result<Option<Vec<Table>>, TableError> {
    let Some(format) = Format::detect(bytes) else { return Ok(None) };
    if format != Format::Xls {
        check_unpacked_size(bytes)?;
    }
    let mut sheets = Sheets::default();
    let parse = AssertUnwindSafe(|| match format {
        Format::Xlsx => excel::read_xlsx(bytes, &mut sheets),
        Format::Xls => excel::read_xls(bytes, &mut sheets),
        Format::Ods => ods::read(bytes, &mut sheets),
    });
    // calamine panics on some damaged files. Catching the panic is safe, since the partly filled `sheets` is then
    // dropped.
    catch_unwind(parse).map_err(|_| damaged("its parser failed"))??;
    Ok(Some(sheets.finished))
}

/// Fails if a zip archive is too large when unpacked. Unpacks every file to measure it, because the sizes that the
/// archive declares can be wrong.
fn check_unpacked_size(bytes: &[u8]) -> Result<(), TableError> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut remaining = MAX_UNPACKED_BYTES as u64;
    for index in 0..archive.len() {
        let file = archive.by_index(index).map_err(damaged)?;
        let size = io::copy(&mut file.take(remaining + 1), &mut io::sink()).map_err(damaged)?;
        remaining = remaining.checked_sub(size).ok_or(TableError::TooLarge)?;
    }
    Ok(())
}

fn damaged(error: impl Display) -> TableError {
    TableError::Damaged(error.to_string().chars().filter(|c| !c.is_control()).take(200).collect())
}

/// Collects cells into tables, and enforces the size limits on all sheets together.
#[derive(Default)]
struct Sheets {
    finished: Vec<Table>,
    /// The rows of the current sheet, indexed from 0. Includes empty rows.
    rows: Vec<Vec<String>>,
    row_count: usize,
    cell_count: usize,
    text_bytes: usize,
    /// The current sheet's text cells such as `1.500`.
    text_numbers: BTreeSet<String>,
    /// Its numeric cells that look the same.
    real_numbers: BTreeSet<String>,
}

impl Sheets {
    /// Sets a cell of the current sheet. Positions count from 0. Blank cells are ignored, because spreadsheets often
    /// contain a million empty rows that only have formatting.
    fn set(&mut self, row: usize, column: usize, text: &str) -> Result<(), TableError> {
        if text.trim().is_empty() {
            return Ok(());
        }
        if row >= MAX_ROWS.saturating_sub(self.row_count) {
            return Err(TableError::TooManyRows);
        }
        self.rows.resize_with(self.rows.len().max(row + 1), Vec::new);
        let cells = &mut self.rows[row];
        self.cell_count += (column.min(MAX_COLUMNS) + 1).saturating_sub(cells.len());
        self.text_bytes += text.len();
        if column >= MAX_COLUMNS || self.cell_count > MAX_CELLS {
            return Err(TableError::TooManyCells);
        }
        if self.text_bytes > MAX_UNPACKED_BYTES {
            return Err(TableError::TooLarge);
        }
        cells.resize_with(cells.len().max(column + 1), String::new);
        text.clone_into(&mut cells[column]);
        Ok(())
    }

    /// Records whether a cell is text, if that decides what its point means.
    fn note_type(&mut self, cell: &str, is_text: bool) {
        if has_ambiguous_point(cell.trim()) {
            let numbers = if is_text { &mut self.text_numbers } else { &mut self.real_numbers };
            numbers.insert(cell.trim().to_owned());
        }
    }

    /// Ends the current sheet. Pads its rows to equal length, as a spreadsheet does when it saves CSV.
    fn finish(&mut self, name: &str) -> Result<(), TableError> {
        self.row_count += self.rows.len();
        let rows = (1..).zip(std::mem::take(&mut self.rows)).filter(|(_, cells)| !cells.is_empty());
        let mut lines: Lines = rows.map(|(line, cells)| Line { line, cells }).collect();
        check_area(&lines)?;
        let width = lines.iter().map(|line| line.cells.len()).max().unwrap_or(0);
        self.cell_count += lines.iter().map(|line| width - line.cells.len()).sum::<usize>();
        if self.cell_count > MAX_CELLS {
            return Err(TableError::TooManyCells);
        }
        for line in &mut lines {
            line.cells.resize_with(width, String::new);
        }
        let text_numbers = &std::mem::take(&mut self.text_numbers) - &std::mem::take(&mut self.real_numbers);
        if !lines.is_empty() {
            self.finished.push(Table { sheet_name: name.to_owned(), lines, text_numbers, ..Table::default() });
        }
        Ok(())
    }
}

/// Formats a number with 15 significant digits, as spreadsheets do. This hides the binary error in `0.1 + 0.2`. A
/// number that has lost digits is written with an exponent, so that importers reject it as an id.
fn number_text(number: f64) -> String {
    if number.abs() >= INEXACT {
        return format!("{number:.5E}").replace('E', "E+");
    }
    // Adding 0 turns -0 into 0.
    (format!("{number:.14e}").parse().unwrap_or(number) + 0.0).to_string()
}

fn percent_text(number: f64) -> String {
    format!("{}%", number_text(number * 100.0))
}

fn bool_text(value: bool) -> String {
    if value { "TRUE" } else { "FALSE" }.to_owned()
}

#[cfg(test)]
mod tests;
