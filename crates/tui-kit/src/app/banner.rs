//! Banners: screens that are never hidden, and draw a few lines above all others.

use ratatui::layout::Rect;

use super::{App, Layer};
use crate::action::Action;
use crate::chord::Chord;
use crate::program::Program;
use crate::render_context::Canvas;
use crate::screen::{Cx, Event, Screen, ScreenId};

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
        if let Some(scope) = self.layers.last().map(|layer| layer.about(&self.model).scope) {
            self.each_banner(|screen, cx| screen.send(Event::Above(scope), cx));
        }
    }

    /// Returns the banner whose action this is.
    pub(super) fn banner_for(&self, action: &Action) -> Option<&Layer<P>> {
        self.banners.get(P::BANNERS.iter().position(|banner| banner.action == Some(action))?)
    }

    pub(super) fn act_on_banner(&mut self, action: &Action) {
        if let Some(id) = self.banner_for(action).map(|layer| layer.id) {
            self.with_screen(id, |screen, cx| _ = screen.perform(action, cx));
        }
    }

    /// Returns a banner's action if `chord` is one of its keys, and the action is available.
    pub(super) fn banner_action(&self, chord: Chord) -> Option<&'static Action> {
        self.banners.iter().zip(P::BANNERS).find_map(|(layer, banner)| {
            let action = banner.action?;
            let is_bound = self.keymap.action(layer.about(&self.model).scope, chord) == Some(action);
            (is_bound && layer.screen.refusal(action, &self.model).is_none()).then_some(action)
        })
    }

    /// Draws the banners at the top of `area`, and returns the rest.
    pub(super) fn view_banners(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let mut rest = area;
        for banner in &self.banners {
            let height = banner.screen.height(&self.model, rest.width, rest, canvas.ctx).unwrap_or(0);
            if height > 0 {
                banner.screen.view(&self.model, rest, canvas);
            }
            let height = height.min(rest.height / 2);
            rest = Rect { y: rest.y + height, height: rest.height - height, ..rest };
        }
        rest
    }
}
