use rust_xlsxwriter::{ExcelDateTime, Format as Style, Formula, Workbook};

use super::*;
use crate::spreadsheet::{NumberFormat, is_truncated_id};
use crate::testing::{ods, zip};

/// Parses a workbook, and formats each row as its row number followed by its cells, such as `3 a|b`.
fn rows(bytes: &[u8]) -> Vec<String> {
    let lines = Table::open(bytes).unwrap().lines();
    lines.iter().map(|line| format!("{} {}", line.line, line.cells.join("|"))).collect()
}

fn repeated_cell(rows: u64, columns: u64, text: &str) -> Vec<u8> {
    ods(&format!(
        r#"<table:table><table:table-row table:number-rows-repeated="{rows}">
        <table:table-cell table:number-columns-repeated="{columns}"><text:p>{text}</text:p></table:table-cell>
        </table:table-row></table:table>"#
    ))
}

#[test]
fn xlsx_cells_are_converted_to_text() {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    let style = |format: &str| Style::new().set_num_format(format);
    sheet.write_string(2, 1, "007").unwrap();
    sheet.write_number_with_format(2, 2, 20815, &style("0000000")).unwrap();
    sheet.write_number_with_format(2, 3, 0.85, &style("0%")).unwrap();
    sheet.write_number_with_format(2, 4, 7.25, &style("0.0\"%\"")).unwrap();
    sheet.write_number(4, 0, 0.1 + 0.2).unwrap();
    sheet.write_formula(4, 1, Formula::new("=3+4").set_result("7")).unwrap();
    sheet.write_boolean(4, 2, true).unwrap();
    sheet.write_with_format(4, 3, ExcelDateTime::from_ymd(2026, 2, 1).unwrap(), &style("dd/mm/yy")).unwrap();
    sheet.write_blank(1_000_000, 16_000, &style("0")).unwrap();
    assert_eq!(rows(&workbook.save_to_buffer().unwrap()), ["3 |007|0020815|85%|7.25", "5 0.3|7|TRUE|2026-02-01|"]);
}

#[test]
fn skips_hidden_and_empty_sheets() {
    let mut workbook = Workbook::new();
    workbook.add_worksheet();
    workbook.add_worksheet().set_hidden(true).write_string(0, 0, "hidden").unwrap();
    workbook.add_worksheet().write_string(0, 0, "shown").unwrap();
    assert_eq!(rows(&workbook.save_to_buffer().unwrap()), ["1 shown"]);
    assert_eq!(Table::open(&Workbook::new().save_to_buffer().unwrap()), Err(TableError::Empty));
}

#[test]
fn xls_cells_are_converted_to_text() {
    assert_eq!(rows(include_bytes!("class.xls")), ["2 |student|hw1|day", "3 |Zoë|8.5|2026-02-01", "4 |007|010|85%"]);
}

#[test]
fn ods_cells_are_converted_to_text() {
    let content = r#"
        <style:style style:name="off"><style:table-properties table:display="false"/></style:style>
        <table:table table:style-name="off"><table:table-row>
          <table:table-cell><text:p>hidden</text:p></table:table-cell>
        </table:table-row></table:table>
        <table:table table:name="Scores">
          <table:table-row table:number-rows-repeated="2"><table:table-cell/></table:table-row>
          <table:table-row>
            <table:table-cell office:value-type="string">
              <office:annotation><text:p>a comment</text:p></office:annotation>
              <text:p>a<text:s/>&amp; <text:span>b</text:span></text:p><text:p>&#233;</text:p>
            </table:table-cell>
            <table:covered-table-cell/>
            <table:table-cell table:number-columns-repeated="2" office:value-type="float" office:value="7.25"><text:p>7,3</text:p></table:table-cell>
            <table:table-cell office:value-type="float" office:value="7"><text:p>007</text:p></table:table-cell>
            <table:table-cell office:value-type="percentage" office:value="0.85"/>
            <table:table-cell office:value-type="date" office:date-value="2026-02-01"/>
            <table:table-cell table:formula="of:=1+1"/>
          </table:table-row>
          <table:table-row table:number-rows-repeated="1048570"><table:table-cell table:number-columns-repeated="16384"/></table:table-row>
        </table:table>"#;
    assert_eq!(rows(&ods(content)), ["3 a & b\né||7.25|7.25|007|85%|2026-02-01|=…"]);
}

#[test]
fn repeated_cells_cannot_exceed_size_limits() {
    assert_eq!(Table::open(&repeated_cell(u64::MAX, 1, "x")), Err(TableError::TooManyRows));
    assert_eq!(Table::open(&repeated_cell(1, u64::MAX, "x")), Err(TableError::TooManyCells));
    assert_eq!(Table::open(&repeated_cell(1000, 1, &"x".repeat(100_000))), Err(TableError::TooLarge));
    assert_eq!(Table::open(&repeated_cell(u64::MAX, 0, "x")), Err(TableError::Empty));
}

#[test]
fn encrypted_or_damaged_workbook_is_an_error() {
    let media_type = ("mimetype", "application/vnd.oasis.opendocument.spreadsheet");
    let encrypted = zip(&[media_type, ("META-INF/manifest.xml", "<manifest:encryption-data/>")]);
    assert_eq!(Table::open(&encrypted), Err(TableError::Password));
    let xlsx = crate::spreadsheet::to_xlsx(&[vec!["a".into()]], |_| false).unwrap();
    for file in [&xlsx[..xlsx.len() / 2], &include_bytes!("class.xls")[..600], &ods("<table:table>")] {
        assert!(matches!(Table::open(file), Err(TableError::Damaged(_))));
    }
    assert!(is_workbook(&xlsx) && !is_workbook(&zip(&[("users.csv", "xl/")])));
}

/// A text cell with a decimal comma must not cause the numeric cell 1.125 to be read as 1125.
#[test]
fn numeric_cells_always_use_decimal_point() {
    assert_eq!(NumberFormat::detect(["8,5"], None).read("1.125", None).map(|number| number.value), Ok(11_250));
    assert!(is_truncated_id(&number_text(1.234_567_890_123_456_7e17)));
    assert_eq!(number_text(123_456_789_012.0), "123456789012");
}

/// Reads the cells of a workbook with one row. Those that start with `'` are text.
fn read_numbers(cells: &[&str]) -> Vec<String> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    for (column, cell) in (0..).zip(cells) {
        match cell.strip_prefix('\'') {
            Some(text) => sheet.write_string(0, column, text).unwrap(),
            None => sheet.write_number(0, column, cell.parse::<f64>().unwrap()).unwrap(),
        };
    }
    let table = Table::open(&workbook.save_to_buffer().unwrap()).unwrap();
    let cells = table.lines().remove(0).cells;
    let numbers = table.number_format(cells.iter().map(String::as_str));
    cells.iter().map(|cell| numbers.read(cell, None).map_or_else(|why| why.to_string(), |it| it.to_string())).collect()
}

#[test]
fn point_in_text_separates_thousands_beside_decimal_commas() {
    assert_eq!(read_numbers(&["'8,5", "'1.500", "1.125"]), ["8.5", "1500", "1.125"]);
    assert_eq!(read_numbers(&["'8.5", "'1.500"]), ["8.5", "1.5"]);
    assert_eq!(read_numbers(&["7", "'1.500"]), ["7", "1.5"]);
    assert_eq!(read_numbers(&["'8,5", "7.5", "'1.500"])[2], "can be 1.5000 or 1500; write one of these");
}

#[test]
fn ods_tells_text_from_numbers() {
    let table = Table::open(&ods(r#"<table:table><table:table-row>
        <table:table-cell office:value-type="string"><text:p>1.500</text:p></table:table-cell>
        <table:table-cell office:value-type="float" office:value="1.125"><text:p>1,125</text:p></table:table-cell>
        </table:table-row></table:table>"#));
    assert_eq!(table.unwrap().text_numbers().iter().collect::<Vec<_>>(), ["1.500"]);
}
