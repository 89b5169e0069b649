//! Asks git about the checkout that a course folder is in.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use lectern_base::platform::System;
use lectern_course::Uncommitted;
use lectern_course::folder::{COURSE_FILE, Folder};
use lectern_frontend::files::git::{GitError, git};

/// Appended to a commit id to record that the checkout had uncommitted changes when `course apply` ran.
const DIRTY: char = '+';
/// The number of paths in one git command. Windows limits a command's length.
const PATHS_PER_COMMAND: usize = 64;

/// The commit that a course was last applied from. The course's merge base stores it as text.
#[derive(Debug, PartialEq, Eq)]
pub struct AppliedCommit {
    id: String,
    was_dirty: bool,
}

impl AppliedCommit {
    /// Parses the stored text. It comes from the server, so only a hexadecimal id may reach git's arguments.
    pub fn parse(text: &str) -> Option<Self> {
        let id = text.trim_end_matches(DIRTY);
        let is_valid = id.bytes().all(|byte| byte.is_ascii_hexdigit());
        is_valid.then(|| Self { id: id.into(), was_dirty: id != text })
    }
}

impl fmt::Display for AppliedCommit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.was_dirty { write!(formatter, "{}{DIRTY}", self.id) } else { formatter.write_str(&self.id) }
    }
}

/// What was applied to the course, and is missing from a checkout.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Missing {
    #[error("this checkout lacks commit {0:.12}, which was applied last")]
    Commit(String),
    #[error("commit {0:.12} was applied with uncommitted changes, which this checkout lacks")]
    Edits(String),
    #[error("{} was applied with uncommitted changes, which this checkout lacks", lectern_frontend::text::clean(.0))]
    File(String),
}

pub struct Checkout {
    dir: PathBuf,
    /// The current commit, or `None` if the repository has no commits yet.
    head: Option<String>,
    /// The paths of the course's files that have uncommitted changes or are not tracked.
    pub uncommitted: BTreeSet<String>,
}

/// Returns the paths in the folder that git records as executable, if git disregards the file system's bits.
pub fn executables(dir: &Path) -> Option<BTreeSet<String>> {
    if System::CURRENT.is_unix() && git(dir, &["config", "--bool", "core.fileMode"]).ok()?.trim() != "false" {
        return None;
    }
    // Git prints each file as `MODE ID STAGE<TAB>PATH`.
    let entries = git(dir, &["ls-files", "--stage", "-z"]).ok()?;
    let path = |entry: &str| Some(entry.strip_prefix("100755 ")?.split_once('\t')?.1.to_owned());
    Some(entries.split('\0').filter_map(path).collect())
}

pub fn is_checkout(dir: &Path) -> bool {
    git(dir, &["rev-parse", "--show-prefix"]).is_ok()
}

impl Checkout {
    /// Reads the git status of the course folder `dir`. Returns `None` if it isn't in a git checkout.
    pub fn open(dir: &Path, folder: &Folder) -> Result<Option<Self>, GitError> {
        let Ok(prefix) = git(dir, &["rev-parse", "--show-prefix"]) else { return Ok(None) };
        let status = git(dir, &["status", "--porcelain", "-z", "--no-renames", "--untracked-files=all", "--", "."])?;

        // Git prints each file as two status letters, a space, and a path relative to the repository root.
        let paths = status.split('\0').filter_map(|entry| entry.get(3..)?.strip_prefix(prefix.trim_end_matches('\n')));
        Ok(Some(Self {
            dir: dir.into(),
            head: git(dir, &["rev-parse", "--verify", "HEAD"]).ok().map(|id| id.trim().to_owned()),
            uncommitted: paths.filter(|path| folder.holds(path)).map(str::to_owned).collect(),
        }))
    }

    /// Returns what `course apply` records about this checkout, or `None` before the first commit.
    pub fn state(&self) -> Option<AppliedCommit> {
        Some(AppliedCommit { id: self.head.clone()?, was_dirty: !self.uncommitted.is_empty() })
    }

    /// Returns the blob id that git would give each of these files. A deleted file has an empty id.
    pub fn blobs<'a>(&self, paths: impl Iterator<Item = &'a String>) -> Result<Uncommitted, GitError> {
        let (files, deleted): (Vec<&str>, Vec<&str>) =
            paths.map(String::as_str).partition(|it| self.dir.join(it).is_file());

        let mut blobs: Uncommitted = deleted.into_iter().map(|path| (path.into(), String::new())).collect();
        for files in files.chunks(PATHS_PER_COMMAND) {
            let ids = git(&self.dir, &[&["hash-object", "--"], files].concat())?;
            blobs.extend(files.iter().zip(ids.lines()).map(|(path, id)| ((*path).into(), id.into())));
        }
        Ok(blobs)
    }

    /// Returns what this checkout lacks of the last `course apply`, if anything. `files` are the uncommitted files that
    /// another checkout applied.
    pub fn staleness(&self, applied: &AppliedCommit, files: &Uncommitted) -> Result<Option<Missing>, GitError> {
        // Git also fails if it has never seen the commit.
        if git(&self.dir, &["merge-base", "--is-ancestor", &applied.id, "HEAD"]).is_err() {
            return Ok(Some(Missing::Commit(applied.id.clone())));
        }
        if !applied.was_dirty {
            return Ok(None);
        }
        if self.head.as_ref() == Some(&applied.id) && self.uncommitted.is_empty() {
            return Ok(Some(Missing::Edits(applied.id.clone())));
        }

        let current = self.blobs(files.keys())?;
        let committed = self.versions_since(&applied.id)?;
        let built = self.built_files()?;
        for (path, blob) in files {
            let is_known = current.get(path) == Some(blob) || committed.contains(&(path.clone(), blob.clone()));
            if !is_known && !built.contains(path) {
                return Ok(Some(Missing::File(path.clone())));
            }
        }
        Ok(None)
    }

    /// Returns the path and blob id of each change after `commit`. A deletion has an empty id.
    fn versions_since(&self, commit: &str) -> Result<BTreeSet<(String, String)>, GitError> {
        let range = format!("{commit}..HEAD");
        let args = ["log", "--format=", "--raw", "-z", "-m", "--no-abbrev", "--no-renames", "--relative", &range];
        let log = git(&self.dir, &args)?;

        // Git prints each change as `:MODE MODE OLD NEW STATUS<NUL>PATH<NUL>`.
        let versions = log.split('\0').zip(log.split('\0').skip(1)).filter_map(|(change, path)| {
            let blob = change.trim_start().strip_prefix(':')?.split(' ').nth(3)?;
            let blob = if change.ends_with('D') { "" } else { blob };
            Some((path.to_owned(), blob.to_owned()))
        });
        Ok(versions.collect())
    }

    /// Returns the untracked files that CI may have built, such as a PDF. They can differ on every run.
    fn built_files(&self) -> Result<BTreeSet<String>, GitError> {
        let untracked = git(&self.dir, &["ls-files", "-z", "--others", "--exclude-standard"])?;
        let built = untracked.split('\0').filter(|path| *path != COURSE_FILE && !path.ends_with("/task.md"));
        Ok(built.map(str::to_owned).collect())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use lectern_frontend::files::scratch::Scratch;

    use super::*;

    #[test]
    fn executable_bits_are_read_from_git() {
        let scratch = Scratch::new().unwrap();
        let dir = scratch.path().join("course");
        fs::create_dir(&dir).unwrap();
        git(scratch.path(), &["init"]).unwrap();
        for (name, mode) in [("judge", "--chmod=+x"), ("data", "--chmod=-x")] {
            fs::write(dir.join(name), "").unwrap();
            git(&dir, &["add", mode, name]).unwrap();
        }
        git(&dir, &["config", "core.fileMode", "false"]).unwrap();
        assert_eq!(Vec::from_iter(executables(&dir).unwrap()), ["judge"]);
    }

    #[test]
    fn checkout_that_lacks_applied_changes_is_detected() {
        let scratch = Scratch::new().unwrap();
        let top = scratch.path();
        let dir = top.join("course");
        fs::create_dir(&dir).unwrap();
        let run = |args: &[&str]| {
            git(top, &[&["-c", "user.name=T", "-c", "user.email=t@example.org"][..], args].concat()).unwrap()
        };
        let edit = |text: &str| fs::write(dir.join("course.toml"), text).unwrap();
        let open = || Checkout::open(&dir, &Folder::default()).unwrap().unwrap();
        let commit = || {
            run(&["add", "."]);
            run(&["commit", "--no-gpg-sign", "-m", "Edit"]);
            open().state().unwrap()
        };
        run(&["init"]);
        edit("first");
        let first = commit();
        edit("second");
        let dirty = open();
        assert_eq!(Vec::from_iter(&dirty.uncommitted), ["course.toml"]);
        let files = dirty.blobs(dirty.uncommitted.iter()).unwrap();
        let edited = dirty.state().unwrap();
        let second = commit();
        edit("third");
        commit();
        let staleness = |applied: &AppliedCommit| open().staleness(applied, &files).unwrap();
        assert_eq!(staleness(&first), None);
        assert_eq!(staleness(&edited), None);

        run(&["checkout", &first.id]);
        assert_eq!(staleness(&second), Some(Missing::Commit(second.id.clone())));
        assert_eq!(staleness(&edited), Some(Missing::Edits(first.id)));
        edit("a colleague's");
        commit();
        assert_eq!(staleness(&edited), Some(Missing::File("course.toml".into())));
    }

    #[test]
    fn applied_commit_keeps_its_stored_text() {
        for text in ["0a1b", "0a1b+"] {
            assert_eq!(AppliedCommit::parse(text).unwrap().to_string(), text);
        }
        assert_eq!(AppliedCommit::parse("--all"), None);
    }

    /// If this counted as "no checkout", a pull would overwrite uncommitted files.
    #[test]
    fn damaged_repository_is_an_error() {
        let scratch = Scratch::new().unwrap();
        git(scratch.path(), &["init"]).unwrap();
        fs::write(scratch.path().join(".git/index"), "damaged").unwrap();
        assert!(matches!(Checkout::open(scratch.path(), &Folder::default()), Err(GitError::Failed(_))));
    }
}
