//! Renders Jupyter notebooks as text: the cells in order, with numbered code lines and each cell's output.
//!
//! ```text
//! -- cell 2: code --
//!  1  total = sum(steps)
//!  2  draw(total)
//! -- output --
//! (a picture)
//! ```
//!
//! Each rendered line maps to a line of a cell ([`Notebook::cell_line`]). Users and line comments both refer to a line
//! by its cell and its line number within that cell.

mod json;
mod markdown;
mod outputs;
mod sources;

use serde::de::{Error as _, MapAccess, SeqAccess};

use crate::extract::sanitise;
use json::Sink;
pub use markdown::{NotebookBlock, notebook_blocks, notebook_markdown};
use outputs::Outputs;

/// The maximum size of a notebook's file. Most of a large notebook is pictures, which are skipped.
pub const MAX_NOTEBOOK_BYTES: u64 = 32 << 20;
const MAX_CELLS: u32 = 20_000;
/// The maximum number of lines, including outputs.
const MAX_LINES: usize = 500_000;

/// Inline base64 data longer than this is assumed to be an image, and is replaced with an ellipsis.
const MAX_BASE64_LEN: usize = 120;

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

/// A position in a notebook: a cell, and a line within that cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CellLine {
    /// The cell number, counted from 1.
    pub cell: u32,
    /// The line number within the cell, counted from 1.
    pub line: u32,
}

/// A notebook rendered as text, with a mapping between rendered lines and cell lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notebook {
    text: String,
    lines: Vec<Line>,
    /// Maps line numbers in the JSON file to the cell lines stored there.
    sources: Vec<(u32, CellLine)>,
}

/// The origin of one rendered line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Line {
    position: CellLine,
    /// True for a line of the cell's source, false for a heading or output.
    is_source: bool,
}

/// Returns true if the file name has the notebook extension, `.ipynb`.
pub fn is_notebook(name: &str) -> bool {
    name.to_lowercase().ends_with(".ipynb")
}

impl Notebook {
    /// Reads a notebook in format 3 or 4. Stops as soon as the notebook exceeds a limit.
    pub fn read(bytes: &[u8]) -> Result<Self, NotebookError> {
        if bytes.len() as u64 > MAX_NOTEBOOK_BYTES {
            return Err(NotebookError::TooLarge);
        }
        let text = lectern_base::encoding::decode(bytes).text;
        let mut cells = Cells::default();
        if json::read(text.as_bytes(), &mut Sheet(&mut cells)).is_err() || !cells.is_found {
            return Err(cells.exceeded.unwrap_or(NotebookError::Invalid));
        }
        Ok(Self { sources: sources::locate_sources(&text), ..cells.notebook })
    }

    /// Returns the rendered text, which is safe to show on a terminal.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Maps a 1-based line of the rendered text to its cell line. A heading maps to the first line of its cell, and
    /// output maps to the cell's last line.
    pub fn cell_line(&self, line: usize) -> Option<CellLine> {
        self.lines.get(line.checked_sub(1)?).map(|line| line.position)
    }

    /// Maps a cell line to its 1-based line in the rendered text. Returns `None` if the notebook has no such line.
    pub fn line_of(&self, position: CellLine) -> Option<usize> {
        self.lines.iter().position(|line| line.is_source && line.position == position).map(|at| at + 1)
    }

    /// Maps a 1-based line of the JSON file to the cell line stored there. Returns `None` if that line holds no cell
    /// source.
    pub fn at_file_line(&self, line: u32) -> Option<CellLine> {
        self.sources.iter().find(|(at, _)| *at == line).map(|(_, position)| *position)
    }

    fn add_cell(&mut self, cell: u32, content: &Cell) -> Result<(), NotebookError> {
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
        for (line, text) in (1..).zip(source.split('\n')) {
            last = CellLine { cell, line };
            let text = elide_base64(text);
            let shown = if is_code { format!("{line:>digits$}  {text}") } else { text };
            self.push(shown.trim_end(), last, true);
        }
        if !printed.is_empty() {
            self.push("-- output --", last, false);
            for text in printed.lines() {
                self.push(elide_base64(text).trim_end(), last, false);
            }
        }
        Ok(())
    }

    fn push(&mut self, text: &str, position: CellLine, is_source: bool) {
        self.text.push_str(text);
        self.text.push('\n');
        self.lines.push(Line { position, is_source });
    }
}

/// Reads the top-level object of a notebook file. In format 3, this type also reads each worksheet.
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
        self.exceeded = self.notebook.add_cell(self.count, &cell).err();
        self.exceeded.map_or(Ok(true), |error| Err(A::Error::custom(error)))
    }
}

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

/// Replaces long inline base64 data, such as an embedded image, with an ellipsis.
fn elide_base64(line: &str) -> String {
    let mut parts = line.split(";base64,");
    let mut short = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_base64 = |c: char| c.is_ascii_alphanumeric() || "+/=".contains(c);
        let end = part.find(|c| !is_base64(c)).unwrap_or(part.len());
        short.push_str(";base64,");
        short.push_str(if end > MAX_BASE64_LEN { "…" } else { &part[..end] });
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
        Notebook::read(json!({"nbformat": 4, "cells": cells}).to_string().as_bytes()).expect("the notebook is valid")
    }

    #[test]
    fn renders_cells_with_line_numbers_and_output() {
        let picture = "iVBORw0KGgo".repeat(4_000);
        let parsed = notebook(&json!([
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
        assert_eq!(parsed.text(), expected);
        assert_eq!(parsed.cell_line(7), Some(CellLine { cell: 2, line: 2 }));
        assert_eq!(parsed.line_of(CellLine { cell: 2, line: 2 }), Some(7));
        assert_eq!(
            (parsed.cell_line(11), parsed.cell_line(5)),
            (Some(CellLine { cell: 2, line: 2 }), Some(CellLine { cell: 2, line: 1 }))
        );
        assert_eq!(
            (parsed.cell_line(0), parsed.cell_line(99), parsed.line_of(CellLine { cell: 2, line: 3 })),
            (None, None, None)
        );
    }

    #[test]
    fn renders_v3_notebooks_and_html_placeholder() {
        let old = json!({"nbformat": 3, "worksheets": [{"cells": [
            {"cell_type": "code", "input": ["a"], "outputs": [{"output_type": "pyout", "text": ["7"], "html": ["<b>7</b>"]}]},
        ]}]});
        let parsed = Notebook::read(old.to_string().as_bytes()).unwrap();
        assert_eq!(parsed.text(), "-- cell 1: code --\n 1  a\n-- output --\n7\n");
        let parsed = notebook(&json!([{"cell_type": "code", "source": "w", "outputs": [
            {"output_type": "display_data", "data": {"text/html": ["<iframe></iframe>"]}},
        ]}]));
        assert!(parsed.text().ends_with("\n(an output that only a notebook shows: text/html)\n"), "{}", parsed.text());
    }

    #[test]
    fn elides_inline_base64_images() {
        let source = format!("![a](data:image/png;base64,{}) and ;base64,abc", "QUJD".repeat(5_000));
        let parsed = notebook(&json!([{"cell_type": "markdown", "source": source}]));
        assert!(parsed.text().ends_with("\n![a](data:image/png;base64,…) and ;base64,abc\n"), "{}", parsed.text());
    }

    #[test]
    fn maps_file_lines_to_cell_lines() {
        let cells = json!({"metadata": {"source": ["none"]}, "cells": [
            {"cell_type": "markdown", "source": ["# \"Tides\"\n", "High: {"]},
            {"cell_type": "code", "source": "a\nb", "outputs": [{"output_type": "stream", "text": ["source"]}]},
            {"cell_type": "code", "source": ["c\n", "d\n", "e"]},
        ]});
        let file = serde_json::to_string_pretty(&cells).unwrap();
        let parsed = Notebook::read(file.as_bytes()).unwrap();
        let at = |text: &str| {
            let line = file.lines().position(|line| line.contains(text)).expect("the file contains the text") + 1;
            parsed.at_file_line(u32::try_from(line).unwrap()).map(|position| (position.cell, position.line))
        };
        assert_eq!(
            [at("Tides"), at("High"), at("a\\nb"), at("\"e\"")],
            [Some((1, 1)), Some((1, 2)), Some((2, 1)), Some((3, 3))]
        );
        assert_eq!([at("none"), at("stream"), at("metadata")], [None; 3]);
    }

    #[test]
    fn reads_notebooks_with_a_byte_order_mark() {
        let file = format!("\u{feff}{}", json!({"cells": [{"cell_type": "markdown", "source": "Größe"}]}));
        let utf16: Vec<u8> = file.encode_utf16().flat_map(u16::to_le_bytes).collect();

        for bytes in [file.as_bytes(), &utf16] {
            assert!(Notebook::read(bytes).unwrap().text().contains("Größe"));
        }
    }

    #[test]
    fn rejects_non_notebook_json() {
        for text in ["{}", "[]", "{\"cells\": 3}", "x = 1", ""] {
            assert_eq!(Notebook::read(text.as_bytes()), Err(NotebookError::Invalid), "{text}");
        }
        assert!(is_notebook("hw/Walk.IPYNB") && !is_notebook("ipynb"));
    }

    proptest! {
        #[test]
        fn cell_line_mapping_round_trips(sources in prop::collection::vec("[a-z\n\r\u{1b}\u{2028}]{0,20}", 1..5)) {
            let cells: Vec<Value> = sources.iter().map(|source| json!({"cell_type": "code", "source": source})).collect();
            let parsed = notebook(&cells.into());
            prop_assert_eq!(parsed.text().lines().count(), parsed.lines.len());
            for (at, line) in parsed.lines.iter().enumerate().filter(|(_, line)| line.is_source) {
                prop_assert_eq!(parsed.line_of(line.position), Some(at + 1));
            }
        }
    }

    #[test]
    fn error_says_which_limit_was_exceeded() {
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
