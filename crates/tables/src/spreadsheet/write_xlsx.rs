//! Writes `.xlsx` workbooks.

use rust_xlsxwriter::{Format, Workbook, XlsxError};

/// The maximum width of a column, in pixels.
const MAX_COLUMN_WIDTH: u32 = 300;

/// Encodes rows as a workbook with one sheet, whose first row is the header. Fails with a message if the rows exceed
/// Excel's limits.
///
/// In the columns for which `is_numeric` returns true, cells such as `8.5` become numbers. Every other cell is text, so
/// an id keeps its leading zeros and a name never becomes a formula.
pub fn to_xlsx(rows: &[Vec<String>], is_numeric: impl Fn(usize) -> bool) -> Result<Vec<u8>, String> {
    write(rows, is_numeric).map_err(|error| error.to_string())
}

fn write(rows: &[Vec<String>], is_numeric: impl Fn(usize) -> bool) -> Result<Vec<u8>, XlsxError> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    // `@` is Excel's text format. It stops Excel from converting the cell to a number when somebody edits it.
    let text = Format::new().set_num_format("@");
    let header = text.clone().set_bold();
    for (row, cells) in (0..).zip(rows) {
        for (index, cell) in cells.iter().enumerate().filter(|(_, cell)| !cell.is_empty()) {
            let column = u16::try_from(index).map_err(|_| XlsxError::RowColumnLimitError)?;
            let holds_numbers = row > 0 && is_numeric(index);
            match parse_decimal(cell) {
                Some(number) if holds_numbers => sheet.write_number(row, column, number)?,
                None if holds_numbers => sheet.write_string(row, column, cell)?,
                _ => sheet.write_string_with_format(row, column, cell, if row == 0 { &header } else { &text })?,
            };
        }
    }
    sheet.set_freeze_panes(1, 0)?.set_autofit_max_width(MAX_COLUMN_WIDTH).autofit();
    workbook.save_to_buffer()
}

/// Parses a plain decimal. Rejects `inf`, `NaN` and exponents.
fn parse_decimal(cell: &str) -> Option<f64> {
    cell.parse().ok().filter(|_| cell.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.' | b'-')))
}

#[cfg(test)]
mod tests {
    use calamine::{Data, Reader as _, Xlsx};

    use super::*;

    #[test]
    fn only_numeric_columns_hold_numbers() {
        let rows = [["id", "name", "1"], ["007", "=1+1", "8.5"], ["1e5", "@x", "NaN"]];
        let bytes = to_xlsx(&rows.map(|row| row.map(str::to_owned).to_vec()), |column| column == 2).unwrap();
        let mut workbook = Xlsx::new(std::io::Cursor::new(bytes)).unwrap();
        let range = workbook.worksheet_range("Sheet1").unwrap();
        let mut expected = rows.map(|row| row.map(|cell| Data::String(cell.into())));
        expected[1][2] = Data::Float(8.5);
        assert_eq!(range.rows().collect::<Vec<_>>(), expected);
        assert!(workbook.worksheet_formula("Sheet1").unwrap().is_empty());
    }

    #[test]
    fn cell_longer_than_excel_allows_is_rejected() {
        assert!(to_xlsx(&[vec!["x".repeat(40_000)]], |_| false).is_err());
    }
}
