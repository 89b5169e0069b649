//! Splits CSV text into rows and tracks their line numbers.

use csv::ReaderBuilder;

/// One CSV row, with any number of cells.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Line {
    /// The line on which the row starts, counted from 1 as in a text editor.
    pub line: u64,
    /// The row's cells, from left to right.
    pub cells: Vec<String>,
}

impl Line {
    /// Returns true if every cell is blank.
    pub fn is_empty(&self) -> bool {
        self.cells.iter().all(|cell| cell.trim().is_empty())
    }

    /// Returns the text of the cell at index `at`, or an empty string if the row is too short.
    pub fn cell(&self, at: usize) -> &str {
        self.cells.get(at).map_or("", String::as_str)
    }
}

/// Rows in file order.
pub type Lines = Vec<Line>;

/// Splits CSV text into rows, using `delimiter` to separate cells.
pub fn split(text: &str, delimiter: u8) -> impl Iterator<Item = csv::Result<Line>> {
    let mut line_counter = LineCounter { text: text.as_bytes(), at: 0, line: 1 };
    let mut reader = ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(delimiter);
    reader.from_reader(text.as_bytes()).into_records().map(move |record| {
        let record = record?;
        let start = record.position().map_or(0, csv::Position::byte);
        let line = line_counter.line_of(usize::try_from(start).unwrap_or(usize::MAX));
        Ok(Line { line, cells: record.iter().map(str::to_owned).collect() })
    })
}

/// Converts byte offsets to line numbers, counted as in a text editor. Offsets must not decrease between calls.
struct LineCounter<'a> {
    text: &'a [u8],
    at: usize,
    line: u64,
}

impl LineCounter<'_> {
    /// Returns the line number at `offset`, after skipping any line breaks there. Skipping is needed because, when
    /// empty lines precede a row, the CSV reader reports the row as starting at the first empty line.
    fn line_of(&mut self, offset: usize) -> u64 {
        while let Some(byte) = self.text.get(self.at) {
            if self.at >= offset && !matches!(byte, b'\r' | b'\n') {
                break;
            }
            let ends_line = match byte {
                b'\n' => true,
                b'\r' => self.text.get(self.at + 1) != Some(&b'\n'),
                _ => false,
            };
            self.line += u64::from(ends_line);
            self.at += 1;
        }
        self.line
    }
}

/// Returns the line number of the byte at `offset`. If that byte is a line break, returns the number of the next
/// non-empty line.
pub fn line_at(text: &[u8], offset: usize) -> u64 {
    LineCounter { text, at: 0, line: 1 }.line_of(offset)
}
