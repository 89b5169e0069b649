//! Lets the user edit a value as text in an external editor. If saving fails, the text is kept for the next edit. If
//! someone else changes the value while the editor is open, the user is warned before overwriting that change.

use lectern_client::Reason;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::{KitWork, Tone, Unsaved};

use crate::app::{Cx, Job};

/// The state of editing a `T` in an external editor.
#[derive(Default)]
pub struct ExternalEdit<T> {
    /// Set while the editor is open. Holds the editor's request id, the value being edited, and the initial text. The
    /// text is `None` if the editor was opened with a draft.
    editing: Option<(RequestId, T, Option<String>)>,
    /// The draft, as `(base, text)`. `text` is edited but not saved yet, and `base` is the value from which the edit
    /// started. `base` is `None` if someone else has saved a newer value in the meantime.
    draft: Option<(Option<T>, String)>,
    saving: Ticket<()>,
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

    /// Returns true if `request` is the one that opened this editor.
    pub fn awaits(&self, request: RequestId) -> bool {
        self.editing.as_ref().is_some_and(|(asked, ..)| *asked == request)
    }

    /// Handles the editor closing. Returns true if the user left the text as it was.
    ///
    /// `save` gets the edited value and the new text. It returns the job that saves them, `None` if there is nothing to
    /// save, or what is wrong with the text. The text stays as a draft until the job has succeeded.
    pub fn finish(
        &mut self,
        request: RequestId,
        answer: KitAnswer,
        cx: &mut Cx<'_>,
        save: impl FnOnce(&T, &str) -> Result<Option<Job>, String>,
    ) -> bool {
        let Some((_, base, untouched)) = self.editing.take_if(|(asked, ..)| *asked == request) else { return false };
        match answer {
            KitAnswer::Edited(Ok(text)) if untouched.is_some_and(|before| before.trim() == text.trim()) => return true,
            KitAnswer::Edited(Ok(text)) => {
                let job = save(&base, &text);
                self.draft = Some((Some(base), text));
                match job {
                    Ok(Some(job)) => self.saving = cx.start(job),
                    Ok(None) => self.draft = None,
                    Err(problem) => {
                        cx.toast(
                            Tone::Bad,
                            format!("Not saved: {problem}. Press the same key to edit your text again."),
                        );
                    }
                }
            }
            KitAnswer::Edited(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            _ => {}
        }
        false
    }

    /// Takes the result of saving. After a conflict, which the user has been told about, the next edit is based on the
    /// latest value.
    pub fn answered(&mut self) {
        match (self.saving.take(), &mut self.draft) {
            (Some(Ok(())), draft) => *draft = None,
            (Some(Err(failure)), Some((base, _))) if failure.has_reason(Reason::StaleRevision) => *base = None,
            _ => {}
        }
    }

    pub fn is_saving(&self) -> bool {
        self.saving.is_running()
    }

    /// If there is a draft, returns the warning to show before that draft is discarded.
    pub fn unsaved(&self) -> Option<Unsaved> {
        self.draft.as_ref().map(|_| self.saving.unsaved("what you wrote"))
    }
}
