//! The columns in which the screen and the subcommand show join codes.

use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::widgets::table::{Column, Width};
use ratatui::text::Line;

use super::{state, uses};

pub(super) fn columns() -> Vec<Column<v1::JoinCode>> {
    type Row = v1::JoinCode;
    let state_cell = |code: &Row, ctx: &RenderContext| {
        Line::styled(state(code), if code.works { ctx.theme.good } else { ctx.theme.dim })
    };
    vec![
        Column::new("#", Width::Fixed(3), |code: &Row, _| Line::raw(code.number.to_string())).right(),
        Column::new("label", Width::Fill(1), |code: &Row, _| Line::raw(code.label.clone())).min_width(16),
        Column::new("section", Width::Fixed(12), |code: &Row, _| Line::raw(code.section.clone())).drop_order(2),
        Column::new("joined", Width::Fixed(10), |code: &Row, _| Line::raw(uses(code))).right(),
        Column::new("state", Width::Fixed(7), state_cell),
        Column::new("until", Width::Fixed(18), |code: &Row, ctx| Line::raw(ctx.time(code.expires_at_ms))).drop_order(1),
    ]
}
