//! Finds the number formats of an `.xls` file's cells, which calamine doesn't expose.
//!
//! The records are described in Microsoft's specification MS-XLS, section 2.4. Malformed records are ignored here,
//! since calamine reports them.

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

const FORMULA: u16 = 0x0006;
const BOUND_SHEET: u16 = 0x0085;
const MUL_RK: u16 = 0x00bd;
const XF: u16 = 0x00e0;
const NUMBER: u16 = 0x0203;
const RK: u16 = 0x027e;
const FORMAT: u16 = 0x041e;

/// The number formats of a workbook's numeric cells.
#[derive(Default)]
pub(super) struct XlsFormats {
    /// Maps a format id to its format code, such as `0.00%`.
    codes: BTreeMap<u16, String>,
    /// The format id of each cell style.
    styles: Vec<u16>,
    /// The style of each cell, by sheet index, row and column.
    cells: BTreeMap<(usize, usize, usize), u16>,
}

impl XlsFormats {
    /// Reads the number formats of an `.xls` file. Never fails: the parts of the file that are malformed yield no
    /// formats.
    pub(super) fn read(bytes: &[u8]) -> Self {
        let mut formats = Self::default();
        // Format ids 9 and 10 are Excel's built-in percent formats, so the file doesn't define them.
        formats.codes.extend([(9, "0%".to_owned()), (10, "0.00%".to_owned())]);
        let Some((stream, is_excel_95)) = workbook_stream(bytes) else { return formats };
        // The index of each sheet, by the offset of its first record.
        let mut sheets: BTreeMap<usize, usize> = BTreeMap::new();
        let (mut offset, mut sheet) = (0, 0);
        while let (Some(kind), Some(length)) = (u16_at(&stream, offset), u16_at(&stream, offset + 2)) {
            sheet = sheets.get(&offset).copied().unwrap_or(sheet);
            let end = offset + 4 + usize::from(length);
            let Some(data) = stream.get(offset + 4..end) else { break };
            offset = end;
            let (Some(first), Some(second)) = (u16_at(data, 0), u16_at(data, 2)) else { continue };
            match kind {
                BOUND_SHEET => {
                    let index = sheets.len();
                    sheets.insert(usize::from(first) + (usize::from(second) << 16), index);
                }
                FORMAT => {
                    // Only ASCII matters in a format, so dropping zero bytes is enough to decode UTF-16.
                    let code = data.iter().skip(if is_excel_95 { 3 } else { 5 }).filter(|byte| **byte != 0);
                    formats.codes.insert(first, code.map(|byte| char::from(*byte)).collect());
                }
                XF => formats.styles.push(second),
                FORMULA | NUMBER | RK | MUL_RK => {
                    // A `MulRk` record holds a run of cells, with 6 bytes for each.
                    let count = if kind == MUL_RK { data.len().saturating_sub(6) / 6 } else { 1 };
                    for index in 0..count {
                        let position = (sheet, usize::from(first), usize::from(second) + index);
                        formats.cells.extend(u16_at(data, 4 + 6 * index).map(|style| (position, style)));
                    }
                }
                _ => {}
            }
        }
        formats
    }

    /// Returns a cell's format code, or an empty string if the code is unknown.
    pub(super) fn get(&self, sheet: usize, row: usize, column: usize) -> &str {
        let id = self.cells.get(&(sheet, row, column)).and_then(|style| self.styles.get(usize::from(*style)));
        id.and_then(|id| self.codes.get(id)).map_or("", String::as_str)
    }
}

/// Returns the workbook's records, and whether they are in the format of Excel 95.
fn workbook_stream(bytes: &[u8]) -> Option<(Vec<u8>, bool)> {
    let mut file = cfb::CompoundFile::open(Cursor::new(bytes)).ok()?;
    let stream = file.open_stream("Workbook").or_else(|_| file.open_stream("Book")).ok()?;
    let mut records = Vec::new();
    stream.take(bytes.len() as u64).read_to_end(&mut records).ok()?;
    // The first record holds the version of the file format.
    let is_excel_95 = u16_at(&records, 4) == Some(0x0500);
    Some((records, is_excel_95))
}

fn u16_at(bytes: &[u8], offset: usize) -> Option<u16> {
    Some(u16::from_le_bytes([*bytes.get(offset)?, *bytes.get(offset + 1)?]))
}
