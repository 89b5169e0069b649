//! Stores drafts on this machine, in one private file per assignment. Each write replaces the whole file.
//!
//! For each draft, disk writes run one at a time, in the order they were requested. Saves to the server are ordered in
//! the same way. This ordering ensures that the newest text is saved last.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use lectern_client::{Dirs, Profiles, private_file};
use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use serde::{Deserialize, Serialize};
use tokio::sync::OwnedMutexGuard;

use crate::app::model::AssignmentRef;

/// A placeholder that replaces a draft's base revision if the cluster was restored from a backup after the draft was
/// saved. The restored cluster may lack the real base revision, or may use that revision number for different text.
pub const LOST_REVISION: u64 = u64::MAX;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalDraft {
    /// The user who wrote the draft.
    pub username: String,
    pub text: String,
    /// The server revision that the text is based on, or 0 if there is none yet.
    pub base: u64,
    /// Whether the server has exactly this text as revision `base`.
    pub synced: bool,
}

/// Reads and writes local drafts, and keeps the saves of each draft in order.
#[derive(Default)]
pub struct Drafts {
    /// The locks for each draft, keyed by username and assignment.
    locks: Mutex<BTreeMap<(String, AssignmentRef), DraftLocks>>,
}

/// The locks for one draft. Waiters acquire them in FIFO order.
#[derive(Clone, Default)]
struct DraftLocks {
    disk: Arc<tokio::sync::Mutex<()>>,
    /// This lock is held during a save to the server. It contains the last revision that this process saved.
    server: Arc<tokio::sync::Mutex<u64>>,
}

impl Drafts {
    fn locks(&self, username: &str, assignment_ref: &AssignmentRef) -> DraftLocks {
        let mut locks = self.locks.lock().unwrap_or_else(PoisonError::into_inner);
        locks.entry((username.to_owned(), assignment_ref.clone())).or_default().clone()
    }

    /// Writes a draft to disk, after any earlier writes have finished.
    pub async fn save_local(
        &self,
        session: &Session,
        assignment_ref: &AssignmentRef,
        draft: LocalDraft,
    ) -> Result<(), Failure> {
        let _guard = self.locks(&draft.username, assignment_ref).disk.lock_owned().await;
        let files = session_files(session, &draft.username, assignment_ref);
        let written = tokio::task::spawn_blocking(move || replace(&files[0], &draft));
        written.await.map_err(|error| Failure::local(error.to_string()))?
    }

    /// Returns the user's local draft for an assignment, if any.
    pub async fn read(
        &self,
        session: &Session,
        username: &str,
        assignment_ref: &AssignmentRef,
    ) -> Result<Option<LocalDraft>, Failure> {
        self.read_from(session_files(session, username, assignment_ref), username, assignment_ref).await
    }

    /// Reads the user's draft from `files`, after any earlier writes have finished.
    async fn read_from(
        &self,
        files: Vec<PathBuf>,
        username: &str,
        assignment_ref: &AssignmentRef,
    ) -> Result<Option<LocalDraft>, Failure> {
        let _guard = self.locks(username, assignment_ref).disk.lock_owned().await;
        let username = username.to_owned();
        let read = tokio::task::spawn_blocking(move || find(&files, &username));
        read.await.map_err(|error| Failure::local(error.to_string()))?
    }

    /// Marks the local draft as synced after the server has saved `draft`. A draft that isn't marked would later
    /// replace text written on another device. Does nothing if the local text has changed in the meantime.
    pub async fn mark_synced(&self, session: &Session, assignment_ref: &AssignmentRef, draft: LocalDraft) {
        let _guard = self.locks(&draft.username, assignment_ref).disk.lock_owned().await;
        let files = session_files(session, &draft.username, assignment_ref);
        // Ignore errors. If the user is still typing, the next keystroke's write reports the failure.
        let _ = tokio::task::spawn_blocking(move || update_sync_state(&files, &draft)).await;
    }

    /// Waits for earlier server saves of this draft to finish, and locks the draft for the next save.
    pub async fn lock_for_save(&self, username: &str, assignment_ref: &AssignmentRef) -> SaveGuard {
        SaveGuard { last_revision: self.locks(username, assignment_ref).server.lock_owned().await }
    }
}

/// The exclusive right to save a draft to the server. Released on drop.
pub struct SaveGuard {
    last_revision: OwnedMutexGuard<u64>,
}

impl SaveGuard {
    /// Forgets the last saved revision. Call this when the server has switched to a different draft, because this
    /// process's earlier saves are not revisions of the new draft.
    pub fn reset(&mut self) {
        *self.last_revision = 0;
    }

    /// Returns the base revision to send. This is `base` or the last revision that this process saved, whichever is
    /// newer. With an outdated base, the server would mistake our previous save for a conflicting save from another
    /// device.
    pub fn base(&self, base: u64) -> u64 {
        base.max(*self.last_revision)
    }

    /// Records the revision that the server assigned to a save.
    pub fn record_save(&mut self, response: &v1::SaveDraftResponse) {
        if let Some(saved) = &response.saved {
            *self.last_revision = saved.revision;
        }
    }
}

/// Returns the files that may contain a draft, in lookup order:
///
/// 1. The current file, which is unique to the owner and assignment.
/// 2. The user's files for earlier clusters, if this cluster was restored from their backups.
/// 3. The legacy file of older versions. Users with similar names, such as `zoe.a` and `zoe_a`, share this file.
fn candidate_files(
    profiles: &Profiles,
    profile: &str,
    username: &str,
    owners: &[String],
    assignment_ref: &AssignmentRef,
) -> Vec<PathBuf> {
    let sanitize = |text: &str| {
        let name = text.replace(|c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '_', "_");
        lectern_base::platform::names::avoid_device(lectern_base::platform::System::CURRENT, name)
    };
    let folder = profiles
        .dirs()
        .state
        .join("drafts")
        .join(sanitize(profile))
        .join(sanitize(username))
        .join(sanitize(&assignment_ref.course));
    let assignment = sanitize(&assignment_ref.assignment);
    let file = |owner: &String| format!("{assignment}.{}.json", &blake3::hash(owner.as_bytes()).to_hex()[..16]);
    owners.iter().map(file).chain([format!("{assignment}.json")]).map(|file| folder.join(file)).collect()
}

fn session_files(session: &Session, username: &str, assignment_ref: &AssignmentRef) -> Vec<PathBuf> {
    candidate_files(
        session.profiles(),
        &session.identity().profile,
        username,
        &session.owners_of(username),
        assignment_ref,
    )
}

/// Returns true if any user's local draft has this text, ignoring trailing whitespace.
pub fn contains_text(dirs: &Dirs, text: &str) -> bool {
    // The layout is `drafts/<profile>/<user>/<course>/<assignment file>`.
    let mut folders = vec![dirs.state.join("drafts")];
    for _ in 0..3 {
        folders = folders.iter().flat_map(|folder| list_dir(folder)).collect();
    }
    let drafts = folders.iter().flat_map(|folder| list_dir(folder)).filter_map(|path| fs::read_to_string(path).ok());
    let mut drafts = drafts.filter_map(|draft| serde_json::from_str::<LocalDraft>(&draft).ok());
    drafts.any(|draft| draft.text.trim_end() == text.trim_end())
}

fn list_dir(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
}

/// Returns the first draft in `files` that belongs to the user. A draft saved before the cluster was restored from a
/// backup gets `LOST_REVISION` as its base.
fn find(files: &[PathBuf], username: &str) -> Result<Option<LocalDraft>, Failure> {
    for (index, path) in files.iter().enumerate() {
        let Some(text) = private_file::read(path)? else { continue };
        let draft: LocalDraft =
            serde_json::from_str(&text).map_err(|error| Failure::local(format!("{}: {error}", path.display())))?;
        if draft.username == username {
            let from_predecessor = index > 0 && index + 1 < files.len();
            return Ok(Some(if from_predecessor { LocalDraft { base: LOST_REVISION, ..draft } } else { draft }));
        }
    }
    Ok(None)
}

/// Copies the base revision and sync state of `draft` to the local copy, if both have the same text.
fn update_sync_state(files: &[PathBuf], draft: &LocalDraft) -> Result<(), Failure> {
    match find(files, &draft.username)? {
        Some(local) if local.text == draft.text && local != *draft => replace(&files[0], draft),
        _ => Ok(()),
    }
}

/// Writes a draft atomically. A crash leaves either the old or the new draft.
fn replace(path: &Path, draft: &LocalDraft) -> Result<(), Failure> {
    let text = serde_json::to_string(draft).map_err(|error| Failure::local(error.to_string()))?;
    let written = private_file::replace(path, &text);
    if written.is_err() && draft.synced {
        // The write failed, perhaps because the disk is full, but the server has the text. Delete the older local
        // draft. If that draft is marked as unsynced, it would otherwise be mistaken for a newer edit.
        let _ = fs::remove_file(path);
    }
    written.map_err(Failure::from)
}

#[cfg(test)]
mod tests {
    use lectern_client::ClusterTrust;

    use super::*;

    fn write_draft(path: &Path, username: &str, text: &str) {
        let draft = LocalDraft { username: username.into(), text: text.into(), ..LocalDraft::default() };
        private_file::replace(path, &serde_json::to_string(&draft).unwrap()).unwrap();
    }

    /// A single profile that can be connected to different clusters in turn.
    struct Fixture {
        dir: tempfile::TempDir,
        profiles: Profiles,
    }

    impl Fixture {
        fn new() -> Self {
            let dir = tempfile::tempdir().unwrap();
            let dirs = Dirs { config: dir.path().join("config"), state: dir.path().join("state") };
            Self { dir, profiles: Profiles::new(dirs) }
        }

        fn connect(&self, cluster: &str) {
            let address = "127.0.0.1:1".parse().unwrap();
            self.profiles.connect("default", &address, &ClusterTrust::default(), cluster, &[]).unwrap();
        }

        fn files(&self, username: &str) -> Vec<PathBuf> {
            self.files_in(&self.profiles.owners("default", username, None), username)
        }

        fn files_in(&self, owners: &[String], username: &str) -> Vec<PathBuf> {
            candidate_files(&self.profiles, "default", username, owners, &AssignmentRef::new("cs101", "hw1"))
        }

        fn text(&self, username: &str) -> Option<String> {
            find(&self.files(username), username).unwrap().map(|draft| draft.text)
        }
    }

    #[test]
    fn drafts_are_separate_per_user_and_cluster() {
        let fixture = Fixture::new();
        for (cluster, username) in [("C1", "zoe.a"), ("C1", "zoe_a"), ("C2", "zoe.a")] {
            fixture.connect(cluster);
            assert_eq!(fixture.text(username), None);
            write_draft(&fixture.files(username)[0], username, &format!("{username} in {cluster}"));
        }
        assert_eq!((fixture.text("zoe.a").as_deref(), fixture.text("zoe_a")), (Some("zoe.a in C2"), None));
        fixture.connect("C1");
        assert_eq!(fixture.text("zoe.a").as_deref(), Some("zoe.a in C1"));
        assert_eq!(fixture.text("zoe_a").as_deref(), Some("zoe_a in C1"));
        let dirs = fixture.profiles.dirs();
        assert!(contains_text(dirs, "zoe.a in C2\n") && !contains_text(dirs, "zoe.a in C3"));
    }

    /// After the cluster is restored from a backup, an older local draft is still found. However, the draft's base
    /// revision must not match any revision of the restored cluster.
    #[test]
    fn restoring_cluster_invalidates_base_revision_of_draft() {
        let fixture = Fixture::new();
        fixture.connect("C1");
        let draft = LocalDraft { username: "zoe".into(), text: "newer than the backup".into(), base: 7, synced: true };
        replace(&fixture.files("zoe")[0], &draft).unwrap();
        let restored =
            v1::GetStatusResponse { cluster_id: "C2".into(), predecessor_ids: vec!["C1".into()], ..Default::default() };
        let address = "127.0.0.1:1".parse().unwrap();
        fixture.profiles.connect("default", &address, &ClusterTrust::default(), &restored, &[]).unwrap();
        let found = find(&fixture.files("zoe"), "zoe").unwrap();
        assert_eq!(found, Some(LocalDraft { base: LOST_REVISION, ..draft.clone() }));
        replace(&fixture.files("zoe")[0], &draft).unwrap();
        assert_eq!(
            find(&fixture.files("zoe"), "zoe").unwrap(),
            Some(draft),
            "a draft saved after the restore keeps its base"
        );
    }

    #[test]
    fn reading_waits_until_earlier_writes_finish() {
        let (fixture, drafts, assignment_ref) =
            (Fixture::new(), Arc::new(Drafts::default()), AssignmentRef::new("cs101", "hw1"));
        let files = fixture.files("zoe");
        // Use a single blocking thread, so that disk operations run in the order they were spawned.
        let runtime = tokio::runtime::Builder::new_current_thread().max_blocking_threads(1).build().unwrap();
        let read = runtime.block_on(async {
            let writing = drafts.locks("zoe", &assignment_ref).disk.lock_owned().await;
            let (reader, reader_files) = (Arc::clone(&drafts), files.clone());
            let reading = tokio::spawn(async move { reader.read_from(reader_files, "zoe", &assignment_ref).await });
            tokio::task::yield_now().await;
            tokio::task::spawn_blocking(move || write_draft(&files[0], "zoe", "the newest")).await.unwrap();
            drop(writing);
            reading.await.unwrap()
        });
        assert_eq!(read.unwrap().map(|draft| draft.text).as_deref(), Some("the newest"));
    }

    #[test]
    fn draft_is_marked_synced_only_if_text_matches() {
        let fixture = Fixture::new();
        let files = fixture.files("zoe");
        write_draft(&files[0], "zoe", "newer");
        for (text, synced) in [("older", false), ("newer", true)] {
            update_sync_state(&files, &LocalDraft { username: "zoe".into(), text: text.into(), base: 4, synced: true })
                .unwrap();
            let local = find(&files, "zoe").unwrap().unwrap();
            assert_eq!((&*local.text, local.synced), ("newer", synced));
        }
    }

    #[test]
    fn stale_draft_is_deleted_if_synced_draft_cannot_be_written() {
        let dir = tempfile::tempdir().unwrap();
        // Writes go through a temporary file with a longer name. That name exceeds the file system's limit, so the
        // write fails.
        let path = dir.path().join("a".repeat(250));
        for (synced, stays) in [(false, true), (true, false)] {
            fs::write(&path, "older").unwrap();
            assert!(replace(&path, &LocalDraft { synced, ..LocalDraft::default() }).is_err());
            assert_eq!(path.exists(), stays);
        }
    }

    #[test]
    fn drafts_are_separate_per_token() {
        let fixture = Fixture::new();
        let [bob, eve] = ["token b", "token e"].map(|owner| fixture.files_in(&[owner.into()], ""));
        write_draft(&bob[0], "", "bob's");
        assert_eq!(
            (find(&bob, "").unwrap().map(|draft| draft.text), find(&eve, "").unwrap()),
            (Some("bob's".into()), None)
        );
    }

    #[test]
    fn legacy_draft_is_found_only_for_its_owner() {
        let fixture = Fixture::new();
        write_draft(&fixture.dir.path().join("state/drafts/default/zoe_a/cs101/hw1.json"), "zoe.a", "old");
        fixture.connect("C1");
        assert_eq!((fixture.text("zoe.a").as_deref(), fixture.text("zoe_a")), (Some("old"), None));
        write_draft(&fixture.files("zoe.a")[0], "zoe.a", "new");
        assert_eq!(fixture.text("zoe.a").as_deref(), Some("new"));
    }
}
