//! Turns keys, pasted text and clicks into actions, and performs them.

use crossterm::event::{KeyEvent, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::Position;

use super::App;
use super::dock::DockState;
use super::menu::Mode;
use super::overlay::Overlay;
use crate::action::{
    Action, BACK, CLUSTER, HELP, PALETTE, QUIT, READ_BACK, READ_ON, REDO, REDRAW, REFRESH, SUSPEND, UNDO,
};
use crate::chord::Chord;
use crate::program::Program;
use crate::screen::{Tone, UserInput};
use crate::widgets::undo;
use crate::{guest, keyboard_layout};

impl<P: Program> App<P> {
    pub(super) fn key(&mut self, key: KeyEvent) {
        self.end_errand();
        if self.overlay.is_some() {
            return self.overlay_key(key);
        }
        let Some(scope) = self.scope() else { return };

        let mut chord = Chord::of(&key);
        if self.keymap.action(scope, chord).is_none() {
            if self.text_focus() {
                self.hint_at_option_key(scope, key);
            } else if keyboard_layout::is_unknown_letter(key) {
                self.show_toast(Tone::Plain, "Switch to a Latin keyboard layout to use shortcuts.".into());
            }
            chord = Chord::of(&keyboard_layout::to_latin(key));
        }

        if let Some(action) = self.demo_action(chord) {
            return self.act(action);
        }
        match self.bound_action(chord) {
            Some(&QUIT) if self.text_focus() && !chord.is_character() => self.copy_or_quit(key),
            Some(action) if !self.text_focus() || (action.in_text && !chord.edits_text()) => self.act(action),
            _ => self.with_focused(|screen, cx| screen.input(UserInput::Key(key), cx)),
        }
    }

    /// Returns the action that `chord` is bound to on the focused screen.
    pub(super) fn bound_action(&self, chord: Chord) -> Option<&'static Action> {
        let of_screen = self.keymap.action(self.scope()?, chord);
        let of_field = if self.text_focus() { self.keymap.editing_action(chord) } else { None };
        of_screen.or_else(|| self.dock_action(chord)).or_else(|| self.banner_action(chord)).or(of_field)
    }

    /// Handles the quit key in a text field: copies the selection if there is one, and quits otherwise.
    fn copy_or_quit(&mut self, key: KeyEvent) {
        let issued = self.out.issued.len();
        self.with_focused(|screen, cx| screen.input(UserInput::Key(key), cx));
        if self.out.issued.len() == issued {
            self.act(&QUIT);
        }
    }

    pub(super) fn paste(&mut self, text: &str) {
        match &mut self.overlay {
            Some(Overlay::Menu(menu)) => menu.paste(text),
            Some(_) => {}
            None => self.with_focused(|screen, cx| screen.input(UserInput::Paste(text), cx)),
        }
    }

    pub(super) fn mouse(&mut self, event: MouseEvent) {
        self.end_errand();
        if self.overlay.is_some() {
            return self.menu_mouse(event);
        }
        let at = Position::new(event.column, event.row);
        let dock = self.shown_dock().map(|layer| layer.id).filter(|_| self.dock_area.get().contains(at));
        if event.kind == MouseEventKind::Down(MouseButton::Left) {
            let hit = self.click_targets.borrow().iter().find(|(area, _)| area.contains(at)).map(|(_, action)| *action);
            if let Some(action) = hit {
                return self.act(action);
            }
            let depth = self.breadcrumbs.borrow().iter().find(|(area, _)| area.contains(at)).map(|(_, depth)| *depth);
            if let Some(depth) = depth {
                return self.go_back_to(depth);
            }
        }
        if matches!(event.kind, MouseEventKind::Down(_)) && self.shown_dock().is_some() {
            self.dock_state = if dock.is_some() { DockState::Focused } else { DockState::Shown };
        }

        // A right click first selects the row under the pointer.
        if let Some(id) = dock.or(self.top()) {
            self.with_screen(id, |screen, cx| screen.input(UserInput::Mouse(event), cx));
        }
        if event.kind == MouseEventKind::Down(MouseButton::Right) {
            self.open_menu(Mode::Keys(Some(at)));
        }
    }

    /// Returns the reason why an action is currently disabled, or `None` if it is enabled.
    pub(super) fn disabled(&self, action: &Action) -> Option<String> {
        if *action == SUSPEND && !lectern_base::platform::System::CURRENT.is_unix() {
            return Some("Windows can't suspend a program.".into());
        }
        if let Some(banner) = self.banner_for(action) {
            return banner.screen.refusal(action, &self.model);
        }
        let by_screen = || self.focused()?.screen.refusal(action, &self.model);
        let by_catalogue = || self.unavailable(self.entry_for(action)?, &self.selection());
        let by_role = || self.forbidden(action);
        guest::disabled_reason::<P>(action).map(str::to_owned).or_else(by_role).or_else(by_screen).or_else(by_catalogue)
    }

    /// Performs an action. If the action is disabled, shows the reason in a toast instead.
    pub(super) fn act(&mut self, action: &'static Action) {
        if self.layers.is_empty() || self.act_in_demo(action) {
            return;
        }
        if let Some(reason) = self.disabled(action) {
            return self.show_toast(Tone::Bad, reason);
        }
        match *action {
            QUIT => self.quit(None),
            HELP => self.open_menu(Mode::Keys(None)),
            PALETTE => self.open_menu(Mode::Search),
            CLUSTER => self.toggle_panel(),
            READ_ON | READ_BACK => self.ctx.overflow.act(action),
            REDRAW => self.terminal_request.redraw = true,
            SUSPEND => self.terminal_request.suspend = true,
            REFRESH => self.with_focused(|screen, cx| {
                screen.refresh();
                screen.perform(action, cx);
            }),
            UNDO | REDO if self.text_focus() => {
                self.with_focused(|screen, cx| screen.input(UserInput::Key(undo::key_for(action).into()), cx));
            }
            BACK if self.is_dock_focused() => self.dock_state = DockState::Hidden,
            BACK => {
                if self.with_top(|screen, cx| screen.perform(action, cx)) == Some(false) {
                    self.back();
                }
            }
            _ if self.banner_for(action).is_some() => self.act_on_banner(action),
            _ if P::dock(&self.model).is_some_and(|dock| dock.toggle == action) => self.toggle_dock(),
            _ => self.act_on_screen(action),
        }
    }
}
