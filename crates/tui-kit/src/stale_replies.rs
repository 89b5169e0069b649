//! Drops a browser's replies to the queries of earlier programs.
//!
//! After a reload, Jupyter replays recent output, and its terminal answers the queries in it again, such as vim's.
//! crossterm reports some of these replies as typed keys.

use crossterm::event::{Event, KeyEvent, KeyModifiers};

/// Asks for the terminal's attributes. After a reply such as `ESC [ ? 12 ; 1 $ y`, crossterm discards all input up to
/// the next `c`. The reply to this query ends with one, and the query is replayed after those of earlier programs.
pub(crate) const ATTRIBUTES_QUERY: &str = "\x1b[c";

/// The version that xterm.js reports. crossterm has already dropped the `ESC [ >` before it.
const VERSION: &str = "0;276;0c";
/// The start and the end of a device control string, which reports a setting such as the cursor's shape.
const STRING_START: &str = "\x1bP";
const STRING_END: &str = "\x1b\\";
const MAX_STRING_LEN: usize = 80;

/// Holds keys back while they may be a reply.
#[derive(Default)]
pub(crate) struct StaleReplies {
    held: Vec<Event>,
    /// The held keys, as the terminal sent them.
    text: String,
}

impl StaleReplies {
    /// Returns true if [`Self::flush`] must be called after a pause.
    pub(crate) fn is_waiting(&self) -> bool {
        !self.held.is_empty()
    }

    /// Takes one event, and returns the events that have turned out to be the user's.
    pub(crate) fn push(&mut self, event: Event) -> Vec<Event> {
        let sent = event.as_key_event().and_then(as_sent);
        self.held.push(event);
        let Some(sent) = sent else { return self.flush() };
        self.text.push_str(&sent);

        let is_string = self.text.starts_with(STRING_START) && self.text.len() <= MAX_STRING_LEN;
        if self.text == VERSION || (is_string && self.text.ends_with(STRING_END)) {
            *self = Self::default();
        }
        if is_string || VERSION.starts_with(&self.text) { Vec::new() } else { self.flush() }
    }

    /// Stops waiting, and returns what was held back.
    pub(crate) fn flush(&mut self) -> Vec<Event> {
        std::mem::take(self).held
    }
}

fn as_sent(key: KeyEvent) -> Option<String> {
    let letter = key.code.as_char()?;
    Some(if key.modifiers.contains(KeyModifiers::ALT) { format!("\x1b{letter}") } else { letter.to_string() })
}

#[cfg(test)]
mod tests {
    use crossterm::event::KeyCode;

    use super::*;

    proptest::proptest! {
        #[test]
        fn typed_keys_pass_in_order(text in "[0;276Pq]{0,40}") {
            let typed: Vec<Event> = text.chars().map(|letter| Event::Key(KeyCode::Char(letter).into())).collect();
            let mut replies = StaleReplies::default();

            let mut passed: Vec<Event> = typed.iter().flat_map(|event| replies.push(event.clone())).collect();
            passed.extend(replies.flush());
            proptest::prop_assert_eq!(passed, typed);
        }
    }
}
