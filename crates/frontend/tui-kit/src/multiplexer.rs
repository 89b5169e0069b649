//! Second keys for the keys that terminal multiplexers keep for themselves.
//!
//! They work in every terminal, because a program behind ssh can't tell that it runs in a multiplexer.

use crate::chord::Chord;

/// The keys that Zellij binds in its normal mode (`zellij setup --dump-config`). tmux takes only ctrl-b.
const TAKEN: [&str; 18] = [
    "ctrl-b", "ctrl-g", "ctrl-h", "ctrl-n", "ctrl-o", "ctrl-p", "ctrl-q", "ctrl-s", "ctrl-t", "alt-f", "alt-h",
    "alt-i", "alt-j", "alt-k", "alt-l", "alt-n", "alt-o", "alt-p",
];

/// Each taken key that some action depends on, with its second key.
const SECOND_KEYS: [(&str, &str); 5] =
    [("ctrl-s", "alt-s"), ("ctrl-g", "alt-g"), ("ctrl-t", "alt-t"), ("ctrl-o", "alt-v"), ("ctrl-n", "alt-w")];

/// Returns true if Zellij or tmux takes this key by default.
pub(crate) fn is_taken(chord: Chord) -> bool {
    TAKEN.contains(&chord.to_string().as_str())
}

/// Returns the key that stands in for the key with this name.
pub(crate) fn second_key(key: &str) -> Option<Chord> {
    let (_, second) = SECOND_KEYS.iter().find(|(taken, _)| *taken == key)?;
    second.parse().ok()
}

/// Replaces the taken keys that a message names with their second keys.
pub(crate) fn with_second_keys(message: &str) -> String {
    SECOND_KEYS.iter().fold(message.to_owned(), |message, (taken, second)| message.replace(taken, second))
}
