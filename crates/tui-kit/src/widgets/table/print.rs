//! Prints rows with the columns of their screen, for a subcommand.

use lectern_frontend::text::table::{cut, keep, spare, table};

use super::{Column, Width};
use crate::render_context::{Purpose, RenderContext};
use crate::theme::ThemeName;

/// Returns the rows as a table of text, or `empty` if there are none. A narrow terminal loses what a narrow screen loses.
pub fn print<R>(columns: &[Column<R>], rows: &[R], empty: &str) -> String {
    let mut headings = Vec::new();
    for column in columns {
        headings.push(match column.width {
            Width::Fill(_) => cut(column.title),
            Width::Fixed(_) if column.drop_order > 0 => spare(column.title),
            Width::Fixed(_) => keep(column.title),
        });
    }

    let ctx = RenderContext { purpose: Purpose::Printing, ..RenderContext::new(ThemeName::Mono, false) };
    let cells = rows.iter().map(|row| columns.iter().map(|column| (column.cell)(row, &ctx).to_string()).collect());
    table(&headings, cells, empty)
}
