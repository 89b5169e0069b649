//! The banner: a screen that is never hidden, and draws a few lines above all others.

use ratatui::layout::Rect;

use super::{App, Layer};
use crate::action::Action;
use crate::chord::Chord;
use crate::program::Program;
use crate::render_context::Canvas;
use crate::screen::{Cx, Screen, ScreenId};

impl<P: Program> App<P> {
    pub(super) fn with_banner(&mut self, call: impl FnOnce(&mut dyn Screen<P>, &mut Cx<'_, P>)) {
        if let Some(id) = self.banner.as_ref().map(|layer| layer.id) {
            self.with_screen(id, call);
        }
    }

    /// Opens the program's banner if necessary, and tells it which screen is on top.
    pub(super) fn sync_banner(&mut self) {
        if self.banner.is_none()
            && let Some(banner) = P::banner()
        {
            let id = ScreenId(self.next_screen);
            self.next_screen += 1;
            self.banner = Some(Layer::new(id, (banner.create)()));
        }
        if let Some(scope) = self.layers.last().map(|layer| layer.screen.scope()) {
            self.with_banner(|screen, cx| screen.set_above(scope, cx));
        }
    }

    /// Returns the banner's screen if `action` is its action.
    pub(super) fn banner_for(&self, action: &Action) -> Option<&dyn Screen<P>> {
        let layer = self.banner.as_ref()?;
        (P::banner()?.action == action).then_some(&*layer.screen)
    }

    /// Returns the banner's action if `chord` is one of its keys, and the action is available.
    pub(super) fn banner_action(&self, chord: Chord) -> Option<&'static Action> {
        let action = self.keymap.action(self.banner.as_ref()?.screen.scope(), chord)?;
        self.banner_for(action)?.disabled(action, &self.model).is_none().then_some(action)
    }

    /// Draws the banner at the top of `area`, and returns the rest.
    pub(super) fn view_banner(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let Some(layer) = &self.banner else { return area };
        let lines = layer.screen.banner_lines(&self.model, area, canvas.ctx);
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);
        canvas.lines(Rect { height, ..area }, lines);
        Rect { y: area.y + height, height: area.height - height, ..area }
    }
}
