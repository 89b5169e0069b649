//! What is offered is allowed: the server never refuses a call because of the user's role.

use lectern_tui_kit::headless::Simulated;

use super::{Checked, Violation, Walk};

impl<P: Simulated> Walk<'_, P> {
    pub(super) fn check_allowed(&mut self) -> Checked {
        let state = self.user.machine.server.state();
        let new_calls = &state.calls[self.checked_calls..];
        self.checked_calls = state.calls.len();

        for call in new_calls {
            let Some(message) = call.wrong_role() else { continue };
            // A screen may try a read that it can do without, as long as the user doesn't notice.
            if call.is_write || self.shows_refusal(message) {
                return Err(Violation(format!("the app offered what the server refuses: {}: {message}", call.path)));
            }
        }

        // The client adds this advice to any such refusal, also to one of its own.
        if self.user.screen().contains("ask the course's instructor or an") {
            return Err(Violation("the app offered what the user's role doesn't allow".into()));
        }
        Ok(())
    }

    fn shows_refusal(&self, message: &str) -> bool {
        // The message may be wrapped, cut or capitalised.
        let start: String = message.chars().skip(1).take(18).collect();
        let toast = self.user.app().toast().map_or("", |(_, toast)| toast);
        [self.user.screen(), toast].iter().any(|text| text.contains(&start))
    }
}
