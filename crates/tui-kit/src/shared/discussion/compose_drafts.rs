//! Local drafts of questions, answers, corrections and announcements.
//!
//! A draft is saved on this machine when its text is sent or the program is terminated. The draft is deleted once the
//! cluster has accepted the text. If the cluster refuses the text or can't be reached, the draft is restored the next
//! time the screen for writing that text opens.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use lectern_frontend::features::coursework::local_drafts;
use lectern_frontend::session::Session;
use lectern_proto::v1;
use serde::{Deserialize, Serialize};

use super::{Change, ChangeResult, Effect};
use crate::mutation::Mutation;
use crate::remote::{Failure, RequestId};
use crate::screen::{Cx, Tone, Unsaved};
use crate::shared::{self, SharedScreens};

/// The idempotency keys of the drafts that this process is sending. These drafts aren't offered to other screens in the
/// meantime.
static IN_FLIGHT_KEYS: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// Tracks a message's send request and its locally saved draft.
#[derive(Default)]
pub(super) struct ComposeDraft {
    sending: Mutation<Change>,
    /// The idempotency key and the content of the draft saved on this machine.
    saved: Option<(String, Change)>,
}

impl ComposeDraft {
    /// Requests the saved draft, if any, that has the same subject as `about`. A subject is, for example, the thread
    /// being answered.
    pub(super) fn load<P: SharedScreens>(about: Change, cx: &mut Cx<'_, P>) -> RequestId {
        let username = P::account(cx.model).username.clone();
        cx.request_discussion(Effect::LoadDraft { username, about })
    }

    /// Resumes a saved draft, reusing its idempotency key.
    pub(super) fn resume(&mut self, key: String, change: Change) {
        self.sending.resume(key.clone(), change.clone());
        self.saved = Some((key, change));
    }

    pub(super) fn send<P: SharedScreens>(&mut self, change: Change, cx: &mut Cx<'_, P>) {
        let key = self.sending.key(&change);
        self.sending.start(cx.send_change(key, change));
    }

    /// Records that the text being sent was saved as a draft under `key`.
    pub(super) fn mark_saved(&mut self, key: String) {
        self.saved = self.sending.sent().map(|(_, change)| (key, change.clone()));
    }

    /// Handles a response. Returns the result only if the response belongs to the pending request and reports success.
    pub(super) fn finish(&mut self, request: RequestId, result: Result<ChangeResult, Failure>) -> Option<ChangeResult> {
        let outcome = self.sending.finish(request, result)?;
        self.saved = None;
        Some(outcome)
    }

    pub(super) fn awaits(&self, request: RequestId) -> bool {
        self.sending.awaits(request)
    }

    pub(super) fn is_under_way(&self) -> bool {
        self.sending.is_under_way()
    }

    pub(super) fn failure(&self) -> Option<&Failure> {
        self.sending.failure()
    }

    /// Returns the warning, if any, to show when the user tries to close the screen. `current` holds the screen's text,
    /// and `description` names that text for the user.
    pub(super) fn unsaved(&self, description: &str, current: &Change) -> Option<Unsaved> {
        let is_saved = self.saved.as_ref().is_some_and(|(_, saved)| saved == current);
        match (is_saved, self.is_under_way()) {
            (true, true) => None,
            // An SSH gate deletes the guest's files when the connection ends, so the draft would be lost.
            (true, false) if lectern_frontend::session::guest::is_on() => Some(Unsaved::Typed(description.into())),
            (true, false) => Some(Unsaved::SavedLocally(description.into())),
            (false, _) => Some(self.sending.unsaved(description)),
        }
    }

    /// Saves the current text as a draft when a signal ends the program. Text that is being sent already has a draft.
    pub(super) fn on_terminate<P: SharedScreens>(&mut self, current: Change, cx: &mut Cx<'_, P>) {
        if !self.is_under_way() {
            let (username, key) = (P::account(cx.model).username.clone(), self.sending.key(&current));
            cx.request_discussion(Effect::SaveDraft { username, key, change: current });
        }
    }

    /// Called when the screen closes. Keeps the saved draft, unless the user has since edited the text and chosen to
    /// discard it.
    pub(super) fn closing<P: SharedScreens>(&mut self, current: &Change, cx: &mut Cx<'_, P>) {
        match &self.saved {
            None => {}
            Some(_) if self.is_under_way() => {
                cx.toast(Tone::Plain, "Your text is sent as soon as the server is back.");
            }
            Some((_, saved)) if saved == current => {
                cx.toast(Tone::Plain, "Your text is saved on this machine until you come back.");
            }
            Some(_) => self.discard(cx),
        }
    }

    /// Deletes the saved draft, unless it is being sent.
    pub(super) fn discard<P: SharedScreens>(&mut self, cx: &mut Cx<'_, P>) {
        if !self.is_under_way()
            && let Some((key, about)) = self.saved.take()
        {
            let username = P::account(cx.model).username.clone();
            cx.run(P::effect(shared::Effect::Discussion(Effect::DeleteDraft { username, key, about })));
        }
    }
}

/// An unsent draft, as stored on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unsent {
    /// The idempotency key. If the unchanged draft is sent again, the key prevents a duplicate.
    pub key: String,
    /// The title. For a regrade request, this holds the criterion.
    pub title: String,
    /// The text.
    pub body: String,
    /// Whether only the staff can see the question.
    pub private: bool,
    /// Whether the author's name is hidden from other students.
    pub anonymous: bool,
    /// Whether the question is addressed to the tutor.
    pub tutor: bool,
}

impl Unsent {
    /// Returns the subject and the draft for a change, or `None` if the change contains no text. Also returns `None`
    /// for an edit of an announcement, because such an edit is valid only for the announcement version that was loaded.
    fn from_change(key: &str, change: &Change) -> Option<(String, Self)> {
        let text = |title: &str, body: &str| Self {
            key: key.into(),
            title: title.into(),
            body: body.into(),
            ..Self::default()
        };
        Some(match change {
            Change::Ask(it) => {
                let question = Self {
                    private: it.visibility() == v1::ThreadVisibility::Private,
                    anonymous: it.anonymous,
                    tutor: it.asked_of() == v1::AskedOf::Tutor,
                    ..text(&it.title, &it.body)
                };
                (format!("question {} {}", it.course, it.assignment), question)
            }
            Change::Publish { from, request } => {
                (format!("published {} {from}", request.course), text(&request.title, &request.answer))
            }
            Change::AskRegrade(it) => {
                (format!("regrade {} {}", it.course, it.assignment), text(&it.criterion, &it.body))
            }
            Change::Announce(it) => (format!("announcement {}", it.course), text(&it.title, &it.body)),
            Change::Reply(it) => (format!("answer {} {}", it.course, it.number), text("", &it.body)),
            Change::Endorse(it) if !it.body.is_empty() => {
                (format!("correction {} {} {}", it.course, it.number, it.message), text("", &it.body))
            }
            _ => return None,
        })
    }
}

/// Returns the path of the file that holds the user's drafts on the subject of `change`. Returns `None` if this kind of
/// change has no drafts.
pub(super) fn file(session: &Session, username: &str, change: &Change) -> Option<PathBuf> {
    let (about, _) = Unsent::from_change("", change)?;
    Some(local_drafts::file(session, username, "unsent", &about))
}

/// Marks a draft as being sent until this guard is dropped.
pub(super) struct InFlightGuard(String);

impl InFlightGuard {
    pub(super) fn new(key: &str) -> Self {
        in_flight_keys().insert(key.into());
        Self(key.into())
    }
}

impl Drop for InFlightGuard {
    fn drop(&mut self) {
        in_flight_keys().remove(&self.0);
    }
}

fn in_flight_keys() -> MutexGuard<'static, BTreeSet<String>> {
    IN_FLIGHT_KEYS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Saves a draft. It replaces the earlier drafts in the file, except those that are still being sent. Returns false on
/// failure, such as a full disk.
pub(super) async fn save(file: &Path, key: &str, change: &Change) -> bool {
    let Some((_, unsent)) = Unsent::from_change(key, change) else { return false };
    let replace = move |drafts: &mut Vec<Unsent>| {
        let in_flight = in_flight_keys();
        drafts.retain(|it| it.key != unsent.key && in_flight.contains(&it.key));
        drafts.push(unsent);
    };
    local_drafts::change(file.to_owned(), replace).await
}

/// Returns the newest draft that isn't being sent.
pub(super) async fn load_latest(file: PathBuf) -> Option<Unsent> {
    let drafts: Vec<Unsent> = local_drafts::read(file).await;
    drafts.into_iter().rfind(|it| !in_flight_keys().contains(&it.key))
}

/// Deletes a draft once the cluster has accepted it or the user has discarded it.
pub(super) async fn delete(file: &Path, key: &str) {
    let key = key.to_owned();
    // A failure to delete is harmless: the draft is offered again, and resending it reuses the idempotency key.
    local_drafts::change(file.to_owned(), move |drafts: &mut Vec<Unsent>| drafts.retain(|it| it.key != key)).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    fn question(body: &str) -> Change {
        Change::Ask(v1::CreateThreadRequest {
            course: "cs101".into(),
            title: "Part 2?".into(),
            body: body.into(),
            visibility: v1::ThreadVisibility::Private.into(),
            ..Default::default()
        })
    }

    #[tokio::test]
    async fn draft_is_not_loaded_while_being_sent() {
        let folder = std::env::temp_dir().join(format!("lectern-unsent-{}", lectern_client::new_key()));
        let file = folder.join("question.json");
        let [first, second] = ["01A", "01B"];
        let sent = InFlightGuard::new(first);
        assert!(save(&file, first, &question("\"What\"\nis\tmeant?\n")).await);
        assert_eq!(load_latest(file.clone()).await, None);
        // A second draft on the same subject doesn't replace one that is still being sent.
        let other = InFlightGuard::new(second);
        assert!(save(&file, second, &question("And part 3?")).await);
        drop((sent, other));
        assert_eq!(load_latest(file.clone()).await.map(|unsent| unsent.body).as_deref(), Some("And part 3?"));
        delete(&file, second).await;
        let unsent = load_latest(file.clone()).await.unwrap();
        assert_eq!((&*unsent.key, &*unsent.body, unsent.private), (first, "\"What\"\nis\tmeant?\n", true));
        assert!(save(&file, second, &question("Part 2, once more")).await);
        delete(&file, second).await;
        assert_eq!(load_latest(file).await, None, "the second draft replaced the first");
        std::fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn endorsement_is_saved_as_draft_only_if_it_has_a_correction() {
        let endorse = |body: &str| {
            let request = v1::EndorseAnswerRequest { number: 3, message: 2, body: body.into(), ..Default::default() };
            Unsent::from_change("K", &Change::Endorse(request)).map(|(about, unsent)| (about, unsent.body))
        };
        assert_eq!(endorse("It ends."), Some(("correction  3 2".into(), "It ends.".into())));
        assert_eq!(endorse(""), None);
    }
}
