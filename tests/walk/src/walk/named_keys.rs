//! What a sentence offers is allowed: the key that it names works, and isn't refused.
//!
//! The check reads only the drawn text, so it also finds a sentence that spells out its key.

use lectern_tui_kit::app::Focus;
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::hint;
use lectern_tui_kit::screen::Tone;

use super::{Checked, Violation, Walk};

/// The keys that a field handles itself.
const FIELD_KEYS: [&str; 3] = ["enter", "space", "left"];

impl<P: Simulated> Walk<'_, P> {
    pub(super) fn check_named_keys(&mut self) -> Checked {
        if hint::has_placeholder(self.user.screen()) {
            return Err(Violation("a sentence is drawn with a placeholder for its key".into()));
        }
        if self.is_covered() {
            return Ok(());
        }

        for key in named_keys(self.user.screen()) {
            if !self.user.app().accepts(key) && !self.is_field_key(key) {
                return Err(Violation(format!("a sentence names the key `{key}`, which doesn't work here")));
            }
        }
        Ok(())
    }

    fn is_field_key(&mut self, key: Chord) -> bool {
        let key = key.to_string();
        // One starts typing, and the other starts a number.
        let enters_field = self.user.screen().contains(&format!("Press {key} to type"));
        enters_field || (FIELD_KEYS.contains(&&*key) && (self.focus() == Focus::Text || self.has_form()))
    }

    /// Returns true if a sentence on the screen offers one of its actions.
    pub(super) fn has_advice(&self) -> bool {
        self.focus() == Focus::Screen && !named_keys(self.user.screen()).is_empty()
    }

    /// Presses a key that a sentence names. An action may be enabled, and still refuse when it runs.
    pub(super) fn follow_advice(&mut self) -> Checked {
        let Some(key) = self.rng.choice(named_keys(self.user.screen())) else { return Ok(()) };
        let screen = self.screen_id();
        let call_count = self.call_count();
        let earlier = self.refusal();
        self.press(&key.to_string())?;

        let is_unchanged = self.screen_id() == screen && self.call_count() == call_count;
        match self.refusal() {
            Some(refusal) if is_unchanged && Some(&refusal) != earlier.as_ref() => {
                Err(Violation(format!("a sentence names the key `{key}`, which is then refused: {refusal}")))
            }
            _ => Ok(()),
        }
    }

    fn refusal(&self) -> Option<String> {
        let (tone, message) = self.user.app().toast()?;
        (tone == Tone::Bad).then(|| message.to_owned())
    }
}

/// Returns the keys that the screen tells the user to press now, as in `Press a to add one, or i to import them`.
///
/// `Press K in the list` and `then press a` speak of another screen or a later step.
fn named_keys(screen: &str) -> Vec<Chord> {
    let mut keys = Vec::new();
    for row in screen.split(['\n', '│', '┃']) {
        let words: Vec<&str> = row.split_whitespace().collect();
        let mut is_offer = false;
        for (at, window) in words.windows(3).enumerate() {
            let [lead, key, next] = *window else { continue };
            let follows_fact = at > 0 && words[at - 1].ends_with([':', ';']);
            let is_first = lead == "Press" || lead == "(press" || (lead == "press" && follows_fact);
            let is_alternative = is_offer && (lead == "or" || lead.ends_with(','));

            is_offer = is_first || (is_offer && !lead.ends_with('.'));
            if (is_first || is_alternative) && matches!(next, "to" | "for" | "when" | "if") {
                keys.extend(key.parse::<Chord>().ok());
            }
        }
    }
    keys
}
