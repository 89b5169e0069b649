//! Banners: screens that are never hidden, and draw a few lines above all others.

use ratatui::layout::Rect;

use super::{App, Layer};
use crate::action::Action;
use crate::chord::Chord;
use crate::program::Program;
use crate::render_context::Canvas;
use crate::screen::{Cx, Screen, ScreenId};

impl<P: Program> App<P> {
    pub(super) fn each_banner(&mut self, mut call: impl FnMut(&mut dyn Screen<P>, &mut Cx<'_, P>)) {
        let ids: Vec<ScreenId> = self.banners.iter().map(|layer| layer.id).collect();
        for id in ids {
            self.with_screen(id, &mut call);
        }
    }

    /// Opens the program's banners if necessary, and tells them which screen is on top.
    pub(super) fn sync_banners(&mut self) {
        for banner in &P::BANNERS[self.banners.len()..] {
            self.banners.push(Layer::new(ScreenId(self.next_screen), (banner.create)()));
            self.next_screen += 1;
        }
        if let Some(scope) = self.layers.last().map(|layer| layer.screen.scope()) {
            self.each_banner(|screen, cx| screen.set_above(scope, cx));
        }
    }

    /// Returns the banner whose action this is.
    pub(super) fn banner_for(&self, action: &Action) -> Option<&Layer<P>> {
        self.banners.get(P::BANNERS.iter().position(|banner| banner.action == Some(action))?)
    }

    pub(super) fn act_on_banner(&mut self, action: &Action) {
        if let Some(id) = self.banner_for(action).map(|layer| layer.id) {
            self.with_screen(id, |screen, cx| _ = screen.act(action, cx));
        }
    }

    /// Returns a banner's action if `chord` is one of its keys, and the action is available.
    pub(super) fn banner_action(&self, chord: Chord) -> Option<&'static Action> {
        self.banners.iter().zip(P::BANNERS).find_map(|(layer, banner)| {
            let action = banner.action?;
            let is_bound = self.keymap.action(layer.screen.scope(), chord) == Some(action);
            (is_bound && layer.screen.disabled(action, &self.model).is_none()).then_some(action)
        })
    }

    /// Draws the banners at the top of `area`, and returns the rest.
    pub(super) fn view_banners(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let ctx = canvas.ctx;
        let lines: Vec<_> = self.banners.iter().flat_map(|it| it.screen.banner_lines(&self.model, area, ctx)).collect();
        if lines.is_empty() {
            return area;
        }

        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);
        canvas.lines(Rect { height, ..area }, lines);
        Rect { y: area.y + height, height: area.height - height, ..area }
    }
}
