//! Esc returns to the screen and the row that the user came from.

use lectern_client::Link;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::screen::ScreenId;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::account::SIGN_IN_SCOPE;
use tonic::Code;

use super::{Checked, Violation, Walk};

/// The first presses may only leave a field, or clear a filter.
const MAX_PRESSES: usize = 4;
/// How much of a row is compared. Later columns may count down.
const ROW_CHARACTERS: usize = 12;

/// Where the user was before a move.
pub(super) struct Origin {
    screens: Vec<ScreenId>,
    position: Position,
    call_count: usize,
    /// Whether the app had yet to notice the end of an outage, after which it reloads its rows.
    is_outdated: bool,
}

#[derive(Debug, PartialEq)]
struct Position {
    scope: &'static str,
    selection: Selection,
    /// The start of each row that has a pointer.
    rows: Vec<String>,
}

impl<P: Simulated> Walk<'_, P> {
    pub(super) fn origin(&self) -> Origin {
        let is_outdated = !matches!(*self.user.client.link().borrow(), Link::Up { .. });
        Origin {
            is_outdated,
            screens: self.user.app().open_screens(),
            position: self.position(),
            call_count: self.call_count(),
        }
    }

    fn position(&self) -> Position {
        // A sign that says whether the row is saved may change.
        let start = |row: &str| row.chars().take(ROW_CHARACTERS).filter(|it| it.is_alphanumeric()).collect();
        let rows = self.user.screen().split('▸').skip(1).map(start);
        Position { scope: self.scope().name, selection: self.user.app().selection(), rows: rows.collect() }
    }

    /// Returns true if a new screen has opened since `origin`.
    pub(super) fn has_left(&self, origin: &Origin) -> bool {
        !self.is_covered() && !origin.screens.contains(&self.screen_id())
    }

    pub(super) fn check_way_back(&mut self, origin: &Origin, is_by_menu: bool) -> Checked {
        let start = origin.screens[origin.screens.len() - 1];
        let name = origin.position.scope;
        // A screen's own key may finish it and lead to the next step, as from a form to its preview.
        let is_finished = !is_by_menu && !self.is_open(start);
        // A session that has ended must be renewed first. Only the ways to sign in work without one.
        let is_signed_out = self.has_lost_session() || !P::is_signed_in(self.user.app().model());
        let is_way_to_sign_in = name == SIGN_IN_SCOPE.name && !is_by_menu;
        if is_finished || (is_signed_out && !is_way_to_sign_in) {
            return Ok(());
        }

        for _ in 0..MAX_PRESSES {
            if self.has_left(origin) {
                self.press("esc")?;
            }
            // A screen that loads only after an outage may replace itself, as an assignment does with its quiz.
            let is_replaced = !self.is_open(start) && self.user.app().open_screens().len() == origin.screens.len();
            if origin.is_outdated && is_replaced {
                return Ok(());
            }
        }
        if self.is_covered() {
            return Ok(());
        }
        if self.screen_id() != start {
            return Err(Violation(format!("Esc doesn't return to the screen `{name}`")));
        }

        let mut position = self.position();
        // A toast can hide the pointer, and a form's file picker moves it to the field that it fills.
        if position.rows.len() != origin.position.rows.len() || (!is_by_menu && self.has_form()) {
            position.rows.clone_from(&origin.position.rows);
        }
        if position != origin.position && !origin.is_outdated && !self.has_written_since(origin.call_count) {
            return Err(Violation(format!("Esc returns to {position:?} instead of {:?}", origin.position)));
        }
        Ok(())
    }

    fn has_lost_session(&self) -> bool {
        let state = self.user.machine.server.state();
        state.calls.iter().filter_map(|call| call.refusal.as_ref()).any(|it| it.code() == Code::Unauthenticated)
    }

    /// Returns true if a write may have changed the rows.
    fn has_written_since(&self, call_count: usize) -> bool {
        self.user.machine.server.state().calls[call_count..].iter().any(|call| call.is_write)
    }
}
