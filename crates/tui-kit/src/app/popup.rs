//! Draws a short screen as a popup over the screen below it.

use ratatui::layout::Rect;

use super::{App, Layer};
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::widgets::Part;

/// A popup's width, if the terminal is wide enough.
const WIDTH: u16 = 84;
/// The columns of the screen below that stay visible on each side.
const MARGIN: u16 = 2;
/// In a narrower terminal, a screen needs all of the width.
const MIN_WIDTH: u16 = 68;

impl<P: Program> App<P> {
    /// Returns the focused widget of the top screen.
    pub fn top_part(&mut self) -> Option<&mut dyn Part> {
        self.layers.last_mut()?.screen.focused_part()
    }

    /// If the top screen is a popup, draws the screen below it. Returns the area for the top screen.
    pub(super) fn view_below_popup(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let Some((top, lower)) = self.layers.split_last() else { return area };
        let Some(popup) = popup_area(top, &self.model, area, canvas.ctx) else { return area };
        let Some(below) = lower.iter().rfind(|layer| popup_area(layer, &self.model, area, canvas.ctx).is_none()) else {
            return area;
        };

        let ctx = RenderContext { graphics: canvas.ctx.graphics.under_dialog(), ..canvas.ctx.clone() };
        let mut backdrop = Canvas::new(canvas.buf, &ctx);
        backdrop.keymap = canvas.keymap;
        backdrop.has_focus = false;
        backdrop.has_preview = below.about(&self.model).is_home;
        below.screen.view(&self.model, area, &mut backdrop);

        // Without this, the selected row below would look like the focus.
        for position in area.positions() {
            if let Some(cell) = canvas.buf.cell_mut(position) {
                let symbol = cell.symbol().to_owned();
                cell.reset();
                cell.set_symbol(&symbol).set_style(ctx.theme.border);
            }
        }
        canvas.clear(Rect { x: popup.x - 1, width: popup.width + 2, ..popup });
        popup
    }
}

/// Returns where a screen is drawn as a popup, or `None` if it fills `area`.
fn popup_area<P: Program>(layer: &Layer<P>, model: &P::Model, area: Rect, ctx: &RenderContext) -> Option<Rect> {
    let width = WIDTH.min(area.width.saturating_sub(2 * MARGIN));
    if ctx.plain || width < MIN_WIDTH {
        return None;
    }

    let height = layer.screen.height(model, width, area, ctx)?;
    let spare = area.height.checked_sub(height).filter(|spare| *spare > 0)?;
    // A popup grows downwards, so that the field with the cursor stays where it is.
    Some(Rect { x: area.x + (area.width - width) / 2, y: area.y + spare.min(area.height / 8), width, height })
}
