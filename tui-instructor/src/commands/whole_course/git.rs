//! Asks git about the checkout that a course folder is in.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use lectern_archive::folder::is_course_path;
use lectern_cli::line_ends::git;

/// Appended to a commit id to record that the checkout had uncommitted changes when `course apply` ran.
const DIRTY: char = '+';

/// A course folder in a git checkout.
pub struct Checkout {
    dir: PathBuf,
    /// The current commit, or `None` if the repository has no commits yet.
    head: Option<String>,
    /// The paths of the course's files that have uncommitted changes or are not tracked.
    pub uncommitted: BTreeSet<String>,
}

/// Returns the paths in the folder that git records as executable.
pub fn executables(dir: &Path) -> BTreeSet<String> {
    // Git prints each file as `MODE ID STAGE<TAB>PATH`.
    let entries = git(dir, &["ls-files", "--stage", "-z"]).unwrap_or_default();
    entries
        .split('\0')
        .filter_map(|entry| Some(entry.strip_prefix("100755 ")?.split_once('\t')?.1.to_owned()))
        .collect()
}

impl Checkout {
    /// Reads the git status of the course folder `dir`. Returns `None` if it isn't in a git checkout.
    pub fn open(dir: &Path) -> Option<Self> {
        let prefix = git(dir, &["rev-parse", "--show-prefix"])?;
        let status = git(dir, &["status", "--porcelain", "-z", "--no-renames", "--untracked-files=all", "--", "."])?;
        // Git prints each file as two status letters, a space, and a path relative to the repository root.
        let paths = status.split('\0').filter_map(|entry| entry.get(3..)?.strip_prefix(prefix.trim_end_matches('\n')));
        Some(Self {
            dir: dir.into(),
            head: git(dir, &["rev-parse", "--verify", "HEAD"]).map(|id| id.trim().to_owned()),
            uncommitted: paths.filter(|path| is_course_path(path)).map(str::to_owned).collect(),
        })
    }

    /// Returns the current commit id, followed by `DIRTY` if there are uncommitted changes. `course apply` stores this
    /// value in the course's merge base.
    pub fn state(&self) -> Option<String> {
        let head = self.head.clone()?;
        Some(if self.uncommitted.is_empty() { head } else { format!("{head}{DIRTY}") })
    }

    /// Returns a warning if this checkout may be missing changes that were already applied to the course. `applied` is
    /// the value that `state()` returned during the last `course apply`.
    pub fn lacks(&self, applied: &str) -> Option<String> {
        let commit = applied.trim_end_matches(DIRTY);
        if !commit.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return None;
        }
        let short = &commit[..commit.len().min(12)];
        if git(&self.dir, &["merge-base", "--is-ancestor", commit, "HEAD"]).is_none() {
            Some(format!("this checkout lacks commit {short}, which was applied last"))
        } else if commit != applied && self.state().as_deref() == Some(commit) {
            Some(format!("commit {short} was applied with uncommitted changes, which this checkout lacks"))
        } else {
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use lectern_cli::scratch::Scratch;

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
        assert_eq!(Vec::from_iter(executables(&dir)), ["judge"]);
    }

    #[test]
    fn checkout_that_lacks_applied_changes_is_detected() {
        let scratch = Scratch::new().unwrap();
        let (top, dir) = (scratch.path(), scratch.path().join("course"));
        fs::create_dir(&dir).unwrap();
        let run = |args: &[&str]| {
            git(top, &[&["-c", "user.name=T", "-c", "user.email=t@example.org"][..], args].concat()).unwrap()
        };
        let edit = |text: &str| fs::write(dir.join("course.toml"), text).unwrap();
        let commit = || {
            run(&["add", "."]);
            run(&["commit", "--no-gpg-sign", "-m", "Edit"]);
            Checkout::open(&dir).unwrap().state().unwrap()
        };
        run(&["init"]);
        edit("first");
        let first = commit();
        edit("second");
        let dirty = Checkout::open(&dir).unwrap();
        assert_eq!(Vec::from_iter(&dirty.uncommitted), ["course.toml"]);
        let second = commit();
        let new = Checkout::open(&dir).unwrap();
        assert_eq!((new.lacks(&first), new.lacks(&dirty.state().unwrap())), (None, None));

        run(&["checkout", &first]);
        let old = Checkout::open(&dir).unwrap();
        assert!(old.lacks(&second).unwrap().contains("lacks commit"));
        assert!(old.lacks(&dirty.state().unwrap()).unwrap().contains("uncommitted changes"));
    }
}
