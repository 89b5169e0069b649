//! Limits on the size of tables. An empty cell takes up only one delimiter character in a file, but needs far more
//! memory once it is parsed.

use crate::spreadsheet::{Lines, TableError};

pub(crate) const MAX_ROWS: usize = 500_000;
pub(crate) const MAX_CELLS: usize = 5_000_000;
/// The maximum size of a workbook's unpacked files, and of the text in its cells.
pub(crate) const MAX_UNPACKED_BYTES: usize = 64 << 20;

/// Fails if the files have too many rows or cells in total. Does not parse the files.
///
/// A file's delimiter is not known yet. To count cells, assume that it is whichever supported delimiter (such as a
/// comma or tab) occurs most often in that file.
pub fn check_size<'a>(files: impl IntoIterator<Item = &'a [u8]>) -> Result<(), TableError> {
    let (mut rows, mut separators) = (0, 0);
    for bytes in files {
        let mut counts = [0_usize; 256];
        for byte in bytes {
            counts[usize::from(*byte)] += 1;
        }
        let most_frequent = |candidates: &[u8]| candidates.iter().map(|byte| counts[usize::from(*byte)]).max();
        rows += most_frequent(b"\r\n").unwrap_or(0);
        separators += most_frequent(&crate::spreadsheet::dialect::DELIMITERS).unwrap_or(0);
    }
    if rows > MAX_ROWS {
        return Err(TableError::TooManyRows);
    }
    if rows + separators > MAX_CELLS { Err(TableError::TooManyCells) } else { Ok(()) }
}

/// Refuses a table that would have too many cells if each row were as wide as the widest.
///
/// Code that reads a table visits every column of every row. If the header is wide, a short row therefore takes as long
/// to process as a full row.
pub(crate) fn check_area(lines: &Lines) -> Result<(), TableError> {
    let widest = lines.iter().map(|line| line.cells.len()).max().unwrap_or(0);
    if widest.saturating_mul(lines.len()) > MAX_CELLS { Err(TableError::TooManyCells) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spreadsheet::Table;

    #[test]
    fn huge_tables_are_refused() {
        let read =
            |text: String| Table::open(text.as_bytes()).and_then(|csv| csv.clean_lines()).map(|lines| lines.len());
        assert_eq!(read("a\r\n".repeat(MAX_ROWS + 1)), Err(TableError::TooManyRows));
        assert_eq!(read(",".repeat(MAX_CELLS + 1)), Err(TableError::TooManyCells));
        assert_eq!(read("a,".repeat(5_000) + &"\nb".repeat(2_000)), Err(TableError::TooManyCells));
        assert_eq!(read("a,".repeat(5_000) + &"\nb".repeat(20)), Ok(21));
    }

    #[test]
    fn row_limit_applies_to_total_of_all_files() {
        let file = "\n".repeat(MAX_ROWS / 2 + 1);
        assert_eq!(check_size([file.as_bytes()]), Ok(()));
        assert_eq!(check_size([file.as_bytes(); 2]), Err(TableError::TooManyRows));
    }
}
