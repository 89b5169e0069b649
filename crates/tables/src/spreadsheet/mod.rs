//! Reads and writes tables: CSV files and workbooks. Reading supports the encodings, delimiters and number formats that
//! spreadsheets produce.
//!
//! Start with [`Table::open`], which detects a file's format, encoding and delimiter. [`NumberFormat`] distinguishes
//! decimal separators from thousands separators. Ambiguous input is reported instead of being silently guessed.
//!
//! [`split`] splits text into rows, given a known delimiter. That function does no format detection, and its output for
//! a given input never changes. It is therefore safe to use in the replicated state machine.

mod cells;
mod dialect;
mod numbers;
mod size;
mod split;
mod text;
mod workbook;
mod write;
mod write_xlsx;

use std::collections::BTreeSet;

pub use cells::{clean, fold, is_truncated_id, normalize_width, strip_float_suffix, unescape_formula};
pub use lectern_base::encoding::EncodingWarning;
pub use numbers::{Number, NumberError, NumberFormat};
pub use size::check_size;
pub use split::{Line, Lines, line_at, split};
pub use workbook::is_workbook;
pub use write::{to_csv, to_csv_preserving_lines};
pub use write_xlsx::to_xlsx;

/// The reason why a file can't be read as a table. The message continues a sentence that starts with the file name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TableError {
    /// The file has another format, such as PDF. Holds a description of the format.
    #[error("is {0}; save the table as .xlsx or .csv")]
    Unsupported(&'static str),
    /// The workbook is encrypted.
    #[error("is protected by a password; save it without one")]
    Password,
    /// The workbook can't be parsed. Holds the parser's message.
    #[error("is not a readable workbook ({0}); open it in a spreadsheet and save it as .xlsx")]
    Damaged(String),
    /// The workbook is too large once it is unpacked.
    #[error("unpacks to more than {} MiB; split it into smaller files", size::MAX_UNPACKED_BYTES >> 20)]
    TooLarge,
    /// A quoted cell is never closed.
    #[error("has a quotation mark on line {line} that is never closed; remove it or close it")]
    OpenQuote {
        /// The line of the opening quote.
        line: u64,
    },
    /// No cell has any text.
    #[error("is empty; its first line must name the columns")]
    Empty,
    /// The file has too many rows.
    #[error("has more than {} rows; split it into smaller files", size::MAX_ROWS)]
    TooManyRows,
    /// The file has too many cells.
    #[error("has more than {} cells; remove columns, or split it into smaller files", size::MAX_CELLS)]
    TooManyCells,
}

/// A CSV file, or one sheet of a workbook.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// `None` for a workbook.
    delimiter: Option<u8>,
    /// Empty for a CSV file.
    pub(crate) sheet_name: String,
    lines: Lines,
    encoding_warning: Option<EncodingWarning>,
    text_numbers: BTreeSet<String>,
}

impl Table {
    /// Reads a CSV file, or the first visible sheet of a workbook that has any text.
    pub fn open(bytes: &[u8]) -> Result<Self, TableError> {
        Self::open_all(bytes)?.into_iter().next().ok_or(TableError::Empty)
    }

    /// Reads a CSV file, or all visible sheets of a workbook that have any text. The format is detected from the
    /// contents, because file names are often wrong.
    ///
    /// A workbook can be `.xlsx`, `.xls` or `.ods`. CSV can be in UTF-8, UTF-16 or a legacy encoding, with cells that
    /// are separated by commas, semicolons, tabs or pipes.
    pub fn open_all(bytes: &[u8]) -> Result<Vec<Self>, TableError> {
        if let Some(sheets) = workbook::read(bytes)? {
            return Ok(sheets);
        }
        if let Some(kind) = text::detect_other_format(bytes) {
            return Err(TableError::Unsupported(kind));
        }
        check_size([bytes])?;
        let decoded = lectern_base::encoding::decode(bytes);
        let (encoding_warning, mut text) = (decoded.warning(), decoded.text.into_owned());
        // Some systems export HTML or XML under the name `.xls`.
        if text.trim_start().starts_with('<') && text.to_ascii_lowercase().contains("<table") {
            return Err(TableError::Unsupported("a web page or XML, which a spreadsheet can open"));
        }
        if text.trim_end_matches('\0').contains('\0') {
            return Err(TableError::Unsupported("binary data, or UTF-16 without its byte order mark"));
        }

        text::remove_fence(&mut text);
        let declared = dialect::take_separator_line(&mut text);
        let delimiter = declared.unwrap_or_else(|| dialect::detect_delimiter(&text));
        let text = dialect::trim_before_quotes(&text, delimiter)?;
        let lines = split(&text, delimiter).flatten().filter(|line| !line.is_empty()).collect();
        Ok(vec![Self { delimiter: Some(delimiter), lines, encoding_warning, ..Self::default() }])
    }

    /// Returns the byte that separates cells, or `None` for a workbook.
    pub fn delimiter(&self) -> Option<u8> {
        self.delimiter
    }

    /// Returns the numbers such as `1.500` that a workbook holds as text, and never in a numeric cell.
    pub fn text_numbers(&self) -> &BTreeSet<String> {
        &self.text_numbers
    }

    /// Infers the format of the table's numbers from some of its `cells`.
    pub fn number_format<'a>(&self, cells: impl IntoIterator<Item = &'a str>) -> NumberFormat {
        NumberFormat::detect(cells, self.delimiter()).with_text_numbers(&self.text_numbers)
    }

    /// Returns a warning if some characters may have been decoded incorrectly.
    pub fn encoding_warning(&self) -> Option<&EncodingWarning> {
        self.encoding_warning.as_ref()
    }

    /// Returns the non-empty rows, without cleaning their cells.
    pub fn lines(&self) -> Lines {
        self.lines.clone()
    }

    /// Returns the non-empty rows with every cell [cleaned](clean). Fails if there are no such rows.
    pub fn clean_lines(&self) -> Result<Lines, TableError> {
        let mut lines = self.lines();
        size::check_area(&lines)?;
        for cell in lines.iter_mut().flat_map(|line| &mut line.cells) {
            *cell = clean(cell);
        }
        lines.retain(|line| !line.is_empty());
        if lines.is_empty() { Err(TableError::Empty) } else { Ok(lines) }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const ROWS: [[&str; 3]; 3] = [["student", "hw1", "note"], ["zoë", "8.5", "a, b; c"], ["maren", "7", "two\nlines"]];

    fn read(bytes: &[u8]) -> Vec<(u64, Vec<String>)> {
        let lines = Table::open(bytes).unwrap().clean_lines().unwrap();
        lines.into_iter().map(|line| (line.line, line.cells)).collect()
    }

    fn sample_csv(delimiter: char) -> String {
        let cell = |cell: &&str| format!("\"{cell}\"");
        let row = |row: &[&str; 3]| row.iter().map(cell).collect::<Vec<_>>().join(&delimiter.to_string());
        ROWS.iter().map(row).collect::<Vec<_>>().join("\r\n")
    }

    fn utf16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    #[test]
    fn detects_encoding_and_delimiter() {
        for delimiter in [',', ';', '\t', '|'] {
            let text = sample_csv(delimiter);
            let with_bom = format!("\u{feff}{text}");
            let files = [
                text.clone().into_bytes(),
                with_bom.clone().into_bytes(),
                utf16(&with_bom, u16::to_le_bytes),
                utf16(&with_bom, u16::to_be_bytes),
                text.replace('ë', "\0").bytes().map(|byte| if byte == 0 { 0xeb } else { byte }).collect(),
            ];
            for (at, file) in files.iter().enumerate() {
                let expected: Vec<_> = (1..).zip(ROWS.map(|row| row.map(str::to_owned).to_vec())).collect();
                assert_eq!(read(file), expected, "{delimiter:?}, file {at}");
            }
        }
        assert_eq!(Table::open(b"name\n\nZo\xeb\n").unwrap().encoding_warning().map(|doubt| doubt.line), Some(3));
        assert_eq!(Table::open("name\nZoë\n".as_bytes()).unwrap().encoding_warning(), None);
        assert!(Table::open(&utf16("name\nAda\n", u16::to_le_bytes)).is_err());
    }

    /// `sep=` lines, code fences and blank lines are skipped, but still count towards line numbers.
    #[test]
    fn skips_non_table_lines() {
        for (text, line) in [
            ("sep=;\nstudent;hw1\nada;1,5", 2),
            ("\"sep=;\"\r\nstudent;hw1\r\nada;1,5", 2),
            ("```csv\nstudent;hw1\nada;1,5\n```\n", 2),
            ("\r\n````csv\r\nstudent;hw1\r\nada;1,5\r\n````\r\n", 3),
            ("```\nstudent;hw1\nada;1,5", 2),
            ("\n\nstudent; hw1\n;\nada; \"1,5\"\n;;;\n", 3),
            ("student;hw1\rada;1,5\r", 1),
        ] {
            let rows = read(text.as_bytes());
            assert_eq!(rows[0], (line, vec!["student".to_owned(), "hw1".to_owned()]), "{text:?}");
            assert_eq!(rows[1].1[..2], ["ada", "1,5"], "{text:?}");
            assert_eq!(rows.len(), 2, "{text:?}");
        }
    }

    #[test]
    fn rejects_malformed_binary_and_empty_files() {
        let refused = |bytes: &[u8]| Table::open(bytes).and_then(|csv| csv.clean_lines()).unwrap_err().to_string();
        assert!(refused(b"a,b\n1,\"2\n3,4\n").contains("quotation mark on line 2"));
        assert!(refused(b"PK\x03\x04....xl/workbook.xml").contains("not a readable workbook"));
        assert!(refused(b"<html><body><TABLE><tr><td>id").contains("web page"));
        assert!(refused(b"%PDF-1.7").contains("PDF"));
        for empty in ["", "\n \n", ",,\n", "\u{feff}"] {
            assert!(refused(empty.as_bytes()).contains("is empty"), "{empty:?}");
        }
    }

    #[test]
    fn delimiter_detection_ignores_punctuation_in_cells() {
        assert_eq!(read(b"Student;Essay, part 1\nada;8,5\nbob;7,25\n")[1].1, ["ada", "8,5"]);
        assert_eq!(read(b"Class list; spring\nid,name\n1,Ada\n2,Bob\n")[1].1, ["id", "name"]);
        assert_eq!(read(b"student\nada\nbob\n")[2].1, ["bob"]);
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_do_not_panic(bytes in proptest::collection::vec(any::<u8>(), 0..300)) {
            if let Ok(csv) = Table::open(&bytes) {
                let _ = csv.clean_lines();
            }
        }

        #[test]
        fn written_csv_round_trips(
            rows in proptest::collection::vec(proptest::collection::vec("[a-zé,;\"' =0-9]{0,8}", 3), 1..6),
        ) {
            let header = ["one", "two", "three"].map(str::to_owned).to_vec();
            let rows: Vec<Vec<String>> = [header].into_iter().chain(rows).collect();
            let read = Table::open(&to_csv(b',', &rows)).unwrap().lines();
            let expected = rows.into_iter().filter(|row| row.iter().any(|cell| !cell.trim().is_empty()));
            prop_assert_eq!(read.into_iter().map(|line| line.cells).collect::<Vec<_>>(), expected.collect::<Vec<_>>());
        }
    }
}
