//! A pane that previews a list's selected item. [`crate::previews`] places and fills it for lists.
//!
//! ```
//! use lectern_tui_kit::render_context::RenderContext;
//! use lectern_tui_kit::theme::ThemeName;
//! use lectern_tui_kit::widgets::preview::beside;
//! use ratatui::layout::Rect;
//!
//! let look = RenderContext::new(ThemeName::Dark, false);
//! let (list, preview) = beside(Rect::new(0, 0, 120, 30), 0, &look);
//! assert_eq!((list.width, preview.map(|preview| (preview.x, preview.width))), (60, Some((60, 60))));
//! let narrow = Rect::new(0, 0, 80, 24);
//! assert_eq!(beside(narrow, 0, &look), (narrow, None));
//! ```

use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::render_context::{Canvas, RenderContext};

/// The minimum width for showing a list and a preview side by side.
pub const MIN_SPLIT_WIDTH: u16 = 100;
const MIN_PREVIEW_WIDTH: u16 = 36;

/// Splits an area into a list area and a preview area. The list gets `list_width` columns if possible, but never less
/// than half of the area.
///
/// There is no preview on narrow screens or in screen reader mode.
pub fn beside(area: Rect, list_width: u16, ctx: &RenderContext) -> (Rect, Option<Rect>) {
    if area.width < MIN_SPLIT_WIDTH || ctx.plain {
        return (area, None);
    }
    let list = Rect { width: list_width.max(area.width / 2).min(area.width - MIN_PREVIEW_WIDTH), ..area };
    (list, Some(Rect { x: list.right(), width: area.width - list.width, ..area }))
}

/// Returns the width available for text inside the preview's border and padding.
pub fn content_width(area: Rect) -> u16 {
    area.width.saturating_sub(4)
}

/// The content of a preview.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Preview {
    /// The title shown in the border.
    pub title: String,
    /// The lines shown inside the border.
    pub lines: Vec<Line<'static>>,
}

impl Preview {
    /// Draws as many lines as fit, starting with the first. If there are more lines, the border shows an arrow.
    pub fn view(self, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &self.title, false);
        let is_long = self.lines.len() > inner.height.into();

        let padded = Rect { x: inner.x.saturating_add(1), width: inner.width.saturating_sub(2), ..inner };
        let page = canvas.page_of_lines(padded, self.lines);
        if page > 1 {
            canvas.border_note(inner, &format!("page {page}"));
        } else if is_long && !canvas.read_on_key.is_empty() {
            canvas.border_note(inner, &format!("{} more", canvas.read_on_key));
        }
    }
}
