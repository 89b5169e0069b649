//! Inspects the user's own repository. This works only when we run as a git remote helper on the user's machine, and
//! not when we serve git over SSH.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use crate::features::coursework::folder;
use crate::git::repository::{Repository, inherited_git, run};
use crate::session::{Error, Result};

/// Begins our part of `.git/info/exclude`.
const EXCLUDE_HEADING: &str = "# Files of editors and tools, added by Lectern. To commit one: git add --force FILE";

/// The repository in which the user ran git.
pub struct Local {
    /// The git directory that holds the repository's objects. It is shared by all work trees (see `git worktree`).
    common_dir: PathBuf,
    /// Its hash algorithm: `sha1` or `sha256`.
    pub object_format: &'static str,
}

impl Local {
    /// Returns the user's repository, or `None` if git wasn't run in one.
    pub fn find() -> Option<Self> {
        std::env::var_os("GIT_DIR")?;
        let output = run(&mut inherited_git(&["rev-parse", "--show-object-format", "--git-common-dir"])).ok()?;
        let (object_format, common_dir) = output.split_once('\n')?;
        // Old versions of git don't know `--show-object-format`, and echo the option itself. Assume SHA-1 then.
        let object_format = if object_format == "sha256" { "sha256" } else { "sha1" };
        Some(Self { common_dir: lectern_base::platform::fs::canonicalize(common_dir.as_ref()).ok()?, object_format })
    }

    /// Returns the folder of its main work tree.
    pub fn folder(&self) -> Option<&Path> {
        self.common_dir.parent()
    }

    /// Makes a new clone ignore editors' files. A `.gitignore` would change the ids of the generated commits.
    pub fn exclude_editor_files(&self) -> std::io::Result<()> {
        let has_commits = run(&mut inherited_git(&["rev-parse", "--quiet", "--verify", "HEAD"])).is_ok();
        if has_commits {
            return Ok(());
        }

        let info = self.common_dir.join("info");
        fs::create_dir_all(&info)?;
        let mut file = fs::OpenOptions::new().read(true).append(true).create(true).open(info.join("exclude"))?;
        if std::io::read_to_string(&file)?.contains(EXCLUDE_HEADING) {
            return Ok(());
        }
        writeln!(file, "\n{EXCLUDE_HEADING}\n{}", folder::ignore_patterns().join("\n"))
    }

    /// Lets `repository` read `commit` from the user's repository, through git's alternates mechanism. Returns false if
    /// there is no such commit.
    pub fn lend(&self, commit: &str, repository: &Repository) -> Result<bool> {
        const ALTERNATES: &str = "objects/info/alternates";
        repository.write(ALTERNATES, self.common_dir.join("objects").as_os_str().as_encoded_bytes())?;
        if run(&mut repository.git(&["cat-file", "-e", &format!("{commit}^{{commit}}")])).is_err() {
            repository.remove(ALTERNATES)?;
            return Ok(false);
        }
        let shallow = self.common_dir.join("shallow");
        if shallow.exists() {
            repository.write("shallow", fs::read(&shallow).map_err(|error| Error::io(&shallow, error))?)?;
        }
        Ok(true)
    }
}

/// Returns true if a branch of the user's repository contains the commit.
pub fn has_merged(commit: &str) -> bool {
    run(&mut inherited_git(&["branch", "--contains", commit])).is_ok_and(|branches| !branches.is_empty())
}

/// Returns the paths in the user's work tree that are changed or new, and not committed.
pub fn uncommitted() -> Vec<String> {
    let status =
        run(&mut inherited_git(&["--no-optional-locks", "-c", "core.quotePath=false", "status", "--porcelain"]));
    // Each line starts with two status letters and a space.
    status.unwrap_or_default().lines().filter_map(|line| line.get(3..)).map(str::to_owned).collect()
}
