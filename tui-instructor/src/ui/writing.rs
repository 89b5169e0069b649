//! Lets the user edit a value as text in an external editor. If saving fails, the text is kept for the next edit. If
//! someone else changes the value while the editor is open, the user is warned before overwriting that change.

use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{KitWork, Tone, Unsaved};

use crate::app::effects::Change;
use crate::app::program::Cx;

/// The state of editing a `T` in an external editor.
#[derive(Default)]
pub struct ExternalEdit<T> {
    /// Set while the editor is open. Holds the editor's request id, the value being edited, and the initial text. The
    /// text is `None` if the editor was opened with a draft.
    editing: Option<(RequestId, T, Option<String>)>,
    /// The draft, as `(base, text)`. `text` is edited but not saved yet, and `base` is the value from which the edit
    /// started. `base` is `None` if someone else has saved a newer value in the meantime.
    draft: Option<(Option<T>, String)>,
}

impl<T: Clone> ExternalEdit<T> {
    /// Opens the editor with the unsaved draft if there is one, and otherwise with the text of `current`.
    pub fn open(&mut self, current: T, text_of: impl FnOnce(&T) -> String, cx: &mut Cx<'_>) {
        let (base, text, untouched) = if let Some((base, text)) = &self.draft {
            (base.clone().unwrap_or(current), text.clone(), None)
        } else {
            let text = text_of(&current);
            (current, text.clone(), Some(text))
        };
        let request = cx.kit(KitWork::Edit { text, about: String::new(), extension: "toml".into() });
        self.editing = Some((request, base, untouched));
    }

    /// Handles the editor closing. Returns the value that was edited and the new text, or `None` if the user changed
    /// nothing or the editor failed.
    pub fn finish(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) -> Option<(T, String)> {
        let (_, base, untouched) = self.editing.take_if(|(asked, ..)| *asked == request)?;
        match answer {
            KitAnswer::Edited(Ok(text)) if untouched.as_ref().is_some_and(|before| before.trim() == text.trim()) => {
                None
            }
            KitAnswer::Edited(Ok(text)) => {
                self.draft = None;
                Some((base, text))
            }
            KitAnswer::Edited(Err(failure)) => {
                cx.toast(Tone::Bad, failure.sentence());
                None
            }
            _ => None,
        }
    }

    /// Keeps the text as a draft until the cluster accepts it.
    pub fn keep_draft(&mut self, base: T, text: String) {
        self.draft = Some((Some(base), text));
    }

    /// Tells the user why the text is invalid, and keeps the text as a draft so that the user can correct it.
    pub fn reject(&mut self, base: T, text: String, problem: &str, cx: &mut Cx<'_>) {
        cx.toast(Tone::Bad, format!("Not saved: {problem}. Press the same key to edit your text again."));
        self.keep_draft(base, text);
    }

    /// Handles a failure to save. If the save conflicted with someone else's change, the next edit is based on the
    /// latest value. The user has already been told about the conflict.
    pub fn handle_failure(&mut self, failure: Option<&Failure>) {
        if let Some((base, _)) = &mut self.draft
            && failure.is_some_and(|failure| failure.has_reason("STALE_REVISION"))
        {
            *base = None;
        }
    }

    /// If there is a draft, returns the warning to show before that draft is discarded. `change` tracks the request
    /// that saves the draft.
    pub fn unsaved(&self, change: &ConfirmedChange<Change>) -> Option<Unsaved> {
        self.draft.as_ref().map(|_| change.unsaved("what you wrote"))
    }
}
