//! No screen waits for a call that has ended.

use std::time::Duration;

use lectern_tui_kit::headless::Simulated;

use super::{Checked, Violation, Walk};

/// The server answers at once, so this only has to outlast the apps' pauses before they save or retry.
pub(super) const PATIENCE: Duration = Duration::from_secs(15);

/// How screens say that they wait.
const WAITING_WORDS: [&str; 6] = ["loading", "saving", "sending", "submitting", "searching", "starting"];
/// The screen behind this one rightly waits, for the user's consent to its change.
const CONSENT_SCREEN: &str = "consent";

impl<P: Simulated> Walk<'_, P> {
    pub(super) fn check_not_stuck(&mut self) -> Checked {
        if self.waits_for().is_none() {
            return Ok(());
        }

        self.user.wait(PATIENCE);
        match self.waits_for() {
            Some(what) => Err(Violation(format!("every call has ended, but the screen still waits: {what}"))),
            None => Ok(()),
        }
    }

    fn waits_for(&mut self) -> Option<String> {
        if self.is_covered() {
            return None;
        }
        if self.field().is_some_and(|field| field.is_busy) {
            return Some("its form is busy".into());
        }

        let is_asking = self.scope().name == CONSENT_SCREEN;
        let shown = if is_asking { self.focused_text() } else { self.user.screen().to_owned() };

        // Such a message stands alone, and ends with an ellipsis.
        let phrases = shown.split(['\n', '│', '┃', '·']).flat_map(|part| part.split("  ")).map(str::trim);
        let is_waiting = |phrase: &&str| {
            let last_part = phrase.rsplit(": ").next().unwrap_or(phrase).to_lowercase();
            WAITING_WORDS.iter().any(|word| last_part.starts_with(word))
        };
        phrases.filter(|phrase| phrase.ends_with('…')).find(is_waiting).map(str::to_owned)
    }
}
