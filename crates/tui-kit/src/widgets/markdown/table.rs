//! Lays out Markdown tables. Columns shrink to fit the available width. If the table still doesn't fit, or in screen
//! reader mode, each cell is shown separately as `column: value`.

use std::ops::Range;

use pulldown_cmark::Alignment;

use super::parse::{Block, Table};
use crate::text;
use crate::widgets::reading::ink::{Piece, Row, TextStyle, Tone};
use crate::widgets::reading::wrap;

const GAP: usize = 2;
/// Columns never shrink below this width.
const MIN_COLUMN_WIDTH: usize = 6;
/// Limits the byte length of a table heading. At most this many bytes are kept for each terminal column that the
/// heading may occupy.
const MAX_BYTES_PER_COLUMN: usize = 16;
const MAX_COLUMNS: usize = 100;
/// Every document may have at least this many table cells. A long document may have more: one cell for every two bytes.
const MIN_CELL_BUDGET: usize = 4_096;

/// Returns true if the tables of a document have too many columns or cells to be drawn as tables.
///
/// This check must run before parsing, because the parser fills short rows with empty cells. That padding can turn a 6
/// KB document into 250,000 cells. Every line between a delimiter row and the next blank line counts as a row.
pub fn exceeds_limits(markdown: &str) -> bool {
    let budget = MIN_CELL_BUDGET.max(markdown.len() / 2);
    let (mut columns, mut cells) = (0, 0);
    for line in markdown.lines().flat_map(|line| line.split('\r')) {
        if line.bytes().all(|byte| matches!(byte, b' ' | b'\t')) {
            columns = 0;
        } else if line.contains('|') && line.bytes().all(|byte| b"|-:> \t".contains(&byte)) {
            columns = columns.max(line.split('|').filter(|cell| cell.contains('-')).count());
        }
        cells += columns;
        if columns > MAX_COLUMNS || cells > budget {
            return true;
        }
    }
    false
}

/// Lays out a table as screen rows of at most `max_width` columns.
pub fn rows(block: &Block, table: &Table, max_width: usize, plain: bool) -> Vec<Row> {
    let widths = if plain { None } else { widths(&block.text, table, max_width) };
    match widths {
        Some(widths) => grid(&block.text, table, &widths),
        None => records(&block.text, table, max_width),
    }
}

/// Returns the width of each column, or `None` if the table doesn't fit even at the minimum widths.
fn widths(text: &str, table: &Table, max_width: usize) -> Option<Vec<usize>> {
    let columns = table.rows.iter().map(Vec::len).max().unwrap_or(0);
    let mut widths = vec![1; columns];
    for row in &table.rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            let longest = text[cell.clone()].split('\n').map(text::width).max().unwrap_or(0);
            *width = (*width).max(longest);
        }
    }
    let max_width = max_width.checked_sub(GAP * columns.saturating_sub(1))?;
    let min_total: usize = widths.iter().map(|width| (*width).min(MIN_COLUMN_WIDTH)).sum();
    if min_total > max_width {
        return None;
    }
    // Use binary search to find the largest limit on column width that still lets the table fit.
    let total = |cap: usize| widths.iter().map(|width| (*width).min(cap)).sum::<usize>();
    let (mut fits, mut too_wide) = (MIN_COLUMN_WIDTH, max_width + 1);
    while fits + 1 < too_wide {
        let middle = fits.midpoint(too_wide);
        if total(middle) <= max_width { fits = middle } else { too_wide = middle }
    }
    Some(widths.iter().map(|width| (*width).min(fits)).collect())
}

fn grid(text: &str, table: &Table, widths: &[usize]) -> Vec<Row> {
    let mut rows = Vec::new();
    for (index, cells) in table.rows.iter().enumerate() {
        let lines: Vec<Vec<Range<usize>>> =
            widths.iter().enumerate().map(|(at, width)| cell_lines(text, cells.get(at), *width)).collect();
        for line in 0..lines.iter().map(Vec::len).max().unwrap_or(0) {
            let mut row = Row::default();
            for (column, width) in widths.iter().enumerate() {
                let align = table.alignments.get(column).copied().unwrap_or(Alignment::None);
                if column > 0 {
                    row.0.push(Piece::Decoration(" ".repeat(GAP), TextStyle::default()));
                }
                push_cell(&mut row, text, lines[column].get(line), *width, align);
            }
            rows.push(row);
        }
        if index == 0 {
            let dashes: Vec<String> = widths.iter().map(|width| "─".repeat(*width)).collect();
            rows.push(Row::note(dashes.join(&" ".repeat(GAP)), Tone::Dim));
        }
    }
    rows
}

fn cell_lines(text: &str, cell: Option<&Range<usize>>, width: usize) -> Vec<Range<usize>> {
    let Some(cell) = cell else {
        return Vec::new();
    };
    let lines = wrap::ranges(&text[cell.clone()], width).into_iter();
    lines.map(|line| line.start + cell.start..line.end + cell.start).collect()
}

fn push_cell(row: &mut Row, text: &str, line: Option<&Range<usize>>, width: usize, align: Alignment) {
    let used = line.map_or(0, |line| text::width(&text[line.clone()]));
    let free = width.saturating_sub(used);
    let before = match align {
        Alignment::None | Alignment::Left => 0,
        Alignment::Center => free / 2,
        Alignment::Right => free,
    };
    let space = |columns: usize| Piece::Decoration(" ".repeat(columns), TextStyle::default());
    row.0.push(space(before));
    row.0.extend(line.cloned().map(Piece::Text));
    row.0.push(space(free - before));
}

/// Lays out each table row as a group of `column: value` lines.
fn records(text: &str, table: &Table, max_width: usize) -> Vec<Row> {
    let Some((header, body)) = table.rows.split_first() else {
        return Vec::new();
    };
    if body.is_empty() {
        let cells = header.iter().flat_map(|cell| cell_lines(text, Some(cell), max_width));
        return cells.map(|line| Row(vec![Piece::Text(line)])).collect();
    }
    // The column names are repeated for every row, so truncate them once here.
    let names: Vec<String> = header.iter().map(|name| column_name(&text[name.clone()], max_width)).collect();
    let mut rows = Vec::new();
    for (index, cells) in body.iter().enumerate() {
        if index > 0 {
            rows.push(Row::default());
        }
        for (column, cell) in cells.iter().enumerate() {
            push_labeled_cell(&mut rows, text, names.get(column).map_or("", String::as_str), cell, max_width);
        }
    }
    rows
}

/// Returns a column's name on one line, truncated to the width `room`. The length in bytes is limited too, because
/// combining marks have no width.
fn column_name(name: &str, room: usize) -> String {
    let name = &name[..name.floor_char_boundary(room * MAX_BYTES_PER_COLUMN)];
    text::fit(&name.replace('\n', " "), room, "")
}

/// Appends one cell, prefixed with its column name. A name wider than half of `max_width` gets its own row.
fn push_labeled_cell(rows: &mut Vec<Row>, text: &str, name: &str, cell: &Range<usize>, max_width: usize) {
    let name = if name.is_empty() { String::new() } else { format!("{name}: ") };
    let mut indent = text::width(&name);
    let is_above = indent > max_width / 2;
    if is_above {
        rows.push(Row::note(text::fit(name.trim_end(), max_width, ""), Tone::Title));
        indent = GAP.min(max_width / 2);
    }
    for (at, line) in cell_lines(text, Some(cell), max_width - indent).into_iter().enumerate() {
        let prefix = if at == 0 && !is_above {
            Piece::Decoration(name.clone(), TextStyle::of(Tone::Title))
        } else {
            Piece::Decoration(" ".repeat(indent), TextStyle::default())
        };
        rows.push(Row(vec![prefix, Piece::Text(line)]));
    }
}
