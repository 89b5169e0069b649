//! Writes a git pack file that holds a pushed commit and its history.

use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::path::Path;
use std::process::{Command, Stdio};

use crate::text;

/// Writes a git pack with `commit` and its ancestors to `path`, omitting the objects reachable from the commit `base`.
/// `git` must be a git command for the repository, without arguments. On failure, returns the reason why the history
/// can't be stored.
pub fn write(mut git: Command, commit: &str, base: Option<&str>, path: &Path, max_bytes: u64) -> Result<(), String> {
    if commit.len() != 40 {
        return Err("the repository uses SHA-256".into());
    }
    git.args(["pack-objects", "--quiet", "--revs", "--thin", "--delta-base-offset", "--stdout"]);
    // Make git fail on a shallow history, instead of writing a pack with missing ancestors.
    git.env_remove("GIT_SHALLOW_FILE").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let revisions = base.map_or_else(|| format!("{commit}\n"), |base| format!("{commit}\n^{base}\n"));
    let reason = match copy_output(git, &revisions, path, max_bytes) {
        Ok((bytes, _)) if bytes > max_bytes => format!("it is larger than {}", text::size(max_bytes)),
        Ok((_, true)) => return Ok(()),
        Ok((_, false)) => {
            "the repository is shallow; to store it, run `git fetch --unshallow` and push a new commit".into()
        }
        Err(error) => format!("it can't be written: {error}"),
    };
    // Delete the incomplete pack file. Ignore errors, since the file may never have been created.
    let _ = fs::remove_file(path);
    Err(reason)
}

/// Runs a command and copies its output to `path`, stopping just after `max_bytes`. Returns the number of bytes, and
/// whether the command succeeded.
fn copy_output(mut command: Command, input: &str, path: &Path, max_bytes: u64) -> io::Result<(u64, bool)> {
    let mut child = command.spawn()?;
    let pipes = child.stdin.take().zip(child.stdout.take());
    let copied = pipes.ok_or_else(|| io::Error::other("git has no input or output")).and_then(|(mut stdin, stdout)| {
        stdin.write_all(input.as_bytes())?;
        drop(stdin);
        io::copy(&mut stdout.take(max_bytes + 1), &mut File::create(path)?)
    });
    // Both pipes are closed now, so git ends even if it has more to write.
    let status = child.wait()?;
    Ok((copied?, status.success()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::git::repository::{Repository, run};

    #[test]
    fn git_pack_omits_base_commit_and_respects_size_limit() {
        let repository = Repository::create("sha1").unwrap();
        let tree = run(&mut repository.git(&["write-tree"])).unwrap();
        let long: String = (0..1_000_u32).map(|number| (number * 7919).to_string()).collect();
        let first = repository.commit(&tree, None, 1_790_000_000_000, &long).unwrap();
        let second = repository.commit(&tree, Some(&first), 1_790_000_000_000, "Short").unwrap();
        let path = repository.scratch().join("pack");
        assert!(write(repository.git(&[]), &second, None, &path, 1_000).unwrap_err().contains("larger than"));
        assert!(!path.exists());
        assert_eq!(write(repository.git(&[]), &second, Some(&first), &path, 1_000), Ok(()));
        assert!(fs::read(&path).unwrap().starts_with(b"PACK"));
    }
}
