//! The columns in which the screen and the subcommand show the class's difficulties.

use lectern_tui_kit::render_context::{Purpose, RenderContext};
use lectern_tui_kit::widgets::table::{Column, Width};
use ratatui::text::{Line, Span};

use super::Row;

const METER_WIDTH: u8 = 6;

pub(super) fn columns() -> Vec<Column<Row>> {
    vec![
        Column::new("kind", Width::Fixed(11), |row: &Row, ctx| Line::styled(row.kind(), ctx.theme.dim)),
        Column::new("stuck on", Width::Fill(1), |row: &Row, _| Line::raw(row.subject())).min_width(16),
        Column::new("students", Width::Fixed(25), students),
    ]
}

fn students(row: &Row, ctx: &RenderContext) -> Line<'static> {
    let mut spans = Vec::new();
    if let Row::Test(test) = row
        && ctx.purpose != Purpose::Printing
    {
        spans.extend(ctx.meter(test.failing.into(), test.tested.into(), METER_WIDTH, ctx.theme.bad));
        spans.push(Span::raw(" "));
    }
    spans.push(Span::raw(row.students()));
    Line::from(spans)
}
