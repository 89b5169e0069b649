//! The dock, which shows one screen beside whichever screen is on top. A hidden dock keeps its state and its requests.

use ratatui::layout::Rect;

use super::{App, Layer};
use crate::action::Action;
use crate::chord::Chord;
use crate::program::Program;
use crate::render_context::is_short;
use crate::screen::{Cx, Event, Screen, ScreenId};

/// The least width that the dock leaves to the screen beside it.
const MIN_SCREEN_WIDTH: u16 = 40;
const MIN_WIDTH: u16 = 40;
const MAX_WIDTH: u16 = 72;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DockState {
    Hidden,
    Shown,
    Focused,
}

impl<P: Program> App<P> {
    /// Returns the docked screen, unless it is hidden or unavailable.
    pub(super) fn shown_dock(&self) -> Option<&Layer<P>> {
        self.dock.as_ref().filter(|_| self.dock_state != DockState::Hidden && P::dock(&self.model).is_some())
    }

    pub(super) fn is_dock_focused(&self) -> bool {
        self.dock_state == DockState::Focused && self.shown_dock().is_some()
    }

    /// Returns the screen that has the keyboard.
    pub(super) fn focused(&self) -> Option<&Layer<P>> {
        if self.is_dock_focused() { self.dock.as_ref() } else { self.layers.last() }
    }

    pub(super) fn with_focused(&mut self, call: impl FnOnce(&mut dyn Screen<P>, &mut Cx<'_, P>)) {
        if let Some(id) = self.focused().map(|layer| layer.id) {
            self.with_screen(id, call);
        }
    }

    /// Returns the dock's toggle if `chord` is one of its keys.
    pub(super) fn dock_action(&self, chord: Chord) -> Option<&'static Action> {
        let dock = P::dock(&self.model)?;
        self.keymap.action(dock.scope, chord).filter(|action| *action == dock.toggle)
    }

    pub(super) fn toggle_dock(&mut self) {
        if self.is_dock_focused() { self.dock_state = DockState::Shown } else { self.focus_dock() }
    }

    pub(super) fn focus_dock(&mut self) {
        let Some(dockable) = P::dock(&self.model) else { return };
        self.dock_state = DockState::Focused;
        if self.dock.is_none() {
            let id = ScreenId(self.next_screen);
            self.next_screen += 1;
            self.dock = Some(Layer::new(id, (dockable.create)()));
            self.with_screen(id, |screen, cx| screen.send(Event::Opened, cx));
        }
    }

    /// Gives the focus to the top screen if the dock covers it, so that a page opened from the dock can be seen.
    pub(super) fn uncover_top(&mut self) {
        let drawn = self.dock_area.get();
        if self.is_dock_focused() && drawn.x == 0 && !drawn.is_empty() {
            self.dock_state = DockState::Shown;
        }
    }

    pub(super) fn leave_dock(&mut self) {
        if self.is_dock_focused() {
            self.dock_state = DockState::Shown;
        }
    }

    /// Tells the docked screen what is beside it. A page that was opened from an assignment is still about that
    /// assignment.
    pub(super) fn sync_dock(&mut self) {
        let Some(id) = self.shown_dock().map(|layer| layer.id) else { return };
        let subjects = self.layers.iter().rev().filter_map(|layer| layer.screen.subject());
        let subject = subjects.reduce(|mut top, below| {
            if top.assignment.is_empty() && top.course == below.course {
                top.assignment = below.assignment;
            }
            top
        });
        self.with_screen(id, |screen, cx| screen.send(Event::Beside(subject.as_ref()), cx));
    }

    /// Splits `area` between the top screen and the dock. Without room for both, the focused one gets all of it. So it
    /// does in plain mode, because screen readers read whole rows.
    pub(super) fn split_for_dock(&self, area: Rect) -> (Rect, Rect) {
        let is_small = area.width < MIN_SCREEN_WIDTH + MIN_WIDTH || is_short(area);
        if self.shown_dock().is_none() || self.ctx.plain || is_small {
            return if self.is_dock_focused() { (Rect::ZERO, area) } else { (area, Rect::ZERO) };
        }
        let width = (area.width / 5 * 2).clamp(MIN_WIDTH, MAX_WIDTH);
        let screen = Rect { width: area.width - width, ..area };
        (screen, Rect { x: screen.right(), width, ..area })
    }
}
