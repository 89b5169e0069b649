//! Saves a student's attempt as a local git repository, so that graders can read its commit history.

use std::fs;
use std::path::Path;

use lectern_client::Reason;

use crate::git::history::History;
use crate::git::rebuild::Rebuild;
use crate::git::repository::{Repository, git, init, run};
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session};

/// A file in `.git` that marks a repository as one that [`save_history`] may update.
const MARKER: &str = "lectern-history";

/// Fails if `folder` has a git repository that [`save_history`] didn't create.
fn require_no_other_repository(folder: &Path) -> Result<()> {
    let git_dir = folder.join(".git");
    if git_dir.symlink_metadata().is_err() || git_dir.join(MARKER).exists() {
        return Ok(());
    }
    Err(Error::local_file(format!(
        "{} is a git repository already; choose another folder with --dir",
        folder.display()
    )))
}

/// Makes `folder` a git repository whose `main` branch is a student's attempt.
///
/// Nothing is checked out. If the folder holds the submitted files, `git status` shows where they differ from the
/// commit.
pub async fn save_history(
    assignment: &AssignmentRef,
    user: &str,
    attempt: u32,
    folder: &Path,
    session: &Session,
) -> Result<()> {
    require_no_other_repository(folder)?;
    let history = History::read(assignment, user, attempt, session).await?;
    let source = Repository::create("sha1")?;
    let tip = Rebuild::new(&source, assignment, history, session).main().await?.tip;
    let tip =
        tip.ok_or_else(|| Error::rejected(Reason::NotFound, format!("nothing was submitted for {assignment}")))?;
    source.set_branch("main", &tip)?;

    let (git_dir, marker) = (folder.join(".git"), folder.join(".git").join(MARKER));
    fs::create_dir_all(&git_dir).and_then(|()| fs::write(&marker, "")).map_err(|error| Error::io(&marker, error))?;
    let in_folder = |args: &[&str]| {
        let mut command = git();
        command.arg("-C").arg(folder).args(args);
        command
    };
    run(init("sha1").current_dir(folder))?;
    run(&mut in_folder(&["symbolic-ref", "HEAD", "refs/heads/main"]))?;
    let mut fetch = in_folder(&["fetch", "--quiet", "--update-head-ok", "--no-recurse-submodules", "--no-auto-gc"]);
    run(fetch.arg(source.git_dir()).arg("+main:main"))?;
    // This fails if the commit has unsafe paths, which git refuses to put in the index. Ignore the error, since the
    // history is readable without an index.
    let _ = run(&mut in_folder(&["read-tree", "HEAD"]));
    Ok(())
}
