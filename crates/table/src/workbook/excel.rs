//! Reads Excel's formats with calamine.

use std::io::Cursor;

use calamine::{
    Data, DataRef, ExcelDateTime, Reader as _, Sheet, SheetType, SheetVisible, Xls, XlsError, XlsOptions, Xlsx,
    XlsxError,
};

use super::xls_formats::XlsFormats;
use super::{Sheets, bool_text, damaged, number_text, percent_text};
use crate::TableError;
use crate::size::MAX_CELLS;

/// The longest number format that is interpreted. Excel allows 255 characters.
const MAX_FORMAT_BYTES: usize = 255;

/// Reads an `.xlsx` file cell by cell, so that a distant cell doesn't allocate the area before it.
pub(super) fn read_xlsx(bytes: &[u8], sheets: &mut Sheets) -> Result<(), TableError> {
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    for (_, name) in visible_sheets(workbook.sheets_metadata()) {
        let mut has_empty_cells = false;
        let mut reader = workbook.worksheet_cells_reader(&name).map_err(damaged)?;
        while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(damaged)? {
            let format = reader.styles().get(style).and_then(|style| style.number_format.as_ref());
            let format = format.map_or("", |format| &format.format_code);
            let (row, column) = cell.get_position();
            has_empty_cells |= *cell.get_value() == DataRef::Empty;
            sheets.set(row as usize, column as usize, &cell_text(&cell.get_value().clone().into(), format))?;
        }
        drop(reader);
        // Scripts write formulas without results. Such a cell must not pass as a missing score.
        if has_empty_cells {
            let mut reader = workbook.worksheet_cells_reader(&name).map_err(damaged)?;
            while let Some(cell) = reader.next_cell_with_formula_metadata().map_err(damaged)? {
                if cell.value == DataRef::Empty && cell.formula.is_some() {
                    sheets.set(cell.pos.0 as usize, cell.pos.1 as usize, "=…")?;
                }
            }
        }
        sheets.finish(&name)?;
    }
    Ok(())
}

/// Reads an `.xls` file.
pub(super) fn read_xls(bytes: &[u8], sheets: &mut Sheets) -> Result<(), TableError> {
    let mut options = XlsOptions::default();
    options.max_cells = MAX_CELLS;
    let mut workbook = Xls::new_with_options(Cursor::new(bytes), options).map_err(|error| match error {
        XlsError::Password => TableError::Password,
        XlsError::CellLimitExceeded { .. } => TableError::TooManyCells,
        _ if matches!(Xlsx::new(Cursor::new(bytes)), Err(XlsxError::Password)) => TableError::Password,
        error => damaged(error),
    })?;
    let formats = XlsFormats::read(bytes);
    for (index, name) in visible_sheets(workbook.sheets_metadata()) {
        let range = workbook.worksheet_range(&name).map_err(damaged)?;
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, value) in range.used_cells() {
            let (row, column) = (top as usize + row, left as usize + column);
            sheets.set(row, column, &cell_text(value, formats.get(index, row, column)))?;
        }
        sheets.finish(&name)?;
    }
    Ok(())
}

/// Returns the index and name of each visible sheet.
fn visible_sheets(sheets: &[Sheet]) -> Vec<(usize, String)> {
    let is_visible = |sheet: &Sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible;
    let visible = sheets.iter().enumerate().filter(|(_, sheet)| is_visible(sheet));
    visible.map(|(index, sheet)| (index, sheet.name.clone())).collect()
}

/// Returns a cell's text. `format` is its number format, such as `0.00%`.
fn cell_text(value: &Data, format: &str) -> String {
    match value {
        Data::Float(number) => formatted_number(*number, format),
        Data::Int(number) => i32::try_from(*number)
            .map_or_else(|_| number.to_string(), |number| formatted_number(f64::from(number), format)),
        Data::Bool(value) => bool_text(*value),
        Data::DateTime(time) => date_text(time),
        other => other.to_string(),
    }
}

fn formatted_number(number: f64, format: &str) -> String {
    let format = if format.len() > MAX_FORMAT_BYTES { "" } else { format };
    // A percent sign that is quoted or escaped is only a label.
    let is_percentage = format.split('"').step_by(2).any(|part| part.replace("\\%", "").contains('%'));
    if is_percentage {
        return percent_text(number);
    }
    let text = number_text(number);
    let pads_with_zeros = format.bytes().all(|byte| byte == b'0') && text.bytes().all(|byte| byte.is_ascii_digit());
    if pads_with_zeros { format!("{text:0>width$}", width = format.len()) } else { text }
}

fn date_text(time: &ExcelDateTime) -> String {
    // Excel's calendar ends with the year 9999.
    if !(0.0..2_958_466.0).contains(&time.as_f64()) {
        return "#VALUE!".to_owned();
    }
    match time.to_ymd_hms_milli() {
        (_, _, _, hour, minute, second, _) if time.as_f64() < 1.0 => format!("{hour:02}:{minute:02}:{second:02}"),
        (year, month, day, 0, 0, 0, _) => format!("{year:04}-{month:02}-{day:02}"),
        (year, month, day, hour, minute, second, _) => {
            format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}")
        }
    }
}
