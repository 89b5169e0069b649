//! A hint for users whose Option key types a character instead of acting as alt.
//!
//! That is the default of terminals on a Mac. A program behind ssh can't tell which system its user has.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::App;
use crate::action::Scope;
use crate::chord::Chord;
use crate::keymap::Keymap;
use crate::program::Program;
use crate::screen::Tone;

/// What Option types with the keys from a to z, on a Mac's US layout.
const OPTION_CHARACTERS: &str = "å∫ç∂´ƒ©˙ˆ∆˚¬µ˜øπœ®ß†¨√∑≈¥Ω";

impl<P: Program> App<P> {
    /// Names another key if `key` may be a failed alt shortcut. This happens once for each character, because the user
    /// may well have meant to type it.
    pub(super) fn hint_at_option_key(&mut self, scope: &Scope, key: KeyEvent) {
        let Some(typed) = key.code.as_char() else { return };
        let Some(hint) = hint(&self.keymap, scope, typed) else { return };
        if self.hinted_characters.insert(typed) {
            self.show_toast(Tone::Plain, hint);
        }
    }
}

fn hint(keymap: &Keymap, scope: &Scope, typed: char) -> Option<String> {
    let (_, letter) = OPTION_CHARACTERS.chars().zip('a'..='z').find(|(character, _)| *character == typed)?;
    let meant = Chord::of(&KeyEvent::new(KeyCode::Char(letter), KeyModifiers::ALT));
    let action = keymap.action(scope, meant)?;
    if keymap.display_key_in_text(scope, action) != meant.to_string() {
        return None;
    }
    let other = keymap.keys(scope, action).iter().find(|chord| **chord != meant && !chord.edits_text())?;
    Some(format!("If you meant {meant}, delete the {typed} and press {other} instead."))
}
