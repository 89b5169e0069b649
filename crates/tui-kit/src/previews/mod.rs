//! Shows a preview of a list's selected row, beside or below the list.
//!
//! A preview is a function from a row and a [`PreviewCx`] to lines of text. It draws what the row holds, and asks
//! [`PreviewCx::load`] for the rest. A screen that isn't a [`ListScreen`](crate::list_screen::ListScreen) keeps a
//! [`Previews`], lists it among its queries, and passes on its [`Previews::wakes_at`].

mod cache;
mod context;
mod layout;

use std::any::Any;

pub use cache::{Previews, REST_MS};
pub use context::PreviewCx;
pub use layout::ListShape;
use lectern_proto::v1;
use ratatui::layout::Rect;

use crate::render_context::Canvas;
use crate::shared::{SharedScreens, discussion};
use crate::text;
use crate::widgets::preview::{Preview, content_width};

impl<P: SharedScreens> Previews<P> {
    /// Draws the preview that `build` returns, and returns the area that is left for the list. If there is no room,
    /// `build` isn't called and nothing is loaded.
    pub fn view(
        &self,
        shape: ListShape,
        model: &P::Model,
        area: Rect,
        canvas: &mut Canvas<'_>,
        build: impl FnOnce(&PreviewCx<'_, P>) -> Option<Preview>,
    ) -> Rect {
        let ctx = canvas.ctx;
        let placed = self.frame(|| {
            let (list, pane) = layout::split(area, shape, ctx)?;
            let height = pane.height.saturating_sub(2);
            let preview = build(&PreviewCx { model, ctx, width: content_width(pane), height, previews: self })?;
            Some((list, pane, preview))
        });
        let Some((list, pane, mut preview)) = placed else { return area };

        // The border would cut a long title, as the list probably has.
        let title = preview.title.clone();
        if text::width(&title) + 2 > content_width(pane).into() {
            preview.lines.splice(0..0, text::wrapped(&title, content_width(pane), ctx.theme.title));
            preview.title.clear();
        }
        preview.view(pane, canvas);
        canvas.has_preview = true;
        list
    }
}

/// Returns the preview of a row that is an assignment, a thread or an announcement. It goes by the row's type, so that
/// all lists of one kind show the same preview.
pub(crate) fn of_kind<P: SharedScreens>(row: &dyn Any, pane: &PreviewCx<'_, P>) -> Option<Preview> {
    if let Some(thread) = row.downcast_ref::<v1::Thread>() {
        return Some(discussion::preview::thread(thread, pane));
    }
    if let Some(announcement) = row.downcast_ref::<v1::Announcement>() {
        return Some(discussion::preview::announcement(announcement, pane));
    }
    P::preview_assignment(row.downcast_ref()?, pane)
}
