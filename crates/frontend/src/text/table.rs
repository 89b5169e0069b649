//! Aligned text tables. On a terminal a table is fitted to the terminal's width. In a pipe or a file nothing is
//! truncated.

use std::io::{self, IsTerminal};

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::text::clean::clean;

/// The number of spaces between columns.
const GAP: usize = 2;
/// Columns are truncated down to this width before any column is hidden.
const COMFORTABLE_WIDTH: usize = 16;
/// The narrowest width to which a column is truncated. It only applies if the table is still too wide after the
/// optional columns are hidden.
const MIN_WIDTH: usize = 6;

/// A table column. A plain string converts into a column that may be truncated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Column<'a> {
    name: &'a str,
    overflow: Overflow,
}

/// How a column behaves when the terminal is too narrow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Overflow {
    Keep,
    Truncate,
    Hide,
}

/// Creates a column that is always shown in full. Use it for values that users copy.
pub const fn keep(name: &str) -> Column<'_> {
    Column { name, overflow: Overflow::Keep }
}

/// Creates a column whose cells may be truncated on a narrow terminal.
pub const fn cut(name: &str) -> Column<'_> {
    Column { name, overflow: Overflow::Truncate }
}

/// Creates a column that may be hidden on a narrow terminal.
pub const fn spare(name: &str) -> Column<'_> {
    Column { name, overflow: Overflow::Hide }
}

impl<'a> From<&'a str> for Column<'a> {
    fn from(name: &'a str) -> Self {
        cut(name)
    }
}

/// Formats a table, or returns `empty` if there are no rows. Control characters are removed from the cells. The first
/// column is never truncated.
pub fn table<'a, C: Copy + Into<Column<'a>>>(
    columns: &[C],
    rows: impl IntoIterator<Item = Vec<String>>,
    empty: &str,
) -> String {
    let columns: Vec<Column> = columns.iter().map(|column| (*column).into()).collect();
    render(terminal_width(), &columns, rows, empty)
}

/// Returns the terminal's width, or `None` if standard output is not a terminal.
fn terminal_width() -> Option<usize> {
    if !io::stdout().is_terminal() {
        return None;
    }
    terminal_size::terminal_size_of(io::stdout()).map(|(width, _)| usize::from(width.0)).filter(|width| *width > 0)
}

fn render(
    max_width: Option<usize>,
    columns: &[Column<'_>],
    rows: impl IntoIterator<Item = Vec<String>>,
    empty: &str,
) -> String {
    let rows: Vec<Vec<String>> = rows.into_iter().map(|row| row.iter().map(|cell| clean(cell)).collect()).collect();
    if rows.is_empty() {
        return empty.to_owned();
    }
    let header: Vec<String> = columns.iter().map(|column| column.name.to_uppercase()).collect();
    let mut natural: Vec<usize> = header.iter().map(|cell| cell.width()).collect();
    for row in &rows {
        for (width, cell) in natural.iter_mut().zip(row) {
            *width = (*width).max(cell.width());
        }
    }
    let widths = match max_width {
        Some(max_width) => fit(&natural, columns, max_width),
        None => natural.into_iter().map(Some).collect(),
    };
    std::iter::once(&header).chain(&rows).map(|row| format_row(row, &widths)).collect::<Vec<_>>().join("\n")
}

/// Computes column widths that fit into `max_width`. `None` marks a hidden column.
///
/// First truncates columns to `COMFORTABLE_WIDTH`, then hides optional columns from right to left, then truncates to
/// `MIN_WIDTH`. If the table is still too wide, the terminal wraps it.
fn fit(natural: &[usize], columns: &[Column<'_>], max_width: usize) -> Vec<Option<usize>> {
    let mut visible: Vec<Option<usize>> = natural.iter().copied().map(Some).collect();
    let mut optional = (0..columns.len()).rev().filter(|index| columns[*index].overflow == Overflow::Hide);
    loop {
        let mut widths = visible.clone();
        shrink(&mut widths, columns, max_width, COMFORTABLE_WIDTH);
        if total_width(&widths) <= max_width {
            return widths;
        }
        let Some(index) = optional.next() else { break };
        visible[index] = None;
    }
    shrink(&mut visible, columns, max_width, MIN_WIDTH);
    visible
}

/// Repeatedly narrows the widest truncatable column, until the table fits or all such columns are down to `floor`.
fn shrink(widths: &mut [Option<usize>], columns: &[Column<'_>], max_width: usize, floor: usize) {
    while total_width(widths) > max_width {
        let may_be_cut =
            |index: usize, width: usize| index > 0 && columns[index].overflow == Overflow::Truncate && width > floor;
        let widest = widths
            .iter_mut()
            .enumerate()
            .filter_map(|(index, width)| width.as_mut().filter(|width| may_be_cut(index, **width)))
            .max_by_key(|width| **width);
        match widest {
            Some(width) => *width -= 1,
            None => return,
        }
    }
}

fn total_width(widths: &[Option<usize>]) -> usize {
    let shown = widths.iter().flatten();
    shown.clone().sum::<usize>() + GAP * shown.count().saturating_sub(1)
}

fn format_row(row: &[String], widths: &[Option<usize>]) -> String {
    let shown = row.iter().zip(widths).filter_map(|(cell, width)| {
        let cell = truncate_cell(cell, (*width)?);
        let padding = " ".repeat((*width)?.saturating_sub(cell.width()));
        Some(cell + &padding)
    });
    shown.collect::<Vec<_>>().join(&" ".repeat(GAP)).trim_end().to_owned()
}

/// Truncates a cell to `width` terminal columns, ending it with an ellipsis.
fn truncate_cell(cell: &str, width: usize) -> String {
    if cell.width() <= width {
        return cell.to_owned();
    }
    let mut used = 1;
    let fitting = cell.chars().take_while(|c| {
        used += c.width().unwrap_or(0);
        used <= width
    });
    let mut short: String = fitting.collect();
    short.truncate(short.trim_end().len());
    short.push('…');
    short
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const COLUMNS: [Column<'static>; 5] = [keep("what"), cut("title"), keep("due"), spare("at"), keep("state")];

    fn rows() -> Vec<Vec<String>> {
        let row = ["cs101/hw1", "Values, names and what they are good for", "in 2 days 3 hours", "2026-10-01 23:59"];
        vec![row.iter().copied().chain(["not started"]).map(str::to_owned).collect()]
    }

    fn lines(max_width: Option<usize>) -> Vec<String> {
        render(max_width, &COLUMNS, rows(), "").lines().map(str::to_owned).collect()
    }

    #[test]
    fn wide_characters_keep_columns_aligned() {
        let rows = vec![vec!["漢字".into(), "1".into()], vec!["ab".into(), "2".into()]];
        assert_eq!(render(None, &[cut("name"), cut("n")], rows, ""), "NAME  N\n漢字  1\nab    2");
        assert_eq!(render(None, &[cut("name")], Vec::new(), "nothing"), "nothing");
    }

    #[test]
    fn piped_output_is_not_truncated() {
        assert!(lines(None)[1].contains("Values, names and what they are good for"));
        assert_eq!(lines(None), lines(Some(200)));
    }

    #[test]
    fn truncates_title_before_hiding_columns() {
        let at_80 = "cs101/hw1  Values, names and…   in 2 days 3 hours  2026-10-01 23:59  not started";
        assert_eq!(lines(Some(80))[1], at_80);
        let at_60 = [
            "WHAT       TITLE              DUE                STATE",
            "cs101/hw1  Values, names an…  in 2 days 3 hours  not started",
        ];
        assert_eq!(lines(Some(60)), at_60);
    }

    #[test]
    fn columns_marked_keep_are_never_truncated() {
        let code = "7KQM-X2PA-94TV-HWNC";
        let row = vec!["ada".to_owned(), "Ada Lovelace".to_owned(), code.to_owned()];
        let narrow = render(Some(20), &[cut("username"), cut("name"), keep("code")], vec![row], "");
        assert!(narrow.contains(code) && narrow.contains("Ada L…"), "{narrow}");
    }

    proptest! {
        #[test]
        fn table_fits_if_fixed_columns_fit(
            title in "\\PC{0,80}",
            max_width in 64_usize..140,
        ) {
            let mut rows = rows();
            rows[0][1] = title;
            for line in render(Some(max_width), &COLUMNS, rows, "").lines() {
                prop_assert!(line.width() <= max_width, "{line}");
            }
        }
    }
}
