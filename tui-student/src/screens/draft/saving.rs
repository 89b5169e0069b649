//! Saving what is typed: on this machine at once, on the server a moment later. A version of another device is kept beside it.

use lectern_client::new_key;
use lectern_proto::v1;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Cx, Screen as _, Tone};
use lectern_tui_kit::text;

use super::{Draft, Early};
use crate::drafts::{LOST_REVISION, LocalDraft};
use crate::effects::{Effect, Other, Read};
use crate::program::Student;

/// The pause after a change before the draft is saved on the server, with everything typed since.
const PAUSE_MS: u64 = 1_500;

/// A save on its way to the server.
#[derive(Clone, Copy, Debug)]
pub(super) struct Saving {
    pub(super) request: RequestId,
    /// The editor's revision that is being saved.
    pub(super) revision: u64,
}

/// The state of the draft on the server.
#[derive(Debug, Default)]
pub(super) struct Remote {
    /// Its draft was asked for, and is awaited.
    pub(super) reading: Option<RequestId>,
    /// Whether the answer under way may be outdated, so that the draft must be read again.
    pub(super) again: bool,
    /// Its draft is known: saving makes sense from now on.
    pub(super) known: bool,
    /// The revision the text was written on.
    pub(super) base: u64,
    /// It has another draft than the one that was saved before: that of a team which was joined since, for one.
    pub(super) start_over: bool,
    /// The editor's revision it has.
    pub(super) has: Option<u64>,
    pub(super) saving: Option<Saving>,
    /// Why the save that is on its way takes so long.
    pub(super) waits: Option<Failure>,
    /// Why it is not there.
    pub(super) failure: Option<Failure>,
    /// Another version beside this revision: saved by another device in between, or written before the student joined a
    /// team.
    pub(super) other: Option<Other>,
    /// The team's draft in a cluster that was restored from a backup. It goes on once what is here is kept beside it.
    pub(super) restored: Option<v1::DraftRevision>,
}

/// The state of the draft on this machine.
#[derive(Debug, Default)]
pub(super) struct Local {
    pub(super) keeping: Option<Saving>,
    pub(super) has: Option<u64>,
    /// The write that is on its way takes longer than writes do.
    pub(super) slow: bool,
    pub(super) failure: Option<Failure>,
}

impl Draft {
    /// The text changed: keep it here at once, and on the server a moment later.
    pub(super) fn touched(&mut self, cx: &mut Cx<'_, Student>) {
        self.keep(cx);
        let dirty = self.remote.has != Some(self.editor.revision());
        if self.remote.known && dirty && self.pause.is_none() && self.remote.saving.is_none() {
            self.pause = Some(cx.request(Effect::Pause { ms: PAUSE_MS }));
        }
    }

    /// Keeps the text on this machine. One write at a time, so that the last one is the newest.
    pub(super) fn keep(&mut self, cx: &mut Cx<'_, Student>) {
        let revision = self.editor.revision();
        let nothing = self.editor.is_empty() && self.remote.base == 0 && self.local.has.is_none();
        if nothing || self.local.keeping.is_some() || self.local.has == Some(revision) {
            return;
        }
        let kept = LocalDraft {
            username: self.username.clone(),
            text: self.editor.text(),
            base: self.remote.base,
            synced: self.remote.has == Some(revision),
        };
        let request = cx.request(Effect::KeepDraft(self.place.clone(), kept));
        self.local.keeping = Some(Saving { request, revision });
    }

    /// Saves the text on the server, unless it is there, or on its way.
    pub(super) fn save(&mut self, cx: &mut Cx<'_, Student>) {
        let revision = self.editor.revision();
        let nothing = self.editor.is_empty() && self.remote.base == 0;
        if !self.remote.known || self.remote.saving.is_some() || self.remote.has == Some(revision) || nothing {
            return;
        }
        if self.remote.base == LOST_REVISION {
            // It was left before the server's draft was here: the server keeps both.
            self.remote.base = 0;
        }
        let request = cx.request(Effect::SaveDraft {
            key: new_key(),
            place: self.place.clone(),
            username: self.username.clone(),
            text: self.editor.text(),
            base: self.remote.base,
            start_over: std::mem::take(&mut self.remote.start_over),
        });
        self.remote.saving = Some(Saving { request, revision });
        self.remote.again |= self.remote.reading.is_some();
        self.remote.failure = None;
        self.remote.waits = None;
    }

    pub(super) fn read_server(&mut self, cx: &mut Cx<'_, Student>) {
        self.remote.again = self.remote.reading.is_some() || self.remote.saving.is_some();
        if !self.remote.again {
            self.remote.reading = Some(cx.request(Effect::Read(Read::ServerDraft(self.place.clone()))));
        }
    }

    /// Asks for what may have come while another answer was on its way.
    fn read_again(&mut self, cx: &mut Cx<'_, Student>) {
        if self.remote.again {
            self.read_server(cx);
        }
    }

    /// The draft of this machine is here.
    pub(super) fn kept_arrived(&mut self, kept: Result<Option<LocalDraft>, Failure>, cx: &mut Cx<'_, Student>) {
        let Some(early) = self.early.take() else { return };
        match kept {
            Ok(Some(kept)) => {
                self.editor.set_text(&kept.text);
                self.remote.base = kept.base;
                let revision = self.editor.revision();
                self.local.has = Some(revision);
                self.remote.has = kept.synced.then_some(revision);
            }
            Ok(None) => {}
            Err(failure) => self.local.failure = Some(failure),
        }
        for typed in early {
            match typed {
                Early::Key(key) => self.key(key, cx),
                Early::Paste(text) => self.paste(&text, cx),
            }
        }
    }

    /// The draft of the server is here, or there is none.
    pub(super) fn server_arrived(
        &mut self,
        draft: Result<Option<v1::DraftRevision>, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        self.remote.reading = None;
        if self.editing_outside.is_some() {
            // The answer is based on an outdated revision. The draft is read again.
            return;
        }
        let draft = match draft {
            Ok(draft) => draft,
            Err(failure) => {
                self.remote.failure = Some(failure);
                // Asked again after a while, as long as this is open.
                self.pause.get_or_insert_with(|| cx.request(Effect::Pause { ms: PAUSE_MS }));
                return;
            }
        };
        let latest = draft.as_ref().map_or(0, |draft| draft.revision);
        let start_over = latest < self.remote.base;
        if start_over && self.remote.again {
            // It may be no other draft, but what there was before the last save: what there is by now is asked for.
            return self.read_again(cx);
        }
        let first = !std::mem::replace(&mut self.remote.known, true);
        self.remote.failure = None;
        let revision = self.editor.revision();
        if draft.as_ref().is_some_and(|draft| draft.own_revision > 0) {
            self.remote.other.get_or_insert(Other::Alone);
        }
        self.remote.start_over |= start_over;
        let clean = self.remote.has == Some(revision) || (first && self.editor.is_empty());
        let lost = clean && self.remote.base == LOST_REVISION && !self.editor.is_empty();
        match draft {
            Some(draft) if draft.text == self.editor.text() => {
                if (self.remote.has, self.remote.base) != (Some(revision), draft.revision) {
                    // The copy on this machine must say so.
                    self.local.has = None;
                }
                self.remote.base = draft.revision;
                self.remote.has = Some(revision);
            }
            Some(draft) if lost && draft.writer.is_some() => {
                (self.remote.base, self.remote.has) = (0, None);
                self.remote.restored = Some(draft);
                self.save(cx);
            }
            Some(draft) if clean && (latest > self.remote.base || (start_over && draft.writer.is_some())) => {
                self.take_over(&draft, first, cx);
            }
            // The text here is based on no revision of that draft.
            _ if start_over => (self.remote.base, self.remote.has) = (0, None),
            _ => {}
        }
        self.touched(cx);
        self.read_again(cx);
    }

    /// Takes another device's version, because nothing here is newer.
    fn take_over(&mut self, draft: &v1::DraftRevision, first: bool, cx: &mut Cx<'_, Student>) {
        let before = std::mem::replace(&mut self.remote.base, draft.revision);
        let had_text = !self.editor.is_empty();
        if draft.revision < before {
            // The text that was written alone is nowhere else now.
            self.editor.replace(&draft.text);
            cx.toast(Tone::Bad, "This is your team's draft. Press alt-u to get back what you wrote.");
        } else {
            self.editor.set_text(&draft.text);
            if draft.base_revision < before || draft.apart_revisions.contains(&before) {
                // It was written without what was here.
                self.remote.other = Some(Other::Revision(before));
            }
            if !first || had_text {
                let device = text::clean(&draft.device_label);
                let words = format!("{device} saved a newer version: it is shown now. Press ctrl-t for earlier ones.");
                cx.toast(Tone::Plain, words);
            }
        }
        self.remote.has = Some(self.editor.revision());
    }

    pub(super) fn saved(
        &mut self,
        request: RequestId,
        saved: Result<v1::SaveDraftResponse, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        let Some(saving) = self.remote.saving.take_if(|saving| saving.request == request) else { return };
        self.remote.waits = None;
        match saved {
            Ok(response) => {
                let revision = response.saved.unwrap_or_default().revision;
                self.remote.base = revision;
                self.remote.has = Some(saving.revision);
                let is_shown = saving.revision == self.editor.revision();
                match (response.conflicting_revision, self.remote.restored.take()) {
                    (Some(other), Some(team)) if other == team.revision && is_shown => self.give_way(&team, cx),
                    (Some(other), _) if self.remote.other != Some(Other::Revision(other)) => {
                        self.remote.other = Some(Other::Revision(other));
                        let words = format!("Another device saved revision {other} at the same time. Both are kept.");
                        cx.toast(Tone::Bad, words);
                    }
                    _ => {}
                }
                // The copy on this machine must say which revision it belongs to.
                self.local.has = None;
                self.touched(cx);
            }
            Err(failure) => self.remote.failure = Some(failure),
        }
        self.read_again(cx);
    }

    /// Replaces the text by the team's draft. The text written here is the latest revision of the student's own.
    fn give_way(&mut self, team: &v1::DraftRevision, cx: &mut Cx<'_, Student>) {
        self.remote.other = Some(Other::Revision(self.remote.base));
        self.editor.replace(&team.text);
        (self.remote.base, self.remote.has, self.remote.start_over) = (team.revision, None, true);
        self.save(cx);
        cx.toast(Tone::Bad, "The server was restored from a backup. This is your team's draft there.");
    }

    pub(super) fn paused(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if self.pause.take_if(|pause| *pause == request).is_none() {
            return;
        }
        self.local.slow = self.local.keeping.is_some();
        if self.remote.known {
            self.save(cx);
        } else {
            self.read_server(cx);
        }
    }
}
