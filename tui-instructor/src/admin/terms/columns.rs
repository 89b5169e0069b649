//! The columns in which the screen and the subcommand show terms.

use lectern_proto::v1;
use lectern_tui_kit::widgets::table::{Column, Width};
use ratatui::text::Line;

pub(super) fn columns() -> Vec<Column<v1::Term>> {
    type Row = v1::Term;
    vec![
        Column::new("term", Width::Fill(1), |term: &Row, _| Line::raw(term.name.clone()))
            .sorted_by(|a, b| a.name.cmp(&b.name)),
        Column::new("starts", Width::Fixed(18), |term: &Row, ctx| Line::raw(ctx.optional_time(term.starts_at_ms)))
            .sorted_by(|a, b| a.starts_at_ms.cmp(&b.starts_at_ms)),
        Column::new("ends", Width::Fixed(18), |term: &Row, ctx| Line::raw(ctx.optional_time(term.ends_at_ms)))
            .drop_order(1)
            .sorted_by(|a, b| a.ends_at_ms.cmp(&b.ends_at_ms)),
    ]
}
