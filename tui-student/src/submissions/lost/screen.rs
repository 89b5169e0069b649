//! The screen that lists the work that a restore has lost, and says what to send to the staff.

use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::previews::PreviewCx;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, KitWork, Tone};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{files, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::{ADVICE, Lost, LostWork};
use crate::app::Rows;
use crate::app::program::Student;
use crate::submissions::keys::{COPY_RECEIPT_PATH, LOST_SCOPE};

const NOTHING_LOST: &str = "No work with a receipt on this machine was lost.";

pub struct LostListing;

impl Listing<Student> for LostListing {
    type Row = Lost;
    type Query = LostWork;

    const HEADING: &'static str = "Lost in a restore from a backup";
    const ROW_ACTIONS: &'static [Action] = &[COPY_RECEIPT_PATH];
    const NO_SELECTION_MESSAGE: &'static str = NOTHING_LOST;

    fn about(&self) -> About {
        About::new(&LOST_SCOPE, "lost work")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |work: &Lost| work.receipt.display().to_string(), NOTHING_LOST);
        LiveTable::new(LostWork, table, "your receipts")
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        let (COPY_RECEIPT_PATH, Some(work)) = (*action, rows.selected()) else { return false };
        cx.kit(KitWork::Copy(work.receipt.display().to_string()));
        cx.toast(Tone::Good, "Copied the receipt's path.");
        true
    }

    fn preview(&self, work: &Lost, pane: &PreviewCx<'_, Student>) -> Option<Preview> {
        let parts =
            [format!("Receipt: {}", files::display(&work.receipt)), format!("Work: {}", work.contents.join(", "))];
        let lines = parts.iter().flat_map(|part| pane.text(part)).collect();
        Some(Preview { title: "What to send".into(), lines })
    }

    fn view(&self, rows: &Rows<Self>, mut area: Rect, canvas: &mut Canvas<'_>) {
        if !rows.table().rows().is_empty() {
            area = canvas.header(area, text::wrapped(ADVICE, area.width, canvas.ctx.theme.warn));
        }
        rows.view(area, canvas);
    }
}

fn columns() -> Vec<Column<Lost>> {
    vec![
        Column::new("assignment", Width::Fill(1), |work: &Lost, _| Line::raw(work.assignment_ref.to_string())),
        Column::new("attempt", Width::Fixed(7), |work: &Lost, _| Line::raw(work.attempt.to_string())).right(),
        Column::new("submitted", Width::Fixed(17), |work: &Lost, ctx| Line::raw(ctx.time(work.submitted_at_ms)))
            .drop_order(1),
    ]
}
