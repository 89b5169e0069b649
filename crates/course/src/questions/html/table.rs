//! Converts HTML tables to Markdown. Cells are padded so that the columns also line up in plain text.

use unicode_width::UnicodeWidthStr as _;

use super::Writer;
use super::page::single_line;
use super::tree::Element;

/// The maximum number of columns that a cell can span.
const MAX_COLSPAN: usize = 20;
/// The maximum size of a padded table. If padding would exceed this size, the table is written without padding.
const MAX_PADDED_BYTES: usize = 16 * 1024;

impl Writer<'_, '_> {
    pub(super) fn table(&mut self, table: &Element) -> String {
        let mut found = Vec::new();
        collect_rows(table, &mut found);
        let mut cells: Vec<Vec<String>> = Vec::new();
        for row in found {
            let mut line = Vec::new();
            for cell in row.elements().filter(|cell| matches!(&*cell.name, "td" | "th")) {
                let text = self.render(&cell.children);
                line.push(if self.is_page && !text.contains('`') { spell_out_bars(&text) } else { text });
                let span = cell.attribute("colspan").parse::<usize>().unwrap_or(1).clamp(1, MAX_COLSPAN);
                line.extend(std::iter::repeat_n(String::new(), span - 1));
            }
            cells.push(line);
        }
        let caption = table.elements().find(|element| element.name == "caption");
        let caption = caption.map(|caption| self.render(&caption.children)).filter(|text| !text.is_empty());
        let columns = cells.iter().map(Vec::len).max().unwrap_or(0);
        // Render layout tables and tables with code blocks as one paragraph per cell.
        let is_layout = columns < 2 || cells.iter().flatten().any(|cell| cell.contains("```"));
        let body = if is_layout {
            cells.concat().into_iter().filter(|cell| !cell.is_empty()).collect::<Vec<_>>().join("\n\n")
        } else {
            grid(&cells, columns)
        };
        caption.into_iter().chain([body]).collect::<Vec<_>>().join("\n\n")
    }
}

/// Replaces each `|` in a cell's formulas with a LaTeX command. Otherwise the table would escape it as `\|`, which
/// LaTeX reads as a double bar.
fn spell_out_bars(cell: &str) -> String {
    let (mut out, mut chars) = (String::with_capacity(cell.len()), cell.chars().peekable());
    let (mut in_formula, mut is_display) = (false, false);
    while let Some(c) = chars.next() {
        if in_formula && c == '|' {
            out.push_str("\\vert{}");
        } else if in_formula && c == '\\' && chars.next_if_eq(&'|').is_some() {
            out.push_str("\\Vert{}");
        } else {
            out.push(c);
            if c == '\\' {
                out.extend(chars.next());
            } else if c == '$' {
                is_display = (is_display || !in_formula) && chars.next_if_eq(&'$').is_some();
                out.extend(is_display.then_some('$'));
                in_formula = !in_formula;
            }
        }
    }
    out
}

/// Collects a table's rows, excluding the rows of nested tables.
fn collect_rows<'a>(element: &'a Element, found: &mut Vec<&'a Element>) {
    for child in element.elements() {
        match &*child.name {
            "tr" => found.push(child),
            "thead" | "tbody" | "tfoot" => collect_rows(child, found),
            _ => {}
        }
    }
}

fn grid(cells: &[Vec<String>], columns: usize) -> String {
    let escaped = |cell: &String| single_line(cell).replace('|', "\\|");
    let rows: Vec<Vec<String>> = cells.iter().map(|row| row.iter().map(escaped).collect()).collect();
    let cell = |row: &[String], at: usize| row.get(at).cloned().unwrap_or_default();
    let mut widths = vec![3; columns];
    for row in &rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = cell.width().max(*width);
        }
    }
    if widths.iter().map(|width| width + 3).sum::<usize>().saturating_mul(rows.len()) > MAX_PADDED_BYTES {
        return unpadded(rows, columns);
    }
    let line = |row: &Vec<String>| {
        let padded = widths.iter().enumerate().map(|(at, width)| {
            let cell = cell(row, at);
            let padding = " ".repeat(width - cell.width());
            cell + &padding
        });
        format!("| {} |", padded.collect::<Vec<_>>().join(" | "))
    };
    let mut lines: Vec<String> = rows.iter().map(line).collect();
    let dashes: Vec<String> = widths.iter().map(|width| "-".repeat(*width)).collect();
    lines.insert(1, format!("| {} |", dashes.join(" | ")));
    lines.join("\n")
}

/// Writes a table without padding, so that its size stays proportional to its content. The header is extended with
/// empty cells until it has `columns` cells. The other rows are not extended, since Markdown allows them to be shorter.
fn unpadded(mut rows: Vec<Vec<String>>, columns: usize) -> String {
    rows[0].resize(columns, String::new());
    rows.insert(1, vec!["---".into(); columns]);
    rows.iter().map(|row| format!("| {} |", row.join(" | "))).collect::<Vec<_>>().join("\n")
}
