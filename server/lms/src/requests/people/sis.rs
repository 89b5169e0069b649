//! Parses Canvas's SIS files, which are CSV files with a header line, into rows with named columns.
//!
//! Cells are always plain text. Unlike a spreadsheet, Lectern gives no meaning to a leading `=`, `+`, `-` or `@`.

use std::borrow::Cow;

use lectern_proto::internal::v1::{ImportedRow, RowProblem, Words};
use lectern_proto::v1::{ImportAction, ImportRow};
pub(crate) use lectern_tables::spreadsheet::Line;
use lectern_tables::spreadsheet::{line_at, split};

use crate::store::phrases::{Value, because, rows};
use crate::store::refusal::{Refusal, Result, bad_row, refuse, truncate_values};
use crate::store::{limits, phrases};

/// The accepted names of a column: the canonical name, followed by any aliases.
pub(crate) type Column = &'static [&'static str];

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    /// The line on which the row starts. The header is line 1.
    pub line: u64,
    /// One trimmed cell for each requested column. A cell is empty if the file has no value for it.
    pub cells: Vec<String>,
    /// An error message if the row has more cells than the header.
    pub problem: Option<Words>,
}

/// A parsed file.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Sheet {
    /// The rows in file order, without blank rows.
    pub rows: Vec<Row>,
    /// The canonical names of the requested columns that the header lacks.
    pub missing: Vec<&'static str>,
}

impl Sheet {
    /// Refuses the file if any required column is missing. Each missing column is reported as a problem on the header
    /// line.
    pub(crate) fn require(&self, file: &dyn Value, required: &[&'static str]) -> Result<()> {
        let rows: Vec<RowProblem> = required
            .iter()
            .filter(|name| self.missing.contains(name))
            .map(|name| bad_row(1, *name, rows::missing_column(&file, name)))
            .collect();
        if rows.is_empty() { Ok(()) } else { Err(bad_rows(rows).into()) }
    }
}

/// Returns a refusal that lists every bad row.
pub(crate) fn bad_rows(rows: Vec<RowProblem>) -> Refusal {
    let count = rows.len();
    let first = rows.first().cloned().unwrap_or_default();
    let refusal = because::bad_rows(&count, &first.line, &first.words.unwrap_or_default()).with("rows", count);
    Refusal { rows, ..refusal }
}

/// Builds a row of an import's response, shortening the message if needed.
pub(crate) fn imported_row(line: u64, action: ImportAction, subject: &str, message: Words) -> ImportedRow {
    ImportedRow { line, action: action.into(), subject: subject.into(), words: Some(truncate_values(message)) }
}

/// Builds the response row for a bad row that a partial import refused.
pub(crate) fn refused_row(problem: &RowProblem) -> ImportedRow {
    let message = problem.words.clone().unwrap_or_default();
    imported_row(problem.line, ImportAction::Refused, &problem.subject, message)
}

/// Renders the rows for a preview's response.
pub(crate) fn preview_rows(rows: &[ImportedRow]) -> Vec<ImportRow> {
    rows.iter().map(phrases::import_row).collect()
}

/// Splits a file into its non-blank lines, starting with the header. `file` is the name to show in messages.
///
/// Also accepts semicolons as the delimiter, because spreadsheets use them in locales with a decimal comma. The number
/// of columns is limited, so that callers can report on each column.
pub(crate) fn lines(file: &dyn Value, bytes: &[u8]) -> Result<Vec<Line>> {
    let lines = parse_lines(file, bytes, true)?;
    check_row_limit(file, &lines)?;
    let (columns, max) = (lines[0].cells.len(), limits::IMPORT_COLUMNS);
    if columns > max { Err(too_large(file, "columns", columns, max).into()) } else { Ok(lines) }
}

/// Refuses a file with too many cells. Only counts delimiters, so no cell is allocated.
fn check_cell_limit(file: &dyn Value, bytes: &[u8]) -> Result<()> {
    let (cells, max) = (bytes.iter().filter(|byte| b",;\t".contains(byte)).count(), limits::IMPORT_CELLS);
    if cells > max { Err(too_large(file, "cells", cells, max).into()) } else { Ok(()) }
}

/// Refuses a file with too many rows. Callers check the header first, so that users aren't told to split a file whose
/// format is wrong anyway.
fn check_row_limit(file: &dyn Value, lines: &[Line]) -> Result<()> {
    let max = limits::IMPORT_ROWS;
    if lines.len() > max + 1 { Err(too_large(file, "rows", max + 1, max).into()) } else { Ok(()) }
}

/// Parses a file's non-blank lines. Stops one row past the row limit, which is enough to detect that the file has too
/// many rows.
fn parse_lines(file: &dyn Value, bytes: &[u8], allow_semicolons: bool) -> Result<Vec<Line>> {
    check_cell_limit(file, bytes)?;
    if bytes.len() > limits::IMPORT_BYTES {
        return Err(too_large(file, "bytes", bytes.len(), limits::IMPORT_BYTES).into());
    }
    let text = decode_text(file, bytes)?;
    let mut lines: Vec<Line> = Vec::new();
    for line in split(&text, delimiter(bytes, &text, allow_semicolons)) {
        let Line { line, cells } = line.map_err(|problem| because::not_csv(&file, &problem.to_string()))?;
        let cells: Vec<String> = cells.iter().map(|cell| cell.trim().to_owned()).collect();
        if cells.iter().all(String::is_empty) {
            continue;
        }
        lines.push(Line { line, cells });
        if lines.len() > limits::IMPORT_ROWS + 1 {
            break;
        }
    }
    match lines.first() {
        None => refuse(because::empty_file(&file)),
        Some(header) if matches!(&header.cells[..], [cell] if cell.contains([';', '\t'])) => {
            refuse(because::not_separated_by_commas(&file))
        }
        Some(_) => Ok(lines),
    }
}

/// Parses a file into rows with one cell for each of `columns`. `file` is the name to show in messages.
pub(crate) fn import(file: &dyn Value, bytes: &[u8], columns: &[Column]) -> Result<Sheet> {
    let lines = parse_lines(file, bytes, false)?;
    let (header, mut sheet) = (&lines[0].cells, Sheet::default());
    let (positions, width) = (find_columns(file, header, columns, &mut sheet)?, header.len());
    check_row_limit(file, &lines)?;
    for Line { line, cells } in lines.into_iter().skip(1) {
        let cell =
            |position: &Option<usize>| position.and_then(|position| cells.get(position).cloned()).unwrap_or_default();
        let problem = (cells.len() > width).then(|| rows::too_many_cells(&cells.len(), &width));
        sheet.rows.push(Row { line, cells: positions.iter().map(cell).collect(), problem });
    }
    Ok(sheet)
}

fn too_large(file: &dyn Value, unit: &str, actual: usize, limit: usize) -> Refusal {
    because::file_too_large(&file, &limit, &unit).with("limit", limit).with("actual", actual)
}

/// Decodes a file and strips any byte-order mark. Accepts UTF-8, or UTF-16 with a byte-order mark (the "Unicode text"
/// format of spreadsheets). The refusal for invalid UTF-8 names the line of the first bad byte.
fn decode_text<'a>(file: &dyn Value, bytes: &'a [u8]) -> Result<Cow<'a, str>> {
    let decode_utf16 = |from_bytes: fn([u8; 2]) -> u16| -> Option<String> {
        let pairs = bytes[2..].chunks(2).map(|pair| Some(from_bytes(pair.try_into().ok()?)));
        String::from_utf16(&pairs.collect::<Option<Vec<u16>>>()?).ok()
    };
    let decoded = match bytes {
        [0xFF, 0xFE, ..] => decode_utf16(u16::from_le_bytes),
        [0xFE, 0xFF, ..] => decode_utf16(u16::from_be_bytes),
        _ => return utf8(file, bytes).map(Cow::Borrowed),
    };
    match decoded {
        Some(text) => Ok(Cow::Owned(text)),
        None => refuse(because::bad_utf16(&file)),
    }
}

/// Picks the delimiter from the header line. Spreadsheets use tabs when they save as UTF-16.
fn delimiter(bytes: &[u8], text: &str, allow_semicolons: bool) -> u8 {
    let header = text.lines().next().unwrap_or_default();
    let is_utf16 = matches!(bytes, [0xFF, 0xFE, ..] | [0xFE, 0xFF, ..]);
    if is_utf16 && header.contains('\t') {
        b'\t'
    } else if allow_semicolons && header.matches(';').count() > header.matches(',').count() {
        b';'
    } else {
        b','
    }
}

fn utf8<'a>(file: &dyn Value, bytes: &'a [u8]) -> Result<&'a str> {
    match std::str::from_utf8(bytes) {
        Ok(text) => Ok(text.strip_prefix('\u{FEFF}').unwrap_or(text)),
        Err(problem) => {
            let line = line_at(bytes, problem.valid_up_to());
            Err(because::bad_utf8(&file, &line).with("line", line).into())
        }
    }
}

/// Returns each column's position in the header, and adds missing columns to `sheet.missing`. Refuses the file if a
/// column appears twice.
fn find_columns(
    file: &dyn Value,
    header: &[String],
    columns: &[Column],
    sheet: &mut Sheet,
) -> Result<Vec<Option<usize>>> {
    let names: Vec<String> = header.iter().map(|name| name.to_lowercase()).collect();
    let mut positions = Vec::with_capacity(columns.len());
    for column in columns {
        let mut found = names.iter().enumerate().filter(|(_, name)| column.contains(&name.as_str()));
        positions.push(found.next().map(|(position, _)| position));
        if let Some((_, name)) = found.next() {
            return refuse(because::column_twice(&file, &name));
        }
        if positions.last() == Some(&None) {
            sheet.missing.push(column[0]);
        }
    }
    Ok(positions)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::store::refusal::{Failure, Reason};

    const COLUMNS: &[Column] = &[&["user_id"], &["login_id", "login"], &["email"]];

    fn rows(text: &str) -> Vec<(u64, Vec<String>)> {
        let sheet = import(&"users.csv", text.as_bytes(), COLUMNS).unwrap();
        sheet.rows.into_iter().map(|row| (row.line, row.cells)).collect()
    }

    fn refusal(bytes: &[u8]) -> Refusal {
        match import(&"users.csv", bytes, COLUMNS) {
            Err(Failure::Refused(refusal)) => *refusal,
            other => panic!("{other:?}"),
        }
    }

    /// Column order, case, whitespace, line endings and a byte-order mark make no difference.
    #[test]
    fn finds_cells_by_column_name() {
        for text in ["Login, user_id ,x\nada, s1,\nbob,s2\n", "\u{FEFF}login,USER_ID,x\r\nada,s1,\r\n\r\nbob,s2"] {
            let cells: Vec<_> = rows(text).into_iter().map(|(_, cells)| cells).collect();
            assert_eq!(cells, [["s1", "ada", ""], ["s2", "bob", ""]], "{text}");
        }
    }

    /// Line numbers must match those shown in a text editor.
    #[test]
    fn line_numbers_include_blank_lines_and_quoted_newlines() {
        let text = "\n\nuser_id,login_id\r\ns1,ada\r\n\r\n,\r\n\"s\r\n2\",bob\r\ns3,eve";
        assert_eq!(rows(text).iter().map(|(line, _)| *line).collect::<Vec<_>>(), [4, 7, 9]);
    }

    #[test]
    fn rejects_invalid_utf8_with_line_number() {
        let refusal = refusal(b"user_id,login_id\r\ns1,ada\r\ns2,b\xF6b\r\n");
        assert_eq!((refusal.reason, refusal.metadata["line"].as_str()), (Reason::BadUtf8, "3"));
    }

    #[test]
    fn rejects_malformed_file_with_explanation() {
        for (text, expected) in [
            ("", "is empty"),
            ("\n \n", "is empty"),
            ("user_id;login_id\ns1;ada\n", "separated by commas"),
            ("user_id,login_id,login\n", "twice"),
        ] {
            let refusal = refusal(text.as_bytes());
            assert!(refusal.message().contains(expected), "{text:?}: {}", refusal.message());
            assert_eq!(refusal.reason, Reason::BadRows);
        }
    }

    #[test]
    fn enforces_byte_and_row_limits() {
        assert_eq!(refusal(&vec![b'a'; limits::IMPORT_BYTES + 1]).reason, Reason::TooLarge);
        let long = |header: &str, rows: usize| format!("{header}\n{}", "s\n".repeat(rows));
        assert!(import(&"users.csv", long("user_id", limits::IMPORT_ROWS).as_bytes(), COLUMNS).is_ok());
        for (header, expected) in
            [("user_id", "more than 20000 rows"), ("user_id;email", "separated by commas"), ("login,login_id", "twice")]
        {
            let refusal = refusal(long(header, limits::IMPORT_ROWS + 1).as_bytes());
            assert!(refusal.message().contains(expected), "{header}: {}", refusal.message());
        }
    }

    #[test]
    fn reports_all_missing_columns() {
        let sheet = import(&"users.csv", b"name\nAda\n", COLUMNS).unwrap();
        let Err(Failure::Refused(refusal)) = sheet.require(&"users.csv", &["user_id", "login_id"]) else { panic!() };
        assert_eq!(refusal.rows.iter().map(|row| &*row.subject).collect::<Vec<_>>(), ["user_id", "login_id"]);
    }

    #[test]
    fn flags_row_with_extra_cells() {
        let sheet = import(&"users.csv", b"user_id,login_id\ns1,Byron, Ada\n", COLUMNS).unwrap();
        assert_eq!(sheet.rows[0].problem, Some(rows::too_many_cells(&3_usize, &2_usize)));
    }

    /// Generates cells without leading or trailing whitespace.
    fn cell() -> impl Strategy<Value = String> {
        "[^\u{0}-\u{1f}\u{feff}]{1,10}".prop_filter("it is trimmed", |cell| !cell.is_empty() && cell.trim() == cell)
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let _ = import(&"users.csv", &bytes, COLUMNS);
        }

        #[test]
        fn quoted_cells_round_trip(cells in proptest::collection::vec(cell(), 3)) {
            let quoted: Vec<_> = cells.iter().map(|cell| format!("\"{}\"", cell.replace('"', "\"\""))).collect();
            let text = format!("user_id,login,email\n{}\n", quoted.join(","));
            prop_assert_eq!(rows(&text), [(2, cells)]);
        }
    }
}
