//! Puts a submission's git history beside its files, for tests that read it.
//!
//! The history arrives as git packs. They come from a student and can't be trusted, so git only reads them inside the
//! sandbox.

use std::path::Path;

use lectern_frontend::session::Result;

use crate::contracts::workspace::{Step, Workspace};
use crate::sandbox::process;

/// The folder inside the sandbox that holds the submission's git packs.
const PACKS: &str = "/run/lectern/history";
/// The exit code of [`UNPACK`] if git is not installed.
const NO_GIT: i32 = 127;

/// A script that builds a git repository around the submitted files, without changing them. `$0` is the folder with the
/// git packs, and `$1` is the submitted commit. If the student submitted a `.git`, it is replaced.
const UNPACK: &str = r#"command -v git >/dev/null || exit 127
rm -rf .git
[ -n "$1" ] || exit 1
(
    set -e
    git init --quiet --template=
    for pack in "$0"/*; do git index-pack --stdin --fix-thin <"$pack"; done
    git rev-list --objects --quiet "$1" --
    git symbolic-ref HEAD refs/heads/main
    git update-ref refs/heads/main "$1"
    git read-tree HEAD
)
[ $? = 0 ] || { rm -rf .git; exit 1; }"#;

/// The git history of a submission.
#[derive(Clone, Copy, Debug)]
pub struct History<'a> {
    /// The submitted commit, or empty if the submission has no history.
    pub commit: &'a str,
    /// A folder with the history's git packs. Sorting them by name orders them from oldest to newest.
    pub packs: &'a Path,
}

/// The result of unpacking a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unpacked {
    /// The submission is a git repository now.
    Ready,
    /// The submission has no history, or a damaged one.
    Missing,
    /// The environment has no git.
    NoGit,
}

/// Creates `.git` in the workspace's copy of the submission.
pub(crate) fn unpack(workspace: &mut Workspace, history: History) -> Result<Unpacked> {
    workspace.mount_read_only(history.packs, Path::new(PACKS));
    let mut command = process::shell(UNPACK);
    command.extend([PACKS.into(), history.commit.into()]);
    let ended = workspace.run(Step::new(command, "/autograder/submission"))?;
    Ok(match ended.code {
        0 => Unpacked::Ready,
        NO_GIT => Unpacked::NoGit,
        _ => Unpacked::Missing,
    })
}
