//! Lets the simulator see what a user sees: where they are, and which keys work there.

use ratatui::layout::Rect;

use super::{App, Overlay};
use crate::action::{Action, Group};
use crate::chord::Chord;
use crate::program::Program;
use crate::render_context::RenderContext;
use crate::screen::{ScreenId, Tone};
use crate::widgets::form::FocusedField;

/// What has the keyboard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    /// A screen, whose keys are actions.
    Screen,
    /// A text field.
    Text,
    /// The menu.
    Menu,
    /// A dialog that waits for an answer.
    Dialog,
}

/// An action whose key works now.
#[derive(Clone, Copy, Debug)]
pub struct Offer {
    /// The group that declares the action.
    pub group: &'static Group,
    /// The action.
    pub action: &'static Action,
    /// Its first key that doesn't type text.
    pub key: Chord,
}

impl<P: Program> App<P> {
    /// Returns what has the keyboard.
    pub fn focus(&self) -> Focus {
        match self.overlay {
            Some(Overlay::Menu(_)) => Focus::Menu,
            Some(_) => Focus::Dialog,
            None if self.text_focus() => Focus::Text,
            None => Focus::Screen,
        }
    }

    /// Returns where the focused screen was last drawn.
    pub fn focused_area(&self) -> Rect {
        if self.is_dock_focused() { self.dock_area.get() } else { self.top_area.get() }
    }

    /// Returns the open screens, from the first to the focused one.
    pub fn open_screens(&self) -> Vec<ScreenId> {
        let dock = if self.is_dock_focused() { self.dock.as_ref() } else { None };
        self.layers.iter().chain(dock).map(|layer| layer.id).collect()
    }

    /// Returns the focused screen's actions that are enabled.
    pub fn offers(&self) -> Vec<Offer> {
        let Some(scope) = self.scope() else { return Vec::new() };

        let mut offers = Vec::new();
        for group in scope.all_groups() {
            for action in group.actions {
                offers.extend(self.offered_key(scope, action).map(|key| Offer { group, action, key }));
            }
        }
        offers
    }

    /// Returns true if `key` performs an action now. It may belong to the dock or a banner.
    pub fn accepts(&self, key: Chord) -> bool {
        self.bound_action(key).is_some_and(|action| self.key_works(key, action) && self.disabled(action).is_none())
    }

    /// Returns true if the app holds text that it would ask about before it quits.
    pub fn guards_text(&self) -> bool {
        self.quit_confirmation().is_some()
    }

    /// Returns the message at the bottom of the screen.
    pub fn toast(&self) -> Option<(Tone, &str)> {
        self.toast.as_ref().map(|toast| (toast.tone, &*toast.message))
    }

    /// Describes the focused field of the top screen's form, with those of `texts` that it accepts.
    pub fn focused_field(&mut self, texts: &[&str]) -> Option<FocusedField> {
        if self.overlay.is_some() || self.is_dock_focused() {
            return None;
        }

        let ctx = RenderContext { now_ms: self.now_ms(), ..self.ctx.clone() };
        self.top_part()?.as_form()?.focused_field(texts, &ctx)
    }
}
