//! Builds the `starter` branch, which holds an assignment's starter files. The root commit adds the files, the next
//! commit sets any executable bits, and each later update of the files adds another commit.
//!
//! A student's history begins with the first version that they fetched. Future teammates may have begun with another
//! one, so in a team's assignment each update is a merge of the root that its version has in a new clone.
//!
//! The root commit must keep its id, because students' clones descend from it. Its files
//! (including `.lectern.toml`), modes, author, date and message must therefore never change.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_proto::v1::{self, SubmissionType};

use crate::features::coursework::starter;
use crate::features::coursework::transfer::Download;
use crate::git::commit::summarize;
use crate::git::repository::{EMAIL, Repository, inherited_git, open, run};
use crate::session::args::{AssignmentRef, ForceArg};
use crate::session::{Error, Result, Session};
use crate::text;

/// The maximum number of files that a suggested command names.
const MAX_NAMED_FILES: usize = 10;
/// The message of the commit for each later version.
const UPDATE_MESSAGE: &str = "Update the starter files";

/// Commits each version of the starter files, and returns the commit of each. An unchanged version has the same commit
/// as the version before it, unless it has its own root.
pub async fn build(
    repository: &Repository,
    assignment: &AssignmentRef,
    versions: &[v1::StarterVersion],
    session: &Session,
) -> Result<Vec<String>> {
    let mut commits: Vec<String> = Vec::new();
    let mut previous: Option<(PathBuf, &v1::StarterVersion)> = None;
    for (index, version) in versions.iter().enumerate() {
        let folder = repository.scratch().join(format!("starter-{index}"));
        if let Some((from, previous)) = &previous {
            move_unchanged_files(previous, from, version, &folder)?;
            fs::remove_dir_all(from).map_err(|error| Error::io(from, error))?;
        }
        let details = v1::Assignment {
            settings: Some(settings(version)),
            attachments: version.files.clone(),
            ..Default::default()
        };
        let executables =
            starter::begin(&folder, assignment, &details, ForceArg::default(), session).await?.executables();
        let commit = match commits.last() {
            Some(parent) if version.has_own_root => {
                let own = commit_version(repository, assignment, &folder, &executables, version.since_ms, None)?;
                let tree = format!("{own}^{{tree}}");
                repository.commit_with_parents(
                    &tree,
                    &[parent.as_str(), own.as_str()],
                    version.since_ms,
                    UPDATE_MESSAGE,
                )?
            }
            parent => commit_version(repository, assignment, &folder, &executables, version.since_ms, parent)?,
        };
        commits.push(commit);
        previous = Some((folder, version));
    }
    // Delete the last folder right away. On the ssh server, temporary files take up memory.
    if let Some((folder, _)) = previous {
        fs::remove_dir_all(&folder).map_err(|error| Error::io(&folder, error))?;
    }
    Ok(commits)
}

/// Builds assignment settings from the submission type and allowed extensions that were saved with `version`.
pub fn settings(version: &v1::StarterVersion) -> v1::AssignmentSettings {
    let kind = if version.accepts_directory { SubmissionType::Directory } else { SubmissionType::Files };
    v1::AssignmentSettings {
        submission_types: vec![kind.into()],
        allowed_extensions: version.allowed_extensions.clone(),
        ..v1::AssignmentSettings::default()
    }
}

/// Moves the files that two versions have in common, so that they aren't downloaded again.
fn move_unchanged_files(old: &v1::StarterVersion, from: &Path, new: &v1::StarterVersion, to: &Path) -> Result<()> {
    let saved = Download::in_dir(from, &old.files);
    for Download { file, path } in Download::in_dir(to, &new.files) {
        let is_same =
            |it: &v1::FileRef| (&it.name, &it.digest, it.executable) == (&file.name, &file.digest, file.executable);
        if let Some(source) = saved.iter().find(|it| is_same(&it.file)) {
            let moved = fs::create_dir_all(path.parent().unwrap_or(to)).and_then(|()| fs::rename(&source.path, &path));
            moved.map_err(|error| Error::io(path, error))?;
        }
    }
    Ok(())
}

/// Commits a folder as a child of `parent`. Without a parent, creates the root commit first.
fn commit_version(
    repository: &Repository,
    assignment: &AssignmentRef,
    folder: &Path,
    executables: &[String],
    at_ms: i64,
    parent: Option<&String>,
) -> Result<String> {
    let (parent, message) = if let Some(parent) = parent {
        (parent.clone(), UPDATE_MESSAGE)
    } else {
        let tree = write_tree(repository, folder, &[])?;
        let root = repository.commit(&tree, None, at_ms, &format!("Starter files of {assignment}"))?;
        (root, "Make starter files executable")
    };
    let tree = write_tree(repository, folder, executables)?;
    if tree == run(&mut repository.git(&["rev-parse", &format!("{parent}^{{tree}}")]))? {
        return Ok(parent);
    }
    repository.commit(&tree, Some(&parent), at_ms, message)
}

/// Stores a folder in git and returns its tree id. File modes come from `executables` and not from the disk, so that
/// the id is the same on Windows.
fn write_tree(repository: &Repository, folder: &Path, executables: &[String]) -> Result<String> {
    let in_folder = |args: &[&str]| {
        let mut git = repository.git(&["-c", "core.fileMode=false"]);
        git.args(args).env("GIT_WORK_TREE", folder).current_dir(folder);
        git
    };
    repository.remove("index")?;
    run(&mut in_folder(&["add", "--all", "--force", "."]))?;
    if !executables.is_empty() {
        repository.write("input", executables.join("\0"))?;
        let input = open(&repository.git_dir().join("input"))?;
        run(in_folder(&["update-index", "--chmod=+x", "-z", "--stdin"]).stdin(input))?;
    }
    run(&mut repository.git(&["write-tree"]))
}

/// Returns true if a pushed commit contains just the unmodified starter files, that is, the same files as the newest
/// starter commit among its ancestors. Must be called from the `pre-receive` hook.
pub fn is_unchanged(commit: &str) -> Result<bool> {
    let committer = format!("--committer=<{EMAIL}>");
    let newest = ["log", "-1", "--format=%T", "--regexp-ignore-case", "--grep=starter files", &committer, commit, "--"];
    let tree = run(&mut inherited_git(&["rev-parse", &format!("{commit}^{{tree}}")]))?;
    Ok(run(&mut inherited_git(&newest))? == tree)
}

/// Returns the files of the commit `starter` that `tip` lacks because an attempt was submitted without them. Returns
/// none if `tip` was pushed, since the student has then chosen its files.
pub fn lost_files(repository: &Repository, starter: &str, tip: &str) -> Result<Vec<String>> {
    if run(&mut repository.git(&["log", "-1", "--format=%ce", tip, "--"]))? != EMAIL {
        return Ok(Vec::new());
    }

    let deleted_in = |args: &[&str]| -> Result<BTreeSet<String>> {
        let options = ["-r", "-z", "--name-only", "--no-renames", "--diff-filter=D"];
        let names = run(repository.git(args).args(options))?;
        Ok(names.split_terminator('\0').map(str::to_owned).collect())
    };
    let missing = deleted_in(&["diff-tree", starter, tip])?;
    let unsubmitted = deleted_in(&["log", "--format=", &format!("--committer=<{EMAIL}>"), tip])?;
    Ok(missing.intersection(&unsubmitted).cloned().collect())
}

/// Tells the student how to restore `files` from `source`, which names a starter commit in their repository.
pub fn restore_advice(files: &[String], source: &str) -> String {
    // Shells differ in their quoting, so the command names only files that need none.
    let is_plain = |name: &String| name.chars().all(|c| c.is_ascii_alphanumeric() || "._-/".contains(c));
    let command = if files.len() <= MAX_NAMED_FILES && files.iter().all(is_plain) {
        format!("git checkout {source} -- {}", files.join(" "))
    } else {
        format!("git diff-tree -p --binary --diff-filter=A HEAD {source} | git apply --index")
    };

    let names = text::clean(&summarize(files, ", "));
    format!(
        "These starter files were not in your latest submission, so your branch lacks them: {names}.\n\
         To get them back, run this in the repository's top folder:\n  {command}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected id of the root commit comes from git itself. If any of these ids change, existing clones can't pull.
    #[test]
    fn starter_commit_ids_never_change() {
        let (repository, assignment) = (Repository::create("sha1").unwrap(), AssignmentRef::new("cs101", "hw1"));
        let folder = repository.scratch().join("files");
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("run.sh"), "echo run\n").unwrap();
        let programs = ["run.sh".to_owned()];
        let commit = |at_ms, parent: Option<&String>| {
            commit_version(&repository, &assignment, &folder, &programs, at_ms, parent).unwrap()
        };
        let first = commit(1_790_000_000_999, None);
        assert_eq!(commit(1_790_000_100_000, Some(&first)), first);
        fs::write(folder.join("walk.py"), "pass\n").unwrap();
        let second = commit(1_790_000_200_000, Some(&first));
        let log = run(&mut repository.git(&["log", "--reverse", "--format=%H", &second])).unwrap();
        assert_eq!(
            log.lines().collect::<Vec<_>>(),
            [
                "66e5c06f814aab235b51865d27608a31990e5eb4",
                "8a05f57cda83ef4181f8700b213900bd11ba1f11",
                "fe2a291c9b63e7be6c27b0cd92c531c74221964e",
            ]
        );
    }
}
