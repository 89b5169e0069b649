//! Limits on the size of tables. A cell takes many times the memory of its separator.

use crate::{CsvError, Lines};

/// The maximum number of rows.
pub(crate) const MAX_ROWS: usize = 500_000;
/// The maximum number of cells.
pub(crate) const MAX_CELLS: usize = 5_000_000;

/// Refuses files that have too many rows or cells together, without parsing them.
///
/// The separator is not known yet, so the most frequent candidate counts.
pub fn check_size<'a>(files: impl IntoIterator<Item = &'a [u8]>) -> Result<(), CsvError> {
    let (mut rows, mut separators) = (0, 0);
    for bytes in files {
        let mut counts = [0_usize; 256];
        for byte in bytes {
            counts[usize::from(*byte)] += 1;
        }
        let most_frequent = |candidates: &[u8]| candidates.iter().map(|byte| counts[usize::from(*byte)]).max();
        rows += most_frequent(b"\r\n").unwrap_or(0);
        separators += most_frequent(&crate::dialect::DELIMITERS).unwrap_or(0);
    }
    if rows > MAX_ROWS {
        return Err(CsvError::TooManyRows);
    }
    if rows + separators > MAX_CELLS { Err(CsvError::TooManyCells) } else { Ok(()) }
}

/// Refuses a table that would have too many cells if each row were as wide as the widest.
///
/// Readers visit every column of every row, so a wide header over short rows costs that much.
pub(crate) fn check_area(lines: &Lines) -> Result<(), CsvError> {
    let widest = lines.iter().map(|line| line.cells.len()).max().unwrap_or(0);
    if widest.saturating_mul(lines.len()) > MAX_CELLS { Err(CsvError::TooManyCells) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Csv;

    #[test]
    fn huge_tables_are_refused() {
        let read = |text: String| Csv::open(text.as_bytes()).and_then(|csv| csv.clean_lines()).map(|lines| lines.len());
        assert_eq!(read("a\r\n".repeat(MAX_ROWS + 1)), Err(CsvError::TooManyRows));
        assert_eq!(read(",".repeat(MAX_CELLS + 1)), Err(CsvError::TooManyCells));
        assert_eq!(read("a,".repeat(5_000) + &"\nb".repeat(2_000)), Err(CsvError::TooManyCells));
        assert_eq!(read("a,".repeat(5_000) + &"\nb".repeat(20)), Ok(21));
    }

    #[test]
    fn files_share_the_limit() {
        let file = "\n".repeat(MAX_ROWS / 2 + 1);
        assert_eq!(check_size([file.as_bytes()]), Ok(()));
        assert_eq!(check_size([file.as_bytes(); 2]), Err(CsvError::TooManyRows));
    }
}
