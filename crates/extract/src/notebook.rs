//! Jupyter notebooks as text: their cells in order, code with the numbers of its lines, and what it printed.
//!
//! ```text
//! -- cell 2: code --
//!  1  total = sum(steps)
//!  2  draw(total)
//! -- output --
//! (a picture)
//! ```
//!
//! A line of this text belongs to a line of a cell ([`Notebook::cell_line`]), which is how people and comments name it.

mod json;
mod outputs;
mod sources;

use serde::de::{Error as _, MapAccess, SeqAccess};

use crate::sanitise;
use json::Sink;
use outputs::Outputs;

/// The maximum size of a notebook's file. Most of a large notebook is pictures, which are skipped.
pub const MAX_NOTEBOOK_BYTES: u64 = 32 << 20;
/// The maximum number of cells.
const MAX_CELLS: u32 = 20_000;
/// The maximum number of lines, including outputs.
const MAX_LINES: usize = 500_000;

/// A base64 string longer than this is a picture, and no text that anybody reads.
const PACKED: usize = 120;

/// The reason why a file can't be read as a notebook.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotebookError {
    /// The file is not JSON, or has no list of cells.
    #[error("this file is not a notebook")]
    Invalid,
    /// The file is larger than [`MAX_NOTEBOOK_BYTES`].
    #[error("this notebook is larger than {} MiB", MAX_NOTEBOOK_BYTES >> 20)]
    TooLarge,
    /// The notebook has too many cells.
    #[error("this notebook has more than {MAX_CELLS} cells")]
    TooManyCells,
    /// The notebook has too many lines.
    #[error("this notebook has more than {MAX_LINES} lines")]
    TooManyLines,
}

/// A line of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CellLine {
    /// The cell, counted from 1.
    pub cell: u32,
    /// The line in it, counted from 1.
    pub line: u32,
}

/// A notebook as text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notebook {
    text: String,
    lines: Vec<Line>,
    /// Lines of the file, and the lines of cells that stand there.
    sources: Vec<(u32, CellLine)>,
}

/// To what a line of the text belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Line {
    place: CellLine,
    /// It is that line itself, and no heading or output.
    is_source: bool,
}

/// Returns whether a file is a notebook, by its name.
pub fn is_notebook(name: &str) -> bool {
    name.to_lowercase().ends_with(".ipynb")
}

impl Notebook {
    /// Reads a notebook of format 3 or 4. Stops at the first limit that it exceeds.
    pub fn read(bytes: &[u8]) -> Result<Self, NotebookError> {
        if bytes.len() as u64 > MAX_NOTEBOOK_BYTES {
            return Err(NotebookError::TooLarge);
        }
        let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
        let mut cells = Cells::default();
        if json::read(bytes, &mut Sheet(&mut cells)).is_err() || !cells.is_found {
            return Err(cells.exceeded.unwrap_or(NotebookError::Invalid));
        }
        let sources = str::from_utf8(bytes).map(sources::sources).unwrap_or_default();
        Ok(Self { sources, ..cells.notebook })
    }

    /// All of it, without control characters.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The line of a cell to which a line of the text belongs, counted from 1. A heading belongs to the first line of its
    /// cell, and an output to the last.
    pub fn cell_line(&self, line: usize) -> Option<CellLine> {
        self.lines.get(line.checked_sub(1)?).map(|line| line.place)
    }

    /// Returns where a line of a cell is in the text, counted from 1. None where the notebook has no such line.
    pub fn line_of(&self, place: CellLine) -> Option<usize> {
        self.lines.iter().position(|line| line.is_source && line.place == place).map(|at| at + 1)
    }

    /// The line of a cell that stands on a line of the file itself, counted from 1. None where that is nothing of a cell.
    pub fn at_file_line(&self, line: u32) -> Option<CellLine> {
        self.sources.iter().find(|(at, _)| *at == line).map(|(_, place)| *place)
    }

    fn add(&mut self, cell: u32, content: &Cell) -> Result<(), NotebookError> {
        let kind = if content.kind.is_empty() { "unknown" } else { &content.kind };
        let source = sanitise(content.source.strip_suffix('\n').unwrap_or(&content.source));
        let (source_lines, printed) = (source.split('\n').count(), &content.outputs.0);
        if cell > MAX_CELLS {
            return Err(NotebookError::TooManyCells);
        }
        if self.lines.len() + source_lines + printed.lines().count() > MAX_LINES {
            return Err(NotebookError::TooManyLines);
        }
        let is_code = kind == "code";
        let first = CellLine { cell, line: 1 };
        if cell > 1 {
            self.push("", first, false);
        }
        let kind = if kind == "markdown" { "text".into() } else { sanitise(kind).replace('\n', " ") };
        self.push(&format!("-- cell {cell}: {kind} --"), first, false);
        let digits = source_lines.to_string().len().max(2);
        let mut last = first;
        for (line, words) in (1..).zip(source.split('\n')) {
            last = CellLine { cell, line };
            let words = without_packed(words);
            let shown = if is_code { format!("{line:>digits$}  {words}") } else { words };
            self.push(shown.trim_end(), last, true);
        }
        if !printed.is_empty() {
            self.push("-- output --", last, false);
            for words in printed.lines() {
                self.push(without_packed(words).trim_end(), last, false);
            }
        }
        Ok(())
    }

    fn push(&mut self, words: &str, place: CellLine, is_source: bool) {
        self.text.push_str(words);
        self.text.push('\n');
        self.lines.push(Line { place, is_source });
    }
}

/// The top-level object of a file. In format 3, also each worksheet.
struct Sheet<'a>(&'a mut Cells);

impl Sink for Sheet<'_> {
    fn field<'de, A: MapAccess<'de>>(&mut self, key: &str, object: &mut A) -> Result<(), A::Error> {
        match key {
            "cells" => json::value(object, &mut *self.0),
            "worksheets" => json::value(object, &mut Worksheets(&mut *self.0)),
            _ => json::skip(object),
        }
    }
}

/// The list of worksheets in format 3.
struct Worksheets<'a>(&'a mut Cells);

impl Sink for Worksheets<'_> {
    fn element<'de, A: SeqAccess<'de>>(&mut self, array: &mut A) -> Result<bool, A::Error> {
        json::element(array, &mut Sheet(&mut *self.0))
    }
}

/// Adds each cell to the notebook as soon as it is parsed.
#[derive(Default)]
struct Cells {
    notebook: Notebook,
    count: u32,
    /// Whether the file has a list of cells.
    is_found: bool,
    /// The limit that stopped the parser.
    exceeded: Option<NotebookError>,
}

impl Sink for Cells {
    fn element<'de, A: SeqAccess<'de>>(&mut self, array: &mut A) -> Result<bool, A::Error> {
        self.is_found = true;
        let mut cell = Cell::default();
        if !json::element(array, &mut cell)? {
            return Ok(false);
        }
        self.count += 1;
        self.exceeded = self.notebook.add(self.count, &cell).err();
        self.exceeded.map_or(Ok(true), |error| Err(A::Error::custom(error)))
    }
}

/// One cell.
#[derive(Default)]
struct Cell {
    kind: String,
    source: String,
    outputs: Outputs,
}

impl Sink for Cell {
    fn field<'de, A: MapAccess<'de>>(&mut self, key: &str, object: &mut A) -> Result<(), A::Error> {
        match key {
            "cell_type" => json::value(object, &mut self.kind),
            "source" | "input" => json::value(object, &mut self.source),
            "outputs" => json::value(object, &mut self.outputs),
            _ => json::skip(object),
        }
    }
}

/// A line with pictures left out that are written into it as base64.
fn without_packed(line: &str) -> String {
    let mut parts = line.split(";base64,");
    let mut short = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_packed = |c: char| c.is_ascii_alphanumeric() || "+/=".contains(c);
        let end = part.find(|c| !is_packed(c)).unwrap_or(part.len());
        short.push_str(";base64,");
        short.push_str(if end > PACKED { "…" } else { &part[..end] });
        short.push_str(&part[end..]);
    }
    short
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::{Value, json};

    use super::*;

    fn notebook(cells: &Value) -> Notebook {
        Notebook::read(json!({"nbformat": 4, "cells": cells}).to_string().as_bytes()).expect("it has cells")
    }

    #[test]
    fn cells_come_in_order_with_numbered_code_and_what_it_printed() {
        let picture = "iVBORw0KGgo".repeat(4_000);
        let read = notebook(&json!([
            {"cell_type": "markdown", "source": ["# Tides\n", "See the plot."]},
            {"cell_type": "code", "source": "x = 1\nplot(x)\n", "outputs": [
                {"output_type": "stream", "name": "stdout", "text": ["10 %\r50 %\r100 %\n", "done\n"]},
                {"output_type": "display_data", "data": {"image/png": picture, "text/plain": ["<Figure>"]}},
            ]},
            {"cell_type": "code", "source": [], "outputs": [
                {"output_type": "error", "ename": "E", "evalue": "v", "traceback": ["\u{1b}[0;31mZeroError\u{1b}[0m: v"]},
            ]},
        ]));
        let expected = "-- cell 1: text --\n# Tides\nSee the plot.\n\n-- cell 2: code --\n 1  x = 1\n 2  plot(x)\n\
                        -- output --\n100 %\ndone\n(a picture)\n\n-- cell 3: code --\n 1\n-- output --\nZeroError: v\n";
        assert_eq!(read.text(), expected);
        assert_eq!(read.cell_line(7), Some(CellLine { cell: 2, line: 2 }));
        assert_eq!(read.line_of(CellLine { cell: 2, line: 2 }), Some(7));
        assert_eq!(
            (read.cell_line(11), read.cell_line(5)),
            (Some(CellLine { cell: 2, line: 2 }), Some(CellLine { cell: 2, line: 1 }))
        );
        assert_eq!(
            (read.cell_line(0), read.cell_line(99), read.line_of(CellLine { cell: 2, line: 3 })),
            (None, None, None)
        );
    }

    #[test]
    fn older_notebooks_and_tables_are_read_and_what_cannot_be_is_named() {
        let old = json!({"nbformat": 3, "worksheets": [{"cells": [
            {"cell_type": "code", "input": ["a"], "outputs": [{"output_type": "pyout", "text": ["7"], "html": ["<b>7</b>"]}]},
        ]}]});
        let read = Notebook::read(old.to_string().as_bytes()).unwrap();
        assert_eq!(read.text(), "-- cell 1: code --\n 1  a\n-- output --\n7\n");
        let read = notebook(&json!([{"cell_type": "code", "source": "w", "outputs": [
            {"output_type": "display_data", "data": {"text/html": ["<iframe></iframe>"]}},
        ]}]));
        assert!(read.text().ends_with("\n(an output that only a notebook shows: text/html)\n"), "{}", read.text());
    }

    #[test]
    fn a_picture_that_is_written_into_a_text_takes_one_short_line() {
        let source = format!("![a](data:image/png;base64,{}) and ;base64,abc", "QUJD".repeat(5_000));
        let read = notebook(&json!([{"cell_type": "markdown", "source": source}]));
        assert!(read.text().ends_with("\n![a](data:image/png;base64,…) and ;base64,abc\n"), "{}", read.text());
    }

    #[test]
    fn a_line_of_the_file_is_one_of_a_cell() {
        let cells = json!({"metadata": {"source": ["none"]}, "cells": [
            {"cell_type": "markdown", "source": ["# \"Tides\"\n", "High: {"]},
            {"cell_type": "code", "source": "a\nb", "outputs": [{"output_type": "stream", "text": ["source"]}]},
            {"cell_type": "code", "source": ["c\n", "d\n", "e"]},
        ]});
        let file = serde_json::to_string_pretty(&cells).unwrap();
        let read = Notebook::read(file.as_bytes()).unwrap();
        let at = |words: &str| {
            let line = file.lines().position(|line| line.contains(words)).expect("it is there") + 1;
            read.at_file_line(u32::try_from(line).unwrap()).map(|place| (place.cell, place.line))
        };
        assert_eq!(
            [at("Tides"), at("High"), at("a\\nb"), at("\"e\"")],
            [Some((1, 1)), Some((1, 2)), Some((2, 1)), Some((3, 3))]
        );
        assert_eq!([at("none"), at("stream"), at("metadata")], [None; 3]);
    }

    #[test]
    fn other_json_is_no_notebook() {
        for text in ["{}", "[]", "{\"cells\": 3}", "x = 1", ""] {
            assert_eq!(Notebook::read(text.as_bytes()), Err(NotebookError::Invalid), "{text}");
        }
        assert!(is_notebook("hw/Walk.IPYNB") && !is_notebook("ipynb"));
    }

    proptest! {
        #[test]
        fn each_line_of_a_cell_is_found_again(sources in prop::collection::vec("[a-z\n\r\u{1b}\u{2028}]{0,20}", 1..5)) {
            let cells: Vec<Value> = sources.iter().map(|source| json!({"cell_type": "code", "source": source})).collect();
            let read = notebook(&cells.into());
            prop_assert_eq!(read.text().lines().count(), read.lines.len());
            for (at, line) in read.lines.iter().enumerate().filter(|(_, line)| line.is_source) {
                prop_assert_eq!(read.line_of(line.place), Some(at + 1));
            }
        }
    }

    #[test]
    fn limits_are_named() {
        let read = |cells: &str| Notebook::read(format!(r#"{{"cells":[{cells}{{}}]}}"#).as_bytes());
        assert!(read(&"{},".repeat(19_999)).is_ok());
        // The parser stops at the limit, so it never sees the syntax error.
        let error = read(&("{},".repeat(20_001) + "oops")).unwrap_err();
        assert_eq!(error.to_string(), "this notebook has more than 20000 cells");
        let error = read(&format!(r#"{{"source":"{}"}},"#, r"\n".repeat(600_000))).unwrap_err();
        assert_eq!(error.to_string(), "this notebook has more than 500000 lines");
        assert_eq!(read(&" ".repeat(32 << 20)), Err(NotebookError::TooLarge));
    }

    #[test]
    fn plot_data_is_skipped() {
        let plot = json!({"application/vnd.plotly.v1+json": {"x": vec![0; 100_000]}, "text/plain": "Figure"});
        let read = notebook(&json!([{"cell_type": "code", "source": 7, "outputs": [null, {"data": plot}]}]));
        assert_eq!(read.text(), "-- cell 1: code --\n 1\n-- output --\nFigure\n");
    }
}
