//! Rejoins escape sequences that a slow link has split.
//!
//! crossterm waits for the rest of a sequence, unless a read ends right after its first byte. It then reports the Esc
//! key, followed by ordinary characters. The sequences are those of xterm's manual `ctlseqs`, under "PC-Style Function
//! Keys" and "Bracketed Paste Mode".

use std::collections::VecDeque;
use std::time::Duration;

use crossterm::event::{Event, KeyCode, KeyEvent, KeyModifiers};

/// How long to wait for the rest of a sequence. Vim's `defaults.vim` waits as long.
pub(crate) const ESCAPE_TIMEOUT: Duration = Duration::from_millis(100);
/// The maximum length of a sequence. The longest are mouse reports, such as `[<64;1000;1000M`.
const MAX_SEQUENCE_LEN: usize = 20;

/// Holds back an Esc until it is clear whether it starts a sequence.
#[derive(Default)]
pub(crate) struct EscapeSequences {
    /// The Esc, and the characters that have followed it.
    held: Vec<KeyEvent>,
    /// The text of a paste whose start was split. crossterm drops its end marker, so a pause ends it.
    paste: Option<String>,
}

/// What the characters after an Esc mean.
enum Sequence {
    Incomplete,
    Key(KeyEvent),
    PasteStart,
    /// A sequence that is no key, such as a mouse report.
    Ignored,
    /// The user pressed Esc and then other keys.
    Typed,
}

impl EscapeSequences {
    /// Returns true if [`Self::flush`] must be called when nothing arrives for [`ESCAPE_TIMEOUT`].
    pub(crate) fn is_waiting(&self) -> bool {
        !self.held.is_empty() || self.paste.is_some()
    }

    /// Takes one event, and appends the events that are now complete to `out`.
    pub(crate) fn push(&mut self, event: Event, out: &mut VecDeque<Event>) {
        let Event::Key(key) = event else {
            self.flush(out);
            return out.push_back(event);
        };
        if let Some(paste) = &mut self.paste {
            return paste.extend(pasted_char(key));
        }

        if key.code == KeyCode::Esc {
            self.flush(out);
            return self.held.push(key);
        }
        if self.held.is_empty() || typed_char(key).is_none() {
            self.flush(out);
            return out.push_back(event);
        }

        self.held.push(key);
        let tail: String = self.held.iter().copied().filter_map(typed_char).collect();
        match parse(&tail) {
            Sequence::Incomplete => return,
            Sequence::Typed => self.flush(out),
            Sequence::Key(key) => out.push_back(Event::Key(key)),
            Sequence::PasteStart => self.paste = Some(String::new()),
            Sequence::Ignored => {}
        }
        self.held.clear();
    }

    /// Stops waiting, and appends what was held back to `out`.
    pub(crate) fn flush(&mut self, out: &mut VecDeque<Event>) {
        out.extend(self.held.drain(..).map(Event::Key));
        out.extend(self.paste.take().map(Event::Paste));
    }
}

fn typed_char(key: KeyEvent) -> Option<char> {
    if key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) { None } else { key.code.as_char() }
}

fn pasted_char(key: KeyEvent) -> Option<char> {
    match (key.code, key.modifiers) {
        (KeyCode::Enter, _) => Some('\r'),
        (KeyCode::Char('j'), KeyModifiers::CONTROL) => Some('\n'),
        (KeyCode::Tab, _) => Some('\t'),
        _ => typed_char(key),
    }
}

fn parse(tail: &str) -> Sequence {
    let mut chars = tail.chars();
    match (chars.next(), chars.next_back()) {
        (Some('[' | 'O'), None) => Sequence::Incomplete,
        // These start and end a colour report.
        (Some(mark @ (']' | '\\')), None) => Sequence::Key(KeyEvent::new(KeyCode::Char(mark), KeyModifiers::ALT)),
        (Some('['), Some('0'..='9' | ';' | '<')) if tail.len() < MAX_SEQUENCE_LEN => Sequence::Incomplete,
        (Some('[' | 'O'), Some(last)) => parse_complete(chars.as_str(), last),
        _ => Sequence::Typed,
    }
}

fn parse_complete(parameters: &str, last: char) -> Sequence {
    let (number, modifiers) = parameters.split_once(';').unwrap_or((parameters, ""));
    let code = match (last, number.parse::<u8>().unwrap_or(0)) {
        ('A', _) => KeyCode::Up,
        ('B', _) => KeyCode::Down,
        ('C', _) => KeyCode::Right,
        ('D', _) => KeyCode::Left,
        ('H', _) | ('~', 1 | 7) => KeyCode::Home,
        ('F', _) | ('~', 4 | 8) => KeyCode::End,
        ('Z', _) => KeyCode::BackTab,
        ('P', _) => KeyCode::F(1),
        ('Q', _) => KeyCode::F(2),
        ('R', _) => KeyCode::F(3),
        ('S', _) => KeyCode::F(4),
        ('~', 2) => KeyCode::Insert,
        ('~', 3) => KeyCode::Delete,
        ('~', 5) => KeyCode::PageUp,
        ('~', 6) => KeyCode::PageDown,
        ('~', number @ 11..=15) => KeyCode::F(number - 10),
        ('~', number @ 17..=21) => KeyCode::F(number - 11),
        ('~', number @ 23..=24) => KeyCode::F(number - 12),
        ('~', 200) => return Sequence::PasteStart,
        ('~' | 'M' | 'm', _) if !parameters.is_empty() => return Sequence::Ignored,
        _ => return Sequence::Typed,
    };

    let bits = modifiers.parse::<u8>().unwrap_or(1).saturating_sub(1);
    let mut modifiers = KeyModifiers::NONE;
    modifiers.set(KeyModifiers::SHIFT, bits & 1 != 0);
    modifiers.set(KeyModifiers::ALT, bits & 2 != 0);
    modifiers.set(KeyModifiers::CONTROL, bits & 4 != 0);
    Sequence::Key(KeyEvent::new(code, modifiers))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chord::Chord;

    /// Feeds each character as a key of its own, and names the resulting events.
    fn rejoin(text: &str) -> Vec<String> {
        let mut sequences = EscapeSequences::default();
        let mut out = VecDeque::new();
        for letter in text.chars() {
            let code = if letter == '\x1b' { KeyCode::Esc } else { KeyCode::Char(letter) };
            sequences.push(Event::Key(code.into()), &mut out);
        }
        sequences.flush(&mut out);

        let name = |event: Event| match event {
            Event::Key(key) => Chord::of(&key).to_string(),
            other => format!("{other:?}"),
        };
        out.into_iter().map(name).collect()
    }

    #[test]
    fn rejoins_keys() {
        let keys = rejoin("\x1b[C\x1bOA\x1b[1;5D\x1b[Z\x1b[6~\x1bOP\x1b[24~j");
        assert_eq!(keys, ["right", "up", "ctrl-left", "shift-tab", "pagedown", "f1", "f12", "j"]);
    }

    #[test]
    fn keeps_keys_typed_after_esc() {
        assert_eq!(rejoin("\x1bq\x1b\x1bOy\x1b[2n"), ["esc", "q", "esc", "esc", "O", "y", "esc", "[", "2", "n"]);
    }

    /// As keys, their digits would become scores.
    #[test]
    fn clicks_and_pastes_are_not_typed() {
        assert_eq!(rejoin("\x1b[<0;12;7M\x1b[200~q 1"), [r#"Paste("q 1")"#]);
    }

    proptest::proptest! {
        #[test]
        fn never_invents_events(text in "[\x1b\\[O0-9;<~A-Dmé]{0,60}") {
            proptest::prop_assert!(rejoin(&text).len() <= text.chars().count());
        }
    }
}
