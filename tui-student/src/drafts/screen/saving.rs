//! Saves the draft locally on every edit, and on the server shortly after. Also reconciles the draft with versions from
//! other devices.

use lectern_client::{WatchItem, new_key};
use lectern_proto::v1;
use lectern_tui_kit::action::UNDO;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Cx, Screen as _, Tone, UserInput};

use super::{BufferedInput, Draft};
use crate::app::effects::Effect;
use crate::app::program::Student;
use crate::drafts::keys::SHOW_VERSIONS;
use crate::drafts::{LOST_REVISION, LocalDraft, OtherVersion};
use crate::ui::echoes::Echoes;

/// The delay between an edit and the server save, in milliseconds. Further edits during the delay are included in that
/// save.
const SAVE_DELAY_MS: u64 = 1_500;
/// The longest delay that a leader can ask for.
const MAX_SAVE_DELAY_MS: u64 = 10_000;

/// A local or server save that is in flight.
#[derive(Clone, Copy, Debug)]
pub(super) struct Saving {
    pub(super) request: RequestId,
    /// The editor's revision that is being saved.
    pub(super) revision: u64,
}

/// The state of the draft on the server.
#[derive(Debug, Default)]
pub(super) struct Remote {
    /// The pending request for the server's draft.
    pub(super) reading: Option<RequestId>,
    /// Whether to read the server's draft again, because the response in flight may be stale.
    pub(super) needs_reload: bool,
    /// Whether the server's draft has loaded. Nothing is saved on the server until this is set.
    pub(super) loaded: bool,
    /// The server revision that the text is based on.
    pub(super) base: u64,
    /// Whether the server has switched to a different draft since the last save, for example because the student joined
    /// a team.
    pub(super) start_over: bool,
    /// The editor revision whose text is saved on the server.
    pub(super) saved_revision: Option<u64>,
    pub(super) saving: Option<Saving>,
    /// The delay that the last response asked for, if that is longer than usual.
    longer_delay_ms: Option<u64>,
    echoes: Echoes,
    /// The events that arrived during the save in flight. Its response tells which of them is its echo.
    early_events: Vec<WatchItem>,
    /// The transient error that is delaying the save in flight.
    pub(super) retry_error: Option<Failure>,
    /// The error from the last failed load or save.
    pub(super) failure: Option<Failure>,
    /// Another version that the student can view. It was saved concurrently by another device, or written before the
    /// student joined a team.
    pub(super) other: Option<OtherVersion>,
    /// The team's draft, if the cluster was restored from a backup. The editor's text is first saved as a separate
    /// revision. The team's draft then replaces the text in the editor.
    pub(super) restored: Option<v1::DraftRevision>,
}

/// The state of the draft on this machine.
#[derive(Debug, Default)]
pub(super) struct Local {
    pub(super) saving: Option<Saving>,
    /// The editor revision whose text is on disk.
    pub(super) saved_revision: Option<u64>,
    /// Whether the write in flight is taking unusually long.
    pub(super) slow: bool,
    pub(super) failure: Option<Failure>,
}

impl Draft {
    /// Saves the edited text locally, and schedules a save on the server.
    pub(super) fn text_changed(&mut self, cx: &mut Cx<'_, Student>) {
        self.save_local(cx);
        let dirty = self.remote.saved_revision != Some(self.editor.revision());
        if self.remote.loaded && dirty && self.pause.is_none() && self.remote.saving.is_none() {
            self.pause = Some(cx.request(self.pause_before_save()));
        }
    }

    fn pause_before_save(&self) -> Effect {
        // Over ssh, the local copy ends with the connection.
        let has_local_copy =
            !lectern_frontend::session::guest::is_on() && self.local.failure.is_none() && !self.local.slow;
        match self.remote.longer_delay_ms {
            Some(ms) if has_local_copy => Effect::Pause { ms },
            _ => Effect::Pause { ms: SAVE_DELAY_MS },
        }
    }

    /// Stops waiting for a busy server, because the text has no local copy.
    pub(super) fn end_slow_pause(&mut self, cx: &mut Cx<'_, Student>) {
        if self.remote.longer_delay_ms.take().is_some() && self.pause.is_some() {
            self.pause = Some(cx.request(self.pause_before_save()));
        }
    }

    /// Saves the text on this machine. Only one write runs at a time, so the last write has the newest text.
    pub(super) fn save_local(&mut self, cx: &mut Cx<'_, Student>) {
        let revision = self.editor.revision();
        let nothing_to_save = self.editor.is_empty() && self.remote.base == 0 && self.local.saved_revision.is_none();
        if nothing_to_save || self.local.saving.is_some() || self.local.saved_revision == Some(revision) {
            return;
        }
        let local_draft = LocalDraft {
            username: self.username.clone(),
            text: self.editor.text(),
            base: self.remote.base,
            synced: self.remote.saved_revision == Some(revision),
        };
        let request = cx.request(Effect::SaveLocalDraft(self.assignment_ref.clone(), local_draft));
        self.local.saving = Some(Saving { request, revision });
    }

    /// Saves the text on the server, unless it is already saved or another save is in flight.
    pub(super) fn save_remote(&mut self, cx: &mut Cx<'_, Student>) {
        let revision = self.editor.revision();
        let nothing_to_save = self.editor.is_empty() && self.remote.base == 0;
        if !self.remote.loaded
            || self.remote.saving.is_some()
            || self.remote.saved_revision == Some(revision)
            || nothing_to_save
        {
            return;
        }
        if self.remote.base == LOST_REVISION {
            // The user left the screen before the server's draft loaded. Use base revision 0, which makes the server
            // keep both versions.
            self.remote.base = 0;
        }
        let request = cx.request(Effect::SaveDraft {
            key: new_key(),
            assignment_ref: self.assignment_ref.clone(),
            username: self.username.clone(),
            text: self.editor.text(),
            base: self.remote.base,
            start_over: std::mem::take(&mut self.remote.start_over),
        });
        self.remote.saving = Some(Saving { request, revision });
        self.remote.needs_reload |= self.remote.reading.is_some();
        self.remote.failure = None;
        self.remote.retry_error = None;
    }

    pub(super) fn read_server(&mut self, cx: &mut Cx<'_, Student>) {
        self.remote.needs_reload = self.remote.reading.is_some() || self.remote.saving.is_some();
        if !self.remote.needs_reload {
            self.remote.reading = Some(cx.request(Effect::ReloadDraft(self.assignment_ref.clone())));
        }
    }

    /// Reloads the server's draft, unless this screen made the change.
    pub(super) fn on_remote_changed(&mut self, change: &WatchItem, cx: &mut Cx<'_, Student>) {
        if self.remote.saving.is_some() {
            self.remote.early_events.push(change.clone());
        } else if !self.remote.echoes.take(change) {
            self.read_server(cx);
        }
    }

    /// Reloads the server's draft if it may have changed while another request was in flight.
    fn reload_if_needed(&mut self, cx: &mut Cx<'_, Student>) {
        if self.remote.needs_reload {
            self.read_server(cx);
        }
    }

    /// Puts the loaded local draft in the editor, then replays any buffered input.
    pub(super) fn on_local_loaded(
        &mut self,
        local_draft: Result<Option<LocalDraft>, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        let Some(buffered) = self.buffered_input.take() else { return };
        match local_draft {
            Ok(Some(local_draft)) => {
                self.editor.set_text(&local_draft.text);
                self.remote.base = local_draft.base;
                let revision = self.editor.revision();
                self.local.saved_revision = Some(revision);
                self.remote.saved_revision = local_draft.synced.then_some(revision);
            }
            Ok(None) => {}
            Err(failure) => self.local.failure = Some(failure),
        }
        for typed in buffered {
            match typed {
                BufferedInput::Key(key) => self.input(UserInput::Key(key), cx),
                BufferedInput::Paste(text) => self.input(UserInput::Paste(&text), cx),
            }
        }
    }

    /// Reconciles the editor's text with the server's draft, which is `None` if the server has no draft.
    pub(super) fn on_remote_loaded(
        &mut self,
        draft: Result<Option<v1::DraftRevision>, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        self.remote.reading = None;
        if self.external_edit.is_some() {
            // The external editor is working on older text, so ignore this response. The draft is reloaded when that
            // editor exits.
            return;
        }
        let draft = match draft {
            Ok(draft) => draft,
            Err(failure) => {
                self.remote.failure = Some(failure);
                // Retry after a delay, for as long as the screen is open.
                self.pause.get_or_insert_with(|| cx.request(Effect::Pause { ms: SAVE_DELAY_MS }));
                return;
            }
        };
        let latest = draft.as_ref().map_or(0, |draft| draft.revision);
        let start_over = latest < self.remote.base;
        if start_over && self.remote.needs_reload {
            // The server's revision is lower than ours. The server may have switched to a different draft, or this
            // response may just be older than our last save. Reload to find out which.
            return self.reload_if_needed(cx);
        }
        let first = !std::mem::replace(&mut self.remote.loaded, true);
        self.remote.failure = None;
        let revision = self.editor.revision();
        if draft.as_ref().is_some_and(|draft| draft.own_revision > 0) {
            self.remote.other.get_or_insert(OtherVersion::BeforeTeam);
        }
        self.remote.start_over |= start_over;
        let clean = self.remote.saved_revision == Some(revision) || (first && self.editor.is_empty());
        let lost = clean && self.remote.base == LOST_REVISION && !self.editor.is_empty();
        match draft {
            Some(draft) if draft.text == self.editor.text() => {
                if (self.remote.saved_revision, self.remote.base) != (Some(revision), draft.revision) {
                    // Force a local write to record that the draft is synced.
                    self.local.saved_revision = None;
                }
                self.remote.base = draft.revision;
                self.remote.saved_revision = Some(revision);
            }
            Some(draft) if lost && draft.writer.is_some() => {
                (self.remote.base, self.remote.saved_revision) = (0, None);
                self.remote.restored = Some(draft);
                self.save_remote(cx);
            }
            Some(draft) if clean && (latest > self.remote.base || (start_over && draft.writer.is_some())) => {
                self.adopt_remote(&draft, first, cx);
            }
            // The server has switched to a different draft, so our text isn't based on any of its revisions.
            _ if start_over => (self.remote.base, self.remote.saved_revision) = (0, None),
            _ => {}
        }
        self.text_changed(cx);
        self.reload_if_needed(cx);
    }

    /// Replaces the editor's text with the server's version. Called only if there are no unsaved edits.
    fn adopt_remote(&mut self, draft: &v1::DraftRevision, first: bool, cx: &mut Cx<'_, Student>) {
        let before = std::mem::replace(&mut self.remote.base, draft.revision);
        let had_text = !self.editor.is_empty();
        if draft.revision < before {
            // Make the replacement undoable, because the editor has the only copy of the text that the student wrote
            // before joining the team.
            self.editor.replace(&draft.text);
            cx.toast(Tone::Bad, format!("This is your team's draft. Press {UNDO} to get back what you wrote."));
        } else {
            self.editor.set_text(&draft.text);
            if draft.base_revision < before || draft.apart_revisions.contains(&before) {
                // The new revision isn't based on our revision, so let the student view ours as the other version.
                self.remote.other = Some(OtherVersion::Revision(before));
            }
            if !first || had_text {
                let who = crate::ui::labels::saved_by(draft);
                let message = format!("{who} saved a newer version. Press {SHOW_VERSIONS} for earlier ones.");
                cx.toast(Tone::Plain, message);
            }
        }
        self.remote.saved_revision = Some(self.editor.revision());
    }

    pub(super) fn on_remote_saved(
        &mut self,
        request: RequestId,
        saved: Result<v1::SaveDraftResponse, Failure>,
        cx: &mut Cx<'_, Student>,
    ) {
        let Some(saving) = self.remote.saving.take_if(|saving| saving.request == request) else { return };
        self.remote.retry_error = None;
        match saved {
            Ok(response) => {
                self.remote.longer_delay_ms = longer_delay_ms(&response);
                let v1::DraftRevision { revision, saved_at_ms, .. } = response.saved.unwrap_or_default();
                if response.conflicting_revision.is_none() {
                    self.remote.echoes.expect(v1::EventKind::Draft, saved_at_ms);
                }
                self.remote.base = revision;
                self.remote.saved_revision = Some(saving.revision);
                let is_shown = saving.revision == self.editor.revision();
                match (response.conflicting_revision, self.remote.restored.take()) {
                    (Some(other), Some(team)) if other == team.revision && is_shown => {
                        self.switch_to_team_draft(&team, cx);
                    }
                    (Some(other), _) if self.remote.other != Some(OtherVersion::Revision(other)) => {
                        self.remote.other = Some(OtherVersion::Revision(other));
                        let message = format!("Another device saved revision {other} at the same time. Both are kept.");
                        cx.toast(Tone::Bad, message);
                    }
                    _ => {}
                }
                // Force a local write to record the new base revision.
                self.local.saved_revision = None;
                self.text_changed(cx);
            }
            Err(failure) => self.remote.failure = Some(failure),
        }
        for change in std::mem::take(&mut self.remote.early_events) {
            self.remote.needs_reload |= !self.remote.echoes.take(&change);
        }
        self.reload_if_needed(cx);
    }

    /// Switches to the team's draft after a restore from backup. The student's text, which has just been saved, becomes
    /// the other version.
    fn switch_to_team_draft(&mut self, team: &v1::DraftRevision, cx: &mut Cx<'_, Student>) {
        self.remote.other = Some(OtherVersion::Revision(self.remote.base));
        self.editor.replace(&team.text);
        (self.remote.base, self.remote.saved_revision, self.remote.start_over) = (team.revision, None, true);
        self.save_remote(cx);
        cx.toast(Tone::Bad, "The server was restored from a backup. This is your team's draft there.");
    }

    pub(super) fn on_timer(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if self.pause.take_if(|pause| *pause == request).is_none() {
            return;
        }
        self.local.slow = self.local.saving.is_some();
        if self.remote.loaded {
            self.save_remote(cx);
        } else {
            self.read_server(cx);
        }
    }
}

/// Returns the delay that the leader asks for before the next save, if that is longer than usual.
fn longer_delay_ms(response: &v1::SaveDraftResponse) -> Option<u64> {
    let delay_ms = u64::from(response.autosave_interval_ms).min(MAX_SAVE_DELAY_MS);
    (delay_ms > SAVE_DELAY_MS).then_some(delay_ms)
}
