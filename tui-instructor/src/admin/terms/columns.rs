//! The columns in which the screen and the subcommand show terms.

use lectern_proto::v1;
use lectern_tui_kit::widgets::table::{Column, Width};

pub(super) fn columns() -> Vec<Column<v1::Term>> {
    type Row = v1::Term;
    vec![
        Column::text("term", Width::Fill(1), |term: &Row| term.name.clone()),
        Column::time("starts", Width::Fixed(18), |term: &Row| term.starts_at_ms),
        Column::time("ends", Width::Fixed(18), |term: &Row| term.ends_at_ms).drop_order(1),
    ]
}
