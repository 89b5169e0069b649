//! Drafts on this machine: a file for each assignment, for the person alone, replaced as a whole. Writes, and saves on the
//! server, of one draft follow each other, so that the newest text is the last one.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use lectern_cli::Session;
use lectern_client::{Dirs, Profiles, private_file};
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use serde::{Deserialize, Serialize};
use tokio::sync::OwnedMutexGuard;

use crate::model::AssignmentRef;

/// The base of a draft that was saved for a cluster from whose backup this one was restored. This cluster may lack that
/// revision, and have another one with the same number.
pub const LOST_REVISION: u64 = u64::MAX;

/// A draft as this machine has it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalDraft {
    /// The owner.
    pub username: String,
    /// The text.
    pub text: String,
    /// The server's revision it was written on; 0 before the first.
    pub base: u64,
    /// The server has exactly this text, as revision `base`.
    pub synced: bool,
}

/// The order of savings.
#[derive(Default)]
pub struct Drafts {
    /// By the person and the assignment.
    lanes: Mutex<BTreeMap<(String, AssignmentRef), Lanes>>,
}

/// The queues of one draft: who comes first goes first.
#[derive(Clone, Default)]
struct Lanes {
    disk: Arc<tokio::sync::Mutex<()>>,
    /// The revision that this program saved last.
    server: Arc<tokio::sync::Mutex<u64>>,
}

impl Drafts {
    fn lanes(&self, username: &str, place: &AssignmentRef) -> Lanes {
        let mut lanes = self.lanes.lock().unwrap_or_else(PoisonError::into_inner);
        lanes.entry((username.to_owned(), place.clone())).or_default().clone()
    }

    /// Keeps a draft on this machine, after those that were asked for before.
    pub async fn keep(&self, session: &Session, place: &AssignmentRef, kept: LocalDraft) -> Result<(), Failure> {
        let _turn = self.lanes(&kept.username, place).disk.lock_owned().await;
        write(session, place, kept).await
    }

    /// The draft that this machine has of a person, if there is one.
    pub async fn read(
        &self,
        session: &Session,
        username: &str,
        place: &AssignmentRef,
    ) -> Result<Option<LocalDraft>, Failure> {
        self.latest(files_of(session, username, place), username, place).await
    }

    /// The same in these files, after the writes that were asked for before.
    async fn latest(
        &self,
        files: Vec<PathBuf>,
        username: &str,
        place: &AssignmentRef,
    ) -> Result<Option<LocalDraft>, Failure> {
        let _turn = self.lanes(username, place).disk.lock_owned().await;
        let username = username.to_owned();
        let read = tokio::task::spawn_blocking(move || find(&files, &username));
        read.await.map_err(|error| Failure::local(error.to_string()))?
    }

    /// The server has this draft: so says this machine's from now on, unless it is newer. One that did not would take
    /// the place of what is written elsewhere next.
    pub async fn arrived(&self, session: &Session, place: &AssignmentRef, kept: LocalDraft) {
        let _turn = self.lanes(&kept.username, place).disk.lock_owned().await;
        let files = files_of(session, &kept.username, place);
        // A person who still writes is told with their next letter that nothing can be saved here.
        let _ = tokio::task::spawn_blocking(move || confirm(&files, &kept)).await;
    }

    /// Waits until earlier saves of this draft are decided.
    pub async fn turn_to_save(&self, username: &str, place: &AssignmentRef) -> Turn {
        Turn { last: self.lanes(username, place).server.lock_owned().await }
    }
}

/// The turn to save a draft on the server.
pub struct Turn {
    last: OwnedMutexGuard<u64>,
}

impl Turn {
    /// The server has another draft by now: what this program saved before is not in it.
    pub fn forget(&mut self) {
        *self.last = 0;
    }

    /// Returns what the text was written on: at least what this very program saved just before it. Its own save is no
    /// other device's.
    pub fn base(&self, base: u64) -> u64 {
        base.max(*self.last)
    }

    /// The server has it.
    pub fn saved(&mut self, response: &v1::SaveDraftResponse) {
        if let Some(saved) = &response.saved {
            *self.last = saved.revision;
        }
    }
}

/// Returns where a draft may lie: in its own file, another one for each owner and assignment; in that of the same
/// person in a cluster before this one; or where older versions kept it, for which `zoe.a` and `zoe_a` were one.
fn files(profiles: &Profiles, profile: &str, username: &str, owners: &[String], place: &AssignmentRef) -> Vec<PathBuf> {
    let name = |text: &str| text.replace(|c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '_', "_");
    let folder =
        profiles.dirs().state.join("drafts").join(name(profile)).join(name(username)).join(name(&place.course));
    let assignment = name(&place.assignment);
    let file = |owner: &String| format!("{assignment}.{}.json", &blake3::hash(owner.as_bytes()).to_hex()[..16]);
    owners.iter().map(file).chain([format!("{assignment}.json")]).map(|file| folder.join(file)).collect()
}

fn files_of(session: &Session, username: &str, place: &AssignmentRef) -> Vec<PathBuf> {
    files(session.profiles(), &session.identity().profile, username, &session.owners_of(username), place)
}

/// Returns whether a draft on this machine is exactly this text, whosever it is.
pub fn has(dirs: &Dirs, text: &str) -> bool {
    // By profile, person, course and assignment.
    let mut folders = vec![dirs.state.join("drafts")];
    for _ in 0..3 {
        folders = folders.iter().flat_map(|folder| inside(folder)).collect();
    }
    let drafts = folders.iter().flat_map(|folder| inside(folder)).filter_map(|path| fs::read_to_string(path).ok());
    let mut drafts = drafts.filter_map(|draft| serde_json::from_str::<LocalDraft>(&draft).ok());
    drafts.any(|kept| kept.text.trim_end() == text.trim_end())
}

fn inside(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
}

/// The first draft of this person in these files.
fn find(files: &[PathBuf], username: &str) -> Result<Option<LocalDraft>, Failure> {
    for (at, path) in files.iter().enumerate() {
        let Some(text) = private_file::read(path)? else { continue };
        let kept: LocalDraft =
            serde_json::from_str(&text).map_err(|error| Failure::local(format!("{}: {error}", path.display())))?;
        if kept.username == username {
            let is_of_a_predecessor = at > 0 && at + 1 < files.len();
            return Ok(Some(if is_of_a_predecessor { LocalDraft { base: LOST_REVISION, ..kept } } else { kept }));
        }
    }
    Ok(None)
}

/// Keeps a draft: after a crash there is this one or the one before.
async fn write(session: &Session, place: &AssignmentRef, kept: LocalDraft) -> Result<(), Failure> {
    let files = files_of(session, &kept.username, place);
    let written = tokio::task::spawn_blocking(move || replace(&files[0], &kept));
    written.await.map_err(|error| Failure::local(error.to_string()))?
}

/// Notes that the server has a draft, where this machine has the same.
fn confirm(files: &[PathBuf], kept: &LocalDraft) -> Result<(), Failure> {
    match find(files, &kept.username)? {
        Some(here) if here.text == kept.text && here != *kept => replace(&files[0], kept),
        _ => Ok(()),
    }
}

fn replace(path: &Path, kept: &LocalDraft) -> Result<(), Failure> {
    let text = serde_json::to_string(kept).map_err(|error| Failure::local(error.to_string()))?;
    let written = private_file::replace(path, &text);
    if written.is_err() && kept.synced {
        // On a full disk an older text stays there, which may never have been on the server: it would pass for news.
        let _ = fs::remove_file(path);
    }
    written.map_err(Failure::from)
}

#[cfg(test)]
mod tests {
    use lectern_client::Known;

    use super::*;

    fn keep(path: &Path, username: &str, text: &str) {
        let kept = LocalDraft { username: username.into(), text: text.into(), ..LocalDraft::default() };
        private_file::replace(path, &serde_json::to_string(&kept).unwrap()).unwrap();
    }

    /// A fixture with one profile, which can be connected to one cluster after the other.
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
            self.profiles.connect("default", &address, &Known::default(), cluster, &[]).unwrap();
        }

        fn files(&self, username: &str) -> Vec<PathBuf> {
            self.files_in(&self.profiles.owners("default", username, None), username)
        }

        fn files_in(&self, owners: &[String], username: &str) -> Vec<PathBuf> {
            files(&self.profiles, "default", username, owners, &AssignmentRef::new("cs101", "hw1"))
        }

        fn text(&self, username: &str) -> Option<String> {
            find(&self.files(username), username).unwrap().map(|kept| kept.text)
        }
    }

    #[test]
    fn each_person_has_a_draft_of_their_own_in_each_cluster() {
        let fixture = Fixture::new();
        for (cluster, username) in [("C1", "zoe.a"), ("C1", "zoe_a"), ("C2", "zoe.a")] {
            fixture.connect(cluster);
            assert_eq!(fixture.text(username), None);
            keep(&fixture.files(username)[0], username, &format!("{username} in {cluster}"));
        }
        assert_eq!((fixture.text("zoe.a").as_deref(), fixture.text("zoe_a")), (Some("zoe.a in C2"), None));
        fixture.connect("C1");
        assert_eq!(fixture.text("zoe.a").as_deref(), Some("zoe.a in C1"));
        assert_eq!(fixture.text("zoe_a").as_deref(), Some("zoe_a in C1"));
        let dirs = fixture.profiles.dirs();
        assert!(has(dirs, "zoe.a in C2\n") && !has(dirs, "zoe.a in C3"));
    }

    #[test]
    fn a_draft_of_a_cluster_that_was_restored_from_a_backup_is_found_and_taken_for_none_of_its_revisions() {
        let fixture = Fixture::new();
        fixture.connect("C1");
        let kept = LocalDraft { username: "zoe".into(), text: "newer than the backup".into(), base: 7, synced: true };
        replace(&fixture.files("zoe")[0], &kept).unwrap();
        let restored =
            v1::GetStatusResponse { cluster_id: "C2".into(), predecessor_ids: vec!["C1".into()], ..Default::default() };
        let address = "127.0.0.1:1".parse().unwrap();
        fixture.profiles.connect("default", &address, &Known::default(), &restored, &[]).unwrap();
        let found = find(&fixture.files("zoe"), "zoe").unwrap();
        assert_eq!(found, Some(LocalDraft { base: LOST_REVISION, ..kept.clone() }));
        replace(&fixture.files("zoe")[0], &kept).unwrap();
        assert_eq!(find(&fixture.files("zoe"), "zoe").unwrap(), Some(kept), "this one is of the restored cluster");
    }

    #[test]
    fn a_draft_is_read_after_the_writes_that_were_asked_for_before() {
        let (fixture, drafts, place) =
            (Fixture::new(), Arc::new(Drafts::default()), AssignmentRef::new("cs101", "hw1"));
        let files = fixture.files("zoe");
        // One thread does what is asked of the disk, in the order of asking.
        let runtime = tokio::runtime::Builder::new_current_thread().max_blocking_threads(1).build().unwrap();
        let read = runtime.block_on(async {
            let writing = drafts.lanes("zoe", &place).disk.lock_owned().await;
            let (reader, of) = (Arc::clone(&drafts), files.clone());
            let reading = tokio::spawn(async move { reader.latest(of, "zoe", &place).await });
            tokio::task::yield_now().await;
            tokio::task::spawn_blocking(move || keep(&files[0], "zoe", "the newest")).await.unwrap();
            drop(writing);
            reading.await.unwrap()
        });
        assert_eq!(read.unwrap().map(|kept| kept.text).as_deref(), Some("the newest"));
    }

    #[test]
    fn a_draft_is_noted_to_be_on_the_server_unless_it_is_newer() {
        let fixture = Fixture::new();
        let files = fixture.files("zoe");
        keep(&files[0], "zoe", "newer");
        for (text, synced) in [("older", false), ("newer", true)] {
            confirm(&files, &LocalDraft { username: "zoe".into(), text: text.into(), base: 4, synced: true }).unwrap();
            let here = find(&files, "zoe").unwrap().unwrap();
            assert_eq!((&*here.text, here.synced), ("newer", synced));
        }
    }

    #[test]
    fn where_nothing_can_be_written_no_text_stays_that_is_older_than_the_servers() {
        let dir = tempfile::tempdir().unwrap();
        // It is written beside it first, and no disk takes a name as long as that one's.
        let path = dir.path().join("a".repeat(250));
        for (synced, stays) in [(false, true), (true, false)] {
            fs::write(&path, "older").unwrap();
            assert!(replace(&path, &LocalDraft { synced, ..LocalDraft::default() }).is_err());
            assert_eq!(path.exists(), stays);
        }
    }

    #[test]
    fn two_tokens_have_each_their_own_draft() {
        let fixture = Fixture::new();
        let [bob, eve] = ["token b", "token e"].map(|owner| fixture.files_in(&[owner.into()], ""));
        keep(&bob[0], "", "bob's");
        assert_eq!(
            (find(&bob, "").unwrap().map(|kept| kept.text), find(&eve, "").unwrap()),
            (Some("bob's".into()), None)
        );
    }

    #[test]
    fn what_older_versions_kept_is_found_by_its_owner() {
        let fixture = Fixture::new();
        keep(&fixture.dir.path().join("state/drafts/default/zoe_a/cs101/hw1.json"), "zoe.a", "old");
        fixture.connect("C1");
        assert_eq!((fixture.text("zoe.a").as_deref(), fixture.text("zoe_a")), (Some("old"), None));
        keep(&fixture.files("zoe.a")[0], "zoe.a", "new");
        assert_eq!(fixture.text("zoe.a").as_deref(), Some("new"));
    }
}
