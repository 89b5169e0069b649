//! Turns the key events of a Windows console into the events that a Unix terminal would send.
//!
//! The console reports key releases, reports `AltGr` as Ctrl and Alt, and sends pasted text as single keys. Pasted keys
//! must not run commands, so characters that arrive faster than anyone types become one paste.

use std::collections::VecDeque;
use std::time::Duration;

use crossterm::event::{Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseEventKind};

/// The longest pause between the first characters of a paste. Every typed character is held back for this long, in case
/// it starts a paste.
const START_GAP: Duration = Duration::from_millis(15);
/// The longest pause once a paste is under way. It exceeds `START_GAP` because terminals send long text in pieces.
const PASTE_GAP: Duration = Duration::from_millis(100);
/// After this many characters in quick succession, the input is taken to be a paste, and [`PASTE_GAP`] applies.
const CERTAIN_PASTE_CHARS: usize = 4;
/// The characters of dead keys, which put an accent on the next letter typed. The Windows console reports the release
/// of such a key, but not its press.
const DEAD_KEYS: &str = "´¨¸ˇ˘°˛˙˝΄¯";

/// Converts a Windows console's key events to Unix-style events, and detects pasted text.
#[derive(Default)]
pub(crate) struct ConsoleKeys {
    /// The buffered key presses that may be part of a paste. A pause in the input flushes them.
    burst: Vec<KeyEvent>,
    /// Whether `burst` contains at least two different keys. Repeats of a single key are treated as a held key, not as
    /// a paste.
    is_paste: bool,
    /// The characters whose keys are down.
    pressed: Vec<char>,
}

impl ConsoleKeys {
    /// Takes an event from the console, and appends any finished events to `out`.
    pub(crate) fn push(&mut self, event: Event, out: &mut VecDeque<Event>) {
        match event {
            Event::Key(key) => {
                let Some(key) = self.press_of(key) else { return };
                if to_text(&key).is_some() {
                    self.is_paste |= self.burst.first().is_some_and(|first| first.code != key.code);
                    self.burst.push(key);
                } else {
                    self.flush(out);
                    out.push_back(Event::Key(key));
                }
            }
            // Drop pointer movements, so that they don't split a paste. No screen uses them.
            Event::Mouse(mouse) if mouse.kind == MouseEventKind::Moved => {}
            // A right click starts a paste, so the button's release can arrive in the middle of the pasted text. It
            // must not split the paste.
            Event::Mouse(mouse) if matches!(mouse.kind, MouseEventKind::Up(_)) => out.push_back(event),
            Event::Mouse(_) | Event::Paste(_) => {
                self.flush(out);
                out.push_back(event);
            }
            Event::Resize(..) | Event::FocusGained | Event::FocusLost => out.push_back(event),
        }
    }

    /// Returns how long the caller should wait for more input before calling [`Self::flush`]. Returns `None` if no keys
    /// are buffered.
    pub(crate) fn gap(&self) -> Option<Duration> {
        let is_certain = self.is_paste && self.burst.len() >= CERTAIN_PASTE_CHARS;
        (!self.burst.is_empty()).then_some(if is_certain { PASTE_GAP } else { START_GAP })
    }

    /// Appends the waiting keys to `out`, as a paste or as single keys.
    pub(crate) fn flush(&mut self, out: &mut VecDeque<Event>) {
        let burst = std::mem::take(&mut self.burst);
        if std::mem::take(&mut self.is_paste) {
            out.push_back(Event::Paste(burst.iter().filter_map(to_text).collect()));
        } else {
            out.extend(burst.into_iter().map(Event::Key));
        }
    }

    /// Returns the key press that an event stands for, if any.
    fn press_of(&mut self, key: KeyEvent) -> Option<KeyEvent> {
        let is_release = key.kind == KeyEventKind::Release;
        let KeyCode::Char(c) = key.code else { return (!is_release).then_some(key) };
        let typed = KeyEvent::new(key.code, KeyModifiers::NONE);
        if !is_release {
            // crossterm reports no release for a character that takes two UTF-16 units.
            if c.len_utf16() == 1 && !self.pressed.contains(&c) {
                self.pressed.push(c);
            }
            let is_alt_gr =
                key.modifiers.contains(KeyModifiers::CONTROL | KeyModifiers::ALT) && !c.is_ascii_alphanumeric();
            return Some(if is_alt_gr { typed } else { key });
        }
        // Remove the released key from `pressed`. If it isn't there, remove the oldest key instead, because a press and
        // its release can report different characters: `A` is released as `a` if Shift was released first.
        if !self.pressed.is_empty() {
            self.pressed.remove(self.pressed.iter().position(|pressed| *pressed == c).unwrap_or(0));
            return None;
        }
        // A character entered as an Alt code arrives as a release without a press. So does a pasted character that
        // isn't on the keyboard.
        let is_dead_key = DEAD_KEYS.contains(c) && self.burst.is_empty();
        (!c.is_ascii() && !is_dead_key && !key.modifiers.contains(KeyModifiers::CONTROL)).then_some(typed)
    }
}

/// Returns the character that a key stands for in pasted text.
fn to_text(key: &KeyEvent) -> Option<char> {
    let is_plain = key.modifiers.difference(KeyModifiers::SHIFT).is_empty();
    match key.code {
        KeyCode::Char(c) if is_plain => Some(c),
        KeyCode::Tab if is_plain => Some('\t'),
        KeyCode::Enter if is_plain => Some('\r'),
        // The console reports a line feed as Ctrl-Enter.
        KeyCode::Enter if key.modifiers == KeyModifiers::CONTROL => Some('\n'),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chord::Chord;

    /// Converts the key events in `script`, where `a` is a press and release, `+a` is only a press, `^a` is only a
    /// release, and `|` is a pause.
    fn convert(script: &str) -> Vec<String> {
        use KeyEventKind::{Press, Release};
        let (mut keys, mut out) = (ConsoleKeys::default(), VecDeque::new());
        for word in script.split(' ').chain(["|"]) {
            let (name, kinds) = match word.split_at_checked(1) {
                Some(("|", _)) => {
                    keys.flush(&mut out);
                    continue;
                }
                Some(("+", name)) => (name, vec![Press]),
                Some(("^", name)) => (name, vec![Release]),
                _ => (word, vec![Press, Release]),
            };
            for kind in kinds {
                keys.push(Event::Key(KeyEvent { kind, ..name.parse::<Chord>().unwrap().event() }), &mut out);
            }
        }
        let describe = |event| match event {
            Event::Key(key) => Chord::of(&key).to_string(),
            other => format!("{other:?}"),
        };
        out.into_iter().map(describe).collect()
    }

    #[test]
    fn key_release_events_are_dropped() {
        assert_eq!(convert("^enter a | ctrl-s | esc"), ["a", "ctrl-s", "esc"]);
        assert_eq!(convert("+2 ^é"), ["2"], "Shift was released first");
    }

    #[test]
    fn alt_gr_combinations_become_plain_characters() {
        assert_eq!(
            convert("a | ctrl-alt-@ | ctrl-alt-{ | ctrl-alt-ł | ctrl-alt-x"),
            ["a", "@", "{", "ł", "ctrl-alt-x"]
        );
    }

    #[test]
    fn alt_code_input_becomes_a_key_press() {
        assert_eq!(convert("^ñ | ^´ | +é ^e"), ["ñ", "é"]);
    }

    #[test]
    fn rapid_key_presses_become_one_paste() {
        assert_eq!(convert("q y enter ^ñ tab ctrl-alt-@ | j"), [r#"Paste("qy\rñ\t@")"#, "j"]);
        assert_eq!(convert("a b ctrl-s"), [r#"Paste("ab")"#, "ctrl-s"]);
    }

    #[test]
    fn held_key_is_not_a_paste() {
        assert_eq!(convert("+j +j +j ^j"), ["j"; 3]);
    }
}
