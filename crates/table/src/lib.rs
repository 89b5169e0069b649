//! CSV files, however they were saved.
//!
//! [`Csv::open`] finds out a file's encoding and what separates its cells. [`Numbers`] tells decimal marks from those between
//! thousands. Both refuse to guess where a file could mean two things, and name the line.
//!
//! [`split`] makes lines of text by a separator that is known. It depends on nothing else, so that replicated state may use it: what
//! it makes of a text never changes.

mod cells;
mod dialect;
mod numbers;
mod size;
mod split;
mod text;
mod write;

pub use cells::{clean, fold, is_shortened, narrow, unguarded, whole_id};
pub use lectern_encoding::Doubt;
use lectern_encoding::decode_names;
pub use numbers::{Number, Numbers, Unreadable};
pub use size::check_size;
pub use split::{Line, Lines, Split, line_at, split};
pub use write::{one_row_a_line, to_csv};

/// Why a file cannot be read as a table, as the rest of a sentence that begins with its name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    /// Another kind of file.
    #[error("is {0}; open it in a spreadsheet and save it as \"CSV UTF-8\"")]
    NotText(&'static str),
    /// A cell that goes on to the end of the file.
    #[error("has a quotation mark on line {line} that is never closed; remove it or close it")]
    OpenQuote {
        /// The line on which it opens.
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

/// The text of a file, and how it was saved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Csv {
    text: String,
    delimiter: u8,
    doubt: Option<Doubt>,
}

impl Csv {
    /// Reads a file: UTF-8, UTF-16 or an older encoding; cells separated by commas, semicolons, tabs or bars.
    pub fn open(bytes: &[u8]) -> Result<Self, Problem> {
        if let Some(kind) = text::other_kind(bytes) {
            return Err(Problem::NotText(kind));
        }
        check_size([bytes])?;
        let decoded = decode_names(bytes);
        let (doubt, mut text) = (decoded.doubt(), decoded.text.into_owned());
        text::remove_fence(&mut text);
        let told = dialect::take_separator_line(&mut text);
        let delimiter = told.unwrap_or_else(|| dialect::delimiter(&text));
        let text = dialect::tidy(&text, delimiter)?;
        Ok(Self { text, delimiter, doubt })
    }

    /// Returns what separates its cells.
    pub fn delimiter(&self) -> u8 {
        self.delimiter
    }

    /// Why letters may be wrong.
    pub fn doubt(&self) -> Option<&Doubt> {
        self.doubt.as_ref()
    }

    /// Its lines, as they are.
    pub fn lines(&self) -> Lines {
        split(&self.text, self.delimiter).flatten().filter(|line| !line.is_empty()).collect()
    }

    /// Its lines with every cell [cleaned](clean). There is at least one.
    pub fn clean_lines(&self) -> Result<Lines, Problem> {
        let mut lines = self.lines();
        size::check_area(&lines)?;
        for cell in lines.iter_mut().flat_map(|line| &mut line.cells) {
            *cell = clean(cell);
        }
        lines.retain(|line| !line.is_empty());
        if lines.is_empty() { Err(Problem::Empty) } else { Ok(lines) }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const ROWS: [[&str; 3]; 3] = [["student", "hw1", "note"], ["zoë", "8.5", "a, b; c"], ["maren", "7", "two\nlines"]];

    fn read(bytes: &[u8]) -> Vec<(u64, Vec<String>)> {
        let lines = Csv::open(bytes).unwrap().clean_lines().unwrap();
        lines.into_iter().map(|line| (line.line, line.cells)).collect()
    }

    fn written(delimiter: char) -> String {
        let cell = |cell: &&str| format!("\"{cell}\"");
        let row = |row: &[&str; 3]| row.iter().map(cell).collect::<Vec<_>>().join(&delimiter.to_string());
        ROWS.iter().map(row).collect::<Vec<_>>().join("\r\n")
    }

    fn wide(text: &str, of: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(of).collect()
    }

    #[test]
    fn a_table_is_the_same_in_every_encoding_and_with_every_separator() {
        for delimiter in [',', ';', '\t', '|'] {
            let text = written(delimiter);
            let marked = format!("\u{feff}{text}");
            let files = [
                text.clone().into_bytes(),
                marked.clone().into_bytes(),
                wide(&marked, u16::to_le_bytes),
                wide(&marked, u16::to_be_bytes),
                wide(&text, u16::to_le_bytes),
                wide(&text, u16::to_be_bytes),
                text.replace('ë', "\0").bytes().map(|byte| if byte == 0 { 0xeb } else { byte }).collect(),
            ];
            for (at, file) in files.iter().enumerate() {
                let expected: Vec<_> = (1..).zip(ROWS.map(|row| row.map(str::to_owned).to_vec())).collect();
                assert_eq!(read(file), expected, "{delimiter:?}, file {at}");
            }
        }
        assert_eq!(Csv::open(b"name\n\nZo\xeb\n").unwrap().doubt().map(|doubt| doubt.line), Some(3));
        assert_eq!(Csv::open("name\nZoë\n".as_bytes()).unwrap().doubt(), None);
        let twice = Csv::open("name\nZoÃ«\n".as_bytes()).unwrap();
        assert_eq!((&*twice.lines()[1].cells[0], twice.doubt().map(|doubt| doubt.line)), ("Zoë", Some(2)));
    }

    #[test]
    fn what_programs_put_around_a_table_is_no_part_of_it_and_counts_as_lines() {
        for (text, line) in [
            ("sep=;\nstudent;hw1\nada;1,5", 2),
            ("\"sep=;\"\r\nstudent;hw1\r\nada;1,5", 2),
            ("```csv\nstudent;hw1\nada;1,5\n```\n", 2),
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
    fn what_is_no_table_is_refused_with_its_place() {
        let refused = |bytes: &[u8]| Csv::open(bytes).and_then(|csv| csv.clean_lines()).unwrap_err().to_string();
        assert!(refused(b"a,b\n1,\"2\n3,4\n").contains("quotation mark on line 2"));
        assert!(refused(b"PK\x03\x04....xl/workbook.xml").contains("Excel workbook"));
        assert!(refused(b"%PDF-1.7").contains("PDF"));
        for empty in ["", "\n \n", ",,\n", "\u{feff}"] {
            assert!(refused(empty.as_bytes()).contains("is empty"), "{empty:?}");
        }
    }

    #[test]
    fn commas_in_titles_and_numbers_separate_nothing_where_semicolons_do() {
        assert_eq!(read(b"Student;Essay, part 1\nada;8,5\nbob;7,25\n")[1].1, ["ada", "8,5"]);
        assert_eq!(read(b"Class list; spring\nid,name\n1,Ada\n2,Bob\n")[1].1, ["id", "name"]);
        assert_eq!(read(b"student\nada\nbob\n")[2].1, ["bob"]);
    }

    proptest! {
        #[test]
        fn no_bytes_make_it_panic(bytes in proptest::collection::vec(any::<u8>(), 0..300)) {
            if let Ok(csv) = Csv::open(&bytes) {
                let _ = csv.clean_lines();
            }
        }

        #[test]
        fn what_is_written_comes_back(
            rows in proptest::collection::vec(proptest::collection::vec("[a-zé,;\"' =0-9]{0,8}", 3), 1..6),
        ) {
            let header = ["one", "two", "three"].map(str::to_owned).to_vec();
            let rows: Vec<Vec<String>> = [header].into_iter().chain(rows).collect();
            let read = Csv::open(&to_csv(b',', &rows)).unwrap().lines();
            let expected = rows.into_iter().filter(|row| row.iter().any(|cell| !cell.trim().is_empty()));
            prop_assert_eq!(read.into_iter().map(|line| line.cells).collect::<Vec<_>>(), expected.collect::<Vec<_>>());
        }
    }
}
