//! No single key destroys typed text, unless the app asks first or can undo it.
//!
//! The user types a word that occurs nowhere else. After each key, the word must be on the screen, on the server, on the
//! disk, or among the unsaved text that the app guards.

use lectern_proto::v1;
use lectern_rpc::Call as _;
use lectern_tui_kit::action::{GLOBAL, NAVIGATION_ACTIONS, SEND, UNDO};
use lectern_tui_kit::app::Focus;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::screen::ScreenId;
use lectern_tui_kit::widgets::form::FieldKind;

use super::never_stuck::PATIENCE;
use super::{Checked, Violation, Walk};
use crate::server::{self, LoggedCall};

const WORD_PREFIX: &str = "zq";
/// The keys of a text field that delete more than a character.
const DELETING_KEYS: [&str; 2] = ["ctrl-u", "ctrl-w"];
/// These screens have only a prompt: for a query, a file's name, a code or a cell's number. Esc may cancel it, but no
/// other key may destroy its text.
const SCREENS_WITH_PROMPT: &[&str] = &[
    "activate",
    "add-key",
    "assignment",
    "attempt",
    "attend",
    "calendar",
    "check",
    "connect",
    "grade",
    "gradebook",
    "grades",
    "join",
    "links",
    "material",
    "materials",
    "pick",
    "picker",
    "quiz",
    "receipt",
    "search",
    "sign-in",
    "time-zone",
];

pub(super) struct Typed {
    word: String,
    screen: ScreenId,
    call_count: usize,
    kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Work,
    Prompt,
    /// An answer in a quiz that staff are trying. The screen says that nothing is saved, so leaving the field may lose it.
    Trial,
}

impl Kind {
    fn may_be_lost_by(self, key: &str) -> bool {
        match self {
            Self::Work => false,
            Self::Prompt => key == "esc",
            Self::Trial => !DELETING_KEYS.contains(&key),
        }
    }
}

impl<P: Simulated> Walk<'_, P> {
    /// Returns a word that hasn't been typed yet.
    pub(super) fn next_word(&self) -> String {
        format!("{WORD_PREFIX}{:03}", self.user.history.len())
    }

    /// Types `text`, and watches over it if it is a word from `next_word`.
    pub(super) fn type_text(&mut self, text: &str) {
        let is_filter = self.field().is_some_and(|field| field.kind == FieldKind::Picker);
        let kind = if self.user.screen().contains("trial: nothing is saved") {
            Kind::Trial
        } else if SCREENS_WITH_PROMPT.contains(&self.scope().name) {
            Kind::Prompt
        } else {
            Kind::Work
        };
        let typed = Typed { word: text.into(), screen: self.screen_id(), call_count: self.call_count(), kind };

        self.user.paste(text);
        let is_query = self.user.screen().contains(&format!("/{text}"));
        let is_watched = !is_filter && !is_query && text.starts_with(WORD_PREFIX) && self.user.screen().contains(text);
        self.typed = is_watched.then_some(typed);
    }

    /// Types something, and then presses a key that might destroy it.
    pub(super) fn type_and_risk_text(&mut self) -> Checked {
        let text = if self.chance(80) { self.next_word() } else { "7".into() };
        self.type_text(&text);

        match self.rng.u32(..10) {
            0 if self.typed.is_some() => self.press_deleting_key(),
            1..4 => self.press_at_risk("enter"),
            4..6 => self.offer(&SEND).map_or(Ok(()), |send| self.use_offer(send)),
            _ => self.press("esc"),
        }
    }

    /// Types a word, and deletes it again. Nothing is sent.
    pub(super) fn type_and_delete(&mut self) -> Checked {
        self.type_text(&self.next_word());
        self.press_deleting_key()
    }

    fn press_deleting_key(&mut self) -> Checked {
        let key = self.rng.choice(DELETING_KEYS).unwrap_or_default();
        self.press(key)
    }

    /// Returns true if the user has left the field, and still sees the typed word.
    pub(super) fn is_beside_text(&self) -> bool {
        let is_in_view = |typed: &Typed| typed.screen == self.screen_id() && self.user.screen().contains(&typed.word);
        self.focus() == Focus::Screen && self.typed.as_ref().is_some_and(is_in_view)
    }

    /// Tries the screen's own actions for as long as the typed word stays in view.
    pub(super) fn try_keys_beside_text(&mut self) -> Checked {
        let mut offers = self.user.app().offers();
        offers.retain(|it| !GLOBAL.actions.contains(it.action) && !NAVIGATION_ACTIONS.contains(it.action));
        self.rng.shuffle(&mut offers);
        // By the rules for keys, `x` deletes.
        if self.chance(80) {
            offers.sort_by_key(|offer| !offer.key.to_string().eq_ignore_ascii_case("x"));
        }

        for offer in offers {
            if !self.is_beside_text() {
                break;
            }
            if self.offer(offer.action).is_some() {
                self.use_offer(offer)?;
            }
        }
        Ok(())
    }

    pub(super) fn check_typed_text(&mut self, key: &str) -> Checked {
        let Some(typed) = self.typed.take() else { return Ok(()) };
        let is_undo = UNDO.keys.contains(&key);
        if self.focus() == Focus::Dialog || is_undo || typed.kind.may_be_lost_by(key) {
            return Ok(());
        }

        let is_below = self.is_open(typed.screen) && (self.screen_id() != typed.screen || self.is_covered());
        if is_below || self.user.screen().contains(&typed.word) {
            self.typed = self.is_open(typed.screen).then_some(typed);
            return Ok(());
        }

        let is_kept = !DELETING_KEYS.contains(&key) && self.is_kept(&typed);
        if is_kept || self.undo_restores(&typed.word) {
            return Ok(());
        }
        Err(Violation(format!("`{key}` destroyed the typed word {}", typed.word)))
    }

    fn is_kept(&mut self, typed: &Typed) -> bool {
        // An autosave may still replace the stored copy.
        self.user.wait(PATIENCE);

        let machine = &self.user.machine;
        let is_guarded = self.user.app().guards_text();
        let is_shown = self.user.screen().contains(&typed.word);
        is_guarded
            || is_shown
            || self.was_sent(typed)
            || machine.stores(&typed.word)
            || machine.server.stores(&typed.word)
    }

    /// Returns true if the server has accepted the word for good, and needn't store it: a form has then closed, or a
    /// practice question is marked.
    fn was_sent(&self, typed: &Typed) -> bool {
        let state = self.user.machine.server.state();
        let mut accepted = state.calls[typed.call_count..].iter().filter(|call| call.refusal.is_none());
        // An upload may be compressed.
        let has_word =
            |call: &LoggedCall| call.path == v1::PutChunkRequest::PATH || server::contains(&call.request, &typed.word);
        let is_final = |call: &LoggedCall| !self.is_open(typed.screen) || call.path == v1::AnswerPracticeRequest::PATH;
        accepted.any(|call| has_word(call) && is_final(call))
    }

    /// Tries redo first, because the key may have chosen undo in the menu.
    fn undo_restores(&mut self, word: &str) -> bool {
        for key in ["alt-r", "f2"] {
            self.user.press(key);
            if self.user.screen().contains(word) {
                return true;
            }
        }
        false
    }
}
