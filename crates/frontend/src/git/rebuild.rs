//! Rebuilds a student's `main` branch from their attempts. We load the latest pushed commit that the cluster has
//! stored, and then generate a commit from the submitted files of each later attempt.
//!
//! A generated commit depends only on its parent and its attempt, so all clones agree on its id. Changing how these
//! commits are built would rewrite the history under existing clones.

use std::collections::{BTreeMap, BTreeSet};
use std::{fs, io};

use lectern_client::{STARTER_FILE, SmallFiles};
use lectern_proto::v1;
use serde::{Deserialize, Serialize};
use tokio::task::JoinSet;

use crate::features::coursework::assignment::accepts_file;
use crate::files::zip_file;
use crate::git::history::{History, pushed_commit};
use crate::git::repository::{Repository, open, run, run_for_bytes};
use crate::git::starter;
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session, output};
use crate::text;

const CONCURRENT_DOWNLOADS: usize = 4;
/// The file name for an attempt that was submitted as text. The test runners use the same name.
const TEXT_FILE: &str = "submission.txt";

/// The state of a student's `main` branch.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Main {
    /// The commit of the latest attempt, or `None` if there is no attempt.
    pub tip: Option<String>,
    /// The id of the commit that was pushed as the latest attempt. Only set if the cluster has no usable git pack for
    /// that commit, in which case `tip` is a substitute generated from the submitted files.
    pub unstored: Option<String>,
    /// The number and commit id of an attempt whose history is already stored. The git pack of the next push can omit
    /// that history.
    pub base: Option<(u32, String)>,
}

/// Fills a repository from a student's history.
pub struct Rebuild<'a> {
    repository: &'a Repository,
    assignment: &'a AssignmentRef,
    session: &'a Session,
    /// The history that is being rebuilt.
    pub history: History,
    /// The commit id of each version of the starter files. Empty until `starters()` is first called.
    starters: Vec<String>,
    /// Whether git could read each git pack that was downloaded so far, by file id.
    packs: BTreeMap<String, bool>,
    /// Maps a submitted file's digest to its git object id, for the files added to the repository so far.
    blobs: BTreeMap<Vec<u8>, String>,
}

impl<'a> Rebuild<'a> {
    /// Prepares to fill an empty repository.
    pub fn new(
        repository: &'a Repository,
        assignment: &'a AssignmentRef,
        history: History,
        session: &'a Session,
    ) -> Self {
        let (starters, packs, blobs) = (Vec::new(), BTreeMap::new(), BTreeMap::new());
        Self { repository, assignment, session, history, starters, packs, blobs }
    }

    /// Returns a commit id for each version of the starter files. The first call creates the commits.
    pub async fn starters(&mut self) -> Result<&[String]> {
        if self.starters.is_empty() {
            self.starters =
                starter::build(self.repository, self.assignment, self.history.starters(), self.session).await?;
        }
        Ok(&self.starters)
    }

    /// Builds the commits of `main`. Doesn't create the branch.
    pub async fn main(&mut self) -> Result<Main> {
        let (mut main, mut later) = (Main::default(), Vec::new());
        while let Some(attempt) = self.history.attempt(later.len(), self.session).await? {
            if let Some(commit) = self.load(&attempt).await? {
                main.base = attempt.extendable.then(|| (attempt.attempt, commit.clone()));
                main.tip = Some(commit);
                break;
            }
            later.push(attempt);
        }
        main.unstored = later.first().and_then(pushed_commit).map(str::to_owned);
        for attempt in later.iter().rev() {
            let version = self.history.starter_of(attempt);
            let parent = match main.tip.take() {
                Some(parent) => parent,
                None => self.starters().await?[version].clone(),
            };
            self.store_files(&attempt.files).await?;
            let version = &self.history.starters()[version];
            main.tip = Some(commit_attempt(self.repository, &parent, attempt, version, &self.blobs)?);
        }
        Ok(main)
    }

    /// Downloads an attempt's git packs into the repository, and returns the id of the pushed commit. Returns `None` if
    /// the packs are missing or damaged.
    async fn load(&mut self, attempt: &v1::HistoryAttempt) -> Result<Option<String>> {
        let packs = attempt.git.as_ref().map_or(&[][..], |git| &git.packs);
        let Some(commit) = pushed_commit(attempt).filter(|_| self.repository.is_sha1 && !packs.is_empty()) else {
            return Ok(None);
        };
        let new: Vec<&v1::FileRef> = packs.iter().filter(|pack| !self.packs.contains_key(&pack.file_id)).collect();
        self.download(&new).await?;
        for pack in new {
            let path = self.repository.scratch().join(local_name(pack));
            let mut index = self.repository.git(&["index-pack", "--stdin", "--fix-thin"]);
            let is_intact = match run(index.env("LC_ALL", "C").stdin(open(&path)?)) {
                // Git failed for a local reason, such as a full disk, so the git pack may be intact. If we skipped it
                // as damaged, the branch would lack commits that other clones already have.
                Err(error) if is_local_fault(&error) => return Err(error),
                result => result.is_ok(),
            };
            self.packs.insert(pack.file_id.clone(), is_intact);
            fs::remove_file(&path).map_err(|error| Error::io(path, error))?;
        }
        // The student uploaded these git packs, so don't trust them. Check that they contain the commit with all its
        // ancestors and files.
        let peeled = format!("{commit}^{{commit}}");
        let is_complete = packs.iter().all(|pack| self.packs[&pack.file_id])
            && run(&mut self.repository.git(&["rev-parse", "--verify", &peeled])).is_ok_and(|id| id == commit)
            && run(&mut self.repository.git(&["rev-list", "--objects", "--quiet", commit, "--"])).is_ok();
        if !is_complete {
            output::note(&format!(
                "The history of attempt {} is damaged. Its submitted files are used.",
                attempt.attempt
            ));
        }
        Ok(is_complete.then(|| commit.to_owned()))
    }

    /// Adds submitted files to the repository, unless it has them already.
    async fn store_files(&mut self, files: &[v1::FileRef]) -> Result<()> {
        let mut digests = BTreeSet::new();
        let is_new =
            |file: &&v1::FileRef| !self.blobs.contains_key(&file.digest) && digests.insert(file.digest.clone());
        let new: Vec<&v1::FileRef> = files.iter().filter(is_new).collect();
        self.download(&new).await?;
        let names: String = new.iter().map(|file| local_name(file) + "\n").collect();
        let ids = self
            .repository
            .run_with_input(&["hash-object", "-w", "--no-filters", "--stdin-paths"], names.as_bytes())?;
        for (file, id) in new.into_iter().zip(ids.lines()) {
            self.blobs.insert(file.digest.clone(), id.to_owned());
            let path = self.repository.scratch().join(local_name(file));
            fs::remove_file(&path).map_err(|error| Error::io(path, error))?;
        }
        Ok(())
    }

    /// Downloads files into the repository's scratch folder.
    async fn download(&self, files: &[&v1::FileRef]) -> Result<()> {
        let mut small_files = SmallFiles::new(self.session.client(), files.to_vec());
        let (mut files, mut downloads) = (files.iter(), JoinSet::new());
        loop {
            while downloads.len() < CONCURRENT_DOWNLOADS
                && let Some(file) = files.next()
            {
                let path = self.repository.scratch().join(local_name(file));
                if let Some(content) = small_files.get(file).await {
                    fs::write(&path, content).map_err(|error| Error::io(path, error))?;
                    continue;
                }
                let (client, id) = (self.session.client().clone(), file.file_id.clone());
                downloads.spawn(async move { lectern_client::download(&client, &id, &path, true, &|_| {}).await });
            }
            let Some(done) = downloads.join_next().await else { return Ok(()) };
            done.map_err(|error| Error::io("a download", io::Error::other(error)))??;
        }
    }
}

/// Returns true if git failed because of this machine, and not because of its input. A failure without a `fatal:`
/// message also counts, since it suggests that git was killed.
fn is_local_fault(error: &Error) -> bool {
    const FAULTS: [&str; 6] = ["no space left", "quota", "file too large", "memory", "input/output", "too many open"];
    let message = error.to_string().to_lowercase();
    !message.contains("fatal:") || FAULTS.iter().any(|fault| message.contains(fault))
}

/// Returns the name under which a file is downloaded.
fn local_name(file: &v1::FileRef) -> String {
    format!("file-{}", text::hex(file.file_id.as_bytes()))
}

/// Generates the commit of an attempt. `blobs` maps the digests of its files to object ids.
///
/// Files that are executable in `parent` stay executable. Files that are never submitted, such as `.lectern.toml` or
/// those with a disallowed extension, are carried over from `parent`.
fn commit_attempt(
    repository: &Repository,
    parent: &str,
    attempt: &v1::HistoryAttempt,
    version: &v1::StarterVersion,
    blobs: &BTreeMap<Vec<u8>, String>,
) -> Result<String> {
    let settings = starter::settings(version);
    let is_left_out = |path: &str| {
        path == STARTER_FILE
            || !accepts_file(path, &settings)
            || (!version.accepts_directory && path.contains('/'))
            || (zip_file::is_zip(path) && version.files.iter().any(|file| file.name == path))
    };
    // Both `ls-tree` and `update-index` use the format `MODE TYPE ID<TAB>PATH`. A later entry replaces an earlier one.
    let (mut entries, mut executables) = (Vec::new(), BTreeSet::new());
    for entry in
        run_for_bytes(&mut repository.git(&["ls-tree", "-r", "-z", parent]))?.split_inclusive(|byte| *byte == 0)
    {
        let line = String::from_utf8_lossy(entry);
        let path = line.split_once('\t').map_or("", |(_, path)| path.trim_end_matches('\0'));
        if line.starts_with("100755") {
            executables.insert(path.to_owned());
        }
        if attempt.files.is_empty() || is_left_out(path) {
            entries.extend(entry);
        }
    }
    if !attempt.text.is_empty() {
        let id = repository.run_with_input(&["hash-object", "-w", "--stdin"], attempt.text.as_bytes())?;
        entries.extend(format!("100644 blob {id}\t{TEXT_FILE}\0").bytes());
    }
    for file in &attempt.files {
        let mode = if file.executable || executables.contains(&file.name) { "100755" } else { "100644" };
        entries.extend(format!("{mode} blob {}\t{}\0", blobs[&file.digest], file.name).bytes());
    }
    repository.remove("index")?;
    // Git skips unsafe paths, such as `.git/config`.
    repository.run_with_input(&["update-index", "-z", "--index-info"], &entries)?;
    let tree = run(&mut repository.git(&["write-tree"]))?;
    repository.commit(&tree, Some(parent), attempt.submitted_at_ms, &format!("Attempt {}", attempt.attempt))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Commits an attempt whose files are all empty. Returns the commit, and its files as `MODE PATH`.
    fn commit(
        repository: &Repository,
        parent: &str,
        files: &[&str],
        text: &str,
        extensions: &[&str],
    ) -> (String, Vec<String>) {
        let blob = repository.run_with_input(&["hash-object", "-w", "--stdin"], b"").unwrap();
        let file = |name: &&str| v1::FileRef {
            name: name.trim_end_matches('*').into(),
            executable: name.ends_with('*'),
            ..Default::default()
        };
        let attempt = v1::HistoryAttempt {
            attempt: 1,
            submitted_at_ms: 1_790_000_000_000,
            text: text.into(),
            files: files.iter().map(file).collect(),
            ..Default::default()
        };
        let allowed_extensions = extensions.iter().map(|&it| it.to_owned()).collect();
        let version = v1::StarterVersion { accepts_directory: true, allowed_extensions, ..Default::default() };
        let commit =
            commit_attempt(repository, parent, &attempt, &version, &BTreeMap::from([(Vec::new(), blob)])).unwrap();
        let listed = run(&mut repository.git(&["ls-tree", "-r", &commit])).unwrap();
        let describe = |line: &str| format!("{} {}", &line[3..6], line.split_once('\t').unwrap().1);
        (commit, listed.lines().map(describe).collect())
    }

    fn root(repository: &Repository) -> String {
        let tree = run(&mut repository.git(&["write-tree"])).unwrap();
        repository.commit(&tree, None, 1_790_000_000_000, "Root").unwrap()
    }

    #[test]
    fn generated_commit_keeps_executable_bits_and_unsubmittable_files() {
        let repository = Repository::create("sha1").unwrap();
        let files = [STARTER_FILE, "README.md", "old.py", "run.py*"];
        let (first, _) = commit(&repository, &root(&repository), &files, "", &[]);
        let (second, listed) = commit(&repository, &first, &["new.py", "run.py"], "", &["py"]);
        assert_eq!(listed, ["644 .lectern.toml", "644 README.md", "644 new.py", "755 run.py"]);
        assert_eq!(second, "1b13b12a291e92142b9716f0f46d0038bf3a67c0", "existing clones have this id");
    }

    #[test]
    fn damaged_git_pack_is_distinguished_from_machine_failure() {
        let repository = Repository::create("sha1").unwrap();
        assert!(!is_local_fault(&repository.run_with_input(&["index-pack", "--stdin"], b"PACK").unwrap_err()));
        for message in ["git failed: ", "git failed: fatal: write error: Disk quota exceeded"] {
            assert!(is_local_fault(&Error::environment(message)), "{message}");
        }
    }

    #[test]
    fn text_only_attempt_keeps_earlier_files() {
        let repository = Repository::create("sha1").unwrap();
        let (first, _) = commit(&repository, &root(&repository), &["a.py"], "", &[]);
        assert_eq!(commit(&repository, &first, &[], "An essay.", &[]).1, ["644 a.py", "644 submission.txt"]);
    }

    #[test]
    fn generated_commit_omits_unsafe_and_conflicting_paths() {
        let repository = Repository::create("sha1").unwrap();
        let (first, _) = commit(&repository, &root(&repository), &["docs"], "", &[]);
        let (_, listed) = commit(&repository, &first, &[".git/a.py", "b/.GIT/a.py", "docs/a.py"], "", &["py"]);
        assert_eq!(listed, ["644 docs/a.py"]);
    }

    /// A generated commit drops each file that could have been submitted. That recipe is frozen, so we only advise.
    #[test]
    fn advice_names_the_lost_starter_files() {
        let repository = Repository::create("sha1").unwrap();
        let (given, _) = commit(&repository, &root(&repository), &["Makefile", "cache.c", "cache.h"], "", &[]);
        let (first, _) = commit(&repository, &given, &["cache.c", "notes.txt"], "", &[]);
        let (tip, _) = commit(&repository, &first, &["cache.c"], "", &[]);
        let (updated, _) = commit(&repository, &given, &["Makefile", "cache.c", "cache.h", "new.h"], "", &[]);
        assert!(starter::lost_files(&repository, &given, &given).unwrap().is_empty());

        let lost = starter::lost_files(&repository, &updated, &tip).unwrap();
        assert_eq!(lost, ["Makefile", "cache.h"]);
        let advice = starter::restore_advice(&lost, "origin/starter");
        assert!(advice.ends_with("\n  git checkout origin/starter -- Makefile cache.h"), "{advice}");
        assert!(starter::restore_advice(&["a b.h".into()], "origin/starter").ends_with("| git apply --index"));
    }
}
